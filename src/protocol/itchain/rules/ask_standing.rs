//! The leader asks those from whom it has heard nothing.

use crate::message::Term;
use crate::node::{NodeId, RuleCard};

use super::Rules;

pub const CARD: RuleCard = RuleCard {
    id: "ask_standing",
    title: "The leader asks those from whom it has heard nothing",
    source: "Added: the texts say everything once",
    breaks_without: "A leader that was cut off returns and goes on leading its old term. It stays a block behind while nobody writes.",
    default: true,
};

impl Rules {
    /// Whom a node asks where they stand, of those who may have missed something. Only a leader asks.
    pub fn whom_to_ask(&self, leads_in: Option<Term>, unheard: impl Iterator<Item = NodeId>) -> Vec<NodeId> {
        if self.ask_standing && leads_in.is_some() { unheard.collect() } else { Vec::new() }
    }
}
