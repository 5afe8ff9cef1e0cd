//! Parses numbers, durations and `id=value` settings.

use super::TIME_MS_MAX;
use crate::model::Model;
use crate::network::Options;
use crate::node::{ParamError, ParamInfo, ParamSet, read_duration_ms};
use crate::scenario::completion::List;
use crate::scenario::diagnostic::{Diagnostic, choices, quoted};
use crate::scenario::lexer::Reader;
use crate::world::{Action, CLOCK_RANGE, Chaos};

/// Parses a whole number in an inclusive range.
pub(super) fn number(words: &mut Reader<'_, '_>, least: u32, most: u32) -> Result<u32, Diagnostic> {
    let word = words.word("a number")?;
    let read = word.text.parse().ok().filter(|number| (least..=most).contains(number));
    let message = || format!("{} is not a whole number from {least} to {most}.", quoted(word.text));
    read.ok_or_else(|| words.line.diagnose(Some(word), message()))
}

/// Reads the speed of a clock: `110%`, `99.5%`.
pub(super) fn speed(words: &mut Reader<'_, '_>) -> Result<u32, Diagnostic> {
    let word = words.word("a speed, like 110%")?;
    let speed = crate::network::read_percent(word.text, *CLOCK_RANGE.end()).filter(|speed| CLOCK_RANGE.contains(speed));
    let message = || format!("{} is not a valid clock speed: expected 10% to 1000%, like 110%.", quoted(word.text));
    speed.ok_or_else(|| words.line.diagnose(Some(word), message()))
}

/// Reads `seed=7 crash=4 every=500ms for 10s`.
pub(super) fn chaos<P: Model>(words: &mut Reader<'_, '_>) -> Result<Action<P>, Diagnostic> {
    let line = words.line;
    let (mut seed, mut settings) = (None, Vec::new());
    while let Some(word) = words.peek().filter(|word| word.text != "for") {
        words.word("a setting")?;
        let all = || Chaos::words().into_iter().chain(["seed"]);
        line.seek(word, List::Faults);
        let Some((id, value)) = word.text.split_once('=') else {
            let message = format!("Expected id=value, found {}. The id can be {}.", quoted(word.text), choices(all()));
            return Err(line.wrong(word, message, all().chain(["for"])));
        };
        let attempt = match id {
            "seed" => {
                let digits = value.bytes().all(|byte| byte.is_ascii_digit());
                seed = value.parse::<u64>().ok().filter(|_| digits);
                let bad = || ParamError::bad_value("seed", value, "expected a whole number, like 7");
                seed.map(drop).ok_or_else(bad)
            }
            _ => Chaos::quiet().set(id, value),
        };
        if matches!(id, "every" | "by") {
            line.reject_if_unitless(word.part(id.len() + 1, value));
        }
        match attempt {
            Ok(()) => settings.push((id, value)),
            Err(ParamError::Unknown(_)) => {
                let message = format!("There is no fault {}: expected {}.", quoted(id), choices(all()));
                return Err(line.wrong(word.part(0, id), message, all()));
            }
            Err(error) => return Err(line.diagnose(Some(word), error.to_string())),
        }
    }
    words.must("for")?;
    let for_ms = time_ms(words, "a length of time, like 10s")?;
    let is_weight = |(id, _): &(&str, &str)| !["seed", "every", "aim", "down", "by", "buggify"].contains(id);
    let mut chaos = if settings.iter().any(is_weight) { Chaos::quiet() } else { Chaos::default() };
    for (id, value) in settings.into_iter().filter(|(id, _)| *id != "seed") {
        chaos.set(id, value).map_err(|error| line.diagnose(None, error.to_string()))?;
    }
    Ok(Action::Chaos { chaos: Box::new(chaos), seed: seed.unwrap_or_default(), for_ms })
}

/// Parses a time or a duration.
pub fn time_ms(words: &mut Reader<'_, '_>, expected: &str) -> Result<u64, Diagnostic> {
    let word = words.word(expected)?;
    let diagnose = |message: String| words.line.diagnose(Some(word), message);
    if let Some(unit) = words.peek().filter(|next| next.text.starts_with(char::is_alphabetic))
        && word.text.ends_with(|c: char| c.is_ascii_digit())
        && let Some(whole) = respelled_time(&format!("{}{}", word.text, unit.text))
    {
        let message = "Write the time without a space before its unit.".to_owned();
        return Err(Diagnostic { to: Some(unit.end()), nearest: Some(whole), ..diagnose(message) });
    }
    if word.text.starts_with('-') {
        return Err(diagnose(format!("{} is negative: expected {expected}.", quoted(word.text))));
    }
    let time_ms = read_duration_ms(word.text).ok_or_else(|| Diagnostic {
        nearest: respelled_time(word.text),
        ..diagnose(format!("{} is not a valid time: expected {expected}.", quoted(word.text)))
    })?;
    if time_ms > TIME_MS_MAX {
        return Err(diagnose(format!("{} is too long: a run lasts at most a year.", quoted(word.text))));
    }
    words.line.reject_if_unitless(word);
    Ok(time_ms)
}

/// The script's spelling of a time that has another name for its unit or a decimal comma: `6sec`, `1m`, `7,5s`.
fn respelled_time(text: &str) -> Option<String> {
    let (number, unit) = text.split_at(text.find(char::is_alphabetic)?);
    let unit = match &*unit.to_ascii_lowercase() {
        "ms" | "msec" | "msecs" | "millis" | "millisecond" | "milliseconds" => "ms",
        "s" | "sec" | "secs" | "second" | "seconds" => "s",
        "m" | "min" | "mins" | "minute" | "minutes" => "min",
        "h" | "hr" | "hrs" | "hour" | "hours" => "h",
        _ => return None,
    };
    // A comma before three digits may separate thousands, which is certain only for milliseconds.
    let number = match number.split_once(',') {
        Some((_, digits)) if digits.len() == 3 && unit == "ms" => number.replace(',', ""),
        Some((_, digits)) if digits.len() == 3 => return None,
        _ => number.replace(',', "."),
    };
    Some(format!("{number}{unit}")).filter(|time| read_duration_ms(time).is_some())
}

/// Parses `id=value` and validates it with `attempt`.
pub(super) fn setting(
    words: &mut Reader<'_, '_>,
    params: &[ParamInfo],
    attempt: impl Fn(&str, &str) -> Result<(), ParamError>,
    what: &str,
) -> Result<(String, String), Diagnostic> {
    let line = words.line;
    let word = words.word(&format!("a {what}, like id=value"))?;
    let ids = || params.iter().map(|info| info.id);
    let Some((id, value)) = word.text.split_once('=') else {
        let message = format!("Expected id=value, found {}. The id can be {}.", quoted(word.text), choices(ids()));
        return Err(line.wrong(word, message, ids()));
    };
    match attempt(id, value) {
        Ok(()) => {
            if params.iter().any(|info| info.id == id && info.unit == "ms") {
                line.reject_if_unitless(word.part(id.chars().count() + 1, value));
            }
            Ok((id.to_owned(), value.to_owned()))
        }
        Err(ParamError::Unknown(_)) => {
            let message = format!("There is no {what} {}: expected {}.", quoted(id), choices(ids()));
            Err(line.wrong(word.part(0, id), message, ids()))
        }
        Err(error) => {
            let choices = params.iter().find(|info| info.id == id).map_or(&[][..], |info| info.choices);
            let value = word.part(id.chars().count() + 1, value);
            let error = line.wrong(value, error.to_string(), choices.iter().copied());
            let time = respelled_time(value.text).filter(|time| attempt(id, time).is_ok());
            Err(Diagnostic { nearest: time.or(error.nearest), ..error })
        }
    }
}

/// Reads `id=value` for an option of the network.
pub fn network_setting(words: &mut Reader<'_, '_>) -> Result<(String, String), Diagnostic> {
    words.seek(List::NetworkOptions);
    let attempt = |id: &str, value: &str| Options::default().set(id, value);
    setting(words, &Options::default().infos(), attempt, "network option")
}

/// Reads one setting or more, up to the end of the line or to `at`.
pub fn settings<'a>(
    words: &mut Reader<'_, 'a>,
    read: impl Fn(&mut Reader<'_, 'a>) -> Result<(String, String), Diagnostic>,
) -> Result<Vec<(String, String)>, Diagnostic> {
    let mut settings = vec![read(words)?];
    while words.peek().is_some_and(|word| word.text != "at") {
        settings.push(read(words)?);
    }
    Ok(settings)
}
