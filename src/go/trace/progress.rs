//! Traces a lack of progress to the exchange that repeats, or to the last write of what does not move.

use std::cmp::Ordering;

use super::senders::false_candidacy;
use super::{Trace, entries, receipts};
use crate::facts::{Cursor, Event, Fact, History, Reply, Slot, label, select};

/// An exchange repeats if the end of the run has it this often. No deadline is shorter, so that end has no faults.
const REPEATS_MIN: usize = 3;
const END_MS: u64 = 10_000;

pub fn stall(history: History<'_>, end_ms: u64) -> Option<Trace> {
    let first = history.events.partition_point(|it| it.when.time_ms + END_MS < end_ms);
    let end = History { events: &history.events[first..], ..history };
    let term = (0..history.servers).map(|node| history.term(node)).max()?;
    let Some(election) = history.election(term) else { return without_leader(history, end) };
    let leader = election.when.node;
    let last = history.last_entry(leader);
    let applied = |node| {
        let mut sent = select!(history.latest(node), Fact::Apply { index, .. } | Fact::Install { index, .. } => *index);
        sent.next().map_or(0, |(_, index)| index)
    };
    let lacks = |node: &usize| last.map_or(applied(*node) < applied(leader), |entry| !history.holds(*node, entry));
    let lagging: Vec<usize> = (0..history.servers).filter(lacks).collect();
    let first_missing = |node| {
        (1..=last?.index).find_map(|index| match history.slot(leader, index) {
            Slot::Filled(write, entry) if !history.holds(node, entry) => Some((write, entry)),
            _ => None,
        })
    };
    for &node in &lagging {
        let refusal = repeated(history, end, leader, node);
        // A leader need not send an entry again that it takes as acknowledged, so the refusals only follow.
        let cause = first_missing(node).and_then(|(_, entry)| {
            receipts::false_receipt(history, node, term, entry).or_else(|| {
                let (event, it) = receipts::counted(history.since(election), leader, node, entry)?;
                let is_from_reply = history.has_logs() && event.when.frame > election.when.frame;
                receipts::false_match(history, event, it, entry).filter(|_| is_from_reply)
            })
        });
        if let Some(mut cause) = cause {
            cause.steps.extend(refusal.unwrap_or_default().steps);
            return Some(cause);
        }
        if refusal.is_some() {
            return refusal;
        }
    }
    if let Some(&node) = lagging.first() {
        let (write, entry) = first_missing(node)?;
        let text = format!(
            "appends {} at index {}, which {} lacks in the end",
            label(&entry.command),
            entry.index,
            history.name(node)
        );
        return Some(entries::loss(history, node, entry).unwrap_or_default().with(write, text));
    }
    // All have the entries.
    let node = (0..history.servers).min_by_key(|node| (applied(*node), *node != leader))?;
    let next = applied(node) + 1;
    if let Some((event, it)) =
        history.moves(node, Cursor::CommitIndex, node).take_while(|(_, it)| it.index() >= next).last()
    {
        return Some(Trace::near(event, format!("moves {} to {}, and never applies index {next}", it.name, it.to)));
    }
    let Slot::Filled(write, _) = history.slot(node, next) else { return None };
    Some(Trace::near(write, format!("appends index {next}, which all servers get, and which it never applies")))
}

/// A refusal of a vote is usually right, so only a wrong request establishes a line.
fn without_leader(history: History<'_>, end: History<'_>) -> Option<Trace> {
    let (event, reply) = select!(end.all(), Fact::Reply(it) if it.is_vote => it).next_back()?;
    let text = format!("{}, the last of the run, with “{}”", answers(history, event, reply)?, reply.fields);
    let mut refusals = select!(end.all().rev(), Fact::Reply(it) if it.is_vote && !it.consents => it);
    let cause = refusals.find_map(|(_, it)| false_candidacy(history, it.peer, it.term, Ordering::Less));
    Some(cause.unwrap_or_default().with(event, text))
}

/// "answers s0’s AppendEntries “Term: 1”"
fn answers(history: History<'_>, event: &Event, reply: &Reply) -> Option<String> {
    let position = history.all().position(|it| std::ptr::eq(it, event))?;
    let Fact::Request { method, fields } = &history.events[..position].last()?.fact else { return None };
    Some(format!("answers {}’s {method} “{fields}”", history.name(reply.peer)))
}

fn repeated(history: History<'_>, end: History<'_>, leader: usize, node: usize) -> Option<Trace> {
    let replies =
        |history| select!(History::of(history, node), Fact::Reply(it) if it.peer == leader && !it.is_vote => it);
    let is_installed = |it: &Reply| it.snapshot > 0 && matches!(history.slot(node, it.snapshot), Slot::Compacted);
    // A server that ignores a snapshot has to refuse the entries after it.
    let ignored = replies(end).rfind(|(_, it)| it.snapshot > 0 && !is_installed(it));
    let (last, reply) = ignored
        .or_else(|| replies(end).rfind(|(_, it)| !it.consents))
        .or_else(|| replies(end).rfind(|(_, it)| it.count > 0))?;
    let is_same = |(event, it): &(&Event, &Reply)| {
        event.at == last.at && (it.term, it.previous, &it.fields) == (reply.term, reply.previous, &reply.fields)
    };
    if replies(end).filter(is_same).count() < REPEATS_MIN {
        return None;
    }
    let (first, _) = replies(history).find(is_same)?;
    let more = replies(history).filter(is_same).count() - 1;
    let text = format!("{} with “{}”, and does so {more} more times", answers(history, first, reply)?, reply.fields);
    if reply.consents && ignored.is_none() || is_installed(reply) {
        // The reply is in order. Either the entries do not stay in the log, or the leader does not send the next.
        let lost = select!(end.of(node), Fact::Log { kept, .. } => *kept).find_map(|(cut, kept)| {
            let Slot::Filled(_, entry) = history.before(cut).slot(node, kept + 1) else { return None };
            entries::loss(history.up_to(cut), node, entry)
        });
        return Some(lost.unwrap_or_default().with(first, text));
    }
    // The refusal may be right, and the leader wrong to ask the same again.
    let mut trace = Trace::shows_at(first, text);
    if !reply.written_at.0.is_empty() && reply.written_at != first.at {
        trace = trace.with_code(first, &reply.written_at, "has last written to that reply");
    }
    if let Some((event, it)) = history.moves(leader, Cursor::NextIndex, node).next() {
        let text = format!("moves {}[{node}] for the last time, from {} to {}", it.name, it.from, it.to);
        trace = trace.with_code(event, &event.at, text);
    }
    Some(trace)
}
