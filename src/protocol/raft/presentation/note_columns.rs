//! The columns that show what each note says.

use crate::note::Note;

/// Their ids, the most important first.
pub fn of(note: &Note) -> &'static [&'static str] {
    match note {
        Note::BecomesLeader { .. }
        | Note::BecomesFollower { .. }
        | Note::BecomesCandidate { .. }
        | Note::AsksWhetherElected
        | Note::LosesQuorum
        | Note::HearsNoLeader
        | Note::StandsAgain
        | Note::HandsOver(..)
        | Note::TransferFails(..)
        | Note::TellsToStand(..)
        | Note::StandsFor(..)
        | Note::BothLed { .. }
        | Note::NobodyDecides { .. }
        | Note::StillHandsOver { .. } => &["role", "term"],
        Note::AdoptsTerm { .. }
        | Note::TermsEnd
        | Note::StaleCandidate { .. }
        | Note::IgnoresLeader { .. }
        | Note::VoteOfOtherTerm { .. } => &["term"],
        Note::Starts { .. } | Note::Would { .. } => &["term", "log"],
        Note::VotesFor(..) | Note::AlreadyVoted { .. } | Note::VotedForItself { .. } => &["voted_for", "term"],
        Note::RefusesLog { .. } | Note::GrantsAsLeader(..) => &["log", "voted_for"],
        Note::CountsVote { .. } => &["votes"],
        Note::HeedsNoCandidate { .. } | Note::HandsOn(..) | Note::DropsRequest { .. } => &["leader"],
        Note::Appends { .. }
        | Note::HearsLeader { .. }
        | Note::DoesNotFit { .. }
        | Note::Overwrites { .. }
        | Note::Removes { .. }
        | Note::HasLost { .. }
        | Note::WriteVanishes => &["log"],
        Note::Commits(..) | Note::LearnsCommit(..) | Note::RefusesCommit { .. } | Note::NothingCommitted { .. } => {
            &["log", "commit"]
        }
        Note::TakesSnapshot { .. }
        | Note::InstallsSnapshot { .. }
        | Note::SendsSnapshot { .. }
        | Note::SendsNoSnapshot(..) => &["log", "snapshot"],
        Note::TakesPiece { .. } => &["snapshot"],
        Note::ChangesMembers(..) | Note::DoesNotChange(..) | Note::WaitsToBeAdded | Note::MayNotStand => &["members"],
        Note::IsRemoved => &["role", "members"],
        Note::Reads { .. } | Note::HasLease { .. } | Note::ConfirmsRead { .. } => &["store"],
        _ => &[],
    }
}
