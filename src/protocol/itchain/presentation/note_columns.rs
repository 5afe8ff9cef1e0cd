//! The columns that show what each note says.

use crate::note::Note;

/// Their ids, the most important first.
pub fn of(note: &Note) -> &'static [&'static str] {
    match note {
        Note::Leads(..)
        | Note::BeginsElection
        | Note::ElectionFails
        | Note::HandsOn(..)
        | Note::WinsElection { .. }
        | Note::WinsViewChange { .. }
        | Note::TwoLeaders { .. }
        | Note::NobodyDecides { .. } => &["role", "leader"],
        Note::Follows(..)
        | Note::AdoptsLeader { .. }
        | Note::KeepsLeader { .. }
        | Note::StaysWithoutLeader
        | Note::PicksSmallest(..)
        | Note::HasLeader { .. }
        | Note::ChecksLeader(..)
        | Note::IgnoresWinner { .. }
        | Note::GivesUpOn(..) => &["leader"],
        Note::Stands(..) => &["role", "votes"],
        Note::VotesFor { .. } | Note::HasVoted { .. } | Note::CountsVote(..) => &["votes"],
        Note::TermIsOver { .. } => &["term"],
        Note::SavesPeer(..)
        | Note::DeletesPeer(..)
        | Note::BadTable { .. }
        | Note::JoinsThrough(..)
        | Note::PushesTable(..)
        | Note::HasLost { .. } => &["peers"],
        Note::Connected(..) | Note::Disconnected(..) | Note::Closes(..) | Note::NotConnected(..) => &["connected"],
        Note::Creates(..)
        | Note::Pools(..)
        | Note::PoolIsFull(..)
        | Note::WaitsForLeader(..)
        | Note::SendsTransactions { .. }
        | Note::IdIsTaken(..) => &["pool"],
        Note::Stores { .. }
        | Note::CreatesBlock { .. }
        | Note::RefusesToStore { .. }
        | Note::LosesBlock(..)
        | Note::Fetches { .. }
        | Note::HearsHeight { .. }
        | Note::IsBehind { .. }
        | Note::BlocksDiffer { .. }
        | Note::LosesConfirmed { .. } => &["chain", "height"],
        Note::NothingStored { .. } => &["height", "pool"],
        Note::Verifies { .. } | Note::IsTamperedWith { .. } => &["errors", "chain"],
        Note::Yields(..) => &["members", "leader"],
        Note::RefusesHistory(..) | Note::RefusesGenesis(..) => &["chain", "peers"],
        Note::ChangesMembers(..) | Note::MissesMember(..) | Note::LearnsFounders(..) => &["members"],
        Note::Stages(..) => &["staged"],
        Note::Executes { .. } => &["world"],
        Note::Proposes { .. }
        | Note::Equivocates { .. }
        | Note::TwoProposals { .. }
        | Note::RefusesBlock { .. }
        | Note::VotedOtherwise(..) => &["chain", "stage"],
        Note::IsPrepared { .. } => &["prevotes", "stage"],
        Note::Agrees { .. } => &["precommits", "stage"],
        Note::Votes { .. } => &["stage"],
        Note::InvalidLeader { .. } => &["proposal", "leader"],
        _ => &[],
    }
}
