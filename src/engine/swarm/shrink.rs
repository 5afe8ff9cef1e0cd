//! Shrinks a failing script: it ends the run at the violation, writes the random faults out as lines, and removes
//! lines. Every step is kept only if the script still fails in the same way.

use std::panic::{AssertUnwindSafe, catch_unwind};

use super::play::{Violation, open, run};
use super::{RECOVERY, line};
use crate::lab::{Limits, Progress};
use crate::node::read_duration_ms;
use crate::registry::Registry;
use crate::scenario::LINES_MAX;

/// How many scripts one round of removing lines may play.
const TRIES_MAX: usize = 400;
/// A longer run is too slow to replay hundreds of times, so its lines are not removed.
const FRAMES_MAX: usize = 100_000;

/// A short script that fails as `script` does, with the violation in a comment on its first line. A script that does
/// not fail is returned as it is.
pub fn shrink(registry: &Registry, script: &str) -> String {
    shrink_by(registry, script, &|script| run(registry, script).ok()?.violation)
}

/// As [`shrink`], for a failure that only the caller's `check` of a script can see.
pub fn shrink_by(registry: &Registry, script: &str, check: &dyn Fn(&str) -> Option<Violation>) -> String {
    let Some(violation) = check(script) else { return script.to_owned() };
    let mut best = Shrinker { script: script.to_owned(), violation, check };
    best.cut();
    // Written-out faults can change the order of events within a millisecond. If that hides the violation, they get
    // a second chance in the shorter script.
    for _ in 0..2 {
        let Some((written_out, _)) = replay(registry, &best.script) else { break };
        best.attempt(written_out);
        best.remove_lines();
        best.cut();
    }
    if let Some((_, without_impossible_lines)) = replay(registry, &best.script) {
        best.attempt(without_impossible_lines);
    }
    format!("# {}\n{}", best.violation, best.script)
}

struct Shrinker<'c> {
    script: String,
    violation: Violation,
    check: &'c dyn Fn(&str) -> Option<Violation>,
}

impl Shrinker<'_> {
    /// Adopts a script if it fails in the same way.
    fn attempt(&mut self, script: String) -> bool {
        let same = (self.check)(&script).filter(|violation| violation.expected == self.violation.expected);
        same.map(|violation| (self.script, self.violation) = (script, violation)).is_some()
    }

    /// Drops the other expectations, and then everything after the violation.
    fn cut(&mut self) {
        let is_other = |text: &str| text.strip_prefix("expect").is_some_and(|it| it.trim() != self.violation.expected);
        self.attempt(joined(self.script.lines().filter(|text| !is_other(text))));
        let end_ms = self.violation.time_ms;
        let run = line("run", &format!("{end_ms}ms"));
        let lines = self.script.lines().filter(|text| time_ms(text).is_none_or(|at_ms| at_ms <= end_ms));
        self.attempt(joined(lines.map(|text| if text.starts_with("run ") { run.trim_end() } else { text })));
    }

    fn remove_lines(&mut self) {
        let script = self.script.clone();
        let lines: Vec<&str> = script.lines().collect();
        let is_removable = |index: &usize| lines[*index].starts_with("at ") && !lines[*index].ends_with(RECOVERY);
        crate::check::shrink((0..lines.len()).filter(is_removable).collect(), TRIES_MAX, |kept| {
            let indices = (0..lines.len()).filter(|index| !is_removable(index) || kept.contains(index));
            self.attempt(joined(indices.map(|index| lines[index])))
        });
    }
}

/// Plays a script and returns two versions: with the faults of its `chaos` lines made explicit, and as the lab exports
/// it. Returns `None` if the run is too long.
fn replay(registry: &Registry, script: &str) -> Option<(String, String)> {
    let play = || {
        let (mut lab, until_ms) = open(registry, script).ok()?;
        let mut faults = Vec::new();
        for _ in 0..FRAMES_MAX {
            let due = lab.choices(1).pop().map(|choice| (choice.line, choice.due_ms));
            if lab.run(Limits { until_ms, events_max: 1 }).ok()? != Progress::Events {
                return Some((with_faults(script, faults), lab.script()));
            }
            let frame = lab.frame(None);
            let is_fault = !frame.is_by_hand && !["befall", "calm"].contains(&frame.line.as_str());
            if is_fault && due != Some((frame.line.clone(), frame.time_ms)) && faults.len() < LINES_MAX as usize {
                faults.push(line(&format!("at {}ms", frame.time_ms), &frame.line));
            }
        }
        None
    };
    // A run that panics cannot be written out, but its lines can still be removed.
    catch_unwind(AssertUnwindSafe(play)).unwrap_or_else(|_| Some((script.to_owned(), script.to_owned())))
}

/// Replaces the faults of the `chaos` lines by explicit ones.
fn with_faults(script: &str, mut actions: Vec<String>) -> String {
    let (planned, others): (Vec<&str>, Vec<&str>) = script.lines().partition(|text| time_ms(text).is_some());
    let faults = actions.len();
    for text in planned {
        let words: Vec<&str> = text.split_whitespace().collect();
        match (time_ms(text), words.as_slice()) {
            (Some(at_ms), [_, at, "chaos", settings @ .., "for", duration]) if !settings.contains(&"crash=0") => {
                // A `chaos` line without faults still drives `buggify`, and still heals everything at its end.
                let kept = settings.iter().filter(|it| it.starts_with("seed=") || it.starts_with("buggify="));
                let kept = kept.copied().collect::<Vec<_>>().join(" ");
                actions.push(line(&format!("at {at}"), &format!("chaos {kept} crash=0 every=10min for {duration}")));
                let end = format!("at {}ms", at_ms + read_duration_ms(duration).unwrap_or_default());
                actions.push(line(&end, &format!("chaos seed=1 crash=0 for 1ms{RECOVERY}")));
            }
            _ => actions.push(format!("{text}\n")),
        }
    }
    // Within a millisecond the script's own lines came first.
    actions.rotate_left(faults);
    actions.sort_by_key(|text| time_ms(text));
    let head = others.iter().take_while(|text| !is_body(text)).count();
    joined(others[..head].iter().copied()) + &actions.concat() + &joined(others[head..].iter().copied())
}

/// Whether a line comes after the head of a script.
pub(super) fn is_body(text: &str) -> bool {
    matches!(text.split_whitespace().next(), Some("at" | "run" | "expect" | "verdict"))
}

/// The time of an `at` line.
fn time_ms(text: &str) -> Option<u64> {
    read_duration_ms(text.strip_prefix("at ")?.split_whitespace().next()?)
}

pub(super) fn joined<'a>(lines: impl Iterator<Item = &'a str>) -> String {
    lines.flat_map(|text| [text, "\n"]).collect()
}
