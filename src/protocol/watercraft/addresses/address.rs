//! An address: how long a remembered node is let rest between two dials.
//!
//! An address that never answers is not struck from the book, for the fault may be the network's. It is dialled more
//! seldom: each [`REFUSALS_A_DOUBLING`] dials in vain double its wait, up to [`WAIT_ROUNDS_MAX`] rounds.

use serde::{Deserialize, Serialize};

/// After how many dials in vain the wait until the next one doubles.
pub const REFUSALS_A_DOUBLING: u8 = 6;
/// The longest wait between two dials of an address, in rounds.
pub const WAIT_ROUNDS_MAX: u16 = 4;
/// The count of refusals stops here: the wait is the longest.
pub const REFUSALS_MAX: u8 = 2 * REFUSALS_A_DOUBLING;

/// What is known of a remembered node beside its id.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Address {
    /// How many dials it left unanswered since it last answered; not counted beyond the longest wait.
    pub refusals: u8,
    /// Rounds since it was lost or last dialled.
    pub rounds: u16,
}

impl Address {
    /// How many rounds lie between two dials.
    pub fn wait_rounds(self) -> u16 {
        (1 << (self.refusals / REFUSALS_A_DOUBLING)).min(WAIT_ROUNDS_MAX)
    }

    /// For how many rounds it has been due; `None` while it rests.
    pub fn overdue(self) -> Option<u16> {
        self.rounds.checked_sub(self.wait_rounds())
    }
}
