//! What a node's pool and chain show of a client's transaction, for the line of requests on a table.

use std::sync::Arc;

use super::explain::call_label;
use crate::ledger::block::Block;
use crate::ledger::contracts::{ContractError, FAILURES_MAX, WorldState};
use crate::ledger::transaction::{Transaction, TransactionId};
use crate::message::Request;
use crate::state::State;
use crate::view::{Evidence, NodeView, Receipt, RequestInfo};
use crate::{ItChain, answers};

/// A simulated node answers with the transaction's id as soon as it has pooled it.
pub fn request_info(request: &Request, node: Option<&NodeView<'_, ItChain>>) -> Option<RequestInfo> {
    let Request::Invoke(call) = request else { return None };
    let mut info = RequestInfo::new(call_label(call), "stored");
    info.is_answered_early = true;
    if let Some(node) = node {
        let id = TransactionId { publisher: node.me, serial: node.state.txpool.serial };
        // With a slow disk, a refusal comes in a later step.
        if let Some(pooled) = node.state.txpool.pool.get(&id).filter(|pooled| pooled.transaction.call == *call) {
            info.receipt = Some(Arc::new(pooled.transaction.clone()));
        }
    }
    Some(info)
}

pub fn evidence(receipt: &Receipt, state: &State) -> Evidence {
    let Some(transaction) = receipt.downcast_ref::<Transaction>() else { return Evidence::Absent };
    let pooled = state.txpool.pool.get(&transaction.id);
    match state.blockchain.chain.find(transaction.id) {
        Some(block) if block.transactions.contains(transaction) => match failure(transaction.id, block, state) {
            Some(why) => Evidence::Failed(answers::failure(why).to_owned()),
            None => Evidence::Settled,
        },
        Some(_) => Evidence::Displaced(answers::ID_IS_TAKEN.to_owned()),
        None if pooled.is_some_and(|pooled| pooled.transaction == *transaction) => Evidence::Held,
        None => Evidence::Absent,
    }
}

/// Why a stored transaction has failed, if it has.
fn failure(id: TransactionId, block: &Block, state: &State) -> Option<ContractError> {
    let chain = &state.blockchain.chain;
    let find = |failures: &[(TransactionId, ContractError)]| failures.iter().find(|it| it.0 == id).map(|it| it.1);
    let remembered = state.ivm.failures();
    let is_older = |(id, _): &(TransactionId, _)| chain.find(*id).is_some_and(|its| its.height < block.height);
    let may_be_forgotten = remembered.len() == FAILURES_MAX && !remembered.iter().any(is_older);
    find(remembered).or_else(|| {
        let earlier = chain.iter().take_while(|it| it.height < block.height);
        let mut world = may_be_forgotten.then(WorldState::default)?;
        for earlier in earlier {
            world.execute(earlier);
        }
        find(&world.apply(block))
    })
}
