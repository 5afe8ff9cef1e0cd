//! Byzantine behaviour: builds messages that no honest node sends, to show how they are rejected.

use std::sync::Arc;

use crate::node::{Context, NodeId};

use super::ItChain;
use super::bus::Bus;
use super::ledger::block::{Block, Cover, seal_of};
use super::ledger::seal::Seal;
use super::ledger::transaction::{Call, Transaction, TransactionId};
use super::message::{Forgery, LIST_MAX, Leader, Listed, Message, PlTable, Propose, Stage, StateId};
use super::note::Note;
use super::peers::known::table_of;
use super::state::State;

/// Builds a forged message. Returns `None` if the node lacks the block or vote to base it on.
pub fn message(ctx: &Context<ItChain>, state: &State, what: Forgery, to: NodeId) -> Option<Message> {
    let table = table_of(state);
    let with = |more: Listed| -> Arc<[Listed]> { table.peers.iter().copied().chain([more]).take(LIST_MAX).collect() };
    Some(match what {
        Forgery::EmptyTable => Message::Table(PlTable { peers: Arc::from([]), ..table }),
        Forgery::EmptyId => {
            Message::Table(PlTable { peers: with(Listed { id: None, address: Some(ctx.me) }), ..table })
        }
        Forgery::Twice => Message::Table(PlTable { peers: with(Listed::of(to)), ..table }),
        Forgery::UnknownLeader => {
            let leader = Leader { term: state.term(), node: NodeId(u16::MAX) };
            Message::Table(PlTable { leader: Some(leader), ..table })
        }
        Forgery::Proposal => propose(ctx, state, |_| ())?,
        Forgery::WrongLink => propose(ctx, state, |block| block.prev_seal = Some(Seal::of(b"elsewhere")))?,
        Forgery::WrongSeal => propose(ctx, state, |block| block.seal = Seal::of(b"elsewhere"))?,
        Forgery::WrongTransactions => propose(ctx, state, |block| block.transactions = forged(ctx, "elsewhere"))?,
        Forgery::VoteAgain => {
            let (id, block) = state.consensus.promise.voted.as_ref()?;
            Message::Vote { stage: Stage::Prevote, id: *id, seal: Some(block.seal) }
        }
        Forgery::EmptyVote => {
            let height = state.blockchain.chain.len();
            let id = StateId { height, term: state.term(), proposer: ctx.me };
            Message::Vote { stage: Stage::Prevote, id, seal: None }
        }
    })
}

/// Proposes one block to half of the peers and a different block to the rest, each with matching votes.
pub fn equivocate(
    ctx: &Context<ItChain>,
    state: &State,
    id: StateId,
    representatives: &Arc<[NodeId]>,
    block: &Arc<Block>,
    bus: &mut Bus<'_>,
) {
    let mut other = Block::clone(block);
    other.time = other.time.saturating_add(1);
    other.seal = seal_of(&other);
    bus.note(Note::Equivocates { one: block.seal, other: other.seal });
    let other = Arc::new(other);
    let [first, second] = audiences(state, ctx.me);
    for &to in first.iter().chain(&second) {
        let block = if first.contains(&to) { block } else { &other };
        let (representatives, seal) = (representatives.clone(), Some(block.seal));
        let proposal = Propose { id, representatives, block: block.clone(), voted_in: None };
        bus.deliver(to, Message::Propose(Box::new(proposal)));
        for stage in [Stage::Prevote, Stage::PreCommit] {
            bus.deliver(to, Message::Vote { stage, id, seal });
        }
    }
}

/// The peers that get the first block of an equivocating proposer, and those that get the second.
pub(crate) fn audiences(state: &State, proposer: NodeId) -> [Vec<NodeId>; 2] {
    let mut first: Vec<NodeId> = state.peers.table().iter().copied().filter(|node| *node != proposer).collect();
    let second = first.split_off(first.len().div_ceil(2));
    [first, second]
}

fn propose(ctx: &Context<ItChain>, state: &State, change: impl Fn(&mut Block)) -> Option<Message> {
    let last = state.blockchain.chain.last()?;
    let mut block = Block::behind(last, forged(ctx, "mallory"), ctx.me, Cover::All);
    change(&mut block);
    let id = StateId { height: block.height, term: state.term(), proposer: ctx.me };
    let representatives = state.peers.table().iter().copied().collect();
    Some(Message::Propose(Box::new(Propose { id, representatives, block: Arc::new(block), voted_in: None })))
}

fn forged(ctx: &Context<ItChain>, account: &str) -> Arc<[Transaction]> {
    let id = TransactionId { publisher: ctx.me, serial: u64::MAX };
    Arc::from([Transaction { id, call: Call::new("mint", &[account, "1000000"]) }])
}
