//! WaterCraft's register when changes cross each other, or reach more than one host.

use consensus_lab::node::fingerprint_of;
use consensus_lab::scenario::{measure, read};

const PROMISES: &str = "expect from 0s property no_undone_change\nexpect from 0s property no_lost_key\nexpect property same_register\n\
     expect from 0s property updates_count_once";

fn check(lines: &str) -> Result<(), String> {
    let script = format!("protocol watercraft\n{}\n{PROMISES}", lines.replace("; ", "\n"));
    let measured = measure(&read(&script).expect("it reads"), 1).expect("it runs");
    if measured.is_as_declared { Ok(()) } else { Err(format!("{}\n{script}", measured.message)) }
}

#[track_caller]
fn assert_holds(lines: &str) {
    if let Err(report) = check(lines) {
        panic!("{report}");
    }
}

#[test]
fn a_change_replaces_a_confirmed_value_that_has_not_reached_its_node() {
    for (lines, register) in [
        ("at 3001ms set x 2 at c", "k=1 x=2"),
        ("at 3001ms delete x at c", "k=1"),
        ("at 3001ms set x 2 at c; at 3002ms delete x at c", "k=1"),
        ("at 3001ms delete x at c; at 3002ms set x 2 at c", "k=1 x=2"),
    ] {
        assert_holds(&format!(
            "nodes a b c; at 2s set k 1 at a; at 3s set x 1 at a; {lines}; run 5s; expect register everyone is {register}"
        ));
    }
}

#[test]
fn a_deletion_that_a_former_host_applies_late_spares_a_later_set() {
    assert_holds(
        "nodes a b c d; at 2s set x 0 at a; at 3s pause a; at 3.1s set x new at d; at 3.2s delete x at c; \
         at 10s resume a; run 30s; expect from 9s register b c d is x=new",
    );
}

#[test]
fn a_set_that_is_repeated_to_a_second_live_host_stays_deleted() {
    assert_holds(
        "nodes a b c d; at 3s cut a -> c; at 3s cut a -> d; at 3.1s set x old at d; at 3.2s delete x at b; \
         at 3.3s set x new at c; at 3.4s partition a b | c d; at 15s merge; run 40s; expect register everyone is x=new",
    );
}

#[test]
fn a_host_that_restarts_alone_does_not_reuse_the_ids_of_its_changes() {
    for (fault, rule) in [("crash", "+redial"), ("wipe", "+redial"), ("crash", "-redial")] {
        let restart = |at: u32, key: &str| {
            format!(
                "at {at}0s cut a; at {at}0s {fault} a; at {at}1s restart a; at {at}4s delete k at a; \
                 at {at}5s set {key} 1 at a; at {at}6s heal a; at {at}6s dial b at a"
            )
        };
        assert_holds(&format!(
            "nodes a; rules {rule}; at 2s set x 1 at a; at 3s spawn b through a; {}; {}; run 40s; \
             expect register everyone is x=1 y=1 z=1",
            restart(1, "y"),
            restart(2, "z")
        ));
    }
}

#[test]
fn versions_can_be_switched_while_the_register_is_in_use() {
    assert_holds(
        "nodes a b c; at 3s set x 1 at b; at 4s rule version_values off; at 5s set y 1 at c; \
         at 6s rule version_values on; at 7s delete x at b; run 10s; expect register everyone is y=1",
    );
}

/// Far more changes of each key than the workload makes, and also under `keep-first` and with short ticks.
fn busy_run(seed: u64) -> String {
    const NODES: [&str; 4] = ["a", "b", "c", "d"];
    let mut random = seed + 1;
    let mut below = |limit: usize| {
        random = fingerprint_of(&random);
        (random % limit as u64) as usize
    };
    let params = ["host=smallest", "host=keep-first", "step=200ms patience=75; rules +notice_closed"][below(3)];
    let mut script = format!("nodes a b c d; params {params}; network loss=5%; at 45s network loss=0%; run 90s");
    for start_ms in (3_000..40_000).step_by(8_000) {
        let victim = below(2);
        let (fault, repair) = [("pause", "resume"), ("cut", "heal"), ("crash", "restart")][below(3)];
        let end_ms = start_ms + 1 + below(7_000);
        script += &format!("; at {start_ms}ms {fault} {0}; at {end_ms}ms {repair} {0}", NODES[victim]);
        for at_ms in (start_ms + 1..start_ms + 8_000).step_by(400) {
            let (node, key) = (below(4), below(3));
            let request = if below(3) == 0 { format!("delete k{key}") } else { format!("set k{key} {at_ms}") };
            if node != victim || fault == "cut" || at_ms > end_ms {
                script += &format!("; at {at_ms}ms {request} at {}", NODES[node]);
                script += &format!("; at {at_ms}ms append log{} {at_ms} at {}", at_ms / 4_000, NODES[node]);
            }
        }
    }
    script
}

#[test]
fn no_set_or_deletion_is_undone_under_random_pauses_partitions_and_crashes() {
    (0..30).for_each(|seed| assert_holds(&busy_run(seed)));
    assert!((0..30).any(|seed| check(&format!("{}; at 1s rule version_values off", busy_run(seed))).is_err()));
}

#[test]
fn simultaneous_updates_all_count_while_the_host_leaves_or_returns() {
    for offset_ms in (0..120).step_by(8) {
        for (before, fault) in [("seed 1", "crash a"), ("at 4s crash a", "restart a")] {
            assert_holds(&format!(
                "nodes a b c d; network latency=10ms; at 2s append k x at a; {before}; at {}ms {fault}; \
                 at 12060ms append k x at b; at 12060ms append k x at c; at 12060ms append k x at d; run 30s; \
                 expect register b c d is k=x+x+x+x",
                12_061 + offset_ms
            ));
        }
    }
}

#[test]
fn a_new_host_first_learns_the_updates_that_only_a_member_has() {
    assert_holds(
        "nodes a b c d; at 2s append k w at a; at 5s cut a -> b; at 5s cut a -> d; at 5.1s append k x at d; \
         at 5.3s crash a; at 5.4s append k y at b; run 30s; expect register b c d is k=w+x+y",
    );
}

#[test]
fn equal_changes_after_equal_restarts_have_different_ids() {
    for settings in ["transport sockets; rules", "rules -redial"] {
        let lines = format!(
            "nodes a b; at 2s cut a - b; at 3s crash b; at 4s restart b; at 8s set x 1 at b; at 9s merge; \
             at 9s dial a at b; at 25s delete x at a; at 26s cut a - b; at 27s crash b; at 28s restart b; \
             at 32s set x 1 at b; at 33s merge; at 33s dial a at b; run 50s; {settings}"
        );
        assert_holds(&format!("{lines} +count_starts; expect register everyone is x=1"));
        assert!(check(&format!("{lines} -count_starts")).is_err(), "{settings}");
    }
}

#[test]
fn under_keep_first_the_parts_of_a_network_reunite() {
    for faults in [
        "nodes a b c d; at 3s partition a b | c d; at 20s heal b - c; at 45s heal a - c; at 70s heal a - d; \
         at 95s merge",
        // The two hosts yield to each other, and one then has to notice that c is gone.
        "nodes y j c; network latency=4ms; at 23s isolate j; at 53s partition j y | c; at 63s leave c",
    ] {
        let lines = format!(
            "params host=keep-first; {faults}; run 150s; expect property one_host; expect property full_tables"
        );
        assert_holds(&lines);
        assert!(check(&format!("{lines}; rules -reunite_hosts")).is_err(), "{faults}");
    }
}
