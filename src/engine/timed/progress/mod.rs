//! The progress test of a plug-in: does the cluster serve requests, and go on serving them?
//!
//! Invariants hold in a cluster that has stopped, so this needs no declaration. The first runs have no fault, one for
//! each kind of request. Each later run has a few faults, heals them all, and asks again. A stall is a violation if the
//! protocol's proof promises the request, and otherwise only a warning, because a protocol may block by design.

mod calls;
mod client;
mod plan;
mod play;

use serde::Serialize;

use super::control::{Failure, PROOF};
use super::schedule::head;
use crate::check::shrink;
use crate::info::ProtocolInfo;
use crate::module::Module;
use crate::registry::Registry;
use crate::scenario::{Diagnostic, Scenario, read_with, saved_failure::as_test};
use crate::view::count_of;
use plan::{Ask, Plan};
use play::{Ending, Stall, play};

/// Each shorter plan that stalls is played to its deadline.
const SHRINK_TRIES_MAX: usize = 10;

/// A stall that breaks no promise.
#[doc(hidden)]
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[non_exhaustive]
pub struct StallWarning {
    /// What has happened.
    pub summary: String,
    /// What to declare.
    pub advice: String,
    /// The run, with an expectation that fails.
    pub script: String,
}

pub struct ProgressTest {
    /// Any scenario of the protocol.
    like: Scenario,
    asks: Vec<Ask>,
    /// The runs that were served, without faults and with them.
    calm_passes: u64,
    healed_passes: u64,
    undecided: u64,
    /// The first stall that is no violation.
    warning: Option<StallWarning>,
    /// The first request that hangs after a loss. Any other stall says more.
    lost_request: Option<StallWarning>,
}

/// Whether a protocol promises progress.
pub fn has_proof(info: &ProtocolInfo) -> bool {
    !info.proof.ask.is_empty() || !info.proof.shows.is_empty()
}

impl ProgressTest {
    /// `None` unless it is a plug-in with a request or a proof.
    pub fn new(registry: &Registry, module: &Module) -> Option<Self> {
        let asks = Ask::all(registry.info(module.key).filter(|info| info.loaded.is_some())?);
        let like = read_with(registry, &head("", module, &[("nodes", "a"), ("run", "0ms")]), None).ok()?;
        (!asks.is_empty()).then_some(Self {
            like,
            asks,
            calm_passes: 0,
            healed_passes: 0,
            undecided: 0,
            warning: None,
            lost_request: None,
        })
    }

    pub fn warning(&self) -> Option<&StallWarning> {
        self.warning.as_ref().or(self.lost_request.as_ref())
    }

    fn info(&self) -> &ProtocolInfo {
        self.like.info().expect("the scenario was read with its protocol")
    }

    /// The runs with a lower number have no fault.
    pub fn calm_runs(&self) -> u64 {
        (self.asks.len() * plan::variants(self.info()).len()) as u64
    }

    /// Whether the run with this number, or a later one, could show anything new.
    pub fn has_work(&self, number: u64) -> bool {
        (self.warning.is_none() || has_proof(self.info()))
            && (number < self.calm_runs() || self.info().workload.ends_with_proof)
    }

    /// Plays the run with this number. Returns a broken promise, or an invariant that was violated on the way.
    pub fn play(&mut self, number: u64) -> Option<Failure> {
        let plan = Plan::draw(self.info(), self.like.module, &self.asks, number);
        let is_lossy = plan.is_lossy;
        let is_known =
            if is_lossy { self.warning().is_some() } else { self.warning.is_some() && !plan.ask.is_promised };
        if !self.has_work(number) || is_known {
            return None;
        }
        let plugin = self.info().loaded.clone()?;
        let was_sampling = plugin.set_sampling(true);
        let has_faults = is_lossy || !plan.moves.is_empty();
        // The other strategies report a workload or a proof that is invalid.
        let ending = self.play_and_shrink(plan).unwrap_or(Ending::Undecided);
        plugin.set_sampling(was_sampling);
        match ending {
            Ending::Served if has_faults => self.healed_passes += 1,
            Ending::Served => self.calm_passes += 1,
            Ending::Undecided => self.undecided += 1,
            Ending::Violated(failure) => return Some(failure),
            Ending::Stalled(Stall { is_promised: true, mut violation, schedule, advice, .. }) => {
                violation.message = format!("{} {advice}", violation.message).trim_end().to_owned();
                return Some(Failure { property: PROOF, violation, schedule });
            }
            Ending::Stalled(Stall { violation, schedule, advice, .. }) => {
                let script = as_test(&schedule.to_string(), "progress");
                let first = if is_lossy { &mut self.lost_request } else { &mut self.warning };
                first.get_or_insert(StallWarning { summary: violation.message, advice, script });
            }
        }
        None
    }

    fn play_and_shrink(&self, mut plan: Plan) -> Result<Ending, Diagnostic> {
        let mut best = match play(&self.like, &plan)? {
            Ending::Stalled(stall) if stall.is_promised || self.warning.is_none() => stall,
            other => return Ok(other),
        };
        // Such a protocol may stall by bad luck, as a single round of votes can split.
        if !self.info().workload.ends_with_proof
            && !matches!(play(&self.like, &Plan { seed: plan.seed + 1, ..plan.clone() })?, Ending::Stalled(_))
        {
            return Ok(Ending::Undecided);
        }
        let is_promised = best.is_promised;
        let stall_of = |plan: &Plan| match play(&self.like, plan) {
            Ok(Ending::Stalled(stall)) if stall.is_promised == is_promised => Some(stall),
            _ => None,
        };
        if best.has_faults && plan.moves.len() > 1 {
            shrink(plan.moves.clone(), SHRINK_TRIES_MAX, |moves| {
                let shorter = Plan { moves: moves.to_vec(), ..plan.clone() };
                let Some(stall) = stall_of(&shorter) else { return false };
                best = stall;
                plan = shorter;
                true
            });
        }
        plan.brief_phase = Some(best.phase);
        Ok(Ending::Stalled(stall_of(&plan).unwrap_or(best)))
    }

    /// How much it has played, for a report.
    pub fn describe(&self) -> String {
        let calm = count_of(self.calm_passes, "run");
        let rest = if self.undecided > 0 { format!("; {} undecided", self.undecided) } else { String::new() };
        format!("Progress: served in {calm} without faults, and in {} after healed faults{rest}.", self.healed_passes)
    }
}

/// A sentence for each kind of progress that no search requires of a plug-in.
pub fn unchecked(info: &ProtocolInfo) -> Vec<String> {
    let mut all = Vec::new();
    if !has_proof(info) {
        let has_liveness = info.properties.iter().any(|it| it.kind != crate::info::PropertyKind::Safety);
        match Ask::all(info).first() {
            Some(ask) => all.push(format!("Not required: progress. To make a stall fail, add: {}", ask.as_proof())),
            None if has_liveness => {}
            None => all.push("Not checked: progress. Declare “liveness”, or a “proof” with “expect”.".to_owned()),
        }
    } else if info.proof.shows.is_empty() {
        all.push("Not checked: the effect of the proof's request on the nodes. Declare proof.expect.".to_owned());
    }
    if !info.workload.ends_with_proof && info.tolerance.is_none() {
        all.push("Not checked: requests after faults, because workload.endsWithProof is false.".to_owned());
    }
    if info.tolerance.is_none() {
        all.push("Not checked: progress while some nodes stay down. Declare proof.down.".to_owned());
    }
    all
}
