//! Executes user commands ([`Order`]) on the network module.

use super::super::request::{Order, WantedKind};
use super::super::socket::{CloseCause, Env, Fault, Kind, Output, Socket, SocketId};
use super::consume::PING;
use super::note::NetNote;
use super::{Act, Acts, Net, NetStatus, Owner, QueuedWrite, Reply, WriteReason};
use crate::node::{Ignored, NodeId};

impl Net {
    /// Executes a command. The reply is immediate or follows when the command completes.
    pub(super) fn order(&mut self, env: &Env<'_>, order: Order, acts: &mut Acts) {
        let reply = match self.status {
            _ if !order.is_within_bounds() => Some(Reply::TooLarge),
            NetStatus::NotConfigured(field) => Some(Reply::NotConfigured(field)),
            NetStatus::Stopped => Some(Reply::IsStopped),
            NetStatus::Listening => self.execute(env, &order, acts),
        };
        if let Some(reply) = reply {
            self.reply(order, env.request_id, reply, acts);
        }
    }

    /// Returns the reply, or `None` if it is deferred.
    fn execute(&mut self, env: &Env<'_>, order: &Order, acts: &mut Acts) -> Option<Reply> {
        Some(match order {
            Order::Open { to, kind } => self.open(env, *to, *kind, acts),
            Order::HangUp { to } => self.close_with(env, *to, CloseCause::ByUser, acts),
            Order::Cancel { to } => self.close_with(env, *to, CloseCause::ContextCancelled, acts),
            Order::Stop => self.stop(env, acts),
            Order::Transmit { to, text } => {
                self.submit_order(
                    env,
                    *to,
                    QueuedWrite::text(text.clone(), Some(WriteReason::Write(order.clone()))),
                    acts,
                );
                return None;
            }
            Order::Fill { to, bytes } => {
                self.submit_order(
                    env,
                    *to,
                    QueuedWrite::raw(filling(*bytes), Some(WriteReason::Write(order.clone()))),
                    acts,
                );
                return None;
            }
            Order::Flood { to, count } => {
                acts.push(Act::Note(NetNote::Floods { to: *to, count: *count }));
                // A socket writes in order, so completion of the last packet implies completion of all.
                let refused = (1..*count)
                    .find_map(|number| self.submit(env, *to, QueuedWrite::text(number.to_string(), None), acts));
                if refused.is_none() && *count > 0 {
                    let last = QueuedWrite::text(count.to_string(), Some(WriteReason::Write(order.clone())));
                    self.submit_order(env, *to, last, acts);
                    return None;
                }
                refused.unwrap_or(Reply::Wrote(0))
            }
            Order::Ask { to, text } => {
                self.submit_order(
                    env,
                    *to,
                    QueuedWrite::text(text.clone(), Some(WriteReason::Ask(order.clone()))),
                    acts,
                );
                return None;
            }
            Order::Ping { to } => {
                acts.push(Act::Note(NetNote::Pings(*to)));
                self.submit_order(env, *to, QueuedWrite::raw(PING, Some(WriteReason::Ping(order.clone()))), acts);
                return None;
            }
            Order::Broadcast { text } => Reply::BroadcastStarted(self.start_broadcast(env, text.clone(), acts)),
            Order::Raw { to, bytes } => {
                let Some(id) = self.best_with(env, *to) else { return Some(Reply::NoSocket) };
                let Some(receipt) = self.expect_taken(id, order, env.request_id) else {
                    return Some(Reply::TooMuchWaits);
                };
                let written = self.with(env, id, acts, |socket, out| socket.write_raw(env, bytes, Some(receipt), out));
                if let Some(Err(error)) = written {
                    self.not_taken((id, receipt), Reply::Refused(error), acts);
                }
                return None;
            }
            Order::EndStream { to } => {
                match self.with_best(env, *to, acts, |socket, out| socket.end_stream(env, out)) {
                    Some(()) => Reply::EndsStream,
                    None => Reply::NoSocket,
                }
            }
            Order::Fail { to, what } => {
                acts.push(Act::Note(NetNote::WillFail { peer: *to, what: *what }));
                self.will_fail(env, *to, *what)
            }
            Order::Stall => {
                self.is_stalled = true;
                acts.push(Act::Note(NetNote::Stalls));
                Reply::Stalled
            }
            Order::Drain => {
                acts.push(Act::Note(NetNote::Drains));
                self.drain(env, acts);
                Reply::Drained
            }
        })
    }

    /// Submits the write whose outcome answers this step's command.
    fn submit_order(&mut self, env: &Env<'_>, to: NodeId, write: QueuedWrite, acts: &mut Acts) {
        self.submit(env, to, QueuedWrite { request_id: Ignored(env.request_id), ..write }, acts);
    }

    /// Runs `act` on the preferred socket to a node, if there is one.
    fn with_best<T>(
        &mut self,
        env: &Env<'_>,
        to: NodeId,
        acts: &mut Acts,
        act: impl FnOnce(&mut Socket, &mut Vec<Output>) -> T,
    ) -> Option<T> {
        let id = self.best_with(env, to)?;
        self.with(env, id, acts, act)
    }

    fn open(&mut self, env: &Env<'_>, to: Option<NodeId>, kind: WantedKind, acts: &mut Acts) -> Reply {
        if let Some(why) = to.and_then(|to| self.write_error(env, to)) {
            return why;
        }
        if let (Some(to), WantedKind::Outbound) = (to, kind)
            && let Some(id) = self.best_with(env, to)
        {
            acts.push(Act::Note(NetNote::Reuses { id, peer: to }));
            return Reply::Reuses(id);
        }
        let kind = (kind == WantedKind::Outbound).then_some(Kind::Outbound);
        match self.add(env, to, kind, Owner::Pool, acts) {
            Ok(id) => {
                acts.extend(to.into_iter().flat_map(|to| [Act::Note(NetNote::Dials { peer: to }), Act::Connect(to)]));
                Reply::Opens(id)
            }
            Err(why) => why,
        }
    }

    fn close_with(&mut self, env: &Env<'_>, to: NodeId, cause: CloseCause, acts: &mut Acts) -> Reply {
        let ids: Vec<SocketId> =
            self.sockets.iter().filter(|(_, pooled)| pooled.socket.peer() == to).map(|(id, _)| *id).collect();
        let count = u32::try_from(ids.len()).unwrap_or(u32::MAX);
        for id in ids {
            self.with(env, id, acts, |socket, out| socket.close(cause, env, out));
        }
        if count == 0 { Reply::NoSocket } else { Reply::Closes(count) }
    }

    /// Stops listening, closes all sockets and rejects further commands.
    fn stop(&mut self, env: &Env<'_>, acts: &mut Acts) -> Reply {
        self.status = NetStatus::Stopped;
        let ids: Vec<SocketId> = self.sockets.keys().copied().collect();
        acts.push(Act::Note(NetNote::Stops { sockets: ids.len() }));
        for id in ids {
            self.with(env, id, acts, |socket, out| socket.close(CloseCause::RunnerStopped, env, out));
        }
        self.drop_sink(acts);
        Reply::Stopped
    }

    /// Injects a fault into the current socket to a node, or else into the next one.
    fn will_fail(&mut self, env: &Env<'_>, to: NodeId, what: Fault) -> Reply {
        let id = self.best_with(env, to).filter(|_| !applies_only_while_opening(what));
        match id.and_then(|id| self.sockets.get_mut(&id)) {
            Some(pooled) => pooled.socket.fail_next(what),
            None => _ = self.faults.insert((to, what)),
        }
        Reply::WillFail(what)
    }
}

/// Whether a fault can occur only while a socket is opening.
fn applies_only_while_opening(fault: Fault) -> bool {
    matches!(fault, Fault::OpenedCallback | Fault::ReadStart | Fault::WriteStart | Fault::Signature | Fault::KeyLength)
}

/// A recognizable payload of the given length: the alphabet, repeated.
fn filling(bytes: u32) -> Vec<u8> {
    (b'a'..=b'z').cycle().take(usize::try_from(bytes).unwrap_or_default()).collect()
}
