//! The health of a cluster over the frames of a branch.
//!
//! The protocol assesses one world at a time. This module keeps each change, so that any frame's health is a look-up, and
//! adds what takes history: since when a status has lasted, and which return to work is a recovery.

mod caveats;
mod remedy;
mod survey;

use std::sync::Arc;

use serde::Serialize;

use super::caption::Highlight;
use super::tables::AFTER_LABEL_MS_MAX;
use crate::info::PropertyKind;
use crate::model::Presentation;
use crate::node::Importance;
use crate::scenario::{Scenario, warnings};
use crate::timeline::Cursor;
use crate::view::{Assessment, HealthStatus};
use crate::world::{Intervention, Step, World};

pub use remedy::Remedy;

/// An assessment may look at every pair of nodes. So a larger cluster gets no advice, and while it is busy, its own steps
/// lead to only one assessment in each period.
const SMALL_NODES_MAX: usize = 32;
const LARGE_PERIOD_MS: u64 = 250;
/// How late a real node may start before it counts as missing.
const WORKER_START_MS_MAX: u64 = 5_000;

/// Whether the cluster can serve requests at a frame, and why.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Health {
    /// What a client can expect.
    pub status: HealthStatus,
    /// The status as readers see it. A working cluster is `Unsafe` while it violates an invariant, and `Uncertain`
    /// while every message of a kind is dropped or delayed.
    pub label: &'static str,
    /// A few words, without a full stop.
    pub headline: String,
    /// The reason, what is lost, and what would help.
    pub text: String,
    /// When this status began, in milliseconds.
    pub since_ms: f64,
    /// The frame at which it began.
    pub since_frame: usize,
    /// Whether it is recovering only in that it has not begun to work yet.
    pub is_starting: bool,
    /// The first of the repairs that would help.
    pub remedy: Option<Remedy>,
}

/// A time in which the cluster does not work.
#[derive(Clone)]
struct Outage {
    start_ms: u64,
    /// Whether it has seen a fault or a repair. A planned change of leader has not, and ends in no recovery.
    has_intervention: bool,
    /// What had been lost before it.
    lost: Option<String>,
}

/// The health from one frame until the next entry.
struct Entry {
    frame: usize,
    assessment: Assessment,
    health: Health,
    outage: Option<Outage>,
    /// The label of the table in which its status begins.
    highlight: Option<Highlight>,
}

/// A step after which the cluster has another status.
#[derive(Clone, Copy, Debug)]
pub(super) struct StatusChange {
    /// Whether its table gets a label: the cluster has recovered, or needs a repair.
    pub is_labelled: bool,
}

/// The changes of health on one branch. It stays empty if the protocol does not assess its cluster.
#[derive(Default)]
pub(super) struct HealthLog {
    entries: Vec<Arc<Entry>>,
    /// Whether no step since the last assessment can have changed it.
    is_current: bool,
    assessed_ms: u64,
    /// Whether a liveness property had missed its deadline at the last frame.
    is_overdue: bool,
    /// The invariant that was violated at the last frame.
    violated: Option<&'static str>,
}

impl HealthLog {
    /// What was known at `frame`.
    pub fn up_to(&self, frame: usize) -> Self {
        Self { entries: self.entries_up_to(frame).to_vec(), ..Self::default() }
    }

    pub fn at(&self, frame: usize) -> Option<&Health> {
        self.entries_up_to(frame).last().map(|entry| &entry.health)
    }

    /// The label for the status at `frame`, if that began after frame `since`. A table waits a moment for the rest of its
    /// burst, and a recovery counts up to the table's time `at_ms`, so that it agrees with the times that readers see.
    pub fn highlight(&self, since: usize, frame: usize, at_ms: u64) -> Option<Highlight> {
        let entry = self.entries_up_to(frame).last().filter(|entry| entry.health.since_frame > since)?;
        let highlight = entry.highlight.as_ref()?;
        let waited_ms = at_ms.saturating_sub(entry.health.since_ms as u64);
        Some(match highlight.took_ms {
            Some(took_ms) if waited_ms <= AFTER_LABEL_MS_MAX => {
                Highlight::recovery(took_ms as u64 + waited_ms, highlight.is_data_lost)
            }
            _ => highlight.clone(),
        })
    }

    fn entries_up_to(&self, frame: usize) -> &[Arc<Entry>] {
        &self.entries[..self.entries.partition_point(|entry| entry.frame <= frame)]
    }

    /// A repair can come too late once a node has given up, or a message that it would have saved is lost.
    fn may_outdate_advice<P: Presentation>(&self, step: &Step<P>) -> bool {
        self.entries.last().is_some_and(|last| last.health.remedy.is_some())
            && (is_notable(step) || !step.lost.is_empty())
    }

    /// Notes whether a step outdates the last assessment, and returns whether it is time for another.
    fn is_due<P: Presentation>(&mut self, scenario: &Scenario, world: &World<P>, step: &Step<P>) -> bool {
        if self.entries.is_empty() {
            return step.is_from_outside();
        }
        self.is_current &= !step.needs_check() && !is_notable(step) && !self.may_outdate_advice(step);
        let can_wait = world.roster().len() > SMALL_NODES_MAX
            && !step.is_from_outside()
            && step.at_ms < self.assessed_ms + LARGE_PERIOD_MS
            && world.network().envelopes_len() > 0;
        !self.is_current && !can_wait && !awaits_founders(scenario, world)
    }

    /// Sees the next frame.
    pub fn see<P: Presentation>(&mut self, scenario: &Scenario, here: &Cursor<P>) -> Option<StatusChange> {
        let step = here.step()?;
        let is_overdue = is_overdue(here);
        self.is_current &= is_overdue == self.is_overdue;
        self.is_overdue = is_overdue;
        let violated = caveats::violated(here);
        let has_new_verdict = std::mem::replace(&mut self.violated, violated) != violated;
        if !self.is_due(scenario, here.world(), step) && !has_new_verdict {
            return None;
        }
        self.is_current = true;
        self.assessed_ms = step.at_ms;
        let mut assessment = survey::assess(here, &[])?;
        if awaits_founders(scenario, here.world()) {
            assessment = HealthStatus::Recovering.because("The cluster is starting", "Not all nodes have started yet");
        }
        if assessment.lost.is_some() {
            assessment.lost = remedy::lost_for_good(here);
        }
        let is_outage = self.entries.last().is_some_and(|last| last.outage.is_some());
        if let Some(lagging) = assessment.lagging.take()
            && is_outage
            && assessment.status == HealthStatus::Working
        {
            let catching_up = HealthStatus::Recovering.because("Not every node has caught up", lagging);
            assessment = Assessment { lost: assessment.lost, ..catching_up };
        }
        let label = caveats::add(&mut assessment, here);
        if is_overdue && assessment.status == HealthStatus::Recovering {
            assessment.headline = "The recovery is overdue".to_owned();
        }
        let last = self.entries.last().map(Arc::as_ref);
        // An external action may change only the remedy.
        let is_intervention = step.is_from_outside() && assessment.status != HealthStatus::Working;
        let same = last.filter(|last| !is_intervention && last.assessment == assessment);
        if same.is_some() && !self.may_outdate_advice(step) {
            return None;
        }
        let entry = Entry::after(last, assessment, label, here);
        if same.is_some_and(|same| same.health.text == entry.health.text) {
            return None;
        }
        let is_changed = last.is_some_and(|last| last.health.status != entry.health.status);
        let change = is_changed.then_some(StatusChange { is_labelled: entry.highlight.is_some() });
        self.entries.push(Arc::new(entry));
        change
    }
}

fn is_notable<P: Presentation>(step: &Step<P>) -> bool {
    step.notes.iter().any(|note| P::importance(note).is_none_or(|it| it >= Importance::Key))
}

/// Whether some of the first nodes are about to start. One in parentheses may never do so.
fn awaits_founders<P: Presentation>(scenario: &Scenario, world: &World<P>) -> bool {
    let delay_ms = if scenario.has_recording() { WORKER_START_MS_MAX } else { 0 };
    scenario.is_starting(world.roster()) && world.now_ms() <= scenario.started_ms().saturating_add(delay_ms)
}

fn is_overdue<P: Presentation>(here: &Cursor<P>) -> bool {
    here.properties().any(|(it, status)| status.is_broken && it.kind == PropertyKind::Liveness)
}

impl Entry {
    fn after<P: Presentation>(
        last: Option<&Self>,
        assessment: Assessment,
        label: &'static str,
        here: &Cursor<P>,
    ) -> Self {
        let (frame, now_ms, status) = (here.position().frame, here.world().now_ms(), assessment.status);
        let is_starting =
            !is_overdue(here) && status == HealthStatus::Recovering && last.is_none_or(|last| last.health.is_starting);
        let mut outage = last.and_then(|last| last.outage.clone()).unwrap_or_else(|| Outage {
            start_ms: now_ms,
            has_intervention: false,
            lost: last.and_then(|last| last.assessment.lost.clone()),
        });
        let intervention = here.step().and_then(|step| step.action.intervention(0));
        let is_fault = intervention == Some(Intervention::Fault) || here.step().is_some_and(|step| step.is_cut_short);
        outage.has_intervention |= is_fault || intervention == Some(Intervention::Repair);
        // A split that ends because one side goes down has not been overcome.
        if is_fault && !status.needs_repair() && last.is_some_and(|last| last.health.status == HealthStatus::Split) {
            outage.has_intervention = false;
        }
        let same = last.filter(|last| last.health.status == status);
        let highlight = match (same, status) {
            (Some(same), _) => same.highlight.clone(),
            (None, HealthStatus::Working) => outage.recovery(&assessment, here),
            (None, _) => Highlight::of_status(status),
        };
        let (text, remedy) = describe(&assessment, here);
        let health = Health {
            status,
            label: if is_starting && !caveats::is_filtered(here.world()) { "Starting" } else { label },
            headline: assessment.headline.clone(),
            text,
            since_ms: same.map_or(now_ms as f64, |same| same.health.since_ms),
            since_frame: same.map_or(frame, |same| same.health.since_frame),
            is_starting,
            remedy,
        };
        let outage = (status != HealthStatus::Working && !is_starting).then_some(outage);
        Self { frame, assessment, health, outage, highlight }
    }
}

impl Outage {
    /// The label of its end. A cluster that violates an invariant, or whose messages are filtered, is not said to have recovered unharmed.
    fn recovery<P: Presentation>(&self, now: &Assessment, here: &Cursor<P>) -> Option<Highlight> {
        let took_ms = here.world().now_ms() - self.start_ms;
        let is_data_lost = now.lost.is_some() && now.lost != self.lost;
        let is_safe = caveats::violated(here).is_none() && !caveats::is_filtered(here.world());
        (is_data_lost || (self.has_intervention && took_ms > 0 && is_safe))
            .then(|| Highlight::recovery(took_ms, is_data_lost))
    }
}

/// The whole text of an assessment, and the first repair that it advises.
fn describe<P: Presentation>(assessment: &Assessment, here: &Cursor<P>) -> (String, Option<Remedy>) {
    let world = here.world();
    let mut sentences = vec![format!("{}.", assessment.why)];
    sentences.extend(assessment.lost.iter().map(|lost| format!("{lost}.")));
    if assessment.status == HealthStatus::Recovering {
        sentences.extend(warnings(world, world.roster().len()).into_iter().take(1));
    }
    let repairs = remedy::needed_repairs(here, assessment.status);
    sentences.extend(remedy::advice(&repairs, assessment.status, world));
    (sentences.join(" "), repairs.first().map(|repair| Remedy::of(repair, world.roster())))
}
