//! `merge`: combines the JSON output of a sweep's shards into the report that an unsharded sweep would have printed.
//! Missing, duplicate and truncated shards are errors, as are shards of different sweeps.

use std::io::Write;
use std::path::{Path, PathBuf};

use serde_json::Value;

use super::files::read_file;
use super::output_file::OutputOption;
use super::report::JSON_VERSION;
use super::sweep::{Counts, Line, Total};
use super::system::shown;
use super::{CallError, Status};

/// Combine the shards of a sweep into one report
///
/// Refuses shards that are missing, truncated or given twice, or that come from different sweeps or builds.
#[derive(clap::Args)]
pub struct Merge {
    /// The output of `sweep --json` for each shard
    #[arg(required = true, value_name = "FILE")]
    pub paths: Vec<PathBuf>,
    /// Print JSON lines, as `sweep --json` does
    #[arg(long = "json")]
    is_json: bool,
    #[command(flatten)]
    pub output: OutputOption,
}

/// The output of one shard.
struct ShardOutput {
    path: PathBuf,
    runs: Vec<Line>,
    total: Total,
}

impl ShardOutput {
    fn read(path: &Path) -> Result<Self, CallError> {
        let name = shown(path);
        let text = read_file(path)?;
        let truncated =
            || CallError::Usage(format!("{name} is truncated: it has no total line. Run this shard again."));
        let mut lines: Vec<&str> = text.lines().collect();
        if !text.ends_with('\n') {
            return Err(truncated());
        }
        let last = lines.pop().ok_or_else(truncated)?;
        let last: Value = serde_json::from_str(last).map_err(|_| truncated())?;
        if last["kind"] != "total" {
            return Err(truncated());
        }
        if last["version"] != JSON_VERSION {
            return Err(CallError::Usage(format!(
                "{name} comes from another version of this program: merge it with that one, or run the sweep again."
            )));
        }
        let total: Total = serde_json::from_value(last).map_err(|_| truncated())?;
        let runs: Vec<Line> = lines.iter().filter_map(|line| serde_json::from_str(line).ok()).collect();
        let passed = runs.iter().filter(|run| run.passed).count() as u64;
        let tally = &total.totals.tally;
        if runs.len() != lines.len() || passed != tally.held() || runs.len() as u64 != tally.runs() {
            return Err(CallError::Usage(format!("{name} is corrupt: its runs do not match its total line.")));
        }
        Ok(Self { path: path.to_owned(), runs, total })
    }

    /// The shard's number and the total number of shards.
    fn shard(&self) -> Result<(u64, u64), CallError> {
        let numbers =
            self.total.shard.split_once('/').and_then(|(one, all)| Some((one.parse().ok()?, all.parse().ok()?)));
        numbers.ok_or_else(|| CallError::Usage(format!("{} has an invalid shard number.", shown(&self.path))))
    }
}

impl Merge {
    /// Reads all shards and prints the combined report.
    pub fn execute(&self, out: &mut dyn Write) -> Result<Status, CallError> {
        let parts = self.paths.iter().map(|path| ShardOutput::read(path)).collect::<Result<Vec<_>, _>>()?;
        check(&parts)?;
        let mut total = parts[0].total.clone();
        total.shard = "1/1".to_owned();
        let mut runs: Vec<Line> = parts.into_iter().flat_map(|part| part.runs).collect();
        // All runs of a seed are in the same shard, so a stable sort restores the original order.
        runs.sort_by_key(|run| run.seed.parse::<u64>().unwrap_or(u64::MAX));
        let mut counts = Counts::new(true);
        for run in &runs {
            counts.add(run);
            run.write(self.is_json, out)?;
        }
        counts.finish(total, self.is_json, out)
    }
}

/// Checks that the shards belong to one sweep and that each occurs exactly once.
fn check(parts: &[ShardOutput]) -> Result<(), CallError> {
    let first = &parts[0];
    let count = parts[0].shard()?.1;
    let mut numbers: Vec<(u64, &ShardOutput)> = Vec::new();
    for part in parts {
        let one = shown(&first.path);
        let other = shown(&part.path);
        let (number, of) = part.shard()?;
        let reason = if part.total.program != first.total.program {
            format!("{one} and {other} come from different builds of this program: all shards must use the same build.")
        } else if (&part.total.description, of) != (&first.total.description, count) {
            format!("{one} and {other} are shards of different sweeps.")
        } else if let Some((_, twice)) = numbers.iter().find(|(known, _)| *known == number) {
            format!("Shard {number}/{count} is given twice: {} and {other}.", shown(&twice.path))
        } else {
            numbers.push((number, part));
            continue;
        };
        return Err(CallError::Usage(reason));
    }
    let missing = (1..=count).filter(|number| numbers.iter().all(|(known, _)| known != number));
    let missing: Vec<String> = missing.take(MISSING_MAX).map(|number| format!("{number}/{count}")).collect();
    let incomplete = || CallError::Usage(format!("The sweep is incomplete. Missing: {}.", missing.join(", ")));
    if missing.is_empty() { Ok(()) } else { Err(incomplete()) }
}

/// The maximum number of missing shards that the error lists.
const MISSING_MAX: usize = 20;
