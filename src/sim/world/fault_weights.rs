//! What befalls a cluster how often, as a line of a script says it.

use crate::network::DELAY_MS_MAX;
use crate::node::{NODES_MAX, ParamError, read_duration_ms, write_duration_ms};

/// Of the time between two faults at most, so much passes at least: one part in so many.
const PAUSE_PARTS: u64 = 25;
/// Times and chances beyond this are none that a person means.
const WEIGHT_MAX: u64 = 1_000_000;

/// What befalls a cluster how often.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Chaos {
    /// Between two faults or repairs, at least and at most.
    pub pause_ms: (u64, u64),
    /// How often each kind of fault is drawn.
    pub weights: Weights,
    /// How often in a hundred a crash, a pause or a cut hits the leader and not just anybody.
    pub aim: u64,
    /// The most nodes that are crashed or paused at a time.
    pub down_max: usize,
    /// By how much a message is delayed at most.
    pub delay_max_ms: u64,
    /// How often in a hundred a marked place of a step takes its rare branch.
    pub buggify: u8,
}

/// How often each kind of fault and of repair is drawn, beside the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Weights {
    /// A node crashes.
    pub crash: u64,
    /// A crashed node comes back.
    pub restart: u64,
    /// A node stands still.
    pub pause: u64,
    /// A paused node goes on.
    pub resume: u64,
    /// Links of a node are cut: one, one way or both ways, or all.
    pub cut: u64,
    /// A cut link is whole again, one way.
    pub heal: u64,
    /// The nodes fall into two groups.
    pub partition: u64,
    /// All links are whole again.
    pub merge: u64,
    /// Any message under way is lost.
    pub drop: u64,
    /// Any message under way arrives twice.
    pub duplicate: u64,
    /// Any message under way arrives later.
    pub delay: u64,
    /// Any running timer ends now.
    pub force: u64,
    /// Any running timer stands still.
    pub hold: u64,
    /// Any timer that stands still runs on.
    pub release: u64,
    /// A crash that takes some of the last writes along.
    pub lose: u64,
    /// A crash in the middle of the last writes.
    pub tear: u64,
    /// A write on a disk turns out bad.
    pub corrupt: u64,
    /// A crash between the writes of a step and its messages, or between two of these.
    pub halfway: u64,
    /// A disk becomes slow, or as quick as all are.
    pub disk: u64,
    /// A clock runs at another speed, or right again.
    pub clock: u64,
    /// A link one way becomes slow and loses messages, or is as all are.
    pub link: u64,
    /// A rule is switched.
    pub rule: u64,
}

impl Weights {
    /// Nothing happens.
    pub const NONE: Self = Self {
        crash: 0,
        restart: 0,
        pause: 0,
        resume: 0,
        cut: 0,
        heal: 0,
        partition: 0,
        merge: 0,
        drop: 0,
        duplicate: 0,
        delay: 0,
        force: 0,
        hold: 0,
        release: 0,
        lose: 0,
        tear: 0,
        corrupt: 0,
        halfway: 0,
        disk: 0,
        clock: 0,
        link: 0,
        rule: 0,
    };

    /// How many kinds there are.
    const COUNT: usize = 22;

    /// Each kind by its word in scripts, with its weight. New ones stand behind the old: a seed draws in this order.
    pub(super) fn all(&mut self) -> [(&'static str, Fault, &mut u64); Self::COUNT] {
        [
            ("crash", Fault::Crash, &mut self.crash),
            ("restart", Fault::Restart, &mut self.restart),
            ("pause", Fault::Pause, &mut self.pause),
            ("resume", Fault::Resume, &mut self.resume),
            ("cut", Fault::Cut, &mut self.cut),
            ("heal", Fault::Heal, &mut self.heal),
            ("partition", Fault::Partition, &mut self.partition),
            ("merge", Fault::Merge, &mut self.merge),
            ("drop", Fault::Drop, &mut self.drop),
            ("duplicate", Fault::Duplicate, &mut self.duplicate),
            ("delay", Fault::Delay, &mut self.delay),
            ("force", Fault::Force, &mut self.force),
            ("hold", Fault::Hold, &mut self.hold),
            ("release", Fault::Release, &mut self.release),
            ("lose", Fault::Lose, &mut self.lose),
            ("tear", Fault::Tear, &mut self.tear),
            ("corrupt", Fault::Corrupt, &mut self.corrupt),
            ("halfway", Fault::Halfway, &mut self.halfway),
            ("disk", Fault::Disk, &mut self.disk),
            ("clock", Fault::Clock, &mut self.clock),
            ("link", Fault::Link, &mut self.link),
            ("rule", Fault::Rule, &mut self.rule),
        ]
    }
}

impl Chaos {
    /// The words of all that [`set`](Self::set) takes: the kinds, then how often, how much and how many.
    pub fn words() -> Vec<&'static str> {
        let mut none = Weights::NONE;
        let kinds = none.all().map(|(word, ..)| word);
        kinds.into_iter().chain(["every", "aim", "down", "by", "buggify"]).collect()
    }

    /// Nothing happens until weights are set; all else is as in the default.
    pub fn quiet() -> Self {
        Self { weights: Weights::NONE, ..Self::default() }
    }

    /// Sets one thing from the words of a script.
    ///
    /// # Errors
    /// A word that is none of [`words`](Self::words), or a value that it cannot have; nothing is changed then.
    pub fn set(&mut self, word: &str, value: &str) -> Result<(), ParamError> {
        let bad = |id, expected: &str| ParamError::bad_value(id, value, expected);
        let number = |max: u64| value.parse::<u64>().ok().filter(|number| *number <= max);
        let time_ms = || read_duration_ms(value).filter(|ms| (1..=DELAY_MS_MAX).contains(ms));
        let share = |max: u8| value.strip_suffix('%')?.parse::<u8>().ok().filter(|share| *share <= max);
        match word {
            "every" => {
                let most_ms =
                    time_ms().ok_or_else(|| bad("every", "write a length of time up to 10min, like 500ms"))?;
                self.pause_ms = ((most_ms / PAUSE_PARTS).max(1), most_ms);
            }
            "by" => {
                self.delay_max_ms =
                    time_ms().ok_or_else(|| bad("by", "write a length of time up to 10min, like 500ms"))?;
            }
            "aim" => {
                self.aim = share(100).ok_or_else(|| bad("aim", "write a whole share from 0% to 100%, like 40%"))?.into()
            }
            // More would cut what goes through a socket to shreds.
            "buggify" => {
                self.buggify =
                    share(50).ok_or_else(|| bad("buggify", "write a whole share from 0% to 50%, like 25%"))?;
            }
            "down" => {
                let count = number(WEIGHT_MAX).and_then(|count| usize::try_from(count).ok());
                self.down_max = count.ok_or_else(|| bad("down", "write a number of nodes, like 2"))?;
            }
            word => {
                let mut all = self.weights.all();
                let kind = all.iter_mut().find(|(known, ..)| *known == word);
                let (id, _, weight) = kind.ok_or_else(|| ParamError::Unknown(word.to_owned()))?;
                **weight = number(WEIGHT_MAX).ok_or_else(|| bad(id, "write how often beside the others, like 4"))?;
            }
        }
        Ok(())
    }

    /// What it takes to [`set`](Self::set) it up from [`quiet`](Self::quiet), as a script writes it; nothing for the
    /// default.
    pub fn settings(&self) -> Vec<(&'static str, String)> {
        let usual = Self::default();
        let mut settings = Vec::new();
        if self.weights != usual.weights {
            let mut weights = self.weights;
            let all = weights.all();
            settings.extend(all.iter().filter(|(.., weight)| **weight > 0).map(|(word, _, w)| (*word, w.to_string())));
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
    /// Four faults a second or so, half of the time aimed, and repairs that keep up with them.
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

/// What chance may do.
#[derive(Clone, Copy)]
pub(super) enum Fault {
    Crash,
    Restart,
    Pause,
    Resume,
    Cut,
    Heal,
    Partition,
    Merge,
    Drop,
    Duplicate,
    Delay,
    Force,
    Hold,
    Release,
    Lose,
    Tear,
    Corrupt,
    Halfway,
    Disk,
    Clock,
    Link,
    Rule,
}
