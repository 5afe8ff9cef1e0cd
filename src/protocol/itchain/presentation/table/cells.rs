//! Formats the more complex cells of it-chain's State table.

use std::ops::Range;

use crate::ledger::block::{Block, levels};
use crate::ledger::transaction::TransactionId;
use crate::node::NodeId;
use crate::view::{Content, NodeView};

use crate::ItChain;
use crate::agreement::consensus::tally;
use crate::agreement::membership::votes_needed;
use crate::answers::format_transaction_id;
use crate::message::Stage;
use crate::presentation::explain::block_label;
use crate::state::Round;

type Node<'a> = NodeView<'a, ItChain>;

/// Maximum number of blocks or transactions listed in a cell.
const LISTED_MAX: usize = 6;

/// The last blocks, each with its first transactions.
pub fn chain(node: &Node<'_>) -> Content {
    let blocks = node.state.blockchain.chain.iter().rev().take(LISTED_MAX);
    let mut values = Vec::new();
    let mut texts = Vec::new();
    for block in blocks {
        let word = format!("{}:{}", block.height, block.seal.short());
        let ids = block
            .transactions
            .iter()
            .take(LISTED_MAX)
            .map(|transaction| format_transaction_id(transaction.id, node.roster));
        let mut ids: Vec<String> = ids.collect();
        if block.transactions.len() > LISTED_MAX {
            ids.push(format!("+{}", block.transactions.len() - LISTED_MAX));
        }
        texts.push(if ids.is_empty() { word.clone() } else { format!("{word} ({})", ids.join(" ")) });
        values.push(word);
    }
    values.reverse();
    texts.reverse();
    Content::text(texts.join(" ← "), values)
}

/// What the last blocks hold.
pub fn contents(node: &Node<'_>) -> Content {
    let blocks = node.state.blockchain.chain.iter().rev().take(LISTED_MAX);
    let mut labels: Vec<String> = blocks.map(|block| block_label(block, node.roster)).collect();
    labels.reverse();
    Content::text(labels.join(" ← "), labels)
}

/// The tree of a block, root first, level by level.
pub fn merkle(block: &Block) -> Content {
    let level = |place: Range<usize>| {
        let seals =
            block.tx_seal.get(place.start..place.end.min(block.tx_seal.len())).filter(|seals| !seals.is_empty())?;
        let shown: Vec<String> = seals.iter().take(LISTED_MAX).map(|seal| seal.short()).collect();
        Some(format!("{}{}", shown.join(" "), if seals.len() > LISTED_MAX { " …" } else { "" }))
    };
    let levels: Vec<String> = levels(block.transactions.len()).into_iter().map_while(level).collect();
    Content::text(levels.join(" / "), block.root().map(|root| root.short()).into_iter().collect())
}

/// The voters in a stage, with the vote count and the quorum size.
pub fn votes(node: &Node<'_>, stage: Stage) -> Content {
    let Some(round) = &node.state.consensus.round else { return Content::none() };
    let counted = |round: &Round, other: NodeId| {
        let seal = round.votes(stage).get(&other).copied();
        seal.is_some_and(|seal| node.rules.counts_for(seal, round.block.seal))
    };
    let all = node.roster.in_order(tally(node.rules, node.params, round, stage).keys().copied().collect());
    let words = all.iter().map(|other| {
        let mark = if counted(round, *other) { "" } else { "✗" };
        format!("{}{mark}", node.name(*other))
    });
    let text: Vec<String> = words.collect();
    let quorum = votes_needed(node.rules, node.params, node.state, round.representatives.len());
    let values: Vec<String> =
        all.iter().filter(|other| counted(round, **other)).map(|other| node.name(*other)).collect();
    let names = if text.is_empty() { "–".to_owned() } else { text.join(" ") };
    Content::text(format!("{names} ({} of {quorum})", values.len()), values)
}

/// A list of transaction ids. The text shows only the first few.
pub fn transactions(node: &Node<'_>, ids: impl Iterator<Item = TransactionId>) -> Content {
    let values: Vec<String> = ids.map(|id| format_transaction_id(id, node.roster)).collect();
    let mut text = values.iter().take(LISTED_MAX).cloned().collect::<Vec<String>>().join(" ");
    if values.len() > LISTED_MAX {
        text += &format!(" +{}", values.len() - LISTED_MAX);
    }
    Content::text(text, values)
}
