//! What links and saved runs need in order to be replayed and verified by a later version.
//!
//! A [view fingerprint](view_fingerprints) hashes only what is displayed, so no refactoring can change it. Its
//! definition is part of the stored formats (`www/lab/run/README.md`): changing it requires a new format number.

use std::hash::Hasher;

use siphasher::sip::SipHasher13;

use super::{Diagnostic, Lab};
use crate::view::{ColumnInfo, Row};

pub use crate::scenario::{DEEDS, RestoredScript, restore_failure, restore_script_with, restore_words, settings_with};

/// Terminates each hashed text. This byte never occurs in UTF-8.
const TERMINATOR: u8 = 0xff;

/// The part of a frame that a view fingerprint covers.
pub struct BareTable {
    pub(super) frame: usize,
    pub(super) time_ms: u64,
    pub(super) rows: Vec<Row>,
}

/// The fingerprints of some frames of a branch: each covers the time, and every node's name, status and cells in the
/// columns with these ids. Of a crashed node, only the columns that are always durable count.
/// Columns that are added or reordered later do not affect it. The current frame is unchanged.
///
/// # Errors
/// The branch, a frame or a column does not exist.
pub fn view_fingerprints(
    lab: &mut dyn Lab,
    branch: usize,
    columns: &[&str],
    frames: &[usize],
) -> Result<Vec<u32>, Diagnostic> {
    let known = lab.setup().columns;
    let index_of = |id: &&str| {
        let index = known.iter().position(|column| column.id == *id);
        index.ok_or_else(|| Diagnostic::plain(format!("This version has no column “{id}”.")))
    };
    let indices: Vec<usize> = columns.iter().map(index_of).collect::<Result<_, _>>()?;
    let shown = lab.status();
    let at = |&number: &usize| {
        lab.seek(number, Some(branch))?;
        let table = lab.bare_table();
        if table.frame != number {
            return Err(Diagnostic::plain(format!("The run ends before frame {number}.")));
        }
        Ok(fingerprint(lab, &table, &known, &indices))
    };
    let fingerprints = frames.iter().map(at).collect();
    lab.seek(shown.frame, Some(shown.branch))?;
    fingerprints
}

fn fingerprint(lab: &dyn Lab, table: &BareTable, known: &[ColumnInfo], columns: &[usize]) -> u32 {
    let real_time_durable = lab.appearance().real_time_durable_columns;
    let mut hasher = SipHasher13::new();
    let mut add = |text: &str| {
        hasher.write(text.as_bytes());
        hasher.write(&[TERMINATOR]);
    };
    add(&table.time_ms.to_string());
    for row in &table.rows {
        add(&row.name);
        add(row.status);
        for column in columns {
            let mut cell = row.cells.get(*column);
            if row.status == "crashed" && known.get(*column).is_some_and(|it| real_time_durable.contains(&it.id)) {
                cell = None;
            }
            let stored = cell.and_then(|cell| lab.stored_text(*column, &cell.values));
            add(stored.as_deref().or(cell.map(|cell| &*cell.text)).unwrap_or_default());
        }
    }
    hasher.finish() as u32
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lab::Limits;
    use crate::testing::open;

    fn played(lines: &str) -> Box<dyn Lab> {
        let mut lab = open(&format!("protocol raft\nnodes a b c\nseed 1\n{lines}"), None, false).expect("it is valid");
        lab.run(Limits { until_ms: 20_000, events_max: 1_000 }).expect("it runs");
        lab
    }

    #[test]
    fn the_fingerprint_is_the_documented_hash_of_what_is_shown() {
        let mut lab = played("");
        let hash = SipHasher13::new().hash(b"100\xffa\xffrunning\xff0\xffb\xffrunning\xff0\xff");
        assert_eq!(view_fingerprints(lab.as_mut(), 0, &["term"], &[2]), Ok(vec![hash as u32]));
    }

    #[test]
    fn state_that_is_not_shown_does_not_count() {
        let (mut one, mut other) = (played(""), played("params compact=99"));
        assert_ne!(one.frame(None).fingerprint, other.frame(None).fingerprint);
        let of = |lab: &mut dyn Lab| view_fingerprints(lab, 0, &["role", "log"], &[5, 20]).expect("they exist");
        assert_eq!(of(one.as_mut()), of(other.as_mut()));
    }

    #[test]
    fn the_shown_frame_stays_even_after_an_error() {
        let mut lab = played("");
        lab.seek(7, None).expect("the branch exists");
        assert!(view_fingerprints(lab.as_mut(), 0, &["term"], &[3, 9]).is_ok());
        for (branch, column, frame) in [(1, "term", 3), (0, "mood", 3), (0, "term", 5_000)] {
            assert!(view_fingerprints(lab.as_mut(), branch, &[column], &[3, frame]).is_err());
        }
        assert_eq!(lab.status().frame, 7);
    }
}
