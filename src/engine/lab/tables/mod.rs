//! Chooses the frames that "Over time" shows as tables.
//!
//! Each step is seen once, when it is taken, and tables are only appended. So no table moves as the run grows, and asking
//! for them costs nothing. A fault, a repair or a failure gets a table at once. Other news comes in bursts, such as an
//! election, and a burst gets one table when the cluster has come to rest. That is read from the messages in flight and
//! not from a clock, so it holds at any latency, and in a cluster that never takes another step.
//! A burst that changes no cell gets no table, unless it has an action, an answer or a change of health.

mod news;
mod traces;
mod visible;

use self::news::{News, Tier, is_at_rest};
use super::health::HealthLog;
use super::requests::RequestLog;
use crate::model::Presentation;
use crate::node::NodeId;
use crate::scenario::Scenario;
use crate::timeline::{Cursor, Timeline};

pub(super) use traces::of_marks;

/// A cluster that never comes to rest ends its burst after this long without news, or else at this length.
const PAUSE_MS_MAX: u64 = 1_500;
const BURST_MS_MAX: u64 = 5_000;
/// A reader is waiting for a change of health, so its table waits only this long for the rest.
pub(super) const AFTER_LABEL_MS_MAX: u64 = 1_000;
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
    /// Whether any of its news is so.
    is_labelled: bool,
    is_evident: bool,
    /// The node that has received its latest request.
    asked: Option<NodeId>,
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
    pub health: HealthLog,
    pub requests: RequestLog,
    /// The frames that answer a client, in ascending order.
    answers: Vec<usize>,
    burst: Option<Burst>,
    /// Since the last fault, repair or action of the user.
    repeats: Vec<Repeats>,
    /// The end of a series of repeats. It gets a table if a fault or the end of the script comes next.
    withheld: Option<Burst>,
    /// Whether the last table is a repair, after which even a node that only catches up is news.
    is_after_repair: bool,
}

impl Tables {
    /// The tables of a branch that shares the frames up to `frame` with this one.
    pub fn up_to(&self, frame: usize) -> Self {
        let frames = self.frames[..self.frames.partition_point(|table| *table <= frame)].to_vec();
        let answers = self.answers[..self.answers.partition_point(|answer| *answer <= frame)].to_vec();
        let (health, requests) = (self.health.up_to(frame), self.requests.up_to(frame));
        Self { frames, answers, seen: self.seen.min(frame), health, requests, ..Self::default() }
    }

    /// Whether a client is answered after frame `since` and by `frame`.
    pub fn has_answer(&self, since: usize, frame: usize) -> bool {
        self.answers.get(self.answers.partition_point(|answer| *answer <= since)).is_some_and(|answer| *answer <= frame)
    }

    /// Sees the next frame of the timeline's current branch.
    pub fn see<P: Presentation>(&mut self, scenario: &Scenario, timeline: &Timeline<P>, here: &Cursor<P>) {
        let (frame, now_ms) = (here.position().frame, here.world().now_ms());
        self.seen = frame;
        if here.step().is_some_and(|step| !step.replies.is_empty()) {
            self.answers.push(frame);
        }
        let has_loss = here.step().is_some_and(|step| self.requests.see(step, here.world()));
        if self.burst.is_some_and(|it| now_ms - it.last_ms > PAUSE_MS_MAX || now_ms > it.deadline_ms) {
            self.end_burst(timeline);
        }
        let change = self.health.see(scenario, here);
        // A label has to be shown while it is true.
        if change.is_some() && self.burst.is_some_and(|it| it.is_labelled && it.lead.tier < Tier::Repair) {
            self.end_burst(timeline);
        }
        if let Some(news) = News::of(scenario, timeline, here, change, has_loss) {
            // What happens beyond a cut would take the headline from a request, which has nothing to do with it.
            let sides = self.burst.and_then(|it| it.asked).zip(news.node);
            if news.tier >= Tier::Minor && sides.is_some_and(|(from, to)| !here.world().network().is_up(from, to)) {
                self.end_burst(timeline);
            }
            self.add(timeline, news, now_ms);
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
            self.end_burst(timeline);
        }
    }

    /// Appends the tables that are outstanding, so that any later one is after the last frame seen.
    pub fn flush<P: Presentation>(&mut self, timeline: &Timeline<P>) {
        self.end_burst(timeline);
        self.append_withheld(timeline);
    }

    fn add<P: Presentation>(&mut self, timeline: &Timeline<P>, news: News, now_ms: u64) {
        let frame = news.frame;
        if self.burst.is_some_and(|burst| burst.ends_before(&news, now_ms)) {
            self.end_burst(timeline);
        }
        if news.tier >= Tier::Repair || news.is_by_hand {
            self.append_withheld(timeline);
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
            is_labelled: false,
            is_evident: false,
            asked: None,
        };
        let burst = self.burst.get_or_insert(new);
        if news.tier > burst.lead.tier {
            burst.lead = news;
        }
        if news.is_labelled {
            burst.deadline_ms = now_ms + AFTER_LABEL_MS_MAX;
        }
        if news.is_request {
            burst.asked = news.node;
        }
        burst.frame = frame;
        burst.last_ms = now_ms;
        burst.is_labelled |= news.is_labelled;
        burst.is_evident |= news.is_evident;
        burst.is_ordered |= news.is_ordered;
        burst.is_needed |= news.is_by_hand || news.is_labelled || news.has_loss || news.tier >= Tier::Repair;
    }

    fn end_burst<P: Presentation>(&mut self, timeline: &Timeline<P>) {
        let Some(burst @ Burst { lead, is_ordered, is_needed, .. }) = self.burst.take() else { return };
        // A node that keeps trying in vain, such as a candidate without a majority, is news only once.
        let is_attempt = lead.tier <= Tier::Minor && lead.is_declared && !is_ordered;
        let count = self.count(lead.kind, is_attempt);
        let is_new = if is_attempt { count == 1 } else { count <= REPEATS_MAX || count.is_power_of_two() };
        let status = |frame: usize| self.health.at(frame).map(|health| health.status);
        let has_new_status = self.frames.last().is_some_and(|last| status(*last) != status(burst.frame));
        // A cluster whose status changes for ever, without any fault, repeats itself too.
        if is_new || is_needed || (has_new_status && count <= REPEATS_MAX) {
            if self.append(timeline, &burst) {
                self.withheld = None;
                self.is_after_repair = lead.tier == Tier::Repair;
            }
        } else if !is_attempt {
            self.withheld = Some(burst);
        }
    }

    fn append_withheld<P: Presentation>(&mut self, timeline: &Timeline<P>) {
        if let Some(burst) = self.withheld.take() {
            self.append(timeline, &burst);
        }
    }

    /// Gives a burst its table, unless that would look like the last one. Returns whether it did.
    fn append<P: Presentation>(&mut self, timeline: &Timeline<P>, burst: &Burst) -> bool {
        let differs = |last: &usize| visible::differs(timeline, *last, burst.lead.frame, burst.frame);
        let is_shown = burst.is_evident || self.frames.last().is_none_or(differs);
        if is_shown {
            self.frames.push(burst.frame);
        }
        is_shown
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
