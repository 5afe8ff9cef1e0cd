//! The nodes' timers: setting and cancelling them, clock rates, and timers that the rules leave idle.

use super::{Action, CLOCK_NOMINAL, TimerState, World};
use crate::model::Model;
use crate::node::{Delay, NodeId};

impl<P: Model> World<P> {
    pub(super) fn set_timer(&mut self, node: NodeId, timer: P::Timer, after: Delay) {
        let drawn_ms = self.rng.between(after.min_ms.into(), after.max_ms.into());
        let mut total_ms = self.machine(node).map_or(drawn_ms, |machine| machine.own.on_clock(drawn_ms));
        if self.clock_seed.is_some() && self.machine(node).is_some_and(|machine| machine.own.clock != CLOCK_NOMINAL) {
            total_ms += self.rounding_ms();
        }
        let due_ms = self.now_ms.saturating_add(total_ms);
        let number = self.network.number();
        let idle_ms = P::rests(&self.rules, &timer).then_some(total_ms);
        let timer_state = TimerState { due_ms, total_ms, number, held_ms: None, idle_ms, extensions: 0 };
        if let Some(replaced) = self.machine_mut(node).timers.insert(timer.clone(), timer_state) {
            self.timers.remove(&(replaced.due_ms, replaced.number));
        }
        if idle_ms.is_none() {
            self.timers.insert((due_ms, number), (node, timer));
        }
    }

    /// What is added to a duration that was rounded down for a clock's rate. A node that can read its clock must not
    /// see a timer fire before its time.
    fn rounding_ms(&self) -> u64 {
        self.system_model().rounds_timers_up.into()
    }

    pub(super) fn cancel_timer(&mut self, node: NodeId, timer: &P::Timer) {
        if let Some(timer_state) = self.machine_mut(node).timers.remove(timer) {
            self.timers.remove(&(timer_state.due_ms, timer_state.number));
        }
    }

    /// Extends the first event for as long as it is a timer at which its node would do nothing. A timer keeps its
    /// sequence number, so the order of events does not depend on when this is done.
    pub(crate) fn extend_quiet_timers(&mut self, horizon_ms: u64) {
        self.horizon_ms = horizon_ms;
        while self.clock_seed.is_some()
            && self.following.is_none()
            && let Some((due_ms, Action::Fire { node, timer })) = self.first_event().filter(|it| it.0 < horizon_ms)
        {
            let machine = self.machine_mut(node);
            let (Some(state), Some(running)) = (&machine.state, machine.timers.get_mut(&timer)) else { return };
            let Some(more_ms) = P::quiet_ms(state, running.extensions) else { return };
            let (more_ms, number) = (machine.own.on_clock(more_ms.into()), running.number);
            running.extensions += 1;
            running.total_ms += more_ms;
            running.due_ms += more_ms;
            self.timers.remove(&(due_ms, number));
            self.timers.insert((due_ms + more_ms, number), (node, timer));
        }
    }

    /// Whether this is a measured timer that is not due yet.
    pub(super) fn is_too_early(&self, node: NodeId, timer: &P::Timer, now_ms: u64) -> bool {
        let timer_state = || self.machine(node)?.timers.get(timer);
        P::is_measured(&self.rules, timer)
            && !self.is_recorded()
            && timer_state().is_some_and(|timer_state| !timer_state.runs() || timer_state.due_ms > now_ms)
    }

    pub(super) fn set_clock(&mut self, node: NodeId, speed: u32) {
        let (now_ms, is_running) = (self.now_ms, self.is_running(node));
        let rounding_ms = self.rounding_ms();
        let machine = self.machine_mut(node);
        let before = std::mem::replace(&mut machine.own.clock, speed);
        machine.local_clock.set_rate(now_ms, speed);
        let mut moved = Vec::new();
        for (timer, timer_state) in machine.timers.iter_mut() {
            let was = (timer_state.due_ms, timer_state.number);
            timer_state.rescale(now_ms, before, speed);
            timer_state.due_ms = timer_state.due_ms.saturating_add(rounding_ms);
            if is_running && timer_state.runs() {
                moved.push((was, (timer_state.due_ms, timer_state.number), timer.clone()));
            }
        }
        for (was, now, timer) in moved {
            self.timers.remove(&was);
            self.timers.insert(now, (node, timer));
        }
    }

    /// After a rule switch, suspends the timers that became idle and resumes those that no longer are.
    pub(super) fn update_idle_timers(&mut self) {
        let changes = |world: &Self, timer: &P::Timer, timer_state: &TimerState| {
            P::rests(&world.rules, timer) != timer_state.rests()
        };
        let turned: Vec<(NodeId, P::Timer)> = self
            .machines()
            .flat_map(|(node, machine)| machine.timers().map(move |(timer, timer_state)| (node, timer, timer_state)))
            .filter(|(_, timer, timer_state)| changes(self, timer, timer_state))
            .map(|(node, timer, _)| (node, timer))
            .collect();
        for (node, timer) in turned {
            let (now_ms, is_running) = (self.now_ms, self.is_running(node));
            let Some(timer_state) = self.machine_mut(node).timers.get_mut(&timer) else { continue };
            match timer_state.idle_ms.take() {
                Some(left_ms) => timer_state.due_ms = now_ms.saturating_add(left_ms),
                None => timer_state.idle_ms = Some(timer_state.due_ms.saturating_sub(now_ms)),
            }
            let (key, runs) = ((timer_state.due_ms, timer_state.number), timer_state.runs());
            if runs && is_running {
                self.timers.insert(key, (node, timer));
            } else {
                self.timers.remove(&key);
            }
        }
    }
}
