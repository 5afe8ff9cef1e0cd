//! Traces a panic. Its own line is only where it shows, and the commonest bad index there comes from nextIndex.

use super::{Trace, disks};
use crate::facts::{Cursor, History, Moment, Stack};
use crate::sources::Sources;

/// The facts of the step that has panicked are lost with its node.
pub fn panic(history: History<'_>, sources: &Sources, end: Moment, line: Stack) -> Trace {
    let node = end.node;
    let is_beyond = |then: History<'_>, next: i64| then.last_index(node).is_some_and(|last| next > last + 1);
    let mut moves = (0..history.servers).filter_map(|peer| history.moves(node, Cursor::NextIndex, peer).next());
    let found = moves.find(|(_, it)| {
        history.has_logs()
            && is_beyond(history, it.index())
            && line.0.iter().any(|frame| sources.has_used(frame, &it.name))
    });
    let at_panic = Trace { line, ..Trace::default() };
    let Some((event, it)) = found else {
        // The panic need not come from such a disk, so it keeps its line.
        return Trace { steps: disks::torn_restart(history, node).unwrap_or_default().steps, ..at_panic };
    };
    let set = format!("sets {}[{}] to {}", it.name, it.peer, it.to);
    let term = history.term(node);
    let Some(election) = history.election(term).filter(|election| election.when.node == node) else {
        // It should not use that number at all.
        return at_panic.with(event, format!("{set}, and no longer leads when it panics"));
    };
    let trace = if event.when.frame < election.when.frame {
        Trace::to(election, format!("becomes leader of term {term}, and keeps that {}", it.name)).with(event, set)
    } else if is_beyond(history.up_to(event), it.index()) {
        Trace::to(event, set + ", beyond its log")
    } else {
        return at_panic.with_code(event, &event.at, set + ", and later cuts its log below that");
    };
    if trace.place().is_none() {
        return Trace { steps: trace.steps, ..at_panic };
    }
    trace.with_step(end, &at_panic.line, "panics in a function that reads it")
}
