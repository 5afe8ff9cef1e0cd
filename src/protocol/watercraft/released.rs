//! Converts between what the handlers use and the released types, which are exhaustive and cannot get another variant
//! or field. No other file of the crate writes or reads the reserved ids or these texts. They are part of packets and
//! stores, so they must not change.
//!
//! Versions are written into the texts of `WC_SET` and `WC_REGISTER`. A group's store has the same format.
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
//! key. Texts that have none of these forms are a plain set or a plain register, which the handlers validate.
//!
//! The disk is a set of node ids, so each bit of the number of starts is an id that no node can have. It counts in Gray
//! code: an increment is then a single write, which a crash cannot tear.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::hosts::replaced::Counts;
use crate::message::{self, Addresses, List, Register, Update, User, WholeCopy, Write};
use crate::node::{Answer, NodeId};
use crate::users::held::Held;
use crate::versions::history::{Change, ChangeId, Latest, Value};
use crate::versions::proposals::Proposal;
use crate::versions::starts::CountStart;
use crate::versions::updates::GroupOutcome;

/// No run counts this far, and counting on from it cannot overflow.
const COUNT_MAX: u64 = 1 << 53;

/// A message between WaterCraft nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[expect(missing_docs, reason = "each variant's doc describes its fields")]
pub enum Message {
    /// A newcomer asks to be introduced.
    New,
    /// The reply to `WC_NEW`: the peer list, and the register in case the newcomer becomes host.
    Intro { list: List, register: Arc<Register> },
    /// A heartbeat from the host, or a member's reply to it. It carries the digests of the sender's peer list and
    /// register. With `version_values`, a reply has 0 for a register that equals the host's, and otherwise 1.
    Ping { listed: u64, register: u64 },
    /// The sender's peer list.
    Peers(List),
    /// A text message from a user.
    User(User),
    /// A member asks its host to set or delete a key of the register. With `version_values`, the value is encoded with
    /// the id of the change.
    Set { key: String, value: String },
    /// A change that the host has applied, or the sender's complete register. With `version_values`, the entries are
    /// encoded with their versions.
    Register(Arc<Register>),
    /// How often each host was replaced. Sent with every peer list once any host has been replaced.
    Replaced(Arc<Counts>),
}

/// The message that is sent for a handler's message.
pub fn encode(message: &message::Message) -> Message {
    use message::Message as Own;
    match message {
        Own::New => Message::New,
        Own::Intro { list, register } => Message::Intro { list: list.clone(), register: write_copy(register) },
        Own::Ping { listed, register } => Message::Ping { listed: *listed, register: register.0 },
        Own::Peers(list) => Message::Peers(list.clone()),
        Own::User(user) => Message::User(user.clone()),
        Own::Set { key, value } => Message::Set { key: key.clone(), value: value.clone() },
        Own::Change(change) => Message::Set { key: change.key.clone(), value: write_change(change) },
        Own::Propose(Proposal { after, seen, change }) => {
            let value = format!("if {after} {} {}", Ids(seen), write_change(change));
            Message::Set { key: change.key.clone(), value }
        }
        Own::AskReceipt(id) => Message::Set { key: String::new(), value: format!("has? {id}") },
        Own::Receipt(id) => Message::Set { key: String::new(), value: format!("has {id}") },
        Own::Register(update) => Message::Register(write_update(update)),
        Own::Replaced(counts) => Message::Replaced(Arc::clone(counts)),
    }
}

/// What a received message means.
pub fn decode(message: Message) -> message::Message {
    use message::Message as Own;
    match message {
        Message::New => Own::New,
        Message::Intro { list, register } => Own::Intro { list, register: read_copy(register) },
        Message::Ping { listed, register } => Own::Ping { listed, register: RegisterReport(register) },
        Message::Peers(list) => Own::Peers(list),
        Message::User(user) => Own::User(user),
        Message::Set { key, value } => read_set(&key, &value).unwrap_or(Own::Set { key, value }),
        Message::Register(texts) => Own::Register(read_update(texts)),
        Message::Replaced(counts) => Own::Replaced(counts),
    }
}

/// What a ping says of the sender's register: its digest, or a member's verdict on the host's digest.
///
/// Both are one number, and a ping does not say which it has. So this is no enum: the receiver asks the question that
/// fits its own role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RegisterReport(u64);

impl RegisterReport {
    pub fn of_digest(digest: u64) -> Self {
        Self(digest)
    }

    pub fn of_verdict(is_in_sync: bool) -> Self {
        Self(u64::from(!is_in_sync))
    }

    /// The sender's digest. A verdict reads as that of an empty register if the copies are in sync, and otherwise as
    /// one that no register has.
    pub fn digest(self) -> u64 {
        self.0
    }

    /// Whether a member has found its copy equal to the host's.
    pub fn is_in_sync(self) -> bool {
        self == Self::of_verdict(true)
    }
}

impl From<CountStart> for Write {
    fn from(CountStart(count): CountStart) -> Self {
        let before = gray_code(count.wrapping_sub(1));
        let after = gray_code(count);
        let id = id_of_bit((before ^ after).trailing_zeros());
        if after > before { Self::Remember(id) } else { Self::Forget(id) }
    }
}

impl Addresses {
    /// The number of the last [`CountStart`], or 0.
    pub(crate) fn start_count(&self) -> u32 {
        let mut count = 0;
        for bit in (0..u32::BITS).filter(|bit| self.0.contains(&id_of_bit(*bit))) {
            count ^= u32::MAX >> (u32::BITS - 1 - bit);
        }
        count
    }
}

fn gray_code(count: u32) -> u32 {
    count ^ (count >> 1)
}

fn id_of_bit(bit: u32) -> NodeId {
    NodeId(u16::MAX - bit as u16)
}

impl From<GroupOutcome> for Answer {
    fn from(outcome: GroupOutcome) -> Self {
        Self::Done(match outcome {
            GroupOutcome::Stale => "stale".to_owned(),
            GroupOutcome::Applied { proposal_index } => proposal_index.to_string(),
        })
    }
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

fn write_change(Change { id, replaces, attempt, value, .. }: &Change) -> String {
    let (sign, value) = value.as_deref().map_or(('-', ""), |value| ('=', value));
    format!("{id} {attempt} {} {sign}{value}", Ids(replaces))
}

fn read_change(key: &str, text: &str) -> Option<Change> {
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

/// `None` for a plain set.
fn read_set(key: &str, text: &str) -> Option<message::Message> {
    let mut reader = Reader { rest: text };
    match reader.word() {
        "if" => {
            let after = reader.count()?;
            let seen = reader.ids()?;
            let change = read_change(key, reader.rest)?;
            let is_valid = change.id.serial > after && (change.replaces.is_empty() || change.replaces == seen);
            is_valid.then_some(message::Message::Propose(Proposal { after, seen, change }))
        }
        "has?" if key.is_empty() => reader.id().map(message::Message::AskReceipt),
        "has" if key.is_empty() => reader.id().map(message::Message::Receipt),
        _ => read_change(key, text).map(message::Message::Change),
    }
}

/// The texts of a `WC_REGISTER`, or of a write to a group's store.
pub fn write_update(update: &Update) -> Arc<Register> {
    match update {
        Update::Applied { base, change, missed } => {
            let mut texts = Register::new();
            texts.insert(String::new(), format!("change {base} {}", Ids(missed)));
            texts.insert(format!("={}", change.key), write_change(change));
            Arc::new(texts)
        }
        Update::Whole(copy) => write_copy(copy),
    }
}

pub fn read_update(texts: Arc<Register>) -> Update {
    read_applied(&texts).unwrap_or_else(|| Update::Whole(read_copy(texts)))
}

fn read_applied(texts: &Register) -> Option<Update> {
    let mut head = read_head(texts, "change")?;
    let (key, text) = texts.iter().nth(1)?;
    let change = read_change(key.strip_prefix('=')?, text)?;
    Some(Update::Applied { base: head.word().parse().ok()?, change, missed: head.ids()? })
}

/// The texts of a whole copy, in a message or as a group's snapshot.
pub fn write_copy(copy: &WholeCopy) -> Arc<Register> {
    let held = match copy {
        WholeCopy::Plain(entries) => return Arc::clone(entries),
        WholeCopy::Versioned(held) => held,
    };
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

pub fn read_copy(texts: Arc<Register>) -> WholeCopy {
    read_versioned(&texts).map_or(WholeCopy::Plain(texts), WholeCopy::Versioned)
}

fn read_versioned(texts: &Register) -> Option<Held> {
    let mut head = read_head(texts, "copy")?;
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

/// The rest of the empty key's text, if that begins with this word.
fn read_head<'a>(texts: &'a Register, word: &str) -> Option<Reader<'a>> {
    let mut head = Reader { rest: texts.get("")? };
    (head.word() == word).then_some(head)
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

#[cfg(test)]
mod tests;
