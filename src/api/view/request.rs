//! What a protocol says about a client's request, so that a table can show what became of it even without an answer.
//! It is for readers: no verdict depends on it.

use std::any::Any;
use std::sync::Arc;

/// Identifies a request's effect in the state of any node, such as the position of its log entry. Only its protocol
/// knows the type.
pub type Receipt = Arc<dyn Any + Send + Sync>;

/// How a request is shown and followed.
#[derive(Clone, Debug, Default)]
pub struct RequestInfo {
    /// A few characters, as the cells show it: `x=1`.
    pub label: String,
    /// The word for its success: `stored`, `sent`. If it is empty, the answer is shown.
    pub success: &'static str,
    /// Set if the nodes' states can tell what became of it.
    pub receipt: Option<Receipt>,
    /// Whether a successful answer only says that the node has accepted it.
    pub is_answered_early: bool,
}

impl RequestInfo {
    /// A request that is followed by its answer alone.
    pub fn new(label: String, success: &'static str) -> Self {
        Self { label, success, receipt: None, is_answered_early: false }
    }
}

/// What one node's state shows of a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Evidence {
    /// Nothing.
    Absent,
    /// The node has it, and may yet make it take effect.
    Held,
    /// It has taken effect at this node.
    Applied,
    /// It has taken effect, and later states say no more about it.
    Settled,
    /// It was carried out for good, but has failed and changed nothing. The text says why.
    Failed(String),
    /// Something else has taken effect in its place. The text can follow "x=1 is lost:".
    Displaced(String),
}
