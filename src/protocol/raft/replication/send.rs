//! The sender's side of AppendEntries: heartbeats, batching and pipelining (§5.3). A follower whose next entry is
//! compacted gets a snapshot instead.

use std::sync::Arc;

use crate::Raft;
use crate::message::{AppendEntries, Message, Timer};
use crate::node::{Context, Delay, Effects, NodeId};
use crate::note::Note;
use crate::numbers::Index;
use crate::state::{Progress, Role, State};
use crate::storage::entry::Entry;
use crate::storage::log::Log;

use super::{catch_up, snapshot};

type Ctx = Context<Raft>;
type Out = Effects<Raft>;

/// Handles the leader's heartbeat timer (§5.2).
pub fn handle_heartbeat_timer(ctx: &Ctx, state: &mut State, out: &mut Out) {
    let (Role::Leader, Some(delay)) = (state.role, ctx.rules.next_heartbeat(ctx.params.heartbeat_ms)) else { return };
    out.set_timer(Timer::Replicate, delay);
    out.note(Note::Replicates(state.progress.len()));
    catch_up::tick(state, &ctx.params);
    broadcast(ctx, state, out);
}

/// Starts a new round: sends each follower what it lacks, or a heartbeat.
pub fn broadcast(ctx: &Ctx, state: &mut State, out: &mut Out) {
    state.round += 1;
    match ctx.rules.lease_ms(ctx.params.no_leader_ms) {
        Some(lease_ms) => out.set_timer(Timer::Lease(state.round), Delay::exactly(lease_ms)),
        // Without a timer to expire it, this round must not grant a lease.
        None => state.lease_over = state.lease_over.max(state.round),
    }
    let mut cache = SliceCache::default();
    for_each_follower(state, |state, node, progress| {
        if progress.is_probing || ctx.rules.in_flight_max(ctx.params.window, false) == 1 {
            // Retransmit the unacknowledged message when only one may be in flight.
            progress.in_flight.clear();
        }
        let has_sent = if snapshot::is_needed(ctx, state, progress) {
            snapshot::send(ctx, state, (node, progress), out)
        } else {
            send_entries(ctx, state, (node, progress), &mut cache, out)
        };
        if !has_sent {
            send_append_entries(ctx, state, (node, progress), (0, &mut cache), out);
        }
    });
}

/// Sends every follower its missing entries, if the rules replicate writes immediately.
pub fn push(ctx: &Ctx, state: &mut State, out: &mut Out) {
    if ctx.rules.sends_at_once() {
        let mut cache = SliceCache::default();
        for_each_follower(state, |state, node, progress| {
            send_entries(ctx, state, (node, progress), &mut cache, out);
        });
    }
}

/// Sends one follower its missing entries.
pub fn push_to(ctx: &Ctx, state: &mut State, node: NodeId, out: &mut Out) {
    let is_up_to_date = |progress: &Progress| progress.next_index > state.log.last_index();
    if ctx.rules.keeps_prefix() && state.progress.get(&node).is_some_and(is_up_to_date) {
        return;
    }
    for_follower(state, node, |state, progress| {
        send_entries(ctx, state, (node, progress), &mut SliceCache::default(), out);
    });
}

/// Calls `visit` with each follower's mutable progress and a shared borrow of the remaining state.
fn for_each_follower(state: &mut State, mut visit: impl FnMut(&State, NodeId, &mut Progress)) {
    let mut progress = std::mem::take(&mut state.progress);
    progress.iter_mut().for_each(|(node, progress)| visit(state, *node, progress));
    state.progress = progress;
}

/// Like [`for_each_follower`], for one node. Does nothing if that node is not a follower.
pub fn for_follower(state: &mut State, node: NodeId, visit: impl FnOnce(&State, &mut Progress)) {
    let mut progress = std::mem::take(&mut state.progress);
    if let Some(progress) = progress.get_mut(&node) {
        visit(state, progress);
    }
    state.progress = progress;
}

/// Caches the last slice read from the log, so that followers that need the same entries share one allocation.
#[derive(Default)]
struct SliceCache(Option<(Index, usize, Arc<[Entry]>)>);

impl SliceCache {
    /// Up to `max` entries starting at `first`. Every call must pass the same log.
    fn read(&mut self, log: &Log, first: Index, max: usize) -> Arc<[Entry]> {
        match &self.0 {
            Some((read_first, read_max, entries)) if (*read_first, *read_max) == (first, max) => Arc::clone(entries),
            _ => {
                let entries = within_bytes(log.from(first, max));
                self.0 = Some((first, max, Arc::clone(&entries)));
                entries
            }
        }
    }
}

/// The first entries, as far as they fit into one packet.
fn within_bytes(entries: Arc<[Entry]>) -> Arc<[Entry]> {
    /// It is far more than one entry has, and than the simulator's entries have together.
    const BYTES_MAX: usize = 1_000_000;
    let mut bytes = 0;
    let excess = entries.iter().position(|entry| {
        bytes += entry.command.bytes();
        bytes > BYTES_MAX
    });
    match excess {
        Some(count) => entries[..count].into(),
        None => entries,
    }
}

/// Sends a follower its missing entries, up to the in-flight limit. Returns whether anything was sent.
fn send_entries(
    ctx: &Ctx,
    state: &State,
    (node, progress): (NodeId, &mut Progress),
    cache: &mut SliceCache,
    out: &mut Out,
) -> bool {
    if snapshot::is_needed(ctx, state, progress) {
        return snapshot::begin(ctx, state, (node, progress), out);
    }
    let is_tracked = ctx.rules.keeps_prefix();
    let is_alone = ctx.buggify.takes("an entry goes alone", progress.next_index);
    let max = if is_alone { 1 } else { ctx.rules.entries_max(ctx.params.batch) };
    let in_flight_max = ctx.rules.in_flight_max(ctx.params.window, progress.is_probing);
    let mut has_sent = false;
    loop {
        let is_due = progress.next_index <= state.log.last_index() && progress.in_flight.len() < in_flight_max;
        if is_tracked && !is_due {
            break;
        }
        let Some(last) = send_append_entries(ctx, state, (node, progress), (max, cache), out) else { break };
        has_sent = true;
        if !is_tracked {
            break;
        }
        progress.in_flight.push(last);
        if progress.is_probing || in_flight_max == 1 {
            break;
        }
        progress.next_index = last + 1;
    }
    has_sent
}

/// Sends one AppendEntries with at most `max` entries, and returns the index of the last one.
fn send_append_entries(
    ctx: &Ctx,
    state: &State,
    (node, progress): (NodeId, &mut Progress),
    (max, cache): (usize, &mut SliceCache),
    out: &mut Out,
) -> Option<Index> {
    let first_index = state.log.first_index();
    let first = ctx.rules.first_sent(first_index, progress.next_index).max(first_index);
    let prev_log_index = first - 1;
    let max = ctx.rules.sent_max(max);
    let prev_log_term = state.log.term_at(prev_log_index)?;
    let entries = cache.read(&state.log, first, max);
    let last = prev_log_index + entries.len() as u64;
    progress.carried = u32::try_from(entries.len()).unwrap_or(u32::MAX);
    let message = AppendEntries {
        term: ctx.rules.stamp(state.current_term),
        prev_log_index,
        prev_log_term,
        entries,
        leader_commit: state.commit_index,
        round: state.round,
    };
    out.send(node, Message::AppendEntries(message));
    Some(last)
}
