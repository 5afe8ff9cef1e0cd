//! Plays a plan of the recovery test, judges it, and writes the script that replays it.

use super::super::{READY_MS, Swarm, Violation, draw_nodes, draw_request, line, targets};
use super::Recovery;
use super::plan::{Act, Move, Plan};
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::model::{Model, Presentation};
use crate::network::SimRng;
use crate::node::{Finding, NodeId, write_duration_ms};
use crate::registry::Registry;
use crate::scenario::coverage::Coverage;
use crate::scenario::stepper::Stepper;
use crate::scenario::{Condition, Diagnostic, config_warnings, read_with};
use crate::timed::fault_kinds;
use crate::timed::template::{chance, expand, pick};
use crate::timeline::FRAMES_MAX;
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

/// Why a run ends early.
enum Stop {
    Violated(Violation),
    /// It has more frames than a script can replay.
    TooLong,
    Invalid(Diagnostic),
}

/// An expectation that is followed from step to step.
struct Watched {
    text: String,
    condition: Condition,
    counter: u64,
}

pub struct Player<'a> {
    swarm: &'a Swarm,
    plan: &'a Plan,
    stepper: Stepper,
    proof: Proof,
    /// The time of the next line. Everything before it has been played.
    now_ms: u64,
    lines: String,
    requests: usize,
    /// The node that was last asked, which leads in a protocol without a leader.
    asked: Option<String>,
    /// The nodes that have ever crashed.
    crashed: Vec<String>,
    /// For each try of the client, what shows that it has succeeded.
    tries: Vec<Vec<Watched>>,
    coverage: Coverage,
    open_requests: Vec<(NodeId, <Erased as Model>::Request)>,
    /// Whether the deadlines of liveness properties count now.
    has_deadlines: bool,
}

impl<'a> Player<'a> {
    /// Plays a plan with these moves in place of its own.
    pub fn play(swarm: &'a Swarm, registry: &Registry, plan: &'a Plan, moves: &[Move]) -> Result<Recovery, Diagnostic> {
        let proof = swarm.tolerance().proof.unwrap_or(swarm.info.proof);
        let mut player = Self {
            swarm,
            plan,
            stepper: Stepper::new(read_with(registry, &plan.head, None)?, plan.seed)?,
            proof,
            now_ms: 0,
            lines: String::new(),
            requests: 0,
            asked: None,
            crashed: Vec::new(),
            tries: Vec::new(),
            coverage: Coverage::default(),
            open_requests: Vec::new(),
            has_deadlines: true,
        };
        let mut outcome = player.wait(1).map(|()| Vec::new());
        let warning = config_warnings(player.world()).into_iter().next().filter(|_| outcome.is_ok());
        if outcome.is_ok() && warning.is_none() {
            outcome = player.run(moves);
        }
        let (violation, expectations) = match outcome {
            Ok(expectations) => (None, expectations),
            Err(Stop::Violated(violation)) => (Some(violation.clone()), vec![violation.expected]),
            Err(Stop::TooLong) => {
                let (expected, message) = ("the run ends".to_owned(), format!("It has reached {FRAMES_MAX} frames."));
                (Some(Violation { expected, message, time_ms: player.stepper.now_ms() }), Vec::new())
            }
            Err(Stop::Invalid(diagnostic)) => return Err(diagnostic),
        };
        let end_ms = violation.as_ref().map_or(player.now_ms - 1, |violation| violation.time_ms);
        let mut script = format!("{}{}{}", plan.head, player.lines, line("run", &format!("{end_ms}ms")));
        script.extend(expectations.iter().map(|expectation| line("expect", expectation)));
        Ok(Recovery { script, violation, warning, events: player.stepper.frame(), coverage: player.coverage })
    }

    /// Returns the expectations that the run meets at its end.
    fn run(&mut self, moves: &[Move]) -> Result<Vec<String>, Stop> {
        let Swarm { info, workload, .. } = self.swarm;
        let rng = &mut SimRng::new(self.plan.choices_seed);
        for clock in fault_kinds::drifting_clocks(info, self.plan.names.iter().map(String::as_str), rng) {
            self.act(&clock)?;
        }
        // A cluster has to form before it can recover, unless its first request decides everything.
        if self.is_one_shot() {
            self.wait(READY_MS)?;
            self.request(rng)?;
            self.wait(rng.between(1, 1 + self.round_trip_ms()))?;
        } else {
            self.serve(rng)?;
        }
        self.has_deadlines = self.swarm.promises_recovery();
        for one in moves {
            self.take(*one)?;
        }
        self.leave_down(rng)?;
        self.act("merge")?;
        if self.world().network().options.loss > 0 {
            self.act("network loss=0%")?;
        }
        let running = self.nodes(true);
        for template in workload.recovery {
            for node in if template.contains("{node}") { &running[..] } else { &running[..1] } {
                self.act(&expand(template, &[("node", node.clone())], rng))?;
            }
        }
        self.has_deadlines = true;
        self.serve(rng)
    }

    fn is_one_shot(&self) -> bool {
        self.swarm.info.loaded.as_ref().is_some_and(|loaded| loaded.is_one_shot())
    }

    fn world(&self) -> &World<Erased> {
        self.stepper.here().world()
    }

    /// The nodes that are up, or those that are down.
    fn nodes(&self, is_up: bool) -> Vec<String> {
        let is_meant =
            |name: &&String| self.world().roster().find(name).is_some_and(|node| self.stepper.is_up(node) == is_up);
        self.plan.names.iter().filter(is_meant).cloned().collect()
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
        roles.find_map(|role| match self.stepper.read(&format!("crash {}", role.word)) {
            Ok(Action::Crash { node, .. }) => Some(self.world().roster().name(node).to_owned()),
            _ => None,
        })
    }

    /// The values of a fault's template, drawn from these nodes. The leader is a likely `{node}`.
    fn targets(&self, rng: &mut SimRng, names: &[String]) -> Vec<(&'static str, String)> {
        let mut values = draw_nodes(rng, names);
        let drawn = value(&values, "node");
        if chance(rng, AIM_PERCENT)
            && let Some(leader) = self.leader().or_else(|| self.asked.clone()).filter(|leader| names.contains(leader))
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

    fn take(&mut self, Move { act, seed }: Move) -> Result<(), Stop> {
        let rng = &mut SimRng::new(seed);
        match act {
            Act::Request => self.request(rng)?,
            Act::Crash => self.crash(rng)?,
            Act::Restart => self.restart(rng)?,
            Act::Links(template) => {
                let values = self.targets(rng, &self.plan.names);
                self.act(&expand(template, &values, rng))?;
            }
        }
        self.pause(rng, act == Act::Request)
    }

    /// Waits for a few messages, for a few of the protocol's timers or, now and then, until it has backed off.
    fn pause(&mut self, rng: &mut SimRng, is_brief: bool) -> Result<(), Stop> {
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

    fn request(&mut self, rng: &mut SimRng) -> Result<(), Stop> {
        // A node's part follows from its place among all nodes.
        let has_parts = !self.swarm.info.system_model().parts.is_empty();
        let receivers = if has_parts { self.plan.names.clone() } else { self.nodes(true) };
        let names: Vec<&str> = receivers.iter().map(String::as_str).collect();
        self.requests += 1;
        if !names.is_empty()
            && let Some(request) = draw_request(&self.swarm.info, &names, self.requests, rng)
        {
            self.act(&request)?;
            self.asked = request.rsplit(' ').next().map(str::to_owned);
        }
        Ok(())
    }

    fn crash(&mut self, rng: &mut SimRng) -> Result<(), Stop> {
        let mut candidates = self.nodes(true);
        candidates.retain(|name| self.plan.crashable.contains(name));
        candidates.retain(|name| self.crashed.len() < self.plan.crashing_max || self.crashed.contains(name));
        if candidates.is_empty() {
            return Ok(());
        }
        let node = value(&self.targets(rng, &candidates), "node");
        self.act(&format!("crash {node}"))?;
        if !self.crashed.contains(&node) {
            self.crashed.push(node);
        }
        Ok(())
    }

    fn restart(&mut self, rng: &mut SimRng) -> Result<(), Stop> {
        pick(rng, &self.nodes(false)).map_or(Ok(()), |node| self.act(&format!("restart {node}")))
    }

    /// Crashes or restarts nodes until as many are down as the plan says.
    fn leave_down(&mut self, rng: &mut SimRng) -> Result<(), Stop> {
        let down = self.nodes(false).len();
        for _ in down..self.plan.down {
            self.crash(rng)?;
            self.pause(rng, false)?;
        }
        for _ in (self.plan.down..down).filter(|_| self.plan.has_restarts) {
            self.restart(rng)?;
        }
        Ok(())
    }

    /// Sends the proof's request to one node, again and again, until one has succeeded and all properties hold. Returns
    /// the expectations that say so.
    fn serve(&mut self, rng: &mut SimRng) -> Result<Vec<String>, Stop> {
        let running = self.nodes(true);
        let mut receivers = running.clone();
        receivers.retain(|name| targets::receivers(&self.swarm.info, &self.plan.names, self.proof.ask).contains(&name));
        let node = value(&draw_nodes(rng, if receivers.is_empty() { &running } else { &receivers }), "node");
        let (convergence_ms, begin_ms) = (self.convergence_ms(), self.now_ms);
        let mut retry_ms = (RETRY_ROUND_TRIPS * self.round_trip_ms()).max(RETRY_MS_MIN);
        let mut shown = Vec::new();
        let mut is_served = self.proof.shows.is_empty();
        while self.now_ms - begin_ms < TIMEOUTS_MAX * convergence_ms {
            if !is_served {
                // A node that forwards requests may give up on each answer. Its client then turns to the leader.
                let has_effect = self.tries.iter().any(|it| self.unmet(&it[..1]).is_none());
                let node = self.leader().filter(|_| has_effect).unwrap_or_else(|| node.clone());
                let others: Vec<&str> = running.iter().map(String::as_str).filter(|name| *name != node).collect();
                self.ask(rng, &[("others", others.join(" ")), ("node", node)])?;
            }
            for _ in 0..LOOKS_PER_TRY {
                self.wait(retry_ms / LOOKS_PER_TRY)?;
                if !is_served && let Some(met) = self.tries.iter().find(|it| self.unmet(it).is_none()) {
                    shown = met.iter().map(|it| format!("at {}ms {}", self.now_ms - 1, it.text)).collect();
                    is_served = true;
                }
                if is_served && self.unsettled().is_none() {
                    self.tries.clear();
                    return Ok(shown);
                }
            }
            retry_ms = (2 * retry_ms).min(convergence_ms);
        }
        let waited = write_duration_ms(self.now_ms - begin_ms);
        let unmet = self.tries.last().filter(|_| !is_served).and_then(|last| self.unmet(last));
        let (expected, message) = match (unmet, self.unsettled()) {
            (Some(it), _) => (it.text.clone(), format!("None of {} tries succeeded in {waited}.", self.tries.len())),
            (None, id) => (format!("property {}", id.unwrap_or_default()), format!("It still fails after {waited}.")),
        };
        let message = format!("{message} The network is whole, and there is no configuration warning.");
        Err(Stop::Violated(Violation { expected, message, time_ms: self.now_ms - 1 }))
    }

    /// One try of the proof's request.
    fn ask(&mut self, rng: &mut SimRng, values: &[(&'static str, String)]) -> Result<(), Stop> {
        self.requests += 1;
        let values = [values, &[("n", self.requests.to_string())]].concat();
        let mut texts = vec![expand(self.proof.shows, &values, rng)];
        let request = expand(self.proof.ask, &values, rng);
        // A log may show a request that is never committed. But where the first request decides, a refusal can be right.
        if !self.is_one_shot()
            && let Ok(Action::Request { node, request }) = self.stepper.read(&request)
        {
            let roster = self.world().roster();
            let words = Erased::write_request(&request, roster);
            texts.push(format!("answer {words} at {} is done", roster.name(node)));
        }
        let watch = |text: String| Ok(Watched { condition: Condition::read(self.world(), &text)?, text, counter: 0 });
        let watched: Result<Vec<Watched>, Diagnostic> = texts.into_iter().map(watch).collect();
        self.tries.push(watched.map_err(Stop::Invalid)?);
        if request.is_empty() { self.request(rng) } else { self.act(&request) }
    }

    /// The first of these expectations that is not met now.
    fn unmet<'w>(&self, watched: &'w [Watched]) -> Option<&'w Watched> {
        watched.iter().find(|it| !it.condition.holds(self.world(), it.counter, &|id| self.fails(id)))
    }

    fn is_promised(&self, id: &str) -> bool {
        !self.swarm.workload.excluded_properties.contains(&id)
    }

    fn fails(&self, id: &str) -> bool {
        let mut properties = self.stepper.here().properties();
        properties.any(|(it, status)| it.id == id && matches!(status.reported(), Finding::Broken { .. }))
    }

    /// A promised property that does not hold now.
    fn unsettled(&self) -> Option<&'static str> {
        self.swarm.info.properties.iter().map(|it| it.id).find(|id| self.is_promised(id) && self.fails(id))
    }

    /// Takes an action, unless it is outside the protocol's model, or impossible now, as a request to a role that no
    /// node has is.
    fn act(&mut self, words: &str) -> Result<(), Stop> {
        let is_excluded = self.stepper.read(words).is_ok_and(|action| !self.world().tolerates(&action));
        if is_excluded || !self.stepper.act(self.now_ms, words) {
            return Ok(());
        }
        self.lines += &line(&format!("at {}ms", self.now_ms), words);
        self.see()
    }

    fn wait(&mut self, ms: u64) -> Result<(), Stop> {
        self.now_ms += ms;
        while self.stepper.advance_before(self.now_ms) {
            self.see()?;
        }
        Ok(())
    }

    /// Judges the latest frame.
    fn see(&mut self) -> Result<(), Stop> {
        let here = self.stepper.here();
        if let Some(step) = here.step() {
            self.coverage.see(step, here.world(), &mut self.open_requests, false);
            for it in self.tries.iter_mut().flatten() {
                it.counter = it.condition.count(it.counter, it.condition.measure(step, here.world()));
            }
        }
        let time_ms = self.stepper.now_ms();
        if self.stepper.frame() >= FRAMES_MAX as u64 {
            return Err(Stop::TooLong);
        }
        if !here.standings().iter().any(|status| status.is_broken) {
            return Ok(());
        }
        let counts = |id: &str, kind| self.is_promised(id) && (self.has_deadlines || kind == PropertyKind::Safety);
        let Some((property, why)) = self.stepper.violation_among(&|it| counts(it.id, it.kind)) else { return Ok(()) };
        let (expected, message) = match property.kind {
            PropertyKind::Safety => (format!("from 0s property {}", property.id), why),
            _ => (format!("property {}", property.id), format!("{why} Its deadline has passed.")),
        };
        Err(Stop::Violated(Violation { expected, message, time_ms }))
    }
}

/// The value of a placeholder; empty if it has none.
fn value(values: &[(&str, String)], name: &str) -> String {
    values.iter().find(|(known, _)| *known == name).map(|(_, text)| text.clone()).unwrap_or_default()
}
