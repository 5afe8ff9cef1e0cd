//! Checks that a step has the part that a fact names.

use consensus_lab::node::{Finding, NodeId};
use consensus_lab_api::erased::Erased;
use consensus_lab_engine::lab::caption_statement::{Fact, Source};
use consensus_lab_engine::scenario::Claim;
use consensus_lab_sim::world::Action;

use super::Interval;
use crate::history::Frame;
use crate::report::Verdict;
use crate::run::Run;

pub fn verify(interval: &Interval, fact: &Fact) -> Verdict {
    ensure!(interval.since < fact.frame && fact.frame <= interval.until, "{fact:?} is outside of the interval");
    let (run, history) = (interval.run, interval.history);
    let frame = history.frame(fact.frame)?;
    let step = &frame.step;
    ensure!(step.at_ms == fact.at_ms, "{fact:?} is at {} ms", step.at_ms);
    let is_own = fact.node.is_some() && fact.node == step.node;
    let is_skip = matches!(step.action, Action::Skip { .. });
    let is_true = match fact.source {
        Source::Action => (is_external(run, frame) || is_skip) && fact.node.is_none_or(|node| concerns(frame, node)),
        Source::Input => is_input(&step.action) && fact.node.is_none_or(|node| concerns(frame, node)),
        Source::Note(index) => is_own && index < step.notes.len(),
        Source::KeyNote => is_own && !step.notes.is_empty(),
        Source::Reply(index) => is_own && index < step.replies.len(),
        Source::CutShort => is_own && step.is_cut_short,
        Source::Violation(property) => violates(run, frame, property),
        Source::Recovery(property) => {
            history.is_violated(fact.frame - 1, property) && !history.is_violated(fact.frame, property)
        }
        Source::Assertion => !run.failing_at(fact.frame).is_empty(),
    };
    ensure!(is_true, "the step does not have {fact:?}: its action is {:?}", step.action);
    Ok(())
}

/// Whether the simulator can schedule this action. `InjectNext` and `Skip` are turns in which nothing was injected.
fn is_input(action: &Action<Erased>) -> bool {
    matches!(
        action,
        Action::Deliver { .. } | Action::Fire { .. } | Action::Flush { .. } | Action::InjectNext | Action::Skip { .. }
    )
}

pub fn is_external(run: &Run, frame: &Frame) -> bool {
    run.is_scripted(frame.number) || !is_input(&frame.step.action)
}

/// Whether the property becomes violated in this step, or does not hold when the script asserts it there.
pub fn violates(run: &Run, frame: &Frame, property: usize) -> bool {
    let is_asserted = run.failing_at(frame.number).iter().any(|(_, it)| it.claim == Claim::Property(property));
    let fails = frame.properties.get(property).is_some_and(|it| matches!(it.finding, Finding::Broken { .. }));
    run.history.becomes_violated(frame.number, property) || (is_asserted && fails)
}

/// Whether the step's action is done by or to this node.
fn concerns(frame: &Frame, subject: NodeId) -> bool {
    fn names(action: &Action<Erased>, subject: NodeId) -> bool {
        match action {
            Action::Fire { node, .. }
            | Action::Hold { node, .. }
            | Action::Release { node, .. }
            | Action::Request { node, .. }
            | Action::Pause { node }
            | Action::Resume { node }
            | Action::Crash { node, .. }
            | Action::Wipe { node }
            | Action::CrashAfter { node, .. }
            | Action::Spare { node }
            | Action::Corrupt { node, .. }
            | Action::Disk { node: Some(node), .. }
            | Action::Clock { node, .. }
            | Action::Leave { node }
            | Action::ParamAt { node, .. } => *node == subject,
            Action::Cut { links } | Action::Heal { links } => links.iter().any(|(from, _)| *from == subject),
            Action::Settings { settings } => settings.iter().all(|setting| names(setting, subject)),
            _ => false,
        }
    }
    frame.step.node == Some(subject) || names(&frame.step.action, subject)
}
