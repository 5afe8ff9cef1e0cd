//! Plays a plan of the progress test, and turns what its client lacks into a script that fails.
//!
//! That script becomes a regression test, so its expectation has to hold once the code is fixed, even if another node
//! leads then.

use consensus_lab_api::loaded::Exception;

use super::calls::{Call, Calls};
use super::client::{Client, Lack, Phase, targets_of};
use super::plan::{Ask, Move, Plan, Played, live_sizes, requests_by_action};
use crate::info::PropertyKind;
use crate::network::SimRng;
use crate::scenario::{Diagnostic, Scenario, excuses_stall, play_up_to, read_with, stepper::why_fails};
use crate::system_model::FaultSet;
use crate::timed::control::Failure;
use crate::timed::generators::faults::Faults;
use crate::timed::schedule::first_word;
use crate::timed::script::{Violation, judge};
use crate::timed::settle::{READY_MS, convergence_ms};
use crate::timed::template::{chance, pick};
use crate::timed::workload::receivers;
use crate::timed::{Coverage, FaultPolicy, RequestLine, Runner, Schedule, fault_kinds::HEAL, runner::Deadlines};
use crate::view::list_of;

/// The time for a cluster to form before it is asked.
const FORMING_MS: u64 = 3_000;
/// A longer run is undecided.
const EVENTS_MAX: u64 = 50_000;
/// A fault lasts up to one of these times: a few messages, a short timer, or a long one.
const FAULT_MS_MAX: [u64; 3] = [50, 600, 3_000];
/// A request whose blanks are drawn gets this many chances to fit what other requests have done.
const FITTING_SEEDS: u64 = 8;
/// The healing of a run whose crashed nodes stay down.
const HEAL_LINKS: &str = "merge";

pub enum Ending {
    Served,
    Undecided,
    /// An invariant.
    Violated(Failure),
    Stalled(Box<Stall>),
}

pub struct Stall {
    pub violation: Violation,
    pub schedule: Schedule,
    pub advice: String,
    /// Whether its request is the proof's.
    pub is_proof: bool,
    /// Whether it is an unanswered request that the client has not sent again.
    pub may_need_retry: bool,
    pub has_faults: bool,
    /// The index of its phase.
    pub phase_index: usize,
    pub phase: Phase,
    /// The lines that have led to it, without those that heal the cluster and ask it again.
    pub cause: Vec<Played>,
    pub healed_ms: u64,
    /// The node that does not serve the request, unless none does.
    pub node: Option<String>,
    pub is_symmetric: bool,
    /// The events that it took.
    pub events: u64,
}

/// How a fresh cluster without faults treats a request.
#[derive(Clone, Copy)]
pub struct Habit {
    /// Whether each node answers it without any other request.
    pub is_answered_alone: bool,
    /// Whether some node serves it, and whether each does.
    pub is_served: bool,
    pub is_symmetric: bool,
}

pub fn play(like: &Scenario, plan: &Plan) -> Result<Ending, Diagnostic> {
    with_run(like, plan, |run| {
        let ending = run.play()?;
        let runner = &run.client.calls.runner;
        Ok(match runner.violation {
            Some(violated) => {
                let expected = format!("from 0s property {}", violated.property);
                let message = why_fails(&runner.run, violated.property).unwrap_or_default();
                let violation = Violation { expected, message, time_ms: runner.world().now_ms() };
                Ending::Violated(Failure { property: violated.property, schedule: run.schedule(&violation), violation })
            }
            None if runner.is_stopped() => Ending::Undecided,
            None => ending,
        })
    })
}

/// Finds out how the cluster of a plan treats its request.
pub fn habit(like: &Scenario, plan: &Plan) -> Result<Habit, Diagnostic> {
    let plan = &Plan { resumed: None, ..plan.clone() };
    let (is_served, is_symmetric) = with_run(like, plan, |Run { client, .. }| {
        client.calls.wait(FORMING_MS);
        let is_served = client.serve(Phase::First, false)?.is_none();
        Ok((is_served, is_served && client.is_served_everywhere()))
    })?;
    let mut is_answered_alone = true;
    for node in targets_of(like.info()?, plan, &plan.ask.request) {
        is_answered_alone &= with_run(like, plan, |Run { client, .. }| {
            client.calls.wait(FORMING_MS);
            let Some(call) = client.send(&plan.ask.request, node, 1) else { return Ok(false) };
            client.calls.wait_until(client.convergence_ms, &|calls| !calls.all[call].is_open());
            Ok(!client.calls.all[call].is_open())
        })?;
    }
    Ok(Habit { is_answered_alone, is_served, is_symmetric })
}

/// What a request needs in order to succeed in a fresh cluster.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Need {
    Nothing,
    /// The right other request, as `remove {item}` needs an `add` of that item.
    OtherRequest,
    /// Nothing that the client can do helps.
    Unknown,
}

/// Finds out whether a fresh cluster serves a request alone, or one with its verb after other requests.
pub fn need_of(like: &Scenario, ask: &Ask) -> Result<Need, Diagnostic> {
    let info = like.info()?;
    let (min, max) = live_sizes(info, &FaultPolicy::new(info));
    let plan = Plan::plain(info, like.module, ask, info.proof.nodes_min.max(3).clamp(min, max).into());
    let is_refused = with_run(like, &Plan { is_alone: true, ..plan.clone() }, |Run { client, .. }| {
        client.calls.wait(FORMING_MS);
        Ok(matches!(client.serve(Phase::First, false)?, Some(Lack::Success)))
    })?;
    if !is_refused {
        return Ok(Need::Nothing);
    }
    let mut templates = requests_by_action(info).concat();
    templates.retain(|template| first_word(template).0 == ask.verb());
    for seed in 1..=FITTING_SEEDS {
        for request in &templates {
            let plan = Plan { seed, ask: Ask { request: request.clone(), ..ask.clone() }, ..plan.clone() };
            let is_served = with_run(like, &plan, |run| {
                run.client.calls.wait(FORMING_MS);
                run.client.unblock();
                run.client.serve(Phase::First, false)?;
                Ok(run.successes() > 0)
            })?;
            if is_served {
                return Ok(Need::OtherRequest);
            }
        }
    }
    Ok(Need::Unknown)
}

/// Starts the cluster of a plan.
fn with_run<T>(
    like: &Scenario,
    plan: &Plan,
    play: impl FnOnce(&mut Run<'_>) -> Result<T, Diagnostic>,
) -> Result<T, Diagnostic> {
    let header = plan.header(like.module).to_string();
    let scenario = read_with(like.registry(), &format!("{header}run 0ms"), None)?;
    let info = scenario.info()?;
    let (start, _) = play_up_to(&scenario, plan.seed, usize::MAX)?;
    let invariants = info.properties.iter().filter(|it| it.kind == PropertyKind::Safety).map(|it| it.id);
    let invariants = invariants.filter(|id| !info.workload.excluded_properties.contains(id)).collect();
    let events = 0.into();
    let origin = (&scenario, &plan.policy, start.here().clone());
    let deadlines = if plan.keeps_down() { Deadlines::WithinTolerance } else { Deadlines::WhenHealed };
    let mut runner = Runner::new(origin, invariants, deadlines, &events);
    runner.limit_events(EVENTS_MAX);
    runner.coverage = Some(Coverage::default());
    let calls = Calls { runner, now_ms: 1, all: Vec::new() };
    let client = Client::new(calls, info, plan, convergence_ms(info, &info.workload, start.world()));
    play(&mut Run { client, header, healed_at: None, healed_ms: 0 })
}

struct Run<'a> {
    client: Client<'a>,
    header: String,
    /// The number of lines before the healing, and its time.
    healed_at: Option<usize>,
    healed_ms: u64,
}

impl Run<'_> {
    fn play(&mut self) -> Result<Ending, Diagnostic> {
        let plan = self.client.plan;
        if let Some(resumed) = &plan.resumed {
            self.client.calls.replay(&resumed.lines);
            if self.has_faults() {
                let calls = &mut self.client.calls;
                calls.wait(resumed.healed_ms.saturating_sub(calls.now_ms));
                self.heal();
            } else {
                self.healed_at = Some(self.client.calls.runner.lines.len());
                self.client.calls.wait(READY_MS);
            }
            return Ok(match self.client.serve(resumed.phase, plan.brief_phase.is_some())? {
                Some(lack) => self.stall(lack, 0)?.map_or(Ending::Undecided, |it| Ending::Stalled(Box::new(it))),
                None => Ending::Served,
            });
        }
        let is_calm = plan.moves.is_empty() && self.client.calls.runner.must_converge();
        let phases: &[Phase] = match (is_calm, self.client.is_one_shot()) {
            (true, _) if plan.is_lossy => &[Phase::Lossy],
            (true, true) => &[Phase::First],
            (true, false) => &[Phase::First, Phase::Again, Phase::Together, Phase::Together, Phase::Again],
            (false, false) if !plan.is_cold && self.client.calls.runner.must_converge() => {
                &[Phase::First, Phase::Healed]
            }
            (false, _) => &[Phase::Healed],
        };
        let wait_ms = if phases[0] != Phase::Healed { FORMING_MS } else { self.client.rng.between(0, READY_MS) };
        self.client.calls.wait(wait_ms);
        for (index, phase) in phases.iter().enumerate() {
            if *phase == Phase::Healed {
                plan.moves.iter().for_each(|one| self.take(*one));
                self.heal();
            }
            let is_brief = plan.brief_phase == Some(index);
            let mut lack = self.client.serve(*phase, is_brief)?;
            if *phase == Phase::Together && self.client.retries && matches!(lack, Some(Lack::Answer(_))) {
                lack = self.client.serve(Phase::Retry, is_brief)?;
            }
            if let Some(lack) = lack {
                return Ok(self.stall(lack, index)?.map_or(Ending::Undecided, |it| Ending::Stalled(Box::new(it))));
            }
        }
        Ok(Ending::Served)
    }

    /// Injects a fault, mostly while a request is under way, and may send another request while it lasts.
    fn take(&mut self, Move { fault, seed }: Move) {
        let rng = &mut SimRng::new(seed);
        for _ in 0..rng.between(0, 2) {
            self.request(rng);
        }
        let calls = &mut self.client.calls;
        calls.wait_for_hops(rng);
        if fault.contains("{message") || chance(rng, 50) {
            calls.wait_until(READY_MS, &|calls| calls.runner.world().network().envelopes_len() > 0);
        }
        Faults::default().inject(fault, calls.now_ms, &mut calls.runner, rng);
        if chance(rng, 50) {
            self.request(rng);
        }
        let most_ms = *pick(rng, &FAULT_MS_MAX).expect("the list is not empty");
        self.client.calls.wait(rng.between(1, most_ms));
    }

    fn request(&mut self, rng: &mut SimRng) {
        let Client { info, plan, .. } = self.client;
        let all = Ask::all(info);
        let ask = pick(rng, &all).filter(|_| chance(rng, 50)).unwrap_or(&plan.ask);
        if let Some(node) = pick(rng, &targets_of(info, plan, &ask.request)) {
            self.client.send(&ask.request, node, self.client.calls.runner.fresh_value);
        }
    }

    fn has_faults(&self) -> bool {
        self.client.calls.runner.faults != FaultSet::NONE
    }

    fn heal(&mut self) {
        self.healed_ms = self.client.calls.now_ms;
        self.healed_at = Some(self.client.calls.runner.lines.len());
        let Client { calls, rng, info, plan, .. } = &mut self.client;
        let mut lines = Faults::default().lines(if plan.keeps_down() { HEAL_LINKS } else { HEAL }, &calls.runner, rng);
        let network = calls.runner.world().network();
        lines.retain(|line| line != "merge" || network.cuts().next().is_some());
        lines.extend((network.options.loss > 0).then(|| "network loss=0%".to_owned()));
        let names = &plan.names;
        for template in info.workload.recovery {
            let nodes = if template.contains("{node}") { names } else { &names[..1] };
            lines.extend(nodes.iter().map(|node| self.client.fill(template, node, 0)));
        }
        let calls = &mut self.client.calls;
        for line in lines {
            calls.runner.take(calls.now_ms, line);
        }
        calls.wait(READY_MS);
    }

    /// `None` if something excuses the stall, or a last try succeeds.
    fn stall(&mut self, lack: Lack, phase_index: usize) -> Result<Option<Stall>, Diagnostic> {
        let runner = &self.client.calls.runner;
        let is_refusal = matches!(lack, Lack::Success | Lack::SuccessAt(_));
        if !runner.must_converge() || excuses_stall(runner.world()) || (is_refusal && self.may_be_bad_luck()) {
            return Ok(None);
        }
        let is_proof = self.client.plan.ask.is_proof;
        let may_need_retry = matches!(lack, Lack::Answer(_))
            && !self.client.retries
            && matches!(self.client.phase, Phase::First | Phase::Together | Phase::Lossy);
        let advice = self.advice(lack, may_need_retry);
        let Client { calls, phase, is_symmetric, .. } = &self.client;
        let (phase, is_symmetric) = (*phase, *is_symmetric);
        let cause = calls.played(self.healed_at.unwrap_or(calls.runner.lines.len()));
        let node = match lack {
            Lack::Answer(index) | Lack::SuccessAt(index) => Some(calls.all[index].node.clone()),
            Lack::Success | Lack::Effect => None,
        };
        let (expected, what) = self.last_try(lack)?;
        let has_faults = phase == Phase::Healed;
        let down = self.client.down_nodes();
        let while_down = format!("while {} {} down", list_of(&down), if down.len() == 1 { "stays" } else { "stay" });
        let when = match phase {
            _ if !down.is_empty() => &while_down,
            Phase::Healed if self.has_faults() => "after all faults are healed",
            Phase::Lossy if !self.has_faults() && !self.client.is_passive() => return Ok(None),
            Phase::Lossy if self.has_faults() => "for a request whose messages were lost or late",
            Phase::Lossy | Phase::Retry => "with no fault at all, after simultaneous requests",
            _ => "with no fault at all",
        };
        let subject = if is_proof { "The proof request fails" } else { "Progress stops" };
        let message = format!("{subject} {when}, in a cluster of {}. {what}", self.client.plan.names.len());
        let violation = Violation { expected, message, time_ms: self.client.calls.now_ms - 1 };
        let schedule = self.schedule(&violation);
        let script = schedule.to_string();
        let scenario = read_with(self.client.calls.runner.scenario.registry(), &script, None)?;
        let is_confirmed = !self.client.calls.runner.is_stopped()
            && judge(&script, &scenario, &mut Coverage::default(), false)?.outcome.violation().is_some();
        let events = self.client.calls.runner.world().frame();
        Ok(is_confirmed.then_some(Stall {
            violation,
            schedule,
            advice,
            is_proof,
            may_need_retry,
            has_faults,
            phase_index,
            phase,
            cause,
            healed_ms: self.healed_ms,
            node,
            is_symmetric,
            events,
        }))
    }

    fn successes(&self) -> usize {
        self.client.calls.all.iter().filter(|call| call.is_done() && call.verb() == self.client.plan.ask.verb()).count()
    }

    /// Whether refusals may be due to the words that were drawn, as for `remove {other}`, while the cluster does other work.
    fn may_be_bad_luck(&self) -> bool {
        let Client { calls, plan, first_call, .. } = &self.client;
        let is_work = |call: &Call| call.is_done() && !call.is_local && call.verb() != plan.ask.verb();
        plan.ask.is_lucky && calls.all[*first_call..].iter().any(is_work)
    }

    /// Ends the run with a request that fixed code would serve. Returns the expectation, and what happens instead.
    fn last_try(&mut self, lack: Lack) -> Result<(String, String), Diagnostic> {
        let client = &mut self.client;
        let Client { info, plan, .. } = *client;
        client.unblock();
        let down = client.down_nodes();
        let mut nodes = receivers(info, &plan.names, &plan.ask.request);
        nodes.retain(|node| !down.contains(node));
        let number = client.calls.runner.fresh_value;
        let words = RequestLine::read(&client.fill(&plan.ask.request, &plan.names[0], number)).words;
        let mut call = None;
        match lack {
            Lack::Answer(index) if !client.phase.needs_only_last_try() => {
                let Call { node, words, .. } = &client.calls.all[index];
                call = client.calls.all.iter().rposition(|other| other.node == *node && other.words == *words);
            }
            Lack::Answer(index) | Lack::SuccessAt(index) => {
                call = client.calls.send(&format!("{words} at {}", client.calls.all[index].node), number);
            }
            Lack::Success => {
                // If each node takes requests, simultaneous ones may all lose, even with fixed code.
                for node in nodes.iter().take(if client.is_symmetric { 1 } else { usize::MAX }) {
                    client.calls.send(&format!("{words} at {node}"), number);
                }
            }
            Lack::Effect => {
                let served = client.calls.all.iter().rfind(|it| it.is_done() && it.verb() == plan.ask.verb());
                let node = served.map(|it| &it.node).or(nodes.first().copied()).unwrap_or(&plan.names[0]).clone();
                client.ask(&node)?;
            }
        }
        if matches!(lack, Lack::Answer(_)) {
            client.unblock();
        }
        client.calls.wait(client.convergence_ms);
        let Calls { runner, all, .. } = &mut client.calls;
        if let Some(call @ Call { node, words, line, .. }) = call.map(|index| &all[index]) {
            runner.lines[*line].words = format!("{words} at {node}");
            return Ok(match call.is_open() {
                true => {
                    (format!("not answer {words} at {node} is pending"), format!("{node} never answers “{words}”."))
                }
                false => (format!("answer {words} at {node} is done"), format!("{node} keeps refusing “{words}”.")),
            });
        }
        Ok(match (lack, runner.tries.iter().flatten().next_back()) {
            (Lack::Effect, Some(shows)) => (shows.text.clone(), format!("“{}” never holds.", shows.text)),
            _ => (format!("answer {words} at any is done"), format!("No node serves “{words}”.")),
        })
    }

    /// How such a stall is usually fixed, and what to declare if it is meant.
    fn advice(&self, lack: Lack, may_need_retry: bool) -> String {
        let Client { plan, phase, .. } = self.client;
        let verb = plan.ask.verb();
        let fix = match phase {
            _ if !self.client.down_nodes().is_empty() => {
                "Wait for no particular node, or take over its work after a timeout. Only if the protocol needs more nodes, \
                 change proof.down."
            }
            Phase::Lossy if self.has_faults() => "Send the messages again, or answer “unknown” after a timeout.",
            Phase::Healed if self.has_faults() => {
                "Send lost messages again, and resume unfinished work in init. Only if the protocol assumes that a fault \
                 never happens, list it in workload.excludedFaults."
            }
            _ => "",
        };
        let is_main = plan.ask.is_proof || Ask::all(self.client.info).len() == 1;
        let is_first_only = is_main && self.successes() == 1 && !self.has_faults() && !self.client.is_one_shot();
        let exception = match lack {
            Lack::Effect => String::new(),
            Lack::Answer(_) if may_need_retry => {
                format!("If clients send an unanswered request again, add: {}", Exception::ClientsRetry)
            }
            Lack::Answer(_) => format!("If “{verb}” may wait for ever, add: {}", Exception::MayBlock(verb.to_owned())),
            _ if is_first_only => {
                format!("Only the first one succeeded. If that is meant, add: {}", Exception::OneShot)
            }
            _ => format!("If “{verb}” may be refused for good, add: {}", Exception::MayRefuse(verb.to_owned())),
        };
        format!("{fix} {exception}").trim().to_owned()
    }

    fn schedule(&self, violation: &Violation) -> Schedule {
        Schedule {
            header: self.header.clone(),
            lines: self.client.calls.runner.lines.clone(),
            end_ms: Some(violation.time_ms),
            expectations: vec![violation.expected.clone()],
            verdict: String::new(),
        }
    }
}
