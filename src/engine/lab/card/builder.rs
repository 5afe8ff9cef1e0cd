//! Builds a card: its rows, then its words, its columns and its picture.

use super::columns::Columns;
use super::past::{Evidence, Violations};
use super::{
    CardCell, CardColumn, CardDrawing, CardKind, CardMessage, CardNode, CardRequest, CardTimeout, CardTreeNode, Ring,
    TableCard, arrows, badge, connections, contrast, faults, frame_at, go_to, has_failed_cell, is_down, logs, sides,
};
use crate::lab::caption::clock;
use crate::lab::messages::Styled;
use crate::lab::{Caption, Health, Lab, Unit};
use crate::scenario::syntax::parse_script;
use crate::view::{Appearance, Cell, CutLink, Frame, MessageShape, Row, RowDrawings, count_of, list_of};

/// How many recent messages the picture of a card chooses from, and that of a large one.
const RECENT_MESSAGES: usize = 40;
const LARGE_MESSAGES: usize = 80;
/// How many are searched for those that an author shows.
const SEARCHED_MESSAGES: usize = 1_000;
/// With more nodes than this, a table's picture has no room for messages that the text does not name.
const MESSAGE_NODES_MAX: usize = 3;
/// With more nodes than this, a broadcast is easier to follow in a tree than in a ring.
const RING_NODES_MAX: usize = 6;

/// Builds the cards of one run. It holds what they have in common.
pub struct CardBuilder {
    pub(super) columns: Columns,
    appearance: Appearance,
    /// The id of the relation whose pairs are connections.
    link_relation: Option<&'static str>,
    /// The nodes that the script names.
    pub(super) cast: Vec<String>,
    violations: Violations,
}

impl CardBuilder {
    /// A builder for this lab, which every other method has to be given.
    pub fn new(lab: &dyn Lab) -> Self {
        let (setup, appearance) = (lab.setup(), lab.appearance());
        let script = parse_script(&setup.script);
        let by_id = setup.relations.iter().map(|relation| relation.id).find(|id| *id == "connection");
        Self {
            columns: Columns::new(&setup, &appearance, &script),
            link_relation: appearance.link_relation.or(by_id),
            appearance,
            cast: script.nodes,
            violations: Violations::default(),
        }
    }

    /// The columns of a frame's rows.
    pub fn columns(&self) -> &[CardColumn] {
        &self.columns.all
    }

    /// Follows [`Lab::compute`].
    pub fn set_computed(&mut self, conditions: &[&str]) {
        self.columns.set_computed(conditions);
    }

    /// The lab's current frame, without the marks that are left over from past violations, and the ids of the violated
    /// properties that it no longer shows.
    pub fn frame(&mut self, lab: &mut dyn Lab, since: Option<usize>) -> (Frame, Vec<&'static str>) {
        let mut frame = lab.frame(since);
        let evidence = self.violations.evidence(lab, &frame);
        remove_past_marks(&mut frame, &evidence);
        (frame, evidence.iter().filter(|(_, it)| *it != Evidence::Shown).map(|(id, _)| *id).collect())
    }

    /// The card of a frame of the lab's current branch. The lab's position is unchanged.
    pub fn card(&mut self, lab: &mut dyn Lab, request: &CardRequest) -> TableCard {
        let position = lab.neighbour(0, Unit::All);
        let mut frame = frame_at(lab, request.frame, request.since);
        let evidence = self.violations.evidence(lab, &frame);
        remove_past_marks(&mut frame, &evidence);
        let mut card = TableCard {
            branch: frame.branch,
            frame: frame.frame,
            since: frame.since,
            time_ms: frame.time_ms,
            when: heading(lab, request, &frame, self.appearance.has_fine_times),
            cast: self.cast.clone(),
            columns: self.columns.all.clone(),
            other_faults: faults::others(&frame.active_faults, &frame.network),
            in_flight: frame.in_flight,
            index_prefix: self.appearance.index_prefix.to_owned(),
            committed_label: self.appearance.committed_label.to_owned(),
            pending_label: self.appearance.pending_label.to_owned(),
            instead: request.instead.clone(),
            notes: request.notes.clone(),
            ..TableCard::default()
        };
        let caption = (request.kind == CardKind::Table).then(|| lab.caption(request.since, frame.frame));
        mark_violators(&mut frame, &card.columns, request);
        card.failing_node = failing_node(&frame);
        let focus = fill_rows(&mut card, lab, request, &frame);
        let contrasts = request.counterpart.map(|other| contrast::mark(&mut card, lab, other)).unwrap_or_default();
        card.shown = self.columns.choose(&mut card, request, &frame, caption.as_ref(), &contrasts);
        for (index, focus) in focus {
            card.columns[index].focus = Some(focus);
        }
        let cuts = if caption.is_some() { sides::cuts(lab, &frame) } else { frame.cuts.clone() };
        let cuts: Vec<(&str, &str)> = cuts.iter().map(|CutLink { from, to }| (&**from, &**to)).collect();
        card.sides = sides::of(&card.rows, &cuts);
        if !request.omits_picture {
            go_to(lab, frame.frame);
            card.broken_links = faults::broken_links(&card, &cuts, &frame.active_faults);
            self.fill_picture(&mut card, lab, request, &frame, caption.as_ref());
        }
        if let Some(narrated) = request.narrated_frame.filter(|narrated| *narrated != frame.frame) {
            let actors = frame_at(lab, narrated, narrated.saturating_sub(1)).rows;
            for row in &mut card.rows {
                row.acted = actors.iter().any(|it| it.acted && it.node == row.node);
            }
        }
        if request.kind != CardKind::Large {
            card.requests = lab.requests(request.since, frame.frame);
            card.health = lab.health(frame.frame);
        }
        if request.kind == CardKind::Live && card.health.is_none() {
            fill_present(&mut card);
        }
        if let Some(caption) = caption {
            let strongest = evidence.iter().map(|(_, it)| *it).max();
            card.badge = badge::choose(lab, request, &frame, caption.highlight.as_ref(), strongest);
            fill_words(&mut card, request, caption);
        }
        go_to(lab, position);
        card
    }

    /// The lab has to be at `frame`, and is left at any frame.
    fn fill_picture(
        &self,
        card: &mut TableCard,
        lab: &mut dyn Lab,
        request: &CardRequest,
        frame: &Frame,
        caption: Option<&Caption>,
    ) {
        let named = named_messages(lab, request, caption);
        card.has_named_messages = !named.is_empty();
        let messages = if card.has_named_messages { named } else { recent_messages(lab, request, frame) };
        card.messages = messages.into_iter().map(message).collect();
        card.arrows = arrows::choose(card, request.kind, request.is_written());

        let (count, total) = (card.rows.len(), lab.node_count());
        card.ring = match request.kind {
            CardKind::Large => Ring::large(count, request.aspect.unwrap_or(1.0), &card.sides),
            _ => Ring::of_card(self.cast.len(), total, count, &card.sides),
        };
        // An author's picture has only the present connections.
        let has_history = request.kind != CardKind::Large && !request.is_written();
        let tree = if has_history && self.appearance.has_diagrams { connections::tree(lab) } else { None };
        let mut lines =
            self.link_relation.map(|it| connections::present(lab, it, frame, frame.frame)).unwrap_or_default();
        match (&tree, self.link_relation) {
            (Some((_, nodes)), _) => lines.extend(connections::edges(nodes, frame)),
            (None, Some(relation)) if has_history && caption.is_some() => {
                connections::add_closed(lab, relation, frame, &mut lines);
            }
            (None, _) => {}
        }
        let hubs = Vec::from_iter(
            (0..card.columns.len()).filter(|at| self.appearance.hub_columns.contains(&&*card.columns[*at].id)),
        );
        card.connections = match hubs.is_empty() {
            true => lines,
            false => connections::through_hubs(self.link_relation.map(|_| &lines[..]), frame, &hubs),
        };
        if has_history && caption.is_some() && self.appearance.has_diagrams && total > RING_NODES_MAX {
            go_to(lab, request.tree_frame.unwrap_or(frame.frame));
            let grown = connections::tree(lab);
            let shape = if tree.as_ref().is_some_and(|own| grown.as_ref().is_none_or(|it| it.0 != own.0)) {
                tree
            } else {
                grown
            };
            let nodes = shape.into_iter().flat_map(|(_, nodes)| nodes);
            card.tree = nodes.map(|node| CardTreeNode { name: node.name, parent: node.parent }).collect();
        }
    }
}

/// Of two nodes that disagreed, the protocol goes on marking the one that has not changed, which is usually the one that
/// was right.
fn remove_past_marks(frame: &mut Frame, evidence: &[(&str, Evidence)]) {
    if frame.mark != "failure" && evidence.iter().map(|(_, it)| *it).max() == Some(Evidence::Partial) {
        frame.rows.iter_mut().flat_map(|row| &mut row.cells).for_each(|cell| cell.is_failed = false);
    }
}

fn heading(lab: &dyn Lab, request: &CardRequest, frame: &Frame, has_fine_times: bool) -> String {
    match request.start_frame {
        Some(start) if frame.frame > start => format!("Step {}", grouped(frame.frame - start)),
        Some(_) => "Start".to_owned(),
        None => {
            // A deadline may expire long after the last step.
            let is_failure = frame.mark == "failure" && request.time_ms.is_none() && request.kind == CardKind::Table;
            let failure = if is_failure { lab.explainer(frame.frame) } else { None };
            let summary = failure.as_ref().map(|it| it.summary()).filter(|it| it.frame == frame.frame);
            match request.time_ms.or(summary.map(|it| it.time_ms)).unwrap_or(frame.time_ms) as u64 {
                time_ms @ ..1_000 if has_fine_times && time_ms % 10 != 0 => format!("0.{time_ms:03} s"),
                time_ms => clock(time_ms),
            }
        }
    }
}

fn grouped(number: usize) -> String {
    if number < 1_000 { number.to_string() } else { format!("{},{:03}", grouped(number / 1_000), number % 1_000) }
}

/// Marks the values that violate a property which names no cell, as far as an explanation has found them.
fn mark_violators(frame: &mut Frame, columns: &[CardColumn], request: &CardRequest) {
    if !request.replaces_marks && (request.reads.is_empty() || has_failed_cell(frame)) {
        return;
    }
    for row in &mut frame.rows {
        for (cell, column) in row.cells.iter_mut().zip(columns) {
            cell.is_failed = request.reads.iter().any(|it| it.id == column.id && it.violators.contains(&row.name));
        }
    }
}

fn failing_node(frame: &Frame) -> Option<u16> {
    let is_violation = frame.properties.iter().any(|it| it.status == "broken" && it.frame == Some(frame.frame));
    frame.rows.iter().find(|row| row.acted && is_violation && !has_failed_cell(frame)).map(|row| row.node)
}

/// Returns the focus of each column of sequences. The lab has to be at `frame`.
fn fill_rows(
    card: &mut TableCard,
    lab: &mut dyn Lab,
    request: &CardRequest,
    frame: &Frame,
) -> Vec<(usize, logs::LogFocus)> {
    go_to(lab, frame.frame);
    // The first table is compared with itself, or every cell would be marked.
    let is_first = request.kind == CardKind::Table && frame.rows.iter().all(|row| row.status_was == "absent");
    let drawings = lab.drawings(if is_first { frame.frame } else { frame.since });
    card.rows = frame.rows.iter().enumerate().map(|(index, row)| node(row, drawings.get(index), is_first)).collect();
    for read in &request.reads {
        let Some(title) = &read.title else { continue };
        card.columns.push(CardColumn::added(&read.id, title, "The property reads this field.", "text"));
        for row in &mut card.rows {
            let value = read.values.iter().find(|value| value.node == row.name).map(|value| value.text.as_str());
            // A field is recorded only at the steps of the failure.
            let text = value.unwrap_or(if row.status == "running" { "?" } else { "" }).to_owned();
            let values = if text.is_empty() { Vec::new() } else { vec![text.clone()] };
            row.cells.push(CardCell {
                text,
                values,
                is_failed: read.violators.contains(&row.name),
                ..CardCell::default()
            });
        }
    }
    if card.rows.iter().flat_map(|row| &row.cells).any(|cell| cell.is_failed) {
        card.failing_node = None;
    }
    let is_violated = frame.mark == "failure" || frame.properties.iter().any(|it| it.status == "broken");
    let sequences = card.columns.iter().enumerate().filter(|(_, column)| column.kind == "sequence");
    sequences.map(|(index, _)| (index, logs::compare(&mut card.rows, &drawings, index, is_violated))).collect()
}

fn node(row: &Row, drawings: Option<&RowDrawings>, is_first: bool) -> CardNode {
    let cell = |cell: &Cell| {
        let Cell { text, values, tone, was, is_changed, is_failed } = cell.clone();
        let (was, is_changed) = if is_first { (None, false) } else { (was, is_changed) };
        CardCell { text, values, tone: tone.to_owned(), was, is_changed, is_failed, ..CardCell::default() }
    };
    let mut cells: Vec<CardCell> = row.cells.iter().map(cell).collect();
    for (column, now, _) in drawings.iter().flat_map(|drawings| &drawings.cells) {
        if let Some(cell) = cells.get_mut(*column) {
            cell.drawing = now.clone().map(CardDrawing::from);
        }
    }
    // Without drawings, as in a trace, the first timer stands for the timeout.
    let is_timeout = |word: &String| drawings.is_none_or(|it| it.timeout.as_ref() == Some(word));
    let timeout = row.timers.iter().find(|timer| is_timeout(&timer.word) && !is_down(row.status));
    CardNode {
        node: row.node,
        name: row.name.clone(),
        status: row.status.to_owned(),
        status_was: if is_first { "" } else { row.status_was }.to_owned(),
        acted: row.acted,
        cells,
        timeout: timeout.map(|timer| CardTimeout {
            title: timer.title.clone(),
            left_ms: timer.left_ms,
            total_ms: timer.total_ms,
            is_held: timer.is_held,
        }),
    }
}

fn fill_words(card: &mut TableCard, request: &CardRequest, caption: Caption) {
    card.health = card.health.take().filter(|health| needs_reason(request, &caption, health));
    card.notes.extend(card.health.iter().map(|health| format!("{}. {}", health.headline, health.text)));
    if let Some(text) = &request.text {
        card.headline.clone_from(&request.headline);
        card.text.clone_from(text);
    } else {
        card.headline = caption.headline;
        card.text = caption.text;
        card.events = caption.events;
    }
}

/// The words of a live card whose protocol does not say how its cluster is: who has the crown, and the faults.
fn fill_present(card: &mut TableCard) {
    let leaders = Vec::from_iter(card.rows.iter().filter(|row| row.is_leader()));
    let names = Vec::from_iter(leaders.iter().map(|row| row.name.clone()));
    let up = card.rows.iter().filter(|row| !row.is_down()).count();
    card.headline = match leaders.first().and_then(|row| row.role()) {
        Some((role, _)) => format!("{} {} {role}", list_of(&names), if names.len() == 1 { "is" } else { "are each" }),
        None => {
            format!("{up} of {} {} up", count_of(card.rows.len() as u64, "node"), if up == 1 { "is" } else { "are" })
        }
    };
    let faults = card.faults();
    card.text = if faults.is_empty() { "No fault is in effect.".to_owned() } else { faults.join(". ") + "." };
}

/// Whether a card says why the cluster has stopped working, or what works again. A change of roles, such as a new leader,
/// says the latter itself.
fn needs_reason(request: &CardRequest, caption: &Caption, health: &Health) -> bool {
    let has_stopped = health.status.needs_repair() && health.since_frame > request.since;
    let recovery = caption.highlight.as_ref().filter(|highlight| highlight.kind == "recovery");
    let is_unexplained = recovery.is_some_and(|it| it.is_data_lost || !caption.columns.contains(&"role"));
    !request.is_explained && !request.is_written() && (has_stopped || is_unexplained)
}

/// Those that the author shows, or else those that a generated caption is about.
fn named_messages(lab: &mut dyn Lab, request: &CardRequest, caption: Option<&Caption>) -> Vec<Styled> {
    if request.message_ids.is_empty() {
        return caption.filter(|_| request.text.is_none()).map(|it| it.messages.clone()).unwrap_or_default();
    }
    let mut messages = lab.styled_messages(SEARCHED_MESSAGES);
    messages.retain(|(message, _)| request.message_ids.contains(&(message.id as usize)));
    messages
}

fn recent_messages(lab: &mut dyn Lab, request: &CardRequest, frame: &Frame) -> Vec<Styled> {
    match request.kind {
        CardKind::Live => lab.styled_messages(RECENT_MESSAGES),
        CardKind::Large => {
            // A long look back costs more than the rest of the card. A message that was just lost may be old.
            if !request.is_playing && !frame.is_key && frame.rows.iter().any(|row| row.acted) {
                let few = lab.styled_messages(LARGE_MESSAGES.min(frame.in_flight + 2 * frame.rows.len()));
                if few.iter().filter(|(message, _)| message.fate_frame.is_none()).count() == frame.in_flight {
                    return few;
                }
            }
            lab.styled_messages(LARGE_MESSAGES)
        }
        CardKind::Table => {
            let has_room = frame.in_flight > 0 && frame.rows.len() <= MESSAGE_NODES_MAX;
            if request.is_written() || (!has_room && frame.mark != "fault") {
                return Vec::new();
            }
            let mut messages = lab.styled_messages(RECENT_MESSAGES);
            // Even a crowded picture has the message that the card's own fault drops.
            messages.retain(|(it, _)| has_room || (it.fate == "lost" && it.fate_frame == Some(frame.frame)));
            // An older message, such as a refused vote that is still on its way, would be taken for the cause of the step.
            messages.retain(|(it, _)| !request.is_explained || it.fate == "lost" || it.sent_frame == frame.frame);
            messages
        }
    }
}

fn message((info, style): Styled) -> CardMessage {
    let shape = match style.shape {
        MessageShape::Reply => "reply",
        MessageShape::Payload => "payload",
        MessageShape::Heartbeat => "heartbeat",
        _ => "request",
    };
    CardMessage {
        id: info.id,
        kind: info.kind,
        label: info.label,
        words: info.words,
        from: info.from,
        to: info.to,
        sent_frame: info.sent_frame,
        sent_ms: info.sent_ms,
        due_ms: info.due_ms,
        fate: info.fate.to_owned(),
        fate_frame: info.fate_frame,
        cause: info.cause,
        shape: shape.to_owned(),
        term: style.term,
    }
}
