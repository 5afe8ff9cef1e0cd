//! What a protocol assumes of the system that it runs on: the faults that can happen, the order of messages, its
//! clocks, and the parts that its nodes play.
//!
//! Every search asks the world whether an action is within this model, so no counterexample leaves it. A compiled
//! protocol has [`SystemModel::DEFAULT`], and a plug-in declares its own.

pub use crate::faults::{FaultInfo, FaultKind, Target};

/// A set of the kinds of faults that a model can exclude and a search can try.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct FaultSet(u16);

impl FaultSet {
    /// The empty set.
    pub const NONE: Self = Self(0);
    /// The kinds that some fault counts as.
    pub const ALL: Self = {
        let (mut bits, mut index) = (0, 0);
        while index < FaultKind::ALL.len() {
            bits |= FaultKind::ALL[index].info().counts_as.0;
            index += 1;
        }
        Self(bits)
    };

    /// The set of these kinds.
    pub const fn of(mut kinds: &[FaultKind]) -> Self {
        let mut bits = 0;
        while let [kind, rest @ ..] = kinds {
            bits |= 1 << *kind as u16;
            kinds = rest;
        }
        Self(bits)
    }

    /// Whether it has this kind.
    pub fn contains(self, kind: FaultKind) -> bool {
        self.0.unbounded_shr(kind as u32) & 1 == 1
    }

    /// Whether both have a kind in common.
    pub fn overlaps(self, other: Self) -> bool {
        self.0 & other.0 != 0
    }

    /// Adds the kinds of `other`.
    pub fn add(&mut self, other: Self) {
        self.0 |= other.0;
    }

    /// The kinds that `other` lacks.
    #[must_use]
    pub fn without(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    /// Its kinds, in the order of the table of faults.
    pub fn iter(self) -> impl Iterator<Item = FaultKind> {
        FaultKind::ALL.iter().copied().filter(move |kind| self.contains(*kind))
    }
}

/// A part that some nodes play, such as controller, server or client.
#[derive(Clone, Debug, Default)]
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub struct Part {
    pub id: String,
    /// How many nodes play it; `None` for all that the other parts leave.
    pub count: Option<u8>,
    /// The verbs of the requests that only other parts take.
    pub refused_verbs: Vec<String>,
    /// The faults that never happen to its nodes.
    pub excluded: FaultSet,
}

impl Part {
    /// Whether its nodes take the request with these words.
    pub fn takes(&self, request: &str) -> bool {
        let verb = request.split(' ').next().unwrap_or_default();
        self.refused_verbs.iter().all(|refused| refused != verb)
    }
}

/// A protocol's assumptions.
#[derive(Clone, Debug, Default)]
pub struct SystemModel {
    /// The faults that never happen.
    pub excluded: FaultSet,
    /// The most disks that are lost in one run.
    pub lost_disks_max: u8,
    /// Whether the messages from one node to another arrive in the order in which they were sent, and at most once.
    pub has_ordered_links: bool,
    /// Whether it assumes a bound on the drift of clocks.
    pub has_timing: bool,
    /// Whether a step can read its node's clock.
    pub has_local_clock: bool,
    /// Whether a timer must never be early by that clock.
    pub rounds_timers_up: bool,
    /// The nodes of the `nodes` line play these in turn.
    pub parts: Vec<Part>,
}

impl SystemModel {
    /// Any fault can happen, except that disks keep their data.
    pub const DEFAULT: &Self = &Self {
        excluded: FaultSet::NONE,
        lost_disks_max: 0,
        has_ordered_links: false,
        has_timing: false,
        has_local_clock: false,
        rounds_timers_up: false,
        parts: Vec::new(),
    };

    /// The part of the node at this position in a cluster of this size. Nodes beyond all counts play the last part.
    pub fn part_at(&self, position: usize, size: usize) -> Option<&Part> {
        let counted: usize = self.parts.iter().filter_map(|part| part.count).map(usize::from).sum();
        let mut end = 0;
        for part in &self.parts {
            end += part.count.map_or(size.saturating_sub(counted), usize::from);
            if position < end {
                return Some(part);
            }
        }
        self.parts.last()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_kind_is_found_by_its_own_word() {
        for kind in FaultKind::ALL.iter().copied().filter(|kind| !kind.word().is_empty()) {
            assert_eq!(FaultKind::of_word(kind.word()), Some(kind));
            // A model can exclude exactly the kinds that a report can name.
            assert_eq!(FaultKind::find(kind.word()), (!kind.plural().is_empty()).then_some(kind));
        }
    }

    #[test]
    fn the_part_without_a_count_takes_the_nodes_that_are_left() {
        let cast = |counts: [Option<u8>; 3], size: usize| {
            let part = |(id, count): (&str, _)| Part { id: id.to_owned(), count, ..Part::default() };
            let parts = ["m", "s", "c"].into_iter().zip(counts).map(part).collect();
            let model = SystemModel { parts, ..SystemModel::default() };
            (0..size).map(|position| model.part_at(position, size).unwrap().id.clone()).collect::<String>()
        };
        assert_eq!(cast([Some(1), None, Some(2)], 6), "mssscc");
        assert_eq!(cast([Some(1), None, Some(2)], 2), "mc");
        assert_eq!(cast([Some(1), Some(1), Some(1)], 5), "msccc");
    }
}
