//! What a node keeps across a crash, and the writes to it.

mod stored;

use serde::{Deserialize, Serialize};

use crate::collections::SortedSet;
use crate::node::{Disk, DiskRecord, NodeId};

/// The persistent part of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Durable {
    /// The nodes in its address book.
    pub addresses: SortedSet<NodeId>,
    /// The number of the last start that has written to the register, or 0.
    pub starts: u32,
}

impl Durable {
    /// Whether it records no earlier start.
    pub(crate) fn is_empty(&self) -> bool {
        self.addresses.is_empty() && self.starts == 0
    }
}

/// A disk write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Write {
    /// Adds an address.
    Remember(NodeId),
    /// Removes an address.
    Forget(NodeId),
    /// Records the number of this start.
    Started(u32),
}

impl Disk for Durable {
    type Write = Write;

    fn apply(&mut self, write: Write) {
        match write {
            Write::Remember(node) => _ = self.addresses.insert(node),
            Write::Forget(node) => _ = self.addresses.remove(&node),
            Write::Started(number) => self.starts = number,
        }
    }

    fn restore(&mut self, record: DiskRecord<Self, Write>, _: NodeId) {
        match record {
            DiskRecord::Snapshot(whole) => *self = whole,
            DiskRecord::Write(write) => self.apply(stored::translate(write, self.starts)),
        }
    }
}
