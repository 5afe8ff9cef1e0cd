//! What became of each scenario file: a file's text comes in, a [`Report`] goes out, as a line for people, as a JSON
//! object or as a case of a JUnit report.

use std::path::Path;

use quick_junit::{NonSuccessKind, TestCase, TestCaseStatus, TestSuite};
use serde::Serialize;

use super::files::composed;
use super::run::Run;
use super::saved_run::{self, Replayed, Summary};
use super::{Context, Done, NAME, SEED, tables};
use consensus_lab_api::view::Outcome;
use consensus_lab_engine::scenario::{Diagnostic, Fix, Measured, Scenario, Verdict, measure};

/// The version of the JSON objects. Fields are added without a new one; one that changes or goes makes a new one.
pub const JSON_VERSION: u32 = 1;

/// What became of one file.
pub struct Report {
    file: String,
    pub done: Done,
    /// The tables of its key frames, where they are wanted.
    pub tables: Option<String>,
    outcome: Result<Played, Diagnostic>,
    /// What else is wrong with the script, and what it may not mean.
    others: Vec<Diagnostic>,
    /// Where a saved run stood, if the file is one.
    saved: Option<Summary>,
}

/// A scenario that was played.
struct Played {
    scenario: Scenario,
    seed: u64,
    /// `", seed 1"` where the script itself names none.
    seed_words: String,
    measured: Measured,
}

/// Plays one file: a script or a saved run.
pub fn play_file(cx: &Context, run: &Run, path: &Path, text: &str) -> Report {
    match saved_run::parse(text).map(|saved| saved?.replay(cx)) {
        None => play_script(cx, run, path, &composed(text)),
        Some(Ok(Replayed { script, summary, warnings })) => {
            let warning = |message| Diagnostic { is_warning: true, ..Diagnostic::plain(message) };
            let others = warnings.into_iter().map(warning).collect();
            let mut report = Report { others, ..play_script(cx, run, path, &script) };
            if let Ok(Played { scenario, measured, .. }) = &mut report.outcome {
                // A user who crashes nodes by hand does not claim that the scenario's expectations still hold.
                if scenario.verdict.is_none() && run.rules.is_none() && !measured.is_as_declared {
                    (report.done, measured.words) = (Done::Passed, measured.given.words.clone());
                }
                if summary.differs {
                    (report.done, measured.words) = (Done::Failed, "it does not play as it was saved".to_owned());
                }
            }
            Report { saved: Some(summary), ..report }
        }
        Some(Err(error)) => Report::refused(path, error),
    }
}

fn play_script(cx: &Context, run: &Run, path: &Path, text: &str) -> Report {
    let outcome = prepare(cx, run, text).and_then(|(scenario, seed, seed_words)| {
        let measured = measure(&scenario, seed)?;
        Ok(Played { scenario, seed, seed_words, measured })
    });
    let done = match &outcome {
        Ok(played) if played.measured.is_as_declared => Done::Passed,
        Ok(_) => Done::Failed,
        Err(_) => Done::Mistaken,
    };
    let is_told = run.has_tables || run.has_notes;
    let tables = outcome.as_ref().ok().filter(|_| is_told).map(|Played { scenario, seed, .. }| {
        let text = |made: Result<String, Diagnostic>| made.unwrap_or_else(|error| format!("{error}\n"));
        let tables = run.has_tables.then(|| text(tables::key_frames(scenario, *seed)));
        let notes = run.has_notes.then(|| text(tables::notes(scenario, *seed)));
        format!("{}\n\n{}{}\n", scenario.title, tables.unwrap_or_default(), notes.unwrap_or_default())
    });
    let mut others = cx.diagnose(text, run.transport);
    others
        .retain(|diagnostic| diagnostic.is_warning || outcome.as_ref().err().is_some_and(|first| first != diagnostic));
    Report { file: path.display().to_string(), done, tables, outcome, others, saved: None }
}

/// The scenario as it is to be played, its seed, and the seed in words where the script has none.
fn prepare(cx: &Context, run: &Run, text: &str) -> Result<(Scenario, u64, String), Diagnostic> {
    let mut scenario = cx.read(text, run.transport)?;
    if let Some(rules) = &run.rules {
        scenario.switch_rules(&rules.replace(',', " "))?;
        scenario.verdict = None;
    }
    let (seed, words) = match (run.seed, scenario.seed) {
        (None, Some(seed)) => (seed, String::new()),
        (seed, _) => (seed.unwrap_or(SEED), format!(", seed {}", seed.unwrap_or(SEED))),
    };
    Ok((scenario, seed, words))
}

/// One object a scenario.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Line<'r> {
    version: u32,
    kind: &'static str,
    file: &'r str,
    passed: bool,
    words: String,
    /// What is wrong with the script; then there is nothing of what follows.
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<&'r Diagnostic>,
    /// What else is wrong with it, and what it may not mean.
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
    /// As text: a seed may be larger than what JavaScript's numbers hold.
    seed: String,
    declared: Option<&'static str>,
    /// The rules that mend it when they are switched on, and those when they are switched off.
    fixed_by: &'r [String],
    fixed_without: &'r [String],
    warnings: Vec<String>,
    frames: usize,
    disturbances: usize,
    given: &'r Outcome,
    #[serde(skip_serializing_if = "Option::is_none")]
    mended: Option<&'r Outcome>,
}

#[derive(Serialize)]
struct Total {
    version: u32,
    kind: &'static str,
    passed: usize,
    failed: usize,
}

impl Report {
    /// The report on a file that cannot be played.
    pub fn refused(path: &Path, error: Diagnostic) -> Self {
        let file = path.display().to_string();
        Self { file, done: Done::Mistaken, tables: None, outcome: Err(error), others: Vec::new(), saved: None }
    }

    /// What became of it, for people.
    pub fn line(&self) -> String {
        let standing = if self.done == Done::Passed { "passed" } else { "FAILED" };
        let details = match &self.outcome {
            Ok(Played { measured, seed_words, .. }) => format!(" ({} frames{seed_words})", measured.frames),
            Err(_) => String::new(),
        };
        let warnings = self.outcome.as_ref().map(|played| played.scenario.hindrances()).unwrap_or_default();
        let warnings: String = warnings.iter().map(|words| format!("warning: {words}\n")).collect();
        let other = |diagnostic: &Diagnostic| {
            let sign = if diagnostic.is_warning { "warning: " } else { "" };
            format!("{sign}{diagnostic}\n")
        };
        let others: String = self.others.iter().map(other).collect();
        let saved = self.saved.as_ref().map(Summary::line).unwrap_or_default();
        format!("{standing}  {}: {}{details}\n{saved}{others}{warnings}", self.file, self.words())
    }

    /// What became of it, as a JSON object without a line's end.
    pub fn json(&self) -> String {
        let run = self.outcome.as_ref().ok().map(|Played { scenario, seed, measured, .. }| RunOf {
            title: &scenario.title,
            protocol: scenario.module.protocol,
            transport: scenario.module.transport.word(),
            seed: seed.to_string(),
            declared: scenario.verdict.as_ref().map(|verdict| verdict.declared_word()),
            fixed_by: fix_of(scenario).map_or(&[], |fix| &fix.by),
            fixed_without: fix_of(scenario).map_or(&[], |fix| &fix.without),
            warnings: scenario.hindrances(),
            frames: measured.frames,
            disturbances: measured.disturbances,
            given: &measured.given,
            mended: measured.mended.as_ref(),
        });
        to_json(&Line {
            version: JSON_VERSION,
            kind: "scenario",
            file: &self.file,
            passed: self.done == Done::Passed,
            words: self.words(),
            error: self.outcome.as_ref().err(),
            others: &self.others,
            saved: self.saved.as_ref(),
            run,
        })
    }

    fn words(&self) -> String {
        match &self.outcome {
            Ok(played) => played.measured.words.clone(),
            Err(diagnostic) => diagnostic.to_string(),
        }
    }
}

/// What its verdict says mends it.
fn fix_of(scenario: &Scenario) -> Option<&Fix> {
    match scenario.verdict.as_ref()? {
        Verdict::Holds => None,
        Verdict::Broken(fix) => Some(fix),
    }
}

/// The last JSON object of a call.
pub fn total_json(passed: usize, failed: usize) -> String {
    to_json(&Total { version: JSON_VERSION, kind: "total", passed, failed })
}

/// An object on a line of its own, without the line's end.
pub fn to_json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("texts, numbers and lists always have a JSON form")
}

/// A JUnit report with one test case per file. An invalid script is an error, and a wrong outcome is a failure.
pub fn junit(reports: &[Report]) -> String {
    // XML forbids these two characters, and quick-junit lets them through.
    let valid = |text: &str| text.replace(['\u{fffe}', '\u{ffff}'], "\u{fffd}");
    let mut suite = TestSuite::new(NAME);
    for report in reports {
        let mut status = match report.done {
            Done::Passed => TestCaseStatus::success(),
            Done::Failed => TestCaseStatus::non_success(NonSuccessKind::Failure),
            Done::Mistaken => TestCaseStatus::non_success(NonSuccessKind::Error),
        };
        status.set_message(valid(&report.words()));
        let mut case = TestCase::new(valid(&report.file), status);
        case.set_classname(report.outcome.as_ref().map_or("script", |played| played.scenario.module.protocol));
        if !report.others.is_empty() {
            case.set_system_err(valid(&report.line()));
        }
        suite.add_test_case(case);
    }
    quick_junit::Report::new(NAME).add_test_suite(suite).to_string().expect("writing to a string cannot fail")
}
