//! Pocket's broadcasts reach nodes that join or return, within the bounds that its chapter states.

use consensus_lab::scenario::{measure, read};

#[track_caller]
fn assert_ends(lines: &str, should_hold: bool) {
    let script = format!("protocol pocket; spacing 0s; {lines}").replace("; ", "\n");
    let measured = measure(&read(&script).expect("it reads"), 1).expect("it runs");
    assert_eq!(measured.is_as_declared, should_hold, "{}\n{script}", measured.message);
}

/// The expectations hold, and fail without the rule.
#[track_caller]
fn assert_needs(rule: &str, lines: &str) {
    assert_ends(lines, true);
    assert_ends(&format!("{lines}; rules -{rule}"), false);
}

#[test]
fn newcomers_hear_each_other_after_the_founder_has_left_and_all_have_restarted() {
    assert_needs(
        "join_ring",
        "nodes a; at 1s spawn b through a; at 2s spawn c through a; at 3s leave a; at 4s crash b; at 4s crash c; \
         at 5s restart b; at 5s restart c; at 6s broadcast one at b; at 9s broadcast two at c; run 10s; \
         expect at 7s consensus c is b:one; expect consensus b is c:two",
    );
}

#[test]
fn one_socket_joins_two_networks_for_good() {
    let networks = "nodes a b c | x y z; at 9s broadcast news at b; run 60s; expect property all_hear";
    assert_ends(&format!("{networks}; expect consensus x y z is nothing"), true);
    assert_needs(
        "join_ring",
        &format!("{networks}; at 1s open x at a; at 5s leave a; at 5s leave x; expect consensus c y z is b:news"),
    );
}

#[test]
fn a_restarted_node_gets_only_what_it_has_missed_even_if_all_others_have_restarted() {
    assert_needs(
        "offer_missed",
        "nodes a b c; at 1s broadcast one at a; at 3s crash c; at 4s broadcast two at a; at 6s crash a; \
         at 6s crash b; at 7s restart a; at 7s restart b; at 20s restart c; run 21s; \
         expect consensus c is a:two; expect consensus a b is nothing",
    );
}

#[test]
fn others_take_over_from_neighbours_that_crash() {
    for crashed_ms in (1_500..9_000).step_by(500) {
        assert_needs(
            "offer_missed",
            &format!(
                "nodes a b c d e f g h; at 100ms isolate e; at 1s broadcast news at a; at {crashed_ms}ms crash d; \
                 at {crashed_ms}ms crash f; at 300s merge; run 315s; expect consensus e is a:news"
            ),
        );
    }
}

#[test]
fn the_latest_256_broadcasts_are_caught_up_on() {
    for (count, should_arrive) in [(256, true), (257, false)] {
        let lines = format!(
            "nodes a b; at 100ms cut a - b; at 1s every 1ms broadcast news at a for {count}ms; at 5s merge; run 60s; \
             expect property all_hear"
        );
        assert_ends(&lines, should_arrive);
    }
}

#[test]
fn a_silent_node_is_asked_for_an_hour_and_again_when_it_reconnects_or_there_is_news() {
    let outage = "nodes a b; at 100ms cut a - b; at 1s broadcast one at a; expect consensus b has a:one";
    assert_needs("offer_missed", &format!("{outage}; at 3590s merge; run 3604s"));
    assert_ends(&format!("{outage}; at 3700s merge; run 3800s"), false);
    for line in ["open a at b", "broadcast two at a"] {
        assert_needs("offer_missed", &format!("{outage}; at 3700s merge; at 3701s {line}; run 3705s"));
    }
}

#[test]
fn a_healthy_cluster_exchanges_no_summaries() {
    assert_ends(
        "nodes a b c d e f g h; at 1s every 1s broadcast news at c for 5s; run 60s; expect handed a is 5; \
         expect count CATCH_UP any -> any is 0",
        true,
    );
}
