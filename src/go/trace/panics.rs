//! Traces a panic. Its line is known, and the commonest bad index there comes from nextIndex.

use super::Trace;
use crate::facts::{Cursor, Fact, History, Stack, select};
use crate::sources::Sources;

/// The facts of the step that has panicked are lost with its node.
pub fn panic(history: History<'_>, sources: &Sources, node: usize, line: Stack) -> Trace {
    let is_beyond = |then: History<'_>, next: i64| then.last_index(node).is_some_and(|last| next > last + 1);
    let mut moves = (0..history.servers).filter_map(|peer| history.moves(node, Cursor::NextIndex, peer).next());
    let found = moves.find(|(_, it)| {
        history.has_logs() && is_beyond(history, it.to) && line.0.iter().any(|frame| sources.has_used(frame, &it.name))
    });
    let trace = Trace { line, steps: Vec::new() };
    let Some((event, it)) = found else { return trace };
    let set = format!("sets {}[{}] to {}", it.name, it.peer, it.to);
    if is_beyond(history.up_to(event), it.to) {
        return trace.with_code(event, &event.at, set + ", beyond its log");
    }
    let mut changes = select!(history.since(event).of(node), Fact::Log { .. } => ());
    let Some((cut, ())) = changes.find(|(cut, ())| is_beyond(history.up_to(cut), it.to)) else { return trace };
    let term = history.term(node);
    let trace = match history.election(term).filter(|election| election.when.node == node) {
        Some(election) if election.when.frame > cut.when.frame => trace.with_code(
            election,
            &election.at,
            format!("becomes leader of term {term}, and keeps that {}", it.name),
        ),
        Some(_) => return trace.with_code(cut, &cut.at, "cuts its log below that as the leader").with(event, set),
        None => return trace.with(cut, "cuts its log below that as a follower").with(event, set),
    };
    trace.with(cut, "cuts its log below that").with(event, set)
}
