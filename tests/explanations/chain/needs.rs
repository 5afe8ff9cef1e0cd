//! Checks the sentence about needed faults as a reader would: counts the script's faults, deletes the line of each, and
//! plays what is left.

use std::collections::BTreeMap;

use consensus_lab::node::Finding;
use consensus_lab::scenario::read_with;
use consensus_lab_api::erased::Erased;
use consensus_lab_engine::lab::chain_statement::{Needs, Variation};
use consensus_lab_engine::scenario::{Claim, Judge, Next, ScriptCursor, When};
use consensus_lab_sim::network::{Cause, Treatment};
use consensus_lab_sim::timeline::Timeline;
use consensus_lab_sim::world::Action;

use super::Chain;
use super::counterfactual::covers_failure;
use crate::faults::{is_fault, is_repair};
use crate::history::Frame;
use crate::report::{Check, Report, Verdict};
use crate::run::SEED;
use crate::variation::{Failure, deadline_ms};

pub fn check(chain: &Chain, report: &mut Report) {
    if let Some(claim) = &chain.explanation.statements.needs {
        let text = &chain.explanation.needs;
        report.add(Check::Needs, text, needs(chain, claim).map_err(|why| format!("{why}: {claim:?}")));
        report.add(Check::Wording, text, sentence(chain, claim, text));
    }
}

fn changes_network(action: &Action<Erased>) -> bool {
    match action {
        Action::Settings { settings } => settings.iter().any(changes_network),
        _ => matches!(action, Action::Network { .. }),
    }
}

fn needs(chain: &Chain, Needs { faults, is_lossy, until_ms }: &Needs) -> Verdict {
    let all = chain.after(0).iter().filter(|frame| is_fault(frame) || changes_network(&frame.step.action));
    let scripted: Vec<usize> = all.map(|frame| frame.number).filter(|frame| chain.run.is_scripted(*frame)).collect();
    ensure!(scripted == *faults, "the script has faults at the frames {scripted:?}");
    ensure!(!faults.is_empty(), "no replay shows that nothing is needed: a request may make a node lie");
    let mut losses = chain.after(0).iter().flat_map(|frame| &frame.step.lost);
    ensure!(losses.any(|(_, cause)| *cause == Cause::Random) == *is_lossy, "`is_lossy` is wrong");
    covers_failure(chain, *until_ms)?;
    for fault in faults {
        let line = line_of(chain, *fault).ok_or("the fault has no line")?;
        let variation = Variation { omitted: vec![*fault], until_ms: *until_ms, ..Variation::default() };
        let verdict = holds_without(chain, line, *until_ms).and_then(|()| does_not_move(chain, &variation));
        verdict.map_err(|why| format!("without line {line}, {why}"))?;
    }
    Ok(())
}

fn line_of(chain: &Chain, frame: usize) -> Option<u32> {
    chain.run.scenario.line_of(chain.run.entries[frame - 1].line.as_ref()?, frame)
}

/// Plays the script without a line. Only a repair may have become impossible.
fn holds_without(chain: &Chain, deleted: u32, until_ms: u64) -> Verdict {
    let run = chain.run;
    let kept: Vec<&str> =
        (1..).zip(run.script.lines()).map(|(number, line)| if number == deleted { "" } else { line }).collect();
    let scenario = read_with(run.scenario.registry(), &kept.join("\n"), None).map_err(|error| error.to_string())?;
    let until_ms = match chain.failure {
        Failure::Property(_) => until_ms,
        Failure::Assertion(index) => until_ms.max(deadline_ms(&scenario.expectations[index], scenario.end_ms())),
    };
    let mut timeline = Timeline::<Erased>::new(scenario.beginning(scenario.seed.unwrap_or(SEED)).expect("it was read"));
    let mut script = ScriptCursor::default();
    let mut judge = Judge::new(&scenario);
    loop {
        let pushed = match script.next(&scenario, &timeline) {
            Ok(Next::PlannedAction { at_ms, action, line }) if at_ms <= until_ms => {
                timeline.push(at_ms, action, Some(line))
            }
            Ok(Next::Event(event)) if event.due_ms <= until_ms => timeline.push(event.due_ms, event.action, None),
            Ok(_) => break,
            Err(error) => {
                let original = chain.history.all().iter().find(|frame| line_of(chain, frame.number) == error.line);
                ensure!(
                    original.is_none_or(|it| is_repair(it) || it.step.at_ms > until_ms),
                    "the script stops: {error}"
                );
                script.skip();
                continue;
            }
        };
        pushed.map_err(|error| error.to_string())?;
        match chain.failure {
            Failure::Property(index) => {
                ensure!(!timeline.statuses()[index].is_broken, "the property is violated too");
            }
            Failure::Assertion(_) => judge.see(timeline.here()),
        }
    }
    if let Failure::Assertion(index) = chain.failure {
        judge.close(timeline.here());
        ensure!(judge.outcome().expectations[index].status != "broken", "the assertion fails too");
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
    let last_intervention_ms = frames.iter().rfind(|it| it.step.is_from_outside()).map_or(0, |it| it.step.at_ms);
    // Up to the first fault that is left out, it is the failing run.
    let parted_ms = variation.omitted.iter().map(|frame| chain.history.time_ms(*frame)).min().unwrap_or(0);
    let from_ms = parted_ms.max(last_intervention_ms.midpoint(chain.explanation.time_ms as u64));
    let holds = |frame: &Frame| matches!(frame.properties[*property].reported(), Finding::Holds);
    let lost = frames.windows(2).find(|pair| pair[1].step.at_ms > from_ms && holds(&pair[0]) && !holds(&pair[1]));
    ensure!(lost.is_none(), "the property fails at {:?} ms instead", lost.map(|pair| pair[1].step.at_ms));
    Ok(())
}

fn noun_of(action: &Action<Erased>) -> &'static str {
    match action {
        Action::Crash { .. } | Action::CrashAfter { .. } => "crash",
        Action::Wipe { .. } | Action::Corrupt { .. } => "disk failure",
        Action::Leave { .. } => "departure",
        Action::Pause { .. } => "pause",
        Action::Cut { .. } => "cut",
        Action::Partition { .. } => "partition",
        Action::Drop { .. } => "lost message",
        Action::Duplicate { .. } => "duplicated message",
        Action::Delay { .. } => "delayed message",
        Action::Trap { trap } => match trap.what {
            _ if trap.nth.is_none() => "message filter",
            Treatment::Drop => "lost message",
            Treatment::Duplicate => "duplicated message",
            Treatment::Delay { .. } => "delayed message",
        },
        Action::Hold { .. } => "held timer",
        Action::Chaos { .. } => "random fault period",
        Action::Clock { .. } => "drifting clock",
        Action::Disk { .. } => "slow disk",
        _ => "network change",
    }
}

/// Reads the counts and kinds in "Two crashes and one cut. Without any one of them, …".
fn sentence(chain: &Chain, needs: &Needs, text: &str) -> Verdict {
    let text = text.to_lowercase().replace(" and ", ", ");
    let (list, claim) = text.split_once(". ").ok_or("it has one sentence")?;
    let without = match needs.faults.len() {
        1 => "it",
        2 => "one or the other",
        _ => "any one of them",
    };
    ensure!(claim == format!("without {without}, this failure does not happen."), "it claims something else");
    let lossy = list.strip_suffix(", on this lossy network");
    ensure!(lossy.is_some() == needs.is_lossy, "it is wrong about random losses");
    let mut said = BTreeMap::new();
    for item in lossy.unwrap_or(list).split(", ") {
        let (count, noun) = item.split_once(' ').unwrap_or_default();
        let spelled = ["no", "one", "two", "three", "four", "five", "six"].iter().position(|word| *word == count);
        let noun = if noun == "crashes" { "crash" } else { noun.trim_end_matches('s') };
        said.insert(noun, spelled.or(count.parse().ok()).unwrap_or(0));
    }
    let mut found = BTreeMap::new();
    for frame in &needs.faults {
        let noun =
            if said.contains_key("fault") { "fault" } else { noun_of(&chain.history.frame(*frame)?.step.action) };
        *found.entry(noun).or_default() += 1;
    }
    ensure!(said == found, "the faults are {found:?}");
    Ok(())
}
