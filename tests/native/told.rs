//! What is told is what was seen: whatever a person does in a scenario, and at whatever frame, the script of the run
//! plays it again, frame by frame, over every protocol and transport.
//!
//! The first frames of each scenario are covered whole, later ones by chance: `CONSENSUS_LAB_SEED=7` draws others.

use std::collections::BTreeSet;

use consensus_lab::lab::{Job, Lab, Limits, Progress, open};
use consensus_lab::protocol::{self, Transport};
use consensus_lab::scenario::{read, read_over};

use crate::runs::{in_parallel, scripts};

/// The frames before which something is done in every scenario.
const FIRST_FRAMES: usize = 4;
/// How many frames follow what was done there.
const FOLLOWING: usize = 16;
/// One scenario in so many is played over another transport, too.
const OVER_ONE_IN: u64 = 8;

/// Numbers by chance, the same for the same seed and name.
struct Chance(u64);

impl Chance {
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

/// Runs on until the branch has so many frames, or nothing is left to happen.
fn run_to(lab: &mut dyn Lab, frames: usize) {
    while lab.status().frames < frames {
        let events_max = frames - lab.status().frames;
        let progress = lab.run(Limits { until_ms: u64::MAX, events_max }).expect("the history has room");
        if progress == Progress::Quiet {
            return;
        }
    }
}

/// A line that a person could write at the shown frame; many of them cannot be carried out there.
fn line(lab: &mut dyn Lab, chance: &mut Chance) -> String {
    let rows = lab.frame(None).rows;
    let names: Vec<String> = rows.into_iter().map(|row| row.name).collect();
    let first = names.first().cloned().unwrap_or_else(|| "zoe".to_owned());
    let (one, other) = if names.is_empty() { (&first, &first) } else { (chance.pick(&names), chance.pick(&names)) };
    let coming: Vec<String> = lab.choices(5).into_iter().map(|choice| choice.line).collect();
    match chance.below(13) {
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
        _ => chance.pick(&coming).clone(),
    }
}

/// The first rule is switched: every protocol has one, and that can be done anywhere.
fn switched(lab: &mut dyn Lab) -> String {
    let rule = lab.setup().rules[0].id;
    let is_on = lab.frame(None).rules[0];
    format!("rule {rule} {}", if is_on { "off" } else { "on" })
}

/// Does something at a frame and lets the cluster run on. `false`: it cannot be done there.
fn act(lab: &mut dyn Lab, frame: usize, line: &str, at_ms: Option<u64>) -> bool {
    lab.seek(frame, None).expect("the branch is there");
    if lab.enqueue(line, at_ms).is_err() {
        return false;
    }
    lab.run(Limits { until_ms: 0, events_max: 0 }).expect("what can be queued can be done");
    let frames = lab.status().frames;
    run_to(lab, frames + FOLLOWING);
    true
}

/// What the lab writes of the shown branch plays what was seen of it; else what it does instead.
fn check_told(name: &str, lab: &mut dyn Lab, what: &str) -> Result<(), String> {
    lab.seek(usize::MAX, None).expect("the branch is there");
    let (script, frames) = (lab.script(), lab.status().frames);
    let seen = lab.complete(Job::Chain).expect("a chain is always there");
    let diagnose = |why: String| Err(format!("{name}, {what}: {why}\n{script}"));
    let mut again = match open(&script, None, false) {
        Ok(again) => again,
        Err(diagnostic) => return diagnose(format!("the script is refused: {diagnostic}")),
    };
    run_to(&mut *again, frames);
    if again.status().frames != frames {
        return diagnose(format!("it has {} frames and not {frames}", again.status().frames));
    }
    if again.complete(Job::Chain).expect("a chain is always there") != seen {
        return diagnose(format!("frame {} is another one", first_difference(lab, &mut *again, frames)));
    }
    match again.script() {
        same if same == script => Ok(()),
        other => diagnose(format!("told again it is another script:\n{other}")),
    }
}

fn first_difference(one: &mut dyn Lab, other: &mut dyn Lab, frames: usize) -> usize {
    let print = |lab: &mut dyn Lab, frame| {
        lab.seek(frame, None).expect("the branch is there");
        let frame = lab.frame(None);
        (frame.fingerprint, frame.time_ms)
    };
    (0..=frames).find(|&frame| print(one, frame) != print(other, frame)).unwrap_or(frames)
}

/// The scenario over what it names, and some of them over something else too.
fn variants(name: &str, script: &str, chance: &mut Chance) -> Vec<(String, String)> {
    let mut variants = vec![(name.to_owned(), script.to_owned())];
    if chance.below(OVER_ONE_IN) == 0 {
        let transport = if script.contains("\ntransport") { Transport::Direct } else { Transport::Sockets };
        let lines = script.lines().filter(|line| !line.starts_with("transport"));
        let over = format!("transport {}\n{}", transport.word(), lines.collect::<Vec<_>>().join("\n"));
        if read_over(script, transport).is_ok() && read(&over).is_ok() {
            variants.push((format!("{name} over {}", transport.word()), over));
        }
    }
    variants
}

/// Something is done before each of the first frames: on the run itself where it ends there, on a branch where it went
/// on.
fn do_early(name: &str, script: &str, chance: &mut Chance) -> Result<(), String> {
    for frame in 0..FIRST_FRAMES {
        for is_branch in [false, true] {
            let mut lab = open(script, Some("7"), false).expect("a scenario is right");
            run_to(&mut *lab, if is_branch { frame + FOLLOWING } else { frame });
            let line = if chance.below(2) == 0 { switched(&mut *lab) } else { line(&mut *lab, chance) };
            let at_ms = (chance.below(3) == 0).then(|| chance.below(150));
            let what = format!("{line:?} after frame {frame} at {at_ms:?}");
            let usual = switched(&mut *lab);
            if act(&mut *lab, frame, &line, at_ms) || act(&mut *lab, frame, &usual, at_ms) {
                check_told(name, &mut *lab, &what)?;
            }
        }
    }
    Ok(())
}

/// A few things are done at frames by chance, and one of all that was done by hand or by the script is struck out.
fn do_later(name: &str, script: &str, chance: &mut Chance) -> Result<(), String> {
    let mut lab = open(script, Some("7"), false).expect("a scenario is right");
    run_to(&mut *lab, 40 + chance.below(400) as usize);
    let mut what = Vec::new();
    for _ in 0..3 {
        let frames = lab.status().frames as u64;
        let frame = chance.below(frames + 1) as usize;
        lab.seek(frame, None).expect("the branch is there");
        let line = line(&mut *lab, chance);
        if act(&mut *lab, frame, &line, None) {
            what.push(format!("{line:?} after frame {frame}"));
        }
    }
    check_told(name, &mut *lab, &what.join(", "))?;
    let frames = lab.status().frames;
    let by_hand: Vec<usize> = (1..=frames)
        .filter(|frame| {
            lab.seek(*frame, None).expect("the branch is there");
            lab.frame(None).is_by_hand
        })
        .collect();
    let frame = *chance.pick(&by_hand);
    lab.complete(Job::Strike { frame }).expect("there are few branches");
    check_told(name, &mut *lab, &format!("{}, without frame {frame}", what.join(", ")))
}

#[test]
fn what_is_done_at_any_frame_is_told_as_it_was_seen() {
    let scripts = scripts();
    let told = in_parallel(&scripts, |(name, script)| {
        let mut chance = Chance::of(name);
        let variants = variants(name, script, &mut chance).into_iter();
        let told = variants.map(|(name, script)| {
            do_early(&name, &script, &mut chance)?;
            do_later(&name, &script, &mut chance)?;
            Ok(read(&script).expect("a scenario is right").module.key)
        });
        told.collect::<Vec<Result<&str, String>>>()
    });
    let (told, failures): (Vec<_>, Vec<_>) = told.into_iter().flatten().partition(Result::is_ok);
    let failures: Vec<String> = failures.into_iter().filter_map(Result::err).collect();
    assert!(failures.is_empty(), "{} runs are told otherwise:\n{}", failures.len(), failures.join("\n"));
    let told: BTreeSet<&str> = told.into_iter().flatten().collect();
    let modules: BTreeSet<&str> = protocol::cards().iter().map(|card| card.module.key).collect();
    assert_eq!(told, modules, "every protocol is there, over every transport");
}

/// At a thousand times the speed a day is over in 86 seconds.
#[test]
fn what_is_done_after_days_is_told_and_a_run_ends_after_a_year() {
    const DAY_MS: u64 = 24 * 60 * 60 * 1_000;
    let script = format!("protocol {}\nnodes b\nseed 1", protocol::KEYS[0]);
    let mut lab = open(&script, None, false).expect("the script is right");
    run_to(&mut *lab, 1);
    for (line, at_ms) in [("crash b", 0), ("restart b", 40 * DAY_MS), ("crash b", 41 * DAY_MS), ("restart b", u64::MAX)]
    {
        let frame = lab.status().frames;
        lab.seek(frame, None).expect("the branch is there");
        lab.enqueue(line, Some(at_ms)).expect("it can be done");
        lab.run(Limits { until_ms: 0, events_max: 0 }).expect("it can be done");
        check_told("days", &mut *lab, line).unwrap_or_else(|why| panic!("{why}"));
    }
    assert_eq!(lab.status().end_ms, (365 * DAY_MS) as f64);
    assert_eq!(lab.run(Limits { until_ms: u64::MAX, events_max: 9 }), Ok(Progress::Quiet));
    let status = lab.status();
    assert!(status.is_quiet && status.end_ms == (365 * DAY_MS) as f64);
    assert_eq!(status.notices, ["The run has lasted a year: it ends here."]);
}
