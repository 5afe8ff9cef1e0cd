//! An incremental parser that splits a byte stream into chunks and reassembles them into packets.
//!
//! An invalid chunk is skipped by the length in its header, so the parser stays aligned with the next one. Memory use
//! depends on the bytes accepted and never on the declared length: a header that announces 4 GiB allocates nothing.

use serde::{Deserialize, Serialize};

use super::{Chunk, Encoding, HEADER_BYTES, Header, HeaderError};
use crate::error::SocketError;

/// Maximum size of a reassembled payload, in bytes.
pub const PAYLOAD_BYTES_MAX: u32 = 1 << 22;

const HEADER_LEN: usize = HEADER_BYTES as usize;

/// A rejected chunk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ChunkError {
    pub error: SocketError,
    /// The chunk's header, unless the header itself is invalid.
    pub header: Option<Header>,
}

/// The reader's position within a chunk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum StreamPosition {
    /// In a header, with `has` bytes read. 0 is a chunk boundary.
    Header {
        has: u32,
    },
    Body {
        has: u32,
        of: u32,
    },
    /// Within a body that is skipped.
    Skips {
        left: u32,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Step {
    Header { has: Vec<u8> },
    Body { header: Header, body: Vec<u8> },
    Skip { left: u32 },
}

/// Finds the chunks in a stream of bytes.
///
/// ```
/// # mod consensus_lab { pub use consensus_lab_api::*; pub mod protocol { pub use consensus_lab_sockets as pocket; } }
/// use consensus_lab::protocol::pocket::wire::chunk_reader::ChunkReader;
/// use consensus_lab::protocol::pocket::wire::{Chunk, Header};
///
/// let chunk = Chunk { header: Header { length: 2, ..Header::default() }, body: vec![7, 8] };
/// let mut reader = ChunkReader::default();
/// let bytes = chunk.encode();
/// assert_eq!(reader.feed(&bytes[..10], 4_087), (10, None));
/// assert_eq!(reader.feed(&bytes[10..], 4_087), (1, Some(Ok(chunk))));
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChunkReader(Step);

impl Default for ChunkReader {
    fn default() -> Self {
        Self(Step::Header { has: Vec::new() })
    }
}

impl ChunkReader {
    /// Consumes bytes up to the end of the current chunk. Returns the number consumed, and the chunk if it was
    /// completed or rejected. A body longer than `body_max` is rejected.
    pub fn feed(&mut self, bytes: &[u8], body_max: u32) -> (usize, Option<Result<Chunk, ChunkError>>) {
        let mut at = 0;
        while at < bytes.len() {
            let rest = &bytes[at..];
            let (taken, found) = match &mut self.0 {
                Step::Header { has } => {
                    let taken = rest.len().min(HEADER_LEN - has.len());
                    has.extend_from_slice(&rest[..taken]);
                    (taken, <[u8; HEADER_LEN]>::try_from(&has[..]).ok().and_then(|header| self.begin(header, body_max)))
                }
                Step::Body { header, body } => {
                    let missing = header.length as usize - body.len();
                    let taken = rest.len().min(missing);
                    body.extend_from_slice(&rest[..taken]);
                    let found = (taken == missing).then(|| Chunk { header: *header, body: std::mem::take(body) });
                    (taken, found.map(Ok))
                }
                Step::Skip { left } => {
                    let taken = rest.len().min(*left as usize);
                    *left -= taken as u32;
                    (taken, None)
                }
            };
            at += taken;
            let is_over = match (&self.0, &found) {
                (Step::Skip { left }, _) => *left == 0,
                (_, found) => found.is_some(),
            };
            if is_over {
                *self = Self::default();
            }
            if found.is_some() {
                return (at, found);
            }
        }
        (at, None)
    }

    /// Handles a complete header.
    fn begin(&mut self, bytes: [u8; HEADER_LEN], body_max: u32) -> Option<Result<Chunk, ChunkError>> {
        let (length, rejected) = match Header::decode(bytes) {
            Ok(header) if header.length == 0 => return Some(Ok(Chunk { header, body: Vec::new() })),
            Ok(header) if header.length <= body_max => {
                self.0 = Step::Body { header, body: Vec::new() };
                return None;
            }
            Ok(header) => {
                let error = SocketError::PayloadTooBig { got: header.length, accepted: body_max };
                (header.length, ChunkError { error, header: Some(header) })
            }
            Err(HeaderError { flags, length }) => {
                (length, ChunkError { error: SocketError::InvalidFlags(flags), header: None })
            }
        };
        self.0 = Step::Skip { left: length };
        Some(Err(rejected))
    }

    /// The position within the current chunk.
    pub fn place(&self) -> StreamPosition {
        match &self.0 {
            Step::Header { has } => StreamPosition::Header { has: has.len() as u32 },
            Step::Body { header, body } => StreamPosition::Body { has: body.len() as u32, of: header.length },
            Step::Skip { left } => StreamPosition::Skips { left: *left },
        }
    }

    /// Whether a chunk is partially read.
    pub fn is_inside(&self) -> bool {
        self.place() != StreamPosition::Header { has: 0 }
    }

    /// The number of buffered bytes.
    pub fn held_bytes(&self) -> usize {
        match &self.0 {
            Step::Header { has } => has.len(),
            Step::Body { body, .. } => body.len(),
            Step::Skip { .. } => 0,
        }
    }
}

/// A reassembled payload with its header flags.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Packet {
    /// 0 if the packet is neither a request nor a response.
    pub nonce: u32,
    pub is_response: bool,
    pub is_error: bool,
    pub is_domain: bool,
    pub encoding: Encoding,
    pub body: Vec<u8>,
}

/// Reassembles payloads from their chunks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Parts {
    /// The header fields shared by all parts of the current payload.
    of: Option<Header>,
    body: Vec<u8>,
    /// Whether a part was rejected, so the remaining parts are dropped.
    is_spoilt: bool,
}

impl Parts {
    /// Adds the next chunk. Returns any error in the previous or current payload, and the packet that it completes.
    ///
    /// An incomplete payload is never delivered. Chunks have no sequence numbers, so if the last part of a damaged
    /// payload is unreadable, the following chunks are dropped too, up to one without the continuation bit.
    pub fn take(&mut self, chunk: Chunk) -> (Option<SocketError>, Option<Packet>) {
        let Chunk { header, body } = chunk;
        let common = Header { has_more: false, length: 0, ..header };
        if self.is_spoilt {
            self.is_spoilt = header.has_more;
            return (None, None);
        }
        let mut error = None;
        if self.of.is_some_and(|of| of != common) {
            error = Some(SocketError::UnfinishedPayload);
            *self = Self::default();
        }
        let got = self.body.len() + body.len();
        if got > PAYLOAD_BYTES_MAX as usize {
            *self = Self { is_spoilt: header.has_more, ..Self::default() };
            let got = u32::try_from(got).unwrap_or(u32::MAX);
            return (Some(SocketError::PayloadTooBig { got, accepted: PAYLOAD_BYTES_MAX }), None);
        }
        if self.body.is_empty() {
            self.body = body;
        } else {
            self.body.extend_from_slice(&body);
        }
        if header.has_more {
            self.of = Some(common);
            return (error, None);
        }
        let Header { nonce, is_response, is_error, is_domain, encoding, .. } = header;
        let body = std::mem::take(self).body;
        (error, Some(Packet { nonce, is_response, is_error, is_domain, encoding, body }))
    }

    /// Discards the current payload after one of its chunks was rejected.
    pub fn spoil(&mut self, header: Option<Header>) {
        let has_more = header.map_or(self.is_inside(), |header| header.has_more);
        *self = Self { is_spoilt: has_more, ..Self::default() };
    }

    /// Whether the next chunk belongs to a discarded payload.
    pub fn is_spoilt(&self) -> bool {
        self.is_spoilt
    }

    /// Whether a payload is partially read.
    pub fn is_inside(&self) -> bool {
        self.of.is_some() || self.is_spoilt
    }

    /// The number of buffered bytes.
    pub fn held_bytes(&self) -> usize {
        self.body.len()
    }
}

#[cfg(test)]
mod tests;
