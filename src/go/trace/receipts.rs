//! Traces a leader's belief that a follower has an entry which it lacks: to the follower's reply, or to matchIndex.

use super::Trace;
use super::entries::{loss, named};
use crate::facts::{Cursor, Entry, Event, Fact, History, Move, Reply, Slot, select};

/// The change since which a leader's matchIndex for a peer covers an entry.
pub fn counted<'a>(history: History<'a>, leader: usize, peer: usize, entry: &Entry) -> Option<(&'a Event, &'a Move)> {
    history.moves(leader, Cursor::MatchIndex, peer).take_while(|(_, it)| it.index() >= entry.index).last()
}

/// Finds the matchIndex that has made a majority out of a minority.
pub fn miscount(then: History<'_>, leader: usize, lacking: &[usize], entry: &Entry) -> Option<Trace> {
    let wrong: Vec<_> = lacking.iter().filter_map(|peer| counted(then, leader, *peer, entry)).collect();
    let (event, it) = *wrong.first().filter(|_| then.is_majority(then.servers - lacking.len() + wrong.len()))?;
    false_match(then, event, it, entry)
}

/// Traces a change of matchIndex that covers an entry which its peer lacks.
pub fn false_match(then: History<'_>, event: &Event, it: &Move, entry: &Entry) -> Option<Trace> {
    let leader = event.when.node;
    let term = then.term(leader);
    let election = then.election(term)?;
    let set = format!("sets {}[{}] to {}", it.name, it.peer, it.to);
    if event.when.frame < election.when.frame {
        let text = format!("becomes leader of term {term}, and keeps that {}", it.name);
        return Some(Trace::to(election, text).with(event, set));
    }
    if let Some(cause) = false_receipt(then.up_to(event), it.peer, term, entry) {
        return Some(cause.with(event, set));
    }
    let replies = || select!(then.of(it.peer), Fact::Reply(its) if !its.is_vote => its);
    if replies().next().is_some() && replies().all(|(_, its)| its.previous < 0) {
        // The adapter cannot read this code's requests, so the reply may be what is wrong.
        return Some(Trace::near(event, set));
    }
    let trace =
        Trace::to(event, format!("{set} in term {term}, although {} lacks {}", then.name(it.peer), named(entry)));
    let is_old =
        |its: &Reply| its.consents && its.peer == leader && its.term < term && its.previous + its.count == it.index();
    Some(match replies().rfind(|(_, its)| is_old(its)) {
        Some((reply, old)) => trace.with(reply, format!("acknowledges index {} in term {}", it.index(), old.term)),
        None => trace,
    })
}

/// `None` unless a server that lacks an entry has acknowledged it in this term.
pub fn false_receipt(history: History<'_>, node: usize, term: i64, entry: &Entry) -> Option<Trace> {
    let mut replies = select!(history.of(node), Fact::Reply(it) if it.term == term && it.acknowledges(entry) => it);
    let (event, reply) = replies.next().filter(|_| history.has_logs())?;
    let text = format!("acknowledges {}", named(entry));
    Some(if history.up_to(event).holds(node, entry) {
        loss(history, node, entry).unwrap_or_default().with(event, text + ", which it later loses")
    } else {
        of_acceptance(history, event, reply, entry.index, text + " without having it")
    })
}

/// Traces a reply that accepts a request, although the two logs then differ at an index that it covers.
pub fn of_acceptance(history: History<'_>, event: &Event, reply: &Reply, index: i64, text: String) -> Trace {
    let node = event.when.node;
    let then = history.up_to(event);
    if index <= reply.previous {
        // If the entries before the request's own agree, the logs have parted earlier.
        let differs = matches!(then.slot(reply.peer, reply.previous), Slot::Filled(_, it) if !then.holds(node, it));
        return if differs { Trace::to_message(event, text) } else { Trace::near(event, text) };
    }
    match then.since(event).all().find(|it| matches!(it.fact, Fact::Log { .. })) {
        // Either the write or the reply is wrong.
        Some(write) => Trace::shows_at(write, "writes its log").with(event, text),
        None => Trace::to_message(event, text),
    }
}
