//! Chooses the items that a caption lists.
//!
//! The most important item is the headline. The others are added in the order of their importance for as long as the
//! caption stays within a number of clauses, so the wording has no say in what is told.

use std::cmp::Reverse;

use super::merge::{Clause, arrange, classify, merge_first};
use super::{Item, Origin, Topic};
use crate::collections::sort_by_key;
use crate::node::Importance;
use crate::view::Arg;

/// A clause or a cause has about seven words, and about 35 words fit below a table.
pub(super) const CLAUSES_MAX: usize = 5;
/// A key event is worth a longer caption, since leaving it out takes a sentence too.
const WITH_KEY_EVENTS_MAX: usize = CLAUSES_MAX + 1;
/// Events other than the headline keep their causes in a caption of up to this many clauses.
const WITH_CAUSES_MAX: usize = CLAUSES_MAX - 1;
/// The choice ends when this many candidates have not fitted, which bounds the work.
const REJECTED_MAX: usize = 6;
/// Details that come more than this long before the first key event are left over from an earlier story.
const LEAD_UP_MS: u64 = 1_000;

/// The items that a caption lists.
#[derive(Default)]
pub(super) struct Choice {
    /// Their indices, in order.
    pub listed: Vec<usize>,
    /// The same items, merged.
    pub clauses: Vec<Clause>,
    /// The index of the item that the headline is about. `None` if nothing happened.
    pub lead: Option<usize>,
    /// The number of candidates that did not fit.
    rejected: usize,
}

impl Choice {
    /// The length of the caption in clauses. A cause counts as one, and so does the name of a violated property.
    pub fn length(&self) -> usize {
        let mut length = 0;
        for Clause { event, .. } in &self.clauses {
            length += 1 + usize::from(!event.phrase.parts()[1].is_empty()) + usize::from(!event.violates.is_empty());
        }
        length
    }

    /// The number of items in the headline.
    fn headline_size(&self) -> usize {
        let is_headline = |clause: &&Clause| self.lead.is_some_and(|lead| clause.members.contains(&lead));
        self.clauses.iter().find(is_headline).map_or(0, |clause| clause.members.len())
    }

    /// Lists `more` items too, if they fit. A fault brings along what later happens to the same thing, so that no node
    /// seems to talk across a cut or after its crash.
    fn try_add(&mut self, items: &[Item], more: &[usize], length_max: usize, may_split_headline: bool) -> bool {
        let (mut listed, mut topics) = (Vec::new(), Vec::new());
        for (index, item) in items.iter().enumerate() {
            let is_sequel = item.topic.is_some_and(|topic| topics.iter().any(|earlier| topic.may_undo(*earlier)));
            if more.contains(&index) {
                topics.extend(item.topic.filter(|topic| !topics.contains(topic)));
                listed.push(index);
            } else if is_sequel || self.listed.contains(&index) {
                listed.push(index);
            }
        }
        let longer = Self { clauses: arrange(items, &listed, length_max), listed, ..*self };
        let fits =
            longer.length() <= length_max && (may_split_headline || longer.headline_size() >= self.headline_size());
        if fits {
            *self = longer;
        }
        fits
    }
}

impl Topic {
    fn may_undo(self, earlier: Self) -> bool {
        self == earlier || (self == Self::Unknown && !matches!(earlier, Self::Property(_)))
    }
}

/// Chooses among the items of `steps` steps. If they make a long caption, most of them lose their causes first.
pub(super) fn choose(items: &mut [Item], steps: usize) -> Choice {
    classify(items);
    demote_retries(items);
    let choice = fill(items, steps);
    let Some(lead) = choice.lead else { return choice };
    if choice.rejected == 0 && choice.length() <= WITH_CAUSES_MAX {
        return choice;
    }
    let (kind, is_failure) = (items[lead].kind, items[lead].origin == Origin::Failure);
    for item in items.iter_mut() {
        let may_explain_failure = is_failure && item.importance == Importance::Key;
        if item.kind != kind && item.origin != Origin::Failure && !may_explain_failure {
            item.phrase.template = item.phrase.parts()[0];
        }
    }
    classify(items);
    fill(items, steps)
}

/// What nodes kept trying in vain is no part of the fault or the repair that comes next.
fn demote_retries(items: &mut [Item]) {
    let Some(closing) = items.iter().position(|item| item.is_closing) else { return };
    for index in 0..closing {
        let item = &items[index];
        let repeats = items[..closing].iter().filter(|it| it.value == item.value && it.fact.node == item.fact.node);
        if item.importance == Importance::Key && item.origin == Origin::Note && repeats.count() > 1 {
            items[index].importance = Importance::Detail;
        }
    }
}

fn fill(items: &[Item], steps: usize) -> Choice {
    let mut choice = Choice::default();
    let mut candidates: Vec<usize> = (0..items.len()).filter(|index| !is_superseded(items, *index)).collect();
    while let Some(&best) = candidates.iter().max_by_key(|index| rank(items, **index, choice.lead.is_some()))
        && (choice.lead.is_none() || choice.rejected < REJECTED_MAX)
    {
        let item = &items[best];
        let is_key = item.importance >= Importance::Key;
        let length_max = if is_key { WITH_KEY_EVENTS_MAX } else { CLAUSES_MAX };
        let peers = peers_of(items, best, &candidates);
        // An event between the headline's steps splits it. Only one as important, told in full, is worth that.
        let may_split = is_key && choice.lead.is_none_or(|lead| item.importance >= items[lead].importance);
        if !choice.try_add(items, &peers, length_max, may_split) {
            choice.rejected += 1;
            // The peers that come after everything listed before them take only one clause.
            let start = choice.listed.iter().copied().rfind(|index| *index < best).unwrap_or(0);
            let latest = &peers[peers.partition_point(|index| *index < start)..];
            if latest.len() < peers.len() {
                choice.try_add(items, latest, length_max, false);
            }
        }
        let is_listed = choice.listed.contains(&best);
        // An earlier fault of the same topic would bring this one along.
        let is_hopeless =
            |index: usize| !is_listed && index < best && item.topic.is_some() && items[index].topic == item.topic;
        candidates.retain(|index| !peers.contains(index) && !choice.listed.contains(index) && !is_hopeless(*index));
        if is_listed && choice.lead.is_none() {
            choice.lead = Some(best);
            let needs_input = steps == 1 && !explains_itself(items, item);
            let is_worth_telling =
                |item: &Item| item.importance >= Importance::Detail || (needs_input && item.origin == Origin::Input);
            let start = story_start(items, choice.listed[0]);
            let is_related = |index: usize| index >= start || items[index].importance >= Importance::Key;
            candidates.retain(|index| is_worth_telling(&items[*index]) && is_related(*index));
        }
    }
    choice
}

/// The index of the first item whose details may have led to the headline. Nothing leads to a fault or a repair.
fn story_start(items: &[Item], lead: usize) -> usize {
    let first_key = items[..lead].iter().find(|item| item.importance >= Importance::Key).unwrap_or(&items[lead]);
    match items[lead].origin {
        Origin::Failure => 0,
        _ if items[lead].is_fault_or_repair() => items.partition_point(|item| item.fact.frame < items[lead].fact.frame),
        _ => items.partition_point(|item| item.fact.at_ms + LEAD_UP_MS < first_key.fact.at_ms),
    }
}

/// The order in which items are chosen: the fields decide from top to bottom.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    /// A failure is what the reader came for.
    is_failure: bool,
    /// A fault heads its table, and failing that a repair.
    is_closing_fault: bool,
    is_closing: bool,
    importance: Importance,
    /// The headline often makes no sense without the faults before it, whereas the table shows what the nodes did.
    is_background_fault: bool,
    /// The table shows the result of the latest step.
    frame: usize,
    origin: Origin,
    /// A step's first note leads to its others.
    earliness: Reverse<usize>,
}

fn rank(items: &[Item], index: usize, has_headline: bool) -> Rank {
    let item = &items[index];
    Rank {
        is_failure: item.origin == Origin::Failure,
        is_closing_fault: item.is_closing && item.highlight.is_some(),
        is_closing: item.is_closing,
        importance: item.importance,
        is_background_fault: has_headline && item.is_fault_or_repair(),
        frame: item.fact.frame,
        origin: item.origin,
        earliness: Reverse(index),
    }
}

/// Whether a later item of the same node says more, such as a higher commit index, with no fault or repair in between.
fn is_superseded(items: &[Item], index: usize) -> bool {
    let item = &items[index];
    let mut later = items[index + 1..].iter().take_while(|later| later.topic.is_none());
    item.phrase.is_cumulative && later.any(|later| later.kind == item.kind && later.fact.node == item.fact.node)
}

/// Whether the caption of a single step is clear without the message or timer that set the step off.
fn explains_itself(items: &[Item], lead: &Item) -> bool {
    items.iter().any(|item| item.phrase.is_trigger)
        || lead.phrase.args.iter().any(|arg| matches!(arg, Arg::Nodes(_)))
        || lead.origin == Origin::Failure
        || lead.importance == Importance::Routine
}

/// The candidates that can share a clause with `best`, including itself, in order.
fn peers_of(items: &[Item], best: usize, candidates: &[usize]) -> Vec<usize> {
    let item = &items[best];
    let step_end = best + items[best..].iter().take_while(|later| later.fact.frame == item.fact.frame).count();
    let start = items[..best].iter().rposition(|other| other.topic.is_some() && other.kind != item.kind).unwrap_or(0);
    let mut run: Vec<usize> = (best..step_end).chain((start..best).rev()).collect();
    run.retain(|index| items[*index].kind == item.kind && candidates.binary_search(index).is_ok());
    let mut peers = merge_first(items, &run).members;
    sort_by_key(&mut peers, |index| *index);
    peers
}
