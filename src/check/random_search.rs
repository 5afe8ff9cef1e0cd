//! The search at random: a frame and a question come in; schedules that break a property go out, each without a line
//! that it does not need. It proves nothing, and reaches what lies too deep for the search that tries everything.
//!
//! Moves that are drawn one by one hardly ever finish an election. So a walk is made of episodes: something happens at
//! one node, and what follows from it is delivered for a while, among some of the nodes. The rest stays in flight.

use super::CheckError;
use super::draws::Draws;
use super::intern::{Cause, Id, Move};
use super::moves::{Offer, Space};
use super::question::Question;
use super::replay::{Find, replay};
use super::scope::Budget;
use super::shrink::fewest;
use crate::model::Model;
use crate::timeline::Cursor;

/// The most episodes of a walk.
const EPISODES_MAX: usize = 12;
/// How many deliveries an episode has at most: one of these. A question and its answer are two.
const DELIVERIES: [usize; 10] = [0, 1, 2, 2, 2, 4, 4, 6, 8, 24];
/// What an episode begins with: one of these. `None` is a message that was left in flight.
const BEGINNINGS: [Option<Budget>; 12] = {
    use Budget::{Crashes, Duplicates, Links, Requests, Restarts, Timers};
    let (timer, request, restart) = (Some(Timers), Some(Requests), Some(Restarts));
    [None, None, timer, timer, timer, request, request, Some(Crashes), restart, restart, Some(Duplicates), Some(Links)]
};
/// How often a walk is played to see which of its lines are needed.
const TRIES_MAX: usize = 1_000;
/// What is known of the nodes' steps is forgotten once it takes so much memory.
const KNOWN_BYTES_MAX: usize = 32 << 20;

/// A search that goes on slice by slice, and never ends by itself.
pub struct RandomSearch<P: Model> {
    space: Space<P>,
    root: Vec<Id>,
    draws: Draws,
    moves: u64,
}

/// A schedule in the making.
#[derive(Default)]
struct Walk {
    row: Vec<Id>,
    /// What can happen next.
    offers: Vec<Offer>,
    causes: Vec<Cause>,
    /// What was sent in this episode.
    sent: Vec<Id>,
    is_found: bool,
}

impl<P: Model> RandomSearch<P> {
    /// Begins at a frame. The same seed gives the same schedules everywhere.
    ///
    /// # Errors
    /// A frame or a question that cannot be searched.
    pub fn new(start: &Cursor<P>, question: Question<P>, seed: u64) -> Result<Self, CheckError> {
        let mut space = Space::new(start, question)?;
        Ok(Self { root: space.root(), space, draws: Draws::new(seed), moves: 0 })
    }

    /// Lets clients send the question's requests in any order and repeatedly. Call it before the first `advance`.
    pub fn allow_any_request_order(&mut self) {
        self.space.are_requests_ordered = false;
    }

    /// How many moves it has made.
    pub fn moves(&self) -> u64 {
        self.moves
    }

    /// Goes on for about so many moves, and gives the shortest schedule that it has found meanwhile.
    ///
    /// # Errors
    /// The line after which the run itself does otherwise: a fault of the checker.
    pub fn advance(&mut self, moves_max: u64) -> Result<Option<Find<P>>, usize> {
        if self.space.bytes() > KNOWN_BYTES_MAX.min(self.space.question.bytes_max) {
            self.space.clear();
            self.root = self.space.root();
        }
        let (until, mut found) = (self.moves + moves_max, Vec::new());
        while self.moves < until {
            let mut walk = self.begin();
            // Each walk does without some kinds of steps, so the others go deep (swarm testing, Groce et al. 2012).
            let kinds = self.draws.below(u64::MAX) | 1 << Budget::Timers as u8 | 1 << Budget::Restarts as u8;
            for _ in 0..EPISODES_MAX {
                self.episode(&mut walk, &|budget| kinds >> budget as u8 & 1 == 1);
            }
            if walk.is_found {
                let needed = fewest(walk.causes, TRIES_MAX, |causes| self.again(causes).is_found);
                found.push(self.again(&needed).causes);
            }
        }
        let shortest = found.into_iter().min_by_key(Vec::len);
        shortest.map(|causes| replay(&mut self.space, &causes)).transpose()
    }

    fn begin(&mut self) -> Walk {
        // A slice ends even where nothing can happen.
        self.moves += 1;
        let mut walk = Walk { row: self.root.clone(), ..Walk::default() };
        self.space.offer(self.space.state(&walk.row), true, &mut walk.offers);
        walk
    }

    fn episode(&mut self, walk: &mut Walk, uses: &dyn Fn(Budget) -> bool) {
        let of_kind = |kind: Option<Budget>| walk.offers.iter().filter(move |offer| offer.what.budget() == kind);
        let kinds = BEGINNINGS.into_iter().filter(|kind| kind.is_none_or(uses));
        let kind = self.draws.pick(kinds.filter(|kind| of_kind(*kind).next().is_some()));
        let Some(&first) = kind.and_then(|kind| self.draws.pick(of_kind(kind))) else { return };
        let hears: Vec<bool> =
            (0..self.space.nodes).map(|slot| slot == first.slot || self.draws.below(5) < 3).collect();
        walk.sent.clear();
        self.take(walk, first);
        for _ in 0..self.draws.pick(DELIVERIES.into_iter()).unwrap_or_default() {
            let follows = |offer: &&Offer| match offer.what {
                // Over a connection what is older has to come first.
                Move::Deliver(id) => walk.sent.contains(&id) || self.space.parts.interned[id as usize].channel != 0,
                other => other == Move::Flush,
            };
            let next = self.draws.pick(walk.offers.iter().filter(|offer| hears[offer.slot]).filter(follows));
            let Some(&next) = next else { return };
            self.take(walk, next);
        }
    }

    /// Makes a move. Once something is found nothing more is offered.
    fn take(&mut self, walk: &mut Walk, offer: Offer) {
        self.moves += 1;
        let before = std::mem::take(&mut walk.row);
        let state = self.space.state(&before);
        let next = self.space.successor(state, offer);
        walk.is_found = self.space.write(state, next, &mut walk.row);
        walk.causes.push(offer.cause(state));
        walk.sent.extend(&self.space.parts.effects[next.effect as usize].posted);
        walk.offers.clear();
        if !walk.is_found {
            self.space.offer(self.space.state(&walk.row), false, &mut walk.offers);
        }
    }

    /// Makes some moves of an earlier walk again. What cannot happen without the others is left out.
    fn again(&mut self, causes: &[Cause]) -> Walk {
        let mut walk = self.begin();
        for cause in causes {
            let units = &self.space.parts.units;
            let was = &units[cause.machine as usize];
            let is = &units[self.space.state(&walk.row).machines()[was.node.index()] as usize];
            let is_same = |offer: &&Offer| match (offer.what, cause.what) {
                (Move::Fire(now), Move::Fire(then)) => is.timers[now as usize] == was.timers[then as usize],
                (now, then) => now == then,
            };
            if let Some(&offer) = walk.offers.iter().filter(|offer| offer.slot == was.node.index()).find(is_same) {
                self.take(&mut walk, offer);
            }
        }
        walk
    }
}
