//! Replaces a host that too many nodes cannot reach.
//!
//! In a partial partition, some nodes reach the host and others do not, although all are connected indirectly. No node
//! can detect this from its own connections, so each member treats a peer list that omits its host as an accusation. If
//! there are too many accusations for longer than the ping timeout, it increments the host's replacement count. Nodes
//! with lower counts rank higher. The counts are gossiped and merged by maximum, so all nodes converge on the same
//! ranking.

use std::sync::Arc;

use crate::node::{Context, Effects, NodeId};

use super::replaced::{ACCUSATION_TICKS, Counts, REPLACED_MAX};
use crate::WaterCraft;
use crate::message::{List, Message};
use crate::note::Note;
use crate::params::HostPolicy;
use crate::peers::members::{Acquaintance, broadcast, exists, set_host};
use crate::state::{Role, State};

/// Records an accusation if a peer's list names a different host and omits this member's host.
pub fn record_accusation(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    list: &List,
    out: &mut Effects<WaterCraft>,
) {
    let host = state.host;
    let is_missing = list.host.is_some_and(|theirs| theirs != host) && !list.peers.contains(&host);
    if is_missing && state.role(ctx.me) == Role::Member && ctx.rules.replaces_host(1, 1) {
        state.replaced.missed_by.insert(from, ACCUSATION_TICKS);
        out.note(Note::HearsAccusation { from, host });
    }
}

/// Runs on a member's tick: expires old accusations, and replaces the host if too many have lasted for too long.
pub fn replace_unreachable_host(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    let replaced = &mut state.replaced;
    if replaced.missed_by.is_empty() {
        return;
    }
    replaced.missed_by.retain(|_, ticks| {
        *ticks -= 1;
        *ticks > 0
    });
    let missed_by: Vec<NodeId> = replaced.missed_by.keys().copied().collect();
    let unknown = missed_by.iter().filter(|node| !state.knows(**node)).count();
    if !ctx.rules.replaces_host(missed_by.len(), state.listed().len() + unknown) {
        state.replaced.ticks = 0;
        return;
    }
    state.replaced.ticks += 1;
    // Wait out the ping timeout, which handles a host that is simply dead.
    let host = state.host;
    let count = state.replaced.count(host);
    if u32::from(state.replaced.ticks) <= ctx.params.ping_timeout_tenths.div_ceil(10) || count >= REPLACED_MAX {
        return;
    }
    Arc::make_mut(&mut state.replaced.counts).insert(host, count + 1);
    out.note(Note::ReplacesHost { host, missed_by });
    spread(ctx, state, None, out);
}

/// Merges a peer's replacement counts by maximum, and gossips them if any have changed.
pub fn handle_replaced(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    theirs: &Counts,
    out: &mut Effects<WaterCraft>,
) {
    let counted = theirs.iter().map(|(node, count)| (*node, (*count).min(REPLACED_MAX)));
    let is_news = |(node, count): &(NodeId, u8)| exists(ctx, *node) && *count > state.replaced.count(*node);
    let news: Vec<(NodeId, u8)> = counted.filter(is_news).collect();
    if news.is_empty() {
        return out.note(Note::KnowsReplaced(from));
    }
    let counts = Arc::make_mut(&mut state.replaced.counts);
    news.into_iter().for_each(|(node, count)| _ = counts.insert(node, count));
    out.note(Note::HearsOfReplaced(from));
    spread(ctx, state, Some(from), out);
}

/// Broadcasts the counts and recomputes the host.
fn spread(ctx: &Context<WaterCraft>, state: &mut State, but: Option<NodeId>, out: &mut Effects<WaterCraft>) {
    broadcast(state, &Message::Replaced(Arc::clone(&state.replaced.counts)), but, out);
    let best = state.best_host(ctx);
    // Under the `keep-first` policy, the host changes only if it was replaced more often than the best candidate.
    let is_kept =
        state.policy == HostPolicy::KeepFirst && state.replaced.count(best) == state.replaced.count(state.host);
    if !is_kept {
        set_host(ctx, state, best, Acquaintance::Fresh, out);
    }
}
