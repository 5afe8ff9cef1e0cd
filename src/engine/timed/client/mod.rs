//! The client of the progress, recovery and churn tests. It does all it can to be served, so that a stall is the
//! protocol's doing.
//!
//! It asks each of its nodes, retries with growing waits, and accepts a refusal if another node serves it. A request may
//! block until another one comes, as `acquire` waits for `release`, so between its tries it sends all other kinds.

mod ask;
mod demand;

use consensus_lab_api::loaded::Exception;

use super::RequestLine;
use super::generators::faults::Faults;
use super::player::{Call, Player};
use super::schedule::first_word;
use super::template::{expand, pick};
use super::workload::request_values;
use crate::network::SimRng;
use crate::scenario::Diagnostic;
pub use ask::{Ask, declares, has_proof, requests_by_action, targets_of};
pub use demand::{Backoff, Demand, Phase};

/// The client waits this long for an answer before it turns to the next node.
const ANSWER_MS_MAX: u64 = 1_000;
/// The time for a few messages.
const PAUSE_MS: u64 = 100;
/// After this many rounds without a success it asks the nodes that have served it again, as a barrier needs.
const ALL_AGAIN_ROUND: u32 = 3;
/// A bound for a cluster that keeps serving old requests, and never the new ones.
const ROUNDS_MAX: u32 = 60;

/// What keeps a phase from ending. The numbers are indices of calls.
#[derive(Clone, Copy)]
pub enum Lack {
    Answer(usize),
    /// This call's node refuses, although it has served before and others still do.
    SuccessAt(usize),
    Success,
    /// What the proof expects, or a property in [`Phase::Recovered`].
    Effect,
}

pub struct Client<'c, 'a> {
    pub player: &'c mut Player<'a>,
    pub demand: &'c Demand,
    pub rng: &'c mut SimRng,
    /// Whether the protocol relies on it to send an unanswered request again.
    pub retries: bool,
    pub phase: Phase,
    begin_ms: u64,
    /// The index of the phase's first call.
    pub first_call: usize,
    /// The nodes that it asks, each with its calls of this phase. A request with a fixed target has only one entry.
    targets: Vec<(String, Vec<usize>)>,
    /// The expectations that show the request's effect, with their time; `None` until they are met.
    pub shown: Option<Vec<String>>,
    /// Whether each node has served it in the phase before.
    pub is_symmetric: bool,
}

impl<'c, 'a> Client<'c, 'a> {
    pub fn new(player: &'c mut Player<'a>, demand: &'c Demand, targets: Vec<String>, rng: &'c mut SimRng) -> Self {
        let mut client = Self {
            retries: declares(player.info, &Exception::ClientsRetry),
            player,
            demand,
            rng,
            phase: Phase::First,
            begin_ms: 0,
            first_call: 0,
            targets: Vec::new(),
            shown: None,
            is_symmetric: false,
        };
        client.turn_to(targets);
        client
    }

    /// From now on it asks these nodes.
    pub fn turn_to(&mut self, nodes: Vec<String>) {
        self.targets = nodes.into_iter().map(|node| (node, Vec::new())).collect();
    }

    pub fn is_one_shot(&self) -> bool {
        self.player.info.loaded.as_ref().is_some_and(|plugin| plugin.is_one_shot())
    }

    /// Asks until nothing is lacking, or it gives up. If `is_brief`, that is after one round.
    pub fn serve(&mut self, phase: Phase, is_brief: bool) -> Result<Option<Lack>, Diagnostic> {
        self.begin(phase);
        let Demand { backoff, is_alone, is_passive, is_reliable, .. } = *self.demand;
        let is_recovered = phase == Phase::Recovered;
        let mut idle_rounds = 0;
        let mut idle_since_ms = self.begin_ms;
        for round in 0..ROUNDS_MAX {
            let score = self.score();
            // A proof without a request of its own needs the workload's from the start.
            let needs_work = round > 0 || (is_recovered && self.demand.ask.request.is_empty());
            if needs_work && !is_alone && !self.awaits_only_properties() {
                self.unblock();
            }
            if !is_passive && (round == 0 || !(is_reliable || phase == Phase::Lossy)) {
                self.ask_round(phase == Phase::Together && round == 0, idle_rounds)?;
            }
            self.wait(if is_brief { backoff.convergence_ms } else { backoff.wait_ms(idle_rounds) });
            idle_rounds += 1;
            if !is_recovered && self.score() > score {
                idle_rounds = 0;
                idle_since_ms = self.player.now_ms;
            }
            let is_late = self.player.now_ms - idle_since_ms >= backoff.limit_ms;
            let gives_up = is_brief || (is_late && (is_recovered || idle_rounds > ALL_AGAIN_ROUND));
            if gives_up || self.lack().is_none() || self.player.runner.is_stopped() {
                break;
            }
        }
        Ok(self.lack())
    }

    fn begin(&mut self, phase: Phase) {
        if phase != Phase::Retry || self.demand.is_symmetric.is_some() {
            self.is_symmetric = self.demand.is_symmetric.unwrap_or_else(|| self.is_served_everywhere());
        }
        self.phase = phase;
        self.begin_ms = self.player.now_ms;
        self.first_call = self.player.calls.len();
        self.targets.iter_mut().for_each(|(_, tries)| tries.clear());
        let Ask { request, shows, .. } = &self.demand.ask;
        let needs_answer = phase == Phase::Recovered && !request.is_empty();
        self.shown = (shows.is_empty() && !needs_answer).then(Vec::new);
        self.player.runner.tries.clear();
    }

    /// Whether each node has served it in this phase, and would do so again.
    pub fn is_served_everywhere(&self) -> bool {
        !self.is_one_shot() && self.targets.iter().all(|(_, tries)| self.has_success(tries))
    }

    fn awaits_only_properties(&self) -> bool {
        self.phase == Phase::Recovered && self.shown.is_some()
    }

    /// Whether a node still has a request of this phase with this verb. It gets no second one, because a stalled node may
    /// retransmit for each, and the run would take minutes. But faults may have lost it, so after recovery the client gives
    /// up on it, ever more seldom.
    fn awaits(&self, node: &str, verb: &str) -> bool {
        let is_given_up = |call: &Call| {
            let patience_ms = call.sent_ms - self.begin_ms + self.demand.backoff.convergence_ms;
            self.phase == Phase::Recovered && self.player.now_ms - call.sent_ms >= patience_ms
        };
        let is_awaited = |call: &Call| call.node == node && call.verb() == verb && call.is_open() && !is_given_up(call);
        self.player.calls[self.first_call..].iter().any(is_awaited)
    }

    /// Grows when one more node has served it, or a request that was queued before has succeeded.
    fn score(&self) -> usize {
        let earlier = self.player.calls[..self.first_call].iter().filter(|call| call.is_done()).count();
        earlier + self.targets.iter().filter(|(_, tries)| self.has_success(tries)).count()
    }

    fn has_success(&self, tries: &[usize]) -> bool {
        tries.iter().any(|index| self.player.calls[*index].is_done())
    }

    /// The try that a node owes an answer to.
    fn owed(&self, tries: &[usize]) -> Option<usize> {
        let from = if self.phase.needs_only_last_try() { tries.len().saturating_sub(1) } else { 0 };
        tries[from..].iter().copied().find(|index| self.player.calls[*index].is_open())
    }

    fn lack(&self) -> Option<Lack> {
        let ask = &self.demand.ask;
        if self.phase == Phase::Recovered {
            return (self.shown.is_none() || self.player.runner.failing().is_some()).then_some(Lack::Effect);
        }
        if ask.may_block && (self.demand.is_passive || self.phase == Phase::Lossy) {
            return None;
        }
        if self.demand.is_passive {
            let is_asked = |call: &Call| self.targets.iter().any(|(node, _)| *node == call.node);
            let is_owed = |call: &Call| {
                call.is_open() && !call.is_lost && call.verb() == self.demand.ask.verb() && is_asked(call)
            };
            return self.player.calls.iter().position(is_owed).map(Lack::Answer);
        }
        if self.phase == Phase::Lossy {
            return self.targets.iter().find_map(|(_, tries)| self.owed(tries)).map(Lack::Answer);
        }
        let effect = self.shown.is_none().then_some(Lack::Effect);
        // Where the first request decides, a fault or a rival may rightly make it fail.
        let may_refuse = self.is_one_shot() && self.phase != Phase::First;
        if self.demand.ask.request.is_empty() || (may_refuse && !self.demand.ask.shows.is_empty()) {
            return effect;
        }
        let may_refuse = may_refuse || ask.may_refuse;
        if self.demand.keeps_down {
            // A request that is only for a node that is down cannot even be sent.
            let is_asked = self.targets.iter().any(|(_, tries)| !tries.is_empty());
            let is_served = may_refuse || self.targets.iter().any(|(_, tries)| self.has_success(tries));
            let lack = if self.demand.ask.shows.is_empty() { (!is_served).then_some(Lack::Success) } else { effect };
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

    fn ask_round(&mut self, is_together: bool, idle_rounds: u32) -> Result<(), Diagnostic> {
        let lacks_effect = matches!(self.lack(), Some(Lack::Effect));
        // After recovery, a client with only one node need not wait before it turns to the next.
        let has_pauses = !is_together && (self.phase != Phase::Recovered || self.targets.len() > 1);
        for index in 0..self.targets.len() {
            let (node, tries) = &self.targets[index];
            let is_due = match self.has_success(tries) {
                true => idle_rounds == ALL_AGAIN_ROUND || lacks_effect,
                false => {
                    let is_resent = self.phase.needs_only_last_try() || (self.phase == Phase::First && self.retries);
                    is_resent || self.owed(tries).is_none()
                }
            };
            if !is_due || self.awaits_only_properties() {
                continue;
            }
            let node = node.clone();
            let call = if self.phase == Phase::Recovered { self.prove(&node)? } else { self.ask(&node)? };
            let Some(call) = call else { continue };
            self.targets[index].1.push(call);
            if self.phase == Phase::Lossy {
                self.lose_messages();
            }
            if has_pauses {
                self.await_answer(call, idle_rounds);
                self.look();
            }
        }
        Ok(())
    }

    fn lose_messages(&mut self) {
        let Self { player, rng, .. } = self;
        player.wait_for_hops(rng);
        Faults::default().inject("drop {messages}", player.now_ms, &mut player.runner, rng);
    }

    /// One try at a node, unless the request has a fixed target.
    pub fn ask(&mut self, node: &str) -> Result<Option<usize>, Diagnostic> {
        let ask = &self.demand.ask;
        let number = self.player.runner.fresh_value;
        if self.shown.is_none() {
            let shows = self.fill(ask.shows, node, number);
            self.player.runner.watch_try(vec![shows])?;
        }
        Ok(self.send(&ask.request, node, number))
    }

    /// One try that has to be both answered and shown.
    fn prove(&mut self, node: &str) -> Result<Option<usize>, Diagnostic> {
        let Demand { ask, names, is_alone, .. } = self.demand;
        let Player { runner, .. } = &*self.player;
        // A node that forwards requests may give up on each answer. Its client then turns to the leader.
        let has_effect = runner.tries.iter().any(|it| runner.unmet(&it[..it.len().min(1)]).is_none());
        let leader = self.player.leader().filter(|leader| has_effect && names.contains(leader));
        let node = leader.as_deref().unwrap_or(node);
        let number = runner.fresh_value;
        let values = self.values(node, number);
        let mut shows = expand(ask.shows, &values, self.rng);
        let running = self.player.running(names);
        if running != self.player.running_nodes() {
            shows = shows.replacen(" everyone ", &format!(" {} ", running.join(" ")), 1);
        }
        let mut line = expand(&ask.request, &values, self.rng);
        if shows.is_empty() && self.player.resolve(&line).is_none() {
            // No node has the role that it names.
            line = RequestLine::read(&line).to(node).to_string();
        }
        let mut texts = Vec::from_iter(Some(shows).filter(|shows| !shows.is_empty()));
        if let Some(request) = self.player.resolve(&line) {
            if !is_alone && self.awaits(&request.node, ask.verb()) {
                return Ok(None);
            }
            // A log may show a request that is never committed. But where the first request decides, a refusal can be right.
            if !self.is_one_shot() {
                texts.push(format!("{} is done", request.answer()));
            } else if texts.is_empty() {
                texts.push(format!("not {} is pending", request.answer()));
            }
        }
        self.player.runner.watch_try(texts)?;
        let call = self.player.send(&line, number);
        // Even a try that reaches no node uses up its value, or a later one could show for it without any answer.
        self.player.runner.fresh_value = number + 1;
        Ok(call)
    }

    /// The nodes that have to show a request.
    fn members(&self) -> Vec<String> {
        let down = if self.demand.keeps_down { self.player.down_nodes() } else { Vec::new() };
        self.demand.names.iter().filter(|name| !down.contains(name)).cloned().collect()
    }

    fn others(&self, node: &str) -> Vec<String> {
        self.members().into_iter().filter(|name| name != node).collect()
    }

    fn values(&self, node: &str, number: u64) -> Vec<(&'static str, String)> {
        let mut values = request_values(number);
        values.push(("node", node.to_owned()));
        values.extend([("nodes", self.members().join(" ")), ("others", self.others(node).join(" "))]);
        values
    }

    pub fn fill(&mut self, template: &str, node: &str, number: u64) -> String {
        let others = self.others(node);
        let mut values = self.values(node, number);
        values.push(("other", pick(self.rng, &others).map_or(node, String::as_str).to_owned()));
        expand(template, &values, self.rng)
    }

    pub fn send(&mut self, template: &str, node: &str, number: u64) -> Option<usize> {
        let line = self.fill(template, node, number);
        self.player.send(&line, number)
    }

    fn await_answer(&mut self, call: usize, idle_rounds: u32) {
        let backoff = self.demand.backoff;
        // The recovery test has slow networks, on which a fixed wait would let the client's own tries race in each round.
        let ms =
            if self.phase == Phase::Recovered { backoff.wait_ms(idle_rounds) / backoff.looks } else { ANSWER_MS_MAX };
        self.player.wait_until(ms, &|player| !player.calls[call].is_open());
        self.player.wait(PAUSE_MS);
    }

    /// Sends each other kind of request to each node that has answered the last one.
    pub fn unblock(&mut self) {
        let own_verb = self.demand.ask.verb();
        let mut sent = Vec::new();
        for steps in requests_by_action(self.player.info) {
            for step in &steps {
                let verb = first_word(step).0;
                if verb == own_verb || sent.contains(step) {
                    continue;
                }
                sent.push(step.clone());
                for node in &targets_of(self.player.info, &self.demand.names, step, &[]) {
                    if self.awaits(node, verb) {
                        continue;
                    }
                    // In `lock {n}; unlock {n}`, the second step needs the value of the first.
                    let first_verb = first_word(&steps[0]).0;
                    let is_first = |call: &&Call| call.node == *node && call.verb() == first_verb && call.is_done();
                    let first = self.player.calls.iter().rfind(is_first).filter(|_| verb != first_verb);
                    let number = first.map_or(self.player.runner.fresh_value, |call| call.number);
                    self.send(step, node, number);
                    self.player.wait(PAUSE_MS);
                }
            }
        }
    }

    /// Waits this long, unless nothing is lacking earlier.
    fn wait(&mut self, ms: u64) {
        let Backoff { looks, look_ms_min, .. } = self.demand.backoff;
        let end_ms = self.player.now_ms + ms;
        // Even if nothing is lacking, the cluster has to run after the healing before its properties count.
        let has_not_run = |client: &Self| client.phase == Phase::Recovered && client.player.now_ms == client.begin_ms;
        while self.player.now_ms < end_ms && (has_not_run(self) || self.lack().is_some()) {
            self.player.wait(look_ms_min.max(ms / looks));
            self.look();
        }
    }

    fn look(&mut self) {
        let Player { runner, now_ms, .. } = &*self.player;
        if self.shown.is_none()
            && let Some(met) = runner.tries.iter().find(|it| runner.unmet(it).is_none())
        {
            self.shown = Some(met.iter().map(|it| format!("at {}ms {}", now_ms - 1, it.text)).collect());
        }
    }
}
