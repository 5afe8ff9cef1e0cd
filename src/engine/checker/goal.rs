//! Turns expectations into the goal of a search.

use crate::check::{Goal, fails};
use crate::model::Presentation;
use crate::scenario::{Claim, Condition, Diagnostic};
use crate::timeline::Timeline;
use crate::world::{Step, World};

/// Expectations that must hold at the same time.
#[derive(Debug)]
pub(super) struct Reach {
    conditions: Vec<Condition>,
    counters: Vec<u64>,
}

impl Reach {
    /// Parses conditions that are written as after `expect`. As in a script, messages and notes are counted from the
    /// first frame of the run.
    pub fn read<P: Presentation>(timeline: &Timeline<P>, reach: &[String]) -> Result<Self, Diagnostic> {
        let conditions =
            reach.iter().map(|words| Condition::read(timeline.world(), words)).collect::<Result<_, _>>()?;
        let goal = Self { conditions, counters: Vec::new() };
        let mut run = timeline.here().clone();
        let mut counters = vec![0; reach.len()];
        for frame in 1..=timeline.position().frame {
            timeline.move_cursor(&mut run, frame);
            if let Some(step) = run.step() {
                Goal::<P>::count(&goal, &mut counters, &goal.measure(step, run.world()));
            }
        }
        if goal.is_reached(run.world(), &counters, &|id| fails(&run, id)) {
            return Err(Diagnostic::plain("The condition already holds in the start state."));
        }
        Ok(Self { counters, ..goal })
    }

    /// The ids of the properties that it refers to.
    pub fn properties<P: Presentation>(&self, world: &World<P>) -> Vec<&'static str> {
        let id = |condition: &Condition| match condition.claim() {
            Claim::Property(place) => P::properties(world.rules()).nth(*place).map(|property| property.id),
            _ => None,
        };
        self.conditions.iter().filter_map(id).collect()
    }

    /// The requests whose answers it refers to.
    pub fn requests(&self) -> impl Iterator<Item = &String> {
        self.conditions.iter().filter_map(|condition| match condition.claim() {
            Claim::Answer { request, .. } => Some(request),
            _ => None,
        })
    }
}

impl<P: Presentation> Goal<P> for Reach {
    fn counters(&self) -> Vec<u64> {
        self.counters.clone()
    }

    fn measure(&self, step: &Step<P>, world: &World<P>) -> Vec<u64> {
        self.conditions.iter().map(|condition| condition.measure(step, world)).collect()
    }

    fn count(&self, counters: &mut [u64], measured: &[u64]) {
        for ((condition, counter), measured) in self.conditions.iter().zip(counters).zip(measured) {
            *counter = condition.count(*counter, *measured);
        }
    }

    fn is_reached(&self, world: &World<P>, counters: &[u64], is_broken: &dyn Fn(&str) -> bool) -> bool {
        self.conditions.iter().zip(counters).all(|(condition, counter)| condition.holds(world, *counter, is_broken))
    }
}
