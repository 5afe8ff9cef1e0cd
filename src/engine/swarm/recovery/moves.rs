//! What the moves of the recovery test do, and what comes before and after them.

use consensus_lab_api::view::Members;

use super::draw::{Act, Plan};
use crate::network::SimRng;
use crate::registry::Registry;
use crate::scenario::{Diagnostic, excuses_stall};
use crate::swarm::trial::Trial;
use crate::swarm::{READY_MS, Swarm};
use crate::timed::plan::Move;
use crate::timed::player::Start;
use crate::timed::script::Judged;
use crate::timed::template::{chance, expand, pick};
use crate::timed::workload::DrawnNodes;
use crate::timed::{Outcome, Reason, fault_kinds::CUT, reach::RECOVERS, runner::Deadlines};

/// The share of faults that aim at the leader.
const AIM_PERCENT: u32 = 60;
/// A request may take this many convergence timeouts. Randomised timeouts give no hard bound, and only a run that fails
/// waits this long.
const TIMEOUTS_MAX: u64 = 10;
/// A run whose stall is excused gives up after this many events.
const WARNED_EVENTS_MAX: u64 = 10_000;

/// A stall or an abort that a warning excuses has only tested the invariants, so the plan is then played on a network that
/// is fast enough to have no warning.
pub fn play(swarm: &Swarm, registry: &Registry, plan: &Plan) -> Result<Judged, Diagnostic> {
    let slow = Start::new(registry, &plan.header)?;
    let judged = play_from(&slow, swarm, plan)?;
    if !matches!(judged.outcome.reason(), Some(Reason::Excused | Reason::NoProgress)) || !excuses_stall(slow.world()) {
        return Ok(judged);
    }
    let mut latency_ms = slow.world().network().options.latency_ms / 2;
    while latency_ms > 0 {
        let faster = plan.with_latency(latency_ms);
        let start = Start::new(registry, &faster.header)?;
        if !excuses_stall(start.world()) {
            return play_from(&start, swarm, &faster);
        }
        latency_ms /= 2;
    }
    Ok(judged)
}

fn play_from(start: &Start, swarm: &Swarm, plan: &Plan) -> Result<Judged, Diagnostic> {
    let mut properties = Vec::from_iter(swarm.info.properties.iter().map(|it| it.id));
    properties.retain(|id| !swarm.workload.excluded_properties.contains(id));
    let mut trial = Trial::new(swarm, start, &plan.policy, properties);
    if plan.setup.is_excused || excuses_stall(trial.player.world()) {
        trial.excuse = Some(Reason::Excused);
        trial.player.runner.limit_events(WARNED_EVENTS_MAX);
    }
    let mut run = Recovery { swarm, plan, trial, crashed: Vec::new() };
    run.play()?;
    let judged = run.trial.judge();
    let coverage = run.trial.player.runner.coverage.unwrap_or_default();
    let mut judged = judged.controlled(&plan.header, &start.scenario, coverage)?;
    if swarm.info.loaded.is_some() && plan.setup.down > 0 {
        match judged.outcome {
            Outcome::Held(_) => judged.sample.reached.push(RECOVERS.to_owned()),
            Outcome::Undecided(Reason::Excused) => judged.sample.missed.push(RECOVERS.to_owned()),
            _ => {}
        }
    }
    Ok(judged)
}

struct Recovery<'a> {
    swarm: &'a Swarm,
    plan: &'a Plan,
    trial: Trial<'a>,
    /// The nodes that have ever crashed.
    crashed: Vec<String>,
}

impl Recovery<'_> {
    fn play(&mut self) -> Result<(), Diagnostic> {
        let rng = &mut SimRng::new(self.plan.setup.choices_seed);
        for clock in self.plan.policy.drifting_clocks(self.plan.names(), rng) {
            self.trial.player.act(&clock);
        }
        // A cluster has to form before it can recover, unless its first request decides everything.
        if self.swarm.is_one_shot() {
            self.trial.player.wait(READY_MS);
            self.trial.request(rng, self.plan.names());
            if self.trial.player.world().network().envelopes_len() == 0 {
                self.trial.request(rng, self.plan.names());
            }
            self.trial.player.wait(rng.between(1, 1 + self.trial.player.round_trip_ms()));
        } else {
            self.serve(rng)?;
        }
        if self.trial.stall.is_some() {
            return Ok(());
        }
        // A plug-in's liveness is judged only after the healing.
        if self.swarm.info.tolerance.is_none() || self.swarm.info.loaded.is_some() {
            self.trial.player.runner.deadlines = Deadlines::Never;
        }
        for one in &self.plan.moves {
            self.take(*one);
        }
        let down = self.down_before_healing();
        self.leave_down(rng, down);
        // With no node down, no request might meet a fault otherwise.
        if self.plan.setup.down == 0 && !self.swarm.is_one_shot() {
            self.take(Move { act: Act::Links(CUT), seed: self.plan.header.seed });
            self.take(Move { act: Act::Request, seed: self.plan.header.seed });
        }
        self.trial.player.heal_network();
        self.trial.player.recover(&self.swarm.workload, rng);
        self.trial.player.runner.deadlines = Deadlines::UnlessPaused;
        self.serve(rng)?;
        if down == self.plan.setup.down || self.trial.is_over() {
            return Ok(());
        }
        self.trial.player.wait(self.trial.convergence_ms());
        self.leave_down(rng, self.plan.setup.down);
        self.serve(rng)
    }

    /// How many nodes go down for good among the other faults. Those can shrink a cluster that removes absent members to
    /// its smallest size, so the rest crash once it has admitted them again.
    fn down_before_healing(&self) -> usize {
        let tolerance = self.swarm.tolerance();
        match tolerance.churn.map(|churn| churn.members) {
            Some(Members::SelfManaged { min }) => self.plan.setup.down.min(tolerance.down.of(min)),
            _ => self.plan.setup.down,
        }
    }

    /// The nodes of a fault, drawn from these. The leader is a likely `{node}`.
    fn targets(&self, rng: &mut SimRng, names: &[String]) -> DrawnNodes {
        let mut drawn = DrawnNodes::draw(rng, names);
        if chance(rng, AIM_PERCENT)
            && let Some(leader) =
                self.trial.player.leader().or_else(|| self.trial.asked.clone()).filter(|leader| names.contains(leader))
        {
            drawn.aim_at(&leader);
        }
        drawn
    }

    fn take(&mut self, Move { act, seed }: Move<Act>) {
        let rng = &mut SimRng::new(seed);
        match act {
            Act::Request => self.trial.request(rng, self.plan.names()),
            Act::Crash => self.crash(rng),
            Act::Restart => self.restart(rng),
            Act::Links(template) => {
                let drawn = self.targets(rng, self.plan.names());
                let rest = Vec::from_iter(self.plan.names().iter().filter(|name| !drawn.side.contains(name)).cloned());
                let mut values = drawn.values();
                values.push(("rest", rest.join(" ")));
                self.trial.player.act(&expand(template, &values, rng));
            }
        }
        self.pause(rng, act == Act::Request)
    }

    /// Waits for a few messages, for a few of the protocol's timers or, now and then, until it has backed off.
    fn pause(&mut self, rng: &mut SimRng, is_brief: bool) {
        let timeout_ms = self.swarm.info.convergence_timeout_ms;
        let messages_ms = 2 * self.trial.player.round_trip_ms();
        let timers_ms = match rng.between(0, 19) {
            _ if is_brief => 0,
            0..8 => 0,
            8..15 => timeout_ms / 16,
            15..19 => timeout_ms / 4,
            _ => 2 * timeout_ms,
        };
        self.trial.player.wait(rng.between(1, 1 + messages_ms + timers_ms))
    }

    fn crash(&mut self, rng: &mut SimRng) {
        let mut candidates = self.trial.player.running_nodes();
        candidates.retain(|name| self.plan.setup.crashable.contains(name));
        candidates.retain(|name| self.crashed.len() < self.plan.setup.crashing_max || self.crashed.contains(name));
        if candidates.is_empty() {
            return;
        }
        let node = self.targets(rng, &candidates).node;
        self.trial.player.act(&format!("crash {node}"));
        if !self.crashed.contains(&node) {
            self.crashed.push(node);
        }
    }

    fn restart(&mut self, rng: &mut SimRng) {
        if let Some(node) = pick(rng, &self.trial.player.down_nodes()) {
            self.trial.player.act(&format!("restart {node}"));
        }
    }

    /// Crashes or restarts nodes until `wanted` are down.
    fn leave_down(&mut self, rng: &mut SimRng, wanted: usize) {
        let down = self.trial.player.down_nodes().len();
        for _ in down..wanted {
            self.crash(rng);
            self.pause(rng, false);
        }
        for _ in (wanted..down).filter(|_| self.plan.policy.allows_word("restart")) {
            self.restart(rng);
        }
    }

    fn serve(&mut self, rng: &mut SimRng) -> Result<(), Diagnostic> {
        self.trial.serve(rng, self.plan.names(), TIMEOUTS_MAX * self.trial.convergence_ms())
    }
}
