//! The texts of replies to client requests. Scripts can compare them, so they must not change.

use crate::ledger::block::{Block, BlockError, Height};
use crate::ledger::contracts::ContractError;
use crate::ledger::transaction::{ARGUMENTS_MAX, TRANSACTION_BYTES_MAX, TransactionError, TransactionId};
use crate::node::{NodeId, Roster};

pub const POOL_IS_FULL: &str = "The pool is full: wait until a block has taken some of its transactions.";
pub const NOT_IN_A_BLOCK: &str = "the transaction is in no block yet";
pub const ID_IS_TAKEN: &str = "another transaction is stored under its id";
pub const CLOSED: &str = "the connection is closed";
pub const TAMPERED: &str = "the stored block is changed";
pub const EQUIVOCATES: &str = "it will send conflicting proposals";
pub const FORGED: &str = "it is sent";

/// Why a request is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestError {
    Itself,
    NoSuchNode,
    PeerExists(NodeId),
    NotConnected(NodeId),
    NotStored,
    NoSuchBlock,
    NothingToForge,
    NoMembers,
    NotMember(NodeId),
    StillPeer(NodeId),
    TooFewMembers,
}

/// The reason given for a refused request.
pub fn refusal(why: RequestError, roster: &Roster) -> String {
    match why {
        RequestError::Itself => "A node does not dial itself.".to_owned(),
        RequestError::NoSuchNode => "There is no such node.".to_owned(),
        RequestError::PeerExists(peer) => format!("ErrPeerExists: {} is a peer already.", roster.name(peer)),
        RequestError::NotConnected(peer) => format!("There is no connection with {}.", roster.name(peer)),
        RequestError::NotStored => "No stored block has this transaction.".to_owned(),
        RequestError::NoSuchBlock => "There is no such block, or it is genesis, which stays as it is.".to_owned(),
        RequestError::NothingToForge => "The node has nothing of this kind to send yet.".to_owned(),
        RequestError::NoMembers => "This needs the rule agreed_members and the engine pbft.".to_owned(),
        RequestError::NotMember(node) => format!("{} is not a member.", roster.name(node)),
        RequestError::StillPeer(node) => format!("{} is still in the peer table: stop it first.", roster.name(node)),
        RequestError::TooFewMembers => "PBFT needs four members: add a node first.".to_owned(),
    }
}

/// Describes why a call or a transaction is invalid.
pub fn transaction_error(why: TransactionError) -> String {
    match why {
        TransactionError::Empty => "A transaction must name a function.".to_owned(),
        TransactionError::TooLarge => {
            format!("A transaction has at most {TRANSACTION_BYTES_MAX} bytes and {ARGUMENTS_MAX} arguments.")
        }
        TransactionError::NoId => "A transaction has an id.".to_owned(),
    }
}

/// The reply to `dial` and `join`.
pub fn dials(to: NodeId, roster: &Roster) -> String {
    format!("dials {}", roster.name(to))
}

/// The reply to `verify`.
pub fn block_errors(block_errors: &[(Height, BlockError)], height: Height) -> String {
    if block_errors.is_empty() {
        return format!("the chain is sound up to height {height}");
    }
    let words: Vec<String> = block_errors
        .iter()
        .map(|(height, block_error)| format!("height {height}: {}", describe_block_error(*block_error)))
        .collect();
    words.join("; ")
}

/// The reply to `prove`.
pub fn proof(block: &Block, steps: usize, is_proved: bool) -> String {
    let root = block.root().map(|root| root.short()).unwrap_or_default();
    let leads = if is_proved { "lead to" } else { "do not lead to" };
    format!("height {}: {steps} sibling hashes {leads} the root {root}", block.height)
}

/// Formats a transaction id, such as `b#1`.
pub fn format_transaction_id(id: TransactionId, roster: &Roster) -> String {
    let publisher = id.publishing_node().map_or("epoch", |node| roster.name(node));
    format!("{publisher}#{}", id.serial)
}

/// Describes a block validation error.
pub fn describe_block_error(block_error: BlockError) -> &'static str {
    match block_error {
        BlockError::Empty => "it has no transactions",
        BlockError::Transactions => "its transactions are too many, unfit or twice in it",
        BlockError::Height => "its height does not follow",
        BlockError::PrevSeal => "prevSeal mismatch: its link is not the seal of the block before",
        BlockError::Seal => "seal mismatch: its seal is not the hash of its fields",
        BlockError::TxSeal => "txSeal mismatch: its Merkle tree is not that of its transactions",
        BlockError::Repeats(_) => "one of its transactions is stored already",
    }
}

/// Why a query or the execution of a transaction failed.
pub fn failure(why: ContractError) -> &'static str {
    match why {
        ContractError::NoSuchFunction => "no contract has this function",
        ContractError::Arguments => "its arguments do not fit",
        ContractError::Overdraws => "the account has less than that",
        ContractError::NoSuchAccount => "there is no such account",
        ContractError::NotStarted => "the counter was not started: initA",
        ContractError::TooMuch => "the sum would be too large",
        ContractError::BankIsFull => "the bank takes no more accounts",
        ContractError::StaysMember => "the member is a peer of the leader, or too few would be left",
    }
}
