//! Cell texts for the sockets' tables, in two forms: descriptions for display and names for a script's `expect`.

use crate::error::{Routine, SocketError, StreamError};
use crate::net::Reply;
use crate::socket::{Kind, ReadRoutine, SocketState, WriteRoutine};
use crate::wire::HEADER_BYTES;
use crate::wire::chunk_reader::StreamPosition;
use crate::wire::handshake::HelloError;

/// The name of a socket kind.
pub fn kind_word(kind: Kind) -> &'static str {
    match kind {
        Kind::Inbound => "inbound",
        Kind::Outbound => "outbound",
    }
}

pub fn routine_word(routine: Routine) -> &'static str {
    match routine {
        Routine::Read => "read",
        Routine::Write => "write",
    }
}

/// The colour tone of a socket state.
pub fn tone(state: SocketState) -> &'static str {
    match state {
        SocketState::Open => "good",
        SocketState::Errored => "bad",
        SocketState::Closed | SocketState::Closing => "",
        _ => "joining",
    }
}

/// An error's message, prefixed with its code in the first implementation, for a cell.
pub fn error_word(error: SocketError) -> String {
    let text = error.to_string();
    let text = text.trim_end_matches('.');
    match error.code() {
        Some(code) => format!("{code}: {text}"),
        None => text.to_owned(),
    }
}

/// What a read routine waits for.
pub fn read_label(routine: ReadRoutine) -> String {
    match routine {
        ReadRoutine::Stopped => String::new(),
        ReadRoutine::Waits(StreamPosition::Header { has }) => format!("a header, {has} of {HEADER_BYTES} bytes"),
        ReadRoutine::Waits(StreamPosition::Body { has, of }) => format!("a body, {has} of {of} bytes"),
        ReadRoutine::Waits(StreamPosition::Skips { left }) => format!("the rest of a bad chunk, {left} bytes"),
        ReadRoutine::Runs => "there are bytes to read".to_owned(),
        ReadRoutine::BlockedBySink => "room in the sink".to_owned(),
        ReadRoutine::StuckAt { nonce } => format!("somebody who takes nonce {nonce}"),
    }
}

/// What a write routine waits for.
pub fn write_label(routine: WriteRoutine, writers: usize) -> String {
    let what = match routine {
        WriteRoutine::Stopped => return String::new(),
        WriteRoutine::WaitsForData => "something to write",
        WriteRoutine::WaitsForCredit => "the peer to read",
    };
    if writers == 0 { what.to_owned() } else { format!("{what}; {writers} writers wait") }
}

/// An error's name for a script's `expect`, followed by a colon and a detail if the name covers several causes.
pub fn error_name(error: SocketError) -> String {
    let (name, what) = match error {
        SocketError::MissingRequiredArg => ("MissingRequiredArg", ""),
        SocketError::RequestTimedOut { .. } => ("RequestTimedOut", ""),
        SocketError::UndefinedSocketType => ("UndefinedSocketType", ""),
        SocketError::PeerHangUp { inside: false } => ("PeerHangUp", ""),
        SocketError::PeerHangUp { inside: true } => ("PeerHangUp", "inside"),
        SocketError::UnexpectedSocketError(broken) => ("UnexpectedSocketError", stream_error_name(broken)),
        SocketError::PayloadTooBig { .. } => ("PayloadTooBig", ""),
        SocketError::IoStartFailed(routine) => ("IOStartFailed", routine_word(routine)),
        SocketError::InvalidFlags(_) => ("InvalidFlags", ""),
        SocketError::Undecodable => ("Undecodable", ""),
        SocketError::UnfinishedPayload => ("UnfinishedPayload", ""),
        SocketError::BadHello(bad) => ("BadHello", bad_hello_name(bad)),
        SocketError::NotOpen(state) => ("NotOpen", state.word()),
        SocketError::StreamEnded => ("StreamEnded", ""),
        SocketError::TooManyWriters => ("TooManyWriters", ""),
        SocketError::TooManyRequests => ("TooManyRequests", ""),
    };
    if what.is_empty() { name.to_owned() } else { format!("{name}:{what}") }
}

fn stream_error_name(broken: StreamError) -> &'static str {
    match broken {
        StreamError::Gap { .. } => "gap",
        StreamError::Overrun => "overrun",
        StreamError::MovedEnd => "moved-end",
        StreamError::Write => "write",
        StreamError::Flush => "flush",
        StreamError::Read => "read",
        StreamError::LateAnswer(_) => "late-answer",
        StreamError::DialRefused => "dial-refused",
        StreamError::DialTimedOut => "dial-timed-out",
        StreamError::OpenedCallback => "callback",
    }
}

fn bad_hello_name(bad: HelloError) -> &'static str {
    match bad {
        HelloError::Length(_) => "length",
        HelloError::Key => "key",
        HelloError::Signature => "signature",
        HelloError::Echo => "echo",
        HelloError::TimedOut => "timed-out",
    }
}

/// A command's outcome for a cell, such as `hello`, `alive` or `RequestTimedOut`.
pub fn reply_name(reply: &Reply) -> String {
    match reply {
        Reply::Answered(text) => text.clone(),
        Reply::Alive => "alive".to_owned(),
        Reply::NotAlive => "dead".to_owned(),
        Reply::Refused(error) => error_name(*error),
        Reply::NotConfigured(_) => "NotConfigured".to_owned(),
        Reply::IsStopped => "Stopped".to_owned(),
        Reply::NoSocket => "NoSocket".to_owned(),
        Reply::Itself => "Itself".to_owned(),
        Reply::TooMuchWaits => "TooMuchWaits".to_owned(),
        Reply::PoolIsFull => "PoolIsFull".to_owned(),
        Reply::NotTaken => "NotTaken".to_owned(),
        Reply::TooLarge => "TooLarge".to_owned(),
        Reply::Opens(_)
        | Reply::Reuses(_)
        | Reply::Closes(_)
        | Reply::Stopped
        | Reply::EndsStream
        | Reply::Wrote(_)
        | Reply::BroadcastStarted(_)
        | Reply::WillFail(_)
        | Reply::Stalled
        | Reply::Drained => "done".to_owned(),
    }
}

/// What a read routine waits for, for a script's `expect`.
pub fn read_name(routine: ReadRoutine) -> String {
    match routine {
        ReadRoutine::Stopped => "stopped".to_owned(),
        ReadRoutine::Waits(StreamPosition::Header { has }) => format!("header:{has}/{HEADER_BYTES}"),
        ReadRoutine::Waits(StreamPosition::Body { has, of }) => format!("body:{has}/{of}"),
        ReadRoutine::Waits(StreamPosition::Skips { left }) => format!("skips:{left}"),
        ReadRoutine::Runs => "runs".to_owned(),
        ReadRoutine::BlockedBySink => "blocked".to_owned(),
        ReadRoutine::StuckAt { nonce } => format!("stuck:{nonce}"),
    }
}

/// What a write routine waits for, for a script's `expect`.
pub fn write_name(routine: WriteRoutine, writers: usize) -> String {
    let what = match routine {
        WriteRoutine::Stopped => "stopped",
        WriteRoutine::WaitsForData => "data",
        WriteRoutine::WaitsForCredit => "credit",
    };
    if writers == 0 { what.to_owned() } else { format!("{what}:{writers}") }
}
