//! Puts an `expect` line into English: what it requires, and what is so where it fails.

use super::diagnostic::shown_text;
use super::evaluation::{cell, offending_cells};
use super::expectation::{Amount, Claim, Expectation, Operator, When, Who};
use super::judge::Observed;
use super::plan::Scenario;
use super::request_status::RequestStatus;
use crate::info::ProtocolInfo;
use crate::model::Presentation;
use crate::view::{Content, count_of, list_of};
use crate::world::World;

/// A time for a sentence: "6.5 s".
fn seconds(time_ms: u64) -> String {
    let text = format!("{}.{:03}", time_ms / 1_000, time_ms % 1_000);
    format!("{} s", text.trim_end_matches('0').trim_end_matches('.'))
}

fn quoted_values(values: &[String]) -> String {
    if values.is_empty() { "empty".to_owned() } else { shown_text(&values.join(" ")) }
}

/// A cell's content as the complement of "is".
fn quoted_content(content: &Content) -> String {
    if content.values.is_empty() { "empty".to_owned() } else { shown_text(&content.text) }
}

/// What follows "should": "be “a”", "include “x=1”".
fn predicate(relation: Operator, values: &[String], is_wanted: bool) -> String {
    let verb = match relation {
        Operator::Is => "be",
        Operator::Has | Operator::Lacks => "include",
        Operator::Starts => "begin with",
        Operator::Above => "be more than",
        Operator::Below => "be less than",
    };
    let not = if is_wanted == (relation == Operator::Lacks) { "not " } else { "" };
    format!("{not}{verb} {}", quoted_values(values))
}

fn times(count: u64) -> String {
    match count {
        1 => "once".to_owned(),
        2 => "twice".to_owned(),
        _ => count_of(count, "time"),
    }
}

fn how_often(amount: Amount) -> String {
    match amount {
        Amount::Exactly(0) | Amount::AtMost(0) => "at no time".to_owned(),
        Amount::Exactly(count) => times(count),
        Amount::AtLeast(count) => format!("at least {}", times(count)),
        Amount::AtMost(count) => format!("at most {}", times(count)),
    }
}

/// The subject, the verb and the rest of what a count is about.
fn counted(claim: &Claim) -> (&str, &'static str, String) {
    match claim {
        Claim::Count { kind, from, to, .. } => {
            let to = to.as_ref().map_or_else(String::new, |to| format!(" to {to}"));
            (from.as_deref().unwrap_or("The cluster"), "send", format!("{kind}{to}"))
        }
        Claim::Notes { kind, node, .. } => (node.as_deref().unwrap_or("The cluster"), "report", format!("“{kind}”")),
        _ => ("", "", String::new()),
    }
}

impl Scenario {
    /// What the script says is wrong if an expectation fails, without a full stop.
    pub(crate) fn sentence_of(&self, expectation: &Expectation) -> Option<&str> {
        self.sentences.iter().find(|(line, _)| *line == expectation.line).map(|(_, sentence)| &**sentence)
    }
}

impl Expectation {
    /// What it requires, as a sentence.
    pub(crate) fn requirement(&self, info: &ProtocolInfo) -> String {
        let not = if self.is_negated { "not " } else { "" };
        let is_count = matches!(self.claim, Claim::Count { .. } | Claim::Notes { .. });
        let when = match self.when {
            When::End if is_count => String::new(),
            When::End => " in the end".to_owned(),
            When::At(ms) => format!(" at {}", seconds(ms)),
            When::By(ms) => format!(" by {}", seconds(ms)),
            When::During(0, None) => " throughout the run".to_owned(),
            When::During(ms, None) => format!(" from {} on", seconds(ms)),
            When::During(from_ms, Some(until_ms)) => format!(" from {} to {}", seconds(from_ms), seconds(until_ms)),
        };
        let claim = match &self.claim {
            Claim::Cell { column, who, relation, values } => {
                let (is_wanted, place) = match (who, self.is_negated) {
                    (Who::Everyone(_), false) if *relation == Operator::Lacks => (true, "any node".to_owned()),
                    (Who::Everyone(_), false) => (true, "every node".to_owned()),
                    (Who::Everyone(_), true) => (false, "some node".to_owned()),
                    (Who::Some(_), false) | (Who::Nobody(_), true) => (true, "some node".to_owned()),
                    (Who::Some(_), true) | (Who::Nobody(_), false) => (false, "any node".to_owned()),
                    (Who::Nodes(names), true) if names.len() > 1 => (false, format!("{} at once", list_of(names))),
                    (Who::Nodes(names), is_negated) => (!is_negated, list_of(names)),
                };
                let title = info.columns.get(*column).map_or("?", |column| column.title);
                format!("“{title}” should {} at {place}", predicate(*relation, values, is_wanted))
            }
            Claim::Property(index) => {
                format!("“{}” should {not}hold", info.properties.get(*index).map_or("?", |property| property.title))
            }
            Claim::Answer { request, node, relation, values } => {
                let node = if node == "any" { "the cluster" } else { node };
                format!("The answer of {node} to “{request}” should {}", predicate(*relation, values, !self.is_negated))
            }
            Claim::Count { amount, .. } | Claim::Notes { amount, .. } => {
                let (subject, verb, rest) = counted(&self.claim);
                format!("{subject} should {not}{verb} {rest} {}", how_often(*amount))
            }
        };
        format!("{claim}{when}.")
    }

    /// What is so in the world in which it fails, and what should be, without a full stop.
    pub(crate) fn shortfall<P: Presentation>(&self, observed: &Observed, world: &World<P>) -> String {
        let found = observed.message.trim_end_matches('.');
        match &self.claim {
            Claim::Cell { column, who, relation, values } => {
                let offenders = offending_cells(self, world);
                let shown = |node| cell(world, node, *column).map(|content| quoted_content(&content));
                let Some(first) = offenders.first().and_then(|(node, _)| shown(*node)) else { return found.to_owned() };
                let info = P::info(world.rules());
                let title = info.columns.get(*column).map_or("?", |column| column.title);
                let is_wanted = matches!(who, Who::Nobody(_)) == self.is_negated;
                let wanted = predicate(*relation, values, is_wanted);
                if is_wanted && !matches!(who, Who::Nodes(_) | Who::Everyone(_)) {
                    return match relation {
                        Operator::Is => format!("No node’s “{title}” is {}", quoted_values(values)),
                        _ => format!("“{title}” should {wanted} at some node, but does so at none"),
                    };
                }
                let alike = offenders.iter().filter(|(node, _)| shown(*node).as_ref() == Some(&first));
                let names: Vec<String> = alike.map(|(node, _)| world.roster().name(*node).to_owned()).collect();
                let rest = match (relation, is_wanted) {
                    (Operator::Is, true) => format!(" instead of {}", quoted_values(values)),
                    (Operator::Is, false) => ", which it should not be".to_owned(),
                    _ => format!(", but should {wanted}"),
                };
                format!("At {}, “{title}” is {first}{rest}", list_of(&names))
            }
            Claim::Answer { request, node, relation, values } => {
                let node = super::request_status::answerer(node);
                let wanted = predicate(*relation, values, !self.is_negated);
                match &observed.request {
                    RequestStatus::NotSent => found.to_owned(),
                    RequestStatus::Pending => format!("{node} never answers “{request}”"),
                    RequestStatus::Answered(answer) | RequestStatus::Served(answer, _) => {
                        let answer = shown_text(&answer.to_string());
                        format!("{node} answers “{request}” with {answer}, but the answer should {wanted}")
                    }
                }
            }
            Claim::Count { amount, .. } | Claim::Notes { amount, .. } => {
                let (subject, verb, rest) = counted(&self.claim);
                match observed.count {
                    0 => format!("{subject} does not {verb} {rest}"),
                    count if self.is_negated || matches!(amount, Amount::Exactly(0) | Amount::AtMost(0)) => {
                        format!("{subject} {verb}s {rest} {}, which it should not", times(count))
                    }
                    count => format!("{subject} {verb}s {rest} {} instead of {}", times(count), how_often(*amount)),
                }
            }
            Claim::Property(_) => found.trim_start_matches("Not checked: ").to_owned(),
        }
    }
}
