//! it-chain's presentation tables: columns, relations, sheets, checker start states, facts and request forms.

mod blocks;
mod cells;

use crate::node::NodeId;
use crate::view::{Column, Content, FactForm, NodeView, Pair, Relation, RequestForm, SearchStart, Sheet};

use super::explain::block_error_name;
use crate::ItChain;
use crate::agreement::membership::term_number;
use crate::answers::{failure, format_transaction_id};
use crate::message::Stage;
use crate::state::Phase;

type Node<'a> = NodeView<'a, ItChain>;

/// The columns of the State table, component by component.
pub static COLUMNS: &[Column<ItChain>] = &[
    Column {
        id: "role",
        title: "Role",
        help: "Peer component: leader, peer, or the node's role in an election.",
        is_durable: false,
        cell: &|node| match (node.state.peers.phase, node.state.leader()) {
            (_, Some(leader)) if leader == node.me => Content::word("leader").toned("leader"),
            (Phase::Candidate, _) => Content::word("candidate").toned("candidate"),
            (Phase::Ticking, _) => Content::word("ticking").toned("candidate"),
            (Phase::Normal, Some(_)) => Content::word("peer").toned("follower"),
            (Phase::Normal, None) => Content::word("leaderless").toned("joining"),
        },
    },
    Column {
        id: "leader",
        title: "Leader",
        help: "Peer component: the leader of its PLTable.",
        is_durable: false,
        cell: &|node| node.named(node.state.leader()),
    },
    Column {
        id: "term",
        title: "Leader’s term",
        help: "Peer component: the term in which its leader was chosen.",
        is_durable: false,
        cell: &|node| {
            // Stored runs from before that rule have the whole term in their fingerprints.
            let is_numbered = node.rules.manages_members(node.params);
            Content::number(if is_numbered { term_number(node.state.term()) } else { node.state.term() })
        },
    },
    Column {
        id: "peers",
        title: "Peers",
        help: "Peer component: the nodes in its PLTable, including itself.",
        is_durable: false,
        cell: &|node| node.listed(node.state.peers.table().iter().copied()),
    },
    Column {
        id: "votes",
        title: "Votes for leader",
        help: "Peer component: who voted for this node in the election.",
        is_durable: false,
        cell: &|node| match node.state.peers.phase {
            Phase::Candidate => node.listed(node.state.peers.votes.iter().copied()),
            _ => Content::none(),
        },
    },
    Column {
        id: "connected",
        title: "Connected",
        help: "Gateway: the peers to which it has an open connection.",
        is_durable: false,
        cell: &|node| node.listed(node.state.gateway.links.keys().copied()),
    },
    Column {
        id: "dials",
        title: "Dialling",
        help: "Gateway: the peers that it is dialling or will redial.",
        is_durable: false,
        cell: &|node| {
            let gateway = &node.state.gateway;
            let again = gateway.unreached.keys().filter(|node| !gateway.dialling.contains(*node));
            node.listed(gateway.dialling.iter().chain(again).copied())
        },
    },
    Column {
        id: "pool",
        title: "Pool",
        help: "Txpool: the transactions that wait for a block.",
        is_durable: false,
        cell: &|node| cells::transactions(node, node.state.txpool.pool.keys().copied()),
    },
    Column {
        id: "stage",
        title: "Phase",
        help: "Consensus: the node's phase in the current round.",
        is_durable: false,
        cell: &|node| match &node.state.consensus.round {
            None => Content::word("Idle"),
            Some(round) if round.is_listening => Content::word("Listens").toned("joining"),
            Some(round) if round.is_prepared => Content::word("PreCommit").toned("good"),
            Some(round) if round.id.proposer == node.me => Content::word("Propose").toned("candidate"),
            Some(_) => Content::word("Prevote").toned("candidate"),
        },
    },
    Column {
        id: "proposal",
        title: "Proposal",
        help: "Consensus: the block that it votes on, by height and seal.",
        is_durable: false,
        cell: &|node| match &node.state.consensus.round {
            None => Content::none(),
            Some(round) => Content::word(format!("{}:{}", round.id.height, round.block.seal.short())),
        },
    },
    Column {
        id: "prevotes",
        title: "Prevotes",
        help: "Consensus: the Prevotes received; ✗ marks one for a different block.",
        is_durable: false,
        cell: &|node| cells::votes(node, Stage::Prevote),
    },
    Column {
        id: "precommits",
        title: "PreCommits",
        help: "Consensus: the PreCommits received; ✗ marks one for a different block.",
        is_durable: false,
        cell: &|node| cells::votes(node, Stage::PreCommit),
    },
    Column {
        id: "early",
        title: "Early votes",
        help: "Consensus: votes buffered until their proposal arrives.",
        is_durable: false,
        cell: &|node| {
            let early = node.state.consensus.early.iter();
            let word = |stage: Stage| super::explain::stage_name(stage);
            let words =
                early.map(|((from, stage), vote)| format!("{}:{}:{}", node.name(*from), word(*stage), vote.id.height));
            Content::list(words.collect(), "–")
        },
    },
    Column {
        id: "bound",
        title: "Locked on",
        help: "Consensus: the block for which it saw a quorum of Prevotes. It votes for no other block.",
        is_durable: false,
        cell: &|node| match &node.state.consensus.promise.lock {
            None => Content::none(),
            Some(lock) => Content::word(format!("{}:{}", lock.block.height, lock.block.seal.short())),
        },
    },
    Column {
        id: "height",
        title: "Height",
        help: "Blockchain: the height of its last block. The genesis block has height 0.",
        is_durable: false,
        cell: &|node| Content::number(node.state.blockchain.chain.height()),
    },
    Column {
        id: "chain",
        title: "Chain",
        help: "Blockchain: its last blocks by height and seal, with their transactions.",
        is_durable: false,
        cell: &cells::chain,
    },
    Column {
        id: "seal",
        title: "Last seal",
        help: "Blockchain: the seal of its last block.",
        is_durable: false,
        cell: &|node| match node.state.blockchain.chain.last_seal() {
            None => Content::none(),
            Some(seal) => Content::word(seal.short()),
        },
    },
    Column {
        id: "merkle",
        title: "Merkle tree",
        help: "Blockchain: the tree of its last block, root first, level by level.",
        is_durable: false,
        cell: &|node| node.state.blockchain.chain.last().map_or_else(Content::none, |block| cells::merkle(block)),
    },
    Column {
        id: "staged",
        title: "Staged",
        help: "Blockchain: the heights of agreed blocks that are waiting for their predecessors.",
        is_durable: false,
        cell: &|node| Content::list(node.state.blockchain.staged.keys().map(ToString::to_string).collect(), "–"),
    },
    Column {
        id: "fetches",
        title: "Fetches",
        help: "Blockchain: the peer from which it is fetching blocks, and the target height.",
        is_durable: false,
        cell: &|node| match &node.state.blockchain.sync {
            None => Content::none(),
            Some(sync) => {
                let target = sync.target().map_or_else(|| "?".to_owned(), |height| height.to_string());
                let name = node.name(sync.from);
                Content::text(format!("{name} up to {target}"), vec![name, target])
            }
        },
    },
    Column {
        id: "errors",
        title: "Chain errors",
        help: "Blockchain: the errors found by validating its whole chain, by height.",
        is_durable: false,
        cell: &|node| {
            let block_errors = node.state.blockchain.chain.block_errors().iter();
            let words =
                block_errors.map(|(height, block_error)| format!("{height}:{}", block_error_name(*block_error)));
            Content::list(words.collect(), "–").bad_if_any()
        },
    },
    Column {
        id: "world",
        title: "World state",
        help: "Ivm: the accounts of the bank, and the counter A.",
        is_durable: false,
        cell: &|node| {
            let accounts = node.state.ivm.accounts().map(|(name, balance)| format!("{name}={balance}"));
            Content::list(accounts.chain(node.state.ivm.counter().map(|count| format!("A={count}"))).collect(), "–")
        },
    },
    Column {
        id: "failed",
        title: "Failed",
        help: "Ivm: stored transactions whose execution failed.",
        is_durable: false,
        cell: &|node| {
            let failures = node.state.ivm.failures().iter();
            let words: Vec<(String, &str)> =
                failures.map(|(id, why)| (format_transaction_id(*id, node.roster), failure(*why))).collect();
            let text: Vec<String> = words.iter().map(|(id, why)| format!("{id}: {why}")).collect();
            Content::text(text.join(" · "), words.into_iter().map(|(id, _)| id).collect()).bad_if_any()
        },
    },
    Column {
        id: "stored",
        title: "On disk",
        help: "The state that survives a crash: chain height, peers and number of transactions.",
        is_durable: true,
        cell: &|node| {
            let peers = node.names(node.disk.peers.iter().copied());
            let mut values = vec![node.disk.chain.height().to_string()];
            let listed = if peers.is_empty() { "nobody".to_owned() } else { peers.join(" ") };
            let text = format!("height {} · {listed} · {} in the pool", values[0], node.disk.pool.len());
            values.extend(peers);
            Content::text(text, values)
        },
    },
    Column {
        id: "members",
        title: "Members",
        help: "Ivm: the nodes that count towards quorums, connected or not.",
        is_durable: false,
        cell: &|node| {
            if !node.rules.agrees_on_members(node.params) {
                return Content::none();
            }
            // A founder has no name until it starts.
            node.listed(node.state.members().iter().copied().filter(|member| member.index() < node.roster.len()))
        },
    },
    Column {
        id: "contents",
        title: "Blocks",
        help: "Blockchain: what its last blocks hold. ann+5 credits an account, and +E or −E changes the members.",
        is_durable: false,
        cell: &cells::contents,
    },
];

/// Detail columns, which most readers do not need.
pub const DETAILS: &[&str] = &[
    "term",
    "votes",
    "connected",
    "dials",
    "proposal",
    "early",
    "bound",
    "height",
    "seal",
    "merkle",
    "staged",
    "stored",
    "members",
    "contents",
];

/// The node × node grids.
pub static RELATIONS: &[Relation<ItChain>] = &[
    Relation {
        id: "connection",
        title: "Connections",
        help: "Each row shows the connections that this node uses: → outbound, ← inbound.",
        pair: &connection,
    },
    Relation {
        id: "knows",
        title: "Peer tables",
        help: "Each row marks the peers in this node’s table. L marks its leader.",
        pair: &|node, other| {
            let (me, them) = (node.name(node.me), node.name(other));
            let leads = node.state.leader() == Some(other);
            match node.state.peers.table().contains(&other) {
                true if leads => Pair::marked("L", format!("{me} lists {them}, its leader"), "leader"),
                true if other != node.me => Pair::marked("✓", format!("{me} lists {them}"), ""),
                _ => Pair::unmarked(format!("{me} does not list {them}")),
            }
        },
    },
];

/// Tables for data that does not fit in a row of the State table.
pub static SHEETS: &[Sheet<ItChain>] = &[blocks::BLOCKS];

/// The checker's start states.
pub static SEARCH_STARTS: &[SearchStart] = &[
    SearchStart {
        id: "block",
        title: "a transaction on its way",
        script: "nodes A B C D\nat 1s tx mint alice 100 to A\nrun 1s",
        asks: &[],
        steps: &[],
        window_ms: 2_000,
    },
    SearchStart {
        id: "start",
        title: "a fresh cluster",
        script: "nodes A B C D\nspacing 0ms\nrun 0ms",
        asks: &[],
        steps: &[],
        window_ms: 2_000,
    },
    SearchStart {
        id: "joining",
        title: "nodes that join while a link is cut",
        script: "nodes A B C D\nspacing 0ms\nrules +announce_newcomers +small_cluster -agreed_members\n\
                 at 80ms cut A - C\nrun 80ms",
        asks: &[],
        steps: &[],
        window_ms: 200,
    },
    SearchStart {
        id: "election",
        title: "a leader that has just crashed",
        script: "nodes A B C D E F\nat 3s crash A\nrun 3s",
        asks: &[],
        steps: &[("timers", 3)],
        window_ms: 1_000,
    },
    SearchStart {
        id: "liar",
        title: "a leader of seven that proposes two blocks",
        script: "nodes A B C D E F G\nspacing 0ms\n\
                 at 1s equivocate at A\nat 1s tx mint alice 100 to A\nrun 1s",
        asks: &["tx mint alice 100", "forge wrong-link to B"],
        steps: &[("timers", 2)],
        window_ms: 1_000,
    },
    SearchStart {
        id: "bridge",
        title: "a leader that is the only link between two halves, as first implemented",
        script: "nodes A B C D E\nrules ladder built +count_anew\n\
                 at 3s partition A B C | D E\nat 3s heal A\nrun 3s",
        asks: &[],
        steps: &[],
        window_ms: 200,
    },
    SearchStart {
        id: "halves",
        title: "two halves whose leader has left",
        script: "nodes A B C D E\nrules +elect_again\n\
                 at 3s partition A B C | D E\nat 3s heal A\nat 3s leave A\nrun 3s",
        asks: &[],
        steps: &[],
        window_ms: 200,
    },
    SearchStart {
        id: "slow",
        title: "a slow network with short waits",
        script: "nodes A B C D\nspacing 0ms\nnetwork latency=400ms\nparams batch=200ms patience=800ms\n\
                 rules +grow_waits\nrun 0ms",
        asks: &["tx mint alice 100"],
        steps: &[],
        window_ms: 200,
    },
    SearchStart {
        id: "closed",
        title: "a cluster whose nodes never dial again",
        script: "nodes A B C D\nspacing 0ms\nrules -redial -small_cluster -agreed_members +tell_candidates\nrun 1s",
        asks: &["close D"],
        steps: &[],
        window_ms: 200,
    },
    SearchStart {
        id: "stale",
        title: "a block after a late vote, with no node to spare",
        script: "nodes A B C D\nspacing 0ms\nnetwork latency=10ms\nrules +drop_stale_votes -view_change\n\
                 at 1s tx mint alice 100 to A\nat 1s link C -> B latency=50ms\nat 3s crash D\n\
                 at 3s link A -> B latency=200ms\nat 4s tx mint bob 5 to A\nrun 4s",
        asks: &[],
        steps: &[],
        window_ms: 200,
    },
    SearchStart {
        id: "networks",
        title: "two networks that have each grown, and now meet",
        script: "nodes A | P\nspacing 0ms\nrules +compare_founders\n\
                 at 1s spawn B through A\nat 1s spawn Q through P\nat 3s dial P at A\nrun 3s",
        asks: &[],
        steps: &[],
        window_ms: 200,
    },
    SearchStart {
        id: "contact",
        title: "nodes that restart through a leader that is down",
        script: "nodes A B C D\nspacing 0ms\nrules +dial_remembered\n\
                 at 1s crash A\nat 1s crash B\nat 1s crash C\nat 1s crash D\n\
                 at 2s restart B through A\nat 2s restart C through A\nat 2s restart D through A\nrun 2s",
        asks: &[],
        steps: &[],
        window_ms: 200,
    },
    SearchStart {
        id: "rotation",
        title: "a leader that hands over while a link is cut",
        script: "nodes A B C D\nspacing 0ms\nrules +rotate_leader +repeat_hand_over\n\
                 at 29s cut A - B\nat 31s merge\nrun 31s",
        asks: &[],
        steps: &[],
        window_ms: 200,
    },
];

/// The facts available for knowledge analysis.
pub static FACTS: &[FactForm] = &[
    FactForm { column: "leader", title: "{value} leads", condition: "leader {value} is {value}" },
    FactForm { column: "leader", title: "every running node follows {value}", condition: "leader everyone is {value}" },
    FactForm { column: "height", title: "block {value} is committed", condition: "height some > {below}" },
    FactForm {
        column: "height",
        title: "every running node has block {value}",
        condition: "height everyone > {below}",
    },
];

/// The requests that a user can send to a node.
pub static REQUESTS: &[RequestForm] = &[
    RequestForm {
        verb: "tx",
        line: "tx {call} to {at}",
        title: "Submit a transaction",
        help: "mint NAME AMOUNT, transfer NAME NAME AMOUNT, initA or incA; the answer is the transaction's id.",
        example: "tx mint alice 100",
    },
    RequestForm {
        verb: "query",
        line: "query {call}",
        title: "Query the state",
        help: "get NAME or getA. Reads this node's world state without creating a transaction.",
        example: "query get alice",
    },
    RequestForm {
        verb: "dial",
        line: "dial {node}",
        title: "Dial",
        help: "The node connects to another node.",
        example: "",
    },
    RequestForm {
        verb: "join",
        line: "join {node}",
        title: "Join",
        help: "The node connects to another node and to all of that node's peers.",
        example: "",
    },
    RequestForm {
        verb: "close",
        line: "close {node}",
        title: "Close a connection",
        help: "The node closes its connection to another node.",
        example: "",
    },
    RequestForm {
        verb: "remove",
        line: "remove {absent}",
        title: "Remove a member",
        help: "Submits a transaction after which a disconnected member no longer counts towards quorums.",
        example: "",
    },
    RequestForm {
        verb: "verify",
        line: "verify",
        title: "Check the chain",
        help: "The node checks all seals and links of its stored chain.",
        example: "verify",
    },
    RequestForm {
        verb: "prove",
        line: "prove {transaction}",
        title: "Prove a transaction",
        help: "The node gives a Merkle proof that a stored block contains a transaction, such as b#1.",
        example: "",
    },
    RequestForm {
        verb: "tamper",
        line: "tamper {height} {part}",
        title: "Tamper with a block",
        help: "A fault: changes the transaction, link, seal or creator of a stored block; resealed recomputes the \
               seals.",
        example: "",
    },
    RequestForm {
        verb: "equivocate",
        line: "equivocate",
        title: "Equivocate",
        help: "A fault: from now on the node proposes different blocks to different nodes.",
        example: "",
    },
    RequestForm {
        verb: "forge",
        line: "forge {what} to {node}",
        title: "Forge a message",
        help: "A fault: sends empty-table, empty-id, twice, unknown-leader, proposal, wrong-link, wrong-seal, \
               wrong-transactions, vote-again or empty-vote.",
        example: "",
    },
];

fn connection(node: &Node<'_>, other: NodeId) -> Pair {
    let (me, them) = (node.name(node.me), node.name(other));
    match node.state.gateway.links.get(&other) {
        Some(link) if link.spare.is_some() => Pair::marked("⇄", format!("{me} and {them} dialled each other"), ""),
        Some(link) if link.used.dialler == node.me => Pair::marked("→", format!("{me} has dialled {them}"), ""),
        Some(_) => Pair::marked("←", format!("{me} was dialled by {them}"), ""),
        None if node.state.gateway.dialling.contains(&other) => {
            Pair::marked("…", format!("{me} dials {them}"), "joining")
        }
        None if other != node.me && node.state.peers.table().contains(&other) => {
            Pair::marked("×", format!("{me} lists {them} and is not connected"), "bad")
        }
        None => Pair::default(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_detail_is_a_column() {
        for detail in DETAILS {
            assert!(COLUMNS.iter().any(|column| column.id == *detail), "{detail}");
        }
    }
}
