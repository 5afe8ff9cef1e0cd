//! `judge`: checks recorded client histories for linearizability.

use std::io::Write;
use std::path::PathBuf;

use consensus_lab_history::{Judgement, judge_text};

use super::files::read_files;
use super::{CallError, Done};

/// Check whether client histories are linearizable
#[derive(clap::Args)]
pub struct Judge {
    /// Jepsen logs of a register (read, write, cas), or key-value histories (get, put, append) with one map per line
    #[arg(required = true, value_name = "FILE")]
    paths: Vec<PathBuf>,
}

impl Judge {
    pub fn execute(&self, out: &mut dyn Write) -> Result<Done, CallError> {
        let (mut done, mut good) = (Done::Passed, 0);
        for (path, text) in read_files(&self.paths)? {
            let judged = judge_text(&text);
            done = done.max(match judged {
                Ok((Judgement::Linearizable, _)) => Done::Passed,
                Ok(_) => Done::Failed,
                Err(_) => Done::Mistaken,
            });
            good += usize::from(matches!(judged, Ok((Judgement::Linearizable, _))));
            let words = match judged {
                Ok((Judgement::Linearizable, count)) => format!("linearizable, {count} operations"),
                Ok((Judgement::Broken(line), _)) => {
                    format!("not linearizable: no order explains the answer of line {line}")
                }
                Ok((Judgement::Unchecked(line), _)) => format!("not judged: too many orders explain line {line}"),
                Err(error) => error.to_string(),
            };
            writeln!(out, "{}: {words}", path.display())?;
            out.flush()?;
        }
        writeln!(out, "{good} linearizable, {} not", self.paths.len() - good)?;
        Ok(done)
    }
}
