//! Checks what is said of one step, and whether a step of another run does the same.

use consensus_lab::erased::{Erased, Value};
use consensus_lab::lab::chain_statement::{Act, Field, StepFacts};
use consensus_lab::lab::words::envelope_words;
use consensus_lab::model::Presentation;
use consensus_lab::network::Envelope;
use consensus_lab::view::Content;

use crate::history::{Frame, History, Trigger, kind_of, plain};
use crate::report::Verdict;
use crate::text::tokens;

/// A step with the run that it belongs to.
#[derive(Clone, Copy)]
pub struct Taken<'a> {
    pub history: &'a History,
    pub frame: &'a Frame,
}

/// Finds the step, and checks all that is said of it.
pub fn verify<'a>(history: &'a History, facts: &StepFacts) -> Result<Taken<'a>, String> {
    let frame = history.frame(facts.frame)?;
    let step = &frame.step;
    ensure!(step.at_ms == facts.at_ms, "frame {} is at {} ms, not {} ms", facts.frame, step.at_ms, facts.at_ms);
    ensure!(step.node == facts.node, "frame {} is a step of {:?}, not of {:?}", facts.frame, step.node, facts.node);
    let taken = Taken { history, frame };
    for act in &facts.acts {
        taken.does(act)?;
    }
    Ok(taken)
}

impl Taken<'_> {
    pub fn does(self, act: &Act) -> Verdict {
        let step = &self.frame.step;
        let is_true = match act {
            Act::Action => step.event.is_none(),
            Act::GetsRequest => matches!(self.frame.trigger(), Trigger::Request(_)),
            Act::Receives { kind, from, fields } => {
                self.frame.trigger() == Trigger::Message { kind, from: *from }
                    && self.frame.received().is_some_and(|envelope| self.has_fields(envelope, fields))
            }
            Act::TimesOut => matches!(self.frame.trigger(), Trigger::Timer(_)),
            Act::Note { index, kind } => step.notes.get(*index).is_some_and(|note| Erased::note_kind(note) == *kind),
            Act::Sends { kind, to, fields } => {
                let sent = self.frame.sent();
                let mut of_kind = self.frame.envelopes().filter(|envelope| kind_of(envelope) == *kind);
                !to.is_empty()
                    && to.iter().all(|to| sent.contains(&(kind, *to)))
                    && of_kind.all(|envelope| self.has_fields(envelope, fields))
            }
            Act::Answers { index } => *index < step.replies.len(),
            Act::Changes { column, was, now } => {
                let found = self.change(*column);
                let claimed = (plain(was).to_owned(), plain(now).to_owned());
                ensure!(found == Some(claimed), "frame {} has {found:?}, not {act:?}", step.frame);
                true
            }
            Act::ChangesEntry { column, key, was, now } => {
                let has = |number, value: &str| {
                    let entry = format!("{key}:{value}");
                    self.cell(number, *column).is_some_and(|cell| cell.values.contains(&entry))
                };
                was != now && has(self.frame.number - 1, was) && has(self.frame.number, now)
            }
            Act::Keeps { column, text } => {
                let has = |number| self.cell(number, *column).is_some_and(|cell| cell.text == *text);
                has(self.frame.number - 1) && has(self.frame.number)
            }
            Act::IsCutShort => step.is_cut_short,
        };
        ensure!(is_true, "frame {} does not have {act:?}", step.frame);
        Ok(())
    }

    fn cell(self, number: usize, column: usize) -> Option<Content> {
        self.history.cell(number, self.frame.step.node?, column)
    }

    /// Compares with the message as the page lists it, such as `tag: [1, b], value: x`, apart from punctuation.
    fn has_fields(self, envelope: &Envelope<Value>, fields: &[Field]) -> bool {
        let listed = envelope_words::<Erased>(envelope, self.frame.world.roster());
        let depth = |text: &str| text.matches(['[', '{']).count() as i64 - text.matches([']', '}']).count() as i64;
        fields.iter().all(|Field { name, value }| {
            let text = format!(", {listed}, ");
            let key = format!(", {name}: ");
            let start = text.match_indices(&key).map(|(at, _)| at).find(|at| depth(&text[..*at]) == 0);
            let Some(rest) = start.map(|at| &text[at + key.len()..]) else { return false };
            let end = rest.match_indices(", ").map(|(at, _)| at).find(|at| depth(&rest[..*at]) == 0);
            let found = &rest[..end.unwrap_or(0)];
            let found = if found == "null" { "none" } else { found };
            tokens(found) == tokens(value) && value.is_empty() == matches!(found, "[]" | "{}")
        })
    }

    /// The texts of a cell before and after the step, if they differ. A node that was down has its last text.
    fn change(self, column: usize) -> Option<(String, String)> {
        let node = self.frame.step.node?;
        let now = self.history.cell(self.frame.number, node, column)?.text;
        let was = (0..self.frame.number).rev().find_map(|number| self.history.cell(number, node, column))?.text;
        (was != now).then(|| (plain(&was).to_owned(), plain(&now).to_owned()))
    }

    /// Whether this step does what `act` says of `model`, as far as a reader can tell.
    pub fn does_like(self, model: Taken<'_>, act: &Act) -> bool {
        let (own, theirs) = (&self.frame.step, &model.frame.step);
        match act {
            Act::Action => own.action == theirs.action,
            Act::GetsRequest | Act::Receives { .. } | Act::TimesOut => self.frame.trigger() == model.frame.trigger(),
            Act::Note { index, .. } => self.frame.sentences().contains(&model.frame.sentences()[*index]),
            Act::Answers { index } => own.replies.contains(&theirs.replies[*index]),
            Act::Changes { column, now, .. } => self.change(*column).is_some_and(|(_, own)| own == plain(now)),
            // These only add to a step that its other acts identify.
            Act::ChangesEntry { .. } | Act::Keeps { .. } => true,
            Act::Sends { .. } | Act::IsCutShort => self.does(act).is_ok(),
        }
    }
}

/// The first of `frames` in which the node of `model` does all of `acts`.
pub fn find_like(history: &History, frames: &[Frame], model: Taken<'_>, acts: &[Act]) -> Option<usize> {
    let mut own = frames.iter().filter(|frame| frame.step.node == model.frame.step.node);
    let found = own.find(|frame| acts.iter().all(|act| Taken { history, frame }.does_like(model, act)));
    found.map(|frame| frame.number)
}
