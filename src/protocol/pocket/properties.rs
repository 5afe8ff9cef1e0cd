//! The sockets' properties, which are checked in addition to the consensus layer's, and their observer.

use std::cell::OnceCell;
use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::adapter::socketed::{Note, Observer, ParamsOf, Request, RulesOf, Socketed};
use super::adapter::static_cache::cached;
use super::bounded::push_bounded;
use super::broadcast::BROADCASTS_MAX;
use super::net::note::{BroadcastNote, NetNote};
use super::net::{Net, SHOWN_CHARS_MAX, answer_to};
use super::request::Order;
use super::wire::domain_message::BroadcastId;
use crate::collections::{SortedMap, SortedSet};
use crate::node::{Answer, ClusterView, Finding, NodeId, Observation, Property, Protocol, Requirement};

/// The deadline for a broadcast to reach all nodes, in timeouts. It allows for the tree, a missed acknowledgement and
/// the clean-up, several times each.
const COVERAGE_ROUNDS: u64 = 8;

/// A broadcast, and who has yet to deliver it. That a node knows the id proves nothing, because a source that has lost
/// its disk assigns ids again.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Audience {
    id: BroadcastId,
    text: String,
    /// Only nodes that were known to the source, and have been running since the broadcast began.
    waiting: SortedSet<NodeId>,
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
    /// The recent broadcasts.
    audiences: VecDeque<Audience>,
    /// The requester and the responder of a request that received another request's response.
    mixed_up: Option<(NodeId, NodeId)>,
}

impl Observed {
    fn look(&mut self, node: NodeId, net: &Net) {
        if net.is_configured() {
            self.configured.insert(node);
        }
        let deliveries = || net.broadcasts().iter().map(|record| (record.id, record.handed));
        let begun = net.broadcasts_begun();
        let counts = self.running.get_or_insert_with(node, Counts::default);
        if counts.begun == begun && deliveries().eq(counts.deliveries.iter().copied()) {
            return;
        }
        let before = std::mem::replace(counts, Counts { begun, deliveries: deliveries().collect() });
        for audience in self.audiences.iter_mut().filter(|audience| audience.waiting.contains(&node)) {
            let Some(record) = net.broadcasts().iter().rfind(|record| record.id == audience.id) else { continue };
            // A record keeps the text of its first copy.
            let is_delivered = match before.deliveries.iter().rfind(|(id, _)| *id == record.id) {
                Some((_, count)) => record.handed > *count,
                None => record.handed > 0 && record.text == audience.text,
            };
            if is_delivered {
                audience.waiting.remove(&node);
            }
        }
        if begun != before.begun
            && let Some(record) = net.broadcasts().iter().rfind(|record| record.id.source == node)
        {
            self.audiences.retain(|audience| audience.id != record.id);
            let peers: SortedSet<NodeId> = net.open_peers().collect();
            let is_known =
                |other: &NodeId| *other != node && (self.configured.contains(other) || peers.contains(other));
            let waiting = self.running.keys().copied().filter(is_known).collect();
            let audience = Audience { id: record.id, text: record.text.clone(), waiting };
            push_bounded(&mut self.audiences, audience, BROADCASTS_MAX);
        }
    }

    fn ended(&mut self, node: NodeId) {
        self.running.remove(&node);
        self.audiences.iter_mut().for_each(|audience| _ = audience.waiting.remove(&node));
    }

    /// Checks that the response to a raw request is its echo, or `PONG` for a ping.
    fn answered(&mut self, node: NodeId, order: &Order, answer: &Answer) {
        if let (Order::Ask { to, text }, Answer::Done(said)) = (order, answer)
            && said.strip_prefix("answer ") != Some(&answer_to(text).chars().take(SHOWN_CHARS_MAX).collect::<String>())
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

/// The consensus layer's properties, followed by the sockets' properties.
pub fn properties<P: Protocol>() -> &'static [Property<Socketed<P>>] {
    cached::<Socketed<P>, _>("properties", || P::properties().iter().map(wrapped).chain(own()).collect())
}

fn own<P: Protocol>() -> [Property<Socketed<P>>; 4] {
    [
        Property {
            id: "called_once",
            title: "Opened and closed once",
            help: "A socket is reported closed only after it was reported open, and neither is reported twice.",
            demand: Requirement::Always,
            check: &called_once,
        },
        Property {
            id: "bounded_buffers",
            title: "Buffers are bounded",
            help: "No sink or socket buffer exceeds its limit.",
            demand: Requirement::Always,
            check: &bounded_buffers,
        },
        Property {
            id: "own_answers",
            title: "Responses match requests",
            help: "Every response is matched to the request that it answers.",
            demand: Requirement::Always,
            check: &own_answers,
        },
        Property {
            id: "all_hear",
            title: "Broadcasts reach all nodes",
            help: "A broadcast arrives at every reachable node that was running and known to the source when it began.",
            demand: Requirement::Settles(&coverage_ms::<P>),
            check: &all_hear,
        },
    ]
}

fn coverage_ms<P: Protocol>(params: &ParamsOf<P>) -> u64 {
    COVERAGE_ROUNDS * u64::from(params.net.request_ms.max(params.net.limits.clean_up_ms))
}

/// Where the tree has failed, the clean-up carries a broadcast along the ring, and may wait for a timeout at each node.
/// The deadline itself allows for as many nodes as it has rounds.
pub fn size_allowance_ms<P: Protocol>(rules: &RulesOf<P>, params: &ParamsOf<P>, property: usize, nodes: usize) -> u64 {
    let Some(index) = property.checked_sub(P::properties().len()) else {
        return P::size_allowance_ms(&rules.inner, &params.inner, property, nodes);
    };
    if !rules.net.cleans_up() || !matches!(own::<P>()[index].demand, Requirement::Settles(_)) {
        return 0;
    }
    let per_node_ms = u64::from(params.net.request_ms.max(params.net.handshake_ms) + params.net.limits.clean_up_ms);
    (nodes as u64).saturating_sub(COVERAGE_ROUNDS) * per_node_ms
}

/// Lifts a property of the consensus layer to the combined protocol.
fn wrapped<P: Protocol>(property: &'static Property<P>) -> Property<Socketed<P>> {
    Property {
        id: property.id,
        title: property.title,
        help: property.help,
        demand: match property.demand {
            Requirement::Always => Requirement::Always,
            Requirement::Serves(within) => Requirement::Serves(through_sockets::<P>(within)),
            Requirement::Settles(within) => Requirement::Settles(after_reconnecting::<P>(within)),
        },
        check: Box::leak(Box::new(move |cluster: &ClusterView<'_, Socketed<P>>| look(property, cluster))),
    }
}

type Within<Params> = &'static (dyn Fn(&Params) -> u64 + Sync);

/// Lifts a deadline of the consensus layer to the combined parameters.
fn through_sockets<P: Protocol>(within: Within<P::Params>) -> Within<ParamsOf<P>> {
    Box::leak(Box::new(move |params: &ParamsOf<P>| within(&params.inner)))
}

/// The same for a property that can hold again only once the sockets have recovered.
fn after_reconnecting<P: Protocol>(within: Within<P::Params>) -> Within<ParamsOf<P>> {
    Box::leak(Box::new(move |params: &ParamsOf<P>| within(&params.inner).saturating_add(params.net.patience_ms())))
}

fn look<P: Protocol>(property: &Property<P>, cluster: &ClusterView<'_, Socketed<P>>) -> Finding<Socketed<P>> {
    let before = cluster.since.and_then(|(node, finding)| Some((node, inner_finding(finding)?)));
    let inner = ClusterView {
        running: cluster.running.iter().map(|(node, state)| (*node, &state.inner)).collect(),
        reaches: cluster.reaches,
        seen: &cluster.seen.inner,
        roster: cluster.roster,
        rules: &cluster.rules.inner,
        params: &cluster.params.inner,
        since: before.as_ref().map(|(node, finding)| (*node, finding)),
        groups: cluster.groups.get().cloned().map_or_else(OnceCell::new, OnceCell::from),
    };
    let finding = match (property.check)(&inner) {
        Finding::Holds => Finding::Holds,
        Finding::Unchecked { why } => Finding::Unchecked { why: Note::Inner(why) },
        Finding::Broken { why, cells } => Finding::Broken { why: Note::Inner(why), cells },
    };
    if let Some(groups) = inner.groups.into_inner() {
        _ = cluster.groups.set(groups);
    }
    finding
}

fn inner_finding<P: Protocol>(finding: &Finding<Socketed<P>>) -> Option<Finding<P>> {
    Some(match finding {
        Finding::Holds => Finding::Holds,
        Finding::Unchecked { why: Note::Inner(why) } => Finding::Unchecked { why: why.clone() },
        Finding::Broken { why: Note::Inner(why), cells } => Finding::Broken { why: why.clone(), cells: cells.clone() },
        Finding::Unchecked { .. } | Finding::Broken { .. } => return None,
    })
}

fn broken<P: Protocol>(why: NetNote, cells: Vec<(NodeId, &'static str)>) -> Finding<Socketed<P>> {
    Finding::Broken { why: Note::Net(why), cells }
}

fn called_once<P: Protocol>(cluster: &ClusterView<'_, Socketed<P>>) -> Finding<Socketed<P>> {
    let wrong = cluster.running.iter().find(|(_, state)| {
        let (opened, closed) = state.net.callbacks();
        let open = state.net.sockets().filter(|pooled| pooled.socket.is_announced()).count();
        u32::try_from(open).is_ok_and(|open| opened != closed.saturating_add(open))
    });
    wrong.map_or(Finding::Holds, |(node, _)| broken(NetNote::CallsTwice, vec![(*node, "callbacks")]))
}

fn bounded_buffers<P: Protocol>(cluster: &ClusterView<'_, Socketed<P>>) -> Finding<Socketed<P>> {
    let wrong = cluster.running.iter().find(|(_, state)| !state.net.is_within_bounds());
    let cells = |node: NodeId| vec![(node, "sink"), (node, "queued"), (node, "unread")];
    wrong.map_or(Finding::Holds, |(node, _)| broken(NetNote::Overflows, cells(*node)))
}

fn own_answers<P: Protocol>(cluster: &ClusterView<'_, Socketed<P>>) -> Finding<Socketed<P>> {
    match cluster.seen.net.mixed_up {
        Some((asker, asked)) => broken(NetNote::MixesUp { asked }, vec![(asker, "requests"), (asked, "requests")]),
        None => Finding::Holds,
    }
}

fn all_hear<P: Protocol>(cluster: &ClusterView<'_, Socketed<P>>) -> Finding<Socketed<P>> {
    let knows = |node: NodeId, id: BroadcastId| {
        cluster.state(node).is_some_and(|state| state.net.broadcasts().iter().any(|record| record.id == id))
    };
    let mut missed: Option<(BroadcastId, Vec<NodeId>)> = None;
    for Audience { id, waiting, .. } in &cluster.seen.net.audiences {
        let reached = cluster.groups().iter().find(|group| group.contains(&id.source));
        let unreached: Vec<NodeId> =
            reached.into_iter().flatten().copied().filter(|node| waiting.contains(node)).collect();
        // Ignore broadcasts that the source has already evicted.
        if !unreached.is_empty() && knows(id.source, *id) {
            missed = Some((*id, unreached));
        }
    }
    match missed {
        Some((id, unreached)) => {
            let cells = unreached.iter().map(|node| (*node, "broadcasts")).collect();
            broken(NetNote::Broadcast(BroadcastNote::Misses { id, nodes: unreached }), cells)
        }
        None => Finding::Holds,
    }
}
