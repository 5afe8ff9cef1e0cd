//! Plays the plans of a seed on all cores. Results are taken in the order of the plans, so the failure that is found
//! does not depend on the number of cores.
//!
//! The follow-ups of a plan depend on how common its hints are. Lanes share nothing, so each learns that from the same
//! first plans.

use std::sync::atomic::{AtomicBool, Ordering};

use serde::{Deserialize, Serialize};

use crate::follow_up::HintSample;
use crate::groups::Groups;
use crate::plan::Plan;
use crate::play::{LAB_LIMIT, Signature, Stage, Violation};
use crate::tester::{Trial, carry_out};
use crate::totals::Totals;
use consensus_lab_host::lanes::{self, Receive};
use consensus_lab_host::to_json;

/// The first plans, which show what hints are common. Their follow-ups come later. They are few, as every lane plays them.
const SAMPLED_PLANS: u64 = 12;
/// The lane that takes the results of the others.
const MAIN_LANE: usize = 0;

pub struct Search<'a> {
    pub stage: Stage<'a>,
    pub seed: u64,
    pub runs_max: u64,
    pub threads: usize,
    pub keeps_going: bool,
}

/// What another lane sends for each of its plans.
#[derive(Serialize, Deserialize)]
struct Outcome {
    /// Of the plan and its follow-ups.
    totals: Totals,
    /// How one of them has failed. A lane sends only text, so the main lane plays them again if it needs the run.
    failure: Option<Signature>,
}

impl Search<'_> {
    /// Adds the failing runs to the groups. Returns a run that a limit of the lab has ended, which ends the search.
    pub fn run(&self, groups: &mut Groups, totals: &mut Totals, on_progress: &mut dyn FnMut(&Totals)) -> Option<Trial> {
        let is_over = AtomicBool::new(false);
        let is_stopped = || is_over.load(Ordering::Relaxed) || (self.stage.is_stopped)();
        let stage = Stage { is_stopped: &is_stopped, ..self.stage };
        let help = |lane: usize, send: &dyn Fn(String) -> bool| self.run_other_lane(stage, lane, send);
        lanes::run(self.lane_count(), &help, |receive| {
            let limited = self.run_main_lane(receive, groups, totals, on_progress);
            is_over.store(true, Ordering::Relaxed);
            limited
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
        receive: Receive<'_>,
        groups: &mut Groups,
        totals: &mut Totals,
        on_progress: &mut dyn FnMut(&Totals),
    ) -> Option<Trial> {
        // A failing run of another lane is played again even if the time is up.
        let unhurried = Stage { is_stopped: &|| false, ..self.stage };
        let mut sample = HintSample::default();
        for number in 0.. {
            if totals.runs >= self.runs_max || (self.stage.is_stopped)() || !self.keeps_going && !groups.all.is_empty()
            {
                break;
            }
            on_progress(totals);
            let failing = match self.wait_for_outcome(receive, number) {
                Some(Outcome { failure: Some(it), .. }) if it.property == LAB_LIMIT || !groups.count(&it) => {
                    self.play(unhurried, number, &mut sample, totals)
                }
                Some(outcome) => {
                    totals.add(outcome.totals);
                    None
                }
                None => self.play(self.stage, number, &mut sample, totals),
            };
            match failing {
                Some(trial) if trial.record.violation.as_ref().is_some_and(Violation::is_limit) => return Some(trial),
                Some(trial) => groups.add_found(self.stage, trial, totals.runs),
                None => {}
            }
        }
        None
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

    /// Plays the sampled plans and then the lane's own, until the search is over.
    fn run_other_lane(&self, stage: Stage<'_>, lane: usize, send: &dyn Fn(String) -> bool) {
        let mut sample = HintSample::default();
        for number in 0..self.runs_max {
            let is_sampled = number < SAMPLED_PLANS;
            if !is_sampled && self.lane_of(number) != lane {
                continue;
            }
            let mut totals = Totals::default();
            let failing = self.play(stage, number, &mut sample, &mut totals);
            let failure = failing.map(|trial| trial.record.signature(stage.sources));
            let is_last = failure.as_ref().is_some_and(|it| !self.keeps_going || it.property == LAB_LIMIT);
            if (stage.is_stopped)() {
                return;
            }
            let is_wanted = is_sampled || send(to_json(&Outcome { totals, failure }));
            if is_last || !is_wanted {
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
            sample.add(trial);
            return None;
        }
        for plan in sample.follow_ups(stage.scope, &trial, number - SAMPLED_PLANS) {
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
