//! What a client hears of one request: the frames of a run come in, its latest answer goes out.

use super::diagnostic::shown_text;
use super::evaluation::compares;
use super::expectation::Operator;
use crate::model::Presentation;
use crate::node::{Answer, Event, Roster};
use crate::timeline::Cursor;
use crate::view::Content;
use crate::world::Step;

/// The word for any answer that says no: `is refused`.
const REFUSED: &str = "refused";

/// What became of the request when it was made last.
#[derive(Clone, Debug, Default)]
pub(super) enum Heard {
    #[default]
    NeverAsked,
    Waits,
    Answered(Answer),
}

impl Heard {
    /// Sees whether this frame asks `node` for `request` anew, or answers it.
    pub fn update<P: Presentation>(&mut self, here: &Cursor<P>, request: &str, node: &str) {
        if let Some(step) = here.step() {
            self.see(step, here.world().roster(), request, node);
        }
    }

    /// The same of a step.
    pub fn see<P: Presentation>(&mut self, step: &Step<P>, roster: &Roster, request: &str, node: &str) {
        if step.node.is_none_or(|asked| roster.name(asked) != node) {
            return;
        }
        let is_it = |other: &P::Request| P::write_request(other, roster) == request;
        if matches!(&step.event, Some(Event::Request(asked)) if is_it(asked)) {
            *self = Heard::Waits;
        }
        if let Some((_, answer)) = step.replies.iter().rfind(|(asked, _)| is_it(asked)) {
            *self = Heard::Answered(answer.clone());
        }
    }

    /// Whether the answer is the claimed one, and what it was in words; `None` if nobody asked.
    pub fn verdict(&self, request: &str, node: &str, relation: Operator, values: &[String]) -> (Option<bool>, String) {
        let answer = match self {
            Heard::NeverAsked => return (None, format!("{node} was never asked “{request}”.")),
            Heard::Waits => {
                return (Some(compares(relation, &Content::none(), values)), format!("{node} has not answered yet."));
            }
            Heard::Answered(answer) => answer,
        };
        let (is_refused, text) = match answer {
            Answer::Done(result) => (false, result.clone()),
            Answer::Refused(why) => (true, format!("{REFUSED}: {why}")),
        };
        let words = format!("{node} answered {}.", shown_text(&text));
        let is_true = match (relation, values) {
            (Operator::Is, [only]) if only == REFUSED => is_refused,
            _ => compares(
                relation,
                &Content::text(text.clone(), text.split_whitespace().map(str::to_owned).collect()),
                values,
            ),
        };
        (Some(is_true), words)
    }
}
