//! Quorums are counted among the agreed members, whether they are connected or not.

use crate::node::RuleInfo;
use crate::params::{Engine, Params};

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "agreed_members",
    title: "A member counts until its removal is agreed",
    source: "Added: the design documents count the peer table, which silence alone shrinks",
    breaks_without: "Each side of a partition drops the other from its peer tables, finds a quorum among the rest, \
                     and stores its own blocks.",
    default: true,
};

impl Rules {
    /// Whether the chain, and not the peer table, says whose votes are needed. The solo engine agrees on nothing.
    pub(crate) fn agrees_on_members(&self, params: &Params) -> bool {
        self.agreed_members && params.engine == Engine::Pbft
    }
}
