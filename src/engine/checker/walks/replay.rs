//! Takes the steps of a [walk in place](super::in_place) in the simulator, within the protocol's fault model.

use consensus_lab_api::walker::{FRESH_VALUE, WalkCluster, WalkEvent, WalkFrame, WalkStep};

use super::super::start_point::StartPoint;
use super::Proposal;
use crate::check::fails;
use crate::collections::SortedMap;
use crate::erased::Erased;
use crate::model::Presentation;
use crate::network::EnvelopeId;
use crate::node::NodeId;
use crate::scenario::write_action;
use crate::timeline::Cursor;
use crate::world::{Action, CrashCause};

/// The steps of a walk in the simulator, up to the first that is impossible or violates a property.
pub(super) struct Replay<'a> {
    point: &'a StartPoint,
    cluster: &'a WalkCluster,
    run: Cursor<Erased>,
    /// The messages that each step has sent to each node, by its serial number.
    sent: SortedMap<(u32, u16), Vec<EnvelopeId>>,
    actions: Vec<Action<Erased>>,
    /// For each step, the number of actions up to it, and what it has led to.
    ends: Vec<usize>,
    pub frames: Vec<WalkFrame>,
    pub violated: Option<&'static str>,
}

impl<'a> Replay<'a> {
    pub fn of(point: &'a StartPoint, cluster: &'a WalkCluster, steps: &[WalkStep]) -> Self {
        let run = point.timeline.here().clone();
        let mut sent = SortedMap::<_, Vec<_>>::default();
        for envelope in run.world().network().envelopes() {
            sent.get_or_insert_with((envelope.from.0.into(), envelope.to.0), Vec::new).push(envelope.id);
        }
        let mut replay = Self {
            point,
            cluster,
            run,
            sent,
            actions: Vec::new(),
            ends: Vec::new(),
            frames: Vec::new(),
            violated: None,
        };
        for (index, step) in steps.iter().enumerate() {
            if replay.violated.is_some() || replay.step(step, &steps[index + 1..]).is_none() {
                break;
            }
        }
        replay
    }

    fn step(&mut self, step: &WalkStep, later: &[WalkStep]) -> Option<()> {
        let node = NodeId(step.node);
        let Self { point, cluster, .. } = *self;
        let world = self.run.world();
        let action = match &step.event {
            WalkEvent::Deliver { origin, nth } => {
                let arrives_again = later.iter().any(|it| it.node == step.node && it.event == step.event);
                Action::Deliver { envelope: self.prepare_delivery((*origin, step.node), *nth, arrives_again)? }
            }
            WalkEvent::Fire(word) => {
                let mut timers = world.machine(node)?.timers().map(|(timer, _)| timer);
                Action::Fire { node, timer: timers.find(|timer| Erased::timer_word(timer, world.roster()) == *word)? }
            }
            WalkEvent::Request { index, value } => {
                let words = cluster.requests.get(*index as usize)?.replace(FRESH_VALUE, &value.to_string());
                Action::Request { node, request: point.request(&words).ok()? }
            }
            WalkEvent::Crash => Action::Crash { node, cause: CrashCause::Ordered },
            WalkEvent::Wipe => Action::Wipe { node },
            WalkEvent::Restart => Action::Restart { node },
        };
        let posted = self.take(action)?;
        let world = self.run.world();
        for envelope in posted.iter().filter_map(|id| world.network().envelope(*id)) {
            self.sent.get_or_insert_with((step.serial, envelope.to.0), Vec::new).push(envelope.id);
        }
        let state = world.machine(node)?.state().cloned();
        self.frames.push(WalkFrame { state, seen: self.run.seen().clone(), sent: posted.len() });
        self.ends.push(self.actions.len());
        self.violated = cluster.properties.iter().copied().find(|id| fails(&self.run, id));
        Some(())
    }

    /// Copies a message if it is needed again, and drops those that hold it up.
    fn prepare_delivery(&mut self, key: (u32, u16), nth: u32, arrives_again: bool) -> Option<EnvelopeId> {
        let envelope = *self.sent.get(&key)?.get(nth as usize)?;
        if arrives_again {
            let copy = *self.take(Action::Duplicate { envelope })?.first()?;
            self.sent.get_mut(&key)?[nth as usize] = copy;
        }
        let world = self.run.world();
        if world.system_model().has_ordered_links {
            let link = world.network().envelope(envelope).map(|it| (it.from, it.to))?;
            let older = world.network().envelopes().filter(|it| (it.from, it.to) == link && it.id < envelope);
            for envelope in Vec::from_iter(older.map(|it| it.id)) {
                self.take(Action::Drop { envelope })?;
            }
        }
        Some(envelope)
    }

    /// Takes an action if the protocol's fault model allows it, and returns the messages that it has sent.
    fn take(&mut self, action: Action<Erased>) -> Option<Vec<EnvelopeId>> {
        if !self.point.policy.allows(self.run.world(), &action) {
            return None;
        }
        self.run.take(self.cluster.now_ms, action.clone()).ok()?;
        self.actions.push(action);
        Some(self.run.step()?.posted.clone())
    }

    /// The step with this index, as a line of a script.
    pub fn words(&self, index: usize) -> String {
        let mut run = self.point.timeline.here().clone();
        let mut words = String::new();
        for action in &self.actions[..self.ends.get(index).copied().unwrap_or(0)] {
            words = write_action(run.world(), action);
            _ = run.take(self.cluster.now_ms, action.clone());
        }
        words
    }

    /// The actions of all steps, and then the loss of the messages in flight if `loses_rest`. `None` unless there were
    /// this many steps, and all have held.
    pub fn into_actions(mut self, steps: usize, loses_rest: bool) -> Option<Vec<Action<Erased>>> {
        if loses_rest {
            for envelope in Vec::from_iter(self.run.world().network().envelopes().map(|it| it.id)) {
                self.take(Action::Drop { envelope });
            }
        }
        (self.frames.len() == steps && self.violated.is_none()).then_some(self.actions)
    }

    pub fn into_proposal(self) -> Option<Proposal> {
        Some(Proposal { property: self.violated?, actions: self.actions })
    }
}
