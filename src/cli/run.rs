//! `run`: plays scenario files and reports whether each ends as it declares.

use std::io::Write;
use std::path::PathBuf;

use consensus_lab_api::module::Transport;
use consensus_lab_engine::lab::swarm::Tally;

use super::files::{find_files, read_text};
use super::output::fitted;
use super::output_file::OutputFile;
use super::output_kind::OutputKind;
use super::system::shown;
use super::table_layout::Layout;
use super::{CallError, Context, Plugins, Status, args, report, trace};

/// Play scripts and lessons, and check that each ends as it declares
///
/// Of a lesson, each story is played, and its claims and answers are checked. A run that was saved from the page is verified, and its shown branch is played. Of a file from --itf, the script is played.
#[derive(clap::Args)]
pub struct Run {
    /// Scripts, or folders of .txt files; - is the standard input
    #[arg(required = true, value_name = "FILE")]
    pub paths: Vec<PathBuf>,
    /// Print the script's own tables, or else a table for each moment that matters, with the changed rows of the protocol's other tables
    #[arg(long = "tables")]
    pub has_tables: bool,
    #[command(flatten)]
    pub layout: Layout,
    /// Print every node's notes and responses, each with the kind that `expect count note` uses
    #[arg(long = "notes")]
    pub has_notes: bool,
    /// Explain every failure; by default, one that the script declares is explained only for a single file or in JSON
    #[arg(long = "explain")]
    pub is_explained: bool,
    /// Print JSON lines: one per script, then the total
    #[arg(long = "json", conflicts_with_all = ["has_tables", "has_notes"])]
    is_json: bool,
    /// Also write a JUnit XML report
    #[arg(long, value_name = "FILE")]
    junit: Option<PathBuf>,
    /// Write the run of one script as ITF instead, one state per frame
    #[arg(long, value_name = "FILE")]
    #[arg(conflicts_with_all = ["has_tables", "has_notes", "is_json", "junit", "transport", "rules"])]
    itf: Option<PathBuf>,
    /// Override the script's transport
    #[arg(long, value_parser = args::transport())]
    pub transport: Option<Transport>,
    /// Switch rules after the script's own, as in "none +a -b"; the verdict is ignored and all expectations must hold
    #[arg(long, allow_hyphen_values = true)]
    pub rules: Option<String>,
    /// Override the script's seed; a script without one is played with seed 1
    #[arg(long, value_name = "N", value_parser = args::seed, allow_negative_numbers = true)]
    pub seed: Option<u64>,
}

impl Run {
    /// Whether a failure is explained even if its script declares it.
    pub fn explains_declared(&self) -> bool {
        self.is_json || matches!(&self.paths[..], [path] if !path.is_dir())
    }

    pub fn execute(&self, cx: &Context, plugins: &dyn Plugins, out: &mut dyn Write) -> Result<Status, CallError> {
        match (&self.itf, &self.paths[..]) {
            (None, _) => self.play_all(cx, plugins, out),
            (Some(itf), [path]) => trace::write_itf(cx, itf, path, self.seed, out),
            (Some(_), _) => Err(CallError::Usage("--itf takes exactly one script.".to_owned())),
        }
    }

    fn play_all(&self, cx: &Context, plugins: &dyn Plugins, out: &mut dyn Write) -> Result<Status, CallError> {
        let mut files = Vec::new();
        for path in &self.paths {
            let before = files.len();
            find_files(path, &mut files)?;
            if files.len() == before {
                return Err(CallError::Usage(format!("There is no .txt file in {}.", shown(path))));
            }
        }
        let junit = self.junit.as_deref().map(|path| OutputFile::claim(path, OutputKind::JUnit, &files)).transpose()?;
        let mut reports = Vec::with_capacity(files.len());
        let mut tally = Tally::default();
        for path in &files {
            let failure_count = plugins.failure_count();
            let played = match read_text(path) {
                Ok(text) => report::play_file(cx, self, path, &text),
                Err(error) => vec![report::Report::refused(path, error)],
            };
            for mut report in played {
                report.write_transcript(cx, self, out)?;
                if plugins.failure_count() > failure_count {
                    report.blame_plugin();
                }
                if self.is_json {
                    writeln!(out, "{}", report.json())?;
                } else {
                    write!(out, "{}", fitted(&report.line()))?;
                }
                out.flush()?;
                tally.count(&report.result());
                reports.push(report);
            }
        }
        writeln!(out, "{}", if self.is_json { report::total_json(&tally) } else { tally.to_string() })?;
        if let Some(file) = junit {
            file.write(&report::junit(&reports))?;
        }
        Ok(reports.iter().map(|report| report.done).max().unwrap_or(Status::Passed))
    }
}
