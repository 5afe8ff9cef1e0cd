//! `swarm`: plays random scripts and prints each failure as a shrunk script.

mod faults;
mod merge;
mod report;
mod shard;
mod source;

use std::cell::Cell;
use std::io::Write;
use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::time::Instant;

use consensus_lab_api::module::{Module, Transport};
use consensus_lab_engine::lab::swarm::{self, Judged, Profile};
use consensus_lab_engine::scenario::provenance::mark;
use consensus_lab_engine::session::SEEDS;

use crate::output_file::{OutputOption, add_to_folder};
use crate::report::{JSON_VERSION, to_json};
use crate::system::{Interrupt, cannot_write};
use crate::{CallError, Context, Plugins, Status, args, lanes, output};
use faults::Faults;
use report::{Format, Line, Report, Total};
use shard::Shard;
use source::{Source, invalid};

/// Unless a transport is named, a plug-in runs over sockets with this many seeds, and then with one in this many. Those
/// runs take twice the events, and mostly test the sockets.
const SOCKETS_PERIOD: usize = 10;

/// Play many random runs, with faults and requests, and shrink each failure to a short script
///
/// Prints the script of each failure, which `run` replays, then the totals. Ctrl-C stops early.
#[derive(clap::Args)]
pub struct Swarm {
    /// Vary this script instead: another seed, jitter and a few faults
    #[arg(conflicts_with_all = ["protocol", "transport", "faults"])]
    pub file: Option<PathBuf>,
    /// Only this protocol
    #[arg(long, value_name = "NAME")]
    protocol: Option<String>,
    /// Only this transport
    #[arg(long, value_parser = args::transport())]
    transport: Option<Transport>,
    /// The fault profile
    #[arg(long, value_name = "PROFILE", value_parser = Faults::parser(), default_value = Profile::MIXED.name)]
    faults: Faults,
    /// Switch rules in every run, such as "-vote_once +lease_read"
    #[arg(long, value_name = "SWITCHES", allow_hyphen_values = true, default_value = "", hide_default_value = true)]
    rules: String,
    /// The first seed of the range
    #[arg(long, value_name = "N", value_parser = args::seed, default_value_t = 0)]
    from: u64,
    /// The number of seeds [default: 50, or as many as the time limit allows]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    seeds: Option<u64>,
    /// Start no further seed after this much real time, such as 30s
    #[arg(long = "time-limit", value_name = "TIME", value_parser = args::duration_ms, conflicts_with = "is_show")]
    pub time_limit_ms: Option<u64>,
    /// The most threads; the output is the same with any number [default: one per CPU, or 1 with --shard]
    #[arg(long, value_name = "N")]
    threads: Option<NonZeroUsize>,
    /// Use only this seed
    #[arg(long, value_name = "N", value_parser = args::seed, conflicts_with_all = ["from", "seeds"])]
    seed: Option<u64>,
    /// Use every N-th seed, starting with the I-th; N alone if Slurm, Kubernetes or GNU parallel provides I
    #[arg(long, value_name = "I/N")]
    shard: Option<String>,
    /// Play nothing, and combine the JSON output of all shards into one report
    #[arg(long = "merge", value_name = "FILE", num_args = 1..)]
    #[arg(conflicts_with_all = ["file", "protocol", "transport", "faults", "rules", "from", "seeds", "seed", "shard"])]
    #[arg(conflicts_with_all = ["time_limit_ms", "threads", "is_show", "is_unshrunk", "save"])]
    pub shards: Vec<PathBuf>,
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
    /// Print a JSON line for each run too, as a shard always does
    #[arg(long = "every-run", requires = "is_json")]
    lists_runs: bool,
    #[command(flatten)]
    pub output: OutputOption,
}

impl Swarm {
    pub fn execute(&self, cx: &Context, plugins: &dyn Plugins, out: &mut dyn Write) -> Result<Status, CallError> {
        if !self.shards.is_empty() {
            return merge::merge(&self.shards, self.format(Shard::default()), out);
        }
        let shard = Shard::read(self.shard.as_deref(), |name| std::env::var(name).ok()).map_err(CallError::Usage)?;
        let (first, count) = self.seed_range();
        let sources = self.sources(cx)?;
        let stop = Interrupt::catch()?;
        let began = Instant::now();
        let seeds = || (0..count).map(|offset| first.wrapping_add(offset)).filter(|seed| shard.has(*seed)).enumerate();
        let due = |seed: u64| {
            let offset = seed.wrapping_sub(first);
            let has_sockets = offset < SOCKETS_PERIOD as u64 || offset.is_multiple_of(SOCKETS_PERIOD as u64);
            sources.iter().filter(move |source| has_sockets || !self.is_thinned(source))
        };
        let is_late = || self.time_limit_ms.is_some_and(|limit_ms| began.elapsed().as_millis() >= limit_ms.into());
        let is_stopped = Cell::new(false);
        let wanted = seeds().take_while(|(nth, _)| {
            let is_due = !stop.is_requested() && (*nth == 0 || !is_late());
            // Without a number of seeds, the time limit is the end that was asked for.
            is_stopped.set(!is_due && (stop.is_requested() || self.seeds.is_some()));
            is_due
        });
        if self.is_show {
            for (_, seed) in wanted {
                for source in due(seed) {
                    writeln!(out, "{}", source.script(cx, seed).map_err(invalid)?)?;
                }
            }
            return Ok(Status::Passed);
        }

        let threads = self.threads.map_or(if shard.is_whole() { lanes::available() } else { 1 }, NonZeroUsize::get);
        let threads = count.clamp(1, threads.min(lanes::LANES_MAX) as u64) as usize;
        // The kind of a run follows from its seed with a short period, so a plain remainder would load lanes unevenly.
        let lane_of = |nth: usize| (nth + nth / threads + nth / SOCKETS_PERIOD) % threads;
        let play = |source: &Source, seed| source.play(cx, seed, !self.is_unshrunk);
        let help = |lane, send: &dyn Fn(String) -> bool| {
            for (_, seed) in seeds().filter(|(nth, _)| lane_of(*nth) == lane) {
                for source in due(seed) {
                    let Ok(outcome) = play(source, seed) else { return };
                    if !send(to_json(&outcome)) {
                        return;
                    }
                }
            }
        };
        let mut report = self.report(cx, &sources, shard);
        let mut first_failure = None;
        lanes::run(threads, &help, |receive| {
            for (nth, seed) in wanted {
                let mut completed = None;
                for source in due(seed) {
                    // What a lane could not play is played here, which reports the error.
                    let lane = lane_of(nth);
                    let text = if lane > 0 { receive(lane, true) } else { None };
                    let sent = text.and_then(|text| serde_json::from_str(&text).ok());
                    let mut judged: Judged = sent.map_or_else(|| play(source, seed), Ok).map_err(invalid)?;
                    // A seed has one run of the progress test, which counts with a module's first profile.
                    if let Some(module) = own_module(cx, source).filter(|module| completed != Some(module.key)) {
                        completed = Some(module.key);
                        judged = report.session.batch.complete(module, seed, judged);
                    }
                    if judged.outcome.violation().is_some() {
                        first_failure.get_or_insert_with(|| judged.script.clone());
                        judged.script = self.annotated(cx, source, &judged);
                    }
                    let mut line = Line::new(source, seed, judged);
                    let failure = line.explain(cx);
                    report.add(&line, failure.as_deref(), out)?;
                    self.save(source, &line)?;
                }
            }
            Ok::<_, CallError>(())
        })?;
        if let Some(script) = first_failure.filter(|_| plugins.failure().is_some()) {
            plugins.prefer_next_failure();
            swarm::judge_script(&cx.registry, &script).map_err(invalid)?;
        }
        let total = || Total {
            version: JSON_VERSION,
            kind: "total".to_owned(),
            program: report::program(),
            description: self.description(),
            shard: shard.to_string(),
            is_stopped: is_stopped.get(),
            ..Total::default()
        };
        let status = report.finish(total, out)?;
        // So that a scheduler runs the shard again.
        Ok(if is_stopped.get() && !shard.is_whole() { Status::Invalid } else { status })
    }

    fn format(&self, shard: Shard) -> Format {
        let is_shard = self.shard.is_some() || !shard.is_whole();
        match self.is_json {
            false => Format::Text,
            true if self.lists_runs || is_shard => Format::JsonOfEveryRun,
            true => Format::Json,
        }
    }

    /// The first seed and the number of seeds, of all shards together.
    fn seed_range(&self) -> (u64, u64) {
        let count = self.seeds.unwrap_or(if self.time_limit_ms.is_some() { u64::MAX } else { SEEDS });
        self.seed.map_or((self.from, count), |seed| (seed, 1))
    }

    /// Describes the whole search, regardless of the shard. `--merge` compares these descriptions.
    fn description(&self) -> String {
        let (first, count) = self.seed_range();
        let parts = [
            self.file.as_ref().and_then(|file| file.file_name()).map(|name| name.to_string_lossy().into_owned()),
            self.protocol.clone(),
            self.transport.map(|transport| transport.word().to_owned()),
            self.file.is_none().then(|| self.faults.word().to_owned()),
            (!self.rules.is_empty()).then(|| format!("rules {}", self.rules)),
            Some(format!("seeds {first} to {}", first.wrapping_add(count - 1))),
        ];
        parts.into_iter().flatten().collect::<Vec<_>>().join(", ")
    }

    fn sources(&self, cx: &Context) -> Result<Vec<Source>, CallError> {
        if let Some(file) = &self.file {
            return Ok(vec![Source::of_scenario(cx, file, &self.rules)?]);
        }
        if self.faults.is_fixed() && !self.rules.is_empty() {
            let word = self.faults.word();
            return Err(CallError::Usage(format!(
                "The profile “{word}” plays the default rules, so it takes no --rules."
            )));
        }
        let modules = cx.select(self.protocol.as_deref(), self.transport)?;
        let mut sources = Vec::new();
        for module in &modules {
            sources.extend(Source::of_module(cx, module, self.faults, &self.rules)?);
        }
        if matches!(self.faults, Faults::Fixed) {
            let infos = modules.iter().filter_map(|module| cx.registry.info(module.protocol));
            let mut names = Vec::from_iter(infos.filter(|info| info.tolerance.is_none()).map(|info| info.key));
            names.dedup();
            for name in names {
                output::print_error(&format!(
                    "{name} declares no proof.down, so its recovery test runs only with --faults recovery."
                ));
            }
        }
        // If no protocol has the test, the first run says so.
        if sources.iter().any(Source::is_playable) {
            sources.retain(Source::is_playable);
        }
        Ok(sources)
    }

    /// See [`SOCKETS_PERIOD`].
    fn is_thinned(&self, source: &Source) -> bool {
        let is_over_sockets = source.module.is_some_and(|module| module.transport != Transport::Direct);
        is_over_sockets && source.plugin.is_some() && self.transport.is_none() && !self.faults.is_fixed()
    }

    fn report(&self, cx: &Context, sources: &[Source], shard: Shard) -> Report {
        let mut report = Report::new(shard.is_whole(), self.format(shard));
        sources.iter().for_each(|source| report.expect(source));
        let is_general = matches!(self.faults, Faults::Fixed) || self.faults.word() == Profile::MIXED.name;
        if is_general && self.rules.is_empty() {
            let mut modules = Vec::from_iter(sources.iter().filter_map(|source| own_module(cx, source)));
            modules.dedup_by_key(|module| module.key);
            modules.into_iter().for_each(|module| report.session.batch.test_progress(&cx.registry, module));
        }
        report
    }

    /// The script of a failed run, after comments with its violation and with what it assumes.
    fn annotated(&self, cx: &Context, source: &Source, judged: &Judged) -> String {
        let violation = judged.outcome.violation().expect("the run has failed");
        let origin = own_module(cx, source).and_then(|_| judged.violated()).map(mark).unwrap_or_default();
        let mut script = format!("# {violation}\n{origin}{}", judged.script);
        if !self.is_unshrunk {
            let notes = swarm::assumption_notes(&cx.registry, &script);
            let comments: String = notes.iter().map(|note| format!("\n# {note}")).collect();
            script.insert_str(script.find('\n').unwrap_or_default(), &comments);
        }
        script
    }

    fn save(&self, source: &Source, line: &Line) -> Result<(), CallError> {
        let (Some(folder), Some(script)) = (&self.save, line.failure()) else { return Ok(()) };
        let name = |number| match number {
            1 => format!("{}-{}.txt", source.name, line.seed),
            _ => format!("{}-{}-{number}.txt", source.name, line.seed),
        };
        add_to_folder(folder, name, script).map(drop).map_err(|error| CallError::Usage(cannot_write(folder, &error)))
    }
}

/// The source's module, if it is from a file of the user's.
fn own_module(cx: &Context, source: &Source) -> Option<&'static Module> {
    source.module.filter(|module| cx.plugin_file(module.protocol).is_some())
}
