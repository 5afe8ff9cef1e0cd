//! The history of a run: the actions taken, with checkpoints, so that every frame can be seen again; and branches.
//!
//! What comes in: actions. What goes out: the world at any frame. No state is kept a frame: [`Timeline::seek`] goes on
//! from where it stands or from the checkpoint before the frame and replays. Nothing is ever discarded: to act at a
//! past frame makes a branch. What replays a whole branch, a [`Strike`], a [`Comparison`] or a [`Chain`], goes on slice
//! by slice, so that a page stays alive meanwhile.

mod branch;
mod compare;
mod compat;
mod cursor;
mod key;
mod observed;
mod position;
mod strike;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use crate::model::Model;
use crate::node::Effects;
use crate::world::{Action, Beginning, Begun, Step, World};
use branch::Branches;
use observed::{ObservedWorld, subject_of};

pub use branch::{Branch, Entry, Line};
pub use compare::{Chain, Comparison, Parting};
pub use cursor::Cursor;
pub use key::{Key, KeyKind};
pub use observed::{Standing, observe};
pub use position::{BRANCHES_MAX, FRAMES_MAX, NAME_CHARS_MAX, Position, TimelineError};
pub use strike::{Read, Strike};

#[doc(hidden)]
pub use compat::*;

/// So many waypoints are kept, and a way of more frames than this leaves one.
const WAYPOINTS_MAX: usize = 4;
const SHORT_WAY: usize = 8;

/// The history of a run, standing at one of its frames.
#[derive(Clone, Debug)]
pub struct Timeline<P: Model> {
    branches: Branches<P>,
    here: Cursor<P>,
    /// The frames just before those to which it last went a long way, oldest first. A picture compares its frame with
    /// the one before, and looks elsewhere and comes back: none of that has to begin at a checkpoint again.
    waypoints: Vec<Cursor<P>>,
}

impl<P: Model> Timeline<P> {
    /// A history of one frame: a world without nodes.
    pub fn new(beginning: Beginning<P>) -> Self {
        let observed = ObservedWorld::new(World::new(beginning));
        let main = Branch::new("main".to_owned(), None, observed.clone());
        let here = Cursor { position: Position { branch: 0, frame: 0 }, observed, step: None };
        Self { branches: Branches(vec![main]), here, waypoints: Vec::new() }
    }

    // ---- where it stands ----

    /// Where the history stands.
    pub fn position(&self) -> Position {
        self.here.position
    }

    /// The frame at which it stands, with all that can be seen there.
    pub fn here(&self) -> &Cursor<P> {
        &self.here
    }

    /// The world at this frame.
    pub fn world(&self) -> &World<P> {
        &self.here.observed.world
    }

    /// How the properties stand at this frame, in the protocol's order.
    pub fn standings(&self) -> &[Standing<P>] {
        &self.here.observed.standings
    }

    /// The step that led to this frame; `None` at frame 0.
    pub fn step(&self) -> Option<&Step<P>> {
        self.here.step.as_ref()
    }

    /// How many planned actions of the script are done at this frame, those included that were struck out.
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

    /// All branches; the first is the run itself.
    pub fn branches(&self) -> &[Branch<P>] {
        &self.branches.0
    }

    /// The branch that it stands on.
    pub fn branch(&self) -> &Branch<P> {
        &self.branches.0[self.position().branch]
    }

    /// Whether it stands at the last frame of its branch.
    pub fn is_at_end(&self) -> bool {
        self.position().frame == self.branch().last()
    }

    // ---- going on ----

    /// Begins an action here. At a past frame this makes a branch.
    ///
    /// # Errors
    /// An action that cannot be taken, or a history that is full; nothing is changed then.
    pub fn begin(&mut self, at_ms: u64, action: Action<P>, line: Option<Line>) -> Result<Begun<P>, TimelineError> {
        if self.position().frame >= FRAMES_MAX {
            return Err(TimelineError::Full);
        }
        let forks = !self.is_at_end();
        if forks && self.branches.0.len() >= BRANCHES_MAX {
            return Err(TimelineError::TooManyBranches);
        }
        let fork = forks.then(|| self.here.observed.clone());
        let at_ms = at_ms.max(self.here.observed.world.now_ms());
        let entry = Entry { at_ms, action: action.clone(), line };
        let begun = self.here.observed.world.begin(at_ms, action)?;
        if let Some(observed) = fork {
            self.add_branch(observed);
        }
        self.branch_mut().entries.push(entry);
        Ok(begun)
    }

    /// Finishes an action: one frame more.
    pub fn finish(&mut self, begun: Begun<P>, outcome: Option<(P::State, Effects<P>)>) {
        let line = self.branch().entries.last().and_then(|entry| entry.line.clone());
        let is_by_hand = line.is_some();
        let here = &mut self.here;
        let step = here.observed.world.finish(begun, outcome);
        let before: Vec<bool> = here.observed.standings.iter().map(|standing| standing.is_broken).collect();
        here.observed.observe(&step);
        here.position.frame += 1;
        if let Some(planned) = line.and_then(|line| line.planned) {
            here.observed.planned_done = planned + 1;
        }
        let kind = here.observed.kind_of(&step, &before, is_by_hand);
        let node = step.node.or_else(|| subject_of(&step.action));
        let branch = &mut self.branches.0[here.position.branch];
        branch.end_ms = step.at_ms;
        branch.roster = Arc::clone(here.observed.world.roster());
        if let Some(kind) = kind {
            let note = step.main_note().map(|index| step.notes[index].clone());
            branch.add_key(Key { frame: here.position.frame, at_ms: step.at_ms, kind, node }, note);
        }
        branch.keep_checkpoint(here.position.frame, &here.observed);
        here.step = Some(step);
    }

    /// Takes an action here, the node's step included.
    ///
    /// # Errors
    /// As [`begin`](Self::begin).
    pub fn push(&mut self, at_ms: u64, action: Action<P>, line: Option<Line>) -> Result<(), TimelineError> {
        let mut begun = self.begin(at_ms, action, line)?;
        let outcome = begun.input.take().map(|(ctx, input)| input.pass(&ctx));
        self.finish(begun, outcome);
        Ok(())
    }

    // ---- going back and forth ----

    /// Goes to a frame of this branch, or to its last if there are fewer.
    pub fn seek(&mut self, frame: usize) {
        self.travel(Position { frame, ..self.position() });
    }

    /// Goes to a frame of a branch.
    ///
    /// # Errors
    /// A branch that does not exist.
    pub fn go(&mut self, position: Position) -> Result<(), TimelineError> {
        self.branches.check(position.branch)?;
        self.travel(position);
        Ok(())
    }

    /// Somebody else who stands at a frame, or at the branch's last if there are fewer.
    ///
    /// # Errors
    /// A branch that does not exist.
    pub fn cursor(&self, position: Position) -> Result<Cursor<P>, TimelineError> {
        self.branches.check(position.branch)?;
        Ok(self.branches.cursor(position))
    }

    /// Leads somebody to a frame of its branch, or to the last if there are fewer.
    pub fn lead(&self, cursor: &mut Cursor<P>, frame: usize) {
        self.branches.lead(cursor, Position { frame, ..cursor.position });
    }

    // ---- branches ----

    /// Names a branch. The name is cut after [`NAME_CHARS_MAX`] characters; an empty name changes nothing.
    ///
    /// # Errors
    /// A branch that does not exist.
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

    /// Goes to a frame from the nearest place before it that is at hand.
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
        if way(&self.here) > SHORT_WAY && to.frame > SHORT_WAY {
            self.branches.lead(&mut self.here, Position { frame: to.frame - 1, ..to });
            if self.waypoints.len() == WAYPOINTS_MAX {
                self.waypoints.remove(0);
            }
            self.waypoints.push(self.here.clone());
        }
        self.branches.lead(&mut self.here, to);
    }

    fn branch_mut(&mut self) -> &mut Branch<P> {
        &mut self.branches.0[self.here.position.branch]
    }

    /// A branch that begins where the history stands.
    fn add_branch(&mut self, observed: ObservedWorld<P>) {
        let name = format!("branch {}", self.branches.0.len() + 1);
        let branch = self.branches.forked(name, self.position(), observed);
        self.branches.0.push(branch);
        self.here.position.branch = self.branches.0.len() - 1;
    }
}
