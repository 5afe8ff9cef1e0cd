//! Randomized election timeouts.

use crate::node::{Delay, RuleInfo};

use super::Rules;
use crate::params::Params;

pub const CARD: RuleInfo = RuleInfo {
    id: "random_timers",
    title: "Randomized election timeouts",
    source: "Raft §5.2; the raft-conference talk",
    breaks_without: "Equal timeouts expire together, so two nodes repeatedly start elections at the same time.",
    default: true,
};

impl Rules {
    /// The timeout: the minimum plus a random amount or, without the rule, an offset by the node's position (from 1).
    pub fn waiting_time(&self, least_ms: u32, params: &Params, position: usize) -> Delay {
        if self.random_timers {
            return Delay::between(least_ms, least_ms.saturating_add(params.spread_ms));
        }
        let position = u32::try_from(position).unwrap_or(u32::MAX);
        Delay::exactly(least_ms.saturating_add(params.stagger_ms.saturating_mul(position)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_randomization_timeouts_are_staggered_by_position() {
        let (rules, params) = (Rules { random_timers: false, ..Rules::default() }, Params::default());
        let waits = [1, 2, 3].map(|position| rules.waiting_time(params.no_leader_ms, &params, position));
        assert_eq!(waits, [8_000, 12_000, 16_000].map(Delay::exactly));
        let random = Rules::default().waiting_time(params.election_ms, &params, 3);
        assert_eq!(random, Delay::between(500, 5_500));
    }
}
