//! The strategy that can prove something: a [`StartSearch`] from each of the protocol's start states, in turns.
//!
//! A start state whose script names a rule, as in `rules +own_term_commit`, is meant for that rule, even if the rule is
//! on by default. When the rule is under test, that start state gets longer turns and a share of the random runs.
//! Otherwise it waits until the others have had their turns.

use super::query::Relevance;
use super::report::Limit;
use super::start_search::{Effort, StartSearch};
use super::strategy::{EVENT_US, ProtocolKind, Record, Strategy};

/// It finds nearly all of its counterexamples for the built-in protocols within this many slices.
pub(super) const EARLY_SLICES: u32 = 120;
/// The slices in a start state's turn. The first turn is longer, and so is that of a start state for a rule under test.
const TURN: u32 = 4;
const SPECIFIC_TURN: u32 = 20;
const FIRST_TURN: u32 = 30;
/// The slices that each start state gets even if a random strategy already has a counterexample.
const SLICES_MIN: u32 = 40;

pub(super) struct Systematic {
    /// One for each start state, in the protocol's order. Once one of them finds something, only that one is left.
    pub searches: Vec<StartSearch>,
    /// Whether a random strategy is still looking.
    pub has_rival: bool,
    kind: ProtocolKind,
    effort: Effort,
    /// The index of the search whose turn it is, and the slices left in that turn.
    index: usize,
    slices_left: u32,
    record: Record,
}

impl Systematic {
    pub fn new(searches: Vec<StartSearch>, kind: ProtocolKind, effort: Effort) -> Self {
        Self { searches, has_rival: false, kind, effort, index: 0, slices_left: FIRST_TURN, record: Record::default() }
    }

    /// The search from the first start state, or the one that has a result.
    pub fn first(&self) -> &StartSearch {
        &self.searches[0]
    }

    pub fn stop(&mut self) {
        for search in &mut self.searches {
            search.is_over = true;
        }
    }

    /// Stops at the start states that have had their chance of a shorter counterexample than a random one.
    pub fn wind_down(&mut self) {
        for search in &mut self.searches {
            search.is_over |= search.slices >= SLICES_MIN;
        }
    }

    /// The search whose turn follows. Start states for other rules wait while it is early and others have work.
    fn next_turn(&self, is_early: bool) -> usize {
        let count = self.searches.len();
        let mut order = (1..=count).map(|offset| (self.index + offset) % count);
        let is_due = |search: &StartSearch| !search.is_over && search.relevance != Relevance::Remote;
        order.find(|next| is_early && is_due(&self.searches[*next])).unwrap_or((self.index + 1) % count)
    }
}

impl Strategy for Systematic {
    fn weight(&self) -> u64 {
        match self.kind {
            ProtocolKind::Compiled | ProtocolKind::Opaque => 1,
            _ => 2,
        }
    }

    fn has_work(&self) -> bool {
        self.searches.iter().any(|search| !search.is_over)
    }

    fn advance(&mut self) {
        let slices = self.searches.iter().fold(1, |sum, search| search.slices.saturating_add(sum));
        let search = &mut self.searches[self.index];
        // A plug-in's slices are already small.
        search.advance(self.effort, self.index > 0, self.has_rival && self.kind == ProtocolKind::Compiled);
        self.record.tried.add(search.tried());
        if search.has_result() {
            self.searches = vec![self.searches.swap_remove(self.index)];
            self.index = 0;
            self.slices_left = TURN;
        } else if self.slices_left > 1 && !search.is_over {
            self.slices_left -= 1;
        } else {
            self.index = self.next_turn(slices < EARLY_SLICES);
            let is_specific = self.searches[self.index].relevance == Relevance::Specific;
            self.slices_left = if is_specific { SPECIFIC_TURN } else { TURN };
        }
    }

    fn own_work_us(&self) -> u64 {
        EVENT_US * self.searches.iter().map(StartSearch::events).sum::<u64>()
    }

    fn progress(&self) -> u64 {
        self.searches.iter().map(StartSearch::depth).sum()
    }

    fn record(&self) -> &Record {
        &self.record
    }

    fn limits_reached(&self) -> Vec<Limit> {
        self.first().limits_reached(self.effort)
    }
}
