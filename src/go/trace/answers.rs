//! Traces an answer that fits no order. Raft's checks have passed, so its log is the true order, and the requests for the
//! disputed key are compared with it. Each written value is unique, and is the label of its command.

use super::Trace;
use crate::facts::{Answer, Ask, Event, Fact, History, label, select};

/// A request that its clerk has finished.
struct Finished<'a> {
    begin: &'a Event,
    ask: &'a Ask,
    end: &'a Event,
    result: &'a str,
    calls: u64,
    /// The last answer of a server to it.
    served: Option<(&'a Event, &'a Answer)>,
}

fn finished(history: History<'_>) -> Vec<Finished<'_>> {
    let mut all = Vec::new();
    for (end, (result, calls)) in select!(history.all(), Fact::Return { answer, calls } => (answer, *calls)) {
        let clerk = end.when.node;
        let earlier = history.of(clerk).take_while(|it| !std::ptr::eq(*it, end));
        if let Some((begin, ask)) = select!(earlier, Fact::Ask(it) => it).last() {
            let meanwhile = history.since(begin).up_to(end).all();
            let served = select!(meanwhile, Fact::Answer(it) if it.clerk == clerk => it).next_back();
            all.push(Finished { begin, ask, end, result, calls, served });
        }
    }
    all
}

pub fn wrong_answer(history: History<'_>) -> Option<Trace> {
    let all = finished(history);
    let disputed = all.last()?;
    let writes = || all.iter().rev().filter(|it| it.ask.key == disputed.ask.key && !it.ask.value.is_empty());
    if let Some(trace) = writes().find_map(|write| misreported(history, write)) {
        return Some(trace);
    }
    let (event, answer) = disputed.served?;
    let node = event.when.node;
    let then = history.up_to(event);
    let text = answers(history, answer);
    if let Some(trace) = repeated(then, node, disputed) {
        return Some(trace.with(event, text));
    }
    if let Some(other) = command_at(then, answer.index).filter(|it| *it != answer.command) {
        // The same request may have been applied at another index, which would justify the answer.
        return Some(for_other_command(event, answer, &text, other).established_if(false));
    }
    for write in writes().filter(|it| it.result == "OK" && it.end.when.frame < disputed.begin.when.frame) {
        let value = &write.ask.value;
        let Some((_, index)) = applies_of(then, value).next() else { continue };
        if index > answer.applied {
            let how = if answer.index == 0 { " without calling Start," } else { "" };
            let text = format!("{text}{how} before it has applied {value} at index {index}");
            let trace = to_answer(event, answer, text).established_if(answer.has_result);
            return Some(trace.with(write.end, format!("has returned OK for {value}")));
        }
        let has_store = then.all().any(|it| matches!(it.fact, Fact::Store { .. }));
        if let Some((apply, index)) = applies_of(then, value).find(|(it, _)| it.when.node == node)
            && has_store
            && stores_of(then, value).all(|(it, _)| it.when.node != node)
        {
            let skipped = format!("gets {value} at index {index} from Raft, and does not change its store");
            return Some(Trace::near(apply, skipped).with(event, text));
        }
    }
    let trace = Trace::near(event, text);
    let mut stores = select!(then.latest(node), Fact::Store { key, item, .. } if *key == disputed.ask.key => item);
    Some(match stores.next() {
        Some((store, item)) => trace.with(store, format!("has last stored {item}")),
        None => trace,
    })
}

fn answers(history: History<'_>, answer: &Answer) -> String {
    format!("answers {} with “{}”", history.name(answer.clerk), answer.fields)
}

/// Either the handler or the goroutine that wakes it has to compare the commands.
fn for_other_command(event: &Event, answer: &Answer, text: &str, other: &str) -> Trace {
    let text = format!("{text}, although another command, {}, has index {}", label(other), answer.index);
    let trace = to_answer(event, answer, text);
    if answer.notified_at.0.is_empty() {
        return trace;
    }
    trace.with_code(event, &answer.notified_at, "has last sent on a channel of its service")
}

/// A helper that has returned just before the handler has usually made the answer.
fn to_answer(event: &Event, answer: &Answer, text: String) -> Trace {
    let trace = Trace::to(event, text);
    if answer.after.0.is_empty() {
        trace
    } else {
        trace.with_code(event, &answer.after, "has just returned from a helper")
    }
}

fn command_at(history: History<'_>, at: i64) -> Option<&str> {
    select!(history.all(), Fact::Apply { index, command } if *index == at => command).next().map(|(_, it)| it.as_str())
}

/// The applies of a written value, each with its index.
fn applies_of<'a>(history: History<'a>, value: &str) -> impl Iterator<Item = (&'a Event, i64)> {
    let applies = select!(history.all(), Fact::Apply { index, command } => (*index, label(command)));
    applies.filter(move |(_, it)| it.1 == value).map(|(event, it)| (event, it.0))
}

/// Whether a text such as `x=a1b12` has a written value, and how often.
fn occurrences(text: &str, value: &str) -> usize {
    text.match_indices(value)
        .filter(|(at, _)| !text[at + value.len()..].starts_with(|c: char| c.is_ascii_digit()))
        .count()
}

/// The changes of a store that a written value has made, each with its index.
fn stores_of<'a>(history: History<'a>, value: &str) -> impl Iterator<Item = (&'a Event, i64)> {
    let stores = select!(history.all(), Fact::Store { index, item, is_loaded: false, .. } => (*index, item));
    stores
        .filter(move |(_, (index, item))| {
            occurrences(item, value) > 0 && command_at(history, *index).is_some_and(|it| label(it) == value)
        })
        .map(|(event, (index, _))| (event, index))
}

/// A write whose result says otherwise than the log does.
fn misreported(history: History<'_>, write: &Finished<'_>) -> Option<Trace> {
    let value = &write.ask.value;
    let (event, answer) = write.served?;
    let text = answers(history, answer);
    if write.result == "ErrVersion" {
        let (store, _) = stores_of(history, value).next()?;
        let trace = match write.calls {
            1 => to_answer(event, answer, text).established_if(false),
            calls => Trace::to(write.end, format!("returns ErrVersion for {value} after {calls} calls")),
        };
        return Some(trace.with(store, format!("stores {value}")));
    }
    let stores = || select!(history.all(), Fact::Store { item, .. } => item);
    if let Some(other) = command_at(history, answer.index).filter(|it| *it != answer.command)
        && write.result == "OK"
        && answer.has_result
        && stores().next().is_some()
        && stores().all(|(_, item)| occurrences(item, value) == 0)
    {
        return Some(for_other_command(event, answer, &text, other));
    }
    // The adapter may not recognise the value in this code's commands.
    let is_written =
        |command: &str| select!(history.all(), Fact::Ask(it) if it.value == label(command) => ()).next().is_some();
    let mut commands =
        select!(history.all(), Fact::Apply { command, .. } | Fact::Answer(Answer { command, .. }) => command);
    if write.result != "OK"
        || !commands.any(|(_, it)| !it.is_empty() && is_written(it))
        || applies_of(history.up_to(write.end), value).next().is_some()
    {
        return None;
    }
    let text = format!("{text}, although no server has applied its {value}");
    Some(if answer.has_result { to_answer(event, answer, text) } else { Trace::near(event, text) })
}

/// A write in the disputed answer that has changed the store twice.
fn repeated(history: History<'_>, node: usize, disputed: &Finished<'_>) -> Option<Trace> {
    let mut values = select!(history.all(), Fact::Ask(it) if !it.value.is_empty() => &it.value);
    values.find_map(|(_, value)| {
        let (first, first_index) =
            stores_of(history, value).next().filter(|_| occurrences(disputed.result, value) > 0)?;
        let is_again = |(event, index): &(&Event, i64)| {
            *index > first_index || matches!(&event.fact, Fact::Store { item, .. } if occurrences(item, value) > 1)
        };
        let (again, index) = stores_of(history, value).filter(is_again).min_by_key(|(it, _)| it.when.node != node)?;
        let text = format!("stores {value} again, at index {index}");
        let then = history.up_to(again);
        let lost = select!(then.since(first).latest(again.when.node), Fact::Unrestored { name } => name).next();
        let mut early =
            select!(then.all(), Fact::Snapshot { index: end, applied } if *end < index && index <= *applied => end);
        let trace = match (early.next().filter(|_| index == first_index), lost) {
            (Some((snapshot, end)), _) => {
                Trace::to(snapshot, format!("calls Snapshot for index {end} after it has applied index {index}"))
                    .with(again, text)
            }
            (_, Some((load, name))) => {
                let lacks = format!("does not get {name} back from a snapshot");
                Trace::shows_at(again, text).with_code(load, &load.at, lacks)
            }
            // The clerk's ids, the table of duplicates or its check may be wrong.
            _ => Trace::shows_at(again, text),
        };
        Some(trace.with(first, format!("stores {value} at index {first_index}")))
    })
}
