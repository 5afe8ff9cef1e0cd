//! Proposing entries, advancing the commit index, and applying committed entries to the store (§5.3, §5.4).

use std::sync::Arc;

use crate::Raft;
use crate::clients::answers::{applied, reply, stop_waiting};
use crate::clients::reads;
use crate::clients::response::UpdateResult;
use crate::members::changes;
use crate::message::Timer;
use crate::node::{Answer, Context, Delay, Effects};
use crate::note::Note;
use crate::numbers::Index;
use crate::state::{Origin, Pending, Role, State};
use crate::storage::disk::Applied;
use crate::storage::entry::Entry;

use super::send::push;
use super::snapshot;

type Ctx = Context<Raft>;
type Out = Effects<Raft>;

/// Appends an entry to the leader's log and replicates it. The client is answered when the entry is applied.
pub fn propose(ctx: &Ctx, state: &mut State, client: Option<Origin>, entry: Entry, out: &mut Out) {
    let term = entry.term;
    state.append(ctx, entry, out);
    let index = state.log.last_index();
    out.note(Note::Appends { index, term });
    match client {
        Some(origin) if ctx.rules.commits() => {
            if let Some(lost) = state.pending.insert(index, Pending { term, origin }) {
                let why = "the entry was overwritten here, but may be committed elsewhere";
                reply(lost.origin, Answer::unknown(why), out);
            }
        }
        Some(origin) => reply(origin, UpdateResult::Stored.into(), out),
        None => {}
    }
    push(ctx, state, out);
    advance_commit_index(ctx, state, out);
}

/// Advances the leader's commit index to the highest index stored on a majority (§5.3, §5.4.2).
pub fn advance_commit_index(ctx: &Ctx, state: &mut State, out: &mut Out) {
    let last = state.log.last_index();
    let Some(commit_index) = new_commit_index(ctx, state, last) else { return };
    // Messages are sent only after the leader's write completes, so a follower's acknowledgement implies that the entry
    // is durable here. Without one, the leader must wait for its own disk.
    let is_acknowledged = state.progress.values().any(|progress| progress.match_index >= commit_index);
    if ctx.is_disk_slow && !is_acknowledged {
        out.set_timer(Timer::Saved(last), Delay::exactly(0));
    } else {
        commit(ctx, state, commit_index, out);
    }
}

/// Counts the leader toward the majority up to `index`, now that its own disk write has completed.
pub fn handle_log_persisted(ctx: &Ctx, state: &mut State, index: Index, out: &mut Out) {
    let saved = index.min(state.log.last_index());
    if let (Role::Leader, Some(commit_index)) = (state.role, new_commit_index(ctx, state, saved)) {
        commit(ctx, state, commit_index, out);
    }
}

/// The new commit index if the leader has persisted its log up to `own`; `None` if it does not advance.
fn new_commit_index(ctx: &Ctx, state: &State, own: Index) -> Option<Index> {
    let (me, progress) = (ctx.me, &state.progress);
    // The usual case after a proposal: the leader cannot commit alone, and no follower has anything new.
    if state.membership().voters.len() > 1 && progress.values().all(|it| it.match_index <= state.commit_index) {
        return None;
    }
    let reached = |node| if node == me { own } else { progress.get(&node).map_or(0, |progress| progress.match_index) };
    let last = state.log.last_index();
    let majority = state.membership().majority_index((state.commit_index.min(last), last), reached);
    let term = state.log.term_at(majority);
    let commit_index = ctx.rules.commit_index(majority, term, state.current_term, last)?;
    (commit_index > state.commit_index).then_some(commit_index)
}

fn commit(ctx: &Ctx, state: &mut State, commit_index: Index, out: &mut Out) {
    state.commit_index = commit_index;
    out.note(Note::Commits(commit_index));
    apply(ctx, state, out);
}

/// Applies the committed entries in order and answers the waiting clients.
pub fn apply(ctx: &Ctx, state: &mut State, out: &mut Out) {
    // The store may be shared with a snapshot, so avoid copying it unless there is something to apply.
    if state.store.applied_index() < state.commit_index {
        apply_committed(ctx, state, out);
    }
    reads::answer_confirmed(ctx, state, out);
    snapshot::take_if_due(ctx, state, out);
    if state.role == Role::Leader {
        advance_change(ctx, state, out);
    }
}

fn apply_committed(ctx: &Ctx, state: &mut State, out: &mut Out) {
    let store = Arc::make_mut(&mut state.store);
    let mut was_deposed = false;
    while store.applied_index() < state.commit_index {
        let index = store.applied_index() + 1;
        let Some(entry) = state.log.get(index) else { break };
        if !ctx.is_real_time {
            out.apply(Applied::Entry { index, entry: entry.clone() });
        }
        match state.pending.remove(&index) {
            None => store.apply_without_result(entry),
            Some(pending) => {
                was_deposed |= state.role != Role::Leader || pending.term != state.current_term;
                let answer = applied(&pending, entry, store.apply(entry));
                reply(pending.origin, answer, out);
            }
        }
        if ctx.is_real_time
            && let Some(key) = entry.command.key()
        {
            out.apply(Applied::Change { index, key: key.into(), value: store.value(key).cloned() });
        }
    }
    if was_deposed {
        stop_waiting(state, out);
    }
}

/// Proposes the next entry of a membership change, if it is ready.
pub fn advance_change(ctx: &Ctx, state: &mut State, out: &mut Out) {
    if let Some((client, entry)) = changes::advance(ctx, state, out) {
        propose(ctx, state, client, entry, out);
    }
}

#[cfg(test)]
mod tests;
