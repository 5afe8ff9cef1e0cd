//! `trace` prints the tables of runs that other tools have recorded; `run --itf` writes a run for other tools.

use std::fmt::Write as _;
use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};

use consensus_lab_engine::lab::Lab;
use consensus_lab_trace::{BYTES_MAX, is_trace};

use super::files::{STDIN, composed, read_verbatim};
use super::system::{cannot_read, cannot_write};
use super::tables::{TABLES_MAX, state_table};
use super::{CallError, Context, Done, SEED, saved_run};

/// Print the tables of runs that other tools have recorded, and the invariants that they violate
#[derive(clap::Args)]
pub struct Trace {
    /// ITF traces (Quint, Apalache, tools around TLC) or logs of etcd's raft
    #[arg(required = true, value_name = "FILE")]
    paths: Vec<PathBuf>,
}

/// Plays a scenario and writes its run into a file.
pub fn write_itf(
    cx: &Context,
    itf: &Path,
    path: &Path,
    seed: Option<u64>,
    out: &mut dyn Write,
) -> Result<Done, CallError> {
    let text = read_verbatim(path)?;
    let script = match saved_run::parse(&text) {
        None => Ok(composed(&text)),
        Some(saved) => match saved.and_then(|saved| saved.replay(cx)) {
            Ok(replayed) => {
                replayed.warnings.iter().try_for_each(|warning| writeln!(out, "warning: {warning}"))?;
                Ok(replayed.script)
            }
            Err(error) => Err(error),
        },
    };
    let text = match script.and_then(|script| cx.to_itf(&script, seed.unwrap_or(SEED))) {
        Ok(text) => text,
        Err(diagnostic) => {
            writeln!(out, "{}: {diagnostic}", path.display())?;
            return Ok(Done::Mistaken);
        }
    };
    let unwritable = |error: io::Error| CallError::Usage(cannot_write(itf, &error));
    fs::write(itf, &text).map_err(unwritable)?;
    writeln!(out, "{}: {} states", itf.display(), text.lines().count().saturating_sub(4))?;
    Ok(Done::Passed)
}

impl Trace {
    pub fn execute(&self, cx: &Context, out: &mut dyn Write) -> Result<Done, CallError> {
        let mut done = Done::Passed;
        for path in &self.paths {
            let text = read_trace(path)?;
            // The page saves an imported trace like any other run.
            let text = saved_run::parse(&text).map_or(Ok(text), |saved| saved.map(|saved| saved.script));
            let opened = match text {
                Ok(text) if is_trace(&text) => cx.open(&text, None).map_err(|error| error.to_string()),
                Ok(_) => Err(NONE.to_owned()),
                Err(error) => Err(error.to_string()),
            };
            match opened {
                Ok(mut lab) => done = done.max(print(lab.as_mut(), out)?),
                Err(why) => {
                    writeln!(out, "{}: {why}", path.display())?;
                    done = Done::Mistaken;
                }
            }
        }
        Ok(done)
    }
}

/// What is said of a file that is something else.
const NONE: &str = "This is no trace: ITF and the log of etcd's raft begin with a brace.";

/// A file, up to a byte more than a trace may have.
fn read_trace(path: &Path) -> Result<String, CallError> {
    let mut text = String::new();
    let limit = BYTES_MAX as u64 + 1;
    let read = if path.as_os_str() == STDIN {
        io::stdin().lock().take(limit).read_to_string(&mut text)
    } else {
        File::open(path).and_then(|file| file.take(limit).read_to_string(&mut text))
    };
    read.map_err(|error| CallError::Usage(cannot_read(path, &error)))?;
    Ok(text)
}

/// The table of each state in which something changes, and what is broken at the last.
fn print(lab: &mut dyn Lab, out: &mut dyn Write) -> Result<Done, CallError> {
    let setup = lab.setup();
    let status = lab.status();
    writeln!(out, "{}\n", setup.title)?;
    status.notices.iter().try_for_each(|notice| writeln!(out, "{notice}\n"))?;
    let columns: Vec<(usize, &str)> = setup.columns.iter().map(|column| column.title).enumerate().collect();
    let mut since = 0;
    for number in 0..=status.keys.min(TABLES_MAX) {
        let at = if number == 0 { 0 } else { lab.over_time(number - 1, 1).first().map_or(0, |moment| moment.frame) };
        if lab.seek(at, None).is_err() {
            break;
        }
        let frame = lab.frame(Some(since));
        writeln!(out, "state {at}  {}\n{}\n{}", frame.mark, frame.sentence, state_table(&frame.rows, &columns))?;
        since = at;
    }
    if status.keys > TABLES_MAX {
        writeln!(out, "… and {} states more\n", status.keys - TABLES_MAX)?;
    }
    let _ = lab.seek(usize::MAX, None);
    let mut verdict = String::new();
    let standings = lab.frame(None).properties;
    for (law, standing) in setup.properties.iter().zip(&standings) {
        let sign = if standing.standing == "broken" { "✗" } else { "✓" };
        let _ = writeln!(verdict, "{}", format!("{sign} {}  {}", law.title, standing.words).trim_end());
    }
    write!(out, "{verdict}")?;
    let is_broken = standings.iter().any(|standing| standing.standing == "broken");
    Ok(if is_broken { Done::Failed } else { Done::Passed })
}
