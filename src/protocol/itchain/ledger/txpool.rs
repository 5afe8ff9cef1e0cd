//! The txpool component: holds pending transactions from clients and peers. At each batch interval a follower forwards
//! them to the leader, and the leader proposes them as a block.

use std::sync::Arc;

use crate::agreement::membership;
use crate::bus::Bus;
use crate::bus::topic::Topic;
use crate::message::{LIST_MAX, Message, Request, Timer};
use crate::node::{Answer, Context, Delay, Ignored, NodeId};
use crate::note::Note;
use crate::params::Engine;
use crate::state::{POOL_MAX, Pooled, State, WaitingClient};
use crate::{ItChain, answers};

use super::block::{BLOCK_TRANSACTIONS_MAX, Block};
use super::contracts::ContractError;
use super::disk::Write;
use super::transaction::{Call, Transaction, TransactionId};

/// Number of batch intervals after which a transaction is resent to the same leader.
const RESEND_BATCHES: u8 = 5;

const _: () = assert!(POOL_MAX <= LIST_MAX, "a whole pool fits into one message");

/// Creates a transaction from a client's call and replies with its id: at once, or in real time when a block has it.
pub fn create(ctx: &Context<ItChain>, state: &mut State, request: &Request, call: &Call, bus: &mut Bus<'_>) {
    if let Err(why) = call.check() {
        bus.out().refuse(request.clone(), answers::transaction_error(why));
        return;
    }
    let txpool = &mut state.txpool;
    if txpool.pool.len() >= POOL_MAX {
        bus.out().refuse(request.clone(), answers::POOL_IS_FULL);
        return;
    }
    // A node that lost its disk has forgotten its serial, so skip the ids already in the chain or the pool.
    let free = |after| TransactionId { publisher: ctx.me, serial: state.blockchain.chain.free_serial(ctx.me, after) };
    let mut id = free(txpool.serial);
    while txpool.pool.contains_key(&id) && id.serial < u64::MAX {
        id = free(id.serial);
    }
    txpool.serial = id.serial;
    bus.out().save(Write::Serial(id.serial));
    bus.note(Note::Creates(id));
    bus.publish(Topic::TransactionCreated(Transaction { id, call: call.clone() }));
    if !ctx.is_real_time {
        return bus.out().done(request.clone(), answers::format_transaction_id(id, &ctx.roster));
    }
    // Without the rule `keep_until_commit`, transactions can leave the pool and get lost.
    if txpool.clients.len() >= POOL_MAX
        && let Some(oldest) = txpool.clients.first().map(|(id, _)| *id)
        && let Some(client) = txpool.clients.remove(&oldest)
    {
        bus.out().reply_to(client.id.0, client.request, Answer::unknown(answers::NOT_IN_A_BLOCK));
    }
    let client = WaitingClient { request: request.clone(), call: call.clone(), id: Ignored(ctx.request_id) };
    txpool.clients.insert(id, client);
}

/// Answers the clients whose transactions a block has executed, with these failures.
pub fn answer_clients(
    ctx: &Context<ItChain>,
    state: &mut State,
    block: &Block,
    failures: &[(TransactionId, ContractError)],
    bus: &mut Bus<'_>,
) {
    for Transaction { id, call } in block.transactions.iter() {
        let Some(client) = state.txpool.clients.remove(id) else { continue };
        let answer = match failures.iter().find(|(failed, _)| failed == id) {
            _ if client.call != *call => Answer::failed(answers::ID_IS_TAKEN),
            Some((_, why)) => Answer::failed(answers::failure(*why)),
            None => Answer::Done(answers::format_transaction_id(*id, &ctx.roster)),
        };
        bus.out().reply_to(client.id.0, client.request, answer);
    }
}

/// Adds a transaction to the pool, unless it is a duplicate or the pool is full.
pub fn store(ctx: &Context<ItChain>, state: &mut State, transaction: &Transaction, bus: &mut Bus<'_>) {
    let id = transaction.id;
    if state.blockchain.chain.has(id) || state.txpool.pool.contains_key(&id) {
        bus.note(Note::HasTransaction(id));
        return;
    }
    if state.txpool.pool.len() >= POOL_MAX {
        bus.note(Note::PoolIsFull(id));
        return;
    }
    state.txpool.pool.insert(id, Pooled { transaction: transaction.clone(), sent_to: None, waits: 0 });
    bus.save(&ctx.rules, Write::Pool(transaction.clone()));
    bus.note(Note::Pools(id));
    batch_later(ctx, state, bus);
}

/// Validates and pools transactions forwarded by a peer.
pub fn receive(
    ctx: &Context<ItChain>,
    state: &mut State,
    from: NodeId,
    transactions: &[Transaction],
    bus: &mut Bus<'_>,
) {
    for transaction in transactions.iter().take(LIST_MAX) {
        match transaction.check() {
            Ok(()) if !transaction.is_of_client() => bus.note(Note::Stranger(from)),
            Ok(()) => store(ctx, state, transaction, bus),
            Err(why) => bus.note(Note::TransactionError { from, why }),
        }
    }
}

/// Handles the batch timer: proposes the pending transactions or forwards them to the leader.
pub fn batch(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    state.txpool.is_batching = false;
    if !has_work(ctx, state) {
        return;
    }
    let leader = state.peers.leader;
    match leader {
        _ if ctx.params.engine == Engine::Solo || state.leader() == Some(ctx.me) => propose(ctx, state, bus),
        Some(leader) => send(ctx, state, leader, bus),
        None => bus.note(Note::WaitsForLeader(count(state))),
    }
    batch_later(ctx, state, bus);
}

/// Schedules a batch after a leader update, so that pending transactions reach the new leader.
pub fn leader_updated(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    batch_later(ctx, state, bus);
}

/// Removes a committed block's transactions from the pool.
pub fn committed(ctx: &Context<ItChain>, state: &mut State, block: &Block, bus: &mut Bus<'_>) {
    let mut removed = 0;
    for transaction in block.transactions.iter() {
        if let Some(pooled) = state.txpool.pool.remove(&transaction.id) {
            if pooled.transaction == *transaction {
                removed += 1;
            } else {
                bus.note(Note::IdIsTaken(transaction.id));
            }
            forget(ctx, transaction.id, bus);
        }
    }
    if removed > 0 {
        bus.note(Note::StrikesCommitted(removed));
    }
    if state.txpool.pool.is_empty() && state.txpool.is_batching {
        state.txpool.is_batching = false;
        bus.cancel_timer(Timer::Batch);
    }
}

fn propose(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    if ctx.rules.waits_with_proposal(state.consensus.round.is_some(), state.blockchain.sync.is_some()) {
        bus.note(Note::WaitsForBlock(count(state)));
        return;
    }
    let is_alone = ctx.buggify.takes("a block has one transaction", state.txpool.pool.keys().next());
    let pool = state.txpool.pool.values().take(if is_alone { 1 } else { BLOCK_TRANSACTIONS_MAX });
    let mut transactions: Arc<[Transaction]> = pool.map(|pooled| pooled.transaction.clone()).collect();
    if transactions.len() == BLOCK_TRANSACTIONS_MAX && membership::change(ctx, state, &transactions).is_some() {
        // The change of members needs the last place.
        transactions = transactions[..BLOCK_TRANSACTIONS_MAX - 1].into();
    }
    bus.note(Note::ProposesBlock(u32::try_from(transactions.len()).unwrap_or(u32::MAX)));
    if let Some(gone) = ctx.rules.given_away(&transactions) {
        remove_from_pool(ctx, state, gone, bus);
    }
    bus.publish(Topic::BlockPropose(transactions));
}

fn send(ctx: &Context<ItChain>, state: &mut State, leader: crate::message::Leader, bus: &mut Bus<'_>) {
    let mut due = Vec::new();
    for pooled in state.txpool.pool.values_mut() {
        pooled.waits = pooled.waits.saturating_add(1);
        if due.len() < LIST_MAX && (pooled.sent_to != Some(leader) || pooled.waits > RESEND_BATCHES) {
            pooled.sent_to = Some(leader);
            pooled.waits = 0;
            due.push(pooled.transaction.clone());
        }
    }
    if due.is_empty() {
        bus.note(Note::WaitsForBlock(count(state)));
        return;
    }
    let transactions: Arc<[Transaction]> = due.into();
    bus.note(Note::SendsTransactions { to: leader.node, count: u32::try_from(transactions.len()).unwrap_or(u32::MAX) });
    match ctx.rules.given_away(&transactions) {
        Some(gone) => remove_from_pool(ctx, state, gone, bus),
        None => bus.publish(Topic::TransactionsSent),
    }
    bus.deliver(leader.node, Message::Transactions(transactions));
}

fn remove_from_pool(ctx: &Context<ItChain>, state: &mut State, transactions: &[Transaction], bus: &mut Bus<'_>) {
    for transaction in transactions {
        state.txpool.pool.remove(&transaction.id);
        forget(ctx, transaction.id, bus);
    }
}

fn forget(ctx: &Context<ItChain>, id: TransactionId, bus: &mut Bus<'_>) {
    bus.save(&ctx.rules, Write::NoPool(id));
}

fn has_work(ctx: &Context<ItChain>, state: &State) -> bool {
    !state.txpool.pool.is_empty() || membership::must_admit(ctx, state)
}

fn batch_later(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    if has_work(ctx, state) && !state.txpool.is_batching {
        state.txpool.is_batching = true;
        bus.set_timer(Timer::Batch, Delay::exactly(ctx.params.batch_ms));
    }
}

fn count(state: &State) -> u32 {
    u32::try_from(state.txpool.pool.len()).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Timer;
    use crate::bus::topic::{Component, TopicName};
    use crate::node::Event;
    use crate::tests::fixture::{Bench, notes, sent};

    fn transaction(publisher: u16, serial: u64) -> Transaction {
        let id = TransactionId { publisher: NodeId(publisher), serial };
        Transaction { id, call: Call::new("mint", &["alice", "100"]) }
    }

    #[test]
    fn a_transaction_that_comes_twice_is_pooled_once() {
        let mut bench = Bench::leader(4, &[]);
        let sent_twice = Message::Transactions(Arc::from([transaction(1, 1)]));
        bench.receive(1, sent_twice.clone());
        assert_eq!(bench.state.txpool.pool.len(), 1);
        assert_eq!(bench.ignores(1, sent_twice), Note::HasTransaction(transaction(1, 1).id));
        assert!(bench.disk.pool.contains_key(&transaction(1, 1).id));
    }

    #[test]
    fn node_that_lost_its_serial_skips_known_ids() {
        let mut bench = Bench::leader(4, &[]);
        bench.receive(1, Message::Transactions(Arc::from([transaction(0, 1), transaction(0, 2), transaction(0, 4)])));
        assert_eq!(bench.ask("tx initA"), Some(crate::node::Answer::Done("n0#3".to_owned())));
        assert_eq!(bench.ask("tx incA"), Some(crate::node::Answer::Done("n0#5".to_owned())));
        assert_eq!((bench.state.txpool.pool.len(), bench.disk.serial), (5, 5));
    }

    #[test]
    fn transaction_with_a_conflicting_id_is_dropped_with_a_note() {
        let mut bench = Bench::leader(4, &[]);
        bench.receive(1, Message::Transactions(Arc::from([transaction(1, 1), transaction(2, 1)])));
        let stored = [Transaction { call: Call::new("initA", &[]), ..transaction(1, 1) }, transaction(2, 1)];
        let last = bench.state.blockchain.chain.last().expect("there is a genesis");
        let block = Arc::new(Block::behind(last, Arc::from(stored), NodeId(1), crate::ledger::block::Cover::All));
        bench.receive(1, Message::Height(1));
        bench.receive(1, Message::Height(1));
        let left = notes(&bench.receive(1, Message::Block { height: 1, block: Some(block) }));
        assert!(
            left.contains(&Note::IdIsTaken(transaction(1, 1).id)) && left.contains(&Note::StrikesCommitted(1)),
            "{left:?}"
        );
        assert!(bench.state.txpool.pool.is_empty());
    }

    #[test]
    fn full_pool_rejects_with_a_reason() {
        let mut bench = Bench::leader(4, &[]);
        let many: Vec<Transaction> = (1..=POOL_MAX as u64).map(|serial| transaction(1, serial)).collect();
        bench.receive(1, Message::Transactions(many.into()));
        assert_eq!(bench.state.txpool.pool.len(), POOL_MAX);
        let more = transaction(2, 1);
        assert_eq!(bench.ignores(2, Message::Transactions(Arc::from([more.clone()]))), Note::PoolIsFull(more.id));
        let refused = crate::node::Answer::Failed(answers::POOL_IS_FULL.to_owned());
        assert_eq!(bench.ask("tx initA"), Some(refused));
    }

    #[test]
    fn creating_a_transaction_publishes_its_topics() {
        let mut bench = Bench::follower(4, &[]);
        let request = crate::presentation::script::read(&["tx", "initA"], &bench.ctx.roster).expect("it is a request");
        let effects = bench.event(Event::Request(request));
        let id = TransactionId { publisher: NodeId(0), serial: 1 };
        assert_eq!(notes(&effects), [Note::Creates(id), Note::Pools(id)]);
        let by = vec![Component::TxPool];
        let consumed = [TopicName::TransactionCreate, TopicName::TransactionCreated].map(|topic| Note::Consumed {
            topic,
            by: by.clone(),
            times: 1,
        });
        assert_eq!(consensus_lab_testing::bench::notes(&effects)[2..], consumed);
        assert!(bench.disk.pool.contains_key(&id));
    }

    #[test]
    fn a_batch_goes_to_the_leader_once_and_stays_until_it_is_stored() {
        let mut bench = Bench::follower(4, &[]);
        bench.ask("tx initA");
        let to: Vec<u16> = sent(&bench.event(Event::Timer(Timer::Batch))).into_iter().map(|(to, _)| to).collect();
        assert_eq!((to, bench.state.txpool.pool.len()), (vec![1], 1));
        assert_eq!(sent(&bench.event(Event::Timer(Timer::Batch))), [], "the same leader has it");
        let mut original = Bench::follower(4, &["keep_until_commit"]);
        original.ask("tx initA");
        original.event(Event::Timer(Timer::Batch));
        assert!(original.state.txpool.pool.is_empty() && original.disk.pool.is_empty());
    }

    #[test]
    fn without_a_leader_a_batch_waits() {
        let mut bench = Bench::leader(4, &[]);
        bench.state.peers.leader = None;
        bench.ask("tx initA");
        let effects = bench.event(Event::Timer(Timer::Batch));
        assert_eq!((notes(&effects), sent(&effects)), (vec![Note::WaitsForLeader(1)], vec![]));
        assert!(bench.state.txpool.is_batching, "the next batch retries");
    }
}
