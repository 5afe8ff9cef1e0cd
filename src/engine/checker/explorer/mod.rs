//! The random strategies that play timed runs. They prove nothing, but need no prepared start state, and only they check
//! availability properties.
//!
//! Each run picks a cluster, and the [`Scheduler`] injects its faults. When a rule is under test, runs also switch
//! other rules, because a second mechanism often masks the loss of the first, and continue runs in which the rule had
//! an effect.
//!
//! Both begin after `PLAIN_RUNS` runs without a counterexample. From then on, runs are replayed with the rule on, and
//! up to `CORPUS_MAX` in which that makes a difference are kept. Half of the later runs continue one of those, with
//! more faults and other rules switched. Keeping runs with new combinations of roles and terms instead does no better
//! than fresh runs. For a built-in protocol, the search goes on looking for a shorter counterexample while the other
//! strategies finish. One that needs changed parameters is followed by runs with the defaults, and any of those is preferred.
//!
//! Every protocol has runs with single faults. A plug-in has a second strategy, which keeps messages in flight for long
//! and checks only invariants: timed walks (`walk.rs`) if it depends on time, and otherwise runs in epochs (`scheduler.rs`).

mod cluster;
mod verifier;

use std::cell::Cell;
use std::rc::Rc;

use consensus_lab_api::loaded::WorkloadVariant;

use super::query::Query;
use super::report::{Limit, Report, StartState};
use super::start_point::StartPoint;
use super::start_search::{narrow, step_cost};
use super::strategy::{EVENT_US, ProtocolKind, Record, SLICE_US_MIN, Setup, Strategy};
use super::systematic::EARLY_SLICES;
use crate::info::{PropertyKind, ProtocolInfo};
use crate::network::SimRng;
use crate::timed::generators::walk::TimedWalk;
use crate::timed::generators::{faults::Faults, scheduler::Scheduler};
use crate::timed::template::{chance, pick};
use crate::timed::{Coverage, Outcome, Reason, Runner, fault_kinds::HEAL, workload::progress_verb};
use crate::timed::{Line, runner::Violation};
pub(super) use cluster::Cluster;
pub(super) use verifier::Found;
use verifier::Suspect;

/// All random timed runs together get as many events as fault injection would at this number of start states.
const EVENTS_FACTOR: u64 = 5;
/// The slices by which a compiled protocol's runs wait, because a quick result of the systematic strategy is preferred.
const DELAY_SLICES: u32 = 14;
/// The same for epochs, whose counterexamples are long, unless the other strategies are too slow.
const EPOCHS_DELAY_SLICES: u32 = 100;
/// The events of a compiled protocol's slice: few while the systematic strategy is likely to succeed, and many later.
const EARLY_SLICE_EVENTS: u64 = 3_000;
const LATE_SLICE_EVENTS: u64 = 30_000;

const CORPUS_MAX: usize = 256;
/// Other rules stay as they are for this many runs at first, and again to improve on a counterexample.
const PLAIN_RUNS: u64 = 300;
/// Clusters stay within what the protocol's workload supports for this many runs.
const SUPPORTED_RUNS: u64 = 100;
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

/// How a run gets its faults and requests.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Generator {
    SingleFaults,
    Epochs,
    TimedWalk,
}

impl Generator {
    /// In epochs and walks, a late message excuses any delay.
    fn checks_liveness(self) -> bool {
        matches!(self, Self::SingleFaults)
    }
}

/// A run as data. It begins in its cluster, or else at the start state with this index.
#[derive(Clone, Default)]
struct Run {
    start: usize,
    cluster: Option<Cluster>,
    lines: Vec<Line>,
    /// Whether the protocol makes its promises for this start.
    is_supported: bool,
    /// Whether it comes from the corpus.
    is_continued: bool,
}

struct Explorer {
    generator: Generator,
    weight: u64,
    delay_slices: u32,
    /// Never empty.
    starts: Vec<(StartState, Rc<StartPoint>)>,
    info: ProtocolInfo,
    scheduler: Scheduler,
    properties: Vec<&'static str>,
    has_fix: bool,
    may_generate: bool,
    keeps_own_rules: bool,
    /// The indices of the start states that the protocol declares for a rule under test.
    specific: Vec<usize>,
    /// Runs that violate nothing, but take another course with the fix.
    corpus: Vec<Run>,
    slices: u32,
    runs: u64,
    runs_max: u64,
    events: Rc<Cell<u64>>,
    events_max: u64,
    record: Record,
    /// The evidence that each run needs.
    coverage: Coverage,
    /// Whether a run that checks liveness has passed.
    has_settled: bool,
}

/// The properties that random timed runs check; `None` if the search has no such runs.
pub(super) fn timed_properties(setup: &Setup<'_>) -> Option<Vec<&'static str>> {
    let Setup { query, info, .. } = setup;
    if !query.reach.is_empty() || setup.effort.events == 0 {
        return None;
    }
    // With a scope of the user's, they add only the properties that no other strategy checks.
    let is_checked = |kind| query.steps.is_empty() || kind == PropertyKind::Availability;
    let point = setup.first();
    let mut properties = point.properties(&narrow(point, setup.config, is_checked)?, is_checked).ok()?;
    if point.fix.is_empty() && query.properties.is_empty() {
        // An availability property stays: it is judged only after healing, and after a long wait.
        let is_availability =
            |id| info.properties.iter().any(|it| it.id == id && it.kind == PropertyKind::Availability);
        properties.retain(|id| is_availability(*id) || !info.workload.excluded_properties.contains(id));
    }
    Some(properties)
}

/// Runs with a few faults, which are then healed.
pub(super) fn begin_runs(setup: &Setup<'_>) -> Option<Box<dyn Strategy>> {
    let weight = match setup.kind() {
        ProtocolKind::Compiled => 1,
        ProtocolKind::WithInvariants => 2,
        ProtocolKind::Timed => 3,
        ProtocolKind::WithLiveness => 6,
        ProtocolKind::Opaque => 12,
    };
    let delay_slices = if setup.kind() == ProtocolKind::Compiled { DELAY_SLICES } else { 0 };
    Some(Box::new(Explorer::new(setup, Generator::SingleFaults, weight, delay_slices)?))
}

/// Timed walks, or runs in epochs.
pub(super) fn begin_late_messages(setup: &Setup<'_>) -> Option<Box<dyn Strategy>> {
    let generator = if setup.first().policy.needs_time() { Generator::TimedWalk } else { Generator::Epochs };
    let (weight, delay_slices) = match setup.kind() {
        ProtocolKind::Compiled => return None,
        ProtocolKind::Opaque => (36, 0),
        ProtocolKind::Timed => (13, 0),
        ProtocolKind::WithLiveness | ProtocolKind::WithInvariants => (1, EPOCHS_DELAY_SLICES),
    };
    let explorer = Explorer::new(setup, generator, weight, delay_slices).filter(|it| !it.invariants().is_empty())?;
    Some(Box::new(explorer))
}

impl Strategy for Explorer {
    fn weight(&self) -> u64 {
        self.weight
    }

    fn handicap_us(&self) -> u64 {
        SLICE_US_MIN * u64::from(self.delay_slices)
    }

    fn has_work(&self) -> bool {
        let is_content = self.info.loaded.is_some()
            && self.record.found.as_ref().is_some_and(|it| it.altered.is_none() && !it.is_tuned);
        !is_content && !self.is_over()
    }

    fn advance(&mut self) {
        self.slices = self.slices.saturating_add(1);
        self.play(match self.slices {
            _ if self.info.loaded.is_some() => 1,
            slices if slices < EARLY_SLICES - DELAY_SLICES => EARLY_SLICE_EVENTS,
            _ => LATE_SLICE_EVENTS,
        });
    }

    fn own_work_us(&self) -> u64 {
        EVENT_US * self.events.get()
    }

    fn record(&self) -> &Record {
        &self.record
    }

    fn plays_timed_runs(&self) -> bool {
        true
    }

    fn set_seed(&mut self, seed: u64) {
        self.scheduler.rng = SimRng::new(seed);
    }

    fn lift_limit(&mut self, query: &Query) {
        if query.events.is_none() {
            self.runs_max = u64::MAX;
            self.events_max = u64::MAX;
        }
    }

    fn limits_reached(&self) -> Vec<Limit> {
        Vec::from_iter(self.is_over().then_some(("the random search", self.runs, "runs", "--events")))
    }

    fn describe(&self, report: &mut Report) {
        let sampling = report.sampling.get_or_insert_default();
        sampling.runs += self.runs;
        sampling.outcomes.add(&self.record.tally);
        sampling.start_states += self.corpus.len();
        sampling.varies_cluster = self.may_generate;
        let checked = match self.record.tally.passed() {
            _ if self.record.found.is_some() || self.has_settled => self.properties.clone(),
            0 => Vec::new(),
            _ => self.invariants(),
        };
        if checked.len() > sampling.properties.len() {
            sampling.properties = checked;
        }
    }
}

impl Explorer {
    fn new(setup: &Setup<'_>, generator: Generator, weight: u64, delay_slices: u32) -> Option<Self> {
        let Setup { query, info, .. } = *setup;
        let properties = timed_properties(setup)?;
        let has_fix = !setup.first().fix.is_empty();
        let events_max = setup.effort.events.saturating_mul(EVENTS_FACTOR);
        let events_min = if info.loaded.is_some() { PLUGIN_EVENTS_PER_RUN_MIN } else { EVENTS_PER_RUN_MIN };
        Some(Self {
            generator,
            weight,
            delay_slices,
            starts: setup.starts.clone(),
            info: info.clone(),
            scheduler: Scheduler::new(Faults::new(info, &query.requests, has_fix), 1),
            coverage: Coverage::new(&setup.first().scenario, &properties, progress_verb(info), false),
            properties,
            has_fix,
            may_generate: query.is_start_free(),
            keeps_own_rules: setup.keeps_own_rules,
            specific: setup.specific.clone(),
            corpus: Vec::new(),
            slices: 0,
            runs: 0,
            runs_max: events_max.div_ceil(events_min),
            events: Rc::clone(&setup.events),
            events_max,
            record: Record::default(),
            has_settled: false,
        })
    }

    /// Plays runs for about this many events.
    fn play(&mut self, events: u64) {
        let until = self.events.get() + events;
        while self.events.get() < until && !self.is_over() {
            // A slice ends even if no run can be played.
            self.events.update(|count| count + 1);
            self.runs += 1;
            let rank = |found: &Found| (found.altered.is_some(), found.is_tuned, found.lines.len());
            let outcome = self.try_run();
            self.record.tally.count(&outcome);
            if let Outcome::Violated(Some(found)) = outcome
                && self.record.found.iter().all(|old| rank(&found) < rank(old))
            {
                self.runs_max = self.runs + if rank(&found) > (false, false, 2) { PLAIN_RUNS } else { 0 };
                self.record.found = Some(found);
            }
        }
    }

    fn is_over(&self) -> bool {
        self.runs >= self.runs_max || self.events.get() >= self.events_max
    }

    fn invariants(&self) -> Vec<&'static str> {
        let is_invariant = |id| self.info.properties.iter().any(|it| it.id == id && it.kind == PropertyKind::Safety);
        self.properties.iter().copied().filter(|id| is_invariant(*id)).collect()
    }

    fn draw_variant(&mut self) -> Option<WorkloadVariant> {
        let is_due = self.may_generate && !self.has_fix && self.runs.is_multiple_of(VARIANTS_PERIOD);
        let plugin = self.info.loaded.as_ref().filter(|_| is_due)?;
        pick(&mut self.scheduler.rng, &plugin.workload_variants()).cloned()
    }

    /// A violation has no counterexample if the fix does not prevent it.
    fn try_run(&mut self) -> Outcome<Option<Found>> {
        let variant = self.draw_variant();
        let mut run = self.draw_start();
        if let Some(variant) = &variant {
            run.cluster = Some(Cluster::of_variant(&self.info, variant, &mut self.scheduler.rng));
        }
        let given = &self.starts[run.start].1;
        let Some(point) = run.cluster.as_ref().map_or(Some(Rc::clone(given)), |cluster| cluster.start(given)) else {
            return Outcome::Undecided(Reason::Incomplete);
        };
        let events = Rc::clone(&self.events);
        let properties = if self.generator.checks_liveness() { self.properties.clone() } else { self.invariants() };
        let mut runner = point.runner(false, properties, &events);
        self.generate(&run, &point, &mut runner);
        let is_quiet = self.generator.checks_liveness() && runner.play(&[]).is_none();
        let is_extended = is_quiet && !self.scheduler.faults.is_unpromised && extend(&mut runner);
        if let Some(violation) = runner.violation {
            run.lines = runner.lines;
            return self.verify(run, Rc::clone(&point), violation, is_extended.then_some(EXTENDED_EVENTS_MAX));
        }
        // Replays use up the same count of events, so this comes first.
        let outcome = runner.conclude();
        if let Some(coverage) = &runner.coverage {
            self.record.reach.count(&coverage.sample(), &outcome);
        }
        self.has_settled |= is_quiet && outcome.reason().is_none();
        let has_room = self.may_switch() && !run.is_continued && self.corpus.len() < CORPUS_MAX;
        if has_room && !runner.is_stopped() && differs(&runner, point.runner(true, Vec::new(), &events)) {
            self.corpus.push(Run { is_supported: false, is_continued: true, lines: runner.lines, ..run });
        }
        outcome
    }

    /// Plays the lines that a run has so far, and then draws its faults and requests.
    fn generate(&mut self, run: &Run, point: &StartPoint, runner: &mut Runner<'_>) {
        let scheduler = &mut self.scheduler;
        runner.coverage = Some(self.coverage.for_run(runner.world().roster().len(), &self.record.reach));
        scheduler.faults.keep_to(&point.policy);
        scheduler.faults.is_unpromised = !run.is_supported;
        let names = point.names();
        if run.is_continued {
            runner.take_all(&run.lines);
        } else {
            for clock in point.policy.drifting_clocks(&names, &mut scheduler.rng) {
                runner.take(runner.next_line_ms(), clock);
            }
        }
        match self.generator {
            Generator::TimedWalk => TimedWalk::play(runner, &mut scheduler.faults, &mut scheduler.rng),
            Generator::Epochs => scheduler.play_epochs(runner),
            // The first run has no faults.
            Generator::SingleFaults if self.runs == 1 => {}
            Generator::SingleFaults => {
                let is_fresh = !run.is_continued || runner.lines.is_empty();
                scheduler.play_single_faults(runner, is_fresh, self.runs < PLAIN_RUNS, !self.has_fix);
            }
        }
        self.record.sizes.insert(names.len());
        self.record.tried.add(runner.faults);
    }

    /// Decides whether a violation is due to the rule under test, happens with the fix too, or may be due to the faults.
    fn verify(
        &mut self,
        Run { start, cluster, lines, .. }: Run,
        point: Rc<StartPoint>,
        violation: Violation,
        events_max: Option<u64>,
    ) -> Outcome<Option<Found>> {
        let info = &self.info;
        let property = info.properties.iter().find(|it| it.id == violation.property).expect("the runner has found it");
        let run = Suspect { point, cluster, lines, property, info, events: &self.events, events_max };
        if run.holds_with_fix(&run.lines, violation.end_ms) {
            if let Some(found) = run.confirm(&self.starts[start].0, &mut self.scheduler) {
                return Outcome::Violated(Some(found));
            }
        } else if !self.scheduler.faults.is_unpromised && !info.workload.excluded_properties.contains(&property.id) {
            // What is unrelated does not use up the events for the rule.
            let run = Suspect { events: &Cell::new(0), ..run };
            if run.either_way(&run.lines).is_some() && run.is_lasting() {
                self.record.finds.others += 1;
                self.record.finds.other = self.record.finds.other.take().or_else(|| run.unrelated());
                return Outcome::Violated(None);
            }
        }
        Outcome::Undecided(Reason::Unconfirmed)
    }

    /// Whether a run may switch other rules, or continue one of the corpus.
    fn may_switch(&self) -> bool {
        self.has_fix && self.generator.checks_liveness() && self.runs > PLAIN_RUNS && self.record.found.is_none()
    }

    fn draw_start(&mut self) -> Run {
        let may_switch = self.may_switch();
        let rng = &mut self.scheduler.rng;
        let info = &self.info;
        let mut run = Run::default();
        let is_fresh = !may_switch || self.corpus.is_empty() || chance(rng, 50);
        if !is_fresh {
            let index = rng.between(0, self.corpus.len() as u64 - 1) as usize;
            let makes_room = self.corpus.len() == CORPUS_MAX && chance(rng, 20);
            run = if makes_room { self.corpus.swap_remove(index) } else { self.corpus[index].clone() };
        } else if let Some(index) = self.specific.first().filter(|_| self.runs == 1) {
            // That start state may fail without any further fault.
            run.start = *index;
        } else if !self.may_generate || self.runs == 1 {
            run.cluster = self.may_generate.then(|| Cluster::plain(info));
            run.is_supported = true;
        } else if !self.has_fix || !self.generator.checks_liveness() || self.runs < SUPPORTED_RUNS {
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
        if let (Some(cluster), true) = (&mut run.cluster, may_switch && !self.keeps_own_rules && chance(rng, 75)) {
            cluster.switch_other_rules(info, &self.starts[0].1.fix, rng);
            run.is_supported = false;
        }
        if let Some(cluster) = &mut run.cluster
            && self.record.found.as_ref().is_some_and(|found| found.is_tuned)
        {
            cluster.params.clear();
        }
        run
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
