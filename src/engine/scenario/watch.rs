//! Conditions in `expect` syntax that are evaluated at every frame of a run.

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

/// An expectation without a time clause, evaluated frame by frame. Messages, notes and answers are counted from the
/// first frame that it sees.
#[derive(Clone, Debug)]
pub struct Watch {
    pub(super) expected: Expectation,
    pub(super) case: Case,
}

impl Watch {
    /// Reads a condition on the columns of this protocol.
    ///
    /// # Errors
    /// The text is not such a condition.
    pub fn read(info: &ProtocolInfo, roster: &Roster, text: &str) -> Result<Self, Diagnostic> {
        let nothing = || Diagnostic::plain("The condition is empty: expected one like: role some is leader");
        let line = Line::cut(None, text).ok_or_else(nothing)?;
        let vocabulary = Vocabulary::of(info);
        let expected = Known { vocabulary: &vocabulary, roster }.expectation(&mut line.reader())?;
        if expected.when != When::End {
            return Err(line.diagnose(None, "This condition is checked at every frame: remove the time clause."));
        }
        Ok(Self { expected, case: Case::default() })
    }

    /// Whether the condition holds at this frame. Must be called for every frame, in order.
    pub fn see<P: Presentation>(&mut self, here: &Cursor<P>) -> bool {
        self.case.is_true_now(&self.expected, here) != self.expected.is_negated
    }
}
