//! The totals of `swarm`, `sweep` and `merge`. A protocol of which nothing is decided does not pass.

use consensus_lab_engine::lab::swarm::Tally;
use serde::{Deserialize, Serialize};

use super::Status;

#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Totals {
    #[serde(flatten)]
    pub tally: Tally,
    /// A sentence for each protocol of which no run is decided.
    #[serde(default)]
    untested: Vec<String>,
}

impl Totals {
    /// Adds the runs of one protocol. `is_whole` says that no others could still test it.
    pub fn add(&mut self, name: &str, tally: &Tally, is_whole: bool) {
        self.tally.add(tally);
        self.untested.extend(tally.untested(name).filter(|_| is_whole));
    }

    pub fn status(&self) -> Status {
        if self.tally.failed() == 0 && self.untested.is_empty() { Status::Passed } else { Status::Failed }
    }

    /// The last lines of a report, each with a prefix.
    pub fn text(&self, prefix: &str) -> String {
        let caveat = if self.untested.is_empty() { "" } else { "; not everything was tested" };
        let sentences: String = self.untested.iter().flat_map(|sentence| [prefix, sentence, "\n"]).collect();
        format!("{sentences}{prefix}{}{caveat}", self.tally)
    }
}
