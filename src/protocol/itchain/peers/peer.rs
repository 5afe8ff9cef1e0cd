//! The peer component: membership and discovery. A node sends its peer table over each new connection and dials the
//! unknown nodes in the tables that it receives.

use crate::ItChain;
use crate::bus::Bus;
use crate::bus::topic::Topic;
use crate::collections::SortedSet;
use crate::ledger::disk::Write;
use crate::message::{LIST_MAX, Leader, Listed, Message, PlTable, TERM_MAX, TableError, Timer};
use crate::node::{Connection, Context, Delay, NodeId};
use crate::note::Note;
use crate::state::{Phase, State};

use super::gateway::exists;
use super::known::{others, table_of};
use super::{election, meeting};

/// Adds the remote end of a new connection to the peer table.
pub fn connection_created(
    ctx: &Context<ItChain>,
    state: &mut State,
    peer: NodeId,
    over: Connection,
    bus: &mut Bus<'_>,
) {
    let was_dialled = over.dialler == peer;
    if state.peers.insert(peer) {
        bus.note(Note::SavesPeer(peer));
        bus.out().save(Write::Peer(peer));
        bus.publish(Topic::PeerCreated(peer));
    } else {
        bus.note(Note::PeerExists(peer));
    }
    if ctx.rules.leads_when_connected(was_dialled, state.peers.leader) {
        bus.note(Note::LeadsOnFirstDial);
        election::follow(ctx, state, Leader { term: ctx.rules.first_term(), node: ctx.me }, bus);
    }
    bus.deliver(peer, Message::Table(table_of(state)));
    if ctx.rules.asks_for_leader(state.peers.leader) {
        bus.deliver(peer, Message::RequestLeader);
    }
    if ctx.rules.announces(was_dialled, state.gateway.dialling.contains(&peer)) {
        bus.deliver_all(&others(ctx, state, peer), &Message::Node(Listed::of(peer)));
    }
    if meeting::is_trusted(ctx, state, (peer, over)) {
        continue_joining(state, peer, bus);
    }
    if !was_dialled && !state.peers.has_joined {
        state.peers.has_joined = true;
        bus.publish(Topic::NetworkJoined);
    }
    gossip_later(ctx, bus);
}

/// Removes the remote end of a closed connection from the peer table.
pub fn connection_closed(ctx: &Context<ItChain>, state: &mut State, peer: NodeId, bus: &mut Bus<'_>) {
    if !ctx.rules.deletes_the_gone() || !state.peers.remove(peer) {
        return;
    }
    bus.note(Note::DeletesPeer(peer));
    bus.out().save(Write::NoPeer(peer));
    bus.publish(Topic::PeerDeleted(peer));
    if state.leader() == Some(peer) {
        bus.publish(Topic::LeaderDeleted);
    }
}

/// Joins a network by dialling `through` and, once connected, requesting its peer list.
pub fn join(state: &mut State, through: NodeId, bus: &mut Bus<'_>) {
    state.peers.joining.insert(through);
    bus.publish(Topic::ConnectionDial(through));
}

/// Requests the peer list of a node that has turned out to be of this network, if this one joins through it.
pub fn continue_joining(state: &mut State, peer: NodeId, bus: &mut Bus<'_>) {
    if state.peers.joining.remove(&peer) {
        bus.deliver(peer, Message::RequestPeerList);
    }
}

/// Handles a message addressed to this component.
pub fn receive(ctx: &Context<ItChain>, state: &mut State, from: NodeId, message: &Message, bus: &mut Bus<'_>) {
    match message {
        Message::Table(table) => receive_table(ctx, state, from, table, bus),
        Message::Node(listed) => match check(ctx, std::slice::from_ref(listed)) {
            Ok(()) => dial_unknown(ctx, state, &[*listed], bus),
            Err(why) => bus.note(Note::BadTable { from, why }),
        },
        Message::RequestPeerList => bus.deliver(from, Message::PeerList(table_of(state).peers)),
        Message::PeerList(list) => match check(ctx, list) {
            Ok(()) => dial_all(ctx, state, list, bus),
            Err(why) => bus.note(Note::BadTable { from, why }),
        },
        Message::RequestLeader => match state.peers.leader {
            Some(leader) => bus.deliver(from, Message::LeaderDelivery(leader)),
            None => bus.note(Note::KnowsNoLeader(from)),
        },
        Message::LeaderDelivery(leader) => receive_leader(ctx, state, from, *leader, bus),
        Message::PullTable => bus.deliver(from, Message::Table(table_of(state))),
        Message::RequestVote { term } => election::request_vote(ctx, state, from, *term, bus),
        Message::VoteLeader { term } => election::vote_leader(ctx, state, from, *term, bus),
        Message::UpdateLeader(leader) => election::update_leader(ctx, state, from, *leader, bus),
        Message::Standing { leader: Some(leader), .. }
            if state.peers.leader != Some(*leader) && state.peers.table().contains(&from) =>
        {
            election::handle_reported_leader(ctx, state, from, *leader, bus);
        }
        _ => {}
    }
}

/// Handles the gossip timer by pushing the peer table to the next neighbours.
pub fn gossip(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    let peers = others(ctx, state, ctx.me);
    if peers.is_empty() {
        return;
    }
    // Keep the timer running even if the rule is off, so that switching it on takes effect in an idle network.
    gossip_later(ctx, bus);
    let Some(neighbours) = ctx.rules.neighbours(&peers, state.peers.turn as usize) else {
        bus.note(Note::PushesNothing);
        return;
    };
    for to in neighbours {
        bus.deliver(to, Message::Table(table_of(state)));
        bus.publish(Topic::TablePushed(to));
        bus.note(Note::PushesTable(to));
    }
    if peers.len() == 1 {
        // A node with a single peer is nearly isolated, so it also pulls that peer's table.
        bus.deliver(peers[0], Message::PullTable);
    }
    state.peers.turn = state.peers.turn.wrapping_add(1);
}

fn gossip_later(ctx: &Context<ItChain>, bus: &mut Bus<'_>) {
    bus.set_timer(Timer::Gossip, Delay::exactly(ctx.params.gossip_ms));
}

fn receive_table(ctx: &Context<ItChain>, state: &mut State, from: NodeId, table: &PlTable, bus: &mut Bus<'_>) {
    if let Err(why) = check(ctx, &table.peers).and_then(|()| check_leader(table)) {
        bus.note(Note::BadTable { from, why });
        return;
    }
    let own = (state.peers.leader, state.peers.size());
    let theirs = (table.leader, u32::try_from(table.peers.len()).unwrap_or(u32::MAX));
    match table.leader {
        Some(leader) if is_lost(state, from, leader) => bus.note(Note::HasLost { from, leader: leader.node }),
        // Its own leader is superseded. Passing the other on would keep a crashed leader alive as a rumour.
        Some(leader) if ctx.rules.adopts(&ctx.roster, own, theirs) && is_known_lost(ctx, state, leader) => {
            bus.note(Note::HasLost { from, leader: leader.node });
            bus.publish(Topic::LeaderDeleted);
        }
        Some(leader) if ctx.rules.adopts(&ctx.roster, own, theirs) => {
            bus.note(Note::AdoptsLeader { from, leader: leader.node });
            election::follow_and_announce(ctx, state, leader, from, bus);
        }
        _ => {
            bus.note(Note::KeepsLeader { from, leader: state.leader() });
            bus.publish(Topic::LeaderUpdated);
        }
    }
    dial_unknown(ctx, state, &table.peers, bus);
}

/// Whether a leaderless node is hearing of a leader that it cannot reach. The report may predate that leader's crash,
/// so the node accepts the leader only after reconnecting to it.
fn is_lost(state: &State, from: NodeId, leader: Leader) -> bool {
    state.peers.phase != Phase::Normal && leader.node != from && !state.peers.table().contains(&leader.node)
}

/// Whether this node has removed a leader from its table, and has failed to dial it since.
fn is_known_lost(ctx: &Context<ItChain>, state: &State, leader: Leader) -> bool {
    ctx.rules.checks_leader()
        && !state.peers.table().contains(&leader.node)
        && state.gateway.has_failed_to_reach(leader.node)
}

fn receive_leader(ctx: &Context<ItChain>, state: &mut State, from: NodeId, leader: Leader, bus: &mut Bus<'_>) {
    if !state.peers.table().contains(&leader.node) || leader.term > TERM_MAX {
        bus.note(Note::UnknownLeader { from, leader: leader.node });
    } else if state.peers.leader.is_none_or(|own| ctx.rules.is_newer(leader.term, own.term)) {
        bus.note(Note::AdoptsLeader { from, leader: leader.node });
        election::follow(ctx, state, leader, bus);
    } else {
        bus.note(Note::KeepsLeader { from, leader: state.leader() });
    }
}

fn check(ctx: &Context<ItChain>, list: &[Listed]) -> Result<(), TableError> {
    if list.is_empty() {
        return Err(TableError::Empty);
    }
    if list.len() > LIST_MAX {
        return Err(TableError::TooLong);
    }
    let mut seen = SortedSet::new();
    for listed in list {
        let id = listed.id.ok_or(TableError::EmptyId)?;
        let address = listed.address.ok_or(TableError::EmptyAddress)?;
        if !exists(ctx, id) || address != id {
            return Err(TableError::UnknownNode);
        }
        if !seen.insert(id) {
            return Err(TableError::ListedTwice(id));
        }
    }
    Ok(())
}

fn check_leader(table: &PlTable) -> Result<(), TableError> {
    let Some(leader) = table.leader else { return Ok(()) };
    if leader.term > TERM_MAX {
        return Err(TableError::NoTerm);
    }
    let is_listed = table.peers.iter().any(|listed| listed.id == Some(leader.node));
    if is_listed { Ok(()) } else { Err(TableError::UnknownLeader) }
}

fn dial_unknown(ctx: &Context<ItChain>, state: &State, list: &[Listed], bus: &mut Bus<'_>) {
    if ctx.rules.dials_unknown() {
        dial_all(ctx, state, list, bus);
    }
}

fn dial_all(ctx: &Context<ItChain>, state: &State, list: &[Listed], bus: &mut Bus<'_>) {
    for node in list.iter().filter_map(|listed| listed.id) {
        if node != ctx.me && !state.peers.table().contains(&node) && !meeting::has_refused(ctx, state, node) {
            bus.publish(Topic::ConnectionDial(node));
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::bus::topic::TopicName;
    use crate::tests::fixture::{Bench, notes, sent, topics};

    #[test]
    fn sent_table_includes_a_leader_that_is_not_yet_a_peer() {
        let mut bench = Bench::new(4, &[]);
        bench.connect(1);
        bench.connect(2);
        let leader = Some(Leader { term: 2, node: NodeId(3) });
        let peers = [1, 3].map(|node| Listed::of(NodeId(node)));
        let effects = bench.receive(1, Message::Table(PlTable { leader, peers: Arc::from(peers) }));
        assert_eq!(bench.state.peers.leader, leader);
        let forwarded = sent(&effects).into_iter().find(|(to, _)| *to == 2).expect("node 2 hears of it");
        let Message::Table(table) = forwarded.1 else { panic!("expected a table, got {:?}", forwarded.1) };
        assert_eq!(check_leader(&table), Ok(()));
        assert_eq!(bench.state.peers.size(), 3, "it is not a peer yet");
    }

    /// A table message with the given leader, as `(term, node)`, and peers.
    fn table(leader: Option<(u64, u16)>, peers: &[u16]) -> Message {
        let leader = leader.map(|(term, node)| Leader { term, node: NodeId(node) });
        Message::Table(PlTable { leader, peers: peers.iter().map(|node| Listed::of(NodeId(*node))).collect() })
    }

    #[test]
    fn new_peer_is_persisted_and_receives_the_table() {
        let mut bench = Bench::new(4, &[]);
        let effects = bench.connect(1);
        let Message::Table(first) = &sent(&effects)[0].1 else { panic!("the table comes first") };
        assert_eq!((first.leader, first.peers.len()), (Some(Leader { term: 1, node: NodeId(0) }), 2));
        assert!(bench.disk.peers.contains(&NodeId(1)));
        let effects = bench.connect(2);
        let newcomer = Message::Node(Listed::of(NodeId(2)));
        assert!(sent(&effects).contains(&(1, newcomer.clone())), "the new node is announced to the existing peer");
        assert!(
            !sent(&Bench::leader(3, &["announce_newcomers"]).connect(3))
                .iter()
                .any(|(_, message)| *message == newcomer)
        );
    }

    #[test]
    fn original_design_adopts_the_leader_of_the_larger_table() {
        let off = ["leader_by_term", "tie_smaller_leader", "spread_leader"];
        for (peers, expected) in [(&[0, 1][..], 0), (&[0, 1, 2], 1)] {
            let mut bench = Bench::new(4, &off);
            bench.connect(1);
            let effects = bench.receive(1, table(Some((1, 1)), peers));
            assert_eq!(bench.state.leader(), Some(NodeId(expected)), "{peers:?}");
            let dials = notes(&effects).iter().filter(|note| matches!(note, Note::Dials(_))).count();
            assert_eq!(dials, peers.len() - 2, "unknown nodes are dialled");
            assert!(topics(&effects).contains(&TopicName::LeaderUpdated), "it is published in both cases");
        }
    }

    #[test]
    fn invalid_peer_list_is_rejected_in_every_message_kind() {
        let bad = |id: Option<u16>, address: Option<u16>| Listed { id: id.map(NodeId), address: address.map(NodeId) };
        let cases = [
            (bad(None, Some(1)), TableError::EmptyId),
            (bad(Some(1), None), TableError::EmptyAddress),
            (bad(Some(1), Some(2)), TableError::UnknownNode),
            (bad(Some(77), Some(77)), TableError::UnknownNode),
        ];
        for (listed, why) in cases {
            let mut bench = Bench::leader(3, &[]);
            let expected = Note::BadTable { from: NodeId(1), why };
            assert_eq!(bench.ignores(1, Message::Node(listed)), expected);
            assert_eq!(bench.ignores(1, Message::PeerList([listed].into())), expected);
            assert_eq!(bench.ignores(1, Message::Table(PlTable { leader: None, peers: [listed].into() })), expected);
        }
        let mut bench = Bench::leader(3, &[]);
        let long = Message::PeerList(vec![Listed::of(NodeId(1)); LIST_MAX + 1].into());
        assert_eq!(bench.ignores(1, long), Note::BadTable { from: NodeId(1), why: TableError::TooLong });
        assert_eq!(
            bench.ignores(1, Message::PeerList([].into())),
            Note::BadTable { from: NodeId(1), why: TableError::Empty }
        );
        let senseless = table(Some((TERM_MAX + 1, 1)), &[0, 1]);
        assert_eq!(bench.ignores(1, senseless), Note::BadTable { from: NodeId(1), why: TableError::NoTerm });
    }

    #[test]
    fn requests_are_answered_unless_the_leader_is_unknown() {
        let mut bench = Bench::leader(3, &[]);
        let list: Arc<[Listed]> = [0, 1, 2].map(|node| Listed::of(NodeId(node))).into();
        assert_eq!(sent(&bench.receive(1, Message::RequestPeerList)), [(1, Message::PeerList(list))]);
        assert_eq!(sent(&bench.receive(1, Message::PullTable)), [(1, Message::Table(table_of(&bench.state)))]);
        let leader = Leader { term: 1, node: NodeId(0) };
        assert_eq!(sent(&bench.receive(1, Message::RequestLeader)), [(1, Message::LeaderDelivery(leader))]);
        bench.state.peers.leader = None;
        assert_eq!(bench.ignores(1, Message::RequestLeader), Note::KnowsNoLeader(NodeId(1)));
    }

    #[test]
    fn reported_leader_is_adopted_only_if_known_and_there_is_none() {
        let mut bench = Bench::leader(3, &[]);
        let delivery = |node| Message::LeaderDelivery(Leader { term: 1, node: NodeId(node) });
        let keeps = Note::KeepsLeader { from: NodeId(1), leader: Some(NodeId(0)) };
        assert_eq!(bench.ignores(1, delivery(2)), keeps);
        bench.state.peers.leader = None;
        let unknown = Note::UnknownLeader { from: NodeId(1), leader: NodeId(9) };
        assert_eq!(bench.ignores(1, delivery(9)), unknown);
        bench.receive(1, delivery(2));
        assert_eq!(bench.state.leader(), Some(NodeId(2)));
    }

    #[test]
    fn disconnect_removes_the_peer_and_clears_it_as_leader() {
        let mut bench = Bench::follower(6, &[]);
        let effects = bench.disconnect(3);
        assert!(notes(&effects).contains(&Note::DeletesPeer(NodeId(3))));
        assert!(topics(&effects).contains(&TopicName::PeerDeleted));
        assert!(!topics(&effects).contains(&TopicName::LeaderDeleted));
        assert_eq!(bench.state.leader(), Some(NodeId(1)));
        assert!(!bench.disk.peers.contains(&NodeId(3)));
        let before = bench.state.clone();
        assert_eq!(notes(&bench.disconnect(3)), [Note::IsDoneWith(NodeId(3))]);
        assert_eq!(bench.state, before, "a duplicate changes nothing");
        assert!(topics(&bench.disconnect(1)).contains(&TopicName::LeaderDeleted));
        assert_eq!(bench.state.leader(), None);
    }
}
