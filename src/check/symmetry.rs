//! Symmetry reduction: of the states that differ only by a permutation of the nodes, the search keeps one.
//!
//! A protocol needs no function that renames nodes in its values. In a fresh cluster all machines are equal, so the
//! image of each under a permutation is known. From there on, images follow by induction: every step is also taken in
//! each permuted form, and the results are the images of its results. That also verifies the protocol's claim to be
//! symmetric. If a permuted step has another outcome, as when a tie goes to the lowest id, the reduction is abandoned.

use super::hash::{FingerprintMap, mix};
use super::tables::{Cause, Effect, Id, Move, Tables};

/// Only the first nodes are permuted, because the work per step grows with the factorial.
const PERMUTED_NODES_MAX: usize = 4;
const UNKNOWN: Id = Id::MAX;

/// Where an observer lies in its orbit, the set of its images.
#[derive(Clone, Copy, Default)]
pub(super) struct Orbit {
    pub representative: Id,
    /// A bit for each permutation that maps the observer to the representative.
    pub permutations: u32,
}

/// The permutations, and the images of interned values. Permutations are identified by their indices; 0 is the identity.
#[derive(Clone)]
pub(super) struct Symmetry {
    permutations: Vec<[u8; PERMUTED_NODES_MAX]>,
    /// At `first * order + second`: the result of applying the first permutation and then the second.
    products: Vec<usize>,
    /// At `id * order + permutation`.
    pub machines: Vec<Id>,
    pub messages: Vec<Id>,
    pub orbits: FingerprintMap<Orbit>,
}

impl Symmetry {
    /// The symmetry of a state with these interchangeable machines, no messages, and this observer.
    pub fn new(machines: &[Id], observer: Id) -> Self {
        let mut permutations = vec![[0, 1, 2, 3]];
        for last in 1..machines.len().min(PERMUTED_NODES_MAX) {
            for index in 0..permutations.len() {
                for other in 0..last {
                    let mut permutation = permutations[index];
                    permutation.swap(other, last);
                    permutations.push(permutation);
                }
            }
        }
        let mut products = Vec::new();
        for first in &permutations {
            for second in &permutations {
                let product = first.map(|node| second[usize::from(node)]);
                products.extend(permutations.iter().position(|permutation| *permutation == product));
            }
        }
        let order = permutations.len();
        let orbits = FingerprintMap::default();
        let mut symmetry = Self { permutations, products, machines: Vec::new(), messages: Vec::new(), orbits };
        for node in 0..machines.len() {
            let images: Vec<Id> = (0..order).map(|permutation| machines[symmetry.node(node, permutation)]).collect();
            record(&mut symmetry.machines, &symmetry.products, &images);
        }
        symmetry.add_orbit(&vec![observer; order]);
        symmetry
    }

    /// The number of permutations.
    #[inline]
    pub fn order(&self) -> usize {
        self.permutations.len()
    }

    #[inline]
    pub fn node(&self, node: usize, permutation: usize) -> usize {
        self.permutations[permutation].get(node).map_or(node, |image| usize::from(*image))
    }

    #[inline]
    pub fn machine(&self, machine: Id, permutation: usize) -> Id {
        self.machines[machine as usize * self.order() + permutation]
    }

    #[inline]
    pub fn message(&self, message: Id, permutation: usize) -> Id {
        self.messages[message as usize * self.order() + permutation]
    }

    #[inline]
    pub fn orbit(&self, observer: Id) -> Option<Orbit> {
        self.orbits.get(orbit_key(observer))
    }

    /// The images of a cause under all permutations. No link can be cut or healed while there is symmetry.
    pub fn causes(&self, cause: Cause) -> Vec<Cause> {
        let image = |permutation| {
            let what = match cause.what {
                Move::Deliver(message) => Move::Deliver(self.message(message, permutation)),
                Move::Duplicate(message) => Move::Duplicate(self.message(message, permutation)),
                other => other,
            };
            Cause { machine: self.machine(cause.machine, permutation), what, ..cause }
        };
        (0..self.order()).map(image).collect()
    }

    /// Records the images of an observer, which becomes their representative. Returns `false` if one of them is in
    /// another orbit.
    pub fn add_orbit(&mut self, images: &[Id]) -> bool {
        if images.iter().any(|image| self.orbit(*image).is_some()) {
            return false;
        }
        for (image, products) in images.iter().zip(self.products.chunks(images.len())) {
            let back = (0..images.len()).filter(|second| images[products[*second]] == images[0]);
            let permutations = back.fold(0, |bits, permutation| bits | 1 << permutation);
            self.orbits.insert(orbit_key(*image), Orbit { representative: images[0], permutations });
        }
        true
    }

    /// Records what the `effects` of the images of `cause` say about the images of machines and messages. Returns
    /// `false` if they are not images of each other.
    pub fn add_effects(&mut self, tables: &Tables, cause: Cause, effects: &[Id]) -> bool {
        let effects: Vec<&Effect> = effects.iter().map(|effect| &tables.effects[*effect as usize]).collect();
        let shape = |effect: &Effect| {
            let moves = tables.machines[effect.machine as usize].moves;
            (moves, tables.sent(effect).len(), effect.is_checked, effect.is_idle, effect.observation.is_some())
        };
        let is_alike = |it: &&Effect| shape(it) == shape(effects[0]) && it.links == cause.links && !it.uses_channels;
        let machines: Vec<Id> = effects.iter().map(|effect| effect.machine).collect();
        if !effects.iter().all(is_alike) || !record(&mut self.machines, &self.products, &machines) {
            return false;
        }
        // The n-th message to a node corresponds to the n-th message to that node's image.
        let receiver = |message: &Id| usize::from(tables.messages[*message as usize].to);
        let sent = tables.sent(effects[0]);
        sent.iter().enumerate().all(|(index, message)| {
            let n = sent[..index].iter().filter(|other| receiver(other) == receiver(message)).count();
            let image = |(permutation, effect): (usize, &&Effect)| {
                let to = self.node(receiver(message), permutation);
                tables.sent(effect).iter().copied().filter(|other| receiver(other) == to).nth(n)
            };
            let images: Vec<Id> = effects.iter().enumerate().filter_map(image).collect();
            images.len() == effects.len() && record(&mut self.messages, &self.products, &images)
        })
    }
}

#[inline]
fn orbit_key(observer: Id) -> u64 {
    mix(!u64::from(observer))
}

/// Given the `images` of one value under all permutations, enters the images of each of them into `table`. Returns
/// `false` if that contradicts an earlier entry.
fn record(table: &mut Vec<Id>, products: &[usize], images: &[Id]) -> bool {
    let order = images.len();
    for (image, products) in images.iter().zip(products.chunks(order)) {
        let start = *image as usize * order;
        table.resize(table.len().max(start + order), UNKNOWN);
        for (product, entry) in products.iter().zip(&mut table[start..]) {
            let old = std::mem::replace(entry, images[*product]);
            if old != UNKNOWN && old != *entry {
                return false;
            }
        }
    }
    true
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_four_nodes_are_permuted_in_all_ways() {
        for (nodes, order) in [(2, 2), (3, 6), (4, 24), (6, 24)] {
            let machines: Vec<Id> = (0..nodes).collect();
            let symmetry = Symmetry::new(&machines, 0);
            let permuted = |permutation| machines.iter().map(|id| symmetry.machine(*id, permutation)).collect();
            let mut all: Vec<Vec<Id>> = (0..symmetry.order()).map(permuted).collect();
            assert_eq!(all[0], machines);
            all.sort();
            all.dedup();
            assert_eq!(all.len(), order);
        }
    }
}
