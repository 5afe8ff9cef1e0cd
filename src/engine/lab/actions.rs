//! Phrases for the input of a step: the event that a node received, or the action applied to the cluster.

use super::words::{beginning, envelope_text};
use crate::model::Presentation;
use crate::network::{Cause, Envelope, NodeFilter, Payload, Trap, write_percent};
use crate::node::{Event, NodeId, ParamInfo, ParamSet, Roster, write_duration_ms};
use crate::scenario::{envelope_kind, write_treatment};
use crate::system_model::FaultKind;
use crate::view::{Phrase, Tense, ToArg, Voice, count_of, list_of, say};
use crate::world::{Action, CLOCK_NOMINAL, CrashCause, Step, World};

/// The maximum number of characters of a message's content or a request that a sentence quotes.
pub(crate) const CONTENT_CHARS_MAX: usize = 120;

/// The groups of a partition are named in a cluster of up to this many nodes.
const NAMED_NODES_MAX: usize = 9;

/// A phrase and the node that its `@` stands for, if it has one.
pub(crate) type Description = (Option<NodeId>, Phrase);

/// Describes what a step did. `world` is the world after it.
pub(crate) fn describe_step<P: Presentation>(step: &Step<P>, world: &World<P>) -> Description {
    let roster = &**world.roster();
    let lost = step.lost.first().filter(|_| step.node.is_none());
    let about = |template, detail: &str| match &step.envelope {
        Some(it) => say(template, &[&envelope_kind::<P>(it), &it.from, &it.to, &detail]),
        None => say("nothing ^happen", &[]),
    };
    let label = step.action.fault_kind().map_or("", |kind| kind.info().label);
    match (&step.action, lost, &step.envelope, &step.event) {
        (Action::Drop { .. }, ..) => (None, about("$0 from $1 to $2 ^be dropped", "").label(label)),
        (Action::Deliver { .. }, Some((envelope, cause)), ..) => (None, describe_loss::<P>(envelope, *cause)),
        (Action::Deliver { .. }, _, Some(envelope), Some(event)) => {
            (Some(envelope.to), arrival::<P>(envelope, event, roster))
        }
        (Action::Duplicate { .. }, ..) => (None, about("$0 from $1 to $2 ^be duplicated", "").label(label)),
        (Action::Delay { by_ms, .. }, ..) => {
            (None, about("$0 from $1 to $2 ^be delayed by $3", &write_duration_ms(*by_ms)).label(label))
        }
        (Action::Fire { node, timer }, ..) if step.node.is_none() => {
            let template = "@ ~check ~its clock~s. the timer “$0” ^have time left and ^keep running";
            (Some(*node), say(template, &[&P::timer_title(timer, roster)]))
        }
        (Action::Request { node, request }, ..) if step.node.is_none() => {
            let template = "the request “$1” to $0 ^go unheard: the node ^be down";
            (None, say(template, &[node, &request_text::<P>(request, roster)]).label("request unheard"))
        }
        (Action::Flush { node }, ..) if !step.posted.is_empty() || !step.lost.is_empty() => {
            let messages = count_of((step.posted.len() + step.lost.len()) as u64, "waiting message");
            (Some(*node), say("@ ~finish writing to disk and ~send $0", &[&messages]))
        }
        (action, ..) => describe_action(action, world, roster),
    }
}

/// Describes an action without its step, and so without the message that it is about. `roster` must have its nodes.
pub(crate) fn describe_action<P: Presentation>(action: &Action<P>, world: &World<P>, roster: &Roster) -> Description {
    let by = |node: &NodeId, phrase| (Some(*node), phrase);
    let title = |infos: Vec<ParamInfo>, id: &str| infos.iter().find(|it| it.id == id).map_or("?", |it| it.title);
    let info = action.fault_kind().map(FaultKind::info);
    let label = info.map_or("", |info| info.label);
    let from_table = |args: &[&dyn ToArg]| match info {
        Some(info) => say(info.sentence, args).plainly(info.plainly).label(label),
        // A `InjectNext` action does not say which fault was drawn. Only its step has the concrete action.
        None => say("a random fault or a repeated request ^be due", &[]).label("scheduled action"),
    };
    let loses = |count: u32, noun| say("@ ~crash and ~lose $0 to disk", &[&count_of(count.into(), noun)]).label(label);
    match action {
        Action::Deliver { .. } => (None, say("a message ^be delivered", &[]).label("message delivered")),
        Action::Fire { node, timer } | Action::Hold { node, timer } | Action::Release { node, timer } => {
            by(node, from_table(&[&P::timer_title(timer, roster)]))
        }
        Action::Request { node, request } => {
            let request = format!("“{}”", request_text::<P>(request, roster));
            (None, say("a client ^send $0 to $1", &[&request, node]).label("request to $1"))
        }
        Action::Crash { node, cause: CrashCause::WorkerFailed } => {
            by(node, say("the worker of @ ^fail. whatever is not on disk ^be lost", &[]).label(label))
        }
        Action::Crash { node, cause: CrashCause::LosingWrites(count) } => by(node, loses(*count, "write")),
        Action::Crash { node, cause: CrashCause::LosingFlushes(count) } => by(node, loses(*count, "flush")),
        Action::CrashAfter { node, envelopes } => {
            let phrase = match envelopes {
                0 => say("@ ~be set to crash before sending the next message", &[]),
                _ => {
                    say("@ ~be set to crash after sending $0 in one step", &[&count_of((*envelopes).into(), "message")])
                }
            };
            by(node, phrase.label(label))
        }
        Action::Start { node, contact, is_truncated } => {
            let template = match (contact.is_some(), is_truncated) {
                (false, false) => "@ ~restart",
                (true, false) => "@ ~restart and ~join through $0",
                (false, true) => "@ ~restart from the undamaged part of ~its disk~s",
                (true, true) => "@ ~restart from the undamaged part of ~its disk~s and ~join through $0",
            };
            by(node, say(template, &[contact]).label(label))
        }
        Action::Flush { node } => by(node, say("@ ~finish writing to disk", &[]).label("disk flushed")),
        Action::Disk { node, latency_ms } => {
            let template = match (node, latency_ms) {
                (None, None) => "disk latency ^return to normal",
                (None, Some(_)) => "disk latency ^be set to $0",
                (Some(_), None) => "disk latency ^return to normal at @",
                (Some(_), Some(_)) => "disk latency ^be set to $0 at @",
            };
            (*node, say(template, &[&write_duration_ms(latency_ms.unwrap_or(0))]).label(label))
        }
        Action::Clock { node, speed: CLOCK_NOMINAL } => {
            by(node, say("the clock of @ ^return to normal speed", &[]).label("clock restored"))
        }
        Action::Clock { node, speed } => {
            by(node, say("the clock of @ ^be set to $0 of normal speed", &[&write_percent(*speed)]).label(label))
        }
        Action::Spawn { name, .. } => (
            roster.find(name),
            say("@ ~come online", &[])
                .plainly("@ ~come online. ~it ~start with no data from other nodes")
                .label("@ ~start"),
        ),
        Action::Cut { links } => {
            let (node, phrase) =
                link_change(links, roster, "@ ~be cut off from $0", ["the link $0 ^be cut", "the links $0 *be cut"]);
            let phrase =
                phrase.plainly(if node.is_some() { "@ ~be cut off from $0. no message ^get across" } else { "" });
            (node, phrase.label(if node.is_some() { "@ cut off" } else { label }))
        }
        Action::Heal { links } => {
            let (node, phrase) = link_change(
                links,
                roster,
                "@ ~be reconnected to $0",
                ["the link $0 ^be healed", "the links $0 *be healed"],
            );
            (node, phrase.label(if node.is_some() { "@ reconnected" } else { label }))
        }
        Action::Partition { groups } => (None, partition(groups, roster, &[]).label(label)),
        Action::Link { links, settings } => {
            let settings: Vec<String> = settings.iter().map(|(id, value)| format!("{id} {value}")).collect();
            let names = link_names(links, roster);
            let template = match (names.len(), settings.is_empty()) {
                (1, true) => "the link $0 ^return to normal",
                (1, false) => "the link $0 ^get $1",
                (_, true) => "the links $0 *return to normal",
                (_, false) => "the links $0 *get $1",
            };
            (None, say(template, &[&names, &settings]).label(label))
        }
        Action::Trap { trap } => (None, trap_phrase(trap, roster).label(label)),
        Action::Untrap { kind, link } => {
            let template = "$0 messages$1 *travel normally again";
            (None, say(template, &[&kind.word, &on_link(*link, roster)]).label(label))
        }
        Action::Chaos { for_ms: ..2, .. } => {
            (None, say("the repair of any faults ^be scheduled", &[]).label("repair scheduled"))
        }
        Action::Chaos { for_ms, seed, .. } => {
            let template = "random faults *be turned on. this ^last $0, with seed $1";
            (None, say(template, &[&write_duration_ms(*for_ms), seed]).label(label))
        }
        Action::Follow { .. } => (None, say("a real-time cluster ^start", &[]).label("real time")),
        Action::Stall { length_ms } => {
            let template = "the machine ^stall. no message ^be delivered for $0, which can make timeouts expire";
            (None, say(template, &[&write_duration_ms(length_ms - length_ms % 100)]).label(label))
        }
        Action::Repeat { repeat } => {
            let template = "a client ^start to send “$0” every $1. the last request ^be number $2";
            let (text, count) = (repeat.text.to_string(), repeat.count().to_string());
            (None, say(template, &[&text, &write_duration_ms(repeat.every_ms), &count]).label("requests repeat"))
        }
        Action::Cancel { only: None } => (None, say("all repeated requests *stop", &[]).label("requests stop")),
        Action::Cancel { only: Some((_, text)) } => {
            (None, say("the client ^stop sending “$0”", &[&&**text]).label("requests stop"))
        }
        Action::Skip { text, why } => {
            (None, say("the client ^skip “$0”. $1", &[&&**text, &why.trim_end_matches('.')]).label("request skipped"))
        }
        Action::Switch { rule, on } => {
            let title = P::info(world.rules()).rules.get(*rule).map_or("?", |it| it.title);
            (None, say("the rule “$0” ^be turned $1", &[&title, &if *on { "on" } else { "off" }]).label("rule $1"))
        }
        Action::Param { id, value } => {
            let title = title(P::param_infos(world.params()), id);
            (None, say("“$0” ^be set to $1", &[&title, value]).label("parameter set"))
        }
        Action::ParamAt { node, setting: None } => {
            by(node, say("@ ~return to the common parameters", &[]).label("parameters reset"))
        }
        Action::ParamAt { node, setting: Some((id, value)) } => {
            let title = title(P::param_infos(world.params()), id);
            by(node, say("“$0” ^be set to $1 at @", &[&title, value]).label("parameter set"))
        }
        Action::Network { id, value } => {
            let title = title(world.network().options.infos(), id);
            (None, say("“$0” ^be set to $1", &[&title, value]).label("network changed"))
        }
        Action::Settings { settings } => {
            let (node, phrase) = describe_settings(settings, world, roster);
            (node, phrase.label("settings changed"))
        }
        _ => (action.subject(), from_table(&[])),
    }
}

/// Describes the settings of one script line, which are all rules or all values: "“A” is set to 1 and “B” to 2".
fn describe_settings<P: Presentation>(settings: &[Action<P>], world: &World<P>, roster: &Roster) -> Description {
    let is_rules = matches!(settings.first(), Some(Action::Switch { .. }));
    let voice = Voice { subjects: &[], tense: Tense::Present, roster };
    let (mut node, mut title, mut rest) = (None, String::new(), String::new());
    for (index, setting) in settings.iter().enumerate() {
        // The arguments of each phrase are the title and the value.
        let (subject, phrase) = describe_action(setting, world, roster);
        node = subject;
        if index == 0 {
            title = phrase.fill("$0", voice);
        } else {
            rest += if index + 1 == settings.len() { " and " } else { ", " };
            rest += &phrase.fill(if is_rules { "“$0” " } else { "“$0” to " }, voice);
        }
        rest += &phrase.fill("$1", voice);
    }
    let template = match node {
        _ if is_rules => "the rule “$0” ^be turned $1",
        Some(_) => "“$0” ^be set to $1 at @",
        None => "“$0” ^be set to $1",
    };
    (node, say(template, &[&title, &rest]))
}

/// Describes the loss of a message.
pub(crate) fn describe_loss<P: Presentation>(envelope: &Envelope<P::Message>, cause: Cause) -> Phrase {
    let template =
        if cause == Cause::Random { "$0 from $1 to $2 ^be lost at random" } else { "$0 from $1 to $2 ^be lost: $3" };
    say(template, &[&envelope_kind::<P>(envelope), &envelope.from, &envelope.to, &cause.to_string()])
}

pub(crate) fn request_text<P: Presentation>(request: &P::Request, roster: &Roster) -> String {
    beginning(&P::write_request(request, roster), CONTENT_CHARS_MAX)
}

fn arrival<P: Presentation>(envelope: &Envelope<P::Message>, event: &Event<P>, roster: &Roster) -> Phrase {
    let from = &envelope.from;
    match event {
        Event::Connected { over, .. } => say("@ ~be connected to $0. $1 dialled", &[from, &over.dialler]),
        Event::Disconnected { .. } if matches!(envelope.content, Payload::Refuse) => {
            say("@ ~be refused a connection to $0", &[from])
        }
        Event::Disconnected { .. } => say("@ ~learn that $0 ^have closed their connection", &[from]),
        _ => {
            let content = beginning(&envelope_text::<P>(envelope, roster), CONTENT_CHARS_MAX);
            let template =
                if content.is_empty() { "@ ~receive $1 from $0" } else { "@ ~receive $1 from $0. content: $2" };
            say(template, &[from, &envelope_kind::<P>(envelope), &content])
        }
    }
}

/// Bidirectional links around a single node are described from that node's point of view. Others are listed, using the
/// singular or plural template.
fn link_change(
    links: &[(NodeId, NodeId)],
    roster: &Roster,
    of_node: &'static str,
    listed: [&'static str; 2],
) -> Description {
    let is_centre =
        |node: &NodeId| links.iter().all(|&(from, to)| (from == *node || to == *node) && links.contains(&(to, from)));
    match links.first().and_then(|&(from, to)| [from, to].into_iter().find(is_centre)) {
        Some(centre) => {
            let others: Vec<NodeId> = links.iter().filter(|(from, _)| *from == centre).map(|(_, to)| *to).collect();
            (Some(centre), say(of_node, &[&others]))
        }
        None => {
            let names = link_names(links, roster);
            (None, say(listed[usize::from(names.len() > 1)], &[&names]))
        }
    }
}

/// Names links for a sentence. A bidirectional pair is named once.
fn link_names(links: &[(NodeId, NodeId)], roster: &Roster) -> Vec<String> {
    let name = |&(from, to): &(NodeId, NodeId)| {
        let (is_both_ways, names) = (links.contains(&(to, from)), (roster.name(from), roster.name(to)));
        match is_both_ways {
            true => (from < to).then(|| format!("between {} and {}", names.0, names.1)),
            false => Some(format!("from {} to {}", names.0, names.1)),
        }
    };
    links.iter().filter_map(name).collect()
}

/// The nodes that are `gone` are not named, as long as two sides remain.
pub(super) fn partition(groups: &[Vec<NodeId>], roster: &Roster, gone: &[NodeId]) -> Phrase {
    // A node in no group is a group of its own.
    let alone = roster.ids().filter(|node| !groups.iter().any(|group| group.contains(node))).map(|node| vec![node]);
    let mut groups: Vec<Vec<NodeId>> = groups.iter().cloned().chain(alone).collect();
    if groups.iter().filter(|group| group.iter().any(|node| !gone.contains(node))).count() > 1 {
        groups.retain_mut(|group| {
            group.retain(|node| !gone.contains(node));
            !group.is_empty()
        });
    }
    let names = |group: &[NodeId]| group.iter().map(|node| roster.name(*node).to_owned()).collect::<Vec<_>>();
    match &groups[..] {
        [one, other] => say(
            "the network ^be partitioned $0. one side ^have $1, the other $2",
            &[&format!("{} / {}", one.len(), other.len()), &list_of(&names(one)), &list_of(&names(other))],
        )
        .plainly("the network ^be partitioned. one side ^have $1, the other $2. No message ^get across"),
        _ if groups.iter().all(|group| group.len() == 1) => say("every node ^be cut off from all others", &[]),
        _ => {
            let mut sets = Vec::new();
            for group in &groups {
                sets.push(format!("{{{}}}", names(group).join(", ")));
            }
            if roster.len() <= NAMED_NODES_MAX {
                return say("the network ^be partitioned into $0", &[&sets])
                    .plainly("the network ^be partitioned. its parts *be $0. No message ^get across");
            }
            let sets = beginning(&sets.join(", "), CONTENT_CHARS_MAX);
            say("the network ^be partitioned into $0. they *be $1", &[&count_of(groups.len() as u64, "group"), &sets])
        }
    }
}

fn trap_phrase<M>(trap: &Trap<M>, roster: &Roster) -> Phrase {
    let (verb, delay) = write_treatment(trap.what);
    let template = match trap.nth {
        None => "the network ^start to $2 every $0$1$3",
        Some(1) => "the network ^be set to $2 the next $0$1$3",
        Some(_) => "the network ^be set to $2 one $0$1$3, after letting $4 pass",
    };
    let passing = trap.nth.unwrap_or(0).saturating_sub(1);
    say(template, &[&trap.kind.word, &on_link((trap.from, trap.to), roster), &verb, &delay, &passing])
}

/// The ends of a link that are given, each after a space: " from a to b", " to b".
pub(super) fn on_link((from, to): (NodeFilter, NodeFilter), roster: &Roster) -> String {
    let end = |word, who: NodeFilter| who.map(|node| format!(" {word} {}", roster.name(node))).unwrap_or_default();
    end("from", from) + &end("to", to)
}
