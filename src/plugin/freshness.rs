//! Finds the stale reads of a register without a search. Unanswered writes pile up during a partition, and the search for
//! an order then gives up, just when a stale read is most likely.
//!
//! A value is stale once a write that began after its own had ended has ended too. Where equal requests are open at one
//! node, an answer is taken for the one that leaves the most possible.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

/// `None` is the initial value.
pub type Value = Option<Arc<str>>;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Open {
    node: u16,
    /// `None` for a read.
    written: Value,
    /// What a read may return, or what a write will make stale.
    values: Vec<Value>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Freshness {
    /// The values of the ended writes that are not stale.
    fresh: Vec<Value>,
    /// Those of the writes that will never end.
    abandoned: Vec<Value>,
    open: Vec<Open>,
}

impl Default for Freshness {
    fn default() -> Self {
        Self { fresh: vec![None], abandoned: Vec::new(), open: Vec::new() }
    }
}

fn insert(set: &mut Vec<Value>, value: &Value) {
    if let Err(place) = set.binary_search(value) {
        set.insert(place, value.clone());
    }
}

impl Freshness {
    pub fn open_len(&self) -> usize {
        self.open.len()
    }

    pub fn begin(&mut self, node: u16, written: Value) {
        let mut values = self.fresh.clone();
        if written.is_some() {
            for read in self.open.iter_mut().filter(|it| it.written.is_none()) {
                insert(&mut read.values, &written);
            }
        } else {
            let unended = self.open.iter().map(|it| &it.written).filter(|it| it.is_some()).chain(&self.abandoned);
            for value in unended {
                insert(&mut values, value);
            }
        }
        self.open.push(Open { node, written, values });
    }

    /// Ends a read. Returns `false` if it may return no value that `is_answer` accepts.
    pub fn end_read(&mut self, node: u16, is_answer: impl Fn(&Value) -> bool) -> bool {
        let is_meant = |it: &Open| it.node == node && it.written.is_none();
        let place = self.open.iter().rposition(|it| is_meant(it) && it.values.iter().any(&is_answer));
        place.map(|place| self.open.remove(place)).is_some() || !self.open.iter().any(is_meant)
    }

    pub fn end_write(&mut self, node: u16, written: &Value) {
        let Some(oldest) = self.open.iter().find(|it| it.node == node && it.written == *written) else { return };
        self.fresh.retain(|value| !oldest.values.contains(value));
        insert(&mut self.fresh, written);
        self.cancel(node, written, false);
        for write in self.open.iter_mut().filter(|it| it.written.is_some()) {
            write.values.retain(|old| old != written);
        }
    }

    /// Ends a request without a result.
    pub fn cancel(&mut self, node: u16, written: &Value, may_take_effect: bool) {
        if let Some(newest) = self.open.iter().rposition(|it| it.node == node && it.written == *written) {
            self.open.remove(newest);
            if may_take_effect && written.is_some() {
                insert(&mut self.abandoned, written);
            }
        }
    }

    pub fn stop(&mut self, node: u16) {
        while let Some(written) = self.open.iter().find(|it| it.node == node).map(|it| it.written.clone()) {
            self.cancel(node, &written, true);
        }
    }
}
