//! The confirmed values that were lost with the last peer that had them. Only real-time peers have their registers on
//! disk, so that violates no property, but a reader has to be told.

use std::hash::{Hash, Hasher};

use super::undone::Changes;
use crate::collections::SortedMap;
use crate::users::held::Held;
use crate::view::list_of;

/// The number of keys that are remembered.
const VANISHED_MAX: usize = 64;

/// Values by their keys. No property reads them, so they do not distinguish the states of a search.
#[derive(Clone, Debug, Default)]
pub struct Vanished(SortedMap<String, String>);

impl Vanished {
    /// Adds what only the register of a stopped peer had.
    pub fn add(&mut self, stopped: &Held, others: &[Held], changes: &Changes) {
        for (key, value) in stopped.iter() {
            let is_kept = others.iter().any(|other| changes.is_covered(key, value, other));
            if !is_kept && changes.is_promised(key, value) && self.0.len() < VANISHED_MAX {
                self.0.get_or_insert_with(key.clone(), || value.clone());
            }
        }
    }

    /// Forgets what has reached this register after all, or has been overwritten in it.
    pub fn forget_found(&mut self, register: &Held, changes: &Changes) {
        self.0.retain(|key, value| !changes.is_covered(key, value, register));
    }

    /// Names the values that none of these registers has. One may be that of a peer which is only supposed to restart.
    pub fn sentence(&self, registers: &[&Held], changes: &Changes) -> Option<String> {
        let is_gone =
            |(key, value): &(&String, &String)| !registers.iter().any(|it| changes.is_covered(key, value, it));
        let keys: Vec<String> = self.0.iter().filter(is_gone).map(|(key, _)| key.clone()).collect();
        match keys.len() {
            0 => None,
            1 => Some(format!("The latest value of {} is lost, because every peer that had it stopped", keys[0])),
            _ => Some(format!(
                "The latest values of {} are lost, because every peer that had them stopped",
                list_of(&keys)
            )),
        }
    }
}

impl PartialEq for Vanished {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Vanished {}

impl Hash for Vanished {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}
