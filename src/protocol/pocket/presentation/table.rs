//! The sockets' presentation tables: columns, the socket grid, sheets and request forms. They are appended to those of
//! the consensus layer.

mod columns;
mod sheets;

use super::explain::{kind_word, tone};
use crate::adapter::null_sink::NullSink;
use crate::adapter::socketed::Socketed;
use crate::adapter::static_cache::cached;
use crate::net::Pooled;
use crate::node::NodeId;
use crate::view::{Column, Content, Describe, Fields, NodeView, Pair, Relation, RequestForm, Sheet, SheetRows};

/// A view of one node.
pub(super) type Node<'a, P> = NodeView<'a, Socketed<P>>;

/// The view of a node's consensus layer.
pub(super) fn inner<'a, P: Describe>(node: &'a Node<'_, P>) -> NodeView<'a, P> {
    NodeView {
        me: node.me,
        state: &node.state.inner,
        disk: &node.disk.inner,
        roster: node.roster,
        rules: &node.rules.inner,
        params: &node.params.inner,
    }
}

pub use columns::domain;

/// The consensus layer's columns, followed by the sockets' columns.
pub fn columns<P: Describe>() -> &'static [Column<Socketed<P>>] {
    cached::<Socketed<P>, _>("columns", || {
        let wrap = |column: &'static Column<P>| Column {
            id: column.id,
            title: column.title,
            help: column.help,
            is_durable: column.is_durable,
            cell: Box::leak(Box::new(move |node: &Node<'_, P>| (column.cell)(&inner(node)))),
        };
        P::columns().iter().map(wrap).chain(columns::own()).collect()
    })
}

/// The detail columns. Underneath a real protocol, these include all of the sockets' columns except `sockets`.
pub fn detail_columns<P: Describe>() -> &'static [&'static str] {
    cached::<Socketed<P>, _>("detail columns", || {
        let is_alone = P::KEY == NullSink::KEY;
        let own = if is_alone { columns::DETAILS.to_vec() } else { columns::all_but_sockets::<P>() };
        [P::detail_columns(), &own].concat()
    })
}

/// The consensus layer's grids, followed by the socket grid.
pub fn relations<P: Describe>() -> &'static [Relation<Socketed<P>>] {
    cached::<Socketed<P>, _>("relations", || {
        let wrap = |relation: &'static Relation<P>| Relation {
            id: relation.id,
            title: relation.title,
            help: relation.help,
            pair: Box::leak(Box::new(move |node: &Node<'_, P>, other| (relation.pair)(&inner(node), other))),
        };
        let own = Relation {
            id: "socket",
            title: "Sockets",
            help: "→ outbound socket, ← inbound socket, … not open yet.",
            pair: &|node: &Node<'_, P>, other| socket(node, other),
        };
        P::relations().iter().map(wrap).chain([own]).collect()
    })
}

/// The consensus layer's sheets, followed by the sockets' sheets.
pub fn sheets<P: Describe>() -> &'static [Sheet<Socketed<P>>] {
    cached::<Socketed<P>, _>("sheets", || {
        let wrap = |sheet: &'static Sheet<P>| Sheet {
            id: sheet.id,
            title: sheet.title,
            help: sheet.help,
            is_durable: sheet.is_durable,
            columns: sheet.columns,
            rows: Box::leak(Box::new(move |node: &Node<'_, P>, rows: &mut SheetRows| (sheet.rows)(&inner(node), rows))),
        };
        P::sheets().iter().map(wrap).chain(sheets::own()).collect()
    })
}

/// The consensus layer's request forms, followed by the network module's commands.
pub fn requests<P: Describe>() -> &'static [RequestForm] {
    cached::<Socketed<P>, _>("requests", || [P::REQUESTS.requests(), ORDERS].concat())
}

const ORDERS: &[RequestForm] = &[
    form(
        "open",
        "open {node}",
        "Open a socket",
        "The node dials another node, unless they already have a socket.",
        "open b",
    ),
    form("hangup", "hangup {node}", "Close sockets", "The node closes all its sockets to another node.", ""),
    form(
        "cancel",
        "cancel {node}",
        "Cancel the context",
        "Cancels the context of all sockets to a node, which closes them.",
        "",
    ),
    form("stop", "stop", "Stop the network module", "The node stops listening and closes all its sockets.", ""),
    form(
        "transmit",
        "transmit {text} to {node}",
        "Write raw bytes",
        "The node writes text as one chunk that is not delivered to the consensus layer.",
        "",
    ),
    form(
        "fill",
        "fill {bytes} to {node}",
        "Write N bytes",
        "The node writes the given number of raw bytes. One chunk holds up to 4087.",
        "",
    ),
    form(
        "flood",
        "flood {count} to {node}",
        "Write N packets",
        "The node writes the given number of raw packets at once, each containing its sequence number.",
        "",
    ),
    form("ask", "ask {text} of {node}", "Ask", "The node writes a request and waits for its response.", ""),
    form("ping", "ping {node}", "Ping", "The node sends PING and waits for PONG.", ""),
    form(
        "broadcast",
        "broadcast {text}",
        "Broadcast",
        "The node sends a message to all nodes, along a tree or directly.",
        "broadcast hello",
    ),
    form(
        "raw",
        "raw {hex} to {node}",
        "Write hex bytes",
        "The node writes bytes, given as pairs of hex digits, bypassing the codec.",
        "",
    ),
    form("eof", "eof {node}", "End the stream", "The node ends its byte stream to another node.", ""),
    form(
        "fail",
        "fail {what} with {node}",
        "Inject an error",
        "The next write, flush, callback, read-start, write-start, read, decode, signature or key-length fails.",
        "",
    ),
    form("stall", "stall", "Stall the consumer", "The consumer stops reading from the node's sink.", ""),
    form("drain", "drain", "Drain the sink", "The consumer resumes reading from the node's sink.", ""),
];

const fn form(
    verb: &'static str,
    line: &'static str,
    title: &'static str,
    help: &'static str,
    example: &'static str,
) -> RequestForm {
    RequestForm { verb, line, title, help, example }
}

/// A count that is highlighted as bad unless it is 0.
fn bad_unless_zero(count: u64) -> Content {
    if count == 0 { Content::number(count) } else { Content::number(count).toned("bad") }
}

fn socket<P: Describe>(node: &Node<'_, P>, other: NodeId) -> Pair {
    let (me, them) = (node.name(node.me), node.name(other));
    let sockets: Vec<&Pooled> = node.state.net.sockets_with(other).collect();
    let Some(first) = sockets.iter().find(|pooled| pooled.is_open()).or(sockets.first()) else {
        return Pair { words: format!("{me} has no socket with {them}"), ..Pair::default() };
    };
    let arrow = match (first.is_open(), first.socket.kind()) {
        (false, _) => "…",
        (true, crate::socket::Kind::Inbound) => "←",
        (true, crate::socket::Kind::Outbound) => "→",
    };
    let more = if sockets.len() > 1 { sockets.len().to_string() } else { String::new() };
    let words = format!(
        "{me} has {} with {them}: {}, {}",
        if sockets.len() > 1 { format!("{} sockets", sockets.len()) } else { "a socket".to_owned() },
        kind_word(first.socket.kind()),
        first.socket.state().word(),
    );
    Pair { holds: true, mark: format!("{arrow}{more}"), words, tone: tone(first.socket.state()) }
}
