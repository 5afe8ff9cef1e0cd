//! What helps the author of a JavaScript plug-in: debug output, warnings and advice, alike in both engines.

use std::process::{Command, Output};

use super::plugins::{POKE, assert_fails_with, assert_passes, toy, with_plugin};
use super::{errors, folder, out};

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
fn silent_mistakes_get_a_warning() {
    for (body, warning) in [
        ("return { ...s, n: 1 }", "the handler of Ping returns a new state"),
        ("if (ctx.rules.nope) s.n++", "line 5: rules.nope is undefined (declared: yes)"),
        ("s.n = ctx.params.nope ?? 1", "line 5: params.nope is undefined"),
    ] {
        let output = run("warn", "", body);
        assert_passes(&output);
        assert!(errors(&output).contains(&format!("toy.js: warning: {warning}")), "{}", errors(&output));
        assert!(out(&output).contains(warning), "{}", out(&output));
    }
    for body in ["return Object.assign(s, { n: 1 })", "return (s.inner = { n: 1 })", "s.n = ctx.rules"] {
        assert_eq!(errors(&run("warn", "", body)), "", "{body}");
    }
}

#[test]
fn errors_give_advice() {
    assert_fails_with(&run("advice", "", "setTimeout(() => {}, 5)"), "use ctx.setTimer");
    assert_fails_with(&run("advice", "", "structuredClone(s)"), "use JSON.parse");
    assert_fails_with(&run("advice", "const n: number = 1;", ""), "If this is TypeScript, compile it first");
    assert_fails_with(&run("advice", "import fs from 'node:fs';", ""), "line 1: a plug-in cannot import");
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
