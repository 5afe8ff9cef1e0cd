//! Adds one frame to a trace.

use std::borrow::Cow;

use consensus_lab_api::view::conventions::{ROLE_COLUMN, is_leader};

use super::{FIELDS, FRAMES_MAX, Network, Refusal, cell, nearest};
use crate::json::{Json, NAME_CHARS_MAX, Value};
use crate::table::{CellValue, Trace, TraceColumn, TraceEnvelope, TraceState};
use crate::{CHANGES_MAX, COLUMNS_MAX, ROWS_MAX};

const MESSAGE_FIELDS: [&str; 3] = ["from", "to", "label"];

const NODES_FORM: &str = "“nodes” must have a row for each name, as in {\"a\": {\"role\": \"leader\"}, \"b\": null}.";
const SIDES_FORM: &str = "“sides” must be lists of names, as in [[\"a\"], [\"b\", \"c\"]], or [] to heal.";
const MESSAGES_FORM: &str = "“messages” must be a list, as in [{\"from\": \"a\", \"to\": \"b\", \"label\": \"ping\"}].";
const FAILED_FORM: &str =
    "“failed” must be true, or the columns to mark, as in {\"a\": [\"role\"]}. The reason goes in “text”.";

/// The frame that is being added, which is the trace's last state.
struct Frame<'a> {
    trace: &'a mut Trace,
    network: &'a mut Network,
    state: usize,
}

pub fn add(trace: &mut Trace, network: &mut Network, json: Json<'_>) -> Result<(), Refusal> {
    let state = trace.moments.len();
    if state > FRAMES_MAX {
        return Err((json.at, format!("There are more than {FRAMES_MAX} frames.")));
    }
    let [time, nodes, text, failed, sides, messages] = fields(json, "frame", FIELDS)?;
    if let Some(time) = time {
        network.clock.advance(&time).map_err(|message| (time.at, message))?;
    }
    network.times_ms.push(network.clock.elapsed_ms());
    let sentence = text.as_ref().map(|text| text.text().ok_or((text.at, "“text” must be a string.".to_owned())));
    let lines = sentence.transpose()?.unwrap_or_default().trim().lines().map(cell::plain);
    trace.moments.push(TraceState { sentence: Vec::from_iter(lines).join("\n"), ..TraceState::default() });

    let mut frame = Frame { trace, network, state };
    // In this order, because each may name the nodes that those before it have introduced.
    nodes.map_or(Ok(()), |nodes| frame.set_rows(nodes))?;
    messages.map_or(Ok(()), |messages| frame.send(messages))?;
    sides.map_or(Ok(()), |sides| frame.part(&sides))?;
    failed.map_or(Ok(()), |failed| frame.fail(&failed))?;
    frame.trace.moments[state].mark = frame.mark();
    Ok(())
}

/// The values of an object's fields, in the order of `names`. One that is `null` counts as left out.
fn fields<'t, const N: usize>(json: Json<'t>, what: &str, names: [&str; N]) -> Result<[Option<Json<'t>>; N], Refusal> {
    let Value::Record(given) = json.value else {
        return Err((json.at, format!("A {what} is an object with the fields {}.", names.join(", "))));
    };
    let mut values = [const { None }; N];
    for (name, value) in given {
        let Some(index) = names.iter().position(|known| *known == name) else {
            let advice = match nearest(&name, names) {
                Some(near) => format!("Did you mean “{near}”?"),
                None => format!("Its fields are {}.", names.join(", ")),
            };
            return Err((value.at, format!("A {what} has no field “{}”. {advice}", cell::plain(&name))));
        };
        values[index] = Some(value).filter(|value| value.value != Value::Null);
    }
    Ok(values)
}

/// A name may be a number, since programs often number their nodes.
fn name_of<'j>(json: &'j Json<'_>, form: &str) -> Result<&'j str, Refusal> {
    match &json.value {
        Value::Number(digits) => Ok(digits),
        Value::Text(name) if name.chars().nth(NAME_CHARS_MAX).is_none() => Ok(name),
        _ => Err((json.at, form.to_owned())),
    }
}

/// The items of a list, or the value alone.
fn one_or_more<'j, 't>(json: &'j Json<'t>) -> &'j [Json<'t>] {
    json.list().unwrap_or(std::slice::from_ref(json))
}

fn position(names: &[String], name: &str) -> Option<usize> {
    let name: Cow<'_, str> = if name.contains(char::is_control) { cell::plain(name).into() } else { name.into() };
    names.iter().position(|known| *known == name)
}

/// The index of a node or a column that this frame or an earlier one has.
fn known(names: &[String], what: &str, name: &str, at: usize) -> Result<usize, Refusal> {
    position(names, name).ok_or_else(|| {
        let advice = match nearest(name, names.iter().map(String::as_str)) {
            Some(near) => format!("Did you mean “{near}”?"),
            None => "It has to appear in “nodes” first.".to_owned(),
        };
        (at, format!("There is no {what} “{}”. {advice}", cell::plain(name)))
    })
}

impl Frame<'_> {
    /// The row of a node, which starts if it is new.
    fn row(&mut self, name: &str, at: usize) -> Result<usize, Refusal> {
        match position(&self.trace.rows, name) {
            Some(row) => Ok(row),
            None if name.trim().is_empty() => Err((at, "A node needs a name.".to_owned())),
            None if self.trace.rows.len() == ROWS_MAX => Err((at, format!("There are more than {ROWS_MAX} nodes."))),
            None => {
                self.network.ups.push(vec![(self.state, true)]);
                Ok(self.trace.add_row(cell::plain(name)))
            }
        }
    }

    fn column(&mut self, key: &str, at: usize) -> Result<usize, Refusal> {
        match position(&self.network.keys, key) {
            Some(column) => Ok(column),
            None if self.network.keys.len() == COLUMNS_MAX => {
                Err((at, format!("There are more than {COLUMNS_MAX} columns.")))
            }
            None => {
                self.network.keys.push(cell::plain(key));
                self.trace.columns.push(TraceColumn { title: cell::heading(key), help: String::new() });
                Ok(self.trace.columns.len() - 1)
            }
        }
    }

    fn put(&mut self, row: usize, column: usize, value: CellValue, at: usize) -> Result<(), Refusal> {
        let too_many = |_| (at, format!("The frames change more than {CHANGES_MAX} cells, or have too much text."));
        self.trace.put(row, column, value).map_err(too_many)
    }

    fn set_rows(&mut self, nodes: Json<'_>) -> Result<(), Refusal> {
        let Value::Record(rows) = nodes.value else { return Err((nodes.at, NODES_FORM.to_owned())) };
        for (name, Json { at, value }) in rows {
            let (row, is_up) = (self.row(&name, at)?, value != Value::Null);
            if self.network.is_up(self.state, row) != Some(is_up) {
                self.network.ups[row].push((self.state, is_up));
            }
            match value {
                Value::Record(cells) => {
                    for (key, value) in cells {
                        let at = value.at;
                        let column = self.column(&key, at)?;
                        self.put(row, column, cell::shown(value), at)?;
                    }
                }
                Value::Null => {
                    for column in 0..self.trace.columns.len() {
                        self.put(row, column, CellValue::default(), at)?;
                    }
                }
                _ => return Err((at, NODES_FORM.to_owned())),
            }
        }
        Ok(())
    }

    fn send(&mut self, messages: Json<'_>) -> Result<(), Refusal> {
        let Value::List(messages) = messages.value else { return Err((messages.at, MESSAGES_FORM.to_owned())) };
        for message in messages {
            let at = message.at;
            let [Some(from), Some(to), label] = fields(message, "message", MESSAGE_FIELDS)? else {
                return Err((at, "A message needs “from” and “to”.".to_owned()));
            };
            let kind = label.map(|label| cell::shown(label).text.into_string()).unwrap_or_default();
            let from = self.row(name_of(&from, MESSAGES_FORM)?, from.at)? as u16;
            for to in one_or_more(&to) {
                let to = self.row(name_of(to, MESSAGES_FORM)?, to.at)? as u16;
                let (sent, kind) = (self.state, kind.clone());
                self.trace.envelopes.push(TraceEnvelope {
                    kind,
                    from,
                    to,
                    sent,
                    arrived: Some(sent),
                    ..Default::default()
                });
            }
        }
        Ok(())
    }

    fn part(&mut self, given: &Json<'_>) -> Result<(), Refusal> {
        let mut sides: Vec<Vec<usize>> = Vec::new();
        for side in given.list().ok_or((given.at, SIDES_FORM.to_owned()))? {
            sides.push(Vec::new());
            for json in side.list().ok_or((side.at, SIDES_FORM.to_owned()))? {
                let row = known(&self.trace.rows, "node", name_of(json, SIDES_FORM)?, json.at)?;
                if sides.iter().any(|side| side.contains(&row)) {
                    return Err((json.at, format!("“sides” has {} twice.", self.trace.rows[row])));
                }
                sides.last_mut().expect("it was just added").push(row);
            }
        }
        sides.retain(|side| !side.is_empty());
        // The same partition may be written in another order, and with everyone on one side it is none.
        sides.iter_mut().for_each(|side| side.sort_unstable());
        sides.sort_unstable();
        let is_named = |row| sides.iter().any(|side| side.contains(&row));
        let has_rest =
            (0..self.trace.rows.len()).any(|row| !is_named(row) && self.network.is_up(self.state, row) == Some(true));
        if sides.len() == 1 && !has_rest {
            sides.clear();
        }
        if sides != self.network.sides(self.state) {
            self.network.partitions.push((self.state, sides));
        }
        Ok(())
    }

    fn fail(&mut self, failed: &Json<'_>) -> Result<(), Refusal> {
        let mut cells = Vec::new();
        match &failed.value {
            Value::Bool(false) => return Ok(()),
            // A program that collects the cells to mark has found none.
            Value::Record(nodes) if nodes.is_empty() => return Ok(()),
            Value::Bool(true) => {}
            Value::Record(nodes) => {
                for (name, columns) in nodes {
                    let row = known(&self.trace.rows, "node", name, columns.at)?;
                    for key in one_or_more(columns) {
                        cells.push((row, known(&self.network.keys, "column", name_of(key, FAILED_FORM)?, key.at)?));
                    }
                }
            }
            _ => return Err((failed.at, FAILED_FORM.to_owned())),
        }
        self.network.failures.push((self.state, cells));
        Ok(())
    }

    /// The kind of the frame's mark on the time line. It is empty if the frame changes nothing and says nothing.
    fn mark(&self) -> &'static str {
        let Self { trace, network, state } = self;
        let (state, before) = (*state, *state - 1);
        let turns = |was, is_up| {
            (0..trace.rows.len())
                .any(|row| (network.is_up(before, row), network.is_up(state, row)) == (was, Some(is_up)))
        };
        let is_parted = !network.sides(state).is_empty();
        let has_new_sides = network.sides(state) != network.sides(before);
        let changed = trace.changed(state);
        let takes_crown = |(row, column): &(usize, usize)| {
            network.keys[*column].eq_ignore_ascii_case(ROLE_COLUMN)
                && trace.cell(state, *row, *column).is_some_and(|role| is_leader(&role.text))
        };
        let has_messages = trace.envelopes.last().is_some_and(|envelope| envelope.sent == state);
        if network.failure(state).is_some() {
            "failure"
        } else if turns(Some(true), false) || (has_new_sides && is_parted) {
            "fault"
        } else if turns(Some(false), true) || has_new_sides {
            "repair"
        } else if changed.iter().any(takes_crown) {
            "leader"
        } else if turns(None, true) || turns(None, false) {
            "membership"
        } else if !changed.is_empty() || has_messages || !trace.moments[state].sentence.is_empty() {
            "news"
        } else {
            ""
        }
    }
}
