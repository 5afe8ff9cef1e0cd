//! Checks the subjects of the lines: their steps, their order, what they merge and the times that they give.

use consensus_lab_engine::lab::ChainEvent;
use consensus_lab_engine::lab::chain_statement::{Line, StepFacts, Subject};

use super::{Chain, steps};
use crate::faults::is_fault_or_repair;
use crate::report::{Check, Report, Verdict};
use crate::variation::{Failure, deadline_ms};

const LINES_MAX: usize = 8;

#[derive(Clone, Copy, Debug, PartialEq)]
struct Place {
    frame: usize,
    at_ms: u64,
}

pub fn check(chain: &Chain, report: &mut Report) {
    report.add(Check::Order, &chain.explanation.headline, whole(chain));
    let mut previous = Place { frame: 0, at_ms: 0 };
    for (line, event) in chain.lines() {
        let text = &event.text;
        let places = places(chain, line);
        report.add(Check::Order, text, order(previous, &places));
        report.add(Check::Span, text, span(&places, event));
        previous = places.last().copied().unwrap_or(previous);
        match &line.subject {
            Subject::Steps(steps) => {
                for facts in steps {
                    report.add(Check::Step, text, step(chain, facts));
                }
                if steps.len() > 1 {
                    report.add(Check::Merge, text, merge(chain, steps));
                }
            }
            Subject::EarlierAssertion { frame, at_ms } => {
                report.add(Check::EarlierAssertion, text, earlier_assertion(chain, *frame, *at_ms));
            }
            Subject::Deadline { at_ms, is_end } => report.add(Check::Deadline, text, deadline(chain, *at_ms, *is_end)),
        }
    }
}

fn whole(chain: &Chain) -> Verdict {
    let explanation = chain.explanation;
    let count = explanation.chain.len();
    ensure!(count == explanation.statements.lines.len(), "its lines and its statements differ in number");
    ensure!((1..=LINES_MAX).contains(&count), "it has {count} lines");
    let last = &explanation.chain[count - 1];
    ensure!(
        (last.last_frame, last.last_time_ms) == (explanation.frame, explanation.time_ms),
        "it ends at frame {} and {} ms, but the failure is at frame {} and {} ms",
        last.last_frame,
        last.last_time_ms,
        explanation.frame,
        explanation.time_ms
    );
    Ok(())
}

fn places(chain: &Chain, line: &Line) -> Vec<Place> {
    match &line.subject {
        Subject::Steps(steps) => steps.iter().map(|step| Place { frame: step.frame, at_ms: step.at_ms }).collect(),
        Subject::EarlierAssertion { frame, at_ms } => vec![Place { frame: *frame, at_ms: *at_ms }],
        Subject::Deadline { at_ms, .. } => vec![Place { frame: chain.explanation.frame, at_ms: *at_ms }],
    }
}

fn order(mut previous: Place, places: &[Place]) -> Verdict {
    ensure!(places.is_sorted_by(|one, next| one.frame < next.frame), "its steps are out of order: {places:?}");
    for place in places {
        ensure!(previous.frame <= place.frame && previous.at_ms <= place.at_ms, "{place:?} comes after {previous:?}");
        previous = *place;
    }
    Ok(())
}

fn span(places: &[Place], event: &ChainEvent) -> Verdict {
    let first = Place { frame: event.frame, at_ms: event.time_ms as u64 };
    let last = Place { frame: event.last_frame, at_ms: event.last_time_ms as u64 };
    ensure!(
        (places.first(), places.last()) == (Some(&first), Some(&last)),
        "it is shown from {first:?} to {last:?}, but tells {places:?}"
    );
    Ok(())
}

fn step(chain: &Chain, facts: &StepFacts) -> Verdict {
    steps::verify(chain.history, facts)?;
    ensure!(!facts.acts.is_empty(), "nothing is said of frame {}", facts.frame);
    ensure!(chain.explanation.frames.contains(&facts.frame), "`frames` lacks frame {}", facts.frame);
    Ok(())
}

fn merge(chain: &Chain, steps: &[StepFacts]) -> Verdict {
    for pair in steps.windows(2) {
        for frame in chain.history.between(pair[0].frame, pair[1].frame.saturating_sub(1)) {
            ensure!(!is_fault_or_repair(frame), "it spans {:?} at frame {}", frame.step.action, frame.number);
            ensure!(!chain.has_line(frame.number), "it spans frame {}, which another line tells", frame.number);
        }
    }
    Ok(())
}

fn earlier_assertion(chain: &Chain, frame: usize, at_ms: u64) -> Verdict {
    ensure!(frame < chain.explanation.frame, "frame {frame} is not before the failure");
    let failing = chain.run.failing_at(frame);
    ensure!(!failing.is_empty(), "no assertion fails at frame {frame}");
    let is_deadline = failing.iter().any(|(_, it)| deadline_ms(it, chain.run.scenario.end_ms()) == at_ms);
    ensure!(is_deadline || at_ms == chain.history.time_ms(frame), "no assertion fails at {at_ms} ms");
    Ok(())
}

fn deadline(chain: &Chain, at_ms: u64, is_end: bool) -> Verdict {
    let (scenario, frame) = (&chain.run.scenario, chain.explanation.frame);
    let end_ms = scenario.end_ms();
    ensure!(!is_end || at_ms == end_ms, "the run ends at {end_ms} ms, not at {at_ms} ms");
    match chain.failure {
        Failure::Assertion(index) => {
            let due_ms = deadline_ms(&scenario.expectations[index], end_ms);
            ensure!(at_ms == due_ms, "the assertion is decided at {due_ms} ms, not at {at_ms} ms");
        }
        Failure::Property(_) => {
            // The simulator notices an expired timeout at the next step.
            let times = chain.history.time_ms(frame - 1)..=chain.history.time_ms(frame);
            ensure!(times.contains(&at_ms), "the timeout expires within {times:?} ms, not at {at_ms} ms");
        }
    }
    Ok(())
}
