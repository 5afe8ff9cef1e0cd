//! What a card draws, in words: for Markdown, the terminal, screen readers and the text alternative of an image.

use super::direction::kept_left;
use crate::lab::card::{CardMessage, TableCard};

/// Messages of one label are only counted if there are more than this.
const LISTED_MAX: usize = 6;

/// `ping (a → b, a → c lost); pong (b → a)`.
pub(super) fn messages_in_words(messages: &[&CardMessage]) -> String {
    let mut groups: Vec<Vec<&CardMessage>> = Vec::new();
    for message in messages {
        match groups.iter_mut().find(|group| name_of(group[0]) == name_of(message)) {
            Some(group) => group.push(message),
            None => groups.push(vec![message]),
        }
    }
    let link = |it: &&CardMessage| {
        let fate = if it.fate == "lost" { " lost" } else { "" };
        format!("{} → {}{fate}", kept_left(&it.from), kept_left(&it.to))
    };
    let described = |group: &Vec<&CardMessage>| {
        let links = match group.iter().filter(|it| it.fate == "lost").count() {
            _ if group.len() <= LISTED_MAX => Vec::from_iter(group.iter().map(link)).join(", "),
            0 => format!("{} messages", group.len()),
            lost => format!("{} messages, {lost} lost", group.len()),
        };
        format!("{} ({links})", name_of(group[0]))
    };
    Vec::from_iter(groups.iter().map(described)).join("; ")
}

fn name_of(message: &CardMessage) -> &str {
    if message.label.is_empty() { &message.kind } else { &message.label }
}

/// Joins texts as sentences. Empty ones are left out.
pub(super) fn sentences<T: AsRef<str>>(texts: impl IntoIterator<Item = T>) -> String {
    let sentence = |text: T| {
        let text = text.as_ref().trim();
        let stop = if text.ends_with(['.', '?', '!', ':', '。', '？', '！']) { "" } else { "." };
        (!text.is_empty()).then(|| format!("{text}{stop}"))
    };
    Vec::from_iter(texts.into_iter().filter_map(sentence)).join(" ")
}

/// Each of these is empty if the card has nothing of the kind.
impl TableCard {
    /// `Partition: a, b | c. Crashed: a.`
    pub fn faults_line(&self) -> String {
        sentences(self.faults())
    }

    /// The messages that the text is about: `Messages: ping (a → b, a → c).`
    pub fn messages_line(&self) -> String {
        if !self.has_named_messages || self.messages.is_empty() {
            return String::new();
        }
        format!("Messages: {}.", messages_in_words(&Vec::from_iter(&self.messages)))
    }

    /// `Client: x=1 ✓ stored; x=2 … at b`
    pub fn requests_line(&self) -> String {
        let mut items = self.request_items();
        items.extend(self.requests.iter().filter(|it| it.omitted > 0).map(|it| format!("{} more", it.omitted)));
        if items.is_empty() { String::new() } else { format!("Client: {}", items.join("; ")) }
    }

    /// The paragraphs below its headline, before its notes.
    pub fn paragraphs(&self) -> impl Iterator<Item = &str> {
        [self.instead.trim(), self.text.trim()].into_iter().filter(|text| !text.is_empty())
    }

    /// Those paragraphs and its notes.
    pub fn paragraphs_and_notes(&self) -> impl Iterator<Item = &str> {
        self.paragraphs().chain(self.notes.iter().map(|note| note.trim()))
    }
}
