//! A follower that does not hear from a leader tries to replace it.

use crate::node::{Delay, RuleInfo};
use crate::params::Params;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "timeout",
    title: "Election timeout",
    source: "Raft §5.2; the raft-conference talk",
    breaks_without: "The service is unavailable once the leader fails.",
    default: true,
};

impl Rules {
    /// Whether a follower acts on its election timeout. The timer may have been set before the rule was turned off.
    pub fn has_election_timeout(&self) -> bool {
        self.timeout
    }

    /// The election timeout of the follower at this position; `None` if it waits forever.
    pub fn election_timeout(&self, params: &Params, position: usize) -> Option<Delay> {
        self.timeout.then(|| self.waiting_time(params.no_leader_ms, params, position))
    }
}
