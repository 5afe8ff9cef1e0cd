//! Converts between what the handlers use and the released types, which are exhaustive and cannot get another variant.
//! No other file knows the reserved ids. They are part of recordings and fingerprints, so they must not change.

use crate::broadcast::BroadcastTimer;
use crate::net::NetTimer;
use crate::node::{Connection, NodeId};
use crate::wire::domain_message::BroadcastId;

/// Starts count from 1, so no broadcast has this id.
fn poll_id(peer: NodeId) -> BroadcastId {
    BroadcastId { source: peer, start: 0, number: 0 }
}

impl From<BroadcastTimer> for NetTimer {
    fn from(timer: BroadcastTimer) -> Self {
        match timer {
            BroadcastTimer::CleanUp(id) => Self::CleanUp(id),
            BroadcastTimer::Poll(peer) => Self::CleanUp(poll_id(peer)),
        }
    }
}

impl BroadcastTimer {
    /// The meaning of the id in a [`NetTimer::CleanUp`].
    pub fn decode(id: BroadcastId) -> Self {
        if id == poll_id(id.source) { Self::Poll(id.source) } else { Self::CleanUp(id) }
    }
}

/// What the consensus layer gets for a dial that failed before it had a connection.
pub fn no_connection(dialler: NodeId) -> Connection {
    Connection { dialler, attempt: u16::MAX }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn broadcast_timers_round_trip(node: u16, start in prop_oneof![1..3_u32, 1..=u32::MAX], number in 0..3_u32) {
            let id = BroadcastId { source: NodeId(node), start, number };
            for timer in [BroadcastTimer::CleanUp(id), BroadcastTimer::Poll(id.source)] {
                let NetTimer::CleanUp(id) = timer.into() else { panic!("expected a clean-up timer") };
                prop_assert_eq!(BroadcastTimer::decode(id), timer);
            }
        }
    }
}
