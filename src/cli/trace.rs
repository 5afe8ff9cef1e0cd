//! `trace` prints the tables of runs that other tools have recorded; `run --itf` writes a run for other tools.

use std::fmt::Write as _;
use std::io::Write;
use std::path::{Path, PathBuf};

use consensus_lab_api::node::write_duration_ms;
use consensus_lab_api::view::{Cell, Row, count_of};
use consensus_lab_engine::lab::{Diagnostic, Lab, open_trace};
use consensus_lab_trace::{BYTES_MAX, FileKind, STATES_MAX, UNTITLED, first_state_number};

use super::files::{advice, as_script, read_text, refused};
use super::output::{fitted, write_styled};
use super::output_file::OutputFile;
use super::output_kind::OutputKind;
use super::system::{portable, shown};
use super::table_layout::{Candidate, Layout};
use super::tables::{TABLES_MAX, name_width, state_table, text_width};
use super::{CallError, Context, Status, saved_run};

/// Print the tables of your program's frames or of another tool's trace, and the invariants that they violate
#[derive(clap::Args)]
pub struct Trace {
    /// Frames, ITF traces (Quint, Apalache), TLC's output as text or from -dumpTrace json, logs of etcd's raft, or Jepsen histories
    #[arg(required = true, value_name = "FILE")]
    pub paths: Vec<PathBuf>,
    #[command(flatten)]
    layout: Layout,
}

/// Plays a scenario and writes its run into a file.
pub fn write_itf(
    cx: &Context,
    itf: &Path,
    path: &Path,
    seed: Option<u64>,
    out: &mut dyn Write,
) -> Result<Status, CallError> {
    let file = OutputFile::claim(itf, OutputKind::Itf, &[path.to_owned()])?;
    let text = read_text(path).map_err(|error| refused(path, &error))?;
    let script = match saved_run::parse(&text) {
        None => match saved_run::exported_script(cx, &text) {
            Some(script) => Ok(script),
            None => as_script(&text).and_then(|script| cx.check_lines(&script).map(|()| script)),
        },
        Some(saved) => match saved.and_then(|saved| saved.replay(cx)) {
            Ok(replayed) => {
                for warning in &replayed.warnings {
                    writeln!(out, "warning: {warning}")?;
                }
                Ok(replayed.script)
            }
            Err(error) => Err(error),
        },
    };
    let text = match script.and_then(|script| cx.to_itf(&script, seed)) {
        Ok(text) => text,
        Err(diagnostic) => {
            writeln!(out, "{}: {diagnostic}", shown(path))?;
            return Ok(Status::Invalid);
        }
    };
    file.write(&text)?;
    let states = text.lines().count().saturating_sub(4);
    if text.len() > BYTES_MAX || states > STATES_MAX {
        let megabytes = BYTES_MAX >> 20;
        writeln!(out, "warning: the lab itself opens only traces of up to {megabytes} MB and {STATES_MAX} states")?;
    }
    writeln!(out, "{}: {}", shown(itf), count_of(states as u64, "state"))?;
    Ok(Status::Passed)
}

impl Trace {
    pub fn execute(&self, out: &mut dyn Write) -> Result<Status, CallError> {
        let mut done = Status::Passed;
        for path in &self.paths {
            // The page saves an imported trace like any other run.
            let text =
                read_text(path).and_then(|text| saved_run::parse(&text).map_or(Ok(text), |saved| Ok(saved?.script)));
            let opened = text.and_then(|text| match FileKind::of(&text) {
                kind if kind.opens_as_trace() => Ok((open_trace(&text)?, first_state_number(&text))),
                kind => Err(Diagnostic::plain(advice(kind, &text))),
            });
            match opened {
                Ok((mut lab, first)) => done = done.max(print(lab.as_mut(), first, path, self, out)?),
                Err(why) => {
                    write!(out, "{}", fitted(&format!("{}: {why}\n", shown(path))))?;
                    done = Status::Invalid;
                }
            }
        }
        Ok(done)
    }
}

/// Prints the table of each state in which something changes, and then the verdicts. States count from `first`.
fn print(
    lab: &mut dyn Lab,
    first: usize,
    path: &Path,
    command: &Trace,
    out: &mut dyn Write,
) -> Result<Status, CallError> {
    let is_one_of_several = command.paths.len() > 1;
    let screen = command.layout.screen();
    let setup = lab.setup();
    let status = lab.status();
    let is_stdin = path.as_os_str() == "-";
    let title = match portable(path).file_name() {
        _ if is_one_of_several && setup.title == UNTITLED => shown(path),
        _ if is_one_of_several => format!("{}: {}", shown(path), setup.title),
        Some(name) if !is_stdin && setup.title == UNTITLED => name.to_string_lossy().into_owned(),
        _ => setup.title.clone(),
    };
    writeln!(out, "{}", screen.paragraph(&title))?;
    for notice in &status.notices {
        writeln!(out, "{}", screen.paragraph(notice))?;
    }
    let mut since = 0;
    let mut tables = Vec::new();
    for number in 0..=status.keys.min(TABLES_MAX) {
        let at = if number == 0 { 0 } else { lab.over_time(number - 1, 1).first().map_or(0, |moment| moment.frame) };
        if lab.seek(at, None).is_err() {
            break;
        }
        let mut frame = lab.frame(Some(since));
        if at > 0 {
            frame.rows.iter_mut().flat_map(|row| &mut row.cells).for_each(omit_unchanged);
        }
        let caption = screen.paragraph(&lab.caption(since, at).paragraph());
        let place = match setup.protocol.key {
            "frames" if at == 0 => continue,
            "frames" if lab.has_times() => format!("frame {at}  {}", write_duration_ms(frame.time_ms as u64)),
            "frames" => format!("frame {at}"),
            _ => format!("state {}", first + at),
        };
        tables.push((format!("{place}  {}\n{caption}", frame.mark), frame.rows));
        since = at;
    }
    let rows: Vec<&Row> = tables.iter().flat_map(|(_, rows)| rows).collect();
    let candidates = setup.columns.iter().enumerate().map(|(index, column)| {
        // A trace has no ranks, so the columns with a violation come first, and then those that change.
        let cells = || rows.iter().filter_map(|row| row.cells.get(index));
        let rank = u32::from(!cells().any(|cell| cell.is_failed)) + u32::from(cells().all(|cell| cell.was.is_none()));
        Candidate { index, id: column.id, title: column.title, rank, width: text_width(&rows, index) }
    });
    let candidates: Vec<Candidate<'_>> = candidates.collect();
    let chosen = command.layout.choose(&candidates, |_| true, name_width(&rows));
    let (columns, left_out) = chosen.map_err(|error| refused(path, &error))?;
    for (heading, rows) in &tables {
        write_styled(out, &format!("{heading}{}\n", state_table(rows, &columns, screen)))?;
    }
    write!(out, "{left_out}")?;
    if status.keys > TABLES_MAX {
        writeln!(out, "… and {} more states, which are checked but not printed\n", status.keys - TABLES_MAX)?;
    }
    // A frame fails by itself, and the next one may not.
    let _ = lab.seek(status.outcome.frame.unwrap_or(usize::MAX), None);
    let mut verdict = String::new();
    let statuses = lab.frame(None).properties;
    for (property, status) in setup.properties.iter().zip(&statuses) {
        let sign = match status.status {
            "broken" => "✗",
            "unchecked" => "?",
            _ => "✓",
        };
        let _ = writeln!(verdict, "{}", format!("{sign} {}  {}", property.title, status.words).trim_end());
    }
    write!(out, "{}", fitted(&verdict))?;
    let holds = statuses.iter().all(|status| status.status == "holds");
    Ok(if holds { Status::Passed } else { Status::Failed })
}

/// A longer cell is printed in full only once.
const CELL_BYTES_MAX: usize = 2_000;
/// How many characters are kept on each side of such a cell's change.
const CONTEXT_CHARS: usize = 60;

/// Shortens a long cell to its change. What is omitted is the same as in the table before.
fn omit_unchanged(cell: &mut Cell) {
    let was = if cell.is_changed { cell.was.as_deref().unwrap_or_default() } else { &cell.text };
    if was.len().max(cell.text.len()) <= CELL_BYTES_MAX {
        return;
    }
    if !cell.is_changed {
        cell.text = "[unchanged]".to_owned();
        return;
    }
    let was: Vec<char> = was.chars().collect();
    let now: Vec<char> = cell.text.chars().collect();
    let start = was.iter().zip(&now).take_while(|(was, now)| was == now).count();
    let end = was[start..].iter().rev().zip(now[start..].iter().rev()).take_while(|(was, now)| was == now).count();
    let start = start.saturating_sub(CONTEXT_CHARS);
    let end = end.saturating_sub(CONTEXT_CHARS);
    let gap = |count: usize| if count == 0 { String::new() } else { format!("[{count} characters unchanged]") };
    let excerpt = |text: &[char]| gap(start) + &String::from_iter(&text[start..text.len() - end]) + &gap(end);
    cell.was = Some(excerpt(&was));
    cell.text = excerpt(&now);
}
