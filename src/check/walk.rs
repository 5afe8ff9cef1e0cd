//! One path through a [`Space`], and its shrinking.
//!
//! Removing an early step changes the terms and ballots in all later messages. A delivery therefore remembers which
//! step sent its message, and a replay delivers whatever that step sends now.

use super::expand::Enabled;
use super::shrink::shrink;
use super::space::Space;
use super::tables::{Cause, Effect, Id, Move};
use crate::model::Model;

/// The most replays for shrinking a walk.
const TRIES_MAX: usize = 1_000;

/// The serial number of the step that sent a message, the receiver, and how many the step had sent there before.
type Origin = (usize, u16, usize);

#[derive(Clone, Copy)]
pub(super) struct Step {
    pub cause: Cause,
    serial: usize,
    /// That of its message, unless it was in flight at the start.
    origin: Option<Origin>,
}

#[derive(Clone, Default)]
pub(super) struct Walk {
    pub row: Vec<Id>,
    /// The moves that are enabled now, including requests that their node ignores. None is after a violation.
    pub enabled: Vec<Enabled>,
    pub steps: Vec<Step>,
    /// All messages that were sent, oldest first.
    pub sent: Vec<(Id, Origin)>,
    /// The nodes that have answered nothing since their last request.
    pub owing: Vec<u16>,
    /// The node whose timeout or request last began an episode.
    pub initiator: u16,
    pub is_found: bool,
}

impl Walk {
    pub fn start<P: Model>(space: &mut Space<P>) -> Self {
        let mut walk = Self { row: space.root(), ..Self::default() };
        space.enabled(space.state(&walk.row), true, &mut walk.enabled);
        walk
    }

    pub fn is_sent_since(&self, first_sent: usize, message: Id) -> bool {
        self.sent[first_sent..].iter().any(|(id, _)| *id == message)
    }

    /// What a move would do.
    pub fn effect<P: Model>(&self, space: &mut Space<P>, next: Enabled) -> Effect {
        let effect = space.interner.effect(next.cause(space.state(&self.row)));
        space.interner.tables.effects[effect as usize]
    }

    /// Makes a move, unless it is a request that its node ignores.
    pub fn take<P: Model>(&mut self, space: &mut Space<P>, next: Enabled, serial: usize) {
        let effect = self.effect(space, next);
        if effect.is_idle && matches!(next.what, Move::Request(_)) {
            return;
        }
        self.owing.extend(matches!(next.what, Move::Request(_)).then_some(next.node));
        self.owing.retain(|node| *node != next.node || !(effect.has_answer || next.what.is_crash()));
        let after = Vec::with_capacity(self.row.len() + space.interner.tables.sent(&effect).len());
        let before = std::mem::replace(&mut self.row, after);
        let state = space.state(&before);
        let transition = space.transition(state, next);
        self.is_found = space.write(state, transition, &mut self.row);
        let sent = next.what.message().and_then(|message| self.sent.iter().rfind(|(id, _)| *id == message));
        let origin = sent.map(|(_, origin)| *origin);
        self.steps.push(Step { cause: next.cause(state), serial, origin });
        let tables = &space.interner.tables;
        let first = self.sent.len();
        if !matches!(next.what, Move::Duplicate(_)) {
            for &id in tables.sent(&effect) {
                let to = tables.messages[id as usize].to;
                let earlier = self.sent[first..].iter().filter(|(_, origin)| origin.1 == to).count();
                self.sent.push((id, (serial, to, earlier)));
            }
        }
        self.enabled.clear();
        if !self.is_found {
            tables.enabled(&space.bounds, space.state(&self.row), &mut self.enabled);
        }
    }

    /// Continues with the steps of another walk, skipping those that are not enabled.
    fn replay<P: Model>(mut self, space: &mut Space<P>, steps: &[Step]) -> Self {
        let rows = space.bounds.requests;
        for &Step { cause, serial, origin } in steps {
            let machines = &space.interner.machines;
            let was = &machines[cause.machine as usize];
            let is = &machines[space.state(&self.row).machines()[was.node.index()] as usize];
            let successor = self.sent.iter().rfind(|(_, it)| Some(*it) == origin).map(|(id, _)| *id);
            let is_same = |next: &&Enabled| match (next.what, cause.what) {
                (Move::Fire(now), Move::Fire(then)) => is.timers[now as usize] == was.timers[then as usize],
                (Move::Deliver(now), Move::Deliver(then))
                | (Move::Duplicate(now), Move::Duplicate(then))
                | (Move::Drop(now), Move::Drop(then)) => now == successor.unwrap_or(then),
                (Move::Request(now), Move::Request(then)) => rows.form(now) == rows.form(then),
                (now, then) => now == then,
            };
            if let Some(&next) = self.enabled.iter().filter(|next| next.node == was.node.0).find(is_same) {
                self.take(space, next, serial);
            }
        }
        self
    }

    /// A shorter walk from `root` that also ends in a violation. The replays count towards `moves`.
    pub fn shrunk<P: Model>(self, space: &mut Space<P>, root: &Self, moves: &mut u64) -> Self {
        let needed = shrink(self.steps, TRIES_MAX, |steps| {
            let walk = root.clone().replay(space, steps);
            *moves += 1 + walk.steps.len() as u64;
            walk.is_found
        });
        root.clone().replay(space, &needed)
    }
}
