//! One failure as the report has it: what has failed, whose fault it is, and the student's code at the deciding lines.

use std::io::{self, Write};
use std::path::Path;

use consensus_lab_engine::lab::Explanation;
use consensus_lab_engine::scenario::read_with;
use consensus_lab_host::args::DEFAULT_SEED;
use consensus_lab_host::page;
use consensus_lab_host::system::shown;
use serde::Serialize;

use crate::Environment;
use crate::diagnosis::{Diagnosis, FRAMES_MAX, Sentence};
use crate::faults::Faults;
use crate::options::RAFT_CHECKS;
use crate::play::{Answered, COMPACTED, Hint, LINEARIZABLE, Record, Signature, Stage};
use crate::saved::{Failure, MODULE, SCRIPT};
use crate::sources::{Place, SOURCES, Sources};
use crate::trace::Trace;

const HINTS_MAX: usize = 4;
const ANSWERS_MAX: usize = 12;
const EXCERPTS_MAX: usize = 6;
/// The condition that has led to a line is usually above it.
const LINES_BEFORE: usize = 6;
const LINES_AFTER: usize = 2;
/// What has led to a wrong answer or request, or has kept the service from its call of Snapshot, is spread over that function, such
/// as a clerk's loop with its count of tries. So it is shown from its start, up to this many lines.
const FUNCTION_LINES_MAX: usize = 40;

/// Whose code a failure is in.
#[derive(Clone, Copy, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
enum Culprit {
    Raft,
    Service,
    Unknown,
}

/// A few lines of the student's code.
#[derive(Serialize)]
struct Excerpt {
    /// Why they are shown, as in "a caller".
    reason: &'static str,
    #[serde(flatten)]
    place: Place,
    text: String,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Finding {
    #[serde(flatten)]
    pub signature: Signature,
    pub title: &'static str,
    message: String,
    /// How many runs of this search have failed in this way.
    pub runs: u64,
    at_fault: Culprit,
    /// The sentence that says so. It is empty if Raft was checked alone.
    blame: String,
    faults: Vec<&'static str>,
    needs_harsh: bool,
    differences: Vec<String>,
    #[serde(flatten)]
    diagnosis: Diagnosis,
    hints: Vec<Hint>,
    answers: Vec<Answered>,
    code: Vec<Excerpt>,
    explanation: Option<Explanation>,
    script: String,
    pub script_file: String,
    pub module_file: String,
    sources_file: Option<String>,
}

impl Finding {
    pub fn new(stage: Stage<'_>, failure: &Failure, folder: &Path, runs: u64) -> Self {
        let Failure { script, record, .. } = failure;
        let violation = failure.violation();
        let faults = Faults::of(script);
        let mut differences = faults.differences();
        if record.has_repeat && !(stage.built.rejects_repeats && faults.has_snapshots()) {
            let tests =
                if stage.built.rejects_repeats { "only its tests of snapshots fail" } else { "it does not fail" };
            differences.push(format!("{tests} a server that applies an index again"));
        }
        let (at_fault, blame) = blame(stage, record, violation.property);
        let trace = Trace::of(record, stage.sources);
        let explanation = explain(stage, script);
        let sources_file = folder.join(SOURCES);
        Self {
            signature: record.signature(stage.sources),
            title: violation.title,
            message: violation.text.clone(),
            runs,
            at_fault,
            blame,
            faults: faults.names(),
            needs_harsh: faults.scope().is_harsh,
            differences,
            code: excerpts(stage.sources, &trace, violation.property),
            diagnosis: Diagnosis::new(&trace, record),
            hints: distinct_hints(record),
            answers: record.answers[record.answers.len().saturating_sub(ANSWERS_MAX)..].to_vec(),
            explanation,
            script: script.clone(),
            script_file: shown(&folder.join(SCRIPT)),
            module_file: shown(&folder.join(MODULE)),
            sources_file: sources_file.is_file().then(|| shown(&sources_file)),
        }
    }

    pub fn write(&self, environment: &Environment<'_>, out: &mut dyn Write) -> io::Result<()> {
        writeln!(out, "\nFAILED: {}\n", self.title)?;
        writeln!(out, "{}", self.diagnosis.trace_heading)?;
        for Sentence { time_ms, text, .. } in &self.diagnosis.trace {
            writeln!(out, "  {}  {text}", seconds(*time_ms))?;
        }
        writeln!(out)?;
        if !self.blame.is_empty() {
            writeln!(out, "{}\n", self.blame)?;
        }
        match &self.explanation {
            Some(explanation) => writeln!(out, "{}", (environment.explanation_text)(explanation))?,
            None => writeln!(out, "{}\n", self.message)?,
        }
        if self.signature.property == LINEARIZABLE {
            writeln!(out, "The clerks' last answers:")?;
            for Answered { time_ms, clerk, request, answer, .. } in &self.answers {
                writeln!(out, "  {}  {clerk}  {request}: {answer}", seconds(*time_ms))?;
            }
            writeln!(out)?;
        }
        for Excerpt { reason, place, text } in &self.code {
            writeln!(out, "{place}, {reason}:\n{text}")?;
        }
        if !self.hints.is_empty() {
            writeln!(out, "Hints, which may have nothing to do with this failure:")?;
            for Hint { time_ms, text, .. } in &self.hints {
                writeln!(out, "  {}  {text}", seconds(*time_ms))?;
            }
            writeln!(out)?;
        }
        let faults = if self.faults.is_empty() { "none".to_owned() } else { self.faults.join(", ") };
        let fairness = if self.differences.is_empty() {
            "That can happen under the course's tester".to_owned()
        } else {
            format!("The course's tester differs: {}", self.differences.join("; "))
        };
        writeln!(out, "Faults in this run: {faults}. {fairness}.\n")?;
        writeln!(
            out,
            "The run is saved, and is tried first the next time. To see it as tables over time:\n  {}",
            page::command(&self.module_file, &self.script_file, false)
        )
    }
}

fn seconds(ms: u64) -> String {
    let hundredths = (ms + 5) / 10;
    format!("{}.{:02} s", hundredths / 100, hundredths % 100)
}

fn explain(stage: Stage<'_>, script: &str) -> Option<Explanation> {
    // An explanation plays the run several times.
    stage.registry.info(stage.scope.protocol())?.loaded.as_ref()?.set_sampling(false);
    let scenario = read_with(stage.registry, script, None).ok()?;
    let mut explanation = Explanation::of(&scenario, scenario.seed.unwrap_or(DEFAULT_SEED))?;
    // Its count of the faults knows nothing of those in the settings.
    explanation.needs.clear();
    Some(explanation)
}

/// The first hint of each rule. If those are too many, the last one stays, as it is nearest to the failure.
fn distinct_hints(record: &Record) -> Vec<Hint> {
    let mut hints: Vec<Hint> = Vec::new();
    for hint in &record.hints {
        if hints.iter().all(|known| known.rule != hint.rule) {
            hints.truncate(HINTS_MAX - 1);
            hints.push(hint.clone());
        }
    }
    hints
}

fn blame(stage: Stage<'_>, record: &Record, property: &str) -> (Culprit, String) {
    let Some(service) = stage.built.service.as_ref() else { return (Culprit::Raft, String::new()) };
    let unknown = |why: &str| (Culprit::Unknown, format!("Raft or the service may be at fault: {why}."));
    match property {
        "no_mutual_wait" => unknown("Raft keeps its lock, and the service takes nothing from the apply channel"),
        COMPACTED if !record.has_snapshot && stage.built.unsupported.snapshot_indices.is_none() => {
            (Culprit::Service, "The service is at fault: it has given Raft no snapshot.".to_owned())
        }
        COMPACTED => unknown("the service has to call Snapshot, and Raft to shorten its log"),
        "no_panic" | "snapshots_agree" | "applied_in_order" | "progress" if record.has_misuse => {
            unknown("this is one of Raft's checks, but the service has called Snapshot wrongly")
        }
        "no_panic" => (
            Culprit::Raft,
            "Raft is at fault, unless the service has called it wrongly: the panic is in Raft.".to_owned(),
        ),
        LINEARIZABLE | "answered" | "service_runs" | "no_service_panic"
            if stage.built.checks_off.iter().any(|check| RAFT_CHECKS.contains(&check.as_str())) =>
        {
            unknown("Raft has passed its checks in this run, but --skip has left some out")
        }
        LINEARIZABLE | "answered" | "service_runs" | "no_service_panic" => match service.shared_variables.first() {
            Some(variable) => (
                Culprit::Unknown,
                format!(
                    "Raft has passed its checks in this run, but this may be no bug under the course's tester: your code counts in the \
                     package variable {variable}, which the nodes share there up to 2025. \
                     In the lab, as on real machines, each has its own."
                ),
            ),
            None if record.is_uncertain => unknown("the lab could not check all of Raft's snapshots in this run"),
            None => (
                Culprit::Service,
                "The service or its clerk is at fault: Raft has passed its checks in this run.".to_owned(),
            ),
        },
        _ => (Culprit::Raft, "Raft is at fault: this is one of its own checks.".to_owned()),
    }
}

/// The code at the line of a trace, and at the other lines that have written the same thing.
fn excerpts(sources: &Sources, trace: &Trace, property: &str) -> Vec<Excerpt> {
    let mut all: Vec<Excerpt> = Vec::new();
    if trace.place().is_none() {
        return all;
    }
    let others = trace.steps.iter().filter(|step| step.has_code).map(|step| ("from its trace", &step.at));
    for (reason, stack) in [("from the failure", &trace.line)].into_iter().chain(others) {
        for (depth, place) in stack.0.iter().take(FRAMES_MAX).enumerate() {
            if all.len() == EXCERPTS_MAX || all.iter().any(|known| known.place == *place) {
                continue;
            }
            let needs_function = depth == 0 && (trace.is_message || [LINEARIZABLE, COMPACTED].contains(&property));
            let text = match sources.lines_into_function(place) {
                // The place stands for a whole function, so the lines above it belong to another.
                Some(0) => sources.excerpt(place, 0, LINES_BEFORE + LINES_AFTER),
                Some(lines) if needs_function => sources.excerpt(place, lines.min(FUNCTION_LINES_MAX), LINES_AFTER),
                _ => sources.excerpt(place, LINES_BEFORE, LINES_AFTER),
            };
            all.push(Excerpt { reason: if depth > 0 { "a caller" } else { reason }, place: place.clone(), text });
        }
    }
    all
}
