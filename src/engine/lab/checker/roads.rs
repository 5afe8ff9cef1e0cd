//! The roads not taken: a frame and a question come in; all that could happen next goes out, and of each whether a
//! failure can still follow within the scope.

use serde::Serialize;

use super::asked::{Asked, Start};
use super::inquiry::{Counterexample, Inquiry};
use super::known::{Ending, Known};
use super::searcher::{Searcher, search};
use super::site::{Site, plain};
use crate::check::first_lines;
use crate::erased::Erased;
use crate::model::Presentation;
use crate::registry::Registry;
use crate::scenario::{Diagnostic, Fix};

/// A slice looks at so many states, and makes so many moves at random.
const STATES_SLICE: usize = 2_000;
const MOVES_SLICE: u64 = 4_000;
/// So many states are looked at behind each road, unless it is said otherwise.
const STATES_MAX: u64 = 100_000;
/// More roads than these nobody reads.
const ROADS_MAX: usize = 200;

/// Something that could happen next.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Road {
    /// As a script has it.
    pub words: String,
    /// What it does, in a sentence.
    pub sentence: String,
    /// How the search behind it has ended; `None` while it has not.
    pub ending: Option<Ending>,
    /// No schedule that begins so and has up to so many lines fails.
    pub proved_lines: u32,
    /// A schedule that begins so and fails.
    pub found: Option<Counterexample>,
}

/// What is known of the roads so far.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct RoadMap {
    /// All that could happen next.
    pub roads: Vec<Road>,
    /// What a schedule may have beside deliveries, its first line included: `"timers 3 crashes 1"`.
    pub scope: String,
    /// Whether nothing more comes.
    pub is_over: bool,
}

/// A search behind each road, one after the other.
pub struct Roads {
    start: Start,
    states_max: u64,
    roads: Vec<Road>,
    requests: Vec<String>,
    searcher: Option<Box<dyn Searcher>>,
}

impl Roads {
    /// Lists the roads.
    ///
    /// # Errors
    /// As [`Hunt::new`](super::Hunt::with), and a frame at which too much can happen.
    pub fn with(registry: &Registry, asked: &Asked) -> Result<Self, Diagnostic> {
        let (mut start, _) = asked.starts(registry)?;
        // A road that fails counts, whatever rule is at fault.
        start.inquiry.fix = Fix::default();
        let (roads, requests) = list(&start)?;
        Ok(Self { start, states_max: asked.states.unwrap_or(STATES_MAX), roads, requests, searcher: None })
    }

    /// Does a slice. `true` once all roads are searched.
    pub fn advance(&mut self) -> bool {
        let Some(place) = self.roads.iter().position(|road| road.ending.is_none()) else { return true };
        let Start { scenario, seed, inquiry, .. } = &self.start;
        let searcher = self.searcher.get_or_insert_with(|| {
            let inquiry = Inquiry { first: Some(place), ..inquiry.clone() };
            search(scenario, *seed, &inquiry).expect("the roads were listed with the same question")
        });
        let has_ended = searcher.advance(STATES_SLICE).is_some();
        if !has_ended && searcher.progress().states > STATES_SLICE as u64 {
            searcher.walk(MOVES_SLICE);
        }
        if has_ended || searcher.finds().found.is_some() || searcher.progress().states > self.states_max {
            let (known, road) = (Known::of(&**searcher, inquiry.scope), &mut self.roads[place]);
            (road.ending, road.proved_lines, road.found) = (Some(known.ending), known.proved_lines, known.found);
            self.searcher = None;
        }
        false
    }

    /// The only requests that clients send in these searches, in this order.
    pub fn requests(&self) -> &[String] {
        &self.requests
    }

    /// What is known so far.
    pub fn known(&self) -> RoadMap {
        let is_over = self.roads.iter().all(|road| road.ending.is_some());
        RoadMap { roads: self.roads.clone(), scope: self.start.inquiry.scope.to_string(), is_over }
    }
}

/// Everything that can happen next, and the requests that clients may send.
fn list(Start { scenario, seed, inquiry, .. }: &Start) -> Result<(Vec<Road>, Vec<String>), Diagnostic> {
    let site = Site::<Erased>::new(scenario, *seed, inquiry)?;
    let question = site.question(inquiry, true)?;
    let roster = site.timeline.world().roster();
    let requests = question.requests.iter().map(|request| Erased::write_request(request, roster)).collect();
    let actions = first_lines(site.timeline.here(), question).map_err(plain)?;
    if actions.len() > ROADS_MAX {
        return Err(Diagnostic::plain(format!("More than {ROADS_MAX} things could happen here. Try a smaller scope.")));
    }
    let road = |action| {
        let mut lines = site.words_at_once(&[action])?;
        let sentence = site.sentences(&lines, None).pop()??;
        Some(Road { words: lines.pop()?.1, sentence, ..Road::default() })
    };
    Ok((actions.into_iter().map(|action| road(action).unwrap_or_default()).collect(), requests))
}
