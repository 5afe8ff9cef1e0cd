//! The records of `updates_count_once`. A script's update appends a word, so a value shows which updates it has come
//! from, and the check needs no versions.

use serde::{Deserialize, Serialize};

use crate::collections::SortedMap;
use crate::message::Request;
use crate::node::{Answer, AnswerKind, NodeId};
use crate::users::held::Held;

/// Stands between the words of a value.
pub const SEPARATOR: char = '+';

pub fn appended(value: Option<&String>, word: &str) -> String {
    value.map_or_else(|| word.to_owned(), |value| format!("{value}{SEPARATOR}{word}"))
}

fn extends(value: &str, start: &str) -> bool {
    start.is_empty() || value.strip_prefix(start).is_some_and(|rest| rest.is_empty() || rest.starts_with(SEPARATOR))
}

fn count(value: &str, word: &str) -> usize {
    value.split(SEPARATOR).filter(|other| *other == word).count()
}

/// The updates of one key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Log {
    /// The words that were not refused.
    asked: Vec<String>,
    confirmed: Vec<(NodeId, String)>,
    /// The newest value at any node.
    latest: String,
    /// The node that had it first, while that is running.
    decider: Option<NodeId>,
    /// Whether the key was set or deleted, or two hosts have decided without knowing of each other.
    may_lose: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Counted {
    logs: SortedMap<String, Log>,
    /// The first node and key with a word too many, or whose host has dropped one.
    miscounted: Option<(NodeId, String)>,
}

impl Counted {
    pub fn ask(&mut self, request: &Request) {
        if let Request::Append { key, word } = request {
            self.logs.get_or_insert_with(key.clone(), Log::default).asked.push(word.clone());
        }
    }

    pub fn answer(&mut self, node: NodeId, request: &Request, answer: &Answer) {
        let Request::Append { key, word } = request else { return };
        let Some(log) = self.logs.get_mut(key) else { return };
        if answer.kind() == AnswerKind::Done && !log.may_lose {
            log.confirmed.push((node, word.clone()));
        } else if answer.kind() == AnswerKind::Failed
            && let Some(index) = log.asked.iter().rposition(|asked| asked == word)
        {
            log.asked.remove(index);
            if log.asked.is_empty() {
                self.logs.remove(key);
            }
        }
    }

    pub fn end(&mut self, node: NodeId) {
        for log in self.logs.values_mut() {
            log.decider.take_if(|decider| *decider == node);
        }
    }

    /// Checks a register that has changed. `was_asked` says whether a client has requested a set or a deletion.
    pub fn look(&mut self, node: NodeId, register: &Held, was_asked: impl Fn(&str, Option<&str>) -> bool) {
        if self.logs.is_empty() {
            return;
        }
        for (key, value) in register.iter() {
            let Some(log) = self.logs.get_mut(key) else { continue };
            let ends = value.match_indices(SEPARATOR).map(|(end, _)| end).chain([value.len()]);
            let set_end = ends.filter(|end| was_asked(key, Some(&value[..*end]))).max();
            let words = &value[set_end.unwrap_or(0)..];
            let is_extra = |word: &str| count(words, word) > log.asked.iter().filter(|asked| *asked == word).count();
            let mut is_wrong = words.split(SEPARATOR).any(|word| !word.is_empty() && is_extra(word));
            log.may_lose |= set_end.is_some() || was_asked(key, None) || !register.has_versions();
            if !log.may_lose && !extends(&log.latest, value) {
                if extends(value, &log.latest) {
                    log.latest.clone_from(value);
                    log.decider = Some(node);
                } else {
                    is_wrong |= log.decider == Some(node);
                    log.may_lose = true;
                }
            }
            if is_wrong && self.miscounted.is_none() {
                self.miscounted = Some((node, key.clone()));
            }
        }
    }

    pub fn violation(&self) -> Option<(NodeId, String)> {
        let missing = |(key, log): (&String, &Log)| {
            let (node, _) = log.confirmed.iter().find(|(_, word)| !log.may_lose && count(&log.latest, word) == 0)?;
            Some((*node, key.clone()))
        };
        self.miscounted.clone().or_else(|| self.logs.iter().find_map(missing))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// x and y were requested, x is confirmed, and these nodes have shown these values.
    fn is_violated(shown: &[(u16, &str)]) -> bool {
        let mut counted = Counted::default();
        let append = |word: &str| Request::Append { key: "k".into(), word: word.into() };
        counted.ask(&append("x"));
        counted.ask(&append("y"));
        for (node, value) in shown {
            let mut plain = Held::default();
            plain.set("k".into(), (*value).into());
            counted.look(NodeId(*node), &Held::from_unversioned(&plain.entries), |_, _| false);
        }
        counted.answer(NodeId(0), &append("x"), &Answer::Done(String::new()));
        counted.violation().is_some()
    }

    #[test]
    fn only_a_second_host_may_lose_an_update_and_none_may_repeat_one() {
        assert!(!is_violated(&[(0, "x"), (1, "x+y"), (2, "x")]));
        assert!(!is_violated(&[(0, "x"), (1, "y"), (0, "y")]));
        assert!(is_violated(&[(0, "x"), (0, "y")]));
        assert!(is_violated(&[(0, "y")]));
        assert!(is_violated(&[(0, "x"), (1, "y"), (1, "x+y+x")]));
    }
}
