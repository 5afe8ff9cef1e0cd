//! Keeps a replica of the [`Tables`] up to date for other threads. The tables only grow, so an update is their new
//! entries.

use super::symmetry::Orbit;
use super::tables::{Effect, Id, LinksInfo, MachineInfo, MessageInfo, Tables};

/// How many entries of each list the replica has been sent. The maps keep journals instead.
#[derive(Default)]
pub(super) struct Replication {
    machines: usize,
    messages: usize,
    links: usize,
    effects: usize,
    sent: usize,
    machine_images: usize,
    message_images: usize,
}

#[derive(Default)]
pub(super) struct Update {
    machines: Vec<MachineInfo>,
    messages: Vec<MessageInfo>,
    links: Vec<LinksInfo>,
    effects: Vec<Effect>,
    sent: Vec<Id>,
    effect_ids: Vec<(u64, Id)>,
    observers_after: Vec<(u64, Id)>,
    checked: Vec<(u64, ())>,
    machine_images: Vec<Id>,
    message_images: Vec<Id>,
    orbits: Vec<(u64, Orbit)>,
}

impl Replication {
    /// For a replica that equals the tables now.
    pub fn start(tables: &mut Tables) -> Self {
        let mut replication = Self::default();
        replication.collect(tables, &mut Update::default());
        replication
    }

    /// Replaces the contents of `update` with the entries that the tables have gained since the last call. If they lose
    /// their symmetry, start a new replica.
    pub fn collect(&mut self, tables: &mut Tables, update: &mut Update) {
        copy_tail(&tables.machines, &mut self.machines, &mut update.machines);
        copy_tail(&tables.messages, &mut self.messages, &mut update.messages);
        copy_tail(&tables.links, &mut self.links, &mut update.links);
        copy_tail(&tables.effects, &mut self.effects, &mut update.effects);
        copy_tail(&tables.sent, &mut self.sent, &mut update.sent);
        tables.effect_ids.take_journal(&mut update.effect_ids);
        tables.observers_after.take_journal(&mut update.observers_after);
        tables.checked.take_journal(&mut update.checked);
        if let Some(symmetry) = &mut tables.symmetry {
            copy_tail(&symmetry.machines, &mut self.machine_images, &mut update.machine_images);
            copy_tail(&symmetry.messages, &mut self.message_images, &mut update.message_images);
            symmetry.orbits.take_journal(&mut update.orbits);
        }
    }
}

impl Update {
    pub fn apply(&self, replica: &mut Tables) {
        replica.machines.extend_from_slice(&self.machines);
        replica.messages.extend_from_slice(&self.messages);
        replica.links.extend_from_slice(&self.links);
        replica.effects.extend_from_slice(&self.effects);
        replica.sent.extend_from_slice(&self.sent);
        replica.effect_ids.insert_all(&self.effect_ids);
        replica.observers_after.insert_all(&self.observers_after);
        replica.checked.insert_all(&self.checked);
        if let Some(symmetry) = &mut replica.symmetry {
            symmetry.machines.extend_from_slice(&self.machine_images);
            symmetry.messages.extend_from_slice(&self.message_images);
            symmetry.orbits.insert_all(&self.orbits);
        }
    }
}

/// Replaces the contents of `tail` with the entries after the first `sent`, which then counts them too.
fn copy_tail<T: Clone>(list: &[T], sent: &mut usize, tail: &mut Vec<T>) {
    list[std::mem::replace(sent, list.len())..].clone_into(tail);
}
