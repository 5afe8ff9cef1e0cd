//! Traces a message that has come out of order on the apply channel.

use super::{Trace, disks, senders};
use crate::facts::{Cursor, Event, Fact, History, Move, Slot, select};

pub fn misplaced(history: History<'_>, property: &str) -> Option<Trace> {
    let last_frame = history.events.last()?.when.frame;
    history.all().enumerate().filter(|(_, it)| it.when.frame == last_frame).find_map(|(position, send)| {
        // These facts are written as they happen, so their order within the frame counts.
        let before = History { events: &history.events[..position], ..history };
        match &send.fact {
            Fact::Install { index, fits: false, .. } if property == "snapshots_agree" => {
                let cause =
                    senders::false_snapshot(before, *index).or_else(|| disks::torn_restart(before, send.when.node));
                Some(Trace::shows_at(send, format!("sends a snapshot for index {index} with other data")).unless(cause))
            }
            Fact::Misplaced { check, index, next } if check == property => {
                Some(of_send(history, before, send, *index, *next))
            }
            _ => None,
        }
    })
}

/// Whether a cursor may have fallen only because it counts from a snapshot that this step has taken.
fn may_be_relative(history: History<'_>, event: &Event, fall: &Move) -> bool {
    let covered = |then: History<'_>| {
        select!(then.latest(event.when.node), Fact::Log { first, .. } => first - 1).next().map_or(0, |(_, it)| it)
    };
    let advance = covered(history.up_to(event)) - covered(history.before(event));
    advance > 0 && fall.index() == (fall.from + fall.offset - advance).max(0)
}

/// `history` also has the rest of the send's frame, at whose end the log is reported.
fn of_send(history: History<'_>, before: History<'_>, send: &Event, index: i64, next: i64) -> Trace {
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
    if index > next
        && let Some(cause) = disks::torn_restart(before, node)
    {
        return cause.with(send, sends);
    }
    let set = |it: &Move| format!("moves {} from {} to {}", it.name, it.from, it.to);
    let has_own_cursor = before.moves(node, Cursor::LastApplied, node).next().is_some();
    let cursor = if has_own_cursor { Cursor::LastApplied } else { Cursor::CommitIndex };
    let rewind =
        before.moves(node, cursor, node).find(|(event, it)| it.to < it.from && !may_be_relative(history, event, it));
    if let Some((event, it)) = rewind.filter(|(_, it)| index < next && it.index() + 1 == index) {
        return Trace::to(event, set(it)).with_code(send, &send.at, sends);
    }
    let mut moves = before.moves(node, Cursor::LastApplied, node);
    let skip = moves.find(|(_, it)| index > next && it.from + it.offset < next && next <= it.index());
    // The jump is sound if the snapshot is sent first, so it establishes nothing.
    if let Some((event, it)) = skip.filter(|(_, it)| it.index() + 1 == index)
        && matches!(history.slot(node, it.index()), Slot::Compacted)
    {
        let text = set(it) + " for a snapshot that its service has not received";
        return Trace::shows_at(send, sends).with_code(event, &event.at, text);
    }
    // The lab does not see which lines of Make decide where the applies go on.
    if let Some(restart) = disks::fresh_restart(before, node) {
        let text = format!("restarts with a service that is at index {}", next - 1);
        return Trace::near(restart, text).with(send, sends);
    }
    let mut trace = Trace::shows_at(send, sends);
    if let Some((event, it)) = skip {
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
