//! The kinds of clusters that random walks have reached, each with the shortest walk to it. Later walks continue from
//! the rare ones, so that a bug which needs three unlikely events does not need them in one walk.
//!
//! A kind says, for each field, whether a node is behind the others, level with them, ahead or in conflict. It ignores
//! names and absolute numbers, of which there is no end.

use super::hash::{FingerprintMap, mix};
use super::rng::Rng;
use super::space::Space;
use super::tables::Id;
use super::walk::Walk;
use crate::model::Model;

const KINDS_MAX: usize = 4_096;
/// A longer walk has too few faults left, and shrinks slowly.
const STEPS_MAX: usize = 150;
/// The rarest of this many random kinds is continued.
const CANDIDATES: usize = 8;

#[derive(Default)]
pub(super) struct Corpus {
    indices: FingerprintMap<Id>,
    /// Each with the number of times that its kind was reached or continued.
    walks: Vec<(Walk, u64)>,
}

impl Corpus {
    /// Records the end of a walk as seen from this node.
    pub fn add<P: Model>(&mut self, space: &Space<P>, walk: &Walk, node: u16) {
        let outline =
            |id: &Id| space.interner.machines[*id as usize].machine.state().map(P::outline).unwrap_or_default();
        let machines = space.state(&walk.row).machines();
        let own = outline(&machines[usize::from(node)]);
        if own.is_empty() || walk.is_found || walk.steps.len() > STEPS_MAX {
            return;
        }
        let relation = |(_, other): (u16, &Id)| {
            own.iter().zip(outline(other)).fold(1, |hash, ((size, text), (other_size, other_text))| {
                let is_conflict = !text.starts_with(other_text) && !other_text.starts_with(text);
                mix(hash ^ ((size.cmp(&other_size) as i64 + 2) as u64) << 1 ^ u64::from(is_conflict))
            })
        };
        let kind = (0..).zip(machines).filter(|(other, _)| *other != node).map(relation).fold(1, u64::wrapping_add);
        if let Some(index) = self.indices.get(kind) {
            let (shortest, count) = &mut self.walks[index as usize];
            *count += 1;
            if walk.steps.len() < shortest.steps.len() {
                shortest.clone_from(walk);
            }
        } else if self.walks.len() < KINDS_MAX {
            self.indices.insert(kind, self.walks.len() as Id);
            self.walks.push((walk.clone(), 1));
        }
    }

    pub fn draw(&mut self, rng: &mut Rng) -> Option<Walk> {
        let candidates = (0..CANDIDATES).filter_map(|_| rng.pick(0..self.walks.len()));
        let rarest = candidates.min_by_key(|index| self.walks[*index].1)?;
        self.walks[rarest].1 += 1;
        Some(self.walks[rarest].0.clone())
    }
}
