//! Random walks that find and shrink counterexamples. They prove nothing, but reach violations that are too deep for
//! the exhaustive search.
//!
//! Uniformly random moves hardly ever finish an election. So a walk consists of episodes: an event at one node,
//! followed by some deliveries of the messages that it causes, among a subset of the nodes. The other messages stay in
//! flight.

use super::CheckError;
use super::expand::Enabled;
use super::question::Question;
use super::replay::{Witness, replay};
use super::rng::Rng;
use super::scope::Budget;
use super::shrink::shrink;
use super::space::Space;
use super::tables::{Cause, Id, Move};
use crate::model::Model;
use crate::timeline::Cursor;

/// The most episodes in a walk.
const EPISODES_MAX: usize = 12;
/// An episode's delivery limit is drawn from these. A request and its response take two.
const DELIVERIES: [usize; 10] = [0, 1, 2, 2, 2, 4, 4, 6, 8, 24];
/// An episode's first step is drawn from these kinds. `None` delivers a message that was left in flight.
const EPISODE_STARTS: [Option<Budget>; 12] = {
    use Budget::{Crashes, Duplicates, Links, Requests, Restarts, Timers};
    let (timer, request, restart) = (Some(Timers), Some(Requests), Some(Restarts));
    [None, None, timer, timer, timer, request, request, Some(Crashes), restart, restart, Some(Duplicates), Some(Links)]
};
/// The most replays for shrinking a walk.
const TRIES_MAX: usize = 1_000;
/// The cache of steps is cleared when it exceeds this size.
const CACHE_BYTES_MAX: usize = 32 << 20;

/// A random search that runs in slices and never ends by itself.
pub struct RandomSearch<P: Model> {
    space: Space<P>,
    root: Vec<Id>,
    rng: Rng,
    moves: u64,
}

/// A walk in progress.
#[derive(Default)]
struct Walk {
    row: Vec<Id>,
    /// The moves that are enabled now.
    enabled: Vec<Enabled>,
    causes: Vec<Cause>,
    /// The messages sent in this episode.
    sent: Vec<Id>,
    is_found: bool,
}

impl<P: Model> RandomSearch<P> {
    /// Starts at a frame. A seed gives the same schedules on every platform.
    ///
    /// # Errors
    /// A frame or a question that cannot be searched.
    pub fn new(start: &Cursor<P>, question: Question<P>, seed: u64) -> Result<Self, CheckError> {
        let mut space = Space::new(start, question)?;
        Ok(Self { root: space.root(), space, rng: Rng::new(seed), moves: 0 })
    }

    /// Lets clients send the question's requests in any order and repeatedly. Call it before the first `advance`.
    pub fn allow_any_request_order(&mut self) {
        self.space.bounds.are_requests_ordered = false;
    }

    /// The number of moves made so far.
    pub fn moves(&self) -> u64 {
        self.moves
    }

    /// Makes about `moves_max` moves, and returns the shortest schedule found in them. The sequence of walks does not
    /// depend on how it is divided into calls, and a call with 1 takes exactly one.
    ///
    /// # Errors
    /// The step after which the simulator disagrees with the search, which is a bug in the checker.
    pub fn advance(&mut self, moves_max: u64) -> Result<Option<Witness<P>>, usize> {
        let (until, mut shortest) = (self.moves + moves_max, None::<Witness<P>>);
        while self.moves < until {
            if let Some(found) = self.walk()?
                && shortest.as_ref().is_none_or(|shortest| found.lines.len() < shortest.lines.len())
            {
                shortest = Some(found);
            }
        }
        Ok(shortest)
    }

    /// Takes one walk, and shrinks it if it violates a property.
    fn walk(&mut self) -> Result<Option<Witness<P>>, usize> {
        if self.space.interner.bytes() > CACHE_BYTES_MAX.min(self.space.question.bytes_max) {
            self.space.clear();
            self.root = self.space.root();
        }
        let mut walk = self.start_walk();
        // Each walk omits some kinds of steps, so that it has more of the others (swarm testing, Groce et al. 2012).
        let kinds = self.rng.below(u64::MAX) | 1 << Budget::Timers as u8 | 1 << Budget::Restarts as u8;
        for _ in 0..EPISODES_MAX {
            self.episode(&mut walk, &|budget| kinds >> budget as u8 & 1 == 1);
        }
        if !walk.is_found {
            return Ok(None);
        }
        let needed = shrink(walk.causes, TRIES_MAX, |causes| self.rerun(causes).is_found);
        let causes = self.rerun(&needed).causes;
        replay(&mut self.space, &causes).map(Some)
    }

    fn start_walk(&mut self) -> Walk {
        // Ensures that a slice ends even if no move is enabled.
        self.moves += 1;
        let mut walk = Walk { row: self.root.clone(), ..Walk::default() };
        self.space.enabled(self.space.state(&walk.row), true, &mut walk.enabled);
        walk
    }

    fn episode(&mut self, walk: &mut Walk, uses: &dyn Fn(Budget) -> bool) {
        let of_kind = |kind: Option<Budget>| walk.enabled.iter().filter(move |step| step.what.budget() == kind);
        let kinds = EPISODE_STARTS.into_iter().filter(|kind| kind.is_none_or(uses));
        let kind = self.rng.pick(kinds.filter(|kind| of_kind(*kind).next().is_some()));
        let Some(&first) = kind.and_then(|kind| self.rng.pick(of_kind(kind))) else { return };
        let receives: Vec<bool> =
            (0..self.space.nodes as u16).map(|node| node == first.node || self.rng.below(5) < 3).collect();
        walk.sent.clear();
        self.take(walk, first);
        for _ in 0..self.rng.pick(DELIVERIES.into_iter()).unwrap_or_default() {
            let follows = |step: &&Enabled| match step.what {
                // A connection has to deliver its older messages first.
                Move::Deliver(id) => {
                    walk.sent.contains(&id) || self.space.interner.tables.messages[id as usize].channel != 0
                }
                other => other == Move::Flush,
            };
            let next =
                self.rng.pick(walk.enabled.iter().filter(|step| receives[usize::from(step.node)]).filter(follows));
            let Some(&next) = next else { return };
            self.take(walk, next);
        }
    }

    /// Makes a move. After a violation, no more moves are enabled.
    fn take(&mut self, walk: &mut Walk, step: Enabled) {
        self.moves += 1;
        let before = std::mem::take(&mut walk.row);
        let state = self.space.state(&before);
        let next = self.space.transition(state, step);
        walk.is_found = self.space.write(state, next, &mut walk.row);
        walk.causes.push(step.cause(state));
        let tables = &self.space.interner.tables;
        walk.sent.extend(tables.sent(&tables.effects[next.effect as usize]));
        walk.enabled.clear();
        if !walk.is_found {
            self.space.enabled(self.space.state(&walk.row), false, &mut walk.enabled);
        }
    }

    /// Replays some moves of an earlier walk, skipping those that are not enabled.
    fn rerun(&mut self, causes: &[Cause]) -> Walk {
        let mut walk = self.start_walk();
        for cause in causes {
            let machines = &self.space.interner.machines;
            let was = &machines[cause.machine as usize];
            let is = &machines[self.space.state(&walk.row).machines()[was.node.index()] as usize];
            let is_same = |step: &&Enabled| match (step.what, cause.what) {
                (Move::Fire(now), Move::Fire(then)) => is.timers[now as usize] == was.timers[then as usize],
                (now, then) => now == then,
            };
            if let Some(&step) = walk.enabled.iter().filter(|step| step.node == was.node.0).find(is_same) {
                self.take(&mut walk, step);
            }
        }
        walk
    }
}
