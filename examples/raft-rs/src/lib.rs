//! The crate `raft` (raft-rs), unmodified, as a plug-in of the Consensus Lab: one register, read through ReadIndex.

mod properties;
mod wire;

use std::collections::BTreeSet;

use consensus_lab_sdk::{
    self as sdk, Cell, Cluster, Context, Event, Fields, Label, MemoryState, Observation, Plugin, Settings, Status,
    Tone, Value, Violation, export, json,
};
use raft::eraftpb::{Entry, HardState, Message};
use raft::storage::MemStorage;
use raft::{Config, RawNode, StateRole};
use serde::{Deserialize, Serialize};

use properties::{History, Watched};
use wire::Record;

export!(memory Node);

// The library only draws its election timeout, and the lab's timer takes the place of that.
getrandom::register_custom_getrandom!(no_entropy);

fn no_entropy(bytes: &mut [u8]) -> Result<(), getrandom::Error> {
    bytes.fill(0);
    Ok(())
}

/// With more unanswered requests than this, a node gives up on the oldest.
const WAITING_MAX: usize = 8;
/// The entries at the end of the log that are shown.
const SHOWN_ENTRIES_MAX: u64 = 8;
const ROLES: [(StateRole, &str, Tone); 4] = [
    (StateRole::Follower, "follower", Tone::Follower),
    (StateRole::Candidate, "candidate", Tone::Candidate),
    (StateRole::Leader, "leader", Tone::Leader),
    (StateRole::PreCandidate, "pre-candidate", Tone::Candidate),
];

struct Node {
    raw: RawNode<MemStorage>,
    /// How often the node has started. It keeps the ids of requests unique, as the library requires of reads.
    boots: u64,
    requests: u64,
    waiting: Vec<Waiting>,
    applied: u64,
    value: String,
    /// The ids of the applied writes. If the network duplicates a forwarded write, the library appends it twice.
    written: BTreeSet<String>,
}

struct Waiting {
    id: String,
    request: String,
    /// For a read that the leader has confirmed: the index to apply before answering.
    index: Option<u64>,
}

#[derive(Serialize, Deserialize)]
struct View {
    role: usize,
    term: u64,
    vote: u64,
    leader: u64,
    commit: u64,
    /// The index of the first shown entry, and each entry's term and data.
    log: (u64, Vec<(u64, String)>),
    value: String,
    reads: Vec<String>,
}

fn send(ctx: &mut Context, messages: Vec<Message>) {
    for message in messages {
        let to = ctx.name(message.to).expect("the receiver is a node").to_owned();
        let (kind, body) = wire::encode(&message);
        ctx.send_labelled(&to, kind, body, Label { text: None, term: Some(message.term).filter(|term| *term > 0) });
    }
}

fn set_election_timer(ctx: &mut Context) {
    let election_ms: u32 = ctx.param("election");
    ctx.set_timer("election", election_ms..=2 * election_ms);
}

fn set_heartbeat_timer(ctx: &mut Context) {
    let heartbeat_ms = ctx.param("heartbeat");
    ctx.set_timer("heartbeat", heartbeat_ms..=heartbeat_ms);
}

impl Node {
    fn request(&mut self, ctx: &mut Context, request: &str, value: Option<String>) {
        if self.raw.raft.leader_id == raft::INVALID_ID {
            return ctx.reply(request, Status::Failed, "no leader");
        }
        self.requests += 1;
        let id = format!("{}.{}.{}", ctx.me, self.boots, self.requests);
        match value {
            None => self.raw.read_index(id.clone().into()),
            Some(value) => {
                if let Err(error) = self.raw.propose(id.clone().into(), value.into()) {
                    return ctx.reply(request, Status::Failed, &error.to_string());
                }
            }
        }
        self.waiting.push(Waiting { id, request: request.to_owned(), index: None });
        if self.waiting.len() > WAITING_MAX {
            ctx.reply(&self.waiting.remove(0).request, Status::Unknown, "too many unanswered requests");
        }
    }

    /// Saves, sends and applies what the library has made ready. The lab writes the disk before messages leave.
    fn handle_ready(&mut self, ctx: &mut Context) {
        while self.raw.has_ready() {
            let mut ready = self.raw.ready();
            if let Some(last) = ready.entries().last() {
                self.raw.store().wl().append(ready.entries()).expect("memory does not fail");
                ready
                    .entries()
                    .iter()
                    .for_each(|entry| ctx.save(&format!("entry{}", entry.index), Record::from(entry)));
                ctx.save("last", last.index);
            }
            for confirmed in ready.take_read_states() {
                if let Some(read) = self.waiting.iter_mut().find(|it| it.id.as_bytes() == confirmed.request_ctx) {
                    read.index.get_or_insert(confirmed.index);
                }
            }
            send(ctx, ready.take_messages());
            send(ctx, ready.take_persisted_messages());
            self.apply(ctx, ready.take_committed_entries());
            let is_changed = ready.hs().is_some();
            let mut light = self.raw.advance(ready);
            if is_changed || light.commit_index().is_some() {
                let hard = self.raw.raft.hard_state();
                ctx.save("hard", (hard.term, hard.vote, hard.commit));
                self.raw.store().wl().set_hardstate(hard);
            }
            send(ctx, light.take_messages());
            self.apply(ctx, light.take_committed_entries());
            self.raw.advance_apply();
        }
        self.serve_reads(ctx);
    }

    fn apply(&mut self, ctx: &mut Context, entries: Vec<Entry>) {
        for entry in entries {
            self.applied = entry.index;
            if entry.data.is_empty() || !self.written.insert(wire::text(&entry.context)) {
                continue;
            }
            self.value = wire::text(&entry.data);
            ctx.note(&format!("applies {} at index {}", self.value, entry.index));
            if let Some(place) = self.waiting.iter().position(|it| it.id.as_bytes() == entry.context) {
                ctx.reply(&self.waiting.remove(place).request, Status::Done, "ok");
            }
        }
    }

    fn serve_reads(&mut self, ctx: &mut Context) {
        let value = &self.value;
        for read in self.waiting.extract_if(.., |it| it.index.is_some_and(|index| index <= self.applied)) {
            ctx.reply(&read.request, Status::Done, value);
            ctx.note(&format!("answers read {} with {}", read.id, if value.is_empty() { "no value" } else { value }));
        }
    }
}

impl Plugin for Node {
    type Watched = Watched;
    type History = History;

    fn describe() -> Value {
        let start = |id, title, script| {
            let steps = json!({ "timers": 3, "requests": 4, "crashes": 1, "restarts": 1, "duplicates": 2 });
            json!({ "id": id, "title": title, "script": script, "requests": ["write 1", "read"], "steps": steps })
        };
        json!({
            "name": "raft-rs",
            "title": "raft-rs 0.7.0",
            "summary": "The published crate raft, unmodified, with one register.",
            "members": "fixed",
            "welcome": "title A write and a read\nnodes a b c\nat 3s write 1 at a\nat 4s read at b",
            "rules": [{ "id": "pre_vote", "title": "Config::pre_vote, as a node starts", "default": false }],
            "params": [
                { "id": "election", "title": "Election timeout", "unit": "ms", "default": 1000, "min": 10 },
                { "id": "heartbeat", "title": "Heartbeat interval", "unit": "ms", "default": 250, "min": 10 },
                { "id": "priority", "title": "Election priority", "default": 0, "max": 100 },
            ],
            "messages": wire::KINDS.map(|(_, id, shape)| json!({ "id": id, "shape": shape })),
            "timers": [{ "id": "election", "title": "election timeout" }, { "id": "heartbeat", "routine": true }],
            "requests": [
                { "line": "write {value}", "title": "Write", "example": "write 1" },
                { "line": "read", "title": "Read", "example": "read" },
            ],
            "roles": [{ "id": "leader", "unique": true }, { "id": "follower" }, { "id": "candidate" }],
            "columns": [
                { "id": "role", "title": "Role", "kind": "role" },
                { "id": "term", "title": "Term", "kind": "term", "durable": true },
                { "id": "vote", "title": "Vote", "kind": "node", "durable": true, "detail": true },
                { "id": "leader", "title": "Leader", "kind": "node", "detail": true },
                { "id": "log", "title": "Log", "kind": "sequence", "durable": true, "help": "The last 8 entries." },
                { "id": "commit", "title": "Commit", "durable": true, "detail": true },
                { "id": "value", "title": "Value", "help": "The register, as this node has applied it." },
                { "id": "reads", "title": "Read queue", "help": "The reads that wait for a quorum of heartbeats." },
            ],
            "properties": [
                { "id": "election_safety", "title": "Election safety", "help": "At most one leader is ever elected in a term." },
            ],
            "linearizable": { "id": "fresh_reads", "model": "register", "initial": "" },
            "starts": [
                start("fresh", "a fresh cluster", "nodes a b c\nspacing 0s\nrun 0s"),
                start("elected", "an elected leader", "nodes a b c\nspacing 0s\nat 0s force election at a\nrun 240ms"),
            ],
            "workload": {
                "nodes": [3, 5],
                "actions": [[1, "write {n} at {node}"], [2, "read at {node}"]],
                // The library forwards a proposal once, and leaves it to the application to try again.
                "clientsRetry": true,
            },
        })
    }

    fn start(ctx: &mut Context, disk: &Fields) -> Self {
        let storage = MemStorage::new_with_conf_state((1..=ctx.nodes.len() as u64, []));
        let (term, vote, commit) = disk.get("hard").unwrap_or_default();
        storage.wl().set_hardstate(HardState { term, vote, commit, ..HardState::default() });
        for index in 1..=disk.get("last").unwrap_or(0_u64) {
            let entry: Record = disk.get(&format!("entry{index}")).expect("the disk has lost an entry");
            storage.wl().append(&[entry.into()]).expect("memory does not fail");
        }
        let config = Config { pre_vote: ctx.rule("pre_vote"), ..Config::new(ctx.number(&ctx.me)) };
        let raw = RawNode::new(&config, storage, &slog::Logger::root(slog::Discard, slog::o!()));
        let mut node = Self {
            raw: raw.expect("the configuration is valid"),
            boots: disk.get("boots").unwrap_or(0) + 1,
            requests: 0,
            waiting: Vec::new(),
            applied: 0,
            value: String::new(),
            written: BTreeSet::new(),
        };
        ctx.save("boots", node.boots);
        set_election_timer(ctx);
        node.handle_ready(ctx);
        node
    }

    fn step(&mut self, ctx: &mut Context, event: Event) {
        let (role, term) = (self.raw.raft.state, self.raw.raft.term);
        self.raw.set_priority(ctx.param("priority"));
        // The lab's timers take the place of ticks. The library clears this count when its election timeout restarts.
        self.raw.raft.election_elapsed = 1;
        match event {
            Event::Message { kind, body, .. } => {
                if let Err(error) = self.raw.step(wire::decode(kind, self.raw.raft.id, body.parse())) {
                    ctx.note(&format!("drops the message: {error}"));
                }
            }
            Event::Timer("election") => {
                self.raw.raft.election_elapsed = 0;
                self.raw.campaign().expect("a voter can campaign");
            }
            Event::Timer(_) => {
                self.raw.ping();
                set_heartbeat_timer(ctx);
            }
            Event::Request { args, request, .. } => self.request(ctx, request, args.get("value")),
        }
        let raft = &self.raw.raft;
        if (raft.state, raft.term) != (role, term) {
            let (_, name, _) = ROLES.iter().find(|it| it.0 == raft.state).expect("all roles are listed");
            ctx.note(&format!("becomes {name} in term {}", raft.term));
        }
        match (role == StateRole::Leader, raft.state == StateRole::Leader) {
            (false, true) => {
                ctx.cancel_timer("election");
                set_heartbeat_timer(ctx);
            }
            (true, false) => {
                ctx.cancel_timer("heartbeat");
                set_election_timer(ctx);
            }
            (false, false) if raft.election_elapsed == 0 => set_election_timer(ctx),
            _ => {}
        }
        self.handle_ready(ctx);
    }

    fn watch(&self) -> Watched {
        (self.raw.raft.state == StateRole::Leader).then_some(self.raw.raft.term)
    }

    fn observe(history: &mut History, node: &str, observation: Observation<Watched>) {
        properties::observe(history, node, observation);
    }

    fn judge(_: &str, cluster: &Cluster<Self>) -> Result<(), Violation> {
        properties::election_safety(cluster)
    }
}

impl MemoryState for Node {
    type View = View;

    fn view(&self) -> View {
        let raft = &self.raw.raft;
        let first = raft.raft_log.last_index().saturating_sub(SHOWN_ENTRIES_MAX) + 1;
        let entries = raft.raft_log.entries(first, None, raft::GetEntriesContext::empty(false));
        let entries = entries.expect("the log is never compacted");
        View {
            role: ROLES.iter().position(|it| it.0 == raft.state).expect("all roles are listed"),
            term: raft.term,
            vote: raft.vote,
            leader: raft.leader_id,
            commit: raft.raft_log.committed,
            log: (first, entries.iter().map(|entry| (entry.term, wire::text(&entry.data))).collect()),
            value: self.value.clone(),
            reads: raft.read_only.read_index_queue.iter().map(|id| wire::text(id)).collect(),
        }
    }

    fn show(view: View, settings: &Settings) -> Vec<Cell> {
        let ((_, role, tone), (first, entries)) = (ROLES[view.role], view.log);
        let entry = |((term, data), index): ((u64, String), u64)| sdk::Entry {
            label: if data.is_empty() { "∅".to_owned() } else { data },
            term: Some(term),
            is_committed: index <= view.commit,
        };
        vec![
            Cell::of(role).toned(tone),
            Cell::of(view.term),
            Cell::list(settings.name(view.vote)),
            Cell::list(settings.name(view.leader)),
            Cell::sequence(first, entries.into_iter().zip(first..).map(entry)),
            Cell::of(view.commit),
            Cell::list(Some(view.value).filter(|value| !value.is_empty())),
            Cell::list(view.reads),
        ]
    }
}
