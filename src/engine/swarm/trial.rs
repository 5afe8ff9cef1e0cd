//! A run whose script is written while it is played, and whose client retries until it is served. The recovery test and
//! the churn test differ only in what happens before that.

use std::cell::Cell;

use super::Swarm;
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::model::Presentation;
use crate::network::SimRng;
use crate::node::{NodeId, write_duration_ms};
use crate::registry::Registry;
use crate::scenario::{Diagnostic, Scenario, only_holder, play_up_to, read_line, read_with, stepper::why_fails};
use crate::timed::coverage::{Request, UNJUDGED_HISTORY};
use crate::timed::schedule::first_word;
use crate::timed::script::{ENDS, Judged, Violation};
use crate::timed::settle::convergence_ms;
use crate::timed::template::expand;
use crate::timed::workload::{DrawnNodes, draw_request, receivers};
use crate::timed::{Coverage, FaultPolicy, Header, Outcome, Reason, RequestLine, Runner, Schedule, runner::Deadlines};
use crate::timeline::{Cursor, FRAMES_MAX, Timeline};
use crate::view::Proof;
use crate::world::{Action, World};

/// The client first retries after this many round trips, and then doubles its wait up to the convergence timeout.
const RETRY_ROUND_TRIPS: u64 = 4;
const RETRY_MS_MIN: u64 = 200;
/// How often the cluster is looked at between two tries. Reading cells after every step would be slow.
const LOOKS_PER_TRY: u64 = 4;

/// Starts the nodes of a script's header.
pub fn start(header: &Header, registry: &Registry) -> Result<(Scenario, Timeline<Erased>), Diagnostic> {
    let scenario = read_with(registry, &format!("{header}run 0ms"), None)?;
    let (timeline, _) = play_up_to(&scenario, header.seed, usize::MAX)?;
    Ok((scenario, timeline))
}

/// The run with the fewest of its moves that fails in the same way, of at most `tries_max` others that are played.
pub fn with_fewer_moves<M: Clone>(
    mut best: Judged,
    moves: &[M],
    tries_max: usize,
    play: impl Fn(&[M]) -> Result<Judged, Diagnostic>,
) -> Judged {
    let Some(expected) = best.violated().map(str::to_owned) else { return best };
    let mut attempt =
        |moves: &[M]| play(moves).ok().filter(|it| it.violated() == Some(&expected)).map(|it| best = it).is_some();
    if !attempt(&[]) {
        crate::check::shrink(moves.to_vec(), tries_max, attempt);
    }
    best
}

#[derive(Default)]
pub struct History {
    /// The time of the next line. Everything before it has been played.
    pub now_ms: u64,
    pub requests: usize,
    /// The node that was last asked, which leads in a protocol without a leader.
    pub asked: Option<String>,
    /// The expectations that show that the client was served, or why it was not.
    pub shown: Vec<String>,
    pub stall: Option<Stall>,
}

pub struct Stall {
    pub violation: Violation,
    /// The property that still fails, unless a request does.
    pub property: Option<&'static str>,
}

pub struct Trial<'a> {
    swarm: &'a Swarm,
    pub runner: Runner<'a>,
    pub proof: Proof,
    /// Why a stall would not be the protocol's fault. Nothing excuses a violated invariant.
    pub excuse: Option<Reason>,
    pub history: History,
    /// While a client asks every node: each node and verb for which it awaits an answer, with the request. It sends no
    /// second one, because a stalled node may retransmit for each, and the run would take minutes.
    awaited: Option<Vec<(NodeId, String, Request)>>,
}

impl<'a> Trial<'a> {
    pub fn new(
        swarm: &'a Swarm,
        (scenario, policy, run): (&'a Scenario, &'a FaultPolicy, Cursor<Erased>),
        properties: Vec<&'static str>,
        events: &'a Cell<u64>,
    ) -> Self {
        let proof = swarm.tolerance().proof.unwrap_or(swarm.info.proof);
        let mut coverage = Coverage::new(scenario, &properties, proof.ask, !proof.shows.is_empty());
        if !proof.shows.is_empty() {
            coverage.clear(&UNJUDGED_HISTORY);
        }
        let mut runner = Runner::new((scenario, policy, run), properties, Deadlines::UnlessPaused, events);
        runner.coverage = Some(coverage);
        runner.limit_events(FRAMES_MAX as u64 - runner.world().frame() - 1);
        Self { swarm, runner, proof, excuse: None, awaited: None, history: History { now_ms: 1, ..History::default() } }
    }

    pub fn judge(&mut self, header: &Header) -> Judged {
        let time_ms = self.world().now_ms();
        let violation = |expected, message| Outcome::Violated(Violation { expected, message, time_ms });
        let violated = self.runner.violation.map(|it| it.property);
        let why = violated.and_then(|id| why_fails(&self.runner.run, id)).unwrap_or_default();
        let is_invariant =
            |id| self.swarm.info.properties.iter().any(|it| it.id == id && it.kind == PropertyKind::Safety);
        let property = violated.or(self.history.stall.as_ref().and_then(|stall| stall.property)).map(str::to_owned);
        let outcome = match (violated, self.history.stall.take(), self.excuse) {
            (Some(id), ..) if is_invariant(id) => violation(format!("from 0s property {id}"), why),
            (_, None, _) if !self.runner.is_stopped() => self.runner.conclude(),
            (.., Some(excuse)) => Outcome::Undecided(excuse),
            (Some(id), ..) => violation(format!("property {id}"), format!("{why} Its deadline has passed.")),
            (None, Some(stall), _) => Outcome::Violated(stall.violation),
            (None, None, _) => violation(ENDS.to_owned(), format!("It has reached {FRAMES_MAX} frames.")),
        };
        let mut expectations = outcome.violation().map_or(self.history.shown.clone(), |it| vec![it.expected.clone()]);
        expectations.retain(|expected| expected != ENDS);
        let end_ms = Some(if self.runner.is_stopped() { time_ms } else { self.history.now_ms - 1 });
        let lines = self.runner.lines.clone();
        let schedule = Schedule { header: header.to_string(), lines, end_ms, expectations, verdict: String::new() };
        Judged { property, ..Judged::new(schedule.to_string(), outcome, self.world().frame()) }
    }

    pub fn world(&self) -> &World<Erased> {
        self.runner.world()
    }

    /// The nodes that are up, or those that are down.
    pub fn nodes(&self, is_up: bool) -> Vec<String> {
        let meant = self.world().machines().filter(|(_, machine)| machine.state().is_some() == is_up);
        meant.map(|(node, _)| self.world().roster().name(node).to_owned()).collect()
    }

    pub fn round_trip_ms(&self) -> u64 {
        let options = &self.world().network().options;
        2 * (options.latency_ms + options.jitter_ms)
    }

    /// The time in which the cluster should converge with its settings.
    pub fn convergence_ms(&self) -> u64 {
        convergence_ms(&self.swarm.info, &self.swarm.workload, self.world())
    }

    /// The node that has the protocol's unique role, if there is exactly one.
    pub fn leader(&self) -> Option<String> {
        let mut roles = self.swarm.info.roles.iter().filter(|role| role.is_unique);
        roles.find_map(|role| only_holder(self.world(), &self.swarm.info, role.word)).map(str::to_owned)
    }

    pub fn running(&self, names: &[String]) -> Vec<String> {
        self.nodes(true).into_iter().filter(|name| names.contains(name)).collect()
    }

    /// Sends a request of the workload to one of these nodes.
    pub fn request(&mut self, rng: &mut SimRng, names: &[String]) {
        // A node's part follows from its place among all nodes.
        let has_parts = !self.swarm.info.system_model().parts.is_empty();
        let names = if has_parts { names.to_vec() } else { self.running(names) };
        self.history.requests += 1;
        if !names.is_empty()
            && let Some(request) = draw_request(&self.swarm.info, &names, self.history.requests, rng)
            // It must not take the turn of the proof's request.
            && (self.awaited.is_none() || request.verb() != first_word(self.proof.ask).0)
            && self.claim_turn(&request)
        {
            self.act(&request.to_string());
            self.history.asked = Some(request.receiver);
        }
    }

    /// Makes the network whole, and takes the workload's lines for after the last fault.
    pub fn heal(&mut self, rng: &mut SimRng) {
        self.act("merge");
        if self.world().network().options.loss > 0 {
            self.act("network loss=0%");
        }
        for template in self.swarm.workload.recovery {
            for node in self.nodes(true).into_iter().take(if template.contains("{node}") { usize::MAX } else { 1 }) {
                self.act(&expand(template, &[("node", node)], rng));
            }
        }
    }

    /// Sends the proof's request to one of these nodes until they all show one and all properties hold.
    pub fn serve(&mut self, rng: &mut SimRng, names: &[String], limit_ms: u64) -> Result<(), Diagnostic> {
        let mut candidates = self.running(names);
        candidates.retain(|name| receivers(&self.swarm.info, names, self.proof.ask).contains(&name));
        let node = DrawnNodes::draw(rng, if candidates.is_empty() { names } else { &candidates }).node;
        let convergence_ms = self.convergence_ms();
        let begin_ms = self.history.now_ms;
        let mut retry_ms = (RETRY_ROUND_TRIPS * self.round_trip_ms()).max(RETRY_MS_MIN);
        // Without an expectation the answer has to show it, and a node may refuse in favour of another.
        let is_bare = self.proof.shows.is_empty() && !self.proof.ask.is_empty() && self.swarm.info.loaded.is_some();
        let mut is_served = self.proof.shows.is_empty() && !is_bare;
        self.runner.tries.clear();
        let mut forget_ms = begin_ms;
        while self.history.now_ms - begin_ms < limit_ms {
            // A request may have been lost, so the client gives up on those that are open, ever more seldom.
            if is_bare && self.history.now_ms >= forget_ms {
                self.awaited = Some(Vec::new());
                forget_ms += forget_ms - begin_ms + convergence_ms;
            }
            if !is_served && (self.runner.tries.is_empty() || !self.swarm.tolerance().is_reliable) {
                if is_bare && !self.runner.tries.is_empty() {
                    // The request may wait for another one, as `acquire` does for `release`.
                    names.iter().for_each(|_| self.request(rng, names));
                }
                // A node that forwards requests may give up on each answer. Its client then turns to the leader.
                let has_effect = self.runner.tries.iter().any(|it| self.runner.unmet(&it[..it.len().min(1)]).is_none());
                let leader = self.leader().filter(|leader| has_effect && names.contains(leader));
                self.ask(rng, names, leader.as_ref().unwrap_or(&node))?;
                for other in candidates.iter().filter(|other| is_bare && **other != node) {
                    self.wait(retry_ms / LOOKS_PER_TRY);
                    if self.runner.tries.iter().all(|it| self.runner.unmet(it).is_some()) {
                        self.ask(rng, names, other)?;
                    }
                }
            }
            for _ in 0..LOOKS_PER_TRY {
                self.wait(retry_ms / LOOKS_PER_TRY);
                let Self { runner, history, .. } = self;
                if !is_served && let Some(met) = runner.tries.iter().find(|it| runner.unmet(it).is_none()) {
                    history.shown = met.iter().map(|it| format!("at {}ms {}", history.now_ms - 1, it.text)).collect();
                    is_served = true;
                }
                if runner.is_stopped() || (is_served && runner.failing().is_none()) {
                    self.awaited = None;
                    return Ok(());
                }
            }
            retry_ms = (2 * retry_ms).min(convergence_ms);
        }
        self.awaited = None;
        if !is_served && self.ask_all(rng, &candidates, is_bare)? {
            return Ok(());
        }
        let Self { runner, history, .. } = self;
        let waited = write_duration_ms(history.now_ms - begin_ms);
        let unmet = runner.tries.last().filter(|_| !is_served).and_then(|last| runner.unmet(last));
        let property = runner.failing().filter(|_| unmet.is_none());
        let (expected, message) = match (unmet, property) {
            (Some(it), _) if runner.tries.len() == 1 => (it.text.clone(), format!("It does not show after {waited}.")),
            (Some(it), _) => (it.text.clone(), format!("None of {} tries succeeded in {waited}.", runner.tries.len())),
            (None, id) => (format!("property {}", id.unwrap_or_default()), format!("It still fails after {waited}.")),
        };
        let message = format!("{message} The network is whole, and no configuration warning explains it.");
        history.stall =
            Some(Stall { violation: Violation { expected, message, time_ms: history.now_ms - 1 }, property });
        Ok(())
    }

    /// A last try for a plug-in's client that does not know whom to ask. Fixed code serves it, whichever node leads then,
    /// so the script can be kept as a test. Returns whether it has succeeded.
    fn ask_all(&mut self, rng: &mut SimRng, nodes: &[String], is_bare: bool) -> Result<bool, Diagnostic> {
        let Some(first) = nodes.first().filter(|_| self.swarm.info.loaded.is_some() && !self.swarm.is_one_shot())
        else {
            return Ok(false);
        };
        let values = [("node", first.clone()), ("n", (self.history.requests + 1).to_string())];
        let line = RequestLine::read(&expand(self.proof.ask, &values, rng));
        let is_lost = is_bare || self.resolve(&line).is_none();
        if !is_lost || !line.has_receiver() {
            return Ok(false);
        }
        let words = line.words;
        self.history.requests += 1;
        self.runner.watch_try(vec![format!("answer {words} at any is done")])?;
        nodes.iter().for_each(|node| self.act(&format!("{words} at {node}")));
        self.wait(self.convergence_ms());
        let is_served = self
            .runner
            .tries
            .pop_if(|last| last.iter().all(|it| it.condition.holds(self.runner.run.world(), it.counter, &|_| false)))
            .is_some();
        Ok(is_served && is_bare)
    }

    /// One try of the proof's request.
    fn ask(&mut self, rng: &mut SimRng, names: &[String], node: &str) -> Result<(), Diagnostic> {
        self.history.requests += 1;
        let others = Vec::from_iter(self.running(names).into_iter().filter(|name| name != node)).join(" ");
        let values = [("others", others), ("node", node.to_owned()), ("n", self.history.requests.to_string())];
        let mut shows = expand(self.proof.shows, &values, rng);
        if self.running(names) != self.nodes(true) {
            shows = shows.replacen(" everyone ", &format!(" {} ", self.running(names).join(" ")), 1);
        }
        let mut texts = Vec::from_iter(Some(shows).filter(|shows| !shows.is_empty()));
        let mut request = RequestLine::read(&expand(self.proof.ask, &values, rng));
        if texts.is_empty() && self.resolve(&request).is_none() {
            // No node has the role that it names.
            request = request.to(node);
        }
        if !self.claim_turn(&request) {
            return Ok(());
        }
        // A log may show a request that is never committed. But where the first request decides, a refusal can be right.
        if let Some((node, request)) = self.resolve(&request) {
            let roster = self.world().roster();
            let answer = format!("answer {} at {}", Erased::write_request(&request, roster), roster.name(node));
            if !self.swarm.is_one_shot() {
                texts.push(format!("{answer} is done"));
            } else if texts.is_empty() {
                texts.push(format!("not {answer} is pending"));
            }
        }
        self.runner.watch_try(texts)?;
        if request.words.is_empty() {
            self.request(rng, names)
        } else {
            self.act(&request.to_string())
        }
        Ok(())
    }

    /// The node that would get a request now, and what it would get.
    fn resolve(&self, line: &RequestLine) -> Option<(NodeId, Request)> {
        match read_line(self.world(), &line.to_string()) {
            Ok(Action::Request { node, request }) => Some((node, request)),
            _ => None,
        }
    }

    /// Whether the client may send a request now. If so, it awaits the answer from then on.
    fn claim_turn(&mut self, line: &RequestLine) -> bool {
        let Some((node, request)) = self.awaited.as_ref().and_then(|_| self.resolve(line)) else { return true };
        let (Some(awaited), Some(coverage)) = (&mut self.awaited, &self.runner.coverage) else { return true };
        let verb = line.verb();
        awaited.retain(|(asked, _, request)| coverage.is_open(*asked, request));
        if awaited.iter().any(|(asked, known, _)| *asked == node && known == verb) {
            return false;
        }
        awaited.push((node, verb.to_owned(), request));
        true
    }

    pub fn act(&mut self, words: &str) {
        self.runner.take(self.history.now_ms, words);
    }

    pub fn wait(&mut self, ms: u64) {
        self.history.now_ms += ms;
        self.runner.run_until(self.history.now_ms - 1);
    }
}
