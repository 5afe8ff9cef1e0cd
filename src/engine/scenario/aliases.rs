//! Script words of earlier releases. The reader accepts them; completion, error messages and the docs use only the
//! current ones.

/// Renamed columns: the protocol's key, the old id and the current id.
const COLUMNS: [(&str, &str, &str); 1] = [("itchain", "flaws", "errors")];

/// Timers that became one timer per peer, named `WORD:PEER`: the protocol's key and the word.
const PER_PEER_TIMERS: [(&str, &str); 1] = [("itchain", "redial")];

/// The current id of a column, if `id` is an old one.
pub(super) fn renamed_column(protocol: &str, id: &str) -> Option<&'static str> {
    COLUMNS.iter().find(|(key, old, _)| *key == protocol && *old == id).map(|(_, _, current)| *current)
}

/// Whether `word` is the old name of the single timer that the per-peer timer `current` replaced.
pub(super) fn is_old_timer_word(protocol: &str, word: &str, current: &str) -> bool {
    PER_PEER_TIMERS.contains(&(protocol, word)) && current.strip_prefix(word).is_some_and(|rest| rest.starts_with(':'))
}
