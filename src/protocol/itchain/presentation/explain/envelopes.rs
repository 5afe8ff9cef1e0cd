//! The kind, label and description of each message, for display and for scripts.

use crate::agreement::membership::term_number;
use crate::answers::format_transaction_id;
use crate::ledger::network::Summary;
use crate::message::{GivenUp, Leader, Listed, Message, Stage, StateId};
use crate::node::Roster;
use crate::view::count_of;

/// The kinds of all messages.
pub const KINDS: &[&str] = &[
    "PLTableDeliver",
    "NodeDelivery",
    "RequestPeerList",
    "PeerList",
    "RequestLeader",
    "LeaderDelivery",
    "PullTable",
    "RequestVote",
    "VoteLeader",
    "UpdateLeader",
    "SendTransactions",
    "Propose",
    "Prevote",
    "PreCommit",
    "ViewChange",
    "RequestHeight",
    "Height",
    "Standing",
    "RequestBlock",
    "Block",
    "Founders",
];

/// Maximum number of transactions listed in a description.
const LISTED_MAX: usize = 4;

/// The kind of a message.
pub fn kind(message: &Message) -> &'static str {
    match message {
        Message::Table(_) => "PLTableDeliver",
        Message::Node(_) => "NodeDelivery",
        Message::RequestPeerList => "RequestPeerList",
        Message::PeerList(_) => "PeerList",
        Message::RequestLeader => "RequestLeader",
        Message::LeaderDelivery(_) => "LeaderDelivery",
        Message::PullTable => "PullTable",
        Message::RequestVote { .. } => "RequestVote",
        Message::VoteLeader { .. } => "VoteLeader",
        Message::UpdateLeader(_) => "UpdateLeader",
        // The sender's network: its founders, its size, and whether its chain has transactions.
        Message::Founders(_) => "Founders",
        Message::Transactions(_) => "SendTransactions",
        Message::Propose(_) => "Propose",
        // A vote for the block that was proposed to the sender.
        Message::Vote { stage: Stage::Prevote, .. } => "Prevote",
        // The sender has seen a quorum of Prevotes for a block.
        Message::Vote { stage: Stage::PreCommit, .. } => "PreCommit",
        Message::ViewChange(_) => "ViewChange",
        Message::RequestHeight => "RequestHeight",
        Message::Height(_) => "Height",
        Message::Standing { .. } => "Standing",
        Message::RequestBlock(_) => "RequestBlock",
        Message::Block { .. } => "Block",
    }
}

/// A short label for a message's arrow.
pub fn label(message: &Message) -> &'static str {
    match message {
        Message::Table(_) | Message::PeerList(_) => "peers",
        Message::Node(_) => "new peer",
        Message::RequestPeerList | Message::PullTable => "peers?",
        Message::RequestLeader => "leader?",
        Message::LeaderDelivery(_) | Message::UpdateLeader(_) => "leader",
        Message::RequestVote { .. } => "vote?",
        Message::VoteLeader { .. } => "✓ yes",
        Message::Founders(_) => "founders",
        Message::Transactions(_) => "tx",
        Message::Propose(_) => "Propose",
        Message::Vote { stage: Stage::Prevote, .. } => "Prevote",
        Message::Vote { stage: Stage::PreCommit, .. } => "PreCommit",
        Message::ViewChange(_) => "next leader",
        Message::RequestHeight => "height?",
        Message::Height(_) => "height",
        Message::Standing { .. } => "status",
        Message::RequestBlock(_) => "block?",
        Message::Block { .. } => "block",
    }
}

/// Describes a message's fields.
pub fn describe(message: &Message, roster: &Roster) -> String {
    let listed = |list: &[Listed]| {
        let names: Vec<&str> = list.iter().map(|listed| listed.id.map_or("(empty)", |id| roster.name(id))).collect();
        names.join(" ")
    };
    let leader = |leader: Leader| format!("{} in term {}", roster.name(leader.node), term_number(leader.term));
    match message {
        Message::Table(table) => match table.leader {
            Some(node) => format!("{} · leader {}", listed(&table.peers), leader(node)),
            None => format!("{} · no leader", listed(&table.peers)),
        },
        Message::Node(node) => listed(std::slice::from_ref(node)),
        Message::PeerList(list) => listed(list),
        Message::LeaderDelivery(node) | Message::UpdateLeader(node) => leader(*node),
        Message::RequestVote { term } | Message::VoteLeader { term } => format!("term {}", term_number(*term)),
        Message::Founders(greeting) => network(&greeting.network, roster),
        Message::Transactions(transactions) => {
            let mut words: Vec<String> = transactions
                .iter()
                .take(LISTED_MAX)
                .map(|transaction| format_transaction_id(transaction.id, roster))
                .collect();
            if transactions.len() > LISTED_MAX {
                words.push(format!("and {} more", transactions.len() - LISTED_MAX));
            }
            words.join(" ")
        }
        Message::Propose(proposal) => {
            format!(
                "{} · {} · {} transactions",
                state_id(proposal.id, roster),
                proposal.block.seal.short(),
                proposal.block.transactions.len()
            )
        }
        Message::Vote { id, seal, .. } => {
            format!("{} · {}", state_id(*id, roster), seal.map_or_else(|| "no hash".to_owned(), |seal| seal.short()))
        }
        Message::ViewChange(GivenUp { term, next, height, lock }) => {
            let next = roster.name(*next);
            let lock =
                lock.as_ref().map_or_else(String::new, |lock| format!(" · locked on {}", lock.block.seal.short()));
            format!("for {next} in term {} · height {height}{lock}", term_number(*term))
        }
        Message::Height(height) | Message::RequestBlock(height) => format!("height {height}"),
        Message::Standing { leader: known, height, is_asking } => {
            let known = known.map_or_else(|| "no leader".to_owned(), leader);
            format!("{known} · height {height}{}", if *is_asking { " · reply requested" } else { "" })
        }
        Message::Block { height, block: Some(block) } => format!("height {height} · {}", block.seal.short()),
        Message::Block { height, block: None } => format!("height {height} · no such block"),
        Message::RequestPeerList | Message::RequestLeader | Message::PullTable | Message::RequestHeight => {
            String::new()
        }
    }
}

fn network(summary: &Summary, roster: &Roster) -> String {
    if summary.founders.is_empty() {
        return "no network yet".to_owned();
    }
    let founders = summary.founder_names(roster).join(" ");
    let chain = if summary.has_transactions { "has transactions" } else { "no transactions" };
    format!("{founders} · {} · {chain}", count_of(summary.size, "member"))
}

fn state_id(id: StateId, roster: &Roster) -> String {
    format!("height {} of {} in term {}", id.height, roster.name(id.proposer), term_number(id.term))
}
