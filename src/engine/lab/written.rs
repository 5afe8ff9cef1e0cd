//! Finds the frames of the tables that a script writes itself.
//!
//! The script is played by itself, up to its last table. So the result is the same whatever a reader has done, and
//! a table whose moment never comes is reported before anything is shown.
//!
//! A broken story begins with the tables of the working one, for as long as both runs show the same in them.

use std::future::poll_fn;
use std::pin::Pin;
use std::task::{Context, Poll, Waker};

use serde::Serialize;

use super::frame::{contents, cuts};
use super::query::searchable;
use super::when::When;
use crate::collections::SortedMap;
use crate::erased::Erased;
use crate::info::ProtocolInfo;
use crate::node::{NodeId, write_duration_ms};
use crate::scenario::{Diagnostic, PlannedTable, Run, Scenario, TableTime, envelope_kind};
use crate::timeline::Cursor;

/// Nothing is shown until the search has ended, so it gives up after this many frames.
const FRAMES_MAX: usize = 50_000;
/// A phrase that is not found costs a whole run. After this many, all words are read loosely.
const RETRIES_MAX: usize = 4;

/// A table of a script, at its place in the script's own run.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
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
    /// If its author makes it red, the id of a column and the nodes whose cells are marked in it.
    pub failed: Option<(&'static str, Vec<String>)>,
    /// The time that heads it, in milliseconds, if its `when` line names one. Its frame may be earlier.
    pub time_ms: Option<f64>,
    /// Why it may not be at the moment that its author meant.
    pub warnings: Vec<Diagnostic>,
}

/// The tables of a script, in order. Each is at the first frame after the previous one at which its `when` is true.
/// Words that occur nowhere as a phrase are sought loosely, and their table gets a warning. If the rules of a
/// `without` line are off, they are the tables of that broken story.
///
/// # Errors
/// A `when` line is invalid or never true, or a `show` line matches no message. If an action before that table is
/// impossible, the error is about the action.
pub fn written_tables(scenario: &Scenario, seed: u64) -> Result<Vec<WrittenTable>, Diagnostic> {
    TableSearch::new(scenario, seed).finish()
}

/// The search of [`written_tables`], which can be interrupted after each step that it plays.
pub struct TableSearch(Pin<Box<dyn Future<Output = Result<Vec<Found>, Diagnostic>>>>);

impl TableSearch {
    pub(super) fn new(scenario: &Scenario, seed: u64) -> Self {
        if scenario.tables.is_empty() {
            return Self::empty();
        }
        Self(Box::pin(story_tables(scenario.clone(), seed)))
    }

    pub(super) fn empty() -> Self {
        Self(Box::pin(async { Ok(Vec::new()) }))
    }

    /// Plays at most so many steps. It must not be called again once it has returned the tables or an error.
    ///
    /// # Errors
    /// As [`written_tables`].
    pub fn advance(&mut self, steps_max: usize) -> Result<Poll<Vec<WrittenTable>>, Diagnostic> {
        Ok(self.poll(steps_max)?.map(|found| found.into_iter().map(|found| found.table).collect()))
    }

    /// Searches to the end.
    ///
    /// # Errors
    /// As [`written_tables`].
    pub fn finish(mut self) -> Result<Vec<WrittenTable>, Diagnostic> {
        loop {
            if let Poll::Ready(tables) = self.advance(usize::MAX)? {
                return Ok(tables);
            }
        }
    }

    /// As [`advance`](Self::advance), with what each table shows.
    pub(super) fn poll(&mut self, steps_max: usize) -> Result<Poll<Vec<Found>>, Diagnostic> {
        for _ in 0..steps_max {
            if let Poll::Ready(found) = self.0.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
                return found.map(Poll::Ready);
            }
        }
        Ok(Poll::Pending)
    }
}

/// Returns to [`TableSearch::poll`] once.
fn pause() -> impl Future<Output = ()> {
    let mut has_paused = false;
    poll_fn(move |_| if std::mem::replace(&mut has_paused, true) { Poll::Ready(()) } else { Poll::Pending })
}

/// A table, and what it shows of the run.
pub(super) struct Found {
    pub table: WrittenTable,
    /// The ends of the cut links, and each node's status and cells.
    pub texts: Vec<String>,
    now_ms: u64,
}

async fn story_tables(scenario: Scenario, seed: u64) -> Result<Vec<Found>, Diagnostic> {
    let scenario = &scenario;
    let without = scenario.story_without();
    let (mut shared, mut own) = (Vec::new(), Vec::new());
    for table in &scenario.tables {
        if table.without == without {
            own.push(When::read(scenario, table)?);
        } else if table.without.is_empty() {
            shared.push(When::read(scenario, table)?);
        }
    }
    if !shared.is_empty() {
        let first = find_somehow(scenario, seed, own[..1].to_vec()).await?[0].table.frame;
        let working = find_somehow(&scenario.with_rules(without, true), seed, shared.clone()).await?;
        let mut broken = Vec::new();
        // A moment that never comes is just one more way in which the runs differ.
        let _ = find_tables(scenario, seed, shared.clone(), &mut broken).await;
        let is_kept = |(broken, working): &(&Found, &Found)| {
            broken.table.frame < first && broken.now_ms == working.now_ms && broken.texts == working.texts
        };
        shared.truncate(broken.iter().zip(&working).take_while(is_kept).count());
    }
    shared.append(&mut own);
    find_somehow(scenario, seed, shared).await
}

/// Finds the tables, and reads words loosely where it has to.
async fn find_somehow(scenario: &Scenario, seed: u64, mut whens: Vec<When<'_>>) -> Result<Vec<Found>, Diagnostic> {
    if whens.is_empty() {
        return Ok(Vec::new());
    }
    let mut retries = 0;
    let error = loop {
        let mut written = Vec::new();
        let Err(error) = find_tables(scenario, seed, whens.clone(), &mut written).await else { return Ok(written) };
        let missed = &mut whens[written.len()];
        if retries == RETRIES_MAX || missed.is_loose || !missed.has_words() || missed.time().is_some() {
            break error;
        }
        missed.is_loose = true;
        retries += 1;
    };
    if whens.iter().all(|when| when.is_loose || !when.has_words()) {
        return Err(error);
    }
    // A phrase or a time can move a table beyond a later one. A script that a release accepted still has to open.
    for when in &mut whens {
        when.is_loose = true;
    }
    let mut written = Vec::new();
    find_tables(scenario, seed, whens, &mut written).await.map(|()| written).map_err(|_| error)
}

/// Plays the script once, and appends each table that it finds. An error is about the next one.
async fn find_tables(
    scenario: &Scenario,
    seed: u64,
    whens: Vec<When<'_>>,
    written: &mut Vec<Found>,
) -> Result<(), Diagnostic> {
    let mut run = Run::<Erased>::new(scenario, seed)?;
    let found = find_in_run(scenario, &mut run, whens, written).await;
    found.map_err(|error| impossible_action(scenario, &run).unwrap_or(error))
}

/// An action that the run had to skip, which is the likelier mistake if a table goes wrong after it. In a broken story
/// it is none: the rules that are off may prevent it.
fn impossible_action(scenario: &Scenario, run: &Run<'_, Erased>) -> Option<Diagnostic> {
    run.first_skipped().filter(|_| scenario.story_without().is_empty()).cloned()
}

async fn find_in_run(
    scenario: &Scenario,
    run: &mut Run<'_, Erased>,
    mut whens: Vec<When<'_>>,
    written: &mut Vec<Found>,
) -> Result<(), Diagnostic> {
    let needs_text = whens.iter().any(|when| when.has_words() && when.time().is_none());
    let mut cells = SortedMap::new();
    let mut previous_ms = None;
    let mut columns: &[&'static str] = &[];
    for index in 0..whens.len() {
        let table = whens[index].table;
        if !table.columns.is_empty() {
            columns = &table.columns;
        }
        let since = run.here().position().frame;
        let time = whens[index].time();
        let refuse = |problem: String| Err(Diagnostic::at_line(table.when_line, problem));
        let time_ms = match time {
            Some(TableTime::Ms(at_ms)) if at_ms > scenario.end_ms() => {
                let (end, at) = (write_duration_ms(scenario.end_ms()), write_duration_ms(at_ms));
                return refuse(format!("The run ends at {end}, before {at}."));
            }
            Some(TableTime::Ms(at_ms)) => Some(at_ms),
            Some(TableTime::End) => Some(scenario.end_ms()),
            Some(TableTime::Frame(_)) | None => None,
        };
        let extent = match previous_ms {
            Some(at_ms) => format!("after the previous table, which is at {}", write_duration_ms(at_ms)),
            None => "in this run".to_owned(),
        };
        let (mut arrows, mut text) = (Vec::new(), String::new());
        note_messages(table, run.here(), false, &mut arrows);
        loop {
            let frame = run.here().position().frame;
            let is_found = match (time, time_ms) {
                (Some(TableTime::Frame(wanted)), _) => frame >= wanted,
                (_, Some(at_ms)) => run.next_ms().is_none_or(|next_ms| next_ms > at_ms),
                _ => frame > since && whens[index].holds(run.timeline(), &text, whens[index].is_loose),
            };
            if is_found {
                break;
            }
            if frame == FRAMES_MAX || !run.advance_skipping()? {
                let limit = format!("in the first {FRAMES_MAX} steps, which is as far as a table can be");
                let extent = if frame == FRAMES_MAX { &limit } else { &extent };
                return Err(whens[index].never(scenario.info()?, run.timeline(), since, extent));
            }
            note_messages(table, run.here(), true, &mut arrows);
            if needs_text {
                text = searchable(run.here(), &mut cells);
            }
            // A count starts at the beginning of the run, so the later tables see every frame too.
            for when in &mut whens[index..] {
                when.see(run.here());
            }
            pause().await;
        }
        let frame = run.here().position().frame;
        if frame == since {
            let problem = if time_ms > previous_ms { "shows no new step" } else { "is not" };
            return refuse(format!("“{}” {problem} {extent}. Each table needs a later step.", table.when));
        }
        if let Some(shown) = table.shown.iter().find(|shown| arrows.iter().all(|arrow| arrow.line != shown.line)) {
            let message = format!("No such {} travels between the previous table and this one.", shown.kind);
            return Err(Diagnostic::at_line(shown.line, message));
        }
        let now_ms = run.here().world().now_ms();
        previous_ms = time_ms.or(Some(now_ms));
        let mut warnings = whens[index].warnings(run.timeline(), &text);
        if let Some(action) = impossible_action(scenario, run).filter(|_| !warnings.is_empty()) {
            warnings.insert(0, Diagnostic { is_warning: true, ..action });
        }
        let table = WrittenTable {
            frame,
            since,
            headline: table.headline.clone(),
            text: table.text.clone(),
            columns: columns.to_vec(),
            messages: arrows.iter().map(|arrow| arrow.id as f64).collect(),
            failed: table.failed.clone(),
            time_ms: time_ms.map(|at_ms| at_ms as f64),
            warnings,
        };
        written.push(Found { table, texts: texts_of(scenario.info()?, run.here(), columns), now_ms });
    }
    Ok(())
}

fn texts_of(info: &ProtocolInfo, here: &Cursor<Erased>, columns: &[&str]) -> Vec<String> {
    let mut texts = Vec::new();
    for cut in cuts(here.world()) {
        texts.push(cut.from);
        texts.push(cut.to);
    }
    for (_, (status, cells)) in contents(here.world()).iter() {
        texts.push((*status).to_owned());
        for (column, cell) in info.columns.iter().zip(cells) {
            if columns.contains(&column.id) || (columns.is_empty() && !column.is_detail) {
                texts.push(cell.text.clone());
            }
        }
    }
    texts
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
