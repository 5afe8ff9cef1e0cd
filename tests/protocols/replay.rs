//! After any user action at any frame of a scenario, the exported script replays the run frame by frame, for every
//! protocol and transport.
//!
//! Each scenario gets actions at one of its first frames, or under `npm run test:release` at all of them, and at random
//! later ones; `CONSENSUS_LAB_SEED=7` picks others.

use std::collections::BTreeSet;

use consensus_lab::lab::{Lab, Limits, Progress};
use consensus_lab::protocol::Transport;
use consensus_lab_engine::lab::Job;

use crate::is_full_tier;
use crate::runs::{in_parallel, scripts};
use crate::shipped::{open, read, read_over, registry};

/// The number of initial frames that get more actions than later ones.
const FIRST_FRAMES: usize = 4;
/// The number of frames to run after the action.
const FOLLOWING: usize = 16;
/// Every nth scenario is also played over another transport.
const OVER_ONE_IN: u64 = 8;

/// A random number generator, seeded by the seed and a name.
struct Rng(u64);

impl Rng {
    fn of(name: &str) -> Self {
        let seed = std::env::var("CONSENSUS_LAB_SEED").map_or(0, |seed| seed.parse().expect("a seed is a number"));
        Self(
            name.bytes()
                .fold(seed ^ 0xcbf2_9ce4_8422_2325, |sum, byte| (sum ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3)),
        )
    }

    fn below(&mut self, end: u64) -> u64 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) % end.max(1)
    }

    fn pick<'a, T>(&mut self, list: &'a [T]) -> &'a T {
        &list[self.below(list.len() as u64) as usize]
    }
}

/// Runs until the branch has the given number of frames or is idle.
fn run_to(lab: &mut dyn Lab, frames: usize) {
    while lab.status().frames < frames {
        let events_max = frames - lab.status().frames;
        let progress = lab.run(Limits { until_ms: u64::MAX, events_max }).expect("the history limit is not reached");
        if progress == Progress::Quiet {
            return;
        }
    }
}

/// A random script line for the shown frame. Many such lines are rejected.
fn line(lab: &mut dyn Lab, rng: &mut Rng) -> String {
    let rows = lab.frame(None).rows;
    let names: Vec<String> = rows.into_iter().map(|row| row.name).collect();
    let first = names.first().cloned().unwrap_or_else(|| "zoe".to_owned());
    let (one, other) = if names.is_empty() { (&first, &first) } else { (rng.pick(&names), rng.pick(&names)) };
    let coming: Vec<String> = lab.choices(5).into_iter().map(|choice| choice.line).collect();
    match rng.below(13) {
        0 => format!("crash {one}"),
        1 => format!("restart {one}"),
        2 => format!("pause {one}"),
        3 => format!("cut {one} - {other}"),
        4 => format!("spawn zoe through {one}"),
        5 => "spawn zoe".to_owned(),
        6 => "network latency=33ms".to_owned(),
        7 => format!("clock {one} 120%"),
        8 => format!("disk latency=15ms at {one}"),
        9 => "chaos seed=3 every=200ms for 2s".to_owned(),
        10 => format!("leave {one}"),
        _ if coming.is_empty() => "merge".to_owned(),
        _ => rng.pick(&coming).clone(),
    }
}

/// Toggles the first rule, which is possible in every protocol and at every frame.
fn switched(lab: &mut dyn Lab) -> String {
    let rule = lab.setup().rules[0].id;
    let is_on = lab.frame(None).rules[0];
    format!("rule {rule} {}", if is_on { "off" } else { "on" })
}

/// Applies an action at a frame and continues the run. Returns `false` if the action is rejected.
fn act(lab: &mut dyn Lab, frame: usize, line: &str, at_ms: Option<u64>) -> bool {
    lab.seek(frame, None).expect("the branch exists");
    if lab.enqueue(line, at_ms).is_err() {
        return false;
    }
    lab.run(Limits { until_ms: 0, events_max: 0 }).expect("a queued action can be executed");
    let frames = lab.status().frames;
    run_to(lab, frames + FOLLOWING);
    true
}

/// Checks that the shown branch's exported script replays it, and describes any difference.
fn check_replay(name: &str, lab: &mut dyn Lab, what: &str) -> Result<(), String> {
    lab.seek(usize::MAX, None).expect("the branch exists");
    let (script, frames) = (lab.script(), lab.status().frames);
    let seen = lab.complete(Job::Chain).expect("the frame chain is always available");
    let diagnose = |why: String| Err(format!("{name}, {what}: {why}\n{script}"));
    let mut again = match open(&script, None, false) {
        Ok(again) => again,
        Err(diagnostic) => return diagnose(format!("the script is refused: {diagnostic}")),
    };
    run_to(&mut *again, frames);
    if again.status().frames != frames {
        return diagnose(format!("it has {} frames and not {frames}", again.status().frames));
    }
    if again.complete(Job::Chain).expect("the frame chain is always available") != seen {
        return diagnose(format!("frame {} is another one", first_difference(lab, &mut *again, frames)));
    }
    match again.script() {
        same if same == script => Ok(()),
        other => diagnose(format!("exporting the replay gives a different script:\n{other}")),
    }
}

fn first_difference(one: &mut dyn Lab, other: &mut dyn Lab, frames: usize) -> usize {
    let print = |lab: &mut dyn Lab, frame| {
        lab.seek(frame, None).expect("the branch exists");
        let frame = lab.frame(None);
        (frame.fingerprint, frame.time_ms)
    };
    (0..=frames).find(|&frame| print(one, frame) != print(other, frame)).unwrap_or(frames)
}

/// The scenario over its own transport and, for some scenarios, over another one too.
fn variants(name: &str, script: &str, rng: &mut Rng) -> Vec<(String, String)> {
    let mut variants = vec![(name.to_owned(), script.to_owned())];
    if rng.below(OVER_ONE_IN) == 0 {
        let transport = if script.contains("\ntransport") { Transport::Direct } else { Transport::Sockets };
        let lines = script.lines().filter(|line| !line.starts_with("transport"));
        let over = format!("transport {}\n{}", transport.word(), lines.collect::<Vec<_>>().join("\n"));
        if read_over(script, transport).is_ok() && read(&over).is_ok() {
            variants.push((format!("{name} over {}", transport.word()), over));
        }
    }
    variants
}

/// Acts before the first frames: both at the end of the run and in its past, which creates a branch.
fn do_early(name: &str, script: &str, rng: &mut Rng) -> Result<(), String> {
    let chosen = rng.below(FIRST_FRAMES as u64) as usize;
    for frame in (0..FIRST_FRAMES).filter(|frame| *frame == chosen || is_full_tier()) {
        for is_branch in [false, true] {
            let mut lab = open(script, Some("7"), false).expect("the scenario is valid");
            run_to(&mut *lab, if is_branch { frame + FOLLOWING } else { frame });
            let line = if rng.below(2) == 0 { switched(&mut *lab) } else { line(&mut *lab, rng) };
            let at_ms = (rng.below(3) == 0).then(|| rng.below(150));
            let what = format!("{line:?} after frame {frame} at {at_ms:?}");
            let usual = switched(&mut *lab);
            if act(&mut *lab, frame, &line, at_ms) || act(&mut *lab, frame, &usual, at_ms) {
                check_replay(name, &mut *lab, &what)?;
            }
        }
    }
    Ok(())
}

/// Applies a few actions at random frames, then replays without one manual or scripted action.
fn do_later(name: &str, script: &str, rng: &mut Rng) -> Result<(), String> {
    let mut lab = open(script, Some("7"), false).expect("the scenario is valid");
    run_to(&mut *lab, 40 + rng.below(400) as usize);
    let mut what = Vec::new();
    for _ in 0..3 {
        let frames = lab.status().frames as u64;
        let frame = rng.below(frames + 1) as usize;
        lab.seek(frame, None).expect("the branch exists");
        let line = line(&mut *lab, rng);
        if act(&mut *lab, frame, &line, None) {
            what.push(format!("{line:?} after frame {frame}"));
        }
    }
    check_replay(name, &mut *lab, &what.join(", "))?;
    let frames = lab.status().frames;
    let by_hand: Vec<usize> = (1..=frames)
        .filter(|frame| {
            lab.seek(*frame, None).expect("the branch exists");
            lab.frame(None).is_by_hand
        })
        .collect();
    let frame = *rng.pick(&by_hand);
    lab.complete(Job::ReplayWithout { frame }).expect("there are few branches");
    check_replay(name, &mut *lab, &format!("{}, without frame {frame}", what.join(", ")))
}

#[test]
#[ignore = "slow: plays many runs"]
fn actions_at_any_frame_replay_from_the_exported_script() {
    let scripts = scripts();
    let replayed = in_parallel(&scripts, |(name, script)| {
        let mut rng = Rng::of(name);
        let variants = variants(name, script, &mut rng).into_iter();
        let replayed = variants.map(|(name, script)| {
            do_early(&name, &script, &mut rng)?;
            do_later(&name, &script, &mut rng)?;
            Ok(read(&script).expect("the scenario is valid").module.key)
        });
        replayed.collect::<Vec<Result<&str, String>>>()
    });
    let (replayed, failures): (Vec<_>, Vec<_>) = replayed.into_iter().flatten().partition(Result::is_ok);
    let failures: Vec<String> = failures.into_iter().filter_map(Result::err).collect();
    assert!(failures.is_empty(), "{} runs replay differently:\n{}", failures.len(), failures.join("\n"));
    let replayed: BTreeSet<&str> = replayed.into_iter().flatten().collect();
    let modules: BTreeSet<&str> = registry().modules().map(|module| module.key).collect();
    assert_eq!(replayed, modules, "every protocol and transport is covered");
}

/// At 1000× speed a day passes in 86 seconds.
#[test]
#[ignore = "slow: plays many runs"]
fn actions_after_days_replay_and_a_run_ends_after_a_year() {
    const DAY_MS: u64 = 24 * 60 * 60 * 1_000;
    let script = format!("protocol {}\nnodes b\nseed 1", crate::built_in::keys()[0]);
    let mut lab = open(&script, None, false).expect("the script is valid");
    run_to(&mut *lab, 1);
    for (line, at_ms) in [("crash b", 0), ("restart b", 40 * DAY_MS), ("crash b", 41 * DAY_MS), ("restart b", u64::MAX)]
    {
        let frame = lab.status().frames;
        lab.seek(frame, None).expect("the branch exists");
        lab.enqueue(line, Some(at_ms)).expect("the action is possible");
        lab.run(Limits { until_ms: 0, events_max: 0 }).expect("the action is possible");
        check_replay("days", &mut *lab, line).unwrap_or_else(|why| panic!("{why}"));
    }
    assert_eq!(lab.status().end_ms, (365 * DAY_MS) as f64);
    assert_eq!(lab.run(Limits { until_ms: u64::MAX, events_max: 9 }), Ok(Progress::Quiet));
    let status = lab.status();
    assert!(status.is_quiet && status.end_ms == (365 * DAY_MS) as f64);
    assert_eq!(status.notices, ["The run has reached its limit of one simulated year."]);
}
