//! What the lab itself says: of messages, links, machines and timers. A protocol's own sentences stand beside the
//! protocol.
//!
//! What comes in: a step and the world after it. What goes out: a sentence, and the reasons for it.

use crate::info::ProtocolInfo;
use crate::model::Model;
use crate::model::Presentation;
use crate::network::{Cause, Envelope, Payload, Trap, Treatment, Who, write_percent};
use crate::node::{AnswerKind, Event, NodeId, ParamBook, Roster};
use crate::scenario::envelope_kind;
use crate::timeline::{Key, KeyKind};
use crate::view::{Exhibit, Reason};
use crate::world::{Action, CLOCK_RIGHT, CrashCause, Status, Step, World};

#[doc(hidden)]
pub use self::envelope_words as letter_words;

/// The most characters of a message's words in a sentence.
const WORDS_MAX: usize = 120;

/// The word for how a machine stands.
pub fn status_word(status: Status) -> &'static str {
    match status {
        Status::Running => "running",
        Status::Paused => "paused",
        Status::Crashed => "crashed",
        Status::Left => "left",
    }
}

/// The word for the kind of a mark.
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

/// A few words for a mark; `line` is the script's line if the frame was made by hand.
pub fn mark_words<P: Exhibit>(key: &Key, line: Option<&str>, roster: &Roster) -> String {
    describe_mark(&ProtocolInfo::of::<P>(), key, line, roster)
}

pub(super) fn describe_mark(info: &ProtocolInfo, key: &Key, line: Option<&str>, roster: &Roster) -> String {
    let who = key.node.map(|node| roster.name(node));
    let title = |property: usize| info.properties.get(property).map_or("?", |property| property.title);
    match (key.kind, line, who) {
        (KeyKind::Failure(property), ..) => format!("broken: {}", title(property)),
        (KeyKind::Recovered(property), ..) => format!("holds again: {}", title(property)),
        (_, Some(line), _) => line.to_owned(),
        (KeyKind::Leader, _, Some(who)) => format!("{who} changes its role or leader"),
        (KeyKind::Commit, _, Some(who)) => format!("{who} commits"),
        (KeyKind::Membership, _, Some(who)) => format!("{who} changes its members"),
        (kind, _, Some(who)) => format!("{} at {who}", mark_word(kind)),
        (kind, _, None) => mark_word(kind).to_owned(),
    }
}

/// What a message says beyond its kind.
pub fn envelope_words<P: Presentation>(envelope: &Envelope<P::Message>, roster: &Roster) -> String {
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
    let mut notes: Vec<Reason> = match step.node {
        Some(node) => step.notes.iter().map(|note| plain(P::explain(note, node, roster))).collect(),
        None => Vec::new(),
    };
    let happened = happened(step, world);
    if step.is_cut_short
        && let Some(node) = step.node
    {
        let name = roster.name(node);
        let text =
            format!("{name} crashes in the middle of this step. What it wrote is on its disk, the rest is not done.");
        notes.insert(0, plain(text));
    }
    let mut reasons = Vec::new();
    let sentence = if notes.is_empty() || (is_from_outside(step) && !step.is_cut_short) {
        happened
    } else {
        let outranking = step.notes.iter().position(|note| !step.is_cut_short && P::outranks(note, &step.notes[0]));
        reasons.push(Reason { text: happened, frame: None });
        notes.remove(outranking.unwrap_or(0)).text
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
            all.push(plain(lost::<P>(envelope, *cause, roster)));
        }
    }
    (sentence, all)
}

fn is_from_outside<P: Model>(step: &Step<P>) -> bool {
    step.is_from_outside()
}

fn lost<P: Presentation>(envelope: &Envelope<P::Message>, cause: Cause, roster: &Roster) -> String {
    let (from, to) = (roster.name(envelope.from), roster.name(envelope.to));
    format!("{} from {from} to {to} is lost: {cause}.", envelope_kind::<P>(envelope))
}

/// The outer side of a step: what reached the node, or what was done to the world.
fn happened<P: Presentation>(step: &Step<P>, world: &World<P>) -> String {
    let roster = &**world.roster();
    let name = |node: &NodeId| roster.name(*node).to_owned();
    let all_lost = step.lost.first().filter(|_| step.node.is_none());
    match &step.action {
        Action::Deliver { .. } => match (&step.envelope, &step.event, all_lost) {
            (_, _, Some((envelope, cause))) => lost::<P>(envelope, *cause, roster),
            (Some(envelope), Some(event), _) => arrived::<P>(envelope, event, roster),
            _ => String::new(),
        },
        Action::Drop { .. } => {
            all_lost.map(|(envelope, cause)| lost::<P>(envelope, *cause, roster)).unwrap_or_default()
        }
        Action::Duplicate { .. } => about::<P>(step, roster, "was duplicated"),
        Action::Delay { by_ms, .. } => about::<P>(step, roster, &format!("is delayed by {}", seconds(*by_ms))),
        Action::Fire { node, timer } if step.node.is_none() => {
            let title = P::timer_title(timer, roster);
            format!("{} looks at its clock: “{title}” has some time left and runs on.", name(node))
        }
        Action::Fire { node, timer } => {
            format!("{}’s timer “{}” fires.", name(node), P::timer_title(timer, roster))
        }
        Action::Hold { node, timer } => {
            format!("{}’s timer “{}” is on hold.", name(node), P::timer_title(timer, roster))
        }
        Action::Release { node, timer } => {
            format!("{}’s timer “{}” runs on.", name(node), P::timer_title(timer, roster))
        }
        Action::Request { node, request } => {
            let unheard = if step.node.is_none() { " That node is down; nobody hears it." } else { "" };
            format!("A client asks {}: {}.{unheard}", name(node), P::write_request(request, roster))
        }
        Action::Pause { node } => format!("{} freezes and keeps its memory.", name(node)),
        Action::Resume { node } => format!("{} resumes where it stopped.", name(node)),
        Action::Crash { node, cause: CrashCause::Ordered } => {
            format!("{} crashes. Its memory is gone; its disk is intact.", name(node))
        }
        Action::Crash { node, cause: CrashCause::WorkerFailed } => {
            format!("The worker of {} has failed. Its memory is gone; its disk is intact.", name(node))
        }
        Action::Crash { node, cause } => format!("{} crashes, and {}.", name(node), loss(*cause)),
        Action::CrashAfter { node, envelopes: 0 } => {
            format!("{} is to crash before the first message of its next step that sends any.", name(node))
        }
        Action::CrashAfter { node, envelopes } => {
            format!("{} is to crash after message {envelopes} of its next step that sends as many.", name(node))
        }
        Action::Spare { node } => format!("{} is not to crash in a step any more.", name(node)),
        Action::Restart { node } => format!("{} restarts from its disk.", name(node)),
        Action::Start { node, contact, is_truncated } => {
            let disk = if *is_truncated { "the part of its disk before the damage" } else { "its disk" };
            let joins = contact.map_or_else(String::new, |node| format!(" and joins through {}", roster.name(node)));
            format!("{} restarts from {disk}{joins}.", name(node))
        }
        Action::Corrupt { node, .. } => {
            format!("A write on the disk of {} turns out bad: its next start will find it.", name(node))
        }
        Action::Flush { node } => flushed(step, name(node)),
        Action::Disk { node, latency_ms } => {
            let whose =
                node.map_or_else(|| "Every disk".to_owned(), |node| format!("The disk of {}", roster.name(node)));
            match latency_ms {
                Some(0) => format!("{whose} makes a write safe at once."),
                Some(latency_ms) => format!("{whose} takes {} to make a write safe.", seconds(*latency_ms)),
                None => format!("{whose} is back to normal."),
            }
        }
        Action::Clock { node, speed: CLOCK_RIGHT } => format!("The clock of {} runs right again.", name(node)),
        Action::Clock { node, speed } => {
            format!("The clock of {} runs at {} of its speed.", name(node), write_percent(*speed))
        }
        Action::Wipe { node } => format!("{} loses everything, even its disk.", name(node)),
        Action::Spawn { name, contact: Some(contact), .. } => {
            format!("{name} starts and joins through {}.", roster.name(*contact))
        }
        Action::Spawn { name, contact: None, .. } => format!("{name} starts."),
        Action::Leave { node } => format!("{} leaves without telling anyone.", name(node)),
        Action::Cut { links } => format!("Cut: {}.", links_words(links, roster)),
        Action::Heal { links } => format!("Reconnected: {}.", links_words(links, roster)),
        Action::Partition { groups } => {
            let group = |nodes: &Vec<NodeId>| nodes.iter().map(name).collect::<Vec<_>>().join(" ");
            format!("The network splits: {}.", groups.iter().map(group).collect::<Vec<_>>().join(" | "))
        }
        Action::Merge => "All links work again.".to_owned(),
        Action::Link { links, settings } if settings.is_empty() => {
            format!("Back to normal: {}.", links_words(links, roster))
        }
        Action::Link { links, settings } => {
            let settings = settings.iter().map(|(id, value)| format!("{id} {value}")).collect::<Vec<_>>().join(", ");
            format!("{}: {settings}.", links_words(links, roster))
        }
        Action::Trap { trap } => trapping(trap, roster),
        Action::Untrap { kind, link } => {
            format!("{} {} travel normally again.", kind.word, on_link(*link, roster))
        }
        Action::Chaos { for_ms, seed, .. } => {
            format!("Faults at random begin, from seed {seed}, for {}.", seconds(*for_ms))
        }
        Action::Calm => "The faults at random end.".to_owned(),
        Action::Befall => "Chance strikes, and there is nobody whom it could hit.".to_owned(),
        Action::Repeat { repeat } => {
            let (period, count) = (seconds(repeat.every_ms), repeat.count());
            format!("A client starts to send “{}” every {period}, up to request {count}.", repeat.text)
        }
        Action::Cancel { only: None } => "All repeated requests stop.".to_owned(),
        Action::Cancel { only: Some((_, text)) } => format!("The client stops sending “{text}”."),
        Action::Skip { text, why } => format!("The client skips “{text}”. {why}"),
        Action::Switch { rule, on } => {
            let title = P::info(world.rules()).rules.get(*rule).map_or("?", |card| card.title);
            format!("The rule “{title}” is turned {}.", if *on { "on" } else { "off" })
        }
        Action::Param { id, value } => {
            let cards = P::param_cards(world.params());
            format!("{} is now {value}.", cards.iter().find(|card| card.id == *id).map_or("?", |card| card.title))
        }
        Action::ParamAt { node, setting: None } => format!("{} has the parameters of all again.", name(node)),
        Action::ParamAt { node, setting: Some((id, value)) } => {
            let cards = P::param_cards(world.params());
            let title = cards.iter().find(|card| card.id == *id).map_or("?", |card| card.title);
            format!("{title} is now {value} at {} alone.", name(node))
        }
        Action::Network { id, value } => {
            let cards = world.network().options.cards();
            format!("{} is now {value}.", cards.iter().find(|card| card.id == *id).map_or("?", |card| card.title))
        }
        _ => unreachable!("every action has a sentence"),
    }
}

/// What a crash takes beside what a node has in memory.
fn loss(cause: CrashCause) -> String {
    let counted = |count: u32, many: &str| match count {
        1 => format!("its last {many}"),
        _ => format!("its last {count} {many}s"),
    };
    match cause {
        CrashCause::LosingWrites(count) => format!("{} to its disk is lost", counted(count, "write")),
        CrashCause::LosingFlushes(count) => format!("{} of its disk is lost", counted(count, "flush of writes")),
        CrashCause::Tearing => "only the first half of its last flush is on its disk".to_owned(),
        CrashCause::Ordered | CrashCause::WorkerFailed => "its memory is gone".to_owned(),
    }
}

/// What became safe, and what could go on then.
fn flushed<P: Presentation>(step: &Step<P>, name: String) -> String {
    match step.posted.len() + step.lost.len() {
        0 => format!("What {name} wrote is safe on its disk."),
        1 => format!("What {name} wrote is safe on its disk: now it sends a message."),
        envelopes => format!("What {name} wrote is safe on its disk: now it sends {envelopes} messages."),
    }
}

/// What befalls messages by themselves from now on.
fn trapping<M>(trap: &Trap<M>, roster: &Roster) -> String {
    let link = on_link((trap.from, trap.to), roster);
    let what = match trap.what {
        Treatment::Drop => "is lost".to_owned(),
        Treatment::Duplicate => "arrives twice".to_owned(),
        Treatment::Delay { by_ms } => format!("is delayed by {}", seconds(by_ms)),
    };
    match trap.nth {
        None => format!("From now on, every {} {link} {what}.", trap.kind.word),
        Some(1) => format!("The next {} {link} {what}.", trap.kind.word),
        Some(nth) => format!("Of the coming {} {link}, number {nth} {what}.", trap.kind.word),
    }
}

fn on_link((from, to): (Who, Who), roster: &Roster) -> String {
    let end = |who: Who| who.map_or("anybody", |node| roster.name(node));
    format!("from {} to {}", end(from), end(to))
}

fn arrived<P: Presentation>(envelope: &Envelope<P::Message>, event: &Event<P>, roster: &Roster) -> String {
    let (from, to) = (roster.name(envelope.from), roster.name(envelope.to));
    match event {
        Event::Connected { over, .. } => {
            format!("{to} has a connection with {from}; {} dialled.", roster.name(over.dialler))
        }
        Event::Disconnected { .. } if matches!(envelope.content, Payload::Refuse) => {
            format!("{to} gets no connection with {from}.")
        }
        Event::Disconnected { .. } => format!("{to} learns that {from} has closed their connection."),
        _ => {
            // The bytes of a chunk, say, would make the sentence too long. The list of messages has all of them.
            let words = beginning(&envelope_words::<P>(envelope, roster), WORDS_MAX);
            let kind = envelope_kind::<P>(envelope);
            if words.is_empty() {
                format!("{to} gets {kind} from {from}.")
            } else {
                format!("{to} gets {kind} from {from}: {words}.")
            }
        }
    }
}

/// The first so many characters of a text; a sign says that there are more.
pub fn beginning(text: &str, chars_max: usize) -> String {
    match text.char_indices().nth(chars_max) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}

fn about<P: Presentation>(step: &Step<P>, roster: &Roster, what: &str) -> String {
    let Some(envelope) = &step.envelope else { return String::new() };
    let (from, to) = (roster.name(envelope.from), roster.name(envelope.to));
    format!("{} from {from} to {to} {what}.", envelope_kind::<P>(envelope))
}

/// Links in words; a pair that stands in both directions is named once.
fn links_words(links: &[(NodeId, NodeId)], roster: &Roster) -> String {
    let mut words = Vec::new();
    for &(from, to) in links {
        let is_both_ways = links.contains(&(to, from));
        if is_both_ways && to < from {
            continue;
        }
        let arrow = if is_both_ways { "–" } else { "→" };
        words.push(format!("{} {arrow} {}", roster.name(from), roster.name(to)));
    }
    words.join(", ")
}

fn seconds(duration_ms: u64) -> String {
    crate::node::write_duration_ms(duration_ms)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_message_does_not_make_a_long_sentence() {
        assert_eq!(beginning(&"é".repeat(WORDS_MAX), WORDS_MAX), "é".repeat(WORDS_MAX));
        assert_eq!(beginning(&"é".repeat(WORDS_MAX + 1), WORDS_MAX), format!("{}…", "é".repeat(WORDS_MAX)));
    }
}
