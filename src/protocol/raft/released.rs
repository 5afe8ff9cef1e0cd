//! Converts between what the handlers use and the released types, which are exhaustive and cannot get another variant.
//! No other file knows the reserved numbers or these texts. They are part of packets, stores and scripts, so they must
//! not change.
//!
//! | what | released as |
//! |---|---|
//! | an [`AnswerTimer`] | [`Timer::Answer`] with the ticket, or with 0 for the pending entries |
//! | an [`UpdateResult`] | the text of an [`Answer`] |
//! | the session of a node that forwards a request | a [`ClientSession`] whose name is `#` and the node's id |
//! | a compare-and-set in the log | a [`Command::Write`] with a condition, serialized as a variant of its own |

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::clients::answers::AnswerTimer;
use crate::clients::response::{Response, UpdateResult};
use crate::members::membership::Membership;
use crate::message::{Request, Timer};
use crate::node::{Answer, AnswerKind, NodeId};
use crate::storage::entry::{ClientSession, Command, Proposal};

/// Tickets start at 1, so no forwarded request has this one.
const PENDING_TICKET: u64 = 0;
/// Starts the name of a forwarding node's session. No client of a script can have such a name.
const FORWARDER: char = '#';

impl From<AnswerTimer> for Timer {
    fn from(timer: AnswerTimer) -> Self {
        match timer {
            AnswerTimer::Pending => Self::Answer(PENDING_TICKET),
            AnswerTimer::Forwarded(ticket) => Self::Answer(ticket),
        }
    }
}

impl AnswerTimer {
    /// The meaning of the number in a [`Timer::Answer`].
    pub fn decode(number: u64) -> Self {
        if number == PENDING_TICKET { Self::Pending } else { Self::Forwarded(number) }
    }
}

impl From<UpdateResult<'_>> for Answer {
    fn from(result: UpdateResult<'_>) -> Self {
        match result {
            UpdateResult::Holds { key, value } => Self::Done([key, "=", value].concat()),
            UpdateResult::Mismatch { key, expected } => Self::failed(&[key, " is not ", expected].concat()),
            UpdateResult::Stored => Self::Done("stored".to_owned()),
            UpdateResult::Succeeded => Self::Done("done".to_owned()),
        }
    }
}

/// Whether this is the refusal of a compare-and-set that found another value.
pub fn is_mismatch(request: &Request, why: &str) -> bool {
    let Request::CompareAndSet { key, expected, .. } = request else { return false };
    why == Answer::from(UpdateResult::Mismatch { key, expected }).text()
}

// The decoder has no wording of its own: it compares with what the encoder writes.
impl Response {
    /// The result in an answer to a request for `key`, if it has one.
    pub fn of(request: &Request, key: &str, answer: &Answer) -> Option<Self> {
        let has_result = match answer.kind() {
            AnswerKind::Done => true,
            AnswerKind::Failed => is_mismatch(request, answer.text()),
            AnswerKind::Unknown => false,
        };
        has_result.then(|| Self::decode(request, key, answer.text()))
    }

    /// The same for the text of an answer that is known to have a result.
    pub fn decode(request: &Request, key: &str, text: &str) -> Self {
        if matches!(request, Request::Read { .. }) {
            Self::Value(text.into())
        } else if is_mismatch(request, text) {
            Self::Mismatch
        } else if let Some(value) = text.strip_prefix(Answer::from(UpdateResult::Holds { key, value: "" }).text()) {
            Self::Value(value.into())
        } else if text == Answer::from(UpdateResult::Stored).text() {
            Self::Stored
        } else {
            Self::Succeeded
        }
    }
}

impl ClientSession {
    /// The session of a node that forwards a request for a client without one.
    pub(crate) fn of_forwarder(node: NodeId, ticket: u64) -> Self {
        Self { client: format!("{FORWARDER}{}", node.0).into(), serial: ticket }
    }

    pub(crate) fn is_of_forwarder(&self) -> bool {
        self.client.starts_with(FORWARDER)
    }
}

/// A serialized command with its condition. The variants of [`Command`] keep their encoding, because stored links
/// compare how many bytes the sockets have carried.
#[derive(Serialize, Deserialize)]
pub(crate) enum WireCommand {
    Noop,
    Write { key: Option<Arc<str>>, value: Arc<str> },
    Increase { key: Arc<str>, by: u32 },
    Change(Box<Membership>),
    CompareAndSet { key: Arc<str>, expected: Arc<str>, value: Arc<str> },
}

impl From<(WireCommand, Option<ClientSession>)> for Proposal {
    fn from((command, session): (WireCommand, Option<ClientSession>)) -> Self {
        let command = match command {
            WireCommand::Noop => Command::Noop,
            WireCommand::Write { key, value } => Command::Write { key, value },
            WireCommand::Increase { key, by } => Command::Increase { key, by },
            WireCommand::Change(members) => Command::Change(members),
            WireCommand::CompareAndSet { key, expected, value } => {
                return Self::compare_and_set(key, expected, value, session);
            }
        };
        Self::from((command, session))
    }
}

impl From<Proposal> for (WireCommand, Option<ClientSession>) {
    fn from(proposal: Proposal) -> Self {
        let command = match (proposal.command, proposal.expected) {
            (Command::Write { key: Some(key), value }, Some(expected)) => {
                WireCommand::CompareAndSet { key, expected, value }
            }
            (Command::Noop, _) => WireCommand::Noop,
            (Command::Write { key, value }, _) => WireCommand::Write { key, value },
            (Command::Increase { key, by }, _) => WireCommand::Increase { key, by },
            (Command::Change(members), _) => WireCommand::Change(members),
        };
        (command, proposal.session)
    }
}
