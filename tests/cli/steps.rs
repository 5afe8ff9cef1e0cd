//! The steps that a failure needs. They are shown in place of the chain unless a rule prevents it.

use serde_json::{Value, json};

use super::out;
use super::plugins::with_plugin;

/// A lock server, the first node, that forgets the holder in a crash. All nodes gossip, to no effect.
const LOCK: &str = "export default {
  name: 'toy',
  init(ctx) { ctx.setTimer('gossip', 100, 200); return { holder: null, holds: false, heard: 0 }; },
  timers: { gossip(ctx) { ctx.broadcast('Hello'); ctx.setTimer('gossip', 100, 200); } },
  requests: {
    lock: (ctx) => ctx.send(ctx.nodes[0], 'Ask'),
    unlock(ctx, s) { s.holds = false; ctx.send(ctx.nodes[0], 'Free'); },
  },
  on: {
    Hello(ctx, s) { s.heard += 1; },
    Ask(ctx, s, _, from) { if (s.holder === null) ctx.send(from, 'Grant', { by: ctx.me }); s.holder ??= from; },
    Grant(ctx, s) { s.holds = true; },
    Free(ctx, s) { s.holder = null; },
  },
  invariants: { one_holder: (states) => states.filter((s) => s.holds).length < 2 },
};";
const FORGOTTEN: &str = "nodes a b c\nat 200ms lock at c\nat 500ms unlock at c\nat 1s lock at b\nat 1.2s crash c\n\
    at 1.3s restart c\nat 2s crash a\nat 2.1s restart a\nat 3s lock at c\nrun 4s";

fn output(test: &str, code: &str, args: &[&str], script: &str) -> String {
    out(&with_plugin(&format!("steps-{test}"), code, &[args, &["-"]].concat(), &format!("protocol toy\n{script}\n")))
}

fn explain(test: &str, code: &str, script: &str) -> Value {
    let text = output(test, code, &["run", "--json"], script);
    let report: Value = serde_json::from_str(text.lines().next().unwrap_or_default()).expect("it is JSON");
    assert!(report["explanation"]["steps"].is_array(), "{text}");
    report["explanation"].clone()
}

fn inputs(explanation: &Value) -> Vec<&str> {
    explanation["steps"].as_array().into_iter().flatten().filter_map(|step| step["input"]["text"].as_str()).collect()
}

#[test]
fn a_timed_run_loses_its_gossip_its_spare_faults_and_a_whole_earlier_round() {
    let explanation = explain("timed", LOCK, &format!("network jitter=20ms duplication=5%\n{FORGOTTEN}"));
    let expected =
        "Request lock, Ask from b, Grant from a, a crashes, a restarts, Request lock, Ask from c, Grant from a";
    assert_eq!((&*inputs(&explanation).join(", "), &explanation["stepsKind"]), (expected, &json!("needed")));
    let steps = &explanation["steps"];
    assert_eq!(steps[2]["input"]["sentFrame"], steps[1]["frame"]);
    assert!(steps[2]["changes"][0]["isViolating"] == true && steps[7]["changes"][0]["isViolating"] == true);
}

#[test]
fn the_terminal_prints_the_rows_and_a_figure_has_their_cards() {
    let text = output("text", LOCK, &["run", "--explain"], FORGOTTEN);
    for part in [
        "The property reads “Holds”, which is true at b and c. The failure needs these 8 steps.",
        "b: Grant from a (by: a), sent in step ",
        "Holds: false → true ✗",
        "Holder: b → –",
        "Lines: handler 12 · write 12",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
    let figure = output("figure", LOCK, &["render", "--view", "over-time", "--as", "markdown"], FORGOTTEN);
    assert_eq!(figure.matches("\n*frame ").count(), 8, "{figure}");
    assert!(figure.contains("| ✗ true |") && !figure.contains("Lines:"), "{figure}");
}

#[test]
fn over_sockets_a_row_has_the_message_and_not_its_bytes() {
    let script = "transport sockets\nnodes a b\nat 100ms lock at b\nrun 1s\nexpect from 100ms holds b is false";
    let text = output("sockets", LOCK, &["run"], script);
    assert!(text.contains("b: Grant from a (by: a), sent") && !text.contains("Bytes"), "{text}");
}

#[test]
fn an_ordered_link_delivers_the_earlier_message_first() {
    let code = "export default {
      name: 'toy', init: () => ({ done: false }),
      requests: { go(ctx) { ctx.send('b', 'First'); ctx.send('b', 'Second'); } },
      on: { First() {}, Second(ctx, s) { s.done = true; } },
      invariants: { never: (states) => !states.some((s) => s.done) },
    };";
    let script = "nodes a b\nat 1s go at a\nrun 2s";
    assert_eq!(inputs(&explain("unordered", code, script)), ["Request go", "Second from a"]);
    let ordered = code.replace("init:", "links: 'ordered', init:");
    assert_eq!(inputs(&explain("ordered", &ordered, script)), ["Request go", "First from a", "Second from a"]);
}

#[test]
fn a_step_that_only_renews_a_timer_is_needed_if_the_lease_would_expire() {
    let code = "export default {
      name: 'toy', init: () => ({ holds: false }),
      requests: { take(ctx, s) { s.holds = true; ctx.setTimer('end', 1000); }, renew(ctx) { ctx.setTimer('end', 1000); } },
      timers: { end(ctx, s) { s.holds = false; } },
      invariants: { one: (states) => states.filter((s) => s.holds).length < 2 },
    };";
    let explanation =
        explain("lease", code, "nodes a b\nat 1s take at a\nat 1.8s renew at a\nat 2.5s take at b\nrun 3s");
    assert_eq!(inputs(&explanation), ["Request take", "Request renew", "Request take"]);
}

#[test]
fn an_exception_has_the_steps_that_lead_to_it() {
    let code = LOCK.replace("s.holds = true", "s.missing.field = true");
    assert_eq!(inputs(&explain("throws", &code, FORGOTTEN)), ["Request lock", "Ask from c", "Grant from a"]);
}

#[test]
fn a_property_that_never_held_has_one_row() {
    assert_eq!(inputs(&explain("at-once", &LOCK.replace("length < 2", "length < 0"), "nodes a b\nrun 1s")).len(), 1);
}

#[test]
fn a_missed_deadline_has_the_last_change_and_one_round_of_the_exchange() {
    let code = "export default {
      name: 'toy', init: () => ({ waits: false }),
      requests: { go(ctx, s) { s.waits = true; ctx.setTimer('retry', 100); } },
      timers: { retry(ctx) { ctx.send('b', 'Ask'); ctx.setTimer('retry', 100); } },
      on: { Ask: (ctx) => ctx.send('a', 'No'), No() {} },
      liveness: { done: { withinMs: 2000, check: (states) => !states.some((s) => s.waits) } },
    };";
    let script = "nodes a b\nat 1s go at a\nrun 30s\nexpect property done";
    let over_sockets = inputs(&explain("stuck-sockets", code, &format!("transport sockets\n{script}"))).join(", ");
    assert!(over_sockets.ends_with("No from b") && !over_sockets.contains("CREDIT"), "{over_sockets}");
    let explanation = explain("stuck", code, script);
    assert_eq!(inputs(&explanation), ["Request go", "Timer retry", "Ask from a", "No from b"]);
    let steps = &explanation["steps"];
    assert!(
        explanation["stepsKind"] == "liveness" && steps[0]["repeats"] == 0 && steps[3]["repeats"].as_u64() > Some(9)
    );
}

#[test]
fn when_the_replays_run_out_no_step_is_dropped_and_the_text_says_so() {
    let code = "export default {
      name: 'toy', init(ctx) { ctx.setTimer('tick', 10); return { count: 0 }; },
      timers: { tick(ctx, s) { s.count += 1; ctx.setTimer('tick', 10); } },
      invariants: { small: ([s]) => s.count < 200 },
    };";
    let text = output("long", code, &["run", "--explain"], "nodes a\nrun 3s");
    assert!(text.contains("The replays ran out") && text.matches("a: Timer tick").count() == 200, "{text}");
}

#[test]
fn a_failure_that_a_rule_prevents_has_steps_and_the_code_of_its_turning_point() {
    let code = LOCK
        .replace("init(ctx)", "rules: { exclusive: 'Grant the lock only if it is free' }, init(ctx)")
        .replace("if (s.holder === null)", "if (s.holder === null || !ctx.rules.exclusive)");
    let script = "nodes a b c\nrules -exclusive\nat 1s lock at b\nat 2s lock at c\nrun 3s";
    let explanation = explain("rule", &code, script);
    let expected = "Request lock, Ask from b, Grant from a, Request lock, Ask from c, Grant from a";
    assert_eq!((&*inputs(&explanation).join(", "), &explanation["rules"]), (expected, &json!(["exclusive"])));
    assert_eq!(explanation["steps"][4]["lines"], json!([11]));

    // The rule singles out one step, so the terminal shows the chain and not the rows.
    let text = output("rule-text", &code, &["run", "--explain"], script);
    assert!(text.contains("With the rule on") && !text.contains("The failure needs these"), "{text}");
    assert!(text.contains("The code of the mistake") && text.contains(">   11 |     Ask(ctx"), "{text}");
}
