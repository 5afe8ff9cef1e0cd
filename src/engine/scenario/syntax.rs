//! A script as data, so that the page needs no parser of its own.
//!
//! This is syntax only. It needs no protocol and refuses nothing: a line that is not understood has its words and no
//! more. Joining the texts of the lines with line feeds gives the script back.

use serde::Serialize;

use super::diagnostic::{Diagnostic, quoted};
use super::grammar;
use super::lexer::{Line, Word};
use super::parsed_action::is_verb;
use super::plan::At;
use super::provenance::{self, CountedSteps, Finding, TitleClause};
use super::recording;
use crate::node::read_duration_ms;
use crate::registry::Registry;

/// The keyword of the item that stands for consecutive lines of a recording.
const RECORDING: &str = ">";

/// The lines of a script, and what its title and comments say about it.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ParsedScript {
    /// All lines, including blank ones and comments.
    pub lines: Vec<ScriptLine>,
    /// The names in the `nodes` line.
    pub nodes: Vec<String>,
    /// The id of the rule set with which the `rules` line starts.
    pub rule_set: Option<String>,
    /// The number of lines of the leading comment.
    pub comment_lines: usize,
    /// The text of the leading comment.
    pub description: String,
    /// Whether the description says that it is about the run from which this one was derived.
    pub describes_original: bool,
    /// The parts of the title between its colons.
    pub title: Vec<TitleClause>,
    /// Present if a search wrote the script.
    pub finding: Option<Finding>,
    /// Present for a counterexample in which time stands still.
    pub steps: Option<CountedSteps>,
    /// The frame from which the sender of a link changed the run.
    pub changed_from: Option<u32>,
}

/// A line of a script, or consecutive lines of a recording.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ScriptLine {
    /// Its number, from 1.
    pub number: u32,
    /// The line as written.
    pub text: String,
    /// Its first word: empty for a blank line or a comment, and `>` for a recording.
    pub keyword: String,
    /// The other words, without a comment. A recording has none.
    pub args: Vec<String>,
    /// The time of an `at` or `run` line, or of the last step of a recording.
    pub time_ms: Option<f64>,
    /// The frame of an `at frame` line.
    pub frame: Option<usize>,
    /// The action of an `at` or `every` line.
    pub action: Option<ScriptAction>,
}

/// An action. A part that it does not have is empty.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[non_exhaustive]
pub struct ScriptAction {
    /// Its words, with single spaces.
    pub text: String,
    /// Its first word.
    pub verb: String,
    /// The word after the verb, such as the node of `spawn`, the timer of `force` or the sender of `link`.
    pub subject: String,
    /// The node or role after the last `at`, `to` or `->`.
    pub target: String,
    /// The verb of the request that it sends, once or periodically.
    pub request: String,
    /// The key and the value of each word with a `=`.
    pub settings: Vec<(String, String)>,
    /// The id of each rule that it switches, with `on` or `off`.
    pub switches: Vec<(String, String)>,
}

/// Parses a script.
pub fn parse_script(script: &str) -> ParsedScript {
    let lines = lines_of(script);
    let args_of = |keyword: &str| lines.iter().find(|line| line.keyword == keyword).map_or(&[][..], |line| &line.args);
    let names = args_of("nodes").iter().map(|word| word.trim_matches(['(', ')', '|']));
    let comment = provenance::leading_comment(script);
    let sentences: Vec<&str> = comment.iter().copied().filter(|text| !text.is_empty()).collect();
    let description = sentences.join(" ");
    let origin = provenance::Origin::of(&lines);
    let title = provenance::title_clauses(&args_of("title").join(" "), origin);
    ParsedScript {
        nodes: names.filter(|name| !name.is_empty()).map(str::to_owned).collect(),
        rule_set: match args_of("rules") {
            [first, id, ..] if first == "ladder" => Some(id.clone()),
            _ => None,
        },
        comment_lines: comment.len(),
        describes_original: description.starts_with(provenance::ORIGINAL),
        finding: origin.is_found.then(|| provenance::finding(&description)),
        steps: provenance::counted_steps(script),
        changed_from: provenance::changed_from(script),
        description,
        title,
        lines,
    }
}

/// Parses an action without a time, such as that of a frame.
pub fn parse_action(line: &str) -> ScriptAction {
    Line::cut(None, line).map(|line| action_of(&line.words)).unwrap_or_default()
}

/// The name of the protocol that an error points at, if the registry lacks it. A long one is shortened, as in messages.
pub fn unknown_protocol_at(registry: &Registry, script: &str, error: &Diagnostic) -> Option<String> {
    let index = usize::try_from(error.line?.checked_sub(1)?).ok()?;
    let line = Line::cut(error.line, script.lines().nth(index)?)?;
    let [keyword, name] = line.words[..] else { return None };
    let is_at_name = keyword.text == "protocol" && error.column == Some(name.column);
    if !is_at_name || registry.keys().any(|key| key == name.text) {
        return None;
    }
    Some(quoted(name.text).strip_prefix('“')?.strip_suffix('”')?.to_owned())
}

pub(super) fn lines_of(script: &str) -> Vec<ScriptLine> {
    let mut lines: Vec<ScriptLine> = Vec::new();
    for (number, text) in (1..).zip(script.split('\n')) {
        let Some(record) = text.strip_prefix(recording::MARK) else {
            lines.push(line_of(number, text));
            continue;
        };
        let time_ms = record.split(' ').next().and_then(|word| word.parse::<u64>().ok()).map(|ms| ms as f64);
        if let Some(last) = lines.last_mut().filter(|last| last.keyword == RECORDING) {
            last.text.push('\n');
            last.text.push_str(text);
            last.time_ms = time_ms.or(last.time_ms);
        } else {
            let keyword = RECORDING.to_owned();
            lines.push(ScriptLine { number, text: text.to_owned(), keyword, time_ms, ..ScriptLine::default() });
        }
    }
    lines
}

fn line_of(number: u32, text: &str) -> ScriptLine {
    let mut parsed = ScriptLine { number, text: text.to_owned(), ..ScriptLine::default() };
    let Some(line) = Line::cut(Some(number), text) else { return parsed };
    parsed.keyword = line.words[0].text.to_owned();
    parsed.args = line.words[1..].iter().map(|word| word.text.to_owned()).collect();
    match line.words[0].text {
        "at" => {
            let mut words = line.reader();
            match grammar::at(&mut words) {
                Ok(At::Time(ms)) => parsed.time_ms = Some(ms as f64),
                Ok(At::Frame(frame)) => parsed.frame = Some(frame),
                Err(_) => return parsed,
            }
            parsed.action = Some(action_of(words.rest()));
        }
        "every" => parsed.action = Some(action_of(&line.words)),
        "run" => parsed.time_ms = parsed.args.first().and_then(|word| read_duration_ms(word)).map(|ms| ms as f64),
        _ => {}
    }
    parsed
}

fn action_of(words: &[Word<'_>]) -> ScriptAction {
    let words: Vec<&str> = words.iter().map(|word| word.text).collect();
    let word = |index: usize| words.get(index).copied().unwrap_or_default();
    let target = words.windows(2).rfind(|pair| matches!(pair[0], "at" | "to" | "->")).map_or("", |pair| pair[1]);
    let request = match word(0) {
        _ if target.is_empty() => "",
        "every" if read_duration_ms(word(1)).is_some() => word(2),
        "cancel" if word(1) == "every" => "",
        // No other common action with one of these verbs has a target.
        verb @ ("every" | "cancel" | "isolate") => verb,
        verb if is_verb(verb) => "",
        verb => verb,
    };
    let settings = words.iter().filter_map(|word| word.split_once('='));
    ScriptAction {
        text: words.join(" "),
        verb: word(0).to_owned(),
        subject: word(1).to_owned(),
        target: target.to_owned(),
        request: request.to_owned(),
        settings: settings.map(|(key, value)| (key.to_owned(), value.to_owned())).collect(),
        switches: if word(0) == "rule" { switches_of(&words[1..]) } else { Vec::new() },
    }
}

/// Reads `a b on c off`.
fn switches_of(words: &[&str]) -> Vec<(String, String)> {
    let mut switches = Vec::new();
    for group in words.split_inclusive(|word| matches!(*word, "on" | "off")) {
        if let [ids @ .., state @ ("on" | "off")] = group {
            for id in ids {
                switches.push(((*id).to_owned(), (*state).to_owned()));
            }
        }
    }
    switches
}
