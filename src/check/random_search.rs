//! Random walks that find and shrink counterexamples. They prove nothing, but reach violations that are too deep for
//! the exhaustive search.
//!
//! Uniformly random moves hardly ever finish an election. So a walk consists of episodes: an event at one node,
//! followed by some deliveries of the messages that it causes, among a subset of the nodes. The other messages stay in
//! flight. Each walk draws its own [`Style`], because a step that is rare among many kinds is common among a few (swarm
//! testing, Groce et al. 2012).

use super::CheckError;
use super::corpus::Corpus;
use super::expand::Enabled;
use super::question::Question;
use super::replay::{Witness, replay};
use super::rng::Rng;
use super::scope::{Budget, STEPS_MAX};
use super::space::Space;
use super::tables::{Effect, Move};
use super::walk::Walk;
use crate::model::Model;
use crate::timeline::Cursor;

/// The cache of steps is cleared when it exceeds this size, and the corpus with it.
const CACHE_BYTES_MAX: usize = 96 << 20;
/// The episodes of a walk from the start state are drawn from these, and those of one that continues another.
const EPISODES: [u64; 3] = [12, 24, 48];
const FURTHER_EPISODES: [u64; 3] = [3, 6, 12];
/// A walk has at most this many more episodes than its bounds have steps.
const LATE_EPISODES: u64 = 5;
/// The share of walks that continue one of the corpus.
const CONTINUED_PERCENT: u64 = 75;
/// The deliveries of an episode that is cut short, with three nodes. A request and its response take two.
const DELIVERIES: [u64; 9] = [0, 0, 1, 2, 2, 2, 3, 4, 6];
const DELIVERIES_MAX: u64 = 32;
/// The draws for a first step that has an effect, such as a write to the leader.
const FIRST_STEP_TRIES: usize = 4;
/// The share of crashed nodes that restart at once.
const REBOOT_PERCENT: u64 = 90;

/// The kinds of steps that begin an episode, each with the weights that a walk may give it. `None` is a late message.
const EPISODE_STARTS: [(Option<Budget>, &[usize]); 6] = [
    (None, &[0, 1, 2, 4]),
    (Some(Budget::Timers), &[1, 3, 6]),
    (Some(Budget::Requests), &[1, 3, 6]),
    (Some(Budget::Crashes), &[0, 0, 1, 3]),
    (Some(Budget::Restarts), &[4]),
    (Some(Budget::Links), &[0, 1]),
];

/// The probabilities of one walk, in percent.
struct Style {
    /// The kinds of first steps, each repeated by its weight.
    starts: Vec<Option<Budget>>,
    /// That an episode goes on until its messages are delivered.
    completes: u64,
    /// That it begins at the same node as the last.
    stays: u64,
    /// That it keeps the last one's partition, and that a new partition cuts off no node.
    keeps_partition: u64,
    is_connected: u64,
    /// That it also delivers what the last one has left in flight.
    overlaps: u64,
    /// That a late message brings the others to its receiver along.
    has_backlog: u64,
    /// That the next delivery is of the oldest message.
    is_in_order: u64,
    /// That a message is left for a later episode, and that a copy of it is.
    holds: u64,
    copies: u64,
    /// That the partition changes after a delivery, so that two phases meet different quorums.
    repartitions: u64,
    /// That a node which has just changed and sent messages crashes, and recovers before they arrive.
    forgets: u64,
}

impl Style {
    /// Within tight bounds, a fault that spoils an episode cannot be made up for, so there are fewer of them.
    fn draw(rng: &mut Rng, is_tight: bool) -> Self {
        let loose = |percent| if is_tight { 0 } else { percent };
        Self {
            starts: EPISODE_STARTS.iter().flat_map(|(kind, weights)| vec![*kind; rng.one_of(weights)]).collect(),
            completes: rng.one_of(if is_tight { &[15] } else { &[10, 40, 70] }),
            stays: rng.one_of(&[0, 40]),
            keeps_partition: loose(rng.one_of(&[0, 0, 60])),
            is_connected: rng.one_of(&[0, 30]),
            overlaps: loose(rng.one_of(&[0, 0, 50])),
            has_backlog: loose(rng.one_of(&[0, 30])),
            is_in_order: loose(rng.one_of(&[0, 90])),
            holds: loose(rng.one_of(&[0, 0, 15])),
            copies: rng.one_of(&[0, 0, 0, 20]),
            repartitions: loose(rng.one_of(&[0, 0, 20])),
            forgets: loose(rng.one_of(&[0, 0, 0, 0, 20, 80])),
        }
    }
}

/// A random search that runs in slices and never ends by itself.
pub struct RandomSearch<P: Model> {
    space: Space<P>,
    root: Walk,
    corpus: Corpus,
    rng: Rng,
    moves: u64,
}

/// What an episode leaves to the next.
#[derive(Default)]
struct Episode {
    node: u16,
    /// The smaller side of the partition.
    cut_off: Vec<u16>,
    /// The index of the first message that it may deliver, among those of the walk.
    first_sent: usize,
}

impl<P: Model> RandomSearch<P> {
    /// Starts at a frame. A seed gives the same schedules on every platform.
    ///
    /// # Errors
    /// A frame or a question that cannot be searched.
    pub fn new(start: &Cursor<P>, question: Question<P>, seed: u64) -> Result<Self, CheckError> {
        let mut space = Space::new(start, question)?;
        Ok(Self { root: Walk::start(&mut space), space, corpus: Corpus::default(), rng: Rng::new(seed), moves: 0 })
    }

    /// Lets clients send the question's requests in any order and repeatedly. Call it before the first `advance`.
    pub fn allow_any_request_order(&mut self) {
        self.space.bounds.are_requests_ordered = false;
        self.root = Walk::start(&mut self.space);
    }

    /// Continues with another seed.
    #[doc(hidden)]
    pub fn set_seed(&mut self, seed: u64) {
        self.rng = Rng::new(seed);
    }

    /// The number of distinct steps in its cache, which stops changing once the walks repeat themselves.
    #[doc(hidden)]
    pub fn distinct_steps(&self) -> u64 {
        (self.space.interner.tables.effects.len() + self.space.interner.observers.len()) as u64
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
            (self.root, self.corpus) = (Walk::start(&mut self.space), Corpus::default());
        }
        let budgeted = u64::from(self.space.bounds.scope.sum());
        let (style, mut episode) = (Style::draw(&mut self.rng, budgeted < STEPS_MAX.into()), Episode::default());
        let (mut walk, episodes) = match self.rng.chance(CONTINUED_PERCENT).then(|| self.corpus.draw(&mut self.rng)) {
            Some(Some(walk)) => (walk, FURTHER_EPISODES),
            _ => (self.root.clone(), EPISODES),
        };
        // A slice ends even if no move is enabled.
        self.moves += 1;
        for _ in 0..self.rng.one_of(&episodes).min(budgeted + LATE_EPISODES) {
            self.episode(&mut walk, &style, &mut episode);
        }
        if !walk.is_found {
            return Ok(None);
        }
        let steps = walk.shrunk(&mut self.space, &self.root, &mut self.moves).steps;
        replay(&mut self.space, &steps.iter().map(|step| step.cause).collect::<Vec<_>>()).map(Some)
    }

    fn episode(&mut self, walk: &mut Walk, style: &Style, episode: &mut Episode) {
        let Some(first) = self.first_step(walk, style, episode.node) else { return };
        episode.node = first.node;
        if !self.rng.chance(style.overlaps) {
            episode.first_sent = walk.sent.len();
        }
        if !self.rng.chance(style.keeps_partition) {
            episode.cut_off = if self.rng.chance(style.is_connected) { Vec::new() } else { self.minority(first.node) };
        }
        let has_backlog = first.what.budget().is_none() && self.rng.chance(style.has_backlog);
        let deliveries = if self.rng.chance(style.completes) { DELIVERIES_MAX } else { self.rng.one_of(&DELIVERIES) };
        self.take_in_style(walk, style, first);
        let mut held = Vec::new();
        for _ in 0..deliveries * (self.space.nodes as u64 / 2).max(1) {
            let age = |step: &Enabled| walk.place_since(episode.first_sent, step.what);
            let is_due = |step: &&Enabled| match step.what {
                Move::Deliver(id) => {
                    // A connection has to deliver its older messages first.
                    let is_queued = self.space.interner.tables.messages[id as usize].channel != 0;
                    is_queued || (has_backlog && step.node == first.node) || age(step).is_some()
                }
                other => other == Move::Flush,
            };
            let is_near = |node| episode.cut_off.contains(&node) == episode.cut_off.contains(&first.node);
            let due =
                walk.enabled.iter().filter(|step| is_near(step.node) && !held.contains(&step.what)).filter(is_due);
            let next =
                if self.rng.chance(style.is_in_order) { due.min_by_key(|it| age(it)) } else { self.rng.pick(due) };
            let Some(&next) = next else { return };
            if self.rng.chance(style.holds) {
                held.push(next.what);
                continue;
            }
            if let Some(id) = next.what.message().filter(|_| self.rng.chance(style.copies)) {
                self.take(walk, next.node, Move::Duplicate(id));
                held.push(next.what);
            }
            if self.rng.chance(style.repartitions) {
                (episode.cut_off, episode.first_sent) = (self.minority(first.node), walk.sent.len());
            }
            self.take_in_style(walk, style, next);
        }
    }

    /// As many nodes other than this one as a quorum can do without. In an even cluster it may be half of them.
    fn minority(&mut self, node: u16) -> Vec<u16> {
        let (nodes, mut minority) = (self.space.nodes as u16, Vec::new());
        for _ in 0..(nodes - self.rng.below(2) as u16) / 2 {
            minority.extend(self.rng.pick((0..nodes).filter(|other| *other != node && !minority.contains(other))));
        }
        minority
    }

    /// Draws a kind of step, and then one of that kind.
    fn first_step(&mut self, walk: &Walk, style: &Style, last_node: u16) -> Option<Enabled> {
        let of_kind =
            |kind: Option<Budget>| walk.enabled.iter().copied().filter(move |step| step.what.budget() == kind);
        let kinds = style.starts.iter().copied().filter(|kind| of_kind(*kind).next().is_some());
        let (steps, mut step) = (of_kind(self.rng.pick(kinds).flatten()), None);
        for _ in 0..FIRST_STEP_TRIES {
            let stays = self.rng.chance(style.stays) && steps.clone().any(|step| step.node == last_node);
            step = self.rng.pick(steps.clone().filter(|step| !stays || step.node == last_node));
            if !walk.effect(&mut self.space, step?).is_futile {
                break;
            }
        }
        step
    }

    /// Makes a move, with the restart or the crash that may follow it.
    fn take_in_style(&mut self, walk: &mut Walk, style: &Style, Enabled { node, what, .. }: Enabled) {
        let before = self.space.state(&walk.row).machines()[usize::from(node)];
        let Some(effect) = self.take(walk, node, what) else { return };
        // What a node forgets need not be among the fields that the invariants see.
        let has_changed = effect.is_checked || (style.forgets > 0 && effect.machine != before);
        let is_telling = has_changed && effect.sent.0 < effect.sent.1 && !matches!(what, Move::Request(_));
        if what == Move::Crash && self.rng.chance(REBOOT_PERCENT) {
            self.take(walk, node, Move::Restart);
        } else if is_telling && self.rng.chance(style.forgets) && self.take(walk, node, Move::Crash).is_some() {
            let first_sent = walk.sent.len();
            self.take(walk, node, Move::Restart);
            for _ in 0..DELIVERIES_MAX {
                let is_new =
                    |it: &&Enabled| it.what.budget().is_none() && walk.place_since(first_sent, it.what).is_some();
                let Some(&next) = self.rng.pick(walk.enabled.iter().filter(is_new)) else { return };
                self.take(walk, next.node, next.what);
            }
        }
    }

    /// Makes a move if it is enabled.
    fn take(&mut self, walk: &mut Walk, node: u16, what: Move) -> Option<Effect> {
        let next = *walk.enabled.iter().find(|it| (it.node, it.what) == (node, what))?;
        let effect = walk.take(&mut self.space, next, walk.steps.len());
        self.moves += 1;
        if effect.is_checked && !effect.is_futile {
            self.corpus.add(&self.space, walk, node);
        }
        Some(effect)
    }
}
