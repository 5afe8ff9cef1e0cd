//! What a client may ask for.

use crate::Raft;
use crate::message::{Change, Request};
use crate::node::{Answer, Context};
use crate::storage::entry::{ClientSession, Command, fit, is_short};

/// Which keys and values are valid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limits {
    /// Short words, which fit a table.
    Simulated,
    /// Any text, except for the word that stands for a missing value.
    RealTime,
}

const NOT_SHORT: &str = "Keys, values and clients' names have 1 to 40 characters.";

impl Limits {
    pub fn of(ctx: &Context<Raft>) -> Self {
        if ctx.is_real_time { Self::RealTime } else { Self::Simulated }
    }

    fn check(self, key: &str, value: Option<&str>) -> Result<(), &'static str> {
        match self {
            Self::Simulated if !is_word(key) || !value.is_none_or(is_word) => Err(NOT_SHORT),
            Self::RealTime if key.is_empty() || !fit(key, value.unwrap_or_default()) => {
                Err("A key has 1 to 1,000 bytes, and a value at most 32,000.")
            }
            _ => Ok(()),
        }
    }

    fn check_new(self, key: &str, value: &str) -> Result<(), &'static str> {
        if self == Self::RealTime && value == Answer::EMPTY {
            return Err("“nothing” stands for a missing key. Delete the key, or store the text as JSON.");
        }
        self.check(key, Some(value))
    }
}

fn is_word(text: &str) -> bool {
    !text.is_empty() && is_short(text)
}

/// Validates a request.
///
/// # Errors
/// A message that describes the problem.
pub fn check(request: &Request, limits: Limits) -> Result<(), &'static str> {
    let session = match request {
        Request::Write { command, session } => {
            match command {
                Command::Write { key, value } => {
                    limits.check_new(key.as_deref().unwrap_or(Command::PLAIN_KEY), value)?
                }
                Command::Increase { key, .. } | Command::Delete { key } => limits.check(key, None)?,
                Command::Noop | Command::Change(_) | Command::CompareAndSet { .. } | Command::Extend => {
                    return Err("A client cannot ask for that.");
                }
            }
            session
        }
        Request::CompareAndSet { key, .. } if key.contains('=') => return Err("A key cannot contain “=”."),
        Request::CompareAndSet { key, expected, value, session } => {
            limits.check(key, Some(expected))?;
            limits.check_new(key, value)?;
            session
        }
        Request::Read { key, session } => {
            limits.check(key, None)?;
            session
        }
        Request::Change(Change::Replace { voters, .. }) if voters.is_empty() => {
            return Err("A cluster needs at least one member.");
        }
        Request::Transfer { .. } | Request::Change(_) | Request::Compact { .. } => &None,
    };
    let is_valid = |session: &ClientSession| is_word(&session.client) && session.serial > 0;
    match limits {
        _ if session.as_ref().is_none_or(is_valid) => Ok(()),
        Limits::Simulated => Err(NOT_SHORT),
        Limits::RealTime => Err("A client's name has 1 to 40 characters, and its serial numbers start at 1."),
    }
}
