//! In real time, a change is confirmed only once a majority of the first members has stored it.
//!
//! Each side of a partition has a host, and a merge keeps the changes of only one. So the node that is asked exchanges
//! its copy with a majority twice, like a writer in Attiya, Bar-Noy and Dolev, "Sharing memory robustly in message-passing
//! systems" (1995). After the first round it has every confirmed change, and its own replaces those. That then goes
//! through the host as usual. After the second round, every later first round finds it.
//!
//! Two hosts can still apply concurrent changes. Of two sets, either may count as the later one. An append must not undo
//! another, so it is no update here, but [a value of its own](super::history::APPENDED).

use std::hash::{Hash, Hasher};

use serde::{Deserialize, Serialize};

use super::history::APPENDED;
use super::{client, counted};
use crate::WaterCraft;
use crate::collections::SortedSet;
use crate::message::{Message, Request, Update, VALUE_CHARS_MAX, WholeCopy};
use crate::node::{Answer, Context, Effects, Ignored, NodeId, RequestId, fingerprint_of};
use crate::note::Note;
use crate::peers::members::send;
use crate::state::State;
use crate::users::answers::{RequestError, refusal};
use crate::users::limits::fits;
use crate::users::pending::{PING_TIMEOUTS_MAX, ping_timeout_ticks};

/// As many requests as the runtime gives a node.
const WAITING_MAX: usize = 4_096;
/// A request may have to wait for the round in progress, and then for its own.
const FIRST_ROUND_TIMEOUTS: u32 = 2;
const UNSTORED: &str = "no majority of the members has confirmed the change";

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Waiting {
    request: Request,
    #[serde(skip)]
    request_id: Ignored<RequestId>,
    /// The text of its answer, once a host has applied it.
    result: Option<String>,
    /// Whether the round in progress began after it.
    is_in_round: bool,
    /// Ticks since it began to wait.
    age: u32,
}

/// The requests that wait for a majority. One round at a time serves all that came before it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Majority {
    me: NodeId,
    /// 0 if no change needs a majority, as in the simulator.
    founder_count: usize,
    /// Oldest first.
    waiting: Vec<Waiting>,
    round: u64,
    /// The peers that have answered that round.
    answered: SortedSet<NodeId>,
}

// It is no part of a simulated node's fingerprint.
impl Hash for Majority {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        if self.is_needed() {
            (&self.waiting, self.round, &self.answered).hash(hasher);
        }
    }
}

impl Majority {
    pub fn new(ctx: &Context<WaterCraft>) -> Self {
        Self { me: ctx.me, founder_count: ctx.founder_count, waiting: Vec::new(), round: 0, answered: SortedSet::new() }
    }

    pub fn is_needed(&self) -> bool {
        self.founder_count > 0
    }

    pub fn size(&self) -> usize {
        self.founder_count / 2 + 1
    }

    /// Whether these peers and this node are a majority.
    pub fn is_met_by(&self, peers: impl Iterator<Item = NodeId>) -> bool {
        peers.chain([self.me]).filter(|node| self.counts(*node)).count() >= self.size()
    }

    /// Whether a node is one of the first members.
    pub fn counts(&self, node: NodeId) -> bool {
        node.index() < self.founder_count
    }

    /// Takes a request that has had no effect yet, or else the result with which to answer it.
    pub fn add(&mut self, request: Request, request_id: RequestId, result: Option<String>) {
        self.waiting.push(Waiting { request, request_id: Ignored(request_id), result, is_in_round: false, age: 0 });
    }
}

/// Whether a node has too few connections to confirm a change.
pub fn is_out_of_reach(state: &State) -> bool {
    state.majority.is_needed() && !state.majority.is_met_by(state.open().map(|(peer, _)| peer))
}

/// Accepts a request to change the register. [`advance`] answers it.
///
/// # Errors
/// Too many are waiting.
pub fn submit(ctx: &Context<WaterCraft>, state: &mut State, request: &Request) -> Result<(), RequestError> {
    if state.majority.waiting.len() >= WAITING_MAX {
        return Err(RequestError::TooManySets);
    }
    state.majority.add(request.clone(), ctx.request_id, None);
    Ok(())
}

/// Answers a peer's round, or counts its answer. This node has merged the copy that came with it.
pub fn handle_exchange(state: &mut State, from: NodeId, round: u64, is_answer: bool, out: &mut Effects<WaterCraft>) {
    if !is_answer {
        send(state, from, exchange(state, round, true), out);
    } else if round == state.majority.round {
        state.majority.answered.insert(from);
    }
}

/// Runs after each event: ends a round that a majority has answered, and begins the next.
pub fn advance(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    if !state.majority.waiting.is_empty() && is_out_of_reach(state) {
        give_up(ctx, state, |waiting| waiting.result.is_none(), out);
    }
    while let Some(oldest) = state.majority.waiting.first() {
        if !oldest.is_in_round {
            begin_round(state, out);
        }
        let majority = &mut state.majority;
        if !majority.is_met_by(majority.answered.iter().copied()) {
            return;
        }
        let served: Vec<Waiting> = majority.waiting.extract_if(.., |waiting| waiting.is_in_round).collect();
        for Waiting { request, request_id: Ignored(id), result, .. } in served {
            if let Some(result) = result {
                out.reply_to(id, request, Answer::Done(result));
            } else if let Err(why) = pass_to_host(ctx, state, &request, id, out) {
                refuse(ctx, request, id, why, out);
            }
        }
    }
}

/// Gives up on what has waited too long, and repeats the round in progress.
pub fn tick(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    state.majority.waiting.iter_mut().for_each(|waiting| waiting.age += 1);
    let is_too_old = |waiting: &Waiting| {
        let timeouts = if waiting.result.is_some() { PING_TIMEOUTS_MAX } else { FIRST_ROUND_TIMEOUTS };
        waiting.age > timeouts * ping_timeout_ticks(ctx)
    };
    give_up(ctx, state, is_too_old, out);
    if state.majority.waiting.first().is_some_and(|oldest| oldest.is_in_round && oldest.age > 1) {
        ask_peers(state, out);
    }
}

fn begin_round(state: &mut State, out: &mut Effects<WaterCraft>) {
    // Each start has other connections, so a late answer to an earlier one does not count.
    state.majority.round = fingerprint_of(&(state.majority.round, state.members()));
    state.majority.answered.clear();
    state.majority.waiting.iter_mut().for_each(|waiting| waiting.is_in_round = true);
    ask_peers(state, out);
}

fn ask_peers(state: &State, out: &mut Effects<WaterCraft>) {
    let Majority { founder_count, round, answered, .. } = &state.majority;
    for (peer, _) in state.open() {
        if peer.index() < *founder_count && !answered.contains(&peer) {
            send(state, peer, exchange(state, *round, false), out);
        }
    }
}

fn exchange(state: &State, round: u64, is_answer: bool) -> Message {
    Message::Register(Update::Exchange { round, is_answer, copy: WholeCopy::of(&state.register) })
}

fn pass_to_host(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    request: &Request,
    id: RequestId,
    out: &mut Effects<WaterCraft>,
) -> Result<(), RequestError> {
    let Request::Append { key, word } = request else {
        let change = request.change().expect("only changes wait for a majority");
        return client::submit(ctx, state, (request, id), change, out);
    };
    if !fits(&counted::appended(state.register.get(key), word), VALUE_CHARS_MAX) {
        return Err(RequestError::Value);
    }
    client::submit(ctx, state, (request, id), (key, Some(&format!("{APPENDED}{word}"))), out)
}

fn give_up(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    is_selected: impl Fn(&Waiting) -> bool,
    out: &mut Effects<WaterCraft>,
) {
    let why = RequestError::NoMajority { size: state.majority.size() };
    for waiting in state.majority.waiting.extract_if(.., |waiting| is_selected(waiting)) {
        let Waiting { request, request_id: Ignored(id), result, .. } = waiting;
        match result {
            Some(_) => out.reply_to(id, request, Answer::unknown(UNSTORED)),
            None => refuse(ctx, request, id, why, out),
        }
    }
}

fn refuse(
    ctx: &Context<WaterCraft>,
    request: Request,
    id: RequestId,
    why: RequestError,
    out: &mut Effects<WaterCraft>,
) {
    out.note(Note::Refuses);
    out.reply_to(id, request, Answer::Failed(refusal(why, ctx.me, &ctx.roster)));
}
