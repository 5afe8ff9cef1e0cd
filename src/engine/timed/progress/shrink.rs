//! Shrinks a stall: its faults, its nodes, and its requests.
//!
//! Lines cannot simply be taken out of its script, because without a `release` even correct code would leave an `acquire`
//! unanswered. So only the lines that lead to the stall are removed, and the client has its turn after each attempt.

use super::client::Phase;
use super::plan::{Plan, Played, Resumed, live_sizes};
use super::play::{Ending, Stall, habit, play};
use crate::check::shrink;
use crate::scenario::Scenario;
use crate::timed::FaultPolicy;

/// Each shorter plan that stalls is played to its deadline, so the attempts and their events are limited.
const MOVES_TRIES_MAX: usize = 10;
const LINES_TRIES_MAX: usize = 80;
const EVENTS_MAX: u64 = 20_000;

struct Shrinker<'a> {
    like: &'a Scenario,
    plan: Plan,
    best: Box<Stall>,
    events: u64,
}

/// A stall like that of the plan, with a script that is no longer.
pub fn shrunk(like: &Scenario, plan: Plan, stall: Box<Stall>) -> Box<Stall> {
    let mut shrinker = Shrinker { like, plan, best: stall, events: 0 };
    shrinker.remove_moves();
    shrinker.remove_nodes();
    if shrinker.resume() {
        shrinker.remove_lines();
        shrinker.remove_nodes();
        shrinker.ask_one_node();
    }
    shrinker.attempt(Plan { brief_phase: Some(shrinker.best.phase_index), ..shrinker.plan.clone() });
    shrinker.best
}

impl Shrinker<'_> {
    /// Goes on with another plan if that stalls too, and a retry helps just as much.
    fn attempt(&mut self, plan: Plan) -> bool {
        let Ok(Ending::Stalled(stall)) = play(self.like, &plan) else { return false };
        self.events += stall.events;
        let is_alike = stall.may_need_retry == self.best.may_need_retry;
        if is_alike {
            self.plan = plan;
            self.best = stall;
        }
        is_alike
    }

    fn remove_moves(&mut self) {
        if self.best.has_faults && self.plan.moves.len() > 1 {
            let moves = self.plan.moves.clone();
            shrink(moves, MOVES_TRIES_MAX, |moves| self.attempt(Plan { moves: moves.to_vec(), ..self.plan.clone() }));
        }
    }

    fn remove_nodes(&mut self) {
        let like = self.like;
        // Below the sizes that a protocol promises, it must at least serve without faults.
        let is_fit = |plan: &Plan| {
            let is_promised =
                like.info().is_ok_and(|info| plan.names.len() >= live_sizes(info, &FaultPolicy::new(info)).0.into());
            is_promised || habit(like, plan).is_ok_and(|it| it.is_served)
        };
        while self.plan.smaller().first().is_some_and(is_fit) {
            if !self.plan.smaller().into_iter().any(|smaller| self.attempt(smaller)) {
                return;
            }
        }
    }

    /// Turns the plan into lines, and returns whether it has. A stall that does not outlast a retry needs a passive client.
    fn resume(&mut self) -> bool {
        if self.plan.resumed.is_some() {
            return true;
        }
        // Without a proof after faults, the client has no right to insist.
        if !self.like.info().is_ok_and(|info| info.workload.ends_with_proof) {
            return false;
        }
        let Stall { cause, healed_ms, phase, is_symmetric, may_need_retry, .. } = &*self.best;
        let lasting = Resumed {
            lines: cause.clone(),
            healed_ms: *healed_ms,
            phase: if *phase == Phase::Retry { Phase::Retry } else { Phase::Healed },
            is_passive: false,
            is_symmetric: *is_symmetric
                || (*phase != Phase::First && habit(self.like, &self.plan).is_ok_and(|it| it.is_symmetric)),
            keeps_down: false,
            only: None,
        };
        let passive = Resumed { phase: *phase, is_passive: true, ..lasting.clone() };
        let may_be_passive = *may_need_retry || *phase == Phase::Again;
        (!may_need_retry && self.attempt(self.plan.resuming(lasting)))
            || (may_be_passive && self.attempt(self.plan.resuming(passive)))
    }

    fn remove_lines(&mut self) {
        let Some(resumed) = self.plan.resumed.clone() else { return };
        let events_max = self.events + EVENTS_MAX;
        let still_stalls = |lines: &[Played]| {
            let fewer = Resumed { lines: lines.to_vec(), ..resumed.clone() };
            self.events < events_max && self.attempt(self.plan.resuming(fewer))
        };
        shrink(resumed.lines.clone(), LINES_TRIES_MAX, still_stalls);
    }

    /// Leaves out the requests to the other nodes, unless a request may wait for those, as at a barrier.
    fn ask_one_node(&mut self) {
        let Some(resumed) = self.plan.resumed.clone().filter(|it| !it.is_passive) else { return };
        if self.best.node.is_some() && habit(self.like, &self.plan).is_ok_and(|it| it.is_answered_alone) {
            self.attempt(self.plan.resuming(Resumed { only: self.best.node.clone(), ..resumed }));
        }
    }
}
