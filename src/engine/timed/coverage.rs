//! What a run has put to the test. One in which no node leads, or no request succeeds, would pass with almost any
//! protocol. So a run begins with the evidence that it lacks. That about requests has to come from the run or from its
//! [control run](super::control). The protocol's `sometimes` conditions are [judged over the search](super::reach).

use std::cell::OnceCell;
use std::sync::Arc;

use consensus_lab_api::loaded::Loaded;
use serde::{Deserialize, Serialize};

use super::reach::{Reach, Sample};
use super::{FaultPolicy, Outcome, Reason};
use crate::erased::Erased;
use crate::info::{PropertyKind, SometimesInfo};
use crate::model::{Model, Presentation};
use crate::node::{AnswerKind, ClusterView, Event, Finding, NodeId, Roster};
use crate::scenario::Scenario;
use crate::timeline::Cursor;
use crate::world::Status;

/// The goal of a protocol that has no other.
const ANY_CHANGE: &str = "a step has changed what the properties see";
/// A search saves the time to check a condition once this many runs of a size have met it.
const HITS_MAX: u64 = 10;

/// What keeps a check of linearizability from having judged anything.
pub const UNJUDGED_HISTORY: [Reason; 3] = [Reason::NoRead, Reason::NoWrite, Reason::NoWrittenValue];

pub type Request = <Erased as Model>::Request;

/// What a pass rests on. Only `Coverage::conclude` makes it, and other processes read it from JSON.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Evidence {
    /// The frames that were played and judged, or the states of a search.
    frames: u64,
    /// The requests that show progress and have succeeded.
    successes: u64,
}

#[derive(Clone)]
struct Condition {
    /// Its index among the protocol's; `None` for [`ANY_CHANGE`].
    index: Option<usize>,
    goal: String,
}

#[derive(Clone, Default)]
pub struct Coverage {
    lacking: Vec<Reason>,
    unreached: Vec<Condition>,
    /// Without what it has missed.
    pub(super) sample: Sample,
    /// Whether the goals about requests are left to the search too.
    is_lenient: bool,
    /// Whether a control run was out of events before the cluster had had time to converge.
    pub is_cut_short: bool,
    /// The smallest cluster that has to make progress.
    nodes_min: usize,
    /// The first words of a request that shows progress.
    progress: Vec<&'static str>,
    pub(super) successes: u64,
    pub(super) properties: Vec<&'static str>,
    plugin: Option<Arc<dyn Loaded>>,
    /// The requests that wait for an answer.
    pub(super) open: Vec<(NodeId, Request)>,
}

/// How reports name a condition.
pub fn goal_of(condition: &SometimesInfo) -> String {
    format!("{} ({})", condition.title, condition.property)
}

impl Coverage {
    /// For a run that checks these properties. `progress` is a template of the request that has to succeed, or empty if
    /// any will do. `has_proof` says whether the run expects that request's result.
    pub fn new(scenario: &Scenario, properties: &[&'static str], progress: &'static str, has_proof: bool) -> Self {
        // The properties of the sockets and of the lab hold whatever the protocol does.
        let info = scenario.registry().info(scenario.module.protocol).or(scenario.info().ok());
        let info = info.expect("the scenario was read with its protocol");
        let is_own = |id: &&str| info.loaded.is_none() || !info.workload.robust_properties.contains(id);
        let own =
            Vec::from_iter(info.properties.iter().map(|it| it.id).filter(|id| properties.contains(id) && is_own(id)));
        let mut lacking = Vec::new();
        if own.is_empty() && !has_proof {
            lacking.push(Reason::NothingChecked);
        }
        if !info.requests.is_empty() {
            lacking.extend([Reason::Unanswered, Reason::NoProgress]);
        }
        match &info.loaded {
            Some(plugin) if plugin.client_property().is_some_and(|id| own.contains(&id)) => {
                lacking.extend(UNJUDGED_HISTORY)
            }
            None if own == ["linearizability"] => lacking.push(Reason::NoRead),
            _ => {}
        }
        // A misspelled id must not switch a condition off.
        let is_due = |id| own.contains(&id) || info.properties.iter().all(|it| it.id != id);
        let mut unreached = Vec::new();
        let mut needs_default = !own.is_empty() && !has_proof && info.requests.is_empty();
        for (index, it) in info.sometimes().iter().enumerate().filter(|(_, it)| is_due(it.property)) {
            needs_default &= !it.is_declared;
            unreached.push(Condition { index: Some(index), goal: goal_of(it) });
        }
        unreached.extend(needs_default.then(|| Condition { index: None, goal: ANY_CHANGE.to_owned() }));
        let is_fixed = |word: &&str| !word.contains('{') && !["at", "to"].contains(word);
        Self {
            lacking,
            unreached,
            nodes_min: FaultPolicy::new(info).live_sizes.map_or(info.proof.nodes_min, |(min, _)| min).into(),
            progress: progress.split_whitespace().take_while(is_fixed).collect(),
            properties: properties.to_vec(),
            plugin: info.loaded.clone(),
            ..Self::default()
        }
    }

    /// A copy for one of a search's many short runs, which get no control run.
    pub fn for_run(&self, nodes: usize, search: &Reach) -> Self {
        let mut run = Self { is_lenient: true, ..self.clone() };
        run.set_size(nodes);
        run.unreached.retain(|it| search.hits(&it.goal, run.sample.nodes) < HITS_MAX);
        run
    }

    pub fn set_size(&mut self, nodes: usize) {
        self.sample.nodes = Some(nodes).filter(|nodes| *nodes >= self.nodes_min);
        self.is_lenient |= self.sample.nodes.is_none();
    }

    pub fn lacks(&self, reason: Reason) -> bool {
        self.lacking.contains(&reason)
    }

    /// Whether more of a run could add nothing.
    pub fn has_all_goals(&self) -> bool {
        self.unreached.is_empty() && !self.lacking.iter().any(|reason| reason.is_about_requests())
    }

    /// The indices of the protocol's conditions that are not met yet.
    pub fn unreached(&self) -> Vec<usize> {
        self.unreached.iter().filter_map(|it| it.index).collect()
    }

    pub fn add(&mut self, reason: Reason) {
        if !self.lacks(reason) {
            self.lacking.push(reason);
        }
    }

    /// Removes reasons from the list, because the run is not about them.
    pub fn clear(&mut self, reasons: &[Reason]) {
        self.lacking.retain(|reason| !reasons.contains(reason));
    }

    /// The same for all conditions.
    pub fn clear_conditions(&mut self) {
        self.unreached.clear();
    }

    /// Removes reasons against which there is evidence.
    fn refute(&mut self, reasons: &[Reason]) {
        let refuted = self.lacking.extract_if(.., |reason| reasons.contains(reason));
        self.sample.reached.extend(refuted.filter_map(Reason::goal).map(str::to_owned));
    }

    /// Removes the conditions whose indices are accepted.
    pub fn reach(&mut self, is_reached: &dyn Fn(Option<usize>) -> bool) {
        self.sample.reached.extend(self.unreached.extract_if(.., |it| is_reached(it.index)).map(|it| it.goal));
    }

    pub fn sample(&self) -> Sample {
        let of_requests = self.lacking.iter().filter_map(|reason| reason.goal()).map(str::to_owned);
        let missed = self.unreached.iter().map(|it| it.goal.clone()).chain(of_requests).collect();
        Sample { missed, ..self.sample.clone() }
    }

    /// The outcome of a run that has ended without a violation.
    pub fn conclude<V>(&self, frames: u64) -> Outcome<V> {
        let held = Outcome::Held(Evidence { frames, successes: self.successes });
        let reasons = self.lacking.iter().filter(|reason| !(self.is_lenient && reason.is_about_requests()));
        reasons.min().map_or(held, |reason| Outcome::Undecided(*reason))
    }

    /// Takes a frame into account. An invariant has to be checked in each, and any other property in the last.
    pub fn see_properties(&mut self, here: &Cursor<Erased>, is_last: bool) {
        let is_unchecked = |finding: &Finding<Erased>| matches!(finding, Finding::Unchecked { .. });
        if here.statuses().iter().any(|status| is_unchecked(&status.finding)) {
            let has_failed = here.statuses().iter().any(|status| matches!(status.finding, Finding::Broken { .. }));
            let due = here.properties().filter(|(it, _)| is_last || it.kind == PropertyKind::Safety);
            for (it, _) in due.filter(|(_, status)| is_unchecked(&status.finding)) {
                if self.properties.contains(&it.id) {
                    self.add(Reason::GaveUp);
                    // A plug-in's own properties have no other reason to give up, unless its code has failed.
                    let is_own = self.plugin.as_ref().is_some_and(|plugin| plugin.client_property() != Some(it.id));
                    self.sample.is_outgrown |= is_own && !has_failed;
                }
            }
        }
        if !self.unreached.is_empty() && (is_last || here.step().is_some_and(|step| step.needs_check())) {
            self.see_conditions(here);
        }
    }

    pub fn see_conditions(&mut self, here: &Cursor<Erased>) {
        let has_changed = here.step().is_some_and(|it| matches!(it.key_fields, (Some(old), Some(new)) if old != new));
        self.reach(&|index| index.map_or(has_changed, |index| is_reached(here, index)));
    }

    pub fn shows_progress(&self, request: &str) -> bool {
        request.split(' ').take(self.progress.len()).eq(self.progress.iter().copied())
    }

    /// `is_asked` says whether the node that answers has got the request.
    pub fn see_success(&mut self, request: &Request, answer: &str, is_asked: bool, roster: &Roster) {
        let words = Erased::write_request(request, roster);
        self.refute(&[Reason::Unanswered]);
        if self.shows_progress(&words) {
            self.successes += 1;
            self.refute(&[Reason::NoProgress]);
        }
        if !UNJUDGED_HISTORY.iter().any(|reason| self.lacks(*reason)) {
            return;
        }
        let operation = self.plugin.as_ref().and_then(|plugin| plugin.operation(&words));
        if operation.as_ref().is_some_and(|it| !it.is_read()) {
            self.refute(&[Reason::NoWrite]);
        }
        let is_judged = self.plugin.as_ref().map_or(Erased::is_read(request), |it| it.judges_answer(&words));
        if is_judged && is_asked {
            self.refute(&[Reason::NoRead, Reason::StrayAnswer]);
            // In a model without reads, the answers to updates are judged.
            if operation.is_some_and(|it| !it.is_read() || it.held_after(None, Some(answer)).is_none()) {
                self.refute(&[Reason::NoWrittenValue]);
            }
        } else if is_judged && self.lacks(Reason::NoRead) {
            self.add(Reason::StrayAnswer);
        }
    }

    pub fn see(&mut self, here: &Cursor<Erased>) {
        self.see_properties(here, false);
        let Some(step) = here.step() else { return };
        let world = here.world();
        if let Some(node) = step.node {
            let mut asked = if let Some(Event::Request(request)) = &step.event { Some(request) } else { None };
            for (request, answer) in &step.replies {
                let waiting = self.open.iter().position(|it| it.0 == node && it.1 == *request);
                let is_immediate = asked.take_if(|asked| *asked == request).is_some();
                if answer.kind() == AnswerKind::Done {
                    self.see_success(request, answer.text(), is_immediate || waiting.is_some(), world.roster());
                }
                if let Some(index) = waiting.filter(|_| !is_immediate) {
                    self.open.remove(index);
                    if answer.kind() == AnswerKind::Failed {
                        self.refute(&[Reason::Unanswered]);
                    }
                }
            }
            self.open.extend(asked.map(|request| (node, request.clone())));
        }
        if step.is_from_outside() {
            self.open.retain(|(node, _)| world.machine(*node).is_some_and(|machine| machine.state().is_some()));
        }
    }
}

fn is_reached(here: &Cursor<Erased>, condition: usize) -> bool {
    let world = here.world();
    let is_running = |node| world.machine(node).is_some_and(|machine| machine.status() == Status::Running);
    let cluster = ClusterView {
        running: world.machines().filter_map(|(node, machine)| Some((node, machine.state()?))).collect(),
        reaches: &|from, to| is_running(from) && is_running(to) && world.network().is_up(from, to),
        seen: here.seen(),
        roster: world.roster(),
        rules: world.rules(),
        params: world.params(),
        since: None,
        groups: OnceCell::new(),
    };
    Erased::is_reached(cluster, condition)
}
