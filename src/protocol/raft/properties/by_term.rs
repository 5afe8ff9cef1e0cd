//! A record for each term of a run. It is stored in shared chunks, because every checkpoint has a copy.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::SortedMap;
use crate::numbers::Term;

/// Number of terms per chunk.
const CHUNK: Term = 256;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ByTerm<T>(Arc<SortedMap<Term, Arc<SortedMap<Term, T>>>>);

impl<T> Default for ByTerm<T> {
    fn default() -> Self {
        Self(Arc::default())
    }
}

impl<T: Copy> ByTerm<T> {
    pub fn insert(&mut self, term: Term, record: T) {
        let chunk = Arc::make_mut(&mut self.0).get_or_insert_with(term / CHUNK, Arc::default);
        Arc::make_mut(chunk).insert(term, record);
    }

    pub fn get(&self, term: Term) -> Option<T> {
        self.0.get(&(term / CHUNK))?.get(&term).copied()
    }

    /// The record of the latest earlier term that has one.
    pub fn before(&self, term: Term) -> Option<T> {
        let last = term.checked_sub(1)?;
        let up_to = |chunk: Term| Some(*self.0.at_or_before(&chunk)?.1.at_or_before(&last)?.1);
        up_to(last / CHUNK).or_else(|| up_to((last / CHUNK).checked_sub(1)?))
    }
}
