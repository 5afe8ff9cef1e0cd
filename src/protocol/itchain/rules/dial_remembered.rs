//! A restarted node dials the peers on its disk, even if it is given a contact.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "dial_remembered",
    title: "Dial the remembered peers after every restart",
    source: "Added: the design documents describe only a first start",
    breaks_without: "Nodes that restart through a contact connect only to that contact, and no leader is elected.",
    default: true,
};

impl Rules {
    /// Whether a node that starts from its disk dials the peers there.
    pub(crate) fn dials_remembered(&self, has_contact: bool) -> bool {
        self.dial_remembered || !has_contact
    }
}
