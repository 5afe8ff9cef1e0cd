//! Plays a script of the student's nodes, and records what the search and the report need to know of it.

use std::collections::VecDeque;
use std::fmt::Write;

use consensus_lab_api::info::PropertyKind;
use consensus_lab_api::node::{NodeId, fingerprint_of};
use consensus_lab_api::registry::Registry;
use consensus_lab_engine::scenario::stepper::Stepper;
use consensus_lab_engine::scenario::{Diagnostic, read_with};
use consensus_lab_host::args::DEFAULT_SEED;
use serde::{Deserialize, Serialize};

use crate::facts::Moment;
use crate::scope::Scope;
use crate::sources::{Place, Sources};
use crate::toolchain::Built;
use crate::trace::Trace;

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
    /// The adapter's id of the rule that it is about.
    #[serde(skip)]
    pub rule: String,
}

impl Hint {
    /// Stands for its rule in a plan.
    pub fn class(&self) -> u64 {
        fingerprint_of(&self.rule)
    }
}

/// A script with another value for one of the adapter's parameters. 0 leaves the parameter out.
pub fn with_param(script: &str, id: &str, value: u64) -> String {
    let mut params: Vec<String> = Vec::new();
    let mut lines: Vec<String> = Vec::new();
    for line in script.lines() {
        match line.strip_prefix("params ") {
            Some(rest) => params.extend(rest.split_whitespace().map(str::to_owned)),
            None => lines.push(format!("{line}\n")),
        }
    }
    params.retain(|param| param.split('=').next() != Some(id));
    params.extend((value > 0).then(|| format!("{id}={value}")));
    if !params.is_empty() {
        let place = lines.iter().position(|line| line.starts_with("seed ")).unwrap_or(lines.len());
        lines.insert(place, format!("params     {}\n", params.join(" ")));
    }
    lines.concat()
}

pub fn clerk_name(clerk: usize) -> String {
    format!("c{clerk}")
}

pub fn node_name(node: usize, servers: usize) -> String {
    node.checked_sub(servers).map_or_else(|| format!("s{node}"), clerk_name)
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
    /// The line that it is traced to, or at which it shows.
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
    /// The node of the last step.
    pub last_node: usize,
    /// The winner of each election.
    pub leaders: Vec<usize>,
    pub hints: Vec<Hint>,
    /// The JSON of each [fact](crate::facts).
    pub facts: Vec<(Moment, String)>,
    /// Their number, which is the index of the first clerk among the nodes.
    pub servers: usize,
    /// The lines of its script that were impossible.
    pub skipped: Vec<(u64, String)>,
    pub answers: Vec<Answered>,
    /// Whether a server has applied an index again.
    pub has_repeat: bool,
    /// Whether a server has refused a second vote although it no longer had the first in its fields.
    pub keeps_lost_vote: bool,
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
        let place = Trace::of(self, sources).place().cloned();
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
}

impl<'a> Run<'a> {
    /// Also returns the time at which the script ends.
    pub fn open(stage: Stage<'a>, script: &str) -> Result<(Self, u64), Diagnostic> {
        Self::open_as_written(stage, &with_param(script, "facts", 1))
    }

    /// The same for a script that says itself which facts it wants.
    pub fn open_as_written(stage: Stage<'a>, script: &str) -> Result<(Self, u64), Diagnostic> {
        let scenario = read_with(stage.registry, script, None)?;
        if let Some(loaded) = &scenario.info()?.loaded {
            loaded.set_sampling(true);
        }
        let end_ms = scenario.end_ms();
        let seed = scenario.seed.unwrap_or(DEFAULT_SEED);
        let nodes = script.lines().find_map(|line| line.strip_prefix("nodes ")).unwrap_or_default();
        let servers = nodes.split_whitespace().filter(|name| name.starts_with('s')).count();
        let stepper = Stepper::new(scenario, seed)?;
        let record = Record { servers, ..Record::default() };
        Ok((
            Self {
                stage,
                stepper,
                record,
                has_liveness: false,
                leading: Vec::new(),
                notes: (0, Vec::new()),
                accepted: 0,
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
        record.last_node = node;
        let mut when = Moment { frame: record.frames, time_ms: record.end_ms, node, id: 0 };
        // The lab puts the node's name before a note, and a full stop after it.
        let data = |index| Some(stepper.note_text(index)?.split_once(' ')?.1.strip_suffix('.')?.to_owned());
        let mut hints = VecDeque::new();
        for (index, kind) in self.notes.1.iter().enumerate() {
            match *kind {
                "Leads" => {
                    self.leading.push(node);
                    record.leaders.push(node);
                }
                "StepsDown" => self.leading.retain(|other| *other != node),
                "Repeats" => record.has_repeat = true,
                "Snapshots" => record.has_snapshot = true,
                "KeepsVote" => record.keeps_lost_vote = true,
                "Misuses" => record.has_misuse = true,
                "Uncertain" => record.is_uncertain = true,
                "Step" => when.id = data(index).and_then(|id| id.parse().ok()).unwrap_or(0),
                "Fact" => record.facts.push((when, data(index).unwrap_or_default())),
                "Hint" | "Aside" => hints.push_back(index),
                // The rules come in the order of their hints.
                "Rule" if record.hints.len() < HINTS_MAX => {
                    let hint = |(text, rule)| Hint { frame: when.frame, time_ms: when.time_ms, text, rule };
                    let text = hints.pop_front().and_then(|hint| stepper.note_text(hint));
                    record.hints.extend(text.zip(data(index)).map(hint));
                }
                _ => {}
            }
        }
        if let Some(clerk_index) = node.checked_sub(record.servers) {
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
