//! Property test of arbitrary user actions at arbitrary frames: nothing panics, a rejected action changes nothing, the
//! shown frames match the run, and the exported script replays it.

use consensus_lab::lab::{Lab, Limits, open};
use consensus_lab_engine::lab::Job;
use proptest::prelude::*;

const NODES: [&str; 7] = ["b", "c", "d", "e", "a", "f", "nobody"];

/// The protocol-specific actions that a user can take.
#[derive(Clone, Copy, Debug)]
struct Subject {
    script: &'static str,
    kinds: &'static [&'static str],
    timers: &'static [&'static str],
    rules: &'static [&'static str],
    /// Script lines that are applied verbatim.
    lines: &'static [&'static str],
}

const SUBJECTS: [Subject; 5] = [
    Subject {
        script: "protocol watercraft\nnodes b c d e\nseed 3\nnetwork jitter=7ms\nrun 30s\n",
        kinds: &["WC_PING", "WC_PEERS", "WC_INTRO", "WC_NEW", "dial", "close"],
        timers: &["tick", "silent:b"],
        rules: &["redial", "drop_unlisted", "settle_crossed_dials", "answer_pings", "nonsense"],
        lines: &["dial c at b", "dial f at e", "send hello at d", "set x 1 at c", "param host=largest"],
    },
    Subject {
        script: "protocol raft\nnodes b c d e\nseed 3\nnetwork jitter=7ms\nrun 30s\n",
        kinds: &["AppendEntries", "AppendEntriesResponse", "RequestVote", "RequestVoteResponse"],
        timers: &["no_leader", "election", "replicate", "transfer"],
        rules: &["pre_vote", "vote_once", "term", "commit", "batching", "compaction"],
        lines: &["write x=1 to b", "read x at c", "transfer to d at b", "compact at b", "param compact=5"],
    },
    Subject {
        script: "protocol itchain\nnodes b c d e\nseed 3\nnetwork jitter=7ms\nrun 30s\n",
        kinds: &["Propose", "Prevote", "PreCommit", "PLTableDeliver", "UpdateLeader", "RequestVote"],
        timers: &["election", "gossip"],
        rules: &["redial", "terms", "leader_by_term", "view_change", "durable_pool"],
        lines: &["tx mint x 5 to b", "tx mint y 1 to e", "param batch=200ms"],
    },
    Subject {
        script: "protocol pocket\nnodes b c d e\nseed 3\nnetwork jitter=7ms\nrun 30s\n",
        kinds: &["HELLO", "CHUNK", "PART", "CREDIT", "dial", "close"],
        timers: &["opening:1", "opening:2", "idle:1", "idle:2"],
        rules: &["authenticate", "rain_tree", "deduplicate", "direction_bit", "split_payloads"],
        lines: &["open c at b", "open b at c", "hangup c at b", "broadcast news at d", "ask anybody there of c at b"],
    },
    Subject {
        script: "protocol raft\ntransport sockets\nnodes b c d\nseed 3\nrun 30s\n",
        kinds: &["HELLO", "CHUNK", "PART", "CREDIT", "dial", "close"],
        timers: &["no_leader", "election", "replicate"],
        rules: &["pre_vote", "authenticate", "direction_bit", "vote_once"],
        lines: &["write x=1 to b", "read x at c", "param compact=5"],
    },
];

/// One user action.
#[derive(Clone, Debug)]
enum PlannedAction {
    Line(String),
    Run(u64),
    Seek(u8),
    ReplayWithout(u8),
}

fn node() -> impl Strategy<Value = &'static str> {
    prop::sample::select(&NODES[..])
}

fn line(subject: Subject) -> impl Strategy<Value = String> {
    let verb = prop::sample::select(&["crash", "restart", "pause", "resume", "wipe", "leave", "cut", "heal"][..]);
    let envelope = prop::sample::select(&["drop", "duplicate", "deliver"][..]);
    let kind = || prop::sample::select(subject.kinds);
    let timer = prop::sample::select(subject.timers);
    let handled = prop::sample::select(&["force", "hold", "release"][..]);
    let rule = prop::sample::select(subject.rules);
    prop_oneof![
        4 => (verb, node()).prop_map(|(verb, node)| format!("{verb} {node}")),
        2 => (node(), node(), any::<bool>()).prop_map(|(from, to, both)| {
            format!("cut {from} {} {to}", if both { "-" } else { "->" })
        }),
        2 => (node(), node()).prop_map(|(name, contact)| format!("spawn {name} through {contact}")),
        1 => (node(), node(), node()).prop_map(|(one, two, three)| format!("partition {one} {two} | {three}")),
        1 => Just("merge".to_owned()),
        2 => (envelope, kind(), node(), node()).prop_map(|(what, kind, from, to)| format!("{what} {kind} {from} -> {to}")),
        1 => (kind(), node(), node(), 0..9_000_u32).prop_map(|(kind, from, to, by)| {
            format!("delay {kind} {from} -> {to} by {by}ms")
        }),
        2 => (handled, timer, node()).prop_map(|(what, timer, node)| format!("{what} {timer} at {node}")),
        1 => (rule, any::<bool>()).prop_map(|(rule, on)| format!("rule {rule} {}", if on { "on" } else { "off" })),
        3 => prop::sample::select(subject.lines).prop_map(str::to_owned),
        1 => Just("network loss=30%".to_owned()),
        1 => "\\PC{0,20}",
    ]
}

fn planned(subject: Subject) -> impl Strategy<Value = PlannedAction> {
    prop_oneof![
        6 => line(subject).prop_map(PlannedAction::Line),
        4 => (0..4_000_u64).prop_map(PlannedAction::Run),
        1 => any::<u8>().prop_map(PlannedAction::Seek),
        1 => any::<u8>().prop_map(PlannedAction::ReplayWithout),
    ]
}

/// A protocol and a sequence of user actions.
fn plan() -> impl Strategy<Value = (&'static str, Vec<PlannedAction>)> {
    prop::sample::select(&SUBJECTS[..])
        .prop_flat_map(|subject| (Just(subject.script), prop::collection::vec(planned(subject), 1..24)))
}

fn run(lab: &mut dyn Lab, until_ms: u64, events_max: usize) {
    lab.run(Limits { until_ms, events_max }).expect("the history limit is not reached");
}

/// A frame between the first and the last.
fn somewhere(lab: &mut dyn Lab, share: u8) -> usize {
    lab.status().frames * usize::from(share) / 255
}

fn take(lab: &mut dyn Lab, planned: &PlannedAction) {
    match planned {
        PlannedAction::Run(for_ms) => {
            let end_ms = lab.status().end_ms as u64;
            run(lab, end_ms + for_ms, 5_000);
        }
        PlannedAction::Seek(share) => {
            let frame = somewhere(lab, *share);
            lab.seek(frame, None).expect("the branch exists");
        }
        PlannedAction::Line(line) => {
            let before = (lab.frame(None), lab.status().branches.len());
            if lab.enqueue(line, None).is_ok() {
                run(lab, 0, 0);
                assert!(lab.frame(None).is_by_hand, "{line}");
            } else {
                assert!((lab.frame(None), lab.status().branches.len()) == before, "{line} was refused");
            }
        }
        PlannedAction::ReplayWithout(share) => {
            let frame = somewhere(lab, *share);
            lab.seek(frame, None).expect("the branch exists");
            let is_by_hand = lab.frame(None).is_by_hand;
            let is_full = lab.status().branches.len() > 60;
            assert_eq!(lab.complete(Job::ReplayWithout { frame }).is_ok(), is_by_hand && !is_full);
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 96, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    #[ignore = "slow: plays many runs"]
    fn any_actions_at_any_frame_leave_a_run_that_can_be_exported_and_replayed((script, plan) in plan()) {
        let mut lab = open(script, None, false).expect("the script is valid");
        run(&mut *lab, 2_000, 5_000);
        for planned in &plan {
            take(&mut *lab, planned);
        }
        // Every view can be rendered at the current frame.
        let status = lab.status();
        lab.over_time(status.keys.saturating_sub(30), 30);
        lab.messages(50);
        lab.choices(20);
        lab.marks(0);
        lab.seek(usize::MAX, None).expect("the branch exists");
        if lab.frame(None).rows.is_empty() {
            return Ok(()); // The first start was removed, and no script describes a run without nodes.
        }
        // Replaying the branch's script gives the same frames.
        let (frames, end_ms) = (lab.status().frames, lab.status().end_ms as u64);
        let mut again = open(&lab.script(), None, false).expect("the exported script is valid");
        run(&mut *again, end_ms, frames);
        prop_assert_eq!(again.status().frames, frames);
        prop_assert_eq!(again.complete(Job::Chain), lab.complete(Job::Chain));
    }
}
