//! Descriptions of WaterCraft's messages. The text for notes is in `narration`.

use crate::message::{Message, Register, Update, User, WholeCopy};
use crate::node::Roster;
use crate::versions::history::{APPENDED, Change};

/// Describes a message's fields.
pub fn describe(message: &Message, roster: &Roster) -> String {
    match message {
        Message::New | Message::Ping { .. } => String::new(),
        Message::Intro { list, .. } | Message::Peers(list) => roster.sorted_names(list.peers.iter().copied()).join(" "),
        Message::User(User::Said { author, text }) => format!("{}: {text}", roster.name(*author)),
        Message::User(User::Say(text) | User::Direct(text)) => text.clone(),
        Message::Set { key, value } => format!("{key}={value}"),
        Message::Change(change) | Message::Register(Update::Applied { change, .. }) => describe_change(change),
        Message::Propose(proposal) => describe_change(&proposal.change) + " if unchanged",
        Message::AskReceipt(_) => "update received?".to_owned(),
        Message::Receipt(_) => "update received".to_owned(),
        Message::Register(Update::Whole(copy) | Update::Exchange { copy, .. }) => match copy {
            WholeCopy::Plain(entries) => describe_entries(entries),
            WholeCopy::Versioned(held) => describe_entries(&held.entries),
        },
        Message::Replaced(counts) => roster.sorted_names(counts.keys().copied()).join(" "),
    }
}

/// The keys and values of a register.
pub fn describe_entries(entries: &Register) -> String {
    entries.iter().map(|(key, value)| format!("{key}={value}")).collect::<Vec<_>>().join(" ")
}

fn describe_change(Change { key, value, .. }: &Change) -> String {
    let Some(value) = value else { return format!("delete {key}") };
    value.strip_prefix(APPENDED).map_or_else(|| format!("{key}={value}"), |word| format!("append {word} to {key}"))
}
