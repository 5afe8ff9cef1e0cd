//! Plays a script and collects the data for a figure at the chosen moments, in the same types that the page renders.

use std::collections::BTreeSet;

use consensus_lab_api::node::write_duration_ms;
use consensus_lab_api::view::{ColumnInfo, EnvelopeInfo, Frame, ProtocolLabel, Setup, StoryLine, list_of};
use consensus_lab_engine::lab::card::{CardSource, TableCard, table_card};
use consensus_lab_engine::lab::failure_step::StepsKind;
use consensus_lab_engine::lab::{Caption, Explanation, Lab, Limits, Moment, Progress, Unit, WrittenTable};
use consensus_lab_engine::scenario::provenance::{counted_steps, is_found};
use consensus_lab_engine::scenario::{
    Diagnostic, Measured, Remarks, Scenario, Violated, measure_fully, restore_failure,
};
use serde::Serialize;

use super::super::explanation::{frame_label, rows, start_frame, with_step};
use super::super::report::to_json;
use super::recorded::TraceLook;
use super::{Context, FigureOptions, MOMENTS_MAX, View};

/// The version of the JSON format. Adding a field keeps it; changing or removing one increments it.
const JSON_VERSION: u32 = 1;
/// The maximum number of events per call to [`Lab::run`].
const FRAMES_MAX: usize = 1_000_000;
/// The maximum number of recent messages collected for a moment.
const MESSAGES_MAX: usize = 200;
/// How many messages a `show` line looks back, as on the page.
const SHOWN_MESSAGES_MAX: usize = 1_000;
/// How many tables lead up to the violation of a liveness property of the user's own code.
const LIVENESS_TABLES_MAX: usize = 11;
/// The number of frames in a space-time diagram, as on the page.
pub const STORY_LINES_MAX: usize = 40;

/// Why a figure could not be rendered.
#[derive(Debug)]
pub enum FigureError {
    /// The script or an option is invalid.
    Invalid(Diagnostic),
    /// The run contradicts its verdict or the document, or does not contain the requested moment.
    Mismatch(String),
}

impl From<Diagnostic> for FigureError {
    fn from(diagnostic: Diagnostic) -> Self {
        FigureError::Invalid(diagnostic)
    }
}

/// A finished run and the moments to show.
pub struct Figure {
    pub setup: Setup,
    /// The last frame of the run.
    pub frames: usize,
    /// The outcome as human-readable text.
    pub verdict: String,
    /// The sentence that a document may claim, in Markdown. `None` if the script has no expectations.
    pub claim: Option<String>,
    /// In frame order, without duplicates.
    pub moments: Vec<Capture>,
    /// Whether the explanation of the last moment has chosen the moments.
    pub explains_failure: bool,
    /// The script's own tables, if they are the moments.
    pub written: Vec<WrittenTable>,
    /// The frame after which steps are counted.
    pub start_frame: usize,
    /// `None` for a scenario.
    pub trace: Option<TraceLook>,
}

/// The data for one moment of a run.
#[derive(Serialize)]
pub struct Capture {
    pub frame: Frame,
    /// What happened since the frame that it is compared with.
    pub caption: Caption,
    /// How it happened, if the frame is a failure.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub explanation: Option<Explanation>,
    /// The most recent messages up to this frame.
    pub messages: Vec<EnvelopeInfo>,
    /// In a table that the script writes, the messages that its `show` lines name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shown: Option<Vec<EnvelopeInfo>>,
    /// Descriptions of the most recent frames up to this one.
    pub story: Vec<StoryLine>,
    #[serde(skip)]
    pub card: TableCard,
}

impl Capture {
    fn at(lab: &mut dyn Lab, since: usize, frame: usize, card: TableCard) -> Result<Self, Diagnostic> {
        lab.seek(frame, None)?;
        let from = (frame + 1).saturating_sub(STORY_LINES_MAX).max(1);
        Ok(Self {
            frame: lab.frame(Some(since)),
            caption: lab.caption(since, frame),
            explanation: None,
            card,
            messages: lab.messages(MESSAGES_MAX),
            shown: None,
            story: lab.story(from, frame + 1 - from.min(frame + 1)),
        })
    }

    /// As in the page, a moment is compared with the one before it, and the first with the frame `before`, or else with the
    /// previous key frame.
    pub fn of_frames(
        lab: &mut dyn Lab,
        before: Option<usize>,
        frames: BTreeSet<usize>,
        start: Option<usize>,
    ) -> Result<Vec<Self>, FigureError> {
        let mut captures: Vec<Self> = Vec::new();
        for frame in frames {
            lab.seek(frame, None)?;
            let since =
                captures.last().map(|last| last.frame.frame).or(before).unwrap_or_else(|| lab.neighbour(-1, Unit::Key));
            let explainer = lab.explainer(frame).filter(|explainer| explainer.summary().frame == frame);
            let explanation = explainer.and_then(|mut explainer| explainer.advance(usize::MAX));
            let card = table_card(lab, CardSource::Frame { since, frame }, &[], start);
            captures.push(Self { explanation, ..Self::at(lab, since, frame, card)? });
        }
        Ok(captures)
    }

    fn of_written(
        lab: &mut dyn Lab,
        tables: &[WrittenTable],
        index: usize,
        start: Option<usize>,
    ) -> Result<Self, Diagnostic> {
        let table = &tables[index];
        let card = table_card(lab, CardSource::Written(tables, index), &[], start);
        // A table that has none before it would mark every cell.
        let since = if table.since == 0 { table.frame } else { table.since };
        let mut capture = Self::at(lab, since, table.frame, card)?;
        capture.caption.headline.clone_from(&table.headline);
        capture.caption.text.clone_from(&table.text);
        let mut shown = lab.messages(SHOWN_MESSAGES_MAX);
        shown.retain(|message| table.messages.contains(&message.id));
        capture.shown = Some(shown);
        Ok(capture)
    }

    /// The tables of the latest failure up to `frame`, or else of the main one.
    fn of_failure(lab: &mut dyn Lab, frame: usize, start: Option<usize>) -> Result<Vec<Self>, FigureError> {
        let Some(explanation) = lab.explainer(frame).and_then(|mut explainer| explainer.advance(usize::MAX)) else {
            let message =
                "Nothing fails in this run, so the view “over-time” needs its moments in “at”, such as 2s,5s,end.";
            return Err(FigureError::Mismatch(message.to_owned()));
        };
        if !rows::shown(&explanation).is_empty() {
            return Self::of_steps(lab, &explanation, start);
        }
        let mut captures = Vec::new();
        for (index, table) in explanation.tables.iter().enumerate() {
            let card = table_card(lab, CardSource::Explained(&explanation, index), &[], start);
            let mut capture = Self::at(lab, table.since, table.frame, card)?;
            if !table.headline.is_empty() {
                capture.caption.headline.clone_from(&table.headline);
                capture.caption.columns.clone_from(&table.columns);
                capture.caption.text = format!("{} {}", table.text, table.instead).trim().to_owned();
            }
            capture.explanation = (table.frame == explanation.frame).then(|| explanation.clone());
            captures.push(capture);
        }
        Ok(captures)
    }

    /// A failure of the user's own code has the cards of its steps, as on the page, but not the debugger's list of them. A
    /// liveness property fails long after those, so the run's own tables show what has changed meanwhile.
    fn of_steps(lab: &mut dyn Lab, explanation: &Explanation, start: Option<usize>) -> Result<Vec<Self>, FigureError> {
        let is_liveness = explanation.steps_kind == StepsKind::Liveness;
        let mut frames = if is_liveness { lab.tables() } else { explanation.steps.iter().map(|it| it.frame).collect() };
        frames.retain(|frame| *frame < explanation.frame);
        let omitted = frames.len().saturating_sub(if is_liveness { LIVENESS_TABLES_MAX } else { MOMENTS_MAX - 1 });
        let before = is_liveness.then(|| frames[..omitted].last().copied().unwrap_or(0));
        let mut captures = Self::of_frames(lab, before, frames.drain(omitted..).collect(), start)?;
        let since = captures.last().map_or(explanation.frame.saturating_sub(1), |capture| capture.frame.frame);
        let card = table_card(lab, CardSource::Failure { since, explanation }, &[], start);
        captures
            .push(Self { explanation: Some(explanation.clone()), ..Self::at(lab, since, explanation.frame, card)? });
        Ok(captures)
    }
}

#[derive(Serialize)]
struct Object<'f> {
    version: u32,
    kind: &'static str,
    title: &'f str,
    protocol: &'f ProtocolLabel,
    transport: &'f str,
    seed: &'f str,
    frames: usize,
    verdict: &'f str,
    columns: &'f [ColumnInfo],
    moments: &'f [Capture],
}

impl Figure {
    /// Plays a script to its end and captures the chosen moments. The script starts after line `offset` of its file.
    ///
    /// # Errors
    /// The script is invalid, the run does not end as declared, or a moment does not exist in the run.
    pub fn of(cx: &Context, text: &str, options: &FigureOptions, offset: usize) -> Result<Self, FigureError> {
        let scenario = cx.read(text, None)?;
        let seed = scenario.seed.unwrap_or(options.seed);
        let (mut measured, remarks) = measure_fully(&scenario, seed)?;
        if scenario.expectations.is_empty() && scenario.verdict.is_none() {
            // Such a script claims nothing, and its figure names any violation.
            "ran to completion".clone_into(&mut measured.message);
        } else if !measured.is_as_declared && measured.given.status == "broken" && is_found(&restore_failure(text)) {
            // A failure that `test` has saved expects its property to hold, so that it passes once the code is fixed.
            "✗ the saved failure happens".clone_into(&mut measured.message);
        } else if !measured.is_as_declared {
            return Err(FigureError::Mismatch(mismatch_in_file(&measured, offset)));
        }
        let mut lab = cx.open(text, Some(&seed.to_string()))?;
        let limits = Limits { until_ms: scenario.end_ms(), events_max: FRAMES_MAX };
        while lab.run(limits)? == Progress::Behind {}
        let frames = options.moments().iter().map(|moment| frame_of(&mut *lab, moment, scenario.end_ms()));
        let frames = frames.collect::<Result<BTreeSet<usize>, _>>()?;
        let mut written = lab.written_tables()?;
        if options.moments.is_some() || options.is_real_time {
            written.clear();
        }
        let explains_failure = written.is_empty() && options.explains_failure();
        let start_frame = start_frame(text, &scenario, seed);
        let start = counted_steps(text).map(|_| start_frame);
        let mut moments = match frames.first() {
            _ if !written.is_empty() => (0..written.len())
                .map(|index| Capture::of_written(&mut *lab, &written, index, start))
                .collect::<Result<_, _>>()?,
            Some(frame) if explains_failure => Capture::of_failure(&mut *lab, *frame, start)?,
            _ => Capture::of_frames(&mut *lab, None, frames, start)?,
        };
        for explanation in moments.iter_mut().filter_map(|moment| moment.explanation.as_mut()) {
            explanation.start_frame = start_frame;
        }
        // Few text fonts have the emoji that the terminal output uses.
        let mut verdict =
            with_step(&measured.message, measured.given.frame, start_frame).replace('✅', "✓").replace('❌', "✗");
        if let Some(violated) = remarks.violated.iter().find(|it| it.is_safety && measured.given.status != "broken") {
            verdict += &format!(", but “{}” is violated at frame {}", violated.title, violated.frame);
        }
        let claim = claim_of(&scenario, &measured, &remarks);
        Ok(Self {
            setup: lab.setup(),
            frames: lab.status().frames,
            verdict,
            claim,
            moments,
            explains_failure,
            written,
            start_frame,
            trace: None,
        })
    }

    /// The view of the element that replaces it.
    pub fn view(&self, options: &FigureOptions) -> View {
        let has_own_tables = !self.written.is_empty() || self.trace.is_some();
        if options.view.is_none() && has_own_tables { View::OverTime } else { options.view() }
    }

    /// Serializes the figure as JSON, without a trailing newline.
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

    /// The frame number and time of a moment, formatted as on the page.
    pub fn place(&self, frame: &Frame) -> String {
        if self.trace.is_some_and(|trace| !trace.has_times) {
            return format!("frame {} of {}", frame.frame, self.frames);
        }
        if self.start_frame > 0 {
            return frame_label(frame.frame, self.start_frame);
        }
        let written_ms = self.written.iter().find(|table| table.frame == frame.frame).and_then(|table| table.time_ms);
        let place =
            format!("frame {} of {} · {}", frame.frame, self.frames, clock(written_ms.unwrap_or(frame.time_ms)));
        // A deadline may expire long after the last step.
        let mut failures = self.moments.iter().filter_map(|moment| moment.explanation.as_ref());
        match failures.find(|it| it.frame == frame.frame && it.time_ms > frame.time_ms).map(|it| clock(it.time_ms)) {
            Some(deadline) if deadline != clock(frame.time_ms) => format!("{place} to {deadline}"),
            _ => place,
        }
    }
}

/// Why a run does not end as declared, with the failed expectation's line counted from the start of the file.
fn mismatch_in_file(measured: &Measured, offset: usize) -> String {
    let moved = measured.given.expectations.iter().find_map(|expected| {
        let cited = |offset: usize| format!("line {}, “{}”", offset + expected.line as usize, expected.text);
        let (before, after) = measured.message.split_once(&cited(0))?;
        Some(format!("{before}{}{after}", cited(offset)))
    });
    moved.unwrap_or_else(|| measured.message.clone())
}

/// The sentence that a document may claim about a run that ended as declared.
fn claim_of(scenario: &Scenario, measured: &Measured, remarks: &Remarks) -> Option<String> {
    if scenario.expectations.is_empty() {
        return None;
    }
    if measured.given.status != "broken" {
        return Some(format!("This run holds{}.", exceptions(&remarks.violated)));
    }
    let Some(fix) = scenario.fix() else { return Some("This run breaks.".to_owned()) };
    let word = |(id, is_on): (&str, bool)| format!("`{id}` {}", if is_on { "on" } else { "off" });
    let switches = fix.switches().map(word).collect::<Vec<_>>().join(", ");
    Some(format!("This run breaks; with {switches} it holds{}.", exceptions(&remarks.violated_with_fix)))
}

/// Names the invariants that a run violates as its script declares.
fn exceptions(violated: &[Violated]) -> String {
    let ids: Vec<String> = violated.iter().filter(|it| it.is_safety).map(|it| format!("`{}`", it.property)).collect();
    if ids.is_empty() { String::new() } else { format!(", except for {}", list_of(&ids)) }
}

/// Resolves a moment to a frame number.
pub fn frame_of(lab: &mut dyn Lab, moment: &Moment, end_ms: u64) -> Result<usize, FigureError> {
    let status = lab.status();
    let mismatch = |message: String| Err(FigureError::Mismatch(message));
    match *moment {
        Moment::Opening => Ok(lab.initial_frame().min(status.frames)),
        Moment::End => Ok(status.frames),
        Moment::Frame(frame) if frame > status.frames => {
            mismatch(format!("There is no frame {frame}: the run ends at frame {}.", status.frames))
        }
        Moment::Frame(frame) => Ok(frame),
        Moment::Time(at_ms) if at_ms > end_ms => {
            let at = write_duration_ms(at_ms);
            let end = write_duration_ms(end_ms);
            mismatch(format!("There is no moment {at}: the run ends at {end}."))
        }
        Moment::Time(at_ms) => Ok(lab.frame_at(at_ms, Unit::All)),
        Moment::FirstFailure => lab
            .main_failure()
            .or(status.outcome.frame)
            .ok_or_else(|| FigureError::Mismatch("There is no first failure: nothing fails in this run.".to_owned())),
        _ => Err(Diagnostic::plain("A figure cannot be placed by a condition: give a frame or a time.").into()),
    }
}

/// Formats a virtual time: "4.12 s", "2 min 03.5 s", "1 h 15 min".
fn clock(time_ms: f64) -> String {
    let seconds = time_ms / 1_000.0;
    let minutes = (seconds / 60.0).floor();
    let hours = (seconds / 3_600.0).floor();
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
    fn times_are_formatted_as_on_the_page() {
        let clocks = [4_120.0, 123_560.0, 3_600_000.0, 4_500_000.0].map(clock);
        assert_eq!(clocks, ["4.12 s", "2 min 03.5 s", "1 h", "1 h 15 min"]);
    }
}
