//! The chain of stored blocks, as a persistent data structure: clones share their blocks. A running digest makes
//! comparison and hashing O(1).

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::SortedMap;
use crate::node::{NodeId, fingerprint_of};

use super::block::{Block, BlockError, Height};
use super::seal::Seal;
use super::transaction::TransactionId;

/// Blocks per chunk. Writing to a clone copies at most one chunk.
const CHUNK: usize = 64;
/// Maximum number of blocks in a chain.
pub const BLOCKS_MAX: u64 = 1 << 20;
/// Maximum number of errors reported by validating a chain.
pub const BLOCK_ERRORS_MAX: usize = 8;

/// A chain, genesis first.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Chain {
    chunks: Vec<Arc<Vec<Arc<Block>>>>,
    len: u64,
    /// A fingerprint of all blocks. Chains with equal digests are considered equal.
    digest: u64,
    stored: Arc<Stored>,
    /// Cached validation errors: extended on append, and recomputed when a block is replaced.
    block_errors: Vec<(Height, BlockError)>,
}

/// The stored transaction ids: for each publisher, ranges of serials as a map from first to last.
type Stored = SortedMap<NodeId, SortedMap<u64, u64>>;

impl PartialEq for Chain {
    fn eq(&self, other: &Self) -> bool {
        (self.len, self.digest) == (other.len, other.digest)
    }
}

impl Eq for Chain {}

impl Hash for Chain {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.len, self.digest).hash(hasher);
    }
}

impl Chain {
    /// The number of blocks, including genesis.
    pub fn len(&self) -> u64 {
        self.len
    }

    /// Whether the chain has no blocks, not even genesis.
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// The height of the last block; 0 if the chain is empty or has only genesis.
    pub fn height(&self) -> Height {
        self.len.saturating_sub(1)
    }

    /// The last block.
    pub fn last(&self) -> Option<&Arc<Block>> {
        self.chunks.last()?.last()
    }

    /// The seal of the last block.
    pub fn last_seal(&self) -> Option<Seal> {
        self.last().map(|block| block.seal)
    }

    /// The block at a height.
    pub fn get(&self, height: Height) -> Option<&Arc<Block>> {
        let place = usize::try_from(height).ok()?;
        self.chunks.get(place / CHUNK)?.get(place % CHUNK)
    }

    /// All blocks, genesis first.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Arc<Block>> {
        self.chunks.iter().flat_map(|chunk| chunk.iter())
    }

    /// A fingerprint of all blocks.
    pub fn digest(&self) -> u64 {
        self.digest
    }

    /// The chain's validation errors, by ascending height.
    pub fn block_errors(&self) -> &[(Height, BlockError)] {
        &self.block_errors
    }

    /// Whether a transaction is stored.
    pub fn has(&self, id: TransactionId) -> bool {
        let run = self.stored.get(&id.publisher).and_then(|runs| runs.at_or_before(&id.serial));
        run.is_some_and(|(_, last)| *last >= id.serial)
    }

    /// The first serial above `after` that no stored transaction of `publisher` uses.
    pub fn free_serial(&self, publisher: NodeId, after: u64) -> u64 {
        let next = after.saturating_add(1);
        let run = self.stored.get(&publisher).and_then(|runs| runs.at_or_before(&next));
        run.map_or(next, |(_, last)| next.max(last.saturating_add(1)))
    }

    /// The block that contains a transaction.
    pub fn find(&self, id: TransactionId) -> Option<&Arc<Block>> {
        let has = |block: &&Arc<Block>| block.transactions.iter().any(|transaction| transaction.id == id);
        if self.has(id) { self.iter().rev().find(has) } else { None }
    }

    /// Validates a block as the next block of this chain.
    ///
    /// # Errors
    /// Returns the first validation error.
    pub fn check(&self, block: &Block) -> Result<(), BlockError> {
        if let Some(before) = self.last() {
            block.check(before)?;
        }
        let repeated = block.transactions.iter().find(|transaction| self.has(transaction.id));
        repeated.map_or(Ok(()), |transaction| Err(BlockError::Repeats(transaction.id)))
    }

    /// Appends a block. Does nothing if the chain is full.
    pub fn append(&mut self, block: Arc<Block>) {
        if self.len >= BLOCKS_MAX {
            return;
        }
        if let Some(Err(block_error)) = self.last().map(|before| block.check(before))
            && self.block_errors.len() < BLOCK_ERRORS_MAX
        {
            self.block_errors.push((self.len, block_error));
        }
        self.digest = fingerprint_of(&(self.digest, block.seal));
        let stored = Arc::make_mut(&mut self.stored);
        block.transactions.iter().for_each(|transaction| note_stored(stored, transaction.id));
        match self.chunks.last_mut() {
            Some(chunk) if chunk.len() < CHUNK => Arc::make_mut(chunk).push(block),
            _ => {
                let mut chunk = Vec::with_capacity(CHUNK);
                chunk.push(block);
                self.chunks.push(Arc::new(chunk));
            }
        }
        self.len += 1;
    }

    /// The chain without the blocks after genesis.
    pub(crate) fn only_genesis(&self) -> Self {
        let mut chain = Self::default();
        if let Some(genesis) = self.get(0) {
            chain.append(genesis.clone());
        }
        chain
    }

    /// Fault injection: replaces the block at `height` and revalidates the chain.
    pub fn replace(&mut self, height: Height, block: Arc<Block>) {
        let Ok(place) = usize::try_from(height) else { return };
        let Some(slot) =
            self.chunks.get_mut(place / CHUNK).and_then(|chunk| Arc::make_mut(chunk).get_mut(place % CHUNK))
        else {
            return;
        };
        self.digest = fingerprint_of(&(self.digest, height, &*block));
        *slot = block;
        self.block_errors = self.verify();
    }

    /// Validates every block's link, height and seals. Returns at most `BLOCK_ERRORS_MAX` errors, with their heights.
    pub fn verify(&self) -> Vec<(Height, BlockError)> {
        let mut block_errors = Vec::new();
        let mut before: Option<&Block> = None;
        for (block, height) in self.iter().zip(0..) {
            let link = match before {
                Some(before) if block.prev_seal != Some(before.seal) => Err(BlockError::PrevSeal),
                _ => Ok(()),
            };
            let place = if block.height == height { Ok(()) } else { Err(BlockError::Height) };
            for block_error in [link, place, block.check_itself()].into_iter().filter_map(Result::err) {
                block_errors.push((height, block_error));
            }
            before = Some(block);
        }
        block_errors.truncate(BLOCK_ERRORS_MAX);
        block_errors
    }
}

fn note_stored(stored: &mut Stored, id: TransactionId) {
    let runs = stored.get_or_insert_with(id.publisher, SortedMap::new);
    let (mut first, mut last) = (id.serial, id.serial);
    if let Some((start, end)) = runs.at_or_before(&id.serial).map(|(start, end)| (*start, *end)) {
        if end >= id.serial {
            return;
        }
        if end + 1 == id.serial {
            first = start;
        }
    }
    if let Some(end) = id.serial.checked_add(1).and_then(|next| runs.remove(&next)) {
        last = end;
    }
    runs.insert(first, last);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ledger::block::Cover;
    use crate::ledger::transaction::{Call, Transaction};

    fn chain(heights: u64) -> Chain {
        let mut chain = Chain::default();
        chain.append(Arc::new(Block::genesis("lab")));
        for height in 1..=heights {
            chain.append(next(&chain, height));
        }
        chain
    }

    fn next(chain: &Chain, serial: u64) -> Arc<Block> {
        let id = TransactionId { publisher: NodeId(0), serial };
        let transactions = Arc::from([Transaction { id, call: Call::new("incA", &[]) }]);
        let before = chain.last().expect("there is a genesis");
        Arc::new(Block::behind(before, transactions, NodeId(0), Cover::All))
    }

    #[test]
    fn stored_ids_are_indexed_in_any_order() {
        let mut chain = chain(0);
        for serial in [5, 1, 3, 2, 9, 4, 8] {
            chain.append(next(&chain, serial));
        }
        let has = |serial| chain.has(TransactionId { publisher: NodeId(0), serial });
        assert_eq!((0..12).filter(|serial| has(*serial)).collect::<Vec<u64>>(), [1, 2, 3, 4, 5, 8, 9]);
        let runs = chain.stored.get(&NodeId(0)).expect("it published");
        assert_eq!(runs.iter().map(|(first, last)| (*first, *last)).collect::<Vec<_>>(), [(1, 5), (8, 9)]);
        let free = [0, 2, 5, 6, 7, 9, u64::MAX].map(|after| chain.free_serial(NodeId(0), after));
        assert_eq!(free, [6, 6, 6, 7, 10, 10, u64::MAX]);
        assert_eq!(chain.free_serial(NodeId(1), 0), 1);
        let place = chain.find(TransactionId { publisher: NodeId(0), serial: 9 }).expect("it is stored");
        assert_eq!(place.height, 5);
    }

    #[test]
    fn invalid_successor_is_rejected() {
        let chain = chain(2);
        let good = next(&chain, 3);
        assert_eq!(chain.check(&good), Ok(()));
        let again = next(&chain, 2);
        assert_eq!(chain.check(&again), Err(BlockError::Repeats(TransactionId { publisher: NodeId(0), serial: 2 })));
        assert_eq!(chain.check(chain.get(2).expect("the block exists")), Err(BlockError::PrevSeal));
    }

    #[test]
    fn tampering_is_detected_at_the_block_or_its_successor() {
        let mut tampered = chain(200);
        assert_eq!(tampered.verify(), []);
        let mut block = Block::clone(tampered.get(70).expect("the block exists"));
        block.transactions = tampered.get(71).expect("the block exists").transactions.clone();
        tampered.replace(70, Arc::new(block.clone()));
        assert_eq!(tampered.block_errors(), [(70, BlockError::TxSeal)]);
        assert_ne!(tampered, chain(200));
        let before = tampered.get(69).expect("the block exists").clone();
        tampered.replace(70, Arc::new(Block::behind(&before, block.transactions, NodeId(0), Cover::All)));
        assert_eq!(tampered.block_errors(), [(71, BlockError::PrevSeal)]);
        let mut moved = chain(5);
        let block = Block { height: 9, ..Block::clone(moved.get(3).expect("the block exists")) };
        moved.replace(3, Arc::new(block.clone()));
        assert_eq!(moved.block_errors(), [(3, BlockError::Height), (3, BlockError::Seal)]);
        moved.replace(3, Arc::new(Block { cover: Cover::Told, ..block }));
        assert!(moved.block_errors().contains(&(3, BlockError::Height)), "whatever the seal covers");
        moved.replace(9, moved.get(1).expect("the block exists").clone());
        assert_eq!(moved.height(), 5, "an out-of-range height is ignored");
    }

    #[test]
    fn clones_are_equal_until_one_is_appended_to() {
        let mut one = chain(100);
        let other = one.clone();
        assert_eq!(one, other);
        one.append(next(&one, 101));
        assert_ne!(one, other);
        assert_eq!((one.height(), other.height(), one.get(101).map(|block| block.height)), (101, 100, Some(101)));
        assert!(other.get(101).is_none() && other.get(u64::MAX).is_none());
    }
}
