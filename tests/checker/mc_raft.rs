//! MC-RAFT: a textbook Raft whose reachable states have also been counted by other searches. It is bounded by the
//! number of terms, requests and timeouts; each message is delivered once, in any order.
//!
//! The term bound is a type parameter; the other two are set by the scope. A node's only timer runs exactly while it
//! may time out.

use consensus_lab::node::{
    ClusterView, Context, Delay, Effects, Event, Finding, KeyFields, NodeId, Property, Protocol, Requirement,
    fingerprint_of,
};
use consensus_lab_check::{Budget, Question, Scope};
use consensus_lab_sim::timeline::Cursor;
use consensus_lab_sim::world::{Action, WorldConfig};
use serde::{Deserialize, Serialize};

/// The model, bounded by a maximum term.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct McRaft<const TERM_MAX: u8>;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Role {
    Follower,
    Candidate,
    Leader,
}

/// A term and a value.
type Entry = (u8, u8);

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Server {
    term: u8,
    role: Role,
    voted: Option<NodeId>,
    /// Bit set of the votes received.
    votes: u8,
    commit: usize,
    log: Vec<Entry>,
    next: Vec<usize>,
    matched: Vec<usize>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Message {
    term: u8,
    body: Body,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum Body {
    RequestVote { last_index: usize, last_term: u8 },
    Vote { is_granted: bool },
    Append { previous: usize, previous_term: u8, entries: Vec<Entry>, commit: usize },
    Ack { is_success: bool, matched: usize },
}

impl<const TERM_MAX: u8> McRaft<TERM_MAX> {
    /// The model's initial state, and a query that explores all of it.
    pub fn bounded(servers: u16, requests: u8, timeouts: u8) -> (Cursor<Self>, Question<Self>) {
        let cluster: Vec<NodeId> = (0..servers).map(NodeId).collect();
        let mut start = Cursor::begin(WorldConfig::default());
        for name in ["a", "b", "c"].iter().take(servers.into()) {
            let spawn = Action::Spawn { name: (*name).to_owned(), contact: None, cluster: cluster.clone() };
            start.take(0, spawn).expect("the name is unused");
        }
        let scope = Scope::default().with(Budget::Timers, timeouts);
        let scope = scope.and_then(|scope| scope.with(Budget::Requests, requests)).expect("the value is small enough");
        let bytes_max = usize::MAX;
        let question = Question { scope, requests: (1..=requests).collect(), bytes_max, ..Question::default() };
        (start, question)
    }
}

impl<const TERM_MAX: u8> Protocol for McRaft<TERM_MAX> {
    type State = Server;
    type Durable = ();
    type Message = Message;
    type Timer = ();
    type Request = u8;
    type Applied = ();
    type Rules = ();
    type Params = ();
    type Note = String;
    type Observer = ();

    const IS_SYMMETRIC: bool = true;

    fn start(ctx: &Context<Self>, (): &(), out: &mut Effects<Self>) -> Server {
        out.set_timer((), Delay::exactly(1));
        Server::new(ctx.cluster.len())
    }

    fn on_event(ctx: &Context<Self>, server: &mut Server, event: Event<Self>, out: &mut Effects<Self>) {
        let send = &mut |to, message| out.send(to, message);
        match event {
            Event::Timer(()) => timeout(ctx.me, server, send),
            Event::Request(value) if server.leads() => request(ctx.me, server, value, send),
            Event::Message { from, message, .. } => receive(ctx.me, server, (from, message), send),
            _ => {}
        }
        if server.may_time_out(TERM_MAX) {
            out.set_timer((), Delay::exactly(1));
        } else {
            out.cancel_timer(());
        }
    }

    fn key_fields(server: &Server) -> KeyFields {
        KeyFields { watched: fingerprint_of(server), ..KeyFields::default() }
    }

    fn properties() -> &'static [Property<Self>] {
        const {
            &[Property {
                id: "invariants",
                title: "The four invariants",
                help: "ElectionSafety, LogMatching, StateMachineSafety and LeaderCompleteness.",
                demand: Requirement::Always,
                check: &invariants::<TERM_MAX>,
            }]
        }
    }
}

impl Server {
    /// A server in a cluster of the given size.
    pub fn new(count: usize) -> Self {
        Server {
            term: 0,
            role: Role::Follower,
            voted: None,
            votes: 0,
            commit: 0,
            log: Vec::new(),
            next: vec![1; count],
            matched: vec![0; count],
        }
    }

    pub fn leads(&self) -> bool {
        self.role == Role::Leader
    }

    pub fn may_time_out(&self, term_max: u8) -> bool {
        !self.leads() && self.term < term_max
    }

    fn peers(&self, me: NodeId) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.next.len() as u16).map(NodeId).filter(move |peer| *peer != me)
    }

    fn step_down(&mut self, term: u8) {
        if term > self.term {
            (self.term, self.voted) = (term, None);
        }
        (self.role, self.votes) = (Role::Follower, 0);
        self.next.fill(1);
        self.matched.fill(0);
    }

    fn term_at(&self, index: usize) -> u8 {
        index.checked_sub(1).and_then(|place| self.log.get(place)).map_or(0, |(term, _)| *term)
    }
}

pub fn timeout(me: NodeId, server: &mut Server, send: &mut impl FnMut(NodeId, Message)) {
    server.step_down(server.term + 1);
    (server.role, server.voted, server.votes) = (Role::Candidate, Some(me), 1 << me.0);
    let body = Body::RequestVote { last_index: server.log.len(), last_term: server.term_at(server.log.len()) };
    for peer in server.peers(me) {
        send(peer, Message { term: server.term, body: body.clone() });
    }
}

pub fn request(me: NodeId, server: &mut Server, value: u8, send: &mut impl FnMut(NodeId, Message)) {
    server.log.push((server.term, value));
    broadcast(me, server, send);
}

fn send_append(server: &Server, to: NodeId, send: &mut impl FnMut(NodeId, Message)) {
    let previous = server.next[to.index()] - 1;
    let entries = server.log[previous..].to_vec();
    let body = Body::Append { previous, previous_term: server.term_at(previous), entries, commit: server.commit };
    send(to, Message { term: server.term, body });
}

fn broadcast(me: NodeId, server: &Server, send: &mut impl FnMut(NodeId, Message)) {
    server.peers(me).for_each(|peer| send_append(server, peer, send));
}

pub fn receive(
    me: NodeId,
    server: &mut Server,
    (from, message): (NodeId, Message),
    send: &mut impl FnMut(NodeId, Message),
) {
    let majority = server.next.len() / 2 + 1;
    if message.term > server.term {
        server.step_down(message.term);
    }
    let is_current = message.term == server.term;
    match message.body {
        Body::RequestVote { last_index, last_term } => {
            let own = (server.term_at(server.log.len()), server.log.len());
            let is_free = server.voted.is_none_or(|voted| voted == from);
            let is_granted = is_current && (last_term, last_index) >= own && is_free;
            if is_granted {
                server.voted = Some(from);
            }
            send(from, Message { term: server.term, body: Body::Vote { is_granted } });
        }
        Body::Vote { is_granted } if is_current && is_granted && server.role == Role::Candidate => {
            server.votes |= 1 << from.0;
            if server.votes.count_ones() as usize >= majority {
                (server.role, server.votes) = (Role::Leader, 0);
                let next = server.log.len() + 1;
                for peer in server.peers(me) {
                    server.next[peer.index()] = next;
                }
                broadcast(me, server, send);
            }
        }
        Body::Append { previous, previous_term, entries, commit } => {
            let answer = append(server, is_current, (previous, previous_term), &entries, commit);
            send(from, Message { term: server.term, body: answer });
        }
        Body::Ack { is_success, matched } if is_current && server.role == Role::Leader => {
            let (next, known) = (&mut server.next[from.index()], &mut server.matched[from.index()]);
            if !is_success {
                *next = (*known + 1).max(*next - 1);
                return send_append(server, from, send);
            }
            (*known, *next) = ((*known).max(matched), (*next).max(matched + 1));
            let is_held = |index: usize| 1 + server.matched.iter().filter(|held| **held >= index).count() >= majority;
            let may_commit = |index: &usize| server.term_at(*index) == server.term && is_held(*index);
            if let Some(index) = (server.commit + 1..=server.log.len()).rev().find(may_commit) {
                server.commit = index;
                broadcast(me, server, send);
            }
        }
        Body::Vote { .. } | Body::Ack { .. } => {}
    }
}

/// Appends a leader's entries and returns the response.
fn append(server: &mut Server, is_current: bool, previous: (usize, u8), entries: &[Entry], commit: usize) -> Body {
    let refused = Body::Ack { is_success: false, matched: 0 };
    if !is_current {
        return refused;
    }
    if server.role == Role::Candidate {
        server.step_down(server.term);
    }
    let (previous, previous_term) = previous;
    if previous > server.log.len() || server.term_at(previous) != previous_term {
        return refused;
    }
    for (index, entry) in (previous + 1..).zip(entries) {
        if index <= server.log.len() && server.term_at(index) != entry.0 {
            server.log.truncate(index - 1);
        }
        if index > server.log.len() {
            server.log.push(*entry);
        }
    }
    let matched = previous + entries.len();
    server.commit = server.commit.max(commit.min(matched));
    Body::Ack { is_success: true, matched }
}

/// Checks all four invariants in every state.
fn invariants<const T: u8>(cluster: &ClusterView<'_, McRaft<T>>) -> Finding<McRaft<T>> {
    match violation(cluster.running.iter().map(|(_, server)| *server)) {
        Some(why) => Finding::Broken { why: why.to_owned(), cells: Vec::new() },
        None => Finding::Holds,
    }
}

/// The invariant that these servers violate, if any.
pub fn violation<'s>(servers: impl Iterator<Item = &'s Server> + Clone) -> Option<&'static str> {
    for server in servers.clone() {
        if servers.clone().filter(|other| other.leads() && other.term == server.term).count() > 1 {
            return Some("two leaders of one term");
        }
        if server.commit > server.log.len() {
            return Some("more is committed than there is");
        }
        for other in servers.clone() {
            let same_term = (0..server.log.len().min(other.log.len())).rev();
            let same_term = same_term.into_iter().find(|place| server.log[*place].0 == other.log[*place].0);
            if same_term.is_some_and(|place| server.log[..=place] != other.log[..=place]) {
                return Some("logs part before an entry of the same term");
            }
            let committed = server.commit.min(other.commit);
            if server.log[..committed] != other.log[..committed] {
                return Some("committed entries differ");
            }
            let must_have = server.role == Role::Leader && other.term <= server.term;
            if must_have && !server.log.starts_with(&other.log[..other.commit]) {
                return Some("a leader lacks a committed entry");
            }
        }
    }
    None
}
