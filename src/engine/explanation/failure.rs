//! The failure that is to be explained: its sentences, its time, and the cells and nodes that it is about.

use std::sync::Arc;

use super::Explanation;
use crate::erased::Erased;
use crate::info::{PropertyInfo, PropertyKind, ProtocolInfo};
use crate::lab::key_frames::{FailedAssertion, KeyFrames};
use crate::model::{Model, Presentation};
use crate::node::{Finding, NodeId, Roster};
use crate::scenario::{Amount, Claim, Expectation, Operator, Scenario, When, offending_cells};
use crate::timeline::{Cursor, KeyKind, Position, Timeline};
use crate::view::{CellKind, Content};
use crate::world::{Step, World};

/// What another run has to satisfy in order not to have the failure.
pub(super) enum Test {
    /// The invariant with this index is never violated.
    Safety(usize),
    /// The property with this index is never violated, and holds at the time of the failure or later.
    Liveness(usize),
    Assertion(Expectation),
}

/// An assertion about the mechanism that fails before the failure.
pub(super) struct EarlierAssertion {
    pub frame: usize,
    pub at_ms: u64,
    pub headline: String,
}

pub(super) struct Failure {
    pub frame: usize,
    /// The world at that frame.
    pub world: World<Erased>,
    /// The names for its sentences. They include those of nodes that only a variation has started by then.
    pub names: Arc<Roster>,
    pub info: Arc<ProtocolInfo>,
    pub test: Test,
    /// Whether no property is violated.
    pub is_assertion: bool,
    /// When it is established, if that is by the passing of time and not by the step of its frame.
    pub deadline_ms: Option<u64>,
    pub headline: String,
    pub requirement: String,
    pub found: Found,
    pub earlier: Option<EarlierAssertion>,
}

/// What the property or the assertion has found.
#[derive(Default)]
pub(super) struct Found {
    /// As sentences, without the last full stop.
    pub words: String,
    /// The index of the property.
    pub property: Option<usize>,

    /// The cells that show it, as nodes and column indices.
    pub cells: Vec<(NodeId, usize)>,
    /// The ids of the columns that the property's note declares.
    pub columns: Vec<&'static str>,
    /// The nodes of those cells, or the node that the assertion names.
    pub nodes: Vec<NodeId>,
}

impl Found {
    pub fn by_property(index: usize, here: &Cursor<Erased>, info: &ProtocolInfo) -> Option<Self> {
        let Finding::Broken { why, cells } = &here.statuses().get(index)?.finding else { return None };
        let column = |id: &str| info.columns.iter().position(|column| column.id == id);
        let subject = cells.first().map_or(NodeId(0), |(node, _)| *node);
        let words = Erased::narrate(why, None, here.world().roster())
            .sentence(subject, here.world().roster())
            .trim_end_matches('.')
            .to_owned();
        let cells = cells.iter().filter_map(|(node, id)| Some((*node, column(id)?))).collect();
        let columns =
            Erased::narrate(why, None, here.world().roster()).phrase().map(|it| it.columns).unwrap_or_default();
        Some(Self { property: Some(index), columns, ..Self::new(words, cells) })
    }

    fn by_assertion(assertion: &FailedAssertion, world: &World<Erased>) -> Self {
        let expectation = &assertion.expectation;
        let mut found =
            Self::new(expectation.shortfall(&assertion.observed, world), offending_cells(expectation, world));
        let named = match &expectation.claim {
            Claim::Answer { node, .. } => Some(node),
            Claim::Count { from: node, .. } | Claim::Notes { node, .. } => node.as_ref(),
            Claim::Cell { .. } | Claim::Property(_) => None,
        };
        if let Some(node) = named.and_then(|name| world.roster().find(name)) {
            found.nodes = vec![node];
        }
        found
    }

    fn new(words: String, cells: Vec<(NodeId, usize)>) -> Self {
        let mut nodes = Vec::new();
        for (node, _) in &cells {
            if !nodes.contains(node) {
                nodes.push(*node);
            }
        }
        Self { words, cells, nodes, ..Self::default() }
    }
}

impl Failure {
    /// The latest failure at or before `frame`, or else the main one.
    pub fn find(scenario: &Scenario, keys: KeyFrames<'_>, frame: usize) -> Option<Self> {
        let all = keys.all();
        let latest = |frame| {
            all.iter().rev().find_map(|key| match key.kind {
                KeyKind::Failure(property) if key.frame <= frame => Some((key.frame, property)),
                _ => None,
            })
        };
        let (frame, index) = latest(frame).or_else(|| latest(keys.main_failure()?))?;
        let cursor = |frame| keys.timeline.cursor(Position { frame, ..keys.timeline.position() }).ok();
        let here = cursor(frame)?;
        let world = here.world();
        let info = Erased::info(world.rules());
        let property = info.properties.get(index);
        let assertion = keys.assertion_at(frame);

        let (found, requirement) = match (Found::by_property(index, &here, &info), assertion) {
            (Some(found), _) => (found, requirement_of(property?)),
            (None, Some(it)) => (Found::by_assertion(it, world), it.expectation.requirement(&info)),
            (None, None) => return None,
        };
        let is_same =
            |it: &&FailedAssertion| it.is_recorded && it.frame == frame && it.property().is_none_or(|its| its == index);
        let described = assertion.or(keys.failed.iter().find(is_same)).and_then(|it| it.sentence.as_deref());
        let (headline, rest) = match described {
            Some(sentence) if property.is_some() => (sentence, &*found.words),
            Some(sentence) => (sentence, ""),
            None => found.words.split_once(". ").unwrap_or((&found.words, "")),
        };
        let requirement = if rest.is_empty() { requirement } else { format!("{rest}. {requirement}") };

        let (test, deadline_ms) = match assertion {
            Some(it) => (Test::Assertion(it.expectation.clone()), deadline_ms(it, here.step()?, &found, scenario)),
            None if property?.kind == PropertyKind::Safety => (Test::Safety(index), None),
            None => (Test::Liveness(index), Some(world.now_ms())),
        };
        let earlier = keys.failed.iter().find(|it| it.is_turning_point && it.frame < frame).and_then(|it| {
            let there = cursor(it.frame)?;
            let world = there.world();
            Some(EarlierAssertion { frame: it.frame, at_ms: world.now_ms(), headline: it.headline(world) })
        });
        Some(Self {
            frame,
            world: world.clone(),
            names: Arc::clone(world.roster()),
            test,
            is_assertion: property.is_none(),
            deadline_ms,
            headline: headline.to_owned(),
            requirement,
            found,
            earlier,
            info: Arc::clone(&info),
        })
    }

    /// Stands for the end of some steps that get rows although nothing fails. No variation is tested against it.
    pub fn none_at(timeline: &Timeline<Erased>, frame: usize) -> Option<Self> {
        let world = timeline.cursor(Position { frame, ..timeline.position() }).ok()?.world().clone();
        Some(Self {
            frame,
            names: Arc::clone(world.roster()),
            info: Erased::info(world.rules()),
            world,
            test: Test::Safety(0),
            is_assertion: false,
            deadline_ms: None,
            headline: String::new(),
            requirement: String::new(),
            found: Found::default(),
            earlier: None,
        })
    }

    /// When it is established.
    pub fn at_ms(&self) -> u64 {
        self.deadline_ms.unwrap_or(self.world.now_ms())
    }

    /// The two nodes whose cells show the violation of an invariant, or none if there are not exactly two.
    pub fn sides(&self) -> Vec<NodeId> {
        let is_safety = |index: usize| self.info.properties[index].kind == PropertyKind::Safety;
        let nodes = &self.found.nodes;
        if nodes.len() == 2 && self.found.property.is_some_and(is_safety) { nodes.clone() } else { Vec::new() }
    }

    /// The role cells of two nodes, if the failure is that they have these roles; otherwise none.
    pub fn rivals(&self) -> Vec<(NodeId, usize)> {
        let role = self.column_of(CellKind::Role);
        let cells = Vec::from_iter(self.found.cells.iter().copied().filter(|(_, column)| Some(*column) == role));
        if cells.len() == 2 && self.found.nodes.len() == 2 { cells } else { Vec::new() }
    }

    /// Whether it is a liveness failure of a WASI program. Such a run is long, and each of its steps and cells is slow.
    pub fn is_slow_wait(&self) -> bool {
        matches!(self.test, Test::Liveness(_)) && self.is_of_program()
    }

    /// Whether the nodes are a WASI program, which has to start again for each variation of the run.
    pub fn is_of_program(&self) -> bool {
        Erased::reads_clock(self.world.rules())
    }

    /// Whether something has failed to happen, which no set of steps can show.
    pub fn is_missed_deadline(&self) -> bool {
        match (self.found.property, &self.test) {
            (Some(index), _) => self.info.properties[index].kind != PropertyKind::Safety,
            (None, Test::Assertion(failed)) => match &failed.claim {
                Claim::Property(_) => true,
                // A stuck node may refuse at once. The few steps that suffice for a refusal do not show why it is stuck.
                Claim::Answer { relation: Operator::Is, values, .. }
                    if self.info.loaded.is_some() && values == &["done"] && !failed.is_negated =>
                {
                    true
                }
                _ => self.deadline_ms.is_some(),
            },
            (None, _) => true,
        }
    }

    /// The explanation without its chain.
    pub fn summary(&self) -> Explanation {
        let property = self.found.property.map(|index| &self.info.properties[index]);
        let is_bare = |it: &&PropertyInfo| it.help.is_empty() && self.headline == self.found.words;
        Explanation {
            is_requirement_implied: property.filter(is_bare).is_some_and(|it| self.headline.contains(it.title)),
            frame: self.frame,
            time_ms: self.at_ms() as f64,
            is_assertion: self.is_assertion,
            headline: self.headline.clone(),
            requirement: self.requirement.clone(),
            ..Explanation::default()
        }
    }

    /// Whether a column shows the failure or survives a crash. A protocol that declares none durable may mean any.
    pub fn is_lasting(&self, column: usize) -> bool {
        let columns = &self.info.columns;
        self.is_about(column) || columns[column].is_durable || !columns.iter().any(|other| other.is_durable)
    }

    /// The first column that is drawn as this kind.
    pub fn column_of(&self, kind: CellKind) -> Option<usize> {
        let style = self.info.appearance.columns.iter().find(|style| style.kind == kind)?;
        self.info.columns.iter().position(|column| column.id == style.id)
    }

    /// Whether a cell names nodes, or has an entry for each.
    pub fn is_of_nodes(&self, cell: &Content) -> bool {
        let first = cell.values.first().and_then(|value| value.split(':').next());
        first.is_some_and(|name| self.world.roster().find(name).is_some())
    }

    /// Whether a column shows the failure at some node.
    pub fn is_about(&self, column: usize) -> bool {
        self.found.cells.iter().any(|(_, marked)| *marked == column)
    }
}

fn requirement_of(property: &PropertyInfo) -> String {
    match property.help.split_inclusive(". ").next() {
        Some(help) => format!("Required: {}", help.trim_end()),
        None => format!("“{}” should hold.", property.title),
    }
}

/// When an assertion fails, unless `step`, the one at its frame, makes it fail.
fn deadline_ms(assertion: &FailedAssertion, step: &Step<Erased>, found: &Found, scenario: &Scenario) -> Option<u64> {
    let expectation = &assertion.expectation;
    let last_ms = expectation.last_ms().unwrap_or(scenario.end_ms());
    let due_ms = match (&expectation.claim, expectation.when) {
        (Claim::Count { amount, .. } | Claim::Notes { amount, .. }, _) => {
            let count = assertion.observed.count;
            let is_exceeded = match *amount {
                Amount::Exactly(most) | Amount::AtMost(most) => count > most,
                Amount::AtLeast(_) => expectation.is_negated,
            };
            if is_exceeded {
                return None;
            }
            last_ms
        }
        (Claim::Answer { .. }, _) if step.node == found.nodes.first().copied() && !step.replies.is_empty() => {
            return None;
        }
        (_, When::During(from_ms, _)) if step.at_ms > from_ms => return None,
        // At the very start of the period, the claim may have been false before the step.
        (_, When::During(from_ms, _)) if step.at_ms == from_ms && step.needs_check() => return None,
        (_, When::During(from_ms, _)) => from_ms,
        _ => last_ms,
    };
    Some(due_ms)
}
