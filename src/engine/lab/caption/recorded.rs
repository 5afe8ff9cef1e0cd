//! The caption of a recording, which has a sentence per frame and cells, but no notes.

use super::super::{Lab, Unit};
use super::{Caption, Highlight, STEPS_MAX, changes, english, shorten};
use crate::view::StoryLine;

/// The maximum number of marked frames to describe besides the headline.
const NARRATED_MAX: usize = 3;

/// Builds a caption using only the methods that every [`Lab`] has. The current frame is unchanged.
pub(crate) fn of_recording<L: Lab + ?Sized>(lab: &mut L, since: usize, frame: usize) -> Caption {
    let shown = lab.neighbour(0, Unit::All);
    let frame = frame.min(lab.neighbour(i64::MAX, Unit::All));
    let since = since.min(frame.saturating_sub(1));
    // A seek within the shown branch cannot fail.
    _ = lab.seek(frame, None);
    let table = lab.frame(Some(since));
    _ = lab.seek(shown, None);
    let since_ms = if since == 0 { 0.0 } else { lab.story(since, 1).first().map_or(0.0, |line| line.time_ms) };
    let start = since.max(frame.saturating_sub(STEPS_MAX));
    let story = lab.story(start + 1, frame - start);
    let setup = lab.setup();

    let rank = |line: &&StoryLine| (line.mark == "failure", !line.mark.is_empty());
    let lead = story.iter().max_by_key(rank);
    let mut headline = lead.map_or(&table.sentence, |line| &line.sentence);
    let mut label = shorten(headline);
    let mut sentences = Vec::new();
    let violated = table
        .properties
        .iter()
        .zip(&setup.properties)
        .find(|(result, _)| result.status == "broken" && result.frame.is_some_and(|at| at > since || frame == 0));
    if let Some((result, property)) = violated {
        sentences.extend(english::violation(property.title));
        if !result.words.is_empty() {
            sentences.push(std::mem::replace(&mut headline, &result.words).clone());
        }
        "Property violated".clone_into(&mut label);
    }
    sentences.extend(lead.iter().flat_map(|line| &line.reasons).take(NARRATED_MAX).map(|reason| reason.text.clone()));
    let mut others: Vec<&str> = Vec::new();
    for line in story.iter().rev().filter(|line| !line.mark.is_empty() && Some(*line) != lead) {
        let sentence = line.sentence.trim_end_matches('.');
        if others.len() < NARRATED_MAX && !others.contains(&sentence) {
            others.insert(0, sentence);
        }
    }
    if !others.is_empty() {
        sentences.push(format!("Also: {}.", others.join("; ")));
    }
    // The sentence of a single step says what it changed, unless it is only the name of an action.
    if frame - since > 1 || headline.split(' ').count() <= 2 {
        sentences.extend(english::changes(&changes::in_rows(&table.rows, &setup.columns), table.rows.len()));
    }
    let mut columns = Vec::new();
    for (index, column) in setup.columns.iter().enumerate() {
        let mut cells = table.rows.iter().filter_map(|row| row.cells.get(index));
        if cells.any(|cell| if violated.is_some() { cell.is_failed } else { cell.is_changed && !column.is_detail }) {
            columns.push(column.id);
        }
    }
    Caption {
        columns,
        highlight: violated.map(|_| Highlight::violation("Property violated")),
        violates: violated.and_then(|(_, property)| english::violation(property.title)).unwrap_or_default(),
        ..Caption::new(headline, &sentences, label, since_ms, frame - since)
    }
}
