//! One search as the command line and the page see it: [strategies](super::strategy) that take turns in short slices.
//!
//! The [`Systematic`] strategy can prove that a counterexample is minimal, so its own is preferred. The random ones reach
//! further. Beside them, control runs and the progress test check that the protocol works at all.
//!
//! Where rules are under test and some start states have [other rules](super::own_rules), a first search keeps to the
//! user's own. The search from all start states takes its place if it finds nothing.

use std::rc::Rc;

use consensus_lab_api::walker::Lack;

use super::controls::Controls;
use super::explorer::{Found, timed_properties};
use super::lanes::{Claim, LaneReport};
use super::needed_settings::{NeededSettings, with_title};
use super::own_rules::other_rules;
use super::query::{Query, Relevance, Start};
use super::repeats_note::repeats_note;
use super::report::{Caveats, Report, describe_limits};
use super::scheduler::Scheduler;
use super::stalls::Stalls;
use super::start_point::StartPoint;
use super::start_search::{Effort, StartSearch, step_cost};
use super::status::{Ending, SearchStatus};
use super::strategy::{RANDOM, Record, SLICE_US_MIN, Setup, Strategy};
use super::suspects::{self, Suspects};
use super::systematic::Systematic;
use super::walks::Suspect;
use super::{timing_note, walks};
use crate::check::Tuning;
use crate::collections::{SortedMap, sort_by_key};
use crate::info::ProtocolInfo;
use crate::registry::Registry;
use crate::scenario::{Diagnostic, read_with};
use crate::system_model::FaultSet;
use crate::timed::coverage::goal_of;
use crate::timed::progress::ProgressTest;
use crate::timed::reach::{Gap, Reach};
use crate::timed::runner::Violation;
use crate::timed::workload_check::check_workload;

/// The default limits for each start state.
const DEFAULT_EFFORT: Effort = Effort { states: u64::MAX, moves: 1_000_000, events: 1_000_000 };
/// The default limit on states for a plug-in, before it is divided by the cost of its steps.
const PLUGIN_STATES_MAX: u64 = 20_000_000;
/// Unless the user sets a limit on states, a plug-in's systematic strategy gets this much time for a better
/// counterexample than a random one, and this much to prove its own shortest.
const GRACE_US: u64 = 200_000;
const PROOF_US: u64 = 600_000;
/// Lanes count after this much work, so that a short search has the same result with any number of them.
const LANES_DELAY_US: u64 = 1_500_000;
/// The control runs wait for this many random runs, because a violated property says more than a failed request. They
/// are left out where steps cost more than this, as those of a WASI program do.
const CONTROLS_DELAY_RUNS: u64 = 100;
const CONTROLS_STEP_COST_MAX: u64 = 100;
/// The work after which a search with the user's own rules gives way: a few seconds, for a compiled protocol and for a
/// plug-in.
const OWN_RULES_US: u64 = 240 * SLICE_US_MIN;
const PLUGIN_OWN_RULES_US: u64 = 2_000_000;

/// The counterexamples that a search accepts.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Aim {
    OwnRules,
    AnyRules,
    /// With any rules, if all its steps are possible with the fix too.
    Replayable,
}

/// All searches for one question.
pub struct Search {
    protocol: &'static str,
    systematic: Systematic,
    random: Vec<Box<dyn Strategy>>,
    /// Index 0 is the systematic strategy, and the random ones follow in their order.
    scheduler: Scheduler,
    controls: Option<Controls>,
    stalls: Option<Stalls>,
    /// `None` unless the walks check progress.
    suspects: Option<Suspects>,
    /// Whether the progress test begins at once, instead of with the control runs.
    is_progress_first: bool,
    lanes: SortedMap<usize, LaneReport>,
    /// A counterexample of a lane or of a control run.
    adopted: Option<Found>,
    /// All work so far, and that since the first counterexample.
    spent_us: u64,
    refining_us: u64,
    needed_settings: NeededSettings,
    /// The search from all start states, while this one keeps to the user's own rules.
    fallback: Option<Box<Search>>,
    /// Whether a search with the user's own rules has found nothing before this one.
    is_fallback: bool,
    query: Query,
    seed: u64,
}

impl Search {
    /// Starts a search.
    ///
    /// # Errors
    /// An unknown protocol, rule, property or kind of step, an invalid script, or a scope that is too large.
    pub fn with(registry: &Registry, query: &Query) -> Result<Self, Diagnostic> {
        let (first, later) = query.starts(registry)?;
        let mut search = Self::start(registry, query, &first, &later, Aim::AnyRules)?;
        let is_own = |start: &&Start| other_rules(query, &start.scenario).is_empty();
        let mut own = Vec::from_iter([&first].into_iter().chain(&later).filter(is_own).cloned());
        // A start state that is declared for the rule shows best what the rule is for.
        sort_by_key(&mut own, |start| start.relevance != Relevance::Specific);
        let is_same = own.len() > later.len() && own[0].id == first.id;
        // Without some rules a cluster never reaches its start state.
        if !is_same
            && !first.config.fix.is_empty()
            && let Some((first, later)) = own.split_first()
            && let Ok(own) = Self::start(registry, query, first, later, Aim::OwnRules)
        {
            search.is_fallback = true;
            return Ok(Self { fallback: Some(Box::new(search)), ..own });
        }
        Ok(search)
    }

    /// Like [`with`](Self::with), but accepts only a counterexample whose steps are all possible with the rules
    /// restored too, so that its verdict can say `fixed by`. It may be longer than the shortest one. It tries all start
    /// states from the beginning, whatever their rules.
    ///
    /// # Errors
    /// As [`with`](Self::with).
    pub fn replayable(registry: &Registry, query: &Query) -> Result<Self, Diagnostic> {
        let (first, later) = query.starts(registry)?;
        Self::start(registry, query, &first, &later, Aim::Replayable)
    }

    fn start(registry: &Registry, query: &Query, first: &Start, later: &[Start], aim: Aim) -> Result<Self, Diagnostic> {
        check_workload(first.scenario.info()?)?;
        let cost = step_cost(&first.scenario);
        let mut effort = Effort {
            states: query.states.unwrap_or(if cost > 1 { PLUGIN_STATES_MAX / cost } else { DEFAULT_EFFORT.states }),
            moves: query.moves.unwrap_or(DEFAULT_EFFORT.moves / cost),
            events: query.events.unwrap_or(DEFAULT_EFFORT.events / cost),
        };
        let is_own_start = query.script.trim().is_empty() && query.properties.is_empty() && query.reach.is_empty();
        let may_begin_violated = is_own_start && first.config.fix.is_empty() && first.scenario.info()?.loaded.is_some();
        let search_at = |start: &Start| {
            let mut point = StartPoint::new(&start.scenario, start.seed, &start.config)?;
            point.may_be_violated = may_begin_violated && start.id == first.id;
            point.must_replay_with_fix = aim == Aim::Replayable;
            point.own_rules.clone_from(&query.own_rules);
            StartSearch::new(start, Rc::new(point), effort, !query.requests.is_empty())
        };
        let mut searches = vec![search_at(first)?];
        // Without some rules a cluster never reaches a later start state.
        searches.extend(later.iter().filter_map(|start| search_at(start).ok()));
        if aim != Aim::OwnRules || first.relevance == Relevance::Remote {
            searches[0].relevance = Relevance::General;
        }

        let relevant = Vec::from_iter(searches.iter().filter(|search| search.relevance != Relevance::Remote));
        let setup = Setup {
            query,
            info: first.scenario.info()?,
            config: &first.config,
            starts: relevant.iter().map(|search| (search.start.clone(), Rc::clone(&search.point))).collect(),
            specific: (0..relevant.len()).filter(|index| relevant[*index].relevance == Relevance::Specific).collect(),
            keeps_own_rules: aim == Aim::OwnRules,
            effort,
            events: Rc::default(),
            walker: Rc::default(),
        };
        let properties = timed_properties(&setup);
        if properties.is_none() && searches[0].searcher.is_none() && searches[0].injector.is_none() {
            return Err(Diagnostic::plain("Only timed runs can check these properties, and they are switched off."));
        }
        let random = Vec::from_iter(RANDOM.iter().filter_map(|begin| begin(&setup)));
        if walks::applies(&setup) {
            // Walks within the bounds would only repeat a part of the wide ones, more slowly.
            effort.moves = 0;
        }
        let systematic = Systematic::new(searches, setup.kind(), effort);
        let mut scheduler = Scheduler::default();
        scheduler.add(systematic.weight(), systematic.handicap_us());
        for strategy in &random {
            scheduler.add(strategy.weight(), strategy.handicap_us());
        }
        let has_controls = query.is_start_free() && setup.first().fix.is_empty() && cost <= CONTROLS_STEP_COST_MAX;
        let controls = (properties.as_ref().filter(|_| has_controls))
            .and_then(|properties| Controls::new(setup.first(), properties, query.properties.is_empty()));
        let has_stalls = controls.is_some() && query.properties.is_empty() && query.requests.is_empty();
        let stalls = has_stalls.then(|| ProgressTest::new(registry, first.scenario.module)).flatten().map(Stalls::new);
        let suspects = (has_stalls && setup.info.loaded.is_some()).then(Suspects::default);
        let StartSearch { point, start, .. } = systematic.first();
        let adopted = point.violated_invariant().filter(|_| may_begin_violated).map(|property| {
            Found::new(point, start.clone(), Vec::new(), Violation { property, end_ms: Some(point.scenario.end_ms()) })
        });
        let protocol = first.scenario.module.protocol;
        let query = query.clone();
        Ok(Self {
            protocol,
            scheduler,
            systematic,
            random,
            controls,
            stalls,
            suspects,
            is_progress_first: false,
            lanes: SortedMap::default(),
            adopted,
            spent_us: 0,
            refining_us: 0,
            needed_settings: NeededSettings::default(),
            fallback: None,
            is_fallback: false,
            query,
            seed: 1,
        })
    }

    /// Sets the threads and reductions of the exhaustive searches; the default is [`Tuning::default`]. Call it before
    /// the first `advance`.
    pub fn tune(&mut self, tuning: Tuning) {
        for searcher in self.systematic.searches.iter_mut().filter_map(|it| it.searcher.as_mut()) {
            searcher.tune(tuning);
        }
        self.fallback.iter_mut().for_each(|fallback| fallback.tune(tuning));
    }

    /// Sets the seed of the random timed runs and the wide walks; the default is 1. Call it before the first `advance`.
    pub fn set_seed(&mut self, seed: u64) {
        self.seed = seed;
        for strategy in &mut self.random {
            strategy.set_seed(seed);
        }
        self.fallback.iter_mut().for_each(|fallback| fallback.set_seed(seed));
    }

    /// Lifts the default limits of a plug-in's random strategies, for a caller that has a time limit.
    pub fn use_all_time(&mut self) {
        if self.has_lanes() {
            for strategy in &mut self.random {
                strategy.lift_limit(&self.query);
            }
        }
        self.fallback.iter_mut().for_each(|fallback| fallback.use_all_time());
    }

    /// Leaves out the systematic strategy.
    pub fn sample_only(&mut self) {
        self.controls.take_if(|controls| controls.summary.is_none());
        self.systematic.stop();
        self.fallback.iter_mut().for_each(|fallback| fallback.sample_only());
    }

    /// Whether further searches for the same query can help it as lanes, each on a core of its own.
    pub fn has_lanes(&self) -> bool {
        self.info().loaded.is_some() && self.query.is_unbounded() && !self.random.is_empty()
    }

    /// Makes this a lane of another search, numbered from 1. Call it after `set_seed` and before the first `advance`.
    pub fn set_lane(&mut self, lane: usize) {
        self.sample_only();
        self.set_seed(self.seed ^ (lane as u64) << 56);
    }

    /// What a lane has done so far, for [`merge_lane`](Self::merge_lane).
    pub fn lane_report(&self) -> LaneReport {
        let mut report = LaneReport {
            tried: self.tried(),
            found: self.sampled().filter(|found| found.altered.is_none()).map(Claim::of),
            ..LaneReport::default()
        };
        for record in self.records() {
            report.moves += record.moves;
            report.runs.add(&record.tally);
            report.reach.add(&record.reach);
        }
        report
    }

    /// Takes a lane's latest report. Its counterexample is replayed here before it counts.
    pub fn merge_lane(&mut self, lane: usize, report: LaneReport) {
        self.lanes.insert(lane, report);
    }

    /// Works for a fraction of a second. Returns `true` once there is nothing more to find or to prove.
    pub fn advance(&mut self) -> bool {
        let has_waited = self.has_waited();
        let is_due = |it: &Stalls| it.is_due(self.spent_us) || (self.needs_stalls() && !self.has_any_work());
        if (has_waited || self.is_progress_first) && self.open_stalls().is_some_and(is_due) {
            self.advance_stalls();
        } else if has_waited && self.needs_controls() {
            self.advance_controls();
        } else if let Some(index) = self.scheduler.next(|index| self.has_work(index)) {
            self.advance_strategy(index);
        }
        if self.sampled().is_some() {
            self.systematic.wind_down();
        }
        self.settle_own_rules();
        self.is_over()
    }

    /// Drops the fallback once there is a result, and gives way to it once this search has had its share of work.
    fn settle_own_rules(&mut self) {
        let limit_us = if self.info().loaded.is_some() { PLUGIN_OWN_RULES_US } else { OWN_RULES_US };
        if self.sampled().is_some() || self.systematic.first().has_result() {
            self.fallback = None;
        } else if (self.spent_us >= limit_us || self.is_over())
            && let Some(fallback) = self.fallback.take()
        {
            *self = *fallback;
        }
    }

    /// Whether the control runs and the progress test may begin: enough random runs have been played, or none is left.
    fn has_waited(&self) -> bool {
        let runs: u64 = self.records().map(|record| record.tally.runs()).sum();
        let is_playing = self.random.iter().any(|strategy| strategy.plays_timed_runs() && strategy.has_work());
        runs >= CONTROLS_DELAY_RUNS || !is_playing
    }

    /// Begins with the runs without faults, and does not end before the progress test has had its early runs.
    pub(crate) fn put_progress_first(&mut self) {
        self.is_progress_first = true;
    }

    /// Why the progress test is no evidence for a pass, if it is not.
    pub(crate) fn progress_doubt(&self) -> Option<String> {
        self.stalls.as_ref()?.test.doubt()
    }

    pub(crate) fn describe_progress(&self) -> Option<String> {
        self.stalls.as_ref().map(|stalls| stalls.test.describe())
    }

    pub(crate) fn has_calm_runs(&self) -> bool {
        self.open_stalls().is_some_and(Stalls::has_calm_runs)
    }

    /// Whether it is no lane, and has no counterexample yet.
    fn is_leading(&self) -> bool {
        self.controls.is_some() && self.sampled().is_none()
    }

    fn open_stalls(&self) -> Option<&Stalls> {
        self.stalls.as_ref().filter(|_| self.is_leading())
    }

    /// What the walks should look for now.
    fn wanted_lacks(&self) -> Vec<Lack> {
        let test = self.stalls.as_ref().map(|stalls| &stalls.test);
        let suspects = self.suspects.as_ref().filter(|_| self.is_leading());
        suspects.map(|suspects| suspects.wanted(test, self.spent_us)).unwrap_or_default()
    }

    fn judge(&mut self, suspect: &Suspect) {
        let plugin = self.info().loaded.clone().expect("only a plug-in has a walker");
        let before_us = plugin.work_us();
        if suspect.lack() == Lack::Liveness {
            self.adopted = suspects::of_liveness(suspect);
        } else if let (Some(Stalls { test, .. }), Some(controls)) = (&mut self.stalls, &mut self.controls)
            && let Some(run) = suspects::confirmed(suspect, &mut |run| test.confirms(run))
            && let Some(failure) = test.play_after(&run)
        {
            self.adopted = controls.adopt(&self.systematic.first().point, failure);
        }
        if let Some(suspects) = &mut self.suspects {
            suspects.charge(suspect.lack(), self.spent_us, plugin.work_us() - before_us);
        }
    }

    fn needs_stalls(&self) -> bool {
        self.has_calm_runs() || (self.is_progress_first && self.open_stalls().is_some_and(Stalls::has_early_runs))
    }

    fn advance_stalls(&mut self) {
        let plugin = self.info().loaded.clone().expect("only a plug-in has a progress test");
        if let (Some(stalls), Some(controls)) = (&mut self.stalls, &mut self.controls)
            && let Some(failure) = stalls.advance(self.seed, &|| plugin.work_us())
        {
            self.adopted = controls.adopt(&self.systematic.first().point, failure);
        }
    }

    fn needs_controls(&self) -> bool {
        self.sampled().is_none() && self.controls.as_ref().is_some_and(|controls| !controls.is_over())
    }

    fn advance_controls(&mut self) {
        let plugin = self.info().loaded.clone();
        let was_sampling = plugin.as_ref().is_some_and(|plugin| plugin.set_sampling(true));
        self.adopted = self.controls.as_mut().and_then(|controls| controls.advance(&self.systematic.first().point));
        if let Some(plugin) = plugin {
            plugin.set_sampling(was_sampling);
        }
    }

    /// What all strategies have reached together, and what they have not.
    pub fn reach(&self) -> (Reach, Vec<Gap>) {
        let mut all = Reach::default();
        self.records().for_each(|record| all.add(&record.reach));
        self.lanes().for_each(|lane| all.add(&lane.reach));
        self.controls.iter().for_each(|controls| all.add(&controls.reach));
        for searcher in self.systematic.searches.iter().filter_map(|search| search.searcher.as_ref()) {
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
        let (reach, gaps) = self.reach();
        if let Some(clause) = reach.outgrown() {
            return Some(clause.to_owned());
        }
        let gap = gaps.into_iter().find(|gap| !gap.sizes.is_empty() || conditions.contains(&gap.goal))?;
        Some(format!("{}. {}", gap.clause(), gap.remedy().trim_end_matches('.')))
    }

    fn advance_strategy(&mut self, index: usize) {
        let plugin = self.info().loaded.clone();
        let is_refining = self.sampled().is_some() || self.systematic.first().has_result();
        let lacks = self.wanted_lacks();
        self.systematic.has_rival = self.sampled().is_none() && self.random.iter().any(|it| it.has_work());
        let strategy: &mut dyn Strategy = match index.checked_sub(1) {
            None => &mut self.systematic,
            Some(index) => &mut *self.random[index],
        };
        let work_us = |strategy: &dyn Strategy| plugin.as_ref().map_or(0, |it| it.work_us() + strategy.own_work_us());
        let set_sampling = |is_on| plugin.as_ref().is_some_and(|plugin| plugin.set_sampling(is_on));
        let before_us = work_us(strategy);
        let was_sampling = set_sampling(index > 0);
        strategy.look_for(&lacks);
        strategy.advance();
        let suspect = strategy.take_suspect();
        // Start states that are dropped after a counterexample take their counts with them.
        let spent_us = work_us(strategy).saturating_sub(before_us) + SLICE_US_MIN;
        self.scheduler.charge(index, spent_us, strategy.progress());
        self.spent_us += spent_us;
        if let Some(suspect) = suspect {
            self.judge(&suspect);
        }
        set_sampling(was_sampling);

        let first = self.systematic.first();
        if first.has_result() {
            self.random.clear();
            self.controls = None;
            self.adopted = None;
        } else if self.sampled().is_none() {
            let adopted = self.lanes().find_map(|lane| lane.found.as_ref()?.confirm(&first.point, &first.start));
            self.adopted = adopted;
        }
        if plugin.is_some() && is_refining && self.query.states.is_none() && self.query.steps.is_empty() {
            self.refining_us += spent_us;
            let starts = self.systematic.searches.len() as u64;
            if self.refining_us > if first.has_result() { PROOF_US } else { GRACE_US * starts } {
                self.sample_only();
            }
        }
    }

    /// What each random strategy has done so far.
    fn records(&self) -> impl Iterator<Item = &Record> {
        self.random.iter().map(|strategy| strategy.record())
    }

    /// The faults that any strategy has tried.
    fn tried(&self) -> FaultSet {
        let mut tried = self.systematic.record().tried;
        self.records().for_each(|record| tried.add(record.tried));
        self.lanes().for_each(|lane| tried.add(lane.tried));
        tried
    }

    pub(crate) fn info(&self) -> &ProtocolInfo {
        self.systematic.first().point.scenario.info().expect("the scenario was played")
    }

    /// The latest report of each lane, once they count.
    fn lanes(&self) -> impl Iterator<Item = &LaneReport> {
        self.lanes.values().filter(|_| self.has_lanes() && self.spent_us >= LANES_DELAY_US)
    }

    /// The counterexample of a strategy that proves nothing.
    fn sampled(&self) -> Option<&Found> {
        let found = self.records().filter_map(|record| record.found.as_ref());
        self.adopted.as_ref().or(found.min_by_key(|found| found.altered.is_some()))
    }

    /// The results so far.
    pub fn known(&self) -> SearchStatus {
        self.known_with_settings().0
    }

    /// The results so far, and the settings that their counterexample needs.
    fn known_with_settings(&self) -> (SearchStatus, Vec<String>) {
        let mut known = self.merged();
        let point = &self.systematic.first().point;
        let mut settings = Vec::new();
        if let Some(found) = known.found.as_mut().filter(|found| found.property.is_some()) {
            settings = self.needed_settings.of(point.scenario.registry(), &found.script);
            // Such a title blames a rule.
            if !point.fix.is_empty() {
                found.script = with_title(&found.script, &settings);
            }
        }
        (known, settings)
    }

    /// The results of all strategies.
    fn merged(&self) -> SearchStatus {
        let later = &self.systematic.searches[1..];
        let mut known = self.systematic.first().known();
        for more in later.iter().map(StartSearch::known) {
            known.moves += more.moves;
            known.runs += more.runs;
            known.others += more.others;
            known.other = known.other.or(more.other);
        }
        known.moves += self.lanes().map(|lane| lane.moves).sum::<u64>();
        for Record { moves, differs, finds, .. } in self.records() {
            known.moves += moves;
            known.ending = if *differs { Ending::Fault } else { known.ending };
            known.others += finds.others;
            known.other = known.other.or_else(|| finds.other.clone());
        }
        if let Some(found) = self.sampled() {
            known.ending = if found.counterexample.lines.is_empty() { Ending::Fewest } else { Ending::Short };
            // What was proved from another start state, or about other properties, says nothing about this one.
            known.proved_lines = 0;
            known.proved_steps = None;
            known.interventions = 0;
            known.start_title = found.start.title;
            known.found = Some(found.counterexample.clone());
        }
        if known.ending == Ending::None && self.gap_in_proof().is_some() {
            known.ending = Ending::NothingToSee;
        }
        let later_starts = later.iter().filter(|search| search.slices > 0).count();
        SearchStatus { protocol: self.protocol, is_over: self.is_over(), later_starts, ..known }
    }

    /// The result so far, with everything that it depends on.
    pub fn report(&self) -> Report {
        let (known, settings) = self.known_with_settings();
        let search = self.systematic.first();
        let mut report = Report { start: search.start.clone(), settings, ..Report::default() };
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
        self.random.iter().for_each(|strategy| strategy.describe(&mut report));
        match is_walk {
            Some(true) => report.sampling = None,
            Some(false) => report.wide_walks = None,
            None => {}
        }
        let (reach, gaps) = if is_found { Default::default() } else { self.reach() };
        if let Some(sampling) = &mut report.sampling {
            self.lanes().for_each(|lane| sampling.outcomes.add(&lane.runs));
            sampling.runs = sampling.outcomes.runs();
            sampling.outcomes = reach.judge(&sampling.outcomes, &gaps);
            if !is_found && sampling.outcomes.passed() == 0 {
                sampling.properties.clear();
            }
        }
        if let Some(walks) = &mut report.wide_walks {
            walks.moves += self.lanes().map(|lane| lane.moves).sum::<u64>();
        }
        if let Some(found) = self.sampled() {
            report.start = found.start.clone();
        }
        if is_found
            && self.query.script.trim().is_empty()
            && let Ok(start) = read_with(search.point.scenario.registry(), &report.start.script, None)
        {
            report.other_rules = other_rules(&self.query, &start);
        }
        let caveats = Caveats {
            skipped: if is_found { None } else { search.skipped.as_deref() },
            vacuity: search.vacuity().or_else(|| self.gap_in_proof()),
            missed: search.searcher.as_ref().map(|searcher| searcher.sample().missed).unwrap_or_default(),
            is_fallback: self.is_fallback,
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
        report.details.extend(match &known.found {
            Some(found) => found.property.and_then(|_| {
                let steps = Vec::from_iter(found.lines.iter().map(|line| &*line.words));
                timing_note::of_steps(search.point.scenario.registry(), self.info(), &found.script, &steps)
            }),
            None => self.limits_reached(),
        });
        report.details.extend(known.found.and_then(|it| repeats_note(search.point.scenario.registry(), &it.script)));
        report
    }

    fn sizes_left_out(&self) -> Option<String> {
        let (min, max) = self.info().workload.nodes.filter(|_| self.query.is_start_free())?;
        let mut tried = vec![self.systematic.first().point.names().len()];
        tried.extend(self.records().flat_map(|record| record.sizes.iter().copied()));
        let left = Vec::from_iter((min.into()..=max.into()).filter(|it| !tried.contains(it)).map(|it| it.to_string()));
        (!left.is_empty()).then(|| format!("Cluster sizes left out: {}.", left.join(", ")))
    }

    fn limits_reached(&self) -> Option<String> {
        let mut limits = self.systematic.limits_reached();
        limits.extend(self.random.iter().flat_map(|strategy| strategy.limits_reached()));
        describe_limits(limits)
    }

    /// Whether no random strategy has a counterexample yet. One that needs other rules switched is only a fallback.
    fn is_open(&self) -> bool {
        self.sampled().is_none_or(|found| found.altered.is_some())
    }

    /// Whether the scheduler's strategy with this index wants a turn. One that has a counterexample may improve on it.
    fn has_work(&self, index: usize) -> bool {
        let Some(index) = index.checked_sub(1) else { return self.systematic.has_work() };
        self.random.get(index).is_some_and(|it| it.has_work() && (self.is_open() || it.record().found.is_some()))
    }

    fn has_any_work(&self) -> bool {
        self.systematic.has_work() || (self.is_open() && self.random.iter().any(|strategy| strategy.has_work()))
    }

    fn is_over(&self) -> bool {
        !self.needs_controls() && !self.needs_stalls() && !self.has_any_work()
    }
}
