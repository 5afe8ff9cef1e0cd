//! The socket pool: dialling, accepting, choosing the socket for a peer, and enforcing limits.

use std::collections::VecDeque;

use super::super::limits::WhenFull;
use super::super::rules::OPENING_DOUBLINGS_MAX;
use super::super::socket::{CloseCause, Env, Kind, Socket, SocketId, SocketState};
use super::QueuedWrite;
use super::note::NetNote;
use super::types::Silence;
use super::{Act, Acts, Net, NetStatus, NetTimer, Owner, Pooled, Reply, SOCKETS_MAX};
use crate::node::{Connection, Delay, NodeId};
use crate::wire::domain_message::{DomainMessage, Payload};

impl Net {
    /// Dials the configured nodes that sort after this one, so that each pair of nodes has one socket.
    pub(super) fn dial_configured(&mut self, env: &Env<'_>, acts: &mut Acts) {
        let later = env.cluster.iter().filter(|node| env.roster.rank(**node) > env.roster.rank(env.me));
        for to in env.rules.dialled_at_start(later.copied().collect()) {
            _ = self.dial(env, to, Owner::Pool, acts);
        }
    }

    /// Opens a dedicated connection for the consensus layer.
    pub fn connect(&mut self, env: &Env<'_>, to: NodeId, acts: &mut Acts) {
        let outcome = match self.write_error(env, to) {
            Some(why) => Err(why),
            None => self.dial(env, to, Owner::Consensus, acts),
        };
        if outcome.is_err() {
            acts.push(Act::Note(NetNote::NotWritten { to, why: None }));
            acts.push(Act::Ended { peer: to, over: no_connection(env.me) });
        }
    }

    /// Closes a dedicated connection of the consensus layer, which receives no further events for it.
    pub fn disconnect(&mut self, env: &Env<'_>, peer: NodeId, over: Connection, acts: &mut Acts) {
        let Some(id) = self.socket_over(peer, over) else { return };
        if let Some(pooled) = self.sockets.get_mut(&id) {
            pooled.is_reported = false;
            pooled.owner = Owner::Pool;
        }
        self.with(env, id, acts, |socket, out| socket.close(CloseCause::ByUser, env, out));
    }

    /// Returns the socket for writing to a node, dialling a new one if necessary.
    pub(super) fn reach(&mut self, env: &Env<'_>, to: NodeId, acts: &mut Acts) -> Result<SocketId, Reply> {
        if let Some(why) = self.write_error(env, to) {
            return Err(why);
        }
        let Some(best) = self.best_with(env, to) else { return self.dial(env, to, Owner::Pool, acts) };
        // The probe either closes the skipped socket or returns it to service.
        if let Some(stale) = self.first_with(env, to, false).filter(|id| *id != best) {
            self.probe_now(env, stale, acts);
        }
        Ok(best)
    }

    /// The error that prevents any write to a node, if there is one.
    pub(super) fn write_error(&self, env: &Env<'_>, to: NodeId) -> Option<Reply> {
        match self.status {
            NetStatus::NotConfigured(field) => Some(Reply::NotConfigured(field)),
            NetStatus::Stopped => Some(Reply::IsStopped),
            NetStatus::Listening => (to == env.me).then_some(Reply::Itself),
        }
    }

    /// The socket for writing to a node. One that may be stale is the last choice.
    pub(super) fn best_with(&self, env: &Env<'_>, to: NodeId) -> Option<SocketId> {
        self.first_with(env, to, true)
    }

    /// The preferred usable socket to a node: open before opening and, after crossed dials, the one dialled by the
    /// smaller name. Unless `avoids_stale` is set, both ends choose the same socket.
    fn first_with(&self, env: &Env<'_>, to: NodeId, avoids_stale: bool) -> Option<SocketId> {
        let usable = self.sockets.iter().filter(|(_, pooled)| {
            let socket = &pooled.socket;
            let can_write = socket.is_opening() || socket.is_writable();
            let is_usable = !pooled.retires && can_write && socket.peer() == to;
            is_usable && env.rules.may_reuse(socket.kind())
        });
        let place = |(id, pooled): &(&SocketId, &Pooled)| {
            let dialler = pooled.socket.over().map_or(env.me, |over| over.dialler);
            (avoids_stale && pooled.may_be_stale, !pooled.is_open(), env.roster.rank(dialler), **id)
        };
        usable.min_by_key(place).map(|(id, _)| *id)
    }

    /// The socket of a connection.
    pub(super) fn socket_over(&self, peer: NodeId, over: Connection) -> Option<SocketId> {
        let is_it = |pooled: &Pooled| pooled.socket.peer() == peer && pooled.socket.over() == Some(over);
        self.sockets.iter().find(|(_, pooled)| is_it(pooled)).map(|(id, _)| *id)
    }

    pub(super) fn dial(&mut self, env: &Env<'_>, to: NodeId, owner: Owner, acts: &mut Acts) -> Result<SocketId, Reply> {
        let id = self.add(env, Some(to), Some(Kind::Outbound), owner, acts)?;
        acts.extend([Act::Note(NetNote::Dials { peer: to }), Act::Connect(to)]);
        Ok(id)
    }

    /// Opens a socket and adds it to the pool, if its arguments and the limits allow it.
    pub(super) fn add(
        &mut self,
        env: &Env<'_>,
        peer: Option<NodeId>,
        kind: Option<Kind>,
        owner: Owner,
        acts: &mut Acts,
    ) -> Result<SocketId, Reply> {
        self.next_socket = self.next_socket.wrapping_add(1);
        let id = SocketId(self.next_socket);
        let mut outputs = Vec::new();
        let socket = Socket::open(id, peer, kind, env, &mut outputs).map_err(|error| {
            acts.push(Act::Note(NetNote::NotOpened { peer, error }));
            Reply::Refused(error)
        })?;
        let peer = socket.peer();
        self.make_room(env, peer, socket.kind(), acts)?;
        let pooled = Pooled {
            socket,
            owner,
            used: self.uses,
            retires: false,
            heard: 0,
            is_reported: false,
            silence: Silence::None,
            may_be_stale: false,
            waiting: VecDeque::new(),
        };
        self.sockets.insert(id, pooled);
        let late = self.late.get(&peer).copied().unwrap_or(0);
        let faults: Vec<_> = self.faults.iter().filter(|(node, _)| *node == peer).map(|(_, fault)| *fault).collect();
        self.faults.retain(|(node, _)| *node != peer);
        self.with(env, id, acts, |socket, out| {
            out.append(&mut outputs);
            faults.into_iter().for_each(|fault| socket.fail_next(fault));
            socket.start(late, env, out);
        });
        Ok(id)
    }

    /// Makes room for one more socket of this kind, if the limits and the policy allow it.
    fn make_room(&mut self, env: &Env<'_>, peer: NodeId, kind: Kind, acts: &mut Acts) -> Result<(), Reply> {
        let limit = match kind {
            Kind::Inbound => env.params.limits.max_inbound,
            Kind::Outbound => env.params.limits.max_outbound,
        };
        if self.has_room(env, kind, limit) {
            return Ok(());
        }
        if env.params.limits.when_full == WhenFull::Evict
            && let Some(id) = self.least_used(kind)
        {
            let evicted = self.sockets.get(&id).map(|pooled| pooled.socket.peer());
            acts.extend(evicted.map(|peer| Act::Note(NetNote::Evicts { id, peer, kind })));
            self.with(env, id, acts, |socket, out| socket.close(CloseCause::Evicted, env, out));
            // Check again: writes queued on the evicted socket may have redialled, and a lowered limit may require
            // more than one eviction.
            if self.has_room(env, kind, limit) {
                return Ok(());
            }
        }
        acts.push(Act::Note(NetNote::PoolIsFull { peer, kind, limit }));
        Err(Reply::PoolIsFull)
    }

    fn has_room(&self, env: &Env<'_>, kind: Kind, limit: u32) -> bool {
        let of_kind = self.sockets.values().filter(|pooled| pooled.socket.kind() == kind && pooled.is_alive());
        !env.rules.is_full(of_kind.count(), limit) && self.sockets.len() < SOCKETS_MAX
    }

    fn least_used(&self, kind: Kind) -> Option<SocketId> {
        let of_kind = self.sockets.iter().filter(|(_, pooled)| pooled.socket.kind() == kind && pooled.is_alive());
        // Prefer an idle socket.
        let place =
            |(_, pooled): &(&SocketId, &Pooled)| (pooled.socket.is_busy() || !pooled.waiting.is_empty(), pooled.used);
        of_kind.min_by_key(place).map(|(id, _)| *id)
    }

    /// Handles a connection opened by the underlying network.
    pub(super) fn connected(&mut self, env: &Env<'_>, peer: NodeId, over: Connection, acts: &mut Acts) {
        let id = if over.dialler == env.me {
            self.oldest_dial(peer)
        } else if self.status == NetStatus::Listening {
            self.uses += 1;
            let open = self.sockets.values_mut().filter(|pooled| is_open_with(pooled, peer));
            open.for_each(|pooled| pooled.may_be_stale = true);
            let id = self.add(env, Some(peer), Some(Kind::Inbound), Owner::Pool, acts).ok();
            // A stale socket must not occupy the pool forever.
            if let Some(stale) = self.first_with(env, peer, false).filter(|_| id.is_none()) {
                self.probe_now(env, stale, acts);
            }
            acts.extend(id.map(|_| Act::Note(NetNote::Accepts { peer })));
            id
        } else {
            acts.push(Act::Note(NetNote::IsNotListening(peer)));
            None
        };
        match id {
            Some(id) => {
                self.with(env, id, acts, |socket, out| socket.established(over, env, out));
            }
            None => {
                if over.dialler == env.me {
                    self.take_abandoned_dial(peer);
                }
                acts.push(Act::Disconnect { peer, over });
            }
        }
    }

    /// Handles a closed connection or a failed dial from the underlying network.
    pub(super) fn disconnected(&mut self, env: &Env<'_>, peer: NodeId, over: Connection, acts: &mut Acts) {
        if let Some(id) = self.socket_over(peer, over) {
            // An orderly close has ended the stream before this.
            if self.sockets.get(&id).is_some_and(|pooled| pooled.is_open() && pooled.silence != Silence::None) {
                self.lose_busy_peer(env, peer, acts);
            }
            self.with(env, id, acts, |socket, out| socket.link_lost(env, out));
            self.pump(env, id, acts);
        } else if over.dialler == env.me
            && !self.take_abandoned_dial(peer)
            && let Some(id) = self.oldest_dial(peer)
        {
            self.with(env, id, acts, |socket, out| socket.dial_failed(env, out));
            self.take_abandoned_dial(peer);
        }
    }

    /// Matches a dial result to an abandoned dial, and returns whether there was one. Abandoned dials are older than
    /// any pending dial, so their results arrive first.
    fn take_abandoned_dial(&mut self, peer: NodeId) -> bool {
        let Some(count) = self.given_up.remove(&peer) else { return false };
        if count > 1 {
            self.given_up.insert(peer, count - 1);
        }
        true
    }

    /// The oldest socket that still waits for its connection with a node.
    fn oldest_dial(&self, peer: NodeId) -> Option<SocketId> {
        let waits = |pooled: &Pooled| {
            let socket = &pooled.socket;
            socket.state() == SocketState::Connecting && socket.peer() == peer && socket.over().is_none()
        };
        self.sockets.iter().find(|(_, pooled)| waits(pooled)).map(|(id, _)| *id)
    }

    /// Handles a socket that has opened, and sends its queued writes.
    pub(super) fn opened(&mut self, env: &Env<'_>, id: SocketId, acts: &mut Acts) {
        let Some(pooled) = self.sockets.get(&id) else { return };
        self.opened_count = self.opened_count.saturating_add(1);
        let peer = pooled.socket.peer();
        // The timeout was sufficient, so reduce the backoff. Only the acceptor can tell: it waits a round trip for the
        // hello, and may still give up after the dialler's end has opened.
        if pooled.socket.kind() == Kind::Inbound
            && let Some(late) = self.late.remove(&peer).filter(|late| *late > 1)
        {
            self.late.insert(peer, late - 1);
        }
        let Some(over) = pooled.socket.over().filter(|_| pooled.is_open()) else { return };
        let is_own = pooled.owner == Owner::Consensus;
        acts.push(Act::Note(NetNote::PeerConnected { id, peer }));
        if is_own {
            let claim = DomainMessage::direct(env.me, peer, Payload::Claim);
            _ = self.submit_to(env, (peer, id), QueuedWrite::domain(&claim, None), acts);
            // The write may have closed the socket.
            if let Some(pooled) = self.sockets.get_mut(&id) {
                pooled.is_reported = true;
                acts.push(Act::Opened { peer, over });
            }
        }
        self.meet(env, peer, acts);
        self.feed(env, id, acts);
        self.settle_crossed(env, peer, acts);
    }

    /// Handles a claim: the peer's consensus layer requested this connection.
    pub(super) fn claimed(&mut self, id: SocketId, acts: &mut Acts) {
        let Some(pooled) = self.sockets.get_mut(&id) else { return };
        let (peer, Some(over), false) = (pooled.socket.peer(), pooled.socket.over(), pooled.is_reported) else {
            return;
        };
        // Only the dialler can claim a connection.
        if pooled.socket.kind() != Kind::Inbound {
            acts.push(Act::Note(NetNote::BadDomainMessage(peer)));
            return;
        }
        pooled.owner = Owner::Consensus;
        pooled.is_reported = true;
        acts.push(Act::Opened { peer, over });
    }

    /// Resolves crossed dials. The socket dialled by the larger name is retired: it takes no new writes, and its
    /// dialler closes it once it is idle.
    fn settle_crossed(&mut self, env: &Env<'_>, peer: NodeId, acts: &mut Acts) {
        let ids: Vec<SocketId> =
            self.sockets.iter().filter(|(_, pooled)| is_open_with(pooled, peer)).map(|(id, _)| *id).collect();
        let Some(best) = self.first_with(env, peer, false) else { return };
        for id in ids.into_iter().filter(|id| *id != best) {
            let Some(pooled) = self.sockets.get_mut(&id) else { continue };
            let is_mine = pooled.socket.kind() == Kind::Outbound && pooled.owner == Owner::Pool && !pooled.retires;
            if is_mine && env.rules.settles_crossed() {
                pooled.retires = true;
                pooled.heard = pooled.socket.counters().bytes_in;
                acts.push(Act::Note(NetNote::Retires { id, peer }));
                acts.push(Act::SetTimer(NetTimer::Retire(id), retirement(env)));
            }
        }
    }

    /// Handles the retirement timer: closes the socket if it is idle, and otherwise waits again.
    pub(super) fn retire(&mut self, env: &Env<'_>, id: SocketId, acts: &mut Acts) {
        let Some(pooled) = self.sockets.get_mut(&id).filter(|pooled| pooled.retires) else { return };
        let heard = pooled.socket.counters().bytes_in;
        let is_heard = std::mem::replace(&mut pooled.heard, heard) != heard;
        let is_busy = pooled.socket.is_busy();
        if is_heard || is_busy || self.owes(id) {
            acts.push(Act::SetTimer(NetTimer::Retire(id), retirement(env)));
        } else {
            self.with(env, id, acts, |socket, out| socket.close(CloseCause::Crossed, env, out));
        }
    }

    /// Removes a closed socket from the pool and fails everything that was waiting on it.
    pub(super) fn ended(&mut self, env: &Env<'_>, id: SocketId, acts: &mut Acts) {
        let Some(pooled) = self.sockets.remove(&id) else { return };
        let Pooled { socket, owner, is_reported, waiting, retires, silence, .. } = pooled;
        if retires {
            acts.push(Act::CancelTimer(NetTimer::Retire(id)));
        }
        if silence != Silence::None {
            acts.push(Act::CancelTimer(NetTimer::Probe(id)));
        }
        let peer = socket.peer();
        if socket.kind() == Kind::Outbound && socket.over().is_none() {
            *self.given_up.get_or_insert_with(peer, Default::default) += 1;
        }
        if socket.opens_too_late() {
            let late = self.late.get(&peer).copied().unwrap_or(0).saturating_add(1).min(OPENING_DOUBLINGS_MAX);
            self.late.insert(peer, late);
        }
        self.keep_closed(socket.clone());
        self.fail_all(env, id, acts);
        acts.push(Act::Note(NetNote::PeerDisconnected { id, peer }));
        let is_failed_dial = owner == Owner::Consensus && socket.kind() == Kind::Outbound;
        if is_reported || is_failed_dial {
            acts.push(Act::Ended { peer, over: socket.over().unwrap_or_else(|| no_connection(env.me)) });
        }
        for write in waiting {
            self.drop_write(env, peer, write, Reply::NoSocket, acts);
        }
    }
}

/// The grace period for in-flight traffic on a retired socket.
fn retirement(env: &Env<'_>) -> Delay {
    Delay::exactly(env.params.request_ms.saturating_mul(2))
}

fn is_open_with(pooled: &Pooled, peer: NodeId) -> bool {
    pooled.is_open() && pooled.socket.peer() == peer
}

/// What the consensus layer gets for a dial that failed before it had a connection.
fn no_connection(dialler: NodeId) -> Connection {
    Connection { dialler, attempt: u16::MAX }
}
