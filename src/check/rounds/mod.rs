//! Random walks in rounds, for bugs that need one kind of fault in an otherwise orderly run.
//!
//! The [other walks](super::random_search) mix all faults and decide blindly which messages to copy, so they seldom
//! still have the one copy that matters three rounds later. Here, any message that was ever sent can arrive in a later
//! round: the step that copies it is inserted afterwards. Only messages with an effect are chosen (`stale.rs`), and
//! most walks continue one in which such a message had an effect (`leads.rs`).
//!
//! A stale response may do harm only if the cluster has moved on before it arrives. Some walks therefore go back to
//! before the round of their lead, let the other nodes go on, and repeat that round.
//!
//! Every step is a move that the [`Space`] enables, so a walk stays within the protocol's system model.

mod leads;
mod overtaking;
mod profile;
mod round;
mod stale;
mod trace;

use crate::CheckError;
use crate::corpus::Outlines;
use crate::model::Presentation;
use crate::question::Question;
use crate::random_search::{CACHE_BYTES_MAX, MOVES_PER_STEP};
use crate::replay::{Witness, replay};
use crate::requests::RequestRows;
use crate::rng::Rng;
use crate::space::Space;
use crate::system_model::FaultSet;
use crate::timeline::Cursor;
use crate::trials::Trials;
use crate::walk::Walk;
use leads::Leads;
use profile::Profile;
use round::{Origin, Path};
use trace::Trace;

/// The rounds of a walk from the start state, and of one that continues another.
const ROUNDS: [u64; 3] = [4, 6, 8];
const FURTHER_ROUNDS: [u64; 3] = [2, 3, 4];
/// The share of the walks that continue another. Of those with a lead, the shares that postpone its round, and that
/// have no further fault.
const CONTINUED_PERCENT: u64 = 80;
const POSTPONED_PERCENT: u64 = 30;
const CALM_PERCENT: u64 = 40;
/// The share of the postponed rounds that reach only the nodes that were cut off.
const STILL_CUT_OFF_PERCENT: u64 = 70;
/// The share of the walks in which a request is overtaken. They have few variations, so they end after some moves.
const OVERTAKING_PERCENT: u64 = 15;
const OVERTAKING_MOVES_MAX: u64 = 40_000;
/// With its search for stale messages, a move takes as long as this many of the other walks.
const MOVE_COST: u64 = 2;
/// A longer walk is not continued: few of its steps would be in the cache.
const STEPS_PER_NODE_MAX: usize = 18;

/// A random search that runs in slices and never ends by itself.
pub struct RoundSearch<P: Presentation> {
    space: Space<P>,
    /// For each form of request, a number for its verb; `None` if it repeats an earlier form.
    verbs: Vec<Option<u8>>,
    /// `None` while the cache is empty.
    root: Option<Trace>,
    leads: Leads,
    outlines: Outlines,
    trials: Trials,
    rng: Rng,
    moves: u64,
    overtaking_moves: u64,
    work: u64,
}

impl<P: Presentation> RoundSearch<P> {
    /// Starts at a frame. Without `rows`, the question's requests are sent in their order. `verbs` has a number for each
    /// form of request, which is equal if their verbs are.
    ///
    /// # Errors
    /// A frame or a question that cannot be searched.
    pub fn new(
        start: &Cursor<P>,
        question: Question<P>,
        rows: Option<RequestRows>,
        verbs: &[u8],
    ) -> Result<Self, CheckError> {
        let mut space = Space::new(start, question)?;
        if let Some(rows) = rows {
            space.bounds.requests = rows;
            space.bounds.are_requests_ordered = false;
        }
        let requests = &space.question.requests;
        let is_new = |form: usize| rows.is_none() || !requests[..form].contains(&requests[form]);
        Ok(Self {
            verbs: verbs.iter().enumerate().map(|(form, verb)| is_new(form).then_some(*verb)).collect(),
            space,
            root: None,
            leads: Leads::default(),
            outlines: Outlines::default(),
            trials: Trials::default(),
            rng: Rng::new(1),
            moves: 0,
            overtaking_moves: 0,
            work: 0,
        })
    }

    /// Continues with another seed.
    pub fn set_seed(&mut self, seed: u64) {
        self.rng = Rng::new(seed);
    }

    /// The number of moves made so far.
    pub fn moves(&self) -> u64 {
        self.moves
    }

    /// An estimate of all its work, in moves from the cache.
    pub fn work(&self) -> u64 {
        self.work
    }

    /// The number of distinct steps in its cache.
    pub fn distinct_steps(&self) -> u64 {
        self.space.interner.distinct_steps()
    }

    /// The faults that its steps so far stand for.
    pub fn tried(&self) -> FaultSet {
        self.space.interner.tried
    }

    /// Makes about `moves_max` moves, or stops at a violation and returns its shrunk schedule.
    ///
    /// # Errors
    /// The step after which the simulator disagrees with the search, which is a bug in the checker.
    pub fn advance(&mut self, moves_max: u64) -> Result<Option<Witness<P>>, usize> {
        if self.leads.is_full() || self.space.interner.bytes() > CACHE_BYTES_MAX.min(self.space.question.bytes_max) {
            self.space.clear();
            self.root = None;
            self.leads = Leads::default();
            self.outlines = Outlines::default();
        }
        let moves_before = self.moves;
        let steps_before = self.distinct_steps();
        let mut found = None;
        while found.is_none() && self.moves < moves_before + moves_max {
            let walk = self.walk().trace.walk;
            if walk.is_found {
                let root = Walk::start(&mut self.space);
                // A round is also checked after steps at which the simulator does not check.
                found = Some(walk.shrunk(&mut self.space, &root, &mut self.moves)).filter(|it| it.is_found);
            }
        }
        self.work += MOVE_COST * (self.moves - moves_before) + MOVES_PER_STEP * (self.distinct_steps() - steps_before);
        found.map(|walk| replay(&mut self.space, &Vec::from_iter(walk.steps.iter().map(|step| step.cause)))).transpose()
    }

    fn new_path(&mut self) -> Path {
        Path::new(self.root.get_or_insert_with(|| Trace::start(&mut self.space)).clone())
    }

    fn walk(&mut self) -> Path {
        if self.overtaking_moves < OVERTAKING_MOVES_MAX && self.rng.chance(OVERTAKING_PERCENT) {
            let mut path = self.new_path();
            self.overtake(&mut path);
            let moves = 1 + path.steps() as u64;
            self.moves += moves;
            self.overtaking_moves += moves;
            return path;
        }
        let earlier = if self.rng.chance(CONTINUED_PERCENT) { self.leads.draw(&mut self.rng) } else { None };
        let rounds = self.rng.one_of(if earlier.is_some() { &FURTHER_ROUNDS } else { &ROUNDS });
        let mut path = earlier.unwrap_or_else(|| self.new_path());
        if let Some(origin) = path.origin.as_ref().filter(|_| self.rng.chance(POSTPONED_PERCENT)) {
            return self.postpone(origin, rounds);
        }
        let is_calm = path.lead.weight > 0 && self.rng.chance(CALM_PERCENT);
        let profile = if is_calm { Profile::calm(&mut self.rng) } else { Profile::draw(&mut self.rng) };
        self.go_on(&mut path, &profile, rounds);
        path
    }

    /// Cuts off a minority around the node of a round, lets the others go on, and then plays that round.
    fn postpone(&mut self, origin: &Origin, rounds: u64) -> Path {
        let mut round = origin.round.clone();
        let mut path = Path::new(origin.before.clone());
        let companions = self.space.nodes.saturating_sub(3) / 2;
        path.absent.extend(round.side.iter().filter(|node| **node != round.node).take(companions));
        path.absent.push(round.node);
        let profile = Profile::calm(&mut self.rng);
        self.go_on(&mut path, &profile, rounds);
        if !path.trace.walk.is_found {
            let minority = std::mem::take(&mut path.absent);
            if self.rng.chance(STILL_CUT_OFF_PERCENT) {
                round.side = minority;
            }
            let steps_before = path.steps();
            self.play(&mut path, &round);
            self.moves += (path.steps() - steps_before) as u64;
            self.remember(&path, round.node);
        }
        path
    }

    fn go_on(&mut self, path: &mut Path, profile: &Profile, rounds: u64) {
        let steps_before = path.steps();
        for _ in 0..rounds {
            if !path.trace.walk.is_found {
                self.round(path, profile);
            }
        }
        // A slice ends even if no move is enabled.
        self.moves += 1 + (path.steps() - steps_before) as u64;
    }

    fn remember(&mut self, path: &Path, node: u16) {
        let walk = &path.trace.walk;
        if !walk.is_found && path.absent.is_empty() && path.steps() <= STEPS_PER_NODE_MAX * self.space.nodes {
            self.leads.add(path, self.outlines.kind_of_cluster(&self.space, walk, node));
        }
    }
}
