//! A node that lives elsewhere: what is sent to it, what comes back, and the host that holds it there.
//!
//! What crosses is bytes. To the node: one batch of calls. Back: a fingerprint of what each step came to. The state
//! itself crosses only to load a node, never back.

use std::hash::{Hash, Hasher};

use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::model::Model;
use crate::node::{Context, Effects, Event, Fingerprint, Protocol, start, step};

/// The longest batch of calls that a host reads, in bytes.
pub const BATCH_BYTES_MAX: usize = 16 << 20;

/// One thing for a remote node to do.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(bound(
    serialize = "Context<P>: Serialize, P::Durable: Serialize, P::State: Serialize, Event<P>: Serialize",
    deserialize = "Context<P>: Deserialize<'de>, P::Durable: Deserialize<'de>, P::State: Deserialize<'de>, Event<P>: Deserialize<'de>"
))]
pub enum RemoteCall<P: Model> {
    /// From now on this surrounds the node's steps.
    Context(Context<P>),
    /// Start from this disk. Answered.
    Start(P::Durable),
    /// Take over this state.
    Load(P::State),
    /// Handle this event. Answered.
    Event(Event<P>),
}

/// A fingerprint of what a step of a remote node came to: its state and effects. It is compared with that of the page's
/// own step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reply(u64);

/// Why a host did nothing with a batch.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[expect(missing_docs, reason = "each says itself in its sentence")]
#[non_exhaustive]
pub enum RemoteError {
    #[error("There is no protocol “{0}”.")]
    NoSuchProtocol(String),
    #[error("The call cannot be read: {0}. Page and worker may come from different versions; reload the page.")]
    Unreadable(String),
    #[error("The node got a call before it was started.")]
    NotStarted,
    #[error("The call is too long.")]
    TooLong,
}

impl Reply {
    /// The reply to a step that gave this.
    pub fn new<P: Model>(state: &P::State, effects: &Effects<P>) -> Self {
        // Erased values hash through `dyn Hasher`. Doing the same here keeps a second copy out of the wasm module.
        let mut fingerprint = Fingerprint::default();
        (state, effects).hash(&mut (&mut fingerprint as &mut dyn Hasher));
        Self(fingerprint.finish())
    }
}

/// A call as bytes. Those of a batch stand one after the other, so what was sent can be compared without being read.
pub fn write_call<P: Protocol>(call: &RemoteCall<P>) -> Vec<u8> {
    write(call)
}

/// A batch of calls that are bytes already.
pub fn batch_of(calls: &[Vec<u8>]) -> Vec<u8> {
    let mut batch = write(&calls.len());
    calls.iter().for_each(|call| batch.extend_from_slice(call));
    batch
}

fn write<T: Serialize>(value: &T) -> Vec<u8> {
    postcard::to_stdvec(value).expect("plain data can be written to memory")
}

/// Reads the answers to a batch.
///
/// # Errors
/// Bytes that are no answers.
pub fn read_replies(bytes: &[u8]) -> Result<Vec<Reply>, RemoteError> {
    postcard::from_bytes(bytes).map_err(|error| RemoteError::Unreadable(error.to_string()))
}

/// One node, away from the world: in a worker, or in the page as a stand-in for one.
pub trait Host {
    /// Does a batch of calls; the bytes of the answers.
    ///
    /// # Errors
    /// A batch that cannot be read, or an event for a node without a state. The node is as before then, as far as the
    /// batch could not be read; calls before the bad one are done.
    fn handle(&mut self, batch: &[u8]) -> Result<Vec<u8>, RemoteError>;
}

/// A host for one node of `P`, without a state.
pub(crate) fn host<P: Protocol>() -> Box<dyn Host> {
    Box::new(NodeHost::<P> { ctx: None, state: None })
}

struct NodeHost<P: Protocol> {
    ctx: Option<Context<P>>,
    state: Option<P::State>,
}

impl<P: Protocol> Host for NodeHost<P> {
    fn handle(&mut self, batch: &[u8]) -> Result<Vec<u8>, RemoteError> {
        if batch.len() > BATCH_BYTES_MAX {
            return Err(RemoteError::TooLong);
        }
        let calls: Vec<RemoteCall<P>> =
            postcard::from_bytes(batch).map_err(|error| RemoteError::Unreadable(error.to_string()))?;
        let mut replies: Vec<Reply> = Vec::new();
        for call in calls {
            let outcome = match call {
                RemoteCall::Context(ctx) => {
                    self.ctx = Some(ctx);
                    continue;
                }
                RemoteCall::Load(state) => {
                    self.state = Some(state);
                    continue;
                }
                RemoteCall::Start(disk) => start(self.ctx.as_ref().ok_or(RemoteError::NotStarted)?, &disk),
                RemoteCall::Event(event) => {
                    let ctx = self.ctx.as_ref().ok_or(RemoteError::NotStarted)?;
                    step(ctx, self.state.take().ok_or(RemoteError::NotStarted)?, event)
                }
            };
            let (state, effects) = outcome;
            replies.push(Reply::new(&state, &effects));
            self.state = Some(state);
        }
        Ok(write(&replies))
    }
}
