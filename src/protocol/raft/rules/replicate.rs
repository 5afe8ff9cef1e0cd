//! A leader sends to its followers again and again.

use crate::node::{Delay, RuleCard};

use super::Rules;

pub const CARD: RuleCard = RuleCard {
    id: "replicate",
    title: "A leader sends to its followers again and again",
    source: "Raft §5.2; the talk, A2 and B6",
    breaks_without: "A follower that misses a message never gets it; without any sending it gets nothing.",
    default: true,
};

impl Rules {
    /// After how long a leader sends again, entries or not; `None`: it does not send by its clock.
    pub fn next_heartbeat(&self, heartbeat_ms: u32) -> Option<Delay> {
        self.replicate.then(|| Delay::exactly(heartbeat_ms))
    }
}
