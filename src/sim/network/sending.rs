//! Puts messages in flight: draws their latency, loss and duplication, and keeps connections in order.

use super::{Cause, End, Envelope, EnvelopeId, Network, Payload, Posted, Posting, Queued, SimRng, Treatment};
use crate::node::{Connection, NodeId, fingerprint_of};
use std::hash::Hash;

impl<M: Clone + Hash> Network<M> {
    /// Sends a message, applying random loss and duplication.
    pub fn send(
        &mut self,
        posting: Posting,
        (from, to): (NodeId, NodeId),
        over: Option<Connection>,
        message: M,
        rng: &mut SimRng,
    ) -> Posted<M> {
        let options = self.options_on((from, to));
        let content = Payload::Message(message);
        let is_spared = |(frame, hash)| frame == posting.frame && hash == fingerprint_of(&(from, to, over, &content));
        let obstacle = if over.is_some_and(|over| self.end(from, to, over) != Some(End::Open)) {
            Some(Cause::Closed)
        } else if !self.is_up(from, to) && !self.spared.is_some_and(is_spared) {
            Some(Cause::Cut)
        } else if rng.happens(options.loss) {
            Some(Cause::Random)
        } else {
            None
        };
        if let Some(cause) = obstacle {
            let due_ms = posting.now_ms;
            let envelope = self.envelope_of(posting, (from, to), over, content, due_ms);
            return Posted::Lost(envelope, cause);
        }
        let is_ordered = self.has_ordered_links && over.is_none();
        let is_double = rng.happens(options.duplication) && !is_ordered;
        let copy = is_double.then(|| content.clone());
        match self.post(posting, (from, to), over, content, rng) {
            Queued::UnderWay(id) => {
                let copy = copy.and_then(|content| self.post(posting, (from, to), over, content, rng).id());
                Posted::UnderWay(id, copy)
            }
            Queued::Trapped | Queued::Full => Posted::Refused,
        }
    }

    /// Builds the envelope of a message that cannot be sent, so that its loss can be recorded.
    pub fn undeliverable(
        &mut self,
        posting: Posting,
        link: (NodeId, NodeId),
        over: Option<Connection>,
        content: Payload<M>,
    ) -> Envelope<M> {
        self.envelope_of(posting, link, over, content, posting.now_ms)
    }

    pub(super) fn post(
        &mut self,
        posting: Posting,
        (from, to): (NodeId, NodeId),
        over: Option<Connection>,
        content: Payload<M>,
        rng: &mut SimRng,
    ) -> Queued {
        let options = self.options_on((from, to));
        let least_ms = match content {
            Payload::Dial => options.connect_ms,
            _ => options.latency_ms,
        };
        let delay_ms = least_ms + rng.between(0, options.jitter_ms);
        let due_ms = posting.now_ms.saturating_add(delay_ms);
        let is_ordered = self.has_ordered_links && over.is_none();
        let may_be_overtaken = matches!(content, Payload::Message(_)) && rng.happens(options.reordering) && !is_ordered;
        let due_ms = if may_be_overtaken {
            let extra_ms = 2 * options.latency_ms + options.jitter_ms;
            due_ms.saturating_add(rng.between(0, extra_ms))
        } else if matches!(content, Payload::Dial) {
            due_ms
        } else {
            self.in_order((from, to), due_ms, posting.now_ms)
        };
        let envelope = self.envelope_of(posting, (from, to), over, content, due_ms);
        self.put(posting, envelope)
    }

    /// Applies the matching traps to an envelope and queues it.
    pub(super) fn put(&mut self, posting: Posting, mut envelope: Envelope<M>) -> Queued {
        if self.traps.is_empty() {
            return self.enqueue(envelope).map_or(Queued::Full, Queued::UnderWay);
        }
        // A refusal models a local timeout, so it cannot be dropped.
        let is_lost = |what: Treatment| what == Treatment::Drop && !matches!(envelope.content, Payload::Refuse);
        let caught: Vec<Treatment> =
            self.traps.iter_mut().filter_map(|trap| trap.catches(&envelope).then_some(trap.what)).collect();
        if !caught.is_empty() {
            self.traps.retain(|trap| !trap.is_spent());
        }
        if caught.iter().any(|what| is_lost(*what)) && !self.is_spared(&envelope) {
            self.settle_lost(posting, &envelope, Cause::Trapped);
            self.lost.push((envelope, Cause::Trapped));
            return Queued::Trapped;
        }
        let mut copies = 0;
        for what in caught {
            match what {
                Treatment::Delay { by_ms } => envelope.due_ms = envelope.due_ms.saturating_add(by_ms),
                Treatment::Duplicate => copies += 1,
                Treatment::Drop => {}
            }
        }
        if self.keeps_order(&envelope) {
            envelope.due_ms = self.in_order((envelope.from, envelope.to), envelope.due_ms, posting.now_ms);
            copies = 0;
        }
        let Some(id) = self.enqueue(envelope) else { return Queued::Full };
        for _ in 0..copies {
            self.duplicate(id);
        }
        Queued::UnderWay(id)
    }

    /// Postpones a due time so that the message does not overtake earlier ones on its link.
    fn in_order(&mut self, link: (NodeId, NodeId), due_ms: u64, now_ms: u64) -> u64 {
        // Prune links whose messages have all arrived, since they delay nothing.
        if self.last_due_ms.len() > 2 * self.envelopes.len() + 64 {
            self.last_due_ms.retain(|_, last_ms| *last_ms > now_ms);
        }
        let last_ms = self.last_due_ms.get_or_insert_with(link, Default::default);
        *last_ms = due_ms.max(*last_ms);
        *last_ms
    }

    pub(super) fn envelope_of(
        &mut self,
        posting: Posting,
        (from, to): (NodeId, NodeId),
        over: Option<Connection>,
        content: Payload<M>,
        due_ms: u64,
    ) -> Envelope<M> {
        let id = EnvelopeId(self.number());
        let hash = fingerprint_of(&(from, to, over, &content));
        Envelope { id, from, to, over, content, sent_ms: posting.now_ms, sent_frame: posting.frame, due_ms, hash }
    }

    /// Queues an envelope, unless the network is full.
    pub(super) fn enqueue(&mut self, envelope: Envelope<M>) -> Option<EnvelopeId> {
        let capacity = match envelope.content {
            Payload::Message(_) | Payload::Dial => self.envelopes_max,
            Payload::Accept | Payload::Refuse | Payload::Close => self.envelopes_max.saturating_mul(2),
        };
        if self.envelopes.len() >= capacity {
            self.lost.push((envelope, Cause::Full));
            return None;
        }
        let id = envelope.id;
        if !self.waits(&envelope) {
            self.queue.insert((envelope.due_ms, id));
        }
        self.envelopes_hash = self.envelopes_hash.wrapping_add(envelope.hash);
        self.envelopes.insert(id, envelope);
        Some(id)
    }
}
