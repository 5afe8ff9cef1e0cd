//! Turns the chosen clauses into a caption's statements: decides which get a time and which a count, and sums up the rest.

use super::choose::{CLAUSES_MAX, Choice, choose};
use super::collect::Found;
use super::merge::{Clause, has_same_args, is_mirror, merge_first, without_remark};
use super::statement::{Event, Frequency, Statement, Time};
use super::{Item, Origin, Topic};
use crate::node::Importance;

/// A reader takes an event without a time to follow at once. After a pause this long, which is several round trips, or
/// if it lasts this long, it gets a time of its own.
const PAUSE_MS: u64 = 100;
/// Faults and requests get a time whenever the page's clock, which shows hundredths of a second, has moved on.
const CLOCK_TICK_MS: u64 = 10;
/// The headline keeps its remark in a caption of up to this many clauses.
const WITH_REMARK_MAX: usize = 3;
/// The maximum number of kinds of routine traffic to name.
const ROUTINE_MAX: usize = 2;
/// With fewer nodes, their names are no longer than "all nodes".
const ALL_FROM: usize = 4;

/// The statements about `steps` steps, after which there are `nodes` nodes.
pub(super) fn compose(found: &mut Found, steps: usize, nodes: usize) -> Vec<Statement> {
    let mut choice = choose(&mut found.items, steps);
    let Some(lead) = choice.lead else { return Vec::new() };
    for position in (1..choice.clauses.len()).rev() {
        let clause = &choice.clauses[position];
        if !clause.members.contains(&lead) && is_mirror(&found.items, &choice.clauses[position - 1], clause) {
            choice.clauses.remove(position);
        }
    }
    let headline = choice.clauses.iter().position(|it| it.members.contains(&lead)).expect("the lead is listed");
    let mut length = choice.length();
    for (position, clause) in choice.clauses.iter_mut().enumerate() {
        // A remark would read as the start of the story, so only a headline that comes first has one.
        let has_room = position == 0 && length <= WITH_REMARK_MAX && clause.event.frequency == Frequency::Unstated;
        let needs_remark = found.items[lead].origin == Origin::Failure || found.items[lead].is_closing;
        let has_remark = position == headline && (has_room || needs_remark);
        finish(clause, found, nodes, has_remark);
        clause.event.is_headline = position == headline;
        length += usize::from(!clause.event.phrase.parts()[2].is_empty());
    }
    set_times(&mut choice, found, headline);

    let mut rest = Vec::new();
    rest.extend(omitted(&found.items, &choice));
    let room = CLAUSES_MAX.saturating_sub(length + rest.len());
    // Routine is told only where it may explain a failure, or where there is nothing else.
    if found.items[lead].origin == Origin::Failure || found.items[lead].importance < Importance::Detail || steps == 1 {
        sum_up(found, &choice, &choice.clauses[headline].event, room, nodes, &mut rest);
    }
    let is_routine =
        |item: &Item| item.importance <= Importance::Routine && item.importance < item.phrase.importance_max;
    if rest.is_empty() && steps > 1 && found.is_complete && found.items.iter().all(is_routine) {
        rest.push(Statement::OnlyRoutine);
    }
    let mut statements = Vec::new();
    for clause in choice.clauses {
        statements.push(Statement::Event(clause.event));
    }
    statements.append(&mut rest);
    statements
}

/// Fits a clause to the whole interval. A reader takes a count to be the total, so any other count is left out.
fn finish(clause: &mut Clause, found: &Found, nodes: usize, has_remark: bool) {
    let event = &mut clause.event;
    event.is_all_nodes = event.subjects.len() >= nodes.max(ALL_FROM);
    if !has_remark {
        event.phrase.template = without_remark(&event.phrase);
    }
    // Random faults that are not known one by one are no repeats of each other.
    if found.items[clause.members[0]].topic == Some(Topic::Unknown) {
        event.frequency = Frequency::Unstated;
    }
    if let Frequency::Times(_) = event.frequency {
        let template = event.phrase.parts()[0];
        let is_counted = |item: &&Item| clause.members.iter().any(|it| is_repeat(&found.items[*it], item, template));
        // A step's input is an item only if the step has no note.
        let has_all = found.is_complete && found.items[clause.members[0]].origin != Origin::Input;
        if !has_all || found.items.iter().filter(is_counted).count() != clause.members.len() {
            event.frequency = Frequency::Repeatedly;
        }
    }
}

/// Whether `other` reads like `member`, whose event has this template.
fn is_repeat(member: &Item, other: &Item, template: &str) -> bool {
    member.fact.node == other.fact.node
        && other.phrase.template.starts_with(template)
        && has_same_args(member, other, template)
        && other.phrase.parts()[0] == template
}

/// Dates the clauses around the headline, whose own time is that of the table or follows from its neighbours.
fn set_times(Choice { clauses, listed, .. }: &mut Choice, found: &Found, headline: usize) {
    let items = &found.items;
    let span = |event: &Event| (event.facts[0].at_ms, event.facts[event.facts.len() - 1].at_ms);
    let (lead_from_ms, lead_to_ms) = span(&clauses[headline].event);
    let mut dated_ms = lead_to_ms;
    for position in 0..clauses.len() {
        let event = &clauses[position].event;
        let (from_ms, to_ms) = span(event);
        let is_outside = items[clauses[position].members[0]].origin == Origin::Outside;
        let pause_ms = if is_outside && position != headline + 1 { CLOCK_TICK_MS } else { PAUSE_MS };
        // The text passes over the headline, so without a time this clause would seem to follow the one before that.
        let resumes = headline > 0 && position == headline + 1;
        let members = &clauses[position].members;
        let is_omitted_repeat = |index: usize| {
            let is_like = |member: &usize| is_repeat(&items[*member], &items[index], event.phrase.parts()[0]);
            members.iter().any(is_like) && !listed.contains(&index)
        };
        let may_begin_earlier = from_ms < to_ms && (!found.is_complete || (0..members[0]).any(is_omitted_repeat));
        let time = if position == headline {
            dated_ms = to_ms;
            Time::Unstated
        } else if position > 0 && !resumes && span(&clauses[position - 1].event) == (from_ms, to_ms) {
            match clauses[position - 1].event.time {
                Time::Span { .. } if may_begin_earlier => Time::By(to_ms),
                shared => shared,
            }
        } else if position == 0
            && from_ms == lead_from_ms
            && (to_ms == from_ms || event.has_same_steps(&clauses[headline].event))
        {
            dated_ms = to_ms;
            Time::JustBefore
        } else if position == 0 || resumes || to_ms >= dated_ms + pause_ms {
            dated_ms = to_ms;
            if may_begin_earlier { Time::By(to_ms) } else { Time::Span { from_ms, to_ms } }
        } else {
            Time::Unstated
        };
        clauses[position].event.time = time;
    }
}

/// The admission that key events are not listed. A cumulative one, such as a commit index, is still in the table.
fn omitted(items: &[Item], choice: &Choice) -> Option<Statement> {
    let (mut has_events, mut has_faults) = (false, false);
    for (index, item) in items.iter().enumerate() {
        if item.importance >= Importance::Key && !item.phrase.is_cumulative && !choice.listed.contains(&index) {
            has_events = true;
            has_faults |= item.is_fault_or_repair();
        }
    }
    has_events.then_some(Statement::Omitted { has_faults })
}

/// Adds up to `room` statements about routine traffic and lost messages. An interval too long to replay consists mostly
/// of these, so it gets them even without room.
fn sum_up(
    found: &Found,
    choice: &Choice,
    headline: &Event,
    room: usize,
    nodes: usize,
    statements: &mut Vec<Statement>,
) {
    let items = &found.items;
    let has_losses = !found.lost.is_empty() && (room > 0 || !found.is_complete);
    // After a sentence about anything else, "until then" would refer to that.
    let continues_headline =
        |Clause { event, .. }: &Clause| event.has_same_steps(headline) && event.subjects == headline.subjects;
    let is_alone = choice.clauses[0].event.is_headline && choice.clauses.iter().all(continues_headline);
    let kinds_max = match (found.is_complete, is_alone) {
        (true, true) => ROUTINE_MAX.min(room - usize::from(has_losses)),
        (true, false) => 0,
        (false, _) => 1,
    };
    let mut routine: Vec<usize> = (0..items.len()).rev().collect();
    routine.retain(|index| items[*index].importance == Importance::Routine && !choice.listed.contains(index));
    let mut clauses: Vec<Clause> = Vec::new();
    while let Some(&latest) = routine.first()
        && clauses.len() < kinds_max
    {
        let mut run = routine.clone();
        run.retain(|index| items[*index].kind == items[latest].kind);
        routine.retain(|index| items[*index].kind != items[latest].kind);
        let mut members = merge_first(items, &run).members;
        members.reverse();
        let mut clause = merge_first(items, &members);
        clause.event.phrase.template = clause.event.phrase.parts()[0];
        finish(&mut clause, found, nodes, false);
        clauses.push(clause);
    }
    let last_frame = |event: &Event| event.facts[event.facts.len() - 1].frame;
    let is_earlier = clauses.iter().all(|clause| last_frame(&clause.event) <= last_frame(headline))
        && (!has_losses || found.last_loss_frame <= last_frame(headline));
    let time = if is_alone && is_earlier { Time::UntilHeadline } else { Time::Unstated };
    for clause in clauses {
        statements.push(Statement::Routine(Event { time, ..clause.event }));
    }
    if has_losses {
        let cause = Some(found.lost[0]).filter(|first| found.lost.iter().all(|cause| cause == first));
        statements.push(Statement::Lost { count: found.lost.len(), is_lower_bound: !found.is_complete, cause, time });
    }
}
