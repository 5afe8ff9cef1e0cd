//! The strategies that can prove something about one start state: the exhaustive search with its random walks, and
//! systematic fault injection.

use std::rc::Rc;

use super::config::SearchConfig;
use super::injector::{FaultInjector, inject_faults_from};
use super::query::{Relevance, Start};
use super::report::{Injection, Limit, StartState};
use super::searcher::{Searcher, search_from};
use super::start_point::StartPoint;
use super::status::{Ending, SearchStatus};
use crate::check::{Conclusion, Scope, slice_size};
use crate::info::PropertyKind;
use crate::scenario::{Diagnostic, Scenario};
use crate::system_model::FaultSet;

/// The work of one slice.
const SLICE: Effort = Effort { states: 500, moves: 3_000, events: 1_000 };
/// The same for a protocol with liveness properties, which only timed runs can judge.
const LIVENESS_SLICE: Effort = Effort { states: 100, moves: 400, events: 5_000 };
/// The moves of random walks in a slice while the exhaustive search proves a known counterexample shortest.
const PROVING_SLICE_MOVES: u64 = 250;
/// After this many slices at a start state, fault injection rarely succeeds there. Its slices are then divided by
/// `INJECTION_DECAY` for as long as the explorer is looking.
const INJECTION_FULL_SLICES: u32 = 12;
const INJECTION_DECAY: u64 = 5;
/// The limit on states where no proof is at stake: at a later start state, or once a timed run has failed.
const UNPROVED_STATES_MAX: u64 = 20_000;
/// Random walks begin after this many states: of equally long schedules, the exhaustive search finds the simplest.
const WALKS_DELAY_STATES: u64 = 5_000;
/// The work of one slice of a plug-in's search.
const PLUGIN_SLICE: Effort = Effort { states: 100, moves: 100, events: 100 };
/// The same where states do not merge. A systematic strategy then replays a node for most of its steps.
const UNMERGED_SLICE: Effort = Effort { states: 10, ..PLUGIN_SLICE };

/// An amount of work for the exhaustive search, the random walks and the timed runs.
#[derive(Clone, Copy)]
pub(super) struct Effort {
    pub states: u64,
    pub moves: u64,
    pub events: u64,
}

/// How many steps of a compiled protocol take as long as one of this protocol.
pub(super) fn step_cost(scenario: &Scenario) -> u64 {
    scenario.info().ok().and_then(|info| info.loaded.as_ref()).map_or(1, |loaded| loaded.step_cost())
}

pub(super) fn merges_states(scenario: &Scenario) -> bool {
    scenario.info().ok().and_then(|info| info.loaded.as_ref()).is_none_or(|loaded| loaded.merges_states())
}

/// The config without the named properties of other kinds; `None` if it names only such. Unknown ids are kept, so that
/// the search reports them.
pub(super) fn narrow(
    point: &StartPoint,
    config: &SearchConfig,
    is_checked: impl Fn(PropertyKind) -> bool,
) -> Option<SearchConfig> {
    let mut narrow = config.clone();
    let all = || point.timeline.here().properties();
    narrow.properties.retain(|id| all().all(|(property, _)| property.id != id || is_checked(property.kind)));
    (config.properties.is_empty() || !narrow.properties.is_empty()).then_some(narrow)
}

/// The searches from one start state.
pub(super) struct StartSearch {
    pub start: StartState,
    pub point: Rc<StartPoint>,
    pub relevance: Relevance,
    scope: Scope,
    lines_max: u32,
    pub searcher: Option<Box<dyn Searcher>>,
    /// Why the exhaustive search cannot start here.
    pub skipped: Option<String>,
    pub injector: Option<(Box<dyn FaultInjector>, Injection)>,
    moves: u64,
    pub slices: u32,
    pub is_over: bool,
}

impl StartSearch {
    pub fn new(start: &Start, point: Rc<StartPoint>, effort: Effort, is_ordered: bool) -> Result<Self, Diagnostic> {
        let Start { id, title, config, window_ms, relevance, .. } = start;
        // Only the untimed searches look for a condition to reach.
        let is_reach = !config.reach.is_empty();
        let is_timed = !is_reach && effort.events > 0 && *window_ms > 0;
        let timed = if is_timed { narrow(&point, config, |kind| kind != PropertyKind::Availability) } else { None };
        let injector = timed.map(|config| inject_faults_from(Rc::clone(&point), &config, *window_ms)).transpose()?;
        let untimed = narrow(&point, config, |kind| is_reach || kind == PropertyKind::Safety);
        let (searcher, skipped) = match untimed.map(|config| search_from(Rc::clone(&point), &config, is_ordered)) {
            None => (None, None),
            Some(Ok(searcher)) => (Some(searcher), None),
            Some(Err(diagnostic)) if injector.is_some() => (None, Some(diagnostic.message)),
            Some(Err(diagnostic)) => return Err(diagnostic),
        };
        let start = StartState { id, title, script: point.start_script() };
        Ok(Self {
            start,
            point,
            relevance: *relevance,
            scope: config.scope,
            lines_max: config.lines_max,
            searcher,
            skipped,
            injector,
            moves: 0,
            slices: 0,
            is_over: false,
        })
    }

    pub fn advance(&mut self, mut effort: Effort, is_later: bool, may_decay: bool) {
        if self.is_over {
            return;
        }
        let has_schedule = self.has_schedule();
        let has_run = self.has_run();
        if !has_schedule && (is_later || has_run) {
            effort.states = effort.states.min(UNPROVED_STATES_MAX);
            effort.moves = if has_run { 0 } else { effort.moves };
        }
        let has_liveness = self.injector.as_ref().is_some_and(|(injector, _)| injector.is_patient());
        let slice = match step_cost(&self.point.scenario) {
            _ if !merges_states(&self.point.scenario) => UNMERGED_SLICE,
            1 if has_liveness => LIVENESS_SLICE,
            1 => SLICE,
            _ => PLUGIN_SLICE,
        };
        let injector = self.injector.as_mut().map(|(injector, _)| injector);
        let injector = injector.filter(|it| !(has_schedule || has_run) && it.tried().events < effort.events);
        let decay = if may_decay && self.slices >= INJECTION_FULL_SLICES { INJECTION_DECAY } else { 1 };
        let has_injected = injector.map(|it| it.advance(slice.events / decay)).is_some();
        // The exhaustive search gets large slices when only the proof is missing, or the other strategies are done.
        let is_proving = has_schedule || (!has_injected && self.moves >= effort.moves);
        let has_worked = self.search(slice, effort, is_proving) || has_injected;
        self.slices = self.slices.saturating_add(1);
        self.is_over = !has_worked;
    }

    /// One slice of the untimed searches. Returns `false` if they have nothing left to do.
    fn search(&mut self, slice: Effort, effort: Effort, is_proving: bool) -> bool {
        let Some(searcher) = &mut self.searcher else { return false };
        let states = searcher.progress().states;
        let states_max =
            if is_proving && step_cost(&self.point.scenario) == 1 { slice_size(states) } else { slice.states as usize };
        let continues = states <= effort.states && searcher.advance(states_max).is_none();
        let is_settled = matches!(
            searcher.judge(),
            Conclusion::Shortest | Conclusion::None | Conclusion::NothingToSee | Conclusion::Differs
        );
        let walks = !is_settled && self.moves < effort.moves && (!continues || states > WALKS_DELAY_STATES);
        if walks {
            self.moves =
                searcher.walk(if is_proving && continues { PROVING_SLICE_MOVES.min(slice.moves) } else { slice.moves });
        }
        !is_settled && (continues || walks)
    }

    pub fn has_schedule(&self) -> bool {
        self.searcher.as_ref().is_some_and(|searcher| searcher.finds().found.is_some())
    }

    pub fn has_run(&self) -> bool {
        self.injector.as_ref().is_some_and(|(injector, _)| injector.finds().found.is_some())
    }

    /// Whether it has found a counterexample, or a bug in the checker.
    pub fn has_result(&self) -> bool {
        let differs = self.searcher.as_ref().is_some_and(|searcher| searcher.judge() == Conclusion::Differs);
        differs || self.has_schedule() || self.has_run()
    }

    /// A number that grows when a strategy has covered one more step.
    pub fn depth(&self) -> u64 {
        let known = self.known();
        u64::from(known.proved_lines) + known.interventions as u64
    }

    pub fn vacuity(&self) -> Option<String> {
        self.searcher.as_ref()?.vacuity()
    }

    /// The faults that its strategies have tried.
    pub fn tried(&self) -> FaultSet {
        let mut tried = self.searcher.as_ref().map_or(FaultSet::NONE, |searcher| searcher.tried());
        if let Some((injector, _)) = &self.injector {
            tried.add(injector.injected());
        }
        tried
    }

    /// The events that fault injection has played.
    pub fn events(&self) -> u64 {
        self.injector.as_ref().map_or(0, |(injector, _)| injector.tried().events)
    }

    /// The limits that have ended its strategies, each with the flag that raises it.
    pub fn limits_reached(&self, effort: Effort) -> Vec<Limit> {
        let known = self.known();
        let is_open = self.searcher.is_some() && known.ending == Ending::NoneUpTo;
        let is_injected = self.injector.as_ref().is_some_and(|(it, _)| it.tried().events >= effort.events);
        let all = [
            (is_open && known.states > effort.states, ("the exhaustive search", effort.states, "states", "--states")),
            (is_open && known.is_full, ("the exhaustive search", known.bytes >> 20, "MiB", "--memory")),
            (
                is_open && known.proved_lines >= self.lines_max,
                ("the exhaustive search", self.lines_max.into(), "steps", "--steps"),
            ),
            (is_open && self.moves >= effort.moves.max(1), ("its random walks", effort.moves, "moves", "--moves")),
            (is_injected, ("fault injection", effort.events, "events", "--events")),
        ];
        all.into_iter().filter_map(|(is_reached, limit)| is_reached.then_some(limit)).collect()
    }

    pub fn known(&self) -> SearchStatus {
        let mut known = match &self.searcher {
            Some(searcher) => SearchStatus::of(&**searcher, self.scope),
            None => SearchStatus { scope: self.scope.to_string(), ..SearchStatus::default() },
        };
        known.start_title = self.start.title;
        known.moves = self.moves;
        if known.ending == Ending::None && self.vacuity().is_some() {
            known.ending = Ending::NothingToSee;
        }
        let Some((injector, _)) = &self.injector else { return known };
        let tried = injector.tried();
        let finds = injector.finds();
        known.runs = tried.runs;
        known.interventions = tried.complete.unwrap_or_default();
        known.others += finds.others;
        known.other = known.other.or_else(|| finds.other.clone());
        if let (None, Some(found)) = (&known.found, &finds.found)
            && known.ending != Ending::Fault
        {
            let is_fewest = found.lines.len() <= tried.complete.map_or(0, |complete| complete + 1);
            known.ending = if is_fewest { Ending::Fewest } else { Ending::Short };
            // Its steps are injected faults, so what was proved about untimed schedules does not apply.
            known.proved_lines = known.interventions as u32;
            known.proved_steps = None;
            known.found = Some(found.clone());
        }
        known
    }
}
