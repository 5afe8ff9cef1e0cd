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
//! timed walks (`timed_walk.rs`) instead, which are much shorter.

mod cluster;
mod faults;
mod player;
mod scheduler;
pub(crate) mod sweep;
mod timed_walk;
mod verifier;

use std::cell::Cell;
use std::rc::Rc;

use super::query::Query;
use super::report::{Sampling, StartState};
use super::start_point::{StartPoint, TimedStep};
use crate::erased::Erased;
use crate::info::{PropertyKind, ProtocolInfo};
use crate::network::SimRng;
use crate::scenario::Diagnostic;
use crate::system_model::FaultSet;
use crate::timed::fault_kinds::{depends_on_time, drifting_clocks};
use crate::timed::template::{chance, pick};
pub(super) use cluster::Cluster;
use faults::Faults;
use player::Player;
use scheduler::Scheduler;
use timed_walk::TimedWalk;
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

/// For a protocol that depends on time, all runs but the first of each of these many are timed walks.
const TIMED_WALKS_PERIOD: u64 = 5;

/// How a run gets its faults and requests.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Schedule {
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
    lines: Vec<TimedStep>,
}

pub(super) struct Explorer {
    /// Never empty.
    starts: Vec<(StartState, Rc<StartPoint<Erased>>)>,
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
    /// The faults of all runs.
    pub tried: FaultSet,
    pub found: Option<Found>,
}

impl Explorer {
    pub fn new(
        query: &Query,
        starts: Vec<(StartState, Rc<StartPoint<Erased>>)>,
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
            if let Some(found) = self.try_run().filter(|new| self.found.iter().all(|old| rank(new) < rank(old))) {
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
        let properties = self.properties.clone();
        Sampling { runs, start_states: self.corpus.len(), varies_cluster: self.may_generate, properties }
    }

    fn next_schedule(&self) -> Schedule {
        let Some(plugin) = &self.info.loaded else { return Schedule::SingleFaults };
        if depends_on_time(&self.info) && self.runs % TIMED_WALKS_PERIOD != 1 {
            Schedule::TimedWalk
        } else if self.runs % 4 != 1 && (!plugin.merges_states() || self.runs > EPOCHS_DELAY_RUNS) {
            Schedule::Epochs
        } else {
            Schedule::SingleFaults
        }
    }

    fn try_run(&mut self) -> Option<Found> {
        let invariants = self.info.properties.iter().filter(|it| it.kind == PropertyKind::Safety).map(|it| it.id);
        let invariants: Vec<&'static str> = invariants.filter(|id| self.properties.contains(id)).collect();
        let schedule = if invariants.is_empty() { Schedule::SingleFaults } else { self.next_schedule() };
        let is_dense = schedule != Schedule::SingleFaults;
        let properties = if is_dense { invariants } else { self.properties.clone() };
        let may_switch = self.has_fix && !is_dense && self.runs > PLAIN_RUNS && self.found.is_none();
        let (Run { start, cluster, mut lines }, is_fresh) = self.draw_start(is_dense, may_switch);
        let (given, point) = &self.starts[start];
        let point = cluster.as_ref().map_or(Some(Rc::clone(point)), |cluster| cluster.start(point))?;
        let mut player = Player::new(&point, false, properties, &self.events);
        if is_fresh {
            let roster = point.timeline.world().roster();
            let names = roster.ids().map(|node| roster.name(node));
            let clocks = drifting_clocks(&self.info, names, &mut self.scheduler.rng);
            lines.extend(clocks.into_iter().map(|words| (player.next_line_ms(), words)));
        }
        player.take_all(&lines);
        match schedule {
            Schedule::TimedWalk => TimedWalk::play(&mut player, &mut self.scheduler.faults, &mut self.scheduler.rng),
            Schedule::Epochs => self.scheduler.play_epochs(&mut player),
            // The first run has no faults.
            Schedule::SingleFaults if self.runs == 1 => {}
            Schedule::SingleFaults => {
                let is_untouched = is_fresh || player.lines.is_empty();
                self.scheduler.play_single_faults(&mut player, is_untouched, self.runs < PLAIN_RUNS, !self.has_fix);
            }
        }
        self.tried.add(player.faults);
        let violation = if is_dense { player.violation } else { player.play(&[]) };
        let has_room = may_switch && is_fresh && self.corpus.len() < CORPUS_MAX;
        if has_room && !player.is_stopped() && player.differs_with_fix() {
            self.corpus.push(Run { start, cluster: cluster.clone(), lines: player.lines.clone() });
        }
        let end_ms = violation?.end_ms;
        let lines = player.lines;
        let info = &self.info;
        let events = &self.events;
        let property = info.properties.iter().find(|it| violation.is_some_and(|found| found.property == it.id))?;
        let run = Suspect { point, cluster, lines, property, info, events };
        run.holds_with_fix(&run.lines, end_ms).then(|| run.confirm(given, &mut self.scheduler))?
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
        } else if !self.has_fix || is_dense || self.runs < SUPPORTED_RUNS {
            run.cluster = Some(Cluster::supported(info, rng));
        } else if let Some(index) = pick(rng, &self.specific)
            && chance(rng, 25)
        {
            run.start = *index;
        } else if may_switch && chance(rng, 10) {
            run.start = rng.between(0, self.starts.len() as u64 - 1) as usize;
        } else {
            run.cluster = Some(Cluster::any(info, rng));
        }
        if let (Some(cluster), true) = (&mut run.cluster, may_switch && chance(rng, 75)) {
            cluster.switch_other_rules(info, &self.starts[0].1.fix, rng);
        }
        (run, is_fresh)
    }
}
