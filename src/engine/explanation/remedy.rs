//! What prevents a failure: the rules to switch, and the faults that it needs. Each is established by replays.
//!
//! "Faults needed" promises that a reader can delete any one fault and get a script that runs and holds. So the claim
//! is left out if a fault is spare, if deleting one makes another line impossible or shifts a line placed `at frame`,
//! or if it only moves the failure away from the moment that an assertion checks.

use super::failure::Failure;
use super::rerun::{Outcome, Reruns};
use super::statement::{Needs, Variation};
use crate::collections::sort_by_key;
use crate::erased::Erased;
use crate::model::Model;
use crate::network::Cause;

/// With more rules changed than this, a run with the defaults is too different to learn from.
const SWITCHED_TOGETHER_MAX: usize = 3;

/// The run with the rules that prevent the failure: those that the script names, or else as few as possible of those
/// that differ from their defaults.
pub(super) async fn find_fix(reruns: &mut Reruns<'_>) -> Option<Variation> {
    let Failure { info, world, .. } = reruns.failure;
    let is_change = |(rule, on): &(usize, bool)| Erased::is_on(world.rules(), *rule) != *on;
    let declared = reruns.scenario.fix().into_iter().flat_map(|fix| fix.switches());
    let declared: Vec<_> = declared.filter_map(|(id, on)| Some((info.find_rule(id)?, on))).filter(is_change).collect();
    let mut changed: Vec<_> = info.rules.iter().map(|rule| rule.default).enumerate().filter(is_change).collect();
    let is_few = changed.len() <= SWITCHED_TOGETHER_MAX;
    let mut candidates = vec![declared];
    // Among many rules, one may avert the failure only by changing the set-up. So the script's verdict has the last word,
    // and without one the rules are tried in the order in which the ladder adds them.
    if is_few || reruns.scenario.verdict.is_none() {
        if !is_few {
            let first_step =
                |rule: usize| info.presets.iter().position(|step| step.rules.contains(&info.rules[rule].id));
            sort_by_key(&mut changed, |(rule, _)| first_step(*rule).unwrap_or(usize::MAX));
        }
        candidates.extend(changed.iter().map(|switch| vec![*switch]));
    }
    if is_few && changed.len() > 1 {
        candidates.push(changed);
    }
    for switches in candidates.into_iter().filter(|switches| !switches.is_empty()) {
        let variation = Variation { switches, ..Variation::default() };
        if let Outcome::Holds { until_ms, .. } = reruns.outcome(&variation).await {
            return Some(Variation { until_ms, ..variation });
        }
    }
    None
}

/// What the replays have shown about the scripted faults.
pub(super) struct Faults {
    /// The frames of those that are known to be needed, in order.
    pub needed: Vec<usize>,
    /// The frames of those for which the replays ran out.
    pub undecided: Vec<usize>,
    /// Whether a reader who deletes any one fault gets a script that runs, and does not fail.
    are_all_needed: bool,
}

impl Faults {
    /// The claim about them, if the replays have established it.
    pub fn needs(&self, reruns: &Reruns<'_>) -> Option<Needs> {
        if !self.are_all_needed || self.needed.is_empty() {
            return None;
        }
        let mut losses = reruns.past.records.iter().flat_map(|record| &record.step.lost);
        let is_lossy = losses.any(|(_, cause)| *cause == Cause::Random);
        Some(Needs { faults: self.needed.clone(), is_lossy, until_ms: reruns.required_ms })
    }
}

/// Leaves out one fault after the other, the latest first, as long as the run still has this failure.
pub(super) async fn find_faults(reruns: &mut Reruns<'_>) -> Faults {
    let mut untried = reruns.faults();
    // The run still has the failure without all of these.
    let mut spare = Vec::new();
    let mut faults = Faults { needed: Vec::new(), undecided: Vec::new(), are_all_needed: true };
    while let Some(fault) = untried.pop() {
        let outcome = reruns.outcome(&reruns.without([&spare[..], &[fault]].concat())).await;
        faults.are_all_needed &= matches!(outcome, Outcome::Holds { is_as_scripted: true, .. });
        match outcome {
            Outcome::Holds { .. } | Outcome::FailsOtherwise => faults.needed.insert(0, fault),
            Outcome::Fails => spare.push(fault),
            Outcome::Unknown => faults.undecided.push(fault),
        }
    }
    faults
}
