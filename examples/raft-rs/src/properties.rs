//! The invariants, and what they see of the nodes. A write is identified by its index in the log.

use std::collections::BTreeMap;

use consensus_lab_sdk::{Cluster, Observation, Violation};
use serde::{Deserialize, Serialize};

use crate::Node;

#[derive(Serialize, Deserialize)]
pub struct Watched {
    /// The term, if the node is its leader.
    pub leads: Option<u64>,
    /// The last write that the node has acknowledged to a client.
    pub acked: u64,
    /// The number of its latest request.
    pub requests: u64,
    /// The numbers of its unanswered reads.
    pub open: Vec<u64>,
    /// The reads that it has answered most recently, each with the last write that it saw.
    pub served: Vec<(u64, u64)>,
}

#[derive(Default, Serialize, Deserialize)]
pub struct History {
    /// The last write that any node has acknowledged.
    acked: u64,
    /// Each unanswered read: its node, its number, and `acked` when it began.
    open: Vec<(String, u64, u64)>,
    /// The first stale read: its node, and a write that it missed.
    stale: Option<(String, u64)>,
    /// The number of the latest request that was seen at each running node.
    requests: BTreeMap<String, u64>,
    /// The first leader of each term.
    leaders: BTreeMap<u64, String>,
    /// The first term with two leaders, and the second of them.
    rival: Option<(u64, String)>,
}

pub fn observe(history: &mut History, node: &str, observation: Observation<Watched>) {
    let History { acked, open, stale, requests, leaders, rival } = history;
    match observation {
        Observation::State(state) => {
            if let Some(term) = state.leads.filter(|term| leaders.entry(*term).or_insert_with(|| node.into()) != node) {
                rival.get_or_insert((term, node.to_owned()));
            }
            // A read that is answered in the step that asked for it was never open.
            let known = requests.insert(node.to_owned(), state.requests).unwrap_or(0);
            let at_once = state.served.iter().filter(|(read, _)| *read > known);
            open.extend(at_once.map(|(read, _)| (node.to_owned(), *read, *acked)));
            *acked = state.acked.max(*acked);
            for (_, read, floor) in open.iter().filter(|(at, ..)| at == node) {
                if state.served.iter().any(|(served, seen)| served == read && seen < floor) {
                    stale.get_or_insert((node.to_owned(), *floor));
                }
            }
            open.retain(|(at, read, _)| at != node || state.open.contains(read));
            for read in state.open {
                if !open.iter().any(|(at, known, _)| *known == read && at == node) {
                    open.push((node.to_owned(), read, *acked));
                }
            }
        }
        Observation::Stop => {
            open.retain(|(at, ..)| at != node);
            requests.remove(node);
        }
        Observation::Request(_) | Observation::Reply { .. } => {}
    }
}

pub fn election_safety(cluster: &Cluster<Node>) -> Result<(), Violation> {
    let Some((term, second)) = &cluster.history.rival else { return Ok(()) };
    let first = &cluster.history.leaders[term];
    Err(Violation::new(format!("{first} and {second} were both elected in term {term}")).at("role", [first, second]))
}

pub fn fresh_reads(cluster: &Cluster<Node>) -> Result<(), Violation> {
    let Some((node, write)) = &cluster.history.stale else { return Ok(()) };
    let why =
        format!("A read at {node} missed the write at index {write}, which was acknowledged before the read began");
    Err(Violation::new(why).at("value", [node]))
}

#[cfg(test)]
mod tests {
    use super::*;

    const IDLE: Watched = Watched { leads: None, acked: 0, requests: 0, open: Vec::new(), served: Vec::new() };

    /// The history after these states; `None` is a crash.
    fn after(states: impl IntoIterator<Item = (&'static str, Option<Watched>)>) -> History {
        let mut history = History::default();
        for (node, state) in states {
            observe(&mut history, node, state.map_or(Observation::Stop, Observation::State));
        }
        history
    }

    #[test]
    fn a_read_that_is_answered_at_once_is_judged() {
        let write = || ("a", Some(Watched { acked: 3, ..IDLE }));
        let read = |seen| ("b", Some(Watched { requests: 1, served: vec![(1, seen)], ..IDLE }));
        assert_eq!(after([write(), read(2)]).stale, Some(("b".to_owned(), 3)));
        assert_eq!(after([write(), read(3)]).stale, None);
        assert_eq!(after([read(2), write(), read(2)]).stale, None, "the same state is seen again");
        assert!(after([read(0), ("b", None), write(), read(2)]).stale.is_some(), "numbers restart with the node");
    }

    #[test]
    fn a_leader_that_has_crashed_still_counts_for_its_term() {
        let leads = |node, term| (node, Some(Watched { leads: Some(term), ..IDLE }));
        assert_eq!(after([leads("a", 1), ("a", None), leads("b", 1)]).rival, Some((1, "b".to_owned())));
        assert_eq!(after([leads("a", 1), leads("a", 1), leads("b", 2)]).rival, None);
    }
}
