//! What a hunt knows so far, as the page and the terminal are told.

use serde::Serialize;

use super::inquiry::{Counterexample, Finds};
use super::searcher::Searcher;
use crate::check::{Conclusion, Met, Scope, SearchEnd};

/// How a hunt stands.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "HuntEnding"))]
pub enum Ending {
    /// Found, and no shorter schedule within the scope does it.
    #[serde(rename = "shortest")]
    Shortest,
    /// Found in a run that goes by itself, and with fewer interventions there is none.
    #[serde(rename = "fewest")]
    Fewest,
    /// Found; there may be something shorter.
    #[serde(rename = "short")]
    Short,
    /// There is none, whatever happens within the scope.
    #[serde(rename = "none")]
    None,
    /// There is none so far; beyond nothing is known.
    #[default]
    #[serde(rename = "none up to")]
    NoneUpTo,
    /// There is none, but nobody ever led or committed anything either.
    #[serde(rename = "nothing to see")]
    NothingToSee,
    /// The run does otherwise than the search did: a fault of the checker.
    #[serde(rename = "fault")]
    Fault,
}

/// What is known so far.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "HuntKnown"))]
pub struct Known {
    /// The word for the protocol.
    pub protocol: &'static str,
    /// What would be said if it ended here.
    pub ending: Ending,
    /// Whether nothing more comes.
    pub is_over: bool,
    /// No schedule with up to so many lines within the scope does it.
    pub proved_lines: u32,
    /// Nor does one with up to so many steps of the scope, however many deliveries it has; `None` if that says no more.
    pub proved_steps: Option<u32>,
    /// How many different states were met.
    pub states: u64,
    /// How many states were reached with 0, 1, 2 … lines.
    pub states_by_line: Vec<u64>,
    /// How many moves were made.
    pub generated: u64,
    /// The memory in use, in bytes.
    pub bytes: u64,
    /// What the states had in them.
    pub met: Met,
    /// What a schedule may have beside deliveries: `"timers 3 crashes 1"`.
    pub scope: String,
    /// Whether that is only the part of the scope that the schedule uses: the whole may have a shorter one.
    pub is_part: bool,
    /// The only requests that the exhaustive search tries.
    pub requests: Vec<String>,
    /// How many runs were disturbed.
    pub runs: u64,
    /// With up to so many interventions all of them were tried.
    pub interventions: usize,
    /// How many of the runs fail with the rule on as well.
    pub others: u64,
    /// The first of those.
    pub other: Option<Counterexample>,
    /// How many moves were made at random.
    pub moves: u64,
    /// What the search has begun with, to follow “It begins with”; empty where a script says it.
    pub opening: &'static str,
    /// How many later openings were searched, too. Nothing is proved of them.
    pub later_openings: usize,
    /// Whether the states take all the memory that they may take.
    pub is_full: bool,
    /// The shortest schedule so far.
    pub found: Option<Counterexample>,
}

impl Known {
    /// What a search alone knows that tries all that can happen.
    pub fn of(searcher: &dyn Searcher, scope: Scope) -> Self {
        let (progress, conclusion) = (searcher.progress(), searcher.judge());
        let Finds { found, others, other } = searcher.finds().clone();
        let (scope, requests) = match searcher.bounds() {
            Some(bounds) => (super::scope(&bounds.budgets).unwrap_or(scope), bounds.requests),
            None => (scope, searcher.requests().to_vec()),
        };
        let (proved_lines, proved_steps) = match conclusion {
            Conclusion::Shortest | Conclusion::ShortestWithin(_) => {
                (found.as_ref().map_or(0, |found| found.lines.len().saturating_sub(1) as u32), None)
            }
            Conclusion::Short { proved } | Conclusion::NoneUpTo(proved) => (proved, None),
            // With so many lines there are no more steps.
            Conclusion::NoneWithSteps(steps) => (steps, Some(steps)),
            Conclusion::None | Conclusion::NothingToSee => (progress.lines, None),
            Conclusion::Differs => (0, None),
        };
        Self {
            ending: ending(conclusion),
            proved_lines,
            proved_steps,
            states: progress.states,
            states_by_line: progress.states_by_line,
            generated: progress.generated,
            bytes: progress.bytes,
            met: progress.met,
            scope: scope.to_string(),
            is_part: matches!(conclusion, Conclusion::ShortestWithin(_)),
            requests,
            found,
            others,
            other,
            is_full: progress.ending == Some(SearchEnd::OutOfMemory),
            ..Self::default()
        }
    }
}

fn ending(conclusion: Conclusion) -> Ending {
    match conclusion {
        Conclusion::Shortest | Conclusion::ShortestWithin(_) => Ending::Shortest,
        Conclusion::Short { .. } => Ending::Short,
        Conclusion::None => Ending::None,
        Conclusion::NoneUpTo(_) | Conclusion::NoneWithSteps(_) => Ending::NoneUpTo,
        Conclusion::NothingToSee => Ending::NothingToSee,
        Conclusion::Differs => Ending::Fault,
    }
}
