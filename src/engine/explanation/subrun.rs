//! Plays some of a run's steps without the others, and reports whether they still lead to its failure.
//!
//! Nothing is scheduled or drawn at random here. Each step happens at its own time, with the message that it had in the
//! run, and a message that no step delivers stays in flight. A step is skipped if it has become impossible, or if it no
//! longer does what its row shows. So the rows cannot stand for another story than their own.

use super::Fuel;
use super::acts::importance_of;
use super::failure::{Failure, Found, Test};
use super::record::{node_of, sent_by};
use super::taken::{Taken, changes};
use crate::erased::{Erased, Value};
use crate::model::Model;
use crate::network::Cause;
use crate::node::{Delay, Effect, Effects, Importance, NodeId, fingerprint_of};
use crate::scenario::{Claim, offending_cells};
use crate::timeline::Cursor;
use crate::world::{Action, CLOCK_NOMINAL, Status, Step, World};

/// The observer may be large, so a subrun keeps it for at most this many of its steps.
const CURSORS_MAX: usize = 64;

/// A step of a subrun, and the state after it.
pub(super) struct Stage {
    /// The index of the step in the run.
    pub index: usize,
    step: Step<Erased>,
    world: World<Erased>,
    /// The steps whose messages have been sent.
    deliverable: Vec<usize>,
    cursor: Option<Box<Cursor<Erased>>>,
}

pub(super) struct Subruns<'a> {
    /// Consecutive steps, up to the failure.
    run: &'a [Taken],
    /// The frame before the first of them.
    start: Cursor<Erased>,
    failure: &'a Failure,
    fuel: &'a Fuel,
    /// For each step, those that deliver, lose or copy what it has sent.
    receivers: Vec<Vec<usize>>,
    /// For each step, whether every subrun needs it: it is pinned, starts a node, or sends the message of such a step.
    pub is_required: Vec<bool>,
    pinned: &'a [usize],
    /// The number of steps that have been played.
    pub played: usize,
}

/// The index of the step that sent the message of the one at `index`, unless that precedes the first.
pub(super) fn sender(run: &[Taken], index: usize) -> Option<usize> {
    let sent_frame = run[index].step.envelope.as_ref()?.sent_frame as usize;
    sent_frame.checked_sub(run[0].frame()).filter(|sender| *sender < index)
}

fn notable(step: &Step<Erased>) -> impl Iterator<Item = &Value> {
    step.notes.iter().filter(|note| importance_of(note) > Importance::Routine)
}

impl<'a> Subruns<'a> {
    pub fn new(
        run: &'a [Taken],
        start: Cursor<Erased>,
        pinned: &'a [usize],
        failure: &'a Failure,
        fuel: &'a Fuel,
    ) -> Self {
        let mut receivers = vec![Vec::new(); run.len()];
        let mut is_required = vec![false; run.len()];
        for index in (0..run.len()).rev() {
            is_required[index] |= pinned.contains(&index) || matches!(run[index].step.action, Action::Spawn { .. });
            if let Some(sender) = sender(run, index) {
                receivers[sender].push(index);
                is_required[sender] |= is_required[index];
            }
        }
        Self { run, start, failure, fuel, receivers, is_required, pinned, played: 0 }
    }

    /// Continues `prefix` with the steps at these indices. Returns those that were taken, if they have the failure.
    pub async fn play(&mut self, prefix: &[Stage], indices: &[usize]) -> Option<Vec<Stage>> {
        let mut stages: Vec<Stage> = Vec::new();
        for &index in indices {
            self.spend().await;
            match self.take(stages.last().or(prefix.last()), index) {
                Some(stage) => stages.push(stage),
                None if self.is_required[index] => return None,
                None => {}
            }
        }
        let has_failure = match (self.failure.found.property, &self.failure.test) {
            // Time does not pass by itself here, so it is enough that the pinned steps happen.
            _ if self.failure.is_missed_deadline() => true,
            (Some(property), _) => self.violates(property, prefix, &mut stages).await,
            (None, Test::Assertion(failed)) => {
                offending_cells(failed, &stages.last()?.world) == self.failure.found.cells
            }
            (None, _) => false,
        };
        has_failure.then_some(stages)
    }

    async fn spend(&mut self) {
        self.fuel.spend().await;
        self.played += 1;
    }

    fn take(&self, previous: Option<&Stage>, index: usize) -> Option<Stage> {
        let taken = &self.run[index];
        let before = previous.map_or(self.start.world(), |stage| &stage.world);
        let deliverable = previous.map_or(&[][..], |stage| &stage.deliverable);
        if !self.has_message(index, deliverable) || self.outlives_timer(&taken.step, before) {
            return None;
        }
        let mut world = before.clone();
        let step = apply(&mut world, taken)?;
        if !self.does_the_same(index, &step, before, &world) {
            return None;
        }
        let mut sent = world.take_envelopes();
        sent.extend(step.lost.iter().filter(|(_, cause)| *cause == Cause::Random).map(|(it, _)| it.clone()));
        let is_sent = |receiver: &&usize| {
            let awaited = self.run[**receiver].step.envelope.as_ref();
            awaited.is_some_and(|awaited| sent.iter().any(|it| it.fingerprint() == awaited.fingerprint()))
        };
        let mut deliverable = deliverable.to_vec();
        deliverable.retain(|other| *other > index || (*other < index && self.ordered_link(*other).is_some()));
        deliverable.extend(self.receivers[index].iter().filter(is_sent));
        Some(Stage { index, step, world, deliverable, cursor: None })
    }

    /// The link over which a node gets its message in this step, if the protocol relies on its order.
    fn ordered_link(&self, index: usize) -> Option<(NodeId, NodeId)> {
        let step = &self.run[index].step;
        let envelope = step.envelope.as_ref().filter(|_| self.failure.world.system_model().has_ordered_links)?;
        Some((envelope.from, step.node?))
    }

    /// Whether the message of a step has been sent, and need not wait for another.
    fn has_message(&self, index: usize, deliverable: &[usize]) -> bool {
        let link = self.ordered_link(index);
        let is_ahead = |other: &usize| *other < index && self.ordered_link(*other) == link;
        (sender(self.run, index).is_none() || deliverable.contains(&index))
            && (link.is_none() || !deliverable.iter().any(is_ahead))
    }

    /// Whether a measured timer of the step's node would have fired before it.
    fn outlives_timer(&self, step: &Step<Erased>, world: &World<Erased>) -> bool {
        let is_measured =
            |it: &Action<Erased>| matches!(it, Action::Fire { timer, .. } if Erased::is_measured(world.rules(), timer));
        step.node.is_some_and(|node| self.overdue(world, node, step.at_ms).iter().any(is_measured))
    }

    /// The timeouts of a node that are due before this time. In a recording, any timer may be late.
    fn overdue(&self, world: &World<Erased>, node: NodeId, at_ms: u64) -> Vec<Action<Erased>> {
        let machine = world.machine(node).filter(|it| it.status() == Status::Running);
        let Some(machine) = machine.filter(|_| self.failure.world.following().is_none()) else { return Vec::new() };
        let timers = machine.timers().filter(|(_, it)| it.runs() && it.due_ms < at_ms);
        timers.map(|(timer, _)| Action::Fire { node, timer }).collect()
    }

    /// Whether a step has the notes and answers that it has in the run, and changes the same columns.
    fn does_the_same(&self, index: usize, step: &Step<Erased>, before: &World<Erased>, after: &World<Erased>) -> bool {
        let (taken, failure) = (&self.run[index], self.failure);
        let shown = &taken.step;
        let has_same_outcome = step.node == shown.node && step.is_cut_short == shown.is_cut_short;
        if !has_same_outcome || step.replies != shown.replies || !notable(step).eq(notable(shown)) {
            return false;
        }
        let counts_messages = matches!(&failure.test, Test::Assertion(it) if matches!(it.claim, Claim::Count { .. }));
        if counts_messages && self.pinned.contains(&index) && sent_by(step, after).len() < taken.sent.len() {
            return false;
        }
        let Some(node) = step.node.filter(|_| step.event.is_some() && !step.is_cut_short) else { return true };
        let state = |world: &World<Erased>| world.machine(node).map(|it| fingerprint_of(&it.state()));
        if taken.before.as_deref().and_then(state) == state(before) && state(&taken.after) == state(after) {
            return true;
        }
        let own = changes(before, after, node, failure);
        own.iter().map(|it| it.column).eq(taken.changes(failure).iter().map(|it| it.column))
    }

    /// Whether the last of these stages violates the property for the same reason as the run, and no earlier one does.
    async fn violates(&mut self, property: usize, prefix: &[Stage], stages: &mut [Stage]) -> bool {
        let known = prefix.iter().enumerate().rev().find_map(|(place, it)| Some((place + 1, it.cursor.as_deref()?)));
        let (seen, cursor) = known.unwrap_or((0, &self.start));
        let mut cursor = cursor.clone();
        for stage in &prefix[seen..] {
            self.spend().await;
            cursor.adopt(stage.world.clone(), stage.step.clone());
        }
        let stride = stages.len().div_ceil(CURSORS_MAX);
        for (place, stage) in stages.iter_mut().enumerate() {
            self.spend().await;
            cursor.adopt(stage.world.clone(), stage.step.clone());
            if cursor.statuses()[property].is_broken && !self.run[stage.index].is_violated {
                return false;
            }
            if place.is_multiple_of(stride) {
                stage.cursor = Some(Box::new(cursor.clone()));
            }
        }
        let found = Found::by_property(property, &cursor, &self.failure.info);
        found.is_some_and(|found| found.words == self.failure.found.words) && self.survives_timeouts(property, cursor)
    }

    /// A lease must not seem to last only because its timer is never fired: the step that renewed it is needed.
    fn survives_timeouts(&self, property: usize, mut cursor: Cursor<Erased>) -> bool {
        let now_ms = cursor.world().now_ms();
        for node in self.pinned.iter().filter_map(|index| node_of(&self.run[*index].step)) {
            for timeout in self.overdue(cursor.world(), node, now_ms) {
                // An earlier timeout may have cancelled it.
                _ = cursor.take(now_ms, timeout);
            }
        }
        cursor.statuses()[property].is_broken
    }
}

/// Takes a step of the run in another world, if it is possible there.
fn apply(world: &mut World<Erased>, taken: &Taken) -> Option<Step<Erased>> {
    let mut action = taken.step.action.clone();
    world.take_envelopes();
    if let Action::Deliver { envelope }
    | Action::Drop { envelope }
    | Action::Duplicate { envelope }
    | Action::Delay { envelope, .. } = &mut action
    {
        *envelope = world.put_envelope(taken.step.envelope.as_ref()?);
    }
    let mut begun = world.begin(taken.step.at_ms, action).ok()?;
    let outcome = begun.input.take().map(|(ctx, input)| {
        let (state, effects) = input.pass(&ctx);
        (state, with_drawn_delays(effects, taken))
    });
    Some(world.finish(begun, outcome))
}

/// Gives each timer the duration that was drawn for it in the run.
fn with_drawn_delays(effects: Effects<Erased>, taken: &Taken) -> Effects<Erased> {
    let Some(machine) = taken.step.node.and_then(|node| taken.after.machine(node)) else { return effects };
    let mut fixed = Effects::new();
    for mut effect in effects {
        if let Effect::SetTimer { timer, after } = &mut effect
            && let Some((_, drawn)) = machine.timers().find(|(its, _)| its == timer)
        {
            let local_ms = drawn.total_ms.saturating_mul(machine.own().clock.into()).div_ceil(CLOCK_NOMINAL.into());
            *after = Delay::exactly(u32::try_from(local_ms).unwrap_or(u32::MAX).max(after.min_ms).min(after.max_ms));
        }
        fixed.push(effect);
    }
    fixed
}
