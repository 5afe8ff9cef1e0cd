//! The sentence of a report that says what a counterexample does to timers and clocks.

use crate::info::ProtocolInfo;
use crate::registry::Registry;
use crate::scenario::read_with;
use crate::timed::Schedule;

/// The actions that take a timer out of step with real time, each with what it does.
const UNTIMELY: [(&str, &str); 4] = [
    ("force", "a timer that fires early"),
    ("hold", "a timer that is held back"),
    ("pause", "a paused clock"),
    ("clock", "a clock that drifts"),
];

/// A sentence on what the steps of a shrunk counterexample need of timers and clocks, if anything.
pub fn of_steps(info: &ProtocolInfo, steps: &[&str]) -> Option<String> {
    let first = |(word, what): &(&str, &str)| {
        steps.iter().find(|step| step.split(' ').next() == Some(word)).map(|step| format!("{what} (“{step}”)"))
    };
    let needs: Vec<String> = UNTIMELY.iter().filter_map(first).collect();
    let advice = match (&info.loaded, info.system_model().has_timing) {
        (None, _) => "",
        (_, false) => " If the protocol is safe only while timers keep their order, declare that with “timing”.",
        _ => " That is within the declared timing assumption.",
    };
    (!needs.is_empty()).then(|| format!("Timing: the counterexample uses {}.{advice}", needs.join(" and ")))
}

/// A sentence on what a shrunk script needs of timers and clocks, if anything.
pub fn timing_note(registry: &Registry, script: &str) -> Option<String> {
    let lines = Schedule::read(script).lines;
    of_steps(
        read_with(registry, script, None).ok()?.info().ok()?,
        &Vec::from_iter(lines.iter().map(|line| &*line.words)),
    )
}
