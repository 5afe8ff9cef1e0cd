//! Carries out the effects of a node's step. Outward effects wait until the writes before them are durable.

use super::{Begun, Flush, Machine, Status, Step, World};
use crate::model::Model;
use crate::network::{Cause, Payload, Posted};
use crate::node::{Effect, Effects, NodeId};

impl<P: Model> World<P> {
    /// The second half of [`apply`](Self::apply): stores the node's new state and performs its effects. `outcome` must
    /// be `Some` exactly if `begun.input` was.
    pub fn finish(&mut self, begun: Begun<P>, outcome: Option<(P::State, Effects<P>)>) -> Step<P> {
        let mut step = begun.step;
        if let (Some(node), Some((state, effects))) = (step.node, outcome) {
            self.finish_step(node, state, effects, &mut step);
        }
        self.network.move_lost(&mut step.lost);
        self.extend_quiet_timers(self.horizon_ms);
        step
    }

    /// Stores a node's new state and performs its effects.
    pub(super) fn finish_step(&mut self, node: NodeId, state: P::State, effects: Effects<P>, step: &mut Step<P>) {
        let mut effects = if self.is_recorded() {
            self.lose_stale_controls(step);
            self.verify_recorded(&state, effects)
        } else {
            effects.into()
        };
        let machine = self.machine_mut(node);
        machine.key_fields = P::key_fields(&state);
        machine.state = Some(state);
        step.key_fields.1 = Some(machine.key_fields);
        let mut has_flushes = !machine.flushes.is_empty();
        if effects.iter().any(|effect| matches!(effect, Effect::Save(_))) {
            let saves = effects.extract_if(.., |effect| matches!(effect, Effect::Save(_)));
            let writes =
                saves.filter_map(|effect| if let Effect::Save(write) = effect { Some(write) } else { None }).collect();
            self.save(node, writes);
            has_flushes = true;
        }
        // Outward effects wait until all earlier writes are durable.
        if has_flushes && let Some(flush) = self.machine_mut(node).flushes.back_mut() {
            let (outward, inward): (Vec<_>, Vec<_>) = effects.into_iter().partition(is_outward);
            flush.effects.extend(outward);
            effects = inward;
        }
        self.carry_out_all(node, effects, step);
    }

    /// Applies a step's writes, or queues them if the disk has latency.
    fn save(&mut self, node: NodeId, writes: Vec<P::Write>) {
        let (now_ms, all_ms) = (self.now_ms, self.disk_ms);
        let machine = self.machine_mut(node);
        let latency_ms = machine.own.disk_ms.unwrap_or(all_ms);
        if latency_ms == 0 && machine.flushes.is_empty() {
            return machine.write(writes);
        }
        // Writes become durable in order, even if the latency drops in the meantime.
        let before_ms = machine.flushes.back().map_or(0, |flush| flush.due_ms);
        let due_ms = now_ms.saturating_add(latency_ms).max(before_ms);
        let number = self.network.number();
        self.flushes.insert((due_ms, number), node);
        self.machine_mut(node).flushes.push_back(Flush { due_ms, number, writes, effects: Vec::new() });
    }

    /// Makes the oldest pending writes durable and performs the effects that waited for them.
    pub(super) fn flush(&mut self, node: NodeId, step: &mut Step<P>) {
        let machine = self.machine_mut(node);
        let Some(flush) = machine.flushes.pop_front() else { return };
        machine.write(flush.writes);
        let key_fields = machine.state.is_some().then_some(machine.key_fields);
        self.flushes.remove(&(flush.due_ms, flush.number));
        step.node = Some(node);
        step.key_fields = (key_fields, key_fields);
        self.carry_out_all(node, flush.effects, step);
    }

    /// Performs effects in order, stopping at an injected mid-step crash.
    fn carry_out_all(&mut self, node: NodeId, effects: Vec<Effect<P>>, step: &mut Step<P>) {
        let is_envelope = |effect: &Effect<P>| matches!(effect, Effect::Send { .. });
        let envelopes = || effects.iter().filter(|effect| is_envelope(effect)).count();
        let crash_after = self.machine(node).and_then(Machine::crash_after);
        let crash_after = crash_after.map(|after| usize::try_from(after).unwrap_or(usize::MAX));
        let crash_after = crash_after.filter(|after| envelopes() >= (*after).max(1));
        let mut sent = 0;
        for effect in effects {
            let is_envelope = is_envelope(&effect);
            if !(is_envelope && crash_after == Some(0)) {
                self.carry_out(node, effect, step);
                sent += usize::from(is_envelope);
            }
            if is_envelope && crash_after == Some(sent) {
                self.cut_short_state = self.machine_mut(node).state.clone();
                self.stop(node, Status::Crashed);
                self.last_intervention_ms = self.now_ms;
                step.is_cut_short = true;
                return;
            }
        }
    }

    fn carry_out(&mut self, node: NodeId, effect: Effect<P>, step: &mut Step<P>) {
        let posting = self.posting();
        match effect {
            Effect::Send { to, over, message } => {
                let posted = if self.is_recorded() && to.index() < self.recorded_names().len() {
                    self.network.send_recorded(posting, (node, to), over, message, &mut self.rng)
                } else if self.machine(to).is_some() {
                    self.network.send(posting, (node, to), over, message, &mut self.rng)
                } else {
                    let envelope = self.network.undeliverable(posting, (node, to), over, Payload::Message(message));
                    Posted::Lost(envelope, Cause::NoSuchNode)
                };
                match posted {
                    Posted::UnderWay(id, copy) => {
                        step.posted.push(id);
                        if let Some(copy) = copy {
                            step.posted.push(copy);
                        }
                    }
                    Posted::Lost(envelope, cause) => step.lost.push((envelope, cause)),
                    Posted::Refused => {}
                }
            }
            Effect::Connect { to } => step.posted.extend(self.network.dial(posting, node, to, &mut self.rng)),
            Effect::Disconnect { peer, over } => self.network.close(posting, node, peer, over, &mut self.rng),
            Effect::SetTimer { timer, after } => self.set_timer(node, timer, after),
            Effect::CancelTimer(timer) => self.cancel_timer(node, &timer),
            Effect::Save(write) => self.save(node, vec![write]),
            Effect::Reply { request, answer, .. } => step.replies.push((request, answer)),
            Effect::Note(note) => step.notes.push(note),
            // Simulated nodes have no external state machine.
            Effect::Apply(_) => {}
        }
    }
}

/// Whether an effect must wait for earlier writes: it is visible to others, or it signals durability to the node.
fn is_outward<P: Model>(effect: &Effect<P>) -> bool {
    match effect {
        Effect::Send { .. } | Effect::Connect { .. } | Effect::Disconnect { .. } | Effect::Reply { .. } => true,
        Effect::SetTimer { timer, .. } => P::waits_for_disk(timer),
        Effect::CancelTimer(_) | Effect::Save(_) | Effect::Apply(_) | Effect::Note(_) => false,
    }
}
