//! The progress test's part in the checker's fast walks: it says what they should ask for, and judges their suspects.

use consensus_lab_api::loaded::Exception;
use consensus_lab_api::walker::Lack;

use super::ProgressTest;
use super::draw::{Plan, Resumed, live_sizes};
use super::habit::habit;
use super::moves::Ending;
use crate::info::ProtocolInfo;
use crate::timed::client::{Ask, Phase, declares, requests_by_action};
use crate::timed::control::Failure;
use crate::timed::player::Played;
use crate::timed::{FaultPolicy, Line};

/// The templates of the requests that the test's client sends.
pub struct ClientRequests {
    /// Those that should succeed. The first is the proof's, if there is one, and is empty if that has no request.
    pub asks: Vec<String>,
    /// Those that it sends in between.
    pub unblocks: Vec<String>,
}

impl ClientRequests {
    /// `None` if a cluster of this size need not make progress.
    pub fn of(info: &ProtocolInfo, nodes: usize) -> Option<Self> {
        let (min, max) = live_sizes(info, &FaultPolicy::new(info));
        let mut unblocks = requests_by_action(info).concat();
        unblocks.dedup();
        let asks = Ask::all(info).into_iter().map(|ask| ask.request).collect();
        (usize::from(min)..=usize::from(max)).contains(&nodes).then_some(Self { asks, unblocks })
    }
}

/// A walk through a fresh cluster with the default settings, after which a request seems to be stuck.
#[derive(Clone)]
pub struct WalkedRun {
    pub nodes: usize,
    /// The seed of the simulation.
    pub seed: u64,
    /// Each with the value of its `{n}`, if it is a request.
    pub lines: Vec<(Line, u64)>,
    /// The index in [`ClientRequests::asks`].
    pub ask: usize,
    /// Whether that is a request of the walk, and not a new one.
    pub is_open: bool,
    /// Whether the nodes that are down after the lines stay down.
    pub keeps_down: bool,
}

impl ProgressTest {
    /// Whether a walk with this lack could show anything new.
    pub fn wants(&self, lack: Lack) -> bool {
        self.info().workload.ends_with_proof
            && match lack {
                Lack::Liveness => false,
                Lack::Service => true,
                Lack::Answer => !declares(self.info(), &Exception::ClientsRetry),
            }
    }

    /// Whether the cluster stalls after the walk, or violates an invariant.
    pub fn confirms(&mut self, walked: &WalkedRun) -> bool {
        let ending = self.plan_after(walked).map(|plan| self.play_plan(&plan));
        matches!(ending, Some(Ending::Stalled(_) | Ending::Violated(_)))
    }

    /// Like [`play`](Self::play), for the run that begins with a walk.
    pub fn play_after(&mut self, walked: &WalkedRun) -> Option<Failure> {
        self.plan_after(walked).and_then(|plan| self.play_and_shrink(plan).into_failure())
    }

    fn plan_after(&mut self, WalkedRun { nodes, seed, lines, ask, is_open, keeps_down }: &WalkedRun) -> Option<Plan> {
        self.try_asks();
        let plan = Plan::plain(self.info(), self.like.module, self.asks.get(*ask)?, *nodes);
        if !self.habits.contains_key(&(*ask, *nodes)) {
            let habit = self.sampling(|| habit(&self.like, &plan)).ok()?;
            self.habits.insert((*ask, *nodes), habit);
        }
        let habit = *self.habits.get(&(*ask, *nodes))?;
        let resumed = Resumed {
            lines: lines.iter().map(|(line, number)| Played { line: line.clone(), number: *number }).collect(),
            healed_ms: 0,
            phase: if *is_open { Phase::Lossy } else { Phase::Healed },
            is_passive: *is_open,
            is_symmetric: habit.is_symmetric && !keeps_down,
            keeps_down: *keeps_down,
            only: None,
        };
        (habit.is_answered_alone || !is_open).then(|| plan.resuming(resumed).with(|plan| plan.header.seed = *seed))
    }
}
