//! What a copy of the register knows of past changes, and how two copies merge.
//!
//! Each value has the id of the change that set it, and each copy has a version vector of the changes that it includes.
//! A copy that includes a change but lacks its value has overwritten or deleted it, so deletions need no tombstones. This
//! is the idea of Bieniusa et al., "An optimized conflict-free replicated set" (2012).

use std::cmp::Reverse;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::{SortedMap, SortedSet, sort_by_key};
use crate::message::Register;
use crate::node::fingerprint_of;
use crate::users::held::Held;

/// How many of the latest writers a copy remembers, besides those that still have a value in it. A copy that has been
/// away for longer can bring back the values of the forgotten ones.
pub const WRITERS_MAX: usize = 4_096;

/// One node between a start and a stop, as `NAME.NUMBER`.
pub type Writer = String;

/// The id of a change. A writer numbers its changes from 1, and they are applied in that order.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ChangeId {
    pub writer: Writer,
    pub serial: u64,
}

/// A set or, without a value, a deletion.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Change {
    pub id: ChangeId,
    /// The id of the value that the writer had for the key; the default if it had none.
    pub replaces: ChangeId,
    /// How often the writer has turned to another host.
    pub round: u64,
    pub key: String,
    pub value: Option<String>,
}

/// The version of a value.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Version {
    pub id: ChangeId,
    /// Higher than that of the values that it has replaced. It decides conflicts.
    pub number: u64,
    /// The round in which the change was applied.
    pub round: u64,
}

/// A writer's latest change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Latest {
    pub serial: u64,
    /// Its Lamport time, by which the oldest writers are forgotten.
    pub time: u64,
    pub round: u64,
}

/// The versions of a copy's values, and the changes that it includes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct History {
    pub versions: SortedMap<String, Version>,
    pub writers: SortedMap<Writer, Latest>,
    /// The highest version number of any deleted value.
    pub deleted_number: u64,
    /// The highest time of any writer.
    pub time: u64,
    /// The size of all keys and values.
    pub bytes: usize,
}

/// A value with its version.
type Entry<'a> = (&'a String, &'a Version);

impl Held {
    /// A copy of these entries, each of which has a version in `history`. Computes all that is cached.
    pub(crate) fn from_parts(entries: Register, mut history: History) -> Self {
        forget_old_writers(&mut history);
        let mut digest = history.deleted_number;
        history.bytes = 0;
        for ((key, value), version) in entries.iter().zip(history.versions.values()) {
            digest ^= fingerprint_of(&(key, value, version));
            history.bytes += key.len() + value.len();
        }
        history.time = 0;
        for (writer, latest) in &history.writers {
            digest ^= fingerprint_of(&(writer, latest));
            history.time = history.time.max(latest.time);
        }
        Self { entries: Arc::new(entries), digest, history: Arc::new(history) }
    }

    /// Gives versions to values that were set without the rule. Equal entries get equal ones on all nodes.
    pub(crate) fn from_unversioned(entries: &Register) -> Self {
        let mut history = History::default();
        for (key, value) in entries {
            let writer = format!(".{:x}", fingerprint_of(&(key, value)));
            history.writers.insert(writer.clone(), Latest { serial: 1, time: 0, round: 0 });
            history.versions.insert(key.clone(), Version { id: ChangeId { writer, serial: 1 }, number: 1, round: 0 });
        }
        Self::from_parts(entries.clone(), history)
    }

    pub(crate) fn has_versions(&self) -> bool {
        !self.history.writers.is_empty()
    }

    /// The serial of a writer's latest change in this copy, or 0.
    pub(crate) fn serial_of(&self, writer: &str) -> u64 {
        self.history.writers.get(writer).map_or(0, |latest| latest.serial)
    }

    pub(crate) fn includes(&self, id: &ChangeId) -> bool {
        id.serial <= self.serial_of(&id.writer)
    }

    /// Whether a change is new, and this copy has all that must precede it.
    pub(crate) fn is_ready_for(&self, change: &Change) -> bool {
        self.serial_of(&change.id.writer) + 1 == change.id.serial && self.includes(&change.replaces)
    }

    /// Applies a change for which this copy is ready, without visiting the other keys.
    pub(crate) fn apply(&mut self, Change { id, key, value, round, .. }: &Change) {
        let entries = Arc::make_mut(&mut self.entries);
        let history = Arc::make_mut(&mut self.history);
        let mut number = history.deleted_number;
        if let Some((old, version)) = entries.remove(key).zip(history.versions.remove(key)) {
            self.digest ^= fingerprint_of(&(key, &old, &version));
            history.bytes -= key.len() + old.len();
            number = number.max(version.number);
        }
        if let Some(value) = value {
            let version = Version { id: id.clone(), number: number + 1, round: *round };
            self.digest ^= fingerprint_of(&(key, value, &version));
            history.bytes += key.len() + value.len();
            entries.insert(key.clone(), value.clone());
            history.versions.insert(key.clone(), version);
        } else {
            self.digest ^= history.deleted_number ^ number;
            history.deleted_number = number;
        }
        history.time += 1;
        let latest = Latest { serial: id.serial, time: history.time, round: *round };
        self.digest ^= fingerprint_of(&(&id.writer, latest));
        if let Some(before) = history.writers.insert(id.writer.clone(), latest) {
            self.digest ^= fingerprint_of(&(&id.writer, before));
        } else if history.writers.len() > WRITERS_MAX {
            *self = Self::from_parts(std::mem::take(entries), std::mem::take(history));
        }
    }

    /// The copy that includes the changes of both. Their order does not matter.
    pub(crate) fn merged(&self, other: &Self) -> Self {
        if self.digest == other.digest || !other.has_versions() {
            return self.clone();
        }
        let mut entries = Register::new();
        let mut history = History {
            writers: self.history.writers.clone(),
            deleted_number: self.history.deleted_number.max(other.history.deleted_number),
            ..History::default()
        };
        for (writer, theirs) in &other.history.writers {
            let latest = history.writers.get_or_insert_with(writer.clone(), Latest::default);
            *latest = Latest { round: latest.round.max(theirs.round), ..(*latest).max(*theirs) };
        }
        for key in self.keys_with(other) {
            let kept = match (self.entry(key), other.entry(key)) {
                (Some(mine), Some(theirs)) => Some(self.choose(mine, other, theirs)),
                (Some(mine), None) => other.unless_deleted(mine),
                (None, theirs) => theirs.and_then(|theirs| self.unless_deleted(theirs)),
            };
            if let Some(((value, version), number_min)) = kept {
                let number = version.number.max(number_min);
                entries.insert(key.clone(), value.clone());
                history.versions.insert(key.clone(), Version { number, ..version.clone() });
            }
        }
        Self::from_parts(entries, history)
    }

    /// The keys of either copy, each once.
    pub(crate) fn keys_with<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = &'a String> {
        self.entries.keys().chain(other.entries.keys().filter(|key| self.get(key).is_none()))
    }

    fn entry(&self, key: &str) -> Option<Entry<'_>> {
        self.get(key).zip(self.history.versions.get(key))
    }

    /// An entry that this copy lacks, with the version number that it needs to outrank whatever was deleted here.
    fn unless_deleted<'a>(&self, entry @ (_, version): Entry<'a>) -> Option<(Entry<'a>, u64)> {
        (!self.includes(&version.id)).then_some((entry, self.history.deleted_number + 1))
    }

    fn knows_round(&self, version: &Version) -> bool {
        self.history.writers.get(&version.id.writer).is_some_and(|latest| latest.round >= version.round)
    }

    /// The entry that stays, with the version number that it needs to outrank the other.
    fn choose<'a>(&self, mine: Entry<'a>, other: &Self, theirs: Entry<'a>) -> (Entry<'a>, u64) {
        let mut has_replaced = (self.includes(&theirs.1.id), other.includes(&mine.1.id));
        if has_replaced == (true, true) && mine.1.id != theirs.1.id {
            // Two hosts may have applied both changes, in different orders. The one that the writers asked last counts.
            has_replaced = (self.knows_round(theirs.1), other.knows_round(mine.1));
        }
        match has_replaced {
            (true, false) if precedence(mine) < precedence(theirs) => (mine, theirs.1.number + 1),
            (false, true) if precedence(theirs) < precedence(mine) => (theirs, mine.1.number + 1),
            _ if precedence(mine) < precedence(theirs) => (theirs, 0),
            _ => (mine, 0),
        }
    }
}

/// In a conflict, the higher version number wins, then the writer with the smaller name, then the greater value.
fn precedence((value, version): Entry<'_>) -> (u64, Reverse<Option<&str>>, &String, &ChangeId, u64) {
    (version.number, Reverse(version.id.writer.split('.').next()), value, &version.id, version.round)
}

fn forget_old_writers(history: &mut History) {
    let excess = history.writers.len().saturating_sub(WRITERS_MAX);
    if excess == 0 {
        return;
    }
    let mut times: Vec<u64> = history.writers.values().map(|latest| latest.time).collect();
    sort_by_key(&mut times, |time| *time);
    let in_use: SortedSet<&Writer> = history.versions.values().map(|version| &version.id.writer).collect();
    history.writers.retain(|writer, latest| latest.time >= times[excess] || in_use.contains(&writer));
}
