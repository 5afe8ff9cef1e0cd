//! Broadcast, either directly to all nodes or along a tree, with RainTree's reliability layers.
//!
//! Each copy is a request that the receiver acknowledges. The reliability layers are switchable rules:
//! `resend_unacked` sends an unacknowledged copy to the target's neighbours, `redundancy` sends a second copy to the
//! first two targets, and `clean_up` makes every receiver offer the broadcast to its left and right neighbours.
//! Where they fail, `catch_up` takes over.

pub mod history;
pub mod raintree;

use super::net::note::{BroadcastNote, NetNote};
use super::net::{Act, Acts, Net, NetStatus, QueuedWrite, WriteReason};
use super::socket::{Env, SocketId};
use super::wire::domain_message::{BroadcastId, DomainMessage, Payload, TEXT_CHARS_MAX};
use crate::net::NetTimer;
use crate::node::{Delay, NodeId};
use raintree::{levels, places, ring};

pub use history::{Broadcast, Broadcasts, Neighbour, Sending};

/// Maximum distance on the ring that an offer travels past unresponsive neighbours.
const OFFER_STEPS_MAX: u16 = 8;

impl Net {
    /// The latest broadcasts that this node has sent or received since its start, oldest first.
    pub fn broadcasts(&self) -> &[Broadcast] {
        self.broadcasts.kept()
    }

    /// Whether its archive has a broadcast from before its restart, which no peer sends it again.
    pub(crate) fn has_broadcasts_before_restart(&self) -> bool {
        self.broadcasts.is_complete() && self.catch_up.archive.ids().any(|id| !self.broadcasts.knows(id))
    }

    /// How many broadcasts this node has initiated since its start.
    pub(crate) fn broadcasts_begun(&self) -> u32 {
        self.broadcasts.begun()
    }

    /// Starts a broadcast.
    pub(super) fn start_broadcast(&mut self, env: &Env<'_>, text: String, acts: &mut Acts) -> BroadcastId {
        let id = self.broadcasts.next(env.me);
        let ring = self.ring(env);
        let top = levels(ring.len());
        self.archive(env, id, &text, acts);
        self.keep(Broadcast::new(id, text, top.saturating_add(1)));
        acts.push(Act::from(BroadcastNote::Broadcasts { id, nodes: ring.len() }));
        self.forward(env, id, top.saturating_add(1), acts);
        for to in env.rules.direct_recipients(&ring) {
            self.send_copy(env, Sending { id, to, level: 0, is_second: false }, acts);
        }
        self.plan_clean_up(env, id, acts);
        id
    }

    /// Acknowledges, delivers and forwards a received copy of a broadcast.
    pub(super) fn receive_broadcast(
        &mut self,
        env: &Env<'_>,
        (from, socket, nonce): (NodeId, SocketId, u32),
        (id, level, text): (BroadcastId, u8, String),
        acts: &mut Acts,
    ) {
        if text.chars().count() > TEXT_CHARS_MAX {
            acts.push(Act::Note(NetNote::BadDomainMessage(from)));
            return;
        }
        let ack = Payload::Ack { acker: env.me, ackee: from };
        self.respond(
            env,
            socket,
            nonce,
            &QueuedWrite::domain(&DomainMessage::direct(env.me, from, ack).about(id), None),
            acts,
        );
        self.archive(env, id, &text, acts);
        let is_new = !self.broadcasts.knows(id);
        if self.broadcasts.find(id).is_none() {
            self.keep(Broadcast::new(id, text.clone(), level));
        }
        let Some(record) = self.broadcasts.find(id) else { return };
        record.received = record.received.saturating_add(1);
        if !is_new {
            record.duplicates = record.duplicates.saturating_add(1);
        }
        let is_handed = env.rules.hands_on(is_new);
        record.handed = record.handed.saturating_add(is_handed.into());
        acts.push(Act::from(BroadcastNote::Hears { id, from, level, is_new }));
        if is_handed {
            acts.push(Act::HandText { from: id.source, text });
        }
        self.forward(env, id, level, acts);
        if is_new {
            self.plan_clean_up(env, id, acts);
        }
    }

    /// Delivers a broadcast from a summary, unless this node has sent or delivered it.
    pub(super) fn deliver_missed(&mut self, env: &Env<'_>, from: NodeId, id: BroadcastId, text: &str, acts: &mut Acts) {
        if id.source == env.me || self.broadcasts.knows(id) {
            return;
        }
        self.keep(Broadcast { received: 1, handed: 1, ..Broadcast::new(id, text.to_owned(), 0) });
        acts.push(Act::from(BroadcastNote::HearsMissed { id, from }));
        acts.push(Act::HandText { from: id.source, text: text.to_owned() });
    }

    /// Handles an acknowledgement, which may name the wrong nodes.
    pub(super) fn acknowledged(
        &mut self,
        env: &Env<'_>,
        copy: Sending,
        (acker, ackee): (NodeId, NodeId),
        acts: &mut Acts,
    ) {
        if !env.rules.is_ack_of((acker, ackee), (copy.to, env.me)) {
            acts.push(Act::from(BroadcastNote::UnrecognisedAck { from: copy.to, acker }));
            self.unacknowledged(env, copy, acts);
            return;
        }
        if let Some(record) = self.broadcasts.find(copy.id) {
            record.acked = record.acked.saturating_add(1);
        }
    }

    /// Handles a copy that was not acknowledged in time or could not be sent.
    pub(super) fn unacknowledged(&mut self, env: &Env<'_>, copy: Sending, acts: &mut Acts) {
        self.may_have_missed(env, copy.to, acts);
        let Some(record) = self.broadcasts.find(copy.id) else { return };
        record.unacked = record.unacked.saturating_add(1);
        acts.push(Act::from(BroadcastNote::FailedToAck { id: copy.id, to: copy.to }));
        self.offer_again(env, copy.id, acts);
        let ring = self.ring(env);
        let Some(place) = ring.iter().position(|node| *node == copy.to) else { return };
        let beside = [place.checked_sub(1), place.checked_add(1)].into_iter().flatten();
        let beside: Vec<NodeId> =
            beside.filter(|place| *place > 0).filter_map(|place| ring.get(place).copied()).collect();
        let beside = env.rules.adjusted(copy.is_second, beside);
        if !beside.is_empty() {
            acts.push(Act::from(BroadcastNote::SendsInstead { id: copy.id, to: beside.clone() }));
        }
        for to in beside {
            self.send_copy(env, Sending { to, is_second: true, ..copy }, acts);
        }
    }

    /// Handles the clean-up timer by offering a broadcast to both neighbours.
    pub(super) fn clean_up(&mut self, env: &Env<'_>, id: BroadcastId, acts: &mut Acts) {
        self.broadcasts.find(id).into_iter().for_each(|record| record.rounds = record.rounds.saturating_add(1));
        for is_right in [false, true] {
            self.offer(env, id, Neighbour { is_right, steps: 1 }, acts);
        }
    }

    /// Offers a broadcast to a neighbour; if that neighbour does not answer, the next one beyond it is asked.
    pub(super) fn offer(&mut self, env: &Env<'_>, id: BroadcastId, to: Neighbour, acts: &mut Acts) {
        if self.status() != NetStatus::Listening || to.steps > OFFER_STEPS_MAX {
            return;
        }
        let Some(node) = self.neighbour(env, to) else { return };
        acts.push(Act::from(BroadcastNote::Offers { id, to: node }));
        let offer = DomainMessage::direct(env.me, node, Payload::Offer).about(id);
        self.submit(env, node, QueuedWrite::domain(&offer, Some(WriteReason::Offer { id, neighbour: to })), acts);
    }

    /// Handles an unanswered offer by trying the next node in the same direction.
    pub(super) fn offer_beyond(&mut self, env: &Env<'_>, id: BroadcastId, past: Neighbour, acts: &mut Acts) {
        let rounds = self.broadcasts.find(id).map_or(0, |record| record.rounds);
        if let Some(peer) = self.neighbour(env, past) {
            self.offer_fails(env, peer, rounds, acts);
        }
        let steps = past.steps.saturating_add(1);
        self.offer(env, id, Neighbour { steps, ..past }, acts);
        self.offer_again(env, id, acts);
        // All of the neighbour's responses may be arriving too late, so eventually send the copy unasked.
        let silent = self.neighbour(env, past).filter(|_| env.rules.offers_unasked(rounds));
        silent.into_iter().for_each(|to| self.send_to_neighbour(env, id, to, acts));
    }

    /// Sends a copy to a neighbour that needs it.
    pub(super) fn send_to_neighbour(&mut self, env: &Env<'_>, id: BroadcastId, to: NodeId, acts: &mut Acts) {
        self.send_copy(env, Sending { id, to, level: 0, is_second: true }, acts);
    }

    /// Answers a neighbour's offer with `Want` or `Have`.
    pub(super) fn handle_offer(
        &mut self,
        env: &Env<'_>,
        (from, socket, nonce): (NodeId, SocketId, u32),
        id: BroadcastId,
        acts: &mut Acts,
    ) {
        let wants = !self.broadcasts.knows(id);
        acts.push(Act::from(BroadcastNote::IsOffered { id, from, wants }));
        let answer = if wants { Payload::Want } else { Payload::Have };
        self.respond(
            env,
            socket,
            nonce,
            &QueuedWrite::domain(&DomainMessage::direct(env.me, from, answer).about(id), None),
            acts,
        );
    }

    // ---- helpers ----

    fn keep(&mut self, record: Broadcast) {
        let evicted = self.broadcasts.keep(record);
        self.discarded.broadcasts.extend(evicted);
    }

    /// Forwards a broadcast to this node's targets at every level below `reached`.
    fn forward(&mut self, env: &Env<'_>, id: BroadcastId, reached: u8, acts: &mut Acts) {
        // Most nodes are leaves and can skip building the ring.
        if !env.rules.passes_on(reached) {
            return;
        }
        let ring = self.ring(env);
        let top = levels(ring.len()).saturating_add(1);
        for level in (1..reached.min(top)).rev() {
            for place in places(ring.len(), level) {
                if let Some(&to) = ring.get(place) {
                    self.send_copy(env, Sending { id, to, level, is_second: false }, acts);
                }
            }
        }
    }

    fn send_copy(&mut self, env: &Env<'_>, copy: Sending, acts: &mut Acts) {
        if self.status() != NetStatus::Listening {
            return;
        }
        let Some(record) = self.broadcasts.find(copy.id) else { return self.may_have_missed(env, copy.to, acts) };
        record.sent = record.sent.saturating_add(1);
        let text = Payload::Text(record.text.clone());
        let direct = DomainMessage::direct(copy.id.source, copy.to, text).about(copy.id);
        let domain = DomainMessage { level: copy.level, ..direct };
        self.submit(env, copy.to, QueuedWrite::domain(&domain, Some(WriteReason::Broadcast(copy))), acts);
    }

    fn plan_clean_up(&mut self, env: &Env<'_>, id: BroadcastId, acts: &mut Acts) {
        if env.rules.cleans_up() {
            acts.push(Act::SetTimer(NetTimer::CleanUp(id), Delay::exactly(env.params.limits.clean_up_ms)));
        }
    }

    /// Schedules another round of offers, up to the limit, because a node may have missed the broadcast.
    fn offer_again(&mut self, env: &Env<'_>, id: BroadcastId, acts: &mut Acts) {
        let rounds = self.broadcasts.find(id).map(|record| record.rounds);
        let wait_ms = rounds.and_then(|rounds| env.rules.offers_again_after_ms(env.params.limits.clean_up_ms, rounds));
        let timer = |wait_ms| Act::SetTimer(NetTimer::CleanUp(id), Delay::exactly(wait_ms));
        acts.extend(wait_ms.map(timer));
    }

    /// The node at this position on the ring, unless it is this node.
    fn neighbour(&self, env: &Env<'_>, at: Neighbour) -> Option<NodeId> {
        let ring = self.ring(env);
        let steps = usize::from(at.steps);
        let place = if at.is_right { Some(steps) } else { ring.len().checked_sub(steps) };
        place.filter(|place| *place > 0).and_then(|place| ring.get(place)).copied()
    }

    /// All known nodes in ring order, starting with this one.
    pub(super) fn ring(&self, env: &Env<'_>) -> Vec<NodeId> {
        let nodes = env.cluster.iter().chain(&self.catch_up.archive.members).copied().chain(self.open_peers());
        ring(env.me, nodes.collect(), env.roster)
    }
}
