//! The parts of a sweep become one report: what each part has printed comes in, what a sweep of the whole would have
//! printed goes out. Nothing is merged that is not whole: gaps, doubles and parts of different sweeps are refused.

use std::io::Write;
use std::path::{Path, PathBuf};

use serde::Deserialize;

use super::files::read_file;
use super::report::{JSON_VERSION, to_json};
use super::sweep::{Count, Total, write_counts};
use super::{CallError, Context, Done};
use consensus_lab_api::module::Module;
use consensus_lab_engine::scenario::Weather;

/// Combine the shards of a sweep into one report
///
/// Refuses shards that are missing, truncated or given twice, or that come from different sweeps or builds.
#[derive(clap::Args)]
pub struct Merge {
    /// What each shard printed with `sweep --json`
    #[arg(required = true, value_name = "FILE")]
    paths: Vec<PathBuf>,
    /// Print JSON lines, as `sweep --json` does
    #[arg(long = "json")]
    is_json: bool,
}

/// What is read of the line of a run.
#[derive(Deserialize)]
struct Run {
    seed: String,
    protocol: String,
    transport: String,
    weather: String,
    passed: bool,
    words: String,
    script: Option<String>,
}

/// What one part has printed.
struct Part {
    path: PathBuf,
    /// The lines as they are, each with its run.
    runs: Vec<(String, Run)>,
    total: Total,
}

impl Part {
    fn read(path: &Path) -> Result<Self, CallError> {
        let name = path.display();
        let text = read_file(path)?;
        let cut_off = || CallError::Usage(format!("{name} has no end: this part was cut off. Run it again."));
        let mut lines: Vec<&str> = text.lines().collect();
        let last = lines.pop().filter(|_| text.ends_with('\n')).ok_or_else(cut_off)?;
        let total: Total = serde_json::from_str(last).map_err(|_| cut_off())?;
        if total.kind != "total" {
            return Err(cut_off());
        }
        if total.version != JSON_VERSION {
            let words =
                format!("{name} has lines of version {}: this program reads version {JSON_VERSION}.", total.version);
            return Err(CallError::Usage(words));
        }
        let read = |line: &str| serde_json::from_str::<Run>(line).map(|run| (line.to_owned(), run)).ok();
        let runs: Vec<(String, Run)> = lines.iter().filter_map(|line| read(line)).collect();
        let passed = runs.iter().filter(|(_, run)| run.passed).count() as u64;
        if runs.len() != lines.len() || passed != total.passed || runs.len() as u64 != total.passed + total.failed {
            return Err(CallError::Usage(format!("{name} is damaged: its runs are not those that its end counts.")));
        }
        Ok(Self { path: path.to_owned(), runs, total })
    }

    /// Its number and of how many.
    fn shard(&self) -> Result<(u64, u64), CallError> {
        let numbers =
            self.total.shard.split_once('/').and_then(|(one, all)| Some((one.parse().ok()?, all.parse().ok()?)));
        numbers.ok_or_else(|| CallError::Usage(format!("{} does not say which part it is.", self.path.display())))
    }
}

impl Merge {
    /// Reads all parts, and prints them as one.
    pub fn execute(&self, cx: &Context, out: &mut dyn Write) -> Result<Done, CallError> {
        let parts = self.paths.iter().map(|path| Part::read(path)).collect::<Result<Vec<_>, _>>()?;
        check(&parts)?;
        let passed = parts.iter().map(|part| part.total.passed).sum();
        let failed = parts.iter().map(|part| part.total.failed).sum();
        let total = Total { shard: "1/1".to_owned(), passed, failed, ..parts[0].total.clone() };
        let mut runs: Vec<(String, Run)> = parts.into_iter().flat_map(|part| part.runs).collect();
        // All runs of a seed are in one part, in their order.
        runs.sort_by_key(|(_, run)| run.seed.parse::<u64>().unwrap_or(u64::MAX));
        if self.is_json {
            runs.iter().try_for_each(|(line, _)| writeln!(out, "{line}"))?;
            writeln!(out, "{}", to_json(&total))?;
        } else {
            for (_, run) in runs.iter().filter(|(_, run)| !run.passed) {
                writeln!(out, "# {}\n{}", run.words, run.script.as_deref().unwrap_or_default())?;
            }
            write_counts(&counts(cx, &runs), out)?;
        }
        Ok(if failed == 0 { Done::Passed } else { Done::Failed })
    }
}

/// Whether these are all parts of one sweep, each once.
fn check(parts: &[Part]) -> Result<(), CallError> {
    let (first, count) = (&parts[0], parts[0].shard()?.1);
    let mut numbers: Vec<(u64, &Part)> = Vec::new();
    for part in parts {
        let (one, other) = (first.path.display(), part.path.display());
        let (number, of) = part.shard()?;
        let reason = if part.total.program != first.total.program {
            format!("{one} and {other} come from different builds of this program: all parts need the same.")
        } else if (&part.total.asked, of) != (&first.total.asked, count) {
            format!("{one} and {other} are parts of different sweeps.")
        } else if let Some((_, twice)) = numbers.iter().find(|(known, _)| *known == number) {
            format!("Part {number}/{count} is there twice: {} and {other}.", twice.path.display())
        } else {
            numbers.push((number, part));
            continue;
        };
        return Err(CallError::Usage(reason));
    }
    let missing = (1..=count).filter(|number| numbers.iter().all(|(known, _)| known != number));
    let missing: Vec<String> = missing.take(MISSING_MAX).map(|number| format!("{number}/{count}")).collect();
    let words = || CallError::Usage(format!("Not all parts are there. Missing: {}.", missing.join(", ")));
    if missing.is_empty() { Ok(()) } else { Err(words()) }
}

/// So many missing parts are named.
const MISSING_MAX: usize = 20;

/// How many runs of each protocol in each weather passed and failed, in the order of a sweep.
fn counts(cx: &Context, runs: &[(String, Run)]) -> Vec<Count> {
    let all = cx.modules().flat_map(|module| Weather::ALL.map(|weather| (module, weather)));
    let count = |(module, weather): (&'static Module, Weather)| {
        let is_of_it = |run: &&(String, Run)| {
            run.1.protocol == module.protocol
                && run.1.transport == module.transport.word()
                && run.1.weather == weather.word()
        };
        let mine = runs.iter().filter(is_of_it);
        let (passed, failed): (Vec<_>, Vec<_>) = mine.partition(|(_, run)| run.passed);
        (module, weather, [passed.len() as u64, failed.len() as u64])
    };
    all.map(count).filter(|(.., counts)| *counts != [0, 0]).collect()
}
