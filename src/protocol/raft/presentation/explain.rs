//! Labels and descriptions of Raft's messages. The text for notes is in `narration`.

use crate::node::{Answer, Roster};

use super::script::{format_command, write};
use crate::message::Message;

/// Maximum number of entries that a description lists; the rest are counted.
const ENTRIES_NAMED_MAX: usize = 6;

/// A short label for a message's arrow.
pub fn label(message: &Message) -> String {
    const LABEL_BYTES_MAX: usize = 10;
    let word = match message {
        Message::RequestVote(request) if request.is_pre_vote => "pre-vote?",
        Message::RequestVote(_) => "vote?",
        Message::RequestVoteResponse(response) if response.vote_granted => "✓ yes",
        Message::RequestVoteResponse(_) => "✕ no",
        Message::AppendEntries(message) => {
            let index = |count: usize| message.prev_log_index.saturating_add(count as u64);
            let mut listed = String::new();
            for entry in message.entries.iter().take(LABEL_BYTES_MAX) {
                listed += if listed.is_empty() { "" } else { " " };
                listed += &crate::presentation::appearance::entry_label(entry);
            }
            match message.entries.len() {
                0 => "heartbeat",
                _ if listed.len() <= LABEL_BYTES_MAX => return listed,
                1 => return format!("entry {}", index(1)),
                count => return format!("entries {}–{}", index(1), index(count)),
            }
        }
        Message::AppendEntriesResponse(response) if !response.success => "✕ rejected",
        Message::AppendEntriesResponse(_) | Message::InstallSnapshotResponse(_) => "✓ ok",
        Message::InstallSnapshot(_) => "snapshot",
        Message::TimeoutNow { .. } => "take over",
        Message::ClientRequest { .. } => "request",
        Message::ClientResponse { .. } => "answer",
    };
    word.to_owned()
}

/// Describes a message's contents.
pub fn describe(message: &Message, roster: &Roster) -> String {
    match message {
        Message::RequestVote(request) => {
            let (term, last_term, last) = (request.term, request.last_log_term, request.last_log_index);
            format!("term {term}, log ends at {last} in term {last_term}")
        }
        Message::RequestVoteResponse(response) => {
            format!("{} in term {}", if response.vote_granted { "✓ yes" } else { "✗ no" }, response.term)
        }
        Message::AppendEntries(message) => {
            let words: Vec<String> =
                message.entries.iter().take(ENTRIES_NAMED_MAX).map(|entry| format_command(&entry.command)).collect();
            let more = message.entries.len().saturating_sub(ENTRIES_NAMED_MAX);
            let entries = match (message.entries.is_empty(), more) {
                (true, _) => "no entries".to_owned(),
                (false, 0) => words.join(" "),
                (false, _) => format!("{} and {more} more", words.join(" ")),
            };
            let (term, prev, commit) = (message.term, message.prev_log_index, message.leader_commit);
            format!("term {term}, after entry {prev}: {entries}; committed {commit}")
        }
        Message::AppendEntriesResponse(response) if response.success => {
            format!("✓ term {}, log matches up to {}", response.term, response.match_index)
        }
        Message::AppendEntriesResponse(response) => {
            let (term, prev, last) = (response.term, response.prev_log_index, response.match_index);
            format!("✗ term {term}, no match at entry {prev}; log ends at {last}")
        }
        Message::InstallSnapshot(snapshot) => {
            let (first, count) = (snapshot.offset, snapshot.parts.len());
            let end = if snapshot.done { ", final chunk" } else { "" };
            format!("snapshot up to entry {}: {count} parts at offset {first}{end}", snapshot.last_included_index)
        }
        Message::InstallSnapshotResponse(response) => {
            format!("snapshot up to entry {}: received {} parts", response.last_included_index, response.received)
        }
        Message::TimeoutNow { term } => format!("start an election now; current term {term}"),
        Message::ClientRequest { request, .. } => write(request, roster),
        Message::ClientResponse { answer: Answer::Done(result), .. } => format!("done: {result}"),
        Message::ClientResponse { answer, .. } => answer.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::message::AppendEntriesResponse;
    use crate::node::NodeId;
    use crate::note::Note;
    use crate::view::{Describe, Pace};
    use crate::{Params, Raft, Rules};
    use consensus_lab_testing::bench::{roster, rules_without};

    const OTHER: NodeId = NodeId(1);

    /// Asserts the sentence for a note of the first node, n0.
    fn assert_sentence(note: Note, words: &str) {
        assert_eq!(
            crate::presentation::narration::narrate(&note, None, &roster(9)).sentence(NodeId(0), &roster(9)),
            words
        );
    }

    #[test]
    fn a_rejection_names_its_reason() {
        let ignores = |term| Note::IgnoresLeader { leader: OTHER, term, own: 2 };
        assert_sentence(ignores(1), "n0 rejects n1 as leader: term 1 is older than its own term 2 (§5.1).");
        assert_sentence(ignores(2), "n0 rejects n1 as leader.");
        let mismatch = |prev| Note::DoesNotFit { leader: OTHER, prev, last: 4 };
        assert_sentence(mismatch(5), "n0 rejects entries from n1: its log ends at index 4, short of index 5 (§5.3).");
        assert_sentence(mismatch(4), "n0 rejects entries from n1: the logs conflict at index 4 (§5.3).");
    }

    #[test]
    fn a_few_votes_are_named_and_many_are_counted() {
        let wins = |votes: u16| Note::BecomesLeader { term: 1, votes: (0..votes).map(NodeId).collect() };
        assert_sentence(wins(2), "n0 becomes leader of term 1: it has the votes of n0 and n1.");
        assert_sentence(wins(5), "n0 becomes leader of term 1: it has the votes of n0, n1, n2, n3 and n4.");
        assert_sentence(wins(6), "n0 becomes leader of term 1: it has 6 votes.");
    }

    #[test]
    fn the_start_note_says_where_the_log_ends() {
        for (entries, words) in [(0, "an empty log"), (2, "a log up to index 2")] {
            assert_sentence(Note::Starts { term: 3, entries }, &format!("n0 starts in term 3 with {words}."));
        }
    }

    #[test]
    fn an_append_entries_response_shows_where_the_logs_match_or_conflict() {
        let answer = |success| {
            let response =
                AppendEntriesResponse { term: 2, success, prev_log_index: 3, match_index: 4, conflict: None, round: 1 };
            describe(&Message::AppendEntriesResponse(response), &roster(9))
        };
        assert_eq!(answer(true), "✓ term 2, log matches up to 4");
        assert_eq!(answer(false), "✗ term 2, no match at entry 3; log ends at 4");
    }

    #[test]
    fn warns_only_about_timeouts_shorter_than_a_round_trip_or_heartbeat() {
        let params = Params { no_leader_ms: 1_000, election_ms: 500, spread_ms: 100, ..Params::default() };
        let count = |rules: &Rules, answer_ms, heartbeat_ms| {
            let params = Params { heartbeat_ms, ..params.clone() };
            (Raft::DESCRIPTION.warnings)(rules, &params, &Pace { answer_ms, nodes: 3 }.into()).len()
        };
        let rules = Rules::default();
        // Nine timeouts in ten are over by 590 ms, and all by 600 ms.
        assert_eq!([590, 591, 601].map(|answer_ms| count(&rules, answer_ms, 1_100)), [0, 1, 1]);
        assert_eq!(count(&rules, 590, 1_101), 1);
        // A leader steps down only after two quorum checks.
        assert_eq!([count(&rules, 2_000, 1_100), count(&rules, 2_001, 1_100)], [1, 2]);
        assert_eq!(count(&rules_without(&["election_retry"]), 601, 1_100), 0, "candidates never time out");
    }
}
