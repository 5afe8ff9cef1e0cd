//! The line of requests on a table: what has become of each, in every protocol.

use consensus_lab::lab::{Lab, Unit};

use crate::captions::played;
use crate::tables::{act, captions, run_until};

const RAFT: &str = "protocol raft\nnodes A B C D E\nspacing 0ms\nnetwork latency=10ms\n\
    rules -pre_vote -check_quorum -leader_stickiness\nat 100ms force no_leader at A\nat 1s write x=1 to A\n";
/// A and B are cut off, C is elected by the others, and both leaders get a write.
const TWO_LEADERS: &str =
    "at 2s partition A B | C D E\nat 2.1s force no_leader at C\nat 3s write x=2 to A\nat 4s write x=3 to C\n";
const WATERCRAFT: &str = "protocol watercraft\nnodes A B C D\nspacing 0ms\nnetwork latency=50ms\n";

/// The requests at a time. `*` marks those that have changed after `since_ms`.
fn line_since(lab: &dyn Lab, since_ms: u64, time_ms: u64) -> String {
    let [since, frame] = [since_ms, time_ms].map(|ms| lab.frame_at(ms, Unit::All));
    let shown = lab.requests(since, frame).expect("the run has requests");
    let listed =
        shown.listed.iter().map(|it| format!("{} {}{}", it.label, it.word, if it.is_changed { "*" } else { "" }));
    let omitted = (shown.omitted > 0).then(|| format!("+{}", shown.omitted));
    listed.chain(omitted).collect::<Vec<_>>().join(", ")
}

fn line(lab: &dyn Lab, time_ms: u64) -> String {
    line_since(lab, time_ms, time_ms)
}

fn story(lab: &mut dyn Lab) -> String {
    captions(lab).iter().map(|caption| caption.paragraph()).collect::<Vec<_>>().join("\n")
}

#[test]
fn the_write_of_a_deposed_leader_waits_and_is_lost_once_it_is_overwritten() {
    for setup in ["", "transport sockets\n", "at 50ms disk latency=5ms\n"] {
        let start = RAFT.replace("at 100ms", &format!("{setup}at 100ms"));
        let mut lab = played(&format!("{start}{TWO_LEADERS}at 5s merge\nrun 30s"));
        assert_eq!(line(&*lab, 900), "", "{setup}");
        assert_eq!(line_since(&*lab, 3_500, 4_900), "x=1 stored, x=2 at A, x=3 stored*", "{setup}");
        assert_eq!(line_since(&*lab, 4_900, 30_000), "x=1 stored, x=2 lost*, x=3 stored", "{setup}");
        let story = story(&mut *lab);
        assert_eq!(story.matches("x=2 is lost: the majority committed x=3 instead.").count(), 1, "{setup}{story}");
    }
}

/// The labels of the tables that lose data.
fn loss_labels(lab: &mut dyn Lab) -> Vec<String> {
    captions(lab).into_iter().filter_map(|it| it.highlight.filter(|it| it.is_data_lost)).map(|it| it.text).collect()
}

#[test]
fn only_the_loss_of_an_acknowledged_write_heads_a_table() {
    let overwritten = format!("{TWO_LEADERS}at 5s merge\nrun 30s");
    assert_eq!(loss_labels(&mut *played(&format!("{RAFT}{overwritten}"))), [""; 0]);

    let mut lab = played(&format!("{RAFT}at 1.5s rule commit off\n{overwritten}"));
    assert_eq!(
        [line(&*lab, 4_900), line(&*lab, 30_000)],
        ["x=1 stored, x=2 stored, x=3 stored", "x=1 stored, x=2 lost, x=3 stored"]
    );
    assert_eq!(loss_labels(&mut *lab), ["Acknowledged write lost"]);

    let split = "at 3s partition A B | C D\nat 20s set x 1 at A\nat 20s set x 2 at C\nat 25s merge\nrun 70s";
    assert_eq!(loss_labels(&mut *played(&format!("{WATERCRAFT}{split}"))).len(), 1);
}

#[test]
fn a_raft_whose_new_leader_lacks_an_acknowledged_write_is_unsafe() {
    for node in ["A", "B"] {
        let write = format!("at 2s partition A B | C D E\nat 2s write x=2 to {node}\nat 3s force no_leader at C");
        let mut lab = played(&format!("{RAFT}at 1.5s rule commit off\n{write}\nat 4s merge\nrun 20s"));
        let failure = lab.main_failure().expect("C leads without x=2");
        assert!(failure > lab.frame_at(3_000, Unit::All));
        let end = lab.status().frame;
        assert_eq!(lab.health(end).map(|health| health.label), Some("Unsafe"), "written to {node}");
    }
    let replicated = "at 2s write x=2 to A\nat 2.5s crash A\nat 3s force no_leader at C";
    assert_eq!(played(&format!("{RAFT}at 1.5s rule commit off\n{replicated}\nrun 4s")).main_failure(), None);
}

#[test]
fn a_write_whose_leader_crashes_is_unknown_until_a_log_decides_it() {
    let lab = played(&format!("{RAFT}at 1.015s crash A\nat 2s force no_leader at B\nrun 4s"));
    assert_eq!([line(&*lab, 1_900), line(&*lab, 4_000)], ["x=1 unknown", "x=1 stored"]);

    let alone = "at 2s isolate A\nat 2.1s write x=2 to A\nat 2.2s crash A\nat 3s force no_leader at B\n";
    let lab = played(&format!("{RAFT}{alone}at 5s merge\nat 6s restart A\nrun 15s"));
    assert_eq!(line(&*lab, 5_900), "x=1 stored, x=2 unknown", "the disk of A still has it");
    assert_eq!(line(&*lab, 15_000), "x=1 stored, x=2 lost");
}

#[test]
fn a_read_shows_its_value_and_a_node_that_is_down_refuses() {
    let lab = played(&format!("{RAFT}at 2s read x at B\nat 3s crash E\nat 3s write x=2 to E\nrun 4s"));
    assert_eq!(line(&*lab, 4_000), "x=1 stored, read x 1, x=2 refused");
    assert_eq!(line_since(&*lab, 2_900, 4_000), "x=1 stored, read x 1, x=2 refused at E*");
}

#[test]
fn a_table_prefers_changed_and_waiting_requests_and_counts_the_others() {
    let writes: String = (4..9).map(|value| format!("at {}s write x={value} to C\n", value + 1)).collect();
    let lab = played(&format!("{RAFT}{TWO_LEADERS}{writes}run 10s"));
    assert_eq!(line_since(&*lab, 8_500, 10_000), "x=2 at A, x=6 stored, x=7 stored, x=8 stored*, +4");
    assert_eq!(played("protocol raft\nnodes A\nrun 1s").requests(0, 1), None);
}

#[test]
fn a_branch_follows_the_requests_that_are_open_at_its_fork() {
    let mut lab = played(&format!("{RAFT}run 2s"));
    lab.seek(lab.frame_at(1_000, Unit::All), None).expect("the frame exists");
    act(&mut *lab, "isolate A");
    run_until(&mut *lab, 2_000);
    assert_eq!(line(&*lab, 2_000), "x=1 at A");
    act(&mut *lab, "merge");
    run_until(&mut *lab, 8_000);
    assert_eq!(line(&*lab, 8_000), "x=1 stored");
}

#[test]
fn a_value_is_lost_in_a_merge_but_not_by_a_later_set() {
    let sets = "at 5s partition A | B C D\nat 20s set x 1 at A\nat 21s set x 2 at B\n";
    let mut lab = played(&format!("{WATERCRAFT}{sets}at 25s merge\nrun 60s"));
    assert_eq!([line(&*lab, 24_000), line(&*lab, 60_000)], ["x=1 stored, x=2 stored", "x=1 stored, x=2 lost"]);
    let story = story(&mut *lab);
    assert!(story.contains("x=2 is lost: the merge keeps x=1, whose writer’s name comes first."), "{story}");

    let lab = played(&format!("{WATERCRAFT}at 5s set x 1 at B\nat 5s set x 2 at C\nat 6s set x 3 at A\nrun 8s"));
    for time_ms in (5_100..5_500).step_by(50) {
        assert_eq!(line(&*lab, time_ms), "x=1 stored, x=2 stored", "{time_ms}");
    }
}

#[test]
fn a_transaction_waits_until_a_block_holds_it() {
    let mut lab = played(
        "protocol itchain\nnodes A B C D\nspacing 0ms\nat 2s isolate D\nat 3s tx mint ann 5 to D\nat 6s merge\nrun 60s",
    );
    assert_eq!([line(&*lab, 5_000), line(&*lab, 60_000)], ["ann+5 at D", "ann+5 stored"]);
    assert!(cell(&mut *lab, "contents").starts_with("start ← ") && cell(&mut *lab, "contents").contains("ann+5"));
}

#[test]
fn a_stored_transaction_that_fails_has_no_effect() {
    let start = "protocol itchain\nnodes A B C D\nspacing 0ms\nat 2s tx mint bob 10 to A\n";
    let lab = played(&format!("{start}at 6s tx transfer bob ann 50 to B\nat 10s tx transfer bob ann 5 to B\nrun 20s"));
    assert_eq!(line(&*lab, 20_000), "bob+10 stored, bob→ann no effect, bob→ann stored");
    let shown = lab.requests(0, lab.frame_at(20_000, Unit::All)).expect("the run has requests");
    assert!(shown.listed[1].text.ends_with("no effect (the account has less than that)."), "{shown:?}");

    // A node remembers only its last eight failures, and the block has the transactions of A first.
    let many = "at 6.5s tx transfer eve ann 1 to B\n".repeat(9);
    let lab = played(&format!("{start}{many}at 7.5s tx mint ann 1 to A\nat 7.5s tx transfer bob ann 50 to A\nrun 20s"));
    assert!(line(&*lab, 20_000).contains("ann+1 stored, bob→ann no effect"), "{}", line(&*lab, 20_000));
}

#[test]
fn a_merge_does_not_call_the_value_that_wins_newer() {
    let sets = "at 5s partition A | B C D\nat 20s set x 1 at B\nat 21s set x 2 at B\nat 22s set x 3 at A\n";
    let mut lab = played(&format!("{WATERCRAFT}{sets}at 25s merge\nrun 60s"));
    assert_eq!(line(&*lab, 60_000), "x=1 stored, x=2 stored, x=3 lost");
    let headlines = Vec::from_iter(lab.over_time(0, usize::MAX).into_iter().map(|moment| moment.sentence));
    assert!(headlines.iter().any(|it| it.contains("A merges in the values from")), "{headlines:?}");
}

#[test]
fn a_broadcast_is_sent_and_its_text_is_shown() {
    let lines: String = (1..5).map(|number| format!("at {number}s broadcast news{number} at B\n")).collect();
    let mut lab = played(&format!("protocol pocket\nnodes A B\nspacing 0ms\n{lines}run 6s"));
    assert_eq!(line(&*lab, 1_500), "“news1” sent");
    assert_eq!(cell(&mut *lab, "texts"), "…1 news2 news3 news4");
}

#[test]
fn a_plug_in_shows_its_answers() {
    let at_end = |lines: &str| line(&*played(&format!("{lines}\nrun 5s")), 5_000);
    assert_eq!(
        at_end("protocol paxos\nnodes a b c\nat 1s propose x at a\nat 2s propose y at b"),
        "propose x x, propose y x"
    );
    assert_eq!(
        at_end("protocol vr\nnodes a b c\nat 1s write x at a\nat 2s write y at b\nat 3s read at a"),
        "write x ok, write y refused, read x"
    );
    assert_eq!(at_end("protocol 2pc\nnodes a b c\nat 1s commit at a"), "commit committed");
}

/// The first node's cell at the current frame.
fn cell(lab: &mut dyn Lab, id: &str) -> String {
    let column = lab.setup().columns.iter().position(|column| column.id == id).expect("the column exists");
    lab.frame(None).rows[0].cells[column].text.clone()
}
