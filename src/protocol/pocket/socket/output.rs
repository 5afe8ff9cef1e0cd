//! What a socket asks for: messages, timers, callbacks and packets.

use serde::{Deserialize, Serialize};

use crate::wire::Wire;
use crate::wire::chunk_reader::Packet;

use super::note::SocketNote;
use super::types::SocketTimer;

/// What a socket asks for, in order.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Output {
    Send(Wire),
    CloseLink,
    /// The callback for an opened socket. At most once.
    Opened,
    /// The callback for a closed socket. At most once, and only after `Opened`: a socket that was never announced just
    /// is closed, as its state says.
    Closed,
    SetTimer(SocketTimer, u32),
    CancelTimer(SocketTimer),
    /// The answer to a request. After this, nothing more is said of it.
    Answered {
        nonce: u32,
        packet: Packet,
    },
    /// A request's deadline passed (error 119).
    TimedOut {
        nonce: u32,
    },
    /// The socket closed before the request was answered.
    Abandoned {
        nonce: u32,
    },
    /// The link has taken all of a payload.
    Taken {
        receipt: u32,
    },
    /// A payload was dropped before the link had taken all of it.
    NotTaken {
        receipt: u32,
    },
    /// So many payloads of the consensus were dropped when the socket closed.
    Lost(u32),
    Note(SocketNote),
}
