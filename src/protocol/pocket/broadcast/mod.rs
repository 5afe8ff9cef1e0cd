//! Broadcasts: to everybody at once, or down the tree, with the layers that repair it.
//!
//! What comes in: a text to tell, or one that was told. What goes out: domain messages to others, each of which is to
//! be acknowledged. The layers are rules: a missing acknowledgement is answered by asking the neighbours (`resend`),
//! the first two are told twice (`redundancy`), and whoever has a text offers it to the next to the left and right
//! (`clean_up`).

pub mod raintree;
mod told;

use super::net::note::{BroadcastNote, NetNote};
use super::net::{Act, Acts, Net, NetStatus, NetTimer, QueuedWrite, WriteReason};
use super::socket::{Env, SocketId};
use super::wire::domain_message::{BroadcastId, DomainMessage, Payload, TEXT_CHARS_MAX};
use crate::node::{Delay, NodeId};
use raintree::{levels, places, ring};

pub use told::{BROADCASTS_MAX, Broadcast, Broadcasts, Neighbour, Sending};

/// How far away a neighbour is at most that is asked because those before it do not answer.
const OFFER_STEPS_MAX: u16 = 8;

impl Net {
    /// The broadcasts that this node knows, oldest first.
    pub fn broadcasts(&self) -> &[Broadcast] {
        self.told.kept()
    }

    /// Tells everybody.
    pub(super) fn tell(&mut self, env: &Env<'_>, text: String, acts: &mut Acts) -> BroadcastId {
        let id = self.told.next(env.me);
        let ring = self.ring(env);
        let top = levels(ring.len());
        self.told.keep(Broadcast::new(id, text, top.saturating_add(1)));
        acts.push(Act::from(BroadcastNote::Broadcasts { id, nodes: ring.len() }));
        self.pass_on(env, id, top.saturating_add(1), acts);
        for to in env.rules.told_directly(&ring) {
            self.send_copy(env, Sending { id, to, level: 0, is_second: false }, acts);
        }
        self.plan_clean_up(env, id, acts);
        id
    }

    /// A broadcast came over a socket, as a request to be acknowledged.
    pub(super) fn hear(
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
        let is_new = !self.told.knows(id);
        if self.told.find(id).is_none() {
            self.told.keep(Broadcast::new(id, text.clone(), level));
        }
        let Some(told) = self.told.find(id) else { return };
        told.received = told.received.saturating_add(1);
        if !is_new {
            told.duplicates = told.duplicates.saturating_add(1);
        }
        let is_handed = env.rules.hands_on(is_new);
        told.handed = told.handed.saturating_add(is_handed.into());
        acts.push(Act::from(BroadcastNote::Hears { id, from, level, is_new }));
        if is_handed {
            acts.push(Act::HandText { from: id.source, text });
        }
        self.pass_on(env, id, level, acts);
        if is_new {
            self.plan_clean_up(env, id, acts);
        }
    }

    /// A copy was acknowledged: by the right node, or by another.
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
        if let Some(told) = self.told.find(copy.id) {
            told.acked = told.acked.saturating_add(1);
        }
    }

    /// A copy was not acknowledged in time, or could not be sent.
    pub(super) fn unacknowledged(&mut self, env: &Env<'_>, copy: Sending, acts: &mut Acts) {
        let Some(told) = self.told.find(copy.id) else { return };
        told.unacked = told.unacked.saturating_add(1);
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

    /// It is time to offer a broadcast to the neighbours.
    pub(super) fn clean_up(&mut self, env: &Env<'_>, id: BroadcastId, acts: &mut Acts) {
        self.told.find(id).into_iter().for_each(|told| told.rounds = told.rounds.saturating_add(1));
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

    /// A neighbour does not answer an offer: ask beyond it.
    pub(super) fn offer_beyond(&mut self, env: &Env<'_>, id: BroadcastId, past: Neighbour, acts: &mut Acts) {
        let steps = past.steps.saturating_add(1);
        self.offer(env, id, Neighbour { steps, ..past }, acts);
        self.offer_again(env, id, acts);
        // Its answers may all be late.
        let rounds = self.told.find(id).map_or(0, |told| told.rounds);
        let silent = self.neighbour(env, past).filter(|_| env.rules.tells_unasked(rounds));
        silent.into_iter().for_each(|to| self.give(env, id, to, acts));
    }

    /// A neighbour wants what it was offered.
    pub(super) fn give(&mut self, env: &Env<'_>, id: BroadcastId, to: NodeId, acts: &mut Acts) {
        self.send_copy(env, Sending { id, to, level: 0, is_second: true }, acts);
    }

    /// A neighbour offers a broadcast: is it wanted?
    pub(super) fn consider(
        &mut self,
        env: &Env<'_>,
        (from, socket, nonce): (NodeId, SocketId, u32),
        id: BroadcastId,
        acts: &mut Acts,
    ) {
        let wants = !self.told.knows(id);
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

    /// Sends to all places of the levels below this one.
    fn pass_on(&mut self, env: &Env<'_>, id: BroadcastId, reached: u8, acts: &mut Acts) {
        // Most nodes are leaves, and need not know the ring.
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
        let Some(told) = self.told.find(copy.id) else { return };
        told.sent = told.sent.saturating_add(1);
        let text = Payload::Text(told.text.clone());
        let direct = DomainMessage::direct(copy.id.source, copy.to, text).about(copy.id);
        let domain = DomainMessage { level: copy.level, ..direct };
        self.submit(env, copy.to, QueuedWrite::domain(&domain, Some(WriteReason::Broadcast(copy))), acts);
    }

    fn plan_clean_up(&mut self, env: &Env<'_>, id: BroadcastId, acts: &mut Acts) {
        if env.rules.cleans_up() {
            acts.push(Act::SetTimer(NetTimer::CleanUp(id), Delay::exactly(env.params.limits.clean_up_ms)));
        }
    }

    /// Somebody may not have heard it: there is another round, unless there were enough.
    fn offer_again(&mut self, env: &Env<'_>, id: BroadcastId, acts: &mut Acts) {
        let rounds = self.told.find(id).map(|told| told.rounds);
        let wait_ms = rounds.and_then(|rounds| env.rules.offers_again_after_ms(env.params.limits.clean_up_ms, rounds));
        let timer = |wait_ms| Act::SetTimer(NetTimer::CleanUp(id), Delay::exactly(wait_ms));
        acts.extend(wait_ms.map(timer));
    }

    /// Who stands there on the ring, if it is not this node.
    fn neighbour(&self, env: &Env<'_>, at: Neighbour) -> Option<NodeId> {
        let ring = self.ring(env);
        let steps = usize::from(at.steps);
        let place = if at.is_right { Some(steps) } else { ring.len().checked_sub(steps) };
        place.filter(|place| *place > 0).and_then(|place| ring.get(place)).copied()
    }

    /// All nodes that this one knows, itself first.
    fn ring(&self, env: &Env<'_>) -> Vec<NodeId> {
        let nodes = env.cluster.iter().copied().chain(self.open_peers());
        ring(env.me, nodes.collect(), env.roster)
    }
}
