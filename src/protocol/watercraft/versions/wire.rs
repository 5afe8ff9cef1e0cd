//! Writes versions into the texts of `WC_SET` and `WC_REGISTER`, because a released enum cannot get another variant or
//! field. A group's store has the same format. Nothing else reads or writes these texts.
//!
//! | what | key | text |
//! |---|---|---|
//! | a change in `WC_SET` | its key | `ID ATTEMPT IDS =VALUE`, with the values that it replaces, and `-` to delete |
//! | an update's proposal in `WC_SET` | its key | `if SERIAL IDS`, which are its conditions, and then the change |
//! | a receipt in `WC_SET` | empty | `has? ID` asks for it, and `has ID` gives it |
//! | an applied change | empty | `change DIGEST IDS`: the copy before it, and the values that it has missed |
//! | | `=KEY` | as in `WC_SET` |
//! | a whole copy | empty | `copy`, then `ID TIME` for each writer |
//! | | `=KEY` | `ID VERSION ATTEMPT BYTES VALUE` for each value, with nothing in between |
//!
//! `ID` is `WRITER SERIAL`, and `IDS` is a count followed by that many. A register without versions never has the empty
//! key.

use std::fmt;
use std::sync::Arc;

use super::history::{Change, ChangeId, Latest, Value};
use super::proposals::Proposal;
use crate::message::Register;
use crate::users::held::Held;
use crate::users::register::is_valid;

/// No run counts this far, and counting on from it cannot overflow.
const COUNT_MAX: u64 = 1 << 53;

/// The content of a `WC_REGISTER`.
#[derive(Debug, PartialEq, Eq)]
pub enum Update {
    /// A change to the copy with the digest `base`, in which it has left the values `missed`.
    Change {
        base: u64,
        change: Change,
        missed: Vec<ChangeId>,
    },
    Whole(Held),
}

/// The content of a `WC_SET` that belongs to an update.
#[derive(Debug, PartialEq, Eq)]
pub enum UpdateMessage {
    Propose(Proposal),
    AskReceipt(ChangeId),
    Receipt(ChangeId),
}

impl fmt::Display for ChangeId {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} {}", self.writer, self.serial)
    }
}

struct Ids<'a>(&'a [ChangeId]);

impl fmt::Display for Ids<'_> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}", self.0.len())?;
        self.0.iter().try_for_each(|id| write!(out, " {id}"))
    }
}

pub fn write_change(Change { id, replaces, attempt, value, .. }: &Change) -> String {
    let (sign, value) = value.as_deref().map_or(('-', ""), |value| ('=', value));
    format!("{id} {attempt} {} {sign}{value}", Ids(replaces))
}

pub fn read_change(key: &str, text: &str) -> Option<Change> {
    let mut reader = Reader { rest: text };
    let id = reader.id().filter(|id| id.writer.contains('.'))?;
    let attempt = reader.count()?;
    let replaces = reader.ids()?;
    let value = match reader.rest {
        "-" => None,
        rest => Some(rest.strip_prefix('=')?.into()),
    };
    Some(Change { id, replaces, attempt, key: key.to_owned(), value })
}

/// The key and the text.
pub fn write_update(message: &UpdateMessage) -> (String, String) {
    match message {
        UpdateMessage::Propose(Proposal { after, seen, change }) => {
            (change.key.clone(), format!("if {after} {} {}", Ids(seen), write_change(change)))
        }
        UpdateMessage::AskReceipt(id) => (String::new(), format!("has? {id}")),
        UpdateMessage::Receipt(id) => (String::new(), format!("has {id}")),
    }
}

pub fn read_update(key: &str, text: &str) -> Option<UpdateMessage> {
    let mut reader = Reader { rest: text };
    match reader.word() {
        "if" => {
            let after = reader.count()?;
            let seen = reader.ids()?;
            let change = read_change(key, reader.rest)?;
            let is_valid = change.id.serial > after && (change.replaces.is_empty() || change.replaces == seen);
            is_valid.then_some(UpdateMessage::Propose(Proposal { after, seen, change }))
        }
        "has?" if key.is_empty() => reader.id().map(UpdateMessage::AskReceipt),
        "has" if key.is_empty() => reader.id().map(UpdateMessage::Receipt),
        _ => None,
    }
}

pub fn write_applied(base: u64, change: &Change, missed: &[ChangeId]) -> Arc<Register> {
    let mut texts = Register::new();
    texts.insert(String::new(), format!("change {base} {}", Ids(missed)));
    texts.insert(format!("={}", change.key), write_change(change));
    Arc::new(texts)
}

/// A whole copy, with its versions if it has any.
pub fn write_whole(held: &Held) -> Arc<Register> {
    if !held.has_versions() {
        return held.entries();
    }
    let mut head = "copy".to_owned();
    for (writer, Latest { serial, time }) in &held.history.writers {
        head += &format!(" {writer} {serial} {time}");
    }
    let mut texts = Register::new();
    texts.insert(String::new(), head);
    let write =
        |Value { id, version, attempt, text }: &Value| format!("{id} {version} {attempt} {} {text}", text.len());
    for (key, values) in &held.history.values {
        texts.insert(format!("={key}"), values.iter().map(write).collect());
    }
    Arc::new(texts)
}

/// `None` if the texts are malformed.
pub fn read(texts: &Register) -> Option<Update> {
    let Some(head) = texts.get("") else {
        return is_valid(texts).then(|| Update::Whole(Held::from_unversioned(texts)));
    };
    let mut head = Reader { rest: head };
    match head.word() {
        "change" => {
            let (key, text) = texts.iter().nth(1)?;
            let change = read_change(key.strip_prefix('=')?, text)?;
            Some(Update::Change { base: head.word().parse().ok()?, change, missed: head.ids()? })
        }
        "copy" => read_whole(head, texts).map(Update::Whole),
        _ => None,
    }
}

fn read_whole(mut head: Reader<'_>, texts: &Register) -> Option<Held> {
    let mut held = Held::default();
    while !head.rest.is_empty() {
        let ChangeId { writer, serial } = head.id()?;
        held.include(&writer, Latest { serial, time: head.count()? });
    }
    for (key, text) in texts.iter().skip(1) {
        let mut reader = Reader { rest: text };
        let mut values = Vec::new();
        while !reader.rest.is_empty() {
            let id = reader.id().filter(|id| held.includes(id))?;
            values.push(Value { id, version: reader.count()?, attempt: reader.count()?, text: reader.text()?.into() });
        }
        held.put(key.strip_prefix('=')?, values);
    }
    Some(held)
}

/// A `WC_SET` for readers.
pub fn describe_set(key: &str, text: &str) -> String {
    match read_update(key, text) {
        Some(UpdateMessage::Propose(proposal)) => describe_change(proposal.change) + " if unchanged",
        Some(UpdateMessage::AskReceipt(_)) => "update received?".to_owned(),
        Some(UpdateMessage::Receipt(_)) => "update received".to_owned(),
        None => read_change(key, text).map_or_else(|| format!("{key}={text}"), describe_change),
    }
}

/// A `WC_REGISTER` for readers.
pub fn describe(texts: &Register) -> String {
    let pairs = |entries: &Register| entries.iter().map(|(key, value)| format!("{key}={value}")).collect::<Vec<_>>();
    match read(texts) {
        Some(Update::Change { change, .. }) => describe_change(change),
        Some(Update::Whole(held)) => pairs(&held.entries).join(" "),
        None => pairs(texts).join(" "),
    }
}

fn describe_change(Change { key, value, .. }: Change) -> String {
    value.map_or_else(|| format!("delete {key}"), |value| format!("{key}={value}"))
}

struct Reader<'a> {
    rest: &'a str,
}

impl<'a> Reader<'a> {
    fn word(&mut self) -> &'a str {
        let end = self.rest.as_bytes().iter().position(|byte| *byte == b' ').unwrap_or(self.rest.len());
        let (word, rest) = self.rest.split_at(end);
        self.rest = rest.get(1..).unwrap_or_default();
        word
    }

    fn count(&mut self) -> Option<u64> {
        self.word().parse().ok().filter(|count| *count <= COUNT_MAX)
    }

    fn id(&mut self) -> Option<ChangeId> {
        let writer = self.word();
        let serial = self.count()?;
        (serial > 0).then(|| ChangeId { writer: writer.into(), serial })
    }

    fn ids(&mut self) -> Option<Vec<ChangeId>> {
        let mut ids = Vec::new();
        for _ in 0..self.count()? {
            ids.push(self.id()?);
        }
        Some(ids)
    }

    fn text(&mut self) -> Option<&'a str> {
        let bytes = usize::try_from(self.count()?).ok()?;
        let (text, rest) = self.rest.split_at_checked(bytes)?;
        self.rest = rest;
        Some(text)
    }
}
