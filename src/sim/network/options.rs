//! Network options: latencies and the rates of random faults.

use serde::{Deserialize, Serialize};

use crate::node::{ParamError, ParamInfo, ParamSet, read_duration_ms, write_duration_ms};

/// Maximum value of a delay option: ten minutes.
pub const DELAY_MS_MAX: u64 = 600_000;

/// Network options. Delays are in milliseconds and probabilities in parts per million.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Options {
    /// Minimum time that a message is in flight.
    pub latency_ms: u64,
    /// Maximum random delay added to the latency.
    pub jitter_ms: u64,
    /// Time from a dial until the connection opens at the dialled node.
    pub connect_ms: u64,
    /// How long a node waits before an unanswered dial fails.
    pub dial_timeout_ms: u64,
    /// How many messages in a million are lost.
    pub loss: u32,
    /// How many messages in a million arrive twice.
    pub duplication: u32,
    /// How many messages in a million may be overtaken by later ones on the same link.
    pub reordering: u32,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            latency_ms: 20,
            jitter_ms: 0,
            connect_ms: 60,
            dial_timeout_ms: 1_000,
            loss: 0,
            duplication: 0,
            reordering: 0,
        }
    }
}

impl Options {
    /// Copies the option `id` from `from`.
    pub(super) fn take(&mut self, id: &str, from: &Self) {
        match id {
            "latency" => self.latency_ms = from.latency_ms,
            "jitter" => self.jitter_ms = from.jitter_ms,
            "connect" => self.connect_ms = from.connect_ms,
            "dial-timeout" => self.dial_timeout_ms = from.dial_timeout_ms,
            "loss" => self.loss = from.loss,
            "duplication" => self.duplication = from.duplication,
            "reordering" => self.reordering = from.reordering,
            _ => {}
        }
    }

    /// The minimum time between a step and its effect on another node, in milliseconds.
    pub(super) fn least_ms(&self) -> u64 {
        self.latency_ms.min(self.connect_ms).min(self.dial_timeout_ms)
    }
}

const DURATION: &str = "expected a duration of up to 10min, like 20ms or 1.5s";
const SHARE: &str = "expected a percentage from 0% to 100%, like 2% or 0.5%";

impl ParamSet for Options {
    fn infos(&self) -> Vec<ParamInfo> {
        let delay = |id, title, help, value| ParamInfo {
            id,
            title,
            help,
            unit: "ms",
            value: write_duration_ms(value),
            choices: &[],
        };
        let share =
            |id, title, help, value| ParamInfo { id, title, help, unit: "%", value: write_share(value), choices: &[] };
        vec![
            delay("latency", "Latency", "Minimum time that a message is in flight.", self.latency_ms),
            delay("jitter", "Jitter", "Maximum random delay added to the latency.", self.jitter_ms),
            delay(
                "connect",
                "Time to connect",
                "Time from a dial until the connection opens at the dialled node.",
                self.connect_ms,
            ),
            delay(
                "dial-timeout",
                "Dial timeout",
                "How long a node waits before an unanswered dial fails.",
                self.dial_timeout_ms,
            ),
            share("loss", "Loss", "Percentage of messages that are lost.", self.loss),
            share("duplication", "Duplication", "Percentage of messages that are delivered twice.", self.duplication),
            share(
                "reordering",
                "Reordering",
                "Percentage of messages that later ones on the same link may overtake.",
                self.reordering,
            ),
        ]
    }

    fn set(&mut self, id: &str, value: &str) -> Result<(), ParamError> {
        let info = self.infos().into_iter().find(|info| info.id == id);
        let Some(info) = info else { return Err(ParamError::Unknown(id.to_owned())) };
        let expected = if info.unit == "%" { SHARE } else { DURATION };
        let bad = || ParamError::BadValue { id: info.id, value: value.to_owned(), expected: expected.to_owned() };
        if info.unit == "%" {
            let share = read_share(value).ok_or_else(bad)?;
            match id {
                "loss" => self.loss = share,
                "duplication" => self.duplication = share,
                _ => self.reordering = share,
            }
        } else {
            let delay_ms = read_duration_ms(value).filter(|delay_ms| *delay_ms <= DELAY_MS_MAX).ok_or_else(bad)?;
            match id {
                "latency" => self.latency_ms = delay_ms,
                "jitter" => self.jitter_ms = delay_ms,
                "connect" => self.connect_ms = delay_ms,
                _ => self.dial_timeout_ms = delay_ms,
            }
        }
        Ok(())
    }
}

/// Parses `2%` or `0.05%` into parts per million.
fn read_share(word: &str) -> Option<u32> {
    read_percent(word, 1_000_000)
}

/// Parses a percentage into parts per million. Returns `None` if it is malformed or exceeds `most`.
pub fn read_percent(word: &str, most: u32) -> Option<u32> {
    let number = word.strip_suffix('%')?;
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let digits = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    if !digits(whole) || whole.len() > 4 || fraction.len() > 4 || !(fraction.is_empty() || digits(fraction)) {
        return None;
    }
    let fraction: u32 = format!("{fraction:0<4}").parse().ok()?;
    let share = whole.parse::<u32>().ok()? * 10_000 + fraction;
    (share <= most).then_some(share)
}

fn write_share(per_million: u32) -> String {
    write_percent(per_million)
}

/// Formats parts per million as a percentage. The inverse of [`read_percent`].
pub fn write_percent(per_million: u32) -> String {
    let (whole, fraction) = (per_million / 10_000, per_million % 10_000);
    if fraction == 0 {
        return format!("{whole}%");
    }
    format!("{whole}.{}%", format!("{fraction:04}").trim_end_matches('0'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn option_values_round_trip() {
        let mut options = Options { loss: 20_000, reordering: 500, jitter_ms: 5, ..Options::default() };
        let infos = options.infos();
        let before = options.clone();
        for info in infos {
            options.set(info.id, &info.value).expect("a formatted value can be parsed");
        }
        assert_eq!(options, before);
    }

    #[test]
    fn invalid_option_is_rejected_with_a_hint() {
        let mut options = Options::default();
        for (id, value) in [("latency", "-1s"), ("latency", "11min"), ("loss", "101%"), ("loss", "2"), ("loss", "%")] {
            let error = options.set(id, value).expect_err("the value is bad");
            assert!(error.to_string().contains("expected a"), "{error}");
        }
        assert_eq!(options.set("lag", "1s"), Err(ParamError::Unknown("lag".into())));
        assert_eq!(options, Options::default());
    }

    #[test]
    fn percentages_need_an_integer_part_and_at_most_four_decimals() {
        let read = |word| read_percent(word, 1_000_000);
        let good =
            [("0%", 0), ("2%", 20_000), ("0.05%", 500), ("99.9999%", 999_999), ("100%", 1_000_000), ("5.%", 50_000)];
        for (word, share) in good {
            assert_eq!(read(word), Some(share), "{word}");
        }
        for word in ["", "%", ".5%", "+1%", "1.+5%", "1.2.3%", "0.00001%", "00001%", "100.0001%", "a%", "1a%", "1.5a%"]
        {
            assert_eq!(read(word), None, "{word}");
        }
    }
}
