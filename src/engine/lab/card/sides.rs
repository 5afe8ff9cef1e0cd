//! The sides of a partition, which both the picture and the rows of a card show.

use super::{CardNode, frame_at};
use crate::lab::{Lab, Unit};
use crate::view::{CutLink, Frame};

/// A partition that is restated this soon after a node has joined belongs to the same action.
const JOIN_MS: u64 = 500;

/// A node joins with all its links up, and only a further line can put it on one side of a partition. The card of its
/// start shows it there already. The lab is left at any frame.
pub(super) fn cuts(lab: &mut dyn Lab, frame: &Frame) -> Vec<CutLink> {
    let newcomers = || frame.rows.iter().filter(|row| row.status_was == "absent");
    let is_new = |cut: &CutLink| newcomers().any(|row| row.name == cut.from || row.name == cut.to);
    let mut cuts = frame.cuts.clone();
    if !cuts.is_empty() && newcomers().next().is_some() && !cuts.iter().any(is_new) {
        let later = lab.frame_at(frame.time_ms as u64 + JOIN_MS, Unit::All);
        for cut in &frame_at(lab, later, later).cuts {
            if is_new(cut) {
                cuts.push(cut.clone());
            }
        }
    }
    cuts
}

/// The groups of rows between which no message passes in either direction, in the order of their first rows. A node that
/// is down joins no two sides, and is on the first that it could reach.
pub(super) fn of(rows: &[CardNode], cuts: &[(&str, &str)]) -> Vec<Vec<usize>> {
    let count = rows.len();
    if cuts.is_empty() {
        return vec![(0..count).collect()];
    }
    let row_of = |name: &str| rows.iter().position(|row| row.name == name);
    let mut is_cut = vec![false; count * count];
    for (from, to) in cuts {
        if let (Some(from), Some(to)) = (row_of(from), row_of(to)) {
            is_cut[from * count + to] = true;
        }
    }
    group(count, &is_cut, &|row| rows[row].is_down())
}

/// `is_cut` has a row of `count` receivers for each sender.
fn group(count: usize, is_cut: &[bool], is_down: &dyn Fn(usize) -> bool) -> Vec<Vec<usize>> {
    // Each side is named after the row from which it was found. Nodes that are up are tried first.
    let mut seeds = vec![usize::MAX; count];
    for turn in 0..2 * count {
        let seed = turn % count;
        if seeds[seed] != usize::MAX || (turn < count && is_down(seed)) {
            continue;
        }
        seeds[seed] = seed;
        let mut unvisited = vec![seed];
        while let Some(member) = unvisited.pop() {
            for other in 0..count {
                if seeds[other] == usize::MAX
                    && !(is_cut[member * count + other] && is_cut[other * count + member])
                    && (!is_down(member) || is_down(other))
                {
                    seeds[other] = seed;
                    unvisited.push(other);
                }
            }
        }
    }
    let mut sides: Vec<Vec<usize>> = Vec::new();
    for row in 0..count {
        match sides.iter_mut().find(|side| seeds[side[0]] == seeds[row]) {
            Some(side) => side.push(row),
            None => sides.push(vec![row]),
        }
    }
    sides
}
