//! Writes the chosen steps as the lines of the chain.

use super::super::actions::Description;
use super::super::caption::sentences_of;
use super::super::words::{beginning, envelope_words};
use super::deeds::{deeds, deeds_of, difference, effects, fault_noun, is_bare, is_late, negated, shown_change};
use super::failure::{Failure, Test};
use super::record::{Change, Kind, Record, index_of};
use super::select::Item;
use super::turning::{Faults, Instead, Turn};
use super::{ChainEvent, Explanation};
use crate::collections::sort_by_key;
use crate::erased::Erased;
use crate::model::{Model, Presentation};
use crate::network::{Cause, Envelope};
use crate::node::NodeId;
use crate::scenario::{When, envelope_kind};
use crate::view::{count_of, list_of, say};
use crate::world::Action;

/// The number of changed cells of one step that a line names.
const CHANGES_MAX: usize = 3;
/// A longer message is abbreviated.
const MESSAGE_CHARS_MAX: usize = 72;
/// A turning point that recurs this often says so.
const REPEATS_MIN: usize = 3;

struct Writer<'a> {
    records: &'a [Record],
    failure: &'a Failure,
}

impl Writer<'_> {
    fn text(&self, described: Vec<Description>, opening: &str) -> String {
        sentences_of(described, opening, self.failure.world.roster())
    }

    /// The message and the changed cells of a step. Where phrases say what it does, only what they may not say,
    /// which is more for a step that `is_decisive`.
    fn detail(&self, index: usize, is_decisive: bool) -> String {
        let (record, failure) = (&self.records[index], self.failure);
        let roster = failure.world.roster();
        let is_bare = is_bare(record, failure) || (is_decisive && failure.info.loaded.is_some());
        let mut parts = Vec::new();
        if let Some((envelope, (kind, from))) = record.step.envelope.as_ref().zip(record.received()) {
            let content = beginning(&envelope_words::<Erased>(envelope, roster), MESSAGE_CHARS_MAX);
            if is_bare && !content.is_empty() {
                parts.push(format!("{kind} from {} ({content})", roster.name(from)));
            } else if !is_bare && is_late(self.records, index) {
                parts.push(format!("On a delayed {kind} from {}", roster.name(from)));
            }
        }
        let is_restart = record.kind == Kind::Repair;
        let mut changes: Vec<&Change> = record.changes().iter().collect();
        let is_rewritten = |change: &Change| {
            let later = self.records[index + 1..].iter().filter(|it| it.step.node == record.step.node);
            later.flat_map(Record::changes).any(|it| it.column == change.column)
        };
        let is_news = |change: &Change| {
            let is_marked = record.step.node.is_some_and(|node| failure.cells.contains(&(node, change.column)));
            is_marked && change.now.tone.is_empty() && (is_decisive || !is_rewritten(change))
        };
        let is_lost = |change: &Change| {
            is_restart
                && change.was.values != change.now.values
                && (is_decisive || failure.info.columns[change.column].is_durable)
        };
        changes.retain(|change| is_bare || is_lost(change) || is_news(change));
        sort_by_key(&mut changes, |change| {
            (is_restart && !change.now.values.is_empty(), !failure.is_about(change.column))
        });
        let title = |change: &Change| failure.info.columns[change.column].title;
        let changes = changes.into_iter().take(CHANGES_MAX);
        parts.extend(changes.map(|change| format!("{}: {}", title(change), shown_change(&change.was, &change.now))));
        parts.join(" · ")
    }

    /// The messages that were lost, with the causes.
    fn losses(&self) -> impl DoubleEndedIterator<Item = &(Envelope<<Erased as Model>::Message>, Cause)> {
        self.records.iter().flat_map(|record| &record.step.lost)
    }

    fn event(&self, item: &[usize], is_decisive: bool) -> ChainEvent {
        let (first, last) = (&self.records[item[0]], item[item.len() - 1]);
        let mut described: Vec<_> = item.iter().flat_map(|index| deeds(self.records, *index, self.failure)).collect();
        let is_idle = first.kind == Kind::Step && first.step.node.is_some() && first.changes().is_empty();
        if is_idle && effects(first, self.failure).is_empty() {
            described.extend(item.iter().map(|index| (self.records[*index].step.node, say("@ ~do nothing", &[]))));
        }
        let is_own = |sent: u64| item.iter().any(|index| self.records[*index].frame as u64 == sent);
        // A loss that a fault's own line explains is news only where it hits a node that shows the failure.
        let is_news = |to, cause| match cause {
            Cause::Chance | Cause::Full => true,
            Cause::Cut | Cause::Trapped => {
                self.failure.nodes.contains(&to) && self.failure.cause(self.records) != Some(last)
            }
            _ => false,
        };
        let lost = self.losses().filter(|(it, cause)| is_own(it.sent_frame) && is_news(it.to, *cause));
        let lost: Vec<_> = lost.map(|(envelope, _)| (envelope_kind::<Erased>(envelope), envelope.to)).collect();
        if let Some((kind, _)) = lost.first().filter(|_| !first.is_outside()) {
            let mut receivers: Vec<NodeId> = lost.iter().filter(|(its, _)| its == kind).map(|(_, to)| *to).collect();
            sort_by_key(&mut receivers, |node| *node);
            receivers.dedup();
            described.push((None, say("the $0 to $1 ^be lost", &[kind, &receivers])));
        }
        let detail = self.detail(last, is_decisive);
        let is_shared =
            |index: &usize| self.records[*index].step.node.is_none() || self.detail(*index, is_decisive) == detail;
        let detail = if item.iter().all(is_shared) { detail } else { String::new() };
        let text = self.text(described, "");
        ChainEvent { frame: first.frame, time_ms: first.step.at_ms as f64, text, detail, instead: String::new() }
    }

    /// What the run that holds does at the turning point.
    fn instead(&self, turn: &Turn) -> String {
        let (failure, opening) = (self.failure, format!("{}, ", turn.condition));
        let own = index_of(self.records, turn.frame).map(|index| &self.records[index]);
        let phrases = match (&turn.instead, own) {
            (Instead::Extra(other), _) => return self.text(deeds_of(other, false, failure), &opening),
            (Instead::Otherwise(other), Some(own)) => difference(own, other, failure),
            (_, Some(own)) if own.is_outside() => match &turn.awaited {
                Some(awaited) => return self.text(deeds_of(awaited, false, failure), &opening),
                None => return format!("{opening}nothing fails."),
            },
            _ => Vec::new(),
        };
        if phrases.is_empty() {
            let is_timer = own.is_some_and(|own| matches!(own.step.action, Action::Fire { .. }));
            let is_early = is_timer && matches!(turn.instead, Instead::Nothing);
            return opening + if is_early { "this timer does not run out now." } else { "this does not happen." };
        }
        self.text(phrases.into_iter().map(|phrase| (own.and_then(|own| own.step.node), phrase)).collect(), &opening)
    }

    /// The last line of a failure that no step causes: what was awaited, and why it did not come.
    fn deadline(&self, turn: Option<&Turn>) -> ChainEvent {
        let Failure { frame, world, fact, nodes, .. } = self.failure;
        let awaited = turn.filter(|turn| !matches!(turn.instead, Instead::Nothing)).and_then(|it| it.awaited.as_ref());
        let mut details = Vec::from_iter(awaited.map(|it| {
            let text = self.text(deeds_of(it, false, self.failure), "What should have happened: ");
            match it.received().filter(|_| !is_bare(it, self.failure)) {
                Some((kind, from)) => {
                    format!("{}, on {kind} from {}.", text.trim_end_matches('.'), world.roster().name(from))
                }
                None => text,
            }
        }));
        let node_of = |(it, cause): &(Envelope<_>, Cause)| {
            let is_fault = matches!(cause, Cause::Cut | Cause::Trapped | Cause::Chance | Cause::ByHand | Cause::Full);
            let is_later = turn.is_none_or(|turn| it.sent_frame >= turn.frame as u64);
            (is_fault && is_later && nodes.contains(&it.to)).then_some(it.to)
        };
        if let Some(last @ (envelope, cause)) = self.losses().rfind(|loss| node_of(loss).is_some()) {
            let kind = envelope_kind::<Erased>(envelope);
            let has_come =
                |it: &Record| it.step.node == Some(envelope.to) && it.received() == Some((kind, envelope.from));
            let since = self.records.iter().rfind(|it| has_come(it)).map_or(0, |it| it.frame as u64);
            let is_alike = |loss: &&(Envelope<_>, Cause)| {
                node_of(loss) == node_of(last) && envelope_kind::<Erased>(&loss.0) == kind && loss.0.sent_frame > since
            };
            if let count @ 1.. = self.losses().filter(is_alike).count() {
                let (what, to) = (count_of(count as u64, &format!("{kind} message")), world.roster().name(envelope.to));
                let why =
                    if matches!(cause, Cause::Chance | Cause::ByHand) { String::new() } else { format!(": {cause}") };
                details.push(format!("{what} to {to} never arrived{why}."));
            }
        }
        let is_end = matches!(&self.failure.test, Test::Assertion(failed) if failed.when == When::End);
        let opening = if is_end { "The run ends." } else { "Time is up." };
        let (text, detail) = (format!("{opening} {fact}."), details.join(" "));
        ChainEvent { frame: *frame, time_ms: world.now_ms() as f64, text, detail, instead: String::new() }
    }
}

/// How often the node of a step later takes one with the same kinds of notes.
fn repeats(records: &[Record], index: usize) -> usize {
    let kinds = |record: &Record| record.notes().map(Erased::note_kind).collect::<Vec<_>>();
    let (record, own) = (&records[index], kinds(&records[index]));
    let is_alike =
        |other: &&Record| other.step.node == record.step.node && other.kind == Kind::Step && kinds(other) == own;
    if own.is_empty() { 0 } else { records[index + 1..].iter().filter(is_alike).count() }
}

/// The faults without which the run holds.
fn needs(records: &[Record], faults: &Faults) -> String {
    let mut counts: Vec<(&str, u64)> = Vec::new();
    for (frame, _) in faults.iter().rev().filter(|(_, is_needed)| *is_needed) {
        let Some(noun) = index_of(records, *frame).and_then(|it| fault_noun(&records[it].step.action)) else {
            continue;
        };
        match counts.iter_mut().find(|(its, _)| *its == noun) {
            Some((_, count)) => *count += 1,
            None => counts.push((noun, 1)),
        }
    }
    let counted = |(noun, count): &(&str, u64)| {
        let word = ["no", "one", "two", "three", "four", "five", "six"].get(*count as usize);
        word.map_or_else(|| count_of(*count, noun), |word| format!("{word}{}", &count_of(*count, noun)[1..]))
    };
    let is_faulty = |record: &Record| fault_noun(&record.step.action).is_some() || !record.step.lost.is_empty();
    let without = match counts.iter().map(|(_, count)| count).sum() {
        0 if records.iter().any(is_faulty) => return String::new(),
        0 => return "None. This order of events is enough.".to_owned(),
        1 => "it",
        2 => "one or the other",
        _ => "any one of them",
    };
    let mut list = list_of(&counts.iter().map(counted).collect::<Vec<_>>());
    list[..1].make_ascii_uppercase();
    format!("{list}. Without {without}, nothing fails.")
}

pub(super) fn write(
    records: &[Record],
    failure: &Failure,
    items: &[Item],
    turn: Option<&Turn>,
    faults: &Faults,
) -> Explanation {
    let (writer, roster) = (Writer { records, failure }, failure.world.roster());
    let cause = failure.cause(records).map(|index| vec![index]);
    let items: Vec<&Item> = items.iter().chain(&cause).collect();
    let mut chain = Vec::new();
    for item in &items {
        let is_here = |turn: &&Turn| item.iter().any(|index| records[*index].frame == turn.frame);
        let turn = turn.filter(is_here).filter(|turn| !matches!(turn.instead, Instead::Extra(_)));
        let mut event = writer.event(item, turn.is_some() || cause.as_ref() == Some(*item));
        if let Some(turn) = turn {
            event.instead = writer.instead(turn);
            // Where nothing happens in time, it is often because the same thing keeps happening. A plug-in's
            // notes may all be of one kind.
            if let (None, None, repeats @ REPEATS_MIN..) = (&cause, &failure.info.loaded, repeats(records, item[0])) {
                event.text = format!("{} This recurs {repeats} times.", event.text);
            }
        }
        chain.push(event);
    }
    let mut last = if cause.is_some() { chain.pop().expect("the cause has a line") } else { writer.deadline(turn) };
    // An assertion's headline may not say what was found.
    if cause.is_some() && matches!(failure.test, Test::Assertion(_)) && last.detail.is_empty() {
        last.detail = format!("{}.", failure.fact);
    }
    let line = |frame, time_ms: u64, text, instead| ChainEvent {
        frame,
        time_ms: (time_ms as f64).min(last.time_ms),
        text,
        detail: String::new(),
        instead,
    };
    chain.extend(match (turn, &failure.earlier) {
        (Some(turn @ Turn { instead: Instead::Extra(other), .. }), _) => {
            let (node, first) = deeds_of(other, false, failure).swap_remove(0);
            let lack = node.and_then(|node| negated(&first, node, failure));
            let text = writer.text(vec![(node, lack.unwrap_or_else(|| say("nothing ^happen at @", &[])))], "");
            Some(line(turn.frame, other.step.at_ms, text, writer.instead(turn)))
        }
        (None, Some((frame, time_ms, found))) => {
            Some(line(*frame, *time_ms, format!("{found}."), "This is where the run first goes wrong.".to_owned()))
        }
        _ => None,
    });
    sort_by_key(&mut chain, |event| event.frame);
    chain.push(last);
    for index in (1..chain.len()).rev() {
        chain[index - 1].time_ms = chain[index - 1].time_ms.min(chain[index].time_ms);
    }
    let steps = || items.iter().rev().flat_map(|item| item.iter()).map(|index| &records[*index]);
    let (mut nodes, mut columns, mut frames) = (Vec::new(), Vec::new(), vec![failure.frame]);
    for node in failure.nodes.iter().copied().chain(steps().filter_map(Record::node)) {
        let name = roster.name(node).to_owned();
        nodes.extend((!nodes.contains(&name)).then_some(name));
    }
    let changed = steps().flat_map(Record::changes).map(|change| change.column);
    for column in failure.cells.iter().map(|(_, column)| *column).chain(changed) {
        let id = failure.info.columns[column].id;
        columns.extend((!columns.contains(&id)).then_some(id));
    }
    frames.extend(steps().flat_map(|record| [Some(record.frame), record.sender_frame()]).flatten());
    sort_by_key(&mut frames, |frame| *frame);
    frames.dedup();
    Explanation { chain, needs: needs(records, faults), nodes, columns, frames, ..failure.summary() }
}
