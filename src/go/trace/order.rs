//! Traces a message that has come out of order on the apply channel.

use super::Trace;
use crate::facts::{Cursor, Event, Fact, History, Move, select};

pub fn misplaced(history: History<'_>, property: &str) -> Option<Trace> {
    let last_frame = history.events.last()?.when.frame;
    history.all().enumerate().filter(|(_, it)| it.when.frame == last_frame).find_map(|(position, send)| {
        // These facts are written as they happen, so their order within the frame counts.
        let before = History { events: &history.events[..position], ..history };
        match &send.fact {
            Fact::Install { index, fits: false, .. } if property == "snapshots_agree" => {
                Some(Trace::to(send, format!("sends a snapshot for index {index} with other data")))
            }
            Fact::Misplaced { check, index, next } if check == property => Some(of_send(before, send, *index, *next)),
            _ => None,
        }
    })
}

fn of_send(before: History<'_>, send: &Event, index: i64, next: i64) -> Trace {
    let node = send.when.node;
    let sends = format!("sends index {index}, when index {next} is next");
    let previous = before.latest(node).find(|it| matches!(it.fact, Fact::Apply { .. } | Fact::Install { .. }));
    if let Some(install @ Event { fact: Fact::Install { index: end, applied, .. }, .. }) = previous
        && end < applied
        && index > next
    {
        let text = format!("sends a snapshot of index {end} after index {applied}");
        return Trace::to(install, text).with_code(send, &send.at, sends);
    }
    let set = |it: &Move| format!("moves {} from {} to {}", it.name, it.from, it.to);
    let has_own_cursor = before.moves(node, Cursor::LastApplied, node).next().is_some();
    let cursor = if has_own_cursor { Cursor::LastApplied } else { Cursor::CommitIndex };
    let rewind = before.moves(node, cursor, node).find(|(_, it)| it.to < it.from);
    if let Some((event, it)) = rewind.filter(|(_, it)| index < next && it.to + 1 == index) {
        return Trace::to(event, set(it)).with_code(send, &send.at, sends);
    }
    let mut trace = Trace::to(send, sends);
    let mut moves = before.moves(node, Cursor::LastApplied, node);
    if let Some((event, it)) = moves.find(|(_, it)| index > next && it.from < next && next <= it.to) {
        trace = trace.with_code(event, &event.at, set(it));
    }
    let first = select!(before.latest(node), Fact::Apply { index: it, .. } if *it == index => ()).next();
    match (previous, first) {
        (Some(install @ Event { fact: Fact::Install { index, .. }, .. }), _) => {
            trace.with_code(install, &install.at, format!("has sent a snapshot of index {index}"))
        }
        (_, Some((first, ()))) => trace.with_code(first, &first.at, format!("has already sent index {index}")),
        _ => trace,
    }
}
