//! View change: a node that times out on the leader votes for the next one in order.

use crate::ledger::block::Block;
use crate::message::{Lock, StateId, Term};
use crate::node::{Delay, RuleInfo};
use crate::params::Params;
use crate::state::Round;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "view_change",
    title: "View change",
    source: "Castro and Liskov, Practical Byzantine Fault Tolerance (1999)",
    breaks_without: "A leader that goes silent in the middle of a round blocks that height forever.",
    default: true,
};

/// Maximum number of times that the leader timeout doubles, once per abandoned leader.
const DOUBLINGS_MAX: u8 = 4;

impl Rules {
    /// Whether a node abandons a silent leader, accepts view changes from others, and drops the old leader's round.
    pub fn changes_views(&self) -> bool {
        self.view_change
    }

    /// The leader timeout after the given number of abandoned leaders; `None` if the node waits forever.
    pub fn leader_timeout(&self, params: &Params, in_vain: u8) -> Option<Delay> {
        let doublings = in_vain.saturating_sub(1).min(DOUBLINGS_MAX);
        self.view_change.then(|| Delay::exactly(params.leader_timeout_ms.saturating_mul(1 << doublings)))
    }

    /// The lock that a node takes on seeing a quorum of Prevotes in this round. It also holds under later leaders.
    pub fn lock_on(&self, round: &Round) -> Option<Lock> {
        self.view_change.then(|| Lock { term: round.id.term, block: round.block.clone() })
    }

    /// Whether a proposal replaces one that is in progress.
    pub fn replaces(&self, current: StateId, new: StateId) -> bool {
        self.view_change && new.term > current.term
    }

    /// Whether a lock on one block forbids voting for another, for which a quorum was seen in this term.
    pub fn is_bound(&self, lock: Option<&Lock>, block: &Block, voted_in: Option<Term>) -> bool {
        let is_free = |lock: &Lock| {
            lock.block.seal == block.seal || lock.block.height != block.height || voted_in > Some(lock.term)
        };
        self.view_change && lock.is_some_and(|lock| !is_free(lock))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::Arc;

    use crate::node::NodeId;
    use crate::tests::samples::{next_block, other_block};

    #[test]
    fn lock_holds_until_a_later_quorum() {
        let with = Rules { view_change: true, ..Rules::default() };
        let lock = Lock { term: 2, block: Arc::new(next_block()) };
        assert!(!with.is_bound(Some(&lock), &next_block(), None) && !with.is_bound(None, &other_block(), None));
        assert!(
            with.is_bound(Some(&lock), &other_block(), None) && with.is_bound(Some(&lock), &other_block(), Some(2))
        );
        assert!(!with.is_bound(Some(&lock), &other_block(), Some(3)));
        assert!(!Rules { view_change: false, ..Rules::default() }.is_bound(Some(&lock), &other_block(), None));
    }

    #[test]
    fn only_a_later_term_takes_the_place_of_a_round() {
        let id = |term| StateId { height: 1, term, proposer: NodeId(0) };
        let with = Rules { view_change: true, ..Rules::default() };
        assert!(with.replaces(id(1), id(2)) && !with.replaces(id(1), id(1)));
        assert!(!Rules { view_change: false, ..Rules::default() }.replaces(id(1), id(2)));
    }
}
