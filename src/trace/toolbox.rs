//! A behaviour as one TLA+ sequence of records, as the Toolbox exports an error trace.
//!
//! ```text
//! << [_TEAction |-> [position |-> 1, name |-> "Initial predicate", location |-> "Unknown location"], n |-> 0], … >>
//! ```

use super::document::{Document, Format, IndexedState, Status};
use super::expression::Expression;
use super::tla::{Fields, read_records};
use super::tlc::{EXCERPT_STARTS, FIRST_NUMBER, recorded_by_tlc};
use super::{STATES_MAX, TraceError};

/// The field that describes the step to a state. Without it, the sequence need not be a counterexample.
pub const ACTION: &str = "_TEAction";

pub fn is_export(text: &str) -> bool {
    text.trim_start().starts_with("<<")
}

pub fn read(text: &str) -> Result<Document, TraceError> {
    let mut document = Document { first_number: FIRST_NUMBER, ..recorded_by_tlc(Format::Toolbox) };
    read_records(text, |at, state| add_state(&mut document, at, &state).map_err(|why| TraceError::at(text, at, why)))?;
    Ok(document)
}

fn add_state(document: &mut Document, at: usize, state: &Fields<'_>) -> Result<(), String> {
    if document.states.len() >= STATES_MAX {
        return Err(format!("The trace has more than {STATES_MAX} states."));
    }
    let position = action_field(state, "position").and_then(|position| position.parse().ok());
    if let Some(first) = position.filter(|first| document.states.is_empty() && EXCERPT_STARTS.contains(first)) {
        document.first_number = first;
        document.status = Status::Violation;
    }
    let module = action_field(state, "location").and_then(|location| location.split_once(" of module "));
    if let Some((_, module)) = module.filter(|_| document.source.is_empty()) {
        document.source = module.to_owned();
    }
    let next = document.first_number + document.states.len();
    let action = action_field(state, "name").filter(|_| next > FIRST_NUMBER).map(str::to_owned);
    match position.unwrap_or(next) {
        _ if document.loops_to.is_some() => return Err("No state can follow the step back.".to_owned()),
        number if number == next => document.states.push(IndexedState { at, action, parameters: Vec::new() }),
        number if (FIRST_NUMBER..next).contains(&number) => {
            document.loops_to = Some(number);
            document.loop_action = action;
        }
        number => return Err(format!("Expected state {next} here, not {number}.")),
    }
    Ok(())
}

fn action_field<'s>(state: &'s Fields<'_>, field: &str) -> Option<&'s str> {
    let (_, Expression::Record(action)) = state.iter().find(|(name, _)| name == ACTION)? else { return None };
    match action.iter().find(|(name, _)| name == field)? {
        (_, Expression::Text(text) | Expression::Number(text)) => Some(text),
        _ => None,
    }
}
