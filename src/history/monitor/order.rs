//! A linearization. A run copies it into every checkpoint, so it is stored in shared chunks.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::call::{Call, Sequential, Time};

const CHUNK: usize = 64;

/// A point between two calls.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Point<S> {
    pub state: S,
    /// The latest invocation of the calls before it.
    pub time: Time,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct Placed<O: Sequential> {
    pub call: Call<O>,
    pub after: Point<O::State>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct Order<O: Sequential> {
    pub start: Point<O::State>,
    chunks: Vec<Arc<Vec<Placed<O>>>>,
    unanswered_len: usize,
}

impl<O: Sequential> Order<O> {
    pub fn new(start: Point<O::State>) -> Self {
        Self { start, chunks: Vec::new(), unanswered_len: 0 }
    }

    pub fn len(&self) -> usize {
        self.chunks.last().map_or(0, |last| (self.chunks.len() - 1) * CHUNK + last.len())
    }

    pub fn has_unanswered(&self) -> bool {
        self.unanswered_len > 0
    }

    pub fn call(&self, index: usize) -> &Call<O> {
        &self.chunks[index / CHUNK][index % CHUNK].call
    }

    pub fn calls(&self) -> impl DoubleEndedIterator<Item = &Call<O>> {
        (0..self.len()).map(|index| self.call(index))
    }

    /// The point after the first `len` calls.
    pub fn point(&self, len: usize) -> &Point<O::State> {
        len.checked_sub(1).map_or(&self.start, |last| &self.chunks[last / CHUNK][last % CHUNK].after)
    }

    /// Appends a call that leads to `state`.
    pub fn push(&mut self, call: Call<O>, state: O::State) {
        self.unanswered_len += usize::from(!call.is_answered());
        let time = self.point(self.len()).time.max(call.invoked);
        let placed = Placed { call, after: Point { state, time } };
        match self.chunks.last_mut().filter(|last| last.len() < CHUNK) {
            Some(last) => Arc::make_mut(last).push(placed),
            None => self.chunks.push(Arc::new(vec![placed])),
        }
    }

    /// Removes and returns all but the first `len` calls.
    pub fn split_off(&mut self, len: usize) -> Vec<Placed<O>> {
        let mut tail = Vec::new();
        for _ in len..self.len() {
            tail.extend(self.chunks.last_mut().and_then(|last| Arc::make_mut(last).pop()));
            self.chunks.pop_if(|last| last.is_empty());
        }
        self.unanswered_len -= tail.iter().filter(|placed| !placed.call.is_answered()).count();
        tail.reverse();
        tail
    }

    /// Replaces `count` calls at `index`. The state after them must stay the same, unless they are the last.
    pub fn splice(&mut self, index: usize, count: usize, new: Option<(Call<O>, O::State)>) {
        let tail = self.split_off(index).into_iter().skip(count).map(|placed| (placed.call, placed.after.state));
        for (call, state) in new.into_iter().chain(tail) {
            self.push(call, state);
        }
    }
}
