//! `sweep`: runs every protocol under every fault profile with many seeds, and prints each failure as a script.

use std::io::Write;
use std::ops::RangeInclusive;

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use serde::{Deserialize, Serialize};

use super::output_file::OutputOption;
use super::report::{JSON_VERSION, to_json};
use super::shard::Shard;
use super::swarm::{RECOVERY, RECOVERY_HELP};
use super::tally::{Tally, Tested};
use super::{CallError, Context, Status, args};
use consensus_lab_api::module::{Module, Transport};
use consensus_lab_api::node::fingerprint_of;
use consensus_lab_engine::lab::VERSION;
use consensus_lab_engine::lab::swarm::{Profile, Swarm};
use consensus_lab_engine::scenario::{NetworkFault, Trial, coverage::Coverage, measure, read_with};

/// Run each protocol over each transport with many seeds, under message loss, partitions, latency and crashes
///
/// Prints a script of each run in which the nodes do not converge afterwards, then how many passed and failed.
#[derive(clap::Args)]
pub struct Sweep {
    /// Only this protocol
    #[arg(long, value_name = "NAME")]
    protocol: Option<String>,
    /// Only this transport
    #[arg(long, value_parser = args::transport())]
    transport: Option<Transport>,
    /// Only this fault profile
    #[arg(long, alias = "weather", value_name = "PROFILE", value_parser = fault_profile())]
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
    fn words(&self) -> String {
        let filters = [
            self.protocol.clone(),
            self.transport.map(|transport| transport.word().to_owned()),
            self.faults.map(|weather| weather.word().to_owned()),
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
        let mut counts = Counts::default();
        for seed in self.seeds().filter(|seed| shard.has(*seed)) {
            for &module in &modules {
                for profile in profiles.clone() {
                    let mut line = match profile {
                        Faults::Network(weather) => Line::of(cx, &Trial { module, weather, seed }),
                        Faults::Recovery if self.faults.is_none() && !is_promised(module) => continue,
                        Faults::Recovery => Line::of_recovery(cx, module, seed)?,
                    };
                    let has_proof = cx.registry.info(module.key).is_some_and(|info| !info.proof.shows.is_empty());
                    line.tested.nothing_checked = !has_proof && !cx.has_own_property(module, |_| true);
                    counts.add(&line);
                    if self.is_json {
                        writeln!(out, "{}", to_json(&line))?;
                    } else {
                        line.write_if_failed(out)?;
                    }
                    out.flush()?;
                }
            }
        }
        let total = Total {
            version: JSON_VERSION,
            kind: "total".to_owned(),
            program: if self.is_json { program() } else { String::new() },
            asked: self.words(),
            shard: shard.to_string(),
            ..Total::default()
        };
        // Only all shards together show whether a protocol was tested.
        counts.finish(total, shard.is_whole(), self.is_json, out)
    }
}

/// The JSON line of one trial.
#[derive(Serialize, Deserialize)]
pub struct Line {
    version: u32,
    kind: String,
    protocol: String,
    transport: String,
    weather: String,
    /// A string, because a seed may exceed JavaScript's safe integer range.
    pub seed: String,
    pub passed: bool,
    words: String,
    frames: usize,
    #[serde(flatten)]
    tested: Tested,
    /// The script that reproduces a failed trial.
    #[serde(skip_serializing_if = "Option::is_none")]
    script: Option<String>,
}

impl Line {
    /// Runs a trial.
    fn of(cx: &Context, trial: &Trial) -> Self {
        let script = trial.script_with(&cx.registry);
        let scenario = script.as_ref().and_then(|script| read_with(&cx.registry, script, None).ok());
        // Without a scenario, the trial says why.
        let measured = scenario.as_ref().map_or_else(|| trial.measure_with(&cx.registry), |it| measure(it, trial.seed));
        let passed = measured.as_ref().is_ok_and(|measured| measured.is_as_declared);
        let tested = match scenario {
            Some(scenario) if passed && cx.takes_requests(trial.module) => {
                Coverage::of(&scenario, trial.seed, trial.weather == NetworkFault::Latency).into()
            }
            _ => Tested::default(),
        };
        Self {
            version: JSON_VERSION,
            kind: "trial".to_owned(),
            protocol: trial.module.protocol.to_owned(),
            transport: trial.module.transport.word().to_owned(),
            weather: trial.weather.word().to_owned(),
            seed: trial.seed.to_string(),
            passed,
            frames: measured.as_ref().map_or(0, |measured| measured.frames),
            words: measured.map_or_else(|diagnostic| diagnostic.to_string(), |measured| measured.words),
            tested,
            script: if passed { None } else { script },
        }
    }

    /// Runs the recovery test.
    fn of_recovery(cx: &Context, module: &'static Module, seed: u64) -> Result<Self, CallError> {
        let played =
            Swarm::new(&cx.registry, module, Profile::MIXED).and_then(|it| it.recovery(&cx.registry, seed, false));
        let recovery = played.map_err(|diagnostic| CallError::Usage(diagnostic.message))?;
        let passed = recovery.violation.is_none();
        let words = recovery.violation.as_ref().map(ToString::to_string).or_else(|| recovery.warning.clone());
        Ok(Self {
            version: JSON_VERSION,
            kind: "trial".to_owned(),
            protocol: module.protocol.to_owned(),
            transport: module.transport.word().to_owned(),
            weather: RECOVERY.to_owned(),
            seed: seed.to_string(),
            passed,
            frames: recovery.events as usize,
            words: words.unwrap_or_else(|| "✅ holds".to_owned()),
            tested: if passed { Tested::of_recovery(&recovery, cx.takes_requests(module)) } else { Tested::default() },
            script: (!passed).then_some(recovery.script),
        })
    }

    pub fn write_if_failed(&self, out: &mut dyn Write) -> Result<(), CallError> {
        if !self.passed {
            writeln!(out, "# {}\n{}", self.words, self.script.as_deref().unwrap_or_default())?;
        }
        Ok(())
    }
}

/// A tally for each protocol over a transport and each fault profile, in the order of their first runs.
#[derive(Default)]
pub struct Counts {
    rows: Vec<Row>,
}

struct Row {
    /// The protocol, and its transport unless that is the direct one.
    module: String,
    profile: String,
    tally: Tally,
}

fn sum(rows: &[Row]) -> Tally {
    rows.iter().map(|row| row.tally).sum()
}

impl Counts {
    pub fn add(&mut self, line: &Line) {
        let module = match Transport::find(&line.transport) {
            Some(Transport::Direct) => line.protocol.clone(),
            _ => format!("{} over {}", line.protocol, line.transport),
        };
        let known = self.rows.iter().position(|row| row.module == module && row.profile == line.weather);
        let index = known.unwrap_or(self.rows.len());
        if known.is_none() {
            self.rows.push(Row { module, profile: line.weather.clone(), tally: Tally::default() });
        }
        let tally = &mut self.rows[index].tally;
        if line.passed { tally.pass(line.tested) } else { tally.failed += 1 }
    }

    /// Prints the totals, as text or as the last JSON line. A whole sweep fails if it has not tested some protocol.
    pub fn finish(
        &self,
        total: Total,
        is_whole: bool,
        is_json: bool,
        out: &mut dyn Write,
    ) -> Result<Status, CallError> {
        let mut untested = Vec::new();
        if is_whole {
            for rows in self.rows.chunk_by(|one, other| one.module == other.module) {
                untested.extend(sum(rows).untested(&rows[0].module));
            }
        }
        let all @ Tally { passed, failed, .. } = sum(&self.rows);
        let status = if failed == 0 && untested.is_empty() { Status::Passed } else { Status::Failed };
        if is_json {
            writeln!(out, "{}", to_json(&Total { passed, failed, vacuous: all.vacuous(), untested, ..total }))?;
            return Ok(status);
        }
        for Row { module, profile, tally } in &self.rows {
            let Tally { passed, failed, .. } = tally;
            writeln!(out, "{module:<24} {profile:<9} {passed} passed, {failed} failed{}", tally.remark())?;
        }
        for line in all.summary(&untested) {
            writeln!(out, "{line}")?;
        }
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
    pub asked: String,
    pub shard: String,
    pub passed: u64,
    pub failed: u64,
    /// How many of the passed runs had no answered request, or no fault during a request.
    #[serde(default)]
    vacuous: u64,
    /// A sentence for each protocol that the sweep has not tested.
    #[serde(default)]
    untested: Vec<String>,
}

/// The program's version and a hash of its executable.
fn program() -> String {
    let bytes = super::system::program_path().and_then(std::fs::read);
    let print = bytes.map_or_else(|_| "unknown".to_owned(), |bytes| format!("{:016x}", fingerprint_of(&bytes)));
    format!("{VERSION} {print}")
}
