//! The observer's summary of a log: the term and prefix digest of each entry. It is stored in shared chunks, so that
//! updating or cloning it costs time proportional to the change.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::numbers::{Index, Term};
use crate::storage::log::Log;

/// Number of entries per chunk.
const CHUNK: u64 = 64;
/// Maximum number of entries retained; the oldest are evicted first.
const SUMMARIES_MAX: u64 = 1 << 16;

/// The summary of one entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct EntrySummary {
    pub term: Term,
    /// The digest of the log up to and including the entry.
    pub digest: u64,
}

/// Stands for an entry that was compacted before the observer saw it.
const UNSEEN: EntrySummary = EntrySummary { term: Term::MAX, digest: 0 };

/// The summaries of a contiguous range of log entries.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct LogDigests {
    /// The first retained index; 0 if empty.
    first: Index,
    last: Index,
    /// The number of the first chunk. Index `i` is in chunk `i / CHUNK`.
    first_chunk: u64,
    chunks: Vec<Arc<Vec<EntrySummary>>>,
}

impl LogDigests {
    /// The first retained index; 0 if empty.
    pub fn first(&self) -> Index {
        self.first
    }

    /// The last retained index; 0 if empty.
    pub fn last(&self) -> Index {
        self.last
    }

    /// The summary at `index`, if it is retained.
    pub fn at(&self, index: Index) -> Option<EntrySummary> {
        if index < self.first || index > self.last || index == 0 {
            return None;
        }
        let chunk = usize::try_from(index / CHUNK - self.first_chunk).ok()?;
        self.chunks.get(chunk)?.get(usize::try_from(index % CHUNK).ok()?).copied().filter(|it| *it != UNSEEN)
    }

    /// Appends a summary. If `index` leaves a gap, all earlier summaries are discarded.
    pub fn push(&mut self, index: Index, summary: EntrySummary) {
        if index != self.last + 1 || self.chunks.is_empty() {
            *self = Self { first: index, last: index, first_chunk: index / CHUNK, chunks: Vec::new() };
            // Slots before the first index are padding and are never read.
            self.chunks.push(Arc::new((0..=index % CHUNK).map(|_| summary).collect()));
            return;
        }
        match self.chunks.last_mut() {
            Some(chunk) if !index.is_multiple_of(CHUNK) => Arc::make_mut(chunk).push(summary),
            _ => self.chunks.push(Arc::new(vec![summary])),
        }
        self.last = index;
        if self.last - self.first >= SUMMARIES_MAX {
            self.chunks.remove(0);
            self.first_chunk += 1;
            self.first = self.first_chunk * CHUNK;
        }
    }

    /// Appends a summary, and keeps the earlier ones even if `index` leaves a gap.
    pub fn push_after_gap(&mut self, index: Index, summary: EntrySummary) {
        if self.last > 0 && index - self.last < SUMMARIES_MAX {
            for unseen in self.last + 1..index {
                self.push(unseen, UNSEEN);
            }
        }
        self.push(index, summary);
    }

    /// Discards all summaries after `last`.
    pub fn truncate(&mut self, last: Index) {
        if last >= self.last {
            return;
        }
        if last < self.first {
            *self = Self::default();
            return;
        }
        self.chunks.truncate(usize::try_from(last / CHUNK - self.first_chunk).map_or(usize::MAX, |chunk| chunk + 1));
        if let Some(chunk) = self.chunks.last_mut() {
            Arc::make_mut(chunk).truncate(usize::try_from(last % CHUNK).map_or(usize::MAX, |place| place + 1));
        }
        self.last = last;
    }

    /// Synchronizes with `log`. Returns the first new index, and whether any entries were removed.
    pub fn follow(&mut self, log: &Log) -> (Index, bool) {
        let base = log.base();
        let was_last = self.last;
        let mut same = was_last.min(log.last_index());
        while same > base.index && self.at(same).map(|summary| summary.digest) != log.digest_at(same) {
            same -= 1;
        }
        let has_removed = same < was_last;
        // One step may both overwrite entries and compact the new ones, which invalidates the summaries before the
        // base.
        if base.index > 0 && self.at(base.index).map(|summary| summary.digest) != Some(base.digest) {
            *self = Self::default();
        } else {
            self.truncate(same);
        }
        if self.last < base.index {
            self.push(base.index, EntrySummary { term: base.term, digest: base.digest });
        }
        let first = (self.last + 1).max((log.last_index() + 1).saturating_sub(SUMMARIES_MAX));
        for index in first..=log.last_index() {
            if let (Some(term), Some(digest)) = (log.term_at(index), log.digest_at(index)) {
                self.push(index, EntrySummary { term, digest });
            }
        }
        (first, has_removed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::entry::{Command, Entry};

    fn entry(term: Term) -> Entry {
        Entry::new(term, Command::Noop, None)
    }

    fn log_of(count: u64) -> Log {
        let mut log = Log::default();
        (0..count).for_each(|_| log.append(entry(1)));
        log
    }

    fn assert_is(digests: &LogDigests, log: &Log) {
        assert_eq!(digests.last(), log.last_index());
        for index in log.first_index()..=log.last_index() + 1 {
            assert_eq!(
                digests.at(index).map(|summary| Some(summary.digest)),
                log.get(index).map(|_| log.digest_at(index))
            );
        }
    }

    #[test]
    fn tracks_appends_truncation_and_compaction() {
        let mut digests = LogDigests::default();
        let mut log = log_of(3);
        assert_eq!(digests.follow(&log), (1, false));
        log.append(entry(2));
        assert_eq!(digests.follow(&log), (4, false));
        assert_eq!(digests.follow(&log), (5, false), "nothing changed");
        log.truncate(2);
        log.append(entry(3));
        assert_eq!(digests.follow(&log), (3, true));
        assert_is(&digests, &log);
        (0..200).for_each(|_| log.append(entry(3)));
        digests.follow(&log);
        log.compact(150);
        assert_eq!(digests.follow(&log), (204, false), "compaction does not count as removal");
        assert_is(&digests, &log);
        let mut late = LogDigests::default();
        late.follow(&log);
        assert_is(&late, &log);
        log.truncate(150);
        assert_eq!(digests.follow(&log), (151, true));
        assert_is(&digests, &log);
        let mut replaced = log_of(2);
        (0..100).for_each(|_| replaced.append(entry(8)));
        let mut old = log_of(30);
        old.append(entry(5));
        let mut stale = LogDigests::default();
        stale.follow(&old);
        replaced.compact(20);
        assert_eq!(stale.follow(&replaced), (21, true), "replaced and compacted at once");
        assert_eq!(stale.at(19), None);
        assert_is(&stale, &replaced);
        let mut short = LogDigests::default();
        short.follow(&log_of(19));
        short.follow(&replaced);
        assert_eq!((short.at(19), short.at(21).is_some()), (None, true), "entry 19 may have been overwritten");
        log.restart(crate::storage::log::Base { index: 500, term: 9, digest: 7 });
        assert_eq!(digests.follow(&log), (501, false));
        assert_eq!((digests.at(499), digests.at(500)), (None, Some(EntrySummary { term: 9, digest: 7 })));
    }

    #[test]
    fn the_oldest_are_evicted_first() {
        let mut digests = LogDigests::default();
        (1..=SUMMARIES_MAX + 100).for_each(|index| digests.push(index, EntrySummary { term: 1, digest: index }));
        assert_eq!(digests.at(1), None);
        let summaries = (1..=digests.last()).filter(|index| digests.at(*index).is_some()).count() as u64;
        assert!(summaries <= SUMMARIES_MAX && summaries > SUMMARIES_MAX - CHUNK);
        assert_eq!(digests.at(digests.last()).map(|summary| summary.digest), Some(SUMMARIES_MAX + 100));
    }

    fn summary(digest: u64) -> EntrySummary {
        EntrySummary { term: 1, digest }
    }

    #[test]
    fn compacted_entries_are_retained() {
        let mut digests = LogDigests::default();
        let mut log = log_of(3);
        digests.follow(&log);
        let second = log.digest_at(2);
        log.compact(3);
        assert_eq!(digests.follow(&log), (4, false));
        assert_eq!(digests.at(2).map(|summary| summary.digest), second);
    }

    #[test]
    fn truncated_entries_can_be_replaced() {
        let mut digests = LogDigests::default();
        (130..400).for_each(|index| digests.push(index, summary(index)));
        for last in [300, 200, 130] {
            digests.truncate(last);
            assert_eq!((digests.first(), digests.last(), digests.at(last)), (130, last, Some(summary(last))));
            digests.push(last + 1, summary(7));
            assert_eq!((digests.at(last), digests.at(last + 1)), (Some(summary(last)), Some(summary(7))));
        }
        digests.truncate(129);
        assert_eq!((digests.first(), digests.last()), (0, 0), "nothing is left");
    }

    #[test]
    fn only_the_tail_of_a_long_log_is_tracked() {
        let mut digests = LogDigests::default();
        assert_eq!(digests.follow(&log_of(SUMMARIES_MAX + 10)), (11, false));
        assert_eq!((digests.first(), digests.last()), (11, SUMMARIES_MAX + 10));
    }
}
