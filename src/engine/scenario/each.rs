//! Conditions that are evaluated per node, such as `log starts 1 2` or `log Noé is 3`. Computed columns use them.

use super::diagnostic::Diagnostic;
use super::evaluation::compares;
use super::expectation::{Among, Claim, Operator, RELATIONS, When, Who};
use super::lexer::{Line, Word};
use super::parsed_action::Known;
use super::vocabulary::Vocabulary;
use crate::info::ProtocolInfo;
use crate::node::Roster;
use crate::view::Content;

/// The error for a condition that cannot be evaluated per node.
const EXPECTED: &str =
    "Expected a condition on each node’s own cells, without a time or quantifier, like: role is leader";

/// A condition on one column, evaluated separately for each node.
#[derive(Clone, Debug)]
pub struct EachNode {
    column: usize,
    /// The nodes that it applies to. Empty means all.
    names: Vec<String>,
    relation: Operator,
    values: Vec<String>,
    is_negated: bool,
}

impl EachNode {
    /// Reads a condition on the columns of this protocol.
    ///
    /// # Errors
    /// The text is not such a condition.
    pub fn read(info: &ProtocolInfo, roster: &Roster, text: &str) -> Result<Self, Diagnostic> {
        let text = spaced(text);
        let mut line = Line::cut(None, &text).ok_or_else(|| Diagnostic::plain(EXPECTED))?;
        let after_column = 1 + usize::from(line.words[0].text == "not");
        let is_relation = |word: &Word<'_>| RELATIONS.iter().any(|(relation, _)| *relation == word.text);
        if let Some(relation) = line.words.get(after_column).copied().filter(is_relation) {
            line.words.insert(after_column, Word { text: "everyone", ..relation });
        }
        let vocabulary = Vocabulary::of(info);
        let expected = Known { vocabulary: &vocabulary, roster }.expectation(&mut line.reader())?;
        let is_negated = expected.is_negated;
        match expected.claim {
            Claim::Cell { column, who, relation, values } if expected.when == When::End => match who {
                Who::Everyone(Among::Running) => Ok(Self { column, names: Vec::new(), relation, values, is_negated }),
                Who::Nodes(names) => Ok(Self { column, names, relation, values, is_negated }),
                Who::Everyone(Among::Awake) | Who::Nobody(_) | Who::Some(_) => Err(Diagnostic::plain(EXPECTED)),
            },
            _ => Err(Diagnostic::plain(EXPECTED)),
        }
    }

    /// Evaluates the condition on a node's cells; `None` if it does not apply to that node.
    pub fn answer(&self, name: &str, cells: &[Content]) -> Option<bool> {
        let is_asked = self.names.is_empty() || self.names.iter().any(|asked| asked == name);
        let content = cells.get(self.column).filter(|_| is_asked)?;
        Some(compares(self.relation, content, &self.values) != self.is_negated)
    }
}

/// Puts spaces around comparison operators, so that `term>3` parses like `term > 3`.
pub fn spaced(text: &str) -> String {
    text.replace('>', " > ").replace("- > ", "->").replace('<', " < ")
}
