//! The replicated log, as a persistent data structure: a clone copies at most 64 entries, and shares the others. It
//! stores a digest of every prefix, so logs are compared and hashed in constant time.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::chunked::{CHUNK, Chunked};
use super::entry::Entry;
use crate::node::fingerprint_of;
use crate::numbers::{Index, Term};

/// Maximum number of entries in a log.
pub const LOG_ENTRIES_MAX: u64 = 1 << 22;

/// The entry just before the start of a log: the last compacted entry, or index 0 with term 0.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Base {
    /// The entry's index.
    pub index: Index,
    /// The entry's term.
    pub term: Term,
    /// The digest of the log up to and including this entry.
    pub digest: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Kept {
    entry: Entry,
    digest: u64,
}

/// An entry with the log's digests before and after appending it, so that the in-memory log and the disk share one hash
/// computation.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Sealed {
    pub entry: Entry,
    before: u64,
    digest: u64,
}

/// A log with 1-based indexes, whose prefix may have been compacted.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Log {
    base: Base,
    chunks: Chunked<Kept>,
    /// The number of compacted entries at the start of the first chunk.
    skipped: usize,
    len: usize,
}

// Equal digests at the same index imply equal prefixes, so the entries need not be compared.
impl PartialEq for Log {
    fn eq(&self, other: &Self) -> bool {
        (self.base, self.len, self.last_digest()) == (other.base, other.len, other.last_digest())
    }
}

impl Eq for Log {}

impl Hash for Log {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.base, self.len as u64, self.last_digest()).hash(hasher);
    }
}

impl Log {
    /// The entry just before the start of this log.
    pub fn base(&self) -> Base {
        self.base
    }

    /// The index after the base: that of the first entry, if there is one.
    pub fn first_index(&self) -> Index {
        self.base.index + 1
    }

    /// The index of the last entry, even if it is compacted; 0 for a new log.
    pub fn last_index(&self) -> Index {
        self.base.index + self.len as u64
    }

    /// The term of the last entry, even if it is compacted; 0 for a new log.
    pub fn last_term(&self) -> Term {
        self.kept(self.last_index()).map_or(self.base.term, |kept| kept.entry.term)
    }

    /// The digest of the whole log, including compacted entries.
    pub fn last_digest(&self) -> u64 {
        self.kept(self.last_index()).map_or(self.base.digest, |kept| kept.digest)
    }

    /// The number of entries, excluding compacted ones.
    pub fn len(&self) -> usize {
        self.len
    }

    /// Whether the log has no entries after its base.
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// The entry at an index.
    pub fn get(&self, index: Index) -> Option<&Entry> {
        self.kept(index).map(|kept| &kept.entry)
    }

    /// The term at `index`, which may be the base; `None` before the base or past the end.
    pub fn term_at(&self, index: Index) -> Option<Term> {
        if index == self.base.index {
            return Some(self.base.term);
        }
        self.get(index).map(|entry| entry.term)
    }

    /// The digest of the log up to and including `index`; `None` before the base or past the end.
    pub fn digest_at(&self, index: Index) -> Option<u64> {
        if index == self.base.index {
            return Some(self.base.digest);
        }
        self.kept(index).map(|kept| kept.digest)
    }

    /// Up to `max` entries starting at `first`, as a shared slice.
    pub fn from(&self, first: Index, max: usize) -> Arc<[Entry]> {
        let first = first.max(self.first_index());
        let end = first.saturating_add(max as u64).min(self.last_index() + 1);
        (first..end).map(|index| self.get(index).expect("the index is within the log").clone()).collect()
    }

    /// Iterates over the entries with their indexes.
    pub fn iter(&self) -> impl Iterator<Item = (Index, &Entry)> {
        self.iter_from(self.first_index())
    }

    /// Iterates over the entries starting at `first`, with their indexes.
    pub fn iter_from(&self, first: Index) -> impl Iterator<Item = (Index, &Entry)> {
        let first = first.max(self.first_index());
        (first..=self.last_index()).filter_map(|index| Some((index, self.get(index)?)))
    }

    /// Computes the digest that the log would have after appending `entry`.
    pub fn seal(&self, entry: Entry) -> Sealed {
        let before = self.last_digest();
        Sealed { before, digest: fingerprint_of(&(before, &entry)), entry }
    }

    /// Adds an entry at the end.
    pub fn append(&mut self, entry: Entry) {
        self.push(self.seal(entry));
    }

    /// Appends a sealed entry, recomputing its digest if it was sealed by a log with different contents.
    pub fn append_sealed(&mut self, sealed: Sealed) {
        if sealed.before == self.last_digest() { self.push(sealed) } else { self.append(sealed.entry) }
    }

    /// Appends a sealed entry. The log must not have changed since it sealed the entry.
    pub fn push(&mut self, Sealed { entry, digest, before }: Sealed) {
        debug_assert_eq!(before, self.last_digest(), "the log changed after sealing the entry");
        self.chunks.push(Kept { entry, digest });
        self.len += 1;
    }

    /// Removes all entries after `last`. Compacted entries are not affected.
    pub fn truncate(&mut self, last: Index) {
        let keep = usize::try_from(last.saturating_sub(self.base.index)).unwrap_or(usize::MAX);
        if keep >= self.len {
            return;
        }
        self.chunks.truncate(self.skipped + keep);
        self.len = keep;
    }

    /// Discards all entries up to and including `last`, which must be in the log or be its base.
    pub fn compact(&mut self, last: Index) {
        let Some(kept) = self.kept(last) else { return };
        let base = Base { index: last, term: kept.entry.term, digest: kept.digest };
        let gone = usize::try_from(last - self.base.index).unwrap_or(usize::MAX);
        self.base = base;
        self.len -= gone;
        self.skipped += gone;
        self.chunks.drop_first(self.skipped / CHUNK);
        self.skipped %= CHUNK;
        if self.len == 0 {
            self.restart(base);
        }
    }

    /// Discards all entries and restarts the log after `base`.
    pub fn restart(&mut self, base: Base) {
        *self = Self { base, ..Self::default() };
    }

    fn kept(&self, index: Index) -> Option<&Kept> {
        let offset = usize::try_from(index.checked_sub(self.first_index())?).ok()?;
        if offset >= self.len {
            return None;
        }
        self.chunks.get(offset + self.skipped)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::entry::Command;

    fn entry(term: Term, value: u64) -> Entry {
        Entry::new(term, Command::write(None, &value.to_string()), None)
    }

    fn log_of(terms: &[Term]) -> Log {
        let mut log = Log::default();
        (0..).zip(terms).for_each(|(value, term)| log.append(entry(*term, value)));
        log
    }

    /// Stores hold these digests, and nodes compare them.
    #[test]
    fn digests_keep_their_values() {
        let mut log = Log::default();
        log.append(Entry::new(1, Command::Noop, None));
        assert_eq!(log.last_digest(), 17_965_135_843_294_189_135);
        let command = Command::CompareAndSet { key: "x".into(), expected: "nothing".into(), value: "2".into() };
        log.append(Entry::new(1, command, Some(crate::ClientSession { client: "alice".into(), serial: 1 })));
        assert_eq!(log.last_digest(), 14_373_198_527_267_513_906);
    }

    #[test]
    fn a_log_begins_at_one_and_knows_the_terms_of_its_ends() {
        let log = log_of(&[1, 1, 4]);
        assert_eq!((log.first_index(), log.last_index(), log.last_term()), (1, 3, 4));
        assert_eq!((log.term_at(0), log.term_at(1), log.term_at(3), log.term_at(4)), (Some(0), Some(1), Some(4), None));
        assert_eq!(log.from(2, 9).len(), 2);
        assert_eq!(log.from(u64::MAX, 9).len(), 0);
    }

    #[test]
    fn equal_logs_compare_equal_however_they_were_built() {
        let terms: Vec<Term> = (0..200).map(|k| k / 30).collect();
        let straight = log_of(&terms);
        for cut in [0, 1, 63, 64, 65, 128, 199, 200] {
            let mut detour = log_of(&terms);
            detour.truncate(cut);
            assert_eq!(detour.last_index(), cut);
            detour.append(entry(9, 9));
            detour.truncate(cut);
            for (index, entry) in straight.iter_from(cut + 1) {
                assert_eq!(index, detour.last_index() + 1);
                detour.append(entry.clone());
            }
            assert_eq!(detour, straight, "truncated after {cut}");
        }
    }

    #[test]
    fn a_compacted_log_has_the_digests_of_the_whole_one() {
        let terms: Vec<Term> = (0..200).map(|k| k / 30).collect();
        let whole = log_of(&terms);
        for last in [1, 63, 64, 65, 130, 200] {
            let mut log = whole.clone();
            log.compact(last);
            assert_eq!((log.first_index(), log.last_index()), (last + 1, 200));
            assert_eq!(log.last_digest(), whole.last_digest());
            assert_eq!(log.get(last), None);
            assert_eq!(log.term_at(last), whole.term_at(last));
            assert!(log.iter().eq(whole.iter_from(last + 1)), "compacted to {last}");
            log.append(entry(9, 9));
            log.truncate(last + 1);
            assert_eq!(log.last_index(), (last + 1).min(201));
        }
    }

    #[test]
    fn a_clone_is_unaffected_by_later_changes() {
        let mut log = log_of(&[1, 1, 1]);
        let clone = log.clone();
        log.truncate(1);
        log.append(entry(2, 0));
        assert_eq!(clone, log_of(&[1, 1, 1]));
        assert_ne!(clone, log);
    }

    #[test]
    fn len_excludes_compacted_entries() {
        let mut log = log_of(&[1, 1, 4]);
        assert_eq!((log.len(), log.is_empty()), (3, false));
        log.compact(3);
        assert_eq!((log.len(), log.is_empty()), (0, true));
    }

    #[test]
    fn an_entry_sealed_by_another_log_is_resealed() {
        let mut log = log_of(&[1, 1]);
        let sealed = log_of(&[2]).seal(entry(3, 3));
        log.append_sealed(sealed);
        let mut plain = log_of(&[1, 1]);
        plain.append(entry(3, 3));
        assert_eq!(log, plain);
    }
}
