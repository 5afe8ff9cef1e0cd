//! Message delivery: the event that an envelope produces on arrival, and the resulting connection state changes.

use super::{Arrival, Cause, End, Envelope, Network, Payload, Posting, SimRng};
use std::hash::Hash;

impl<M: Clone + Hash> Network<M> {
    /// The result of delivering this envelope now, without changing anything.
    pub fn arrival(&self, envelope: &Envelope<M>, is_receiver_up: bool) -> Arrival<M> {
        let &Envelope { from, to, over, .. } = envelope;
        let is_reachable = self.is_up(from, to) || self.is_spared(envelope);
        let end = over.map(|over| self.end(to, from, over));
        match (&envelope.content, over) {
            _ if !is_receiver_up => Arrival::Lost(Cause::ReceiverDown),
            (Payload::Refuse, Some(over)) => match end {
                Some(Some(End::Pending)) => Arrival::Disconnected { peer: from, over },
                // The acceptor's end is open, but the dialler's never opened, so the acceptor times out.
                Some(Some(End::Open)) if self.end(from, to, over) != Some(End::Open) => {
                    Arrival::Disconnected { peer: from, over }
                }
                _ => Arrival::Lost(Cause::Closed),
            },
            _ if !is_reachable => Arrival::Lost(Cause::Cut),
            (Payload::Dial, Some(_)) if !self.is_up(to, from) => Arrival::Lost(Cause::Cut),
            (Payload::Dial | Payload::Accept, Some(over)) => match end {
                Some(Some(End::Pending)) => Arrival::Connected { peer: from, over },
                _ => Arrival::Lost(Cause::Closed),
            },
            (Payload::Close, Some(over)) => match end {
                Some(Some(End::Open)) => Arrival::Disconnected { peer: from, over },
                // For a dialler that is still waiting, a close means that the dial failed.
                Some(Some(End::Pending)) if over.dialler == to => Arrival::Disconnected { peer: from, over },
                Some(Some(End::Pending)) => Arrival::Lost(Cause::NotOpen),
                _ => Arrival::Lost(Cause::Closed),
            },
            (Payload::Message(message), over) => match end {
                None | Some(Some(End::Open)) => Arrival::Message { from, over, message: message.clone() },
                Some(Some(End::Pending)) => Arrival::Lost(Cause::NotOpen),
                Some(_) => Arrival::Lost(Cause::Closed),
            },
            (_, None) => Arrival::Lost(Cause::Closed),
        }
    }

    /// Updates the connection after an envelope that was removed from the network has been delivered or lost.
    pub fn settle(&mut self, posting: Posting, envelope: &Envelope<M>, arrival: &Arrival<M>, rng: &mut SimRng) {
        let &Envelope { from, to, over: Some(over), .. } = envelope else { return };
        match (&envelope.content, arrival) {
            (Payload::Dial, Arrival::Connected { .. }) => {
                self.set_end(to, from, over, End::Open);
                self.post(posting, (to, from), Some(over), Payload::Accept, rng);
            }
            (Payload::Accept, Arrival::Connected { .. }) => self.set_end(to, from, over, End::Open),
            (Payload::Refuse | Payload::Close, Arrival::Disconnected { .. }) => {
                self.set_end(to, from, over, End::Closed);
                self.forget_half(from, to, over);
            }
            // Sending to a closed end triggers a reset, as in TCP.
            (Payload::Message(_) | Payload::Accept, Arrival::Lost(Cause::Closed))
                if self.end(to, from, over) == Some(End::Unheard) =>
            {
                self.close_and_notify(posting, (to, from), over, rng);
            }
            (_, Arrival::Lost(cause)) => self.settle_lost(posting, envelope, *cause),
            _ => {}
        }
    }

    /// Updates the connection after an envelope has been lost.
    pub(super) fn settle_lost(&mut self, posting: Posting, envelope: &Envelope<M>, cause: Cause) {
        let &Envelope { from, to, over: Some(over), .. } = envelope else { return };
        match (&envelope.content, cause) {
            (Payload::Refuse, _) => self.forget_half(from, to, over),
            (Payload::Close, Cause::NotOpen) => self.set_end(to, from, over, End::Closed),
            // If the other end is closed too, the connection is already gone and this has no effect.
            (Payload::Close, Cause::Cut | Cause::ByHand | Cause::Trapped | Cause::ReceiverDown) => {
                self.set_end(from, to, over, End::Unheard);
                // A dialler that is still waiting will never get an answer, so its dial fails.
                if over.dialler == to && self.end(to, from, over) == Some(End::Pending) {
                    self.refuse(posting, (from, to), over, cause);
                }
            }
            (Payload::Dial, Cause::Closed) if self.end(to, from, over) == Some(End::Unheard) => {
                self.refuse(posting, (to, from), over, cause);
            }
            // The dial is a duplicate, or the dialler has given up.
            (Payload::Dial, Cause::Closed) => {}
            (Payload::Dial, cause) => self.refuse(posting, (to, from), over, cause),
            (Payload::Accept, Cause::Cut | Cause::ByHand | Cause::Trapped) => {
                self.refuse(posting, (from, to), over, Cause::Cut);
                self.refuse(posting, (to, from), over, Cause::Cut);
            }
            _ => {}
        }
    }
}
