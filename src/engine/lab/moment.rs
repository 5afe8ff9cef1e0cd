//! Moments: the names by which the element and `render` refer to a point in a run.

use serde::Serialize;

use crate::node::read_duration_ms;

/// A point in a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "kind", content = "value", rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Moment {
    /// `opening`: the first frame at which all nodes run and one is the leader.
    Opening,
    /// `first-failure`: the first frame at which a property or an expectation is violated.
    FirstFailure,
    /// `end`: the last frame of the scenario.
    End,
    /// `frame 37`.
    Frame(usize),
    /// `250ms`, `4.2s` or `3min`: the last frame not later than this virtual time, in milliseconds.
    Time(u64),
    /// `when role some is leader`: the first frame at which this condition holds.
    When(String),
}

impl Moment {
    /// Parses a moment. Times are written as in scripts, but need their unit, and are rounded to whole milliseconds.
    ///
    /// ```
    /// # use consensus_lab_engine as consensus_lab;
    /// use consensus_lab::lab::Moment;
    /// assert_eq!(Moment::parse("frame 37"), Some(Moment::Frame(37)));
    /// assert_eq!(Moment::parse("37s"), Some(Moment::Time(37_000)));
    /// assert_eq!(Moment::parse("37"), None);
    /// ```
    pub fn parse(text: &str) -> Option<Self> {
        match (text, text.split_once(' ')) {
            ("opening", _) => Some(Self::Opening),
            ("first-failure", _) => Some(Self::FirstFailure),
            ("end", _) => Some(Self::End),
            (_, Some(("frame", number))) => number.parse().ok().map(Self::Frame),
            (_, Some(("when", query))) if !query.trim().is_empty() => Some(Self::When(query.to_owned())),
            _ => time_ms(text).map(Self::Time),
        }
    }
}

/// Unlike a script, a moment may have more digits than whole milliseconds need: pages compute them with floats.
fn time_ms(text: &str) -> Option<u64> {
    let number = text.trim_end_matches(|sign: char| sign.is_ascii_lowercase());
    let unit = &text[number.len()..];
    if unit.is_empty() || !number.chars().all(|sign| sign.is_ascii_digit() || sign == '.') {
        return None;
    }
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let whole = if whole.is_empty() && !fraction.is_empty() { "0" } else { whole };
    let (whole_ms, unit_ms) = (read_duration_ms(&[whole, unit].concat())?, read_duration_ms(&["1", unit].concat())?);
    // Long multiplication from the last digit, in tenths of a millisecond.
    let carry = |tenths: u64, digit: char| Some(tenths / 10 + u64::from(digit.to_digit(10)?) * unit_ms);
    Some(whole_ms + (fraction.chars().rev().try_fold(0, carry)? + 5) / 10)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_kind_of_moment_is_parsed() {
        for (text, moment) in [
            ("opening", Moment::Opening),
            ("first-failure", Moment::FirstFailure),
            ("end", Moment::End),
            ("frame 37", Moment::Frame(37)),
            ("37ms", Moment::Time(37)),
            ("4s", Moment::Time(4_000)),
            ("1.5s", Moment::Time(1_500)),
            (".5min", Moment::Time(30_000)),
            ("1.5ms", Moment::Time(2)),
            ("0.30000000000000004s", Moment::Time(300)),
            ("0.9996s", Moment::Time(1_000)),
            ("when term > 1", Moment::When("term > 1".to_owned())),
        ] {
            assert_eq!(Moment::parse(text), Some(moment), "{text}");
        }
    }

    #[test]
    fn a_number_needs_a_unit() {
        assert_eq!(Moment::parse("37"), None);
        assert_eq!(Moment::parse("3.7"), None);
    }

    #[test]
    fn other_text_is_rejected() {
        for text in ["", "soon", "s", ".", "-1s", "4y", "4 s", "1.2.3s", "1m.5s", "1m.5in", "frame x", "when ", "é"] {
            assert_eq!(Moment::parse(text), None, "{text}");
        }
    }
}
