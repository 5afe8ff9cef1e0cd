//! What the latest step has dropped from the node's bounded lists. The observer sees only states, so without this the
//! properties would be blind beyond those bounds. The node never reads it, and clears it at its next network event.

use std::hash::{Hash, Hasher};

use serde::{Deserialize, Serialize};

use crate::broadcast::Broadcast;
use crate::request::Order;

/// At most one item for each packet that the step has consumed.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Discarded {
    /// The evicted broadcasts, oldest first.
    pub broadcasts: Vec<Broadcast>,
    /// Each request with its whole response, if either is longer than an answer shows.
    pub responses: Vec<(Order, Vec<u8>)>,
}

/// No invariant reads the broadcasts, so a search need not tell states apart by them.
impl PartialEq for Discarded {
    fn eq(&self, other: &Self) -> bool {
        self.responses == other.responses
    }
}

impl Eq for Discarded {}

impl Hash for Discarded {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.responses.hash(hasher);
    }
}
