//! Takes random walks on a thread of their own, a bounded number of moves ahead of the search that uses them.
//!
//! A protocol's values need not be `Send`, so the thread plays the scenario again and sends back only script lines. It
//! ends after the walk during which its search is dropped.

use std::panic::resume_unwind;
use std::sync::mpsc::{self, Receiver, Sender};
use std::thread::{self, JoinHandle};

use super::config::SearchConfig;
use super::start_point::StartPoint;
use super::walks::{Schedule, Walked, Walks};
use crate::model::Presentation;
use crate::scenario::Scenario;

/// How many calls of `advance` the thread may be ahead, if they are like the last.
const SLICES_AHEAD: u64 = 8;
/// That of a main thread, on which the walks would otherwise run.
const STACK_BYTES: usize = 8 << 20;

pub(super) struct WalksAhead {
    /// The result of each walk, and the number of moves at its end.
    walks: Receiver<(Walked, u64)>,
    thread: Option<JoinHandle<()>>,
    /// The number of moves at which the thread waits.
    horizon: Sender<u64>,
    /// The number of moves in the walks that were used.
    pub moves: u64,
}

impl WalksAhead {
    /// `None` if the thread cannot be started.
    pub fn start<P: Presentation>(
        scenario: Scenario,
        seed: u64,
        config: SearchConfig,
        is_ordered: bool,
    ) -> Option<Self> {
        let ((sender, walks), (horizon, horizons)) = (mpsc::channel(), mpsc::channel());
        let run = move || {
            const REPEATED: &str = "the search has started from the same arguments";
            let point = StartPoint::<P>::new(&scenario, seed, &config).expect(REPEATED);
            let question = point.question(&config, is_ordered).expect(REPEATED);
            let mut walks = Walks::new(&point, question, is_ordered).expect(REPEATED);
            let mut horizon = 0;
            loop {
                horizon = horizons.try_iter().last().unwrap_or(horizon);
                if walks.moves() >= horizon {
                    let Ok(next) = horizons.recv() else { return };
                    horizon = next;
                } else if sender.send((walks.advance(&point, 1), walks.moves())).is_err() {
                    return;
                }
            }
        };
        let thread = thread::Builder::new().stack_size(STACK_BYTES).spawn(run).ok()?;
        Some(Self { walks, thread: Some(thread), horizon, moves: 0 })
    }

    /// Lets the thread prepare for calls of `advance` with this argument.
    pub fn expect(&self, moves_max: u64) {
        // If the thread has panicked, `advance` says so.
        _ = self.horizon.send(self.moves.saturating_add(moves_max.saturating_mul(SLICES_AHEAD)));
    }

    /// Gives what [`RandomSearch::advance`](crate::check::RandomSearch::advance) would.
    pub fn advance(&mut self, moves_max: u64) -> Walked {
        self.expect(moves_max);
        let (until, mut shortest) = (self.moves + moves_max, None::<Schedule>);
        while self.moves < until {
            let Ok((walked, moves)) = self.walks.recv() else {
                let panic = self.thread.take().and_then(|thread| thread.join().err());
                resume_unwind(panic.expect("only a panic ends the thread of a search that goes on"));
            };
            self.moves = moves;
            shortest = shortest.into_iter().chain(walked?).min_by_key(|schedule| schedule.len);
        }
        Ok(shortest)
    }
}
