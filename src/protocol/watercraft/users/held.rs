//! A node's local copy of the shared register.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::node::fingerprint_of;

use crate::message::Register;
use crate::versions::history::History;

/// A copy of the register with a cached digest.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Held {
    pub(crate) entries: Arc<Register>,
    /// 0 if the register is empty and has no history.
    pub(crate) digest: u64,
    /// Empty without the rule `version_values`.
    pub(crate) history: Arc<History>,
}

// Equal registers have equal digests.
impl Hash for Held {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u64(self.digest);
    }
}

impl Held {
    /// A shared handle to the entries, for sending in a message.
    pub fn entries(&self) -> Arc<Register> {
        Arc::clone(&self.entries)
    }

    /// A fingerprint of all entries and their history; 0 if there is none.
    pub fn digest(&self) -> u64 {
        self.digest
    }

    /// The number of keys.
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Whether the register has no keys.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// The value of a key.
    pub fn get(&self, key: &str) -> Option<&String> {
        self.entries.get(key)
    }

    /// Iterates over the entries in key order.
    pub fn iter(&self) -> impl Iterator<Item = (&String, &String)> {
        self.entries.iter()
    }

    /// Sets a key, and drops all versions.
    pub fn set(&mut self, key: String, value: String) {
        Arc::make_mut(&mut self.entries).insert(key, value);
        self.replace(self.entries());
    }

    /// Replaces all entries, and drops their versions.
    pub fn replace(&mut self, entries: Arc<Register>) {
        self.digest = digest(&entries);
        self.entries = entries;
        if self.has_versions() {
            self.history = Arc::default();
        }
    }
}

fn digest(entries: &Register) -> u64 {
    if entries.is_empty() { 0 } else { fingerprint_of(entries) }
}
