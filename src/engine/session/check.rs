//! The preset of `find --check`: the exhaustive search from the end of a script. It holds if that ends as the script expects.

use super::{Batch, Clock, Findings, Preset, Session, Verdict};
use crate::check::{Scope, slice_size};
use crate::checker::{Report, SearchConfig, Searcher, outcome_of, scope, search};
use crate::scenario::{CheckLines, Diagnostic, Scenario, Shortest};
use crate::timed::Outcome;

/// The preset of `find --check`.
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub struct Check {
    pub searcher: Box<dyn Searcher>,
    scope: Scope,
    expected: Option<Shortest>,
}

impl Session<Check> {
    /// Starts the search that a script's `check` lines ask for.
    pub fn check(scenario: &Scenario, seed: u64, lines: CheckLines) -> Result<Self, Diagnostic> {
        let CheckLines { properties, steps, requests, reach, expected } = lines;
        let scope = scope(&steps)?;
        let config = SearchConfig { scope, properties, requests, reach, ..SearchConfig::default() };
        Ok(Self::of(Check { searcher: search(scenario, seed, &config)?, scope, expected }))
    }
}

impl Check {
    /// The search as one entry in a tally of many.
    pub fn outcome(&self) -> Outcome {
        outcome_of(&*self.searcher, self.expected)
    }

    /// The checker's own report, which knows nothing of the expectation.
    pub fn report(&self) -> Report {
        Report::of(&*self.searcher, self.scope)
    }
}

impl Preset for Check {
    fn advance(&mut self, _: &mut Batch, _: Clock<'_>) -> Result<bool, Diagnostic> {
        let states = slice_size(self.searcher.progress().states);
        Ok(self.searcher.advance(states).is_some())
    }

    fn findings(&self, _: &Batch) -> Findings {
        let mut report = Report { outcome: self.outcome().verdict(), ..self.report() };
        match self.expected.filter(|_| report.outcome != Verdict::Held) {
            Some(Shortest::Lines(steps)) => report.summary.insert_str(0, &format!("expected shortest {steps}: ")),
            Some(Shortest::None) => report.summary.insert_str(0, "expected none: "),
            None => {}
        }
        Findings::of_report(report, self.searcher.finds().found.as_ref())
    }
}
