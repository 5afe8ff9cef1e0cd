//! The signals that follow values through the cells: where a value came from, and where one was rolled back.

use super::fields::{is_lower, parts};
use crate::node::NodeId;

/// The number of steps that each signal proposes.
const STEPS_MAX: usize = 4;
/// The number of values of one side of a conflict that are followed.
const VALUES_MAX: usize = 2;
/// A column with more rollbacks than this is one that goes back and forth, such as a vote.
const RARE_MAX: usize = 2;

/// A change of a cell that holds data, and not a role.
#[derive(Clone, Copy)]
pub(super) struct Write<'a> {
    /// The index of its step.
    pub step: usize,
    pub cell: (NodeId, usize),
    pub was: &'a [String],
    pub now: &'a [String],
}

/// The last values in a column of data, such as a log, that one side of a conflict has and the other lacks. A side is a node, just
/// before the step with this index.
pub(super) fn only_in<'a>(writes: &[Write<'a>], own: (NodeId, usize), other: (NodeId, usize)) -> Vec<&'a str> {
    let held = |(node, step): (NodeId, usize), column: usize| {
        writes
            .iter()
            .rfind(|write| write.cell == (node, column) && write.step < step)
            .map_or(&[][..], |write| write.now)
    };
    let mut lists: Vec<usize> = Vec::new();
    for write in writes {
        // A counter or a flag holds no data.
        let is_data = |value: &String| value.parse::<u64>().is_err() && value.parse::<bool>().is_err();
        if (write.now.len() > 1 || write.now.iter().any(is_data)) && !lists.contains(&write.cell.1) {
            lists.push(write.cell.1);
        }
    }
    let unshared = |column: &usize| {
        let theirs = held(other, *column);
        held(own, *column).iter().rev().filter(move |value| !theirs.contains(value))
    };
    lists.iter().flat_map(unshared).map(String::as_str).take(VALUES_MAX).collect()
}

/// The steps that first wrote these values anywhere. A conflict is between values, and each was introduced by a step.
pub(super) fn origins(writes: &[Write<'_>], values: &[&str]) -> Vec<usize> {
    let has = |cell: &[String], value: &str| cell.iter().any(|other| other == value);
    let origin = |value: &&str| writes.iter().find(|write| has(write.now, value) && !has(write.was, value));
    let mut steps = Vec::new();
    for write in values.iter().filter_map(origin) {
        if steps.len() < STEPS_MAX && !steps.contains(&write.step) {
            steps.push(write.step);
        }
    }
    steps
}

/// The steps that take a cell back to what it was before or to a lower value, in a column that otherwise only moves on. Of
/// several nodes that give up the same value, the first counts.
pub(super) fn rollbacks(writes: &[Write<'_>]) -> Vec<usize> {
    let mut all: Vec<Write<'_>> = Vec::new();
    for (index, write) in writes.iter().enumerate() {
        let is_back = is_lowered(write)
            || writes[..index].iter().any(|earlier| earlier.cell == write.cell && earlier.was == write.now);
        let is_echo = |it: &Write<'_>| it.cell.0 != write.cell.0 && it.cell.1 == write.cell.1 && it.was == write.was;
        if write.was != write.now && is_back && !all.iter().any(is_echo) {
            all.push(*write);
        }
    }
    let is_rare = |write: &&Write<'_>| all.iter().filter(|other| other.cell.1 == write.cell.1).count() <= RARE_MAX;
    all.iter().rev().filter(is_rare).map(|write| write.step).take(STEPS_MAX).collect()
}

fn is_lowered(write: &Write<'_>) -> bool {
    // Most writes extend a list, which may be long.
    !write.now.starts_with(write.was) && is_lower(&parts(&write.now.join(" ")), &parts(&write.was.join(" ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Calls `signal` with one write a step, each given as its node and the values before and after.
    fn with(steps: &[(u16, &str, &str)], signal: impl Fn(&[Write<'_>]) -> Vec<usize>) -> Vec<usize> {
        let values = |text: &str| text.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
        let owned: Vec<_> = steps.iter().map(|(node, was, now)| (NodeId(*node), values(was), values(now))).collect();
        let writes =
            owned.iter().enumerate().map(|(step, (node, was, now))| Write { step, cell: (*node, 0), was, now });
        signal(&writes.collect::<Vec<_>>())
    }

    #[test]
    fn a_value_comes_from_its_first_writer_and_not_from_a_copy() {
        let steps = [(0, "", "x"), (0, "x", "x y"), (1, "", "x y")];
        assert_eq!(with(&steps, |writes| origins(writes, &["y", "z"])), [1]);
    }

    #[test]
    fn the_conflict_is_in_the_entries_that_the_sides_do_not_share() {
        let steps = [(0, "", "w"), (1, "", "w"), (0, "w", "w x"), (1, "w", "w y"), (0, "w x", "w x z")];
        assert_eq!(with(&steps, |writes| origins(writes, &only_in(writes, (NodeId(0), 4), (NodeId(1), 4)))), [2]);
    }

    #[test]
    fn a_lower_tag_is_a_rollback_although_the_cell_never_had_it() {
        assert_eq!(with(&[(0, "0", "1 c"), (0, "1 c", "1 a"), (0, "1 a", "2 a")], rollbacks), [1]);
    }

    #[test]
    fn a_rollback_returns_to_an_earlier_value_of_the_same_cell() {
        let steps = [(0, "", "x"), (0, "x", "x y"), (1, "z", "x"), (0, "x y", "x")];
        assert_eq!(with(&steps, rollbacks), [3]);
        assert_eq!(with(&[(0, "", "x"), (1, "", "x"), (0, "x", ""), (1, "x", "")], rollbacks), [2]);
        assert!(with(&[(0, "", "x"), (0, "x", "")].repeat(2), rollbacks).is_empty());
    }
}
