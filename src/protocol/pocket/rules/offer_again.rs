//! Retry unanswered broadcast offers.

use crate::node::RuleInfo;

use super::Rules;

/// Maximum number of times that the delay between rounds of offers doubles.
pub const OFFER_DOUBLINGS_MAX: u8 = 5;
/// Maximum number of rounds.
pub const OFFER_ROUNDS_MAX: u8 = 32;
/// Number of rounds after which unresponsive nodes are sent the broadcast itself.
const ASKED_ROUNDS: u8 = 3;

pub const CARD: RuleInfo = RuleInfo {
    id: "offer_again",
    title: "Retry unanswered broadcast offers",
    source: "Added: RainTree's clean-up offers a broadcast only once",
    breaks_without: "A broadcast sent while links are cut, or before a slow socket opens, never reaches the other \
                     nodes.",
    default: true,
};

impl Rules {
    /// The delay after the given number of rounds of offers, if another round is due.
    pub fn offers_again_after_ms(&self, clean_up_ms: u32, rounds: u8) -> Option<u32> {
        let is_due = self.clean_up && self.offer_again && rounds < OFFER_ROUNDS_MAX;
        is_due.then(|| clean_up_ms.saturating_mul(1 << rounds.min(OFFER_DOUBLINGS_MAX)))
    }

    /// How long a node's offers go unanswered before it sends the broadcast anyway.
    pub(crate) fn time_until_unasked_ms(&self, clean_up_ms: u32, request_ms: u32) -> u64 {
        let waits_ms = (0..=ASKED_ROUNDS).filter_map(|rounds| self.offers_again_after_ms(clean_up_ms, rounds));
        waits_ms.map(|wait_ms| u64::from(wait_ms) + u64::from(request_ms)).sum()
    }

    /// Whether a node that ignores offers is sent the broadcast anyway.
    pub fn offers_unasked(&self, rounds: u8) -> bool {
        self.offer_again && rounds > ASKED_ROUNDS
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn offer_rounds_back_off_and_stop() {
        let [with, without] = [true, false].map(|offer_again| Rules { offer_again, ..Rules::default() });
        let waits = [0, 1, 5, 31, 32].map(|rounds| with.offers_again_after_ms(200, rounds));
        assert_eq!(waits, [Some(200), Some(400), Some(6_400), Some(6_400), None]);
        assert_eq!(without.offers_again_after_ms(200, 0), None);
        assert_eq!([3, 4].map(|rounds| with.offers_unasked(rounds)), [false, true]);
        assert!(!without.offers_unasked(9));
        assert_eq!(Rules { clean_up: false, ..with }.offers_again_after_ms(200, 0), None);
    }
}
