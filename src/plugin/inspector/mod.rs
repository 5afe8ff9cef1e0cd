//! Finds the source lines of a JavaScript plug-in's steps, and the fields that its properties read.
//!
//! An explanation replays a step or a check, and `calls` records the request. It is repeated in a separate guest whose
//! prelude has an extension: `lines.js`, on a copy of the source with `probes`, or `reads.js`. Those guests start on
//! demand and end with the explanation, so runs and searches never see them.

pub mod calls;
pub mod comparisons;
mod probes;
pub mod tokens;

use std::sync::Arc;

use consensus_lab_api::inspector::{FieldRead, Inspector, LINE_KINDS, SourceFile, TracedLine};
use serde::Deserialize;
use serde::de::DeserializeOwned;

use crate::description::Text;
use crate::failure::FailureKind;
use crate::guest::{Guest, Program};
use crate::plugin::{Outcome, Plugin};
use crate::values::Inputs;
use crate::wire::{self, Stepped, quoted};
use calls::Call;

const LINES: &str = include_str!("lines.js");
const READS: &str = include_str!("reads.js");
/// A traced step is known to end, and `lines.js` bounds its own work.
const LINES_FUEL_PERCENT: u32 = 2_000;
/// A property may loop forever on a varied state.
const READS_FUEL_PERCENT: u32 = 400;
/// Only the last observations are varied, up to this number and size.
const OBSERVATIONS_MAX: usize = 200;
const OBSERVATIONS_BYTES_MAX: usize = 256 << 10;
/// More than `reads.js` needs to use up its budget.
const RESUMPTIONS_MAX: usize = 100;

pub fn inspect(plugin: &Arc<Plugin>) -> Option<Box<dyn Inspector>> {
    let program = plugin.program();
    // An editor takes a lone carriage return for the end of a line too.
    let source = program.source.as_ref()?.replace("\r\n", "\n").replace('\r', "\n");
    let extended = |source: Option<&str>, extension, fuel_percent| Extended {
        program: source.map(|source| Program { source: Some(source.into()), extension, ..Program::clone(&program) }),
        guest: None,
        fuel_percent,
        slots: Vec::new(),
    };
    Some(Box::new(ScriptInspector {
        plugin: Arc::clone(plugin),
        probed: extended(probes::insert(&source, program.map.as_deref()).as_deref(), LINES, LINES_FUEL_PERCENT),
        unprobed: extended(Some(&source), LINES, LINES_FUEL_PERCENT),
        reader: extended(Some(&source), READS, READS_FUEL_PERCENT),
        file: Arc::new(SourceFile { name: None, text: source }),
    }))
}

/// A copy of the plug-in with an extension.
struct Extended {
    /// `None` if it cannot start.
    program: Option<Program>,
    guest: Option<Box<dyn Guest>>,
    fuel_percent: u32,
    /// For the memory kind of state: the hash of the inputs of the node in each slot.
    slots: Vec<u64>,
}

impl Extended {
    fn call(&mut self, request: &str) -> Option<String> {
        if self.guest.is_none() {
            let program = self.program.take()?;
            self.guest = Some(program.start().ok()?);
            self.program = Some(program);
        }
        let answer = self.guest.as_mut()?.call(request, self.fuel_percent).ok();
        if answer.is_none() {
            self.guest = None;
            self.slots.clear();
        }
        answer
    }

    fn ask<T: DeserializeOwned>(&mut self, request: &str) -> Option<T> {
        wire::parse(&self.call(request)?).ok()
    }

    /// Gives a node all but the last of these inputs, and returns the request for the last.
    fn prepare(&mut self, inputs: &Inputs) -> Option<String> {
        let earlier = || inputs.iter().skip(1);
        let missing = Vec::from_iter(earlier().take_while(|input| !self.slots.contains(&input.hash)));
        let held = earlier().find_map(|input| self.slots.iter().position(|hash| *hash == input.hash));
        let slot = held.unwrap_or(self.slots.len());
        self.slots.resize(self.slots.len().max(slot + 1), 0);
        self.slots[slot] = inputs.hash();
        let request = |fields: &str| format!(r#"{{"slot":{slot},{fields}}}"#);
        for input in missing.into_iter().rev() {
            self.call(&request(&input.fields))?;
        }
        Some(request(&inputs.iter().next()?.fields))
    }

    /// The lines of a step, if it has the same outcome here as in the run.
    fn trace(&mut self, request: &str, outcome: &Outcome<Stepped>) -> Option<Vec<Line>> {
        if outcome.as_ref().is_err_and(|failure| failure.kind != FailureKind::Exception) {
            return None;
        }
        // Warnings follow the answer on lines of their own.
        let traced = wire::parse::<Stepped>(self.call(&format!("trace {request}"))?.lines().next()?);
        let is_same = match (&traced, outcome) {
            (Ok(traced), Ok(stepped)) => *traced == **stepped,
            (Err(traced), Err(failure)) => traced.message == failure.message,
            _ => false,
        };
        if is_same { self.ask("lines") } else { None }
    }
}

#[derive(Deserialize)]
struct Line {
    line: u32,
    kind: String,
    text: Text,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Reads {
    is_done: bool,
    fields: Vec<Field>,
}

#[derive(Deserialize)]
struct Field {
    field: Text,
    title: Text,
    column: Option<usize>,
    nodes: Vec<String>,
}

struct ScriptInspector {
    plugin: Arc<Plugin>,
    probed: Extended,
    /// Names the handler of a step that cannot be traced.
    unprobed: Extended,
    reader: Extended,
    /// The code that runs.
    file: Arc<SourceFile>,
}

impl ScriptInspector {
    fn lines_of(&mut self, call: Call) -> Option<Vec<Line>> {
        let (traced, request) = match call {
            Call::Step(request) => (self.probed.trace(&request, &self.plugin.step_value(&request)), request),
            Call::MemoryStep(inputs) => {
                let outcome = self.plugin.step_memory(&inputs);
                let traced = self.probed.prepare(&inputs).and_then(|request| self.probed.trace(&request, &outcome));
                (traced, format!("{{{}}}", inputs.iter().next()?.fields))
            }
            Call::Observation { .. } | Call::Check { .. } | Call::Show(_) => return None,
        };
        traced.or_else(|| self.unprobed.ask(&format!("handler {request}")))
    }
}

/// `None` if the property is not a function of the plug-in.
fn reads_request(calls: &[Call]) -> Option<String> {
    let Call::Check { request, states } = calls.last()? else { return None };
    let mut events = Vec::new();
    let mut bytes = 0;
    let mut first_history = "null";
    for call in calls.iter().rev() {
        if let Call::Observation { history, event } = call
            && events.len() < OBSERVATIONS_MAX
            && bytes < OBSERVATIONS_BYTES_MAX
        {
            events.push(event.as_str());
            bytes += event.len();
            first_history = history.as_deref().unwrap_or("null");
        }
    }
    events.reverse();
    let events = events.join(",");
    Some(format!(r#"reads {{"check":{request},"states":{states},"history":{first_history},"events":[{events}]}}"#))
}

impl Inspector for ScriptInspector {
    fn lines(&mut self, take: &mut dyn FnMut()) -> Vec<TracedLine> {
        let checked = |Line { line, kind, text }| {
            Some(TracedLine { line, kind: LINE_KINDS.into_iter().find(|it| *it == kind)?, text: text.0 })
        };
        calls::made_by(take).into_iter().filter_map(|call| self.lines_of(call)).flatten().filter_map(checked).collect()
    }

    fn reads(&mut self, check: &mut dyn FnMut()) -> Vec<FieldRead> {
        let Some(first) = reads_request(&calls::made_by(check)) else { return Vec::new() };
        let mut fields = Vec::new();
        // Each answer has what is established so far, which stands if a later call fails.
        for request in std::iter::once(first.as_str()).chain(["resume"; RESUMPTIONS_MAX]) {
            let Some(reads) = self.reader.ask::<Reads>(request) else { break };
            fields = reads.fields;
            if reads.is_done {
                break;
            }
        }
        let read = |Field { field, title, column, nodes }| FieldRead { field: field.0, title: title.0, column, nodes };
        fields.into_iter().map(read).collect()
    }

    fn field_text(&mut self, field: &str, observe: &mut dyn FnMut()) -> Option<String> {
        let Call::Observation { event, .. } = calls::made_by(observe).pop()? else { return None };
        let request = format!(r#"text {{"field":{},"event":{event}}}"#, quoted(field));
        let text: Text = self.probed.ask(&request).or_else(|| self.unprobed.ask(&request))?;
        Some(text.0)
    }

    fn keyed_text(&mut self, column: usize, show: &mut dyn FnMut()) -> Option<String> {
        let Call::Show(request) = calls::made_by(show).pop()? else { return None };
        let text: Text = self.unprobed.ask(&format!(r#"keyed {{"column":{column},"show":{request}}}"#))?;
        Some(text.0)
    }

    fn origin(&self, line: u32) -> Option<(Arc<SourceFile>, u32)> {
        match &self.plugin.program().map {
            Some(map) => map.origin(line).filter(|_| !map.is_of_package(line)),
            None => Some((Arc::clone(&self.file), line)),
        }
    }
}
