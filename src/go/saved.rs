//! Failures in the cache. Each is a numbered folder with its script, the module that it fails with, the
//! source of that module, and a few facts.

use std::fs;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::diagnosis::Diagnosis;
use crate::faults::Faults;
use crate::play::{Record, Signature, Stage, Violation, replay, with_param};
use crate::scope::Part;
use crate::sources::SOURCES;
use crate::trace::Trace;
use consensus_lab_host::system::{cannot_read, cannot_write, shown};
use consensus_lab_host::to_json;
use consensus_lab_host::whole_file::write_with_folders;

/// The format of `failure.json`. Version 1 has no sources, `failed` or `signature`. Up to version 2,
/// the line in those two may be that of a hint, and up to version 3 there is no `adapter`.
const VERSION: u32 = 4;
/// The most seeds that are tried for a failure of another adapter, and the most frames in all.
const OTHER_SEEDS_MAX: u64 = 40;
const OTHER_SEEDS_FRAMES: u64 = 15_000;
pub const SCRIPT: &str = "run.txt";
pub const MODULE: &str = "node.wasm";
const CAUSE_STEP: &str = "cause_step";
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
    /// The check and the line, as text.
    failed: Option<String>,
    signature: Option<Signature>,
    /// Any change of the adapter or of Go can move the runtime's random numbers, and with them the course of a run.
    adapter: Option<String>,
}

/// A failing run.
pub struct Failure {
    /// `None` until a new one is saved, and gets its number.
    pub folder: Option<PathBuf>,
    pub script: String,
    pub record: Record,
}

impl Failure {
    /// A new failure. Its script gets the title and the expectation of the record's violation. The page opens on the
    /// line in that title, and its chain has the step that `cause_step` marks.
    pub fn new(stage: Stage<'_>, script: &str, record: Record) -> Self {
        let violation = record.violation.as_ref().expect("the run has failed");
        let folder = violation.is_limit().then(|| stage.built.work.join("stopped"));
        let script = with_cause_marked(stage, script, &record);
        let lines = script.lines().filter(|line| !line.starts_with("title ") && !line.starts_with("expect "));
        let lines: String = lines.flat_map(|line| [line, "\n"]).collect();
        let title = title_of(stage, &record);
        let when = if violation.is_liveness { "" } else { "from 0s " };
        let script = format!("title      {title}\n{lines}expect     {when}property {}\n", violation.property);
        Self { folder, script, record }
    }

    pub fn violation(&self) -> &Violation {
        self.record.violation.as_ref().expect("the run has failed")
    }

    /// Saves it with the module that it has just failed with, and that module's source. A problem becomes a warning.
    /// Returns its folder.
    pub fn save(&self, stage: Stage<'_>, warnings: &mut Vec<String>) -> PathBuf {
        let work = &stage.built.work;
        let next = || folder(work, numbers(work).first().map_or(1, |last| last.saturating_add(1)));
        let folder = self.folder.clone().unwrap_or_else(next);
        warnings.extend(self.write(stage, &folder).err());
        folder
    }

    fn write(&self, stage: Stage<'_>, folder: &Path) -> Result<(), String> {
        let signature = self.record.signature(stage.sources);
        let scope = Faults::of(&self.script).scope();
        let facts = to_json(&Facts {
            version: VERSION,
            part: scope.part,
            is_harsh: scope.is_harsh,
            is_liveness: self.violation().is_liveness,
            leaders: self.record.leaders.clone(),
            failed: Some(signature.described(self.violation().title)),
            signature: Some(signature),
            adapter: Some(stage.built.adapter.clone()),
        });
        let built = stage.built.module();
        let module = fs::read(&built).map_err(|error| cannot_read(&built, &error))?;
        let diagnosis = Diagnosis::new(&Trace::of(&self.record, stage.sources), &self.record);
        let sources = stage.sources.to_json_with(&title_of(stage, &self.record), &diagnosis);
        for (name, bytes) in [
            (MODULE, &module[..]),
            (SOURCES, sources.as_bytes()),
            (SCRIPT, self.script.as_bytes()),
            (FACTS, facts.as_bytes()),
        ] {
            let file = folder.join(name);
            write_with_folders(&file, bytes).map_err(|error| cannot_write(&file, &error))?;
        }
        Ok(())
    }
}

fn title_of(stage: Stage<'_>, record: &Record) -> String {
    let violation = record.violation.as_ref().expect("the run has failed");
    format!("Violated: {}", record.signature(stage.sources).described(violation.title))
}

/// Leaves the script as it is if the mark changes the course of its run.
fn with_cause_marked(stage: Stage<'_>, script: &str, record: &Record) -> String {
    let id = Trace::of(record, stage.sources).steps.first().map_or(0, |step| step.when.id);
    let marked = with_param(script, CAUSE_STEP, id);
    let is_liveness = record.violation.as_ref().is_some_and(|it| it.is_liveness);
    let end = |record: &Record| (record.frames, record.violation.as_ref().map(|it| it.text.clone()));
    let is_same = marked == script || replay(stage, &marked, is_liveness).is_ok_and(|it| end(&it) == end(record));
    if is_same { marked } else { script.to_owned() }
}

/// The numbers of a solution's failures, the latest first. The facts are written last, so a folder without them has none.
pub fn numbers(work: &Path) -> Vec<u32> {
    let entries = fs::read_dir(work).into_iter().flatten().flatten().filter(|it| it.path().join(FACTS).exists());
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
    pub message: String,
    /// The check and the line at which it failed when it was saved.
    pub failed: String,
    #[serde(skip)]
    pub signature: Option<Signature>,
    /// Whether its run has been played, and has not failed that check.
    #[serde(skip)]
    pub is_gone: bool,
    #[serde(skip)]
    pub failure: Option<Failure>,
}

pub fn retry(stage: Stage<'_>, number: u32) -> Retried {
    let work = &stage.built.work;
    let folder = folder(work, number);
    let played = play(stage, &folder);
    let failed = played.as_ref().ok().and_then(|(facts, ..)| facts.failed.clone());
    let signature = played.as_ref().ok().and_then(|(facts, ..)| facts.signature.clone());
    let is_gone = played.as_ref().is_ok_and(|(_, script, record)| !has_failed_again(script, record));
    let retried = |status, message: &str, failure| Retried {
        signature,
        is_gone,
        number,
        package: stage.built.package.clone(),
        status,
        message: format!("Saved failure {number} {message}"),
        failed: failed.unwrap_or_else(|| format!("Saved failure {number}")),
        failure,
    };
    let (Facts { leaders, adapter, is_liveness, .. }, script, record) = match played {
        Ok(played) => played,
        Err(why) => return retried(Outcome::Skipped, &format!("was not tried: {why}"), None),
    };
    // The last election may be the violation itself.
    let leaders = &leaders[..leaders.len().saturating_sub(1).max(leaders.len().min(1))];
    let differs = match &record.violation {
        Some(it) if it.is_limit() => {
            return retried(Outcome::Skipped, "was not played to its end.", Some(Failure::new(stage, &script, record)));
        }
        Some(_) if !is_gone => {
            return retried(
                Outcome::Fails,
                "still fails.",
                Some(Failure { folder: Some(folder), ..Failure::new(stage, &script, record) }),
            );
        }
        Some(_) => {
            return retried(Outcome::Fails, "now fails another check.", Some(Failure::new(stage, &script, record)));
        }
        None if adapter.as_ref() != Some(&stage.built.adapter) => {
            match with_other_seed(stage, &script, is_liveness, record.frames) {
                Some(failure) => {
                    return Retried {
                        is_gone: false,
                        ..retried(Outcome::Fails, "still fails, with another seed.", Some(failure))
                    };
                }
                None => "is from another version of the lab or of Go, whose runs differ",
            }
        }
        None if !record.leaders.starts_with(leaders) => "no longer applies: other servers are elected now",
        None if record.is_unsettled => "now ends before the servers have recovered",
        None => {
            let message = "passes now, with the same faults and leaders. Timing may have moved, so that is no proof.";
            return retried(Outcome::Passes, message, None);
        }
    };
    retried(Outcome::Differs, &format!("{differs}, so it says nothing about your fix."), None)
}

/// Whether a run violates the property that its saved script expects.
fn has_failed_again(script: &str, record: &Record) -> bool {
    record.violation.as_ref().is_some_and(|it| expects(script, it.property))
}

fn expects(script: &str, property: &str) -> bool {
    script.trim_end().ends_with(&format!("property {property}"))
}

/// The same seed may give another run than it did when another version saved a failure, so its faults get a few more tries.
fn with_other_seed(stage: Stage<'_>, script: &str, is_liveness: bool, frames: u64) -> Option<Failure> {
    let seed_line = script.lines().find(|line| line.starts_with("seed "))?;
    (1..=OTHER_SEEDS_MAX.min(OTHER_SEEDS_FRAMES / frames.max(1))).find_map(|seed| {
        let script = script.replacen(seed_line, &format!("seed       {seed}"), 1);
        let record = replay(stage, &script, is_liveness).ok()?;
        has_failed_again(&script, &record).then(|| Failure::new(stage, &script, record))
    })
}

fn play(stage: Stage<'_>, folder: &Path) -> Result<(Facts, String, Record), String> {
    let read = |name| fs::read_to_string(folder.join(name)).map_err(|error| cannot_read(&folder.join(name), &error));
    let facts = serde_json::from_str(&read(FACTS)?).ok().filter(|facts: &Facts| (1..=VERSION).contains(&facts.version));
    let facts = facts.ok_or_else(|| format!("{} is damaged, or from a newer version.", shown(&folder.join(FACTS))))?;
    if facts.part > stage.scope.part {
        return Err(format!("it needs --part {}.", facts.part.word()));
    }
    if facts.is_harsh && !stage.scope.is_harsh {
        return Err("it needs --harsh.".to_owned());
    }
    let script = read(SCRIPT)?;
    if let Some(check) = stage.built.checks_off.iter().find(|check| expects(&script, check)) {
        return Err(format!("--skip {check} leaves out its check."));
    }
    if Faults::of(&script).scope().has_crashes && !stage.scope.has_crashes {
        return Err("it has crashes, which are not checked now.".to_owned());
    }
    let record =
        replay(stage, &script, facts.is_liveness).map_err(|error| format!("it does not fit this code. {error}"))?;
    if record.is_undecided { Err("it was stopped.".to_owned()) } else { Ok((facts, script, record)) }
}
