//! Checks what an explanation says of other runs, by playing them: the rules that prevent the failure,
//! and what would have happened instead.

use std::rc::Rc;

use consensus_lab::lab::ChainEvent;
use consensus_lab::lab::chain_statement::{Act, Difference, Line, Remark, StepFacts, Subject, Variation};

use super::Chain;
use super::remarks::own_frame;
use super::steps::{Taken, find_like, verify};
use crate::faults::is_fault;
use crate::history::{Frame, History};
use crate::report::{Check, Report, Verdict};
use crate::variation::Replay;

pub fn check(chain: &Chain, report: &mut Report) {
    let explanation = chain.explanation;
    if let Some(variation) = &explanation.statements.fix {
        report.add(Check::Fix, &explanation.rules.join(" "), fix(chain, variation));
    }
    for (line, event) in chain.lines() {
        let text = format!("{} {}", event.text, event.instead);
        if !event.instead.is_empty() {
            report.add(Check::Highlight, &text, highlight(chain, line, event));
        }
        if let Subject::Missing { after_frame, step, variation } = &line.subject {
            report.add(Check::Missing, &text, missing(chain, *after_frame, step, variation));
        }
        for remark in &line.remarks {
            match remark {
                Remark::Instead { frame, difference, variation } => {
                    report.add(Check::Instead, &text, instead(chain, line, *frame, difference, variation));
                }
                Remark::Awaited { step, variation } => {
                    report.add(Check::Awaited, &format!("{text} {}", event.detail), awaited(chain, step, variation));
                }
                _ => {}
            }
        }
    }
}

pub fn covers_failure(chain: &Chain, until_ms: u64) -> Verdict {
    let failure_ms = chain.explanation.time_ms as u64;
    ensure!(until_ms >= failure_ms, "the other run ends at {until_ms} ms, before the failure at {failure_ms} ms");
    Ok(())
}

/// Plays a variation that is said not to have the failure.
fn without_failure(chain: &Chain, variation: &Variation) -> Result<Rc<Replay>, String> {
    covers_failure(chain, variation.until_ms)?;
    let named = chain.explanation.statements.fix.as_ref().map(|fix| &fix.switches);
    ensure!(
        variation.switches.is_empty() || named == Some(&variation.switches),
        "the other run switches {:?}, but the rules that are named are {named:?}",
        variation.switches
    );
    for frame in &variation.omitted {
        ensure!(*frame > variation.from_frame && chain.run.is_scripted(*frame), "frame {frame} cannot be left out");
    }
    let replay = chain.replay(variation);
    ensure!(!replay.has_failure, "{:?} fails in the other run too: {variation:?}", chain.failure);
    Ok(replay)
}

fn fix(chain: &Chain, variation: &Variation) -> Verdict {
    ensure!(variation.from_frame == 0 && variation.omitted.is_empty(), "it is not only rules: {variation:?}");
    let ids: Vec<&str> = variation.switches.iter().map(|(rule, _)| chain.run.info().rules[*rule].id).collect();
    ensure!(!ids.is_empty() && ids == chain.explanation.rules, "the rules that were switched are {ids:?}");
    without_failure(chain, variation).map(drop)
}

fn highlight(chain: &Chain, line: &Line, event: &ChainEvent) -> Verdict {
    let count = chain.lines().filter(|(_, event)| !event.instead.is_empty()).count();
    ensure!(count == 1, "{count} lines are highlighted");
    // A line can tell a crash with its restart. The restart is a step of the node, and may be the one that differs.
    let differing = line.remarks.iter().find_map(|remark| match remark {
        Remark::Instead { frame, .. } => Some(*frame),
        _ => None,
    });
    for step in line.steps().iter().filter(|step| differing.is_none_or(|frame| frame == step.frame)) {
        ensure!(!is_fault(chain.history.frame(step.frame)?), "the highlighted frame {} is a fault", step.frame);
    }
    let (_, outcome) = event.instead.split_once(", ").unwrap_or(("", &event.instead));
    let mut sentences = event.text.trim_end_matches('.').split(". ");
    ensure!(sentences.all(|it| it != outcome.trim_end_matches('.')), "the other run reads like this one");
    Ok(())
}

/// The frames after `since` that have this time.
fn at_time(history: &History, since: usize, at_ms: u64) -> &[Frame] {
    let frames = history.between(since, usize::MAX);
    &frames[frames.partition_point(|it| it.step.at_ms < at_ms)..frames.partition_point(|it| it.step.at_ms <= at_ms)]
}

fn missing(chain: &Chain, after_frame: usize, step: &StepFacts, variation: &Variation) -> Verdict {
    let replay = without_failure(chain, variation)?;
    let model = verify(&replay.history, step)?;
    ensure!(step.at_ms >= chain.history.time_ms(after_frame), "it is due before frame {after_frame}");
    let found = find_like(chain.history, at_time(chain.history, after_frame, step.at_ms), model, &step.acts);
    ensure!(found.is_none(), "the failing run does that at frame {found:?}");
    Ok(())
}

fn awaited(chain: &Chain, step: &StepFacts, variation: &Variation) -> Verdict {
    let replay = without_failure(chain, variation)?;
    let found = find_like(chain.history, chain.after(0), verify(&replay.history, step)?, &step.acts);
    ensure!(found.is_none(), "the failing run does {:?} at frame {found:?}", step.acts);
    Ok(())
}

fn instead(chain: &Chain, line: &Line, frame: usize, difference: &Difference, variation: &Variation) -> Verdict {
    let failing = Taken { history: chain.history, frame: own_frame(chain, line, frame)? };
    ensure!(variation.from_frame < frame, "the two runs share frame {frame}");
    let replay = without_failure(chain, variation)?;
    match difference {
        Difference::Otherwise { other, omits } => {
            otherwise(failing, verify(&replay.history, other)?, &other.acts, omits)
        }
        Difference::NotThen => {
            let told = line.steps().iter().find(|step| step.frame == frame).expect("it is the line's own");
            verify(chain.history, told)?;
            let frames = at_time(&replay.history, variation.from_frame, failing.frame.step.at_ms);
            let found = find_like(&replay.history, frames, failing, &told.acts);
            ensure!(found.is_none(), "the other run does that at the same time, at its frame {found:?}");
            Ok(())
        }
    }
}

fn otherwise(failing: Taken, other: Taken, adds: &[Act], omits: &[Act]) -> Verdict {
    ensure!(
        failing.frame.step.node == other.frame.step.node && failing.frame.trigger() == other.frame.trigger(),
        "the other step has another node or event"
    );
    ensure!(!adds.is_empty() || !omits.is_empty(), "it names no difference");
    for act in adds.iter().flat_map(one_by_one) {
        ensure!(!failing.does_like(other, &act), "the failing step has {act:?} too");
    }
    for act in omits.iter().flat_map(one_by_one) {
        failing.does(&act)?;
        ensure!(!other.does_like(failing, &act), "the other step has {act:?} too");
    }
    Ok(())
}

/// Splits an act by its receivers, as the two runs have to differ for each of them.
fn one_by_one(act: &Act) -> Vec<Act> {
    match act {
        Act::Sends { kind, to } => to.iter().map(|to| Act::Sends { kind, to: vec![*to] }).collect(),
        _ => vec![act.clone()],
    }
}
