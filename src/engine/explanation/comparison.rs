//! Says how the nodes differ at one moment: who has the value that is read or committed, and who is left in an old term.

use super::acts::shown_cell;
use super::dataflow::Dataflow;
use super::failure::Failure;
use super::fields::{cell_parts, parts};
use super::record::Record;
use super::statement::Remark;
use crate::collections::sort_by_key;
use crate::erased::Erased;
use crate::model::Presentation;
use crate::node::NodeId;
use crate::scenario::showing;
use crate::view::CellKind;
use crate::world::World;

/// A sentence has room for this many values of this length.
const GROUPS_MAX: usize = 5;
const CELL_CHARS_MAX: usize = 32;
/// The number of lines that compare a plug-in's nodes: one for each side of a conflict.
const LINES_MAX: usize = 2;

/// The running nodes by their text in a column; `None` if they all agree, or if it does not fit into a sentence.
fn groups(world: &World<Erased>, column: usize) -> Option<Vec<(String, Vec<NodeId>)>> {
    let mut groups: Vec<(String, Vec<NodeId>)> = Vec::new();
    let part = |node: NodeId| world.part_of(node).map(|part| &part.id);
    let has_value = |node| showing(world, node).is_some_and(|view| !Erased::cell(&view, column).values.is_empty());
    // Each part has a state of its own, which may not have this field at all.
    let has_column = |node: &NodeId| {
        part(*node).is_none() || world.roster().ids().any(|it| part(it) == part(*node) && has_value(it))
    };
    for node in world.roster().ids().filter(has_column) {
        let Some(view) = showing(world, node) else { continue };
        let cell = Erased::cell(&view, column);
        // The text of a role may start with an icon.
        let text = if cell.tone.is_empty() { shown_cell(&cell) } else { cell.values.join(" ") };
        match groups.iter_mut().find(|(its, _)| *its == text) {
            Some((_, nodes)) => nodes.push(node),
            None => groups.push((text, vec![node])),
        }
    }
    let fits = groups.iter().all(|(text, _)| text.chars().count() <= CELL_CHARS_MAX);
    (fits && (2..=GROUPS_MAX).contains(&groups.len())).then_some(groups)
}

/// At the last of a plug-in's witnesses, the nodes' copies of the data. If witnesses answer with a value from a cell, it
/// is at those, and that cell: a read may return what only a minority has. Each remark comes with its record's index.
pub(super) fn at_witnesses(flow: &Dataflow<'_>, witnesses: &[usize]) -> Vec<(usize, Remark)> {
    let column_read = |index: &usize| Some((*index, column_read(&flow.records[*index], flow.failure)?));
    let mut places: Vec<(usize, usize)> = witnesses.iter().filter_map(column_read).collect();
    if places.is_empty() {
        places.extend(witnesses.iter().filter_map(|index| Some((*index, flow.replicated?))));
    }
    let mut remarks = Vec::new();
    let mut previous = None;
    for &(index, column) in &places[places.len().saturating_sub(LINES_MAX)..] {
        let record = &flow.records[index];
        let found = record.world.as_ref().and_then(|world| groups(world, column));
        if let Some(mut groups) = found.clone().filter(|_| found != previous) {
            sort_by_key(&mut groups, |(_, nodes)| !nodes.iter().any(|node| record.step.node == Some(*node)));
            remarks.push((index, Remark::Cells { frame: record.frame, column, groups }));
        }
        previous = found;
    }
    remarks
}

/// The first column in which a node has a value that this step answers with.
fn column_read(record: &Record, failure: &Failure) -> Option<usize> {
    let world = record.world.as_ref()?;
    let answers: Vec<Vec<&str>> = record.step.replies.iter().map(|(_, answer)| parts(answer.text())).collect();
    let has_answer = |node: NodeId, column: usize| {
        let Some(cell) = showing(world, node).map(|view| Erased::cell(&view, column)) else { return false };
        !failure.is_of_nodes(&cell) && answers.iter().any(|it| !it.is_empty() && cell_parts(&cell).ends_with(it))
    };
    let mut columns = (0..failure.info.columns.len()).filter(|_| !answers.is_empty());
    columns.find(|column| world.roster().ids().any(|node| has_answer(node, *column)))
}

/// When time is up: the nodes' terms if they differ, and then their roles. Otherwise a plug-in's copies of its data.
pub(super) fn at_deadline(flow: &Dataflow<'_>) -> Vec<Remark> {
    let failure = flow.failure;
    let remark = |column: Option<usize>| {
        let groups = groups(&failure.world, column?)?;
        Some(Remark::Cells { frame: failure.frame, column: column?, groups })
    };
    match remark(failure.column_of(CellKind::Term)) {
        Some(terms) => [terms].into_iter().chain(remark(failure.column_of(CellKind::Role))).collect(),
        None => Vec::from_iter(remark(flow.replicated)),
    }
}
