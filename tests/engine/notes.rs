//! The protocols' own sentences say no more than the node, or the property, has established.

use consensus_lab::lab::Lab;
use consensus_lab_api::view::Frame;

use crate::captions::played;

const STALE_READ: &str = include_str!("../scenarios/raft/f-read-index.txt");
const DOUBLE_WRITE: &str = include_str!("../scenarios/raft/f-session-retry.txt");

fn frames(lab: &mut dyn Lab) -> Vec<Frame> {
    let last = lab.status().frames;
    let show = |number| {
        lab.seek(number, None).expect("the branch exists");
        lab.frame(None)
    };
    (0..=last).map(show).collect()
}

/// The node and the text of each marked cell, in the first frame that has one.
fn first_marks(lab: &mut dyn Lab) -> (usize, Vec<String>) {
    for frame in frames(lab) {
        let mut marks = Vec::new();
        for row in &frame.rows {
            let failed = row.cells.iter().filter(|cell| cell.is_failed);
            marks.extend(failed.map(|cell| format!("{} {}", row.name, cell.text)));
        }
        if !marks.is_empty() {
            return (frame.frame, marks);
        }
    }
    panic!("no cell is marked");
}

#[test]
fn a_leader_that_is_cut_off_asks_for_confirmation_and_gets_none() {
    let script = STALE_READ.replace("-read_index ", "");
    let (setup, _) = script.split_once("expect").expect("the scenario has assertions");
    let mut lab = played(setup);
    let frames = frames(&mut *lab);
    let asked = frames.iter().find(|frame| frame.line.contains("read x")).expect("a is asked").frame;
    let text = lab.caption(asked - 1, asked).paragraph();
    assert!(text.contains("the others to confirm its leadership"), "{text}");
    let text = lab.caption(asked - 1, usize::MAX).paragraph();
    assert!(!text.contains("confirmed its leadership") && !text.contains("confirms its leadership"), "{text}");
}

#[test]
fn a_write_that_is_applied_twice_is_not_called_stale_and_marks_the_wrong_value() {
    let mut lab = played(DOUBLE_WRITE);
    let (frame, marks) = first_marks(&mut *lab);
    assert_eq!(marks, ["c x=2"], "b, which passes the answer on, still holds the right value");
    let text = lab.caption(frame - 1, frame).paragraph();
    assert!(text.contains("with “x=2”, which fits no order of the requests") && !text.contains("stale"), "{text}");
}

#[test]
fn a_stale_read_marks_the_store_that_it_was_answered_from() {
    assert_eq!(first_marks(&mut *played(STALE_READ)).1, ["a x=1"]);
}
