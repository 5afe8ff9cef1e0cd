//! Actions from outside the protocol: faults, repairs and changes of the configuration.

use super::random_faults::FaultInjector;
use super::{Action, CrashCause, Flush, Machine, Status, Step, World};
use crate::model::Model;
use crate::network::{Arrival, Cause};
use crate::node::{NodeId, ParamError, ParamSet};
use std::collections::VecDeque;
use std::sync::Arc;

impl<P: Model> World<P> {
    /// Applies an external action. Returns the node that it starts, if any.
    pub(super) fn apply_external(&mut self, action: Action<P>, step: &mut Step<P>) -> Option<NodeId> {
        match action {
            Action::Drop { envelope } => {
                let envelope = self.take_envelope(envelope)?;
                let lost = Arrival::Lost(Cause::ByHand);
                self.network.settle(self.posting(), &envelope, &lost, &mut self.rng);
                step.envelope = Some(envelope.clone());
                step.lost.push((envelope, Cause::ByHand));
            }
            Action::Duplicate { envelope } => {
                step.envelope = self.network.envelope(envelope).cloned();
                step.posted.extend(self.network.duplicate(envelope));
            }
            Action::Delay { envelope, by_ms } => {
                step.envelope = self.network.envelope(envelope).cloned();
                let due_ms = step.envelope.as_ref()?.due_ms.max(self.now_ms).saturating_add(by_ms);
                self.network.delay(envelope, due_ms);
                self.network.hold_up_behind(envelope);
            }
            Action::Hold { node, timer } => {
                let now_ms = self.now_ms;
                let timer_state = self.machine_mut(node).timers.get_mut(&timer)?;
                timer_state.held_ms =
                    Some(timer_state.idle_ms.unwrap_or_else(|| timer_state.due_ms.saturating_sub(now_ms)));
                let key = (timer_state.due_ms, timer_state.number);
                self.timers.remove(&key);
            }
            Action::Release { node, timer } => {
                let now_ms = self.now_ms;
                let timer_state = self.machine_mut(node).timers.get_mut(&timer)?;
                let left_ms = timer_state.held_ms.take()?;
                timer_state.due_ms = now_ms.saturating_add(left_ms);
                timer_state.idle_ms = timer_state.idle_ms.map(|_| left_ms);
                let (key, runs) = ((timer_state.due_ms, timer_state.number), timer_state.runs());
                if runs && self.is_running(node) {
                    self.timers.insert(key, (node, timer));
                }
            }
            Action::Pause { node } => {
                self.machine_mut(node).status = Status::Paused;
                self.network.pause(node);
                self.flushes.retain(|_, owner| *owner != node);
                self.timers.retain(|_, (owner, _)| *owner != node);
            }
            Action::Resume { node } => self.resume(node),
            Action::Crash { node, cause } => {
                self.lose(node, cause);
                self.stop(node, Status::Crashed);
            }
            Action::Leave { node } => self.stop(node, Status::Left),
            Action::Wipe { node } => {
                let has_left = self.machine(node).is_some_and(|machine| machine.status == Status::Left);
                self.stop(node, if has_left { Status::Left } else { Status::Crashed });
                let empty = P::new_disk(&self.rules);
                self.machine_mut(node).replace_disk(empty);
            }
            Action::Restart { node } => return self.restart(node, None),
            Action::Start { node, contact, .. } => return self.restart(node, contact),
            Action::CrashAfter { node, envelopes } => self.machine_mut(node).crash_after = Some(envelopes),
            Action::Spare { node } => self.machine_mut(node).crash_after = None,
            Action::Corrupt { node, nth } => {
                let machine = self.machine_mut(node);
                machine.intact = machine.journal.before(nth);
            }
            Action::Disk { node: None, latency_ms } => self.disk_ms = latency_ms.unwrap_or(0),
            Action::Disk { node: Some(node), latency_ms } => self.machine_mut(node).own.disk_ms = latency_ms,
            Action::Clock { node, speed } => self.set_clock(node, speed),
            Action::ParamAt { node, setting } => self.machine_mut(node).own.set_param(setting),
            Action::Link { links, settings } => {
                links.into_iter().for_each(|link| set(self.network.set_own(link, &settings)));
            }
            Action::Trap { trap } => self.network.set_trap(trap),
            Action::Untrap { kind, link } => self.network.take_traps(&kind, link),
            Action::Chaos { chaos, seed, for_ms } => {
                let number = self.network.number();
                let injector =
                    FaultInjector::new(*chaos, seed, self.now_ms, for_ms, number).after(self.injector.as_deref());
                self.injector = Some(Box::new(injector));
            }
            Action::Follow { following } => self.following = Some(following),
            Action::Calm => self.injector = None,
            Action::Spawn { name, contact, cluster } => return self.spawn(&name, contact, &cluster),
            Action::Cut { links } => links.into_iter().for_each(|(from, to)| _ = self.network.cut(from, to)),
            Action::Heal { links } => links.into_iter().for_each(|(from, to)| _ = self.network.heal(from, to)),
            Action::Partition { groups } => self.partition(&groups),
            Action::Merge => self.partition(&[self.roster.ids().collect()]),
            Action::Switch { rule, on } => {
                P::switch(&mut self.rules, rule, on);
                self.update_idle_timers();
            }
            Action::Param { id, value } => set(P::set_param(&mut self.params, &id, &value)),
            Action::Network { id, value } => set(self.network.options.set(&id, &value)),
            Action::Settings { settings } => settings.into_iter().for_each(|it| _ = self.apply_external(it, step)),
            Action::Deliver { .. }
            | Action::Fire { .. }
            | Action::Request { .. }
            | Action::Flush { .. }
            | Action::Repeat { .. }
            | Action::Cancel { .. }
            | Action::Skip { .. }
            | Action::Stall { .. }
            | Action::InjectNext => {}
        }
        None
    }

    fn spawn(&mut self, name: &str, contact: Option<NodeId>, cluster: &[NodeId]) -> Option<NodeId> {
        let node = Arc::make_mut(&mut self.roster).add(name).ok()?;
        self.machines.push(Arc::new(Machine::new(&self.rules, cluster.into(), contact)));
        Some(node)
    }

    fn restart(&mut self, node: NodeId, contact: Option<NodeId>) -> Option<NodeId> {
        let machine = self.machine_mut(node);
        machine.status = Status::Running;
        machine.contact = contact;
        if let Some(intact) = machine.intact.take() {
            machine.replace_disk(intact);
        }
        Some(node)
    }

    /// Applies the damage that a crash does to the disk, beyond losing the pending writes.
    fn lose(&mut self, node: NodeId, cause: CrashCause) {
        let machine = self.machine_mut(node);
        match cause {
            CrashCause::LosingWrites(writes) => machine.lose(writes),
            CrashCause::LosingFlushes(flushes) => {
                let writes = machine.journal.writes_of(flushes).unwrap_or(0);
                machine.lose(writes);
            }
            CrashCause::Tearing => machine.tear(),
            CrashCause::Ordered | CrashCause::WorkerFailed => {}
        }
    }

    /// The next repeated request or random fault; [`Action::InjectNext`] for a fault that finds no target.
    pub(super) fn next_injected_action(&mut self) -> Action<P> {
        if let Some(index) = self.due_repeat() {
            return self.take_request(index);
        }
        let Some(mut injector) = self.injector.take() else { return Action::InjectNext };
        injector.number = self.network.number();
        let what = injector.next(self, self.now_ms);
        self.injector = Some(injector);
        what.filter(|what| self.check(what).is_ok()).unwrap_or(Action::InjectNext)
    }

    pub(super) fn stop(&mut self, node: NodeId, status: Status) {
        let posting = self.posting();
        let machine = self.machine_mut(node);
        machine.status = status;
        machine.state = None;
        machine.crash_after = None;
        let flushes: VecDeque<Flush<P>> = std::mem::take(&mut machine.flushes);
        flushes.iter().for_each(|flush| _ = self.flushes.remove(&(flush.due_ms, flush.number)));
        let machine = self.machine_mut(node);
        for timer_state in std::mem::take(&mut machine.timers).into_values() {
            self.timers.remove(&(timer_state.due_ms, timer_state.number));
        }
        self.network.resume(node, posting.now_ms);
        self.network.close_all(posting, node, &mut self.rng);
    }

    fn resume(&mut self, node: NodeId) {
        let now_ms = self.now_ms;
        let machine = self.machine_mut(node);
        machine.status = Status::Running;
        let mut overdue = Vec::new();
        for (timer, timer_state) in machine.timers.iter_mut().filter(|(_, timer_state)| timer_state.runs()) {
            timer_state.due_ms = timer_state.due_ms.max(now_ms);
            overdue.push(((timer_state.due_ms, timer_state.number), (node, timer.clone())));
        }
        let mut pending = Vec::new();
        for flush in &mut machine.flushes {
            flush.due_ms = flush.due_ms.max(now_ms);
            pending.push(((flush.due_ms, flush.number), node));
        }
        self.flushes.extend(pending);
        self.timers.extend(overdue);
        self.network.resume(node, now_ms);
    }

    pub(super) fn partition(&mut self, groups: &[Vec<NodeId>]) {
        let group_of = |node: NodeId| groups.iter().position(|group| group.contains(&node));
        let group_by_node: Vec<(NodeId, Option<usize>)> = self.roster.ids().map(|id| (id, group_of(id))).collect();
        for &(from, from_group) in &group_by_node {
            for &(to, to_group) in group_by_node.iter().filter(|(to, _)| *to != from) {
                if from_group.is_some() && from_group == to_group {
                    self.network.heal(from, to);
                } else {
                    self.network.cut(from, to);
                }
            }
        }
    }
}

/// Unwraps the result of applying a setting that has already been validated.
pub(super) fn set(done: Result<(), ParamError>) {
    if let Err(error) = done {
        panic!("the action was checked: {error}");
    }
}
