//! Which frames of a branch get a stored fingerprint, and from which frame on a replay differs from them.

use std::fmt::Write as _;

use serde::{Deserialize, Serialize};

use super::SavedRun;
use crate::lab::stored::view_fingerprints;
use crate::lab::{Diagnostic, Lab};

/// A trail has at most this many frames, which keeps a link short. Up to this length it has every frame.
const SAMPLES_MAX: usize = 512;
/// In a large cluster it has fewer, so that writing a link stays quick: frames times nodes.
const ROWS_MAX: usize = 4_096;
/// Fingerprints are taken by a replay from a checkpoint and back to the shown frame, so frames this close share one.
const BATCH_FRAMES: usize = 32;

/// The low byte of the fingerprint of every `step`-th frame of a branch and of its last frame.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Trail {
    /// The distance between two of those frames.
    pub step: usize,
    /// The bytes, in hexadecimal.
    pub hex: String,
}

fn sampled_frames(step: usize, frames: usize) -> impl Iterator<Item = usize> {
    let count = frames.div_ceil(step.max(1)).min(SAMPLES_MAX);
    (1..=count).map(move |number| number.saturating_mul(step).min(frames))
}

/// Takes the trails of a run. A recorded frame never changes, so each fingerprint is computed once.
#[derive(Default)]
pub struct Trails {
    /// By branch, the frames and their bytes in ascending order.
    known: Vec<Vec<(usize, u8)>>,
}

impl Trails {
    /// The trail of a branch over all of the protocol's columns. `None` if `has_time` has said no first; another call
    /// then goes on.
    ///
    /// # Errors
    /// The branch does not exist, or has fewer frames.
    pub fn of(
        &mut self,
        lab: &mut dyn Lab,
        branch: usize,
        frames: usize,
        has_time: &dyn Fn() -> bool,
    ) -> Result<Option<Trail>, Diagnostic> {
        if branch >= lab.status().branches.len() {
            return Err(Diagnostic::plain(format!("There is no branch {branch}.")));
        }
        self.known.resize(self.known.len().max(branch + 1), Vec::new());
        let known = &mut self.known[branch];
        let samples = SAMPLES_MAX.min(ROWS_MAX.div_ceil(lab.node_count().max(1)));
        // With a power of two, a branch that grows reuses the samples that it has.
        let step = frames.div_ceil(samples).next_power_of_two();
        let wanted: Vec<usize> = sampled_frames(step, frames).collect();
        known.retain(|(frame, _)| wanted.binary_search(frame).is_ok());
        let missing = Vec::from_iter(wanted.into_iter().filter(|frame| known.iter().all(|it| it.0 != *frame)));
        let columns: Vec<&str> = lab.setup().columns.iter().map(|column| column.id).collect();
        for (number, batch) in missing.chunks(BATCH_FRAMES.div_ceil(step)).enumerate() {
            if number > 0 && !has_time() {
                return Ok(None);
            }
            for (frame, bits) in batch.iter().zip(view_fingerprints(lab, branch, &columns, batch)?) {
                known.insert(known.partition_point(|it| it.0 < *frame), (*frame, bits as u8));
            }
        }
        let mut hex = String::new();
        for (_, byte) in known {
            _ = write!(hex, "{byte:02x}");
        }
        Ok(Some(Trail { step, hex }))
    }
}

/// A replayed branch that is not known to be the saved one.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct BranchDifference {
    /// Its id.
    pub branch: usize,
    /// The first frame at which the first difference can lie.
    pub first: usize,
    /// The last such frame.
    pub last: usize,
    /// Why it cannot be compared. The frames then mean nothing.
    pub error: Option<String>,
}

/// The comparison of one replayed branch with the saved one.
pub(super) struct Verification {
    branch: usize,
    /// Those that are left, the last frame first.
    checks: Vec<Check>,
    batch: usize,
    /// The frame after the last one that was the same.
    first: usize,
    /// The frame after the replay's last, if that ends early.
    missing: Option<usize>,
}

/// A frame, and the bits that its fingerprint had under a mask. `None` if they are malformed.
struct Check {
    frame: usize,
    mask: u32,
    bits: Option<u32>,
}

impl Verification {
    /// The replayed branch has `reached` frames.
    pub fn new(run: &SavedRun, branch: usize, reached: usize) -> Self {
        let saved = &run.branches[branch];
        let mut checks = Vec::new();
        if let Some(Trail { step, hex }) = &saved.trail {
            for (frame, pair) in sampled_frames(*step, saved.frames).zip(hex.as_bytes().chunks(2)) {
                let bits = str::from_utf8(pair).ok().and_then(|pair| u32::from_str_radix(pair, 16).ok());
                checks.push(Check { frame, mask: 0xff, bits });
            }
        }
        if branch == run.branch && !run.fingerprint.is_empty() {
            let check =
                Check { frame: run.frame, mask: u32::MAX, bits: u32::from_str_radix(&run.fingerprint, 16).ok() };
            checks.insert(checks.partition_point(|it| it.frame < run.frame), check);
        }
        checks.retain(|check| check.frame <= reached && run.columns.is_some());
        checks.reverse();
        let batch = BATCH_FRAMES.div_ceil(saved.trail.as_ref().map_or(1, |trail| trail.step.max(1)));
        Self { branch, checks, batch, first: 1, missing: (reached < saved.frames).then_some(reached + 1) }
    }

    /// Compares a few frames. Returns `true` at the end, and adds what it has found.
    pub fn advance(&mut self, lab: &mut dyn Lab, run: &SavedRun, found: &mut Vec<BranchDifference>) -> bool {
        let branch = self.branch;
        match self.next_difference(lab, run) {
            Ok(None) if !self.checks.is_empty() => return false,
            Ok(frame) => {
                let difference = |last| BranchDifference { branch, first: self.first.min(last), last, error: None };
                found.extend(frame.or(self.missing).map(difference));
            }
            Err(error) => found.push(BranchDifference { branch, first: 0, last: 0, error: Some(error.message) }),
        }
        true
    }

    fn next_difference(&mut self, lab: &mut dyn Lab, run: &SavedRun) -> Result<Option<usize>, Diagnostic> {
        let checks = self.checks.split_off(self.checks.len().saturating_sub(self.batch));
        let columns: Vec<&str> = run.columns.iter().flatten().map(String::as_str).collect();
        let frames: Vec<usize> = checks.iter().rev().map(|check| check.frame).collect();
        for (check, found) in checks.iter().rev().zip(view_fingerprints(lab, self.branch, &columns, &frames)?) {
            if found & check.mask != check.bits.ok_or_else(|| Diagnostic::plain("Its fingerprints are malformed."))? {
                return Ok(Some(check.frame));
            }
            self.first = check.frame + 1;
        }
        Ok(None)
    }
}
