//! What Raft says must always be true, judged on a log of etcd's raft: events come in, the laws and where each was
//! first broken go out.
//!
//! The log has the roles, terms, votes and indices of the nodes, and of the entries the terms that messages name. So
//! what is judged here can be proved broken by it; that a law holds is true of what was logged alone.

use super::event::{COMMIT, EtcdEvent, LENGTH, ROLE, Role, TERM, VOTE};
use super::table::{Breach, Law};
use crate::collections::SortedMap;

/// The laws, in the order of [`Laws::breaches`]: id, title and what they say.
const LAWS: [(&str, &str, &str); 6] = [
    ("election_safety", "Election safety", "At most one leader was elected in a term."),
    ("one_vote", "One vote a term", "No node voted for two others in one term."),
    ("terms_grow", "Terms grow", "No node went back to an earlier term."),
    ("leader_completeness", "Leader completeness", "Each new leader had all entries that were committed before."),
    (
        "state_machine_safety",
        "State machine safety",
        "No two nodes had entries of different terms at a committed index.",
    ),
    ("commit_in_log", "Commits are stored", "No node took an entry for committed that its log does not have."),
];

/// What proves that a law is broken: a sentence, and the rows and columns of cells.
type Proof = (String, Vec<(u16, u16)>);

/// What was seen so far.
#[derive(Default)]
pub struct Laws {
    breaches: [Option<Breach>; LAWS.len()],
    /// The last event of each node.
    last: SortedMap<u16, EtcdEvent>,
    /// The leader of each term, and the line that first says so.
    leaders: SortedMap<u64, (u16, u32)>,
    /// The largest committed index, and the node that knew of it.
    committed: (u64, u16),
    /// The terms of committed entries by their index, and the line that first names each.
    entries: SortedMap<u64, (u64, u32)>,
}

impl Laws {
    /// Judges one more event, which has made this state.
    pub fn see(&mut self, event: &EtcdEvent, moment: usize, rows: &[String]) {
        let name = |node: u16| rows.get(usize::from(node)).map_or("?", |name| &**name);
        let EtcdEvent { line, node, term, vote, commit, length, .. } = event;
        let me = name(*node);
        let was = self.last.insert(*node, event.clone());
        let is_new_leader = event.role == Role::Leader && was.as_ref().is_none_or(|was| was.role != Role::Leader);
        let mut broken: [Option<Proof>; LAWS.len()] = Default::default();
        if event.role == Role::Leader {
            let (first, since) = *self.leaders.get_or_insert_with(*term, || (*node, *line));
            if first != *node {
                let words =
                    format!("Two leaders in term {term}: {} at line {since}, and {me} at line {line}.", name(first));
                broken[0] = Some((words, vec![(first, ROLE), (*node, ROLE), (*node, TERM)]));
            }
        }
        if let Some(was) = &was {
            if was.term == *term && !was.vote.is_empty() && was.vote != *vote {
                let now = if vote.is_empty() { "nobody" } else { vote };
                let words = format!("In term {term} {me} voted for {}, and for {now} at line {line}.", was.vote);
                broken[1] = Some((words, vec![(*node, VOTE)]));
            }
            if was.term > *term {
                let words = format!("{me} went from term {} back to term {term} at line {line}.", was.term);
                broken[2] = Some((words, vec![(*node, TERM)]));
            }
        }
        let (committed, by) = self.committed;
        if is_new_leader && *length < committed {
            let words = format!(
                "{me} leads term {term} at line {line} with {length} entries, but {} had committed {committed}.",
                name(by)
            );
            broken[3] = Some((words, vec![(*node, LENGTH), (by, COMMIT)]));
        }
        broken[4] = self.see_entry(event, me);
        if commit > length {
            let words = format!("At line {line} {me} takes {commit} for committed and has {length} entries.");
            broken[5] = Some((words, vec![(*node, COMMIT), (*node, LENGTH)]));
        }
        if *commit > committed {
            self.committed = (*commit, *node);
        }
        for (breach, found) in self.breaches.iter_mut().zip(broken) {
            if let (None, Some((words, cells))) = (&breach, found) {
                *breach = Some(Breach { moment, words, cells });
            }
        }
    }

    /// The entry before those that a message brings: where it is committed, all must name the same term for it.
    fn see_entry(&mut self, event: &EtcdEvent, me: &str) -> Option<Proof> {
        let message = event.message.as_ref().filter(|message| message.kind == "MsgApp" && message.index > 0)?;
        // A leader that has thrown the entry away names no term.
        if message.log_term == 0 || message.index > event.commit || event.role != Role::Leader {
            return None;
        }
        let (index, term, line) = (message.index, message.log_term, event.line);
        let (first, since) = *self.entries.get_or_insert_with(index, || (term, line));
        let words = format!(
            "The committed entry {index} is of term {first} at line {since} and of term {term} for {me} at line {line}."
        );
        (first != term).then(|| (words, vec![(event.node, COMMIT)]))
    }

    /// All laws, with what was found.
    pub fn judged(self) -> Vec<Law> {
        let judged = LAWS.into_iter().zip(self.breaches);
        judged.map(|((id, title, help), breach)| Law { id, title, help, breach }).collect()
    }
}
