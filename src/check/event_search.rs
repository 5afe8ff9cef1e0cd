//! Exhaustive breadth-first search, which finds a shortest counterexample or proves that there is none within a scope.
//!
//! Time stands still, so any running timer may fire next and any message may arrive next. A message that is never
//! delivered is as good as lost.
//!
//! The frontier is processed in chunks. Each is [expanded](super::expand) from the tables, completed by calls to the
//! protocol ([`Slice`]), admitted to the [`Store`], and checked.

use std::rc::Rc;

use super::expand::{Batch, Bounds, Level};
use super::hash::FingerprintSet;
#[cfg(not(target_family = "wasm"))]
use super::parallel::Pipeline;
use super::question::Question;
use super::replay::{Witness, replay};
use super::scope::Scope;
use super::slice::Slice;
use super::space::Space;
use super::state::State;
use super::store::{Counts, Store};
use super::tables::{Cause, Id};
use super::tuning::{Reduction, Tuning};
use super::{CheckError, SearchEnd, SearchProgress};
use crate::model::Model;
use crate::timeline::Cursor;

/// The states in a chunk. The cache lines that their successors touch should fit into the CPU's second-level cache.
const CHUNK_STATES: usize = 64;
/// The most chunks in a [`Slice`].
const CHUNKS_MAX: usize = 256;

/// A callback that gets each state and its number before its successors are visited.
type Visitor<'v, P> = &'v mut dyn FnMut(&EventSearch<P>, State<'_>, u32);

/// A breadth-first search that runs in slices.
pub struct EventSearch<P: Model> {
    pub(super) space: Space<P>,
    /// The part of the question's scope that is being searched.
    bounds: Bounds,
    depth_max: u32,
    tuning: Tuning,
    /// Whether the stored states are in canonical form.
    is_symmetric: bool,
    store: Store,
    /// The rows of the states at the present depth, and the offset of the first that has not been expanded.
    frontier: Rc<Vec<Id>>,
    offset: usize,
    batch: Batch,
    #[cfg(not(target_family = "wasm"))]
    pipeline: Option<Box<Pipeline>>,
    progress: SearchProgress,
    witness: Option<Witness<P>>,
}

impl<P: Model> EventSearch<P> {
    /// Starts at a frame, on one thread and without reductions. The network must have no random faults.
    ///
    /// # Errors
    /// A frame or a question that cannot be searched.
    pub fn new(start: &Cursor<P>, question: Question<P>) -> Result<Self, CheckError> {
        let Question { steps_max, lines_max, .. } = question;
        let space = Space::new(start, question)?;
        let mut search = Self {
            bounds: Bounds { steps_max, ..space.bounds },
            space,
            depth_max: lines_max,
            tuning: Tuning::new(1, Reduction::Off),
            is_symmetric: false,
            store: Store::default(),
            frontier: Rc::default(),
            offset: 0,
            batch: Batch::default(),
            #[cfg(not(target_family = "wasm"))]
            pipeline: None,
            progress: SearchProgress::default(),
            witness: None,
        };
        search.restart();
        Ok(search)
    }

    /// Sets the threads and reductions, and starts over.
    pub fn tune(&mut self, tuning: Tuning) {
        self.tuning = tuning;
        self.clear_caches();
        if tuning.reduction == Reduction::Full {
            self.space.try_symmetry();
        }
        self.restart();
    }

    /// Starts over in a part of the scope. The cached steps are kept.
    pub(super) fn restart_within(&mut self, scope: Scope, steps_max: u32, depth_max: u32) {
        self.bounds.scope = scope;
        self.bounds.steps_max = steps_max;
        self.depth_max = depth_max;
        self.restart();
    }

    fn clear_caches(&mut self) {
        self.space.clear();
        #[cfg(not(target_family = "wasm"))]
        self.pipeline.take();
    }

    fn restart(&mut self) {
        if self.has_lost_symmetry() {
            self.clear_caches();
        }
        (self.frontier, self.offset, self.store, self.witness) = Default::default();
        #[cfg(not(target_family = "wasm"))]
        if let Some(pipeline) = &mut self.pipeline {
            pipeline.next_state = None;
        }
        self.is_symmetric = self.space.interner.tables.symmetry.is_some();
        self.add_start(&self.space.start.clone());
        let ending = (self.depth_max == 0).then_some(SearchEnd::LinesMax);
        self.progress = SearchProgress { states: 1, ending, ..SearchProgress::default() };
    }

    /// Adds a start state before the first slice. It must have the same nodes, rules and parameters as the first.
    pub(super) fn add_start(&mut self, frame: &Cursor<P>) {
        let row = self.space.row_of(frame);
        if self.store.visited.add(self.space.interner.tables.fingerprint(self.space.state(&row))) {
            self.store.parents.push((self.store.parents.len() as u32, frame.position().frame as u32));
            Rc::make_mut(&mut self.frontier).extend(row);
            self.store.counts.states += 1;
            self.progress.states += 1;
        }
    }

    /// Expands at most `states_max` states and returns the progress. Does nothing once the search has ended.
    pub fn advance(&mut self, states_max: usize) -> &SearchProgress {
        self.advance_with(states_max, &mut |_, _, _| {})
    }

    pub(super) fn advance_with(&mut self, states_max: usize, visit: Visitor<'_, P>) -> &SearchProgress {
        let mut left = states_max;
        while left > 0 && self.progress.ending.is_none() {
            let frontier = Rc::clone(&self.frontier);
            let level = self.level(self.progress.lines);
            if self.offset == 0 && level.checks_only {
                self.store.visited = FingerprintSet::default();
            }
            let mut number = self.store.counts.expanded;
            let chunks = split_chunks(&frontier[self.offset..], level.nodes, &mut left, &mut |state| {
                visit(self, state, number);
                number += 1;
            });
            self.offset += chunks.iter().map(|chunk| chunk.len()).sum::<usize>();
            let found = if self.has_lost_symmetry() { None } else { self.run_slice(&level, &chunks) };
            self.progress.bytes = self.progress.bytes.max(self.bytes() as u64);
            self.store.counts = found.unwrap_or(self.store.counts);
            self.progress.states = self.store.counts.states;
            self.progress.generated = self.store.counts.generated;
            if self.has_lost_symmetry() {
                self.restart();
            } else if found.is_some() {
                self.finish_with_witness();
            } else if self.store.is_full || self.store.counts.expanded < number {
                self.progress.ending = Some(SearchEnd::OutOfMemory);
            } else if self.offset == frontier.len() {
                self.finish_level(&level);
            }
        }
        self.progress.met = self.space.interner.coverage;
        &self.progress
    }

    /// How far the search has got.
    pub fn progress(&self) -> &SearchProgress {
        &self.progress
    }

    /// The shortest schedule, once the search has ended with [`SearchEnd::Broken`].
    pub fn find(&self) -> Option<&Witness<P>> {
        self.witness.as_ref()
    }

    /// The frame at which the shortest schedule to a state starts, and the low half of the fingerprint after each step.
    pub(super) fn path_to(&self, mut state: u32) -> (usize, Vec<u32>) {
        let mut path = Vec::new();
        loop {
            let (parent, label) = self.store.parents[state as usize];
            if parent == state {
                path.reverse();
                return (label as usize, path);
            }
            path.push(label);
            state = parent;
        }
    }

    /// Whether the protocol has turned out not to be symmetric, so that the search has to start over.
    fn has_lost_symmetry(&self) -> bool {
        self.is_symmetric && self.space.interner.tables.symmetry.is_none()
    }

    /// How to expand the states at this depth.
    fn level(&mut self, depth: u32) -> Level {
        let only = (depth == 0 && self.space.question.first.is_some()).then(|| {
            let root = self.space.root();
            let mut enabled = Vec::new();
            self.space.enabled(self.space.state(&root), true, &mut enabled);
            enabled
        });
        // A prescribed first step is taken even if it changes nothing.
        let prunes = self.tuning.reduction != Reduction::Off && only.is_none();
        let is_last = depth + 1 >= self.depth_max;
        Level {
            nodes: self.space.nodes,
            bounds: Bounds { scope: self.bounds.scope, steps_max: self.bounds.steps_max, ..self.space.bounds },
            only,
            skips_idle_moves: prunes,
            checks_only: prunes && is_last,
            is_last,
            has_goal: self.space.question.goal.is_some(),
        }
    }

    /// Returns the counts at the first new state that violates a property or reaches the goal, if there is one.
    fn run_slice(&mut self, level: &Level, chunks: &[&[Id]]) -> Option<Counts> {
        let others = self.frontier.len() * size_of::<Id>() + self.space.interner.tables.checked.bytes();
        let mut slice = Slice {
            bytes_max: self.space.question.bytes_max.saturating_sub(others),
            space: &mut self.space,
            level,
            store_bytes: self.store.bytes(),
            is_out_of_memory: false,
            is_symmetric: self.is_symmetric,
            found: None,
        };
        #[cfg(not(target_family = "wasm"))]
        if let helpers @ 1.. = Pipeline::helpers(self.tuning.threads, chunks.len()) {
            let tables = &mut slice.space.interner.tables;
            let pipeline = self.pipeline.get_or_insert_with(|| Box::new(Pipeline::new(tables)));
            let mut states = chunks.len().min(super::parallel::CHUNKS_AHEAD) * CHUNK_STATES;
            let later = split_chunks(&self.frontier[self.offset..], level.nodes, &mut states, &mut |_| {});
            if pipeline.run(helpers, &mut slice, (chunks, &later), &mut self.store) {
                return slice.found;
            }
        }
        slice.run(chunks, &mut self.store, &mut self.batch);
        slice.found
    }

    fn finish_level(&mut self, level: &Level) {
        let states_before = self.progress.states_by_line.last().copied().unwrap_or(self.store.counts.expanded.into());
        if self.progress.states == states_before && !level.checks_only {
            self.progress.ending = Some(SearchEnd::Exhausted);
        } else if level.is_last {
            self.progress.ending = Some(SearchEnd::LinesMax);
        }
        self.progress.lines += 1;
        self.progress.states_by_line.push(self.progress.states);
        self.store.next.shrink_to_fit();
        self.frontier = Rc::new(std::mem::take(&mut self.store.next));
        self.offset = 0;
    }

    /// Ends the search at a successor of the state that is being expanded, and replays the schedule in the simulator.
    fn finish_with_witness(&mut self) {
        let witness = self.reconstruct().and_then(|causes| replay(&mut self.space, &causes));
        self.progress.ending =
            Some(witness.as_ref().map_or_else(|step| SearchEnd::Differs(*step), |_| SearchEnd::Broken));
        self.witness = witness.ok();
    }

    /// The moves of that schedule, or the number of the step that cannot be found. Stored states may be permuted, so
    /// this walks forward from the start, each time to the successor whose canonical form is next on the path.
    fn reconstruct(&mut self) -> Result<Vec<Cause>, usize> {
        let (_, path) = self.path_to(self.store.counts.expanded);
        let mut row = self.space.root();
        let mut causes = Vec::new();
        let mut enabled = Vec::new();
        for depth in 0..=path.len() {
            let level = self.level(depth as u32);
            let state = self.space.state(&row);
            let mut next = Vec::new();
            self.space.interner.tables.enabled_at(&level, state, &mut enabled);
            let step = enabled.iter().find(|step| {
                next.clear();
                let transition = self.space.transition(state, **step);
                let is_target = self.space.write(state, transition, &mut next);
                match (path.get(depth), self.space.interner.tables.successor(&level, state, **step)) {
                    (_, Ok(None)) => false,
                    (None, _) => is_target,
                    (Some(label), successor) => matches!(successor, Ok(Some(it)) if it.fingerprint as u32 == *label),
                }
            });
            causes.push(step.ok_or(depth + 1)?.cause(state));
            row = next;
        }
        Ok(causes)
    }

    /// The memory that counts against the limit. It leaves out the helper threads' replica of the tables, so that a
    /// search ends at the same state with any number of threads.
    fn bytes(&self) -> usize {
        self.space.interner.bytes() + self.store.bytes() + self.frontier.len() * size_of::<Id>()
    }
}

/// Splits the first rows into chunks with at most `left` states in all, and subtracts their number from `left`. Each of
/// them is shown to `visit`.
fn split_chunks<'r>(
    mut rows: &'r [Id],
    nodes: usize,
    left: &mut usize,
    visit: &mut dyn FnMut(State<'_>),
) -> Vec<&'r [Id]> {
    let mut chunks = Vec::new();
    while *left > 0 && !rows.is_empty() && chunks.len() < CHUNKS_MAX {
        let mut rest = rows;
        for _ in 0..CHUNK_STATES.min(*left) {
            let Some((state, after)) = State::split(rest, nodes) else { break };
            visit(state);
            rest = after;
            *left -= 1;
        }
        chunks.push(&rows[..rows.len() - rest.len()]);
        rows = rest;
    }
    chunks
}
