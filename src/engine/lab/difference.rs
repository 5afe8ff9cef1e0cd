//! Finds where the nodes' sequences first differ, so that a text table can show that part of a long log.
//! `card/logs.rs` finds the focus of a card, which also depends on what has changed.

use super::drawings::{draw, typed_columns};
use crate::collections::SortedMap;
use crate::erased::Erased;
use crate::info::ProtocolInfo;
use crate::view::{Drawing, Row, SequenceEntry};
use crate::world::World;

/// The number of entries of an excerpt.
const ENTRIES_MAX: usize = 6;

/// A column of sequences from the first index at which its rows differ.
pub struct Difference {
    /// The frame.
    pub frame: usize,
    /// The index of the column.
    pub column: usize,
    /// For each row that has a sequence, a text such as `#9: x=1 T2, x=2 T3`.
    pub excerpts: Vec<Option<String>>,
}

#[derive(Clone, Copy)]
struct Sequence<'a> {
    first: u64,
    entries: &'a [SequenceEntry],
}

impl<'a> Sequence<'a> {
    fn of(drawing: Option<&'a Drawing>) -> Option<Self> {
        let Drawing::Sequence { first, entries, .. } = drawing? else { return None };
        Some(Self { first: *first, entries })
    }

    /// The index after its last entry.
    fn end(self) -> u64 {
        self.first + self.entries.len() as u64
    }

    fn excerpt(self, index: u64) -> String {
        let start = index.max(self.first);
        let rest = self.entries.get((start - self.first) as usize..).unwrap_or_default();
        if rest.is_empty() {
            return format!("#{start}: none");
        }
        let text = |entry: &SequenceEntry| match entry.term {
            Some(term) => format!("{} T{term}", entry.label),
            None => entry.label.clone(),
        };
        let texts: Vec<String> = rest.iter().take(ENTRIES_MAX).map(text).collect();
        format!("#{start}: {}{}", texts.join(", "), if rest.len() > ENTRIES_MAX { ", …" } else { "" })
    }
}

/// The first index at which two of the sequences have different entries.
fn first_mismatch<'a>(sequences: impl Iterator<Item = Sequence<'a>>) -> Option<u64> {
    let mut seen = SortedMap::new();
    let mut mismatches = Vec::new();
    for sequence in sequences {
        for (index, entry) in (sequence.first..).zip(sequence.entries) {
            let own = (&entry.label, entry.term);
            if *seen.get_or_insert_with(index, || own) != own {
                mismatches.push(index);
            }
        }
    }
    mismatches.into_iter().min()
}

/// The entries of the nodes that show the violation count first, then those of all nodes, and then one that is lacking.
pub(super) fn differences(frame: usize, world: &World<Erased>, info: &ProtocolInfo, rows: &[Row]) -> Vec<Difference> {
    let columns = typed_columns(info);
    let table = draw(world, &columns);
    let is_failed = |row: &Row| row.cells.iter().any(|cell| cell.is_failed);
    let difference = |(place, (column, _)): (usize, &(usize, &str))| {
        let sequence_of = |row: &Row| Sequence::of(table.get(usize::from(row.node))?[place].as_ref());
        let all = || rows.iter().filter_map(sequence_of);
        let shortest = all().map(Sequence::end).min()?;
        let index = first_mismatch(rows.iter().filter(|row| is_failed(row)).filter_map(sequence_of))
            .or_else(|| first_mismatch(all()))
            .or_else(|| all().any(|sequence| sequence.end() > shortest).then_some(shortest))?;
        let excerpts = rows.iter().map(|row| Some(sequence_of(row)?.excerpt(index))).collect();
        Some(Difference { frame, column: *column, excerpts })
    };
    columns.iter().enumerate().filter_map(difference).collect()
}
