//! Takes one step both as it is and with the fix, and finds the [`Difference`] that is most informative.

use super::acts::{self, change_act, shown_cell};
use super::failure::Failure;
use super::fields::{self, Field};
use super::record::Record;
use super::rerun::with_switches;
use super::scope::declared_columns;
use super::statement::{Aspect, Difference, Variation};
use crate::erased::{Erased, Memory, Value};
use crate::model::{Model, Presentation};
use crate::node::{Context, Delay, Effect, Effects, NodeId, fingerprint_of};
use crate::scenario::showing_as;
use crate::timeline::{Cursor, Timeline};
use crate::world::{Action, NodeInput, World};

/// A node's state after a step, and its effects.
type Output = (Memory, Effects<Erased>);

/// A step of the failing run, and what its node would do with the fix.
pub(super) struct BothWays {
    /// The node's context, with the fix.
    ctx: Context<Erased>,
    input: NodeInput<Erased>,
    /// Without the fix, and with it.
    outputs: [Output; 2],
}

impl BothWays {
    /// Moves the cursor to the timeline's next frame. `None` if no node's code runs there.
    pub fn take(cursor: &mut Cursor<Erased>, timeline: &Timeline<Erased>, fix: &Variation) -> Option<Self> {
        let entry = timeline.entry(cursor.position().frame + 1)?;
        let mut both = None;
        let mut run = |ctx: &Context<Erased>, input: NodeInput<Erased>| {
            let own = input.clone().pass(ctx);
            let ctx = with_switches(ctx, fix);
            let outputs = [own.clone(), input.clone().pass(&ctx)];
            both = Some(Self { ctx, input, outputs });
            own
        };
        cursor.take_with(entry.at_ms, entry.action.clone(), &mut run).ok()?;
        both
    }

    pub fn differs(&self) -> bool {
        let [(own_state, own), (state, fixed)] = &self.outputs;
        own != fixed || fingerprint_of(own_state) != fingerprint_of(state)
    }

    fn cell(&self, state: &Memory, column: usize, world: &World<Erased>) -> String {
        showing_as(world, self.ctx.me, state).map(|view| shown_cell(&Erased::cell(&view, column))).unwrap_or_default()
    }

    /// The first of these columns in which the node ends up with another cell.
    fn in_cells(&self, columns: &[usize], world: &World<Erased>) -> Option<Difference> {
        columns.iter().find_map(|&column| {
            let was = match &self.input {
                NodeInput::Event { state, .. } => Some(self.cell(state, column, world)),
                NodeInput::Start { .. } => None,
            };
            let texts = self.outputs.each_ref().map(|(state, _)| Some(self.cell(state, column, world)));
            in_value(Aspect::Cell { column, was }, texts)
        })
    }

    /// A disk has no cells, so the node is started from each of the two.
    fn on_disk(&self, columns: &[usize], mut before: World<Erased>, world: &World<Erased>) -> Option<Difference> {
        let node = self.ctx.me;
        for _ in 0..before.machine(node).map_or(0, |machine| machine.flushes().count()) {
            before.apply(before.now_ms(), Action::Flush { node }).ok()?;
        }
        let disk = match &self.input {
            NodeInput::Start { disk } => disk,
            NodeInput::Event { .. } => before.machine(node)?.disk(),
        };
        let restored = self.outputs.each_ref().map(|(_, effects)| {
            let mut disk = disk.clone();
            for effect in effects.iter() {
                if let Effect::Save(write) = effect {
                    Erased::write(&mut disk, write.clone());
                }
            }
            NodeInput::Start { disk }.pass(&self.ctx).0
        });
        columns.iter().find_map(|&column| {
            in_value(Aspect::Saved { column }, restored.each_ref().map(|state| Some(self.cell(state, column, world))))
        })
    }

    /// The first message that differs. One to a node that shows the failure comes first.
    fn in_messages(&self, failure: &Failure) -> Option<Difference> {
        let sent = self.outputs.each_ref().map(|(_, effects)| messages(effects));
        let all = || sent.iter().flatten();
        all().filter(|(to, _)| failure.found.nodes.contains(to)).chain(all()).find_map(|&(to, message)| {
            let kind = Erased::kind(message);
            let only_in = |one: usize, other: usize| {
                let mut alike = sent[one].iter().filter(|it| it.0 == to && Erased::kind(it.1) == kind);
                alike.find(|it| !sent[other].contains(it)).map(|it| it.1)
            };
            let (own, good) = (only_in(0, 1), only_in(1, 0));
            let texts = [own.map(|it| self.content(it, good)), good.map(|it| self.content(it, own))];
            in_value(Aspect::Message { kind, to }, texts)
        })
    }

    /// The fields in which a message differs from another, or else its description.
    fn content(&self, message: &Value, other: Option<&Value>) -> String {
        let theirs = other.map(fields::of_message).unwrap_or_default();
        let words =
            |Field { name, value }: &Field| format!("{name}: {}", if value.is_empty() { "none" } else { value });
        let own: Vec<String> =
            fields::of_message(message).iter().filter(|it| !theirs.contains(it)).map(words).collect();
        if own.is_empty() { Erased::describe(message, &self.ctx.roster) } else { own.join(", ") }
    }

    fn in_timers(&self) -> Option<Difference> {
        self.outputs.iter().rev().flat_map(|(_, effects)| effects.iter()).find_map(|effect| {
            let (Effect::SetTimer { timer, .. } | Effect::CancelTimer(timer)) = effect else { return None };
            let title = Erased::timer_title(timer, &self.ctx.roster);
            in_value(Aspect::Timer { title }, self.outputs.each_ref().map(|(_, effects)| setting(effects, timer)))
        })
    }
}

fn messages(effects: &Effects<Erased>) -> Vec<(NodeId, &Value)> {
    let sent = effects.iter().filter_map(|effect| match effect {
        Effect::Send { to, message, .. } => Some((*to, message)),
        _ => None,
    });
    sent.collect()
}

/// What a step does to a timer, as in [`Aspect::Timer`].
fn setting(effects: &Effects<Erased>, timer: &<Erased as Model>::Timer) -> Option<String> {
    let settings = effects.iter().filter_map(|effect| match effect {
        Effect::SetTimer { timer: its, after: Delay { min_ms, max_ms } } if its == timer => {
            Some(if min_ms == max_ms { format!("{min_ms} ms") } else { format!("{min_ms}–{max_ms} ms") })
        }
        Effect::CancelTimer(its) if its == timer => Some(String::new()),
        _ => None,
    });
    settings.last()
}

fn in_value(aspect: Aspect, [own, good]: [Option<String>; 2]) -> Option<Difference> {
    (own != good).then_some(Difference::Value { aspect, own, good })
}

/// `own` and `good` are the records of the two runs from this step on. `before` and `world` are the failing run's
/// worlds before and after it. `None` if only state that has no column differs.
pub(super) fn of(
    step: &BothWays,
    before: World<Erased>,
    world: &World<Erased>,
    own: &[Record],
    good: &[Record],
    failure: &Failure,
) -> Option<Difference> {
    if !own[0].has_input_of(&good[0]) {
        return None;
    }
    let columns = &failure.info.columns;
    // The columns that the step itself is about come first.
    let mut all = own[0].step.main_note().map(|note| declared_columns(&own[0], note, failure)).unwrap_or_default();
    all.extend(0..columns.len());
    let (hidden, shown): (Vec<usize>, Vec<usize>) =
        all.iter().partition(|column| columns[**column].is_detail && !failure.is_about(**column));
    let (lasting, fleeting): (Vec<usize>, Vec<usize>) = shown.iter().partition(|column| failure.is_lasting(**column));
    stalled(own, good, failure)
        .or_else(|| acts::difference(&own[0], &good[0], step.ctx.is_disk_slow, failure))
        .or_else(|| step.in_cells(&lasting, world))
        .or_else(|| step.in_messages(failure))
        .or_else(|| step.in_cells(&fleeting, world))
        .or_else(|| step.on_disk(&all, before, world))
        .or_else(|| step.in_timers())
        .or_else(|| step.in_cells(&hidden, world))
}

/// The frames of the node's later steps that visibly differ, for as long as both runs have the same inputs.
pub(super) fn sequels(
    own: &[Record],
    good: &[Record],
    step: &BothWays,
    failure: &Failure,
) -> impl Iterator<Item = (usize, Difference)> {
    let pairs = own.iter().zip(good).skip(1);
    let pairs = pairs.take_while(|(own, good)| own.has_input_of(good) && own.step.at_ms <= failure.at_ms());
    pairs
        .filter(|(own, _)| own.step.node == Some(step.ctx.me))
        .filter_map(|(own, good)| Some((own.frame, acts::difference(own, good, step.ctx.is_disk_slow, failure)?)))
}

/// The fix may put off what the step does, as a PreVote puts off an election. If that then changes a lasting cell which
/// the failing run never changes again, the cell is the difference and the delay is not.
fn stalled(own: &[Record], good: &[Record], failure: &Failure) -> Option<Difference> {
    let (step, note) = (&own[0].step, own[0].step.main_note()?);
    let kind = Erased::note_kind(&step.notes[note]);
    let later = good.iter().find(|record| record.step.node == step.node && record.note_kinds().contains(&kind))?;
    if later.frame == own[0].frame || own[0].changes.is_none() || failure.deadline_ms.is_none() {
        return None;
    }
    let is_stalled =
        |column: &usize| failure.is_lasting(*column) && own.iter().all(|it| it.change_of(*column).is_none());
    let mut columns = declared_columns(&own[0], note, failure).into_iter().filter(is_stalled);
    let change = columns.find_map(|column| later.change_of(column))?;
    Some(Difference::Stalls { column: change.column, later: acts::facts(later, vec![change_act(change)]) })
}
