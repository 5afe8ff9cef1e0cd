//! Traces two commands at one index. It follows the paper's proof of safety (§5.4.3) for these two entries, and stops at
//! the first link that the run has broken: from the apply to the commit, to the majority, to the next leader.

use std::cmp::Ordering;

use consensus_lab_api::view::count_of;

use super::receipts::{miscount, of_acceptance};
use super::senders::{false_candidacy, false_entry, false_leader, handler_of};
use super::{Trace, votes};
use crate::facts::{Cursor, Entry, Event, Fact, History, Reply, Slot, label, select};

pub fn named(entry: &Entry) -> String {
    format!("{} at index {}", label(&entry.command), entry.index)
}

struct Applied<'a> {
    apply: &'a Event,
    index: i64,
    command: &'a str,
}

impl<'a> Applied<'a> {
    /// Its entry in the log of its server, with the step that has put it there.
    fn entry(&self, history: History<'a>) -> Option<(&'a Event, &'a Entry)> {
        let then = history.up_to(self.apply);
        let mut entries = select!(then.of(self.apply.when.node), Fact::Entry(it) => it);
        entries.rfind(|(_, it)| it.index == self.index && it.command == self.command).filter(|_| then.has_logs())
    }
}

pub fn two_commands(history: History<'_>) -> Option<Trace> {
    let applies = |history| select!(History::all(history), Fact::Apply { index, command } => (*index, command));
    let both = applies(history.since(history.events.last()?)).find_map(|second @ (_, (index, command))| {
        Some([applies(history).find(|(_, it)| it.0 == index && it.1 != command)?, second])
    })?;
    let [first, second] = both.map(|(apply, (index, command))| Applied { apply, index, command });
    // A commit is the cause only if each entry is from another leader.
    let traced = of_origin(history, &first)
        .or_else(|| of_origin(history, &second))
        .or_else(|| of_one_leader(history, &first, &second))
        .or_else(|| of_apply(history, &first))
        .or_else(|| of_apply(history, &second));
    let mut trace = traced.unwrap_or_default();
    for (apply, (index, command)) in both.into_iter().rev() {
        trace = trace.with(apply, format!("applies {} at index {index}", label(command)));
    }
    Some(trace)
}

/// `None` if the command is that of an entry which a leader has made.
fn of_origin(history: History<'_>, applied: &Applied<'_>) -> Option<Trace> {
    let Applied { apply, index, command } = *applied;
    let node = apply.when.node;
    let then = history.up_to(apply);
    if !then.has_logs() {
        return None;
    }
    let copies = |history| select!(History::all(history), Fact::Entry(it) if it.command == command => it);
    let Some((_, entry)) = applied.entry(history) else {
        // An entry that is compacted in the step that appends it is never seen.
        let Slot::Filled(_, own) = then.slot(node, index) else { return None };
        return Some(Trace::to(apply, format!("sends {}, while its log has {}", label(command), named(own))));
    };
    let (origin, _) = copies(then).find(|(_, it)| *it == entry)?;
    let term = if entry.term < 0 { history.up_to(origin).term(origin.when.node) } else { entry.term };
    // Only a service's commands, which have a checksum, can be submitted twice.
    let is_moved = command.parse::<u64>().is_ok() && copies(then).next().is_some_and(|(_, it)| it.index != index);
    if is_moved || history.election(term).is_none_or(|it| it.when.node != origin.when.node) {
        let text = format!("puts {} with term {term}, where no leader of that term has appended it", named(entry));
        let cause = false_entry(history, origin, entry);
        let request = handler_of(history, origin).map(|(_, it)| it);
        // Either side may have misplaced the entry if the lab cannot read where the request has put it.
        if cause.is_none() && is_moved && request.is_some_and(|it| it.is_inferred) {
            return Some(Trace::near(origin, text));
        }
        let is_request_checked = request.is_none_or(|it| it.previous >= 0 && !it.is_inferred);
        return Some(Trace::to(origin, text).established_if(is_request_checked).unless(cause));
    }
    None
}

/// One leader has made both entries, so it has lost the earlier one.
fn of_one_leader(history: History<'_>, first: &Applied<'_>, second: &Applied<'_>) -> Option<Trace> {
    let (_, one) = first.entry(history)?;
    let (_, other) = second.entry(history).filter(|(_, other)| other.term == one.term)?;
    let leader = history.election(one.term)?.when.node;
    let (_, earlier) = select!(history.of(leader), Fact::Entry(it) if it == one || it == other => it).next()?;
    Some(loss(history, leader, earlier).unwrap_or_default())
}

/// `None` if the command was applied rightly, as far as the facts go.
fn of_apply(history: History<'_>, applied: &Applied<'_>) -> Option<Trace> {
    let Applied { apply, index, .. } = *applied;
    let (write, entry) = applied.entry(history)?;
    let node = apply.when.node;
    let then = history.up_to(apply);
    let commits = select!(then.latest(node), Fact::Commit { index: it, .. } if *it >= index => ());
    let Some((commit, ())) = commits.last() else {
        select!(history.all(), Fact::Commit { .. } => ()).next()?;
        // A commit index that ever falls may count from the snapshot, and then says nothing about this index.
        let mut moves = select!(history.all(), Fact::Move(it) if it.cursor == Cursor::CommitIndex => it);
        let is_absolute = moves.all(|(_, it)| it.from <= it.to);
        return is_absolute.then(|| Trace::to(apply, format!("sends index {index}, which it has not committed")));
    };
    if commit.when.frame < write.when.frame {
        // The other command's trace says why a committed entry was replaced.
        let is_empty = matches!(history.up_to(commit).slot(node, index), Slot::Empty);
        return is_empty.then(|| Trace::to(commit, format!("commits index {index}, which its log does not have yet")));
    }
    of_commit(history, commit, entry)
}

fn of_commit(history: History<'_>, commit: &Event, entry: &Entry) -> Option<Trace> {
    let node = commit.when.node;
    let then = history.up_to(commit);
    let leader = history.election(then.term(node))?.when.node;
    if leader == node && matches!(commit.fact, Fact::Commit { is_in_handler: false, .. }) {
        return of_count(history, commit, entry);
    }
    let has_committed = |event: &&Event| {
        matches!(event.fact, Fact::Commit { index, .. } if index >= entry.index)
            && matches!(history.up_to(event).slot(event.when.node, entry.index), Slot::Filled(_, it) if it == entry)
    };
    if let Some(earlier) = history.before(commit).all().find(has_committed) {
        return of_commit(history, earlier, entry);
    }
    if leader == node {
        return of_count(history, commit, entry);
    }
    // The leader may have compacted the entry in the step that committed it.
    let is_applied = |it: &Event| matches!(&it.fact, Fact::Apply { index, command } if *index == entry.index && *command == entry.command);
    if history.before(commit).of(leader).any(is_applied) {
        return None;
    }
    let text = format!("commits {}, which no leader has committed", named(entry));
    if let Some(cause) = false_leader(history, commit) {
        return Some(cause.with(commit, text));
    }
    let Some((event, reply)) = handler_of(history, commit) else { return Some(Trace::shows_at(commit, text)) };
    let request = format!(
        "{}’s request with {} after index {}",
        history.name(reply.peer),
        count_of(reply.count as u64, "entry"),
        reply.previous
    );
    if reply.acknowledges(entry) && !then.holds(leader, entry) {
        let mut accepts =
            select!(history.of(node), Fact::Reply(it) if it.term == reply.term && it.acknowledges(entry) => it);
        let (first, it) = accepts.next()?;
        let kept = format!(
            "accepts a request with {} after index {}, and keeps {}, which its leader does not have",
            count_of(it.count as u64, "entry"),
            it.previous,
            named(entry)
        );
        return Some(of_acceptance(history, first, it, entry.index, kept).with(commit, text));
    }
    let verb = if reply.consents { "accepts" } else { "answers" };
    // Within the entries of a request, a follower has to trust its leader's commit index.
    let trace = Trace::to(commit, text).established_if(reply.previous >= 0 && !reply.acknowledges(entry));
    Some(if reply.previous >= 0 { trace.with(event, format!("{verb} {request}")) } else { trace })
}

/// Checks the commit of a leader, and then that the entry has reached the later leaders.
fn of_count(history: History<'_>, commit: &Event, entry: &Entry) -> Option<Trace> {
    let Fact::Commit { index, .. } = commit.fact else { return None };
    let leader = commit.when.node;
    let then = history.up_to(commit);
    let term = then.term(leader);
    let lacking: Vec<usize> = (0..history.servers).filter(|node| !then.holds(*node, entry)).collect();
    let holders = history.servers - lacking.len();
    let text = format!("commits {}, which {holders} of {} servers have", named(entry), history.servers);
    if !history.is_majority(holders) {
        let lost = first_loss(then, entry);
        let cause = lost.or_else(|| miscount(then, leader, &lacking, entry));
        // Unless the adapter sees matchIndex, the line may have counted wrong numbers correctly.
        let sees_matches =
            history.all().any(|it| matches!(&it.fact, Fact::Move(it) if it.cursor == Cursor::MatchIndex));
        return Some(Trace::to(commit, text).established_if(sees_matches).unless(cause));
    }
    let elections = select!(history.all(), Fact::Leads { term: it, .. } if *it > term => *it);
    let lacks = |(election, _): &(&Event, i64)| !history.up_to(election).holds(election.when.node, entry);
    let Some((election, later)) = elections.filter(lacks).min_by_key(|(_, term)| *term) else {
        return Some(first_loss(history, entry)?.with(commit, text));
    };
    let elected = format!("becomes leader of term {later} without that entry");
    if let Some(trace) = of_election(history, election, later, entry) {
        return Some(trace.with(commit, text).with(election, elected));
    }
    match then.slot(leader, index) {
        Slot::Filled(_, last) if (0..term).contains(&last.term) => {
            let text = format!(
                "commits {} by counting replicas of an entry of term {} in term {term}",
                named(entry),
                last.term
            );
            Some(Trace::to(commit, text).with(election, elected))
        }
        // The entry of its own term is what protects the earlier ones.
        Slot::Filled(_, last) if last != entry => of_count(history, commit, last),
        _ => None,
    }
}

/// Finds why a server without a committed entry has won.
fn of_election(history: History<'_>, election: &Event, term: i64, entry: &Entry) -> Option<Trace> {
    let winner = election.when.node;
    let by_voter = |voter| {
        let vote = votes::vote(history, voter, election, term)?;
        let then = history.up_to(vote);
        if !then.holds(voter, entry) {
            return loss(then, voter, entry).or_else(|| votes::broken_promise(history, vote, term, entry));
        }
        let end = |node| then.last_entry(node).map(|last| (last.term, last.index));
        let is_behind = match (end(winner), end(voter)) {
            (Some(its), Some(own)) => its < own,
            (its, _) => its.is_none_or(|its| its < (entry.term, entry.index)),
        };
        let text = format!("votes for {}, whose log is less up to date than its own", history.name(winner));
        let cause = || false_candidacy(history, winner, term, Ordering::Greater);
        // The facts have the last term that a candidate has claimed, but not its last index.
        let last_term = |node| end(node).map(|(term, _)| term);
        let is_by_term = last_term(winner) != last_term(voter);
        (is_behind && voter != winner).then(|| Trace::to(vote, text).established_if(is_by_term).unless(cause()))
    };
    votes::without_majority(history, election, term).or_else(|| (0..history.servers).find_map(by_voter))
}

/// Later losses may only follow from it.
fn first_loss(history: History<'_>, entry: &Entry) -> Option<Trace> {
    (0..history.servers).filter_map(|node| loss(history, node, entry)).min_by_key(|trace| trace.steps[0].when.frame)
}

/// The step in which a server has last lost an entry, unless it was right to drop it.
pub fn loss(history: History<'_>, node: usize, entry: &Entry) -> Option<Trace> {
    let (write, ()) = select!(history.of(node), Fact::Entry(it) if it == entry => ()).next_back()?;
    let mut changes =
        history.since(write).of(node).filter(|it| matches!(it.fact, Fact::Log { .. } | Fact::Start { .. }));
    let removal = changes.find(|it| !history.up_to(it).holds(node, entry))?;
    let then = history.up_to(removal);
    if history.is_recovered(removal) {
        let meanwhile = || history.since(write).before(removal).of(node);
        let restart = format!("restarts without {}", named(entry));
        if meanwhile().any(|it| matches!(it.fact, Fact::Save { has_log: true, .. })) {
            return Some(Trace::near(removal, restart + ", although it has saved its state since it got that entry"));
        }
        // A crash may come just before the save. That is safe unless the server has gone on.
        meanwhile().find(|it| matches!(it.fact, Fact::Reply(Reply { consents: true, .. }) | Fact::Commit { .. }))?;
        return Some(
            Trace::to(write, format!("appends {}, and does not save it", named(entry))).with(removal, restart),
        );
    }
    let election = history.election(then.term(node))?;
    let leader = election.when.node;
    let is_leaders = entry.term == then.term(node)
        || matches!(history.up_to(election).slot(leader, entry.index), Slot::Filled(_, it) if it == entry);
    let whose = if leader == node {
        "as the leader".to_owned()
    } else {
        format!("although its leader {} has it too", history.name(leader))
    };
    let text = format!("removes {}, {whose}", named(entry));
    is_leaders.then(|| Trace::to(removal, text).unless(false_leader(history, removal)))
}
