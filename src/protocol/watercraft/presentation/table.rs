//! WaterCraft's table columns, node-by-node relations, checker start states and request forms.

use crate::node::NodeId;
use crate::view::{Column, Content, FactForm, NodeView, Pair, Relation, RequestForm, SearchStart};

use crate::WaterCraft;
use crate::state::Role;

type Node<'a> = NodeView<'a, WaterCraft>;

/// The columns of the State table.
pub static COLUMNS: &[Column<WaterCraft>] = &[
    Column {
        id: "role",
        title: "Role",
        help: "Joining, member or host.",
        is_durable: false,
        cell: &|node| match node.state.role(node.me) {
            Role::Joining => Content::word("joining").toned("joining"),
            Role::Member => Content::word("member").toned("follower"),
            Role::Host => Content::word("host").toned("leader"),
        },
    },
    Column {
        id: "host",
        title: "Host",
        help: "The node that this one accepts as host.",
        is_durable: false,
        cell: &|node| node.named(node.state.settled_host()),
    },
    Column {
        id: "knows",
        title: "Knows",
        help: "The other members in this node’s peer list.",
        is_durable: false,
        cell: &|node| node.listed(node.state.peers().map(|(peer, _)| peer)),
    },
    Column {
        id: "size",
        title: "Group size",
        help: "The size of the group according to this node, including itself.",
        is_durable: false,
        cell: &|node| Content::word((node.state.peers_len() + 1).to_string()),
    },
    Column {
        id: "silent",
        title: "Silent",
        help: "Peers whose ping timeout has expired.",
        is_durable: false,
        cell: &|node| node.listed(node.state.silent.iter().copied()).bad_if_any(),
    },
    Column {
        id: "closed",
        title: "Disconnected",
        help: "Known peers with whom the node has no open connection.",
        is_durable: false,
        cell: &|node| {
            let closed = node.state.peers().filter(|(_, peer)| peer.connection.is_none());
            node.listed(closed.map(|(peer, _)| peer)).bad_if_any()
        },
    },
    Column {
        id: "deaf",
        title: "Deaf to",
        help: "Peers whose dial crossed this node’s, and whose connection it does not listen to.",
        is_durable: false,
        cell: &|node| {
            let is_deaf = !node.rules.hears_both();
            let deaf = node.state.peers().filter(|(_, peer)| is_deaf && peer.second.is_some());
            node.listed(deaf.map(|(peer, _)| peer)).bad_if_any()
        },
    },
    Column {
        id: "dials",
        title: "Dialling",
        help: "The peers that the node is currently dialling.",
        is_durable: false,
        cell: &|node| node.listed(node.state.dialling.iter().copied()),
    },
    Column {
        id: "received",
        title: "Received",
        help: "The latest user messages that the node received, with sender and text.",
        is_durable: false,
        cell: &|node| {
            let received = node.state.received.iter();
            lines(received.map(|one| format!("{}: {}", node.name(one.author), one.text)).collect())
        },
    },
    Column {
        id: "register",
        title: "Register",
        help: "This node’s copy of the shared register.",
        is_durable: false,
        cell: &|node| {
            let entries = node.state.register.iter();
            lines(entries.map(|(key, value)| format!("{key}={value}")).collect())
        },
    },
    Column {
        id: "addresses",
        title: "Address book",
        help: "The addresses stored on the node’s disk.",
        is_durable: true,
        cell: &|node| node.listed(node.disk.shown_addresses()),
    },
];

/// Columns that are derived from others, or are non-empty only briefly.
pub const DETAILS: &[&str] = &["size", "silent", "closed", "dials", "addresses"];

/// The node × node grids.
pub static RELATIONS: &[Relation<WaterCraft>] = &[
    Relation {
        id: "knows",
        title: "Who sees whom",
        help: "Each row marks the peers of this node. H marks its host.",
        pair: &|node, other| {
            let (me, them) = (node.name(node.me), node.name(other));
            let is_host = node.state.settled_host() == Some(other);
            match (other == node.me, node.state.knows(other)) {
                (true, _) if is_host => Pair::marked("H", format!("{me} is host"), "leader"),
                (true, _) => Pair::default(),
                (_, true) if is_host => Pair::marked("H", format!("{me} knows {them}, its host"), "leader"),
                (_, true) => Pair::marked("✓", format!("{me} knows {them}"), ""),
                _ => Pair::unmarked(format!("{me} does not know {them}")),
            }
        },
    },
    Relation {
        id: "host",
        title: "Accepted host",
        help: "Each row marks the host that this node follows.",
        pair: &|node, other| {
            let (me, them) = (node.name(node.me), node.name(other));
            match node.state.settled_host() {
                Some(host) if host == other && other == node.me => Pair::marked("H", format!("{me} is host"), "leader"),
                Some(host) if host == other => Pair::marked("H", format!("{me} accepts {them} as host"), "leader"),
                _ => Pair::default(),
            }
        },
    },
    Relation {
        id: "connection",
        title: "Connections",
        help: "Each row shows the connections that this node uses: → outbound, ← inbound.",
        pair: &connection,
    },
];

/// The checker's start states: a network that has converged, one whose nodes have just started, and two that are merging.
pub static SEARCH_STARTS: &[SearchStart] = &[
    SearchStart {
        id: "settled",
        title: "a network that has its host",
        script: "nodes b c d e\nrun 3s",
        asks: &["set a 1"],
        steps: &[],
        window_ms: 2_000,
    },
    SearchStart {
        id: "start",
        title: "a fresh cluster",
        script: "nodes b c d\nspacing 0ms\nrun 0ms",
        asks: &["set a 1"],
        steps: &[],
        window_ms: 1_000,
    },
    SearchStart {
        id: "split",
        title: "two hosts that meet after a partition",
        script: "nodes b c d\nat 2s set a 0 at b\nat 3s cut b\nat 8s heal b\nat 8s dial b at c\nrun 8s",
        asks: &["set a 1", "delete a"],
        steps: &[],
        window_ms: 0,
    },
    SearchStart {
        id: "new-hosts",
        title: "two parts whose hosts have never met",
        script: "nodes a b\nparams host=largest\nrules +members_redial\nat 3s cut a - b\n\
                 at 8s spawn c through a\nat 8s spawn d through b\nat 9s heal a - b\nrun 9s",
        asks: &["set a 1"],
        steps: &[],
        window_ms: 200,
    },
    SearchStart {
        id: "restarts",
        title: "a node that repeats a set after its second restart",
        script: "nodes a b\nrules +count_starts -redial\n\
                 at 1s crash b\nat 2s restart b\nat 4s set a 1 at b\nat 4s dial a at b\nat 7s delete a at a\n\
                 at 8s crash b\nat 9s restart b\nat 11s set a 1 at b\nat 11s dial a at b\nrun 11s",
        asks: &["set a 1"],
        steps: &[],
        window_ms: 200,
    },
    SearchStart {
        id: "failover",
        title: "a network whose host has just crashed",
        script: "nodes b c d e\nrules +take_over\nat 3s crash b\nrun 3s",
        asks: &["set a 1"],
        steps: &[],
        window_ms: 200,
    },
    SearchStart {
        id: "newcomer",
        title: "a newcomer that ranks higher than the host",
        script: "nodes b c d\nrules +yield_to_newcomer\nat 3s spawn a through b\nrun 3s",
        asks: &["set a 1"],
        steps: &[],
        window_ms: 200,
    },
    SearchStart {
        id: "healed",
        title: "a partition that has just healed",
        script: "nodes b c d\nrules +redial\nat 3s partition b | c d\nat 10s merge\nrun 10s",
        asks: &["set a 1"],
        steps: &[],
        window_ms: 200,
    },
];

/// Facts for knowledge queries, which ask whether a node can know them.
pub static FACTS: &[FactForm] = &[
    FactForm { column: "host", title: "{value} is the host", condition: "host {value} is {value}" },
    FactForm {
        column: "host",
        title: "every running node accepts {value} as host",
        condition: "host everyone is {value}",
    },
    FactForm { column: "size", title: "some node counts {value} members", condition: "size some > {below}" },
];

/// The forms for client requests.
pub static REQUESTS: &[RequestForm] = &[
    RequestForm {
        verb: "send",
        line: "send {text}",
        title: "Send to all nodes",
        help: "The node sends the text to its host, which relays it.",
        example: "send hello",
    },
    RequestForm {
        verb: "send",
        line: "send {text} to {node}",
        title: "Send to one node",
        help: "The node sends the text straight to a peer.",
        example: "",
    },
    RequestForm {
        verb: "dial",
        line: "dial {node}",
        title: "Dial",
        help: "The node connects to another node and joins its network.",
        example: "",
    },
    RequestForm {
        verb: "set",
        line: "set {key} {value}",
        title: "Set a key",
        help: "The node asks its host to set a key of the shared register.",
        example: "",
    },
    RequestForm {
        verb: "delete",
        line: "delete {key}",
        title: "Delete a key",
        help: "The node asks its host to delete a key of the shared register.",
        example: "",
    },
    RequestForm {
        verb: "append",
        line: "append {key} {value}",
        title: "Append to a key",
        help: "The node adds a word to the value that it has. If its host has a newer one, it tries again.",
        example: "",
    },
];

fn connection(node: &Node<'_>, other: NodeId) -> Pair {
    let (me, them) = (node.name(node.me), node.name(other));
    let is_dialling = node.state.dialling.contains(&other);
    let Some(peer) = node.state.peer(other) else {
        return if is_dialling { dials(&me, &them) } else { Pair::default() };
    };
    let is_deaf = peer.second.is_some() && !node.rules.hears_both();
    match peer.connection {
        Some(used) if used.dialler == node.me && is_deaf => {
            Pair::marked("→!", format!("{me} uses its outbound connection and ignores the one from {them}"), "bad")
        }
        Some(used) if used.dialler == node.me => {
            Pair::marked("→", format!("{me} uses its outbound connection to {them}"), "")
        }
        Some(_) => Pair::marked("←", format!("{me} uses the inbound connection from {them}"), ""),
        None if is_dialling => dials(&me, &them),
        None => Pair::marked("×", format!("{me} has no open connection with {them}"), "bad"),
    }
}

fn dials(me: &str, them: &str) -> Pair {
    Pair::marked("…", format!("{me} dials {them}"), "joining")
}

/// A cell for values that may contain spaces.
fn lines(values: Vec<String>) -> Content {
    Content::text(values.join(" · "), values)
}
