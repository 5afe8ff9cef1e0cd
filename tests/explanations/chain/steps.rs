//! Checks what is said of one step, and whether a step of another run does the same.

use consensus_lab_api::erased::Erased;
use consensus_lab_api::model::Presentation;
use consensus_lab_engine::lab::chain_statement::{Act, StepFacts};
use consensus_lab_sim::network::Payload;

use crate::history::{Frame, History, Trigger, plain};
use crate::report::Verdict;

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
            // A node handles the opening or closing of a connection, but that is no message.
            Act::Action => {
                step.event.is_none()
                    || self.frame.received().is_some_and(|it| !matches!(it.content, Payload::Message(_)))
            }
            Act::GetsRequest => matches!(self.frame.trigger(), Trigger::Request(_)),
            Act::Receives { kind, from } => self.frame.trigger() == Trigger::Message { kind, from: *from },
            Act::TimesOut => matches!(self.frame.trigger(), Trigger::Timer(_)),
            Act::Note { index, kind } => step.notes.get(*index).is_some_and(|note| Erased::note_kind(note) == *kind),
            Act::Sends { kind, to } => {
                let sent = self.frame.sent();
                !to.is_empty() && to.iter().all(|to| sent.contains(&(kind, *to)))
            }
            Act::Answers { index } => *index < step.replies.len(),
            Act::Changes { column, was, now } => {
                let found = self.change(*column);
                let claimed = (plain(was).to_owned(), plain(now).to_owned());
                ensure!(found == Some(claimed), "frame {} has {found:?}, not {act:?}", step.frame);
                true
            }
            Act::IsCutShort => step.is_cut_short,
        };
        ensure!(is_true, "frame {} does not have {act:?}", step.frame);
        Ok(())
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
