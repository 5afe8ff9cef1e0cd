//! What nodes know: frames of a run and facts come in; for each node and fact, whether anything speaks against it goes
//! out.
//!
//! A node knows a fact if the fact holds in every state in which the node stands exactly as it does now (Halpern and
//! Moses 1990). The states are those that the scope allows behind any of the frames. So a doubt is certain, for there
//! is a state that shows it, and knowledge reaches as far as the search has gone.

use serde::Serialize;

use super::event_search::EventSearch;
use super::intern::Id;
use super::question::Question;
use super::state::cluster_print;
use super::visited::Visited;
use super::{CheckError, SearchProgress};
use crate::model::Model;
use crate::node::NodeId;
use crate::timeline::Cursor;
use crate::world::World;

/// Something that is so in a world or not. The world has no messages in flight.
pub type Fact<P> = Box<dyn Fn(&World<P>) -> bool>;

/// A state in which a node stands as it does now, and a fact is not so.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Doubt {
    /// The frame of the run from which one comes there.
    pub frame: usize,
    /// With so many lines; 0: it is that frame itself.
    pub lines: usize,
}

/// A search for doubts, slice by slice.
pub struct Knowledge<P: Model> {
    search: EventSearch<P>,
    facts: Vec<Fact<P>>,
    /// The machines as they stand now.
    now: Vec<Id>,
    /// By fact, then by node.
    doubts: Vec<Vec<Option<Doubt>>>,
    judged: Visited,
}

impl<P: Model> Knowledge<P> {
    /// Asks about the frame `now`. Of the question the scope, the requests and the bounds count.
    ///
    /// # Errors
    /// A frame that cannot be searched.
    pub fn new(now: &Cursor<P>, facts: Vec<Fact<P>>, question: Question<P>) -> Result<Self, CheckError> {
        let mut search =
            EventSearch::new(now, Question { properties: Vec::new(), goal: None, first: None, ..question })?;
        let root = search.space.root();
        let now = search.space.state(&root).machines().to_vec();
        Ok(Self { search, doubts: vec![vec![None; now.len()]; facts.len()], facts, now, judged: Visited::default() })
    }

    /// Looks at an earlier frame of the run itself.
    pub fn see(&mut self, earlier: &Cursor<P>) {
        let (world, doubt) = (earlier.world(), Doubt { frame: earlier.position().frame, lines: 0 });
        for ((node, then), (_, now)) in world.machines().zip(self.search.space.start.world().machines()) {
            if then.fingerprint() != now.fingerprint() {
                continue;
            }
            for (holds, doubts) in self.facts.iter().zip(&mut self.doubts) {
                doubts[node.index()] = doubts[node.index()].or_else(|| (!holds(world)).then_some(doubt));
            }
        }
    }

    /// Before the first slice: other runs begin at this frame, too. It has the same nodes, rules and parameters.
    pub fn branch_off(&mut self, earlier: &Cursor<P>) {
        self.search.begin_also_at(earlier);
    }

    /// Goes on for at most so many states. All with fewer lines than the progress names were looked at.
    pub fn advance(&mut self, states_max: usize) -> &SearchProgress {
        let Self { search, facts, now, doubts, judged } = self;
        search.advance_with(states_max, &mut |search, state, number| {
            let unchanged = || (0..now.len()).filter(|node| state.machines()[*node] == now[*node]);
            if unchanged().next().is_none() || !judged.insert(cluster_print(&search.space.parts, state)) {
                return;
            }
            let world = search.space.world(state);
            for (holds, doubts) in facts.iter().zip(doubts.iter_mut()) {
                if unchanged().any(|node| doubts[node].is_none()) && !holds(&world) {
                    let (frame, way) = search.way_to(number);
                    for node in unchanged() {
                        doubts[node].get_or_insert(Doubt { frame, lines: way.len() });
                    }
                }
            }
        })
    }

    /// Why a node does not know the fact at this place; `None` if it does, as far as the search has gone.
    pub fn doubt(&self, fact: usize, node: NodeId) -> Option<Doubt> {
        *self.doubts.get(fact)?.get(node.index())?
    }
}
