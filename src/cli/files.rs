//! The input layer: finds the files that a command is given, and reads them as text.
//!
//! A file is read whole or refused with the cause.

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use consensus_lab_engine::scenario::Diagnostic;
use consensus_lab_trace::FileKind;
use encoding_rs::DecoderResult;
use unicode_normalization::UnicodeNormalization;
use walkdir::{DirEntry, WalkDir};

use super::system::{cannot_read, reason, shown};
use super::{CallError, Context};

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

/// Reads the script from which a search starts.
pub fn read_start_script(cx: &Context, path: &Path) -> Result<String, CallError> {
    let script = read_script(path).and_then(|script| cx.check_lines(&script).map(|()| script));
    script.map_err(|error| refused(path, &error))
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
        FileKind::Script | FileKind::Unknown => Ok(composed(text)),
        kind => Err(Diagnostic::plain(advice(kind, text))),
    }
}

/// An empty array is a list of frames, but as likely a list of anything else.
pub fn is_trace(text: &str) -> bool {
    consensus_lab_trace::read(text).is_ok_and(|trace| !trace.rows.is_empty() || trace.moments.len() > 1)
}

/// What a file that was given to the wrong command is, and the command that takes it.
pub fn advice(kind: FileKind, text: &str) -> &'static str {
    match kind {
        FileKind::Script => "This is a script: play it with “consensus-lab run FILE”.",
        FileKind::SavedRun => "This is a saved run: play it with “consensus-lab run FILE”.",
        FileKind::History => "This is a client history: check it with “consensus-lab linearizability FILE”.",
        FileKind::Trace if is_trace(text) => {
            "This is a trace: print it with “consensus-lab trace FILE”, or see its tables with “serve” or “render”."
        }
        // Any JSON starts like a trace.
        FileKind::Trace => {
            "This is not a script. If it is meant as a trace, “consensus-lab trace FILE” says what is wrong with it."
        }
        FileKind::Plugin => "This is a plug-in: load it with “--plugin FILE”, and name its protocol in a script.",
        FileKind::Document => {
            "This is a Markdown document: render its scripts with “consensus-lab render --blocks FILE”."
        }
        FileKind::Unknown => {
            "This is not a trace: it is not JSON or a Jepsen history, and no line has a state of TLC \
             (“State 1: <Initial predicate>”) or an event of etcd's raft."
        }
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

/// Decodes UTF-8, or the encoding that a byte order mark names. The mark is dropped.
///
/// # Errors
/// The position of the first invalid byte.
pub fn decode(bytes: &[u8]) -> Result<String, Diagnostic> {
    let mut decoder = encoding_rs::UTF_8.new_decoder();
    let capacity = decoder.max_utf8_buffer_length_without_replacement(bytes.len());
    let mut text = String::with_capacity(capacity.expect("the size of an input is limited"));
    // This stops at the first invalid byte, so a large binary file, such as a wasm module, costs nothing.
    let (result, _) = decoder.decode_to_string_without_replacement(bytes, &mut text, true);
    if result != DecoderResult::InputEmpty {
        let message = format!(
            "This is not valid {}. The file is either binary, such as an image or an archive, or text in another encoding.",
            decoder.encoding().name()
        );
        return Err(error_after(&text, message));
    }
    text.shrink_to_fit();
    Ok(text)
}

/// An error at the character that follows `text`.
fn error_after(text: &str, message: String) -> Diagnostic {
    let number = |count: usize| u32::try_from(count + 1).unwrap_or(u32::MAX);
    let line = number(text.matches(['\n', '\r']).count() - text.matches("\r\n").count());
    let column = number(text.chars().rev().take_while(|c| !['\n', '\r'].contains(c)).count());
    Diagnostic { column: Some(column), ..Diagnostic::at_line(line, message) }
}
