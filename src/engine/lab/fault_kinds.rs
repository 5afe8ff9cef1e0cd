//! The kinds of faults that searches inject, and which of them a protocol claims to tolerate. Every random driver asks
//! here, so none raises an alarm with a fault that another would leave out.

use crate::check::Budget;
use crate::info::ProtocolInfo;
use crate::network::SimRng;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    /// A request of the protocol's workload, with its retries.
    Request,
    /// Any other request, such as a membership change or a forged message.
    Command,
    Crash,
    CrashMany,
    Pause,
    Leave,
    Spawn,
    Cut,
    CutOneWay,
    Isolate,
    /// A node sends but does not receive.
    Deafen,
    Partition,
    /// Undoes all faults of nodes and links.
    Heal,
    Drop,
    /// Drops most of the messages of one kind that are in flight.
    DropMany,
    Delay,
    Duplicate,
    /// Drops all later messages of one kind on some links.
    Filter,
    Timeout,
}

/// Each fault with its weight in timed runs, the word by which a workload or a `chaos` line names it, and the budgets
/// that stand for it in a walk. One without a word may be outside any fault model, so it is injected only where a
/// comparison with the fix can show that it is tolerated.
const KINDS: [(Fault, usize, Option<&str>, &[Budget]); 19] = [
    (Fault::Request, 5, Some("request"), &[Budget::Requests]),
    (Fault::Command, 4, None, &[]),
    (Fault::Crash, 3, Some("crash"), &[Budget::Crashes, Budget::Restarts]),
    (Fault::CrashMany, 1, Some("crash"), &[]),
    (Fault::Pause, 1, Some("pause"), &[]),
    (Fault::Leave, 1, None, &[]),
    (Fault::Spawn, 2, None, &[]),
    (Fault::Cut, 2, Some("cut"), &[Budget::Links]),
    (Fault::CutOneWay, 1, Some("cut"), &[]),
    (Fault::Isolate, 2, Some("partition"), &[]),
    (Fault::Deafen, 1, Some("partition"), &[]),
    (Fault::Partition, 1, Some("partition"), &[]),
    (Fault::Heal, 3, Some("heal"), &[]),
    (Fault::Drop, 3, Some("drop"), &[]),
    (Fault::DropMany, 2, Some("drop"), &[]),
    (Fault::Delay, 2, Some("delay"), &[]),
    (Fault::Duplicate, 1, Some("duplicate"), &[Budget::Duplicates]),
    (Fault::Filter, 1, None, &[]),
    (Fault::Timeout, 2, Some("force"), &[Budget::Timers]),
];

/// The actions that take a timer out of step with real time, each with what it does. The simulator itself refuses the
/// first two for a timer that a timing assumption covers.
const UNTIMELY: [(&str, &str); 4] = [
    ("force", "a timer that fires early"),
    ("hold", "a timer that is held back"),
    ("pause", "a paused clock"),
    ("clock", "a clock that drifts"),
];

impl Fault {
    pub fn needs_message(self) -> bool {
        matches!(self, Self::Drop | Self::DropMany | Self::Delay | Self::Duplicate | Self::Filter)
    }
}

fn drift_percent(info: &ProtocolInfo) -> Option<u8> {
    info.loaded.as_ref()?.drift_percent()
}

/// Whether the faults with this word are within the protocol's timing assumption, if it has one.
pub fn is_timely(info: &ProtocolInfo, word: &str) -> bool {
    drift_percent(info).is_none() || UNTIMELY[2..].iter().all(|(untimely, _)| *untimely != word)
}

/// Whether the protocol claims to tolerate the faults with this word.
pub fn tolerates(info: &ProtocolInfo, word: &str) -> bool {
    is_timely(info, word) && !info.workload.excluded_faults.contains(&word)
}

/// Whether it tolerates any number of these steps.
pub fn tolerates_budget(info: &ProtocolInfo, budget: Budget) -> bool {
    KINDS.iter().any(|(_, _, word, budgets)| budgets.contains(&budget) && word.is_some_and(|it| tolerates(info, it)))
}

/// The faults of timed runs, with their weights.
pub fn weighted(info: &ProtocolInfo, has_fix: bool) -> Vec<(Fault, usize)> {
    let is_allowed = |word| tolerates(info, word) || (has_fix && is_timely(info, word));
    KINDS.iter().filter(|kind| kind.2.map_or(has_fix, is_allowed)).map(|kind| (kind.0, kind.1)).collect()
}

/// Actions that make each clock as fast or as slow as the timing assumption allows.
pub fn drifting_clocks<'a>(info: &ProtocolInfo, nodes: impl Iterator<Item = &'a str>, rng: &mut SimRng) -> Vec<String> {
    let Some(drift) = drift_percent(info).filter(|drift| *drift > 0).map(u64::from) else { return Vec::new() };
    nodes.map(|node| format!("clock {node} {}%", 100 - drift + 2 * drift * rng.between(0, 1))).collect()
}

/// A sentence on what the steps of a shrunk counterexample need of timers and clocks, if anything.
pub fn timing_note(info: &ProtocolInfo, steps: &[&str]) -> Option<String> {
    let first = |(word, what): &(&str, &str)| {
        steps.iter().find(|step| step.split(' ').next() == Some(word)).map(|step| format!("{what} (“{step}”)"))
    };
    let needs: Vec<String> = UNTIMELY.iter().filter_map(first).collect();
    let advice = match (&info.loaded, drift_percent(info)) {
        (None, _) => "",
        (_, None) => " If the protocol is safe only while timers keep their order, declare that with “timing”.",
        _ => " That is within the declared timing assumption.",
    };
    (!needs.is_empty()).then(|| format!("Timing: the counterexample uses {}.{advice}", needs.join(" and ")))
}
