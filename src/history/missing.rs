//! Operations whose entry has no field `value`. An encoder may have left out `nil`, `0` or `""`, or the field may have
//! another name, so the value is unknown.
//!
//! A history is checked without whatever such a value could decide. A violation that remains is one for every value.

use super::calls::{Action, Call};
use super::jepsen::EntryKind;

/// The operations on one key, in order of invocation. Each has its index in the history.
pub type Calls<'h> = Vec<(usize, &'h Call)>;

/// For each operation, the one with a missing value on which its result may depend: itself, or an update that it may see.
pub fn dependencies<'h>(calls: &Calls<'h>) -> Vec<Option<&'h Call>> {
    let end = |call: &Call| call.completed.filter(|_| call.outcome == EntryKind::Ok).unwrap_or(usize::MAX);
    // The event by which one of the operations from this index on has surely replaced the value.
    let mut replaced = vec![usize::MAX; calls.len() + 1];
    for (index, (_, call)) in calls.iter().enumerate().rev() {
        let replaces = matches!(call.action, Action::Write(_)) && !call.lacks_value;
        replaced[index] = replaced[index + 1].min(if replaces { end(call) } else { usize::MAX });
    }
    // The updates without a value, each with the event until which it may be seen. Those events only grow.
    let mut updates: Vec<(&Call, usize)> = Vec::new();
    for (_, call) in calls.iter().filter(|(_, call)| call.lacks_value && !matches!(call.action, Action::Read(_))) {
        let until = replaced[calls.partition_point(|(_, other)| other.invoked < end(call))];
        if updates.last().is_none_or(|(_, last)| *last < until) {
            updates.push((call, until));
        }
    }
    let dependency = |call: &'h Call| match call.action {
        Action::Write(_) | Action::Append(_) => None,
        _ if call.lacks_value => Some(call),
        _ => {
            let (update, _) = updates.get(updates.partition_point(|(_, until)| *until < call.invoked))?;
            (update.invoked < end(call)).then_some(*update)
        }
    };
    calls.iter().map(|(_, call)| dependency(call)).collect()
}

/// The operations without the results that may depend on a missing value: such a read is left out, and such a
/// compare-and-set only writes.
pub fn without_dependent_results(calls: &Calls<'_>) -> Vec<(usize, Call)> {
    let mut independent = Vec::new();
    for (&(index, call), dependency) in calls.iter().zip(dependencies(calls)) {
        let mut call = call.clone();
        match (&call.action, dependency) {
            (_, None) => {}
            (Action::Cas(_, to), Some(_)) => call.action = Action::Write(to.clone()),
            _ => continue,
        }
        independent.push((index, call));
    }
    independent
}
