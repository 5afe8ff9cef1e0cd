//! Checks that each cause happened before the headline in Lamport's sense.

use std::collections::BTreeSet;

use consensus_lab_engine::lab::caption_statement::{Event, Source};

use super::{Interval, first_frame, last_frame};
use crate::faults::is_repair;
use crate::report::{Check, Report, Verdict};

pub fn check(interval: &Interval, report: &mut Report) {
    let Ok(headline) = interval.headline() else { return };
    // A property reads all nodes, so any earlier step can make it fail. The other causes have to lead to that one.
    let is_failure = matches!(headline.facts[0].source, Source::Violation(_) | Source::Assertion);
    let effect = interval.causes().last().filter(|_| is_failure).unwrap_or(headline);
    for cause in interval.causes() {
        report.add(Check::CaptionCause, &interval.text, leads_to(interval, cause, effect));
    }
}

fn leads_to(interval: &Interval, cause: &Event, effect: &Event) -> Verdict {
    ensure!(last_frame(cause) <= last_frame(effect), "“{}” comes later", cause.phrase.template);
    let mut past: BTreeSet<usize> = effect.facts.iter().map(|fact| fact.frame).collect();
    let (mut nodes, mut links) = (BTreeSet::new(), BTreeSet::new());
    for frame in interval.history.between(first_frame(cause) - 1, last_frame(effect)).iter().rev() {
        let step = &frame.step;
        let before = interval.history.world(frame.number - 1);
        let lets_through = is_repair(frame)
            && links.iter().any(|&(from, to)| {
                before.network().is_up(from, to) != frame.world.network().is_up(from, to)
                    || before.machine(to).map(|it| it.status()) != frame.world.machine(to).map(|it| it.status())
            });
        if lets_through || past.contains(&frame.number) || step.node.is_some_and(|node| nodes.contains(&node)) {
            past.insert(frame.number);
            nodes.extend(step.node);
            past.extend(step.envelope.iter().map(|envelope| envelope.sent_frame as usize));
            links.extend(step.envelope.iter().map(|envelope| (envelope.from, envelope.to)));
        }
    }
    for fact in &cause.facts {
        ensure!(past.contains(&fact.frame), "{fact:?} does not lead to the headline");
    }
    Ok(())
}
