//! Describes items of one kind in one clause: across subjects ("b and c voted for a"), across values ("a dialled b and
//! c") or mutually ("b and c dialled each other"). A clause is true for each of its subjects with each of its values.

use super::statement::{Event, Frequency};
use super::{Item, Origin};
use crate::node::NodeId;
use crate::view::{Arg, Phrase};

/// Items that are described as one event.
pub(super) struct Clause {
    /// The indices of the items, in order.
    pub members: Vec<usize>,
    /// Its frequency counts the members only.
    pub event: Event,
    /// Whether each subject did it equally often, with each value.
    pub is_even: bool,
}

/// Sets the `kind` and the `value` of each item.
pub(super) fn classify(items: &mut [Item]) {
    let (mut kinds, mut values): (Vec<usize>, Vec<usize>) = (Vec::new(), Vec::new());
    for index in 0..items.len() {
        let item = &items[index];
        // One kind of note may have several templates, such as one for each reason to refuse a vote.
        let is_same_kind = |other: &Item| {
            (other.origin, other.note_kind, other.phrase.template)
                == (item.origin, item.note_kind, item.phrase.template)
        };
        let kind = kinds.iter().copied().find(|first| is_same_kind(&items[*first])).unwrap_or(index);
        let template = without_remark(&item.phrase);
        let mut used: Vec<usize> = (0..item.phrase.args.len()).collect();
        used.retain(|arg| uses(template, *arg) > 0);
        let is_same_value = |other: &Item| {
            other.kind == kind && used.iter().all(|arg| item.phrase.args.get(*arg) == other.phrase.args.get(*arg))
        };
        let value = values.iter().copied().find(|first| is_same_value(&items[*first])).unwrap_or(index);
        if kind == index {
            kinds.push(index);
        }
        if value == index {
            values.push(index);
        }
        items[index].kind = kind;
        items[index].value = value;
    }
}

/// The template's event and cause.
pub(super) fn without_remark(phrase: &Phrase) -> &'static str {
    match phrase.parts()[2].len() {
        0 => phrase.template,
        length => &phrase.template[..phrase.template.len() - length - ". ".len()],
    }
}

/// How often a template uses an argument.
fn uses(template: &str, arg: usize) -> usize {
    template.as_bytes().windows(2).filter(|pair| **pair == [b'$', b'0' + arg as u8]).count()
}

/// Whether two items agree in the arguments that `template` uses.
pub(super) fn has_same_args(one: &Item, other: &Item, template: &str) -> bool {
    let args = &one.phrase.args;
    (0..args.len()).all(|arg| args.get(arg) == other.phrase.args.get(arg) || uses(template, arg) == 0)
}

pub(super) fn is_same_set(one: &[NodeId], other: &[NodeId]) -> bool {
    one.len() == other.len() && one.iter().all(|node| other.contains(node))
}

/// The clause for the item `main`, with as many of `alike` as can join it. These are of its kind and in order.
pub(super) fn around(items: &[Item], main: usize, alike: &[usize]) -> Clause {
    let start = items[..main].iter().rposition(|it| it.topic.is_some() && it.kind != items[main].kind).unwrap_or(0);
    let end = main + items[main..].iter().take_while(|it| it.topic.is_none() || it.kind == items[main].kind).count();
    let mut best = merge(items, &[main]).expect("a single item is a clause");
    for (needs_value, needs_node) in [(false, false), (true, false), (false, true)] {
        let mut members = alike.to_vec();
        members.retain(|index| {
            (start..end).contains(index)
                && (!needs_value || items[*index].value == items[main].value)
                && (!needs_node || items[*index].fact.node == items[main].fact.node)
        });
        if members.len() > best.members.len()
            && let Some(clause) = merge(items, &members)
        {
            best = clause;
        }
    }
    best
}

/// The clause for items of one kind, unless it would claim more than they say.
pub(super) fn merge(items: &[Item], members: &[usize]) -> Option<Clause> {
    let first = &items[members[0]];
    if first.origin == Origin::Failure && members.len() > 1 {
        return None;
    }
    let (mut facts, mut subjects, mut values) = (Vec::new(), Vec::new(), Vec::new());
    // How often each member occurs, and the number of different members.
    let (mut times_min, mut times_max, mut different) = (usize::MAX, 0, 0);
    for (position, index) in members.iter().enumerate() {
        let item = &items[*index];
        if item.fact.node.is_some() != first.fact.node.is_some() {
            return None;
        }
        facts.push(item.fact);
        subjects.extend(item.fact.node.filter(|node| !subjects.contains(node)));
        if !values.contains(&item.value) {
            values.push(item.value);
        }
        let is_equal =
            |other: &&usize| items[**other].value == item.value && items[**other].fact.node == item.fact.node;
        if !members[..position].iter().any(|other| is_equal(&other)) {
            let times = members.iter().filter(is_equal).count();
            times_min = times_min.min(times);
            times_max = times_max.max(times);
            different += 1;
        }
    }
    let mut phrase = list_values(items, first, &values)?;
    if members.iter().any(|index| !has_same_args(&items[*index], first, first.phrase.parts()[2])) {
        phrase.template = without_remark(&phrase);
    }
    let is_mutual = different != subjects.len().max(1) * values.len();
    if is_mutual {
        let is_pair = |index: &usize| match (&items[*index].phrase.args[..], &first.phrase.args[..]) {
            ([Arg::Nodes(objects), rest @ ..], [_, first_rest @ ..]) if rest == first_rest => {
                matches!(objects[..], [object] if subjects.contains(&object) && Some(object) != items[*index].fact.node)
            }
            _ => false,
        };
        let has_all_pairs = different + subjects.len() == subjects.len() * subjects.len();
        if !has_all_pairs || uses(phrase.template, 0) != 1 || !members.iter().all(is_pair) {
            return None;
        }
    }
    let is_even = times_min == times_max;
    let frequency = match times_min {
        1 => Frequency::Unstated,
        times if is_even => Frequency::Times(times),
        _ => Frequency::Repeatedly,
    };
    let event = Event {
        facts,
        subjects,
        phrase,
        is_headline: false,
        is_all_nodes: false,
        is_mutual,
        frequency,

        violates: first.violates,
    };
    Some(Clause { members: members.to_vec(), event, is_even })
}

/// The phrase of `first` with the arguments of all `values`, if a reader can still tell the values apart.
fn list_values(items: &[Item], first: &Item, values: &[usize]) -> Option<Phrase> {
    let length = |arg: &Arg| match arg {
        Arg::Nodes(nodes) => nodes.len(),
        Arg::Numbers(numbers) => numbers.len(),
        Arg::Texts(texts) => texts.len(),
        _ => 0,
    };
    let mut phrase = first.phrase.clone();
    let template = without_remark(&phrase);
    let (mut lists, mut has_node_list) = (0, false);
    for (arg, list) in phrase.args.iter_mut().enumerate() {
        let of = |value: &usize| items[*value].phrase.args.get(arg);
        if uses(template, arg) == 0 || values.iter().all(|value| of(value) == Some(list)) {
            continue;
        }
        // A text other than the first argument is a count or a clause.
        if length(list) == 0 || (matches!(list, Arg::Texts(_)) && (arg > 0 || !first.can_list_texts)) {
            return None;
        }
        for value in &values[1..] {
            let (before, more) = (length(list), of(value)?);
            list.merge(more);
            if length(more) == 0 || length(list) != before + length(more) {
                return None;
            }
        }
        lists += 1;
        has_node_list |= matches!(list, Arg::Nodes(_));
    }
    // Nodes are named in the order of the table, so they would not line up with a second list.
    (lists <= 1 || !has_node_list).then_some(phrase)
}
