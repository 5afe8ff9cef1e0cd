//! it-chain's diagrams: the tip of the chain, and each peer's consensus phase for the newest block.

use crate::node::Roster;
use crate::view::{Diagram, DiagramBlock, DiagramBody, DiagramPhase, NodeView, RunView};

use super::explain::describe_transaction;
use crate::ItChain;
use crate::agreement::membership::{votes_needed, with_newcomers};
use crate::answers::describe_block_error;
use crate::ledger::block::{Block, Height};
use crate::ledger::chain::Chain;
use crate::ledger::contracts::WorldState;

type Node<'a> = NodeView<'a, ItChain>;

/// How many blocks of a chain are drawn.
const BLOCKS_MAX: u64 = 3;
/// How many transactions or accounts a block lists.
const LISTED_MAX: usize = 3;
/// Balances are found by executing the chain from genesis, so they are left out above this height.
const EXECUTED_MAX: Height = 256;

/// The longest chain, a chain that contradicts it if there is one, and the phases.
pub fn diagrams(run: &RunView<'_, ItChain>) -> Vec<Diagram> {
    let Some(longest) = run.nodes.iter().rev().max_by_key(|node| chain_of(node).len()) else { return Vec::new() };
    let conflict = run.nodes.iter().find_map(|node| Some((node, first_conflict(chain_of(node), chain_of(longest))?)));
    let first_error = chain_of(longest).block_errors().first().map(|(height, _)| *height);
    let focus = conflict.map(|(_, height)| height).or(first_error);
    let mut diagrams = vec![chain(longest, focus, "Each block names the seal (hash) of the one before it.".to_owned())];
    if let Some((node, height)) = conflict {
        let note = format!("It differs from {}’s at block {height}.", longest.name(longest.me));
        diagrams.push(chain(node, focus, note));
    }
    diagrams.push(phases(run, longest));
    diagrams
}

fn chain_of<'a>(node: &Node<'a>) -> &'a Chain {
    &node.state.blockchain.chain
}

/// The lowest height at which two chains have different blocks.
fn first_conflict(one: &Chain, other: &Chain) -> Option<Height> {
    if one == other {
        return None;
    }
    (0..).zip(one.iter().zip(other.iter())).find(|(_, (one, other))| one != other).map(|(height, _)| height)
}

/// The last blocks of a node's chain, or those around the height `focus`.
fn chain(node: &Node<'_>, focus: Option<Height>, note: String) -> Diagram {
    let chain = chain_of(node);
    let end = focus.map_or(chain.len(), |height| (height + 2).max(BLOCKS_MAX).min(chain.len()));
    let first = end.saturating_sub(BLOCKS_MAX);
    let mut world = (end <= EXECUTED_MAX).then(WorldState::default);
    let mut blocks = Vec::new();
    for height in if world.is_some() { 0 } else { first }..end {
        let Some(block) = chain.get(height) else { break };
        world.iter_mut().for_each(|world| _ = world.execute(block));
        if height >= first {
            let error = chain.block_errors().iter().find(|(at, _)| *at == height);
            blocks.push(DiagramBlock {
                index: height,
                label: block.seal.short(),
                fields: fields(block, world.as_ref(), node.roster),
                error: error
                    .map_or_else(String::new, |(_, error)| format!("Invalid: {}.", describe_block_error(*error))),
            });
        }
    }
    Diagram { title: format!("{}’s chain", node.name(node.me)), note, body: DiagramBody::Blocks { blocks } }
}

fn fields(block: &Block, world: Option<&WorldState>, roster: &Roster) -> Vec<(&'static str, String)> {
    let calls = block.transactions.iter().map(|transaction| describe_transaction(transaction, roster));
    let mut fields = vec![
        ("Previous", block.prev_seal.map_or_else(|| "none: genesis".to_owned(), |seal| seal.short())),
        (if block.transactions.len() > 1 { "Transactions" } else { "Transaction" }, listed(calls.collect())),
    ];
    if let Some(world) = world {
        let accounts = world.accounts().map(|(name, balance)| format!("{name} {balance}"));
        let counter = world.counter().map(|count| format!("counter {count}"));
        fields.push(("Balances after", listed(accounts.chain(counter).collect())));
    }
    fields
}

fn listed(items: Vec<String>) -> String {
    match items.len() {
        0 => "none".to_owned(),
        1..=LISTED_MAX => items.join(", "),
        count => format!("{} and {} more", items[..LISTED_MAX].join(", "), count - LISTED_MAX),
    }
}

/// Each peer's phase for the newest block that any peer is voting on or has stored.
fn phases(run: &RunView<'_, ItChain>, longest: &Node<'_>) -> Diagram {
    let rounds = run.nodes.iter().filter_map(|node| node.state.consensus.round.as_ref());
    let newest = rounds.max_by_key(|round| round.id.height);
    let height = newest.map_or(0, |round| round.id.height).max(chain_of(longest).height()).max(1);
    let has_members = longest.rules.agrees_on_members(longest.params);
    let next_voters = if has_members { with_newcomers(longest.state).len() } else { longest.state.peers.table().len() };
    let voters = newest.map_or(next_voters, |round| round.representatives.len());
    let quorum = votes_needed(longest.rules, longest.params, longest.state, voters);
    let phase_of = |node: &Node<'_>| match &node.state.consensus.round {
        _ if chain_of(node).height() >= height => Some(3),
        Some(round) if round.id.height != height => None,
        Some(round) if round.is_prepared => Some(2),
        Some(round) => Some(usize::from(round.id.proposer != node.me)),
        None => None,
    };
    let furthest = run.nodes.iter().filter_map(phase_of).max();
    let texts = [
        ("Propose", "The leader sends a block.".to_owned()),
        ("Prevote", "Everyone votes for it.".to_owned()),
        ("PreCommit", format!("After {quorum} Prevotes: ready to store.")),
        ("Stored", format!("After {quorum} PreCommits: final.")),
    ];
    let phases = texts.into_iter().enumerate().map(|(phase, (title, help))| DiagramPhase {
        title,
        help,
        here: run.nodes.iter().filter(|node| phase_of(node) == Some(phase)).map(|node| node.name(node.me)).collect(),
        is_reached: furthest >= Some(phase),
        entered_ms: Vec::new(),
    });
    let nodes = run.roster.ids().map(|node| run.roster.name(node).to_owned()).collect();
    Diagram {
        title: format!("Phases of block {height}"),
        note: "where each peer is".to_owned(),
        body: DiagramBody::Phases { nodes, phases: phases.collect() },
    }
}
