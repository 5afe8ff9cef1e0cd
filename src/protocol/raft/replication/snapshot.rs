//! Taking snapshots, compacting the log, and sending the snapshot to followers that need compacted entries (§7).

use std::sync::Arc;

use crate::Raft;
use crate::clients::answers::{refuse, reply};
use crate::message::{InstallSnapshot, Message};
use crate::node::{Answer, Context, Effects, NodeId};
use crate::note::Note;
use crate::numbers::Index;
use crate::state::{Origin, Progress, State};
use crate::storage::disk::Snapshot;
use crate::storage::log::Base;
use crate::storage::store::Part;

use super::catch_up;

type Ctx = Context<Raft>;
type Out = Effects<Raft>;

/// At least one entry is applied between two snapshots for this many keys of an extended store.
const KEYS_PER_ENTRY: u32 = 2;

/// Takes a snapshot on request. The log keeps the entries after `up_to`.
pub fn take(ctx: &Ctx, state: &mut State, origin: Origin, up_to: Option<Index>, out: &mut Out) {
    if !ctx.rules.compacts() {
        out.note(Note::TakesNoSnapshot);
        return refuse(origin, "compaction is turned off", out);
    }
    let applied = state.store.applied_index();
    let up_to = up_to.unwrap_or(applied);
    if up_to > applied {
        return refuse(origin, "that index has not been applied yet", out);
    }
    match compact(ctx, state, applied - up_to, out) {
        Some(last) => reply(origin, Answer::Done(format!("up to {last}")), out),
        None => refuse(origin, "nothing was applied since the last snapshot", out),
    }
}

/// Takes a snapshot if the number of applied entries in the log has reached the threshold.
pub fn take_if_due(ctx: &Ctx, state: &mut State, out: &mut Out) {
    let applied = state.store.applied_index().saturating_sub(state.log.base().index);
    let is_sending = || state.progress.values().any(|progress| progress.snapshot_offset.is_some());
    let is_early = ctx.buggify.takes("a snapshot is taken early", state.store.applied_index());
    // A snapshot costs as much as its store is large, so a large store takes them less often.
    let for_size = if state.store.is_extended() { state.store.key_count() as u32 / KEYS_PER_ENTRY } else { 0 };
    let compact_at = if is_early { 1 } else { ctx.params.compact.max(for_size) };
    if let Some(kept) = ctx.rules.kept_entries(applied, compact_at, is_sending) {
        compact(ctx, state, kept.max(catch_up::needed_entries(state)), out);
    }
}

/// Takes a snapshot and discards all but the last `kept` applied entries. Returns the snapshot's last index, or `None`
/// if there is nothing to discard.
fn compact(ctx: &Ctx, state: &mut State, kept: u64, out: &mut Out) -> Option<Index> {
    let index = state.store.applied_index();
    let base = index.saturating_sub(kept);
    if base <= state.log.base().index {
        return None;
    }
    let last = Base { index, term: state.log.term_at(index)?, digest: state.log.digest_at(index)? };
    let membership = state.membership_at(index).clone();
    let snapshot = Snapshot { last, membership, store: Arc::clone(&state.store) };
    state.take_snapshot(ctx, snapshot, base, out);
    out.note(Note::TakesSnapshot { last: index, first: base + 1 });
    Some(index)
}

/// Whether a follower needs entries that have been compacted.
pub fn is_needed(ctx: &Ctx, state: &State, progress: &Progress) -> bool {
    ctx.rules.needs_snapshot(state.log.base().index, progress.next_index)
}

/// Starts sending the snapshot to a follower, unless a transfer is in progress. Returns whether anything was sent.
pub fn begin(ctx: &Ctx, state: &State, (node, progress): (NodeId, &mut Progress), out: &mut Out) -> bool {
    progress.snapshot_offset.is_none() && send(ctx, state, (node, progress), out)
}

/// Sends or resends the snapshot chunk that a follower expects next. Returns whether anything was sent.
pub fn send(ctx: &Ctx, state: &State, (node, progress): (NodeId, &mut Progress), out: &mut Out) -> bool {
    if !ctx.rules.sends_snapshots() {
        out.note(Note::SendsNoSnapshot(node));
        return false;
    }
    let Some(snapshot) = catch_up::snapshot_for(state, node) else { return false };
    let offset = *progress.snapshot_offset.get_or_insert(0);
    let skipped = usize::try_from(offset).unwrap_or(usize::MAX);
    let parts: Arc<[Part]> = snapshot.store.parts().skip(skipped).take(ctx.rules.parts_max(ctx.params.chunk)).collect();
    out.note(Note::SendsSnapshot { to: node, last: snapshot.last.index, offset });
    let message = InstallSnapshot {
        term: ctx.rules.stamp(state.current_term),
        last_included_index: snapshot.last.index,
        last_included_term: snapshot.last.term,
        digest: snapshot.last.digest,
        membership: snapshot.membership.clone(),
        offset,
        done: skipped.saturating_add(parts.len()) >= snapshot.store.parts_count(),
        parts,
        round: state.round,
    };
    out.send(node, Message::InstallSnapshot(Box::new(message)));
    true
}
