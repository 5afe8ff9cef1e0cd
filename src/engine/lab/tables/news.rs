//! What a step means for the choice of tables, and whether more is about to follow from it.

use super::{Burst, PAUSE_MS_MAX};
use crate::lab::health::StatusChange;
use crate::model::Presentation;
use crate::network::{Envelope, Payload};
use crate::node::{Importance, KeyFields, NodeId};
use crate::scenario::Scenario;
use crate::timeline::{Cursor, KeyKind, Timeline};
use crate::view::MessageShape;
use crate::world::{Action, Machine, Status, World};

/// What one node finds out by a timer or a heartbeat, the others tend to find out within these times.
const TIMER_SPREAD_MS: u64 = 250;
const HEARTBEAT_SPREAD_MS: u64 = 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Tier {
    /// It only prolongs a burst.
    Sequel,
    /// It changes a node's key fields and has a note, but makes no key frame.
    Detail,
    Minor,
    Major,
    /// The next step may leave nothing of it to be seen.
    Fleeting,
    /// A repair, or a node that is added.
    Repair,
    Fault,
    Failure,
}

/// A step that is more than routine.
#[derive(Clone, Copy, Debug)]
pub(super) struct News {
    pub frame: usize,
    pub tier: Tier,
    /// The node that takes the step.
    pub node: Option<NodeId>,
    /// Whether it is a client's request.
    pub is_request: bool,
    /// Whether an earlier request is lost in it.
    pub has_loss: bool,
    /// Equal for events that differ only in their nodes and values.
    pub kind: &'static str,
    pub term: u64,
    /// Whether the protocol has declared its importance.
    pub is_declared: bool,
    /// Whether it is an action of a script or the user, other than the start of one of the first nodes.
    pub is_ordered: bool,
    /// Whether it is such an action, and not the script's.
    pub is_by_hand: bool,
    /// Whether the cluster recovers at it, or begins to need a repair.
    pub is_labelled: bool,
    /// Whether it is worth a table without a comparison of cells: an action, an answer, a change of health, or of a number
    /// that only grows.
    pub is_evident: bool,
}

impl News {
    pub fn of<P: Presentation>(
        scenario: &Scenario,
        timeline: &Timeline<P>,
        here: &Cursor<P>,
        health: Option<StatusChange>,
        has_loss: bool,
    ) -> Option<Self> {
        let (step, world, frame) = (here.step()?, here.world(), here.position().frame);
        let keys = timeline.branch().keys();
        let line = timeline.entry(frame)?.line.as_ref().filter(|_| !matches!(step.action, Action::Follow { .. }));
        // The actions of one moment may share the key frame of the last one.
        let key = keys.get(keys.partition_point(|key| key.frame < frame));
        let key = key.filter(|key| key.frame == frame || line.is_some()).map(|key| key.kind);
        let note = step.main_note().map(|index| &step.notes[index]);
        let declared = note.and_then(P::importance);
        let is_described = note.is_some() && declared.is_none_or(|it| it >= Importance::Detail);
        let is_changed = step.key_fields.0 != step.key_fields.1;
        if key.is_none() && !is_described && !is_changed && health.is_none() && !has_loss && step.replies.is_empty() {
            return None;
        }

        let state = step.node.and_then(|node| world.machine(node)?.state());
        let phrase = note
            .filter(|_| key.is_some() || is_described)
            .and_then(|note| P::narrate(note, state, world.roster()).phrase());
        let importance = declared.map(|it| phrase.as_ref().map_or(it, |phrase| it.min(phrase.importance_max)));
        let is_first_start = matches!(&step.action, Action::Spawn { name, .. } if scenario.network_of(name).is_some());
        let is_ordered = line.is_some() && !is_first_start;
        let tier = match (key, importance) {
            (Some(KeyKind::Failure(_)), _) => Tier::Failure,
            (Some(KeyKind::Fault), _) => Tier::Fault,
            (Some(KeyKind::Repair | KeyKind::Recovered(_)), _) => Tier::Repair,
            _ if phrase.as_ref().is_some_and(|it| it.is_fleeting) && importance >= Some(Importance::Key) => {
                Tier::Fleeting
            }
            _ if is_ordered && matches!(step.action, Action::Spawn { .. }) => Tier::Repair,
            (_, Some(Importance::Major)) | (Some(KeyKind::Leader | KeyKind::Commit), None) => Tier::Major,
            _ if key.is_some() || health.is_some() || has_loss => Tier::Minor,
            _ if importance < declared && !is_changed => return None,
            _ if is_described && is_changed => Tier::Detail,
            _ => Tier::Sequel,
        };
        // A plug-in's notes may all be of one kind, but each verb has its own template.
        let kind = phrase.map_or_else(|| note.map_or("", P::note_kind), |phrase| phrase.parts()[0]);
        let counters = |fields: Option<KeyFields>| fields.map(|it| (it.term, it.committed));
        Some(Self {
            frame,
            tier,
            node: step.node,
            is_request: matches!(step.action, Action::Request { .. }),
            has_loss,
            kind,
            term: step.key_fields.1.map_or(0, |fields| fields.term),
            is_declared: declared.is_some(),
            is_ordered,
            is_by_hand: is_ordered && line.is_some_and(|line| scenario.line_of(line, frame).is_none()),
            is_labelled: health.is_some_and(|change| change.is_labelled),
            is_evident: line.is_some()
                || tier >= Tier::Fleeting
                || health.is_some()
                || has_loss
                || !step.replies.is_empty()
                || counters(step.key_fields.0) != counters(step.key_fields.1),
        })
    }
}

/// Whether nothing but routine is about to follow a burst. If not, another step is sure to come.
pub(super) fn is_at_rest<P: Presentation>(world: &World<P>, burst: &Burst) -> bool {
    let news_ms = burst.last_ms;
    let is_running = |machine: &Machine<P>| machine.status() == Status::Running;
    let is_awaited = |envelope: &Envelope<P::Message>| {
        envelope.due_ms <= news_ms + PAUSE_MS_MAX
            && world.machine(envelope.to).is_some_and(is_running)
            && world.network().is_up(envelope.from, envelope.to)
            && match &envelope.content {
                Payload::Message(message) => {
                    P::message_style(message).shape != MessageShape::Heartbeat
                        || (!burst.is_ordered && envelope.due_ms <= news_ms + HEARTBEAT_SPREAD_MS)
                }
                Payload::Dial | Payload::Accept => true,
                // A recording leaves out those that had no effect.
                Payload::Close => !world.is_recorded(),
                Payload::Refuse => false,
            }
    };
    let is_busy = |machine: &Machine<P>| {
        let is_due = machine.timers().any(|(_, it)| it.runs() && it.due_ms <= news_ms + TIMER_SPREAD_MS);
        machine.flushes().next().is_some() || (is_due && !burst.is_ordered)
    };
    !world.network().envelopes().any(is_awaited) && !world.machines().any(|(_, it)| is_running(it) && is_busy(it))
}
