//! The records of the sockets' properties. A broadcast stays here until it has arrived, whatever the nodes forget.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::adapter::socketed::{Observer, Request, Socketed};
use super::net::{Net, SHOWN_CHARS_MAX, answer_to};
use super::request::Order;
use super::wire::domain_message::BroadcastId;
use crate::answers::response;
use crate::collections::{SortedMap, SortedSet};
use crate::node::{Answer, NodeId, Observation, Protocol};

/// Maximum number of incomplete broadcasts that are followed. Beyond it, `all_hear` can fail but no longer hold.
pub const AUDIENCES_MAX: usize = 1_024;

/// A broadcast, and who has yet to deliver it. That a node knows the id proves nothing, because a source that has lost
/// its disk assigns ids again.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Audience {
    pub id: BroadcastId,
    text: String,
    /// Only nodes of the source's network that have been running since the broadcast began.
    pub waiting: SortedSet<NodeId>,
    /// Whether the source has lost it in a crash. Nothing is promised then, unless the source gets it back.
    pub is_orphaned: bool,
}

/// A running node's broadcasts when it was last observed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Counts {
    begun: u32,
    /// How often it has delivered each one that it retains.
    deliveries: Vec<(BroadcastId, u32)>,
}

/// The history that the sockets' properties need.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Observed {
    /// The running nodes.
    running: SortedMap<NodeId, Counts>,
    /// The nodes in the configured cluster.
    configured: SortedSet<NodeId>,
    /// If the sockets run alone, the nodes that each running node is configured with, has met or has learned of.
    known: SortedMap<NodeId, Arc<SortedSet<NodeId>>>,
    /// The incomplete broadcasts, oldest first.
    pub(crate) audiences: Vec<Audience>,
    /// Whether a broadcast found no room among them.
    pub(crate) has_untracked: bool,
    /// The requester and the responder of a request that received another request's response.
    pub(crate) mixed_up: Option<(NodeId, NodeId)>,
}

impl Observed {
    fn look(&mut self, node: NodeId, net: &Net) {
        if net.is_configured() {
            self.configured.insert(node);
        }
        for (order, body) in &net.discarded.responses {
            if let Order::Ask { to, text } = order
                && answer_to(text).as_bytes() != body
            {
                self.mixed_up = Some((node, *to));
            }
        }
        if let Some(cluster) = &net.catch_up.cluster {
            let known = self.known.get_or_insert_with(node, || Arc::new(cluster.iter().copied().collect()));
            for peer in net.open_peers().chain(net.catch_up.archive.members.iter().copied()) {
                if !known.contains(&peer) {
                    Arc::make_mut(known).insert(peer);
                }
            }
        }
        self.follow_broadcasts(node, net);
    }

    /// Those of these nodes that the first one cannot learn of through the others.
    pub(crate) fn strangers_among(&self, nodes: &[NodeId]) -> Vec<NodeId> {
        let knows = |one, other| self.known.get(&one).is_none_or(|known| known.contains(&other));
        let mut left: Vec<NodeId> = nodes.iter().skip(1).copied().collect();
        let mut found = Vec::from_iter(nodes.first().copied());
        while let Some(node) = found.pop() {
            found.extend(left.extract_if(.., |other| knows(node, *other) || knows(*other, node)));
        }
        left
    }

    /// The other running nodes that a broadcast of `source` has to reach.
    fn addressees(&self, source: NodeId, net: &Net) -> SortedSet<NodeId> {
        if self.known.contains_key(&source) {
            return self.network_of(source);
        }
        let peers: SortedSet<NodeId> = net.open_peers().collect();
        let is_known = |other: &NodeId| *other != source && (self.configured.contains(other) || peers.contains(other));
        self.running.keys().copied().filter(is_known).collect()
    }

    /// The other nodes that are linked to `source` by running nodes. One end of a link has to know the other, so a new
    /// node counts from its start, whether or not anyone has heard of it.
    fn network_of(&self, source: NodeId) -> SortedSet<NodeId> {
        let knows = |one, other| self.known.get(&one).is_some_and(|known| known.contains(&other));
        let mut left: Vec<NodeId> = self.known.keys().copied().filter(|node| *node != source).collect();
        let mut network = vec![source];
        let mut next = 0;
        while let Some(&node) = network.get(next) {
            network.extend(left.extract_if(.., |other| knows(node, *other) || knows(*other, node)));
            next += 1;
        }
        network.into_iter().skip(1).collect()
    }

    fn follow_broadcasts(&mut self, node: NodeId, net: &Net) {
        let records = || net.discarded.broadcasts.iter().chain(net.broadcasts());
        let deliveries = || records().map(|record| (record.id, record.handed));
        let begun = net.broadcasts_begun();
        let counts = self.running.get_or_insert_with(node, Counts::default);
        if counts.begun == begun && deliveries().eq(counts.deliveries.iter().copied()) {
            return;
        }
        let before = std::mem::replace(counts, Counts { begun, deliveries: deliveries().collect() });
        let is_lacking = |it: &&mut Audience| it.waiting.contains(&node) || (it.is_orphaned && it.id.source == node);
        for audience in self.audiences.iter_mut().filter(is_lacking) {
            let Some(record) = records().rfind(|record| record.id == audience.id) else { continue };
            // A record keeps the text of its first copy.
            let is_delivered = match before.deliveries.iter().rfind(|(id, _)| *id == record.id) {
                Some((_, count)) => record.handed > *count,
                None => record.handed > 0 && record.text == audience.text,
            };
            if is_delivered {
                audience.waiting.remove(&node);
                audience.is_orphaned &= audience.id.source != node;
            }
        }
        self.audiences.retain(|audience| !audience.waiting.is_empty());
        if begun != before.begun
            && let Some(record) = net.broadcasts().iter().rfind(|record| record.id.source == node)
        {
            self.audiences.retain(|audience| audience.id != record.id);
            let waiting = self.addressees(node, net);
            let audience = Audience { id: record.id, text: record.text.clone(), waiting, is_orphaned: false };
            if self.audiences.len() < AUDIENCES_MAX {
                self.audiences.push(audience);
            } else {
                self.has_untracked = true;
            }
        }
    }

    fn ended(&mut self, node: NodeId) {
        self.running.remove(&node);
        for audience in &mut self.audiences {
            audience.waiting.remove(&node);
            audience.is_orphaned |= audience.id.source == node;
        }
        self.known.remove(&node);
        // The node may have been the only one that knew of both of two networks.
        for &source in self.known.keys() {
            if self.audiences.iter().any(|audience| audience.id.source == source) {
                let network = self.network_of(source);
                for audience in self.audiences.iter_mut().filter(|audience| audience.id.source == source) {
                    audience.waiting.retain(|node| network.contains(node));
                }
            }
        }
    }

    /// Checks that the response to a raw request is its echo, or `PONG` for a ping.
    fn answered(&mut self, node: NodeId, order: &Order, answer: &Answer) {
        if let (Order::Ask { to, text }, Answer::Done(_)) = (order, answer)
            && *answer != response(&answer_to(text).chars().take(SHOWN_CHARS_MAX).collect::<String>())
        {
            self.mixed_up = Some((node, *to));
        }
    }
}

/// Passes an observation to the observers of both layers.
pub fn observe<P: Protocol>(seen: &mut Observer<P>, observation: Observation<'_, Socketed<P>>) {
    match observation {
        Observation::Asked { node, request: Request::Inner(request) } => {
            P::observe(&mut seen.inner, Observation::Asked { node, request });
        }
        Observation::Asked { request: Request::Net(_), .. } => {}
        Observation::State { node, state } => {
            seen.net.look(node, &state.net);
            P::observe(&mut seen.inner, Observation::State { node, state: &state.inner });
        }
        Observation::Answered { node, request: Request::Inner(request), answer } => {
            P::observe(&mut seen.inner, Observation::Answered { node, request, answer });
        }
        Observation::Answered { node, request: Request::Net(order), answer } => seen.net.answered(node, order, answer),
        Observation::Ended { node } => {
            seen.net.ended(node);
            P::observe(&mut seen.inner, Observation::Ended { node });
        }
    }
}
