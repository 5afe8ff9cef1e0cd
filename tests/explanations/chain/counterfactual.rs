//! Checks what an explanation says of other runs, by playing them: the rules that prevent the failure,
//! and what would have happened instead.

use std::rc::Rc;

use consensus_lab::node::fingerprint_of;
use consensus_lab_api::erased::Erased;
use consensus_lab_api::model::Presentation;
use consensus_lab_engine::lab::ChainEvent;
use consensus_lab_engine::lab::chain_statement::{
    Act, Aspect, Difference, Line, Remark, StepFacts, Stretch, Variation,
};
use consensus_lab_engine::scenario::Claim;

use super::Chain;
use super::remarks::own_frame;
use super::steps::{Taken, find_like, verify};
use crate::faults::is_fault;
use crate::history::kind_of;
use crate::report::{Check, Report, Verdict};
use crate::variation::{Failure, Replay, marked};

/// A violation that comes this much later still counts.
const POSTPONED_MS: u64 = 2_000;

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
        for remark in &line.remarks {
            match remark {
                Remark::Instead { frame, difference, variation, evidence, .. } => {
                    report.add(Check::TurningPoint, &text, turning_point(chain, *frame, variation, *evidence));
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
    ensure!(
        !replay.has_failure || is_elsewhere(chain, &replay, variation),
        "{:?} fails in the other run too: {variation:?}",
        chain.failure
    );
    Ok(replay)
}

/// Whether an assertion about a property fails only at other nodes than those that count.
fn is_elsewhere(chain: &Chain, replay: &Replay, variation: &Variation) -> bool {
    let Failure::Assertion(index) = chain.failure else { return false };
    let Claim::Property(property) = chain.run.scenario.expectations[index].claim else { return false };
    let nodes = marked(&replay.history, property, chain.explanation.time_ms as u64);
    nodes.is_some_and(|nodes| variation.only_at.iter().any(|node| !nodes.contains(node)))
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

fn turning_point(chain: &Chain, frame: usize, variation: &Variation, evidence: Stretch) -> Verdict {
    let failure_ms = chain.explanation.time_ms as u64;
    let with = Variation { from_frame: 0, stretch: Some(evidence), until_ms: failure_ms, ..variation.clone() };
    without_failure(chain, &with)?;
    let stretch = Some(Stretch { except: Some(frame), ..evidence });
    let until_ms = match chain.failure {
        Failure::Property(_) => chain.run.scenario.end_ms().max(failure_ms + POSTPONED_MS),
        Failure::Assertion(_) => variation.until_ms,
    };
    let replay = chain.replay(&Variation { stretch, until_ms, ..with });
    // The deadline of a liveness property may have moved beyond the end of the run.
    let is_waiting =
        matches!(chain.failure, Failure::Property(index) if marked(&replay.history, index, failure_ms).is_some());
    ensure!(replay.has_failure || is_waiting, "the run holds whether or not frame {frame} has the fix: {evidence:?}");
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
        Difference::Value { aspect, own, good } => {
            ensure!(own != good, "it names no difference");
            let other = Taken { history: &replay.history, frame: replay.history.frame(frame)? };
            value([failing, other], aspect, [own, good])
        }
        Difference::Stalls { column, later } => {
            let node = later.node.filter(|_| later.node == failing.frame.step.node).ok_or("it is another node")?;
            let [was, now] = [frame - 1, frame].map(|number| chain.history.cell(number, node, *column));
            ensure!(was == now, "the failing step changes that cell");
            verify(&replay.history, later).map(drop)
        }
    }
}

/// Checks the texts of a cell. Of a message, a timer or a disk, it checks that the two steps leave different ones.
fn value(steps: [Taken; 2], aspect: &Aspect, texts: [&Option<String>; 2]) -> Verdict {
    let node = steps[0].frame.step.node.ok_or("no node takes the step")?;
    ensure!(steps[0].frame.trigger() == steps[1].frame.trigger(), "the other step has another event");
    let machines = steps.map(|it| it.frame.world.machine(node).expect("it has taken a step"));
    let differs = match aspect {
        Aspect::Cell { column, .. } => {
            let cells = steps.map(|it| it.history.cell(it.frame.number, node, *column));
            // A step that a crash cuts short leaves no cells.
            for (cell, text) in cells.iter().zip(texts).filter_map(|(cell, text)| cell.as_ref().zip(text.as_ref())) {
                ensure!(cell.text == *text || (cell.values.is_empty() && text.is_empty()), "the cell is {cell:?}");
            }
            true
        }
        Aspect::Saved { .. } => fingerprint_of(machines[0].disk()) != fingerprint_of(machines[1].disk()),
        Aspect::Message { kind, to } => {
            let [own, good] = steps.map(|step| {
                let sent = step.frame.envelopes().filter(|it| it.to == *to && kind_of(it) == *kind);
                sent.map(|it| &it.content).collect::<Vec<_>>()
            });
            own != good
        }
        Aspect::Timer { title } => {
            let roster = steps[0].frame.world.roster();
            let [own, good] = machines.map(|machine| {
                let named = machine.timers().filter(|(timer, _)| Erased::timer_title(timer, roster) == *title);
                named.map(|(_, state)| state.due_ms).collect::<Vec<_>>()
            });
            own != good
        }
    };
    // On a slow disk, the effects are still waiting.
    ensure!(differs || machines[0].flushes().ne(machines[1].flushes()), "both steps have the same {aspect:?}");
    Ok(())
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
