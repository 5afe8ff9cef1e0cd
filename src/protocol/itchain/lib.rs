//! it-chain: peers discover each other, elect a leader, and commit transactions in blocks with PBFT.
//!
//! This is an independent implementation modelled on [it-chain/engine](https://github.com/it-chain/engine) and its
//! design documents. "The first implementation" in comments and rule descriptions refers to that project's code.
//!
//! A node consists of components that communicate through topics on an in-process event bus: gateway, peer, txpool,
//! consensus, blockchain, ivm and api.
//!
//! # From the design documents to the code
//!
//! A rule is a file in `rules/`, and a handler is a function with the path of its module.
//!
//! The P2P component's document has four scenarios and four messages:
//!
//! | P2P component | rules | handler |
//! |---|---|---|
//! | Initialization: a node enters itself in its table, and leads. | | `step::start` |
//! | Synchronization: a new connection adds a peer, and the ends exchange tables. | | `peers::peer::connection_created` |
//! | Synchronization: a node follows the leader of a larger table. | | `peers::peer::receive_table` |
//! | Synchronization: it dials the listed nodes that it lacks. | `dial_unknown` | `peers::peer::dial_unknown` |
//! | A disconnected node leaves the table. | `delete_gone` | `peers::peer::connection_closed` |
//! | A disconnected leader causes an election. | `elect_on_loss`, `small_cluster` | `peers::election::leader_deleted`, `peers::election::handle_timeout` |
//! | `PLTableDeliverProtocol` | | `peers::peer::receive_table` |
//! | `RequestVoteProtocol` | `vote_once` | `peers::election::request_vote` |
//! | `VoteLeaderProtocol` | `majority` | `peers::election::vote_leader`, `peers::election::win_if_enough` |
//! | `UpdateLeaderProtocol` | | `peers::election::update_leader` |
//!
//! The working note follows a node from its boot to a transaction. For the last four rows it has only headings, which
//! the project's other documents and its code fill in:
//!
//! | working note | rules | handler |
//! |---|---|---|
//! | Boot: the gateway connects nodes, and a message queue connects components. | | `peers::gateway::opened`, `bus::dispatch::run` |
//! | Boot: the first node has no leader until it is dialled. | `lead_on_first_dial` | `peers::peer::connection_created` |
//! | Joining: a later node dials any member. | | `api::ask`, `peers::gateway::dial` |
//! | Joining: the others are told of the newcomer. | `announce_newcomers` | `peers::peer::connection_created` |
//! | Joining: all learn who leads. | `ask_leader` | `peers::peer::receive_leader` |
//! | A client's transaction is created, pooled and saved. | `durable_pool` | `ledger::txpool::create`, `ledger::txpool::store` |
//! | Creating a block | `keep_until_commit` | `ledger::txpool::batch`, `ledger::blockchain::create_block` |
//! | Consensus: Propose, Prevote, PreCommit | `leader_only`, `quorum_two_thirds` | `agreement::consensus::propose`, `agreement::consensus::receive_propose`, `agreement::consensus::receive_vote` |
//! | Storing a block | `check_at_storing` | `ledger::blockchain::commit`, `ledger::ivm::committed` |
//! | Propagating blocks | `sync_on_join`, `catch_up`, `fetch_elsewhere`, `stage_while_syncing` | `ledger::blockchain::catch_up`, `ledger::blockchain::receive_block` |
//!
//! Two more ideas are in the project's other notes:
//!
//! | other notes | rules | handler |
//! |---|---|---|
//! | Tables are gossiped. | `gossip_tables` | `peers::peer::gossip` |
//! | The leader rotates. | `rotate_leader` | `peers::election::rotate` |
//!
//! # Fixes and additions
//!
//! | what | rules | handler |
//! |---|---|---|
//! | Elections have terms, and each counts its own votes. | `terms`, `count_anew`, `accept_winner` | `peers::election::become_candidate`, `peers::election::update_leader` |
//! | The later term decides between two leaders, and then the name. | `leader_by_term`, `tie_smaller_leader`, `spread_leader` | `peers::peer::receive_table`, `peers::election::follow_and_announce` |
//! | A failed election is repeated, with longer waits. | `elect_again`, `grow_waits` | `peers::election::handle_deadline`, `peers::election::wait` |
//! | A node that has a leader names it to a candidate, and checks that it is up. | `tell_candidates`, `check_leader` | `peers::election::request_vote` |
//! | A rotating leader repeats its hand-over. | `repeat_hand_over` | `peers::election::await_leader` |
//! | A restarted node dials its peers and looks for a leader. | `dial_remembered`, `elect_on_return` | `step::start` |
//! | Connections survive crossed dials, and lost ones are dialled again. | `keep_crossed_dials`, `redial` | `peers::gateway::opened`, `peers::gateway::redial` |
//! | A vote is for one valid block, whose seal covers all its fields. | `check_before_voting`, `votes_name_block`, `count_own_vote`, `seal_covers_all` | `agreement::consensus::receive_propose`, `agreement::consensus::vote` |
//! | Early messages wait for their round, and stale ones are dropped. | `look_again`, `drop_stale_votes` | `agreement::consensus::buffer_early_vote`, `agreement::consensus::take_all_early` |
//! | As in PBFT, a view change replaces a silent leader, and votes are durable. | `view_change`, `leader_in_turn`, `repeat_votes`, `keep_promises` | `agreement::view_change::handle_leader_timeout`, `agreement::view_change::receive` |
//! | The leader polls peers that may have missed something. | `ask_standing` | `agreement::status_poll::ask` |
//! | Quorums are counted among members that only a block can change. | `agreed_members`, `count_absent` | `agreement::membership::decides`, `agreement::membership::change` |
//! | The leader admits newcomers and removes absent members. | `manage_members` | `agreement::roll_call::call`, `agreement::roll_call::next_members` |
//! | Networks that were founded apart compare their founders when they meet. | `compare_founders` | `peers::meeting::receive_greeting` |
//!
//! # Layout
//!
//! `step` passes an event to `peers::gateway`, to `api` or to the component that owns the timer. `bus` then dispatches the
//! published topics to the components in `peers`, `ledger` and `agreement` until its queue is empty. `wire` has the
//! bytes of a message over sockets. `presentation` has the tables, the sentences
//! and the words of scripts.
#![cfg(not(all(test, target_arch = "wasm32")))] // `wasm-pack test` runs only tests/bindings.
#![deny(missing_docs)]

use consensus_lab_api::{collections, node, view};

mod agreement;
mod answers;
mod api;
mod bus;
mod byzantine;
mod ledger;
mod message;
mod note;
mod params;
mod peers;
mod presentation;
mod properties;
mod rules;
mod state;
mod step;
mod wire;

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
pub use message::{Leader, Message, Request, TERM_MAX, Term, Timer};
pub use params::{Engine, Params};
pub use rules::{Rules, Switches};
pub use state::{Consensus, Link, Peers, Source, State, Sync};

pub use bus::topic::Component;
pub use ledger::contracts::WorldState;
pub use note::Note;
pub use properties::Observer;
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
        step::handle(ctx, state, event, Bus::new(out));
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
