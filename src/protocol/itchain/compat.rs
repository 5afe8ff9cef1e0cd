//! Aliases for public names from earlier releases, hidden from the documentation.

use super::ledger::block::{Block, Height};
use super::ledger::chain::Chain;
use super::rules::Rules;
use crate::node::RuleSet;

pub use super::bus::TOPICS_MAX;
pub use super::bus::topic::TopicName;
pub use super::ledger::block::{BLOCK_TRANSACTIONS_MAX, BlockError as Flaw, Cover};
pub use super::ledger::chain::{BLOCK_ERRORS_MAX as FLAWS_MAX, BLOCKS_MAX};
pub use super::ledger::contracts::{ACCOUNT_CHARS_MAX, ACCOUNTS_MAX, ContractError as Failure, FAILURES_MAX};
pub use super::ledger::disk::{Ballot, Promise};
pub use super::ledger::transaction::{ARGUMENTS_MAX, TRANSACTION_BYTES_MAX, TransactionError as Unfit, TransactionId};
pub use super::message::{
    Forgery, GivenUp, LIST_MAX, Listed, Lock, PlTable, Propose, Stage, StateId, TableError as BadTable, Tampering,
};
pub use super::rules::REDIALS_OFTEN as REDIALS_MAX;
pub use super::state::{EARLY_MAX, Early, POOL_MAX, Phase, Round, STAGED_MAX};

#[doc(hidden)]
impl Chain {
    pub fn flaws(&self) -> &[(Height, Flaw)] {
        self.block_errors()
    }
}

#[doc(hidden)]
impl Rules {
    pub fn flaw_at_storing(&self, chain: &Chain, block: &Block) -> Option<Flaw> {
        self.block_error_at_storing(chain, block)
    }

    pub fn flaw_before_voting(&self, chain: &Chain, block: &Block) -> Option<Flaw> {
        self.block_error_before_voting(chain, block)
    }

    pub fn keeps_until_commit(&self) -> bool {
        is_on(self, "keep_until_commit")
    }

    pub fn redials(&self) -> bool {
        is_on(self, "redial")
    }
}

fn is_on(rules: &Rules, id: &str) -> bool {
    rules.is_on(Rules::find(id).expect("a released rule keeps its id"))
}
