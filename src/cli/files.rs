//! Finds and reads the files that a command is given.

use std::fs;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use unicode_normalization::UnicodeNormalization;
use walkdir::WalkDir;

use super::CallError;
use super::system::cannot_read;

/// The path that stands for the standard input.
pub const STDIN: &str = "-";
/// The most bytes that are read from the standard input.
const STDIN_BYTES_MAX: u64 = 256 << 20;
/// The most files that one call finds in folders.
const FILES_MAX: usize = 10_000;

/// Appends a file itself, or all `.txt` files below a folder, sorted by name. Links to folders below it are skipped.
pub fn find_files(path: &Path, files: &mut Vec<PathBuf>) -> Result<(), CallError> {
    let unreadable = |path: &Path, error: &io::Error| CallError::Usage(cannot_read(path, error));
    if path.as_os_str() == STDIN || !fs::metadata(path).map_err(|error| unreadable(path, &error))?.is_dir() {
        files.push(path.to_owned());
        return Ok(());
    }
    for entry in WalkDir::new(path).min_depth(1).sort_by_file_name() {
        let entry = entry.map_err(|error| {
            unreadable(error.path().unwrap_or(path), error.io_error().expect("no link is followed, so none can loop"))
        })?;
        if entry.path().extension().is_some_and(|extension| extension == "txt") && !entry.path().is_dir() {
            if files.len() >= FILES_MAX {
                return Err(CallError::Usage(format!("There are more than {FILES_MAX} files. Name a smaller folder.")));
            }
            files.push(entry.into_path());
        }
    }
    Ok(())
}

/// Reads all files before any is used, so that a wrong name at the end is reported at once.
pub fn read_files(paths: &[PathBuf]) -> Result<Vec<(&Path, String)>, CallError> {
    paths.iter().map(|path| Ok((path.as_path(), read_file(path)?))).collect()
}

pub fn read_file(path: &Path) -> Result<String, CallError> {
    read_verbatim(path).map(|text| composed(&text))
}

/// Normalises text to NFC, so that a name is the same however its accents were typed.
pub fn composed(text: &str) -> String {
    if text.is_ascii() { text.to_owned() } else { text.nfc().collect() }
}

pub fn read_verbatim(path: &Path) -> Result<String, CallError> {
    let text = if path.as_os_str() == STDIN { read_stdin() } else { fs::read_to_string(path) };
    text.map_err(|error| CallError::Usage(cannot_read(path, &error)))
}

fn read_stdin() -> io::Result<String> {
    let mut bytes = Vec::new();
    if io::stdin().lock().take(STDIN_BYTES_MAX + 1).read_to_end(&mut bytes)? as u64 > STDIN_BYTES_MAX {
        return Err(io::Error::other(format!("it is longer than {} MiB", STDIN_BYTES_MAX >> 20)));
    }
    String::from_utf8(bytes).map_err(io::Error::other)
}
