//! Persist the transaction pool.

use crate::ledger::disk::Durable;
use crate::ledger::transaction::Transaction;
use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "durable_pool",
    title: "Persist the transaction pool",
    source: "The working note of May 2018",
    breaks_without: "A node that crashes loses transactions that it has acknowledged.",
    default: true,
};

impl Rules {
    /// Whether the pool is written to the disk.
    pub fn keeps_pool(&self) -> bool {
        self.durable_pool
    }

    /// The transactions that a node takes from its disk into its pool when it starts.
    pub fn pool_at_start<'a>(&self, disk: &'a Durable) -> Vec<&'a Transaction> {
        if self.durable_pool { disk.pool.values().collect() } else { Vec::new() }
    }
}
