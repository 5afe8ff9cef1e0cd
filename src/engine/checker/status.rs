//! The status of a search, as the page and the command line receive it.

use serde::Serialize;

use super::config::{Counterexample, Findings};
use super::searcher::Searcher;
use crate::check::{Conclusion, Coverage, Scope, SearchEnd};

/// What a search has established.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "SearchEnding"))]
pub enum Ending {
    /// Found, and proved shortest within the scope.
    #[serde(rename = "shortest")]
    Shortest,
    /// Found in a timed run, and proved to have the fewest injected steps.
    #[serde(rename = "fewest")]
    Fewest,
    /// Found; a shorter one may exist.
    #[serde(rename = "short")]
    Short,
    /// There is none within the scope.
    #[serde(rename = "none")]
    None,
    /// None has been found, but the search is incomplete.
    #[default]
    #[serde(rename = "none up to")]
    NoneUpTo,
    /// There is none, but that proves nothing: for example, no node ever became leader or committed anything.
    #[serde(rename = "nothing to see")]
    NothingToSee,
    /// The simulator disagrees with the search, which is a bug in the checker.
    #[serde(rename = "fault")]
    Fault,
}

/// The results of a search so far.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct SearchStatus {
    /// The protocol's name.
    pub protocol: &'static str,
    /// The conclusion if the search ended now.
    pub ending: Ending,
    /// Whether the search has ended.
    pub is_over: bool,
    /// There is no counterexample of up to this many steps within the scope.
    pub proved_lines: u32,
    /// There is none with up to this many steps other than deliveries either; `None` if that adds nothing.
    pub proved_steps: Option<u32>,
    /// The number of distinct states visited.
    pub states: u64,
    /// The number of states reached within 1, 2, 3 … steps.
    pub states_by_line: Vec<u64>,
    /// The number of successors generated, including duplicates.
    pub generated: u64,
    /// The memory in use, in bytes.
    pub bytes: u64,
    /// What occurred in the visited states.
    pub met: Coverage,
    /// The scope, such as `"timers 3 crashes 1"`.
    pub scope: String,
    /// Whether that is only the part of the scope that the counterexample uses, so that the whole scope may have a
    /// shorter one.
    pub is_part: bool,
    /// The only requests that the exhaustive search tries.
    pub requests: Vec<String>,
    /// The number of runs with systematically injected faults.
    pub runs: u64,
    /// All runs with up to this many injected steps have been tried.
    pub interventions: usize,
    /// How many of the runs fail with the rule on as well.
    pub others: u64,
    /// The first of those.
    pub other: Option<Counterexample>,
    /// The number of moves in random walks.
    pub moves: u64,
    /// A description of the start state; empty if it is the end of the user's script.
    pub start_title: &'static str,
    /// The number of further start states that were searched. Nothing is proved about those.
    pub later_starts: usize,
    /// Whether the memory limit was reached.
    pub is_full: bool,
    /// The shortest schedule so far.
    pub found: Option<Counterexample>,
}

impl SearchStatus {
    /// The status of the untimed searches alone.
    pub fn of(searcher: &dyn Searcher, scope: Scope) -> Self {
        let progress = searcher.progress();
        let conclusion = searcher.judge();
        let Findings { found, others, other } = searcher.finds().clone();
        let (scope, requests) = match searcher.bounds() {
            Some(bounds) => (super::scope(&bounds.budgets).unwrap_or(scope), bounds.requests),
            None => (scope, searcher.requests().to_vec()),
        };
        let (proved_lines, proved_steps) = match conclusion {
            Conclusion::Shortest | Conclusion::ShortestWithin(_) => {
                (found.as_ref().map_or(0, |found| found.lines.len().saturating_sub(1) as u32), None)
            }
            Conclusion::Short { proved } | Conclusion::NoneUpTo(proved) => (proved, None),
            // A schedule has no more budgeted steps than steps.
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
