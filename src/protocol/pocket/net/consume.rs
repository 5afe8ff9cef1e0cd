//! The receive path: sockets put packets into the bounded sink, and the consumer dispatches them.

use super::super::broadcast::Sending;
use super::super::request::Order;
use super::super::socket::{Env, Packet, Socket, SocketId};
use super::note::NetNote;
use super::types::Tracked;
use super::{
    Act, Acts, Arrived, KEPT_MAX, Net, NetTimer, OWED_BYTES_MAX, OWED_MAX, QueuedWrite, ReceivedPacket, Reply,
    SINK_BYTES_MAX, SINK_MAX, WriteReason,
};
use crate::bounded::push_bounded;
use crate::node::RequestId;
use crate::node::{Delay, NodeId};
use crate::wire::domain_message::{DomainMessage, Payload};
use crate::wire::summary::Summary;

/// The payloads of a liveness check and its response.
pub(super) const PING: &[u8] = b"PING";
const PONG: &str = "PONG";
/// Maximum number of characters of a raw packet retained for display.
pub const SHOWN_CHARS_MAX: usize = 40;

/// The response to a raw request: `PONG` for a ping, and otherwise an echo.
pub fn answer_to(text: &str) -> &str {
    if text.as_bytes() == PING { PONG } else { text }
}

impl Net {
    /// Moves packets from a socket into the sink while it has capacity, and consumes them.
    pub(super) fn pump(&mut self, env: &Env<'_>, id: SocketId, acts: &mut Acts) {
        loop {
            self.fill(env, id, acts);
            if self.is_stalled || self.sink.is_empty() {
                break;
            }
            self.consume(env, acts);
        }
    }

    /// Resumes the consumer: first the packets in the sink, then those waiting in the sockets.
    pub(super) fn drain(&mut self, env: &Env<'_>, acts: &mut Acts) {
        self.is_stalled = false;
        self.consume(env, acts);
        let ids: Vec<SocketId> = self.sockets.keys().copied().collect();
        ids.into_iter().for_each(|id| self.pump(env, id, acts));
    }

    fn fill(&mut self, env: &Env<'_>, id: SocketId, acts: &mut Acts) {
        let Some(from) = self.sockets.get(&id).map(|pooled| pooled.socket.peer()) else { return };
        while self.sink.len() < SINK_MAX && self.sink_bytes() < SINK_BYTES_MAX {
            let packet = self.with(env, id, acts, |socket, out| socket.next_packet(env, out)).flatten();
            let Some(packet) = packet else { return };
            self.touch(id);
            self.sink.push_back(Arrived { socket: id, from, packet });
        }
        self.with(env, id, acts, |socket, out| {
            if socket.unread_bytes() > 0 {
                socket.block_reader(out);
            }
        });
    }

    /// Discards the packets in the sink.
    pub(super) fn drop_sink(&mut self, acts: &mut Acts) {
        let sink = std::mem::take(&mut self.sink);
        if sink.is_empty() {
            return;
        }
        acts.push(Act::Note(NetNote::DropsSink { packets: u32::try_from(sink.len()).unwrap_or(u32::MAX) }));
        let of_consensus = sink.iter().filter(|arrived| arrived.packet.is_domain && arrived.packet.nonce == 0);
        self.lose(u32::try_from(of_consensus.count()).unwrap_or(u32::MAX));
    }

    fn consume(&mut self, env: &Env<'_>, acts: &mut Acts) {
        while let Some(Arrived { socket, from, packet }) = self.sink.pop_front() {
            if packet.is_domain {
                self.consume_domain_message(env, (from, socket), &packet, acts);
            } else {
                self.consume_raw(env, (from, socket), packet, acts);
            }
        }
    }

    fn consume_domain_message(
        &mut self,
        env: &Env<'_>,
        (from, id): (NodeId, SocketId),
        packet: &Packet,
        acts: &mut Acts,
    ) {
        let Some(domain) = DomainMessage::from_bytes(&packet.body) else {
            match Summary::from_bytes(&packet.body).filter(|_| self.exchanges_summaries(env)) {
                Some(summary) => self.handle_summary(env, from, &summary, acts),
                None => acts.push(Act::Note(NetNote::BadDomainMessage(from))),
            }
            return;
        };
        let sender = (from, id, packet.nonce);
        match (domain.payload, domain.broadcast) {
            (Payload::Consensus { bytes, is_over }, None) => {
                let over = self.sockets.get(&id).and_then(|pooled| pooled.socket.over()).filter(|_| is_over);
                match over {
                    // The connection closed while the packet was in the sink, and the consensus layer was notified.
                    None if is_over => {
                        self.lose(1);
                        acts.push(Act::Note(NetNote::NoSocket(from)));
                    }
                    over => acts.push(Act::Hand { from, over, bytes }),
                }
            }
            (Payload::Claim, None) => self.claimed(id, acts),
            (Payload::Text(text), Some(broadcast)) => {
                self.receive_broadcast(env, sender, (broadcast, domain.level, text), acts);
            }
            (Payload::Offer, Some(broadcast)) => self.handle_offer(env, sender, broadcast, acts),
            _ => acts.push(Act::Note(NetNote::BadDomainMessage(from))),
        }
    }

    fn consume_raw(&mut self, env: &Env<'_>, (from, id): (NodeId, SocketId), packet: Packet, acts: &mut Acts) {
        let bytes = u32::try_from(packet.body.len()).unwrap_or(u32::MAX);
        let text: String = String::from_utf8_lossy(&packet.body).chars().take(SHOWN_CHARS_MAX).collect();
        let is_ping = packet.nonce != 0 && packet.body == PING;
        let is_whole = text.len() == packet.body.len();
        let said = is_whole.then(|| text.clone());
        acts.push(Act::Note(NetNote::HearsRaw { from, nonce: packet.nonce, bytes, text: said }));
        if is_ping {
            self.respond(env, id, packet.nonce, &QueuedWrite::raw(PONG, None), acts);
            return;
        }
        push_bounded(&mut self.heard, ReceivedPacket { from, nonce: packet.nonce, bytes, text }, KEPT_MAX);
        let (nonce, Some(after_ms)) = (packet.nonce, env.params.limits.answer_ms) else { return };
        if nonce == 0 {
            return;
        }
        if self.owed.len() >= OWED_MAX || self.owed_bytes() + packet.body.len() > OWED_BYTES_MAX {
            acts.push(Act::Note(NetNote::NotAnswered { to: from, nonce, why: None }));
            return;
        }
        let answer = QueuedWrite { encoding: packet.encoding, ..QueuedWrite::raw(packet.body, None) };
        self.owed.insert((id, nonce), answer);
        acts.push(Act::SetTimer(NetTimer::Answer(id, nonce), Delay::exactly(after_ms)));
    }

    /// Whether a request received on this socket is still awaiting its response.
    pub(super) fn owes(&self, id: SocketId) -> bool {
        self.owed.keys().any(|(socket, _)| *socket == id)
    }

    /// The total size of the responses that this node has yet to send.
    pub(super) fn owed_bytes(&self) -> usize {
        self.owed.values().map(|answer| answer.body.len()).sum()
    }

    fn sink_bytes(&self) -> usize {
        self.sink.iter().map(|arrived| arrived.packet.body.len()).sum()
    }

    /// Handles the response to one of this node's requests.
    pub(super) fn answered(&mut self, env: &Env<'_>, request: (SocketId, u32), packet: &Packet, acts: &mut Acts) {
        let Some(Tracked(reason, request_id)) = self.reasons.remove(&request) else { return };
        match reason {
            WriteReason::Ping(order) => {
                self.ping_ends(order, request_id.0, packet.body == PONG.as_bytes(), acts);
            }
            WriteReason::Ask(order) => {
                let text: String = String::from_utf8_lossy(&packet.body).chars().take(SHOWN_CHARS_MAX).collect();
                let note = |from| Act::Note(NetNote::HearsAnswer { from, nonce: request.1, text: text.clone() });
                acts.extend(order.peer().map(note));
                let is_long = matches!(&order, Order::Ask { text, .. } if text.chars().count() > SHOWN_CHARS_MAX);
                if is_long || text.len() < packet.body.len() {
                    self.discarded.responses.push((order.clone(), packet.body.clone()));
                }
                self.reply(order, request_id.0, Reply::Answered(text), acts);
            }
            // A plain write has no response.
            WriteReason::Write(_) | WriteReason::Summary => {}
            WriteReason::Broadcast(sending) => self.answered_copy(env, sending, packet, acts),
            WriteReason::Offer { id, neighbour } => {
                match DomainMessage::from_bytes(&packet.body).map(|domain| domain.payload) {
                    Some(Payload::Want) => {
                        let peer = self.sockets.get(&request.0).map(|pooled| pooled.socket.peer());
                        peer.into_iter().for_each(|to| self.send_to_neighbour(env, id, to, acts));
                    }
                    Some(Payload::Have) => {}
                    _ => self.offer_beyond(env, id, neighbour, acts),
                }
            }
        }
    }

    fn answered_copy(&mut self, env: &Env<'_>, sending: Sending, packet: &Packet, acts: &mut Acts) {
        match DomainMessage::from_bytes(&packet.body).map(|domain| domain.payload) {
            Some(Payload::Ack { acker, ackee }) => self.acknowledged(env, sending, (acker, ackee), acts),
            _ => self.unacknowledged(env, sending, acts),
        }
    }

    /// Handles the failure of one of this node's requests.
    pub(super) fn request_failed(&mut self, env: &Env<'_>, request: (SocketId, u32), why: Reply, acts: &mut Acts) {
        let Some(reason) = self.reasons.remove(&request) else { return };
        self.fail(env, reason, why, acts);
    }

    /// Fails all pending requests and writes on a socket, and cancels its pending responses.
    pub(super) fn fail_all(&mut self, env: &Env<'_>, id: SocketId, acts: &mut Acts) {
        let requests: Vec<(SocketId, u32)> = self.reasons.keys().filter(|(socket, _)| *socket == id).copied().collect();
        requests.into_iter().for_each(|request| self.request_failed(env, request, Reply::NoSocket, acts));
        let writes: Vec<(SocketId, u32)> = self.writes.keys().filter(|(socket, _)| *socket == id).copied().collect();
        writes.into_iter().for_each(|write| self.not_taken(write, Reply::NotTaken, acts));
        let owed: Vec<(SocketId, u32)> = self.owed.keys().filter(|(socket, _)| *socket == id).copied().collect();
        for (socket, nonce) in owed {
            self.owed.remove(&(socket, nonce));
            acts.push(Act::CancelTimer(NetTimer::Answer(socket, nonce)));
        }
    }

    /// Reports a failed write or request to its originator.
    pub(super) fn fail(&mut self, env: &Env<'_>, tracked: Tracked<WriteReason>, why: Reply, acts: &mut Acts) {
        let Tracked(reason, request_id) = tracked;
        match reason {
            WriteReason::Ping(order) => self.ping_ends(order, request_id.0, false, acts),
            WriteReason::Ask(order) => self.reply(order, request_id.0, why, acts),
            WriteReason::Write(order) => self.write_fails(order, request_id.0, why, acts),
            WriteReason::Broadcast(sending) => self.unacknowledged(env, sending, acts),
            WriteReason::Offer { id, neighbour } => self.offer_beyond(env, id, neighbour, acts),
            WriteReason::Summary => {}
        }
    }

    fn ping_ends(&mut self, order: Order, request_id: RequestId, is_alive: bool, acts: &mut Acts) {
        if let Order::Ping { to: peer } = order {
            acts.push(Act::Note(NetNote::PingEnds { peer, is_alive }));
        }
        self.reply(order, request_id, if is_alive { Reply::Alive } else { Reply::NotAlive }, acts);
    }

    pub(super) fn keep_closed(&mut self, socket: Socket) {
        push_bounded(&mut self.closed, socket, KEPT_MAX);
    }
}
