//! Plays a plan of the recovery test, judges it, and writes the script that replays it.

use super::plan::{Act, Move, Plan};
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::model::Presentation;
use crate::network::SimRng;
use crate::node::write_duration_ms;
use crate::registry::Registry;
use crate::scenario::{Diagnostic, Scenario, excuses_stall, play_up_to, read_line, read_with, stepper::why_fails};
use crate::swarm::{READY_MS, Swarm};
use crate::timed::coverage::UNJUDGED_HISTORY;
use crate::timed::script::{ENDS, Judged, Violation};
use crate::timed::template::{chance, expand, pick};
use crate::timed::workload::{draw_nodes, draw_request, receivers};
use crate::timed::{Coverage, Outcome, Reason, Runner, Schedule, fault_kinds::CUT, runner::Deadlines};
use crate::timeline::{FRAMES_MAX, Timeline};
use crate::view::Proof;
use crate::world::{Action, World};

/// The share of faults that aim at the leader.
const AIM_PERCENT: u32 = 60;
/// A request may take this many convergence timeouts. Randomised timeouts give no hard bound, and only a run that fails
/// waits this long.
const TIMEOUTS_MAX: u64 = 10;
/// The client first retries after this many round trips, and then doubles its wait up to the convergence timeout.
const RETRY_ROUND_TRIPS: u64 = 4;
const RETRY_MS_MIN: u64 = 200;
/// How often the cluster is looked at between two tries. Reading cells after every step would be slow.
const LOOKS_PER_TRY: u64 = 4;
/// A run whose stall is excused gives up after this many events.
const WARNED_EVENTS_MAX: u64 = 10_000;

/// Plays a plan with these moves in place of its own. A stall or an abort that a warning excuses has only tested the
/// invariants, so the plan is then played on a network that is fast enough to have no warning.
pub fn play(swarm: &Swarm, registry: &Registry, plan: &Plan, moves: &[Move]) -> Result<Judged, Diagnostic> {
    let judged = play_after(&plan.head, swarm, registry, plan, moves)?;
    if !matches!(judged.outcome.reason(), Some(Reason::Excused | Reason::NoProgress)) {
        return Ok(judged);
    }
    let (_, slow) = start(&plan.head, registry, plan)?;
    if !excuses_stall(slow.world()) {
        return Ok(judged);
    }
    let slow_ms = slow.world().network().options.latency_ms;
    let mut latency_ms = slow_ms / 2;
    while latency_ms > 0 {
        let head = plan.head.replace(&format!(" latency={slow_ms}ms"), &format!(" latency={latency_ms}ms"));
        if !excuses_stall(start(&head, registry, plan)?.1.world()) {
            return play_after(&head, swarm, registry, plan, moves);
        }
        latency_ms /= 2;
    }
    Ok(judged)
}

fn start(head: &str, registry: &Registry, plan: &Plan) -> Result<(Scenario, Timeline<Erased>), Diagnostic> {
    let scenario = read_with(registry, &format!("{head}run 0ms"), None)?;
    let (timeline, _) = play_up_to(&scenario, plan.seed, usize::MAX)?;
    Ok((scenario, timeline))
}

fn play_after(
    head: &str,
    swarm: &Swarm,
    registry: &Registry,
    plan: &Plan,
    moves: &[Move],
) -> Result<Judged, Diagnostic> {
    let (scenario, start) = start(head, registry, plan)?;
    let proof = swarm.tolerance().proof.unwrap_or(swarm.info.proof);
    let mut properties = Vec::from_iter(swarm.info.properties.iter().map(|it| it.id));
    properties.retain(|id| !swarm.workload.excluded_properties.contains(id));
    let mut coverage = Coverage::new(&scenario, &properties, proof.ask, !proof.shows.is_empty());
    if !proof.shows.is_empty() {
        coverage.clear(&UNJUDGED_HISTORY);
    }
    let events = 0.into();
    let mut runner =
        Runner::new((&scenario, &plan.policy, start.here().clone()), properties, Deadlines::UnlessPaused, &events);
    runner.coverage = Some(coverage);
    let is_warned = excuses_stall(runner.world());
    runner.limit_events(if is_warned { WARNED_EVENTS_MAX } else { FRAMES_MAX as u64 - runner.world().frame() - 1 });
    let mut run =
        Recovery { swarm, plan, runner, proof, is_warned, history: History { now_ms: 1, ..History::default() } };
    run.play(moves)?;
    run.judge(head).controlled(&scenario, run.runner.coverage.unwrap_or_default())
}

#[derive(Default)]
struct History {
    /// The time of the next line. Everything before it has been played.
    now_ms: u64,
    requests: usize,
    /// The node that was last asked, which leads in a protocol without a leader.
    asked: Option<String>,
    /// The nodes that have ever crashed.
    crashed: Vec<String>,
    /// The expectations that show that the client was served, or why it was not.
    shown: Vec<String>,
    stall: Option<Violation>,
}

struct Recovery<'a> {
    swarm: &'a Swarm,
    plan: &'a Plan,
    runner: Runner<'a>,
    proof: Proof,
    /// Whether a configuration warning excuses a stall. None excuses a violated invariant.
    is_warned: bool,
    history: History,
}

impl Recovery<'_> {
    fn play(&mut self, moves: &[Move]) -> Result<(), Diagnostic> {
        let rng = &mut SimRng::new(self.plan.choices_seed);
        for clock in self.plan.policy.drifting_clocks(&self.plan.names, rng) {
            self.act(&clock);
        }
        // A cluster has to form before it can recover, unless its first request decides everything.
        if self.swarm.is_one_shot() {
            self.wait(READY_MS);
            self.request(rng);
            if self.world().network().envelopes_len() == 0 {
                self.request(rng);
            }
            self.wait(rng.between(1, 1 + self.round_trip_ms()));
        } else {
            self.serve(rng)?;
        }
        if self.history.stall.is_some() {
            return Ok(());
        }
        if self.swarm.info.tolerance.is_none() {
            self.runner.deadlines = Deadlines::Never;
        }
        for one in moves {
            self.take(*one);
        }
        self.leave_down(rng);
        // With no node down, no request might meet a fault otherwise.
        if self.plan.down == 0 && !self.swarm.is_one_shot() {
            self.take(Move { act: Act::Links(CUT), seed: self.plan.seed });
            self.take(Move { act: Act::Request, seed: self.plan.seed });
        }
        self.act("merge");
        if self.world().network().options.loss > 0 {
            self.act("network loss=0%");
        }
        for template in self.swarm.workload.recovery {
            for node in self.nodes(true).into_iter().take(if template.contains("{node}") { usize::MAX } else { 1 }) {
                self.act(&expand(template, &[("node", node)], rng));
            }
        }
        self.runner.deadlines = Deadlines::UnlessPaused;
        self.serve(rng)
    }

    fn judge(&mut self, head: &str) -> Judged {
        let time_ms = self.world().now_ms();
        let violation = |expected, message| Outcome::Violated(Violation { expected, message, time_ms });
        let violated = self.runner.violation.map(|it| it.property);
        let why = violated.and_then(|id| why_fails(&self.runner.run, id)).unwrap_or_default();
        let is_invariant =
            |id| self.swarm.info.properties.iter().any(|it| it.id == id && it.kind == PropertyKind::Safety);
        let outcome = match (violated, self.history.stall.take()) {
            (Some(id), _) if is_invariant(id) => violation(format!("from 0s property {id}"), why),
            (_, None) if !self.runner.is_stopped() => self.runner.conclude(),
            _ if self.is_warned => Outcome::Undecided(Reason::Excused),
            (Some(id), _) => violation(format!("property {id}"), format!("{why} Its deadline has passed.")),
            (None, Some(stall)) => Outcome::Violated(stall),
            (None, None) => violation(ENDS.to_owned(), format!("It has reached {FRAMES_MAX} frames.")),
        };
        let mut expectations = outcome.violation().map_or(self.history.shown.clone(), |it| vec![it.expected.clone()]);
        expectations.retain(|expected| expected != ENDS);
        let end_ms = Some(if self.runner.is_stopped() { time_ms } else { self.history.now_ms - 1 });
        let lines = self.runner.lines.clone();
        let schedule = Schedule { header: head.to_owned(), lines, end_ms, expectations, verdict: String::new() };
        Judged::new(schedule.to_string(), outcome, self.world().frame())
    }

    fn world(&self) -> &World<Erased> {
        self.runner.world()
    }

    /// The nodes that are up, or those that are down.
    fn nodes(&self, is_up: bool) -> Vec<String> {
        let meant = self.world().machines().filter(|(_, machine)| machine.state().is_some() == is_up);
        meant.map(|(node, _)| self.world().roster().name(node).to_owned()).collect()
    }

    fn round_trip_ms(&self) -> u64 {
        let options = &self.world().network().options;
        2 * (options.latency_ms + options.jitter_ms)
    }

    /// The time in which the cluster should converge with its settings.
    fn convergence_ms(&self) -> u64 {
        let world = self.world();
        let declared_ms = self.swarm.info.patience_ms.max(self.swarm.workload.settle_ms.unwrap_or(0) / 2).max(READY_MS);
        let deadlines_ms = (0..self.swarm.info.properties.len()).map(|index| world.deadline_ms(index));
        deadlines_ms.fold(declared_ms + world.slowness_ms(), u64::max)
    }

    /// The node that has the protocol's unique role, if there is exactly one.
    fn leader(&self) -> Option<String> {
        let mut roles = self.swarm.info.roles.iter().filter(|role| role.is_unique);
        roles.find_map(|role| match read_line(self.world(), &format!("crash {}", role.word)) {
            Ok(Action::Crash { node, .. }) => Some(self.world().roster().name(node).to_owned()),
            _ => None,
        })
    }

    /// The values of a fault's template, drawn from these nodes. The leader is a likely `{node}`.
    fn targets(&self, rng: &mut SimRng, names: &[String]) -> Vec<(&'static str, String)> {
        let mut values = draw_nodes(rng, names);
        let drawn = value(&values, "node");
        if chance(rng, AIM_PERCENT)
            && let Some(leader) =
                self.leader().or_else(|| self.history.asked.clone()).filter(|leader| names.contains(leader))
        {
            let swap = |name: &str| match name {
                _ if name == drawn => leader.clone(),
                _ if name == leader => drawn.clone(),
                _ => name.to_owned(),
            };
            for (_, text) in &mut values {
                *text = text.split(' ').map(swap).collect::<Vec<_>>().join(" ");
            }
        }
        let side = value(&values, "nodes");
        let rest = names.iter().map(String::as_str).filter(|name| side.split(' ').all(|other| other != *name));
        values.push(("rest", rest.collect::<Vec<_>>().join(" ")));
        values
    }

    fn take(&mut self, Move { act, seed }: Move) {
        let rng = &mut SimRng::new(seed);
        match act {
            Act::Request => self.request(rng),
            Act::Crash => self.crash(rng),
            Act::Restart => self.restart(rng),
            Act::Links(template) => {
                let values = self.targets(rng, &self.plan.names);
                self.act(&expand(template, &values, rng));
            }
        }
        self.pause(rng, act == Act::Request)
    }

    /// Waits for a few messages, for a few of the protocol's timers or, now and then, until it has backed off.
    fn pause(&mut self, rng: &mut SimRng, is_brief: bool) {
        let timeout_ms = self.swarm.info.patience_ms;
        let messages_ms = 2 * self.round_trip_ms();
        let timers_ms = match rng.between(0, 19) {
            _ if is_brief => 0,
            0..8 => 0,
            8..15 => timeout_ms / 16,
            15..19 => timeout_ms / 4,
            _ => 2 * timeout_ms,
        };
        self.wait(rng.between(1, 1 + messages_ms + timers_ms))
    }

    fn request(&mut self, rng: &mut SimRng) {
        // A node's part follows from its place among all nodes.
        let has_parts = !self.swarm.info.system_model().parts.is_empty();
        let names = if has_parts { self.plan.names.clone() } else { self.nodes(true) };
        self.history.requests += 1;
        if !names.is_empty()
            && let Some(request) = draw_request(&self.swarm.info, &names, self.history.requests, rng)
        {
            self.act(&request);
            self.history.asked = request.rsplit(' ').next().map(str::to_owned);
        }
    }

    fn crash(&mut self, rng: &mut SimRng) {
        let mut candidates = self.nodes(true);
        candidates.retain(|name| self.plan.crashable.contains(name));
        candidates
            .retain(|name| self.history.crashed.len() < self.plan.crashing_max || self.history.crashed.contains(name));
        if candidates.is_empty() {
            return;
        }
        let node = value(&self.targets(rng, &candidates), "node");
        self.act(&format!("crash {node}"));
        if !self.history.crashed.contains(&node) {
            self.history.crashed.push(node);
        }
    }

    fn restart(&mut self, rng: &mut SimRng) {
        if let Some(node) = pick(rng, &self.nodes(false)) {
            self.act(&format!("restart {node}"));
        }
    }

    /// Crashes or restarts nodes until as many are down as the plan says.
    fn leave_down(&mut self, rng: &mut SimRng) {
        let down = self.nodes(false).len();
        for _ in down..self.plan.down {
            self.crash(rng);
            self.pause(rng, false);
        }
        for _ in (self.plan.down..down).filter(|_| self.plan.policy.allows_word("restart")) {
            self.restart(rng);
        }
    }

    /// Sends the proof's request to one node, again and again, until one has succeeded and all properties hold.
    fn serve(&mut self, rng: &mut SimRng) -> Result<(), Diagnostic> {
        let mut candidates = self.nodes(true);
        candidates.retain(|name| receivers(&self.swarm.info, &self.plan.names, self.proof.ask).contains(&name));
        let node = value(&draw_nodes(rng, if candidates.is_empty() { &self.plan.names } else { &candidates }), "node");
        let convergence_ms = self.convergence_ms();
        let begin_ms = self.history.now_ms;
        let mut retry_ms = (RETRY_ROUND_TRIPS * self.round_trip_ms()).max(RETRY_MS_MIN);
        let mut is_served = self.proof.shows.is_empty();
        self.runner.tries.clear();
        while self.history.now_ms - begin_ms < TIMEOUTS_MAX * convergence_ms {
            if !is_served && (self.runner.tries.is_empty() || !self.swarm.tolerance().is_reliable) {
                // A node that forwards requests may give up on each answer. Its client then turns to the leader.
                let has_effect = self.runner.tries.iter().any(|it| self.runner.unmet(&it[..1]).is_none());
                self.ask(rng, &self.leader().filter(|_| has_effect).unwrap_or_else(|| node.clone()))?;
            }
            for _ in 0..LOOKS_PER_TRY {
                self.wait(retry_ms / LOOKS_PER_TRY);
                let Self { runner, history, .. } = self;
                if !is_served && let Some(met) = runner.tries.iter().find(|it| runner.unmet(it).is_none()) {
                    history.shown = met.iter().map(|it| format!("at {}ms {}", history.now_ms - 1, it.text)).collect();
                    is_served = true;
                }
                if runner.is_stopped() || (is_served && runner.failing().is_none()) {
                    return Ok(());
                }
            }
            retry_ms = (2 * retry_ms).min(convergence_ms);
        }
        let Self { runner, history, .. } = self;
        let waited = write_duration_ms(history.now_ms - begin_ms);
        let unmet = runner.tries.last().filter(|_| !is_served).and_then(|last| runner.unmet(last));
        let (expected, message) = match (unmet, runner.failing()) {
            (Some(it), _) if runner.tries.len() == 1 => (it.text.clone(), format!("It does not show after {waited}.")),
            (Some(it), _) => (it.text.clone(), format!("None of {} tries succeeded in {waited}.", runner.tries.len())),
            (None, id) => (format!("property {}", id.unwrap_or_default()), format!("It still fails after {waited}.")),
        };
        let message = format!("{message} The network is whole, and no configuration warning explains it.");
        history.stall = Some(Violation { expected, message, time_ms: history.now_ms - 1 });
        Ok(())
    }

    /// One try of the proof's request.
    fn ask(&mut self, rng: &mut SimRng, node: &str) -> Result<(), Diagnostic> {
        self.history.requests += 1;
        let others = Vec::from_iter(self.nodes(true).into_iter().filter(|name| name != node)).join(" ");
        let values = [("others", others), ("node", node.to_owned()), ("n", self.history.requests.to_string())];
        let mut texts = vec![expand(self.proof.shows, &values, rng)];
        let request = expand(self.proof.ask, &values, rng);
        // A log may show a request that is never committed. But where the first request decides, a refusal can be right.
        if !self.swarm.is_one_shot()
            && let Ok(Action::Request { node, request }) = read_line(self.world(), &request)
        {
            let roster = self.world().roster();
            texts.push(format!("answer {} at {} is done", Erased::write_request(&request, roster), roster.name(node)));
        }
        self.runner.watch_try(texts)?;
        if request.is_empty() {
            self.request(rng)
        } else {
            self.act(&request)
        }
        Ok(())
    }

    fn act(&mut self, words: &str) {
        self.runner.take(self.history.now_ms, words);
    }

    fn wait(&mut self, ms: u64) {
        self.history.now_ms += ms;
        self.runner.run_until(self.history.now_ms - 1);
    }
}

/// The value of a placeholder; empty if it has none.
fn value(values: &[(&str, String)], name: &str) -> String {
    values.iter().find(|(known, _)| *known == name).map(|(_, text)| text.clone()).unwrap_or_default()
}
