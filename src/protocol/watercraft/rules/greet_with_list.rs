//! A host sends its list on first contact.

use crate::node::RuleCard;

use super::Rules;

pub const CARD: RuleCard = RuleCard {
    id: "greet_with_list",
    title: "A host sends its list on first contact",
    source: "WaterCraft README, rule 10",
    breaks_without: "A peer that comes to a new host is not told who else is there.",
    default: true,
};

impl Rules {
    /// What a host sends to a peer with which a connection opens: its list, or nothing.
    pub fn greeting<M>(&self, list: impl FnOnce() -> M) -> Option<M> {
        self.greet_with_list.then(list)
    }
}
