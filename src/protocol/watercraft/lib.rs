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
mod appearance;
#[cfg(any(test, not(clippy)))]
mod compat;
mod dispatch;
mod explain;
mod group;
mod health;
mod hosts;
mod message;
mod narration;
mod note;
mod note_columns;
mod params;
mod peers;
mod properties;
mod rules;
mod script;
mod state;
mod table;
mod tick;
mod users;
mod versions;
mod warnings;
mod workload;

#[cfg(test)]
mod tests;

use strum::VariantNames;

use crate::node::{
    Context, Effects, Event, Importance, KeyFields, NodeId, Observation, Property, Protocol, Roster, Sometimes,
};
use crate::view::{
    Appearance, Column, Domain, Evidence, Exhibit, FactForm, MessageStyle, NodeView, Obstacle, Pace, PeerDiscovery,
    Phrase, Proof, Receipt, Relation, RequestForm, RequestInfo, RoleInfo, RoundTrips, RuntimeTraits, SearchStart,
    Warning, Workload,
};
use consensus_lab_api::registry::Registration;

pub use message::{Message, Request, Timer, Write};
pub use params::{HostPolicy, Params};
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
use versions::{replication, updates, wire};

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
    }

    fn importance(note: &Note) -> Option<Importance> {
        Some(narration::importance(note))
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

impl Exhibit for WaterCraft {
    const KEY: &'static str = "watercraft";
    const TITLE: &'static str = "WaterCraft";
    const SUMMARY: &'static str = "Nodes form a group. A fixed order determines the host, so no election is needed.";
    const WELCOME: &'static str = include_str!("welcome.txt");
    const PROOF: Proof = Proof { ask: "set k{n} 1 at {node}", shows: "register everyone has k{n}=1", nodes_min: 3 };
    const TOLERANCE: Option<crate::view::Tolerance> = Some(workload::TOLERANCE);

    fn patience_ms(params: &Params) -> u64 {
        properties::settle_ms(params)
    }

    fn health(cluster: &node::ClusterView<'_, Self>, _: view::InFlight<'_>) -> Option<view::Assessment> {
        Some(health::assess(cluster))
    }

    fn hindrances(rules: &Rules, params: &Params, pace: Pace) -> Vec<String> {
        Self::warnings(rules, params, &pace.into()).into_iter().map(String::from).collect()
    }

    fn warnings(rules: &Rules, params: &Params, trips: &RoundTrips) -> Vec<Warning> {
        warnings::warnings(rules, params, trips)
    }

    fn roles() -> &'static [RoleInfo] {
        const { &[RoleInfo::unique("host"), RoleInfo::shared("member"), RoleInfo::shared("joining")] }
    }

    fn columns() -> &'static [Column<Self>] {
        table::COLUMNS
    }

    fn detail_columns() -> &'static [&'static str] {
        table::DETAILS
    }

    fn appearance() -> Appearance {
        appearance::appearance()
    }

    fn message_style(message: &Message) -> MessageStyle {
        appearance::message_style(message)
    }

    fn is_timeout(timer: &Timer) -> bool {
        matches!(timer, Timer::Silent(_))
    }

    fn column_domain(id: &str) -> Domain {
        match id {
            "role" => Domain::Words(&["joining", "member", "host"]),
            "register" => Domain::Pairs,
            "size" => Domain::Number,
            "host" | "knows" | "silent" | "closed" | "deaf" | "dials" | "addresses" => Domain::Nodes,
            _ => Domain::Any,
        }
    }

    fn relations() -> &'static [Relation<Self>] {
        table::RELATIONS
    }

    fn workload() -> Workload {
        workload::WORKLOAD
    }

    fn requests() -> &'static [RequestForm] {
        table::REQUESTS
    }

    fn openings() -> &'static [SearchStart] {
        table::OPENINGS
    }

    fn facts() -> &'static [FactForm] {
        table::FACTS
    }

    fn explain(note: &Note, me: NodeId, roster: &Roster) -> String {
        explain::explain(note, me, roster)
    }

    fn narrate(note: &Note, state: Option<&State>, _: &Roster) -> Option<Phrase> {
        Some(narration::narrate(note, state).about(note_columns::of(note)))
    }

    fn note_kind(note: &Note) -> &'static str {
        note.into()
    }

    fn note_kinds() -> &'static [&'static str] {
        Note::VARIANTS
    }

    fn kind(message: &Message) -> &'static str {
        match message {
            Message::New => "WC_NEW",
            Message::Intro { .. } => "WC_INTRO",
            Message::Ping { .. } => "WC_PING",
            Message::Peers(_) => "WC_PEERS",
            Message::User(_) => "WC_USER",
            Message::Set { .. } => "WC_SET",
            Message::Register(_) => "WC_REGISTER",
            Message::Replaced(_) => "WC_REPLACED",
        }
    }

    fn label(message: &Message) -> String {
        let word = match message {
            Message::New => "hello",
            Message::Intro { .. } => "welcome",
            Message::Ping { .. } => "ping",
            Message::Peers(_) => "peers",
            Message::User(_) => "text",
            Message::Set { .. } => "set",
            Message::Register(_) => "register",
            Message::Replaced(_) => "replaced",
        };
        word.to_owned()
    }

    fn kinds() -> &'static [&'static str] {
        &["WC_NEW", "WC_INTRO", "WC_PING", "WC_PEERS", "WC_USER", "WC_SET", "WC_REGISTER", "WC_REPLACED"]
    }

    fn describe(message: &Message, roster: &Roster) -> String {
        match message {
            Message::New | Message::Ping { .. } => String::new(),
            Message::Intro { list, .. } | Message::Peers(list) => {
                roster.sorted_names(list.peers.iter().copied()).join(" ")
            }
            Message::User(User::Said { author, text }) => format!("{}: {text}", roster.name(*author)),
            Message::User(User::Say(text) | User::Direct(text)) => text.clone(),
            Message::Set { key, value } => wire::describe_set(key, value),
            Message::Register(register) => wire::describe(register),
            Message::Replaced(counts) => roster.sorted_names(counts.keys().copied()).join(" "),
        }
    }

    fn timer_word(timer: &Timer, roster: &Roster) -> String {
        match timer {
            Timer::Tick => "tick".to_owned(),
            Timer::Silent(peer) => format!("silent:{}", roster.name(*peer)),
        }
    }

    fn timer_title(timer: &Timer, roster: &Roster) -> String {
        match timer {
            Timer::Tick => "next round".to_owned(),
            Timer::Silent(peer) => format!("ping timeout for {}", roster.name(*peer)),
        }
    }

    fn read_request(words: &[&str], roster: &Roster) -> Result<Request, String> {
        script::read(words, roster)
    }

    fn runtime_traits(_: &Params) -> RuntimeTraits {
        RuntimeTraits {
            text_verbs: vec!["send", "set"],
            peers: Some(PeerDiscovery { column: "knows", verb: "dial" }),
            packet_format: Some(2),
            may_lose_store: true,
            numbers_requests: true,
            ..RuntimeTraits::default()
        }
    }

    fn obstacle(state: &State) -> Option<Obstacle> {
        let Some(host) = state.settled_host() else { return Some(Obstacle::Joining) };
        state.peer(host).is_some_and(|host| host.connection.is_none()).then_some(Obstacle::Leaderless)
    }

    fn keeps_request_ids(_: &State) -> bool {
        true
    }

    fn request_in_words(request: &Request, roster: &Roster) -> Option<String> {
        Some(narration::request_in_words(request, roster))
    }

    fn request_info(request: &Request, node: Option<&NodeView<'_, Self>>) -> Option<RequestInfo> {
        versions::evidence::request_info(request, node.filter(|node| node.rules.has_versions()).map(|node| node.state))
    }

    fn evidence(receipt: &Receipt, node: &NodeView<'_, Self>, notes: &[&Note]) -> Evidence {
        versions::evidence::evidence(receipt, node.state, notes)
    }

    fn write_request(request: &Request, roster: &Roster) -> String {
        script::write(request, roster)
    }
}
