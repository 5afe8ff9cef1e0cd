//! Traces a write or a vote to the server whose request has asked for it, if that request was wrong.

use std::cmp::Ordering;

use super::{Trace, disks, votes};
use crate::facts::{Entry, Event, Fact, History, Reply, label, select};
use crate::sources::Sources;

/// A function only wraps its call if that is within this many lines of its start.
const WRAPPER_LINES_MAX: usize = 4;

/// The reply of the handler that has made a change.
pub fn handler_of<'a>(history: History<'a>, change: &Event) -> Option<(&'a Event, &'a Reply)> {
    select!(history.since(change).of(change.when.node), Fact::Reply(it) if !it.is_vote => it).next()
}

/// `None` unless a change was asked for by a server that has not won the term of its request.
pub fn false_leader(history: History<'_>, change: &Event) -> Option<Trace> {
    let (event, reply) = handler_of(history, change)?;
    let Reply { peer: sender, term, .. } = *reply;
    let follower = event.when.node;
    let mut elections = select!(history.of(sender), Fact::Leads { term: it, .. } if *it == term => ());
    if let Some((election, ())) = elections.next() {
        return votes::without_majority(history, election, term);
    }
    // The adapter may miss a leader that steps down at once, so another server has to be known as the leader.
    let leader = history.name(history.election(term)?.when.node);
    let mut orders =
        select!(history.of(sender), Fact::Order { peer, term: it } if *peer == follower && *it == term => ());
    let (order, ()) = orders.next()?;
    let text = format!("calls {} as the leader of term {term}, which {leader} has won", history.name(follower));
    Some(Trace::to_message(order, text))
}

/// `None` unless an entry that no leader has made was already in a request.
pub fn false_entry(history: History<'_>, write: &Event, entry: &Entry) -> Option<Trace> {
    let (send, ()) = select!(history.up_to(write).all(), Fact::Sent(it) if it == entry => ()).next()?;
    let text =
        format!("sends {} for index {}, which its own log does not have there", label(&entry.command), entry.index);
    Some(Trace::to_message(send, text))
}

/// `None` unless the wrong data for a snapshot's index was already in a request.
pub fn false_snapshot(history: History<'_>, of_index: i64) -> Option<Trace> {
    let (send, ()) = select!(history.all(), Fact::SentOtherData { index } if *index == of_index => ()).next_back()?;
    let text = format!("sends a request with other data as the snapshot of index {of_index}");
    Some(match disks::torn_save(history.up_to(send), send.when.node) {
        Some(cause) => cause.with_code(send, &send.at, text),
        None => Trace::to_message(send, text),
    })
}

/// `None` unless a candidate has given another last term than its log has, in the direction `error`.
pub fn false_candidacy(history: History<'_>, node: usize, of_term: i64, error: Ordering) -> Option<Trace> {
    let (request, claimed) =
        select!(history.of(node), Fact::Candidacy { term, last_term } if *term == of_term => *last_term).next_back()?;
    let then = history.up_to(request);
    let last_index = then.last_index(node).filter(|_| then.has_logs())?;
    let own = if last_index == 0 { 0 } else { then.last_entry(node).or_else(|| only_entry_at(then, last_index))?.term };
    let text = format!("asks for votes with {claimed} as its last term, although index {last_index} has term {own}");
    (own >= 0 && claimed.cmp(&own) == error).then(|| Trace::to_message(request, text))
}

/// What a snapshot has at an index. That is known only if all servers have written the same entry there.
fn only_entry_at(history: History<'_>, index: i64) -> Option<&Entry> {
    let mut entries = select!(history.all(), Fact::Entry(it) if it.index == index => it);
    let (_, first) = entries.next()?;
    entries.all(|(_, other)| other == first).then_some(first)
}

/// Moves the place of a request out of a function that only makes the call, as those of the course's skeleton do.
pub fn skip_wrapper(event: &mut Event, sources: &Sources) {
    if matches!(event.fact, Fact::Order { .. } | Fact::Candidacy { .. } | Fact::Sent(_) | Fact::SentOtherData { .. })
        && let [call, _, ..] = &event.at.0[..]
        && sources.lines_into_function(call).is_some_and(|lines| lines <= WRAPPER_LINES_MAX)
    {
        event.at.0.remove(0);
    }
}
