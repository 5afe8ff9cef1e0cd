//! The control run: the cluster of a run that has missed a goal, with no fault at all. If it gets there, the faults were
//! the cause. If even the request of the protocol's proof fails, that is a violation.
//!
//! A client sends that request to each node in turn until it succeeds, and then each of the workload's requests to each
//! node. The run ends as soon as it has all of its goals.

use super::player::{Player, Start};
use super::runner::Deadlines;
use super::script::{Judged, Violation};
use super::settle::{READY_MS, convergence_ms};
use super::template::expand;
use super::workload::{actions_of, node_names, redirected, request_values};
use super::{Coverage, FaultPolicy, Header, Outcome, Reason, Schedule};
use crate::erased::Erased;
use crate::info::ProtocolInfo;
use crate::network::{Options, SimRng};
use crate::scenario::{Diagnostic, Scenario, excuses_stall};

/// What a search reports as the violated property if the request fails.
pub const PROOF: &str = "proof";
/// The same for any other request that is not served.
pub const PROGRESS: &str = "progress";
/// Even without faults a vote may split, so the run is played with up to this many seeds.
const SEEDS: u64 = 3;
/// A small cluster is asked more than once at each node.
const TRIES_MIN: usize = 4;
const EVENTS_PER_NODE_MAX: u64 = 2_000;
/// The client waits this long for the answer to a request of the workload, and then for a few messages more.
const ANSWER_MS_MAX: u64 = 1_000;
const PAUSE_MS: u64 = 100;

/// Whether a failure with this property is a request that is not served.
pub fn is_stall(property: &str) -> bool {
    [PROOF, PROGRESS].contains(&property)
}

/// A control run that has failed.
pub struct Failure {
    /// An invariant, [`PROOF`] or [`PROGRESS`].
    pub property: &'static str,
    pub violation: Violation,
    pub schedule: Schedule,
}

pub struct Control<'a> {
    /// Any scenario of the protocol.
    like: &'a Scenario,
    /// That of the run that it controls.
    header: Header,
    latency_ms: u64,
}

impl Judged {
    /// Completes a generated run, whose `coverage` this is, with a control run if it needs one.
    pub(crate) fn controlled(
        self,
        header: &Header,
        scenario: &Scenario,
        mut coverage: Coverage,
    ) -> Result<Self, Diagnostic> {
        coverage.set_size(header.size());
        let is_open = self.outcome.violation().is_none() && self.outcome.reason().is_none_or(Reason::is_about_requests);
        if !is_open || coverage.has_all_goals() {
            return Ok(Self { sample: coverage.sample(), ..self });
        }
        let latency_ms = scenario.beginning::<Erased>(0)?.network.latency_ms;
        let mut control = Control { like: scenario, header: header.clone(), latency_ms };
        let usual_ms = Options::default().latency_ms;
        let mut is_too_slow = false;
        if !is_one_shot(scenario.info()?) {
            coverage.sample.is_unserved = coverage.lacks(Reason::NoProgress);
        } else if coverage.lacks(Reason::NoProgress) && latency_ms > usual_ms {
            // Nothing else tests the request on this network. But a slow network is a fault, so it may fail there.
            let mut slow = coverage.clone();
            slow.clear_conditions();
            control.play(&mut slow)?;
            is_too_slow = slow.lacks(Reason::NoProgress);
        }
        control.latency_ms = latency_ms.min(usual_ms);
        let failure = control.play(&mut coverage)?;
        let is_minimal = failure.as_ref().is_some_and(|failure| failure.property == PROOF);
        let judged = match failure {
            Some(failure) => self.failed_with(failure),
            None if is_too_slow => Self { outcome: Outcome::Undecided(Reason::NoProgress), ..self },
            None => Self { outcome: coverage.conclude(self.events), ..self },
        };
        Ok(Self { sample: coverage.sample(), is_minimal, note: None, ..judged })
    }
}

fn is_one_shot(info: &ProtocolInfo) -> bool {
    info.loaded.as_ref().is_some_and(|plugin| plugin.is_one_shot())
}

impl<'a> Control<'a> {
    /// With the protocol's default rules and parameters.
    pub fn of_size(like: &'a Scenario, nodes: usize) -> Self {
        let header = Header::new(String::new(), like.module, &node_names(nodes), 1);
        Self { like, header, latency_ms: Options::default().latency_ms }
    }

    /// Adds what it reaches to `coverage`.
    pub fn play(&self, coverage: &mut Coverage) -> Result<Option<Failure>, Diagnostic> {
        let mut stalls = Vec::new();
        for seed in 1..=SEEDS {
            match self.play_seed(seed, coverage)? {
                Some(failure) if failure.property != PROOF => return Ok(Some(failure)),
                _ if coverage.has_all_goals() => break,
                stall => stalls.extend(stall),
            }
        }
        let is_promised = coverage.sample.nodes.is_some();
        let is_certain = stalls.len() as u64 == SEEDS && coverage.lacks(Reason::NoProgress);
        Ok(stalls.into_iter().next().filter(|_| is_promised && is_certain))
    }

    fn play_seed(&self, seed: u64, coverage: &mut Coverage) -> Result<Option<Failure>, Diagnostic> {
        let start = Start::new(self.like.registry(), &self.header.without_faults(self.latency_ms, seed))?;
        let info = start.info();
        let policy = FaultPolicy::new(info);
        let mut player = Player::new(&start, &policy, coverage.properties.clone(), Deadlines::Never);
        let roster = start.world().roster();
        player.runner.limit_events(EVENTS_PER_NODE_MAX * roster.len() as u64);
        // Where the first request decides everything, the others get their turn once the proof has succeeded.
        let needs_proof = seed == 1 || !is_one_shot(info) || coverage.lacks(Reason::NoProgress);
        let has_given_up = coverage.lacks(Reason::GaveUp);
        coverage.open.clear();
        coverage.see_conditions(&player.runner.run);
        player.runner.coverage = Some(std::mem::take(coverage));
        let mut run = Run {
            names: roster.ids().map(|node| roster.name(node).to_owned()).collect(),
            timeout_ms: convergence_ms(info, &info.workload, start.world()),
            rng: SimRng::new(seed),
            player,
        };
        // The last seed is for a cluster that is slow to form.
        let formed_ms = if seed == SEEDS { run.timeout_ms } else { READY_MS };
        run.wait(formed_ms - run.player.now_ms, &|_| false);
        let stall = if needs_proof { run.prove() } else { None };
        run.send_workload(seed as usize - 1);
        run.wait(run.timeout_ms, &|_| false);
        let mut player = run.player;
        *coverage = player.runner.coverage.take().unwrap_or_default();
        coverage.is_cut_short |= player.runner.is_stopped() && player.now_ms < READY_MS + info.convergence_timeout_ms;
        if !has_given_up {
            coverage.clear(&[Reason::GaveUp]);
        }
        Ok(player.violated().or(stall))
    }
}

struct Run<'a> {
    player: Player<'a>,
    names: Vec<String>,
    timeout_ms: u64,
    rng: SimRng,
}

fn coverage_of<'p>(player: &'p Player<'_>) -> &'p Coverage {
    player.runner.coverage.as_ref().expect("a control run has a coverage")
}

impl Run<'_> {
    fn coverage(&self) -> &Coverage {
        coverage_of(&self.player)
    }

    fn is_over(&self) -> bool {
        self.player.runner.is_stopped() || self.coverage().has_all_goals()
    }

    /// Waits this long, unless `is_enough` says so earlier.
    fn wait(&mut self, ms: u64, is_enough: &dyn Fn(&Coverage) -> bool) {
        self.player.wait_until(ms, &|player| coverage_of(player).has_all_goals() || is_enough(coverage_of(player)));
    }

    /// The values for a template in which `{node}` is the node with this turn.
    fn values(&self, turn: usize) -> Vec<(&'static str, String)> {
        let name = |turn: usize| self.names[turn % self.names.len()].clone();
        let mut values = request_values(self.player.runner.fresh_value);
        values.extend([("node", name(turn)), ("other", name(turn + 1)), ("nodes", self.names.join(" "))]);
        values
    }

    /// If a line is a request that is possible now: that line, and how an expectation names its answer.
    fn read_request(&mut self, words: &str) -> Option<(String, String)> {
        let words = redirected(self.player.info, &self.names, words, &mut self.rng);
        let answer = self.player.resolve(&words)?.answer();
        Some((words, answer))
    }

    /// Tries the proof's request. It has failed if no try is done, and either all are refused or none shows.
    fn prove(&mut self) -> Option<Failure> {
        let proof = Some(self.player.info.proof).filter(|proof| !proof.ask.is_empty())?;
        let successes = self.coverage().successes;
        let is_served = |coverage: &Coverage| coverage.successes > successes;
        let tries = self.names.len().max(TRIES_MIN);
        let mut answers = Vec::new();
        for turn in 0..tries {
            let values = self.values(turn);
            let [words, shows] = [proof.ask, proof.shows].map(|template| expand(template, &values, &mut self.rng));
            if let Some((words, answer)) = self.read_request(&words)
                && !(is_one_shot(self.player.info) && answers.contains(&answer))
            {
                let texts = [format!("{answer} is failed"), shows].into_iter().filter(|text| !text.is_empty());
                self.player.runner.watch_try(texts.collect()).ok()?;
                self.player.act(&words);
                answers.push(answer);
            }
            self.wait(
                if turn + 1 < tries {
                    self.player.info.convergence_timeout_ms.max(READY_MS) / tries as u64
                } else {
                    self.timeout_ms
                },
                &is_served,
            );
            if self.is_over() || is_served(self.coverage()) {
                return None;
            }
        }
        let runner = &self.player.runner;
        let is_refused = runner.tries.iter().all(|it| runner.unmet(&it[..1]).is_none());
        let is_shown = runner.tries.iter().any(|it| runner.unmet(&it[1..]).is_none());
        let answer = answers.first().filter(|_| (is_refused || !is_shown) && !excuses_stall(runner.world()))?;
        let why = format!("The proof request fails with no fault at all, in a cluster of {}.", self.names.len());
        let violation =
            Violation { expected: format!("{answer} is done"), message: why, time_ms: self.player.now_ms - 1 };
        Some(self.player.failure(PROOF, violation))
    }

    /// Sends the requests of each action, beginning with the one with this index. The second round is for a workload that
    /// lists its reads first.
    fn send_workload(&mut self, first: usize) {
        let mut actions = actions_of(&self.player.info.workload, self.player.info);
        actions.dedup();
        for action in actions.iter().cycle().skip(first).take(2 * actions.len()) {
            for turn in 0..self.names.len().max(TRIES_MIN) {
                for step in expand(action, &self.values(turn), &mut self.rng).split("; ") {
                    if self.is_over() {
                        return;
                    }
                    let Some((words, _)) = self.read_request(step) else { continue };
                    let open = self.coverage().open.len();
                    self.player.act(&words);
                    self.wait(ANSWER_MS_MAX, &|coverage| coverage.open.len() <= open);
                    self.wait(PAUSE_MS, &|_| false);
                }
            }
        }
    }
}
