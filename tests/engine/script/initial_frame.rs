//! The initial frame, which a user sees first, for every protocol.

use consensus_lab::lab::{Lab, Limits};
use expect_test::{Expect, expect};

use super::EVERY_WORD;

/// The initial frame of a run, and the nodes' cells at that frame.
fn check(script: &str, expected: &Expect) {
    let mut lab = consensus_lab::lab::open(script, Some("1"), false).expect("the script is valid");
    let frame = lab.initial_frame();
    assert_eq!(lab.status().frames, 0, "the run's position is unchanged");
    go(&mut *lab, frame);
    let shown = lab.frame(None);
    let row = |row: &consensus_lab_api::view::Row| format!("{} {} {}", row.name, row.status, row.cells[0].text);
    let rows: Vec<String> = shown.rows.iter().map(row).collect();
    expected.assert_eq(&format!("frame {} at {} ms: {}", shown.frame, shown.time_ms, rows.join(", ")));
    // It does not depend on how much is recorded or on the current position.
    assert_eq!(lab.initial_frame(), frame);
    lab.run(Limits { until_ms: 60_000, events_max: 5_000 }).expect("the run advances");
    lab.seek(frame / 2, None).expect("the branch exists");
    assert_eq!(lab.initial_frame(), frame);
}

fn go(lab: &mut dyn Lab, frame: usize) {
    lab.run(Limits { until_ms: u64::MAX, events_max: frame }).expect("the run advances");
    assert_eq!(lab.status().frames, frame);
}

#[test]
fn it_opens_when_all_nodes_run_and_one_leads() {
    check(
        "protocol raft\nnodes Aïcha Jean Michel",
        &expect!["frame 11 at 4867 ms: Aïcha running ○ follower, Jean running ♛ leader, Michel running ○ follower"],
    );
    check(
        "protocol watercraft\nnodes b c d",
        &expect!["frame 8 at 200 ms: b running host, c running joining, d running joining"],
    );
    check(
        "protocol itchain\nnodes a b c",
        &expect!["frame 6 at 200 ms: a running leader, b running peer, c running leaderless"],
    );
    check(
        "protocol raft\ntransport sockets\nnodes Aïcha Jean Michel",
        &expect!["frame 23 at 4947 ms: Aïcha running ○ follower, Jean running ♛ leader, Michel running ○ follower"],
    );
    check(
        EVERY_WORD,
        &expect![
            "frame 16 at 200 ms: b running host, c running member, d running joining, m running joining, n running joining"
        ],
    );
}

#[test]
fn a_node_that_is_late_or_down_is_waited_for() {
    check(
        "protocol raft\nnodes Aïcha Jean Michel\nspacing 6s",
        &expect!["frame 13 at 12000 ms: Aïcha running ♛ leader, Jean running ○ follower, Michel running ○ follower"],
    );
    check(
        "protocol raft\nnodes Aïcha Jean Michel\nat 1s crash Jean\nat 20s restart Jean",
        &expect!["frame 34 at 20000 ms: Aïcha running ○ follower, Jean running ○ follower, Michel running ♛ leader"],
    );
    // Nodes that join later are not waited for.
    check(
        "protocol raft\nnodes Aïcha Jean Michel\nat 12s spawn Noé through Aïcha",
        &expect!["frame 11 at 4867 ms: Aïcha running ○ follower, Jean running ♛ leader, Michel running ○ follower"],
    );
}

#[test]
fn without_a_timely_leader_it_opens_at_the_last_start() {
    check("protocol pocket\nnodes a b c", &expect!["frame 3 at 200 ms: a running –, b running –, c running –"]);
    check(
        "protocol raft\nnodes Aïcha Jean Michel\nat 1s crash Jean\nat 1s crash Michel",
        &expect!["frame 3 at 200 ms: Aïcha running ○ follower, Jean running ○ follower, Michel running ○ follower"],
    );
    check(
        "protocol raft\nnodes Aïcha Jean Michel\nrun 1s",
        &expect!["frame 3 at 200 ms: Aïcha running ○ follower, Jean running ○ follower, Michel running ○ follower"],
    );
    check("protocol raft\nnodes Aïcha Jean Michel\nspacing 40s", &expect!["frame 1 at 0 ms: Aïcha running ○ follower"]);
}
