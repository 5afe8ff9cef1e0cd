//! Plug-ins whose state is in memory, with JavaScript's own timers, clock and random numbers.

use super::plugins::{assert_fails_with, assert_passes, with_plugin};
use super::*;

/// A node whose `init` runs `body`, in which `see` adds to the column `seen`.
fn node(body: &str) -> String {
    format!(
        "export default {{ name: 'toy', state: 'memory',
          init(ctx) {{ const s = {{ seen: [] }}, see = (it) => void s.seen.push(it); {body}; return s; }},
          on: {{ Ping(ctx, s, {{ at }}) {{ setTimeout(() => s.seen.push(performance.now() - at >= 7), 7); }} }},
        }};"
    )
}

fn run(test: &str, body: &str, lines: &str) -> Output {
    with_plugin(test, node(body), &["run", "--tables", "-"], &format!("protocol toy\nnodes a b\nspacing 0s\n{lines}\n"))
}

#[test]
fn timers_fire_in_order_at_their_times_until_they_are_cleared() {
    for (body, seen) in [
        (
            "for (const ms of [30, 10, 20, 10.5, 0]) setTimeout(() => see(`${ms}@${performance.now()}`), ms)",
            "0@1 10@10 10.5@10 20@20 30@30",
        ),
        (
            "const t = setInterval(() => { see(Date.now() % 1000); if (s.seen.length === 3) clearInterval(t); }, 100)",
            "100 200 300",
        ),
        ("const t = setTimeout(see, 20, 'no'); setTimeout(() => clearTimeout(+t), 20); clearTimeout(null)", "no"),
        (
            "let t; setTimeout(() => clearTimeout(t), 20); t = setTimeout(see, 20, 'no'); window.setTimeout(see, 30, 'end').unref()",
            "end",
        ),
        ("setImmediate(see, 3); queueMicrotask(() => see(2)); see(1)", "1 2 3"),
        ("setTimeout(() => ctx.broadcast('Ping', { at: performance.now() }), 50)", "true"),
        (
            "setTimeout(() => see(new Date().toISOString()), 250); see(new Date(2026, 5, 1, 9).getHours())",
            "9 2026-01-01T00:00:00.250Z",
        ),
        (
            "see(Date.parse('2026-01-01T01:00') - Date.now()); see(+new Date('2026-01-01T01:00+01:00') - Date.now())",
            "3600000 0",
        ),
    ] {
        assert_passes(&run("timers", body, &format!("run 1s\nexpect seen everyone is {seen}")));
    }
}

#[test]
fn a_crash_ends_the_timers_and_an_early_timer_takes_the_clock_along() {
    let body = "setTimeout(() => see(performance.now()), 500)";
    assert_passes(&run("clock", body, "at 100ms crash a\nat 200ms restart a\nrun 1s\nexpect seen a is 700"));
    assert_passes(&run("clock", body, "at 100ms force js_timer at a\nrun 200ms\nexpect seen a is 500"));
    let lines = "at 100ms force js_timer at a\nat 110ms crash a\nat 120ms restart a\nrun 200ms\nexpect seen a is 520";
    assert_passes(&run("clock", &format!("{body}; if (performance.now() > 0) see(performance.now())"), lines));
}

#[test]
fn a_module_may_bring_its_own_timers_and_a_word_in_it_changes_no_run() {
    let code = "export default { name: 'toy', state: 'memory',
      init(ctx) { ctx.setTimer('tick', 100); return { n: 0 }; },
      timers: { tick(ctx, s) { s.n++; ctx.setTimer('tick', 100); } },
    };";
    let script = "protocol toy\nnodes a\nat 0s clock a 110%\nrun 20s\nexpect n a is 222\n";
    for start in ["", "// nothing random", "globalThis.setTimeout = () => 0;"] {
        assert_passes(&with_plugin("own-timers", format!("{start}\n{code}"), &["run", "-"], script));
    }
}

#[test]
fn random_numbers_follow_the_seed_and_differ_between_nodes_and_lives() {
    let drawn = |seed: u32| {
        let script = format!("seed {seed}\nat 0s crash a\nat 0s restart a\nrun 1s");
        let text = out(&run("random", "see(`r${Math.floor(Math.random() * 1e9)}`)", &script));
        let numbers = text.split_whitespace().filter_map(|word| word.strip_prefix('r')?.parse::<u32>().ok());
        std::collections::BTreeSet::from_iter(numbers)
    };
    let first = drawn(1);
    assert!(first.len() == 3 && drawn(1) == first && drawn(2).is_disjoint(&first), "{first:?}");
}

#[test]
fn what_cannot_work_says_what_to_write() {
    for (body, advice) in [
        ("(async () => { await null; see(1); })()", "Call the function directly, or later with setTimeout"),
        ("new Promise((go) => setTimeout(go, 5)).then(see)", "the lab runs no callbacks of promises"),
        ("setInterval(async () => see(1), 5)", "line 2: TypeError: a callback of setInterval cannot be async"),
        ("const tick = async () => null.x; setTimeout(() => void tick(), 5)", "an async function has thrown"),
        ("setTimeout(see(1), 5)", "setTimeout takes a function"),
        ("setTimeout(() => ctx.broadcast('Ping', new Set()), 5)", "Write [...set]"),
        ("setTimeout(() => { for (;;) setTimeout(see, 5); }, 5)", "at most 10000 running timers"),
    ] {
        assert_fails_with(&run("advice", body, "run 1s"), advice);
    }
    let code = format!("setInterval(() => {{}}, 5);\n{}", node(""));
    assert_fails_with(&with_plugin("advice", code, &["run", "-"], ""), "while the module loads. Call it from init");
    let code = format!("let next = 0;\n{}", node("setInterval(() => see(++next), 50)"));
    let shared = with_plugin("advice", code, &["run", "-"], "protocol toy\nnodes a b\nrun 1s\n");
    assert_fails_with(&shared, "none in globals");
}

/// The first block of a language in the chapter “Your own network”.
fn chapter(language: &str) -> &'static str {
    let mut blocks = include_str!("../../docs/handbook/own-network.md").split("```").skip(1).step_by(2);
    blocks.find_map(|block| block.strip_prefix(language)?.strip_prefix('\n')).expect("the chapter has such a block")
}

#[test]
fn the_chapters_class_fails_as_it_says_and_its_figures_have_plain_words() {
    // The native program bundles nothing.
    let code = chapter("js").replace("import { Peer } from './peer.js';", include_str!("../data/own/peer.js"));
    let folder = folder("own-network", &[("adapter.js", &code), ("split.txt", chapter("text"))]);
    _ = fs::remove_dir_all(folder.join("adapter.failures"));
    let tested = call_in(&folder, "test adapter.js --threads 1 --time-limit 600s");
    assert!(tested.status.code() == Some(1) && out(&tested).contains("Two hosts remain"), "{}", out(&tested));
    let figure = |script: &str| {
        let output = call_in(&folder, &format!("render --view over-time --as markdown --plugin adapter.js {script}"));
        assert_passes(&output);
        let text = out(&output);
        assert!(text.contains("Two hosts remain**") && text.contains("*Property violated*"), "{text}");
        assert!(["Content:", "Lines:", "logs “", "js_timer", "Client"].iter().all(|it| !text.contains(it)), "{text}");
        text
    };
    figure("adapter.failures/one_host-1.txt");
    let text = figure("split.txt");
    assert!(text.contains("Bob becomes host**") && text.contains("Cy and Dee now follow Bob."), "{text}");
}

#[test]
fn the_fast_walks_agree_with_the_simulator_on_timers_and_random_numbers() {
    let code = "export default { name: 'toy', state: 'memory',
      init(ctx) {
        const s = { drawn: 0, at: 0 };
        const again = () => setTimeout(() => { s.drawn = Math.random(); ctx.broadcast('Ping'); again(); }, 50 + Math.random() * 99);
        again();
        return s;
      },
      on: { Ping(ctx, s) { s.at = Date.now() + Math.random(); } },
      invariants: { in_range: (all) => all.every((s) => s.drawn >= 0 && s.drawn < 1) },
    };";
    let output = call_in(&folder("walks-with-timers", &[("toy.js", code)]), "test toy.js --threads 1 --time-limit 3s");
    assert!(
        out(&output).contains("random moves") && !errors(&output).contains("walk"),
        "{}{}",
        out(&output),
        errors(&output)
    );
}

#[test]
#[ignore = "needs the wasm build of QuickJS, from `npm ci`"]
fn the_wasm_engine_reports_promises_too() {
    for (body, advice) in [
        ("(async () => null.x)()", "an async function has thrown"),
        ("Promise.resolve().then(see)", "uses await or then"),
    ] {
        let code = node(&format!("setTimeout(() => void {body}, 5)"));
        let mut command = Command::new(env!("CARGO_BIN_EXE_consensus-lab"));
        command
            .current_dir(folder("wasm-promises", &[("toy.js", &code), ("run.txt", "protocol toy\nnodes a\nrun 1s\n")]));
        command.env(
            "CONSENSUS_LAB_QUICKJS",
            concat!(env!("CARGO_MANIFEST_DIR"), "/node_modules/quickjs-wasi/quickjs.wasm"),
        );
        let output = command.args(["run", "--plugin", "toy.js", "run.txt"]).output();
        assert_fails_with(&output.expect("the program starts"), advice);
    }
}
