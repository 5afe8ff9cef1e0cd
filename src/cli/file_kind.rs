//! Recognises a file that was given to the wrong command, so that the error can name the right one.

use consensus_lab_history::is_history;
use consensus_lab_trace::{fenced_history, is_trace, read};

/// A file is recognised by its start, since each test is a pass over the text. That has room for any plug-in.
const START_CHARS_MAX: usize = 256 << 10;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum FileKind {
    Script,
    History,
    Trace,
    /// It starts like a trace, as any JSON does, but cannot be read as one.
    UnreadableTrace,
    Plugin,
    Document,
}

impl FileKind {
    pub fn of(whole: &str) -> Option<Self> {
        let text = &whole[..whole.char_indices().nth(START_CHARS_MAX).map_or(whole.len(), |(at, _)| at)];
        let has_line = |start: &[&str]| {
            text.lines().any(|line| line.split_whitespace().take(start.len()).eq(start.iter().copied()))
        };
        let has_fence = text.lines().any(|line| line.trim_start().starts_with("```"));
        if has_line(&["export", "default"]) && !has_fence {
            Some(Self::Plugin)
        } else if has_line(&["protocol"]) {
            Some(if has_fence { Self::Document } else { Self::Script })
        } else if is_history(text) || fenced_history(text).is_some() {
            Some(Self::History)
        } else {
            is_trace(text).then(|| if read(whole).is_ok() { Self::Trace } else { Self::UnreadableTrace })
        }
    }

    /// What the file is, and the command that takes it.
    pub fn advice(self) -> &'static str {
        match self {
            Self::Script => "This is a scenario: play it with “consensus-lab run FILE”.",
            Self::History => "This is a client history: check it with “consensus-lab linearizability FILE”.",
            Self::Trace => "This is a trace: print it with “consensus-lab trace FILE”.",
            Self::UnreadableTrace => {
                "This is not a scenario. If it is meant as a trace, “consensus-lab trace FILE” says what is wrong with it."
            }
            Self::Plugin => "This is a plug-in: load it with “--plugin FILE”, and name its protocol in a scenario.",
            Self::Document => {
                "This is a Markdown document: render its scripts with “consensus-lab render --blocks FILE”."
            }
        }
    }
}
