//! What a document says of a run: the prose before a figure comes in, and is held to what was measured.
//!
//! A sentence that begins with “This run holds” or “This run breaks” is such a claim. Markdown's marks do not count.

use super::figure::{Figure, FigureError};

const BEGINNINGS: [&str; 2] = ["This run holds", "This run breaks"];

/// Prose without such a sentence claims nothing.
///
/// # Errors
/// A claim that is not the measured one, or more than one; with the sentence to write.
pub fn check(prose: &str, figure: &Figure) -> Result<(), FigureError> {
    let prose = prose.replace(['`', '*', '>'], "").replace("_.", ".").replace("_;", ";");
    let prose = prose.split_whitespace().map(|word| word.trim_matches('_')).collect::<Vec<_>>().join(" ");
    let starts = BEGINNINGS.iter().flat_map(|beginning| prose.match_indices(beginning));
    let claims: Vec<&str> = starts.filter_map(|(at, _)| prose[at..].split_inclusive('.').next()).collect();
    let title = &figure.setup.title;
    match (&claims[..], &figure.claim) {
        ([], _) => Ok(()),
        ([claim], Some(right)) if *claim == right.replace('`', "") => Ok(()),
        (_, Some(right)) => Err(FigureError::Untrue(format!("The one verdict before “{title}” must be: {right}"))),
        (_, None) => Err(FigureError::Untrue(format!("“{title}” expects nothing, so it neither holds nor breaks."))),
    }
}
