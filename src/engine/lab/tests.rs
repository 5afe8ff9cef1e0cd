//! Tests of [`Lab`], including that remote nodes produce the same run as local ones.

mod fault_table;
mod run_ahead;

use std::collections::BTreeMap;

use super::*;
use crate::testing::{open, registry};
use crate::view::{ListedNode, ListedRow};

const SCRIPT: &str = "protocol watercraft\nnodes b c d e f\nseed 7\nnetwork jitter=9ms loss=1%\nat 2s crash b\nat 4s spawn a through d\nat 5s cut c - d\nat 7s restart b\nat 7s pause f\nat 9s resume f\nrun 12s\n";

/// Hosts of remote nodes, in a map instead of workers.
#[derive(Default)]
struct Hosts {
    hosts: BTreeMap<NodeId, Box<dyn Host>>,
    /// This node's next reply has its last byte flipped.
    liar: Option<NodeId>,
    /// This node's worker dies at its next call.
    dying: Option<NodeId>,
    started: usize,
}

impl Hosts {
    fn carry_out(&mut self, lab: &mut dyn Lab) {
        // Reply in reverse node order: messages are ordered per worker, but not across workers.
        let mut commands = lab.take_commands();
        commands.sort_by_key(|command| match command {
            WorkerCommand::Post { node, .. } | WorkerCommand::Stop { node } => std::cmp::Reverse(*node),
        });
        for command in commands {
            match command {
                WorkerCommand::Stop { node } => _ = self.hosts.remove(&node),
                WorkerCommand::Post { node, .. } if self.dying == Some(node) => {
                    self.dying = None;
                    self.hosts.remove(&node);
                    lab.failed(node.0, "it ran out of memory");
                }
                WorkerCommand::Post { node, ticket, bytes } => {
                    let started = &mut self.started;
                    let host = self.hosts.entry(node).or_insert_with(|| {
                        *started += 1;
                        registry().open_host("watercraft").expect("there is such a protocol")
                    });
                    let mut answer = host.handle(&bytes).expect("the call is valid");
                    if self.liar == Some(node)
                        && let Some(last) = answer.last_mut()
                    {
                        *last ^= 1;
                        self.liar = None;
                    }
                    lab.answer(node.0, ticket, &answer);
                }
            }
        }
    }

    fn run(&mut self, lab: &mut dyn Lab, until_ms: u64) {
        loop {
            let progress = lab.run(Limits { until_ms, events_max: 1_000_000 }).expect("the run continues");
            self.carry_out(lab);
            if matches!(progress, Progress::Time | Progress::Quiet) {
                return;
            }
        }
    }

    fn act(&mut self, lab: &mut dyn Lab, line: &str) {
        lab.enqueue(line, None).expect("the line is valid");
        loop {
            let progress = lab.run(Limits { until_ms: 0, events_max: 0 }).expect("the action is taken");
            self.carry_out(lab);
            if progress != Progress::Waiting {
                return;
            }
        }
    }
}

fn frames(lab: &mut dyn Lab) -> Vec<Frame> {
    let last = lab.status().frames;
    let frame = |frame| {
        lab.seek(frame, None).expect("the branch exists");
        lab.frame(None)
    };
    (0..=last).map(frame).collect()
}

fn here(script: &str) -> Box<dyn Lab> {
    let mut lab = open(script, None, false).expect("the script is valid");
    lab.run(Limits { until_ms: 12_000, events_max: 1_000_000 }).expect("the run continues");
    lab
}

fn there(script: &str) -> (Box<dyn Lab>, Hosts) {
    let mut lab = open(script, None, true).expect("the script is valid");
    let mut hosts = Hosts::default();
    hosts.run(&mut *lab, 12_000);
    (lab, hosts)
}

#[test]
fn remote_nodes_change_nothing() {
    let (mut remote, hosts) = there(SCRIPT);
    for (one, other) in frames(&mut *remote).into_iter().zip(frames(&mut *here(SCRIPT))) {
        assert_eq!(one, other);
    }
    assert_eq!(remote.status().frames, here(SCRIPT).status().frames);
    assert_eq!(remote.status().notices, [""; 0]);
    // Six nodes plus one restart.
    assert_eq!((hosts.started, hosts.hosts.len()), (7, 6));
}

#[test]
fn terminating_idle_workers_changes_nothing() {
    let mut lab = open(SCRIPT, None, true).expect("the script is valid");
    let mut hosts = Hosts::default();
    for until_ms in [1_000, 6_000, 12_000] {
        hosts.run(&mut *lab, until_ms);
        assert!(!hosts.hosts.is_empty());
        lab.rest();
        hosts.carry_out(&mut *lab);
        assert_eq!(hosts.hosts.len(), 0);
    }
    assert!(frames(&mut *lab) == frames(&mut *here(SCRIPT)));
    assert_eq!(lab.status().notices, [""; 0]);
}

#[test]
fn acting_in_the_past_forks_and_preserves_the_original_branch() {
    let (mut lab, mut hosts) = there(SCRIPT);
    let main = frames(&mut *lab);
    let middle = main.len() / 2;
    lab.seek(middle, None).expect("the branch exists");
    hosts.act(&mut *lab, "crash d");
    hosts.run(&mut *lab, 12_000);
    let status = lab.status();
    assert_eq!((status.branch, status.branches.len(), status.branches[1].fork), (1, 2, middle));
    let found = lab.complete(Job::Compare { one: 0, other: 1 }).expect("both branches exist");
    assert!(matches!(found, Found::Difference(Difference { frame: Some(frame), .. }) if frame == middle + 1));
    let branch = frames(&mut *lab);
    assert_eq!(
        branch[..=middle].iter().map(|frame| &frame.fingerprint).collect::<Vec<_>>(),
        main[..=middle].iter().map(|frame| &frame.fingerprint).collect::<Vec<_>>()
    );
    // The exported script reproduces the branch frame by frame.
    let mut again = here(&lab.script());
    assert_eq!(
        frames(&mut *again).iter().map(|frame| &frame.fingerprint).collect::<Vec<_>>(),
        branch.iter().map(|frame| &frame.fingerprint).collect::<Vec<_>>()
    );
    lab.seek(0, Some(0)).expect("the branch exists");
    assert!(frames(&mut *lab) == main);
}

#[test]
fn a_worker_that_dies_is_a_fault_and_the_run_goes_on() {
    let mut lab = open(SCRIPT, None, true).expect("the script is valid");
    let mut hosts = Hosts::default();
    hosts.run(&mut *lab, 1_500);
    hosts.dying = Some(NodeId(2));
    hosts.run(&mut *lab, 12_000);
    let status = lab.status();
    assert!(status.notices[0].contains("The worker of d has failed: it ran out of memory"), "{:?}", status.notices);
    assert!(status.end_ms > 11_000.0);
    let frames = frames(&mut *lab);
    let fault = frames.iter().find(|frame| frame.line == "crash d").expect("the crash is in the history");
    assert_eq!((fault.mark, fault.rows[2].status), ("fault", "crashed"));
    assert!(fault.sentence.contains("The worker of d fails"));
    hosts.act(&mut *lab, "restart d");
    assert_eq!(lab.frame(None).rows[2].status, "running");
}

#[test]
fn a_worker_that_fails_to_start_is_a_fault_and_the_run_goes_on() {
    let mut lab = open(SCRIPT, None, true).expect("the script is valid");
    let mut hosts = Hosts { dying: Some(NodeId(3)), ..Hosts::default() };
    hosts.run(&mut *lab, 6_000);
    assert_eq!(lab.frame(None).rows[3].status, "crashed");
    hosts.dying = Some(NodeId(3));
    hosts.act(&mut *lab, "restart e");
    assert_eq!(lab.frame(None).rows[3].status, "crashed");
    hosts.act(&mut *lab, "restart e");
    hosts.run(&mut *lab, 12_000);
    let status = lab.status();
    assert_eq!((lab.frame(None).rows[3].status, status.notices.len()), ("running", 2), "{:?}", status.notices);
    assert!(status.end_ms > 11_000.0);
}

#[test]
fn a_removed_action_stays_removed_after_seeking() {
    let script = "protocol watercraft\nnodes b c d\nseed 7\nat 2s crash b\nrun 9s\n";
    let mut lab = open(script, None, false).expect("the script is valid");
    lab.run(Limits { until_ms: 5_000, events_max: 100_000 }).expect("the run continues");
    let crash_frame = frames(&mut *lab).into_iter().find(|frame| frame.line == "crash b").expect("b crashes").frame;
    lab.complete(Job::ReplayWithout { frame: crash_frame }).expect("the frame has a scripted action");
    for frame in [crash_frame - 2, crash_frame - 1, crash_frame] {
        lab.seek(frame, None).expect("the branch exists");
    }
    lab.run(Limits { until_ms: 9_000, events_max: 100_000 }).expect("the run continues");
    assert!(frames(&mut *lab).iter().all(|frame| frame.line != "crash b"));
}

#[test]
fn a_sliced_replay_equals_an_unsliced_one_despite_seeks() {
    let script = format!("{SCRIPT}expect by 3s host c is c\nexpect from 8s not host some is b\n");
    let mut at_once = here(&script);
    let crash_frame = frames(&mut *at_once).into_iter().find(|frame| frame.line == "crash b").expect("b crashes").frame;
    at_once.complete(Job::ReplayWithout { frame: crash_frame }).expect("the frame has a scripted action");
    let mut in_slices = here(&script);
    let before = in_slices.status();
    in_slices.begin(Job::ReplayWithout { frame: crash_frame }).expect("the frame has a scripted action");
    let mut slices = 0;
    while in_slices.work(10).expect("a job is in progress").is_pending() {
        slices += 1;
        let branch = in_slices.status().branches.len() - 1;
        in_slices.seek(slices * 7, Some(branch)).expect("the branch exists");
    }
    assert!(slices > 10, "{slices}");
    assert_eq!(in_slices.complete(Job::Chain), at_once.complete(Job::Chain));
    let outcomes =
        |lab: &mut dyn Lab| lab.status().branches.into_iter().map(|branch| branch.outcome).collect::<Vec<_>>();
    assert_eq!(outcomes(&mut *in_slices), outcomes(&mut *at_once));
    // A cancelled job leaves no trace.
    let mut given_up = here(&script);
    given_up.begin(Job::ReplayWithout { frame: crash_frame }).expect("the frame has a scripted action");
    assert!(given_up.work(50).expect("a job is in progress").is_pending());
    given_up.give_up();
    assert!(given_up.work(50).is_err());
    assert_eq!((given_up.status().branches.len(), given_up.status().frame), (1, before.frame));
}

#[test]
fn a_time_that_was_entered_without_a_unit_has_one_in_the_script() {
    const SHORT: &str = "protocol watercraft\nnodes b c d\nseed 7\nrun 2s\n";
    for (entered, written) in [
        ("param step=4096 at b", "param step=4096ms at b"),
        ("network latency=30 loss=0% jitter=5", "network latency=30ms loss=0% jitter=5ms"),
        ("delay next WC_PING b -> c by 20", "delay next WC_PING b -> c by 20ms"),
        ("chaos seed=3 drop=1 every=700 by=30 for 900", "chaos seed=3 drop=1 every=700ms by=30ms for 900ms"),
        ("send höhe 20 at b", "send höhe 20 at b"),
    ] {
        let mut lab = here(SHORT);
        Hosts::default().act(&mut *lab, entered);
        let script = lab.script();
        assert!(script.lines().any(|line| line.ends_with(written)), "{script}");
        assert_eq!(crate::scenario::read_checked(&registry(), &script, None).err(), None, "{script}");
        let mut spelled = here(SHORT);
        Hosts::default().act(&mut *spelled, written);
        assert_eq!(frames(&mut *lab), frames(&mut *spelled), "{entered}");
    }
}

#[test]
fn a_new_branch_is_evaluated_in_slices_before_it_continues() {
    // The expectation is decided before the fork.
    let script = "protocol watercraft\nnodes b c d\nseed 7\nparams step=100ms\nrun 12s\nexpect from 0s until 1s count WC_PING b -> any is at least 5\n";
    let mut lab = here(script);
    lab.seek(600, None).expect("the branch exists");
    lab.enqueue("pause c", None).expect("c runs");
    let limits = Limits { until_ms: 12_000, events_max: 1 };
    let turns = (0..).map(|_| lab.run(limits).expect("the run continues"));
    assert_eq!(turns.take_while(|progress| *progress == Progress::Behind).count(), 2);
    let status = lab.status();
    assert_eq!((status.branches[1].fork, status.outcome), (600, status.branches[0].outcome.clone()));
    assert_eq!(status.branches[0].outcome.status, "holds");
}

#[test]
fn a_diverging_worker_is_detected() {
    let mut lab = open(SCRIPT, None, true).expect("the script is valid");
    let mut hosts = Hosts::default();
    hosts.run(&mut *lab, 1_500);
    hosts.liar = Some(NodeId(1));
    hosts.run(&mut *lab, 12_000);
    assert!(lab.status().notices[0].contains("The worker of c has failed"), "{:?}", lab.status().notices);
}

#[test]
fn bad_input_returns_an_error_and_changes_nothing() {
    for (script, seed) in [
        ("protocol nonsense\nnodes a b\n", None),
        ("protocol watercraft\nnodes\n", None),
        ("protocol watercraft\nnodes b c\nat -1s crash b\n", None),
        ("protocol watercraft\nnodes b c\nrun 1s\n", Some("-3")),
        ("protocol watercraft\nnodes b c\nrun 1s\n", Some("x")),
    ] {
        let diagnostic = open(script, seed, false).err().expect("the input is invalid");
        assert!(diagnostic.message.len() > 10, "{script}");
    }
    let mut lab = here(SCRIPT);
    lab.seek(10, None).expect("the branch exists");
    let before = lab.frame(None);
    for line in ["crash nobody", "", "rule nonsense off", "restart c", "drop WC_PING b -> zz", "\u{0}", "run 5s"] {
        assert!(lab.enqueue(line, None).is_err(), "{line:?}");
    }
    assert!([0, 10, usize::MAX].into_iter().all(|frame| lab.begin(Job::ReplayWithout { frame }).is_err()));
    assert!(lab.seek(0, Some(7)).is_err() && lab.rename(7, "x").is_err());
    assert!(lab.begin(Job::Compare { one: 0, other: 7 }).is_err() && lab.work(1).is_err());
    assert!(lab.grid("nonsense", None, None).is_err());
    assert!((lab.frame(None), lab.status().branches.len()) == (before, 1));
    let mut host = registry().open_host("watercraft").expect("there is such a protocol");
    for bytes in [&b""[..], b"\xff\xff\xff\xff\xff", &[1, 3, 0], &[0; 64]] {
        _ = host.handle(bytes);
    }
}

#[test]
fn rows_messages_and_grids_agree_with_the_frames() {
    let mut lab = here(SCRIPT);
    let status = lab.status();
    let moments = lab.over_time(0, 1_000);
    assert_eq!(moments.len(), status.keys);
    assert!(moments.iter().all(|moment| !moment.sentence.is_empty()));
    let crash = moments.iter().find(|moment| moment.sentence.starts_with("b crashes")).expect("b crashes");
    assert_eq!(crash.cells[0].status, "crashed");
    let story = lab.story(0, usize::MAX);
    assert_eq!(story.len(), status.frames.min(1_000));
    for line in lab.story(40, 25) {
        assert_eq!(story[line.frame - 1], line);
        lab.seek(line.frame, None).expect("the frame exists");
        let frame = lab.frame(None);
        let actor = frame.rows.iter().find(|row| row.acted).map(|row| row.node);
        assert_eq!((line.node, &line.sentence, line.mark), (actor, &frame.sentence, frame.mark));
    }
    assert_eq!(lab.story(usize::MAX, usize::MAX), []);
    lab.seek(usize::MAX, None).expect("the branch exists");
    let envelopes = lab.messages(200);
    assert_eq!(envelopes.len(), 200);
    let under_way =
        envelopes.iter().filter(|envelope| envelope.fate == "in flight" || envelope.fate == "waiting").count();
    assert_eq!(under_way, lab.frame(None).in_flight.min(200));
    assert!(envelopes.iter().all(|envelope| (envelope.fate == "lost") != envelope.cause.is_empty()));
    let choices = lab.choices(50);
    assert!(choices[0].is_next && choices.is_sorted_by(|one, other| one.due_ms <= other.due_ms));
    let relation = lab.setup().relations[0].id;
    let grid = lab.grid(relation, None, None).expect("the relation exists");
    assert_eq!((grid.pairs.len(), grid.pairs[0].len(), grid.nodes.len()), (6, 6, 6));
    assert_eq!(lab.neighbour(-1, Unit::All), status.frames - 1);
    assert_eq!(lab.neighbour(i64::MIN, Unit::Key), 0);
    assert_eq!(lab.neighbour(i64::MAX, Unit::All), status.frames);
    assert_eq!(lab.frame_at(u64::MAX, Unit::All), status.frames);
}

#[test]
fn a_crashed_node_shows_what_its_disk_holds_and_a_wiped_one_nothing() {
    let script = "protocol raft\nnodes b c d\nspacing 0ms\nseed 1\nat 12s write x=1 to c\nat 16s crash b\nat 17s wipe c\nrun 18s\n";
    let mut lab = open(script, None, false).expect("the script is valid");
    let mut hosts = Hosts::default();
    hosts.run(&mut *lab, 18_000);
    let columns: Vec<&str> = lab.setup().columns.iter().map(|column| column.id).collect();
    let frame = lab.frame(None);
    let cell = |node: usize, id: &str| {
        let column = columns.iter().position(|column| *column == id).expect("there is such a column");
        frame.rows[node].cells[column].values.clone()
    };
    assert_eq!(frame.rows.iter().map(|row| row.status).collect::<Vec<_>>(), ["crashed", "crashed", "running"]);
    assert_eq!(cell(0, "log"), ["∅", "x=1"]);
    assert_eq!((cell(0, "term"), cell(0, "role"), cell(0, "store")), (vec!["1".to_owned()], vec![], vec![]));
    assert_eq!((cell(1, "log"), cell(1, "term")), (vec![], vec!["0".to_owned()]));
}

/// Formats a listing as "node: +3 2 -1", with the number of omitted rows.
fn rows_of(listing: &Listing) -> Vec<String> {
    let row = |row: &ListedRow| match row.turn {
        "new" => format!("+{}", row.key),
        "gone" => format!("-{}", row.key),
        _ => row.key.clone(),
    };
    let node = |node: &ListedNode| {
        let rows: Vec<String> = node.rows.iter().map(row).collect();
        format!("{} {}: {} ({} more)", node.name, node.status, rows.join(" "), node.more)
    };
    listing.nodes.iter().map(node).collect()
}

#[test]
fn a_sheet_marks_new_and_removed_rows() {
    let script = "protocol itchain\nnodes b c d e\nseed 7\nat 3s tx mint alice 5 to b\nat 9s crash d\nat 10s wipe d\nat 11s leave c\nrun 12s\n";
    let mut lab = open(script, None, false).expect("the script is valid");
    lab.run(Limits { until_ms: 12_000, events_max: 100_000 }).expect("the run continues");
    let frames = frames(&mut *lab);
    let shown = lab.status().frame;
    let at = |line: &str| frames.iter().find(|frame| frame.line == line).expect("it is in the script").frame;
    let mut rows = |node, frame, since| {
        let listing = lab.sheet("blocks", node, Some(frame), since).expect("it-chain has this sheet");
        (listing.changed, rows_of(&listing))
    };
    let all = |words: [&str; 4]| words.map(str::to_owned).to_vec();
    // The block is new relative to the start, but not relative to the previous frame.
    let crash = at("crash d");
    let born = [
        "b running: +1 +0 (0 more)",
        "c running: +1 +0 (0 more)",
        "d crashed: +1 +0 (0 more)",
        "e running: +1 +0 (0 more)",
    ];
    assert_eq!(rows(None, crash, Some(0)), (8, all(born)));
    let kept =
        ["b running: 1 0 (0 more)", "c running: 1 0 (0 more)", "d crashed: 1 0 (0 more)", "e running: 1 0 (0 more)"];
    assert_eq!(rows(None, crash, None), (0, all(kept)));
    // Wiping a disk or leaving removes all of a node's blocks.
    assert_eq!(rows(Some(2), at("wipe d"), None), (2, vec!["d crashed: -1 -0 (0 more)".to_owned()]));
    assert_eq!(rows(Some(1), at("leave c"), None).1, ["c left: -1 -0 (0 more)"]);
    assert_eq!(rows(Some(1), at("leave c") + 1, None), (0, vec!["c left:  (0 more)".to_owned()]));
    // A node that does not exist has no rows, and the current frame is unchanged.
    assert_eq!(rows(Some(9), crash, None), (0, vec![]));
    assert_eq!(rows(Some(2), 0, None), (0, vec![]));
    assert_eq!(lab.status().frame, shown);
    assert!(lab.sheet("nonsense", None, None, None).is_err());
    assert_eq!(here(SCRIPT).setup().sheets.len(), 0);
}

/// A script with faults of every kind, both explicit and random.
const FAULTS: &str = "protocol watercraft\nnodes b c d e\nseed 7\nat 2s disk latency=20ms\nat 2s crash b after 1 message\nat 3s restart b\nat 3s link c - d latency=200ms\nat 3s clock e 70%\nat 4s crash d losing 1 write\nat 5s restart d through c\nat 5s delay every WC_PING any -> c by 90ms\nat 6s chaos seed=5 crash=3 restart=3 pause=2 resume=2 cut=2 heal=2 force=3 halfway=2 disk=2 clock=2 link=2 lose=2 tear=2 corrupt=1 for 6s\nrun 20s\n";

#[test]
fn faults_of_every_kind_change_nothing_for_remote_nodes() {
    let mut one = here(FAULTS);
    one.run(Limits { until_ms: 20_000, events_max: 100_000 }).expect("it runs");
    let (mut other, mut hosts) = there(FAULTS);
    hosts.run(&mut *other, 20_000);
    assert!(one.status().outcome.status != "broken" && one.status().frames > 300);
    assert!(frames(&mut *one) == frames(&mut *other), "local and remote frames are equal");
    let line = one.story(1, 10_000);
    assert!(line.iter().any(|line| line.sentence.contains("crashes in the middle of this step")));
    assert!(line.iter().any(|line| line.sentence.contains("finishes writing to disk")));
    // Each random fault is reported as its concrete action line.
    let frame = line.iter().filter(|line| line.mark == "fault").map(|line| line.frame).collect::<Vec<_>>();
    for frame in frame {
        one.seek(frame, None).expect("the branch exists");
        assert_ne!(one.frame(None).line, "befall");
    }
}

#[test]
fn every_active_fault_is_listed_with_its_undo_line() {
    let mut lab =
        open("protocol watercraft\nnodes b c d\nseed 7\nrun 60s\n", None, false).expect("the script is valid");
    lab.run(Limits { until_ms: 4_000, events_max: 100_000 }).expect("it runs");
    assert!(lab.frame(None).active_faults.is_empty());
    let lines = [
        "link b -> c latency=300ms loss=20%",
        "drop every WC_PING any -> c",
        "delay next WC_PING b -> any by 2s nth 30",
        "disk latency=50ms",
        "clock b 110%",
        "disk latency=1ms at b",
        "param step=2s at b",
        "crash c after 90 messages",
    ];
    let mut act = |line: &str| {
        lab.enqueue(line, None).unwrap_or_else(|diagnostic| panic!("{line}: {diagnostic}"));
        lab.run(Limits { until_ms: 0, events_max: 0 }).expect("it runs");
        let frame = lab.frame(None);
        let line: Vec<(String, String)> = frame.active_faults.into_iter().map(|one| (one.words, one.undo)).collect();
        (line, frame.sentence, frame.mark)
    };
    for line in lines {
        let (_, sentence, mark) = act(line);
        assert!(sentence.ends_with('.'), "{line}: {sentence}");
        assert!(mark == "fault" || line.starts_with("param") || line.contains("1ms at"), "{line} is marked {mark}");
    }
    let (faults, ..) = act("corrupt d");
    let words: Vec<&str> = faults.iter().map(|(words, _)| words.as_str()).collect();
    assert_eq!(words[..lines.len()], lines);
    assert_eq!(words[lines.len()..], ["The disk of d is corrupted: the next start will detect it"]);
    let undo: Vec<String> = faults.into_iter().map(|(_, undo)| undo).filter(|undo| !undo.is_empty()).collect();
    assert_eq!(undo.len(), lines.len());
    undo.iter().for_each(|line| assert!(!act(line).1.is_empty(), "{line}"));
    let (left, ..) = act("crash d");
    assert_eq!(left[0].1, "restart d truncated");
    assert!(act("restart d truncated").0.is_empty());
    let (chaos, ..) = act("chaos seed=3 for 10s");
    assert!(chaos[0].0.starts_with("Random faults with seed 3, until 1") && chaos[0].1 == "calm", "{chaos:?}");
    assert!(act("calm").0.is_empty());
}

/// A cluster whose host has crashed, for testing current and previous values of computed columns.
struct Computed {
    lab: Box<dyn Lab>,
    own: usize,
}

impl Computed {
    fn new() -> Self {
        let script = "protocol watercraft\nnodes b c d\nat 2s crash b\nrun 12s\n";
        let mut lab = open(script, Some("1"), false).expect("the script is valid");
        lab.run(Limits { until_ms: 12_000, events_max: usize::MAX }).expect("the run continues");
        let own = lab.frame(None).rows[0].cells.len();
        Self { lab, own }
    }

    fn answers(&mut self, since: Option<usize>) -> Vec<Vec<String>> {
        let words = |cell: &crate::view::Cell| format!("{}{}", cell.was.clone().unwrap_or_default(), cell.text);
        let rows = self.lab.frame(since).rows;
        rows.iter().map(|row| row.cells[self.own..].iter().map(words).collect()).collect()
    }
}

#[test]
fn a_computed_column_has_each_nodes_answer_and_what_it_was() {
    let mut asked = Computed::new();
    asked.lab.compute(&["host is c", "host d is b", "size<3", "not knows has d"]).expect("all are conditions");
    let before = asked.lab.frame_at(1_900, Unit::All);
    // Cells are empty for a crashed node, and for nodes that a condition does not name.
    assert_eq!(asked.answers(Some(before)), [["✗", "", "✗", "✗"], ["✗✓", "", "✗✓", "✗"], ["✗✓", "✓✗", "✗✓", "✓"]]);
    asked.lab.compute(&[]).expect("an empty list is valid");
    assert_eq!(asked.answers(None), [[""; 0]; 3]);
}

#[test]
fn a_computed_column_rejects_conditions_that_are_not_per_node() {
    let mut asked = Computed::new();
    asked.lab.compute(&["host is c"]).expect("it is a condition");
    for words in ["", "host some is c", "at 2s host d is c", "property one_host", "role nobody is host"] {
        let refused = asked.lab.compute(&["host is c", words]).expect_err(words);
        assert!(refused.message.starts_with("Expected a condition on each node"), "{words}: {refused}");
    }
    for (words, nearest) in [("hots is c", "host"), ("hsot d is c", "host")] {
        let refused = asked.lab.compute(&[words]).expect_err(words);
        assert_eq!(refused.nearest.as_deref(), Some(nearest), "{words}: {refused}");
    }
    assert!(asked.lab.compute(&["host is c"; 9]).is_err(), "the number of columns is limited");
    assert_eq!(asked.answers(None), [[""], ["✓"], ["✓"]]);
}

#[test]
fn a_vote_is_reported_before_its_term_change() {
    for transport in ["direct", "sockets"] {
        let script =
            format!("protocol raft\ntransport {transport}\nnodes a b\nrules -pre_vote\nat 1s force no_leader at a");
        let mut lab = open(&script, Some("1"), false).expect("the script is valid");
        lab.run(Limits { until_ms: 2_000, events_max: 1_000 }).expect("the history is not full");
        let story = lab.story(1, 1_000);
        let moves = |line: &&StoryLine| line.reasons.iter().any(|reason| reason.text.starts_with("b moves from term"));
        let sentence = story.iter().find(moves).map_or("", |line| &line.sentence);
        assert!(sentence.starts_with("b votes for a"), "{transport}: {sentence}");
    }
}

#[test]
fn an_action_of_a_saved_run_is_translated_at_its_frame() {
    let script = "protocol itchain\nnodes A\nat 1s crash A\nat 2s spawn B through A\nat 4s restart A\nrun 5s\n";
    let mut lab = open(script, Some("42"), false).expect("the script is valid");
    lab.run(Limits { until_ms: 4_500, events_max: 1_000 }).expect("it runs");
    assert_eq!(lab.restore_action("force redial at B"), "force redial:A at B");
    assert_eq!(lab.restore_action("crash B"), "crash B");
}
