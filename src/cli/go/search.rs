//! Plays the plans of a seed on all cores. Results are taken in the order of the plans, so the failure that is found
//! does not depend on the number of cores.
//!
//! The follow-ups of a plan depend on how common its hints are. Lanes share nothing, so each learns that from the same
//! first plans.

use std::sync::atomic::{AtomicBool, Ordering};

use serde::{Deserialize, Serialize};

use super::follow_up::HintSample;
use super::plan::Plan;
use super::play::Stage;
use super::tester::{Trial, carry_out};
use super::totals::Totals;
use crate::lanes::{self, Receive};
use crate::report::to_json;

/// The first plans, which show what hints are common and get no follow-ups. They are few, as every lane plays them.
const SAMPLED_PLANS: u64 = 12;
/// The lane that takes the results of the others.
const MAIN_LANE: usize = 0;

pub struct Search<'a> {
    pub stage: Stage<'a>,
    /// For a failing run of another lane, which is played again even if the time is up.
    pub unhurried: Stage<'a>,
    pub seed: u64,
    pub runs_max: u64,
    pub threads: usize,
}

/// What another lane sends for each of its plans.
#[derive(Serialize, Deserialize)]
enum Outcome {
    /// The plan and its follow-ups have passed.
    Passed(Totals),
    /// One of them has failed, and the lane ends. A lane sends only text, so the main lane plays them again.
    Failed,
}

impl Search<'_> {
    /// Returns the first failing run.
    pub fn run(&self, totals: &mut Totals, on_progress: &mut dyn FnMut(&Totals)) -> Option<Trial> {
        let is_over = AtomicBool::new(false);
        let is_stopped = || is_over.load(Ordering::Relaxed) || (self.stage.is_stopped)();
        let stage = Stage { is_stopped: &is_stopped, ..self.stage };
        let help = |lane: usize, send: &dyn Fn(String) -> bool| self.run_other_lane(stage, lane, send);
        lanes::run(self.lane_count(), &help, |receive| {
            let failing = self.run_main_lane(stage, receive, totals, on_progress);
            is_over.store(true, Ordering::Relaxed);
            failing
        })
    }

    fn lane_count(&self) -> usize {
        if self.runs_max > SAMPLED_PLANS { self.threads } else { 1 }
    }

    /// The lane whose result counts for the plan with this number.
    fn lane_of(&self, number: u64) -> usize {
        if number < SAMPLED_PLANS { MAIN_LANE } else { (number % self.lane_count() as u64) as usize }
    }

    /// Goes through all plans in order, and plays those for which no other lane has a result.
    fn run_main_lane(
        &self,
        stage: Stage<'_>,
        receive: Receive<'_>,
        totals: &mut Totals,
        on_progress: &mut dyn FnMut(&Totals),
    ) -> Option<Trial> {
        let mut sample = HintSample::default();
        let mut failing = None;
        let mut number = 0;
        while failing.is_none() && totals.runs < self.runs_max && !(stage.is_stopped)() {
            on_progress(totals);
            match self.wait_for_outcome(receive, number) {
                Some(Outcome::Passed(sent)) => totals.add(sent),
                Some(Outcome::Failed) => failing = self.play(self.unhurried, number, &mut sample, totals),
                None => failing = self.play(stage, number, &mut sample, totals),
            }
            number += 1;
        }
        failing
    }

    /// `None` if the plan is the main lane's own, or if its lane has ended.
    fn wait_for_outcome(&self, receive: Receive<'_>, number: u64) -> Option<Outcome> {
        let lane = self.lane_of(number);
        if lane == MAIN_LANE {
            return None;
        }
        let text = receive(lane, true)?;
        serde_json::from_str(&text).ok()
    }

    /// Plays the sampled plans and then the lane's own, until one fails or the search is over.
    fn run_other_lane(&self, stage: Stage<'_>, lane: usize, send: &dyn Fn(String) -> bool) {
        let mut sample = HintSample::default();
        for number in 0..self.runs_max {
            let is_sampled = number < SAMPLED_PLANS;
            if !is_sampled && self.lane_of(number) != lane {
                continue;
            }
            let mut totals = Totals::default();
            let has_failed = self.play(stage, number, &mut sample, &mut totals).is_some();
            if (stage.is_stopped)() {
                return;
            }
            if !is_sampled {
                let outcome = if has_failed { Outcome::Failed } else { Outcome::Passed(totals) };
                if !send(to_json(&outcome)) {
                    return;
                }
            }
            if has_failed {
                return;
            }
        }
    }

    /// Plays a plan and its follow-ups, and returns the first that fails.
    fn play(&self, stage: Stage<'_>, number: u64, sample: &mut HintSample, totals: &mut Totals) -> Option<Trial> {
        let trial = play_and_count(stage, &Plan::draw(stage.scope, self.seed, number), totals);
        if trial.record.violation.is_some() {
            return Some(trial);
        }
        if number < SAMPLED_PLANS {
            sample.add(&trial);
            return None;
        }
        for plan in sample.follow_ups(stage.scope, &trial, number) {
            if (stage.is_stopped)() {
                break;
            }
            let follow_up = play_and_count(stage, &plan, totals);
            if follow_up.record.violation.is_some() {
                return Some(follow_up);
            }
        }
        None
    }
}

/// Plays one run, and adds it to the totals unless the end of the search has cut it short.
fn play_and_count(stage: Stage<'_>, plan: &Plan, totals: &mut Totals) -> Trial {
    let trial = carry_out(stage, plan);
    let is_cut_short = trial.record.is_undecided && (stage.is_stopped)();
    if !is_cut_short {
        totals.add(Totals::of(&trial.record));
    }
    trial
}
