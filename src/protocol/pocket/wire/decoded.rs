//! Stateless decoding of wire messages, for tables and scripts.

use super::domain_message::{DomainMessage, Payload};
use super::handshake::HELLO_WIRE_BYTES;
use super::summary::Summary;
use super::{HEADER_BYTES, Header, Wire};
use crate::params::BUFFER_BYTES_MAX;
use crate::view::count_of;

/// The contents of one wire message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Decoded {
    Hello,
    Credit(u64),
    End(u64),
    Probe,
    Alive,
    /// Exactly one complete chunk.
    Chunk {
        header: Header,
        domain: Option<DomainMessage>,
    },
    /// A complete chunk with a summary.
    Summary(Summary),
    /// Starts with a chunk header, but is shorter or longer than that chunk.
    Part(Header),
    /// Bytes that do not start with a header.
    Bytes,
}

/// Decodes a message as far as possible without the rest of its stream.
pub fn decode(wire: &Wire) -> Decoded {
    match wire {
        Wire::Credit { upto } => Decoded::Credit(*upto),
        Wire::End { at } => Decoded::End(*at),
        Wire::Probe { .. } => Decoded::Probe,
        Wire::Alive { .. } => Decoded::Alive,
        Wire::Bytes { at: 0, bytes } if bytes.len() == HELLO_WIRE_BYTES && bytes.starts_with(&[0, 96]) => {
            Decoded::Hello
        }
        Wire::Bytes { bytes, .. } => {
            let Some((Ok(header), body)) = bytes.split_first_chunk().map(|(head, body)| (Header::decode(*head), body))
            else {
                return Decoded::Bytes;
            };
            if u32::try_from(body.len()) != Ok(header.length) {
                // Bytes from the middle of a body can parse as a header, usually with an impossibly large length.
                let is_header = header.length <= BUFFER_BYTES_MAX || body.is_empty();
                return if is_header { Decoded::Part(header) } else { Decoded::Bytes };
            }
            if header.is_domain
                && let Some(summary) = Summary::from_bytes(body)
            {
                return Decoded::Summary(summary);
            }
            let domain = (header.is_domain && !header.has_more).then(|| DomainMessage::from_bytes(body)).flatten();
            Decoded::Chunk { header, domain }
        }
    }
}

/// The kinds of messages that do not carry a consensus message.
pub const KINDS: [&str; 17] = [
    "HELLO",
    "CHUNK",
    "REQUEST",
    "RESPONSE",
    "PART",
    "BYTES",
    "CREDIT",
    "END",
    "PROBE",
    "ALIVE",
    "CLAIM",
    "BROADCAST",
    "ACK",
    "OFFER",
    "WANT",
    "HAVE",
    "CATCH_UP",
];

/// The kind of a message, or `None` if it carries a consensus message.
pub fn kind(decoded: &Decoded) -> Option<&'static str> {
    Some(match decoded {
        // The handshake: a key and a signature.
        Decoded::Hello => "HELLO",
        // Flow control: how far the peer may send.
        Decoded::Credit(_) => "CREDIT",
        // The end of the stream.
        Decoded::End(_) => "END",
        // A keepalive probe.
        Decoded::Probe => "PROBE",
        // The response to a probe.
        Decoded::Alive => "ALIVE",
        // Bytes that do not start with a header.
        Decoded::Bytes => "BYTES",
        // Bytes that start with a header, but are not exactly one chunk.
        Decoded::Part(_) => "PART",
        // The nodes and broadcasts that the sender knows, with broadcasts that the receiver has missed.
        Decoded::Summary(_) => "CATCH_UP",
        Decoded::Chunk { domain: Some(domain), .. } => match domain.payload {
            Payload::Consensus { .. } => return None,
            Payload::Claim => "CLAIM",
            // A copy of a broadcast.
            Payload::Text(_) => "BROADCAST",
            // Acknowledges a copy of a broadcast.
            Payload::Ack { .. } => "ACK",
            Payload::Offer => "OFFER",
            Payload::Want => "WANT",
            Payload::Have => "HAVE",
        },
        Decoded::Chunk { header, .. } => match (header.nonce, header.is_response) {
            // A complete chunk without a nonce.
            (0, _) => "CHUNK",
            // A chunk with a nonce, which expects a response.
            (_, false) => "REQUEST",
            // A chunk that is marked as the response to the request with its nonce.
            (_, true) => "RESPONSE",
        },
    })
}

/// What a picture writes on a message, if its bytes say more than its kind.
pub(crate) fn label(wire: &Wire, decoded: &Decoded) -> Option<String> {
    let Wire::Bytes { bytes, .. } = wire else { return None };
    match decoded {
        Decoded::Chunk { header, domain: None } if header.nonce != 0 => {
            Some(format!("{} #{}", if header.is_response { "response" } else { "request" }, header.nonce))
        }
        Decoded::Part(_) => Some(count_of(count_chunks(bytes)?, "chunk")),
        Decoded::Bytes => Some(match bytes.split_first_chunk().map(|(head, body)| (Header::decode(*head), body)) {
            // The length distinguishes a chunk from bytes in the middle of a body.
            Some((Err(error), body)) if u32::try_from(body.len()) == Ok(error.length) => {
                format!("bad flags 0x{:02x}", error.flags)
            }
            _ => count_of(bytes.len() as u64, "byte"),
        }),
        _ => None,
    }
}

/// Returns `None` unless the bytes are whole, valid chunks.
fn count_chunks(mut bytes: &[u8]) -> Option<u64> {
    let mut count = 0;
    while !bytes.is_empty() {
        let (head, rest) = bytes.split_first_chunk()?;
        bytes = rest.get(Header::decode(*head).ok()?.length as usize..)?;
        count += 1;
    }
    Some(count)
}

/// A header in hex with its fields named: `18 00000000 0000000b: domain, json, nonce 0, 11 bytes`.
pub fn header_text(header: &Header) -> String {
    let hex = |bytes: &[u8]| bytes.iter().map(|byte| format!("{byte:02x}")).collect::<String>();
    let bytes = header.encode();
    let (flags, rest) = bytes.split_at(1);
    let (nonce, length) = rest.split_at(4);
    let named = [
        (header.is_domain, "domain"),
        (header.is_response, "response"),
        (header.is_error, "error"),
        (header.has_more, "more follows"),
    ];
    let mut fields: Vec<String> =
        named.iter().filter(|(is_set, _)| *is_set).map(|(_, word)| (*word).to_owned()).collect();
    fields.push(header.encoding.word().to_owned());
    fields.push(if header.nonce == 0 { "no nonce".to_owned() } else { format!("nonce {}", header.nonce) });
    fields.push(format!("{} + {HEADER_BYTES} bytes", header.length));
    format!("{} {} {}: {}", hex(flags), hex(nonce), hex(length), fields.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_piece_is_a_chunk_the_beginning_of_one_or_bytes_from_within() {
        let header = Header { length: 60, nonce: 7, ..Header::default() };
        let whole = [&header.encode()[..], &[b'a'; 60]].concat();
        let kind_of = |bytes: &[u8]| kind(&decode(&Wire::Bytes { at: 98, bytes: bytes.into() }));
        assert_eq!(kind_of(&whole), Some("REQUEST"));
        assert_eq!(kind_of(&whole[..40]), Some("PART"));
        assert_eq!(kind_of(&whole[20..]), Some("BYTES"), "body bytes parse as a header with a huge length");
        assert_eq!(kind_of(&whole[..5]), Some("BYTES"));
        let huge = Header { length: u32::MAX, ..header };
        assert_eq!(decode(&Wire::Bytes { at: 98, bytes: huge.encode().as_slice().into() }), Decoded::Part(huge));
    }
}
