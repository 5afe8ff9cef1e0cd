//! What `swarm` prints. A shard's JSON has a line for each run, from which `--merge` can print the same report again.

use std::collections::BTreeMap;
use std::io::Write;

use consensus_lab_api::module::Transport;
use consensus_lab_api::node::fingerprint_of;
use consensus_lab_engine::lab::swarm::{Evidence, Judged, Outcome, Reason, Sample};
use consensus_lab_engine::lab::{Explanation, VERSION};
use consensus_lab_engine::session::{Sampled, Session, Totals};
use serde::{Deserialize, Serialize};

use super::source::Source;
use crate::report::{JSON_VERSION, to_json, total_json};
use crate::{CallError, Context, Status, explanation};

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Format {
    Text,
    /// A line for each failure, and the totals.
    Json,
    /// The same with a line for each run, and with totals that identify the search.
    JsonOfEveryRun,
}

/// The JSON line of one run.
#[derive(Serialize, Deserialize)]
pub struct Line {
    version: u32,
    kind: String,
    source: String,
    /// Empty for a varied scenario, like the next two.
    protocol: String,
    transport: String,
    faults: String,
    /// A string, because a seed may exceed JavaScript's safe integer range.
    pub seed: String,
    pub passed: bool,
    message: String,
    frames: u64,
    outcome: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    evidence: Option<Evidence>,
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<Reason>,
    #[serde(skip_serializing_if = "Option::is_none")]
    remedy: Option<String>,
    goals: Sample,
    /// The variant of the workload, counted from 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    variant: Option<usize>,
    /// The script of a run that has not passed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub script: Option<String>,
    /// The explanation of a failure, as comments. It may have needed a plug-in, which `--merge` does not load.
    #[serde(skip_serializing_if = "Option::is_none")]
    comments: Option<String>,
}

/// The JSON line that follows that of a failed run.
#[derive(Serialize)]
struct FailureLine<'a> {
    version: u32,
    kind: &'static str,
    source: &'a str,
    seed: &'a str,
    script: &'a str,
    explanation: Option<&'a Explanation>,
}

impl Line {
    pub fn new(source: &Source, seed: u64, Judged { script, outcome, events, sample, .. }: Judged) -> Self {
        let (message, evidence) = match &outcome {
            Outcome::Held(evidence) => ("✅ holds".to_owned(), Some(*evidence)),
            Outcome::Violated(violation) => (violation.to_string(), None),
            Outcome::Undecided(reason) => (format!("undecided: {}", reason.clause()), None),
        };
        Self {
            version: JSON_VERSION,
            kind: "trial".to_owned(),
            source: source.name.clone(),
            protocol: source.module.map_or("", |module| module.protocol).to_owned(),
            transport: source.module.map_or("", |module| module.transport.word()).to_owned(),
            faults: source.faults.to_owned(),
            seed: seed.to_string(),
            passed: evidence.is_some(),
            message,
            frames: events,
            outcome: outcome.word().to_owned(),
            evidence,
            reason: outcome.reason(),
            remedy: outcome.reason().map(|reason| reason.remedy().to_owned()),
            goals: sample,
            variant: Some(source.variant(seed)).filter(|number| *number > 0),
            script: evidence.is_none().then_some(script),
            comments: None,
        }
    }

    fn outcome(&self) -> Outcome {
        self.reason.map(Outcome::Undecided).or(self.evidence.map(Outcome::Held)).unwrap_or(Outcome::Violated(()))
    }

    /// Its script, if it has failed.
    pub fn failure(&self) -> Option<&str> {
        self.script.as_deref().filter(|_| self.outcome().violation().is_some())
    }

    /// If it has failed, adds the explanation, and returns the JSON line of the failure.
    pub fn explain(&mut self, cx: &Context) -> Option<String> {
        let explained = explanation::of_script(cx, self.failure()?);
        self.comments = explained.as_ref().map(|it| explanation::text(it, "# "));
        let script = self.failure()?;
        let Self { source, seed, .. } = &*self;
        let explanation = explained.as_ref();
        Some(to_json(&FailureLine { version: JSON_VERSION, kind: "failure", source, seed, script, explanation }))
    }
}

/// The name under which the runs of all fault profiles are judged together.
fn subject(source: &str, protocol: &str, transport: Option<Transport>) -> String {
    match transport {
        None => source.to_owned(),
        Some(Transport::Direct) => protocol.to_owned(),
        Some(transport) => format!("{protocol} over {}", transport.word()),
    }
}

/// Prints the runs, and counts them by their subject and fault profile.
pub struct Report {
    pub session: Session<Sampled>,
    events: BTreeMap<(String, String), u64>,
    format: Format,
}

impl Report {
    /// Only all shards together show whether a protocol was tested, which `is_whole` says.
    pub fn new(is_whole: bool, format: Format) -> Self {
        Self { session: Session::sampled(is_whole), events: BTreeMap::new(), format }
    }

    /// Makes a source count as untested until it has runs.
    pub fn expect(&mut self, Source { name, module, faults, .. }: &Source) {
        let subject = subject(name, module.map_or("", |it| it.protocol), module.map(|it| it.transport));
        self.session.batch.row(&subject, faults);
    }

    /// `failure` is what [`Line::explain`] gives.
    pub fn add(&mut self, line: &Line, failure: Option<&str>, out: &mut dyn Write) -> Result<(), CallError> {
        let subject = subject(&line.source, &line.protocol, Transport::find(&line.transport));
        self.session.batch.count(&subject, &line.faults, line.variant.unwrap_or(0), &line.outcome(), &line.goals);
        let events = self.events.entry((subject, line.faults.clone())).or_default();
        *events = events.saturating_add(line.frames);
        if self.format == Format::JsonOfEveryRun {
            writeln!(out, "{}", to_json(line))?;
        }
        if let Some((script, json)) = line.failure().zip(failure) {
            match self.format {
                Format::Text => writeln!(out, "{script}{}", line.comments.as_deref().unwrap_or_default())?,
                Format::Json | Format::JsonOfEveryRun => writeln!(out, "{json}")?,
            }
        }
        Ok(out.flush()?)
    }

    /// Prints the totals, as text or as the last JSON line.
    pub fn finish(&self, total: impl FnOnce() -> Total, out: &mut dyn Write) -> Result<Status, CallError> {
        let conclusion = self.session.conclusion();
        conclusion.details.iter().for_each(|note| crate::output::print_error(note));
        let (totals, rows) = self.session.totals();
        for &(subject, faults, ref tally) in rows.iter().filter(|_| self.format == Format::Text) {
            let events = self.events.get(&(subject.to_owned(), faults.to_owned())).unwrap_or(&0);
            writeln!(out, "# {subject:<24} {faults:<9} {}, {events} events", tally.describe())?;
        }
        let last = match self.format {
            Format::Text => totals.text("# "),
            Format::Json => total_json(&totals),
            Format::JsonOfEveryRun => to_json(&Total { totals, ..total() }),
        };
        writeln!(out, "{last}")?;
        Ok(conclusion.verdict.into())
    }
}

/// The final JSON line, which identifies the search and the shard.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Total {
    pub version: u32,
    pub kind: String,
    /// Identifies the build, because different builds may produce different runs from the same seed.
    pub program: String,
    pub description: String,
    pub shard: String,
    /// A signal or the time limit has ended it before its last seed.
    #[serde(rename = "isStopped")]
    pub is_stopped: bool,
    #[serde(flatten)]
    pub totals: Totals,
}

/// The program's version and a hash of its executable.
pub fn program() -> String {
    let bytes = crate::system::program_path().and_then(std::fs::read);
    let print = bytes.map_or_else(|_| "unknown".to_owned(), |bytes| format!("{:016x}", fingerprint_of(&bytes)));
    format!("{VERSION} {print}")
}
