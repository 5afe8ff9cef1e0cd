//! Plays one scenario file for `run`, and formats the resulting [`Report`] as text, as JSON or as a JUnit test case.

use std::io::{self, Write};
use std::path::Path;

use consensus_lab_api::view::count_of;
pub use consensus_lab_host::to_json;
use quick_junit::{NonSuccessKind, TestCase, TestCaseStatus, TestSuite};
use serde::Serialize;

use super::context::{add_findings_of_run, as_notices};
use super::files::{as_script, composed};
use super::output::{fitted, one_line, write_styled};
use super::render::switched;
use super::run::Run;
use super::saved_run::{self, Replayed, Summary};
use super::system::shown;
use super::{Context, NAME, SEED, Status, explanation, tables};
use consensus_lab_api::erased::Erased;
use consensus_lab_api::view::Outcome;
use consensus_lab_engine::lab::{Explanation, swarm};
use consensus_lab_engine::lab::{check_stories, false_claims, written_tables};
use consensus_lab_engine::scenario::lesson::{LessonRun, is_lesson, read_lesson};
use consensus_lab_engine::scenario::{
    Diagnostic, Fix, Measured, Remarks, Scenario, Verdict, Violated, is_stored, measure_fully, play, restore_failure,
    saved_failure, without_impossible_actions,
};

/// The version of the JSON format. Adding a field keeps it; changing or removing one increments it.
pub const JSON_VERSION: u32 = 2;

/// The result of playing one file.
pub struct Report {
    file: String,
    pub done: Status,
    /// The script, if `--tables` prints the tables that it writes.
    story: Option<String>,
    outcome: Result<Played, Diagnostic>,
    /// Further errors and warnings about the script.
    others: Vec<Diagnostic>,
    /// The position and branches, if the file is a saved run.
    saved: Option<Summary>,
}

/// A scenario that was played.
struct Played {
    scenario: Scenario,
    seed: u64,
    /// `", seed 1"` where the script itself names none.
    seed_label: String,
    /// The frame after which steps are counted.
    start_frame: usize,
    measured: Measured,
    remarks: Remarks,
    explanation: Option<Explanation>,
}

impl Played {
    /// A warning for each missed deadline that a result with a tick would hide. An invariant would fail the script.
    fn unasserted_violations(&self) -> Vec<String> {
        let Self { scenario, measured, remarks, .. } = self;
        let holds = |outcome: &Outcome| outcome.status != "broken";
        let (run, violated) = match &measured.with_fix {
            None if holds(&measured.given) => ("The run", &remarks.violated),
            Some(fixed) if holds(fixed) => ("With the fix, the run", &remarks.violated_with_fix),
            _ => return Vec::new(),
        };
        let warning = |Violated { property, frame, message, .. }: &Violated| {
            format!(
                "{run} violates {property} at frame {frame}, which the script does not check: {}.",
                one_line(message)
            )
        };
        violated.iter().filter(|it| !it.is_safety && !it.is_declared(scenario)).map(warning).collect()
    }
}

/// Plays one file: a script, a saved run or an ITF export. A lesson has a report for each of its runs.
pub fn play_file(cx: &Context, run: &Run, path: &Path, text: &str) -> Vec<Report> {
    if !is_lesson(text) || saved_run::parse(text).is_some() || as_script(text).is_err() {
        return vec![play_run(cx, run, path, text)];
    }
    match read_lesson(&composed(text)) {
        Ok(lesson) => lesson.parts.iter().flatten().map(|one| play_lesson_run(cx, run, path, one)).collect(),
        Err(error) => vec![Report::refused(path, error)],
    }
}

/// A lesson's run may violate invariants without declaring so: its tables say what happens.
fn play_lesson_run(cx: &Context, run: &Run, path: &Path, lesson_run: &LessonRun) -> Report {
    let mut report = play_script(cx, run, path, &lesson_run.script, false);
    let is_as_written = run.seed.is_none() && run.transport.is_none() && run.rules.is_none();
    let (Ok(played), true) = (&mut report.outcome, is_as_written) else { return report };
    if played.scenario.verdict.is_none() && played.measured.given.status != "broken" {
        report.done = Status::Passed;
        played.measured.is_as_declared = true;
        played.measured.message = format!("“{}” is as its tables say", one_line(&played.scenario.title));
        played.explanation = played.explanation.take().filter(|_| run.is_explained);
    }
    match false_claims(lesson_run, &played.scenario, played.seed) {
        Ok(found) => {
            if !found.is_empty() {
                report.done = Status::Failed;
                played.measured.message = format!("“{}” is not as its tables say", one_line(&played.scenario.title));
            }
            report.others.extend(found);
            report.story = run.has_tables.then(|| lesson_run.script.clone());
            report
        }
        Err(error) => Report::refused(path, error),
    }
}

fn play_run(cx: &Context, run: &Run, path: &Path, text: &str) -> Report {
    match saved_run::parse(text).map(|saved| saved?.replay(cx)) {
        None => match (saved_run::exported_script(cx, text), as_script(text)) {
            (Some(script), _) => play_script(cx, run, path, &script, true),
            (None, Ok(script)) => play_script(cx, run, path, &script, is_stored(&script)),
            (None, Err(error)) => Report::refused(path, error),
        },
        Some(Ok(Replayed { script, summary, warnings })) => {
            let warning = |message| Diagnostic { is_warning: true, ..Diagnostic::plain(message) };
            let mut report = play_script(cx, run, path, &script, true);
            // Mere warnings about its script are of no use, since a saved run is not edited.
            let mut misread = cx.findings_as_written(&script, SEED);
            misread.retain(|finding| !finding.is_warning);
            as_notices(&mut misread);
            report.others = warnings.into_iter().map(warning).chain(misread).collect();
            if let Ok(Played { scenario, measured, remarks, .. }) = &mut report.outcome {
                // A user who crashes nodes by hand does not claim that the scenario's expectations still hold.
                let is_safe = remarks.violated.iter().all(|it| !it.is_safety || it.is_declared(scenario));
                if scenario.verdict.is_none() && run.rules.is_none() && !measured.is_as_declared && is_safe {
                    report.done = Status::Passed;
                    measured.message = measured.given.words.clone();
                }
                if summary.differs {
                    remarks.is_undecided = false;
                    report.done = Status::Failed;
                    measured.message = "the replay differs from the saved run".to_owned();
                } else if summary.is_unverified {
                    // A violation stays one.
                    remarks.is_undecided |= report.done == Status::Passed;
                    report.done = Status::Failed;
                    measured.message = "the replay could not be verified".to_owned();
                }
            }
            Report { saved: Some(summary), ..report }
        }
        Some(Err(error)) => Report::refused(path, error),
    }
}

/// If it `is_stored`, lines that cannot mean what they say get a warning in place of an error.
fn play_script(cx: &Context, run: &Run, path: &Path, text: &str, is_stored: bool) -> Report {
    let mut skipped = Vec::new();
    let mut has_own_tables = false;
    // With another seed or transport, an impossible line says nothing about the code.
    let is_as_written = run.seed.is_none() && run.transport.is_none();
    let mut outcome = prepare(cx, run, text).and_then(|(mut scenario, seed, seed_label)| {
        let mut measured = measure_fully(&scenario, seed);
        if measured.is_err() && run.rules.is_some() && play::<Erased>(&cx.read(text, run.transport)?, seed).is_ok() {
            (scenario, skipped) = without_impossible_actions(&scenario, seed)?;
            for why in &mut skipped {
                why.message.insert_str(0, "Skipped, because --rules makes it impossible: ");
                why.is_warning = true;
            }
            measured = measure_fully(&scenario, seed);
        } else if measured.is_err() && is_as_written && cx.plugin_file(scenario.module.protocol).is_some() {
            let replay = saved_failure::replay(text, scenario, seed)?;
            scenario = replay.scenario;
            skipped = replay.skipped;
            measured = Ok((replay.measured, replay.remarks));
        }
        let (measured, remarks) = measured?;
        if is_as_written && run.rules.is_some() {
            // Only a broken story has kept its tables.
            has_own_tables = !written_tables(&scenario, seed)?.is_empty();
        } else if is_as_written && measured.is_as_declared {
            check_stories(&scenario, seed)?;
            has_own_tables = !written_tables(&scenario, seed)?.is_empty();
        }
        let ids: Vec<&str> = scenario.info()?.columns.iter().map(|column| column.id).collect();
        run.layout.named(&ids)?;
        // With a plug-in, the file may be a failure that `test` has saved.
        let is_plugin = cx.plugin_file(scenario.module.protocol).is_some();
        let marked = if is_plugin { restore_failure(text) } else { text.to_owned() };
        let start_frame = explanation::start_frame(&marked, &scenario, seed);
        let explanation = needs_explanation(run, &measured, &remarks)
            .then(|| explanation::of_scenario(&scenario, seed, start_frame))
            .flatten();
        Ok(Played { scenario, seed, seed_label, start_frame, measured, remarks, explanation })
    });
    let mut others = cx.diagnose(text, run.transport);
    if let Ok(Played { scenario, seed, .. }) = &outcome
        && is_as_written
    {
        add_findings_of_run(scenario, text, *seed, &mut others);
    }
    if is_stored && cx.read(text, run.transport).is_ok() {
        as_notices(&mut others);
    }
    if let Err(first) = &outcome {
        others.retain(|other| other != first);
    } else if let Some(index) = others.iter().position(|other| !other.is_warning) {
        outcome = Err(others.remove(index));
    }
    let done = match &outcome {
        Ok(played) if played.measured.is_as_declared => Status::Passed,
        Ok(_) => Status::Failed,
        Err(_) => Status::Invalid,
    };
    // The author's tables describe the run as it is written, and no other.
    let is_story = run.has_tables && has_own_tables && (run.rules.is_some() || skipped.is_empty());
    let story = is_story.then(|| text.to_owned());
    others.extend(skipped);
    Report { file: shown(path), done, story, outcome, others, saved: None }
}

/// Prints a warning about a script that starts after line `offset` of the file `name`, on standard error.
pub fn print_warning(name: &str, offset: usize, warning: Diagnostic) {
    crate::output::print_error(&placed_warning(name, offset, warning));
}

/// The line that [`print_warning`] prints.
pub fn placed_warning(name: &str, offset: usize, warning: Diagnostic) -> String {
    let line = offset + warning.line.unwrap_or_default() as usize;
    format!("{name}:{line}: warning: {}", Diagnostic { line: None, ..warning })
}

/// An explanation plays the run again, so it is only sought where there is a failure.
fn needs_explanation(run: &Run, measured: &Measured, remarks: &Remarks) -> bool {
    let has_failure = measured.given.status == "broken" || !remarks.violated.is_empty();
    has_failure && (run.is_explained || !measured.is_as_declared || run.explains_declared())
}

/// Applies the options. Returns the scenario, its seed, and a label for the seed unless it is the script's own.
fn prepare(cx: &Context, run: &Run, text: &str) -> Result<(Scenario, u64, String), Diagnostic> {
    let mut scenario = cx.read(text, run.transport)?;
    if let Some(rules) = &run.rules {
        scenario.switch_story(&rules.replace(',', " "))?;
        scenario.verdict = None;
    }
    let (seed, seed_label) = match (run.seed, scenario.seed) {
        (None, Some(seed)) => (seed, String::new()),
        (seed, _) => (seed.unwrap_or(SEED), format!(", seed {}", seed.unwrap_or(SEED))),
    };
    Ok((scenario, seed, seed_label))
}

/// The JSON line of one scenario.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Line<'r> {
    version: u32,
    kind: &'static str,
    file: &'r str,
    passed: bool,
    outcome: &'static str,
    message: String,
    /// The first error in the script. If it is present, the fields of `run` are absent.
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<&'r Diagnostic>,
    /// Further errors and warnings.
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    others: &'r [Diagnostic],
    #[serde(skip_serializing_if = "Option::is_none")]
    saved: Option<&'r Summary>,
    #[serde(flatten, skip_serializing_if = "Option::is_none")]
    run: Option<RunOf<'r>>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct RunOf<'r> {
    title: &'r str,
    protocol: &'r str,
    transport: &'static str,
    /// A string, because a seed may exceed JavaScript's safe integer range.
    seed: String,
    declared: Option<&'static str>,
    /// The rules that fix the scenario when switched on. `fixed_without` lists those that fix it when switched off.
    fixed_by: &'r [String],
    fixed_without: &'r [String],
    warnings: Vec<String>,
    frames: usize,
    interventions: usize,
    assertions: Assertions<'r>,
    #[serde(skip_serializing_if = "Option::is_none")]
    assertions_with_fix: Option<Assertions<'r>>,
    violated: &'r [Violated],
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    violated_with_fix: &'r [Violated],
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    skipped_with_fix: &'r [Diagnostic],
    #[serde(skip_serializing_if = "Option::is_none")]
    explanation: Option<&'r Explanation>,
}

/// How a run has met its `expect` lines.
#[derive(Serialize)]
struct Assertions<'r> {
    status: &'static str,
    message: &'r str,
    frame: Option<usize>,
    expectations: Vec<Assertion<'r>>,
}

#[derive(Serialize)]
struct Assertion<'r> {
    line: u32,
    text: &'r str,
    status: &'static str,
    message: &'r str,
    frame: Option<usize>,
}

impl<'r> Assertions<'r> {
    fn of(outcome: &'r Outcome) -> Self {
        let expectations = outcome.expectations.iter().map(|expected| Assertion {
            line: expected.line,
            text: &expected.text,
            status: expected.status,
            message: &expected.words,
            frame: expected.frame,
        });
        Self {
            status: outcome.status,
            message: &outcome.words,
            frame: outcome.frame,
            expectations: expectations.collect(),
        }
    }
}

#[derive(Serialize)]
struct Total<T> {
    version: u32,
    kind: &'static str,
    #[serde(flatten)]
    counts: T,
}

impl Report {
    /// The report on a file that cannot be played.
    pub fn refused(path: &Path, error: Diagnostic) -> Self {
        let file = shown(path);
        Self { file, done: Status::Invalid, story: None, outcome: Err(error), others: Vec::new(), saved: None }
    }

    /// Writes the output of `--tables` and `--notes`, if one is requested. Each key frame is written as soon as it is made.
    pub fn write_transcript(&self, cx: &Context, run: &Run, out: &mut dyn Write) -> io::Result<()> {
        let played = self.outcome.as_ref().ok().filter(|_| run.has_tables || run.has_notes);
        let Some(Played { scenario, seed, start_frame, .. }) = played else { return Ok(()) };
        let line_of = |error: Diagnostic| one_line(&error.to_string()) + "\n";
        writeln!(out, "{}", fitted(&format!("{}\n", one_line(&scenario.title))))?;
        if let Some(script) = &self.story {
            let switched = |rules: &String| switched::script(cx, script, &rules.replace(',', " "), *seed);
            let script = run.rules.as_ref().map_or_else(|| Ok(script.clone()), switched);
            let lab = script.and_then(|script| cx.open(&script, Some(&seed.to_string())));
            let text = lab.and_then(|mut lab| tables::written(&mut *lab, scenario.end_ms(), *start_frame, &run.layout));
            write_styled(out, &text.unwrap_or_else(line_of))?;
        } else if run.has_tables
            && let Err(error) = tables::write_key_frames(scenario, *seed, *start_frame, &run.layout, out)?
        {
            write!(out, "{}", line_of(error))?;
        }
        if run.has_notes {
            write_styled(out, &fitted(&tables::notes(scenario, *seed).unwrap_or_else(line_of)))?;
        }
        writeln!(out)
    }

    /// Marks a run in which the plug-in failed. A property that throws looks violated, but the run proves nothing.
    pub fn blame_plugin(&mut self) {
        if let Ok(Played { measured, .. }) = &mut self.outcome {
            self.done = Status::Invalid;
            measured.message = "the plug-in failed".to_owned();
        }
    }

    /// Whether the script has ended as it declares.
    pub fn result(&self) -> swarm::Outcome {
        match (&self.outcome, self.done) {
            (Ok(played), Status::Passed) => played.measured.held(),
            (Ok(played), Status::Failed) if played.remarks.is_undecided => {
                swarm::Outcome::Undecided(swarm::Reason::GaveUp)
            }
            (Ok(_), _) => swarm::Outcome::Violated(()),
            (Err(_), _) => swarm::Outcome::Undecided(swarm::Reason::Invalid),
        }
    }

    /// The report as human-readable text.
    pub fn line(&self) -> String {
        let label = label(&self.result());
        let details = match &self.outcome {
            Ok(Played { measured, seed_label, .. }) => {
                format!(" ({}{seed_label})", count_of(measured.frames as u64, "frame"))
            }
            Err(_) => String::new(),
        };
        let warnings = self.outcome.as_ref().map(|played| played.scenario.config_warnings()).unwrap_or_default();
        let warnings = [self.unasserted_violations(), warnings].concat();
        let warnings: String = warnings.iter().map(|warning| format!("warning: {warning}\n")).collect();
        let other = |diagnostic: &Diagnostic| {
            let sign = if diagnostic.is_warning { "warning: " } else { "" };
            format!("{sign}{diagnostic}\n")
        };
        let others: String = self.others.iter().map(other).collect();
        let saved = self.saved.as_ref().map(Summary::line).unwrap_or_default();
        let explained = self.outcome.as_ref().ok().and_then(|played| played.explanation.as_ref());
        let explained = explained.map(|it| explanation::text(it, "        ")).unwrap_or_default();
        let message = match &self.outcome {
            Ok(played) => explanation::with_step(&self.message(), played.measured.given.frame, played.start_frame),
            Err(_) => self.message(),
        };
        format!("{label}  {}: {message}{details}\n{explained}{saved}{others}{warnings}", self.file)
    }

    /// The report as JSON, without a trailing newline.
    pub fn json(&self) -> String {
        let run =
            self.outcome.as_ref().ok().map(|Played { scenario, seed, measured, remarks, explanation, .. }| RunOf {
                title: &scenario.title,
                protocol: scenario.module.protocol,
                transport: scenario.module.transport.word(),
                seed: seed.to_string(),
                declared: scenario.verdict.as_ref().map(|verdict| verdict.declared_word()),
                fixed_by: fix_of(scenario).map_or(&[], |fix| &fix.by),
                fixed_without: fix_of(scenario).map_or(&[], |fix| &fix.without),
                warnings: scenario.config_warnings(),
                frames: measured.frames,
                interventions: measured.interventions,
                assertions: Assertions::of(&measured.given),
                assertions_with_fix: measured.with_fix.as_ref().map(Assertions::of),
                violated: &remarks.violated,
                violated_with_fix: &remarks.violated_with_fix,
                skipped_with_fix: &remarks.skipped_with_fix,
                explanation: explanation.as_ref(),
            });
        to_json(&Line {
            version: JSON_VERSION,
            kind: "scenario",
            file: &self.file,
            passed: self.done == Status::Passed,
            outcome: self.result().word(),
            message: self.message(),
            error: self.outcome.as_ref().err(),
            others: &self.others,
            saved: self.saved.as_ref(),
            run,
        })
    }

    fn unasserted_violations(&self) -> Vec<String> {
        self.outcome.as_ref().map(Played::unasserted_violations).unwrap_or_default()
    }

    fn message(&self) -> String {
        match &self.outcome {
            Ok(played) => played.measured.message.clone(),
            Err(diagnostic) => diagnostic.to_string(),
        }
    }
}

/// The fix that the scenario's verdict declares.
fn fix_of(scenario: &Scenario) -> Option<&Fix> {
    match scenario.verdict.as_ref()? {
        Verdict::Holds => None,
        Verdict::Broken(fix) => Some(fix),
    }
}

/// The word before the result of a file.
pub fn label(outcome: &swarm::Outcome) -> &'static str {
    match outcome {
        swarm::Outcome::Held(_) => "passed",
        swarm::Outcome::Violated(()) => "FAILED",
        swarm::Outcome::Undecided(swarm::Reason::Invalid) => "INVALID",
        swarm::Outcome::Undecided(_) => "UNDECIDED",
    }
}

/// The final JSON line, with the totals.
pub fn total_json(counts: impl Serialize) -> String {
    to_json(&Total { version: JSON_VERSION, kind: "total", counts })
}

/// A JUnit report with one test case per file. An invalid script is an error, a wrong outcome is a failure, and an
/// undecided one is skipped.
pub fn junit(reports: &[Report]) -> String {
    // XML forbids these two characters, and quick-junit lets them through.
    let valid = |text: &str| text.replace(['\u{fffe}', '\u{ffff}'], "\u{fffd}");
    let mut suite = TestSuite::new(NAME);
    for report in reports {
        let mut status = match report.done {
            Status::Passed => TestCaseStatus::success(),
            Status::Failed if report.result().reason().is_some() => TestCaseStatus::skipped(),
            Status::Failed => TestCaseStatus::non_success(NonSuccessKind::Failure),
            Status::Invalid => TestCaseStatus::non_success(NonSuccessKind::Error),
        };
        status.set_message(valid(&report.message()));
        let mut case = TestCase::new(valid(&report.file), status);
        case.set_classname(report.outcome.as_ref().map_or("script", |played| played.scenario.module.protocol));
        if !report.others.is_empty() || !report.unasserted_violations().is_empty() {
            case.set_system_err(valid(&report.line()));
        }
        suite.add_test_case(case);
    }
    quick_junit::Report::new(NAME).add_test_suite(suite).to_string().expect("writing to a string cannot fail")
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Command {
        #[command(flatten)]
        run: Run,
    }

    #[test]
    fn a_run_without_a_failure_is_not_played_again() {
        for args in [&["run", "a.txt"][..], &["run", "--json", "a.txt"], &["run", "--explain", "a.txt"]] {
            for (status, is_played_again) in [("open", false), ("holds", false), ("broken", true)] {
                let given = Outcome { status, words: String::new(), frame: None, expectations: Vec::new() };
                let measured = Measured {
                    is_as_declared: true,
                    message: String::new(),
                    given,
                    with_fix: None,
                    frames: 1,
                    interventions: 0,
                };
                let run = Command::parse_from(args).run;
                assert_eq!(
                    needs_explanation(&run, &measured, &Remarks::default()),
                    is_played_again,
                    "{args:?} {status}"
                );
            }
        }
    }
}
