//! `sweep`: runs every protocol under every fault profile with many seeds, and prints each failure as a script.

use std::io::Write;
use std::ops::RangeInclusive;

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use serde::{Deserialize, Serialize};

use super::output_file::OutputOption;
use super::report::{JSON_VERSION, to_json};
use super::shard::Shard;
use super::swarm::{RECOVERY, RECOVERY_HELP};
use super::{CallError, Context, Status, args};
use consensus_lab_api::module::{Module, Transport};
use consensus_lab_api::node::fingerprint_of;
use consensus_lab_engine::lab::VERSION;
use consensus_lab_engine::lab::swarm::{Evidence, Judged, Outcome, Profile, Reason, Sample, Swarm};
use consensus_lab_engine::scenario::{Diagnostic, NetworkFault, Trial};
use consensus_lab_engine::session::{Sampled, Session, Totals};

/// Run each protocol over each transport with many seeds, under message loss, partitions, latency and crashes
///
/// Prints a script of each run in which the nodes do not converge afterwards, then the totals.
#[derive(clap::Args)]
pub struct Sweep {
    /// Only this protocol
    #[arg(long, value_name = "NAME")]
    protocol: Option<String>,
    /// Only this transport
    #[arg(long, value_parser = args::transport())]
    transport: Option<Transport>,
    /// Only this fault profile
    #[arg(long, value_name = "PROFILE", value_parser = fault_profile())]
    faults: Option<Faults>,
    /// Use the seeds from 0 to N - 1
    #[arg(long, value_name = "N", default_value_t = 200, value_parser = clap::value_parser!(u64).range(1..))]
    seeds: u64,
    /// Use only this seed
    #[arg(long, value_name = "N", value_parser = args::seed, overrides_with = "seeds")]
    seed: Option<u64>,
    /// Use every N-th seed, starting with the I-th; N alone if Slurm, Kubernetes or GNU parallel provides I
    #[arg(long, value_name = "I/N")]
    shard: Option<String>,
    /// Print JSON lines: one per run, then the total
    #[arg(long = "json")]
    is_json: bool,
    #[command(flatten)]
    pub output: OutputOption,
}

/// A value of `--faults`.
#[derive(Clone, Copy, PartialEq)]
enum Faults {
    Network(NetworkFault),
    Recovery,
}

impl Faults {
    fn word(self) -> &'static str {
        match self {
            Self::Network(fault) => fault.word(),
            Self::Recovery => RECOVERY,
        }
    }
}

fn fault_profile() -> impl TypedValueParser<Value = Faults> {
    let help = |profile| match profile {
        NetworkFault::Loss => "5% of all messages are lost for 100 s",
        NetworkFault::LinkCut => "one link is cut for 30 s",
        NetworkFault::AllCut => "all links are cut for 120 s",
        NetworkFault::Latency => "a latency between 5 and 900 ms, drawn from the seed",
    };
    let profiles = NetworkFault::ALL.map(|profile| PossibleValue::new(profile.word()).help(help(profile)));
    PossibleValuesParser::new(profiles.into_iter().chain([PossibleValue::new(RECOVERY).help(RECOVERY_HELP)]))
        .map(|word| NetworkFault::find(&word).map_or(Faults::Recovery, Faults::Network))
}

impl Sweep {
    fn seeds(&self) -> RangeInclusive<u64> {
        self.seed.map_or(0..=self.seeds - 1, |seed| seed..=seed)
    }

    /// Describes the whole sweep, regardless of the shard. `merge` compares these descriptions.
    fn description(&self) -> String {
        let filters = [
            self.protocol.clone(),
            self.transport.map(|transport| transport.word().to_owned()),
            self.faults.map(|profile| profile.word().to_owned()),
            Some(format!("seeds {} to {}", self.seeds().start(), self.seeds().end())),
        ];
        filters.into_iter().flatten().collect::<Vec<_>>().join(", ")
    }

    /// Runs the trials in sequence. Prints the failures and the totals, or with `--json` one line per trial.
    pub fn execute(&self, cx: &Context, out: &mut dyn Write) -> Result<Status, CallError> {
        let shard = Shard::read(self.shard.as_deref(), |name| std::env::var(name).ok()).map_err(CallError::Usage)?;
        let profiles = NetworkFault::ALL.into_iter().map(Faults::Network).chain([Faults::Recovery]);
        let profiles = profiles.filter(|profile| self.faults.is_none_or(|only| only == *profile));
        let modules = cx.select(self.protocol.as_deref(), self.transport)?;
        crate::swarm::check_workloads(cx, &modules)?;
        let mut infos = modules.iter().filter_map(|module| cx.registry.info(module.key));
        if let Some(info) = infos.find(|info| info.properties.is_empty() && info.proof.shows.is_empty()) {
            return Err(CallError::Usage(format!("{} declares no properties, so a sweep checks nothing.", info.key)));
        }
        let is_promised = |module: &Module| cx.registry.info(module.key).is_some_and(|info| info.tolerance.is_some());
        if self.faults.is_none() && !self.is_json {
            let mut others: Vec<_> =
                modules.iter().filter(|module| !is_promised(module)).map(|it| it.protocol).collect();
            others.dedup();
            for name in others {
                writeln!(out, "{name} declares no proof.down, so its recovery test runs only with --faults recovery.")?;
            }
        }
        // Only all shards together show whether a protocol was tested.
        let mut counts = Counts::new(shard.is_whole());
        for module in modules.iter().filter(|module| self.faults.is_none() && cx.plugin_file(module.protocol).is_some())
        {
            counts.session.batch.test_progress(&cx.registry, module);
        }
        for seed in self.seeds().filter(|seed| shard.has(*seed)) {
            for &module in &modules {
                for profile in profiles.clone() {
                    let line = match profile {
                        Faults::Network(fault) => {
                            let mut judged = Trial { module, fault, seed }.judge_with(&cx.registry);
                            // A seed has one run of the progress test, which counts with its first profile.
                            if fault == NetworkFault::ALL[0] {
                                judged = counts.session.batch.complete(module, seed, judged);
                            }
                            Line::new(module, profile, seed, judged)
                        }
                        Faults::Recovery if self.faults.is_none() && !is_promised(module) => continue,
                        Faults::Recovery => {
                            recovery(cx, module, seed).map_err(|error| CallError::Usage(error.message))?
                        }
                    };
                    counts.add(&line);
                    line.write(self.is_json, out)?;
                }
            }
        }
        counts.session.conclusion().details.iter().for_each(|note| crate::output::print_error(note));
        let total = Total {
            version: JSON_VERSION,
            kind: "total".to_owned(),
            program: if self.is_json { program() } else { String::new() },
            description: self.description(),
            shard: shard.to_string(),
            ..Total::default()
        };
        counts.finish(total, self.is_json, out)
    }
}

fn recovery(cx: &Context, module: &'static Module, seed: u64) -> Result<Line, Diagnostic> {
    let swarm = Swarm::new(&cx.registry, module, Profile::MIXED)?;
    let line = Line::new(module, Faults::Recovery, seed, swarm.recovery(&cx.registry, seed, false)?);
    Ok(Line { variant: Some(swarm.variant_number(seed)).filter(|number| *number > 0), ..line })
}

/// The JSON line of one trial.
#[derive(Serialize, Deserialize)]
pub struct Line {
    version: u32,
    kind: String,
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
    script: Option<String>,
}

impl Line {
    fn new(
        module: &Module,
        profile: Faults,
        seed: u64,
        Judged { script, outcome, events, sample, .. }: Judged,
    ) -> Self {
        let (message, evidence) = match &outcome {
            Outcome::Held(evidence) => ("✅ holds".to_owned(), Some(*evidence)),
            Outcome::Violated(violation) => (violation.to_string(), None),
            Outcome::Undecided(reason) => (format!("undecided: {}", reason.clause()), None),
        };
        Self {
            version: JSON_VERSION,
            kind: "trial".to_owned(),
            protocol: module.protocol.to_owned(),
            transport: module.transport.word().to_owned(),
            faults: profile.word().to_owned(),
            seed: seed.to_string(),
            passed: evidence.is_some(),
            message,
            frames: events,
            outcome: outcome.word().to_owned(),
            evidence,
            reason: outcome.reason(),
            remedy: outcome.reason().map(|reason| reason.remedy().to_owned()),
            goals: sample,
            variant: None,
            script: evidence.is_none().then_some(script),
        }
    }

    fn outcome(&self) -> Outcome {
        self.reason.map(Outcome::Undecided).or(self.evidence.map(Outcome::Held)).unwrap_or(Outcome::Violated(()))
    }

    /// As text, only a failure is printed.
    pub fn write(&self, is_json: bool, out: &mut dyn Write) -> Result<(), CallError> {
        if is_json {
            writeln!(out, "{}", to_json(self))?;
        } else if self.outcome().violation().is_some() {
            writeln!(out, "# {}\n{}", self.message, self.script.as_deref().unwrap_or_default())?;
        }
        Ok(out.flush()?)
    }
}

/// A tally for each protocol over a transport and each fault profile, in the order of their first runs.
pub struct Counts {
    session: Session<Sampled>,
}

impl Counts {
    pub fn new(is_whole: bool) -> Self {
        Self { session: Session::sampled(is_whole) }
    }

    pub fn add(&mut self, line: &Line) {
        let module = match Transport::find(&line.transport) {
            Some(Transport::Direct) => line.protocol.clone(),
            _ => format!("{} over {}", line.protocol, line.transport),
        };
        self.session.batch.count(&module, &line.faults, line.variant.unwrap_or(0), &line.outcome(), &line.goals);
    }

    /// Prints the totals, as text or as the last JSON line. A whole sweep fails if it has not tested some protocol.
    pub fn finish(&self, total: Total, is_json: bool, out: &mut dyn Write) -> Result<Status, CallError> {
        let (totals, rows) = self.session.totals();
        for (module, profile, tally) in rows.iter().filter(|_| !is_json) {
            writeln!(out, "{module:<24} {profile:<9} {}", tally.describe())?;
        }
        let status = self.session.conclusion().verdict.into();
        let last = if is_json { to_json(&Total { totals, ..total }) } else { totals.text("") };
        writeln!(out, "{last}")?;
        Ok(status)
    }
}

/// The final JSON line, which identifies the sweep and the shard.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Total {
    pub version: u32,
    pub kind: String,
    /// Identifies the build, because different builds may produce different runs from the same seed.
    pub program: String,
    pub description: String,
    pub shard: String,
    #[serde(flatten)]
    pub totals: Totals,
}

/// The program's version and a hash of its executable.
fn program() -> String {
    let bytes = super::system::program_path().and_then(std::fs::read);
    let print = bytes.map_or_else(|_| "unknown".to_owned(), |bytes| format!("{:016x}", fingerprint_of(&bytes)));
    format!("{VERSION} {print}")
}
