//! Follows one request through a run and compares its latest answer with an `expect answer` line.

use super::diagnostic::shown_text;
use super::evaluation::compares;
use super::expectation::Operator;
use crate::model::Presentation;
use crate::node::{Answer, AnswerKind, Event, Roster};
use crate::timeline::Cursor;
use crate::view::Content;
use crate::world::Step;

/// The status of the latest occurrence of the request.
#[derive(Clone, Debug, Default)]
pub(super) enum RequestStatus {
    #[default]
    NotSent,
    Pending,
    Answered(Answer),
    /// For `at any`: a success and its time. Other nodes that are asked at the same moment do not undo it.
    Served(Answer, u64),
}

/// How the start of a sentence names the node of an `expect answer` line.
pub(super) fn answerer(node: &str) -> &str {
    if node == "any" { "The cluster" } else { node }
}

impl RequestStatus {
    /// Updates the status if this frame sends `request` to `node` or answers it.
    pub fn update<P: Presentation>(&mut self, here: &Cursor<P>, request: &str, node: &str) {
        if let Some(step) = here.step() {
            self.see(step, here.world().roster(), request, node);
        }
    }

    /// Like `update`, for a single step.
    pub fn see<P: Presentation>(&mut self, step: &Step<P>, roster: &Roster, request: &str, node: &str) {
        let is_any = node == "any" && roster.find(node).is_none();
        if step.node.is_none_or(|asked| !is_any && roster.name(asked) != node) {
            return;
        }
        if matches!(self, RequestStatus::Served(_, at_ms) if *at_ms == step.at_ms) {
            return;
        }
        let is_it = |other: &P::Request| P::write_request(other, roster) == request;
        if matches!(&step.event, Some(Event::Request(asked)) if is_it(asked)) {
            *self = RequestStatus::Pending;
        }
        if let Some((_, answer)) = step.replies.iter().rfind(|(asked, _)| is_it(asked)) {
            *self = match answer.kind() {
                AnswerKind::Done if is_any => RequestStatus::Served(answer.clone(), step.at_ms),
                _ => RequestStatus::Answered(answer.clone()),
            };
        }
    }

    /// Whether the answer matches the claim (`None` if the request was never made), and a description of the answer.
    pub fn verdict(&self, request: &str, node: &str, relation: Operator, values: &[String]) -> (Option<bool>, String) {
        let word = match (relation, values) {
            (Operator::Is, [only]) => only.as_str(),
            _ => "",
        };
        let node = answerer(node);
        let answer = match self {
            RequestStatus::NotSent => return (None, format!("{node} was never asked “{request}”.")),
            RequestStatus::Pending => {
                let is_true = word == "pending" || compares(relation, &Content::none(), values);
                return (Some(is_true), format!("{node} has not answered yet."));
            }
            RequestStatus::Answered(answer) | RequestStatus::Served(answer, _) => answer,
        };
        let (kind, text) = (answer.kind(), answer.to_string());
        let is_empty = kind == AnswerKind::Done && (text.is_empty() || text == Answer::EMPTY);
        let reads = |text: &str| {
            let words = text.split_whitespace().map(str::to_owned).collect();
            compares(relation, &Content::text(text.to_owned(), words), values)
        };
        let is_true = match (word, kind) {
            ("refused", _) => kind != AnswerKind::Done,
            ("done", AnswerKind::Done) | ("failed", AnswerKind::Failed) | ("unknown", AnswerKind::Unknown) => true,
            ("empty", _) if is_empty => true,
            // The parser reads `is nothing` as no values.
            _ if is_empty && relation == Operator::Is && values.is_empty() => true,
            // `refused: REASON` covers both kinds of refusals, as `refused` does.
            (_, AnswerKind::Unknown) if values.first().is_some_and(|first| first == "refused:") => {
                reads(&["refused: ", answer.text()].concat())
            }
            _ => reads(&text),
        };
        (Some(is_true), format!("{node} answered {}.", shown_text(&text)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const WORDS: [&str; 7] = ["pending", "nothing", "empty", "done", "refused", "failed", "unknown"];

    fn is(heard: &RequestStatus, claim: &str) -> bool {
        let values: Vec<String> = claim.split(' ').filter(|_| claim != "nothing").map(str::to_owned).collect();
        heard.verdict("read x", "a", Operator::Is, &values).0 == Some(true)
    }

    #[test]
    fn each_word_holds_for_its_outcomes_only() {
        let done = |result: &str| RequestStatus::Answered(Answer::Done(result.to_owned()));
        for (heard, words) in [
            (RequestStatus::NotSent, ""),
            (RequestStatus::Pending, "pending nothing"),
            (done("1"), "done"),
            (done(Answer::EMPTY), "nothing empty done"),
            (done(""), "nothing empty done"),
            (done("unknown"), "done unknown"),
            (RequestStatus::Answered(Answer::Failed("no".to_owned())), "refused failed"),
            (RequestStatus::Answered(Answer::unknown("timeout")), "refused unknown"),
        ] {
            let holding: Vec<&str> = WORDS.into_iter().filter(|word| is(&heard, word)).collect();
            assert_eq!(holding.join(" "), words, "{heard:?}");
        }
    }

    #[test]
    fn a_failure_whose_reason_starts_with_unknown_stays_a_failure() {
        for why in ["unknown: key", "\0unknown: key"] {
            let answer = Answer::failed(why);
            assert_eq!((answer.text(), answer.to_string()), (why, format!("refused: {why}")));
            let heard = RequestStatus::Answered(answer);
            assert!(is(&heard, "failed") && !is(&heard, "unknown"));
        }
    }

    #[test]
    fn the_reason_of_an_unknown_outcome_follows_either_word() {
        let heard = RequestStatus::Answered(Answer::unknown("too late"));
        assert!(is(&heard, "unknown: too late") && is(&heard, "refused: too late") && !is(&heard, "refused: no"));
        assert!(!is(&RequestStatus::Answered(Answer::Failed("too late".to_owned())), "unknown: too late"));
    }
}
