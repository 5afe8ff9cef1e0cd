//! `go`: checks a student's Raft for the labs of MIT 6.5840, unedited (`docs/handbook/go.md`).
//!
//! `adapter` is Go. It builds the student's package into a WASI plug-in, and has the checks. The Rust modules stand in
//! for the course's tester. Nothing outside this folder knows of Go or of the course.

mod follow_up;
mod page;
mod plan;
mod play;
mod report;
mod saved;
mod search;
mod shrink;
mod tester;
mod toolchain;
mod totals;

use std::io::{self, IsTerminal, Write};
use std::num::{NonZeroU64, NonZeroUsize};
use std::path::PathBuf;
use std::time::Instant;

use crate::output::print_error;
use crate::report::{JSON_VERSION, to_json};
use crate::search_options::duration_ms;
use crate::system::Interrupt;
use crate::{CallError, Context, Plugins, SEED, Status, args, lanes};
use plan::{Part, Scope};
use play::{PROTOCOL, Stage};
use report::{Finding, Report, Times};
use saved::Failure;
use search::Search;
use toolchain::Built;
use totals::Totals;

const TIME_LIMIT_MS: u64 = 60_000;
/// When the shrinking of the plan, and that of the script, end on a slow machine.
const SHRINK_MS_MAX: [u64; 2] = [35_000, 45_000];
const FIELDS: [&str; 7] = ["currentTerm", "votedFor", "role", "log", "commitIndex", "lastIncludedIndex", "matchIndex"];

/// Find bugs in your Go Raft for the labs of MIT 6.5840 (6.824), without editing it
///
/// Needs Go 1.24 or newer. Nothing is written into your folder, and nothing leaves this machine.
#[derive(clap::Args)]
pub struct Go {
    /// Your lab repository, or any folder in it
    #[arg(default_value = ".")]
    folder: PathBuf,
    /// Check up to this part of the lab; A to D work too [default: all that seem implemented]
    #[arg(long, ignore_case = true)]
    part: Option<Part>,
    /// Add faults that the course's tester lacks: slow and duplicated requests, one-way cuts, crashes inside a step
    #[arg(long = "harsh")]
    is_harsh: bool,
    /// Search for this long [default: 60s, or no limit with --runs]
    #[arg(long = "time-limit", value_name = "TIME", value_parser = duration_ms)]
    time_limit_ms: Option<u64>,
    /// Stop once this many runs are done
    #[arg(long, value_name = "N")]
    runs: Option<NonZeroU64>,
    /// Another seed gives other runs
    #[arg(long, value_name = "N", value_parser = args::seed, default_value_t = SEED, allow_negative_numbers = true)]
    seed: u64,
    /// The most threads; the same failure is found with any number [default: one per CPU]
    #[arg(long, value_name = "N")]
    threads: Option<NonZeroUsize>,
    /// Say which of your fields is one of the paper's, as in currentTerm=epoch; may be repeated
    #[arg(long = "field", value_name = "NAME=FIELD", value_parser = field, value_delimiter = ',')]
    fields: Vec<(String, String)>,
    /// Set an environment variable for your code, as in VERBOSE=1; may be repeated
    #[arg(long, value_name = "NAME=VALUE", value_parser = pair)]
    env: Vec<(String, String)>,
    /// Do not try the saved failures first
    #[arg(long = "fresh")]
    is_fresh: bool,
    /// Print the result as one line of JSON
    #[arg(long = "json")]
    is_json: bool,
}

fn pair(word: &str) -> Result<(String, String), String> {
    let (name, value) = word.split_once('=').filter(|it| !it.0.is_empty()).ok_or("expected a name, “=” and a value")?;
    Ok((name.to_owned(), value.to_owned()))
}

fn field(word: &str) -> Result<(String, String), String> {
    let known = pair(word).ok().filter(|(name, _)| FIELDS.contains(&name.as_str()));
    known.ok_or_else(|| format!("expected NAME=FIELD, where NAME is one of {}", FIELDS.join(", ")))
}

fn ms_since(start: Instant) -> u64 {
    start.elapsed().as_millis() as u64
}

impl Go {
    pub fn execute(&self, cx: &Context, plugins: &dyn Plugins, out: &mut dyn Write) -> Result<Status, CallError> {
        match self.check(cx, plugins, out) {
            Err(CallError::Usage(error)) if self.is_json => {
                let line = serde_json::json!({ "version": JSON_VERSION, "kind": "go", "passed": false, "error": { "message": error } });
                writeln!(out, "{line}")?;
                Err(CallError::Usage(error))
            }
            outcome => outcome,
        }
    }

    fn check(&self, cx: &Context, plugins: &dyn Plugins, out: &mut dyn Write) -> Result<Status, CallError> {
        let began = Instant::now();
        let interrupt = Interrupt::catch()?;
        let on_first_use = || print_error("Building. The first time, this takes about half a minute.");
        let built = lanes::shared(|| toolchain::build(&self.folder, [&self.fields, &self.env], on_first_use));
        if interrupt.is_requested() {
            return Err(CallError::Usage("The build was interrupted. Run the command again.".to_owned()));
        }
        let built: Built = built.map_err(CallError::Usage)?;
        let own_prefix = format!("{}: ", built.module().display());
        let unloaded = |why: String| {
            CallError::Usage(format!("Your package cannot start: {}", why.trim_start_matches(&own_prefix)))
        };
        let cx = &Context::new(&plugins.register(&cx.registry, &[built.module()]).map_err(unloaded)?);
        let scope = self.scope(cx, &built)?;
        let stage = Stage { cx, scope, is_stopped: &|| interrupt.is_requested() };
        let mut report = Report {
            version: JSON_VERSION,
            kind: "go",
            passed: true,
            package: &built.package,
            scope,
            unimplemented: &built.missing,
            seed: self.seed.to_string(),
            is_interrupted: false,
            totals: Totals::default(),
            real_ms: Times { build: ms_since(began), ..Times::default() },
            saved: Vec::new(),
            warnings: Vec::new(),
            failure: None,
        };
        let failure = self.retry_saved(stage, &built, &mut report).or_else(|| self.search(stage, &built, &mut report));
        report.is_interrupted = interrupt.is_requested();
        report.warnings =
            plugins.warnings().iter().map(|it| it.replace(&format!("{own_prefix}warning: "), "")).collect();
        if let Some(failure) = &failure {
            failure.save(&built.module()).unwrap_or_else(|why| report.warnings.push(why));
        }
        interrupt.release();
        match failure.as_ref().and_then(|failure| Some((failure, failure.record.violation.as_ref()?))) {
            Some((failure, violation)) if violation.is_limit() => {
                return Err(limit_error(failure, &violation.text, &report.warnings));
            }
            Some((failure, violation)) => {
                report.passed = false;
                report.failure = Some(Finding::new(cx, failure, violation));
            }
            None if report.totals.runs == report.totals.undecided_runs => return Err(unchecked_error(&report)),
            None => {}
        }
        if self.is_json {
            writeln!(out, "{}", to_json(&report))?;
        } else {
            report.write(out)?;
            out.flush()?;
            if let Some(finding) = &report.failure
                && !report.is_interrupted
                && page::is_wanted()
            {
                page::open(finding);
            }
        }
        Ok(if report.passed { Status::Passed } else { Status::Failed })
    }

    /// Decides what to check, and says so.
    fn scope(&self, cx: &Context, built: &Built) -> Result<Scope, CallError> {
        let missing = built.missing.first_key_value();
        let implemented = missing.map_or(Part::Snapshots, |(part, _)| Part::ALL[(*part as usize).saturating_sub(1)]);
        let part = self.part.unwrap_or(implemented);
        let parts: Vec<&str> = Part::ALL[..=part as usize].iter().map(|part| part.word()).collect();
        let mut lines = vec![format!("Checking {}: {}.", built.package, parts.join(", "))];
        if let Some((next, why)) = missing
            && part >= implemented
        {
            let advice =
                if part == implemented { format!(" --part {} checks it anyway.", next.word()) } else { String::new() };
            lines.push(format!("The part “{}” seems unimplemented: {why}.{advice}", next.word()));
        }
        lines.extend(built.notes.iter().cloned());
        let info = cx
            .registry
            .info(PROTOCOL)
            .ok_or_else(|| CallError::Usage("The module is not the adapter's.".to_owned()))?;
        if info.summary.contains("--field") && part >= Part::Log {
            lines.push(info.summary.to_owned());
        }
        if !lanes::is_helper() {
            print_error(&lines.join("\n"));
        }
        Ok(Scope { part, is_harsh: self.is_harsh })
    }

    fn retry_saved(&self, stage: Stage<'_>, built: &Built, report: &mut Report<'_>) -> Option<Failure> {
        if self.is_fresh || lanes::is_helper() {
            return None;
        }
        for number in saved::numbers(&built.work) {
            let mut retried = saved::retry(stage, &built.work, number);
            print_error(&retried.words);
            let failure = retried.failure.take();
            report.saved.push(retried);
            if failure.is_some() {
                return failure;
            }
        }
        None
    }

    fn search(&self, stage: Stage<'_>, built: &Built, report: &mut Report<'_>) -> Option<Failure> {
        let until = |began, ms| move || ms_since(began) >= ms || (stage.is_stopped)();
        let began = Instant::now();
        let limit_ms = self.time_limit_ms.unwrap_or(if self.runs.is_some() { u64::MAX } else { TIME_LIMIT_MS });
        let search = Search {
            stage: Stage { is_stopped: &until(began, limit_ms), ..stage },
            unhurried: Stage { is_stopped: &|| false, ..stage },
            seed: self.seed,
            runs_max: self.runs.map_or(u64::MAX, NonZeroU64::get),
            threads: self.threads.map_or_else(lanes::available, NonZeroUsize::get).min(lanes::LANES_MAX),
        };
        let mut progress = Progress { began, next_ms: 0, is_terminal: io::stderr().is_terminal() };
        let failing = search.run(&mut report.totals, &mut |totals| progress.show(totals));
        progress.end();
        report.real_ms.search = ms_since(began);
        let mut trial = failing?;
        if !trial.record.violation.as_ref()?.is_limit() {
            print_error(&format!("Run {} fails. Shrinking it; Ctrl-C shows it as it is.", report.totals.runs));
            let began = Instant::now();
            let ends = SHRINK_MS_MAX.map(|ms| until(began, ms));
            trial = shrink::shrunk([0, 1].map(|index| Stage { is_stopped: &ends[index], ..stage }), trial);
            report.real_ms.shrink = ms_since(began);
        }
        Some(Failure::new(&built.work, &trial.script.text(trial.record.end_ms), trial.record))
    }
}

fn limit_error(failure: &Failure, text: &str, warnings: &[String]) -> CallError {
    let advice = [
        ("out of memory", "\nLook for a slice or a number of goroutines that grows without end, or a huge buffer."),
        ("out of fuel", "\nLook for a goto, or for goroutines that wake each other without ever sleeping."),
        ("stack overflow", "\nLook for a function that calls itself without end."),
        ("oversized", "\nLook for a loop that sends calls or appends entries without waiting."),
    ];
    let advice = advice.iter().find(|(sign, _)| text.contains(sign)).map_or("", |(_, advice)| advice);
    let warnings: String = warnings.iter().map(|warning| format!("warning: {warning}\n")).collect();
    let [module, script] = [saved::MODULE, saved::SCRIPT].map(|name| failure.folder.join(name).display().to_string());
    CallError::Usage(format!(
        "{warnings}The lab cannot go on with this code: {}{advice}\nThis is no verdict on your Raft. To see the run up to there:\n  {}",
        text.trim_start_matches("The plug-in failed: "),
        page::command(&module, &script)
    ))
}

fn unchecked_error(report: &Report<'_>) -> CallError {
    let why = match report.totals.runs {
        0 if report.is_interrupted => "it was interrupted. Run the command again",
        0 => "the time was up. Give it a longer --time-limit",
        _ => "no leader accepted a command, or the servers sent without pause. Check Start, or try --part elections",
    };
    CallError::Usage(format!("No run was checked to its end: {why}."))
}

/// One line that is rewritten in a terminal, and otherwise a line now and then.
struct Progress {
    began: Instant,
    next_ms: u64,
    is_terminal: bool,
}

impl Progress {
    fn show(&mut self, totals: &Totals) {
        let now_ms = ms_since(self.began);
        if now_ms >= self.next_ms {
            let (start, end, period_ms) = if self.is_terminal { ("\r", "", 200) } else { ("", "\n", 10_000) };
            let seconds = now_ms / 1_000;
            let runs = totals.runs;
            let simulated = totals.simulated_ms / 1_000;
            _ = write!(
                io::stderr(),
                "{start}Searching for {seconds} s: {runs} runs, {simulated} s of simulated time{end}"
            );
            self.next_ms = now_ms + period_ms;
        }
    }

    fn end(&self) {
        if self.is_terminal {
            print_error("");
        }
    }
}
