//! One search as the command line and the page see it: four strategies that take turns in short slices.
//!
//! From each of the protocol's start states, an exhaustive search and random walks run while time stands still, and
//! faults are injected systematically into the timed run. Beside them the [`Explorer`] plays random timed runs from
//! start states of its own. The first three can prove that a counterexample is minimal, so theirs is preferred.

use std::rc::Rc;

use super::asked::{Asked, Start};
use super::disturber::{Disturber, disturb_from};
use super::explorer::Explorer;
use super::inquiry::Inquiry;
use super::known::{Ending, Known};
use super::report::{Injection, Report, StartState};
use super::searcher::{Searcher, search_from};
use super::site::Site;
use crate::check::{Conclusion, Scope};
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::registry::Registry;
use crate::scenario::Diagnostic;

/// The work of one slice.
const SLICE: Effort = Effort { states: 500, moves: 3_000, events: 1_000 };
/// The same for a protocol with liveness properties, which only timed runs can judge.
const PATIENT_SLICE: Effort = Effort { states: 100, moves: 400, events: 5_000 };
/// The same once a counterexample is known and only the proof is missing.
const PROVING_SLICE: Effort = Effort { states: 2_000, moves: 1_000, events: 0 };
/// The events that the explorer plays in a slice.
const EXPLORER_SLICE_EVENTS: u64 = 5_000;
/// The default limits for each start state.
const USUAL: Effort = Effort { states: u64::MAX, moves: 1_000_000, events: 1_000_000 };
/// The explorer gets as many events as this number of start states.
const EXPLORER_SHARE: u64 = 5;
/// The limit on states where no proof is at stake: at a later start state, or once a timed run has failed.
const STATES_ASIDE_MAX: u64 = 20_000;
/// The slices in a start state's turn. The first turn is longer, and the explorer waits for its end.
const TURN: u32 = 4;
const FIRST_TURN: u32 = 30;
/// The slices that each start state gets even if the explorer already has a counterexample.
const SLICES_MIN: u32 = 40;
/// Random walks begin after this many states: of equally long schedules, the exhaustive search finds the simplest.
const STATES_ALONE: u64 = 5_000;

/// An amount of work for the exhaustive search, the random walks and the timed runs.
#[derive(Clone, Copy)]
struct Effort {
    states: u64,
    moves: u64,
    events: u64,
}

/// All searches for one question.
pub struct Hunt {
    protocol: &'static str,
    /// One for each start state, in the protocol's order. Once one of them finds something, only that one is left.
    parties: Vec<Party>,
    explorer: Option<Explorer>,
    /// The index of the party whose turn it is, and the slices left in that turn.
    turn: (usize, u32),
    effort: Effort,
}

impl Hunt {
    /// Starts a search.
    ///
    /// # Errors
    /// An unknown protocol, rule, property or kind of step, an invalid script, or a scope that is too large.
    pub fn with(registry: &Registry, asked: &Asked) -> Result<Self, Diagnostic> {
        Self::start(registry, asked, false)
    }

    /// Like [`with`](Self::with), but accepts only a counterexample whose steps are all possible with the rules
    /// restored too, so that its verdict can say `fixed by`. It may be longer than the shortest one.
    ///
    /// # Errors
    /// As [`with`](Self::with).
    pub fn replayable(registry: &Registry, asked: &Asked) -> Result<Self, Diagnostic> {
        Self::start(registry, asked, true)
    }

    fn start(registry: &Registry, asked: &Asked, must_replay_with_fix: bool) -> Result<Self, Diagnostic> {
        let effort = Effort {
            states: asked.states.unwrap_or(USUAL.states),
            moves: asked.moves.unwrap_or(USUAL.moves),
            events: asked.events.unwrap_or(USUAL.events),
        };
        let party = |start: &Start| {
            let mut site = Site::new(&start.scenario, start.seed, &start.inquiry)?;
            site.must_replay_with_fix = must_replay_with_fix;
            Party::new(start, Rc::new(site), effort, !asked.requests.is_empty())
        };
        let (first, later) = asked.starts(registry)?;
        let mut parties = vec![party(&first)?];
        // Without some rules a cluster never reaches a later start state.
        parties.extend(later.iter().filter_map(|start| party(start).ok()));

        let mut explorer = None;
        if asked.reach.is_empty() && effort.events > 0 {
            // With a scope of the user's, it adds only the properties that no other strategy checks.
            let is_checked = |kind| asked.steps.is_empty() || kind == PropertyKind::Availability;
            let site = &parties[0].site;
            let properties =
                narrow(site, &first.inquiry, is_checked).and_then(|it| site.properties(&it, is_checked).ok());
            let starts = parties.iter().map(|party| (party.start.clone(), Rc::clone(&party.site))).collect();
            let events_max = effort.events.saturating_mul(EXPLORER_SHARE);
            explorer = properties.map(|it| Explorer::new(asked, starts, it, events_max)).transpose()?;
        }
        if explorer.is_none() && parties[0].searcher.is_none() && parties[0].disturber.is_none() {
            return Err(Diagnostic::plain("Only timed runs can check these properties, and they are switched off."));
        }
        Ok(Self { protocol: first.scenario.module.protocol, parties, explorer, turn: (0, FIRST_TURN), effort })
    }

    /// Works for a few milliseconds. Returns `true` once there is nothing more to find or to prove.
    pub fn advance(&mut self) -> bool {
        let (index, left) = self.turn;
        let party = &mut self.parties[index];
        party.advance(self.effort, index > 0);
        if party.has_news() {
            (self.parties, self.explorer, self.turn) = (vec![self.parties.swap_remove(index)], None, (0, TURN));
        } else if left > 1 && !party.is_over {
            self.turn = (index, left - 1);
        } else {
            self.turn = ((index + 1) % self.parties.len(), TURN);
        }
        if let Some(explorer) = &mut self.explorer
            && (self.parties[0].slices >= FIRST_TURN || self.parties[0].is_over)
        {
            explorer.advance(EXPLORER_SLICE_EVENTS);
            if explorer.found().is_some() {
                self.parties.iter_mut().for_each(|party| party.is_over |= party.slices >= SLICES_MIN);
            }
        }
        self.is_over()
    }

    /// What is known so far.
    pub fn known(&self) -> Known {
        let later = &self.parties[1..];
        let mut known = self.parties[0].known();
        for more in later.iter().map(Party::known) {
            known.moves += more.moves;
            known.runs += more.runs;
            known.others += more.others;
            known.other = known.other.or(more.other);
        }
        if let Some(found) = self.explorer.as_ref().and_then(Explorer::found) {
            known.ending = if found.counterexample.lines.is_empty() { Ending::Fewest } else { Ending::Short };
            // What was proved from another start state, or about other properties, says nothing about this one.
            (known.proved_lines, known.proved_steps, known.interventions) = (0, None, 0);
            (known.opening, known.found) = (found.start.title, Some(found.counterexample.clone()));
        }
        let later_openings = later.iter().filter(|party| party.slices > 0).count();
        Known { protocol: self.protocol, is_over: self.is_over(), later_openings, ..known }
    }

    /// The result so far, with everything that it depends on.
    pub fn report(&self) -> Report {
        let (known, party) = (self.known(), &self.parties[0]);
        let mut report = Report { start: party.start.clone(), ..Report::default() };
        let (is_found, is_timed) = (known.found.is_some(), !party.has_schedule() && party.has_run());
        let explored = self.explorer.as_ref().and_then(Explorer::found);
        // A counterexample depends only on the strategy that found it.
        if !is_found || party.has_schedule() {
            report.bounds = party.searcher.as_ref().and_then(|searcher| searcher.bounds());
        }
        if !is_found || is_timed {
            report.injection = party.disturber.as_ref().map(|(_, injection)| injection.clone());
        }
        report.sampling = self.explorer.as_ref().map(Explorer::sampling);
        if let Some(found) = explored {
            (report.start, report.other_rules) = (found.start.clone(), found.other_rules.clone());
        }
        report.describe(&known, &party.site.fix, party.skipped.as_deref().filter(|_| !is_found))
    }

    fn is_over(&self) -> bool {
        self.parties.iter().all(|party| party.is_over) && self.explorer.as_ref().is_none_or(Explorer::is_over)
    }
}

/// The inquiry without the named properties of other kinds; `None` if it names only such. Unknown ids are kept, so that
/// the search reports them.
fn narrow(site: &Site<Erased>, inquiry: &Inquiry, is_checked: impl Fn(PropertyKind) -> bool) -> Option<Inquiry> {
    let mut narrow = inquiry.clone();
    let all = || site.timeline.here().properties();
    narrow.properties.retain(|id| all().all(|(property, _)| property.id != id || is_checked(property.kind)));
    (inquiry.properties.is_empty() || !narrow.properties.is_empty()).then_some(narrow)
}

/// The searches from one start state.
struct Party {
    start: StartState,
    site: Rc<Site<Erased>>,
    scope: Scope,
    searcher: Option<Box<dyn Searcher>>,
    /// Why the exhaustive search cannot start here.
    skipped: Option<String>,
    disturber: Option<(Box<dyn Disturber>, Injection)>,
    moves: u64,
    slices: u32,
    is_over: bool,
}

impl Party {
    fn new(start: &Start, site: Rc<Site<Erased>>, effort: Effort, is_ordered: bool) -> Result<Self, Diagnostic> {
        let Start { id, title, inquiry, window_ms, .. } = start;
        // Only the untimed searches look for a condition to reach.
        let is_reach = !inquiry.reach.is_empty();
        let timed = narrow(&site, inquiry, |kind| kind != PropertyKind::Availability)
            .filter(|_| !is_reach && effort.events > 0 && *window_ms > 0);
        let disturber = timed.map(|inquiry| disturb_from(Rc::clone(&site), &inquiry, *window_ms)).transpose()?;
        let untimed = narrow(&site, inquiry, |kind| is_reach || kind == PropertyKind::Safety);
        let (searcher, skipped) = match untimed.map(|inquiry| search_from(Rc::clone(&site), &inquiry, is_ordered)) {
            None => (None, None),
            Some(Ok(searcher)) => (Some(searcher), None),
            Some(Err(diagnostic)) if disturber.is_some() => (None, Some(diagnostic.message)),
            Some(Err(diagnostic)) => return Err(diagnostic),
        };
        let start = StartState { id, title, script: site.start_script() };
        Ok(Self {
            start,
            site,
            scope: inquiry.scope,
            searcher,
            skipped,
            disturber,
            moves: 0,
            slices: 0,
            is_over: false,
        })
    }

    fn advance(&mut self, mut effort: Effort, is_later: bool) {
        if self.is_over {
            return;
        }
        let (has_schedule, has_run) = (self.has_schedule(), self.has_run());
        if !has_schedule && (is_later || has_run) {
            effort.states = effort.states.min(STATES_ASIDE_MAX);
            effort.moves = if has_run { 0 } else { effort.moves };
        }
        let is_patient = self.disturber.as_ref().is_some_and(|(disturber, _)| disturber.is_patient());
        let slice = if is_patient { PATIENT_SLICE } else { SLICE };
        let mut has_worked = self.search(if has_schedule { PROVING_SLICE } else { slice }, effort);
        if let Some((disturber, _)) = &mut self.disturber
            && !(has_schedule || has_run)
            && disturber.tried().events < effort.events
        {
            disturber.advance(slice.events);
            has_worked = true;
        }
        (self.slices, self.is_over) = (self.slices.saturating_add(1), !has_worked);
    }

    /// One slice of the untimed searches. Returns `false` if they have nothing left to do.
    fn search(&mut self, slice: Effort, effort: Effort) -> bool {
        let Some(searcher) = &mut self.searcher else { return false };
        let states = searcher.progress().states;
        let goes_on = states <= effort.states && searcher.advance(slice.states as usize).is_none();
        let is_settled = matches!(
            searcher.judge(),
            Conclusion::Shortest | Conclusion::None | Conclusion::NothingToSee | Conclusion::Differs
        );
        let walks = !is_settled && self.moves < effort.moves && (!goes_on || states > STATES_ALONE);
        if walks {
            self.moves = searcher.walk(slice.moves);
        }
        !is_settled && (goes_on || walks)
    }

    fn has_schedule(&self) -> bool {
        self.searcher.as_ref().is_some_and(|searcher| searcher.finds().found.is_some())
    }

    fn has_run(&self) -> bool {
        self.disturber.as_ref().is_some_and(|(disturber, _)| disturber.finds().found.is_some())
    }

    /// Whether it has found a counterexample, or a bug in the checker.
    fn has_news(&self) -> bool {
        let differs = self.searcher.as_ref().is_some_and(|searcher| searcher.judge() == Conclusion::Differs);
        differs || self.has_schedule() || self.has_run()
    }

    fn known(&self) -> Known {
        let mut known = match &self.searcher {
            Some(searcher) => Known::of(&**searcher, self.scope),
            None => Known { scope: self.scope.to_string(), ..Known::default() },
        };
        (known.opening, known.moves) = (self.start.title, self.moves);
        let Some((disturber, _)) = &self.disturber else { return known };
        let (tried, finds) = (disturber.tried(), disturber.finds());
        (known.runs, known.interventions) = (tried.runs, tried.complete.unwrap_or_default());
        known.others += finds.others;
        known.other = known.other.or_else(|| finds.other.clone());
        if let (None, Some(found)) = (&known.found, &finds.found)
            && known.ending != Ending::Fault
        {
            let is_fewest = found.lines.len() <= tried.complete.map_or(0, |complete| complete + 1);
            known.ending = if is_fewest { Ending::Fewest } else { Ending::Short };
            // Its steps are injected faults, so what was proved about untimed schedules does not apply.
            (known.proved_lines, known.proved_steps) = (known.interventions as u32, None);
            known.found = Some(found.clone());
        }
        known
    }
}
