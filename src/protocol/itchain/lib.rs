//! it-chain: peers discover each other, elect a leader, and commit transactions in blocks with PBFT.
//!
//! This is an independent implementation modelled on [it-chain/engine](https://github.com/it-chain/engine) and its
//! design documents. "The first implementation" in comments and rule descriptions refers to that project's code.
//!
//! A node consists of components that communicate through topics on an in-process event bus: gateway, peer, txpool,
//! consensus, blockchain, ivm and api.
//!
//! An event goes to `peers::gateway`, to `api` or to the component that owns the timer. `bus` then dispatches the
//! published topics to the components in `peers`, `ledger` and `agreement` until its queue is empty. Switchable
//! behaviour is in `rules`. `narration` turns each `note` into text, and `table` displays the state.
#![cfg(not(all(test, target_arch = "wasm32")))] // `wasm-pack test` runs only tests/bindings.
#![deny(missing_docs)]

use consensus_lab_api::{collections, node, view};

mod agreement;
mod answers;
mod api;
mod bus;
mod byzantine;
#[cfg(any(test, not(clippy)))]
mod compat;
mod ledger;
mod message;
mod note;
mod params;
mod peers;
mod presentation;
mod properties;
mod rules;
mod state;

#[cfg(test)]
mod tests;

use std::sync::Arc;

use crate::collections::{SortedMap, SortedSet};
use crate::node::{Context, Effects, Event, Importance, KeyFields, NodeId, Observation, Property, Protocol, Sometimes};
use consensus_lab_api::registry::Registration;

use agreement::{consensus, membership, roll_call, status_poll};
use bus::Bus;
use bus::topic::Topic;
use ledger::members::Members;
use ledger::network::Founders;
use ledger::{blockchain, txpool};
use peers::meeting::{self, Networks};
use peers::{election, gateway, peer};

pub use crate::ledger::seal::Seal;
pub use ledger::block::{Block, Height};
pub use ledger::chain::Chain;
pub use ledger::disk::{Durable, Write};
pub use ledger::transaction::{Call, Transaction};
pub use message::{Leader, Message, Request, TERM_MAX, Term, Timer};
pub use params::{Engine, Params};
pub use rules::{Rules, Switches};
pub use state::{Consensus, Link, Peers, Source, State, Sync};

#[doc(hidden)]
#[cfg(any(test, not(clippy)))]
pub use compat::*;

#[doc(hidden)]
pub use bus::topic::Component;
#[doc(hidden)]
pub use ledger::contracts::WorldState;
#[doc(hidden)]
pub use note::Note;
#[doc(hidden)]
pub use properties::Observer;
#[doc(hidden)]
pub use state::{Blockchain, Gateway, Pooled, TxPool};

/// The it-chain protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ItChain;

impl Protocol for ItChain {
    type State = State;
    type Durable = Durable;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Applied = Arc<Block>;
    type Rules = Rules;
    type Params = Params;
    type Note = Note;
    type Observer = Observer;

    fn start(ctx: &Context<Self>, disk: &Durable, out: &mut Effects<Self>) -> State {
        let mut state = from_disk(ctx, disk);
        let mut bus = Bus::new(out);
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
            bus.out().save(Write::Wanted(ctx.me));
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

    fn on_event(ctx: &Context<Self>, state: &mut State, event: Event<Self>, out: &mut Effects<Self>) {
        let mut bus = Bus::new(out);
        if !meeting::screen(ctx, state, &event, &mut bus) {
            return bus.run(ctx, state);
        }
        if let Event::Message { from, message, .. } = &event {
            roll_call::heard(state, *from);
            election::heard(state, *from, message, &mut bus);
        }
        #[cfg(test)]
        let (component, before) = (component_of(&event), state.clone());
        match event {
            Event::Message { from, over, message } => gateway::receive(state, (from, over), message, &mut bus),
            Event::Connected { peer, over } => gateway::opened(ctx, state, peer, over, &mut bus),
            Event::Disconnected { peer, over } => gateway::closed(ctx, state, peer, over, &mut bus),
            Event::Request(request) => api::ask(ctx, state, request, &mut bus),
            Event::Timer(Timer::Election) => election::handle_timeout(ctx, state, &mut bus),
            Event::Timer(Timer::ElectionLimit) => election::handle_deadline(ctx, state, &mut bus),
            Event::Timer(Timer::Batch) => txpool::batch(ctx, state, &mut bus),
            Event::Timer(Timer::View) => bus.publish(Topic::LeaderSilent),
            Event::Timer(Timer::Sync) => blockchain::handle_timeout(ctx, state, &mut bus),
            Event::Timer(roll_call::TIMER) => roll_call::call(ctx, state, &mut bus),
            Event::Timer(Timer::Redial(peer)) => gateway::redial(ctx, state, peer, &mut bus),
            Event::Timer(Timer::Gossip) => peer::gossip(ctx, state, &mut bus),
            Event::Timer(Timer::Rotate) => election::rotate(ctx, state, &mut bus),
            Event::Timer(Timer::Standing) => status_poll::ask(ctx, state, &mut bus),
            Event::Timer(Timer::OwnVote(stage, id)) => consensus::count_saved(ctx, state, (stage, id), &mut bus),
        }
        #[cfg(test)]
        bus::dispatch::assert_own(component, &before, state);
        bus.run(ctx, state);
    }

    fn waits_for_disk(timer: &Timer) -> bool {
        matches!(timer, Timer::OwnVote(..))
    }

    fn rests(rules: &Rules, timer: &Timer) -> bool {
        match timer {
            Timer::Gossip => !rules.gossips(),
            Timer::Rotate => !rules.rotates(),
            _ => false,
        }
    }

    fn importance(note: &Note) -> Option<Importance> {
        Some(presentation::narration::importance(note))
    }

    fn key_fields(state: &State) -> KeyFields {
        KeyFields {
            role: state.peers.phase as u8,
            term: state.term(),
            leader: state.leader(),
            members: state.peers.table_digest(),
            committed: state.blockchain.chain.height(),
            watched: state.watched(),
            ..KeyFields::default()
        }
    }

    fn observe(seen: &mut Observer, observation: Observation<'_, Self>) {
        seen.look(observation);
    }

    fn properties() -> &'static [Property<Self>] {
        properties::PROPERTIES
    }

    fn sometimes() -> &'static [Sometimes<Self>] {
        properties::SOMETIMES
    }
}

/// The component that handles an event first.
#[cfg(test)]
fn component_of(event: &Event<ItChain>) -> Component {
    match event {
        Event::Message { .. } | Event::Connected { .. } | Event::Disconnected { .. } => Component::Gateway,
        Event::Request(_) => Component::Api,
        Event::Timer(Timer::Election | Timer::ElectionLimit | Timer::Gossip | Timer::Rotate) => Component::Peer,
        Event::Timer(Timer::Batch) => Component::TxPool,
        Event::Timer(Timer::View | Timer::Standing | Timer::OwnVote(..)) | &Event::Timer(roll_call::TIMER) => {
            Component::Consensus
        }
        Event::Timer(Timer::Sync) => Component::Blockchain,
        Event::Timer(Timer::Redial(_)) => Component::Gateway,
    }
}

/// Restores a node's state from its disk.
fn from_disk(ctx: &Context<ItChain>, disk: &Durable) -> State {
    let mut state = State {
        gateway: Gateway { networks: Networks::from_disk(ctx, disk), ..Gateway::default() },
        peers: Peers::new(ctx.me),
        txpool: TxPool { pool: SortedMap::new(), serial: disk.serial, is_batching: false },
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
/// contact is the only founder of another network, and has recorded that by wanting itself.
fn founders(ctx: &Context<ItChain>, disk: &Durable, networks: &Networks) -> Founders {
    match &networks.joined {
        Some(joined) => joined.founders.clone(),
        None if !networks.left.is_empty() => Founders::default(),
        None if ctx.cluster.contains(&ctx.me) => Arc::new(ctx.cluster.iter().copied().collect()),
        None => Arc::new(disk.wanted.iter().copied().filter(|node| *node == ctx.me).collect()),
    }
}

/// [`ItChain`] for a registry. The type-erased adapter is compiled here, once, and not in each crate that uses it.
pub fn registration() -> Registration {
    Registration::of::<ItChain>()
}
