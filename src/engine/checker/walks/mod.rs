//! Random walks beyond the bounds of the exhaustive search: as many faults as the protocol tolerates, more requests, and
//! larger clusters as the search goes on. They need no prepared start state, so a plug-in's search relies on them.
//!
//! A start state gets each of the [`ENGINES`] that can begin there, and the first one that has work takes its turns.
//! Start states take turns by the work that they have had. An engine only proposes steps, which count once they fail in
//! the simulator. A walk in place may also end with a check of progress, and become a [`Suspect`].

mod in_place;
mod progress;
mod replay;
mod simulated;

use std::cell::RefCell;
use std::rc::Rc;

use consensus_lab_api::walker::{Lack, Walker};

use super::config::SearchConfig;
use super::explorer::{Cluster, Found};
use super::query::Query;
use super::report::{Limit, Report, StartState, WideWalks};
use super::requests::FRESH;
use super::start_point::StartPoint;
use super::start_search::narrow;
use super::strategy::{MOVE_US, ProtocolKind, Record, Setup, Strategy};
use crate::check::Scope;
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::module::Transport;
use crate::network::SimRng;
use crate::system_model::FaultSet;
use crate::timed::runner::Violation;
use crate::timed::workload::draw_request;
use crate::world::Action;
pub(super) use progress::Suspect;

/// The faster first. Each returns an engine for every start state at which it can begin.
const ENGINES: [Begin; 2] = [in_place::begin, simulated::begin];

/// The default limit on moves.
const MOVES_MAX: u64 = 1_000_000;
/// The same for a protocol that depends on time, of which these walks see only a part. In place, moves cost less.
const TIMELESS_MOVES_MAX: u64 = 50_000;
const TIMELESS_IN_PLACE_MOVES_MAX: u64 = 200_000;
/// The other start states wait for this many moves, because their counterexamples are longer.
const OTHER_STARTS_DELAY_MOVES: u64 = 5_000;
/// The shares of the work: for the first start state, for a cluster with two more nodes, where a quorum needs more than
/// one response, for one with one more node or a declared start state, and for any other.
const FIRST_SHARE: u64 = 16;
const LARGER_SHARE: u64 = 6;
const NEAR_SHARE: u64 = 3;
const OTHER_SHARE: u64 = 1;
/// The forms of requests that are drawn from the workload.
const DRAWN_REQUESTS: usize = 48;
/// Time stands still in a walk, so no lease expires. Where that matters, the walks end once this many slices have shown
/// nothing new.
const STALE_SLICES: u64 = 300;

/// Outside the sandbox the walks find far more for their time than the other strategies, which stay inside it.
const TRUSTED_FACTOR: u64 = 3;

type Begin = fn(&Setup<'_>, &[Start]) -> Vec<Option<Box<dyn Engine>>>;

pub(super) type SharedWalker = Rc<RefCell<Box<dyn Walker>>>;

/// Where the walks from one start state keep their states.
trait Engine {
    /// Walks for a few milliseconds. It may also look for these lacks of progress.
    fn advance(&mut self, lacks: &[Lack]) -> Result<Option<Proposal>, Differs>;

    fn take_suspect(&mut self) -> Option<Suspect> {
        None
    }

    fn has_work(&self) -> bool {
        true
    }

    /// Whether it copies no state for a step.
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
    /// Those of the configuration's requests that were drawn from the workload.
    drawn: Vec<String>,
}

struct Entry {
    start: Start,
    engines: Vec<Box<dyn Engine>>,
    share: u64,
    work_us: u64,
}

impl Entry {
    fn nodes(&self) -> usize {
        self.start.point.timeline.world().roster().len()
    }
}

struct Walks {
    /// Never empty.
    entries: Vec<Entry>,
    weight: u64,
    slices: u64,
    /// What the invariants had seen at the last count, and whether that was no more than before.
    views: u64,
    is_stale: bool,
    moves_max: u64,
    lacks: Vec<Lack>,
    suspect: Option<Suspect>,
    record: Record,
}

/// Whether the search has these walks: for a plug-in's invariants, if messages may be late.
pub(super) fn applies(setup: &Setup<'_>) -> bool {
    setup.info.loaded.is_some()
        && setup.query.is_unbounded()
        && setup.effort.moves > 0
        && setup.first().policy.allows_word("delay")
}

/// Whether it also has fresh clusters of a plug-in that can walk by itself.
pub(super) fn may_be_in_place(setup: &Setup<'_>) -> bool {
    let has_walker = setup.info.loaded.as_ref().is_some_and(|plugin| plugin.walker().is_some());
    has_walker
        && applies(setup)
        && setup.query.is_start_free()
        && setup.first().scenario.module.transport == Transport::Direct
}

pub(super) fn begin(setup: &Setup<'_>) -> Option<Box<dyn Strategy>> {
    Some(Box::new(Walks::new(setup)?))
}

impl Walks {
    /// `None` if there is no invariant to check, or no start state allows untimed steps.
    fn new(setup: &Setup<'_>) -> Option<Self> {
        if !applies(setup) {
            return None;
        }
        let config = narrow(setup.first(), setup.config, |kind| kind == PropertyKind::Safety)?;
        let starts = starts(setup, &config)?;
        let mut engines = ENGINES.map(|begin| begin(setup, &starts).into_iter());
        let entry = |start| {
            let engines = engines.iter_mut().filter_map(|engines| engines.next().flatten()).collect();
            Entry { start, engines, share: OTHER_SHARE, work_us: 0 }
        };
        let mut entries = Vec::from_iter(starts.into_iter().map(entry).filter(|it| !it.engines.is_empty()));
        let first_nodes = entries.first()?.nodes();
        for (index, entry) in entries.iter_mut().enumerate() {
            entry.share = match entry.nodes().checked_sub(first_nodes) {
                _ if index == 0 => FIRST_SHARE,
                Some(2) => LARGER_SHARE,
                Some(0 | 1) => NEAR_SHARE,
                _ => OTHER_SHARE,
            };
        }
        let is_in_place = entries.iter().flat_map(|entry| &entry.engines).any(|engine| engine.is_in_place());
        let default_max = match (setup.first().policy.needs_time(), is_in_place) {
            (true, true) => TIMELESS_IN_PLACE_MOVES_MAX,
            (true, false) => TIMELESS_MOVES_MAX,
            (false, _) => MOVES_MAX,
        };
        let weight = match setup.kind() {
            ProtocolKind::Timed => 3,
            ProtocolKind::Opaque => 4,
            ProtocolKind::WithInvariants | ProtocolKind::WithLiveness if is_in_place => 24,
            _ => 12,
        };
        let is_trusted = setup.walker.get().is_some_and(|it| it.as_ref().is_some_and(|it| it.borrow().is_trusted()));
        Some(Self {
            entries,
            weight: if is_trusted && setup.kind() != ProtocolKind::Timed { TRUSTED_FACTOR * weight } else { weight },
            slices: 0,
            views: 0,
            is_stale: false,
            moves_max: setup.query.moves.unwrap_or(default_max),
            lacks: Vec::new(),
            suspect: None,
            record: Record::default(),
        })
    }

    fn engines(&self) -> impl Iterator<Item = &dyn Engine> {
        self.entries.iter().flat_map(|entry| &entry.engines).map(|engine| &**engine)
    }
}

impl Strategy for Walks {
    fn weight(&self) -> u64 {
        self.weight
    }

    fn has_work(&self) -> bool {
        let Record { found, differs, moves, .. } = &self.record;
        let is_over = found.is_some() || *differs || self.is_stale || *moves >= self.moves_max;
        !is_over && self.engines().any(Engine::has_work)
    }

    fn advance(&mut self) {
        self.slices += 1;
        if self.slices.is_multiple_of(STALE_SLICES) && self.entries[0].start.point.policy.needs_time() {
            let views = self.engines().map(Engine::views).sum();
            self.is_stale = std::mem::replace(&mut self.views, views) == views;
        }
        let record = &mut self.record;
        let is_early = record.moves < OTHER_STARTS_DELAY_MOVES;
        let mut open = self.entries.iter_mut().filter(|entry| entry.engines.iter().any(|it| it.has_work()));
        let entry = if is_early { open.next() } else { open.min_by_key(|entry| entry.work_us / entry.share) };
        let Some(entry) = entry else { return };
        record.sizes.insert(entry.nodes());
        let Entry { start: Start { state, point, .. }, engines, work_us, .. } = entry;
        let engine = engines.iter_mut().find(|engine| engine.has_work()).expect("the entry is open");
        let plugin = point.scenario.info().ok().and_then(|info| info.loaded.as_ref());
        let plugin_us = || plugin.map_or(0, |plugin| plugin.work_us());
        let before_us = plugin_us();
        let moves_before = engine.moves();
        let result = engine.advance(&self.lacks);
        self.suspect = engine.take_suspect();
        let moves = engine.moves() - moves_before;
        *work_us += plugin_us() - before_us + MOVE_US * moves + 1;
        record.moves += moves;
        record.tried.add(engine.tried());
        record.differs = result.is_err();

        let Ok(Some(Proposal { property, actions })) = result else { return };
        let Some(lines) = point.words_at_once(&actions) else { return };
        let violation = Violation { property, end_ms: None };
        if point.violates(&lines, violation) && point.blames_rules(&lines, violation, &mut record.finds) {
            let lines = point.shrink_steps(lines, violation, &|_| true);
            record.found = Some(Found::new(point, state.clone(), lines, violation));
        }
    }

    fn own_work_us(&self) -> u64 {
        MOVE_US * self.record.moves
    }

    fn progress(&self) -> u64 {
        self.engines().map(Engine::discoveries).sum()
    }

    fn record(&self) -> &Record {
        &self.record
    }

    fn set_seed(&mut self, seed: u64) {
        self.entries.iter_mut().flat_map(|entry| &mut entry.engines).for_each(|engine| engine.set_seed(seed));
    }

    fn look_for(&mut self, lacks: &[Lack]) {
        lacks.clone_into(&mut self.lacks);
    }

    fn take_suspect(&mut self) -> Option<Suspect> {
        self.suspect.take()
    }

    fn lift_limit(&mut self, query: &Query) {
        self.moves_max = query.moves.unwrap_or(u64::MAX);
    }

    fn limits_reached(&self) -> Vec<Limit> {
        let is_reached = self.record.moves >= self.moves_max;
        Vec::from_iter(is_reached.then_some(("the wide walks", self.moves_max, "moves", "--moves")))
    }

    fn describe(&self, report: &mut Report) {
        let nodes_max = self.record.sizes.iter().copied().max().unwrap_or(0);
        report.wide_walks = Some(WideWalks { moves: self.record.moves, nodes_max });
    }
}

/// The given start states and, if the query leaves the choice, a fresh cluster of each size. A fresh one comes first.
fn starts(setup: &Setup<'_>, config: &SearchConfig) -> Option<Vec<Start>> {
    let Setup { query, info, .. } = *setup;
    let mut points = setup.starts.clone();
    let first = Rc::clone(&points[0].1);
    if query.is_start_free() {
        let given = first.has_no_actions().then(|| first.timeline.world().roster().len());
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
        let drawn = Vec::from_iter(lines.filter(|line| line.has_receiver()).map(|line| line.words));
        let mut config = config.clone();
        config.requests.extend(drawn.iter().cloned());
        config.requests.retain(|request| point.requests(std::slice::from_ref(request)).is_ok());
        Start { state, point, config, is_ordered, drawn }
    };
    Some(points.into_iter().map(start).collect())
}
