//! A toy protocol for testing the simulator. Each node dials its contact, increments a counter on a timer, and sends
//! the count to its peers.

use serde::{Deserialize, Serialize};

use crate::collections::SortedMap;

use crate::node::{
    ClusterView, Connection, Context, Delay, Disk, Effects, Event, Finding, KeyFields, NodeId, Property, Protocol,
    Requirement, RuleInfo, RuleSet,
};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Toy;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct State {
    pub count: u32,
    pub heard: SortedMap<NodeId, u32>,
    pub lines: SortedMap<NodeId, Connection>,
    pub lost: u32,
}

/// The number of times that the node has started from this disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Starts(pub u32);

impl Disk for Starts {
    type Write = ();
    fn apply(&mut self, (): ()) {
        self.0 += 1;
    }
}

/// A rule set with one rule: nodes count on a timer. Without it the timer is idle.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Counts {
    is_on: bool,
    /// Whether the timer is measured. This is not a switchable rule.
    is_measured: bool,
}

impl Counts {
    /// The default rules, with a measured timer.
    pub fn measured() -> Self {
        Self { is_on: true, is_measured: true }
    }
}

impl Default for Counts {
    fn default() -> Self {
        Self { is_on: true, is_measured: false }
    }
}

impl RuleSet for Counts {
    fn infos() -> &'static [RuleInfo] {
        &[RuleInfo { id: "count", title: "Nodes count", source: "", breaks_without: "", default: true }]
    }

    fn is_on(&self, _: usize) -> bool {
        self.is_on
    }

    fn switch(&mut self, _: usize, on: bool) {
        self.is_on = on;
    }
}

impl Protocol for Toy {
    type State = State;
    type Durable = Starts;
    type Message = u32;
    type Timer = ();
    type Request = NodeId;
    type Applied = ();
    type Rules = Counts;
    type Params = ();
    type Note = u32;
    type Observer = ();

    fn start(ctx: &Context<Self>, _: &Starts, out: &mut Effects<Self>) -> State {
        out.save(());
        out.set_timer((), Delay::between(100, 150));
        if let Some(contact) = ctx.contact {
            out.connect(contact);
        }
        State::default()
    }

    fn on_event(_: &Context<Self>, state: &mut State, event: Event<Self>, out: &mut Effects<Self>) {
        match event {
            Event::Message { from, message, .. } => _ = state.heard.insert(from, message),
            Event::Connected { peer, over } => _ = state.lines.insert(peer, over),
            Event::Disconnected { peer, .. } => {
                state.lines.remove(&peer);
                state.lost += 1;
            }
            Event::Timer(()) => {
                state.count += 1;
                out.set_timer((), Delay::between(100, 150));
                for (peer, over) in &state.lines {
                    out.send_over(*peer, *over, state.count);
                }
            }
            Event::Request(peer) => {
                out.connect(peer);
                out.note(state.count);
            }
        }
    }

    fn rests(rules: &Counts, (): &()) -> bool {
        !rules.is_on
    }

    fn is_measured(rules: &Counts, (): &()) -> bool {
        rules.is_measured
    }

    fn key_fields(state: &State) -> KeyFields {
        KeyFields { members: state.lines.len() as u64, ..KeyFields::default() }
    }

    fn properties() -> &'static [Property<Self>] {
        static PROPERTIES: &[Property<Toy>] = &[
            Property {
                id: "connected",
                title: "All are connected",
                help: "Every node has a connection.",
                demand: Requirement::Eventually(&|()| 1_000),
                check: &connected,
            },
            Property {
                id: "served",
                title: "All can be heard",
                help: "Every node has a connection, or will have one.",
                demand: Requirement::Serves(&|()| 500),
                check: &connected,
            },
        ];
        PROPERTIES
    }
}

fn connected(cluster: &ClusterView<'_, Toy>) -> Finding<Toy> {
    match cluster.running.iter().find(|(_, state)| state.lines.is_empty()) {
        Some((node, state)) if cluster.running.len() > 1 => {
            Finding::Broken { why: state.count, cells: vec![(*node, "lines")] }
        }
        _ => Finding::Holds,
    }
}
