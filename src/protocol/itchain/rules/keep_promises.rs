//! A node remembers across a crash how it voted.

use std::sync::Arc;

use crate::ledger::disk::{Ballot, Durable, Promise};
use crate::node::RuleCard;

use super::Rules;

pub const CARD: RuleCard = RuleCard {
    id: "keep_promises",
    title: "A node remembers across a crash how it voted",
    source: "Castro and Liskov, Practical Byzantine Fault Tolerance (1999)",
    breaks_without: "A node that crashes and comes back votes for a second block at the same height.",
    default: true,
};

impl Rules {
    /// Whether votes and locks are written to the disk.
    pub fn keeps_promises(&self) -> bool {
        self.keep_promises
    }

    /// The vote and the promise that bind a node that starts from this disk.
    pub fn promises_at_start(&self, disk: &Durable) -> Option<(Ballot, Arc<Promise>)> {
        self.keep_promises.then(|| (disk.ballot, disk.promise.clone()))
    }
}
