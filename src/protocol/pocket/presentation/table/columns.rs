//! The columns of a node's network module.

use super::super::explain::{error_name, read_name, reply_name, write_name};
use super::{Node, bad_unless_zero};
use crate::adapter::null_sink::NullSink;
use crate::adapter::socketed::Socketed;
use crate::answers::broadcast;
use crate::broadcast::Broadcast;
use crate::collections::sort_by_key;
use crate::net::{NetStatus, ReceivedPacket};
use crate::socket::{Counters, Kind, ReadRoutine, Socket, WriteRoutine};
use crate::view::{Column, Content, Describe, Domain, Fields};

/// The detail columns when the sockets run alone.
pub const DETAILS: &[&str] = &[
    "routines",
    "writing",
    "net",
    "inbound",
    "outbound",
    "path",
    "callbacks",
    "bytes_out",
    "bytes_in",
    "packets_out",
    "packets_in",
    "unread",
    "ignored",
    "handed",
    "starts",
    "lost",
    "texts",
];

/// How many of the latest broadcasts the column `texts` spells out.
const TEXTS_SHOWN: usize = 3;

/// The detail columns underneath another protocol: all except `sockets`.
pub fn all_but_sockets<P: Describe>() -> Vec<&'static str> {
    own::<P>().iter().map(|column| column.id).filter(|id| *id != "sockets").collect()
}

/// The columns, in display order.
pub fn own<P: Describe>() -> Vec<Column<Socketed<P>>> {
    let mut columns = vec![
        column("sockets", "Sockets", "The node's sockets, with the peer and state of each.", &sockets),
        column(
            "routines",
            "Routines",
            "Number of running routines: one listener, plus a reader and a writer for each open socket.",
            &routines,
        ),
        column("net", "Network module", "Whether the node is listening.", &status),
        column("inbound", "Inbound", "Number of open inbound sockets.", &|node| open(node, Kind::Inbound)),
        column("outbound", "Outbound", "Number of open outbound sockets.", &|node| open(node, Kind::Outbound)),
        column(
            "reading",
            "Reading",
            "What each open socket's reader is waiting for: the rest of a header or body, or space in the sink.",
            &|node| each(node, |socket| read_name(socket.read_routine())),
        ),
        column(
            "writing",
            "Writing",
            "What each open socket's write routine is waiting for (data or credit), and how many writers are blocked.",
            &|node| each(node, |socket| write_name(socket.write_routine(), socket.waiting_writers())),
        ),
        column("path", "Path", "The state history of its sockets, newest last.", &|node| {
            let states = node.state.net.recent().states();
            words(states.map(|(peer, state)| format!("{}:{}", node.name(peer), state.word())).collect())
        }),
        column("callbacks", "Opened, closed", "How many times a socket was reported open, and closed.", &|node| {
            let (opened, closed) = node.state.net.callbacks();
            words(vec![opened.to_string(), closed.to_string()])
        }),
        column(
            "bytes_out",
            "Bytes out",
            "How many bytes each of its sockets sent, hello and headers included.",
            &|node| counted(node, |counters| counters.bytes_out),
        ),
        column("bytes_in", "Bytes in", "How many bytes each of its sockets received.", &|node| {
            counted(node, |counters| counters.bytes_in)
        }),
        column("packets_out", "Packets out", "How many packets each of its sockets wrote.", &|node| {
            counted(node, |counters| counters.packets_out)
        }),
        column("packets_in", "Packets in", "How many whole packets each of its sockets read.", &|node| {
            counted(node, |counters| counters.packets_in)
        }),
        column("sink", "Sink", "How many packets wait for the consumer.", &|node| {
            let (packets, is_stalled) = node.state.net.sink();
            let count = Content::number(packets as u64);
            if is_stalled { Content { text: format!("{packets}, stalled"), ..count }.toned("bad") } else { count }
        }),
        column("queued", "Queued", "How many bytes wait to be sent.", &|node| {
            Content::number(node.state.net.sockets().map(|pooled| pooled.socket.queued_bytes()).sum())
        }),
        column("unread", "Unread", "How many received bytes have not been read yet.", &|node| {
            Content::number(node.state.net.sockets().map(|pooled| pooled.socket.unread_bytes()).sum())
        }),
        column("requests", "Requests", "How many requests wait for a response.", &|node| {
            Content::number(node.state.net.sockets().map(|pooled| pooled.socket.pending().count() as u64).sum())
        }),
        column("answers", "Answers", "The outcomes of its requests, including refusals, newest last.", &|node| {
            let outcomes = node.state.net.recent().outcomes();
            let peer = |peer: Option<_>| peer.map_or_else(|| "nobody".to_owned(), |peer| node.name(peer));
            lines(outcomes.map(|outcome| format!("{}:{}", peer(outcome.peer), reply_name(&outcome.reply))).collect())
        }),
        column("rejected", "Rejected", "How many chunks were rejected.", &|node| {
            bad_unless_zero(node.state.net.all_sockets().map(|socket| socket.counters().rejected).sum())
        }),
        column(
            "ignored",
            "Ignored",
            "Input that was safely discarded: empty chunks, late responses and duplicate fragments.",
            &ignored,
        ),
        column("errors", "Errors", "The first error of each socket that failed, open or closed.", &errors),
        column("heard", "Delivered", "Raw packets received, newest last.", &|node| {
            let heard = node.state.net.heard();
            let text = |heard: &ReceivedPacket| match heard.is_whole() {
                true => heard.text.clone(),
                false => format!("{} bytes", heard.bytes),
            };
            lines(heard.map(|heard| format!("{}:{}", node.name(heard.from), text(heard))).collect())
        }),
        column("broadcasts", "Broadcasts", "The broadcasts that it knows.", &|node| {
            let known = node.state.net.broadcasts().iter();
            words(known.map(|record| broadcast(record.id, node.roster)).collect())
        }),
        column("reads", "Reads", "How many copies of broadcasts it received.", &|node| {
            of_broadcasts(node, |record| record.received)
        }),
        column("writes", "Writes", "How many copies of broadcasts it sent.", &|node| {
            of_broadcasts(node, |record| record.sent)
        }),
        column("duplicates", "Duplicates", "How many copies it received of broadcasts that it already had.", &|node| {
            of_broadcasts(node, |record| record.duplicates)
        }),
        column(
            "handed",
            "Copies delivered",
            "How many copies of broadcasts were delivered to the consensus layer.",
            &|node| of_broadcasts(node, |record| record.handed),
        ),
        Column {
            is_durable: true,
            ..column(
                "starts",
                "Starts",
                "The node's start count, which is stored on disk and used in its broadcast ids.",
                &|node| Content::number(node.disk.starts.into()),
            )
        },
        column("lost", "Lost", "How many of the consensus layer's messages were lost.", &|node| {
            bad_unless_zero(node.state.net.lost().into())
        }),
    ];
    if P::KEY == NullSink::KEY {
        columns.push(column(
            "texts",
            "Texts",
            "The texts of the broadcasts since its last start; …2 omits two.",
            &texts,
        ));
    }
    columns
}

fn texts<P: Describe>(node: &Node<'_, P>) -> Content {
    let values: Vec<String> = node.state.net.broadcasts().iter().map(|record| record.text.clone()).collect();
    let omitted = values.len().saturating_sub(TEXTS_SHOWN);
    let latest = values[omitted..].join(" ");
    Content::text(if omitted > 0 { format!("…{omitted} {latest}") } else { latest }, values)
}

/// The possible values of a column.
pub fn domain(id: &str) -> Domain {
    const STATES: &[&str] = &[
        "opening",
        "connecting",
        "connected",
        "authenticating",
        "authenticated",
        "open",
        "errored",
        "closing",
        "closed",
    ];
    const ERRORS: &[&str] = &[
        "BadHello",
        "IOStartFailed",
        "InvalidFlags",
        "MissingRequiredArg",
        "NotOpen",
        "PayloadTooBig",
        "PeerHangUp",
        "RequestTimedOut",
        "StreamEnded",
        "TooManyRequests",
        "TooManyWriters",
        "Undecodable",
        "UndefinedSocketType",
        "UnexpectedSocketError",
        "UnfinishedPayload",
    ];
    match id {
        "sockets" | "path" => Domain::PerNode(STATES),
        "errors" => Domain::PerNode(ERRORS),
        "reading" | "writing" | "bytes_out" | "bytes_in" | "packets_out" | "packets_in" => Domain::PerNode(&[]),
        "routines" | "inbound" | "outbound" | "queued" | "unread" | "requests" | "rejected" | "reads" | "writes"
        | "duplicates" | "handed" | "starts" | "lost" => Domain::Number,
        _ => Domain::Any,
    }
}

fn column<P: Describe>(
    id: &'static str,
    title: &'static str,
    help: &'static str,
    cell: &'static (dyn Fn(&Node<'_, P>) -> Content + Sync),
) -> Column<Socketed<P>> {
    Column { id, title, help, is_durable: false, cell }
}

/// A `peer:value` entry for each socket, sorted by peer name.
fn by_peer<'a, P: Describe>(
    node: &Node<'_, P>,
    sockets: impl Iterator<Item = &'a Socket>,
    word: impl Fn(&Socket) -> String,
) -> Content {
    let mut sockets: Vec<&Socket> = sockets.collect();
    sort_by_key(&mut sockets, |socket| (node.roster.rank(socket.peer()), socket.id()));
    words(sockets.iter().map(|socket| format!("{}:{}", node.name(socket.peer()), word(socket))).collect())
}

fn sockets<P: Describe>(node: &Node<'_, P>) -> Content {
    let sockets = node.state.net.sockets().map(|pooled| &pooled.socket);
    by_peer(node, sockets, |socket| socket.state().word().to_owned())
}

/// The sockets that are open, by peer.
fn each<P: Describe>(node: &Node<'_, P>, word: impl Fn(&Socket) -> String) -> Content {
    let open = node.state.net.sockets().filter(|pooled| pooled.is_open());
    by_peer(node, open.map(|pooled| &pooled.socket), word)
}

/// A counter for each current or recently closed socket, by peer.
fn counted<P: Describe>(node: &Node<'_, P>, count: impl Fn(Counters) -> u64) -> Content {
    by_peer(node, node.state.net.all_sockets(), |socket| count(socket.counters()).to_string())
}

fn ignored<P: Describe>(node: &Node<'_, P>) -> Content {
    let sum = |count: fn(Counters) -> u64| node.state.net.all_sockets().map(|socket| count(socket.counters())).sum();
    let counts: [(&str, u64); 3] = [
        ("empty", sum(|counters| counters.empty)),
        ("late", sum(|counters| counters.late)),
        ("twice", sum(|counters| counters.had_already)),
    ];
    let some = counts.into_iter().filter(|(_, count)| *count > 0);
    words(some.map(|(word, count)| format!("{word}:{count}")).collect())
}

fn of_broadcasts<P: Describe>(node: &Node<'_, P>, count: fn(&Broadcast) -> u32) -> Content {
    Content::number(node.state.net.broadcasts().iter().map(|record| u64::from(count(record))).sum())
}

/// The number of routines: one listener, plus a reader and a writer per open socket.
fn routines<P: Describe>(node: &Node<'_, P>) -> Content {
    let net = &node.state.net;
    let runs = |socket: &Socket| {
        let (reads, writes) =
            (socket.read_routine() != ReadRoutine::Stopped, socket.write_routine() != WriteRoutine::Stopped);
        usize::from(reads) + usize::from(writes)
    };
    let of_sockets: usize = net.sockets().map(|pooled| runs(&pooled.socket)).sum();
    Content::number((usize::from(net.status() == NetStatus::Listening) + of_sockets) as u64)
}

fn status<P: Describe>(node: &Node<'_, P>) -> Content {
    match node.state.net.status() {
        NetStatus::Listening => Content::word("listening"),
        NetStatus::Stopped => Content::word("stopped"),
        NetStatus::NotConfigured(field) => {
            let values = vec!["no".to_owned(), field.word().to_owned()];
            Content { text: values.join(" "), values, tone: "bad" }
        }
    }
}

fn open<P: Describe>(node: &Node<'_, P>, kind: Kind) -> Content {
    let open = node.state.net.sockets().filter(|pooled| pooled.is_open() && pooled.socket.kind() == kind);
    Content::number(open.count() as u64)
}

fn errors<P: Describe>(node: &Node<'_, P>) -> Content {
    let failed = node.state.net.all_sockets().filter_map(|socket| Some((socket.peer(), socket.first_error()?)));
    let list = words(failed.map(|(peer, error)| format!("{}:{}", node.name(peer), error_name(error))).collect());
    list.bad_if_any()
}

/// Values without spaces.
fn words(values: Vec<String>) -> Content {
    Content::text(values.join(" "), values)
}

/// Values that may contain spaces.
fn lines(values: Vec<String>) -> Content {
    Content::text(values.join(" · "), values)
}
