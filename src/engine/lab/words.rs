//! The texts for one step: its sentence and its reasons, and the names of marks and statuses.

use super::actions::{describe_loss, describe_step};
use crate::info::ProtocolInfo;
use crate::model::Presentation;
use crate::network::{Envelope, Payload};
use crate::node::{AnswerKind, NodeId, Roster};
use crate::timeline::{Key, KeyKind};
use crate::view::Reason;
pub use crate::view::plain::beginning;
use crate::world::{Action, Machine, Status, Step, World};

/// The name of a machine's status.
pub fn status_word(status: Status) -> &'static str {
    match status {
        Status::Running => "running",
        Status::Paused => "paused",
        Status::Crashed => "crashed",
        Status::Left => "left",
    }
}

/// The name of a mark's kind.
pub fn mark_word(kind: KeyKind) -> &'static str {
    match kind {
        KeyKind::Failure(_) => "failure",
        KeyKind::Recovered(_) => "recovered",
        KeyKind::Fault => "fault",
        KeyKind::Repair => "repair",
        KeyKind::Action => "action",
        KeyKind::Leader => "leader",
        KeyKind::Commit => "commit",
        KeyKind::Membership => "membership",
        KeyKind::News => "news",
    }
}

pub(crate) fn describe_mark(info: &ProtocolInfo, key: &Key, line: Option<&str>, roster: &Roster) -> String {
    let who = key.node.map(|node| roster.name(node));
    let title = |property: usize| info.properties.get(property).map_or("?", |property| property.title);
    match (key.kind, line, who) {
        (KeyKind::Failure(property), ..) => format!("violated: {}", title(property)),
        (KeyKind::Recovered(property), ..) => format!("holds again: {}", title(property)),
        (_, Some(line), _) => line.to_owned(),
        (KeyKind::Leader, _, Some(who)) => format!("{who} changes its role or leader"),
        (KeyKind::Commit, _, Some(who)) => format!("{who} commits"),
        (KeyKind::Membership, _, Some(who)) => format!("{who} changes its members"),
        (kind, _, Some(who)) => format!("{} at {who}", mark_word(kind)),
        (kind, _, None) => mark_word(kind).to_owned(),
    }
}

/// Describes a message's content, without its kind.
pub fn envelope_text<P: Presentation>(envelope: &Envelope<P::Message>, roster: &Roster) -> String {
    match &envelope.content {
        Payload::Message(message) => P::describe(message, roster),
        Payload::Dial => format!("{} asks for a connection", roster.name(envelope.from)),
        Payload::Accept => "the connection is open".to_owned(),
        Payload::Refuse => "there is no connection".to_owned(),
        Payload::Close => format!("{} has closed its end", roster.name(envelope.from)),
    }
}

/// What happened in a step, and why.
pub fn explain<P: Presentation>(step: &Step<P>, world: &World<P>) -> (String, Vec<Reason>) {
    let roster = &**world.roster();
    let plain = |text: String| Reason { text, frame: None };
    let describe = |note: &P::Note, node: NodeId| {
        P::narrate(note, world.machine(node).and_then(Machine::state), roster).sentence(node, roster)
    };
    let mut notes: Vec<Reason> = match step.node {
        Some(node) => step.notes.iter().map(|note| plain(describe(note, node))).collect(),
        None => Vec::new(),
    };
    let (subject, happened) = describe_step(step, world);
    let happened = happened.sentence(subject.unwrap_or(NodeId(0)), roster);
    if step.is_cut_short
        && let Some(node) = step.node
    {
        let name = roster.name(node);
        let text =
            format!("{name} crashes in the middle of this step. What it wrote is on its disk, the rest is not done.");
        notes.insert(0, plain(text));
    }
    let mut reasons = Vec::new();
    let sentence = if notes.is_empty() || (step.is_from_outside() && !step.is_cut_short) {
        happened
    } else {
        let main = match step.main_note() {
            _ if step.is_cut_short => None,
            Some(main) if P::importance(&step.notes[main]).is_some() => Some(main),
            _ => step.notes.iter().position(|note| P::outranks(note, &step.notes[0])),
        };
        reasons.push(Reason { text: happened, frame: None });
        notes.remove(main.unwrap_or(0)).text
    };
    let mut all = notes;
    all.append(&mut reasons);
    all.extend(step.replies.iter().map(|(_, answer)| {
        let label = match answer.kind() {
            AnswerKind::Done => "Answer",
            AnswerKind::Failed => "Refused",
            AnswerKind::Unknown => "Outcome unknown",
        };
        plain(format!("{label}: {}", answer.text()))
    }));
    if let Some(envelope) = step.envelope.as_ref().filter(|_| matches!(step.action, Action::Deliver { .. })) {
        let text = format!("{} sent it (frame {}).", roster.name(envelope.from), envelope.sent_frame);
        all.push(Reason { text, frame: usize::try_from(envelope.sent_frame).ok() });
    }
    for (envelope, cause) in &step.lost {
        if step.envelope.as_ref().is_none_or(|delivered| delivered.id != envelope.id) {
            all.push(plain(describe_loss::<P>(envelope, *cause).sentence(envelope.from, roster)));
        }
    }
    (sentence, all)
}

#[cfg(test)]
mod tests {
    use super::*;

    const WORDS_MAX: usize = 120;

    #[test]
    fn a_long_message_does_not_make_a_long_sentence() {
        assert_eq!(beginning(&"é".repeat(WORDS_MAX), WORDS_MAX), "é".repeat(WORDS_MAX));
        assert_eq!(beginning(&"é".repeat(WORDS_MAX + 1), WORDS_MAX), format!("{}…", "é".repeat(WORDS_MAX)));
    }
}
