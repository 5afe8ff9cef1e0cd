//! Searches a simulated run. The query language is described in `query_syntax`.
//!
//! Conditions are written as after `expect`; `term > 3` is short for `term some > 3`. A frame's text consists of its
//! sentence and reasons, the past forms of their verbs, the cells that changed at the acting node, and the messages
//! that it sent, received or lost.

use std::mem;
use std::task::Poll;

use crate::collections::SortedMap;
use crate::info::ProtocolInfo;
use crate::model::Model;
use crate::model::Presentation;
use crate::node::{NodeId, Roster};
use crate::scenario::{Diagnostic, Scenario, Watch, envelope_kind, inclusive_bound, showing, spaced};
use crate::timeline::{Cursor, Key, Position, Timeline};
use crate::view::{Tense, Voice};
use crate::world::{Action, Step, World};

use super::actions::describe_step;
use super::query_syntax::{self, Clause};
use super::words::{explain, mark_word};

/// The comparison operators of a condition.
pub(super) const RELATIONS: [&str; 6] = ["is", "has", "lacks", "starts", ">", "<"];
/// The initial capacity for a frame's text, enough for most frames.
const TEXT_CAPACITY: usize = 512;

/// A parsed query, with the state that it keeps between frames.
#[derive(Clone, Debug)]
pub struct Query {
    clauses: Vec<Clause>,
    conditions: Vec<Watch>,
    was_true: bool,
    /// Each node's cells after its last step. Tracked only if the query has text terms.
    cells: Option<SortedMap<NodeId, Vec<String>>>,
}

impl Query {
    /// Parses a query.
    ///
    /// # Errors
    /// The query is empty or has an invalid condition.
    pub fn read<P: Presentation>(scenario: &Scenario, timeline: &Timeline<P>, words: &str) -> Result<Self, Diagnostic> {
        let roster = scenario.cast(timeline.branch().roster());
        let mut conditions = Vec::new();
        let clauses = query_syntax::parse(words, str::to_ascii_lowercase, &mut |text| {
            let Some(watch) = read_condition(scenario.info()?, &roster, text)? else { return Ok(None) };
            conditions.push(watch);
            Ok(Some(conditions.len() - 1))
        })?;
        let cells = clauses.iter().any(Clause::has_words).then(SortedMap::new);
        Ok(Self { clauses, conditions, was_true: false, cells })
    }

    /// Whether this frame matches. Must be called for every frame, in order. `key` is the frame's key frame, if it is
    /// one.
    pub fn see<P: Presentation>(&mut self, here: &Cursor<P>, key: Option<&Key>) -> bool {
        let searchable = self.cells.as_mut().map(|cells| searchable(here, cells)).unwrap_or_default();
        let (mut is_true, mut is_event) = (false, false);
        let mark = key.map_or("", |key| mark_word(key.kind));
        for clause in &self.clauses {
            let holds = clause.holds(mark, &searchable, &mut |index| self.conditions[index].see(here));
            is_true |= holds;
            is_event |= holds && clause.is_event();
        }
        let is_found = is_event || (is_true && !self.was_true);
        self.was_true = is_true;
        is_found
    }

    /// Whether it holds at the frame that it has seen last.
    pub fn is_true(&self) -> bool {
        self.was_true
    }
}

/// Parses a term if it is a condition.
pub(super) fn read_condition(info: &ProtocolInfo, roster: &Roster, text: &str) -> Result<Option<Watch>, Diagnostic> {
    let Some(condition) = condition(info, text) else { return Ok(None) };
    Watch::read(info, roster, &condition).map(Some).map_err(|error| inclusive_bound(&condition).unwrap_or(error))
}

/// Normalizes a term if it is a condition, that is, a claim about a column, a property, an answer or a count.
fn condition(info: &ProtocolInfo, text: &str) -> Option<String> {
    let spaced = spaced(text);
    let mut words: Vec<&str> = spaced.split_whitespace().collect();
    let first = usize::from(words.first() == Some(&"not"));
    let head = *words.get(first)?;
    let is_column = info.columns.iter().any(|column| column.id == head);
    if is_column && matches!(words.get(first + 1), Some(&">" | &"<")) {
        words.insert(first + 1, "some");
    }
    let compares = words.iter().any(|word| RELATIONS.contains(word));
    let is_condition = match head {
        "property" => words.len() == first + 2,
        "answer" | "count" => compares,
        _ => is_column && compares,
    };
    is_condition.then(|| words.join(" "))
}

/// The searchable text of a frame, in lowercase. Each of its parts is a line.
pub(super) fn searchable<P: Presentation>(here: &Cursor<P>, cells: &mut SortedMap<NodeId, Vec<String>>) -> String {
    let (Some(step), world) = (here.step(), here.world()) else { return String::new() };
    let (mut searchable, reasons) = explain(step, world);
    searchable.reserve(TEXT_CAPACITY);
    let mut add = |text: &str| {
        searchable.push('\n');
        searchable.push_str(text);
    };
    reasons.iter().for_each(|reason| add(&reason.text));
    let state = step.node.and_then(|node| world.machine(node)?.state());
    let phrases = step.notes.iter().filter_map(|note| P::narrate(note, state, world.roster()).phrase());
    let outside = step.is_from_outside().then(|| describe_step(step, world).1);
    for phrase in phrases.chain(outside) {
        add(&phrase.verb_forms());
        if !phrase.plain.is_empty() {
            let phrase = phrase.for_caption();
            let voice = Voice { subjects: step.node.as_slice(), tense: Tense::Present, roster: world.roster() };
            add(&phrase.fill(phrase.parts()[0], voice));
        }
    }
    add_messages(step, world, &mut add);
    if let Some((node, showing)) = step.node.and_then(|node| Some((node, showing(world, node)?))) {
        let columns = &P::info(world.rules()).columns;
        let before = cells.get_or_insert_with(node, || vec![String::new(); columns.len()]);
        for (index, (column, was)) in columns.iter().zip(before).enumerate() {
            let now = P::cell(&showing, index).text;
            if now != *was {
                add(&[column.title, &now].join(" "));
                *was = now;
            }
        }
    }
    searchable.make_ascii_lowercase();
    searchable
}

/// Adds the messages that a step sent or delivered. Lost messages are already covered by the reasons.
fn add_messages<P: Presentation>(step: &Step<P>, world: &World<P>, add: &mut dyn FnMut(&str)) {
    let roster = world.roster();
    let posted = step.posted.iter().filter_map(|id| world.network().envelope(*id));
    let delivered = step.envelope.iter().filter(|_| matches!(step.action, Action::Deliver { .. }));
    for envelope in posted.chain(delivered) {
        add(&[envelope_kind::<P>(envelope), roster.name(envelope.from), "to", roster.name(envelope.to)].join(" "));
    }
}

/// A search of one branch, in progress.
pub struct Search<P: Model> {
    query: Query,
    cursor: Cursor<P>,
    last: usize,
    hits: Vec<Hit>,
}

/// A frame that matches a query.
#[derive(Clone, Copy, Debug, PartialEq, serde::Serialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Hit {
    /// The frame.
    pub frame: usize,
    /// Its time, in milliseconds.
    pub time_ms: f64,
}

/// The maximum number of hits that a search returns.
pub const HITS_MAX: usize = 10_000;

impl<P: Presentation> Search<P> {
    /// Starts searching the current branch.
    ///
    /// # Errors
    /// As [`Query::read`].
    pub fn begin(scenario: &Scenario, timeline: &Timeline<P>, words: &str) -> Result<Self, Diagnostic> {
        let query = Query::read(scenario, timeline, words)?;
        let start = Position { frame: 0, ..timeline.position() };
        let cursor = timeline.cursor(start).map_err(|error| Diagnostic::plain(error.to_string()))?;
        Ok(Self { query, cursor, last: timeline.branch().last(), hits: Vec::new() })
    }

    /// Searches up to `frames_max` more frames, and returns all hits once it has finished.
    pub fn go_on(&mut self, timeline: &Timeline<P>, frames_max: usize) -> Poll<Vec<Hit>> {
        let branch = self.cursor.position().branch;
        let keys = timeline.branches().get(branch).map_or(&[][..], |branch| branch.keys());
        let mut next = keys.partition_point(|key| key.frame <= self.cursor.position().frame);
        for _ in 0..frames_max {
            let frame = self.cursor.position().frame + 1;
            if frame > self.last || self.hits.len() >= HITS_MAX {
                return Poll::Ready(mem::take(&mut self.hits));
            }
            timeline.move_cursor(&mut self.cursor, frame);
            let key = keys.get(next).filter(|key| key.frame == frame);
            next += usize::from(key.is_some());
            if self.query.see(&self.cursor, key) {
                self.hits.push(Hit { frame, time_ms: self.cursor.world().now_ms() as f64 });
            }
        }
        Poll::Pending
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::erased::Erased;
    use crate::scenario::play;
    use crate::testing::read;

    const SCRIPT: &str = "protocol raft\nnodes a b c\nspacing 0ms\nseed 1\nnetwork latency=10ms\n\
        at 100ms force no_leader at a\nat 2s write x=1 to a\nat 3s crash a\nrun 20s\n";

    fn search(scenario: &Scenario, words: &str) -> Result<Vec<f64>, Diagnostic> {
        let played = play::<Erased>(scenario, 1)?;
        let mut search = Search::begin(scenario, &played.timeline, words)?;
        loop {
            if let Poll::Ready(hits) = search.go_on(&played.timeline, 7) {
                return Ok(hits.iter().map(|hit| hit.time_ms).collect());
            }
        }
    }

    /// The times of the hits in a run whose leader crashes.
    fn found(words: &str) -> Result<Vec<f64>, String> {
        let scenario = read(SCRIPT).expect("the script is valid");
        search(&scenario, words).map_err(|diagnostic| diagnostic.to_string())
    }

    #[test]
    fn a_condition_is_found_where_it_becomes_true() {
        assert_eq!(found("role a is leader"), Ok(vec![140.0]));
        assert_eq!(found("store everyone is x=1").map(|times| times.len()), Ok(1));
        assert_eq!(found("term>1").map(|times| times.len()), Ok(1));
        assert_eq!(found("term > 1 and role a is leader"), Ok(vec![]));
        assert_eq!(found("role a is leader or mark fault"), Ok(vec![140.0, 3000.0]));
    }

    #[test]
    fn words_are_found_in_sentences_cells_and_messages() {
        assert_eq!(found("CRASHES disk"), Ok(vec![3000.0]));
        assert_eq!(found("“x=1” store").map(|times| times.first().copied()), Ok(Some(2010.0)));
        assert_eq!(found("requestvote to b").map(|times| times.first().copied()), Ok(Some(120.0)));
        assert_eq!(found("nothing says this"), Ok(vec![]));
    }

    #[test]
    fn not_negates_words_and_marks() {
        assert_eq!(found("mark fault and not crashes"), Ok(vec![]));
        assert_eq!(found("mark fault and not nothing says this"), Ok(vec![3000.0]));
        assert_eq!(found("crashes and not mark fault"), Ok(vec![]));
        assert_eq!(found("crashes and not mark leader"), Ok(vec![3000.0]));
        assert!(found("not crashes").is_ok_and(|times| times.len() > 20));
        assert_eq!(found("“not” crashes"), Ok(vec![3000.0]));
    }

    #[test]
    fn an_invalid_condition_is_rejected() {
        assert!(found("role d is leader").is_err_and(|words| words.contains("“d”")));
        assert!(found("at 2s role a is leader").is_ok_and(|times| times.is_empty()));
        assert!(found(" ").is_err_and(|words| words.starts_with("Write what to look for")));
    }
}
