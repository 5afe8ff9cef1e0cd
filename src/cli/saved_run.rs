//! Reads a run that the page has saved or downloaded (`docs/links.md`), replays all its branches, and turns the one
//! that was shown into a script.

use consensus_lab_api::view::count_of;
use serde::{Deserialize, Serialize};

use consensus_lab_api::node::write_duration_ms;
use consensus_lab_engine::lab::saved::{self, BranchDifference, Replay, ReplayStep, SavedAction};
use consensus_lab_engine::lab::stored::{DEEDS, restore_script_with, restore_words};
use consensus_lab_engine::lab::{Diagnostic, Lab, Limits, Progress, VERSION};
use consensus_lab_engine::scenario::is_table_line;
use consensus_lab_trace::{FileKind, SAVED_RUN_MAGIC};

use super::Context;

/// The maximum number of frames over all branches, as on the page.
const FRAMES_MAX: usize = 100_000;

#[derive(Deserialize)]
pub struct SavedRun {
    version: String,
    /// A script, or the text of a trace.
    pub script: String,
    seed: String,
    /// Absent in format 1.
    settings: Option<String>,
    #[serde(flatten)]
    run: saved::SavedRun,
    /// The name of `actions` in the oldest saved runs.
    deeds: Option<Vec<SavedAction>>,
    /// From format 3 on, for a user's own protocol.
    plugin: Option<SavedPlugin>,
}

#[derive(Deserialize)]
struct SavedPlugin {
    name: String,
}

/// A saved run, replayed.
pub struct Replayed {
    /// Plays the shown branch.
    pub script: String,
    pub summary: Summary,
    pub warnings: Vec<String>,
}

/// The position and the branches of a saved run.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Summary {
    /// Whether the replay differs from what was saved.
    pub differs: bool,
    /// Whether a branch could not be compared with the saved one.
    #[serde(skip)]
    pub is_unverified: bool,
    branch: usize,
    frame: usize,
    time_ms: u64,
    branches: Vec<BranchSummary>,
}

#[derive(Serialize)]
struct BranchSummary {
    id: usize,
    name: String,
    frames: usize,
}

impl Summary {
    /// One line of text.
    pub fn line(&self) -> String {
        let describe = |branch: &BranchSummary| {
            let shown = if branch.id == self.branch { ", played here" } else { "" };
            format!(
                "“{}” ({}{shown})",
                branch.name.replace(char::is_control, " "),
                count_of(branch.frames as u64, "frame")
            )
        };
        let branches: Vec<String> = self.branches.iter().map(describe).collect();
        format!(
            "saved at frame {}, {}; branches: {}\n",
            self.frame,
            write_duration_ms(self.time_ms),
            branches.join(", ")
        )
    }
}

/// Parses a saved run; `None` if the text is something else.
pub fn parse(text: &str) -> Option<Result<SavedRun, Diagnostic>> {
    let rest = text.strip_prefix(SAVED_RUN_MAGIC)?;
    Some(parse_rest(rest).map_err(|why| Diagnostic::plain(format!("This saved run cannot be opened: {why}."))))
}

/// The script in `#meta.lab` of an ITF export, with its seed; `None` if the text is something else.
pub fn exported_script(cx: &Context, text: &str) -> Option<String> {
    #[derive(Deserialize)]
    struct Export {
        #[serde(rename = "#meta")]
        meta: Meta,
    }
    #[derive(Deserialize)]
    struct Meta {
        lab: ExportedRun,
    }
    #[derive(Deserialize)]
    struct ExportedRun {
        script: String,
        seed: String,
    }
    let ExportedRun { script, seed } = serde_json::from_str::<Export>(text).ok()?.meta.lab;
    let seed: u64 = seed.parse().ok()?;
    // The export's seed has overridden that of the script.
    let lines = script.lines().filter(|line| line.split_whitespace().next() != Some("seed"));
    let script: String = lines.flat_map(|line| [line, "\n"]).collect();
    Some(restore_words(&cx.registry, &format!("{script}seed {seed}\n")))
}

/// The first line goes on with the format number, the length of the body and its CRC-32.
fn parse_rest(rest: &str) -> Result<SavedRun, String> {
    let (header, body) = rest.split_once('\n').unwrap_or((rest, ""));
    let body = body.trim_end();
    let header: Vec<&str> = header.split_whitespace().collect();
    let (length, sum) = match header[..] {
        ["1" | "2" | "3" | "5" | "6", length, sum] => (length.parse::<usize>().ok(), u32::from_str_radix(sum, 16).ok()),
        [format, ..] if format.parse::<u32>().is_ok_and(|format| format > 6) => {
            return Err(format!("it has format {format}, which needs a newer version of the lab"));
        }
        _ => (None, None),
    };
    let (length, sum) = length.zip(sum).ok_or("its first line is damaged")?;
    // The page counts in UTF-16 code units.
    let found = body.encode_utf16().count();
    if found < length {
        return Err(format!("it is incomplete: {found} of its {length} characters are there"));
    }
    if crc32fast::hash(body.as_bytes()) != sum {
        return Err("it is damaged: its checksum does not match".to_owned());
    }
    let mut run: SavedRun = serde_json::from_str(body).map_err(|error| format!("it is malformed: {error}"))?;
    if let Some(deeds) = run.deeds.take() {
        run.run.actions = deeds;
        run.settings = Some(DEEDS.to_owned());
    }
    let frames = run.run.frames();
    if frames > FRAMES_MAX {
        return Err(format!("it has {frames} frames, and the limit is {FRAMES_MAX}"));
    }
    Ok(run)
}

impl SavedRun {
    /// Replays the run as far as this version can, and verifies it.
    pub fn replay(&self, cx: &Context) -> Result<Replayed, Diagnostic> {
        if FileKind::of(&self.script).opens_as_trace() {
            return Err(Diagnostic::plain(
                "This saved run holds an imported trace: open it with “consensus-lab trace”.",
            ));
        }
        if let Some(SavedPlugin { name }) = self.plugin.as_ref().filter(|it| cx.registry.info(&it.name).is_none()) {
            return Err(Diagnostic::plain(format!(
                "This saved run needs the plug-in “{}”: add --plugin FILE. To get the file of a JavaScript plug-in, \
                 open the run in the page, and choose Code and then Download.",
                name.escape_debug()
            )));
        }
        let restored =
            restore_script_with(&cx.registry, &self.script, self.settings.as_deref(), self.seed.parse().ok())?;
        let mut warnings = restored.warnings;
        let mut lab = cx.open(&restored.script, Some(&self.seed))?;
        let lab = lab.as_mut();
        let mut replay = Replay::new(self.run.clone());
        while replay.advance(lab)? != ReplayStep::Done {}
        let saved::Replayed { lines, obstacle, differences, .. } = replay.replayed();
        if let Some(why) = obstacle {
            let all = self.run.actions.len();
            warnings.push(format!("The last {} of its {all} actions could not be repeated. {why}", all - lines.len()));
        }
        warnings.extend(differences.iter().map(|difference| self.describe(difference)));
        let differs = obstacle.is_some() || differences.iter().any(|it| it.error.is_none());
        let is_unverified = differences.iter().any(|it| it.error.is_some());
        let status = lab.status();
        let branches = status.branches.into_iter().filter(|branch| !self.run.removed.contains(&branch.id));
        let summary = Summary {
            differs,
            is_unverified,
            branch: status.branch,
            frame: status.frame,
            time_ms: status.time_ms as u64,
            branches: branches.map(|one| BranchSummary { id: one.id, name: one.name, frames: one.frames }).collect(),
        };
        Ok(Replayed { script: script_to_the_end(cx, lab)?, summary, warnings })
    }

    fn describe(&self, BranchDifference { branch, first, last, error }: &BranchDifference) -> String {
        if let Some(error) = error {
            return format!("Branch {branch} cannot be compared with the saved one. {error}");
        }
        let from = if first == last { format!("frame {first}") } else { format!("a frame between {first} and {last}") };
        let version = self.version.replace(char::is_control, " ");
        format!(
            "Branch {branch} differs from the saved one from {from} on (saved by {version}, replayed by {VERSION})."
        )
    }
}

fn run(lab: &mut dyn Lab, limits: Limits) -> Result<(), Diagnostic> {
    while lab.run(limits)? == Progress::Behind {}
    Ok(())
}

/// The shown branch as a script that runs to the scenario's end or to the branch's, whichever is later.
///
/// The branch is played that far first. This drops the script's later actions that the user's own have made impossible,
/// as the page does.
fn script_to_the_end(cx: &Context, lab: &mut dyn Lab) -> Result<String, Diagnostic> {
    let scenario = cx.read(&lab.script(), None)?;
    let until_ms = scenario.run_ms.unwrap_or(scenario.last_planned_ms()).max(lab.status().end_ms as u64);
    run(lab, Limits { until_ms, events_max: usize::MAX })?;
    // A saved run has to open even if a later version no longer finds the moment of one of its tables.
    let is_kept = |line: &&str| !line.split_whitespace().next().is_some_and(is_table_line);
    let script: String = lab.script().split_inclusive('\n').filter(is_kept).collect();
    if scenario.run_ms == Some(until_ms) {
        return Ok(script);
    }
    // The verdict and its marks were declared for the earlier end.
    let line = |line: &str| match line.split_whitespace().collect::<Vec<_>>()[..] {
        ["run" | "verdict", ..] => String::new(),
        ["expect", "broken", ref claim @ ..] => format!("expect {}\n", claim.join(" ")),
        _ => format!("{line}\n"),
    };
    Ok(format!("{}run {}\n", script.lines().map(line).collect::<String>(), write_duration_ms(until_ms)))
}
