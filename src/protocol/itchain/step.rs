//! A node's start, and the component that gets each event first. The bus does the rest of the step.

use std::sync::Arc;

use crate::agreement::{consensus, membership, roll_call, status_poll};
use crate::bus::Bus;
use crate::bus::topic::Topic;
use crate::collections::{SortedMap, SortedSet};
use crate::ledger::block::Block;
use crate::ledger::contracts::WorldState;
use crate::ledger::disk::{Durable, Write};
use crate::ledger::members::Members;
use crate::ledger::network::Founders;
use crate::ledger::{blockchain, txpool};
use crate::message::{Leader, Message, Timer};
use crate::node::{Context, Event, NodeId};
use crate::note::Note;
use crate::peers::meeting::{self, Networks};
use crate::peers::{election, gateway, peer};
use crate::state::{Blockchain, Consensus, Gateway, Peers, Pooled, State, TxPool};
use crate::{ItChain, api};

/// Starts a node from its disk. It dials its contact and the peers that it remembers, or else begins a network.
pub fn start(ctx: &Context<ItChain>, disk: &Durable, mut bus: Bus<'_>) -> State {
    let mut state = from_disk(ctx, disk);
    bus.publish(Topic::PeerCreated(ctx.me));
    if state.blockchain.chain.is_empty() {
        let genesis = Arc::new(Block::genesis(&ctx.params.network));
        bus.out().save(Write::Append(genesis.clone()));
        state.blockchain.chain.append(genesis);
    }
    let known = |node: &NodeId| *node != ctx.me && gateway::exists(ctx, *node);
    let remembered: SortedSet<NodeId> =
        disk.peers.iter().chain(state.gateway.wanted.iter()).copied().filter(|node| known(node)).collect();
    if membership::applies(ctx) && ctx.contact.is_none() && disk.chain.is_empty() && state.members().is_empty() {
        bus.out().save(Write::Founded);
        state.ivm.members = Members::founded_by(Arc::new([ctx.me].into()));
    }
    let contact = ctx.contact.filter(known);
    if let Some(contact) = contact {
        bus.note(Note::JoinsThrough(contact));
        bus.publish(Topic::ConnectionDial(contact));
    }
    if !remembered.is_empty() && ctx.rules.dials_remembered(contact.is_some()) {
        bus.note(Note::ComesBack(remembered.iter().copied().collect()));
        remembered.iter().for_each(|node| bus.publish(Topic::ConnectionDial(*node)));
        if ctx.rules.elects_on_return() {
            election::begin(ctx, &mut state, &mut bus);
        }
    } else if contact.is_none() && ctx.rules.leads_at_boot() {
        bus.note(Note::Boots);
        election::follow(ctx, &mut state, Leader { term: ctx.rules.first_term(), node: ctx.me }, &mut bus);
    } else if contact.is_none() {
        bus.note(Note::BootsWithoutLeader);
    }
    txpool::leader_updated(ctx, &mut state, &mut bus);
    bus.run(ctx, &mut state);
    state
}

/// Handles an event, and all that the components publish because of it.
pub fn handle(ctx: &Context<ItChain>, state: &mut State, event: Event<ItChain>, mut bus: Bus<'_>) {
    meeting::apply_rule(ctx, state);
    match event {
        Event::Message { from, over: Some(over), message: Message::Founders(greeting) }
            if ctx.rules.compares_founders(&ctx.params) && state.gateway.is_open(from, over) =>
        {
            meeting::receive_greeting(ctx, state, (from, over), *greeting, &mut bus);
        }
        Event::Message { from, over: Some(over), .. } if !meeting::screen(ctx, state, (from, over), &mut bus) => {}
        event => pass_to_component(ctx, state, event, &mut bus),
    }
    bus.run(ctx, state);
}

fn pass_to_component(ctx: &Context<ItChain>, state: &mut State, event: Event<ItChain>, bus: &mut Bus<'_>) {
    if let Event::Message { from, message, .. } = &event {
        roll_call::heard(state, *from);
        election::heard(state, *from, message, bus);
    }
    #[cfg(test)]
    let (component, before) = (component_of(&event), state.clone());
    match event {
        Event::Message { from, over, message } => gateway::receive(state, (from, over), message, bus),
        Event::Connected { peer, over } => gateway::opened(ctx, state, peer, over, bus),
        Event::Disconnected { peer, over } => gateway::closed(ctx, state, peer, over, bus),
        Event::Request(request) => api::ask(ctx, state, request, bus),
        Event::Timer(timer) => handle_timer(ctx, state, timer, bus),
    }
    #[cfg(test)]
    crate::bus::dispatch::assert_own(component, &before, state);
}

fn handle_timer(ctx: &Context<ItChain>, state: &mut State, timer: Timer, bus: &mut Bus<'_>) {
    match timer {
        Timer::Election => election::handle_timeout(ctx, state, bus),
        Timer::ElectionLimit => election::handle_deadline(ctx, state, bus),
        Timer::Batch => txpool::batch(ctx, state, bus),
        Timer::View => bus.publish(Topic::LeaderSilent),
        Timer::Sync => blockchain::handle_timeout(ctx, state, bus),
        Timer::RollCall => roll_call::call(ctx, state, bus),
        Timer::Redial(peer) => gateway::redial(ctx, state, peer, bus),
        Timer::Gossip => peer::gossip(ctx, state, bus),
        Timer::Rotate => election::rotate(ctx, state, bus),
        Timer::Standing => status_poll::ask(ctx, state, bus),
        Timer::OwnVote(stage, id) => consensus::count_saved(ctx, state, (stage, id), bus),
    }
}

/// The component that handles an event first.
#[cfg(test)]
fn component_of(event: &Event<ItChain>) -> crate::Component {
    use crate::Component;
    match event {
        Event::Message { .. } | Event::Connected { .. } | Event::Disconnected { .. } => Component::Gateway,
        Event::Request(_) => Component::Api,
        Event::Timer(Timer::Election | Timer::ElectionLimit | Timer::Gossip | Timer::Rotate) => Component::Peer,
        Event::Timer(Timer::Batch) => Component::TxPool,
        Event::Timer(Timer::View | Timer::Standing | Timer::RollCall | Timer::OwnVote(..)) => Component::Consensus,
        Event::Timer(Timer::Sync) => Component::Blockchain,
        Event::Timer(Timer::Redial(_)) => Component::Gateway,
    }
}

/// Restores a node's state from its disk.
fn from_disk(ctx: &Context<ItChain>, disk: &Durable) -> State {
    let mut state = State {
        gateway: Gateway { networks: Networks::from_disk(ctx, disk), ..Gateway::default() },
        peers: Peers::new(ctx.me),
        txpool: TxPool { clients: SortedMap::new(), pool: SortedMap::new(), serial: disk.serial, is_batching: false },
        consensus: Consensus::default(),
        blockchain: Blockchain { chain: disk.chain.clone(), ..Blockchain::default() },
        ivm: WorldState::default(),
    };
    for peer in disk.peers.iter().filter(|peer| gateway::exists(ctx, **peer)) {
        state.peers.insert(*peer);
    }
    state.gateway.wanted = ctx.rules.wanted_at_start(disk);
    state.ivm.members = Members::founded_by(founders(ctx, disk, &state.gateway.networks));
    disk.chain.iter().for_each(|block| _ = state.ivm.execute(block));
    for transaction in ctx.rules.pool_at_start(disk) {
        let pooled = Pooled { transaction: transaction.clone(), sent_to: None, waits: 0 };
        state.txpool.pool.insert(transaction.id, pooled);
    }
    if let Some((ballot, promise)) = ctx.rules.promises_at_start(disk) {
        state.peers.ballot = ballot;
        state.consensus.promise = promise;
    }
    state
}

/// The first members of a node's network; none if it is yet to join. A later node that first started without a
/// contact is the only founder of another network.
fn founders(ctx: &Context<ItChain>, disk: &Durable, networks: &Networks) -> Founders {
    match &networks.joined {
        Some(joined) => joined.founders.clone(),
        None if !networks.left.is_empty() => Founders::default(),
        None if ctx.cluster.contains(&ctx.me) => Arc::new(ctx.cluster.iter().copied().collect()),
        None if disk.has_founded => Arc::new([ctx.me].into()),
        None => Founders::default(),
    }
}
