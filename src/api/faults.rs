//! The table of the kinds of faults and repairs.
//!
//! System models, random faults, captions, explanations and real-time runs look a kind up here, so none of them keeps a
//! list of its own. The table is in this crate because plug-ins name kinds too, and know no simulator. The simulator's
//! `Action::fault_kind` says which row an action belongs to.

use crate::system_model::FaultSet;

/// What a fault or a repair acts on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "a variant without a comment is what its name says")]
pub enum Target {
    /// Whether a node is running, paused or down.
    Status,
    /// A node's next crash or start.
    Machine,
    Timer,
    /// Which links are cut.
    Links,
    /// Messages, and the speed of links, disks and clocks.
    Conditions,
}

/// A row of the table.
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub struct FaultInfo {
    pub target: Target,
    /// The kind that ends it. A kind that sets a value is its own repair.
    pub repair: Option<FaultKind>,
    /// The kinds by which a system model excludes it.
    pub counts_as: FaultSet,
    /// Whether a `chaos` line can draw it.
    pub is_random: bool,
    /// The other kinds that a `chaos` line brings about if it draws this one.
    pub side_effects: FaultSet,
    /// Why a real-time cluster cannot have it.
    pub simulator_only: Option<&'static str>,
    /// What an explanation calls it: "Without the departure at 0:02, …".
    pub noun: Option<&'static str>,
    /// What a report calls it, if a system model can exclude it: "The protocol excludes lost disks".
    pub plural: &'static str,
    /// Follows "Fault:" above a table.
    pub heading: &'static str,
    /// Whether a caption ranks it with the most important events.
    pub is_major: bool,
    /// The templates of its [`Phrase`](crate::view::Phrase), in which `@` is its node and `$0` its timer. A sentence
    /// that depends on other details is composed by the engine's `describe_action`, and is empty here.
    pub sentence: &'static str,
    pub plainly: &'static str,
    pub label: &'static str,
}

const DEFAULT: FaultInfo = FaultInfo {
    target: Target::Conditions,
    repair: None,
    counts_as: FaultSet::NONE,
    is_random: false,
    side_effects: FaultSet::NONE,
    simulator_only: None,
    noun: None,
    plural: "",
    heading: "",
    is_major: false,
    sentence: "",
    plainly: "",
    label: "",
};

const OF_DISKS: Option<&str> = Some("Only the simulator can damage or slow down a disk.");
const OF_STEPS: Option<&str> = Some("Only the simulator can stop a node within a step.");
const OF_MESSAGES: Option<&str> = Some("Only the simulator can pick out messages.");
const OF_CHAOS: Option<&str> = Some("Only the simulator can inject random faults.");

/// A `chaos` line ends by restarting all nodes.
const REBOOT: FaultSet = set(&[FaultKind::Crash, FaultKind::Restart]);

const fn set(kinds: &[FaultKind]) -> FaultSet {
    FaultSet::of(kinds)
}

/// Declares [`FaultKind`] from rows of the form `Variant "word" { fields that differ from DEFAULT }`.
macro_rules! table {
    ($($(#[$doc:meta])* $kind:ident $word:literal { $($field:ident: $value:expr,)* })*) => {
        /// A kind of fault or repair.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[expect(missing_docs, reason = "the table of faults describes each kind")]
        pub enum FaultKind { $($(#[$doc])* $kind,)* }

        impl FaultKind {
            /// Every kind, in the table's order.
            pub const ALL: &[Self] = &[$(Self::$kind,)*];
        }

        static WORDS: &[&str] = &[$($word,)*];

        static ROWS: &[FaultInfo] = {
            use {FaultKind::*, Target::*};
            &[$(FaultInfo { $($field: $value,)* ..DEFAULT },)*]
        };
    };
}

table! {
    // The kinds that a system model can exclude come first, because a `FaultSet` has one bit for each.
    Crash "crash" {
        target: Status, repair: Some(Restart), counts_as: set(&[Crash]), is_random: true, side_effects: REBOOT,
        noun: Some("crash"), plural: "crashes", heading: "crash", is_major: true,
        sentence: "@ ~crash. whatever ~it ~have not written to disk ^be lost", label: "@ ~crash",
    }
    Restart "restart" {
        target: Status, counts_as: set(&[Restart]), is_random: true, plural: "restarts",
        sentence: "@ ~restart", label: "@ ~restart",
        plainly: "@ ~restart. ~it ~remember only what ^be on ~its disk~s",
    }
    Pause "pause" {
        target: Status, repair: Some(Resume), counts_as: set(&[Pause]), is_random: true,
        noun: Some("pause"), plural: "pauses", heading: "pause", is_major: true,
        sentence: "@ ~pause. ~it ~keep ~its memory", label: "@ paused",
        plainly: "@ ~pause. ~it ~handle no message or timer until ~it ~resume, but ~keep ~its memory",
    }
    /// Several cuts can isolate a node.
    Cut "cut" {
        target: Links, repair: Some(Heal), counts_as: set(&[Cut]), is_random: true, side_effects: set(&[Partition]),
        noun: Some("cut"), plural: "cut links", heading: "link cut", label: "link cut",
    }
    Partition "partition" {
        target: Links, repair: Some(Merge), counts_as: set(&[Partition]), is_random: true,
        noun: Some("partition"), plural: "partitions", heading: "partition", is_major: true,
        label: "network partitioned",
    }
    Drop "drop" {
        counts_as: set(&[Drop]), is_random: true, simulator_only: OF_MESSAGES,
        noun: Some("lost message"), plural: "lost messages", heading: "message lost",
        sentence: "a message ^be dropped", label: "message dropped",
    }
    Delay "delay" {
        counts_as: set(&[Delay]), is_random: true, simulator_only: OF_MESSAGES,
        noun: Some("delayed message"), plural: "late messages", heading: "delay",
        sentence: "a message ^be delayed", label: "message delayed",
    }
    Duplicate "duplicate" {
        counts_as: set(&[Duplicate]), is_random: true, simulator_only: OF_MESSAGES,
        noun: Some("duplicated message"), plural: "duplicated messages", heading: "duplicate",
        sentence: "a message ^be duplicated", label: "message copied",
    }
    /// A timer fires, perhaps early.
    Force "force" {
        target: Timer, counts_as: set(&[Force]), is_random: true, plural: "early timeouts",
        sentence: "the timer “$0” ^fire at @", label: "timer fires",
    }
    Clock "clock" {
        repair: Some(Clock), counts_as: set(&[Clock]), is_random: true, side_effects: set(&[Force]),
        simulator_only: Some("Only the simulator can change the rate of a clock."),
        noun: Some("drifting clock"), plural: "drifting clocks", heading: "clock drift", label: "clock drift",
    }
    Wipe "wipe" {
        target: Status, repair: Some(Restart), counts_as: set(&[Wipe]), simulator_only: OF_DISKS,
        noun: Some("disk failure"), plural: "lost disks", heading: "disk lost", is_major: true,
        sentence: "@ ~lose everything, even ~its disk~s", label: "@ wiped",
    }
    Corrupt "corrupt" {
        target: Machine, repair: Some(Restart), counts_as: set(&[Corrupt]), is_random: true, simulator_only: OF_DISKS,
        noun: Some("disk failure"), plural: "damaged disks", heading: "disk corrupted",
        sentence: "a write on the disk of @ ^be corrupted. the next start ^will detect it", label: "bad disk",
    }

    /// A crash that loses writes which were reported durable.
    Lose "lose" {
        target: Status, repair: Some(Restart), counts_as: set(&[Crash, Corrupt]), is_random: true, side_effects: REBOOT,
        simulator_only: OF_DISKS, noun: Some("crash"), heading: "crash", is_major: true, label: "@ ~crash",
    }
    /// A crash with a torn write.
    Tear "tear" {
        target: Status, repair: Some(Restart), counts_as: set(&[Crash, Corrupt]), is_random: true, side_effects: REBOOT,
        simulator_only: OF_DISKS, noun: Some("crash"), heading: "crash", is_major: true,
        sentence: "@ ~crash during a flush. only its first half ^reach the disk", label: "@ ~crash",
    }
    /// A crash that is planned for the middle of a later step.
    Halfway "halfway" {
        target: Machine, repair: Some(Spare), counts_as: set(&[Crash]), is_random: true, side_effects: REBOOT,
        simulator_only: OF_STEPS, noun: Some("crash"), heading: "crash planned", label: "crash planned",
    }
    Leave "leave" {
        target: Status, repair: Some(Restart), counts_as: set(&[Crash]),
        noun: Some("departure"), heading: "departure", is_major: true,
        sentence: "@ ~leave without notice", label: "@ ~leave",
        plainly: "@ ~leave without notice. to the others, this ^look like a crash",
    }
    Hold "hold" {
        target: Timer, repair: Some(Release), counts_as: set(&[Force]), is_random: true, side_effects: set(&[Force]),
        noun: Some("held timer"), heading: "timer held",
        sentence: "the timer “$0” ^be put on hold at @", label: "timer held",
    }
    Disk "disk" {
        repair: Some(Disk), is_random: true, side_effects: set(&[Delay]), simulator_only: OF_DISKS,
        noun: Some("slow disk"), heading: "slow disk", label: "disk latency",
    }
    Link "link" {
        repair: Some(Link), is_random: true, side_effects: set(&[Drop, Delay]),
        simulator_only: Some("Only the simulator can give a link its own options."),
        noun: Some("network change"), heading: "network", label: "link changed",
    }
    /// A trap for future messages. A system model judges it by what it does to them.
    Filter "" {
        repair: Some(Pass), simulator_only: OF_MESSAGES,
        noun: Some("message filter"), heading: "network", label: "message fault",
    }
    Rule "rule" { is_random: true, }
    Chaos "chaos" {
        repair: Some(Calm), simulator_only: OF_CHAOS,
        noun: Some("random fault period"), heading: "random", label: "random faults",
    }
    /// The machine of a real-time cluster stands still.
    Stall "" { heading: "machine stalled", label: "stall", }

    Resume "resume" {
        target: Status, is_random: true, sentence: "@ ~resume where ~it stopped", label: "@ ~resume",
        plainly: "@ ~resume where ~it stopped. the messages that have waited *arrive now",
    }
    /// Healing some links of a partition leaves the others cut.
    Heal "heal" { target: Links, is_random: true, side_effects: set(&[Cut]), label: "link healed", }
    Merge "merge" {
        target: Links, is_random: true, is_major: true,
        sentence: "the network ^heal. all links *work again", label: "network heals",
    }
    Release "release" {
        target: Timer, is_random: true, sentence: "the timer “$0” ^resume at @", label: "timer released",
    }
    Spare "spare" {
        target: Machine, simulator_only: OF_STEPS,
        sentence: "the planned crash of @ ^be cancelled", label: "crash cancelled",
    }
    Pass "pass" { simulator_only: OF_MESSAGES, label: "fault removed", }
    Calm "calm" { simulator_only: OF_CHAOS, sentence: "random faults *be turned off", label: "faults end", }
}

impl FaultKind {
    /// The kind that scripts name with this word.
    pub fn of_word(word: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|kind| !word.is_empty() && kind.word() == word)
    }

    /// The same among the kinds that a system model can exclude.
    pub fn find(word: &str) -> Option<Self> {
        FaultSet::ALL.iter().find(|kind| kind.word() == word)
    }

    /// Its name in a workload and in a `chaos` line, and the verb of its own line if it has one.
    pub fn word(self) -> &'static str {
        WORDS[self as usize]
    }

    /// Its row of the table.
    pub const fn info(self) -> &'static FaultInfo {
        &ROWS[self as usize]
    }

    /// What several such faults are called.
    pub fn plural(self) -> &'static str {
        self.info().plural
    }

    /// Whether it ends a fault of another kind.
    pub fn is_repair(self) -> bool {
        Self::ALL.iter().any(|fault| *fault != self && fault.info().repair == Some(self))
    }

    /// Whether its node is down until it restarts.
    pub fn stops_node(self) -> bool {
        self.info().target == Target::Status && self.info().repair == Some(Self::Restart)
    }
}
