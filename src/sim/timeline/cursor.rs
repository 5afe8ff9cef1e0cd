//! Somebody who stands at a frame: a place comes in, the world there goes out.

use super::Position;
use super::branch::Branches;
use super::observed::{ObservedWorld, Standing};
use crate::info::PropertyInfo;
use crate::model::Model;
use crate::schedule::earliest;
use crate::world::{Action, ActionError, Beginning, Step, World};

/// One who stands at a frame of a history. The history itself has one; others are [led](super::Timeline::lead) about
/// while it stays where it is.
#[derive(Clone, Debug)]
pub struct Cursor<P: Model> {
    pub(super) position: Position,
    pub(super) observed: ObservedWorld<P>,
    pub(super) step: Option<Step<P>>,
}

impl<P: Model> Cursor<P> {
    /// Somebody who goes on without a history, in a world without nodes: for runs of millions of events.
    pub fn begin(beginning: Beginning<P>) -> Self {
        Self {
            position: Position { branch: 0, frame: 0 },
            observed: ObservedWorld::new(World::new(beginning)),
            step: None,
        }
    }

    /// Takes an action, the node's step included, and looks at the properties. Nothing of it is recorded.
    ///
    /// # Errors
    /// An action that cannot be taken; nothing changes then.
    pub fn take(&mut self, at_ms: u64, action: Action<P>) -> Result<(), ActionError> {
        let step = self.observed.world.apply(at_ms, action)?;
        self.observed.observe(&step);
        self.step = Some(step);
        self.position.frame += 1;
        Ok(())
    }

    /// When the next thing happens by itself; `None` if nothing does.
    pub fn next_ms(&self) -> Option<u64> {
        earliest(self.world()).map(|next| next.due_ms)
    }

    /// Takes what happens next by itself, as [`take`](Self::take) does. `false`: nothing does until then.
    pub fn go_on(&mut self, until_ms: u64) -> bool {
        let Some(next) = earliest(self.world()).filter(|next| next.due_ms <= until_ms) else { return false };
        self.take(next.due_ms, next.action).unwrap_or_else(|error| panic!("what is due cannot happen: {error}"));
        true
    }

    /// Where it stands.
    pub fn position(&self) -> Position {
        self.position
    }

    /// The world at this frame.
    pub fn world(&self) -> &World<P> {
        &self.observed.world
    }

    /// What the observer remembers at this frame.
    pub fn seen(&self) -> &P::Observer {
        &self.observed.seen
    }

    /// How the properties stand at this frame, in the protocol's order.
    pub fn standings(&self) -> &[Standing<P>] {
        &self.observed.standings
    }

    /// Each property with its status at this frame.
    pub fn properties(&self) -> impl Iterator<Item = (PropertyInfo, &Standing<P>)> {
        P::properties(self.world().rules()).zip(self.standings())
    }

    /// The step that led to this frame; `None` at frame 0.
    pub fn step(&self) -> Option<&Step<P>> {
        self.step.as_ref()
    }
}

impl<P: Model> Branches<P> {
    /// Somebody who stands at a frame.
    pub fn cursor(&self, position: Position) -> Cursor<P> {
        let (frame, observed) = self.checkpoint(position.branch, position.frame.saturating_sub(1));
        let from = Position { branch: position.branch, frame };
        let mut cursor = Cursor { position: from, observed: observed.clone(), step: None };
        self.lead(&mut cursor, position);
        cursor
    }

    /// Leads somebody to a frame of a branch, or to its last if there are fewer. The way begins at the last checkpoint
    /// before it, or where the cursor stands if that is nearer.
    pub fn lead(&self, cursor: &mut Cursor<P>, to: Position) {
        let Position { branch, frame } = to;
        let frame = frame.min(self.0[branch].last());
        if cursor.position == (Position { branch, frame }) {
            return;
        }
        // The step before is replayed too, so that this frame has its step.
        let start = frame.saturating_sub(1);
        let is_on_the_way = branch == cursor.position.branch && cursor.position.frame <= start;
        let (from, checkpoint) = self.checkpoint(branch, start);
        if !is_on_the_way || cursor.position.frame < from {
            cursor.observed = checkpoint.clone();
            cursor.position = Position { branch, frame: from };
            cursor.step = None;
        }
        while cursor.position.frame < frame {
            self.replay_next(cursor);
        }
    }

    fn replay_next(&self, cursor: &mut Cursor<P>) {
        let Position { branch, frame } = cursor.position;
        let entry = self.entry(branch, frame + 1).expect("the frame was made by an entry");
        let observed = &mut cursor.observed;
        let action = entry.action.clone();
        let step = observed.world.apply(entry.at_ms, action);
        let step = step.unwrap_or_else(|error| panic!("what was taken in an equal world cannot be: {error}"));
        observed.observe(&step);
        let planned = entry.line.as_ref().and_then(|line| line.planned);
        observed.planned_done = planned.map_or(observed.planned_done, |planned| planned + 1);
        // Up to the fork the history is the parent's; what a strike has left out counts as done from there on.
        if frame + 1 == self.0[branch].fork() {
            observed.planned_done = self.0[branch].planned_at_fork;
        }
        cursor.step = Some(step);
        cursor.position.frame = frame + 1;
    }
}
