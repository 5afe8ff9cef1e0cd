//! Hosts that too many cannot reach: what members hear of each other comes in, another order of the hosts goes out.
//!
//! Links can be cut so that some reach the host and others do not, while all still reach each other through somebody.
//! Nobody's own view tells that. So a member listens for lists in which its host is missing. If there are too many
//! of them for longer than a dead host goes unnoticed, it counts the host as replaced once. Whoever was replaced less
//! often is the better host. Everybody passes the highest counts on, so all come to the same order, whoever began.

use std::sync::Arc;

use crate::node::{Context, Effects, NodeId};

use super::replaced::{Counts, MISSES_TICKS, REPLACED_MAX};
use crate::WaterCraft;
use crate::message::{List, Message};
use crate::note::Note;
use crate::params::HostPolicy;
use crate::peers::members::{Acquaintance, broadcast, exists, set_host};
use crate::state::{Role, State};

/// A member hears a list. One without its host, from a node that has another, says that the node does not reach it.
pub fn hear_accusation(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    list: &List,
    out: &mut Effects<WaterCraft>,
) {
    let host = state.host;
    let is_missing = list.host.is_some_and(|theirs| theirs != host) && !list.peers.contains(&host);
    if is_missing && state.role(ctx.me) == Role::Member && ctx.rules.replaces_host(1, 1) {
        state.replaced.missed_by.insert(from, MISSES_TICKS);
        out.note(Note::HearsAccusation { from, host });
    }
}

/// A member's tick: replaces its host if too many have missed it for too long.
pub fn replace_missed(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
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
    // Were the host dead, this node would have noticed by now.
    let host = state.host;
    let count = state.replaced.count(host);
    if u32::from(state.replaced.ticks) <= ctx.params.patience_tenths.div_ceil(10) || count >= REPLACED_MAX {
        return;
    }
    Arc::make_mut(&mut state.replaced.counts).insert(host, count + 1);
    out.note(Note::ReplacesHost { host, missed_by });
    spread(ctx, state, None, out);
}

/// Somebody tells which hosts were replaced. The higher counts are true.
pub fn hear_counts(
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

/// Passes the counts on, and finds the host anew.
fn spread(ctx: &Context<WaterCraft>, state: &mut State, but: Option<NodeId>, out: &mut Effects<WaterCraft>) {
    broadcast(state, &Message::Replaced(Arc::clone(&state.replaced.counts)), but, out);
    let best = state.best_host(ctx);
    // With the policy `keep-first` a host stays as long as nobody replaces it.
    let is_kept =
        state.policy == HostPolicy::KeepFirst && state.replaced.count(best) == state.replaced.count(state.host);
    if !is_kept {
        set_host(ctx, state, best, Acquaintance::Fresh, out);
    }
}
