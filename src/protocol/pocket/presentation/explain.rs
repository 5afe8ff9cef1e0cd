//! The sockets' texts for messages and timers. The notes are in `narration`.

mod cells;

use super::script::hex;
use crate::answers::broadcast;
use crate::net::NetTimer;
use crate::node::Roster;
use crate::socket::SocketTimer;
use crate::view::count_of;
use crate::wire::decoded::{Decoded, header_text};
use crate::wire::domain_message::{DomainMessage, Payload};
use crate::wire::handshake::HELLO_BYTES;
use crate::wire::{HEADER_BYTES, Header, Wire};

pub use cells::{
    error_name, error_word, kind_word, read_label, read_name, reply_name, routine_word, tone, write_label, write_name,
};

/// Describes a message: its decoded header fields and its content, or its bytes in hex.
pub fn envelope(wire: &Wire, decoded: &Decoded, carried: Option<String>, roster: &Roster) -> String {
    let header = |header: &Header| header_text(header);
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
        NetTimer::CleanUp(id) => format!("clean_up:{}", broadcast(id, roster)),
        NetTimer::Poll(peer) => format!("catch_up:{}", roster.name(peer)),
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
        NetTimer::Poll(peer) => format!("ask {} what it has missed", roster.name(peer)),
        NetTimer::CleanUp(id) => format!("offer {} to neighbours", broadcast(id, roster)),
        NetTimer::Retire(id) => format!("retirement of socket {}", id.0),
        NetTimer::Probe(id) => format!("probe timeout of socket {}", id.0),
    }
}
