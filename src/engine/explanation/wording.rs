//! Writes the English of an explanation from its [`Statements`]. Nothing is chosen or counted here.

use super::acts::{fault_noun, is_bare};
use super::contrast_text::of_value;
use super::failure::Failure;
use super::outline::is_turning_point;
use super::phrases::{negated, of_acts, shown_change};
use super::record::{Change, Record, record_at};
use super::statement::{Difference, Line, Needs, Remark, Statements, StepFacts, Subject, Variation};
use super::{ChainEvent, Explanation};
use crate::collections::sort_by_key;
use crate::erased::Erased;
use crate::lab::actions::Description;
use crate::lab::caption::{clock, sentences_of};
use crate::lab::words::{beginning, envelope_text};
use crate::model::Presentation;
use crate::network::Cause;
use crate::node::NodeId;
use crate::system_model::Target;
use crate::view::{Phrase, count_of, list_of, say};
use crate::world::Action;

/// The number of changed cells in the details of a line.
const CHANGES_MAX: usize = 3;
/// Faults of more kinds than this are only counted.
const FAULT_KINDS_MAX: usize = 5;
/// A longer message is abbreviated.
const MESSAGE_CHARS_MAX: usize = 96;

#[derive(Clone, Copy)]
pub(super) struct Writer<'a> {
    pub failure: &'a Failure,
    /// The steps of the failing run, and of the variation that the statements refer to.
    pub records: &'a [Record],
    pub good: &'a [Record],
    /// Whether a note is shown with the cause that its protocol gives.
    pub has_causes: bool,
}

/// Interleaves the phrases of neighbouring steps that have the same ones, so that each is said once of all their nodes.
fn side_by_side(steps: Vec<Vec<Description>>) -> Vec<Description> {
    let is_same = |one: &Vec<Description>, other: &Vec<Description>| {
        one.iter().map(|(_, phrase)| phrase).eq(other.iter().map(|(_, phrase)| phrase))
    };
    let mut described = Vec::new();
    for same in steps.chunk_by(is_same) {
        for index in 0..same[0].len() {
            described.extend(same.iter().map(|step| step[index].clone()));
        }
    }
    described
}

/// "2 steps earlier". Sentences have no step numbers, because those of a counterexample leave out its start state.
fn distance(frame: usize, line: &ChainEvent) -> String {
    if frame < line.frame {
        count_of((line.frame - frame) as u64, "step") + " earlier"
    } else if frame > line.last_frame {
        count_of((frame - line.last_frame) as u64, "step") + " later"
    } else {
        "here".to_owned()
    }
}

fn with_rules(variation: &Variation) -> &'static str {
    match variation.switches[..] {
        [(_, true)] => "With the rule on",
        [(_, false)] => "With the rule off",
        _ if variation.switches.iter().all(|(_, on)| *on) => "With the rules on",
        _ => "With the rules switched",
    }
}

impl Writer<'_> {
    pub fn explanation(&self, statements: Statements) -> Explanation {
        let rules = statements.fix.iter().flat_map(|fix| &fix.switches);
        let explanation = Explanation {
            chain: statements.lines.iter().map(|line| self.event(line)).collect(),
            short_chain: statements.short_lines.iter().map(|line| self.brief_event(line)).collect(),
            needs: statements.needs.as_ref().map(|needs| self.needs(needs)).unwrap_or_default(),
            rules: rules.map(|(rule, _)| self.failure.info.rules[*rule].id).collect(),
            ..self.failure.summary()
        };
        Explanation { statements, ..explanation }
    }

    fn text(&self, described: Vec<Description>, prefix: &str) -> String {
        sentences_of(described, prefix, &self.failure.names)
    }

    fn sentence(&self, node: Option<NodeId>, phrase: Phrase) -> String {
        self.text(vec![(node, phrase)], "")
    }

    fn names(&self, nodes: &[NodeId]) -> String {
        list_of(&nodes.iter().map(|node| self.failure.names.name(*node).to_owned()).collect::<Vec<_>>())
    }

    fn phrases(&self, records: &[Record], step: &StepFacts) -> Vec<Description> {
        let mut phrases = of_acts(record_at(records, step.frame), &step.acts, self.failure);
        if !self.has_causes {
            for (_, phrase) in &mut phrases {
                phrase.template = phrase.parts()[0];
            }
        }
        phrases
    }

    /// Only the turning point keeps its causes.
    fn brief_event(&self, line: &Line) -> ChainEvent {
        Self { has_causes: is_turning_point(line), ..*self }.event(line)
    }

    pub fn event(&self, line: &Line) -> ChainEvent {
        let failure = self.failure;
        let mut event = match &line.subject {
            Subject::Steps(steps) => self.steps(steps),
            Subject::EarlierAssertion { frame, at_ms } => {
                let headline = failure.earlier.as_ref().map_or("", |earlier| &earlier.headline);
                let instead = "This is the first assertion that fails.".to_owned();
                ChainEvent { instead, ..ChainEvent::at(*frame, *at_ms, format!("{headline}.")) }
            }
            Subject::Deadline { at_ms, is_end } => {
                let prefix = if *is_end { "The run ends" } else { "Time is up" };
                ChainEvent::at(failure.frame, *at_ms, format!("{prefix}. {}.", failure.headline))
            }
        };
        // The headline of an assertion may not say what was found.
        if event.last_frame == failure.frame && failure.is_assertion && failure.found.words != failure.headline {
            let is_last = matches!(line.subject, Subject::Deadline { .. }) || failure.deadline_ms.is_none();
            if is_last && event.detail.is_empty() && event.instead.is_empty() {
                event.detail = format!("{}.", failure.found.words);
            }
        }
        let mut sentences = Vec::new();
        for remark in &line.remarks {
            let sentence = self.remark(remark, line, &event);
            if matches!(remark, Remark::Instead { .. }) {
                event.instead = sentence;
            } else if !sentences.contains(&sentence) {
                sentences.push(sentence);
            }
        }
        sentences.insert(0, event.text);
        ChainEvent { text: sentences.join(" "), ..event }
    }

    fn steps(&self, steps: &[StepFacts]) -> ChainEvent {
        let (first, last) = (&steps[0], &steps[steps.len() - 1]);
        let text = self.text(side_by_side(steps.iter().map(|step| self.phrases(self.records, step)).collect()), "");
        let of_nodes: Vec<&StepFacts> = steps.iter().filter(|step| step.node.is_some()).collect();
        let mut details = of_nodes.iter().map(|step| self.detail(step));
        let mut detail = details.next().unwrap_or_default();
        if details.any(|other| other != detail) {
            detail.clear();
        }
        // The line may also mention faults at other nodes.
        if steps.len() > 1 && !detail.is_empty() {
            let nodes: Vec<NodeId> = of_nodes.iter().filter_map(|step| step.node).collect();
            detail = format!("At {}: {detail}", self.names(&nodes));
        }
        let event = ChainEvent::at(first.frame, first.at_ms, text);
        ChainEvent { last_frame: last.frame, last_time_ms: last.at_ms as f64, detail, ..event }
    }

    /// The message and the changed cells of a step, as they are. The notes of a compiled protocol say enough about both,
    /// except for the cells that show the failure.
    fn detail(&self, step: &StepFacts) -> String {
        let (record, failure) = (record_at(self.records, step.frame), self.failure);
        let roster = &*failure.names;
        let is_raw = failure.info.loaded.is_some() || is_bare(record, failure);
        let mut parts = Vec::new();
        if let Some((envelope, (kind, from))) = record.step.envelope.as_ref().zip(record.received()) {
            let content = beginning(&envelope_text::<Erased>(envelope, roster), MESSAGE_CHARS_MAX);
            if is_raw && !content.is_empty() {
                parts.push(format!("{kind} from {} ({content})", roster.name(from)));
            }
        }
        let mut changes: Vec<&Change> = record.changes().iter().collect();
        changes.retain(|change| is_raw || record.is_outside() || failure.is_about(change.column));
        sort_by_key(&mut changes, |change| !failure.is_about(change.column));
        for change in changes.into_iter().take(CHANGES_MAX) {
            let title = failure.info.columns[change.column].title;
            parts.push(format!("{title}: {}", shown_change(&change.was, &change.now)));
        }
        parts.join(" · ")
    }

    /// "With the rule on, "
    fn condition(&self, variation: &Variation, event: &ChainEvent) -> String {
        if let Some(frame) = variation.omitted.first() {
            let step = &record_at(self.records, *frame).step;
            return format!("Without the {} at {}, ", fault_noun(&step.action).unwrap_or("action"), clock(step.at_ms));
        }
        let condition = with_rules(variation);
        // A replay from the start takes another course.
        match variation.stretch.map(|stretch| record_at(self.records, stretch.first_frame)) {
            Some(first) if event.time_ms > 0.0 => format!("{condition} from {}, ", clock(first.step.at_ms)),
            Some(first) => format!("{condition} from {}, ", distance(first.frame, event)),
            None => format!("{condition}, "),
        }
    }

    fn remark(&self, remark: &Remark, line: &Line, event: &ChainEvent) -> String {
        // Another step is placed by its distance if the clock cannot tell it from this line.
        let is_at_once = |ms: u64| ms as f64 == event.time_ms;
        let place = |frame: usize, ms: u64| if is_at_once(ms) { distance(frame, event) } else { clock(ms) };
        let at = |ms: u64| if is_at_once(ms) { "" } else { "at " };
        let is_alone = matches!(&line.subject, Subject::Steps(steps) if steps.len() == 1);
        match remark {
            Remark::Forced if is_alone => "The timeout is forced.".to_owned(),
            Remark::Forced => "The timeouts are forced.".to_owned(),
            Remark::SentEarlier { kind, from, sent_frame, sent_ms, .. } => self.sentence(
                None,
                say("the $0 from $1 was sent $2$3", &[kind, from, &at(*sent_ms), &place(*sent_frame, *sent_ms)]),
            ),
            Remark::Lost { kind, to, .. } => self.sentence(None, say("its $0 to $1 ^be lost", &[kind, to])),
            Remark::Ends { frame, end_frame, end_ms, is_partial } => {
                let mut when = place(*end_frame, *end_ms);
                let end = record_at(self.records, *end_frame);
                // Otherwise the network would seem to be whole from then on.
                if matches!(end.step.action, Action::Partition { .. }) && !end.network.cuts.is_empty() {
                    when += ", when a new partition begins";
                }
                self.end_of_fault(record_at(self.records, *frame), at(*end_ms), &when, *is_partial, is_alone)
            }
            Remark::Repeats { frame, count, last_frame, last_ms, is_identical } => {
                let record = record_at(self.records, *frame);
                let until = place(*last_frame, *last_ms);
                let phrase = match (record.received(), &record.step.action) {
                    _ if *is_identical => say("@ ~do this $0 more times, until $1", &[count, &until]),
                    (Some((kind, from)), _) => {
                        say("@ ~get $0 more $2 messages from $3, until $1", &[count, &until, &kind, &from])
                    }
                    (_, Action::Fire { timer, .. }) => {
                        let title = Erased::timer_title(timer, &self.failure.names);
                        say("the timer “$2” ^run out $0 more times at @, until $1", &[count, &until, &title])
                    }
                    _ => say("@ ~handle this event $0 more times, until $1", &[count, &until]),
                };
                self.sentence(record.step.node, phrase)
            }
            Remark::NeverArrive { kind, from, to, cause, count, first_frame, first_ms } => {
                let template = match (count, cause) {
                    (1, Cause::Cut) => "the $1 from $2 to $3 $5$4 was lost on a cut link",
                    (1, _) => "the $1 from $2 to $3 $5$4 was lost",
                    (_, Cause::Cut) => "since $4, $0 $1 messages from $2 to $3 were lost on a cut link",
                    _ => "since $4, $0 $1 messages from $2 to $3 were lost",
                };
                self.sentence(
                    None,
                    say(template, &[count, kind, from, to, &place(*first_frame, *first_ms), &at(*first_ms)]),
                )
            }
            Remark::Awaited { step, variation } => {
                let prefix = format!("{}at {} ", self.condition(variation, event), clock(step.at_ms));
                self.text(self.phrases(self.good, step), &prefix)
            }
            Remark::Warning(warning) => warning.clone(),
            Remark::Instead { frame, difference, variation, is_only_from_here, .. } => {
                let start = if *is_only_from_here { " from this step" } else { "" };
                self.instead(record_at(self.records, *frame), difference, &format!("{}{start}", with_rules(variation)))
            }
        }
    }

    fn end_of_fault(&self, fault: &Record, at: &str, place: &str, is_partial: bool, is_alone: bool) -> String {
        let template = match fault.step.action {
            _ if fault.stops_node() => "@ ~restart $2$0",
            Action::Pause { .. } => "@ ~be paused until $0",
            _ if is_partial => "part of the $1 ^be healed $2$0",
            _ if is_alone && fault.step.action.target() == Some(Target::Links) => "the $1 ^end $2$0",
            _ if is_alone => "this ^last until $0",
            _ => "one $1 ^last until $0",
        };
        self.sentence(fault.node(), say(template, &[&place, &fault_noun(&fault.step.action).unwrap_or("fault"), &at]))
    }

    fn instead(&self, own: &Record, difference: &Difference, condition: &str) -> String {
        let mut prefix = format!("{condition}, ");
        let described = match difference {
            Difference::Otherwise { other, omits } => {
                let omitted = omits.iter().map(|act| negated(own, act, self.failure));
                self.phrases(self.good, other).into_iter().chain(omitted).collect()
            }
            Difference::Value { aspect, own: wrong, good } => {
                vec![(own.step.node, of_value(aspect, wrong, good, self.failure).right)]
            }
            Difference::Stalls { later, .. } => {
                prefix += &format!("at {} ", clock(later.at_ms));
                self.phrases(self.good, later)
            }
        };
        self.text(described, &prefix)
    }

    fn needs(&self, needs: &Needs) -> String {
        let mut counts: Vec<(&str, u64)> = Vec::new();
        for noun in needs.faults.iter().filter_map(|frame| fault_noun(&record_at(self.records, *frame).step.action)) {
            match counts.iter_mut().find(|(its, _)| *its == noun) {
                Some((_, count)) => *count += 1,
                None => counts.push((noun, 1)),
            }
        }
        if counts.len() > FAULT_KINDS_MAX {
            counts = vec![("fault", needs.faults.len() as u64)];
        }
        let counted = |(noun, count): &(&str, u64)| {
            let word = ["no", "one", "two", "three", "four", "five", "six"].get(*count as usize);
            word.map_or_else(|| count_of(*count, noun), |word| format!("{word}{}", &count_of(*count, noun)[1..]))
        };
        let without = match needs.faults.len() {
            1 => "it",
            2 => "one or the other",
            _ => "any one of them",
        };
        let mut list = list_of(&counts.iter().map(counted).collect::<Vec<_>>());
        list[..1].make_ascii_uppercase();
        let network = if needs.is_lossy { ", on this lossy network" } else { "" };
        format!("{list}{network}. Without {without}, this failure does not happen.")
    }
}
