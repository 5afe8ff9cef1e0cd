//! Tests what the protocols say about their health by experiment. At a random frame of a random run, the run goes on
//! without further faults or repairs, and a client tries every running node again and again. It has to succeed if the
//! cluster was called working or recovering, and to fail if it was called unavailable. If it was called split into
//! separate groups, a request to one node must not reach all. Where there is advice, a second run follows it, and the
//! client then has to succeed unless a split remains.
//!
//! The client retries for two minutes, or for a day if Raft says that its election can take very long. Each protocol
//! gets 100 such claims, or 1,000 with `CONSENSUS_LAB_TESTS=all`.
//!
//! `CONSENSUS_LAB_HEALTH_SEED` sets the first seed, and `--nocapture` prints how often each status was tested.

use std::collections::BTreeMap;

use consensus_lab::node::{AnswerKind, NodeId};
use consensus_lab_api::erased::Erased;
use consensus_lab_api::model::Presentation;
use consensus_lab_api::view::HealthStatus;
use consensus_lab_engine::lab::Health;
use consensus_lab_engine::lab::frame::contents;
use consensus_lab_engine::scenario::{play, read_line};
use consensus_lab_sim::network::SimRng;
use consensus_lab_sim::timeline::{Cursor, Position};
use consensus_lab_sim::world::Status;

use crate::captions::played;
use crate::shipped::read;
use crate::tier::is_full_tier;

const FRAMES_PER_RUN: usize = 5;
const RETRY_MS: u64 = 1_700;
const TIMEOUT_MS: u64 = 120_000;
/// Under this headline, Raft waits for a lucky draw of its timeouts, and says so. The client then keeps trying.
const SLOW_HEADLINE: &str = "The election can take very long";
const SLOW_TIMEOUT_MS: u64 = 24 * 3_600_000;
const ADVICE: &str = "Advice";
const NAMES: [&str; 9] = ["a", "b", "c", "d", "e", "f", "g", "h", "i"];

/// How a client uses a protocol, and sees that it has been served.
struct Subject {
    protocol: &'static str,
    nodes_min: u64,
    /// A run has one of these lines.
    settings: &'static [&'static str],
    /// A request, in which `WORD` is a value.
    request: &'static str,
    success: Success,
    can_grow: bool,
    /// Whether it decides once, so that faults matter only in the first moments.
    is_one_shot: bool,
    /// A column that shows requests, and parts of the headlines that call its nodes separate. Other splits are races.
    separate: Option<(&'static str, &'static [&'static str])>,
    /// Runs with rare races, which are always tried.
    hard_seeds: &'static [u64],
}

#[derive(Clone, Copy)]
enum Success {
    /// The request is answered as done.
    Answer,
    /// Some node shows the value in this column.
    Stored(&'static str),
    /// Every running node shows it there. Only the first one is asked, and in a broadcast it shows nothing itself.
    Spread { column: &'static str, is_broadcast: bool },
    /// Some running node has decided the transaction, and none is in doubt.
    Decision,
}

fn pick<T: Copy>(rng: &mut SimRng, items: &[T]) -> T {
    items[rng.between(0, items.len() as u64 - 1) as usize]
}

/// A random action that is possible with these nodes, whose statuses it updates.
fn draw_action(subject: &Subject, rng: &mut SimRng, nodes: &mut Vec<Status>) -> Option<String> {
    let count = nodes.len();
    let index = rng.between(0, count as u64 - 1) as usize;
    let node = NAMES[index];
    let other = NAMES[(index + rng.between(1, count as u64 - 1) as usize) % count];
    let (verb, status) = match (rng.between(0, 19), nodes[index]) {
        (0..=1, _) if index > 0 => {
            return Some(format!("partition {} | {}", NAMES[..index].join(" "), NAMES[index..count].join(" ")));
        }
        (2, _) => return Some(format!("cut {node} - {other}")),
        (3, _) => return Some(format!("cut {node} -> {other}")),
        (4..=6, _) => return Some("merge".to_owned()),
        (_, Status::Crashed) => ("restart", Status::Running),
        (_, Status::Paused) => ("resume", Status::Running),
        (_, Status::Left) => return None,
        (7..=12, _) => ("crash", Status::Crashed),
        (13, _) => ("pause", Status::Paused),
        (14, _) => ("leave", Status::Left),
        (15, _) if subject.can_grow && count < NAMES.len() => {
            nodes.push(Status::Running);
            return Some(format!("spawn {} through {node}", NAMES[count]));
        }
        _ => {
            return Some(format!(
                "{} at {node}",
                subject.request.replace("WORD", &format!("v{}", rng.between(1, 999)))
            ));
        }
    };
    nodes[index] = status;
    Some(format!("{verb} {node}"))
}

/// A script, and the times of its actions.
fn draw_run(subject: &Subject, rng: &mut SimRng) -> (String, Vec<u64>) {
    let mut nodes = vec![Status::Running; rng.between(subject.nodes_min, 6) as usize];
    let mut script = format!(
        "protocol {}\nnodes {}\nspacing 0ms\nnetwork latency={}ms jitter=10ms\nseed 7\n{}\n",
        subject.protocol,
        NAMES[..nodes.len()].join(" "),
        rng.between(5, 50),
        pick(rng, subject.settings),
    );
    let (mut at_ms, mut times) = (rng.between(100, 10_000), Vec::new());
    if rng.between(0, 3) > 0 {
        script += &format!("at {at_ms}ms {} at a\n", subject.request.replace("WORD", "first"));
    }
    for turn in 0..12 {
        let gap_ms_max = if subject.is_one_shot && turn < 5 { 50 } else { pick(rng, &[100, 3_000, 10_000]) };
        at_ms += rng.between(1, gap_ms_max);
        script.extend(draw_action(subject, rng, &mut nodes).map(|action| format!("at {at_ms}ms {action}\n")));
        times.push(at_ms);
    }
    (script + &format!("run {}ms\n", at_ms + 5_000), times)
}

fn running(here: &Cursor<Erased>) -> Vec<NodeId> {
    here.world().machines().filter(|(_, machine)| machine.status() == Status::Running).map(|(node, _)| node).collect()
}

/// For each running node, whether its cell has a wanted value.
fn shown(here: &Cursor<Erased>, column: &str, is_wanted: fn(&str) -> bool) -> Vec<bool> {
    let column = Erased::info(here.world().rules()).columns.iter().position(|it| it.id == column).expect("it exists");
    let rows = contents(here.world());
    let rows = rows.values().filter(|(status, _)| *status == "running");
    rows.map(|(_, cells)| cells[column].values.iter().any(|value| is_wanted(value))).collect()
}

fn is_probe(text: &str) -> bool {
    text.contains("probe")
}

fn answers_probe(here: &Cursor<Erased>) -> bool {
    here.step().into_iter().flat_map(|step| &step.replies).any(|(request, answer)| {
        answer.kind() == AnswerKind::Done && is_probe(&Erased::write_request(request, here.world().roster()))
    })
}

fn is_served(subject: &Subject, mut here: Cursor<Erased>, timeout_ms: u64) -> bool {
    let mut targets = running(&here);
    if matches!(subject.success, Success::Spread { .. }) {
        targets.truncate(1);
    }
    let start_ms = here.world().now_ms();
    for at_ms in (start_ms..start_ms + timeout_ms).step_by(RETRY_MS as usize) {
        let mut is_answered = false;
        for node in &targets {
            let line = format!("{} at {}", subject.request.replace("WORD", "probe"), here.world().roster().name(*node));
            here.take(at_ms, read_line(here.world(), &line).expect("it is a request")).expect("the node runs");
            is_answered |= answers_probe(&here);
        }
        while here.advance(at_ms + RETRY_MS) {
            is_answered |= answers_probe(&here);
        }
        let has_succeeded = match subject.success {
            Success::Answer => is_answered,
            Success::Stored(column) => shown(&here, column, is_probe).contains(&true),
            Success::Spread { column, is_broadcast } => {
                let receivers: Vec<bool> =
                    shown(&here, column, is_probe).into_iter().skip(is_broadcast.into()).collect();
                receivers.contains(&true) && !receivers.contains(&false)
            }
            Success::Decision => {
                shown(&here, "status", |it| ["committed", "aborted"].contains(&it)).contains(&true)
                    && !shown(&here, "status", |it| ["prepared", "precommitted"].contains(&it)).contains(&true)
            }
        };
        if has_succeeded {
            if at_ms - start_ms >= TIMEOUT_MS {
                println!("{}: a slow recovery took {} s", subject.protocol, (at_ms - start_ms) / 1_000);
            }
            return true;
        }
    }
    false
}

fn timeout_ms(health: &Health) -> u64 {
    if health.headline == SLOW_HEADLINE { SLOW_TIMEOUT_MS } else { TIMEOUT_MS }
}

/// Whether the run that goes on from here is as the status says. `None` for a split that promises nothing.
fn is_as_claimed(subject: &Subject, health: &Health, here: Cursor<Erased>) -> Option<bool> {
    if health.status != HealthStatus::Split {
        return Some(is_served(subject, here, timeout_ms(health)) != (health.status == HealthStatus::Unavailable));
    }
    let (column, _) = subject.separate.filter(|(_, parts)| parts.iter().any(|part| health.headline.contains(part)))?;
    let is_broadcast = matches!(subject.success, Success::Spread { is_broadcast: true, .. });
    Some(!is_served(&Subject { success: Success::Spread { column, is_broadcast }, ..*subject }, here, TIMEOUT_MS))
}

/// Ends a script's own actions at `at_ms`, and follows the advice from there. Returns that script if it does not help.
fn refute_advice(subject: &Subject, script: &str, at_ms: u64) -> Option<String> {
    let time_of = |line: &str| line.strip_prefix("at ")?.split_once("ms ")?.0.parse::<u64>().ok();
    let is_kept = |line: &&str| !line.starts_with("run ") && time_of(line).is_none_or(|its_ms| its_ms <= at_ms);
    let mut lines: String = script.lines().filter(is_kept).flat_map(|line| [line, "\n"]).collect();
    let end_ms = at_ms + 1;
    // Each node and the network need one repair at most.
    for _ in 0..NAMES.len() + 2 {
        let script = format!("{lines}run {end_ms}ms\n");
        let health = played(&script).health(usize::MAX).expect("the protocol assesses its cluster");
        if let Some(remedy) = health.remedy {
            lines += &format!("at {end_ms}ms {}\n", remedy.line);
            continue;
        }
        let timeline = play::<Erased>(&read(&script).expect("the script is valid"), 7).expect("it plays").timeline;
        let has_helped = health.status != HealthStatus::Unavailable
            && is_as_claimed(subject, &health, timeline.here().clone()) != Some(false);
        return (!has_helped).then(|| format!("# After the advice: {:?}. {}\n{script}", health.status, health.text));
    }
    Some(format!("# The advice does not end.\n{lines}"))
}

fn test_claims(subject: &Subject) {
    let first_seed = std::env::var("CONSENSUS_LAB_HEALTH_SEED").map_or(1, |seed| seed.parse().expect("it is a number"));
    let claims_min = if is_full_tier() { 1_000 } else { 100 };
    let mut tested: BTreeMap<&str, usize> = BTreeMap::new();
    let mut refuted = Vec::new();
    for seed in subject.hard_seeds.iter().copied().chain(first_seed..).take(claims_min) {
        let rng = &mut SimRng::new(seed);
        let (script, times) = draw_run(subject, rng);
        let timeline = play::<Erased>(&read(&script).expect("the script is valid"), 7).expect("it plays").timeline;
        let lab = played(&script);
        let mut is_advice_tested = false;
        for _ in 0..FRAMES_PER_RUN {
            // Most frames are routine, so these are drawn from the time after an action.
            let delay_ms_max = pick(rng, &[0, 200, 5_000]);
            let frame = timeline.frame_at(pick(rng, &times) + rng.between(0, delay_ms_max));
            let health = lab.health(frame).expect("the protocol assesses its cluster");
            let here = timeline.cursor(Position { branch: 0, frame }).expect("the frame exists");
            let at_ms = here.world().now_ms();
            if health.remedy.is_some() && !is_advice_tested {
                is_advice_tested = true;
                *tested.entry(ADVICE).or_default() += 1;
                refuted.extend(refute_advice(subject, &script, at_ms).map(|why| format!("# Seed {seed}\n{why}")));
            }
            let Some(is_true) = is_as_claimed(subject, &health, here) else { continue };
            *tested.entry(health.status.title()).or_default() += 1;
            if !is_true {
                refuted.push(format!("# Seed {seed}, at {at_ms}ms: {:?}. {}\n{script}", health.status, health.text));
            }
        }
        if tested.values().sum::<usize>() >= claims_min {
            break;
        }
    }
    println!("{}: {tested:?}, refuted: {}", subject.protocol, refuted.len());
    assert!(refuted.is_empty(), "{}", refuted.join("\n"));
    let is_varied = tested.len() > 2 && tested.contains_key(ADVICE);
    assert!(tested.values().sum::<usize>() >= claims_min && is_varied, "too little was tested: {tested:?}");
}

const USUAL: Subject = Subject {
    protocol: "",
    nodes_min: 3,
    settings: &[""],
    request: "",
    success: Success::Answer,
    can_grow: false,
    is_one_shot: false,
    separate: None,
    hard_seeds: &[],
};

#[test]
#[ignore = "slow: plays many runs"]
fn the_claims_of_raft_hold() {
    test_claims(&Subject {
        protocol: "raft",
        settings: &["", "rules -pre_vote -check_quorum -leader_stickiness"],
        request: "write WORD=1",
        hard_seeds: &[2011, 70026, 70103],
        ..USUAL
    });
}

#[test]
#[ignore = "slow: plays many runs"]
fn the_claims_of_watercraft_hold() {
    test_claims(&Subject {
        protocol: "watercraft",
        request: "set WORD 1",
        separate: Some(("register", &["separate groups", "each host a group"])),
        hard_seeds: &[70031, 47, 96],
        success: Success::Spread { column: "register", is_broadcast: false },
        can_grow: true,
        ..USUAL
    });
}

#[test]
#[ignore = "slow: plays many runs"]
fn the_claims_of_itchain_hold() {
    test_claims(&Subject {
        protocol: "itchain",
        nodes_min: 4,
        request: "tx mint WORD 1",
        hard_seeds: &[910184, 431937, 431961, 432068, 1503551, 2213720, 2213897, 2274104],
        success: Success::Stored("world"),
        separate: Some(("world", &["separate networks"])),
        can_grow: true,
        ..USUAL
    });
}

#[test]
#[ignore = "slow: plays many runs"]
fn the_claims_of_pocket_hold() {
    test_claims(&Subject {
        protocol: "pocket",
        request: "broadcast WORD",
        success: Success::Spread { column: "consensus", is_broadcast: true },
        separate: Some(("consensus", &["separate networks", "is listening"])),
        can_grow: true,
        ..USUAL
    });
}

#[test]
#[ignore = "slow: plays many runs"]
fn the_claims_of_paxos_hold() {
    test_claims(&Subject { protocol: "paxos", request: "propose WORD", is_one_shot: true, ..USUAL });
}

#[test]
#[ignore = "slow: plays many runs"]
fn the_claims_of_atomic_commit_hold() {
    test_claims(&Subject {
        protocol: "2pc",
        settings: &["", "params phases=3"],
        request: "commit",
        success: Success::Decision,
        is_one_shot: true,
        ..USUAL
    });
}

#[test]
#[ignore = "slow: plays many runs"]
fn the_claims_of_vr_hold() {
    test_claims(&Subject { protocol: "vr", request: "write WORD", hard_seeds: &[70164, 175], ..USUAL });
}
