//! Follows a headline back to what led to it.
//!
//! The cause of an event is the earlier note that its protocol names for it, or else what set off its step: an action, a
//! timer, or the step that sent its message. So each cause happened before its effect in Lamport's sense. Silence sends
//! no message, so a timeout ends the chain with the nodes that could not be heard. The previous table ends it too: what
//! happened before that has a caption of its own.

use super::clause::{Clause, around, without_remark};
use super::collect::{Found, collect};
use super::outdated::may_undo;
use super::statement::{Absence, Event, Frequency, Source, Statement};
use super::{Item, Origin};
use crate::erased::{Erased, Value};
use crate::network::{Envelope, Payload};
use crate::node::Importance;
use crate::timeline::Timeline;
use crate::view::Missed;
use crate::world::Action;

/// How many steps before the headline are searched.
const STEPS_BACK_MAX: usize = 160;
/// How many causes are followed, including those that the caption omits.
const LINKS_MAX: usize = 12;
/// A cause has about seven words, and about 30 words are read at a glance. The first action comes on top.
const CAUSES_MAX: usize = 3;

/// What led to a headline.
#[derive(Default)]
pub(super) struct Past {
    /// The earliest first.
    pub causes: Vec<Event>,
    pub absences: Vec<Statement>,
    /// The messages from each cause to the next, the latest first.
    pub messages: Vec<Envelope<Value>>,
}

impl Past {
    /// Leaves out the earliest part, unless `causes_min` causes or fewer are left. Returns whether it did.
    pub fn shorten(&mut self, causes_min: usize) -> bool {
        if self.causes.len() <= causes_min {
            return false;
        }
        if self.absences.is_empty() {
            self.causes.remove(0);
        }
        self.absences.clear();
        true
    }
}

/// Replays the steps before the headline of `interval`, and leaves the timeline at any frame.
pub(super) fn trace(timeline: &mut Timeline<Erased>, interval: &Found, lead: &Clause) -> Past {
    let main = &interval.items[lead.members[0]];
    let origin = if main.origin == Origin::Failure { culprit(interval, lead.members[0]) } else { None };
    let facts = &origin.as_ref().unwrap_or(lead).event.facts;
    if origin.is_none() && matches!(main.origin, Origin::Outside | Origin::Failure) {
        return Past::default();
    }
    let earlier;
    let found = if main.importance < Importance::Detail {
        interval
    } else {
        earlier = collect(timeline, &[], facts[0].frame.saturating_sub(STEPS_BACK_MAX), facts[facts.len() - 1].frame);
        &earlier
    };
    let mut start: Vec<usize> = (0..found.items.len()).collect();
    start.retain(|index| {
        let Item { fact, note_kind, .. } = &found.items[*index];
        let is_key_note = |frame| frame == fact.frame && *note_kind == main.note_kind;
        facts.iter().any(|it| it == fact || (it.source == Source::KeyNote && is_key_note(it.frame)))
    });
    let Some(&first) = start.first() else { return Past::default() };
    let mut chain =
        Chain { found, interval, clauses: vec![around(&found.items, first, &start)], repair: None, omitted: None };
    chain.follow();
    chain.into_past(origin.is_some())
}

/// The latest event that a failure can be put down to: one about its cells, or else one of the step that violates.
fn culprit(found: &Found, failure: usize) -> Option<Clause> {
    let (items, failed) = (&found.items, &found.items[failure]);
    let is_involved = |item: &Item| {
        let is_own = item.fact.frame == failed.fact.frame && failed.fact.source != Source::Assertion;
        item.importance >= Importance::Detail
            && item.origin != Origin::Failure
            && !items.iter().any(|later| may_undo(later, item))
            && (is_own || item.phrase.columns.iter().any(|column| failed.phrase.columns.contains(column)))
    };
    let mut involved: Vec<usize> = (0..failure).collect();
    involved.retain(|index| is_involved(&items[*index]));
    let main = *involved
        .iter()
        .max_by_key(|index| (items[**index].fact.frame, items[**index].origin, items[**index].importance))?;
    involved.retain(|index| items[*index].kind == items[main].kind && (*index == main || !items[*index].is_outdated));
    Some(around(items, main, &involved))
}

struct Chain<'a> {
    /// The steps that lead up to the headline.
    found: &'a Found,
    /// The steps since the previous table.
    interval: &'a Found,
    /// The headline, and then ever earlier causes.
    clauses: Vec<Clause>,
    /// The item of a repair without which a message of the chain would not have arrived.
    repair: Option<usize>,
    /// The next cause, if it precedes the previous table. The picture still shows its messages that have arrived since.
    omitted: Option<Clause>,
}

impl Chain<'_> {
    fn follow(&mut self) {
        let items = &self.found.items;
        let mut effects = self.clauses[0].members.clone();
        for _ in 0..LINKS_MAX {
            self.repair = self.repair.or_else(|| self.repair_before(&items[effects[0]]));
            let Some(cause) = cause_of(self.found, effects[0]) else { break };
            let item = &items[cause];
            if item.fact.frame <= self.interval.since {
                self.omitted = Some(with_peers(self.found, cause, &effects, 0));
                return;
            }
            if items.iter().chain(&self.interval.items).any(|later| item.highlight.is_some() && may_undo(later, item)) {
                break;
            }
            let clause = with_peers(self.found, cause, &effects, self.interval.since);
            effects.clone_from(&clause.members);
            if self.is_worth_describing(item) {
                self.clauses.push(clause);
            }
        }
        let first = &items[self.clauses[0].members[0]];
        let is_bare = self.clauses.len() == 1 && first.origin != Origin::Input && !has_reason(first);
        let mut inputs = self.found.items_at(first.fact.frame).filter(|index| items[*index].origin == Origin::Input);
        if is_bare
            && self.repair.is_none()
            && first.importance != Importance::Routine
            && let Some(input) = inputs.next()
        {
            self.clauses.push(around(items, input, &[]));
        }
    }

    fn is_worth_describing(&self, item: &Item) -> bool {
        let items = &self.found.items;
        let effect = &items[self.clauses[self.clauses.len() - 1].members[0]];
        let is_timer = self.found.step(item.fact.frame).is_some_and(|it| matches!(it.step.action, Action::Fire { .. }));
        if item.phrase.is_aside || self.clauses.iter().any(|clause| items[clause.members[0]].kind == item.kind) {
            return false;
        }
        if item.origin == Origin::Input {
            let is_needed = item.phrase.is_trigger || (!has_reason(effect) && effect.importance >= Importance::Detail);
            return is_timer && effect.fact.frame == item.fact.frame && is_needed;
        }
        item.importance >= Importance::Detail || !item.phrase.plain.is_empty()
    }

    /// The repair that let an item's message through, if it is no earlier than the previous table.
    fn repair_before(&self, item: &Item) -> Option<usize> {
        let envelope = self.found.step(item.fact.frame)?.step.envelope.as_ref()?;
        if !item.absent.is_empty() || matches!(envelope.content, Payload::Refuse) {
            return None;
        }
        let link = (envelope.from, envelope.to);
        for frame in (self.interval.since..item.fact.frame).rev() {
            let earlier = self.found.step(frame)?;
            let is_back = matches!(earlier.step.action,
                Action::Restart { node } | Action::Start { node, .. } | Action::Resume { node } if node == envelope.to);
            if is_back || earlier.healed.contains(&link) {
                let index = self.found.items_at(frame).next()?;
                let is_undone = self.found.items.iter().any(|later| may_undo(later, &self.found.items[index]));
                return (!is_undone).then_some(index);
            }
        }
        None
    }

    /// Keeps the nearest causes, and the action that began it all. The first clause is a cause too if `is_failure`.
    fn into_past(mut self, is_failure: bool) -> Past {
        let items = &self.found.items;
        let has_action = self.clauses.last().is_some_and(|root| items[root.members[0]].origin == Origin::Outside);
        let length_max = CAUSES_MAX + usize::from(!is_failure) + usize::from(has_action);
        let repair = self.repair.filter(|repair| !has_action && items[*repair].fact.frame > self.interval.since);
        let repair = repair.map(|repair| around(items, repair, &[]));
        // What was tried in vain before a repair does not explain what follows it.
        if let Some(repair) = &repair {
            let later = self.clauses.iter().take_while(|clause| clause.members[0] > repair.members[0]).count();
            self.clauses.truncate(later.max(1));
        }
        if self.clauses.len() > length_max {
            let action = self.clauses.pop().filter(|_| has_action);
            self.clauses.truncate(length_max - usize::from(has_action));
            self.clauses.extend(action);
        }
        let mut past = Past { messages: self.messages(), ..Past::default() };
        match repair {
            Some(repair) if self.clauses.len() < length_max => self.clauses.push(repair),
            _ => past.absences = absences(items, &self.clauses[self.clauses.len() - 1]),
        }
        let mut has_room = self.clauses.len() < length_max && past.absences.is_empty();
        for Clause { mut event, .. } in self.clauses.into_iter().skip(usize::from(!is_failure)).rev() {
            // Each cause but the first has its reason in the one before it.
            event.phrase.template = if has_room { without_remark(&event.phrase) } else { event.phrase.parts()[0] };
            has_room = false;
            event.frequency = Frequency::Unstated;
            past.causes.push(event);
        }
        past
    }

    /// What each clause's nodes received from the steps of its cause, or else what set off the headline's own steps.
    fn messages(&self) -> Vec<Envelope<Value>> {
        let mut messages = Vec::new();
        for (place, Clause { event, .. }) in self.clauses.iter().enumerate() {
            let cause =
                self.clauses.get(place + 1).or(self.omitted.as_ref()).map_or(&[][..], |cause| &cause.event.facts);
            let mut inputs = Vec::new();
            let steps = self.found.steps.iter().rev().map(|it| &it.step);
            for step in steps.take_while(|step| step.frame > self.interval.since as u64) {
                let Some(envelope) =
                    step.envelope.as_ref().filter(|it| step.node.is_some() && event.subjects.contains(&it.to))
                else {
                    continue;
                };
                let sender = sender_of(self.found, envelope);
                if matches!(envelope.content, Payload::Message(_)) && cause.iter().any(|fact| fact.frame == sender) {
                    messages.push(envelope.clone());
                } else if place == 0 && event.facts.iter().any(|fact| fact.frame as u64 == step.frame) {
                    inputs.push(envelope.clone());
                }
            }
            inputs.retain(|input| messages.iter().all(|other| other.to != input.to));
            messages.append(&mut inputs);
        }
        messages
    }
}

/// Whether an item's own words say why it happens.
fn has_reason(item: &Item) -> bool {
    let phrase = &item.phrase;
    phrase.is_trigger || !phrase.plain.is_empty() || !phrase.parts()[1].is_empty() || phrase.missed != Missed::Nobody
}

/// The index of the item that has directly led to another. It is always a lower one.
fn cause_of(found: &Found, index: usize) -> Option<usize> {
    let (items, item) = (&found.items, &found.items[index]);
    let step = &found.step(item.fact.frame)?.step;
    if item.origin == Origin::Outside || !item.absent.is_empty() {
        return None;
    }
    if let Source::Reply(reply) = item.fact.source {
        let is_request = |action: &Action<Erased>| matches!(action, Action::Request { node, request } if step.node == Some(*node) && *request == step.replies[reply].0);
        let asked = found.steps.iter().rfind(|it| it.step.frame <= step.frame && is_request(&it.step.action));
        if let Some(cause) = asked.and_then(|it| main_item(found, it.step.frame as usize)).filter(|it| *it < index) {
            return Some(cause);
        }
    }
    let own = found.items_at(item.fact.frame).start..index;
    // A timer that is forced comes first. It replaces the protocol's reason for it, which is not true then.
    if let Some(trigger) = own.clone().find(|it| items[*it].phrase.is_trigger) {
        return Some(trigger);
    }
    if let Some(note) = declared_cause(items, index) {
        return Some(note);
    }
    let is_silence = step.envelope.as_ref().is_none_or(|it| matches!(it.content, Payload::Refuse));
    match &step.envelope {
        _ if item.phrase.missed != Missed::Nobody && is_silence => None,
        Some(envelope) => main_item(found, sender_of(found, envelope)),
        None => own.clone().next(),
    }
}

/// The node's latest note of a kind that the item follows, unless that has had its effect or was before a restart.
fn declared_cause(items: &[Item], index: usize) -> Option<usize> {
    let item = &items[index];
    for (place, other) in items[..index].iter().enumerate().rev().filter(|(_, it)| it.fact.node == item.fact.node) {
        if item.phrase.follows.contains(&other.note_kind) {
            return Some(place);
        }
        let is_rival = other.phrase.follows == item.phrase.follows && other.fact.frame < item.fact.frame;
        if is_rival || other.topic.is_some() {
            break;
        }
    }
    None
}

/// The frame of the step that wrote a message, which may have left only after a flush.
fn sender_of(found: &Found, envelope: &Envelope<Value>) -> usize {
    let frame = envelope.sent_frame as usize;
    if !found.step(frame).is_some_and(|it| matches!(it.step.action, Action::Flush { .. })) {
        return frame;
    }
    let is_writer = |item: &&Item| {
        // An action such as a change of the disk's latency names the node too, but is no step of it.
        let is_own_step = || found.step(item.fact.frame).is_some_and(|it| it.step.node == Some(envelope.from));
        item.fact.frame < frame
            && item.fact.node == Some(envelope.from)
            && item.importance >= Importance::Detail
            && is_own_step()
    };
    found.items.iter().rfind(is_writer).map_or(frame, |item| item.fact.frame)
}

/// The item that stands for a step as the sender of a message: a turning point, or else the last thing that it did.
fn main_item(found: &Found, frame: usize) -> Option<usize> {
    let is_event = |index: &usize| {
        let item = &found.items[*index];
        let is_routine_miss = item.importance <= Importance::Routine && item.phrase.missed == Missed::Named;
        !is_routine_miss
            && !matches!(
                item.fact.source,
                Source::Reply(_) | Source::Violation(_) | Source::Recovery(_) | Source::Assertion | Source::CutShort
            )
    };
    found.items_at(frame).filter(is_event).max_by_key(|index| {
        let Item { phrase, importance, .. } = &found.items[*index];
        let is_described = !phrase.is_aside && (*importance >= Importance::Detail || !phrase.plain.is_empty());
        (is_described, *importance == Importance::Major, !phrase.plain.is_empty(), phrase.missed == Missed::Nobody)
    })
}

/// The clause for a cause, with the like causes of the other `effects`, and with the other answers of a quorum. All are later
/// than the previous table, at frame `since`.
fn with_peers(found: &Found, cause: usize, effects: &[usize], since: usize) -> Clause {
    let (items, effect) = (&found.items, found.items[effects[0]].fact);
    let causes: Vec<usize> = effects.iter().filter_map(|effect| cause_of(found, *effect)).collect();
    let asked = |item: &Item| Some(found.step(item.fact.frame)?.step.envelope.as_ref()?.sent_frame);
    let has_answered = |item: &Item| {
        let mut own =
            found.steps.iter().filter(|it| it.step.node == effect.node && it.step.frame <= effect.frame as u64);
        item.value == items[cause].value
            && item.fact.node != items[cause].fact.node
            && items[cause].fact.node != effect.node
            && asked(&items[cause]).map_or(item.importance == Importance::Detail, |first| asked(item) >= Some(first))
            && own.any(|it| it.step.envelope.as_ref().is_some_and(|it| sender_of(found, it) == item.fact.frame))
    };
    let mut peers: Vec<usize> = (0..items.len()).collect();
    peers.retain(|index| {
        let item = &items[*index];
        item.kind == items[cause].kind && item.fact.frame > since && (causes.contains(index) || has_answered(item))
    });
    around(items, cause, &peers)
}

/// Why the nodes of the earliest clause did not hear from those that they miss.
fn absences(items: &[Item], root: &Clause) -> Vec<Statement> {
    let mut statements = Vec::new();
    let members = || root.members.iter().map(|index| &items[*index]);
    for why in [Absence::Down, Absence::Paused, Absence::CutOff] {
        let mut peers = Vec::new();
        for (peer, own) in members().filter(|it| it.fact.node == root.event.facts[0].node).flat_map(|it| &it.absent) {
            if *own == why && !peers.contains(peer) {
                peers.push(*peer);
            }
        }
        let mut nodes = root.event.subjects.clone();
        nodes.retain(|node| {
            peers
                .iter()
                .all(|peer| members().any(|it| it.fact.node == Some(*node) && it.absent.contains(&(*peer, why))))
        });
        if !peers.is_empty() {
            statements.push(Statement::Absent { nodes, peers, why });
        }
    }
    statements
}
