//! Settles the indices that one node's adapter can only guess, by the facts of the whole run.

use std::collections::{BTreeMap, BTreeSet};

use crate::facts::{Event, Fact, History, Slot, select};

/// The guessed indices of logs are right if an apply has confirmed such a guess, and none has contradicted one.
pub fn logs(events: &mut [Event]) {
    let history = History { events, servers: 0 };
    let mut is_confirmed = false;
    for (apply, (index, command)) in select!(history.all(), Fact::Apply { index, command } => (*index, command)) {
        let then = history.before(apply);
        let mut logs = select!(then.latest(apply.when.node), Fact::Log { is_aligned, .. } => *is_aligned);
        if let Some((_, false)) = logs.next()
            && let Slot::Filled(_, entry) = then.slot(apply.when.node, index)
        {
            if entry.command != *command {
                return;
            }
            is_confirmed = true;
        }
    }
    for event in events {
        if let Fact::Log { is_aligned, .. } = &mut event.fact {
            *is_aligned |= is_confirmed;
        }
    }
}

/// A request may count from 0 or from a snapshot, or have a field that the adapter does not recognise.
pub fn requests(events: &mut [Event]) {
    let mut indices: BTreeMap<(usize, i64, String), BTreeSet<i64>> = BTreeMap::new();
    for event in events {
        match &mut event.fact {
            Fact::Entry(it) => {
                indices.entry((event.when.node, it.term, it.command.clone())).or_default().insert(it.index);
            }
            Fact::Reply(it) if it.count > 0 => {
                let known = indices.get(&(it.peer, it.first_term, it.first_command.clone()));
                if let Some(index) = known.filter(|all| all.len() == 1).and_then(BTreeSet::first) {
                    it.is_inferred = it.previous != index - 1;
                    it.previous = index - 1;
                }
            }
            _ => {}
        }
    }
}
