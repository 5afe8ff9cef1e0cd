//! The progress test of a plug-in: does the cluster serve requests, and go on serving them?
//!
//! Invariants hold in a cluster that has stopped, so this needs no declaration. The first runs have no fault, one for
//! each kind of request. Each later run has a few faults, heals them all, and asks again. A stall is a violation if the
//! protocol's proof promises the request, and otherwise only a warning, because a protocol may block by design.
//!
//! The checker's fast walks reach far more orders of events. The test also judges the walks that seem to end in a stall.

mod calls;
mod client;
mod plan;
mod play;
mod shrink;
mod walked;

use serde::Serialize;

use super::control::{Failure, PROOF};
use super::schedule::head;
use crate::collections::SortedMap;
use crate::info::ProtocolInfo;
use crate::module::Module;
use crate::registry::Registry;
use crate::scenario::{Scenario, read_with, saved_failure::as_test};
use crate::view::count_of;
use client::Phase;
use plan::{Ask, Plan, Resumed};
use play::{Ending, Habit, Stall, play};
pub use walked::{ClientRequests, WalkedRun};

/// A run that looks wrong and breaks no promise: a stall, or a failure that needs a repeated value.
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
    /// By the index of the ask and the number of nodes, once a walk has needed it.
    habits: SortedMap<(usize, usize), Habit>,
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
            habits: SortedMap::new(),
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
        let has_faults = is_lossy || !plan.moves.is_empty();
        let ending = self.play_and_shrink(plan);
        match ending {
            Ending::Served if has_faults => self.healed_passes += 1,
            Ending::Served => self.calm_passes += 1,
            Ending::Undecided => self.undecided += 1,
            Ending::Violated(_) | Ending::Stalled(_) => {}
        }
        self.record(ending)
    }

    /// Returns a failure, and keeps a warning.
    fn record(&mut self, ending: Ending) -> Option<Failure> {
        let stall = match ending {
            Ending::Served | Ending::Undecided => return None,
            Ending::Violated(failure) => return Some(failure),
            Ending::Stalled(stall) => stall,
        };
        let Stall { is_promised, mut violation, schedule, advice, phase, .. } = *stall;
        if is_promised {
            violation.message = format!("{} {advice}", violation.message).trim_end().to_owned();
            return Some(Failure { property: PROOF, violation, schedule });
        }
        let script = as_test(&schedule.to_string(), "progress");
        let first = if phase == Phase::Lossy { &mut self.lost_request } else { &mut self.warning };
        first.get_or_insert(StallWarning { summary: violation.message, advice, script });
        None
    }

    /// The other strategies report a workload or a proof that is invalid.
    fn play_plan(&self, plan: &Plan) -> Ending {
        self.sampling(|| play(&self.like, plan).unwrap_or(Ending::Undecided))
    }

    fn sampling<T>(&self, work: impl FnOnce() -> T) -> T {
        let set_sampling = |is_on| self.info().loaded.as_ref().is_some_and(|plugin| plugin.set_sampling(is_on));
        let was_sampling = set_sampling(true);
        let result = work();
        set_sampling(was_sampling);
        result
    }

    fn play_and_shrink(&self, plan: Plan) -> Ending {
        match self.play_to_stall(plan) {
            (plan, Ending::Stalled(stall)) if stall.is_promised || self.warning.is_none() => {
                Ending::Stalled(self.sampling(|| shrink::shrunk(&self.like, plan, stall)))
            }
            (_, ending) => ending,
        }
    }

    /// If the run stalls without breaking a promise, this asks for the proof's request too. If that is stuck as well, the
    /// result has the plan which shows it.
    fn play_to_stall(&self, plan: Plan) -> (Plan, Ending) {
        let ending = self.play_plan(&plan);
        let Ending::Stalled(stall) = &ending else { return (plan, ending) };
        if !self.info().workload.ends_with_proof {
            // Such a protocol may stall by bad luck, as a single round of votes can split.
            let mut other = plan.clone();
            other.seed += 1;
            let is_luck = !matches!(self.play_plan(&other), Ending::Stalled(_));
            return (plan, if is_luck { Ending::Undecided } else { ending });
        }
        if !stall.is_promised && self.asks[0].is_promised && (!plan.ask.is_promised || stall.phase == Phase::Lossy) {
            let lines = stall.cause.clone();
            let mut proof = plan.resuming(Resumed {
                lines,
                healed_ms: stall.healed_ms,
                phase: Phase::Healed,
                is_passive: false,
                is_symmetric: false,
                keeps_down: plan.keeps_down(),
                only: None,
            });
            proof.ask = self.asks[0].clone();
            if let Ending::Stalled(stall) = self.play_plan(&proof)
                && stall.is_promised
            {
                return (proof, Ending::Stalled(stall));
            }
        }
        (plan, ending)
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
