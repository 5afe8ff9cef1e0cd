//! The searches find copies of VR whose replicas agree, but whose clients are misled, and busy runs are decided.

use std::fs;

use super::plugins::{assert_passes, with_plugin};
use super::{call_with, out};

/// Runs a command on VR with one edit. It has to succeed.
#[track_caller]
fn on_mutant(test: &str, (old, new): (&str, &str), args: &str, script: &str) -> String {
    let code = fs::read_to_string("src/plugin/protocols/vr.js").expect("the plug-in exists");
    assert_eq!(code.matches(old).count(), 1, "{old}");
    let output = with_plugin(test, code.replace(old, new), &Vec::from_iter(args.split(' ')), script);
    assert_passes(&output);
    out(&output)
}

#[track_caller]
fn assert_found(test: &str, edit: (&str, &str), property: &str) {
    let text = on_mutant(test, edit, &format!("find --protocol vr --threads 1 --property {property}"), "");
    assert!(text.starts_with(&format!("# {property} is violated")), "{text}");
}

const APPEND: &str = "s.log.push(value);\n  const op";

#[test]
fn a_write_that_is_executed_twice_is_found() {
    assert_found("vr-twice", (APPEND, "s.log.push(value, value); const op"), "validity");
}

#[test]
fn a_read_of_the_first_write_instead_of_the_last_is_found() {
    assert_found("vr-first-write", ("earlier.findLast(", "earlier.find("), "linearizable");
}

#[test]
fn a_read_that_bypasses_the_log_is_found() {
    let local = "s.role === 'primary' \
                 ? ctx.reply(request, opsAfter(s, 0)[s.commit - 1] ?? 'nothing') : ctx.reply(request, 'no', 'failed')";
    assert_found("vr-local-read", ("submit(ctx, s, READ, request)", local), "linearizable");
}

#[test]
fn a_refused_write_that_survives_the_view_change_is_found() {
    assert_found("vr-refused", ("has changed', 'unknown'", "has changed', 'failed'"), "validity");
}

#[test]
fn each_of_two_equal_writes_needs_its_own_commit() {
    let script = "protocol vr\nnodes a b c\nat 1s write x at a\nat 2s write x at a\nrun 3s\n\
                  expect property acknowledgement\nexpect property validity\n";
    assert_passes(&call_with(&["run", "-"], script));
    let edit = format!("if (s.log.includes(value)) return ctx.reply(request); {APPEND}");
    on_mutant("vr-equal", (APPEND, &edit), "run -", &format!("{script}verdict broken\n"));
}

#[test]
fn a_burst_of_writes_with_a_read_is_decided() {
    for count in [8, 150] {
        let writes: String = (1..=count).map(|value| format!("at 5s write x={value} at a\n")).collect();
        for (protocol, rest) in [
            ("raft", "at 500ms force no_leader at a\nat 5s read x at b\nexpect property linearizability"),
            ("vr", "at 5s read at a\nexpect property linearizable"),
        ] {
            let script = format!("protocol {protocol}\nnodes a b c\n{writes}{rest}\nrun 10s\nverdict holds\n");
            assert_passes(&call_with(&["run", "-"], &script));
        }
    }
}

#[test]
fn a_stale_read_after_a_burst_of_writes_is_a_violation() {
    let writes =
        |at: &str, node: &str| String::from_iter((0..50).map(|n| format!("at {at} write x={node}{n} to {node}\n")));
    let script = format!(
        "protocol raft\nnodes a b c\nrules -read_index -leader_stickiness\nat 500ms force no_leader at a\n{}\
         at 2s isolate a\nat 2s force no_leader at b\n{}at 4s read x at a\nrun 5s\n\
         expect property linearizability\nverdict broken, fixed by read_index\n",
        writes("1s", "a"),
        writes("3s", "b"),
    );
    assert_passes(&call_with(&["run", "-"], &script));
}
