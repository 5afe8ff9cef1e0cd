//! Option values that the commands read in the same way.

use consensus_lab_api::node::read_duration_ms;

/// The seed of a run or a search for which neither an option nor the script names one.
pub const DEFAULT_SEED: u64 = 1;

/// Reads a seed.
///
/// # Errors
/// Says what was expected.
pub fn seed(word: &str) -> Result<u64, String> {
    word.parse().map_err(|_| format!("expected a whole number from 0 to {}", u64::MAX))
}

/// Reads a duration with its unit.
///
/// # Errors
/// Says what was expected.
pub fn duration_ms(word: &str) -> Result<u64, &'static str> {
    read_duration_ms(word).ok_or("expected a duration like 2s")
}
