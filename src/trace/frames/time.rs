//! The times of frames: milliseconds, Unix times in any usual unit, or ISO dates.

use jiff::civil::{DateTime, date};
use jiff::fmt::temporal::Pieces;

use crate::json::{Json, Value, parse_number};

/// A first time from here on is a date, and times are counted from it. As milliseconds it would be over eleven days.
const DATE_MIN: f64 = 1e9;
/// For a Unix time in seconds, microseconds and nanoseconds: its value in 2001, and the milliseconds of that unit.
const UNIX_UNITS: [(f64, f64); 3] = [(1e9, 1e3), (1e15, 1e-3), (1e18, 1e-6)];
/// Five times those values are in 2128.
const UNIX_SPAN: f64 = 5.0;
/// About 300 years. A page cannot count the milliseconds of a much longer run exactly.
const ELAPSED_MS_MAX: f64 = 1e13;
const UNIX_EPOCH: DateTime = date(1970, 1, 1).at(0, 0, 0, 0);

/// Turns the times of frames into milliseconds since the start.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Clock {
    /// The time that is shown as 0; `None` before the first one.
    origin_ms: Option<f64>,
    /// The milliseconds of a number's unit, which the first number decides.
    unit_ms: Option<f64>,
    elapsed_ms: f64,
}

impl Clock {
    pub fn has_started(self) -> bool {
        self.origin_ms.is_some()
    }

    pub fn elapsed_ms(self) -> u64 {
        // A Unix time in seconds is a float, and misses its millisecond by a little.
        self.elapsed_ms.round() as u64
    }

    pub fn advance(&mut self, time: &Json<'_>) -> Result<(), String> {
        let written = match &time.value {
            Value::Number(digits) => *digits,
            Value::Text(text) => text.trim(),
            _ => "",
        };
        let time_ms = parse_number(written).map(|number| self.in_ms(number)).or_else(|| iso_ms(written));
        let time_ms =
            time_ms.ok_or("“time” must be milliseconds, a Unix time, or a date like 2027-01-08T17:30:00Z.")?;
        let is_elapsed = (0.0..DATE_MIN).contains(&time_ms) && parse_number(written).is_some();
        let elapsed_ms = time_ms - *self.origin_ms.get_or_insert(if is_elapsed { 0.0 } else { time_ms });
        if elapsed_ms < self.elapsed_ms {
            return Err(format!("Time runs backwards: {written} is before the time of an earlier frame."));
        }
        if elapsed_ms > ELAPSED_MS_MAX {
            return Err(format!("The time {written} is centuries after the first. Use one unit for all frames."));
        }
        self.elapsed_ms = elapsed_ms;
        Ok(())
    }

    fn in_ms(&mut self, number: f64) -> f64 {
        let unix = UNIX_UNITS.iter().find(|(least, _)| (*least..UNIX_SPAN * least).contains(&number));
        number * *self.unit_ms.get_or_insert(unix.map_or(1.0, |(_, unit_ms)| *unit_ms))
    }
}

/// A date without an offset is taken as UTC, since only differences are shown.
fn iso_ms(text: &str) -> Option<f64> {
    let pieces = Pieces::parse(text).ok()?;
    let since = pieces.date().to_datetime(pieces.time().unwrap_or_default()).duration_since(UNIX_EPOCH);
    let offset_s = pieces.to_numeric_offset().map_or(0, |offset| offset.seconds());
    Some((since.as_secs() - i64::from(offset_s)) as f64 * 1e3 + f64::from(since.subsec_nanos()) / 1e6)
}
