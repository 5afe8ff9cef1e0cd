//! Failures in the cache. Each is a numbered folder with its script, the module that it fails with, the
//! source of that module, and a few facts.

use std::fs;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::faults::Faults;
use crate::play::{Record, Stage, Violation, replay};
use crate::scope::Part;
use crate::sources::SOURCES;
use consensus_lab_host::system::{cannot_read, cannot_write};
use consensus_lab_host::to_json;

/// Version 1 has no sources and no `failed`, and its adapter drew other random numbers.
const VERSION: u32 = 2;
pub const SCRIPT: &str = "run.txt";
pub const MODULE: &str = "node.wasm";
const FACTS: &str = "failure.json";

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Facts {
    version: u32,
    /// The least that a search needs for it.
    part: Part,
    is_harsh: bool,
    is_liveness: bool,
    leaders: Vec<usize>,
    /// The check and the line, in words.
    failed: Option<String>,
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

    pub fn violation(&self) -> &Violation {
        self.record.violation.as_ref().expect("the run has failed")
    }

    /// Saves it with the module that it has just failed with, and that module's source.
    pub fn save(&self, stage: Stage<'_>) -> Result<(), String> {
        let scope = Faults::of(&self.script).scope();
        let facts = to_json(&Facts {
            version: VERSION,
            part: scope.part,
            is_harsh: scope.is_harsh,
            is_liveness: self.violation().is_liveness,
            leaders: self.record.leaders.clone(),
            failed: Some(self.record.signature(stage.sources).described(self.violation().title)),
        });
        let read = |file: PathBuf| fs::read(&file).map_err(|error| cannot_read(&file, &error));
        let module = read(stage.built.module())?;
        let sources = read(stage.built.work.join(SOURCES))?;
        fs::create_dir_all(&self.folder).map_err(|error| cannot_write(&self.folder, &error))?;
        for (name, bytes) in
            [(MODULE, &module[..]), (SOURCES, &sources), (SCRIPT, self.script.as_bytes()), (FACTS, facts.as_bytes())]
        {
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

#[derive(Clone, Copy, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Outcome {
    Fails,
    Passes,
    /// It does not fail, but is no longer the same run.
    Differs,
    Skipped,
}

/// What has become of a saved failure.
#[derive(Serialize)]
pub struct Retried {
    pub number: u32,
    /// The package that it belongs to. Each has its own numbers.
    pub package: String,
    pub status: Outcome,
    pub words: String,
    /// The check and the line at which it failed when it was saved.
    pub failed: String,
    #[serde(skip)]
    pub failure: Option<Failure>,
}

pub fn retry(stage: Stage<'_>, number: u32) -> Retried {
    let work = &stage.built.work;
    let folder = folder(work, number);
    let played = play(stage, &folder);
    let failed = played.as_ref().ok().and_then(|(facts, ..)| facts.failed.clone());
    let retried = |status, words: &str, failure| Retried {
        number,
        package: stage.built.package.clone(),
        status,
        words: format!("Saved failure {number} {words}"),
        failed: failed.unwrap_or_else(|| format!("Saved failure {number}")),
        failure,
    };
    let (Facts { leaders, version, .. }, script, record) = match played {
        Ok(played) => played,
        Err(why) => return retried(Outcome::Skipped, &format!("was not tried: {why}"), None),
    };
    // The last election may be the violation itself.
    let leaders = &leaders[..leaders.len().saturating_sub(1).max(leaders.len().min(1))];
    let differs = match &record.violation {
        Some(it) if it.is_limit() => {
            return retried(Outcome::Skipped, "was not played to its end.", Some(Failure::new(work, &script, record)));
        }
        Some(it) if script.trim_end().ends_with(&format!("property {}", it.property)) => {
            return retried(Outcome::Fails, "still fails.", Some(Failure { folder, script, record }));
        }
        Some(_) => {
            return retried(Outcome::Fails, "now fails another check.", Some(Failure::new(work, &script, record)));
        }
        None if version < VERSION => "is from an earlier version of the lab, whose runs differ",
        None if !record.leaders.starts_with(leaders) => "no longer applies: other servers are elected now",
        None if record.is_unsettled => "now ends before the servers have recovered",
        None => {
            let words = "passes now, with the same faults and leaders. Timing may have moved, so that is no proof.";
            return retried(Outcome::Passes, words, None);
        }
    };
    retried(Outcome::Differs, &format!("{differs}, so it says nothing about your fix."), None)
}

fn play(stage: Stage<'_>, folder: &Path) -> Result<(Facts, String, Record), String> {
    let read = |name| fs::read_to_string(folder.join(name)).map_err(|error| cannot_read(&folder.join(name), &error));
    let facts = serde_json::from_str(&read(FACTS)?).ok().filter(|facts: &Facts| (1..=VERSION).contains(&facts.version));
    let facts =
        facts.ok_or_else(|| format!("{} is damaged, or from a newer version.", folder.join(FACTS).display()))?;
    if facts.part > stage.scope.part {
        return Err(format!("it needs --part {}.", facts.part.word()));
    }
    if facts.is_harsh && !stage.scope.is_harsh {
        return Err("it needs --harsh.".to_owned());
    }
    let script = read(SCRIPT)?;
    if Faults::of(&script).scope().has_crashes && !stage.scope.has_crashes {
        return Err("it has crashes, which are not checked now.".to_owned());
    }
    let record =
        replay(stage, &script, facts.is_liveness).map_err(|error| format!("it does not fit this code. {error}"))?;
    if record.is_undecided { Err("it was stopped.".to_owned()) } else { Ok((facts, script, record)) }
}
