//! Lists every step that is possible at a frame, and searches for a violation after each.

use serde::Serialize;

use super::config::{Counterexample, SearchConfig};
use super::query::{Query, Start};
use super::searcher::{Searcher, search};
use super::start_point::{StartPoint, plain};
use super::status::{Ending, SearchStatus};
use crate::check::enabled_actions;
use crate::erased::Erased;
use crate::model::Presentation;
use crate::registry::Registry;
use crate::scenario::{Diagnostic, Fix};

/// The states and the random moves in a slice.
const STATES_SLICE: usize = 2_000;
const MOVES_SLICE: u64 = 4_000;
/// The default limit on states for each alternative.
const STATES_MAX: u64 = 100_000;
/// A longer list would be unreadable.
const ALTERNATIVES_MAX: usize = 200;

/// A possible next step.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Alternative {
    /// The step as a line of a script.
    pub words: String,
    /// What it does, in a sentence.
    pub sentence: String,
    /// The result of the search after it; `None` until that has ended.
    pub ending: Option<Ending>,
    /// No schedule of up to this many steps that starts with it fails.
    pub proved_lines: u32,
    /// A failing schedule that starts with it.
    pub found: Option<Counterexample>,
}

/// The results for all alternatives so far.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct AlternativeList {
    /// The possible next steps.
    pub alternatives: Vec<Alternative>,
    /// The scope, which includes the first step, such as `"timers 3 crashes 1"`.
    pub scope: String,
    /// Whether all searches have ended.
    pub is_over: bool,
}

/// One search for each possible next step, run in sequence.
pub struct Alternatives {
    start: Start,
    states_max: u64,
    alternatives: Vec<Alternative>,
    requests: Vec<String>,
    searcher: Option<Box<dyn Searcher>>,
}

impl Alternatives {
    /// Lists the possible next steps.
    ///
    /// # Errors
    /// As [`Search::with`](super::Search::with), or a frame with too many possible steps.
    pub fn with(registry: &Registry, query: &Query) -> Result<Self, Diagnostic> {
        let (mut start, _) = query.starts(registry)?;
        // Any violation counts, whichever rule causes it.
        start.config.fix = Fix::default();
        let (alternatives, requests) = list(&start)?;
        Ok(Self { start, states_max: query.states.unwrap_or(STATES_MAX), alternatives, requests, searcher: None })
    }

    /// Runs one slice. Returns `true` once all searches have ended.
    pub fn advance(&mut self) -> bool {
        let Some(index) = self.alternatives.iter().position(|alternative| alternative.ending.is_none()) else {
            return true;
        };
        let Start { scenario, seed, config, .. } = &self.start;
        let searcher = self.searcher.get_or_insert_with(|| {
            let config = SearchConfig { first: Some(index), ..config.clone() };
            search(scenario, *seed, &config).expect("the alternatives were listed with the same configuration")
        });
        let has_ended = searcher.advance(STATES_SLICE).is_some();
        if !has_ended && searcher.progress().states > STATES_SLICE as u64 {
            searcher.walk(MOVES_SLICE);
        }
        if has_ended || searcher.finds().found.is_some() || searcher.progress().states > self.states_max {
            let known = SearchStatus::of(&**searcher, config.scope);
            let alternative = &mut self.alternatives[index];
            alternative.ending = Some(known.ending);
            alternative.proved_lines = known.proved_lines;
            alternative.found = known.found;
            self.searcher = None;
        }
        false
    }

    /// The only requests that clients send in these searches, in this order.
    pub fn requests(&self) -> &[String] {
        &self.requests
    }

    /// The results so far.
    pub fn known(&self) -> AlternativeList {
        let is_over = self.alternatives.iter().all(|alternative| alternative.ending.is_some());
        AlternativeList { alternatives: self.alternatives.clone(), scope: self.start.config.scope.to_string(), is_over }
    }
}

/// Everything that can happen next, and the requests that clients may send.
fn list(Start { scenario, seed, config, .. }: &Start) -> Result<(Vec<Alternative>, Vec<String>), Diagnostic> {
    let point = StartPoint::new(scenario, *seed, config)?;
    let (question, _) = point.question(config, true)?;
    let roster = point.timeline.world().roster();
    let requests = question.requests.iter().map(|request| Erased::write_request(request, roster)).collect();
    let actions = enabled_actions(point.timeline.here(), question).map_err(plain)?;
    if actions.len() > ALTERNATIVES_MAX {
        return Err(Diagnostic::plain(format!(
            "More than {ALTERNATIVES_MAX} steps are possible here. Try a smaller scope."
        )));
    }
    let alternative = |action| {
        let mut lines = point.words_at_once(&[action])?;
        let sentence = point.sentences(&lines, None).pop()??;
        Some(Alternative { words: lines.pop()?.words, sentence, ..Alternative::default() })
    };
    Ok((actions.into_iter().map(|action| alternative(action).unwrap_or_default()).collect(), requests))
}
