//! The read-only inputs of a step: the node's identity, the names of all nodes, and the current rules and parameters.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::collections::sort_by_key;

use super::{Buggify, NodeId, Protocol, RequestId};
use crate::model::Model;

/// Maximum number of nodes in a world.
pub const NODES_MAX: usize = 1_000;
/// Maximum length of a node's name, in characters.
pub const NAME_CHARS_MAX: usize = 24;

/// The read-only environment of a step. A step depends only on its context, state and event.
///
/// Create one with [`Context::new`] and override the defaults with the `with_` methods.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound(
    serialize = "P::Rules: Serialize, P::Params: Serialize",
    deserialize = "P::Rules: Deserialize<'de>, P::Params: Deserialize<'de>"
))]
#[non_exhaustive]
pub struct Context<P: Model> {
    /// The node that takes the step.
    pub me: NodeId,
    /// The names of all nodes. A protocol should compare or show only the names of nodes that it has heard of.
    pub roster: Arc<Roster>,
    /// The initial membership that this node was configured with. A node that joins later is configured with the
    /// earlier nodes and is not in the list itself.
    pub cluster: Arc<[NodeId]>,
    /// The member through which this node joins, if any.
    pub contact: Option<NodeId>,
    /// The current rule switches.
    pub rules: P::Rules,
    /// The current timeouts, sizes and policies.
    pub params: P::Params,
    /// Whether writes become durable only after a delay. If so, the step's outputs are held back until then, as are
    /// the timers that [wait for the disk](Protocol::waits_for_disk).
    pub is_disk_slow: bool,
    /// How often buggify points take their rare branch.
    pub buggify: Buggify,
    /// How often this node's disk has been wiped or has lost saved writes. Identifiers that must never repeat can
    /// include it, where a real node would use a random boot id. It is not meant for detecting the loss.
    pub disk_generation: u32,
    /// The time of the step in milliseconds and the seed of the run, if the protocol `reads_clock`.
    pub clock: Option<(u64, u64)>,
    /// What the node's own clock shows at that time.
    pub local_clock: LocalClock,
    /// Whether the node serves a program, or replays the recording of one that did. A protocol may then have larger
    /// limits, and answer later than a table can wait for.
    pub is_real_time: bool,
    /// In real time, the number of the cluster's first members, which have the lowest ids. Unlike
    /// [`cluster`](Self::cluster), it is the same at all nodes. It is 0 in the simulator, and in a recording before format 5.
    pub founder_count: usize,
    /// In real time, the id of the request that the step handles.
    #[serde(skip)]
    pub request_id: RequestId,
    /// Whether messages may carry request ids. Those of a wrapped protocol may not, because the wrapper encodes them.
    #[serde(skip)]
    pub may_send_ids: bool,
}

/// A node's own clock. It starts at 0 with the run, keeps going through a crash, and may be fast or slow.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LocalClock {
    /// The virtual time at which its rate last changed, and its reading then in nanoseconds.
    since_ms: u64,
    reading_ns: u64,
    /// Its nanoseconds in a millisecond of virtual time.
    rate: u32,
}

impl LocalClock {
    const NS_PER_MS: u32 = 1_000_000;
    /// A clock that shows the simulator's time.
    pub const EXACT: Self = Self { since_ms: 0, reading_ns: 0, rate: Self::NS_PER_MS };

    /// What it shows at a virtual time, in milliseconds.
    pub fn read_ms(self, now_ms: u64) -> u64 {
        self.read_ns(now_ms) / u64::from(Self::NS_PER_MS)
    }

    /// Changes its rate, which is in parts per million.
    pub fn set_rate(&mut self, now_ms: u64, rate: u32) {
        *self = Self { since_ms: now_ms, reading_ns: self.read_ns(now_ms), rate };
    }

    fn read_ns(self, now_ms: u64) -> u64 {
        self.reading_ns.saturating_add(now_ms.saturating_sub(self.since_ms).saturating_mul(self.rate.into()))
    }
}

impl<P: Protocol> Context<P> {
    /// Creates a context for `me` in a cluster of all nodes in the roster, with the default rules and parameters, no
    /// contact, an instant disk and no rare branches.
    pub fn new(me: NodeId, roster: Arc<Roster>) -> Self {
        Self::from_settings(me, roster.ids().collect(), roster, P::Rules::default(), P::Params::default())
    }
}

impl<P: Model> Context<P> {
    /// A context with this configuration, no contact, an instant disk and no rare branches.
    pub fn from_settings(
        me: NodeId,
        cluster: Arc<[NodeId]>,
        roster: Arc<Roster>,
        rules: P::Rules,
        params: P::Params,
    ) -> Self {
        let buggify = Buggify::default();
        Self {
            me,
            roster,
            cluster,
            contact: None,
            rules,
            params,
            is_disk_slow: false,
            buggify,
            disk_generation: 0,
            clock: None,
            local_clock: LocalClock::EXACT,
            is_real_time: false,
            founder_count: 0,
            request_id: RequestId::NONE,
            may_send_ids: false,
        }
    }

    /// The same node's context for another protocol, such as one that this protocol wraps.
    pub fn for_protocol<Q: Model>(&self, rules: Q::Rules, params: Q::Params) -> Context<Q> {
        let Self { me, contact, is_disk_slow, buggify, disk_generation, clock, local_clock, request_id, .. } = *self;
        let (roster, cluster) = (Arc::clone(&self.roster), Arc::clone(&self.cluster));
        Context {
            me,
            roster,
            cluster,
            contact,
            rules,
            params,
            is_disk_slow,
            buggify,
            disk_generation,
            clock,
            local_clock,
            is_real_time: self.is_real_time,
            founder_count: self.founder_count,
            request_id,
            may_send_ids: false,
        }
    }

    /// Sets the time, if the protocol reads it.
    #[must_use]
    pub fn at(self, now_ms: u64) -> Self {
        Self { clock: self.clock.map(|(_, seed)| (now_ms, seed)), ..self }
    }

    /// Sets the initial membership.
    #[must_use]
    pub fn with_cluster(self, cluster: impl IntoIterator<Item = NodeId>) -> Self {
        Self { cluster: cluster.into_iter().collect(), ..self }
    }

    /// Sets the member through which the node joins.
    #[must_use]
    pub fn with_contact(self, contact: NodeId) -> Self {
        Self { contact: Some(contact), ..self }
    }

    /// Sets the rules.
    #[must_use]
    pub fn with_rules(self, rules: P::Rules) -> Self {
        Self { rules, ..self }
    }

    /// Sets the parameters.
    #[must_use]
    pub fn with_params(self, params: P::Params) -> Self {
        Self { params, ..self }
    }

    /// The name of a node.
    pub fn name(&self, node: NodeId) -> &str {
        self.roster.name(node)
    }
}

/// The names of all nodes that have ever been in a world, and their sort order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Roster {
    names: Vec<Arc<str>>,
    /// Each node's position when sorted by name.
    ranks: Vec<u16>,
}

/// Why a name cannot be given to a node.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[non_exhaustive]
pub enum RosterError {
    /// Another node has this name.
    #[error("There is already a node called “{0}”. Give the new node another name.")]
    NameTaken(String),
    /// The name is invalid. A long name is truncated in the error.
    #[error(
        "“{0}” cannot be a node's name: use 1 to {NAME_CHARS_MAX} letters, digits, “-”, “_” or “'”, starting with a letter or digit."
    )]
    BadName(String),
    /// There are [`NODES_MAX`] nodes already.
    #[error("A cluster has at most {NODES_MAX} nodes.")]
    Full,
}

impl Roster {
    /// Adds a node. Names are case-sensitive and are ordered by Unicode code point.
    ///
    /// # Errors
    /// The name is taken or invalid, or there are already [`NODES_MAX`] nodes.
    pub fn add(&mut self, name: &str) -> Result<NodeId, RosterError> {
        self.check(name)?;
        self.push(name)
    }

    /// Creates a roster from names. For benchmarks, it may exceed [`NODES_MAX`], up to the range of [`NodeId`].
    ///
    /// # Errors
    /// A name is duplicated or invalid, or there are too many.
    pub fn of_names<'a>(names: impl IntoIterator<Item = &'a str>) -> Result<Self, RosterError> {
        let mut roster = Self::default();
        for name in names {
            roster.check_name(name)?;
            roster.push(name)?;
        }
        Ok(roster)
    }

    fn push(&mut self, name: &str) -> Result<NodeId, RosterError> {
        let id = NodeId(u16::try_from(self.names.len()).map_err(|_| RosterError::Full)?);
        let mut rank = 0;
        for (other, other_rank) in self.names.iter().zip(self.ranks.iter_mut()) {
            if **other < *name {
                rank += 1;
            } else {
                *other_rank += 1;
            }
        }
        self.names.push(name.into());
        self.ranks.push(rank);
        Ok(id)
    }

    /// Checks whether [`add`](Self::add) would accept this name.
    ///
    /// # Errors
    /// The same as for `add`.
    pub fn check(&self, name: &str) -> Result<(), RosterError> {
        if self.names.len() >= NODES_MAX { Err(RosterError::Full) } else { self.check_name(name) }
    }

    fn check_name(&self, name: &str) -> Result<(), RosterError> {
        if !is_name(name) {
            return Err(RosterError::BadName(name.chars().take(2 * NAME_CHARS_MAX).collect()));
        }
        if self.find(name).is_some() {
            return Err(RosterError::NameTaken(name.to_owned()));
        }
        Ok(())
    }

    /// The name of a node, or `?` for an unknown node.
    pub fn name(&self, node: NodeId) -> &str {
        self.names.get(node.index()).map_or("?", |name| name)
    }

    /// The node with this name.
    pub fn find(&self, name: &str) -> Option<NodeId> {
        let index = self.names.iter().position(|known| **known == *name)?;
        u16::try_from(index).ok().map(NodeId)
    }

    /// A node's position when sorted by name. An unknown node sorts last.
    pub fn rank(&self, node: NodeId) -> u16 {
        self.ranks.get(node.index()).copied().unwrap_or(u16::MAX)
    }

    /// Sorts nodes by name.
    pub fn in_order(&self, mut nodes: Vec<NodeId>) -> Vec<NodeId> {
        sort_by_key(&mut nodes, |node| self.rank(*node));
        nodes
    }

    /// The sorted names of these nodes.
    pub fn sorted_names(&self, nodes: impl IntoIterator<Item = NodeId>) -> Vec<String> {
        self.in_order(nodes.into_iter().collect()).into_iter().map(|node| self.name(node).to_owned()).collect()
    }

    /// The number of nodes ever added.
    pub fn len(&self) -> usize {
        self.names.len()
    }

    /// Whether no node has been added.
    pub fn is_empty(&self) -> bool {
        self.names.is_empty()
    }

    /// All nodes, oldest first.
    pub fn ids(&self) -> impl DoubleEndedIterator<Item = NodeId> + use<> {
        (0..u16::try_from(self.names.len()).unwrap_or(u16::MAX)).map(NodeId)
    }
}

fn is_name(name: &str) -> bool {
    let starts_well = name.chars().next().is_some_and(char::is_alphanumeric);
    starts_well
        && name.chars().count() <= NAME_CHARS_MAX
        && name.chars().all(|c| c.is_alphanumeric() || matches!(c, '-' | '_' | '\'') || super::marks::is_mark(c))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranks_follow_the_names_and_not_the_order_of_joining() {
        let mut roster = Roster::default();
        for name in ["m", "b", "z", "a"] {
            roster.add(name).expect("the name is new");
        }
        let ranks: Vec<u16> = roster.ids().map(|id| roster.rank(id)).collect();
        assert_eq!(ranks, [2, 1, 3, 0]);
    }

    #[test]
    fn add_enforces_the_node_limit_but_of_names_does_not() {
        let names: Vec<String> = (0..=NODES_MAX).map(|number| format!("n{number}")).collect();
        let mut roster = Roster::default();
        names[..NODES_MAX].iter().for_each(|name| _ = roster.add(name).expect("no limit is reached"));
        assert_eq!(roster.add(&names[NODES_MAX]), Err(RosterError::Full));
        assert_eq!(Roster::of_names(names.iter().map(String::as_str)).map(|roster| roster.len()), Ok(NODES_MAX + 1));
        assert_eq!(Roster::of_names(["b", "b"]).err(), Some(RosterError::NameTaken("b".into())));
    }

    #[test]
    fn invalid_and_duplicate_names_are_rejected() {
        let mut roster = Roster::default();
        roster.add("b").expect("the name is new");
        assert_eq!(roster.add("b"), Err(RosterError::NameTaken("b".into())));
        for name in ["", " ", "a b", "-a", "a->b", &"x".repeat(NAME_CHARS_MAX + 1)] {
            assert!(matches!(roster.add(name), Err(RosterError::BadName(_))), "{name}");
        }
        assert_eq!(roster.len(), 1);
        assert!(roster.add("Aïcha").is_ok() && roster.add("Jean-Pierre").is_ok());
    }
}
