//! The sockets' properties, which are checked in addition to the consensus layer's.

use std::cell::OnceCell;

use super::adapter::socketed::{Note, ParamsOf, RulesOf, Socketed};
use super::adapter::static_cache::cached;
use super::net::Reply;
use super::net::note::{BroadcastNote, NetNote};
use super::observer::{AUDIENCES_MAX, Audience};
use super::params::Params;
use super::rules::{OFFER_DOUBLINGS_MAX, OPENING_DOUBLINGS_MAX, Rules};
use crate::node::{ClusterView, Finding, NodeId, Property, Protocol, Requirement, Sometimes};

/// The deadline for a broadcast to reach all nodes, in timeouts. It allows for the tree, a missed acknowledgement and
/// the clean-up, several times each.
const COVERAGE_ROUNDS: u64 = 8;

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
            help: "A broadcast arrives at every reachable node of its source’s network that was running when it began.",
            demand: Requirement::Eventually(&coverage_ms::<P>),
            check: &all_hear,
        },
    ]
}

/// What a search must reach for the consensus layer's properties, followed by the same for those of the sockets.
pub fn sometimes<P: Protocol>() -> &'static [Sometimes<Socketed<P>>] {
    cached::<Socketed<P>, _>("sometimes", || {
        let inner = P::sometimes().iter().map(|it| {
            let check = move |cluster: &ClusterView<'_, Socketed<P>>| (it.check)(&inner_view(cluster));
            Sometimes::new(it.property, it.title, Box::leak(Box::new(check)))
        });
        let own = [
            Sometimes::new("called_once", "a socket opens and closes", &has_closed::<P>),
            Sometimes::new("own_answers", "a request gets a response", &has_response::<P>),
            Sometimes::new("all_hear", "a broadcast reaches another node", &has_delivered::<P>),
        ];
        inner.chain(own).collect()
    })
}

fn has_closed<P: Protocol>(cluster: &ClusterView<'_, Socketed<P>>) -> bool {
    cluster.running.iter().map(|(_, state)| state.net.callbacks()).any(|(_, closed)| closed > 0)
}

fn has_response<P: Protocol>(cluster: &ClusterView<'_, Socketed<P>>) -> bool {
    let mut outcomes = cluster.running.iter().flat_map(|(_, state)| state.net.recent().outcomes());
    outcomes.any(|outcome| matches!(outcome.reply, Reply::Answered(_)))
}

fn has_delivered<P: Protocol>(cluster: &ClusterView<'_, Socketed<P>>) -> bool {
    cluster.running.iter().flat_map(|(_, state)| state.net.broadcasts()).any(|record| record.handed > 0)
}

fn coverage_ms<P: Protocol>(params: &ParamsOf<P>) -> u64 {
    COVERAGE_ROUNDS * u64::from(params.net.request_ms.max(params.net.limits.clean_up_ms))
}

/// Where the tree has failed, the clean-up carries a broadcast along the ring, and may wait for a timeout at each node.
/// The deadline itself allows for as many nodes as it has rounds.
pub fn size_allowance_ms<P: Protocol>(rules: &RulesOf<P>, params: &ParamsOf<P>, property: usize, nodes: usize) -> u64 {
    let Some(index) = property.checked_sub(P::properties().len()) else {
        let mut allowance_ms = P::size_allowance_ms(&rules.inner, &params.inner, property, nodes);
        if matches!(P::properties()[property].demand, Requirement::Eventually(_)) {
            // A handshake that has backed off may take longer than `after_reconnecting` allows.
            let opening_ms = u64::from(rules.net.opening_ms(params.net.handshake_ms, OPENING_DOUBLINGS_MAX));
            allowance_ms += opening_ms.saturating_sub(params.net.recovery_ms());
        }
        return allowance_ms;
    };
    if !rules.net.cleans_up() || !matches!(own::<P>()[index].demand, Requirement::Eventually(_)) {
        return 0;
    }
    let per_node_ms = u64::from(params.net.request_ms.max(params.net.handshake_ms) + params.net.limits.clean_up_ms);
    (nodes as u64).saturating_sub(COVERAGE_ROUNDS) * per_node_ms + retries_ms(&rules.net, &params.net, nodes)
}

/// The time that repeated offers may take after the last fault.
fn retries_ms(rules: &Rules, params: &Params, nodes: usize) -> u64 {
    let clean_up_ms = params.limits.clean_up_ms;
    let Some(backoff_ms) = rules.offers_again_after_ms(clean_up_ms, OFFER_DOUBLINGS_MAX) else { return 0 };
    let request_ms = u64::from(params.request_ms);
    // A socket may wait for a lost hello until it times out, or for a lost credit until it is probed.
    let stuck_ms = rules.opening_ms(params.handshake_ms, OPENING_DOUBLINGS_MAX).max(2 * params.limits.silence_ms);
    // The next round may only find that a socket is broken, so it takes another.
    let rounds_ms = 2 * (u64::from(backoff_ms) + request_ms);
    // Each node that passes the broadcast on may need its first rounds as well.
    let relays = nodes.saturating_sub(2) as u64;
    u64::from(stuck_ms) + rounds_ms + relays * rules.time_until_unasked_ms(clean_up_ms, params.request_ms)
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
            Requirement::Eventually(within) => Requirement::Eventually(after_reconnecting::<P>(within)),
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
    Box::leak(Box::new(move |params: &ParamsOf<P>| within(&params.inner).saturating_add(params.net.recovery_ms())))
}

fn look<P: Protocol>(property: &Property<P>, cluster: &ClusterView<'_, Socketed<P>>) -> Finding<Socketed<P>> {
    let before = cluster.since.and_then(|(node, finding)| Some((node, inner_finding(finding)?)));
    let inner = ClusterView { since: before.as_ref().map(|(node, finding)| (*node, finding)), ..inner_view(cluster) };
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

pub fn inner_view<'a, P: Protocol>(cluster: &ClusterView<'a, Socketed<P>>) -> ClusterView<'a, P> {
    ClusterView {
        running: cluster.running.iter().map(|(node, state)| (*node, &state.inner)).collect(),
        reaches: cluster.reaches,
        seen: &cluster.seen.inner,
        roster: cluster.roster,
        rules: &cluster.rules.inner,
        params: &cluster.params.inner,
        since: None,
        groups: cluster.groups.get().cloned().map_or_else(OnceCell::new, OnceCell::from),
    }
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

/// Names the oldest broadcast that is missing, so that later ones cannot put off its deadline.
fn all_hear<P: Protocol>(cluster: &ClusterView<'_, Socketed<P>>) -> Finding<Socketed<P>> {
    let seen = &cluster.seen.net;
    for Audience { id, waiting, .. } in seen.audiences.iter().filter(|audience| !audience.is_orphaned) {
        let reached = cluster.groups().iter().find(|group| group.contains(&id.source));
        let nodes: Vec<NodeId> = reached.into_iter().flatten().copied().filter(|node| waiting.contains(node)).collect();
        if !nodes.is_empty() {
            let cells = nodes.iter().map(|node| (*node, "broadcasts")).collect();
            return broken(NetNote::Broadcast(BroadcastNote::Misses { id: *id, nodes }), cells);
        }
    }
    if seen.has_untracked {
        let why = NetNote::Broadcast(BroadcastNote::Untracked { limit: AUDIENCES_MAX });
        return Finding::Unchecked { why: Note::Net(why) };
    }
    Finding::Holds
}
