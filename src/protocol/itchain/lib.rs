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
mod released;
mod rules;
mod state;
mod step;

#[cfg(test)]
mod tests;

use std::sync::Arc;

use crate::node::{Context, Effects, Event, Importance, KeyFields, Observation, Property, Protocol, Sometimes};
use consensus_lab_api::registry::Registration;

use bus::Bus;

pub use crate::ledger::seal::Seal;
pub use ledger::block::{Block, Height};
pub use ledger::chain::Chain;
pub use ledger::disk::{Durable, Write};
pub use ledger::transaction::{Call, Transaction};
pub use message::{Leader, Message, Request, TERM_MAX, Term};
pub use params::{Engine, Params};
pub use released::Timer;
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
        step::start(ctx, disk, Bus::new(out))
    }

    fn on_event(ctx: &Context<Self>, state: &mut State, event: Event<Self>, out: &mut Effects<Self>) {
        step::handle(ctx, state, released::input(ctx, event), Bus::new(out));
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

/// [`ItChain`] for a registry. The type-erased adapter is compiled here, once, and not in each crate that uses it.
pub fn registration() -> Registration {
    Registration::of::<ItChain>()
}
