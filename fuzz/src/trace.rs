//! Fuzzes the trace reader. A file must either be rejected, or open and render in every view.

use consensus_lab::lab::open;
use consensus_lab_engine::lab::Job;

/// Fragments of traces. Each input byte selects one, so that short inputs get past the first syntax error.
const PIECES: [&str; 32] = [
    "{",
    "}",
    "[",
    "]",
    ",",
    ":",
    "{\"vars\":[\"x\",\"y\"],\"states\":[",
    "]}",
    "{\"x\":",
    ",\"y\":",
    "{\"#map\":[",
    "{\"#set\":[",
    "{\"#tup\":[",
    "{\"#bigint\":\"7\"}",
    "[\"a\",",
    "[\"b\",",
    "{\"tag\":\"Some\",\"value\":",
    "null",
    "true",
    "-1",
    "\"\\u00e9\"",
    "\"loop\":0",
    "{\"p\":1,\"q\":\"r\"}",
    "\n",
    "{\"event\":{\"name\":\"BecomeLeader\",\"nid\":\"",
    "1",
    "2",
    "\",\"state\":{\"term\":2,\"vote\":\"1\",\"commit\":",
    "},\"role\":\"StateLeader\",\"log\":",
    "}}\n",
    "\"",
    "\\",
];
/// The number of rows, frames or messages requested from each view.
const ITEMS_MAX: usize = 50;

/// Tries the input as raw text and as a sequence of fragments.
pub fn bytes(bytes: &[u8]) {
    check(&String::from_utf8_lossy(bytes));
    check(&bytes.iter().map(|byte| PIECES[usize::from(*byte) % PIECES.len()]).collect::<String>());
}

fn check(text: &str) {
    if !consensus_lab_trace::FileKind::of(text).opens_as_trace() {
        return;
    }
    let Ok(mut lab) = open(text, None, true) else { return };
    let (setup, last) = (lab.setup(), lab.status().frames);
    for frame in [0, last / 2, last] {
        lab.seek(frame, None).expect("the frame exists");
        let shown = lab.frame(Some(0));
        assert!(shown.rows.iter().all(|row| row.cells.len() == setup.columns.len()));
        lab.messages(ITEMS_MAX);
    }
    assert!(lab.over_time(0, ITEMS_MAX).iter().all(|moment| moment.frame <= last));
    lab.story(0, ITEMS_MAX);
    lab.marks(0);
    lab.complete(Job::Search { words: "a".to_owned() }).expect("a text search succeeds");
    assert!(lab.enqueue("crash a", None).is_err());
}
