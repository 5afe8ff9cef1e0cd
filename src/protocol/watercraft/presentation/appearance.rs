//! Rendering hints for WaterCraft: column styles and message shapes.

use crate::view::{Appearance, CellKind, ColumnStyle, MessageShape, MessageStyle};

use crate::Message;

const COLUMNS: &[ColumnStyle] = &[
    ColumnStyle::new("role", CellKind::Role).rank(1).chars(7),
    ColumnStyle::new("host", CellKind::Node).rank(2),
    ColumnStyle::new("knows", CellKind::Nodes).rank(3),
    ColumnStyle::new("deaf", CellKind::Nodes),
    ColumnStyle::new("silent", CellKind::Nodes),
    ColumnStyle::new("closed", CellKind::Nodes),
    ColumnStyle::new("dials", CellKind::Nodes),
    ColumnStyle::new("size", CellKind::Text).chars(2),
    ColumnStyle::new("received", CellKind::Text).chars(20),
    ColumnStyle::new("register", CellKind::Text).chars(14),
    ColumnStyle::new("addresses", CellKind::Nodes),
];

pub fn appearance() -> Appearance {
    let mut appearance = Appearance::new(COLUMNS);
    appearance.timeout_title = "Ping timeout";
    appearance.timeout_rank = 4;
    appearance.link_relation = Some("connection");
    appearance.table_columns = vec!["role", "host", "register"];
    appearance.hub_columns = vec!["host"];
    appearance.real_time_durable_columns = vec!["register"];
    appearance
}

pub fn message_style(message: &Message) -> MessageStyle {
    let shape = match message {
        Message::New
        | Message::Set { .. }
        | Message::Change(_)
        | Message::Propose(_)
        | Message::AskReceipt(_)
        | Message::Receipt(_) => MessageShape::Request,
        Message::Intro { .. } => MessageShape::Reply,
        Message::Ping { .. } => MessageShape::Heartbeat,
        Message::Peers(_) | Message::User(_) | Message::Register(_) | Message::Replaced(_) => MessageShape::Payload,
    };
    MessageStyle::new(shape, None)
}
