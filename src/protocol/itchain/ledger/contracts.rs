//! The two built-in contracts, a bank and a counter, and the world state on which they execute transactions.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::SortedMap;

use super::block::Block;
use super::members::{Change, Members};
use super::transaction::{Call, TransactionId};

/// Maximum number of bank accounts.
pub const ACCOUNTS_MAX: usize = 256;
/// Maximum length of an account name, in characters.
pub const ACCOUNT_CHARS_MAX: usize = 24;
/// Maximum number of failed transactions that a node remembers. The oldest is evicted first.
pub const FAILURES_MAX: usize = 8;

/// Why a transaction or a query failed. A block with a failed transaction is still stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum ContractError {
    NoSuchFunction,
    Arguments,
    Overdraws,
    NoSuchAccount,
    NotStarted,
    TooMuch,
    BankIsFull,
    StaysMember,
}

/// The result of executing all stored transactions. Execution is deterministic: equal chains give equal states.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct WorldState {
    accounts: Arc<SortedMap<Arc<str>, u64>>,
    counter: Option<u64>,
    /// The last transactions that failed, oldest first.
    failures: Vec<(TransactionId, ContractError)>,
    pub(crate) members: Members,
}

impl WorldState {
    /// Executes a block's transactions in order and returns those that failed. A failure does not affect the others.
    pub fn execute(&mut self, block: &Block) -> Vec<(TransactionId, ContractError)> {
        let failures = self.apply(block);
        self.failures.extend(&failures);
        let surplus = self.failures.len().saturating_sub(FAILURES_MAX);
        self.failures.drain(..surplus);
        failures
    }

    /// Executes a block's transactions, and returns all that failed without remembering them.
    pub(crate) fn apply(&mut self, block: &Block) -> Vec<(TransactionId, ContractError)> {
        if let Some(change) = Change::in_block(block) {
            self.members.apply(change);
        }
        let of_clients = block.transactions.iter().filter(|transaction| transaction.is_of_client());
        of_clients.filter_map(|transaction| Some((transaction.id, self.invoke(&transaction.call).err()?))).collect()
    }

    /// The accounts with their balances, in order.
    pub fn accounts(&self) -> impl Iterator<Item = (&str, u64)> {
        self.accounts.iter().map(|(name, balance)| (&**name, *balance))
    }

    /// The counter's value, if it has been initialized.
    pub fn counter(&self) -> Option<u64> {
        self.counter
    }

    /// The last transactions that failed, oldest first.
    pub fn failures(&self) -> &[(TransactionId, ContractError)] {
        &self.failures
    }

    /// Runs a read-only query: `get NAME` or `getA`.
    ///
    /// # Errors
    /// Fails on an unknown function or account, wrong arguments, or an uninitialized counter.
    pub fn query(&self, call: &Call) -> Result<u64, ContractError> {
        match (&*call.function, &*call.arguments) {
            ("get", [name]) => self.accounts.get(name).copied().ok_or(ContractError::NoSuchAccount),
            ("getA", []) => self.counter.ok_or(ContractError::NotStarted),
            ("get" | "getA", _) => Err(ContractError::Arguments),
            _ => Err(ContractError::NoSuchFunction),
        }
    }

    fn invoke(&mut self, call: &Call) -> Result<(), ContractError> {
        if let Some(node) = call.removed_member() {
            let is_removed = self.members.epoch > 0 && !self.members.nodes.contains(&node);
            return if is_removed { Ok(()) } else { Err(ContractError::StaysMember) };
        }
        match (&*call.function, &*call.arguments) {
            ("initA", []) => self.counter = Some(0),
            ("incA", []) => {
                let counter = self.counter.ok_or(ContractError::NotStarted)?;
                self.counter = Some(counter.checked_add(1).ok_or(ContractError::TooMuch)?);
            }
            ("mint", [name, amount]) => self.deposit(name, amount_of(amount)?)?,
            ("transfer", [from, to, amount]) => self.transfer(from, to, amount_of(amount)?)?,
            ("initA" | "incA" | "mint" | "transfer", _) => return Err(ContractError::Arguments),
            _ => return Err(ContractError::NoSuchFunction),
        }
        Ok(())
    }

    fn deposit(&mut self, name: &Arc<str>, amount: u64) -> Result<(), ContractError> {
        if name.is_empty() || name.chars().count() > ACCOUNT_CHARS_MAX {
            return Err(ContractError::Arguments);
        }
        let balance = self.accounts.get(name).copied();
        if balance.is_none() && self.accounts.len() >= ACCOUNTS_MAX {
            return Err(ContractError::BankIsFull);
        }
        let sum = balance.unwrap_or(0).checked_add(amount).ok_or(ContractError::TooMuch)?;
        Arc::make_mut(&mut self.accounts).insert(name.clone(), sum);
        Ok(())
    }

    fn transfer(&mut self, from: &Arc<str>, to: &Arc<str>, amount: u64) -> Result<(), ContractError> {
        let balance = self.accounts.get(from).copied().ok_or(ContractError::NoSuchAccount)?;
        let rest = balance.checked_sub(amount).ok_or(ContractError::Overdraws)?;
        if from == to {
            return Ok(());
        }
        self.deposit(to, amount)?;
        Arc::make_mut(&mut self.accounts).insert(from.clone(), rest);
        Ok(())
    }
}

fn amount_of(word: &str) -> Result<u64, ContractError> {
    word.parse().map_err(|_| ContractError::Arguments)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn run(lines: &[&str]) -> (WorldState, Vec<Result<(), ContractError>>) {
        let mut world = WorldState::default();
        let results = lines.iter().map(|line| world.invoke(&call(line))).collect();
        (world, results)
    }

    fn call(line: &str) -> Call {
        let words: Vec<&str> = line.split(' ').collect();
        Call::new(words[0], &words[1..])
    }

    #[test]
    fn a_failing_call_changes_nothing() {
        let (world, results) = run(&[
            "mint alice 100",
            "transfer alice bob 30",
            "transfer alice bob 71",
            "transfer carol bob 1",
            "mint bob 18446744073709551615",
            "mint alice -1",
            "mint alice",
            "transfer alice alice 70",
            "steal alice 1",
        ]);
        let failures = [
            ContractError::Overdraws,
            ContractError::NoSuchAccount,
            ContractError::TooMuch,
            ContractError::Arguments,
            ContractError::Arguments,
            ContractError::NoSuchFunction,
        ];
        assert_eq!(results.into_iter().filter_map(Result::err).collect::<Vec<_>>(), failures);
        assert_eq!(world.accounts().collect::<Vec<_>>(), [("alice", 70), ("bob", 30)]);
        assert_eq!(world.query(&call("get alice")), Ok(70));
        assert_eq!(world.query(&call("get carol")), Err(ContractError::NoSuchAccount));
    }

    #[test]
    fn the_counter_counts_once_it_was_started() {
        let (world, results) = run(&["incA", "initA", "incA", "incA"]);
        assert_eq!(results[0], Err(ContractError::NotStarted));
        assert_eq!(world.query(&call("getA")), Ok(2));
    }

    #[test]
    fn the_bank_is_bounded() {
        let mut world = WorldState::default();
        for account in 0..ACCOUNTS_MAX {
            assert_eq!(world.invoke(&call(&format!("mint a{account} 1"))), Ok(()));
        }
        assert_eq!(world.invoke(&call("mint another 1")), Err(ContractError::BankIsFull));
        assert_eq!(world.invoke(&call("mint a0 1")), Ok(()));
        assert_eq!(world.invoke(&call("transfer a1 another 1")), Err(ContractError::BankIsFull));
        assert_eq!(world.query(&call("get a1")), Ok(1));
    }
}
