//! The replicated state machine: a small key-value store with client sessions (thesis §6.3).

use std::cmp::Ordering;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::entry::{ClientSession, Command, Entry, fit, is_short};
use crate::collections::SortedMap;
use crate::node::Answer;
use crate::numbers::Index;

/// Maximum number of keys in the store.
pub const KEYS_MAX: usize = 64;
/// The same after [`Command::Extend`].
pub const EXTENDED_KEYS_MAX: usize = 2_000;
/// Maximum size of all keys and values after [`Command::Extend`].
pub const BYTES_MAX: usize = 1_200_000;
/// Maximum number of parts in a snapshot of the store.
pub const PARTS_MAX: usize = EXTENDED_KEYS_MAX + CLIENTS_MAX + 1;
/// Maximum number of client sessions. Sessions never expire, because a retry of an expired session's last command would
/// be applied twice.
pub const CLIENTS_MAX: usize = 64;

/// The result of applying a command.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Outcome {
    /// The key was set or deleted.
    Holds {
        /// The key of the command.
        key: Arc<str>,
        /// The key's new value, or [`Answer::EMPTY`].
        value: Arc<str>,
    },
    /// The store is full.
    Full,
    /// The value is not a number, or the sum overflows.
    NoNumber {
        /// The key that was to be increased.
        key: Arc<str>,
    },
    /// The store is unchanged: the command was for the cluster, or a compare-and-set found another value.
    Nothing,
    /// The client has already sent later commands, and the result of this one is no longer cached.
    Overtaken,
    /// The client is not known, and this is not its first command (thesis §6.3).
    NoSession,
    /// The limit on client sessions has been reached.
    Crowded,
    /// The client has used this serial number for another command.
    Reused,
}

/// A client's session: the serial number and cached result of its last command.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Client {
    serial: u64,
    outcome: Outcome,
}

/// The key-value state machine, as of its last applied index.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Store {
    applied_index: Index,
    pairs: SortedMap<Arc<str>, Arc<str>>,
    clients: SortedMap<Arc<str>, Client>,
    #[serde(default)]
    extension: Option<Extension>,
}

/// What a store tracks after [`Command::Extend`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Extension {
    /// The size of all keys and values.
    bytes: usize,
    /// The digest of each client's last command.
    digests: SortedMap<Arc<str>, u64>,
}

/// The unit in which a store is transferred in a snapshot.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Part {
    /// A key and its value.
    Pair(Arc<str>, Arc<str>),
    /// A client's name and session.
    Client(Arc<str>, Client),
    /// The store is extended, and has these digests of its clients' last commands.
    Extension(Vec<(Arc<str>, u64)>),
}

impl Part {
    /// Whether all strings in the part are within the length limit.
    pub fn is_sound(&self) -> bool {
        match self {
            Part::Pair(key, value) => fit(key, value),
            Part::Extension(digests) => digests.len() <= CLIENTS_MAX && digests.iter().all(|(name, _)| is_short(name)),
            Part::Client(name, client) => {
                is_short(name)
                    && match &client.outcome {
                        Outcome::Holds { key, value } => fit(key, value),
                        Outcome::NoNumber { key } => fit(key, ""),
                        Outcome::Full
                        | Outcome::Nothing
                        | Outcome::Overtaken
                        | Outcome::NoSession
                        | Outcome::Crowded
                        | Outcome::Reused => true,
                    }
            }
        }
    }
}

impl Store {
    /// The last index that was applied.
    pub fn applied_index(&self) -> Index {
        self.applied_index
    }

    /// All keys with their values.
    pub fn pairs(&self) -> impl Iterator<Item = (&Arc<str>, &Arc<str>)> {
        self.pairs.iter()
    }

    /// The number of keys.
    pub fn key_count(&self) -> usize {
        self.pairs.len()
    }

    /// Whether it has applied [`Command::Extend`].
    pub fn is_extended(&self) -> bool {
        self.extension.is_some()
    }

    /// The value of a key.
    pub fn value(&self, key: &str) -> Option<&Arc<str>> {
        self.pairs.get(key)
    }

    /// The clients that have a session, each with the serial number of its last command.
    pub fn clients(&self) -> impl Iterator<Item = (&Arc<str>, u64)> {
        self.clients.iter().map(|(name, client)| (name, client.serial))
    }

    /// Applies the next entry and returns its result.
    pub fn apply(&mut self, entry: &Entry) -> Outcome {
        self.advance(entry, true).unwrap_or(Outcome::Nothing)
    }

    /// Applies the next entry without building a result, when no client is waiting for it.
    pub fn apply_without_result(&mut self, entry: &Entry) {
        self.advance(entry, false);
    }

    fn advance(&mut self, entry: &Entry, wants_result: bool) -> Option<Outcome> {
        self.applied_index += 1;
        match &entry.session {
            Some(session) => Some(self.apply_once(session, entry)),
            None => self.execute(entry, wants_result),
        }
    }

    /// Applies a command with a session, or returns the cached result if it is a retry.
    fn apply_once(&mut self, session: &ClientSession, entry: &Entry) -> Outcome {
        let client = self.clients.get(&*session.client);
        match client.map(|client| (client.serial.cmp(&session.serial), client)) {
            Some((Ordering::Equal, client)) => {
                let digest = self.extension.as_ref().and_then(|it| it.digests.get(&*session.client));
                let is_retry = digest.is_none_or(|digest| *digest == entry.digest());
                return if is_retry { client.outcome.clone() } else { Outcome::Reused };
            }
            Some((Ordering::Greater, _)) => return Outcome::Overtaken,
            Some((Ordering::Less, _)) => {}
            None if self.clients.len() >= CLIENTS_MAX => return Outcome::Crowded,
            None if !session.may_begin() => return Outcome::NoSession,
            None => {}
        }
        let outcome = self.execute(entry, true).unwrap_or(Outcome::Nothing);
        let client = Client { serial: session.serial, outcome: outcome.clone() };
        self.clients.insert(Arc::clone(&session.client), client);
        if let Some(extension) = &mut self.extension {
            extension.digests.insert(Arc::clone(&session.client), entry.digest());
        }
        outcome
    }

    /// The number of items that [`parts`](Self::parts) yields.
    pub fn parts_count(&self) -> usize {
        usize::from(self.is_extended()) + self.pairs.len() + self.clients.len()
    }

    /// Splits the store into parts; the inverse of [`from_parts`](Self::from_parts).
    pub fn parts(&self) -> impl Iterator<Item = Part> {
        let pairs = self.pairs.iter().map(|(key, value)| Part::Pair(Arc::clone(key), Arc::clone(value)));
        let clients = self.clients.iter().map(|(name, client)| Part::Client(Arc::clone(name), client.clone()));
        let digests = |it: &Extension| it.digests.iter().map(|(name, digest)| (Arc::clone(name), *digest)).collect();
        self.extension.iter().map(digests).map(Part::Extension).chain(pairs).chain(clients)
    }

    /// Rebuilds a store from its parts. Keys and clients beyond the limits are dropped.
    pub fn from_parts(applied_index: Index, parts: &[Part]) -> Self {
        let mut store = Self { applied_index, ..Self::default() };
        for part in parts {
            match part {
                Part::Extension(digests) => store.extend().digests = digests.iter().cloned().collect(),
                Part::Pair(key, value) => _ = store.set(key, value, false),
                Part::Client(name, client) if store.clients.len() < CLIENTS_MAX => {
                    store.clients.insert(Arc::clone(name), client.clone());
                }
                Part::Client(..) => {}
            }
        }
        store
    }

    fn extend(&mut self) -> &mut Extension {
        let bytes = || self.pairs.iter().map(|(key, value)| key.len() + value.len()).sum();
        self.extension.get_or_insert_with(|| Extension { bytes: bytes(), ..Extension::default() })
    }

    fn execute(&mut self, entry: &Entry, wants_result: bool) -> Option<Outcome> {
        let result = |outcome| wants_result.then_some(outcome);
        match &entry.command {
            Command::Noop | Command::Change(_) => result(Outcome::Nothing),
            Command::Extend => {
                self.extend();
                result(Outcome::Nothing)
            }
            Command::Delete { key } => {
                if let (Some(value), Some(extension)) = (self.pairs.remove(key), &mut self.extension) {
                    extension.bytes = extension.bytes.saturating_sub(key.len() + value.len());
                }
                result(Outcome::Holds { key: Arc::clone(key), value: Answer::EMPTY.into() })
            }
            Command::CompareAndSet { key, expected, value } => {
                let held = self.value(key).map_or(Answer::EMPTY, |held| held);
                if held == &**expected { self.set(key, value, wants_result) } else { result(Outcome::Nothing) }
            }
            Command::Write { key: Some(key), value } => self.set(key, value, wants_result),
            Command::Write { key: None, value } => self.set(&Arc::from(Command::PLAIN_KEY), value, wants_result),
            Command::Increase { key, by } => {
                let number = self.pairs.get(key).map_or(Some(0_u64), |value| value.parse().ok());
                match number.and_then(|number| number.checked_add((*by).into())) {
                    Some(sum) => self.set(key, &Arc::from(sum.to_string()), wants_result),
                    None => result(Outcome::NoNumber { key: Arc::clone(key) }),
                }
            }
        }
    }

    fn set(&mut self, key: &Arc<str>, value: &Arc<str>, wants_result: bool) -> Option<Outcome> {
        let has_room = self.pairs.len() < if self.is_extended() { EXTENDED_KEYS_MAX } else { KEYS_MAX };
        let held = self.pairs.get_mut(key);
        if held.is_none() && !has_room {
            return wants_result.then_some(Outcome::Full);
        }
        if let Some(extension) = &mut self.extension {
            let freed = held.as_ref().map_or(0, |held| key.len() + held.len());
            let bytes = extension.bytes.saturating_sub(freed).saturating_add(key.len() + value.len());
            if bytes > BYTES_MAX {
                return wants_result.then_some(Outcome::Full);
            }
            extension.bytes = bytes;
        }
        match held {
            Some(held) => *held = Arc::clone(value),
            None => _ = self.pairs.insert(Arc::clone(key), Arc::clone(value)),
        }
        wants_result.then(|| Outcome::Holds { key: Arc::clone(key), value: Arc::clone(value) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::entry::ClientSession;

    fn entry(command: Command, serial: Option<u64>) -> Entry {
        let session = serial.map(|serial| ClientSession { client: "alice".into(), serial });
        Entry::new(1, command, session)
    }

    fn increase(serial: Option<u64>) -> Entry {
        entry(Command::Increase { key: "x".into(), by: 2 }, serial)
    }

    /// The first command of another client.
    fn of_another(number: usize) -> Entry {
        let session = ClientSession { client: format!("client{number}").as_str().into(), serial: 1 };
        Entry::new(1, Command::write(None, "1"), Some(session))
    }

    #[test]
    fn a_retried_command_is_applied_once_and_answered_twice() {
        let mut store = Store::default();
        let first = store.apply(&increase(Some(1)));
        assert_eq!(store.apply(&increase(Some(1))), first);
        assert_eq!(store.value("x").map(|value| &**value), Some("2"));
        store.apply(&increase(Some(2)));
        assert_eq!(store.apply(&increase(Some(1))), Outcome::Overtaken);
        assert_eq!(store.value("x").map(|value| &**value), Some("4"));
        assert_eq!(store.applied_index(), 4);
    }

    #[test]
    fn sessions_are_not_evicted_at_the_client_limit() {
        let mut store = Store::default();
        assert_eq!(store.apply(&increase(Some(2))), Outcome::NoSession, "a session starts at serial 1");
        let first = store.apply(&increase(Some(1)));
        (1..CLIENTS_MAX).for_each(|number| assert_ne!(store.apply(&of_another(number)), Outcome::Crowded));
        assert_eq!(store.apply(&of_another(CLIENTS_MAX)), Outcome::Crowded);
        assert_eq!(store.apply(&increase(Some(1))), first, "the retry gets the cached result");
        assert_eq!(store.value("x").map(|value| &**value), Some("2"));
        assert_eq!(store.clients().count(), CLIENTS_MAX);
        let parts: Vec<Part> = store.parts().collect();
        assert_eq!(Store::from_parts(store.applied_index(), &parts), store, "a full store can be sent");
    }

    #[test]
    fn a_store_round_trips_through_parts() {
        let mut store = Store::default();
        store.apply(&increase(Some(1)));
        store.apply(&entry(Command::write(None, "1"), None));
        let parts: Vec<Part> = store.parts().collect();
        assert_eq!(parts.len(), store.parts_count());
        assert_eq!(Store::from_parts(store.applied_index(), &parts), store);
    }

    #[test]
    fn a_failed_command_reports_why_and_changes_nothing() {
        let mut store = Store::default();
        store.apply(&entry(Command::write(Some("x"), "red"), None));
        assert_eq!(store.apply(&increase(None)), Outcome::NoNumber { key: "x".into() });
        for key in 0..=KEYS_MAX {
            store.apply(&entry(Command::write(Some(&format!("k{key}")), "1"), None));
        }
        assert_eq!(store.pairs().count(), KEYS_MAX);
        assert_eq!(store.apply(&entry(Command::write(Some("new"), "1"), None)), Outcome::Full);
    }

    #[test]
    fn an_extended_store_has_larger_limits_and_frees_what_is_deleted() {
        let mut store = Store::default();
        let mut apply = |command| store.apply(&entry(command, None));
        let write = |key: usize, bytes| Command::write(Some(&format!("{key:04}")), &"x".repeat(bytes));
        apply(write(0, 596));
        apply(Command::Extend);
        (1..EXTENDED_KEYS_MAX).for_each(|key| assert_ne!(apply(write(key, 596)), Outcome::Full));
        assert_eq!([apply(write(0, 597)), apply(write(EXTENDED_KEYS_MAX, 0))], [Outcome::Full, Outcome::Full]);
        apply(Command::Delete { key: "0001".into() });
        assert_ne!(apply(write(EXTENDED_KEYS_MAX, 596)), Outcome::Full);
        assert_eq!(Store::from_parts(store.applied_index(), &Vec::from_iter(store.parts())), store);
    }

    #[test]
    fn an_extended_store_refuses_another_command_with_a_used_serial_number() {
        let mut store = Store::default();
        store.apply(&entry(Command::Extend, None));
        let first = store.apply(&increase(Some(1)));
        let mut store = Store::from_parts(store.applied_index(), &Vec::from_iter(store.parts()));
        assert_eq!(store.apply(&entry(Command::Increase { key: "x".into(), by: 3 }, Some(1))), Outcome::Reused);
        assert_eq!(store.apply(&increase(Some(1))), first);
    }

    #[test]
    fn from_parts_enforces_the_limits() {
        let pair = |number| Part::Pair(format!("k{number:03}").into(), "1".into());
        let client = Client { serial: 1, outcome: Outcome::Nothing };
        let known = |number| Part::Client(format!("c{number:03}").into(), client.clone());
        let parts: Vec<Part> = (0..=KEYS_MAX).map(pair).chain((0..=CLIENTS_MAX).map(known)).collect();
        let store = Store::from_parts(9, &parts);
        assert_eq!((store.pairs().count(), store.clients().count()), (KEYS_MAX, CLIENTS_MAX));
    }

    #[test]
    fn a_part_with_an_overlong_string_is_invalid() {
        let (short, long): (Arc<str>, Arc<str>) = ("x".into(), "x".repeat(32_001).into());
        let client = |name: &Arc<str>, outcome| Part::Client(Arc::clone(name), Client { serial: 1, outcome });
        let holds = |key: &Arc<str>, value: &Arc<str>| {
            let (key, value) = (Arc::clone(key), Arc::clone(value));
            Outcome::Holds { key, value }
        };
        assert!(client(&short, holds(&short, &short)).is_sound());
        for part in [
            client(&long, holds(&short, &short)),
            client(&short, holds(&long, &short)),
            client(&short, holds(&short, &long)),
            client(&short, Outcome::NoNumber { key: Arc::clone(&long) }),
            Part::Pair(Arc::clone(&long), Arc::clone(&short)),
            Part::Pair(Arc::clone(&short), Arc::clone(&long)),
        ] {
            assert!(!part.is_sound(), "{part:?}");
        }
    }
}
