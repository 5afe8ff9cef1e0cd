//! What a search has shown.

use serde::Serialize;

use crate::checker::{Counterexample, Report};
use crate::scenario::saved_failure::as_test;
use crate::timed::Verdict;

/// The verdict of a search, with what it rests on.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "SearchConclusion"))]
#[non_exhaustive]
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub struct Conclusion {
    pub verdict: Verdict,
    /// What is violated, what has held, or why nothing is decided.
    pub summary: String,
    /// What was searched and what was not, or what the failure depends on.
    pub details: Vec<String>,
    /// The id of the violated property, or for a request that is not served `proof` if it is the proof's, and else
    /// `progress`.
    pub property: Option<String>,
    /// The failing run as a regression test, which holds once the code is fixed. Absent if the caller played that run.
    pub script: Option<String>,
}

/// What a preset has gathered.
#[derive(Clone, Default)]
pub struct Findings {
    pub(super) failure: Option<Failure>,
    /// Why the search is no evidence for a pass, and what to do about it.
    pub(super) doubts: Vec<String>,
    /// The summary if there is neither a failure nor a doubt.
    pub(super) passed: String,
    pub(super) details: Vec<String>,
}

#[derive(Clone, Default)]
pub(super) struct Failure {
    pub summary: String,
    pub property: Option<String>,
    pub script: Option<String>,
}

impl Failure {
    pub fn of_run(summary: String, property: &str, script: String) -> Self {
        Self { summary, property: Some(property.to_owned()), script: Some(script) }
    }

    pub fn as_test(&self, details: &[String]) -> Option<String> {
        let comment = |text: &String| format!("# {}\n", text.replace(char::is_control, " "));
        let comments: String = [&self.summary].into_iter().chain(details).map(comment).collect();
        Some(comments + &as_test(self.script.as_ref()?, self.property.as_ref()?))
    }
}

impl Findings {
    /// Those of the checker.
    pub(super) fn of_report(report: Report, found: Option<&Counterexample>) -> Self {
        let Report { outcome, summary, details, .. } = report;
        let mut findings = Self { details, ..Self::default() };
        match outcome {
            Verdict::Held => findings.passed = summary,
            Verdict::Undecided => findings.doubts.push(summary),
            Verdict::Violated => {
                let property = found.and_then(|it| it.property).map(str::to_owned);
                findings.failure = Some(Failure { summary, property, script: found.map(|it| it.script.clone()) });
            }
        }
        findings
    }
}
