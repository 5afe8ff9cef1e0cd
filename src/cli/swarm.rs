//! `swarm`: plays random scripts and prints each failure as a shrunk script.

use std::io::Write;
use std::path::PathBuf;

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use consensus_lab_api::module::Transport;
use consensus_lab_engine::lab::Explanation;
use consensus_lab_engine::lab::swarm::{self, Profile};
use consensus_lab_engine::scenario::Diagnostic;
use consensus_lab_engine::scenario::coverage::Coverage;
use serde::Serialize;

use super::files::read_only_script;
use super::report::{JSON_VERSION, to_json};
use super::shard::Shard;
use super::system::{Interrupt, cannot_write, portable};
use super::tally::{Tally, Tested};
use super::{CallError, Context, Status, args, explanation};

/// Run protocols with random clusters, requests and faults, and shrink each failure to a short script
///
/// Prints the script of each failure, which `run` replays, then how many runs passed and failed. Ctrl-C stops early.
#[derive(clap::Args)]
pub struct Swarm {
    /// Vary this scenario instead: another seed, jitter and a few faults
    #[arg(conflicts_with_all = ["protocol", "transport", "profile"])]
    file: Option<PathBuf>,
    /// Only this protocol
    #[arg(long, value_name = "NAME")]
    protocol: Option<String>,
    /// Only this transport
    #[arg(long, value_parser = args::transport())]
    transport: Option<Transport>,
    /// The fault profile
    #[arg(long = "faults", alias = "profile", value_name = "PROFILE", value_parser = profile())]
    #[arg(default_value = Profile::MIXED.name)]
    profile: Profile,
    /// Switch rules in every run, such as "-vote_once +lease_read"
    #[arg(long, value_name = "SWITCHES", allow_hyphen_values = true, default_value = "", hide_default_value = true)]
    rules: String,
    /// The first seed of the range
    #[arg(long, value_name = "N", value_parser = args::seed, default_value_t = 0)]
    from: u64,
    /// The number of seeds
    #[arg(long, value_name = "N", default_value_t = 50)]
    seeds: u64,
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

fn profile() -> impl TypedValueParser<Value = Profile> {
    PossibleValuesParser::new(Profile::ALL.map(|profile| PossibleValue::new(profile.name).help(profile.help)))
        .map(|name| Profile::ALL.into_iter().find(|it| it.name == name).expect("clap accepts only the possible values"))
}

/// A script generator and the tally of its runs.
struct Source<'a> {
    name: String,
    script: Box<dyn Fn(u64) -> Result<String, Diagnostic> + 'a>,
    /// Whether its runs have to send requests. A scenario may be about something else, and a protocol may take none.
    needs_requests: bool,
    tally: Tally,
    undecided: u64,
    events: u64,
}

impl<'a> Source<'a> {
    fn new(name: String, needs_requests: bool, script: impl Fn(u64) -> Result<String, Diagnostic> + 'a) -> Self {
        Self { name, script: Box::new(script), needs_requests, tally: Tally::default(), undecided: 0, events: 0 }
    }
}

fn invalid(diagnostic: Diagnostic) -> CallError {
    CallError::Usage(diagnostic.message)
}

impl Swarm {
    fn sources<'a>(&'a self, cx: &'a Context) -> Result<Vec<Source<'a>>, CallError> {
        if let Some(file) = &self.file {
            let script = read_only_script(file)?;
            let name = portable(file).file_stem().unwrap_or_default().to_string_lossy().into_owned();
            return Ok(vec![Source::new(name, false, move |seed| {
                swarm::vary(&cx.registry, &script, &self.rules, seed)
            })]);
        }
        let mut sources = Vec::new();
        for module in cx.select(self.protocol.as_deref(), self.transport)? {
            let mut swarm = swarm::Swarm::new(&cx.registry, module, self.profile).map_err(invalid)?;
            swarm.rules.clone_from(&self.rules);
            let name = format!("{}-{}", module.key, self.profile.name);
            sources.push(Source::new(name, cx.takes_requests(module), move |seed| Ok(swarm.script(seed))));
        }
        Ok(sources)
    }

    pub fn execute(&self, cx: &Context, out: &mut dyn Write) -> Result<Status, CallError> {
        let shard = Shard::read(self.shard.as_deref(), |name| std::env::var(name).ok()).map_err(CallError::Usage)?;
        let (first, count) = self.seed.map_or((self.from, self.seeds), |seed| (seed, 1));
        let seeds = (0..count).map(|offset| first.wrapping_add(offset)).filter(|seed| shard.has(*seed));
        let (mut sources, stop) = (self.sources(cx)?, Interrupt::catch()?);
        for seed in seeds.take_while(|_| !stop.is_requested()) {
            for source in &mut sources {
                let script = (source.script)(seed).map_err(invalid)?;
                if self.is_show {
                    writeln!(out, "{script}")?;
                } else {
                    self.play(cx, source, seed, script, out)?;
                }
            }
        }
        if self.is_show {
            return Ok(Status::Passed);
        }
        for Source { name, tally, undecided, events, .. } in sources.iter().filter(|_| !self.is_json) {
            let (Tally { passed, failed, .. }, remark) = (tally, tally.remark());
            writeln!(
                out,
                "# {name:<32} {passed} passed ({undecided} undecided), {failed} failed, {events} events{remark}"
            )?;
        }
        let Tally { passed, failed, .. } = sources.iter().map(|source| source.tally).sum();
        // There may be more shards than seeds.
        let judged = sources.iter().filter(|_| shard.is_whole() || passed > 0);
        let untested: Vec<String> = judged.filter_map(|source| source.tally.untested(&source.name)).collect();
        if self.is_json {
            let total = TotalLine { version: JSON_VERSION, kind: "total", passed, failed, untested: &untested };
            writeln!(out, "{}", to_json(&total))?;
        } else {
            untested.iter().try_for_each(|why| writeln!(out, "# FAILED: {why}"))?;
            writeln!(out, "# {passed} passed, {failed} failed")?;
        }
        Ok(if failed == 0 && untested.is_empty() { Status::Passed } else { Status::Failed })
    }

    fn play(
        &self,
        cx: &Context,
        source: &mut Source,
        seed: u64,
        script: String,
        out: &mut dyn Write,
    ) -> Result<(), CallError> {
        let report = swarm::run(&cx.registry, &script).map_err(invalid)?;
        source.events += report.events;
        let Some(violation) = report.violation else {
            let scenario = cx.read(&script, None).map_err(invalid)?;
            let tested = source.needs_requests.then(|| Tested::from(Coverage::of(&scenario, seed, false)));
            source.tally.pass(tested.unwrap_or_default());
            source.undecided += u64::from(report.is_undecided);
            return Ok(());
        };
        source.tally.failed += 1;
        let script = match self.is_unshrunk {
            true => format!("# {violation}\n{script}"),
            false => swarm::shrink(&cx.registry, &script),
        };
        let explained = explanation::of_script(cx, &script);
        if self.is_json {
            let (source, seed, explanation) = (&*source.name, seed.to_string(), explained.as_ref());
            let line =
                FailureLine { version: JSON_VERSION, kind: "failure", source, seed, script: &script, explanation };
            writeln!(out, "{}", to_json(&line))?;
        } else {
            writeln!(out, "{script}{}", explained.map(|it| explanation::text(&it, "# ")).unwrap_or_default())?;
        }
        if let Some(folder) = &self.save {
            let path = folder.join(format!("{}-{seed}.txt", source.name));
            let saved = std::fs::create_dir_all(folder).and_then(|()| std::fs::write(&path, script));
            saved.map_err(|error| CallError::Usage(cannot_write(&path, &error)))?;
        }
        Ok(out.flush()?)
    }
}
