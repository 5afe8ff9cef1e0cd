//! Computes the table of which nodes know which facts at a frame.

use serde::Serialize;

use super::config::SearchConfig;
use super::query::Query;
use super::start_point::{StartPoint, plain};
use crate::check::{Doubt, Fact, Knowledge, Question, SearchEnd};
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::model::{Model, Presentation};
use crate::node::NodeId;
use crate::registry::Registry;
use crate::scenario::{Claim, Condition, Diagnostic, showing, spaced};
use crate::timeline::Timeline;
use crate::view::FactForm;
use crate::world::World;

/// The states in a slice.
const STATES_SLICE: usize = 500;
/// The default limit on states.
const STATES_MAX: u64 = 300_000;
/// Alternative runs branch off at this many of the last frames.
const FRAMES_MAX: usize = 24;
/// With more nodes, the search would reach its limit before it could refute any knowledge.
const NODES_MAX: usize = 9;

/// What the nodes know at a frame.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct KnowledgeTable {
    /// The frame that the table is about.
    pub frame: usize,
    /// The names of the running nodes.
    pub nodes: Vec<String>,
    /// One row for each fact.
    pub facts: Vec<FactRow>,
    /// Alternative runs branch off at every frame from this one on.
    pub from_frame: usize,
    /// All such runs of up to this many steps were searched; `None` if all within the scope were.
    pub lines: Option<u32>,
    /// Their scope, such as `"timers 3 crashes 1"`.
    pub scope: String,
    /// The number of distinct states visited.
    pub states: u64,
    /// Whether the search has ended.
    pub is_over: bool,
}

/// A fact, and which nodes know it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct FactRow {
    /// The fact, as a clause to follow “knows that”.
    pub title: String,
    /// Whether it is true at the frame. A false fact cannot be known.
    pub is_true: bool,
    /// For each node, why it does not know the fact; `None` if it does.
    pub doubts: Vec<Option<Doubt>>,
}

/// The search that fills a [`KnowledgeTable`]. It runs in slices.
pub trait KnowledgeSearch {
    /// Runs one slice. Returns `true` once the search has ended.
    fn advance(&mut self) -> bool;

    /// The table so far.
    fn known(&self) -> &KnowledgeTable;
}

/// Starts the search for what the nodes know at the query's moment.
///
/// # Errors
/// As [`Search::with`](super::Search::with), too many nodes, or a fact that is not about table cells.
pub fn search_knowledge_with(registry: &Registry, query: &Query) -> Result<Box<dyn KnowledgeSearch>, Diagnostic> {
    let (start, _) = query.starts(registry)?;
    let config = &start.config;
    let point = StartPoint::new(&start.scenario, start.seed, config)?;
    let world = point.timeline.world();
    if world.roster().len() > NODES_MAX {
        return Err(Diagnostic::plain(format!("Knowledge can be computed for at most {NODES_MAX} nodes.")));
    }
    let offered = start.scenario.info()?.facts.iter().flat_map(|form| fill(form, world));
    let offered = offered.filter_map(|(title, words)| Some((title, fact(world, &words).ok()?)));
    let mut facts: Vec<(String, Fact<Erased>)> = offered.filter(|(_, holds)| holds(world)).collect();
    for words in &query.facts {
        facts.push((format!("“{words}”"), fact(world, &spaced(words))?));
    }
    let row =
        |(title, holds): (String, Fact<Erased>)| (FactRow { title, is_true: holds(world), doubts: Vec::new() }, holds);
    let (rows, facts) = facts.into_iter().map(row).unzip();
    let SearchConfig { scope, bytes_max, .. } = *config;
    let invariants = Erased::properties(world.rules()).filter(|property| property.kind == PropertyKind::Safety);
    let question = Question {
        scope,
        bytes_max,
        requests: point.requests(&config.requests)?,
        ..Question::new(invariants.map(|property| property.id).collect())
    };
    let mut knowledge = Knowledge::new(point.timeline.here(), facts, question).map_err(plain)?;
    let from_frame = add_history(&point.timeline, &mut knowledge);
    let running: Vec<NodeId> = world.roster().ids().filter(|node| showing(world, *node).is_some()).collect();
    let table = KnowledgeTable {
        frame: point.timeline.position().frame,
        nodes: running.iter().map(|node| world.roster().name(*node).to_owned()).collect(),
        facts: rows,
        from_frame,
        scope: scope.to_string(),
        ..KnowledgeTable::default()
    };
    Ok(Box::new(KnowledgeTableSearch { knowledge, running, table, states_max: query.states.unwrap_or(STATES_MAX) }))
}

struct KnowledgeTableSearch<P: Presentation> {
    knowledge: Knowledge<P>,
    running: Vec<NodeId>,
    table: KnowledgeTable,
    states_max: u64,
}

impl<P: Presentation> KnowledgeSearch for KnowledgeTableSearch<P> {
    fn advance(&mut self) -> bool {
        let progress = self.knowledge.advance(STATES_SLICE);
        let table = &mut self.table;
        table.states = progress.states;
        table.lines = (progress.ending != Some(SearchEnd::Exhausted)).then(|| progress.lines.saturating_sub(1));
        table.is_over = progress.ending.is_some() || progress.states > self.states_max || table.facts.is_empty();
        for (fact, row) in table.facts.iter_mut().enumerate() {
            row.doubts = self.running.iter().map(|node| self.knowledge.doubt(fact, *node)).collect();
        }
        table.is_over
    }

    fn known(&self) -> &KnowledgeTable {
        &self.table
    }
}

fn fact<P: Presentation>(world: &World<P>, words: &str) -> Result<Fact<P>, Diagnostic> {
    let condition = Condition::read(world, words)?;
    if !matches!(condition.claim(), Claim::Cell { .. }) {
        return Err(Diagnostic::plain("A fact is a condition on table cells, such as: role some is leader"));
    }
    Ok(Box::new(move |world| condition.holds(world, 0, &|_| false)))
}

/// The title and condition of a fact template, for each value that a node shows.
fn fill<P: Presentation>(form: &FactForm, world: &World<P>) -> Vec<(String, String)> {
    let Some(column) = P::info(world.rules()).columns.iter().position(|column| column.id == form.column) else {
        return Vec::new();
    };
    let nodes = world.roster().ids().filter_map(|node| showing(world, node));
    let mut values: Vec<String> = nodes.flat_map(|node| P::cell(&node, column).values).collect();
    let highest = values.iter().filter_map(|value| value.parse::<u64>().ok()).max();
    if let Some(highest) = highest
        && form.condition.contains("{below}")
    {
        values.retain(|value| highest > 0 && *value == highest.to_string());
    }
    values.sort();
    values.dedup();
    let below = highest.unwrap_or_default().saturating_sub(1).to_string();
    let substitute = |text: &str, value: &str| text.replace("{below}", &below).replace("{value}", value);
    values.iter().map(|value| (substitute(form.title, value), substitute(form.condition, value))).collect()
}

/// Gives the search the run so far, so that a node which has long received nothing does not appear to know what has
/// happened since. Alternative runs branch off at the last frames; returns the first of those.
fn add_history<P: Presentation>(timeline: &Timeline<P>, knowledge: &mut Knowledge<P>) -> usize {
    let now = timeline.world();
    let last = timeline.position().frame;
    let mut run = timeline.here().clone();
    let mut recent = Vec::new();
    for frame in 0..last {
        timeline.move_cursor(&mut run, frame);
        knowledge.see(&run);
        let world = run.world();
        if world.roster().len() != now.roster().len() || world.rules() != now.rules() || world.params() != now.params()
        {
            recent.clear();
        } else if frame + FRAMES_MAX >= last {
            recent.push(run.clone());
        }
    }
    for frame in recent.iter().rev() {
        knowledge.branch_off(frame);
    }
    last - recent.len()
}
