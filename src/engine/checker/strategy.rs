//! What a [`Search`](super::Search) asks of a strategy, and the list of the random ones.
//!
//! To add a strategy, implement [`Strategy`] in a file of its own, and list its `begin` in [`RANDOM`]. It then gets turns
//! from the [scheduler](super::scheduler) for every protocol that it accepts, and runs on every lane.

use std::cell::{Cell, OnceCell};
use std::rc::Rc;

use consensus_lab_api::walker::Lack;

use super::config::{Findings, SearchConfig};
use super::explorer::{self, Found};
use super::query::Query;
use super::report::{Limit, Report, StartState};
use super::start_point::StartPoint;
use super::start_search::{Effort, merges_states};
use super::walks::{self, SharedWalker, Suspect};
use crate::collections::SortedSet;
use crate::info::{PropertyKind, ProtocolInfo};
use crate::system_model::FaultSet;
use crate::timed::{Tally, reach::Reach};

/// The strategies that prove nothing. Each returns `None` if it does not apply to the question.
pub(super) const RANDOM: &[Begin] = &[walks::begin, explorer::begin_runs, explorer::begin_late_messages];

type Begin = fn(&Setup<'_>) -> Option<Box<dyn Strategy>>;

/// What the simulator takes for an event of a timed run, and for a move of a walk, besides the calls of a plug-in.
pub(super) const EVENT_US: u64 = 5;
pub(super) const MOVE_US: u64 = 2;
/// The least that a slice counts. A compiled protocol's slices all count this much.
pub(super) const SLICE_US_MIN: u64 = 200;

/// A way of looking for a counterexample, in slices.
pub(super) trait Strategy {
    /// Its share of the work, relative to the other strategies' weights. At least 1.
    fn weight(&self) -> u64;

    /// The work that it is charged before its first turn, so that the others have a head start.
    fn handicap_us(&self) -> u64 {
        0
    }

    fn has_work(&self) -> bool;

    /// Works for a fraction of a second.
    fn advance(&mut self);

    /// An estimate of the time that it has spent outside a plug-in. A clock would make results depend on the machine.
    fn own_work_us(&self) -> u64;

    /// A number that changes when it gets further. While it stays the same, the scheduler gives it less time.
    fn progress(&self) -> u64 {
        0
    }

    fn record(&self) -> &Record;

    /// Whether its record counts timed runs.
    fn plays_timed_runs(&self) -> bool {
        false
    }

    fn set_seed(&mut self, _seed: u64) {}

    /// Says which lacks of progress it should look for from now on, if it can.
    fn look_for(&mut self, _lacks: &[Lack]) {}

    /// A walk of its last slice that seems to end in one of them.
    fn take_suspect(&mut self) -> Option<Suspect> {
        None
    }

    /// Drops its default limit, because the caller has a time limit. A limit in the query stays.
    fn lift_limit(&mut self, _query: &Query) {}

    /// The limits that have ended it.
    fn limits_reached(&self) -> Vec<Limit>;

    /// Adds what it has covered to a report.
    fn describe(&self, _report: &mut Report) {}
}

/// What a strategy has done so far.
#[derive(Default)]
pub(super) struct Record {
    /// A shrunk counterexample that the simulator has confirmed.
    pub found: Option<Found>,
    /// Has the violations that also occur with the fix.
    pub finds: Findings,
    /// Whether the simulator has disagreed with the checker.
    pub differs: bool,
    pub tried: FaultSet,
    /// The numbers of nodes in its clusters.
    pub sizes: SortedSet<usize>,
    /// The steps of walks in which time stands still.
    pub moves: u64,
    /// The outcomes of timed runs, and the goals that they have reached.
    pub tally: Tally,
    pub reach: Reach,
}

/// The question that the random strategies begin with.
#[derive(Clone)]
pub(super) struct Setup<'a> {
    pub query: &'a Query,
    pub info: &'a ProtocolInfo,
    /// The configuration of the first start state.
    pub config: &'a SearchConfig,
    /// Never empty.
    pub starts: Vec<(StartState, Rc<StartPoint>)>,
    /// The indices of the start states that the protocol declares for a rule under test.
    pub specific: Vec<usize>,
    /// Whether no rule may be switched besides those of the query.
    pub keeps_own_rules: bool,
    pub effort: Effort,
    /// The events of all random timed runs, which have one limit.
    pub events: Rc<Cell<u64>>,
    /// The plug-in's walker, once it is needed. A trusted engine holds only one.
    pub walker: Rc<OnceCell<Option<SharedWalker>>>,
}

impl Setup<'_> {
    pub fn first(&self) -> &StartPoint {
        &self.starts[0].1
    }

    /// What decides the weights of a protocol's strategies.
    pub fn kind(&self) -> ProtocolKind {
        if self.info.loaded.is_none() {
            return ProtocolKind::Compiled;
        }
        let point = self.first();
        if !merges_states(&point.scenario) && !walks::may_be_in_place(self) {
            ProtocolKind::Opaque
        } else if point.policy.needs_time() {
            ProtocolKind::Timed
        } else if self.info.properties.iter().any(|it| it.kind != PropertyKind::Safety) {
            ProtocolKind::WithLiveness
        } else {
            ProtocolKind::WithInvariants
        }
    }
}

/// A plug-in is of the first kind that applies to it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ProtocolKind {
    /// No plug-in. Its strategies take turns with slices of their own choice.
    Compiled,
    /// Its states can neither be copied nor stay in place, so going back means replaying. Timed runs never go back.
    Opaque,
    /// It depends on time, so walks in which time stands still see little of it.
    Timed,
    /// Only timed runs can judge one of its properties.
    WithLiveness,
    WithInvariants,
}
