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
//! # From the README to the code
//!
//! A rule is a file in `rules/`, and a handler is a function with the path of its module. The first table follows
//! the README's numbers.
//!
//! | README | rules | handler |
//! |---|---|---|
//! | 1. At each tick, the host drops silent peers and sends the shorter list. | `remove_silent` | `tick::remove_silent` |
//! | 2. At each tick, the host sends `WC_PING`. | `ping_peers` | `tick::tick_as_host` |
//! | 3. At each tick, a member gives up on a silent host. | `leave_silent_host` | `tick::tick_as_member` |
//! | 4. A `WC_PING` shows the host that a peer is alive, or makes it dial a stranger. | `hear_pings` | `peers::pings::handle_ping` |
//! | 5. A member answers its host's `WC_PING` in kind, and any other with `WC_PEERS`. | `answer_pings`, `answer_with_list` | `peers::pings::handle_ping` |
//! | 6. A member adds the nodes in any `WC_PEERS`. | `learn_lists` | `peers::lists::learn_as_member` |
//! | 7. A member drops the nodes that are missing from its host's `WC_PEERS`. | `drop_unlisted` | `peers::lists::drop_unlisted` |
//! | 8. The next in rank succeeds a lost host. | `take_over` | `peers::members::remove`, `tick::take_over` |
//! | 9. A host gives way to a newcomer of higher rank. | `yield_to_newcomer`, `answer_with_list` | `peers::members::add_peers` |
//! | 10. A host greets each new contact with its list. | `greet_with_list` | `peers::connect::greet` |
//! | 11. A member between two networks stays in one. | `keep_one_network` | `peers::lists::is_of_another_network` |
//! | 12. A member that becomes host sends its list to all. | `announce_take_over` | `tick::announce` |
//! | 13. A host gives way when a host of higher rank pings it. | `yield_to_ping`, `answer_with_list` | `peers::pings::yield_to_pinger` |
//! | 14. A host that gains a network sends its list to all. | `spread_contacts` | `peers::connect::greet` |
//! | From its history: a newcomer sends `WC_NEW` and waits for `WC_INTRO`. | `introduce_newcomers` | `peers::introductions::handle_new`, `peers::introductions::handle_intro` |
//! | From its history: a change of host restarts the ping timeouts. | `refresh_pings` | `peers::members::watch_host`, `tick::take_over` |
//!
//! # Fixes and additions
//!
//! | what | rules | handler |
//! |---|---|---|
//! | A node that finds no network, or gets no answer, founds its own. | `found_alone`, `leave_silent_contact`, `leave_silent_dial` | `tick::tick_as_newcomer` |
//! | Two nodes that dial each other settle on one connection. | `settle_crossed_dials` | `peers::connect::handle_connected` |
//! | A new connection gets more time for its first ping. | `await_first_ping` | `peers::connect::handle_connected` |
//! | A closed connection counts as silence. | `notice_closed` | `peers::connect::handle_disconnected` |
//! | Hosts learn from lists too, even from those of removed nodes. | `host_learns`, `hear_strangers` | `peers::lists::handle_peer_list` |
//! | Pings carry digests, so a lost list or register is sent again. | `compare_lists`, `repair_register` | `peers::pings::handle_ping`, `users::register::compare` |
//! | Lost nodes are dialled again, from an address book on disk. | `redial`, `members_redial` | `addresses::redial::redial`, `addresses::redial::redial_former_peers` |
//! | One of two hosts of the same nodes yields. | `reunite_hosts` | `peers::pings::break_tie` |
//! | Members replace a host that many cannot reach (`WC_REPLACED`). | `replace_unreached_host` | `hosts::unreached_host::replace_unreachable_host` |
//! | Users send texts (`WC_USER`). | | `users::user::handle_user_message` |
//! | The host keeps a shared register (`WC_SET`, `WC_REGISTER`). | `merge_registers` | `users::register::handle_set`, `users::register::handle_register` |
//! | Values have versions, so that a merge undoes no change. | `version_values`, `count_starts` | `versions::client::submit`, `versions::replication::handle_change`, `versions::replication::handle_register` |
//! | An update applies only to the value from which it was computed. | | `versions::updates::submit`, `versions::proposals::decide` |
//! | In real time, a change needs a majority of the first members. | | `versions::majority::submit`, `versions::majority::advance` |
//!
//! # Layout
//!
//! This module dispatches events, and `dispatch` the messages among them. All changes to the peer table and the host go
//! through `peers::members`. Handlers record their decisions as notes. `wire` has the bytes of a message over
//! sockets. `presentation` has the tables,
//! the sentences and the words of scripts.
#![cfg(not(all(test, target_arch = "wasm32")))] // `wasm-pack test` runs only tests/bindings.
#![deny(missing_docs)]

use consensus_lab_api::{collections, node, view};

mod addresses;
mod disk;
mod dispatch;
mod hosts;
mod message;
mod note;
mod params;
mod peers;
mod presentation;
mod properties;
mod rules;
mod state;
mod tick;
mod tuples;
mod users;
mod versions;
mod wire;

#[cfg(test)]
mod tests;

use crate::node::{Context, Effects, Event, Importance, KeyFields, Observation, Property, Protocol, Sometimes};
use consensus_lab_api::registry::Registration;

pub use disk::{Durable, Write};
pub use message::{Message, Request, Timer};
pub use params::{HostPolicy, Params};
pub use rules::{Rules, Switches};
pub use state::{Role, State};

use addresses::address::Address;
use addresses::{address_book, redial};
pub use message::User;
pub use note::Note;
use peers::{connect, members};
pub use properties::Met;
use users::user;
use versions::client::Boot;
use versions::starts::Starts;
use versions::{majority, replication, updates};

/// The WaterCraft protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct WaterCraft;

impl Protocol for WaterCraft {
    type State = State;
    type Durable = Durable;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Applied = ();
    type Rules = Rules;
    type Params = Params;
    type Note = Note;
    type Observer = Met;

    fn start(ctx: &Context<Self>, disk: &Durable, out: &mut Effects<Self>) -> State {
        let contact = ctx.contact.filter(|contact| *contact != ctx.me && members::exists(ctx, *contact));
        let mut state = State::new(ctx, ctx.rules.begins(contact.is_some()));
        let remembered = disk.addresses.iter().filter(|node| **node != ctx.me && members::exists(ctx, **node));
        remembered.for_each(|node| state.addresses.insert(*node, Address::default()));
        if ctx.rules.has_versions() && !disk.is_empty() {
            state.client.boot = Boot::Restarted;
        }
        state.client.starts = Starts::read(disk);
        state.register = disk.saved_register();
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
        let digest_before = state.register.digest();
        members::apply_policy(ctx, state, out);
        replication::apply_rule(ctx, state, out);
        if let Event::Connected { peer, over } | Event::Disconnected { peer, over } = event {
            state.client.number_boot(peer, over);
        }
        match event {
            Event::Message { from, over: Some(over), message } => {
                dispatch::handle_message(ctx, state, (from, over), message, out)
            }
            Event::Message { from, over: None, .. } => out.note(Note::Unheard(from)),
            Event::Connected { peer, over } => connect::handle_connected(ctx, state, peer, over, out),
            Event::Disconnected { peer, over } => connect::handle_disconnected(ctx, state, peer, over, out),
            Event::Timer(Timer::Tick) => tick::tick(ctx, state, out),
            Event::Timer(Timer::Silent(peer)) => tick::handle_ping_timeout(ctx, state, peer, out),
            Event::Request(request) => user::handle_request(ctx, state, request, out),
        }
        updates::advance(ctx, state, out);
        majority::advance(ctx, state, out);
        if ctx.is_real_time && state.register.digest() != digest_before {
            out.save(Write::register(&state.register));
        }
    }

    fn encode(message: &Message) -> Option<Vec<u8>> {
        wire::encode(message)
    }

    fn decode(bytes: &[u8]) -> Option<Message> {
        wire::decode(bytes)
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
