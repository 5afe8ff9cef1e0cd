//! Chooses the key frames that "Over time" shows as tables.
//!
//! A story reads well in about a dozen tables, and their captions cover the key frames between. So key frames are
//! dropped in stages, the least important first, until few enough are left. A failure is never dropped, and the first
//! and the last table stay. So does every fault, and the state before it, unless there are very many. Where a caption
//! would have too much to tell, a dropped table comes back.

use crate::node::NodeId;
use crate::view::Mark;

/// The same event at several nodes within this time counts as one burst.
const BURST_MS: u64 = 250;
/// Up to this many tables, every key frame gets one.
const WITH_MINOR_MAX: usize = 8;
/// Up to this many faults and repairs, each gets a table.
const FAULTS_MAX: usize = 24;
/// Dropped tables come back until there are this many.
const RESTORED_UNTIL: usize = 20;
/// A caption tells about this many different key events besides its headline.
const TOLD_MAX: usize = 3;
/// Beyond this many tables, a series of equal events shares one.
const WITH_REPEATS_MAX: usize = 24;
/// A story with fewer turning points than this is sampled evenly instead.
const TURNING_POINTS_MIN: usize = 2;
/// The number of tables that sampling aims at.
const SAMPLES_MAX: usize = 40;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Tier {
    Minor,
    Fault,
    Major,
    Failure,
}

/// A key frame.
#[derive(Clone, Copy, Debug)]
pub(super) struct Candidate {
    pub frame: usize,
    pub at_ms: u64,
    pub tier: Tier,
    /// The kind of event, for grouping.
    pub kind: &'static str,
    pub node: Option<NodeId>,
    /// Whether a script or the user triggered the step.
    pub is_ordered: bool,
    pub is_role_change: bool,
}

impl From<&Mark> for Candidate {
    fn from(mark: &Mark) -> Self {
        let tier = match mark.kind {
            "failure" => Tier::Failure,
            "leader" | "commit" | "membership" => Tier::Major,
            "fault" | "repair" | "recovered" => Tier::Fault,
            _ => Tier::Minor,
        };
        let (frame, at_ms, kind) = (mark.frame, mark.time_ms as u64, mark.kind);
        Self { frame, at_ms, tier, kind, node: None, is_ordered: false, is_role_change: false }
    }
}

/// The frames of the tables, in order.
pub(super) fn choose(mut tables: Vec<Candidate>) -> Vec<usize> {
    merge(&mut tables, is_burst);
    let all = tables.clone();
    if tables.len() > WITH_MINOR_MAX {
        let turning_points = tables.iter().filter(|table| table.tier > Tier::Minor).count();
        let stride = if turning_points < TURNING_POINTS_MIN { tables.len().div_ceil(SAMPLES_MAX) } else { usize::MAX };
        merge(&mut tables, is_aftermath);
        let last = tables.len() - 1;
        let mut index = 0;
        tables.retain(|table| {
            index += 1;
            table.tier > Tier::Minor || (index - 1) % stride == 0 || index - 1 == last
        });
        merge(&mut tables, is_burst);
    }
    if tables.iter().filter(|table| table.tier == Tier::Fault).count() > FAULTS_MAX {
        merge(&mut tables, |first, next| first.tier == Tier::Fault && next.tier == Tier::Fault);
    }
    if tables.len() > WITH_REPEATS_MAX {
        merge(&mut tables, |first, next| first.tier == Tier::Major && first.kind == next.kind);
    }
    let mut frames: Vec<usize> = tables.iter().map(|table| table.frame).collect();
    let is_before_fault = |pair: &&[Candidate]| pair[0].tier != Tier::Fault && pair[1].kind == "fault";
    for (nth, pair) in all.windows(2).filter(is_before_fault).enumerate() {
        if let (Err(place), true) = (frames.binary_search(&pair[0].frame), nth == 0 || frames.len() < RESTORED_UNTIL) {
            frames.insert(place, pair[0].frame);
        }
    }
    while frames.len() < RESTORED_UNTIL
        && let Some((place, frame)) = overfull(&all, &frames)
    {
        frames.insert(place, frame);
    }
    frames
}

/// A frame that splits the last gap between tables with more kinds of key events than a caption tells, and its place.
fn overfull(all: &[Candidate], frames: &[usize]) -> Option<(usize, usize)> {
    frames.windows(2).enumerate().rev().find_map(|(index, pair)| {
        let between = &all[all.partition_point(|it| it.frame <= pair[0])..all.partition_point(|it| it.frame < pair[1])];
        let mut kinds = Vec::new();
        let split = between.iter().rev().find(|candidate| {
            kinds.extend((!kinds.contains(&candidate.kind)).then_some(candidate.kind));
            kinds.len() > TOLD_MAX
        });
        split.map(|candidate| (index + 1, candidate.frame))
    })
}

/// Faults at one instant, or one event at several nodes in quick succession.
fn is_burst(first: &Candidate, next: &Candidate) -> bool {
    let is_spreading = first.kind == next.kind && first.node != next.node && !next.is_ordered;
    let is_one_fault = first.tier == Tier::Fault && next.tier == Tier::Fault && first.at_ms == next.at_ms;
    is_one_fault || (is_spreading && next.at_ms - first.at_ms <= BURST_MS)
}

/// A node that adjusts its role right after a turning point, such as by accepting a new leader.
fn is_aftermath(first: &Candidate, next: &Candidate) -> bool {
    first.tier == Tier::Major && next.tier == Tier::Minor && next.is_role_change && next.at_ms - first.at_ms <= BURST_MS
}

/// Merges consecutive key frames for which `belongs` is true. The result has the last one's frame, and the first one's
/// time and kind.
fn merge(tables: &mut Vec<Candidate>, belongs: fn(&Candidate, &Candidate) -> bool) {
    tables.dedup_by(|next, first| {
        let is_merged = first.tier != Tier::Failure && next.tier != Tier::Failure && belongs(first, next);
        if is_merged {
            (first.frame, first.tier) = (next.frame, first.tier.max(next.tier));
        }
        is_merged
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Key frames one second apart, by the first letters of their tiers; M is major.
    fn story(tiers: &str) -> Vec<Candidate> {
        let candidate = |(frame, letter): (usize, char)| {
            let tier = match letter {
                'm' => Tier::Minor,
                'f' => Tier::Fault,
                'M' => Tier::Major,
                _ => Tier::Failure,
            };
            let (at_ms, node) = (frame as u64 * 1_000, Some(NodeId(frame as u16)));
            Candidate { frame, at_ms, tier, kind: "same", node, is_ordered: false, is_role_change: false }
        };
        tiers.chars().enumerate().map(candidate).collect()
    }

    #[test]
    fn a_short_story_keeps_every_key_frame() {
        assert_eq!(choose(story("mmfM!m")), [0, 1, 2, 3, 4, 5]);
        assert_eq!(choose(Vec::new()), [0; 0]);
    }

    #[test]
    fn a_longer_one_keeps_its_ends_and_its_turning_points() {
        assert_eq!(choose(story("mmmMmfmm!mmm")), [0, 3, 5, 8, 11]);
    }

    #[test]
    fn every_fault_and_the_state_before_it_have_tables() {
        let mut keys = story(&format!("{}mmffm{}", "M".repeat(30), "M".repeat(30)));
        keys[32].kind = "fault";
        assert_eq!(choose(keys), [29, 31, 32, 33, 64]);
    }

    #[test]
    fn a_gap_with_too_much_to_tell_gets_another_table() {
        let mut keys = story("MmmmmmmmMM");
        keys.iter_mut().zip(["a", "b", "c", "d", "e", "f", "g", "h"]).for_each(|(key, kind)| key.kind = kind);
        assert_eq!(choose(keys), [0, 4, 8, 9]);
    }

    #[test]
    fn a_burst_is_one_table_but_never_swallows_a_failure() {
        let at_once = |tiers| story(tiers).into_iter().map(|key| Candidate { at_ms: 0, ..key }).collect();
        assert_eq!(choose(at_once("MMM!!MM")), [2, 3, 4, 6]);
    }

    #[test]
    fn a_long_run_stays_readable() {
        assert_eq!(choose(story(&format!("m{}!{}", "M".repeat(500), "f".repeat(500)))), [0, 500, 501, 1_001]);
        let sampled = choose(story(&format!("{}!", "m".repeat(5_000))));
        assert!(sampled.len() <= SAMPLES_MAX + 1 && sampled.len() > 30 && sampled.ends_with(&[5_000]), "{sampled:?}");
    }
}
