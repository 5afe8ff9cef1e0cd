//! Proves the usual violations without a search, however many calls overlap: a response shows a value that was never
//! written, that had been replaced, or that another update has consumed.

use super::call::{Call, Demand, Sequential, Time};

/// Whether no order of the calls can provide the state that `suspect`, which is one of them, needs. `start` is the label
/// of the initial state.
pub fn is_stale<O: Sequential>(calls: &[&Call<O>], start: u64, suspect: &Call<O>) -> bool {
    let demand = Demand::of(&mut calls.iter().copied().filter(|call| call.needs().is_none() || call.sets().is_none()));
    let Some(needed) = suspect.needs().filter(|_| !demand.has_unknown_effect) else { return false };
    let is_source = |label| demand.may_become(label, needed);
    let mut sources = usize::from(is_source(start));
    let mut consumers = 0;
    // The value was written by the first of these times, seen by the second, and absent after the third.
    let mut written: Time = 0;
    let mut seen = Time::MAX;
    let mut absent = 0;
    for call in calls {
        if call.sets().is_some_and(is_source) && call.group <= suspect.deadline {
            sources += 1;
            written = written.max(call.deadline);
        }
        if !call.is_answered() || call.deadline > suspect.deadline {
            continue;
        }
        if call.needs() == Some(needed) {
            seen = seen.min(call.deadline);
            consumers += usize::from(call.sets().is_some());
        }
        if call.deadline < suspect.group && call.sets().or(call.needs()).is_some_and(|label| !is_source(label)) {
            absent = absent.max(call.group);
        }
    }
    sources < consumers.max(1) || written < absent || (sources == 1 && seen < absent)
}
