//! What WaterCraft, it-chain and the sockets promise around a lost host, a crash or a cut link, with default rules.

use consensus_lab::scenario::{measure, read};
use consensus_lab_api::erased::Erased;
use consensus_lab_engine::lab::frame::properties;
use consensus_lab_engine::scenario::play;

#[track_caller]
fn assert_holds(script: &str) {
    let measured = measure(&read(script).expect("it reads"), 1).expect("the script runs");
    assert!(measured.is_as_declared, "{}\n{script}", measured.message);
}

#[test]
fn a_set_reaches_the_next_host_whenever_and_wherever_it_is_made() {
    for (transport, fault) in [("direct", "cut b"), ("direct", "pause b"), ("sockets", "cut b")] {
        for (node, at_ms) in
            ["c", "d"].into_iter().flat_map(|node| (5_000..9_000).step_by(450).map(move |ms| (node, ms)))
        {
            assert_holds(&format!(
                "protocol watercraft\ntransport {transport}\nnodes b c d\nat 5s {fault}\n\
                 at {at_ms}ms set k 1 at {node}\nat {at_ms}ms set k 2 at {node}\nrun 15s\nexpect register c d is k=2\n\
                 expect not answer set k 1 at {node} is nothing\nexpect answer set k 2 at {node} starts {node}"
            ));
        }
    }
}

#[test]
fn a_lost_set_is_sent_again_and_one_that_never_arrives_has_an_unknown_outcome() {
    let script = |lines: &str| format!("protocol watercraft\nnodes b c d\nat 4s set k 1 at d\nrun 40s\n{lines}");
    assert_holds(&script("at 3s drop next WC_SET d -> b\nexpect register everyone is k=1"));
    assert_holds(&script("at 3s drop every WC_SET d -> b\nexpect answer set k 1 at d is unknown"));
    assert_holds(&script("at 3.9s cut d\nat 15s heal d\nexpect register everyone is k=1"));
}

/// Nodes a, b and c with `k=1`, whose host a loses everything at 4 s. The registers must end up equal.
fn after_host_is_wiped(lines: &str) -> String {
    format!(
        "protocol watercraft\nnodes a b c\nat 3s set k 1 at c\nat 4s wipe a\n{lines}\nrun 30s\n\
         expect host everyone is a\nexpect from 0s property no_lost_key\nexpect property same_register"
    )
}

#[test]
fn the_register_survives_however_and_whenever_an_empty_host_returns() {
    let returns = [
        "restart a",
        "restart a through c",
        "spawn d through c; spawn e through d; restart a through e",
        "crash b; restart b; restart a through b",
        "wipe b; restart b; restart a through b",
    ];
    for transport in ["direct", "sockets"] {
        for actions in returns {
            for at_ms in (4_001..12_000).step_by(1_300) {
                let lines: Vec<String> = actions.split("; ").map(|action| format!("at {at_ms}ms {action}")).collect();
                let script = after_host_is_wiped(&lines.join("\n"));
                assert_holds(&format!("{script}\ntransport {transport}\nexpect register everyone is k=1"));
            }
        }
    }
}

#[test]
fn keys_that_are_lost_on_their_way_to_the_host_are_sent_again() {
    assert_holds(&after_host_is_wiped(
        "at 9s restart a\nat 9s drop next WC_REGISTER b -> a\nat 9s drop next WC_REGISTER c -> a\n\
         expect register everyone is k=1",
    ));
}

#[test]
fn a_new_host_takes_the_register_from_its_second_introduction() {
    assert_holds(
        "protocol watercraft\nnodes a b c\nat 3s set k 1 at c\nat 4s crash a\nat 4s wipe b\n\
         at 4.1s restart b\nat 4.1s restart a\nat 4.3s leave c\nrun 10s\nexpect register a b is k=1",
    );
}

#[test]
fn registers_with_too_many_keys_to_merge_still_converge() {
    let sets: Vec<String> = (1..32).map(|n| format!("at 3s set x{n:02} 1 at a")).collect();
    for (rule, verb) in [("+version_values", "has"), ("-version_values", "lacks")] {
        assert_holds(&after_host_is_wiped(&format!(
            "rules {rule}\n{}\nat 9s restart a\nat 10.5s set z 1 at a\n\
             expect register everyone has k=1 x30=1 z=1\nexpect register everyone {verb} x31=1",
            sets.join("\n")
        )));
    }
}

#[test]
fn a_healed_partition_keeps_the_keys_of_both_sides_and_the_values_of_the_host() {
    assert_holds(
        "protocol watercraft\nnodes b c d e\nat 3s partition b c | d e\nat 12s set k 1 at c\nat 12s set x 1 at c\n\
         at 13s set k 2 at e\nat 13s set y 2 at e\nat 14s merge\nrun 30s\nexpect register everyone is k=1 x=1 y=2",
    );
}

#[test]
fn one_host_says_why_it_is_not_checked_and_is_checked_again_after_the_link_heals() {
    let one_host = |lines: &str| {
        let scenario =
            read(&format!("protocol watercraft\nnodes b c d e\nat 3s cut b - c\n{lines}")).expect("it reads");
        let timeline = play::<Erased>(&scenario, 1).expect("the script runs").timeline;
        let result = properties(timeline.world(), timeline.statuses()).swap_remove(0);
        (result.status, result.words)
    };
    let why = "Not checked: WaterCraft assumes a direct link from the host to every node, and b has none to c.";
    assert_eq!(one_host("rules -redial\nrun 60s"), ("unchecked", why.to_owned()));
    assert_eq!(one_host("at 20s heal b - c\nrun 60s").0, "holds");
}

#[test]
fn a_leader_that_crashes_behind_a_cut_link_is_replaced_once_there_is_a_quorum() {
    let script = "protocol itchain\nnodes A B C D E F G\nspacing 0s\n\
                  at 1.1s cut D\nat 1.5s cut A - C\nat 1.6s pause B\nat 1.7s crash A\n";
    let unaware = read(&format!("{script}rules -check_leader\nrun 60s")).expect("it reads");
    let timeline = play::<Erased>(&unaware, 1).expect("the script runs").timeline;
    let result = properties(timeline.world(), timeline.statuses()).swap_remove(1);
    assert_eq!(result.status, "unchecked");
    assert!(result.words.ends_with("A does not reach C."), "{}", result.words);
    assert_holds(&format!("{script}run 60s\nexpect property same_leader"));
    assert_holds(&format!("{script}at 30s resume B\nat 30s heal D\nrun 90s\nexpect property same_leader"));
}

#[test]
fn same_leader_says_why_it_is_not_checked_and_holds_again_after_the_link_heals() {
    let script = "protocol itchain\nnodes A B C D\nat 1s tx mint alice 100 to A\nat 2s cut A - B\nat 2.06s cut C - D\n";
    let timeline =
        play::<Erased>(&read(&format!("{script}run 90s")).expect("it reads"), 1).expect("the script runs").timeline;
    let result = properties(timeline.world(), timeline.statuses()).swap_remove(1);
    assert_eq!(result.status, "unchecked");
    assert!(result.words.ends_with("C does not reach D."), "{}", result.words);
    assert_holds(&format!("{script}at 60s heal C - D\nrun 90s\nexpect property same_leader"));
}

#[test]
fn a_transaction_counts_as_lost_only_if_its_client_got_an_id() {
    let script = |crash_ms: u32, lines: &str| {
        format!(
            "protocol itchain\nnodes a b c d e f\nat 2s disk latency=330ms at a\nat 3s tx mint x 1 to a\n\
             at {crash_ms}ms crash a\nat 5s restart a\nrun 20s\n{lines}"
        )
    };
    assert_holds(&script(3_100, "expect from 0s property nothing_lost\nexpect world everyone lacks x=1"));
    assert_holds(&script(3_400, "expect from 0s property nothing_lost\nexpect world everyone is x=1"));
    assert_holds(&script(3_400, "rules -durable_pool\nexpect not property nothing_lost"));
}

#[test]
fn a_write_avoids_the_stale_socket_whichever_end_dialled_it() {
    for (first, second) in [("a", "b"), ("b", "a")] {
        for (stays, restarts) in [("a", "b"), ("b", "a")] {
            assert_holds(&format!(
                "protocol pocket\nnodes a b\nrules -dial_at_start\nat 1s send one to {second} at {first}\n\
                 at 2s cut a - b\nat 2.1s crash {restarts}\nat 3s restart {restarts}\nat 3s heal a - b\n\
                 at 5s open {stays} at {restarts}\nat 5.2s send two to {restarts} at {stays}\nrun 6s\n\
                 expect consensus {restarts} has {stays}:two"
            ));
        }
    }
}
