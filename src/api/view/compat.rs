//! Public names of earlier releases. They keep working, and the documentation does not show them.

pub use super::frame::{EnvelopeCard as LetterCard, StoryLine as Told, VerdictCard as Verdict};
