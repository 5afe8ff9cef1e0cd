//! Connections: dialling, closing, and the state of each end.

use super::{Cause, ConnectionKey, End, Ends, EnvelopeId, Network, Payload, Posting, Queued, SimRng};
use crate::node::{Connection, NodeId};
use std::hash::Hash;
use std::sync::Arc;

impl<M: Clone + Hash> Network<M> {
    /// Sends a connection request. If the network is full, the dial fails after the link's latency.
    pub fn dial(&mut self, posting: Posting, from: NodeId, to: NodeId, rng: &mut SimRng) -> Option<EnvelopeId> {
        let dials = Arc::make_mut(&mut self.dials).get_or_insert_with((from, to), Default::default);
        let over = Connection { dialler: from, attempt: *dials };
        *dials = dials.wrapping_add(1);
        Arc::make_mut(&mut self.connections).insert((to, over), Ends { dialler: End::Pending, acceptor: End::Pending });
        let put = self.post(posting, (from, to), Some(over), Payload::Dial, rng);
        if matches!(put, Queued::Full) {
            self.refuse(posting, (to, from), over, Cause::Full);
        }
        put.id()
    }

    /// Closes one end of a connection and notifies the other end, unless that is closed. Closing twice has no effect.
    pub fn close(&mut self, posting: Posting, from: NodeId, peer: NodeId, over: Connection, rng: &mut SimRng) {
        if !matches!(self.end(from, peer, over), Some(End::Open | End::Pending)) {
            return;
        }
        if matches!(self.end(peer, from, over), Some(End::Open | End::Pending)) {
            self.close_and_notify(posting, (from, peer), over, rng);
        } else {
            self.set_end(from, peer, over, End::Closed);
        }
    }

    /// Closes one end and notifies the other, if the link allows it.
    pub(super) fn close_and_notify(
        &mut self,
        posting: Posting,
        (from, to): (NodeId, NodeId),
        over: Connection,
        rng: &mut SimRng,
    ) {
        if self.is_up(from, to) {
            self.set_end(from, to, over, End::Closed);
            if matches!(self.post(posting, (from, to), Some(over), Payload::Close, rng), Queued::Full) {
                self.set_end(from, to, over, End::Unheard);
            }
        } else {
            self.set_end(from, to, over, End::Unheard);
        }
    }

    /// Closes all connections of a stopped node and notifies its peers.
    pub fn close_all(&mut self, posting: Posting, node: NodeId, rng: &mut SimRng) {
        let keys: Vec<ConnectionKey> = self
            .connections
            .keys()
            .filter(|(acceptor, over)| *acceptor == node || over.dialler == node)
            .copied()
            .collect();
        for (acceptor, over) in keys {
            let peer = if acceptor == node { over.dialler } else { acceptor };
            self.close(posting, node, peer, over, rng);
        }
    }

    /// Whether any connection has an end that is pending or open.
    pub fn has_connections(&self) -> bool {
        !self.connections.is_empty()
    }

    /// Whether a node's end of a connection is open.
    pub fn is_open(&self, node: NodeId, peer: NodeId, over: Connection) -> bool {
        self.end(node, peer, over) == Some(End::Open)
    }

    /// Fails a connection attempt at one end: after the latency if it was refused, or the dial timeout if it was lost.
    pub(super) fn refuse(&mut self, posting: Posting, (from, to): (NodeId, NodeId), over: Connection, cause: Cause) {
        let wait_ms = match cause {
            Cause::Cut | Cause::ByHand | Cause::Trapped | Cause::Random => self.options_on((to, from)).dial_timeout_ms,
            _ => self.options_on((from, to)).latency_ms,
        };
        let due_ms = posting.now_ms.saturating_add(wait_ms);
        let envelope = self.envelope_of(posting, (from, to), Some(over), Payload::Refuse, due_ms);
        self.put(posting, envelope);
    }

    /// Closes the acceptor's pending end after a failed dial. The dialler's end stays until it is notified.
    pub(super) fn forget_half(&mut self, node: NodeId, peer: NodeId, over: Connection) {
        if node != over.dialler && self.end(node, peer, over) == Some(End::Pending) {
            self.set_end(node, peer, over, End::Closed);
        }
    }

    /// The state of a node's end of a connection; `None` if the connection no longer exists.
    pub(super) fn end(&self, node: NodeId, peer: NodeId, over: Connection) -> Option<End> {
        let acceptor = if over.dialler == node { peer } else { node };
        let ends = self.connections.get(&(acceptor, over))?;
        Some(if over.dialler == node { ends.dialler } else { ends.acceptor })
    }

    pub(super) fn set_end(&mut self, node: NodeId, peer: NodeId, over: Connection, end: End) {
        let acceptor = if over.dialler == node { peer } else { node };
        let connections = Arc::make_mut(&mut self.connections);
        let Some(ends) = connections.get_mut(&(acceptor, over)) else { return };
        let place = if over.dialler == node { &mut ends.dialler } else { &mut ends.acceptor };
        *place = end;
        if [ends.dialler, ends.acceptor].iter().all(|end| matches!(end, End::Closed | End::Unheard)) {
            connections.remove(&(acceptor, over));
        }
    }
}
