//! Counts the runs of `swarm` and `sweep`, and decides whether they have tested a protocol at all.

use consensus_lab_engine::lab::swarm::Recovery;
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
    /// The protocol has neither a property nor a proof that the run could have violated.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub nothing_checked: bool,
    /// Its settings have a configuration warning, so it was not played.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    excused: bool,
}

impl Tested {
    /// What a passed run of the recovery test has tested.
    pub fn of_recovery(recovery: &Recovery, needs_requests: bool) -> Self {
        match recovery.warning {
            Some(_) => Self { excused: true, ..Self::default() },
            None if needs_requests => recovery.coverage.into(),
            None => Self::default(),
        }
    }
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
        Self { vacuous, no_request_succeeded: !coverage.has_success, ..Self::default() }
    }
}

/// The counts of some runs. All but the first two are of passed runs.
#[derive(Clone, Copy, Default)]
pub struct Tally {
    pub passed: u64,
    pub failed: u64,
    unanswered: u64,
    undisturbed: u64,
    without_success: u64,
    unchecked: u64,
    excused: u64,
}

impl Tally {
    pub fn pass(&mut self, tested: Tested) {
        self.passed += 1;
        self.unanswered += u64::from(tested.vacuous == Some(Reason::Unanswered));
        self.undisturbed += u64::from(tested.vacuous == Some(Reason::Undisturbed));
        self.without_success += u64::from(tested.no_request_succeeded);
        self.unchecked += u64::from(tested.nothing_checked);
        self.excused += u64::from(tested.excused);
    }

    pub fn vacuous(&self) -> u64 {
        self.unanswered + self.undisturbed
    }

    /// The end of a line with these counts; empty if no run is vacuous or excused.
    pub fn remark(&self) -> String {
        let parts =
            [(self.unanswered, "without an answered request"), (self.undisturbed, "without a fault during a request")];
        let parts = parts.iter().filter(|(count, _)| *count > 0).map(|(count, what)| format!("{count} {what}"));
        let parts = parts.collect::<Vec<_>>().join(", ");
        let vacuous = if parts.is_empty() { parts } else { format!("; vacuous: {parts}") };
        match self.excused {
            0 => vacuous,
            count => format!("; {count} excused by a configuration warning{vacuous}"),
        }
    }

    /// Why these runs of one protocol have not tested it, although none has failed.
    pub fn untested(&self, name: &str) -> Option<String> {
        let why = match self.passed {
            _ if self.failed > 0 => return None,
            0 => "there was no run",
            all if self.unchecked == all => "nothing was checked, since it has no property or proof for these runs",
            all if self.excused == all => "every run had a configuration warning",
            all if self.without_success + self.excused == all => "no request succeeded in any run",
            all if self.vacuous() + self.excused == all => {
                "no run had both an answered request and a fault during a request"
            }
            _ => return None,
        };
        Some(format!("{name} was not tested: {why}."))
    }

    /// The last lines of a report: the sentences of [`Self::untested`], and then the totals.
    pub fn summary(&self, untested: &[String]) -> Vec<String> {
        let caveat = if untested.is_empty() { "" } else { "; not everything was tested" };
        let mut lines = untested.to_vec();
        lines.push(format!("{} passed, {} failed{caveat}", self.passed, self.failed));
        lines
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
            unchecked: sum.unchecked + it.unchecked,
            excused: sum.excused + it.excused,
        })
    }
}
