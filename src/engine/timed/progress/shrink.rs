//! Shrinks a stall: its faults, its nodes, and its requests.
//!
//! Lines cannot simply be taken out of its script, because without a `release` even correct code would leave an `acquire`
//! unanswered. So only the lines that lead to the stall are removed, and the client has its turn after each attempt.

use std::cell::Cell;

use super::draw::{Plan, Resumed, live_sizes};
use super::habit::habit;
use super::moves::{Ending, play};
use super::stall::Stall;
use crate::check::shrink;
use crate::scenario::Scenario;
use crate::timed::{FaultPolicy, client::Phase, player::Played, shrink::Shrinker};

/// Each shorter plan that stalls is played to its deadline, so the attempts and their events are limited.
const MOVES_TRIES_MAX: usize = 10;
const LINES_TRIES_MAX: usize = 80;
const EVENTS_MAX: u64 = 20_000;

struct Passes<'a> {
    like: &'a Scenario,
    best: Shrinker<'a, Plan, Stall>,
    /// Those of the attempts that have stalled.
    events: &'a Cell<u64>,
}

/// A stall like that of the plan, with a script that is no longer.
pub fn shrunk(like: &Scenario, plan: Plan, stall: Stall) -> Stall {
    let events = &Cell::new(0);
    // Another stall is alike if a retry helps just as much.
    let replay = &|plan: &Plan, best: &Stall| {
        let Ok(Ending::Stalled(stall)) = play(like, plan) else { return None };
        events.update(|count| count + stall.events);
        (stall.may_need_retry == best.may_need_retry).then_some(*stall)
    };
    let mut best = Shrinker { run: plan, failure: stall, replay };
    if best.failure.has_faults && best.run.moves.len() > 1 {
        best.remove_moves(MOVES_TRIES_MAX);
    }
    let mut passes = Passes { like, best, events };
    passes.remove_nodes();
    if passes.resume() {
        passes.remove_lines();
        passes.remove_nodes();
        passes.ask_one_node();
    }
    let mut best = passes.best;
    best.attempt(best.run.with(|plan| plan.setup.brief_phase = Some(best.failure.phase_index)));
    best.failure
}

impl Passes<'_> {
    fn remove_nodes(&mut self) {
        let like = self.like;
        // Below the sizes that a protocol promises, it must at least serve without faults.
        let is_fit = |plan: &Plan| {
            let is_promised =
                like.info().is_ok_and(|info| plan.names().len() >= live_sizes(info, &FaultPolicy::new(info)).0.into());
            is_promised || habit(like, plan).is_ok_and(|it| it.is_served)
        };
        while self.best.run.smaller().first().is_some_and(is_fit) {
            if !self.best.run.smaller().into_iter().any(|smaller| self.best.attempt(smaller)) {
                return;
            }
        }
    }

    /// Turns the plan into lines, and returns whether it has. A stall that does not outlast a retry needs a passive client.
    fn resume(&mut self) -> bool {
        if self.best.run.setup.resumed.is_some() {
            return true;
        }
        // Without a proof after faults, the client has no right to insist.
        if !self.like.info().is_ok_and(|info| info.workload.ends_with_proof) {
            return false;
        }
        let Stall { cause, healed_ms, phase, is_symmetric, may_need_retry, .. } = &self.best.failure;
        let lasting = Resumed {
            lines: cause.clone(),
            healed_ms: *healed_ms,
            phase: if *phase == Phase::Retry { Phase::Retry } else { Phase::Healed },
            is_passive: false,
            is_symmetric: *is_symmetric
                || (*phase != Phase::First && habit(self.like, &self.best.run).is_ok_and(|it| it.is_symmetric)),
            keeps_down: false,
            only: None,
        };
        let passive = Resumed { phase: *phase, is_passive: true, ..lasting.clone() };
        let may_be_passive = *may_need_retry || *phase == Phase::Again;
        (!may_need_retry && self.best.attempt(self.best.run.resuming(lasting)))
            || (may_be_passive && self.best.attempt(self.best.run.resuming(passive)))
    }

    fn remove_lines(&mut self) {
        let Some(resumed) = self.best.run.setup.resumed.clone() else { return };
        let events_max = self.events.get() + EVENTS_MAX;
        let still_stalls = |lines: &[Played]| {
            let fewer = Resumed { lines: lines.to_vec(), ..resumed.clone() };
            self.events.get() < events_max && self.best.attempt(self.best.run.resuming(fewer))
        };
        shrink(resumed.lines.clone(), LINES_TRIES_MAX, still_stalls);
    }

    /// Leaves out the requests to the other nodes, unless a request may wait for those, as at a barrier.
    fn ask_one_node(&mut self) {
        let Some(resumed) = self.best.run.setup.resumed.clone().filter(|it| !it.is_passive) else { return };
        if self.best.failure.node.is_some() && habit(self.like, &self.best.run).is_ok_and(|it| it.is_answered_alone) {
            self.best.attempt(self.best.run.resuming(Resumed { only: self.best.failure.node.clone(), ..resumed }));
        }
    }
}
