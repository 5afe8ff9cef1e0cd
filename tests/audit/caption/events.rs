//! Checks where the events of a caption stand in the run: their order, what they merge, their times, and that no
//! repair is omitted after its fault.

use std::collections::BTreeSet;

use consensus_lab::lab::caption_statement::{Event, Source, Statement, Time};
use consensus_lab::world::Action;

use super::facts::violates;
use super::{Interval, first_frame, has_frame, last_frame};
use crate::faults::{endings, is_fault, is_fault_or_repair, is_repair};
use crate::history::Frame;
use crate::report::{Check, Report, Verdict};

pub fn check(interval: &Interval, report: &mut Report) {
    let text = &interval.text;
    let events: Vec<&Event> = interval.events().collect();
    for pair in events.windows(2) {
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
    for event in interval.clauses() {
        report.add(Check::CaptionFact, text, subjects(interval, event));
        if event.time != Time::Unstated {
            report.add(Check::CaptionTime, text, time(interval, event));
        }
    }
    for statement in &interval.caption.statements {
        if let Statement::Routine(Event { time: time @ (Time::Span { .. } | Time::By(_) | Time::JustBefore), .. }) =
            statement
        {
            report.add(Check::CaptionTime, text, Err(format!("routine traffic has the time {time:?}")));
        }
    }
}

fn order(one: &Event, next: &Event) -> Verdict {
    let frames = |event: &Event| event.facts.iter().map(|fact| fact.frame).collect::<BTreeSet<_>>();
    ensure!(
        last_frame(one) <= first_frame(next) || frames(one) == frames(next),
        "the frames {:?} are told before {:?}",
        frames(one),
        frames(next)
    );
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

fn time(interval: &Interval, event: &Event) -> Verdict {
    let time_ms = |frame| interval.history.time_ms(frame);
    let headline = interval.headline()?;
    let is_true = match event.time {
        Time::Unstated => true,
        Time::Span { from_ms, to_ms } => (from_ms, to_ms) == (time_ms(first_frame(event)), time_ms(last_frame(event))),
        Time::By(to_ms) => to_ms == time_ms(last_frame(event)),
        Time::JustBefore => {
            event.facts.iter().all(|it| has_frame(headline, it.frame) || it.at_ms == time_ms(first_frame(headline)))
        }
        Time::UntilHeadline => last_frame(event) <= last_frame(headline),
    };
    ensure!(is_true, "“{}” does not happen at {:?}: {:?}", event.phrase.template, event.time, event.facts);
    Ok(())
}
