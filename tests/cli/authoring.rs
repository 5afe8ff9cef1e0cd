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
