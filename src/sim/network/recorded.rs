//! What a world needs of the network while it follows a recording, which decides the fate of each message.

use std::hash::Hash;

use super::{End, Envelope, EnvelopeId, Network, Payload, Posted, Posting, SimRng};
use crate::node::{Connection, NodeId};

impl<M: Clone + Hash> Network<M> {
    /// Puts a message in flight, whatever the state of its link and its connection.
    pub(crate) fn send_recorded(
        &mut self,
        posting: Posting,
        link: (NodeId, NodeId),
        over: Option<Connection>,
        message: M,
        rng: &mut SimRng,
    ) -> Posted<M> {
        let queued = self.post(posting, link, over, Payload::Message(message), rng);
        queued.id().map_or(Posted::Refused, |id| Posted::UnderWay(id, None))
    }

    /// A protocol message in flight on a link, counted from the oldest.
    pub(crate) fn nth_message(&self, link: (NodeId, NodeId), index: usize) -> Option<EnvelopeId> {
        self.on_link(link).filter(|it| matches!(it.content, Payload::Message(_))).nth(index).map(|it| it.id)
    }

    /// The control message that opens or closes the receiver's end of a connection. A real node also learns of that by
    /// timeouts and resets, so there may be none. The id is then the one that `take_control` will give it.
    pub(crate) fn control_envelope(&self, link: (NodeId, NodeId), over: Connection, is_open: bool) -> EnvelopeId {
        let fits = |envelope: &&Envelope<M>| match envelope.content {
            Payload::Message(_) => false,
            Payload::Dial | Payload::Accept => is_open && envelope.over == Some(over),
            Payload::Refuse | Payload::Close => !is_open && envelope.over == Some(over),
        };
        self.on_link(link).find(fits).map_or(EnvelopeId(self.next_number + 1), |envelope| envelope.id)
    }

    /// Removes that control message, or makes it up.
    pub(crate) fn take_control(
        &mut self,
        posting: Posting,
        (from, to): (NodeId, NodeId),
        over: Connection,
        is_open: bool,
    ) -> Envelope<M> {
        let content = match is_open {
            true if over.dialler == from => Payload::Dial,
            true => Payload::Accept,
            false if self.end(to, from, over) == Some(End::Pending) => Payload::Refuse,
            false => Payload::Close,
        };
        let in_flight = self.take(self.control_envelope((from, to), over, is_open));
        in_flight.unwrap_or_else(|| self.undeliverable(posting, (from, to), Some(over), content))
    }
}
