//! The hunt for a failure, or for a run in which something happens: what a reader asks comes in, slices of work are
//! done, and what is known so far goes out. The page and the terminal ask here alike.
//!
//! Three searches take turns. One tries all that can happen while time stands still, and proves that nothing shorter
//! breaks. One walks the same states at random, and finds early. One disturbs the run that goes by itself, for
//! properties that have time to settle and rules that rest on clocks. What lies too far from a fresh cluster is reached
//! from the protocol's later openings, which take turns as well until something is found at one of them.

use super::asked::{Asked, Start};
use super::disturber::{Disturber, disturb};
use super::known::{Ending, Known};
use super::searcher::{Searcher, search};
use crate::check::{Conclusion, Scope};
use crate::registry::Registry;
use crate::scenario::Diagnostic;

/// A slice looks at so many states, makes so many moves at random, and takes so many events of disturbed runs.
const SLICE: Effort = Effort { states: 500, moves: 3_000, events: 1_000 };
/// The same where properties have time to settle, which disturbed runs alone can judge.
const PATIENT_SLICE: Effort = Effort { states: 100, moves: 400, events: 5_000 };
/// The same once a schedule is found, and the proof is what is missing.
const PROVING_SLICE: Effort = Effort { states: 2_000, moves: 1_000, events: 0 };
/// How much is done at an opening, unless it is said otherwise.
const USUAL: Effort = Effort { states: u64::MAX, moves: 1_000_000, events: 1_000_000 };
/// So many states are looked at where no proof is at stake: at a later opening, and beside a disturbed run that fails.
const STATES_ASIDE_MAX: u64 = 20_000;
/// So many slices an opening has before it is the next one's turn. The first begins with more.
const TURN: u32 = 4;
const FIRST_TURN: u32 = 30;
/// What is near is left to the search that tries everything: of schedules of one length it gives the plainest.
const STATES_ALONE: u64 = 5_000;

/// An amount of work for each of the three searches.
#[derive(Clone, Copy)]
struct Effort {
    states: u64,
    moves: u64,
    events: u64,
}

/// All searches for one question.
pub struct Hunt {
    protocol: &'static str,
    /// One an opening, the earliest first. Once something is found, that one alone.
    parties: Vec<Party>,
    /// Whose turn it is, and for how many slices more.
    turn: (usize, u32),
    effort: Effort,
}

impl Hunt {
    /// Begins a hunt.
    ///
    /// # Errors
    /// A protocol, a rule, a property or a step that does not exist, a script with a mistake, or a scope that is too
    /// large.
    pub fn with(registry: &Registry, asked: &Asked) -> Result<Self, Diagnostic> {
        let effort = Effort {
            states: asked.states.unwrap_or(USUAL.states),
            moves: asked.moves.unwrap_or(USUAL.moves),
            events: asked.events.unwrap_or(USUAL.events),
        };
        let (first, later) = asked.starts(registry)?;
        let mut parties = vec![Party::new(&first, effort)?];
        // Without some rules a cluster never comes to a later opening.
        parties.extend(later.iter().filter_map(|start| Party::new(start, effort).ok()));
        Ok(Self { protocol: first.scenario.module.protocol, parties, turn: (0, FIRST_TURN), effort })
    }

    /// Does a slice of the searches. `true` once there is nothing more to find or to prove.
    pub fn advance(&mut self) -> bool {
        let (place, left) = self.turn;
        let party = &mut self.parties[place];
        party.advance(self.effort, place > 0);
        if party.has_news() {
            (self.parties, self.turn) = (vec![self.parties.swap_remove(place)], (0, TURN));
        } else if left > 1 && !party.is_over {
            self.turn = (place, left - 1);
        } else {
            self.turn = ((place + 1) % self.parties.len(), TURN);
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
        let later_openings = later.iter().filter(|party| party.has_begun).count();
        Known { protocol: self.protocol, is_over: self.is_over(), later_openings, ..known }
    }

    fn is_over(&self) -> bool {
        self.parties.iter().all(|party| party.is_over)
    }
}

/// The searches that begin at one place.
struct Party {
    title: &'static str,
    scope: Scope,
    searcher: Option<Box<dyn Searcher>>,
    disturber: Option<Box<dyn Disturber>>,
    moves: u64,
    has_begun: bool,
    is_over: bool,
}

impl Party {
    fn new(Start { title, scenario, seed, inquiry, window_ms }: &Start, effort: Effort) -> Result<Self, Diagnostic> {
        // What a run is to come to is searched for where the clock stands.
        let is_disturbed = inquiry.reach.is_empty() && effort.events > 0 && *window_ms > 0;
        let disturber = is_disturbed.then(|| disturb(scenario, *seed, inquiry, *window_ms)).transpose()?;
        // A search without a clock needs properties that always hold, and no chance. Else the disturbed runs tell.
        let searcher = match search(scenario, *seed, inquiry) {
            Ok(searcher) => Some(searcher),
            Err(_) if is_disturbed => None,
            Err(diagnostic) => return Err(diagnostic),
        };
        Ok(Self { title, scope: inquiry.scope, searcher, disturber, moves: 0, has_begun: false, is_over: false })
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
        let is_patient = self.disturber.as_ref().is_some_and(|disturber| disturber.is_patient());
        let slice = if is_patient { PATIENT_SLICE } else { SLICE };
        let mut has_worked = self.search(if has_schedule { PROVING_SLICE } else { slice }, effort);
        if let Some(disturber) = &mut self.disturber
            && !(has_schedule || has_run)
            && disturber.tried().events < effort.events
        {
            disturber.advance(slice.events);
            has_worked = true;
        }
        (self.has_begun, self.is_over) = (true, !has_worked);
    }

    /// A slice of the searches for which time stands still. `false`: they have nothing left to do.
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
        self.disturber.as_ref().is_some_and(|disturber| disturber.finds().found.is_some())
    }

    /// Whether it has found something, be it a fault of the checker.
    fn has_news(&self) -> bool {
        let differs = self.searcher.as_ref().is_some_and(|searcher| searcher.judge() == Conclusion::Differs);
        differs || self.has_schedule() || self.has_run()
    }

    fn known(&self) -> Known {
        let mut known = match &self.searcher {
            Some(searcher) => Known::of(&**searcher, self.scope),
            None => Known { scope: self.scope.to_string(), ..Known::default() },
        };
        (known.opening, known.moves) = (self.title, self.moves);
        let Some(disturber) = &self.disturber else { return known };
        let (tried, finds) = (disturber.tried(), disturber.finds());
        (known.runs, known.interventions) = (tried.runs, tried.complete.unwrap_or_default());
        known.others += finds.others;
        known.other = known.other.or_else(|| finds.other.clone());
        if let (None, Some(found)) = (&known.found, &finds.found)
            && known.ending != Ending::Fault
        {
            let is_fewest = found.lines.len() <= tried.complete.map_or(0, |complete| complete + 1);
            known.ending = if is_fewest { Ending::Fewest } else { Ending::Short };
            // Its lines are interventions: what is proved of schedules says nothing of them.
            (known.proved_lines, known.proved_steps) = (known.interventions as u32, None);
            known.found = Some(found.clone());
        }
        known
    }
}
