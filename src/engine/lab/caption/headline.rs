//! Picks the event that a table is about: the most important one that the table still shows.

use std::cmp::Reverse;

use super::clause::{Clause, around, has_same_args, without_remark};
use super::collect::Found;
use super::statement::{Event, Frequency};
use super::{Item, Origin};
use crate::node::Importance;

/// With fewer nodes, their names are no longer than "all nodes".
const ALL_FROM: usize = 4;
/// How many different reactions to an action are described.
const REACTIONS_MAX: usize = 2;

/// The fields decide from top to bottom.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    /// A failure is what the reader came for.
    is_failure: bool,
    /// A fault heads its table, and failing that a repair.
    is_closing_fault: bool,
    is_closing: bool,
    is_current_news: bool,
    importance: Importance,
    /// What leads to nothing else tends to be a side effect.
    is_central: bool,
    /// The table shows the result of the latest step.
    frame: usize,
    origin: Origin,
    /// A step's first note leads to its others, unless one of them says that it follows.
    is_result: bool,
    earliness: Reverse<usize>,
}

fn rank(item: &Item, index: usize) -> Rank {
    Rank {
        is_failure: item.origin == Origin::Failure,
        is_closing_fault: item.is_closing && item.highlight.is_some(),
        is_closing: item.is_closing,
        is_current_news: !item.is_outdated && item.importance >= Importance::Detail,
        importance: item.importance,
        is_central: !item.phrase.is_aside || item.importance == Importance::Trivial,
        frame: item.fact.frame,
        origin: item.origin,
        is_result: !item.phrase.follows.is_empty(),
        earliness: Reverse(index),
    }
}

/// The headline of an interval after which there are `nodes` nodes. `None` if nothing happened.
pub(super) fn choose(found: &Found, nodes: usize) -> Option<Clause> {
    let items = &found.items;
    let best = (0..items.len()).max_by_key(|index| rank(&items[*index], *index))?;
    let main = &items[best];
    // A note that heads its table only because a timer was forced does not speak for earlier ones, which may be over.
    let is_forced =
        items[found.items_at(main.fact.frame)].iter().any(|it| it.origin == Origin::Input && it.phrase.is_trigger);
    let least = if is_forced { main.importance } else { Importance::Trivial };
    let mut alike: Vec<usize> = (0..items.len()).collect();
    alike.retain(|index| {
        let item = &items[*index];
        let is_news = item.importance > Importance::Trivial && item.importance >= least && !item.is_outdated;
        *index == best || (item.kind == main.kind && is_news)
    });
    let mut lead = around(items, best, &alike);
    lead.event.is_headline = true;
    lead.event.is_all_nodes = lead.event.subjects.len() >= nodes.max(ALL_FROM);
    if !has_total(found, &lead) {
        lead.event.frequency = Frequency::Unstated;
    }
    Some(lead)
}

/// Whether a clause is about routine, and counts all that reads like it in the interval.
fn has_total(found: &Found, Clause { members, event, .. }: &Clause) -> bool {
    let (first, template) = (&found.items[members[0]], event.phrase.parts()[0]);
    let is_repeat = |item: &&Item| item.phrase.template.starts_with(template) && has_same_args(first, item, template);
    found.is_complete
        && first.importance == Importance::Routine
        && found.items.iter().filter(is_repeat).count() == members.len()
}

/// What came with the headline: the other faults and repairs of its instant, what a node made of an action, or an answer.
pub(super) fn companions(found: &Found, lead: &Clause) -> Vec<Event> {
    let items = &found.items;
    let main = &items[lead.members[0]];
    let mut rest: Vec<usize> = (0..items.len()).collect();
    rest.retain(|index| main.is_closing && items[*index].is_closing && !lead.members.contains(index));
    let is_reaction = |index: &usize| {
        let item = &items[*index];
        match item.origin {
            Origin::Note => {
                main.origin == Origin::Outside && item.importance >= Importance::Detail && !item.is_outdated
            }
            Origin::Reply => {
                main.importance < Importance::Major
                    && item.importance >= Importance::Key
                    && !lead.members.contains(index)
            }
            _ => false,
        }
    };
    if rest.is_empty() {
        for fact in &lead.event.facts {
            rest.extend(found.items_at(fact.frame).find(is_reaction).filter(|index| !rest.contains(index)));
        }
    }
    let mut events = Vec::new();
    while let Some(&first) = rest.first()
        && (main.is_closing || events.len() < REACTIONS_MAX)
    {
        let length = rest.iter().take_while(|index| items[**index].kind == items[first].kind).count();
        let Clause { members, mut event, .. } = around(items, first, &rest[..length]);
        rest.retain(|index| !members.contains(index));
        event.phrase.template = without_remark(&event.phrase);
        event.frequency = Frequency::Unstated;
        event.is_all_nodes = lead.event.is_all_nodes && event.subjects.len() == lead.event.subjects.len();
        events.push(event);
    }
    events
}
