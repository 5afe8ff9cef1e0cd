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
//! timed walks (`walk.rs`) instead, which are much shorter. After `FOCUS_DELAY_RUNS`, some of those go through each
//! single kind of fault on each small size of cluster.

mod cluster;
mod verifier;

use std::cell::Cell;
use std::rc::Rc;

use consensus_lab_api::loaded::WorkloadVariant;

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
use crate::timed::generators::walk::{Focus, TimedWalk};
use crate::timed::generators::{faults::Faults, scheduler::Scheduler};
use crate::timed::reach::Reach;
use crate::timed::template::{chance, pick};
use crate::timed::{Coverage, Outcome, Reason, Runner, Tally, fault_kinds::HEAL, workload::progress_verb};
use crate::timed::{Line, runner::Violation};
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
/// After this many runs, one timed walk in `FOCUS_PERIOD` has a single kind of fault, on one of the smallest sizes.
const FOCUS_DELAY_RUNS: u64 = 100;
const FOCUS_PERIOD: u64 = 4;
const FOCUS_SIZES: usize = 3;

/// How a run gets its faults and requests.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Generator {
    SingleFaults,
    Burst,
    Epochs,
    TimedWalk,
    FocusedWalk { focus: Focus, nodes: usize },
}

impl Generator {
    /// In epochs and walks, a late message excuses any delay.
    fn checks_liveness(self) -> bool {
        matches!(self, Self::SingleFaults | Self::Burst)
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

pub(super) struct Explorer {
    /// Never empty.
    starts: Vec<(StartState, Rc<StartPoint>)>,
    info: ProtocolInfo,
    scheduler: Scheduler,
    pub properties: Vec<&'static str>,
    has_fix: bool,
    may_generate: bool,
    /// The indices of the start states that the protocol declares for a rule under test.
    specific: Vec<usize>,
    /// Runs that violate nothing, but take another course with the fix.
    corpus: Vec<Run>,
    runs: u64,
    runs_max: u64,
    focused_runs: usize,
    events: Rc<Cell<u64>>,
    events_max: u64,
    /// The faults and the cluster sizes of all runs.
    pub tried: FaultSet,
    pub sizes: SortedSet<usize>,
    pub tally: Tally,
    pub reach: Reach,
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
        let coverage = Coverage::new(&starts[0].1.scenario, &properties, progress_verb(&info), false);
        Ok(Self {
            scheduler: Scheduler::new(Faults::new(&info, &query.requests, has_fix), 1),
            properties,
            has_fix,
            may_generate: query.is_start_free(),
            specific,
            corpus: Vec::new(),
            runs: 0,
            focused_runs: 0,
            runs_max: events_max.div_ceil(events_min),
            events: Rc::default(),
            events_max,
            tried: FaultSet::NONE,
            found: None,
            finds: Findings::default(),
            sizes: SortedSet::default(),
            tally: Tally::default(),
            reach: Reach::default(),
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
        let properties = match self.tally.passed() {
            _ if self.found.is_some() || self.has_settled => self.properties.clone(),
            0 => Vec::new(),
            _ => self.invariants(),
        };
        let outcomes = self.tally.clone();
        Sampling { runs, outcomes, start_states: self.corpus.len(), varies_cluster: self.may_generate, properties }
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

    fn next_generator(&self, variant: Option<&WorkloadVariant>) -> Generator {
        let Some(plugin) = &self.info.loaded else { return Generator::SingleFaults };
        if variant.is_some_and(|variant| variant.faults.is_some()) {
            // The other generators mostly delay messages, which a variant's own few faults seldom allow.
            Generator::Burst
        } else if self.invariants().is_empty() {
            Generator::SingleFaults
        } else if self.starts[0].1.policy.needs_time() && self.runs % TIMED_WALKS_PERIOD != 1 {
            self.next_focus().filter(|_| variant.is_none()).unwrap_or(Generator::TimedWalk)
        } else if self.runs % 4 != 1 && (!plugin.merges_states() || self.runs > EPOCHS_DELAY_RUNS) {
            Generator::Epochs
        } else {
            Generator::SingleFaults
        }
    }

    /// The kind of fault and the size whose turn it is, if a walk with a focus is due.
    fn next_focus(&self) -> Option<Generator> {
        if self.runs <= FOCUS_DELAY_RUNS || self.runs % FOCUS_PERIOD != 1 {
            return None;
        }
        let kinds = Focus::allowed(&self.starts[0].1.policy);
        let sizes = Cluster::sizes(&self.info).take(FOCUS_SIZES);
        let pairs = sizes.flat_map(|nodes| kinds.iter().map(move |&focus| Generator::FocusedWalk { focus, nodes }));
        let pairs = Vec::from_iter(pairs);
        Some(pairs[self.focused_runs.checked_rem(pairs.len())?])
    }

    /// A violation has no counterexample if the fix does not prevent it.
    fn try_run(&mut self) -> Outcome<Option<Found>> {
        let variant = self.draw_variant();
        let generator = self.next_generator(variant.as_ref());
        let mut run = self.draw_start(generator);
        if let Some(variant) = &variant {
            run.cluster = Some(Cluster::of_variant(&self.info, variant, &mut self.scheduler.rng));
        }
        if let Generator::FocusedWalk { nodes, .. } = generator {
            self.focused_runs += 1;
            run.cluster = run.cluster.map(|drawn| Cluster { seed: drawn.seed, ..Cluster::of_size(nodes) });
        }
        let given = &self.starts[run.start].1;
        let Some(point) = run.cluster.as_ref().map_or(Some(Rc::clone(given)), |cluster| cluster.start(given)) else {
            return Outcome::Undecided(Reason::Incomplete);
        };
        let events = Rc::clone(&self.events);
        let properties = if generator.checks_liveness() { self.properties.clone() } else { self.invariants() };
        let mut runner = point.runner(false, properties, &events);
        self.generate(generator, &run, &point, &mut runner);
        let is_quiet = generator.checks_liveness() && runner.play(&[]).is_none();
        let is_extended = is_quiet && !self.scheduler.faults.is_unpromised && extend(&mut runner);
        if let Some(violation) = runner.violation {
            run.lines = runner.lines;
            return self.verify(run, Rc::clone(&point), violation, is_extended.then_some(EXTENDED_EVENTS_MAX));
        }
        // Replays use up the same count of events, so this comes first.
        let outcome = runner.conclude();
        if let Some(coverage) = &runner.coverage {
            self.reach.count(&coverage.sample(), &outcome);
        }
        self.has_settled |= is_quiet && outcome.reason().is_none();
        let has_room = self.may_switch(generator) && !run.is_continued && self.corpus.len() < CORPUS_MAX;
        if has_room && !runner.is_stopped() && differs(&runner, point.runner(true, Vec::new(), &events)) {
            self.corpus.push(Run { is_supported: false, is_continued: true, lines: runner.lines, ..run });
        }
        outcome
    }

    /// Plays the lines that a run has so far, and then draws its faults and requests.
    fn generate(&mut self, generator: Generator, run: &Run, point: &StartPoint, runner: &mut Runner<'_>) {
        let scheduler = &mut self.scheduler;
        runner.coverage = Some(self.coverage.for_run(runner.world().roster().len(), &self.reach));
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
        match generator {
            Generator::TimedWalk => TimedWalk::play(runner, &mut scheduler.faults, &mut scheduler.rng),
            Generator::FocusedWalk { focus, .. } => {
                TimedWalk::play_focused(runner, &mut scheduler.faults, &mut scheduler.rng, focus);
            }
            Generator::Epochs => scheduler.play_epochs(runner),
            Generator::Burst => scheduler.play_burst(runner),
            // The first run has no faults.
            Generator::SingleFaults if self.runs == 1 => {}
            Generator::SingleFaults => {
                let is_fresh = !run.is_continued || runner.lines.is_empty();
                scheduler.play_single_faults(runner, is_fresh, self.runs < PLAIN_RUNS, !self.has_fix);
            }
        }
        self.sizes.insert(names.len());
        self.tried.add(runner.faults);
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
                self.finds.others += 1;
                self.finds.other = self.finds.other.take().or_else(|| run.unrelated());
                return Outcome::Violated(None);
            }
        }
        Outcome::Undecided(Reason::Unconfirmed)
    }

    /// Whether a run may switch other rules, or continue one of the corpus.
    fn may_switch(&self, generator: Generator) -> bool {
        self.has_fix && generator.checks_liveness() && self.runs > PLAIN_RUNS && self.found.is_none()
    }

    fn draw_start(&mut self, generator: Generator) -> Run {
        let may_switch = self.may_switch(generator);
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
        } else if !self.has_fix || !generator.checks_liveness() || self.runs < SUPPORTED_RUNS {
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
