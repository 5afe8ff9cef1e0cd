//! Raft's safety invariants (Figure 3), linearizability and liveness, and the observer that checks them.
//!
//! The invariants range over the whole history, so a violation is permanent and is described in the past tense. The
//! cells that show it stay highlighted only while their node's state is unchanged.

mod by_term;
mod history;
mod log_digests;
mod operation;
mod uncommitted;

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::clients::response::Response;
use crate::collections::SortedMap;
use crate::node::{
    AnswerKind, ClusterView, Finding, NodeId, Observation, Property, Requirement, Sometimes, fingerprint_of,
};

use super::Raft;
use super::message::Request;
use super::note::Note;
use super::numbers::{Index, Term};
use super::params::Params;
use super::state::{Role, State};
use by_term::ByTerm;
use history::{History, Linearizability};
use log_digests::{EntrySummary, LogDigests};
use uncommitted::UncommittedWrites;

pub use operation::{held_after, key_of};

pub static PROPERTIES: &[Property<Raft>] = &[
    Property {
        id: "election_safety",
        title: "Election safety",
        help: "At most one leader is elected in a term. Term 0 has no election and is exempt, so nothing is checked \
               when terms are off.",
        demand: Requirement::Always,
        check: &|cluster| finding_for(cluster, Invariant::ElectionSafety),
    },
    Property {
        id: "leader_append_only",
        title: "Leader append-only",
        help: "A leader never deletes or overwrites entries in its own log.",
        demand: Requirement::Always,
        check: &|cluster| finding_for(cluster, Invariant::LeaderAppendOnly),
    },
    Property {
        id: "log_matching",
        title: "Log matching",
        help: "If the logs of two running nodes ever contain an entry with the same index and term, they are identical \
               up to that entry. If entries have no terms, one log must always be a prefix of the other.",
        demand: Requirement::Always,
        check: &|cluster| finding_for(cluster, Invariant::LogMatching),
    },
    Property {
        id: "leader_completeness",
        title: "Leader completeness",
        help: "Every leader has all entries that were committed or acknowledged in earlier terms. When terms are off, \
               there are no such entries, and the ladder’s steps before commitment promise nothing for a write.",
        demand: Requirement::Always,
        check: &leader_completeness,
    },
    Property {
        id: "state_machine_safety",
        title: "State machine safety",
        help: "No two nodes apply different entries at the same index.",
        demand: Requirement::Always,
        check: &|cluster| finding_for(cluster, Invariant::StateMachineSafety),
    },
    Property {
        id: "linearizability",
        title: "Linearizability",
        help: "Some sequential order of the clients’ requests explains every response and respects real time: a \
               request that completed before another began comes first. A request that was definitely refused has no \
               effect. Commands with serial numbers are applied in that order, once each; without them, a write that \
               the network duplicates may be applied twice.",
        demand: Requirement::Always,
        check: &linearizability,
    },
    Property {
        id: "available",
        title: "A leader with a majority",
        help: "Some leader can communicate in both directions with a majority of the voters, so it can commit \
               requests.",
        demand: Requirement::Serves(&|_| 0),
        check: &available,
    },
    Property {
        id: "progress",
        title: "Requests get through",
        help: "Within the convergence timeout, the next pending entry is committed and any leadership transfer ends.",
        demand: Requirement::Serves(&Params::convergence_timeout_ms),
        check: &progress,
    },
];

/// What a search has to reach. A state that a switched-off rule makes impossible is not asked for.
pub static SOMETIMES: &[Sometimes<Raft>] = &[
    Sometimes::new("election_safety", "some node leads", &|cluster| count(cluster, |it| it.role == Role::Leader) > 0),
    Sometimes::new("leader_append_only", "a leader has an entry", &|cluster| {
        !cluster.rules.stores_writes() || count(cluster, |it| it.role == Role::Leader && it.log.last_index() > 0) > 0
    }),
    Sometimes::new("log_matching", "an entry is replicated", &|cluster| {
        !cluster.rules.stores_writes() || count(cluster, |it| it.log.last_index() > 0) >= cluster.roster.len().min(2)
    }),
    Sometimes::new("leader_completeness", "an entry is committed", &|cluster| {
        !cluster.rules.commits() || count(cluster, |it| it.store.applied_index() > 0) > 0
    }),
    Sometimes::new("state_machine_safety", "a replicated entry is applied", &|cluster| {
        !cluster.rules.commits() || count(cluster, |it| it.store.applied_index() > 0) >= cluster.roster.len().min(2)
    }),
    Sometimes::new("linearizability", "a read returns a written value", &|cluster| {
        !cluster.rules.commits() || cluster.seen.history.has_read_value()
    }),
];

/// The number of running nodes in such a state.
fn count(cluster: &ClusterView<'_, Raft>, is_meant: fn(&State) -> bool) -> usize {
    cluster.running.iter().filter(|(_, state)| is_meant(state)).count()
}

/// The safety invariants of Figure 3.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum Invariant {
    ElectionSafety,
    LeaderAppendOnly,
    LogMatching,
    LeaderCompleteness,
    StateMachineSafety,
    /// Leader Completeness for the [writes that are never committed](uncommitted).
    AcknowledgedWrites,
}

impl Invariant {
    /// The property's id in scripts.
    fn id(self) -> &'static str {
        match self {
            Self::ElectionSafety => "election_safety",
            Self::LeaderAppendOnly => "leader_append_only",
            Self::LogMatching => "log_matching",
            Self::LeaderCompleteness | Self::AcknowledgedWrites => "leader_completeness",
            Self::StateMachineSafety => "state_machine_safety",
        }
    }

    /// The columns that show a violation.
    fn columns(self) -> &'static [&'static str] {
        match self {
            Self::ElectionSafety => &["role", "term"],
            Self::LeaderAppendOnly | Self::LogMatching => &["log"],
            Self::LeaderCompleteness | Self::AcknowledgedWrites => &["role", "log"],
            Self::StateMachineSafety => &["log", "applied"],
        }
    }
}

/// The first violation of an invariant.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Violation {
    why: Note,
    /// The nodes that witness the violation, each with its state fingerprint at that time.
    witnesses: Vec<(NodeId, u64)>,
}

/// The last observed state of a running node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct ObservedNode {
    /// The fingerprint of the state that the invariants depend on.
    fingerprint: u64,
    leads: bool,
    term: Term,
    applied: Index,
    log: LogDigests,
}

// The state determines all else, except how many compacted entries the log's summary still has.
impl Hash for ObservedNode {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.fingerprint, self.log.first()).hash(hasher);
    }
}

/// The history variables needed to check the properties. No node can read them.
///
/// A search clones it for every step, so its parts are shared.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Observer {
    nodes: SortedMap<NodeId, Arc<ObservedNode>>,
    /// The leader of each term.
    leaders: ByTerm<NodeId>,
    /// The entries that any node has applied, each with the term in which it was first applied.
    committed: Arc<LogDigests>,
    /// The last index that was committed in each term.
    committed_in: ByTerm<Index>,
    uncommitted: UncommittedWrites,
    violations: SortedMap<Invariant, Violation>,
    history: Arc<History>,
}

impl Observer {
    /// Records an observation.
    pub fn see(&mut self, observation: Observation<'_, Raft>) {
        match observation {
            Observation::Asked { node, request } => Arc::make_mut(&mut self.history).ask(node, request),
            Observation::State { node, state } => self.observe_state(node, state),
            Observation::Answered { node, request, answer } => {
                Arc::make_mut(&mut self.history).answer(node, request, answer);
                if let Request::Write { command, .. } = request
                    && answer.kind() == AnswerKind::Done
                    && self.uncommitted.acknowledge(command)
                {
                    let leaders = Vec::from_iter(self.nodes.iter().filter(|(_, it)| it.leads).map(|(node, _)| *node));
                    leaders.into_iter().for_each(|leader| self.check_acknowledged_writes(leader));
                }
            }
            Observation::Ended { node } => {
                self.nodes.remove(&node);
                Arc::make_mut(&mut self.history).end(node);
            }
        }
    }

    /// Whether a node lacks the last entry that any node has applied.
    pub(crate) fn lacks_committed(&self, state: &State) -> bool {
        let last = self.committed.last();
        let digests = state.log.digest_at(last).zip(self.committed.at(last));
        state.log.last_index() < last || digests.is_some_and(|(own, committed)| own != committed.digest)
    }

    /// Discards the history that no requested property needs. Past leaders and commits would otherwise distinguish
    /// states that behave identically from here on.
    pub fn forget(&mut self, is_asked: &dyn Fn(&str) -> bool) {
        if !is_asked("linearizability") {
            self.history = Arc::default();
        }
        let is_asked = |invariant: Invariant| is_asked(invariant.id());
        if !is_asked(Invariant::ElectionSafety) {
            self.leaders = ByTerm::default();
        }
        if !is_asked(Invariant::LeaderCompleteness) {
            self.committed_in = ByTerm::default();
            self.uncommitted = UncommittedWrites::default();
            if !is_asked(Invariant::StateMachineSafety) {
                self.committed = Arc::default();
            }
        }
        self.violations.retain(|invariant, _| is_asked(*invariant));
    }

    /// Checks a node's new state against the invariants.
    fn observe_state(&mut self, node: NodeId, state: &State) {
        let fingerprint = state_fingerprint(state);
        let unseen = || Arc::new(ObservedNode { applied: state.log.base().index, ..ObservedNode::default() });
        let observed = self.nodes.get_or_insert_with(node, unseen);
        if observed.fingerprint == fingerprint {
            return;
        }
        let observed = Arc::make_mut(observed);
        let ObservedNode { leads: has_led, term: was_term, applied: was_applied, .. } = *observed;
        let (first_new, has_removed) = observed.log.follow(&state.log);
        let (leads, term) = (state.role == Role::Leader, state.current_term);
        (observed.fingerprint, observed.leads, observed.term) = (fingerprint, leads, term);
        observed.applied = state.store.applied_index();
        if leads {
            self.check_election_safety(node, term);
            if has_removed && has_led && was_term == term {
                let why = Note::LeaderRemoved { leader: node, behind: first_new - 1 };
                self.record_violation(Invariant::LeaderAppendOnly, why, &[node]);
            }
            if has_led && first_new == state.log.last_index() {
                self.uncommitted.append(state);
            }
            self.check_acknowledged_writes(node);
        }
        self.check_log_matching(node, first_new);
        let has_committed = self.check_state_machine_safety(node, was_applied);
        let later_leaders = self.nodes.iter().filter(|(_, other)| has_committed && other.leads && other.term > term);
        let later_leaders: Vec<NodeId> = later_leaders.map(|(other, _)| *other).collect();
        for leader in later_leaders.into_iter().chain(leads.then_some(node)) {
            self.check_leader_completeness(leader);
        }
    }

    fn check_election_safety(&mut self, node: NodeId, term: Term) {
        if term == 0 {
            return;
        }
        match self.leaders.get(term) {
            Some(other) if other != node => {
                self.record_violation(
                    Invariant::ElectionSafety,
                    Note::BothLed { one: other, other: node, term },
                    &[other, node],
                );
            }
            Some(_) => {}
            None => self.leaders.insert(term, node),
        }
    }

    /// Checks Log Matching between a node's new entries and the other logs.
    fn check_log_matching(&mut self, node: NodeId, first_new: Index) {
        let Some(observed) = self.nodes.get(&node) else { return };
        for index in first_new..=observed.log.last() {
            let Some(own) = observed.log.at(index) else { continue };
            let differs = |summary: EntrySummary| summary.term == own.term && summary.digest != own.digest;
            let other = self.nodes.iter().find(|(_, other)| other.log.at(index).is_some_and(differs));
            if let Some((&other, _)) = other {
                let why = Note::LogsPart { one: other, other: node, index, term: own.term };
                return self.record_violation(Invariant::LogMatching, why, &[other, node]);
            }
        }
    }

    /// Checks State Machine Safety for a node's newly applied entries. Returns whether it was the first to apply any.
    fn check_state_machine_safety(&mut self, node: NodeId, was_applied: Index) -> bool {
        let Some(ObservedNode { term, applied, log, .. }) = self.nodes.get(&node).map(Arc::as_ref) else {
            return false;
        };
        let (term, applied) = (*term, *applied);
        let (mut is_first, mut other) = (false, None);
        // A snapshot may skip far past the retained part of the log.
        for index in (was_applied + 1).max(log.first())..=applied.min(log.last()) {
            let Some(EntrySummary { digest, .. }) = log.at(index) else { continue };
            match self.committed.at(index) {
                Some(summary) if summary.digest != digest => {
                    other = Some((index, summary));
                    break;
                }
                None if index > self.committed.last() => {
                    Arc::make_mut(&mut self.committed).push_after_gap(index, EntrySummary { term, digest });
                    is_first = true;
                }
                _ => {}
            }
        }
        if let Some((index, summary)) = other {
            let has_it = |other: &ObservedNode| {
                other.applied >= index && other.log.at(index).is_some_and(|own| own.digest == summary.digest)
            };
            let witness = self.nodes.iter().find(|(_, other)| has_it(other)).map(|(other, _)| *other);
            let witnesses: Vec<NodeId> = [Some(node), witness].into_iter().flatten().collect();
            self.record_violation(Invariant::StateMachineSafety, Note::AppliedOther { node, index }, &witnesses);
        }
        if is_first {
            self.committed_in.insert(term, applied);
        }
        is_first
    }

    /// Checks Leader Completeness: the leader must have every entry committed in earlier terms.
    fn check_leader_completeness(&mut self, leader: NodeId) {
        let Some(ObservedNode { term, log, .. }) = self.nodes.get(&leader).map(Arc::as_ref) else { return };
        let lacks = |index: Index| {
            let summary = self.committed.at(index)?;
            let has_it = match log.at(index) {
                Some(own) => own.digest == summary.digest,
                None => index <= log.last(),
            };
            (!has_it).then_some((index, summary.term))
        };
        let Some(mut lacking) = self.committed_in.before(*term).and_then(lacks) else { return };
        while let Some(before) = lacks(lacking.0 - 1) {
            lacking = before;
        }
        let why = Note::LacksCommitted { leader, term: *term, index: lacking.0, committed_in: lacking.1 };
        self.record_violation(Invariant::LeaderCompleteness, why, &[leader]);
    }

    fn check_acknowledged_writes(&mut self, leader: NodeId) {
        let Some(ObservedNode { term, log, .. }) = self.nodes.get(&leader).map(Arc::as_ref) else { return };
        let Some(write) = self.uncommitted.first_missing(*term, log) else { return };
        let why = Note::LacksAcknowledged { leader, term: *term, index: write.index, acknowledged_in: write.term };
        self.record_violation(Invariant::AcknowledgedWrites, why, &[leader]);
    }

    fn record_violation(&mut self, invariant: Invariant, why: Note, nodes: &[NodeId]) {
        if !self.violations.contains_key(&invariant) {
            let witnesses = nodes.iter().filter_map(|node| Some((*node, self.nodes.get(node)?.fingerprint))).collect();
            self.violations.insert(invariant, Violation { why, witnesses });
        }
    }
}

/// Fingerprints the state that the invariants depend on. The log contributes only its digest.
pub fn state_fingerprint(state: &State) -> u64 {
    fingerprint_of(&(state.role, state.current_term, &state.log, state.store.applied_index()))
}

fn finding_for(cluster: &ClusterView<'_, Raft>, invariant: Invariant) -> Finding<Raft> {
    let Some(Violation { why, witnesses }) = cluster.seen.violations.get(&invariant) else { return Finding::Holds };
    let still = |(node, recorded): &(NodeId, u64)| {
        let is_unchanged = cluster.state(*node).is_some_and(|state| state_fingerprint(state) == *recorded);
        is_unchanged.then_some(*node)
    };
    let nodes = witnesses.iter().filter_map(still);
    let cells = nodes.flat_map(|node| invariant.columns().iter().map(move |column| (node, *column))).collect();
    Finding::Broken { why: why.clone(), cells }
}

fn leader_completeness(cluster: &ClusterView<'_, Raft>) -> Finding<Raft> {
    match finding_for(cluster, Invariant::LeaderCompleteness) {
        Finding::Holds if cluster.rules.promises_durability() => finding_for(cluster, Invariant::AcknowledgedWrites),
        finding => finding,
    }
}

fn available(cluster: &ClusterView<'_, Raft>) -> Finding<Raft> {
    let leads = |(_, state): &&(NodeId, &State)| state.role == Role::Leader;
    let decides = |(leader, state): &(NodeId, &State)| {
        let reaches = |voter: NodeId| {
            voter == *leader || ((cluster.reaches)(*leader, voter) && (cluster.reaches)(voter, *leader))
        };
        state.membership().has_majority(reaches)
    };
    let leaders: Vec<(NodeId, &State)> = cluster.running.iter().filter(leads).copied().collect();
    match leaders.last() {
        Some(_) if leaders.iter().any(decides) => Finding::Holds,
        Some((leader, _)) => {
            let why = Note::NobodyDecides { leader: Some(*leader) };
            Finding::Broken { why, cells: vec![(*leader, "role")] }
        }
        None => Finding::Broken { why: Note::NobodyDecides { leader: None }, cells: Vec::new() },
    }
}

/// Reports a pending transfer or an uncommitted entry on any node, so that a change of leader does not reset the
/// timeout.
fn progress(cluster: &ClusterView<'_, Raft>) -> Finding<Raft> {
    let leaders = cluster.running.iter().filter(|(_, state)| state.role == Role::Leader);
    if let Some((leader, state)) = leaders.max_by_key(|(_, state)| state.current_term)
        && let Some(to) = state.transfer
    {
        let why = Note::StillHandsOver { leader: *leader, to };
        return Finding::Broken { why, cells: vec![(*leader, "role")] };
    }
    let committed = cluster.running.iter().map(|(_, state)| state.commit_index).max().unwrap_or_default();
    match cluster.running.iter().find(|(_, state)| state.log.last_index() > committed) {
        Some((node, _)) if cluster.rules.commits() => {
            Finding::Broken { why: Note::NothingCommitted { index: committed + 1 }, cells: vec![(*node, "log")] }
        }
        _ => Finding::Holds,
    }
}

fn linearizability(cluster: &ClusterView<'_, Raft>) -> Finding<Raft> {
    match cluster.seen.history.verdict(cluster.rules.repeats_results()) {
        Linearizability::Holds => Finding::Holds,
        Linearizability::Unchecked(key) => Finding::Unchecked { why: Note::TooManyOrders { key: key.clone() } },
        Linearizability::Broken { node, request, result } => Finding::Broken {
            why: match result {
                Some(result) => Note::Unexplained { node: *node, request: request.clone(), result: result.clone() },
                None => Note::RefusalTookEffect { node: *node, request: request.clone() },
            },
            // A node that only passed the answer on may hold another value, and its store shows nothing wrong.
            cells: cluster
                .running
                .iter()
                .filter(|(other, state)| other == node || state.role == Role::Leader)
                .filter(|(_, state)| shows_outcome(state, request, result.as_deref()))
                .map(|(other, _)| (*other, "store"))
                .collect(),
        },
    }
}

/// Whether a node's store holds the value that `result` reports or, without a result, that `request` has written.
fn shows_outcome(state: &State, request: &Request, result: Option<&str>) -> bool {
    let Some(key) = key_of(request) else { return false };
    let held = state.store.value(&key).map(|value| &**value);
    let response = result.map(|text| Response::decode(request, &key, text));
    matches!(response, Some(Response::Value(value)) if Some(&*value) == held)
        || held_after(request, held, result).is_some_and(|after| after.as_deref() == held)
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::node::{Context, Protocol, Roster};
    use crate::presentation::table;
    use crate::rules::Rules;
    use crate::storage::disk::Persistent;
    use crate::storage::entry::{Command, Entry};

    const A: NodeId = NodeId(0);
    const B: NodeId = NodeId(1);

    /// A node state with a log of (term, value) pairs, of which the first `applied` are applied.
    fn node(role: Role, term: Term, log: &[(Term, u32)], applied: usize) -> State {
        let ctx = Context::<Raft>::from_settings(
            A,
            Arc::from([A, B]),
            Arc::new(Roster::default()),
            Rules::default(),
            Default::default(),
        );
        let mut state = State::new(&ctx, &Persistent::default());
        (state.role, state.current_term) = (role, term);
        for (place, (term, value)) in log.iter().enumerate() {
            let entry = Entry::new(*term, Command::write(None, &value.to_string()), None);
            if place < applied {
                Arc::make_mut(&mut state.store).apply(&entry);
            }
            state.log.append(entry);
        }
        state.commit_index = applied as Index;
        state
    }

    /// Evaluates `ask` on a cluster with these running nodes.
    fn with_cluster<T>(
        seen: &Observer,
        running: &[(NodeId, &State)],
        ask: impl FnOnce(&ClusterView<'_, Raft>) -> T,
    ) -> T {
        ask(&ClusterView {
            running: running.to_vec(),
            reaches: &|_, _| true,
            seen,
            roster: &Roster::default(),
            rules: &Rules::default(),
            params: &Default::default(),
            since: None,
            groups: Default::default(),
        })
    }

    /// Observes the states and returns the violated invariants, each with its reason and witness nodes.
    fn violations_after(
        seen: &mut Observer,
        observations: &[(NodeId, State)],
    ) -> Vec<(&'static str, Note, Vec<NodeId>)> {
        let mut running: SortedMap<NodeId, &State> = SortedMap::new();
        for (node, state) in observations {
            Raft::observe(seen, Observation::State { node: *node, state });
            running.insert(*node, state);
        }
        let running: Vec<(NodeId, &State)> = running.iter().map(|(node, state)| (*node, *state)).collect();
        // Liveness cannot be decided from single states.
        let always = PROPERTIES.iter().filter(|property| matches!(property.demand, Requirement::Always));
        let found = always.filter_map(|property| match with_cluster(seen, &running, property.check) {
            Finding::Broken { why, cells } => {
                let mut nodes: Vec<NodeId> = cells.into_iter().map(|(node, _)| node).collect();
                nodes.dedup();
                Some((property.id, why, nodes))
            }
            _ => None,
        });
        found.collect()
    }

    /// The violated invariants of a whole run, with their witness nodes.
    fn broken(observations: &[(NodeId, State)]) -> Vec<(&'static str, Vec<NodeId>)> {
        let found = violations_after(&mut Observer::default(), observations);
        found.into_iter().map(|(id, _, nodes)| (id, nodes)).collect()
    }

    /// The reasons for the violations in a run.
    fn reasons(observations: &[(NodeId, State)]) -> Vec<Note> {
        violations_after(&mut Observer::default(), observations).into_iter().map(|(_, why, _)| why).collect()
    }

    #[test]
    fn a_correct_run_violates_nothing() {
        let (follows, leads) = (Role::Follower, Role::Leader);
        let run = [
            (A, node(leads, 1, &[(1, 1), (1, 2)], 0)),
            (B, node(follows, 1, &[(1, 1), (1, 2)], 0)),
            (A, node(leads, 1, &[(1, 1), (1, 2)], 2)),
            (B, node(follows, 1, &[(1, 1), (1, 2)], 2)),
            (A, node(leads, 1, &[(1, 1), (1, 2), (1, 3)], 2)),
            (B, node(leads, 2, &[(1, 1), (1, 2)], 2)),
            (B, node(leads, 2, &[(1, 1), (1, 2), (2, 4)], 2)),
            // A's uncommitted entry is overwritten after it steps down.
            (A, node(follows, 2, &[(1, 1), (1, 2), (2, 4)], 2)),
            (B, node(leads, 2, &[(1, 1), (1, 2), (2, 4)], 3)),
        ];
        assert_eq!(broken(&run), []);
    }

    #[test]
    fn two_leaders_of_one_term_break_election_safety_and_appointed_ones_do_not() {
        let leader = |term| node(Role::Leader, term, &[], 0);
        assert_eq!(broken(&[(A, leader(1)), (B, leader(2))]), []);
        assert_eq!(broken(&[(A, leader(0)), (B, leader(0))]), []);
        assert_eq!(broken(&[(A, leader(3)), (B, leader(3))]), [("election_safety", vec![A, B])]);
        // A node whose state has changed is no longer a witness.
        let later = (A, node(Role::Follower, 4, &[], 0));
        assert_eq!(broken(&[(A, leader(3)), (B, leader(3)), later]), [("election_safety", vec![B])]);
    }

    #[test]
    fn a_leader_that_loses_entries_breaks_leader_append_only() {
        let before = (A, node(Role::Leader, 1, &[(1, 1), (1, 2)], 0));
        let after = |role, term| (A, node(role, term, &[(1, 1)], 0));
        assert_eq!(broken(&[before.clone(), after(Role::Leader, 1)]), [("leader_append_only", vec![A])]);
        assert_eq!(broken(&[before, after(Role::Follower, 2)]), []);
    }

    #[test]
    fn equal_index_and_term_with_different_prefixes_violates_log_matching() {
        let one = (A, node(Role::Follower, 3, &[(1, 1), (3, 3)], 0));
        let other = |log: &[(Term, u32)]| (B, node(Role::Follower, 3, log, 0));
        assert_eq!(broken(&[one.clone(), other(&[(1, 1), (2, 3)])]), []);
        assert_eq!(broken(&[one.clone(), other(&[(2, 1), (3, 3)])]), [("log_matching", vec![A, B])]);
        assert_eq!(broken(&[one, other(&[(1, 9)])]), [("log_matching", vec![A, B])]);
    }

    #[test]
    fn a_leader_without_a_committed_entry_breaks_leader_completeness() {
        let commits = (A, node(Role::Leader, 2, &[(1, 1), (2, 2)], 2));
        let leads = |term, log: &[(Term, u32)]| (B, node(Role::Leader, term, log, 0));
        assert_eq!(broken(&[commits.clone(), leads(3, &[(1, 1), (2, 2)])]), []);
        assert_eq!(broken(&[commits.clone(), leads(1, &[(1, 1)])]), [], "it was elected in an earlier term");
        assert_eq!(broken(&[commits.clone(), leads(3, &[(1, 1)])]), [("leader_completeness", vec![B])]);
        assert_eq!(broken(&[leads(3, &[(1, 1)]), commits]), [("leader_completeness", vec![B])]);
    }

    #[test]
    fn two_entries_applied_at_one_index_break_state_machine_safety() {
        let one = (A, node(Role::Follower, 2, &[(1, 1), (2, 2)], 2));
        let other = |applied| (B, node(Role::Follower, 3, &[(1, 1), (3, 3)], applied));
        assert_eq!(broken(&[one.clone(), other(1)]), []);
        assert_eq!(broken(&[one.clone(), other(2)]), [("state_machine_safety", vec![B, A])]);
        let swapped = [(B, one.1), (A, other(2).1)];
        assert_eq!(
            broken(&swapped),
            [("state_machine_safety", vec![A, B])],
            "the node that applied first is a witness"
        );
    }

    #[test]
    fn a_reason_names_the_first_removed_missing_or_uncommitted_entry() {
        let leader = |node, term, log: &[(Term, u32)], applied| (node, self::node(Role::Leader, term, log, applied));
        let removed = [leader(A, 1, &[(1, 1), (1, 2), (1, 3)], 0), leader(A, 1, &[(1, 1)], 0)];
        assert_eq!(reasons(&removed), [Note::LeaderRemoved { leader: A, behind: 1 }]);
        let lacking = [leader(A, 2, &[(1, 1), (2, 2), (2, 3)], 3), leader(B, 3, &[(1, 1)], 0)];
        let why = Note::LacksCommitted { leader: B, term: 3, index: 2, committed_in: 2 };
        assert_eq!(reasons(&lacking), [why]);
        let (_, waiting) = leader(A, 1, &[(1, 1), (1, 2), (1, 3)], 2);
        let progress = PROPERTIES.iter().find(|property| property.id == "progress").expect("the property exists");
        let finding = with_cluster(&Observer::default(), &[(A, &waiting)], progress.check);
        assert!(matches!(finding, Finding::Broken { why: Note::NothingCommitted { index: 3 }, .. }), "{finding:?}");
    }

    #[test]
    fn every_invariant_highlights_existing_columns() {
        let invariants = [
            Invariant::ElectionSafety,
            Invariant::LeaderAppendOnly,
            Invariant::LogMatching,
            Invariant::LeaderCompleteness,
        ];
        for invariant in invariants.into_iter().chain([Invariant::StateMachineSafety]) {
            let is_column = |id: &&str| table::COLUMNS.iter().any(|column| column.id == *id);
            assert!(!invariant.columns().is_empty() && invariant.columns().iter().all(is_column), "{invariant:?}");
        }
    }

    /// The state with its log compacted up to `last`.
    fn compacted(mut state: State, last: Index) -> State {
        state.log.compact(last);
        state
    }

    #[test]
    fn entries_applied_before_the_first_observation_are_not_recorded() {
        let first = (A, compacted(node(Role::Follower, 5, &[(1, 1), (1, 2)], 2), 2));
        let leader = (B, node(Role::Leader, 6, &[(1, 1)], 0));
        assert_eq!(broken(&[first, leader]), [], "the commit was not observed");
    }

    #[test]
    fn a_lagging_node_does_not_erase_the_commit_history() {
        let seen = (A, compacted(node(Role::Follower, 1, &[(1, 1), (1, 2), (1, 3)], 3), 2));
        let behind = (B, node(Role::Follower, 1, &[(1, 1)], 1));
        let other = (NodeId(2), node(Role::Follower, 2, &[(1, 1), (1, 2), (2, 9)], 3));
        assert_eq!(broken(&[seen, behind, other]), [("state_machine_safety", vec![NodeId(2), A])]);
    }

    #[test]
    fn no_term_is_forgotten() {
        let leader = |term| node(Role::Leader, term, &[], 0);
        let mut run: Vec<(NodeId, State)> = (1..1_000).map(|term| (A, leader(term))).collect();
        run.push((B, leader(1)));
        assert_eq!(reasons(&run), [Note::BothLed { one: A, other: B, term: 1 }]);
        let commits = |term, applied| (A, node(Role::Leader, term, &[(1, 1), (1, 2)], applied));
        assert_eq!(broken(&[commits(1, 1), commits(999, 2), (B, leader(998))]), [("leader_completeness", vec![B])]);
    }

    #[test]
    fn entries_that_are_compacted_unseen_do_not_erase_the_commit_history() {
        let first = (A, node(Role::Follower, 1, &[(1, 1)], 1));
        let later = (A, compacted(node(Role::Follower, 1, &[(1, 1), (1, 2), (1, 3)], 3), 3));
        let other = |log: &[(Term, u32)]| [first.clone(), later.clone(), (B, node(Role::Follower, 2, log, 2))];
        assert_eq!(reasons(&other(&[(1, 1), (1, 2)])), []);
        assert_eq!(reasons(&other(&[(2, 9), (2, 2)])), [Note::AppliedOther { node: B, index: 1 }]);
    }

    #[test]
    fn runs_with_equal_final_states_are_equal_once_history_is_discarded() {
        let end = (A, node(Role::Follower, 3, &[(1, 1)], 1));
        let (mut one, mut other) = (Observer::default(), Observer::default());
        let request = Request::Read { key: "x".into(), session: None };
        Raft::observe(&mut one, Observation::Asked { node: A, request: &request });
        violations_after(&mut one, &[(A, node(Role::Leader, 1, &[(1, 1)], 1)), end.clone()]);
        violations_after(&mut other, &[(A, node(Role::Follower, 2, &[(1, 1)], 0)), end]);
        assert_ne!(one, other);
        for seen in [&mut one, &mut other] {
            Raft::forget(seen, &|_| false);
        }
        assert_eq!(one, other);
    }

    #[test]
    fn history_is_kept_for_the_requested_properties() {
        let follower = |term, log: &[(Term, u32)], applied| node(Role::Follower, term, log, applied);
        let leader = |term, log: &[(Term, u32)], applied| node(Role::Leader, term, log, applied);
        for (id, before, after) in [
            ("election_safety", leader(3, &[], 0), leader(3, &[], 0)),
            ("leader_completeness", leader(2, &[(2, 2)], 1), leader(3, &[], 0)),
            ("state_machine_safety", follower(2, &[(2, 2)], 1), follower(3, &[(3, 3)], 1)),
        ] {
            let mut seen = Observer::default();
            violations_after(&mut seen, &[(A, before)]);
            Raft::forget(&mut seen, &|asked| asked == id);
            let found: Vec<&str> = violations_after(&mut seen, &[(B, after)]).into_iter().map(|(id, ..)| id).collect();
            assert_eq!(found, [id]);
        }
    }
}
