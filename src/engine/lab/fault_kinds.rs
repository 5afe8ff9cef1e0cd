//! The kinds of faults that searches inject, and which of them a protocol claims to tolerate. Every random driver asks
//! here, so none raises an alarm with a fault that another would leave out.

use crate::check::Budget;
use crate::info::ProtocolInfo;
use crate::network::SimRng;

/// A request of the protocol's workload, with its retries.
pub const REQUEST: &str = "{request}";
/// Any other request, such as a membership change or a forged message.
pub const COMMAND: &str = "{command}";
pub const HEAL: &str = "merge; restart {crashed}; resume {paused}";
pub const CUT: &str = "cut {node} - {other}";
pub const BLACKOUT: &str = "partition {each}";
pub const TIMEOUT: &str = "force {timer}";
pub const FILTER: &str = "drop every {message-filter}";

#[derive(Clone, Copy)]
pub struct Kind {
    /// Its name in a workload or a `chaos` line. A fault without one may be outside any fault model, so it is injected
    /// only where a comparison with the fix can show that it is tolerated.
    pub word: &'static str,
    /// Its weight as a single fault, and as one that lasts for an epoch. With neither, only a sweep injects it.
    pub single: usize,
    pub lasting: usize,
    /// The steps that stand for it in a walk.
    budgets: &'static [Budget],
    /// A template as in a workload. Each step may also have one target, such as `{crashed}`, and is repeated for each of
    /// its values. The fault waits for a message if the target begins with `message`.
    pub lines: &'static str,
}

const fn kind(
    word: &'static str,
    [single, lasting]: [usize; 2],
    budgets: &'static [Budget],
    lines: &'static str,
) -> Kind {
    Kind { word, single, lasting, budgets, lines }
}

const KINDS: &[Kind] = &[
    kind("request", [5, 0], &[Budget::Requests], REQUEST),
    kind("", [4, 0], &[], COMMAND),
    kind("crash", [3, 1], &[Budget::Crashes, Budget::Restarts], "crash {node}"),
    kind("crash", [1, 0], &[], "crash {most}"),
    kind("crash", [1, 0], &[], "crash {node}; restart {node}{|; crash {other}; restart {other}}"),
    kind("pause", [1, 0], &[], "pause {node}"),
    kind("", [1, 0], &[], "leave {node}"),
    kind("", [2, 0], &[], "spawn {new} through {node}{|||; crash {new}}{|; {admit}|; {admit}}"),
    kind("cut", [2, 1], &[Budget::Links], CUT),
    kind("cut", [1, 1], &[], "cut {{node} -> {other}|{other} -> {node}}"),
    kind("partition", [2, 2], &[], "cut {node}"),
    kind("partition", [1, 0], &[], "cut {inbound}"),
    kind("partition", [1, 1], &[], "partition {sides}"),
    kind("partition", [0, 0], &[], BLACKOUT),
    kind("heal", [3, 2], &[], HEAL),
    kind("drop", [3, 0], &[], "drop {message}"),
    kind("drop", [2, 0], &[], "drop {messages}"),
    kind("delay", [2, 0], &[], "delay {message-by}"),
    kind("duplicate", [1, 0], &[Budget::Duplicates], "duplicate {message}"),
    kind("", [1, 0], &[], FILTER),
    kind("force", [2, 0], &[Budget::Timers], TIMEOUT),
];

pub fn drift_percent(info: &ProtocolInfo) -> Option<u8> {
    info.loaded.as_ref()?.drift_percent()
}

/// Whether the faults with this word are within the protocol's timing assumption, if it has one. The simulator itself
/// refuses to force or hold a timer that the assumption covers.
pub fn is_timely(info: &ProtocolInfo, word: &str) -> bool {
    drift_percent(info).is_none() || !["pause", "clock"].contains(&word)
}

/// Whether the protocol claims to tolerate the faults with this word.
pub fn tolerates(info: &ProtocolInfo, word: &str) -> bool {
    is_timely(info, word) && !info.workload.excluded_faults.contains(&word)
}

/// Whether it tolerates any number of these steps.
pub fn tolerates_budget(info: &ProtocolInfo, budget: Budget) -> bool {
    KINDS.iter().any(|kind| kind.budgets.contains(&budget) && tolerates(info, kind.word))
}

/// The faults of timed runs.
pub fn allowed(info: &ProtocolInfo, has_fix: bool) -> Vec<Kind> {
    let is_allowed =
        |word: &str| if has_fix { is_timely(info, word) } else { !word.is_empty() && tolerates(info, word) };
    KINDS.iter().copied().filter(|kind| is_allowed(kind.word)).collect()
}

/// Actions that make each clock as fast or as slow as the timing assumption allows.
pub fn drifting_clocks<'a>(info: &ProtocolInfo, nodes: impl Iterator<Item = &'a str>, rng: &mut SimRng) -> Vec<String> {
    let Some(drift) = drift_percent(info).filter(|drift| *drift > 0).map(u64::from) else { return Vec::new() };
    nodes.map(|node| format!("clock {node} {}%", 100 - drift + 2 * drift * rng.between(0, 1))).collect()
}
