//! MC-RAFT for Stateright. Servers, steps and invariants are the very functions that the lab's checker runs.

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
    /// Shared until one changes, as in Stateright's own actors.
    servers: Vec<Arc<Server>>,
    /// From whom and to whom, sorted.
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
        let is_first = |place: &usize| *place == 0 || state.messages[place - 1] != state.messages[*place];
        actions.extend((0..state.messages.len()).filter(is_first).map(Action::Deliver));
    }

    fn next_state(&self, state: &State, action: Action) -> Option<State> {
        let mut next = state.clone();
        let (me, arrived) = match action {
            Action::Timeout(node) | Action::Request(node) => (node, None),
            Action::Deliver(place) => {
                let (from, to, message) = next.messages.remove(place);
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
