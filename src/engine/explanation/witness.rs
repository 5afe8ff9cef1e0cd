//! Finds the witnesses of a failure: the steps that make the property fail, such as both elections of one term.
//!
//! A property reads the observer and the nodes' states, so both are varied until its finding changes. The observer is
//! given the run again, with answers turned into "unknown" and with states left out. For linearizability that leaves
//! the conflicting operations. Then each node is moved back through its earlier states. No protocol needs code for
//! this.
//!
//! A step is a witness if the property finds something else without it. A plug-in may throw on such an altered run, and
//! that error is ignored.

use std::cell::OnceCell;
use std::collections::VecDeque;
use std::ops::Range;

use super::failure::{Failure, Test};
use super::record::{Past, Record, index_of};
use super::{Fuel, RequestWitness};
use crate::collections::sort_by_key;
use crate::erased::{Erased, Memory, Value};
use crate::info::PropertyKind;
use crate::model::{Model, Presentation};
use crate::node::{Answer, ClusterView, Finding, NodeId};
use crate::scenario::{Claim, Expectation, When};
use crate::timeline::{Cursor, LoggedObservation};
use crate::world::{Action, Status, World};

/// Only this many of the last observations can be left out.
const OBSERVATIONS_MAX: usize = 3_000;
/// The number of calls of the observer and the property for one explanation. A plug-in's calls are much slower.
const CALLS_MAX: usize = 30_000;
const PLUGIN_CALLS_MAX: usize = 4_000;
/// The number of latest answers, and of requests, that are varied. A linearizability checker gives up on many more unknown outcomes.
const ANSWERS_MAX: usize = 96;
/// The number of nodes that are moved back for a liveness property.
const STUCK_NODES_MAX: usize = 2;
/// The number of witnesses of an assertion.
const OF_ASSERTION_MAX: usize = 3;

/// What the observer received up to the failure.
pub(super) struct Observations {
    /// The observer before the first of `log`.
    initial: Memory,
    log: VecDeque<Observed>,
}

struct Observed {
    frame: usize,
    what: LoggedObservation<Erased>,
}

impl Observations {
    pub fn new(initial: Memory) -> Self {
        Self { initial, log: VecDeque::new() }
    }

    /// Passes them all to the observer again, and returns it.
    pub fn replay(&self) -> Memory {
        let mut seen = self.initial.clone();
        self.log.iter().for_each(|observed| observed.what.replay(&mut seen));
        seen
    }

    /// Adds those of the step that led to the cursor's frame, if it can have changed a property.
    pub fn add(&mut self, here: &Cursor<Erased>) {
        if !here.step().is_some_and(|step| step.needs_check() || matches!(step.action, Action::Flush { .. })) {
            return;
        }
        while self.log.len() > OBSERVATIONS_MAX
            && let Some(old) = self.log.pop_front()
        {
            old.what.replay(&mut self.initial);
        }
        let frame = here.position().frame;
        self.log.extend(here.observations().iter().map(|what| Observed { frame, what: what.clone() }));
    }
}

pub(super) struct Witnesses {
    /// The indices of their records, in order.
    pub steps: Vec<usize>,
    /// Those that are answers or requests. `None` if no answer is among them.
    pub requests: Option<Vec<RequestWitness>>,
}

pub(super) async fn find(past: &Past, failure: &Failure, fuel: &Fuel) -> Witnesses {
    let mut requests = None;
    let mut witnesses = match (&failure.found.property, &failure.test) {
        (Some(property), _) => {
            let log = &past.observations.log;
            let calls_left = if failure.info.loaded.is_some() { PLUGIN_CALLS_MAX } else { CALLS_MAX };
            let is_weakened = vec![false; log.len()];
            let mut search = Search {
                failure,
                property: *property,
                why: None,
                log,
                is_weakened,
                needed: Vec::new(),
                fuel,
                calls_left,
            };
            let mut frames = Vec::new();
            // If the calls run out, those found until then are still witnesses.
            search.run(&past.observations.initial, &mut frames).await;
            requests = search.requests();
            frames.into_iter().filter_map(|frame| index_of(&past.records, frame)).collect()
        }
        (_, Test::Assertion(failed)) if failure.deadline_ms.is_none() => of_assertion(&past.records, failure, failed),
        _ => Vec::new(),
    };
    sort_by_key(&mut witnesses, |index| *index);
    witnesses.dedup();
    // An answer names its request.
    let is_answered = |index: &usize| witnesses.iter().any(|other| past.records[*other].answers(&past.records[*index]));
    Witnesses { steps: witnesses.iter().copied().filter(|index| !is_answered(index)).collect(), requests }
}

/// The last steps that an assertion has counted, or those that wrote its cells.
fn of_assertion(records: &[Record], failure: &Failure, assertion: &Expectation) -> Vec<usize> {
    let writers = failure.found.cells.iter().filter_map(|cell| records.iter().rposition(|it| it.writes(*cell)));
    writers.chain(counted(records, failure, assertion)).take(OF_ASSERTION_MAX).collect()
}

/// The steps whose notes or messages an assertion has counted, the latest first.
pub(super) fn counted(records: &[Record], failure: &Failure, assertion: &Expectation) -> impl Iterator<Item = usize> {
    let is_named = move |name: &Option<String>, node: Option<NodeId>| {
        name.as_ref().is_none_or(|name| failure.world.roster().find(name) == node)
    };
    let is_counted = move |index: &usize| {
        let Record { step, sent, .. } = &records[*index];
        match &assertion.claim {
            _ if matches!(assertion.when, When::During(from_ms, _) if step.at_ms < from_ms) => false,
            Claim::Notes { kind, node, .. } => {
                is_named(node, step.node) && step.notes.iter().any(|note| Erased::note_kind(note) == *kind)
            }
            Claim::Count { kind, from, to, .. } => {
                is_named(from, step.node) && sent.iter().any(|(its, node)| its == kind && is_named(to, Some(*node)))
            }
            _ => false,
        }
    };
    (0..records.len()).rev().filter(is_counted)
}

/// What the property finds in a variation.
#[derive(Clone, Copy, PartialEq)]
enum Verdict {
    /// It fails for the same reason.
    Same,
    /// It holds, or fails for another reason.
    Changed,
    Unchecked,
}

/// Its methods return `None` when the calls have run out.
struct Search<'a> {
    failure: &'a Failure,
    property: usize,
    /// Why it fails with nothing varied. An incremental check in the run may have named the nodes in another order.
    why: Option<Value>,
    log: &'a VecDeque<Observed>,
    /// For each observation: an answer is unknown, and anything else is left out.
    is_weakened: Vec<bool>,
    /// The observations whose weakening changes the finding.
    needed: Vec<usize>,
    fuel: &'a Fuel,
    calls_left: usize,
}

impl<'a> Search<'a> {
    async fn run(&mut self, initial: &Memory, frames: &mut Vec<usize>) -> Option<()> {
        let (log, world) = (self.log, &self.failure.world);
        let running: Vec<_> = world.machines().filter_map(|(node, machine)| Some((node, machine.state()?))).collect();
        let seen = self.observer(initial, 0..log.len()).await?;
        let Finding::Broken { why, .. } = self.finding(&seen, &running) else { return None };
        self.why = Some(why);
        self.move_back(&seen, running.clone(), frames).await?;
        if !self.is_safety() {
            return self.weaken_rivals(initial, &running, frames).await;
        }

        // Requests are kept until the end: without its write, any read is wrong.
        let mut answers = Vec::new();
        let mut states = Vec::new();
        let mut started = Vec::new();
        let mut starts = Vec::new();
        for (index, observed) in log.iter().enumerate() {
            match observed.what {
                LoggedObservation::Answered { .. } => answers.push(index),
                LoggedObservation::State { node, .. } if started.contains(&node) => states.push(index),
                // A node's first state introduces it to the observer.
                LoggedObservation::State { node, .. } => {
                    started.push(node);
                    starts.push((node, index));
                }
                _ => {}
            }
        }
        if self.failure.info.loaded.is_some() && !answers.is_empty() && self.drops(initial, &running, &states).await? {
            states.clear();
        }
        self.weaken(initial, &running, &answers[answers.len().saturating_sub(ANSWERS_MAX)..], frames).await?;
        self.weaken(initial, &running, &states, frames).await?;
        // A node that shows the failure and has no witness yet may have been wrong from its start.
        for (node, index) in starts {
            let has_witness = log.iter().any(|it| {
                matches!(it.what, LoggedObservation::State { node: its, .. } if its == node)
                    && frames.contains(&it.frame)
            });
            if !has_witness && self.failure.found.nodes.contains(&node) {
                self.weaken(initial, &running, &[index], frames).await?;
            }
        }
        // What remains are the writes whose values the conflicting reads return, where their own answers do not matter.
        let mut open: Vec<usize> =
            (0..log.len()).rev().filter(|index| self.is_open(*index)).take(ANSWERS_MAX).collect();
        open.reverse();
        self.weaken(initial, &running, &open, frames).await
    }

    /// A property with a deadline may remember a conflict between two nodes whose states no longer show it, such as two
    /// leaders of one term. Their earlier states are then its witnesses.
    async fn weaken_rivals(
        &mut self,
        initial: &Memory,
        running: &[(NodeId, &Memory)],
        frames: &mut Vec<usize>,
    ) -> Option<()> {
        let rivals = self.failure.rivals();
        if rivals.is_empty() || self.verdict(initial, running).await? == Verdict::Same {
            return Some(());
        }
        let is_of_rival = |index: &usize| matches!(self.log[*index].what, LoggedObservation::State { node, .. } if rivals.iter().any(|it| it.0 == node));
        let states = Vec::from_iter((0..self.log.len()).filter(is_of_rival));
        self.weaken(initial, running, &states, frames).await
    }

    /// Leaves out all these states, if the finding needs none. Those of a long run would use up a plug-in's calls before
    /// any answer is varied, so the calls that they have cost are given back.
    async fn drops(&mut self, initial: &Memory, running: &[(NodeId, &Memory)], states: &[usize]) -> Option<bool> {
        let calls_left = std::mem::replace(&mut self.calls_left, PLUGIN_CALLS_MAX);
        self.set_weakened(states, true);
        let seen = self.observer(initial, 0..self.log.len()).await?;
        let is_same = self.verdict(&seen, running).await? == Verdict::Same;
        self.set_weakened(states, is_same);
        self.calls_left = calls_left + if is_same { states.len() } else { 0 };
        Some(is_same)
    }

    /// The answers and requests that are needed. An answer that could not be varied may need a request of its own, so
    /// requests count only if there is no such answer.
    fn requests(&self) -> Option<Vec<RequestWitness>> {
        let roster = self.failure.world.roster();
        let is_answer = |index: &usize| matches!(self.log[*index].what, LoggedObservation::Answered { .. });
        let is_decided = |index: usize| self.is_weakened[index] || self.needed.contains(&index);
        let is_minimal = self.log.len() <= OBSERVATIONS_MAX && (0..self.log.len()).filter(is_answer).all(is_decided);
        let mut requests = Vec::new();
        for (index, Observed { frame, what }) in self.log.iter().enumerate() {
            if let LoggedObservation::Asked { node, request } | LoggedObservation::Answered { node, request, .. } = what
                && self.needed.contains(&index)
                && (is_minimal || is_answer(&index))
            {
                let words = Erased::write_request(request, roster);
                requests.push(RequestWitness { frame: *frame, node: roster.name(*node).to_owned(), words });
            }
        }
        self.needed.iter().any(is_answer).then_some(requests)
    }

    /// Whether an observation is a request whose answer is missing or has been weakened.
    fn is_open(&self, index: usize) -> bool {
        let LoggedObservation::Asked { node, request } = &self.log[index].what else { return false };
        let is_answer = |later: &usize| matches!(&self.log[*later].what, LoggedObservation::Answered { node: by, request: its, .. } if by == node && its == request);
        (index..self.log.len()).find(is_answer).is_none_or(|answer| self.is_weakened[answer])
    }

    /// Weakens as many of these observations as leave the finding the same, the latest first, and adds the frames of the
    /// others. Whole halves are tried at once, because few are needed.
    async fn weaken(
        &mut self,
        initial: &Memory,
        running: &[(NodeId, &Memory)],
        candidates: &[usize],
        frames: &mut Vec<usize>,
    ) -> Option<()> {
        let Some(&first) = candidates.first() else { return Some(()) };
        // Each group comes with the observer before its first observation.
        let mut groups = vec![(candidates, self.observer(initial, 0..first).await?)];
        while let Some((group, before)) = groups.pop() {
            self.set_weakened(group, true);
            let seen = self.observer(&before, group[0]..self.log.len()).await?;
            let verdict = self.verdict(&seen, running).await?;
            if verdict == Verdict::Same {
                continue;
            }
            self.set_weakened(group, false);
            if group.len() > 1 {
                let (earlier, later) = group.split_at(group.len() / 2);
                let between = self.observer(&before, earlier[0]..later[0]).await?;
                groups.push((earlier, before));
                groups.push((later, between));
            } else if verdict == Verdict::Changed {
                frames.push(self.log[group[0]].frame);
                self.needed.push(group[0]);
            }
        }
        Some(())
    }

    fn is_safety(&self) -> bool {
        self.failure.info.properties[self.property].kind == PropertyKind::Safety
    }

    fn set_weakened(&mut self, group: &[usize], is_weakened: bool) {
        for index in group {
            self.is_weakened[*index] = is_weakened;
        }
    }

    /// Moves each node back through its states while the finding stays the same, and leaves it there. Adds the frame of
    /// the step that entered that state.
    async fn move_back(
        &mut self,
        seen: &Memory,
        mut running: Vec<(NodeId, &'a Memory)>,
        frames: &mut Vec<usize>,
    ) -> Option<()> {
        let marked = &self.failure.found.nodes;
        for place in 0..running.len() {
            // A liveness property reads every node, and its reason may be only the first of several.
            if !self.is_safety() && !marked.iter().take(STUCK_NODES_MAX).any(|node| *node == running[place].0) {
                continue;
            }
            let own = |observed: &'a Observed| match &observed.what {
                LoggedObservation::State { node, state } if *node == running[place].0 => Some((observed.frame, state)),
                _ => None,
            };
            let states: Vec<_> = self.log.iter().filter_map(own).collect();
            let Some(mut earliest) = states.len().checked_sub(1) else { continue };
            // The stride doubles until a state is too early. From then on, the gap to that one is halved.
            let mut too_early = None;
            let mut stride = 1;
            while earliest > too_early.map_or(0, |index| index + 1) {
                let tried = too_early.map_or(earliest.saturating_sub(stride), |index| earliest.midpoint(index));
                let mut varied = running.clone();
                varied[place].1 = states[tried].1;
                if self.verdict(seen, &varied).await? == Verdict::Same {
                    earliest = tried;
                    running = varied;
                    stride *= 2;
                } else {
                    too_early = Some(tried);
                }
            }
            if too_early.is_some() {
                frames.push(states[earliest].0);
            }
        }
        Some(())
    }

    /// The observer after it has received a part of the log.
    async fn observer(&mut self, before: &Memory, part: Range<usize>) -> Option<Memory> {
        let mut seen = before.clone();
        for index in part {
            let what = &self.log[index].what;
            match what {
                _ if !self.is_weakened[index] => what.replay(&mut seen),
                LoggedObservation::Answered { node, request, answer } => {
                    let answer = Answer::unknown(answer.text());
                    LoggedObservation::<Erased>::Answered { node: *node, request: request.clone(), answer }
                        .replay(&mut seen);
                }
                _ => continue,
            }
            self.spend().await?;
        }
        Some(seen)
    }

    async fn verdict(&mut self, seen: &Memory, running: &[(NodeId, &Memory)]) -> Option<Verdict> {
        self.spend().await?;
        Some(match self.finding(seen, running) {
            Finding::Broken { why, .. } if self.why.as_ref() == Some(&why) => Verdict::Same,
            Finding::Unchecked { .. } => Verdict::Unchecked,
            _ => Verdict::Changed,
        })
    }

    fn finding(&self, seen: &Memory, running: &[(NodeId, &Memory)]) -> Finding<Erased> {
        finding(&self.failure.world, self.property, seen, running)
    }

    async fn spend(&mut self) -> Option<()> {
        self.fuel.spend().await;
        self.calls_left = self.calls_left.checked_sub(1)?;
        Some(())
    }
}

/// What a property finds in a world with this observer and these states.
pub(super) fn finding(
    world: &World<Erased>,
    property: usize,
    seen: &Memory,
    running: &[(NodeId, &Memory)],
) -> Finding<Erased> {
    let runs = |node| world.machine(node).is_some_and(|machine| machine.status() == Status::Running);
    let cluster = ClusterView::<Erased> {
        running: running.to_vec(),
        reaches: &|from, to| runs(from) && runs(to) && world.network().is_up(from, to),
        seen,
        roster: world.roster(),
        rules: world.rules(),
        params: world.params(),
        since: None,
        groups: OnceCell::new(),
    };
    let (mut findings, _) = Erased::check(cluster, None, &|index| index == property);
    findings.swap_remove(property)
}
