//! The states of a trace as one table. Only changes are stored, so many states that differ little take little memory.

use consensus_lab_api::view::ClientCall;

use super::frames::Network;
use super::{CHANGES_MAX, STATES_MAX, TEXT_BYTES_MAX};

/// A parsed trace.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Trace {
    /// The title.
    pub title: String,
    /// The text without the lines and fields that its reader has skipped, which may be private. It reads as the same
    /// table, so links and figures carry this and never the file. Frames that are added later are not in it.
    pub kept: String,
    /// Notices for the user, such as skipped lines.
    pub notices: Vec<String>,
    /// The columns of the table.
    pub columns: Vec<TraceColumn>,
    /// The names of the rows.
    pub rows: Vec<String>,
    /// The states.
    pub moments: Vec<TraceState>,
    /// Messages, in the order in which they were sent.
    pub envelopes: Vec<TraceEnvelope>,
    /// The properties that were checked.
    pub properties: Vec<CheckedProperty>,
    /// Why those without a violation cannot be said to hold, as sentences.
    pub doubt: Option<String>,
    /// The operations of a client history. Other traces have none.
    pub calls: Vec<ClientCall>,
    /// What only a program's own frames have.
    pub network: Option<Network>,
    /// By row and column: the values of a cell, and the states at which they begin. A row may lack its last columns.
    cells: Vec<Vec<Vec<(u32, CellValue)>>>,
    /// How many bytes of text the cells hold.
    bytes: usize,
    /// All changes in order, each as its state, row and column.
    changes: Vec<(u32, u16, u16)>,
}

/// A column of the table.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TraceColumn {
    /// Its heading, which is unique.
    pub title: String,
    /// A one-sentence description.
    pub help: String,
}

/// The content of a cell.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CellValue {
    /// The displayed text.
    pub text: Box<str>,
    /// The elements, if the value is a collection.
    pub parts: Box<[Box<str>]>,
    /// The colour of a role; usually empty.
    pub tone: &'static str,
}

impl CellValue {
    /// A text without parts.
    pub fn word(text: impl Into<Box<str>>) -> Self {
        Self { text: text.into(), ..Self::default() }
    }

    fn bytes(&self) -> usize {
        self.text.len() + self.parts.iter().map(|part| part.len()).sum::<usize>()
    }
}

/// A state, and what led to it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TraceState {
    /// What happened, in a sentence. A frame has its whole text here, which may be empty.
    pub sentence: String,
    /// Further details, one sentence each.
    pub reasons: Vec<String>,
    /// The row of the node that acted.
    pub row: Option<u16>,
    /// The kind of its timeline mark; usually empty.
    pub mark: &'static str,
}

/// A message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TraceEnvelope {
    /// Its kind.
    pub kind: String,
    /// A description of its contents.
    pub label: String,
    /// The row of its sender.
    pub from: u16,
    /// The row of its receiver.
    pub to: u16,
    /// The state in which it was sent.
    pub sent: usize,
    /// The state in which it arrived, if it did.
    pub arrived: Option<usize>,
}

/// A property that was checked on a trace, and its result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CheckedProperty {
    /// The identifier.
    pub id: &'static str,
    /// The display name.
    pub title: &'static str,
    /// A one-sentence description.
    pub help: &'static str,
    /// The first violation, if any.
    pub violation: Option<Violation>,
}

/// A violation of a property.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Violation {
    /// The index of the state.
    pub moment: usize,
    /// A description of the evidence.
    pub message: String,
    /// The cells that show the violation, as pairs of row and column.
    pub cells: Vec<(u16, u16)>,
}

impl Trace {
    /// A table without states.
    pub(super) fn new(title: String, columns: Vec<TraceColumn>, rows: Vec<String>) -> Self {
        let cells = vec![Vec::new(); rows.len()];
        Self { title, columns, rows, cells, ..Self::default() }
    }

    /// Adds a row and returns its index.
    pub(super) fn add_row(&mut self, name: String) -> usize {
        self.rows.push(name);
        self.cells.push(Vec::new());
        self.rows.len() - 1
    }

    /// Appends a state, whose cells initially equal those of the previous one.
    ///
    /// # Errors
    /// There are too many states.
    pub(super) fn add_state(&mut self, moment: TraceState) -> Result<(), String> {
        if self.moments.len() >= STATES_MAX {
            return Err(format!("The trace has more than {STATES_MAX} states."));
        }
        self.moments.push(moment);
        Ok(())
    }

    /// Sets a cell in the last state.
    ///
    /// # Errors
    /// The table exceeds its size limits.
    pub(super) fn put(&mut self, row: usize, column: usize, shown: CellValue) -> Result<(), String> {
        let cells = &mut self.cells[row];
        cells.resize_with(cells.len().max(column + 1), Vec::new);
        let history = &mut cells[column];
        let before = history.last().map(|(_, shown)| shown);
        if before.map_or(shown == CellValue::default(), |before| *before == shown) {
            return Ok(());
        }
        if self.changes.len() >= CHANGES_MAX {
            return Err(format!("More than {CHANGES_MAX} cells change in this trace."));
        }
        if self.bytes + shown.bytes() > TEXT_BYTES_MAX {
            return Err(format!("The table of this trace has more than {} MB of text.", TEXT_BYTES_MAX >> 20));
        }
        let moment = self.moments.len().saturating_sub(1) as u32;
        self.bytes += shown.bytes();
        history.push((moment, shown));
        self.changes.push((moment, row as u16, column as u16));
        Ok(())
    }

    /// Goes back to when it had so many states, rows and columns.
    pub(super) fn truncate(&mut self, states: usize, rows: usize, columns: usize) {
        while let Some((_, row, column)) = self.changes.pop_if(|(at, ..)| *at as usize >= states) {
            let undone = self.cells[usize::from(row)][usize::from(column)].pop();
            self.bytes -= undone.map_or(0, |(_, shown)| shown.bytes());
        }
        self.envelopes.truncate(self.envelopes.partition_point(|envelope| envelope.sent < states));
        self.moments.truncate(states);
        self.rows.truncate(rows);
        self.cells.truncate(rows);
        self.columns.truncate(columns);
    }

    /// The content of a cell at a state; `None` if it has been empty so far.
    pub fn cell(&self, moment: usize, row: usize, column: usize) -> Option<&CellValue> {
        let history = self.cells.get(row)?.get(column)?;
        let after = history.partition_point(|(from, _)| *from as usize <= moment);
        history.get(after.checked_sub(1)?).map(|(_, shown)| shown)
    }

    /// The cells that change at a state, as sorted pairs of row and column.
    pub fn changed(&self, moment: usize) -> Vec<(usize, usize)> {
        let from = self.changes.partition_point(|(at, ..)| (*at as usize) < moment);
        let here = self.changes[from..].iter().take_while(|(at, ..)| *at as usize == moment);
        let mut cells: Vec<(usize, usize)> = here.map(|(_, row, column)| ((*row).into(), (*column).into())).collect();
        cells.sort_unstable();
        cells.dedup();
        cells
    }
}
