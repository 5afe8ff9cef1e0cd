//! Plug-ins: a protocol in JavaScript or wasm gets all that a built-in one has, and each limit ends in a message.

use std::fs;
use std::process::{Command, Output};

use super::{call, call_with, errors, folder, out};

const PAXOS: &str = "protocol paxos\nnodes a b c\nat 1s propose x at a\nat 3s crash b\nat 4s restart b\nrun 5s\n\
                     expect chosen everyone is x\nverdict holds\n";
pub const POKE: &str = "protocol toy\nnodes a b\nat 1s poke at a\nrun 3s\n";

/// A counter whose handler for `Ping`, on line 5, is `body`.
pub fn toy(globals: &str, body: &str, fields: &str) -> String {
    format!(
        "{globals}
        export default {{
          name: 'toy', init: () => ({{ n: 0 }}),
          requests: {{ poke: (ctx) => ctx.broadcast('Ping') }},
          on: {{ Ping(ctx, s) {{ {body} }} }},
          {fields}
        }};"
    )
}

/// Runs a command with a plug-in; the script is its standard input.
pub fn with_plugin(test: &str, code: impl AsRef<[u8]>, args: &[&str], script: &str) -> Output {
    let file = folder(&format!("plugin-{test}"), &[]).join("toy.js");
    fs::write(&file, code).expect("the file can be written");
    call_with(&[args, &["--plugin", &file.to_string_lossy()]].concat(), script)
}

#[track_caller]
pub fn assert_passes(output: &Output) {
    assert_eq!(output.status.code(), Some(0), "{}{}", out(output), errors(output));
}

#[track_caller]
pub fn assert_fails_with(output: &Output, message: &str) {
    assert!(errors(output).contains(message), "expected “{message}” in: {}{}", errors(output), out(output));
    assert_eq!(output.status.code(), Some(2));
}

#[track_caller]
fn assert_step_fails(test: &str, globals: &str, body: &str, message: &str) {
    let output = with_plugin(test, toy(globals, body, ""), &["run", "--tables", "-"], POKE);
    assert_fails_with(&output, message);
    assert_fails_with(&output, "(when b handles Ping from a)");
    assert!(out(&output).contains("poke"), "the run so far is printed: {}", out(&output));
}

#[test]
fn paxos_runs_directly_and_over_sockets() {
    assert_passes(&call_with(&["run", "-"], PAXOS));
    let script = format!("{PAXOS}rules -adopt_highest -deduplicate\nparams retry=1s\nexpect property all_hear\n");
    let output = call_with(&["run", "--tables", "--transport", "sockets", "-"], &script);
    assert_passes(&output);
    assert!(out(&output).contains("Sockets"), "{}", out(&output));
}

#[test]
fn the_search_breaks_paxos_without_adopt_highest() {
    let found = call(&["find", "--protocol", "paxos", "--off", "adopt_highest"]);
    assert_passes(&found);
    assert!(out(&found).contains("broken, fixed by adopt_highest"), "{}", out(&found));
    assert!(out(&found).contains("This is the shortest"), "{}", out(&found));
    assert!(out(&found).contains("States: of the kind “value”"), "{}", out(&found));
    assert_passes(&call_with(&["run", "-"], &out(&found)));
}

/// The fenced blocks of a language in the handbook's tutorial, as one text.
pub fn tutorial(language: &str) -> String {
    let blocks = include_str!("../../docs/handbook/js-protocol.md").split("```").skip(1).step_by(2);
    blocks.filter_map(|block| block.strip_prefix(language)?.strip_prefix('\n')).collect()
}

#[test]
fn the_tutorial_finds_its_planted_bug() {
    let (code, script) = (tutorial("js"), tutorial("text"));
    let planted = code.replace("if (version < s.version) return;", "");
    let find = ["find", "--protocol", "mirror"];
    assert_passes(&with_plugin("tutorial", &code, &["run", "-"], &script));
    assert_passes(&with_plugin("tutorial", &planted, &["run", "-"], &script));
    let found = with_plugin("tutorial", &planted, &find, "");
    assert!(out(&found).contains("linearizable is violated after 8 steps"), "{}{}", out(&found), errors(&found));
    assert_passes(&with_plugin("tutorial", &planted, &["run", "-"], &out(&found)));
    let proof = with_plugin("tutorial", &code, &[&find[..], &["--events", "0", "--moves", "5000"]].concat(), "");
    assert!(out(&proof).contains("No invariant is violated within the bounds"), "{}", out(&proof));
}

#[test]
fn a_node_knows_the_names_of_those_that_start_after_it() {
    let code =
        toy("", "s.n++", "").replace("() => ({ n: 0 })", "(ctx) => (ctx.broadcast('Ping'), { n: 0, all: ctx.nodes })");
    let script =
        "protocol toy\nnodes a b c\nspacing 0ms\nrun 1s\nexpect all a is a b c\nexpect n a is 2\nverdict holds";
    assert_passes(&with_plugin("founders", code, &["run", "-"], script));
}

#[test]
fn default_cells_show_tuples_and_nested_values() {
    let state = "{ lastSeen: [1, 'a'], queue: [[1, 'a'], [2, 'b']], store: { x: { at: 1, by: ['a', 'b'] } }, \
                 asked: { 1: 'write x', 2: 'read' }, clock: [0, 7] }";
    let script = "protocol toy\nnodes a\nrun 1s\nexpect lastSeen a is (1,a)\nexpect lastSeen a is 1 a\n\
                  expect queue a has 2:b\nverdict holds";
    let output = with_plugin("cells", toy("", "", "").replace("{ n: 0 }", state), &["run", "--tables", "-"], script);
    assert_passes(&output);
    for text in ["Last seen", "(1,a) (2,b)", "x:(1,[a,b])", "1:write x, 2:read", "(0,7)"] {
        assert!(out(&output).contains(text), "{text} in {}", out(&output));
    }
}

#[test]
fn a_misspelled_protocol_gets_a_suggestion() {
    for command in ["find", "swarm"] {
        assert_fails_with(&call(&[command, "--protocol", "paxso"]), "Did you mean “paxos”?");
    }
}

#[test]
#[ignore = "slow: plays many runs"]
fn paxos_survives_random_faults() {
    assert_passes(&call(&["swarm", "--protocol", "paxos", "--transport", "direct", "--seeds", "3"]));
    assert_passes(&call(&[
        "swarm",
        "--faults",
        "fixed",
        "--protocol",
        "paxos",
        "--transport",
        "direct",
        "--seeds",
        "1",
    ]));
}

#[test]
fn the_starter_has_a_counterexample_and_is_not_overwritten() {
    let folder = folder("plugin-new", &[]);
    let file = folder.join("ballot.js");
    _ = fs::remove_file(&file);
    let new =
        || Command::new(env!("CARGO_BIN_EXE_consensus-lab")).args(["new", "ballot"]).current_dir(&folder).output();
    assert_passes(&new().expect("the program starts"));
    assert_fails_with(&new().expect("the program starts"), "ballot.js cannot be written");
    let found = call(&["find", "--plugin", &file.to_string_lossy(), "--protocol", "ballot", "--off", "vote_once"]);
    assert!(out(&found).contains("one_leader"), "{}{}", out(&found), errors(&found));
}

#[test]
fn an_exception_names_its_line_and_its_step() {
    assert_step_fails("throws", "", "s.x.y = 1", "toy.js: line 5: TypeError");
}

#[test]
fn no_file_passes_in_which_the_plugin_throws() {
    let code = "export default {
      name: 'toy', init: () => ({ n: 0 }),
      requests: { poke: (ctx, s) => void s.n++, kick: (ctx, s) => s.no.field },
      invariants: { small: (states) => states.every((s) => s.n < 1 || s.no.field) },
    };";
    let script = |line, verdict| format!("protocol toy\nnodes a\n{line}\nrun 2s\nexpect property small\n{verdict}\n");
    let (poke, kick) = (script("at 1s poke at a", "verdict broken"), script("at 1s kick at a", ""));
    let files = [("1.txt", &*poke), ("2.txt", &script("", "verdict holds")), ("3.txt", &poke), ("4.txt", &kick)];
    let scripts = folder("throwing-scripts", &files);
    let output = with_plugin("throwing", code, &["run", &scripts.to_string_lossy()], "");
    assert_fails_with(&output, "(when small is checked)");
    let text = out(&output);
    let failed: Vec<bool> =
        text.lines().filter(|it| it.contains(".txt: ")).map(|it| it.starts_with("FAILED")).collect();
    assert_eq!(failed, [true, false, true, true], "{text}");
    assert!(text.contains("1.txt: the plug-in failed") && text.ends_with("1 passed, 3 failed\n"), "{text}");
}

#[test]
fn a_search_finds_the_way_to_an_exception() {
    let script = "protocol toy\nnodes a b\nrun 1s\ncheck requests 1\n";
    let output = with_plugin("search", toy("", "throw new Error('no')", ""), &["find", "--check", "-"], script);
    assert_fails_with(&output, "line 5: Error: no");
    assert!(out(&output).contains("plugin_runs"), "{}", out(&output));
}

#[test]
fn an_endless_loop_runs_out_of_fuel() {
    assert_step_fails("loop", "", "for (;;) try { for (;;); } catch {}", "out of fuel");
}

#[test]
fn a_long_built_in_runs_out_of_fuel() {
    assert_step_fails("built-in", "", "Array.prototype.reverse.call({ length: 2 ** 53 - 1 })", "out of fuel");
}

#[test]
fn memory_and_stack_are_bounded() {
    assert_step_fails("memory", "", "const all = []; for (;;) all.push(new ArrayBuffer(8e6))", "out of memory");
    assert_step_fails("stack", "const f = () => f() + 1;", "f()", "stack overflow");
}

#[test]
fn a_thrown_null_is_not_taken_for_a_lack_of_memory() {
    assert_step_fails("null", "", "throw null", "toy.js: null (when");
    assert_step_fails("null-text", "", "throw 'null'", "toy.js: null (when");
    assert_step_fails("null-inside", "", "throw { toString() { throw null; } }", "cannot be shown");
    // Small values leave QuickJS no room for an error, so it throws null itself.
    let fill = "const all = [new ArrayBuffer(120 << 20)]; for (let last = null; ; ) last = { last };";
    assert_step_fails("full", "", fill, "toy.js: out of memory");
    assert_step_fails("full-logged", "", &format!("console.log(1); {fill}"), "toy.js: out of memory");
    assert_step_fails("full-or-null", "", &format!("if (s.n) throw null; {fill}"), "out of memory");
}

#[test]
fn answers_are_checked() {
    assert_step_fails("large", "", "s.n = 'x'.repeat(300000)", "oversized answer");
    assert_step_fails("node", "", "ctx.send('z', 'Ping')", "there is no node “z”");
    assert_step_fails("set", "", "s.n = new Set()", "a Set is not JSON");
    assert_step_fails("nan", "", "s.n = s.missing + 1", "“n” is NaN");
}

#[test]
fn state_in_globals_and_randomness_are_refused() {
    assert_step_fails("counter", "let n = 0;", "s.n = ++n", "two different results");
    assert_step_fails("random", "", "s.n = Math.random()", "Math.random is not available");
    assert_step_fails("date", "", "s.n = Date.now()", "Date is not available");
    let code =
        toy("let seen = 0;", "s.n = seen", "").replace("ctx.broadcast('Ping')", "(seen = 1, ctx.broadcast('Ping'))");
    assert_fails_with(&with_plugin("shared", code, &["run", "-"], POKE), "two different results");
}

#[test]
fn a_plugin_that_cannot_be_loaded_says_why() {
    let load = |code: String| with_plugin("load", code, &["run", "-"], "");
    assert_fails_with(&load(toy("", "s.n +", "")), "line 5: SyntaxError");
    assert_fails_with(&load(toy("", "", "").replace("'toy'", "'raft'")), "already a protocol “raft”");
    assert_fails_with(&load(toy("", "", "rules: { 'a b': '' }")), "invalid rule “a b”");
    assert_fails_with(&load(toy("", "", "invariant: {}")), "no field “invariant”");
}

#[test]
fn another_engine_is_refused() {
    let engine = folder("plugin-engine", &[("quickjs.wasm", "")]).join("quickjs.wasm");
    let mut command = Command::new(env!("CARGO_BIN_EXE_consensus-lab"));
    let output = command.args(["rules", "paxos"]).env("CONSENSUS_LAB_QUICKJS", engine).output();
    assert_fails_with(&output.expect("the program starts"), "is not that of quickjs-wasi");
}

#[test]
fn texts_have_no_terminal_escapes() {
    let output = with_plugin("escape", toy("", r"ctx.note('is \x1b[31mred')", ""), &["run", "--notes", "-"], POKE);
    assert!(out(&output).contains("b is \u{fffd}[31mred."), "{}", out(&output));
}

#[test]
fn liveness_and_history_are_judged() {
    let fields = "history: { asked: 0 }, observe(h, e) { if (e.type === 'request') h.asked++; },
        liveness: { counted: { withinMs: 500, check: (all, { history }) => all[1]?.n >= history.asked || !history.asked } }";
    let script = |end: &str| format!("{POKE}{end}\n");
    let run = |body, end| with_plugin("liveness", toy("", body, fields), &["run", "-"], &script(end));
    assert_passes(&run("s.n++", "expect property counted\nverdict holds"));
    assert_passes(&run("ctx.broadcast('Ping')", "expect broken property counted\nverdict broken"));
}

#[test]
fn a_state_in_memory_is_restored_by_replay() {
    let fields = "state: 'memory', view: (s) => ({ n: s.seen?.size ?? 0 }),
        invariants: { few: (all) => all.every((s) => s.n < 3) },
        starts: { start: { requests: ['poke', 'poke', 'poke'] } }";
    let code = toy("", "s.seen ??= new Set(); s.seen.add(s.seen.size)", fields);
    let script = "protocol toy\nnodes a b c\nrun 1s\ncheck requests 1 duplicates 2\nexpect shortest 6\n";
    assert_passes(&with_plugin("replay", code, &["find", "--check", "-"], script));
}

/// A wasm plug-in that gives `description` as its first answer and `answer` as every other, after running `code`.
fn wasm(description: &str, answer: &str, code: &[u8]) -> Vec<u8> {
    let sized = |bytes: &[u8]| [&[bytes.len() as u8 | 0x80, (bytes.len() >> 7) as u8], bytes].concat();
    let section = |id: u8, parts: &[&[u8]]| [vec![id], sized(&parts.concat())].concat();
    let text = |text: &str| sized(&[&(text.len() as u32).to_le_bytes(), text.as_bytes()].concat());
    // The request to describe is the only one of 17 bytes. The answers are at 0 and 1024, and requests go to 2048.
    let call = [&[0, 0x20, 1, 0x41, 17, 0x46, 0x04, 0x40, 0x41, 0, 0x0f, 0x0b], code, &[0x41, 0x80, 8, 0x0b]].concat();
    let sections = [
        section(1, &[&[2, 0x60, 1, 0x7f, 1, 0x7f, 0x60, 2, 0x7f, 0x7f, 1, 0x7f]]),
        section(3, &[&[2, 0, 1]]),
        section(5, &[&[1, 0, 1]]),
        section(6, &[&[1, 0x7f, 1, 0x41, 0, 0x0b]]),
        section(7, &[b"\x03\x06memory\x02\0\x09lab_alloc\0\0\x08lab_call\0\x01"]),
        section(10, &[&[2], &sized(&[0, 0x41, 0x80, 16, 0x0b]), &sized(&call)]),
        section(11, &[&[2, 0, 0x41, 0, 0x0b], &text(description), &[0, 0x41, 0x80, 8, 0x0b], &text(answer)]),
    ];
    [b"\0asm\x01\0\0\0".to_vec(), sections.concat()].concat()
}

#[test]
#[ignore = "slow: uses up the fuel of a step"]
fn a_wasm_module_is_a_plugin_with_the_same_limits() {
    const TOY: &str = r#"{"interface":1,"name":"toy"}"#;
    const STARTED: &str = r#"{"state":0,"effects":[{"note":{"text":"is ready"}}]}"#;
    let run = |module| with_plugin("wasm", module, &["run", "--notes", "-"], "protocol toy\nnodes a\nrun 1s\n");
    assert!(out(&run(wasm(TOY, STARTED, &[]))).contains("a is ready."));
    assert_fails_with(&run(wasm(TOY, r#"{"state":0}"#, &[])), "malformed answer: missing field `effects`");
    assert_fails_with(&run(wasm(&TOY.replace('1', "2"), STARTED, &[])), "has interface 2");
    assert_fails_with(&run(wasm(TOY, STARTED, &[0x03, 0x40, 0x0c, 0, 0x0b])), "out of fuel");
    assert_fails_with(&run(wasm(TOY, STARTED, &[0x41, 0, 0x41, 0, 0x10, 1, 0x1a])), "stack overflow");
    assert_fails_with(&run(wasm(TOY, STARTED, &[0x41, 0x7f, 0x0f])), "outside the memory");
    // The global after the module's own would be the fuel counter.
    assert_fails_with(&run(wasm(TOY, STARTED, &[0x41, 1, 0x24, 1])), "invalid wasm module");
}

#[test]
fn a_plugin_may_be_in_utf_16() {
    let code: Vec<u8> =
        format!("\u{feff}{}", toy("", "s.n += 1;", "")).encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert_passes(&with_plugin("utf-16", code, &["run", "-"], &format!("{POKE}expect n b is 1\nverdict holds\n")));
}

#[test]
fn a_failure_stays_one_whatever_its_text() {
    let code = toy("", "", "")
        .replace("(ctx) => ctx.broadcast('Ping')", "(ctx, s, _, id) => ctx.reply(id, 'unknown: key', 'failed')");
    let script = format!("{POKE}expect answer poke at a is failed\nverdict holds\n");
    assert_passes(&with_plugin("unknown", code, &["run", "-"], &script));
}

#[test]
fn the_audit_restores_the_globals_of_a_module() {
    let module = wasm(
        r#"{"interface":1,"name":"toy"}"#,
        r#"{"state":0,"effects":[]}"#,
        &[
            // Traps unless the global equals the word at 4096, and then adds 1 to both.
            0x23, 0, 0x41, 0x80, 32, 0x28, 2, 0, 0x47, 0x04, 0x40, 0, 0x0b, //
            0x23, 0, 0x41, 1, 0x6a, 0x24, 0, 0x41, 0x80, 32, 0x23, 0, 0x36, 2, 0,
        ],
    );
    let output = with_plugin("globals", module, &["run", "-"], "protocol toy\nnodes a b c\nrun 1s\n");
    assert_passes(&output);
}

#[test]
fn the_audit_accepts_a_module_that_sets_up_its_memory_on_first_use() {
    let module = wasm(
        r#"{"interface":1,"name":"toy"}"#,
        r#"{"state":0,"effects":[]}"#,
        &[
            // If the word at 4096 is 0, points it to 4100, and that word to the answer. Then follows both pointers.
            0x41, 0x80, 32, 0x28, 2, 0, 0x45, 0x04, 0x40, //
            0x41, 0x80, 32, 0x41, 0x84, 32, 0x36, 2, 0, 0x41, 0x84, 32, 0x41, 0x80, 8, 0x36, 2, 0, 0x0b, //
            0x41, 0x80, 32, 0x28, 2, 0, 0x28, 2, 0, 0x0f,
        ],
    );
    assert_passes(&with_plugin("pointers", module, &["run", "-"], "protocol toy\nnodes a b c\nrun 1s\n"));
}

#[test]
fn a_module_that_calls_an_import_gets_its_name() {
    // One section per line. Of the two imports, `lab_call` calls the second.
    let module = b"\0asm\x01\0\0\0\
        \x01\x0c\x02\x60\x01\x7f\x01\x7f\x60\x02\x7f\x7f\x01\x7f\
        \x02\x16\x02\x03env\x04exit\0\0\x03env\x03log\0\x01\
        \x03\x03\x02\0\x01\
        \x05\x03\x01\0\x01\
        \x07\x21\x03\x06memory\x02\0\x09lab_alloc\0\x02\x08lab_call\0\x03\
        \x0a\x0f\x02\x04\0\x41\0\x0b\x08\0\x20\0\x20\x01\x10\x01\x0b";
    assert_fails_with(&with_plugin("import", module, &["run", "-"], ""), "called the import “env.log”");
}

#[test]
fn a_module_that_needs_its_start_function_gets_a_hint() {
    // One section per line. `_start` does nothing, and `lab_call` returns an empty answer.
    let module = b"\0asm\x01\0\0\0\
        \x01\x0f\x03\x60\x01\x7f\x01\x7f\x60\x02\x7f\x7f\x01\x7f\x60\0\0\
        \x03\x04\x03\0\x01\x02\
        \x05\x03\x01\0\x01\
        \x07\x2a\x04\x06memory\x02\0\x09lab_alloc\0\0\x08lab_call\0\x01\x06_start\0\x02\
        \x0a\x0e\x03\x04\0\x41\x08\x0b\x04\0\x41\0\x0b\x02\0\x0b";
    assert_fails_with(&with_plugin("start", module, &["run", "-"], ""), "exports _start, which the lab does not call");
    let library = with_plugin("start", wasm("", "", &[]), &["run", "-"], "");
    assert_fails_with(&library, "malformed answer");
    assert!(!errors(&library).contains("_start"), "{}", errors(&library));
}

/// The invariant `unseen` holds until the observer has seen a node that has counted.
const OBSERVER: &str = "history: { n: 0 }, observe(h, e) { if (e.state?.n) h.n = 1; },
    invariants: { unseen: (_, { history }) => history.n === 0 },";

#[test]
fn the_observer_sees_a_step_that_a_crash_cuts_short() {
    let code = toy("", "s.n++; ctx.broadcast('Ping'); ctx.broadcast('Ping')", OBSERVER);
    let script = "protocol toy\nnodes a b\nnetwork latency=10ms\nat 1s crash b after 1 message\nat 1s poke at a\n\
                  at 1005ms crash a\nrun 2s\nexpect from 0s property unseen\nverdict broken\n";
    assert_passes(&with_plugin("cut-short", code, &["run", "-"], script));
}

#[test]
fn observes_durable_hides_a_state_until_it_is_on_disk() {
    let run = |flag: bool, lines: &str| {
        let code = toy("", "ctx.save({ n: ++s.n })", &format!("{OBSERVER} observesDurable: {flag}"));
        let head = "protocol toy\nnodes a b\nat 500ms disk latency=500ms\nat 1s poke at a\nrun 3s";
        with_plugin("durable", code, &["run", "-"], &format!("{head}\n{lines}\nverdict holds\n"))
    };
    assert_passes(&run(false, "expect at 1.3s not property unseen"));
    assert_passes(&run(true, "expect at 1.3s n b is 1\nexpect at 1.3s property unseen\nexpect not property unseen"));
    assert_passes(&run(true, "at 1.3s crash b\nat 1.4s restart b\nexpect from 0s property unseen"));
}

#[test]
fn at_a_violation_a_log_that_is_too_long_begins_where_the_rows_differ() {
    let (code, script) = (include_str!("../data/plugins/long-logs.js"), include_str!("../data/plugins/long-logs.txt"));
    let text = out(&with_plugin("long-logs", code, &["run", "--tables", "-"], script));
    let (before, at_failure) = text.split_once("  failure\n").expect("the invariant is violated");
    assert!(!before.contains("#9"), "{before}");
    assert!(at_failure.contains("#9: e9 T1, e10 T1, ") && at_failure.contains("#9: odd T1, e10 T1, "), "{at_failure}");
}
