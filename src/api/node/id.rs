//! Who is who: nodes and the connections between two of them.

use serde::{Deserialize, Serialize};

/// A node, numbered from 0 in the order in which nodes were first started: a larger number is a younger node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct NodeId(pub u16);

impl NodeId {
    /// The number as a position in a list of all nodes.
    pub fn index(self) -> usize {
        usize::from(self.0)
    }
}

/// One connection between two nodes, named alike at both ends: who dialled it, and which of that node's dials to
/// this peer it was. Two nodes that dial each other at the same moment have two connections.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Connection {
    /// The end that asked for the connection.
    pub dialler: NodeId,
    /// Counts the dialler's dials to this peer, from 0.
    pub attempt: u16,
}

impl Connection {
    /// Whether the same end dialled both, this one later.
    pub fn is_newer(self, other: Self) -> bool {
        // The count begins anew after its last number.
        self.dialler == other.dialler && (self.attempt.wrapping_sub(other.attempt) as i16) > 0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn of_two_dials_of_a_node_the_later_is_newer_also_where_the_count_began_anew() {
        let dial = |dialler, attempt| Connection { dialler: NodeId(dialler), attempt };
        assert!(dial(0, 2).is_newer(dial(0, 1)) && dial(0, 1).is_newer(dial(0, u16::MAX)));
        assert!(!dial(0, 1).is_newer(dial(0, 1)) && !dial(0, 1).is_newer(dial(0, 2)));
        assert!(!dial(0, 2).is_newer(dial(1, 1)));
    }
}
