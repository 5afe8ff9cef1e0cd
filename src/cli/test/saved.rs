//! The folder of a plug-in's failures. Each is a script, and none is ever overwritten or deleted.

use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use consensus_lab_api::loaded::Exception;
use consensus_lab_api::view::count_of;
use consensus_lab_engine::lab::Explanation;
use consensus_lab_engine::scenario::provenance::is_found;
use consensus_lab_engine::scenario::saved_failure::{self, Replay};
use consensus_lab_engine::scenario::syntax::parse_script;
use consensus_lab_engine::scenario::{Diagnostic, TEXT_BYTES_MAX, restore_failure};
use consensus_lab_engine::session::Verdict;

use super::report::{Failure, Report, Saved};
use crate::files::{find_files, read_script};
use crate::output::print_error;
use crate::output_file::add_to_folder;
use crate::system::{cannot_write, shown};
use crate::{CallError, Context, SEED, explanation};

/// Adds each script's result to the report, and concludes it unless all hold.
pub fn replay_all(cx: &Context, protocol: &str, folder: &Path, report: &mut Report) -> Result<(), CallError> {
    let mut paths = Vec::new();
    match fs::metadata(folder) {
        Err(error) if error.kind() == ErrorKind::NotFound => {}
        Ok(found) if !found.is_dir() => {
            return Err(CallError::Usage(format!("{} is not a folder. Name one with --failures.", shown(folder))));
        }
        _ => find_files(folder, &mut paths)?,
    }
    let mut unplayable = 0;
    for path in &paths {
        let file = shown(path);
        let script = read_script(path);
        if let Some(exception) = script.as_ref().ok().and_then(|script| declared_exception(cx, protocol, script)) {
            let message = format!("The run no longer applies, because the protocol declares {exception}.");
            report.saved.push(Saved { file, outcome: Verdict::Held, message, skipped: Vec::new() });
            continue;
        }
        let played = script.and_then(|script| {
            check_protocol(&script, protocol)?;
            Ok((replay(cx, &script)?, script))
        });
        let saved = match played {
            Ok((replay, script)) => {
                let (outcome, mut message) = judge(&replay);
                if outcome != Verdict::Held
                    && let Some(why) =
                        saved_failure::excluded_fault(&replay.scenario, replay.scenario.seed.unwrap_or(SEED))
                {
                    message += &format!(" {why} If the exclusion is meant, delete this file.");
                }
                if outcome == Verdict::Violated && report.failure.is_none() {
                    let explanation = explain(&script, &replay);
                    report.set_failure(cx, Failure { file: Some(file.clone()), script, explanation });
                }
                Saved { file, outcome, message, skipped: replay.skipped }
            }
            Err(error) => {
                unplayable += 1;
                Saved { file, outcome: Verdict::Undecided, message: error.to_string(), skipped: Vec::new() }
            }
        };
        report.saved.push(saved);
    }
    for (outcome, what) in [(Verdict::Violated, "failed"), (Verdict::Undecided, "could not be judged")] {
        let count = report.saved.iter().filter(|saved| saved.outcome == outcome).count();
        if count > 0 {
            let runs = count_of(count as u64, "saved run");
            report.conclude(outcome, format!("{runs} {what}, so there was no search."));
            break;
        }
    }
    if unplayable > 0 {
        let runs = count_of(unplayable, "saved run");
        return Err(CallError::Usage(format!("{runs} cannot be played. Edit each to match the code, or delete it.")));
    }
    Ok(())
}

/// The declaration that a failure has named as its exception, if the author has added it since.
fn declared_exception(cx: &Context, protocol: &str, script: &str) -> Option<Exception> {
    // A comment may be wrapped anywhere.
    let comments = script.lines().filter_map(|line| line.strip_prefix('#')).flat_map(str::split_whitespace);
    let comments = Vec::from_iter(comments).join(" ");
    let declared = cx.registry.info(protocol)?.loaded.as_ref()?.exceptions();
    declared.into_iter().find(|exception| is_found(script) && comments.contains(&format!("add: {exception}")))
}

/// After a copy of a shipped protocol is renamed, its scripts would play the original, and pass.
fn check_protocol(script: &str, protocol: &str) -> Result<(), Diagnostic> {
    // The reader refuses a longer script, and taking one apart could exhaust the memory.
    let start: String = script.chars().take(TEXT_BYTES_MAX).collect();
    match parse_script(&start).lines.iter().find(|line| line.keyword == "protocol") {
        Some(line) if line.args != [protocol] => {
            Err(Diagnostic::at_line(line.number, format!("Expected “protocol {protocol}”, the name of this plug-in.")))
        }
        _ => Ok(()),
    }
}

/// The verdict is ignored, so that the output of `find` is a test as it is.
fn replay(cx: &Context, script: &str) -> Result<Replay, Diagnostic> {
    let mut scenario = cx.read(script, None)?;
    scenario.verdict = None;
    let seed = scenario.seed.unwrap_or(SEED);
    saved_failure::replay(script, scenario, seed)
}

/// A fix must not trade one invariant for another, so those that the script does not expect count too.
fn judge(Replay { scenario, measured, remarks, skipped, .. }: &Replay) -> (Verdict, String) {
    if let Some(violated) = remarks.violated.iter().find(|it| it.is_safety && it.is_promised(scenario)) {
        return (Verdict::Violated, format!("{} is violated.", violated.property));
    }
    match measured.given.expectations.iter().find(|it| it.status == "broken") {
        Some(unmet) => {
            let outcome = if remarks.is_undecided { Verdict::Undecided } else { Verdict::Violated };
            (outcome, format!("Expected “{}”: {}", unmet.text, unmet.words))
        }
        None if !skipped.is_empty() => {
            let lines = count_of(skipped.len() as u64, "line");
            (Verdict::Held, format!("The run holds, without {lines} that can no longer be played."))
        }
        None => (Verdict::Held, "The run holds.".to_owned()),
    }
}

fn explain(script: &str, Replay { scenario, .. }: &Replay) -> Option<Explanation> {
    let seed = scenario.seed.unwrap_or(SEED);
    explanation::of_scenario(scenario, seed, explanation::start_frame(&restore_failure(script), scenario, seed))
}

/// Saves and explains a new failure. A folder that cannot be written gives only a warning.
pub fn save(cx: &Context, folder: &Path, property: &str, script: String) -> Failure {
    let name = property.replace(|c: char| !c.is_alphanumeric(), "_");
    let written = add_to_folder(folder, |number| format!("{name}-{number}.txt"), &script);
    if let Err(error) = &written {
        print_error(&format!("warning: {} Name another folder with --failures.", cannot_write(folder, error)));
    }
    let explanation = replay(cx, &script).ok().and_then(|replay| explain(&script, &replay));
    Failure { file: written.ok().as_deref().map(shown), script, explanation }
}
