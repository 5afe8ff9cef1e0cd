//! Protocol parameters (timeouts, sizes and policies) and helpers to parse their values.

use thiserror::Error;

use super::Data;

/// The description and current value of a parameter.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParamInfo {
    /// The identifier used in scripts.
    pub id: &'static str,
    /// The display name.
    pub title: &'static str,
    /// A one-sentence description.
    pub help: &'static str,
    /// `"ms"`, `"bytes"`, or empty for a policy or a plain number.
    pub unit: &'static str,
    /// The value in script syntax.
    pub value: String,
    /// The allowed values of an enumeration; empty for a number.
    pub choices: &'static [&'static str],
}

/// An error from setting a parameter.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[non_exhaustive]
pub enum ParamError {
    /// No parameter has this id.
    #[error("There is no parameter “{0}” in this protocol.")]
    Unknown(String),
    /// The value is invalid for this parameter.
    #[error("Invalid value “{value}” for {id}: {expected}.")]
    BadValue {
        /// The parameter's id.
        id: &'static str,
        /// The rejected value.
        value: String,
        /// A description of the valid values.
        expected: String,
    },
}

impl ParamError {
    /// Creates a [`BadValue`](Self::BadValue) error.
    pub fn bad_value(id: &'static str, value: &str, expected: impl Into<String>) -> Self {
        Self::BadValue { id, value: value.to_owned(), expected: expected.into() }
    }
}

/// The parameters of a protocol. `Default` provides the protocol's default values.
pub trait ParamSet: Data + Default {
    /// All parameters with their current values.
    fn infos(&self) -> Vec<ParamInfo>;

    /// Parses `value` and assigns it to the parameter `id`.
    ///
    /// # Errors
    /// The parameter is unknown or the value is invalid. The parameters are then unchanged.
    fn set(&mut self, id: &str, value: &str) -> Result<(), ParamError>;

    /// The unused columns and properties of a protocol that is [loaded at run time](crate::loaded).
    fn gaps(&self) -> Option<crate::loaded::Gaps> {
        None
    }
}

/// For protocols without parameters.
impl ParamSet for () {
    fn infos(&self) -> Vec<ParamInfo> {
        Vec::new()
    }

    fn set(&mut self, id: &str, _: &str) -> Result<(), ParamError> {
        Err(ParamError::Unknown(id.to_owned()))
    }
}

/// Parses a duration such as `20ms`, `1s`, `2.5s`, `3min` or `1h`. A bare number means milliseconds.
///
/// ```
/// # use consensus_lab_api as consensus_lab;
/// use consensus_lab::node::read_duration_ms;
/// assert_eq!(read_duration_ms("2.5s"), Some(2500));
/// assert_eq!(read_duration_ms("-1s"), None);
/// ```
pub fn read_duration_ms(word: &str) -> Option<u64> {
    let split = word.find(|c: char| !(c.is_ascii_digit() || c == '.')).unwrap_or(word.len());
    let (number, unit) = word.split_at(split);
    let unit_ms: u64 = match unit {
        "" | "ms" => 1,
        "s" => 1_000,
        "min" => 60_000,
        "h" => 3_600_000,
        _ => return None,
    };
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    if whole.len() > 9 || fraction.len() > 3 || (whole.is_empty() && fraction.is_empty()) {
        return None;
    }
    let whole: u64 = if whole.is_empty() { 0 } else { whole.parse().ok()? };
    let thousandths: u64 = if fraction.is_empty() { 0 } else { format!("{fraction:0<3}").parse().ok()? };
    let thousandths = thousandths * unit_ms;
    thousandths.is_multiple_of(1_000).then_some(whole * unit_ms + thousandths / 1_000)
}

/// Parses a duration parameter within inclusive bounds, in milliseconds.
///
/// # Errors
/// The value is malformed or out of range. The message states the bounds.
pub fn read_time_ms(id: &'static str, value: &str, (least_ms, most_ms): (u32, u32)) -> Result<u32, ParamError> {
    let read = read_duration_ms(value).and_then(|time_ms| u32::try_from(time_ms).ok());
    read.filter(|time_ms| (least_ms..=most_ms).contains(time_ms)).ok_or_else(|| {
        let (least, most) = (write_duration_ms(least_ms.into()), write_duration_ms(most_ms.into()));
        ParamError::bad_value(id, value, format!("expected a duration from {least} to {most}"))
    })
}

/// Parses an integer parameter within inclusive bounds.
///
/// # Errors
/// The value is malformed or out of range. The message states the bounds.
pub fn read_number(id: &'static str, value: &str, (least, most): (u32, u32)) -> Result<u32, ParamError> {
    let read = value.parse().ok().filter(|number| (least..=most).contains(number));
    read.ok_or_else(|| ParamError::bad_value(id, value, format!("expected a whole number from {least} to {most}")))
}

/// Parses an enumerated parameter, given pairs of keyword and value.
///
/// # Errors
/// The keyword is unknown. The message lists the valid ones.
pub fn read_choice<T: Copy>(id: &'static str, value: &str, choices: &[(&str, T)]) -> Result<T, ParamError> {
    let found = choices.iter().find(|(word, _)| *word == value).map(|(_, choice)| *choice);
    found.ok_or_else(|| {
        let words: Vec<&str> = choices.iter().map(|(word, _)| *word).collect();
        ParamError::bad_value(id, value, format!("expected one of {}", words.join(", ")))
    })
}

/// Formats a duration so that [`read_duration_ms`] can parse it: `20ms`, `1s`, `2.5s`.
pub fn write_duration_ms(duration_ms: u64) -> String {
    let (seconds, rest_ms) = (duration_ms / 1_000, duration_ms % 1_000);
    match (seconds, rest_ms) {
        (0, 1..) => format!("{rest_ms}ms"),
        (_, 0) => format!("{seconds}s"),
        _ => format!("{seconds}.{}s", format!("{rest_ms:03}").trim_end_matches('0')),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_round_trip() {
        for duration_ms in [0, 1, 20, 999, 1_000, 2_500, 4_200, 60_000, 61_001] {
            let word = write_duration_ms(duration_ms);
            assert_eq!(read_duration_ms(&word), Some(duration_ms), "{word}");
        }
        for word in ["", "s", "1y", "1.2345s", "1e3", "0.5ms", "٣s", "99999999999999999999s", "1 s"] {
            assert_eq!(read_duration_ms(word), None, "{word}");
        }
    }

    #[test]
    fn range_errors_state_the_bounds() {
        let words = |error: ParamError| error.to_string();
        assert_eq!(
            (read_time_ms("beat", "10ms", (10, 600_000)), read_time_ms("beat", "10min", (10, 600_000))),
            (Ok(10), Ok(600_000))
        );
        let expected = "Invalid value “9ms” for beat: expected a duration from 10ms to 600s.";
        assert_eq!(read_time_ms("beat", "9ms", (10, 600_000)).map_err(words), Err(expected.to_owned()));
        assert!(
            read_time_ms("beat", "601s", (10, 600_000)).is_err() && read_time_ms("beat", "x", (10, 600_000)).is_err()
        );
        assert_eq!((read_number("size", "1", (1, 9)), read_number("size", "9", (1, 9))), (Ok(1), Ok(9)));
        let expected = "Invalid value “0” for size: expected a whole number from 1 to 9.";
        assert_eq!(read_number("size", "0", (1, 9)).map_err(words), Err(expected.to_owned()));
        let choices = [("solo", false), ("pbft", true)];
        assert_eq!(read_choice("engine", "pbft", &choices), Ok(true));
        let expected = "Invalid value “raft” for engine: expected one of solo, pbft.";
        assert_eq!(read_choice("engine", "raft", &choices).map_err(words), Err(expected.to_owned()));
    }
}
