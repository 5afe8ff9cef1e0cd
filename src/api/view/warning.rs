//! Configuration warnings: how long a node has to wait for its peers, and what a protocol concludes from that.

use super::Pace;
use crate::collections::sort_by_key;
use crate::node::write_duration_ms;

/// The shortest round trips from one node to each of its peers, in milliseconds. [`u64::MAX`] stands for a link that
/// loses every message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RoundTrips {
    network_ms: Vec<u64>,
    durable_ms: Vec<u64>,
    /// How many more nodes have left the cluster.
    pub departed: usize,
    /// The longest time that a dial takes to reach a peer.
    pub connect_ms: u64,
    /// Over sockets, how long each dial to the slowest peer takes. All but the last time out, and lose their messages.
    pub dials_ms: Vec<u64>,
}

impl RoundTrips {
    /// Takes two times per peer: the round trip in the network, and the flushes of both ends' disks.
    pub fn new(peers: &[(u64, u64)]) -> Self {
        let sorted = |mut times: Vec<u64>| {
            sort_by_key(&mut times, |ms| *ms);
            times
        };
        Self {
            network_ms: sorted(peers.iter().map(|(network_ms, _)| *network_ms).collect()),
            durable_ms: sorted(peers.iter().map(|(ms, disks_ms)| ms.saturating_add(*disks_ms)).collect()),
            departed: 0,
            connect_ms: 0,
            dials_ms: Vec::new(),
        }
    }

    /// The size of the cluster, including this node.
    pub fn nodes(&self) -> usize {
        self.network_ms.len() + 1
    }

    /// How long it takes until `size` nodes have answered. This node counts as one of them.
    pub fn quorum(&self, size: usize) -> Pace {
        self.pace(&self.network_ms, size)
    }

    /// Like [`quorum`](Self::quorum), but both request and response wait for a disk write, as votes do.
    pub fn durable_quorum(&self, size: usize) -> Pace {
        self.pace(&self.durable_ms, size)
    }

    /// How long the slowest peer takes to answer.
    pub fn slowest(&self) -> Pace {
        self.quorum(self.nodes())
    }

    fn pace(&self, times: &[u64], size: usize) -> Pace {
        let answer_ms = times.iter().take(size.saturating_sub(1)).next_back().copied().unwrap_or(0);
        Pace { answer_ms, nodes: self.nodes() }
    }
}

/// A cluster with equal links and no disk latency.
impl From<Pace> for RoundTrips {
    fn from(pace: Pace) -> Self {
        Self::new(&vec![(pace.answer_ms, 0); pace.nodes.saturating_sub(1)])
    }
}

impl Pace {
    /// The end of a warning: `"an answer takes 6s"`.
    pub fn describe(self) -> String {
        match self.answer_ms {
            u64::MAX => "no answer arrives".to_owned(),
            answer_ms => format!("an answer takes {}", write_duration_ms(answer_ms)),
        }
    }
}

/// Why one node cannot make progress with its settings, as a sentence.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Warning {
    /// Another node could take its place, so this is reported only if every node has such a warning.
    Quorum(String),
    /// It cannot work with its [slowest](RoundTrips::slowest) peer. This is reported even for a single link.
    Link(String),
    /// Like [`Link`](Self::Link), but the request of the protocol's proof is not affected.
    OtherRequests(String),
}

impl From<Warning> for String {
    fn from(warning: Warning) -> Self {
        let (Warning::Quorum(text) | Warning::Link(text) | Warning::OtherRequests(text)) = warning;
        text
    }
}
