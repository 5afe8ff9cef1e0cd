//! The bytes of a message over sockets. Stored runs compare how many bytes the sockets have carried, so these must not
//! change.
//!
//! They are postcard's, except that an unknown answer travels as a failed one whose reason begins with [`UNKNOWN`].

use crate::message::Message;
use crate::node::{Answer, wire};

const UNKNOWN: &str = "unknown: ";
/// Precedes the reason of a failure that would otherwise be misread.
const ESCAPE: &str = "\0";

pub fn encode(message: &Message) -> Option<Vec<u8>> {
    let Message::ClientResponse { ticket, answer } = message else { return wire::encode(message) };
    let answer = match answer {
        Answer::Unknown(why) => Answer::Failed([UNKNOWN, why].concat()),
        Answer::Failed(why) if why.starts_with(UNKNOWN) || why.starts_with(ESCAPE) => {
            Answer::Failed([ESCAPE, why].concat())
        }
        Answer::Done(_) | Answer::Failed(_) => answer.clone(),
    };
    wire::encode(&Message::ClientResponse { ticket: *ticket, answer })
}

pub fn decode(bytes: &[u8]) -> Option<Message> {
    let mut message = wire::decode(bytes)?;
    if let Message::ClientResponse { answer, .. } = &mut message
        && let Answer::Failed(text) = answer
    {
        *answer = match text.strip_prefix(UNKNOWN) {
            Some(why) => Answer::unknown(why),
            None => Answer::failed(text.strip_prefix(ESCAPE).unwrap_or(text)),
        };
    }
    Some(message)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn answers_keep_their_bytes_and_their_kind() {
        for (answer, tail) in [
            (Answer::Done("x=1".to_owned()), &b"\x00\x03x=1"[..]),
            (Answer::failed("no"), b"\x01\x02no"),
            (Answer::unknown("no"), b"\x01\x0bunknown: no"),
            (Answer::failed("unknown: no"), b"\x01\x0c\0unknown: no"),
            (Answer::failed("\0"), b"\x01\x02\0\0"),
        ] {
            let message = Message::ClientResponse { ticket: 5, answer };
            let bytes = encode(&message).expect("a message can be serialized");
            assert_eq!(&bytes[2..], tail);
            assert_eq!(decode(&bytes), Some(message));
        }
    }
}
