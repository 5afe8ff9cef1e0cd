//! Words that stored data may have and the parser does not know, with their translation into the current ones.

use super::old_answers::with_whole_text;
use super::{head_of, protocol_of};
use crate::erased::Erased;
use crate::model::Presentation;
use crate::registry::Registry;
use crate::scenario::act::read_line;
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::grammar::read_with;
use crate::scenario::lexer::{Line, Word};
use crate::scenario::run::{play_up_to, without_impossible_actions};
use crate::scenario::{At, Scenario, TIME_MS_MAX};
use crate::world::World;

/// Renamed columns: the protocol, the old id and the current id.
const COLUMNS: [(&str, &str, &str); 1] = [("itchain", "flaws", "errors")];

/// Renamed timers: the protocol, the old word and the current word.
const TIMERS: [(&str, &str, &str); 1] = [("raft", "answer:0", "answer:pending")];

/// Timers that became one timer per peer, named `WORD:PEER`: the protocol and the word. The word alone stands for the
/// first of them that is running, so only a run can translate it.
const PER_PEER_TIMERS: [(&str, &str); 1] = [("itchain", "redial")];

const TIMER_VERBS: [&str; 3] = ["force", "hold", "release"];

/// The current id of a column, if `id` is an old one.
pub(in crate::scenario) fn current_column(protocol: &str, id: &str) -> Option<&'static str> {
    COLUMNS.iter().find(|(key, old, _)| *key == protocol && *old == id).map(|(_, _, current)| *current)
}

/// The one of the `running` timers that `word` stands for, if it is an old word.
pub(in crate::scenario) fn current_timer<'t>(protocol: &str, word: &str, running: &[&'t str]) -> Option<&'t str> {
    let is_per_peer = PER_PEER_TIMERS.contains(&(protocol, word));
    running.iter().copied().find(|timer| {
        let has_peer = timer.strip_prefix(word).is_some_and(|rest| rest.starts_with(':'));
        (is_per_peer && has_peer) || TIMERS.contains(&(protocol, word, timer))
    })
}

/// Translates an action of a saved run or of a recording, given the world before it.
pub fn restore_action<P: Presentation>(world: &World<P>, line: &str) -> String {
    let protocol = P::info(world.rules()).key;
    let translate = |old| with_suggested_timer(protocol, line, old, &read_line(world, line).err()?);
    let translated = Line::cut(None, line).and_then(|words| old_timer(protocol, &words)).and_then(translate);
    translated.unwrap_or_else(|| line.to_owned())
}

/// Translates the old words of a script's line that need no run to decide.
pub(super) fn translate_line(protocol: &str, text: &str) -> String {
    let Some(line) = Line::cut(None, text) else { return text.to_owned() };
    let translated = match line.words[0].text {
        "at" => with_renamed_timer(protocol, text, &line),
        "when" => with_renamed_timer(protocol, text, &line).or_else(|| with_whole_text(protocol, &line)),
        "expect" => with_renamed_column(protocol, text, &line).or_else(|| with_whole_text(protocol, &line)),
        _ => None,
    };
    translated.unwrap_or_else(|| text.to_owned())
}

/// The script with the first action on an old per-peer timer translated; `None` if none is left that can be.
pub(super) fn with_next_peer_named(registry: &Registry, script: &str, seed: Option<u64>) -> Option<String> {
    let protocol = protocol_of(script);
    let has_old_timer = |text| Line::cut(None, text).is_some_and(|line| old_timer(protocol, &line).is_some());
    if !script.lines().filter(|line| head_of(line) == "at").any(has_old_timer) {
        return None;
    }
    let scenario = read_with(registry, script, None).ok()?;
    let seed = scenario.seed.or(seed)?;
    let (_, impossible) = without_impossible_actions(&with_all_actions(scenario, seed)?, seed).ok()?;
    let mut lines: Vec<String> = script.split('\n').map(str::to_owned).collect();
    let (index, translated) = impossible.iter().find_map(|error| {
        let index = (error.line? as usize).checked_sub(1)?;
        let text = lines.get(index)?;
        let old = old_timer(protocol, &Line::cut(None, text)?)?;
        Some((index, with_suggested_timer(protocol, text, old, error)?))
    })?;
    // A table names an action by its words.
    let old_action = timer_action(&lines[index])?;
    let new_action = timer_action(&translated)?;
    for line in lines.iter_mut().filter(|line| head_of(line) == "when") {
        *line = line.replace(&old_action, &new_action);
    }
    lines[index] = translated;
    Some(lines.join("\n"))
}

/// The scenario with a run that reaches its last action. A reader may have played on beyond the script's end, and acted.
fn with_all_actions(scenario: Scenario, seed: u64) -> Option<Scenario> {
    let mut end_ms = scenario.end_ms().max(scenario.last_planned_ms());
    let mut extended = scenario;
    if let Some(At::Frame(frame)) = extended.framed.last().map(|planned| planned.at) {
        extended.run_ms = Some(TIME_MS_MAX);
        let (timeline, _) = play_up_to::<Erased>(&extended, seed, frame).ok()?;
        end_ms = end_ms.max(timeline.world().now_ms());
    }
    extended.run_ms = Some(end_ms);
    Some(extended)
}

/// The words of a line from `force`, `hold` or `release` on.
fn timer_action(text: &str) -> Option<String> {
    let line = Line::cut(None, text)?;
    let verb = line.words.iter().position(|word| TIMER_VERBS.contains(&word.text))?;
    Some(line.words[verb..].iter().map(|word| word.text).collect::<Vec<_>>().join(" "))
}

/// The timer that a line acts on, if it has an old word.
fn old_timer<'a>(protocol: &str, line: &Line<'a>) -> Option<Word<'a>> {
    let is_old = |word: &str| {
        PER_PEER_TIMERS.contains(&(protocol, word))
            || TIMERS.iter().any(|(key, old, _)| (*key, *old) == (protocol, word))
    };
    line.words.windows(2).find(|pair| TIMER_VERBS.contains(&pair[0].text) && is_old(pair[1].text)).map(|pair| pair[1])
}

/// The error for an old timer suggests the [current one](current_timer), if that is running.
fn with_suggested_timer(protocol: &str, text: &str, old: Word<'_>, error: &Diagnostic) -> Option<String> {
    let current = current_timer(protocol, old.text, &[error.nearest.as_deref()?])?;
    Some(replace_word(text, old, current))
}

fn with_renamed_timer(protocol: &str, text: &str, line: &Line<'_>) -> Option<String> {
    let timer = old_timer(protocol, line)?;
    let (_, _, current) = TIMERS.iter().find(|(key, old, _)| (*key, *old) == (protocol, timer.text))?;
    Some(replace_word(text, timer, current))
}

fn with_renamed_column(protocol: &str, text: &str, line: &Line<'_>) -> Option<String> {
    let mut words = line.reader();
    words.take("expect");
    words.take("broken");
    for keyword in ["at", "by", "from", "until"] {
        if words.take(keyword) {
            words.word("a time").ok()?;
        }
    }
    words.take("not");
    let column = words.peek()?;
    Some(replace_word(text, column, current_column(protocol, column.text)?))
}

/// `word` has to be cut from `text`.
fn replace_word(text: &str, word: Word<'_>, replacement: &str) -> String {
    let start = word.text.as_ptr().addr() - text.as_ptr().addr();
    [&text[..start], replacement, &text[start + word.text.len()..]].concat()
}
