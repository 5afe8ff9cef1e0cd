//! The socket handshake: building and verifying the 98-byte hello.
//!
//! Before its first chunk, each end sends a hello: a two-byte big-endian length (always 96), a 32-byte ephemeral
//! ed25519 public key, and that key's 64-byte signature of [`SIGNED`]. Any other length is rejected as soon as its two
//! bytes arrive, without buffering or allocating for the rest.
//!
//! **Security.** A hello proves only that it was signed with the key that it presents. It does not identify the peer,
//! it can be replayed, and later traffic is neither encrypted nor signed. This matches the first implementation's
//! draft. A peer that reflects a node's own hello is rejected.
//!
//! **Keys.** Steps are deterministic and have no RNG, so the key is derived from the node's name, the connection and
//! the direction. Anyone who knows these can derive it. A real node would generate a random key.

use ed25519_dalek::{Signature, Signer, SigningKey, VerifyingKey};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha512};
use thiserror::Error;

use crate::node::{Connection, NodeId, Roster};

/// The text that each end signs.
pub const SIGNED: &[u8] = b"pocket network v1 handshake";
const KEY_BYTES: usize = 32;
/// The size of a hello without its length prefix: a key and a signature.
pub const HELLO_BYTES: usize = KEY_BYTES + 64;
/// The size of a hello including its two-byte length prefix.
pub const HELLO_WIRE_BYTES: usize = 2 + HELLO_BYTES;

/// The ephemeral public key that a peer presented.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct PeerId(pub [u8; KEY_BYTES]);

impl PeerId {
    /// Its first six hexadecimal digits.
    pub fn short(&self) -> String {
        let [one, two, three, ..] = self.0;
        format!("{one:02x}{two:02x}{three:02x}")
    }
}

/// Why a handshake failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, Error)]
#[non_exhaustive]
pub enum HelloError {
    #[error("it is {0} bytes long and not {HELLO_BYTES}")]
    Length(u16),
    #[error("the key is none")]
    Key,
    #[error("the signature does not fit")]
    Signature,
    #[error("it is one's own")]
    Echo,
    #[error("it did not come in time")]
    TimedOut,
}

/// Derives the signing key of one end of a connection deterministically, since a step has no RNG.
fn key_of(me: NodeId, roster: &Roster, over: Connection) -> SigningKey {
    let direction = if over.dialler == me { 0 } else { 1 };
    let mut hasher = Sha512::new();
    hasher.update(SIGNED);
    for word in [roster.name(me), roster.name(over.dialler)] {
        hasher.update(u64::try_from(word.len()).unwrap_or(u64::MAX).to_be_bytes());
        hasher.update(word);
    }
    hasher.update(over.attempt.to_be_bytes());
    hasher.update([direction]);
    let digest: [u8; 64] = hasher.finalize().into();
    let mut secret = [0; KEY_BYTES];
    secret.copy_from_slice(&digest[..KEY_BYTES]);
    SigningKey::from_bytes(&secret)
}

/// Builds the length-prefixed hello for one end of a connection.
pub fn hello(me: NodeId, roster: &Roster, over: Connection) -> [u8; HELLO_WIRE_BYTES] {
    let key = key_of(me, roster, over);
    let mut bytes = [0; HELLO_WIRE_BYTES];
    let (length, rest) = bytes.split_at_mut(2);
    length.copy_from_slice(&(HELLO_BYTES as u16).to_be_bytes());
    rest[..KEY_BYTES].copy_from_slice(key.verifying_key().as_bytes());
    rest[KEY_BYTES..].copy_from_slice(&key.sign(SIGNED).to_bytes());
    bytes
}

/// Validates a hello's length prefix.
///
/// # Errors
/// Fails for any length other than [`HELLO_BYTES`].
pub fn check_length(length: [u8; 2]) -> Result<(), HelloError> {
    match u16::from_be_bytes(length) {
        length if usize::from(length) == HELLO_BYTES => Ok(()),
        length => Err(HelloError::Length(length)),
    }
}

/// Extracts the key from a hello without verifying the signature.
pub fn id_of(received: &[u8; HELLO_WIRE_BYTES]) -> PeerId {
    let mut key = [0; KEY_BYTES];
    key.copy_from_slice(&received[2..2 + KEY_BYTES]);
    PeerId(key)
}

/// Verifies a peer's hello and returns its key. `own` is this end's key.
///
/// # Errors
/// Fails for a wrong length, an invalid key or signature, or a reflection of this end's own hello.
pub fn verify(received: &[u8; HELLO_WIRE_BYTES], own: Option<PeerId>) -> Result<PeerId, HelloError> {
    check_length([received[0], received[1]])?;
    let PeerId(key) = id_of(received);
    let mut signature = [0; 64];
    signature.copy_from_slice(&received[2 + KEY_BYTES..]);
    if own == Some(PeerId(key)) {
        return Err(HelloError::Echo);
    }
    let verifier = VerifyingKey::from_bytes(&key).map_err(|_| HelloError::Key)?;
    verifier.verify_strict(SIGNED, &Signature::from_bytes(&signature)).map_err(|_| HelloError::Signature)?;
    Ok(PeerId(key))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ends() -> (Roster, Connection) {
        let mut roster = Roster::default();
        ["b", "c"].iter().for_each(|name| _ = roster.add(name).expect("the name is new"));
        (roster, Connection { dialler: NodeId(0), attempt: 0 })
    }

    #[test]
    fn a_hello_shows_the_key_that_signed_it_and_each_end_of_each_connection_has_another() {
        let (roster, over) = ends();
        let again = Connection { attempt: 1, ..over };
        let hellos = [(0, over), (1, over), (0, again), (1, again)].map(|(me, over)| hello(NodeId(me), &roster, over));
        for (place, received) in hellos.iter().enumerate() {
            for (other, own) in hellos.iter().enumerate() {
                let expected = if place == other { Err(HelloError::Echo) } else { Ok(received[2..34].to_vec()) };
                assert_eq!(
                    verify(received, Some(id_of(own))).map(|peer| peer.0.to_vec()),
                    expected,
                    "{place} to {other}"
                );
            }
        }
        assert_eq!(hellos[0], hello(NodeId(0), &roster, over), "the hello is deterministic");
    }

    #[test]
    fn a_hello_with_any_byte_changed_is_refused() {
        let (roster, over) = ends();
        let own = Some(id_of(&hello(NodeId(0), &roster, over)));
        let received = hello(NodeId(1), &roster, over);
        for place in 0..received.len() {
            let mut changed = received;
            changed[place] ^= 1;
            assert!(verify(&changed, own).is_err(), "byte {place}");
        }
        // A small-order key would verify any message, so it must be rejected.
        let mut zero = [0; HELLO_WIRE_BYTES];
        zero[1] = received[1];
        assert!(verify(&zero, own).is_err());
    }

    #[test]
    fn a_hello_of_another_length_is_refused_by_its_first_two_bytes() {
        for length in [0, 1, 95, 97, u16::MAX] {
            assert_eq!(check_length(length.to_be_bytes()), Err(HelloError::Length(length)));
        }
        assert_eq!(check_length([0, 96]), Ok(()));
    }
}
