//! The churn test: a cluster grows, peers leave for good, networks meet and everything restarts. Then the network heals,
//! and a request has to succeed unless the script may have taken away a quorum.
//!
//! A seed gives a [`Plan`] of moves. A failure is shrunk by playing fewer moves, each time with a new
//! [census](census::Census), so it cannot turn into a stall that the script explains.

mod census;
mod draw;
mod moves;
mod operator;

use super::{Profile, Swarm, trial::with_fewer_moves};
use crate::registry::Registry;
use crate::scenario::Diagnostic;
use crate::timed::script::Judged;
use draw::Plan;

/// How many shorter plans the shrinker may play.
const SHRINK_TRIES_MAX: usize = 60;
/// The paces that the seeds of the default profile take in turn.
const TURNS: [ChurnPace; 4] = [ChurnPace::Wild, ChurnPace::Steady, ChurnPace::Wild, ChurnPace::Brisk];

/// How fast peers come and go.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "a variant without a comment is what its name says")]
pub enum ChurnPace {
    Wild,
    Steady,
    Brisk,
}

impl ChurnPace {
    /// Every pace.
    pub const ALL: [Self; 3] = [Self::Wild, Self::Steady, Self::Brisk];

    /// Its name among the fault profiles.
    pub fn name(self) -> &'static str {
        match self {
            Self::Wild => "churn",
            Self::Steady => "churn-10s",
            Self::Brisk => "churn-3s",
        }
    }

    /// Its description in the command line's help.
    pub fn help(self) -> &'static str {
        match self {
            Self::Wild => "peers join and leave at any pace, among crashes and partitions",
            Self::Steady => "one peer joins or leaves every 10 s, and no departure leaves fewer than four",
            Self::Brisk => "as churn-10s, every 3 s",
        }
    }

    /// The time between two changes, if it is fixed.
    fn gap_ms(self) -> Option<u64> {
        match self {
            Self::Wild => None,
            Self::Steady => Some(10_000),
            Self::Brisk => Some(3_000),
        }
    }
}

impl Swarm {
    /// Whether the protocol promises to go on while peers come and go.
    pub fn has_churn(&self) -> bool {
        self.tolerance().churn.is_some()
    }

    /// Plays the churn test with a seed. A failure is reduced to the moves that it needs if `should_shrink` is set.
    ///
    /// # Errors
    /// The protocol makes no such promise, or the rules are invalid.
    pub fn churn(
        &self,
        registry: &Registry,
        pace: ChurnPace,
        seed: u64,
        should_shrink: bool,
    ) -> Result<Judged, Diagnostic> {
        let Some(churn) = self.tolerance().churn else {
            let name = self.module.protocol;
            return Err(Diagnostic::plain(format!(
                "{name} has no churn test: it does not declare how peers join and leave."
            )));
        };
        let plan = Plan::draw(self, churn, pace, seed);
        let play = |plan: &Plan| moves::play(self, registry, plan);
        let judged = play(&plan)?;
        Ok(if should_shrink { with_fewer_moves(&plan, judged, SHRINK_TRIES_MAX, play) } else { judged })
    }

    /// As [`judge`](Self::judge), and with the default profile the churn test can make the seed fail too. The page
    /// searches only plug-ins, which have no such test, and so need not load it.
    pub fn judge_with_churn(&self, registry: &Registry, seed: u64, should_shrink: bool) -> Result<Judged, Diagnostic> {
        let judged = self.judge(registry, seed, should_shrink)?;
        if judged.outcome.violation().is_some() || self.profile != Profile::MIXED || !self.has_churn() {
            return Ok(judged);
        }
        let churn = self.churn(registry, TURNS[(seed % TURNS.len() as u64) as usize], seed, should_shrink)?;
        Ok(if churn.outcome.violation().is_some() { Judged { events: judged.events, ..churn } } else { judged })
    }
}
