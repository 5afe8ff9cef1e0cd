//! Script words of earlier releases. The reader accepts them; completion, error messages and the docs use only the
//! current ones.

/// Renamed columns: the protocol's key, the old id and the current id.
const COLUMNS: [(&str, &str, &str); 1] = [("itchain", "flaws", "errors")];

/// Timers that became one timer per peer, named `WORD:PEER`: the protocol's key and the word.
const PER_PEER_TIMERS: [(&str, &str); 1] = [("itchain", "redial")];

/// Renamed timers: the protocol's key, the old word and the current word.
const TIMERS: [(&str, &str, &str); 1] = [("raft", "answer:0", "answer:pending")];

/// A line for each reworded part of an answer: the current text, a tab, and the old text.
const REWORDED_ANSWERS: &str = include_str!("reworded-answers.tsv");

/// The text that an earlier release gave this answer, if it was another.
pub(super) fn old_answer(text: &str) -> Option<String> {
    let mut pairs = REWORDED_ANSWERS.lines().filter_map(|line| line.split_once('\t'));
    pairs.find(|(current, _)| text.contains(current)).map(|(current, old)| text.replace(current, old))
}

/// The current id of a column, if `id` is an old one.
pub(super) fn renamed_column(protocol: &str, id: &str) -> Option<&'static str> {
    COLUMNS.iter().find(|(key, old, _)| *key == protocol && *old == id).map(|(_, _, current)| *current)
}

/// Whether `word` is an old name of the timer `current`, or of the single timer that this per-peer timer replaced.
pub(super) fn is_old_timer_word(protocol: &str, word: &str, current: &str) -> bool {
    let is_of_peer = || current.strip_prefix(word).is_some_and(|rest| rest.starts_with(':'));
    TIMERS.contains(&(protocol, word, current)) || (PER_PEER_TIMERS.contains(&(protocol, word)) && is_of_peer())
}
