//! The failure that is to be explained: its sentences, and the cells, nodes and values that it is about.

use std::sync::Arc;

use super::super::key_frames::{FailedAssertion, KeyFrames};
use super::Explanation;
use super::record::{Kind, Record};
use crate::erased::Erased;
use crate::info::{PropertyKind, ProtocolInfo};
use crate::model::Presentation;
use crate::node::{Finding, NodeId};
use crate::scenario::{Amount, Claim, Expectation, When, offending_cells};
use crate::timeline::{KeyKind, Position};
use crate::world::World;

/// What a rerun has to satisfy in order to hold.
pub(super) enum Test {
    /// The invariant with this index is never violated.
    Safety(usize),
    /// The property with this index holds at the time of the failure.
    Liveness(usize),
    Assertion(Expectation),
}

pub(super) struct Failure {
    pub frame: usize,
    /// The world at that frame.
    pub world: World<Erased>,
    pub info: Arc<ProtocolInfo>,
    pub test: Test,
    /// Whether no property is violated.
    pub is_assertion: bool,
    pub headline: String,
    pub requirement: String,
    /// What the invariant or the assertion found, without a full stop.
    pub fact: String,
    /// The number of messages or notes that an assertion has counted.
    count: Option<u64>,
    /// The cells that show it, as nodes and column indices.
    pub cells: Vec<(NodeId, usize)>,
    /// The nodes of those cells, and those that the failure names.
    pub nodes: Vec<NodeId>,
    /// The values that it names: "x=2", "term 3".
    pub values: Vec<String>,
    /// An earlier frame at which an assertion about the mechanism fails, its time, and what it found.
    pub earlier: Option<(usize, u64, String)>,
}

/// The words of a text, without punctuation around them.
pub(super) fn words_of(text: &str) -> impl Iterator<Item = &str> {
    let words = text.split([' ', ',', '’', '“', '”']).map(|word| word.trim_matches(['.', ':', ';', '(', ')']));
    words.filter(|word| !word.is_empty())
}

/// The words of a sentence that look like values. A bare number is kept with the word before it.
fn values_in(sentence: &str, is_name: &dyn Fn(&str) -> bool) -> Vec<String> {
    let (mut values, mut before) = (Vec::new(), "");
    for word in words_of(sentence) {
        if word.bytes().all(|byte| byte.is_ascii_digit()) {
            values.push(format!("{before} {word}"));
        } else if !is_name(word) && word.contains(|sign: char| sign.is_ascii_digit() || "=:#@".contains(sign)) {
            values.push(word.to_owned());
        }
        before = word;
    }
    values
}

impl Failure {
    /// The latest failure at or before `frame`, or else the main one.
    pub fn find(keys: KeyFrames<'_>, frame: usize) -> Option<Self> {
        let all = keys.all();
        let failures = || {
            all.iter().filter_map(|key| match key.kind {
                KeyKind::Failure(property) => Some((key.frame, property)),
                _ => None,
            })
        };
        let latest = |frame| failures().rfind(|(at, _)| *at <= frame);
        let (frame, index) = latest(frame).or_else(|| latest(keys.main_failure()?))?;
        let cursor = |frame| keys.timeline.cursor(Position { frame, ..keys.timeline.position() }).ok();
        let here = cursor(frame)?;
        let (world, roster) = (here.world(), &**here.world().roster());
        let info = Erased::info(world.rules());
        let assertion = keys.assertion_at(frame);
        let (mut cells, mut nodes, mut values) = (Vec::new(), Vec::new(), Vec::new());
        let (fact, requirement) = match (info.properties.get(index), here.standings().get(index), assertion) {
            (Some(property), Some(status), _) if matches!(status.finding, Finding::Broken { .. }) => {
                let Finding::Broken { why, cells: marked } = &status.finding else { return None };
                let column = |id: &str| info.columns.iter().position(|column| column.id == id);
                cells.extend(marked.iter().filter_map(|(node, id)| Some((*node, column(id)?))));
                let subject = marked.first().map_or(NodeId(0), |(node, _)| *node);
                let help = property.help.split_inclusive(". ").next().map(str::trim_end);
                let requirement = help
                    .map_or_else(|| format!("“{}” should hold.", property.title), |help| format!("Required: {help}"));
                (Erased::explain(why, subject, roster).trim_end_matches('.').to_owned(), requirement)
            }
            (.., Some(assertion)) => {
                let expectation = &assertion.expectation;
                cells = offending_cells(expectation, world);
                let named = |name: Option<&String>| name.and_then(|name| roster.find(name));
                match &expectation.claim {
                    Claim::Cell { values: wanted, .. } => values.clone_from(wanted),
                    Claim::Answer { request, node, values: wanted, .. } => {
                        nodes.extend(named(Some(node)));
                        values.extend(wanted.iter().chain([request]).cloned());
                    }
                    Claim::Count { from: node, .. } | Claim::Notes { node, .. } => nodes.extend(named(node.as_ref())),
                    Claim::Property(_) => {}
                }
                (expectation.shortfall(&assertion.found, world), expectation.requirement(&info))
            }
            _ => return None,
        };
        let (first, rest) = fact.split_once(". ").unwrap_or((&fact, ""));
        let is_same = |it: &&FailedAssertion| it.frame == frame && it.property().is_none_or(|its| its == index);
        let sentence = assertion.or(keys.failed.iter().filter(|it| it.is_recorded).find(is_same));
        let (headline, shown) = match sentence.and_then(|assertion| assertion.sentence.as_deref()) {
            Some(sentence) => (sentence, if index < info.properties.len() { &*fact } else { "" }),
            None => (first, rest),
        };
        let test = match (assertion, info.properties.get(index)) {
            (Some(assertion), _) => Test::Assertion(assertion.expectation.clone()),
            (None, Some(property)) if property.kind == PropertyKind::Safety => Test::Safety(index),
            _ => Test::Liveness(index),
        };
        let earlier = keys.failed.iter().find(|assertion| assertion.is_turning_point && assertion.frame < frame);
        let earlier = earlier.and_then(|it| Some((it, cursor(it.frame)?)));
        let earlier = earlier.map(|(it, there)| (it.frame, there.world().now_ms(), it.headline(there.world())));
        Some(Self {
            frame,
            is_assertion: index >= info.properties.len(),
            world: world.clone(),
            test,
            count: assertion.and_then(|assertion| assertion.found.split(' ').next()?.parse().ok()),
            headline: headline.to_owned(),
            requirement: if shown.is_empty() { requirement } else { format!("{shown}. {requirement}") },
            cells,
            nodes,
            values,
            earlier,
            info,
            fact: fact.clone(),
        })
    }

    /// Adds the nodes and values that its cells and its sentence name.
    pub fn read_names(&mut self) {
        let Self { world, fact, cells, nodes, values, .. } = self;
        let roster = world.roster();
        // "a" is an article, too.
        let is_node =
            |(before, word): &(&str, &str)| *word != "a" || !["is", "has", "gave", "without"].contains(before);
        let words: Vec<&str> = words_of(fact).collect();
        let named = std::iter::once("").chain(words.iter().copied()).zip(words.iter().copied()).filter(is_node);
        let named = named.filter_map(|(_, word)| roster.find(word)).filter(|_| cells.is_empty());
        for node in cells.iter().map(|(node, _)| *node).chain(named) {
            if !nodes.contains(&node) {
                nodes.push(node);
            }
        }
        values.retain(|value| roster.find(value).is_none());
        values.extend(values_in(fact, &|word| roster.find(word).is_some()));
    }

    /// The explanation without its chain.
    pub fn summary(&self) -> Explanation {
        let (headline, requirement) = (self.headline.clone(), self.requirement.clone());
        Explanation {
            frame: self.frame,
            is_assertion: self.is_assertion,
            headline,
            requirement,
            ..Explanation::default()
        }
    }

    /// The index of the step that causes it; `None` if it is only the passing of time.
    pub fn cause(&self, records: &[Record]) -> Option<usize> {
        let record = records.last().filter(|record| record.frame == self.frame && record.kind != Kind::Silent)?;
        let is_marked = |column| record.step.node.is_some_and(|node| self.cells.contains(&(node, column)));
        let writes = record.changes().iter().any(|change| is_marked(change.column));
        let is_cause = match &self.test {
            Test::Safety(_) => true,
            Test::Liveness(_) => false,
            Test::Assertion(Expectation { when, claim, is_negated, .. }) => match claim {
                Claim::Count { amount, .. } | Claim::Notes { amount, .. } => {
                    let count = self.count.unwrap_or(0);
                    match *amount {
                        Amount::Exactly(most) | Amount::AtMost(most) => count > most,
                        Amount::AtLeast(_) => *is_negated,
                    }
                }
                Claim::Answer { .. } => {
                    record.step.node == self.nodes.first().copied() && !record.step.replies.is_empty()
                }
                Claim::Cell { .. } | Claim::Property(_) => {
                    let When::During(from_ms, _) = *when else { return None };
                    let is_within = record.step.at_ms > from_ms;
                    match record.kind {
                        Kind::Step if !writes => is_within && !record.changes().is_empty(),
                        _ => record.step.at_ms >= from_ms,
                    }
                }
            },
        };
        is_cause.then(|| records.len() - 1)
    }

    /// Whether a column shows the failure at some node.
    pub fn is_about(&self, column: usize) -> bool {
        self.cells.iter().any(|(_, marked)| *marked == column)
    }
}
