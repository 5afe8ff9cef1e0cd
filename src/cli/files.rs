//! The input layer: finds the files that a command is given, and reads them as text.
//!
//! A file is read whole or refused with the cause. `www/engine/text-file.js` does the same for the page.

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use consensus_lab_engine::scenario::Diagnostic;
use consensus_lab_history::INVALID_BYTE;
use consensus_lab_trace::is_trace;
use unicode_normalization::UnicodeNormalization;
use walkdir::{DirEntry, WalkDir};

use super::CallError;
use super::file_kind::FileKind;
use super::system::{cannot_read, reason, shown};

/// The path that stands for the standard input.
const STDIN: &str = "-";
const BYTES_MAX: u64 = 256 << 20;
/// The most files that one call finds in folders, or for a pattern.
pub const FILES_MAX: usize = 10_000;

/// Appends a file itself, or all `.txt` files below a folder.
pub fn find_files(path: &Path, files: &mut Vec<PathBuf>) -> Result<(), CallError> {
    find_by_extension(path, &["txt"], files)
}

/// Appends a file itself, or all files below a folder that have one of the extensions, sorted by name. Links to folders
/// are skipped. A subfolder that cannot be listed is appended too, so that reading it reports the error.
pub fn find_by_extension(path: &Path, extensions: &[&str], files: &mut Vec<PathBuf>) -> Result<(), CallError> {
    let unreadable = |error| CallError::Usage(cannot_read(path, &error));
    if path.as_os_str() == STDIN || !fs::metadata(path).map_err(unreadable)?.is_dir() {
        files.push(path.to_owned());
        return Ok(());
    }
    let is_wanted = |entry: &DirEntry| {
        let extension = entry.path().extension().unwrap_or_default();
        // macOS stores the attributes of `a.txt` in `._a.txt` on foreign file systems and in archives.
        let is_metadata = entry.file_name().as_encoded_bytes().starts_with(b"._");
        extensions.iter().any(|wanted| extension.eq_ignore_ascii_case(wanted)) && !is_metadata && !entry.path().is_dir()
    };
    for entry in WalkDir::new(path).min_depth(1).sort_by_file_name() {
        match entry {
            Ok(entry) => files.extend(is_wanted(&entry).then(|| entry.into_path())),
            Err(error) => files.push(error.path().unwrap_or(path).to_owned()),
        }
        if files.len() > FILES_MAX {
            return Err(CallError::Usage(format!("There are more than {FILES_MAX} files. Name a smaller folder.")));
        }
    }
    Ok(())
}

/// Reads the only input of a command as text in NFC.
pub fn read_file(path: &Path) -> Result<String, CallError> {
    read_text(path).map(|text| composed(&text)).map_err(|error| refused(path, &error))
}

/// Reads the only input of a command with [`read_script`].
pub fn read_only_script(path: &Path) -> Result<String, CallError> {
    read_script(path).map_err(|error| refused(path, &error))
}

/// The error that ends a command whose only input cannot be read.
pub fn refused(path: &Path, error: &Diagnostic) -> CallError {
    CallError::Usage(format!("{}: {error}", shown(path)))
}

/// Reads a script in NFC.
pub fn read_script(path: &Path) -> Result<String, Diagnostic> {
    read_text(path).and_then(|text| as_script(&text))
}

/// A text in NFC, unless it is meant for another command.
pub fn as_script(text: &str) -> Result<String, Diagnostic> {
    match FileKind::of(text) {
        None | Some(FileKind::Script) => Ok(composed(text)),
        Some(other) => Err(Diagnostic::plain(other.advice())),
    }
}

/// Normalises text to NFC, so that a name is the same however its accents were typed.
pub fn composed(text: &str) -> String {
    if text.is_ascii() { text.to_owned() } else { text.nfc().collect() }
}

/// Reads a text whose lines all end in LF afterwards.
pub fn read_text(path: &Path) -> Result<String, Diagnostic> {
    read_document(path).map(without_crlf)
}

/// As [`read_text`], for a history or a trace. Logs mix encodings, so bytes that are not UTF-8 are marked, and the
/// readers refuse them only in the lines that they use.
pub fn read_log(path: &Path) -> Result<String, Diagnostic> {
    let bytes = read_bytes(path)?;
    let text = decode(&bytes).or_else(|error| {
        let mut marked = String::new();
        for chunk in bytes.utf8_chunks() {
            marked.extend(chunk.valid().chars().chain(chunk.invalid().first().map(|_| INVALID_BYTE)));
        }
        if is_trace(&marked) { Ok(marked) } else { Err(error) }
    })?;
    Ok(without_crlf(without_lone_cr(text)))
}

fn without_crlf(text: String) -> String {
    if text.contains('\r') { text.replace("\r\n", "\n") } else { text }
}

/// Reads a text that will be printed again, so CRLF stays.
pub fn read_document(path: &Path) -> Result<String, Diagnostic> {
    decode(&read_bytes(path)?).map(without_lone_cr)
}

fn read_bytes(path: &Path) -> Result<Vec<u8>, Diagnostic> {
    let mut bytes = Vec::new();
    let read = if path.as_os_str() == STDIN {
        io::stdin().lock().take(BYTES_MAX + 1).read_to_end(&mut bytes)
    } else {
        File::open(path).and_then(|file| file.take(BYTES_MAX + 1).read_to_end(&mut bytes))
    };
    match read {
        Err(error) => Err(Diagnostic::plain(format!("The file cannot be read: {}.", reason(&error)))),
        Ok(len) if len as u64 > BYTES_MAX => {
            Err(Diagnostic::plain(format!("The file is larger than {} MiB.", BYTES_MAX >> 20)))
        }
        Ok(_) => Ok(bytes),
    }
}

/// Replaces each CR that is not part of a CRLF by LF.
pub fn without_lone_cr(text: String) -> String {
    if !text.contains('\r') {
        return text;
    }
    text.split("\r\n").map(|part| part.replace('\r', "\n")).collect::<Vec<_>>().join("\r\n")
}

/// Decodes UTF-16 with a byte order mark, and otherwise UTF-8. The mark is dropped.
fn decode(bytes: &[u8]) -> Result<String, Diagnostic> {
    let refuse = |message: &str| Err(Diagnostic::plain(message));
    match bytes {
        [0xff, 0xfe, 0, 0, ..] | [0, 0, 0xfe, 0xff, ..] => refuse("The file is UTF-32: save it as UTF-8."),
        [0xff, 0xfe, rest @ ..] => decode_utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => decode_utf16(rest, u16::from_be_bytes),
        [0x1f, 0x8b, ..] | [b'P', b'K', 3, 4, ..] => refuse("The file is compressed: unpack it first."),
        [0, b'a', b's', b'm', ..] => refuse(FileKind::Plugin.advice()),
        [0, ..] | [_, 0, ..] => refuse("The file is binary, or UTF-16 without a byte order mark: save it as UTF-8."),
        _ => {
            let bytes = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes);
            str::from_utf8(bytes).map(str::to_owned).map_err(|error| {
                let (valid, rest) = bytes.split_at(error.valid_up_to());
                let message = format!("The byte 0x{:02X} is not valid UTF-8: save the file as UTF-8.", rest[0]);
                error_after(&String::from_utf8_lossy(valid), message)
            })
        }
    }
}

fn decode_utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Result<String, Diagnostic> {
    let invalid = |text: &str| error_after(text, "The text is not valid UTF-16: save the file as UTF-8.".to_owned());
    let (units, odd) = bytes.as_chunks();
    let mut text = String::new();
    for decoded in char::decode_utf16(units.iter().copied().map(unit)) {
        let decoded = decoded.map_err(|_| invalid(&text))?;
        text.push(decoded);
    }
    if odd.is_empty() { Ok(text) } else { Err(invalid(&text)) }
}

/// An error at the character that follows `text`.
fn error_after(text: &str, message: String) -> Diagnostic {
    let number = |count: usize| u32::try_from(count + 1).unwrap_or(u32::MAX);
    let line = number(text.matches(['\n', '\r']).count() - text.matches("\r\n").count());
    let column = number(text.chars().rev().take_while(|c| !['\n', '\r'].contains(c)).count());
    Diagnostic { column: Some(column), ..Diagnostic::at_line(line, message) }
}
