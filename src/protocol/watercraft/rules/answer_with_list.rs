//! Who is no host of the pinging node answers with its list.

use crate::node::RuleCard;

use super::Rules;

pub const CARD: RuleCard = RuleCard {
    id: "answer_with_list",
    title: "Pings that are not the host's are answered with a list",
    source: "WaterCraft README, rules 5, 9 and 13",
    breaks_without: "An old host, or a node that still follows it, is not told that there is another.",
    default: true,
};

impl Rules {
    /// Whether a member sends its list to a node that pings it and is not its host: a host elsewhere, which learns of
    /// this node's; or one that still takes this node for its host.
    pub fn answers_with_list(&self) -> bool {
        self.answer_with_list
    }
}
