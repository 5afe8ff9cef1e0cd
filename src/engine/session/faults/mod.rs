//! The preset of the page's *Random faults*, which judges what is observed of each run. As in `swarm`, a user's plug-in
//! also gets the progress test.

mod minimise;
mod search;
mod trial;

use std::collections::BTreeSet;

use super::conclusion::Failure;
use super::test::{NO_PROPERTY, promised};
use super::{Batch, Clock, Findings, Preset, Session};
use crate::info::PropertyKind;
use crate::module::Transport;
use crate::registry::Registry;
use crate::scenario::Diagnostic;
use crate::timed::progress::{ProgressTest, unchecked};
use crate::timed::{Coverage, Outcome, Reason, control::is_stall, reach::Sample};

pub use minimise::MinimalFaults;
pub use search::{FaultFindings, FaultRequest, FaultSearch, FaultTask};
pub use trial::{FaultFailure, FaultRun};

/// A run so far.
struct ObservedRun {
    seed: u32,
    phase: FaultPhase,
    frames: usize,
    /// How many faults were injected.
    faults: usize,
    properties: Vec<ObservedProperty>,
}

/// How far a run with random faults has come.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FaultPhase {
    Faults,
    Healed,
    /// The time to converge has passed.
    Ended,
    /// It has passed, and no event is pending.
    Quiet,
    /// It has passed, but a fault of the scenario itself is still there.
    Impaired,
}

/// What has been seen of one property in a run.
struct ObservedProperty {
    id: &'static str,
    title: &'static str,
    /// At the last frame, as that has it.
    status: &'static str,
    /// The frame of its latest violation since the faults began.
    violated_at: Option<usize>,
}

/// The preset of *Random faults*.
#[derive(Default)]
pub struct Faults {
    is_own_plugin: bool,
    /// The properties that are judged only after the healing, and those that are not judged at all.
    liveness: Vec<&'static str>,
    excluded: &'static [&'static str],
    progress: Option<ProgressTest>,
    /// The numbers of its runs that are still to be played.
    due: BTreeSet<u64>,
    unchecked: Vec<String>,
    lacks_properties: bool,
    failure: Option<Failure>,
    /// Why the latest undecided run is so.
    doubt: Option<String>,
}

impl Session<Faults> {
    /// A session in which no run has been counted yet. A user's own plug-in is the registry's only protocol.
    fn faults(registry: &Registry, is_own_plugin: bool) -> Self {
        let mut faults = Faults { is_own_plugin, ..Faults::default() };
        if is_own_plugin
            && let Some(module) = registry.modules().find(|it| it.transport == Transport::Direct)
            && let Some(info) = registry.info(module.key)
        {
            let liveness = info.properties.iter().filter(|it| it.kind != PropertyKind::Safety);
            faults.liveness = liveness.map(|it| it.id).collect();
            faults.excluded = info.workload.excluded_properties;
            faults.progress = ProgressTest::new(registry, module);
            faults.due.extend(faults.progress.iter().flat_map(|test| 0..test.calm_runs()));
            faults.unchecked = unchecked(info);
            faults.lacks_properties = promised(info).is_empty();
        }
        Self::of(faults)
    }

    /// Counts a run and returns `true`, unless it has to be played further.
    fn observe(&mut self, run: &ObservedRun) -> bool {
        let Some(outcome) = self.preset.judge(run) else { return false };
        self.batch.count("", "", 0, &outcome, &Sample::default());
        self.preset.due.insert(run.seed.into());
        true
    }
}

impl Faults {
    fn judge(&mut self, run: &ObservedRun) -> Option<Outcome> {
        let judged = || run.properties.iter().filter(|it| !self.excluded.contains(&it.id));
        let is_violated = |it: &&ObservedProperty| match run.phase {
            _ if !self.liveness.contains(&it.id) => it.violated_at.is_some(),
            FaultPhase::Faults | FaultPhase::Healed | FaultPhase::Impaired => false,
            FaultPhase::Ended => it.status == "broken",
            // A cluster that has stopped takes no step at which its deadline could expire.
            FaultPhase::Quiet => it.status == "broken" || it.status == "open",
        };
        if let Some(ObservedProperty { id, title, .. }) =
            judged().filter(is_violated).min_by_key(|it| it.violated_at.unwrap_or(usize::MAX))
        {
            let summary = format!("“{title}” is violated.");
            self.failure = Some(Failure { summary, property: Some((*id).to_owned()), script: None });
            return Some(Outcome::Violated(()));
        }
        let titles =
            |statuses: &[&str]| Vec::from_iter(judged().filter(|it| statuses.contains(&it.status)).map(|it| it.title));
        let open = titles(&["open", "broken"]);
        let given_up = titles(&["unchecked"]);
        if run.phase == FaultPhase::Faults || (run.phase == FaultPhase::Healed && !open.is_empty()) {
            return None;
        }
        let (reason, doubt) = if !given_up.is_empty() {
            (Reason::GaveUp, format!("Not checked: {}. Try milder faults.", given_up.join(", ")))
        } else if !open.is_empty() && run.phase == FaultPhase::Impaired {
            (
                Reason::Incomplete,
                format!("Not converged yet: {}. End the remaining faults to decide it.", open.join(", ")),
            )
        } else if !open.is_empty() {
            (Reason::Incomplete, format!("Not converged yet: {}. Play on to decide it.", open.join(", ")))
        } else if run.faults == 0 {
            (Reason::NothingChecked, "No fault happened. Choose more faults or a longer time.".to_owned())
        } else {
            return Some(Coverage::default().conclude(run.frames as u64));
        };
        self.doubt = Some(doubt);
        Some(Outcome::Undecided(reason))
    }
}

impl Preset for Faults {
    /// Plays a run of the progress test: those without faults, and then one for each observed seed.
    fn advance(&mut self, _: &mut Batch, _: Clock<'_>) -> Result<bool, Diagnostic> {
        let (None, Some(test), Some(number)) = (&self.failure, &mut self.progress, self.due.pop_first()) else {
            return Ok(true);
        };
        self.failure = test.play(number).map(|it| {
            let summary = if is_stall(it.property) { it.violation.message } else { it.violation.to_string() };
            Failure::of_run(summary, it.property, it.schedule.to_string())
        });
        Ok(false)
    }

    fn findings(&self, batch: &Batch) -> Findings {
        let tally = batch.sum().tally;
        let mut findings = Findings { failure: self.failure.clone(), ..Findings::default() };
        if self.failure.is_some() {
            return findings;
        }
        if tally.passed() == 0 {
            findings.doubts.push(self.doubt.clone().unwrap_or_else(|| "No run has ended.".to_owned()));
        }
        findings.doubts.extend(self.lacks_properties.then(|| NO_PROPERTY.to_owned()));
        findings.passed = "The properties held in every run that was judged. This is not a proof.".to_owned();
        findings.details.push(format!("Runs with only this script's requests: {}.", tally.describe()));
        findings.details.extend(self.progress.as_ref().map(ProgressTest::describe));
        findings.details.extend(self.unchecked.iter().cloned());
        findings
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::timed::Verdict;

    #[test]
    fn a_property_that_has_not_converged_or_could_not_be_checked_leaves_the_run_undecided() {
        for (status, why) in [("open", "Not converged yet: It."), ("unchecked", "Not checked: It.")] {
            let mut session = Session::of(Faults::default());
            let judged = [FaultPhase::Faults, FaultPhase::Ended].map(|phase| {
                let properties = vec![ObservedProperty { id: "it", title: "It", status, violated_at: None }];
                session.observe(&ObservedRun { seed: 1, phase, frames: 9, faults: 2, properties })
            });
            let conclusion = session.conclusion();
            assert_eq!((judged, conclusion.verdict), ([false, true], Verdict::Undecided));
            assert!(conclusion.summary.starts_with(why), "{}", conclusion.summary);
        }
    }
}
