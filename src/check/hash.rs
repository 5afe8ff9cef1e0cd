//! Flat hash tables keyed by 64-bit fingerprints: the visited set and the caches of the searches.
//!
//! A key is its own hash, and a lookup usually reads one cache line. Entries are never changed or removed.

/// The initial number of slots.
const SLOTS_MIN: usize = 1 << 10;

/// A map from fingerprints to small values, with linear probing.
#[derive(Clone, Debug)]
pub(super) struct FingerprintMap<V> {
    /// The length is a power of two. Key 0 marks an empty slot.
    slots: Vec<(u64, V)>,
    len: usize,
    /// The insertions that a replica has yet to receive; `None` if there is no replica.
    #[cfg(not(target_family = "wasm"))]
    journal: Option<Vec<(u64, V)>>,
}

pub(super) type FingerprintSet = FingerprintMap<()>;

impl<V: Copy + Default> Default for FingerprintMap<V> {
    fn default() -> Self {
        Self {
            slots: vec![(0, V::default()); SLOTS_MIN],
            len: 0,
            #[cfg(not(target_family = "wasm"))]
            journal: None,
        }
    }
}

impl<V: Copy + Default> FingerprintMap<V> {
    #[inline]
    pub fn get(&self, key: u64) -> Option<V> {
        let (found, value) = self.slots[self.slot_of(key.max(1))];
        if found == 0 { None } else { Some(value) }
    }

    /// Returns `false` and keeps the old value if the key is present.
    #[inline]
    pub fn insert(&mut self, key: u64, value: V) -> bool {
        let key = key.max(1);
        let slot = self.slot_of(key);
        if self.slots[slot].0 == key {
            return false;
        }
        self.slots[slot] = (key, value);
        self.len += 1;
        #[cfg(not(target_family = "wasm"))]
        if let Some(journal) = &mut self.journal {
            journal.push((key, value));
        }
        // Probe sequences get long above a load of three quarters.
        if self.len > self.slots.len() / 4 * 3 {
            self.grow();
        }
        true
    }

    /// Reads the first slot that a lookup of `key` would probe. The CPU overlaps the cache misses of many such reads,
    /// which it cannot do for lookups, because those branch on what they read.
    #[inline]
    pub fn prefetch(&self, key: u64) -> u64 {
        self.slots[key as usize & (self.slots.len() - 1)].0
    }

    #[cfg(test)]
    pub fn len(&self) -> usize {
        self.len
    }

    pub fn bytes(&self) -> usize {
        self.slots.len() * size_of::<(u64, V)>()
    }

    /// Replaces the contents of `entries` with the insertions since the last call. The first call starts the journal.
    #[cfg(not(target_family = "wasm"))]
    pub fn take_journal(&mut self, entries: &mut Vec<(u64, V)>) {
        entries.clear();
        entries.append(self.journal.get_or_insert_default());
    }

    #[cfg(not(target_family = "wasm"))]
    pub fn insert_all(&mut self, entries: &[(u64, V)]) {
        std::hint::black_box(entries.iter().fold(0, |prefetched, (key, _)| prefetched ^ self.prefetch(*key)));
        entries.iter().for_each(|(key, value)| _ = self.insert(*key, *value));
    }

    /// The slot that holds `key`, or the empty one that it would take.
    #[inline]
    fn slot_of(&self, key: u64) -> usize {
        let mask = self.slots.len() - 1;
        let mut slot = key as usize & mask;
        while self.slots[slot].0 != key && self.slots[slot].0 != 0 {
            slot = (slot + 1) & mask;
        }
        slot
    }

    #[cold]
    fn grow(&mut self) {
        let larger = vec![(0, V::default()); self.slots.len() * 2];
        for entry in std::mem::replace(&mut self.slots, larger) {
            if entry.0 != 0 {
                let slot = self.slot_of(entry.0);
                self.slots[slot] = entry;
            }
        }
    }
}

impl FingerprintSet {
    /// Returns `false` if the key is present.
    #[inline]
    pub fn add(&mut self, key: u64) -> bool {
        self.insert(key, ())
    }

    #[inline]
    pub fn contains(&self, key: u64) -> bool {
        self.get(key).is_some()
    }
}

/// The finalizer of SplitMix64, a bijection. Fingerprints are added up, so it needs both rounds: with one, sums of
/// neighbouring values collide and states are silently lost.
#[inline]
pub(super) fn mix(number: u64) -> u64 {
    let once = (number ^ (number >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let twice = (once ^ (once >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    twice ^ (twice >> 31)
}

/// Two 32-bit numbers as one.
#[inline]
pub(super) fn pair(high: u32, low: u32) -> u64 {
    u64::from(high) << 32 | u64::from(low)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_key_is_new_exactly_once() {
        let mut set = FingerprintSet::default();
        // Neighbours, equal low halves, and both ends of the range.
        let keys: Vec<u64> = (1..5_000).flat_map(|n| [n, n << 32, u64::MAX - n]).collect();
        assert!(keys.iter().all(|key| set.add(*key)));
        assert!(!keys.iter().any(|key| set.add(*key)));
        assert_eq!(set.len(), keys.len());
        assert!(set.bytes() < keys.len() * 8 * 3);
    }

    #[test]
    #[cfg(not(target_family = "wasm"))]
    fn a_replica_receives_all_insertions() {
        let (mut map, mut replica) = (FingerprintMap::default(), FingerprintMap::default());
        let mut journal = Vec::new();
        map.take_journal(&mut journal);
        for numbers in [1..10, 10..3_000, 3_000..3_001] {
            numbers.clone().for_each(|n| _ = map.insert(mix(n), n));
            assert_eq!(replica.get(mix(numbers.start)), None);
            map.take_journal(&mut journal);
            replica.insert_all(&journal);
            assert!((1..numbers.end).all(|n| replica.get(mix(n)) == Some(n)));
        }
    }
}
