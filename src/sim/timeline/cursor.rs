//! Cursors, which reconstruct the world at any frame by replaying from a checkpoint.

use super::Position;
use super::branch::Branches;
use super::observation_log::LoggedObservation;
use super::observed::{ObservedWorld, PropertyStatus, Turns};
use crate::info::PropertyInfo;
use crate::model::Model;
use crate::network::{Envelope, SimRng};
use crate::schedule::earliest;
use crate::world::{Action, ActionError, RunStep, Step, World, WorldConfig};

/// A position in a timeline, with the world at that frame. A timeline has one cursor of its own; others can be
/// [moved](super::Timeline::move_cursor) independently of it.
#[derive(Clone, Debug)]
pub struct Cursor<P: Model> {
    pub(super) position: Position,
    pub(super) observed: ObservedWorld<P>,
    pub(super) step: Option<Step<P>>,
}

impl<P: Model> Cursor<P> {
    /// Creates a standalone cursor in an empty world. It records no history, which suits runs of millions of events.
    pub fn begin(beginning: WorldConfig<P>) -> Self {
        Self {
            position: Position { branch: 0, frame: 0 },
            observed: ObservedWorld::new(World::new(beginning)),
            step: None,
        }
    }

    /// Applies an action, including the node's step, and checks the properties. Nothing is recorded.
    ///
    /// # Errors
    /// The action is invalid. The cursor is then unchanged.
    pub fn take(&mut self, at_ms: u64, action: Action<P>) -> Result<(), ActionError> {
        self.world().check(&action)?;
        self.take_checked(at_ms, action, &mut |ctx, input| input.pass(ctx));
        Ok(())
    }

    /// Like [`take`](Self::take), with `run` in place of the node's step.
    pub fn take_with(&mut self, at_ms: u64, action: Action<P>, run: &mut RunStep<'_, P>) -> Result<(), ActionError> {
        self.world().check(&action)?;
        self.take_checked(at_ms, action, run);
        Ok(())
    }

    /// Gives the rest of the run other random delays and losses.
    pub fn reseed(&mut self, seed: u64) {
        self.observed.world.rng = SimRng::new(seed);
    }

    /// Lets a message that this run would lose to a cut or a trap arrive.
    pub fn spare(&mut self, envelope: &Envelope<P::Message>) {
        self.observed.world.network.spare(envelope);
    }

    /// Switches a rule now. Unlike the action, this does not leave a recording: the run follows that until the rule
    /// makes a difference.
    pub fn switch_rule(&mut self, rule: usize, on: bool) -> Result<(), ActionError> {
        let following = self.observed.world.following.take();
        let switched = self.take(self.world().now_ms(), Action::Switch { rule, on });
        self.observed.world.following = following;
        switched
    }

    /// Moves on to a world that the caller has computed from this one by `step`, and checks the properties.
    pub fn adopt(&mut self, world: World<P>, step: Step<P>) {
        self.observed.world = world;
        self.position.frame += 1;
        self.observed.observe(&step);
        self.step = Some(step);
    }

    /// Applies a valid action and moves to the frame that it leads to.
    pub(super) fn take_checked(&mut self, at_ms: u64, action: Action<P>, run: &mut RunStep<'_, P>) -> Turns {
        let step = self.step.get_or_insert_with(Step::blank);
        self.observed.world.apply_checked(at_ms, action, step, run);
        self.position.frame += 1;
        self.observed.observe(step)
    }

    /// The time of the next scheduled event, if any.
    pub fn next_ms(&self) -> Option<u64> {
        earliest(self.world()).map(|next| next.due_ms)
    }

    /// Applies the next scheduled event with [`take`](Self::take). Returns `false` if none is due by `until_ms`.
    pub fn advance(&mut self, until_ms: u64) -> bool {
        let Some(next) = earliest(self.world()).filter(|next| next.due_ms <= until_ms) else { return false };
        self.take(next.due_ms, next.action).unwrap_or_else(|error| panic!("a scheduled action was rejected: {error}"));
        true
    }

    /// Like [`advance`](Self::advance), for the events before a time at which the caller may act. Nodes that read the
    /// clock are run no further than up to each event, so an action does not make them go back.
    pub fn advance_before(&mut self, action_ms: u64) -> bool {
        self.observed.world.extend_quiet_timers(action_ms);
        self.observed.world.extend_quiet_timers(0);
        action_ms > 0 && self.advance(action_ms - 1)
    }

    /// The current position.
    pub fn position(&self) -> Position {
        self.position
    }

    /// The world at this frame.
    pub fn world(&self) -> &World<P> {
        &self.observed.world
    }

    /// The observer's state at this frame.
    pub fn seen(&self) -> &P::Observer {
        &self.observed.seen
    }

    /// Starts or stops keeping [`observations`](Self::observations). A jump to a checkpoint stops it too.
    pub fn keep_observations(&mut self, is_kept: bool) {
        self.observed.log = is_kept.then(Vec::new);
    }

    /// What the observer received for the step that led to this frame.
    pub fn observations(&self) -> &[LoggedObservation<P>] {
        self.observed.log.as_deref().unwrap_or_default()
    }

    /// The status of each property at this frame, in the protocol's order.
    pub fn statuses(&self) -> &[PropertyStatus<P>] {
        &self.observed.statuses
    }

    /// Each property with its status at this frame.
    pub fn properties(&self) -> impl Iterator<Item = (PropertyInfo, &PropertyStatus<P>)> {
        P::properties(self.world().rules()).zip(self.statuses())
    }

    /// The step that led to this frame; `None` at frame 0.
    pub fn step(&self) -> Option<&Step<P>> {
        self.step.as_ref()
    }
}

impl<P: Model> Branches<P> {
    /// Creates a cursor at a position.
    pub fn cursor(&self, position: Position) -> Cursor<P> {
        let (frame, observed) = self.checkpoint(position.branch, position.frame.saturating_sub(1));
        let from = Position { branch: position.branch, frame };
        let mut cursor = Cursor { position: from, observed: observed.clone(), step: None };
        self.move_cursor(&mut cursor, position);
        cursor
    }

    /// Moves a cursor to a frame, clamped to the end of the branch. Replay starts from the preceding checkpoint, or
    /// from the cursor's position if that is closer.
    pub fn move_cursor(&self, cursor: &mut Cursor<P>, to: Position) {
        let Position { branch, frame } = to;
        let frame = frame.min(self.0[branch].last());
        if cursor.position == (Position { branch, frame }) {
            return;
        }
        // Start at least one frame earlier, so that the step that led to this frame is available.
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
        let entry = self.entry(branch, frame + 1).expect("every frame after 0 has an entry");
        let taken = cursor.take(entry.at_ms, entry.action.clone());
        taken.unwrap_or_else(|error| panic!("a recorded action was rejected on replay: {error}"));
        let observed = &mut cursor.observed;
        let planned = entry.line.as_ref().and_then(|line| line.planned);
        observed.planned_done = planned.map_or(observed.planned_done, |planned| planned + 1);
        // Frames up to the fork belong to the parent. From there on, an omitted action counts as done.
        if frame + 1 == self.0[branch].fork() {
            observed.planned_done = self.0[branch].planned_at_fork;
        }
    }
}
