//! Registers are merged, so that a host cannot erase keys that it has never seen.
//!
//! The host is chosen by rank, whatever its register holds, and a node that starts empty cannot tell a new network from
//! one that it has yet to meet. Without versions no key can be deleted, so a copy that lacks one is incomplete.

use std::sync::Arc;

use crate::message::{KEYS_MAX, Register};
use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "merge_registers",
    title: "Keep the keys that the host lacks, and send them to it",
    source: "Added to the original design",
    breaks_without: "A newcomer or a restarted node that becomes host without the register erases it on every node.",
    default: true,
};

impl Rules {
    /// Adds to `register` the keys that only `other` has, until it is full. Returns whether any were added.
    pub(crate) fn add_missing_keys(&self, register: &mut Arc<Register>, other: &Register) -> bool {
        if !self.merge_registers {
            return false;
        }
        let len_before = register.len();
        for (key, value) in other.iter() {
            if register.len() < KEYS_MAX && register.get(key.as_str()).is_none() {
                Arc::make_mut(register).insert(key.clone(), value.clone());
            }
        }
        register.len() > len_before
    }
}
