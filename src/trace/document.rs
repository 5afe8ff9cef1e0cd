//! Recognises a JSON trace, and indexes its states without parsing their values.

use super::json::{Json, Reader};
use super::layout::RowSource;
use super::{COLUMNS_MAX, STATES_MAX, TraceError, itf, layout, tlc};

/// The keys of the formats' outer objects. All others are ignored.
const KEYS: [&str; 7] = ["#meta", "vars", "states", "loop", "counterexample", "state", "action"];

/// A trace's metadata, and where its states are.
#[derive(Debug, Default)]
pub struct Document {
    /// The specification's name or path; may be empty.
    pub source: String,
    /// The variables in the order of their columns.
    pub variables: Vec<String>,
    /// Whether every state must have all `variables`.
    pub requires_variables: bool,
    pub states: Vec<IndexedState>,
    pub status: Status,
    pub rows: RowSource,
    /// The tool's number of the state that follows the last one, in an infinite behaviour.
    pub loops_to: Option<usize>,
    /// The action of that step.
    pub loop_action: Option<String>,
    /// How many more traces the file has.
    pub others: usize,
    /// How many of those come before it.
    pub index: usize,
    pub format: Format,
    /// The text ends with a state that lacks some variables.
    pub is_cut_off: bool,
    /// The number that the tool gives to the first state.
    pub first_number: usize,
    /// The behaviour ends with a step of its own that changes nothing, for ever.
    pub ends_stuttering: bool,
    /// The title of what the tool has found violated, and its error without a full stop, if the file has those.
    pub cause: Option<(&'static str, String)>,
}

impl Document {
    /// The specification's name, without its folders.
    pub fn name(&self) -> &str {
        // The lab's own export has a scenario's title as its source, in which a slash separates no folders.
        let is_path = self.source.rsplit_once('.').is_some_and(|(_, ending)| matches!(ending, "qnt" | "tla"));
        self.source.rsplit(['/', '\\']).next().filter(|_| is_path).unwrap_or(&self.source)
    }
}

#[derive(Debug, Default)]
pub struct IndexedState {
    /// The byte at which its object starts.
    pub at: usize,
    /// The action that led to it, if the format stores that outside the state.
    pub action: Option<String>,
    /// The action's parameters, each with its value as it is shown.
    pub parameters: Vec<(String, String)>,
}

/// How a trace is written.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Format {
    #[default]
    Itf,
    /// TLC's states and actions as JSON.
    TlcGraph,
    /// Only a list of JSON objects, which need not be states.
    BareList,
    /// States like `/\ x = 1 /\ y = 2`.
    TlcText,
    /// States like `[x |-> 1, y |-> 2]`.
    Toolbox,
}

/// What the recording tool says about the trace.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Status {
    #[default]
    Unknown,
    /// An example or a passed test.
    Ok,
    /// A counterexample.
    Violation,
    /// A failed test, or a run that ended in an error.
    Failed,
}

/// The [`KEYS`] that an object has, with the positions of their values.
pub struct Object<'t> {
    pub text: &'t str,
    pub at: usize,
    values: [Option<usize>; KEYS.len()],
}

impl<'t> Object<'t> {
    pub fn read(reader: &mut Reader<'t>) -> Result<Self, TraceError> {
        let mut object = Self { text: reader.text(), at: reader.peek().0, values: [None; KEYS.len()] };
        reader.fields(&mut |reader, at, name| {
            let index = KEYS.iter().position(|key| *key == name);
            match index.and_then(|index| object.values[index].replace(reader.peek().0)) {
                Some(_) => Err(reader.error_at(at, format!("Duplicate key “{name}”."))),
                None => Ok(()),
            }
        })?;
        Ok(object)
    }

    /// A reader at the value of one of the [`KEYS`].
    pub fn get(&self, key: &str) -> Option<Reader<'t>> {
        let index = KEYS.iter().position(|known| *known == key)?;
        Some(Reader::starting_at(self.text, self.values[index]?))
    }

    /// The names in `vars`.
    pub fn variables(&self) -> Result<Vec<String>, TraceError> {
        let Some(mut reader) = self.get("vars") else { return Ok(Vec::new()) };
        let json = reader.value()?;
        match json.list().and_then(|names| names.iter().map(Json::text).collect::<Option<Vec<_>>>()) {
            None => Err(reader.error_at(json.at, "“vars” must be a list of names.")),
            Some(names) if names.len() > COLUMNS_MAX => Err(reader.error_at(json.at, layout::too_many())),
            Some(names) => Ok(names.into_iter().map(str::to_owned).collect()),
        }
    }
}

/// Indexes the trace in a text, or the one with the worst status in a list of traces.
pub fn read(text: &str) -> Result<Document, TraceError> {
    let mut reader = Reader::new(text);
    let document = if reader.peek().1 == Some(b'[') {
        let items = index_states(&mut reader)?;
        let Some(first) = items.first() else { return Ok(Document::default()) };
        let first = Object::read(&mut Reader::starting_at(text, first.at))?;
        if first.get("vars").is_some() && (first.get("states").is_some() || first.get("counterexample").is_some()) {
            read_worst(text, &items)?
        } else {
            tlc::read_states(text, items)?
        }
    } else {
        read_object(&Object::read(&mut reader)?)?
    };
    reader.end()?;
    Ok(document)
}

/// The first trace that fails, or else the first without a status, or else the first.
fn read_worst(text: &str, items: &[IndexedState]) -> Result<Document, TraceError> {
    let severity = |document: &Document| match document.status {
        Status::Ok => 0,
        Status::Unknown => 1,
        Status::Violation | Status::Failed => 2,
    };
    let mut worst = Document::default();
    for (index, item) in items.iter().enumerate() {
        let document = read_object(&Object::read(&mut Reader::starting_at(text, item.at))?)?;
        if index == 0 || severity(&document) > severity(&worst) {
            worst = Document { others: items.len() - 1, index, ..document };
        }
    }
    Ok(worst)
}

fn read_object(object: &Object<'_>) -> Result<Document, TraceError> {
    let has = |key| object.get(key).is_some();
    if has("counterexample") || has("state") && has("action") {
        tlc::read(object)
    } else if has("vars") || has("states") {
        itf::read(object)
    } else {
        Err(TraceError::at(object.text, object.at, super::NOT_A_TRACE))
    }
}

/// The positions of a list's items.
pub fn index_states(reader: &mut Reader<'_>) -> Result<Vec<IndexedState>, TraceError> {
    let mut states = Vec::new();
    reader.items(&mut |reader| {
        let at = reader.peek().0;
        if states.len() >= STATES_MAX {
            return Err(reader.error_at(at, format!("The trace has more than {STATES_MAX} states.")));
        }
        states.push(IndexedState { at, ..IndexedState::default() });
        Ok(())
    })?;
    Ok(states)
}
