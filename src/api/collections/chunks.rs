//! The list of a map's chunks. Nearly every map has one, which is then stored without the list's allocation.
//!
//! WebAssembly builds use a plain `Vec` instead, because this adds code for every type of map.

use std::ops::{Deref, DerefMut};
use std::{slice, vec};

/// Has the methods of a `Vec<Vec<T>>` that a map needs, but starts with one empty chunk.
#[derive(Clone)]
pub(super) enum Chunks<T> {
    One(Vec<T>),
    Many(Vec<Vec<T>>),
}

impl<T> Chunks<T> {
    pub const fn new() -> Self {
        Self::One(Vec::new())
    }

    pub fn insert(&mut self, index: usize, chunk: Vec<T>) {
        self.many().insert(index, chunk);
    }

    pub fn remove(&mut self, index: usize) {
        self.many().remove(index);
    }

    /// A sole chunk is always kept.
    pub fn retain(&mut self, is_kept: impl FnMut(&Vec<T>) -> bool) {
        if let Self::Many(chunks) = self {
            chunks.retain(is_kept);
        }
    }

    fn many(&mut self) -> &mut Vec<Vec<T>> {
        match self {
            Self::Many(chunks) => chunks,
            Self::One(chunk) => {
                *self = Self::Many(vec![std::mem::take(chunk)]);
                self.many()
            }
        }
    }
}

impl<T> Deref for Chunks<T> {
    type Target = [Vec<T>];

    #[inline]
    fn deref(&self) -> &[Vec<T>] {
        match self {
            Self::One(chunk) => slice::from_ref(chunk),
            Self::Many(chunks) => chunks,
        }
    }
}

impl<T> DerefMut for Chunks<T> {
    #[inline]
    fn deref_mut(&mut self) -> &mut [Vec<T>] {
        match self {
            Self::One(chunk) => slice::from_mut(chunk),
            Self::Many(chunks) => chunks,
        }
    }
}

impl<T> IntoIterator for Chunks<T> {
    type Item = Vec<T>;
    type IntoIter = vec::IntoIter<Vec<T>>;

    fn into_iter(mut self) -> Self::IntoIter {
        std::mem::take(self.many()).into_iter()
    }
}
