//! Chooses the follow-ups of a run that has passed with hints.
//!
//! A hint marks damage that may stay hidden, so the plan is played again up to the hint, with other endings. The rarer
//! the hint, the more of them: one that most runs have is probably just how the solution works.

use std::collections::BTreeMap;

use crate::plan::{ENDINGS, Plan};
use crate::scope::Scope;
use crate::tester::Trial;

/// The number of follow-ups for a class of hints, indexed by the number of sampled plans that have it.
const FOLLOW_UPS: [u64; 4] = [8, 6, 4, 2];
/// A class that is more common still gets one follow-up in this many plans, so that it is never ignored.
const COMMON_PERIOD: u64 = 2;

/// How common each class of hints is in the sampled plans.
#[derive(Default)]
pub struct HintSample {
    plans_by_class: BTreeMap<u64, usize>,
    /// The sampled runs that have hints.
    hinted: Vec<Trial>,
}

impl HintSample {
    pub fn add(&mut self, trial: Trial) {
        for class in hints_by_class(&trial).into_keys() {
            *self.plans_by_class.entry(class).or_default() += 1;
        }
        if !trial.record.hints.is_empty() {
            self.hinted.push(trial);
        }
    }

    /// The plans to play after `trial`, whose plan has this `number` among those after the sample. A rare hint may never
    /// come again, so the first of them also take the follow-ups of the sampled runs.
    pub fn follow_ups(&self, scope: Scope, trial: &Trial, number: u64) -> Vec<Plan> {
        let sampled = usize::try_from(number).ok().and_then(|index| self.hinted.get(index));
        sampled.into_iter().chain([trial]).flat_map(|trial| self.of_run(scope, trial, number)).collect()
    }

    fn of_run(&self, scope: Scope, trial: &Trial, number: u64) -> Vec<Plan> {
        let mut plans = Vec::new();
        for (class, hints) in hints_by_class(trial) {
            for attempt in 0..self.attempts(class, trial.plan.seed) {
                // A hint gets every ending before the next has its turn. The number varies which hint is first.
                let turn = attempt / ENDINGS + number;
                let hint = hints[(turn % hints.len() as u64) as usize];
                plans.push(trial.up_to_hint(hint).followed_up(scope, &trial.record.hints[hint].rule, attempt));
            }
        }
        plans
    }

    fn attempts(&self, class: u64, plan_seed: u64) -> u64 {
        let sampled_plans = self.plans_by_class.get(&class).copied().unwrap_or(0);
        match FOLLOW_UPS.get(sampled_plans) {
            Some(attempts) => *attempts,
            None if (class ^ plan_seed).is_multiple_of(COMMON_PERIOD) => 1,
            None => 0,
        }
    }
}

/// The indices of a run's hints, for each of their classes.
fn hints_by_class(trial: &Trial) -> BTreeMap<u64, Vec<usize>> {
    let mut classes: BTreeMap<u64, Vec<usize>> = BTreeMap::new();
    for (index, hint) in trial.record.hints.iter().enumerate() {
        classes.entry(hint.class()).or_default().push(index);
    }
    classes
}
