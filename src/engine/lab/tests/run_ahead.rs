//! Tests of a run that gets ahead of its workers: the same result, bounded speculation, and rollback.

use super::*;
use crate::lab::remote_calls::{AHEAD_MAX, POSTS_MAX};
use crate::lab::session::JUMP_STEPS;
use crate::remote::read_replies;

/// How a worker misbehaves at one step.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Fault {
    Lies,
    Dies,
}

/// Workers that misbehave at a given step, however the steps are batched.
#[derive(Default)]
struct Workers {
    hosts: BTreeMap<NodeId, Box<dyn Host>>,
    /// For each faulty node: the fault, and the number of steps that it takes correctly before.
    faults: BTreeMap<NodeId, (Fault, usize)>,
    posts: usize,
}

impl Workers {
    fn with(faults: &[(u16, Fault, usize)]) -> Self {
        let faults = faults.iter().map(|&(node, fault, after)| (NodeId(node), (fault, after))).collect();
        Self { faults, ..Self::default() }
    }

    fn serve(&mut self, lab: &mut dyn Lab) {
        for command in lab.take_commands() {
            match command {
                WorkerCommand::Stop { node } => _ = self.hosts.remove(&node),
                WorkerCommand::Post { node, ticket, bytes } => self.answer(lab, node, ticket, &bytes),
            }
        }
    }

    fn answer(&mut self, lab: &mut dyn Lab, node: NodeId, ticket: u32, batch: &[u8]) {
        self.posts += 1;
        let open = || registry().open_host("watercraft").expect("there is such a protocol");
        let mut answer = self.hosts.entry(node).or_insert_with(open).handle(batch).expect("the batch is valid");
        let steps = read_replies(&answer).expect("the replies are valid").len();
        match self.faults.remove(&node) {
            Some((fault, after)) if after >= steps => _ = self.faults.insert(node, (fault, after - steps)),
            Some((Fault::Dies, _)) => return lab.failed(node.0, "it ran out of memory"),
            Some((Fault::Lies, after)) => {
                // The count and the replies are varints, each of which ends with a byte below 128.
                let (end, _) =
                    answer.iter().enumerate().filter(|(_, byte)| **byte < 128).nth(after).expect("it is there");
                answer[end + 1] ^= 1;
            }
            None => {}
        }
        lab.answer(node.0, ticket, &answer);
    }

    /// Runs until it is no longer waiting, serving the workers after every `events_max` events.
    fn run(&mut self, lab: &mut dyn Lab, until_ms: u64, events_max: usize) -> Progress {
        loop {
            let progress = lab.run(Limits { until_ms, events_max }).expect("the run continues");
            self.serve(lab);
            if matches!(progress, Progress::Time | Progress::Quiet | Progress::Found) {
                return progress;
            }
        }
    }
}

fn ahead(script: &str) -> Box<dyn Lab> {
    let mut lab = open(script, None, true).expect("the script is valid");
    lab.run_ahead();
    lab
}

fn assert_same(one: &mut dyn Lab, other: &mut dyn Lab) {
    assert_eq!(one.status().frames, other.status().frames);
    frames(one).into_iter().zip(frames(other)).for_each(|(one, other)| assert_eq!(one, other));
    assert_eq!((one.marks(0), one.status().outcome), (other.marks(0), other.status().outcome));
}

fn crash_frame(lab: &mut dyn Lab, name: &str) -> usize {
    let sentence = format!("The worker of {name} fails");
    frames(lab).iter().find(|frame| frame.sentence.contains(&sentence)).expect("the worker fails").frame
}

#[test]
fn running_ahead_changes_nothing_and_needs_few_posts() {
    for (script, events_max) in [(SCRIPT, usize::MAX), (SCRIPT, 7), (FAULTS, usize::MAX), (FAULTS, 7)] {
        let (mut lab, mut workers) = (ahead(script), Workers::default());
        workers.run(&mut *lab, 12_000, events_max);
        assert_same(&mut *lab, &mut *here(script));
        assert_eq!(lab.status().notices, [""; 0]);
        let is_up = |row: &&crate::view::Row| matches!(row.status, "running" | "paused");
        assert_eq!(workers.hosts.len(), lab.frame(None).rows.iter().filter(is_up).count());
        if (script, events_max) == (SCRIPT, usize::MAX) {
            assert!(workers.posts * 10 < lab.status().frames, "{} posts", workers.posts);
        }
    }
}

#[test]
fn a_wrong_reply_gives_the_same_run_as_without_running_ahead() {
    // The first expectation is met only in frames that are rolled back.
    let script = format!("{SCRIPT}expect by 6s host d is c\nexpect from 1s until 2s host d is b\n");
    for after in [0, 1, 12] {
        let mut waiting = open(&script, None, true).expect("the script is valid");
        Workers::with(&[(1, Fault::Lies, after)]).run(&mut *waiting, 12_000, usize::MAX);
        let mut lab = ahead(&script);
        let mut workers = Workers::with(&[(1, Fault::Lies, after)]);
        // Look at the provisional frames, so that they are cached.
        assert_eq!(lab.run(Limits { until_ms: 12_000, events_max: usize::MAX }), Ok(Progress::Waiting));
        frames(&mut *lab);
        workers.serve(&mut *lab);
        workers.run(&mut *lab, 12_000, usize::MAX);
        assert!(crash_frame(&mut *lab, "c") > after);
        assert_same(&mut *lab, &mut *waiting);
        assert_eq!(lab.status().notices, waiting.status().notices);
    }
}

#[test]
fn a_missing_reply_rolls_back_to_just_before_the_first_unconfirmed_step() {
    let (mut lab, mut workers) = (ahead(SCRIPT), Workers::default());
    workers.run(&mut *lab, 1_500, usize::MAX);
    let confirmed = lab.status().frames;
    workers.faults.insert(NodeId(2), (Fault::Dies, 0));
    workers.run(&mut *lab, 12_000, usize::MAX);
    let healthy = frames(&mut *here(SCRIPT));
    let step = healthy[confirmed + 1..].iter().find(|frame| frame.rows[2].acted).expect("d takes a step").frame;
    assert_eq!(crash_frame(&mut *lab, "d"), step);
    assert!(frames(&mut *lab)[..step] == healthy[..step]);
    assert!(lab.status().end_ms > 11_000.0);
}

#[test]
fn the_earliest_failure_decides_even_if_it_is_reported_last() {
    let mut alone = ahead(SCRIPT);
    Workers::with(&[(3, Fault::Lies, 2)]).run(&mut *alone, 1_900, usize::MAX);
    let mut lab = ahead(SCRIPT);
    Workers::with(&[(0, Fault::Lies, 12), (3, Fault::Lies, 2)]).run(&mut *lab, 1_900, usize::MAX);
    let mut crashes = [crash_frame(&mut *lab, "b"), crash_frame(&mut *lab, "e")];
    crashes.sort_unstable();
    let first = crash_frame(&mut *alone, "e");
    let reported = lab.status().notices.iter().filter(|notice| notice.starts_with("The worker of")).count();
    assert_eq!((crashes, reported), ([first, first + 1], 2));
}

#[test]
fn workers_that_all_fail_at_their_start_are_each_a_fault() {
    let mut lab = ahead("protocol watercraft\nnodes b c d\nseed 1\nrun 9s\n");
    Workers::with(&[0, 1, 2].map(|node| (node, Fault::Dies, 0))).run(&mut *lab, 9_000, usize::MAX);
    let lines: Vec<String> = frames(&mut *lab).into_iter().map(|frame| frame.line).collect();
    assert_eq!(
        lines.iter().filter(|line| line.starts_with("crash")).collect::<Vec<_>>(),
        ["crash b", "crash c", "crash d"]
    );
    assert!(lab.frame(None).rows.iter().all(|row| row.status == "crashed"));
}

#[test]
fn a_run_without_replies_stops_at_a_bound() {
    let script = "protocol watercraft\nnodes b c d\nseed 7\n";
    let mut lab = ahead(script);
    assert_eq!(lab.run(Limits { until_ms: u64::MAX, events_max: 2 * AHEAD_MAX }), Ok(Progress::Waiting));
    assert!((AHEAD_MAX..AHEAD_MAX + 100).contains(&lab.status().frames));
    // Slow steps make small batches, and then their number is the bound.
    let mut lab = ahead(script);
    let mut posts = 0;
    while lab.run(Limits { until_ms: u64::MAX, events_max: 1 }) == Ok(Progress::Events) {
        posts += lab.take_commands().len();
    }
    assert!((POSTS_MAX..=3 * POSTS_MAX).contains(&posts), "{posts}");
}

#[test]
fn a_match_and_an_action_wait_for_the_frames_before_them() {
    let mut local = open(SCRIPT, None, false).expect("the script is valid");
    let (mut lab, mut workers) = (ahead(SCRIPT), Workers::default());
    let limits = Limits { until_ms: 12_000, events_max: usize::MAX };
    for lab in [&mut local, &mut lab] {
        lab.watch(Some("host c is b")).expect("the query is valid");
    }
    assert_eq!((local.run(limits), lab.run(limits)), (Ok(Progress::Found), Ok(Progress::Waiting)));
    assert_eq!(workers.run(&mut *lab, 12_000, usize::MAX), Progress::Found);
    assert_eq!(lab.status().frames, local.status().frames);
    lab.watch(None).expect("no query is valid");
    assert_eq!(lab.run(Limits { events_max: 30, ..limits }), Ok(Progress::Events));
    lab.seek(lab.neighbour(-5, Unit::All), None).expect("the branch exists");
    lab.enqueue("pause b", None).expect("b runs");
    assert_eq!((lab.run(limits), lab.status().branches.len()), (Ok(Progress::Waiting), 1));
    workers.run(&mut *lab, 12_000, usize::MAX);
    assert_eq!((lab.status().branch, lab.status().notices.len()), (1, 0));
    let fingerprints = |lab: &mut dyn Lab| frames(lab).into_iter().map(|frame| frame.fingerprint).collect::<Vec<_>>();
    assert_eq!(fingerprints(&mut *here(&lab.script())), fingerprints(&mut *lab));
}

#[test]
fn a_long_jump_ends_its_workers_and_they_rejoin_at_the_next_stop() {
    let script = "protocol watercraft\nnodes b c d\nseed 7\nrun 9000s\n";
    let (mut lab, mut workers) = (ahead(script), Workers::default());
    lab.spare_workers();
    let mut alone = open(script, None, false).expect("the script is valid");
    for (until_ms, hosts) in [(10_000, 3), (8_000_000, 0), (8_010_000, 3)] {
        workers.run(&mut *lab, until_ms, 100);
        Workers::default().run(&mut *alone, until_ms, 100);
        assert_eq!(workers.hosts.len(), hosts, "at {until_ms} ms");
        assert_eq!((lab.frame(None), lab.status().notices), (alone.frame(None), Vec::new()));
    }
    assert!(lab.status().frames > JUMP_STEPS);
}
