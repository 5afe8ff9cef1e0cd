//! Commitment: a new entry comes in, or how far followers have the log; what a majority has is committed and applied
//! (§5.3, §5.4).

use std::sync::Arc;

use crate::Raft;
use crate::clients::answers::{applied, reply, stop_waiting};
use crate::clients::reads;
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

/// A leader appends an entry, sends it, and answers when it is applied.
pub fn propose(ctx: &Ctx, state: &mut State, origin: Option<Origin>, entry: Entry, out: &mut Out) {
    let term = entry.term;
    state.append(ctx, entry, out);
    let index = state.log.last_index();
    out.note(Note::Appends { index, term });
    match origin {
        Some(origin) if ctx.rules.commits() => {
            if let Some(lost) = state.pending.insert(index, Pending { term, origin }) {
                let why = "it may be done or not: another entry stands at its place here";
                reply(lost.origin, Answer::unknown(why), out);
            }
        }
        Some(origin) => reply(origin, Answer::Done("stored".to_owned()), out),
        None => {}
    }
    push(ctx, state, out);
    advance_commit_index(ctx, state, out);
}

/// A leader counts how far a majority is (§5.3, §5.4.2).
pub fn advance_commit_index(ctx: &Ctx, state: &mut State, out: &mut Out) {
    let last = state.log.last_index();
    let Some(commit_index) = counted(ctx, state, last) else { return };
    // Who has an entry heard of it when it was safe here. A leader that nobody else vouches for waits for its own disk.
    let is_vouched_for = state.progress.values().any(|progress| progress.match_index >= commit_index);
    if ctx.is_disk_slow && !is_vouched_for {
        out.set_timer(Timer::Saved(last), Delay::exactly(0));
    } else {
        commit(ctx, state, commit_index, out);
    }
}

/// A leader's own disk has its log up to an index: so far it counts itself.
pub fn count_saved(ctx: &Ctx, state: &mut State, index: Index, out: &mut Out) {
    let saved = index.min(state.log.last_index());
    if let (Role::Leader, Some(commit_index)) = (state.role, counted(ctx, state, saved)) {
        commit(ctx, state, commit_index, out);
    }
}

/// Up to where entries are committed if the leader itself has those up to `own`; `None` if that is nothing new.
fn counted(ctx: &Ctx, state: &State, own: Index) -> Option<Index> {
    let (me, progress) = (ctx.me, &state.progress);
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

/// Applies what is committed, in order, and answers those who wait for it.
pub fn apply(ctx: &Ctx, state: &mut State, out: &mut Out) {
    // A store that a snapshot shares is copied only where something is to be applied.
    if state.store.applied_index() < state.commit_index {
        apply_committed(state, out);
    }
    reads::answer_confirmed(ctx, state, out);
    snapshot::take_if_due(ctx, state, out);
    advance_change(ctx, state, out);
}

fn apply_committed(state: &mut State, out: &mut Out) {
    let store = Arc::make_mut(&mut state.store);
    let mut was_deposed = false;
    while store.applied_index() < state.commit_index {
        let index = store.applied_index() + 1;
        let Some(entry) = state.log.get(index) else { break };
        out.apply(Applied::Entry { index, entry: entry.clone() });
        match state.pending.remove(&index) {
            None => store.apply_unasked(entry),
            Some(pending) => {
                was_deposed |= state.role != Role::Leader || pending.term != state.current_term;
                applied(pending, entry, store.apply(entry), out);
            }
        }
    }
    if was_deposed {
        stop_waiting(state, out);
    }
}

/// A change of the members takes its next step, if that can be taken.
pub fn advance_change(ctx: &Ctx, state: &mut State, out: &mut Out) {
    if let Some((origin, entry)) = changes::advance(ctx, state, out) {
        propose(ctx, state, origin, entry, out);
    }
}

#[cfg(test)]
mod tests;
