//! Answers that stored scripts may expect in other words than today's protocols give them.

use super::protocol_of;
use crate::erased::Erased;
use crate::registry::Registry;
use crate::scenario::expectation::{Claim, EXPECTATIONS_MAX, Expectation, Operator};
use crate::scenario::grammar::read_with;
use crate::scenario::lexer::Line;
use crate::scenario::run::play;

/// A line for each reworded part of an answer: the current text, a tab, and the old text.
const REWORDED_ANSWERS: &str = include_str!("reworded-answers.tsv");
/// The protocols that give those answers. A plug-in may well use one of the old texts as its own.
const REWORDING_PROTOCOLS: [&str; 4] = ["raft", "watercraft", "itchain", "pocket"];

/// Each current text with its old one.
fn rewordings(protocol: &str) -> impl Iterator<Item = (&'static str, &'static str)> {
    let table = if REWORDING_PROTOCOLS.contains(&protocol) { REWORDED_ANSWERS } else { "" };
    table.lines().filter_map(|pair| pair.split_once('\t'))
}

/// Translates a line that has a whole old text. `lacks` always refers to the current one.
pub(super) fn with_whole_text(protocol: &str, line: &Line<'_>) -> Option<String> {
    let words: Vec<&str> = line.words.iter().map(|word| word.text).collect();
    if !words.contains(&"answer") || words.contains(&"lacks") {
        return None;
    }
    let text = words.join(" ");
    let (current, old) = rewordings(protocol).find(|(_, old)| text.contains(old))?;
    Some(text.replacen(old, current, 1))
}

/// Translates the expectations that have a part of an old text, such as `has go`; `None` if there are none.
///
/// A few words may belong to any answer. So the script is played with every possible translation as a further
/// expectation, and one is taken only if it matches an answer that the words as written do not.
pub(super) fn with_partial_texts(registry: &Registry, script: &str, seed: Option<u64>) -> Option<String> {
    let protocol = protocol_of(script);
    if !script.contains("answer") {
        return None;
    }
    let mut scenario = read_with(registry, script, None).ok()?;
    let mut candidates: Vec<(usize, Expectation)> = Vec::new();
    for (index, expected) in scenario.expectations.iter().enumerate() {
        let translations = rewordings(protocol).filter_map(|(current, old)| translated(expected, current, old));
        candidates.extend(translations.map(|translation| (index, translation)));
    }
    candidates.truncate(EXPECTATIONS_MAX);
    if candidates.is_empty() {
        return None;
    }

    let written_len = scenario.expectations.len();
    scenario.expectations.extend(candidates.iter().map(|(_, candidate)| candidate.clone()));
    let results = play::<Erased>(&scenario, scenario.seed.or(seed)?).ok()?.outcome.expectations;
    let matches = |index: usize| (results[index].status == "holds") != scenario.expectations[index].is_negated;
    let mut lines: Vec<String> = script.split('\n').map(str::to_owned).collect();
    for (number, (index, candidate)) in candidates.iter().enumerate() {
        if !matches(*index) && matches(written_len + number) {
            let line = lines.get_mut((candidate.line as usize).checked_sub(1)?)?;
            *line = line.replacen(&scenario.expectations[*index].text, &candidate.text, 1);
        }
    }
    Some(lines.join("\n"))
}

/// The expectation with the current text in place of its part of the old one, if it has such a part.
fn translated(expected: &Expectation, current: &str, old: &str) -> Option<Expectation> {
    let mut translation = expected.clone();
    let Claim::Answer { relation, values, .. } = &mut translation.claim else { return None };
    let written_len = values.len();
    let is_old = |value: &String| old.split(' ').any(|word| word == value);
    match relation {
        Operator::Has if values.iter().any(is_old) => values.retain(|value| !is_old(value)),
        Operator::Starts => {
            let starts_old = |from: &usize| old.split(' ').take(written_len - from).eq(&values[*from..]);
            values.truncate((0..written_len).find(starts_old)?);
        }
        _ => return None,
    }
    values.extend(current.split(' ').map(str::to_owned));
    let words: Vec<&str> = expected.text.split_whitespace().collect();
    let start = words.get(..words.len().checked_sub(written_len)?)?;
    translation.text = format!("{} {}", start.join(" "), values.join(" "));
    Some(translation)
}
