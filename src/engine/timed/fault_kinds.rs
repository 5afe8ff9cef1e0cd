//! The kinds of faults that searches inject, and which of them a protocol claims to tolerate. Every random driver asks
//! here, so none raises an alarm with a fault that another would leave out.

use crate::info::ProtocolInfo;
use crate::network::SimRng;
use crate::system_model::{FaultKind, FaultSet};

/// A request of the protocol's workload, with its retries.
pub const REQUEST: &str = "{request}";
/// Any other request, such as a membership change or a forged message.
pub const COMMAND: &str = "{command}";
pub const HEAL: &str = "merge; restart {crashed}; resume {paused}";
pub const REBOOT: &str = "crash {node}; restart {node}{|; crash {other}; restart {other}}";
pub const WIPE: &str = "wipe {node}; restart {node}";
const SPAWN: &str = "spawn {new} through {node}{|||; crash {new}}{|; {admit}|; {admit}}";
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
    /// A template as in a workload. Each step may also have one target, such as `{crashed}`, and is repeated for each of
    /// its values. The fault waits for a message if the target begins with `message`.
    pub lines: &'static str,
}

const fn kind(word: &'static str, [single, lasting]: [usize; 2], lines: &'static str) -> Kind {
    Kind { word, single, lasting, lines }
}

const KINDS: &[Kind] = &[
    kind("request", [5, 0], REQUEST),
    kind("", [4, 0], COMMAND),
    kind("crash", [3, 1], "crash {node}"),
    kind("crash", [1, 0], "crash {most}"),
    kind("crash", [1, 0], REBOOT),
    kind("wipe", [2, 0], WIPE),
    kind("pause", [1, 0], "pause {node}"),
    kind("", [1, 0], "leave {node}"),
    kind("", [2, 0], SPAWN),
    kind("cut", [2, 1], CUT),
    kind("cut", [1, 1], "cut {{node} -> {other}|{other} -> {node}}"),
    kind("partition", [2, 2], "cut {node}"),
    kind("partition", [1, 0], "cut {inbound}"),
    kind("partition", [1, 1], "partition {sides}"),
    kind("partition", [0, 0], BLACKOUT),
    kind("heal", [3, 2], HEAL),
    kind("drop", [3, 0], "drop {message}"),
    kind("drop", [2, 0], "drop {messages}"),
    kind("delay", [2, 0], "delay {message-by}"),
    kind("duplicate", [1, 0], "duplicate {message}"),
    kind("", [1, 0], FILTER),
    kind("force", [2, 0], TIMEOUT),
];

pub fn drift_percent(info: &ProtocolInfo) -> Option<u8> {
    info.loaded.as_ref()?.drift_percent()
}

/// The smallest and the largest cluster that a plug-in allows. The sizes of a compiled protocol bind no search.
pub fn declared_sizes(info: &ProtocolInfo) -> Option<(u8, u8)> {
    info.workload.nodes.filter(|_| info.loaded.is_some())
}

/// Whether the faults with this word are within the protocol's timing assumption, if it has one. This also binds a
/// variant, whose faults replace those of the model. The simulator itself refuses to force or hold a timer that the
/// assumption covers.
pub fn is_timely(info: &ProtocolInfo, word: &str) -> bool {
    drift_percent(info).is_none() || !["pause", "clock"].contains(&word)
}

/// Whether a plug-in's model allows the faults with this word. A compiled protocol's allows all but lost disks.
fn is_in_model(info: &ProtocolInfo, word: &str) -> bool {
    let model = info.system_model();
    match FaultKind::find(word) {
        Some(FaultKind::Wipe) => model.lost_disks_max > 0,
        kind => is_timely(info, word) && kind.is_none_or(|kind| !model.excluded.contains(kind)),
    }
}

/// Whether the protocol claims to tolerate the faults with this word.
pub fn tolerates(info: &ProtocolInfo, word: &str) -> bool {
    is_in_model(info, word) && !info.workload.excluded_faults.contains(&word)
}

/// The same for a word of a `chaos` line, which also brings about other faults than the one that it names.
pub fn tolerates_in_chaos(info: &ProtocolInfo, word: &str) -> bool {
    let implied: &[FaultKind] = match word {
        // The line ends by restarting all nodes.
        "crash" | "halfway" | "lose" | "tear" => &[FaultKind::Crash, FaultKind::Restart],
        // Several cuts can isolate a node, and a heal leaves of a partition some cut links.
        "cut" => &[FaultKind::Partition],
        "heal" => &[FaultKind::Cut],
        "hold" | "clock" => &[FaultKind::Force],
        "link" => &[FaultKind::Drop, FaultKind::Delay],
        "disk" => &[FaultKind::Delay],
        _ => &[],
    };
    tolerates(info, word) && !info.system_model().excluded.overlaps(FaultSet::of(implied))
}

/// The options of a `network` line, without those whose faults the protocol's model excludes.
pub fn tolerated_network(info: &ProtocolInfo, options: &str) -> String {
    let model = info.system_model();
    let is_tolerated = |option: &&str| match option.split('=').next() {
        Some("loss") => !model.excluded.contains(FaultKind::Drop),
        Some("duplication") => !model.excluded.contains(FaultKind::Duplicate),
        Some("reordering") => !model.excluded.contains(FaultKind::Delay) && !model.has_ordered_links,
        _ => true,
    };
    options.split(' ').filter(is_tolerated).collect::<Vec<_>>().join(" ")
}

/// Whether only runs in which time passes can show much of a protocol.
pub fn depends_on_time(info: &ProtocolInfo) -> bool {
    let model = info.system_model();
    model.has_timing || model.excluded.overlaps(FaultSet::of(&[FaultKind::Force, FaultKind::Delay]))
}

/// The faults of timed runs. A comparison with the fix can judge more of them, but none outside a declared model.
pub fn allowed(info: &ProtocolInfo, has_fix: bool) -> Vec<Kind> {
    let is_allowed = |kind: &Kind| match has_fix {
        true => is_in_model(info, kind.word) && !(kind.lines == SPAWN && declared_sizes(info).is_some()),
        false => !kind.word.is_empty() && tolerates(info, kind.word),
    };
    KINDS.iter().copied().filter(is_allowed).collect()
}

/// Actions that make each clock as fast or as slow as the timing assumption allows.
pub fn drifting_clocks<'a>(info: &ProtocolInfo, nodes: impl Iterator<Item = &'a str>, rng: &mut SimRng) -> Vec<String> {
    let may_drift = !info.system_model().excluded.contains(FaultKind::Clock);
    let Some(drift) = drift_percent(info).filter(|drift| *drift > 0 && may_drift).map(u64::from) else {
        return Vec::new();
    };
    nodes.map(|node| format!("clock {node} {}%", 100 - drift + 2 * drift * rng.between(0, 1))).collect()
}
