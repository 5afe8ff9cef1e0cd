//! The columns that show what each note says.

use crate::note::Note;

/// Their ids, the most important first.
pub fn of(note: &Note) -> &'static [&'static str] {
    match note {
        Note::TakesForHost { .. }
        | Note::BecomesHost { .. }
        | Note::DoesNotTakeOver
        | Note::PassesOver(..)
        | Note::YieldsTo(..)
        | Note::ReplacesHost { .. }
        | Note::LeavesSilentHost(..)
        | Note::TwoHosts { .. }
        | Note::HasNoHost(..)
        | Note::GoneHost { .. } => &["host", "role"],
        Note::StaysAlone
        | Note::LeavesSilentContact(..)
        | Note::Introduces(..)
        | Note::IsIntroduced { .. }
        | Note::Opens(..)
        | Note::RemovesSilent(..)
        | Note::Learns { .. }
        | Note::LearnsAsHost { .. }
        | Note::Drops { .. }
        | Note::IgnoresList(..) => &["knows"],
        Note::KeepsNetwork { .. } | Note::HearsAccusation { .. } => &["knows", "host"],
        Note::IsDeafToSecond(..) | Note::Unheard(..) => &["deaf"],
        Note::FallsSilent(..) | Note::NoticesClosed(..) => &["silent"],
        Note::IsClosed(..) => &["closed"],
        Note::JoinsThrough(..)
        | Note::ComesBack(..)
        | Note::Dials(..)
        | Note::Redials(..)
        | Note::DialsUnknownPinger(..) => &["dials"],
        Note::Says(..) | Note::Hears(..) | Note::Relays { .. } => &["received"],
        Note::AsksToSet(..)
        | Note::AsksToDelete(..)
        | Note::DeletesKey { .. }
        | Note::KeepsKey { .. }
        | Note::KeepsValues(..)
        | Note::SkipsChange(..)
        | Note::HearsUpdate(..)
        | Note::HearsReceipt(..)
        | Note::SkipsStaleUpdate(..)
        | Note::MissesChanges(..)
        | Note::GivesUpSet(..)
        | Note::SetsKey { .. }
        | Note::RegisterIsFull(..)
        | Note::TakesRegister(..)
        | Note::IgnoresRegister(..)
        | Note::ReturnsKeys(..)
        | Note::RecoversKeys(..) => &["register"],
        _ => &[],
    }
}
