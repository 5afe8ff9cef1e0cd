//! What a protocol declares to the real-time runtime, which names no protocol. `www/runtime/traits.js` has the same types.

use serde::Serialize;

use crate::node::{Answer, Protocol};

/// What the real-time runtime asks of a protocol.
pub trait RealTime<P: Protocol> {
    /// What the real-time runtime has to know about the protocol.
    fn runtime_traits(&self, _params: &P::Params) -> RuntimeTraits {
        RuntimeTraits::default()
    }

    /// Why a node cannot serve requests yet. The real-time runtime repeats a refused one once that has passed.
    fn obstacle(&self, _state: &P::State) -> Option<Obstacle> {
        None
    }

    /// Whether a node returns [request ids](crate::node::RequestId) with its replies. If not, equal requests take turns.
    fn keeps_request_ids(&self, _state: &P::State) -> bool {
        false
    }

    /// Shortens the reply of a real-time node to what the simulator keeps of it, so that their checksums agree.
    fn shorten_reply(&self, _request: &mut P::Request, _answer: &mut Answer) {}

    /// By how many bytes a disk exceeds the protocol's limit.
    fn disk_excess_bytes(&self, _disk: &P::Durable) -> usize {
        0
    }
}

/// How a protocol behaves, as far as the runtime has to know.
#[derive(Clone, Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct RuntimeTraits {
    /// The verbs of the requests that go to the leader and change nothing.
    pub reads: &'static [&'static str],
    /// The verbs whose text may have several words, so that its spaces are data.
    pub text_verbs: Vec<&'static str>,
    /// The verbs whose requests may have any text, within the protocol's own limits.
    pub raw_verbs: &'static [&'static str],
    /// The column that lists the members, if they can be removed. One that is removed may return without its store.
    pub members_column: Option<&'static str>,
    /// A request whose text is limited, because a longer one would be cut.
    pub text_limit: Option<TextLimit>,
    /// Set if a node does not know the members from its start.
    pub peers: Option<PeerDiscovery>,
    /// The prefix of the timers at which a node gives up on a request that it has sent to its leader.
    pub forward_timer: Option<&'static str>,
    /// Whether the disk's generation affects only the numbers of forwarded requests.
    pub numbers_requests: bool,
    /// Whether a restarted node gets its state from its peers and not from its disk. The runtime refuses such a protocol.
    pub recovers_from_peers: bool,
}

/// The longest text in a request of the form `VERB TEXT PREPOSITION NODE`.
#[derive(Clone, Copy, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct TextLimit {
    /// The request's first word.
    pub verb: &'static str,
    /// In Unicode scalar values.
    pub chars_max: usize,
}

/// How a node gets to know its peers.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct PeerDiscovery {
    /// The column that lists the known ones.
    pub column: &'static str,
    /// The request that joins another.
    pub verb: &'static str,
}

/// A passing state in which a node refuses requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// It has not joined its cluster yet, or too small a part of it.
    Joining,
    /// It has no leader to forward them to.
    Leaderless,
}
