//! Writes versions into the texts of `WC_SET` and `WC_REGISTER`, because a released enum cannot get another variant or
//! field. A group's store has the same format. Nothing else reads or writes these texts.
//!
//! | what | key | text |
//! |---|---|---|
//! | a change in `WC_SET` | its key | `WRITER SERIAL WRITER SERIAL ROUND =VALUE`: its id, what it replaces, and `-` to delete |
//! | an applied change | empty | `change DIGEST`, of the copy before it |
//! | | `=KEY` | as in `WC_SET` |
//! | a whole copy | empty | `copy DELETED_NUMBER`, then `WRITER SERIAL TIME ROUND` for each writer |
//! | | `=KEY` | `WRITER SERIAL NUMBER ROUND VALUE` |
//!
//! A register without versions never has the empty key.

use std::sync::Arc;

use super::history::{Change, ChangeId, History, Latest, Version};
use crate::message::Register;
use crate::users::held::Held;
use crate::users::register::is_valid;

/// No run counts this far, and counting on from it cannot overflow.
const COUNT_MAX: u64 = 1 << 53;

/// The content of a `WC_REGISTER`.
pub enum Update {
    /// A change to the copy with the digest `base`.
    Change {
        base: u64,
        change: Change,
    },
    Whole(Held),
}

pub fn write_change(Change { id, replaces, round, value, .. }: &Change) -> String {
    let (sign, value) = value.as_deref().map_or(('-', ""), |value| ('=', value));
    format!("{} {} {} {} {round} {sign}{value}", id.writer, id.serial, replaces.writer, replaces.serial)
}

pub fn read_change(key: &str, text: &str) -> Option<Change> {
    let mut words = text.splitn(6, ' ');
    let id = read_id(&mut words).filter(|id| id.writer.contains('.'))?;
    let replaces = read_id(&mut words)?;
    let round = read_count(&mut words)?;
    let value = match words.next()? {
        "-" => None,
        rest => Some(rest.strip_prefix('=')?.to_owned()),
    };
    Some(Change { id, replaces, round, key: key.to_owned(), value })
}

pub fn write_applied(base: u64, change: &Change) -> Arc<Register> {
    let head = (String::new(), format!("change {base}"));
    Arc::new(Register::from([head, (format!("={}", change.key), write_change(change))]))
}

/// A whole copy, with its versions if it has any.
pub fn write_whole(held: &Held) -> Arc<Register> {
    if !held.has_versions() {
        return held.entries();
    }
    let mut head = format!("copy {}", held.history.deleted_number);
    for (writer, Latest { serial, time, round }) in &held.history.writers {
        head += &format!(" {writer} {serial} {time} {round}");
    }
    let mut texts = Register::new();
    texts.insert(String::new(), head);
    for ((key, value), Version { id, number, round }) in held.iter().zip(held.history.versions.values()) {
        texts.insert(format!("={key}"), format!("{} {} {number} {round} {value}", id.writer, id.serial));
    }
    Arc::new(texts)
}

/// `None` if the texts are malformed.
pub fn read(texts: &Register) -> Option<Update> {
    let Some(head) = texts.get("") else {
        return is_valid(texts).then(|| Update::Whole(Held::from_unversioned(texts)));
    };
    if let Some(base) = head.strip_prefix("change ") {
        let (key, text) = texts.iter().nth(1)?;
        return Some(Update::Change { base: base.parse().ok()?, change: read_change(key.strip_prefix('=')?, text)? });
    }
    let mut words = head.strip_prefix("copy ")?.split(' ').peekable();
    let mut history = History { deleted_number: read_count(&mut words)?, ..History::default() };
    while words.peek().is_some() {
        let ChangeId { writer, serial } = read_id(&mut words)?;
        history
            .writers
            .insert(writer, Latest { serial, time: read_count(&mut words)?, round: read_count(&mut words)? });
    }
    let mut entries = Register::new();
    for (key, text) in texts.iter().skip(1) {
        let key = key.strip_prefix('=')?;
        let mut words = text.splitn(5, ' ');
        let id = read_id(&mut words)?;
        if history.writers.get(&id.writer)?.serial < id.serial {
            return None;
        }
        history
            .versions
            .insert(key.to_owned(), Version { id, number: read_count(&mut words)?, round: read_count(&mut words)? });
        entries.insert(key.to_owned(), words.next()?.to_owned());
    }
    Some(Update::Whole(Held::from_parts(entries, history)))
}

/// A `WC_SET` for readers.
pub fn describe_set(key: &str, text: &str) -> String {
    read_change(key, text).map_or_else(|| format!("{key}={text}"), describe_change)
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

fn read_id(words: &mut dyn Iterator<Item = &str>) -> Option<ChangeId> {
    Some(ChangeId { writer: words.next()?.to_owned(), serial: read_count(words)? })
}

fn read_count(words: &mut dyn Iterator<Item = &str>) -> Option<u64> {
    words.next()?.parse().ok().filter(|count| *count <= COUNT_MAX)
}
