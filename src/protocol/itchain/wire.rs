//! The bytes of a message over sockets. Stored runs compare how many bytes the sockets have carried, so these must not
//! change.
//!
//! They are postcard's, except that a [`Message::Founders`] travels as a list of one transaction.

use crate::ledger::network::Greeting;
use crate::ledger::stored::{read_summary, write_summary};
use crate::message::Message;
use crate::node::wire;

const SUMMARY: &str = "network summary";
/// In place of [`SUMMARY`] if the sender wants the receiver's greeting.
const QUESTION: &str = "network question";

pub fn encode(message: &Message) -> Option<Vec<u8>> {
    let Message::Founders(greeting) = message else { return wire::encode(message) };
    let function = if greeting.is_asking { QUESTION } else { SUMMARY };
    wire::encode(&Message::Transactions([write_summary(&greeting.network, function)].into()))
}

pub fn decode(bytes: &[u8]) -> Option<Message> {
    let message = wire::decode(bytes)?;
    if let Message::Transactions(transactions) = &message
        && let [transaction] = &**transactions
        && let Some(network) = read_summary(transaction)
    {
        let is_asking = &*transaction.call.function == QUESTION;
        return Some(Message::Founders(Box::new(Greeting { network, is_asking })));
    }
    Some(message)
}
