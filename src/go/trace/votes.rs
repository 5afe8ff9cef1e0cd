//! Traces an election that should not have been won, through the votes of its term.

use std::ptr;

use super::Trace;
use crate::facts::{Entry, Event, Fact, History, select};

pub fn two_leaders(history: History<'_>) -> Option<Trace> {
    let (first, second, term) =
        select!(history.all().rev(), Fact::Leads { term, .. } => *term).find_map(|(second, term)| {
            let first = history.election(term).filter(|first| first.when.node != second.when.node)?;
            Some((first, second, term))
        })?;
    let by_voter = |voter| {
        let one = vote(history, voter, first, term)?;
        let other = vote(history, voter, second, term)?;
        let mut votes = [(one, first.when.node), (other, second.when.node)];
        votes.sort_by_key(|(vote, _)| history.all().position(|it| ptr::eq(it, *vote)));
        Some(second_vote(history, votes, term))
    };
    without_majority(history, second, term)
        .or_else(|| without_majority(history, first, term))
        .or_else(|| (0..history.servers).find_map(by_voter))
        .or_else(|| from_earlier_term(history, first, term))
        .or_else(|| from_earlier_term(history, second, term))
        .or_else(|| Some(Trace::near(second, format!("becomes the second leader of term {term}"))))
}

/// The step in which a server has voted for the winner of an election. The winner does so by entering the term.
pub fn vote<'a>(history: History<'a>, voter: usize, election: &Event, of_term: i64) -> Option<&'a Event> {
    let winner = election.when.node;
    let is_vote = |event: &&Event| match &event.fact {
        Fact::Vote { term, candidate } => *term == of_term && *candidate == winner as i64,
        Fact::Reply(it) => it.is_vote && it.consents && it.peer == winner && it.term == of_term,
        _ => false,
    };
    let is_entry = |event: &&Event| voter == winner && matches!(event.fact, Fact::Term { term } if term == of_term);
    let events = || history.up_to(election).of(voter);
    // A PreVote is granted from an earlier term.
    events().filter(is_vote).find(|it| history.up_to(it).term(voter) >= of_term).or_else(|| events().find(is_entry))
}

/// A vote that the winner has needed, from a server that has not entered its term, and so may give another.
fn from_earlier_term(history: History<'_>, election: &Event, term: i64) -> Option<Trace> {
    let winner = election.when.node;
    let is_bound = |voter: &usize| vote(history, *voter, election, term).is_some();
    if history.is_majority((0..history.servers).filter(is_bound).count()) {
        return None;
    }
    let replies = history.up_to(election).all();
    let mut grants = select!(replies, Fact::Reply(it) if it.is_vote && it.consents && it.peer == winner => it.term);
    let (grant, _) = grants.find(|(grant, its)| *its == term && !is_bound(&grant.when.node))?;
    let own = history.up_to(grant).term(grant.when.node);
    let text = format!("votes for {} in term {term}, and stays in term {own}", history.name(winner));
    Some(Trace::to(grant, text).with(election, "wins with that vote"))
}

pub fn without_majority(history: History<'_>, election: &Event, term: i64) -> Option<Trace> {
    // Without such a reply, the adapter may not recognise this code's votes.
    select!(history.all(), Fact::Reply(it) if it.is_vote && it.term >= 0 => ()).next()?;
    let winner = election.when.node;
    let has_voted = |voter: &usize| {
        let replies = history.up_to(election).of(*voter);
        let mut grants = select!(replies, Fact::Reply(it) if it.is_vote && it.consents && it.peer == winner => it.term);
        *voter == winner || grants.any(|(_, its)| its == term)
    };
    let votes = (0..history.servers).filter(has_voted).count();
    if history.is_majority(votes) {
        return None;
    }
    if matches!(election.fact, Fact::Leads { has_kept_role: true, .. })
        && let Some((change, ())) = select!(history.of(winner), Fact::Term { term: it } if *it == term => ()).next()
    {
        return Some(Trace::to(change, format!("moves to term {term}, and stays the leader")));
    }
    let text = format!("becomes leader of term {term} with {votes} of the {} votes of that term", history.servers);
    Some(Trace::to(election, text))
}

/// Finds what has undone the first of two votes. Each comes with its candidate.
fn second_vote(history: History<'_>, [(first, one), (second, other)]: [(&Event, usize); 2], of_term: i64) -> Trace {
    let voter = first.when.node;
    let voted = |candidate| format!("votes for {} in term {of_term}", history.name(candidate));
    let between = history.since(first).up_to(second);
    // Within a frame, only the writes of the vote are in order.
    let is_later = |it: &&Event| it.when.frame > first.when.frame || matches!(first.fact, Fact::Vote { .. });
    let mut events: Vec<&Event> = between.of(voter).skip_while(|it| !ptr::eq(*it, first)).filter(is_later).collect();
    if let Some(last) = events.iter().position(|it| ptr::eq(*it, second)) {
        events.truncate(last + 1);
    }
    let is_first_vote = |it: &&Event| matches!(it.fact, Fact::Vote { candidate, .. } if candidate == one as i64);
    let writes = events.iter().copied().filter(|it| matches!(it.fact, Fact::Vote { .. }));
    let lost = writes.rev().take_while(|it| !is_first_vote(it)).last();
    // A server that leaves the term may vote in it again, whatever has become of its vote.
    let undone = events.iter().copied().find(|it| matches!(it.fact, Fact::Term { term } if term < of_term)).or(lost);
    let Some(undone) = undone.filter(|it| it.when.frame < second.when.frame || !it.at.0.is_empty()) else {
        return Trace::shows_at(second, voted(other) + " too").with_code(first, &first.at, voted(one));
    };
    // No later write can be blamed for a first vote that the field has never had.
    let was_recorded = events.iter().any(is_first_vote);
    let trace = match undone.fact {
        _ if history.is_recovered(undone) => {
            let restart = "restarts without that vote";
            if between.before(undone).of(voter).any(|it| matches!(it.fact, Fact::Save { has_vote: true, .. })) {
                Trace::near(undone, format!("{restart}, although it has saved its state since")).with(first, voted(one))
            } else {
                Trace::to(first, voted(one) + ", and does not save that").with(undone, restart)
            }
        }
        Fact::Term { term } => Trace::to(undone, format!("goes back to term {term}")).with(first, voted(one)),
        Fact::Vote { candidate, .. } if candidate == other as i64 => {
            return Trace::to(undone, voted(other) + " too").established_if(was_recorded).with(first, voted(one));
        }
        _ => Trace::to(undone, "clears that vote").established_if(was_recorded).with(first, voted(one)),
    };
    trace.with(second, voted(other))
}

/// `None` unless a server has acknowledged an entry to an earlier leader after its vote in a term.
pub fn broken_promise(history: History<'_>, vote: &Event, of_term: i64, entry: &Entry) -> Option<Trace> {
    let voter = vote.when.node;
    let later = history.since(vote);
    let mut replies = select!(later.of(voter), Fact::Reply(it) if it.acknowledges(entry) => it.term);
    let (reply, old) = replies.find(|(reply, old)| (0..of_term).contains(old) && reply.when.frame > vote.when.frame)?;
    let voted = format!("votes in term {of_term}");
    let accepts = format!("accepts a request of term {old}");
    let lowered = select!(later.up_to(reply).of(voter), Fact::Term { term } if *term < of_term => term).next();
    let trace = match lowered {
        None => Trace::to_message(reply, accepts),
        Some((restart, term)) if history.is_recovered(restart) => {
            Trace::near(restart, format!("restarts in term {term}")).with(reply, accepts)
        }
        Some((change, term)) => Trace::to(change, format!("goes back to term {term}")).with(reply, accepts),
    };
    Some(trace.with(vote, voted))
}
