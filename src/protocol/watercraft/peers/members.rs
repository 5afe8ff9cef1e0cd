//! Updates to the peer table and the host. All such changes go through this module, which keeps the timers, the address
//! book and the host consistent.

use crate::node::{Connection, Context, Effects, NodeId};

use crate::WaterCraft;
use crate::addresses::address_book::remember;
use crate::message::RegisterReport;
use crate::message::{Message, Timer};
use crate::note::Note;
use crate::params::HostPolicy;
use crate::state::{Meeting, PEERS_MAX, Peer, Phase, Previously, Role, State};

/// Whether a new host and its peers have just met or already knew each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Acquaintance {
    Fresh,
    Old,
}

/// Adds `nodes`, which must be sorted, as peers. Skips known nodes, this node itself, and any beyond [`PEERS_MAX`].
pub fn add_peers(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    nodes: &[NodeId],
    meeting: Meeting,
    connection: Option<Connection>,
    out: &mut Effects<WaterCraft>,
) {
    let capacity_left = PEERS_MAX - state.peers_len();
    let is_new = |node: &NodeId| *node != ctx.me && !state.knows(*node);
    let added: Vec<NodeId> = nodes.iter().copied().filter(is_new).take(capacity_left).collect();
    let is_host = state.role(ctx.me) == Role::Host;
    let waits_for_ping = is_host && state.peers().any(|(_, peer)| peer.is_passed_over);
    let (passed_over, others): (Vec<NodeId>, Vec<NodeId>) = added.iter().partition(|node| {
        is_host
            && state.prefers(&ctx.roster, **node, ctx.me)
            && ctx.rules.passes_over(state.policy, meeting, waits_for_ping)
    });
    let peer = Peer { connection, second: None, meeting, is_passed_over: false, is_stranger: connection.is_some() };
    state.add_peers(&others, &peer);
    state.add_peers(&passed_over, &Peer { is_passed_over: true, ..peer });
    for &node in &added {
        remember(state, node, out);
    }
    passed_over.iter().for_each(|node| out.note(Note::PassesOver(*node)));

    let better = |best, node: &NodeId| if state.prefers(&ctx.roster, *node, best) { *node } else { best };
    let best = others.iter().fold(state.host, better);
    if state.policy != HostPolicy::KeepFirst {
        set_host(ctx, state, best, Acquaintance::Fresh, out);
    }
    if state.role(ctx.me) == Role::Host {
        added.iter().for_each(|node| out.set_timer(Timer::Silent(*node), ctx.params.ping_timeout()));
    }
}

/// Removes a peer, and chooses a new host if that peer was the host.
pub fn remove(ctx: &Context<WaterCraft>, state: &mut State, node: NodeId, out: &mut Effects<WaterCraft>) {
    if state.remove_peer(node).is_none() {
        return;
    }
    out.cancel_timer(Timer::Silent(node));
    if node == state.host {
        let best = state.best_host(ctx);
        set_host(ctx, state, best, Acquaintance::Old, out);
    }
}

/// Removes a peer and closes the connections to it.
pub fn disconnect_and_remove(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    node: NodeId,
    out: &mut Effects<WaterCraft>,
) {
    let Some(peer) = state.peer(node) else { return };
    for connection in [peer.connection, peer.second].into_iter().flatten() {
        out.disconnect(node, connection);
    }
    remove(ctx, state, node, out);
}

/// Changes the host. Starts monitoring it, unless this node becomes host itself.
pub fn set_host(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    host: NodeId,
    acquaintance: Acquaintance,
    out: &mut Effects<WaterCraft>,
) {
    let before = state.host;
    if host == before {
        return;
    }
    state.host = host;
    state.acknowledged = None;
    state.replaced.clear_accusations();
    if state.phase != Phase::Settled {
        return;
    }
    if before == ctx.me {
        // Peers that this node did not yield to as host are eligible again, and may outrank the new host.
        resign(state, out);
        if state.policy != HostPolicy::KeepFirst {
            state.host = state.best_host(ctx);
        }
    } else {
        out.cancel_timer(Timer::Silent(before));
        state.silent.remove(&before);
    }
    let host = state.host;
    if host == ctx.me {
        out.note(Note::BecomesHost { before });
        // Its next tick will not see that it has been a member, and so will not take over.
        if state.previously == Previously::Host && ctx.rules.resumes_watching() {
            state.peers().for_each(|(node, _)| out.set_timer(Timer::Silent(node), ctx.params.ping_timeout()));
        }
    } else {
        out.note(Note::TakesForHost { host, before });
        watch_host(ctx, state, acquaintance, out);
        send_list_to_host(ctx, state, out);
    }
}

/// Sends a member's peer list to its host, which replies with its own if they differ.
pub fn send_list_to_host(ctx: &Context<WaterCraft>, state: &State, out: &mut Effects<WaterCraft>) {
    if ctx.rules.shows_list() {
        send(state, state.host, Message::Peers(state.list()), out);
    }
}

/// Completes joining or founding a network, and takes on the role of member or host.
pub fn settle(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    if state.phase != Phase::Settled {
        state.ticks_since_redial = 0;
        state.ticks_dialling = 0;
    }
    state.phase = Phase::Settled;
    state.previously = Previously::New;
    if state.host != ctx.me {
        out.note(Note::TakesForHost { host: state.host, before: ctx.me });
        watch_host(ctx, state, Acquaintance::Fresh, out);
        return;
    }
    out.note(Note::BecomesHost { before: ctx.me });
    let peers: Vec<NodeId> = state.peers().map(|(node, _)| node).collect();
    peers.into_iter().for_each(|node| out.set_timer(Timer::Silent(node), ctx.params.ping_timeout()));
    if let Some(greeting) = ctx.rules.greeting(|| Message::Peers(state.list())) {
        broadcast(state, &greeting, None, out);
    }
}

/// Recomputes the host if the policy parameter has changed.
pub fn apply_policy(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    if state.policy == ctx.params.host {
        return;
    }
    state.policy = ctx.params.host;
    if state.policy != HostPolicy::KeepFirst {
        clear_passed_over(state);
        let best = state.best_host(ctx);
        set_host(ctx, state, best, Acquaintance::Fresh, out);
    }
}

/// Resets the ping timeout of a monitored peer.
pub fn reset_ping_timeout(ctx: &Context<WaterCraft>, state: &mut State, peer: NodeId, out: &mut Effects<WaterCraft>) {
    state.silent.remove(&peer);
    out.set_timer(Timer::Silent(peer), ctx.params.ping_timeout());
}

/// Dials a node, unless a dial is already in progress.
pub fn dial(state: &mut State, node: NodeId, out: &mut Effects<WaterCraft>) {
    if state.dialling.insert(node) {
        out.connect(node);
    }
}

/// Sends on the active connection to a peer. Returns `false` if none is open.
pub fn send(state: &State, to: NodeId, message: Message, out: &mut Effects<WaterCraft>) -> bool {
    let Some(over) = state.connection(to) else { return false };
    send_over(state, (to, over), message, out);
    true
}

/// Sends to all connected peers except `but`. Returns the number of messages sent.
pub fn broadcast(state: &State, message: &Message, but: Option<NodeId>, out: &mut Effects<WaterCraft>) -> u32 {
    let mut sent = 0;
    for target in state.open().filter(|(node, _)| Some(*node) != but) {
        send_over(state, target, message.clone(), out);
        sent += 1;
    }
    sent
}

/// Sends on a specific connection. A peer list is preceded by the replacement counts, which the receiver needs to
/// compute the host.
pub fn send_over(state: &State, (to, over): (NodeId, Connection), message: Message, out: &mut Effects<WaterCraft>) {
    if matches!(message, Message::Peers(_) | Message::Intro { .. })
        && let Some(counts) = state.replaced.counts()
    {
        out.send_over(to, over, Message::Replaced(counts));
    }
    out.send_over(to, over, message);
}

/// A ping with the digests of this node's peer list and register.
pub fn ping(state: &State) -> Message {
    Message::Ping { listed: state.listed_digest(), register: RegisterReport::of_digest(state.register.digest()) }
}

/// Whether this id has been assigned to a node in this run.
pub fn exists(ctx: &Context<WaterCraft>, node: NodeId) -> bool {
    node.index() < ctx.roster.len()
}

/// Stops monitoring all peers when this node ceases to be host.
fn resign(state: &mut State, out: &mut Effects<WaterCraft>) {
    state.silent.clear();
    state.peers().for_each(|(node, _)| out.cancel_timer(Timer::Silent(node)));
    clear_passed_over(state);
}

fn clear_passed_over(state: &mut State) {
    let passed_over: Vec<NodeId> =
        state.peers().filter(|(_, peer)| peer.is_passed_over).map(|(node, _)| node).collect();
    passed_over.into_iter().for_each(|node| state.change_peer(node, |peer| peer.is_passed_over = false));
}

fn watch_host(ctx: &Context<WaterCraft>, state: &mut State, acquaintance: Acquaintance, out: &mut Effects<WaterCraft>) {
    if ctx.rules.gives_new_host_time(acquaintance) {
        reset_ping_timeout(ctx, state, state.host, out);
    } else {
        state.silent.insert(state.host);
    }
}
