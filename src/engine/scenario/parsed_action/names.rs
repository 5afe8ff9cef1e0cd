//! Looks up the names in a line: nodes, message kinds, rules and presets.

use super::{Known, RESERVED};
use crate::node::{NodeId, RulePreset};
use crate::scenario::completion::List;
use crate::scenario::diagnostic::{Diagnostic, choices, nearest, quoted};
use crate::scenario::lexer::{Line, Reader, Word};

/// Shorter words are not taken for attempts at a role.
const ROLE_BYTES_MIN: usize = 4;

impl Known<'_> {
    /// Reads the target of an action: see [`target_called`](Self::target_called).
    pub fn node(self, words: &mut Reader<'_, '_>) -> Result<NodeId, Diagnostic> {
        let name = words.word("a node's name")?;
        self.target_called(words.line, name)
    }

    /// The node with this name. A role is recorded in the line and gives a placeholder that no other word has.
    pub fn target_called(self, line: &Line<'_>, name: Word<'_>) -> Result<NodeId, Diagnostic> {
        if self.is_role(name.text) {
            let mut roles = line.roles.borrow_mut();
            roles.push(name.column);
            return Ok(NodeId(u16::MAX.saturating_sub(u16::try_from(roles.len()).unwrap_or(u16::MAX))));
        }
        self.node_called(line, name).map_err(|error| {
            let roles: Vec<&str> = self.vocabulary.roles.iter().map(|role| role.word).collect();
            line.seek_words(name, &roles);
            let nearest = error.nearest.or_else(|| nearest(name.text, roles.iter().copied()));
            // A long word that resembles nothing may be a role of another protocol.
            let message = if nearest.is_none() && !roles.is_empty() && name.text.len() >= ROLE_BYTES_MIN {
                format!("{} The roles are: {}.", error.message, roles.join(", "))
            } else {
                error.message
            };
            Diagnostic { message, nearest, ..error }
        })
    }

    /// Whether a word is a role. A node's name takes precedence.
    pub fn is_role(self, word: &str) -> bool {
        self.vocabulary.may_be_role(word) && self.roster.find(word).is_none()
    }

    /// The node with this name.
    pub fn node_called(self, line: &Line<'_>, name: Word<'_>) -> Result<NodeId, Diagnostic> {
        self.roster.find(name.text).ok_or_else(|| {
            let names: Vec<&str> = self.roster.ids().map(|id| self.roster.name(id)).collect();
            let message = if names.is_empty() {
                format!("There is no node {}: there are no nodes yet.", quoted(name.text))
            } else {
                let nodes = choices(names.iter().copied());
                format!("There is no node {}: expected {nodes}.", quoted(name.text))
            };
            line.wrong(name, message, names)
        })
    }

    /// Reads the kind of a message.
    pub fn kind<'a>(self, words: &mut Reader<'_, 'a>) -> Result<Word<'a>, Diagnostic> {
        let kind = words.word("a kind of message")?;
        if self.vocabulary.all_kinds().any(|known| known == kind.text) {
            return Ok(kind);
        }
        let kinds = choices(self.vocabulary.all_kinds());
        let message = format!("There is no message {}: expected {kinds}.", quoted(kind.text));
        Err(words.line.wrong(kind, message, self.vocabulary.all_kinds()))
    }

    /// The rule with this id.
    pub fn rule(self, line: &Line<'_>, id: Word<'_>) -> Result<usize, Diagnostic> {
        let rules = self.vocabulary.rules;
        line.seek(id, List::Rules);
        rules.iter().position(|info| info.id == id.text).ok_or_else(|| {
            let ids = || self.vocabulary.rule_ids();
            line.wrong(id, format!("There is no rule {}: expected {}.", quoted(id.text), choices(ids())), ids())
        })
    }

    /// Reads the id of a preset of rules.
    pub fn preset(self, words: &mut Reader<'_, '_>) -> Result<&'static RulePreset, Diagnostic> {
        let line = words.line;
        let word = words.word("the name of a ladder")?;
        let presets = self.vocabulary.presets;
        line.seek(word, List::Ladders);
        presets.iter().find(|preset| preset.id == word.text).ok_or_else(|| {
            let ids = || self.vocabulary.preset_ids();
            let message = match presets {
                [] => "This protocol has no ladders: choose its rules with none, all, default, +rule and -rule."
                    .to_owned(),
                _ => format!("There is no ladder {}: expected {}.", quoted(word.text), choices(ids())),
            };
            line.wrong(word, message, ids())
        })
    }

    /// Parses an optional `at b`.
    pub(super) fn at_node(self, words: &mut Reader<'_, '_>) -> Result<Option<NodeId>, Diagnostic> {
        if words.peek().is_none() {
            return Ok(None);
        }
        words.must("at")?;
        self.node(words).map(Some)
    }
}

/// Rejects reserved words as node names.
pub fn check_name(line: &Line<'_>, name: Word<'_>) -> Result<(), Diagnostic> {
    if !RESERVED.contains(&name.text) {
        return Ok(());
    }
    let message = format!("{} cannot be a node's name: it is a reserved word.", quoted(name.text));
    Err(line.diagnose(Some(name), message))
}
