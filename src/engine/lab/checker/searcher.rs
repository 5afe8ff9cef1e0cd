//! The two searches in which time stands still. Random walks find a counterexample early and shorten it; the exhaustive
//! search proves that no shorter one exists.

use std::rc::Rc;

use super::inquiry::{Finds, Inquiry};
use super::report::Bounds;
use super::site::{Harm, Site, Timed, plain};
use crate::check::{Budget, Conclusion, Find, Growing, RandomSearch, Scope, SearchProgress};
use crate::erased::Erased;
use crate::model::Presentation;
use crate::scenario::{Diagnostic, Scenario};

/// What walks are drawn from.
const SEED: u64 = 1;
/// A walk with so many lines more than the best may still shrink below it.
const SPARE_LINES: usize = 2;
/// A protocol that elects no leader and commits nothing within this many events is taken to have no such notions.
const PROBE_EVENTS: usize = 200;

/// A search that tries what can happen while time stands still.
pub trait Searcher {
    /// Tries all that can happen in at most so many states. `Some` once that has ended.
    fn advance(&mut self, states_max: usize) -> Option<Conclusion>;

    /// Walks at random for about so many moves, and says how many it has made in all.
    fn walk(&mut self, moves_max: u64) -> u64;

    /// What clients ask in it, in this order.
    fn requests(&self) -> &[String];

    /// How far it is.
    fn progress(&self) -> SearchProgress;

    /// What would be said if it ended here.
    fn judge(&self) -> Conclusion;

    /// What it has found so far.
    fn finds(&self) -> &Finds;

    /// What its conclusion holds for; `None` if it does not say.
    fn bounds(&self) -> Option<Bounds> {
        None
    }
}

/// Plays a scenario to its end and begins there to try all that can happen.
///
/// # Errors
/// A scenario that cannot be played, or a question that cannot be asked there.
pub fn search(scenario: &Scenario, seed: u64, inquiry: &Inquiry) -> Result<Box<dyn Searcher>, Diagnostic> {
    search_from(Rc::new(Site::new(scenario, seed, inquiry)?), inquiry, true)
}

/// The same from a start state that is already played. Unless `is_ordered`, requests come in any order and may repeat.
pub(super) fn search_from(
    site: Rc<Site<Erased>>,
    inquiry: &Inquiry,
    is_ordered: bool,
) -> Result<Box<dyn Searcher>, Diagnostic> {
    let question = site.question(inquiry, is_ordered)?;
    let roster = site.timeline.world().roster();
    let requests = question.requests.iter().map(|request| Erased::write_request(request, roster)).collect();
    let properties = question.properties.clone();
    let mut growing = Growing::new(site.timeline.here(), question.clone()).map_err(plain)?;
    let mut random = RandomSearch::new(site.timeline.here(), question, SEED).map_err(plain)?;
    if !is_ordered {
        growing.allow_any_request_order();
        random.allow_any_request_order();
    }
    Ok(Box::new(Untimed {
        site,
        inquiry: Inquiry { requests, ..inquiry.clone() },
        properties,
        is_ordered,
        growing,
        random,
        finds: Finds::default(),
        grown_lines: usize::MAX,
        differs: false,
    }))
}

struct Untimed<P: Presentation> {
    site: Rc<Site<P>>,
    inquiry: Inquiry,
    properties: Vec<&'static str>,
    is_ordered: bool,
    growing: Growing<P>,
    random: RandomSearch<P>,
    finds: Finds,
    /// The length of what `growing` has found last.
    grown_lines: usize,
    /// A walk went otherwise in the run itself.
    differs: bool,
}

impl<P: Presentation> Searcher for Untimed<P> {
    fn advance(&mut self, states_max: usize) -> Option<Conclusion> {
        let conclusion = self.growing.advance(states_max);
        if let Some(find) = self.growing.find().filter(|find| find.lines.len() < self.grown_lines).cloned() {
            self.grown_lines = find.lines.len();
            self.keep(&find, false);
        }
        conclusion.map(|_| self.judge())
    }

    fn walk(&mut self, moves_max: u64) -> u64 {
        match self.random.advance(moves_max) {
            Ok(Some(find)) if find.lines.len().saturating_sub(SPARE_LINES) < self.best_lines() => {
                self.keep(&find, self.inquiry.first.is_none());
            }
            Ok(_) => {}
            Err(_) => self.differs = true,
        }
        self.random.moves()
    }

    fn requests(&self) -> &[String] {
        &self.inquiry.requests
    }

    fn progress(&self) -> SearchProgress {
        self.growing.progress()
    }

    fn judge(&self) -> Conclusion {
        let proved = self.growing.proved_lines();
        match self.growing.judge() {
            conclusion if self.differs || conclusion == Conclusion::Differs => Conclusion::Differs,
            Conclusion::NothingToSee if !self.has_leaders_or_commits() => Conclusion::None,
            conclusion if self.best_lines() <= self.grown_lines => conclusion,
            // The shortest schedule breaks the mended protocol too, and the proof ends there.
            _ if self.finds.found.is_some() => Conclusion::Short { proved },
            _ => Conclusion::NoneUpTo(proved),
        }
    }

    fn finds(&self) -> &Finds {
        &self.finds
    }

    fn bounds(&self) -> Option<Bounds> {
        let scope = if let Conclusion::ShortestWithin(part) = self.judge() { part } else { self.inquiry.scope };
        let (mut requests, mut requests_max) = (self.inquiry.requests.clone(), scope.of(Budget::Requests));
        if self.is_ordered || requests_max == 0 || requests.is_empty() {
            requests.truncate(requests_max.into());
            requests_max = requests.len() as u8;
        }
        let steps = |budget| if budget == Budget::Requests { requests_max } else { scope.of(budget) };
        Some(Bounds {
            budgets: Budget::ALL.map(|budget| (budget.word().to_owned(), steps(budget))).into(),
            requests,
            is_ordered: self.is_ordered,
            properties: self.properties.clone(),
            reach: self.inquiry.reach.clone(),
        })
    }
}

impl<P: Presentation> Untimed<P> {
    fn best_lines(&self) -> usize {
        self.finds.found.as_ref().map_or(usize::MAX, |found| found.lines.len())
    }

    /// Whether the protocol shows a leader or a commit when it runs by itself.
    fn has_leaders_or_commits(&self) -> bool {
        let mut run = self.site.timeline.here().clone();
        (0..PROBE_EVENTS).any(|_| {
            let fields = run.go_on(u64::MAX).then(|| run.step()?.key_fields.1).flatten();
            fields.is_some_and(|fields| fields.leader.is_some() || fields.committed > 0)
        })
    }

    /// Whether the lines keep the order of the requests, if there is one.
    fn is_in_order(&self, lines: &[Timed]) -> bool {
        !self.is_ordered || self.inquiry.requests.starts_with(&self.site.request_words(&self.site.actions(lines)))
    }

    /// Keeps what was found, if the rules are at fault and it is the shortest so far.
    fn keep(&mut self, find: &Find<P>, may_shrink: bool) {
        let Some(mut lines) = self.site.words_at_once(&find.lines) else { return };
        let harm = find.property.map(|property| Harm { property, end_ms: None });
        match harm {
            Some(harm) if !self.site.blames_rules(&lines, harm, &mut self.finds) => return,
            // Words name a message by its kind and not by what it says, so more of them can go than of the moves.
            Some(harm) if may_shrink => lines = self.site.needed(lines, harm, &|lines| self.is_in_order(lines)),
            _ => {}
        }
        if lines.len() < self.best_lines() && lines.len() as u32 <= self.inquiry.lines_max {
            self.growing.meet(lines.len() as u32, Scope::used_by(&self.site.actions(&lines)));
            self.finds.found = Some(match harm {
                Some(harm) => self.site.counterexample(&lines, harm),
                None => self.site.example(&lines, &self.inquiry.reach),
            });
        }
    }
}
