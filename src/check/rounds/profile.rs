//! The faults of one walk in rounds. It has one kind of them, or stale messages together with restarts.

use crate::rng::Rng;

/// What begins a round.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Opening {
    Request,
    Timer,
    Restart,
    StaleMessage,
    /// An interrupted round goes on.
    Resumption,
}

/// Besides these, any walk has partitions and early timeouts: without them no two nodes would compete.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    /// A round ends before its messages have arrived.
    Interruption,
    /// A message arrives twice in a row.
    Duplicate,
    /// A message that was held back, or a copy of one that has arrived, is delivered in a later round.
    Stale,
    Restart,
}

const FAULTS: [&[Fault]; 7] = [
    &[],
    &[Fault::Interruption],
    &[Fault::Duplicate],
    &[Fault::Restart],
    &[Fault::Stale],
    &[Fault::Stale, Fault::Interruption],
    &[Fault::Stale, Fault::Interruption, Fault::Restart],
];

pub struct Profile {
    faults: &'static [Fault],
    /// Each repeated by its weight.
    pub openings: Vec<Opening>,
    /// The shares of the rounds that reach all nodes, and that reach no majority.
    pub connected_percent: u64,
    pub minority_percent: u64,
    /// Whether a node begins a round only after those before it have. Walks that differ only in the names of their
    /// nodes then share their steps.
    pub prefers_first_nodes: bool,
}

impl Profile {
    pub fn draw(rng: &mut Rng) -> Self {
        let faults = rng.one_of(&FAULTS);
        Self::with(faults, rng)
    }

    /// Complete rounds of a majority, which show what an earlier fault has done.
    pub fn calm(rng: &mut Rng) -> Self {
        Self { connected_percent: 10, minority_percent: 0, ..Self::with(&[], rng) }
    }

    /// No faults, and rounds that all begin in this way.
    pub fn only(opening: Opening) -> Self {
        Self {
            faults: &[],
            openings: vec![opening],
            connected_percent: 100,
            minority_percent: 0,
            prefers_first_nodes: true,
        }
    }

    fn with(faults: &'static [Fault], rng: &mut Rng) -> Self {
        let mut openings = vec![Opening::Request; rng.one_of(&[2, 4, 6])];
        openings.extend(vec![Opening::Timer; rng.one_of(&[1, 2, 4])]);
        openings.extend(vec![Opening::Resumption; rng.one_of(&[0, 2, 4])]);
        for (fault, opening) in [(Fault::Restart, Opening::Restart), (Fault::Stale, Opening::StaleMessage)] {
            if faults.contains(&fault) {
                openings.extend(vec![opening; rng.one_of(&[1, 3])]);
            }
        }
        Self {
            faults,
            openings,
            connected_percent: rng.one_of(&[0, 40]),
            minority_percent: rng.one_of(&[10, 40]),
            prefers_first_nodes: rng.chance(85),
        }
    }

    pub fn has(&self, fault: Fault) -> bool {
        self.faults.contains(&fault)
    }
}
