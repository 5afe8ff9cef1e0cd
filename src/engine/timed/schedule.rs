//! A run as data. Its lines stay words: an action holds the id of an envelope, which shifts when an earlier line is
//! removed, whereas `drop Vote a -> b` keeps its meaning.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::FaultPolicy;
use crate::erased::Erased;
use crate::module::{Module, Transport};
use crate::node::read_duration_ms;
use crate::scenario::{Scenario, is_table_line, provenance::is_mark};
use crate::timeline::Cursor;
use crate::world::Action;

/// How a script marks a pinned line.
const PIN: &str = "  # recovery";

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Line {
    pub at_ms: u64,
    pub words: String,
    /// Whether shrinking must keep it: without it, a liveness failure would not be the protocol's fault.
    pub is_pinned: bool,
}

impl Line {
    pub fn new(at_ms: u64, words: impl Into<String>) -> Self {
        Self { at_ms, words: words.into(), is_pinned: false }
    }

    pub fn pinned(at_ms: u64, words: impl Into<String>) -> Self {
        Self { is_pinned: true, ..Self::new(at_ms, words) }
    }

    /// Plays up to its time, and returns the action that it stands for there, if the policy allows it.
    pub fn resolve(
        &self,
        scenario: &Scenario,
        policy: &FaultPolicy,
        run: &mut Cursor<Erased>,
    ) -> Option<Action<Erased>> {
        while self.at_ms > 0 && run.advance(self.at_ms - 1) {}
        scenario.read_line(run.world(), &self.words).ok().filter(|action| policy.allows(run.world(), action))
    }
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Schedule {
    /// All other lines of its script.
    pub header: String,
    pub lines: Vec<Line>,
    pub end_ms: Option<u64>,
    pub expectations: Vec<String>,
    pub verdict: String,
}

impl Schedule {
    pub fn read(script: &str) -> Self {
        let mut schedule = Self::default();
        for text in script.lines() {
            let (keyword, rest) = first_word(text);
            let (time, words) = first_word(rest);
            match (keyword, read_duration_ms(time), words.strip_suffix(PIN)) {
                ("at", Some(at_ms), Some(words)) => schedule.lines.push(Line::pinned(at_ms, words)),
                ("at", Some(at_ms), None) => schedule.lines.push(Line::new(at_ms, words)),
                ("run", Some(end_ms), _) => schedule.end_ms = Some(end_ms),
                ("expect", ..) => schedule.expectations.push(rest.to_owned()),
                ("verdict", ..) => schedule.verdict = rest.to_owned(),
                // Neither fits the run once its lines have changed.
                _ if is_table_line(keyword) || is_mark(text) => {}
                _ => schedule.header.extend([text, "\n"]),
            }
        }
        schedule
    }
}

impl fmt::Display for Schedule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut script = self.header.clone();
        for Line { at_ms, words, is_pinned } in &self.lines {
            script += &line(&format!("at {at_ms}ms"), &format!("{words}{}", if *is_pinned { PIN } else { "" }));
        }
        script.extend(self.end_ms.map(|end_ms| line("run", &format!("{end_ms}ms"))));
        script.extend(self.expectations.iter().map(|expectation| line("expect", expectation)));
        f.write_str(&(script + &line("verdict", &self.verdict)))
    }
}

/// The first word of a line, and the rest.
pub fn first_word(text: &str) -> (&str, &str) {
    text.trim().split_once(char::is_whitespace).map_or((text.trim(), ""), |(word, rest)| (word, rest.trim()))
}

/// The first lines of a script.
pub fn head(title: &str, module: &Module, more: &[(&str, &str)]) -> String {
    let transport = if module.transport == Transport::Direct { "" } else { module.transport.word() };
    let lines = [("title", title), ("protocol", module.protocol), ("transport", transport)];
    lines.iter().chain(more).map(|(keyword, rest)| line(keyword, rest)).collect()
}

/// A line of a script; nothing if `rest` is blank.
pub fn line(keyword: &str, rest: &str) -> String {
    if rest.trim().is_empty() { String::new() } else { format!("{keyword:<10} {}\n", rest.trim()) }
}
