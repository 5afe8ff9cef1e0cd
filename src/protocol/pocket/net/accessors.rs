//! Read-only accessors of the network module, for tables and properties.

use super::super::socket::{REQUESTS_MAX, ReadRoutine, Socket};
use super::{
    KEPT_MAX, Net, NetStatus, OWED_BYTES_MAX, OWED_MAX, Pooled, ReceivedPacket, Recent, SINK_MAX, SOCKETS_MAX,
    WRITES_MAX,
};
use crate::node::{NODES_MAX, NodeId, fingerprint_of};

impl Net {
    /// Whether this node is in the configured cluster. One that joins later is not.
    pub fn is_configured(&self) -> bool {
        self.is_configured
    }

    /// Whether the module is listening, stopped or misconfigured.
    pub fn status(&self) -> NetStatus {
        self.status
    }

    /// Its sockets, oldest first.
    pub fn sockets(&self) -> impl Iterator<Item = &Pooled> {
        self.sockets.values()
    }

    /// The most recently closed sockets, oldest first.
    pub fn closed(&self) -> impl Iterator<Item = &Socket> {
        self.closed.iter()
    }

    /// The sockets with a node, oldest first.
    pub fn sockets_with(&self, peer: NodeId) -> impl Iterator<Item = &Pooled> {
        self.sockets().filter(move |pooled| pooled.socket.peer() == peer)
    }

    /// The nodes with which a socket is open.
    pub fn open_peers(&self) -> impl Iterator<Item = NodeId> {
        self.sockets().filter(|pooled| pooled.is_open()).map(|pooled| pooled.socket.peer())
    }

    /// The current sockets, followed by the recently closed ones.
    pub fn all_sockets(&self) -> impl Iterator<Item = &Socket> {
        self.sockets().map(|pooled| &pooled.socket).chain(self.closed())
    }

    /// How many requests wait for a response.
    pub fn open_requests(&self) -> usize {
        self.reasons.len()
    }

    /// The number of packets in the sink, and whether its consumer is stalled.
    pub fn sink(&self) -> (usize, bool) {
        (self.sink.len(), self.is_stalled)
    }

    /// The recently received raw packets, oldest first.
    pub fn heard(&self) -> impl Iterator<Item = &ReceivedPacket> {
        self.heard.iter()
    }

    /// The number of consensus payloads that were lost.
    pub fn lost(&self) -> u32 {
        self.lost
    }

    /// How many times the opened and the closed callbacks have run.
    pub fn callbacks(&self) -> (u32, u32) {
        (self.opened_count, self.closed_count)
    }

    /// Whether every queue and buffer is within its limit.
    pub fn is_within_bounds(&self) -> bool {
        let (owed, sockets) = (&self.owed, self.sockets.len());
        let lists = [
            (self.sink.len(), SINK_MAX),
            (owed.len(), OWED_MAX),
            (self.owed_bytes(), OWED_BYTES_MAX),
            (self.reasons.len(), sockets * REQUESTS_MAX),
            (self.writes.len(), WRITES_MAX),
            (self.late.len(), NODES_MAX),
            (sockets, SOCKETS_MAX),
            (self.heard.len(), KEPT_MAX),
            (self.closed.len(), KEPT_MAX),
        ];
        lists.into_iter().all(|(has, most)| has <= most)
            && self.broadcasts.is_within_bounds()
            && self.catch_up.archive.is_within_bounds()
            && self.sockets().all(Pooled::is_within_bounds)
    }

    /// A fingerprint of exactly the state that properties read. They are rechecked whenever it changes.
    pub fn digest(&self) -> u64 {
        let announced = self.sockets().filter(|pooled| pooled.socket.is_announced()).count();
        let newest = self.broadcasts().last().map(|record| record.id);
        let deliveries: u64 = self.broadcasts().iter().map(|record| u64::from(record.handed)).sum();
        let record = (self.broadcasts().len(), newest, deliveries);
        fingerprint_of(&(self.opened_count, self.closed_count, announced, record, self.is_within_bounds()))
    }

    /// A fingerprint of the events worth displaying: received raw packets and responses, rejected chunks, blocked
    /// readers, closed sockets, broadcasts and their missing acknowledgements.
    pub fn news(&self) -> u64 {
        let rejected: u64 = self.all_sockets().map(|socket| socket.counters().rejected).sum();
        let is_blocked = |routine| matches!(routine, ReadRoutine::BlockedBySink | ReadRoutine::StuckAt { .. });
        let blocked = self.sockets().filter(|pooled| is_blocked(pooled.socket.read_routine())).count();
        let ended = u64::from(self.next_socket).saturating_sub(self.sockets.len() as u64);
        let record: Vec<_> = self.broadcasts().iter().map(|record| (record.id, record.unacked)).collect();
        fingerprint_of(&(&self.heard, self.recent.outcome_count(), rejected, blocked, ended, record, self.lost))
    }

    /// Recent history, kept only for display.
    pub fn recent(&self) -> &Recent {
        &self.recent
    }
}
