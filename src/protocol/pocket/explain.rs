//! The sockets' texts for answers, messages, timers and configuration warnings. The notes are in `narration`.

mod cells;

use super::error::SocketError;
use super::limits::ConfigField;
use super::net::{NetTimer, Reply};
use super::request::{fault_word, hex};
use super::socket::SocketTimer;
use super::wire::decoded::{Decoded, header_words};
use super::wire::domain_message::{BroadcastId, DomainMessage, Payload};
use super::wire::handshake::HELLO_BYTES;
use super::wire::{HEADER_BYTES, Header, Wire};
use crate::catch_up::polled_peer;
use crate::node::{Answer, Roster};
use crate::view::count_of;

pub use cells::{
    error_name, error_word, kind_word, read_name, read_words, reply_name, routine_word, tone, write_name, write_words,
};

/// Formats the reply to a command. Scripts can compare these texts, so they must not change.
pub fn answer(reply: &Reply, roster: &Roster) -> Answer {
    let done = |text: String| Answer::Done(text);
    let refused = |text: &str| Answer::Refused(text.to_owned());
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
        Reply::Told(id) => done(format!("broadcast {}", broadcast(*id, roster))),
        Reply::WillFail(fault) => done(format!("{} will fail", fault_word(*fault))),
        Reply::Stalled => done("stalled".to_owned()),
        Reply::Drained => done("drained".to_owned()),
        Reply::Refused(error @ SocketError::RequestTimedOut { .. }) => Answer::unknown(&error.to_string()),
        Reply::Refused(error) => Answer::Refused(error.to_string()),
        Reply::NotConfigured(field) => Answer::Refused(missing(*field)),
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

/// Describes a message: its decoded header fields and its content, or its bytes in hex.
pub fn envelope(wire: &Wire, decoded: &Decoded, carried: Option<String>, roster: &Roster) -> String {
    let header = |header: &Header| header_words(header);
    match (decoded, wire) {
        (Decoded::Credit(upto), _) => format!("up to byte {upto}"),
        (Decoded::End(at), _) => format!("at byte {at}"),
        (Decoded::Hello, _) => format!("{HELLO_BYTES} bytes: a key and a signature"),
        (Decoded::Summary(summary), _) => {
            let texts = summary.broadcasts.iter().map(|(id, text)| format!("{}: {text}", broadcast(*id, roster)));
            let count =
                summary.inventory.iter().map(|it| format!("has {}", count_of(it.ids.len() as u64, "broadcast")));
            let ring = summary.members.iter().map(|nodes| format!("knows {}", count_of(nodes.len() as u64, "node")));
            texts.chain(count).chain(ring).collect::<Vec<_>>().join(" · ")
        }
        (Decoded::Part(head), Wire::Bytes { at, bytes }) => {
            format!("{} · {} bytes at offset {at}", header(head), bytes.len())
        }
        (Decoded::Chunk { header: head, domain }, Wire::Bytes { bytes, .. }) => {
            let said = match (carried, domain) {
                (Some(said), _) => said,
                (None, Some(domain)) => describe_domain_message(domain, roster),
                (None, None) => hex_start(bytes.get(HEADER_BYTES as usize..).unwrap_or_default()),
            };
            if said.is_empty() { header(head) } else { format!("{said} · {}", header(head)) }
        }
        (_, Wire::Bytes { at, bytes }) => format!("{} bytes at offset {at}: {}", bytes.len(), hex_start(bytes)),
        (_, Wire::Credit { .. } | Wire::End { .. } | Wire::Probe { .. } | Wire::Alive { .. }) => String::new(),
    }
}

fn describe_domain_message(domain: &DomainMessage, roster: &Roster) -> String {
    let id = domain.broadcast.map_or_else(String::new, |id| broadcast(id, roster));
    match &domain.payload {
        Payload::Text(text) => format!("{id} at level {}: {text}", domain.level),
        Payload::Ack { acker, ackee } => format!("{id}: {} to {}", roster.name(*acker), roster.name(*ackee)),
        Payload::Offer | Payload::Want | Payload::Have => id,
        Payload::Consensus { .. } | Payload::Claim => String::new(),
    }
}

/// How many bytes are shown in hex.
const HEX_MAX: usize = 16;

fn hex_start(bytes: &[u8]) -> String {
    let more = if bytes.len() > HEX_MAX { "…" } else { "" };
    let shown = hex(bytes.get(..HEX_MAX).unwrap_or(bytes));
    format!("{shown}{more}")
}

/// A timer's keyword in scripts.
pub fn timer_word(timer: NetTimer, roster: &Roster) -> String {
    match timer {
        NetTimer::Socket(id, SocketTimer::Opening) => format!("opening:{}", id.0),
        NetTimer::Socket(id, SocketTimer::Request(nonce)) => format!("request:{}:{nonce}", id.0),
        NetTimer::Socket(id, SocketTimer::Idle) => format!("idle:{}", id.0),
        NetTimer::Socket(id, SocketTimer::Flush) => format!("flush:{}", id.0),
        NetTimer::Answer(id, nonce) => format!("answer:{}:{nonce}", id.0),
        NetTimer::CleanUp(id) => match polled_peer(id) {
            None => format!("clean_up:{}", broadcast(id, roster)),
            Some(peer) => format!("catch_up:{}", roster.name(peer)),
        },
        NetTimer::Retire(id) => format!("retire:{}", id.0),
        NetTimer::Probe(id) => format!("probe:{}", id.0),
    }
}

/// A timer's display title.
pub fn timer_title(timer: NetTimer, roster: &Roster) -> String {
    match timer {
        NetTimer::Socket(id, SocketTimer::Opening) => format!("handshake timeout of socket {}", id.0),
        NetTimer::Socket(id, SocketTimer::Request(nonce)) => format!("timeout of request {nonce} on socket {}", id.0),
        NetTimer::Socket(id, SocketTimer::Idle) => format!("idle timeout of socket {}", id.0),
        NetTimer::Socket(id, SocketTimer::Flush) => format!("flush timeout of socket {}", id.0),
        NetTimer::Answer(id, nonce) => format!("answer to request {nonce} over socket {}", id.0),
        NetTimer::CleanUp(id) => match polled_peer(id) {
            Some(peer) => format!("ask {} what it has missed", roster.name(peer)),
            None => format!("offer {} to neighbours", broadcast(id, roster)),
        },
        NetTimer::Retire(id) => format!("retirement of socket {}", id.0),
        NetTimer::Probe(id) => format!("probe timeout of socket {}", id.0),
    }
}
