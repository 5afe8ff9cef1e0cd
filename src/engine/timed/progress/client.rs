//! A client that does all it can to be served, so that a stall is the protocol's doing.
//!
//! It asks each node, retries with growing waits, and accepts a refusal if another node serves it. A request may block
//! until another one comes, as `acquire` waits for `release`, so between its tries it sends all other kinds.

use consensus_lab_api::loaded::Exception;

use super::calls::{Call, Calls};
use super::declares;
use super::plan::{Plan, requests_by_action};
use crate::info::ProtocolInfo;
use crate::network::SimRng;
use crate::scenario::Diagnostic;
use crate::timed::generators::faults::Faults;
use crate::timed::schedule::first_word;
use crate::timed::template::{expand, pick};
use crate::timed::workload::{receivers, request_values};
use crate::world::Status;

/// The client waits this long for an answer before it turns to the next node.
const ANSWER_MS_MAX: u64 = 1_000;
/// The time for a few messages.
const PAUSE_MS: u64 = 100;
/// The wait after the first round, and its growth up to the convergence timeout.
const FIRST_WAIT_MS: u64 = 250;
const WAIT_FACTOR: u64 = 4;
/// It gives up after this many convergence timeouts without a success, which is as long as a run of `swarm` waits.
const TIMEOUTS_MAX: u64 = 3;
/// The same while nodes stay down, as in the recovery test.
const DOWN_TIMEOUTS_MAX: u64 = 10;
/// After this many rounds without a success it asks the nodes that have served it again, as a barrier needs.
const ALL_AGAIN_ROUND: u32 = 3;
/// A bound for a cluster that keeps serving old requests, and never the new ones.
const ROUNDS_MAX: u32 = 60;

/// A part of a run in which each node is asked.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Phase {
    /// The cluster may still be forming, so a client that retries sends an unanswered request again.
    First,
    /// It has served before, and has no excuse for losing a request.
    Again,
    /// The same with all nodes asked at once.
    Together,
    /// After faults. A request may be lost while the cluster recovers, so only the last one has to be answered.
    Healed,
    /// After a race that has left a request unanswered. Its client tries again, as after faults.
    Retry,
    /// Some messages are lost after each request, and the client leaves it to the protocol's timers to send them again.
    Lossy,
}

impl Phase {
    pub fn needs_only_last_try(self) -> bool {
        matches!(self, Self::Healed | Self::Retry)
    }
}

/// What keeps a phase from ending. The numbers are indices of calls.
#[derive(Clone, Copy)]
pub enum Lack {
    Answer(usize),
    /// This call's node refuses, although it has served before and others still do.
    SuccessAt(usize),
    Success,
    /// What the proof expects.
    Effect,
}

pub struct Client<'a> {
    pub calls: Calls<'a>,
    pub info: &'a ProtocolInfo,
    pub plan: &'a Plan,
    pub rng: SimRng,
    pub convergence_ms: u64,
    /// Whether the protocol relies on it to send an unanswered request again.
    pub retries: bool,
    pub phase: Phase,
    /// The index of the phase's first call.
    pub first_call: usize,
    /// The nodes that it asks, each with its calls of this phase. A request with a fixed target has only one entry.
    targets: Vec<(&'a str, Vec<usize>)>,
    pub is_shown: bool,
    /// Whether each node has served it in the phase before.
    pub is_symmetric: bool,
}

impl<'a> Client<'a> {
    pub fn new(calls: Calls<'a>, info: &'a ProtocolInfo, plan: &'a Plan, convergence_ms: u64) -> Self {
        let mut nodes = targets_of(info, plan, &plan.ask.request);
        if let Some(only) = plan.resumed.as_ref().and_then(|resumed| resumed.only.as_ref()) {
            nodes.retain(|node| node == only);
        }
        let targets = nodes.into_iter().map(|node| (node, Vec::new())).collect();
        Self {
            calls,
            info,
            plan,
            rng: SimRng::new(plan.seed),
            convergence_ms,
            retries: declares(info, &Exception::ClientsRetry),
            phase: Phase::First,
            first_call: 0,
            targets,
            is_shown: false,
            is_symmetric: false,
        }
    }

    pub fn is_one_shot(&self) -> bool {
        self.info.loaded.as_ref().is_some_and(|plugin| plugin.is_one_shot())
    }

    /// Asks until nothing is lacking, or it gives up. If `is_brief`, that is after one round.
    pub fn serve(&mut self, phase: Phase, is_brief: bool) -> Result<Option<Lack>, Diagnostic> {
        if let Some(resumed) = &self.plan.resumed {
            self.is_symmetric = resumed.is_symmetric;
        } else if phase != Phase::Retry {
            self.is_symmetric = self.is_served_everywhere();
        }
        if self.plan.keeps_down() {
            let running = targets_without(self.info, self.plan, &self.plan.ask.request, &self.down_nodes());
            self.targets = running.into_iter().map(|node| (node, Vec::new())).collect();
        }
        let timeouts_max = if self.plan.keeps_down() { DOWN_TIMEOUTS_MAX } else { TIMEOUTS_MAX };
        self.phase = phase;
        self.first_call = self.calls.all.len();
        self.targets.iter_mut().for_each(|(_, tries)| tries.clear());
        self.is_shown = self.plan.ask.shows.is_empty();
        self.calls.runner.tries.clear();
        let mut idle_rounds = 0;
        let mut idle_since_ms = self.calls.now_ms;
        for round in 0..ROUNDS_MAX {
            let score = self.score();
            if round > 0 && !self.plan.is_alone {
                self.unblock();
            }
            if !self.is_passive() && (round == 0 || phase != Phase::Lossy) {
                self.ask_round(phase == Phase::Together && round == 0, idle_rounds == ALL_AGAIN_ROUND)?;
            }
            let wait_ms = FIRST_WAIT_MS.saturating_mul(WAIT_FACTOR.saturating_pow(idle_rounds));
            self.wait(if is_brief { self.convergence_ms } else { wait_ms.min(self.convergence_ms) });
            idle_rounds += 1;
            if self.score() > score {
                idle_rounds = 0;
                idle_since_ms = self.calls.now_ms;
            }
            let is_late = self.calls.now_ms - idle_since_ms >= timeouts_max * self.convergence_ms;
            let gives_up = is_brief || (is_late && idle_rounds > ALL_AGAIN_ROUND);
            if gives_up || self.lack().is_none() || self.calls.runner.is_stopped() {
                break;
            }
        }
        Ok(self.lack())
    }

    /// Whether each node has served it in this phase, and would do so again.
    pub fn is_served_everywhere(&self) -> bool {
        !self.is_one_shot() && self.targets.iter().all(|(_, tries)| self.has_success(tries))
    }

    pub fn down_nodes(&self) -> Vec<String> {
        let world = self.calls.runner.world();
        let down = world.machines().filter(|(_, machine)| machine.status() != Status::Running);
        down.map(|(node, _)| world.roster().name(node).to_owned()).collect()
    }

    pub fn is_passive(&self) -> bool {
        self.plan.resumed.as_ref().is_some_and(|resumed| resumed.is_passive)
    }

    /// Grows when one more node has served it, or a request that was queued before has succeeded.
    fn score(&self) -> usize {
        let earlier = self.calls.all[..self.first_call].iter().filter(|call| call.is_done()).count();
        earlier + self.targets.iter().filter(|(_, tries)| self.has_success(tries)).count()
    }

    fn has_success(&self, tries: &[usize]) -> bool {
        tries.iter().any(|index| self.calls.all[*index].is_done())
    }

    /// The try that a node owes an answer to.
    fn owed(&self, tries: &[usize]) -> Option<usize> {
        let from = if self.phase.needs_only_last_try() { tries.len().saturating_sub(1) } else { 0 };
        tries[from..].iter().copied().find(|index| self.calls.all[*index].is_open())
    }

    fn lack(&self) -> Option<Lack> {
        let ask = &self.plan.ask;
        if ask.may_block && (self.is_passive() || self.phase == Phase::Lossy) {
            return None;
        }
        if self.is_passive() {
            let is_asked = |call: &Call| self.targets.iter().any(|(node, _)| *node == call.node);
            let is_owed =
                |call: &Call| call.is_open() && !call.is_lost && call.verb() == self.plan.ask.verb() && is_asked(call);
            return self.calls.all.iter().position(is_owed).map(Lack::Answer);
        }
        if self.phase == Phase::Lossy {
            return self.targets.iter().find_map(|(_, tries)| self.owed(tries)).map(Lack::Answer);
        }
        let effect = (!self.is_shown).then_some(Lack::Effect);
        // Where the first request decides, a fault or a rival may rightly make it fail.
        let may_refuse = self.is_one_shot() && self.phase != Phase::First;
        if self.plan.ask.request.is_empty() || (may_refuse && !self.plan.ask.shows.is_empty()) {
            return effect;
        }
        let may_refuse = may_refuse || ask.may_refuse;
        if self.plan.keeps_down() {
            // A request that is only for a node that is down cannot even be sent.
            let is_asked = self.targets.iter().any(|(_, tries)| !tries.is_empty());
            let is_served = may_refuse || self.targets.iter().any(|(_, tries)| self.has_success(tries));
            let lack = if self.plan.ask.shows.is_empty() { (!is_served).then_some(Lack::Success) } else { effect };
            return lack.filter(|_| is_asked);
        }
        let unserved = Vec::from_iter(self.targets.iter().map(|it| &it.1).filter(|tries| !self.has_success(tries)));
        if let Some(call) = unserved.iter().find_map(|tries| self.owed(tries)).filter(|_| !ask.may_block) {
            return Some(Lack::Answer(call));
        }
        if unserved.len() == self.targets.len() && !may_refuse {
            return Some(Lack::Success);
        }
        let refused = unserved.iter().find_map(|tries| tries.last()).filter(|_| self.is_symmetric);
        let refused = refused.filter(|_| !ask.may_refuse && !ask.may_block);
        // A request that may be refused has an effect only if it was not.
        let is_due = !ask.may_refuse || unserved.len() < self.targets.len();
        refused.map(|call| Lack::SuccessAt(*call)).or(effect.filter(|_| is_due))
    }

    fn ask_round(&mut self, is_together: bool, asks_all: bool) -> Result<(), Diagnostic> {
        let lacks_effect = matches!(self.lack(), Some(Lack::Effect));
        for index in 0..self.targets.len() {
            let (node, tries) = &self.targets[index];
            let is_due = match self.has_success(tries) {
                true => asks_all || lacks_effect,
                false => {
                    let is_resent = self.phase.needs_only_last_try() || (self.phase == Phase::First && self.retries);
                    is_resent || self.owed(tries).is_none()
                }
            };
            if !is_due {
                continue;
            }
            let Some(call) = self.ask(node)? else { continue };
            self.targets[index].1.push(call);
            if self.phase == Phase::Lossy {
                self.lose_messages();
            }
            if !is_together {
                self.await_answer(call);
                self.look();
            }
        }
        Ok(())
    }

    fn lose_messages(&mut self) {
        let Self { calls, rng, .. } = self;
        calls.wait_for_hops(rng);
        Faults::default().inject("drop {messages}", calls.now_ms, &mut calls.runner, rng);
    }

    /// One try at a node, unless the request has a fixed target.
    pub fn ask(&mut self, node: &str) -> Result<Option<usize>, Diagnostic> {
        let ask = &self.plan.ask;
        let number = self.calls.runner.fresh_value;
        if !self.is_shown {
            let shows = self.fill(ask.shows, node, number);
            self.calls.runner.watch_try(vec![shows])?;
        }
        Ok(self.send(&ask.request, node, number))
    }

    pub fn fill(&mut self, template: &str, node: &str, number: u64) -> String {
        let names = &self.plan.names;
        let down = if self.plan.keeps_down() { self.down_nodes() } else { Vec::new() };
        let others =
            Vec::from_iter(names.iter().filter(|name| *name != node && !down.contains(name)).map(String::as_str));
        let other = pick(&mut self.rng, &others).unwrap_or(&node);
        let mut values = request_values(number);
        values.extend([("node", node.to_owned()), ("other", (*other).to_owned())]);
        values.extend([("nodes", names.join(" ")), ("others", others.join(" "))]);
        expand(template, &values, &mut self.rng)
    }

    pub fn send(&mut self, template: &str, node: &str, number: u64) -> Option<usize> {
        let line = self.fill(template, node, number);
        self.calls.send(&line, number)
    }

    fn await_answer(&mut self, call: usize) {
        self.calls.wait_until(ANSWER_MS_MAX, &|calls| !calls.all[call].is_open());
        self.calls.wait(PAUSE_MS);
    }

    /// Sends each other kind of request to each node that has answered the last one.
    pub fn unblock(&mut self) {
        let own_verb = self.plan.ask.verb();
        let mut sent = Vec::new();
        for steps in requests_by_action(self.info) {
            for step in &steps {
                let verb = first_word(step).0;
                if verb == own_verb || sent.contains(step) {
                    continue;
                }
                sent.push(step.clone());
                for node in targets_of(self.info, self.plan, step) {
                    let is_waiting = |call: &Call| call.node == node && call.verb() == verb && call.is_open();
                    if self.calls.all[self.first_call..].iter().any(is_waiting) {
                        continue;
                    }
                    // In `lock {n}; unlock {n}`, the second step needs the value of the first.
                    let first_verb = first_word(&steps[0]).0;
                    let is_first = |call: &&Call| call.node == node && call.verb() == first_verb && call.is_done();
                    let first = self.calls.all.iter().rfind(is_first).filter(|_| verb != first_verb);
                    let number = first.map_or(self.calls.runner.fresh_value, |call| call.number);
                    self.send(step, node, number);
                    self.calls.wait(PAUSE_MS);
                }
            }
        }
    }

    /// Waits this long, unless nothing is lacking earlier. Reading cells after every step would be slow.
    fn wait(&mut self, ms: u64) {
        let end_ms = self.calls.now_ms + ms;
        while self.calls.now_ms < end_ms && self.lack().is_some() {
            self.calls.wait(FIRST_WAIT_MS.max(ms / 8));
            self.look();
        }
    }

    fn look(&mut self) {
        let runner = &self.calls.runner;
        self.is_shown = self.is_shown || runner.tries.iter().any(|it| runner.unmet(it).is_none());
    }
}

/// The values of `{node}` with which a request reaches each node that takes it.
pub fn targets_of<'a>(info: &ProtocolInfo, plan: &'a Plan, request: &str) -> Vec<&'a str> {
    targets_without(info, plan, request, &[])
}

fn targets_without<'a>(info: &ProtocolInfo, plan: &'a Plan, request: &str, down: &[String]) -> Vec<&'a str> {
    let count = if request.ends_with('}') { usize::MAX } else { 1 };
    let running = receivers(info, &plan.names, request).into_iter().filter(|node| !down.contains(node));
    running.map(String::as_str).take(count).collect()
}
