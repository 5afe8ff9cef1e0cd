//! Members redial former peers too, because their host may never have known them.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "members_redial",
    title: "Members redial former peers too",
    source: "Added to the original design",
    breaks_without: "A network stays split if the hosts of both parts have joined after the split.",
    default: true,
};

impl Rules {
    /// Whether a member dials the addresses that are no longer in its peer list.
    pub(crate) fn redials_former_peers(&self) -> bool {
        self.members_redial && self.redial
    }
}
