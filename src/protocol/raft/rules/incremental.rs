//! Send only missing entries.

use crate::node::RuleInfo;

use super::Rules;
use crate::numbers::Index;

pub const CARD: RuleInfo = RuleInfo {
    id: "incremental",
    title: "Send only missing entries",
    source: "Raft §5.3; the raft-conference talk",
    breaks_without: "Every heartbeat carries the whole log, so its cost grows without bound.",
    default: true,
};

impl Rules {
    /// Maximum number of entries in one message: `batch`, or unlimited when whole logs are sent.
    pub fn sent_max(&self, batch: usize) -> usize {
        if self.incremental { batch } else { usize::MAX }
    }

    /// Whether a follower whose next entry is `next` needs the snapshot, which ends at `base`.
    pub fn needs_snapshot(&self, base: Index, next: Index) -> bool {
        self.incremental && next <= base
    }

    /// Whether a leader sends a follower its remaining entries as soon as it replies.
    pub fn sends_on_answer(&self) -> bool {
        self.incremental && self.push
    }

    /// The first entry that a leader sends a follower whose next entry is `next`; its log begins with `first`.
    pub fn first_sent(&self, first: Index, next: Index) -> Index {
        if self.incremental { next } else { first }
    }

    /// Whether a follower keeps the matching prefix of its log instead of replacing it.
    pub fn keeps_prefix(&self) -> bool {
        self.incremental
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_the_rule_the_whole_log_is_sent() {
        assert_eq!(Rules::default().first_sent(1, 7), 7);
        assert_eq!(Rules { incremental: false, ..Rules::default() }.first_sent(1, 7), 1);
    }
}
