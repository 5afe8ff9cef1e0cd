//! Writes a model checker's trace again with only what was read of it, for links and figures. The rest of a tool's output,
//! its metadata and the other traces of a file may be private.
//!
//! The result is in the same format, and reads as the same table.

use std::fmt::Write as _;

use super::document::{Document, Format, IndexedState, Status};
use super::expression::Expression;
use super::json::{Reader, quoted};
use super::layout::RowSource;
use super::tla::{self, Fields};
use super::tlc::FIRST_NUMBER;
use super::{TraceError, toolbox};

/// Takes the place of what was skipped, where a reader would otherwise miss it.
pub const OMITTED: &str = "…";

/// `shown` is the number of states whose values the table has.
pub fn text(text: &str, document: &Document, shown: usize) -> Result<String, TraceError> {
    let json_states = || (0..).zip(&document.states).map(|(at, state)| json_state(text, document, state, at < shown));
    Ok(match document.format {
        Format::Itf => itf(document, &json_states().collect::<Result<Vec<_>, _>>()?),
        Format::TlcGraph => tlc_graph(document, &json_states().collect::<Result<Vec<_>, _>>()?),
        Format::BareList => list(&json_states().collect::<Result<Vec<_>, _>>()?) + "\n",
        Format::TlcText => tlc_text(text, document)?,
        Format::Toolbox => toolbox(text, document)?,
    })
}

fn list(items: &[String]) -> String {
    format!("[{}]", items.join(",\n"))
}

fn names(document: &Document) -> String {
    format!("[{}]", Vec::from_iter(document.variables.iter().map(|name| quoted(name))).join(", "))
}

fn json_state(text: &str, document: &Document, state: &IndexedState, is_shown: bool) -> Result<String, TraceError> {
    let (mut fields, mut has_meta) = (Vec::new(), false);
    Reader::starting_at(text, state.at).fields(&mut |reader, _, name| {
        if name.starts_with('#') {
            has_meta = true;
        } else if is_shown {
            let value = if name == toolbox::ACTION { "[]" } else { reader.raw()? };
            fields.push(format!("{}: {value}", quoted(&name)));
        }
        Ok(())
    })?;
    // Without it, the list might be taken for frames.
    if has_meta && document.format == Format::BareList {
        fields.insert(0, "\"#meta\": {}".to_owned());
    }
    Ok(format!("{{{}}}", fields.join(",\n")))
}

fn itf(document: &Document, states: &[String]) -> String {
    let status = match document.status {
        Status::Unknown => "unknown",
        Status::Ok => "ok",
        Status::Violation => "violation",
        Status::Failed => "failed",
    };
    let lab = if document.rows == RowSource::SharedKeys { "" } else { ", \"lab\": {}" };
    let meta = format!("{{\"source\": {}, \"status\": \"{status}\"{lab}}}", quoted(document.name()));
    let loops = document.loops_to.map(|state| format!(", \"loop\": {state}")).unwrap_or_default();
    format!("{{\"#meta\": {meta}, \"vars\": {}{loops},\n\"states\": {}}}\n", names(document), list(states))
}

fn tlc_graph(document: &Document, states: &[String]) -> String {
    let module = quoted(document.name());
    let edge = |from: usize, to: usize, action: Option<&str>, parameters: &[(String, String)]| {
        let context = parameters.iter().map(|(name, value)| format!("{}: {}", quoted(name), quoted(value)));
        let (name, context) = (action.map_or("null".to_owned(), quoted), Vec::from_iter(context).join(", "));
        let action =
            format!("{{\"name\": {name}, \"location\": {{\"module\": {module}}}, \"context\": {{{context}}}}}");
        format!("[[{from}, {{}}], {action}, [{to}, {{}}]]")
    };
    let steps = (FIRST_NUMBER..).zip(&document.states).skip(1);
    let mut edges = Vec::from_iter(steps.map(|(to, it)| edge(to - 1, to, it.action.as_deref(), &it.parameters)));
    edges.extend(document.loops_to.map(|to| edge(states.len(), to, document.loop_action.as_deref(), &[])));
    let nodes = Vec::from_iter((FIRST_NUMBER..).zip(states).map(|(number, state)| format!("[{number}, {state}]")));
    let graph = format!("{{\"state\": {},\n\"action\": {}}}", list(&nodes), list(&edges));
    format!("{{\"vars\": {}, \"counterexample\": {graph}}}\n", names(document))
}

fn tlc_text(text: &str, document: &Document) -> Result<String, TraceError> {
    let mut kept = document.cause.as_ref().map(|(_, error)| format!("Error: {error}.\n\n")).unwrap_or_default();
    for (number, state) in (document.first_number..).zip(&document.states) {
        let action = state.action.as_deref().unwrap_or("Initial predicate");
        let _ = match document.name() {
            _ if number > FIRST_NUMBER && state.action.is_none() => writeln!(kept, "State {number}:"),
            "" => writeln!(kept, "State {number}: <{action}>"),
            module => writeln!(kept, "State {number}: <{action} line 0 of module {module}>"),
        };
        for (name, value) in &tla::read_state(text, state.at)?.0 {
            let value = if name == toolbox::ACTION { "<<>>".to_owned() } else { tla_value(value) };
            let _ = writeln!(kept, "/\\ {name} = {value}");
        }
        kept.push('\n');
    }
    let next = document.first_number + document.states.len();
    let _ = match (document.loops_to, &document.loop_action) {
        _ if document.ends_stuttering => writeln!(kept, "State {next}: Stuttering"),
        (Some(number), Some(action)) => writeln!(kept, "Back to state {number}: <{action}>"),
        (Some(number), None) => writeln!(kept, "Back to state {number}"),
        (None, _) if document.is_cut_off => Ok(()),
        (None, _) => writeln!(kept, "{OMITTED}"),
    };
    Ok(kept)
}

fn toolbox(text: &str, document: &Document) -> Result<String, TraceError> {
    let record = |position: Option<usize>, action: Option<&str>, mut fields: Fields<'_>| {
        let location = format!("a line of module {}", document.name());
        let mut step = vec![("location".into(), Expression::Text(location.into()))];
        step.extend(position.map(|number| ("position".into(), Expression::Number(number.to_string().into()))));
        step.extend(action.map(|name| ("name".into(), Expression::Text(name.to_owned().into()))));
        fields.retain(|(name, _)| name != toolbox::ACTION);
        fields.insert(0, (toolbox::ACTION.into(), Expression::Record(step)));
        tla_value(&Expression::Record(fields))
    };
    let mut records = Vec::new();
    for (number, state) in (document.first_number..).zip(&document.states) {
        // A position marks the sequence as a counterexample.
        let position = (document.status == Status::Violation).then_some(number);
        records.push(record(position, state.action.as_deref(), tla::read_record(text, state.at)?));
    }
    records.extend(document.loops_to.map(|number| record(Some(number), document.loop_action.as_deref(), Vec::new())));
    Ok(format!("<<{}>>\n", records.join(",\n")))
}

/// A value that `tla` has read. A model value becomes a string, which is shown alike.
fn tla_value(value: &Expression<'_>) -> String {
    let joined = |items: &[Expression<'_>]| Vec::from_iter(items.iter().map(tla_value)).join(", ");
    match value {
        Expression::Bool(is) => if *is { "TRUE" } else { "FALSE" }.to_owned(),
        Expression::Text(text) => {
            format!("\"{}\"", text.replace('\\', r"\\").replace('"', "\\\"").replace('\n', r"\n").replace('\r', r"\r"))
        }
        Expression::List(items) => format!("<<{}>>", joined(items)),
        Expression::Set(items) => format!("{{{}}}", joined(items)),
        Expression::Record(fields) => {
            let fields = fields.iter().map(|(name, value)| format!("{name} |-> {}", tla_value(value)));
            format!("[{}]", Vec::from_iter(fields).join(", "))
        }
        Expression::Map(pairs) => {
            let pairs = pairs.iter().map(|(key, value)| format!("{} :> {}", tla_value(key), tla_value(value)));
            format!("({})", Vec::from_iter(pairs).join(" @@ "))
        }
        number_or_interval => number_or_interval.to_string(),
    }
}
