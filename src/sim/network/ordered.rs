//! Ordered links, for a protocol that declares them: no datagram overtakes an earlier one from the same sender to the
//! same receiver, so one that is delayed holds up those behind it.

use super::{Envelope, EnvelopeId, Network};
use crate::node::NodeId;
use std::hash::Hash;

impl<M: Clone + Hash> Network<M> {
    /// Whether this message keeps its place on its link. Sockets have an order of their own.
    pub(crate) fn keeps_order(&self, envelope: &Envelope<M>) -> bool {
        self.has_ordered_links && envelope.over.is_none()
    }

    /// Whether the message has to wait for an earlier one.
    pub(crate) fn is_held_up(&self, envelope: &Envelope<M>) -> bool {
        let is_next_event = || self.first_due().is_some_and(|(_, id)| *id == envelope.id);
        let mut earlier = self.envelopes().take_while(|other| other.id < envelope.id);
        self.keeps_order(envelope)
            && !is_next_event()
            && earlier.any(|other| (other.from, other.to) == (envelope.from, envelope.to))
    }

    /// Makes the messages behind a delayed one wait for it.
    pub(crate) fn hold_up_behind(&mut self, delayed: EnvelopeId) {
        let Some(envelope) = self.envelope(delayed).filter(|it| self.keeps_order(it)) else { return };
        let link = (envelope.from, envelope.to);
        let due_ms = envelope.due_ms;
        let early = self.on_link(link).filter(|other| other.id > delayed && other.due_ms < due_ms);
        for id in Vec::from_iter(early.map(|other| other.id)) {
            self.delay(id, due_ms);
        }
        self.update_last_due(link);
    }

    /// Sets the time before which no new message arrives on a link, after one was delayed or taken out of turn.
    pub(crate) fn update_last_due(&mut self, link: (NodeId, NodeId)) {
        let last_ms = self.on_link(link).map(|envelope| envelope.due_ms).max().unwrap_or(0);
        self.last_due_ms.insert(link, last_ms);
    }

    pub(super) fn on_link(&self, link: (NodeId, NodeId)) -> impl Iterator<Item = &Envelope<M>> {
        self.envelopes().filter(move |envelope| (envelope.from, envelope.to) == link)
    }
}
