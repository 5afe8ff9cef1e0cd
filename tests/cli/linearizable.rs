//! The invariant that a plug-in gets by declaring `linearizable`.

use super::out;
use super::plugins::{assert_fails_with, assert_passes, tutorial, with_plugin};

/// A plug-in whose nodes answer only what `say STATUS TEXT` tells them to, to their oldest request.
fn puppet(forms: &str, model: &str) -> String {
    format!(
        "const keep = (ctx, s, _, request) => void s.open.push(request);
        export default {{
          name: 'puppet', init: () => ({{ open: [] }}), linearizable: {model},
          requests: {{
            ...Object.fromEntries('{forms}'.split(', ').map((form) => [form, keep])),
            'say {{status}} {{text}}': (ctx, s, it) => ctx.reply(s.open.shift(), it.text, it.status),
          }},
        }};"
    )
}

#[track_caller]
fn assert_verdicts(test: &str, code: &str, histories: &[(&str, &str)]) {
    for (verdict, steps) in histories {
        let lines: String = steps.split(", ").map(|step| format!("at 1s {step}\n")).collect();
        let script =
            format!("protocol puppet\nnodes a b\n{lines}run 2s\nexpect property linearizable\nverdict {verdict}\n");
        let output = with_plugin(test, code, &["run", "-"], &script);
        assert!(!out(&output).contains("too many"), "{steps}: {}", out(&output));
        assert_eq!(output.status.code(), Some(0), "{steps}: {}", out(&output));
    }
}

#[test]
fn a_register_is_checked() {
    let histories = [
        ("holds", "write 1 at a, read at b, say done ok at a, say done none at b"),
        ("broken", "write 1 at a, say done ok at a, read at b, say done none at b"),
        ("broken", "write 1 at a, read at b, say done 1 at b, read at b, say done none at b"),
        ("broken", "write 1 at a, read at b, say done 1 at b, say failed no at a"),
        ("holds", "write 1 at a, say unknown no at a, read at b, say done none at b, read at b, say done 1 at b"),
        ("holds", "write 1 at a, crash a, read at b, say done 1 at b"),
        ("broken", "read at b, crash b, restart b, write 1 at a, say done ok at a, read at b, say done none at b"),
        ("holds", "cas none 2 at a, say done ok at a, read at b, say done 2 at b"),
        ("broken", "cas 1 2 at a, say done ok at a"),
    ];
    assert_verdicts("register", &puppet("read, write {value}, cas {old} {new}", "'register'"), &histories);
}

#[test]
fn a_stale_read_is_found_among_many_open_requests() {
    let open: String = (2..20).map(|value| format!("write {value} at b, ")).collect();
    let steps = format!("{open}write 1 at a, say done ok at a, read at a, say done none at a");
    let equal = "read at b, write 1 at a, say done ok at a, read at b, say done none at b";
    let code = puppet("read, write {value}", "'register'");
    assert_verdicts(
        "stale",
        &code,
        &[("broken", &steps), ("holds", equal), ("broken", &format!("{equal}, say done none at b"))],
    );
}

#[test]
fn each_of_several_equal_reads_explains_one_answer() {
    let reads = "write 1 at a, say done ok at a, read at b, write 2 at a, \
                 read at a, say unknown no at a, say done 2 at a, read at b";
    let answers = |first, second| format!("{reads}, say done {first} at b, say done {second} at b");
    let histories = [("broken", &*answers(1, 1)), ("holds", &*answers(1, 2)), ("holds", &*answers(2, 1))];
    assert_verdicts("equal-reads", &puppet("read, write {value}", "'register'"), &histories);
}

#[test]
fn the_chain_of_a_stale_read_has_the_operations_that_it_contradicts() {
    let noise = |count| "put y 7 at a, say done ok at a, ".repeat(count);
    let (before, after) = (noise(2), noise(4));
    let histories = [
        (
            format!(
                "put x 1 at a, say done ok at a, {before}put x 2 at a, say done ok at a, {after}get x at b, say done 1 at b"
            ),
            ["Answers put x 1 → ok", "Answers put x 2 → ok"],
        ),
        (
            format!("put x 2 at c, {before}get x at a, say done 2 at a, {after}get x at b, say done none at b"),
            ["c: Request put x 2", "Answers get x → 2"],
        ),
    ];
    for (steps, lines) in histories {
        let steps: String = steps.split(", ").map(|step| format!("at 1s {step}\n")).collect();
        let script = format!("protocol puppet\nnodes a b c\n{steps}run 2s\nexpect property linearizable\n");
        let text = out(&with_plugin("chain", puppet("get {key}, put {key} {value}", "'kv'"), &["run", "-"], &script));
        let chain = text.split_once("How it happened:").map_or("", |(_, chain)| chain);
        assert!(lines.iter().all(|line| chain.contains(line)), "{lines:?}: {text}");
        // The reason names “say”, so the first “say” is a witness, even if it answers the noise.
        assert!(chain.matches("Request put y").count() <= 1, "{text}");
    }
}

/// One node with an atomic register. A request takes effect, and is answered, at any later time and in any order.
const ATOMIC: &str = "
    const keep = (ctx, s, _, request) => void s.open.push({ request });
    export default {
      name: 'atomic', init: () => ({ value: 'none', open: [] }),
      linearizable: { model: 'register', ignore: ['apply', 'end'] },
      requests: {
        read: keep, 'write {value}': keep, 'cas {old} {new}': keep,
        'apply {index}'(ctx, s, { index }) {
          const it = s.open[index % s.open.length], words = it?.request.split(' ');
          if (!it || it.text || (words[0] === 'cas' && words[1] !== s.value)) return;
          it.text = words[0] === 'read' ? s.value : (s.value = words.at(-1));
        },
        'end {index} {how}'(ctx, s, { index, how }) {
          const [it] = s.open.splice(index % s.open.length, 1);
          if (it) ctx.reply(it.request, it.text ?? 'no', how === 'unknown' ? how : it.text ? 'done' : 'failed');
        },
      },
    };";

#[test]
#[ignore = "slow: plays many runs"]
fn no_order_of_answers_to_equal_requests_raises_a_false_violation() {
    let steps = ["read", "write 1", "cas 1 2", "apply 0", "apply 1", "end 0 unknown", "end 0 sure", "end 1 sure"];
    let actions = steps.map(|step| format!("'{step}'")).join(", ");
    let start = format!("starts: {{ one: {{ script: 'nodes a\\nrun 0s', requests: [{actions}] }} }}, requests: {{");
    let args = ["find", "--protocol", "atomic", "--requests", "8", "--crashes", "0", "--events", "0", "--moves", "0"];
    let output = with_plugin("atomic", ATOMIC.replace("requests: {", &start), &args, "");
    assert!(
        out(&output).starts_with("# No invariant is violated within the bounds, on a cluster of"),
        "{}",
        out(&output)
    );
}

#[test]
fn a_store_is_checked_by_key() {
    let histories = [
        ("holds", "put x=1 at a, say done ok at a, fetch y at b, say done 0 at b"),
        ("broken", "put x=1 at a, say done ok at a, fetch x at b, say done 0 at b"),
    ];
    assert_verdicts(
        "kv",
        &puppet("fetch {key}, put {key}={value}", "{ model: 'kv', read: 'fetch', initial: 0 }"),
        &histories,
    );
}

#[test]
fn a_model_of_its_own_is_checked() {
    let queue = "{ initial: [], apply(q, verb, { value }) { if (verb === 'pop') return q.shift(); if (value) q.push(value); } }";
    let histories = [
        ("holds", "push 1 at a, push 2 at b, say done ok at a, say done ok at b, pop at a, say done 2 at a"),
        ("broken", "push 1 at a, say done ok at a, push 2 at b, say done ok at b, pop at a, say done 2 at a"),
    ];
    assert_verdicts("queue", &puppet("pop, push {value}", queue), &histories);
    let script = "protocol puppet\nnodes a\nat 1s pop at a\nat 1s say done 1 at a\nrun 2s\n";
    let throwing = with_plugin("queue", puppet("pop", &queue.replace("shift", "shif")), &["run", "-"], script);
    assert_fails_with(&throwing, "(when the model applies “pop”)");
}

#[test]
fn a_model_that_does_not_fit_the_requests_is_refused() {
    let load = |forms, model| with_plugin("misfit", puppet(forms, model), &["run", "-"], "");
    assert_fails_with(&load("look, write {value}", "'register'"), "expected a request like “read”");
    assert_fails_with(&load("read {key}, write {key} {value}", "'register'"), "“read {key}” does not fit");
    assert_fails_with(&load("read", "'queue'"), "linearizable must be 'register'");
}

#[test]
fn the_tutorial_is_not_linearizable_if_any_node_answers_reads() {
    let code = tutorial("js").replace("ctx.me !== ctx.nodes.at(-1)", "false");
    let found = with_plugin("any-node", code, &["find", "--protocol", "mirror"], "");
    assert_passes(&found);
    assert!(out(&found).contains("which fits no order"), "{}", out(&found));
}

#[test]
fn the_requests_of_a_conflict_are_found_among_thousands_of_steps() {
    let script = include_str!("../data/plugins/clerks.txt");
    let busy = script.replace("at 10ms ", "at 1ms busy at s0\nat 1ms busy at s1\nat 10ms ").replace("0ms  ", "00ms ");
    for script in [script, &busy.replace("45ms", "450ms").replace("run      100ms", "run 1s")] {
        let text =
            out(&with_plugin("clerks", include_str!("../data/plugins/clerks.js"), &["run", "--json", "-"], script));
        let report: serde_json::Value = serde_json::from_str(text.lines().next().unwrap_or_default()).expect("JSON");
        let requests = report["explanation"]["requests"].as_array().unwrap_or_else(|| panic!("no requests in {text}"));
        let words: Vec<_> = requests.iter().map(|it| (it["words"].as_str(), it["node"].as_str())).collect();
        let expected = [("put x=a1", "c0"), ("append x+=b2", "c1"), ("get x", "c2")];
        assert_eq!(words, expected.map(|(words, node)| (Some(words), Some(node))));
    }
}

#[test]
fn a_request_that_the_model_lacks_is_named_and_leaves_its_key_undecided() {
    let code = puppet("get {key}, put {key}={value}, erase {key}, clear", "'kv'");
    for (request, is_violated, unknown) in
        [("erase x", false, "“erase” and “say”"), ("erase y", true, "“say”"), ("clear", true, "“clear” and “say”")]
    {
        let steps = ["put x=1", "say done ok", request, "say done ok", "get x", "say done none"];
        let lines = steps.map(|step| format!("at 1s {step} at a\n")).concat();
        let script = format!("protocol puppet\nnodes a\n{lines}run 2s\nexpect property linearizable\n");
        let text = out(&with_plugin("delete", &code, &["run", "--json", "-"], &script));
        assert!(text.contains(&format!("(the model does not know {unknown})")), "{text}");
        assert_eq!(!text.contains(r#""violated":[]"#), is_violated, "{text}");
    }
}
