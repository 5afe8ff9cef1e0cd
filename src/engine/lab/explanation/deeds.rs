//! What a step does, as phrases. A step without notes is described by its input, its messages and its cells.

use super::super::actions::{Description, describe_step, request_text};
use super::super::caption::{QUOTED, QUOTED_OF_NODE, phrase_of, reply_phrase};
use super::failure::Failure;
use super::record::{Change, Kind, Record};
use crate::collections::sort_by_key;
use crate::erased::{Erased, Value};
use crate::model::{Model, Presentation};
use crate::network::Treatment;
use crate::node::{AnswerKind, Importance, NodeId};
use crate::view::{Content, Phrase, Tense, Voice, say};
use crate::world::Action;

/// The number of notes of one step that a line names.
const NOTES_MAX: usize = 2;
/// A longer cell is abbreviated.
const CELL_CHARS_MAX: usize = 32;
/// A message counts as delayed if it takes this much longer than twice the fastest of the first `SAMPLES`.
const LATE_MS: u64 = 150;
const SAMPLES: usize = 16;

/// What a fault is called when faults are counted; `None` for an action that only sets the stage.
pub(super) fn fault_noun(action: &Action<Erased>) -> Option<&'static str> {
    let treated = |what| match what {
        Treatment::Drop => "lost message",
        Treatment::Duplicate => "duplicated message",
        Treatment::Delay { .. } => "delayed message",
    };
    Some(match action {
        Action::Crash { .. } | Action::CrashAfter { .. } => "crash",
        Action::Leave { .. } => "departure",
        Action::Pause { .. } => "pause",
        Action::Wipe { .. } | Action::Corrupt { .. } => "disk failure",
        Action::Disk { .. } => "slow disk",
        Action::Clock { .. } => "drifting clock",
        Action::Cut { .. } => "cut",
        Action::Partition { .. } => "partition",
        Action::Link { .. } | Action::Network { .. } => "network change",
        Action::Drop { .. } => treated(Treatment::Drop),
        Action::Duplicate { .. } => treated(Treatment::Duplicate),
        Action::Delay { by_ms, .. } => treated(Treatment::Delay { by_ms: *by_ms }),
        Action::Trap { trap } if trap.nth.is_none() => "message filter",
        Action::Trap { trap } => treated(trap.what),
        _ => return None,
    })
}

/// Whether a step handles a message that is old: it took long, or its sender has moved to another term since.
pub(super) fn is_late(records: &[Record], index: usize) -> bool {
    let record = &records[index];
    let Some((envelope, sent)) = record.step.envelope.as_ref().zip(record.sender_frame()) else { return false };
    let moves_on = |other: &Record| {
        let (before, after) = other.step.key_fields;
        other.step.node == Some(envelope.from) && before.map(|it| it.term) != after.map(|it| it.term)
    };
    let took_ms =
        |it: &Record| Some(it.step.at_ms - it.step.envelope.as_ref().filter(|_| it.kind == Kind::Step)?.sent_ms);
    let usual_ms = records.iter().filter_map(took_ms).take(SAMPLES).min().unwrap_or(0);
    record.step.at_ms - envelope.sent_ms > LATE_MS + 2 * usual_ms
        || records[..index].iter().rev().take_while(|other| other.frame > sent).any(moves_on)
}

fn importance_of(note: &Value) -> Importance {
    Erased::importance(note).unwrap_or(Importance::Key)
}

/// The phrases of a step's most important notes, in their order.
fn noted(record: &Record, failure: &Failure) -> Vec<Phrase> {
    let Some(node) = record.step.node else { return Vec::new() };
    let mut notes: Vec<_> = record.notes().enumerate().collect();
    if notes.is_empty() {
        notes.extend(record.step.notes.first().map(|note| (0, note)));
    }
    sort_by_key(&mut notes, |(_, note)| std::cmp::Reverse(importance_of(note)));
    let least = notes.first().map(|(_, note)| importance_of(note).min(Importance::Detail));
    notes.retain(|(_, note)| Some(importance_of(note)) >= least);
    notes.truncate(NOTES_MAX);
    let mut phrases: Vec<_> =
        notes.into_iter().map(|(place, note)| (place, phrase_of(note, node, None, failure.world.roster()))).collect();
    sort_by_key(&mut phrases, |(place, phrase)| (!phrase.is_trigger, *place));
    phrases.into_iter().map(|(_, phrase)| phrase).collect()
}

/// Whether a step has no phrases, so that its input has to be named.
pub(super) fn is_bare(record: &Record, failure: &Failure) -> bool {
    noted(record, failure).iter().all(|phrase| [QUOTED, QUOTED_OF_NODE].contains(&phrase.template))
}

/// The kind of message that a step sends first, and to whom.
fn sending(record: &Record) -> Option<Phrase> {
    let (kind, _) = *record.sent.first()?;
    let mut receivers: Vec<NodeId> = record.sent.iter().filter(|(its, _)| *its == kind).map(|(_, to)| *to).collect();
    receivers.dedup();
    Some(match record.received() {
        Some((_, from)) if receivers == [from] => say("@ ~reply $0", &[&kind]),
        _ => say("@ ~send $0 to $1", &[&kind, &receivers]),
    })
}

/// What a step does, without its input: its notes or else its new role or messages, and its answer to a client.
pub(super) fn effects(record: &Record, failure: &Failure) -> Vec<Phrase> {
    let mut phrases = noted(record, failure);
    let roster = failure.world.roster();
    let is_acknowledged = record.kind == Kind::Request && !phrases.is_empty();
    let reply = record.step.replies.first().and_then(|(it, answer)| reply_phrase(it, answer, is_acknowledged, roster));
    if phrases.is_empty() && record.kind != Kind::Repair {
        let is_role = |change: &&Change| ["leader", "candidate", "follower"].contains(&change.now.tone);
        let role = record.changes().iter().find(is_role).filter(|change| change.was.tone != change.now.tone);
        phrases.extend(role.map(|change| say("@ ~become $0", &[&change.now.text])));
        phrases.extend(sending(record).filter(|_| reply.is_none()));
    }
    if record.step.is_cut_short {
        phrases.push(say("@ ~crash in the middle of this step", &[]));
    }
    phrases.extend(reply);
    phrases
}

/// What happens in a step. There is at least one phrase.
pub(super) fn deeds(records: &[Record], index: usize, failure: &Failure) -> Vec<Description> {
    deeds_of(&records[index], is_late(records, index), failure)
}

pub(super) fn deeds_of(record: &Record, is_late: bool, failure: &Failure) -> Vec<Description> {
    let (step, mut effects) = (&record.step, effects(record, failure));
    let input = match (&step.action, record.received()) {
        _ if record.kind == Kind::Step && !is_bare(record, failure) => None,
        (Action::Deliver { .. }, Some((kind, from))) => {
            let template = if is_late { "@ ~get a delayed $0 from $1" } else { "@ ~get $0 from $1" };
            Some((step.node, say(template, &[&kind, &from])))
        }
        (Action::Fire { timer, .. }, _) if step.node.is_some() => {
            Some((step.node, say("@ ~time out ($0)", &[&Erased::timer_title(timer, failure.world.roster())])))
        }
        (Action::Partition { groups }, _)
            if groups.len() == 2 && groups.concat().len() == failure.world.roster().len() =>
        {
            Some((
                None,
                say("the network ^be partitioned, with $0 on one side and $1 on the other", &[&groups[0], &groups[1]]),
            ))
        }
        // The answer names the request.
        (Action::Request { request, .. }, _)
            if step.replies.first().is_some_and(|(it, answer)| {
                it == request && (answer.kind() != AnswerKind::Done || Erased::is_read(request))
            }) =>
        {
            None
        }
        (Action::Request { request, .. }, _) if step.node.is_some() => {
            let request = request_text::<Erased>(request, failure.world.roster());
            Some((step.node, say("@ ~get the request “$0”", &[&request])))
        }
        _ => Some(describe_step(step, &failure.world)),
    };
    if record.kind != Kind::Step {
        effects.drain(..effects.len().saturating_sub(1));
    }
    let input = input.or_else(|| effects.is_empty().then(|| describe_step(step, &failure.world)));
    input.into_iter().chain(effects.into_iter().map(|phrase| (step.node, phrase))).collect()
}

fn shown(content: &Content) -> String {
    let length = content.text.chars().count();
    match length.checked_sub(CELL_CHARS_MAX) {
        _ if content.values.is_empty() => "none".to_owned(),
        // A list grows at its end.
        Some(excess @ 1..) => format!("…{}", content.text.chars().skip(excess).collect::<String>()),
        _ => content.text.clone(),
    }
}

/// "old → new". Long cells that end alike are shown from where they differ.
pub(super) fn shown_change(was: &Content, now: &Content) -> String {
    let mut both = [was, now].map(shown);
    if both[0] == both[1] && both[0].starts_with('…') {
        let same = was.text.chars().zip(now.text.chars()).take_while(|(one, other)| one == other).count();
        let skipped = same.saturating_sub(CELL_CHARS_MAX / 2);
        let part = |it: &Content| it.text.chars().skip(skipped).take(CELL_CHARS_MAX).collect::<String>();
        both = [was, now].map(|it| format!("{}{}…", if skipped > 0 { "…" } else { "" }, part(it)));
    }
    both.join(" → ")
}

/// "a does not vote for b", for a phrase of the form "@ ~verb …".
pub(super) fn negated(phrase: &Phrase, node: NodeId, failure: &Failure) -> Option<Phrase> {
    let event = phrase.parts()[0].strip_prefix("@ ~")?;
    let event = event.split(" and ~").next()?;
    // These verbs do not take "not", or would be negated twice.
    if ["be", "do", "have", "can", "fail", "refuse"].contains(&event.split(' ').next()?) {
        return None;
    }
    let voice = Voice { subjects: &[node], tense: Tense::Present, roster: failure.world.roster() };
    Some(say("@ ~do not $0", &[&phrase.fill(event, voice)]))
}

/// What `other` does and `own` does not, when both handle the same event.
pub(super) fn difference(own: &Record, other: &Record, failure: &Failure) -> Vec<Phrase> {
    let Some(node) = own.step.node else { return Vec::new() };
    let (known, theirs) = (effects(own, failure), effects(other, failure));
    let rank = |of: &Record, without: &Record| {
        of.notes().filter(|note| !without.step.notes.contains(note)).map(importance_of).max()
    };
    let mut phrases = Vec::new();
    if rank(own, other) > rank(other, own) {
        let is_missing = |it: &&Phrase| theirs.iter().all(|its| its.template != it.template);
        let noted = noted(own, failure);
        phrases.extend(noted.iter().find(is_missing).and_then(|it| negated(it, node, failure)));
    }
    if phrases.is_empty() || rank(other, own) >= Some(Importance::Detail) {
        let voice = Voice { subjects: &[node], tense: Tense::Present, roster: failure.world.roster() };
        let words = |phrase: &Phrase| phrase.fill(&phrase.parts()[..2].concat(), voice);
        phrases.extend(theirs.into_iter().filter(|phrase| known.iter().all(|it| words(it) != words(phrase))));
    }
    if !phrases.is_empty() {
        return phrases;
    }
    let lacking = |of: &Record, without: &Record, template| {
        let mut sent = of.sent.iter().filter(|sent| !without.sent.contains(sent)).peekable();
        let kind = sent.peek()?.0;
        let mut receivers: Vec<NodeId> = sent.filter(|it| it.0 == kind).map(|(_, to)| *to).collect();
        receivers.dedup();
        Some(say(template, &[&kind, &receivers]))
    };
    let by_cells = || {
        own.changes.as_ref().and(other.changes.as_ref())?;
        let title = |change: &Change| failure.info.columns[change.column].title;
        let kept = own.changes().iter().find(|it| other.changes().iter().all(|its| its.column != it.column));
        let kept = kept.map(|it| say("“$0” ^stay “$1” at @", &[&title(it), &shown(&it.was)]));
        let changed = other.changes().iter().find(|change| !own.changes().contains(change));
        kept.or(changed.map(|it| say("“$0” ^become “$1” at @", &[&title(it), &shown(&it.now)])))
    };
    let sent = lacking(other, own, "@ also ~send $0 to $1").or_else(|| lacking(own, other, "@ ~send no $0 to $1"));
    sent.or_else(by_cells).into_iter().collect()
}
