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

/// What kinds are made of, for one machine.
struct Outline {
    /// As [`Model::outline`] gives them.
    fields: Vec<(u64, Box<str>)>,
    /// The fingerprint of the fields that are texts.
    texts: u64,
}

/// By the id of the machine. A plug-in has to parse its state for one.
#[derive(Default)]
pub(super) struct Outlines(Vec<Option<Outline>>);

impl Outlines {
    fn of_cluster<P: Model>(&mut self, space: &Space<P>, walk: &Walk) -> Vec<&Outline> {
        let machines = space.state(&walk.row).machines();
        for id in machines {
            self.of(space, *id);
        }
        machines.iter().filter_map(|id| self.0[*id as usize].as_ref()).collect()
    }

    fn of<P: Model>(&mut self, space: &Space<P>, machine: Id) -> &Outline {
        self.0.resize_with(space.interner.machines.len(), || None);
        self.0[machine as usize].get_or_insert_with(|| outline(space, machine))
    }
}

#[derive(Default)]
pub(super) struct Corpus {
    indices: FingerprintMap<Id>,
    /// Each walk has the number of times that its kind was reached or continued.
    by_relations: Vec<(Walk, u64)>,
    by_texts: Vec<(Walk, u64)>,
}

impl Corpus {
    /// Records the end of a walk as seen from this node.
    pub fn add<P: Model>(&mut self, space: &Space<P>, outlines: &mut Outlines, walk: &Walk, node: u16) {
        if walk.is_found || walk.steps.len() > STEPS_MAX {
            return;
        }
        let all = outlines.of_cluster(space, walk);
        let Some(own) = all.get(usize::from(node)).filter(|own| !own.fields.is_empty()) else { return };
        let by_relations = all.iter().map(|other| relation(own, other)).fold(1, u64::wrapping_add);
        let by_texts = all.iter().map(|other| other.texts).fold(1, u64::wrapping_add);
        for (kind, walks) in [(by_relations, &mut self.by_relations), (by_texts, &mut self.by_texts)] {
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

fn outline<P: Model>(space: &Space<P>, machine: Id) -> Outline {
    let interned = &space.interner.machines[machine as usize];
    let fields = interned.machine.state().map(P::outline).unwrap_or_default();
    Outline {
        texts: fingerprint_of(&Vec::from_iter(fields.iter().filter(|(_, text)| text.starts_with('"')))),
        fields: fields.into_iter().map(|(size, text)| (size, text.into())).collect(),
    }
}

/// A fingerprint of how each field of one node compares with that of another.
fn relation(own: &Outline, other: &Outline) -> u64 {
    own.fields.iter().zip(&other.fields).fold(1, |hash, ((size, text), (other_size, other_text))| {
        let is_conflict = text.bytes().zip(other_text.bytes()).any(|(one, other)| one != other);
        mix(hash ^ ((size.cmp(other_size) as i64 + 2) as u64) << 1 ^ u64::from(is_conflict))
    })
}
