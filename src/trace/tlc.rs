//! What TLC writes for `-dumpTrace json`. Its versions differ:
//!
//! - `{"counterexample": GRAPH, "vars": […]}`
//! - `GRAPH` alone, which is `{"state": [[1, STATE], …], "action": [[[1, STATE], ACTION, [2, STATE]], …]}`
//! - `[STATE, …]`
//!
//! Values are plain JSON: functions are objects, and sets and sequences are arrays.

use std::ops::Range;

use super::TraceError;
use super::document::{Document, Format, IndexedState, Object, Status, index_states};
use super::expression::Expression;
use super::json::{Json, Reader, Value};
use super::layout::RowSource;

/// TLC numbers the states of a behaviour from 1.
pub const FIRST_NUMBER: usize = 1;
/// The numbers at which an excerpt may begin. Counting on from them cannot overflow.
pub const EXCERPT_STARTS: Range<usize> = FIRST_NUMBER..1 << 31;

/// Reads either form of the graph.
pub fn read(outer: &Object<'_>) -> Result<Document, TraceError> {
    let inner = outer.get("counterexample").map(|mut reader| Object::read(&mut reader)).transpose()?;
    let (graph, text) = (inner.as_ref().unwrap_or(outer), outer.text);
    let missing = || TraceError::at(text, graph.at, "This counterexample of TLC has no field “state”.");
    let mut document = Document {
        variables: outer.variables()?,
        status: Status::Violation,
        first_number: FIRST_NUMBER,
        ..recorded_by_tlc(Format::TlcGraph)
    };

    // The states are a set, so only their numbers give their order.
    let nodes = index_states(&mut graph.get("state").ok_or_else(missing)?)?;
    document.states.resize_with(nodes.len(), IndexedState::default);
    for node in &nodes {
        let (index, at) = read_node(text, node.at, nodes.len())?;
        if std::mem::replace(&mut document.states[index].at, at) != 0 {
            return Err(TraceError::at(text, node.at, format!("Two states have the number {}.", index + 1)));
        }
    }
    let edges = graph.get("action").map(|mut reader| index_states(&mut reader)).transpose()?;
    for edge in edges.unwrap_or_default() {
        read_edge(text, edge.at, &mut document)?;
    }
    Ok(document)
}

/// Reads a bare list of states. Specifications also write these themselves, so it need not be a counterexample.
pub fn read_states(text: &str, states: Vec<IndexedState>) -> Result<Document, TraceError> {
    let mut variables = Vec::new();
    if let Some(first) = states.first()
        && let Value::Record(fields) = Reader::starting_at(text, first.at).value()?.value
    {
        variables.extend(fields.into_iter().map(|(name, _)| name.into_owned()).filter(|name| !name.starts_with('#')));
    }
    Ok(Document { variables, requires_variables: true, states, ..recorded_by_tlc(Format::BareList) })
}

pub fn recorded_by_tlc(format: Format) -> Document {
    Document { format, rows: RowSource::Records, ..Document::default() }
}

/// Reads `[number, STATE]`, and returns the state's index from 0 and its position.
fn read_node(text: &str, at: usize, count: usize) -> Result<(usize, usize), TraceError> {
    if let [number, state] = &index_states(&mut Reader::starting_at(text, at))?[..]
        && let Some(number) = Reader::starting_at(text, number.at).value()?.number::<usize>()
        && (1..=count).contains(&number)
    {
        return Ok((number - 1, state.at));
    }
    Err(TraceError::at(text, at, format!("Expected [number, state] here, with a number from 1 to {count}.")))
}

/// Reads `[from, ACTION, to]`. An edge that leads back closes the loop of a liveness counterexample.
fn read_edge(text: &str, at: usize, document: &mut Document) -> Result<(), TraceError> {
    let [from, action, to] = &index_states(&mut Reader::starting_at(text, at))?[..] else {
        return Err(TraceError::at(text, at, "Expected [state, action, state] here."));
    };
    let count = document.states.len();
    let ((from, _), (to, _)) = (read_node(text, from.at, count)?, read_node(text, to.at, count)?);
    let mut reader = Reader::starting_at(text, action.at);
    let action = reader.value()?;
    let name = action.field("name").and_then(Json::text).map(str::to_owned);
    if to <= from {
        document.loops_to = Some(to + FIRST_NUMBER);
        document.loop_action = name;
        document.ends_stuttering = to + 1 == count;
        return Ok(());
    }
    if let Some(module) = action.field("location").and_then(|location| location.field("module")?.text())
        && document.source.is_empty()
    {
        document.source = module.to_owned();
    }
    let state = &mut document.states[to];
    state.action = name;
    if let Some(Value::Record(parameters)) = action.field("context").map(|context| &context.value) {
        for (name, value) in parameters {
            state.parameters.push((name.to_string(), Expression::read(&reader, value.clone())?.to_string()));
        }
    }
    Ok(())
}
