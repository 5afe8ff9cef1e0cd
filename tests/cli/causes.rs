//! The causes that a plug-in's explanations and captions state: the true ones, and no others.

use super::plugins::{toy, with_plugin};
use super::{call, out};

/// `a` sends each of `messages` once, and `b` has to get `Job`. `Note` does not matter.
fn courier(messages: &str, receive: &str) -> String {
    format!(
        "export default {{
          name: 'toy', init: () => ({{ jobs: 0 }}),
          requests: {{ note: (ctx) => ctx.send('b', 'Note'), job(ctx, s) {{ s.jobs = 1; {messages} }} }},
          on: {{ Note() {{}}, Job(ctx, s) {{ {receive} }}, Go(ctx, s) {{ if (s.isReady) s.jobs = 1; }} }},
          liveness: {{ agree: (states) => states.every((s) => s.jobs === states[0].jobs) }},
        }};"
    )
}

/// What `run` prints, on one line.
fn printed(test: &str, code: &str, args: &[&str], lines: &str) -> String {
    let script = format!("protocol toy\nnodes a b c\nseed 1\n{lines}\nrun 40s\n");
    Vec::from_iter(out(&with_plugin(test, code, &[args, &["-"]].concat(), &script)).split_whitespace()).join(" ")
}

#[test]
fn a_lost_message_is_blamed_only_if_its_arrival_prevents_the_failure() {
    let one = courier("ctx.broadcast('Job')", "s.jobs = 1");
    let two = courier("ctx.broadcast('Job'); ctx.broadcast('Go')", "s.isReady = true");
    for (fault, repair) in [("cut a -> b", "merge"), ("isolate b", "merge"), ("partition a c | b", "merge")] {
        let lines = format!("at 1s {fault}\nat 2s note at a\nat 3s job at a\nat 4s {repair}\nexpect property agree");
        let text = printed("one-loss", &one, &["run"], &lines);
        assert!(
            text.contains("The Job to b is never sent again. If it arrives, this failure does not happen."),
            "{text}"
        );
        assert!(!text.contains("The Note to b is never"), "{text}");
        let text = printed("two-losses", &two, &["run"], &lines);
        assert!(text.contains("How it happened") && !text.contains("never sent again"), "{text}");
    }
    let lines = "at 1s drop every Job a -> b\nat 3s job at a\nat 4s pass every Job a -> b\nexpect property agree";
    assert!(printed("trapped", &one, &["run"], lines).contains("The Job to b is never sent again"));
}

#[test]
fn a_message_that_is_cut_off_in_flight_is_blamed_too() {
    let code = courier("ctx.broadcast('Job')", "s.jobs = 1");
    let lines = "network latency=100ms\nat 3s job at a\nat 3.05s cut a -> b\nat 4s merge\nexpect property agree";
    assert!(printed("in-flight", &code, &["run"], lines).contains("The Job to b is never sent again"));
}

#[test]
fn a_restart_is_blamed_if_the_run_holds_without_its_crash() {
    let code = courier("ctx.broadcast('Job')", "s.jobs = 1");
    let text =
        printed("forgets", &code, &["run"], "at 1s job at a\nat 2s crash b\nat 3s restart b\nexpect property agree");
    assert!(text.contains("Without the crash, this failure does not happen."), "{text}");
}

/// `b` and `c` send heartbeats to `a`, which gives up on `b` once the timer `check` finds it silent.
fn watcher(on_beat: &str, on_check: &str) -> String {
    format!(
        "export default {{
          name: 'toy', timing: {{ clock: true }},
          init(ctx) {{ ctx.setTimer(ctx.me === 'a' ? 'check' : 'beat', 1500); return {{ heard: 0, isAlone: false }}; }},
          timers: {{
            beat(ctx) {{ ctx.setTimer('beat', 1000); ctx.send('a', 'Beat'); }},
            check(ctx, s) {{ {on_check}; if (ctx.now - s.heard > 2500 && !s.isAlone) {{ s.isAlone = true; ctx.note('gives up on b'); }} }},
          }},
          on: {{ Beat(ctx, s, _, from) {{ if (from === 'b') {{ s.heard = ctx.now; {on_beat} }} }} }},
          view: (s) => ({{ alone: s.isAlone }}),
        }};"
    )
}

#[test]
fn a_timeout_is_put_down_only_to_the_peer_that_its_timer_watches() {
    let tables = |code: &str, lines: &str| printed("watcher", code, &["run", "--tables"], lines);
    let ticking = watcher("", "ctx.setTimer('check', 1000)");
    let text = tables(&ticking, "at 6s isolate a");
    assert!(text.contains("gives up on b") && !text.contains("cut off from c, so"), "{text}");

    let watching = watcher("ctx.setTimer('check', 3000)", "");
    for (lines, cause) in [
        ("at 6s isolate a", "a is cut off from b, so it times out"),
        ("at 6s crash b", "b is down, so a times out"),
        ("at 6s cut b -> a\nat 8s crash b", "a is cut off from b, so it times out"),
    ] {
        let text = tables(&watching, lines);
        assert!(text.contains(cause), "{lines}: {text}");
    }
    let text = tables(&watching, "at 6s drop every Beat b -> a\nat 8s crash b");
    assert!(text.contains("gives up on b") && !text.contains("b is down, so"), "{text}");
}

#[test]
fn a_node_that_has_answered_waits_for_the_one_that_has_asked() {
    let text = out(&call(&["run", "--tables", "tests/scenarios/2pc/p-takes-over.txt"]));
    assert!(text.contains("a is down, so b times out"), "{text}");
}

#[test]
fn settings_are_called_needed_only_if_each_of_them_is() {
    let printed_for = |condition: &str| {
        let fields = "params: { x: 0, y: 0, z: 0 }, invariants: { zero: (all) => all.every((s) => s.n === 0) }";
        let code = toy("", &format!("const {{ x, y }} = ctx.params; if ({condition}) s.n = 1"), fields);
        printed("settings", &code, &["run"], "params x=1 y=1 z=1\nat 1s poke at a\nexpect property zero")
    };
    for (condition, start, end) in [
        ("x && y", "This run also needs x=1", "With the default of any one, it"),
        ("x || y", "This run also has x=1", "With all of those defaults, it"),
    ] {
        let text = printed_for(condition);
        assert!(text.contains(start) && text.contains("and y=1") && text.contains(end), "{text}");
        assert!(!text.contains("z=1 ("), "{text}");
    }
}
