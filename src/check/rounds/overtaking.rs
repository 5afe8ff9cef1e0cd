//! A walk with a single fault: the messages of one request are held back halfway, while other nodes serve further
//! requests. Its node then goes on, and more requests show what it has done. Random rounds seldom come in that order.

use super::RoundSearch;
use super::profile::{Opening, Profile};
use super::round::{Path, Round};
use crate::model::Presentation;

/// The requests before the one that is held back, those that overtake it, and those at the end.
const EARLIER: [usize; 3] = [0, 0, 1];
const OVERTAKING: [usize; 3] = [1, 2, 2];
const LATER: [usize; 2] = [1, 2];
/// The hops after which its messages are held back. After an even number, its node has just begun a phase.
const HOPS: [u8; 6] = [0, 1, 2, 2, 2, 4];
/// The shares of the walks in which a timer of its node fires before it is overtaken, and after its messages arrive.
const EARLY_TIMER_PERCENT: u64 = 25;
const LATE_TIMER_PERCENT: u64 = 80;
/// The share of the other requests that do not reach its node.
const BYPASSING_PERCENT: u64 = 30;

impl<P: Presentation> RoundSearch<P> {
    pub(super) fn overtake(&mut self, path: &mut Path) {
        for _ in 0..self.rng.one_of(&EARLIER) {
            self.complete(path, Opening::Request, &[]);
        }
        let Some(mut held) = self.whole_round(path, Opening::Request, &[]) else { return };
        held.hops = Some(self.rng.one_of(&HOPS));
        self.play(path, &held);
        let others = Vec::from_iter(held.side.iter().copied().filter(|node| *node != held.node));
        if self.rng.chance(EARLY_TIMER_PERCENT) {
            self.complete(path, Opening::Timer, &others);
        }
        for _ in 0..self.rng.one_of(&OVERTAKING) {
            let Some(mut round) = self.whole_round(path, Opening::Request, &[held.node]) else { break };
            if self.rng.chance(BYPASSING_PERCENT) {
                round.side.clone_from(&others);
            }
            self.play(path, &round);
        }
        self.complete(path, Opening::Resumption, &[]);
        if self.rng.chance(LATE_TIMER_PERCENT) {
            self.complete(path, Opening::Timer, &others);
        }
        for _ in 0..self.rng.one_of(&LATER) {
            self.complete(path, Opening::Request, &[]);
        }
    }

    fn complete(&mut self, path: &mut Path, opening: Opening, idle: &[u16]) {
        if let Some(round) = self.whole_round(path, opening, idle) {
            self.play(path, &round);
        }
    }

    /// A round without faults that none of the `idle` nodes begins.
    fn whole_round(&mut self, path: &mut Path, opening: Opening, idle: &[u16]) -> Option<Round> {
        if path.trace.walk.is_found {
            return None;
        }
        path.absent = idle.to_vec();
        let (node, first) = self.open(path, &Profile::only(opening))?;
        Some(Round::whole(node, first, self.space.nodes))
    }
}
