//! Plays a script of the student's nodes, and records what the search and the report need to know of it.

use std::fmt::Write;

use consensus_lab_api::info::PropertyKind;
use consensus_lab_api::node::{NodeId, fingerprint_of};
use consensus_lab_api::registry::Registry;
use consensus_lab_engine::scenario::stepper::Stepper;
use consensus_lab_engine::scenario::{Diagnostic, read_with};
use consensus_lab_host::args::DEFAULT_SEED;
use serde::{Deserialize, Serialize};

use crate::scope::Scope;
use crate::sources::{Place, Sources};
use crate::toolchain::Built;

/// The invariant that fails if the lab cannot go on. That is no finding about Raft.
pub const LAB_LIMIT: &str = "plugin_runs";
pub const LINEARIZABLE: &str = "linearizable";
pub const COMPACTED: &str = "compacted";
/// A longer run is given up. A saved run could not hold much more.
const FRAMES_MAX: u64 = 80_000;
/// By then all nodes have started. A script cannot end before that.
const STARTED_MS: u64 = 24;
const HINTS_MAX: usize = 1_000;

/// What all runs of a search share.
#[derive(Clone, Copy)]
pub struct Stage<'a> {
    pub registry: &'a Registry,
    pub built: &'a Built,
    pub sources: &'a Sources,
    pub scope: Scope,
    /// Gives a run up in its middle.
    pub is_stopped: &'a (dyn Fn() -> bool + Sync),
}

#[derive(Clone, Default)]
pub struct Script {
    pub head: String,
    pub lines: Vec<(u64, String)>,
}

impl Script {
    pub fn text(&self, end_ms: u64) -> String {
        let mut text = self.head.clone();
        for (at_ms, line) in &self.lines {
            _ = writeln!(text, "{:10} {line}", format!("at {at_ms}ms"));
        }
        text + &format!("run        {}ms\n", end_ms.max(STARTED_MS))
    }
}

#[derive(Clone)]
pub struct Violation {
    pub property: &'static str,
    pub title: &'static str,
    pub is_liveness: bool,
    pub text: String,
}

impl Violation {
    pub fn is_limit(&self) -> bool {
        self.property == LAB_LIMIT
    }
}

/// A step that seems to depart from the paper.
#[derive(Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Hint {
    pub frame: u64,
    pub time_ms: u64,
    pub text: String,
    /// The same for hints that differ only in their numbers.
    #[serde(skip)]
    pub class: u64,
}

pub fn class_of(hint: &str) -> u64 {
    // A hint about the service quotes values and replies, so only its verb and its place are the same each time.
    if let Some((start, place)) = hint.rsplit_once('(').filter(|_| hint.ends_with("suspicious).")) {
        return fingerprint_of(&(start.split(' ').nth(1), place));
    }
    fingerprint_of(&hint.replace(|c: char| c.is_ascii_digit() || c == ' ', "").replace("to", ""))
}

pub fn clerk_name(clerk: usize) -> String {
    format!("c{clerk}")
}

/// What a clerk has returned.
#[derive(Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Answered {
    pub time_ms: u64,
    pub clerk: String,
    #[serde(skip)]
    pub clerk_index: usize,
    pub request: String,
    pub answer: String,
}

/// What failures of one bug usually have in common.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Signature {
    pub property: String,
    /// The first place that the violation names, or else the first that a hint does. A wrong answer takes that of the
    /// last hint, since it follows soon after its cause.
    pub place: Option<Place>,
}

impl Signature {
    /// `title` is the property's.
    pub fn described(&self, title: &str) -> String {
        self.place.as_ref().map_or_else(|| title.to_owned(), |place| format!("{title}, at {place}"))
    }
}

#[derive(Clone, Default)]
pub struct Record {
    pub violation: Option<Violation>,
    /// Whether it was given up, or has ended before the cluster had recovered.
    pub is_undecided: bool,
    /// Whether a replay has ended while a liveness timeout was running.
    pub is_unsettled: bool,
    pub end_ms: u64,
    pub frames: u64,
    /// The winner of each election.
    pub leaders: Vec<usize>,
    pub hints: Vec<Hint>,
    /// The lines of its script that were impossible.
    pub skipped: Vec<(u64, String)>,
    pub answers: Vec<Answered>,
    /// Whether a server has applied an index again.
    pub has_repeat: bool,
    /// Whether a service has given its Raft a snapshot.
    pub has_snapshot: bool,
    /// Whether one of those was empty, or for an index that the service had not received.
    pub has_misuse: bool,
    /// Whether the adapter could not check what Raft did with a snapshot.
    pub is_uncertain: bool,
}

impl Record {
    /// That of its violation.
    pub fn signature(&self, sources: &Sources) -> Signature {
        let violation = self.violation.as_ref().expect("the run has failed");
        let mut hints: Vec<&String> = self.hints.iter().map(|hint| &hint.text).collect();
        if violation.property == LINEARIZABLE {
            hints.reverse();
        }
        let mut texts = [&violation.text].into_iter().chain(hints);
        let place = texts.find_map(|text| sources.mentions(text).into_iter().next()).map(|mention| mention.place);
        Signature { property: violation.property.to_owned(), place }
    }
}

/// The run cannot go on.
pub struct Ended;

pub struct Run<'a> {
    pub stage: Stage<'a>,
    pub stepper: Stepper,
    pub record: Record,
    /// Liveness is judged only on a network without faults.
    pub has_liveness: bool,
    /// The nodes that take themselves for the leader, the latest last.
    pub leading: Vec<usize>,
    /// The node of the last step, and the kinds of its notes.
    pub notes: (usize, Vec<&'static str>),
    /// The number of requests that a leader has accepted.
    pub accepted: usize,
    /// The index of the first clerk among the nodes.
    servers: usize,
}

impl<'a> Run<'a> {
    /// Also returns the time at which the script ends.
    pub fn open(stage: Stage<'a>, script: &str) -> Result<(Self, u64), Diagnostic> {
        let scenario = read_with(stage.registry, script, None)?;
        if let Some(loaded) = &scenario.info()?.loaded {
            loaded.set_sampling(true);
        }
        let end_ms = scenario.end_ms();
        let seed = scenario.seed.unwrap_or(DEFAULT_SEED);
        let nodes = script.lines().find_map(|line| line.strip_prefix("nodes ")).unwrap_or_default();
        let servers = nodes.split_whitespace().filter(|name| name.starts_with('s')).count();
        let stepper = Stepper::new(scenario, seed)?;
        let record = Record::default();
        Ok((
            Self {
                stage,
                stepper,
                record,
                has_liveness: false,
                leading: Vec::new(),
                notes: (0, Vec::new()),
                accepted: 0,

                servers,
            },
            end_ms,
        ))
    }

    /// Takes in the last frame.
    pub fn see(&mut self) -> Result<(), Ended> {
        let Self { stepper, record, .. } = self;
        record.end_ms = stepper.now_ms();
        record.frames = stepper.frame();
        self.notes = stepper.notes().map(|(node, kinds)| (node.index(), kinds)).unwrap_or_default();
        self.accepted += usize::from(stepper.has_granted());
        let node = self.notes.0;
        for (index, kind) in self.notes.1.iter().enumerate() {
            match *kind {
                "Leads" => {
                    self.leading.push(node);
                    record.leaders.push(node);
                }
                "StepsDown" => self.leading.retain(|other| *other != node),
                "Repeats" => record.has_repeat = true,
                "Snapshots" => record.has_snapshot = true,
                "Misuses" => record.has_misuse = true,
                "Uncertain" => record.is_uncertain = true,
                "Hint" if record.hints.len() < HINTS_MAX => {
                    let hint = |text: String| Hint {
                        class: class_of(&text),
                        frame: record.frames,
                        time_ms: record.end_ms,
                        text,
                    };
                    record.hints.extend(stepper.note_text(index).map(hint));
                }
                _ => {}
            }
        }
        if let Some(clerk_index) = node.checked_sub(self.servers) {
            for (request, answer) in stepper.answers() {
                let clerk = clerk_name(clerk_index);
                let answer = answer.text().to_owned();
                record.answers.push(Answered { time_ms: record.end_ms, clerk, clerk_index, request, answer });
            }
        }
        self.leading.retain(|node| stepper.is_up(NodeId(*node as u16)));
        record.violation = stepper.violation(self.has_liveness).map(|(property, text)| Violation {
            property: property.id,
            title: property.title,
            is_liveness: property.kind != PropertyKind::Safety,
            text,
        });
        record.is_undecided = record.violation.is_none() && (record.frames >= FRAMES_MAX || (self.stage.is_stopped)());
        if record.violation.is_some() || record.is_undecided { Err(Ended) } else { Ok(()) }
    }

    /// Plays the frames before a time. Returns `true` as soon as one is the awaited one.
    pub fn play_before(&mut self, end_ms: u64, is_awaited: impl Fn(&Self) -> bool) -> Result<bool, Ended> {
        while self.stepper.advance_before(end_ms) {
            self.see()?;
            if is_awaited(self) {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

/// Plays a whole script.
pub fn replay(stage: Stage<'_>, script: &str, has_liveness: bool) -> Result<Record, Diagnostic> {
    let (mut run, end_ms) = Run::open(stage, script)?;
    run.has_liveness = has_liveness;
    _ = run.play_before(end_ms + 1, |_| false);
    run.record.is_unsettled = has_liveness && !run.stepper.is_settled();
    Ok(Record { skipped: run.stepper.skipped, ..run.record })
}
