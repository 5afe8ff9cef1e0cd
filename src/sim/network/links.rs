//! Links between nodes: cuts, per-link options and traps.

use super::{MessageKind, Network, Options, OwnOptions, TRAPS_MAX, Trap, Who};
use crate::node::{NodeId, ParamError};
use std::hash::Hash;
use std::sync::Arc;

impl<M: Clone + Hash> Network<M> {
    /// Whether messages pass from one node to another.
    pub fn is_up(&self, from: NodeId, to: NodeId) -> bool {
        !self.cuts.contains(&(from, to))
    }

    /// The links that are cut, one way each.
    pub fn cuts(&self) -> impl Iterator<Item = (NodeId, NodeId)> {
        self.cuts.iter().copied()
    }

    /// Cuts a link one way. Messages under way on it are lost when they fall due. `false` if it was cut already.
    pub fn cut(&mut self, from: NodeId, to: NodeId) -> bool {
        from != to && self.is_up(from, to) && Arc::make_mut(&mut self.cuts).insert((from, to))
    }

    /// Heals a link one way. `false` if it was whole.
    pub fn heal(&mut self, from: NodeId, to: NodeId) -> bool {
        !self.is_up(from, to) && Arc::make_mut(&mut self.cuts).remove(&(from, to))
    }

    /// What single links have of their own, one way each.
    pub fn own_options(&self) -> impl Iterator<Item = ((NodeId, NodeId), &OwnOptions)> {
        self.own_options.iter().map(|(link, own)| (*link, own))
    }

    /// Gives a link options of its own, one way; without any it is as everywhere again.
    ///
    /// # Errors
    /// An option that does not exist or a value that it cannot have; nothing is changed then.
    pub fn set_own(&mut self, link: (NodeId, NodeId), settings: &[(String, String)]) -> Result<(), ParamError> {
        let mut own = self.own_options.get(&link).cloned().unwrap_or_default();
        settings.iter().try_for_each(|(id, value)| own.set(id, value))?;
        let all = Arc::make_mut(&mut self.own_options);
        if settings.is_empty() {
            _ = all.remove(&link)
        } else {
            _ = all.insert(link, own)
        }
        Ok(())
    }

    /// The options in force on a link, one way.
    pub fn options_on(&self, link: (NodeId, NodeId)) -> Options {
        self.own_options.get(&link).map_or_else(|| self.options.clone(), |own| own.over(&self.options))
    }

    /// What befalls messages by themselves, the oldest first.
    pub fn traps(&self) -> &[Trap<M>] {
        &self.traps
    }

    /// Sets a trap. One that is there already is not set twice.
    pub fn set_trap(&mut self, trap: Trap<M>) {
        let is_same = |other: &Trap<M>| other.nth.is_none() && other.what == trap.what && other.is_on(&trap);
        let is_there = trap.nth.is_none() && self.traps.iter().any(is_same);
        if !is_there && self.traps.len() < TRAPS_MAX {
            self.traps.push(trap);
        }
    }

    /// Whether there are traps for messages of this kind on this link alone.
    pub fn has_traps(&self, kind: &MessageKind<M>, link: (Who, Who)) -> bool {
        self.traps.iter().any(|trap| trap.is_within(kind, link))
    }

    /// Takes the traps away that are for messages of this kind on this link alone.
    pub fn take_traps(&mut self, kind: &MessageKind<M>, link: (Who, Who)) {
        self.traps.retain(|trap| !trap.is_within(kind, link));
    }
}
