//! Abridges the [steps](super::rows) of a failure to a chain. Those that replays have singled out come first: the turning
//! point, the witnesses, an exchange that repeats, hints, and the needed faults. The others fill the remaining lines
//! [in a fixed order](in_order).

use std::cmp::Reverse;

use super::acts::{Activity, activity, fault_noun};
use super::lines::{self, BURST_MS, Group, has_same_effect};
use super::record::{Kind, Record, index_of};
use crate::collections::sort_by_key;
use crate::erased::Erased;
use crate::model::Presentation;
use crate::node::NodeId;
use crate::world::Action;

/// The number of lines of a chain, including that of the failure.
const LINES_MAX: usize = 8;
/// Routine steps only fill a chain up to this length.
const LINES_MIN: usize = 3;
/// The number of lines that needed faults get before the other steps.
const FAULT_LINES: usize = 4;
/// The number of requests that come before the other steps. Two that conflict and one that reveals it are common.
const REQUESTS_MAX: usize = 3;
/// The number of lines in which one node may do the same kind of thing.
const ALIKE_MAX: usize = 2;
/// The number of steps that are tried for the remaining lines, and on each side of a line for its companions.
const TRIED_MAX: usize = 64;
/// The kind of note with which a plug-in marks a suspicious step, and how many such steps get a line.
pub(super) const HINT_KIND: &str = "Hint";
const HINTS_MAX: usize = 3;

/// What the replays have established, as indices of records.
pub(super) struct Known {
    /// The step that causes the failure, if one does. It has the last line, which is not chosen here.
    pub cause: Option<usize>,
    pub turn: Option<usize>,
    pub witnesses: Vec<usize>,
    /// The first step of an exchange that repeats until the failure.
    pub repeated: Option<usize>,
    /// A step after which its node stays in an old term.
    pub left_behind: Option<usize>,
    pub needed_faults: Vec<usize>,
    /// The two nodes whose cells show the violation of an invariant, if there are two.
    pub sides: Vec<NodeId>,
    /// The steps of the failure, in order.
    pub steps: Vec<usize>,
    /// The frame after which a line goes to something other than a step, besides the failure's own.
    pub extra_line_after: Option<usize>,
}

/// The frames of the chosen steps, in the order in which they were chosen.
pub(super) struct Precedence {
    /// Those that replays have singled out.
    pub established: Vec<usize>,
    pub others: Vec<usize>,
}

/// The lines before the failure's own, in the order of time. `records` end before the failure.
pub(super) fn choose(records: &[Record], cause: Option<&Record>, known: &Known) -> (Vec<Group>, Precedence) {
    let steps = &known.steps[..known.steps.partition_point(|index| *index < records.len())];
    let mut chain = Chain {
        records,
        cause,
        chosen: Vec::new(),
        added: Vec::new(),
        reserved: 1 + usize::from(known.extra_line_after.is_some()),
        extra_line_after: known.extra_line_after,
    };
    // If the witnesses do not all fit, the first stays: it is the other side of the conflict.
    let witnesses = known.witnesses.first().into_iter().chain(known.witnesses.iter().rev());
    for index in known.turn.iter().chain(witnesses).chain(&known.repeated).chain(&hinted(records, steps)) {
        chain.add(*index, LINES_MAX);
    }
    let lines_max = chain.lines() + FAULT_LINES;
    for index in known.needed_faults.iter().rev() {
        if chain.lines() < lines_max && records.get(*index).is_some_and(|record| !is_staging(record)) {
            chain.add(*index, LINES_MAX);
        }
    }
    let established = std::mem::take(&mut chain.added);
    let unfilled = chain.chosen.clone();
    let order = in_order(records, cause, steps, known);
    chain.fill(&order);
    // If that leaves one side of the conflict without a line, its last step goes before the others.
    if let Some(index) = chain.last_step_of_missing(&known.sides, steps) {
        chain.chosen = unfilled;
        chain.added.clear();
        chain.add(index, LINES_MAX);
        chain.fill(&order);
    }
    let others = std::mem::take(&mut chain.added);
    chain.add_companions(steps);
    (lines::group(records, &chain.chosen, known.extra_line_after), Precedence { established, others })
}

/// Whether an action only sets the stage, as a held timer does, with which a script decides who wins an election.
fn is_staging(record: &Record) -> bool {
    match record.step.action {
        Action::Hold { .. } | Action::Release { .. } => true,
        ref action => record.kind == Kind::Fault && fault_noun(action).is_none(),
    }
}

/// A repair needs no line, because that of its fault says when it ends. A restart that loses data is another matter.
fn weight(record: &Record) -> Activity {
    match record.kind {
        Kind::Repair if record.changes_durable_cell => Activity::Major,
        Kind::Repair => Activity::Routine,
        _ if is_staging(record) => Activity::Routine,
        _ => activity(record),
    }
}

/// The steps in the order in which they get a line: the replies of a node in both quorums, the turning point's last
/// major consequence, the direct causes of the turning point and the failure, and the last requests. The rest
/// go by their [`Activity`].
fn in_order(records: &[Record], cause: Option<&Record>, steps: &[usize], known: &Known) -> Vec<usize> {
    let latest = || steps.iter().rev().copied().filter(|index| records[*index].kind != Kind::Silent);
    let mut order = Vec::from_iter(known.left_behind.filter(|index| steps.contains(index)));
    order.extend(in_both_quorums(records, cause, steps, known).into_iter().flatten());
    let is_major = |record: &Record| weight(record) == Activity::Major;
    if let Some(turn) = known.turn.filter(|_| !cause.is_some_and(is_major)) {
        order.extend(latest().take_while(|index| *index > turn).find(|index| is_major(&records[*index])));
    }
    let turning_point = known.turn.and_then(|turn| records.get(turn));
    let sender = |record: &Record| index_of(records, record.sender_frame()?).filter(|index| steps.contains(index));
    order.extend(turning_point.and_then(sender));
    // What a cluster goes on doing once it is stuck says less than how it got stuck.
    let centre = known.turn.filter(|_| cause.is_none()).unwrap_or(records.len());
    let is_request = |index: &usize| *index < centre && records[*index].kind == Kind::Request;
    order.extend(latest().filter(is_request).take(REQUESTS_MAX));
    order.extend(cause.and_then(sender));
    if let Some(decisive) = turning_point.or(cause) {
        let precedes = |record: &Record| {
            record.frame < decisive.frame && record.node() == decisive.node() && weight(record) > Activity::Routine
        };
        order.extend(latest().find(|index| precedes(&records[*index])));
    }

    // How the cluster starts up is seldom the story.
    let is_intervention = |it: &Record| it.step.at_ms > 0 && matches!(it.kind, Kind::Fault | Kind::Request);
    let start = records.iter().position(is_intervention).unwrap_or(0).min(known.turn.unwrap_or(usize::MAX));
    let mut rest: Vec<usize> = latest().collect();
    sort_by_key(&mut rest, |index| {
        let weight = weight(&records[*index]);
        (weight == Activity::Routine, *index < start, Reverse(weight), index.abs_diff(centre))
    });
    order.extend(rest.into_iter().take(TRIED_MAX));
    order
}

/// Two quorums share a node. If the failure and a witness at another node each complete one, these are the shared node's
/// last replies to both.
fn in_both_quorums(records: &[Record], cause: Option<&Record>, steps: &[usize], known: &Known) -> Option<[usize; 2]> {
    let cause = cause?;
    let is_rival =
        |it: &&Record| it.node() != cause.node() && it.received().map(|it| it.0) == cause.received().map(|it| it.0);
    let witness = known.witnesses.iter().filter_map(|index| records.get(*index)).rfind(is_rival)?;
    let replies_to = |decision: &Record| -> Vec<usize> {
        let own = steps.iter().map(|index| &records[*index]).chain([decision]);
        let received = own.filter(|it| it.frame <= decision.frame && it.node() == decision.node());
        let senders = received.filter_map(|it| index_of(records, it.sender_frame()?));
        let is_reply =
            |it: &Record| it.received().map(|(_, from)| from) == decision.node() && weight(it) > Activity::Routine;
        senders.filter(|index| steps.binary_search(index).is_ok() && is_reply(&records[*index])).rev().collect()
    };
    let to_cause = replies_to(cause);
    replies_to(witness)
        .into_iter()
        .find_map(|one| Some([one, *to_cause.iter().find(|other| records[**other].node() == records[one].node())?]))
}

/// The last hinted step for each kind of input, the latest first.
fn hinted(records: &[Record], steps: &[usize]) -> Vec<usize> {
    let input = |index: usize| records[index].received().map(|(kind, _)| kind);
    let mut hinted: Vec<usize> = Vec::new();
    for &index in steps.iter().rev() {
        let is_hinted = records[index].notes().any(|note| Erased::note_kind(note) == HINT_KIND);
        if is_hinted && hinted.len() < HINTS_MAX && hinted.iter().all(|other| input(*other) != input(index)) {
            hinted.push(index);
        }
    }
    hinted
}

struct Chain<'a> {
    /// The steps before the failure.
    records: &'a [Record],
    /// The step that causes the failure.
    cause: Option<&'a Record>,
    /// Sorted indices of records.
    chosen: Vec<usize>,
    /// The frames of the latest additions, in their order.
    added: Vec<usize>,
    /// The number of lines that are not chosen here.
    reserved: usize,
    extra_line_after: Option<usize>,
}

impl Chain<'_> {
    fn lines(&self) -> usize {
        lines::group(self.records, &self.chosen, self.extra_line_after).len() + self.reserved
    }

    /// Adds a step if the chain then has at most `lines_max` lines.
    fn add(&mut self, index: usize, lines_max: usize) {
        let Err(place) = self.chosen.binary_search(&index) else { return };
        if index < self.records.len() {
            self.chosen.insert(place, index);
            if self.lines() > lines_max {
                self.chosen.remove(place);
            } else {
                self.added.push(self.records[index].frame);
            }
        }
    }

    /// Adds these steps in turn, as far as they fit.
    fn fill(&mut self, order: &[usize]) {
        for &index in order {
            let record = &self.records[index];
            let is_news = weight(record) > Activity::Routine && !self.has_said(record);
            self.add(index, if is_news { LINES_MAX } else { LINES_MIN });
        }
    }

    /// The last of `steps` that is taken by one of `nodes` that has no line.
    fn last_step_of_missing(&self, nodes: &[NodeId], steps: &[usize]) -> Option<usize> {
        let listed = || self.chosen.iter().map(|index| &self.records[*index]).chain(self.cause);
        let missing = nodes.iter().find(|node| listed().all(|record| record.step.node != Some(**node)))?;
        let is_own = |record: &Record| record.step.node == Some(*missing) && record.kind != Kind::Silent;
        steps.iter().copied().rfind(|index| is_own(&self.records[*index]))
    }

    /// Whether the lines of its node say most of a step already.
    fn has_said(&self, record: &Record) -> bool {
        let listed = self.chosen.iter().map(|index| &self.records[*index]).chain(self.cause);
        let own: Vec<&Record> = listed.filter(|other| other.step.node == record.step.node).collect();
        let kind = |it: &Record| it.received().map(|(kind, _)| kind);
        // Of the replies that a node collects, only the last has a note.
        let is_collected = |other: &Record| {
            record.notes().next().is_none()
                && other.frame > record.frame
                && kind(record).is_some_and(|it| kind(other) == Some(it))
        };
        let is_alike = |other: &Record| kind(other) == kind(record) && other.note_kinds() == record.note_kinds();
        own.iter().any(|other| has_same_effect(other, record) || other.answers(record) || is_collected(other))
            || (record.kind != Kind::Fault && own.iter().filter(|other| is_alike(other)).count() >= ALIKE_MAX)
    }

    /// Adds what fits into the lines as they are: equal steps at other nodes, the other faults of the same moment, and a
    /// restart.
    fn add_companions(&mut self, steps: &[usize]) {
        let records = self.records;
        let lines = self.lines();
        for own in self.chosen.clone() {
            let is_companion = |index: &usize| {
                let (own, other) = (&records[own], &records[*index]);
                let is_near = other.step.at_ms.abs_diff(own.step.at_ms) <= BURST_MS;
                (own.is_outside() && other.is_outside() && !is_staging(other))
                    || (is_near && has_same_effect(own, other) && steps.binary_search(index).is_ok())
            };
            let later = (own + 1..records.len()).take(TRIED_MAX);
            let earlier = (0..own).rev().take(TRIED_MAX);
            for other in later.chain(earlier).filter(is_companion) {
                self.add(other, lines);
            }
        }
    }
}
