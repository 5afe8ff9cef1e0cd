//! Finds the most recent messages of a run and their fates by replaying the frames before the current one.

use super::words::envelope_text;
use crate::collections::SortedMap;
use crate::model::Presentation;
use crate::network::{Envelope, EnvelopeId, Payload};
use crate::node::Roster;
use crate::scenario::{envelope_kind, write_envelope};
use crate::timeline::Timeline;
use crate::view::{EnvelopeInfo, MessageShape, MessageStyle};
use crate::world::{Action, World};

/// The maximum number of frames to replay.
const FRAMES_BACK_MAX: usize = 4_096;

pub(super) type Styled = (EnvelopeInfo, MessageStyle);

/// The last `count` messages up to the current frame, oldest first. The timeline's position is restored.
pub fn messages<P: Presentation>(timeline: &mut Timeline<P>, count: usize) -> Vec<Styled> {
    let shown = timeline.position().frame;
    // A frame sends one or two messages on average, so this is usually enough.
    let back = count.saturating_mul(2).min(FRAMES_BACK_MAX);
    let mut messages: SortedMap<EnvelopeId, Styled> = SortedMap::new();
    timeline.seek(shown.saturating_sub(back));
    for envelope in timeline.world().network().envelopes() {
        messages.insert(envelope.id, styled::<P>(envelope, timeline.world().roster()));
    }
    while timeline.position().frame < shown {
        timeline.seek(timeline.position().frame + 1);
        see_step(timeline, &mut messages);
    }
    let excess = messages.len().saturating_sub(count);
    let mut last: Vec<Styled> = messages.into_values().skip(excess).collect();
    name_all(timeline.world(), &mut last);
    last
}

fn see_step<P: Presentation>(timeline: &Timeline<P>, messages: &mut SortedMap<EnvelopeId, Styled>) {
    let (Some(step), world) = (timeline.step(), timeline.world()) else { return };
    let roster = world.roster();
    let frame = timeline.position().frame;
    for envelope in step.posted.iter().filter_map(|id| world.network().envelope(*id)) {
        messages.insert(envelope.id, styled::<P>(envelope, roster));
    }
    // Messages that the network itself sends, mainly replies to dials, are not listed in the step.
    for envelope in world.network().envelopes().filter(|envelope| envelope.sent_frame == step.frame) {
        messages.get_or_insert_with(envelope.id, || styled::<P>(envelope, roster));
    }
    if let (Action::Deliver { .. }, Some(envelope), Some(_)) = (&step.action, &step.envelope, step.node) {
        let (delivered, _) = messages.get_or_insert_with(envelope.id, || styled::<P>(envelope, roster));
        delivered.fate = "delivered";
        delivered.fate_frame = Some(frame);
        delivered.due_ms = None;
    }
    for (envelope, cause) in &step.lost {
        let (lost, _) = messages.get_or_insert_with(envelope.id, || styled::<P>(envelope, roster));
        lost.fate = "lost";
        lost.cause = cause.to_string();
        lost.fate_frame = Some(frame);
        lost.due_ms = None;
    }
}

/// Updates in-flight messages with their current delivery time and script name.
fn name_all<P: Presentation>(world: &World<P>, messages: &mut [Styled]) {
    let network = world.network();
    for (message, _) in messages.iter_mut().filter(|(message, _)| message.fate == "in flight") {
        let Some(envelope) = network.envelope(EnvelopeId(message.id as u64)) else { continue };
        message.name = write_envelope(world, envelope);
        message.due_ms = Some(envelope.due_ms as f64);
        if network.waits(envelope) {
            message.fate = "waiting";
        }
    }
}

pub(super) fn styled<P: Presentation>(envelope: &Envelope<P::Message>, roster: &Roster) -> Styled {
    let style = match &envelope.content {
        Payload::Message(message) => P::message_style(message),
        Payload::Accept | Payload::Refuse => MessageStyle::new(MessageShape::Reply, None),
        Payload::Dial | Payload::Close => MessageStyle::default(),
    };
    let message = EnvelopeInfo {
        id: envelope.id.0 as f64,
        kind: envelope_kind::<P>(envelope).to_owned(),
        label: match &envelope.content {
            Payload::Message(message) => P::label(message),
            _ => envelope_kind::<P>(envelope).to_owned(),
        },
        words: envelope_text::<P>(envelope, roster),
        from: roster.name(envelope.from).to_owned(),
        to: roster.name(envelope.to).to_owned(),
        sent_frame: usize::try_from(envelope.sent_frame).unwrap_or(usize::MAX),
        sent_ms: envelope.sent_ms as f64,
        due_ms: Some(envelope.due_ms as f64),
        fate: "in flight",
        fate_frame: None,
        cause: String::new(),
        name: String::new(),
    };
    (message, style)
}
