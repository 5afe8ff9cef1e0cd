//! Marked places where a step may take a branch that is right but rare, so that random runs pass it often.

use std::hash::Hash;

use serde::{Deserialize, Serialize};

use super::fingerprint_of;

/// How often marked places take their rare branch: never, unless a run asks for it. After FoundationDB's `BUGGIFY`.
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
    /// Of a hundred times, so many.
    pub percent: u8,
    /// What it is drawn from.
    pub seed: u64,
}

impl Buggify {
    /// Whether a place takes its rare branch, which must be as right as the usual one. `turn` is what differs from one
    /// time to the next: a step has no dice.
    pub fn takes(self, place: &str, turn: impl Hash) -> bool {
        self.percent > 0 && fingerprint_of(&(self.seed, place, turn)) % 100 < u64::from(self.percent)
    }
}
