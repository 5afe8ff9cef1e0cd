//! The importance and the phrase of each it-chain note. [`say`] describes the templates.

use super::explain::{call_label, stage_name};
use crate::Request;
use crate::agreement::membership::term_number;
use crate::answers::{format_transaction_id, transaction_error};
use crate::byzantine::audiences;
use crate::ledger::block::{Block, BlockError};
use crate::ledger::members::Change;
use crate::ledger::transaction::TransactionId;
use crate::message::{LIST_MAX, Stage, TableError, Term};
use crate::node::{Importance, NodeId, Roster};
use crate::note::Note;
use crate::state::State;
use crate::view::{Missed, Phrase, count_of, list_of, say};

/// The notes after which a node leads or follows. Both have the same list, so that a note explains only one of them.
const LEADER_CHOSEN: &[&str] =
    &["PicksSmallest", "LeadsOnFirstDial", "Boots", "AdoptsLeader", "WinsElection", "WinsViewChange"];

/// How much a note matters to a reader.
pub fn importance(note: &Note) -> Importance {
    match note {
        Note::Leads(_)
        | Note::Proposes { .. }
        | Note::Equivocates { .. }
        | Note::Stores { .. }
        | Note::RefusesToStore { .. }
        | Note::IsTamperedWith { .. }
        | Note::Yields(_)
        | Note::RefusesHistory(_)
        | Note::RefusesGenesis(_)
        | Note::ElectionFails => Importance::Major,
        Note::Follows(_)
        | Note::DeletesPeer(_)
        | Note::ChangesMembers(_)
        | Note::StaysWithoutLeader
        | Note::BeginsElection
        | Note::Stands(_)
        | Note::HasLeader { .. }
        | Note::TermIsOver { .. }
        | Note::HasVoted { .. }
        | Note::HandsOn(_)
        | Note::Creates(_)
        | Note::IdIsTaken(_)
        | Note::LosesBlock(_)
        | Note::Fetches { .. }
        | Note::Verifies { .. }
        | Note::InvalidLeader { .. }
        | Note::TwoProposals { .. }
        | Note::RefusesBlock { .. }
        | Note::VotedOtherwise(_)
        | Note::IsPrepared { .. }
        | Note::GivesUpOn(_)
        | Note::ChecksLeader(_)
        | Note::BadTable { .. }
        | Note::BusIsFull => Importance::Key,
        Note::PushesTable(_)
        | Note::AsksStanding(_)
        | Note::WaitsForLeader(_)
        | Note::DialFails(_)
        | Note::AwaitsAdmission
        | Note::MissesMember(_)
        | Note::ChecksPeer(_) => Importance::Routine,
        Note::Consumed { .. }
        | Note::Dials(_)
        | Note::SharesFounders(_)
        | Note::AwaitsFounders(_)
        | Note::IgnoresFounders(_)
        | Note::KeepsSecond(_)
        | Note::LosesSpare(_)
        | Note::DialsAgainLater(_)
        | Note::IsDoneWith(_)
        | Note::SavesPeer(_)
        | Note::AdoptsLeader { .. }
        | Note::KeepsLeader { .. }
        | Note::PushesNothing
        | Note::NotStanding(_)
        | Note::CountsVote(_)
        | Note::CountsVoteAgain(_)
        | Note::Pools(_)
        | Note::HasTransaction(_)
        | Note::WaitsForBlock(_)
        | Note::ProposesBlock(_)
        | Note::StrikesCommitted(_)
        | Note::AsksHeight(_)
        | Note::IsUpToDate { .. }
        | Note::OldProposal(_)
        | Note::HearsVote { .. }
        | Note::OldVote { .. }
        | Note::EarlyVote { .. }
        | Note::HearsGiveUp { .. }
        | Note::HearsStanding { .. } => Importance::Trivial,
        _ => Importance::Detail,
    }
}

/// The phrase for a note.
pub fn narrate(note: &Note, state: Option<&State>, roster: &Roster) -> Phrase {
    let tx = |id: &TransactionId| format_transaction_id(*id, roster);
    let transactions = |count: &u32| count_of((*count).into(), "transaction");
    let votes = |count: &u32| count_of((*count).into(), "vote");
    let shown = |term: &Term| term_number(*term);
    match note {
        Note::Consumed { topic, by, times } => {
            let mut by: Vec<String> = by.iter().map(|component| component.word().to_owned()).collect();
            if by.is_empty() {
                by.push("nobody".to_owned());
            }
            match times {
                1 => say("the event bus of @ ^deliver $0 to $1", &[&topic.word(), &by]),
                _ => say("the event bus of @ ^deliver $0 to $1, $2 times", &[&topic.word(), &by, times]),
            }
        }
        Note::BusIsFull => say("@ ~lose events: the event bus ^be full", &[]).label("bus overflows"),
        Note::Boots => say("@ ~start a new network", &[]).plainly("@ ~start a new network"),
        Note::BootsWithoutLeader => say("@ ~start a new network. it ^have no leader until a peer ^connect", &[]),
        Note::JoinsThrough(contact) => {
            say("@ ~join through $0", &[contact]).plainly("@ ~contact $0 to join the network")
        }
        Note::ComesBack(peers) => say("@ ~redial $0", &[&count_of(peers.len() as u64, "remembered peer")])
            .plainly("@ ~try to reconnect to the peers that ~it ~remember"),

        Note::Dials(node) => say("@ ~dial $0", &[node]),
        Note::Connected(peer) => say("@ ~connect to $0", &[peer]).aside(),
        Note::Disconnected(peer) => say("@ ~lose the connection to $0", &[peer]).missing(Missed::Named),
        Note::Closes(peer) => say("@ ~close the connection to $0", &[peer]),
        Note::EmptyConnection(peer) => say("@ ~ignore a connection to $0: its id ^be empty or wrong", &[peer]),
        Note::PeerExists(peer) => {
            say("@ already ~have $0 as a peer", &[peer]).at_most(Importance::Routine).source("ErrPeerExists")
        }
        Note::KeepsSecond(peer) => say("@ ~keep a second connection to $0", &[peer]),
        Note::ClosesSecond(peer) => say("@ ~close a second connection to $0", &[peer]).source("ErrPeerExists"),
        Note::LosesSpare(peer) => say("@ ~lose one of two connections to $0", &[peer]),
        Note::DialFails(peer) => say("@ ~fail to reach $0", &[peer]).missing(Missed::Named),
        Note::DialsMoreSeldom(peer) => say("@ ~back off from dialling $0", &[peer]).at_most(Importance::Routine),
        Note::DialsAgainLater(peer) => say("@ ~schedule another dial to $0", &[peer]),
        Note::ChecksLeader(leader) => say("@ ~dial $0 to see whether its leader is still up", &[leader])
            .plainly("@ ~check whether leader $0 ^be still there")
            .missing(Missed::Named),
        Note::IsDoneWith(peer) => say("@ ~have already given up this connection to $0", &[peer]),
        Note::NotConnected(peer) => say("@ ~have no open connection to $0", &[peer]).at_most(Importance::Routine),

        Note::SavesPeer(peer) => say("@ ~add $0 to ~its peer table~s", &[peer]),
        Note::DeletesPeer(peer) => say("@ ~remove $0 from ~its peer table~s", &[peer])
            .plainly("@ ~drop $0 as a peer")
            .after(&["Disconnected", "DialFails"])
            .missing(Missed::Named)
            .aside()
            .source("NodeDeleted")
            .label("$0 removed"),
        Note::BadTable { from, why } => {
            say("@ ~reject the peer table from $0: $1", &[from, &table_error(*why, roster)]).label("table rejected")
        }
        Note::AdoptsLeader { from, leader } => say("@ ~hear from $0 that $1 ^be the leader", &[from, leader])
            .plainly(if from == leader { "$0 ^introduce itself as the leader" } else { "$0 ^name $1 as the leader" }),
        Note::KeepsLeader { from, leader: None } => say("@ ~remain without a leader after a message from $0", &[from]),
        Note::KeepsLeader { from, leader } => say("@ ~keep $1 as leader after a message from $0", &[from, leader]),
        Note::HasLost { from, leader } => {
            say("@ ~ignore the leader that $0 ^name: $1 ^be not in ~its peer table~s", &[from, leader]).aside()
        }
        Note::UnknownLeader { from, leader } => say("@ ~reject the unknown leader $1, named by $0", &[from, leader])
            .plainly("@ ~hear of the leader $1, but ~be not connected to it yet")
            .aside(),
        Note::KnowsNoLeader(from) => say("@ ~have no leader to report to $0", &[from]),
        Note::LeadsOnFirstDial => say("@ ~be dialled before ~it ~know a leader", &[]),
        Note::PushesTable(to) => say("@ ~gossip ~its peer table~s. it ^go to $0", &[to]),
        Note::PushesNothing => say("@ ~do not share ~its peer table~s: gossip ^be off", &[]),
        Note::Stranger(from) => say("@ ~ignore $0: the sender ^be unknown or its message invalid", &[from]),

        Note::StaysWithoutLeader => say("@ ~lose the leader and ~hold no election", &[]).label("leader lost"),
        Note::PicksSmallest(node) => {
            say("@ ~pick $0, the smallest id, as leader: ~it ~know fewer than four nodes", &[node])
        }
        Note::BeginsElection => say("@ ~start a random election timeout: ~it ~know of no leader", &[])
            .plainly("@ ~have no leader. ~it ~wait a random time (“ticking”), and then ~ask for votes")
            .missing(Missed::Leader)
            .label("no leader"),
        Note::Stands(0) => say("@ ~start an election. ~it ~ask every peer for a vote", &[])
            .after(&["BeginsElection", "GivesUpRound"])
            .label("election starts"),
        Note::Stands(term) => say("@ ~start an election for term $0. ~it ~ask every peer for a vote", &[&shown(term)])
            .after(&["BeginsElection", "GivesUpRound"])
            .plainly("@ ~start an election. ~it ~ask the others for votes")
            .label("election, term $0")
            .cumulative(),
        Note::GivesUpRound => say("@ ~wait for another round: ~it ~have too few votes", &[])
            .plainly("@ ~get too few votes in time")
            .missing(Missed::Anyone),
        Note::ElectionFails => say("@ ~end the election without a leader: its time limit ^have passed", &[])
            .plainly("@ ~remain without a leader: no candidate ^have won enough votes in time")
            .missing(Missed::Anyone)
            .label("election fails"),
        Note::HasLeader { from, leader } => {
            say("@ ~ignore the candidate $0: ~its leader ^be $1", &[from, leader]).aside().label("vote refused")
        }
        Note::TermIsOver { from, term, own } if term < own && shown(term) >= shown(own) => {
            say("@ ~ignore a message from $0: the members *have changed since its term", &[from])
                .aside()
                .label("stale term")
        }
        Note::TermIsOver { from, term, own } => say(
            "@ ~ignore a message from $0 for term $1: ~it already ~know of term $2",
            &[from, &shown(term), &shown(own)],
        )
        .aside()
        .label("stale term"),
        Note::HasVoted { from, voted_for } => {
            let term = state.map_or(0, |state| state.peers.ballot.term);
            let template = match term {
                _ if voted_for.is_none() => {
                    "@ ~refuse to vote for $0: ~it may have voted in this term before leaving the network"
                }
                0 => "@ ~refuse to vote for $0: ~it ~have already voted for $1",
                _ => "@ ~refuse to vote for $0 in term $2: ~it ~have already voted for $1",
            };
            let plainly = match voted_for {
                Some(_) => "@ ~refuse to vote for $0. each peer ^have one vote in an election, and @ gave it to $1",
                None => template,
            };
            say(template, &[from, voted_for, &shown(&term)]).plainly(plainly).aside().label("vote refused")
        }
        Note::VotesFor { candidate, term: 0 } => say("@ ~vote for $0", &[candidate]).cumulative(),
        Note::VotesFor { candidate, term } => {
            say("@ ~vote for $0 in term $1", &[candidate, &shown(term)]).plainly("@ ~vote for $0").cumulative()
        }
        Note::NotStanding(from) => say("@ ~ignore a vote from $0: ~it ~be not running in that election", &[from]),
        Note::CountsVote(from) => say("@ ~receive a vote from $0", &[from]),
        Note::CountsVoteAgain(from) => say("@ ~receive a duplicate vote from $0", &[from]),
        Note::WinsElection { votes: count } => {
            say("@ ~win the election after counting $0 from peers", &[&votes(count)])
                .plainly("@ ~get enough votes to win the election")
        }
        Note::IgnoresWinner { winner } => say("@ ~reject $0 as leader", &[winner]),
        Note::Leads(0) => say("@ ~become leader", &[]).after(LEADER_CHOSEN).label("@ ~lead"),
        Note::Leads(term) => say("@ ~become leader of term $0", &[&shown(term)])
            // After the first term, the node may have been the leader before.
            .plainly(match term {
                1 => "@ ~become leader. the leader ^propose the new blocks",
                _ => "@ ~be chosen as leader. the leader ^propose the new blocks",
            })
            .after(LEADER_CHOSEN)
            .label("@ ~lead"),
        Note::Follows(leader) => {
            say("@ ~accept $0 as leader", &[&leader.node]).after(LEADER_CHOSEN).cumulative().label("@ ~follow $0")
        }
        Note::HandsOn(next) => say("@ ~pass leadership to $0", &[next]).label("$0 takes over"),
        Note::StaysInOffice => say("@ ~remain leader: rotation ^be off", &[]),

        Note::Creates(id) => say("@ ~create transaction $0. it ^go into the pool", &[&tx(id)])
            .plainly("@ ~accept a transaction. the transaction ^wait for a block")
            .label("new transaction"),
        Note::Pools(id) => say("@ ~add $0 to ~its pool~s", &[&tx(id)]).plainly("@ ~queue a transaction").aside(),
        Note::HasTransaction(id) => say("@ already ~have $0", &[&tx(id)]),
        Note::PoolIsFull(id) => say("@ ~reject $0: the pool ^be full", &[&tx(id)]),
        Note::TransactionError { from, why } => {
            say("@ ~reject an invalid transaction from $0. $1", &[from, &transaction_error(*why).trim_end_matches('.')])
        }
        Note::WaitsForLeader(count) => say("@ ~hold back $0: ~it ~know of no leader", &[&transactions(count)]),
        Note::WaitsForBlock(count) => say("@ ~keep $0 pending a block", &[&transactions(count)]),
        Note::SendsTransactions { to, count } => say("@ ~send $1 to leader $0", &[to, &transactions(count)])
            .plainly("@ ~pass $1 on to leader $0")
            .after(&["Pools"]),
        Note::ProposesBlock(count) => say("@ ~batch $0 for a block", &[&transactions(count)]),
        Note::StrikesCommitted(count) => say("@ ~clear $0 from ~its pool~s after storing", &[&transactions(count)]),
        Note::IdIsTaken(id) => {
            say("@ ~discard $0: another transaction ^be stored under that id", &[&tx(id)]).label("transaction lost")
        }

        Note::CreatesBlock { height, seal } => {
            say("@ ~seal block $0 with the hash $1", &[height, &seal.short()]).aside()
        }
        Note::Stores { height, seal } => {
            let block = state.and_then(|state| state.blockchain.chain.get(*height));
            let content = block.map(|block| content_of(block, roster)).unwrap_or_default();
            say("@ ~store block $0 ($1)", &[height, &seal.short(), &content])
                .plainly(if block.is_some() { "@ ~store block $0. block $0 $2" } else { "@ ~store block $0" })
                .after(&["Agrees"])
                .label("block $0 stored")
                .cumulative()
        }
        Note::RefusesToStore { height, block_error } => {
            say("@ ~refuse to store block $0: $1", &[height, &defect(*block_error)]).label("block $0 rejected")
        }
        Note::Stages(height) => say("@ ~stage block $0 for later", &[height]),
        Note::TakesStaged(height) => say("@ ~take up the staged block $0", &[height]),
        Note::LosesBlock(height) => {
            say("@ ~discard block $0 instead of storing it", &[height]).label("block $0 discarded")
        }
        Note::AsksHeight(peer) => say("@ ~ask $0 for its chain height", &[peer]),
        Note::Fetches { from, first, last } if first == last => {
            say("@ ~fetch the missing block $1 from $0", &[from, first])
                .at_most(Importance::Detail)
                .plainly("@ ~ask $0 for the missing block $1")
                .label("@ ~catch up")
        }
        Note::Fetches { from, first, last } => {
            say("@ ~fetch the missing blocks $1 to $2 from $0", &[from, first, last])
                .at_most(Importance::Detail)
                .plainly("@ ~ask $0 for the missing blocks $1 to $2")
                .label("@ ~catch up")
                .cumulative()
        }
        Note::FetchFails(from) => say("@ ~receive no usable block from $0", &[from]),
        Note::IsUpToDate { with, height } => {
            say("@ ~be at height $1, which ^be not below what $0 reported", &[with, height])
        }
        Note::NobodyToFetchFrom => say("@ ~give up on fetching blocks", &[]),
        Note::HearsHeight { from, height } => say("@ ~learn that $0 ^be ahead, at height $1", &[from, height]),
        Note::NotAsked(from) => {
            say("@ ~ignore a height or block from $0: ~it ~be not waiting for it", &[from]).at_most(Importance::Routine)
        }
        Note::Verifies { block_errors: 0 } => {
            say("@ ~verify ~its chain~s. all seals and links *be correct", &[]).label("chain verified")
        }
        Note::Verifies { block_errors } => {
            say("@ ~find $0 in ~its chain~s", &[&count_of((*block_errors).into(), "error")]).label("chain invalid")
        }
        Note::IsTamperedWith { height } => say("block $0 ^be tampered with at @", &[height]).label("block $0 altered"),
        Note::Executes { count, failed: 0 } => say("@ ~execute $0", &[&transactions(count)]).aside(),
        Note::Executes { count, failed } => say("@ ~execute $0 ($1 failed)", &[&transactions(count), failed]).aside(),

        Note::ChangesMembers(count) => say("@ now ~count $0 towards quorums", &[&count_of((*count).into(), "member")])
            .aside()
            .label("members change"),
        Note::CannotStand => say("@ ~ask for the leader: only an up-to-date member ^can be a candidate", &[]),
        Note::LacksMembers(from) => say("@ ~do not vote with $0 yet: ~it ~have missed a change of members", &[from]),
        Note::MissesMember(node) => {
            say("@ ~count the member $0 as absent", &[node]).plainly("@ ~count $0 as absent").missing(Missed::Named)
        }
        Note::AwaitsAdmission => say("@ ~ask ~its peers for their tables: ~it ~have not been admitted yet", &[]),
        Note::ChecksPeer(peer) => say("@ ~dial $0 to check the connection", &[peer]),

        Note::IgnoresFounders(peer) => say("@ ~ignore the founders that $0 names", &[peer]),
        Note::AwaitsFounders(peer) => say("@ ~wait for $0 to name the same founders", &[peer]),
        Note::SharesFounders(peer) => say("@ ~find that $0 ^belong to no other network", &[peer]),
        Note::LearnsFounders(peer) => say("@ ~learn the network’s founders from $0", &[peer]),
        Note::KeepsNetwork(peer) => say("@ ~do not yield to the network of $0", &[peer]),
        Note::Yields(peer) => {
            say("@ ~join the network of $0: ~its own ^have no transactions", &[peer]).label("networks merge")
        }
        Note::RefusesHistory(peer) => {
            say("@ ~refuse $0: each network ^have its own transactions", &[peer]).label("network refused")
        }
        Note::RefusesGenesis(peer) => say("@ ~refuse $0: the genesis blocks *differ", &[peer]).label("network refused"),
        Note::RepeatsVotes => say("@ ~repeat ~its votes, in case they were lost", &[]).aside(),
        Note::RemindsLeader(leader) => say("@ ~repeat the hand-over to $0", &[leader]),

        Note::TooFew(size) => say("@ ~fail to start consensus with only $0", &[&count_of((*size).into(), "node")]),
        Note::OneAtATime => say("@ ~hold back a block: another one ^be still being agreed on", &[]),
        Note::Proposes { id, seal } => {
            let round =
                state.and_then(|state| state.consensus.round.as_ref()).filter(|round| round.block.seal == *seal);
            let content = round.map(|round| content_of(&round.block, roster)).unwrap_or_default();
            let Change { old, new } = round.and_then(|round| Change::in_block(&round.block)).unwrap_or_default();
            let usual = "@ ~propose block $0. the block $2, and ^be stored once enough members *vote for it";
            let (plain, causes): (_, &[&str]) = match round {
                // The next note says what is really sent, and has to head the table.
                _ if state.is_some_and(|state| state.consensus.equivocates) => ("@ ~propose block $0", &[]),
                None => ("@ ~propose block $0", &["Pools"]),
                Some(round) if transactions_in(&round.block) > 0 => (usual, &["Pools", "Leads"]),
                Some(_) if old.iter().any(|node| !new.contains(node)) => {
                    ("@ ~propose block $0. the block $2", &["MissesMember"])
                }
                Some(_) => ("@ ~propose block $0. the block $2", &[]),
            };
            say("@ ~propose block $0 ($1)", &[&id.height, &seal.short(), &content])
                .plainly(plain)
                .after(causes)
                .label("block $0 proposed")
        }
        Note::Equivocates { one, other } => {
            let (one, other) = (one.short(), other.short());
            match state.and_then(|state| Some(audiences(state, state.consensus.round.as_ref()?.id.proposer))) {
                Some([first, second]) => {
                    say("@ ~send block $0 to $2 but a conflicting block $1 to $3", &[&one, &other, &first, &second])
                        .plainly("@ ~propose two different blocks. ~it ~send $0 to $2, but $1 to $3")
                }
                None => say("@ ~propose two different blocks. some peers *get $0, the others $1", &[&one, &other]),
            }
            .after(&["Pools", "Leads"])
            .label("@ ~equivocate")
        }
        Note::WillEquivocate => say("@ ~turn Byzantine. ~it ~will propose different blocks to different peers", &[]),
        Note::BadProposal(from) => say("@ ~reject an invalid proposal from $0", &[from]),
        Note::InvalidLeader { from, leader } => {
            say("@ ~reject a proposal from $0: ~its leader ^be $1", &[from, leader]).label("proposal rejected")
        }
        Note::EarlyProposal(from) => say("@ ~buffer a proposal from $0: $0 ^be not yet known as leader", &[from]),
        Note::OldProposal(id) => say("@ ~receive an old or repeated proposal for block $0", &[&id.height]),
        Note::SyncsMeanwhile(id) => say("@ ~skip the vote on block $0: ~it ~be behind or syncing", &[&id.height]),
        Note::Listens(id) => say("@ only ~count the votes on block $0: ~it ~be behind or syncing", &[&id.height]),
        Note::IsBehind { height, own } => {
            say("@ ~fail to validate block $0: ~it ~be only at height $1", &[height, own])
        }
        Note::TwoProposals { from, one, other } => {
            say("@ ~ignore a second proposal from $0. ~it ~keep $1, not $2", &[from, &one.short(), &other.short()])
                .label("second proposal")
        }
        Note::RefusesBlock { from, seal, block_error } => {
            say("@ ~refuse to vote for block $1 from $0: $2", &[from, &seal.short(), &defect(*block_error)])
                .label("vote refused")
        }
        Note::VotedOtherwise(id) => {
            say("@ ~refuse to vote at height $0: an earlier vote or lock ^rule the proposal out", &[&id.height])
                .label("vote refused")
        }
        Note::Votes { stage: Stage::Prevote, id, seal } => {
            say("@ ~send a Prevote for $0. it ^be proposed as block $1", &[&seal.short(), &id.height])
                .plainly("@ ~vote for block $1 in the first of two rounds")
                .aside()
        }
        Note::Votes { stage: Stage::PreCommit, id, seal } => {
            say("@ ~send a PreCommit. ~it ~be ready to store $0 as block $1", &[&seal.short(), &id.height])
                .plainly("@ ~vote for block $1 in the second round")
                .aside()
        }
        Note::EmptyHash(from) => say("@ ~reject a vote from $0: its hash ^be empty", &[from]),
        Note::VotedAlready { from, stage } => say("@ ~reject a second $1 from $0", &[from, &stage_name(*stage)]),
        Note::HearsVote { from, stage, .. } => say("@ ~receive a $1 from $0", &[from, &stage_name(*stage)]),
        Note::OldVote { from, stage, id } => {
            say("@ ~ignore a late $1 from $0: block $2 ^be already stored", &[from, &stage_name(*stage), &id.height])
        }
        Note::EarlyVote { from, stage } => {
            say("@ ~buffer a $1 from $0: it ^belong to no open round", &[from, &stage_name(*stage)])
        }
        Note::EarlyVoteBlocked { from, stage } => {
            say("@ ~drop a $1 from $0: the buffer ^have no room for it", &[from, &stage_name(*stage)])
        }
        Note::IsPrepared { seal, votes } => {
            say("@ ~reach a quorum of Prevotes. ~it ~count $1 for $0", &[&seal.short(), votes])
                .plainly("@ ~see enough votes in the first round. the block ^be stored after a second round of votes")
                .aside()
                .label("Prevote quorum")
        }
        Note::Agrees { seal, votes } => {
            say("@ ~reach a quorum of PreCommits. ~it ~count $1 for $0", &[&seal.short(), votes])
                .plainly("enough members *vote for the block")
        }

        // A follower's timeout changes no main cell, so it must not head a table in which one has changed.
        Note::GivesUpOn(None) => say("@ ~time out waiting for a block", &[])
            .plainly("@ ~wait in vain for a new block")
            .at_most(Importance::Detail)
            .label("view change"),
        Note::GivesUpOn(_) if state.is_some_and(|state| state.consensus.status_poll.leads_in.is_some()) => {
            say("@ ~time out waiting for votes", &[])
                .plainly("@ ~get too few votes for ~its block")
                .missing(Missed::Anyone)
                .label("view change")
        }
        Note::GivesUpOn(leader) => say("@ ~time out waiting for a block from $0", &[leader])
            .plainly("@ ~wait in vain for a new block")
            .at_most(Importance::Detail)
            .missing(Missed::Named)
            .label("view change"),
        Note::VotesForNext { next, term } => {
            say("@ ~vote for $0, the next in line, to lead term $1", &[next, &shown(term)])
                .plainly("@ ~vote for $0 as the next leader")
                .after(&["GivesUpOn"])
        }
        Note::VotesForNextAgain { next, term } => {
            say("@ ~repeat the vote for $0 in term $1: ~it ~have seen no quorum", &[next, &shown(term)])
                .plainly("@ ~vote again for $0 as the next leader")
        }
        Note::SharesTransactions(count) => {
            say("@ ~share $0 with all peers, so that they expect a block", &[&transactions(count)]).aside()
        }
        Note::HearsGiveUp { from, term } => {
            say("@ ~learn that $0 ^want a new leader for term $1", &[from, &shown(term)])
        }
        Note::TakesOverLock(seal) => say("@ ~take over block $0: a peer may already have stored it", &[&seal.short()]),
        Note::WinsViewChange { votes: count } => {
            say("@ ~win the view change with $0", &[&votes(count)]).plainly("@ ~collect $0 in all, enough to take over")
        }
        Note::DropsRound => say("@ ~drop a proposal of another leader or term", &[]).aside(),
        Note::AsksStanding(count) => say("@ ~ask $0 for a status", &[&count_of((*count).into(), "silent peer")]),
        Note::HearsStanding { from, leader, height } => {
            say("@ ~learn that $0 ^follow $1 and ^be at height $2", &[from, leader, height])
        }
        Note::Forges { to } => say("@ ~send a forged message to $0", &[to]),

        Note::TwoLeaders { one, other, term } => {
            say("$0 and $1 both led in term $2", &[one, other, &shown(term)]).label("two leaders")
        }
        Note::NobodyDecides { leader: None } => say("there ^be no leader, so no block ^can be agreed on", &[]),
        Note::NobodyDecides { leader: Some(leader) } => {
            say("$0 ^lead but ^reach too few peers to agree on a block", &[leader])
        }
        Note::NothingStored { height } => say("a transaction ^be waiting, but no block ^follow block $0", &[height]),
        Note::LeaderOutOfReach { leader, node } => say(
            "not checked: it-chain assumes that the leader reaches every node directly, and $0 does not reach $1",
            &[leader, node],
        ),
        Note::LeadersDiffer { one, one_leader, other, other_leader } => say(
            "$0 and $2 *disagree about the leader. $0 ^follow $1, and $2 ^follow $3",
            &[one, one_leader, other, other_leader],
        )
        .label("leaders differ"),
        Note::BlocksDiffer { one, other, height } => {
            say("$0 and $1 *have different blocks at height $2", &[one, other, height]).label("chain forks")
        }
        Note::ChainIsBroken { node, height, block_error } => {
            say("$0’s block $1 ^be invalid: $2", &[node, height, &defect(*block_error)]).label("invalid block")
        }
        Note::TransactionIsLost(id) => {
            say("transaction $0 ^be lost. it was accepted, but no node ^have it", &[&tx(id)]).label("transaction lost")
        }
        Note::LosesConfirmed { node, height } => {
            say("$0’s block $1 ^differ from one that was stored before", &[node, height]).label("chain forks")
        }
    }
}

/// The number of a block's transactions that come from clients.
fn transactions_in(block: &Block) -> usize {
    block.transactions.len() - usize::from(Change::in_block(block).is_some())
}

/// What a block does, as the words after "the block".
fn content_of(block: &Block, roster: &Roster) -> String {
    let Change { old, new } = Change::in_block(block).unwrap_or_default();
    let name = |node: &NodeId| {
        if node.index() < roster.len() { roster.name(*node) } else { "one founder that never started" }.to_owned()
    };
    let admitted: Vec<String> = new.iter().filter(|node| !old.contains(node)).map(name).collect();
    let removed: Vec<String> = old.iter().filter(|node| !new.contains(node)).map(name).collect();
    let mut parts = Vec::new();
    if !admitted.is_empty() {
        parts.push(format!("admits {} to the voting members", list_of(&admitted)));
    }
    if !removed.is_empty() {
        let from = if admitted.is_empty() { " from the voting members" } else { "" };
        parts.push(format!("removes {}{from}", list_of(&removed)));
    }
    let mut calls = block.transactions.iter().filter(|transaction| Change::from_transaction(transaction).is_none());
    match (calls.next(), transactions_in(block)) {
        (Some(only), 1) => parts.insert(0, format!("holds the transaction {}", call_label(&only.call))),
        (_, 0) if !parts.is_empty() => {}
        (_, count) => parts.insert(0, format!("holds {}", count_of(count as u64, "transaction"))),
    }
    list_of(&parts)
}

/// What a client asks a node to do.
pub(crate) fn request_in_words(request: &Request, roster: &Roster) -> String {
    match request {
        Request::Invoke(call) => match (&*call.function, &call.arguments[..]) {
            ("mint", [account, amount]) => format!("credit {amount} to the account “{account}”"),
            (function, _) => format!("record a “{function}” transaction"),
        },
        Request::Query(call) => format!("look up “{}”", call.arguments.first().unwrap_or(&call.function)),
        Request::Dial(node) => format!("dial {}", roster.name(*node)),
        Request::Join(node) => format!("join the network of {}", roster.name(*node)),
        Request::Close(node) => format!("disconnect from {}", roster.name(*node)),
        Request::Verify => "verify its chain".to_owned(),
        Request::Prove(id) => format!("prove that {} is stored", format_transaction_id(*id, roster)),
        Request::Tamper { height, .. } => format!("tamper with block {height}"),
        Request::Equivocate => "propose conflicting blocks".to_owned(),
        Request::Forge { to, .. } => format!("forge a message to {}", roster.name(*to)),
        Request::Remove(node) => format!("remove the member {}", roster.name(*node)),
    }
}

/// What is wrong with a block, as a clause.
fn defect(error: BlockError) -> &'static str {
    match error {
        BlockError::Empty => "the block has no transactions",
        BlockError::Transactions => "the block’s transactions are too many, invalid or duplicated",
        BlockError::Height => "the block’s height is not the next one",
        BlockError::PrevSeal => "the block’s prevSeal is not the seal of its predecessor",
        BlockError::Seal => "the block’s seal is not the hash of its fields",
        BlockError::TxSeal => "the block’s txSeal does not match its transactions",
        BlockError::Repeats(_) => "one of the block’s transactions is already stored",
    }
}

fn table_error(error: TableError, roster: &Roster) -> String {
    match error {
        TableError::Empty => "the table is empty (ErrEmptyPeerTable)".to_owned(),
        TableError::TooLong => format!("the table has more than {LIST_MAX} entries"),
        TableError::EmptyId => "an id is empty (ErrEmptyPeerId)".to_owned(),
        TableError::EmptyAddress => "an address is empty (ErrEmptyAddress)".to_owned(),
        TableError::UnknownNode => "a peer cannot be reached at its address".to_owned(),
        TableError::ListedTwice(node) => format!("the table lists {} twice (ErrPeerExists)", roster.name(node)),
        TableError::UnknownLeader => "the table does not list its leader (ErrUnknownLeader)".to_owned(),
        TableError::NoTerm => "the leader’s term is invalid".to_owned(),
    }
}
