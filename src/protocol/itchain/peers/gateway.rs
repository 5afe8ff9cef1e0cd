//! The gateway component: manages connections and sends and receives messages. No other component knows the transport.

use crate::ItChain;
use crate::bus::Bus;
use crate::bus::topic::Topic;
use crate::ledger::disk::Write;
use crate::message::{Message, Timer};
use crate::node::{Connection, Context, Delay, NodeId};
use crate::note::Note;
use crate::params::Params;
use crate::rules::{REDIAL_DOUBLINGS_MAX, REDIALS_OFTEN};
use crate::state::{Gateway, Link, State};

use super::meeting;

/// The maximum redial interval.
pub fn longest_redial_ms(params: &Params) -> u64 {
    u64::from(params.redial_ms) << REDIAL_DOUBLINGS_MAX
}

/// Whether `node` is in the roster.
pub fn exists(ctx: &Context<ItChain>, node: NodeId) -> bool {
    node.index() < ctx.roster.len()
}

/// Handles a newly opened connection.
pub fn opened(ctx: &Context<ItChain>, state: &mut State, peer: NodeId, over: Connection, bus: &mut Bus<'_>) {
    if peer == ctx.me || !exists(ctx, peer) || (over.dialler != ctx.me && over.dialler != peer) {
        bus.note(Note::EmptyConnection(peer));
        return;
    }
    let gateway = &mut state.gateway;
    if over.dialler == ctx.me {
        gateway.dialling.remove(&peer);
    }
    gateway.unreached.remove(&peer);
    if !gateway.dialling.contains(&peer) {
        bus.cancel_timer(Timer::Redial(peer));
    }
    want(gateway, peer, bus);
    match gateway.links.get_mut(&peer) {
        None => {
            gateway.links.insert(peer, Link { used: over, spare: None });
            bus.note(Note::Connected(peer));
            meeting::opened(ctx, state, (peer, over), bus);
            if !meeting::has_refused(ctx, state, peer) {
                bus.publish(Topic::ConnectionCreated { peer, over });
            }
        }
        Some(link) if link.used == over || link.spare == Some(over) => bus.note(Note::PeerExists(peer)),
        Some(link) if ctx.rules.keeps_crossed_dials() => {
            // Prefer the newest connection: it is known to be open at both ends, and the older one may not be.
            let oldest = link.spare.replace(link.used);
            link.used = over;
            oldest.into_iter().for_each(|over| bus.out().disconnect(peer, over));
            bus.note(Note::KeepsSecond(peer));
            meeting::opened(ctx, state, (peer, over), bus);
        }
        Some(_) => {
            bus.out().disconnect(peer, over);
            bus.note(Note::ClosesSecond(peer));
        }
    }
}

/// Handles a connection closed by the peer, or a failed dial.
pub fn closed(ctx: &Context<ItChain>, state: &mut State, peer: NodeId, over: Connection, bus: &mut Bus<'_>) {
    let gateway = &mut state.gateway;
    match gateway.links.get_mut(&peer) {
        Some(link) if link.spare == Some(over) => {
            link.spare = None;
            bus.note(Note::LosesSpare(peer));
        }
        Some(link) if link.used == over => {
            if let Some(spare) = link.spare.take() {
                link.used = spare;
                bus.note(Note::LosesSpare(peer));
                return;
            }
            gateway.links.remove(&peer);
            bus.note(Note::Disconnected(peer));
            bus.publish(Topic::ConnectionClosed { peer });
            dial_lost(ctx, state, peer, over.dialler == ctx.me, bus);
        }
        _ if over.dialler == ctx.me && gateway.dialling.remove(&peer) => {
            bus.note(Note::DialFails(peer));
            if gateway.unreached.contains_key(&peer)
                && let Some(link) = gateway.links.remove(&peer)
            {
                disconnect(peer, link, bus);
                bus.note(Note::Disconnected(peer));
                bus.publish(Topic::ConnectionClosed { peer });
            }
            dial_later(ctx, state, peer, bus);
        }
        _ => bus.note(Note::IsDoneWith(peer)),
    }
}

/// Publishes an incoming message if it arrived over an open connection.
pub fn receive(state: &State, (from, over): (NodeId, Option<Connection>), message: Message, bus: &mut Bus<'_>) {
    if over.is_some_and(|over| state.gateway.is_open(from, over)) {
        bus.publish(Topic::MessageReceive { from, message });
    } else {
        bus.note(Note::NotConnected(from));
    }
}

/// Sends a message over the connection to `to`.
pub fn deliver(ctx: &Context<ItChain>, state: &State, to: NodeId, message: Message, bus: &mut Bus<'_>) {
    match state.gateway.links.get(&to) {
        Some(link) if meeting::may_send(ctx, state, (to, link.used)) => bus.out().send_over(to, link.used, message),
        Some(_) => bus.note(Note::AwaitsFounders(to)),
        None => bus.note(Note::NotConnected(to)),
    }
}

/// Dials a node, unless it is already connected or being dialled.
pub fn dial(ctx: &Context<ItChain>, state: &mut State, to: NodeId, bus: &mut Bus<'_>) {
    if to == ctx.me || !exists(ctx, to) {
        bus.note(Note::EmptyConnection(to));
    } else if state.gateway.links.contains_key(&to) {
        bus.note(Note::PeerExists(to));
    } else if state.gateway.dialling.insert(to) {
        want(&mut state.gateway, to, bus);
        bus.note(Note::Dials(to));
        bus.out().connect(to);
        let tries = state.gateway.unreached.get(&to).copied().unwrap_or(0);
        if let Some(delay) = ctx.rules.redial_delay(&ctx.params, tries) {
            bus.set_timer(Timer::Redial(to), delay);
        }
    }
}

/// Dials the leader although it has a link. If the leader crashed while the link was cut, nothing else tells this node.
pub fn check(ctx: &Context<ItChain>, state: &mut State, leader: NodeId, bus: &mut Bus<'_>) {
    let gateway = &mut state.gateway;
    if !gateway.links.contains_key(&leader) {
        // It has only heard of this leader from others.
        if gateway.has_failed_to_reach(leader) {
            bus.publish(Topic::LeaderDeleted);
        }
    } else {
        dial_linked(ctx, gateway, leader, Note::ChecksLeader(leader), bus);
    }
}

/// Dials a silent peer that still has a link, for the same reason.
pub fn probe(ctx: &Context<ItChain>, state: &mut State, peer: NodeId, bus: &mut Bus<'_>) {
    if state.gateway.links.contains_key(&peer) {
        dial_linked(ctx, &mut state.gateway, peer, Note::ChecksPeer(peer), bus);
    }
}

/// If this dial fails, the link is dropped.
fn dial_linked(ctx: &Context<ItChain>, gateway: &mut Gateway, peer: NodeId, why: Note, bus: &mut Bus<'_>) {
    if gateway.dialling.insert(peer) {
        gateway.unreached.insert(peer, 0);
        bus.note(why);
        bus.out().connect(peer);
        bus.set_timer(Timer::Redial(peer), Delay::exactly(ctx.params.redial_ms));
    }
}

/// Closes a link's connections.
pub fn disconnect(peer: NodeId, link: Link, bus: &mut Bus<'_>) {
    for over in std::iter::once(link.used).chain(link.spare) {
        bus.out().disconnect(peer, over);
    }
}

/// Closes all connections to a peer and stops redialling it.
pub fn close(state: &mut State, peer: NodeId, bus: &mut Bus<'_>) {
    let Some(link) = state.gateway.links.remove(&peer) else {
        bus.note(Note::NotConnected(peer));
        return;
    };
    state.gateway.unreached.remove(&peer);
    if state.gateway.wanted.remove(&peer) {
        bus.out().save(Write::NotWanted(peer));
    }
    bus.cancel_timer(Timer::Redial(peer));
    disconnect(peer, link, bus);
    bus.note(Note::Closes(peer));
    bus.publish(Topic::ConnectionClosed { peer });
}

/// Handles the redial timer for a node whose dial failed or got no response.
pub fn redial(ctx: &Context<ItChain>, state: &mut State, peer: NodeId, bus: &mut Bus<'_>) {
    let gateway = &mut state.gateway;
    if gateway.links.contains_key(&peer) {
        gateway.unreached.remove(&peer);
    }
    if gateway.dialling.remove(&peer) && !gateway.links.contains_key(&peer) {
        dial_later(ctx, state, peer, bus);
    }
    if state.gateway.unreached.contains_key(&peer) {
        bus.publish(Topic::ConnectionDial(peer));
    }
    meeting::greet_again(ctx, state, peer, bus);
}

/// Schedules a redial. After repeated failures the node is removed from the peer table and the interval backs off.
fn dial_later(ctx: &Context<ItChain>, state: &mut State, peer: NodeId, bus: &mut Bus<'_>) {
    if state.gateway.links.contains_key(&peer) {
        return;
    }
    let unreached = &mut state.gateway.unreached;
    let tries = unreached.get(&peer).copied().unwrap_or(0).saturating_add(1);
    let Some(delay) = ctx.rules.redial_delay(&ctx.params, tries) else { return };
    unreached.insert(peer, tries);
    if tries == REDIALS_OFTEN + 1 {
        bus.note(Note::DialsMoreSeldom(peer));
        bus.publish(Topic::ConnectionClosed { peer });
    }
    bus.set_timer(Timer::Redial(peer), delay);
}

/// Schedules a redial after losing a connection that this node did not close.
fn dial_lost(ctx: &Context<ItChain>, state: &mut State, peer: NodeId, has_dialled: bool, bus: &mut Bus<'_>) {
    let gateway = &mut state.gateway;
    if !gateway.wanted.contains(&peer) || gateway.dialling.contains(&peer) {
        return;
    }
    let Some(delay) = ctx.rules.redial_delay_after_loss(&ctx.params, has_dialled) else { return };
    gateway.unreached.insert(peer, 0);
    bus.note(Note::DialsAgainLater(peer));
    bus.set_timer(Timer::Redial(peer), delay);
}

fn want(gateway: &mut Gateway, peer: NodeId, bus: &mut Bus<'_>) {
    if gateway.wanted.insert(peer) {
        bus.out().save(Write::Wanted(peer));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Timer;
    use crate::node::{Effect, Event, start};
    use crate::tests::fixture::{Bench, from, notes, sent};
    use consensus_lab_testing::bench::rules_without;

    #[test]
    fn invalid_connection_is_ignored() {
        let mut bench = Bench::leader(3, &[]);
        let before = bench.state.clone();
        let strange = Connection { dialler: NodeId(2), attempt: 0 };
        for (peer, over) in [(NodeId(0), from(0)), (NodeId(9), from(9)), (NodeId(1), strange)] {
            assert_eq!(notes(&bench.event(Event::Connected { peer, over })), [Note::EmptyConnection(peer)]);
        }
        assert_eq!(bench.state, before);
    }

    #[test]
    fn duplicate_connected_event_is_ignored() {
        let mut bench = Bench::leader(3, &[]);
        let before = bench.state.clone();
        let effects = bench.connect(1);
        assert_eq!((notes(&effects), sent(&effects)), (vec![Note::PeerExists(NodeId(1))], vec![]));
        assert_eq!(bench.state, before);
    }

    #[test]
    fn a_peer_is_lost_with_the_last_of_two_connections() {
        let mut bench = Bench::leader(3, &[]);
        let own = Connection { dialler: NodeId(0), attempt: 0 };
        bench.event(Event::Connected { peer: NodeId(1), over: own });
        assert_eq!(bench.state.gateway.links.get(&NodeId(1)), Some(&Link { used: own, spare: Some(from(1)) }));
        assert_eq!(notes(&bench.disconnect(1)), [Note::LosesSpare(NodeId(1))]);
        assert!(bench.state.peers.table().contains(&NodeId(1)));
        bench.event(Event::Disconnected { peer: NodeId(1), over: own });
        assert!(!bench.state.peers.table().contains(&NodeId(1)));
    }

    #[test]
    fn message_without_an_open_connection_is_dropped() {
        let mut bench = Bench::leader(3, &[]);
        bench.disconnect(1);
        assert_eq!(bench.ignores(1, Message::RequestPeerList), Note::NotConnected(NodeId(1)));
        let over = Some(Connection { dialler: NodeId(2), attempt: 7 });
        let event = Event::Message { from: NodeId(2), over, message: Message::RequestPeerList };
        assert_eq!(notes(&bench.event(event)), [Note::NotConnected(NodeId(2))], "an old connection does not count");
    }

    /// The redial delay for node 1, if these effects set one.
    fn waits_ms(effects: &[Effect<ItChain>]) -> Option<u32> {
        effects.iter().rev().find_map(|effect| match effect {
            Effect::SetTimer { timer: Timer::Redial(NodeId(1)), after } => Some(after.min_ms),
            _ => None,
        })
    }

    #[test]
    fn failed_dial_is_retried_indefinitely_with_backoff() {
        let mut bench = Bench::new(2, &[]);
        bench.ask("dial n1");
        let mut waits = Vec::new();
        for attempt in 0..12 {
            let over = Connection { dialler: NodeId(0), attempt };
            let left = bench.event(Event::Disconnected { peer: NodeId(1), over });
            let backs_off = notes(&left).contains(&Note::DialsMoreSeldom(NodeId(1)));
            assert_eq!(backs_off, attempt == u16::from(REDIALS_OFTEN), "{attempt}");
            waits.extend(waits_ms(&left));
            let again = notes(&bench.event(Event::Timer(Timer::Redial(NodeId(1)))));
            assert!(again.contains(&Note::Dials(NodeId(1))), "{attempt}");
        }
        assert_eq!(waits, [5, 5, 5, 5, 5, 10, 20, 20, 20, 20, 20, 20].map(|seconds| seconds * 1_000));
    }

    #[test]
    fn original_dialler_redials_first() {
        for (dialler, wait_ms) in [(0, 5_000), (1, 10_000)] {
            let mut bench = Bench::new(4, &[]);
            let over = Connection { dialler: NodeId(dialler), attempt: 0 };
            bench.event(Event::Connected { peer: NodeId(1), over });
            assert_eq!(waits_ms(&bench.event(Event::Disconnected { peer: NodeId(1), over })), Some(wait_ms));
            assert!(bench.disk.wanted.contains(&NodeId(1)) && !bench.disk.peers.contains(&NodeId(1)));
            let again = bench.event(Event::Timer(Timer::Redial(NodeId(1))));
            assert_eq!(notes(&again), [Note::Dials(NodeId(1))]);
            // After reconnecting, no redial remains scheduled.
            let own = Connection { dialler: NodeId(0), attempt: 1 };
            let there = bench.event(Event::Connected { peer: NodeId(1), over: own });
            assert!(there.contains(&Effect::CancelTimer(Timer::Redial(NodeId(1)))));
            assert_eq!((bench.state.gateway.unreached.len(), bench.state.gateway.dialling.len()), (0, 0));
        }
        let mut original = Bench::leader(4, &["redial"]);
        assert_eq!(waits_ms(&original.disconnect(1)), None);
    }

    #[test]
    fn explicitly_closed_peer_is_not_redialled() {
        let mut bench = Bench::leader(4, &[]);
        bench.ask("close n1");
        assert!(!bench.state.gateway.wanted.contains(&NodeId(1)) && !bench.disk.wanted.contains(&NodeId(1)));
        assert_eq!(notes(&bench.event(Event::Timer(Timer::Redial(NodeId(1))))), []);
    }

    #[test]
    fn restarted_node_redials_lost_peers() {
        let mut bench = Bench::leader(4, &[]);
        bench.disconnect(2);
        assert!(!bench.disk.peers.contains(&NodeId(2)));
        let dialled = |rules: crate::Rules| {
            let ctx = bench.ctx.clone().with_rules(rules);
            let effects: Vec<Effect<ItChain>> = start(&ctx, &bench.disk).1.into_iter().collect();
            let to = |effect: &Effect<ItChain>| if let Effect::Connect { to } = effect { Some(to.0) } else { None };
            effects.iter().filter_map(to).collect::<Vec<u16>>()
        };
        assert_eq!(dialled(rules_without(&[])), [1, 2, 3]);
        assert_eq!(dialled(rules_without(&["redial"])), [1, 3]);
    }
}
