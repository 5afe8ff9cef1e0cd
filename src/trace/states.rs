//! Turns the states of an ITF or TLC trace into a table, with a sentence for each step.
//!
//! The states are parsed twice: first to choose the rows and columns, then to fill them. So only one state at a time
//! is held as a tree.

use std::borrow::Cow;

use consensus_lab_api::view::list_of;

use super::document::{Document, Format, IndexedState, Status};
use super::expression::Expression;
use super::json::{Reader, Value};
use super::layout::{Destination, Layout, Shape, plan, too_many};
use super::table::{CellValue, CheckedProperty, Trace, TraceState, Violation};
use super::{COLUMNS_MAX, ROWS_MAX, TraceError, UNTITLED, kept, tla, toolbox};
use crate::collections::SortedSet;

/// The variables in which tools record the action that led to a state.
const ACTIONS: [&str; 4] = ["mbt::actionTaken", "action_taken", "actionTaken", "action"];
/// The variable in which Quint records its nondeterministic choices.
const PICKS: &str = "mbt::nondetPicks";
/// The description of a step without an action gives a second value only if it stays this short, in bytes.
const DESCRIPTION_MAX: usize = 80;
/// Maximum length of a value in such a description, in characters. The table shows the whole value.
const VALUE_CHARS_MAX: usize = 40;

/// The variables of a state.
type State<'t> = Vec<(Cow<'t, str>, Expression<'t>)>;

pub fn read(text: &str, document: &Document) -> Result<Trace, TraceError> {
    let Some((last, before)) = document.states.split_last() else {
        return Err(TraceError::at(text, 0, "The trace has no states."));
    };
    let is_stuck = ends_stuck(document, &parse(text, document, last)?);
    let states = if is_stuck { before } else { &document.states };

    let mut shapes = shapes_of(text, document, states)?;
    let is_action = |action: &&str| shapes.iter().any(|(name, shape)| name == action && shape.is_word());
    let action = ACTIONS.into_iter().find(is_action);
    shapes.retain(|(name, _)| Some(&**name) != action && name != PICKS && name != toolbox::ACTION);
    let order = |name: &str| document.variables.iter().position(|variable| variable == name).unwrap_or(usize::MAX);
    shapes.sort_by_key(|(name, _)| order(name));
    let layout = plan(&shapes, document.rows).map_err(|message| TraceError::at(text, 0, message))?;

    let mut trace = Trace::new(title(document), layout.columns.clone(), layout.rows.clone());
    for (number, indexed) in states.iter().enumerate() {
        let state = parse(text, document, indexed)?;
        let error = |message: String| TraceError::at(text, indexed.at, message);
        if let Some(missing) = missing_variable(document, &state) {
            return Err(error(format!("State {number} has no “{missing}”, which “vars” names.")));
        }
        fill(&mut trace, &layout, &state).map_err(error)?;
        let taken = action.and_then(|action| value_of(&state, action)).map(ToString::to_string);
        let parameters = indexed.parameters.iter().map(|(name, value)| format!("{name} is {value}."));
        let reasons = parameters.chain(picks(&state)).collect();
        trace.moments[number] = describe_step(&trace, document, indexed.action.clone().or(taken), reasons);
    }
    if is_stuck || document.ends_stuttering {
        let sentence =
            if is_stuck { "The next step is not possible." } else { "Stuttering: nothing changes any more." };
        trace.moments.push(TraceState { sentence: sentence.to_owned(), mark: "news", ..TraceState::default() });
    }
    add_verdict(&mut trace, document);
    if !layout.oversized.is_empty() {
        let names = list_of(&layout.oversized);
        trace.notices.push(format!("A table has at most {ROWS_MAX} rows, so the keys of {names} share one row."));
    }
    trace.kept = kept::text(text, document, states.len())?;
    Ok(trace)
}

fn parse<'t>(text: &'t str, document: &Document, indexed: &IndexedState) -> Result<State<'t>, TraceError> {
    match document.format {
        Format::TlcText => return tla::read_state(text, indexed.at).map(|(state, _)| state),
        Format::Toolbox => return tla::read_record(text, indexed.at),
        Format::Itf | Format::TlcGraph | Format::BareList => {}
    }
    let mut reader = Reader::starting_at(text, indexed.at);
    let Value::Record(fields) = reader.value()?.value else {
        return Err(reader.error_at(indexed.at, "A state is an object with a value for each variable."));
    };
    let variables = fields.into_iter().filter(|(name, _)| !name.starts_with('#'));
    variables.map(|(name, json)| Ok((name, Expression::read(&reader, json)?))).collect()
}

fn value_of<'s, 't>(state: &'s State<'t>, variable: &str) -> Option<&'s Expression<'t>> {
    state.iter().find(|(name, _)| name == variable).map(|(_, value)| value)
}

fn missing_variable<'d>(document: &'d Document, state: &State<'_>) -> Option<&'d String> {
    document.variables.iter().find(|variable| document.requires_variables && value_of(state, variable).is_none())
}

/// Whether the last state is only a placeholder for an impossible step. `quint test` writes such a state, without
/// values or with those that were assigned before the step failed.
fn ends_stuck(document: &Document, last: &State<'_>) -> bool {
    let is_empty = last.is_empty() && document.states.len() > 1;
    let has_failed = document.status == Status::Failed || document.status == Status::Ok && last.is_empty();
    missing_variable(document, last).is_some() && (is_empty || has_failed)
}

fn shapes_of(text: &str, document: &Document, states: &[IndexedState]) -> Result<Vec<(String, Shape)>, TraceError> {
    let mut shapes: Vec<(String, Shape)> = Vec::new();
    for indexed in states {
        for (name, value) in &parse(text, document, indexed)? {
            let index = shapes.iter().position(|(known, _)| known == name).unwrap_or_else(|| {
                shapes.push((name.clone().into_owned(), Shape::default()));
                shapes.len() - 1
            });
            if index >= COLUMNS_MAX {
                return Err(TraceError::at(text, indexed.at, too_many()));
            }
            shapes[index].1.see(value, 3);
        }
    }
    Ok(shapes)
}

/// Appends a state to the table.
fn fill(trace: &mut Trace, layout: &Layout, state: &State<'_>) -> Result<(), String> {
    trace.add_state(TraceState::default())?;
    // Only the first state has the specification's parameters, so a missing variable keeps its value.
    for slot in layout.slots.iter().filter(|slot| value_of(state, &slot.variable).is_some()) {
        let value = slot.of(state);
        if let Destination::Rest(column) = slot.place {
            let row = layout.rest.unwrap_or_default();
            trace.put(row, column, value.map(Expression::shown).unwrap_or_default())?;
            continue;
        }
        let entries = value.and_then(Expression::entries).unwrap_or_default();
        for (row, node) in layout.rows.iter().enumerate().filter(|(row, _)| Some(*row) != layout.rest) {
            let here = entries.iter().find(|(name, _)| name == node).map(|(_, value)| *value);
            match &slot.place {
                Destination::Fields(fields) => {
                    let inner = here.and_then(Expression::entries).unwrap_or_default();
                    for (field, column) in fields {
                        let value = inner.iter().find(|(name, _)| name == field).map(|(_, value)| value.shown());
                        trace.put(row, *column, value.unwrap_or_default())?;
                    }
                }
                Destination::Rows(column) | Destination::Rest(column) => {
                    trace.put(row, *column, here.map(Expression::shown).unwrap_or_default())?;
                }
            }
        }
    }
    Ok(())
}

/// Describes the step to the table's last state by its action, or else by its changes.
fn describe_step(trace: &Trace, document: &Document, action: Option<String>, reasons: Vec<String>) -> TraceState {
    let number = trace.moments.len() - 1;
    let changed = trace.changed(number);
    let sentence = match action.filter(|action| !action.is_empty()) {
        Some(action) => format!("{}.", action.trim_end_matches('.')),
        None if number == 0 && document.first_number == 0 => "The trace begins here.".to_owned(),
        None if number == 0 => format!("The trace begins in state {}.", document.first_number),
        None if changed.is_empty() => "Nothing changes.".to_owned(),
        None => describe_changes(trace, number, &changed),
    };
    // If only one row has changed, that node acted.
    let row = changed.first().map(|(row, _)| *row).filter(|first| changed.iter().all(|(row, _)| row == first));
    TraceState { sentence, reasons, row: row.filter(|_| number > 0).map(|row| row as u16), mark: "" }
}

/// Gives the first one or two new values of a state, and names the other cells that changed.
fn describe_changes(trace: &Trace, number: usize, changed: &[(usize, usize)]) -> String {
    let empty = CellValue::default();
    let name = |&(row, column): &(usize, usize)| match (&trace.columns[column].title, &*trace.rows[row]) {
        (variable, crate::layout::REST) => variable.to_string(),
        (variable, node) => format!("{variable} of {node}"),
    };
    let describe = |cell @ &(row, column): &(usize, usize)| {
        let [before, now] = [number - 1, number].map(|at| trace.cell(at, row, column).unwrap_or(&empty));
        format!("{} {}", name(cell), describe_change(before, now))
    };
    let mut parts: Vec<String> = changed.iter().take(2).map(describe).collect();
    if changed.len() > 2 || parts.concat().len() > DESCRIPTION_MAX {
        parts.truncate(1);
    }
    let others: Vec<String> = changed[parts.len()..].iter().map(name).collect();
    if !others.is_empty() {
        parts.push(format!("{} change{} too", list_of(&others), if others.len() == 1 { "s" } else { "" }));
    }
    format!("{}.", parts.join("; "))
}

/// A short value is quoted. Of a long collection, the parts that changed are named.
fn describe_change(before: &CellValue, now: &CellValue) -> String {
    if now.text.is_empty() {
        return "becomes empty".to_owned();
    }
    if now.parts.is_empty() || now.text.chars().nth(VALUE_CHARS_MAX).is_none() {
        return format!("becomes {}", abbreviate(&now.text));
    }
    let only_in = |one: &CellValue, other: &CellValue| {
        let other: SortedSet<&str> = other.parts.iter().map(|part| &**part).collect();
        let mut parts = one.parts.iter().map(|part| &**part).filter(|part| !other.contains(part));
        let first = abbreviate(parts.next()?);
        Some(match parts.count() {
            0 => first,
            more => format!("{first} and {more} more"),
        })
    };
    match (only_in(now, before), only_in(before, now)) {
        (Some(added), None) => format!("gains {added}"),
        (Some(added), Some(_)) => format!("now has {added}"),
        (None, Some(removed)) => format!("loses {removed}"),
        (None, None) => "changes".to_owned(),
    }
}

fn abbreviate(text: &str) -> String {
    match text.char_indices().nth(VALUE_CHARS_MAX) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}

/// Quint's choices in a state, as sentences.
fn picks(state: &State<'_>) -> Vec<String> {
    let Some(Expression::Record(picks)) = value_of(state, PICKS) else { return Vec::new() };
    let sentence = |(name, value): &(Cow<'_, str>, Expression<'_>)| match value {
        Expression::Variant(tag, None) if tag == "None" => None,
        Expression::Variant(tag, Some(value)) if tag == "Some" => Some(format!("{name} is {value}.")),
        value => Some(format!("{name} is {value}.")),
    };
    picks.iter().filter_map(sentence).collect()
}

/// The lab cannot evaluate a specification's properties, so it reports what the recording tool says.
fn add_verdict(trace: &mut Trace, document: &Document) {
    const HELP: &str = "What the tool that recorded the trace checked.";
    let cause = document.cause.as_ref().map(|(title, error)| (*title, format!("TLC reports: {error}.")));
    trace.notices.extend(cause.as_ref().map(|(_, report)| report.clone()));
    if document.is_cut_off {
        trace.notices.push("The last state lacks some variables. The text may be cut off.".to_owned());
    }
    if document.first_number > super::tlc::FIRST_NUMBER {
        trace.notices.push(format!("This is an excerpt: it begins at state {}.", document.first_number));
    }
    if let Some(state) = document.loops_to {
        trace.notices.push(if document.ends_stuttering {
            format!("This trace ends in stuttering: it stays in state {state} for ever.")
        } else {
            let step =
                document.loop_action.as_ref().map(|action| format!(" The step back is {action}.")).unwrap_or_default();
            format!("After its last state, this trace repeats from state {state} for ever.{step}")
        });
    }
    if document.others > 0 {
        trace.notices.push(format!(
            "The file has {} traces. This is number {}.",
            document.others + 1,
            document.index + 1
        ));
    }
    let (title, message) = match document.status {
        Status::Ok => return,
        Status::Unknown => {
            let doubt = "This file does not say whether it is a counterexample: it has no known “status”. Apalache and \
                         “quint verify” write none.";
            trace.doubt = Some(doubt.to_owned());
            return trace.properties.push(CheckedProperty {
                id: "invariant",
                title: "Invariant",
                help: HELP,
                violation: None,
            });
        }
        Status::Violation if document.loops_to.is_some() => ("Property", "The tool reports this loop as a violation."),
        Status::Violation => ("Invariant", "The tool reports a violation in this state."),
        Status::Failed => ("Test", "The tool reports that the run fails here."),
    };
    let (title, message) = cause.unwrap_or_else(|| (title, message.to_owned()));
    let moment = trace.moments.len() - 1;
    trace.moments[moment].mark = "failure";
    let violation = Some(Violation { moment, message, cells: Vec::new() });
    trace.properties.push(CheckedProperty { id: "invariant", title, help: HELP, violation });
}

fn title(document: &Document) -> String {
    let name = document.name();
    if name.is_empty() { UNTITLED.to_owned() } else { format!("Trace of {name}") }
}
