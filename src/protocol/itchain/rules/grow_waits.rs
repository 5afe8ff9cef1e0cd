//! Waits grow with each that was in vain.

use crate::node::{Delay, RuleCard};

use super::Rules;

/// A wait doubles at most so often.
const DOUBLINGS_MAX: u8 = 6;
/// So many waits at least fit into an election before its limit ends it.
const ROUNDS_MIN: u32 = 4;

pub const CARD: RuleCard = RuleCard {
    id: "grow_waits",
    title: "Waits grow with each that was in vain",
    source: "Added: the texts wait for 150 to 300 milliseconds, whatever the network",
    breaks_without: "Where an answer takes longer than the wait nobody is ever elected: each candidate stands again too soon.",
    default: true,
};

impl Rules {
    /// A wait after so many of its kind that were in vain.
    pub fn grown(&self, wait: Delay, in_vain: u8) -> Delay {
        let factor = if self.grow_waits { 1 << in_vain.min(DOUBLINGS_MAX) } else { 1 };
        Delay::between(wait.min_ms.saturating_mul(factor), wait.max_ms.saturating_mul(factor))
    }

    /// The limit of an election after so many rounds in vain: it leaves time for a few more.
    pub fn grown_limit_ms(&self, limit_ms: u32, wait: Delay, in_vain: u8) -> u32 {
        let rounds_ms = self.grown(wait, in_vain).max_ms.saturating_mul(ROUNDS_MIN);
        if self.grow_waits && in_vain > 0 { limit_ms.max(rounds_ms) } else { limit_ms }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use consensus_lab_testing::bench::on_and_off;

    #[test]
    fn a_wait_doubles_until_it_is_long() {
        let longest =
            |in_vain| on_and_off(CARD.id, |rules: &Rules| rules.grown(Delay::between(150, 299), in_vain).max_ms);
        assert_eq!(
            [0, 1, 6, 7, 255].map(longest),
            [(299, 299), (598, 299), (19_136, 299), (19_136, 299), (19_136, 299)]
        );
        let limit = |in_vain| {
            on_and_off(CARD.id, |rules: &Rules| rules.grown_limit_ms(10_000, Delay::between(150, 299), in_vain))
        };
        assert_eq!([0, 3, 6].map(limit), [(10_000, 10_000), (10_000, 10_000), (76_544, 10_000)]);
    }
}
