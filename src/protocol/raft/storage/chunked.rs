//! A list that grows at its end and is cheap to clone: all but its last chunk are shared.
//!
//! The last chunk is owned, so that appending needs no atomic operation and recent items are one pointer away.

use std::sync::Arc;

use serde::ser::SerializeSeq;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The number of items in a full chunk, which is the most that a clone copies.
pub const CHUNK: usize = 64;

#[derive(Clone, Debug)]
pub struct Chunked<T> {
    full: Vec<Arc<Vec<T>>>,
    /// Empty only if the whole list is.
    last: Vec<T>,
}

impl<T> Default for Chunked<T> {
    fn default() -> Self {
        Self { full: Vec::new(), last: Vec::new() }
    }
}

impl<T: Clone> Chunked<T> {
    pub fn get(&self, index: usize) -> Option<&T> {
        match index.checked_sub(self.full.len() * CHUNK) {
            Some(index) => self.last.get(index),
            None => self.full[index / CHUNK].get(index % CHUNK),
        }
    }

    pub fn push(&mut self, item: T) {
        if self.last.len() >= CHUNK {
            self.full.push(Arc::new(std::mem::replace(&mut self.last, Vec::with_capacity(CHUNK))));
        }
        self.last.push(item);
    }

    /// Keeps the first `len` items.
    pub fn truncate(&mut self, len: usize) {
        let full = len.saturating_sub(1) / CHUNK;
        if let Some(chunk) = self.full.get(full) {
            self.last = Vec::clone(chunk);
            self.full.truncate(full);
        }
        self.last.truncate(len - self.full.len() * CHUNK);
    }

    /// Removes the first `chunks` chunks.
    pub fn drop_first(&mut self, chunks: usize) {
        if chunks > self.full.len() {
            *self = Self::default();
        } else {
            self.full.drain(..chunks);
        }
    }
}

/// As a list of chunks.
impl<T: Serialize> Serialize for Chunked<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let last = Some(&self.last).filter(|last| !last.is_empty());
        let mut list = serializer.serialize_seq(Some(self.full.len() + usize::from(last.is_some())))?;
        self.full.iter().map(Arc::as_ref).chain(last).try_for_each(|chunk| list.serialize_element(chunk))?;
        list.end()
    }
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for Chunked<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let mut full = Vec::<Arc<Vec<T>>>::deserialize(deserializer)?;
        let last = full.pop().and_then(Arc::into_inner).unwrap_or_default();
        Ok(Self { full, last })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_is_serialized_as_a_list_of_its_chunks() {
        for (pushed, len) in [(0, 0), (3, 0), (3, 3), (64, 64), (200, 64), (200, 65), (200, 128), (200, 200)] {
            let (mut list, items) = (Chunked::<usize>::default(), Vec::from_iter(0..len));
            (0..pushed).for_each(|item| list.push(item));
            list.truncate(len);
            let bytes = postcard::to_vec(&list).expect("numbers can be serialized");
            assert_eq!(Ok(&bytes), postcard::to_vec(&Vec::from_iter(items.chunks(CHUNK))).as_ref(), "{len}");
            let mut read: Chunked<usize> = postcard::from_bytes(&bytes).expect("it was just written");
            read.push(len);
            assert!((0..len + 2).all(|index| read.get(index).copied() == (index <= len).then_some(index)), "{len}");
        }
    }
}
