//! Random search over timed runs. It proves nothing, but needs no prepared start state, and it is the only strategy
//! that checks availability properties.
//!
//! Each run picks a cluster, and the [`Scheduler`] injects its faults. When a rule is under test, runs also switch
//! other rules, because a second mechanism often masks the loss of the first, and continue runs in which the rule had
//! an effect.
//!
//! Both begin after `PLAIN_RUNS` runs without a counterexample. From then on, runs are replayed with the rule on, and
//! up to `CORPUS_MAX` in which that makes a difference are kept. Half of the later runs continue one of those, with
//! more faults and other rules switched. Keeping runs with new combinations of roles and terms instead does no better
//! than fresh runs. For a built-in protocol, the search goes on looking for a shorter counterexample while the other
//! strategies finish.
//!
//! For a plug-in, three runs in four consist of epochs (`scheduler.rs`), and check only invariants. They begin at once
//! if its kind of state is `memory`, and otherwise after `EPOCHS_DELAY_RUNS` runs. If it depends on time, most runs are
//! timed walks (`walk.rs`) instead, which are much shorter.

mod cluster;
mod verifier;

use std::cell::Cell;
use std::rc::Rc;

use super::config::Findings;
use super::query::Query;
use super::report::{Sampling, StartState};
use super::start_point::StartPoint;
use super::start_search::step_cost;
use crate::collections::SortedSet;
use crate::info::{PropertyKind, ProtocolInfo};
use crate::network::SimRng;
use crate::scenario::Diagnostic;
use crate::system_model::FaultSet;
use crate::timed::Line;
use crate::timed::generators::{faults::Faults, scheduler::Scheduler, walk::TimedWalk};
use crate::timed::template::{chance, pick};
use crate::timed::{Coverage, Outcome, Reason, Runner, Tally, fault_kinds::HEAL, workload::progress_verb};
pub(super) use cluster::Cluster;
pub(super) use verifier::Found;
use verifier::Suspect;

const CORPUS_MAX: usize = 256;
/// Other rules stay as they are for this many runs at first, and again to improve on a counterexample.
const PLAIN_RUNS: u64 = 300;
/// Clusters stay within what the protocol's workload supports for this many runs.
const SUPPORTED_RUNS: u64 = 100;
/// If a plug-in's states merge, its runs in epochs begin after this many: the exhaustive search finds shorter
/// counterexamples.
const EPOCHS_DELAY_RUNS: u64 = 100;
/// A run counts as at least this many events against the limit: short runs are dominated by starting the nodes.
const EVENTS_PER_RUN_MIN: u64 = 250;
const PLUGIN_EVENTS_PER_RUN_MIN: u64 = 50;

/// A run that is out of events while a property is false gets this many more, unless it has so many messages in flight
/// that they seem to multiply.
const EXTENDED_EVENTS_MAX: u64 = 300_000;
const IN_FLIGHT_MAX: usize = 1_000;
/// With costlier steps, as those of a WASI program are, one such run would take minutes.
const EXTENDED_STEP_COST_MAX: u64 = 100;

/// One run in this many uses a variant of a plug-in's workload.
const VARIANTS_PERIOD: u64 = 3;
/// For a protocol that depends on time, all runs but the first of each of these many are timed walks.
const TIMED_WALKS_PERIOD: u64 = 5;

/// How a run gets its faults and requests.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Generator {
    /// The only kind that also checks liveness: in the others, a late message excuses any delay.
    SingleFaults,
    Epochs,
    TimedWalk,
}

/// A run as data. It begins in its cluster, or else at the start state with this index.
#[derive(Clone, Default)]
struct Run {
    start: usize,
    cluster: Option<Cluster>,
    lines: Vec<Line>,
    /// Whether the protocol makes its promises for this start.
    is_supported: bool,
}

pub(super) struct Explorer {
    /// Never empty.
    starts: Vec<(StartState, Rc<StartPoint>)>,
    info: ProtocolInfo,
    scheduler: Scheduler,
    properties: Vec<&'static str>,
    has_fix: bool,
    may_generate: bool,
    /// The indices of the start states that the protocol declares for a rule under test.
    specific: Vec<usize>,
    /// Runs that violate nothing, but take another course with the fix.
    corpus: Vec<Run>,
    runs: u64,
    runs_max: u64,
    events: Cell<u64>,
    events_max: u64,
    /// The faults and the cluster sizes of all runs.
    pub tried: FaultSet,
    pub sizes: SortedSet<usize>,
    pub tally: Tally,
    pub found: Option<Found>,
    /// Has the runs that fail with the fix too.
    pub finds: Findings,
    /// The evidence that each run needs.
    coverage: Coverage,
    /// Whether a run that checks liveness has passed.
    has_settled: bool,
}

impl Explorer {
    pub fn new(
        query: &Query,
        starts: Vec<(StartState, Rc<StartPoint>)>,
        specific: Vec<usize>,
        mut properties: Vec<&'static str>,
        events_max: u64,
    ) -> Result<Self, Diagnostic> {
        let info = starts[0].1.scenario.info()?.clone();
        let has_fix = !starts[0].1.fix.is_empty();
        if !has_fix && query.properties.is_empty() {
            // An availability property stays: it is judged only after healing, and after a long wait.
            let is_availability =
                |id| info.properties.iter().any(|it| it.id == id && it.kind == PropertyKind::Availability);
            properties.retain(|id| is_availability(*id) || !info.workload.excluded_properties.contains(id));
        }
        let events_min = if info.loaded.is_some() { PLUGIN_EVENTS_PER_RUN_MIN } else { EVENTS_PER_RUN_MIN };
        let mut coverage = Coverage::new(&starts[0].1.scenario, &properties, progress_verb(&info), false);
        // A run without faults can violate a property too.
        coverage.clear(&[Reason::Undisturbed]);
        Ok(Self {
            scheduler: Scheduler::new(Faults::new(&info, &query.requests, has_fix), 1),
            properties,
            has_fix,
            may_generate: query.is_start_free(),
            specific,
            corpus: Vec::new(),
            runs: 0,
            runs_max: events_max.div_ceil(events_min),
            events: Cell::new(0),
            events_max,
            tried: FaultSet::NONE,
            found: None,
            finds: Findings::default(),
            sizes: SortedSet::default(),
            tally: Tally::default(),
            coverage,
            has_settled: false,
            starts,
            info,
        })
    }

    pub fn set_seed(&mut self, seed: u64) {
        self.scheduler.rng = SimRng::new(seed);
    }

    /// Goes on until it finds a counterexample.
    pub fn lift_limit(&mut self) {
        self.runs_max = u64::MAX;
        self.events_max = u64::MAX;
    }

    /// Plays runs for about this many events.
    pub fn advance(&mut self, events: u64) {
        let until = self.events.get() + events;
        while self.events.get() < until && !self.is_over() {
            // A slice ends even if no run can be played.
            self.events.update(|count| count + 1);
            self.runs += 1;
            let rank = |found: &Found| (found.altered.is_some(), found.lines.len());
            let outcome = self.try_run();
            self.tally.count(&outcome);
            if let Outcome::Violated(Some(found)) = outcome
                && self.found.iter().all(|old| rank(&found) < rank(old))
            {
                self.runs_max = self.runs + if rank(&found) > (false, 2) { PLAIN_RUNS } else { 0 };
                self.found = Some(found);
            }
        }
    }

    pub fn events(&self) -> u64 {
        self.events.get()
    }

    pub fn is_over(&self) -> bool {
        self.runs >= self.runs_max || self.events.get() >= self.events_max
    }

    pub fn sampling(&self) -> Sampling {
        let runs = self.runs;
        let is_invariant = |id| self.info.properties.iter().any(|it| it.id == id && it.kind == PropertyKind::Safety);
        let mut properties = self.properties.clone();
        properties
            .retain(|id| self.found.is_some() || self.has_settled || (self.tally.passed() > 0 && is_invariant(*id)));
        let outcomes = self.tally.clone();
        Sampling { runs, outcomes, start_states: self.corpus.len(), varies_cluster: self.may_generate, properties }
    }

    fn next_generator(&self) -> Generator {
        let Some(plugin) = &self.info.loaded else { return Generator::SingleFaults };
        if self.starts[0].1.policy.needs_time() && self.runs % TIMED_WALKS_PERIOD != 1 {
            Generator::TimedWalk
        } else if self.runs % 4 != 1 && (!plugin.merges_states() || self.runs > EPOCHS_DELAY_RUNS) {
            Generator::Epochs
        } else {
            Generator::SingleFaults
        }
    }

    /// A violation has no counterexample if the fix does not prevent it.
    fn try_run(&mut self) -> Outcome<Option<Found>> {
        let invariants = self.info.properties.iter().filter(|it| it.kind == PropertyKind::Safety).map(|it| it.id);
        let invariants: Vec<&'static str> = invariants.filter(|id| self.properties.contains(id)).collect();
        let variants = self.info.loaded.as_ref().map(|plugin| plugin.workload_variants()).unwrap_or_default();
        let is_varied = self.may_generate && !self.has_fix && self.runs.is_multiple_of(VARIANTS_PERIOD);
        let variant = if is_varied { pick(&mut self.scheduler.rng, &variants) } else { None };
        // The other generators mostly delay messages, which a variant's own few faults seldom allow.
        let has_own_faults = variant.is_some_and(|variant| variant.faults.is_some());
        let generator =
            if invariants.is_empty() || has_own_faults { Generator::SingleFaults } else { self.next_generator() };
        let is_dense = generator != Generator::SingleFaults;
        let properties = if is_dense { invariants } else { self.properties.clone() };
        let may_switch = self.has_fix && !is_dense && self.runs > PLAIN_RUNS && self.found.is_none();
        let (Run { start, cluster, mut lines, is_supported }, is_fresh) = self.draw_start(is_dense, may_switch);
        let cluster = variant.map(|it| Cluster::of_variant(&self.info, it, &mut self.scheduler.rng)).or(cluster);
        let (given, point) = &self.starts[start];
        let Some(point) = cluster.as_ref().map_or(Some(Rc::clone(point)), |cluster| cluster.start(point)) else {
            return Outcome::Undecided(Reason::Incomplete);
        };
        let mut runner = point.runner(false, properties, &self.events);
        runner.coverage = Some(self.coverage.clone());
        self.scheduler.faults.keep_to(&point.policy);
        self.scheduler.faults.is_unpromised = !is_supported;
        let names = point.names();
        self.sizes.insert(names.len());
        if is_fresh {
            let clocks = point.policy.drifting_clocks(&names, &mut self.scheduler.rng);
            lines.extend(clocks.into_iter().map(|words| Line::new(runner.next_line_ms(), words)));
        }
        runner.take_all(&lines);
        match generator {
            Generator::TimedWalk => TimedWalk::play(&mut runner, &mut self.scheduler.faults, &mut self.scheduler.rng),
            Generator::Epochs => self.scheduler.play_epochs(&mut runner),
            // The first run has no faults.
            Generator::SingleFaults if self.runs == 1 => {}
            Generator::SingleFaults if has_own_faults => self.scheduler.play_burst(&mut runner),
            Generator::SingleFaults => {
                let is_untouched = is_fresh || runner.lines.is_empty();
                self.scheduler.play_single_faults(&mut runner, is_untouched, self.runs < PLAIN_RUNS, !self.has_fix);
            }
        }
        self.tried.add(runner.faults);
        let is_promised = !self.scheduler.faults.is_unpromised;
        let is_extended = !is_dense && runner.play(&[]).is_none() && is_promised && extend(&mut runner);
        let has_room = may_switch && is_fresh && self.corpus.len() < CORPUS_MAX;
        // Replays use up the same count of events, so this comes first.
        let unviolated = runner.conclude();
        if has_room && !runner.is_stopped() && differs(&runner, point.runner(true, Vec::new(), &self.events)) {
            self.corpus.push(Run { start, cluster: cluster.clone(), lines: runner.lines.clone(), is_supported: false });
        }
        let Runner { violation: Some(violation), lines, .. } = runner else {
            self.has_settled |= !is_dense && unviolated.reason().is_none();
            return unviolated;
        };
        let info = &self.info;
        let property = info.properties.iter().find(|it| it.id == violation.property).expect("the runner has found it");
        let events_max = is_extended.then_some(EXTENDED_EVENTS_MAX);
        let run = Suspect { point, cluster, lines, property, info, events: &self.events, events_max };
        if run.holds_with_fix(&run.lines, violation.end_ms) {
            if let Some(found) = run.confirm(given, &mut self.scheduler) {
                return Outcome::Violated(Some(found));
            }
        } else if is_promised && !info.workload.excluded_properties.contains(&property.id) {
            // What is unrelated does not use up the events for the rule.
            let run = Suspect { events: &Cell::new(0), ..run };
            if run.either_way(&run.lines).is_some() && run.is_lasting() {
                self.finds.others += 1;
                self.finds.other = self.finds.other.take().or_else(|| run.unrelated());
                return Outcome::Violated(None);
            }
        }
        Outcome::Undecided(Reason::Unconfirmed)
    }

    /// Also returns whether the run is a new one.
    fn draw_start(&mut self, is_dense: bool, may_switch: bool) -> (Run, bool) {
        let rng = &mut self.scheduler.rng;
        let info = &self.info;
        let mut run = Run::default();
        let is_fresh = !may_switch || self.corpus.is_empty() || chance(rng, 50);
        if !is_fresh {
            let index = rng.between(0, self.corpus.len() as u64 - 1) as usize;
            let makes_room = self.corpus.len() == CORPUS_MAX && chance(rng, 20);
            run = if makes_room { self.corpus.swap_remove(index) } else { self.corpus[index].clone() };
        } else if !self.may_generate || self.runs == 1 {
            run.cluster = self.may_generate.then(|| Cluster::plain(info));
            run.is_supported = true;
        } else if !self.has_fix || is_dense || self.runs < SUPPORTED_RUNS {
            run.cluster = Some(Cluster::supported(info, rng));
            run.is_supported = true;
        } else if let Some(index) = pick(rng, &self.specific)
            && chance(rng, 25)
        {
            run.start = *index;
        } else if may_switch && chance(rng, 10) {
            run.start = rng.between(0, self.starts.len() as u64 - 1) as usize;
        } else {
            run.cluster = Some(Cluster::any(info, &self.starts[0].1.policy, rng));
        }
        if let (Some(cluster), true) = (&mut run.cluster, may_switch && chance(rng, 75)) {
            cluster.switch_other_rules(info, &self.starts[0].1.fix, rng);
            run.is_supported = false;
        }
        (run, is_fresh)
    }
}

/// Heals a run that is out of events, and goes on if a property is false then. Returns whether it has gone on.
fn extend(runner: &mut Runner<'_>) -> bool {
    let is_costly = step_cost(runner.scenario) > EXTENDED_STEP_COST_MAX;
    if !runner.is_stopped() || is_costly || runner.world().network().envelopes_len() > IN_FLIGHT_MAX {
        return false;
    }
    runner.limit_events(EXTENDED_EVENTS_MAX);
    Faults::default().inject(HEAL, runner.next_line_ms(), runner, &mut SimRng::new(1));
    let is_failing = runner.failing().is_some() && runner.must_converge();
    if is_failing {
        runner.play(&[]);
    } else {
        runner.coverage = None;
    }
    is_failing
}

/// Whether the fix has an effect on a run: its last frame then comes at another time.
fn differs(run: &Runner<'_>, mut fixed: Runner<'_>) -> bool {
    fixed.take_all(&run.lines);
    while fixed.world().frame() < run.world().frame() && fixed.step(u64::MAX) {}
    fixed.world().now_ms() != run.world().now_ms()
}
