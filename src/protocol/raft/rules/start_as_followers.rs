//! All nodes start as followers.

use crate::node::RuleInfo;

use super::Rules;
use crate::state::Role;

pub const CARD: RuleInfo = RuleInfo {
    id: "start_as_followers",
    title: "All nodes start as followers",
    source: "Raft §5.2; the raft-conference talk",
    breaks_without: "A leader must be designated before startup, and again after every restart.",
    default: true,
};

impl Rules {
    /// The initial role of the node at this position (from 1).
    pub fn initial_role(&self, position: usize) -> Role {
        if self.start_as_followers || !self.is_designated_leader(position) { Role::Follower } else { Role::Leader }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_the_rule_the_first_node_leads_and_without_one_leader_all_do() {
        let rules = Rules::default();
        assert_eq!(rules.initial_role(1), Role::Follower);
        let named = Rules { start_as_followers: false, ..Rules::default() };
        assert_eq!(
            [1, 2, 3].map(|position| named.initial_role(position)),
            [Role::Leader, Role::Follower, Role::Follower]
        );
        let all = Rules { one_leader: false, ..named };
        assert_eq!([1, 2, 3].map(|position| all.initial_role(position)), [Role::Leader; 3]);
    }
}
