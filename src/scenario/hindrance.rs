//! Settings with which nobody can agree on anything: rules, parameters and a network come in, sentences go out.

use super::plan::{PlannedAction, Scenario};
use crate::node::Roster;
use crate::protocol::{self, Visitor};
use crate::view::{Exhibit, Pace};
use crate::world::{Action, Status, World};

/// What keeps the nodes of a world from agreeing, as it stands.
pub fn hindrances<P: Exhibit>(world: &World<P>) -> Vec<String> {
    let nodes = world.machines().filter(|(_, machine)| machine.status() != Status::Left).count();
    of_settings(world, nodes)
}

impl Scenario {
    /// What keeps its nodes from agreeing with the settings of the whole cluster: those that it begins with, or else
    /// those that its timed lines leave at the end.
    pub fn hindrances(&self) -> Vec<String> {
        protocol::visit(self.module.key, OfScript(self)).unwrap_or_default()
    }
}

struct OfScript<'s>(&'s Scenario);

impl Visitor for OfScript<'_> {
    type Out = Vec<String>;

    fn visit<P: Exhibit>(self) -> Vec<String> {
        let nodes = self.0.cast(&Roster::default()).len();
        let Ok(beginning) = self.0.beginning::<P>(0) else { return Vec::new() };
        // Only the settings change in this world: nobody runs in it.
        let mut world = World::new(beginning);
        let first = of_settings(&world, nodes);
        if !first.is_empty() {
            return first;
        }
        let mut planned: Vec<&PlannedAction> = self.0.timed.iter().collect();
        planned.sort_by_key(|planned| planned.time_ms());
        for planned in planned {
            if let Ok(action @ (Action::Network { .. } | Action::Param { .. } | Action::Switch { .. })) =
                self.0.read_line(&world, &planned.words)
            {
                // What is refused here is refused in the run, which says so.
                let _ = world.apply(0, action);
            }
        }
        of_settings(&world, nodes).into_iter().map(|words| format!("With the last settings: {words}")).collect()
    }
}

fn of_settings<P: Exhibit>(world: &World<P>, nodes: usize) -> Vec<String> {
    // Who is alone waits for nobody.
    if nodes < 2 {
        return Vec::new();
    }
    P::hindrances(world.rules(), world.params(), Pace { answer_ms: 2 * world.network().options.latency_ms, nodes })
}
