//! A test harness that drives a single node and returns the effects of each step.

use crate::bus::topic::TopicName;
use crate::node::NodeId;
use crate::node::{Answer, Connection, Effect, start, step};
use crate::presentation::script;
use crate::*;
use consensus_lab_testing::bench::{self, answer, roster, rules_without, save};

pub use consensus_lab_testing::bench::sent;

/// One node of a network, without the others.
#[derive(Clone)]
pub struct Bench {
    pub ctx: Context<ItChain>,
    pub state: State,
    pub disk: Durable,
}

impl Bench {
    /// The first of `nodes` nodes, just booted, with the default rules except those in `off`.
    pub fn new(nodes: u16, off: &[&str]) -> Self {
        let ctx = Context::from_settings(
            NodeId(0),
            (0..nodes).map(NodeId).collect(),
            Arc::new(roster(nodes)),
            rules_without(off),
            Params::default(),
        );
        let (state, out) = start(&ctx, &Durable::default());
        let mut bench = Self { ctx, state, disk: Durable::default() };
        save(&out.into_iter().collect::<Vec<_>>(), &mut bench.disk);
        bench
    }

    /// A node that all others have dialled, and that leads in term 1.
    pub fn leader(nodes: u16, off: &[&str]) -> Self {
        let mut bench = Self::new(nodes, off);
        for peer in 1..nodes {
            bench.connect(peer);
        }
        bench
    }

    /// A fully connected node that follows node 1 in term 2.
    pub fn follower(nodes: u16, off: &[&str]) -> Self {
        let mut bench = Self::leader(nodes, off);
        bench.receive(1, Message::UpdateLeader(Leader { term: 2, node: NodeId(1) }));
        assert_eq!(bench.state.leader(), Some(NodeId(1)));
        bench
    }

    /// Opens an inbound connection from `peer`.
    pub fn connect(&mut self, peer: u16) -> Vec<Effect<ItChain>> {
        self.event(Event::Connected { peer: NodeId(peer), over: from(peer) })
    }

    /// Closes the connection from the peer's side.
    pub fn disconnect(&mut self, peer: u16) -> Vec<Effect<ItChain>> {
        self.event(Event::Disconnected { peer: NodeId(peer), over: from(peer) })
    }

    /// Handles an event and returns the effects.
    pub fn event(&mut self, event: Event<ItChain>) -> Vec<Effect<ItChain>> {
        let (state, out) = step(&self.ctx, self.state.clone(), event);
        self.state = state;
        let effects: Vec<Effect<ItChain>> = out.into_iter().collect();
        save(&effects, &mut self.disk);
        effects
    }

    /// Delivers a message from `peer` and returns the effects.
    pub fn receive(&mut self, peer: u16, message: Message) -> Vec<Effect<ItChain>> {
        self.event(Event::Message { from: NodeId(peer), over: Some(from(peer)), message })
    }

    /// Delivers a message, asserts that the node neither changes state nor sends anything, and returns the first note.
    pub fn ignores(&mut self, peer: u16, message: Message) -> Note {
        let before = self.state.clone();
        let effects = self.receive(peer, message.clone());
        assert_eq!(self.state, before, "{message:?} changes something");
        assert_eq!(sent(&effects), [], "{message:?} is answered");
        notes(&effects).into_iter().next().expect("a note says why")
    }

    /// Sends a client request and returns the immediate reply, if any.
    pub fn ask(&mut self, line: &str) -> Option<Answer> {
        let words: Vec<&str> = line.split(' ').collect();
        let request = script::read(&words, &self.ctx.roster).expect("the request can be read");
        answer(&self.event(Event::Request(request)))
    }
}

/// The connection that a peer dialled.
pub fn from(peer: u16) -> Connection {
    Connection { dialler: NodeId(peer), attempt: 0 }
}

/// The notes in `effects`, excluding the bus's `Consumed` notes.
pub fn notes(effects: &[Effect<ItChain>]) -> Vec<Note> {
    let mut notes = bench::notes(effects);
    notes.retain(|note| !matches!(note, Note::Consumed { .. }));
    notes
}

/// The topics that were consumed, each once.
pub fn topics(effects: &[Effect<ItChain>]) -> Vec<TopicName> {
    let topic = |note| if let Note::Consumed { topic, .. } = note { Some(topic) } else { None };
    bench::notes(effects).into_iter().filter_map(topic).collect()
}
