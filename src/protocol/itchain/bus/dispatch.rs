//! Subscriptions and dispatch: delivers each queued topic to the components that subscribe to it.

use crate::ItChain;
use crate::agreement::{consensus, roll_call, status_poll, view_change};
use crate::ledger::{blockchain, ivm, txpool};
use crate::message::Message;
use crate::node::Context;
use crate::note::Note;
use crate::peers::{election, gateway, peer};
use crate::state::State;

use super::Bus;
use super::topic::{Component, Topic};

impl Bus<'_> {
    /// Dispatches topics until the queue is empty, then emits notes on which components consumed them.
    pub fn run(mut self, ctx: &Context<ItChain>, state: &mut State) {
        while let Some(topic) = self.queue.get(self.next).cloned() {
            self.next += 1;
            let consumers = topic.consumers();
            let name = topic.name();
            match self.trace.iter_mut().find(|(known, by, _)| *known == name && *by == consumers) {
                Some((_, _, times)) => *times += 1,
                None => self.trace.push((name, consumers, 1)),
            }
            for component in consumers {
                #[cfg(test)]
                let before = state.clone();
                consume(*component, ctx, state, &topic, &mut self);
                #[cfg(test)]
                assert_own(*component, &before, state);
            }
        }
        roll_call::schedule(ctx, state, &mut self);
        if self.is_full {
            self.out.note(Note::BusIsFull);
        }
        for (topic, consumers, times) in self.trace {
            self.out.note(Note::Consumed { topic, by: consumers.to_vec(), times });
        }
    }
}

impl Topic {
    /// The subscribers, in dispatch order.
    pub fn consumers(&self) -> &'static [Component] {
        use Component::{Blockchain, Consensus, Gateway, Ivm, Peer, TxPool};
        match self {
            Self::ConnectionCreated { .. } => &[Peer, Blockchain, Consensus],
            Self::ConnectionClosed { .. } => &[Peer, Blockchain],
            Self::PeerCreated(_) => &[],
            Self::PeerDeleted(_) => &[Consensus],
            Self::LeaderUpdated => &[Consensus, TxPool],
            Self::LeaderDeleted | Self::LeaderVote(_) | Self::LeaderElected(_) | Self::NetworkJoin(_) => &[Peer],
            Self::NetworkJoined | Self::TablePushed(_) | Self::PeerAhead(_) | Self::FaultTamper { .. } => &[Blockchain],
            Self::TransactionCreate { .. } | Self::TransactionCreated(_) => &[TxPool],
            Self::MessageDeliver { .. }
            | Self::ConnectionDial(_)
            | Self::ConnectionCheck(_)
            | Self::ConnectionProbe(_)
            | Self::ConnectionClose(_) => &[Gateway],
            Self::MessageReceive { message, .. } => receiver_of(message),
            Self::BlockPropose(_) | Self::BlockConfirm(_) => &[Blockchain],
            Self::BlockConsent(_) | Self::TransactionsSent | Self::LeaderSilent | Self::FaultEquivocate => &[Consensus],
            Self::BlockCommitted(_) => &[Ivm, TxPool, Consensus],
        }
    }
}

/// The components that handle a message.
fn receiver_of(message: &Message) -> &'static [Component] {
    match message {
        Message::Table(_)
        | Message::Node(_)
        | Message::RequestPeerList
        | Message::PeerList(_)
        | Message::RequestLeader
        | Message::LeaderDelivery(_)
        | Message::PullTable
        | Message::RequestVote { .. }
        | Message::VoteLeader { .. }
        | Message::UpdateLeader(_) => &[Component::Peer],
        Message::Transactions(_) => &[Component::TxPool],
        // It reaches the bus only at a node that does not compare founders.
        Message::Founders(_) => &[Component::Gateway],
        Message::Propose(_) | Message::Vote { .. } | Message::ViewChange(_) => &[Component::Consensus],
        Message::Standing { .. } => &[Component::Peer, Component::Blockchain, Component::Consensus],
        Message::RequestHeight | Message::Height(_) | Message::RequestBlock(_) | Message::Block { .. } => {
            &[Component::Blockchain]
        }
    }
}

fn consume(component: Component, ctx: &Context<ItChain>, state: &mut State, topic: &Topic, bus: &mut Bus<'_>) {
    match (component, topic) {
        (Component::Gateway, Topic::MessageDeliver { to, message }) => {
            gateway::deliver(ctx, state, *to, message.clone(), bus);
        }
        (Component::Gateway, Topic::ConnectionDial(to)) => gateway::dial(ctx, state, *to, bus),
        (Component::Gateway, Topic::ConnectionCheck(leader)) => gateway::check(ctx, state, *leader, bus),
        (Component::Gateway, Topic::ConnectionProbe(peer)) => gateway::probe(ctx, state, *peer, bus),
        (Component::Gateway, Topic::ConnectionClose(peer)) => gateway::close(state, *peer, bus),
        (Component::Peer, Topic::ConnectionCreated { peer, over }) => {
            peer::connection_created(ctx, state, *peer, *over, bus);
        }
        (Component::Peer, Topic::ConnectionClosed { peer }) => peer::connection_closed(ctx, state, *peer, bus),
        (Component::Peer, Topic::LeaderDeleted) => election::leader_deleted(ctx, state, bus),
        (Component::Peer, Topic::LeaderVote(ballot)) => election::record_view_change_vote(ctx, state, *ballot, bus),
        (Component::Peer, Topic::LeaderElected(leader)) => election::install(ctx, state, *leader, bus),
        (Component::Peer, Topic::NetworkJoin(through)) => peer::join(state, *through, bus),
        (Component::Gateway, Topic::MessageReceive { from, .. }) => bus.note(Note::IgnoresFounders(*from)),
        (Component::Peer, Topic::MessageReceive { from, message }) => peer::receive(ctx, state, *from, message, bus),
        (Component::TxPool, Topic::TransactionCreate { request, call }) => {
            txpool::create(ctx, state, request, call, bus);
        }
        (Component::TxPool, Topic::TransactionCreated(transaction)) => txpool::store(ctx, state, transaction, bus),
        (Component::TxPool, Topic::MessageReceive { from, message: Message::Transactions(transactions) }) => {
            txpool::receive(ctx, state, *from, transactions, bus);
        }
        (Component::TxPool, Topic::LeaderUpdated) => txpool::leader_updated(ctx, state, bus),
        (Component::TxPool, Topic::BlockCommitted(block)) => txpool::committed(ctx, state, block, bus),
        (Component::Consensus, Topic::BlockConsent(block)) => consensus::propose(ctx, state, block, bus),
        (Component::Consensus, Topic::MessageReceive { from, message }) => match message {
            Message::Propose(propose) => consensus::receive_propose(ctx, state, *from, propose, bus),
            Message::Vote { stage, id, seal } => consensus::receive_vote(ctx, state, *from, (*stage, *id, *seal), bus),
            Message::ViewChange(said) => view_change::receive(ctx, state, *from, said, bus),
            Message::Standing { leader, height, .. } => {
                status_poll::receive(ctx, state, *from, (*leader, *height), bus)
            }
            _ => {}
        },
        (Component::Consensus, Topic::ConnectionCreated { peer, .. }) => {
            status_poll::mark_unconfirmed(ctx, state, &[*peer], bus)
        }
        (Component::Consensus, Topic::LeaderUpdated) => {
            status_poll::leader_updated(ctx, state, bus);
            view_change::leader_updated(ctx, state, bus);
        }
        (Component::Consensus, Topic::PeerDeleted(peer)) => {
            status_poll::stop_polling(state, *peer, bus);
            view_change::peer_deleted(state, *peer);
            roll_call::peer_deleted(ctx, state, bus);
        }
        (Component::Consensus, Topic::BlockCommitted(block)) => consensus::committed(ctx, state, block, bus),
        (Component::Consensus, Topic::TransactionsSent) => view_change::wait_for_leader(ctx, state, bus),
        (Component::Consensus, Topic::LeaderSilent) => view_change::handle_leader_timeout(ctx, state, bus),
        (Component::Consensus, Topic::FaultEquivocate) => consensus::will_equivocate(state, bus),
        (Component::Blockchain, Topic::BlockPropose(transactions)) => {
            blockchain::create_block(ctx, state, transactions, bus);
        }
        (Component::Blockchain, Topic::BlockConfirm(block)) => blockchain::confirm(ctx, state, block, bus),
        (Component::Blockchain, Topic::NetworkJoined) => blockchain::network_joined(ctx, state, bus),
        (Component::Blockchain, Topic::ConnectionCreated { peer, .. } | Topic::TablePushed(peer)) => {
            blockchain::send_height(ctx, state, *peer, bus);
        }
        (Component::Blockchain, Topic::PeerAhead(peer)) => blockchain::catch_up(ctx, state, Some(*peer), bus),
        (Component::Blockchain, Topic::FaultTamper { height, block }) => blockchain::tamper(state, *height, block, bus),
        (Component::Blockchain, Topic::ConnectionClosed { peer }) => blockchain::source_lost(ctx, state, *peer, bus),
        (Component::Blockchain, Topic::MessageReceive { from, message }) => {
            blockchain::receive(ctx, state, *from, message, bus);
        }
        (Component::Ivm, Topic::BlockCommitted(block)) => ivm::committed(ctx, state, block, bus),
        _ => {}
    }
}

/// Asserts that a component changed only its own part of the state.
#[cfg(test)]
pub fn assert_own(component: Component, before: &State, after: &State) {
    let changes = [
        (Component::Gateway, before.gateway != after.gateway),
        (Component::Peer, before.peers != after.peers),
        (Component::TxPool, before.txpool != after.txpool),
        (Component::Consensus, before.consensus != after.consensus),
        (Component::Blockchain, before.blockchain != after.blockchain),
        (Component::Ivm, before.ivm != after.ivm),
    ];
    for (owner, has_changed) in changes {
        assert!(!has_changed || owner == component, "{} changes the part of {}", component.word(), owner.word());
    }
}
