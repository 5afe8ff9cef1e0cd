//! A counterexample as a regression test: it fails with the code that it was found in, and holds once that is fixed.
//!
//! A fix may prevent the very message or timer that a line needs. Such a line is skipped, but only in a script that a
//! search wrote. In any other script it is more likely a typo, and stays an error.

use super::diagnostic::{Diagnostic, quoted};
use super::expectation::BROKEN_MARK;
use super::plan::Scenario;
use super::provenance::{is_found, is_mark, mark};
use super::run::{Measured, Remarks, measure_fully, play_up_to, without_impossible_actions};
use super::stored::restore_failure;
use super::syntax::{lines_of, parse_action};
use crate::erased::Erased;
use crate::system_model::FaultKind;

/// The script of a counterexample with a title that names `property`, and with the claim that it holds.
pub fn as_test(script: &str, property: &str) -> String {
    let origin = script.lines().find(|line| is_mark(line)).map_or_else(|| mark(property), |line| format!("{line}\n"));
    let mut test = format!("{origin}title      {property} breaks\n");
    for line in lines_of(script.trim_end()) {
        match (&*line.keyword, &line.args[..]) {
            ("title" | "verdict", _) => {}
            _ if is_mark(&line.text) => {}
            ("expect", [mark, claim @ ..]) if mark == BROKEN_MARK => {
                test.extend(["expect     ", &claim.join(" "), "\n"]);
            }
            _ => test.extend([&line.text, "\n"]),
        }
    }
    format!("{test}verdict    holds\n")
}

/// The run of a script with code that may have changed since the script was written.
#[non_exhaustive]
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub struct Replay {
    /// The scenario without the skipped lines.
    pub scenario: Scenario,
    pub measured: Measured,
    pub remarks: Remarks,
    /// A warning for each skipped line.
    pub skipped: Vec<Diagnostic>,
}

/// Plays a scenario that was read from `script`, and compares it with its verdict.
///
/// # Errors
/// A line of a handwritten script is impossible, a line names an unknown timer, or nothing is left to play.
pub fn replay(script: &str, scenario: Scenario, seed: u64) -> Result<Replay, Diagnostic> {
    let error = match measure_fully(&scenario, seed) {
        Ok((measured, remarks)) => return Ok(Replay { scenario, measured, remarks, skipped: Vec::new() }),
        Err(error) if is_found(&restore_failure(script)) => error,
        Err(error) => return Err(error),
    };
    let (rest, impossible) = without_impossible_actions(&scenario, seed)?;
    if let Some(unknown) = impossible.iter().find_map(|why| unknown_timer(&scenario, why.line?)) {
        return Err(unknown);
    }
    let (measured, remarks) = measure_fully(&rest, seed)?;
    let starts = rest.timed.iter().filter(|planned| planned.line == rest.nodes_line).count();
    if measured.frames <= starts {
        let message = format!("{} No other step of the run is possible either.", error.message);
        return Err(Diagnostic { message, ..error });
    }
    let warning = |why: Diagnostic| Diagnostic {
        message: format!("Skipped, because the code now makes it impossible: {}", why.message),
        is_warning: true,
        nearest: None,
        ..why
    };
    Ok(Replay { scenario: rest, measured, remarks, skipped: impossible.into_iter().map(warning).collect() })
}

/// The first line that injects a fault which the protocol excludes, or a network that does. A script may do that, but
/// its failure then says nothing about the protocol.
pub fn excluded_fault(scenario: &Scenario, seed: u64) -> Option<Diagnostic> {
    let (mut timeline, _) = play_up_to::<Erased>(scenario, seed, usize::MAX).ok()?;
    for frame in 1..=timeline.branch().last() {
        let entry = timeline.entry(frame)?;
        let Some(line) = entry.line.as_ref().and_then(|line| scenario.line_of(line, frame)) else { continue };
        let action = entry.action.clone();
        timeline.seek(frame - 1);
        let world = timeline.world();
        if let Some(kind) = world.faults_of(&action).iter().last().filter(|_| !world.tolerates(&action)) {
            return Some(Diagnostic::at_line(
                line,
                format!("The protocol excludes {}, but this run has them.", kind.plural()),
            ));
        }
    }
    let network = scenario.beginning::<Erased>(seed).ok()?.network;
    let rates = [(FaultKind::Drop, network.loss), (FaultKind::Duplicate, network.duplication)];
    let excluded = timeline.world().system_model().excluded;
    let (kind, _) = rates.into_iter().find(|(kind, rate)| *rate > 0 && excluded.contains(*kind))?;
    Some(Diagnostic::plain(format!("The protocol excludes {}, but this run's network has them.", kind.plural())))
}

/// The parser knows the names of messages and requests, but not those of timers. Renaming one fixes nothing.
fn unknown_timer(scenario: &Scenario, line: u32) -> Option<Diagnostic> {
    let planned = scenario.timed.iter().chain(&scenario.framed).find(|planned| planned.line == line)?;
    let action = parse_action(&planned.text);
    let plugin = scenario.info().ok()?.loaded.as_ref()?;
    (action.verb == "force" && plugin.lacks_timer(&action.subject))
        .then(|| Diagnostic::at_line(line, format!("The protocol has no timer {}.", quoted(&action.subject))))
}
