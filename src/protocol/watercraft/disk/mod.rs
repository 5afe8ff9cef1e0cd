//! What a node keeps across a crash, and the writes to it.

mod stored;

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::SortedSet;
use crate::message::{Register, WholeCopy};
use crate::node::{Disk, DiskRecord, NodeId};
use crate::users::held::Held;
use crate::versions::texts;

/// The persistent part of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Durable {
    /// The nodes in its address book.
    pub addresses: SortedSet<NodeId>,
    /// The number of the last start that has written to the register, or 0.
    pub starts: u32,
    /// The texts of its register. Only a real-time node saves them.
    pub register: Arc<Register>,
}

impl Durable {
    pub(crate) fn saved_register(&self) -> Held {
        match texts::read_copy(Arc::clone(&self.register)) {
            WholeCopy::Versioned(held) => held,
            WholeCopy::Plain(entries) => {
                let mut held = Held::default();
                held.replace(entries);
                held
            }
        }
    }

    /// Whether it records no earlier start.
    pub(crate) fn is_empty(&self) -> bool {
        self.addresses.is_empty() && self.starts == 0
    }
}

/// A disk write.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Write {
    /// Adds an address.
    Remember(NodeId),
    /// Removes an address.
    Forget(NodeId),
    /// Records the number of this start.
    Started(u32),
    /// Replaces the texts of the register, which has few keys.
    Register(Arc<Register>),
}

impl Write {
    pub(crate) fn register(held: &Held) -> Self {
        Self::Register(texts::write_copy(&WholeCopy::of(held)))
    }
}

impl Disk for Durable {
    type Write = Write;

    fn apply(&mut self, write: Write) {
        match write {
            Write::Remember(node) => _ = self.addresses.insert(node),
            Write::Forget(node) => _ = self.addresses.remove(&node),
            Write::Started(number) => self.starts = number,
            Write::Register(texts) => self.register = texts,
        }
    }

    fn restore(&mut self, record: DiskRecord<Self, Write>, _: NodeId) {
        match record {
            DiskRecord::Snapshot(whole) => *self = whole,
            DiskRecord::Write(write) => self.apply(stored::translate(write, self.starts)),
        }
    }
}
