//! `--output FILE`, for the commands that print a file's contents. The `>` of Windows PowerShell re-encodes text.
//!
//! The file is written when the command has ended. After an error it stays as it was, and the output so far is printed.

use std::fs::{self, OpenOptions};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

use super::output::{Escaping, print_error};
use super::system::{cannot_write, ignore_terminal, is_same_file, portable, shown};
use super::{CallError, Status};

#[derive(clap::Args)]
pub struct OutputOption {
    /// Write to this file instead of the standard output
    #[arg(long, value_name = "FILE")]
    output: Option<PathBuf>,
}

impl OutputOption {
    /// The file, unless that is the standard output.
    pub fn file(&self) -> Option<PathBuf> {
        self.output.clone().filter(|path| path.as_os_str() != "-")
    }
}

/// Fails if writing `file` would destroy one of a command's inputs.
pub fn protect_inputs(file: &Path, inputs: &[PathBuf]) -> Result<(), CallError> {
    if file.is_file() && inputs.iter().any(|input| input.is_file() && is_same_file(input, file)) {
        return Err(CallError::Usage(format!("{} is also an input. Name another file for the output.", shown(file))));
    }
    Ok(())
}

/// Runs a command, and writes its output into `file`. What does not get there goes to `out`. If `keeps_old`,
/// a command that fails has no result, and does not replace an earlier one.
pub fn redirect(
    file: &Path,
    keeps_old: bool,
    out: &mut dyn Write,
    command: impl FnOnce(&mut dyn Write) -> Result<Status, CallError>,
) -> Result<Status, CallError> {
    let unwritable = |error| CallError::Usage(cannot_write(file, &error));
    check_writable(file).map_err(unwritable)?;
    ignore_terminal();
    let mut bytes = Vec::new();
    let done = command(&mut Escaping(&mut bytes));
    if keeps_old
        && matches!(done, Ok(Status::Failed))
        && fs::metadata(file).is_ok_and(|it| it.is_file() && it.len() > 0)
    {
        out.write_all(&bytes)?;
        print_error(&format!("Nothing was found, so {} stays as it was.", shown(file)));
        return done;
    }
    let done = done.and_then(|status| fs::write(file, &bytes).map(|()| status).map_err(unwritable));
    if done.is_err() {
        out.write_all(&bytes)?;
    }
    done
}

/// Finds the usual errors before a long search. It changes nothing, because under WASI every lane gets here.
fn check_writable(file: &Path) -> io::Result<()> {
    match fs::metadata(file) {
        Ok(found) if found.is_dir() => Err(io::Error::other("it is a folder")),
        Ok(found) if found.is_file() => OpenOptions::new().write(true).open(file).map(drop),
        Err(error) if error.kind() == ErrorKind::NotFound => fs::metadata(portable(file).with_file_name(".")).map(drop),
        // A device or a pipe may be opened only once.
        _ => Ok(()),
    }
}
