//! Random search over timed runs. It proves nothing, but needs no prepared start state, and it is the only strategy
//! that checks availability properties.
//!
//! Each run picks a cluster, and the [`Scheduler`] injects its faults. When a rule is under test, runs also switch other
//! rules, because a second mechanism often masks the loss of the first, and continue runs in which the rule had an effect.

mod cluster;
mod faults;
mod player;
mod scheduler;
mod verifier;

use std::rc::Rc;

use super::query::Query;
use super::report::{Sampling, StartState};
use super::start_point::StartPoint;
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::lab::fault_kinds::drifting_clocks;
use crate::lab::swarm::template::{chance, pick};
use crate::network::SimRng;
use crate::scenario::Diagnostic;
pub(super) use cluster::Cluster;
use faults::Faults;
use player::Player;
use scheduler::Scheduler;
pub(super) use verifier::Found;
use verifier::{Origin, Trial, Verifier};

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
/// The runs of a control experiment, and how many of them may fail with the fix regardless of the rest.
const CONTROL_RUNS: u32 = 30;
const CONTROL_NOISE: u32 = 1;

pub(super) struct Explorer {
    verifier: Verifier,
    scheduler: Scheduler,
    properties: Vec<&'static str>,
    has_fix: bool,
    may_generate: bool,
    /// The indices of the start states that the protocol declares for a rule under test.
    specific: Vec<usize>,
    /// Runs that violate nothing, but take another course with the fix.
    corpus: Vec<Trial>,
    runs: u64,
    runs_max: u64,
    events_max: u64,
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
        let (info, has_fix) = (starts[0].1.scenario.info()?.clone(), !starts[0].1.fix.is_empty());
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
            events_max,
            found: None,
            verifier: Verifier::new(starts, info),
        })
    }

    pub fn set_seed(&mut self, seed: u64) {
        self.scheduler.rng = SimRng::new(seed);
    }

    /// Goes on until it finds a counterexample.
    pub fn lift_limit(&mut self) {
        (self.runs_max, self.events_max) = (u64::MAX, u64::MAX);
    }

    /// Plays runs for about this many events.
    pub fn advance(&mut self, events: u64) {
        let until = self.verifier.events + events;
        while self.verifier.events < until && !self.is_over() {
            // A slice ends even if no run can be played.
            self.verifier.events += 1;
            self.runs += 1;
            let rank = |found: &Found| (found.altered.is_some(), found.lines.len());
            if let Some(found) = self.try_run().filter(|new| self.found.iter().all(|old| rank(new) < rank(old))) {
                self.runs_max = self.runs + if rank(&found) > (false, 2) { PLAIN_RUNS } else { 0 };
                self.found = Some(found);
            }
        }
    }

    pub fn is_over(&self) -> bool {
        self.runs >= self.runs_max || self.verifier.events >= self.events_max
    }

    pub fn sampling(&self) -> Sampling {
        let (runs, properties) = (self.runs, self.properties.clone());
        Sampling { runs, start_states: self.corpus.len(), varies_cluster: self.may_generate, properties }
    }

    fn try_run(&mut self) -> Option<Found> {
        // Three of a plug-in's runs in four have epochs. They check only invariants: a late message excuses any delay.
        let info = &self.verifier.info;
        let invariants = info.properties.iter().filter(|it| it.kind == PropertyKind::Safety).map(|it| it.id);
        let invariants: Vec<&'static str> = invariants.filter(|id| self.properties.contains(id)).collect();
        let plugin = info.loaded.as_ref().filter(|_| self.runs % 4 != 1 && !invariants.is_empty());
        let has_epochs = plugin.is_some_and(|plugin| !plugin.merges_states() || self.runs > EPOCHS_DELAY_RUNS);
        let properties = if has_epochs { invariants } else { self.properties.clone() };
        let may_switch = self.has_fix && !has_epochs && self.runs > PLAIN_RUNS && self.found.is_none();
        let (Trial { origin, lines }, is_fresh) = self.draw_start(has_epochs, may_switch);
        let point = self.verifier.point(&origin)?;
        let mut player = Player::new(&point, point.timeline.here(), &properties);
        let roster = point.timeline.world().roster();
        let names = roster.ids().filter(|_| is_fresh).map(|node| roster.name(node));
        for words in drifting_clocks(&self.verifier.info, names, &mut self.scheduler.rng) {
            player.take((player.next_line_ms(), words));
        }
        player.take_all(&lines);
        if has_epochs {
            self.scheduler.play_epochs(&mut player);
        } else {
            // The first run has no faults.
            if self.runs > 1 {
                self.scheduler.play_single_faults(&mut player, self.runs < PLAIN_RUNS, !self.has_fix);
            }
            player.settle();
        }
        self.verifier.events += player.events;

        let has_room = may_switch && is_fresh && self.corpus.len() < CORPUS_MAX;
        let is_promising = has_room && !player.is_stopped() && self.verifier.differs_with_fix(&point, &player);
        let trial = Trial { origin, lines: player.lines };
        self.corpus.extend(is_promising.then(|| trial.clone()));
        let property = player.violation.filter(|it| self.verifier.holds_with_fix(&point, &trial.lines, *it))?.property;
        let found = self.verifier.confirm(trial, property)?;
        found.altered.as_ref().is_none_or(|cluster| self.is_fix_decisive(cluster, property)).then_some(found)
    }

    /// A control experiment on fresh runs. If the other rules violate the property about as often with the fix as
    /// without it, they are the cause, and the fix only happens to avoid one of their failures.
    fn is_fix_decisive(&mut self, cluster: &Cluster, property: &'static str) -> bool {
        let Some(point) = self.verifier.point(&Origin::Generated(cluster.clone())) else { return false };
        let (ids, mut without, mut with) = ([property], 0, 0);
        for _ in 0..CONTROL_RUNS {
            let mut player = Player::new(&point, point.timeline.here(), &[]);
            self.scheduler.play_single_faults(&mut player, false, true);
            self.verifier.events += player.events;
            without += u32::from(self.verifier.violation(&point, &player.lines, &ids).is_some());
            with += u32::from(self.verifier.fails_with_fix(&point, &player.lines, &ids));
        }
        with <= CONTROL_NOISE || 2 * with <= without
    }

    /// Also returns whether the run is a new one.
    fn draw_start(&mut self, has_epochs: bool, may_switch: bool) -> (Trial, bool) {
        let (rng, info, mut lines) = (&mut self.scheduler.rng, &self.verifier.info, Vec::new());
        let is_fresh = !may_switch || self.corpus.is_empty() || chance(rng, 50);
        let mut origin = if !is_fresh {
            let index = rng.between(0, self.corpus.len() as u64 - 1) as usize;
            let makes_room = self.corpus.len() == CORPUS_MAX && chance(rng, 20);
            let earlier = if makes_room { self.corpus.swap_remove(index) } else { self.corpus[index].clone() };
            lines = earlier.lines;
            earlier.origin
        } else if !self.may_generate {
            Origin::Given(0)
        } else if self.runs == 1 {
            Origin::Generated(Cluster::plain(info))
        } else if !self.has_fix || has_epochs || self.runs < SUPPORTED_RUNS {
            Origin::Generated(Cluster::supported(info, rng))
        } else if let Some(index) = pick(rng, &self.specific).filter(|_| chance(rng, 25)) {
            Origin::Given(*index)
        } else if may_switch && chance(rng, 10) {
            Origin::Given(rng.between(0, self.verifier.starts.len() as u64 - 1) as usize)
        } else {
            Origin::Generated(Cluster::any(info, rng))
        };
        if let (Origin::Generated(cluster), true) = (&mut origin, may_switch && chance(rng, 75)) {
            cluster.switch_other_rules(info, &self.verifier.starts[0].1.fix, rng);
        }
        (Trial { origin, lines }, is_fresh)
    }
}
