//! The send path: payloads are written to a socket, queued until it opens, or dropped.

use super::super::request::Order;
use super::super::socket::{Env, Purpose, SocketId, WRITERS_MAX};
use super::note::NetNote;
use super::{Act, Acts, Net, QueuedWrite, Reply, Tracked, WRITES_MAX, WriteReason};
use crate::node::{Connection, Ignored, NodeId, RequestId};
use crate::wire::domain_message::{DomainMessage, Payload};

impl Net {
    /// Sends a consensus payload over a dedicated connection or, if `over` is `None`, as a datagram.
    pub fn send(&mut self, env: &Env<'_>, to: NodeId, over: Option<Connection>, bytes: Vec<u8>, acts: &mut Acts) {
        let payload = Payload::Consensus { bytes, is_over: over.is_some() };
        let write = QueuedWrite::domain(&DomainMessage::direct(env.me, to, payload), None);
        match over {
            None => _ = self.submit(env, to, write, acts),
            Some(over) => match self.socket_over(to, over) {
                Some(id) => _ = self.submit_to(env, (to, id), write, acts),
                None => {
                    self.lose(1);
                    acts.push(Act::Note(NetNote::NotWritten { to, why: None }));
                }
            },
        }
    }

    /// Writes to a node over an existing socket, or dials a new one.
    pub(crate) fn submit(&mut self, env: &Env<'_>, to: NodeId, write: QueuedWrite, acts: &mut Acts) -> Option<Reply> {
        match self.reach(env, to, acts) {
            Ok(id) => self.submit_to(env, (to, id), write, acts),
            Err(why) => {
                self.drop_write(env, to, write, why.clone(), acts);
                Some(why)
            }
        }
    }

    /// Responds to a request on the socket that received it.
    pub(crate) fn respond(&mut self, env: &Env<'_>, id: SocketId, nonce: u32, write: &QueuedWrite, acts: &mut Acts) {
        let what = write.outgoing(Purpose::Response { nonce });
        self.touch(id);
        let Some(to) = self.sockets.get(&id).map(|pooled| pooled.socket.peer()) else { return };
        let wrote = self.with(env, id, acts, |socket, out| socket.write(env, &write.body, what, out));
        if let Some(Err(why)) = wrote {
            acts.push(Act::Note(NetNote::NotAnswered { to, nonce, why: Some(why) }));
        }
    }

    /// Marks a socket as the most recently used.
    pub(super) fn touch(&mut self, id: SocketId) {
        if let Some(pooled) = self.sockets.get_mut(&id) {
            self.uses += 1;
            pooled.used = self.uses;
        }
    }

    // ---- helpers ----

    /// Writes over this socket, now or when it is open.
    pub(super) fn submit_to(
        &mut self,
        env: &Env<'_>,
        (to, id): (NodeId, SocketId),
        write: QueuedWrite,
        acts: &mut Acts,
    ) -> Option<Reply> {
        self.touch(id);
        let Some(pooled) = self.sockets.get_mut(&id) else {
            self.drop_write(env, to, write, Reply::NoSocket, acts);
            return Some(Reply::NoSocket);
        };
        let (is_open, is_opening) = (pooled.is_open(), pooled.socket.is_opening());
        // Queue behind earlier writes to preserve their order.
        if is_opening || (is_open && !pooled.waiting.is_empty()) {
            if pooled.has_room_for(&write) {
                pooled.waiting.push_back(write);
                return None;
            }
            self.drop_write(env, to, write, Reply::TooMuchWaits, acts);
            return Some(Reply::TooMuchWaits);
        }
        if !is_open {
            self.drop_write(env, to, write, Reply::NoSocket, acts);
            return Some(Reply::NoSocket);
        }
        self.write_to(env, id, write, acts)
    }

    /// Submits queued writes while the socket accepts more writers.
    pub(super) fn feed(&mut self, env: &Env<'_>, id: SocketId, acts: &mut Acts) {
        while let Some(pooled) = self.sockets.get_mut(&id).filter(|pooled| pooled.is_open())
            && pooled.socket.waiting_writers() < WRITERS_MAX
            && let Some(write) = pooled.waiting.pop_front()
        {
            _ = self.write_to(env, id, write, acts);
        }
    }

    fn write_to(&mut self, env: &Env<'_>, id: SocketId, write: QueuedWrite, acts: &mut Acts) -> Option<Reply> {
        let to = self.sockets.get(&id)?.socket.peer();
        let is_ping = matches!(write.reason, Some(WriteReason::Ping(_)));
        let within_ms = if is_ping { env.params.limits.ping_ms } else { env.params.request_ms };
        if let Some(WriteReason::Write(order)) = &write.reason {
            let Some(receipt) = self.expect_taken(id, order, write.request_id.0) else {
                self.drop_write(env, to, write, Reply::TooMuchWaits, acts);
                return Some(Reply::TooMuchWaits);
            };
            let what = write.outgoing(Purpose::Receipted { receipt });
            return match self.with(env, id, acts, |socket, out| socket.write(env, &write.body, what, out))? {
                Ok(_) => None,
                Err(error) => {
                    self.not_taken((id, receipt), Reply::Refused(error), acts);
                    Some(Reply::Refused(error))
                }
            };
        }
        let is_request = !matches!(write.reason, None | Some(WriteReason::Summary));
        let purpose = if is_request { Purpose::Request { within_ms } } else { Purpose::Plain };
        let what = write.outgoing(purpose);
        let wrote = self.with(env, id, acts, |socket, out| socket.write(env, &write.body, what, out))?;
        let why = match wrote {
            Ok(nonce) if self.waits_for(id, nonce) => {
                if is_request && let Some(reason) = write.reason {
                    self.reasons.insert((id, nonce), Tracked(reason, write.request_id));
                }
                return None;
            }
            // The write itself closed the socket.
            Ok(_) => Reply::NoSocket,
            Err(error) => Reply::Refused(error),
        };
        self.drop_write(env, to, write, why.clone(), acts);
        Some(why)
    }

    /// Tracks a write command until the link accepts its bytes. Returns its receipt, or `None` if too many are pending.
    pub(super) fn expect_taken(&mut self, id: SocketId, order: &Order, request_id: RequestId) -> Option<u32> {
        if self.writes.len() >= WRITES_MAX {
            return None;
        }
        self.next_receipt = self.next_receipt.wrapping_add(1);
        self.writes.insert((id, self.next_receipt), Tracked(order.clone(), Ignored(request_id)));
        Some(self.next_receipt)
    }

    /// Completes a write command whose bytes the link has accepted.
    pub(super) fn taken(&mut self, write: (SocketId, u32), acts: &mut Acts) {
        if let Some(Tracked(order, request_id)) = self.writes.remove(&write) {
            let wrote = Reply::Wrote(order.size());
            self.reply(order, request_id.0, wrote, acts);
        }
    }

    /// Fails a tracked write command whose bytes the link will never fully accept.
    pub(super) fn not_taken(&mut self, write: (SocketId, u32), why: Reply, acts: &mut Acts) {
        if let Some(Tracked(order, request_id)) = self.writes.remove(&write) {
            self.write_fails(order, request_id.0, why, acts);
        }
    }

    /// Replies to a failed write command.
    pub(super) fn write_fails(&mut self, order: Order, request_id: RequestId, reply: Reply, acts: &mut Acts) {
        if let Some(to) = order.peer() {
            let why = if let Reply::Refused(error) = reply { Some(error) } else { None };
            acts.push(Act::Note(NetNote::NotWritten { to, why }));
        }
        self.reply(order, request_id, reply, acts);
    }

    /// Whether the socket still exists and, for a nonzero nonce, that request is still pending.
    fn waits_for(&self, id: SocketId, nonce: u32) -> bool {
        let socket = self.sockets.get(&id).map(|pooled| &pooled.socket);
        socket.is_some_and(|socket| nonce == 0 || socket.pending().any(|pending| pending.nonce == nonce))
    }

    /// Drops a write that could not be sent, and notifies its originator.
    pub(super) fn drop_write(&mut self, env: &Env<'_>, to: NodeId, write: QueuedWrite, why: Reply, acts: &mut Acts) {
        match write.reason {
            Some(reason) => self.fail(env, Tracked(reason, write.request_id), why, acts),
            None => {
                if write.is_domain {
                    self.lose(1);
                }
                let why = if let Reply::Refused(error) = why { Some(error) } else { None };
                acts.push(Act::Note(NetNote::NotWritten { to, why }));
            }
        }
    }
}
