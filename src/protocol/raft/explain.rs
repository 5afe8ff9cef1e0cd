//! The words of Raft on a page: a sentence a note. Another language is one more such file.

use crate::collections::SortedSet;
use crate::node::{Answer, NodeId, Roster};

use super::members::membership::Membership;
use super::message::Message;
use super::note::Note;
use super::numbers::{Index, Term};
use super::script::{entry_word, write};

/// How many entries a message names before it counts the others.
const ENTRIES_NAMED_MAX: usize = 6;
/// How many nodes a sentence names before it counts them.
const NAMED_MAX: usize = 5;
/// How many members a sentence names before it counts the others.
const MEMBERS_NAMED_MAX: usize = 3;

/// A note as a sentence with the node as its subject.
pub fn explain(note: &Note, me: NodeId, roster: &Roster) -> String {
    let me = roster.name(me);
    let name = |node: &NodeId| roster.name(*node);
    match note {
        Note::Starts { term, entries } => format!("{me} starts in term {term} with {}.", entries_word(*entries)),
        Note::WaitsToBeAdded => format!("{me} is no member yet: it waits until a leader takes it in."),
        Note::AdoptsTerm { was, now } => format!("{me} moves from term {was} to term {now} (§5.1)."),
        Note::BecomesFollower { leader: Some(leader) } => format!("{me} becomes a follower of {}.", name(leader)),
        Note::BecomesFollower { leader: None } => format!("{me} becomes a follower."),
        Note::HearsNoLeader => format!("{me} has heard no leader for too long."),
        Note::MayNotStand => format!("{me} does not run for leader: it has no vote."),
        Note::VouchesForLeader => {
            format!("{me} does not run yet: it heard a leader that may have a lease (thesis §6.4.1).")
        }
        Note::TermsEnd => format!("{me} cannot run for leader: there is no higher term."),
        Note::AsksWhetherElected => format!("{me} asks the others whether they would elect it (PreVote)."),
        Note::StandsAgain => format!("{me} has not won in time and tries again."),
        Note::BecomesCandidate { term } => format!("{me} runs for leader in term {term} and votes for itself (§5.2)."),
        Note::BecomesLeader { term, votes } => match votes.as_slice() {
            [] => format!("{me} becomes leader of term {term}."),
            [_] => format!("{me} becomes leader of term {term}: no other vote is needed."),
            votes if votes.len() <= NAMED_MAX => {
                format!("{me} becomes leader of term {term} with the votes of {}.", names(votes, roster))
            }
            votes => format!("{me} becomes leader of term {term} with {} votes.", votes.len()),
        },
        Note::HeedsNoCandidate { candidate, leader: Some(leader) } => {
            format!("{me} ignores {}: it heard from leader {} lately.", name(candidate), name(leader))
        }
        Note::HeedsNoCandidate { candidate, leader: None } => {
            format!("{me} ignores {}: it heard from a leader lately.", name(candidate))
        }
        Note::Would { vote_for, is_granted: true } => format!("{me} would vote for {}.", name(vote_for)),
        Note::Would { vote_for, is_granted: false } => format!("{me} would not vote for {}.", name(vote_for)),
        Note::VotesFor(candidate) => format!("{me} votes for {}.", name(candidate)),
        Note::AlreadyVoted { candidate, voted_for: Some(voted_for) } => {
            format!("{me} refuses {}: it has voted for {} (§5.2).", name(candidate), name(voted_for))
        }
        Note::AlreadyVoted { candidate, voted_for: None } => format!("{me} refuses {}.", name(candidate)),
        Note::VotedForItself { candidate } => format!("{me} refuses {}: it has voted for itself.", name(candidate)),
        Note::RefusesLog { candidate, own, theirs } => refuses_log(me, name(candidate), *own, *theirs),
        Note::StaleCandidate { candidate, term, own } => {
            format!("{me} refuses {}: its term {term} is over, this is term {own} (§5.1).", name(candidate))
        }
        Note::GrantsAsLeader(candidate) => {
            format!("{me} led, and votes for {} without a look at its log.", name(candidate))
        }
        Note::YieldsSilently(candidate) => format!("{me} yields to {} and does not answer.", name(candidate)),
        Note::CountsVote { voter, granted: true } => format!("{me} gets a yes from {}.", name(voter)),
        Note::CountsVote { voter, granted: false } => format!("{me} gets a no from {}.", name(voter)),
        Note::VoteIsLate { voter, .. } => {
            format!("{}’s vote comes too late; the election of {me} is over.", name(voter))
        }
        Note::VoteOfStranger(voter) => {
            format!("{me} does not count the vote of {}: it is no voting member.", name(voter))
        }
        Note::VoteOfOtherTerm { voter, term } => {
            format!("{me} does not count the vote of {}: it was for term {term}.", name(voter))
        }
        Note::LosesQuorum => format!("{me} has lost touch with a majority and steps down (CheckQuorum)."),
        Note::HandsOver(to) => format!("{me} starts handing over to {}.", name(to)),
        Note::TellsToStand(to) => format!("{me} tells {} to run for leader now: it has the whole log.", name(to)),
        Note::TransferFails(to) => format!("{me} goes on leading: {} did not take over in time.", name(to)),
        Note::StandsFor(from) => format!("{me} runs for leader at once: its leader {} told it to.", name(from)),
        Note::DoesNotStandFor(from) => format!("{me} does not run for leader when {} tells it to.", name(from)),
        Note::DoesNotHandOver(to) => format!("{me} does not hand over to {}: the rule is off.", name(to)),
        Note::WaitsForTransfer(to) => format!("{me} takes no writes while it hands over to {}.", name(to)),
        Note::Replicates(count) => format!("{me} sends to its {}.", followers_word(*count)),
        Note::HearsLeader { leader, entries: 0, .. } => format!("{me} hears from leader {}.", name(leader)),
        Note::HearsLeader { leader, entries, last } => {
            format!("{me} stores {} from {}; its log now ends at {last}.", entries_word(*entries as u64), name(leader))
        }
        Note::IgnoresLeader { leader, term, own } if term < own => {
            format!("{me} does not follow {}: its term {term} is over, this is term {own} (§5.1).", name(leader))
        }
        Note::IgnoresLeader { leader, .. } => format!("{me} does not follow {}.", name(leader)),
        Note::RefusesCommit { leader, own, theirs } => {
            format!("{me} refuses {}: it committed {theirs} and {me} knows of {own}.", name(leader))
        }
        Note::DoesNotFit { leader, prev, last } if prev > last => {
            format!(
                "{me} cannot add the entries of {}: they follow entry {prev}, its log ends at {last}.",
                name(leader)
            )
        }
        Note::DoesNotFit { leader, prev, .. } => {
            format!("{me} cannot add the entries of {}: its entry {prev} is from another term (§5.3).", name(leader))
        }
        Note::BadEntries(from) => format!("{me} ignores entries of {}: no log can have them.", name(from)),
        Note::Removes { count, behind, is_conflict: true } => {
            format!("{me} removes {} after entry {behind}: the leader’s differ (§5.3).", entries_word(*count))
        }
        Note::Removes { count, behind, is_conflict: false } => {
            format!("{me} drops {} after entry {behind} and copies the leader’s log.", entries_word(*count))
        }
        Note::Acknowledged { by, index } => format!("{me} learns that {} has its log up to {index}.", name(by)),
        Note::HasLost { follower, had } => {
            format!("{me} starts over with {}: it had the log up to {had} and has lost entries.", name(follower))
        }
        Note::IsRefused { by, next } => format!("{} refused; {me} tries again from entry {next}.", name(by)),
        Note::AnswerIsLate(from) => format!("{}’s answer to {me} comes too late.", name(from)),
        Note::BadAnswer(from) => format!("{me} ignores an answer from {} to something it never sent.", name(from)),
        Note::Commits(index) => format!("{me} commits entry {index}: a majority has stored it."),
        Note::LearnsCommit(index) => format!("{me} learns that entries up to {index} are committed."),
        Note::TakesNoSnapshot => format!("{me} takes no snapshot: the rule is off."),
        Note::TakesSnapshot { last, first } => {
            format!("{me} takes a snapshot up to {last}: its log begins with {first} now (§7).")
        }
        Note::SendsNoSnapshot(to) => format!("{me} has cut off what {} lacks, and sends no snapshot.", name(to)),
        Note::SendsSnapshot { to, last, offset: 0 } => {
            format!("{me} sends {} its snapshot up to {last}: what it lacks is cut off (§7).", name(to))
        }
        Note::SendsSnapshot { to, last, offset } => {
            format!("{me} sends {} the snapshot up to {last} from part {} on.", name(to), offset + 1)
        }
        Note::SnapshotIsOld { leader, last } => {
            format!("{me} needs no snapshot of {}: it has all up to {last}.", name(leader))
        }
        Note::BadSnapshot(from) => format!("{me} ignores a snapshot of {}: it cannot be one.", name(from)),
        Note::PieceIsLate(from) => format!("{me} ignores a piece of {}: a later snapshot is on its way.", name(from)),
        Note::PieceDoesNotFit { leader, offset, received } => {
            format!("{me} ignores a piece of {}: it begins behind part {offset}, not {received}.", name(leader))
        }
        Note::TakesPiece { leader, received, last } => {
            format!("{me} has {} of the snapshot of {} up to {last}.", parts_word(*received), name(leader))
        }
        Note::InstallsSnapshot { leader, last } => {
            format!("{me} installs the snapshot of {}: all up to {last} is done (§7).", name(leader))
        }
        Note::HasSnapshot { follower, last } => format!("{me} learns that {} has all up to {last}.", name(follower)),
        Note::HasPieces { follower, received } => {
            format!("{me} learns that {} has {} of the snapshot.", name(follower), parts_word(*received))
        }
        Note::DoesNotChange(change_error) => format!("{me} does not change the members: {}.", change_error.words()),
        Note::ChangesMembers(members) => changes_members(me, members, roster),
        Note::IsRemoved => format!("{me} steps down: it does not vote any more, and that is committed (§6)."),
        Note::Appends { index, term } => format!("{me} appends entry {index} in term {term}."),
        Note::WriteVanishes => format!("{me} leads but keeps no log, so the write is lost."),
        Note::HandsOn(leader) => format!("{me} forwards the request to leader {}.", name(leader)),
        Note::DropsRequest { leader: Some(leader) } => {
            format!("{me} drops the request: it does not lead, {} does.", name(leader))
        }
        Note::DropsRequest { leader: None } => format!("{me} drops the request: it knows of no leader."),
        Note::BringsAnswer { leader } => format!("{me} passes {}’s answer to its client.", name(leader)),
        Note::GetsNoAnswer => format!("{me} has waited too long for a leader’s answer and tells its client so."),
        Note::GivesUpPending => {
            format!("{me} tells its waiting clients that the outcome of their requests is unknown.")
        }
        Note::CountsOldAck(from) => {
            format!("{me} counts {}’s old acknowledgement for a duplicated read and all reads before it.", name(from))
        }
        Note::HasLease { key } => format!("{me} reads {key} at once: a majority heard it lately (thesis §6.4.1)."),
        Note::LeaseEnds { round } => format!("{me} sent round {round} so long ago that it vouches for nothing."),
        Note::ConfirmsRead { key } => format!("{me} asks a majority whether it still leads before it reads {key}."),
        Note::Reads { key } => format!("{me} reads {key}."),
        Note::BadRequest => format!("{me} refuses what a client asks: it cannot be carried out."),
        Note::NoSuchNode => format!("{me} ignores a message of a node that there never was."),
        Note::NoTerm(from) => format!("{me} ignores a message of {}: no term is that high.", name(from)),
        Note::HasNoConnections => format!("{me} has no use for connections."),
        Note::NobodyDecides { leader: None } => "Nobody leads, so nothing can be committed.".to_owned(),
        Note::NobodyDecides { leader: Some(leader) } => {
            format!("{} leads without a majority of the voters, so nothing can be committed.", name(leader))
        }
        Note::NothingCommitted { index } => format!("Nobody has committed entry {index} yet."),
        Note::StillHandsOver { leader, to } => {
            format!("{} refuses writes until {} has taken its place.", name(leader), name(to))
        }
        Note::BothLed { one, other, term } => format!("{} and {} both led in term {term}.", name(one), name(other)),
        Note::LeaderRemoved { leader, behind } => {
            format!("{} removed entries of its own log behind {behind} while it led.", name(leader))
        }
        Note::LogsPart { one, other, index, term } => {
            format!("{} and {} had entry {index} of term {term}, and different logs up to it.", name(one), name(other))
        }
        Note::LacksCommitted { leader, term, index, committed_in } => {
            format!("{} led in term {term} without entry {index}, committed in term {committed_in}.", name(leader))
        }
        Note::AppliedOther { node, index } => {
            format!("{} applied another entry {index} than was applied before.", name(node))
        }
        Note::Unexplained { node, request, result } => {
            format!(
                "{}’s answer to “{}” is out of date: no order of the requests makes “{result}” right.",
                name(node),
                write(request, roster)
            )
        }
        Note::RefusalTookEffect { node, request } => {
            format!(
                "{} refused “{}”, but an earlier answer shows that it took effect.",
                name(node),
                write(request, roster)
            )
        }
        Note::TooManyOrders { key } => {
            format!("So many requests about {key} were open at once that they fit too many orders.")
        }
    }
}

fn names(nodes: &[NodeId], roster: &Roster) -> String {
    let names: Vec<&str> = nodes.iter().map(|node| roster.name(*node)).collect();
    match names.split_last() {
        Some((last, others)) if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        _ => names.concat(),
    }
}

fn refuses_log(me: &str, candidate: &str, own: (Term, Index), theirs: (Term, Index)) -> String {
    if own.0 == theirs.0 {
        format!("{me} refuses {candidate}: that log ends at {}, its own at {} (§5.4.1).", theirs.1, own.1)
    } else {
        format!(
            "{me} refuses {candidate}: that log’s last entry is from term {}, its own from {} (§5.4.1).",
            theirs.0, own.0
        )
    }
}

fn changes_members(me: &str, members: &Membership, roster: &Roster) -> String {
    let names = |nodes: &SortedSet<NodeId>| {
        let named: Vec<&str> = nodes.iter().take(MEMBERS_NAMED_MAX).map(|node| roster.name(*node)).collect();
        let more = nodes.len().saturating_sub(MEMBERS_NAMED_MAX);
        if more == 0 { named.join(", ") } else { format!("{} and {more} more", named.join(", ")) }
    };
    let voters = names(&members.voters);
    if members.is_joint() {
        format!("{me} proposes new members, with a majority both of {} and of {voters} (§6).", names(&members.outgoing))
    } else if members.learners.is_empty() {
        format!("{me} proposes new members: {voters} (§6).")
    } else {
        let learn = if members.learners.len() == 1 { "learns" } else { "learn" };
        format!("{me} proposes new members: {voters}, while {} {learn} (thesis §4.2.1).", names(&members.learners))
    }
}

fn entries_word(count: u64) -> String {
    match count {
        0 => "no entries".to_owned(),
        1 => "1 entry".to_owned(),
        _ => format!("{count} entries"),
    }
}

fn parts_word(count: u32) -> String {
    if count == 1 { "1 part".to_owned() } else { format!("{count} parts") }
}

fn followers_word(count: usize) -> String {
    if count == 1 { "one follower".to_owned() } else { format!("{count} followers") }
}

/// A word or two for a message's arrow.
pub fn label(message: &Message) -> String {
    const LABEL_BYTES_MAX: usize = 10;
    let word = match message {
        Message::RequestVote(request) if request.is_pre_vote => "pre-vote?",
        Message::RequestVote(_) => "vote?",
        Message::RequestVoteResponse(response) if response.vote_granted => "✓ yes",
        Message::RequestVoteResponse(_) => "✕ no",
        Message::AppendEntries(message) => {
            let index = |count: usize| message.prev_log_index.saturating_add(count as u64);
            match message.entries.len() {
                0 => "heartbeat",
                1 => {
                    let label = crate::appearance::entry_label(&message.entries[0]);
                    return if label.len() <= LABEL_BYTES_MAX { label } else { format!("entry {}", index(1)) };
                }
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

/// What a message says beyond its kind.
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
            let words: Vec<String> = message.entries.iter().take(ENTRIES_NAMED_MAX).map(entry_word).collect();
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
            format!("✓ term {}, has all up to {}", response.term, response.match_index)
        }
        Message::AppendEntriesResponse(response) => {
            let (term, prev, last) = (response.term, response.prev_log_index, response.match_index);
            format!("✗ term {term}, nothing fits after entry {prev}; log ends at {last}")
        }
        Message::InstallSnapshot(snapshot) => {
            let (first, count) = (snapshot.offset, snapshot.parts.len());
            let end = if snapshot.done { ", the last" } else { "" };
            format!("all up to {}: {count} parts from {first} on{end}", snapshot.last_included_index)
        }
        Message::InstallSnapshotResponse(response) => {
            format!("all up to {}: has {} parts", response.last_included_index, response.received)
        }
        Message::TimeoutNow { term } => format!("run for leader now, after term {term}"),
        Message::ClientRequest { request, .. } => write(request, roster),
        Message::ClientResponse { answer: Answer::Done(result), .. } => format!("done: {result}"),
        Message::ClientResponse { answer, .. } => answer.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::message::AppendEntriesResponse;
    use consensus_lab_testing::bench::{roster, rules_without};

    const OTHER: NodeId = NodeId(1);

    /// What is said of the first node, which is called n0.
    fn assert_said(note: Note, words: &str) {
        assert_eq!(explain(&note, NodeId(0), &roster(9)), words);
    }

    #[test]
    fn a_sentence_says_what_is_wrong_with_a_leader_or_its_entries() {
        let ignores = |term| Note::IgnoresLeader { leader: OTHER, term, own: 2 };
        assert_said(ignores(1), "n0 does not follow n1: its term 1 is over, this is term 2 (§5.1).");
        assert_said(ignores(2), "n0 does not follow n1.");
        let fits_not = |prev| Note::DoesNotFit { leader: OTHER, prev, last: 4 };
        assert_said(fits_not(5), "n0 cannot add the entries of n1: they follow entry 5, its log ends at 4.");
        assert_said(fits_not(4), "n0 cannot add the entries of n1: its entry 4 is from another term (§5.3).");
    }

    #[test]
    fn a_few_votes_are_named_and_many_are_counted() {
        let wins = |votes: u16| Note::BecomesLeader { term: 1, votes: (0..votes).map(NodeId).collect() };
        assert_said(wins(2), "n0 becomes leader of term 1 with the votes of n0 and n1.");
        assert_said(wins(5), "n0 becomes leader of term 1 with the votes of n0, n1, n2, n3 and n4.");
        assert_said(wins(6), "n0 becomes leader of term 1 with 6 votes.");
        assert_eq!(names(&[OTHER], &roster(9)), "n1");
    }

    #[test]
    fn a_node_starts_with_as_many_entries_as_it_has() {
        for (entries, words) in [(0, "no entries"), (1, "1 entry"), (2, "2 entries")] {
            assert_said(Note::Starts { term: 3, entries }, &format!("n0 starts in term 3 with {words}."));
        }
    }

    #[test]
    fn an_answer_to_entries_tells_where_the_logs_agree_or_part() {
        let answer = |success| {
            let response =
                AppendEntriesResponse { term: 2, success, prev_log_index: 3, match_index: 4, conflict: None, round: 1 };
            describe(&Message::AppendEntriesResponse(response), &roster(9))
        };
        assert_eq!(answer(true), "✓ term 2, has all up to 4");
        assert_eq!(answer(false), "✗ term 2, nothing fits after entry 3; log ends at 4");
    }

    #[test]
    fn only_waits_that_are_too_short_for_an_answer_or_a_heartbeat_hinder() {
        let params = Params { no_leader_ms: 1_000, election_ms: 500, spread_ms: 100, ..Params::default() };
        let count = |rules: &Rules, answer_ms, heartbeat_ms| {
            let params = Params { heartbeat_ms, ..params.clone() };
            hindrances(rules, &params, Pace { answer_ms, nodes: 3 }).len()
        };
        let rules = Rules::default();
        assert_eq!([count(&rules, 600, 1_100), count(&rules, 601, 1_100), count(&rules, 600, 1_101)], [0, 1, 1]);
        // A leader waits twice for the answers of a majority.
        assert_eq!([count(&rules, 2_000, 1_100), count(&rules, 2_001, 1_100)], [1, 2]);
        assert_eq!(count(&rules_without(&["election_retry"]), 601, 1_100), 0, "its candidates wait for ever");
    }
}
