//! Plays a run whose script is written as it goes. It adds a clock to the [`Runner`], and keeps track of the requests that
//! were sent and of their answers. The script is printed once, at the end.

use std::cell::Cell;

use super::control::Failure;
use super::runner::Deadlines;
use super::schedule::first_word;
use super::script::Violation;
use super::template::expand;
use super::workload::request_values;
use super::{FaultPolicy, Header, Line, Runner, Schedule};
use crate::erased::Erased;
use crate::info::ProtocolInfo;
use crate::model::Presentation;
use crate::network::SimRng;
use crate::node::{AnswerKind, Event};
use crate::registry::Registry;
use crate::scenario::{Diagnostic, Scenario, only_holder, play_up_to, read_line, read_with, stepper::why_fails};
use crate::timeline::Timeline;
use crate::view::Workload;
use crate::world::{Action, Status, World};

/// A fault comes at most this many message delays after a request.
const HOPS_MAX: u64 = 4;

/// A cluster whose nodes have started.
pub struct Start {
    header: String,
    pub scenario: Scenario,
    timeline: Timeline<Erased>,
    events: Cell<u64>,
}

impl Start {
    pub fn new(registry: &Registry, header: &Header) -> Result<Self, Diagnostic> {
        let text = header.to_string();
        let scenario = read_with(registry, &format!("{text}run 0ms"), None)?;
        let (timeline, _) = play_up_to(&scenario, header.seed, usize::MAX)?;
        Ok(Self { header: text, scenario, timeline, events: Cell::new(0) })
    }

    pub fn info(&self) -> &ProtocolInfo {
        self.scenario.info().expect("the scenario was played with its protocol")
    }

    pub fn world(&self) -> &World<Erased> {
        self.timeline.world()
    }
}

/// A line of an earlier run, and the value of its `{n}` if it is a request.
#[derive(Clone)]
pub struct Played {
    pub line: Line,
    pub number: u64,
}

/// A request as a node would get it.
pub struct Addressed {
    pub node: String,
    pub words: String,
}

impl Addressed {
    /// How an expectation names its answer.
    pub fn answer(&self) -> String {
        format!("answer {} at {}", self.words, self.node)
    }
}

pub struct Call {
    pub node: String,
    /// The request without its node.
    pub words: String,
    /// The value of its `{n}`.
    pub number: u64,
    /// The index of its line.
    pub line: usize,
    pub sent_ms: u64,
    pub answer: Option<AnswerKind>,
    /// Whether its node has answered in the same step and sent nothing, as even a stuck one can.
    pub is_local: bool,
    /// Whether its node was down or has crashed since, and so owes no answer.
    pub is_lost: bool,
}

impl Call {
    pub fn verb(&self) -> &str {
        first_word(&self.words).0
    }

    pub fn is_done(&self) -> bool {
        self.answer == Some(AnswerKind::Done)
    }

    pub fn is_open(&self) -> bool {
        self.answer.is_none()
    }
}

pub struct Player<'a> {
    pub runner: Runner<'a>,
    pub info: &'a ProtocolInfo,
    header: &'a str,
    /// The time of the next line. Everything before it has been played.
    pub now_ms: u64,
    pub calls: Vec<Call>,
}

impl<'a> Player<'a> {
    /// It stops when one of `properties` is violated.
    pub fn new(start: &'a Start, policy: &'a FaultPolicy, properties: Vec<&'static str>, deadlines: Deadlines) -> Self {
        let origin = (&start.scenario, policy, start.timeline.here().clone());
        let runner = Runner::new(origin, properties, deadlines, &start.events);
        Self { runner, info: start.info(), header: &start.header, now_ms: 1, calls: Vec::new() }
    }

    pub fn world(&self) -> &World<Erased> {
        self.runner.world()
    }

    fn nodes(&self, is_meant: impl Fn(Status) -> bool) -> Vec<String> {
        let meant = self.world().machines().filter(|(_, machine)| is_meant(machine.status()));
        meant.map(|(node, _)| self.world().roster().name(node).to_owned()).collect()
    }

    pub fn running_nodes(&self) -> Vec<String> {
        self.nodes(|status| status == Status::Running)
    }

    pub fn down_nodes(&self) -> Vec<String> {
        self.nodes(|status| status != Status::Running)
    }

    /// Those of these nodes that run.
    pub fn running(&self, names: &[String]) -> Vec<String> {
        self.running_nodes().into_iter().filter(|name| names.contains(name)).collect()
    }

    /// The node that has the protocol's unique role, if there is exactly one.
    pub fn leader(&self) -> Option<String> {
        let mut roles = self.info.roles.iter().filter(|role| role.is_unique);
        roles.find_map(|role| only_holder(self.world(), self.info, role.word)).map(str::to_owned)
    }

    pub fn round_trip_ms(&self) -> u64 {
        let options = &self.world().network().options;
        2 * (options.latency_ms + options.jitter_ms)
    }

    /// `None` unless the line is a request that some node could get now.
    pub fn resolve(&self, line: &str) -> Option<Addressed> {
        let Action::Request { node, request } = read_line(self.world(), line).ok()? else { return None };
        let roster = self.world().roster();
        Some(Addressed { node: roster.name(node).to_owned(), words: Erased::write_request(&request, roster) })
    }

    /// Returns the index of the call, unless the line is no request that is possible now.
    pub fn send(&mut self, text: &str, number: u64) -> Option<usize> {
        let Addressed { node, words } = self.resolve(text)?;
        let in_flight = self.world().network().envelopes_len();
        let line = self.runner.lines.len();
        let sent_ms = self.now_ms;
        let is_lost = self.nodes(|status| [Status::Crashed, Status::Left].contains(&status)).contains(&node);
        self.runner.take(sent_ms, text);
        self.runner.lines.get(line)?;
        self.calls.push(Call { node, words, number, line, sent_ms, answer: None, is_local: false, is_lost });
        self.see_answers();
        let call = self.calls.last_mut()?;
        call.is_local = !call.is_open() && self.runner.world().network().envelopes_len() == in_flight;
        Some(self.calls.len() - 1)
    }

    /// Plays any line now, if it is possible.
    pub fn act(&mut self, line: &str) {
        if self.send(line, self.runner.fresh_value).is_none() {
            self.take(line);
        }
    }

    fn take(&mut self, line: &str) {
        let count = self.runner.lines.len();
        self.runner.take(self.now_ms, line);
        if self.runner.lines.len() > count {
            self.see_answers();
        }
    }

    /// Restarts the crashed nodes, and resumes the paused ones.
    pub fn wake_nodes(&mut self) {
        for (verb, status) in [("restart", Status::Crashed), ("resume", Status::Paused)] {
            for node in self.nodes(|it| it == status) {
                self.take(&format!("{verb} {node}"));
            }
        }
    }

    /// Makes the network whole.
    pub fn heal_network(&mut self) {
        if self.world().network().cuts().next().is_some() {
            self.take("merge");
        }
        if self.world().network().options.loss > 0 {
            self.take("network loss=0%");
        }
    }

    /// Takes a workload's lines for after the last fault.
    pub fn recover(&mut self, workload: &Workload, rng: &mut SimRng) {
        for template in workload.recovery {
            let nodes = self.running_nodes();
            let count = if template.contains("{node}") { usize::MAX } else { 1 };
            for (node, next) in nodes.iter().zip(nodes.iter().cycle().skip(1)).take(count) {
                let mut values = request_values(self.runner.fresh_value);
                values.extend([("node", node.clone()), ("other", next.clone()), ("nodes", nodes.join(" "))]);
                self.act(&expand(template, &values, rng));
            }
        }
    }

    /// Plays the lines of an earlier run, as far as they are possible.
    pub fn replay(&mut self, lines: &[Played]) {
        for Played { line, number } in lines {
            if line.at_ms > self.now_ms {
                self.wait(line.at_ms - self.now_ms);
            }
            self.now_ms = line.at_ms;
            if self.send(&line.words, *number).is_some() {
                // Some of the earlier requests may have been left out.
                self.runner.fresh_value = self.runner.fresh_value.max(number + 1);
            } else {
                self.take(&line.words);
            }
        }
        self.now_ms = self.now_ms.max(1);
    }

    /// The first lines of this run.
    pub fn played(&self, count: usize) -> Vec<Played> {
        let number = |index| self.calls.iter().find(|call| call.line == index).map_or(0, |call| call.number);
        let lines = self.runner.lines[..count].iter().enumerate();
        lines.map(|(index, line)| Played { line: line.clone(), number: number(index) }).collect()
    }

    pub fn wait(&mut self, ms: u64) {
        self.now_ms += ms;
        while self.runner.step(self.now_ms - 1) {
            self.see_answers();
        }
    }

    /// Lets a request get some way.
    pub fn wait_for_hops(&mut self, rng: &mut SimRng) {
        self.wait(rng.between(0, HOPS_MAX * self.world().network().options.latency_ms));
    }

    /// Waits this long, unless `is_enough` says so earlier.
    pub fn wait_until(&mut self, ms: u64, is_enough: &dyn Fn(&Self) -> bool) {
        let end_ms = self.now_ms + ms;
        while !is_enough(self) && self.now_ms < end_ms && !self.runner.is_stopped() {
            let next_ms = self.runner.run.next_ms().map_or(end_ms, |next_ms| end_ms.min(next_ms + 1));
            self.wait(next_ms.saturating_sub(self.now_ms).max(1));
        }
    }

    /// The script of the run so far.
    pub fn schedule(&self, end_ms: u64, expectations: Vec<String>) -> Schedule {
        let lines = self.runner.lines.clone();
        Schedule { header: self.header.to_owned(), lines, end_ms: Some(end_ms), expectations, verdict: String::new() }
    }

    /// The run so far as one that fails in this way.
    pub fn failure(&self, property: &'static str, violation: Violation) -> Failure {
        Failure { property, schedule: self.schedule(violation.time_ms, vec![violation.expected.clone()]), violation }
    }

    /// The violated invariant that has stopped the run, if any.
    pub fn violated(&self) -> Option<Failure> {
        let id = self.runner.violation?.property;
        let expected = format!("from 0s property {id}");
        let message = why_fails(&self.runner.run, id).unwrap_or_default();
        Some(self.failure(id, Violation { expected, message, time_ms: self.world().now_ms() }))
    }

    /// A node cannot tell equal requests apart, so an answer is for all of them, unless it refuses a new one at once.
    fn see_answers(&mut self) {
        let Some(step) = self.runner.run.step() else { return };
        let roster = self.runner.world().roster();
        if let Action::Crash { node, .. } | Action::Wipe { node } = &step.action {
            self.calls.iter_mut().filter(|call| call.node == roster.name(*node)).for_each(|call| call.is_lost = true);
        }
        let Some(node) = step.node else { return };
        for (request, answer) in &step.replies {
            let words = Erased::write_request(request, roster);
            let is_new = matches!(&step.event, Some(Event::Request(asked)) if asked == request);
            let count = if is_new && answer.kind() != AnswerKind::Done { 1 } else { usize::MAX };
            let is_meant = |call: &&mut Call| call.is_open() && call.node == roster.name(node) && call.words == words;
            for call in self.calls.iter_mut().rev().filter(is_meant).take(count) {
                call.answer = Some(answer.kind());
            }
        }
    }
}
