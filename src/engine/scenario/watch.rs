//! A condition that is followed from frame to frame: the words that may stand behind `expect` come in, without a time;
//! whether it is so at a frame goes out.

use super::diagnostic::Diagnostic;
use super::expectation::{Expectation, When};
use super::judge::Case;
use super::lexer::Line;
use super::parsed_action::Known;
use super::vocabulary::Vocabulary;
use crate::info::ProtocolInfo;
use crate::model::Presentation;
use crate::node::Roster;
use crate::timeline::Cursor;
use crate::view::Exhibit;

/// Something that a script may expect, looked at frame by frame. Messages, notes and answers count from the first frame
/// that it sees.
#[derive(Clone, Debug)]
pub struct Watch {
    expected: Expectation,
    case: Case,
}

impl Watch {
    /// Reads the words that may stand behind `expect`, without a time. `roster`: the nodes that may be named.
    ///
    /// # Errors
    /// What no script may expect, and a time.
    pub fn read<P: Exhibit>(roster: &Roster, words: &str) -> Result<Self, Diagnostic> {
        Self::read_for(&ProtocolInfo::of::<P>(), roster, words)
    }

    pub(crate) fn read_for(info: &ProtocolInfo, roster: &Roster, words: &str) -> Result<Self, Diagnostic> {
        let nothing = || Diagnostic::plain("Something is missing: write what nodes show, like: role some is leader");
        let line = Line::cut(None, words).ok_or_else(nothing)?;
        let vocabulary = Vocabulary::of(info);
        let expected = Known { vocabulary: &vocabulary, roster }.expectation(&mut line.reader())?;
        if expected.when != When::End {
            return Err(line.diagnose(None, "Leave the time out: this is looked at frame by frame."));
        }
        Ok(Self { expected, case: Case::default() })
    }

    /// Whether it is so at this frame; it wants to see each, in order.
    pub fn see<P: Presentation>(&mut self, here: &Cursor<P>) -> bool {
        self.case.is_so(&self.expected, here) != self.expected.is_negated
    }
}
