//! The diagrams of the sockets: the tree of the latest broadcast, the chunk on the wire, and its socket's life cycle.

mod chunk;

use crate::adapter::socketed::{Note, Socketed};
use crate::answers::broadcast;
use crate::error::SocketError;
use crate::net::note::{BroadcastNote, NetNote};
use crate::node::NodeId;
use crate::socket::SocketState;
use crate::socket::note::SocketNote;
use crate::view::{Describe, Diagram, DiagramBody, DiagramPhase, RunView, Transit, TreeNode};
use crate::wire::Wire;
use crate::wire::decoded::{Decoded, decode};
use crate::wire::domain_message::{DomainMessage, Payload};

/// What each of the [`STATES`] means.
const MEANINGS: [&str; STATES.len()] = [
    "Its buffers are allocated.",
    "One dials, one accepts.",
    "Both send a signed hello.",
    "The peer’s hello is valid.",
    "The application is told.",
    "Chunks flow both ways.",
    "Something has failed.",
    "The rest is flushed.",
    "The connection is gone.",
];

type Run<'a, P> = RunView<'a, Socketed<P>>;

/// The states of a socket in the order in which it usually enters them.
const STATES: [SocketState; 9] = {
    use SocketState::{Authenticated, Authenticating, Closed, Closing, Connected, Connecting, Errored, Open, Opening};
    [Opening, Connecting, Authenticating, Authenticated, Connected, Open, Errored, Closing, Closed]
};

pub fn diagrams<P: Describe>(run: &Run<'_, P>) -> Vec<Diagram> {
    let rejection = rejection(run);
    let stream = rejection.map(|(piece, _)| piece).or_else(|| chunk::current_stream(&run.messages));
    let last_change = run.notes.iter().rev().find_map(|(_, node, note)| Some((*node, state_change(note)?.0)));
    let pair = stream.map(|transit| (transit.from, transit.to)).or(last_change);
    let wire = stream.and_then(|stream| {
        let end = |me, peer| (run.roster.name(me).to_owned(), state_word(run, me, peer).to_owned());
        chunk::diagram(
            &run.messages,
            stream,
            rejection.map(|(_, error)| error),
            end(stream.from, stream.to),
            end(stream.to, stream.from),
        )
    });
    [tree(run), wire, pair.map(|(one, other)| life_cycle(run, one, other))].into_iter().flatten().collect()
}

/// The latest delivery and the error, if it has made its receiver reject a chunk.
fn rejection<'a, P: Describe>(run: &'a Run<'_, P>) -> Option<(&'a Transit<&'a Wire>, SocketError)> {
    let mut delivered = run.messages.iter().rev().filter(|transit| transit.is_delivered);
    let last = delivered.next()?;
    // Notes have a time but no step, so what follows a rejection may be about another delivery of that instant.
    let is_alone = delivered.next().is_none_or(|it| (it.to, it.arrival_ms) != (last.to, last.arrival_ms));
    for (_, _, note) in
        run.notes.iter().rev().take_while(|(at_ms, node, _)| (*at_ms, *node) == (last.arrival_ms, last.to))
    {
        let Note::Net(NetNote::Socket { peer, note, .. }) = note else { continue };
        match note {
            SocketNote::RejectsChunk(error) if *peer == last.from => return Some((last, *error)),
            SocketNote::Delivers { .. } | SocketNote::TakesPart { .. } if !is_alone => return None,
            _ => {}
        }
    }
    None
}

/// The peer and the new state, if the note says that a socket changed its state.
fn state_change<P: Describe>(note: &Note<P>) -> Option<(NodeId, SocketState)> {
    match note {
        Note::Net(NetNote::Socket { peer, note: SocketNote::Becomes { to, .. }, .. }) => Some((*peer, *to)),
        _ => None,
    }
}

/// The state of a node's newest socket with a peer, or `"down"` if the node does not run.
fn state_word<P: Describe>(run: &Run<'_, P>, me: NodeId, peer: NodeId) -> &'static str {
    let Some(node) = run.nodes.iter().find(|node| node.me == me) else { return "down" };
    node.state.net.sockets_with(peer).last().map_or(SocketState::Closed, |pooled| pooled.socket.state()).word()
}

fn life_cycle<P: Describe>(run: &Run<'_, P>, one: NodeId, other: NodeId) -> Diagram {
    let ends = [(one.min(other), one.max(other)), (one.max(other), one.min(other))];
    let entered = ends.map(|(me, peer)| {
        let mut times = [None; STATES.len()];
        for (at_ms, _, note) in run.notes.iter().filter(|(_, node, _)| *node == me) {
            let Some((_, state)) = state_change(note).filter(|(with, _)| *with == peer) else { continue };
            if state == SocketState::Opening {
                times = [None; STATES.len()];
            }
            times.iter_mut().zip(STATES).filter(|(_, of)| *of == state).for_each(|(time, _)| *time = Some(*at_ms));
        }
        times
    });
    let name = |(me, _): &(NodeId, NodeId)| run.roster.name(*me).to_owned();
    let is_open = ends.iter().any(|(me, peer)| state_word(run, *me, *peer) == SocketState::Open.word());
    let phases = STATES.iter().enumerate().map(|(place, state)| {
        let here = ends.iter().filter(|(me, peer)| state_word(run, *me, *peer) == state.word());
        let here: Vec<String> = here.map(name).collect();
        let entered_ms: Vec<_> = entered.iter().map(|times| times[place]).collect();
        // The handshake of an old socket is no longer in the history.
        let is_reached = !here.is_empty() || entered_ms.iter().any(Option::is_some) || (is_open && state.is_opening());
        DiagramPhase { title: state.word(), help: MEANINGS[place].to_owned(), here, is_reached, entered_ms }
    });
    Diagram {
        title: "Socket life cycle".to_owned(),
        note: String::new(),
        body: DiagramBody::Phases { nodes: ends.iter().map(name).collect(), phases: phases.collect() },
    }
}

/// The tree of the latest broadcast. A node's parent is the sender of its first copy.
fn tree<P: Describe>(run: &Run<'_, P>) -> Option<Diagram> {
    let notes = run.notes.iter().filter_map(|(_, node, note)| match note {
        Note::Net(NetNote::Broadcast(note)) => Some((*node, note)),
        _ => None,
    });
    let id = notes.clone().rev().find_map(|(_, note)| match note {
        BroadcastNote::Broadcasts { id, .. } => Some(*id),
        _ => None,
    })?;
    let name = |node: NodeId| run.roster.name(node).to_owned();
    let mut nodes = vec![TreeNode { name: name(id.source), parent: None, is_reached: true }];
    let mut add = |node: NodeId, parent: Option<NodeId>, is_reached: bool| {
        if nodes.iter().all(|known| known.name != run.roster.name(node)) {
            nodes.push(TreeNode { name: name(node), parent: parent.map(name), is_reached });
        }
    };
    let mut copies = 0;
    for (node, note) in notes {
        if let BroadcastNote::Hears { id: heard, from, .. } = note
            && *heard == id
        {
            copies += 1;
            add(node, Some(*from), true);
        }
    }
    for transit in run.messages.iter().filter(|transit| !transit.is_delivered) {
        if let Decoded::Chunk { domain: Some(DomainMessage { broadcast, payload: Payload::Text(_), .. }), .. } =
            decode(transit.message)
            && broadcast == Some(id)
        {
            add(transit.to, Some(transit.from), false);
        }
    }
    run.roster.ids().for_each(|node| add(node, None, false));
    let reached = nodes.iter().filter(|node| node.is_reached).count();
    let noun = if copies == 1 { "copy" } else { "copies" };
    Some(Diagram {
        title: format!("Broadcast {}", broadcast(id, run.roster)),
        note: format!("{reached} of {} nodes have it, after {copies} {noun}", nodes.len()),
        body: DiagramBody::Tree { nodes },
    })
}
