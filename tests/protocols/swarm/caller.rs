//! A test protocol that only opens, uses and closes connections, and checks the transport guarantees that every
//! protocol relies on.

use consensus_lab::collections::{SortedMap, SortedSet};
use consensus_lab::node::{
    Connection, Context, Delay, Effects, Event, Finding, KeyFields, NodeId, Property, Protocol, Requirement, Roster,
};
use consensus_lab::view::{Describe, Description, RequestForm, RequestFormat, Workload};
use serde::{Deserialize, Serialize};

/// The test protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Caller;

/// Nodes also send periodically, because only a sender detects that the other end is gone.
const SPEAKS_EACH_MS: u32 = 3_000;

/// One node's view of its connections.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct State {
    pub open: SortedSet<(NodeId, Connection)>,
    /// Pending dials, by node.
    pub dials: SortedMap<NodeId, u32>,
    pub heard: u64,
    /// Events that violated a guarantee.
    wrong: Option<Wrong>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Wrong {
    OpenedTwice,
    EndedUnopened,
    SaidUnopened,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Call {
    Dial(NodeId),
    /// Send on all connections.
    Say,
    /// Close the oldest connection.
    HangUp,
}

impl State {
    fn say(&self, out: &mut Effects<Caller>) {
        self.open.iter().for_each(|(peer, over)| out.send_over(*peer, *over, self.heard));
    }

    fn answered(&mut self, peer: NodeId) -> bool {
        match self.dials.remove(&peer) {
            None => false,
            Some(1) => true,
            Some(count) => {
                self.dials.insert(peer, count - 1);
                true
            }
        }
    }
}

impl Protocol for Caller {
    type State = State;
    type Durable = ();
    type Message = u64;
    type Timer = ();
    type Request = Call;
    type Applied = ();
    type Rules = ();
    type Params = ();
    type Note = Wrong;
    type Observer = ();

    fn start(_: &Context<Self>, (): &(), out: &mut Effects<Self>) -> State {
        out.set_timer((), Delay::exactly(SPEAKS_EACH_MS));
        State::default()
    }

    fn on_event(ctx: &Context<Self>, state: &mut State, event: Event<Self>, out: &mut Effects<Self>) {
        let wrong = match event {
            Event::Connected { peer, over } => {
                let is_answer = over.dialler != ctx.me || state.answered(peer);
                let is_new = state.open.insert((peer, over));
                (!is_new || !is_answer).then_some(Wrong::OpenedTwice)
            }
            Event::Disconnected { peer, over } => {
                (!state.open.remove(&(peer, over)) && !state.answered(peer)).then_some(Wrong::EndedUnopened)
            }
            Event::Message { from, over, .. } => {
                state.heard += 1;
                over.is_none_or(|over| !state.open.contains(&(from, over))).then_some(Wrong::SaidUnopened)
            }
            Event::Request(call) => {
                match &call {
                    Call::Dial(to) => {
                        *state.dials.get_or_insert_with(*to, Default::default) += 1;
                        out.connect(*to);
                    }
                    Call::Say => state.say(out),
                    Call::HangUp => {
                        let oldest = state.open.iter().next().copied();
                        if let Some((peer, over)) = oldest {
                            state.open.remove(&(peer, over));
                            out.disconnect(peer, over);
                        }
                    }
                }
                out.done(call, "");
                None
            }
            Event::Timer(()) => {
                state.say(out);
                out.set_timer((), Delay::exactly(SPEAKS_EACH_MS));
                None
            }
        };
        state.wrong = state.wrong.or(wrong);
    }

    fn key_fields(state: &State) -> KeyFields {
        KeyFields { watched: u64::from(state.wrong.is_some()), ..KeyFields::default() }
    }

    fn properties() -> &'static [Property<Self>] {
        &[Property {
            id: "calls",
            title: "A connection is opened, used and ended in this order",
            help: "A connection is heard of only while it is open, and each dial is answered once.",
            demand: Requirement::Always,
            check: &|cluster| {
                let wrong = cluster.running.iter().find_map(|(node, state)| Some((*node, state.wrong?)));
                wrong.map_or(Finding::Holds, |(node, why)| Finding::Broken { why, cells: vec![(node, "net")] })
            },
        }]
    }
}

impl Describe for Caller {
    const DESCRIPTION: Description<Self> = Description {
        workload: Workload {
            nodes: Some((5, 5)),
            actions: &[(1, "call {{other}|{other}|{node}} at {node}"), (1, "quit at {node}"), (2, "say at {node}")],
            settle_ms: Some(20_000),
            ..Workload::DEFAULT
        },
        requests: &Requests,
        ..Description::new("caller")
    };
}

struct Requests;

impl RequestFormat<Caller> for Requests {
    fn requests(&self) -> &'static [RequestForm] {
        const fn form(verb: &'static str, line: &'static str) -> RequestForm {
            RequestForm { verb, line, title: verb, help: "", example: "" }
        }
        const { &[form("call", "call {node}"), form("say", "say"), form("quit", "quit")] }
    }

    fn read_request(&self, words: &[&str], roster: &Roster) -> Result<Call, String> {
        match words {
            ["call", name] => roster.find(name).map(Call::Dial).ok_or_else(|| format!("There is no {name}.")),
            ["say"] => Ok(Call::Say),
            ["quit"] => Ok(Call::HangUp),
            _ => Err("Write “call b”, “say” or “quit”.".to_owned()),
        }
    }

    fn write_request(&self, call: &Call, roster: &Roster) -> String {
        match call {
            Call::Dial(to) => format!("call {}", roster.name(*to)),
            Call::Say => "say".to_owned(),
            Call::HangUp => "quit".to_owned(),
        }
    }
}
