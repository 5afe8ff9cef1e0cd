//! Plays a scenario once, front to back, and returns its key frames or its notes as plain data.

use super::active_faults::active_faults;
use super::caption;
use super::card::{CardFault, CardLink, CardNode, CardSetting, TableCard};
#[doc(hidden)]
pub use super::difference::Difference;
use super::difference::differences;
use super::frame::{Contents, contents, cuts, params, rows};
use super::health::HealthLog;
use super::key_frames::{self, failed_assertions};
use super::listing::{Filled, compare, fill_sheet};
use super::words::mark_word;
use crate::erased::Erased;
use crate::model::Presentation;
use crate::scenario::{Diagnostic, Played, Scenario, play};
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
    transcribe(scenario, seed, limit, false).map(|(keys, _)| keys)
}

/// What a terminal needs to lay out key frames.
#[doc(hidden)]
pub struct Emphasis {
    /// The differences between the nodes' sequences at each key frame that has a violation.
    pub differences: Vec<Difference>,
    /// The id of the main column of each headline that declares one.
    pub columns: Vec<&'static str>,
    /// For each key frame, the cluster's health as a paragraph if it has changed.
    pub health: Vec<Option<String>>,
    /// For each key frame, the faults that stand there, in words.
    pub faults: Vec<Vec<String>>,
}

/// As [`key_frames`], with what to emphasise, and with each frame at which the status of the health changes.
///
/// # Errors
/// The scenario cannot be played.
#[doc(hidden)]
pub fn key_frames_with_emphasis(
    scenario: &Scenario,
    seed: u64,
    limit: usize,
) -> Result<(KeyFrames, Emphasis), Diagnostic> {
    transcribe(scenario, seed, limit, true)
}

fn transcribe(
    scenario: &Scenario,
    seed: u64,
    limit: usize,
    has_health: bool,
) -> Result<(KeyFrames, Emphasis), Diagnostic> {
    let Played { mut timeline, outcome, .. } = play::<Erased>(scenario, seed)?;
    let failed = failed_assertions("", scenario, &outcome, &timeline);
    let mut keys = key_frames::KeyFrames { timeline: &timeline, failed: &failed }.all().into_owned();
    let health = if has_health { follow_health(scenario, &timeline, &mut keys, limit) } else { HealthLog::default() };
    let (mut was, mut since) = (Contents::default(), 0);
    let mut sheets_were: Vec<_> = scenario.info()?.sheets.iter().map(|sheet| (sheet, Filled::default())).collect();
    let mut frames = Vec::new();
    let mut emphasis =
        Emphasis { differences: Vec::new(), columns: Vec::new(), health: Vec::new(), faults: Vec::new() };
    for key in keys.iter().take(limit) {
        let caption = caption::of_run(&mut timeline, &failed, since, key.frame, None);
        emphasis.columns.extend(caption.columns.first());
        emphasis.health.push(health_paragraph(&health, since, key));
        let world = timeline.world();
        let mut sheets = Vec::new();
        for (index, (sheet, was)) in sheets_were.iter_mut().enumerate() {
            let now = fill_sheet(world, index, None, None);
            let listing = compare(sheet.id, (key.frame, &now), (since, was));
            if listing.changed > 0 {
                let columns = sheet.columns.iter().map(|column| column.title.to_owned()).collect();
                sheets.push(SheetChange { title: sheet.title.to_owned(), columns, listing });
            }
            *was = now;
        }
        let now = contents(world);
        let rows = rows(world, &now, &was, timeline.standings(), key.node);
        if matches!(key.kind, KeyKind::Failure(_)) || timeline.standings().iter().any(|standing| standing.is_broken) {
            emphasis.differences.extend(differences(key.frame, world, scenario.info()?, &rows));
        }
        emphasis.faults.push(standing_faults(scenario, world, &rows));
        frames.push(KeyFrame {
            frame: key.frame,
            at_ms: key.at_ms,
            mark: mark_word(key.kind),
            sentence: caption.paragraph(),
            rows,
            sheets,
        });
        (was, since) = (now, key.frame);
    }
    let columns = scenario.info()?.columns.iter().map(|column| column.title.to_owned()).collect();
    Ok((KeyFrames { columns, omitted: keys.len() - frames.len(), frames }, emphasis))
}

fn standing_faults(scenario: &Scenario, world: &World<Erased>, rows: &[Row]) -> Vec<String> {
    let node = |row: &Row| CardNode { name: row.name.clone(), status: row.status.to_owned(), ..CardNode::default() };
    let standing = active_faults(scenario, world).into_iter();
    let network = params(&world.network().options).into_iter();
    let mut card = TableCard {
        rows: rows.iter().map(node).collect(),
        cuts: cuts(world).into_iter().map(|cut| CardLink { from: cut.from, to: cut.to }).collect(),
        standing: standing.map(|it| CardFault { words: it.words, undo: it.undo, node: it.node }).collect(),
        network: network.map(|it| CardSetting { id: it.id.to_owned(), value: it.value }).collect(),
        ..TableCard::default()
    };
    card.find_sides();
    card.faults()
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
    let label = highlight.as_ref().map_or(health.status.title(), |highlight| &highlight.text);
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
        let notes =
            step.notes.iter().map(|note| (Erased::note_kind(note).to_owned(), Erased::explain(note, node, roster)));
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
