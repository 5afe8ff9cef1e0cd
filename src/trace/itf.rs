//! The Informal Trace Format of Apalache, Quint and the tools around TLC: a text comes in, a table of its states goes
//! out.
//!
//! The text is read twice: first for what its variables are over all states, then to fill the table. So no more than
//! one state is held as a tree.

use std::borrow::Cow;

use super::expression::Expression;
use super::json::{Reader, Value};
use super::layout::{Destination, Layout, Shape, plan};
use super::table::{Breach, Law, Trace, TraceState};
use super::{COLUMNS_MAX, STATES_MAX, TraceError};

/// The variables in which tools say what has led to a state.
const ACTIONS: [&str; 4] = ["mbt::actionTaken", "action_taken", "actionTaken", "action"];
/// The variable in which Quint says what was chosen.
const PICKS: &str = "mbt::nondetPicks";
/// What is said where more variables than [`COLUMNS_MAX`] are named.
const TOO_MANY: &str = "The trace has more than 200 variables.";
/// So many changes are told of a state that has no action.
const TOLD_MAX: usize = 2;
/// Longer values are cut in sentences.
const TOLD_CHARS_MAX: usize = 40;

/// What a trace says of itself.
#[derive(Debug, Default)]
struct Head {
    variables: Vec<String>,
    source: String,
    description: String,
    status: String,
    repeats_from: Option<usize>,
    /// How many traces the text holds.
    traces: usize,
}

/// The variables of a state.
type State<'t> = Vec<(Cow<'t, str>, Expression<'t>)>;
/// What is done with a state: its number, its place in the text, and its variables.
type EachState<'a, 't> = &'a mut dyn FnMut(&Reader<'t>, usize, usize, State<'t>) -> Result<(), TraceError>;

/// Reads a trace.
pub fn read(text: &str) -> Result<Trace, TraceError> {
    let mut shapes: Vec<(String, Shape)> = Vec::new();
    let mut states = 0;
    let head = walk(text, &mut |reader, _, at, state| {
        states += 1;
        for (name, value) in &state {
            let place = shapes.iter().position(|(known, _)| known == name).unwrap_or_else(|| {
                shapes.push((name.clone().into_owned(), Shape::default()));
                shapes.len() - 1
            });
            if place >= COLUMNS_MAX {
                return Err(reader.mistake(at, TOO_MANY));
            }
            shapes[place].1.see(value, 3);
        }
        Ok(())
    })?;
    if states == 0 {
        return Err(TraceError::at(text, 0, "The trace has no states."));
    }
    let action = ACTIONS.iter().find(|action| shapes.iter().any(|(name, shape)| name == *action && shape.is_word()));
    shapes.retain(|(name, _)| Some(&&**name) != action && name != PICKS);
    let order = |name: &str| head.variables.iter().position(|variable| variable == name).unwrap_or(usize::MAX);
    shapes.sort_by_key(|(name, _)| order(name));
    let layout = plan(&shapes).map_err(|message| TraceError::at(text, 0, message))?;
    let mut table = Trace::new(title_of(&head), about_of(&head), layout.columns.clone(), layout.rows.clone());
    walk(text, &mut |reader, number, at, state| {
        let missing = head.variables.iter().find(|variable| !state.iter().any(|(name, _)| name == *variable));
        if let Some(missing) = missing {
            let message = format!("State {number} has no “{missing}”, which “vars” names.");
            return Err(reader.mistake(at, message));
        }
        fill(&mut table, &layout, &state, action).map_err(|message| reader.mistake(at, message))
    })?;
    tell_end(&mut table, &head);
    Ok(table)
}

/// Goes through the states of the first trace of a text.
fn walk<'t>(text: &'t str, each: EachState<'_, 't>) -> Result<Head, TraceError> {
    let mut reader = Reader::new(text);
    let mut head = Head::default();
    match reader.peek().1 {
        Some(b'[') => reader.items(&mut |reader| {
            head.traces += 1;
            if head.traces == 1 { walk_one(reader, &mut head, each) } else { reader.value().map(drop) }
        })?,
        _ => walk_one(&mut reader, &mut head, each)?,
    }
    reader.end()?;
    Ok(head)
}

fn walk_one<'t>(reader: &mut Reader<'t>, head: &mut Head, each: EachState<'_, 't>) -> Result<(), TraceError> {
    let (begin, _) = reader.peek();
    let mut seen: Vec<Cow<'t, str>> = Vec::new();
    reader.fields(&mut |reader, at, name| {
        if seen.contains(&name) {
            return Err(reader.mistake(at, format!("The name “{name}” is there twice.")));
        }
        match &*name {
            "vars" => {
                let json = reader.value()?;
                let names =
                    json.list().and_then(|names| names.iter().map(|name| name.text()).collect::<Option<Vec<_>>>());
                let Some(names) = names else { return Err(reader.mistake(json.at, "“vars” is a list of names.")) };
                if names.len() > COLUMNS_MAX {
                    return Err(reader.mistake(json.at, TOO_MANY));
                }
                head.variables = names.into_iter().map(ToOwned::to_owned).collect();
            }
            "states" => {
                let mut number = 0;
                reader.items(&mut |reader| {
                    number += 1;
                    state(reader, number - 1, each)
                })?;
            }
            "loop" => {
                let json = reader.value()?;
                let from = if let Value::Number(number) = json.value { number.parse().ok() } else { None };
                // itf-py writes `null` where there is no loop.
                if from.is_none() && !matches!(json.value, Value::Null) {
                    return Err(reader.mistake(json.at, "“loop” is the number of a state."));
                }
                head.repeats_from = from;
            }
            "#meta" => {
                let json = reader.value()?;
                let text = |name| json.field(name).and_then(|json| json.text()).unwrap_or_default().to_owned();
                (head.source, head.description, head.status) = (text("source"), text("description"), text("status"));
            }
            _ => _ = reader.value()?,
        }
        // What stands beside these is of no use here, and there may be any number of it.
        if matches!(&*name, "vars" | "states" | "loop" | "#meta") {
            seen.push(name);
        }
        Ok(())
    })?;
    match ["vars", "states"].iter().find(|wanted| !seen.iter().any(|name| name == *wanted)) {
        Some(missing) => {
            let message = format!("This is no trace that the lab can read: ITF has a field “{missing}” here.");
            Err(reader.mistake(begin, message))
        }
        None => Ok(()),
    }
}

fn state<'t>(reader: &mut Reader<'t>, number: usize, each: EachState<'_, 't>) -> Result<(), TraceError> {
    let json = reader.value()?;
    if number >= STATES_MAX {
        return Err(reader.mistake(json.at, format!("The trace has more than {STATES_MAX} states.")));
    }
    let Value::Record(fields) = json.value else {
        return Err(reader.mistake(json.at, "A state is a record: a name and a value for each variable."));
    };
    let variables = fields.into_iter().filter(|(name, _)| !name.starts_with('#'));
    let read = |(name, json)| Expression::read(reader, json).map(|value| (name, value));
    let state = variables.map(read).collect::<Result<State<'t>, TraceError>>()?;
    each(reader, number, json.at, state)
}

/// Puts a state into the table.
fn fill(table: &mut Trace, layout: &Layout, state: &State<'_>, action: Option<&&str>) -> Result<(), String> {
    table.add_moment(TraceState::default())?;
    // What only the first state has are parameters: they stay.
    for slot in layout.slots.iter().filter(|slot| state.iter().any(|(name, _)| *name == slot.variable)) {
        let value = slot.of(state);
        if let Destination::Rest(column) = slot.place {
            let row = layout.rest.unwrap_or_default();
            table.put(row, column, value.map(Expression::shown).unwrap_or_default())?;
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
                        table.put(row, *column, value.unwrap_or_default())?;
                    }
                }
                Destination::Rows(column) | Destination::Rest(column) => {
                    table.put(row, *column, here.map(Expression::shown).unwrap_or_default())?;
                }
            }
        }
    }
    tell(table, state, action);
    Ok(())
}

/// Says what has led to the last state: its action, or else what has changed.
fn tell(table: &mut Trace, state: &State<'_>, action: Option<&&str>) {
    let number = table.moments.len() - 1;
    let changed = table.changed(number);
    let value = |name: &str| state.iter().find(|(other, _)| other == name).map(|(_, value)| value);
    let taken = action.and_then(|action| value(action)).map(ToString::to_string).filter(|taken| !taken.is_empty());
    let picks = match value(PICKS) {
        Some(Expression::Record(picks)) => picks.iter().filter_map(picked).collect(),
        _ => Vec::new(),
    };
    let sentence = match taken {
        Some(taken) => format!("{}.", cut(taken.trim_end_matches('.'))),
        None if number == 0 => "The trace begins here.".to_owned(),
        None if changed.is_empty() => "Nothing changes.".to_owned(),
        None => {
            let what = |(row, column): &(usize, usize)| {
                let now = table.cell(number, *row, *column).map(|shown| cut(&shown.text)).unwrap_or_default();
                format!(
                    "{} of {} becomes {}",
                    table.columns[*column].title,
                    table.rows[*row],
                    if now.is_empty() { "empty" } else { &now }
                )
            };
            let told: Vec<String> = changed.iter().take(TOLD_MAX).map(what).collect();
            let more = match changed.len().saturating_sub(TOLD_MAX) {
                0 => String::new(),
                more => format!("; {more} more"),
            };
            format!("{}{more}.", told.join("; "))
        }
    };
    // Where one node alone has changed, it is the one that acted.
    let row = changed.first().map(|(row, _)| *row).filter(|first| changed.iter().all(|(row, _)| row == first));
    let row = row.filter(|_| number > 0).and_then(|row| u16::try_from(row).ok());
    if let Some(moment) = table.moments.last_mut() {
        *moment = TraceState { sentence, reasons: picks, row, mark: "" };
    }
}

/// What Quint has picked for a name, if anything.
fn picked((name, value): &(Cow<'_, str>, Expression<'_>)) -> Option<String> {
    match value {
        Expression::Variant(tag, None) if tag == "None" => None,
        Expression::Variant(tag, Some(value)) if tag == "Some" => {
            Some(format!("{name} is {}.", cut(&value.to_string())))
        }
        other => Some(format!("{name} is {}.", cut(&other.to_string()))),
    }
}

fn tell_end(table: &mut Trace, head: &Head) {
    if let Some(from) = head.repeats_from {
        table.notices.push(format!("After its last state this trace goes on from state {from} for ever."));
    }
    if head.traces > 1 {
        table.notices.push(format!("The file has {} traces; this is the first.", head.traces));
    }
    if head.status == "violation"
        && let Some(last) = table.moments.last_mut()
    {
        last.mark = "failure";
        let words = "Its tool says that this state breaks what was to hold.".to_owned();
        let breach = Some(Breach { moment: table.moments.len() - 1, words, cells: Vec::new() });
        table.laws.push(Law { id: "invariant", title: "Invariant", help: "What the trace’s tool checked.", breach });
    }
}

fn title_of(head: &Head) -> String {
    let file = head.source.rsplit(['/', '\\']).next().unwrap_or_default();
    if file.is_empty() { "A trace".to_owned() } else { format!("Trace of {}", cut(file)) }
}

fn about_of(head: &Head) -> String {
    let description = head.description.trim().trim_end_matches('.');
    if description.is_empty() {
        "States that a tool has recorded as ITF.".to_owned()
    } else {
        format!("{description}.")
    }
}

/// The beginning of a text, as much as a sentence has room for.
fn cut(text: &str) -> String {
    match text.char_indices().nth(TOLD_CHARS_MAX) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}
