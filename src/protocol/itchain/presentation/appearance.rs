//! How a page draws it-chain: the kinds of its columns, its chain and votes as data, and the shapes of its messages.

use crate::view::{Appearance, CellKind, ColumnStyle, Drawing, MessageShape, MessageStyle, NodeView, SequenceEntry};

use super::explain::block_label;
use crate::ItChain;
use crate::agreement::consensus::tally;
use crate::agreement::membership::{term_number, votes_needed};
use crate::ledger::block::Block;
use crate::message::{Message, Stage};

/// How many stored blocks a cell draws.
const BLOCKS_MAX: u64 = 16;

const COLUMNS: &[ColumnStyle] = &[
    ColumnStyle::new("role", CellKind::Role).rank(1).chars(9),
    ColumnStyle::new("term", CellKind::Term),
    ColumnStyle::new("leader", CellKind::Node),
    ColumnStyle::new("peers", CellKind::Nodes).rank(6),
    ColumnStyle::new("votes", CellKind::Nodes),
    ColumnStyle::new("connected", CellKind::Nodes),
    ColumnStyle::new("dials", CellKind::Nodes),
    ColumnStyle::new("pool", CellKind::Text).chars(10),
    ColumnStyle::new("stage", CellKind::Text).rank(3).chars(10),
    ColumnStyle::new("prevotes", CellKind::Tally).rank(4),
    ColumnStyle::new("precommits", CellKind::Tally).rank(5),
    ColumnStyle::new("chain", CellKind::Sequence).rank(2),
    ColumnStyle::new("height", CellKind::Text).chars(2),
    ColumnStyle::new("world", CellKind::Text).chars(16),
    ColumnStyle::new("contents", CellKind::Sequence),
];

pub fn appearance() -> Appearance {
    let mut appearance = Appearance::new(COLUMNS);
    appearance.timeout_title = "Leader timeout";
    appearance.timeout_rank = 7;
    appearance.link_relation = Some("connection");
    appearance.index_prefix = "Block ";
    appearance.committed_label = "stored";
    appearance.pending_label = "proposed";
    appearance.has_diagrams = true;
    appearance.table_columns = vec!["role", "leader", "chain", "peers"];
    appearance
}

pub fn drawing(node: &NodeView<'_, ItChain>, column: &str) -> Option<Drawing> {
    match column {
        "chain" => Some(chain(node, &|block| block.seal.short())),
        "contents" => Some(chain(node, &|block| block_label(block, node.roster))),
        "prevotes" => votes(node, Stage::Prevote),
        "precommits" => votes(node, Stage::PreCommit),
        _ => None,
    }
}

/// The last stored blocks, followed by the block that is being voted on.
fn chain(node: &NodeView<'_, ItChain>, label: &dyn Fn(&Block) -> String) -> Drawing {
    let chain = &node.state.blockchain.chain;
    let first = chain.len().saturating_sub(BLOCKS_MAX);
    let entry = |block: &Block, is_committed| SequenceEntry { label: label(block), term: None, is_committed };
    let stored = (first..chain.len()).filter_map(|height| Some(entry(chain.get(height)?, true)));
    let round = node.state.consensus.round.as_ref().filter(|round| round.id.height == chain.len());
    let entries = stored.chain(round.map(|round| entry(&round.block, false))).collect();
    Drawing::Sequence { first, compacted: 0, entries }
}

fn votes(node: &NodeView<'_, ItChain>, stage: Stage) -> Option<Drawing> {
    let round = node.state.consensus.round.as_ref()?;
    let votes = tally(node.rules, node.params, round, stage);
    let names = |counts: bool| {
        let votes = votes.iter();
        let votes = votes.filter(|(_, seal)| node.rules.counts_for(**seal, round.block.seal) == counts);
        node.names(votes.map(|(voter, _)| *voter))
    };
    let voters = round.representatives.len();
    let quorum = votes_needed(node.rules, node.params, node.state, voters);
    Some(Drawing::Tally { granted: names(true), refused: names(false), voters, quorum })
}

pub fn message_style(message: &Message) -> MessageStyle {
    use MessageShape::{Heartbeat, Payload, Reply, Request};
    let (shape, term) = match message {
        Message::RequestVote { term } => (Request, Some(*term)),
        Message::VoteLeader { term } => (Reply, Some(*term)),
        Message::UpdateLeader(leader) => (Request, Some(leader.term)),
        Message::LeaderDelivery(leader) => (Reply, Some(leader.term)),
        Message::Propose(proposal) => (Payload, Some(proposal.id.term)),
        Message::Vote { id, .. } => (Request, Some(id.term)),
        Message::ViewChange(given_up) => (Request, Some(given_up.term)),
        Message::Standing { leader, .. } => (Heartbeat, leader.map(|leader| leader.term)),
        Message::Table(_)
        | Message::Node(_)
        | Message::Transactions(_)
        | Message::Founders(_)
        | Message::Block { .. } => (Payload, None),
        Message::PeerList(_) | Message::Height(_) => (Reply, None),
        Message::RequestPeerList
        | Message::RequestLeader
        | Message::PullTable
        | Message::RequestHeight
        | Message::RequestBlock(_) => (Request, None),
    };
    MessageStyle::new(shape, term.map(term_number))
}
