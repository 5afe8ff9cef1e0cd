//! `lint`: finds script lines that have no effect on the verdict.

use std::io::Write;
use std::path::PathBuf;

use consensus_lab_api::view::count_of;

use super::files::{find_files, read_script};
use super::output::fitted;
use super::report::print_warning;
use super::system::shown;
use super::{CallError, Context, SEED, Status};

/// List the lines of scripts that have no effect on the verdict
///
/// To keep such a line as context for the reader, mark it with the comment `# setting`.
#[derive(clap::Args)]
pub struct Lint {
    /// Scripts, or folders of .txt files
    #[arg(required = true, value_name = "FILE")]
    pub paths: Vec<PathBuf>,
}

impl Lint {
    pub fn execute(&self, cx: &Context, out: &mut dyn Write) -> Result<Status, CallError> {
        let mut files = Vec::new();
        for path in &self.paths {
            find_files(path, &mut files)?;
        }
        let mut done = Status::Passed;
        let mut lines = 0;
        for path in &files {
            let text = read_script(path);
            let findings = text.iter().flat_map(|text| cx.findings(text, SEED));
            let (warnings, errors): (Vec<_>, Vec<_>) = findings.partition(|finding| finding.is_warning);
            for warning in warnings {
                print_warning(&shown(path), 0, warning);
            }
            let (diagnostics, of) = match text.and_then(|text| cx.lint(&text)) {
                _ if !errors.is_empty() => (errors, Status::Invalid),
                Ok(diagnostics) if diagnostics.is_empty() => continue,
                Ok(diagnostics) => (diagnostics, Status::Failed),
                Err(error) => (vec![error], Status::Invalid),
            };
            done = done.max(of);
            lines += diagnostics.len();
            for diagnostic in diagnostics {
                write!(out, "{}", fitted(&format!("{}: {diagnostic}\n", shown(path))))?;
            }
            out.flush()?;
        }
        writeln!(out, "{} in {}", count_of(lines as u64, "line"), count_of(files.len() as u64, "file"))?;
        Ok(done)
    }
}
