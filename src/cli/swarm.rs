//! `swarm`: plays random scripts and prints each failure as a shrunk script.

use std::io::Write;
use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Instant;

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use consensus_lab_api::loaded::Loaded;
use consensus_lab_api::module::{Module, Transport};
use consensus_lab_engine::lab::Explanation;
use consensus_lab_engine::lab::swarm::{self, ChurnPace, Judged, Profile};
use consensus_lab_engine::scenario::{Diagnostic, provenance::mark};
use consensus_lab_engine::session::{SEEDS, Sampled, Session};
use serde::Serialize;

use super::files::read_start_script;
use super::output_file::{OutputOption, add_to_folder};
use super::report::{JSON_VERSION, to_json, total_json};
use super::shard::Shard;
use super::system::{Interrupt, cannot_write, portable};
use super::{CallError, Context, Plugins, Status, args, explanation, lanes};

/// Unless a transport is named, a plug-in runs over sockets with this many seeds, and then with one in this many. Those
/// runs take twice the events, and mostly test the sockets.
const SOCKETS_PERIOD: usize = 10;

/// Run protocols with random clusters, requests and faults, and shrink each failure to a short script
///
/// Prints the script of each failure, which `run` replays, then the totals. Ctrl-C stops early.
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
    #[arg(long = "faults", value_name = "PROFILE", value_parser = profile())]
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

/// The name of the recovery test among the fault profiles, and its help.
pub const RECOVERY: &str = "recovery";
pub const RECOVERY_HELP: &str = "after partitions, cuts and crashes some nodes stay down, and a request has to succeed";

/// The value of `--faults`.
#[derive(Clone, Copy)]
enum Faults {
    Profile(Profile),
    Recovery,
    Churn(ChurnPace),
}

fn profile() -> impl TypedValueParser<Value = Faults> {
    let profiles = Profile::ALL.map(|profile| PossibleValue::new(profile.name).help(profile.help));
    let recovery = PossibleValue::new(RECOVERY).help(RECOVERY_HELP);
    let paces = ChurnPace::ALL.map(|pace| PossibleValue::new(pace.name()).help(pace.help()));
    PossibleValuesParser::new(profiles.into_iter().chain([recovery]).chain(paces)).map(|name| {
        let profile = Profile::ALL.into_iter().find(|it| it.name == name).map(Faults::Profile);
        let churn = ChurnPace::ALL.into_iter().find(|it| it.name() == name).map(Faults::Churn);
        profile.or(churn).unwrap_or(Faults::Recovery)
    })
}

enum Generator {
    /// Variations of this script.
    Scenario(String),
    Protocol(Box<swarm::Swarm>),
    /// The recovery test alone.
    Recovery(Box<swarm::Swarm>),
    /// The churn test alone.
    Churn(Box<swarm::Swarm>, ChurnPace),
}

struct Source {
    name: String,
    generator: Generator,
    /// See [`SOCKETS_PERIOD`].
    is_thinned: bool,
    plugin: Option<Arc<dyn Loaded>>,
    /// The module, if it is from a file of the user's.
    own: Option<&'static Module>,
}

/// Refuses modules whose workloads would leave something untested.
pub fn check_workloads(cx: &Context, modules: &[&Module]) -> Result<(), CallError> {
    for info in modules.iter().filter_map(|module| cx.registry.info(module.protocol)) {
        swarm::check_workload(info).map_err(|why| CallError::Usage(format!("{}: {}", info.key, why.message)))?;
    }
    Ok(())
}

fn invalid(diagnostic: Diagnostic) -> CallError {
    CallError::Usage(diagnostic.message)
}

impl Swarm {
    fn sources(&self, cx: &Context) -> Result<Vec<Source>, CallError> {
        if let Some(file) = &self.file {
            let generator = Generator::Scenario(read_start_script(cx, file)?);
            let name = portable(file).file_stem().unwrap_or_default().to_string_lossy().into_owned();
            return Ok(vec![Source { name, generator, is_thinned: false, plugin: None, own: None }]);
        }
        let (profile, name) = match self.profile {
            Faults::Profile(profile) => (profile, profile.name),
            Faults::Recovery => (Profile::MIXED, RECOVERY),
            Faults::Churn(pace) => (Profile::MIXED, pace.name()),
        };
        let mut sources = Vec::new();
        let modules = cx.select(self.protocol.as_deref(), self.transport)?;
        check_workloads(cx, &modules)?;
        for module in modules {
            let mut swarm = swarm::Swarm::new(&cx.registry, module, profile).map_err(invalid)?;
            swarm.rules.clone_from(&self.rules);
            let plugin = cx.registry.info(module.key).and_then(|info| info.loaded.clone());
            sources.push(Source {
                name: format!("{}-{name}", module.key),
                generator: match self.profile {
                    Faults::Profile(_) => Generator::Protocol(Box::new(swarm)),
                    Faults::Recovery => Generator::Recovery(Box::new(swarm)),
                    Faults::Churn(pace) => Generator::Churn(Box::new(swarm), pace),
                },
                is_thinned: plugin.is_some() && self.transport.is_none() && module.transport != Transport::Direct,
                plugin,
                own: cx.plugin_file(module.protocol).map(|_| module),
            });
        }
        // If no protocol has the test, the first run says so.
        let is_playable = |it: &Source| !matches!(&it.generator, Generator::Churn(swarm, _) if !swarm.has_churn());
        if sources.iter().any(is_playable) {
            sources.retain(is_playable);
        }
        Ok(sources)
    }

    fn script(&self, cx: &Context, source: &Source, seed: u64) -> Result<String, Diagnostic> {
        match &source.generator {
            Generator::Scenario(script) => swarm::vary(&cx.registry, script, &self.rules, seed),
            Generator::Protocol(swarm) => Ok(swarm.script(seed)),
            Generator::Recovery(swarm) => Ok(swarm.recovery(&cx.registry, seed, false)?.script),
            Generator::Churn(swarm, pace) => Ok(swarm.churn(&cx.registry, *pace, seed, false)?.script),
        }
    }

    pub fn execute(&self, cx: &Context, plugins: &dyn Plugins, out: &mut dyn Write) -> Result<Status, CallError> {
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
        let mut events = vec![0; sources.len()];
        // There may be more shards than seeds.
        let mut session = self.session(cx, &sources, shard.is_whole() || seeds().next().is_some());
        let mut first_failure = None;
        lanes::run(threads, &help, |receive| {
            for (nth, seed) in wanted {
                for (index, source) in due(nth) {
                    // What a lane could not play is played here, which reports the error.
                    let lane = lane_of(nth);
                    let text = if lane > 0 { receive(lane, true) } else { None };
                    let sent = text.and_then(|text| serde_json::from_str(&text).ok());
                    let mut judged: Judged = sent.map_or_else(|| self.play(cx, source, seed), Ok).map_err(invalid)?;
                    if let Some(module) = source.own {
                        judged = session.batch.complete(module, seed, judged);
                    }
                    events[index] += judged.events;
                    let variant = match &source.generator {
                        Generator::Protocol(swarm) | Generator::Recovery(swarm) => swarm.variant_number(seed),
                        _ => 0,
                    };
                    session.batch.count(&source.name, "", variant, &judged.outcome, &judged.sample);
                    if let Some(violation) = judged.outcome.violation() {
                        first_failure.get_or_insert_with(|| judged.script.clone());
                        let origin = source.own.and_then(|_| judged.violated()).map(mark).unwrap_or_default();
                        self.print_failure(cx, source, seed, format!("# {violation}\n{origin}{}", judged.script), out)?;
                    }
                }
            }
            Ok::<_, CallError>(())
        })?;
        if let Some(script) = first_failure.filter(|_| plugins.failure().is_some()) {
            plugins.prefer_next_failure();
            swarm::judge_script(&cx.registry, &script).map_err(invalid)?;
        }
        session.conclusion().details.iter().for_each(|note| crate::output::print_error(note));
        let (totals, rows) = session.totals();
        for ((name, _, tally), events) in rows.iter().zip(events).filter(|_| !self.is_json) {
            writeln!(out, "# {name:<32} {}, {events} events", tally.describe())?;
        }
        writeln!(out, "{}", if self.is_json { total_json(&totals) } else { totals.text("# ") })?;
        Ok(session.conclusion().verdict.into())
    }

    fn session(&self, cx: &Context, sources: &[Source], is_whole: bool) -> Session<Sampled> {
        let is_default = matches!(self.profile, Faults::Profile(it) if it == Profile::MIXED) && self.rules.is_empty();
        let mut session = Session::sampled(is_whole);
        for source in sources {
            session.batch.row(&source.name, "");
            if let Some(module) = source.own.filter(|_| is_default) {
                session.batch.test_progress(&cx.registry, module);
            }
        }
        session
    }

    fn play(&self, cx: &Context, source: &Source, seed: u64) -> Result<Judged, Diagnostic> {
        if let Some(plugin) = &source.plugin {
            plugin.set_sampling(true);
        }
        match &source.generator {
            Generator::Protocol(swarm) => swarm.judge_with_churn(&cx.registry, seed, !self.is_unshrunk),
            Generator::Recovery(swarm) => swarm.recovery(&cx.registry, seed, !self.is_unshrunk),
            Generator::Churn(swarm, pace) => swarm.churn(&cx.registry, *pace, seed, !self.is_unshrunk),
            Generator::Scenario(_) => {
                let judged = swarm::judge_script(&cx.registry, &self.script(cx, source, seed)?)?;
                Ok(if self.is_unshrunk { judged } else { judged.shrunk(&cx.registry) })
            }
        }
    }

    fn print_failure(
        &self,
        cx: &Context,
        source: &Source,
        seed: u64,
        mut script: String,
        out: &mut dyn Write,
    ) -> Result<(), CallError> {
        if !self.is_unshrunk {
            let notes = swarm::assumption_notes(&cx.registry, &script);
            let comments: String = notes.iter().map(|note| format!("\n# {note}")).collect();
            script.insert_str(script.find('\n').unwrap_or_default(), &comments);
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
            let name = |number| match number {
                1 => format!("{}-{seed}.txt", source.name),
                _ => format!("{}-{seed}-{number}.txt", source.name),
            };
            add_to_folder(folder, name, &script).map_err(|error| CallError::Usage(cannot_write(folder, &error)))?;
        }
        Ok(out.flush()?)
    }
}
