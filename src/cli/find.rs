//! `find` and `check`: search for the shortest schedule that violates a property, and report what was proved.

use std::io::Write;
use std::path::PathBuf;

use consensus_lab_check::{Budget, Conclusion, Met};
use consensus_lab_engine::lab::checker::{Asked, Ending, Inquiry, Known, Searcher, scope, search};
use consensus_lab_engine::scenario::{CheckLines, Diagnostic, Shortest};
use serde::Serialize;

use super::files::{find_files, read_file, read_script};
use super::report::{JSON_VERSION, to_json, total_json};
use super::search_options::SearchOptions;
use super::system::Interrupt;
use super::{CallError, Context, Done, SEED};

/// So many states are looked at between two looks at whether somebody has had enough.
const SLICE: usize = 2_000;

/// Search for the shortest schedule that violates a property, and print it as a scenario
///
/// Exits with 0 if one is found and with 1 if not. When interrupted (Ctrl-C), prints what is proved so far.
#[derive(clap::Args)]
pub struct Find {
    /// Start at the end of this scenario instead of at one of the protocol's start states
    #[arg(value_name = "FILE")]
    script: Option<PathBuf>,
    /// Print the result as a JSON object
    #[arg(long = "json")]
    is_json: bool,
    #[command(flatten)]
    options: SearchOptions,
}

/// Run the search in each script's `check` line, and compare with its `expect shortest N` or `expect none`
///
/// When interrupted (Ctrl-C), prints what is proved so far.
#[derive(clap::Args)]
pub struct Check {
    /// Scenario files, or folders of .txt files
    #[arg(required = true, value_name = "FILE")]
    paths: Vec<PathBuf>,
    /// Print JSON lines: one per file, then the total
    #[arg(long = "json")]
    is_json: bool,
}

impl Find {
    pub fn execute(&self, cx: &Context, out: &mut dyn Write) -> Result<Done, CallError> {
        find(cx, self, out)
    }
}

impl Check {
    pub fn execute(&self, cx: &Context, out: &mut dyn Write) -> Result<Done, CallError> {
        check_all(cx, self, out)
    }
}

/// Searches, and prints what was found: a scenario, or a JSON object.
fn find(cx: &Context, find: &Find, out: &mut dyn Write) -> Result<Done, CallError> {
    let mut asked = find.options.asked();
    match &find.script {
        Some(path) => asked.script = read_file(path)?,
        None if asked.protocol.is_empty() => {
            return Err(CallError::Usage("Expected --protocol NAME or a script.".to_owned()));
        }
        None => {}
    }
    let stop = Interrupt::catch()?;
    let known = hunt(cx, &asked, &stop)?;
    let words = known.summary();
    let found = known.found.as_ref();
    if find.is_json {
        let lines = found.map(|found| found.lines.iter().map(|line| line.words.as_str()).collect());
        let line = FindLine {
            version: JSON_VERSION,
            kind: "find",
            protocol: known.protocol,
            off: &asked.off,
            on: &asked.on,
            ending: known.ending,
            words: &words,
            scope: &known.scope,
            proved: known.proved_lines,
            states: known.states,
            generated: known.generated,
            runs: known.runs,
            moves: known.moves,
            opening: known.opening,
            others: known.others,
            other: known.other.as_ref().map(|other| other.script.as_str()),
            met: known.met,
            property: found.and_then(|found| found.property),
            lines,
            script: found.map(|found| found.script.as_str()),
        };
        writeln!(out, "{}", to_json(&line))?;
    } else {
        write!(out, "# {words}\n{}", found.map_or("", |found| found.script.as_str()))?;
    }
    Ok(if found.is_some() { Done::Passed } else { Done::Failed })
}

/// What comes of a hunt, or is known when somebody has had enough.
pub fn hunt(cx: &Context, asked: &Asked, stop: &Interrupt) -> Result<Known, CallError> {
    let mut hunt = cx.hunt(asked).map_err(|diagnostic| CallError::Usage(diagnostic.to_string()))?;
    while !stop.is_requested() && !hunt.advance() {}
    Ok(hunt.known())
}

/// Searches as each script asks, and compares what is found with what it expects.
fn check_all(cx: &Context, check: &Check, out: &mut dyn Write) -> Result<Done, CallError> {
    let mut files = Vec::new();
    check.paths.iter().try_for_each(|path| find_files(path, &mut files))?;
    if files.is_empty() {
        return Err(CallError::Usage("There is no .txt file to check.".to_owned()));
    }
    let (mut done, mut passed) = (Done::Passed, 0);
    for path in &files {
        let checked = match read_script(path) {
            Ok(text) => check_one(cx, &text)?,
            Err(error) => Err(error),
        };
        let (standing, words) = match &checked {
            Ok((true, words)) => (Done::Passed, words.clone()),
            Ok((false, words)) => (Done::Failed, words.clone()),
            Err(diagnostic) => (Done::Mistaken, diagnostic.to_string()),
        };
        done = done.max(standing);
        passed += usize::from(standing == Done::Passed);
        let (file, is_passed) = (path.display().to_string(), standing == Done::Passed);
        if check.is_json {
            let line = CheckLine { version: JSON_VERSION, kind: "check", file, passed: is_passed, words };
            writeln!(out, "{}", to_json(&line))?;
        } else {
            writeln!(out, "{}  {file}: {words}", if is_passed { "passed" } else { "FAILED" })?;
        }
        out.flush()?;
    }
    let failed = files.len() - passed;
    if check.is_json {
        writeln!(out, "{}", total_json(passed, failed))?;
    } else {
        writeln!(out, "{passed} passed, {failed} failed")?;
    }
    Ok(done)
}

/// Whether a search finds what its script expects, and what it finds.
fn check_one(cx: &Context, text: &str) -> Result<Result<(bool, String), Diagnostic>, CallError> {
    let steps = Budget::ALL.map(Budget::word);
    let prepared = cx.read_asked(text, &steps).and_then(|(scenario, asked)| {
        let nothing = "The script asks nothing of a search: write a line like: check property ID timers 3";
        let asked = asked.ok_or_else(|| Diagnostic::plain(nothing))?;
        let scope = scope(&asked.steps)?;
        let CheckLines { properties, requests, reach, expected, .. } = asked;
        let inquiry = Inquiry { scope, properties, requests, reach, ..Inquiry::default() };
        Ok((search(&scenario, scenario.seed.unwrap_or(SEED), &inquiry)?, scope, expected))
    });
    let (mut search, scope, expected) = match prepared {
        Ok(prepared) => prepared,
        Err(diagnostic) => return Ok(Err(diagnostic)),
    };
    let conclusion = finish(&mut *search)?;
    let known = Known::of(&*search, scope);
    let (words, lines) = (known.summary(), known.found.as_ref().map(|found| found.lines.len() as u32));
    Ok(Ok(match expected {
        Some(Shortest::Lines(expected)) if conclusion != Conclusion::Shortest || lines != Some(expected) => {
            (false, format!("expected shortest {expected}: {words}"))
        }
        Some(Shortest::None) if conclusion != Conclusion::None => (false, format!("expected none: {words}")),
        Some(_) => (true, words),
        None => (lines.is_none() && conclusion != Conclusion::Differs, words),
    }))
}

#[derive(Serialize)]
struct CheckLine {
    version: u32,
    kind: &'static str,
    file: String,
    passed: bool,
    words: String,
}

/// Goes on until it ends, or until somebody has had enough: then what is proved so far counts.
fn finish(search: &mut dyn Searcher) -> Result<Conclusion, CallError> {
    let stop = Interrupt::catch()?;
    loop {
        if let Some(conclusion) = search.advance(SLICE) {
            return Ok(conclusion);
        }
        if stop.is_requested() {
            return Ok(search.judge());
        }
    }
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct FindLine<'f> {
    version: u32,
    kind: &'static str,
    protocol: &'static str,
    off: &'f [String],
    on: &'f [String],
    ending: Ending,
    words: &'f str,
    scope: &'f str,
    /// Up to so many lines nothing shorter breaks.
    proved: u32,
    states: u64,
    generated: u64,
    /// How many runs were disturbed.
    runs: u64,
    /// How many moves were made at random.
    moves: u64,
    opening: &'static str,
    /// How many schedules fail whatever the rule, and the script of the first.
    others: u64,
    other: Option<&'f str>,
    met: Met,
    property: Option<&'static str>,
    lines: Option<Vec<&'f str>>,
    script: Option<&'f str>,
}
