//! Plays a scenario once, front to back, and returns its key frames or its notes as plain data.

use super::active_faults::active_faults;
use super::caption;
use super::card::{CardNode, TableCard};
pub use super::difference::Difference;
use super::difference::differences;
use super::frame::{Contents, contents, cuts, params, rows};
use super::health::HealthLog;
use super::key_frames::{self, FailedAssertion, failed_assertions};
use super::listing::{Filled, compare, fill_sheet};
use super::words::mark_word;
use crate::erased::Erased;
use crate::info::ProtocolInfo;
use crate::model::Presentation;
use crate::scenario::{Diagnostic, Played, Scenario, play, play_judged};
use crate::timeline::{Key, KeyKind, Position, Timeline};
use crate::view::{Listing, Row};
use crate::world::World;

/// The key frames of a run.
pub struct KeyFrames {
    /// The titles of the state table's columns.
    pub columns: Vec<String>,
    /// The first key frames, up to the limit.
    pub frames: Vec<KeyFrame>,
    /// How many key frames lie beyond the limit.
    pub omitted: usize,
}

/// A key frame, compared with the key frame before it.
pub struct KeyFrame {
    /// The frame's number.
    pub frame: usize,
    /// Its time.
    pub at_ms: u64,
    /// The kind of its mark.
    pub mark: &'static str,
    /// Its caption, which covers everything since the key frame before it.
    pub sentence: String,
    /// The state table.
    pub rows: Vec<Row>,
    /// The sheets that changed.
    pub sheets: Vec<SheetChange>,
}

/// A sheet in which at least one row changed.
pub struct SheetChange {
    /// The sheet's title.
    pub title: String,
    /// The titles of its columns.
    pub columns: Vec<String>,
    /// All its rows.
    pub listing: Listing,
}

/// A note of a node, or its answer to a request.
pub struct NoteLine {
    /// The frame's number.
    pub frame: usize,
    /// Its time.
    pub at_ms: u64,
    /// The node's name.
    pub node: String,
    /// The note's kind, or `answer` and the request.
    pub kind: String,
    /// The note's explanation, or the answer.
    pub text: String,
}

/// The first `limit` key frames of a scenario.
///
/// # Errors
/// The scenario cannot be played.
pub fn key_frames(scenario: &Scenario, seed: u64, limit: usize) -> Result<KeyFrames, Diagnostic> {
    let transcript = Transcript::new(scenario, seed, limit, false)?;
    let columns = transcript.info.columns.iter().map(|column| column.title.to_owned()).collect();
    Ok(KeyFrames { columns, omitted: transcript.omitted, frames: transcript.map(|(key, _)| key).collect() })
}

/// What a terminal shows of a key frame besides its tables.
pub struct Emphasis {
    /// The differences between the nodes' sequences, if it has a violation.
    pub differences: Vec<Difference>,
    /// The cluster's health as a paragraph, if it has changed.
    pub health: Option<String>,
    /// The faults that stand there, in words.
    pub faults: Vec<String>,
}

/// The key frames of a run, one at a time. Those of a large cluster do not fit in memory together.
pub struct Transcript<'a> {
    /// How many key frames lie beyond the limit.
    pub omitted: usize,
    scenario: &'a Scenario,
    info: &'a ProtocolInfo,
    timeline: Timeline<Erased>,
    failed: Vec<FailedAssertion>,
    health: HealthLog,
    /// The key frames that are still to come.
    keys: std::vec::IntoIter<Key>,
    /// The last key frame, with its cells and its sheets.
    since: usize,
    was: Contents,
    sheets_were: Vec<Filled>,
}

impl<'a> Transcript<'a> {
    /// Plays a scenario for its first `limit` key frames. With `has_health`, each change of status is one too.
    ///
    /// # Errors
    /// The scenario cannot be played.
    pub fn new(scenario: &'a Scenario, seed: u64, limit: usize, has_health: bool) -> Result<Self, Diagnostic> {
        let info = scenario.info()?;
        let (Played { timeline, .. }, judge) = play_judged::<Erased>(scenario, seed)?;
        let failed = failed_assertions("", scenario, &judge, &timeline);
        let mut keys = key_frames::KeyFrames { timeline: &timeline, failed: &failed }.all().into_owned();
        let health =
            if has_health { follow_health(scenario, &timeline, &mut keys, limit) } else { HealthLog::default() };
        let omitted = keys.len().saturating_sub(limit);
        keys.truncate(limit);
        let sheets_were = info.sheets.iter().map(|_| Filled::default()).collect();
        let (keys, was) = (keys.into_iter(), Contents::default());
        Ok(Self { omitted, scenario, info, timeline, failed, health, keys, since: 0, was, sheets_were })
    }

    /// Shows `visit` the rows of each key frame that is still to come, without comparing them.
    pub fn preview_rows(&mut self, visit: &mut dyn FnMut(&[Row])) {
        for key in self.keys.as_slice() {
            self.timeline.seek(key.frame);
            let world = self.timeline.world();
            visit(&rows(world, &contents(world), &Contents::default(), self.timeline.statuses(), key.node));
        }
    }

    /// The id of the main column of each headline to come that declares one.
    pub fn headline_columns(&mut self) -> Vec<&'static str> {
        let mut since = self.since;
        let mut columns = Vec::new();
        for key in self.keys.as_slice() {
            columns.extend(caption::of_run(&mut self.timeline, &self.failed, since, key.frame, None).columns.first());
            since = key.frame;
        }
        columns
    }
}

impl Iterator for Transcript<'_> {
    type Item = (KeyFrame, Emphasis);

    fn next(&mut self) -> Option<Self::Item> {
        let key = self.keys.next()?;
        let since = std::mem::replace(&mut self.since, key.frame);
        let caption = caption::of_run(&mut self.timeline, &self.failed, since, key.frame, None);
        let (world, statuses) = (self.timeline.world(), self.timeline.statuses());
        let mut sheets = Vec::new();
        for (index, (sheet, was)) in self.info.sheets.iter().zip(&mut self.sheets_were).enumerate() {
            let now = fill_sheet(world, index, None, None);
            let listing = compare(sheet.id, (key.frame, &now), (since, was));
            if listing.changed > 0 {
                let columns = sheet.columns.iter().map(|column| column.title.to_owned()).collect();
                sheets.push(SheetChange { title: sheet.title.to_owned(), columns, listing });
            }
            *was = now;
        }
        let now = contents(world);
        let rows = rows(world, &now, &self.was, statuses, key.node);
        self.was = now;
        let is_failing = matches!(key.kind, KeyKind::Failure(_)) || statuses.iter().any(|status| status.is_broken);
        let emphasis = Emphasis {
            differences: if is_failing { differences(key.frame, world, self.info, &rows) } else { Vec::new() },
            health: health_paragraph(&self.health, since, &key),
            faults: fault_sentences(self.scenario, world, &rows),
        };
        let (mark, sentence) = (mark_word(key.kind), caption.paragraph());
        Some((KeyFrame { frame: key.frame, at_ms: key.at_ms, mark, sentence, rows, sheets }, emphasis))
    }
}

fn fault_sentences(scenario: &Scenario, world: &World<Erased>, rows: &[Row]) -> Vec<String> {
    let node = |row: &Row| CardNode { name: row.name.clone(), status: row.status.to_owned(), ..CardNode::default() };
    let cuts = cuts(world);
    let cuts: Vec<(&str, &str)> = cuts.iter().map(|cut| (&*cut.from, &*cut.to)).collect();
    let card = TableCard { rows: rows.iter().map(node).collect(), ..TableCard::default() };
    card.with_faults(&cuts, &active_faults(scenario, world), &params(&world.network().options)).faults()
}

/// The health of a run for its first `limit` key frames, to which it adds each change of status.
fn follow_health(scenario: &Scenario, timeline: &Timeline<Erased>, keys: &mut Vec<Key>, limit: usize) -> HealthLog {
    let mut log = HealthLog::default();
    let Ok(mut cursor) = timeline.cursor(Position { frame: 0, ..timeline.position() }) else { return log };
    for frame in 1..=keys.get(limit).map_or(timeline.branch().last(), |key| key.frame) {
        timeline.move_cursor(&mut cursor, frame);
        if log.see(scenario, &cursor).is_some()
            // The actions of one moment share the key frame of the last one.
            && timeline.entry(frame).is_some_and(|entry| entry.line.is_none())
            && let Err(place) = keys.binary_search_by_key(&frame, |key| key.frame)
        {
            let node = cursor.step().and_then(|step| step.node);
            keys.insert(place, Key { frame, at_ms: cursor.world().now_ms(), kind: KeyKind::News, node });
        }
    }
    log
}

fn health_paragraph(log: &HealthLog, since: usize, key: &Key) -> Option<String> {
    let health = log.at(key.frame).filter(|now| !now.is_starting && log.at(since) != Some(now))?;
    let highlight = log.highlight(since, key.frame, key.at_ms);
    let label = highlight.as_ref().map_or(health.label, |highlight| &highlight.text);
    Some(format!("{label}: {}. {}", health.headline, health.text))
}

/// The first `limit` notes and answers of a scenario.
///
/// # Errors
/// The scenario cannot be played.
pub fn notes(scenario: &Scenario, seed: u64, limit: usize) -> Result<Vec<NoteLine>, Diagnostic> {
    let mut timeline = play::<Erased>(scenario, seed)?.timeline;
    let mut lines = Vec::new();
    for frame in 1..=timeline.position().frame {
        timeline.seek(frame);
        let roster = timeline.world().roster();
        let Some((step, node)) = timeline.step().and_then(|step| Some((step, step.node?))) else { continue };
        let notes = step.notes.iter().map(|note| {
            (Erased::note_kind(note).to_owned(), Erased::narrate(note, None, roster).sentence(node, roster))
        });
        let answers = step.replies.iter().map(|(request, answer)| {
            (format!("answer {}", Erased::write_request(request, roster)), answer.to_string())
        });
        for (kind, text) in notes.chain(answers) {
            if lines.len() == limit {
                return Ok(lines);
            }
            lines.push(NoteLine { frame, at_ms: step.at_ms, node: roster.name(node).to_owned(), kind, text });
        }
    }
    Ok(lines)
}
