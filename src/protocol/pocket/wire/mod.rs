//! The wire format: fragments of a byte stream, flow control messages, and the nine-byte chunk header.

pub mod chunk_reader;
pub mod decoded;
pub mod domain_message;
pub mod handshake;
pub(crate) mod summary;

use std::sync::Arc;

use serde::{Deserialize, Serialize};

/// The size of a chunk header.
pub const HEADER_BYTES: u32 = 9;

/// One message on a connection. Each direction is a separate byte stream, and `at` is an offset into it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Wire {
    /// The next fragment of the stream. A duplicate is dropped, and a gap is fatal.
    Bytes { at: u64, bytes: Arc<[u8]> },
    /// Flow control: the peer may send up to this offset.
    Credit { upto: u64 },
    /// The stream ends here.
    End { at: u64 },
    /// A keepalive probe. `at` is the number of bytes sent, so a receiver that has fewer can detect the gap.
    Probe { at: u64 },
    /// The response to a probe. It repeats the current credit in case that was lost.
    Alive { upto: u64 },
}

/// A body's encoding. The fourth value of the two bits is reserved.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Encoding {
    #[default]
    Binary,
    Utf8,
    Json,
}

impl Encoding {
    /// The encoding's lowercase name.
    pub fn word(self) -> &'static str {
        match self {
            Self::Binary => "binary",
            Self::Utf8 => "utf8",
            Self::Json => "json",
        }
    }

    fn bits(self) -> u8 {
        match self {
            Self::Binary => 0,
            Self::Utf8 => 1,
            Self::Json => 2,
        }
    }

    fn of_bits(bits: u8) -> Option<Self> {
        match bits {
            0 => Some(Self::Binary),
            1 => Some(Self::Utf8),
            2 => Some(Self::Json),
            _ => None,
        }
    }
}

/// A nine-byte chunk header: flags, nonce (big-endian) and body length (big-endian).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Header {
    /// Flags, bits 0 and 1.
    pub encoding: Encoding,
    /// Bit 2: an error, or the end of a series.
    pub is_error: bool,
    /// Bit 4: the body is a domain message, which the network module decodes.
    pub is_domain: bool,
    /// Bit 5: this is the response to the request with this nonce. Requires a nonce.
    pub is_response: bool,
    /// Bit 6: more chunks of this payload follow.
    pub has_more: bool,
    /// 0 if the chunk is neither a request nor a response. Bit 3 is set if it is nonzero.
    pub nonce: u32,
    /// The length of the body in bytes.
    pub length: u32,
}

/// An invalid header. It retains the declared length so that a reader can skip the body.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct HeaderError {
    pub flags: u8,
    pub length: u32,
}

impl Header {
    const ERROR: u8 = 1 << 2;
    const NONCE: u8 = 1 << 3;
    const DOMAIN: u8 = 1 << 4;
    const RESPONSE: u8 = 1 << 5;
    const MORE: u8 = 1 << 6;
    const RESERVED: u8 = 1 << 7;

    /// The flags byte.
    pub fn flags(&self) -> u8 {
        let flag = |is_set: bool, bit: u8| if is_set { bit } else { 0 };
        self.encoding.bits()
            | flag(self.is_error, Self::ERROR)
            | flag(self.nonce != 0, Self::NONCE)
            | flag(self.is_domain, Self::DOMAIN)
            | flag(self.is_response, Self::RESPONSE)
            | flag(self.has_more, Self::MORE)
    }

    /// Encodes the header.
    ///
    /// ```
    /// # mod consensus_lab { pub use consensus_lab_api::*; pub mod protocol { pub use consensus_lab_sockets as pocket; } }
    /// use consensus_lab::protocol::pocket::wire::Header;
    /// let header = Header { nonce: 7, length: 258, ..Header::default() };
    /// assert_eq!(header.encode(), [0b1000, 0, 0, 0, 7, 0, 0, 1, 2]);
    /// assert_eq!(Header::decode(header.encode()), Ok(header));
    /// ```
    pub fn encode(&self) -> [u8; HEADER_BYTES as usize] {
        let [n0, n1, n2, n3] = self.nonce.to_be_bytes();
        let [l0, l1, l2, l3] = self.length.to_be_bytes();
        [self.flags(), n0, n1, n2, n3, l0, l1, l2, l3]
    }

    /// Decodes a header. A decoded header encodes back to the same bytes.
    ///
    /// # Errors
    /// Fails for the reserved encoding or bit, a nonce that contradicts its flag, or a response without a nonce.
    pub fn decode(bytes: [u8; HEADER_BYTES as usize]) -> Result<Self, HeaderError> {
        let [flags, n0, n1, n2, n3, l0, l1, l2, l3] = bytes;
        let nonce = u32::from_be_bytes([n0, n1, n2, n3]);
        let length = u32::from_be_bytes([l0, l1, l2, l3]);
        let has = |bit: u8| flags & bit != 0;
        let bad = HeaderError { flags, length };
        let encoding = Encoding::of_bits(flags & 0b11).ok_or(bad)?;
        if has(Self::RESERVED) || has(Self::NONCE) != (nonce != 0) || (has(Self::RESPONSE) && nonce == 0) {
            return Err(bad);
        }
        Ok(Self {
            encoding,
            is_error: has(Self::ERROR),
            is_domain: has(Self::DOMAIN),
            is_response: has(Self::RESPONSE),
            has_more: has(Self::MORE),
            nonce,
            length,
        })
    }
}

/// A header and its body.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Chunk {
    pub header: Header,
    pub body: Vec<u8>,
}

impl Chunk {
    /// Encodes the chunk, header first.
    pub fn encode(&self) -> Vec<u8> {
        [&self.header.encode()[..], &self.body].concat()
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn what_is_decoded_encodes_to_the_same_bytes(bytes: [u8; HEADER_BYTES as usize]) {
            match Header::decode(bytes) {
                Ok(header) => prop_assert_eq!(header.encode(), bytes),
                Err(bad) => prop_assert_eq!((bad.flags, &bad.length.to_be_bytes()[..]), (bytes[0], &bytes[5..])),
            }
        }
    }

    #[test]
    fn invalid_flags_are_rejected() {
        let decode = |flags, nonce| Header::decode([flags, 0, 0, 0, nonce, 0, 0, 0, 1]).is_ok();
        assert!(decode(0, 0) && decode(0b0100_0010, 0) && decode(0b0010_1000, 1));
        // The reserved encoding, the reserved bit (twice), an unflagged nonce, a missing nonce, and a response
        // without a nonce.
        for (flags, nonce) in [(0b11, 0), (0b1000_0000, 0), (0xE0, 0), (0, 1), (0b1000, 0), (0b0010_0000, 0)] {
            assert!(!decode(flags, nonce), "{flags:#010b} with nonce {nonce}");
        }
    }
}
