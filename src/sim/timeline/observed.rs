//! A world together with its observer. After each step, this checks the properties and detects key frames.

use std::cell::OnceCell;
use std::mem::discriminant;

use super::key::KeyKind;
use super::observation_log::{LoggedObservation, report};
use crate::info::PropertyKind;
use crate::model::Model;
use crate::node::{Answer, ClusterView, Event, Finding, Groups, Importance, KeyFields, NodeId, Observation};
use crate::system_model::Target;
use crate::world::{Action, Intervention, Status, Step, World};

/// The status of a property at a frame.
#[derive(Clone, Debug)]
pub struct PropertyStatus<P: Model> {
    /// The result of the latest check.
    pub finding: Finding<P>,
    /// The frame since which the finding has been of this kind.
    pub since_frame: u64,
    /// When the property stopped holding.
    failing_since_ms: Option<u64>,
    /// The most time that a slow network has added to its deadline since then. Nodes that have backed off stay slow for
    /// a while after the network has become fast.
    slowness_ms: u64,
    /// Whether the property is violated: it does not hold, and any timeout has expired.
    pub is_broken: bool,
    /// Whether it is an availability property that has been failing too briefly to report.
    is_brief: bool,
}

impl<P: Model> PropertyStatus<P> {
    /// The finding to report. A brief loss of availability is reported as holding.
    pub fn reported(&self) -> &Finding<P> {
        if self.is_brief { &Finding::Holds } else { &self.finding }
    }
}

/// The first property that a step violated, and the first that it restored.
#[derive(Clone, Copy, Default)]
pub(super) struct Turns {
    violated: Option<usize>,
    restored: Option<usize>,
}

/// Why a property does not hold.
fn why<P: Model>(finding: &Finding<P>) -> Option<&P::Note> {
    match finding {
        Finding::Broken { why, .. } => Some(why),
        _ => None,
    }
}

/// The oldest item for which a liveness property waits, if it names one.
fn awaited<P: Model>(finding: &Finding<P>) -> Option<u64> {
    why(finding).and_then(P::awaited)
}

/// Reports one step of a node to the observer: the request that it received, its new state (`None` if it stopped), and
/// its answers.
pub fn observe<P: Model>(
    seen: &mut P::Observer,
    node: NodeId,
    asked: Option<&P::Request>,
    state: Option<&P::State>,
    replies: &[(P::Request, Answer)],
) {
    if let Some(request) = asked {
        P::observe(seen, Observation::Asked { node, request });
    }
    match state {
        Some(state) => P::observe(seen, Observation::State { node, state }),
        None => P::observe(seen, Observation::Ended { node }),
    }
    for (request, answer) in replies {
        P::observe(seen, Observation::Answered { node, request, answer });
    }
}

/// The world at one frame, with the observer's state and the status of each property.
#[derive(Clone, Debug)]
pub(super) struct ObservedWorld<P: Model> {
    pub world: World<P>,
    /// The number of the script's planned actions that are done.
    pub planned_done: usize,
    pub seen: P::Observer,
    /// What the observer received for the latest step, if that is being kept.
    pub log: Option<Vec<LoggedObservation<P>>>,
    pub statuses: Vec<PropertyStatus<P>>,
    /// The cached connected components, valid until the next external action.
    groups: Option<Groups>,
    /// The states that the observer has not seen yet, oldest first, each with the number of flushes that it waits for.
    unflushed: Vec<(NodeId, usize, P::State)>,
}

impl<P: Model> ObservedWorld<P> {
    pub fn new(world: World<P>) -> Self {
        let holds = |_| PropertyStatus {
            finding: Finding::Holds,
            since_frame: 0,
            failing_since_ms: None,
            slowness_ms: 0,
            is_broken: false,
            is_brief: false,
        };
        Self {
            seen: P::new_observer(world.rules()),
            statuses: P::properties(world.rules()).map(holds).collect(),
            world,
            log: None,
            planned_done: 0,
            groups: None,
            unflushed: Vec::new(),
        }
    }

    /// Updates the observer and the properties after a step.
    pub fn observe(&mut self, step: &Step<P>) -> Turns {
        if let Some(log) = &mut self.log {
            log.clear();
        }
        let has_released = self.release_flushed(step);
        self.notify_observer(step);
        if has_released || step.needs_check() {
            self.check_properties(step.frame, step.node.filter(|_| !step.is_from_outside()));
        }
        let last_intervention_ms = self.world.last_intervention_ms();
        let (mut turns, mut next) = (Turns::default(), 0);
        for status in &mut self.statuses {
            let (index, was_broken) = (next, status.is_broken);
            next += 1;
            if status.failing_since_ms.is_none() && !was_broken && !status.is_brief {
                continue;
            }
            let Some(property) = P::properties(self.world.rules()).nth(index) else { break };
            if status.since_frame == step.frame {
                status.slowness_ms = self.world.slowness_ms();
            } else if step.is_from_outside() {
                status.slowness_ms = status.slowness_ms.max(self.world.slowness_ms());
            }
            let ends_ms = |since_ms: u64| since_ms.saturating_add(self.world.declared_timeout_ms(index));
            (status.is_broken, status.is_brief) = match (status.failing_since_ms, property.kind) {
                (None, _) => (false, false),
                (Some(_), PropertyKind::Safety) => (true, false),
                (Some(since_ms), PropertyKind::Availability) => (false, step.at_ms < ends_ms(since_ms)),
                (Some(since_ms), PropertyKind::Liveness) => {
                    let begins_ms = since_ms.max(last_intervention_ms) + status.slowness_ms;
                    // An idle cluster retries nothing, and has no later step at which the deadline could expire.
                    let is_given_up = awaited(&status.finding).is_some()
                        && (was_broken || self.world.is_idle())
                        && step.at_ms > begins_ms.saturating_add(self.world.shortest_timeout_ms(index));
                    (is_given_up || step.at_ms > ends_ms(begins_ms), false)
                }
            };
            if status.is_broken != was_broken {
                if was_broken { &mut turns.restored } else { &mut turns.violated }.get_or_insert(index);
            }
        }
        turns
    }

    /// Shows the observer the states that this step has made durable. Returns whether there were any.
    fn release_flushed(&mut self, step: &Step<P>) -> bool {
        let Action::Flush { node } = step.action else { return false };
        let count = self.unflushed.len();
        self.unflushed.retain_mut(|(owner, flushes, state)| {
            *flushes -= usize::from(*owner == node);
            if *flushes == 0 {
                report(&mut self.seen, &mut self.log, Observation::State { node, state });
            }
            *flushes > 0
        });
        self.unflushed.len() < count
    }

    fn notify_observer(&mut self, step: &Step<P>) {
        let Self { world, seen, log, .. } = self;
        let Some(node) = subject_of(step) else { return };
        let Some(machine) = world.machine(node).filter(|it| step.node.is_some() || it.state().is_none()) else {
            return;
        };
        if let Some(Event::Request(request)) = step.event.as_ref().filter(|_| step.node.is_some()) {
            report(seen, log, Observation::Asked { node, request });
        }
        let is_flush = matches!(step.action, Action::Flush { .. });
        let flushes = machine.flushes().count();
        // A step that a crash cuts short has made its writes, and others may hear of it.
        match machine.state().or(world.cut_short_state.as_ref().filter(|_| step.is_cut_short)) {
            Some(_) if is_flush && P::observes_durable(world.rules()) => {}
            Some(state) if flushes > 0 && P::observes_durable(world.rules()) => {
                self.unflushed.push((node, flushes, state.clone()));
            }
            Some(state) => report(seen, log, Observation::State { node, state }),
            None => {}
        }
        for (request, answer) in &step.replies {
            report(seen, log, Observation::Answered { node, request, answer });
        }
        if machine.state().is_none() {
            self.unflushed.retain(|(owner, ..)| *owner != node);
            report(seen, log, Observation::Ended { node });
        }
    }

    /// Rechecks all properties. `changed` is the only node that has changed since the last check, if known.
    fn check_properties(&mut self, frame: u64, changed: Option<NodeId>) {
        let world = &self.world;
        let take = |status: &mut PropertyStatus<P>| std::mem::replace(&mut status.finding, Finding::Holds);
        let before: Vec<Finding<P>> = self.statuses.iter_mut().map(take).collect();
        let is_running: Vec<bool> = world.machines().map(|(_, machine)| machine.status() == Status::Running).collect();
        let is_running = |node: NodeId| is_running.get(node.index()).is_some_and(|is_running| *is_running);
        let reaches = |from: NodeId, to: NodeId| is_running(from) && is_running(to) && world.network().is_up(from, to);
        let cluster = ClusterView {
            running: world.machines().filter_map(|(node, machine)| Some((node, machine.state()?))).collect(),
            reaches: &reaches,
            seen: &self.seen,
            roster: world.roster(),
            rules: world.rules(),
            params: world.params(),
            since: None,
            // Only external actions change which nodes run and which links are cut.
            groups: self.groups.take().filter(|_| changed.is_some()).map_or_else(OnceCell::new, OnceCell::from),
        };
        let (findings, groups) = P::check(cluster, changed.map(|node| (node, &before[..])), &|_| true);
        self.groups = groups;
        let found = findings.into_iter().zip(&before).zip(P::properties(world.rules()));
        for (status, ((finding, before), property)) in self.statuses.iter_mut().zip(found) {
            status.finding = finding;
            if !matches!(status.finding, Finding::Broken { .. }) {
                status.failing_since_ms = None;
            } else if status.failing_since_ms.is_none()
                || (property.kind == PropertyKind::Availability && why(before) != why(&status.finding))
                || awaited(before) != awaited(&status.finding)
            {
                // A different reason indicates progress, so the timeout restarts.
                status.failing_since_ms = Some(world.now_ms());
            }
            if discriminant(before) != discriminant(&status.finding) {
                status.since_frame = frame;
            }
        }
    }

    /// What makes this frame a key frame, if anything does.
    pub fn kind_of(&self, step: &Step<P>, turns: Turns, is_manual: bool) -> Option<KeyKind> {
        if let Some(property) = turns.violated {
            return Some(KeyKind::Failure(property));
        }
        let outside = match (step.action.intervention(self.world.disk_ms()), &step.action) {
            _ if step.is_cut_short => Some(KeyKind::Fault),
            (Some(Intervention::Fault), _) => Some(KeyKind::Fault),
            (Some(Intervention::Repair), _) => Some(KeyKind::Repair),
            (_, Action::Deliver { .. } | Action::Fire { .. } | Action::Flush { .. }) => {
                is_manual.then_some(KeyKind::Action)
            }
            (_, Action::InjectNext | Action::Skip { .. } | Action::Follow { .. }) => None,
            _ => Some(KeyKind::Action),
        };
        if outside.is_some() {
            return outside;
        }
        if let Some(property) = turns.restored {
            return Some(KeyKind::Recovered(property));
        }
        let is_key = step.notes.iter().any(|note| P::importance(note) >= Some(Importance::Key));
        if !is_key && !step.notes.is_empty() && step.notes.iter().all(|note| P::importance(note).is_some()) {
            return None;
        }
        let none = KeyFields::default();
        let (before, after) =
            (step.key_fields.0.as_ref().unwrap_or(&none), step.key_fields.1.as_ref().unwrap_or(&none));
        if before.role != after.role || before.term != after.term || before.leader != after.leader {
            Some(KeyKind::Leader)
        } else if before.committed != after.committed {
            Some(KeyKind::Commit)
        } else if before.members != after.members {
            Some(KeyKind::Membership)
        } else if before.news != after.news || is_key {
            Some(KeyKind::News)
        } else {
            None
        }
    }
}

/// The node that takes a step, or whose machine it changes.
pub(super) fn subject_of<P: Model>(step: &Step<P>) -> Option<NodeId> {
    step.node.or_else(|| step.action.subject().filter(|_| step.action.target() != Some(Target::Timer)))
}
