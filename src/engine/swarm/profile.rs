//! Named fault profiles: what the network and the machines do to a cluster during a random run.

use crate::network::SimRng;
use crate::timed::FaultPolicy;
use crate::timed::template::{chance, expand};

/// The network, the faults and the load of a random run. The texts are templates as in a
/// [`Workload`](crate::view::Workload), in which `{size}` is the number of nodes and `{minority}` less than half of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Profile {
    /// Its name on the command line.
    pub name: &'static str,
    /// What it does, in a sentence.
    pub help: &'static str,
    /// The `network` line.
    pub network: &'static str,
    /// The kinds of faults for the `chaos` line. One without a weight gets a random weight from 1 to 8.
    pub faults: &'static str,
    /// The probability that a run uses each kind. A fault that is rare among many kinds is common among few (swarm
    /// testing, Groce et al. 2012).
    pub faults_percent: u32,
    /// The other settings of the `chaos` line.
    pub pace: &'static str,
    /// When the faults begin.
    pub start_ms: u64,
    /// The minimum and maximum duration of the faults.
    pub duration_ms: (u64, u64),
    /// The minimum and maximum number of workload actions in a run.
    pub actions: (u64, u64),
    /// No protocol claims to tolerate these faults, so only its robust properties are checked. A disk may be wiped.
    pub is_beyond_fault_model: bool,
}

impl Profile {
    /// Each run draws its own network and its own subset of the faults.
    pub const MIXED: Self = Self {
        name: "mixed",
        help: "each run draws its own network and its own subset of the faults",
        network: "latency={1..40}ms jitter={0..40}ms {|loss={1..8}%} {|duplication={1..8}%} {|reordering={1..8}%}",
        faults: "crash restart pause resume cut heal partition merge drop duplicate delay force hold release halfway \
                 disk clock link",
        faults_percent: 60,
        pace: "every={50ms|200ms|500ms|2s} aim={0..90}% down={0..{size}} {|buggify={5|25|50}%}",
        start_ms: 3_000,
        duration_ms: (5_000, 30_000),
        actions: (0, 60),
        is_beyond_fault_model: false,
    };

    /// As [`MIXED`](Self::MIXED), and disks lose data and rules are switched.
    pub const CORRUPTION: Self = Self {
        name: "corruption",
        help: "as mixed, and disks lose data and rules are switched; checks only the robust properties",
        faults: "crash restart pause resume cut heal partition merge drop duplicate delay force hold release halfway \
                 disk clock link lose tear corrupt rule",
        is_beyond_fault_model: true,
        ..Self::MIXED
    };

    /// Crashes, pauses and partitions under load, with a majority up.
    pub const BUSY: Self = Self {
        name: "busy",
        help: "crashes, pauses and partitions under load, with a majority up",
        network: "latency=3ms jitter=20ms loss=3% duplication=3% reordering=30%",
        faults: "crash=4 restart=6 pause=2 resume=3 cut=4 heal=2 partition=3 merge=4 drop=2 duplicate=2 delay=2 \
                 force=4",
        faults_percent: 100,
        pace: "down={minority}",
        start_ms: 1_000,
        duration_ms: (12_000, 12_000),
        actions: (400, 400),
        is_beyond_fault_model: false,
    };

    /// As [`BUSY`](Self::BUSY), with slow disks and links, drifting clocks and crashes in the middle of a step.
    pub const TIMING: Self = Self {
        name: "timing",
        help: "as busy, with slow disks and links, drifting clocks and crashes in the middle of a step",
        faults: "crash=4 restart=6 pause=2 resume=3 cut=4 heal=2 partition=3 merge=4 drop=2 duplicate=2 delay=2 \
                 force=4 hold=2 release=3 halfway=6 disk=4 clock=3 link=4",
        ..Self::BUSY
    };

    /// Nodes restart within milliseconds, and timers fire early.
    pub const RESTARTS: Self = Self {
        name: "restarts",
        help: "nodes restart within milliseconds, and timers fire early",
        faults: "crash=10 restart=20 force=4",
        pace: "every=25ms aim=0% down={minority}",
        actions: (50, 50),
        ..Self::BUSY
    };

    /// Leaders are paused or cut off, and come back.
    pub const STALE_LEADERS: Self = Self {
        name: "stale-leaders",
        help: "leaders are paused or cut off, and come back",
        faults: "pause=8 resume=8 partition=4 merge=8",
        pace: "every=200ms aim=90% down={minority}",
        ..Self::BUSY
    };

    /// Leaders crash or are cut off before they reach a majority.
    pub const LEADER_CRASHES: Self = Self {
        name: "leader-crashes",
        help: "leaders crash or are cut off before they reach a majority",
        faults: "crash=10 restart=12 cut=6 partition=6 merge=5 force=6",
        pace: "every=60ms aim=90% down={minority}",
        actions: (700, 700),
        ..Self::BUSY
    };

    /// All named profiles.
    pub const ALL: [Self; 7] = [
        Self::MIXED,
        Self::CORRUPTION,
        Self::BUSY,
        Self::TIMING,
        Self::RESTARTS,
        Self::STALE_LEADERS,
        Self::LEADER_CRASHES,
    ];

    /// The short and dense form of a profile whose runs each draw their own faults; `None` for any other.
    pub(super) fn burst(&self) -> Option<Self> {
        let pace = "every={10ms|30ms|100ms} aim={0..90}% down={1..{size}} by={50ms|200ms|500ms}";
        let is_usual = (self.pace, self.duration_ms) == (Self::MIXED.pace, Self::MIXED.duration_ms);
        let actions = if self.actions == Self::MIXED.actions { (2, 10) } else { self.actions };
        is_usual.then_some(Self { pace, duration_ms: (200, 2_000), actions, ..*self })
    }

    /// The `chaos` action of a run; `None` if no kind of fault was selected.
    pub(super) fn chaos_line(
        &self,
        rng: &mut SimRng,
        values: &[(&str, String)],
        policy: &FaultPolicy,
        duration_ms: u64,
    ) -> Option<String> {
        let mut weights = String::new();
        for fault in self.faults.split_whitespace() {
            let (kind, weight) = fault.split_once('=').unwrap_or((fault, "{1..8}"));
            if chance(rng, self.faults_percent) && policy.allows_in_chaos(kind) {
                weights += &format!(" {kind}={weight}");
            }
        }
        let template = format!("chaos seed={{1..1000000}} {}{weights} for {duration_ms}ms", self.pace);
        (!weights.is_empty()).then(|| expand(&template, values, rng))
    }
}
