//! The sequential specification of one key, against which answers are checked. It shares no code with the store.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::clients::response::Response;
use crate::history::monitor::{Effect, Need, Sequential};
use crate::message::Request;
use crate::node::{Answer, fingerprint_of};
use crate::storage::entry::{ClientSession, Command};

type Value = Option<Arc<str>>;

/// An operation on a single key.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Operation {
    Read,
    Write(Arc<str>),
    Increase(u32),
    CompareAndSet { expected: Arc<str>, value: Arc<str> },
    Delete,
}

impl Sequential for Operation {
    type State = Value;
    type Response = Response;

    fn step(&self, before: &Value, response: Option<&Response>) -> Option<Value> {
        let after = match self {
            Self::Read => before.clone(),
            Self::Delete => None,
            Self::CompareAndSet { expected, .. } if text_of(before) != &**expected => {
                return matches!(response, None | Some(Response::Mismatch | Response::Stored)).then(|| before.clone());
            }
            Self::Write(value) | Self::CompareAndSet { value, .. } => Some(Arc::clone(value)),
            Self::Increase(by) => {
                let number = before.as_ref().map_or(Some(0_u64), |value| value.parse().ok());
                Some(Arc::from(number?.checked_add((*by).into())?.to_string()))
            }
        };
        match response {
            Some(Response::Mismatch) => None,
            Some(Response::Value(value)) if **value != *text_of(&after) => None,
            _ => Some(after),
        }
    }

    fn summary(&self, response: Option<&Response>) -> (Need, Effect) {
        let needs = |text: &str| Need::Label(label_of(text));
        let sets = |text: &str| Effect::Sets(label_of(text));
        // No value is empty in the simulator.
        let impossible = || (needs(""), Effect::Nothing);
        match (self, response) {
            (Self::Read, Some(Response::Value(value))) => (needs(value), Effect::Nothing),
            (Self::Read, _) | (_, Some(Response::Mismatch)) => (Need::Unknown, Effect::Nothing),
            (Self::Increase(by), Some(Response::Value(sum))) => match label_of(sum).checked_sub((*by).into()) {
                Some(before) => (Need::Label(before), sets(sum)),
                None => impossible(),
            },
            (Self::Increase(by), _) => (Need::Unknown, Effect::Adds((*by).into())),
            (Self::Write(value) | Self::CompareAndSet { value, .. }, Some(Response::Value(other)))
                if other != value =>
            {
                impossible()
            }
            (Self::Delete, _) => (Need::Nothing, sets(Answer::EMPTY)),
            (Self::Write(value), _) => (Need::Nothing, sets(value)),
            (Self::CompareAndSet { .. }, Some(Response::Stored)) => (Need::Unknown, Effect::Unknown),
            (Self::CompareAndSet { expected, value }, _) => (needs(expected), sets(value)),
        }
    }

    fn label(&self, state: &Value) -> u64 {
        label_of(text_of(state))
    }
}

fn text_of(value: &Value) -> &str {
    value.as_deref().unwrap_or(Answer::EMPTY)
}

/// A number is its own label, so that an increment adds to the label.
fn label_of(text: &str) -> u64 {
    if text == Answer::EMPTY { 0 } else { text.parse().unwrap_or_else(|_| fingerprint_of(&text)) }
}

/// Splits a request into key, operation and session; `None` if it does not access the store.
pub fn parts(request: &Request) -> Option<(Arc<str>, Operation, Option<&ClientSession>)> {
    match request {
        Request::Read { key, .. } => Some((Arc::clone(key), Operation::Read, None)),
        Request::Write { command: Command::Write { key, value }, session } => {
            let key = key.clone().unwrap_or_else(|| Arc::from(Command::PLAIN_KEY));
            Some((key, Operation::Write(Arc::clone(value)), session.as_ref()))
        }
        Request::Write { command: Command::Increase { key, by }, session } => {
            Some((Arc::clone(key), Operation::Increase(*by), session.as_ref()))
        }
        Request::Write { command: Command::Delete { key }, session } => {
            Some((Arc::clone(key), Operation::Delete, session.as_ref()))
        }
        Request::CompareAndSet { key, expected, value, session } => {
            let operation = Operation::CompareAndSet { expected: Arc::clone(expected), value: Arc::clone(value) };
            Some((Arc::clone(key), operation, session.as_ref()))
        }
        _ => None,
    }
}

/// The key that a request accesses.
pub fn key_of(request: &Request) -> Option<Arc<str>> {
    parts(request).map(|(key, ..)| key)
}

/// The key's value after applying `request` to the value `held`; `None` if that cannot produce `answer`.
pub fn held_after(request: &Request, held: Option<&str>, answer: Option<&str>) -> Option<Value> {
    let (key, operation, _) = parts(request)?;
    operation.step(&held.map(Arc::from), answer.map(|text| Response::decode(request, &key, text)).as_ref())
}
