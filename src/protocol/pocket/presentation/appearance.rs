//! How the page draws the sockets: alone, with their own columns and diagrams, or underneath another protocol.

use super::explain::read_label;
use super::table::{Node, inner};
use super::{carried, diagrams};
use crate::adapter::null_sink::NullSink;
use crate::adapter::socketed::{Note, Socketed};
use crate::socket::{ReadRoutine, Socket};
use crate::view::{
    Appearance, CellKind, ColumnStyle, Describe, Diagram, Drawing, Fields, MessageShape, MessageStyle, RunView,
};
use crate::wire::chunk_reader::StreamPosition;
use crate::wire::decoded::{self, decode};
use crate::wire::{HEADER_BYTES, Wire};

/// Enough for a broadcast to a few dozen nodes, with their handshakes and repairs.
const HISTORY_FRAMES: u16 = 1_536;

const READING: ColumnStyle = ColumnStyle::new("reading", CellKind::Bytes);

const COLUMNS: &[ColumnStyle] = &[
    ColumnStyle::new("sockets", CellKind::Text).rank(1).chars(20),
    READING.rank(2),
    ColumnStyle::new("bytes_out", CellKind::Text).rank(3).chars(14),
    ColumnStyle::new("bytes_in", CellKind::Text).rank(4).chars(14),
    ColumnStyle::new("heard", CellKind::Text).chars(16),
    ColumnStyle::new("consensus", CellKind::Text).chars(16),
    ColumnStyle::new("answers", CellKind::Text).chars(16),
    ColumnStyle::new("broadcasts", CellKind::Text).chars(12),
];

/// Whether no protocol runs above the sockets.
fn is_alone<P: Describe>() -> bool {
    P::KEY == NullSink::KEY
}

pub fn appearance<P: Describe>() -> Appearance {
    let mut appearance = P::APPEARANCE();
    appearance.link_relation = appearance.link_relation.or(Some("socket"));
    if is_alone::<P>() {
        appearance.columns = COLUMNS.to_vec();
        appearance.table_columns = vec!["sockets", "broadcasts"];
        appearance.timeout_title = "Request timeout";
        appearance.timeout_rank = 9;
        appearance.has_diagrams = true;
        appearance.history_frames = HISTORY_FRAMES;
    } else {
        appearance.columns.push(READING);
    }
    appearance
}

pub fn drawing<P: Describe>(node: &Node<'_, P>, column: &str) -> Option<Drawing> {
    if column != READING.id {
        return P::DRAWING(&inner(node), column);
    }
    let open = || node.state.net.sockets().filter(|pooled| pooled.is_open()).map(|pooled| &pooled.socket);
    let is_busy = |socket: &&Socket| socket.read_routine() != ReadRoutine::Waits(StreamPosition::Header { has: 0 });
    let socket = open().find(is_busy).or_else(|| open().next())?;
    let header = u64::from(HEADER_BYTES);
    let (label, fields, read) = match socket.place() {
        StreamPosition::Header { has } => (format!("header {has} of {header}"), vec![header], has.into()),
        StreamPosition::Body { has, of } => {
            (format!("body {has} of {of}"), vec![header, of.into()], header + u64::from(has))
        }
        StreamPosition::Skips { left } => (format!("skipping {left} bytes"), vec![header, left.into()], header),
    };
    let label = match socket.read_routine() {
        routine @ (ReadRoutine::BlockedBySink | ReadRoutine::StuckAt { .. }) => {
            format!("waits for {}", read_label(routine))
        }
        _ => label,
    };
    Some(Drawing::Bytes { peer: node.name(socket.peer()), label, fields, read })
}

pub fn message_style<P: Describe>(message: &Wire) -> MessageStyle {
    let decoded = decode(message);
    if let Some(message) = carried::<P>(&decoded) {
        return P::MESSAGES.message_style(&message);
    }
    let shape = match decoded::kind(&decoded) {
        Some("CREDIT" | "PROBE" | "ALIVE") => MessageShape::Heartbeat,
        Some("HELLO" | "REQUEST" | "END" | "CLAIM" | "OFFER") => MessageShape::Request,
        Some("RESPONSE" | "ACK" | "WANT" | "HAVE") => MessageShape::Reply,
        _ => MessageShape::Payload,
    };
    MessageStyle::new(shape, None)
}

/// The sockets' diagrams, or those of the protocol above them, which sees only unfragmented messages.
pub fn diagrams<P: Describe>(run: &RunView<'_, Socketed<P>>) -> Vec<Diagram> {
    if is_alone::<P>() {
        return diagrams::diagrams(run);
    }
    let unwrapped = run.messages.iter().filter_map(|wire| Some(wire.with(carried::<P>(&decode(wire.message))?)));
    let messages: Vec<_> = unwrapped.collect();
    let mut above = RunView::new(run.roster);
    above.nodes.extend(run.nodes.iter().map(inner));
    above.messages.extend(messages.iter().map(|transit| transit.with(&transit.message)));
    above.notes.extend(run.notes.iter().filter_map(|(at_ms, node, note)| match note {
        Note::Inner(note) => Some((*at_ms, *node, note)),
        _ => None,
    }));
    P::DIAGRAMS(&above)
}
