//! The script lines with which searches inject faults, and their weights.

/// A request of the protocol's workload, with its retries.
pub const REQUEST: &str = "{request}";
/// Any other request, such as a membership change or a forged message.
pub const COMMAND: &str = "{command}";
pub const HEAL: &str = "merge; restart {crashed}; resume {paused}";
pub const REBOOT: &str = "crash {node}; restart {node}{|; crash {other}; restart {other}}";
pub const WIPE: &str = "wipe {node}; restart {node}";
pub const SPAWN: &str = "spawn {new} through {node}{|||; crash {new}}{|; {admit}|; {admit}}";
pub const CUT: &str = "cut {node} - {other}";
pub const SPLIT: &str = "partition {sides}";
pub const BLACKOUT: &str = "partition {each}";
pub const TIMEOUT: &str = "force {timer}";
pub const FILTER: &str = "drop every {message-filter}";

#[derive(Clone, Copy)]
pub struct Kind {
    /// The word by which a workload excludes it. A fault without one may be outside any fault model, so it is injected
    /// only where a comparison with the fix can show that it is tolerated.
    pub word: &'static str,
    /// Its weight as a single fault, and as one that lasts for an epoch. With neither, only a sweep injects it.
    pub single: usize,
    pub lasting: usize,
    /// A template as in a workload. Each step may also have one target, such as `{crashed}`, and is repeated for each of
    /// its values. The fault waits for a message if the target begins with `message`.
    pub lines: &'static str,
}

impl Kind {
    /// Whether it needs a message in flight.
    pub fn awaits_message(&self) -> bool {
        self.lines.contains("{message")
    }
}

const fn kind(word: &'static str, [single, lasting]: [usize; 2], lines: &'static str) -> Kind {
    Kind { word, single, lasting, lines }
}

pub const KINDS: &[Kind] = &[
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
    kind("partition", [1, 1], SPLIT),
    kind("partition", [0, 0], BLACKOUT),
    kind("heal", [3, 2], HEAL),
    kind("drop", [3, 0], "drop {message}"),
    kind("drop", [2, 0], "drop {messages}"),
    kind("delay", [2, 0], "delay {message-by}"),
    kind("duplicate", [1, 0], "duplicate {message}"),
    kind("", [1, 0], FILTER),
    kind("force", [2, 0], TIMEOUT),
    kind("halfway", [4, 0], "crash {node} after {0..2} messages"),
];
