//! Buggify points: places where a step may take a correct but rare branch, so that random runs exercise it often.

use std::hash::Hash;

use serde::{Deserialize, Serialize};

use super::fingerprint_of;

/// How often buggify points take their rare branch; by default, never. Modelled on FoundationDB's `BUGGIFY`.
///
/// ```
/// # use consensus_lab_api as consensus_lab;
/// use consensus_lab::node::Buggify;
///
/// let asked = Buggify { percent: 25, seed: 7 };
/// assert_eq!((0..1_000).filter(|turn| Buggify::default().takes("a place", turn)).count(), 0);
/// assert!((200..300).contains(&(0..1_000).filter(|turn| asked.takes("a place", turn)).count()));
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Buggify {
    /// The probability of the rare branch, in percent.
    pub percent: u8,
    /// The seed of the decisions.
    pub seed: u64,
}

impl Buggify {
    /// Whether the point named `place` takes its rare branch, which must be as correct as the usual one. A step has no
    /// RNG, so the decision is a hash, and `turn` should differ from one call to the next.
    pub fn takes(self, place: &str, turn: impl Hash) -> bool {
        self.percent > 0 && self.draw(place, turn) < u64::from(self.percent)
    }

    #[cold]
    fn draw(self, place: &str, turn: impl Hash) -> u64 {
        fingerprint_of(&(self.seed, place, turn)) % 100
    }
}
