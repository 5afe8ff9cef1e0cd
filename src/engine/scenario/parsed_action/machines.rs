//! Parses actions on a machine: starts, crashes, disks, timers and parameters.

use super::names::check_name;
use super::values::{number, setting, settings};
use super::{Known, ParsedAction, TimerVerb};
use crate::model::Model;
use crate::node::read_duration_ms;
use crate::scenario::completion::List;
use crate::scenario::diagnostic::{Diagnostic, quoted};
use crate::scenario::lexer::Reader;
use crate::world::{Action, COUNTED_MAX, CrashCause, LOST_WRITES_MAX};

impl Known<'_> {
    pub(super) fn spawn<'a, P: Model>(self, words: &mut Reader<'_, 'a>) -> Result<ParsedAction<'a, P>, Diagnostic> {
        let name = words.word("the new node's name")?;
        check_name(words.line, name)?;
        let contact = if words.peek().is_some() {
            words.must("through")?;
            Some(self.node(words)?)
        } else {
            None
        };
        Ok(ParsedAction::Spawn { name, contact })
    }

    /// Parses a node name, optionally followed by the data to lose or a trigger.
    pub(super) fn crash<P: Model>(self, words: &mut Reader<'_, '_>) -> Result<Action<P>, Diagnostic> {
        let node = self.node(words)?;
        if words.peek().is_none() {
            return Ok(Action::Crash { node, cause: CrashCause::Ordered });
        }
        let line = words.line;
        let how = words.word("losing, tearing or after")?;
        match how.text {
            "losing" => {
                let count = number(words, 1, LOST_WRITES_MAX)?;
                let what = words.word("writes or flushes")?;
                let cause = match what.text {
                    "write" | "writes" => CrashCause::LosingWrites(count),
                    "flush" | "flushes" => CrashCause::LosingFlushes(count),
                    other => {
                        let message = format!("Expected writes or flushes, found {}.", quoted(other));
                        return Err(line.wrong(what, message, ["writes", "flushes", "write", "flush"]));
                    }
                };
                Ok(Action::Crash { node, cause })
            }
            "tearing" => {
                words.must("a")?;
                words.must("flush")?;
                Ok(Action::Crash { node, cause: CrashCause::Tearing })
            }
            "after" => {
                let envelopes = number(words, 0, COUNTED_MAX)?;
                if !words.take("message") {
                    words.must("messages")?;
                }
                Ok(Action::CrashAfter { node, envelopes })
            }
            other => {
                let message = format!("Expected losing, tearing or after, found {}.", quoted(other));
                Err(line.wrong(how, message, ["losing", "tearing", "after"]))
            }
        }
    }

    /// Reads `b`, `b through c` or `b truncated`.
    pub(super) fn restart<P: Model>(self, words: &mut Reader<'_, '_>) -> Result<Action<P>, Diagnostic> {
        let node = self.node(words)?;
        let is_truncated = words.take("truncated");
        let mut contact = None;
        if words.peek().is_some() {
            words.must("through")?;
            let name = words.peek();
            contact = Some(self.node(words)?);
            if contact == Some(node) {
                return Err(words.line.diagnose(name, "A node cannot join through itself."));
            }
        }
        let is_plain = contact.is_none() && !is_truncated;
        Ok(if is_plain { Action::Restart { node } } else { Action::Start { node, contact, is_truncated } })
    }

    /// Parses `latency=50ms` or `default`, optionally followed by `at b`.
    pub(super) fn disk<P: Model>(self, words: &mut Reader<'_, '_>) -> Result<Action<P>, Diagnostic> {
        let line = words.line;
        let word = words.word("latency=TIME or default")?;
        let latency_ms = match word.text.split_once('=') {
            None if word.text == "default" => None,
            Some(("latency", value)) => {
                let bad = || {
                    let message =
                        format!("{} is not a valid disk latency: expected up to 10min, like 50ms.", quoted(value));
                    line.diagnose(Some(word), message)
                };
                Some(read_duration_ms(value).filter(|ms| *ms <= crate::network::DELAY_MS_MAX).ok_or_else(bad)?)
            }
            _ => {
                let message = format!("Expected latency=TIME or default, found {}.", quoted(word.text));
                return Err(line.wrong(word, message, ["latency=50ms", "default"]));
            }
        };
        Ok(Action::Disk { node: self.at_node(words)?, latency_ms })
    }

    pub(super) fn param<'a, P: Model>(self, words: &mut Reader<'_, 'a>) -> Result<ParsedAction<'a, P>, Diagnostic> {
        if words.take("default") {
            words.must("at")?;
            return Ok(ParsedAction::ParamsAt(self.node(words)?, Vec::new()));
        }
        let settings = settings(words, |words| self.param_setting(words))?;
        Ok(match self.at_node(words)? {
            Some(node) => ParsedAction::ParamsAt(node, settings),
            None => ParsedAction::Params(settings),
        })
    }

    /// Reads `id=value` for a parameter.
    pub fn param_setting(self, words: &mut Reader<'_, '_>) -> Result<(String, String), Diagnostic> {
        words.seek(List::Params);
        setting(words, &self.vocabulary.params, |id, value| self.vocabulary.check_param(id, value), "parameter")
    }

    pub(super) fn timer<'a, P: Model>(
        self,
        words: &mut Reader<'_, 'a>,
        what: TimerVerb,
    ) -> Result<ParsedAction<'a, P>, Diagnostic> {
        let timer = words.word("the name of a timer")?;
        words.must("at")?;
        Ok(ParsedAction::Timer { what, timer, node: self.node(words)? })
    }

    /// Reads `a off`, `a b off` or `a off b on`.
    pub(super) fn switch<'a, P: Model>(self, words: &mut Reader<'_, '_>) -> Result<ParsedAction<'a, P>, Diagnostic> {
        let (line, mut switches) = (words.line, Vec::new());
        while switches.is_empty() || words.peek().is_some_and(|word| self.is_rule(word.text)) {
            let mut rules = vec![self.rule(line, words.word("the id of a rule")?)?];
            let on = loop {
                let word = words.word("on or off")?;
                match word.text {
                    "on" | "off" => break word.text == "on",
                    id if self.is_rule(id) => rules.push(self.rule(line, word)?),
                    other => {
                        let message = format!("Expected on or off, found {}.", quoted(other));
                        return Err(line.wrong(word, message, ["on", "off"]));
                    }
                }
            };
            switches.extend(rules.into_iter().map(|rule| (rule, on)));
        }
        Ok(ParsedAction::Switches(switches))
    }

    fn is_rule(self, word: &str) -> bool {
        self.vocabulary.rule_ids().any(|id| id == word)
    }
}
