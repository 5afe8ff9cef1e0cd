//! Reset the vote on becoming a follower.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "reset_vote_as_follower",
    title: "Reset the vote on becoming a follower",
    source: "The first version of the code of the raft-conference talk",
    breaks_without: "This is what the first version of raft-conference does. With it, a node can vote twice in a term.",
    default: false,
};

impl Rules {
    /// Whether a node forgets its vote when it becomes a follower.
    pub fn forgets_vote(&self) -> bool {
        self.reset_vote_as_follower
    }
}
