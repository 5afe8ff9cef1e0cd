//! The wire diagram. A reader retains neither finished chunks nor fragment boundaries, so the stream is reassembled
//! here from the delivered and in-flight messages.

use crate::collections::sort_by_key;
use crate::error::SocketError;
use crate::node::write_duration_ms;
use crate::view::{ByteSpan, Diagram, DiagramBody, Transit};
use crate::wire::decoded::{Decoded, decode};
use crate::wire::handshake::HELLO_WIRE_BYTES;
use crate::wire::{HEADER_BYTES, Wire};

/// How many bytes of a field or a piece are given to the page.
const BYTES_MAX: u64 = 16;
/// How many pieces of a chunk are given to the page.
const PIECES_MAX: usize = 24;
const HEADER: u64 = HEADER_BYTES as u64;
const HELLO: u64 = HELLO_WIRE_BYTES as u64;

type Delivery<'a> = Transit<&'a Wire>;

struct Piece<'a> {
    at: u64,
    bytes: &'a [u8],
    delivery: &'a Delivery<'a>,
}

impl Piece<'_> {
    fn end(&self) -> u64 {
        self.at.saturating_add(self.bytes.len() as u64)
    }
}

/// The known pieces of one direction of a connection, by offset.
struct Stream<'a>(Vec<Piece<'a>>);

impl Stream<'_> {
    /// The known bytes at the start of a range.
    fn bytes(&self, start: u64, length: u64) -> Vec<u8> {
        let byte = |at: u64| {
            let piece = &self.0[self.0.partition_point(|piece| piece.at <= at).checked_sub(1)?];
            piece.bytes.get(usize::try_from(at - piece.at).ok()?).copied()
        };
        (start..start.saturating_add(length.min(BYTES_MAX))).map_while(byte).collect()
    }

    /// The big-endian number in four bytes.
    fn number(&self, start: u64) -> Option<u64> {
        Some(u32::from_be_bytes(self.bytes(start, 4).try_into().ok()?).into())
    }

    /// The body length that the header at this offset declares.
    fn body_length(&self, start: u64) -> Option<u64> {
        self.number(start + 5)
    }
}

/// A piece of the stream that is drawn: the next to arrive, or else the last that did.
pub fn current_stream<'a>(messages: &'a [Delivery<'a>]) -> Option<&'a Delivery<'a>> {
    let pieces = || messages.iter().filter(|transit| matches!(transit.message, Wire::Bytes { .. }));
    let next = pieces().filter(|transit| !transit.is_delivered).min_by_key(|transit| transit.arrival_ms);
    next.or_else(|| pieces().next_back())
}

/// The chunk that the receiver of `current` has just rejected, is reading, or has read last. `None` if no known piece
/// starts at a chunk boundary.
pub fn diagram(
    messages: &[Delivery<'_>],
    current: &Delivery<'_>,
    rejection: Option<SocketError>,
    from: (String, String),
    to: (String, String),
) -> Option<Diagram> {
    let stream = reassemble(messages, current);
    let first_pending = stream.0.iter().find(|piece| !piece.delivery.is_delivered);
    let received = first_pending.map_or(stream.0.last()?.end(), |piece| piece.at);
    let is_boundary = |piece: &&Piece<'_>| piece.at == 0 || decode(piece.delivery.message) != Decoded::Bytes;
    let mut start = stream.0.iter().find(is_boundary)?.at;
    let has_hello = start == 0 && decode(stream.0[0].delivery.message) == Decoded::Hello;
    let length_at = |start: u64| match start {
        0 if has_hello => HELLO,
        _ => HEADER + stream.body_length(start).unwrap_or(0),
    };
    let offset = match (rejection, current.message) {
        (Some(_), Wire::Bytes { at, .. }) => *at,
        _ => received,
    };
    let next = |start: &u64| Some(start + length_at(*start)).filter(|next| !stream.bytes(*next, 1).is_empty());
    while let Some(later) = next(&start).filter(|later| *later <= offset) {
        start = later;
    }
    // The piece may hold several chunks.
    let is_rejected = |start: &u64| match rejection {
        Some(SocketError::InvalidFlags(flags)) => stream.bytes(*start, 1) == [flags],
        Some(SocketError::PayloadTooBig { got, .. }) => stream.body_length(*start) == Some(got.into()),
        _ => true,
    };
    start = std::iter::successors(Some(start), next).take_while(|it| *it < received).find(is_rejected).unwrap_or(start);
    let (length, is_hello) = (length_at(start), start == 0 && has_hello);
    let received = received.saturating_sub(start).min(length);
    let span = |label: String, offset: u64, length: u64| ByteSpan {
        label,
        start: offset,
        length,
        bytes: stream.bytes(start + offset, length),
        is_body: offset >= if is_hello { 2 } else { HEADER },
    };
    // The receiver knows a field's value only once all its bytes are there.
    let number = |name: &str, offset: u64| match stream.number(start + offset).filter(|_| received >= offset + 4) {
        Some(value) => span(format!("{name}: {value}"), offset, 4),
        None => span(name.to_owned(), offset, 4),
    };
    let mut fields = match is_hello {
        true => [("length", 0, 2), ("key", 2, 32), ("signature", 34, 64)]
            .map(|(name, offset, length)| span(name.to_owned(), offset, length))
            .to_vec(),
        false => vec![span("flags".to_owned(), 0, 1), number("nonce", 1), number("body length", 5)],
    };
    if !is_hello && length > HEADER {
        let (has, of) = (received.saturating_sub(HEADER), length - HEADER);
        fields.push(span(format!("body: {has} of {of} bytes"), HEADER, of));
    }
    let inside = stream.0.iter().filter(|piece| piece.end() > start && piece.at < start + length);
    let pieces = (1..).zip(inside).take(PIECES_MAX).map(|(count, piece): (u32, _)| {
        let due = if piece.delivery.is_delivered { "" } else { "due at " };
        let label = format!("piece {count} · {due}{}", write_duration_ms(piece.delivery.arrival_ms));
        let offset = piece.at.saturating_sub(start);
        span(label, offset, (piece.end() - start).min(length) - offset)
    });
    let what = if is_hello { "hello" } else { "chunk" };
    let verb = match rejection {
        Some(_) => "rejects",
        None if received < length => "is reading",
        None => "has read",
    };
    let is_length_known = is_hello || stream.body_length(start).is_some();
    Some(Diagram {
        title: format!("The {what} that {} {verb}", to.0),
        note: format!("{received} of {length} {}bytes", if is_length_known { "" } else { "header " }),
        body: DiagramBody::Wire { from, to, received, fields, pieces: pieces.collect() },
    })
}

fn reassemble<'a>(messages: &'a [Delivery<'a>], current: &Delivery<'_>) -> Stream<'a> {
    let route = |transit: &Delivery<'_>| (transit.from, transit.to, transit.over);
    let mut pieces = Vec::new();
    for delivery in messages.iter().filter(|transit| route(transit) == route(current)) {
        if let Wire::Bytes { at, bytes } = delivery.message {
            pieces.push(Piece { at: *at, bytes, delivery });
        }
    }
    // A restarted node reuses its connection numbers, so a delivered piece at offset 0 starts a new stream.
    pieces.drain(..pieces.iter().rposition(|piece| piece.at == 0 && piece.delivery.is_delivered).unwrap_or(0));
    sort_by_key(&mut pieces, |piece| (piece.at, !piece.delivery.is_delivered));
    pieces.dedup_by_key(|piece| piece.at);
    Stream(pieces)
}
