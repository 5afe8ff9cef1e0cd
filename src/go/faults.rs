//! Reads from a failure's script which faults it has, and where it departs from the course's tester.

use consensus_lab_api::node::read_duration_ms;

use crate::scope::{Part, Scope};

/// The course's tester has only these values.
pub const COURSE_SNAPSHOT_EVERY: u64 = 10;
pub const COURSE_MAX_RAFT_STATE: u64 = 1_000;
/// In its key/value tests, a call to a server that is not connected fails within this time.
pub const COURSE_SERVICE_TIMEOUT_MS: u64 = 100;
/// The adapter's default.
const CALL_TIMEOUT_MS: u64 = 5_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    Reordering,
    Loss,
    /// A scripted loss, after which the caller waits for its timeout.
    Drop {
        is_reply: bool,
    },
    Stalls,
    LateApply,
    Partition,
    Crash,
    SlowReply,
    SlowRequest,
    Duplicate,
    OneWayCut,
    CrashWithinStep,
}

impl Fault {
    fn name(self) -> &'static str {
        match self {
            Self::Reordering => "messages out of order",
            Self::Loss | Self::Drop { .. } => "lost messages",
            Self::Stalls => "goroutine interleavings",
            Self::LateApply => "late applies",
            Self::Partition => "partitions",
            Self::Crash => "crashes",
            Self::SlowReply => "slow replies",
            Self::SlowRequest => "slow requests",
            Self::Duplicate => "duplicated requests",
            Self::OneWayCut => "one-way cuts",
            Self::CrashWithinStep => "crashes inside a step",
        }
    }

    fn of_action(action: &[&str]) -> Option<Self> {
        Some(match action {
            ["partition", ..] => Self::Partition,
            ["crash", _] => Self::Crash,
            ["drop", _, kind, ..] => Self::Drop { is_reply: kind.ends_with("Reply") },
            ["delay", _, kind, ..] if kind.ends_with("Reply") => Self::SlowReply,
            ["delay", ..] => Self::SlowRequest,
            ["duplicate", ..] => Self::Duplicate,
            ["cut", ..] => Self::OneWayCut,
            ["crash", ..] => Self::CrashWithinStep,
            _ => return None,
        })
    }
}

/// What a script does to the student's code.
#[derive(Default)]
pub struct Faults {
    all: Vec<Fault>,
    has_service: bool,
    has_commands: bool,
    snapshot_every: u64,
    max_raft_state: u64,
    call_timeout_ms: u64,
}

impl Faults {
    pub fn of(script: &str) -> Self {
        let mut this = Self { call_timeout_ms: CALL_TIMEOUT_MS, ..Self::default() };
        for line in script.lines() {
            let words: Vec<&str> = line.split_whitespace().collect();
            match words[..] {
                ["protocol", name] => this.has_service = name == "go-kv",
                ["network" | "params", ref settings @ ..] => {
                    for (name, value) in settings.iter().filter_map(|setting| setting.split_once('=')) {
                        this.set(name, value);
                    }
                }
                ["at", _, ref action @ ..] => {
                    this.has_commands |= action.contains(&"submit");
                    this.all.extend(Fault::of_action(action));
                }
                _ => {}
            }
        }
        this
    }

    fn set(&mut self, name: &str, value: &str) {
        match name {
            "reordering" => self.all.push(Fault::Reordering),
            "loss" => self.all.push(Fault::Loss),
            "slow_replies" => self.all.push(Fault::SlowReply),
            "stalls" => self.all.push(Fault::Stalls),
            "late_applies" => self.all.push(Fault::LateApply),
            "snapshot_every" => self.snapshot_every = value.parse().unwrap_or(0),
            "maxraftstate" => self.max_raft_state = value.parse().unwrap_or(0),
            "call_timeout" => self.call_timeout_ms = read_duration_ms(value).unwrap_or(CALL_TIMEOUT_MS),
            _ => {}
        }
    }

    /// The names of its kinds of faults, each once.
    pub fn names(&self) -> Vec<&'static str> {
        let mut names = Vec::new();
        for name in self.all.iter().map(|fault| fault.name()) {
            if !names.contains(&name) {
                names.push(name);
            }
        }
        names
    }

    fn has(&self, faults: &[Fault]) -> bool {
        self.all.iter().any(|fault| faults.contains(fault))
    }

    /// The least scope that allows the script.
    pub fn scope(&self) -> Scope {
        let has_crashes = self.has(&[Fault::Crash, Fault::CrashWithinStep]);
        let part = match self {
            Self { max_raft_state: 1.., .. } => Part::KvSnapshots,
            Self { has_service: true, .. } => Part::Kv,
            Self { snapshot_every: 1.., .. } => Part::Snapshots,
            _ if has_crashes => Part::Persistence,
            Self { has_commands: true, .. } => Part::Log,
            _ => Part::Elections,
        };
        let is_harsh = self.has(&[Fault::SlowRequest, Fault::Duplicate, Fault::OneWayCut, Fault::CrashWithinStep]);
        Scope { part, has_crashes, is_harsh }
    }

    pub fn has_snapshots(&self) -> bool {
        self.snapshot_every > 0
    }

    /// What the course's tester does otherwise, each as a clause about it.
    pub fn differences(&self) -> Vec<String> {
        let mut all = Vec::new();
        if self.scope().is_harsh {
            all.push("it lacks the faults of --harsh".to_owned());
        }
        if ![0, COURSE_SNAPSHOT_EVERY].contains(&self.snapshot_every) {
            all.push(format!(
                "it takes a snapshot every {COURSE_SNAPSHOT_EVERY} commands, not {}",
                self.snapshot_every
            ));
        }
        if ![0, COURSE_MAX_RAFT_STATE].contains(&self.max_raft_state) {
            all.push(format!("its maxraftstate is {COURSE_MAX_RAFT_STATE}, not {}", self.max_raft_state));
        }
        let has_long_timeout = self.call_timeout_ms > COURSE_SERVICE_TIMEOUT_MS;
        if has_long_timeout && self.has(&[Fault::Drop { is_reply: true }]) {
            all.push("a Call whose reply is lost fails at once".to_owned());
        }
        if self.has_service
            && has_long_timeout
            && self.has(&[Fault::Partition, Fault::Crash, Fault::Drop { is_reply: false }])
        {
            all.push(format!(
                "in its key/value tests, a Call that reaches nobody fails within {COURSE_SERVICE_TIMEOUT_MS} ms"
            ));
        }
        if self.has_service && self.has(&[Fault::SlowReply]) {
            all.push("only its tests of Raft hold replies back".to_owned());
        }
        if self.has(&[Fault::LateApply]) {
            all.push("it delays no apply on purpose, so there a commit has to be that late by chance".to_owned());
        }
        all
    }
}
