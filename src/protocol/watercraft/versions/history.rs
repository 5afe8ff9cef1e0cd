//! What a copy of the register knows of past changes, and how two copies merge.
//!
//! Each value has the id of the change that set it, and each copy has a version vector of the changes that it includes.
//! A copy that includes a change but lacks its value has removed it for good, so deletions need no tombstones. This is
//! the idea of Bieniusa et al., "An optimized conflict-free replicated set" (2012).
//!
//! A host cannot simply overwrite a key. A change may be repeated to a second host, and the first may apply it much
//! later, on top of newer ones. So a change removes only the values that its writer names, which are older than it
//! wherever it is applied. The host only ranks the values that remain, and the highest hides the others.

use std::cmp::{Reverse, max_by_key, min_by_key};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::counted;
use crate::collections::{SortedMap, sort_by_key};
use crate::message::Register;
use crate::node::fingerprint_of;
use crate::users::held::Held;

/// How many of the latest writers a copy remembers, besides those that still have a value in it. A copy that has been
/// away for longer can bring back the values of the forgotten ones.
pub const WRITERS_MAX: usize = 4_096;
/// No run counts this far, and counting on from it cannot overflow.
pub const COUNT_MAX: u64 = 1 << 53;
/// A value that begins with this is a word which a real-time node has appended. It removes nothing, and is shown after
/// the values of lower rank. No request can set such a value.
pub const APPENDED: char = ' ';

/// One node between a start and a stop, as `NAME.NUMBER`, or after a restart as `NAME.NUMBER.START`.
pub type Writer = Arc<str>;

/// The id of a change. A writer numbers its changes from 1, and they are applied in that order.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ChangeId {
    pub writer: Writer,
    pub serial: u64,
}

/// A set or, without a value, a deletion.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Change {
    pub id: ChangeId,
    /// The values of the key that it removes, or that an [appended](APPENDED) word follows.
    pub replaces: Vec<ChangeId>,
    /// How often it has been given to a host.
    pub attempt: u64,
    pub key: String,
    pub value: Option<Arc<str>>,
}

/// A value that no change has removed.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Value {
    pub id: ChangeId,
    /// One more than the highest that its host had for the key.
    pub version: u64,
    /// The attempt of its change that the host applied.
    pub attempt: u64,
    pub text: Arc<str>,
}

/// Which version of a value a merge keeps if two hosts have applied its change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Repeated {
    LaterAttempt,
    /// No value then overtakes a word that was [appended](APPENDED) to it.
    LowerVersion,
}

impl Repeated {
    fn choose<'a>(self, one: &'a Value, other: &'a Value) -> &'a Value {
        match self {
            Self::LaterAttempt => max_by_key(one, other, |value| (value.attempt, value.version, value.text.clone())),
            Self::LowerVersion => min_by_key(one, other, |value| (value.version, value.attempt, value.text.clone())),
        }
    }
}

impl ChangeId {
    /// Whether a node can have made it.
    pub(crate) fn is_valid(&self) -> bool {
        (1..=COUNT_MAX).contains(&self.serial) && !self.writer.contains(' ')
    }
}

impl Change {
    /// Whether a node can have made its ids and counts.
    pub(crate) fn is_valid(&self) -> bool {
        let has_valid_ids = self.id.is_valid() && self.replaces.iter().all(ChangeId::is_valid);
        has_valid_ids && self.id.writer.contains('.') && self.attempt <= COUNT_MAX
    }
}

impl Value {
    /// The higher version ranks higher, and then the writer with the smaller name.
    fn rank(&self) -> (u64, Reverse<Option<&str>>, &ChangeId) {
        (self.version, Reverse(self.id.writer.split('.').next()), &self.id)
    }
}

/// A writer's entry in the version vector.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Latest {
    pub serial: u64,
    /// The Lamport time at which it last made a change or lost a value. The oldest writers are forgotten.
    pub time: u64,
}

/// A copy's values with their versions, and the changes that it includes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct History {
    /// One or more for each key, in ascending rank.
    pub values: SortedMap<String, Vec<Value>>,
    pub writers: SortedMap<Writer, Latest>,
    /// The highest time of any writer.
    pub time: u64,
    /// The size of all keys and of the values that are not hidden.
    pub bytes: usize,
}

impl Held {
    /// Gives versions to values that were set without the rule. Equal entries get equal ones on all nodes.
    pub(crate) fn from_unversioned(entries: &Register) -> Self {
        let mut held = Self::default();
        for (key, text) in entries {
            let id = ChangeId { writer: format!(".{:x}", fingerprint_of(&(key, text))).into(), serial: 1 };
            held.include(&id.writer, Latest { serial: 1, time: 0 });
            held.put(key, vec![Value { id, version: 1, attempt: 1, text: text.as_str().into() }]);
        }
        held
    }

    pub(crate) fn has_versions(&self) -> bool {
        !self.history.writers.is_empty()
    }

    /// The values of a key, in ascending rank.
    pub(crate) fn values_of(&self, key: &str) -> &[Value] {
        self.history.values.get(key).map_or(&[], Vec::as_slice)
    }

    /// The serial of a writer's latest change in this copy, or 0.
    pub(crate) fn serial_of(&self, writer: &Writer) -> u64 {
        self.history.writers.get(writer).map_or(0, |latest| latest.serial)
    }

    pub(crate) fn includes(&self, id: &ChangeId) -> bool {
        id.serial <= self.serial_of(&id.writer)
    }

    /// Whether a change is new, and this copy has all that must precede it.
    pub(crate) fn is_ready_for(&self, change: &Change) -> bool {
        self.serial_of(&change.id.writer) + 1 == change.id.serial && change.replaces.iter().all(|id| self.includes(id))
    }

    /// Applies a change for which this copy is ready, without visiting the other keys. Returns the earlier values of its
    /// key that it has missed.
    pub(crate) fn apply(&mut self, Change { id, replaces, attempt, key, value }: &Change) -> Vec<ChangeId> {
        let before = self.values_of(key);
        let is_append = value.as_ref().is_some_and(|text| text.starts_with(APPENDED));
        let mut values = Vec::with_capacity(1);
        for old in before {
            // A deletion must not uncover a hidden value.
            if is_append || !replaces.contains(&old.id) || (value.is_none() && !values.is_empty()) {
                values.push(old.clone());
            }
        }
        let missed = if is_append { Vec::new() } else { ids_of(&values) };
        if let Some(text) = value {
            let version = before.last().map_or(0, |highest| highest.version) + 1;
            values.push(Value { id: id.clone(), version, attempt: *attempt, text: Arc::clone(text) });
        }
        self.put(key, values);
        let time = self.history.time + 1;
        for ChangeId { writer, serial } in replaces.iter().chain([id]) {
            self.include(writer, Latest { serial: *serial, time });
        }
        if id.serial == 1 {
            self.forget_old_writers();
        }
        missed
    }

    /// The copy that includes the changes of both. The order of merges does not matter.
    pub(crate) fn merged(&self, other: &Self, repeated: Repeated) -> Self {
        let mut merged = self.clone();
        if self.digest == other.digest || !other.has_versions() {
            return merged;
        }
        for key in self.entries.keys().chain(other.entries.keys().filter(|key| self.get(key).is_none())) {
            if self.values_of(key) != other.values_of(key) {
                merged.put(key, self.merged_values(other, key, repeated));
            }
        }
        for (writer, latest) in &other.history.writers {
            merged.include(writer, *latest);
        }
        merged.forget_old_writers();
        merged
    }

    /// The values of a key that neither copy has removed.
    fn merged_values(&self, other: &Self, key: &str, repeated: Repeated) -> Vec<Value> {
        let theirs = other.values_of(key);
        let mut values: Vec<Value> = theirs.iter().filter(|value| !self.includes(&value.id)).cloned().collect();
        for mine in self.values_of(key) {
            let kept = match theirs.iter().find(|value| value.id == mine.id) {
                Some(same) => repeated.choose(mine, same),
                None if other.includes(&mine.id) => continue,
                None => mine,
            };
            values.insert(values.partition_point(|value| value.rank() < kept.rank()), kept.clone());
        }
        values
    }

    /// Replaces the values of a key, and updates all that is cached.
    pub(crate) fn put(&mut self, key: &str, values: Vec<Value>) {
        let entries = Arc::make_mut(&mut self.entries);
        let history = Arc::make_mut(&mut self.history);
        let digest_and_bytes = |values: &[Value]| {
            values.last().map_or((0, 0), |highest| (fingerprint_of(&(key, values)), key.len() + highest.text.len()))
        };
        let (digest, bytes) = digest_and_bytes(&values);
        let before = if let Some(text) = shown_text(&values) {
            entries.insert(key.to_owned(), text);
            history.values.insert(key.to_owned(), values)
        } else {
            entries.remove(key);
            history.values.remove(key)
        };
        let (digest_before, bytes_before) = digest_and_bytes(&before.unwrap_or_default());
        self.digest ^= digest ^ digest_before;
        history.bytes = history.bytes + bytes - bytes_before;
    }

    /// Raises a writer's entry in the version vector.
    pub(crate) fn include(&mut self, writer: &Writer, latest: Latest) {
        let history = Arc::make_mut(&mut self.history);
        let entry = history.writers.get_or_insert_with(Arc::clone(writer), Latest::default);
        if entry.serial > 0 {
            self.digest ^= fingerprint_of(&(writer, *entry));
        }
        *entry = Latest { serial: latest.serial.max(entry.serial), time: latest.time.max(entry.time) };
        self.digest ^= fingerprint_of(&(writer, *entry));
        history.time = history.time.max(latest.time);
    }

    fn forget_old_writers(&mut self) {
        let excess = self.history.writers.len().saturating_sub(WRITERS_MAX);
        if excess == 0 {
            return;
        }
        let History { values, writers, .. } = Arc::make_mut(&mut self.history);
        let mut times: Vec<u64> = writers.values().map(|latest| latest.time).collect();
        sort_by_key(&mut times, |time| *time);
        writers.retain(|writer, latest| {
            let is_kept =
                latest.time >= times[excess] || values.values().flatten().any(|value| value.id.writer == *writer);
            if !is_kept {
                self.digest ^= fingerprint_of(&(writer, *latest));
            }
            is_kept
        });
    }
}

/// The highest value that was set, with the words that were appended to it.
fn shown_text(values: &[Value]) -> Option<String> {
    let mut shown = None;
    for Value { text, .. } in values {
        shown = Some(match text.strip_prefix(APPENDED) {
            Some(word) => counted::appended(shown.as_ref(), word),
            None => String::from(&**text),
        });
    }
    shown
}

pub fn ids_of(values: &[Value]) -> Vec<ChangeId> {
    values.iter().map(|value| value.id.clone()).collect()
}
