//! Random walks that find and shrink counterexamples. They prove nothing, but reach violations that are too deep for
//! the exhaustive search.
//!
//! Uniformly random moves hardly ever finish an election. So a walk consists of episodes: an event at one node,
//! followed by some deliveries of the messages that it causes, among a subset of the nodes. The other messages stay in
//! flight. Each walk draws its own [`Style`], because a step that is rare among many kinds is common among a few (swarm
//! testing, Groce et al. 2012).
//!
//! A style has the probabilities of each kind of episode (a timeout, request, crash or late message), of finishing one,
//! of copying a message, and of staying at or cutting off the node that began the last episode. In a plug-in, most
//! walks continue from a rare kind of cluster, as distinguished by the nodes' `watch` fields (`corpus.rs`).
//!
//! Walks do not keep a partition over several episodes or change it within one, hold single messages back, or deliver
//! in order. None of these finds the bugs in `tests/planted` sooner, and neither do PCT and partial-order sampling.

use super::CheckError;
use super::corpus::Corpus;
use super::expand::Enabled;
use super::question::Question;
use super::replay::{Witness, replay};
use super::rng::Rng;
use super::scope::{Budget, STEPS_MAX};
use super::space::Space;
use super::tables::Move;
use super::walk::Walk;
use crate::model::Model;
use crate::timeline::Cursor;

/// The cache of steps is cleared when it exceeds this size, and the corpus with it.
const CACHE_BYTES_MAX: usize = 96 << 20;
/// The episodes of a walk from the start state are drawn from these, and those of one that continues another.
const EPISODES: [u64; 3] = [12, 24, 48];
const FURTHER_EPISODES: [u64; 3] = [4, 8, 24];
/// A walk has at most this many more episodes than its bounds have steps.
const LATE_EPISODES: u64 = 5;
/// The share of walks that continue one of the corpus.
const CONTINUED_PERCENT: u64 = 85;
/// The deliveries of an episode that is cut short, with three nodes. A request and its response take two.
const DELIVERIES: [u64; 9] = [0, 0, 1, 2, 2, 2, 3, 4, 6];
const DELIVERIES_MAX: u64 = 32;
/// The draws for a step that has an effect, such as a write to the leader.
const TRIES: usize = 4;
/// The share of crashed nodes that restart at once.
const REBOOT_PERCENT: u64 = 90;

/// The kinds of steps that begin an episode, each with the weights that a walk may give it. `None` is a late message.
const EPISODE_STARTS: [(Option<Budget>, &[usize]); 6] = [
    (None, &[0, 1, 2, 4]),
    (Some(Budget::Timers), &[1, 1, 3, 6]),
    (Some(Budget::Requests), &[1, 3, 6]),
    (Some(Budget::Crashes), &[0, 0, 1, 3]),
    (Some(Budget::Restarts), &[4]),
    (Some(Budget::Links), &[0, 1]),
];

/// The probabilities of one walk, in percent.
#[derive(Default)]
struct Style {
    /// The kinds of first steps, each repeated by its weight.
    starts: Vec<Option<Budget>>,
    /// Whether a node gets no request while it owes an answer. Queues hide what the answers would show.
    is_patient: bool,
    /// That an episode goes on until its messages are delivered, and that it cuts off no node.
    completes: u64,
    is_connected: u64,
    /// That it begins at the node that began the last one, or else cuts that node off.
    stays: u64,
    deposes: u64,
    /// That a copy of a message stays in flight.
    copies: u64,
    /// That a node which has just changed and sent messages gets a message of an earlier episode, or reboots.
    hears_old: u64,
    forgets: u64,
    /// That an episode ends with the reboot of a node that it reached, and with a local read at each node.
    reboots: u64,
    probes: u64,
}

impl Style {
    /// Within tight bounds, a fault that spoils an episode cannot be made up for, so there are fewer of them.
    fn draw(rng: &mut Rng, is_tight: bool) -> Self {
        let loose = |percent| if is_tight { 0 } else { percent };
        Self {
            starts: EPISODE_STARTS.iter().flat_map(|(kind, weights)| vec![*kind; rng.one_of(weights)]).collect(),
            is_patient: rng.chance(loose(60)),
            completes: rng.one_of(if is_tight { &[15] } else { &[15, 30, 50, 60] }),
            is_connected: rng.one_of(&[0, 30]),
            stays: if is_tight { rng.one_of(&[0, 40]) } else { 0 },
            deposes: rng.one_of(&[0, 90, 90]),
            copies: rng.one_of(&[0, 0, 0, 20]),
            hears_old: loose(rng.one_of(&[0, 50])),
            forgets: loose(rng.one_of(&[0, 0, 0, 0, 20, 80])),
            reboots: loose(rng.one_of(&[0, 0, 40])),
            probes: loose(rng.one_of(&[0, 100])),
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
        let until = self.moves + moves_max;
        let mut shortest: Option<Witness<P>> = None;
        while self.moves < until {
            shortest = shortest.into_iter().chain(self.walk()?).min_by_key(|found| found.lines.len());
        }
        Ok(shortest)
    }

    /// Takes one walk, and shrinks it if it violates a property.
    fn walk(&mut self) -> Result<Option<Witness<P>>, usize> {
        if self.space.interner.bytes() > CACHE_BYTES_MAX.min(self.space.question.bytes_max) {
            self.space.clear();
            self.root = Walk::start(&mut self.space);
            self.corpus = Corpus::default();
        }
        let budgeted = u64::from(self.space.bounds.scope.sum());
        let style = Style::draw(&mut self.rng, budgeted < STEPS_MAX.into());
        let earlier = self.rng.chance(CONTINUED_PERCENT).then(|| self.corpus.draw(&mut self.rng, self.moves)).flatten();
        let (mut walk, episodes) = earlier.map_or_else(|| (self.root.clone(), EPISODES), |it| (it, FURTHER_EPISODES));
        // A slice ends even if no move is enabled.
        self.moves += 1;
        for _ in 0..self.rng.one_of(&episodes).min(budgeted + LATE_EPISODES) {
            self.episode(&mut walk, &style);
        }
        if !walk.is_found {
            return Ok(None);
        }
        let steps = walk.shrunk(&mut self.space, &self.root, &mut self.moves).steps;
        replay(&mut self.space, &steps.iter().map(|step| step.cause).collect::<Vec<_>>()).map(Some)
    }

    fn episode(&mut self, walk: &mut Walk, style: &Style) {
        let is_of_kind = |step: &Enabled, kind| {
            let is_early = style.is_patient && kind == Some(Budget::Requests) && walk.owing.contains(&step.node);
            step.what.budget() == kind && !is_early
        };
        let kinds = style.starts.iter().filter(|kind| walk.enabled.iter().any(|step| is_of_kind(step, **kind)));
        let kind = self.rng.pick(kinds.copied()).flatten();
        let stays = self.rng.chance(style.stays);
        let same = self.draw(walk, &|step| stays && step.node == walk.initiator && is_of_kind(step, kind));
        let Some(first) = same.or_else(|| self.draw(walk, &|step| is_of_kind(step, kind))) else { return };

        // As many nodes are cut off as a quorum can do without. In an even cluster it may be half of them.
        let nodes = self.space.nodes as u16;
        let first_sent = walk.sent.len();
        let mut reached: Vec<u16> = (0..nodes).filter(|node| *node != first.node).collect();
        for _ in 0..if self.rng.chance(style.is_connected) { 0 } else { (nodes - self.rng.below(2) as u16) / 2 } {
            let deposed = reached.iter().position(|node| *node == walk.initiator && self.rng.chance(style.deposes));
            reached.remove(deposed.unwrap_or(self.rng.below(reached.len() as u64) as usize));
        }
        if matches!(first.what, Move::Fire(_) | Move::Request(_)) {
            walk.initiator = first.node;
        }
        let count = if self.rng.chance(style.completes) { DELIVERIES_MAX } else { self.rng.one_of(&DELIVERIES) };
        self.take_in_style(walk, style, first_sent, first);
        self.deliver(walk, style, first_sent, count, &|node| node == first.node || reached.contains(&node));

        if let Some(&node) = self.rng.pick(reached.iter())
            && self.rng.chance(style.reboots)
        {
            self.reboot(walk, node);
        }
        for node in 0..if self.rng.chance(style.probes) { nodes } else { 0 } {
            let requests = walk.enabled.iter().filter(|it| it.node == node && matches!(it.what, Move::Request(_)));
            if let Some(&probe) = self.rng.pick(requests).filter(|it| walk.is_local_request(&mut self.space, **it)) {
                self.take(walk, node, probe.what);
            }
        }
        self.corpus.add(&self.space, walk, first.node);
    }

    /// Delivers messages that were sent from this index on. `count` is for three nodes.
    fn deliver(&mut self, walk: &mut Walk, style: &Style, first_sent: usize, count: u64, hears: &dyn Fn(u16) -> bool) {
        let mut copied = Vec::new();
        for _ in 0..count * (self.space.nodes as u64 / 2).max(1) {
            // A connection has to deliver its older messages first.
            let is_queued = |id| self.space.interner.tables.messages[id as usize].channel != 0;
            let is_due = |step: &&Enabled| match step.what {
                Move::Deliver(id) => (is_queued(id) || walk.is_sent_since(first_sent, id)) && !copied.contains(&id),
                other => other == Move::Flush,
            };
            let Some(&next) = self.rng.pick(walk.enabled.iter().filter(|it| hears(it.node) && is_due(it))) else {
                return;
            };
            if let Some(id) = next.what.message()
                && self.rng.chance(style.copies)
            {
                self.take(walk, next.node, Move::Duplicate(id));
                copied.push(id);
            }
            self.take_in_style(walk, style, first_sent, next);
        }
    }

    /// One of these steps, preferably one with an effect.
    fn draw(&mut self, walk: &Walk, is_wanted: &dyn Fn(&Enabled) -> bool) -> Option<Enabled> {
        let mut steps = std::iter::from_fn(|| self.rng.pick(walk.enabled.iter().copied().filter(is_wanted)));
        steps.by_ref().take(TRIES).find(|step| !walk.effect(&mut self.space, *step).is_futile).or_else(|| steps.next())
    }

    /// Makes a move, and what may follow it at the same node.
    fn take_in_style(
        &mut self,
        walk: &mut Walk,
        style: &Style,
        first_sent: usize,
        Enabled { node, what, .. }: Enabled,
    ) {
        let machine = |space: &Space<P>, walk: &Walk| space.state(&walk.row).machines()[usize::from(node)];
        let before = machine(&self.space, walk);
        let sent = walk.sent.len();
        self.take(walk, node, what);
        let is_telling = machine(&self.space, walk) != before && walk.sent.len() > sent;
        if is_telling {
            self.corpus.add(&self.space, walk, node);
        }
        let is_old = |it: &Enabled| matches!(it.what, Move::Deliver(id) if !walk.is_sent_since(first_sent, id));
        if what == Move::Crash && self.rng.chance(REBOOT_PERCENT) {
            self.take(walk, node, Move::Restart);
        } else if is_telling && !matches!(what, Move::Request(_)) && self.rng.chance(style.forgets) {
            self.reboot(walk, node);
        } else if is_telling
            && self.rng.chance(style.hears_old)
            && let Some(old) = self.draw(walk, &|it| it.node == node && is_old(it))
            && !walk.effect(&mut self.space, old).is_futile
        {
            self.take(walk, node, old.what);
        }
    }

    /// Crashes a node, and lets it recover before any earlier message arrives.
    fn reboot(&mut self, walk: &mut Walk, node: u16) {
        let first_sent = walk.sent.len();
        self.take(walk, node, Move::Crash);
        self.take(walk, node, Move::Restart);
        self.deliver(walk, &Style::default(), first_sent, DELIVERIES_MAX, &|_| true);
    }

    /// Makes a move if it is enabled.
    fn take(&mut self, walk: &mut Walk, node: u16, what: Move) {
        if let Some(&next) = walk.enabled.iter().find(|it| (it.node, it.what) == (node, what)) {
            walk.take(&mut self.space, next, walk.steps.len());
            self.moves += 1;
        }
    }
}
