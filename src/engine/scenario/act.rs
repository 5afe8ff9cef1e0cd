//! Converts between script lines and actions, resolving names against the current state of a world.

use super::diagnostic::{Diagnostic, choices, quoted};
use super::lexer::{Line, Word, without_bom};
use super::parsed_action::{COUNTER, EnvelopeVerb, Known, ParsedAction, TimerVerb};
use super::roles::{Choice, bind};
use super::stored::current_timer;
use super::vocabulary::{NETWORK_KINDS, Vocabulary};
use crate::collections::sort_by_key;
use crate::erased::Erased;
use crate::info::ProtocolInfo;
use crate::model::Presentation;
use crate::network::{Envelope, EnvelopeId, MessageKind, NodeFilter, Payload, Trap, Treatment, write_percent};
use crate::node::{NodeId, Roster, write_duration_ms};
use crate::system_model::FaultKind;
use crate::world::{Action, CrashCause, Repeat, Status, World};

/// Parses one action line, typed or sent by the page, and resolves it against the current state of `world`.
///
/// A node spawned this way is configured with itself and all nodes that have not left.
///
/// # Errors
/// The line is not an action, refers to something that does not exist, or has a role that does not identify a node.
pub fn read_line<P: Presentation>(world: &World<P>, line: &str) -> Result<Action<P>, Diagnostic> {
    read_choosing(world, line, Choice::First, &|_| false)
}

/// A valid action line with `ms` after each time that has no unit. Stored actions may have such times, but a script
/// that repeats them would be refused.
pub fn with_units<P: Presentation>(world: &World<P>, text: &str) -> String {
    let Some(line) = Line::cut(None, text) else { return String::new() };
    let vocabulary = Vocabulary::of(&P::info(world.rules()));
    _ = Known { vocabulary: &vocabulary, roster: world.roster() }.parse_action::<P>(&mut line.reader());
    // An action has no other kind of finding.
    let unitless = line.take_findings();
    let mut spelled = String::new();
    for (column, character) in (1..).zip(without_bom(text).chars()) {
        spelled.push(character);
        if unitless.iter().any(|time| time.to == Some(column + 1)) {
            spelled.push_str("ms");
        }
    }
    spelled
}

/// Checks that a line is an action which some moment of a run with these nodes could allow.
pub(crate) fn check_line(info: &ProtocolInfo, roster: &Roster, line: &str) -> Result<(), Diagnostic> {
    let Some(line) = Line::cut(None, line) else { return Ok(()) };
    let vocabulary = Vocabulary::of(info);
    let known = Known { vocabulary: &vocabulary, roster };
    known.parse_action::<Erased>(&mut line.reader())?;
    // Where no role is declared, any word may show in the column of roles.
    let roles = line.roles.take();
    for word in line.words.iter().filter(|word| roles.contains(&word.column)) {
        if !vocabulary.roles.is_empty() && vocabulary.role(word.text).is_none() {
            known.node_called(&line, *word)?;
        }
    }
    Ok(())
}

/// The n-th request of a workload.
pub(super) fn read_repeated<P: Presentation>(world: &World<P>, text: &str, nth: u32) -> Result<Action<P>, String> {
    let line = text.replace(COUNTER, &nth.to_string());
    let turn = Choice::Turn(nth.saturating_sub(1) as usize);
    read_choosing(world, &line, turn, &|_| false).map_err(|diagnostic| diagnostic.message)
}

/// Like [`read_line`]. `starts_later` recognizes the names of nodes that have not started yet, which are not roles.
pub(super) fn read_choosing<P: Presentation>(
    world: &World<P>,
    line: &str,
    choice: Choice,
    starts_later: &dyn Fn(&str) -> bool,
) -> Result<Action<P>, Diagnostic> {
    if line.len() > super::LINE_BYTES_MAX {
        return Err(Diagnostic::plain(format!("A line has at most {} bytes.", super::LINE_BYTES_MAX)));
    }
    if line.trim().contains(['\n', '\r']) {
        return Err(Diagnostic::plain("Expected a single line: enter the actions one at a time."));
    }
    let Some(line) = Line::cut(None, line) else {
        return Err(Diagnostic::plain("The line is empty: expected an action, like: crash NODE"));
    };
    if let Some(at) = line.words.first().filter(|word| word.text == "at") {
        return Err(line.diagnose(Some(*at), "This action runs immediately: remove “at …”."));
    }
    let vocabulary = Vocabulary::of(&P::info(world.rules()));
    let known = Known { vocabulary: &vocabulary, roster: world.roster() };
    let parsed = known.parse_action(&mut line.reader())?;
    let roles = line.roles.take();
    if let Some(name) = line.words.iter().find(|word| roles.contains(&word.column) && starts_later(word.text)) {
        known.node_called(&line, *name)?;
    }
    if roles.is_empty() || matches!(parsed, ParsedAction::Repeat { .. } | ParsedAction::Cancel(_)) {
        return resolve(world, &line, parsed);
    }
    let bound = bind(world, &vocabulary, &line, &roles, choice)?;
    resolve(world, &bound, known.parse_action(&mut bound.reader())?)
}

/// Resolves a parsed action against the world's current messages and timers.
fn resolve<P: Presentation>(
    world: &World<P>,
    line: &Line<'_>,
    parsed: ParsedAction<'_, P>,
) -> Result<Action<P>, Diagnostic> {
    // `release x at a` may be a request, which only the node's timers can tell.
    if let ParsedAction::Timer { timer, node, .. } = parsed
        && P::info(world.rules()).requests.iter().any(|form| form.verb == line.words[0].text)
        && let Ok(request) = P::read_request(world.rules(), &[line.words[0].text, timer.text], world.roster())
        && let Some(machine) = world.machine(node)
        && machine.timers().all(|(own, _)| P::timer_word(&own, world.roster()) != timer.text)
    {
        return Ok(Action::Request { node, request });
    }
    Ok(match parsed {
        ParsedAction::Complete(action) => action,
        ParsedAction::Spawn { name, contact } => {
            world.roster().check(name.text).map_err(|error| line.diagnose(Some(name), error.to_string()))?;
            Action::Spawn { name: name.text.to_owned(), contact, cluster: present(world) }
        }
        ParsedAction::Trap { what, kind, link: (from, to), nth } => {
            Action::Trap { trap: Trap { what, kind: kind_called(world, line, kind)?, from, to, nth } }
        }
        ParsedAction::Untrap { kind, link } => Action::Untrap { kind: kind_called(world, line, kind)?, link },
        ParsedAction::ParamsAt(node, settings) if settings.is_empty() => Action::ParamAt { node, setting: None },
        ParsedAction::ParamsAt(node, settings) => {
            together(settings.into_iter().map(|setting| Action::ParamAt { node, setting: Some(setting) }))
        }
        ParsedAction::Repeat { text, every_ms, for_ms } => {
            Action::Repeat { repeat: Box::new(Repeat { text: text.into(), every_ms, for_ms, read: read_repeated }) }
        }
        ParsedAction::Cancel(only) => Action::Cancel { only: only.map(|(every_ms, text)| (every_ms, text.into())) },
        ParsedAction::Envelope { what, kind, link, nth } => {
            let envelope = find_envelope(world, line, kind, link, nth)?;
            match what {
                EnvelopeVerb::Drop => Action::Drop { envelope },
                EnvelopeVerb::Duplicate => Action::Duplicate { envelope },
                EnvelopeVerb::Deliver => Action::Deliver { envelope },
                EnvelopeVerb::Delay { by_ms } => Action::Delay { envelope, by_ms },
            }
        }
        ParsedAction::Timer { what, timer, node } => {
            let timer = find_timer(world, line, timer, node)?;
            match what {
                TimerVerb::Force => Action::Fire { node, timer },
                TimerVerb::Hold => Action::Hold { node, timer },
                TimerVerb::Release => Action::Release { node, timer },
            }
        }
        ParsedAction::Switches(all) => together(all.into_iter().map(|(rule, on)| Action::Switch { rule, on })),
        ParsedAction::Params(all) => together(all.into_iter().map(|(id, value)| Action::Param { id, value })),
        ParsedAction::Network(all) => together(all.into_iter().map(|(id, value)| Action::Network { id, value })),
        ParsedAction::Request { words, node } => {
            let request = P::read_request(world.rules(), &words, world.roster());
            Action::Request { node, request: request.map_err(|message| line.diagnose(None, message))? }
        }
    })
}

/// The action of a line with these settings.
fn together<P: Presentation>(settings: impl Iterator<Item = Action<P>>) -> Action<P> {
    let mut settings: Vec<Action<P>> = settings.collect();
    if settings.len() == 1 { settings.remove(0) } else { Action::Settings { settings } }
}

/// Looks up a message kind by name.
fn kind_called<P: Presentation>(
    world: &World<P>,
    line: &Line<'_>,
    word: Word<'_>,
) -> Result<MessageKind<P::Message>, Diagnostic> {
    let all = P::info(world.rules()).kinds.iter().chain(&NETWORK_KINDS);
    let word_of = all.copied().find(|kind| *kind == word.text);
    let word_of =
        word_of.ok_or_else(|| line.diagnose(Some(word), format!("There is no message {}.", quoted(word.text))));
    Ok(MessageKind { word: word_of?, of: P::kind })
}

/// Formats an action as a script line, given the world before the action. The inverse of [`read_line`].
pub fn write_action<P: Presentation>(world: &World<P>, action: &Action<P>) -> String {
    let roster = &**world.roster();
    let name = |node: &NodeId| roster.name(*node).to_owned();
    let envelope = |verb: &str, id: EnvelopeId, by: &str| match world.network().envelope(id) {
        Some(envelope) => format!("{verb} {}", write_envelope_with_delay(world, envelope, by)),
        None => format!("{verb} ?"),
    };
    let word = action.fault_kind().map_or("", FaultKind::word);
    match action {
        Action::Deliver { envelope: id } => envelope("deliver", *id, ""),
        Action::Drop { envelope: id } | Action::Duplicate { envelope: id } => envelope(word, *id, ""),
        Action::Delay { envelope: id, by_ms } => envelope(word, *id, &format!(" by {}", write_duration_ms(*by_ms))),
        Action::Fire { node, timer } | Action::Hold { node, timer } | Action::Release { node, timer } => {
            format!("{word} {} at {}", P::timer_word(timer, roster), name(node))
        }
        Action::Request { node, request } => format!("{} at {}", P::write_request(request, roster), name(node)),
        Action::Crash { node, cause } => format!("crash {}{}", name(node), write_cause(*cause)),
        Action::CrashAfter { node, envelopes: 1 } => format!("crash {} after 1 message", name(node)),
        Action::CrashAfter { node, envelopes } => format!("crash {} after {envelopes} messages", name(node)),
        Action::Start { node, contact, is_truncated } => {
            let truncated = if *is_truncated { " truncated" } else { "" };
            let through = contact.map_or_else(String::new, |contact| format!(" through {}", roster.name(contact)));
            format!("restart {}{truncated}{through}", name(node))
        }
        Action::Corrupt { node, nth } if *nth != 1 => format!("corrupt {} nth {nth}", name(node)),
        Action::Flush { node } => format!("flush {}", name(node)),
        Action::Disk { node, latency_ms } => {
            let at = node.map_or_else(String::new, |node| format!(" at {}", roster.name(node)));
            match latency_ms {
                Some(latency_ms) => format!("disk latency={}{at}", write_duration_ms(*latency_ms)),
                None => format!("disk default{at}"),
            }
        }
        Action::Clock { node, speed } => format!("clock {} {}", name(node), write_percent(*speed)),
        Action::Trap { trap } => write_trap(trap, roster),
        Action::Untrap { kind, link } => format!("pass every {} {}", kind.word, write_any_link(*link, roster)),
        Action::Link { links, settings } => {
            let settings = settings.iter().map(|(id, value)| format!("{id}={value}")).collect::<Vec<_>>().join(" ");
            let settings = if settings.is_empty() { "default" } else { settings.as_str() };
            format!("link {} {settings}", write_links(links, roster))
        }
        Action::ParamAt { node, setting: Some((id, value)) } => format!("param {id}={value} at {}", name(node)),
        Action::ParamAt { node, setting: None } => format!("param default at {}", name(node)),
        Action::Chaos { chaos, seed, for_ms } => {
            let settings = chaos.settings().into_iter().map(|(id, value)| format!(" {id}={value}")).collect::<String>();
            format!("chaos seed={seed}{settings} for {}", write_duration_ms(*for_ms))
        }
        Action::Follow { .. } => super::recording::FOLLOW_LINE.to_owned(),
        Action::Stall { .. } => "# the machine stalls".to_owned(),
        Action::Repeat { repeat } => {
            let end = repeat.for_ms.map_or_else(String::new, |for_ms| format!(" for {}", write_duration_ms(for_ms)));
            format!("every {} {}{end}", write_duration_ms(repeat.every_ms), repeat.text)
        }
        Action::Cancel { only: None } => "cancel every".to_owned(),
        Action::Cancel { only: Some((every_ms, text)) } => {
            format!("cancel every {} {text}", write_duration_ms(*every_ms))
        }
        Action::Skip { text, .. } => format!("# skipped: {text}"),
        // Random faults are drawn from the RNG, so no script line can trigger one.
        Action::InjectNext => "befall".to_owned(),
        Action::Spawn { name: new, contact: Some(contact), .. } => format!("spawn {new} through {}", name(contact)),
        Action::Spawn { name: new, contact: None, .. } => format!("spawn {new}"),
        Action::Cut { links } | Action::Heal { links } => format!("{word} {}", write_links(links, roster)),
        Action::Partition { groups } => {
            let group = |nodes: &Vec<NodeId>| nodes.iter().map(name).collect::<Vec<_>>().join(" ");
            format!("partition {}", groups.iter().map(group).collect::<Vec<_>>().join(" | "))
        }
        Action::Switch { rule, on } => {
            let id = P::info(world.rules()).rules.get(*rule).map_or("?", |info| info.id);
            format!("rule {id} {}", if *on { "on" } else { "off" })
        }
        Action::Param { id, value } => format!("param {id}={value}"),
        Action::Network { id, value } => format!("network {id}={value}"),
        Action::Settings { settings } => {
            // The lines differ only between the verb and `at NODE`.
            let lines: Vec<String> = settings.iter().map(|setting| write_action(world, setting)).collect();
            let (verb, rest) = lines.first().and_then(|line| line.split_once(' ')).unwrap_or_default();
            let at = match settings.first() {
                Some(Action::ParamAt { .. }) => rest.find(' ').map_or("", |space| &rest[space..]),
                _ => "",
            };
            let middles: String = lines.iter().map(|line| &line[verb.len()..line.len() - at.len()]).collect();
            format!("{verb}{middles}{at}")
        }
        _ if word.is_empty() => unreachable!("every action has a script line"),
        _ => action.subject().map_or_else(|| word.to_owned(), |node| format!("{word} {}", name(&node))),
    }
}

/// The suffix of a `crash` line that describes the data loss.
fn write_cause(cause: CrashCause) -> String {
    let counted =
        |count: u32, one: &str, many: &str| format!(" losing {count} {}", if count == 1 { one } else { many });
    match cause {
        CrashCause::Ordered | CrashCause::WorkerFailed => String::new(),
        CrashCause::LosingWrites(count) => counted(count, "write", "writes"),
        CrashCause::LosingFlushes(count) => counted(count, "flush", "flushes"),
        CrashCause::Tearing => " tearing a flush".to_owned(),
    }
}

/// Formats a trap as the script line that sets it.
pub fn write_trap<M>(trap: &Trap<M>, roster: &Roster) -> String {
    let (verb, by) = write_treatment(trap.what);
    let link = write_any_link((trap.from, trap.to), roster);
    match trap.nth {
        None => format!("{verb} every {} {link}{by}", trap.kind.word),
        Some(1) => format!("{verb} next {} {link}{by}", trap.kind.word),
        Some(nth) => format!("{verb} next {} {link}{by} nth {nth}", trap.kind.word),
    }
}

/// The verb of a trap, and what follows its link: " by 2s".
pub(crate) fn write_treatment(what: Treatment) -> (&'static str, String) {
    let by = match what {
        Treatment::Delay { by_ms } => format!(" by {}", write_duration_ms(by_ms)),
        _ => String::new(),
    };
    (what.fault_kind().word(), by)
}

fn write_any_link((from, to): (NodeFilter, NodeFilter), roster: &Roster) -> String {
    let end = |who: NodeFilter| who.map_or("any", |node| roster.name(node));
    format!("{} -> {}", end(from), end(to))
}

/// Identifies an in-flight message in script syntax: its kind, its link and, unless it is the first match, `nth N`.
pub fn write_envelope<P: Presentation>(world: &World<P>, envelope: &Envelope<P::Message>) -> String {
    write_envelope_with_delay(world, envelope, "")
}

fn write_envelope_with_delay<P: Presentation>(world: &World<P>, envelope: &Envelope<P::Message>, by: &str) -> String {
    let kind = envelope_kind::<P>(envelope);
    let like = envelopes_like(world, kind, (envelope.from, envelope.to));
    let nth = match like.iter().position(|other| *other == envelope.id) {
        None | Some(0) => String::new(),
        Some(place) => format!(" nth {}", place + 1),
    };
    let roster = world.roster();
    format!("{kind} {} -> {}{by}{nth}", roster.name(envelope.from), roster.name(envelope.to))
}

/// The name of a message's kind in scripts.
pub fn envelope_kind<P: Presentation>(envelope: &Envelope<P::Message>) -> &'static str {
    match &envelope.content {
        Payload::Message(message) => P::kind(message),
        other => other.word(),
    }
}

/// The nodes that have not left. Nodes spawned later are not in this configuration and have to be added to it.
fn present<P: Presentation>(world: &World<P>) -> Vec<NodeId> {
    world.machines().filter(|(_, machine)| machine.status() != Status::Left).map(|(node, _)| node).collect()
}

/// The in-flight messages of one kind on a link, ordered by delivery time.
fn envelopes_like<P: Presentation>(world: &World<P>, kind: &str, link: (NodeId, NodeId)) -> Vec<EnvelopeId> {
    let is_like =
        |envelope: &&Envelope<P::Message>| (envelope.from, envelope.to) == link && envelope_kind::<P>(envelope) == kind;
    let mut found: Vec<(u64, EnvelopeId)> =
        world.network().envelopes().filter(is_like).map(|envelope| (envelope.due_ms, envelope.id)).collect();
    sort_by_key(&mut found, |envelope| *envelope);
    found.into_iter().map(|(_, id)| id).collect()
}

fn find_envelope<P: Presentation>(
    world: &World<P>,
    line: &Line<'_>,
    kind: Word<'_>,
    link: (NodeId, NodeId),
    nth: usize,
) -> Result<EnvelopeId, Diagnostic> {
    let like = envelopes_like(world, kind.text, link);
    like.get(nth - 1).copied().ok_or_else(|| {
        let (from, to) = (world.roster().name(link.0), world.roster().name(link.1));
        let message = match like.len() {
            0 => format!("No {} is in flight from {from} to {to}.", kind.text),
            1 => format!("Only one {} is in flight from {from} to {to}.", kind.text),
            count => format!("Only {count} {} are in flight from {from} to {to}.", kind.text),
        };
        line.diagnose(Some(kind), message)
    })
}

fn find_timer<P: Presentation>(
    world: &World<P>,
    line: &Line<'_>,
    word: Word<'_>,
    node: NodeId,
) -> Result<P::Timer, Diagnostic> {
    let roster = world.roster();
    let timers = world.machine(node).into_iter().flat_map(|machine| machine.timers().map(|(timer, _)| timer));
    let timers: Vec<(P::Timer, String)> = timers.map(|timer| (timer.clone(), P::timer_word(&timer, roster))).collect();
    if let Some((timer, _)) = timers.iter().find(|(_, name)| name == word.text) {
        return Ok(timer.clone());
    }
    let names = || timers.iter().map(|(_, name)| name.as_str());
    let (name, timer) = (roster.name(node), quoted(word.text));
    let message = if timers.is_empty() {
        format!("No timer of {name} is running, so there is no {timer}.")
    } else {
        format!("No timer {timer} of {name} is running: expected {}.", choices(names()))
    };
    let error = line.wrong(word, message, names());
    let renamed = current_timer(P::info(world.rules()).key, word.text, &names().collect::<Vec<_>>());
    Err(Diagnostic { nearest: renamed.map(str::to_owned).or(error.nearest), ..error })
}

/// Formats links in script syntax: `b` for all links of a node, `b - c` for both directions, `b -> c` for one.
fn write_links(links: &[(NodeId, NodeId)], roster: &Roster) -> String {
    if let Some((one, _)) = links.first() {
        let mut all = roster.ids().filter(|other| other != one).flat_map(|other| [(*one, other), (other, *one)]);
        if links.len() > 2 && links.iter().all(|link| all.next() == Some(*link)) && all.next().is_none() {
            return roster.name(*one).to_owned();
        }
    }
    let mut words = Vec::new();
    let mut left = links;
    while let [(from, to), rest @ ..] = left {
        let is_both_ways = rest.first() == Some(&(*to, *from));
        let sign = if is_both_ways { "-" } else { "->" };
        words.push(format!("{} {sign} {}", roster.name(*from), roster.name(*to)));
        left = if is_both_ways { &rest[1..] } else { rest };
    }
    words.join(" ")
}
