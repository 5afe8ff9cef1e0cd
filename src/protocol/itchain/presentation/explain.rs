//! it-chain's texts for transactions, blocks, messages and timers. The notes are in `narration`.

mod envelopes;

use crate::node::Roster;

use crate::ledger::block::{Block, BlockError};
use crate::ledger::members::Change;
use crate::ledger::transaction::{Call, Transaction};
use crate::message::{Stage, Timer};

pub use envelopes::{KINDS, describe, kind, label};

/// What a transaction does, with the names of the members that it is about.
pub fn describe_transaction(transaction: &Transaction, roster: &Roster) -> String {
    if let Some(change) = Change::from_transaction(transaction) {
        let names: Vec<&str> = change.new.iter().map(|node| roster.name(*node)).collect();
        return format!("members {}", names.join(" "));
    }
    match transaction.call.removed_member() {
        Some(node) => format!("remove {}", roster.name(node)),
        None => format_call(&transaction.call),
    }
}

/// A call in a few characters: `ann+5` for a mint, `ann→bob` for a transfer, and otherwise its function.
pub fn call_label(call: &Call) -> String {
    match (&*call.function, &call.arguments[..]) {
        ("mint", [account, amount]) => format!("{account}+{amount}"),
        ("transfer", [from, to, _]) => format!("{from}→{to}"),
        (function, _) => function.to_owned(),
    }
}

/// What a block holds, in a few characters: its first call, or else the member that it admits or removes. An ellipsis
/// stands for more.
pub fn block_label(block: &Block, roster: &Roster) -> String {
    let calls = block.transactions.iter().filter(|transaction| Change::from_transaction(transaction).is_none());
    let mut parts: Vec<String> = calls.take(2).map(|transaction| call_label(&transaction.call)).collect();
    let Change { old, new } = Change::in_block(block).unwrap_or_default();
    for (sign, these, others) in [('+', &new, &old), ('−', &old, &new)] {
        // A founder has no name until it starts.
        let changed = these.iter().filter(|node| !others.contains(node) && node.index() < roster.len());
        parts.extend(changed.map(|node| format!("{sign}{}", roster.name(*node))));
    }
    match &parts[..] {
        [] if block.height == 0 => "start".to_owned(),
        [] => "members".to_owned(),
        [only] => only.clone(),
        [first, ..] => format!("{first}…"),
    }
}

/// Formats a call in script syntax.
pub fn format_call(call: &Call) -> String {
    let words: Vec<&str> = std::iter::once(&*call.function).chain(call.arguments.iter().map(|word| &**word)).collect();
    words.join(" ")
}

/// A one-word name of a block validation error, for table cells.
pub fn block_error_name(block_error: BlockError) -> &'static str {
    match block_error {
        BlockError::Empty => "empty",
        BlockError::Transactions => "transactions",
        BlockError::Height => "height",
        BlockError::PrevSeal => "prevSeal",
        BlockError::Seal => "seal",
        BlockError::TxSeal => "txSeal",
        BlockError::Repeats(_) => "repeats",
    }
}

/// A timer's script keyword and display title.
pub fn timer(timer: Timer, roster: &Roster) -> (String, String) {
    let (word, title) = match timer {
        Timer::Redial(node) => {
            let name = roster.name(node);
            return (format!("redial:{name}"), format!("redial of {name}"));
        }
        Timer::OwnVote(stage, id) => {
            let word = format!("own_vote:{}:{}", stage_name(stage).to_ascii_lowercase(), id.height);
            return (word, "disk write of its vote".to_owned());
        }
        Timer::Election => ("election", "election timeout"),
        Timer::ElectionLimit => ("election_limit", "election deadline"),
        Timer::Batch => ("batch", "next batch"),
        Timer::View => ("view", "leader timeout"),
        Timer::Sync => ("sync", "block request timeout"),
        Timer::Gossip => ("gossip", "next gossip round"),
        Timer::Rotate => ("rotate", "leader rotation"),
        Timer::RollCall => ("roll_call", "roll call"),
        Timer::Standing => ("standing", "status poll"),
    };
    (word.to_owned(), title.to_owned())
}

/// The name of a voting stage.
pub fn stage_name(stage: Stage) -> &'static str {
    match stage {
        Stage::Prevote => "Prevote",
        Stage::PreCommit => "PreCommit",
    }
}
