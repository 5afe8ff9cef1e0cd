//! Parses actions on links and messages.

use super::values::{network_setting, number, settings, time_ms};
use super::{EnvelopeVerb, Known, ParsedAction};
use crate::collections::SortedSet;
use crate::model::Model;
use crate::network::{NodeFilter, Treatment};
use crate::node::NodeId;
use crate::scenario::diagnostic::{Diagnostic, quoted};
use crate::scenario::lexer::Reader;
use crate::world::{Action, COUNTED_MAX};

impl Known<'_> {
    /// Reads `b` for all its links, or pairs: `b - c` for both ways, `b -> c` for one.
    pub(super) fn links(self, words: &mut Reader<'_, '_>) -> Result<Vec<(NodeId, NodeId)>, Diagnostic> {
        let one = self.node(words)?;
        if let Some(sign) = words.peek() {
            words.line.seek_words(sign, &["-", "->"]);
        }
        if is_end_of_links(words) {
            return Ok(self.links_of(one));
        }
        let mut links = self.pair(words, one)?;
        while !is_end_of_links(words) {
            let one = self.node(words)?;
            links.extend(self.pair(words, one)?);
        }
        Ok(links)
    }

    /// All links of a node, both ways.
    pub(super) fn links_of(self, one: NodeId) -> Vec<(NodeId, NodeId)> {
        self.roster.ids().filter(|other| *other != one).flat_map(|other| [(one, other), (other, one)]).collect()
    }

    fn pair(self, words: &mut Reader<'_, '_>, one: NodeId) -> Result<Vec<(NodeId, NodeId)>, Diagnostic> {
        let sign = words.word("- or ->")?;
        if !["-", "->"].contains(&sign.text) {
            let message = format!("Expected - (both ways) or -> (one way), found {}.", quoted(sign.text));
            return Err(words.line.diagnose(Some(sign), message));
        }
        let name = words.peek();
        let other = self.node(words)?;
        if one == other {
            return Err(words.line.diagnose(name, "A link needs two different nodes."));
        }
        Ok(if sign.text == "-" { vec![(one, other), (other, one)] } else { vec![(one, other)] })
    }

    pub(super) fn partition<P: Model>(self, words: &mut Reader<'_, '_>) -> Result<Action<P>, Diagnostic> {
        let mut groups = vec![Vec::new()];
        let mut seen = SortedSet::new();
        let first = words.peek();
        for word in words.all() {
            if word.text == "|" {
                groups.push(Vec::new());
                continue;
            }
            let node = self.target_called(words.line, word)?;
            if !seen.insert(node) {
                return Err(words.line.diagnose(Some(word), format!("{} is in two groups.", word.text)));
            }
            groups.last_mut().expect("there is a first group").push(node);
        }
        if groups.iter().any(Vec::is_empty) {
            let message = "Expected groups of nodes with | between them, like: partition b c | d e";
            return Err(words.line.diagnose(first, message));
        }
        Ok(Action::Partition { groups })
    }

    pub(super) fn link<P: Model>(self, words: &mut Reader<'_, '_>) -> Result<Action<P>, Diagnostic> {
        let links = self.links(words)?;
        let settings = if words.take("default") { Vec::new() } else { settings(words, network_setting)? };
        Ok(Action::Link { links, settings })
    }

    /// Parses an action on one in-flight message or, with `every` or `next`, on future messages.
    pub(super) fn envelopes<'a, P: Model>(
        self,
        words: &mut Reader<'_, 'a>,
        what: EnvelopeVerb,
    ) -> Result<ParsedAction<'a, P>, Diagnostic> {
        let word = words.peek();
        let is_every = words.take("every");
        if !is_every && !words.take("next") {
            return self.envelope(words, what);
        }
        let kind = self.kind(words)?;
        let link = self.any_link(words)?;
        let what = match what {
            EnvelopeVerb::Drop => Treatment::Drop,
            EnvelopeVerb::Duplicate => Treatment::Duplicate,
            EnvelopeVerb::Delay { .. } => {
                words.must("by")?;
                Treatment::Delay { by_ms: time_ms(words, "a length of time, like 2s")? }
            }
            EnvelopeVerb::Deliver => {
                let message = "“every” and “next” work with drop, duplicate and delay, but not with deliver.";
                return Err(words.line.diagnose(word, message));
            }
        };
        let nth = match (is_every, words.take("nth")) {
            (true, false) => None,
            (true, true) => {
                return Err(words.line.diagnose(word, "“nth” cannot be combined with “every”: use “next” instead."));
            }
            (false, true) => Some(number(words, 1, COUNTED_MAX)?),
            (false, false) => Some(1),
        };
        Ok(ParsedAction::Trap { what, kind, link, nth })
    }

    pub(super) fn pass<'a, P: Model>(self, words: &mut Reader<'_, 'a>) -> Result<ParsedAction<'a, P>, Diagnostic> {
        words.must("every")?;
        let kind = self.kind(words)?;
        Ok(ParsedAction::Untrap { kind, link: self.any_link(words)? })
    }

    /// Reads `a -> b`, with `any` on either side.
    fn any_link(self, words: &mut Reader<'_, '_>) -> Result<(NodeFilter, NodeFilter), Diagnostic> {
        let end = |words: &mut Reader<'_, '_>| if words.take("any") { Ok(None) } else { self.node(words).map(Some) };
        let from = end(words)?;
        words.must("->")?;
        Ok((from, end(words)?))
    }

    pub(super) fn envelope<'a, P: Model>(
        self,
        words: &mut Reader<'_, 'a>,
        what: EnvelopeVerb,
    ) -> Result<ParsedAction<'a, P>, Diagnostic> {
        let kind = self.kind(words)?;
        let from = self.node(words)?;
        words.must("->")?;
        let to = self.node(words)?;
        let what = match what {
            EnvelopeVerb::Delay { .. } => {
                words.must("by")?;
                EnvelopeVerb::Delay { by_ms: time_ms(words, "a length of time, like 2s")? }
            }
            other => other,
        };
        let mut nth = 1;
        if words.peek().is_some() {
            words.must("nth")?;
            let word = words.word("a number")?;
            let number = word.text.parse().ok().filter(|number| *number >= 1);
            let bad = || {
                words.line.diagnose(Some(word), format!("{} is not a whole number of at least 1.", quoted(word.text)))
            };
            nth = number.ok_or_else(bad)?;
        }
        Ok(ParsedAction::Envelope { what, kind, link: (from, to), nth })
    }
}

/// Whether the list of links has ended: a setting, a final `default` or nothing follows.
fn is_end_of_links(words: &Reader<'_, '_>) -> bool {
    match words.rest() {
        [] => true,
        [word] if word.text == "default" => true,
        [word, ..] => word.text.find('=').is_some_and(|at| at > 0),
    }
}
