//! Plays the plans of a seed on all cores. Results are taken in the order of the plans, so the failure that is found
//! does not depend on the number of cores.
//!
//! A hint marks damage that may stay hidden, so a plan with one is played again with other endings. The rarer the hint,
//! the more of them. Lanes share nothing, so each learns what is common from the same first plans.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};

use serde::{Deserialize, Serialize};

use super::plan::Plan;
use super::play::{Record, Stage, class_of};
use super::tester::{Trial, carry_out};
use crate::lanes;
use crate::report::to_json;

const HINTS_MAX: usize = 3;
const SAMPLED_PLANS: u64 = 12;
/// By the number of sampled plans that have the hint. Each further class gets one for every fourth plan.
const FOLLOW_UPS: [u64; 4] = [8, 4, 2, 1];

/// What a search has done.
#[derive(Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Totals {
    pub runs: u64,
    /// The runs that grew too long, or in which no leader accepted a command at the end.
    pub undecided_runs: u64,
    pub simulated_ms: u64,
    pub frames: u64,
    pub elections: usize,
    /// The first few that differ in more than their numbers.
    pub hints: Vec<String>,
}

impl Totals {
    fn of(record: &Record) -> Self {
        Self {
            runs: 1,
            undecided_runs: record.is_undecided.into(),
            simulated_ms: record.end_ms,
            frames: record.frames,
            elections: record.leaders.len(),
            hints: record.hints.iter().map(|hint| hint.text.clone()).collect(),
        }
    }

    fn add(&mut self, other: Self) {
        self.runs += other.runs;
        self.undecided_runs += other.undecided_runs;
        self.simulated_ms += other.simulated_ms;
        self.frames += other.frames;
        self.elections += other.elections;
        for hint in other.hints {
            if self.hints.len() < HINTS_MAX && !self.hints.iter().any(|known| class_of(known) == class_of(&hint)) {
                self.hints.push(hint);
            }
        }
    }
}

pub struct Search<'a> {
    pub stage: Stage<'a>,
    /// For a failing run of another lane, which is played again even if the time is up.
    pub unhurried: Stage<'a>,
    pub seed: u64,
    pub runs_max: u64,
    pub threads: usize,
}

/// For each class of hints, the number of sampled plans that have it.
type Counts = BTreeMap<u64, usize>;

impl Search<'_> {
    /// Plays a plan and its follow-ups, until one fails.
    fn play(&self, stage: Stage<'_>, number: u64, counts: &mut Counts, totals: &mut Totals) -> Option<Trial> {
        let mut play = |plan: &Plan| {
            let trial = carry_out(stage, plan);
            if !(trial.record.is_undecided && (stage.is_stopped)()) {
                totals.add(Totals::of(&trial.record));
            }
            trial
        };
        let trial = play(&Plan::draw(stage.scope, self.seed, number));
        if trial.record.violation.is_some() {
            return Some(trial);
        }
        let mut classes: BTreeMap<u64, Vec<usize>> = BTreeMap::new();
        trial
            .record
            .hints
            .iter()
            .enumerate()
            .for_each(|(index, hint)| classes.entry(hint.class).or_default().push(index));
        if number < SAMPLED_PLANS {
            classes.into_keys().for_each(|class| *counts.entry(class).or_default() += 1);
            return None;
        }
        let plans = classes.iter().flat_map(|(class, hints)| {
            let attempts = FOLLOW_UPS.get(counts.get(class).copied().unwrap_or(0)).copied();
            let attempts = 0..attempts.unwrap_or(u64::from((class ^ trial.plan.seed).is_multiple_of(4)));
            let hint = |attempt| hints[((attempt / 4 + number) % hints.len() as u64) as usize];
            attempts
                .map(|attempt| trial.up_to_hint(hint(attempt)).followed_up(stage.scope, attempt))
                .collect::<Vec<_>>()
        });
        plans.take_while(|_| !(stage.is_stopped)()).map(|plan| play(&plan)).find(|it| it.record.violation.is_some())
    }

    /// Returns the first failing run.
    pub fn run(&self, totals: &mut Totals, on_progress: &mut dyn FnMut(&Totals)) -> Option<Trial> {
        let is_over = AtomicBool::new(false);
        let is_stopped = || is_over.load(Ordering::Relaxed) || (self.stage.is_stopped)();
        let stage = Stage { is_stopped: &is_stopped, ..self.stage };
        let threads = if self.runs_max > SAMPLED_PLANS { self.threads } else { 1 };
        let lane_of = |number| if number < SAMPLED_PLANS { 0 } else { (number % threads as u64) as usize };
        // A lane sends the totals of each plan, and ends with `null` at a failure.
        let help = |lane: usize, send: &dyn Fn(String) -> bool| {
            let mut counts = Counts::new();
            _ = (0..self.runs_max).filter(|number| *number < SAMPLED_PLANS || lane_of(*number) == lane).all(|number| {
                let mut totals = Totals::default();
                let holds = self.play(stage, number, &mut counts, &mut totals).is_none();
                !is_stopped() && (number < SAMPLED_PLANS || send(to_json(&holds.then_some(totals)))) && holds
            });
        };
        lanes::run(threads, &help, |receive| {
            let (mut counts, mut failing, mut number) = (Counts::new(), None, 0);
            while failing.is_none() && totals.runs < self.runs_max && !is_stopped() {
                on_progress(totals);
                let sent = Some(lane_of(number)).filter(|lane| *lane > 0).and_then(|lane| receive(lane, true));
                match sent.and_then(|text| serde_json::from_str(&text).ok()) {
                    Some(Some(sent)) => totals.add(sent),
                    Some(None) => failing = self.play(self.unhurried, number, &mut counts, totals),
                    None => failing = self.play(stage, number, &mut counts, totals),
                }
                number += 1;
            }
            is_over.store(true, Ordering::Relaxed);
            failing
        })
    }
}
