//! The random walks of an untimed search, as lines of a script.
//!
//! The sequence of walks depends only on the start state and the question. A native search with several threads
//! therefore takes them [ahead of time](super::walks_ahead), on a thread of their own.

#[cfg(not(target_family = "wasm"))]
use super::config::SearchConfig;
use super::start_point::{StartPoint, TimedStep, plain};
#[cfg(not(target_family = "wasm"))]
use super::walks_ahead::WalksAhead;
use crate::check::{Question, RandomSearch, Witness};
use crate::model::Presentation;
use crate::scenario::Diagnostic;

const SEED: u64 = 1;

/// A [`Witness`] without the protocol's values.
pub(super) struct Schedule {
    pub property: Option<&'static str>,
    pub len: usize,
    /// `None` if a script cannot take its steps.
    pub lines: Option<Vec<TimedStep>>,
}

impl Schedule {
    pub fn of<P: Presentation>(witness: &Witness<P>, point: &StartPoint<P>) -> Self {
        Self { property: witness.property, len: witness.lines.len(), lines: point.words_at_once(&witness.lines) }
    }
}

/// The shortest schedule that some walks found, or the step at which the simulator disagreed with one.
pub(super) type Walked = Result<Option<Schedule>, usize>;

pub(super) struct Walks<P: Presentation> {
    search: RandomSearch<P>,
    /// If there is one, it replaces `search`.
    #[cfg(not(target_family = "wasm"))]
    ahead: Option<WalksAhead>,
}

impl<P: Presentation> Walks<P> {
    pub fn new(point: &StartPoint<P>, question: Question<P>, is_ordered: bool) -> Result<Self, Diagnostic> {
        let mut search = RandomSearch::new(point.timeline.here(), question, SEED).map_err(plain)?;
        if !is_ordered {
            search.allow_any_request_order();
        }
        Ok(Self {
            search,
            #[cfg(not(target_family = "wasm"))]
            ahead: None,
        })
    }

    /// Moves the walks to another thread, unless they have begun or that would gain nothing. The arguments are those of
    /// this search, and of its coming calls of `advance`.
    #[cfg(not(target_family = "wasm"))]
    pub fn run_ahead(&mut self, point: &StartPoint<P>, config: &SearchConfig, is_ordered: bool, moves_max: u64) {
        // A plug-in's search has lanes for the other threads. A frame's number refers to the uncut scenario.
        let can_run_ahead = point.scenario.info().is_ok_and(|info| info.loaded.is_none()) && config.frame.is_none();
        if can_run_ahead && self.ahead.is_none() && self.search.moves() == 0 {
            self.ahead = WalksAhead::start::<P>(point.scenario.clone(), point.seed, config.clone(), is_ordered);
            self.ahead.iter().for_each(|ahead| ahead.expect(moves_max));
        }
    }

    /// Makes about `moves_max` moves.
    pub fn advance(&mut self, point: &StartPoint<P>, moves_max: u64) -> Walked {
        #[cfg(not(target_family = "wasm"))]
        if let Some(ahead) = &mut self.ahead {
            return ahead.advance(moves_max);
        }
        Ok(self.search.advance(moves_max)?.map(|witness| Schedule::of(&witness, point)))
    }

    /// The number of moves so far.
    pub fn moves(&self) -> u64 {
        #[cfg(not(target_family = "wasm"))]
        if let Some(ahead) = &self.ahead {
            return ahead.moves;
        }
        self.search.moves()
    }
}
