//! Sorts failing runs by their check and their line, so that one search can report several bugs.

use crate::play::{Signature, Stage};
use crate::saved::Failure;
use crate::tester::Trial;

/// Each group is shrunk, which may take most of a minute.
pub const GROUPS_MAX: usize = 6;

/// The first failure of a group.
pub enum Example {
    Saved(Failure),
    /// With its number among the runs of the search.
    Found {
        trial: Trial,
        run: u64,
    },
}

pub struct Group {
    signature: Signature,
    pub example: Example,
    /// How many runs of the search have failed in this way.
    pub runs: u64,
}

#[derive(Default)]
pub struct Groups {
    pub all: Vec<Group>,
    /// The failing runs for which there was no room.
    pub unlisted_runs: u64,
}

impl Groups {
    pub fn add_saved(&mut self, stage: Stage<'_>, failure: Failure) {
        let signature = failure.record.signature(stage.sources);
        if self.all.iter().all(|group| group.signature != signature) {
            self.all.push(Group { signature, example: Example::Saved(failure), runs: 0 });
        }
    }

    /// Counts a failing run, unless it needs a new group. Returns whether it has.
    pub fn count(&mut self, signature: &Signature) -> bool {
        if let Some(group) = self.all.iter_mut().find(|group| group.signature == *signature) {
            group.runs += 1;
            return true;
        }
        let is_full = self.all.len() >= GROUPS_MAX;
        self.unlisted_runs += u64::from(is_full);
        is_full
    }

    pub fn add_found(&mut self, stage: Stage<'_>, trial: Trial, run: u64) {
        let signature = trial.record.signature(stage.sources);
        if !self.count(&signature) {
            self.all.push(Group { signature, example: Example::Found { trial, run }, runs: 1 });
        }
    }
}
