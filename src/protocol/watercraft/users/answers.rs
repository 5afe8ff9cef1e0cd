//! The text of WaterCraft's answers to requests, which scripts can compare.

use crate::node::{NodeId, Roster};

use crate::message::{KEY_CHARS_MAX, KEYS_MAX, TEXT_CHARS_MAX, VALUE_CHARS_MAX};

/// Why a request is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestError {
    Text,
    Key,
    Value,
    NotIntroduced,
    NotConnected(NodeId),
    Alone,
    Itself,
    NoSuchNode,
    Connected(NodeId),
    Dials(NodeId),
    RegisterIsFull,
    TooManySets,
    NoVersions,
    UpdateWithoutVersions,
    Word,
    NoMajority { size: usize },
}

/// The result of a successful request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Success {
    SentToPeers(u32),
    SentToHost(NodeId),
    Dials(NodeId),
    AskedHost(NodeId),
    Set,
    Deleted,
}

/// The text of a refusal.
pub fn refusal(why: RequestError, me: NodeId, roster: &Roster) -> String {
    let me = roster.name(me);
    match why {
        RequestError::Text => format!("A message has 1 to {TEXT_CHARS_MAX} characters."),
        RequestError::Key => format!("A key is one word of 1 to {KEY_CHARS_MAX} characters."),
        RequestError::Value => format!("A value has 1 to {VALUE_CHARS_MAX} characters."),
        RequestError::NotIntroduced => format!("{me} is not introduced yet. Ask again a little later."),
        RequestError::NotConnected(peer) => {
            format!("{me} has no open connection with {}. Nothing is kept for later.", roster.name(peer))
        }
        RequestError::NoVersions => "Deleting a key needs the rules version_values and merge_registers.".to_owned(),
        RequestError::UpdateWithoutVersions => {
            "Appending needs the rules version_values and merge_registers.".to_owned()
        }
        RequestError::Word => format!("A word has 1 to {VALUE_CHARS_MAX} characters, and no “+”."),
        RequestError::NoMajority { size } => {
            format!("A change needs a majority, and {me} does not reach {size} of the first members.")
        }
        RequestError::Alone => format!("{me} has no peers to send to."),
        RequestError::Itself => format!("{me} cannot do this with itself. Name another node."),
        RequestError::NoSuchNode => "There is no such node.".to_owned(),
        RequestError::Connected(peer) => format!("{me} has a connection with {} already.", roster.name(peer)),
        RequestError::Dials(peer) => format!("{me} dials {} already.", roster.name(peer)),
        RequestError::TooManySets => format!("{me} has too many sets waiting for its host. Try again later."),
        RequestError::RegisterIsFull => format!("The register holds {KEYS_MAX} keys and is full. Set one of those."),
    }
}

/// The text of a successful answer.
pub fn success(done: Success, me: NodeId, roster: &Roster) -> String {
    let me = roster.name(me);
    match done {
        Success::SentToPeers(count) => format!("{me} told {}.", peers(count)),
        Success::SentToHost(host) => format!("{me} told its host {}, which tells the others.", roster.name(host)),
        Success::Dials(peer) => format!("{me} dials {}.", roster.name(peer)),
        Success::AskedHost(host) => format!("{me} asked its host {}.", roster.name(host)),
        Success::Deleted => format!("{me} is host: it has deleted the key and told everybody."),
        Success::Set => format!("{me} is host: it has set the key and told everybody."),
    }
}

fn peers(count: u32) -> String {
    match count {
        0 => "nobody".to_owned(),
        1 => "one peer".to_owned(),
        _ => format!("{count} peers"),
    }
}
