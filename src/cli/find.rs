//! `find`: searches for the shortest schedule that violates a property, and reports what was proved.

use std::io::Write;
use std::path::PathBuf;

use consensus_lab_check::{Budget, Coverage, Tuning};
use consensus_lab_engine::lab::Explanation;
use consensus_lab_engine::lab::checker::{Bounds, Ending, Injection, Report, Sampling, Search, StartState};
use consensus_lab_engine::lab::swarm::{Outcome, Reason, Tally};
use consensus_lab_engine::scenario::Diagnostic;
use consensus_lab_engine::session::{self, Conclusion, Session, Verdict};
use serde::Serialize;

use super::counterexamples::EachRule;
use super::files::{find_files, read_script, read_start_script};
use super::output_file::OutputOption;
use super::plugins::TrustOption;
use super::report::{JSON_VERSION, label, to_json, total_json};
use super::search_options::SearchOptions;
use super::supervisor::{Stop, Supervisor};
use super::system::shown;
use super::{CallError, Context, Plugins, SEED, Status, args, explanation, lanes};

/// The width at which the text of a report is wrapped.
const COLUMNS: usize = 116;

/// Search for the shortest run that fails, for example without a rule, and print it as a script
///
/// Exits with 0 if one is found and with 1 if not; with --check, with 0 if every search ends as its script expects. At
/// the time limit, on Ctrl-C and on SIGTERM, prints what is known.
#[derive(clap::Args)]
pub struct Find {
    /// Start at the end of this script instead of at one of the protocol's start states. With --check: scripts, or
    /// folders of .txt files
    #[arg(value_name = "FILE")]
    pub paths: Vec<PathBuf>,
    /// Run the search that each script's `check` line describes, and compare with its `expect shortest N` or `expect none`
    #[arg(long = "check", requires = "paths", conflicts_with_all = SearchOptions::OF_QUERY)]
    #[arg(conflicts_with_all = ["output", "seed", "is_trusted"])]
    pub is_check: bool,
    /// Print the result as a line of JSON; with --check one per file, then the total
    #[arg(long = "json")]
    pub is_json: bool,
    #[command(flatten)]
    pub output: OutputOption,
    /// The seed of the random timed runs and the wide walks
    #[arg(long, value_name = "N", value_parser = args::seed, default_value_t = SEED)]
    seed: u64,
    #[command(flatten)]
    pub(crate) trust: TrustOption,
    #[command(flatten)]
    pub(crate) options: SearchOptions,
    #[command(flatten)]
    each_rule: EachRule,
}

impl Find {
    pub fn execute(&self, cx: &Context, plugins: &dyn Plugins, out: &mut dyn Write) -> Result<Status, CallError> {
        match self.each_rule.with(&self.options) {
            Some(counterexamples) => counterexamples.execute(cx, out),
            None if self.is_check => check_all(cx, self, out),
            None => find(cx, self, plugins, out),
        }
    }
}

/// Runs the search and prints the result as a scenario or a JSON object.
fn find(cx: &Context, find: &Find, plugins: &dyn Plugins, out: &mut dyn Write) -> Result<Status, CallError> {
    let mut config = find.options.config();
    match find.paths.as_slice() {
        [path] => config.script = read_start_script(cx, path)?,
        [] if config.protocol.is_empty() => {
            return Err(CallError::Usage("Expected --protocol NAME or a script.".to_owned()));
        }
        [] => {}
        _ => return Err(CallError::Usage("A search starts at one script. Only --check takes several.".to_owned())),
    }
    let supervisor = Supervisor::new(find.options.time_limit_ms)?;
    let start = || Session::find(&cx.registry, &config, find.seed, find.options.time_limit_ms);
    let mut session = start().map_err(|error| CallError::Usage(error.to_string()))?;
    let stopped = with_lanes(&mut session, find.options.tuning.get(), &start, |session, merge_lanes| {
        supervisor.finish_search("Searching", &mut session.preset.search, |search| {
            merge_lanes(search);
            search.advance()
        })
    });
    let known = session.preset.search.known();
    let report = session.preset.search.report();
    let mut conclusion = session.conclusion();
    // A process runs one command, and freeing each of the search's values would only delay its exit.
    std::mem::forget(session);
    conclusion.details.extend(stopped.map(Stop::describe));
    let message = to_line(&conclusion);
    let found = known.found.as_ref();
    plugins.prefer_next_failure();
    let explained = found.and_then(|found| explanation::of_script(cx, &found.script));
    if find.is_json {
        let steps = found.map(|found| found.lines.iter().map(|line| line.words.as_str()).collect());
        let line = FindLine {
            version: JSON_VERSION,
            kind: "find",
            protocol: known.protocol,
            off: &config.off,
            on: &config.on,
            ending: known.ending,
            message: &message,
            scope: &known.scope,
            proved: known.proved_lines,
            states: known.states,
            generated: known.generated,
            runs: known.runs,
            moves: known.moves,
            others: known.others,
            other: known.other.as_ref().map(|other| other.script.as_str()),
            met: known.met,
            property: found.and_then(|found| found.property),
            steps,
            script: found.map(|found| found.script.as_str()),
            explanation: explained.as_ref(),
            start: &report.start,
            basis: Basis::new(&conclusion, &report, stopped),
        };
        writeln!(out, "{}", to_json(&line))?;
    } else {
        for text in [&conclusion.summary].into_iter().chain(&conclusion.details) {
            write_wrapped(out, "# ", text)?;
        }
        write!(out, "{}", found.map_or("", |found| found.script.as_str()))?;
        write!(out, "{}", explained.map(|it| explanation::text(&it, "# ")).unwrap_or_default())?;
    }
    Ok(if found.is_some() { Status::Passed } else { Status::Failed })
}

/// Calls `main` while copies of a search, which `start` makes, run on other cores. `main` gets the session, and a
/// function that hands its search what they have found.
pub fn with_lanes<P: AsMut<Search>, T>(
    session: &mut Session<P>,
    mut tuning: Tuning,
    start: &(dyn Fn() -> Result<Session<session::Find>, Diagnostic> + Sync),
    main: impl FnOnce(&mut Session<P>, &dyn Fn(&mut Search)) -> T,
) -> T {
    let search = session.preset.as_mut();
    let count = if search.has_lanes() { std::mem::replace(&mut tuning.threads, 1).min(lanes::LANES_MAX) } else { 1 };
    search.tune(tuning);
    let help = |lane, send: &dyn Fn(String) -> bool| {
        let Ok(mut search) = start().map(|it| it.preset.search) else { return };
        search.set_lane(lane);
        while !search.advance() && send(to_json(&search.lane_report())) {}
        send(to_json(&search.lane_report()));
        std::mem::forget(search);
    };
    lanes::run(count, &help, |receive| {
        main(session, &|search| {
            for lane in 1..count {
                while let Some(report) = receive(lane, false).and_then(|text| serde_json::from_str(&text).ok()) {
                    search.merge_lane(lane, report);
                }
            }
        })
    })
}

fn to_line(Conclusion { summary, details, .. }: &Conclusion) -> String {
    format!("{summary} {}", details.join(" ")).trim_end().to_owned()
}

/// Writes text in lines that start with `prefix`. Lines after the first are indented.
fn write_wrapped(out: &mut dyn Write, prefix: &str, text: &str) -> Result<(), CallError> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let columns = super::system::terminal_width().map_or(COLUMNS, |width| width.min(COLUMNS));
    Ok(write!(out, "{}", super::output::wrapped(&words.join(" "), prefix, &format!("{prefix}  "), columns))?)
}

/// Runs each script's search and compares the result with the script's expectation.
fn check_all(cx: &Context, check: &Find, out: &mut dyn Write) -> Result<Status, CallError> {
    let mut files = Vec::new();
    for path in &check.paths {
        find_files(path, &mut files)?;
    }
    if files.is_empty() {
        return Err(CallError::Usage("There is no .txt file to check.".to_owned()));
    }
    let mut done = Status::Passed;
    let mut tally = Tally::default();
    // Signals are caught only after reading, so that Ctrl-C ends a wait for the standard input.
    let texts: Vec<_> = files.iter().map(|path| (path, read_script(path))).collect();
    let supervisor = Supervisor::new(check.options.time_limit_ms)?;
    for (path, text) in texts {
        let file = shown(path);
        let checked = text.and_then(|text| check_one(cx, &text, &file, check.options.tuning.get(), &supervisor));
        let Checked { conclusion, outcome, report, stopped } = checked.unwrap_or_else(|diagnostic| {
            done = Status::Invalid;
            Checked::refused(&diagnostic)
        });
        let is_passed = conclusion.verdict == Verdict::Held;
        done = done.max(conclusion.verdict.into());
        tally.count(&outcome);
        if check.is_json {
            let message = to_line(&conclusion);
            let basis = Basis::new(&conclusion, &report, stopped);
            let line = CheckLine { version: JSON_VERSION, kind: "check", file, passed: is_passed, message, basis };
            writeln!(out, "{}", to_json(&line))?;
        } else {
            writeln!(out, "{}  {file}: {}", label(&outcome), conclusion.summary)?;
            for detail in &conclusion.details {
                write_wrapped(out, "        ", detail)?;
            }
        }
        out.flush()?;
    }
    writeln!(out, "{}", if check.is_json { total_json(&tally) } else { tally.to_string() })?;
    Ok(done)
}

/// The result of one script's search.
struct Checked {
    conclusion: Conclusion,
    outcome: Outcome,
    report: Report,
    stopped: Option<Stop>,
}

impl Checked {
    fn refused(why: &Diagnostic) -> Self {
        let mut conclusion = Conclusion::default();
        conclusion.summary = why.to_string();
        Self { conclusion, outcome: Outcome::Undecided(Reason::Invalid), report: Report::default(), stopped: None }
    }
}

/// Runs a script's search, and compares the result with what the script expects.
fn check_one(
    cx: &Context,
    text: &str,
    file: &str,
    tuning: Tuning,
    supervisor: &Supervisor,
) -> Result<Checked, Diagnostic> {
    let (scenario, config) = cx.read_asked(text, &Budget::ALL.map(Budget::word))?;
    cx.check_lines(&consensus_lab_engine::scenario::without_check_lines(text))?;
    let nothing = "The script has no “check” line. Add one like: check property ID timers 3";
    let lines = config.ok_or_else(|| Diagnostic::plain(nothing))?;
    let mut session = Session::check(&scenario, scenario.seed.unwrap_or(SEED), lines)?;
    session.preset.searcher.tune(tuning);
    let stopped = supervisor.finish(
        &mut session,
        |session| session.advance(&|| 0) != Ok(false),
        |session| format!("{file}: {} states", session.preset.searcher.progress().states),
    );
    let mut conclusion = session.conclusion();
    conclusion.details.extend(stopped.map(Stop::describe));
    Ok(Checked { conclusion, outcome: session.preset.outcome(), report: session.preset.report(), stopped })
}

/// The assumptions that a result depends on. Part of the JSON with and without `--check`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Basis<'r> {
    outcome: Verdict,
    other_rules: &'r [String],
    settings: &'r [String],
    bounds: Option<&'r Bounds>,
    injection: Option<&'r Injection>,
    sampling: Option<&'r Sampling>,
    untried: &'r [&'static str],
    stopped: Option<Stop>,
}

impl<'r> Basis<'r> {
    fn new(conclusion: &Conclusion, report: &'r Report, stopped: Option<Stop>) -> Self {
        let Report { other_rules, settings, bounds, injection, sampling, untried, .. } = report;
        Self {
            outcome: conclusion.verdict,
            other_rules,
            settings,
            bounds: bounds.as_ref(),
            injection: injection.as_ref(),
            sampling: sampling.as_ref(),
            untried,
            stopped,
        }
    }
}

#[derive(Serialize)]
struct CheckLine<'r> {
    version: u32,
    kind: &'static str,
    file: String,
    passed: bool,
    message: String,
    #[serde(flatten)]
    basis: Basis<'r>,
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
    message: &'f str,
    scope: &'f str,
    /// No counterexample has this many steps or fewer.
    proved: u32,
    states: u64,
    generated: u64,
    /// The runs of systematic fault injection.
    runs: u64,
    /// How many moves were made at random.
    moves: u64,
    /// How many schedules fail with the rule on too. `other` is the script of the first.
    others: u64,
    other: Option<&'f str>,
    met: Coverage,
    property: Option<&'static str>,
    steps: Option<Vec<&'f str>>,
    script: Option<&'f str>,
    explanation: Option<&'f Explanation>,
    start: &'f StartState,
    #[serde(flatten)]
    basis: Basis<'f>,
}
