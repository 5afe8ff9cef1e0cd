//! Checks a caption: its events, their order and causality, what it says beside them, and its words.

mod causes;
mod cells;
mod events;
mod facts;
mod phrases;
mod summary;
mod wording;

use consensus_lab_engine::lab::Caption;
use consensus_lab_engine::lab::caption_statement::{Event, Statement};

use crate::history::{Frame, History};
use crate::report::{Check, Report, Verdict};
use crate::run::Run;

/// A caption with the part of the run that it covers.
struct Interval<'a> {
    run: &'a Run,
    history: &'a History,
    caption: &'a Caption,
    /// The frame before the first step.
    since: usize,
    until: usize,
    /// The caption with its frames, for findings.
    text: String,
}

/// Checks the caption of the steps after the frame `since`, up to and including `until`.
pub fn check(run: &Run, since: usize, until: usize, caption: &Caption, report: &mut Report) {
    let text = format!("frames {since} to {until}: {}", caption.paragraph());
    let interval = Interval { run, history: &run.history, caption, since, until, text };
    report.add(Check::Caption, &interval.text, whole(&interval));
    cells::check(&interval, report);
    let mut are_facts_true = true;
    for event in interval.events() {
        for fact in &event.facts {
            let verdict = facts::verify(&interval, fact);
            are_facts_true &= verdict.is_ok();
            report.add(Check::CaptionFact, &interval.text, verdict);
        }
    }
    if are_facts_true {
        causes::check(&interval, report);
        events::check(&interval, report);
        phrases::check(&interval, report);
        summary::check(&interval, report);
        wording::check(&interval, report);
    }
}

fn whole(interval: &Interval) -> Verdict {
    let caption = interval.caption;
    ensure!(caption.steps == interval.frames().len(), "it counts {} steps", caption.steps);
    ensure!(caption.since_ms as u64 == interval.history.time_ms(interval.since), "it begins at another time");
    let headlines =
        interval.events().filter(|event| event.is_headline).count() + usize::from(cells::are_headline(interval));
    ensure!(headlines == 1, "it has {headlines} headlines");
    let is_event = |statement: &Statement| matches!(statement, Statement::Event(_));
    ensure!(caption.statements.is_sorted_by_key(|it| !is_event(it)), "its statements do not begin with the events");
    let facts: Vec<_> = interval.events().flat_map(|event| &event.facts).collect();
    for (index, fact) in facts.iter().enumerate() {
        ensure!(!facts[..index].contains(fact), "{fact:?} is described twice");
    }
    Ok(())
}

fn first_frame(event: &Event) -> usize {
    event.facts.first().map_or(0, |fact| fact.frame)
}

fn last_frame(event: &Event) -> usize {
    event.facts.last().map_or(0, |fact| fact.frame)
}

fn has_frame(event: &Event, frame: usize) -> bool {
    event.facts.iter().any(|fact| fact.frame == frame)
}

impl<'a> Interval<'a> {
    fn frames(&self) -> &'a [Frame] {
        self.history.between(self.since, self.until)
    }

    /// The step of a fact that has been verified.
    fn frame(&self, number: usize) -> &'a Frame {
        self.history.frame(number).expect("the fact is true")
    }

    /// The events of the story, in their order.
    fn events(&self) -> impl Iterator<Item = &'a Event> + use<'a> {
        self.caption.statements.iter().filter_map(|statement| match statement {
            Statement::Event(event) => Some(event),
            _ => None,
        })
    }

    fn causes(&self) -> impl Iterator<Item = &'a Event> + use<'a> {
        self.events().take_while(|event| !event.is_headline)
    }

    fn headline(&self) -> Result<&'a Event, String> {
        self.events().find(|event| event.is_headline).ok_or_else(|| "it has no headline".to_owned())
    }
}
