//! Frame-by-frame passes over whole branches: finding where two diverge, and fingerprinting one. Both run
//! incrementally, so that the page stays responsive.

use std::hash::{Hash, Hasher};
use std::task::Poll;

use super::{Cursor, Position, Timeline, TimelineError};
use crate::model::Model;
use crate::node::Fingerprint;
use crate::world::Action;

/// An incremental search for where two branches diverge. Actions that only change rules, parameters or network options
/// are skipped on both sides, so that the runs are compared by behaviour.
#[derive(Clone, Debug)]
pub struct Comparison<P: Model> {
    one: Cursor<P>,
    other: Cursor<P>,
    lasts: [usize; 2],
    /// The first frame that differs, if one was found.
    frame: Option<usize>,
}

/// Where two branches diverge.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Divergence {
    /// The first frame that differs in any way, including rules and parameters. `None` if one branch is a prefix of
    /// the other.
    pub frame: Option<usize>,
    /// The frame of each branch at which nodes, timers, disks or messages first differ. `None` if they behave the same
    /// until one ends.
    pub conduct: Option<[usize; 2]>,
}

/// An incrementally computed fingerprint of all frames of a branch.
#[derive(Clone, Debug)]
pub struct Chain<P: Model> {
    cursor: Cursor<P>,
    last: usize,
    hasher: Fingerprint,
}

impl<P: Model> Timeline<P> {
    /// Starts comparing two branches.
    ///
    /// # Errors
    /// A branch does not exist.
    pub fn comparison(&self, one: usize, other: usize) -> Result<Comparison<P>, TimelineError> {
        self.branches.check(one).and_then(|()| self.branches.check(other))?;
        let frame = self.branches.shared_frames(one, other);
        let at = |branch| self.branches.cursor(Position { branch, frame });
        let lasts = [one, other].map(|branch| self.branches.0[branch].last());
        Ok(Comparison { one: at(one), other: at(other), lasts, frame: None })
    }

    /// Starts fingerprinting the current branch. Runs with equal results agree in every frame.
    pub fn chain(&self) -> Chain<P> {
        let cursor = self.branches.cursor(Position { frame: 0, ..self.position() });
        Chain { cursor, last: self.branch().last(), hasher: Fingerprint::default() }
    }
}

impl<P: Model> Comparison<P> {
    /// Advances by at most `frames_max` frames, not counting configuration changes.
    pub fn advance(&mut self, timeline: &Timeline<P>, frames_max: usize) -> Poll<Divergence> {
        for _ in 0..frames_max {
            let before = self.one.position.frame;
            let goes_on = [
                timeline.pass_settings(&mut self.one, self.lasts[0]),
                timeline.pass_settings(&mut self.other, self.lasts[1]),
            ];
            let (one, other) = (self.one.world(), self.other.world());
            let is_same =
                one.fingerprint() == other.fingerprint() && self.one.position.frame == self.other.position.frame;
            if goes_on != [true, true] {
                if self.frame.is_none() && !is_same && self.one.position.frame.min(self.other.position.frame) > before {
                    self.frame = Some(before + 1);
                }
                return Poll::Ready(Divergence { frame: self.frame, conduct: None });
            }
            if self.frame.is_none() && !(is_same && one.now_ms() == other.now_ms()) {
                self.frame = Some(before + 1);
            }
            if one.now_ms() != other.now_ms() || one.conduct_fingerprint() != other.conduct_fingerprint() {
                let conduct = Some([self.one.position.frame, self.other.position.frame]);
                return Poll::Ready(Divergence { frame: self.frame, conduct });
            }
        }
        Poll::Pending
    }
}

impl<P: Model> Timeline<P> {
    /// Moves a cursor to the next frame that is not a configuration change. If there is none, returns `false` and
    /// leaves the cursor at the last frame.
    fn pass_settings(&self, cursor: &mut Cursor<P>, last: usize) -> bool {
        while cursor.position.frame < last {
            self.move_cursor(cursor, cursor.position.frame + 1);
            if !cursor.step().is_some_and(|step| is_setting(&step.action)) {
                return true;
            }
        }
        false
    }
}

fn is_setting<P: Model>(action: &Action<P>) -> bool {
    matches!(
        action,
        Action::Switch { .. }
            | Action::Param { .. }
            | Action::ParamAt { .. }
            | Action::Network { .. }
            | Action::Settings { .. }
            | Action::Link { .. }
            | Action::Disk { .. }
            | Action::Clock { .. }
    )
}

impl<P: Model> Chain<P> {
    /// Advances by at most `frames_max` frames.
    pub fn advance(&mut self, timeline: &Timeline<P>, frames_max: usize) -> Poll<u64> {
        for _ in 0..frames_max {
            let (frame, world) = (self.cursor.position.frame, self.cursor.world());
            (world.fingerprint(), world.now_ms()).hash(&mut self.hasher);
            if frame >= self.last {
                return Poll::Ready(self.hasher.finish());
            }
            timeline.move_cursor(&mut self.cursor, frame + 1);
        }
        Poll::Pending
    }
}
