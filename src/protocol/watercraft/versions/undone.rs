//! The observer of `no_undone_change`. It reads requests, answers and values but no versions, so it judges a run
//! without them in the same way.

use serde::{Deserialize, Serialize};

use crate::collections::SortedMap;
use crate::message::Request;
use crate::node::{Answer, AnswerKind, NodeId, fingerprint_of};
use crate::users::held::Held;

/// The number of different values, and of deleted keys, that are remembered.
const REQUESTS_MAX: usize = 1_024;
/// The number of latest changes that are watched.
const WATCHED_MAX: usize = 64;

/// A request to replace a value that its node had.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Replacement {
    /// `None` once that node has stopped.
    node: Option<NodeId>,
    key: String,
    old: String,
    new: Option<String>,
    is_confirmed: bool,
}

/// The changes that clients have requested.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Changes {
    /// By the fingerprint of a key and a value, whether it was requested only once. Otherwise it may rightly return.
    is_unique: SortedMap<u64, bool>,
    /// By the fingerprint of a key, the number of its deletions that were not refused.
    deleted: SortedMap<u64, u32>,
    /// The requests without an answer, by node and fingerprint.
    open: Vec<(NodeId, u64)>,
    watched: Vec<Replacement>,
    /// The first node and key that went back to a replaced value.
    pub undone: Option<(NodeId, String)>,
}

impl Changes {
    pub fn ask(&mut self, node: NodeId, request: &Request, register: Option<&Held>) {
        let Some((key, new)) = request.change() else { return };
        let id = fingerprint_of(&(key, new));
        if let Some(is_unique) = self.is_unique.get_mut(&id) {
            *is_unique = false;
        } else if self.is_unique.len() < REQUESTS_MAX {
            self.is_unique.insert(id, true);
        }
        if new.is_none() && self.deleted.len() < REQUESTS_MAX {
            *self.deleted.get_or_insert_with(fingerprint_of(key), || 0) += 1;
        }
        // The answers to equal requests cannot be told apart, so only the first is watched.
        let is_first = !self.open.contains(&(node, id));
        self.open.push((node, id));
        if let Some(old) = register.and_then(|register| register.get(key)).filter(|_| is_first) {
            if self.watched.len() == WATCHED_MAX {
                self.watched.remove(0);
            }
            let new = new.map(str::to_owned);
            self.watched.push(Replacement {
                node: Some(node),
                key: key.into(),
                old: old.clone(),
                new,
                is_confirmed: false,
            });
        }
    }

    pub fn answer(&mut self, node: NodeId, request: &Request, answer: &Answer) {
        let Some((key, new)) = request.change() else { return };
        let id = fingerprint_of(&(key, new));
        if let Some(index) = self.open.iter().position(|open| *open == (node, id)) {
            self.open.remove(index);
        }
        if new.is_none()
            && answer.kind() == AnswerKind::Failed
            && let Some(count) = self.deleted.get_mut(&fingerprint_of(key))
        {
            *count = count.saturating_sub(1);
        }
        self.watched.retain_mut(|one| {
            if one.is_confirmed || one.node != Some(node) || one.key != key || one.new.as_deref() != new {
                return true;
            }
            one.is_confirmed = answer.kind() == AnswerKind::Done;
            one.is_confirmed
        });
    }

    pub fn end(&mut self, node: NodeId) {
        self.open.retain(|(asked, _)| *asked != node);
        self.watched.iter_mut().filter(|one| one.node == Some(node)).for_each(|one| one.node = None);
    }

    /// Checks a change of a running node's register.
    pub fn compare(&mut self, node: NodeId, before: &Held, after: &Held) {
        let is_unique =
            |key: &str, value: &str| self.is_unique.get(&fingerprint_of(&(key, Some(value)))) == Some(&true);
        let is_undone = |one: &&Replacement| {
            let had = |new: &String| before.get(&one.key) == Some(new) && is_unique(&one.key, new);
            one.is_confirmed
                && after.get(&one.key) == Some(&one.old)
                && is_unique(&one.key, &one.old)
                && (one.node == Some(node) || one.new.as_ref().is_some_and(had))
        };
        if self.undone.is_none() {
            self.undone = self.watched.iter().find(is_undone).map(|one| (node, one.key.clone()));
        }
    }

    pub fn may_be_deleted(&self, key: &str) -> bool {
        self.deleted.len() == REQUESTS_MAX || self.deleted.get(&fingerprint_of(key)).is_some_and(|count| *count > 0)
    }
}
