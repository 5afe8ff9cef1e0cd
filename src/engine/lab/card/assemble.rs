//! Joins a card's plan with the state of its nodes.

use super::past::{self, Evidence};
use super::{
    CardCell, CardColumn, CardDrawing, CardFault, CardLink, CardMessage, CardNode, CardPlan, CardRequest, CardSetting,
    ShownColumn, TableCard, connections, frame_at, go_to, plan_at,
};
use crate::lab::caption::clock;
use crate::lab::messages::Styled;
use crate::lab::{Explanation, Lab, Unit, WrittenTable};
use crate::view::{Appearance, Cell, CellKind, ColumnInfo, Frame, MessageShape, Row, RowDrawings, Setup};

/// Where a table comes from.
#[derive(Clone, Copy, Debug)]
pub enum CardSource<'a> {
    /// Any frame, with a generated caption.
    Frame {
        /// The frame of the table before it, or 0.
        since: usize,
        /// The frame to show.
        frame: usize,
    },
    /// The table with this index among all that the script writes.
    Written(&'a [WrittenTable], usize),
    /// The table with this index among those of an explanation.
    Explained(&'a Explanation, usize),
}

/// The card of a table on the lab's current branch. The lab's position is unchanged.
///
/// `named` are the ids of columns that replace the card's own. With `start_frame`, the card is headed by its step, counted
/// from that frame, and otherwise by its time.
///
/// # Panics
/// The source has no table with that index.
pub fn table_card(lab: &mut dyn Lab, source: CardSource<'_>, named: &[&str], start_frame: Option<usize>) -> TableCard {
    let (setup, appearance, position) = (lab.setup(), lab.appearance(), lab.neighbour(0, Unit::All));
    let request = request_of(&setup, source);
    let mut frame = frame_at(lab, request.frame, request.since);
    mark_violators(&mut frame, &setup, source);
    let plan = plan_at(lab, &request, &frame);
    let mut marked = frame_at(lab, frame.frame, plan.since);
    mark_violators(&mut marked, &setup, source);
    let drawings = lab.drawings(plan.since);
    let connections = connections::of(lab, &setup, &frame, request.is_written());
    if frame.mark != "failure" && past::evidence(lab, &frame) == Some(Evidence::Partial) {
        marked.rows.iter_mut().flat_map(|row| &mut row.cells).for_each(|cell| cell.is_failed = false);
    }
    go_to(lab, position);

    let (named, explained) = match source {
        CardSource::Written(tables, index) if named.is_empty() => (&tables[index].columns[..], None),
        CardSource::Explained(explanation, index) => (named, Some(&explanation.tables[index])),
        _ => (named, None),
    };
    // A deadline may expire long after the last step.
    let failure = if frame.mark == "failure" { lab.explainer(frame.frame) } else { None };
    let deadline_ms = failure.as_ref().map(|it| it.summary()).filter(|it| it.frame == frame.frame).map(|it| it.time_ms);
    let written_ms = if let CardSource::Written(tables, index) = source { tables[index].time_ms } else { None };
    let time_ms = explained.map(|table| table.time_ms).or(written_ms).or(deadline_ms).unwrap_or(frame.time_ms);
    let mut notes = explained.map(|table| table.messages.clone()).unwrap_or_default();
    notes.extend(plan.health.iter().map(|health| format!("{}. {}", health.headline, health.text)));
    let has_named_messages = !plan.caption.messages.is_empty();
    let messages = if has_named_messages { &plan.caption.messages } else { &plan.messages };
    TableCard {
        frame: frame.frame,
        since: frame.since,
        when: match start_frame {
            Some(start) if frame.frame > start => format!("Step {}", frame.frame - start),
            Some(_) => "Start".to_owned(),
            None => clock(time_ms as u64),
        },
        rows: marked.rows.iter().enumerate().map(|(index, row)| node(row, drawings.get(index))).collect(),
        failing_node: failing_node(&frame),
        cuts: plan.cuts.iter().map(|cut| CardLink { from: cut.from.clone(), to: cut.to.clone() }).collect(),
        active_faults: frame
            .active_faults
            .into_iter()
            .map(|it| CardFault { words: it.words, undo: it.undo, node: it.node })
            .collect(),
        network: frame.network.into_iter().map(|it| CardSetting { id: it.id.to_owned(), value: it.value }).collect(),
        connections,
        has_named_messages,
        messages: messages.iter().map(message).collect(),
        columns: setup.columns.iter().map(|info| column(info, &appearance)).collect(),
        shown: shown_columns(&setup, &appearance, &plan, named),
        index_prefix: appearance.index_prefix.to_owned(),
        instead: explained.map(|table| table.instead.clone()).unwrap_or_default(),
        notes,
        badge: plan.badge,
        sides: plan.sides,
        requests: plan.requests,
        headline: plan.caption.headline,
        text: plan.caption.text,
    }
}

fn request_of(setup: &Setup, source: CardSource<'_>) -> CardRequest {
    match source {
        CardSource::Frame { since, frame } => CardRequest { since, frame, ..CardRequest::default() },
        CardSource::Written(tables, index) => {
            let table = &tables[index];
            CardRequest {
                since: table.since,
                frame: table.frame,
                headline: table.headline.clone(),
                text: Some(table.text.clone()),
                story_frames: tables.iter().map(|table| table.frame).collect(),
                message_ids: table.messages.iter().map(|id| *id as usize).collect(),
                ..CardRequest::default()
            }
        }
        CardSource::Explained(explanation, index) => {
            let table = &explanation.tables[index];
            CardRequest {
                since: table.since,
                frame: table.frame,
                headline: table.headline.clone(),
                text: (!table.headline.is_empty()).then(|| table.text.clone()),
                own_columns: indices_of(setup, &table.columns),
                shared_columns: indices_of(setup, &explanation.columns),
                is_explained: true,
                is_failure: table.frame == explanation.frame,
                is_turning_point: !table.instead.is_empty(),
                ..CardRequest::default()
            }
        }
    }
}

fn indices_of(setup: &Setup, ids: &[&str]) -> Vec<usize> {
    ids.iter().filter_map(|id| setup.columns.iter().position(|column| column.id == *id)).collect()
}

fn has_failed_cell(frame: &Frame) -> bool {
    frame.rows.iter().flat_map(|row| &row.cells).any(|cell| cell.is_failed)
}

/// Marks the values that violate a property which names no cell, as far as the explanation has found them.
fn mark_violators(frame: &mut Frame, setup: &Setup, source: CardSource<'_>) {
    let CardSource::Explained(explanation, _) = source else { return };
    if explanation.frame != frame.frame || has_failed_cell(frame) {
        return;
    }
    for row in &mut frame.rows {
        for (cell, column) in row.cells.iter_mut().zip(&setup.columns) {
            cell.is_failed = explanation.reads.iter().any(|it| it.column == column.id && it.nodes.contains(&row.name));
        }
    }
}

fn failing_node(frame: &Frame) -> Option<u16> {
    let is_violation = frame.properties.iter().any(|it| it.status == "broken" && it.frame == Some(frame.frame));
    frame.rows.iter().find(|row| row.acted && is_violation && !has_failed_cell(frame)).map(|row| row.node)
}

/// Named columns keep their order. Others are in the protocol's.
fn shown_columns(setup: &Setup, appearance: &Appearance, plan: &CardPlan, named: &[&str]) -> Vec<ShownColumn> {
    let named = indices_of(setup, named);
    if !named.is_empty() {
        return named.into_iter().map(|index| ShownColumn { index, rank: 0 }).collect();
    }
    let ranked = |(place, index): (usize, &usize)| ShownColumn {
        index: *index,
        rank: if place < plan.required { 0 } else { place + 1 },
    };
    let mut shown: Vec<ShownColumn> = plan.columns.iter().enumerate().map(ranked).collect();
    let styles = &appearance.columns;
    shown.sort_by_key(|it| {
        styles.iter().position(|style| style.id == setup.columns[it.index].id).unwrap_or(styles.len() + it.index)
    });
    shown
}

/// The kind of a column without a style is inferred from its id, as in the page's `appearance.js`.
fn column(info: &ColumnInfo, appearance: &Appearance) -> CardColumn {
    let kind = match appearance.columns.iter().find(|style| style.id == info.id).map(|style| style.kind) {
        Some(CellKind::Role) => "role",
        Some(CellKind::Term) => "term",
        Some(CellKind::Node) => "node",
        Some(CellKind::Nodes) => "nodes",
        Some(CellKind::Tally) => "tally",
        Some(CellKind::Sequence) => "sequence",
        Some(CellKind::Bytes) => "bytes",
        Some(_) => "text",
        None => match info.id.to_ascii_lowercase().as_str() {
            "role" => "role",
            "term" | "currentterm" | "current_term" => "term",
            "leader" | "host" | "vote" | "votedfor" | "voted_for" => "node",
            _ => "text",
        },
    };
    CardColumn { title: info.title.to_owned(), kind: kind.to_owned() }
}

fn node(row: &Row, drawings: Option<&RowDrawings>) -> CardNode {
    let cell = |cell: &Cell| {
        let Cell { text, values, tone, was, is_changed, is_failed } = cell.clone();
        CardCell { text, values, tone: tone.to_owned(), was, is_changed, is_failed, ..CardCell::default() }
    };
    let mut cells: Vec<CardCell> = row.cells.iter().map(cell).collect();
    for (column, now, was) in drawings.iter().flat_map(|drawings| &drawings.cells).cloned() {
        if let Some(cell) = cells.get_mut(column) {
            cell.drawing = now.map(CardDrawing::from);
            cell.drawing_was = was.map(CardDrawing::from);
        }
    }
    let (status, status_was) = (row.status.to_owned(), row.status_was.to_owned());
    CardNode { node: row.node, name: row.name.clone(), status, status_was, cells }
}

fn message((info, style): &Styled) -> CardMessage {
    let shape = match style.shape {
        MessageShape::Reply => "reply",
        MessageShape::Payload => "payload",
        MessageShape::Heartbeat => "heartbeat",
        _ => "request",
    };
    CardMessage {
        kind: info.kind.clone(),
        label: info.label.clone(),
        from: info.from.clone(),
        to: info.to.clone(),
        fate: info.fate.to_owned(),
        fate_frame: info.fate_frame,
        shape: shape.to_owned(),
        term: style.term,
    }
}
