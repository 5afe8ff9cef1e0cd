//! Works out which facts each node knows at a frame of a run.
//!
//! A node knows a fact if the fact holds in every state in which the node's local state is the same as now (Halpern and
//! Moses 1990). The states considered are those that the scope allows after any of the given frames. So “does not know”
//! is certain, because a state shows it, while “knows” holds only as far as the search has gone.

use serde::Serialize;

use super::event_search::EventSearch;
use super::hash::FingerprintSet;
use super::question::Question;
use super::tables::Id;
use super::{CheckError, SearchProgress};
use crate::model::Model;
use crate::node::NodeId;
use crate::timeline::Cursor;
use crate::world::World;

/// A predicate on a world without messages in flight.
pub type Fact<P> = Box<dyn Fn(&World<P>) -> bool>;

/// A state that a node cannot tell from the present one, and in which a fact is false.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Doubt {
    /// The frame of the run from which that state is reached.
    pub frame: usize,
    /// The number of steps from there; 0 if it is that frame itself.
    pub lines: usize,
}

/// A search for [`Doubt`]s that runs in slices.
pub struct Knowledge<P: Model> {
    search: EventSearch<P>,
    facts: Vec<Fact<P>>,
    /// The machines in the present state.
    now: Vec<Id>,
    /// By fact, then by node.
    doubts: Vec<Vec<Option<Doubt>>>,
    checked: FingerprintSet,
}

impl<P: Model> Knowledge<P> {
    /// Starts a search about the frame `now`. Only the question's scope, requests and limits are used.
    ///
    /// # Errors
    /// A frame that cannot be searched.
    pub fn new(now: &Cursor<P>, facts: Vec<Fact<P>>, question: Question<P>) -> Result<Self, CheckError> {
        let mut search =
            EventSearch::new(now, Question { properties: Vec::new(), goal: None, first: None, ..question })?;
        let root = search.space.root();
        let now = search.space.state(&root).machines().to_vec();
        Ok(Self {
            search,
            doubts: vec![vec![None; now.len()]; facts.len()],
            facts,
            now,
            checked: FingerprintSet::default(),
        })
    }

    /// Checks the facts at an earlier frame of the actual run.
    pub fn see(&mut self, earlier: &Cursor<P>) {
        let world = earlier.world();
        let doubt = Doubt { frame: earlier.position().frame, lines: 0 };
        for ((node, then), (_, now)) in world.machines().zip(self.search.space.start.world().machines()) {
            if then.fingerprint() != now.fingerprint() {
                continue;
            }
            for (holds, doubts) in self.facts.iter().zip(&mut self.doubts) {
                doubts[node.index()] = doubts[node.index()].or_else(|| (!holds(world)).then_some(doubt));
            }
        }
    }

    /// Also searches the runs that branch off at this frame, which must have the same nodes, rules and parameters. Call
    /// it before the first `advance`.
    pub fn branch_off(&mut self, earlier: &Cursor<P>) {
        self.search.add_start(earlier);
    }

    /// Expands at most `states_max` states. All states at a lower depth than the progress reports have been checked.
    pub fn advance(&mut self, states_max: usize) -> &SearchProgress {
        let Self { search, facts, now, doubts, checked } = self;
        search.advance_with(states_max, &mut |search, state, number| {
            let unchanged = || (0..now.len()).filter(|node| state.machines()[*node] == now[*node]);
            if unchanged().next().is_none() || !checked.add(search.space.interner.tables.cluster(state).whole) {
                return;
            }
            let world = search.space.world(state);
            for (holds, doubts) in facts.iter().zip(doubts.iter_mut()) {
                if unchanged().any(|node| doubts[node].is_none()) && !holds(&world) {
                    let (frame, path) = search.path_to(number);
                    for node in unchanged() {
                        doubts[node].get_or_insert(Doubt { frame, lines: path.len() });
                    }
                }
            }
        })
    }

    /// Why a node does not know the fact with this index; `None` if it does, as far as the search has gone.
    pub fn doubt(&self, fact: usize, node: NodeId) -> Option<Doubt> {
        *self.doubts.get(fact)?.get(node.index())?
    }
}
