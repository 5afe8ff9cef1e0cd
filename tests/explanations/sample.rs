//! One run in the lab, beside the audit's own replay of it. This is where the generators are asked for their texts.

use std::env;
use std::panic::{AssertUnwindSafe, catch_unwind};

use consensus_lab::Registry;
use consensus_lab::lab::{Lab, Limits, Progress, open_with};
use consensus_lab::scenario::read_with;
use consensus_lab_engine::lab::Explanation;

use crate::report::{Check, Report, Verdict};
use crate::run::{Run, SEED};
use crate::runs::in_parallel;
use crate::{caption, chain};

/// Limits the audit to the runs whose names contain this text, and prints their scripts and chains.
const FILTER_VARIABLE: &str = "CONSENSUS_LAB_AUDIT_RUN";

/// The limits of a quick audit: how many tables of a random run, and how much of a run that holds in one caption.
const SAMPLED_TABLES: usize = 12;
const FIRST_FRAMES: usize = 100;
/// The length of a stretch without key frames whose caption is checked.
const QUIET_FRAMES: usize = 12;
/// The most tables of a random run, and pairs of marks of any run, in a full audit.
const FULL_SAMPLED_TABLES: usize = 50;

pub fn is_full() -> bool {
    env::var("CONSENSUS_LAB_TESTS").is_ok_and(|tier| tier == "all")
}

/// Audits each named input, and concludes with the findings of all.
pub fn audit_all<T: Sync>(inputs: &[(String, T)], minimums: &[(Check, usize)], audit: impl Fn(&T, &mut Report) + Sync) {
    let filter = env::var(FILTER_VARIABLE).ok();
    let is_chosen = |(name, _): &&(String, T)| filter.as_ref().is_none_or(|filter| name.contains(filter));
    let chosen: Vec<_> = inputs.iter().filter(is_chosen).collect();
    let reports = in_parallel(&chosen, |(name, input)| {
        let mut report = Report::new(name);
        if catch_unwind(AssertUnwindSafe(|| audit(input, &mut report))).is_err() {
            report.add(Check::Run, "", Err("it panics".to_owned()));
        }
        report
    });
    let mut all = Report::default();
    for report in reports {
        all.merge(report);
    }
    all.conclude(if filter.is_none() { minimums } else { &[] });
}

pub fn open(registry: &Registry, script: &str) -> Box<dyn Lab> {
    open_with(registry, script, Some(&SEED.to_string()), false).unwrap_or_else(|error| panic!("{error}\n{script}"))
}

/// Runs the lab up to a time, or until its history is full.
pub fn run_until(lab: &mut dyn Lab, until_ms: u64) {
    while matches!(lab.run(Limits { until_ms, events_max: usize::MAX }), Ok(Progress::Behind)) {}
}

pub struct Sample {
    pub lab: Box<dyn Lab>,
    pub run: Run,
}

impl Sample {
    /// Plays a script to its end.
    pub fn play(registry: &Registry, script: &str) -> Self {
        let scenario = read_with(registry, script, None).unwrap_or_else(|error| panic!("{error}\n{script}"));
        let mut lab = open(registry, script);
        run_until(&mut *lab, scenario.end_ms());
        Self { run: Run::play(script, scenario, &mut *lab), lab }
    }

    /// The explanation of the latest failure at or before a frame.
    pub fn explain(&self, frame: usize) -> Explanation {
        let explanation = self.lab.explainer(frame).and_then(|mut explainer| explainer.advance(usize::MAX));
        explanation.expect("a failure is explained")
    }

    /// Checks the chain of the main failure and the captions of "Over time".
    pub fn audit(&mut self, report: &mut Report) {
        self.audit_every(1, report);
    }

    /// As [`audit`](Self::audit), but a run with many tables has only some of their captions checked.
    pub fn audit_sample(&mut self, report: &mut Report) {
        let tables_max = if is_full() { FULL_SAMPLED_TABLES } else { SAMPLED_TABLES };
        let stride = self.lab.tables().len().div_ceil(tables_max).max(1);
        self.audit_every(stride, report);
    }

    fn audit_every(&mut self, stride: usize, report: &mut Report) {
        report.add(Check::Run, "", self.is_same_run());
        let main = self.lab.main_failure();
        let marks = self.lab.marks(0);
        let last = marks.iter().rfind(|mark| mark.kind == "failure").map(|mark| mark.frame);
        for frame in main.into_iter().chain(last.filter(|_| is_full() && last != main)) {
            self.audit_chain(frame, report);
        }
        let tables = self.lab.tables();
        for (index, table) in tables.iter().enumerate().step_by(stride) {
            self.audit_caption(index.checked_sub(1).map_or(0, |before| tables[before]), *table, report);
        }
        // The caption of a whole run omits the most, and costs the most.
        let last = self.run.history.last();
        self.audit_caption(0, if is_full() || main.is_some() { last } else { last.min(FIRST_FRAMES) }, report);
        // Only a caption without news mentions routine and losses, as after the last table or after a fault.
        let faults = marks.iter().filter(|mark| mark.kind == "fault").map(|mark| mark.frame);
        for since in faults.rev().take(2).chain(tables.last().copied()) {
            let next = marks.iter().find(|mark| mark.frame > since).map_or(last, |mark| mark.frame - 1);
            self.audit_caption(since, next.min(since + QUIET_FRAMES), report);
        }
        if is_full() {
            for pair in marks.windows(2).step_by(marks.len().div_ceil(FULL_SAMPLED_TABLES).max(1)) {
                self.audit_caption(pair[0].frame, pair[1].frame, report);
            }
        }
    }

    fn audit_chain(&self, frame: usize, report: &mut Report) {
        let explanation = self.explain(frame);
        if env::var(FILTER_VARIABLE).is_ok() {
            println!("{}\n{}. {}", self.lab.script(), explanation.headline, explanation.needs);
            for (event, line) in explanation.chain.iter().zip(&explanation.statements.lines) {
                println!("{:>6}  {} {}\n        {line:?}", event.frame, event.text, event.instead);
            }
        }
        chain::check(&self.run, &explanation, report);
    }

    pub fn audit_caption(&mut self, since: usize, until: usize, report: &mut Report) {
        if since < until {
            caption::check(&self.run, since, until, &self.lab.caption(since, until), report);
        }
    }

    fn is_same_run(&mut self) -> Verdict {
        let (status, history) = (self.lab.status(), &self.run.history);
        let own = (history.last(), history.time_ms(history.last()));
        ensure!(own == (status.frames, status.end_ms as u64), "the replay ends at another frame or time: {own:?}");
        Ok(())
    }
}
