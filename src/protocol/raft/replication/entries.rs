//! The receiver's side of AppendEntries: the consistency check, truncation, appending and the commit index (§5.3).

use crate::Raft;
use crate::elections::roles::{accept_leader, reset_election_timer};
use crate::message::{AppendEntries, AppendEntriesResponse, Message};
use crate::node::{Context, Effects, NodeId};
use crate::note::Note;
use crate::numbers::{Index, Term};
use crate::rules::Truncation;
use crate::state::{Role, State};
use crate::storage::entry::Entry;
use crate::storage::log::LOG_ENTRIES_MAX;

use super::commit::apply;

type Ctx = Context<Raft>;
type Out = Effects<Raft>;

/// Handles AppendEntries, including heartbeats (§5.3).
pub fn handle_append_entries(ctx: &Ctx, state: &mut State, from: NodeId, message: &AppendEntries, out: &mut Out) {
    let refusal = |state: &State| {
        Message::AppendEntriesResponse(AppendEntriesResponse {
            term: state.current_term,
            success: false,
            prev_log_index: message.prev_log_index,
            match_index: state.log.last_index(),
            conflict: conflict(state, message.prev_log_index),
            round: message.round,
        })
    };
    let was_follower = state.role == Role::Follower;
    let refuses_commit = ctx.rules.refuses_commit(state.commit_index, message.leader_commit);
    let refuse_commit = |state: &State, out: &mut Out| {
        out.note(Note::RefusesCommit { leader: from, own: state.commit_index, theirs: message.leader_commit });
        acknowledge(ctx, from, refusal(state), out);
    };
    if was_follower && refuses_commit {
        return refuse_commit(state, out);
    }
    if !accept_leader(ctx, state, from, message.term, out) {
        out.note(Note::IgnoresLeader { leader: from, term: message.term, own: state.current_term });
        if ctx.rules.answers_old_leader(state.current_term, message.term) {
            acknowledge(ctx, from, refusal(state), out);
        }
        return;
    }
    if refuses_commit {
        // The node has just become a follower, and followers reject a leader with a lower commit index.
        return refuse_commit(state, out);
    }
    let Some((prev_log_index, prev_log_term, entries)) = skip_compacted(ctx, state, message) else {
        out.note(Note::BadEntries(from));
        return;
    };
    if !ctx.rules.passes_consistency_check(state.log.term_at(prev_log_index), prev_log_term) {
        out.note(Note::DoesNotFit { leader: from, prev: prev_log_index, last: state.log.last_index() });
        return acknowledge(ctx, from, refusal(state), out);
    }
    let could_campaign = state.may_campaign(ctx.me);
    let match_index = prev_log_index + entries.len() as u64;
    let is_held =
        |(entry, index): &(&Entry, Index)| state.log.get(*index).is_some_and(|own| ctx.rules.is_same(own, entry));
    let held = entries.iter().zip(prev_log_index + 1..).take_while(is_held).count();
    let fresh = entries.len() - held;
    let removal = append_entries(ctx, state, prev_log_index + held as u64, &entries[held..], out);
    if !could_campaign {
        // The new entries may have made this node a voter.
        reset_election_timer(ctx, state, out);
    }
    if let Some(note) = removal {
        out.note(note);
    }
    update_follower_commit(ctx, state, message.leader_commit, match_index, out);
    out.note(match fresh {
        0 if !entries.is_empty() => Note::HasEntries(from),
        _ => Note::HearsLeader { leader: from, entries: fresh, last: match_index },
    });
    let term = state.current_term;
    let response = AppendEntriesResponse {
        term,
        success: true,
        prev_log_index: message.prev_log_index,
        match_index,
        conflict: None,
        round: message.round,
    };
    acknowledge(ctx, from, Message::AppendEntriesResponse(response), out);
}

/// Sends the response to AppendEntries or InstallSnapshot, if the rules call for responses.
pub fn acknowledge(ctx: &Ctx, to: NodeId, response: Message, out: &mut Out) {
    if ctx.rules.acknowledges() {
        out.send(to, response);
    }
}

/// Strips the entries that the snapshot covers, and returns the previous index, its term and the remaining entries.
/// Returns `None` if an entry is invalid or an index is out of range.
fn skip_compacted<'a>(ctx: &Ctx, state: &State, message: &'a AppendEntries) -> Option<(Index, Term, &'a [Entry])> {
    if !message.entries.iter().all(|entry| entry.is_sound(ctx.roster.len())) {
        return None;
    }
    let count = message.entries.len() as u64;
    let last = message.prev_log_index.checked_add(count)?;
    if last.saturating_sub(state.log.first_index()) >= LOG_ENTRIES_MAX && count > 0 {
        return None;
    }
    let base = state.log.base();
    if message.prev_log_index >= base.index {
        return Some((message.prev_log_index, message.prev_log_term, &message.entries));
    }
    let covered = usize::try_from(base.index.min(last) - message.prev_log_index).ok()?;
    let place = base.index.min(last);
    let term = if place == base.index { base.term } else { return Some((base.index, base.term, &[])) };
    Some((place, term, message.entries.get(covered..)?))
}

/// The term of the entry at `index`, and the first index of that term.
fn conflict(state: &State, index: Index) -> Option<(Term, Index)> {
    let term = state.log.term_at(index)?;
    let (mut low, mut high) = (state.log.first_index(), index);
    while low < high {
        let middle = low + (high - low) / 2;
        if state.log.term_at(middle).is_some_and(|other| other < term) { low = middle + 1 } else { high = middle }
    }
    Some((term, low))
}

/// Appends the entries that the log lacks after `prev`, truncating it first if necessary. Returns a note if entries
/// were removed.
fn append_entries(ctx: &Ctx, state: &mut State, prev: Index, fresh: &[Entry], out: &mut Out) -> Option<Note> {
    let before = state.log.last_index();
    let truncation = ctx.rules.truncation(!fresh.is_empty());
    if truncation.is_some() {
        if let Some((old, new)) = state.log.get(prev + 1).zip(fresh.first()).filter(|(old, new)| old != new) {
            out.note(Note::Overwrites { index: prev + 1, old: old.command.clone(), new: new.command.clone() });
        }
        state.truncate(ctx, prev, out);
    }
    let behind = state.log.last_index();
    for entry in fresh {
        state.append(ctx, entry.clone(), out);
    }
    let is_conflict = truncation == Some(Truncation::Conflict);
    (behind < before).then(|| Note::Removes { count: before - behind, behind, is_conflict })
}

/// Advances a follower's commit index from the leader's.
fn update_follower_commit(ctx: &Ctx, state: &mut State, leader_commit: Index, match_index: Index, out: &mut Out) {
    let Some(commit_index) = ctx.rules.follower_commit_index(state.commit_index, leader_commit, match_index) else {
        return;
    };
    state.commit_index = commit_index;
    out.note(Note::LearnsCommit(commit_index));
    apply(ctx, state, out);
}

#[cfg(test)]
mod tests;
