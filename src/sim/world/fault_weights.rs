//! Fault profiles: which random faults are injected and how often, and their syntax in scripts.

use crate::network::DELAY_MS_MAX;
use crate::node::{NODES_MAX, ParamError, read_duration_ms, write_duration_ms};
use crate::system_model::FaultKind;

/// The ratio of the maximum interval between faults to the minimum.
const INTERVAL_RATIO: u64 = 25;
/// Upper bound on weights and counts. A larger value is almost certainly a typo.
const WEIGHT_MAX: u64 = 1_000_000;

/// A fault profile: which random faults are injected, and how often.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Chaos {
    /// The minimum and maximum interval between two faults or repairs.
    pub pause_ms: (u64, u64),
    /// The relative frequency of each kind of fault.
    pub weights: Weights,
    /// The percentage of crashes, pauses and cuts that target the leader rather than a random node.
    pub aim: u64,
    /// Maximum number of nodes that are crashed or paused at once.
    pub down_max: usize,
    /// Maximum injected delay.
    pub delay_max_ms: u64,
    /// The probability that a buggify point takes its rare branch, in percent.
    pub buggify: u8,
}

/// Declares [`Weights`] with one field for each kind that a `chaos` line draws.
macro_rules! weights {
    ($($(#[$doc:meta])* $field:ident: $kind:ident,)*) => {
        /// The relative frequencies of the kinds of fault and repair.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        pub struct Weights { $($(#[$doc])* pub $field: u64,)* }

        impl Weights {
            /// All weights are zero.
            pub const NONE: Self = Self { $($field: 0,)* };

            /// Each kind with its weight.
            pub(super) fn all(&mut self) -> [(FaultKind, &mut u64); [$(FaultKind::$kind),*].len()] {
                [$((FaultKind::$kind, &mut self.$field),)*]
            }
        }
    };
}

// What a seed draws depends on this order.
weights! {
    /// A node crashes.
    crash: Crash,
    /// A crashed node restarts.
    restart: Restart,
    /// A node pauses.
    pause: Pause,
    /// A paused node resumes.
    resume: Resume,
    /// One link of a node is cut, in one or both directions, or all of its links are.
    cut: Cut,
    /// One direction of a cut link is healed.
    heal: Heal,
    /// The cluster is partitioned into two groups.
    partition: Partition,
    /// All links are healed.
    merge: Merge,
    /// A random message is dropped.
    drop: Drop,
    /// A random message is duplicated.
    duplicate: Duplicate,
    /// A random message is delayed.
    delay: Delay,
    /// A random timer fires early.
    force: Force,
    /// A random timer is held.
    hold: Hold,
    /// A random held timer is released.
    release: Release,
    /// A node crashes and loses some of its latest writes.
    lose: Lose,
    /// A node crashes with a torn write.
    tear: Tear,
    /// A write is corrupted.
    corrupt: Corrupt,
    /// A node crashes between a step's writes and its sends, or between two sends.
    halfway: Halfway,
    /// A disk becomes slow, or returns to the default latency.
    disk: Disk,
    /// A clock changes its rate, or returns to the nominal rate.
    clock: Clock,
    /// One direction of a link becomes slow and lossy, or returns to the defaults.
    link: Link,
    /// A rule is switched.
    rule: Rule,
}

impl Chaos {
    /// All keywords that [`set`](Self::set) accepts: the fault kinds, then the other settings.
    pub fn words() -> Vec<&'static str> {
        let mut none = Weights::NONE;
        let kinds = none.all().map(|(kind, _)| kind.word());
        kinds.into_iter().chain(["every", "aim", "down", "by", "buggify"]).collect()
    }

    /// The default profile with all weights set to zero.
    pub fn quiet() -> Self {
        Self { weights: Weights::NONE, ..Self::default() }
    }

    /// Parses `value` and assigns it to the setting `word`.
    ///
    /// # Errors
    /// The keyword is not in [`words`](Self::words), or the value is invalid. The profile is then unchanged.
    pub fn set(&mut self, word: &str, value: &str) -> Result<(), ParamError> {
        let bad = |id, expected: &str| ParamError::bad_value(id, value, expected);
        let number = |max: u64| value.parse::<u64>().ok().filter(|number| *number <= max);
        let time_ms = || read_duration_ms(value).filter(|ms| (1..=DELAY_MS_MAX).contains(ms));
        let share = |max: u8| value.strip_suffix('%')?.parse::<u8>().ok().filter(|share| *share <= max);
        match word {
            "every" => {
                let most_ms =
                    time_ms().ok_or_else(|| bad("every", "expected a duration of up to 10min, like 500ms"))?;
                self.pause_ms = ((most_ms / INTERVAL_RATIO).max(1), most_ms);
            }
            "by" => {
                self.delay_max_ms =
                    time_ms().ok_or_else(|| bad("by", "expected a duration of up to 10min, like 500ms"))?;
            }
            "aim" => {
                self.aim = share(100)
                    .ok_or_else(|| bad("aim", "expected a whole percentage from 0% to 100%, like 40%"))?
                    .into()
            }
            // A higher rate would fragment socket traffic too much.
            "buggify" => {
                self.buggify =
                    share(50).ok_or_else(|| bad("buggify", "expected a whole percentage from 0% to 50%, like 25%"))?;
            }
            "down" => {
                let count = number(WEIGHT_MAX).and_then(|count| usize::try_from(count).ok());
                self.down_max = count.ok_or_else(|| bad("down", "expected a number of nodes, like 2"))?;
            }
            word => {
                let mut all = self.weights.all();
                let found = all.iter_mut().find(|(kind, _)| kind.word() == word);
                let (kind, weight) = found.ok_or_else(|| ParamError::Unknown(word.to_owned()))?;
                **weight = number(WEIGHT_MAX).ok_or_else(|| bad(kind.word(), "expected a relative weight, like 4"))?;
            }
        }
        Ok(())
    }

    /// The settings that [`set`](Self::set) needs to build this profile from [`quiet`](Self::quiet), in script syntax.
    /// Empty for the default profile.
    pub fn settings(&self) -> Vec<(&'static str, String)> {
        let usual = Self::default();
        let mut settings = Vec::new();
        if self.weights != usual.weights {
            let mut weights = self.weights;
            let all = weights.all();
            settings.extend(all.iter().filter(|(_, weight)| **weight > 0).map(|(it, w)| (it.word(), w.to_string())));
            if settings.is_empty() {
                settings.push(("crash", "0".to_owned()));
            }
        }
        if self.pause_ms != usual.pause_ms {
            settings.push(("every", write_duration_ms(self.pause_ms.1)));
        }
        if self.aim != usual.aim {
            settings.push(("aim", format!("{}%", self.aim)));
        }
        if self.down_max != usual.down_max {
            settings.push(("down", self.down_max.to_string()));
        }
        if self.delay_max_ms != usual.delay_max_ms {
            settings.push(("by", write_duration_ms(self.delay_max_ms)));
        }
        if self.buggify != usual.buggify {
            settings.push(("buggify", format!("{}%", self.buggify)));
        }
        settings
    }
}

impl Default for Chaos {
    /// About four faults or repairs per second, with 40% aimed at the leader, and enough repairs to keep up.
    fn default() -> Self {
        let weights = Weights {
            crash: 4,
            restart: 6,
            pause: 2,
            resume: 3,
            cut: 4,
            heal: 2,
            partition: 3,
            merge: 4,
            drop: 2,
            duplicate: 2,
            delay: 2,
            force: 4,
            ..Weights::NONE
        };
        Self { pause_ms: (20, 500), weights, aim: 40, down_max: NODES_MAX, delay_max_ms: 500, buggify: 0 }
    }
}
