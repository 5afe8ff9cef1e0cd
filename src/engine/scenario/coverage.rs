//! What a generated run has put to the test. A run in which no request is answered, or none meets a fault, passes with
//! almost any protocol, so the random drivers count such runs apart.

use super::plan::Scenario;
use super::run::Run;
use crate::erased::Erased;
use crate::model::Model;
use crate::node::{AnswerKind, Event, NodeId};
use crate::world::{Action, Step, World, next_repair};

/// What happened to the requests of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Coverage {
    /// A request was carried out.
    pub has_success: bool,
    /// A request was carried out, or failed after the protocol had worked on it. An immediate refusal is no answer, and
    /// neither is an unknown outcome.
    pub has_answer: bool,
    /// A fault was active while the protocol worked on a request.
    pub has_overlap: bool,
}

/// Why a run proves nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Vacuity {
    /// No request was answered.
    Unanswered,
    /// No fault overlapped a request.
    Undisturbed,
}

impl Coverage {
    /// Plays a scenario for as long as there is something to learn, skipping impossible actions. `is_always_faulty`
    /// declares the network itself to be the fault, as a slow one is.
    pub fn of(scenario: &Scenario, seed: u64, is_always_faulty: bool) -> Self {
        let (mut coverage, mut open) = (Self::default(), Vec::new());
        let Ok(mut run) = Run::<Erased>::new(scenario, seed) else { return coverage };
        while !(coverage.has_success && coverage.has_overlap) && run.advance_skipping() == Ok(true) {
            let here = run.here();
            if let Some(step) = here.step() {
                coverage.see(step, here.world(), &mut open, is_always_faulty);
            }
        }
        coverage
    }

    /// `None` if the run has tested something.
    pub fn vacuity(self) -> Option<Vacuity> {
        match (self.has_answer, self.has_overlap) {
            (false, _) => Some(Vacuity::Unanswered),
            (true, false) => Some(Vacuity::Undisturbed),
            (true, true) => None,
        }
    }

    /// `open` has the requests that wait for an answer.
    pub(crate) fn see<P: Model>(
        &mut self,
        step: &Step<P>,
        world: &World<P>,
        open: &mut Vec<(NodeId, P::Request)>,
        is_always_faulty: bool,
    ) {
        let mut is_working = !open.is_empty();
        if let Some(node) = step.node {
            let mut asked = if let Some(Event::Request(request)) = &step.event { Some(request) } else { None };
            for (request, answer) in &step.replies {
                let is_done = answer.kind() == AnswerKind::Done;
                self.has_success |= is_done;
                self.has_answer |= is_done;
                if asked.take_if(|asked| *asked == request).is_some() {
                    // A node that only repeats an earlier result does no work.
                    let has_sent = !step.posted.is_empty() || !step.lost.is_empty();
                    is_working |=
                        is_done && (has_sent || !step.notes.is_empty() || step.key_fields.0 != step.key_fields.1);
                } else if let Some(index) = open.iter().position(|it| it.0 == node && it.1 == *request) {
                    open.remove(index);
                    // An immediate refusal that has waited for a slow disk counts too, which is rare enough.
                    self.has_answer |= answer.kind() == AnswerKind::Failed;
                }
            }
            open.extend(asked.map(|request| (node, request.clone())));
        }
        is_working |= !open.is_empty();
        self.has_overlap = self.has_overlap || (is_working && (is_always_faulty || is_faulty(step, world)));
        open.retain(|(node, _)| world.machine(*node).is_some_and(|machine| machine.state().is_some()));
    }
}

/// Whether a step is a fault, or one is active after it.
fn is_faulty<P: Model>(step: &Step<P>, world: &World<P>) -> bool {
    let options = &world.network().options;
    matches!(step.action, Action::Drop { .. } | Action::Duplicate { .. } | Action::Delay { .. })
        || [options.loss, options.duplication, options.reordering] != [0; 3]
        || next_repair(world).is_some()
}
