//! The bytes of a message over sockets. Stored runs compare how many bytes the sockets have carried, so these must not
//! change. They are postcard's encoding of a [`Packed`] message, which holds versions as [`texts`].

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::hosts::replaced::Counts;
use crate::message::{List, Message, Register, RegisterReport, User};
use crate::node::wire;
use crate::versions::texts;

#[derive(Serialize, Deserialize)]
enum Packed {
    New,
    Intro { list: List, register: Arc<Register> },
    Ping { listed: u64, register: RegisterReport },
    Peers(List),
    User(User),
    Set { key: String, value: String },
    Register(Arc<Register>),
    Replaced(Arc<Counts>),
}

pub fn encode(message: &Message) -> Option<Vec<u8>> {
    wire::encode(&match message {
        Message::New => Packed::New,
        Message::Intro { list, register } => {
            Packed::Intro { list: list.clone(), register: texts::write_copy(register) }
        }
        Message::Ping { listed, register } => Packed::Ping { listed: *listed, register: *register },
        Message::Peers(list) => Packed::Peers(list.clone()),
        Message::User(user) => Packed::User(user.clone()),
        Message::Set { key, value } => Packed::Set { key: key.clone(), value: value.clone() },
        Message::Change(change) => Packed::Set { key: change.key.clone(), value: texts::write_change(change) },
        Message::Propose(proposal) => {
            Packed::Set { key: proposal.change.key.clone(), value: texts::write_proposal(proposal) }
        }
        Message::AskReceipt(id) => Packed::Set { key: String::new(), value: format!("has? {id}") },
        Message::Receipt(id) => Packed::Set { key: String::new(), value: format!("has {id}") },
        Message::Register(update) => Packed::Register(texts::write_update(update)),
        Message::Replaced(counts) => Packed::Replaced(Arc::clone(counts)),
    })
}

pub fn decode(bytes: &[u8]) -> Option<Message> {
    Some(match wire::decode(bytes)? {
        Packed::New => Message::New,
        Packed::Intro { list, register } => Message::Intro { list, register: texts::read_copy(register) },
        Packed::Ping { listed, register } => Message::Ping { listed, register },
        Packed::Peers(list) => Message::Peers(list),
        Packed::User(user) => Message::User(user),
        Packed::Set { key, value } => texts::read_set(&key, &value).unwrap_or(Message::Set { key, value }),
        Packed::Register(entries) => Message::Register(texts::read_update(entries)),
        Packed::Replaced(counts) => Message::Replaced(counts),
    })
}

#[cfg(test)]
mod tests;
