//! Random walks that find and shrink counterexamples. They prove nothing, but reach violations that are too deep for
//! the exhaustive search.
//!
//! Uniformly random moves hardly ever finish an election. So a walk consists of episodes: an event at one node,
//! followed by some deliveries of the messages that it causes, among a subset of the nodes. The other messages stay in
//! flight. Each walk draws its own [`Style`]: the probabilities of each kind of episode (a timeout, request, crash or
//! late message), of finishing one, of copying a message, and of staying at or cutting off the node that began the last
//! episode. In a plug-in, most walks continue from a rare kind of cluster (`corpus.rs`).
//!
//! PCT and partial-order sampling do not find the classic bugs in `tests/data/planted` sooner.

use super::CheckError;
use super::corpus::{Corpus, Outlines};
use super::expand::Enabled;
use super::question::Question;
use super::replay::{Witness, replay};
use super::requests::RequestRows;
use super::rng::Rng;
use super::scope::{Budget, STEPS_MAX};
use super::space::Space;
use super::style::{Style, Trigger};
use super::tables::{Effect, Id, Move};
use super::walk::Walk;
use crate::model::Model;
use crate::system_model::FaultSet;
use crate::timeline::Cursor;

/// The cache of steps is cleared when it exceeds this size, and the corpus with it.
const CACHE_BYTES_MAX: usize = 96 << 20;
/// The numbers of episodes to draw from: for a walk from the start state, and for one that continues another.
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

/// The probability that the old messages on an ordered link are lost when a new one is sent behind them.
const OLD_LOST_PERCENT: u64 = 50;

/// A random search that runs in slices and never ends by itself.
pub struct RandomSearch<P: Model> {
    space: Space<P>,
    root: Walk,
    corpus: Corpus,
    outlines: Outlines,
    rng: Rng,
    moves: u64,
}

/// What a move is tried for.
#[derive(Clone, Copy)]
enum Wanted {
    AnyEffect,
    /// The request succeeds at once, without a message.
    LocalAnswer,
}

impl Wanted {
    fn is_met_by(self, effect: Effect) -> bool {
        match self {
            Self::AnyEffect => !effect.is_futile,
            Self::LocalAnswer => !effect.is_futile && effect.has_answer && effect.sent.0 == effect.sent.1,
        }
    }
}

/// The part of a walk that one event causes.
struct Episode<'a> {
    style: &'a Style,
    /// The index of its first message among those that the walk has sent.
    first_sent: usize,
    /// The nodes that get its messages; `None` for all.
    reached: Option<Vec<u16>>,
    /// The most deliveries, with three nodes.
    deliveries: u64,
}

impl<P: Model> RandomSearch<P> {
    /// Starts at a frame. A seed gives the same schedules on every platform.
    ///
    /// # Errors
    /// A frame or a question that cannot be searched.
    pub fn new(start: &Cursor<P>, question: Question<P>, seed: u64) -> Result<Self, CheckError> {
        let mut space = Space::new(start, question)?;
        let root = Walk::start(&mut space);
        Ok(Self {
            root,
            space,
            corpus: Corpus::default(),
            outlines: Outlines::default(),
            rng: Rng::new(seed),
            moves: 0,
        })
    }

    /// Lets clients send the question's requests in any order and repeatedly. Call it before the first `advance`.
    pub fn allow_any_request_order(&mut self) {
        self.space.bounds.are_requests_ordered = false;
        self.root = Walk::start(&mut self.space);
    }

    /// Like [`allow_any_request_order`](Self::allow_any_request_order), with new values for each request.
    pub fn set_request_rows(&mut self, rows: RequestRows) {
        self.space.bounds.requests = rows;
        self.allow_any_request_order();
    }

    /// The faults that its steps so far stand for.
    pub fn tried(&self) -> FaultSet {
        self.space.interner.tried
    }

    /// Continues with another seed.
    pub fn set_seed(&mut self, seed: u64) {
        self.rng = Rng::new(seed);
    }

    /// The number of distinct steps in its cache, which stops changing once the walks repeat themselves.
    pub fn distinct_steps(&self) -> u64 {
        self.space.interner.distinct_steps()
    }

    /// How many machines and observers the walks have met that look different to the invariants.
    pub fn distinct_views(&self) -> usize {
        let mut views = super::hash::FingerprintSet::default();
        let machines = self.space.interner.tables.machines.iter();
        machines.filter(|machine| views.add(machine.observed)).count() + self.space.interner.observers.len()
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
            self.outlines = Outlines::default();
        }
        let budgeted = u64::from(self.space.bounds.scope.sum());
        let style = Style::draw(&mut self.rng, budgeted < STEPS_MAX.into());
        let (mut walk, episodes) = match self.earlier_walk() {
            Some(earlier) => (earlier, FURTHER_EPISODES),
            None => (self.root.clone(), EPISODES),
        };
        // A slice ends even if no move is enabled.
        self.moves += 1;
        for _ in 0..self.rng.one_of(&episodes).min(budgeted + LATE_EPISODES) {
            self.episode(&mut walk, &style);
        }
        if !walk.is_found {
            return Ok(None);
        }
        let shrunk = walk.shrunk(&mut self.space, &self.root, &mut self.moves);
        replay(&mut self.space, &shrunk.steps.iter().map(|step| step.cause).collect::<Vec<_>>()).map(Some)
    }

    /// A walk of the corpus to continue, in most cases.
    fn earlier_walk(&mut self) -> Option<Walk> {
        if self.rng.chance(CONTINUED_PERCENT) { self.corpus.draw(&mut self.rng, self.moves) } else { None }
    }

    fn remember(&mut self, walk: &Walk, node: u16) {
        self.corpus.add(&self.space, &mut self.outlines, walk, node);
    }

    fn episode(&mut self, walk: &mut Walk, style: &Style) {
        let Some(first) = self.first_move(walk, style) else { return };
        let first_sent = walk.sent.len();
        let reached = self.others_reached(walk, style, first);
        if matches!(first.what, Move::Fire(_) | Move::Request(_)) {
            walk.initiator = first.node;
        }
        let mut episode = Episode { style, first_sent, reached: None, deliveries: DELIVERIES_MAX };
        if !self.rng.chance(style.completes) {
            episode.deliveries = self.rng.one_of(&DELIVERIES);
        }
        episode.reached = Some([&reached[..], &[first.node]].concat());
        self.take_in_style(walk, &episode, first);
        self.deliver(walk, episode);

        if let Some(&node) = self.rng.pick(reached.iter())
            && self.rng.chance(style.reboots)
        {
            self.reboot(walk, node);
        }
        if self.rng.chance(style.probes) {
            self.probe(walk);
        }
        self.remember(walk, first.node);
    }

    fn first_move(&mut self, walk: &Walk, style: &Style) -> Option<Enabled> {
        let opens = |step: &Enabled, trigger: Trigger| match (trigger, step.what) {
            (Trigger::LateMessage, what) => what.budget().is_none(),
            (Trigger::Step(Budget::Requests), _) if style.is_patient && walk.owing.contains(&step.node) => false,
            (Trigger::Step(budget), what) => what.budget() == Some(budget),
        };
        let mut possible = Vec::with_capacity(style.triggers.len());
        for equal in style.triggers.chunk_by(PartialEq::eq) {
            if walk.enabled.iter().any(|step| opens(step, equal[0])) {
                possible.extend_from_slice(equal);
            }
        }
        let trigger = self.rng.pick(possible.iter().copied()).unwrap_or(Trigger::LateMessage);
        let mut all = walk.enabled.clone();
        all.retain(|step| opens(step, trigger));
        let stays = self.rng.chance(style.stays);
        let mut preferred = all.clone();
        preferred.retain(|step| stays && step.node == walk.initiator);
        self.draw(walk, &preferred).or_else(|| self.draw(walk, &all))
    }

    /// The nodes besides that of its first move that an episode reaches. As many are cut off as a quorum can do without,
    /// which in an even cluster may be half of them.
    fn others_reached(&mut self, walk: &Walk, style: &Style, first: Enabled) -> Vec<u16> {
        let nodes = self.space.nodes as u16;
        let mut reached: Vec<u16> = (0..nodes).filter(|node| *node != first.node).collect();
        for _ in 0..if self.rng.chance(style.is_connected) { 0 } else { (nodes - self.rng.below(2) as u16) / 2 } {
            let deposed = reached.iter().position(|node| *node == walk.initiator && self.rng.chance(style.deposes));
            let index = deposed.unwrap_or(self.rng.below(reached.len() as u64) as usize);
            reached.remove(index);
        }
        reached
    }

    /// Sends each node a request, if it can answer that by itself.
    fn probe(&mut self, walk: &mut Walk) {
        for node in 0..self.space.nodes as u16 {
            let requests = walk.enabled.iter().filter(|it| it.node == node && matches!(it.what, Move::Request(_)));
            if let Some(&probe) = self.rng.pick(requests).filter(|it| self.gives(walk, **it, Wanted::LocalAnswer)) {
                self.take(walk, node, probe.what);
            }
        }
    }

    /// Delivers the messages of an episode.
    fn deliver(&mut self, walk: &mut Walk, episode: Episode<'_>) {
        let mut copied = Vec::new();
        for _ in 0..episode.deliveries * (self.space.nodes as u64 / 2).max(1) {
            let Some(next) = self.next_delivery(walk, &episode, &copied) else { return };
            if let Some(id) = next.what.message() {
                let may_drop = self.space.interner.tables.messages[id as usize].may_drop;
                if may_drop && !walk.is_sent_since(episode.first_sent, id) && self.rng.chance(OLD_LOST_PERCENT) {
                    self.lose_old_messages(walk, episode.first_sent, id);
                    continue;
                }
                if self.rng.chance(episode.style.copies) {
                    self.take(walk, next.node, Move::Duplicate(id));
                    copied.push(id);
                }
            }
            self.take_in_style(walk, &episode, next);
        }
    }

    fn next_delivery(&mut self, walk: &Walk, episode: &Episode<'_>, copied: &[Id]) -> Option<Enabled> {
        let is_reached = |node| episode.reached.as_ref().is_none_or(|reached| reached.contains(&node));
        let is_due = |step: &Enabled| match step.what {
            Move::Deliver(id) => {
                is_reached(step.node) && self.is_due(walk, episode.first_sent, id) && !copied.contains(&id)
            }
            Move::Flush => is_reached(step.node),
            _ => false,
        };
        let due: Vec<Enabled> = walk.enabled.iter().copied().filter(is_due).collect();
        self.rng.pick(due.iter().copied())
    }

    /// Whether an episode that began at this index of the sent messages delivers this one, which is enabled.
    fn is_due(&self, walk: &Walk, first_sent: usize, message: Id) -> bool {
        let channel_of = |id: Id| self.space.interner.tables.messages[id as usize].channel;
        match channel_of(message) {
            0 => walk.is_sent_since(first_sent, message),
            // The episode's messages wait behind the older ones of their link.
            channel if self.space.start.world().system_model().has_ordered_links => {
                walk.sent[first_sent..].iter().any(|(id, _)| channel_of(*id) == channel)
            }
            _ => true,
        }
    }

    /// Drops the messages of earlier episodes from the channel that begins with this one.
    fn lose_old_messages(&mut self, walk: &mut Walk, first_sent: usize, first: Id) {
        let channel = self.space.interner.tables.messages[first as usize].channel;
        loop {
            let messages = &self.space.interner.tables.messages;
            let is_old = |id: Id| messages[id as usize].channel == channel && !walk.is_sent_since(first_sent, id);
            let Some(&drop) = walk.enabled.iter().find(|it| matches!(it.what, Move::Drop(id) if is_old(id))) else {
                return;
            };
            self.take(walk, drop.node, drop.what);
        }
    }

    /// One of these steps, preferably one with an effect.
    fn draw(&mut self, walk: &Walk, steps: &[Enabled]) -> Option<Enabled> {
        for _ in 0..TRIES {
            let Some(step) = self.rng.pick(steps.iter().copied()) else { break };
            if self.gives(walk, step, Wanted::AnyEffect) {
                return Some(step);
            }
        }
        self.rng.pick(steps.iter().copied())
    }

    /// Whether a move does what is wanted.
    fn gives(&mut self, walk: &Walk, step: Enabled, wanted: Wanted) -> bool {
        wanted.is_met_by(walk.effect(&mut self.space, step))
    }

    /// Makes a move, and what may follow it at the same node.
    fn take_in_style(&mut self, walk: &mut Walk, episode: &Episode<'_>, Enabled { node, what, .. }: Enabled) {
        let style = episode.style;
        let machine = |space: &Space<P>, walk: &Walk| space.state(&walk.row).machines()[usize::from(node)];
        let before = machine(&self.space, walk);
        let sent = walk.sent.len();
        self.take(walk, node, what);
        let has_changed_and_sent = machine(&self.space, walk) != before && walk.sent.len() > sent;
        if has_changed_and_sent {
            self.remember(walk, node);
        }
        if what.is_crash() && self.rng.chance(REBOOT_PERCENT) {
            self.take(walk, node, Move::Restart);
        } else if has_changed_and_sent && !matches!(what, Move::Request(_)) && self.rng.chance(style.forgets) {
            self.reboot(walk, node);
        } else if has_changed_and_sent && self.rng.chance(style.hears_old) {
            let is_old = |id| !walk.is_sent_since(episode.first_sent, id);
            let at_node = walk.enabled.iter().copied().filter(|it| it.node == node);
            let old: Vec<Enabled> = at_node.filter(|it| matches!(it.what, Move::Deliver(id) if is_old(id))).collect();
            if let Some(old) = self.draw(walk, &old).filter(|it| !walk.effect(&mut self.space, *it).is_futile) {
                self.take(walk, node, old.what);
            }
        }
    }

    /// Crashes a node, and lets it recover before any earlier message arrives.
    fn reboot(&mut self, walk: &mut Walk, node: u16) {
        let first_sent = walk.sent.len();
        self.take(walk, node, Move::Crash);
        self.take(walk, node, Move::Restart);
        let style = &Style::default();
        self.deliver(walk, Episode { style, first_sent, reached: None, deliveries: DELIVERIES_MAX });
    }

    /// Makes a move if it is enabled.
    fn take(&mut self, walk: &mut Walk, node: u16, what: Move) {
        if let Some(&next) = walk.enabled.iter().find(|it| (it.node, it.what) == (node, what)) {
            walk.take(&mut self.space, next, walk.steps.len());
            self.moves += 1;
        }
    }
}
