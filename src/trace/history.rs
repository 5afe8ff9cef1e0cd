//! A Jepsen history as a trace: a state for each entry, a row for each process, and the calls of the Clients view.

use std::collections::BTreeMap;

use consensus_lab_api::view::ClientCall;
use consensus_lab_history::{Call, EntryKind, History, Judgement};

use super::table::{CellValue, CheckedProperty, Trace, TraceColumn, TraceState, Violation};
use super::{ROWS_MAX, STATES_MAX, TraceError};

const COLUMNS: [(&str, &str); 2] = [("Operation", "What the process invoked last."), ("Result", "How it completed.")];
/// The nominal duration of a state.
const STATE_MS: f64 = 1_000.0;

pub fn read(text: &str) -> Result<Trace, TraceError> {
    let at = |line: usize, message: String| TraceError { message, line: line as u32, column: 1 };
    let history = History::read(text).and_then(|history| history.check_model().map(|()| history));
    let history = history.map_err(|error| {
        let (line, message) = (error.line().unwrap_or(1), error.to_string());
        let reason = message.strip_prefix(&format!("Line {line}: ")).unwrap_or(&message);
        at(line, capitalized(reason))
    })?;
    if let Some(event) = history.events.get(STATES_MAX - 1) {
        let advice = "The command “consensus-lab linearizability” checks longer ones.";
        return Err(at(
            event.line,
            format!("Only histories of fewer than {STATES_MAX} entries can be shown. {advice}"),
        ));
    }
    let mut trace = table(&history).map_err(|message| at(1, message))?;
    trace.calls = history.calls.iter().map(client_call).collect();
    judge(&history, &mut trace);
    trace.kept = history.kept;
    Ok(trace)
}

fn capitalized(text: &str) -> String {
    let mut chars = text.chars();
    chars.next().map(|first| first.to_ascii_uppercase()).into_iter().chain(chars).collect()
}

fn client(call: &Call) -> String {
    format!("process {}", call.process)
}

fn result(call: &Call) -> String {
    let outcome = match call.outcome {
        EntryKind::Ok => return call.response(),
        EntryKind::Fail => "failed",
        _ => "outcome unknown",
    };
    format!("{outcome} {}", call.response()).trim_end().to_owned()
}

/// State 0 is empty, and the event with index `i` leads to state `i + 1`.
fn table(history: &History) -> Result<Trace, String> {
    let mut rows: BTreeMap<&str, usize> = BTreeMap::new();
    let mut names = Vec::new();
    for call in &history.calls {
        rows.entry(&call.process).or_insert_with(|| {
            names.push(client(call));
            names.len() - 1
        });
    }
    // Jepsen replaces a process after each timeout, so there can be thousands.
    let shares_row = names.len() > ROWS_MAX;
    if shares_row {
        (rows, names) = (BTreeMap::new(), vec!["all processes".to_owned()]);
    }
    let columns = COLUMNS.map(|(title, help)| TraceColumn { title: title.to_owned(), help: help.to_owned() });
    let about = format!("A client history of {} operations.", history.calls.len());
    let mut trace = Trace::new("Client history".to_owned(), columns.into(), names);
    if shares_row {
        trace.notices.push(format!("There are more than {ROWS_MAX} processes, so they share one row."));
    }
    trace.add_state(TraceState { sentence: about, ..TraceState::default() })?;
    for (index, event) in history.events.iter().enumerate() {
        let line = event.line;
        let call = match &event.call {
            Ok(call) => &history.calls[*call],
            Err(fault) => {
                let sentence = format!("Nemesis: {fault} (line {line}).");
                trace.add_state(TraceState { sentence, mark: "fault", ..TraceState::default() })?;
                continue;
            }
        };
        let (process, request, row) = (&call.process, call.request(), rows.get(&*call.process).copied().unwrap_or(0));
        let result = if index == call.invoked { "pending".to_owned() } else { result(call) };
        let sentence = match index == call.invoked {
            true => format!("Process {process} invokes {request} (line {line})."),
            false => format!("Process {process} completes {request}: {result} (line {line})."),
        };
        trace.add_state(TraceState { sentence, row: Some(row as u16), ..TraceState::default() })?;
        trace.put(row, 0, CellValue::word(request))?;
        trace.put(row, 1, CellValue::word(result))?;
    }
    Ok(trace)
}

fn client_call(call: &Call) -> ClientCall {
    let status = match call.outcome {
        EntryKind::Ok => "done",
        EntryKind::Fail => "refused",
        EntryKind::Info => "unknown",
        _ => "open",
    };
    let (asked_frame, answered_frame) = (call.invoked + 1, call.completed.map(|event| event + 1));
    ClientCall {
        client: Some(client(call)),
        words: call.request(),
        asked_frame,
        asked_ms: asked_frame as f64 * STATE_MS,
        answered_frame,
        answered_ms: answered_frame.map(|frame| frame as f64 * STATE_MS),
        answer: call.response(),
        status,
        ..ClientCall::default()
    }
}

fn judge(history: &History, trace: &mut Trace) {
    let found = history.linearize();
    trace.doubt = history.doubt(found.judgement);
    let violation = match found.judgement {
        Judgement::Broken(event) if trace.doubt.is_none() => {
            let (line, moment) = (history.events[event].line, event + 1);
            trace.calls.iter_mut().for_each(|call| call.fits = call.answered_frame != Some(moment));
            let message = format!("Not linearizable: no order explains the answer of line {line}.");
            let state = &mut trace.moments[moment];
            state.mark = "failure";
            Some(Violation { moment, message, cells: state.row.map(|row| (row, 1)).into_iter().collect() })
        }
        _ => None,
    };
    let is_ordered = !matches!(found.judgement, Judgement::Unchecked(_));
    for (place, index) in (1..).zip(found.order).filter(|_| is_ordered) {
        trace.calls[index].place = Some(place);
    }
    let help = "Every operation appears to take effect at one instant between its invocation and its completion.";
    trace.properties.push(CheckedProperty { id: "linearizable", title: "Linearizability", help, violation });
}
