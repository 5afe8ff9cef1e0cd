//! Restores a link or a saved run, and takes the fingerprints that let a later version verify one (`docs/links.md`).
//!
//! No node's state is stored. Runs are deterministic: the same actions at the same frames, with the same script and seed,
//! produce the same branches.

mod replay;
mod trail;

use std::collections::BTreeMap;

use serde::{Deserialize, Deserializer};

pub use replay::{Fork, Replay, ReplayStep, Replayed, Struck};
pub use trail::{BranchDifference, Trail, Trails};

/// What a replay needs of a saved run, besides the lab that its script has opened. A link is one without actions.
#[derive(Clone, Debug, Default, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct SavedRun {
    /// In the order in which the user took them.
    #[serde(default)]
    pub actions: Vec<SavedAction>,
    /// By id.
    pub branches: Vec<SavedBranch>,
    /// The branch that was shown.
    pub branch: usize,
    /// The frame that was shown.
    #[serde(deserialize_with = "saturating")]
    pub frame: usize,
    /// The ids of the columns that the fingerprints cover. `None` if there are none to compare.
    pub columns: Option<Vec<String>>,
    /// That of the shown frame, in hexadecimal.
    pub fingerprint: String,
    /// The branches that were deleted.
    #[serde(default)]
    #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
    pub removed: Vec<usize>,
}

/// A link may lead to a frame beyond the end of its run, even one that does not fit in wasm's 32 bits.
fn saturating<'de, D: Deserializer<'de>>(deserializer: D) -> Result<usize, D::Error> {
    Ok(u64::deserialize(deserializer)?.try_into().unwrap_or(usize::MAX))
}

/// What a user has done at `frame` of a branch that had `frames` frames then.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(tag = "do", rename_all = "lowercase", rename_all_fields = "camelCase")]
#[expect(missing_docs, reason = "the docs of the enum and its variants describe the fields")]
pub enum SavedAction {
    /// An action line.
    Act { branch: usize, frame: usize, frames: usize, line: String, time_ms: Option<u64> },
    /// A replay without the action of that frame.
    Strike { branch: usize, frame: usize, frames: usize },
    /// A new name for a branch.
    Rename { branch: usize, name: String },
}

/// A branch as it was saved.
#[derive(Clone, Debug, Default, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields = nullable))]
#[serde(rename_all = "camelCase")]
pub struct SavedBranch {
    /// Its length.
    pub frames: usize,
    /// Whether all its expectations were decided.
    #[serde(default)]
    pub is_decided: bool,
    /// Its fingerprints.
    pub trail: Option<Trail>,
}

impl SavedRun {
    /// How many frames a replay takes in all branches. A stranger's actions may lie beyond the end of their branch.
    pub fn frames(&self) -> usize {
        let mut lengths = BTreeMap::from_iter(self.branches.iter().map(|branch| branch.frames).enumerate());
        for (branch, _, frames) in self.actions.iter().filter_map(SavedAction::place) {
            let length = lengths.entry(branch).or_default();
            *length = frames.max(*length);
        }
        lengths.into_values().fold(0, usize::saturating_add)
    }
}

impl SavedAction {
    /// Its branch, its frame and the length of the branch.
    fn place(&self) -> Option<(usize, usize, usize)> {
        match self {
            Self::Act { branch, frame, frames, .. } | Self::Strike { branch, frame, frames } => {
                Some((*branch, *frame, *frames))
            }
            Self::Rename { .. } => None,
        }
    }
}
