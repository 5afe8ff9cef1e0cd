//! Compares the sequences of a column: each with its earlier self, and all with each other.

use serde::{Deserialize, Serialize};

use super::{CardDrawing, CardEntry, CardNode};
use crate::view::RowDrawings;

/// The indices that a column of sequences has to show. A painter adds them in this order while they fit, with the last
/// few entries after `important`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(default)]
pub struct LogFocus {
    /// The one that tells most about a violation, or else the first at which the rows differ.
    pub difference: Option<u64>,
    /// The last one, the first at which the rows differ, and the first that was overwritten.
    pub important: Vec<u64>,
    /// The last that has changed, and the end of the shortest sequence.
    pub further: Vec<u64>,
    /// What the violated cells contradict.
    pub conflict: Option<LogConflict>,
}

/// An index, and the entry that should be there.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[expect(missing_docs, reason = "the struct's comment describes them")]
pub struct LogConflict {
    pub index: u64,
    pub entry: CardEntry,
}

/// An index at which an entry was added, committed, replaced or removed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct EntryChange {
    /// That of the entry.
    pub index: u64,
    /// The entry that was replaced or removed.
    pub struck: Option<CardEntry>,
}

impl CardDrawing {
    /// The entry of a sequence at an index.
    pub fn entry_at(&self, index: u64) -> Option<&CardEntry> {
        self.entries.get(usize::try_from(index.checked_sub(self.first)?).ok()?)
    }

    /// The index after a sequence's last.
    pub fn end(&self) -> u64 {
        self.first.saturating_add(self.entries.len() as u64)
    }
}

fn is_same(one: Option<&CardEntry>, other: Option<&CardEntry>) -> bool {
    one.map(|it| (&it.label, it.term)) == other.map(|it| (&it.label, it.term))
}

/// Records the changes in the cells of a column, and returns its focus. A violation need not mark a cell of this column.
pub(super) fn compare(rows: &mut [CardNode], drawings: &[RowDrawings], column: usize, is_violated: bool) -> LogFocus {
    let mut earlier = Vec::new();
    for (row, drawings) in rows.iter_mut().zip(drawings) {
        let Some(cell) = row.cells.get_mut(column) else { continue };
        let was = drawings.cells.iter().find(|it| it.0 == column).and_then(|it| it.2.clone());
        // Volatile entries that a crash loses are not overwritten.
        let is_intact = row.status == "crashed" && (!cell.is_changed || cell.text.is_empty());
        if let (Some(now), Some(was), false) = (&cell.drawing, was.map(CardDrawing::from), is_intact) {
            cell.changes = changes(now, &was);
            earlier.push(was);
        }
    }
    let (mut all, mut failed, mut of_failed_rows) = (Vec::new(), Vec::new(), Vec::new());
    let (mut last, mut changed, mut overwritten) = (None, None, None);
    for row in rows.iter() {
        let Some((cell, now)) = row.cells.get(column).and_then(|cell| Some((cell, cell.drawing.as_ref()?))) else {
            continue;
        };
        all.push(now);
        failed.extend(cell.is_failed.then_some(now));
        of_failed_rows.extend(row.cells.iter().any(|cell| cell.is_failed).then_some(now));
        last = last.max((now.compacted > 0).then_some(now.compacted));
        last = last.max((!now.entries.is_empty()).then(|| now.end() - 1));
        for change in &cell.changes {
            changed = changed.max(Some(change.index));
            if change.struck.is_some() && overwritten.is_none_or(|first| change.index < first) {
                overwritten = Some(change.index);
            }
        }
    }
    let mismatch = first_mismatch(&all);
    let lacked = all.iter().map(|it| it.end()).min().filter(|end| all.iter().any(|it| it.end() > *end));
    let shortest = all.iter().filter(|it| !it.entries.is_empty()).map(|it| it.end() - 1).min();
    let difference =
        if is_violated { first_mismatch(&of_failed_rows).or(mismatch).or(overwritten).or(lacked) } else { mismatch };
    all.extend(&earlier);
    let conflict = conflict(&failed, &all);
    LogFocus {
        difference: conflict.as_ref().map(|it| it.index).or(difference),
        important: [last.max(changed), mismatch, overwritten].into_iter().flatten().collect(),
        further: [changed, shortest].into_iter().flatten().collect(),
        conflict,
    }
}

/// An entry that is no longer known to be committed, as after a restart, has not changed.
fn changes(now: &CardDrawing, was: &CardDrawing) -> Vec<EntryChange> {
    let mut changes = Vec::new();
    for index in now.first.max(was.first)..now.end().max(was.end()) {
        let (entry, before) = (now.entry_at(index), was.entry_at(index));
        if !is_same(entry, before) {
            changes.push(EntryChange { index, struck: before.cloned() });
        } else if entry.zip(before).is_some_and(|(entry, before)| entry.is_committed && !before.is_committed) {
            changes.push(EntryChange { index, struck: None });
        }
    }
    changes
}

/// The first index at which two of these have different entries.
fn first_mismatch(sequences: &[&CardDrawing]) -> Option<u64> {
    let first_at = |index: u64| sequences.iter().find_map(|it| it.entry_at(index));
    first_claim(sequences, &|index, entry| !is_same(first_at(index), Some(entry))).map(|it| it.index)
}

/// The first index at which a violated cell contradicts a committed entry, or else another violated cell, or else lacks a
/// committed entry.
fn conflict(failed: &[&CardDrawing], all: &[&CardDrawing]) -> Option<LogConflict> {
    let differs = |index: u64, entry: &CardEntry, is_required: bool| {
        let covers = |it: &CardDrawing| index >= it.first && (is_required || index < it.end());
        failed.iter().any(|it| covers(it) && !is_same(it.entry_at(index), Some(entry)))
    };
    first_claim(all, &|index, entry| entry.is_committed && differs(index, entry, false))
        .or_else(|| first_claim(failed, &|index, entry| differs(index, entry, false)))
        .or_else(|| first_claim(all, &|index, entry| entry.is_committed && differs(index, entry, true)))
}

/// The entry with the lowest index that matches.
fn first_claim(sequences: &[&CardDrawing], is_match: &dyn Fn(u64, &CardEntry) -> bool) -> Option<LogConflict> {
    let mut first: Option<LogConflict> = None;
    for sequence in sequences {
        for (index, entry) in (sequence.first..sequence.end()).zip(&sequence.entries) {
            if first.as_ref().is_none_or(|it| index < it.index) && is_match(index, entry) {
                first = Some(LogConflict { index, entry: entry.clone() });
            }
        }
    }
    first
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lab::card::CardCell;

    /// A letter for each entry, in upper case if it is committed.
    fn log(labels: &str) -> CardDrawing {
        let entry = |it: char| CardEntry { label: it.to_lowercase().collect(), term: None, is_committed: it < 'a' };
        CardDrawing { first: 1, entries: labels.chars().filter(|it| *it != '!').map(entry).collect(), ..<_>::default() }
    }

    /// The focus at a violation. A node with a `!` shows it in another column.
    fn focus(logs: &[&str]) -> LogFocus {
        let row = |labels: &&str| {
            let failed = CardCell { is_failed: labels.contains('!'), ..CardCell::default() };
            let cells = vec![CardCell { drawing: Some(log(labels)), ..CardCell::default() }, failed];
            CardNode { cells, ..CardNode::default() }
        };
        compare(&mut Vec::from_iter(logs.iter().map(row)), &[], 0, true)
    }

    #[test]
    fn the_nodes_of_a_violation_decide_the_focus_before_other_nodes_and_a_missing_entry_comes_last() {
        assert_eq!(focus(&["abcdef!", "abcxef!", "axcdef"]).difference, Some(4));
        assert_eq!(focus(&["abcdef!", "a", "abxdef"]).difference, Some(3));
        assert_eq!(focus(&["abcdef", "a!"]).difference, Some(2));
        let same = focus(&["abcdef", "abcdef!"]);
        assert_eq!((same.difference, same.important), (None, vec![6]));
    }

    #[test]
    fn an_entry_changes_when_it_is_added_committed_or_replaced_but_not_when_its_commit_is_forgotten() {
        let changed = |was: &str, now: &str| {
            let all = changes(&log(now), &log(was));
            Vec::from_iter(all.into_iter().map(|it| (it.index, it.struck.map(|entry| entry.label))))
        };
        assert_eq!(changed("ax", "ABc"), [(1, None), (2, Some("x".into())), (3, None)]);
        assert_eq!(changed("AB", "a"), [(2, Some("b".into()))]);
    }
}
