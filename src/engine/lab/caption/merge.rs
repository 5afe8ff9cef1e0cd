//! Merges equal events: first across subjects ("b and c voted for a"), then across objects ("a dialled b and c"), then
//! mutual ones ("b and c dialled each other").

use super::{Event, Origin, QUOTED, QUOTED_OF_NODE};
use crate::node::{Importance, NodeId};
use crate::view::{Arg, Phrase};

/// Merges the events and keeps their order.
pub(super) fn merge(events: &mut Vec<Event>) {
    drop_obsolete(events);
    fold(events, join_subjects);
    fold(events, join_objects);
    let mut index = 0;
    while index < events.len() {
        join_mutual(events, index);
        index += 1;
    }
}

fn is_same_kind(one: &Event, other: &Event) -> bool {
    one.phrase.template == other.phrase.template && one.violates == other.violates
}

/// How often the event and the cause of a phrase mention an argument.
fn mentions(phrase: &Phrase, index: usize) -> usize {
    let count = |part: &str| part.as_bytes().windows(2).filter(|pair| **pair == [b'$', b'0' + index as u8]).count();
    count(phrase.parts()[0]) + count(phrase.parts()[1])
}

/// The arguments in which two events of one kind differ, ignoring those used only in the remark.
fn differences(one: &Event, other: &Event) -> Vec<usize> {
    let pairs = one.phrase.args.iter().zip(&other.phrase.args).enumerate();
    pairs
        .filter(|(index, (own, its))| own != its && mentions(&one.phrase, *index) > 0)
        .map(|(index, _)| index)
        .collect()
}

pub(super) fn is_same_set(one: &[NodeId], other: &[NodeId]) -> bool {
    one.len() == other.len() && one.iter().all(|node| other.contains(node))
}

fn drop_obsolete(events: &mut Vec<Event>) {
    for index in (0..events.len()).rev() {
        let event = &events[index];
        let replaces = |later: &Event| later.subjects == event.subjects && is_same_kind(event, later);
        if event.phrase.is_cumulative && events[index + 1..].iter().any(replaces) {
            events.remove(index);
        }
    }
}

/// Merges each event into the first earlier one of its kind that `join` accepts, or else keeps it.
fn fold(events: &mut Vec<Event>, join: fn(&mut Event, &Event) -> bool) {
    for event in std::mem::take(events) {
        if !events.iter_mut().any(|earlier| is_same_kind(earlier, &event) && join(earlier, &event)) {
            events.push(event);
        }
    }
}

/// The part of a merge that all joins share.
fn absorb(event: &mut Event, other: &Event) {
    event.has_remark &= other.has_remark && event.phrase.args == other.phrase.args;
    event.importance = event.importance.max(other.importance);
    event.is_spread |= other.is_spread || other.at_ms != event.at_ms;
    event.last = event.last.max(other.last);
    for node in &other.subjects {
        if !event.subjects.contains(node) {
            event.subjects.push(*node);
        }
    }
}

fn join_subjects(event: &mut Event, other: &Event) -> bool {
    let is_equal = differences(event, other).is_empty();
    if is_equal {
        absorb(event, other);
        event.count += other.count;
    }
    is_equal
}

/// Texts other than the first argument are not listed: they are counts and clauses.
fn join_objects(event: &mut Event, other: &Event) -> bool {
    let differences = differences(event, other);
    let can_be_listed = |index: &usize| match &event.phrase.args[*index] {
        Arg::Texts(_) => *index == 0 && !event.phrase.template.starts_with('“'),
        _ => true,
    };
    let is_listed = is_same_set(&event.subjects, &other.subjects)
        && event.origin != Origin::Failure
        && ![QUOTED, QUOTED_OF_NODE].contains(&event.phrase.template)
        && differences.iter().all(can_be_listed)
        && (differences.len() <= 1
            || !differences.iter().any(|index| matches!(event.phrase.args[*index], Arg::Nodes(_))));
    if is_listed {
        absorb(event, other);
        event.count = event.count.min(other.count);
        differences.into_iter().for_each(|index| event.phrase.args[index].merge(&other.phrase.args[index]));
    }
    is_listed
}

/// The nodes that an event acts on, if they are its first argument.
fn objects_of(event: &Event) -> &[NodeId] {
    match event.phrase.args.first() {
        Some(Arg::Nodes(objects)) if mentions(&event.phrase, 0) == 1 => objects,
        _ => &[],
    }
}

/// Merges events in which every node of a group acts on all the others into one "each other" event. Otherwise, drops
/// details that only mirror this event.
fn join_mutual(events: &mut Vec<Event>, index: usize) {
    let first = events[index].clone();
    let group = [&first.subjects[..], objects_of(&first)].concat();
    if first.subjects.is_empty() || group.len() == first.subjects.len() {
        return;
    }
    let is_member = |other: &Event| {
        other.first > first.first
            && is_same_kind(&first, other)
            && differences(&first, other).iter().all(|arg| *arg == 0)
            && other.subjects.iter().chain(objects_of(other)).all(|node| group.contains(node))
    };
    let pairs_of = |event: &Event| event.subjects.len() * objects_of(event).len();
    let (mut joined, mut pairs) = (first.clone(), pairs_of(&first));
    for other in events.iter().filter(|other| is_member(other)) {
        absorb(&mut joined, other);
        pairs += pairs_of(other);
    }
    if pairs == group.len() * (group.len() - 1) {
        joined.phrase.args[0] = Arg::Texts(vec!["each other".to_owned()]);
        joined.count = first.count / first.subjects.len() * group.len();
        joined.has_remark = first.has_remark && first.phrase.args.len() == 1 && !first.phrase.parts()[2].contains('$');
        events[index] = joined;
        events.retain(|other| !is_member(other));
    } else {
        let is_mirror = |other: &Event| {
            is_same_set(&other.subjects, objects_of(&first)) && is_same_set(objects_of(other), &first.subjects)
        };
        events.retain(|other| !(other.importance <= Importance::Detail && is_member(other) && is_mirror(other)));
    }
}
