//! The walks that later ones continue, grouped by the most suspicious step in them.
//!
//! A correct node ignores most stale messages, so one that has an effect is a lead. The violation often needs several
//! more rounds, which a walk gets only if it does not compete with all the harmless ones.

use super::round::Path;
use crate::hash::{FingerprintMap, mix};
use crate::rng::Rng;
use crate::tables::Id;

const PATHS_MAX: usize = 8_192;
/// The share of the draws for walks without a lead.
const PLAIN_PERCENT: u64 = 30;
/// The best of this many random walks with a lead is continued.
const CANDIDATES: usize = 4;

/// A kind of suspicious step. The default stands for none.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub struct Lead {
    pub kind: u64,
    /// How suspicious it is, which decides its share of the walks.
    pub weight: u64,
}

struct Entry {
    path: Path,
    /// How often its kind of cluster was reached or continued.
    visits: u64,
}

struct Group {
    lead: Lead,
    entries: Vec<Entry>,
}

#[derive(Default)]
pub struct Leads {
    groups: Vec<Group>,
    /// The index of an entry in its group, by its lead and its kind of cluster.
    indices: FingerprintMap<Id>,
    len: usize,
}

impl Leads {
    /// Keeps a walk if it is the shortest with its lead to this kind of cluster.
    pub fn add(&mut self, path: &Path, cluster: u64) {
        let key = mix(cluster ^ path.lead.kind);
        let group = self.groups.iter().position(|group| group.lead == path.lead);
        let known = group.zip(self.indices.get(key));
        if let Some(entry) = known.and_then(|(group, index)| self.groups[group].entries.get_mut(index as usize)) {
            entry.visits += 1;
            if path.steps() < entry.path.steps() {
                entry.path.clone_from(path);
            }
        } else if self.len < PATHS_MAX {
            let group = group.unwrap_or_else(|| {
                self.groups.push(Group { lead: path.lead, entries: Vec::new() });
                self.groups.len() - 1
            });
            let entries = &mut self.groups[group].entries;
            self.indices.insert(key, entries.len() as Id);
            entries.push(Entry { path: path.clone(), visits: 1 });
            self.len += 1;
        }
    }

    pub fn is_full(&self) -> bool {
        self.len == PATHS_MAX
    }

    /// Draws a lead by its weight, and then one of its walks, preferably a rare and short one.
    pub fn draw(&mut self, rng: &mut Rng) -> Option<Path> {
        let total = self.groups.iter().map(|group| group.lead.weight).sum();
        let group = if total == 0 || rng.chance(PLAIN_PERCENT) {
            self.groups.iter_mut().find(|group| group.lead == Lead::default())?
        } else {
            let drawn = rng.below(total);
            let mut sum = 0;
            self.groups.iter_mut().find(|group| {
                sum += group.lead.weight;
                sum > drawn
            })?
        };
        let entries = &mut group.entries;
        let cost = |index: &usize| entries[*index].visits * entries[*index].path.steps() as u64;
        let best = (0..CANDIDATES).map(|_| rng.below(entries.len() as u64) as usize).min_by_key(cost)?;
        entries[best].visits += 1;
        Some(entries[best].path.clone())
    }
}
