//! Status polling. Messages are sent only once, so a peer may miss a leader change or a block. The leader polls such
//! peers, with exponential backoff, until each confirms that it follows the leader and has the last block.

use crate::ItChain;
use crate::bus::Bus;
use crate::ledger::block::Height;
use crate::message::{Leader, Message, StateId, Timer};
use crate::node::{Context, Delay, NodeId};
use crate::note::Note;
use crate::peers::known::others;
use crate::state::State;

use super::roll_call;

/// Maximum number of times that the poll interval doubles, once per unanswered poll.
const DOUBLINGS_MAX: u8 = 2;

/// Handles a leader update. A node that has just become leader treats all peers as unconfirmed.
pub fn leader_updated(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    let leads_in = state.peers.leader.filter(|leader| leader.node == ctx.me).map(|leader| leader.term);
    if state.consensus.status_poll.leads_in == leads_in {
        return;
    }
    state.consensus.status_poll.leads_in = leads_in;
    if leads_in.is_some() {
        mark_unconfirmed(ctx, state, &others(ctx, state, ctx.me), bus);
    } else {
        state.consensus.status_poll.unheard.clear();
        cancel_poll(state, bus);
    }
}

/// Marks peers as unconfirmed. They are polled unless they respond first.
pub fn mark_unconfirmed(ctx: &Context<ItChain>, state: &mut State, who: &[NodeId], bus: &mut Bus<'_>) {
    let status_poll = &mut state.consensus.status_poll;
    let before = status_poll.unheard.len();
    status_poll.unheard.extend(ctx.rules.whom_to_ask(status_poll.leads_in, who.iter().copied()));
    if status_poll.unheard.len() > before {
        status_poll.in_vain = 0;
        schedule_poll(ctx, state, bus);
    }
}

/// Handles a committed block. If this node did not see the quorum itself, any peer may lack the block.
pub fn committed(ctx: &Context<ItChain>, state: &mut State, height: Height, bus: &mut Bus<'_>) {
    if state.consensus.status_poll.agreed != height {
        mark_unconfirmed(ctx, state, &others(ctx, state, ctx.me), bus);
    }
}

/// Handles a quorum on a block. Peers that are not among the `voters` may have missed it.
pub fn agreed(ctx: &Context<ItChain>, state: &mut State, (height, voters): (Height, &[NodeId]), bus: &mut Bus<'_>) {
    state.consensus.status_poll.agreed = height;
    let silent: Vec<NodeId> = others(ctx, state, ctx.me).into_iter().filter(|node| !voters.contains(node)).collect();
    mark_unconfirmed(ctx, state, &silent, bus);
}

/// Treats a vote for this leader's current or last block as confirmation that the voter is up to date.
pub fn handle_vote(ctx: &Context<ItChain>, state: &mut State, from: NodeId, id: StateId, bus: &mut Bus<'_>) {
    if id.proposer != ctx.me || state.consensus.status_poll.leads_in != Some(id.term) {
        return;
    }
    if id.height >= state.blockchain.chain.height() {
        stop_polling(state, from, bus);
    }
    roll_call::voted(ctx, state, from, id.height);
}

/// Handles a peer's status message.
pub fn receive(
    ctx: &Context<ItChain>,
    state: &mut State,
    from: NodeId,
    (leader, height): (Option<Leader>, Height),
    bus: &mut Bus<'_>,
) {
    if !state.peers.table().contains(&from) {
        bus.note(Note::Stranger(from));
        return;
    }
    bus.note(Note::HearsStanding { from, leader: leader.map(|leader| leader.node), height });
    let follows = leader.is_some() && leader == state.peers.leader;
    if follows && height >= state.blockchain.chain.height() {
        stop_polling(state, from, bus);
    }
    roll_call::answered(ctx, state, from, bus);
}

/// Stops polling a peer, because it is up to date or has left.
pub fn stop_polling(state: &mut State, node: NodeId, bus: &mut Bus<'_>) {
    let unheard = &mut state.consensus.status_poll.unheard;
    if unheard.remove(&node) && unheard.is_empty() {
        cancel_poll(state, bus);
    }
}

/// Polls the unconfirmed peers when the timer fires.
pub fn ask(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    let status_poll = &mut state.consensus.status_poll;
    let unheard = ctx.rules.whom_to_ask(status_poll.leads_in, status_poll.unheard.iter().copied());
    if unheard.is_empty() {
        return;
    }
    status_poll.in_vain = status_poll.in_vain.saturating_add(1);
    poll(ctx, state, &unheard, bus);
    schedule_poll(ctx, state, bus);
}

/// Asks peers for their status.
pub fn poll(ctx: &Context<ItChain>, state: &mut State, peers: &[NodeId], bus: &mut Bus<'_>) {
    bus.note(Note::AsksStanding(u32::try_from(peers.len()).unwrap_or(u32::MAX)));
    bus.deliver_all(peers, &status_message(state, true));
    roll_call::missed(ctx, state, peers, bus);
}

/// This node's status message. `is_asking` requests the receiver's status in return.
pub fn status_message(state: &State, is_asking: bool) -> Message {
    Message::Standing { leader: state.peers.leader, height: state.blockchain.chain.height(), is_asking }
}

fn schedule_poll(ctx: &Context<ItChain>, state: &State, bus: &mut Bus<'_>) {
    let doublings = state.consensus.status_poll.in_vain.min(DOUBLINGS_MAX);
    let wait_ms = ctx.params.leader_timeout_ms.saturating_mul(1 << doublings);
    bus.set_timer(Timer::Standing, Delay::exactly(wait_ms));
}

fn cancel_poll(state: &mut State, bus: &mut Bus<'_>) {
    state.consensus.status_poll.in_vain = 0;
    bus.cancel_timer(Timer::Standing);
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::Timer;
    use crate::ledger::block::{Block, Cover};
    use crate::ledger::transaction::{Call, Transaction, TransactionId};
    use crate::message::Stage;
    use crate::node::{Effect, Event};
    use crate::tests::fixture::{Bench, notes, sent};

    fn answer(term: u64, node: u16, height: Height) -> Message {
        Message::Standing { leader: Some(Leader { term, node: NodeId(node) }), height, is_asking: false }
    }

    /// Fires the poll timer and returns the peers that are polled.
    fn asked(bench: &mut Bench) -> Vec<u16> {
        let effects = bench.event(Event::Timer(Timer::Standing));
        let asks = |(to, message): (u16, Message)| {
            assert!(matches!(message, Message::Standing { is_asking: true, .. }), "{message:?}");
            to
        };
        sent(&effects).into_iter().map(asks).collect()
    }

    fn wait_ms(effects: &[Effect<ItChain>]) -> Option<u32> {
        effects.iter().find_map(|effect| match effect {
            Effect::SetTimer { timer: Timer::Standing, after } => Some(after.min_ms),
            _ => None,
        })
    }

    /// A leader of four nodes that has committed a block with PreCommits from `voters`.
    fn agrees(voters: &[u16]) -> (Bench, StateId, crate::ledger::seal::Seal) {
        let mut bench = Bench::leader(4, &[]);
        for peer in [1, 2, 3] {
            bench.receive(peer, answer(1, 0, 0));
        }
        assert_eq!(asked(&mut bench), [], "all have answered");
        bench.ask("tx initA");
        bench.event(Event::Timer(Timer::Batch));
        let round = bench.state.consensus.round.as_ref().expect("it proposes");
        let (id, seal) = (round.id, round.block.seal);
        let vote = |stage| Message::Vote { stage, id, seal: Some(seal) };
        for peer in [1, 2] {
            bench.receive(peer, vote(Stage::Prevote));
        }
        for peer in voters {
            bench.receive(*peer, vote(Stage::PreCommit));
        }
        assert_eq!(bench.state.blockchain.chain.height(), 1);
        (bench, id, seal)
    }

    #[test]
    fn connected_peers_are_polled_with_backoff_until_they_reply() {
        let mut bench = Bench::leader(4, &[]);
        assert_eq!(asked(&mut bench), [1, 2, 3]);
        bench.receive(2, answer(1, 0, 0));
        bench.receive(3, answer(1, 3, 0));
        let waits = [0; 3].map(|_| wait_ms(&bench.event(Event::Timer(Timer::Standing))));
        assert_eq!(waits, [Some(12_000); 3], "node 3 follows another, so it is asked again");
        assert_eq!(asked(&mut bench), [1, 3]);
        bench.receive(3, answer(1, 0, 0));
        let last = bench.receive(1, answer(1, 0, 0));
        assert!(last.contains(&Effect::CancelTimer(Timer::Standing)));
        assert_eq!((asked(&mut bench), bench.state.consensus.status_poll.in_vain), (vec![], 0));
        assert_eq!(wait_ms(&bench.connect(1)), None, "it was connected already");
        assert_eq!(asked(&mut Bench::leader(4, &["ask_standing"])), []);
    }

    #[test]
    fn peer_that_missed_the_last_vote_is_polled_until_it_votes() {
        let (mut bench, id, seal) = agrees(&[1, 2]);
        assert_eq!(asked(&mut bench), [3]);
        bench.receive(3, answer(1, 0, 0));
        assert_eq!(asked(&mut bench), [3], "it is a block behind");
        bench.receive(3, Message::Vote { stage: Stage::PreCommit, id, seal: Some(seal) });
        assert_eq!(asked(&mut bench), []);
        let (mut bench, id, seal) = agrees(&[1, 2]);
        for other in [StateId { term: 0, ..id }, StateId { proposer: NodeId(1), ..id }, StateId { height: 0, ..id }] {
            bench.receive(3, Message::Vote { stage: Stage::PreCommit, id: other, seal: Some(seal) });
            assert_eq!(asked(&mut bench), [3], "{other:?}");
        }
    }

    #[test]
    fn a_leader_that_fetched_a_block_does_not_know_who_has_it() {
        let mut bench = Bench::leader(4, &[]);
        for peer in [1, 2, 3] {
            bench.receive(peer, answer(1, 0, 0));
        }
        let id = TransactionId { publisher: NodeId(1), serial: 1 };
        let transactions = Arc::from([Transaction { id, call: Call::new("initA", &[]) }]);
        let genesis = bench.state.blockchain.chain.last().expect("there is a genesis").clone();
        let block = Arc::new(Block::behind(&genesis, transactions, NodeId(1), Cover::All));
        bench.receive(1, Message::Height(1));
        bench.receive(1, Message::Height(1));
        bench.receive(1, Message::Block { height: 1, block: Some(block) });
        assert_eq!(asked(&mut bench), [1, 2, 3]);
    }

    #[test]
    fn polled_node_follows_replies_syncs_and_stops_polling() {
        let mut bench = Bench::leader(4, &[]);
        let asks =
            |height| Message::Standing { leader: Some(Leader { term: 2, node: NodeId(1) }), height, is_asking: true };
        let effects = bench.receive(1, asks(3));
        assert_eq!(sent(&effects)[0], (1, answer(2, 1, 0)));
        assert!(notes(&effects).contains(&Note::AsksHeight(NodeId(1))), "it is behind");
        assert_eq!((bench.state.leader(), asked(&mut bench)), (Some(NodeId(1)), vec![]));
        // A former leader hears in the answer who leads.
        let mut old = Bench::follower(4, &[]);
        let asks = Message::Standing { leader: Some(Leader { term: 1, node: NodeId(0) }), height: 0, is_asking: true };
        assert_eq!(sent(&old.receive(2, asks)), [(2, answer(2, 1, 0))]);
        old.state.peers.remove(NodeId(3));
        assert_eq!(old.ignores(3, answer(9, 2, 0)), Note::Stranger(NodeId(3)));
    }
}
