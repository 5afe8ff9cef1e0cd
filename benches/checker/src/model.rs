//! MC-RAFT as a Stateright model. It uses the same state type, step functions and invariants as the lab's checker.

use std::sync::Arc;

use consensus_lab::node::NodeId;
use stateright::{Model, Property};

use crate::mc_raft::{Message, Server, receive, request, timeout, violation};

#[derive(Clone, Copy)]
pub struct Bounds {
    pub servers: usize,
    pub terms: u8,
    pub requests: u8,
    pub timeouts: u8,
}

#[derive(Clone, Debug, PartialEq, Hash)]
pub struct State {
    /// Copied on write, as in Stateright's own actors.
    servers: Vec<Arc<Server>>,
    /// Sender, receiver and message, sorted.
    messages: Vec<(NodeId, NodeId, Message)>,
    requests: u8,
    timeouts: u8,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Action {
    Timeout(NodeId),
    Request(NodeId),
    Deliver(usize),
}

impl Model for Bounds {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        let servers = (0..self.servers).map(|_| Arc::new(Server::new(self.servers))).collect();
        vec![State { servers, messages: Vec::new(), requests: 0, timeouts: 0 }]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        for (node, server) in (0..).map(NodeId).zip(&state.servers) {
            if server.may_time_out(self.terms) && state.timeouts < self.timeouts {
                actions.push(Action::Timeout(node));
            }
            if server.leads() && state.requests < self.requests {
                actions.push(Action::Request(node));
            }
        }
        let is_first = |index: &usize| *index == 0 || state.messages[index - 1] != state.messages[*index];
        actions.extend((0..state.messages.len()).filter(is_first).map(Action::Deliver));
    }

    fn next_state(&self, state: &State, action: Action) -> Option<State> {
        let mut next = state.clone();
        let (me, arrived) = match action {
            Action::Timeout(node) | Action::Request(node) => (node, None),
            Action::Deliver(index) => {
                let (from, to, message) = next.messages.remove(index);
                (to, Some((from, message)))
            }
        };
        let server = Arc::make_mut(&mut next.servers[me.index()]);
        let send = &mut |to, message| next.messages.push((me, to, message));
        match action {
            Action::Timeout(_) => {
                next.timeouts += 1;
                timeout(me, server, send);
            }
            Action::Request(_) => {
                next.requests += 1;
                request(me, server, next.requests, send);
            }
            Action::Deliver(_) => receive(me, server, arrived?, send),
        }
        next.messages.sort_unstable();
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("invariants", |_, state: &State| {
            violation(state.servers.iter().map(Arc::as_ref)).is_none()
        })]
    }
}
