//! What a document shows of a run: a script and moments come in, the shapes that the page draws from go out.

use std::collections::BTreeSet;

use consensus_lab_api::node::write_duration_ms;
use consensus_lab_api::view::{Appearance, Card, ColumnCard, EnvelopeCard, Frame, RowDrawings, Setup, StoryLine};
use consensus_lab_engine::lab::{Caption, Lab, Limits, Moment, Progress, Unit};
use consensus_lab_engine::scenario::{Diagnostic, Measured, Scenario, measure};
use serde::Serialize;

use super::super::report::to_json;
use super::Context;

/// The version of the JSON object. Fields are added without a new one; one that changes or goes makes a new one.
const JSON_VERSION: u32 = 1;
/// A run is not followed further than this.
const FRAMES_MAX: usize = 1_000_000;
/// So many messages up to a moment are looked at.
const MESSAGES_MAX: usize = 200;
/// A space-time diagram shows so many frames, the page's does too.
pub const STORY_LINES_MAX: usize = 40;
/// A table with more columns than this beside the nodes' names is wide, the page's too.
const WIDE_COLUMNS: usize = 7;

/// Why there is no figure.
#[derive(Debug)]
pub enum FigureError {
    /// The script has a mistake, or what is asked for does not exist.
    Mistake(Diagnostic),
    /// The run is not as the text says.
    Untrue(String),
}

impl From<Diagnostic> for FigureError {
    fn from(diagnostic: Diagnostic) -> Self {
        FigureError::Mistake(diagnostic)
    }
}

/// A run and what is shown of it.
pub struct Figure {
    pub setup: Setup,
    pub appearance: Appearance,
    /// The last frame of the run.
    pub frames: usize,
    /// What came of the run, for people.
    pub verdict: String,
    /// The same as a sentence of a document, in Markdown; `None` where nothing is expected of the run.
    pub claim: Option<String>,
    /// In the order of the run, each once.
    pub moments: Vec<Seen>,
}

/// One moment of it.
#[derive(Serialize)]
pub struct Seen {
    pub frame: Frame,
    /// What happened since the frame that it is compared with.
    pub caption: Caption,
    /// The last ones up to then.
    pub messages: Vec<EnvelopeCard>,
    /// What the last frames up to then have to say.
    pub story: Vec<StoryLine>,
    #[serde(skip)]
    pub drawings: Vec<RowDrawings>,
}

#[derive(Serialize)]
struct Object<'f> {
    version: u32,
    kind: &'static str,
    title: &'f str,
    protocol: &'f Card,
    transport: &'f str,
    seed: &'f str,
    frames: usize,
    verdict: &'f str,
    columns: &'f [ColumnCard],
    moments: &'f [Seen],
}

impl Figure {
    /// Plays a script to its end and looks at the moments. `seed` counts where the script has none.
    ///
    /// # Errors
    /// A script that is wrong, a run that does not end as it declares, or a moment that the run does not have.
    pub fn of(cx: &Context, text: &str, moments: &[Moment], seed: u64) -> Result<Self, FigureError> {
        let scenario = cx.read(text, None)?;
        let seed = scenario.seed.unwrap_or(seed);
        let measured = measure(&scenario, seed)?;
        if !measured.is_as_declared {
            return Err(FigureError::Untrue(measured.words));
        }
        let mut lab = cx.open(text, Some(&seed.to_string()))?;
        let limits = Limits { until_ms: scenario.end_ms(), events_max: FRAMES_MAX };
        while lab.run(limits)? == Progress::Behind {}
        let frames = moments.iter().map(|moment| frame_of(&mut *lab, moment, scenario.end_ms()));
        let frames = frames.collect::<Result<BTreeSet<usize>, _>>()?;
        let mut seen: Vec<Seen> = Vec::new();
        for frame in frames.iter().copied() {
            lab.seek(frame, None)?;
            // As in the page, a moment is compared with the one before it, and the first with the previous key frame.
            let since = seen.last().map_or_else(|| lab.neighbour(-1, Unit::Key), |before| before.frame.frame);
            let from = (frame + 1).saturating_sub(STORY_LINES_MAX).max(1);
            seen.push(Seen {
                frame: lab.frame(Some(since)),
                caption: lab.caption(since, frame),
                drawings: lab.drawings(since),
                messages: lab.messages(MESSAGES_MAX),
                story: lab.story(from, frame + 1 - from.min(frame + 1)),
            });
        }
        // Few fonts for reading have the coloured signs of a terminal.
        let verdict = measured.words.replace('✅', "✓").replace('❌', "✗");
        let claim = claim_of(&scenario, &measured);
        Ok(Self {
            setup: lab.setup(),
            appearance: lab.appearance(),
            frames: lab.status().frames,
            verdict,
            claim,
            moments: seen,
        })
    }

    /// The places of the columns that the table of a moment shows: those that hold something, or did at a moment before
    /// it. A detail is left out unless the script asks for it or it proves a failure; so are the zeros of a wide table.
    /// The element chooses alike, in `www/element/columns.js`.
    pub fn columns(&self, frame: &Frame) -> Vec<usize> {
        let columns = &self.setup.columns;
        let cells = |place: usize| {
            let so_far = self.moments.iter().filter(|seen| seen.frame.frame <= frame.frame);
            so_far.flat_map(|seen| &seen.frame.rows).filter_map(move |row| Some((row, row.cells.get(place)?)))
        };
        let lines = self.setup.script.lines().filter(|line| line.starts_with("expect"));
        let expected: Vec<&str> = lines.flat_map(str::split_whitespace).collect();
        let is_needed = |place: usize| {
            let is_failed = frame.rows.iter().any(|row| row.cells.get(place).is_some_and(|cell| cell.is_failed));
            is_failed || expected.contains(&columns[place].id)
        };
        let is_used = |place: usize| {
            cells(place).any(|(row, cell)| {
                !cell.values.is_empty() || cell.is_failed || (cell.is_changed && row.status_was.is_empty())
            })
        };
        let is_usual = |place: &usize| is_used(*place) && (!columns[*place].is_detail || is_needed(*place));
        let is_zero = |place: &usize| {
            !is_needed(*place)
                && cells(*place).all(|(_, cell)| !cell.is_failed && cell.values.iter().all(|value| value == "0"))
        };
        let mut places: Vec<usize> = (0..columns.len()).filter(is_usual).collect();
        // A single one is a count that has yet to begin.
        if places.len() > WIDE_COLUMNS && places.iter().copied().filter(is_zero).count() > 1 {
            places.retain(|place| !is_zero(place));
        }
        places
    }

    /// The whole as a JSON object, without a line's end.
    pub fn json(&self) -> String {
        to_json(&Object {
            version: JSON_VERSION,
            kind: "figure",
            title: &self.setup.title,
            protocol: &self.setup.protocol,
            transport: self.setup.transport,
            seed: &self.setup.seed,
            frames: self.frames,
            verdict: &self.verdict,
            columns: &self.setup.columns,
            moments: &self.moments,
        })
    }

    /// Where in the run a moment is, as the page says it.
    pub fn place(&self, frame: &Frame) -> String {
        format!("frame {} of {} · {}", frame.frame, self.frames, clock(frame.time_ms))
    }
}

/// What a document may say of a run that has ended as it declares.
fn claim_of(scenario: &Scenario, measured: &Measured) -> Option<String> {
    if scenario.expectations.is_empty() {
        return None;
    }
    if measured.given.standing != "broken" {
        return Some("This run holds.".to_owned());
    }
    let Some(fix) = scenario.fix() else { return Some("This run breaks.".to_owned()) };
    let word = |(id, is_on): (&str, bool)| format!("`{id}` {}", if is_on { "on" } else { "off" });
    Some(format!("This run breaks; with {} it holds.", fix.switches().map(word).collect::<Vec<_>>().join(", ")))
}

/// The frame of a moment.
fn frame_of(lab: &mut dyn Lab, moment: &Moment, end_ms: u64) -> Result<usize, FigureError> {
    let status = lab.status();
    let untrue = |words: String| Err(FigureError::Untrue(words));
    match *moment {
        Moment::Opening => Ok(lab.opening().min(status.frames)),
        Moment::End => Ok(status.frames),
        Moment::Frame(frame) if frame > status.frames => {
            untrue(format!("There is no frame {frame}: the run ends at frame {}.", status.frames))
        }
        Moment::Frame(frame) => Ok(frame),
        Moment::Time(at_ms) if at_ms > end_ms => {
            let (at, end) = (write_duration_ms(at_ms), write_duration_ms(end_ms));
            untrue(format!("There is no moment {at}: the run ends at {end}."))
        }
        Moment::Time(at_ms) => Ok(lab.frame_at(at_ms, Unit::All)),
        Moment::FirstFailure => {
            lab.seek(status.frames, None)?;
            let properties = lab.frame(None).properties;
            let broken = properties.iter().filter(|one| one.standing == "broken").filter_map(|one| one.frame);
            let first = broken.chain(status.outcome.frame).min();
            first
                .ok_or_else(|| FigureError::Untrue("There is no first failure: nothing breaks in this run.".to_owned()))
        }
        _ => Err(Diagnostic::plain("A figure cannot be placed by a condition: give a frame or a time.").into()),
    }
}

/// A virtual time as one reads it on a clock: "4.12 s", "2 min 03.5 s", "1 h 15 min".
fn clock(time_ms: f64) -> String {
    let seconds = time_ms / 1_000.0;
    let (minutes, hours) = ((seconds / 60.0).floor(), (seconds / 3_600.0).floor());
    if minutes < 1.0 {
        format!("{seconds:.2} s")
    } else if hours < 1.0 {
        let rest = ((seconds - minutes * 60.0) * 10.0).floor() / 10.0;
        format!("{minutes} min {rest:04.1} s")
    } else {
        match minutes - hours * 60.0 {
            0.0 => format!("{hours} h"),
            rest => format!("{hours} h {rest} min"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_read_as_on_the_page() {
        let clocks = [4_120.0, 123_560.0, 3_600_000.0, 4_500_000.0].map(clock);
        assert_eq!(clocks, ["4.12 s", "2 min 03.5 s", "1 h", "1 h 15 min"]);
    }
}
