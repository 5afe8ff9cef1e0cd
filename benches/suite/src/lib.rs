//! Fixtures for the benchmarks. [`Ring`] is a trivial protocol that exposes the simulator's own overhead: each node has
//! one timer, and sends a datagram to the next node whenever it fires.

pub mod raft_cluster;
#[cfg(feature = "raft-rs")]
pub mod raft_rs_cluster;
pub mod socket_pair;

use consensus_lab::node::{Context, Delay, Effects, Event, KeyFields, NodeId, Protocol};
use consensus_lab_sim::world::{Action, World, WorldConfig};

/// The minimum and maximum delay between a node's datagrams, in milliseconds.
const WAIT_MS: (u32, u32) = (50, 150);

/// A protocol in which each node periodically sends a datagram to the next.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Ring;

impl Protocol for Ring {
    /// The number of datagrams received.
    type State = u64;
    type Durable = ();
    type Message = u64;
    type Timer = ();
    type Request = ();
    type Applied = ();
    type Rules = ();
    type Params = ();
    type Note = ();
    type Observer = ();

    fn start(_: &Context<Self>, _: &(), out: &mut Effects<Self>) -> u64 {
        out.set_timer((), Delay::between(WAIT_MS.0, WAIT_MS.1));
        0
    }

    fn on_event(ctx: &Context<Self>, heard: &mut u64, event: Event<Self>, out: &mut Effects<Self>) {
        match event {
            Event::Timer(()) => {
                let next = (ctx.me.index() + 1) % ctx.roster.len();
                out.send(NodeId(u16::try_from(next).expect("node ids fit in u16")), *heard);
                out.set_timer((), Delay::between(WAIT_MS.0, WAIT_MS.1));
            }
            Event::Message { .. } => *heard += 1,
            Event::Connected { .. } | Event::Disconnected { .. } | Event::Request(()) => {}
        }
    }

    fn key_fields(_: &u64) -> KeyFields {
        KeyFields::default()
    }
}

/// The actions that spawn `nodes` nodes, named `n0`, `n1` and so on.
pub fn cluster<P: Protocol>(nodes: u16) -> impl Iterator<Item = Action<P>> {
    let members: Vec<NodeId> = (0..nodes).map(NodeId).collect();
    (0..nodes).map(move |number| {
        // The first starts alone; each other joins through it. Protocols with a fixed membership read the cluster.
        let contact = (number > 0).then_some(NodeId(0));
        Action::Spawn { name: format!("n{number}"), contact, cluster: members.clone() }
    })
}

/// A world with `nodes` newly spawned nodes.
pub fn world<P: Protocol>(nodes: u16, beginning: WorldConfig<P>) -> World<P> {
    let mut world = World::new(beginning);
    for spawn in cluster(nodes) {
        world.apply(0, spawn).expect("the names differ and are within the bound");
    }
    world
}
