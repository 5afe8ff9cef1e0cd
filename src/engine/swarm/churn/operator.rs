//! The operator of a protocol whose members change only on request. It looks at the leader's members, as a person
//! would, and asks for what is missing.

use consensus_lab_api::view::Members;

use crate::network::SimRng;
use crate::scenario::Condition;
use crate::swarm::trial::Trial;
use crate::timed::template::expand;

/// The time between two looks.
pub const LOOK_MS: u64 = 1_000;
/// A newcomer that has left before it became a member is not listed, but may block other changes. So after this many
/// looks in vain, the operator asks to remove all that have left.
const SWEEP_PERIOD: u64 = 4;

pub struct Operator {
    add: &'static str,
    remove: &'static str,
    column: &'static str,
    looks_in_vain: u64,
    rng: SimRng,
}

impl Operator {
    pub fn of(members: Members, seed: u64) -> Option<Self> {
        let Members::Operated { add, remove, column } = members else { return None };
        Some(Self { add, remove, column, looks_in_vain: 0, rng: SimRng::new(seed) })
    }

    /// The expectation that all nodes have these members, unless it is met.
    pub fn unmet_goal(&self, trial: &Trial<'_>, present: &[String]) -> Option<String> {
        Some(format!("{} everyone is {}", self.column, present.join(" "))).filter(|goal| !holds(trial, goal))
    }

    pub fn look(&mut self, trial: &mut Trial<'_>, present: &[String]) {
        let Some(leader) = trial.player.leader() else { return };
        let is_listed = |name: &String| holds(trial, &format!("{} {leader} has {name}", self.column));
        let mut departed = trial.player.down_nodes();
        departed.retain(|name| !present.contains(name));
        let removal = departed.iter().find(|name| is_listed(name)).map(|name| (self.remove, name));
        let addition = present.iter().find(|name| !is_listed(name)).map(|name| (self.add, name));
        let Some(request) = removal.or(addition) else {
            self.looks_in_vain = 0;
            return;
        };
        self.looks_in_vain += 1;
        let swept = departed.iter().filter(|_| self.looks_in_vain.is_multiple_of(SWEEP_PERIOD));
        for (template, other) in swept.map(|name| (self.remove, name)).chain([request]) {
            let values = [("node", leader.clone()), ("other", other.clone()), ("nodes", present.join(" "))];
            trial.player.act(&expand(template, &values, &mut self.rng));
        }
    }
}

fn holds(trial: &Trial<'_>, condition: &str) -> bool {
    Condition::read(trial.player.world(), condition).is_ok_and(|it| it.holds(trial.player.world(), 0, &|_| false))
}
