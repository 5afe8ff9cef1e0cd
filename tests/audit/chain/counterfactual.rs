//! Checks what an explanation says of other runs, by playing them: the rules that prevent the failure, the faults that
//! it needs, and what would have happened instead.

use std::rc::Rc;

use consensus_lab::lab::ChainEvent;
use consensus_lab::lab::chain_statement::{Act, Difference, Line, Needs, Remark, StepFacts, Subject, Variation};
use consensus_lab::network::Cause;
use consensus_lab::node::Finding;
use consensus_lab::scenario::{Claim, When};

use super::remarks::own_frame;
use super::steps::{Taken, find_like, verify};
use super::{Chain, steps_of};
use crate::faults::is_fault;
use crate::history::{Frame, History};
use crate::report::{Check, Report, Verdict};
use crate::variation::{Failure, Replay, has_failure};

/// Requests with these verbs make a node misbehave. The simulator cannot tell them from a client's.
const BYZANTINE_VERBS: [&str; 3] = ["forge", "equivocate", "tamper"];

pub fn check(chain: &Chain, report: &mut Report) {
    let explanation = chain.explanation;
    if let Some(variation) = &explanation.statements.fix {
        report.add(Check::Fix, &explanation.rules.join(" "), fix(chain, variation));
    }
    if let Some(claim) = &explanation.statements.needs {
        report.add(Check::Needs, &explanation.needs, needs(chain, claim).map_err(|why| format!("{why}: {claim:?}")));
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

fn covers_failure(chain: &Chain, until_ms: u64) -> Verdict {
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

fn needs(chain: &Chain, needs: &Needs) -> Verdict {
    let Needs { faults, spare, is_lossy, until_ms } = needs;
    let run = chain.run;
    for frame in faults.iter().chain(spare) {
        ensure!(run.is_scripted(*frame), "frame {frame} is not scripted");
    }
    let played = chain.history.all().iter().take_while(|frame| frame.step.at_ms <= *until_ms);
    for frame in played.filter(|frame| run.is_scripted(frame.number) && is_fault(frame)) {
        let number = frame.number;
        ensure!(faults.contains(&number) != spare.contains(&number), "the fault at frame {number} is not listed once");
    }
    let mut losses = chain.after(0).iter().flat_map(|frame| &frame.step.lost);
    ensure!(losses.any(|(_, cause)| *cause == Cause::Chance) == *is_lossy, "`is_lossy` is wrong");
    covers_failure(chain, *until_ms)?;

    let fails_without = |more: &[usize], until_ms| {
        let variation = Variation { omitted: [spare, more].concat(), until_ms, ..Variation::default() };
        has_failure(run, &variation, chain.failure)
    };
    // The claim is that it fails at some time, which may be after `until_ms`.
    let end_ms = run.scenario.end_ms().max(*until_ms);
    ensure!(spare.is_empty() || fails_without(&[], end_ms), "with these faults alone, nothing fails");
    for fault in faults {
        ensure!(!fails_without(&[*fault], *until_ms), "it fails without the fault at frame {fault} too");
        let variation =
            Variation { omitted: [&spare[..], &[*fault]].concat(), until_ms: *until_ms, ..Variation::default() };
        does_not_move(chain, &variation).map_err(|why| format!("without the fault at frame {fault}, {why}"))?;
    }
    let is_unlisted_lie = |frame: &usize| is_byzantine(chain, *frame) && !spare.contains(frame);
    let lies: Vec<usize> = (1..=chain.explanation.frame).filter(is_unlisted_lie).collect();
    if faults.is_empty() && !lies.is_empty() && !fails_without(&lies, end_ms) {
        ensure!(!chain.explanation.needs.starts_with("None"), "it needs the forgeries at the frames {lies:?}");
        ensure!(lies.iter().any(|frame| chain.has_line(*frame)), "no forgery has a line: {lies:?}");
    }
    Ok(())
}

/// If a property is asserted at one moment, checks that a variation does not lose it by itself some time before.
fn does_not_move(chain: &Chain, variation: &Variation) -> Verdict {
    let Failure::Assertion(index) = chain.failure else { return Ok(()) };
    let assertion = &chain.run.scenario.expectations[index];
    let (Claim::Property(property), When::At(_) | When::End, false) =
        (&assertion.claim, assertion.when, assertion.is_negated)
    else {
        return Ok(());
    };
    let replay = chain.replay(variation);
    let frames = replay.history.all();
    let disturbed_ms = frames.iter().rfind(|it| it.step.is_from_outside()).map_or(0, |it| it.step.at_ms);
    // Up to the first fault that is left out, it is the failing run.
    let parted_ms = variation.omitted.iter().map(|frame| chain.history.time_ms(*frame)).min().unwrap_or(0);
    let from_ms = parted_ms.max(disturbed_ms.midpoint(chain.explanation.time_ms as u64));
    let holds = |frame: &Frame| matches!(frame.properties[*property].reported(), Finding::Holds);
    let lost = frames.windows(2).find(|pair| pair[1].step.at_ms > from_ms && holds(&pair[0]) && !holds(&pair[1]));
    ensure!(lost.is_none(), "the property fails at {:?} ms instead", lost.map(|pair| pair[1].step.at_ms));
    Ok(())
}

fn is_byzantine(chain: &Chain, frame: usize) -> bool {
    let line = chain.run.entries[frame - 1].line.as_ref();
    line.and_then(|line| line.words.split(' ').next()).is_some_and(|verb| BYZANTINE_VERBS.contains(&verb))
}

fn highlight(chain: &Chain, line: &Line, event: &ChainEvent) -> Verdict {
    let count = chain.lines().filter(|(_, event)| !event.instead.is_empty()).count();
    ensure!(count == 1, "{count} lines are highlighted");
    // A line can tell a crash with its restart. The restart is a step of the node, and may be the one that differs.
    let differing = line.remarks.iter().find_map(|remark| match remark {
        Remark::Instead { frame, .. } => Some(*frame),
        _ => None,
    });
    for step in steps_of(line).iter().filter(|step| differing.is_none_or(|frame| frame == step.frame)) {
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
            let told = steps_of(line).iter().find(|step| step.frame == frame).expect("it is the line's own");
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
        Act::Sends { kind, to, fields } => {
            to.iter().map(|to| Act::Sends { kind, to: vec![*to], fields: fields.clone() }).collect()
        }
        _ => vec![act.clone()],
    }
}
