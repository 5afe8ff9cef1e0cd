//! Coverage-guided random search over timed runs. It proves nothing, but needs no prepared start state, and it is the
//! only strategy that checks availability properties.
//!
//! Each run picks a cluster and a few kinds of faults, and places its steps right after messages and state changes as
//! well as at random times. A state with a new combination of roles, terms and commit progress (the first leader, the
//! first commit, logs that diverge) becomes a start state for later runs. When a rule is under test, runs also switch
//! other rules, because a second mechanism often masks the loss of the first. A plug-in also
//! gets runs in [`epochs`].

mod cluster;
mod epochs;
mod faults;
mod player;
mod verifier;

use std::rc::Rc;

use super::query::Query;
use super::report::{Sampling, StartState};
use super::start_point::{StartPoint, Violation};
use crate::collections::SortedSet;
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::lab::fault_kinds::{Fault, drifting_clocks};
use crate::lab::swarm::template::{chance, pick};
use crate::model::Model;
use crate::network::SimRng;
use crate::node::{KeyFields, fingerprint_of};
use crate::scenario::Diagnostic;
use crate::world::World;
pub(super) use cluster::Cluster;
use faults::Faults;
use player::Player;
pub(super) use verifier::Found;
use verifier::{Origin, Trial, Verifier};

const SEED: u64 = 1;
/// The most faults in a run, apart from those that led to its start state.
const FAULTS_MAX: u64 = 8;
/// The most lines that lead to a discovered start state.
const PREFIX_LINES_MAX: usize = 16;
/// The most discovered start states that are kept, and the most signatures that are remembered.
const CORPUS_MAX: usize = 256;
const SIGNATURES_MAX: usize = 8_192;
/// Other rules stay as they are for this many runs at first, and again after a counterexample that switches some.
const PLAIN_RUNS: u64 = 300;
/// Clusters stay within what the protocol's workload supports for this many runs.
const SUPPORTED_RUNS: u64 = 100;
/// If a plug-in's states merge, its runs in epochs begin after this many: the exhaustive search finds shorter
/// counterexamples.
const EPOCHS_DELAY_RUNS: u64 = 100;
/// The earliest ladder steps with a rule need it most, because later ones add mechanisms that mask its loss.
const EARLIEST_STEPS: usize = 3;
/// A run counts as at least this many events against the limit: short runs are dominated by starting the nodes.
const EVENTS_PER_RUN_MIN: u64 = 250;
const PLUGIN_EVENTS_PER_RUN_MIN: u64 = 50;
/// How often a run that fails even with the fix is retried with fewer other rules switched.
const RELAX_TRIES: usize = 4;
/// The runs of a control experiment, and how many of them may fail with the fix regardless of the rest.
const CONTROL_RUNS: u32 = 30;
const CONTROL_NOISE: u32 = 1;

/// A discovered start state: a run, and the time at which it got there.
type Prefix = (Trial, u64);

pub(super) struct Explorer {
    verifier: Verifier,
    faults: Faults,
    rng: SimRng,
    properties: Vec<&'static str>,
    has_fix: bool,
    may_generate: bool,
    /// Whether the protocol allows two separate networks in one run.
    may_split: bool,
    /// The indices of the start states that the protocol declares for a rule under test.
    specific: Vec<usize>,
    corpus: Vec<Prefix>,
    signatures: SortedSet<u64>,
    /// For each rule: the runs in which it was switched, and those of them that did not fail even with the fix.
    switch_record: Vec<(u64, u64)>,
    runs: u64,
    runs_max: u64,
    events_max: u64,
    found: Option<Found>,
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
        let mut explorer = Self {
            faults: Faults::new(&info, &query.requests, has_fix),
            rng: SimRng::new(SEED),
            properties,
            has_fix,
            may_generate: query.is_start_free(),
            may_split: false,
            specific,
            corpus: Vec::new(),
            signatures: SortedSet::new(),
            switch_record: vec![(0, 0); info.rules.len()],
            runs: 0,
            runs_max: events_max.div_ceil(if info.loaded.is_some() {
                PLUGIN_EVENTS_PER_RUN_MIN
            } else {
                EVENTS_PER_RUN_MIN
            }),
            events_max,
            found: None,
            verifier: Verifier::new(starts, info),
        };
        if has_fix && explorer.may_generate {
            let twins = explorer.verifier.point(&Origin::Generated(Cluster::twins(&explorer.verifier.info)));
            let invariants_only = Violation { property: "", end_ms: None };
            explorer.may_split =
                twins.is_some_and(|point| explorer.verifier.holds_with_fix(&point, &[], invariants_only));
        }
        Ok(explorer)
    }

    pub fn set_seed(&mut self, seed: u64) {
        self.rng = SimRng::new(seed);
    }

    /// Goes on until it finds a counterexample.
    pub fn lift_limit(&mut self) {
        (self.runs_max, self.events_max) = (u64::MAX, u64::MAX);
    }

    /// How many kinds of states the runs have reached.
    pub fn discoveries(&self) -> u64 {
        self.signatures.len() as u64
    }

    /// Plays runs for about this many events.
    pub fn advance(&mut self, events: u64) {
        let until = self.verifier.events + events;
        while self.verifier.events < until && !self.is_over() {
            // A slice ends even if no run can be played.
            self.verifier.events += 1;
            self.runs += 1;
            if let Some(found) = if self.is_epochs_turn() { self.try_epochs() } else { self.try_run() } {
                self.runs_max = self.runs + if found.altered.is_some() { PLAIN_RUNS } else { 0 };
                self.found = Some(found);
            }
        }
    }

    pub fn is_over(&self) -> bool {
        self.runs >= self.runs_max || self.verifier.events >= self.events_max
    }

    pub fn found(&self) -> Option<&Found> {
        self.found.as_ref()
    }

    pub fn sampling(&self) -> Sampling {
        let (runs, start_states) = (self.runs, self.corpus.len());
        Sampling { runs, start_states, varies_cluster: self.may_generate, properties: self.properties.clone() }
    }

    /// Three runs in four. The first run has no faults.
    fn is_epochs_turn(&self) -> bool {
        let plugin = self.verifier.info.loaded.as_ref().filter(|_| self.runs % 4 != 1);
        plugin.is_some_and(|plugin| !plugin.merges_states() || self.runs > EPOCHS_DELAY_RUNS)
    }

    /// Checks only invariants, because a late message excuses any delay.
    fn try_epochs(&mut self) -> Option<Found> {
        let info = &self.verifier.info;
        let invariants = info.properties.iter().filter(|it| it.kind == PropertyKind::Safety).map(|it| it.id);
        let invariants: Vec<&'static str> = invariants.filter(|id| self.properties.contains(id)).collect();
        if invariants.is_empty() {
            return self.try_run();
        }
        let origin = match self.may_generate {
            true => Origin::Generated(Cluster::supported(info, &mut self.rng)),
            false => Origin::Given(0),
        };
        let point = self.verifier.point(&origin)?;
        let mut player = Player::new(&point, point.timeline.here(), &invariants);
        self.drift_clocks(&mut player);
        epochs::play(&mut player, &mut self.faults, &mut self.rng);
        self.verifier.events += player.events;
        let Violation { property, .. } = player.violation?;
        self.verifier.confirm_long(Trial { origin, lines: player.lines }, property)
    }

    fn try_run(&mut self) -> Option<Found> {
        let (Trial { origin, lines }, from_ms) = self.draw_start();
        let (point, properties) = (self.verifier.point(&origin)?, self.properties.clone());
        let (mut player, mut discovered) = (Player::new(&point, point.timeline.here(), &properties), Vec::new());
        player.take_all(&lines);
        player.run_until(from_ms);
        // The first run has no faults.
        if self.runs > 1 {
            self.inject_faults(&mut player, from_ms == 0, !self.has_fix, &mut discovered);
        }
        player.settle();
        self.verifier.events += player.events;

        let trial = Trial { origin, lines: player.lines };
        let is_unrelated =
            player.violation.is_some_and(|violation| !self.verifier.holds_with_fix(&point, &trial.lines, violation));
        if let Origin::Generated(cluster) = &trial.origin {
            for rule in cluster.switched.iter().filter(|_| !cluster.is_ladder) {
                let (runs, sound) = &mut self.switch_record[*rule];
                (*runs, *sound) = (*runs + 1, *sound + u64::from(!is_unrelated));
            }
        }
        let Some(Violation { property, .. }) = player.violation else {
            self.remember(&trial, &discovered);
            return None;
        };
        let trial = if is_unrelated { self.relax(trial, property)? } else { trial };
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
            self.inject_faults(&mut player, true, true, &mut Vec::new());
            self.verifier.events += player.events;
            without += u32::from(self.verifier.violation(&point, &player.lines, &ids).is_some());
            with += u32::from(self.verifier.fails_with_fix(&point, &player.lines, &ids));
        }
        with <= CONTROL_NOISE || 2 * with <= without
    }

    fn draw_start(&mut self) -> Prefix {
        let (rng, info) = (&mut self.rng, &self.verifier.info);
        let may_switch = self.has_fix && self.runs > PLAIN_RUNS && self.found.is_none();
        if let Some(prefix) = pick(rng, &self.corpus).filter(|_| self.found.is_none() && chance(rng, 25)) {
            return prefix.clone();
        }
        let origin = if !self.may_generate {
            Origin::Given(0)
        } else if self.runs == 1 {
            Origin::Generated(Cluster::plain(info))
        } else if !self.has_fix || self.runs < SUPPORTED_RUNS {
            Origin::Generated(Cluster::supported(info, rng))
        } else if let Some(index) = pick(rng, &self.specific).filter(|_| chance(rng, 25)) {
            Origin::Given(*index)
        } else if may_switch && chance(rng, 10) {
            Origin::Given(rng.between(0, self.verifier.starts.len() as u64 - 1) as usize)
        } else {
            let mut cluster = Cluster::any(info, self.may_split, rng);
            if may_switch && chance(rng, 75) {
                self.switch_other_rules(&mut cluster);
            }
            Origin::Generated(cluster)
        };
        (Trial { origin, lines: Vec::new() }, 0)
    }

    /// Chooses a step of a ladder, or a random set of rules that avoids those without which runs fail anyway.
    fn switch_other_rules(&mut self, cluster: &mut Cluster) {
        let (rng, info, fix) = (&mut self.rng, &self.verifier.info, &self.verifier.starts[0].1.fix);
        let others = (0..info.own_len).filter(|index| fix.switches().all(|(id, _)| id != info.rules[*index].id));
        // Half of the time, only among the earliest steps that have the rule.
        let is_any = chance(rng, 50);
        let has_rules = |rules: &[&str]| fix.by.iter().all(|id| rules.contains(&id.as_str()));
        let steps = info.presets.iter().filter(|step| is_any || has_rules(step.rules));
        let steps: Vec<_> = steps.take(if is_any { usize::MAX } else { EARLIEST_STEPS }).collect();
        if let Some(step) = pick(rng, &steps).filter(|_| chance(rng, 25)) {
            let differs = |index: &usize| step.rules.contains(&info.rules[*index].id) != info.rules[*index].default;
            (cluster.switched, cluster.is_ladder) = (others.filter(differs).collect(), true);
            return;
        }
        let groups: Vec<&str> = fix.switches().filter_map(|(id, _)| info.find_rule(id)).map(info.group_of).collect();
        let scale = rng.between(20, 150);
        let is_switched = |index: &usize| {
            let (runs, sound) = self.switch_record[*index];
            let is_related = groups.contains(&(info.group_of)(*index));
            let percent = scale * (sound + 1).pow(2) / (runs + 2).pow(2);
            let percent = if info.rules[*index].default { percent << u32::from(is_related) } else { percent / 4 };
            chance(rng, percent.min(70) as u32)
        };
        cluster.switched = others.filter(is_switched).collect();
    }

    /// Restores some of the other rules of a run that fails even with the fix, until only the fix is missing.
    fn relax(&mut self, mut trial: Trial, property: &'static str) -> Option<Trial> {
        for _ in 0..RELAX_TRIES {
            let Origin::Generated(mut cluster) = trial.origin.clone() else { return None };
            if cluster.is_ladder || cluster.switched.len() < 2 {
                return None;
            }
            cluster.switched.retain(|_| chance(&mut self.rng, 65));
            let origin = Origin::Generated(cluster);
            let point = self.verifier.point(&origin)?;
            let Some((violation, lines)) = self.verifier.violation(&point, &trial.lines, &[property]) else { continue };
            trial = Trial { origin, lines };
            if self.verifier.holds_with_fix(&point, &trial.lines, violation) {
                return Some(trial);
            }
        }
        None
    }

    /// `discovered` gets the signature, the number of lines and the time of each new kind of state.
    fn inject_faults(
        &mut self,
        player: &mut Player<'_>,
        is_fresh: bool,
        must_heal: bool,
        discovered: &mut Vec<(u64, usize, u64)>,
    ) {
        if is_fresh {
            self.drift_clocks(player);
        }
        if is_fresh && chance(&mut self.rng, 75) {
            let until_ms = player.next_line_ms() + player.timeout_ms / 2;
            while player.is_unsettled() && self.step(player, until_ms, discovered) {}
            let until_ms = player.next_line_ms() + self.rng.between(0, 1_500);
            while self.step(player, until_ms, discovered) {}
        }
        let kinds = self.faults.subset(self.runs < PLAIN_RUNS, &mut self.rng);
        let count = self.rng.between(1, FAULTS_MAX);
        let mut faults: Vec<Fault> = (0..count).filter_map(|_| pick(&mut self.rng, &kinds).copied()).collect();
        if must_heal || chance(&mut self.rng, 50) {
            faults.push(Fault::Heal);
        }
        // A stalled cluster may show only once something is asked of it.
        if chance(&mut self.rng, 50) {
            faults.push(Fault::Request);
        }
        for fault in faults {
            let at_ms = self.wait(player, fault, discovered);
            for words in self.faults.lines(fault, player, &mut self.rng) {
                player.take((at_ms, words));
            }
        }
    }

    fn drift_clocks(&mut self, player: &mut Player<'_>) {
        let roster = player.world().roster();
        let names = roster.ids().map(|node| roster.name(node));
        for words in drifting_clocks(&self.verifier.info, names, &mut self.rng) {
            player.take((player.next_line_ms(), words));
        }
    }

    /// Lets the run go on for a random time, or number of events or of state changes. Returns the time for the fault.
    fn wait(&mut self, player: &mut Player<'_>, fault: Fault, discovered: &mut Vec<(u64, usize, u64)>) -> u64 {
        let (rng, longest_ms) = (&mut self.rng, player.timeout_ms / 2);
        let (mut events, mut changes, wait_ms) = match rng.between(0, 9) {
            0 | 1 => (0, 0, 0),
            2 | 3 => (rng.between(1, 8), 0, 0),
            4 => (rng.between(1, 40), 0, 0),
            5 | 6 => (0, rng.between(1, 3), 0),
            7 => (0, 0, rng.between(1, 2_000)),
            8 => (0, 0, rng.between(0, longest_ms / 3)),
            _ => (0, 0, rng.between(0, longest_ms)),
        };
        let earliest_ms = player.next_line_ms() + wait_ms;
        while self.step(player, earliest_ms - 1, discovered) {}
        while (events + changes > 0 || (fault.needs_message() && player.world().network().envelopes_len() == 0))
            && self.step(player, earliest_ms + longest_ms, discovered)
        {
            events = events.saturating_sub(1);
            changes = changes.saturating_sub(has_changed(player).into());
        }
        let at_ms = player.next_line_ms().max(earliest_ms);
        while self.step(player, at_ms - 1, discovered) {}
        at_ms
    }

    fn step(&self, player: &mut Player<'_>, until_ms: u64, discovered: &mut Vec<(u64, usize, u64)>) -> bool {
        let has_stepped = player.step(until_ms);
        if has_stepped && has_changed(player) && player.lines.len() <= PREFIX_LINES_MAX {
            let signature = signature(player.world());
            if !self.signatures.contains(&signature) {
                discovered.push((signature, player.lines.len(), player.world().now_ms()));
            }
        }
        has_stepped
    }

    fn remember(&mut self, trial: &Trial, discovered: &[(u64, usize, u64)]) {
        for &(signature, lines, at_ms) in discovered {
            if self.signatures.len() < SIGNATURES_MAX && self.signatures.insert(signature) {
                if self.corpus.len() == CORPUS_MAX {
                    self.corpus.swap_remove(self.rng.between(0, CORPUS_MAX as u64 - 1) as usize);
                }
                self.corpus.push((Trial { origin: trial.origin.clone(), lines: trial.lines[..lines].to_vec() }, at_ms));
            }
        }
    }
}

fn has_changed(player: &Player<'_>) -> bool {
    player.run.step().is_some_and(|step| step.key_fields.0 != step.key_fields.1)
}

/// A hash of which kinds of nodes a cluster has. It ignores names, sizes and absolute numbers.
fn signature(world: &World<Erased>) -> u64 {
    let nodes = world.machines().filter_map(|(node, machine)| Some((node, Erased::key_fields(machine.state()?))));
    let nodes: Vec<_> = nodes.collect();
    let ahead: KeyFields = nodes.iter().map(|(_, it)| *it).max_by_key(|it| (it.term, it.committed)).unwrap_or_default();
    let kinds = nodes.iter().map(|(node, it)| {
        let progress = (it.term < ahead.term, it.committed.cmp(&ahead.committed), it.committed > 0);
        let agreement = (it.leader == ahead.leader, it.members == ahead.members, it.watched == ahead.watched);
        fingerprint_of(&(it.role, it.leader.map(|leader| leader == *node), progress, agreement))
    });
    fingerprint_of(&(kinds.collect::<SortedSet<u64>>(), nodes.len() < world.roster().len()))
}
