//! The states of a trace as one table. Only changes are stored, so many states that differ little take little memory.

use consensus_lab_api::view::ClientCall;

use super::{CHANGES_MAX, STATES_MAX, TEXT_BYTES_MAX};

/// A trace that was read.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Trace {
    /// What it is called.
    pub title: String,
    /// What made it, in a sentence.
    pub about: String,
    /// What else there is to say, in sentences.
    pub notices: Vec<String>,
    /// The columns of the table.
    pub columns: Vec<TraceColumn>,
    /// The names of the rows.
    pub rows: Vec<String>,
    /// The states.
    pub moments: Vec<TraceState>,
    /// Messages, in the order in which they were sent.
    pub envelopes: Vec<TraceEnvelope>,
    /// What was judged.
    pub laws: Vec<Law>,
    /// The operations of a client history. Other traces have none.
    pub calls: Vec<ClientCall>,
    /// What each cell showed from when on, row by row.
    cells: Vec<Vec<(u32, Shown)>>,
    /// How many bytes of text the cells hold.
    bytes: usize,
    /// The states and cells of all changes, in their order.
    changes: Vec<(u32, u32)>,
}

/// A column of the table.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TraceColumn {
    /// Its heading; no other column has it.
    pub title: String,
    /// What it shows, in a sentence.
    pub help: String,
}

/// What a cell shows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Shown {
    /// What one reads.
    pub text: Box<str>,
    /// The parts, where it is a list or a set.
    pub parts: Box<[Box<str>]>,
    /// The colour of a role; mostly none.
    pub tone: &'static str,
}

impl Shown {
    /// A text without parts.
    pub fn word(text: impl Into<Box<str>>) -> Self {
        Self { text: text.into(), ..Self::default() }
    }
}

/// A state, and what led to it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TraceState {
    /// What happened, in a sentence.
    pub sentence: String,
    /// More about it, in sentences.
    pub reasons: Vec<String>,
    /// The row of the node that did it.
    pub row: Option<u16>,
    /// The kind of mark that it is worth; mostly none.
    pub mark: &'static str,
}

/// A message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TraceEnvelope {
    /// Its kind.
    pub kind: String,
    /// What it says.
    pub words: String,
    /// The row of its sender.
    pub from: u16,
    /// The row of its receiver.
    pub to: u16,
    /// The state in which it was sent.
    pub sent: usize,
    /// The state in which it arrived, if it did.
    pub arrived: Option<usize>,
}

/// Something that must be true of a trace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Law {
    /// The word for it.
    pub id: &'static str,
    /// Its name.
    pub title: &'static str,
    /// What it says, in a sentence.
    pub help: &'static str,
    /// Where it was first broken.
    pub breach: Option<Breach>,
}

/// How a law was broken.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Breach {
    /// The state.
    pub moment: usize,
    /// What proves it, in a sentence.
    pub words: String,
    /// The rows and columns of the cells that prove it.
    pub cells: Vec<(u16, u16)>,
}

impl Trace {
    /// A table without states.
    pub(super) fn new(title: String, about: String, columns: Vec<TraceColumn>, rows: Vec<String>) -> Self {
        let cells = vec![Vec::new(); columns.len() * rows.len()];
        Self { title, about, columns, rows, cells, ..Self::default() }
    }

    /// One more row; its number.
    pub(super) fn add_row(&mut self, name: String) -> usize {
        self.rows.push(name);
        self.cells.resize(self.rows.len() * self.columns.len(), Vec::new());
        self.rows.len() - 1
    }

    /// One more state, which is like the one before as long as nothing is put into it.
    ///
    /// # Errors
    /// A sentence, where there is no room for it.
    pub(super) fn add_moment(&mut self, moment: TraceState) -> Result<(), String> {
        if self.moments.len() >= STATES_MAX {
            return Err(format!("The trace has more than {STATES_MAX} states."));
        }
        self.moments.push(moment);
        Ok(())
    }

    /// What a cell shows from the last state on.
    ///
    /// # Errors
    /// A sentence, where there is no room for it.
    pub(super) fn put(&mut self, row: usize, column: usize, shown: Shown) -> Result<(), String> {
        let cell = row * self.columns.len() + column;
        let history = &mut self.cells[cell];
        let before = history.last().map(|(_, shown)| shown);
        if before.map_or(shown == Shown::default(), |before| *before == shown) {
            return Ok(());
        }
        if self.changes.len() >= CHANGES_MAX {
            return Err(format!("More than {CHANGES_MAX} cells change in this trace."));
        }
        self.bytes += shown.text.len() + shown.parts.iter().map(|part| part.len()).sum::<usize>();
        if self.bytes > TEXT_BYTES_MAX {
            return Err(format!("The table of this trace has more than {} MB of text.", TEXT_BYTES_MAX >> 20));
        }
        let moment = self.moments.len().saturating_sub(1) as u32;
        history.push((moment, shown));
        self.changes.push((moment, cell as u32));
        Ok(())
    }

    /// What a cell shows at a state; `None` as long as nothing was ever in it.
    pub fn cell(&self, moment: usize, row: usize, column: usize) -> Option<&Shown> {
        let history = self.cells.get(row * self.columns.len() + column)?;
        let after = history.partition_point(|(from, _)| *from as usize <= moment);
        history.get(after.checked_sub(1)?).map(|(_, shown)| shown)
    }

    /// The rows and columns of the cells that change at a state, in their order.
    pub fn changed(&self, moment: usize) -> Vec<(usize, usize)> {
        let from = self.changes.partition_point(|(at, _)| (*at as usize) < moment);
        let here = self.changes[from..].iter().take_while(|(at, _)| *at as usize == moment);
        let mut cells: Vec<usize> = here.map(|(_, cell)| *cell as usize).collect();
        cells.sort_unstable();
        cells.dedup();
        cells.into_iter().map(|cell| (cell / self.columns.len(), cell % self.columns.len())).collect()
    }
}
