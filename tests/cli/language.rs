//! Lines of a script that work alike for every protocol.

use super::{call_with, errors, out};

/// Plays lines that are separated by semicolons, requires that they hold, and returns the warnings.
#[track_caller]
fn holds(lines: &str) -> String {
    let output = call_with(&["run", "-"], &format!("{}\nverdict holds\n", lines.replace("; ", "\n")));
    assert_eq!(output.status.code(), Some(0), "{lines}: {}{}", out(&output), errors(&output));
    out(&output).lines().filter(|line| line.starts_with("warning")).collect()
}

#[test]
fn a_timed_line_takes_several_settings() {
    let head = "protocol paxos; nodes a b c; at 1s network latency=200ms jitter=0ms; at 2s propose x at a; run 4s";
    holds(&format!("{head}; expect at 2.7s not chosen a is x; expect at 2.9s chosen a is x"));
    let head = "protocol vr; nodes a b c; at 1s param heartbeat=1min timeout=5min; at 3s crash a; run 20s";
    holds(&format!("{head}; expect view b c is 0"));
}

#[test]
fn an_hour_is_a_time() {
    holds("protocol paxos; nodes a b c; at 1h propose x at a; run 61min; expect chosen everyone is x");
}

#[test]
fn any_value_of_the_role_column_is_a_target() {
    let head = "protocol 2pc; nodes a b c; at 1s crash coordinator; at 2s commit at b; run 3s";
    holds(&format!("{head}; expect not status b is committed"));
}

#[test]
fn a_stranger_takes_no_part_where_the_members_are_fixed() {
    for (protocol, request, expectation) in [
        ("vr", "write x at a", "view a b c is 0"),
        ("paxos", "propose x at a", "chosen a b c is x"),
        ("2pc", "commit at a", "status a b c is committed"),
    ] {
        let head = format!("protocol {protocol}; nodes a b c; at 1s spawn d; at 9s {request}; run 10s");
        assert!(holds(&format!("{head}; expect {expectation}")).contains("d will take no part"), "{protocol}");
    }
}

#[test]
fn a_network_that_is_too_slow_for_a_plugin_is_warned_of() {
    for (protocol, warning) in [("paxos", "No ballot"), ("2pc", "Every transaction"), ("vr", "A view change")] {
        let script = |rules| {
            format!(
                "protocol {protocol}; nodes a b c; network latency=1200ms; rules {rules}; run 1s; expect property plugin_runs"
            )
        };
        assert!(holds(&script("-grow_waits")).contains(warning), "{protocol}");
        assert_eq!(holds(&script("default")), "", "{protocol}");
    }
}

#[test]
fn a_value_unlike_any_that_the_run_shows_is_refused() {
    let raft = "protocol raft; nodes a b c; at 10s write x=1 to a; at 12s read x at a; run 20s";
    let commit = "protocol 2pc; nodes a b c; at 3s commit at a; run 5s";
    let register = "protocol watercraft; nodes a b; at 3s set k dark red at a; run 5s";
    for (script, wrong, meant) in [
        (
            raft,
            &[
                "log nobody has x",
                "log a lacks x:1",
                "log nobody has x = 1",
                "store nobody is x==1",
                "store nobody is {x=1}",
                "not answer read x at a is x=1",
                "not answer read x at a is 1 again",
            ][..],
            &["log a lacks x=2", "store nobody is x=1 y=2", "store a lacks y=off", "not answer read x at a is 2"][..],
        ),
        (
            commit,
            &["status nobody is comitted", "status nobody is committed yet", "status nobody is committed!"],
            &["status nobody is aborted"],
        ),
        (register, &["register nobody has k"], &["at 2s register nobody is k=dark red"]),
    ] {
        let with = |claims: &[&str]| format!("{script}; expect {}", claims.join("; expect "));
        let output = call_with(&["run", "-"], &with(wrong).replace("; ", "\n"));
        assert_eq!(
            (output.status.code(), out(&output).matches("# always").count()),
            (Some(2), wrong.len()),
            "{wrong:?}"
        );
        assert_eq!(holds(&with(meant)), "");
    }
}
