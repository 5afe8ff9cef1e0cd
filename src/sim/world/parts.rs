//! A world taken apart: its machines, the messages in flight and the rest come out one by one, and can be put together
//! again.
//!
//! So a search keeps each part once, however many worlds have it, and takes a step with the parts that the step needs.

use std::sync::Arc;

use super::{Machine, World};
use crate::collections::SortedMap;
use crate::model::Model;
use crate::network::{Envelope, EnvelopeId};
use crate::node::NodeId;

/// A message in flight between two nodes of a protocol.
pub type InFlight<P> = Envelope<<P as Model>::Message>;

impl<P: Model> World<P> {
    /// What is left without messages in flight and without the queue of timers: links, connections, rules, names.
    /// Nothing falls due in it by itself; timers of its machines end by [`Action::Fire`](super::Action::Fire) alone.
    #[must_use]
    pub fn hollow(&self) -> Self {
        let mut hollow = self.clone();
        hollow.network.take_envelopes();
        (hollow.alarms, hollow.flushes, hollow.storm) = (SortedMap::new(), SortedMap::new(), None);
        hollow.repeats.clear();
        hollow
    }

    /// One machine, shared with this world.
    pub fn shared_machine(&self, node: NodeId) -> Option<Arc<Machine<P>>> {
        self.machines.get(node.index()).map(Arc::clone)
    }

    /// Exchanges a machine of a [hollow](Self::hollow) world. Nothing happens where there is no such node.
    pub fn put_machine(&mut self, node: NodeId, machine: Arc<Machine<P>>) {
        let last = machine.alarms.values().map(|alarm| alarm.number).max();
        self.network.number_after(last.unwrap_or_default());
        if let Some(place) = self.machines.get_mut(node.index()) {
            *place = machine;
        }
    }

    /// Puts a message under way, due at once. It gets a number of this world.
    pub fn put_envelope(&mut self, envelope: &InFlight<P>) -> EnvelopeId {
        self.network.put_envelope(envelope.clone(), self.now_ms)
    }

    /// Takes all messages out, the oldest first.
    pub fn take_envelopes(&mut self) -> Vec<InFlight<P>> {
        self.network.take_envelopes()
    }

    /// A fingerprint of what decides over messages beside the machines: links, connections, how often was dialled,
    /// traps.
    pub fn links_fingerprint(&self) -> u64 {
        self.network.links_fingerprint()
    }
}
