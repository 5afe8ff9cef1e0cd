//! The state of a running node. The sorted peer list, the host and the number of open connections are cached, so that a
//! step does not have to recompute them.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::SortedSet;
use crate::node::{Connection, Context, NODES_MAX, NodeId, fingerprint_of};

use super::WaterCraft;
use super::addresses::address::Address;
use super::hosts::replaced::Replaced;
use super::message::List;
use super::params::HostPolicy;
use super::peers::digest::Digested;
use super::users::held::Held;
use super::users::pending::Pending;
use super::versions::client::Client;
use super::versions::majority::Majority;

/// Maximum number of peers.
pub const PEERS_MAX: usize = NODES_MAX;
/// Maximum number of received user messages that a node keeps; the oldest is evicted first.
pub const INBOX_MAX: usize = 20;

/// A node's progress in joining a network.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Phase {
    /// Started without a contact.
    Founding,
    /// Dialling a contact, or waiting for its introduction.
    Joining,
    /// Introduced to a network, or the host of its own.
    Settled,
}

/// A node's role, in its own view.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    /// Not yet part of a network.
    Joining,
    /// Follows a host.
    Member,
    /// Pings the members and maintains the authoritative peer list and register.
    Host,
}

/// A node's role at its previous tick.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Previously {
    /// There has been no tick since the node was introduced.
    New,
    Member,
    Host,
}

/// Which side initiated the contact between two nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Meeting {
    /// This node dialled.
    Dialled,
    /// The peer dialled.
    WasDialled,
}

/// A known node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Peer {
    /// The active connection; `None` if it has not opened yet or has closed.
    pub connection: Option<Connection>,
    /// The other one of two crossed connections.
    pub second: Option<Connection>,
    pub meeting: Meeting,
    /// Whether the peer outranks this host, which has not yielded to it.
    pub is_passed_over: bool,
    /// Whether the peer has connected but has not yet shown which network it belongs to.
    pub is_stranger: bool,
}

impl Peer {
    /// Makes `over` the active connection.
    pub fn connect(&mut self, over: Connection) {
        self.connection = Some(over);
        self.second = self.second.filter(|second| *second != over);
    }
}

/// A user message that was received.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Received {
    pub author: NodeId,
    pub text: String,
}

/// The complete in-memory state of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct State {
    /// The node's progress in joining a network.
    pub phase: Phase,
    /// The node's role at its previous tick.
    pub previously: Previously,
    /// The current host, which may be this node. Recomputed only when one of its inputs changes.
    pub host: NodeId,
    /// The policy under which the host was chosen.
    pub policy: HostPolicy,
    peers: Digested<Peer>,
    /// The ids of all peers and of this node, in ascending order.
    listed: Arc<[NodeId]>,
    listed_digest: u64,
    open_count: u32,
    /// A fingerprint of only the peer ids and their active connections.
    members: u64,
    /// Peers whose ping timeout has expired.
    pub silent: SortedSet<NodeId>,
    /// Nodes with a dial in progress.
    pub dialling: SortedSet<NodeId>,
    /// The latest peer list from the current host, if any.
    pub acknowledged: Option<Arc<[NodeId]>>,
    /// The address book, with the backoff state of each address.
    pub addresses: Digested<Address>,
    /// Ticks since the last round of redialling or, for a newcomer, how often it has repeated its request.
    pub ticks_since_redial: u8,
    /// For how many ticks a newcomer has waited for its dials.
    pub(crate) ticks_dialling: u8,
    /// For how many ticks in a row a member has had addresses that are not in its peer list.
    pub(crate) ticks_with_former_peers: u32,
    /// The latest user messages, oldest first.
    pub received: Vec<Received>,
    /// This node's copy of the register.
    pub register: Held,
    /// The record of unreachable and replaced hosts.
    pub replaced: Replaced,
    /// Sets that the host has not acknowledged, oldest first.
    pub(crate) pending: Vec<Pending>,
    /// Takes the place of `pending` if values have versions.
    pub(crate) client: Client,
    /// In real time, the changes that wait for a majority.
    pub(crate) majority: Majority,
}

impl State {
    /// The state of a newly started node with no peers.
    pub fn new(ctx: &Context<WaterCraft>, phase: Phase) -> Self {
        Self {
            phase,
            previously: Previously::New,
            host: ctx.me,
            policy: ctx.params.host,
            peers: Digested::default(),
            listed: Arc::new([ctx.me]),
            listed_digest: fingerprint_of(&[ctx.me]),
            open_count: 0,
            members: 0,
            silent: SortedSet::new(),
            dialling: SortedSet::new(),
            acknowledged: None,
            addresses: Digested::default(),
            ticks_since_redial: 0,
            ticks_dialling: 0,
            ticks_with_former_peers: 0,
            received: Vec::new(),
            register: Held::default(),
            replaced: Replaced::default(),
            pending: Vec::new(),
            client: Client::default(),
            majority: Majority::new(ctx),
        }
    }

    /// This node's role, in its own view.
    pub fn role(&self, me: NodeId) -> Role {
        match self.phase {
            Phase::Founding | Phase::Joining => Role::Joining,
            Phase::Settled if self.host == me => Role::Host,
            Phase::Settled => Role::Member,
        }
    }

    /// The host, or `None` if this node has not joined a network yet.
    pub fn settled_host(&self) -> Option<NodeId> {
        (self.phase == Phase::Settled).then_some(self.host)
    }

    /// A known peer.
    pub fn peer(&self, node: NodeId) -> Option<&Peer> {
        self.peers.get(node)
    }

    /// Whether a node is among the known peers.
    pub fn knows(&self, node: NodeId) -> bool {
        self.peers.contains(node)
    }

    /// Iterates over the peers in order of id.
    pub fn peers(&self) -> impl Iterator<Item = (NodeId, &Peer)> {
        self.peers.iter()
    }

    /// The number of peers.
    pub fn peers_len(&self) -> usize {
        self.peers.len()
    }

    /// The number of peers with an open connection.
    pub fn open_len(&self) -> usize {
        self.open_count as usize
    }

    /// A fingerprint of the peer ids and their active connections.
    pub fn members(&self) -> u64 {
        self.members
    }

    /// A fingerprint of the whole peer table.
    pub fn peers_digest(&self) -> u64 {
        self.peers.digest()
    }

    /// The active connection to a peer, if it is open.
    pub fn connection(&self, peer: NodeId) -> Option<Connection> {
        self.peers.get(peer)?.connection
    }

    /// The peers with an open connection.
    pub fn open(&self) -> impl Iterator<Item = (NodeId, Connection)> {
        self.peers.iter().filter_map(|(node, peer)| Some((node, peer.connection?)))
    }

    /// The ids of all peers and of this node, in ascending order.
    pub fn listed(&self) -> &Arc<[NodeId]> {
        &self.listed
    }

    /// A fingerprint of [`listed`](Self::listed).
    pub fn listed_digest(&self) -> u64 {
        self.listed_digest
    }

    /// The list that this node sends.
    pub fn list(&self) -> List {
        let host = (self.phase != Phase::Joining).then_some(self.host);
        List { peers: Arc::clone(&self.listed), host }
    }

    /// Adds peers. `added` must be sorted, contain neither a known peer nor this node, and stay within the peer limit.
    pub fn add_peers(&mut self, added: &[NodeId], peer: &Peer) {
        for &node in added {
            self.open_count += u32::from(peer.connection.is_some());
            self.members ^= fingerprint_of(&(node, peer.connection));
            self.peers.insert(node, peer.clone());
        }
        let mut listed = Vec::with_capacity(self.listed.len() + added.len());
        let mut rest = added;
        for &known in self.listed.iter() {
            let before = rest.partition_point(|node| *node < known);
            listed.extend_from_slice(&rest[..before]);
            rest = &rest[before..];
            listed.push(known);
        }
        listed.extend_from_slice(rest);
        self.set_listed(listed);
    }

    fn set_listed(&mut self, listed: Vec<NodeId>) {
        self.listed_digest = fingerprint_of(&listed);
        self.listed = listed.into();
    }

    /// Removes a peer and returns its entry.
    pub fn remove_peer(&mut self, node: NodeId) -> Option<Peer> {
        let peer = self.peers.remove(node)?;
        self.open_count -= u32::from(peer.connection.is_some());
        self.members ^= fingerprint_of(&(node, peer.connection));
        self.silent.remove(&node);
        self.set_listed(self.listed.iter().copied().filter(|known| *known != node).collect());
        Some(peer)
    }

    /// Updates a peer's entry. Does nothing if the peer is unknown.
    pub fn change_peer(&mut self, node: NodeId, change: impl FnOnce(&mut Peer)) {
        let change = |peer: &mut Peer| {
            let before = peer.connection;
            change(peer);
            (before, peer.connection)
        };
        let Some((before, after)) = self.peers.change(node, change) else { return };
        self.open_count -= u32::from(before.is_some());
        self.open_count += u32::from(after.is_some());
        self.members ^= fingerprint_of(&(node, before)) ^ fingerprint_of(&(node, after));
    }

    /// Stores a user message, evicting the oldest if the inbox is full.
    pub fn receive(&mut self, author: NodeId, text: String) {
        self.received.push(Received { author, text });
        if self.received.len() > INBOX_MAX {
            self.received.remove(0);
        }
    }
}
