//! One round of a leader election. Edit it into your own protocol.

use std::collections::BTreeSet;

use consensus_lab_sdk::{
    Cell, Cluster, Context, Event, Fields, Plugin, Settings, Status, Tone, Value, ValueState, Violation, export, json,
};
use serde::{Deserialize, Serialize};

// For a node that cannot be serialized, implement `MemoryState` instead, and write `memory` here.
export!(value Node);

#[derive(Serialize, Deserialize)]
struct Node {
    vote: Option<String>,
    voters: BTreeSet<String>,
    is_leader: bool,
}

impl Node {
    fn vote_for(&mut self, ctx: &mut Context, candidate: &str) {
        self.vote = Some(candidate.to_owned());
        ctx.save("vote", candidate);
        ctx.cancel_timer("election");
        ctx.note(&format!("votes for {candidate}"));
    }

    fn count(&mut self, ctx: &mut Context, voter: &str) {
        self.voters.insert(voter.to_owned());
        if !self.is_leader && self.voters.len() >= ctx.majority() {
            self.is_leader = true;
            ctx.note("wins the election");
        }
    }

    fn role(&self) -> (&str, Tone) {
        match (self.is_leader, self.voters.is_empty()) {
            (true, _) => ("leader", Tone::Leader),
            (false, false) => ("candidate", Tone::Candidate),
            (false, true) => ("follower", Tone::Follower),
        }
    }
}

impl Plugin for Node {
    /// Whether the node leads.
    type Watched = bool;
    type History = ();

    fn describe() -> Value {
        json!({
            "name": "mine",
            "title": "One election",
            "members": "fixed",
            // A rule can be switched off, to see what it is for.
            "rules": [{ "id": "vote_once", "title": "Vote at most once" }],
            "messages": [{ "id": "RequestVote" }, { "id": "Vote", "shape": "reply" }],
            "timers": [{ "id": "election" }],
            // In a script: at 3s status at a
            "requests": [{ "line": "status", "title": "Status", "example": "status" }],
            // The request that has to succeed: without faults, and again once they are healed.
            "proof": { "request": "status at {node}" },
            "columns": [
                { "id": "role", "title": "Role", "kind": "role" },
                { "id": "vote", "title": "Vote", "kind": "node", "durable": true },
                { "id": "voters", "title": "Voters", "kind": "tally" },
            ],
            "properties": [{ "id": "one_leader", "title": "At most one leader", "sometimes": ["some node leads"] }],
        })
    }

    // A crash loses the node, and `disk` has what was saved.
    fn start(ctx: &mut Context, disk: &Fields) -> Self {
        let vote = disk.get("vote");
        if vote.is_none() {
            ctx.set_timer("election", 500..=1500);
        }
        Self { vote, voters: BTreeSet::new(), is_leader: false }
    }

    fn step(&mut self, ctx: &mut Context, event: Event) {
        match event {
            Event::Timer(_) => {
                let me = ctx.me.clone();
                self.vote_for(ctx, &me);
                self.count(ctx, &me);
                ctx.broadcast("RequestVote", json!({}));
            }
            Event::Message { kind: "RequestVote", from, .. } => match &self.vote {
                Some(vote) if ctx.rule("vote_once") => ctx.note(&format!("has already voted for {vote}")),
                _ => {
                    self.vote_for(ctx, from);
                    ctx.send(from, "Vote", json!({}));
                }
            },
            Event::Message { kind: "Vote", from, .. } if !self.voters.is_empty() => self.count(ctx, from),
            Event::Message { .. } => {}
            Event::Request { request, .. } => ctx.reply(request, Status::Done, self.role().0),
        }
    }

    fn watch(&self) -> bool {
        self.is_leader
    }

    // Checked after every step, and by the search.
    fn judge(_property: &str, cluster: &Cluster<Self>) -> Result<(), Violation> {
        match cluster.pairs().find(|[(_, a_leads), (_, b_leads)]| *a_leads && *b_leads) {
            Some([(a, _), (b, _)]) => Err(Violation::new(format!("{a} and {b} both lead")).at("role", [a, b])),
            None => Ok(()),
        }
    }

    // That also holds if nobody ever wins. So a search is undecided unless it gets here, with each size of cluster.
    fn sometimes(_condition: &str, cluster: &Cluster<Self>) -> bool {
        cluster.running.iter().any(|(_, leads)| *leads)
    }
}

impl ValueState for Node {
    fn show(&self, settings: &Settings) -> Vec<Cell> {
        let (role, tone) = self.role();
        let voters = Cell::tally(&self.voters, settings.nodes.len(), settings.majority());
        vec![Cell::of(role).toned(tone), Cell::list(&self.vote), voters]
    }
}
