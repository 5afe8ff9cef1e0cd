//! Announce new nodes to existing peers.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "announce_newcomers",
    title: "Announce new nodes to existing peers",
    source: "The working note of May 2018",
    breaks_without: "Nodes that the new node does not discover by itself never learn of it.",
    default: true,
};

impl Rules {
    /// Whether a node makes up for lost announcements, by looking for the members itself.
    pub(crate) fn looks_for_members(&self) -> bool {
        self.announce_newcomers && self.dials_unknown()
    }

    /// Whether a node announces a newly connected peer. It does so only for inbound connections: if it dialled, the
    /// peer has already been announced. If every node announced, n new nodes would cost n³ messages.
    pub fn announces(&self, was_dialled: bool, is_dialling: bool) -> bool {
        self.announce_newcomers && was_dialled && !is_dialling
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use consensus_lab_testing::bench::on_and_off;

    #[test]
    fn only_inbound_connections_are_announced() {
        let announces = |was_dialled, dials| on_and_off(CARD.id, |rules: &Rules| rules.announces(was_dialled, dials));
        assert_eq!(
            (announces(true, false), announces(false, false), announces(true, true)),
            ((true, false), (false, false), (false, false))
        );
    }
}
