//! Safety and liveness properties, the view of the cluster that they check, and the fields that define key frames.

use std::cell::OnceCell;
use std::sync::Arc;

use crate::collections::sort_by_key;

use super::{Answer, NodeId, Protocol, Roster};
use crate::model::Model;

/// The parts of a state whose change makes a key frame. Leave unused fields at their defaults.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct KeyFields {
    /// The role, in a protocol-defined encoding.
    pub role: u8,
    /// The term, round or epoch.
    pub term: u64,
    /// The leader or host, according to this node.
    pub leader: Option<NodeId>,
    /// A fingerprint of the membership, according to this node.
    pub members: u64,
    /// The commit index or its equivalent.
    pub committed: u64,
    /// A fingerprint of any other state whose change should make a key frame.
    pub news: u64,
    /// A fingerprint of any other state that the properties read. A change makes no key frame, but triggers a check:
    /// properties are rechecked only when a field of this struct changes.
    pub watched: u64,
}

/// How much a note matters to a reader, from least to most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Importance {
    /// Bookkeeping, which a caption mentions only if nothing else happened.
    Trivial,
    /// Periodic traffic such as heartbeats, which a caption sums up in one clause.
    Routine,
    /// Part of the story, such as a granted vote, but no key frame.
    Detail,
    /// A key frame, such as a refused vote.
    Key,
    /// A turning point, such as a new leader: a key frame with its own table in "Over time".
    Major,
}

/// An event reported to the observer.
#[derive(Clone, Copy, Debug)]
pub enum Observation<'a, P: Model> {
    /// A client sends a request.
    Asked {
        /// The node that receives it.
        node: NodeId,
        /// The request.
        request: &'a P::Request,
    },
    /// A node has a new state.
    State {
        /// The node that took a step, or started.
        node: NodeId,
        /// Its new state.
        state: &'a P::State,
    },
    /// A node answers a request from this step or an earlier one.
    Answered {
        /// The node that answers.
        node: NodeId,
        /// The request to which the answer belongs.
        request: &'a P::Request,
        /// Its result, or why it was refused.
        answer: &'a Answer,
    },
    /// A node crashed or left, and lost its volatile state.
    Ended {
        /// The node that crashed or left.
        node: NodeId,
    },
}

/// A global view of the cluster at one frame, against which properties are checked.
pub struct ClusterView<'a, P: Model> {
    /// The running nodes and their states, in id order. Paused nodes count as running.
    pub running: Vec<(NodeId, &'a P::State)>,
    /// Whether a message sent now from the first node would reach the second, given the state of links and machines.
    /// A paused node reaches no node, not even itself.
    pub reaches: &'a dyn Fn(NodeId, NodeId) -> bool,
    /// The observer's state.
    pub seen: &'a P::Observer,
    /// The names of all nodes.
    pub roster: &'a Roster,
    /// The current rules.
    pub rules: &'a P::Rules,
    /// The parameters.
    pub params: &'a P::Params,
    /// Enables incremental checks. If only one node's state and the observer have changed since this property was last
    /// checked, this holds that node and the previous finding, so a pairwise property need only check that node's
    /// pairs. `None` means that anything may have changed.
    pub since: Option<(NodeId, &'a Finding<P>)>,
    /// The cache for [`groups`](Self::groups).
    pub groups: OnceCell<Groups>,
}

/// The connected components of a cluster.
pub type Groups = Arc<[Vec<NodeId>]>;

impl<P: Model> ClusterView<'_, P> {
    /// The running nodes, partitioned into sorted groups that are connected by two-way links, directly or transitively.
    /// Computed once per view.
    pub fn groups(&self) -> &[Vec<NodeId>] {
        self.groups.get_or_init(|| self.find_groups().into())
    }

    fn find_groups(&self) -> Vec<Vec<NodeId>> {
        // Each group starts with the smallest remaining node, so the groups are sorted too.
        let mut groups: Vec<Vec<NodeId>> = Vec::new();
        let mut left: Vec<NodeId> = self.running.iter().map(|(node, _)| *node).collect();
        while !left.is_empty() {
            let mut group = vec![left.remove(0)];
            let mut next = 0;
            while let Some(&member) = group.get(next) {
                let reaches = |other: &NodeId| (self.reaches)(member, *other) && (self.reaches)(*other, member);
                group.extend(left.extract_if(.., |other| reaches(other)));
                next += 1;
            }
            sort_by_key(&mut group, |node| *node);
            groups.push(group);
        }
        groups
    }

    /// The state of a running node.
    pub fn state(&self, node: NodeId) -> Option<&P::State> {
        // Fast path: while all nodes are running, a node's id is its index.
        let here = self.running.get(node.index()).filter(|(id, _)| *id == node);
        let search = || {
            let place = self.running.binary_search_by_key(&node, |(id, _)| *id).ok()?;
            self.running.get(place)
        };
        here.or_else(search).map(|(_, state)| *state)
    }
}

/// The result of checking a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Finding<P: Model> {
    /// The property holds.
    Holds,
    /// The property could not be checked.
    Unchecked {
        /// The reason, as a note for the protocol to render.
        why: P::Note,
    },
    /// The property is violated.
    Broken {
        /// The reason, as a note for the protocol to render.
        why: P::Note,
        /// The table cells that show the violation, as pairs of node and column id.
        cells: Vec<(NodeId, &'static str)>,
    },
}

/// When a property must hold.
pub enum Requirement<P: Protocol> {
    /// Safety: the property is an invariant and must hold at every frame.
    Always,
    /// Liveness: the property must hold again within the returned timeout, in milliseconds. The timeout runs from the
    /// last external action (such as a fault or a join) or from when the property stopped holding, whichever is later.
    /// The simulator adds time for round trips beyond 100 ms, in proportion to the size of the cluster.
    Eventually(&'static (dyn Fn(&P::Params) -> u64 + Sync)),
    /// Availability: desirable but not guaranteed, because faults alone can prevent it; for example, having a leader.
    /// Exceeding the returned timeout, in milliseconds, is reported but is not a failure.
    Serves(&'static (dyn Fn(&P::Params) -> u64 + Sync)),
}

/// A correctness property of the cluster.
pub struct Property<P: Protocol> {
    /// The identifier used in scripts.
    pub id: &'static str,
    /// The display name.
    pub title: &'static str,
    /// A one-sentence description.
    pub help: &'static str,
    /// When the property must hold.
    pub demand: Requirement<P>,
    /// Checks the property at one frame.
    pub check: &'static (dyn Fn(&ClusterView<'_, P>) -> Finding<P> + Sync),
}

/// A state that a search has to reach before a property counts as tested. “At most one leader” holds in a cluster that
/// never elects one, so it needs “some node leads”. One run for each cluster size is enough.
#[non_exhaustive]
pub struct Sometimes<P: Protocol> {
    /// The id of the property. A search that does not check it need not reach the state.
    pub property: &'static str,
    /// The state as a clause, such as `"some node leads"`.
    pub title: &'static str,
    /// Whether the cluster is in that state. It may read only what the property's own check may read.
    pub check: &'static (dyn Fn(&ClusterView<'_, P>) -> bool + Sync),
}

impl<P: Protocol> Sometimes<P> {
    /// A condition for the property with this id.
    pub const fn new(
        property: &'static str,
        title: &'static str,
        check: &'static (dyn Fn(&ClusterView<'_, P>) -> bool + Sync),
    ) -> Self {
        Self { property, title, check }
    }
}
