//! The one way in which a command writes a file that the user has named.
//!
//! It replaces only an empty file or [output of the same kind](OutputKind), never one of its inputs, and never a saved
//! failure by a result that has none. A file is written whole, when the command has ended.

use std::fs::{self, OpenOptions};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

use super::files::{FILES_MAX, read_text};
use super::output::{Escaping, print_error};
use super::output_kind::OutputKind;
use super::system::{cannot_write, ignore_terminal, is_same_file, portable, shown};
use super::whole_file::{self, Existing, is_stream};
use super::{CallError, Status};

/// `--output FILE`, for the commands that print a file's contents. The `>` of Windows PowerShell re-encodes text.
#[derive(clap::Args)]
pub struct OutputOption {
    /// Write to this file instead of the standard output
    #[arg(long, value_name = "FILE")]
    output: Option<PathBuf>,
}

impl OutputOption {
    /// The file, unless that is the standard output.
    pub fn file(&self) -> Option<&Path> {
        self.output.as_deref().filter(|path| path.as_os_str() != "-")
    }
}

/// A file that may be written.
pub struct OutputFile {
    path: PathBuf,
    kind: OutputKind,
}

impl OutputFile {
    /// Checks a file before the work begins. It changes nothing, because under WASI every lane gets here.
    pub fn claim(path: &Path, kind: OutputKind, inputs: &[PathBuf]) -> Result<Self, CallError> {
        let file = Self::named(path, kind, inputs)?;
        file.earlier_output("")?;
        Ok(file)
    }

    /// Writes a text that is already known.
    pub fn replace(path: &Path, kind: OutputKind, inputs: &[PathBuf], text: &str) -> Result<(), CallError> {
        Self::named(path, kind, inputs)?.write(text)
    }

    fn named(path: &Path, kind: OutputKind, inputs: &[PathBuf]) -> Result<Self, CallError> {
        check_writable(path).map_err(|error| CallError::Usage(cannot_write(path, &error)))?;
        if inputs.iter().any(|input| input.is_file() && is_same_file(input, path)) {
            let name = shown(path);
            return Err(CallError::Usage(format!("{name} is also an input. Name another file for the output.")));
        }
        Ok(Self { path: path.to_owned(), kind })
    }

    /// What `text` would replace, which may be nothing. A file that already has this text loses nothing, whatever its origin.
    fn earlier_output(&self, text: &str) -> Result<String, CallError> {
        if !self.path.is_file() || is_stream(&self.path) {
            return Ok(String::new());
        }
        let is_own =
            |old: &String| old.trim().is_empty() || *old == text.replace("\r\n", "\n") || self.kind.describes(old);
        read_text(&self.path).ok().filter(is_own).ok_or_else(|| {
            let (name, what) = (shown(&self.path), self.kind.name());
            CallError::Usage(format!(
                "{name} exists, and is not {what}, or has been edited. Name another file for the output, or delete this one."
            ))
        })
    }

    /// Checks the file again, because it may have changed during the work.
    pub fn write(&self, text: &str) -> Result<(), CallError> {
        if self.would_lose_failure(text)? {
            return Err(CallError::Usage(format!(
                "{} has a failure and this result has none, so it stays as it was. Name another file, or delete it.",
                shown(&self.path)
            )));
        }
        let text = if is_stream(&self.path) { text.to_owned() } else { self.kind.signed(text) };
        whole_file::write(&self.path, text.as_bytes(), Existing::Replace)
            .map_err(|error| CallError::Usage(cannot_write(&self.path, &error)))
    }

    fn would_lose_failure(&self, text: &str) -> Result<bool, CallError> {
        Ok(self.kind.has_failure(&self.earlier_output(text)?) && !self.kind.has_failure(text))
    }

    /// Runs a command, and writes its output into the file. What does not get there goes to `out`.
    pub fn redirect(
        &self,
        out: &mut dyn Write,
        command: impl FnOnce(&mut dyn Write) -> Result<Status, CallError>,
    ) -> Result<Status, CallError> {
        ignore_terminal();
        let mut bytes = Vec::new();
        let done = command(&mut Escaping(&mut bytes));
        let text = String::from_utf8_lossy(&bytes);
        // The status of `find` says already that there is no result.
        if self.kind == OutputKind::Search && done.is_ok() && self.would_lose_failure(&text).unwrap_or(false) {
            out.write_all(&bytes)?;
            print_error(&format!("Nothing was found, so {} stays as it was.", shown(&self.path)));
            return done;
        }
        let done = done.and_then(|status| self.write(&text).map(|()| status));
        if done.is_err() {
            out.write_all(&bytes)?;
        }
        done
    }
}

/// Finds the usual errors before a long search.
fn check_writable(file: &Path) -> io::Result<()> {
    match fs::metadata(file) {
        Ok(found) if found.is_dir() => Err(io::Error::other("it is a folder")),
        Ok(found) if found.is_file() => OpenOptions::new().write(true).open(file).map(drop),
        Err(error) if error.kind() == ErrorKind::NotFound => fs::metadata(portable(file).with_file_name(".")).map(drop),
        // A device or a pipe may be opened only once.
        _ => Ok(()),
    }
}

/// Adds a script to a folder, under the first name that is free or has this script already. `name` gets a number from 1.
pub fn add_to_folder(folder: &Path, name: impl Fn(usize) -> String, script: &str) -> io::Result<PathBuf> {
    fs::create_dir_all(portable(folder))?;
    for number in 1..=FILES_MAX {
        let path = folder.join(name(number));
        match whole_file::write(&path, script.as_bytes(), Existing::Refuse) {
            Err(error) if error.kind() != ErrorKind::AlreadyExists => return Err(error),
            Err(_) if !read_text(&path).is_ok_and(|old| old == script) => {}
            _ => return Ok(path),
        }
    }
    Err(ErrorKind::AlreadyExists.into())
}
