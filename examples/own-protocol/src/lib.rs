use consensus_lab::{Registry, collections::SortedSet, node::*, view::*};
use serde::{Deserialize, Serialize};

consensus_lab::rule_set! { mod vote_once; }
consensus_lab::export_wasm!(registry);

pub fn registry() -> Registry {
    Registry::new().with::<Election>()
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Election;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Message {
    Ask,
    Vote(bool),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct State {
    has_voted: bool,
    voters: SortedSet<NodeId>,
    is_leader: bool,
}

impl Disk for State {
    type Write = bool; // Only `has_voted` survives a crash.
    fn apply(&mut self, has_voted: bool) {
        self.has_voted = has_voted;
    }
}

impl Protocol for Election {
    type State = State;
    type Durable = State;
    type Message = Message;
    type Timer = ();
    type Request = ();
    type Applied = ();
    type Rules = Rules;
    type Params = ();
    type Note = String;
    type Observer = ();

    fn start(_: &Context<Self>, disk: &State, out: &mut Effects<Self>) -> State {
        out.set_timer((), Delay::between(150, 300));
        disk.clone()
    }

    fn on_event(ctx: &Context<Self>, state: &mut State, event: Event<Self>, out: &mut Effects<Self>) {
        match event {
            Event::Timer(()) if !state.has_voted => ctx.cluster.iter().for_each(|&to| out.send(to, Message::Ask)),
            Event::Message { from, message: Message::Ask, .. } => {
                let is_granted = !(state.has_voted && ctx.rules.vote_once);
                state.has_voted = true;
                out.save(true);
                out.send(from, Message::Vote(is_granted));
            }
            Event::Message { from, message: Message::Vote(true), .. } => {
                state.voters.insert(from);
                state.is_leader = state.voters.len() > ctx.cluster.len() / 2;
            }
            _ => {}
        }
    }

    fn properties() -> &'static [Property<Self>] {
        const HELP: &str = "No two nodes lead at the same time.";
        &[Property {
            id: "one_leader",
            title: "One leader",
            help: HELP,
            demand: Requirement::Always,
            check: &one_leader,
        }]
    }

    fn sometimes() -> &'static [Sometimes<Self>] {
        const { &[Sometimes::new("one_leader", "some node leads", &has_leader)] }
    }
}

fn has_leader(cluster: &ClusterView<'_, Election>) -> bool {
    cluster.running.iter().any(|(_, state)| state.is_leader)
}

fn one_leader(cluster: &ClusterView<'_, Election>) -> Finding<Election> {
    let leaders = cluster.running.iter().filter(|(_, state)| state.is_leader);
    let cells: Vec<_> = leaders.map(|&(node, _)| (node, "role")).collect();
    if cells.len() < 2 { Finding::Holds } else { Finding::Broken { why: "another node leads too".into(), cells } }
}

impl Describe for Election {
    const DESCRIPTION: Description<Self> = Description {
        columns: &[Column {
            id: "role",
            title: "Role",
            help: "Whether it has a majority.",
            is_durable: false,
            cell: &role,
        }],
        ..Description::new("election")
    };
}

fn role(node: &NodeView<'_, Election>) -> Content {
    if node.state.is_leader { Content::word("leader").toned("leader") } else { Content::word("follower") }
}
