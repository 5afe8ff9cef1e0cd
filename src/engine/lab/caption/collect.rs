//! Turns the steps between two frames into items: all that a caption could mention.

use consensus_lab_api::loaded::LOG_NOTE_KIND;

use super::super::actions::{CONTENT_CHARS_MAX, Description, describe_action, describe_step, partition, request_text};
use super::super::key_frames::FailedAssertion;
use super::super::words::beginning;
use super::clause::classify;
use super::silence::{self, Timers};
use super::statement::{Fact, Source};
use super::{Highlight, Item, Origin, QUOTED, QUOTED_OF_NODE, STEPS_MAX, Topic, outdated, phrase_of};
use crate::erased::{Erased, Value};
use crate::model::{Model, Presentation};
use crate::network::{Envelope, Payload};
use crate::node::{Answer, AnswerKind, Finding, Importance, NodeId, Roster};
use crate::scenario::offending_cells;
use crate::system_model::Target;
use crate::timeline::{Key, KeyKind, Timeline};
use crate::view::{Arg, MessageShape, Missed, Phrase, say};
use crate::world::{Action, Intervention, Machine, Status, Step, World};

/// The maximum number of key frames to report from the range that is not replayed. The latest ones are used.
const EARLY_KEYS_MAX: usize = 200;

/// Grouping takes quadratic time, and one step may have many notes. So only this many of the last notes and answers count.
const ITEMS_MAX: usize = 1_000;

/// A step that was replayed.
pub(super) struct Replayed {
    pub step: Step<Erased>,
    /// The messages that it put in flight.
    pub sent: Vec<Envelope<Value>>,
    /// The links that it healed.
    pub healed: Vec<(NodeId, NodeId)>,
    /// The timers of its node afterwards.
    pub timers: Timers,
}

/// The raw material of a caption.
#[derive(Default)]
pub(super) struct Found {
    /// In the order in which they happened.
    pub items: Vec<Item>,
    /// Consecutive steps, up to the last one.
    pub steps: Vec<Replayed>,
    /// The frame before the interval.
    pub since: usize,
    /// Whether every step was replayed, so that counts are exact.
    pub is_complete: bool,
    /// Whether the protocol had a phrase for any note.
    pub has_phrases: bool,
    /// The frame of the step that is being added.
    frame: usize,
    /// Its time.
    at_ms: u64,
}

/// The items of the steps after `since` up to `frame`. The timeline is left at `frame`.
pub(super) fn collect(
    timeline: &mut Timeline<Erased>,
    failed: &[FailedAssertion],
    since: usize,
    frame: usize,
) -> Found {
    let start = since.max(frame.saturating_sub(STEPS_MAX));
    let mut found = Found { since, is_complete: start == since, ..Found::default() };
    timeline.seek(start);
    let before = timeline.world().clone();
    let keys = timeline.branch().keys();
    let after = |frame: usize| keys.partition_point(|key| key.frame <= frame);
    for key in &keys[after(since).max(after(start).saturating_sub(EARLY_KEYS_MAX))..after(start)] {
        // Of several cuts at one moment, only the last is a key frame.
        let is_merged = |frame: &usize| {
            after(*frame) == after(*frame - 1) && timeline.entry(*frame).is_some_and(|entry| entry.line.is_some())
        };
        let first = (since + 1..key.frame).rev().take(EARLY_KEYS_MAX).take_while(is_merged).last();
        for frame in first.unwrap_or(key.frame)..key.frame {
            found.add_key(timeline, &Key { frame, kind: KeyKind::Action, node: None, ..*key });
        }
        found.add_key(timeline, key);
    }
    for at in start + 1..=frame {
        let was_broken: Vec<bool> = timeline.statuses().iter().map(|status| status.is_broken).collect();
        let may_heal = timeline.entry(at).is_some_and(|it| {
            matches!(it.action, Action::Heal { .. } | Action::Merge | Action::Partition { .. } | Action::InjectNext)
        });
        let mut healed: Vec<_> = if may_heal { timeline.world().network().cuts().collect() } else { Vec::new() };
        timeline.seek(at);
        let Some(step) = timeline.step() else { continue };
        found.frame = at;
        found.at_ms = step.at_ms;
        found.add_step(timeline, step, at == frame);
        if let Some(phrase) =
            wider_partition(step, &healed, timeline.world()).or_else(|| partition_of_rest(step, timeline.world()))
            && let Some(item) = found.items.last_mut()
        {
            item.phrase = phrase;
        }
        found.add_verdicts(timeline, &was_broken, failed.iter().find(|assertion| assertion.frame == at));
        let network = timeline.world().network();
        healed.retain(|(from, to)| network.is_up(*from, *to) && !matches!(step.action, Action::Partition { .. }));
        let sent = step.posted.iter().filter_map(|id| network.envelope(*id)).cloned().collect();
        let timers = silence::timers_of(timeline.world(), step.node);
        found.steps.push(Replayed { step: step.clone(), sent, healed, timers });
    }
    found.trim();
    found.mark_closing(frame);
    classify(&mut found.items);
    outdated::mark(&mut found, &before, timeline.world());
    found
}

/// A partition that only puts the newest node on one side of the earlier `cuts`.
fn wider_partition(step: &Step<Erased>, cuts: &[(NodeId, NodeId)], world: &World<Erased>) -> Option<Phrase> {
    let Action::Partition { groups } = &step.action else { return None };
    let newest = world.roster().ids().last()?;
    let mut side = groups.iter().find(|group| group.contains(&newest))?.clone();
    side.retain(|node| *node != newest);
    let older_cuts = world.network().cuts().filter(|(from, to)| *from != newest && *to != newest);
    (!cuts.is_empty() && !side.is_empty() && older_cuts.eq(cuts.iter().copied())).then(|| {
        say("the partition ^apply to $0 too. $0 ^be on the side of $1, and ^reach no other node", &[&newest, &side])
            .label("network partitioned")
    })
}

/// A partition without the nodes that have left, if there are any.
fn partition_of_rest(step: &Step<Erased>, world: &World<Erased>) -> Option<Phrase> {
    let Action::Partition { groups } = &step.action else { return None };
    let gone = Vec::from_iter(world.machines().filter(|(_, it)| it.status() == Status::Left).map(|(node, _)| node));
    (!gone.is_empty()).then(|| partition(groups, world.roster(), &gone).for_caption().label("network partitioned"))
}

/// The importance of an external action; `None` for a step that the simulator scheduled.
fn importance_of(action: &Action<Erased>) -> Option<Importance> {
    match action {
        Action::Deliver { .. } | Action::Fire { .. } | Action::Flush { .. } | Action::InjectNext => None,
        Action::Follow { .. } => Some(Importance::Trivial),
        _ if action.fault_kind().is_some_and(|kind| kind.info().is_major) => Some(Importance::Major),
        _ => Some(Importance::Key),
    }
}

/// What an external action changes; `None` for requests and new nodes, which are part of the ordinary run.
fn topic_of(action: &Action<Erased>) -> Option<Topic> {
    // Faults and repairs share their topics, so the usual latency of a disk does not matter.
    if action.intervention(0)? == Intervention::Setting {
        return Some(Topic::Settings);
    }
    Some(match action.target()? {
        Target::Links => Topic::Links,
        Target::Status | Target::Machine => Topic::Machine(action.subject()?),
        Target::Timer | Target::Conditions => Topic::Conditions,
    })
}

/// The index and phrase of a minor note that has a label, which therefore stands for the request that caused it.
fn in_place_of_request(step: &Step<Erased>, roster: &Roster) -> Option<(usize, Phrase)> {
    let index = step.main_note().filter(|_| matches!(step.action, Action::Request { .. }))?;
    let note =
        Some(&step.notes[index]).filter(|note| Erased::importance(note).is_some_and(|it| it < Importance::Key))?;
    Some((index, phrase_of(note, step.node?, None, roster).for_caption()))
        .filter(|(_, phrase)| !phrase.label.is_empty())
}

/// The arrival of a payload that its receiver has no note about, such as a part of a longer message.
fn silent_payload(step: &Step<Erased>) -> Option<Phrase> {
    let envelope = step.envelope.as_ref().filter(|_| step.node.is_some() && step.notes.is_empty())?;
    let Payload::Message(message) = &envelope.content else { return None };
    let is_payload = Erased::message_style(message).shape == MessageShape::Payload;
    is_payload.then(|| say("@ ~receive $0 from $1", &[&Erased::label(message), &envelope.from]))
}

/// The answer to a client. `None` if it only confirms a request that the step's notes have acknowledged.
pub(crate) fn reply_phrase(request: &Value, answer: &Answer, is_acknowledged: bool, roster: &Roster) -> Option<Phrase> {
    let (asked, is_read) = (request_text::<Erased>(request, roster), Erased::is_read(request));
    let text = beginning(answer.text().trim_end_matches('.'), CONTENT_CHARS_MAX);
    let template = match answer.kind() {
        AnswerKind::Failed => "@ ~refuse $0 with the answer “$1”",
        AnswerKind::Unknown => "@ ~leave the outcome of $0 open, with the answer “$1”",
        AnswerKind::Done if is_acknowledged && !is_read => return None,
        AnswerKind::Done if !is_read && asked.ends_with(&text) => "@ ~confirm $0",
        AnswerKind::Done => "@ ~answer the request $0 with “$1”",
    };
    Some(say(template, &[&format!("“{asked}”"), &text]))
}

/// As [`reply_phrase`], but in the protocol's words for the request if it has any.
fn plain_reply(request: &Value, answer: &Answer, is_acknowledged: bool, roster: &Roster) -> Option<Phrase> {
    let mut phrase = reply_phrase(request, answer, is_acknowledged, roster)?;
    if let Some(words) = Erased::request_in_words(request, roster) {
        phrase.args[0] = Arg::Texts(vec![words]);
        phrase.template = match answer.kind() {
            AnswerKind::Failed if is_acknowledged => "@ ~refuse, with the answer “$1”",
            AnswerKind::Failed => "@ ~refuse to $0. the answer ^be “$1”",
            AnswerKind::Unknown => {
                "@ ~give up on the request to $0. no confirmation ^have come, so the outcome ^be unknown"
            }
            AnswerKind::Done if Erased::is_read(request) => "@ ~answer the request to $0 with “$1”",
            AnswerKind::Done => "@ ~confirm the request to $0",
        };
        phrase.plain = phrase.template;
    }
    Some(phrase)
}

/// A request in the protocol's words, if it has any.
fn plain_request(action: &Action<Erased>, is_heard: bool, roster: &Roster) -> Option<Description> {
    let Action::Request { node, request } = action else { return None };
    let words = beginning(&Erased::request_in_words(request, roster)?, CONTENT_CHARS_MAX);
    let template = if is_heard { "a client ^ask $1 to $0" } else { "a client ^ask $1 in vain to $0: $1 ^be down" };
    Some((None, say(template, &[&words, node]).label("request to $1")))
}

fn add_columns(phrase: &mut Phrase, columns: impl Iterator<Item = &'static str>) {
    for column in columns {
        if !phrase.columns.contains(&column) {
            phrase.columns.push(column);
        }
    }
}

impl Found {
    pub fn step(&self, frame: usize) -> Option<&Replayed> {
        self.steps.get(frame.checked_sub(self.steps.first()?.step.frame as usize)?)
    }

    /// The indices of a step's items.
    pub fn items_at(&self, frame: usize) -> std::ops::Range<usize> {
        let before = |frame: usize| self.items.partition_point(|item| item.fact.frame < frame);
        before(frame)..before(frame + 1)
    }

    pub fn is_only_routine(&self) -> bool {
        let is_routine =
            |item: &Item| item.importance <= Importance::Routine && item.importance < item.phrase.importance_max;
        self.steps.len() > 1 && self.is_complete && self.items.iter().all(is_routine)
    }

    pub fn add(&mut self, (node, phrase): Description, source: Source, importance: Importance) -> &mut Item {
        let origin = match source {
            Source::Reply(_) => Origin::Reply,
            Source::Input => Origin::Input,
            Source::Action | Source::Recovery(_) => Origin::Outside,
            Source::Note(_) | Source::KeyNote | Source::CutShort => Origin::Note,
            Source::Violation(_) | Source::Assertion => Origin::Failure,
        };
        let topic = match source {
            Source::CutShort => node.map(Topic::Machine),
            Source::Violation(index) | Source::Recovery(index) => Some(Topic::Property(index)),
            _ => None,
        };
        let highlight = match source {
            Source::CutShort => Some(Highlight::fault("crash")),
            Source::Violation(_) => Some(Highlight::violation("Property violated")),
            _ if !phrase.fault.is_empty() => Some(Highlight::fault(phrase.fault)),
            _ => None,
        };
        let index = self.items.len();
        self.items.push(Item {
            fact: Fact { frame: self.frame, at_ms: self.at_ms, node, source },
            can_list_texts: topic.is_none() && ![QUOTED, QUOTED_OF_NODE].contains(&phrase.template),
            importance: importance.min(phrase.importance_max),
            phrase,
            highlight,
            is_closing: false,
            is_outdated: false,
            cell: None,
            absent: Vec::new(),
            origin,
            note_kind: "",
            topic,
            violates: "",
            kind: index,
            value: index,
        });
        &mut self.items[index]
    }

    fn trim(&mut self) {
        let mut excess = self.items.len().saturating_sub(ITEMS_MAX);
        self.is_complete &= excess == 0;
        self.items.retain(|item| {
            let is_dropped = excess > 0 && item.topic.is_none() && item.origin != Origin::Failure;
            excess -= usize::from(is_dropped);
            !is_dropped
        });
    }

    /// Marks the faults and repairs of the last steps, if these follow each other at one instant.
    fn mark_closing(&mut self, mut frame: usize) {
        for item in self.items.iter_mut().rev().filter(|item| item.is_fault_or_repair()) {
            if item.fact.frame != frame || item.fact.at_ms != self.at_ms {
                break;
            }
            item.is_closing = true;
            frame -= 1;
        }
    }

    fn add_action(
        &mut self,
        action: &Action<Erased>,
        world: &World<Erased>,
        description: Description,
        importance: Importance,
    ) {
        let item = self.add((description.0, description.1.for_caption()), Source::Action, importance);
        item.topic = topic_of(action);
        item.highlight = Highlight::of_action(action, world.disk_ms());
        item.can_list_texts = matches!(action, Action::Request { .. });
    }

    fn add_cut_short(&mut self, node: Option<NodeId>) {
        let template = "@ ~crash in the middle of a step. ~its writes *be on disk; the rest ^be not done";
        self.add((node, say(template, &[]).label("@ ~crash")), Source::CutShort, Importance::Major);
    }

    /// Adds what the timeline remembers of a key frame.
    fn add_key(&mut self, timeline: &Timeline<Erased>, key: &Key) {
        let (world, roster) = (timeline.world(), &**timeline.world().roster());
        let Some(action) = timeline.entry(key.frame).map(|entry| &entry.action) else { return };
        self.frame = key.frame;
        self.at_ms = key.at_ms;
        if let Some(importance) = importance_of(action) {
            let description =
                plain_request(action, true, roster).unwrap_or_else(|| describe_action(action, world, roster));
            self.add_action(action, world, description, importance);
        } else if *action == Action::InjectNext {
            let phrase = match key.kind {
                KeyKind::Fault => say("a random fault ^happen", &[]).label("random fault"),
                KeyKind::Repair => say("a random fault ^end", &[]).label("random repair"),
                _ => describe_action(action, world, roster).1,
            };
            let is_request = key.kind == KeyKind::Action && key.node.is_some();
            if !is_request {
                self.add((None, phrase), Source::Action, Importance::Key).topic = Some(Topic::Unknown);
            }
        }
        if let Some((note, node)) = timeline.branch().key_note(key.frame).zip(key.node) {
            let importance = Erased::importance(note).unwrap_or(Importance::Key);
            let description = (Some(node), phrase_of(note, node, None, roster).for_caption());
            self.add(description, Source::KeyNote, importance).note_kind = Erased::note_kind(note);
        }
        let title = |index| Erased::properties(world.rules()).nth(index).map_or("?", |property| property.title);
        match key.kind {
            KeyKind::Fault if *action != Action::InjectNext && topic_of(action).is_none() => {
                self.add_cut_short(key.node)
            }
            KeyKind::Failure(index) => {
                let phrase = say("“$0” ^be violated", &[&title(index)]).label("property violated");
                self.add((None, phrase), Source::Violation(index), Importance::Major);
            }
            KeyKind::Recovered(index) => {
                let phrase = say("“$0” ^be no longer violated", &[&title(index)]).label("property restored");
                self.add((None, phrase), Source::Recovery(index), Importance::Key);
            }
            _ => {}
        }
    }

    fn add_step(&mut self, timeline: &Timeline<Erased>, step: &Step<Erased>, is_last: bool) {
        let (world, roster) = (timeline.world(), &**timeline.world().roster());
        let before = self.items.len();
        let mut described = None;
        if let Some((index, phrase)) = in_place_of_request(step, roster) {
            let importance = if is_last { Importance::Key } else { Importance::Detail };
            let item = self.add((step.node, phrase), Source::Note(index), importance);
            item.importance = importance;
            item.origin = Origin::Outside;
            item.note_kind = Erased::note_kind(&step.notes[index]);
            described = Some(index);
        } else if let Some(importance) = importance_of(&step.action) {
            let request = plain_request(&step.action, step.node.is_some(), roster);
            self.has_phrases |= request.is_some();
            self.add_action(&step.action, world, request.unwrap_or_else(|| describe_step(step, world)), importance);
            // The cells that a fault changes need no description.
            self.has_phrases |= step.node.is_none();
        } else if let Some(arrival) = silent_payload(step) {
            self.add((step.node, arrival), Source::Input, Importance::Detail);
        } else if let (Action::Fire { timer, .. }, Some(node)) = (&step.action, step.node) {
            self.add_timer(timeline, node, timer);
        } else if is_last || step.node.is_some() {
            self.add(describe_step(step, world), Source::Input, Importance::Trivial);
        }
        let keys = timeline.branch().keys();
        let key = keys.binary_search_by_key(&self.frame, |key| key.frame).ok().map(|index| keys[index].kind);
        if let Some(node) = step.node {
            self.add_notes(timeline, (step, node), described, key.is_some(), is_last);
            for (index, (request, answer)) in step.replies.iter().enumerate() {
                let is_acknowledged = matches!(step.action, Action::Request { .. }) && !step.notes.is_empty();
                if let Some(phrase) = plain_reply(request, answer, is_acknowledged, roster) {
                    let is_news = answer.kind() != AnswerKind::Done || Erased::is_read(request);
                    self.add(
                        (Some(node), phrase),
                        Source::Reply(index),
                        if is_news { Importance::Key } else { Importance::Detail },
                    );
                }
            }
            if step.is_cut_short {
                self.add_cut_short(step.node);
            }
        }
        // A key frame gets its own headline, even if it is a key frame only because a script or the user forced it.
        if key.is_some_and(|kind| !matches!(kind, KeyKind::Failure(_)))
            && is_last
            && let Some(main) = self.items[before..].iter_mut().rev().max_by_key(|item| (item.importance, item.origin))
        {
            main.importance = main.importance.max(Importance::Key.min(main.phrase.importance_max));
        }
    }

    /// Adds a timer that fires. If it is a timeout, the node misses the peer that it watches.
    fn add_timer(&mut self, timeline: &Timeline<Erased>, node: NodeId, timer: &<Erased as Model>::Timer) {
        let is_forced = timeline.entry(self.frame).is_some_and(|entry| entry.line.is_some());
        let template = match (is_forced, Erased::is_timeout(timer)) {
            (true, true) => "@ ~be made to time out",
            (true, false) => "the timer “$0” ^be made to fire at @",
            (false, true) => "@ ~time out",
            (false, false) => "the timer “$0” ^fire at @",
        };
        let mut phrase = say(template, &[&Erased::timer_title(timer, timeline.world().roster())]).label("timer fires");
        phrase.is_trigger = is_forced;
        let is_timeout = Erased::is_timeout(timer) && !is_forced;
        let watched = if is_timeout { silence::watched(&self.steps, node, timer) } else { None };
        let absent = silence::absent(&self.steps, timeline.world(), node, &|peer| Some(peer) == watched);
        self.add((Some(node), phrase), Source::Input, Importance::Trivial).absent = absent;
    }

    /// Adds a step's notes, except the one with the index `described`.
    fn add_notes(
        &mut self,
        timeline: &Timeline<Erased>,
        (step, node): (&Step<Erased>, NodeId),
        described: Option<usize>,
        is_key: bool,
        is_last: bool,
    ) {
        let world = timeline.world();
        let state = world.machine(node).and_then(Machine::state);
        let start = self.items.len();
        for (index, note) in step.notes.iter().enumerate() {
            let fallback = if is_key && index == 0 { Importance::Key } else { Importance::Detail };
            let declared = Erased::importance(note);
            let importance = declared.unwrap_or(fallback);
            self.has_phrases |= declared.is_some();
            if described != Some(index) {
                let phrase = phrase_of(note, node, state, world.roster()).for_caption();
                let is_quoted = [QUOTED, QUOTED_OF_NODE].contains(&phrase.template);
                self.has_phrases |= !is_quoted && Erased::note_kind(note) != LOG_NOTE_KIND;
                if importance == Importance::Trivial && !is_last && phrase.plain.is_empty() {
                    continue;
                }
                let is_trigger = phrase.is_trigger;
                let absent =
                    silence::absent(&self.steps, world, node, &|peer| match (phrase.missed, phrase.args.first()) {
                        (Missed::Leader, _) => step.key_fields.0.is_some_and(|before| before.leader == Some(peer)),
                        (Missed::Named, Some(Arg::Nodes(named))) => named.contains(&peer),
                        (missed, _) => missed == Missed::Anyone,
                    });
                let item = self.add((Some(node), phrase), Source::Note(index), importance);
                item.note_kind = Erased::note_kind(note);
                item.absent = absent;
                // With a majority in reach, the few who are missing are not the reason.
                if item.phrase.missed == Missed::Anyone && 2 * item.absent.len() < world.roster().len() {
                    item.absent.clear();
                }
                if item.importance >= Importance::Key && !is_last {
                    item.cell = outdated::main_cell(world, item);
                }
                if is_trigger && let Some(trigger) = self.items.pop() {
                    self.items.insert(start, trigger);
                }
            }
        }
        // A caption that ends with a request says what the node did about it, even if that is only bookkeeping.
        if matches!(step.action, Action::Request { .. })
            && described.is_none()
            && step.replies.iter().all(|(_, answer)| answer.kind() == AnswerKind::Done)
            && self.items[start..].iter().all(|item| item.importance == Importance::Trivial)
            && let Some(first) = self.items.get_mut(start)
        {
            first.importance = Importance::Detail;
        }
    }

    /// Adds the properties that this step violates or restores, and the assertion that fails at it.
    fn add_verdicts(&mut self, timeline: &Timeline<Erased>, was_broken: &[bool], failed: Option<&FailedAssertion>) {
        let roster = &**timeline.world().roster();
        let mut omitted = failed;
        for (index, ((property, status), was_broken)) in timeline.here().properties().zip(was_broken).enumerate() {
            let is_asserted = failed.is_some_and(|assertion| assertion.property() == Some(index));
            match &status.finding {
                Finding::Broken { why, cells } if is_asserted || (status.is_broken && !was_broken) => {
                    let node = cells.first().map_or(NodeId(0), |(node, _)| *node);
                    let mut phrase = phrase_of(why, node, None, roster);
                    add_columns(&mut phrase, cells.iter().map(|(_, column)| *column));
                    if phrase.label.is_empty() {
                        phrase.label = "property violated";
                    }
                    self.add((Some(node), phrase), Source::Violation(index), Importance::Major).violates =
                        property.title;
                    omitted = None;
                }
                _ if *was_broken && !status.is_broken => {
                    let template = match status.finding {
                        Finding::Holds => "“$0” ^hold again",
                        _ => "“$0” ^get more time to recover",
                    };
                    let phrase = say(template, &[&property.title]).label("property restored");
                    self.add((None, phrase), Source::Recovery(index), Importance::Key);
                }
                _ => {}
            }
        }
        if let Some(assertion) = omitted {
            let label = if assertion.is_turning_point { "turning point" } else { "assertion fails" };
            let mut phrase = say(QUOTED, &[&assertion.headline(timeline.world()), &""]).label(label);
            let columns = &Erased::info(timeline.world().rules()).columns;
            let cells = offending_cells(&assertion.expectation, timeline.world());
            add_columns(&mut phrase, cells.iter().filter_map(|(_, column)| Some(columns.get(*column)?.id)));
            self.add((None, phrase), Source::Assertion, Importance::Major).highlight =
                (!assertion.is_turning_point).then(|| Highlight::violation("Assertion fails"));
        }
    }
}
