//! Raft's invariants, checked on a trace of etcd's raft.
//!
//! A violation is reported only if the logged events prove it. Three properties of the library shape the checks:
//!
//! - Events show a node's *memory*. A crash may lose a term or a vote that was logged but not yet stored. The library
//!   releases `MsgVoteResp` and `MsgAppResp` only after storing, even with asynchronous writes, so the receipt of such
//!   a response is proof that its sender's term was durable.
//! - A starting node logs term 0 until it has loaded its hard state.
//! - Messages arrive late, and the logs of several nodes may be concatenated. No check infers the order of two nodes'
//!   terms from the order of their lines.

use super::event::{COMMIT, EtcdEvent, LENGTH, Message, ROLE, Role, TERM, VOTE};
use super::table::{CheckedProperty, Trace, Violation};
use crate::collections::SortedMap;

/// The id, title and statement of each [`Invariant`].
const INVARIANTS: [(&str, &str, &str); 6] = [
    ("election_safety", "Election safety", "At most one leader is elected in a term."),
    ("one_vote", "One vote a term", "A node votes for at most one candidate in a term, and keeps that vote."),
    ("terms_grow", "Terms grow", "A node's term never decreases, unless a crash loses it before it is stored."),
    ("leader_completeness", "Leader completeness", "A leader has every entry that was committed in an earlier term."),
    ("state_machine_safety", "State machine safety", "A committed index has the same term on every node."),
    ("commit_in_log", "Commits are stored", "A node's commit index is never beyond the end of its log."),
];

#[derive(Clone, Copy)]
enum Invariant {
    ElectionSafety,
    OneVote,
    TermsGrow,
    LeaderCompleteness,
    StateMachineSafety,
    CommitInLog,
}

/// Checks the events of one trace, in the order of their lines.
#[derive(Default)]
pub struct Checker {
    violations: [Option<Violation>; INVARIANTS.len()],
    /// By row.
    nodes: Vec<Node>,
    /// The first leader of each term, with the length of its log.
    leaders: SortedMap<u64, Sighting>,
    /// Every increase of a node's commit index.
    commits: Vec<Sighting>,
    /// The term of the committed entry at each index, and the line that first shows it.
    entries: SortedMap<u64, (u64, u32)>,
    /// The first restart that lost state which a `Ready` had handed to the application.
    lost_ready: Option<String>,
}

#[derive(Clone, Default)]
struct Node {
    /// Its last event that shows loaded state.
    last: Option<EtcdEvent>,
    /// The highest term that is proved durable, and the line that proves it.
    durable_term: (u64, u32),
    /// The votes that are proved durable, by term: the candidate's row, and the line that proves it.
    durable_votes: SortedMap<u64, (u64, u32)>,
    /// Its last `Ready` since it started.
    ready: Option<EtcdEvent>,
}

/// A log index that a node showed in a term.
#[derive(Clone, Copy)]
struct Sighting {
    node: u16,
    term: u64,
    index: u64,
    line: u32,
    state: usize,
}

impl Checker {
    /// Checks the event that produced the last state of `trace`.
    pub fn see(&mut self, event: &EtcdEvent, trace: &Trace) {
        self.nodes.resize(trace.rows.len(), Node::default());
        let (row, state) = (usize::from(event.node), trace.moments.len() - 1);
        let EtcdEvent { line, node, term, commit, length, .. } = *event;
        if commit > length {
            let me = &trace.rows[row];
            let message = format!("At line {line}, {me} has commit index {commit} but only {length} entries.");
            self.report(Invariant::CommitInLog, state, message, &[(node, COMMIT), (node, LENGTH)]);
        }
        if event.is_loading {
            return;
        }
        let before = self.nodes[row].last.replace(event.clone());
        if event.is_start {
            self.check_restart(event, trace);
        } else {
            if let Some(before) = &before {
                self.check_step(before, event, trace);
            }
            // The commit index at a start is left out: it may come from a snapshot that is newer than the stored term.
            if before.is_none_or(|before| before.commit < commit) {
                self.commits.push(Sighting { node, term, index: commit, line, state });
            }
        }
        if event.name == "Ready" {
            self.nodes[row].ready = Some(event.clone());
        }
        if event.role == Role::Leader {
            let sighting = Sighting { node, term, index: length, line, state };
            let first = *self.leaders.get_or_insert_with(term, || sighting);
            if first.node != node {
                let (one, other, since) = (&trace.rows[usize::from(first.node)], &trace.rows[row], first.line);
                let message = format!("Two leaders in term {term}: {one} at line {since}, and {other} at line {line}.");
                self.report(
                    Invariant::ElectionSafety,
                    state,
                    message,
                    &[(first.node, ROLE), (node, ROLE), (node, TERM)],
                );
            }
        }
        if let Some(message) = &event.message {
            self.check_entry(event, message, trace);
            if event.is_receive() {
                self.see_response(message, line, trace);
            }
        }
    }

    /// Compares two consecutive events of a node that has not restarted between them.
    fn check_step(&mut self, before: &EtcdEvent, event: &EtcdEvent, trace: &Trace) {
        let EtcdEvent { line, node, term, .. } = *event;
        let (me, state) = (&trace.rows[usize::from(node)], trace.moments.len() - 1);
        if before.term > term {
            let message = format!("{me} went from term {} back to term {term} at line {line}.", before.term);
            self.report(Invariant::TermsGrow, state, message, &[(node, TERM)]);
        }
        // A granted vote is logged as sent before the node's state shows it.
        let grant = event.message.as_ref().filter(|sent| event.is_send() && sent.is_grant() && sent.term == term);
        let vote = grant.map_or(&event.vote, |grant| &trace.rows[usize::from(grant.to)]);
        if before.term == term && !before.vote.is_empty() && before.vote != *vote {
            let (first, second) = (&before.vote, candidate(vote));
            let message = format!("In term {term}, {me} voted for {first}, and for {second} at line {line}.");
            self.report(Invariant::OneVote, state, message, &[(node, VOTE)]);
        }
    }

    /// Compares the state that a node has loaded with what it must have stored.
    fn check_restart(&mut self, event: &EtcdEvent, trace: &Trace) {
        let EtcdEvent { line, node, term, .. } = *event;
        let (me, state) = (&trace.rows[usize::from(node)], trace.moments.len() - 1);
        let known = &mut self.nodes[usize::from(node)];
        let (ready, (durable, proof)) = (known.ready.take(), known.durable_term);
        let vote = known.durable_votes.get(&term).map(|(row, proof)| (&trace.rows[*row as usize], *proof));
        if term < durable {
            let message = format!(
                "{me} went from term {durable} back to term {term} in the restart at line {line}. Its response in term \
                 {durable} was received at line {proof}."
            );
            self.report(Invariant::TermsGrow, state, message, &[(node, TERM)]);
        } else if let Some((first, proof)) = vote.filter(|(first, _)| **first != event.vote) {
            let message = format!(
                "In term {term}, {me} voted for {first} (received at line {proof}), but restarted with a vote for {} \
                 at line {line}.",
                candidate(&event.vote)
            );
            self.report(Invariant::OneVote, state, message, &[(node, VOTE)]);
        } else if let Some(ready) = ready.filter(|_| self.lost_ready.is_none())
            && (ready.term > term || ready.term == term && !ready.vote.is_empty() && ready.vote != event.vote)
        {
            self.lost_ready = Some(format!(
                "Node {me} restarted at line {line} without the term or vote of its Ready at line {}. That is correct \
                 only if it crashed before storing them, which the trace does not show.",
                ready.line
            ));
        }
    }

    /// Records what a received response proves about its sender's storage.
    fn see_response(&mut self, message: &Message, line: u32, trace: &Trace) {
        let Message { term, from, to, .. } = *message;
        let sender = &mut self.nodes[usize::from(from)];
        // In concatenated logs the sender's lines up to this term may be still to come.
        let has_reached_term = sender.last.as_ref().is_some_and(|last| last.term >= term);
        if !has_reached_term || !matches!(&*message.kind, "MsgVoteResp" | "MsgAppResp") {
            return;
        }
        if term > sender.durable_term.0 {
            sender.durable_term = (term, line);
        }
        if message.is_grant() {
            let (first, since) = *sender.durable_votes.get_or_insert_with(term, || (to.into(), line));
            if first != u64::from(to) {
                let [voter, first, second] = [from.into(), first as usize, to.into()].map(|row| &trace.rows[row]);
                let message = format!(
                    "In term {term}, {voter} voted for {first} (received at line {since}) and for {second} (line {line})."
                );
                self.report(Invariant::OneVote, trace.moments.len() - 1, message, &[(from, VOTE)]);
            }
        }
    }

    /// A request names the term of one entry in its *sender's* log. If the sender had committed that entry, every
    /// other such request must name the same term.
    fn check_entry(&mut self, event: &EtcdEvent, message: &Message, trace: &Trace) {
        let Message { from, index, log_term, .. } = *message;
        let senders_commit = if event.is_send() { event.commit } else { message.commit };
        // Term 0 stands for no entry, or for a compacted one.
        if !matches!(&*message.kind, "MsgApp" | "MsgVote") || log_term == 0 || index > senders_commit {
            return;
        }
        let line = event.line;
        let (first, since) = *self.entries.get_or_insert_with(index, || (log_term, line));
        if first != log_term {
            let sender = &trace.rows[usize::from(from)];
            let message = format!(
                "The committed entry {index} has term {first} at line {since}, but term {log_term} in the log of \
                 {sender} at line {line}."
            );
            self.report(Invariant::StateMachineSafety, trace.moments.len() - 1, message, &[(from, COMMIT)]);
        }
    }

    /// An index that a node in term T knows to be committed is in the log of every leader of a later term (§5.4). The
    /// election may come before the commit in the file, so this waits until all lines are read.
    fn check_leader_completeness(&mut self, rows: &[String]) {
        let mut leaders: Vec<Sighting> = self.leaders.values().copied().collect();
        let terms: Vec<u64> = leaders.iter().map(|leader| leader.term).collect();
        // Replace each leader by the one with the shortest log from its term on.
        for at in (1..leaders.len()).rev() {
            if leaders[at].index < leaders[at - 1].index {
                leaders[at - 1] = leaders[at];
            }
        }
        let violations = self.commits.iter().filter_map(|commit| {
            let leader = leaders.get(terms.partition_point(|term| *term <= commit.term))?;
            (leader.index < commit.index).then_some((leader.state.max(commit.state), *leader, *commit))
        });
        let Some((state, leader, commit)) = violations.min_by_key(|(state, ..)| *state) else { return };
        let message = format!(
            "{} leads term {} with {} entries at line {}, but {} has committed {} in term {} at line {}.",
            rows[usize::from(leader.node)],
            leader.term,
            leader.index,
            leader.line,
            rows[usize::from(commit.node)],
            commit.index,
            commit.term,
            commit.line
        );
        self.report(Invariant::LeaderCompleteness, state, message, &[(leader.node, LENGTH), (commit.node, COMMIT)]);
    }

    /// Keeps the first violation of each invariant. `cells` are rows and columns.
    fn report(&mut self, invariant: Invariant, moment: usize, message: String, cells: &[(u16, u16)]) {
        self.violations[invariant as usize].get_or_insert_with(|| Violation { moment, message, cells: cells.to_vec() });
    }

    /// Adds the verdicts to the trace, and marks the states with violations.
    pub fn finish(mut self, trace: &mut Trace) {
        self.check_leader_completeness(&trace.rows);
        trace.notices.extend(self.lost_ready);
        for ((id, title, help), violation) in INVARIANTS.into_iter().zip(self.violations) {
            if let Some(violation) = &violation {
                trace.moments[violation.moment].mark = "failure";
            }
            trace.properties.push(CheckedProperty { id, title, help, violation });
        }
    }
}

fn candidate(vote: &str) -> &str {
    if vote.is_empty() { "nobody" } else { vote }
}
