//! The steps of a failure, from which all else in its explanation is drawn. `needed` or `stuck` chooses them, and this
//! writes a row for each.

use super::chain::Findings;
use super::dropped::Dropped;
use super::failure::{Failure, Test};
use super::record::{Kind, Past, Record, index_of, kind_of, node_of};
use super::remarks::ends_of_fault;
use super::statement::Remark;
use super::step::{ColumnRead, FailureStep, Field, InputKind, StepChange, StepInput, StepMessage, StepsKind};
use super::taken::{self, Taken};
use super::{Explanation, Fuel, fields, needed, stuck, witness};
use crate::collections::SortedMap;
use crate::erased::{Erased, Value};
use crate::lab::actions::{describe_step, request_text};
use crate::lab::caption::sentences_of;
use crate::model::{Model, Presentation};
use crate::network::{Cause, Envelope, Payload};
use crate::node::{Event, Importance, NodeId};
use crate::scenario::{Scenario, envelope_kind, showing};
use crate::timeline::Timeline;
use crate::view::{Content, list_of};
use crate::world::Action;

/// A longer value does not fit into the summary.
const VALUE_CHARS_MAX: usize = 24;
/// Deadlines are stated for round trips of up to twice this.
const FAST_LATENCY_MS_MAX: u64 = 50;

#[derive(Default)]
pub(super) struct Rows {
    pub steps: Vec<FailureStep>,
    pub kind: StepsKind,
    /// See [`Statements::pinned`](super::statement::Statements::pinned).
    pub pinned: Vec<usize>,
    /// The node whose part of the repeating exchange is shown, if that is not all of it.
    exchange_of: Option<NodeId>,
    dropped: Option<Dropped>,
}

pub(super) async fn find(
    scenario: &Scenario,
    timeline: &Timeline<Erased>,
    past: &Past,
    failure: &Failure,
    findings: &Findings,
    fuel: &Fuel,
) -> Rows {
    let records = &past.records;
    let turn = findings.turn.as_ref().map(|turn| &turn.index);
    let singled_out = findings.witnesses.iter().chain(turn).chain(&findings.repeated).chain(&findings.left_behind);
    let mut pinned: Vec<usize> = singled_out.map(|index| records[*index].frame).collect();
    let faults = faults(past, findings);
    pinned.extend(faults.iter().map(|index| records[*index].frame));
    let writer = RowWriter::new(records, failure);
    if failure.is_missed_deadline() {
        let (mut repeats, exchange_of) = match findings.dropped {
            Some(dropped) => (stuck::around(dropped.frame, past, failure, &faults), None),
            None => stuck::find(scenario, past, failure),
        };
        if let Some(turning_point) = turn.map(|index| records[*index].frame) {
            let goal = Vec::from_iter(pinned.iter().copied().filter(|frame| *frame <= turning_point));
            let (steps, _) = needed::find(timeline, &goal, failure, fuel).await;
            for frame in with_rows(&steps, &goal, records).map(Taken::frame) {
                repeats.get_or_insert_with(frame, || 0);
            }
        }
        for remark in faults.iter().flat_map(|index| ends_of_fault(records, *index, &[])) {
            if let Remark::Ends { end_frame, .. } = remark {
                pinned.push(end_frame);
            }
        }
        if repeats.is_empty() || failure.deadline_ms.is_none() {
            pinned.push(failure.frame);
        }
        for frame in &pinned {
            repeats.get_or_insert_with(*frame, || 0);
        }
        let steps = taken::replay(timeline, &Vec::from_iter(repeats.keys().copied()), failure, fuel).await;
        let steps =
            steps.iter().zip(repeats.into_values()).map(|(it, repeats)| FailureStep { repeats, ..writer.row(it) });
        return Rows {
            steps: steps.collect(),
            kind: StepsKind::Liveness,
            pinned,
            exchange_of,
            dropped: findings.dropped,
        };
    }
    pinned.push(failure.frame);
    if let Test::Assertion(failed) = &failure.test {
        pinned.extend(witness::counted(records, failure, failed).map(|index| records[index].frame));
    }
    let (steps, is_minimal) = needed::find(timeline, &pinned, failure, fuel).await;
    let steps = with_rows(&steps, &pinned, records).map(|taken| writer.row(taken)).collect();
    let is_established = is_minimal && !findings.faults.undecided.iter().any(|frame| pinned.contains(frame));
    Rows {
        steps,
        kind: if is_established { StepsKind::Needed } else { StepsKind::Unreduced },
        pinned,
        exchange_of: None,
        dropped: None,
    }
}

/// A subrun starts all nodes. That is news only for one that joins later and then takes part.
fn with_rows<'a>(steps: &'a [Taken], pinned: &'a [usize], records: &'a [Record]) -> impl Iterator<Item = &'a Taken> {
    steps.iter().filter(|taken| {
        let joins = || index_of(records, taken.frame()).is_some_and(|index| records[index].kind == Kind::Start);
        let follows = |it: &Taken| {
            let nodes = [node_of(&it.step), it.step.envelope.as_ref().map(|envelope| envelope.from)];
            it.frame() > taken.frame() && nodes.contains(&taken.step.node)
        };
        !matches!(taken.step.action, Action::Spawn { .. })
            || pinned.contains(&taken.frame())
            || (joins() && steps.iter().any(follows))
    })
}

/// The indices of the faults that the schedule needs, or may need. After the last scheduled step, a fault has nothing
/// to prevent, though a copy still explains why a message arrives twice.
fn faults(past: &Past, findings: &Findings) -> Vec<usize> {
    let records = &past.records;
    let last_scheduled = records.iter().rposition(|record| !record.is_ordered);
    let frames = findings.faults.needed.iter().chain(&findings.faults.undecided);
    let is_kept = |index: &usize| {
        Some(*index) < last_scheduled || matches!(records[*index].step.action, Action::Duplicate { .. })
    };
    frames.filter_map(|frame| index_of(records, *frame)).filter(is_kept).collect()
}

/// The rows of these frames, which are sorted.
pub(super) async fn at(
    frames: &[usize],
    timeline: &Timeline<Erased>,
    past: &Past,
    failure: &Failure,
    fuel: &Fuel,
) -> Vec<FailureStep> {
    let writer = RowWriter::new(&past.records, failure);
    taken::replay(timeline, frames, failure, fuel).await.iter().map(|taken| writer.row(taken)).collect()
}

impl Rows {
    /// Completes an explanation with the rows, and with the columns that its property is known to read.
    pub fn add_to(mut self, explanation: &mut Explanation, mut reads: Vec<ColumnRead>, failure: &Failure) {
        // A plug-in's property marks the first column if it names none.
        if reads.is_empty() && (failure.info.loaded.is_none() || failure.is_assertion) {
            reads = marked_columns(failure);
        }
        self.mark_violations(&reads, failure);
        explanation.steps_summary = self.summary(&reads, failure);
        if self.kind == StepsKind::Liveness && explanation.chain.iter().any(|event| !event.instead.is_empty()) {
            explanation.steps_summary += " The steps that lead to the mistake are included.";
        }
        let latency_ms = failure.world.network().options.latency_ms;
        if self.kind == StepsKind::Liveness && latency_ms > FAST_LATENCY_MS_MAX {
            explanation.steps_summary += &format!(" The network is slow: its latency is {latency_ms} ms.");
        }
        if let Some(dropped) = self.dropped
            && let Some(step) = self.steps.iter_mut().find(|step| step.frame == dropped.frame)
        {
            step.notes.push(dropped.describe(&failure.names));
            explanation.dropped_frame = Some(dropped.frame);
        }
        explanation.steps = self.steps;
        explanation.steps_kind = self.kind;
        explanation.statements.pinned = self.pinned;
        explanation.reads = reads;
    }

    /// Marks the last change of each violating cell, unless a step without a row has changed the cell again.
    fn mark_violations(&mut self, reads: &[ColumnRead], failure: &Failure) {
        for read in reads {
            for node in &read.nodes {
                let own = self.steps.iter_mut().rev().filter(|step| step.node == *node);
                if let Some(change) = own.flat_map(|step| &mut step.changes).find(|it| it.column == read.column) {
                    let text = change.cell.as_ref().unwrap_or(&change.after);
                    change.is_violating = final_cell(read, node, failure).is_none_or(|cell| cell.text == *text);
                }
            }
        }
    }

    /// The sentences above the rows.
    fn summary(&self, reads: &[ColumnRead], failure: &Failure) -> String {
        let count = self.steps.len();
        let steps = match self.kind {
            _ if count == 0 => return String::new(),
            StepsKind::Needed if count == 1 => "The failure needs only this step.".to_owned(),
            StepsKind::Needed => format!("The failure needs these {count} steps."),
            StepsKind::Unreduced if failure.frame > needed::EXAMINED_MAX => format!(
                "The replays ran out: only the last {} steps were examined. The failure may need earlier ones, and not all of these.",
                needed::EXAMINED_MAX
            ),
            StepsKind::Unreduced if failure.is_of_program() => {
                format!(
                    "A WASI program is too slow for replays, so the failure may not need all of these {count} steps."
                )
            }
            StepsKind::Unreduced => {
                format!("The replays ran out, so the failure may not need all of these {count} steps.")
            }
            StepsKind::Liveness if self.dropped.is_some() => {
                "These are the step that drops the work, the faults around it, and what waits since.".to_owned()
            }
            StepsKind::Liveness if self.steps.iter().any(|step| step.repeats > 0) => {
                let part = self.exchange_of.map(|node| format!("{}’s part of ", failure.names.name(node)));
                format!("These are the last changes, and {}the exchange that repeats.", part.unwrap_or_default())
            }
            StepsKind::Liveness => "These are the last changes. No exchange repeats.".to_owned(),
        };
        let titles: Vec<String> = reads.iter().map(|read| format!("“{}”", read.title)).collect();
        let subject = if failure.is_assertion { "The assertion" } else { "The property" };
        match reads {
            [] => steps,
            [read] => {
                format!("{subject} reads {}{}. {steps}", titles[0], shared_value(read, failure).unwrap_or_default())
            }
            _ => format!("{subject} reads {}. {steps}", list_of(&titles)),
        }
    }
}

/// The columns of the cells that the property or the assertion marks.
fn marked_columns(failure: &Failure) -> Vec<ColumnRead> {
    let read = |index: usize| {
        let column = &failure.info.columns[index];
        let cells = failure.found.cells.iter().filter(|(_, its)| *its == index);
        let mut nodes: Vec<String> = cells.map(|(node, _)| failure.names.name(*node).to_owned()).collect();
        nodes.dedup();
        ColumnRead { column: column.id.to_owned(), title: column.title.to_owned(), nodes, values: Vec::new() }
    };
    (0..failure.info.columns.len()).filter(|index| failure.is_about(*index)).map(read).collect()
}

/// A cell at the failure; `None` if its node is down, or if what is read has no column.
fn final_cell(read: &ColumnRead, node: &str, failure: &Failure) -> Option<Content> {
    let column = failure.info.columns.iter().position(|column| column.id == read.column)?;
    Some(Erased::cell(&showing(&failure.world, failure.world.roster().find(node)?)?, column))
}

/// ", which is holding at a and c", if the nodes that violate the property all have one short value.
fn shared_value(read: &ColumnRead, failure: &Failure) -> Option<String> {
    let value = |name: &String| Some(final_cell(read, name, failure)?.values.join(" "));
    let first = value(read.nodes.first()?).filter(|it| (1..=VALUE_CHARS_MAX).contains(&it.chars().count()))?;
    let is_shared = read.nodes.iter().all(|name| value(name).as_ref() == Some(&first));
    is_shared.then(|| format!(", which is {first} at {}", list_of(&read.nodes)))
}

struct RowWriter<'a> {
    failure: &'a Failure,
    /// What has become of the messages up to the failure, by frame and fingerprint: `None` if some copy has arrived.
    losses: SortedMap<(u64, u64), Option<Cause>>,
}

impl<'a> RowWriter<'a> {
    fn new(records: &[Record], failure: &'a Failure) -> Self {
        let mut losses = SortedMap::new();
        for Record { step, .. } in records {
            for (envelope, cause) in &step.lost {
                losses.get_or_insert_with((envelope.sent_frame, envelope.fingerprint()), || Some(*cause));
            }
            if let Some(envelope) = step.envelope.as_ref().filter(|_| step.node.is_some()) {
                losses.insert((envelope.sent_frame, envelope.fingerprint()), None);
            }
        }
        Self { failure, losses }
    }

    fn row(&self, taken: &Taken) -> FailureStep {
        let (step, roster) = (&taken.step, &**taken.after.roster());
        let changes = taken.changes(self.failure).iter().map(|change| {
            let column = &self.failure.info.columns[change.column];
            StepChange {
                column: column.id.to_owned(),
                title: column.title.to_owned(),
                before: change.was.text.clone(),
                after: change.now.text.clone(),
                is_violating: false,
                cell: None,
            }
        });
        let replies = step
            .replies
            .iter()
            .map(|(request, answer)| format!("{} → {answer}", request_text::<Erased>(request, roster)));
        FailureStep {
            frame: taken.frame(),
            time_ms: step.at_ms as f64,
            node: node_of(step).map(|node| roster.name(node).to_owned()).unwrap_or_default(),
            input: input(taken),
            changes: changes.collect(),
            notes: self.notes(taken),
            messages: grouped(taken, &|envelope| Some(content(envelope, taken))),
            replies: replies.collect(),
            ..FailureStep::default()
        }
    }

    /// The node's own notes, and what keeps its messages from arriving.
    fn notes(&self, taken: &Taken) -> Vec<String> {
        let (step, roster) = (&taken.step, &**taken.after.roster());
        let Some(node) = step.node else { return Vec::new() };
        let state = taken.after.machine(node).and_then(|machine| machine.state());
        let sentence = |note: &Value| Erased::narrate(note, state, roster).sentence(node, roster);
        let notes = step.notes.iter().filter(|note| Erased::importance(note) != Some(Importance::Trivial));
        let mut notes: Vec<String> = notes.map(sentence).collect();
        if step.is_cut_short {
            notes.push(format!("{} crashes in the middle of this step.", roster.name(node)));
        }
        let loss = |it: &Envelope<Value>| {
            Some(match (*self.losses.get(&(it.sent_frame, it.fingerprint()))?)? {
                Cause::ByHand | Cause::Trapped => "is dropped".to_owned(),
                Cause::Random => "is lost".to_owned(),
                cause => format!("is lost: {cause}"),
            })
        };
        notes.extend(
            grouped(taken, &loss).iter().map(|it| format!("The {} to {} {}.", it.kind, list_of(&it.to), it.text)),
        );
        notes
    }
}

fn input(taken: &Taken) -> StepInput {
    let (step, roster) = (&taken.step, &**taken.after.roster());
    let named = |kind, word: &str, name: String| StepInput {
        kind,
        text: format!("{word} {name}"),
        name,
        ..StepInput::default()
    };
    match (&step.event, &step.envelope) {
        (Some(Event::Timer(timer)), _) => named(InputKind::Timer, "Timer", Erased::timer_word(timer, roster)),
        (Some(Event::Request(request)), _) => {
            named(InputKind::Request, "Request", request_text::<Erased>(request, roster))
        }
        (Some(_), Some(envelope)) => {
            let name = envelope_kind::<Erased>(envelope).to_owned();
            let from = roster.name(envelope.from).to_owned();
            let mut fields = fields::of(envelope);
            let value = content(envelope, taken);
            if fields.is_empty() && !value.is_empty() {
                fields.push(Field { name: String::new(), value });
            }
            let sent_frame = Some(envelope.sent_frame as usize);
            StepInput { kind: InputKind::Message, text: format!("{name} from {from}"), name, from, fields, sent_frame }
        }
        _ => {
            let kind = match kind_of(&step.action, &taken.after) {
                Kind::Fault | Kind::Repair => InputKind::Fault,
                _ => InputKind::Other,
            };
            let text = sentences_of(vec![describe_step(step, &taken.after)], "", roster);
            let mut text = text.trim_end_matches('.').to_owned();
            if let Action::Partition { groups } = &step.action {
                let side = |group: &Vec<NodeId>| Vec::from_iter(group.iter().map(|node| roster.name(*node))).join(" ");
                text = format!("The network is partitioned: {}", Vec::from_iter(groups.iter().map(side)).join(" | "));
            }
            StepInput { kind, text, ..StepInput::default() }
        }
    }
}

/// Empty for a message without a body, and for one that only opens or closes a connection.
fn content(envelope: &Envelope<Value>, taken: &Taken) -> String {
    let Payload::Message(message) = &envelope.content else { return String::new() };
    let fields: Vec<String> = fields::of(envelope).iter().map(Field::to_string).collect();
    if fields.is_empty() && !matches!(&*Erased::fields_json(message), "null" | "{}") {
        return Erased::describe(message, taken.after.roster());
    }
    fields.join(", ")
}

/// The messages of a step that have a text. Those of one kind and text are merged.
fn grouped(taken: &Taken, text_of: &dyn Fn(&Envelope<Value>) -> Option<String>) -> Vec<StepMessage> {
    let mut messages: Vec<StepMessage> = Vec::new();
    for envelope in &taken.sent {
        let Some(text) = text_of(envelope) else { continue };
        let kind = envelope_kind::<Erased>(envelope);
        let to = taken.after.roster().name(envelope.to).to_owned();
        match messages.iter_mut().find(|it| it.kind == kind && it.text == text) {
            Some(message) if message.to.contains(&to) => {}
            Some(message) => message.to.push(to),
            None => messages.push(StepMessage { kind, to: vec![to], text }),
        }
    }
    messages
}
