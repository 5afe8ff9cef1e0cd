//! Anti-entropy for the rules `join_ring` and `offer_missed`: two nodes exchange summaries until neither lacks anything.
//!
//! Periodic exchanges would keep a healthy cluster busy. So a node asks only the peers that it has a reason to doubt:
//!
//! - one that has not answered a copy or an offer;
//! - its neighbours on the ring, after it has joined, restarted or learned something from a summary;
//! - a neighbour whose connection breaks while it is in use;
//! - one that another node reports as silent.
//!
//! A peer that ignores a summary is silent. The next node on the ring then counts as a neighbour too, and the report
//! travels round the ring. So every node ends up asking a silent one, and any one working link is enough to reach it.

pub mod archive;
mod exchange;
mod polling;

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::SortedMap;
use crate::net::note::BroadcastNote;
use crate::net::{Act, Acts, Net};
use crate::node::NodeId;
use crate::socket::Env;
use crate::wire::domain_message::BroadcastId;
use archive::{Archive, Entry};
use polling::{PeerStatus, Urgency};

/// A new node announces itself to this many nodes on each side, so that one that is down causes no delay.
const ANNOUNCED_PER_SIDE: usize = 2;

/// A node's state for catching up.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct CatchUp {
    pub archive: Arc<Archive>,
    /// What the current step has to save.
    pub unsaved: Vec<Entry>,
    /// The configured nodes, if the sockets run alone. A protocol above them has its own way to admit a node.
    pub cluster: Option<Arc<[NodeId]>>,
    peers: SortedMap<NodeId, PeerStatus>,
}

impl CatchUp {
    pub fn new(archive: Arc<Archive>, cluster: Option<Arc<[NodeId]>>) -> Self {
        Self { archive, cluster, ..Self::default() }
    }
}

impl Net {
    /// Announces a new node. A restarted one has forgotten whom it doubted, and may have missed something itself.
    pub(crate) fn join(&mut self, env: &Env<'_>, contact: Option<NodeId>, acts: &mut Acts) {
        let is_new = self.grows_ring(env) && !self.is_configured();
        if let Some(contact) = contact
            && (self.learn_members(env, &[contact], acts) || is_new)
        {
            self.doubt(env, contact, Urgency::Soon, acts);
        }
        if is_new {
            let ring = self.ring(env);
            let others = ring.iter().skip(1);
            for &peer in others.clone().take(ANNOUNCED_PER_SIDE).chain(others.rev().take(ANNOUNCED_PER_SIDE)) {
                self.doubt(env, peer, Urgency::Soon, acts);
            }
        } else if !self.catch_up.archive.is_empty() {
            self.doubt_neighbours(env, Urgency::Soon, acts);
        }
    }

    /// Handles a socket that has opened, perhaps to a new node or to another network.
    pub(crate) fn meet(&mut self, env: &Env<'_>, peer: NodeId, acts: &mut Acts) {
        if self.grows_ring(env) && !self.has_member(env, peer) {
            self.doubt(env, peer, Urgency::Soon, acts);
        }
        self.poll_if_back(env, peer, acts);
    }

    /// Notes that a peer may not have received a broadcast.
    pub(crate) fn may_have_missed(&mut self, env: &Env<'_>, peer: NodeId, acts: &mut Acts) {
        if env.rules.catches_up() {
            self.doubt(env, peer, Urgency::Later, acts);
        }
    }

    /// Notes that a peer has not answered an offer in this round. After several, it need not ignore a summary too.
    pub(crate) fn offer_fails(&mut self, env: &Env<'_>, peer: NodeId, round: u8, acts: &mut Acts) {
        if round > 1 && self.catch_up.peers.get(&peer) == Some(&PeerStatus::Doubted(Urgency::Later)) {
            self.catch_up.peers.insert(peer, PeerStatus::Asked);
        }
        self.may_have_missed(env, peer, acts);
    }

    /// Handles a connection that breaks soon after a write. A neighbour may have crashed before it passed news on.
    pub(crate) fn lose_busy_peer(&mut self, env: &Env<'_>, peer: NodeId, acts: &mut Acts) {
        if !self.catch_up.archive.is_empty() && self.neighbours(env).contains(&peer) {
            self.doubt(env, peer, Urgency::Later, acts);
        }
    }

    /// Adds a broadcast to the archive. Returns whether it is new there.
    pub(crate) fn archive(&mut self, env: &Env<'_>, id: BroadcastId, text: &str, acts: &mut Acts) -> bool {
        if !env.rules.catches_up() || !exists(env, id.source) || self.catch_up.archive.covers(id) {
            return false;
        }
        let entry = Entry::Broadcast(id, text.into());
        // A source sends without waiting for its disk. After a restart, it gets its broadcasts back from its peers.
        if id.source != env.me {
            self.catch_up.unsaved.push(entry.clone());
        }
        Arc::make_mut(&mut self.catch_up.archive).add(entry);
        self.outdate_peers(env, acts);
        true
    }

    /// Adds nodes to the ring. Returns whether any is new.
    fn learn_members(&mut self, env: &Env<'_>, nodes: &[NodeId], acts: &mut Acts) -> bool {
        if !self.grows_ring(env) {
            return false;
        }
        let mut learned = Vec::new();
        for &node in nodes {
            if !self.has_member(env, node) && exists(env, node) {
                Arc::make_mut(&mut self.catch_up.archive).add(Entry::Member(node));
                self.catch_up.unsaved.push(Entry::Member(node));
                learned.push(node);
            }
        }
        if learned.is_empty() {
            return false;
        }
        acts.push(Act::from(BroadcastNote::AddsToRing { nodes: learned }));
        self.outdate_peers(env, acts);
        true
    }

    fn has_member(&self, env: &Env<'_>, node: NodeId) -> bool {
        node == env.me || env.cluster.contains(&node) || self.catch_up.archive.members.contains(&node)
    }

    fn grows_ring(&self, env: &Env<'_>) -> bool {
        env.rules.grows_ring() && self.catch_up.cluster.is_some()
    }

    /// Whether either rule applies.
    pub(crate) fn exchanges_summaries(&self, env: &Env<'_>) -> bool {
        self.grows_ring(env) || env.rules.catches_up()
    }
}

/// A configured node may not have started yet, and a forged message can name any.
fn exists(env: &Env<'_>, node: NodeId) -> bool {
    node.index() < env.roster.len()
}
