//! `swarm --merge`: combines the JSON output of shards into the report that one process would have printed. Missing,
//! duplicate and truncated shards are errors, as are shards of different searches.

use std::io::Write;
use std::path::{Path, PathBuf};

use serde_json::Value;

use super::report::{Format, Line, Report, Total};
use crate::files::read_file;
use crate::report::JSON_VERSION;
use crate::system::shown;
use crate::{CallError, Status};

struct Run {
    line: Line,
    /// The JSON line of its failure.
    failure: Option<String>,
}

/// The output of one shard.
struct ShardOutput {
    path: PathBuf,
    runs: Vec<Run>,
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
                "{name} comes from another version of this program: merge it with that one, or run the shards again."
            )));
        }
        if last.get("shard").is_none() {
            return Err(CallError::Usage(format!("{name} is no shard: write it with --json and --shard.")));
        }
        let total: Total = serde_json::from_value(last).map_err(|_| truncated())?;
        if total.is_stopped {
            return Err(CallError::Usage(format!("{name} was stopped before its last seed. Run this shard again.")));
        }
        let corrupt = || CallError::Usage(format!("{name} is corrupt: its runs do not match its total line."));
        let mut runs = Vec::new();
        let mut lines = lines.into_iter();
        while let Some(text) = lines.next() {
            let line: Line = serde_json::from_str(text).map_err(|_| corrupt())?;
            let failure = line.failure().map(|_| lines.next().ok_or_else(corrupt)).transpose()?;
            runs.push(Run { line, failure: failure.map(str::to_owned) });
        }
        let passed = runs.iter().filter(|run| run.line.passed).count() as u64;
        let tally = &total.totals.tally;
        if passed != tally.held() || runs.len() as u64 != tally.runs() {
            return Err(corrupt());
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

/// Reads all shards and prints the combined report.
pub fn merge(paths: &[PathBuf], format: Format, out: &mut dyn Write) -> Result<Status, CallError> {
    let parts = paths.iter().map(|path| ShardOutput::read(path)).collect::<Result<Vec<_>, _>>()?;
    check(&parts)?;
    let total = Total { shard: "1/1".to_owned(), ..parts[0].total.clone() };
    let mut runs: Vec<Run> = parts.into_iter().flat_map(|part| part.runs).collect();
    // All runs of a seed are in the same shard, so a stable sort restores the original order.
    runs.sort_by_key(|run| run.line.seed.parse::<u64>().unwrap_or(u64::MAX));
    let mut report = Report::new(true, format);
    for Run { line, failure } in runs {
        report.add(&line, failure.as_deref(), out)?;
    }
    report.finish(|| total, out)
}

/// Checks that the shards belong to one search and that each occurs exactly once.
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
            format!("{one} and {other} are shards of different searches.")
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
    let incomplete = || CallError::Usage(format!("The search is incomplete. Missing: {}.", missing.join(", ")));
    if missing.is_empty() { Ok(()) } else { Err(incomplete()) }
}

/// The maximum number of missing shards that the error lists.
const MISSING_MAX: usize = 20;
