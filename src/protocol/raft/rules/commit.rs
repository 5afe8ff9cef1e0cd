//! Commit entries stored on a majority.

use crate::node::RuleInfo;

use super::Rules;
use crate::numbers::{Index, Term};

pub const CARD: RuleInfo = RuleInfo {
    id: "commit",
    title: "Commit entries stored on a majority",
    source: "Raft §5.3; the raft-conference talk",
    breaks_without: "A leader acknowledges a write that no other node has, and the write is lost.",
    default: true,
};

impl Rules {
    /// Whether entries are committed at all, so that a client's answer waits for it.
    pub fn commits(&self) -> bool {
        self.commit
    }

    /// Whether an acknowledged write has to survive a change of leader. Only the ladder's steps before commitment, which
    /// have neither of these rules, promise no more than that the leader has stored it.
    pub fn promises_durability(&self) -> bool {
        self.commit || self.own_term_commit
    }

    /// The new commit index of a follower whose log matches the leader's up to `match_index`, if it advances.
    pub fn follower_commit_index(&self, own: Index, leader_commit: Index, match_index: Index) -> Option<Index> {
        let commit_index = leader_commit.min(match_index);
        (self.commit && commit_index > own).then_some(commit_index)
    }

    /// Whether a follower replies to AppendEntries.
    pub fn acknowledges(&self) -> bool {
        self.commit || self.incremental
    }

    /// The leader's new commit index. `majority` is the highest index stored on a majority, and `term` is the term of
    /// that entry.
    pub fn commit_index(&self, majority: Index, term: Option<Term>, current: Term, last: Index) -> Option<Index> {
        (self.commit && self.has_enough(majority, last) && self.may_commit(term, current)).then_some(majority)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_majority_commits_entries_of_the_current_term() {
        let rules = Rules::default();
        assert_eq!(rules.commit_index(3, Some(2), 2, 5), Some(3));
        assert_eq!(rules.commit_index(3, Some(1), 2, 5), None);
        let variant = Rules { commit_when_equal: true, ..Rules::default() };
        assert_eq!(variant.commit_index(3, Some(2), 2, 5), None, "while writes keep coming nothing is committed");
        assert_eq!(variant.commit_index(5, Some(2), 2, 5), Some(5));
        assert_eq!(Rules { commit: false, ..Rules::default() }.commit_index(3, Some(2), 2, 5), None);
    }
}
