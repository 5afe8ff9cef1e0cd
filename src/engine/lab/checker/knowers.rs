//! Who knows what: a frame of a run comes in; a table of facts and nodes goes out, with how far it was searched.

use serde::Serialize;

use super::asked::Asked;
use super::inquiry::Inquiry;
use super::site::{Site, plain};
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

/// A slice looks at so many states.
const STATES_SLICE: usize = 500;
/// So many states are met, unless it is said otherwise.
const STATES_MAX: u64 = 300_000;
/// Other runs branch off at so many of the last frames.
const FRAMES_MAX: usize = 24;
/// With more nodes the search ends before anything could be doubted.
const NODES_MAX: usize = 9;

/// What the nodes know at a frame.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct KnowledgeTable {
    /// The frame that was asked about.
    pub frame: usize,
    /// The names of the nodes that run.
    pub nodes: Vec<String>,
    /// A row a fact.
    pub facts: Vec<FactRow>,
    /// Other runs branch off at every frame from this one on.
    pub from_frame: usize,
    /// All of them with up to so many lines were looked at; `None`: all that the scope has.
    pub lines: Option<u32>,
    /// What they may have beside deliveries: `"timers 3 crashes 1"`.
    pub scope: String,
    /// How many different states were met.
    pub states: u64,
    /// Whether nothing more comes.
    pub is_over: bool,
}

/// A fact, and who knows it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct FactRow {
    /// What follows “knows that”.
    pub title: String,
    /// Whether it is so at the frame. Nobody knows what is not.
    pub is_true: bool,
    /// For each node why it does not know; `None` where it does.
    pub doubts: Vec<Option<Doubt>>,
}

/// A search for what nodes know, slice by slice.
pub trait Knowers {
    /// Does a slice. `true` once it is over.
    fn advance(&mut self) -> bool;

    /// What is known so far.
    fn known(&self) -> &KnowledgeTable;
}

/// Begins to find out who knows what at the moment that is asked about.
///
/// # Errors
/// As [`Hunt::new`](super::Hunt::with), too many nodes, and a fact that is not about what nodes show.
pub fn knowers_with(registry: &Registry, asked: &Asked) -> Result<Box<dyn Knowers>, Diagnostic> {
    let (start, _) = asked.starts(registry)?;
    let inquiry = &start.inquiry;
    let site = Site::<Erased>::new(&start.scenario, start.seed, inquiry)?;
    let world = site.timeline.world();
    if world.roster().len() > NODES_MAX {
        return Err(Diagnostic::plain(format!("What nodes know is worked out for up to {NODES_MAX} nodes.")));
    }
    let offered = start.scenario.info()?.facts.iter().flat_map(|form| fill(form, world));
    let offered = offered.filter_map(|(title, words)| Some((title, fact(world, &words).ok()?)));
    let mut facts: Vec<(String, Fact<Erased>)> = offered.filter(|(_, holds)| holds(world)).collect();
    for words in &asked.facts {
        facts.push((format!("“{words}”"), fact(world, &spaced(words))?));
    }
    let row =
        |(title, holds): (String, Fact<Erased>)| (FactRow { title, is_true: holds(world), doubts: Vec::new() }, holds);
    let (rows, facts) = facts.into_iter().map(row).unzip();
    let Inquiry { scope, bytes_max, .. } = *inquiry;
    let invariants = Erased::properties(world.rules()).filter(|property| property.kind == PropertyKind::Safety);
    let question = Question {
        scope,
        bytes_max,
        requests: site.requests(&inquiry.requests)?,
        ..Question::new(invariants.map(|property| property.id).collect())
    };
    let mut knowledge = Knowledge::new(site.timeline.here(), facts, question).map_err(plain)?;
    let from_frame = recall(&site.timeline, &mut knowledge);
    let running: Vec<NodeId> = world.roster().ids().filter(|node| showing(world, *node).is_some()).collect();
    let table = KnowledgeTable {
        frame: site.timeline.position().frame,
        nodes: running.iter().map(|node| world.roster().name(*node).to_owned()).collect(),
        facts: rows,
        from_frame,
        scope: scope.to_string(),
        ..KnowledgeTable::default()
    };
    Ok(Box::new(Doubting { knowledge, running, table, states_max: asked.states.unwrap_or(STATES_MAX) }))
}

struct Doubting<P: Presentation> {
    knowledge: Knowledge<P>,
    running: Vec<NodeId>,
    table: KnowledgeTable,
    states_max: u64,
}

impl<P: Presentation> Knowers for Doubting<P> {
    fn advance(&mut self) -> bool {
        let (progress, table) = (self.knowledge.advance(STATES_SLICE), &mut self.table);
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
        return Err(Diagnostic::plain("A fact says what nodes show, like: role some is leader"));
    }
    Ok(Box::new(move |world| condition.holds(world, 0, &|_| false)))
}

/// Title and condition of a form, for each value that nodes show.
fn fill<P: Presentation>(form: &FactForm, world: &World<P>) -> Vec<(String, String)> {
    let Some(column) = P::info(world.rules()).columns.iter().position(|column| column.id == form.column) else {
        return Vec::new();
    };
    let nodes = world.roster().ids().filter_map(|node| showing(world, node));
    let mut values: Vec<String> = nodes.flat_map(|node| P::cell(&node, column).values).collect();
    let highest = values.iter().filter_map(|value| value.parse::<u64>().ok()).max();
    if let Some(highest) = highest.filter(|_| form.condition.contains("{below}")) {
        values.retain(|value| highest > 0 && *value == highest.to_string());
    }
    values.sort();
    values.dedup();
    let below = highest.unwrap_or_default().saturating_sub(1).to_string();
    let put = |text: &str, value: &str| text.replace("{below}", &below).replace("{value}", value);
    values.iter().map(|value| (put(form.title, value), put(form.condition, value))).collect()
}

/// Shows the search the run so far: a node that has heard nothing for long must not seem to know what came since.
/// Other runs branch off at the last frames, of which the first is named.
fn recall<P: Presentation>(timeline: &Timeline<P>, knowledge: &mut Knowledge<P>) -> usize {
    let (now, last) = (timeline.world(), timeline.position().frame);
    let (mut run, mut recent) = (timeline.here().clone(), Vec::new());
    for frame in 0..last {
        timeline.lead(&mut run, frame);
        knowledge.see(&run);
        let world = run.world();
        if world.roster().len() != now.roster().len() || world.rules() != now.rules() || world.params() != now.params()
        {
            recent.clear();
        } else if frame + FRAMES_MAX >= last {
            recent.push(run.clone());
        }
    }
    recent.iter().rev().for_each(|frame| knowledge.branch_off(frame));
    last - recent.len()
}
