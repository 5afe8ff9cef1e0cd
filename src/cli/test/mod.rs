//! `test`: replays a plug-in's saved failures, searches for a new one, and saves that.

mod report;
mod saved;
mod search;

use std::io::Write;
use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::slice;

use consensus_lab_engine::session::Verdict;
use consensus_lab_host::{lanes, page, to_json};

use crate::output::print_error;
use crate::plugins::TrustOption;
use crate::system::{portable, shown};
use crate::{CallError, Context, Plugins, SEED, Status, args};
use report::{Failure, Report};

/// Test your protocol: replay its saved failures, search for a new one, and save that
///
/// Exits with 0 only if the properties held.
#[derive(clap::Args)]
pub struct Test {
    /// The protocol, as a JavaScript or wasm file; `new` writes one
    file: PathBuf,
    /// The folder of its saved failures [default: NAME.failures, beside the file]
    #[arg(long, value_name = "FOLDER")]
    failures: Option<PathBuf>,
    /// Search for this long [default: 60s, or less if the exhaustive search is complete]
    #[arg(long = "time-limit", value_name = "TIME", value_parser = args::duration_ms)]
    time_limit_ms: Option<u64>,
    /// Another seed gives other runs
    #[arg(long, value_name = "N", value_parser = args::seed, default_value_t = SEED, allow_negative_numbers = true)]
    seed: u64,
    /// The most threads [default: one per CPU]
    #[arg(long, value_name = "N")]
    threads: Option<NonZeroUsize>,
    #[command(flatten)]
    pub(crate) trust: TrustOption,
    /// Print the result as one line of JSON
    #[arg(long = "json")]
    is_json: bool,
}

impl Test {
    pub fn execute(&self, cx: &Context, plugins: &dyn Plugins, out: &mut dyn Write) -> Result<Status, CallError> {
        let mut report = Report::new(shown(&self.file));
        let error = match self.check(cx, plugins, &mut report) {
            Ok(()) => None,
            Err(CallError::Usage(message)) => Some(message),
            Err(error) => return Err(error),
        };
        report.finish(plugins.failure().or(error));
        plugins.warnings().iter().for_each(|warning| print_error(warning));
        if self.is_json {
            writeln!(out, "{}", to_json(&report))?;
        } else {
            report.write(out)?;
        }
        out.flush()?;
        if let Some(error) = &report.error {
            print_error(&error.message);
        }
        if let Some(Failure { file: Some(script), .. }) = &report.failure
            && !self.is_json
            && page::is_wanted()
        {
            page::open(&report.file, script, report.is_trusted);
        }
        Ok(report.status())
    }

    fn check(&self, cx: &Context, plugins: &dyn Plugins, report: &mut Report) -> Result<(), CallError> {
        if self.file.extension().is_some_and(|it| it.eq_ignore_ascii_case("txt")) {
            let message = format!("Expected a protocol, such as mine.js. “run” plays a script like {}.", report.file);
            return Err(CallError::Usage(message));
        }
        let files = slice::from_ref(&self.file);
        let registry = plugins.register(&cx.built_in, files).map_err(CallError::Usage)?;
        let cx = &cx.clone().with_plugins(registry, files);
        let module = cx.registry.modules().find(|module| cx.plugin_file(module.key).is_some());
        let module = module.ok_or_else(|| CallError::Usage(format!("{} adds no protocol.", report.file)))?;
        report.protocol = Some(module.protocol);
        report.is_trusted = self.trust.is_trusted && plugins.bundle_of(&self.file).is_some();
        let folder = self.failures.clone().unwrap_or_else(|| portable(&self.file).with_extension("failures"));

        // Under WASI each lane gets here too.
        let is_replayed: bool = lanes::assignment().unwrap_or_default();
        if !is_replayed {
            saved::replay_all(cx, module.protocol, &folder, report)?;
            if plugins.failure().is_some() || report.saved.iter().any(|saved| saved.outcome != Verdict::Held) {
                return Ok(());
            }
            lanes::assign(&true);
        }

        let conclusion = search::run(self, cx, module.protocol);
        let conclusion = conclusion.map_err(|error| CallError::Usage(format!("{}: {error}", report.file)))?;
        match conclusion.property.zip(conclusion.script) {
            Some((property, script)) => {
                plugins.prefer_next_failure();
                report.set_failure(cx, saved::save(cx, &folder, &property, script));
            }
            None => report.details = conclusion.details,
        }
        report.conclude(conclusion.verdict, conclusion.summary);
        Ok(())
    }
}
