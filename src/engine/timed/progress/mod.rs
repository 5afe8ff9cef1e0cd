//! The progress test of a plug-in: does the cluster serve requests, and go on serving them?
//!
//! Invariants hold in a cluster that has stopped, so this needs no declaration. The first runs have no fault, one for
//! each kind of request. Each later run has a few faults, heals them all, and asks again. A stall is a failure, which names
//! the [`Exception`] that the author can declare if it is meant.
//!
//! The checker's fast walks reach far more orders of events. The test also judges the walks that seem to end in a stall.

mod draw;
mod habit;
mod moves;
mod shrink;
mod stall;
mod walked;

use consensus_lab_api::loaded::Exception;

use super::client::{Ask, Phase, has_proof};
use super::control::{Failure, PROGRESS, PROOF};
use super::schedule::head;
use crate::collections::SortedMap;
use crate::info::ProtocolInfo;
use crate::module::Module;
use crate::registry::Registry;
use crate::scenario::{Scenario, read_with};
use crate::view::count_of;
use draw::{Plan, Resumed};
use habit::{Habit, Need, need_of};
use moves::{Ending, play};
use stall::Stall;
pub use walked::{ClientRequests, WalkedRun};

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
    /// Whether the asks have been tried, to see which of them may be refused.
    has_tried_asks: bool,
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
            has_tried_asks: false,
        })
    }

    fn info(&self) -> &ProtocolInfo {
        self.like.info().expect("the scenario was read with its protocol")
    }

    /// The runs with a lower number have no fault.
    pub fn calm_runs(&self) -> u64 {
        (self.asks.len() * draw::variants(self.info()).len()) as u64
    }

    /// Whether the run with this number, or a later one, could show anything new.
    pub fn has_work(&self, number: u64) -> bool {
        number < self.calm_runs() || self.info().workload.ends_with_proof
    }

    /// Plays the run with this number. Returns a stall, or an invariant that was violated on the way.
    pub fn play(&mut self, number: u64) -> Option<Failure> {
        if !self.has_work(number) {
            return None;
        }
        self.try_asks();
        let plan = Plan::draw(self.info(), self.like.module, &self.asks, number);
        let has_faults = plan.setup.is_lossy || !plan.moves.is_empty();
        let ending = self.play_and_shrink(plan);
        match ending {
            Ending::Served if has_faults => self.healed_passes += 1,
            Ending::Served => self.calm_passes += 1,
            Ending::Undecided => self.undecided += 1,
            Ending::Violated(_) | Ending::Stalled(_) => {}
        }
        ending.into_failure()
    }

    /// Refusals prove little of a request that has succeeded once, but only with the right words or after the right other one.
    fn try_asks(&mut self) {
        if std::mem::replace(&mut self.has_tried_asks, true) {
            return;
        }
        for index in 0..self.asks.len() {
            let ask = &self.asks[index];
            if ask.is_proof || ask.may_refuse {
                continue;
            }
            match self.sampling(|| need_of(&self.like, ask)) {
                Ok(Need::Nothing) => self.asks[index].is_lucky = ask.has_drawn_words(),
                Ok(Need::OtherRequest) => self.asks[index].may_refuse = true,
                Ok(Need::Unknown) | Err(_) => {}
            }
        }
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
            (plan, Ending::Stalled(stall)) => {
                Ending::Stalled(Box::new(self.sampling(|| shrink::shrunk(&self.like, plan, *stall))))
            }
            (_, ending) => ending,
        }
    }

    /// If a request stays unanswered, this has the client send it again. If that does not help either, the result has the
    /// plan which shows it.
    fn play_to_stall(&self, plan: Plan) -> (Plan, Ending) {
        let ending = self.play_plan(&plan);
        let Ending::Stalled(stall) = &ending else { return (plan, ending) };
        if !self.info().workload.ends_with_proof {
            // Such a protocol may stall by bad luck, as a single round of votes can split.
            let other = plan.with(|other| other.header.seed += 1);
            let is_luck = !matches!(self.play_plan(&other), Ending::Stalled(_));
            return (plan, if is_luck { Ending::Undecided } else { ending });
        }
        if stall.may_need_retry {
            let is_race = stall.phase == Phase::Together;
            let again = plan.resuming(Resumed {
                lines: stall.cause.clone(),
                healed_ms: stall.healed_ms,
                phase: if is_race { Phase::Retry } else { Phase::Healed },
                is_passive: false,
                is_symmetric: false,
                keeps_down: plan.keeps_down(),
                only: None,
            });
            if let Ending::Stalled(stall) = self.play_plan(&again) {
                return (again, Ending::Stalled(stall));
            }
        }
        (plan, ending)
    }

    /// Why its runs are no evidence, if it has decided none.
    pub fn doubt(&self) -> Option<String> {
        let is_untested = self.undecided > 0 && self.calm_passes + self.healed_passes == 0;
        is_untested.then(|| {
            "Progress was not tested: each of its runs reached a limit, or had a stall that something excused."
                .to_owned()
        })
    }

    /// How much it has played, for a report.
    pub fn describe(&self) -> String {
        let calm = count_of(self.calm_passes, "run");
        let rest = if self.undecided > 0 { format!("; {} undecided", self.undecided) } else { String::new() };
        format!("Progress: served in {calm} without faults, and in {} after healed faults{rest}.", self.healed_passes)
    }
}

impl Ending {
    fn into_failure(self) -> Option<Failure> {
        match self {
            Self::Served | Self::Undecided => None,
            Self::Violated(failure) => Some(failure),
            Self::Stalled(stall) => {
                let Stall { is_proof, mut violation, schedule, advice, .. } = *stall;
                violation.message = format!("{} {advice}", violation.message).trim_end().to_owned();
                Some(Failure { property: if is_proof { PROOF } else { PROGRESS }, violation, schedule })
            }
        }
    }
}

/// A sentence for each kind of progress that no search requires of a plug-in.
pub fn unchecked(info: &ProtocolInfo) -> Vec<String> {
    let mut all = Vec::new();
    if !has_proof(info) {
        let has_liveness = info.properties.iter().any(|it| it.kind != crate::info::PropertyKind::Safety);
        if !has_liveness && Ask::all(info).is_empty() {
            all.push("Not checked: progress. Declare “liveness”, or a “proof” with “expect”.".to_owned());
        }
    } else if info.proof.shows.is_empty() {
        all.push("Not checked: the effect of the proof's request on the nodes. Declare proof.expect.".to_owned());
    }
    for exception in info.loaded.iter().flat_map(|plugin| plugin.exceptions()) {
        all.extend(match exception {
            Exception::ClientsRetry => Some("Not required: an answer to each try, because clients retry.".to_owned()),
            Exception::MayBlock(verb) => Some(format!("Not required: an answer to “{verb}”, which may block.")),
            Exception::MayRefuse(verb) => Some(format!("Not required: success of “{verb}”, which may be refused.")),
            Exception::UniqueValues | Exception::OneShot => None,
        });
    }
    if !info.workload.ends_with_proof && info.tolerance.is_none() {
        all.push("Not checked: requests after faults, because workload.endsWithProof is false.".to_owned());
    }
    if info.tolerance.is_none() {
        all.push("Not checked: progress while some nodes stay down. Declare proof.down.".to_owned());
    }
    all
}
