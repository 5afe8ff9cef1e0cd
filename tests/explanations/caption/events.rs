//! Checks where the events of a caption stand in the run: their order, what they merge, and that no
//! repair is omitted after its fault.

use std::collections::BTreeSet;

use consensus_lab_engine::lab::caption_statement::{Event, Source};
use consensus_lab_sim::world::Action;

use super::facts::violates;
use super::{Interval, first_frame, has_frame, last_frame};
use crate::faults::{endings, is_fault, is_fault_or_repair, is_repair};
use crate::history::Frame;
use crate::report::{Check, Report, Verdict};

pub fn check(interval: &Interval, report: &mut Report) {
    let text = &interval.text;
    let events: Vec<&Event> = interval.events().collect();
    for pair in events.windows(2).take(interval.causes().count()) {
        report.add(Check::CaptionOrder, text, order(pair[0], pair[1]));
    }
    for event in events {
        if first_frame(event) < last_frame(event) {
            report.add(Check::CaptionMerge, text, merge(interval, event));
        }
        for fact in &event.facts {
            let frame = interval.frame(fact.frame);
            if fact.source == Source::CutShort || (fact.source == Source::Action && is_fault(frame)) {
                report.add(Check::CaptionRepair, text, repairs(interval, frame));
            }
        }
    }
    for event in interval.events() {
        report.add(Check::CaptionFact, text, subjects(interval, event));
    }
}

/// The steps of several nodes may overlap, but no effect begins before its cause.
fn order(one: &Event, next: &Event) -> Verdict {
    let (first, second) = (first_frame(one), first_frame(next));
    ensure!(first <= second, "frame {first} is described before {second}");
    Ok(())
}

fn merge(interval: &Interval, event: &Event) -> Verdict {
    for frame in interval.history.between(first_frame(event), last_frame(event)) {
        ensure!(
            !is_fault_or_repair(frame) || has_frame(event, frame.number),
            "“{}” spans {:?} at frame {}",
            event.phrase.template,
            frame.step.action,
            frame.number
        );
    }
    Ok(())
}

fn repairs(interval: &Interval, fault: &Frame) -> Verdict {
    for ending in endings(interval.history, fault, interval.until) {
        let frame = ending.frame;
        let is_undoing = is_repair(frame) || matches!(frame.step.action, Action::Partition { .. });
        let mut facts = interval.events().flat_map(|event| &event.facts);
        ensure!(
            !is_undoing || facts.any(|fact| fact.frame == frame.number && fact.source == Source::Action),
            "it tells the fault at frame {}, and omits {:?} at frame {}",
            fault.number,
            frame.step.action,
            frame.number
        );
    }
    Ok(())
}

fn subjects(interval: &Interval, event: &Event) -> Verdict {
    let template = event.phrase.template;
    ensure!(!event.facts.is_empty(), "“{template}” has no fact");
    ensure!(event.facts.is_sorted_by_key(|fact| fact.frame), "the facts of “{template}” are out of order");
    let nodes: BTreeSet<_> = event.facts.iter().filter_map(|fact| fact.node).collect();
    let mut subjects = event.subjects.clone();
    subjects.sort_unstable();
    ensure!(subjects.iter().eq(&nodes), "the subjects of “{template}” are {nodes:?}, not {subjects:?}");
    let all = interval.history.world(interval.until).roster().len();
    ensure!(!event.is_all_nodes || nodes.len() == all, "only {} of {all} nodes do “{template}”", nodes.len());
    if !event.violates.is_empty() {
        let property = interval.run.info().properties.iter().position(|it| it.title == event.violates);
        let mut frames = event.facts.iter().map(|fact| interval.frame(fact.frame));
        let is_true = property.is_some_and(|index| frames.any(|frame| violates(interval.run, frame, index)));
        ensure!(is_true, "no step of “{template}” violates {}", event.violates);
    }
    Ok(())
}
