//! Fetch missing blocks when behind.

use crate::ledger::block::Height;
use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "catch_up",
    title: "Fetch missing blocks when behind",
    source: "it-chain's design notes on synchronisation",
    breaks_without: "A node that misses one block accepts no later block.",
    default: true,
};

impl Rules {
    /// Whether a node that is offered a later block fetches those before it.
    pub fn catches_up(&self) -> bool {
        self.catch_up
    }

    /// Whether a node reports its chain height to a peer, given the peer's known height.
    pub fn sends_height(&self, own: Height, theirs: Height) -> bool {
        self.catch_up && own > theirs
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use consensus_lab_testing::bench::on_and_off;

    #[test]
    fn height_is_reported_only_to_lagging_peers() {
        let sends = |own, theirs| on_and_off(CARD.id, |rules: &Rules| rules.sends_height(own, theirs));
        assert_eq!((sends(2, 1), sends(1, 1), sends(0, 1)), ((true, false), (false, false), (false, false)));
    }
}
