//! Chooses the steps of the chain. Those that are known to matter come first: the turning point, the witnesses, an
//! exchange that repeats, hints, and the needed faults. The best [scores](super::signals) fill the remaining lines.

use super::acts::{fault_noun, importance_of};
use super::failure::Failure;
use super::lines::{self, BURST_MS, Group, has_same_effect};
use super::liveness;
use super::record::{Change, Kind, Record, index_of};
use super::remarks::sent_earlier;
use super::signals::{self, Activity, Anchors, DECISIVE, Event};
use super::values::{self, Write};
use crate::erased::Erased;
use crate::model::{Model, Presentation};
use crate::node::{AnswerKind, Importance};
use crate::world::Action;

/// The number of lines of a chain, including that of the failure.
const LINES_MAX: usize = 8;
/// A chain is filled up to this length with whatever there is.
const LINES_MIN: usize = 3;
/// A lower score earns no line: four lines that matter are better than eight that may.
const NOTABLE: f32 = 0.27;
/// The last free line needs this score.
const CLEAR: f32 = 0.5;
/// The number of best-scoring steps that are considered.
const CANDIDATES_MAX: usize = 64;
/// The number of lines that needed faults get before the scores decide.
const FAULT_LINES: usize = 4;
/// The score of a needed fault beyond those, and of a spare fault or an action that only sets the stage.
const NEEDED_FAULT: f32 = 0.9;
const STAGING: f32 = 0.2;
/// The score of a fault among many, from the first to the last step: the latest is the likeliest cause.
const FIRST_FAULT: f32 = 0.3;
const LAST_FAULT: f32 = 0.5;
/// The score of a step that rolls durable state back, which is how most data is lost.
const ROLLBACK: f32 = 0.75;
/// The score of a step that introduces one of the values in conflict.
const ORIGIN: f32 = 0.75;
/// The score of a step that leaves its node in an old term, in a run that makes no progress.
const LEFT_BEHIND: f32 = 0.9;
/// The score of a change of members, on which every quorum depends. With more changes than this, they are routine.
const RECONFIGURATION: f32 = 0.95;
const RECONFIGURATIONS_MAX: usize = 4;
/// The score of a step that acts on an old message, which is how many protocols go wrong, and how many such steps count.
const OLD_MESSAGE: f32 = 0.6;
const OLD_MESSAGES_MAX: usize = 2;
/// The share of its score that a step keeps for each chosen step that has said most of it: one at its own node that does
/// the same or answers its request, an earlier round there of a run that makes no progress, and an equal one elsewhere.
const REPEATED: f32 = 0.35;
const SIMILAR: f32 = 0.6;
const ECHOED: f32 = 0.7;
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
    pub needed_faults: Vec<usize>,
    /// The faults without all of which the run still fails.
    pub spare_faults: Vec<usize>,
    /// All steps that the failure needs, if they are known. No other is a likely cause.
    pub needed_steps: Option<Vec<usize>>,
    /// The frame after which a line goes to something other than a step, besides the failure's own.
    pub extra_line_after: Option<usize>,
}

/// The frames of the chosen steps, in the order in which they were chosen.
pub(super) struct Ranking {
    /// Those that are known to matter.
    pub established: Vec<usize>,
    /// Those that their scores have added.
    pub likely: Vec<usize>,
}

/// The lines before the failure's own, in the order of time.
pub(super) fn choose(records: &[Record], failure: &Failure, known: &Known) -> (Vec<Group>, Ranking) {
    // A deadline may be noticed only at the next step.
    let in_time = records.partition_point(|record| record.step.at_ms <= failure.at_ms());
    let before = &records[..known.cause.unwrap_or(in_time)];
    let mut chain = Chain {
        records: before,
        cause: known.cause.map(|index| &records[index]),
        chosen: Vec::new(),
        added: Vec::new(),
        reserved: 1 + usize::from(known.extra_line_after.is_some()),
        extra_line_after: known.extra_line_after,
    };
    // If the witnesses do not all fit, the first stays: it is the other side of the conflict.
    let witnesses = known.witnesses.first().into_iter().chain(known.witnesses.iter().rev());
    for index in known.turn.iter().chain(witnesses).chain(&known.repeated).chain(&hinted(before)) {
        chain.add(*index);
    }
    let lines_max = chain.lines() + FAULT_LINES;
    for index in known.needed_faults.iter().rev() {
        if chain.lines() < lines_max && !is_staging(&records[*index]) {
            chain.add(*index);
        }
    }
    let established = std::mem::take(&mut chain.added);
    chain.fill(candidates(records, failure, known));
    let likely = std::mem::take(&mut chain.added);
    chain.add_companions();
    (lines::group(before, &chain.chosen, known.extra_line_after), Ranking { established, likely })
}

/// Whether an action only sets the stage, as a held timer does, with which a script decides who wins an election.
fn is_staging(record: &Record) -> bool {
    match record.step.action {
        Action::Hold { .. } | Action::Release { .. } => true,
        ref action => record.kind == Kind::Fault && fault_noun(action).is_none(),
    }
}

/// The last hinted step for each kind of input, the latest first.
fn hinted(records: &[Record]) -> Vec<usize> {
    let input = |index: usize| records[index].received().map(|(kind, _)| kind);
    let mut steps: Vec<usize> = Vec::new();
    for (index, record) in records.iter().enumerate().rev() {
        let is_hinted = record.notes().any(|note| Erased::note_kind(note) == HINT_KIND);
        if is_hinted && steps.len() < HINTS_MAX && steps.iter().all(|other| input(*other) != input(index)) {
            steps.push(index);
        }
    }
    steps
}

pub(super) fn activity(record: &Record) -> Activity {
    let step = &record.step;
    let by_notes = match step.notes.iter().map(importance_of).max() {
        Some(Importance::Major) => Activity::Major,
        Some(Importance::Key) => Activity::Key,
        Some(Importance::Detail) => Activity::Detail,
        _ => Activity::Routine,
    };
    let is_described = step.notes.iter().any(|note| Erased::importance(note).is_some());
    let otherwise = match record.kind {
        Kind::Silent => return Activity::Routine,
        Kind::Request | Kind::Start | Kind::Fault | Kind::Repair => Activity::Key,
        Kind::Step if step.is_cut_short => Activity::Major,
        Kind::Step if !step.replies.is_empty() => Activity::Change,
        // A protocol that ranks its notes has said how much the step matters.
        Kind::Step if is_described => Activity::Routine,
        Kind::Step if step.key_fields.0 != step.key_fields.1 => Activity::Key,
        Kind::Step if !record.changes().is_empty() => Activity::Change,
        Kind::Step => Activity::Routine,
    };
    by_notes.max(otherwise)
}

/// A step with its score.
struct Candidate {
    index: usize,
    score: f32,
}

/// The best-scoring steps.
fn candidates(records: &[Record], failure: &Failure, known: &Known) -> Vec<Candidate> {
    let event = |record: &Record| Event {
        kind: record.kind,
        node: record.node().map(|node| node.index()),
        sender: record.sender_frame().and_then(|frame| index_of(records, frame)),
        activity: activity(record),
        is_initial: record.step.at_ms == 0,
        outcome: record.step.replies.iter().map(|(_, it)| it.kind()).max_by_key(|it| *it == AnswerKind::Unknown),
    };
    let events: Vec<Event> = records.iter().map(event).collect();
    let writers = failure.found.cells.iter().filter_map(|cell| records.iter().rposition(|it| it.writes(*cell)));
    let mut anchors = Anchors {
        witnesses: known.witnesses.clone(),
        others: writers.chain(known.repeated).collect(),
        turn: known.turn,
        is_marked: failure.world.roster().ids().map(|node| failure.found.nodes.contains(&node)).collect(),
    };
    anchors.witnesses.extend(known.cause.filter(|cause| !known.witnesses.contains(cause)));
    let mut scores = signals::scores(&events, &anchors);
    let writes = writes(records, failure);
    let conflicting = conflicting(records, &writes, &anchors.witnesses, signals::sides(&events, &anchors.witnesses));
    signals::raise(&mut scores, &values::origins(&writes, &conflicting), ORIGIN);
    signals::raise(&mut scores, &rollbacks(records, &writes), ROLLBACK);
    if known.cause.is_none() {
        signals::raise(&mut scores, liveness::left_behind(records).as_slice(), LEFT_BEHIND);
    }
    signals::raise(&mut scores, &old_messages(records), OLD_MESSAGE);
    signals::raise(&mut scores, signals::open_outcome(&events, known.cause).as_slice(), DECISIVE);
    if known.cause.is_some() {
        signals::raise(&mut scores, &reconfigurations(records), RECONFIGURATION);
    }
    score_faults(&mut scores, records, known);
    for (index, score) in scores.iter_mut().enumerate() {
        if known.needed_steps.as_ref().is_some_and(|needed| needed.binary_search(&index).is_err()) {
            *score = 0.0;
        }
    }
    let mut candidates = Vec::new();
    while candidates.len() < CANDIDATES_MAX
        && let Some(index) = best(&scores)
    {
        candidates.push(Candidate { index, score: std::mem::take(&mut scores[index]) });
    }
    candidates
}

/// The changes of cells that hold lasting data, and not a role or names of nodes.
fn writes<'a>(records: &'a [Record], failure: &Failure) -> Vec<Write<'a>> {
    let mut writes = Vec::new();
    for (step, record) in records.iter().enumerate() {
        let Some(node) = record.step.node else { continue };
        for Change { column, was, now } in record.changes() {
            let is_of_nodes = failure.is_of_nodes(was) || failure.is_of_nodes(now);
            if failure.is_lasting(*column) && now.tone.is_empty() && !is_of_nodes {
                writes.push(Write { step, cell: (node, *column), was: &was.values, now: &now.values });
            }
        }
    }
    writes
}

/// The values in conflict: the answers of the witnesses, and what only one of the two sides has.
fn conflicting<'a>(
    records: &'a [Record],
    writes: &[Write<'a>],
    witnesses: &[usize],
    sides: Option<[usize; 2]>,
) -> Vec<&'a str> {
    let answers = witnesses.iter().flat_map(|index| &records[*index].step.replies);
    let mut conflicting: Vec<&str> = answers.map(|(_, answer)| answer.text()).collect();
    let side = |index: usize| records[index].step.node.map(|node| (node, index));
    if let Some([Some(one), Some(other)]) = sides.map(|sides| sides.map(side)) {
        conflicting.extend(values::only_in(writes, one, other));
        conflicting.extend(values::only_in(writes, other, one));
    }
    conflicting
}

/// The steps that roll a cell back. A restart loses state in any case, and an answer clears its request.
fn rollbacks(records: &[Record], writes: &[Write<'_>]) -> Vec<usize> {
    let is_plain = |record: &Record| record.kind == Kind::Step && record.step.replies.is_empty();
    let plain: Vec<Write<'_>> = writes.iter().copied().filter(|write| is_plain(&records[write.step])).collect();
    values::rollbacks(&plain)
}

/// In a run whose members seldom change, the last two steps that introduce new members, and with them a new quorum.
fn reconfigurations(records: &[Record]) -> Vec<usize> {
    let mut known = Vec::new();
    let mut steps = Vec::new();
    for (index, record) in records.iter().enumerate() {
        let Some(fields) = record.step.key_fields.1.filter(|fields| !known.contains(&fields.members)) else { continue };
        known.push(fields.members);
        if record.changes_members() {
            steps.insert(0, index);
        }
        if steps.len() > RECONFIGURATIONS_MAX {
            return Vec::new();
        }
    }
    steps.truncate(2);
    steps
}

/// The last steps in which an old message has an effect.
fn old_messages(records: &[Record]) -> Vec<usize> {
    let notable = (0..records.len()).rev().filter(|index| activity(&records[*index]) > Activity::Routine);
    notable
        .take(CANDIDATES_MAX)
        .filter(|index| sent_earlier(records, *index).is_some())
        .take(OLD_MESSAGES_MAX)
        .collect()
}

/// A fault reaches no node by a message, so it has a score of its own.
fn score_faults(scores: &mut [f32], records: &[Record], known: &Known) {
    let are_few = records.iter().filter(|it| it.kind == Kind::Fault && !is_staging(it)).count() <= FAULT_LINES;
    for (index, record) in records.iter().enumerate() {
        let lateness = index as f32 / records.len() as f32;
        scores[index] = match record.kind {
            Kind::Silent => 0.0,
            Kind::Fault if matches!(record.step.action, Action::Chaos { for_ms: ..2, .. }) => 0.0,
            Kind::Fault if known.needed_faults.contains(&index) && is_staging(record) => FIRST_FAULT,
            Kind::Fault if known.needed_faults.contains(&index) => NEEDED_FAULT,
            Kind::Fault if matches!(record.step.action, Action::Switch { .. } | Action::Param { .. }) => DECISIVE,
            Kind::Fault if is_staging(record) || known.spare_faults.contains(&index) => STAGING,
            Kind::Repair if is_staging(record) => STAGING,
            Kind::Fault if are_few => scores[index].max(DECISIVE),
            Kind::Fault => scores[index].max(FIRST_FAULT + (LAST_FAULT - FIRST_FAULT) * lateness),
            _ => scores[index],
        };
    }
}

/// The index of the highest score above 0; of equal ones, the last.
fn best(scores: &[f32]) -> Option<usize> {
    (0..scores.len()).filter(|index| scores[*index] > 0.0).max_by(|one, other| scores[*one].total_cmp(&scores[*other]))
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

    /// Adds a step if there is room for it.
    fn add(&mut self, index: usize) {
        self.add_within(index, LINES_MAX);
    }

    fn add_within(&mut self, index: usize, lines_max: usize) {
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

    /// Adds the best candidate as long as it is good enough for the next line.
    fn fill(&mut self, mut candidates: Vec<Candidate>) {
        candidates.retain(|candidate| candidate.index < self.records.len());
        loop {
            let required = match self.lines() {
                ..LINES_MIN => 0.0,
                lines if lines + 1 < LINES_MAX => NOTABLE,
                _ => CLEAR,
            };
            let scores: Vec<f32> = candidates.iter().map(|it| it.score * self.novelty(it.index)).collect();
            let Some(place) = best(&scores).filter(|place| scores[*place] > required) else { return };
            self.add(candidates.remove(place).index);
        }
    }

    /// The share of its score that a step keeps, given the steps that have a line.
    fn novelty(&self, index: usize) -> f32 {
        let record = &self.records[index];
        let share = |other: &Record| match other.step.node == record.step.node {
            true if has_same_effect(other, record) || other.answers(record) => REPEATED,
            true if self.cause.is_none() && other.has_input_of(record) && other.note_kinds() == record.note_kinds() => {
                SIMILAR
            }
            false if has_same_effect(other, record) => ECHOED,
            _ => 1.0,
        };
        self.chosen.iter().map(|other| &self.records[*other]).chain(self.cause).map(share).product()
    }

    /// Adds the steps that fit into the lines as they are: equal steps at other nodes, the other faults of the same
    /// moment, and a restart.
    fn add_companions(&mut self) {
        let records = self.records;
        let lines = self.lines();
        for own in self.chosen.clone() {
            let is_companion = |other: &usize| {
                let (own, other) = (&records[own], &records[*other]);
                let is_near = other.step.at_ms.abs_diff(own.step.at_ms) <= BURST_MS;

                (own.is_outside() && other.is_outside() && !is_staging(other))
                    || (is_near && has_same_effect(own, other))
            };
            let later = (own + 1..records.len()).take(CANDIDATES_MAX);
            let earlier = (0..own).rev().take(CANDIDATES_MAX);
            for other in later.chain(earlier).filter(is_companion) {
                self.add_within(other, lines);
            }
        }
    }
}
