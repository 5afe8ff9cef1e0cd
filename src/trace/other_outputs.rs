//! Recognises what Quint, Apalache, TLC and a user's program write besides traces, so that the error can say what to do.

use super::{TraceError, frames, starts_like_json};

const QUINT: &str = "This is Quint's console output. Run the same command with “--out-itf trace.itf.json”, and open \
                     that file.";
const APALACHE: &str = "This is Apalache's counterexample as a TLA+ module. Open the ITF file that Apalache has \
                        written beside it: it has the same name, such as violation1.itf.json.";
const APALACHE_LOG: &str = "This is Apalache's console output. Open the ITF file in its output folder, such as \
                            violation1.itf.json.";
const TLC_MODULE: &str = "This is the module that TLC generates to explore a trace. Open TLC's console output instead, \
                          or run TLC with “-dumpTrace json trace.json” and open that file.";
const BEFORE_FRAMES: &str = "This line is no frame, although frames follow it. Let the program print everything else to \
                             its standard error.";
/// So many lines may be a program's greeting.
const GREETING_LINES_MAX: usize = 20;

/// The error for such a text, at the line that shows what it is.
pub fn recognise(text: &str) -> Option<TraceError> {
    let mut at = 0;
    for line in text.split_inclusive('\n') {
        if let Some(advice) = advice(line.trim_start_matches([' ', '\t'])) {
            return Some(TraceError::at(text, at, advice));
        }
        at += line.len();
    }
    let is_frame = |line: &str| line.starts_with("{\"") && frames::are_meant(line);
    let precedes_frames = !starts_like_json(text) && text.lines().take(GREETING_LINES_MAX).any(is_frame);
    precedes_frames.then(|| TraceError::at(text, text.len() - text.trim_start().len(), BEFORE_FRAMES))
}

fn advice(line: &str) -> Option<&'static str> {
    let after_number = |prefix: &str| {
        let number = line.strip_prefix(prefix)?;
        Some(number.trim_start_matches(|it: char| it.is_ascii_digit())).filter(|rest| rest.len() < number.len())
    };
    if after_number("[State ").is_some_and(|rest| rest.starts_with(']')) {
        Some(QUINT)
    } else if after_number("State").is_some_and(|rest| rest.starts_with(" ==")) {
        Some(APALACHE)
    } else if line.starts_with("---- MODULE ") && (line.contains("_TTrace") || line.contains("_TETrace")) {
        Some(TLC_MODULE)
    } else {
        line.starts_with("Check the trace in:").then_some(APALACHE_LOG)
    }
}
