//! Plays a script frame by frame for a caller that adds actions as it goes. It keeps no history, and takes the same
//! course as the script with those actions as its lines.

use super::diagnostic::Diagnostic;
use super::plan::Scenario;
use crate::erased::Erased;
use crate::info::{PropertyInfo, PropertyKind};
use crate::model::Presentation;
use crate::node::{Answer, AnswerKind, Finding, NodeId};
use crate::timeline::Cursor;

/// A run in progress.
pub struct Stepper {
    scenario: Scenario,
    cursor: Cursor<Erased>,
    planned_done: usize,
    /// The times and words of the lines that were impossible.
    pub skipped: Vec<(u64, String)>,
}

impl Stepper {
    /// # Errors
    /// The protocol is not loaded, or an action is scheduled by frame.
    pub fn new(scenario: Scenario, seed: u64) -> Result<Self, Diagnostic> {
        scenario.refuse_recording("A search")?;
        if let Some(planned) = scenario.framed.first() {
            return Err(Diagnostic::at_line(planned.line, "Expected a time in place of a frame."));
        }
        Ok(Self { cursor: Cursor::begin(scenario.beginning(seed)?), scenario, planned_done: 0, skipped: Vec::new() })
    }

    /// Takes the next event or line of the script, if that is due before this time. An impossible line is skipped.
    pub fn advance_before(&mut self, end_ms: u64) -> bool {
        while let Some(planned) = self.scenario.timed.get(self.planned_done).filter(|it| it.time_ms() < end_ms) {
            let (at_ms, line) = (planned.time_ms(), planned.text.clone());
            if self.cursor.advance_before(at_ms) {
                return true;
            }
            self.planned_done += 1;
            if self.act(at_ms, &line) {
                return true;
            }
            self.skipped.push((at_ms, line.to_string()));
        }
        self.cursor.advance_before(end_ms)
    }

    /// Takes an action, once all that is due before its time has happened. Returns whether it is possible.
    pub fn act(&mut self, at_ms: u64, line: &str) -> bool {
        self.scenario.read_line(self.cursor.world(), line).is_ok_and(|action| self.cursor.take(at_ms, action).is_ok())
    }

    /// The time of the last frame.
    pub fn now_ms(&self) -> u64 {
        self.cursor.world().now_ms()
    }

    /// The number of the last frame.
    pub fn frame(&self) -> u64 {
        self.cursor.world().frame()
    }

    /// Whether a node has started and not crashed.
    pub fn is_up(&self, node: NodeId) -> bool {
        self.cursor.world().machine(node).is_some_and(|machine| machine.state().is_some())
    }

    /// The node of the last step, and the kinds of its notes.
    pub fn notes(&self) -> Option<(NodeId, Vec<&'static str>)> {
        let step = self.cursor.step()?;
        Some((step.node?, step.notes.iter().map(Erased::note_kind).collect()))
    }

    /// The sentence of one of those notes.
    pub fn note_text(&self, index: usize) -> Option<String> {
        let step = self.cursor.step()?;
        Some(
            Erased::narrate(step.notes.get(index)?, None, self.cursor.world().roster())
                .sentence(step.node?, self.cursor.world().roster()),
        )
    }

    /// Whether the last step has granted a request.
    pub fn has_granted(&self) -> bool {
        self.cursor.step().is_some_and(|step| step.replies.iter().any(|(_, it)| it.kind() == AnswerKind::Done))
    }

    /// The answers of the last step, each with the words of its request.
    pub fn answers(&self) -> Vec<(String, Answer)> {
        let replies = self.cursor.step().into_iter().flat_map(|step| &step.replies);
        let roster = self.cursor.world().roster();
        replies.map(|(request, answer)| (Erased::write_request(request, roster), answer.clone())).collect()
    }

    /// Whether all properties hold at this moment, so that no liveness timeout runs.
    pub fn is_settled(&self) -> bool {
        self.cursor.statuses().iter().all(|status| matches!(status.finding, Finding::Holds))
    }

    /// The first violated property, with its sentence.
    pub fn violation(&self, has_liveness: bool) -> Option<(PropertyInfo, String)> {
        let mut asked = self.cursor.properties().filter(|(it, _)| has_liveness || it.kind == PropertyKind::Safety);
        let (property, _) = asked.find(|(_, status)| status.is_broken)?;
        Some((property, why_fails(&self.cursor, property.id)?))
    }
}

/// The sentence of a property that does not hold at a frame.
pub(crate) fn why_fails(here: &Cursor<Erased>, id: &str) -> Option<String> {
    let (_, status) = here.properties().find(|(property, _)| property.id == id)?;
    let Finding::Broken { why, cells } = &status.finding else { return None };
    Some(
        Erased::narrate(why, None, here.world().roster())
            .sentence(cells.first().map_or(NodeId(0), |(node, _)| *node), here.world().roster()),
    )
}
