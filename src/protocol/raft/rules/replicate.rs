//! The leader sends AppendEntries to its followers periodically.

use crate::node::{Delay, RuleInfo};

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "replicate",
    title: "Periodic heartbeats",
    source: "Raft §5.2; the raft-conference talk",
    breaks_without: "A follower never receives a message that it missed. If writes are not sent immediately either, it \
                     receives nothing.",
    default: true,
};

impl Rules {
    /// The delay until the next heartbeat; `None` if the leader sends none.
    pub fn next_heartbeat(&self, heartbeat_ms: u32) -> Option<Delay> {
        self.replicate.then(|| Delay::exactly(heartbeat_ms))
    }
}
