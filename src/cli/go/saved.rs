//! Failures in the cache. Each is a numbered folder with its script, the module that it fails with, and a few facts.

use std::fs;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::plan::Scope;
use super::play::{Record, Stage, replay};
use crate::report::to_json;
use crate::system::{cannot_read, cannot_write};

const VERSION: u32 = 1;
pub const SCRIPT: &str = "run.txt";
pub const MODULE: &str = "node.wasm";
const FACTS: &str = "failure.json";

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Facts {
    version: u32,
    /// The least that a search needs for it.
    #[serde(flatten)]
    scope: Scope,
    is_liveness: bool,
    leaders: Vec<usize>,
}

/// A failing run.
pub struct Failure {
    pub folder: PathBuf,
    pub script: String,
    pub record: Record,
}

impl Failure {
    /// A failure in a new folder. Its script gets the title and the expectation of the record's violation.
    pub fn new(work: &Path, script: &str, record: Record) -> Self {
        let violation = record.violation.as_ref().expect("the run has failed");
        let number = numbers(work).first().map_or(1, |last| last.saturating_add(1));
        let folder = if violation.is_limit() { work.join("stopped") } else { folder(work, number) };
        let lines = script.lines().filter(|line| !line.starts_with("title ") && !line.starts_with("expect "));
        let lines: String = lines.flat_map(|line| [line, "\n"]).collect();
        let title = violation.title;
        let when = if violation.is_liveness { "" } else { "from 0s " };
        let script = format!("title      Violated: {title}\n{lines}expect     {when}property {}\n", violation.property);
        Self { folder, script, record }
    }

    pub fn save(&self, module: &Path) -> Result<(), String> {
        let is_liveness = self.record.violation.as_ref().is_some_and(|it| it.is_liveness);
        let scope = super::report::scope_of(&self.script);
        let facts = to_json(&Facts { version: VERSION, scope, is_liveness, leaders: self.record.leaders.clone() });
        let module = fs::read(module).map_err(|error| cannot_read(module, &error))?;
        fs::create_dir_all(&self.folder).map_err(|error| cannot_write(&self.folder, &error))?;
        for (name, bytes) in [(MODULE, &module[..]), (SCRIPT, self.script.as_bytes()), (FACTS, facts.as_bytes())] {
            let file = self.folder.join(name);
            fs::write(&file, bytes).map_err(|error| cannot_write(&file, &error))?;
        }
        Ok(())
    }
}

/// The numbers of a solution's failures, the latest first.
pub fn numbers(work: &Path) -> Vec<u32> {
    let entries = fs::read_dir(work).into_iter().flatten().flatten();
    let mut all: Vec<u32> =
        entries.filter_map(|it| it.file_name().to_str()?.strip_prefix("failure-")?.parse().ok()).collect();
    all.sort_by(|one, other| other.cmp(one));
    all
}

fn folder(work: &Path, number: u32) -> PathBuf {
    work.join(format!("failure-{number}"))
}

/// What has become of a saved failure.
#[derive(Serialize)]
pub struct Retried {
    pub number: u32,
    pub status: &'static str,
    pub words: String,
    #[serde(skip)]
    pub failure: Option<Failure>,
}

pub fn retry(stage: Stage<'_>, work: &Path, number: u32) -> Retried {
    let folder = folder(work, number);
    let retried = |status, words: &str, failure| Retried {
        number,
        status,
        words: format!("Saved failure {number} {words}"),
        failure,
    };
    let (Facts { leaders, .. }, script, record) = match play(stage, &folder) {
        Ok(played) => played,
        Err(why) => return retried("skipped", &format!("was not tried: {why}"), None),
    };
    // The last election may be the violation itself.
    let leaders = &leaders[..leaders.len().saturating_sub(1).max(leaders.len().min(1))];
    match &record.violation {
        Some(it) if it.is_limit() => {
            retried("skipped", "was not played to its end.", Some(Failure::new(work, &script, record)))
        }
        Some(it) if script.trim_end().ends_with(&format!("property {}", it.property)) => {
            retried("fails", "still fails.", Some(Failure { folder, script, record }))
        }
        Some(_) => retried("fails", "now fails another check.", Some(Failure::new(work, &script, record))),
        None if !record.leaders.starts_with(leaders) => {
            let words = "no longer applies: other servers are elected now, so it says nothing about your fix.";
            retried("differs", words, None)
        }
        None if record.is_unsettled => {
            retried("differs", "now ends before the servers have recovered, so it says nothing about your fix.", None)
        }
        None => {
            let words = "passes now, with the same faults and leaders. Timing may have moved, so that is no proof.";
            retried("passes", words, None)
        }
    }
}

fn play(stage: Stage<'_>, folder: &Path) -> Result<(Facts, String, Record), String> {
    let read = |name| fs::read_to_string(folder.join(name)).map_err(|error| cannot_read(&folder.join(name), &error));
    let facts = serde_json::from_str(&read(FACTS)?).ok().filter(|facts: &Facts| facts.version == VERSION);
    let facts =
        facts.ok_or_else(|| format!("{} is damaged, or from a newer version.", folder.join(FACTS).display()))?;
    if facts.scope.part > stage.scope.part {
        return Err(format!("it needs --part {}.", facts.scope.part.word()));
    }
    if facts.scope.is_harsh && !stage.scope.is_harsh {
        return Err("it needs --harsh.".to_owned());
    }
    let script = read(SCRIPT)?;
    let record =
        replay(stage, &script, facts.is_liveness).map_err(|error| format!("it does not fit this code. {error}"))?;
    if record.is_undecided { Err("it was stopped.".to_owned()) } else { Ok((facts, script, record)) }
}
