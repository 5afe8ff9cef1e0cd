//! Chooses the frames that "Over time" shows as tables.
//!
//! Each step is seen once, when it is taken, and tables are only appended. So no table moves as the run grows, and asking
//! for them costs nothing. A fault, a repair or a failure gets a table at once. Other news comes in bursts, such as an
//! election, and a burst gets one table when the cluster has come to rest. That is read from the messages in flight and
//! not from a clock, so it holds at any latency, and in a cluster that never takes another step.

mod news;
mod outages;
mod traces;

use self::news::{News, Tier, is_at_rest};
use self::outages::Outages;
use crate::model::Presentation;
use crate::scenario::Scenario;
use crate::timeline::{Cursor, Timeline};

pub(super) use traces::of_marks;

/// A cluster that never comes to rest ends its burst after this long without news, or else at this length.
const PAUSE_MS_MAX: u64 = 1_500;
const BURST_MS_MAX: u64 = 5_000;
/// A reader is waiting for the recovery, so its table waits only this long for the rest.
const AFTER_RECOVERY_MS_MAX: u64 = 1_000;
/// What leads up to a turning point gets its own table if it takes long enough to be watched.
const LEAD_UP_MS_MIN: u64 = 300;
/// This many equal bursts get a table each. After that, one does whenever their number has doubled.
const REPEATS_MAX: u32 = 8;
/// The number of kinds of bursts that are counted. The oldest is forgotten.
const KINDS_MAX: usize = 256;

/// Steps that share a table.
#[derive(Clone, Copy)]
struct Burst {
    /// The first of its most important steps.
    lead: News,
    start_ms: u64,
    /// When it ends at the latest.
    deadline_ms: u64,
    /// The frame of its table: its last step with any news.
    frame: usize,
    last_ms: u64,
    /// Whether a script or the user has caused any of it.
    is_ordered: bool,
    /// Whether it gets a table even if it repeats an earlier one.
    is_needed: bool,
}

/// How many bursts of one kind there were.
struct Repeats {
    kind: &'static str,
    is_attempt: bool,
    count: u32,
}

/// The tables of one branch.
#[derive(Default)]
pub(super) struct Tables {
    /// In ascending order.
    pub frames: Vec<usize>,
    /// The last frame that has been seen.
    pub seen: usize,
    pub outages: Outages,
    burst: Option<Burst>,
    /// Since the last fault, repair or action of the user.
    repeats: Vec<Repeats>,
    /// The end of a series of repeats. It gets a table if a fault or the end of the script comes next.
    withheld: Option<usize>,
    /// Whether the last table is a repair, after which even a node that only catches up is news.
    is_after_repair: bool,
}

impl Tables {
    /// The tables of a branch that shares the frames up to `frame` with this one.
    pub fn up_to(&self, frame: usize) -> Self {
        let frames = self.frames[..self.frames.partition_point(|table| *table <= frame)].to_vec();
        Self { frames, seen: self.seen.min(frame), outages: self.outages.up_to(frame), ..Self::default() }
    }

    /// Sees the next frame of the timeline's current branch.
    pub fn see<P: Presentation>(&mut self, scenario: &Scenario, timeline: &Timeline<P>, here: &Cursor<P>) {
        let (frame, now_ms) = (here.position().frame, here.world().now_ms());
        self.seen = frame;
        if self.burst.is_some_and(|it| now_ms - it.last_ms > PAUSE_MS_MAX || now_ms > it.deadline_ms) {
            self.end_burst();
        }
        let has_recovered = self.outages.see(here);
        if let Some(news) = News::of(scenario, timeline, here, has_recovered) {
            self.add(news, frame, now_ms);
        }
        let Some(burst) = self.burst else { return };
        let line = timeline.entry(frame).and_then(|entry| entry.line.as_ref());
        let is_over = match burst.lead.tier {
            Tier::Failure | Tier::Fleeting => true,
            _ if line.is_some_and(|line| scenario.continues_at_once(line, frame, now_ms)) => false,
            Tier::Fault | Tier::Repair => true,
            _ if !burst.is_ordered && scenario.is_starting(here.world().roster()) => false,
            _ => is_at_rest(here.world(), &burst),
        };
        if is_over {
            self.end_burst();
        }
    }

    /// Appends the tables that are outstanding, so that any later one is after the last frame seen.
    pub fn flush(&mut self) {
        self.end_burst();
        self.frames.extend(self.withheld.take());
    }

    fn add(&mut self, news: News, frame: usize, now_ms: u64) {
        if self.burst.is_some_and(|burst| burst.ends_before(&news, now_ms)) {
            self.end_burst();
        }
        if news.tier >= Tier::Repair || news.is_by_hand {
            self.frames.extend(self.withheld.take());
            self.repeats.clear();
        } else if news.is_ordered {
            self.repeats.retain(|it| !it.is_attempt);
        }
        let is_catching_up = self.is_after_repair && news.tier == Tier::Detail;
        if self.burst.is_none() && news.tier < Tier::Minor && !is_catching_up {
            return;
        }
        let new = Burst {
            lead: news,
            start_ms: now_ms,
            deadline_ms: now_ms + BURST_MS_MAX,
            frame,
            last_ms: now_ms,
            is_ordered: false,
            is_needed: false,
        };
        let burst = self.burst.get_or_insert(new);
        if news.tier > burst.lead.tier {
            burst.lead = news;
        }
        if news.is_recovery {
            burst.deadline_ms = now_ms + AFTER_RECOVERY_MS_MAX;
        }
        burst.frame = frame;
        burst.last_ms = now_ms;
        burst.is_ordered |= news.is_ordered;
        burst.is_needed |= news.is_by_hand || news.is_recovery || news.tier >= Tier::Repair;
    }

    fn end_burst(&mut self) {
        let Some(Burst { lead, frame, is_ordered, is_needed, .. }) = self.burst.take() else { return };
        // A node that keeps trying in vain, such as a candidate without a majority, is news only once.
        let is_attempt = lead.tier <= Tier::Minor && lead.is_declared && !is_ordered;
        let count = self.count(lead.kind, is_attempt);
        let is_new = if is_attempt { count == 1 } else { count <= REPEATS_MAX || count.is_power_of_two() };
        if is_new || is_needed {
            self.frames.push(frame);
            self.withheld = None;
            self.is_after_repair = lead.tier == Tier::Repair;
        } else if !is_attempt {
            self.withheld = Some(frame);
        }
    }

    /// Counts a burst, and returns how many of its kind there are now.
    fn count(&mut self, kind: &'static str, is_attempt: bool) -> u32 {
        if let Some(known) = self.repeats.iter_mut().find(|it| it.kind == kind && it.is_attempt == is_attempt) {
            known.count += 1;
            return known.count;
        }
        if self.repeats.len() == KINDS_MAX {
            self.repeats.remove(0);
        }
        self.repeats.push(Repeats { kind, is_attempt, count: 1 });
        1
    }
}

impl Burst {
    /// Whether `next` needs a headline of its own.
    fn ends_before(&self, next: &News, now_ms: u64) -> bool {
        let lead = &self.lead;
        match (lead.tier, next.tier) {
            _ if next.is_by_hand => true,
            (Tier::Fault | Tier::Repair, Tier::Fault | Tier::Repair) => false,
            (Tier::Fault | Tier::Repair, _) | (_, Tier::Fault | Tier::Repair) => true,
            (Tier::Major, Tier::Major) => lead.kind != next.kind || lead.term != next.term,
            (Tier::Major, _) => next.tier > Tier::Major || next.is_ordered,
            (Tier::Minor, Tier::Major) => now_ms - self.start_ms >= LEAD_UP_MS_MIN,
            _ => false,
        }
    }
}
