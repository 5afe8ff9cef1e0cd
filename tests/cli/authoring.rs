//! What helps the author of a JavaScript plug-in: debug output, warnings and advice, alike in both engines.

use std::process::{Command, Output};

use super::plugins::{POKE, assert_fails_with, assert_passes, toy, with_plugin};
use super::{call, errors, folder, out};

fn run(test: &str, globals: &str, body: &str) -> Output {
    with_plugin(test, toy(globals, body, "rules: { yes: 'Yes' }"), &["run", "--notes", "-"], POKE)
}

#[test]
fn console_output_appears_with_its_step() {
    let logged = run("log", "", "console.log('got', s, new Set([1]))");
    assert_passes(&logged);
    assert!(out(&logged).contains(r#"b logs “got {"n":0} [1]”"#), "{}", out(&logged));
    assert_fails_with(&run("log", "", "console.log('here'); s.x.y"), "after logging “here”");
}

#[test]
fn a_step_that_cannot_do_what_it_says_fails() {
    for (body, mistake) in [
        ("return { ...s, n: 1 }", "the handler of Ping returns a new state"),
        ("if (ctx.rules.nope) s.n++", "line 5: rules.nope is undefined (declared: yes)"),
        ("s.n = ctx.params.nope ?? 1", "line 5: params.nope is undefined"),
        ("s.n = ctx.now ?? 1", "line 5: ctx.now is undefined"),
        ("console.assert(s.n > 0, 'at', s.n)", "line 5: console.assert failed: at 0"),
    ] {
        assert_fails_with(&run("warn", "", body), mistake);
    }
    for body in ["return Object.assign(s, { n: 1 })", "return (s.inner = { n: 1 })", "s.n = ctx.rules"] {
        assert_eq!(errors(&run("warn", "", body)), "", "{body}");
    }
}

#[test]
fn errors_give_advice() {
    assert_fails_with(&run("advice", "", "setTimeout(() => {}, 5)"), "use ctx.setTimer");
    for (body, advice) in [
        (
            "s.n = new (class Log {})()",
            "instance of Log, which is not JSON. To keep one in the state, add state: 'memory'",
        ),
        ("ctx.clearTimer('t')", "ctx has no “clearTimer”"),
        ("ctx.nodes.reverse()", "Copy the value first"),
        ("ctx.send('a', { type: 'Ping' })", "kind comes before its body"),
        ("ctx.save('n', 1)", "takes an object"),
        ("ctx.reply(s.request)", "line 5: TypeError: cannot reply to undefined"),
    ] {
        assert_fails_with(&run("advice", "", body), advice);
    }
    assert_fails_with(&run("advice", "const n: number = 1;", ""), "If this is TypeScript, test it");
    assert_fails_with(&run("advice", "import fs from 'node:fs';", ""), "line 1: a plug-in cannot import");
}

#[test]
fn ordinary_code_runs() {
    let code = "export default {
          name: 'toy',
          init: (ctx, { vote = 'unset' }) => ({ vote, seen: { n: 0 } }),
          requests: { poke({ broadcast, save }) { save({ vote: 'a' }); save({ vote: undefined }); broadcast('Ping'); } },
          on: { Ping(ctx) { this.Wait(ctx); }, Wait({ setTimer }) { setTimer('soon', 0, 2.5); } },
          timers: { soon(ctx, s) { structuredClone(s).seen.n = 9; s.seen.n += structuredClone(new Set([1])).size; } },
          invariants: { 'stays small': (states) => states.every((s) => s.seen.n < 2) },
        };";
    let script = "protocol toy\nnodes a b\nat 1s poke at a\nat 2s crash a\nat 3s restart a\nrun 4s\n\
                  expect vote a is unset\nexpect seen b is n:1\nexpect property stays_small\nverdict holds";
    assert_passes(&with_plugin("ordinary", code, &["run", "-"], script));
}

#[test]
fn a_class_needs_no_view_and_may_keep_its_context() {
    let code = "class Node { heard = new Set(); constructor(ctx) { this.ctx = ctx; } }
        export default {
          name: 'toy', state: 'memory', timing: { clock: true }, init: (ctx) => new Node(ctx),
          requests: { poke: (_, node) => node.ctx.broadcast('Ping', node.ctx.now) },
          on: { Ping: (_, node, at) => node.heard.add(at) },
        };";
    assert_passes(&with_plugin("class", code, &["run", "-"], &format!("{POKE}expect heard b is 1000\nverdict holds")));
}

#[test]
fn new_refuses_a_name_that_test_would_refuse() {
    assert_fails_with(&call(&["new", "Raft"]), "such as my_Raft");
}

/// What `run` prints for a plug-in that fails.
fn explained(test: &str, code: &str) -> String {
    let script = format!("{POKE}expect property plugin_runs\nexpect n b is 0\nverdict holds");
    let output = with_plugin(test, code, &["run", "--tables", "-"], &script);
    out(&output) + &errors(&output)
}

#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "expected “{part}” in: {text}");
    }
}

#[test]
fn a_throw_has_its_caller_and_its_code() {
    let text = explained("caller", &toy("const first = (s) => s.log[0];", "first(s)", ""));
    assert_has(&text, &["called from line 5", "call 5", "throw 1", ">    1 | const first = (s) => s.log[0];"]);
}

#[test]
fn a_row_has_the_keys_of_nested_values() {
    let code = toy("", "s.n = [{ term: 1, by: 'a' }]", "invariants: { zero: (all) => all.every((s) => !s.n) }");
    assert_has(&explained("keys", &code), &["N: 0 → {term:1,by:a} ✗"]);
}

#[test]
fn lines_follow_a_source_map_unless_that_is_damaged() {
    let code = toy("const first = (s) => s.log[0];", "first(s)", "") + "\n//# sourceMappingURL=toy.js.map\n";
    let with_mappings = |mappings: &str| {
        let map =
            format!(r#"{{"sources":["log.ts","toy.ts"],"sourcesContent":["\nas written"],"mappings":"{mappings}"}}"#);
        folder("plugin-mapped", &[("toy.js.map", &map)]);
        explained("mapped", &code)
    };
    assert_has(&with_mappings("AACA;;;;ACoBA"), &["log.ts:2: TypeError", "called from toy.ts:22", "2 | as written"]);
    for damaged in ["AAFA", "AEAA", "g", "ggggggggA", "?"] {
        assert_has(&with_mappings(damaged), &["line 1: TypeError", "its mappings are invalid"]);
    }
}

#[test]
#[ignore = "needs the wasm build of QuickJS, from `npm ci`"]
fn both_engines_compute_the_same() {
    let body = "const digest = (all) => [...all.join()].reduce((sum, c) => (sum * 31 + c.charCodeAt(0)) | 0, 0);
        const inputs = Array.from({ length: 100 }, (_, n) => n / 101);
        for (const f of ['sin', 'cos', 'tan', 'asin', 'acos', 'atan', 'atan2', 'expm1', 'log1p', 'log10', 'sqrt'])
          console.log(f, digest(inputs.map((x) => Math[f](x, 3))));
        console.log(Object.getOwnPropertyNames(globalThis).sort().map((name) => name.slice(0, 4)).join(), [10, 9].sort());";
    let folder = folder("engines", &[("toy.js", &toy("", body, "")), ("poke.txt", POKE)]);
    let [linked, wasm] =
        ["", concat!(env!("CARGO_MANIFEST_DIR"), "/node_modules/quickjs-wasi/quickjs.wasm")].map(|engine| {
            let mut command = Command::new(env!("CARGO_BIN_EXE_consensus-lab"));
            command.args(["run", "--notes", "--plugin", "toy.js", "poke.txt"]).current_dir(&folder);
            command.env("CONSENSUS_LAB_QUICKJS", engine).output().expect("the program starts")
        });
    assert_passes(&wasm);
    assert_eq!(out(&linked), out(&wasm));
}

#[test]
fn a_message_is_written_and_read_as_by_the_engines_json() {
    let values = r#"const values = () => [
        0, -0, -7, 2 ** 31, 0.1, 1e21, true, false, null, '', 'é😀', '"', '\\', '\n\b\x01\x7f', '\ud800', 'x'.repeat(999) + 1,
        [], {}, [undefined], new Array(2), { a: undefined, b: [{}], 2: 1, 1: 2, '"': 3 }, { a: Symbol() }, { get a() { return 1; } },
        { toJSON: (key) => key }, Object.assign([1], { toJSON: () => 2 }), Object.create(null), new Proxy([1], {}),
        2 ** 60, 1e19, { 'Ã©': 1, é: 2 }, { ['__proto__']: [1] }, JSON.rawJSON('1'), JSON.parse('['.repeat(50) + ']'.repeat(50)),
    ];"#;
    // The audit of this step repeats it with the engine's own function, and fails on any difference.
    let body = r"const [, , got] = arguments;
        if (ctx.me === 'b') values().forEach((value) => ctx.send('a', 'Ping', [[value], JSON.stringify([value])]));
        else if (JSON.stringify(got[0]) !== got[1]) throw new Error(got[1]);";
    assert_passes(&run("json", values, body));
    assert_fails_with(&run("json", "", "s.self = s;"), "circular reference");
    assert_fails_with(&run("json", "", "s.n = { get a() { throw new Error('in a getter'); } };"), "in a getter");
}

#[test]
fn a_function_gets_the_states_even_if_it_reads_them_late_and_catches_errors() {
    let fields = "observe(h, event) {
            h.isPoked ||= event.type === 'request';
            try { if (h.isPoked) h.n ||= { ...event }.state?.n; } catch {}
        },
        invariants: { zero(states, { history }) { try { return !history.n || states[1].n !== 1; } catch { return true; } } }";
    let script = format!("{POKE}expect property zero\nverdict broken\n");
    assert_passes(&with_plugin("late-reader", toy("", "s.n++;", fields), &["run", "-"], &script));
}

#[test]
fn finding_a_role_in_a_large_state_computes_no_other_column() {
    let code = "export default {
        name: 'toy', init: () => ({ role: 'leader', log: 'x'.repeat(1000), n: 0 }), roles: { leader: 'unique' },
        requests: { poke(ctx, s) { s.n++; } },
        columns: { role: {}, n(s) { if (s.n === 1) throw new Error('computed'); return s.n; } },
    };";
    let script = "protocol toy\nnodes a\nat 1s poke at leader\nat 2s poke at leader\nrun 3s\n";
    assert_passes(&with_plugin("role-only", code, &["run", "-"], script));
}
