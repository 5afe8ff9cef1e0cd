//! The tables of "Over time": they stay put, and carry the labels and columns of their headlines.

use consensus_lab::lab::{Lab, Limits, Progress};
use consensus_lab_api::view::HealthStatus;
use consensus_lab_engine::lab::{Caption, Job};

use crate::captions::played;
use crate::runs::{in_parallel, scripts};
use crate::shipped::{open, read};
use crate::tier::sampled;

/// A run is followed for this many steps.
const STEPS_MAX: usize = 600;

pub fn captions(lab: &mut dyn Lab) -> Vec<Caption> {
    let tables = lab.tables();
    [0].iter().chain(&tables).zip(&tables).map(|(since, frame)| lab.caption(*since, *frame)).collect()
}

pub fn run_until(lab: &mut dyn Lab, until_ms: u64) {
    while lab.run(Limits { until_ms, events_max: usize::MAX }).expect("it runs") == Progress::Behind {}
}

/// A cluster that has run for 20 s, and has no end.
pub fn live(protocol: &str) -> Box<dyn Lab> {
    let script = format!("protocol {protocol}\nnodes a b c d e\nspacing 0ms\nnetwork latency=20ms");
    let mut lab = open(&script, Some("1"), false).expect("the script is valid");
    run_until(&mut *lab, 20_000);
    lab
}

pub fn act(lab: &mut dyn Lab, line: &str) {
    lab.enqueue(line, None).expect("the action is possible");
    lab.run(Limits { until_ms: 0, events_max: 0 }).expect("it is taken");
}

/// Plays a script step by step, and says how its tables fail to stay put.
fn instability((name, script): &(String, String)) -> Option<String> {
    let limits = Limits { until_ms: read(script).expect("the script is valid").end_ms(), events_max: 1 };
    let mut lab = open(script, Some("7"), false).expect("the script is valid");
    let (mut known, mut first_captions) = (Vec::new(), Vec::new());
    for _ in 0..STEPS_MAX {
        let progress = lab.run(limits).expect("it runs");
        let tables = lab.tables();
        if !tables.starts_with(&known) || !tables.is_sorted_by(|one, next| one < next) {
            return Some(format!("{name}: {known:?} became {tables:?}"));
        }
        for frame in tables.into_iter().skip(known.len()) {
            first_captions.push(lab.caption(known.last().copied().unwrap_or(0), frame));
            known.push(frame);
        }
        if progress != Progress::Events {
            break;
        }
    }
    let (expectations, columns) = (lab.status().outcome.expectations, lab.setup().columns);
    for ((frame, first), last) in known.iter().zip(first_captions).zip(captions(&mut *lab)) {
        // Time alone can make an assertion fail at a frame that has its table already.
        let is_asserted = expectations.iter().any(|it| it.status == "broken" && it.frame == Some(*frame));
        if first != last && !is_asserted {
            return Some(format!("{name}: {first:?} became {last:?}"));
        }
        if let Some(id) = last.columns.iter().find(|id| columns.iter().all(|column| column.id != **id)) {
            return Some(format!("{name}: “{}” declares the unknown column {id}", last.headline));
        }
    }
    None
}

#[test]
#[ignore = "slow: plays many runs"]
fn the_tables_of_the_scenarios_are_only_appended() {
    assert_eq!(in_parallel(&sampled(scripts()), instability).into_iter().flatten().collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn the_tables_of_random_runs_are_only_appended() {
    for protocol in ["raft", "watercraft", "itchain", "pocket"] {
        for seed in 1..=5 {
            let script = format!(
                "protocol {protocol}\nnodes a b c d\nnetwork latency={seed}0ms jitter=20ms loss=2%\n\
                 at 1s chaos seed={seed} every=700ms for 20s\nrun 30s"
            );
            assert_eq!(instability(&(script.clone(), script)), None);
        }
    }
}

#[test]
fn a_crash_heads_its_table_at_once_the_recovery_another_and_an_idle_cluster_adds_none() {
    for (protocol, victim) in [("raft", "leader"), ("watercraft", "a"), ("itchain", "a"), ("pocket", "b")] {
        let mut lab = live(protocol);
        if protocol == "pocket" {
            act(&mut *lab, "broadcast news at a");
        }
        act(&mut *lab, &format!("crash {victim}"));
        let crash = lab.status();
        assert_eq!(lab.tables().last(), Some(&crash.frame), "{protocol}");
        run_until(&mut *lab, 60_000);
        let (tables, captioned) = (lab.tables(), captions(&mut *lab));
        let labelled: Vec<_> = captioned.iter().filter_map(|it| Some((it, it.highlight.as_ref()?))).collect();
        let [(caption, fault), (_, recovery)] = labelled[..] else { panic!("{protocol}: {labelled:?}") };
        assert!(caption.headline.ends_with(" crashes"), "{caption:?}");
        assert_eq!((&*fault.text, recovery.kind), ("Fault: crash", "recovery"));

        let recovered_ms = (crash.frame..=lab.status().frames).find_map(|frame| {
            lab.seek(frame, None).expect("the branch exists");
            (lab.health(frame)?.status == HealthStatus::Working).then(|| lab.status().time_ms)
        });
        let place = captioned.iter().position(|it| it.highlight.as_ref() == Some(recovery)).expect("it has a table");
        lab.seek(tables[place], None).expect("the branch exists");
        let table_ms = lab.status().time_ms;
        assert!(recovered_ms.is_some_and(|at_ms| (at_ms..=at_ms + 1_000.0).contains(&table_ms)), "{protocol}");
        assert_eq!(recovery.took_ms, Some(table_ms - crash.time_ms), "{protocol}");
        lab.seek(usize::MAX, None).expect("the branch exists");
        run_until(&mut *lab, 300_000);
        assert_eq!(lab.tables(), tables, "{protocol}");
    }
}

#[test]
fn a_fault_that_stops_nothing_has_no_recovery_and_vain_attempts_are_described_once() {
    let mut lab = live("raft");
    act(&mut *lab, "crash follower");
    act(&mut *lab, "write x=1 to leader");
    run_until(&mut *lab, 30_000);
    act(&mut *lab, "partition a | b | c | d | e");
    run_until(&mut *lab, 90_000);
    let tables = lab.tables();
    run_until(&mut *lab, 600_000);
    assert_eq!(lab.tables(), tables);
    let labels: Vec<String> = captions(&mut *lab).into_iter().filter_map(|it| Some(it.highlight?.text)).collect();
    assert_eq!(labels, ["Fault: crash", "Fault: partition"]);
}

#[test]
fn each_request_of_the_user_gets_one_table_without_waiting_for_a_later_step() {
    let mut lab = live("watercraft");
    for value in 1..=12 {
        let before = lab.tables().len();
        act(&mut *lab, &format!("set x {value} at c"));
        let now_ms = lab.status().time_ms as u64;
        run_until(&mut *lab, now_ms + 100);
        assert_eq!(lab.tables().len(), before + 1);
    }
    assert_eq!(captions(&mut *lab).pop().expect("there are tables").columns, ["register"]);
}

#[test]
fn a_branch_keeps_the_tables_before_its_fork_and_a_replay_gets_its_own() {
    let script = |fault: &str| format!("protocol watercraft\nnodes a b c\n{fault}\nat 9s crash b\nrun 15s");
    let mut lab = played(&script("at 3s crash a"));
    let tables = lab.tables();
    let frame = lab.marks(0).iter().find(|mark| mark.kind == "fault").expect("a crashes").frame;
    lab.seek(frame, None).expect("the branch exists");
    act(&mut *lab, "restart a");
    let shared = tables.into_iter().filter(|table| *table <= frame);
    assert_eq!(lab.tables(), shared.chain([frame + 1]).collect::<Vec<_>>());

    lab.seek(frame, Some(0)).expect("the branch exists");
    lab.complete(Job::ReplayWithout { frame }).expect("the frame has a scripted action");
    assert_eq!(captions(&mut *lab), captions(&mut *played(&script(""))));
}

#[test]
fn a_table_that_would_look_like_the_last_one_is_left_out() {
    for protocol in ["raft", "watercraft", "itchain", "pocket"] {
        let mut lab =
            played(&format!("protocol {protocol}\nnodes a b c d\nat 1s chaos seed=3 every=3s for 90s\nrun 99s"));
        for pair in lab.tables().windows(2) {
            let (since, frame) = (pair[0], pair[1]);
            let caption = lab.caption(since, frame);
            let is_action = |kind| ["fault", "repair", "action", "failure", "recovered"].contains(&kind);
            let has_action =
                lab.marks(0).iter().any(|it| (since + 1..=frame).contains(&it.frame) && is_action(it.kind));
            let has_new_status = lab.health(frame).is_some_and(|health| health.since_frame > since);
            lab.seek(frame, None).expect("the branch exists");
            let is_changed = lab.frame(Some(since)).changed > 0;
            assert!(
                is_changed || has_action || caption.has_answer || has_new_status,
                "{protocol}: {}",
                caption.paragraph()
            );
        }
    }
}

#[test]
fn a_plug_in_declares_the_column_of_a_note() {
    let mut lab = played("protocol vr\nnodes a b c\nat 1s write x at a\nrun 2s");
    let commit = captions(&mut *lab).into_iter().find(|it| it.headline == "a commits x").expect("it has a table");
    assert_eq!(commit.columns, ["log"]);
}

#[test]
fn the_table_of_a_rejected_chunk_has_that_chunk_on_the_wire() {
    let (bad, good) = ("e00000000000000002ffff", "000000000000000003616263");
    for writes in [vec![format!("{good}{bad}{good}")], vec![good.to_owned(), bad.to_owned(), good.to_owned()]] {
        let lines: Vec<String> = writes.iter().map(|bytes| format!("at 2s raw {bytes} to b at a")).collect();
        let mut lab = played(&format!("protocol pocket\nnodes a b\nat 1s open b at a\n{}\nrun 3s", lines.join("\n")));
        let place = captions(&mut *lab).iter().position(|it| it.headline.contains("rejects a chunk"));
        lab.seek(lab.tables()[place.expect("it has a table")], None).expect("the branch exists");
        let wire = lab.diagrams().remove(0);
        assert_eq!((&*wire.title, &*wire.note), ("The chunk that b rejects", "11 of 11 bytes"));
    }
}
