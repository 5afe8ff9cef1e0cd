//! The Raft consensus algorithm: a majority elects a leader, which replicates a log of commands that every node applies
//! to a key-value store.
//!
//! The algorithm is split into [`Rules`] that can be switched off to see what each one prevents. Each node is a
//! deterministic state machine that takes an event and returns effects.
//!
//! # Sources
//!
//! Diego Ongaro and John Ousterhout, [In Search of an Understandable Consensus Algorithm (Extended
//! Version)](https://raft.github.io/raft.pdf), defines the algorithm. Section and figure numbers refer to this paper
//! unless they are marked “thesis”.
//!
//! Diego Ongaro's thesis, [Consensus: Bridging Theory and Practice](https://github.com/ongardie/dissertation), adds
//! PreVote, CheckQuorum, leadership transfer, learners, ReadIndex and leases.
//!
//! Delphin Aubin's talk, [raft-conference](https://github.com/delphinaubin/raft-conference), builds Raft step by step.
//! The rule presets and the default timeouts follow it.
//!
//! # Layout
//!
//! This module dispatches events to the handlers in `clients`, `elections`, `replication` and `members`, which use
//! `storage` and consult `rules`. Handlers record their decisions as notes, which `narration` renders as text. `table`
//! displays the state.
//!
//! # Example
//!
//! A `Driver` steps the nodes without the simulator:
//!
//! ```
//! # mod consensus_lab { pub use consensus_lab_api::*; pub mod protocol { pub use consensus_lab_raft as raft; } }
//! use consensus_lab::node::{Driver, Event, NodeId};
//! use consensus_lab::protocol::raft::{Command, Params, Raft, Request, Rules, Timer};
//!
//! let mut nodes = Driver::<Raft>::new(["a", "b", "c"], &Rules::default(), &Params::default())?;
//! nodes.handle(NodeId(0), Event::Timer(Timer::ElectionTimeout));
//! nodes.deliver_all();
//! let write = Request::Write { command: Command::write(Some("x"), "1"), session: None };
//! nodes.handle(NodeId(0), Event::Request(write));
//! nodes.deliver_all();
//! assert_eq!(nodes.take_answers().len(), 1);
//! assert_eq!(nodes.take_applied().iter().filter(|(node, _)| *node == NodeId(0)).count(), 2, "no-op and write");
//! # Ok::<(), consensus_lab::node::RosterError>(())
//! ```
#![cfg(not(all(test, target_arch = "wasm32")))] // `wasm-pack test` runs only tests/bindings.
#![deny(missing_docs)]

use consensus_lab_api::{collections, node, view};
use consensus_lab_history as history;

mod appearance;
mod clients;
#[cfg(any(test, not(clippy)))]
mod compat;
mod elections;
mod explain;
mod health;
mod members;
mod message;
mod narration;
mod note;
mod note_columns;
mod numbers;
mod params;
mod properties;
mod replication;
mod rules;
mod script;
mod state;
mod storage;
mod table;
mod warnings;
mod workload;

#[cfg(test)]
mod tests;

use std::sync::Arc;

use strum::VariantNames;

use crate::node::{
    Context, Effects, Event, Importance, KeyFields, NodeId, Observation, Property, Protocol, Roster, Sometimes,
    fingerprint_of,
};
use crate::view::{
    Appearance, Column, Domain, Drawing, Evidence, Exhibit, FactForm, MessageStyle, NodeView, Obstacle, Pace, Phrase,
    Proof, Receipt, Relation, RequestForm, RequestInfo, RoleInfo, RoundTrips, RuntimeTraits, SearchStart, Warning,
    Workload,
};
use consensus_lab_api::registry::Registration;

use clients::answers::AnswerTimer;
use clients::{answers, client, reads, response};
use elections::{election, roles, transfer, votes};
use replication::{commit, entries, followers, install, send};

pub use members::membership::Membership;
pub use message::{
    AppendEntries, AppendEntriesResponse, Change, ENTRIES_MAX, InstallSnapshot, InstallSnapshotResponse, Message,
    Request, RequestVote, RequestVoteResponse, Timer,
};
pub use numbers::{Index, TERM_MAX, Term};
pub use params::Params;
pub use rules::{Rules, Switches};
pub use state::{Changing, Incoming, Origin, Pending, Progress, Read, Role, State};
pub use storage::disk::{Applied, Persistent, Snapshot, Write};
pub use storage::entry::{ClientSession, Command, Entry, Proposal};
pub use storage::log::{Base, Log};
pub use storage::store::{Client, Outcome, Part, Store};

#[doc(hidden)]
#[cfg(any(test, not(clippy)))]
pub use compat::*;

#[doc(hidden)]
pub use note::Note;
#[doc(hidden)]
pub use properties::Observer;

/// The Raft protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Raft;

impl Protocol for Raft {
    type State = State;
    type Durable = Persistent;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Applied = Applied;
    type Rules = Rules;
    type Params = Params;
    type Note = Note;
    type Observer = Observer;

    const IS_SYMMETRIC: bool = true;

    fn start(ctx: &Context<Self>, disk: &Persistent, out: &mut Effects<Self>) -> State {
        let mut state = State::new(ctx, disk);
        if !state.membership().contains(ctx.me) && !state.may_campaign(ctx.me) {
            out.note(Note::WaitsToBeAdded);
            return state;
        }
        out.note(Note::Starts { term: state.current_term, entries: state.log.last_index() });
        match ctx.rules.initial_role(roles::position(ctx)) {
            Role::Leader => election::become_leader(ctx, &mut state, out),
            _ => {
                roles::restore_stickiness(ctx, &mut state, out);
                roles::reset_election_timer(ctx, &state, out);
            }
        }
        state
    }

    fn on_event(ctx: &Context<Self>, state: &mut State, event: Event<Self>, out: &mut Effects<Self>) {
        match event {
            Event::Message { from, message, .. } => handle_message(ctx, state, from, message, out),
            Event::Timer(timer) => handle_timer(ctx, state, timer, out),
            Event::Request(request) => client::handle_request(ctx, state, Origin::Here(request.clone()), request, out),
            Event::Connected { .. } | Event::Disconnected { .. } => out.note(Note::HasNoConnections),
        }
    }

    fn importance(note: &Note) -> Option<Importance> {
        Some(narration::importance(note))
    }

    fn key_fields(state: &State) -> KeyFields {
        KeyFields {
            role: state.role as u8,
            term: state.current_term,
            leader: state.leader,
            members: fingerprint_of(state.membership()),
            committed: state.commit_index,
            watched: fingerprint_of(&(&state.log, state.transfer)),
            ..KeyFields::default()
        }
    }

    fn is_measured(rules: &Rules, timer: &Timer) -> bool {
        rules.trusts_clocks() && matches!(timer, Timer::Sticky | Timer::Lease(_))
    }

    fn waits_for_disk(timer: &Timer) -> bool {
        matches!(timer, Timer::Saved(_))
    }

    fn observe(seen: &mut Observer, observation: Observation<'_, Self>) {
        seen.see(observation);
    }

    fn forget(seen: &mut Observer, is_asked: &dyn Fn(&str) -> bool) {
        seen.forget(is_asked);
    }

    fn observed_fingerprint(state: &State) -> Option<u64> {
        Some(properties::state_fingerprint(state))
    }

    fn properties() -> &'static [Property<Self>] {
        properties::PROPERTIES
    }

    fn sometimes() -> &'static [Sometimes<Self>] {
        properties::SOMETIMES
    }
}

/// Validates a message and dispatches it to its handler.
fn handle_message(ctx: &Context<Raft>, state: &mut State, from: NodeId, message: Message, out: &mut Effects<Raft>) {
    if from == ctx.me || from.index() >= ctx.roster.len() {
        return out.note(Note::NoSuchNode);
    }
    if !message.has_valid_term() {
        return out.note(Note::NoTerm(from));
    }
    match message {
        Message::RequestVote(request) => votes::handle_request_vote(ctx, state, from, &request, out),
        Message::RequestVoteResponse(response) => {
            votes::handle_request_vote_response(ctx, state, from, &response, out);
        }
        Message::AppendEntries(message) => entries::handle_append_entries(ctx, state, from, &message, out),
        Message::AppendEntriesResponse(response) => {
            followers::handle_append_entries_response(ctx, state, from, &response, out);
        }
        Message::InstallSnapshot(message) => install::handle_install_snapshot(ctx, state, from, &message, out),
        Message::InstallSnapshotResponse(response) => {
            followers::handle_install_snapshot_response(ctx, state, from, &response, out);
        }
        Message::TimeoutNow { term } => election::handle_timeout_now(ctx, state, from, term, out),
        Message::ClientRequest { ticket, request } => {
            client::handle_request(ctx, state, Origin::There { node: from, ticket }, request, out);
        }
        Message::ClientResponse { ticket, answer } => {
            client::handle_client_response(state, from, ticket, answer, out);
        }
    }
}

/// Dispatches an expired timer to its handler.
fn handle_timer(ctx: &Context<Raft>, state: &mut State, timer: Timer, out: &mut Effects<Raft>) {
    match timer {
        Timer::Replicate => send::handle_heartbeat_timer(ctx, state, out),
        Timer::ElectionTimeout => election::handle_election_timeout(ctx, state, out),
        Timer::Candidacy => election::handle_candidate_timeout(ctx, state, out),
        Timer::Quorum => election::check_quorum(ctx, state, out),
        Timer::Sticky => state.is_sticky = false,
        Timer::Lease(round) => reads::expire_lease(state, round, out),
        Timer::Transfer => transfer::abort(state, out),
        Timer::Answer(number) => match AnswerTimer::decode(number) {
            AnswerTimer::Pending => answers::give_up_pending(state, out),
            AnswerTimer::Forwarded(ticket) => client::handle_forward_timeout(state, ticket, out),
        },
        Timer::Saved(index) => commit::handle_log_persisted(ctx, state, index, out),
    }
}

/// [`Raft`] for a registry. The type-erased adapter is compiled here, once, and not in each crate that uses it.
pub fn registration() -> Registration {
    Registration::of::<Raft>()
}

impl Exhibit for Raft {
    const KEY: &'static str = "raft";
    const TITLE: &'static str = "Raft";
    const SUMMARY: &'static str =
        "A majority elects a leader, and every node applies the log entries that a majority has stored.";
    const WELCOME: &'static str = include_str!("welcome.txt");
    const PROOF: Proof = Proof { ask: "write k{n}=1 to {node}", shows: "store everyone has k{n}=1", nodes_min: 3 };
    const TOLERANCE: Option<crate::view::Tolerance> = Some(workload::TOLERANCE);

    fn patience_ms(params: &Params) -> u64 {
        params.convergence_timeout_ms()
    }

    fn health(cluster: &node::ClusterView<'_, Self>, in_flight: view::InFlight<'_>) -> Option<view::Assessment> {
        Some(health::assess(cluster, in_flight))
    }

    fn hindrances(rules: &Rules, params: &Params, pace: Pace) -> Vec<String> {
        Self::warnings(rules, params, &pace.into()).into_iter().map(String::from).collect()
    }

    fn warnings(rules: &Rules, params: &Params, trips: &RoundTrips) -> Vec<Warning> {
        warnings::warnings(rules, params, trips)
    }

    fn roles() -> &'static [RoleInfo] {
        const {
            &[
                RoleInfo::unique("leader"),
                RoleInfo::shared("follower"),
                RoleInfo::shared("candidate"),
                RoleInfo::shared("pre-candidate"),
            ]
        }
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

    fn drawing(node: &NodeView<'_, Self>, column: &str) -> Option<Drawing> {
        appearance::drawing(node, column)
    }

    fn is_timeout(timer: &Timer) -> bool {
        matches!(timer, Timer::ElectionTimeout | Timer::Candidacy)
    }

    fn column_domain(id: &str) -> Domain {
        match id {
            "role" => Domain::Words(&["follower", "pre-candidate", "candidate", "leader"]),
            "term" | "commit" | "length" | "applied" | "snapshot" => Domain::Number,
            "leader" | "voted_for" | "votes" | "members" => Domain::Nodes,
            "next" | "match" | "carried" => Domain::PerNode(&[]),
            "store" => Domain::Pairs,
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

    fn narrate(note: &Note, state: Option<&State>, roster: &Roster) -> Option<Phrase> {
        Some(narration::narrate(note, state, roster).about(note_columns::of(note)))
    }

    fn note_kind(note: &Note) -> &'static str {
        note.into()
    }

    fn note_kinds() -> &'static [&'static str] {
        Note::VARIANTS
    }

    fn kind(message: &Message) -> &'static str {
        match message {
            // A node asks whether it would be elected, without starting a new term.
            Message::RequestVote(RequestVote { is_pre_vote: true, .. }) => "PreVote",
            // A voter says whether it would grant its vote.
            Message::RequestVoteResponse(RequestVoteResponse { is_pre_vote: true, .. }) => "PreVoteResponse",
            Message::RequestVote(_) => "RequestVote",
            Message::RequestVoteResponse(_) => "RequestVoteResponse",
            Message::AppendEntries(_) => "AppendEntries",
            Message::AppendEntriesResponse(_) => "AppendEntriesResponse",
            Message::InstallSnapshot(_) => "InstallSnapshot",
            Message::InstallSnapshotResponse(_) => "InstallSnapshotResponse",
            Message::TimeoutNow { .. } => "TimeoutNow",
            Message::ClientRequest { .. } => "ClientRequest",
            Message::ClientResponse { .. } => "ClientResponse",
        }
    }

    fn label(message: &Message) -> String {
        explain::label(message)
    }

    fn kinds() -> &'static [&'static str] {
        &[
            "PreVote",
            "PreVoteResponse",
            "RequestVote",
            "RequestVoteResponse",
            "AppendEntries",
            "AppendEntriesResponse",
            "InstallSnapshot",
            "InstallSnapshotResponse",
            "TimeoutNow",
            "ClientRequest",
            "ClientResponse",
        ]
    }

    fn describe(message: &Message, roster: &Roster) -> String {
        explain::describe(message, roster)
    }

    fn timer_word(timer: &Timer, _: &Roster) -> String {
        match timer {
            Timer::Replicate => "replicate".to_owned(),
            Timer::ElectionTimeout => "no_leader".to_owned(),
            Timer::Candidacy => "election".to_owned(),
            Timer::Quorum => "quorum".to_owned(),
            Timer::Sticky => "sticky".to_owned(),
            Timer::Lease(round) => format!("lease:{round}"),
            Timer::Transfer => "transfer".to_owned(),
            Timer::Answer(number) => match AnswerTimer::decode(*number) {
                AnswerTimer::Pending => "answer:pending".to_owned(),
                AnswerTimer::Forwarded(ticket) => format!("answer:{ticket}"),
            },
            Timer::Saved(index) => format!("saved:{index}"),
        }
    }

    fn timer_title(timer: &Timer, _: &Roster) -> String {
        match timer {
            Timer::Replicate => "next heartbeat".to_owned(),
            Timer::ElectionTimeout | Timer::Candidacy => "election timeout".to_owned(),
            Timer::Quorum => "quorum check".to_owned(),
            Timer::Sticky => "leader stickiness".to_owned(),
            Timer::Lease(round) => format!("lease of round {round}"),
            Timer::Transfer => "transfer timeout".to_owned(),
            Timer::Answer(number) => match AnswerTimer::decode(*number) {
                AnswerTimer::Pending => "timeout of pending writes".to_owned(),
                AnswerTimer::Forwarded(ticket) => format!("timeout of request {ticket}"),
            },
            Timer::Saved(index) => format!("disk write of entry {index}"),
        }
    }

    fn read_request(words: &[&str], roster: &Roster) -> Result<Request, String> {
        script::read(words, roster)
    }

    fn client_of(request: &Request) -> Option<&str> {
        match request {
            Request::Write { session, .. } | Request::Read { session, .. } | Request::CompareAndSet { session, .. } => {
                Some(&session.as_ref()?.client)
            }
            Request::Transfer { .. } | Request::Change(_) | Request::Compact { .. } => None,
        }
    }

    fn runtime_traits(_: &Params) -> RuntimeTraits {
        RuntimeTraits {
            reads: &["read"],
            forward_timer: Some("answer:"),
            numbers_requests: true,
            ..RuntimeTraits::default()
        }
    }

    fn obstacle(state: &State) -> Option<Obstacle> {
        state.leader.is_none().then_some(Obstacle::Leaderless)
    }

    fn keeps_request_ids(_: &State) -> bool {
        true
    }

    fn is_read(request: &Request) -> bool {
        matches!(request, Request::Read { .. })
    }

    fn is_failed_comparison(request: &Request, why: &str) -> bool {
        response::is_mismatch(request, why)
    }

    fn takes_effect_once(request: &Request) -> bool {
        matches!(request, Request::Write { session: Some(_), .. } | Request::CompareAndSet { session: Some(_), .. })
    }

    fn key_of(request: &Request) -> Option<Arc<str>> {
        properties::key_of(request)
    }

    fn held_after(request: &Request, held: Option<&str>, answer: Option<&str>) -> Option<Option<Arc<str>>> {
        properties::held_after(request, held, answer)
    }

    fn request_in_words(request: &Request, roster: &Roster) -> Option<String> {
        Some(narration::request_in_words(request, roster))
    }

    fn request_info(request: &Request, node: Option<&NodeView<'_, Self>>) -> Option<RequestInfo> {
        clients::evidence::request_info(request, node.map(|node| node.state))
    }

    fn evidence(receipt: &Receipt, node: &NodeView<'_, Self>, _: &[&Note]) -> Evidence {
        clients::evidence::evidence(receipt, node)
    }

    fn write_request(request: &Request, roster: &Roster) -> String {
        script::write(request, roster)
    }
}
