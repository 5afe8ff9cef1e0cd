//! A condition that each node answers for itself: words like `log starts 1 2` or `log Noé is 3` come in; whether what a
//! node shows is so goes out.

use super::diagnostic::Diagnostic;
use super::evaluation::compares;
use super::expectation::{Among, Claim, Operator, RELATIONS, When, Who};
use super::lexer::{Line, Word};
use super::parsed_action::Known;
use super::vocabulary::Vocabulary;
use crate::info::ProtocolInfo;
use crate::node::Roster;
use crate::view::{Content, Exhibit};

/// What is said to somebody who asks for more than each node can tell of itself.
const EXPECTED: &str = "Each node answers for itself, at the shown moment: write what it shows, like: role is leader";

/// What a node may show in a column.
#[derive(Clone, Debug)]
pub struct EachNode {
    column: usize,
    /// The nodes that are named; none: all are asked.
    names: Vec<String>,
    relation: Operator,
    values: Vec<String>,
    is_negated: bool,
}

impl EachNode {
    /// Reads the words that may stand behind `expect`, without a time. Where they name no node, each is asked.
    ///
    /// # Errors
    /// A mistake, and what is no matter of a single node.
    pub fn read<P: Exhibit>(roster: &Roster, words: &str) -> Result<Self, Diagnostic> {
        Self::read_for(&ProtocolInfo::of::<P>(), roster, words)
    }

    pub(crate) fn read_for(info: &ProtocolInfo, roster: &Roster, words: &str) -> Result<Self, Diagnostic> {
        let words = spaced(words);
        let mut line = Line::cut(None, &words).ok_or_else(|| Diagnostic::plain(EXPECTED))?;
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

    /// What a node answers that has this name and shows this in its columns; `None` where it is not asked.
    pub fn answer(&self, name: &str, cells: &[Content]) -> Option<bool> {
        let is_asked = self.names.is_empty() || self.names.iter().any(|asked| asked == name);
        let content = cells.get(self.column).filter(|_| is_asked)?;
        Some(compares(self.relation, content, &self.values) != self.is_negated)
    }
}

/// A condition with blanks around the signs that compare: `term>3` is typed as often as `term > 3`.
pub fn spaced(words: &str) -> String {
    words.replace('>', " > ").replace("- > ", "->").replace('<', " < ")
}
