//! The recorded history of a run: its actions, checkpoints and branches, from which any frame can be reconstructed.
//!
//! No state is stored per frame. [`Timeline::seek`] replays actions from the current position or from the preceding
//! checkpoint. Acting at a past frame discards nothing: it creates a branch. Operations that replay a whole
//! branch ([`ReplayWithout`], [`Comparison`] and [`Chain`]) run incrementally, so that the page stays responsive.

mod branch;
mod compare;
mod cursor;
mod key;
mod observation_log;
mod observed;
mod position;
mod replay;
#[cfg(test)]
mod tests;

use crate::model::Model;
use crate::node::Effects;
use crate::world::{Action, Begun, RunStep, Step, World, WorldConfig};
use branch::Branches;
use observed::{ObservedWorld, Turns, subject_of};

pub use branch::{Branch, Entry, Line};
pub use compare::{Chain, Comparison, Divergence};
pub use cursor::Cursor;
pub use key::{Key, KeyKind};
pub use observation_log::LoggedObservation;
pub use observed::{PropertyStatus, observe};
pub use position::{BRANCHES_MAX, FRAMES_MAX, NAME_CHARS_MAX, Position, TimelineError};
pub use replay::{Read, ReplayWithout};

/// Maximum number of cached waypoints.
const WAYPOINTS_MAX: usize = 4;
/// A seek of more than this many frames leaves a waypoint.
const SHORT_SEEK: usize = 8;

/// The history of a run, with a current position.
#[derive(Clone, Debug)]
pub struct Timeline<P: Model> {
    branches: Branches<P>,
    here: Cursor<P>,
    /// Cached cursors just before the targets of recent long seeks, oldest first. Views compare a frame with its
    /// predecessor and often jump away and back; the cache saves them a replay from a checkpoint.
    waypoints: Vec<Cursor<P>>,
}

impl<P: Model> Timeline<P> {
    /// Creates a timeline with a single frame: a world without nodes.
    pub fn new(beginning: WorldConfig<P>) -> Self {
        let observed = ObservedWorld::new(World::new(beginning));
        let main = Branch::new("main".to_owned(), None, observed.clone());
        let here = Cursor { position: Position { branch: 0, frame: 0 }, observed, step: None };
        Self { branches: Branches(vec![main]), here, waypoints: Vec::new() }
    }

    // ---- the current position ----

    /// The current position.
    pub fn position(&self) -> Position {
        self.here.position
    }

    /// The cursor at the current position.
    pub fn here(&self) -> &Cursor<P> {
        &self.here
    }

    /// The world at this frame.
    pub fn world(&self) -> &World<P> {
        &self.here.observed.world
    }

    /// The status of each property at this frame, in the protocol's order.
    pub fn statuses(&self) -> &[PropertyStatus<P>] {
        &self.here.observed.statuses
    }

    /// The step that led to this frame; `None` at frame 0.
    pub fn step(&self) -> Option<&Step<P>> {
        self.here.step.as_ref()
    }

    /// The number of the script's planned actions that are done at this frame, including omitted ones.
    pub fn planned_done(&self) -> usize {
        self.here.observed.planned_done
    }

    /// The action that led to a frame of this branch.
    pub fn entry(&self, frame: usize) -> Option<&Entry<P>> {
        self.branches.entry(self.position().branch, frame)
    }

    /// The last frame of this branch that is not later than a time.
    pub fn frame_at(&self, time_ms: u64) -> usize {
        let (mut branch, mut last) = (self.position().branch, usize::MAX);
        loop {
            let Branch { entries, parent, .. } = &self.branches.0[branch];
            let fork = self.branches.0[branch].fork();
            let within = last.saturating_sub(fork).min(entries.len());
            let taken = entries[..within].partition_point(|entry| entry.at_ms <= time_ms);
            match parent {
                Some(parent) if taken == 0 => (branch, last) = (parent.branch, fork),
                _ => return fork + taken,
            }
        }
    }

    /// All branches; the first is the root.
    pub fn branches(&self) -> &[Branch<P>] {
        &self.branches.0
    }

    /// The current branch.
    pub fn branch(&self) -> &Branch<P> {
        &self.branches.0[self.position().branch]
    }

    /// Whether the current frame is the last of its branch.
    pub fn is_at_end(&self) -> bool {
        self.position().frame == self.branch().last()
    }

    // ---- recording ----

    /// Begins an action at the current frame. At a past frame this creates a branch.
    ///
    /// # Errors
    /// The action is invalid or the timeline is full. The timeline is then unchanged.
    pub fn begin(&mut self, at_ms: u64, action: Action<P>, line: Option<Line>) -> Result<Begun<P>, TimelineError> {
        let at_ms = self.add_entry(at_ms, &action, line)?;
        Ok(self.here.observed.world.begin(at_ms, action)?)
    }

    /// Finishes an action and records its frame.
    pub fn finish(&mut self, begun: Begun<P>, outcome: Option<(P::State, Effects<P>)>) {
        let here = &mut self.here;
        let step = here.step.insert(here.observed.world.finish(begun, outcome));
        let turns = here.observed.observe(step);
        here.position.frame += 1;
        self.add_frame(turns);
    }

    /// Applies and records an action, including the node's step.
    ///
    /// # Errors
    /// The same as for [`begin`](Self::begin).
    pub fn push(&mut self, at_ms: u64, action: Action<P>, line: Option<Line>) -> Result<(), TimelineError> {
        self.push_with(at_ms, action, line, &mut |ctx, input| input.pass(ctx))
    }

    /// As [`push`](Self::push), with the node's step computed by `run`.
    ///
    /// # Errors
    /// The same as for [`begin`](Self::begin).
    pub fn push_with(
        &mut self,
        at_ms: u64,
        action: Action<P>,
        line: Option<Line>,
        run: &mut RunStep<'_, P>,
    ) -> Result<(), TimelineError> {
        let at_ms = self.add_entry(at_ms, &action, line)?;
        let turns = self.here.take_checked(at_ms, action, run);
        self.add_frame(turns);
        Ok(())
    }

    /// Discards the frames of the current branch after `frame`, and moves to its new end. Frames that it shares with
    /// its parent or with a child are kept.
    pub fn truncate(&mut self, frame: usize) {
        let branch = self.position().branch;
        let mut frame = frame.max(self.branch().fork());
        for other in self.branches() {
            frame = frame.max(other.parent.filter(|parent| parent.branch == branch).map_or(0, |parent| parent.frame));
        }
        self.seek(frame);
        self.waypoints.clear();
        let (Cursor { position, observed, .. }, branch) = (&self.here, &mut self.branches.0[branch]);
        branch.truncate(position.frame, observed);
        // A manual action may have shared its key frame with a discarded one.
        if branch.entries.last().is_some_and(|entry| entry.line.is_some())
            && branch.keys.last().is_none_or(|key| key.frame < position.frame)
            && let Some((key, note)) = key_of(&self.here, Turns::default(), true)
        {
            branch.keys.push(key);
            branch.key_notes.push(note);
        }
    }

    // ---- seeking ----

    /// Moves to a frame of the current branch, clamped to its end.
    pub fn seek(&mut self, frame: usize) {
        self.travel(Position { frame, ..self.position() });
    }

    /// Moves to a frame of any branch.
    ///
    /// # Errors
    /// The branch does not exist.
    pub fn go(&mut self, position: Position) -> Result<(), TimelineError> {
        self.branches.check(position.branch)?;
        self.travel(position);
        Ok(())
    }

    /// Creates an independent cursor at a position, clamped to the end of the branch.
    ///
    /// # Errors
    /// The branch does not exist.
    pub fn cursor(&self, position: Position) -> Result<Cursor<P>, TimelineError> {
        self.branches.check(position.branch)?;
        Ok(self.branches.cursor(position))
    }

    /// Moves a cursor to a frame of its branch, clamped to the end.
    pub fn move_cursor(&self, cursor: &mut Cursor<P>, frame: usize) {
        self.branches.move_cursor(cursor, Position { frame, ..cursor.position });
    }

    // ---- branches ----

    /// Renames a branch. The name is truncated to [`NAME_CHARS_MAX`] characters; an empty name is ignored.
    ///
    /// # Errors
    /// The branch does not exist.
    pub fn rename(&mut self, branch: usize, name: &str) -> Result<(), TimelineError> {
        self.branches.check(branch)?;
        let branch = &mut self.branches.0[branch];
        let name: String = name.trim().chars().take(NAME_CHARS_MAX).collect();
        if !name.is_empty() {
            branch.name = name;
        }
        Ok(())
    }

    // ---- helpers ----

    /// Validates and records an action, on a new branch if the current frame is in the past. Returns its time.
    fn add_entry(&mut self, at_ms: u64, action: &Action<P>, line: Option<Line>) -> Result<u64, TimelineError> {
        if self.position().frame >= FRAMES_MAX {
            return Err(TimelineError::Full);
        }
        let forks = !self.is_at_end();
        if forks && self.branches.0.len() >= BRANCHES_MAX {
            return Err(TimelineError::TooManyBranches);
        }
        self.world().check(action)?;
        if forks {
            self.add_branch(self.here.observed.clone());
        }
        let at_ms = at_ms.max(self.world().now_ms());
        self.branch_mut().entries.push(Entry { at_ms, action: action.clone(), line });
        Ok(at_ms)
    }

    /// Records what there is to keep of the frame that the last entry led to.
    fn add_frame(&mut self, turns: Turns) {
        let here = &mut self.here;
        let branch = &mut self.branches.0[here.position.branch];
        let line = branch.entries.last().and_then(|entry| entry.line.as_ref());
        if let Some(planned) = line.and_then(|line| line.planned) {
            here.observed.planned_done = planned + 1;
        }
        if let Some((key, note)) = key_of(here, turns, line.is_some()) {
            branch.add_key(key, note);
        }
        branch.end_at(&here.observed);
        branch.keep_checkpoint(here.position.frame, &here.observed);
    }

    /// Moves to a frame, replaying from the nearest earlier cursor, waypoint or checkpoint.
    fn travel(&mut self, to: Position) {
        let to = Position { frame: to.frame.min(self.branches.0[to.branch].last()), ..to };
        let way = |from: &Cursor<P>| {
            let frames = to.frame.checked_sub(from.position.frame).filter(|_| from.position.branch == to.branch);
            frames.unwrap_or(usize::MAX)
        };
        if let Some(nearest) = self.waypoints.iter().min_by_key(|waypoint| way(waypoint))
            && way(nearest) < way(&self.here)
        {
            self.here = nearest.clone();
        }
        if way(&self.here) > SHORT_SEEK && to.frame > SHORT_SEEK {
            self.branches.move_cursor(&mut self.here, Position { frame: to.frame - 1, ..to });
            if self.waypoints.len() == WAYPOINTS_MAX {
                self.waypoints.remove(0);
            }
            self.waypoints.push(self.here.clone());
        }
        self.branches.move_cursor(&mut self.here, to);
    }

    fn branch_mut(&mut self) -> &mut Branch<P> {
        &mut self.branches.0[self.here.position.branch]
    }

    /// Forks a new branch at the current position and switches to it.
    fn add_branch(&mut self, observed: ObservedWorld<P>) {
        let name = format!("branch {}", self.branches.0.len() + 1);
        let branch = self.branches.forked(name, self.position(), observed);
        self.branches.0.push(branch);
        self.here.position.branch = self.branches.0.len() - 1;
    }
}

/// The key and the main note of a cursor's frame, if it is a key frame.
fn key_of<P: Model>(here: &Cursor<P>, turns: Turns, is_manual: bool) -> Option<(Key, Option<P::Note>)> {
    let step = here.step.as_ref()?;
    let kind = here.observed.kind_of(step, turns, is_manual)?;
    let node = subject_of(step);
    let note = step.main_note().map(|index| step.notes[index].clone());
    Some((Key { frame: here.position.frame, at_ms: step.at_ms, kind, node }, note))
}
