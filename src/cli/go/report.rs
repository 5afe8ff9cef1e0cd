//! The result of `go`, as text and as JSON.

use std::collections::BTreeMap;
use std::io::{self, Write};

use consensus_lab_engine::lab::Explanation;
use serde::Serialize;

use super::plan::{Part, Scope};
use super::play::{Hint, PROTOCOL, Violation};
use super::saved::{Failure, MODULE, Retried, SCRIPT};
use super::totals::Totals;
use crate::{Context, explanation};

const HINTS_MAX: usize = 4;

/// The kinds of faults in a script, each with whether it is beyond the course's tester.
fn faults_of(script: &str) -> Vec<(&'static str, bool)> {
    let mut all = Vec::new();
    for line in script.lines() {
        let words: Vec<&str> = line.split_whitespace().collect();
        let setting = |start, fault| words.iter().any(|word| word.starts_with(start)).then_some((fault, false));
        let faults = match words[..] {
            ["network", ..] => [setting("reordering=", "messages out of order"), setting("loss=", "lost messages")],
            ["params", ..] => [setting("stalls=", "goroutine interleavings"), None],
            ["at", _, ref action @ ..] => [fault_of(action), None],
            _ => continue,
        };
        for fault in faults.into_iter().flatten() {
            all.extend((!all.contains(&fault)).then_some(fault));
        }
    }
    all
}

fn fault_of(action: &[&str]) -> Option<(&'static str, bool)> {
    Some(match action {
        ["partition", ..] => ("partitions", false),
        ["crash", _] => ("crashes", false),
        ["drop", ..] => ("lost messages", false),
        ["delay", _, kind, ..] if kind.ends_with("Reply") => ("slow replies", false),
        ["delay", ..] => ("slow requests", true),
        ["duplicate", ..] => ("duplicated requests", true),
        ["cut", ..] => ("one-way cuts", true),
        ["crash", ..] => ("crashes inside a step", true),
        _ => return None,
    })
}

/// The least scope that allows a script.
pub fn scope_of(script: &str) -> Scope {
    let signs = [(Part::Snapshots, " snapshot_every="), (Part::Persistence, " crash "), (Part::Log, " submit ")];
    let part = signs.iter().find(|(_, sign)| script.contains(sign)).map_or(Part::Elections, |(part, _)| *part);
    Scope { part, is_harsh: faults_of(script).iter().any(|(_, is_harsh)| *is_harsh) }
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Finding {
    property: &'static str,
    title: &'static str,
    words: String,
    pub frame: u64,
    faults: Vec<&'static str>,
    needs_harsh: bool,
    hints: Vec<Hint>,
    explanation: Option<Explanation>,
    script: String,
    pub script_file: String,
    pub module_file: String,
}

impl Finding {
    pub fn new(cx: &Context, Failure { folder, script, record }: &Failure, violation: &Violation) -> Self {
        let mut hints: Vec<Hint> = Vec::new();
        for hint in &record.hints {
            if hints.len() < HINTS_MAX && !hints.iter().any(|known| known.class == hint.class) {
                hints.push(hint.clone());
            }
        }
        // An explanation plays the run several times.
        cx.registry.info(PROTOCOL).and_then(|info| info.loaded.as_ref()).map(|loaded| loaded.set_sampling(false));
        // Its count of the faults knows nothing of those in the settings.
        let explanation = explanation::of_script(cx, script).map(|mut explanation| {
            explanation.needs.clear();
            explanation
        });
        Self {
            property: violation.property,
            title: violation.title,
            words: violation.text.clone(),
            frame: record.frames,
            faults: faults_of(script).into_iter().map(|(fault, _)| fault).collect(),
            needs_harsh: scope_of(script).is_harsh,
            hints,
            explanation,
            script: script.clone(),
            script_file: folder.join(SCRIPT).display().to_string(),
            module_file: folder.join(MODULE).display().to_string(),
        }
    }

    fn write(&self, out: &mut dyn Write) -> io::Result<()> {
        writeln!(out, "\nFAILED: {}\n", self.title)?;
        match &self.explanation {
            Some(explanation) => writeln!(out, "{}", explanation::text(explanation, ""))?,
            None => writeln!(out, "{}\n", self.words)?,
        }
        if !self.hints.is_empty() {
            writeln!(out, "Hints from your fields, which are no verdict:")?;
            for Hint { time_ms, text, .. } in &self.hints {
                writeln!(out, "  {}.{:02} s  {text}", (time_ms + 5) / 1_000, (time_ms + 5) % 1_000 / 10)?;
            }
            writeln!(out)?;
        }
        let fairness = if self.needs_harsh {
            "That goes beyond the course's tester (--harsh)"
        } else {
            "That can happen under the course's tester"
        };
        let faults = if self.faults.is_empty() { "none".to_owned() } else { self.faults.join(", ") };
        writeln!(
            out,
            "Faults needed: {faults}. {fairness}.\n\nThe run, which is saved and is tried first the next time:"
        )?;
        for line in self.script.lines() {
            writeln!(out, "  {line}")?;
        }
        writeln!(
            out,
            "\nTo see it as tables over time:\n  {}",
            super::page::command(&self.module_file, &self.script_file)
        )
    }
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Report<'a> {
    pub version: u32,
    pub kind: &'static str,
    pub passed: bool,
    pub package: &'a str,
    #[serde(flatten)]
    pub scope: Scope,
    pub unimplemented: &'a BTreeMap<Part, String>,
    /// A string, because it may exceed JavaScript's safe integers.
    pub seed: String,
    pub is_interrupted: bool,
    #[serde(flatten)]
    pub totals: Totals,
    pub real_ms: Times,
    pub saved: Vec<Retried>,
    pub warnings: Vec<String>,
    pub failure: Option<Finding>,
}

#[derive(Default, Serialize)]
pub struct Times {
    pub build: u64,
    pub search: u64,
    pub shrink: u64,
}

impl Report<'_> {
    pub fn write(&self, out: &mut dyn Write) -> io::Result<()> {
        for warning in &self.warnings {
            writeln!(out, "warning: {warning}")?;
        }
        if let Some(finding) = &self.failure {
            return finding.write(out);
        }
        let Totals { runs, undecided_runs, simulated_ms, elections, hints, .. } = &self.totals;
        let start = if self.is_interrupted { "Interrupted. No" } else { "No" };
        writeln!(
            out,
            "{start} failure in {runs} runs, with {elections} elections in {} s of simulated time.",
            simulated_ms / 1_000
        )?;
        if *undecided_runs > 0 {
            writeln!(
                out,
                "{undecided_runs} of them were not checked for progress: they had too many steps, or no leader accepted a command."
            )?;
        }
        if !hints.is_empty() {
            writeln!(out, "Hints from your fields, which have led to no failure:")?;
            for hint in hints {
                writeln!(out, "  {hint}")?;
            }
        }
        let harsh = if self.scope.is_harsh { "" } else { ", or --harsh" };
        writeln!(
            out,
            "That is no proof. Try a longer --time-limit, another --seed{harsh}. Data races need go test -race."
        )
    }
}
