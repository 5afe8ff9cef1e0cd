//! Remembers which requests a walk has tried in vain, such as writes to a follower, or local reads in a protocol that
//! has none. Each try costs a step of the plug-in, and is no move.
//!
//! A kind of try that has never succeeded becomes rare, but never stops. After one success it is always made.

use super::hash::FingerprintMap;
use super::tables::Id;

/// After this many failures and no success, only one try in [`RETRY_PERIOD`] is made.
const FAILURES_MAX: u64 = 24;
const RETRY_PERIOD: u64 = 12;

#[derive(Default)]
pub(super) struct Trials {
    indices: FingerprintMap<Id>,
    records: Vec<Record>,
}

#[derive(Default)]
struct Record {
    tries: u64,
    has_succeeded: bool,
}

impl Trials {
    /// The result of `attempt`, or `false` without calling it. `kind` is a fingerprint.
    pub fn attempt(&mut self, kind: u64, attempt: impl FnOnce() -> bool) -> bool {
        if self.indices.insert(kind, self.records.len() as Id) {
            self.records.push(Record::default());
        }
        let record = &mut self.records[self.indices.get(kind).expect("it was just inserted") as usize];
        record.tries += 1;
        let is_due = record.has_succeeded || record.tries <= FAILURES_MAX || record.tries.is_multiple_of(RETRY_PERIOD);
        let succeeds = is_due && attempt();
        record.has_succeeded |= succeeds;
        succeeds
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_kind_that_always_fails_is_rare_until_it_succeeds() {
        let mut trials = Trials::default();
        for _ in 0..FAILURES_MAX {
            trials.attempt(1, || false);
        }
        assert!(trials.attempt(2, || true), "another kind is not affected");
        assert_eq!((1..100).find(|_| trials.attempt(1, || true)), Some(RETRY_PERIOD));
        trials.attempt(1, || false);
        assert!(trials.attempt(1, || true));
    }
}
