//! Finds the frames of the tables that a script writes itself.
//!
//! The script is played once by itself, up to its last table. So the result is the same whatever a reader has done, and
//! a table whose moment never comes is reported before anything is shown.

use serde::Serialize;

use super::query::{condition, searchable};
use super::query_syntax::{self, Clause};
use super::words::mark_word;
use crate::collections::SortedMap;
use crate::erased::Erased;
use crate::node::{NodeId, Roster, write_duration_ms};
use crate::scenario::{Diagnostic, PlannedTable, Run, Scenario, Watch, envelope_kind};
use crate::timeline::{Cursor, Timeline};

/// The search blocks the page that opens the script, so it gives up after this many frames.
const FRAMES_MAX: usize = 50_000;

/// A table of a script, at its place in the script's own run.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[non_exhaustive]
pub struct WrittenTable {
    /// The frame that it shows.
    pub frame: usize,
    /// The frame of the table before it, or 0.
    pub since: usize,
    /// The author's headline.
    pub headline: String,
    /// The author's text. It may be empty.
    pub text: String,
    /// The ids of its columns; empty for the usual ones.
    pub columns: Vec<&'static str>,
    /// The ids of the messages in its picture.
    pub messages: Vec<f64>,
}

/// The tables of a script, in order. Each is at the first frame after the previous one at which its `when` is true.
///
/// # Errors
/// A `when` line is invalid or never true, or a `show` line matches no message.
pub fn written_tables(scenario: &Scenario, seed: u64) -> Result<Vec<WrittenTable>, Diagnostic> {
    let mut written: Vec<WrittenTable> = Vec::new();
    if scenario.tables.is_empty() {
        return Ok(written);
    }
    let mut triggers = Vec::new();
    for table in &scenario.tables {
        let placed = |error| Diagnostic { line: Some(table.when_line), column: None, to: None, ..error };
        triggers.push(Trigger::read(scenario, &table.when).map_err(placed)?);
    }
    let needs_text = triggers.iter().any(Trigger::needs_text);
    let mut run = Run::<Erased>::new(scenario, seed)?;
    let mut cells = SortedMap::new();
    for (index, table) in scenario.tables.iter().enumerate() {
        let since = run.here().position().frame;
        let since_ms = run.here().world().now_ms();
        let mut arrows = Vec::new();
        note_messages(table, run.here(), false, &mut arrows);
        loop {
            let is_cut_short = run.here().position().frame == FRAMES_MAX;
            if is_cut_short || !run.advance_skipping()? {
                return Err(never(table, (index > 0).then_some(since_ms), is_cut_short));
            }
            note_messages(table, run.here(), true, &mut arrows);
            let text = if needs_text { searchable(run.here(), &mut cells) } else { String::new() };
            // A count starts at the beginning of the run, so the later tables see every frame too.
            for later in &mut triggers[index + 1..] {
                later.see(run.timeline(), "");
            }
            if triggers[index].see(run.timeline(), &text) {
                break;
            }
        }
        if let Some(shown) = table.shown.iter().find(|shown| arrows.iter().all(|arrow| arrow.line != shown.line)) {
            let message = format!("No such {} travels between the previous table and this one.", shown.kind);
            return Err(Diagnostic::at_line(shown.line, message));
        }
        written.push(WrittenTable {
            frame: run.here().position().frame,
            since,
            headline: table.headline.clone(),
            text: table.text.clone(),
            columns: table.columns.clone(),
            messages: arrows.iter().map(|arrow| arrow.id as f64).collect(),
        });
    }
    Ok(written)
}

fn never(table: &PlannedTable, previous_ms: Option<u64>, is_cut_short: bool) -> Diagnostic {
    let extent = match previous_ms {
        _ if is_cut_short => format!("in the first {FRAMES_MAX} steps, which is as far as a table can be"),
        Some(at_ms) => format!("after the previous table, which is at {}", write_duration_ms(at_ms)),
        None => "in this run".to_owned(),
    };
    let message = format!("The moment of this table never comes: “{}” does not happen {extent}.", table.when);
    Diagnostic::at_line(table.when_line, message)
}

/// A `when` line.
struct Trigger {
    clauses: Vec<Clause>,
    terms: Vec<Term>,
}

/// A search may find too much, but a table has to be at the right step. So two kinds of words are read more strictly.
enum Term {
    Condition(Box<Watch>),
    /// An action of the script, such as `crash b`.
    Action(String),
    /// Words that begin with a node's name, such as `b crashes`. The step has to be about that node.
    Event {
        subject: String,
        rest: String,
    },
}

impl Trigger {
    fn read(scenario: &Scenario, query: &str) -> Result<Self, Diagnostic> {
        let (info, cast) = (scenario.info()?, scenario.cast(&Roster::default()));
        let mut terms = Vec::new();
        let clauses = query_syntax::parse(query, str::to_ascii_lowercase, &mut |text| {
            let (subject, rest) = text.split_once(' ').unwrap_or((text, ""));
            terms.push(if scenario.plans(text) {
                Term::Action(text.to_owned())
            } else if let Some(condition) = condition(info, text) {
                Term::Condition(Box::new(Watch::read_for(info, &cast, &condition)?))
            } else if cast.find(subject).is_some() {
                Term::Event { subject: subject.to_owned(), rest: rest.to_ascii_lowercase() }
            } else if crate::scenario::is_verb(subject) {
                return Err(Diagnostic::plain(format!("The script has no action “{text}”.")));
            } else {
                return Ok(None);
            });
            Ok(Some(terms.len() - 1))
        })?;
        Ok(Self { clauses, terms })
    }

    fn needs_text(&self) -> bool {
        self.clauses.iter().any(Clause::has_words) || self.terms.iter().any(|term| matches!(term, Term::Event { .. }))
    }

    /// Whether it is true at the last frame, whose searchable text is given.
    fn see(&mut self, timeline: &Timeline<Erased>, text: &str) -> bool {
        let key = timeline.branch().keys().last().filter(|key| key.frame == timeline.position().frame);
        let mark = key.map_or("", |key| mark_word(key.kind));
        let mut is_true = false;
        for clause in &self.clauses {
            is_true |= clause.holds(mark, text, &mut |index| self.terms[index].see(timeline, text));
        }
        is_true
    }
}

impl Term {
    fn see(&mut self, timeline: &Timeline<Erased>, text: &str) -> bool {
        match self {
            Self::Condition(watch) => watch.see(timeline.here()),
            Self::Action(words) => {
                let line = timeline.entry(timeline.position().frame).and_then(|entry| entry.line.as_ref());
                line.is_some_and(|line| *line.words == **words)
            }
            Self::Event { subject, rest } => {
                let is_about = match timeline.step().and_then(|step| step.node) {
                    Some(node) => timeline.world().roster().name(node) == subject,
                    None => text.split(' ').next().is_some_and(|first| first.eq_ignore_ascii_case(subject)),
                };
                is_about && rest.split(' ').all(|word| text.contains(word))
            }
        }
    }
}

/// The latest message on one link that a `show` line matches.
struct Arrow {
    line: u32,
    link: (NodeId, NodeId),
    id: u64,
}

/// Notes the messages in flight that a table shows, and with `has_lost` also those that the step loses.
fn note_messages(table: &PlannedTable, here: &Cursor<Erased>, has_lost: bool, arrows: &mut Vec<Arrow>) {
    let world = here.world();
    let is_end = |name: &Option<String>, node| name.as_ref().is_none_or(|name| world.roster().name(node) == name);
    let lost = here.step().filter(|_| has_lost).map_or(&[][..], |step| &step.lost);
    for shown in &table.shown {
        for envelope in world.network().envelopes().chain(lost.iter().map(|(envelope, _)| envelope)) {
            let (id, link) = (envelope.id.0, (envelope.from, envelope.to));
            if envelope_kind::<Erased>(envelope) != shown.kind
                || !is_end(&shown.from, link.0)
                || !is_end(&shown.to, link.1)
            {
                continue;
            }
            match arrows.iter_mut().find(|arrow| arrow.line == shown.line && arrow.link == link) {
                Some(arrow) => arrow.id = arrow.id.max(id),
                None => arrows.push(Arrow { line: shown.line, link, id }),
            }
        }
    }
}
