//! How networks meet (`compare_founders`).
//!
//! Networks that were founded separately share a genesis block, but not their members, terms or later blocks. So each
//! connection begins with a [`Greeting`], and its other messages count only if both ends have the same founders. A node
//! that changes its network closes its connections first, so a connection never carries the messages of two networks.
//! Nodes that are configured as founders of one network skip the greeting.
//!
//! This runs before the components, because changing the network resets all of them.

use serde::{Deserialize, Serialize};

use crate::ItChain;
use crate::agreement::membership;
use crate::bus::Bus;
use crate::bus::topic::Topic;
use crate::collections::{SortedMap, SortedSet};
use crate::ledger::contracts::WorldState;
use crate::ledger::disk::{Ballot, Durable, Write};
use crate::ledger::members::{Members, has_transactions};
use crate::ledger::network::{Departure, Greeting, Summary};
use crate::message::{Message, StateId, Timer};
use crate::node::{Connection, Context, Delay, NodeId};
use crate::note::Note;
use crate::state::{Blockchain, Consensus, Peers, State};

use super::known::table_of;
use super::{election, gateway, peer};

/// One connection with a peer.
type Channel = (NodeId, Connection);

/// What a node knows of its own network and of its peers' networks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Networks {
    /// Whether the rule was on in the node's last step. The observer cannot see the rules.
    pub are_compared: bool,
    /// The network that this node has joined, as it was then; `None` at its founders.
    pub joined: Option<Summary>,
    /// One entry for each network that this node has left.
    pub left: Vec<Departure>,
    /// For each open connection that has brought a greeting, whether that was of this node's network.
    is_own: SortedMap<Channel, bool>,
    /// The nodes whose chains can never merge with this one's.
    pub refused: SortedSet<NodeId>,
}

impl Networks {
    pub fn from_disk(ctx: &Context<ItChain>, disk: &Durable) -> Self {
        Self { are_compared: applies(ctx), joined: disk.joined.clone(), left: disk.left.clone(), ..Self::default() }
    }
}

fn applies(ctx: &Context<ItChain>) -> bool {
    ctx.rules.compares_founders(&ctx.params)
}

/// Records whether the rule is on in this step.
pub fn apply_rule(ctx: &Context<ItChain>, state: &mut State) {
    state.gateway.networks.are_compared = applies(ctx);
}

/// Holds back a message over an open connection that is not trusted, and asks the sender for its greeting. Returns
/// whether the components get the message.
pub fn screen(ctx: &Context<ItChain>, state: &State, channel: Channel, bus: &mut Bus<'_>) -> bool {
    if is_trusted(ctx, state, channel) || !state.gateway.is_open(channel.0, channel.1) {
        return true;
    }
    bus.note(Note::AwaitsFounders(channel.0));
    greet(state, channel, true, bus);
    false
}

/// Greets the other end of a new connection.
pub fn opened(ctx: &Context<ItChain>, state: &mut State, channel: Channel, bus: &mut Bus<'_>) {
    let mut is_own = std::mem::take(&mut state.gateway.networks.is_own);
    is_own.retain(|known, _| *known != channel && state.gateway.is_open(known.0, known.1));
    state.gateway.networks.is_own = is_own;
    if !is_trusted(ctx, state, channel) {
        greet(state, channel, is_cofounder(ctx, channel.0), bus);
        greet_later(ctx, channel.0, bus);
    }
}

/// Greets a connected peer again unless it is of this network. A greeting may have been lost, or be out of date.
pub fn greet_again(ctx: &Context<ItChain>, state: &State, peer: NodeId, bus: &mut Bus<'_>) {
    if let Some(link) = state.gateway.links.get(&peer).filter(|link| !is_trusted(ctx, state, (peer, link.used))) {
        greet(state, (peer, link.used), true, bus);
        greet_later(ctx, peer, bus);
    }
}

/// Whether messages may be sent. Receivers screen them, except that a founder takes its co-founders on trust.
pub fn may_send(ctx: &Context<ItChain>, state: &State, channel: Channel) -> bool {
    !is_cofounder(ctx, channel.0) || is_trusted(ctx, state, channel)
}

/// Whether this node has refused a peer's chain.
pub fn has_refused(ctx: &Context<ItChain>, state: &State, peer: NodeId) -> bool {
    applies(ctx) && state.gateway.networks.refused.contains(&peer)
}

/// Whether this node may have voted at a round's height before it left its network and returned.
pub fn has_forgotten_votes(state: &State, round: StateId) -> bool {
    own_departure(state).is_some_and(|departure| round.height <= departure.height)
}

fn own_departure(state: &State) -> Option<&Departure> {
    state.gateway.networks.left.iter().find(|departure| departure.founders == state.ivm.members.founders)
}

fn is_cofounder(ctx: &Context<ItChain>, peer: NodeId) -> bool {
    ctx.cluster.contains(&ctx.me) && ctx.cluster.contains(&peer)
}

/// Whether the messages of a connection count.
pub fn is_trusted(ctx: &Context<ItChain>, state: &State, channel: Channel) -> bool {
    let networks = &state.gateway.networks;
    let is_presumed = || networks.joined.is_none() && networks.left.is_empty() && is_cofounder(ctx, channel.0);
    !applies(ctx) || networks.is_own.get(&channel).copied().unwrap_or_else(is_presumed)
}

/// The latest that this node knows of its network, even if it is still fetching the blocks.
fn summary(state: &State) -> Summary {
    let (chain, members) = (&state.blockchain.chain, &state.ivm.members);
    match &state.gateway.networks.joined {
        Some(joined) if joined.height > chain.height() => joined.clone(),
        _ => Summary {
            genesis: chain.get(0).map(|block| block.seal.short()).unwrap_or_default(),
            founders: members.founders.clone(),
            height: chain.height(),
            size: members.nodes.len() as u64,
            has_transactions: chain.iter().any(|block| has_transactions(block)),
        },
    }
}

fn greet(state: &State, (peer, over): Channel, is_asking: bool, bus: &mut Bus<'_>) {
    bus.greet(peer, over, Greeting { network: summary(state), is_asking });
}

fn greet_later(ctx: &Context<ItChain>, peer: NodeId, bus: &mut Bus<'_>) {
    bus.set_timer(Timer::Redial(peer), Delay::exactly(ctx.params.redial_ms));
}

/// Compares a peer's network with this node's, and then trusts the connection, refuses it or changes networks.
pub fn receive_greeting(
    ctx: &Context<ItChain>,
    state: &mut State,
    channel: Channel,
    greeting: Greeting,
    bus: &mut Bus<'_>,
) {
    let Greeting { network: theirs, is_asking } = greeting;
    let (own, peer) = (summary(state), channel.0);
    if is_asking {
        greet(state, channel, false, bus);
    }
    if own.genesis != theirs.genesis {
        bus.note(Note::RefusesGenesis(peer));
        refuse(state, peer, bus);
    } else if theirs.founders == own.founders || theirs.founders.is_empty() {
        bus.note(Note::SharesFounders(peer));
        accept(ctx, state, channel, is_asking, bus);
    } else if own.founders.is_empty() {
        bus.note(Note::LearnsFounders(peer));
        reconnect(state, Some(peer), bus);
        join(ctx, state, theirs, bus);
        accept(ctx, state, channel, is_asking, bus);
    } else if own.has_transactions && theirs.has_transactions {
        bus.note(Note::RefusesHistory(peer));
        refuse(state, peer, bus);
    } else {
        state.gateway.networks.is_own.insert(channel, false);
        if theirs.outranks(&own, &ctx.roster) && !may_have_committed(ctx, state) {
            bus.note(Note::Yields(peer));
            leave(ctx, state, bus);
            reconnect(state, None, bus);
            join(ctx, state, theirs, bus);
        } else {
            bus.note(Note::KeepsNetwork(peer));
            bus.publish(Topic::ConnectionClosed { peer });
            greet_later(ctx, peer, bus);
        }
    }
}

/// Trusts a connection from now on. A peer that `has_asked` has dropped what this node sent it before.
fn accept(ctx: &Context<ItChain>, state: &mut State, channel: Channel, has_asked: bool, bus: &mut Bus<'_>) {
    let (peer, over) = channel;
    let has_missed_table = has_asked || !may_send(ctx, state, channel);
    state.gateway.networks.is_own.insert(channel, true);
    state.gateway.networks.refused.remove(&peer);
    let is_used = state.gateway.links.get(&peer).is_some_and(|link| link.used == over);
    if is_used && !state.gateway.dialling.contains(&peer) {
        bus.cancel_timer(Timer::Redial(peer));
    }
    if !state.peers.table().contains(&peer) {
        bus.publish(Topic::ConnectionCreated { peer, over });
    } else if has_missed_table {
        bus.deliver(peer, Message::Table(table_of(state)));
        bus.publish(Topic::TablePushed(peer));
        if state.blockchain.sync.as_ref().is_some_and(|sync| sync.from == peer) {
            bus.deliver(peer, Message::RequestHeight);
        }
    }
    peer::continue_joining(state, peer, bus);
}

fn refuse(state: &mut State, peer: NodeId, bus: &mut Bus<'_>) {
    state.gateway.networks.refused.insert(peer);
    bus.publish(Topic::ConnectionClose(peer));
}

/// Whether another node may have stored transactions with this one's PreCommit. No node leaves while that can be so,
/// which leaves every stored transaction its quorum. It cannot be so once too many members have left.
fn may_have_committed(ctx: &Context<ItChain>, state: &State) -> bool {
    let has_left = |node| state.gateway.networks.is_own.iter().any(|((peer, _), is_own)| *peer == node && !is_own);
    state.consensus.promise.lock.as_ref().is_some_and(|lock| has_transactions(&lock.block))
        && membership::could_be_quorum(&ctx.rules, state, &|node| !has_left(node))
}

/// Drops the chain, the leader and the votes. The pool stays, so its transactions go into the other chain.
fn leave(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    let voted = state.consensus.promise.voted.as_ref().map_or(0, |(round, _)| round.height);
    let earlier = own_departure(state).map_or(0, |departure| departure.height);
    let departure = Departure {
        founders: state.ivm.members.founders.clone(),
        height: voted.max(earlier),
        term: state.peers.ballot.term,
    };
    bus.out().save(Write::Left(departure.clone()));
    departure.record_in(&mut state.gateway.networks.left);
    for timer in [Timer::Election, Timer::ElectionLimit, Timer::View, Timer::Sync, Timer::Standing, Timer::RollCall] {
        bus.cancel_timer(timer);
    }
    let joining = std::mem::take(&mut state.peers.joining);
    state.peers = Peers::new(ctx.me);
    state.peers.joining = joining;
    state.consensus = Consensus { equivocates: state.consensus.equivocates, ..Consensus::default() };
    state.blockchain = Blockchain { chain: state.blockchain.chain.only_genesis(), ..Blockchain::default() };
    state.ivm = WorldState::default();
    state.txpool.pool.values_mut().for_each(|pooled| pooled.sent_to = None);
}

fn join(ctx: &Context<ItChain>, state: &mut State, network: Summary, bus: &mut Bus<'_>) {
    state.ivm.members = Members::founded_by(network.founders.clone());
    if let Some(term) = own_departure(state).map(|departure| departure.term) {
        state.peers.ballot = Ballot::forgotten(term);
        bus.out().save(Write::Ballot(state.peers.ballot));
        election::begin(ctx, state, bus);
    }
    bus.out().save(Write::Joined(Box::new(network.clone())));
    state.gateway.networks.joined = Some(network);
}

/// Replaces the connections, whose other ends take this node for what it was.
fn reconnect(state: &mut State, but: Option<NodeId>, bus: &mut Bus<'_>) {
    state.gateway.networks.is_own = SortedMap::new();
    state.gateway.links.retain(|peer, link| {
        if Some(*peer) == but {
            return true;
        }
        gateway::disconnect(*peer, *link, bus);
        bus.publish(Topic::ConnectionClosed { peer: *peer });
        bus.publish(Topic::ConnectionDial(*peer));
        false
    });
}
