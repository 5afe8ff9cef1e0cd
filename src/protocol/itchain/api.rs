//! The api component: answers a client request immediately or publishes it as a topic on the bus.

use std::sync::Arc;

use crate::node::{Context, NodeId};

use super::ItChain;
use super::agreement::consensus::REPRESENTATIVES_MIN;
use super::agreement::membership;
use super::answers::{self, RequestError};
use super::bus::Bus;
use super::bus::topic::Topic;
use super::byzantine;
use super::ledger::block::{Block, Height, merkle_tree, proof, root_from_proof, seal_of};
use super::ledger::seal::Seal;
use super::ledger::transaction::{Call, Transaction, TransactionId};
use super::message::{Request, Tampering};
use super::note::Note;
use super::peers::gateway::exists;
use super::state::State;

/// Handles a client request.
pub fn ask(ctx: &Context<ItChain>, state: &State, request: Request, bus: &mut Bus<'_>) {
    match &request {
        Request::Invoke(call) => {
            let call = call.clone();
            bus.publish(Topic::TransactionCreate { request, call });
        }
        Request::Query(call) => match state.ivm.query(call) {
            Ok(value) => bus.out().done(request, value.to_string()),
            Err(why) => bus.out().refuse(request, answers::failure(why)),
        },
        Request::Dial(to) | Request::Join(to) => match dial_refusal(ctx, state, *to) {
            Some(why) => refuse(ctx, request, why, bus),
            None => {
                let joins = matches!(request, Request::Join(_));
                bus.publish(if joins { Topic::NetworkJoin(*to) } else { Topic::ConnectionDial(*to) });
                let answer = answers::dials(*to, &ctx.roster);
                bus.out().done(request, answer);
            }
        },
        Request::Close(peer) if state.gateway.links.contains_key(peer) => {
            bus.publish(Topic::ConnectionClose(*peer));
            bus.out().done(request, answers::CLOSED);
        }
        Request::Close(peer) => {
            let why = RequestError::NotConnected(*peer);
            refuse(ctx, request, why, bus);
        }
        Request::Remove(node) => match removal_refusal(ctx, state, *node) {
            Some(why) => refuse(ctx, request, why, bus),
            None => bus.publish(Topic::TransactionCreate { call: Call::removal_of(*node), request }),
        },
        Request::Verify => {
            let block_errors = state.blockchain.chain.verify();
            bus.note(Note::Verifies { block_errors: u32::try_from(block_errors.len()).unwrap_or(u32::MAX) });
            let answer = answers::block_errors(&block_errors, state.blockchain.chain.height());
            if block_errors.is_empty() { bus.out().done(request, answer) } else { bus.out().refuse(request, answer) }
        }
        Request::Prove(id) => match prove(state, *id) {
            Some((block, steps, is_proved)) => {
                let answer = answers::proof(&block, steps, is_proved);
                if is_proved { bus.out().done(request, answer) } else { bus.out().refuse(request, answer) }
            }
            None => refuse(ctx, request, RequestError::NotStored, bus),
        },
        Request::Tamper { height, what } => match tampered(state, *height, *what) {
            Some(block) => {
                bus.publish(Topic::FaultTamper { height: *height, block: Arc::new(block) });
                bus.out().done(request, answers::TAMPERED);
            }
            None => refuse(ctx, request, RequestError::NoSuchBlock, bus),
        },
        Request::Equivocate => {
            bus.publish(Topic::FaultEquivocate);
            bus.out().done(request, answers::EQUIVOCATES);
        }
        Request::Forge { what, to } => match byzantine::message(ctx, state, *what, *to) {
            Some(message) => {
                bus.note(Note::Forges { to: *to });
                bus.deliver(*to, message);
                bus.out().done(request, answers::FORGED);
            }
            None => refuse(ctx, request, RequestError::NothingToForge, bus),
        },
    }
}

fn refuse(ctx: &Context<ItChain>, request: Request, why: RequestError, bus: &mut Bus<'_>) {
    let why = answers::refusal(why, &ctx.roster);
    bus.out().refuse(request, why);
}

fn dial_refusal(ctx: &Context<ItChain>, state: &State, to: NodeId) -> Option<RequestError> {
    if to == ctx.me {
        Some(RequestError::Itself)
    } else if !exists(ctx, to) {
        Some(RequestError::NoSuchNode)
    } else if state.gateway.links.contains_key(&to) {
        Some(RequestError::PeerExists(to))
    } else {
        None
    }
}

fn removal_refusal(ctx: &Context<ItChain>, state: &State, node: NodeId) -> Option<RequestError> {
    if !membership::applies(ctx) {
        Some(RequestError::NoMembers)
    } else if let Some(outsider) = [ctx.me, node].into_iter().find(|node| !state.members().contains(node)) {
        Some(RequestError::NotMember(outsider))
    } else if state.peers.table().contains(&node) {
        Some(RequestError::StillPeer(node))
    } else if membership::with_newcomers(state).len() <= REPRESENTATIVES_MIN {
        Some(RequestError::TooFewMembers)
    } else {
        None
    }
}

/// The block that contains a transaction, the length of its Merkle proof, and whether the proof is valid.
fn prove(state: &State, id: TransactionId) -> Option<(Arc<Block>, usize, bool)> {
    let block = state.blockchain.chain.find(id)?;
    let transaction = block.transactions.iter().find(|transaction| transaction.id == id)?;
    let siblings = proof(block, id)?;
    let is_proved = block.root() == Some(root_from_proof(transaction.seal(), &siblings));
    Some((block.clone(), siblings.len(), is_proved))
}

fn tampered(state: &State, height: Height, what: Tampering) -> Option<Block> {
    let mut block = Block::clone(state.blockchain.chain.get(height).filter(|block| block.height > 0)?);
    match what {
        Tampering::Height => block.height = block.height.saturating_add(1),
        Tampering::Transaction => block.transactions = other_transactions(&block),
        Tampering::Link => block.prev_seal = Some(Seal::of(b"tampered")),
        Tampering::Seal => block.seal = Seal::of(b"tampered"),
        Tampering::Creator => block.creator = block.creator.map(|creator| NodeId(creator.0.wrapping_add(1))),
        Tampering::Resealed => {
            block.transactions = other_transactions(&block);
            block.tx_seal = merkle_tree(&block.transactions);
            block.seal = seal_of(&block);
        }
    }
    Some(block)
}

/// The block's transactions, with the first replaced by a payment to an attacker.
fn other_transactions(block: &Block) -> Arc<[Transaction]> {
    let mut transactions: Vec<Transaction> = block.transactions.to_vec();
    if let Some(first) = transactions.first_mut() {
        first.call = Call::new("mint", &["mallory", "1000000"]);
    }
    transactions.into()
}
