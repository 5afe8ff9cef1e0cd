//! Settings with which nobody can agree on anything: rules, parameters and a network come in, sentences go out.

use super::plan::{PlannedAction, Scenario};
use crate::erased::Erased;
use crate::model::Presentation;
use crate::node::Roster;
use crate::view::Pace;
use crate::world::{Action, Status, World};

/// What keeps the nodes of a world from agreeing, as it stands.
pub fn hindrances<P: Presentation>(world: &World<P>) -> Vec<String> {
    let nodes = world.machines().filter(|(_, machine)| machine.status() != Status::Left).count();
    of_settings(world, nodes)
}

impl Scenario {
    /// What keeps its nodes from agreeing with the settings of the whole cluster: those that it begins with, or else
    /// those that its timed lines leave at the end.
    pub fn hindrances(&self) -> Vec<String> {
        let nodes = self.cast(&Roster::default()).len();
        let Ok(beginning) = self.beginning::<Erased>(0) else { return Vec::new() };
        // Only the settings change in this world: nobody runs in it.
        let mut world = World::new(beginning);
        let first = of_settings(&world, nodes);
        if !first.is_empty() {
            return first;
        }
        let mut planned: Vec<&PlannedAction> = self.timed.iter().collect();
        planned.sort_by_key(|planned| planned.time_ms());
        for planned in planned {
            if let Ok(action @ (Action::Network { .. } | Action::Param { .. } | Action::Switch { .. })) =
                self.read_line(&world, &planned.words)
            {
                // What is refused here is refused in the run, which says so.
                let _ = world.apply(0, action);
            }
        }
        of_settings(&world, nodes).into_iter().map(|words| format!("With the last settings: {words}")).collect()
    }
}

fn of_settings<P: Presentation>(world: &World<P>, nodes: usize) -> Vec<String> {
    // Who is alone waits for nobody.
    if nodes < 2 {
        return Vec::new();
    }
    P::hindrances(world.rules(), world.params(), Pace { answer_ms: 2 * world.network().options.latency_ms, nodes })
}
