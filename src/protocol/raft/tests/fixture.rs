//! A test harness that steps a single node and inspects its effects.

use std::sync::Arc;

use crate::node::{Answer, Effect, RuleSet, start, step};
use crate::presentation::script;
use crate::*;
use consensus_lab_testing::bench::{roster, rules_without, save};

pub use consensus_lab_testing::bench::{answer, notes, sent, timers};

/// One node of a cluster, without the others.
pub struct Bench {
    pub ctx: Context<Raft>,
    pub state: State,
    pub disk: Persistent,
}

impl Bench {
    /// The first of `nodes` nodes, of which the first `members` form the cluster. The rules in `off` are disabled.
    pub fn new(nodes: u16, members: u16, off: &[&str]) -> Self {
        let ctx = Context::new(NodeId(0), Arc::new(roster(nodes)))
            .with_cluster((0..members).map(NodeId))
            .with_rules(rules_without(off));
        let disk = Persistent::default();
        let state = State::new(&ctx, &disk);
        Self { ctx, state, disk }
    }

    /// Starts the node at this 1-based `position` with a rule preset, and returns it with its initial effects.
    pub fn with_preset(preset: &str, position: u16, members: u16) -> (Self, Vec<Effect<Raft>>) {
        let mut bench = Self::new(members, members, &[]);
        bench.ctx.rules = preset_rules(preset);
        bench.ctx.me = NodeId(position - 1);
        let (state, out) = start(&bench.ctx, &bench.disk);
        bench.state = state;
        (bench, out.into_iter().collect())
    }

    /// Like [`Bench::new`], but the node is the leader of term 1 and all followers have its first entry.
    pub fn leader(nodes: u16, members: u16, off: &[&str]) -> Self {
        let mut bench = Self::new(nodes, members, off);
        bench.lead();
        bench
    }

    /// Elects the node and has all followers acknowledge its first entry.
    pub fn lead(&mut self) {
        self.event(Event::Timer(Timer::ElectionTimeout));
        let others = self.state.membership().others(self.ctx.me);
        for is_pre_vote in [true, false] {
            for node in &others {
                let response = RequestVoteResponse { term: 1, vote_granted: true, is_pre_vote };
                self.receive(node.0, Message::RequestVoteResponse(response));
            }
        }
        assert_eq!(self.state.role, Role::Leader);
        for node in others {
            self.acknowledge(node.0, 1);
        }
    }

    /// Handles an event and returns the effects.
    pub fn event(&mut self, event: Event<Raft>) -> Vec<Effect<Raft>> {
        let (state, out) = step(&self.ctx, self.state.clone(), event);
        self.state = state;
        let effects: Vec<Effect<Raft>> = out.into_iter().collect();
        save(&effects, &mut self.disk);
        effects
    }

    /// Delivers a message and returns the effects.
    pub fn receive(&mut self, from: u16, message: Message) -> Vec<Effect<Raft>> {
        self.event(Event::Message { from: NodeId(from), over: None, message })
    }

    /// Delivers a message, asserts that the state is unchanged, and returns the notes.
    pub fn ignores(&mut self, from: u16, message: Message) -> Vec<Note> {
        let before = self.state.clone();
        let effects = self.receive(from, message.clone());
        assert_eq!(self.state, before, "{message:?} changed the state");
        notes(&effects)
    }

    /// Submits a request in script syntax and returns the immediate answer, if any.
    pub fn ask(&mut self, line: &str) -> Option<Answer> {
        let words: Vec<&str> = line.split(' ').collect();
        let request = script::read(&words, &self.ctx.roster).expect("the request is valid");
        answer(&self.event(Event::Request(request)))
    }

    /// Delivers a follower's acknowledgement of the log up to `match_index`.
    pub fn acknowledge(&mut self, node: u16, match_index: Index) -> Vec<Effect<Raft>> {
        let response = AppendEntriesResponse {
            term: self.state.current_term,
            success: true,
            prev_log_index: 0,
            match_index,
            conflict: None,
            round: self.state.round,
        };
        self.receive(node, Message::AppendEntriesResponse(response))
    }
}

/// A heartbeat from a leader with an empty log.
pub fn heartbeat(term: Term) -> Message {
    Message::AppendEntries(AppendEntries {
        term,
        prev_log_index: 0,
        prev_log_term: 0,
        entries: Arc::from([]),
        leader_commit: 0,
        round: 1,
    })
}

/// The rules of a preset.
pub fn preset_rules(preset: &str) -> Rules {
    let on = Rules::presets().iter().find(|known| known.id == preset).expect("the ladder exists").rules;
    let mut rules = Rules::default();
    for (index, rule) in Rules::infos().iter().enumerate() {
        rules.switch(index, on.contains(&rule.id));
    }
    rules
}
