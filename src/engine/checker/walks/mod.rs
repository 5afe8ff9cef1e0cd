//! Random walks beyond the bounds of the exhaustive search: as many faults as the protocol tolerates, more requests, and
//! larger clusters as the search goes on. They need no prepared start state, so a plug-in's search relies on them.
//!
//! Each start state gets a [`Strategy`] of each kind in [`STRATEGIES`] that can begin there, and the first one that has
//! work takes its turns. Start states take turns by the work that they have had. A strategy only proposes steps, which
//! count once they fail in the simulator.

mod in_place;
mod replay;
mod simulated;

use std::rc::Rc;

use super::config::{Findings, SearchConfig};
use super::explorer::{Cluster, Found};
use super::query::Query;
use super::report::{StartState, WideWalks};
use super::requests::FRESH;
use super::start_point::StartPoint;
use crate::check::Scope;
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::network::SimRng;
use crate::system_model::FaultSet;
use crate::timed::runner::Violation;
use crate::timed::workload::draw_request;
use crate::world::Action;

/// The kinds of walks, the best first. Each returns a strategy for every start state at which it can begin.
const STRATEGIES: [Begin; 2] = [in_place::begin, simulated::begin];

/// The other start states wait for this many moves, because their counterexamples are longer.
const OTHER_STARTS_DELAY_MOVES: u64 = 5_000;
/// The shares of the work: for the first start state, for a cluster with two more nodes, where a quorum needs more than
/// one response, for one with one more node or a declared start state, and for any other.
const FIRST_SHARE: u64 = 16;
const LARGER_SHARE: u64 = 6;
const NEAR_SHARE: u64 = 3;
const OTHER_SHARE: u64 = 1;
/// The forms of requests that are drawn from the workload.
const DRAWN_REQUESTS: usize = 24;
/// What a move takes besides the calls of the plug-in.
pub(super) const MOVE_US: u64 = 2;
/// Time stands still in a walk, so no lease expires. Where that matters, the walks end once so many slices have shown
/// nothing new.
const STALE_SLICES: u64 = 300;

type Begin = fn(&[Start]) -> Vec<Option<Box<dyn Strategy>>>;

/// A way of walking from one start state.
trait Strategy {
    /// Walks for a few milliseconds.
    fn advance(&mut self) -> Result<Option<Proposal>, Differs>;

    fn has_work(&self) -> bool {
        true
    }

    /// Whether it copies no state for a step, so that it does not matter whether states merge.
    fn is_in_place(&self) -> bool {
        false
    }

    fn set_seed(&mut self, seed: u64);

    fn moves(&self) -> u64;

    /// A number that changes when the walks get somewhere new.
    fn discoveries(&self) -> u64;

    /// The same for what the invariants see.
    fn views(&self) -> u64 {
        self.discoveries()
    }

    /// The faults that its steps so far stand for.
    fn tried(&self) -> FaultSet;
}

/// Steps from a start state that violate a property.
struct Proposal {
    property: &'static str,
    actions: Vec<Action<Erased>>,
}

/// The simulator disagrees with the checker's own steps, which is a bug in the checker.
struct Differs;

/// A start state, and what is asked there.
struct Start {
    state: StartState,
    point: Rc<StartPoint>,
    config: SearchConfig,
    /// Whether the requests come once each and in their order.
    is_ordered: bool,
}

struct Entry {
    start: Start,
    strategies: Vec<Box<dyn Strategy>>,
    share: u64,
    work_us: u64,
}

impl Entry {
    fn nodes(&self) -> usize {
        self.start.point.timeline.world().roster().len()
    }

    fn moves(&self) -> u64 {
        self.strategies.iter().map(|strategy| strategy.moves()).sum()
    }
}

pub(super) struct Walks {
    /// Never empty.
    entries: Vec<Entry>,
    slices: u64,
    /// What the invariants had seen at the last count, and whether that was no more than before.
    views: u64,
    is_stale: bool,
    pub moves_max: u64,
    pub finds: Findings,
    /// Whether the simulator has disagreed with the checker.
    pub differs: bool,
    pub found: Option<Found>,
}

impl Walks {
    /// `None` if there is no invariant to check, messages may not be late, or no start state allows untimed steps.
    pub fn new(
        query: &Query,
        given: Vec<(StartState, Rc<StartPoint>)>,
        config: &SearchConfig,
        moves_max: u64,
    ) -> Option<Self> {
        let starts = starts(query, given, config)?;
        let mut strategies = STRATEGIES.map(|begin| begin(&starts).into_iter());
        let entry = |start| {
            let strategies = strategies.iter_mut().filter_map(|kind| kind.next().flatten()).collect();
            Entry { start, strategies, share: OTHER_SHARE, work_us: 0 }
        };
        let mut entries = Vec::from_iter(starts.into_iter().map(entry).filter(|it| !it.strategies.is_empty()));
        let first_nodes = entries.first()?.nodes();
        for (index, entry) in entries.iter_mut().enumerate() {
            entry.share = match entry.nodes().checked_sub(first_nodes) {
                _ if index == 0 => FIRST_SHARE,
                Some(2) => LARGER_SHARE,
                Some(0 | 1) => NEAR_SHARE,
                _ => OTHER_SHARE,
            };
        }
        let finds = Findings::default();
        Some(Self { entries, slices: 0, views: 0, is_stale: false, moves_max, finds, differs: false, found: None })
    }

    fn strategies(&self) -> impl Iterator<Item = &dyn Strategy> {
        self.entries.iter().flat_map(|entry| &entry.strategies).map(|strategy| &**strategy)
    }

    pub fn are_in_place(&self) -> bool {
        self.strategies().any(Strategy::is_in_place)
    }

    pub fn set_seed(&mut self, seed: u64) {
        self.entries.iter_mut().flat_map(|entry| &mut entry.strategies).for_each(|strategy| strategy.set_seed(seed));
    }

    pub fn moves(&self) -> u64 {
        self.strategies().map(Strategy::moves).sum()
    }

    /// A number that changes when the walks get somewhere new.
    pub fn discoveries(&self) -> u64 {
        self.strategies().map(Strategy::discoveries).sum()
    }

    /// The faults that its steps so far stand for.
    pub fn tried(&self) -> FaultSet {
        let mut tried = FaultSet::NONE;
        self.strategies().for_each(|strategy| tried.add(strategy.tried()));
        tried
    }

    pub fn is_over(&self) -> bool {
        self.found.is_some()
            || self.differs
            || self.is_stale
            || self.moves() >= self.moves_max
            || !self.strategies().any(Strategy::has_work)
    }

    pub fn advance(&mut self) {
        self.slices += 1;
        if self.slices.is_multiple_of(STALE_SLICES) && self.entries[0].start.point.policy.needs_time() {
            let views = self.strategies().map(Strategy::views).sum();
            self.is_stale = std::mem::replace(&mut self.views, views) == views;
        }
        let is_early = self.moves() < OTHER_STARTS_DELAY_MOVES;
        let mut open = self.entries.iter_mut().filter(|entry| entry.strategies.iter().any(|it| it.has_work()));
        let entry = if is_early { open.next() } else { open.min_by_key(|entry| entry.work_us / entry.share) };
        let Some(Entry { start: Start { state, point, .. }, strategies, work_us, .. }) = entry else { return };
        let strategy = strategies.iter_mut().find(|strategy| strategy.has_work()).expect("the entry is open");
        let plugin = point.scenario.info().ok().and_then(|info| info.loaded.as_ref());
        let spent_us = |moves: u64| plugin.map_or(0, |plugin| plugin.work_us()) + MOVE_US * moves;
        let before_us = spent_us(strategy.moves());
        let result = strategy.advance();
        *work_us += spent_us(strategy.moves()) - before_us + 1;

        let Ok(Some(Proposal { property, actions })) = result.inspect_err(|_| self.differs = true) else { return };
        let Some(lines) = point.words_at_once(&actions) else { return };
        let violation = Violation { property, end_ms: None };
        if point.violates(&lines, violation) && point.blames_rules(&lines, violation, &mut self.finds) {
            let lines = point.shrink_steps(lines, violation, &|_| true);
            self.found = Some(Found::new(point, state.clone(), lines, violation));
        }
    }

    /// The sizes of the clusters that have had walks.
    pub fn sizes(&self) -> impl Iterator<Item = usize> {
        self.entries.iter().filter(|entry| entry.moves() > 0).map(Entry::nodes)
    }

    pub fn report(&self) -> WideWalks {
        WideWalks { moves: self.moves(), nodes_max: self.sizes().max().unwrap_or(0) }
    }
}

/// The given start states and, if the query leaves the choice, a fresh cluster of each size. A fresh one comes first.
fn starts(query: &Query, mut points: Vec<(StartState, Rc<StartPoint>)>, config: &SearchConfig) -> Option<Vec<Start>> {
    let first = Rc::clone(&points[0].1);
    let info = first.scenario.info().ok().filter(|_| first.policy.allows_word("delay"))?;
    if query.is_start_free() {
        let is_fresh = |state: &StartState| !state.script.contains("\nat ");
        let given = is_fresh(&points[0].0).then(|| first.timeline.world().roster().len());
        let sizes = Cluster::sizes(info).chain(Cluster::small_sizes(info));
        let clusters = sizes.filter(|size| Some(*size) != given).map(Cluster::of_size);
        let fresh = clusters.filter_map(|cluster| cluster.start(&first)).map(|point| (point.generated(), point));
        let at = usize::from(given.is_some());
        points.splice(at..at, fresh);
    }
    let mut config = SearchConfig { bytes_max: config.bytes_max / points.len(), ..config.clone() };
    if config.properties.is_empty() {
        let promised = first.properties(&config, |kind| kind == PropertyKind::Safety).ok()?.into_iter();
        let is_promised = |id: &&str| !(first.fix.is_empty() && info.workload.excluded_properties.contains(id));
        config.properties = promised.filter(is_promised).map(str::to_owned).collect();
    }
    // The question leaves out what the protocol's model excludes.
    config.scope = Scope::EVERYTHING;
    let is_ordered = !query.requests.is_empty();
    let start = |(state, point): (StartState, Rc<StartPoint>)| {
        let mut rng = SimRng::new(1);
        let names = point.names();
        let count = if is_ordered || names.is_empty() { 0 } else { DRAWN_REQUESTS };
        let lines = (0..count).filter_map(|_| draw_request(info, &names, FRESH, &mut rng));
        let drawn = lines.filter_map(|line| Some(line.rsplitn(3, ' ').nth(2)?.to_owned()));
        let mut config = config.clone();
        config.requests.extend(drawn);
        config.requests.retain(|request| point.requests(std::slice::from_ref(request)).is_ok());
        Start { state, point, config, is_ordered }
    };
    Some(points.into_iter().map(start).collect())
}
