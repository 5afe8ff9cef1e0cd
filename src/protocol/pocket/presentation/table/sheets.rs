//! The network module's sheets: sockets, routines, pool usage and broadcast coverage.

use super::super::explain::{error_word, kind_word, read_label, tone, write_label};
use super::{Node, bad_unless_zero};
use crate::adapter::socketed::Socketed;
use crate::answers::broadcast;
use crate::net::{NetStatus, Owner, SINK_MAX};
use crate::socket::{Kind, ReadRoutine, Socket, WriteRoutine};
use crate::view::{Content, Describe, Sheet, SheetColumn, SheetRow, SheetRows};

/// The sheets, in display order.
pub fn own<P: Describe>() -> Vec<Sheet<Socketed<P>>> {
    vec![
        Sheet {
            id: "sockets",
            title: "Sockets",
            help: "One row per current or recently closed socket.",
            is_durable: false,
            columns: SOCKETS,
            rows: &sockets,
        },
        Sheet {
            id: "routines",
            title: "Routines",
            help: "One row per routine: the listener, plus a reader and a writer for each open socket.",
            is_durable: false,
            columns: ROUTINES,
            rows: &routines,
        },
        Sheet {
            id: "pool",
            title: "Pool",
            help: "Current use of each limited resource.",
            is_durable: false,
            columns: POOL,
            rows: &pool,
        },
        Sheet {
            id: "coverage",
            title: "Broadcast coverage",
            help: "One row per broadcast received: its tree level, the copies received, and the outcome of the copies \
                   sent.",
            is_durable: false,
            columns: COVERAGE,
            rows: &coverage,
        },
    ]
}

const fn of(id: &'static str, title: &'static str, help: &'static str) -> SheetColumn {
    SheetColumn { id, title, help }
}

const SOCKETS: &[SheetColumn] = &[
    of("socket", "Socket", "Its number at this node, and the peer."),
    of("kind", "Kind", "Outbound if this node dialled, inbound if the peer did."),
    of("state", "State", "The socket's lifecycle state."),
    of("owner", "Owner", "Whether the consensus layer requested it or it belongs to the pool."),
    of("peer_id", "Peer id", "A prefix of the key that the peer presented."),
    of("queued", "Queued", "Bytes that wait to be sent."),
    of("unread", "Unread", "Bytes received but not yet read."),
    of("out", "Out", "Bytes and packets that were sent."),
    of("in", "In", "Bytes and packets that were read."),
    of("rejected", "Rejected", "Invalid chunks received."),
    of("pending", "Pending", "The nonces of requests that wait for a response."),
    of("error", "First error", "The error that ended it."),
];

const ROUTINES: &[SheetColumn] = &[
    of("routine", "Routine", "What it does, and for which socket."),
    of("state", "State", "Whether it is running, waiting or blocked."),
    of("for", "Waiting for", "What it waits for."),
];

const POOL: &[SheetColumn] = &[
    of("what", "Resource", "The limited resource."),
    of("count", "In use", "The amount in use."),
    of("limit", "Limit", "The maximum allowed."),
];

const COVERAGE: &[SheetColumn] = &[
    of("broadcast", "Broadcast", "The source node and its number for the broadcast."),
    of("text", "Text", "The broadcast's content."),
    of("level", "Level", "The tree level at which it was first received."),
    of("received", "Received", "How many copies it received."),
    of("duplicates", "Duplicates", "How many of those were duplicates."),
    of("sent", "Sent", "How many copies it sent."),
    of("acked", "Acknowledged", "How many of those were acknowledged."),
    of("unacked", "Not acknowledged", "How many were not acknowledged in time."),
];

fn bytes_and_packets(bytes: u64, packets: u64) -> Content {
    Content::text(format!("{bytes} B, {packets}"), vec![bytes.to_string(), packets.to_string()])
}

fn sockets<P: Describe>(node: &Node<'_, P>, rows: &mut SheetRows) {
    let net = &node.state.net;
    let pooled = net.sockets().map(|pooled| (&pooled.socket, Some(pooled.owner), pooled.retires));
    let closed = net.closed().map(|socket| (socket, None, false));
    for (socket, owner, retires) in pooled.chain(closed) {
        rows.add(|| SheetRow {
            key: socket.id().0.to_string(),
            cells: socket_cells(&node.name(socket.peer()), socket, owner, retires),
        });
    }
}

fn socket_cells(peer: &str, socket: &Socket, owner: Option<Owner>, retires: bool) -> Vec<Content> {
    let counters = socket.counters();
    let state = socket.state();
    let state_word = if retires { format!("{}, given up", state.word()) } else { state.word().to_owned() };
    let owner = match owner {
        Some(Owner::Pool) => "pool",
        Some(Owner::Consensus) => "consensus",
        None => "–",
    };
    let pending = socket.pending().map(|pending| pending.nonce.to_string()).collect();
    vec![
        Content::word(format!("{} {peer}", socket.id().0)),
        Content::word(kind_word(socket.kind())),
        Content::word(state_word).toned(tone(state)),
        Content::word(owner),
        socket.peer_id().map_or_else(Content::none, |id| Content::word(id.short())),
        Content::number(socket.queued_bytes()),
        Content::number(socket.unread_bytes()),
        bytes_and_packets(counters.bytes_out, counters.packets_out),
        bytes_and_packets(counters.bytes_in, counters.packets_in),
        bad_unless_zero(counters.rejected),
        Content::list(pending, "–"),
        socket.first_error().map_or_else(Content::none, |error| Content::word(error_word(error)).toned("bad")),
    ]
}

fn routines<P: Describe>(node: &Node<'_, P>, rows: &mut SheetRows) {
    let net = &node.state.net;
    let row = |key: String, what: String, (state, why, tone): (&str, String, &'static str)| SheetRow {
        key,
        cells: vec![Content::word(what), Content::word(state).toned(tone), Content::word(why)],
    };
    if net.status() == NetStatus::Listening {
        rows.add(|| row("listen".to_owned(), "listen".to_owned(), ("waiting", "a connection".to_owned(), "")));
    }
    for pooled in net.sockets() {
        let socket = &pooled.socket;
        let (id, peer) = (socket.id().0, node.name(socket.peer()));
        if socket.read_routine() != ReadRoutine::Stopped {
            rows.add(|| row(format!("read {id}"), format!("read {id} {peer}"), read(socket)));
        }
        // The write routine of a closing socket may still be flushing.
        if socket.write_routine() != WriteRoutine::Stopped {
            rows.add(|| row(format!("write {id}"), format!("write {id} {peer}"), write(socket)));
        }
    }
}

fn read(socket: &Socket) -> (&'static str, String, &'static str) {
    let routine = socket.read_routine();
    let (state, tone) = match routine {
        ReadRoutine::Stopped => ("stopped", ""),
        ReadRoutine::Waits(_) => ("waiting", ""),
        ReadRoutine::Runs => ("running", "good"),
        ReadRoutine::BlockedBySink | ReadRoutine::StuckAt { .. } => ("blocked", "bad"),
    };
    (state, read_label(routine), tone)
}

fn write(socket: &Socket) -> (&'static str, String, &'static str) {
    let routine = socket.write_routine();
    let (state, tone) = match routine {
        WriteRoutine::Stopped => ("stopped", ""),
        WriteRoutine::WaitsForData => ("waiting", ""),
        WriteRoutine::WaitsForCredit => ("blocked", "bad"),
    };
    (state, write_label(routine, socket.waiting_writers()), tone)
}

fn pool<P: Describe>(node: &Node<'_, P>, rows: &mut SheetRows) {
    let (net, limits) = (&node.state.net, &node.params.net.limits);
    let of_kind = |kind: Kind| net.sockets().filter(|pooled| pooled.socket.kind() == kind).count() as u64;
    let counts = [
        ("inbound sockets", of_kind(Kind::Inbound), u64::from(limits.max_inbound)),
        ("outbound sockets", of_kind(Kind::Outbound), u64::from(limits.max_outbound)),
        ("packets in the sink", net.sink().0 as u64, SINK_MAX as u64),
    ];
    for (what, count, limit) in counts {
        let is_full = count >= limit;
        rows.add(|| SheetRow {
            key: what.to_owned(),
            cells: vec![
                Content::word(what),
                if is_full { Content::number(count).toned("bad") } else { Content::number(count) },
                Content::number(limit),
            ],
        });
    }
}

fn coverage<P: Describe>(node: &Node<'_, P>, rows: &mut SheetRows) {
    for record in node.state.net.broadcasts().iter().rev() {
        let name = broadcast(record.id, node.roster);
        let level = if record.id.source == node.me { "began it".to_owned() } else { record.level.to_string() };
        let counts =
            [record.received, record.duplicates, record.sent, record.acked].map(|count| Content::number(count.into()));
        let unacked = bad_unless_zero(record.unacked.into());
        rows.add(|| SheetRow {
            key: name.clone(),
            cells: [Content::word(name), Content::word(record.text.clone()), Content::word(level)]
                .into_iter()
                .chain(counts)
                .chain([unacked])
                .collect(),
        });
    }
}
