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
//! # From the sources to the code
//!
//! A rule is a file in `rules/`, and a handler is a function with the path of its module.
//!
//! The talk adds one rule at a time, each after a run that fails without it:
//!
//! | talk | rules | handler |
//! |---|---|---|
//! | A leader keeps a log of the writes. | `persist` | `clients::client::write` |
//! | One node leads, and the others follow. | `one_leader`, `start_as_followers` | `start` |
//! | The leader sends its log to the followers. | `replicate`, `push` | `replication::send::handle_heartbeat_timer`, `replication::send::push` |
//! | A follower passes a write on to the leader. | `forward` | `clients::client::forward` |
//! | A follower that hears no leader times out, after a random wait. | `timeout`, `random_timers` | `elections::election::handle_election_timeout`, `elections::roles::waiting_time` |
//! | A candidate votes for itself and asks the others, again if need be. | `candidate`, `election_retry` | `elections::election::become_candidate`, `elections::election::handle_candidate_timeout` |
//! | A node has one vote. | `vote_once` | `elections::votes::handle_request_vote` |
//! | A majority makes a leader. | | `elections::election::count_votes`, `elections::election::become_leader` |
//! | A voter refuses a shorter log. | `log_length_vote` | `elections::votes::is_up_to_date` |
//! | A higher term turns any node into a follower. | `term`, `candidate_yields`, `leader_steps_down`, `leader_heeds_candidates` | `elections::roles::update_term` |
//! | A candidate follows a leader, but no node follows one of an earlier term. | `candidate_steps_down`, `ignore_stale` | `elections::roles::accept_leader` |
//! | Entries have terms, which decide between two logs. | `entry_term`, `log_term_vote` | `elections::votes::is_up_to_date` |
//! | Only the missing entries are sent, and they replace those that conflict. | `incremental`, `consistency_check` | `replication::send::send_entries`, `replication::entries::append_entries` |
//! | An entry is committed once a majority has it. | `commit` | `replication::commit::advance_commit_index` |
//! | Its code differs from the paper in votes. | `never_reset_vote`, `reset_vote_as_follower`, `leader_grants_vote` | `elections::roles::update_term`, `elections::roles::become_follower`, `elections::votes::handle_request_vote` |
//! | Its code differs from the paper in stale messages. | `follow_any_leader`, `silent_refusal`, `silent_step_down` | `elections::roles::accept_leader`, `elections::votes::handle_request_vote` |
//! | Its code differs from the paper in commitment. | `commit_guard`, `commit_when_equal` | `replication::entries::handle_append_entries`, `replication::commit::new_commit_index` |
//!
//! | paper | rules | handler |
//! |---|---|---|
//! | Figure 2: persistent state | `durable_vote`, `durable_log` | `elections::roles::save_vote`, `state::save_log` |
//! | Figure 2: `RequestVote` | `rest_after_vote` | `elections::votes::handle_request_vote` |
//! | Figure 2: its response | `check_vote_term`, `heed_answers` | `elections::votes::handle_request_vote_response` |
//! | Figure 2: `AppendEntries` | `batching` | `replication::entries::handle_append_entries` |
//! | Figure 2: its response | `fast_backup` | `replication::followers::handle_append_entries_response` |
//! | Figure 2: applying committed entries | | `replication::commit::apply_committed` |
//! | Figure 4: follower, candidate, leader | | `elections::roles::become_follower`, `elections::election::become_candidate`, `elections::election::become_leader` |
//! | §5.4.2: entries of earlier terms | `own_term_commit` | `replication::commit::new_commit_index` |
//! | §6: membership changes | `joint_consensus`, `removed_leader_steps_down` | `members::changes::begin`, `members::changes::advance` |
//! | §7: snapshots | `compaction` | `replication::snapshot::take_if_due` |
//! | Figure 13: `InstallSnapshot` | `install_snapshot`, `chunked_snapshots` | `replication::snapshot::send`, `replication::install::handle_install_snapshot` |
//! | §8: clients | `client_sessions`, `no_op` | `clients::client::handle_request`, `storage::store::apply_once`, `elections::election::become_leader` |
//!
//! | thesis | rules | handler |
//! |---|---|---|
//! | §3.10: leadership transfer and `TimeoutNow` | `leadership_transfer` | `elections::transfer::begin`, `elections::election::handle_timeout_now` |
//! | §4.1: one change at a time, with its later correction | `one_change_at_a_time`, `own_term_before_change` | `members::changes::change_error` |
//! | §4.2.1: learners | `learners` | `members::changes::has_caught_up` |
//! | §4.2.3: disruptive servers | `leader_stickiness` | `elections::roles::start_stickiness` |
//! | §6.2: CheckQuorum | `check_quorum` | `elections::election::check_quorum` |
//! | §6.4: ReadIndex and leases | `read_index`, `lease_read` | `clients::reads::begin`, `clients::reads::has_lease` |
//! | §9.6: PreVote | `pre_vote` | `elections::election::become_pre_candidate` |
//! | §10.2.2: pipelining | `pipelining` | `replication::send::send_entries` |
//!
//! # Additions
//!
//! | what | rules | handler |
//! |---|---|---|
//! | The log holds commands for a key-value store, including compare-and-set and deletion. | | `storage::store::execute` |
//! | In real time, the store is larger, and notices a reused serial number. | | `clients::client::extend_store` |
//! | The answer to a forwarded request is relayed, or times out. | | `clients::client::handle_client_response`, `clients::client::handle_forward_timeout` |
//! | A former leader tells its clients that the outcome is unknown. | | `clients::answers::give_up_pending` |
//! | A leader counts its own entries only once its disk has them. | | `replication::commit::handle_log_persisted` |
//! | A stale read that etcd once had can be switched on. | `reuse_read_id` | `clients::reads::acknowledged_round` |
//!
//! # Layout
//!
//! This module dispatches events to the handlers in `clients`, `elections`, `replication` and `members`, which use
//! `storage` and consult `rules`. Handlers record their decisions as notes. `wire` has the bytes of a message
//! over sockets. `presentation` has the tables, the sentences and the words of scripts.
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

mod clients;
mod elections;
mod members;
mod message;
mod note;
mod numbers;
mod params;
mod presentation;
mod properties;
mod replication;
mod rules;
mod state;
mod storage;
mod wire;

#[cfg(test)]
mod tests;

use crate::node::{
    Context, Effects, Event, Ignored, Importance, KeyFields, NodeId, Observation, Property, Protocol, Sometimes,
    fingerprint_of,
};
use consensus_lab_api::registry::Registration;

use clients::{answers, client, reads};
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
pub use state::{Changing, Incoming, LocalClient, Origin, Pending, Progress, Read, Role, State};
pub use storage::disk::{Applied, Persistent, Snapshot, Write};
pub use storage::entry::{ClientSession, Command, Entry, Proposal};
pub use storage::log::{Base, Log};
pub use storage::store::{Client, Outcome, Part, Store};

pub use note::Note;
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
        if ctx.is_real_time {
            out.apply(Applied::values_of(&state.store));
        }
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
            Event::Request(request) => {
                let client = LocalClient { request: request.clone(), id: Ignored(ctx.request_id) };
                client::handle_request(ctx, state, Origin::Here(client), request, out);
            }
            Event::Connected { .. } | Event::Disconnected { .. } => out.note(Note::HasNoConnections),
        }
        transfer::confirm(state, out);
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
        Timer::Pending => answers::give_up_pending(state, out),
        Timer::Forwarded(ticket) => client::handle_forward_timeout(state, ticket, out),
        Timer::Saved(index) => commit::handle_log_persisted(ctx, state, index, out),
    }
}

/// [`Raft`] for a registry. The type-erased adapter is compiled here, once, and not in each crate that uses it.
pub fn registration() -> Registration {
    Registration::of::<Raft>()
}
