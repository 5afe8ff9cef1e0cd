//! The blockchain component: builds blocks from transactions, validates and stores agreed blocks, and fetches missing
//! blocks from peers one at a time.

use std::sync::Arc;

use crate::ItChain;
use crate::agreement::{membership, status_poll};
use crate::bus::Bus;
use crate::bus::topic::Topic;
use crate::collections::SortedMap;
use crate::message::{Message, Timer};
use crate::node::{Context, Delay, NodeId};
use crate::note::Note;
use crate::params::Engine;
use crate::state::{Source, State, Sync};

use super::block::{Block, Height};
use super::chain::BLOCKS_MAX;
use super::disk::Write;
use super::transaction::Transaction;

/// Maximum number of times that the block request timeout doubles.
const DOUBLINGS_MAX: u8 = 4;

/// Builds the next block and passes it to the consensus engine.
pub fn create_block(ctx: &Context<ItChain>, state: &State, transactions: &Arc<[Transaction]>, bus: &mut Bus<'_>) {
    let Some(last) = state.blockchain.chain.last() else { return };
    let cover = ctx.rules.covers();
    let all = transactions.iter().cloned().chain(membership::change(ctx, state, transactions)).collect();
    let block = Arc::new(Block::behind(last, all, ctx.me, cover));
    bus.note(Note::CreatesBlock { height: block.height, seal: block.seal });
    bus.publish(match ctx.params.engine {
        Engine::Solo => Topic::BlockConfirm(block),
        Engine::Pbft => Topic::BlockConsent(block),
    });
}

/// Commits an agreed block, or stages it if earlier blocks are missing.
pub fn confirm(ctx: &Context<ItChain>, state: &mut State, block: &Arc<Block>, bus: &mut Bus<'_>) {
    let next = state.blockchain.chain.len();
    if state.blockchain.sync.is_none() && block.height <= next {
        commit(ctx, state, block, bus);
    } else if ctx.rules.stages(block.height, next, state.blockchain.staged.len()) {
        state.blockchain.staged.insert(block.height, block.clone());
        bus.note(Note::Stages(block.height));
    } else {
        bus.note(Note::LosesBlock(block.height));
    }
}

/// Validates a block and appends it to the chain. Returns whether it was stored.
pub fn commit(ctx: &Context<ItChain>, state: &mut State, block: &Arc<Block>, bus: &mut Bus<'_>) -> bool {
    let chain = &mut state.blockchain.chain;
    if let Some(block_error) = ctx.rules.block_error_at_storing(chain, block) {
        bus.note(Note::RefusesToStore { height: block.height, block_error });
        return false;
    }
    if block.height != chain.len() || chain.len() >= BLOCKS_MAX {
        bus.note(Note::LosesBlock(block.height));
        return false;
    }
    chain.append(block.clone());
    bus.out().save(Write::Append(block.clone()));
    bus.out().apply(block.clone());
    bus.note(Note::Stores { height: block.height, seal: block.seal });
    bus.publish(Topic::BlockCommitted(block.clone()));
    true
}

/// Starts syncing the chain after the node has joined a network.
pub fn network_joined(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    if ctx.rules.syncs_on_joining() {
        begin(ctx, state, None, bus);
    }
}

/// Starts fetching missing blocks, preferably from the peer `from` that is known to be ahead.
pub fn catch_up(ctx: &Context<ItChain>, state: &mut State, from: Option<NodeId>, bus: &mut Bus<'_>) {
    if ctx.rules.catches_up() && state.blockchain.sync.is_none() {
        begin(ctx, state, from, bus);
    }
}

/// Sends this node's chain height to a peer, which may have been away and missed blocks.
pub fn send_height(ctx: &Context<ItChain>, state: &State, peer: NodeId, bus: &mut Bus<'_>) {
    let height = state.blockchain.chain.height();
    if ctx.rules.sends_height(height, 0) {
        bus.deliver(peer, Message::Height(height));
    }
}

/// Fault injection: replaces a stored block.
pub fn tamper(state: &mut State, height: Height, block: &Arc<Block>, bus: &mut Bus<'_>) {
    bus.note(Note::IsTamperedWith { height });
    state.blockchain.chain.replace(height, block.clone());
    bus.out().save(Write::Replace(height, block.clone()));
}

/// Switches to another peer if the node was fetching blocks from the disconnected `peer`.
pub fn source_lost(ctx: &Context<ItChain>, state: &mut State, peer: NodeId, bus: &mut Bus<'_>) {
    if state.blockchain.sync.as_ref().is_some_and(|sync| sync.from == peer) {
        try_another(ctx, state, bus);
    }
}

/// Handles the block request timeout by trying another peer with a longer timeout. A late reply is still accepted.
pub fn handle_timeout(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    if state.blockchain.sync.is_some() {
        state.blockchain.waits_in_vain = state.blockchain.waits_in_vain.saturating_add(1);
        try_another(ctx, state, bus);
    }
}

/// Handles a message addressed to this component.
pub fn receive(ctx: &Context<ItChain>, state: &mut State, from: NodeId, message: &Message, bus: &mut Bus<'_>) {
    match message {
        Message::RequestHeight => bus.deliver(from, Message::Height(state.blockchain.chain.height())),
        Message::RequestBlock(height) => {
            let block = state.blockchain.chain.get(*height).cloned();
            bus.deliver(from, Message::Block { height: *height, block });
        }
        Message::Height(height) => receive_height(ctx, state, from, *height, bus),
        Message::Block { height, block } => receive_block(ctx, state, from, (*height, block.as_ref()), bus),
        Message::Standing { height, is_asking, .. } if state.peers.table().contains(&from) => {
            if *is_asking {
                bus.deliver(from, status_poll::status_message(state, false));
            }
            if *height > state.blockchain.chain.height() {
                catch_up(ctx, state, Some(from), bus);
            }
        }
        _ => {}
    }
}

fn receive_height(ctx: &Context<ItChain>, state: &mut State, from: NodeId, height: Height, bus: &mut Bus<'_>) {
    let own = state.blockchain.chain.height();
    let sync = state.blockchain.sync.as_mut();
    let waits =
        |sync: &&mut Sync| sync.asked.get(&from) == Some(&Source::Silent) && (sync.from == from || height > own);
    let Some(sync) = sync.filter(waits) else {
        if height > own && state.blockchain.sync.is_none() {
            bus.note(Note::HearsHeight { from, height });
            catch_up(ctx, state, Some(from), bus);
        } else {
            bus.note(Note::NotAsked(from));
        }
        return;
    };
    sync.asked.insert(from, Source::Has(height));
    sync.from = from;
    if height <= own {
        bus.note(Note::IsUpToDate { with: from, height: own });
        finish(state, bus);
        let is_next = |(height, _): (&Height, &Arc<Block>)| *height <= own + 1;
        if state.blockchain.staged.first().is_some_and(is_next) {
            take_staged(ctx, state, bus);
        }
    } else {
        bus.note(Note::Fetches { from, first: own + 1, last: height });
        fetch(ctx, state, from, own + 1, bus);
    }
}

fn receive_block(
    ctx: &Context<ItChain>,
    state: &mut State,
    from: NodeId,
    (height, block): (Height, Option<&Arc<Block>>),
    bus: &mut Bus<'_>,
) {
    let next = state.blockchain.chain.len();
    let source = state.blockchain.sync.as_ref().and_then(|sync| sync.asked.get(&from));
    let Some(Source::Has(target)) = source.copied().filter(|_| height == next) else {
        bus.note(Note::NotAsked(from));
        return;
    };
    let is_stored = match block {
        Some(block) => commit(ctx, state, block, bus),
        None => false,
    };
    let Some(sync) = &mut state.blockchain.sync else { return };
    if is_stored {
        // This peer responds, even if late, so fetch the remaining blocks from it too.
        sync.from = from;
    } else {
        bus.note(Note::FetchFails(from));
        sync.asked.insert(from, Source::Failed);
        if sync.from == from {
            try_another(ctx, state, bus);
        }
        return;
    }
    if next >= target {
        bus.note(Note::IsUpToDate { with: from, height: next });
        finish(state, bus);
        take_staged(ctx, state, bus);
    } else {
        fetch(ctx, state, from, next + 1, bus);
    }
}

fn begin(ctx: &Context<ItChain>, state: &mut State, from: Option<NodeId>, bus: &mut Bus<'_>) {
    let asked = SortedMap::new();
    match from.filter(|node| state.gateway.links.contains_key(node)).or_else(|| source(ctx, state, None, &asked)) {
        Some(from) => ask(ctx, state, Sync { from, asked }, bus),
        None => bus.note(Note::NobodyToFetchFrom),
    }
}

fn ask(ctx: &Context<ItChain>, state: &mut State, mut sync: Sync, bus: &mut Bus<'_>) {
    bus.note(Note::AsksHeight(sync.from));
    bus.deliver(sync.from, Message::RequestHeight);
    sync.asked.insert(sync.from, Source::Silent);
    state.blockchain.sync = Some(sync);
    wait(ctx, state, bus);
}

fn fetch(ctx: &Context<ItChain>, state: &State, from: NodeId, height: Height, bus: &mut Bus<'_>) {
    bus.deliver(from, Message::RequestBlock(height));
    wait(ctx, state, bus);
}

fn wait(ctx: &Context<ItChain>, state: &State, bus: &mut Bus<'_>) {
    let in_vain = state.blockchain.waits_in_vain.min(DOUBLINGS_MAX);
    bus.set_timer(Timer::Sync, ctx.rules.grown(Delay::exactly(ctx.params.sync_ms), in_vain));
}

/// The next peer to fetch from, in name order: the first after this node that has not been asked yet. If all have been
/// asked, the first after `behind` that has not failed.
fn source(
    ctx: &Context<ItChain>,
    state: &State,
    behind: Option<NodeId>,
    asked: &SortedMap<NodeId, Source>,
) -> Option<NodeId> {
    let among = |may: &dyn Fn(&NodeId) -> bool, behind: NodeId| {
        let order = ctx.roster.in_order(
            state.gateway.links.keys().copied().filter(|node| state.is_connected(*node) && may(node)).collect(),
        );
        let rank = ctx.roster.rank(behind);
        order.iter().find(|node| ctx.roster.rank(**node) > rank).or(order.first()).copied()
    };
    let fresh = among(&|node| !asked.contains_key(node), ctx.me);
    fresh.or_else(|| among(&|node| asked.get(node) != Some(&Source::Failed), behind.unwrap_or(ctx.me)))
}

fn try_another(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    let Some(sync) = state.blockchain.sync.take() else { return };
    let next = if ctx.rules.fetches_elsewhere() { source(ctx, state, Some(sync.from), &sync.asked) } else { None };
    match next {
        Some(from) => ask(ctx, state, Sync { from, ..sync }, bus),
        None => {
            bus.note(Note::NobodyToFetchFrom);
            bus.cancel_timer(Timer::Sync);
        }
    }
}

/// Ends the sync once the node has reached the peer's height.
fn finish(state: &mut State, bus: &mut Bus<'_>) {
    state.blockchain.sync = None;
    state.blockchain.waits_in_vain = 0;
    bus.cancel_timer(Timer::Sync);
}

/// Commits the staged blocks that now extend the chain, and syncs again if a gap remains.
fn take_staged(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    while let Some((height, block)) = state.blockchain.staged.first().map(|(height, block)| (*height, block.clone())) {
        let next = state.blockchain.chain.len();
        if height > next {
            break;
        }
        state.blockchain.staged.remove(&height);
        if height == next {
            bus.note(Note::TakesStaged(height));
            commit(ctx, state, &block, bus);
        }
    }
    if !state.blockchain.staged.is_empty() {
        catch_up(ctx, state, None, bus);
    }
}
