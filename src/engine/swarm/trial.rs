//! What the recovery test and the churn test share: they demand that the protocol's proof succeeds, and judge the run. They
//! differ only in what happens before that.

use super::Swarm;
use crate::info::PropertyKind;
use crate::network::SimRng;
use crate::node::write_duration_ms;
use crate::scenario::{Diagnostic, stepper::why_fails};
use crate::timed::client::{Ask, Backoff, Client, Demand, Phase};
use crate::timed::coverage::UNJUDGED_HISTORY;
use crate::timed::plan::Plan;
use crate::timed::player::{Player, Start};
use crate::timed::script::{ENDS, Judged, Violation};
use crate::timed::settle::convergence_ms;
use crate::timed::shrink::Shrinker;
use crate::timed::template::expand;
use crate::timed::workload::{DrawnNodes, draw_request, receivers};
use crate::timed::{Coverage, FaultPolicy, Outcome, Reason, RequestLine, runner::Deadlines};
use crate::timeline::FRAMES_MAX;
use crate::view::Proof;

/// The client first retries after this many round trips.
const RETRY_ROUND_TRIPS: u64 = 4;
const RETRY_MS_MIN: u64 = 200;

/// The run with the fewest of its moves that violates the same property, of at most `tries_max` others that are played.
pub fn with_fewer_moves<A: Clone, S: Clone>(
    plan: &Plan<A, S>,
    judged: Judged,
    tries_max: usize,
    play: impl Fn(&Plan<A, S>) -> Result<Judged, Diagnostic>,
) -> Judged {
    if judged.violated().is_none() {
        return judged;
    }
    let replay = &|plan: &Plan<A, S>, best: &Judged| play(plan).ok().filter(|it| it.violated() == best.violated());
    let mut shrinker = Shrinker { run: plan.clone(), failure: judged, replay };
    shrinker.remove_moves(tries_max);
    shrinker.failure
}

pub struct Stall {
    pub violation: Violation,
    /// The property that still fails, unless a request does.
    pub property: Option<&'static str>,
}

pub struct Trial<'a> {
    swarm: &'a Swarm,
    pub player: Player<'a>,
    pub proof: Proof,
    /// Why a stall would not be the protocol's fault. Nothing excuses a violated invariant.
    pub excuse: Option<Reason>,
    /// The node that was last asked, which leads in a protocol without a leader.
    pub asked: Option<String>,
    /// The expectations that show that the client was served.
    shown: Vec<String>,
    pub stall: Option<Stall>,
}

impl<'a> Trial<'a> {
    pub fn new(swarm: &'a Swarm, start: &'a Start, policy: &'a FaultPolicy, properties: Vec<&'static str>) -> Self {
        let proof = swarm.tolerance().proof.unwrap_or(swarm.info.proof);
        let mut coverage = Coverage::new(&start.scenario, &properties, proof.ask, !proof.shows.is_empty());
        if !proof.shows.is_empty() {
            coverage.clear(&UNJUDGED_HISTORY);
        }
        let mut player = Player::new(start, policy, properties, Deadlines::UnlessPaused);
        player.runner.coverage = Some(coverage);
        player.runner.limit_events(FRAMES_MAX as u64 - start.world().frame() - 1);
        Self { swarm, player, proof, excuse: None, asked: None, shown: Vec::new(), stall: None }
    }

    pub fn is_over(&self) -> bool {
        self.player.runner.is_stopped() || self.stall.is_some()
    }

    pub fn judge(&mut self) -> Judged {
        let runner = &mut self.player.runner;
        let time_ms = runner.world().now_ms();
        let violation = |expected, message| Outcome::Violated(Violation { expected, message, time_ms });
        let violated = runner.violation.map(|it| it.property);
        let why = violated.and_then(|id| why_fails(&runner.run, id)).unwrap_or_default();
        let is_invariant =
            |id| self.swarm.info.properties.iter().any(|it| it.id == id && it.kind == PropertyKind::Safety);
        let property = violated.or(self.stall.as_ref().and_then(|stall| stall.property)).map(str::to_owned);
        let outcome = match (violated, self.stall.take(), self.excuse) {
            (Some(id), ..) if is_invariant(id) => violation(format!("from 0s property {id}"), why),
            (_, None, _) if !runner.is_stopped() => runner.conclude(),
            (.., Some(excuse)) => Outcome::Undecided(excuse),
            (Some(id), ..) => violation(format!("property {id}"), format!("{why} Its deadline has passed.")),
            (None, Some(stall), _) => Outcome::Violated(stall.violation),
            (None, None, _) => violation(ENDS.to_owned(), format!("It has reached {FRAMES_MAX} frames.")),
        };
        let mut expectations = outcome.violation().map_or(self.shown.clone(), |it| vec![it.expected.clone()]);
        expectations.retain(|expected| expected != ENDS);
        let end_ms = if runner.is_stopped() { time_ms } else { self.player.now_ms - 1 };
        let script = self.player.schedule(end_ms, expectations).to_string();
        Judged { property, ..Judged::new(script, outcome, self.player.world().frame()) }
    }

    /// The time in which the cluster should converge with its settings.
    pub fn convergence_ms(&self) -> u64 {
        convergence_ms(&self.swarm.info, &self.swarm.workload, self.player.world())
    }

    /// Sends a request of the workload to one of these nodes.
    pub fn request(&mut self, rng: &mut SimRng, names: &[String]) {
        // A node's part follows from its place among all nodes.
        let has_parts = !self.swarm.info.system_model().parts.is_empty();
        let names = if has_parts { names.to_vec() } else { self.player.running(names) };
        if !names.is_empty()
            && let Some(request) = draw_request(&self.swarm.info, &names, self.player.runner.fresh_value, rng)
        {
            self.player.act(&request.to_string());
            self.asked = Some(request.receiver);
        }
    }

    /// Has the client send the proof's request to these nodes until they all show one and all properties hold.
    pub fn serve(&mut self, rng: &mut SimRng, names: &[String], limit_ms: u64) -> Result<(), Diagnostic> {
        let mut candidates = self.player.running(names);
        candidates.retain(|name| receivers(&self.swarm.info, names, self.proof.ask).contains(&name));
        let node = DrawnNodes::draw(rng, if candidates.is_empty() { names } else { &candidates }).node;
        // Without an expectation the answer has to show it, and a node may refuse in favour of another.
        let is_bare = self.proof.shows.is_empty();
        let others = candidates.iter().filter(|other| is_bare && **other != node).cloned();
        let targets = [node.clone()].into_iter().chain(others).collect();
        let demand = self.demand(names, limit_ms);
        let begin_ms = self.player.now_ms;
        let mut client = Client::new(&mut self.player, &demand, targets, rng);
        let lack = client.serve(Phase::Recovered, false)?;
        let is_shown = client.shown.is_some();
        self.shown = client.shown.unwrap_or_default();
        if lack.is_none() || self.player.runner.is_stopped() || (!is_shown && self.ask_all(rng, &candidates)?) {
            return Ok(());
        }
        let Player { runner, now_ms, .. } = &self.player;
        let waited = write_duration_ms(now_ms - begin_ms);
        let unmet = runner.tries.last().filter(|_| !is_shown).and_then(|last| runner.unmet(last));
        let property = runner.failing().filter(|_| unmet.is_none());
        let (expected, message) = match (unmet, property) {
            (Some(it), _) if runner.tries.len() == 1 => (it.text.clone(), format!("It does not show after {waited}.")),
            (Some(it), _) => (it.text.clone(), format!("None of {} tries succeeded in {waited}.", runner.tries.len())),
            (None, id) => (format!("property {}", id.unwrap_or_default()), format!("It still fails after {waited}.")),
        };
        let message = format!("{message} The network is whole, and no configuration warning explains it.");
        self.stall = Some(Stall { violation: Violation { expected, message, time_ms: now_ms - 1 }, property });
        Ok(())
    }

    fn demand(&self, names: &[String], limit_ms: u64) -> Demand {
        let first_ms = (RETRY_ROUND_TRIPS * self.player.round_trip_ms()).max(RETRY_MS_MIN);
        let convergence_ms = self.convergence_ms();
        Demand {
            ask: Ask::strictly(self.proof),
            names: names.to_vec(),
            backoff: Backoff { first_ms, factor: 2, convergence_ms, looks: 4, look_ms_min: 1, limit_ms },
            // Another request could overwrite what the proof's has to show.
            is_alone: !self.proof.shows.is_empty() && !self.proof.ask.is_empty(),
            is_passive: false,
            is_reliable: self.swarm.tolerance().is_reliable,
            keeps_down: true,
            is_symmetric: None,
        }
    }

    /// A last try for a plug-in's client that does not know whom to ask. Fixed code serves it, whichever node leads then,
    /// so the script can be kept as a test. Returns whether it has succeeded.
    fn ask_all(&mut self, rng: &mut SimRng, nodes: &[String]) -> Result<bool, Diagnostic> {
        let Some(first) = nodes.first().filter(|_| self.swarm.info.loaded.is_some() && !self.swarm.is_one_shot())
        else {
            return Ok(false);
        };
        let values = [("node", first.clone()), ("n", self.player.runner.fresh_value.to_string())];
        let line = RequestLine::read(&expand(self.proof.ask, &values, rng));
        let is_bare = self.proof.shows.is_empty();
        let is_lost = is_bare || self.player.resolve(&line.to_string()).is_none();
        if !is_lost || !line.has_receiver() {
            return Ok(false);
        }
        let words = line.words;
        self.player.runner.watch_try(vec![format!("answer {words} at any is done")])?;
        nodes.iter().for_each(|node| self.player.act(&format!("{words} at {node}")));
        self.player.wait(self.convergence_ms());
        let runner = &mut self.player.runner;
        let is_served = runner
            .tries
            .pop_if(|last| last.iter().all(|it| it.condition.holds(runner.run.world(), it.counter, &|_| false)))
            .is_some();
        Ok(is_served && is_bare)
    }
}
