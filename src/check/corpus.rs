//! The kinds of clusters that random walks have reached, each with the shortest walk to it. Later walks continue from
//! the rare ones, so that a bug which needs three unlikely events does not need them in one walk.
//!
//! A kind either says, for each field, whether a node is behind the others, level with them, ahead or in conflict, or it
//! lists the nodes' texts, such as roles and phases. Both ignore absolute numbers, of which there is no end.

use super::hash::{FingerprintMap, mix};
use super::rng::Rng;
use super::space::Space;
use super::tables::Id;
use super::walk::Walk;
use crate::{model::Model, node::fingerprint_of};

const KINDS_MAX: usize = 4_096;
/// A longer walk has too few faults left, and shrinks slowly.
const STEPS_MAX: usize = 150;
/// The rarest of this many random kinds is continued.
const CANDIDATES: usize = 8;
/// From then on a third of the draws are by texts. Relations find most bugs sooner, but a rare phase is lost among them.
const TEXTS_DELAY_MOVES: u64 = 20_000;

#[derive(Default)]
pub(super) struct Corpus {
    indices: FingerprintMap<Id>,
    /// Each walk has the number of times that its kind was reached or continued.
    by_relations: Vec<(Walk, u64)>,
    by_texts: Vec<(Walk, u64)>,
}

impl Corpus {
    /// Records the end of a walk as seen from this node.
    pub fn add<P: Model>(&mut self, space: &Space<P>, walk: &Walk, node: u16) {
        let outline =
            |id: &Id| space.interner.machines[*id as usize].machine.state().map(P::outline).unwrap_or_default();
        if walk.is_found || walk.steps.len() > STEPS_MAX {
            return;
        }
        let all: Vec<_> = space.state(&walk.row).machines().iter().map(outline).collect();
        let Some(own) = all.get(usize::from(node)).filter(|own| !own.is_empty()) else { return };
        let relations = all.iter().map(|other| {
            own.iter().zip(other).fold(1, |hash, ((size, text), (other_size, other_text))| {
                let is_conflict = !text.starts_with(other_text) && !other_text.starts_with(text);
                mix(hash ^ ((size.cmp(other_size) as i64 + 2) as u64) << 1 ^ u64::from(is_conflict))
            })
        });
        let texts = all.iter().map(|it| fingerprint_of(&Vec::from_iter(it.iter().filter(|it| it.1.starts_with('"')))));
        let kinds = [relations.fold(1, u64::wrapping_add), texts.fold(1, u64::wrapping_add)];
        for (kind, walks) in kinds.into_iter().zip([&mut self.by_relations, &mut self.by_texts]) {
            if let Some((shortest, count)) = self.indices.get(kind).and_then(|index| walks.get_mut(index as usize)) {
                *count += 1;
                if walk.steps.len() < shortest.steps.len() {
                    shortest.clone_from(walk);
                }
            } else if walks.len() < KINDS_MAX {
                self.indices.insert(kind, walks.len() as Id);
                walks.push((walk.clone(), 1));
            }
        }
    }

    pub fn draw(&mut self, rng: &mut Rng, moves: u64) -> Option<Walk> {
        let is_by_texts = moves > TEXTS_DELAY_MOVES && !self.by_texts.is_empty() && rng.below(3) == 0;
        let walks = if is_by_texts { &mut self.by_texts } else { &mut self.by_relations };
        let rarest = (0..CANDIDATES).filter_map(|_| rng.pick(0..walks.len())).min_by_key(|index| walks[*index].1)?;
        walks[rarest].1 += 1;
        Some(walks[rarest].0.clone())
    }
}
