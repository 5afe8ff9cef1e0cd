//! Plays the scripts of random runs.

use std::panic::{AssertUnwindSafe, catch_unwind};

use super::{Profile, Swarm};
use crate::registry::Registry;
use crate::scenario::{Diagnostic, Scenario, read_with};
use crate::timed::script::{Judged, Violation, coverage, judge};
use crate::timed::{Outcome, Reason, reach::RECOVERS, workload::progress_verb};

/// The result of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Report {
    /// The first violation; the run stopped soon after it.
    pub violation: Option<Violation>,
    /// How many frames were played.
    pub events: u64,
    /// Whether a property was inconclusive, as linearizability is with too many concurrent requests. This is not a
    /// violation.
    pub is_undecided: bool,
}

/// Plays a script to the time of its `run` line. A panic is a violation, and so is a full history if the script expects
/// anything.
///
/// # Errors
/// The script is invalid or has no `run` line.
pub fn run(registry: &Registry, script: &str) -> Result<Report, Diagnostic> {
    let Judged { outcome, events, .. } = judge_script(registry, script)?;
    Ok(Report {
        violation: outcome.violation().cloned(),
        events,
        is_undecided: outcome.reason() == Some(Reason::GaveUp),
    })
}

/// The same with its outcome. The script may be about something else than requests.
pub fn judge_script(registry: &Registry, script: &str) -> Result<Judged, Diagnostic> {
    let scenario = read(registry, script)?;
    let mut coverage = coverage(&scenario, "")?;
    coverage.clear(&[Reason::Unanswered, Reason::NoProgress, Reason::NoWrite, Reason::NoWrittenValue]);
    coverage.clear_conditions();
    // Whatever its author expects is a check, even a property of the sockets.
    if !scenario.expectations.is_empty() {
        coverage.clear(&[Reason::NothingChecked]);
    }
    catching_panics(script, &scenario, || judge(script, &scenario, &mut coverage, true))
}

fn catching_panics(
    script: &str,
    scenario: &Scenario,
    play: impl FnOnce() -> Result<Judged, Diagnostic>,
) -> Result<Judged, Diagnostic> {
    catch_unwind(AssertUnwindSafe(play)).unwrap_or_else(|panic| {
        let message = panic.downcast_ref::<String>().map(String::as_str).or(panic.downcast_ref::<&str>().copied());
        let message = message.unwrap_or_default().to_owned();
        let violation = Violation { expected: "no panic".to_owned(), message, time_ms: scenario.end_ms() };
        Ok(Judged::new(script.to_owned(), Outcome::Violated(violation), 0))
    })
}

pub(super) fn read(registry: &Registry, script: &str) -> Result<Scenario, Diagnostic> {
    let scenario = read_with(registry, script, None)?;
    if scenario.run_ms.is_some() {
        Ok(scenario)
    } else {
        Err(Diagnostic::plain("A random run needs a “run” line."))
    }
}

impl Swarm {
    /// Plays the script of a seed. The default profile adds a short search and the recovery test, which can make the
    /// seed fail. A pass rests on the script, unless that had nothing to check.
    pub fn judge(&self, registry: &Registry, seed: u64, should_shrink: bool) -> Result<Judged, Diagnostic> {
        let progress = if self.has_proof() { self.info.proof.ask } else { progress_verb(&self.info) };
        // Beyond the fault model, the check is above all that no step panics or throws.
        let waived = self.profile.is_beyond_fault_model.then_some(Reason::NothingChecked);
        let (header, script) = self.draw(seed);
        let scenario = read(registry, &script)?;
        let mut coverage = coverage(&scenario, progress)?;
        coverage.clear(waived.as_slice());
        // The control run checks a plug-in's proof even if that expects nothing but an answer.
        if self.info.loaded.is_some() && !progress.is_empty() {
            coverage.clear(&[Reason::NothingChecked]);
        }
        let play = || judge(&script, &scenario, &mut coverage, true)?.controlled(&header, &scenario, coverage);
        let mut judged = catching_panics(&script, &scenario, play)?;
        if judged.outcome.violation().is_none()
            && let Some(searched) = self.searched_script(registry, seed)
        {
            let searched = judge_script(registry, &searched)?;
            let is_confirmed = searched.outcome.violation().is_some();
            let outcome = if is_confirmed { searched.outcome } else { Outcome::Undecided(Reason::Unconfirmed) };
            judged = Judged { script: searched.script, outcome, property: searched.property, ..judged };
        }
        if judged.outcome.violation().is_none() && self.profile == Profile::MIXED && self.info.tolerance.is_some() {
            let recovery = self.usual_recovery(registry, seed, should_shrink)?;
            if recovery.outcome.violation().is_some() || judged.outcome.reason() == Some(Reason::NothingChecked) {
                return Ok(Judged { events: judged.events, ..recovery });
            }
            judged.sample.reached.extend(recovery.sample.reached.into_iter().filter(|goal| goal == RECOVERS));
            judged.sample.missed.extend(recovery.sample.missed.into_iter().filter(|goal| goal == RECOVERS));
            judged.sample.is_outgrown |= recovery.sample.is_outgrown;
            judged.note = recovery.note;
        }
        Ok(if should_shrink { judged.shrunk(registry) } else { judged })
    }
}
