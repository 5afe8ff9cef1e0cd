//! Reads the chain as someone who knows only the faults and repairs that it mentions. Each line can be true while the
//! whole misleads: a cut is shown, its heal is omitted, and the node talks again.

use std::collections::BTreeSet;

use consensus_lab_api::erased::Erased;
use consensus_lab_engine::lab::chain_statement::{Act, Line, Remark, StepFacts};
use consensus_lab_sim::network::Payload;
use consensus_lab_sim::world::Action;

use super::Chain;
use crate::faults::{Condition, effects};
use crate::report::{Check, Report, Verdict};

pub fn check(chain: &Chain, report: &mut Report) {
    for (line, event) in chain.lines() {
        for step in line.steps().iter().filter(|step| step.node.is_some()) {
            report.add(Check::Belief, &event.text, is_possible(chain, line, step));
        }
    }
}

fn is_possible(chain: &Chain, line: &Line, step: &StepFacts) -> Verdict {
    let frame = chain.history.frame(step.frame)?;
    let mut believed = believed_before(chain, step.frame);
    if step.acts.contains(&Act::Action) {
        believed.retain(|condition| !ends(&frame.step.action, condition));
    }
    let mut needed = Vec::new();
    needed.extend(step.node.into_iter().flat_map(|node| [Condition::Down(node), Condition::Paused(node)]));
    // A refusal is the dialler's own timeout, and crosses no link.
    let received = frame.received().filter(|envelope| envelope.content != Payload::Refuse);
    needed.extend(received.map(|envelope| Condition::Cut(envelope.from, envelope.to)));
    for condition in needed {
        ensure!(!believed.contains(&condition), "at frame {}, the reader still believes {condition:?}", step.frame);
    }
    for remark in &line.remarks {
        if let Remark::SentEarlier { frame, from, sent_frame, .. } = *remark
            && frame == step.frame
            && let Some(envelope) = received.filter(|envelope| matches!(envelope.content, Payload::Message(_)))
            && !chain.has_line(sent_frame)
        {
            let believed = believed_before(chain, sent_frame);
            for condition in [Condition::Down(from), Condition::Paused(from), Condition::Cut(from, envelope.to)] {
                ensure!(!believed.contains(&condition), "it is sent while the reader still believes {condition:?}");
            }
        }
    }
    Ok(())
}

/// What the reader takes to be in force just before the step to this frame.
fn believed_before(chain: &Chain, until: usize) -> BTreeSet<Condition> {
    let mut believed = BTreeSet::new();
    let remarks: Vec<&Remark> = chain.lines().flat_map(|(line, _)| &line.remarks).collect();
    for frame in chain.history.between(0, until.saturating_sub(1)) {
        let is_described = |step: &StepFacts| {
            step.frame == frame.number && (step.acts.contains(&Act::Action) || step.acts.contains(&Act::IsCutShort))
        };
        if chain.steps().any(is_described) {
            believed.retain(|condition| !ends(&frame.step.action, condition));
            believed.extend(effects(chain.history, frame));
        }
        for remark in &remarks {
            // After a partial end the reader cannot tell which links are still cut, and so counts on none.
            if let Remark::Ends { frame: fault, end_frame, .. } = **remark
                && end_frame == frame.number
                && let Ok(fault) = chain.history.frame(fault)
            {
                believed = &believed - &effects(chain.history, fault);
            }
        }
    }
    believed
}

/// Whether a reader who is told of the action takes the condition to be over.
fn ends(action: &Action<Erased>, condition: &Condition) -> bool {
    match (action, condition) {
        (Action::Heal { links }, Condition::Cut(from, to)) => links.contains(&(*from, *to)),
        (Action::Merge | Action::Partition { .. }, Condition::Cut(..)) => true,
        (Action::Restart { node } | Action::Start { node, .. }, Condition::Down(other) | Condition::Paused(other))
        | (Action::Resume { node }, Condition::Paused(other)) => node == other,
        _ => false,
    }
}
