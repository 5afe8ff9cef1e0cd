//! A block's seal covers its height and its creator.

use crate::ledger::block::Cover;
use crate::node::RuleCard;

use super::Rules;

pub const CARD: RuleCard = RuleCard {
    id: "seal_covers_all",
    title: "A block's seal covers its height and its creator",
    source: "A fault of the first implementation",
    breaks_without: "Who made a block can be changed afterwards, and no check sees it.",
    default: true,
};

impl Rules {
    /// What the seal of a new block covers.
    pub fn covers(&self) -> Cover {
        if self.seal_covers_all { Cover::All } else { Cover::Told }
    }
}
