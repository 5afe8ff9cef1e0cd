//! Changes and copies of the register as texts. A real-time node's store holds a copy in this form, and so do the bytes
//! of a message over sockets. Both are stored formats, so the texts must not change.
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
//! | an exchange | a space | `ROUND IS_ANSWER`, beside a whole copy |
//!
//! `ID` is `WRITER SERIAL`, and `IDS` is a count followed by that many. A register without versions never has the empty
//! key. Texts that have none of these forms are a plain set or a plain register, which the handlers validate.

use std::fmt;
use std::sync::Arc;

use super::history::{COUNT_MAX, Change, ChangeId, Latest, Value};
use super::proposals::Proposal;
use crate::message::{Message, Register, Update, WholeCopy};
use crate::users::held::Held;

/// No key of a register has a space.
const EXCHANGE_KEY: &str = " ";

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

fn read_change(key: &str, text: &str) -> Option<Change> {
    let mut reader = Reader { rest: text };
    let id = reader.id()?;
    let attempt = reader.count()?;
    let replaces = reader.ids()?;
    let value = match reader.rest {
        "-" => None,
        rest => Some(rest.strip_prefix('=')?.into()),
    };
    Some(Change { id, replaces, attempt, key: key.to_owned(), value }).filter(Change::is_valid)
}

pub fn write_proposal(Proposal { after, seen, change }: &Proposal) -> String {
    format!("if {after} {} {}", Ids(seen), write_change(change))
}

/// The message in the texts of a `WC_SET`; `None` for a plain set.
pub fn read_set(key: &str, text: &str) -> Option<Message> {
    let mut reader = Reader { rest: text };
    match reader.word() {
        "if" => {
            let after = reader.count()?;
            let seen = reader.ids()?;
            let change = read_change(key, reader.rest)?;
            Some(Proposal { after, seen, change }).filter(Proposal::is_valid).map(Message::Propose)
        }
        "has?" if key.is_empty() => reader.id().map(Message::AskReceipt),
        "has" if key.is_empty() => reader.id().map(Message::Receipt),
        _ => read_change(key, text).map(Message::Change),
    }
}

/// The texts of a `WC_REGISTER`.
pub fn write_update(update: &Update) -> Arc<Register> {
    match update {
        Update::Applied { base, change, missed } => {
            let mut texts = Register::new();
            texts.insert(String::new(), format!("change {base} {}", Ids(missed)));
            texts.insert(format!("={}", change.key), write_change(change));
            Arc::new(texts)
        }
        Update::Whole(copy) => write_copy(copy),
        Update::Exchange { round, is_answer, copy } => {
            let mut texts = write_copy(copy);
            Arc::make_mut(&mut texts).insert(EXCHANGE_KEY.to_owned(), format!("{round} {is_answer}"));
            texts
        }
    }
}

pub fn read_update(texts: Arc<Register>) -> Update {
    read_exchange(&texts).or_else(|| read_applied(&texts)).unwrap_or_else(|| Update::Whole(read_copy(texts)))
}

fn read_exchange(texts: &Register) -> Option<Update> {
    let (round, is_answer) = texts.get(EXCHANGE_KEY)?.split_once(' ')?;
    let mut copy = texts.clone();
    copy.remove(EXCHANGE_KEY);
    let copy = read_copy(Arc::new(copy));
    Some(Update::Exchange { round: round.parse().ok()?, is_answer: is_answer.parse().ok()?, copy })
}

fn read_applied(texts: &Register) -> Option<Update> {
    let mut head = read_head(texts, "change")?;
    let (key, text) = texts.iter().nth(1)?;
    let change = read_change(key.strip_prefix('=')?, text)?;
    Some(Update::Applied { base: head.word().parse().ok()?, change, missed: head.ids()? })
}

/// The texts of a whole copy, in a message or in a store.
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
