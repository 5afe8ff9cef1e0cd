//! Writes the random faults of a failing run as script lines, and shrinks them to a minimal set that still fails.

use serde::Serialize;

use super::trial::{BATCH, FaultFailure, broken_at, frame_at};
use crate::check::shrink;
use crate::lab::{Diagnostic, Lab, Limits, Progress, open_script};
use crate::registry::Registry;
use crate::scenario::is_table_line;
use crate::scenario::syntax::{ScriptLine, parse_action, parse_script};
use crate::view::count_of;

/// The verbs of ordinary events. Any other action that the user did not enter is an injected fault.
const OWN_EVENTS: [&str; 2] = ["deliver", "force"];

/// The best result so far.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct MinimalFaults {
    /// How many faults the run had.
    pub all: usize,
    /// How many of them are left.
    pub left: usize,
    /// The run with only those. `None` unless the faults alone reproduce the violation.
    pub script: Option<String>,
}

#[derive(Clone)]
struct PlannedLine {
    time_ms: u64,
    text: String,
}

pub(super) struct Minimiser {
    /// The set-up and the scheduled actions.
    head: Vec<PlannedLine>,
    /// The latest first: removing an early one changes what all later ones hit.
    faults: Vec<PlannedLine>,
    failure: FaultFailure,
    title: String,
    /// Whether each trial so far has still failed. The first has all faults.
    results: Vec<bool>,
    /// The indices of the faults that are being tried, and their run.
    trial: Option<(Vec<usize>, Box<dyn Lab>)>,
    /// The same for the last trial that has failed, and when that run can end.
    best: Option<(Vec<usize>, u64)>,
}

impl Minimiser {
    /// The lab is on the failing branch, whose random faults begin after frame `from`.
    pub fn new(lab: &mut dyn Lab, from: usize, failure: FaultFailure) -> Self {
        let mut lines = parse_script(&lab.script()).lines;
        lines.retain(|it| {
            !["", "expect", "verdict", "title", "run"].contains(&&*it.keyword) && !is_table_line(&it.keyword)
        });
        let is_chaos = |line: &ScriptLine| line.action.as_ref().is_some_and(|action| action.verb == "chaos");
        let later = lines.split_off(lines.iter().rposition(is_chaos).unwrap_or(0));
        let had_chaos = lines.iter().any(is_chaos);
        lines.extend(later.into_iter().filter(|line| line.frame.is_none() && !is_chaos(line)));
        let planned = |line: ScriptLine| PlannedLine { time_ms: line.time_ms.unwrap_or(0.0) as u64, text: line.text };
        let mut head: Vec<PlannedLine> = lines.into_iter().map(planned).collect();
        // Earlier random faults ended where these began.
        head.extend(had_chaos.then(|| PlannedLine::at(frame_at(lab, from).time_ms as u64, "calm")));
        // A `chaos` line heals everything at its end. Without that, correct code would fail too.
        head.extend(failure.healed_ms.map(|healed_ms| PlannedLine::at(healed_ms, "chaos seed=1 heal=1 for 1ms")));
        let mut faults = Vec::new();
        let last = if failure.healed_ms.is_some() { usize::MAX } else { failure.frame };
        for mark in lab.marks(0).iter().filter(|mark| mark.frame > from && mark.frame <= last) {
            let frame = frame_at(lab, mark.frame);
            if !frame.is_by_hand && !frame.line.is_empty() && !OWN_EVENTS.contains(&&*parse_action(&frame.line).verb) {
                faults.push(PlannedLine::at(frame.time_ms as u64, &frame.line));
            }
        }
        faults.reverse();
        let properties = lab.setup().properties;
        let title = properties.iter().find(|it| it.id == failure.property).map_or(&*failure.property, |it| it.title);
        Self { head, faults, title: title.to_owned(), failure, results: Vec::new(), trial: None, best: None }
    }

    /// Plays a few events, and returns `true` at the end.
    pub fn advance(&mut self, registry: &Registry) -> Result<bool, Diagnostic> {
        let until_ms = self.failure.end_ms();
        let Some((kept, lab)) = &mut self.trial else {
            let Some(kept) = self.next_trial() else { return Ok(true) };
            let lab = open_script(registry, &self.script(&kept, until_ms), Some("1"), false)?;
            self.trial = Some((kept, lab));
            return Ok(false);
        };
        if matches!(lab.run(Limits { until_ms, events_max: BATCH })?, Progress::Events | Progress::Behind) {
            return Ok(false);
        }
        let status = lab.status();
        let end_ms = if self.failure.healed_ms.is_some() {
            (status.outcome.status == "broken").then_some(until_ms)
        } else {
            let failed_ms = lab.marks(0).iter().rfind(|mark| mark.kind == "failure").map(|mark| mark.time_ms as u64);
            let fails = broken_at(lab.as_mut(), status.frames).contains(&&*self.failure.property);
            fails.then(|| failed_ms.unwrap_or(until_ms) + 1)
        };
        self.results.push(end_ms.is_some());
        if let Some(end_ms) = end_ms {
            self.best = Some((std::mem::take(kept), end_ms));
        }
        self.trial = None;
        Ok(false)
    }

    pub fn known(&self) -> MinimalFaults {
        MinimalFaults {
            all: self.faults.len(),
            left: self.best.as_ref().map_or(self.faults.len(), |(kept, _)| kept.len()),
            script: self.best.as_ref().map(|(kept, end_ms)| self.script(kept, *end_ms)),
        }
    }

    /// Shrinking cannot be suspended, so it is repeated with the results that are known.
    fn next_trial(&self) -> Option<Vec<usize>> {
        let all: Vec<usize> = (0..self.faults.len()).collect();
        let Some((reproduces, results)) = self.results.split_first() else { return Some(all) };
        let (mut known, mut next) = (results.iter(), None);
        shrink(all, if *reproduces { results.len() + 1 } else { 0 }, |kept| {
            let result = known.next();
            next = result.is_none().then(|| kept.to_vec());
            result == Some(&true)
        });
        next
    }

    /// It has no line that is scheduled after its end.
    fn script(&self, kept: &[usize], end_ms: u64) -> String {
        let property = &self.failure.property;
        let title = format!("{}, violated by {}", self.title, count_of(kept.len() as u64, "fault"));
        let mut script = format!("# origin: search property={property}\ntitle      {title}\n");
        let faults = kept.iter().rev().map(|index| &self.faults[*index]);
        for line in self.head.iter().chain(faults).filter(|line| line.time_ms <= end_ms) {
            script += &line.text;
            script.push('\n');
        }
        script + &format!("run        {end_ms}ms\nexpect     broken property {property}\nverdict    broken\n")
    }
}

impl PlannedLine {
    fn at(time_ms: u64, action: &str) -> Self {
        Self { time_ms, text: format!("{:<10} {action}", format!("at {time_ms}ms")) }
    }
}
