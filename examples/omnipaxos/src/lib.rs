//! The crate `omnipaxos`, unmodified, as a plug-in of the Consensus Lab: a replicated log of words.

mod properties;
mod storage;

use std::cell::RefCell;
use std::rc::Rc;

use consensus_lab_sdk::{
    Cell, Cluster, Context, Entry, Event, Fields, Label, MemoryState, Observation, Plugin, Settings, Status, Tone,
    Value, Violation, export, json,
};
use omnipaxos::ballot_leader_election::Ballot;
use omnipaxos::messages::Message;
use omnipaxos::messages::ballot_leader_election::{BLEMessage, HeartbeatMsg};
use omnipaxos::messages::sequence_paxos::{PaxosMessage, PaxosMsg};
use omnipaxos::{ClusterConfig, OmniPaxos, ServerConfig};
use serde::{Deserialize, Serialize};

use properties::History;
use storage::{Command, Durable, Shared};

export!(memory Node);

/// One tick is one round of heartbeats.
const TICK_MS: u32 = 500;
const RESEND_TICKS: u64 = 4;

struct Node {
    paxos: OmniPaxos<Command, Shared>,
    storage: Shared,
    /// What the disk has.
    saved: Durable,
}

/// A ballot is its number and its owner.
#[derive(Serialize, Deserialize)]
struct View {
    leader: Option<u64>,
    promise: Option<(u32, u64)>,
    accepted: Option<(u32, u64)>,
    log: Vec<Command>,
    decided: u64,
}

fn send(ctx: &mut Context, message: Message<Command>) {
    let to = ctx.name(message.get_receiver()).expect("the receiver is a node").to_owned();
    match message {
        Message::BLE(BLEMessage { msg: msg @ HeartbeatMsg::Request(_), .. }) => ctx.send(&to, "HeartbeatRequest", msg),
        Message::BLE(BLEMessage { msg, .. }) => ctx.send(&to, "HeartbeatReply", msg),
        Message::SequencePaxos(PaxosMessage { msg, .. }) => {
            let (kind, ballot) = match &msg {
                PaxosMsg::PrepareReq => ("PrepareReq", None),
                PaxosMsg::Prepare(it) => ("Prepare", Some(it.n)),
                PaxosMsg::Promise(it) => ("Promise", Some(it.n)),
                PaxosMsg::AcceptSync(it) => ("AcceptSync", Some(it.n)),
                PaxosMsg::AcceptDecide(it) => ("AcceptDecide", Some(it.n)),
                PaxosMsg::Accepted(it) => ("Accepted", Some(it.n)),
                PaxosMsg::Decide(it) => ("Decide", Some(it.n)),
                PaxosMsg::ProposalForward(_) => ("ProposalForward", None),
                other => unreachable!("nothing asks for {other:?}"),
            };
            let term = ballot.map(|it| u64::from(it.n) * ctx.nodes.len() as u64 + it.pid);
            ctx.send_labelled(&to, kind, msg, Label { text: None, term });
        }
    }
}

fn ballot_text(settings: &Settings, (number, owner): (u32, u64)) -> Option<String> {
    Some(format!("{number}.{}", settings.name(owner)?))
}

fn words(commands: &[Command]) -> String {
    commands.iter().map(|command| command.0.as_str()).collect::<Vec<_>>().join(" ")
}

fn decided(durable: &Durable) -> &[Command] {
    &durable.log[..durable.log.len().min(durable.decided as usize)]
}

impl Node {
    /// Saves what the library has stored, and sends what it has queued.
    fn flush(&mut self, ctx: &mut Context) {
        let messages = self.paxos.outgoing_messages();
        let now = self.storage.0.borrow();
        if *now != self.saved {
            ctx.save("storage", &*now);
            let promise = now.promise.filter(|_| now.promise != self.saved.promise);
            if let Some(ballot) = promise.and_then(|it| ballot_text(ctx, (it.n, it.pid))) {
                ctx.note(&format!("promises ballot {ballot}"));
            }
            if now.log != self.saved.log && !now.log.is_empty() {
                ctx.note(&format!("now has the log {}", words(&now.log)));
            }
            if let Some(new @ [_, ..]) = decided(&now).get(decided(&self.saved).len()..) {
                ctx.note(&format!("decides {}", words(new)));
            }
            self.saved = now.clone();
        }
        for message in messages {
            send(ctx, message);
        }
    }
}

impl Plugin for Node {
    /// The decided entries.
    type Watched = Vec<Command>;
    type History = History;

    fn describe() -> Value {
        let start = |id, title, script| {
            let steps = json!({ "timers": 6, "requests": 3, "crashes": 1, "restarts": 1, "duplicates": 1 });
            json!({ "id": id, "title": title, "script": script, "requests": ["append x", "append y"], "steps": steps })
        };
        json!({
            "name": "omnipaxos",
            "title": concat!("omnipaxos ", env!("CARGO_PKG_VERSION")),
            "summary": "The published crate, unmodified: a replicated log by Sequence Paxos.",
            "members": "fixed",
            "welcome": "title Two entries\nnodes a b c\nat 2s append x at a\nat 3s append y at c",
            "messages": [
                { "id": "HeartbeatRequest", "shape": "heartbeat" },
                { "id": "HeartbeatReply", "shape": "heartbeat" },
                { "id": "PrepareReq" },
                { "id": "Prepare" },
                { "id": "Promise", "shape": "reply" },
                { "id": "AcceptSync", "shape": "payload" },
                { "id": "AcceptDecide", "shape": "payload" },
                { "id": "Accepted", "shape": "reply" },
                { "id": "Decide" },
                { "id": "ProposalForward", "shape": "payload" },
            ],
            "timers": [{ "id": "tick", "title": "heartbeat round", "routine": true }],
            "requests": [{
                "line": "append {value}", "title": "Append", "example": "append x",
                "help": "Proposes an entry. The answer does not wait for a decision.",
            }],
            "roles": [{ "id": "leader", "unique": true }, { "id": "follower" }],
            "columns": [
                { "id": "role", "title": "Role", "kind": "role" },
                { "id": "leader", "title": "Leader", "kind": "node", "detail": true },
                { "id": "promised", "title": "Promised", "durable": true, "help": "A ballot: its number and owner." },
                { "id": "accepted", "title": "Accepted", "durable": true, "help": "The ballot of the log." },
                { "id": "log", "title": "Log", "kind": "sequence", "durable": true },
                { "id": "decided", "title": "Decided", "durable": true, "help": "The decided prefix of the log." },
            ],
            "properties": [
                {
                    "id": "agreement", "title": "Agreement",
                    "help": "No two nodes ever decide different entries at the same index.",
                },
                { "id": "validity", "title": "Validity", "help": "Only entries that clients have proposed are decided." },
                { "id": "integrity", "title": "Integrity", "help": "What a running node has decided only grows." },
            ],
            "starts": [
                start("fresh", "a fresh cluster", "nodes a b c\nspacing 0s\nrun 0s"),
                start("elected", "an elected leader", "nodes a b c\nspacing 0s\nrun 900ms"),
            ],
            "workload": { "nodes": [3, 5], "actions": [[1, "append v{n} at {node}"]] },
        })
    }

    fn start(ctx: &mut Context, disk: &Fields) -> Self {
        let saved: Durable = disk.get("storage").unwrap_or_default();
        let storage = Shared(Rc::new(RefCell::new(saved.clone())));
        let nodes = (1..=ctx.nodes.len() as u64).collect();
        let server = ServerConfig {
            pid: ctx.number(&ctx.me),
            election_tick_timeout: 1,
            resend_message_tick_timeout: RESEND_TICKS,
            // Only a capacity. The default reserves megabytes in every step.
            buffer_size: 4,
            ..ServerConfig::default()
        };
        let cluster = ClusterConfig { configuration_id: 1, nodes, flexible_quorum: None };
        let paxos = cluster.build_for_server(server, storage.clone()).expect("the configuration must be valid");
        let mut node = Self { paxos, storage, saved };
        ctx.set_timer("tick", TICK_MS..=TICK_MS);
        node.flush(ctx);
        node
    }

    fn step(&mut self, ctx: &mut Context, event: Event) {
        match event {
            Event::Message { from, kind, body } => {
                let (from, to) = (ctx.number(from), ctx.number(&ctx.me));
                self.paxos.handle_incoming(if kind.starts_with("Heartbeat") {
                    Message::BLE(BLEMessage { from, to, msg: body.parse() })
                } else {
                    Message::SequencePaxos(PaxosMessage { from, to, msg: body.parse() })
                });
            }
            Event::Timer(_) => {
                self.paxos.tick();
                ctx.set_timer("tick", TICK_MS..=TICK_MS);
            }
            Event::Request { args, request, .. } => {
                let value = args.get("value").expect("the line has this blank");
                self.paxos.append(Command(value)).expect("only a reconfiguration refuses entries");
                ctx.reply(request, Status::Done, "proposed");
            }
        }
        self.flush(ctx);
    }

    fn watch(&self) -> Vec<Command> {
        decided(&self.saved).to_vec()
    }

    fn observe(history: &mut History, node: &str, observation: Observation<Vec<Command>>) {
        history.observe(node, observation);
    }

    fn judge(property: &str, cluster: &Cluster<Self>) -> Result<(), Violation> {
        let violation = cluster.history.violations.get(property);
        violation.map_or(Ok(()), |(why, nodes)| Err(Violation::new(why).at("decided", nodes)))
    }
}

impl MemoryState for Node {
    type View = View;

    fn view(&self) -> View {
        let Durable { promise, accepted, log, decided } = self.saved.clone();
        let pair = |ballot: Ballot| (ballot.n, ballot.pid);
        let leader = self.paxos.get_current_leader();
        View { leader, promise: promise.map(pair), accepted: accepted.map(pair), log, decided }
    }

    fn show(view: View, settings: &Settings) -> Vec<Cell> {
        let leader = view.leader.and_then(|leader| settings.name(leader));
        let is_leader = leader == Some(&settings.me);
        let ballot = |ballot: Option<_>| Cell::list(ballot.and_then(|it| ballot_text(settings, it)));
        let entry = |(command, index): (&Command, u64)| Entry {
            label: command.0.clone(),
            term: None,
            is_committed: index < view.decided,
        };
        vec![
            if is_leader { Cell::of("leader").toned(Tone::Leader) } else { Cell::of("follower").toned(Tone::Follower) },
            Cell::list(leader),
            ballot(view.promise),
            ballot(view.accepted),
            Cell::sequence(0, view.log.iter().zip(0..).map(entry)),
            Cell::list(view.log.iter().take(view.decided as usize).map(|command| &command.0)),
        ]
    }
}
