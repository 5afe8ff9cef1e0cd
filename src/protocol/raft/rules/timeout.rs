//! A follower that hears no leader acts.

use crate::node::{Delay, RuleCard};
use crate::params::Params;

use super::Rules;

pub const CARD: RuleCard = RuleCard {
    id: "timeout",
    title: "A follower that hears no leader acts",
    source: "Raft §5.2; the talk, A4 and B7",
    breaks_without: "When the leader is gone the service is dead.",
    default: true,
};

impl Rules {
    /// Whether a follower acts when its wait ends: the timer may be from before the rule was switched off.
    pub fn watches_leader(&self) -> bool {
        self.timeout
    }

    /// How long the follower at this place waits for a leader; `None` if it waits for ever.
    pub fn election_timeout(&self, params: &Params, place: usize) -> Option<Delay> {
        self.timeout.then(|| self.waiting_time(params.no_leader_ms, params, place))
    }
}
