//! Under the keep-first policy, the parts of a split network agree on one host again.
//!
//! That policy cannot compute the host from the ids. Two hosts with equal peer lists would take each other's pings for
//! replies, and two parts that both have members would take each other for different networks.

use crate::node::RuleInfo;
use crate::params::HostPolicy;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "reunite_hosts",
    title: "Of two hosts in one network, the lower-ranking one yields",
    source: "Added to the original design",
    breaks_without: "Under the keep-first policy, two hosts can outlast a partition.",
    default: true,
};

impl Rules {
    /// What a host's ping has in place of the digest of its peer list, if it has to differ from a member's reply.
    pub(crate) fn host_digest(&self, policy: HostPolicy, listed: u64) -> Option<u64> {
        (self.reunite_hosts && policy == HostPolicy::KeepFirst).then_some(!listed)
    }

    /// Whether a host that yields and is chosen again before its next tick restarts its ping timeouts.
    pub(crate) fn resumes_watching(&self) -> bool {
        self.reunite_hosts
    }

    /// Whether the nodes in the address book still count as this node's network.
    pub(crate) fn recognises_former_peers(&self) -> bool {
        self.reunite_hosts
    }
}
