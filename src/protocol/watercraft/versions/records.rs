//! A map whose copies share their older entries. The timeline copies the observer at each checkpoint, so with a plain
//! map a run's memory would grow with the square of its changes.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::SortedMap;

/// A change copies one chunk, and a lookup searches up to all of them.
const CHUNK_LEN: usize = 128;

/// The chunks are in the order of insertion.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Records<T>(Vec<Arc<SortedMap<u64, T>>>);

impl<T: Clone> Records<T> {
    pub fn count(&self) -> usize {
        self.0.last().map_or(0, |last| (self.0.len() - 1) * CHUNK_LEN + last.len())
    }

    pub fn get(&self, key: &u64) -> Option<&T> {
        self.0.iter().rev().find_map(|chunk| chunk.get(key))
    }

    pub fn get_mut(&mut self, key: &u64) -> Option<&mut T> {
        let chunk = self.0.iter_mut().rfind(|chunk| chunk.contains_key(key))?;
        Arc::make_mut(chunk).get_mut(key)
    }

    /// The key must be new.
    pub fn push(&mut self, key: u64, value: T) {
        if self.count().is_multiple_of(CHUNK_LEN) {
            self.0.push(Arc::new(SortedMap::new()));
        }
        Arc::make_mut(self.0.last_mut().expect("there is a chunk with room")).insert(key, value);
    }

    /// Changes the selected values, and copies no chunk that has none.
    pub fn update(&mut self, is_selected: impl Fn(&T) -> bool, change: impl Fn(&mut T)) {
        for chunk in self.0.iter_mut().filter(|chunk| chunk.values().any(&is_selected)) {
            Arc::make_mut(chunk).values_mut().filter(|value| is_selected(value)).for_each(&change);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copy_keeps_its_values_and_shares_the_unchanged_chunks() {
        let mut records = Records::default();
        for key in 0..4 * CHUNK_LEN as u64 {
            records.push(key, key);
        }
        let copy = records.clone();
        *records.get_mut(&1).expect("it was pushed") = 0;
        records.update(|value| *value == 200, |value| *value = 0);
        assert_eq!([records.get(&1), records.get(&200), copy.get(&1), copy.get(&200)], [&0, &0, &1, &200].map(Some));
        assert_eq!((records.count(), records.get(&9_999)), (4 * CHUNK_LEN, None));
        assert_eq!(records.0.iter().zip(&copy.0).filter(|(one, other)| Arc::ptr_eq(one, other)).count(), 2);
    }
}
