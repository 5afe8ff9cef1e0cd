//! Counts the runs of `swarm` and `sweep`, and decides whether they have tested a protocol at all.

use consensus_lab_engine::scenario::coverage::{Coverage, Vacuity};
use serde::{Deserialize, Serialize};

/// What one run has tested, as its JSON line says it.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Tested {
    /// `None` also for a run that has failed, or whose protocol takes no requests.
    #[serde(skip_serializing_if = "Option::is_none")]
    vacuous: Option<Reason>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    no_request_succeeded: bool,
}

#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
enum Reason {
    Unanswered,
    Undisturbed,
}

impl From<Coverage> for Tested {
    fn from(coverage: Coverage) -> Self {
        let vacuous = coverage.vacuity().map(|vacuity| match vacuity {
            Vacuity::Unanswered => Reason::Unanswered,
            Vacuity::Undisturbed => Reason::Undisturbed,
        });
        Self { vacuous, no_request_succeeded: !coverage.has_success }
    }
}

/// The counts of some runs. The last three are of passed runs.
#[derive(Clone, Copy, Default)]
pub struct Tally {
    pub passed: u64,
    pub failed: u64,
    unanswered: u64,
    undisturbed: u64,
    without_success: u64,
}

impl Tally {
    pub fn pass(&mut self, tested: Tested) {
        self.passed += 1;
        self.unanswered += u64::from(tested.vacuous == Some(Reason::Unanswered));
        self.undisturbed += u64::from(tested.vacuous == Some(Reason::Undisturbed));
        self.without_success += u64::from(tested.no_request_succeeded);
    }

    pub fn vacuous(&self) -> u64 {
        self.unanswered + self.undisturbed
    }

    /// The end of a line with these counts; empty if no run is vacuous.
    pub fn remark(&self) -> String {
        let parts =
            [(self.unanswered, "without an answered request"), (self.undisturbed, "without a fault during a request")];
        let parts = parts.iter().filter(|(count, _)| *count > 0).map(|(count, what)| format!("{count} {what}"));
        let parts = parts.collect::<Vec<_>>().join(", ");
        if parts.is_empty() { parts } else { format!("; vacuous: {parts}") }
    }

    /// Why these runs of one protocol have not tested it, although none has failed.
    pub fn untested(&self, name: &str) -> Option<String> {
        let why = match self.passed {
            _ if self.failed > 0 => return None,
            0 => "there was no run",
            all if self.without_success == all => "no request succeeded in any run",
            all if self.vacuous() == all => "no run had both an answered request and a fault during a request",
            _ => return None,
        };
        Some(format!("{name} was not tested: {why}."))
    }
}

impl std::iter::Sum for Tally {
    fn sum<I: Iterator<Item = Self>>(tallies: I) -> Self {
        tallies.fold(Self::default(), |sum, it| Self {
            passed: sum.passed + it.passed,
            failed: sum.failed + it.failed,
            unanswered: sum.unanswered + it.unanswered,
            undisturbed: sum.undisturbed + it.undisturbed,
            without_success: sum.without_success + it.without_success,
        })
    }
}
