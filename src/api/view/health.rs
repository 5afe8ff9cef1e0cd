//! Whether a cluster can serve requests, as its protocol judges from outside. It is for readers: no verdict depends on it.

use serde::{Deserialize, Serialize};

use super::list_of;
use crate::model::Model;
use crate::node::{ClusterView, NodeId};

/// What a client can expect if no fault is added and none is repaired.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub enum HealthStatus {
    /// A request succeeds.
    Working,
    /// A request succeeds if the client retries.
    Recovering,
    /// No request succeeds.
    Unavailable,
    /// Parts of the cluster go on separately.
    Split,
}

impl HealthStatus {
    /// Its name as a heading.
    pub fn title(self) -> &'static str {
        match self {
            Self::Working => "Working",
            Self::Recovering => "Recovering",
            Self::Unavailable => "Unavailable",
            Self::Split => "Split",
        }
    }

    /// Whether it lasts until someone intervenes.
    pub fn needs_repair(self) -> bool {
        matches!(self, Self::Unavailable | Self::Split)
    }

    /// This status with its headline and its reason.
    pub fn because(self, headline: impl Into<String>, why: impl Into<String>) -> Assessment {
        Assessment { status: self, headline: headline.into(), why: why.into(), lost: None, lagging: None }
    }
}

/// A protocol's judgement of its cluster. No text ends in a full stop.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assessment {
    /// What a client can expect.
    pub status: HealthStatus,
    /// A few words: `No leader can be elected`.
    pub headline: String,
    /// One sentence: `A majority is 3, and only a and d are running`.
    pub why: String,
    /// A sentence about the confirmed data that is gone, if any.
    pub lost: Option<String>,
    /// A sentence about the nodes that still give their clients old values, if any. An outage lasts until there are none.
    pub lagging: Option<String>,
}

/// The events that are already scheduled.
pub struct Scheduled {
    /// The sender, the receiver and the kind of each message that is going to arrive.
    pub messages: Vec<(NodeId, NodeId, &'static str)>,
    /// The node of each running timer, earliest first.
    pub timeouts: Vec<NodeId>,
}

/// Lists the scheduled events. Most assessments do not need them.
pub type InFlight<'a> = &'a dyn Fn() -> Scheduled;

impl<'a, P: Model> ClusterView<'a, P> {
    /// The nodes that run and are not paused.
    pub fn active(&self) -> impl Iterator<Item = (NodeId, &'a P::State)> {
        self.running.iter().copied().filter(|(node, _)| (self.reaches)(*node, *node))
    }

    /// Whether two nodes reach each other directly.
    pub fn are_linked(&self, one: NodeId, other: NodeId) -> bool {
        (self.reaches)(one, other) && (self.reaches)(other, one)
    }

    /// Their names, as in `a, b and c`.
    pub fn list(&self, nodes: &[NodeId]) -> String {
        list_of(&self.roster.sorted_names(nodes.iter().copied()))
    }

    /// A clause that says why these voters have no quorum of this size.
    pub fn shortage(&self, voters: &[NodeId], quorum: usize) -> String {
        let active: Vec<NodeId> = self.active().map(|(node, _)| node).filter(|node| voters.contains(node)).collect();
        let among = if active.len() < self.active().count() { "of the voters " } else { "" };
        match active.len() {
            0 => "no voter is running".to_owned(),
            count if count >= quorum => format!("{among}no {quorum} running nodes can reach each other"),
            1 => format!("{among}only {} is running", self.list(&active)),
            _ => format!("{among}only {} are running", self.list(&active)),
        }
    }

    /// A clause that names active nodes which do not reach each other directly, if there are any.
    pub fn division(&self) -> Option<String> {
        let active: Vec<NodeId> = self.active().map(|(node, _)| node).collect();
        let unlinked = |node| active.iter().copied().filter(move |other| !self.are_linked(node, *other));
        let first = active.iter().find(|node| unlinked(**node).next().is_some())?;
        let far: Vec<NodeId> = unlinked(*first).collect();
        let is_near = |node: &NodeId| far.iter().all(|other| !self.are_linked(*node, *other));
        let near: Vec<NodeId> = active.iter().copied().filter(is_near).collect();
        let verb = if near.len() == 1 { "is" } else { "are" };
        Some(format!("{} {verb} cut off from {}", self.list(&near), self.list(&far)))
    }
}
