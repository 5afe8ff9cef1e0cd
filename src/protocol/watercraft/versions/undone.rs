//! The records of `no_undone_change` and `no_lost_key`. They come from requests, answers and values but not from
//! versions, so a run without versions is judged in the same way.

use serde::{Deserialize, Serialize};

use super::records::Records;
use crate::message::{Register, Request};
use crate::node::{Answer, AnswerKind, NodeId, fingerprint_of};
use crate::users::held::Held;

/// The number of different changes that are recorded.
pub const RECORDS_MAX: usize = 10_000;

/// The fingerprint of a key with a value, or with none for its deletion.
type Fingerprint = u64;

fn fingerprint(key: &str, value: Option<&str>) -> Fingerprint {
    fingerprint_of(&(key, value))
}

/// All requests for one change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Record {
    /// Its position among the records, oldest first.
    index: u32,
    /// How many were not refused. A value that is set twice may rightly return.
    asked: u32,
    confirmed: u32,
    /// How many deletions of the key had been confirmed before the first request.
    deletions_before: u32,
    /// The same number for each running node that has set the value again after further deletions.
    set_again_at: Vec<(NodeId, u32)>,
    /// Once it is confirmed, the value that its node had at the request.
    replaced: Option<Fingerprint>,
    /// The running nodes that have had this value, and have replaced it themselves or seen it deleted.
    gone_at: Vec<NodeId>,
}

impl Record {
    /// How many deletions are too old to explain that a node loses this value.
    fn deletions_before_at(&self, node: NodeId) -> u32 {
        self.set_again_at.iter().find(|(other, _)| *other == node).map_or(self.deletions_before, |(_, count)| *count)
    }
}

/// A request without an answer.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Open {
    node: NodeId,
    change: Fingerprint,
    replaces: Option<Fingerprint>,
    /// How many deletions of the key had been confirmed before it.
    deletions_before: u32,
}

/// The changes that clients have requested.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Changes {
    records: Records<Record>,
    open: Vec<Open>,
    /// Whether a confirmed change has replaced a value.
    pub has_replaced: bool,
    /// Whether a change could not be recorded.
    pub is_incomplete: bool,
    /// The first node and key that went back to a replaced value.
    pub undone: Option<(NodeId, String)>,
}

impl Changes {
    pub fn ask(&mut self, node: NodeId, request: &Request, register: Option<&Held>) {
        let Some((key, value)) = request.change() else { return };
        let change = fingerprint(key, value);
        let deletions_before = self.records.get(&fingerprint(key, None)).map_or(0, |deletions| deletions.confirmed);
        if let Some(record) = self.records.get_mut(&change) {
            record.asked += 1;
        } else if self.records.count() == RECORDS_MAX {
            self.is_incomplete = true;
            return;
        } else {
            let index = self.records.count() as u32;
            self.records.push(change, Record { index, asked: 1, deletions_before, ..Record::default() });
        }
        let replaces = register.and_then(|register| register.get(key)).map(|old| fingerprint(key, Some(old)));
        self.open.push(Open { node, change, replaces, deletions_before });
    }

    pub fn answer(&mut self, node: NodeId, request: &Request, answer: &Answer) {
        let Some((key, value)) = request.change() else { return };
        let change = fingerprint(key, value);
        let is_same = |open: &Open| open.node == node && open.change == change;
        // A refusal comes at once, and other answers in order.
        let is_refused = answer.kind() == AnswerKind::Failed;
        let index = if is_refused { self.open.iter().rposition(is_same) } else { self.open.iter().position(is_same) };
        let Some((index, record)) = index.zip(self.records.get_mut(&change)) else { return };
        let Open { replaces, deletions_before, .. } = self.open.remove(index);
        if is_refused {
            record.asked -= 1;
        } else if answer.kind() == AnswerKind::Done {
            record.confirmed += 1;
            record.replaced = replaces;
            if value.is_some() && deletions_before > record.deletions_before_at(node) {
                record.set_again_at.retain(|(other, _)| *other != node);
                record.set_again_at.push((node, deletions_before));
            }
            if let Some(old) = replaces {
                self.has_replaced = true;
                self.mark_gone(node, old);
            }
        }
    }

    pub fn end(&mut self, node: NodeId) {
        self.open.retain(|open| open.node != node);
        self.records.update(
            |record| record.deletions_before_at(node) > record.deletions_before,
            |record| record.set_again_at.retain(|(other, _)| *other != node),
        );
        self.records
            .update(|record| record.gone_at.contains(&node), |record| record.gone_at.retain(|other| *other != node));
    }

    /// Checks a running node's register against `seen`, and updates that. Returns a key that the node has lost although
    /// no deletion explains that.
    pub fn compare(&mut self, node: NodeId, seen: &mut Register, now: &Register) -> Option<String> {
        let mut lost = None;
        for key in differing_keys(seen, now) {
            let previous = seen.get(&key).map(|previous| fingerprint(&key, Some(previous)));
            if let Some(value) = now.get(&key) {
                if self.undone.is_none() && self.is_step_back(node, previous, fingerprint(&key, Some(value))) {
                    self.undone = Some((node, key.clone()));
                }
                seen.insert(key, value.clone());
            } else if let Some(previous) = previous {
                seen.remove(&key);
                let deletions = self.records.get(&fingerprint(&key, None)).map_or(0, |deletions| deletions.asked);
                if deletions > self.records.get(&previous).map_or(0, |record| record.deletions_before_at(node)) {
                    self.mark_gone(node, previous);
                } else if !self.is_incomplete {
                    lost = lost.or(Some(key));
                }
            }
        }
        lost
    }

    /// Whether a client may have requested this set or deletion.
    pub fn was_asked(&self, key: &str, value: Option<&str>) -> bool {
        self.is_incomplete || self.records.get(&fingerprint(key, value)).is_some_and(|record| record.asked > 0)
    }

    /// Whether a client was told that this value is set, and none has asked to delete it since.
    pub fn is_promised(&self, key: &str, value: &str) -> bool {
        let deletions = self.records.get(&fingerprint(key, None)).map_or(0, |deletions| deletions.asked);
        let record = self.records.get(&fingerprint(key, Some(value)));
        record.is_some_and(|record| record.confirmed > 0 && deletions <= record.deletions_before)
    }

    /// Whether a register has this value of a key, or one that was first requested later.
    pub fn is_covered(&self, key: &str, value: &str, register: &Held) -> bool {
        let index = |value| self.records.get(&fingerprint(key, Some(value))).map_or(u32::MAX, |record| record.index);
        register.get(key).is_some_and(|held| held == value || index(held) > index(value))
    }

    /// Whether the node has left `to` behind, or a chain of confirmed sets leads from `to` to `from`.
    fn is_step_back(&self, node: NodeId, mut from: Option<Fingerprint>, to: Fingerprint) -> bool {
        let set_once = |value: Fingerprint| self.records.get(&value).filter(|record| record.asked == 1);
        let Some(target) = set_once(to) else { return false };
        let mut between = target.index + 1..u32::MAX;
        while let Some(later) = from.and_then(set_once).filter(|record| between.contains(&record.index)) {
            between.end = later.index;
            from = later.replaced;
        }
        from == Some(to) || target.gone_at.contains(&node)
    }

    fn mark_gone(&mut self, node: NodeId, value: Fingerprint) {
        if let Some(record) = self.records.get_mut(&value).filter(|record| !record.gone_at.contains(&node)) {
            record.gone_at.push(node);
        }
    }
}

/// The keys with different values, found in one pass over both registers.
fn differing_keys(one: &Register, other: &Register) -> Vec<String> {
    let mut keys = Vec::new();
    let (mut ones, mut others) = (one.iter(), other.iter());
    let (mut left, mut right) = (ones.next(), others.next());
    loop {
        while left.is_some() && left == right {
            left = ones.next();
            right = others.next();
        }
        let Some((smallest, _)) = left.into_iter().chain(right).min() else { return keys };
        keys.push(smallest.clone());
        if left.is_some_and(|(key, _)| key == smallest) {
            left = ones.next();
        }
        if right.is_some_and(|(key, _)| key == smallest) {
            right = others.next();
        }
    }
}
