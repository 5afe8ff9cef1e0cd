//! Nodes compare their networks when they connect. `peers/meeting.rs` has the exchange.

use crate::node::RuleInfo;
use crate::params::Params;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "compare_founders",
    title: "Networks compare their founders when they meet",
    source: "The P2P component's design document (July 2018) lets the larger network win",
    breaks_without: "Two networks mix their leaders, votes and blocks, so the chain forks or both stop.",
    default: true,
};

impl Rules {
    /// Whether a connection begins with a comparison of the two networks.
    pub(crate) fn compares_founders(&self, params: &Params) -> bool {
        self.compare_founders && self.agrees_on_members(params)
    }
}
