//! One run with random faults, from its `chaos` line until the session has judged it.

use serde::{Deserialize, Serialize};

use super::{FaultPhase, Faults, ObservedProperty, ObservedRun};
use crate::lab::{Diagnostic, Lab, Limits, Progress};
use crate::session::Session;
use crate::view::{Frame, Mark};

/// The convergence timeout after the last fault.
const CONVERGENCE_MS: u64 = 60_000;
/// The session looks at the run after this many events.
const OBSERVED_EVENTS: usize = 500;
/// How many events one call takes.
pub(super) const BATCH: usize = 25;

/// A violation under random faults.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct FaultFailure {
    /// Where it begins.
    pub frame: usize,
    /// The time of that frame.
    pub time_ms: u64,
    /// The id of the property.
    pub property: String,
    /// If it counts only because it has outlasted the healing, the time of that.
    pub healed_ms: Option<u64>,
}

/// What has happened in a run so far.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct FaultRun {
    /// The frame from which it was played.
    pub from: usize,
    /// Its last frame.
    pub frames: usize,
    /// The time until the violation, or else for how long the faults have lasted.
    pub passed_ms: u64,
    /// The violation, once the session has found one.
    pub failure: Option<FaultFailure>,
    /// How many faults were injected before that.
    pub faults: usize,
    /// How often a node has become leader before that. It is counted at the end.
    pub elections: usize,
}

pub(super) struct Trial {
    pub run: FaultRun,
    observed: ObservedRun,
    start_ms: u64,
    healed_ms: u64,
    events_left: usize,
    /// The mark of each property's violation: the first in the latest batch that has one.
    violations: Vec<(&'static str, Mark)>,
}

impl FaultFailure {
    /// When a run has to end in order to show it.
    pub(super) fn end_ms(&self) -> u64 {
        self.healed_ms.map_or(self.time_ms + 1, |healed_ms| healed_ms + CONVERGENCE_MS)
    }
}

impl Trial {
    /// Starts at the lab's frame. The faults last `for_ms`.
    pub fn new(lab: &mut dyn Lab, seed: u32, for_ms: u64) -> Self {
        let status = lab.status();
        let (from, start_ms) = (status.frame, status.time_ms as u64);
        Self {
            run: FaultRun { from, frames: from, passed_ms: 0, failure: None, faults: 0, elections: 0 },
            observed: ObservedRun { seed, phase: FaultPhase::Faults, frames: from, faults: 0, properties: Vec::new() },
            start_ms,
            healed_ms: start_ms.saturating_add(for_ms),
            events_left: OBSERVED_EVENTS,
            violations: Vec::new(),
        }
    }

    /// Plays a few events, and returns `true` once the session has judged the run.
    pub fn advance(&mut self, lab: &mut dyn Lab, session: &mut Session<Faults>) -> Result<bool, Diagnostic> {
        let is_healed = self.observed.phase != FaultPhase::Faults;
        let until_ms = self.healed_ms.saturating_add(if is_healed { CONVERGENCE_MS } else { 0 });
        let progress = lab.run(Limits { until_ms, events_max: self.events_left.min(BATCH) })?;
        self.events_left = self.events_left.saturating_sub(lab.taken());
        let is_at_limit = !matches!(progress, Progress::Events | Progress::Behind);
        if self.events_left > 0 && !is_at_limit {
            return Ok(false);
        }
        self.events_left = OBSERVED_EVENTS;
        let status = lab.status();
        self.run.frames = status.frames;
        self.run.passed_ms = (status.end_ms as u64).min(self.healed_ms).saturating_sub(self.start_ms);
        self.observe_marks(lab);
        let last = frame_at(lab, status.frames);
        if is_at_limit {
            self.observed.phase = if is_healed { ending(&last, status.is_quiet) } else { FaultPhase::Healed };
        }
        let titles = lab.setup().properties;
        let observed = last.properties.iter().map(|it| ObservedProperty {
            id: it.id,
            title: titles.iter().find(|info| info.id == it.id).map_or(it.id, |info| info.title),
            status: it.status,
            violated_at: self.violation_of(it.id).map(|mark| mark.frame),
        });
        self.observed.properties = observed.collect();
        self.observed.frames = status.frames;
        if !session.observe(&self.observed) {
            return Ok(false);
        }
        self.run.passed_ms = self.healed_ms - self.start_ms;
        if let Some(property) = session.conclusion().property {
            let mark = self.violation_of(&property);
            let (frame, time_ms) = mark.map_or((status.frames, status.end_ms), |mark| (mark.frame, mark.time_ms));
            let has_ended = matches!(self.observed.phase, FaultPhase::Ended | FaultPhase::Quiet);
            let healed_ms = (session.preset.is_own_plugin && has_ended).then_some(self.healed_ms);
            self.run.passed_ms = (time_ms as u64).saturating_sub(self.start_ms);
            self.run.failure = Some(FaultFailure { frame, time_ms: time_ms as u64, property, healed_ms });
        }
        Ok(true)
    }

    /// Counts the faults and the elections before the violation.
    pub fn count(&mut self, lab: &mut dyn Lab) {
        let last = self.run.failure.as_ref().map_or(self.run.frames, |failure| failure.frame);
        let mut marks = lab.marks(0);
        marks.retain(|mark| mark.frame > self.run.from && mark.frame <= last);
        self.run.faults = marks.iter().filter(|mark| mark.kind == "fault").count();
        // Such a mark also stands where a node only learns of a leader or a term.
        let mut elects = |mark: &Mark| {
            let rows = frame_at(lab, mark.frame).rows;
            rows.iter()
                .flat_map(|row| &row.cells)
                .any(|it| it.tone == "leader" && it.was.as_ref().is_some_and(|was| !was.is_empty()))
        };
        self.run.elections = marks.iter().filter(|mark| mark.kind == "leader" && elects(mark)).count();
    }

    fn violation_of(&self, id: &str) -> Option<&Mark> {
        self.violations.iter().find(|(own, _)| *own == id).map(|(_, mark)| mark)
    }

    fn observe_marks(&mut self, lab: &mut dyn Lab) {
        let seen = self.observed.frames;
        for mark in lab.marks(0).into_iter().rev().filter(|mark| mark.frame > seen) {
            self.observed.faults += usize::from(mark.kind == "fault");
            if mark.kind != "failure" || lab.is_assertion_failure(mark.frame) {
                continue;
            }
            let before = broken_at(lab, mark.frame - 1);
            for id in broken_at(lab, mark.frame).into_iter().filter(|id| !before.contains(id)) {
                self.violations.retain(|(own, _)| *own != id);
                self.violations.push((id, mark.clone()));
            }
        }
    }
}

/// Random faults heal only nodes and cuts, so a script's own losses may still be there.
fn ending(last: &Frame, is_quiet: bool) -> FaultPhase {
    let is_lossy =
        last.network.iter().any(|it| it.id == "loss" && it.value.contains(|digit| ('1'..='9').contains(&digit)));
    let is_node_away = last.rows.iter().any(|row| matches!(row.status, "crashed" | "paused"));
    if is_lossy || is_node_away || !last.cuts.is_empty() || last.active_faults.iter().any(|it| it.node.is_empty()) {
        FaultPhase::Impaired
    } else if is_quiet {
        FaultPhase::Quiet
    } else {
        FaultPhase::Ended
    }
}

/// The ids of the properties that are violated at a frame.
pub(super) fn broken_at(lab: &mut dyn Lab, frame: usize) -> Vec<&'static str> {
    frame_at(lab, frame).properties.iter().filter(|it| it.status == "broken").map(|it| it.id).collect()
}

/// Moves the lab to a frame of its branch, and returns it.
pub(super) fn frame_at(lab: &mut dyn Lab, frame: usize) -> Frame {
    // Only a branch that does not exist is an error.
    _ = lab.seek(frame, None);
    lab.frame(None)
}
