//! What can be stored and what operations do to it, as one client after another would see it.

use std::fmt::Debug;
use std::sync::Arc;

/// A kind of store.
pub trait Model {
    /// What is stored; the default is what a history begins with.
    type Stored: Clone + Debug + Default + Ord;
    /// What a client asks.
    type Invocation: Clone + Debug + PartialEq;
    /// What it gets for an answer.
    type Response: Clone + Debug + PartialEq;

    /// What is stored after an operation; `None` if it cannot have had this answer. Without an answer, after it took
    /// effect.
    fn step(stored: &Self::Stored, asked: &Self::Invocation, answered: Option<&Self::Response>)
    -> Option<Self::Stored>;

    /// Whether an operation with this answer changes nothing, whatever is stored.
    fn is_silent(asked: &Self::Invocation, answered: &Self::Response) -> bool;
}

/// A register of numbers that is read, written, and written if it holds what is expected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CasRegister;

/// What is asked of a register.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Invocation {
    /// What the register holds.
    Read,
    /// The register is to hold this.
    Write(i64),
    /// Write the second if the register holds the first.
    Cas(i64, i64),
}

/// What a register answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Response {
    /// What it holds; `None` before the first write.
    Value(Option<i64>),
    /// It is written.
    Done,
    /// The register held something else than expected.
    Differs,
}

impl Model for CasRegister {
    type Stored = Option<i64>;
    type Invocation = Invocation;
    type Response = Response;

    fn step(stored: &Option<i64>, asked: &Invocation, answered: Option<&Response>) -> Option<Option<i64>> {
        let is_expected = |from: i64| *stored == Some(from);
        match (*asked, answered) {
            (Invocation::Read, Some(Response::Value(value))) => (value == stored).then_some(*stored),
            (Invocation::Read, None) => Some(*stored),
            (Invocation::Write(value), Some(Response::Done) | None) => Some(Some(value)),
            (Invocation::Cas(from, to), Some(Response::Done)) => is_expected(from).then_some(Some(to)),
            (Invocation::Cas(from, _), Some(Response::Differs)) => (!is_expected(from)).then_some(*stored),
            (Invocation::Cas(from, to), None) => Some(if is_expected(from) { Some(to) } else { *stored }),
            _ => None,
        }
    }

    fn is_silent(_: &Invocation, answered: &Response) -> bool {
        matches!(answered, Response::Value(_) | Response::Differs)
    }
}

/// One key of a store of texts: it is read, set, and something is put at its end. It begins empty.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TextStore;

/// What is asked about a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TextAsked {
    /// What the key holds.
    Get,
    /// The key is to hold this.
    Put(Arc<str>),
    /// This is to stand behind what the key holds.
    Append(Arc<str>),
}

/// What is answered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TextAnswered {
    /// What it holds.
    Text(Arc<str>),
    /// It is written.
    Done,
}

impl Model for TextStore {
    type Stored = Arc<str>;
    type Invocation = TextAsked;
    type Response = TextAnswered;

    fn step(stored: &Arc<str>, asked: &TextAsked, answered: Option<&TextAnswered>) -> Option<Arc<str>> {
        match (asked, answered) {
            (TextAsked::Get, Some(TextAnswered::Text(text))) => (text == stored).then(|| Arc::clone(stored)),
            (TextAsked::Get, None) => Some(Arc::clone(stored)),
            (TextAsked::Put(text), Some(TextAnswered::Done) | None) => Some(Arc::clone(text)),
            (TextAsked::Append(text), Some(TextAnswered::Done) | None) => Some([&**stored, &**text].concat().into()),
            _ => None,
        }
    }

    fn is_silent(asked: &TextAsked, _: &TextAnswered) -> bool {
        *asked == TextAsked::Get
    }
}
