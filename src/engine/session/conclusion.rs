//! What a search has shown.

use serde::Serialize;

use crate::timed::{Verdict, progress::StallWarning};

#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "SearchConclusion"))]
#[non_exhaustive]
pub struct Conclusion {
    pub verdict: Verdict,
    /// What is violated, what has held, or why nothing is decided.
    pub summary: String,
    /// What was searched and what was not, or what the failure depends on.
    pub details: Vec<String>,
    pub failure: Option<Found>,
    pub warning: Option<StallWarning>,
}

/// A failing run.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "SearchFailure"))]
#[non_exhaustive]
pub struct Found {
    /// The id of the violated property, or `proof` if a request is not served.
    pub property: &'static str,
    /// The run as a regression test, which holds once the code is fixed.
    pub script: String,
}

impl Conclusion {
    pub(super) fn violated(property: &'static str, script: &str, summary: String, details: Vec<String>) -> Self {
        let comment = |text: &String| format!("# {}\n", text.replace(char::is_control, " "));
        let comments: String = [&summary].into_iter().chain(&details).map(comment).collect();
        let script = comments + &crate::scenario::saved_failure::as_test(script, property);
        Self { verdict: Verdict::Violated, summary, details, failure: Some(Found { property, script }), warning: None }
    }
}
