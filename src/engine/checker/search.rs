//! One search as the command line and the page see it: strategies that take turns in short slices.
//!
//! From each of the protocol's start states, an exhaustive search and random walks run while time stands still, and
//! faults are injected systematically into the timed run. Beside them the [`Explorer`] plays random timed runs from
//! start states of its own, and a plug-in gets wide [`Walks`]. The first three can prove that a counterexample is minimal,
//! so theirs is preferred.
//!
//! A start state whose script names a rule, as in `rules +own_term_commit`, is meant for that rule, even if the rule is
//! on by default. When the rule is under test, that start state gets longer turns and a share of the random runs.
//! Otherwise it waits until the others have had their turns.

use std::rc::Rc;

use super::controls::Controls;
use super::explorer::{Explorer, Found};
use super::lanes::{Claim, LaneReport};
use super::query::{Query, Relevance, Start};
use super::report::{Caveats, Report, describe_limits};
use super::shares::{Shares, Strategy};
use super::stalls::Stalls;
use super::start_point::StartPoint;
use super::start_search::{Effort, StartSearch, merges_states, narrow, step_cost};
use super::status::{Ending, SearchStatus};
use super::timing_note;
use super::walks::{MOVE_US, Walks};
use crate::check::Tuning;
use crate::collections::SortedMap;
use crate::info::{PropertyKind, ProtocolInfo};
use crate::registry::Registry;
use crate::scenario::Diagnostic;
use crate::system_model::FaultSet;
use crate::timed::progress::{ProgressTest, StallWarning};
use crate::timed::reach::{Gap, Reach};
use crate::timed::workload_warnings::workload_warnings;
use crate::timed::{Reason, coverage::goal_of};

/// The events that the explorer plays in a slice: few while the systematic strategies are likely to succeed, and many
/// after `SYSTEMATIC_SLICES`. They find nearly all of their counterexamples for the built-in protocols by then.
const EXPLORER_EARLY_EVENTS: u64 = 3_000;
const EXPLORER_LATE_EVENTS: u64 = 30_000;
const SYSTEMATIC_SLICES: u32 = 120;
/// The explorer starts after this many slices, because a quick result of the other strategies is preferred.
const EXPLORER_DELAY_SLICES: u32 = 15;
/// The default limits for each start state.
const DEFAULT_EFFORT: Effort = Effort { states: u64::MAX, moves: 1_000_000, events: 1_000_000 };
/// The explorer gets as many events as this number of start states.
const EXPLORER_SHARE: u64 = 5;
/// The slices in a start state's turn. The first turn is longer, and so is that of a start state for a rule under test.
const TURN: u32 = 4;
const SPECIFIC_TURN: u32 = 20;
const FIRST_TURN: u32 = 30;
/// The slices that each start state gets even if the explorer already has a counterexample.
const SLICES_MIN: u32 = 40;
/// The default limit on states for a plug-in, before it is divided by the cost of its steps.
const PLUGIN_STATES_MAX: u64 = 20_000_000;
/// The default limit on the moves of wide walks; and that for a protocol that depends on time, of which they see little.
const WIDE_MOVES_MAX: u64 = 1_000_000;
const TIMELESS_MOVES_MAX: u64 = 50_000;
/// A plug-in's shares of time; then those where it walks in place, where only timed runs can judge a property, where it
/// depends on time, and where its states do not merge and it cannot walk in place.
const WEIGHTS: [u64; 3] = [2, 12, 2];
const IN_PLACE_WEIGHTS: [u64; 3] = [2, 24, 2];
const LIVENESS_WEIGHTS: [u64; 3] = [2, 12, 8];
const TIMING_WEIGHTS: [u64; 3] = [2, 3, 16];
const UNMERGED_WEIGHTS: [u64; 3] = [1, 4, 48];
/// Unless the user sets a limit on states, a plug-in's systematic strategies get this much time for a better
/// counterexample than a random one, and this much to prove one of their own shortest.
const GRACE_US: u64 = 200_000;
const PROOF_US: u64 = 600_000;
/// The least that a slice counts, even if it calls no plug-in.
const SLICE_US_MIN: u64 = 200;
/// What the simulator takes for an event of a timed run, besides the calls of the plug-in.
const EVENT_US: u64 = 5;
/// Lanes count after this much work, so that a short search has the same result with any number of them.
const LANES_DELAY_US: u64 = 1_500_000;
/// The control runs wait for this many random runs, because a violated property says more than a failed request. They
/// are left out where steps cost more than this, as those of a WASI program do.
const CONTROLS_DELAY_RUNS: u64 = 100;
const CONTROLS_STEP_COST_MAX: u64 = 100;

/// All searches for one question.
pub struct Search {
    protocol: &'static str,
    /// One for each start state, in the protocol's order. Once one of them finds something, only that one is left.
    searches: Vec<StartSearch>,
    explorer: Option<Explorer>,
    controls: Option<Controls>,
    stalls: Option<Stalls>,
    /// Whether the progress test begins at once, instead of with the control runs.
    is_progress_first: bool,
    /// The index of the search whose turn it is, and the slices left in that turn.
    turn: (usize, u32),
    effort: Effort,
    wide: Option<Walks>,
    /// For a plug-in, whose slices differ too much in length to take fixed turns.
    shares: Option<Shares>,
    lanes: SortedMap<usize, LaneReport>,
    /// A counterexample of a lane or of a control run.
    adopted: Option<Found>,
    /// All work so far, and that since the first counterexample.
    spent_us: u64,
    refining_us: u64,
    query: Query,
    seed: u64,
}

fn is_unbounded(query: &Query) -> bool {
    query.reach.is_empty() && query.steps.is_empty() && query.lines.is_none()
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

        let relevant = || searches.iter().filter(|search| search.relevance != Relevance::Remote);
        let starts = || relevant().map(|search| (search.start.clone(), Rc::clone(&search.point))).collect();
        let loaded = first.scenario.info()?.loaded.as_ref();
        let mut explorer = None;
        if query.reach.is_empty() && effort.events > 0 {
            // With a scope of the user's, it adds only the properties that no other strategy checks.
            let is_checked = |kind| query.steps.is_empty() || kind == PropertyKind::Availability;
            let point = &searches[0].point;
            let properties =
                narrow(point, &first.config, is_checked).and_then(|it| point.properties(&it, is_checked).ok());
            let specific = relevant().enumerate().filter(|(_, search)| search.relevance == Relevance::Specific);
            let specific = specific.map(|(index, _)| index).collect();
            let events_max = effort.events.saturating_mul(EXPLORER_SHARE);
            explorer = properties.map(|it| Explorer::new(query, starts(), specific, it, events_max)).transpose()?;
        }
        if explorer.is_none() && searches[0].searcher.is_none() && searches[0].injector.is_none() {
            return Err(Diagnostic::plain("Only timed runs can check these properties, and they are switched off."));
        }
        let needs_time = searches[0].point.policy.needs_time();
        let moves_max = query.moves.unwrap_or(if needs_time { TIMELESS_MOVES_MAX } else { WIDE_MOVES_MAX });
        let wide = if loaded.is_some() && is_unbounded(query) && effort.moves > 0 {
            narrow(&searches[0].point, &first.config, |kind| kind == PropertyKind::Safety)
                .and_then(|config| Walks::new(query, starts(), &config, moves_max))
        } else {
            None
        };
        let has_liveness = first.scenario.info()?.properties.iter().any(|it| it.kind != PropertyKind::Safety);
        let shares = loaded.map(|_| {
            let is_in_place = wide.as_ref().is_some_and(Walks::are_in_place);
            Shares::new(if !merges_states(&first.scenario) && !is_in_place {
                UNMERGED_WEIGHTS
            } else if needs_time {
                TIMING_WEIGHTS
            } else if has_liveness {
                LIVENESS_WEIGHTS
            } else if is_in_place {
                IN_PLACE_WEIGHTS
            } else {
                WEIGHTS
            })
        });
        let has_controls = query.is_start_free() && searches[0].point.fix.is_empty() && cost <= CONTROLS_STEP_COST_MAX;
        let controls = (explorer.as_ref().filter(|_| has_controls))
            .and_then(|explorer| Controls::new(&searches[0].point, &explorer.properties, query.properties.is_empty()));
        let has_stalls = controls.is_some() && query.properties.is_empty() && query.requests.is_empty();
        let stalls = has_stalls.then(|| ProgressTest::new(registry, first.scenario.module)).flatten().map(Stalls::new);
        let protocol = first.scenario.module.protocol;
        let turn = (0, FIRST_TURN);
        let query = query.clone();
        Ok(Self {
            protocol,
            searches,
            explorer,
            controls,
            stalls,
            is_progress_first: false,
            turn,
            effort,
            wide,
            shares,
            lanes: SortedMap::default(),
            adopted: None,
            spent_us: 0,
            refining_us: 0,
            query,
            seed: 1,
        })
    }

    /// Sets the threads and reductions of the exhaustive searches; the default is [`Tuning::default`]. Call it before
    /// the first `advance`.
    pub fn tune(&mut self, tuning: Tuning) {
        for searcher in self.searches.iter_mut().filter_map(|it| it.searcher.as_mut()) {
            searcher.tune(tuning);
        }
    }

    /// Sets the seed of the random timed runs and the wide walks; the default is 1. Call it before the first `advance`.
    pub fn set_seed(&mut self, seed: u64) {
        self.seed = seed;
        if let Some(explorer) = &mut self.explorer {
            explorer.set_seed(seed);
        }
        if let Some(wide) = &mut self.wide {
            wide.set_seed(seed);
        }
    }

    /// Lifts the default limits of a plug-in's random strategies, for a caller that has a time limit.
    #[doc(hidden)]
    pub fn use_all_time(&mut self) {
        if self.has_lanes() {
            if let Some(wide) = &mut self.wide {
                wide.moves_max = self.query.moves.unwrap_or(u64::MAX);
            }
            if self.query.events.is_none()
                && let Some(explorer) = &mut self.explorer
            {
                explorer.lift_limit();
            }
        }
    }

    /// Leaves out the systematic strategies.
    #[doc(hidden)]
    pub fn sample_only(&mut self) {
        self.controls.take_if(|controls| controls.summary.is_none());
        for search in &mut self.searches {
            search.is_over = true;
        }
    }

    /// Whether further searches for the same query can help it as lanes, each on a core of its own.
    #[doc(hidden)]
    pub fn has_lanes(&self) -> bool {
        self.shares.is_some() && is_unbounded(&self.query) && (self.wide.is_some() || self.explorer.is_some())
    }

    /// Makes this a lane of another search, numbered from 1. Call it after `set_seed` and before the first `advance`.
    #[doc(hidden)]
    pub fn set_lane(&mut self, lane: usize) {
        self.sample_only();
        self.set_seed(self.seed ^ (lane as u64) << 56);
    }

    /// What a lane has done so far, for [`merge_lane`](Self::merge_lane).
    #[doc(hidden)]
    pub fn lane_report(&self) -> LaneReport {
        LaneReport {
            moves: self.wide.as_ref().map_or(0, Walks::moves),
            runs: self.explorer.as_ref().map(|explorer| explorer.tally.clone()).unwrap_or_default(),
            reach: self.explorer.as_ref().map(|explorer| explorer.reach.clone()).unwrap_or_default(),
            tried: self.tried(),
            found: self.sampled().filter(|found| found.altered.is_none()).map(Claim::of),
        }
    }

    /// Takes a lane's latest report. Its counterexample is replayed here before it counts.
    #[doc(hidden)]
    pub fn merge_lane(&mut self, lane: usize, report: LaneReport) {
        self.lanes.insert(lane, report);
    }

    /// Works for a fraction of a second. Returns `true` once there is nothing more to find or to prove.
    pub fn advance(&mut self) -> bool {
        let has_waited =
            self.explorer.as_ref().is_some_and(|it| it.tally.runs() >= CONTROLS_DELAY_RUNS || it.is_over());
        let is_due = |it: &Stalls| it.is_due(self.spent_us) || (self.needs_stalls() && !self.has_any_work());
        if (has_waited || self.is_progress_first) && self.open_stalls().is_some_and(is_due) {
            self.advance_stalls();
        } else if has_waited && self.needs_controls() {
            self.advance_controls();
        } else if let Some(shares) = &self.shares {
            if let Some(strategy) = shares.next(|strategy| self.has_work(strategy)) {
                self.advance_by_share(strategy);
            }
        } else {
            self.advance_in_turn();
        }
        if self.sampled().is_some() {
            for search in &mut self.searches {
                search.is_over |= search.slices >= SLICES_MIN;
            }
        }
        self.is_over()
    }

    /// Begins with the runs without faults, and does not end before the progress test has had its early runs.
    pub(crate) fn put_progress_first(&mut self) {
        self.is_progress_first = true;
    }

    /// The first stall that is no violation.
    #[doc(hidden)]
    pub fn warning(&self) -> Option<&StallWarning> {
        self.stalls.as_ref()?.test.warning()
    }

    pub(crate) fn describe_progress(&self) -> Option<String> {
        self.stalls.as_ref().map(|stalls| stalls.test.describe())
    }

    pub(crate) fn has_calm_runs(&self) -> bool {
        self.open_stalls().is_some_and(Stalls::has_calm_runs)
    }

    /// The progress test, unless this is a lane or there is a counterexample.
    fn open_stalls(&self) -> Option<&Stalls> {
        self.stalls.as_ref().filter(|_| self.controls.is_some() && self.sampled().is_none())
    }

    fn needs_stalls(&self) -> bool {
        self.has_calm_runs() || (self.is_progress_first && self.open_stalls().is_some_and(Stalls::has_early_runs))
    }

    fn advance_stalls(&mut self) {
        let plugin = self.info().loaded.clone().expect("only a plug-in has a progress test");
        if let (Some(stalls), Some(controls)) = (&mut self.stalls, &mut self.controls)
            && let Some(failure) = stalls.advance(self.seed, &|| plugin.work_us())
        {
            self.adopted = controls.adopt(&self.searches[0].point, failure);
        }
    }

    fn needs_controls(&self) -> bool {
        self.sampled().is_none() && self.controls.as_ref().is_some_and(|controls| !controls.is_over())
    }

    fn advance_controls(&mut self) {
        let plugin = self.info().loaded.clone();
        let was_sampling = plugin.as_ref().is_some_and(|plugin| plugin.set_sampling(true));
        self.adopted = self.controls.as_mut().and_then(|controls| controls.advance(&self.searches[0].point));
        if let Some(plugin) = plugin {
            plugin.set_sampling(was_sampling);
        }
    }

    /// What all strategies have reached together, and what they have not.
    #[doc(hidden)]
    pub fn reach(&self) -> (Reach, Vec<Gap>) {
        let mut all = self.explorer.as_ref().map(|explorer| explorer.reach.clone()).unwrap_or_default();
        self.lanes().for_each(|lane| all.add(&lane.reach));
        self.controls.iter().for_each(|controls| all.add(&controls.reach));
        for searcher in self.searches.iter().filter_map(|search| search.searcher.as_ref()) {
            all.add_goals(&searcher.sample(), 1, 0);
        }
        let mut gaps = self.controls.as_ref().map(|controls| controls.gaps(&all)).unwrap_or_default();
        for gap in all.gaps() {
            if gaps.iter().all(|known| known.goal != gap.goal) {
                gaps.push(gap);
            }
        }
        (all, gaps)
    }

    /// Why a proof within the bounds does not count: the protocol does not work with some size, or never meets a condition.
    fn gap_in_proof(&self) -> Option<String> {
        self.controls.as_ref().filter(|controls| controls.is_over())?;
        let conditions = Vec::from_iter(self.info().sometimes().iter().map(goal_of));
        let gap = self.reach().1.into_iter().find(|gap| !gap.sizes.is_empty() || conditions.contains(&gap.goal))?;
        Some(format!("{}. {}", gap.clause(), Reason::Unreached.remedy().trim_end_matches('.')))
    }

    fn advance_in_turn(&mut self) {
        let slices = self.advance_systematic();
        if let Some(explorer) = &mut self.explorer
            && (slices >= EXPLORER_DELAY_SLICES || self.searches[0].is_over)
        {
            explorer.advance(if slices < SYSTEMATIC_SLICES { EXPLORER_EARLY_EVENTS } else { EXPLORER_LATE_EVENTS });
        }
    }

    fn advance_by_share(&mut self, strategy: Strategy) {
        let plugin = self.info().loaded.clone().expect("only a plug-in has shares");
        let was_sampling = plugin.set_sampling(strategy != Strategy::Systematic);
        let before_us = plugin.work_us() + self.own_work_us();
        let is_refining = self.sampled().is_some() || self.searches[0].has_result();
        let progress = match (strategy, &mut self.wide, &mut self.explorer) {
            (Strategy::Wide, Some(wide), _) => {
                wide.advance();
                wide.discoveries()
            }
            (Strategy::Timed, _, Some(explorer)) => {
                explorer.advance(1);
                // Timed runs have no measure of progress, and their weights allow for that.
                0
            }
            _ => {
                self.advance_systematic();
                self.searches.iter().map(StartSearch::depth).sum()
            }
        };
        plugin.set_sampling(was_sampling);
        // Strategies that are dropped after a counterexample take their counts with them.
        let spent_us = (plugin.work_us() + self.own_work_us()).saturating_sub(before_us) + SLICE_US_MIN;
        if let Some(shares) = &mut self.shares {
            shares.charge(strategy, spent_us, progress);
        }
        self.spent_us += spent_us;
        if self.sampled().is_none() {
            let StartSearch { point, start, .. } = &self.searches[0];
            let adopted = self.lanes().find_map(|lane| lane.found.as_ref()?.confirm(point, start));
            self.adopted = adopted;
        }
        if is_refining && self.query.states.is_none() && self.query.steps.is_empty() {
            self.refining_us += spent_us;
            let starts = self.searches.len() as u64;
            if self.refining_us > if self.searches[0].has_result() { PROOF_US } else { GRACE_US * starts } {
                self.sample_only();
            }
        }
    }

    /// An estimate of the time that the strategies have spent outside the plug-in.
    fn own_work_us(&self) -> u64 {
        let injected: u64 = self.searches.iter().map(StartSearch::events).sum();
        let events = injected + self.explorer.as_ref().map_or(0, Explorer::events);
        EVENT_US * events + MOVE_US * self.wide.as_ref().map_or(0, Walks::moves)
    }

    /// The faults that any strategy has tried.
    fn tried(&self) -> FaultSet {
        let mut tried = FaultSet::NONE;
        self.searches.iter().for_each(|search| tried.add(search.tried()));
        self.wide.iter().for_each(|wide| tried.add(wide.tried()));
        self.explorer.iter().for_each(|explorer| tried.add(explorer.tried));
        self.lanes().for_each(|lane| tried.add(lane.tried));
        tried
    }

    /// Returns the number of slices of all start states.
    fn advance_systematic(&mut self) -> u32 {
        let (index, left) = self.turn;
        let slices = self.searches.iter().fold(1, |sum, search| search.slices.saturating_add(sum));
        let is_exploring = self.explorer.as_ref().is_some_and(|it| it.found.is_none() && !it.is_over());
        let search = &mut self.searches[index];
        // A plug-in's slices are already small.
        search.advance(self.effort, index > 0, is_exploring && self.shares.is_none());
        if search.has_result() {
            self.searches = vec![self.searches.swap_remove(index)];
            self.turn = (0, TURN);
            self.explorer = None;
            self.controls = None;
            self.wide = None;
            self.adopted = None;
        } else if left > 1 && !search.is_over {
            self.turn = (index, left - 1);
        } else {
            let next = self.next_turn(index, slices < SYSTEMATIC_SLICES);
            self.turn = (next, if self.searches[next].relevance == Relevance::Specific { SPECIFIC_TURN } else { TURN });
        }
        slices
    }

    pub(crate) fn info(&self) -> &ProtocolInfo {
        self.searches[0].point.scenario.info().expect("the scenario was played")
    }

    /// The latest report of each lane, once they count.
    fn lanes(&self) -> impl Iterator<Item = &LaneReport> {
        self.lanes.values().filter(|_| self.has_lanes() && self.spent_us >= LANES_DELAY_US)
    }

    /// The counterexample of a strategy that proves nothing.
    fn sampled(&self) -> Option<&Found> {
        let walked = self.wide.as_ref().and_then(|wide| wide.found.as_ref());
        self.adopted.as_ref().or(walked).or(self.explorer.as_ref().and_then(|it| it.found.as_ref()))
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
        if let Some(wide) = &self.wide {
            known.moves += wide.moves() + self.lanes().map(|lane| lane.moves).sum::<u64>();
            known.ending = if wide.differs { Ending::Fault } else { known.ending };
        }
        for finds in self.wide.iter().map(|it| &it.finds).chain(self.explorer.iter().map(|it| &it.finds)) {
            known.others += finds.others;
            known.other = known.other.or_else(|| finds.other.clone());
        }
        if let Some(found) = self.sampled() {
            known.ending = if found.counterexample.lines.is_empty() { Ending::Fewest } else { Ending::Short };
            // What was proved from another start state, or about other properties, says nothing about this one.
            known.proved_lines = 0;
            known.proved_steps = None;
            known.interventions = 0;
            known.opening = found.start.title;
            known.found = Some(found.counterexample.clone());
        }
        if known.ending == Ending::None && self.gap_in_proof().is_some() {
            known.ending = Ending::NothingToSee;
        }
        let later_openings = later.iter().filter(|search| search.slices > 0).count();
        SearchStatus { protocol: self.protocol, is_over: self.is_over(), later_openings, ..known }
    }

    /// The result so far, with everything that it depends on.
    pub fn report(&self) -> Report {
        let known = self.known();
        let search = &self.searches[0];
        let mut report = Report { start: search.start.clone(), warning: self.warning().cloned(), ..Report::default() };
        let is_found = known.found.is_some();
        let is_timed = !search.has_schedule() && search.has_run();
        // A counterexample depends only on the strategy that found it.
        if !is_found || search.has_schedule() {
            report.bounds = search.searcher.as_ref().and_then(|searcher| searcher.bounds());
        }
        if !is_found || is_timed {
            report.injection = search.injector.as_ref().map(|(_, injection)| injection.clone());
        }
        let is_walk = self.sampled().map(|it| it.violation.end_ms.is_none());
        report.sampling = if is_walk == Some(true) { None } else { self.explorer.as_ref().map(Explorer::sampling) };
        let (reach, gaps) = if is_found { Default::default() } else { self.reach() };
        if let Some(sampling) = &mut report.sampling {
            self.lanes().for_each(|lane| sampling.outcomes.add(&lane.runs));
            sampling.runs = sampling.outcomes.runs();
            sampling.outcomes = reach.judge(&sampling.outcomes, &gaps);
            if !is_found && sampling.outcomes.passed() == 0 {
                sampling.properties.clear();
            }
        }
        report.wide_walks = if is_walk == Some(false) { None } else { self.wide.as_ref().map(Walks::report) };
        if let Some(walks) = &mut report.wide_walks {
            walks.moves += self.lanes().map(|lane| lane.moves).sum::<u64>();
        }
        if let Some(found) = self.sampled() {
            report.start = found.start.clone();
            report.other_rules = found.altered.iter().flat_map(|cluster| cluster.switches(self.info())).collect();
        }
        let caveats = Caveats {
            skipped: if is_found { None } else { search.skipped.as_deref() },
            vacuity: search.vacuity().or_else(|| self.gap_in_proof()),
            missed: search.searcher.as_ref().map(|searcher| searcher.sample().missed).unwrap_or_default(),
            tried: self.tried(),
            excluded: self.info().system_model().excluded,
            has_timed_rows: (is_timed || is_walk == Some(false))
                && self.info().loaded.is_some()
                && search.point.fix.is_empty(),
        };
        let mut report = report.describe(&known, &search.point.fix, &caveats);
        if let Some(summary) = self.controls.as_ref().and_then(|controls| controls.summary.clone()) {
            report.summary = summary;
        }
        report.details.extend(gaps.iter().map(|gap| format!("Not tested: {}.", gap.clause())));
        report.details.extend(self.describe_progress().filter(|_| !is_found));
        report.details.extend(self.sizes_left_out().filter(|_| !is_found));
        if !is_found && self.explorer.is_some() {
            report.details.extend(workload_warnings(self.info()));
        }
        report.details.extend(match &known.found {
            Some(found) => found.property.and_then(|_| {
                let steps = Vec::from_iter(found.lines.iter().map(|line| &*line.words));
                timing_note::of_steps(search.point.scenario.registry(), self.info(), &found.script, &steps)
            }),
            None => self.limits_reached(),
        });
        report
    }

    fn sizes_left_out(&self) -> Option<String> {
        let (min, max) = self.info().workload.nodes.filter(|_| self.query.is_start_free())?;
        let mut tried = vec![self.searches[0].point.names().len()];
        tried.extend(
            self.wide.iter().flat_map(Walks::sizes).chain(self.explorer.iter().flat_map(|it| it.sizes.iter().copied())),
        );
        let left = Vec::from_iter((min.into()..=max.into()).filter(|it| !tried.contains(it)).map(|it| it.to_string()));
        (!left.is_empty()).then(|| format!("Cluster sizes left out: {}.", left.join(", ")))
    }

    fn limits_reached(&self) -> Option<String> {
        let mut limits = self.searches[0].limits_reached(self.effort);
        let wide = self.wide.iter().filter(|wide| wide.moves() >= wide.moves_max);
        limits.extend(wide.map(|wide| ("the wide walks", wide.moves_max, "moves", "--moves")));
        let explorer = self.explorer.iter().filter(|explorer| explorer.is_over());
        limits.extend(explorer.map(|it| ("the random search", it.sampling().runs, "runs", "--events")));
        describe_limits(&limits)
    }

    /// The search whose turn follows. Start states for other rules wait while it is early and others have work.
    fn next_turn(&self, index: usize, is_early: bool) -> usize {
        let mut order = (1..=self.searches.len()).map(|offset| (index + offset) % self.searches.len());
        let is_due = |search: &StartSearch| !search.is_over && search.relevance != Relevance::Remote;
        order.find(|next| is_early && is_due(&self.searches[*next])).unwrap_or((index + 1) % self.searches.len())
    }

    fn has_work(&self, strategy: Strategy) -> bool {
        // A counterexample that needs other rules switched is only a fallback.
        let is_open = self.sampled().is_none_or(|found| found.altered.is_some());
        match strategy {
            Strategy::Systematic => self.searches.iter().any(|search| !search.is_over),
            Strategy::Wide => is_open && self.wide.as_ref().is_some_and(|wide| !wide.is_over()),
            Strategy::Timed => is_open && self.explorer.as_ref().is_some_and(|explorer| !explorer.is_over()),
        }
    }

    fn has_any_work(&self) -> bool {
        [Strategy::Systematic, Strategy::Wide, Strategy::Timed].into_iter().any(|strategy| self.has_work(strategy))
    }

    fn is_over(&self) -> bool {
        !self.needs_controls() && !self.needs_stalls() && !self.has_any_work()
    }
}
