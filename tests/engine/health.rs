//! What the lab says about a cluster's health, and the tables that show it. `health_experiment` tests whether it is true.

use consensus_lab::lab::Lab;
use consensus_lab_api::view::HealthStatus::{Recovering, Split, Unavailable, Working};
use consensus_lab_engine::lab::Health;

use crate::captions::played;
use crate::tables::{act, captions, live, run_until};

fn now(lab: &mut dyn Lab) -> Health {
    let frame = lab.status().frame;
    lab.health(frame).expect("the protocol assesses its cluster")
}

fn labels(lab: &mut dyn Lab) -> Vec<String> {
    captions(lab).into_iter().filter_map(|it| Some(it.highlight?.text)).collect()
}

fn after(protocol: &str, lines: &[&str]) -> Box<dyn Lab> {
    let mut lab = live(protocol);
    lines.iter().for_each(|line| act(&mut *lab, line));
    run_until(&mut *lab, 40_000);
    lab
}

#[test]
fn a_lost_majority_is_explained_and_a_branch_has_its_own_health() {
    let mut lab = after("raft", &["crash b", "crash c", "crash e"]);
    let health = now(&mut *lab);
    assert_eq!((health.status, &*health.headline), (Unavailable, "No leader can be elected"));
    assert_eq!(health.text, "A majority is 3, and only a and d are running. Restart b to go on.");
    assert!(lab.tables().contains(&health.since_frame));

    lab.seek(health.since_frame - 1, None).expect("the branch exists");
    act(&mut *lab, "restart b");
    run_until(&mut *lab, 60_000);
    assert_eq!(now(&mut *lab).status, Working);
    lab.seek(usize::MAX, Some(0)).expect("the branch exists");
    assert_eq!(now(&mut *lab), health);
}

#[test]
fn following_the_remedies_leads_to_a_recovery() {
    for protocol in ["raft", "raft\ntransport sockets", "watercraft", "itchain", "pocket", "paxos", "2pc", "vr"] {
        let faults = ["partition a b | c d | e", "crash a", "pause b", "pause c", "pause d", "crash e"];
        let mut lab = after(protocol, &faults);
        assert_eq!(now(&mut *lab).headline, "No node is running", "{protocol}");
        for _ in faults {
            let Some(remedy) = now(&mut *lab).remedy else { break };
            lab.enqueue(&remedy.line, Some(40_000)).expect("the remedy is possible");
            run_until(&mut *lab, 40_000);
        }
        run_until(&mut *lab, 120_000);
        assert_eq!(now(&mut *lab).status, Working, "{protocol}");
        let labels = labels(&mut *lab);
        assert!(labels.last().is_some_and(|it| it.starts_with("Recovered in")), "{protocol}: {labels:?}");
    }
}

#[test]
fn a_restart_that_cannot_help_is_not_advised() {
    let health = now(&mut *after("vr", &["crash a", "crash b", "crash c"]));
    assert_eq!((health.status, health.remedy), (Unavailable, None));
}

#[test]
fn the_advice_does_not_end_in_a_split_that_it_could_avoid() {
    let health = now(&mut *after("pocket", &["partition a | b c d e", "pause a", "crash b", "crash c", "crash d"]));
    assert_eq!(health.text, "Only e is running. Heal the network and resume a to go on.");
}

#[test]
fn two_hosts_are_a_split_and_no_recovery() {
    let mut lab = after("watercraft", &["partition a b | c d e"]);
    let health = now(&mut *lab);
    assert_eq!((health.status, &*health.headline), (Split, "a and c each host a group"));
    assert_eq!(labels(&mut *lab), ["Fault: partition"]);
    act(&mut *lab, &health.remedy.expect("healing helps").line);
    assert_eq!(now(&mut *lab).status, Recovering);
    run_until(&mut *lab, 120_000);
    assert!(labels(&mut *lab)[1].starts_with("Recovered in"));
}

#[test]
fn a_split_that_ends_by_a_crash_is_no_recovery() {
    let mut lab = after("pocket", &["partition a | b c d e"]);
    act(&mut *lab, "broadcast news at b");
    act(&mut *lab, "crash a");
    run_until(&mut *lab, 90_000);
    assert_eq!(now(&mut *lab).text, "b, c, d and e can reach each other, and carry on without a.");
    assert_eq!(labels(&mut *lab), ["Fault: partition", "Fault: crash"]);
}

#[test]
fn a_recovery_says_whether_data_was_lost() {
    for (protocol, request, is_wiped, is_lost) in [
        ("watercraft", "set x 1", false, true),
        ("watercraft", "send hello", false, false),
        ("raft", "write x=1", false, false),
        ("raft", "write x=1", true, true),
        ("itchain", "tx mint x 1", false, false),
        ("itchain", "tx mint x 1", true, true),
    ] {
        let each = |action: &str| ["a", "b", "c", "d"].map(|node| format!("at {action} {node}\n")).concat();
        let restarts = each("32s restart").replace("\n", " through a\n").replace("a through a", "a");
        let faults = each("30s crash") + &if is_wiped { each("31s wipe") } else { String::new() } + &restarts;
        let mut lab = played(&format!("protocol {protocol}\nnodes a b c d\nat 20s {request} at a\n{faults}run 90s"));
        let health = now(&mut *lab);
        assert_eq!((health.status, health.text.contains("is lost")), (Working, is_lost), "{protocol}: {health:?}");
        let labels = labels(&mut *lab);
        let is_unharmed = labels.iter().any(|it| it.starts_with("Recovered") && !it.ends_with("data lost"));
        assert_eq!(is_unharmed, !is_lost, "{protocol}: {labels:?}");
    }
}

#[test]
fn a_founder_that_never_starts_counts_as_missing() {
    for (nodes, status) in [("a b (c)", Working), ("a (b) (c)", Unavailable)] {
        assert_eq!(now(&mut *played(&format!("protocol raft\nnodes {nodes}\nrun 20s"))).status, status);
    }
}

#[test]
fn a_recovery_that_a_missing_rule_prevents_becomes_overdue() {
    let script = "protocol watercraft\nnodes a b\nrules -redial\nat 5s isolate a\nat 20s merge\nrun 5min";
    assert_eq!(now(&mut *played(script)).headline, "The recovery is overdue");
}

#[test]
fn loss_is_named_while_it_lasts() {
    for (fault, sentence) in [
        ("network loss=5%", "The network loses 5% of all messages."),
        ("link a -> b loss=30%", "The link from a to b loses 30% of its messages."),
        ("link a - b loss=30%", "Some links lose up to 30% of their messages."),
    ] {
        let mut lab = after("raft", &[fault]);
        let health = now(&mut *lab);
        assert_eq!((health.status, health.label), (Working, "Working, with loss"), "{fault}");
        assert!(health.text.ends_with(sentence), "{}", health.text);
        act(&mut *lab, &fault.replace("30%", "0%").replace("5%", "0%"));
        assert_eq!(now(&mut *lab).label, "Working", "{fault}");
    }
}

#[test]
fn nothing_is_promised_while_every_message_of_a_kind_is_dropped_or_delayed() {
    for (protocol, fault, sentence) in [
        ("raft", "drop every AppendEntries any -> any", "The network drops every AppendEntries."),
        ("raft", "delay every AppendEntries any -> b by 60s", "The network delays every AppendEntries to b."),
        ("itchain", "drop every Propose any -> any", "The network drops every Propose."),
        ("paxos", "drop every Accept a -> b", "The network drops every Accept from a to b."),
    ] {
        let mut lab = live(protocol);
        act(&mut *lab, fault);
        let first = lab.status().frame;
        run_until(&mut *lab, 60_000);
        for frame in first..=lab.status().frame {
            let health = lab.health(frame).expect("it is assessed");
            assert_eq!((health.label, &*health.text), ("Uncertain", sentence), "{fault}");
        }
        assert!(labels(&mut *lab).iter().all(|label| !label.starts_with("Recovered")), "{fault}");
        let kind = fault.split(' ').nth(2).expect("the fault has a kind");
        act(&mut *lab, &format!("pass every {kind} any -> any"));
        run_until(&mut *lab, 200_000);
        assert_eq!(now(&mut *lab).label, "Working", "{fault}");
    }
    assert_eq!(now(&mut *after("raft", &["duplicate every AppendEntries any -> any"])).label, "Working");
    let health = now(&mut *after("raft", &["crash a", "crash b", "crash c", "drop every RequestVote any -> any"]));
    let advice = "The network drops every RequestVote. Restart a and let those messages pass to go on.";
    assert!(health.label == "Unavailable" && health.text.ends_with(advice), "{health:?}");
}

#[test]
fn a_node_that_has_left_is_named_and_asked_back_only_if_it_is_needed() {
    let health = now(&mut *after("raft", &["leave a", "leave b", "leave c"]));
    assert_eq!(health.text, "A majority is 3, and only d and e are running. a, b and c have left. Restart a to go on.");
    let health = now(&mut *after("raft", &["leave a", "leave b", "crash c"]));
    assert!(health.text.ends_with("a and b have left. Restart c to go on."), "{}", health.text);
}

#[test]
fn a_cluster_that_violates_an_invariant_is_never_plainly_working() {
    let mut lab = played(include_str!("../scenarios/itchain/i-27-equivocation.txt"));
    let failure = lab.main_failure().expect("the chain forks");
    assert_eq!(lab.health(failure - 1).map(|health| health.label), Some("Working"));
    for health in [lab.health(failure).expect("it is assessed"), now(&mut *lab)] {
        assert_eq!((health.status, health.label), (Working, "Unsafe"));
        assert_eq!(health.headline, "“Block agreement” is violated");
    }
}

#[test]
fn the_headline_of_an_outage_does_not_deny_a_leader_that_the_table_shows() {
    let paper = "raft\nrules -pre_vote -check_quorum -leader_stickiness\nat 0s force no_leader at a";
    for faults in [&["partition a b c | d e", "pause b"][..], &["crash b", "crash c", "pause a"]] {
        let health = now(&mut *after(paper, faults));
        assert_eq!((health.status, &*health.headline), (Unavailable, "No write can commit"), "{faults:?}");
    }
}

#[test]
fn a_group_has_not_recovered_while_a_peer_has_old_values() {
    for sets in ["at 20s set x 1 at a\nat 20s set x 2 at c", "at 20s set x 1 at a", "at 20s set x 2 at c"] {
        for latency_ms in [20, 300] {
            let mut lab = played(&format!(
                "protocol watercraft\nnodes a b c d\nspacing 0ms\nnetwork latency={latency_ms}ms\n\
                 at 5s partition a b | c d\n{sets}\nat 25s merge\nrun 70s"
            ));
            let health = now(&mut *lab);
            assert_eq!(health.status, Working);
            let column = lab.setup().columns.iter().position(|it| it.id == "register").expect("it has a register");
            lab.seek(health.since_frame, None).expect("the branch exists");
            let registers = Vec::from_iter(lab.frame(None).rows.into_iter().map(|row| row.cells[column].text.clone()));
            assert!(registers.iter().all(|it| *it == registers[0]), "{sets}, {latency_ms} ms: {registers:?}");
        }
    }
}

#[test]
fn a_large_cluster_recovers_too() {
    let names: Vec<String> = (10..50).map(|number| format!("n{number}")).collect();
    let mut lab = played(&format!("protocol raft\nnodes {}\nat 20s crash leader\nrun 40s", names.join(" ")));
    assert!(labels(&mut *lab)[1].starts_with("Recovered in"));
}

#[test]
fn a_stale_leader_and_a_starved_candidate_are_named() {
    let paper = "raft\nrules -pre_vote -check_quorum -leader_stickiness";
    let stale = now(&mut *after(paper, &["isolate leader"]));
    assert!(stale.text.ends_with("still acts as leader, but can commit nothing."), "{}", stale.text);

    let script = format!("protocol {paper}\nnodes a b c d\nspacing 0ms\nat 0ms cut a - c\nat 0ms crash d\nrun 1s\n");
    let starved = now(&mut *played(&script));
    assert_eq!((starved.status, &*starved.headline), (Recovering, "The election can take very long"));
    assert!(starved.text.starts_with("Only b can win"), "{}", starved.text);
}
