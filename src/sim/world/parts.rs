//! Splits a world into its machines, its messages in flight and the rest, and reassembles it.
//!
//! This lets the checker intern each part, however many states share it, and run a step with only the parts it needs.

use std::sync::Arc;

use super::{Machine, World};
use crate::collections::SortedMap;
use crate::model::Model;
use crate::network::{Envelope, EnvelopeId};
use crate::node::NodeId;

/// A message in flight between two nodes of a protocol.
pub type InFlight<P> = Envelope<<P as Model>::Message>;

impl<P: Model> World<P> {
    /// A copy without messages in flight or scheduled events. Links, connections, rules and names remain. Its timers
    /// fire only through an explicit [`Action::Fire`](super::Action::Fire).
    #[must_use]
    pub fn hollow(&self) -> Self {
        let mut hollow = self.clone();
        hollow.make_hollow();
        hollow
    }

    /// Turns this world into what [`hollow`](Self::hollow) returns.
    pub fn make_hollow(&mut self) {
        self.network.take_envelopes();
        (self.timers, self.flushes, self.injector) = (SortedMap::new(), SortedMap::new(), None);
        self.repeats.clear();
        self.cut_short_state = None;
    }

    /// One machine, shared with this world.
    pub fn shared_machine(&self, node: NodeId) -> Option<Arc<Machine<P>>> {
        self.machines.get(node.index()).map(Arc::clone)
    }

    /// Replaces a machine of a [hollow](Self::hollow) world. Does nothing if the node does not exist.
    pub fn put_machine(&mut self, node: NodeId, machine: Arc<Machine<P>>) {
        let last = machine.timers.values().map(|timer_state| timer_state.number).max();
        self.network.number_after(last.unwrap_or_default());
        if let Some(place) = self.machines.get_mut(node.index()) {
            *place = machine;
        }
    }

    /// Inserts a message that is due immediately, and returns its new id.
    pub fn put_envelope(&mut self, envelope: &InFlight<P>) -> EnvelopeId {
        self.network.put_envelope(envelope.clone(), self.now_ms)
    }

    /// Removes and returns all messages, oldest first.
    pub fn take_envelopes(&mut self) -> Vec<InFlight<P>> {
        self.network.take_envelopes()
    }

    /// A fingerprint of the network state that affects delivery: cuts, connections, dial counters and traps.
    pub fn links_fingerprint(&self) -> u64 {
        self.network.links_fingerprint()
    }
}
