//! The texts of replies to commands. Scripts can compare them, so they must not change.

use crate::error::SocketError;
use crate::limits::ConfigField;
use crate::net::Reply;
use crate::node::{Answer, Roster};
use crate::request::fault_word;
use crate::wire::domain_message::BroadcastId;

/// Formats the reply to a command.
pub fn answer(reply: &Reply, roster: &Roster) -> Answer {
    let done = |text: String| Answer::Done(text);
    let refused = |text: &str| Answer::Failed(text.to_owned());
    match reply {
        Reply::Opens(id) => done(format!("opens socket {}", id.0)),
        Reply::Reuses(id) => done(format!("uses socket {}", id.0)),
        Reply::Closes(count) => done(format!("closes {count}")),
        Reply::Stopped => done("stopped".to_owned()),
        Reply::Wrote(bytes) => done(format!("wrote {bytes}")),
        Reply::EndsStream => done("ends the stream".to_owned()),
        Reply::Answered(text) => response(text),
        Reply::Alive => done("alive".to_owned()),
        Reply::NotAlive => done("not alive".to_owned()),
        Reply::BroadcastStarted(id) => done(format!("broadcast {}", broadcast(*id, roster))),
        Reply::WillFail(fault) => done(format!("{} will fail", fault_word(*fault))),
        Reply::Stalled => done("stalled".to_owned()),
        Reply::Drained => done("drained".to_owned()),
        Reply::Refused(error @ SocketError::RequestTimedOut { .. }) => Answer::unknown(&error.to_string()),
        Reply::Refused(error) => Answer::Failed(error.to_string()),
        Reply::NotConfigured(field) => Answer::Failed(missing(*field)),
        Reply::IsStopped => refused("The network module was stopped."),
        Reply::NoSocket => refused("There is no socket with this node."),
        Reply::Itself => refused("A node has no socket with itself."),
        Reply::TooMuchWaits => refused("Too many writes are queued for this socket."),
        Reply::PoolIsFull => refused("The pool is full."),
        Reply::NotTaken => refused("The socket closed before the data was sent."),
        Reply::TooLarge => refused("The request exceeds the size limit."),
    }
}

/// The answer to an `ask` that has received this text.
pub fn response(text: &str) -> Answer {
    Answer::Done(format!("answer {text}"))
}

fn missing(field: ConfigField) -> String {
    format!("The configuration has no {}.", field.word())
}

/// Formats a broadcast id: `b#1`, or `b#2.1` for the first broadcast after the node's second start.
pub fn broadcast(id: BroadcastId, roster: &Roster) -> String {
    let (name, number) = (roster.name(id.source), id.number);
    if id.start == 1 { format!("{name}#{number}") } else { format!("{name}#{}.{number}", id.start) }
}
