//! WaterCraft: a group membership protocol in which the highest-ranked node is the host. It needs no election, and its
//! core has four messages.
//!
//! The host pings its peers once per tick (STEP), and they reply. By default, a node that is silent for 2.5 STEPs is
//! removed. A newcomer is introduced by any member and then dials all the others. Each node is a deterministic state
//! machine that takes an event and returns effects.
//!
//! # Source
//!
//! The protocol is [strawstack/WaterCraft](https://github.com/strawstack/WaterCraft). The [`Rules`] are the fourteen in
//! its README, plus fixes and additions.
//!
//! # Layout
//!
//! This module dispatches events to `peers::connect`, `dispatch`, `tick` and `users`. All changes to the peer table and
//! the host go through `peers::members`. `addresses` redials lost nodes, and `hosts` ranks and replaces hosts. Handlers
//! consult `rules` and record their decisions as notes, which `narration` renders as text. `table` displays the state.
//! `versions` replicates the register, and `group` adapts the protocol for `joinGroup`.
#![cfg(not(all(test, target_arch = "wasm32")))] // `wasm-pack test` runs only tests/bindings.
#![deny(missing_docs)]

use consensus_lab_api::{collections, node, view};

mod addresses;
#[cfg(any(test, not(clippy)))]
mod compat;
mod dispatch;
mod group;
mod hosts;
mod message;
mod note;
mod params;
mod peers;
mod presentation;
mod properties;
mod released;
mod rules;
mod state;
mod tick;
mod users;
mod versions;

#[cfg(test)]
mod tests;

use crate::node::{Context, Effects, Event, Importance, KeyFields, Observation, Property, Protocol, Sometimes};
use consensus_lab_api::registry::Registration;

pub use message::{Request, Timer, Write};
pub use params::{HostPolicy, Params};
pub use released::Message;
pub use rules::{Rules, Switches};
pub use state::{Role, State};

#[doc(hidden)]
#[cfg(any(test, not(clippy)))]
pub use compat::*;

use addresses::address::Address;
use addresses::{address_book, redial};
#[doc(hidden)]
pub use group::Group;
#[doc(hidden)]
pub use message::{Addresses, User};
#[doc(hidden)]
pub use note::Note;
use peers::{connect, members};
#[doc(hidden)]
pub use properties::Met;
use users::user;
use versions::client::Boot;
use versions::starts::Starts;
use versions::{replication, updates};

/// The WaterCraft protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct WaterCraft;

impl Protocol for WaterCraft {
    type State = State;
    type Durable = Addresses;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Applied = ();
    type Rules = Rules;
    type Params = Params;
    type Note = Note;
    type Observer = Met;

    fn start(ctx: &Context<Self>, disk: &Addresses, out: &mut Effects<Self>) -> State {
        let contact = ctx.contact.filter(|contact| *contact != ctx.me && members::exists(ctx, *contact));
        let mut state = State::new(ctx, ctx.rules.begins(contact.is_some()));
        let remembered = disk.0.iter().filter(|node| **node != ctx.me && members::exists(ctx, **node));
        remembered.for_each(|node| state.addresses.insert(*node, Address::default()));
        if ctx.rules.has_versions() && !disk.0.is_empty() {
            state.client.boot = Boot::Restarted;
        }
        state.client.starts = Starts::read(disk);
        out.set_timer(Timer::Tick, ctx.params.step());
        if let Some(contact) = contact {
            address_book::remember(&mut state, contact, out);
            members::dial(&mut state, contact, out);
            out.note(Note::JoinsThrough(contact));
        } else {
            redial::rejoin(ctx, &mut state, out);
        }
        if state.dialling.is_empty() {
            out.note(Note::Founds);
        }
        state
    }

    fn on_event(ctx: &Context<Self>, state: &mut State, event: Event<Self>, out: &mut Effects<Self>) {
        members::apply_policy(ctx, state, out);
        replication::apply_rule(ctx, state, out);
        if let Event::Connected { peer, over } | Event::Disconnected { peer, over } = event {
            state.client.number_boot(peer, over);
        }
        match event {
            Event::Message { from, over: Some(over), message } => {
                dispatch::handle_message(ctx, state, (from, over), released::decode(message), out)
            }
            Event::Message { from, over: None, .. } => out.note(Note::Unheard(from)),
            Event::Connected { peer, over } => connect::handle_connected(ctx, state, peer, over, out),
            Event::Disconnected { peer, over } => connect::handle_disconnected(ctx, state, peer, over, out),
            Event::Timer(Timer::Tick) => tick::tick(ctx, state, out),
            Event::Timer(Timer::Silent(peer)) => tick::handle_ping_timeout(ctx, state, peer, out),
            Event::Request(request) => user::handle_request(ctx, state, request, out),
        }
        updates::advance(ctx, state, out);
    }

    fn importance(note: &Note) -> Option<Importance> {
        Some(presentation::narration::importance(note))
    }

    fn key_fields(state: &State) -> KeyFields {
        KeyFields {
            role: state.phase as u8,
            leader: state.settled_host(),
            members: state.members(),
            watched: state.peers_digest() ^ state.register.digest(),
            ..KeyFields::default()
        }
    }

    fn observe(seen: &mut Met, observation: Observation<'_, Self>) {
        match observation {
            Observation::State { node, state } => seen.look(node, state),
            Observation::Ended { node } => seen.forget_register(node),
            Observation::Asked { node, request } => seen.ask(node, request),
            Observation::Answered { node, request, answer } => seen.answer(node, request, answer),
        }
    }

    fn size_allowance_ms(_: &Self::Rules, params: &Params, property: usize, nodes: usize) -> u64 {
        properties::size_allowance_ms(params, property, nodes)
    }

    fn properties() -> &'static [Property<Self>] {
        properties::PROPERTIES
    }

    fn sometimes() -> &'static [Sometimes<Self>] {
        properties::SOMETIMES
    }
}

/// [`WaterCraft`] for a registry. The type-erased adapter is compiled here, once, and not in each crate that uses it.
pub fn registration() -> Registration {
    Registration::of::<WaterCraft>()
}
