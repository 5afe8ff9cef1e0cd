//! The wire protocol for nodes that run in workers, and the host that runs such a node.
//!
//! The page sends a serialized batch of calls, and the host replies with a fingerprint of each step's result. State is
//! transferred only to load a node, and is never sent back.

use std::hash::{Hash, Hasher};

use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::model::Model;
use crate::node::{Context, Effects, Event, Fingerprint, Protocol, start, step};

/// Maximum size of a batch of calls, in bytes.
pub const BATCH_BYTES_MAX: usize = 16 << 20;

/// A command for a remote node.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(bound(
    serialize = "Context<P>: Serialize, P::Durable: Serialize, P::State: Serialize, Event<P>: Serialize",
    deserialize = "Context<P>: Deserialize<'de>, P::Durable: Deserialize<'de>, P::State: Deserialize<'de>, Event<P>: Deserialize<'de>"
))]
pub enum RemoteCall<P: Model> {
    /// Use this context for subsequent steps.
    Context(Context<P>),
    /// Start from this disk. Produces a reply.
    Start(P::Durable),
    /// Replace the node's state.
    Load(P::State),
    /// Handle this event. Produces a reply.
    Event(Event<P>),
}

/// A fingerprint of the state and effects of a remote step. The page compares it with the result of its own step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reply(u64);

/// An error from handling a batch.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[expect(missing_docs, reason = "the error messages document the variants")]
#[non_exhaustive]
pub enum RemoteError {
    #[error("There is no protocol “{0}”.")]
    NoSuchProtocol(String),
    #[error("The call cannot be read. Page and worker may come from different versions; reload the page.")]
    Unreadable,
    #[error("The node got a call before it was started.")]
    NotStarted,
    #[error("The call is too long.")]
    TooLong,
}

impl Reply {
    /// The reply for a step with this result.
    pub fn new<P: Model>(state: &P::State, effects: &Effects<P>) -> Self {
        // Erased values hash through `dyn Hasher`. Doing the same here keeps a second copy out of the wasm module.
        let mut fingerprint = Fingerprint::default();
        (state, effects).hash(&mut (&mut fingerprint as &mut dyn Hasher));
        Self(fingerprint.finish())
    }
}

/// Serializes a call. A batch concatenates its calls, so they can be compared without being deserialized.
pub fn write_call<P: Protocol>(call: &RemoteCall<P>) -> Vec<u8> {
    write(call)
}

/// Joins serialized calls into a batch.
pub fn batch_of(calls: &[Vec<u8>]) -> Vec<u8> {
    let mut batch = write(&calls.len());
    calls.iter().for_each(|call| batch.extend_from_slice(call));
    batch
}

fn write<T: Serialize>(value: &T) -> Vec<u8> {
    crate::node::wire::encode(value).expect("serializing to memory cannot fail")
}

/// Deserializes the replies to a batch.
///
/// # Errors
/// The bytes are malformed.
pub fn read_replies(bytes: &[u8]) -> Result<Vec<Reply>, RemoteError> {
    postcard::from_bytes(bytes).map_err(|_| RemoteError::Unreadable)
}

/// Runs one node outside the simulator: in a worker, or in the page as a fallback.
pub trait Host {
    /// Executes a batch of calls and returns the serialized replies.
    ///
    /// # Errors
    /// The batch is malformed or too long, in which case the node is unchanged; or a call arrives before the node has
    /// started, in which case the preceding calls have been executed.
    fn handle(&mut self, batch: &[u8]) -> Result<Vec<u8>, RemoteError>;
}

/// Creates a host for a node of `P` that has not started yet.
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
        let calls: Vec<RemoteCall<P>> = postcard::from_bytes(batch).map_err(|_| RemoteError::Unreadable)?;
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
