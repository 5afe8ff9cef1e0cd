//! `swarm`: plays random scripts and prints each failure as a shrunk script.

use std::io::Write;
use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Instant;

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use consensus_lab_api::loaded::Loaded;
use consensus_lab_api::module::Transport;
use consensus_lab_engine::lab::Explanation;
use consensus_lab_engine::lab::swarm::{self, Profile};
use consensus_lab_engine::scenario::Diagnostic;
use consensus_lab_engine::scenario::coverage::Coverage;
use serde::{Deserialize, Serialize};

use super::files::read_only_script;
use super::output_file::OutputOption;
use super::report::{JSON_VERSION, to_json};
use super::shard::Shard;
use super::system::{Interrupt, cannot_write, portable, write_with_folders};
use super::tally::{Tally, Tested};
use super::{CallError, Context, Status, args, explanation, lanes};

const SEEDS: u64 = 50;
/// Unless a transport is named, a plug-in runs over sockets with this many seeds, and then with one in this many. Those
/// runs take twice the events, and mostly test the sockets.
const SOCKETS_PERIOD: usize = 10;

/// Run protocols with random clusters, requests and faults, and shrink each failure to a short script
///
/// Prints the script of each failure, which `run` replays, then how many runs passed and failed. Ctrl-C stops early.
#[derive(clap::Args)]
pub struct Swarm {
    /// Vary this scenario instead: another seed, jitter and a few faults
    #[arg(conflicts_with_all = ["protocol", "transport", "profile"])]
    pub file: Option<PathBuf>,
    /// Only this protocol
    #[arg(long, value_name = "NAME")]
    protocol: Option<String>,
    /// Only this transport
    #[arg(long, value_parser = args::transport())]
    transport: Option<Transport>,
    /// The fault profile
    #[arg(long = "faults", alias = "profile", value_name = "PROFILE", value_parser = profile())]
    #[arg(default_value = Profile::MIXED.name)]
    profile: Faults,
    /// Switch rules in every run, such as "-vote_once +lease_read"
    #[arg(long, value_name = "SWITCHES", allow_hyphen_values = true, default_value = "", hide_default_value = true)]
    rules: String,
    /// The first seed of the range
    #[arg(long, value_name = "N", value_parser = args::seed, default_value_t = 0)]
    from: u64,
    /// The number of seeds [default: 50, or as many as the time limit allows]
    #[arg(long, value_name = "N")]
    seeds: Option<u64>,
    /// Start no further seed after this much real time, such as 30s
    #[arg(long = "time-limit", value_name = "TIME", value_parser = args::duration_ms, conflicts_with = "is_show")]
    time_limit_ms: Option<u64>,
    /// The most threads; the output is the same with any number [default: one per CPU, or 1 with --shard]
    #[arg(long, value_name = "N")]
    threads: Option<NonZeroUsize>,
    /// Use only this seed
    #[arg(long, value_name = "N", value_parser = args::seed, conflicts_with_all = ["from", "seeds"])]
    seed: Option<u64>,
    /// Use every N-th seed, starting with the I-th; N alone if Slurm, Kubernetes or GNU parallel provides I
    #[arg(long, value_name = "I/N")]
    shard: Option<String>,
    /// Print the scripts without playing them
    #[arg(long = "show")]
    is_show: bool,
    /// Print failures as they were generated, without shrinking them
    #[arg(long = "no-shrink")]
    is_unshrunk: bool,
    /// Also write each failure to a file in this folder
    #[arg(long, value_name = "FOLDER")]
    save: Option<PathBuf>,
    /// Print JSON lines: one per failure, then the total
    #[arg(long = "json", conflicts_with = "is_show")]
    is_json: bool,
    #[command(flatten)]
    pub output: OutputOption,
}

#[derive(Serialize)]
struct FailureLine<'a> {
    version: u32,
    kind: &'static str,
    source: &'a str,
    /// A string, because a seed may exceed JavaScript's safe integer range.
    seed: String,
    script: &'a str,
    explanation: Option<&'a Explanation>,
}

#[derive(Serialize)]
struct TotalLine<'a> {
    version: u32,
    kind: &'static str,
    passed: u64,
    failed: u64,
    /// Why the runs of a source tested nothing.
    untested: &'a [String],
}

/// The name of the recovery test among the fault profiles, and its help.
pub const RECOVERY: &str = "recovery";
pub const RECOVERY_HELP: &str = "after partitions, cuts and crashes some nodes stay down, and a request has to succeed";

/// The value of `--faults`.
#[derive(Clone, Copy)]
enum Faults {
    Profile(Profile),
    Recovery,
}

fn profile() -> impl TypedValueParser<Value = Faults> {
    let profiles = Profile::ALL.map(|profile| PossibleValue::new(profile.name).help(profile.help));
    PossibleValuesParser::new(profiles.into_iter().chain([PossibleValue::new(RECOVERY).help(RECOVERY_HELP)]))
        .map(|name| Profile::ALL.into_iter().find(|it| it.name == name).map_or(Faults::Recovery, Faults::Profile))
}

enum Generator {
    /// Variations of this script.
    Scenario(String),
    Protocol(Box<swarm::Swarm>),
    /// The recovery test alone.
    Recovery(Box<swarm::Swarm>),
}

struct Source {
    name: String,
    generator: Generator,
    /// Whether its runs have to send requests. A scenario may be about something else, and a protocol may take none.
    needs_requests: bool,
    /// Whether the protocol gives its runs nothing to check.
    is_unchecked: bool,
    /// See [`SOCKETS_PERIOD`].
    is_thinned: bool,
    plugin: Option<Arc<dyn Loaded>>,
}

/// The result of one source with one seed.
#[derive(Default, Serialize, Deserialize)]
struct Outcome {
    events: u64,
    is_undecided: bool,
    tested: Tested,
    failing_script: Option<String>,
}

/// The sum of a source's outcomes.
#[derive(Clone, Default)]
struct Totals {
    tally: Tally,
    undecided: u64,
    events: u64,
}

fn invalid(diagnostic: Diagnostic) -> CallError {
    CallError::Usage(diagnostic.message)
}

impl Swarm {
    fn sources(&self, cx: &Context) -> Result<Vec<Source>, CallError> {
        if let Some(file) = &self.file {
            let generator = Generator::Scenario(read_only_script(file)?);
            let name = portable(file).file_stem().unwrap_or_default().to_string_lossy().into_owned();
            return Ok(vec![Source {
                name,
                generator,
                needs_requests: false,
                is_unchecked: false,
                is_thinned: false,
                plugin: None,
            }]);
        }
        let (profile, name) = match self.profile {
            Faults::Profile(profile) => (profile, profile.name),
            Faults::Recovery => (Profile::MIXED, RECOVERY),
        };
        let mut sources = Vec::new();
        for module in cx.select(self.protocol.as_deref(), self.transport)? {
            let mut swarm = swarm::Swarm::new(&cx.registry, module, profile).map_err(invalid)?;
            swarm.rules.clone_from(&self.rules);
            let plugin = cx.registry.info(module.key).and_then(|info| info.loaded.clone());
            let has_proof = cx.registry.info(module.key).is_some_and(|info| !info.proof.shows.is_empty());
            let is_proved =
                has_proof && (swarm.workload.ends_with_proof || name == RECOVERY || self.adds_recovery(&swarm));
            let has_property = cx.has_own_property(module, |id| !swarm.workload.excluded_properties.contains(&id));
            sources.push(Source {
                name: format!("{}-{name}", module.key),
                generator: match self.profile {
                    Faults::Profile(_) => Generator::Protocol(Box::new(swarm)),
                    Faults::Recovery => Generator::Recovery(Box::new(swarm)),
                },
                is_unchecked: !is_proved && !has_property,
                needs_requests: cx.takes_requests(module),
                is_thinned: plugin.is_some() && self.transport.is_none() && module.transport != Transport::Direct,
                plugin,
            });
        }
        Ok(sources)
    }

    /// Whether each seed also plays the recovery test.
    fn adds_recovery(&self, swarm: &swarm::Swarm) -> bool {
        matches!(self.profile, Faults::Profile(Profile::MIXED)) && swarm.promises_recovery()
    }

    fn script(&self, cx: &Context, source: &Source, seed: u64) -> Result<String, Diagnostic> {
        match &source.generator {
            Generator::Scenario(script) => swarm::vary(&cx.registry, script, &self.rules, seed),
            Generator::Protocol(swarm) => Ok(swarm.script(seed)),
            Generator::Recovery(swarm) => Ok(swarm.recovery(&cx.registry, seed, false)?.script),
        }
    }

    pub fn execute(&self, cx: &Context, out: &mut dyn Write) -> Result<Status, CallError> {
        let shard = Shard::read(self.shard.as_deref(), |name| std::env::var(name).ok()).map_err(CallError::Usage)?;
        let count = self.seeds.unwrap_or(if self.time_limit_ms.is_some() { u64::MAX } else { SEEDS });
        let (first, count) = self.seed.map_or((self.from, count), |seed| (seed, 1));
        let sources = self.sources(cx)?;
        let stop = Interrupt::catch()?;
        let began = Instant::now();
        let seeds = || (0..count).map(|offset| first.wrapping_add(offset)).filter(|seed| shard.has(*seed)).enumerate();
        let due = |nth: usize| {
            let has_sockets = nth < SOCKETS_PERIOD || nth.is_multiple_of(SOCKETS_PERIOD);
            sources.iter().enumerate().filter(move |(_, source)| has_sockets || !source.is_thinned)
        };
        let is_late = || self.time_limit_ms.is_some_and(|limit_ms| began.elapsed().as_millis() >= limit_ms.into());
        let wanted = seeds().take_while(|(nth, _)| !stop.is_requested() && (*nth == 0 || !is_late()));
        if self.is_show {
            for (nth, seed) in wanted {
                for (_, source) in due(nth) {
                    writeln!(out, "{}", self.script(cx, source, seed).map_err(invalid)?)?;
                }
            }
            return Ok(Status::Passed);
        }

        let threads = self.threads.map_or(if shard.is_whole() { lanes::available() } else { 1 }, NonZeroUsize::get);
        let threads = count.clamp(1, threads.min(lanes::LANES_MAX) as u64) as usize;
        // The kind of a run follows from its seed with a short period, so a plain remainder would load lanes unevenly.
        let lane_of = |nth: usize| (nth + nth / threads + nth / SOCKETS_PERIOD) % threads;
        let help = |lane, send: &dyn Fn(String) -> bool| {
            for (nth, seed) in seeds().filter(|(nth, _)| lane_of(*nth) == lane) {
                for (_, source) in due(nth) {
                    let Ok(outcome) = self.play(cx, source, seed) else { return };
                    if !send(to_json(&outcome)) {
                        return;
                    }
                }
            }
        };
        let mut totals = vec![Totals::default(); sources.len()];
        lanes::run(threads, &help, |receive| {
            for (nth, seed) in wanted {
                for (index, source) in due(nth) {
                    // What a lane could not play is played here, which reports the error.
                    let lane = lane_of(nth);
                    let text = if lane > 0 { receive(lane, true) } else { None };
                    let sent = text.and_then(|text| serde_json::from_str(&text).ok());
                    let outcome: Outcome = sent.map_or_else(|| self.play(cx, source, seed), Ok).map_err(invalid)?;
                    let totals = &mut totals[index];
                    totals.events += outcome.events;
                    totals.undecided += u64::from(outcome.is_undecided);
                    totals.tally.failed += u64::from(outcome.failing_script.is_some());
                    match outcome.failing_script {
                        Some(script) => self.print_failure(cx, source, seed, script, out)?,
                        None => totals.tally.pass(outcome.tested),
                    }
                }
            }
            Ok::<_, CallError>(())
        })?;
        self.print_totals(&sources, &totals, shard.is_whole(), out)
    }

    fn print_totals(
        &self,
        sources: &[Source],
        totals: &[Totals],
        is_whole: bool,
        out: &mut dyn Write,
    ) -> Result<Status, CallError> {
        let named = || sources.iter().map(|source| &source.name).zip(totals);
        if !self.is_json {
            for (name, Totals { tally, undecided, events }) in named() {
                let Tally { passed, failed, .. } = tally;
                let remark = tally.remark();
                writeln!(
                    out,
                    "# {name:<32} {passed} passed ({undecided} undecided), {failed} failed, {events} events{remark}"
                )?;
            }
        }
        let all @ Tally { passed, failed, .. } = totals.iter().map(|totals| totals.tally).sum();
        // There may be more shards than seeds.
        let is_judged = is_whole || passed > 0;
        let untested: Vec<String> = if is_judged {
            named().filter_map(|(name, totals)| totals.tally.untested(name)).collect()
        } else {
            Vec::new()
        };
        if self.is_json {
            let total = TotalLine { version: JSON_VERSION, kind: "total", passed, failed, untested: &untested };
            writeln!(out, "{}", to_json(&total))?;
        } else {
            for line in all.summary(&untested) {
                writeln!(out, "# {line}")?;
            }
        }
        Ok(if failed == 0 && untested.is_empty() { Status::Passed } else { Status::Failed })
    }

    fn play(&self, cx: &Context, source: &Source, seed: u64) -> Result<Outcome, Diagnostic> {
        if let Some(plugin) = &source.plugin {
            plugin.set_sampling(true);
        }
        let mut outcome = match &source.generator {
            Generator::Recovery(swarm) => self.play_recovery(cx, source, swarm, seed)?,
            _ => self.play_script(cx, source, seed)?,
        };
        if let (None, Generator::Protocol(swarm)) = (&outcome.failing_script, &source.generator)
            && self.adds_recovery(swarm)
        {
            outcome.failing_script = self.play_recovery(cx, source, swarm, seed)?.failing_script;
        }
        outcome.tested.nothing_checked = source.is_unchecked;
        Ok(outcome)
    }

    fn play_recovery(
        &self,
        cx: &Context,
        source: &Source,
        swarm: &swarm::Swarm,
        seed: u64,
    ) -> Result<Outcome, Diagnostic> {
        let recovery = swarm.recovery(&cx.registry, seed, !self.is_unshrunk)?;
        Ok(Outcome {
            events: recovery.events,
            is_undecided: false,
            tested: Tested::of_recovery(&recovery, source.needs_requests),
            failing_script: recovery.violation.map(|violation| format!("# {violation}\n{}", recovery.script)),
        })
    }

    fn play_script(&self, cx: &Context, source: &Source, seed: u64) -> Result<Outcome, Diagnostic> {
        let mut script = self.script(cx, source, seed)?;
        let swarm::Report { mut violation, events, is_undecided, .. } = swarm::run(&cx.registry, &script)?;
        if let (None, Generator::Protocol(swarm)) = (&violation, &source.generator)
            && let Some(searched) = swarm.searched_script(&cx.registry, seed)
        {
            violation = swarm::run(&cx.registry, &searched)?.violation;
            script = searched;
        }
        let Some(violation) = violation else {
            let scenario = cx.read(&script, None)?;
            let tested = source.needs_requests.then(|| Tested::from(Coverage::of(&scenario, seed, false)));
            return Ok(Outcome { events, is_undecided, tested: tested.unwrap_or_default(), failing_script: None });
        };
        let script = match self.is_unshrunk {
            true => format!("# {violation}\n{script}"),
            false => swarm::shrink(&cx.registry, &script),
        };
        Ok(Outcome { events, failing_script: Some(script), ..Outcome::default() })
    }

    fn print_failure(
        &self,
        cx: &Context,
        source: &Source,
        seed: u64,
        mut script: String,
        out: &mut dyn Write,
    ) -> Result<(), CallError> {
        if !self.is_unshrunk
            && let Some(note) = swarm::timing_note(&cx.registry, &script)
        {
            script.insert_str(script.find('\n').unwrap_or_default(), &format!("\n# {note}"));
        }
        let explained = explanation::of_script(cx, &script);
        if self.is_json {
            let source = &*source.name;
            let seed = seed.to_string();
            let explanation = explained.as_ref();
            let line =
                FailureLine { version: JSON_VERSION, kind: "failure", source, seed, script: &script, explanation };
            writeln!(out, "{}", to_json(&line))?;
        } else {
            writeln!(out, "{script}{}", explained.map(|it| explanation::text(&it, "# ")).unwrap_or_default())?;
        }
        if let Some(folder) = &self.save {
            let path = folder.join(format!("{}-{seed}.txt", source.name));
            write_with_folders(&path, script).map_err(|error| CallError::Usage(cannot_write(&path, &error)))?;
        }
        Ok(out.flush()?)
    }
}
