//! One search as the command line and the page see it: four strategies that take turns in short slices.
//!
//! From each of the protocol's start states, an exhaustive search and random walks run while time stands still, and
//! faults are injected systematically into the timed run. Beside them the [`Explorer`] plays random timed runs from
//! start states of its own. The first three can prove that a counterexample is minimal, so theirs is preferred.

use std::rc::Rc;

use super::config::SearchConfig;
use super::explorer::Explorer;
use super::injector::{FaultInjector, inject_faults_from};
use super::query::{Query, Relevance, Start};
use super::report::{Injection, Report, StartState};
use super::searcher::{Searcher, search_from};
use super::start_point::StartPoint;
use super::status::{Ending, SearchStatus};
use crate::check::{Conclusion, Scope, Tuning, slice_size};
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::registry::Registry;
use crate::scenario::{Diagnostic, Scenario};

/// The work of one slice.
const SLICE: Effort = Effort { states: 500, moves: 3_000, events: 1_000 };
/// The same for a protocol with liveness properties, which only timed runs can judge.
const LIVENESS_SLICE: Effort = Effort { states: 100, moves: 400, events: 5_000 };
/// The moves of random walks in a slice while the exhaustive search proves a known counterexample shortest.
const PROVING_SLICE_MOVES: u64 = 250;
/// The events that the explorer plays in a slice: few while the systematic strategies are likely to succeed, and many
/// after `SYSTEMATIC_SLICES`. They find nearly all of their counterexamples for the built-in protocols by then.
const EXPLORER_EARLY_EVENTS: u64 = 3_000;
const EXPLORER_LATE_EVENTS: u64 = 30_000;
const SYSTEMATIC_SLICES: u32 = 120;
/// After this many slices at a start state, fault injection rarely succeeds there. Its slices are then divided by
/// `INJECTION_DECAY` for as long as the explorer is looking.
const INJECTION_FULL_SLICES: u32 = 12;
const INJECTION_DECAY: u64 = 5;
/// The explorer starts after this many slices, because a quick result of the other strategies is preferred.
const EXPLORER_DELAY_SLICES: u32 = 15;
/// The default limits for each start state.
const DEFAULT_EFFORT: Effort = Effort { states: u64::MAX, moves: 1_000_000, events: 1_000_000 };
/// The explorer gets as many events as this number of start states.
const EXPLORER_SHARE: u64 = 5;
/// The limit on states where no proof is at stake: at a later start state, or once a timed run has failed.
const UNPROVED_STATES_MAX: u64 = 20_000;
/// The slices in a start state's turn. The first turn is longer, and so is that of a start state for a rule under test.
const TURN: u32 = 4;
const SPECIFIC_TURN: u32 = 12;
const FIRST_TURN: u32 = 30;
/// The slices that each start state gets even if the explorer already has a counterexample.
const SLICES_MIN: u32 = 40;
/// Random walks begin after this many states: of equally long schedules, the exhaustive search finds the simplest.
const WALKS_DELAY_STATES: u64 = 5_000;
/// The default limit on states for a plug-in, before it is divided by the cost of its steps.
const PLUGIN_STATES_MAX: u64 = 20_000_000;
/// The states in a slice of a plug-in's search.
const PLUGIN_SLICE_STATES: u64 = 100;
/// The work of one slice where states do not merge, and the events that the explorer plays after it. A systematic
/// strategy then replays a node for most of its steps, and gets only a few steps deep.
const UNMERGED_SLICE: Effort = Effort { states: 10, moves: 100, events: 100 };
const UNMERGED_EXPLORER_EVENTS: u64 = 3_000;
/// With steps of this cost, the explorer has a turn after every slice; with twice the cost, after every second.
const STEP_COST_PER_TURN: u64 = 5;

/// An amount of work for the exhaustive search, the random walks and the timed runs.
#[derive(Clone, Copy)]
struct Effort {
    states: u64,
    moves: u64,
    events: u64,
}

/// All searches for one question.
pub struct Search {
    protocol: &'static str,
    /// One for each start state, in the protocol's order. Once one of them finds something, only that one is left.
    searches: Vec<StartSearch>,
    explorer: Option<Explorer>,
    /// The index of the search whose turn it is, and the slices left in that turn.
    turn: (usize, u32),
    effort: Effort,
}

impl Search {
    /// Starts a search.
    ///
    /// # Errors
    /// An unknown protocol, rule, property or kind of step, an invalid script, or a scope that is too large.
    pub fn with(registry: &Registry, query: &Query) -> Result<Self, Diagnostic> {
        Self::start(registry, query, false)
    }

    /// Like [`with`](Self::with), but accepts only a counterexample whose steps are all possible with the rules
    /// restored too, so that its verdict can say `fixed by`. It may be longer than the shortest one.
    ///
    /// # Errors
    /// As [`with`](Self::with).
    pub fn replayable(registry: &Registry, query: &Query) -> Result<Self, Diagnostic> {
        Self::start(registry, query, true)
    }

    fn start(registry: &Registry, query: &Query, must_replay_with_fix: bool) -> Result<Self, Diagnostic> {
        let (first, later) = query.starts(registry)?;
        let cost = step_cost(&first.scenario);
        let effort = Effort {
            states: query.states.unwrap_or(if cost > 1 { PLUGIN_STATES_MAX / cost } else { DEFAULT_EFFORT.states }),
            moves: query.moves.unwrap_or(DEFAULT_EFFORT.moves / cost),
            events: query.events.unwrap_or(DEFAULT_EFFORT.events / cost),
        };
        let search_at = |start: &Start| {
            let mut point = StartPoint::new(&start.scenario, start.seed, &start.config)?;
            point.must_replay_with_fix = must_replay_with_fix;
            StartSearch::new(start, Rc::new(point), effort, !query.requests.is_empty())
        };
        let mut searches = vec![search_at(&first)?];
        // Without some rules a cluster never reaches a later start state.
        searches.extend(later.iter().filter_map(|start| search_at(start).ok()));
        searches[0].relevance = Relevance::General;

        let mut explorer = None;
        if query.reach.is_empty() && effort.events > 0 {
            // With a scope of the user's, it adds only the properties that no other strategy checks.
            let is_checked = |kind| query.steps.is_empty() || kind == PropertyKind::Availability;
            let point = &searches[0].point;
            let properties =
                narrow(point, &first.config, is_checked).and_then(|it| point.properties(&it, is_checked).ok());
            let relevant = || searches.iter().filter(|search| search.relevance != Relevance::Remote);
            let starts = relevant().map(|search| (search.start.clone(), Rc::clone(&search.point))).collect();
            let specific = relevant().enumerate().filter(|(_, search)| search.relevance == Relevance::Specific);
            let specific = specific.map(|(index, _)| index).collect();
            let events_max = effort.events.saturating_mul(EXPLORER_SHARE);
            explorer = properties.map(|it| Explorer::new(query, starts, specific, it, events_max)).transpose()?;
        }
        if explorer.is_none() && searches[0].searcher.is_none() && searches[0].injector.is_none() {
            return Err(Diagnostic::plain("Only timed runs can check these properties, and they are switched off."));
        }
        Ok(Self { protocol: first.scenario.module.protocol, searches, explorer, turn: (0, FIRST_TURN), effort })
    }

    /// Sets the threads and reductions of the exhaustive searches; the default is [`Tuning::default`]. Call it before
    /// the first `advance`.
    pub fn tune(&mut self, tuning: Tuning) {
        self.searches.iter_mut().filter_map(|it| it.searcher.as_mut()).for_each(|searcher| searcher.tune(tuning));
    }

    /// Sets the seed of the random search over timed runs; the default is 1. Call it before the first `advance`.
    pub fn set_seed(&mut self, seed: u64) {
        self.explorer.iter_mut().for_each(|explorer| explorer.set_seed(seed));
    }

    /// Works for a fraction of a second. Returns `true` once there is nothing more to find or to prove.
    pub fn advance(&mut self) -> bool {
        let (index, left) = self.turn;
        let slices = self.searches.iter().fold(1, |sum, search| search.slices.saturating_add(sum));
        let is_exploring = self.explorer.as_ref().is_some_and(|it| it.found().is_none() && !it.is_over());
        let search = &mut self.searches[index];
        let (cost, is_unmerged) = (step_cost(&search.point.scenario), !merges_states(&search.point.scenario));
        // A plug-in's slices are already small.
        search.advance(self.effort, index > 0, is_exploring && cost == 1);
        if search.has_result() {
            (self.searches, self.explorer, self.turn) = (vec![self.searches.swap_remove(index)], None, (0, TURN));
        } else if left > 1 && !search.is_over {
            self.turn = (index, left - 1);
        } else {
            let next = self.next_turn(index, slices < SYSTEMATIC_SLICES);
            self.turn = (next, if self.searches[next].relevance == Relevance::Specific { SPECIFIC_TURN } else { TURN });
        }
        if let Some(explorer) = &mut self.explorer
            && (slices >= EXPLORER_DELAY_SLICES || self.searches[0].is_over)
            && (is_explorer_turn(slices, cost) || self.searches.iter().all(|search| search.is_over))
        {
            let events = match slices {
                _ if is_unmerged => UNMERGED_EXPLORER_EVENTS,
                ..SYSTEMATIC_SLICES => EXPLORER_EARLY_EVENTS,
                _ => EXPLORER_LATE_EVENTS,
            };
            explorer.advance(events.div_ceil(cost));
            if explorer.found().is_some() {
                self.searches.iter_mut().for_each(|search| search.is_over |= search.slices >= SLICES_MIN);
            }
        }
        self.is_over()
    }

    /// The results so far.
    pub fn known(&self) -> SearchStatus {
        let later = &self.searches[1..];
        let mut known = self.searches[0].known();
        for more in later.iter().map(StartSearch::known) {
            known.moves += more.moves;
            known.runs += more.runs;
            known.others += more.others;
            known.other = known.other.or(more.other);
        }
        if let Some(found) = self.explorer.as_ref().and_then(Explorer::found) {
            known.ending = if found.counterexample.lines.is_empty() { Ending::Fewest } else { Ending::Short };
            // What was proved from another start state, or about other properties, says nothing about this one.
            (known.proved_lines, known.proved_steps, known.interventions) = (0, None, 0);
            (known.opening, known.found) = (found.start.title, Some(found.counterexample.clone()));
        }
        let later_openings = later.iter().filter(|search| search.slices > 0).count();
        SearchStatus { protocol: self.protocol, is_over: self.is_over(), later_openings, ..known }
    }

    /// The result so far, with everything that it depends on.
    pub fn report(&self) -> Report {
        let (known, search) = (self.known(), &self.searches[0]);
        let mut report = Report { start: search.start.clone(), ..Report::default() };
        let (is_found, is_timed) = (known.found.is_some(), !search.has_schedule() && search.has_run());
        let explored = self.explorer.as_ref().and_then(Explorer::found);
        // A counterexample depends only on the strategy that found it.
        if !is_found || search.has_schedule() {
            report.bounds = search.searcher.as_ref().and_then(|searcher| searcher.bounds());
        }
        if !is_found || is_timed {
            report.injection = search.injector.as_ref().map(|(_, injection)| injection.clone());
        }
        report.sampling = self.explorer.as_ref().map(Explorer::sampling);
        if let Some(found) = explored {
            (report.start, report.other_rules) = (found.start.clone(), found.other_rules.clone());
        }
        report.describe(&known, &search.point.fix, search.skipped.as_deref().filter(|_| !is_found))
    }

    /// The search whose turn follows. Start states for other rules wait while it is early and others have work.
    fn next_turn(&self, index: usize, is_early: bool) -> usize {
        let mut order = (1..=self.searches.len()).map(|offset| (index + offset) % self.searches.len());
        let is_due = |search: &StartSearch| !search.is_over && search.relevance != Relevance::Remote;
        order.find(|next| is_early && is_due(&self.searches[*next])).unwrap_or((index + 1) % self.searches.len())
    }

    fn is_over(&self) -> bool {
        self.searches.iter().all(|search| search.is_over) && self.explorer.as_ref().is_none_or(Explorer::is_over)
    }
}

/// How many steps of a compiled protocol take as long as one of this protocol.
fn step_cost(scenario: &Scenario) -> u64 {
    scenario.info().ok().and_then(|info| info.loaded.as_ref()).map_or(1, |loaded| loaded.step_cost())
}

fn merges_states(scenario: &Scenario) -> bool {
    scenario.info().ok().and_then(|info| info.loaded.as_ref()).is_none_or(|loaded| loaded.merges_states())
}

/// A random run cannot be split, and few of its steps repeat, so with costly steps it would take all the time.
fn is_explorer_turn(slices: u32, cost: u64) -> bool {
    u64::from(slices).is_multiple_of(cost.div_ceil(STEP_COST_PER_TURN))
}

/// The config without the named properties of other kinds; `None` if it names only such. Unknown ids are kept, so that
/// the search reports them.
fn narrow(
    point: &StartPoint<Erased>,
    config: &SearchConfig,
    is_checked: impl Fn(PropertyKind) -> bool,
) -> Option<SearchConfig> {
    let mut narrow = config.clone();
    let all = || point.timeline.here().properties();
    narrow.properties.retain(|id| all().all(|(property, _)| property.id != id || is_checked(property.kind)));
    (config.properties.is_empty() || !narrow.properties.is_empty()).then_some(narrow)
}

/// The searches from one start state.
struct StartSearch {
    start: StartState,
    point: Rc<StartPoint<Erased>>,
    relevance: Relevance,
    scope: Scope,
    searcher: Option<Box<dyn Searcher>>,
    /// Why the exhaustive search cannot start here.
    skipped: Option<String>,
    injector: Option<(Box<dyn FaultInjector>, Injection)>,
    moves: u64,
    slices: u32,
    is_over: bool,
}

impl StartSearch {
    fn new(start: &Start, point: Rc<StartPoint<Erased>>, effort: Effort, is_ordered: bool) -> Result<Self, Diagnostic> {
        let Start { id, title, config, window_ms, relevance, .. } = start;
        // Only the untimed searches look for a condition to reach.
        let is_reach = !config.reach.is_empty();
        let timed = narrow(&point, config, |kind| kind != PropertyKind::Availability)
            .filter(|_| !is_reach && effort.events > 0 && *window_ms > 0);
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
            searcher,
            skipped,
            injector,
            moves: 0,
            slices: 0,
            is_over: false,
        })
    }

    fn advance(&mut self, mut effort: Effort, is_later: bool, may_decay: bool) {
        if self.is_over {
            return;
        }
        let (has_schedule, has_run) = (self.has_schedule(), self.has_run());
        if !has_schedule && (is_later || has_run) {
            effort.states = effort.states.min(UNPROVED_STATES_MAX);
            effort.moves = if has_run { 0 } else { effort.moves };
        }
        let has_liveness = self.injector.as_ref().is_some_and(|(injector, _)| injector.is_patient());
        let slice = match step_cost(&self.point.scenario) {
            1 if !merges_states(&self.point.scenario) => UNMERGED_SLICE,
            1 if has_liveness => LIVENESS_SLICE,
            1 => SLICE,
            cost => Effort {
                states: PLUGIN_SLICE_STATES,
                moves: SLICE.moves.div_ceil(cost),
                events: SLICE.events.div_ceil(cost),
            },
        };
        // Only one start state's walks get a thread.
        if let Some(searcher) = self.searcher.as_mut().filter(|_| !is_later && self.moves < effort.moves) {
            searcher.expect_walks(slice.moves);
        }
        let injector = self.injector.as_mut().map(|(injector, _)| injector);
        let injector = injector.filter(|it| !(has_schedule || has_run) && it.tried().events < effort.events);
        let decay = if may_decay && self.slices >= INJECTION_FULL_SLICES { INJECTION_DECAY } else { 1 };
        let has_injected = injector.map(|it| it.advance(slice.events / decay)).is_some();
        // The exhaustive search gets large slices when only the proof is missing, or the other strategies are done.
        let is_proving = has_schedule || (!has_injected && self.moves >= effort.moves);
        let has_worked = self.search(slice, effort, is_proving) || has_injected;
        (self.slices, self.is_over) = (self.slices.saturating_add(1), !has_worked);
    }

    /// One slice of the untimed searches. Returns `false` if they have nothing left to do.
    fn search(&mut self, slice: Effort, effort: Effort, is_proving: bool) -> bool {
        let Some(searcher) = &mut self.searcher else { return false };
        let states = searcher.progress().states;
        let states_max = if is_proving { slice_size(states) } else { slice.states as usize };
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

    fn has_schedule(&self) -> bool {
        self.searcher.as_ref().is_some_and(|searcher| searcher.finds().found.is_some())
    }

    fn has_run(&self) -> bool {
        self.injector.as_ref().is_some_and(|(injector, _)| injector.finds().found.is_some())
    }

    /// Whether it has found a counterexample, or a bug in the checker.
    fn has_result(&self) -> bool {
        let differs = self.searcher.as_ref().is_some_and(|searcher| searcher.judge() == Conclusion::Differs);
        differs || self.has_schedule() || self.has_run()
    }

    fn known(&self) -> SearchStatus {
        let mut known = match &self.searcher {
            Some(searcher) => SearchStatus::of(&**searcher, self.scope),
            None => SearchStatus { scope: self.scope.to_string(), ..SearchStatus::default() },
        };
        (known.opening, known.moves) = (self.start.title, self.moves);
        let Some((injector, _)) = &self.injector else { return known };
        let (tried, finds) = (injector.tried(), injector.finds());
        (known.runs, known.interventions) = (tried.runs, tried.complete.unwrap_or_default());
        known.others += finds.others;
        known.other = known.other.or_else(|| finds.other.clone());
        if let (None, Some(found)) = (&known.found, &finds.found)
            && known.ending != Ending::Fault
        {
            let is_fewest = found.lines.len() <= tried.complete.map_or(0, |complete| complete + 1);
            known.ending = if is_fewest { Ending::Fewest } else { Ending::Short };
            // Its steps are injected faults, so what was proved about untimed schedules does not apply.
            (known.proved_lines, known.proved_steps) = (known.interventions as u32, None);
            known.found = Some(found.clone());
        }
        known
    }
}
