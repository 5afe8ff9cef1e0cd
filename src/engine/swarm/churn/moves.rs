//! What the moves of the churn test do. Each becomes lines, and is reported to the census.

use super::ChurnPace;
use super::census::{Census, Delays};
use super::draw::{Act, Plan};
use super::operator::{LOOK_MS, Operator};
use crate::network::SimRng;
use crate::node::{AnswerKind, write_duration_ms};
use crate::registry::Registry;
use crate::scenario::Diagnostic;
use crate::swarm::Swarm;
use crate::swarm::trial::{Stall, Trial};
use crate::timed::plan::Move;
use crate::timed::player::Start;
use crate::timed::script::{Judged, Violation};
use crate::timed::template::{chance, expand, pick};
use crate::timed::workload::node_names;
use crate::timed::{Reason, runner::Deadlines};

/// The time that a protocol has to admit a newcomer, and to remove a peer that has left.
const JOIN_MS: u64 = 3_000;
const LEAVE_MS: u64 = 10_000;
/// At a fixed pace, no departure leaves fewer peers.
const CALM_PEERS_MIN: usize = 4;
/// The share of departures and crashes that hit the leader, or else the oldest peer.
const AIM_PERCENT: u32 = 40;
/// The share of departures and faults in a wild run that do not care about the quorum.
const RECKLESS_PERCENT: u32 = 8;
/// A wild run waits for up to one of these after a move.
const PAUSES_MS_MAX: [u64; 5] = [20, 200, 1_500, 5_000, 15_000];
/// Half of the partitions last at least this long, so that connections across them time out.
const LONG_PARTITION_MS: u64 = 20_000;
const OUTAGE_MS_MAX: u64 = 2_000;

pub fn play(swarm: &Swarm, registry: &Registry, plan: &Plan) -> Result<Judged, Diagnostic> {
    let start = Start::new(registry, &plan.header)?;
    let properties = swarm.info.properties.iter().map(|it| it.id).collect();
    let trial = Trial::new(swarm, &start, &plan.policy, properties);
    let operator = Operator::of(plan.setup.churn.members, plan.header.seed);
    let fault_ms = trial.convergence_ms();
    // A protocol has to keep up with a fixed pace. Only an operator, who waits for elections, may miss the brisk one.
    let delays = match operator {
        Some(_) if plan.setup.pace != ChurnPace::Steady => Delays { join_ms: fault_ms, leave_ms: fault_ms, fault_ms },
        _ => Delays { join_ms: JOIN_MS, leave_ms: plan.setup.pace.gap_ms().unwrap_or(LEAVE_MS), fault_ms },
    };
    let census = |founders: &[String]| Census::new(plan.setup.churn.members, swarm.tolerance().down, delays, founders);
    let mut run = Run {
        swarm,
        plan,
        trial,
        operator,
        census: census(plan.names()),
        second: plan.second().map(census),
        crashed: Vec::new(),
        sides: None,
    };
    run.wait(delays.join_ms);
    for one in &plan.moves {
        run.take(*one)?;
    }
    run.finish()?;
    let mut judged = run.trial.judge();
    let sample = run.trial.player.runner.coverage.unwrap_or_default().sample();
    judged.sample.reached = sample.reached;
    judged.sample.is_outgrown = sample.is_outgrown;
    Ok(judged)
}

struct Run<'a> {
    swarm: &'a Swarm,
    plan: &'a Plan,
    trial: Trial<'a>,
    operator: Option<Operator>,
    /// The network to which the moves happen.
    census: Census,
    /// Another one, unless it has become part of that.
    second: Option<Census>,
    crashed: Vec<String>,
    /// The sides of the current partition.
    sides: Option<[Vec<String>; 2]>,
}

impl Run<'_> {
    fn is_wild(&self) -> bool {
        self.plan.setup.pace == ChurnPace::Wild
    }

    fn is_whole(&self) -> bool {
        self.crashed.is_empty() && self.sides.is_none()
    }

    /// Whether a move waits rather than risk the quorum. A run that has lost it tests only the invariants.
    fn is_careful(&self, rng: &mut SimRng) -> bool {
        self.is_wild() && !chance(rng, RECKLESS_PERCENT) && !self.census.may_lack_quorum
    }

    fn take(&mut self, Move { act, seed }: Move<Act>) -> Result<(), Diagnostic> {
        if self.trial.is_over() {
            return Ok(());
        }
        let rng = &mut SimRng::new(seed);
        let is_fault = matches!(act, Act::Crash | Act::Partition | Act::RestartAll);
        if is_fault && !self.census.survives_any_fault() && self.is_careful(rng) {
            self.settle(rng);
        }
        match act {
            Act::Join => _ = self.join(rng),
            Act::Leave => {
                let node = self.target(rng);
                self.leave(rng, &node);
            }
            Act::Visit => {
                let visitor = self.join(rng);
                self.pause(rng);
                self.leave(rng, &visitor);
            }
            Act::Replace => self.replace_oldest(rng),
            Act::Request if self.plan.setup.has_workload && chance(rng, 50) => {
                self.trial.request(rng, &self.clients_nodes())
            }
            Act::Request => self.write(rng, &self.census.names()),
            Act::Meet => self.meet(rng)?,
            Act::RestartAll => self.restart_all(rng),
            Act::Crash => {
                let node = self.target(rng);
                self.crash(node);
            }
            Act::Partition => self.partition(rng),
            Act::Repair => self.repair(rng),
        }
        match act {
            // The request is under way during the next change, and does not slow the pace.
            Act::Request if !self.is_wild() => {}
            Act::Replace => {}
            Act::Meet | Act::RestartAll if !self.is_wild() => self.settle(rng),
            _ => self.pause(rng),
        }
        Ok(())
    }

    fn target(&self, rng: &mut SimRng) -> String {
        let names = self.census.names();
        if chance(rng, AIM_PERCENT) {
            self.trial.player.leader().filter(|leader| names.contains(leader)).unwrap_or_else(|| names[0].clone())
        } else {
            any(rng, &names)
        }
    }

    /// The nodes that get requests. One that is still joining could begin a history of its own.
    fn clients_nodes(&self) -> Vec<String> {
        let may_diverge = self.plan.setup.churn.keeps_histories_apart && self.plan.second().is_some();
        if may_diverge { self.census.known() } else { self.census.names() }
    }

    /// Sends the proof's request to one of these nodes, and does not wait for it.
    fn write(&mut self, rng: &mut SimRng, names: &[String]) {
        let mut names = self.trial.player.running(names);
        names.retain(|name| self.clients_nodes().contains(name));
        let Some(node) = pick(rng, &names) else { return };
        let values = [("node", node.clone()), ("n", self.trial.player.runner.fresh_value.to_string())];
        self.trial.player.act(&expand(self.trial.proof.ask, &values, rng));
    }

    fn spawn(&mut self, contact: &str) -> String {
        let name = node_names(self.trial.player.world().roster().len() + 1).pop().expect("there is a name");
        self.trial.player.act(&format!("spawn {name} through {contact}"));
        name
    }

    fn join(&mut self, rng: &mut SimRng) -> String {
        let contact = any(rng, &self.census.names());
        let name = self.spawn(&contact);
        self.census.join(&name, &contact);
        if let Some(sides) = &mut self.sides {
            sides[usize::from(sides[1].contains(&contact))].push(name.clone());
            self.split();
        }
        if !self.crashed.is_empty() {
            self.census.mark_unreachable(&self.crashed);
        }
        name
    }

    /// Lets a peer leave for good. If the cluster cannot spare it, another one joins instead.
    fn leave(&mut self, rng: &mut SimRng, node: &str) {
        let is_careful = self.is_careful(rng);
        if is_careful && !self.census.survives_without(node) {
            self.settle(rng);
        }
        let peers_min = if self.is_wild() { 1 } else { CALM_PEERS_MIN };
        if self.census.names().len() <= peers_min || (is_careful && !self.census.survives_without(node)) {
            self.join(rng);
            return;
        }
        self.trial.player.act(&format!("leave {node}"));
        self.crashed.retain(|name| name != node);
        self.census.leave(node);
        self.introduce_stranded(rng);
    }

    fn replace_oldest(&mut self, rng: &mut SimRng) {
        let oldest = self.census.names().remove(0);
        while self.census.names().contains(&oldest) && !self.trial.is_over() {
            self.leave(rng, &oldest);
            self.pause(rng);
        }
    }

    fn crash(&mut self, node: String) {
        if !self.crashed.contains(&node) {
            self.trial.player.act(&format!("crash {node}"));
            self.crashed.push(node);
            self.census.mark_unreachable(&self.crashed);
        }
    }

    fn restart_all(&mut self, rng: &mut SimRng) {
        if !self.is_wild() {
            self.settle(rng);
        }
        for node in self.census.names() {
            self.crash(node);
        }
        self.wait(rng.between(1, OUTAGE_MS_MAX));
        self.restart_crashed(rng);
    }

    /// Restarts the crashed nodes in any order, together or one by one. Only a newcomer is given a contact.
    fn restart_crashed(&mut self, rng: &mut SimRng) {
        let gap_ms = if chance(rng, 50) { 0 } else { rng.between(1, OUTAGE_MS_MAX) };
        while let Some(node) = pick(rng, &self.crashed).cloned() {
            self.wait(gap_ms);
            let known = self.census.known();
            let contact = if known.contains(&node) { String::new() } else { format!(" through {}", any(rng, &known)) };
            self.trial.player.act(&format!("restart {node}{contact}"));
            self.crashed.retain(|name| *name != node);
        }
        self.introduce_stranded(rng);
    }

    /// Splits the network, often in halves, and sends a request to each side.
    fn partition(&mut self, rng: &mut SimRng) {
        let mut rest = self.census.names();
        let half = rest.len() as u64 / 2;
        if half == 0 {
            return;
        }
        let count = if chance(rng, 70) { half } else { rng.between(1, half) };
        let side = (0..count).map(|_| rest.remove(rng.between(0, rest.len() as u64 - 1) as usize)).collect();
        let sides = [side, rest];
        self.sides = Some(sides.clone());
        self.split();
        for side in &sides {
            self.write(rng, side);
        }
        if chance(rng, 50) {
            self.wait(LONG_PARTITION_MS);
        }
    }

    fn split(&mut self) {
        let groups = self.sides.iter().flatten().cloned().chain(self.second.as_ref().map(Census::names));
        self.trial
            .player
            .act(&format!("partition {}", Vec::from_iter(groups.map(|group| group.join(" "))).join(" | ")));
        self.census.mark_unreachable(&self.census.names());
    }

    fn repair(&mut self, rng: &mut SimRng) {
        if self.sides.take().is_some() {
            self.trial.player.act("merge");
        }
        self.restart_crashed(rng);
    }

    /// Once the network is whole, gives another contact to each newcomer that may have lost its own.
    fn introduce_stranded(&mut self, rng: &mut SimRng) {
        if !self.is_whole() {
            return;
        }
        for node in self.census.stranded() {
            let contact = any(rng, &self.census.known());
            self.connect(rng, &node, &contact);
            self.census.introduce(&node, &contact);
        }
    }

    fn connect(&mut self, rng: &mut SimRng, node: &str, other: &str) {
        let Some(meet) = self.plan.setup.churn.meet else { return };
        let request = expand(meet, &[("node", node.to_owned()), ("other", other.to_owned())], rng);
        self.trial.player.act(&request);
        // A node may refuse because it is still dialling, and that dial may have begun behind a cut.
        let mut replies = self.trial.player.runner.run.step().into_iter().flat_map(|step| &step.replies);
        if replies.any(|(_, answer)| answer.kind() == AnswerKind::Failed) {
            self.watch_deadlines();
            self.trial.player.wait(self.trial.player.world().network().options.dial_timeout_ms + 1);
            self.trial.player.act(&request);
        }
    }

    /// Connects the two networks with one request. The second may have grown, and both may have served a client.
    fn meet(&mut self, rng: &mut SimRng) -> Result<(), Diagnostic> {
        let Some(mut second) = self.second.clone().filter(|_| !self.census.may_lack_quorum) else { return Ok(()) };
        self.settle(rng);
        let has_histories = chance(rng, 40);
        let size = if has_histories || chance(rng, 30) { self.trial.proof.nodes_min.into() } else { 0 };
        for _ in second.names().len()..size {
            let contact = any(rng, &second.names());
            second.join(&self.spawn(&contact), &contact);
            self.pause(rng);
        }
        self.wait(second.unsettled_ms);
        second.pass(second.unsettled_ms);
        if has_histories {
            self.grow(rng);
            self.settle(rng);
            self.serve(rng, &self.census.names())?;
            self.serve(rng, &second.names())?;
        }
        if self.trial.is_over() {
            return Ok(());
        }
        let (ours, theirs) = (any(rng, &self.census.names()), any(rng, &second.names()));
        let (node, other) = if chance(rng, 50) { (&ours, &theirs) } else { (&theirs, &ours) };
        self.connect(rng, node, other);
        if has_histories && self.plan.setup.churn.keeps_histories_apart {
            self.second = Some(second);
        } else {
            self.census.absorb(&second, &theirs, &ours);
            self.second = None;
        }
        Ok(())
    }

    /// Adds peers until there are enough to serve a request.
    fn grow(&mut self, rng: &mut SimRng) {
        for _ in self.census.names().len()..self.trial.proof.nodes_min.into() {
            self.join(rng);
            self.pause(rng);
        }
    }

    /// Heals everything, and requires each network to serve a request.
    fn finish(&mut self) -> Result<(), Diagnostic> {
        if self.trial.is_over() {
            return Ok(());
        }
        let rng = &mut SimRng::new(!self.plan.header.seed);
        self.repair(rng);
        self.grow(rng);
        // A request that is not retried has to wait until its node knows the newcomers.
        if self.swarm.tolerance().is_reliable {
            self.settle(rng);
        }
        self.watch_deadlines();
        self.await_members();
        self.serve(rng, &self.census.names())?;
        match self.second.as_ref().map(Census::names) {
            Some(names) if names.len() >= self.trial.proof.nodes_min.into() => self.serve(rng, &names),
            _ => Ok(()),
        }
    }

    /// The time in which a healed cluster has to serve: what the other random runs allow it to converge.
    fn limit_ms(&self) -> u64 {
        self.swarm.workload.settle_ms.unwrap_or(0).max(2 * self.trial.convergence_ms())
    }

    fn await_members(&mut self) {
        let limit_ms = self.limit_ms();
        let end_ms = self.trial.player.now_ms + limit_ms;
        while !self.trial.is_over()
            && let Some(expected) =
                self.operator.as_ref().and_then(|it| it.unmet_goal(&self.trial, &self.census.names()))
        {
            if self.trial.player.now_ms >= end_ms {
                let message = format!("The network has been whole for {}.", write_duration_ms(limit_ms));
                let violation = Violation { expected, message, time_ms: self.trial.player.now_ms - 1 };
                self.trial.stall = Some(Stall { violation, property: None });
            }
            self.wait(LOOK_MS);
        }
    }

    fn serve(&mut self, rng: &mut SimRng, names: &[String]) -> Result<(), Diagnostic> {
        if self.trial.is_over() { Ok(()) } else { self.trial.serve(rng, names, self.limit_ms()) }
    }

    /// Repairs the faults, and waits until all changes have settled.
    fn settle(&mut self, rng: &mut SimRng) {
        self.repair(rng);
        self.wait(self.census.unsettled_ms);
    }

    fn pause(&mut self, rng: &mut SimRng) {
        let ms_max = *pick(rng, &PAUSES_MS_MAX).expect("the list is not empty");
        self.wait(self.plan.setup.pace.gap_ms().unwrap_or_else(|| rng.between(0, ms_max)));
    }

    fn watch_deadlines(&mut self) {
        if !self.trial.is_over() {
            self.trial.excuse = self.census.may_lack_quorum.then_some(Reason::NoQuorum);
            let is_due = self.is_whole() && !self.census.may_lack_quorum;
            self.trial.player.runner.deadlines = if is_due { Deadlines::UnlessPaused } else { Deadlines::Never };
        }
    }

    fn wait(&mut self, ms: u64) {
        self.watch_deadlines();
        let end_ms = self.trial.player.now_ms + ms;
        while self.trial.player.now_ms < end_ms && !self.trial.is_over() {
            if let Some(operator) = &mut self.operator {
                operator.look(&mut self.trial, &self.census.names());
            }
            self.trial.player.wait(LOOK_MS.min(end_ms - self.trial.player.now_ms));
        }
        if self.is_whole() {
            self.census.pass(ms);
        }
    }
}

fn any(rng: &mut SimRng, names: &[String]) -> String {
    pick(rng, names).expect("the last peer never leaves").clone()
}
