//! Election safety. The lab itself checks that the register is linearizable.

use std::collections::BTreeMap;

use consensus_lab_sdk::{Cluster, Observation, Violation};
use serde::{Deserialize, Serialize};

use crate::Node;

/// The term, if the node is its leader.
pub type Watched = Option<u64>;

#[derive(Default, Serialize, Deserialize)]
pub struct History {
    /// The first leader of each term.
    leaders: BTreeMap<u64, String>,
    /// The first term with two leaders, and the second of them.
    rival: Option<(u64, String)>,
}

pub fn observe(history: &mut History, node: &str, observation: Observation<Watched>) {
    if let Observation::State(Some(term)) = observation
        && history.leaders.entry(term).or_insert_with(|| node.into()) != node
    {
        history.rival.get_or_insert((term, node.to_owned()));
    }
}

pub fn election_safety(cluster: &Cluster<Node>) -> Result<(), Violation> {
    let Some((term, second)) = &cluster.history.rival else { return Ok(()) };
    let first = &cluster.history.leaders[term];
    Err(Violation::new(format!("{first} and {second} were both elected in term {term}")).at("role", [first, second]))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The history after these states; `None` is a crash.
    fn after(states: impl IntoIterator<Item = (&'static str, Option<Watched>)>) -> History {
        let mut history = History::default();
        for (node, state) in states {
            observe(&mut history, node, state.map_or(Observation::Stop, Observation::State));
        }
        history
    }

    #[test]
    fn a_leader_that_has_crashed_still_counts_for_its_term() {
        let leads = |node, term| (node, Some(Some(term)));
        assert_eq!(after([leads("a", 1), ("a", None), leads("b", 1)]).rival, Some((1, "b".to_owned())));
        assert_eq!(after([leads("a", 1), leads("a", 1), leads("b", 2)]).rival, None);
    }
}
