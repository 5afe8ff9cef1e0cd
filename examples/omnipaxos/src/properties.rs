//! The three safety properties of Sequence Consensus (Omni-Paxos, §4), over everything that nodes have ever decided.

use std::collections::{BTreeMap, BTreeSet};

use consensus_lab_sdk::Observation;
use serde::{Deserialize, Serialize};

use crate::storage::Command;

#[derive(Default, Serialize, Deserialize)]
pub struct History {
    proposed: BTreeSet<String>,
    /// Each decided entry, with the node that decided it first.
    decided: Vec<(String, String)>,
    /// How many entries each running node has decided.
    lengths: BTreeMap<String, usize>,
    /// The first violation of each property: why, and the nodes that show it.
    pub violations: BTreeMap<String, (String, Vec<String>)>,
}

impl History {
    pub fn observe(&mut self, node: &str, observation: Observation<Vec<Command>>) {
        match observation {
            Observation::Request(request) => self.proposed.extend(request.split(' ').nth(1).map(str::to_owned)),
            Observation::State(log) => self.see(node, &log),
            Observation::Stop => _ = self.lengths.remove(node),
            Observation::Reply { .. } => {}
        }
    }

    fn see(&mut self, node: &str, log: &[Command]) {
        let mut violate = |property: &str, why: String, nodes: &[&str]| {
            let nodes = nodes.iter().map(|node| (*node).to_owned()).collect();
            self.violations.entry(property.to_owned()).or_insert((why, nodes));
        };
        if let Some(before) = self.lengths.insert(node.to_owned(), log.len()).filter(|before| *before > log.len()) {
            violate("integrity", format!("{node} had decided {before} entries, and now has {}", log.len()), &[node]);
        }
        for (index, Command(entry)) in log.iter().enumerate() {
            if !self.proposed.contains(entry) {
                violate("validity", format!("{node} has decided {entry}, which no client has proposed"), &[node]);
            }
            match self.decided.get(index) {
                None => self.decided.push((entry.clone(), node.to_owned())),
                Some((first, by)) if first != entry => {
                    let why = format!("At index {index}, {node} has decided {entry} and {by} has decided {first}");
                    violate("agreement", why, &[node, by]);
                }
                Some(_) => {}
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The properties that these decided logs violate, after x and y were proposed. `None` is a crash.
    fn violated(logs: &[(&str, Option<&str>)]) -> Vec<String> {
        let mut history = History::default();
        ["append x", "append y"].map(|request| history.observe("a", Observation::Request(request.to_owned())));
        for (node, log) in logs {
            let log = log.map(|log| log.split(' ').map(|entry| Command(entry.to_owned())).collect());
            history.observe(node, log.map_or(Observation::Stop, Observation::State));
        }
        history.violations.into_keys().collect()
    }

    #[test]
    fn each_property_notices_its_violation() {
        assert_eq!(violated(&[("a", Some("x")), ("b", Some("x y")), ("a", Some("x y"))]), [""; 0]);
        assert_eq!(violated(&[("a", Some("x")), ("a", None), ("b", Some("y"))]), ["agreement"]);
        assert_eq!(violated(&[("a", Some("z"))]), ["validity"]);
        assert_eq!(violated(&[("a", Some("x y")), ("a", Some("x"))]), ["integrity"]);
    }
}
