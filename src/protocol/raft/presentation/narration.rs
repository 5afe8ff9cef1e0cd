//! Narration of Raft's notes: the importance and phrase of each. See [`say`] for the template syntax.

use super::script::{format_command, write};
use crate::Request;
use crate::members::membership::Membership;
use crate::node::{Importance, NodeId, Roster};
use crate::note::Note;
use crate::numbers::Index;
use crate::state::{Role, State};
use crate::storage::entry::Command;
use crate::view::{Missed, Phrase, count_of, say};

/// More voters than this are counted, not named.
const VOTERS_NAMED_MAX: usize = 5;
/// More entries than this are counted, not named.
const ENTRIES_NAMED_MAX: u64 = 3;
/// Without some rules, a leader has won no election, or not the latest.
const ACCEPTS_LEADER: &str = "@ ~accept $0 as leader. $0 ^have announced that it ^lead";

/// How much a note matters to a reader.
pub fn importance(note: &Note) -> Importance {
    match note {
        Note::BecomesLeader { .. }
        | Note::LosesQuorum
        | Note::Overwrites { .. }
        | Note::Removes { .. }
        | Note::Commits(_)
        | Note::InstallsSnapshot { .. }
        | Note::IsRemoved => Importance::Major,
        Note::BecomesFollower { .. }
        | Note::AsksWhetherElected
        | Note::BecomesCandidate { .. }
        | Note::TermsEnd
        | Note::HeedsNoCandidate { .. }
        | Note::Would { is_granted: false, .. }
        | Note::AlreadyVoted { .. }
        | Note::VotedForItself { .. }
        | Note::RefusesLog { .. }
        | Note::StaleCandidate { .. }
        | Note::GrantsAsLeader(_)
        | Note::HandsOver(_)
        | Note::TransferFails(_)
        | Note::HasLost { .. }
        | Note::TakesSnapshot { .. }
        | Note::ChangesMembers(_)
        | Note::Appends { .. }
        | Note::WriteVanishes => Importance::Key,
        Note::Replicates(_) | Note::LearnsCommit(_) => Importance::Routine,
        Note::AdoptsTerm { .. }
        | Note::CountsVote { .. }
        | Note::VoteIsLate { .. }
        | Note::HearsLeader { entries: 0, .. }
        | Note::HasEntries(_)
        | Note::Acknowledged { .. }
        | Note::AnswerIsLate(_)
        | Note::BringsAnswer { .. }
        | Note::LeaseEnds { .. }
        | Note::HasSnapshot { .. }
        | Note::HasPieces { .. }
        | Note::HasNoConnections => Importance::Trivial,
        _ => Importance::Detail,
    }
}

/// The phrase for a note. With the node's state after the step, it names the entries that the note is about,
/// and tells apart the cases that share a note. It does not see the rules, so a phrase must be true under all of them.
pub fn narrate(note: &Note, state: Option<&State>, roster: &Roster) -> Phrase {
    let name_at = |index: Index| {
        let entry = state?.log.get(index)?;
        Some(command(&entry.command))
    };
    let entry = |index: Index| name_at(index).unwrap_or_else(|| "the entry".to_owned());
    let voters = state.map(State::membership).filter(|it| !it.is_joint()).map_or(0, |it| it.voters.len());
    let is_noop = |index| state.and_then(|state| state.log.get(index)).is_some_and(|it| it.command == Command::Noop);
    let role = state.map(|state| state.role);
    // The granted PreVote that starts an election is not among that election's votes.
    let is_pre_vote = |voter| {
        role == Some(Role::PreCandidate)
            || state.is_some_and(|state| state.role == Role::Candidate && !state.votes.contains_key(voter))
    };
    // A node may refuse a candidate in one term and vote for it in the next.
    let in_term = || match state.map(|state| state.current_term) {
        Some(term @ 1..) => format!(" in term {term}"),
        _ => String::new(),
    };
    match note {
        Note::Starts { term, entries: 0 } => say("@ ~start in term $0 with an empty log", &[term]),
        Note::Starts { term, entries } => say("@ ~start in term $0 with a log up to index $1", &[term, entries])
            .plainly(if *term == 0 { "@ ~read ~its log back from disk" } else { "@ ~read ~its term and ~its log back from disk" }),
        Note::WaitsToBeAdded => say("@ ~wait to be added to the cluster", &[]),

        Note::AdoptsTerm { was, now } => say("@ ~move from term $0 to term $1", &[was, now]).source("§5.1"),
        Note::BecomesFollower { leader: Some(leader) } => say("@ ~step down to follow $0", &[leader])
            .plainly(ACCEPTS_LEADER)
            .label("@ ~follow $0"),
        Note::BecomesFollower { leader: None } => match state {
            Some(State { leader: Some(leader), current_term, .. }) => {
                say("@ ~step down in term $1", &[leader, current_term])
                    .plainly(ACCEPTS_LEADER)
                    .label("@ ~follow $0")
            }
            Some(state) => say("@ ~step down in term $0", &[&state.current_term])
                .plainly("@ ~become follower~s in term $0")
                .cumulative()
                .label("now follower"),
            None => say("@ ~step down", &[]).plainly("@ ~become follower~s").label("now follower"),
        },
        Note::HearsNoLeader => say("@ ~time out waiting for a leader", &[])
            .plainly("@ ~hear no heartbeat")
            .missing(Missed::Leader)
            .trigger(),
        Note::MayNotStand => say("@ ~do not start an election: only voting members may", &[]),
        Note::VouchesForLeader => {
            say("@ ~postpone the election: the last leader may still hold a lease", &[]).source("thesis §6.4.1")
        }
        Note::TermsEnd => say("@ ~fail to start an election: there ^be no higher term", &[]).label("no term left"),
        Note::AsksWhetherElected => {
            say("@ ~start a PreVote. ~it ~ask for support before raising the term", &[]).label("@ ~start PreVote")
        }
        Note::StandsAgain => say("@ ~time out without a majority", &[])
            .plainly("@ ~get too few votes last time")
            .missing(Missed::Anyone)
            .trigger(),
        Note::BecomesCandidate { term } => {
            say("@ ~start an election for term $0. ~it ~vote for ~itself and ~ask the others for votes", &[term])
                .plainly("@ ~start an election for term $0. ~it ~ask the others for votes, and ~need a majority")
                .source("§5.2")
                .label("election, term $0")
                .cumulative()
        }
        Note::BecomesLeader { term, votes } => match votes.len() {
            0 => say("@ ~become leader of term $0", &[term]),
            1 => say("@ ~become leader of term $0: ~it ~need no other vote", &[term]),
            2..=VOTERS_NAMED_MAX if voters >= votes.len() => {
                say("@ ~become leader of term $0: ~it ~have the votes of $1", &[term, votes, &votes.len()])
                    .plainly(match state.and_then(|state| state.log.get(state.log.last_index())) {
                        Some(last) if last.command == Command::Noop && last.term == *term => "@ ~become leader of term $0. @ ~have the $2 votes needed, from $1. @ ~log an empty first entry (no-op)",
                        _ => "@ ~become leader of term $0. @ ~have the $2 votes needed, from $1",
                    })
            }
            2..=VOTERS_NAMED_MAX => say("@ ~become leader of term $0: ~it ~have the votes of $1", &[term, votes]),
            count => say("@ ~become leader of term $0: ~it ~have $1 votes", &[term, &count]),
        }
        .label("@ ~lead")
        .cumulative(),
        Note::HeedsNoCandidate { candidate, leader: Some(leader) } => {
            refusal(say("@ ~ignore the vote request from $0: ~it ~have recently heard from $1", &[candidate, leader]))
        }
        Note::HeedsNoCandidate { candidate, leader: None } => refusal(match role {
            Some(Role::Leader) => say("@ ~ignore the vote request from $0: ~it still ~lead", &[candidate]),
            _ => say("@ ~ignore the vote request from $0: a leader may still be active", &[candidate]),
        }),
        Note::Would { vote_for, is_granted: true } => say("@ ~grant a PreVote to $0", &[vote_for]),
        Note::Would { vote_for, is_granted: false } => {
            say("@ ~refuse a PreVote to $0: the candidate’s term or log ^be behind", &[vote_for])
                .label("PreVote refused")
        }
        Note::VotesFor(candidate) => match state.map(|state| state.current_term) {
            Some(term @ 1..) => say("@ ~vote for $0 in term $1", &[candidate, &term]).plainly("@ ~vote for $0"),
            _ => say("@ ~vote for $0", &[candidate]),
        }
        .cumulative(),
        Note::AlreadyVoted { candidate, voted_for: Some(other) } => {
            refusal(say("@ ~refuse to vote for $0$2: ~it ~have already voted for $1", &[candidate, other, &in_term()]).aside())
                .source("§5.2")
        }
        // A leader that was not elected has cast no vote.
        Note::VotedForItself { candidate } => refusal(
            say("@ ~refuse to vote for $0$1: ~it ~keep ~its vote~s for ~itself", &[candidate, &in_term()]).aside(),
        ),
        Note::AlreadyVoted { candidate, voted_for: None } | Note::StaleCandidate { candidate, own: 0, .. } => {
            refusal(say("@ ~refuse to vote for $0$1", &[candidate, &in_term()]))
        }
        // Without `log_term_vote`, a shorter log is refused even if it ends in a later term.
        Note::RefusesLog { candidate, own, theirs } => refusal(if own.0 <= theirs.0 {
            say(
                "@ ~refuse to vote for $0$3: the candidate’s log ^be shorter. it ^end at index $1, not $2",
                &[candidate, &theirs.1, &own.1, &in_term()],
            )
        } else {
            say(
                "@ ~refuse to vote for $0$3: the candidate’s log ^be older. it ^end in term $1, the voter’s in term $2",
                &[candidate, &theirs.0, &own.0, &in_term()],
            )
        })
        .source("§5.4.1"),
        Note::StaleCandidate { candidate, term, own } => refusal(say(
            "@ ~refuse to vote for $0 in term $1: that term ^be stale. ~it ~be in term $2",
            &[candidate, term, own],
        ))
        .source("§5.1"),
        Note::GrantsAsLeader(candidate) => {
            say("@ ~vote for $0 without comparing logs", &[candidate]).label("unchecked vote")
        }
        Note::YieldsSilently(candidate) => say("@ ~yield to $0 without replying", &[candidate]),
        Note::CountsVote { voter, granted: true } if is_pre_vote(voter) => {
            say("@ ~be granted a PreVote by $0", &[voter])
        }
        Note::CountsVote { voter, granted: true } => say("@ ~receive a vote from $0", &[voter]),
        Note::CountsVote { voter, granted: false } => say("@ ~receive a refusal from $0", &[voter]),
        Note::VoteIsLate { voter, .. } => say("@ ~ignore a late vote response from $0", &[voter]),
        Note::VoteOfStranger(voter) => say("@ ~ignore a vote response from $0: only voting members *count", &[voter]),
        Note::VoteOfOtherTerm { voter, term } => {
            say("@ ~ignore a vote response from $0: it ^be for term $1", &[voter, term])
        }
        Note::LosesQuorum => say("@ ~give up leadership: ~it ~have lost contact with a majority", &[])
            .missing(Missed::Anyone)
            .source("CheckQuorum")
            .label("@ ~step down"),
        Note::HandsOver(to) => say("@ ~start to transfer leadership to $0", &[to]).label("transfer to $0"),
        Note::TellsToStand(to) => say("@ ~tell $0 to start an election: $0 ^have the whole log", &[to]),
        Note::TransferFails(to) => {
            say("@ ~abort the transfer to $0: it ^have timed out", &[to]).label("transfer aborted")
        }
        Note::StandsFor(from) => say("@ ~receive TimeoutNow from $0", &[from]),
        Note::DoesNotStandFor(from) => say("@ ~ignore TimeoutNow from $0", &[from]),
        Note::DoesNotHandOver(to) => say("@ ~do not transfer leadership to $0: a required rule ^be off", &[to]),
        Note::WaitsForTransfer(to) => say("@ ~accept no writes: ~it ~be transferring leadership to $0", &[to]),

        Note::Replicates(0) => say("@ ~have nobody to send heartbeats to", &[]),
        Note::Replicates(_) => say("@ ~send heartbeats", &[]).plainly("@ ~send heartbeats"),
        Note::HasEntries(leader) => say("@ already ~have the entries from $0", &[leader]),
        Note::HearsLeader { leader, entries: 0, .. } => say("@ ~receive a heartbeat from $0", &[leader]),
        Note::HearsLeader { leader, entries, last } => {
            let count = *entries as u64;
            let indexes = (0..count).rev().map(|back| last.saturating_sub(back));
            let names = (count <= ENTRIES_NAMED_MAX).then(|| indexes.map(name_at).collect::<Option<Vec<String>>>());
            match names.flatten().filter(|names| (1..names.len()).all(|at| !names[..at].contains(&names[at]))) {
                Some(names) if names.len() == 1 && is_noop(*last) => say("@ ~store $0 from $1", &[&names, leader])
                    .plainly("@ ~copy the no-op from $1. a no-op ^be the empty entry with which a leader ^begin its term"),
                Some(names) => say("@ ~store $0 from $1", &[&names, leader]).plainly("@ ~copy $0 from $1"),
                None => say("@ ~store entries up to index $0 from $1", &[last, leader])
                    .plainly("@ ~copy the missing entries from $1")
                    .cumulative(),
            }
        }
        Note::IgnoresLeader { leader, term, own } if term < own => {
            say("@ ~reject $0 as leader: term $1 ^be older than ~its own term $2", &[leader, term, own]).source("§5.1")
        }
        Note::IgnoresLeader { leader, .. } => say("@ ~reject $0 as leader", &[leader]),
        Note::RefusesCommit { leader, own, theirs } => {
            say("@ ~reject $0 as leader: the leader’s commit index ^be $1, not $2", &[leader, theirs, own])
        }
        Note::DoesNotFit { leader, prev, last } if prev > last => {
            say("@ ~reject entries from $0: ~its log~s ~end at index $2, short of index $1", &[leader, prev, last])
                .plainly("@ ~tell $0 that ~its log~s ~be behind")
                .source("§5.3")
                .cumulative()
        }
        Note::DoesNotFit { leader, prev, .. } => {
            say("@ ~reject entries from $0: the logs *conflict at index $1", &[leader, prev])
                .plainly("@ ~tell $0 that their logs *differ")
                .source("§5.3")
                .cumulative()
        }
        Note::BadEntries(from) => say("@ ~ignore invalid entries from $0", &[from]),
        Note::Overwrites { index, old, new } => {
            say("@ ~overwrite $0 with $1 at index $2", &[&command(old), &command(new), index])
                .plainly("@ ~overwrite $0 with $1 at index $2. where logs *differ, the leader’s ^win")
                .label("index $2 overwritten")
        }
        Note::Removes { count, behind, is_conflict } => {
            let args = (behind.saturating_add(1), count_of(*count, "entry"));
            let template = match is_conflict {
                true => "@ ~truncate ~its log~s: entry $0 ^conflict with the leader’s. this ^remove $1",
                false => "@ ~truncate ~its log~s at index $0 to copy the leader’s. this ^remove $1",
            };
            say(template, &[&args.0, &args.1]).source("§5.3").label("log truncated")
        }
        Note::Acknowledged { by, index } => say("@ ~learn that $0 ^have the log up to index $1", &[by, index]),
        Note::HasLost { follower, had } => {
            say("@ ~restart replication to $0: $0 ^have lost entries. it had the log up to index $1", &[follower, had])
                .label("$0 lost entries")
        }
        Note::IsRefused { by, next } => say("@ ~set the next index for $0 to $1 after a rejection", &[by, next])
            .plainly("@ ~send $0 earlier entries"),
        Note::AnswerIsLate(from) => say("@ ~ignore a reply from $0 as late", &[from]),
        Note::BadAnswer(from) => say("@ ~ignore a reply from $0: it ^match no request", &[from]),
        Note::Commits(index) => {
            let plain = match is_noop(*index) {
                true => "@ ~commit ~its log up to index $1. a majority ^have now confirmed these entries",
                false => "@ ~commit $0 at index $1. a majority ^have now confirmed this entry",
            };
            // A new leader's no-op is a part of its election.
            say("@ ~commit $0 at index $1: a majority ^have acknowledged it", &[&entry(*index), index])
                .plainly(plain)
                .label("index $1 committed")
                .at_most(if is_noop(*index) { Importance::Detail } else { Importance::Major })
                .cumulative()
        }
        Note::LearnsCommit(index) => say("@ ~learn that index $0 ^be committed", &[index]).cumulative(),

        Note::TakesNoSnapshot => say("@ ~take no snapshot: a required rule ^be off", &[]),
        Note::TakesSnapshot { last, first } => {
            say("@ ~take a snapshot up to index $0. the log now ^start at index $1", &[last, first])
                .source("§7")
                .label("snapshot taken")
                .cumulative()
        }
        Note::SendsNoSnapshot(to) => say("@ ~send $0 no snapshot, although the missing entries *be compacted", &[to]),
        Note::SendsSnapshot { to, last, offset: 0 } => {
            say("@ ~send $0 a snapshot up to index $1: the missing entries *be compacted", &[to, last]).source("§7")
        }
        Note::SendsSnapshot { to, last, offset } => {
            say("@ ~send $0 more of the snapshot. it ^end at index $1; part $2 ^be next", &[to, last, &(offset + 1)])
        }
        Note::SnapshotIsOld { leader, last } => {
            say("@ ~need no snapshot from $0: ~it already ~have everything up to index $1", &[leader, last])
        }
        Note::BadSnapshot(from) => say("@ ~ignore an invalid snapshot from $0", &[from]),
        Note::PieceIsLate(from) => say("@ ~ignore a snapshot chunk from $0: a newer snapshot ^be arriving", &[from]),
        Note::PieceDoesNotFit { leader, offset, received } => {
            say("@ ~ignore a snapshot chunk from $0: its offset ^be $1 instead of $2", &[leader, offset, received])
        }
        Note::TakesPiece { leader, received, last } => {
            let parts = count_of((*received).into(), "part");
            say("@ ~have received $0 of $1’s snapshot. it ^end at index $2", &[&parts, leader, last]).cumulative()
        }
        Note::InstallsSnapshot { leader, last } => {
            say("@ ~install $0’s snapshot up to index $1", &[leader, last]).source("§7").label("snapshot installed")
        }
        Note::HasSnapshot { follower, last } => {
            say("@ ~learn that $0 ^have the snapshot up to index $1", &[follower, last])
        }
        Note::HasPieces { follower, received } => {
            say("@ ~learn that $0 ^have $1 of a snapshot", &[follower, &count_of((*received).into(), "part")])
        }

        Note::DoesNotChange(error) => say("@ ~reject the membership change: $0", &[&error.reason()]),
        Note::ChangesMembers(members) => membership(members).label("membership change"),
        Note::IsRemoved => say("@ ~give up leadership: the committed configuration ^exclude ~its vote~s", &[])
            .source("§6")
            .label("@ removed"),

        Note::Appends { index, term } => {
            let name = name_at(*index).unwrap_or_else(|| "an entry".to_owned());
            // No client waits if the rules commit nothing, or if a leader without followers has committed it at once.
            let (template, plain) = if state.is_some_and(|state| state.pending.contains_key(index)) {
                (
                    "@ ~append $0 at index $1. the entry ^be from term $2 and not yet committed",
                    "@ ~append $0 to ~its log. the entry ^be not committed yet",
                )
            } else {
                ("@ ~append $0 at index $1", "@ ~append $0 to ~its log")
            };
            say(template, &[&name, index, term]).plainly(plain).label("index $1 appended")
        }
        Note::WriteVanishes => say("@ ~lose the write: ~it ~keep no log", &[]).label("write lost"),
        Note::HandsOn(leader) => say("@ ~forward the request to leader $0", &[leader]),
        Note::DropsRequest { leader: Some(leader) } => say("@ ~drop the request: ~it ~follow $0", &[leader]),
        Note::DropsRequest { leader: None } => say("@ ~drop the request: ~it ~know of no leader", &[]),
        Note::BringsAnswer { leader } => say("@ ~pass $0’s reply on to the client", &[leader]),
        Note::GetsNoAnswer => {
            say("@ ~time out waiting for the leader’s reply to a request", &[]).missing(Missed::Leader)
        }
        Note::GivesUpPending => say("@ ~tell ~its waiting clients that the outcome ^be unknown", &[]).aside(),
        Note::CountsOldAck(from) => say(
            "@ ~count an old acknowledgement from $0. it ^count for a duplicated read and all earlier ones",
            &[from],
        ),
        Note::HasLease { key } => say("@ ~rely on ~its lease~s to read $0", &[key]).source("thesis §6.4.1"),
        Note::LeaseEnds { round } => say("any lease that @ earned in round $0 ^expire", &[round]),
        Note::ConfirmsRead { key } => {
            say("@ ~hold the read of $0 and ~ask the others to confirm ~its leadership", &[key])
        }
        Note::Reads { key } => say("@ ~read $0", &[key]),

        Note::BadRequest => say("@ ~reject an invalid request", &[]),
        Note::NoSuchNode => say("@ ~ignore a message from an unknown node", &[]),
        Note::NoTerm(from) => say("@ ~ignore a message from $0: its term ^be out of range", &[from]),
        Note::HasNoConnections => say("@ ~ignore a connection event", &[]),

        Note::NobodyDecides { leader: None } => say("there ^be no leader, so nothing ^can be committed", &[]),
        Note::NobodyDecides { leader: Some(leader) } => {
            say("$0 ^lead without a majority of the voters, so nothing ^can be committed", &[leader])
        }
        Note::NothingCommitted { index } => say("no running node ^know index $0 to be committed", &[index]),
        Note::StillHandsOver { leader, to } => {
            say("$0 ^refuse writes while it ^transfer leadership to $1", &[leader, to])
        }
        Note::BothLed { one, other, term } => {
            say("$0 and $1 both led in term $2", &[one, other, term]).label("two leaders")
        }
        Note::LeaderRemoved { leader, behind } => {
            say("$0 removed its own entries after index $1 while it was leader", &[leader, behind])
        }
        Note::LogsPart { one, other, index, term } => say(
            "the logs of $0 and $1 diverged. both held entry $2 of term $3, but differed up to it",
            &[one, other, index, term],
        )
        .label("logs diverge"),
        Note::LacksCommitted { leader, term, index, committed_in } => say(
            "$0 lacked a committed entry as leader. it led term $1 without entry $2, which was committed in term $3",
            &[leader, term, index, committed_in],
        )
        .label("committed entry missing"),
        Note::LacksAcknowledged { leader, term, index, acknowledged_in } => say(
            "an acknowledged write is lost. $0 led term $1 without entry $2, which was acknowledged in term $3",
            &[leader, term, index, acknowledged_in],
        )
        .label("acknowledged write lost"),
        Note::AppliedOther { node, index } => {
            say("$0 applied a different entry at index $1. another one had been applied there before", &[node, index])
                .label("states diverge")
        }
        Note::Unexplained { node, request, result } => say(
            "$0 answered “$1” with “$2”, which fits no order of the requests",
            &[node, &write(request, roster), result],
        )
        .label("not linearizable"),
        Note::RefusalTookEffect { node, request } => {
            say("$0 refused “$1”, but an earlier answer shows that it took effect", &[node, &write(request, roster)])
                .label("false refusal")
        }
        Note::TooManyOrders { key } | Note::TooManyKeys { key, .. } => {
            say("too many requests for $0 were open at once to check every order", &[key])
        }
    }
}

/// What a client asks a node to do.
pub(crate) fn request_in_words(request: &Request, roster: &Roster) -> String {
    match request {
        Request::Write { command: entry @ Command::Write { .. }, .. } => format!("write {}", command(entry)),
        Request::Write { command: entry @ Command::Delete { .. }, .. } => command(entry),
        Request::Write { command: entry, .. } => format!("apply {}", command(entry)),
        Request::Read { key, .. } => format!("read {key}"),
        Request::Transfer { to } => format!("hand over to {}", roster.name(*to)),
        Request::Compact { .. } => "take a snapshot".to_owned(),
        Request::CompareAndSet { key, .. } => format!("compare and set {key}"),
        Request::Change(_) => "change the members".to_owned(),
    }
}

fn refusal(phrase: Phrase) -> Phrase {
    phrase.label("vote refused")
}

fn command(command: &Command) -> String {
    match command {
        Command::Noop => "a no-op".to_owned(),
        Command::Change(_) => "a membership change".to_owned(),
        Command::Extend => "the larger limits of real time".to_owned(),
        other => format_command(other),
    }
}

fn membership(members: &Membership) -> Phrase {
    let [voters, outgoing, learners]: [Vec<NodeId>; 3] =
        [&members.voters, &members.outgoing, &members.learners].map(|nodes| nodes.iter().copied().collect());
    if members.is_joint() {
        say("@ ~propose a joint configuration. it ^need a majority of $0, and a majority of $1", &[&outgoing, &voters])
            .source("§6")
    } else if learners.is_empty() {
        say("@ ~propose $0 as the voting members", &[&voters]).source("§6")
    } else {
        say("@ ~propose a configuration with $0 as non-voting. the voters *be $1", &[&learners, &voters])
            .source("thesis §4.2.1")
    }
}
