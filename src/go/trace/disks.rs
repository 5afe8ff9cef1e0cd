//! Traces a snapshot that does not fit the log to the save that has parted the two.

use super::Trace;
use crate::facts::{Event, Fact, History, select};

/// The save since which a server's disk lacks its newest snapshot.
pub fn torn_save(history: History<'_>, node: usize) -> Option<Trace> {
    let mut saves = select!(history.of(node), Fact::Disk { is_torn, newest } => (*is_torn, *newest));
    let (save, (is_torn, newest)) = saves.next_back()?;
    is_torn.then(|| Trace::to(save, format!("saves its log without the service’s snapshot of index {newest}")))
}

/// A server's last restart, unless its service has received anything since.
pub fn fresh_restart(history: History<'_>, node: usize) -> Option<&Event> {
    let is_served = history.latest(node).any(|it| matches!(it.fact, Fact::Apply { .. } | Fact::Install { .. }));
    let starts = history.of(node).filter(|it| matches!(it.fact, Fact::Start { .. }));
    starts.skip(1).last().filter(|_| !is_served)
}

/// `None` unless a server has just come back from such a disk.
pub fn torn_restart(history: History<'_>, node: usize) -> Option<Trace> {
    let restart = fresh_restart(history, node)?;
    Some(torn_save(history.before(restart), node)?.with(restart, "restarts from that state"))
}
