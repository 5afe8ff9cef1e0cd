//! The ledger: transactions, the pool, blocks, the chain and the world state.

pub mod block;
pub mod blockchain;
pub mod chain;
pub mod contracts;
pub mod disk;
pub mod ivm;
pub mod members;
pub mod network;
pub mod seal;
pub mod stored;
pub mod transaction;
pub mod txpool;
