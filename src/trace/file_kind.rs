//! Decides what a text is meant as, so that it gets to the right reader, or an error can name the right command.

use consensus_lab_history::has_operations;

use super::{embedded, log_lines, other_outputs, starts_like_json, tlc_text, toolbox};

/// The first words of a saved run.
pub const SAVED_RUN_MAGIC: &str = "consensus-lab run ";

/// Plug-ins, scripts and documents are recognised by their start, since each test is a pass over it. Any plug-in fits.
const START_CHARS_MAX: usize = 256 << 10;

/// What a text is meant as. It need not be a valid one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileKind {
    /// A scenario.
    Script,
    /// A run that the page has saved.
    SavedRun,
    /// A client history, also in a Markdown fence.
    History,
    /// Frames, the output of a model checker, a log of etcd's raft, or any other JSON.
    Trace,
    /// A protocol in JavaScript.
    Plugin,
    /// Markdown with scenarios in fenced blocks.
    Document,
    /// None of these.
    Unknown,
}

impl FileKind {
    /// The kind of a text.
    pub fn of(text: &str) -> Self {
        let start = &text[..text.char_indices().nth(START_CHARS_MAX).map_or(text.len(), |(at, _)| at)];
        let first_words =
            || start.lines().map(str::split_whitespace).filter_map(|mut words| words.next().zip(words.next()));
        // In TLA+, “protocol |-> …” is a field of a record.
        let has_protocol = || first_words().any(|(first, second)| first == "protocol" && second != "|->");
        let has_fence = || start.lines().any(|line| line.trim_start().starts_with("```"));
        if text.starts_with(SAVED_RUN_MAGIC) {
            Self::SavedRun
        } else if first_words().any(|words| words == ("export", "default")) && !has_fence() {
            Self::Plugin
        } else if has_operations(text) {
            Self::History
        } else if starts_like_json(text)
            || toolbox::is_export(text)
            || log_lines::has_event(text)
            || tlc_text::has_states(text)
        {
            Self::Trace
        } else if has_protocol() && has_fence() {
            Self::Document
        } else if let Some(block) = embedded::extract(text) {
            if has_operations(&block) { Self::History } else { Self::Trace }
        } else if other_outputs::recognise(text).is_some() {
            Self::Trace
        } else if has_protocol() {
            Self::Script
        } else {
            Self::Unknown
        }
    }

    /// Whether [`read`](super::read) is the reader of this kind.
    pub fn opens_as_trace(self) -> bool {
        matches!(self, Self::History | Self::Trace)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_kind_is_recognised_and_the_reader_of_traces_refuses_the_others() {
        let operation = r#"{"process": 0, "type": "invoke", "f": "read"}"#;
        for (text, kind) in [
            ("# like :invoke\nprotocol raft\n", FileKind::Script),
            ("consensus-lab run 2 2 0\n{}", FileKind::SavedRun),
            ("0 :invoke :read nil\n", FileKind::History),
            (&format!("It fails:\n```json\n{operation}\n```\n"), FileKind::History),
            ("State 1: <Initial predicate>\n/\\ x = [a |-> 1,\n  protocol |-> 2]\n", FileKind::Trace),
            ("// Mine\nexport default {};\n", FileKind::Plugin),
            ("```json\n{\"port\": 80}\n```\n```consensus-lab\nprotocol raft\n```\n", FileKind::Document),
            ("Dear reader,\n", FileKind::Unknown),
            ("", FileKind::Unknown),
        ] {
            assert_eq!(FileKind::of(text), kind, "{text}");
            if !kind.opens_as_trace() {
                let error = crate::read(text).expect_err("it is no trace");
                assert!(error.message.starts_with("This is neither a scenario nor") || kind != FileKind::Unknown);
                assert!(error.message.contains("trace"), "{text}: {error}");
            }
        }
    }
}
