//! Golden frames: `tests/data/golden` records digests of every frame of every scenario, one line per run, to catch changes
//! that do not alter any verdict.
//!
//! After an intended change to the frames:
//!
//! ```sh
//! CONSENSUS_LAB_UPDATE=1 cargo test --test engine golden:: -- --ignored
//! git diff --stat tests/data/golden      # which runs changed
//! ```
//!
//! `CONSENSUS_LAB_ONLY="raft/fig-8 raft/f-lease"` selects ids by prefix.
//!
//! A line is `NAME FRAMES EVERY END STATUS CHAIN MARKS`:
//! - `MARKS` has one character per frame, or per `EVERY` frames of a long run: a digest of the visible content (the
//!   time, the action, the messages sent and lost, the table's cells). The first character that differs locates the
//!   first frame that differs.
//! - `CHAIN` is a fingerprint of the whole execution (states, disks, timers, messages), the properties' statuses and
//!   the key frames. If only it differs, the change is one that no table shows, such as a field of a node's state.
//!
//! A scenario that names fixing rules has a second line, `NAME+`, with those rules on.
//!
//! `tests/data/golden/all-faults` has one run per protocol with every kind of fault.
//!
//! `tests/data/golden/sentences` lists each distinct caption once, with node names replaced by N and numbers other than 1 by
//! 2.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::fs;
use std::hash::{Hash, Hasher};
use std::path::{Path, PathBuf};

use consensus_lab::protocol::raft::Raft;
use consensus_lab::scenario::Scenario;
use consensus_lab_api::erased::Erased;
use consensus_lab_api::model::Presentation;
use consensus_lab_api::node::Fingerprint;
use consensus_lab_engine::lab::frame::contents;
use consensus_lab_engine::lab::words::explain;
use consensus_lab_engine::scenario::{envelope_kind, play, write_action};
use consensus_lab_sim::world::{Step, World};

use crate::properties::{assert_each_can_fail, violated_at};
use crate::runs::{in_parallel, scripts};
use crate::shipped::read;

/// The default seed.
const SEED: u64 = 7;
/// The maximum number of marks per line.
const MARKS_MAX: usize = 400;
/// Set this variable to rewrite the recordings instead of comparing.
const UPDATE: &str = "CONSENSUS_LAB_UPDATE";
/// Set this variable to a name prefix to compare only some scenarios.
const ONLY: &str = "CONSENSUS_LAB_ONLY";
const ALPHABET: &[u8; 64] = b"0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ-_";

/// The digest of a run: its outcome and its frames.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Recording {
    name: String,
    frames: usize,
    every: usize,
    end_ms: u64,
    status: String,
    chain: String,
    marks: String,
}

impl Recording {
    fn read(line: &str) -> Option<Self> {
        let mut words = line.split_whitespace();
        let mut word = || words.next().map(str::to_owned);
        Some(Self {
            name: word()?,
            frames: word()?.parse().ok()?,
            every: word()?.parse().ok()?,
            end_ms: word()?.parse().ok()?,
            status: word()?,
            chain: word()?,
            marks: word()?,
        })
    }

    fn line(&self) -> String {
        let Self { name, frames, every, end_ms, status, chain, marks } = self;
        format!("{name} {frames} {every} {end_ms} {status} {chain} {marks}")
    }

    /// The first frame, or the start of the first block of frames, that differs from another recording.
    fn first_difference(&self, other: &Self) -> Option<usize> {
        if self.every != other.every {
            return Some(0);
        }
        let (ours, theirs) = (self.marks.as_bytes(), other.marks.as_bytes());
        let longest = ours.len().max(theirs.len());
        (0..longest).find(|&place| ours.get(place) != theirs.get(place)).map(|place| place * self.every)
    }
}

/// A run's digest, with its script and all its captions.
struct Recorded {
    recording: Recording,
    scenario: Scenario,
    said: BTreeSet<String>,
    /// The ids of the properties that it violates.
    violated: BTreeSet<&'static str>,
}

/// A run and, where its verdict names rules, the run with them on.
fn recorded((name, script): &(String, String)) -> Vec<Recorded> {
    let scenario = read(script).unwrap_or_else(|diagnostic| panic!("{name}: {diagnostic}"));
    let name = name.trim_end_matches(".txt");
    let fixed = scenario.fix().map(|fix| (format!("{name}+"), scenario.with_fix(fix)));
    let runs = [(name.to_owned(), scenario)].into_iter().chain(fixed);
    runs.map(|(name, scenario)| record::<Erased>(name, scenario)).collect()
}

/// The recordings come from the type-erased engine; `play::<Raft>` must produce the same frames.
#[test]
fn the_typed_engine_plays_the_same_frames() {
    let scenario = |(name, script): (String, String)| Some((name, read(&script).ok()?));
    let all = scripts().into_iter().filter_map(scenario).filter(|(_, scenario)| scenario.module.key == "raft");
    let sample: Vec<_> = all.step_by(10).collect();
    assert!(!sample.is_empty());
    for (name, scenario) in sample {
        let fixed = scenario.fix().map(|fix| (scenario.with_fix(fix), scenario.with_fix(fix)));
        let (typed, erased) = fixed.unwrap_or((scenario.clone(), scenario));
        let (typed, erased) = (record::<Raft>(name.clone(), typed), record::<Erased>(name, erased));
        assert_eq!((typed.recording, typed.said), (erased.recording, erased.said));
    }
}

fn record<P: Presentation>(name: String, scenario: Scenario) -> Recorded {
    let played = play::<P>(&scenario, seed(&scenario)).unwrap_or_else(|diagnostic| panic!("{name}: {diagnostic}"));
    let mut timeline = played.timeline;
    let frames = timeline.position().frame;
    let every = (frames + 1).div_ceil(MARKS_MAX);
    let end_ms = timeline.world().now_ms();
    let (mut chain, mut marks) = (Fingerprint::default(), String::new());
    let (mut block, mut said) = (Fingerprint::default(), BTreeSet::new());
    let mut seen = BTreeSet::new();
    let mut violated = BTreeSet::new();
    timeline.seek(0);
    let mut before = timeline.world().clone();
    for frame in 0..=frames {
        timeline.seek(frame);
        let world = timeline.world();
        (world.conduct_fingerprint(), world.now_ms()).hash(&mut chain);
        for status in timeline.statuses() {
            (status.is_broken, std::mem::discriminant(status.reported()), status.since_frame).hash(&mut chain);
        }
        violated.extend(violated_at(timeline.here()));
        see(timeline.step(), &before, world, &mut block);
        if let Some(step) = timeline.step() {
            let (sentence, reasons) = explain(step, world);
            let names: Vec<&str> = world.roster().ids().map(|node| world.roster().name(node)).collect();
            for text in reasons.iter().map(|reason| &reason.text).chain([&sentence]) {
                // Most captions recur, and finding a pattern takes longer than the step.
                if seen.insert((names.len(), text.clone())) {
                    said.insert(pattern(text, &names));
                }
            }
        }
        if (frame + 1) % every == 0 || frame == frames {
            let place = usize::try_from(std::mem::take(&mut block).finish() % 64).expect("less than 64");
            marks.push(char::from(ALPHABET[place]));
        }
        before = world.clone();
    }
    for key in timeline.branch().keys() {
        (key.frame, format!("{:?} {:?}", key.kind, key.node)).hash(&mut chain);
    }
    let chain = format!("{:016x}", chain.finish());
    let status = played.outcome.status.to_owned();
    Recorded { recording: Recording { name, frames, every, end_ms, status, chain, marks }, scenario, said, violated }
}

/// Normalizes the node names and numbers in a caption, and collapses lists of them.
fn pattern(sentence: &str, names: &[&str]) -> String {
    let is_of_word = |c: char| c.is_alphanumeric() || c == '_';
    let mut out = String::new();
    // Replace multi-word names first; the others are matched as single words.
    let composed = names.iter().filter(|name| !name.chars().all(is_of_word));
    let sentence = composed.fold(sentence.to_owned(), |sentence, name| sentence.replace(name, "N"));
    let mut rest = sentence.as_str();
    while let Some(first) = rest.chars().next() {
        let end = rest.find(|c| is_of_word(c) != is_of_word(first)).unwrap_or(rest.len());
        let (word, after) = rest.split_at(end);
        out.push_str(match word {
            _ if names.contains(&word) => "N",
            "1" => "1",
            _ if word.starts_with(|c: char| c.is_ascii_digit()) => "2",
            _ => word,
        });
        rest = after;
    }
    for (many, one) in [("N N", "N"), ("N, N", "N"), ("2 2", "2"), ("2, 2", "2")] {
        while out.contains(many) {
            out = out.replace(many, one);
        }
    }
    out
}

fn seed(scenario: &Scenario) -> u64 {
    scenario.seed.unwrap_or(SEED)
}

/// The visible content of a frame.
fn see<P: Presentation>(step: Option<&Step<P>>, before: &World<P>, world: &World<P>, mark: &mut Fingerprint) {
    world.now_ms().hash(mark);
    if let Some(step) = step {
        write_action(before, &step.action).hash(mark);
        let posted = step.posted.iter().filter_map(|id| world.network().envelope(*id));
        for envelope in posted {
            (envelope.from, envelope.to, envelope_kind::<P>(envelope), envelope.due_ms).hash(mark);
        }
        for (envelope, cause) in &step.lost {
            (envelope.from, envelope.to, envelope_kind::<P>(envelope), cause).hash(mark);
        }
        step.replies.len().hash(mark);
    }
    for (node, (status, cells)) in &contents(world) {
        (node, status).hash(mark);
        cells.iter().for_each(|cell| cell.text.hash(mark));
    }
}

/// A frame's caption and its causes.
fn describe_frame(scenario: &Scenario, frame: usize) -> Option<String> {
    let mut timeline = play::<Erased>(scenario, seed(scenario)).ok()?.timeline;
    timeline.seek(frame.saturating_sub(1));
    let before = timeline.world().clone();
    timeline.seek(frame);
    let step = timeline.step()?;
    let (sentence, _) = explain(step, timeline.world());
    Some(format!("; now “{}” at {} ms: {sentence}", write_action(&before, &step.action), step.at_ms))
}

fn difference(was: &Recording, now: &Recording, scenario: &Scenario) -> String {
    let Recording { name, .. } = now;
    let Some(frame) = was.first_difference(now) else {
        return format!("{name}: every frame shows the same; the states behind the tables differ, or the verdict");
    };
    let description = describe_frame(scenario, frame).unwrap_or_default();
    let within = if now.every > 1 { format!(" (within {} frames)", now.every) } else { String::new() };
    let frames =
        if was.frames == now.frames { String::new() } else { format!(", {} frames were {}", now.frames, was.frames) };
    let status = if was.status == now.status { String::new() } else { format!(", {} was {}", now.status, was.status) };
    format!("{name}: from frame {frame} on{within}{frames}{status}{description}")
}

fn file(protocol: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/golden").join(format!("{protocol}.txt"))
}

fn sentences(protocol: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/golden/sentences").join(format!("{protocol}.txt"))
}

/// All captions of these runs.
fn said(recordings: &[Recorded]) -> BTreeSet<&str> {
    recordings.iter().flat_map(|recorded| &recorded.said).map(String::as_str).collect()
}

/// Runs with every kind of fault, which no scenario has.
fn fault_runs() -> impl Iterator<Item = (String, String)> {
    crate::built_in::keys().iter().map(|key| {
        let name = format!("all-faults/{key}.txt");
        let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/golden").join(&name);
        (name, fs::read_to_string(file).expect("each protocol has a random-fault run"))
    })
}

#[test]
#[ignore = "slow: plays many runs"]
fn every_scenario_matches_its_golden_frames() {
    let only = std::env::var(ONLY).unwrap_or_default();
    let is_wanted =
        |name: &str| only.trim().is_empty() || only.split_whitespace().any(|beginning| name.starts_with(beginning));
    let all = scripts().into_iter().chain(fault_runs());
    let wanted: Vec<(String, String)> = all.filter(|(name, _)| is_wanted(name)).collect();
    assert!(!wanted.is_empty(), "{ONLY}={only} names no scenario");
    let mut now: BTreeMap<String, Vec<Recorded>> = BTreeMap::new();
    for recorded in in_parallel(&wanted, recorded).into_iter().flatten() {
        now.entry(recorded.scenario.module.protocol.to_owned()).or_default().push(recorded);
    }
    if std::env::var_os(UPDATE).is_some() {
        assert!(only.is_empty(), "{UPDATE} records every scenario: unset {ONLY}");
        for (protocol, recordings) in &now {
            let lines: String = recordings.iter().map(|Recorded { recording, .. }| recording.line() + "\n").collect();
            fs::write(file(protocol), lines).expect("tests/data/golden can be written");
            let said: String = said(recordings).iter().map(|sentence| format!("{sentence}\n")).collect();
            fs::write(sentences(protocol), said).expect("tests/data/golden/sentences can be written");
        }
        return;
    }
    let mut differences = Vec::new();
    for (protocol, recordings) in &now {
        let text = fs::read_to_string(file(protocol)).unwrap_or_default();
        let mut was: BTreeMap<String, Recording> =
            text.lines().filter_map(Recording::read).map(|recording| (recording.name.clone(), recording)).collect();
        was.retain(|name, _| is_wanted(name));
        for Recorded { recording, scenario, .. } in recordings {
            match was.remove(&recording.name) {
                None => differences.push(format!("{}: not recorded yet", recording.name)),
                Some(before) if before != *recording => differences.push(difference(&before, recording, scenario)),
                Some(_) => {}
            }
        }
        let known = fs::read_to_string(sentences(protocol)).unwrap_or_default();
        let (known, said) = (known.lines().collect::<BTreeSet<_>>(), said(recordings));
        differences
            .extend(said.iter().filter(|new| !known.contains(**new)).map(|new| format!("{protocol} says “{new}”")));
        // A subset of the scenarios produces a subset of the captions.
        let missing = known.iter().filter(|old| only.is_empty() && !said.contains(**old));
        differences.extend(missing.map(|old| format!("{protocol} no longer says “{old}”")));
        differences.extend(was.into_keys().map(|name| format!("{name}: recorded, but there is no such run any more")));
    }
    let mut message = String::new();
    for difference in &differences {
        let _ = writeln!(message, "  {difference}");
    }
    assert!(
        differences.is_empty(),
        "{} differences from tests/data/golden:\n{message}\nIf they are intended, run this and read the diff:\n\
         {UPDATE}=1 cargo test --test engine golden:: -- --ignored",
        differences.len()
    );
    // This has to see every frame of every scenario too, so it shares these runs.
    if only.is_empty() {
        assert_each_can_fail(&|protocol, id| {
            now.get(protocol).into_iter().flatten().any(|run| run.violated.contains(id))
        });
    }
}
