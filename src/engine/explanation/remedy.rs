//! What prevents a failure: the rules to switch, and the faults that it needs. Each is established by replays.

use super::failure::Failure;
use super::rerun::{Outcome, Reruns};
use super::statement::{Needs, Variation};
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
    let changed: Vec<_> = info.rules.iter().map(|rule| rule.default).enumerate().filter(is_change).collect();
    let is_few = changed.len() <= SWITCHED_TOGETHER_MAX;
    // A script that declares a failure without a fix says that no rule prevents it.
    let is_declared_unfixable = reruns.scenario.verdict.is_some() && declared.is_empty();
    let mut candidates = vec![declared];
    if is_few || !is_declared_unfixable {
        candidates.extend(changed.iter().map(|switch| vec![*switch]));
    }
    if is_few && changed.len() > 1 {
        candidates.push(changed);
    }
    for switches in candidates.into_iter().filter(|switches| !switches.is_empty()) {
        let variation = Variation { switches, ..Variation::default() };
        if let Outcome::Holds { until_ms } = reruns.outcome(&variation).await {
            return Some(Variation { until_ms, ..variation });
        }
    }
    None
}

/// What the replays have shown about the scripted faults.
pub(super) struct Faults {
    /// The frames of those that are known to be needed, in order.
    pub needed: Vec<usize>,
    /// The frames of those without all of which the run is known to fail, if only at another time.
    pub spare: Vec<usize>,
    /// Whether each fault is known to be needed, or to make no difference to this very failure.
    is_complete: bool,
}

impl Faults {
    /// The claim about them, if the replays have established it.
    pub fn needs(&self, reruns: &Reruns<'_>) -> Option<Needs> {
        // An assertion is written for the script's own faults. Without some of them it may well fail for another reason.
        let has_spare = self.spare.iter().any(|frame| *frame <= reruns.failure.frame);
        if !self.is_complete || (reruns.failure.is_assertion && has_spare) {
            return None;
        }
        let mut losses = reruns.past.records.iter().flat_map(|record| &record.step.lost);
        let is_lossy = losses.any(|(_, cause)| *cause == Cause::Chance);
        Some(Needs { faults: self.needed.clone(), spare: self.spare.clone(), is_lossy, until_ms: reruns.required_ms })
    }
}

/// Leaves out one fault after the other, the latest first, as long as the run still fails.
pub(super) async fn find_faults(reruns: &mut Reruns<'_>) -> Faults {
    let mut untried = reruns.faults();
    let spare = untried.split_off(untried.partition_point(|frame| *frame <= reruns.failure.frame));
    let mut faults = Faults { needed: Vec::new(), spare, is_complete: true };
    // Without one fault another may become spare too, so the rest are tried until a whole round leaves them all.
    let mut is_settled = true;
    while let Some(fault) = untried.pop() {
        match reruns.outcome(&reruns.without([&faults.spare[..], &[fault]].concat())).await {
            Outcome::Holds { .. } => faults.needed.insert(0, fault),
            outcome @ (Outcome::Fails | Outcome::Moves) => {
                faults.spare.push(fault);
                faults.is_complete &= outcome == Outcome::Fails;
                is_settled &= faults.needed.is_empty();
            }
            Outcome::Unknown => faults.is_complete = false,
        }
        if untried.is_empty() && faults.is_complete && !is_settled {
            untried = std::mem::take(&mut faults.needed);
            is_settled = true;
        }
    }
    faults
}
