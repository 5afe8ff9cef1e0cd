//! The source lines of a plug-in's steps, and the fields that its properties read.
//!
//! In these sources, `//: TEXT` says what the failing step does on that line. It does nothing on any other.

use std::process::Command;

use serde_json::Value;

use super::{errors, folder, out};

const WASM_ENGINE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/node_modules/quickjs-wasi/quickjs.wasm");
const GO: &str = "at 0s go at a";

fn explain_with(engine: &str, test: &str, source: &str, actions: &str) -> Value {
    let script = format!("protocol toy\nnodes a b c\nspacing 0s\nrun 1s\n{actions}\n");
    let mut command = Command::new(env!("CARGO_BIN_EXE_consensus-lab"));
    command.current_dir(folder(&format!("lines-{test}"), &[("toy.js", source), ("run.txt", &script)]));
    command.args(["run", "--json", "--plugin", "toy.js", "run.txt"]).env("CONSENSUS_LAB_QUICKJS", engine);
    let output = command.output().expect("the program starts");
    let report = serde_json::from_str::<Value>(out(&output).lines().next().unwrap_or_default());
    report.unwrap_or_else(|_| panic!("{}", errors(&output)))["explanation"].take()
}

fn list(value: &Value) -> &[Value] {
    value.as_array().expect("it is a list")
}

fn text(value: &Value) -> &str {
    value.as_str().expect("it is a text")
}

/// Compares the last step with the comments of the source. Returns the step's first line.
fn assert_lines(test: &str, source: &str, actions: &str) -> u64 {
    let explanation = explain_with("", test, source, actions);
    let step = list(&explanation["steps"]).last().expect("the failure has steps");
    for (code, line) in source.replace("\r\n", "\n").split(['\n', '\r']).zip(1..) {
        let entries = list(&step["source"]).iter().filter(|entry| entry["line"] == line);
        let found = Vec::from_iter(entries.map(|entry| format!("{} {}", text(&entry["kind"]), text(&entry["text"]))));
        assert_eq!(found.join(" | ").trim(), code.split_once("//: ").unwrap_or_default().1, "{code}\n{step}");
        assert_eq!(list(&step["lines"]).contains(&line.into()), !found.is_empty(), "{code}");
    }
    step["lines"][0].as_u64().expect("the step has lines")
}

/// A plug-in whose request `go` has this handler, and has to set `done`.
fn toy(helpers: &str, handler: &str) -> String {
    format!(
        "{helpers}
        export default {{
          name: 'toy',
          init: () => ({{ done: false, n: 0, log: [], seen: {{ a: 1, b: 2 }} }}),
          invariants: {{ open: (states) => states.every((s) => !s.done) }},
          timers: {{ tick() {{}} }},
          on: {{ Ping() {{}} }},
          requests: {{
            {handler}
          }},
        }}"
    )
}

fn writer() -> String {
    let helpers = "const less = (a, b) => a < b; //: return less returns true
        function persist(ctx, s) {
          ctx.save({ n: s.n }); //: save saves n: 2
        }";
    let handler = "go(ctx, s, _, request) { //: handler
          const entry = { v: 1 };
          s.log.push(entry); //: write log: – → {v:1}
          entry.v = 2; //: write log: {v:1} → {v:2}
          if (!s.log.includes(entry)) return;
          const { log } = s;
          log.splice(0, 1, 'y', 'x'); //: write log: {v:2} → y x
          log.sort(); //: write log: y x → x y
          delete s.seen.a; //: write seen.a: 1 → –
          s.n = Math.max(s.n, -1); //: write n stays 0
          s.log[s.log.length - 1] ||= 'z'; //: write log.1 stays y
          entry.v = 2;
          Object.freeze(s.seen);
          Object.assign(s, { done: less(0, 1), n: s.seen.b }); //: write done: false → true; n: 0 → 2
          persist(ctx, s); //: call calls persist
          ctx.peers.forEach((peer) => {
            ctx.send(peer, 'Ping', { n: 1 }); //: send sends Ping to b, c (n: 1)
          });
          ctx.setTimer('tick', 5, 9); //: timer sets tick to 5–9 ms
          ctx.reply(request, 'no', 'failed'); //: reply replies no (failed)
          if (s.done) return; //: return returns here
          s.n = 9;
        }";
    toy(helpers, handler)
}

#[test]
fn a_step_has_the_lines_of_its_writes_and_effects() {
    assert_eq!(assert_lines("writes", &writer(), GO), 12);
    for end in ["\r\n", "\r"] {
        assert_eq!(assert_lines("writes", &format!("\u{feff}/* é\n */{}", writer()).replace('\n', end), GO), 13);
    }
    assert_lines("writes", &writer(), "transport sockets\nat 500ms go at a");
}

#[test]
fn unusual_syntax_is_traced() {
    let handler = r"go: { run: function (ctx, s) { //: handler
          const odd = /[/'{]/.test(`}${[1].map((x) => `${x})`)}
            return`) ? (x) => x : { if: 4 / 2 }
          function* numbers() { yield 1; yield 2 }
          outer: for (const n of numbers())
            for (;;)
              if (n > 5) break outer
              else {
                s.n += n //: write n: 0 → 3
                continue outer //: return continues here
              }
          while (s.n-- > 2) //: write n: 3 → 1
            odd.return?.()
          do s.log.push(0) //: write log: – → 0 0
          while (s.log.length < 2)
          switch (s.n) {
            case odd ? 1 : 2:
            default:
              ++s.n //: write n: 1 → 2
          }
          try { null.x } catch {
            s.done = true //: write done: false → true
          }
        } }";
    assert_lines("syntax", &toy("", handler), GO);
}

#[test]
fn a_wrapped_handler_has_its_own_line() {
    let handler = "go: guarded((ctx, s) => { //: handler
          s.done = true; //: write done: false → true
        })";
    assert_lines("wrapped", &toy("const guarded = (run) => (...all) => run(...all);", handler), GO);
}

#[test]
fn a_step_that_throws_has_its_lines_up_to_there() {
    let handler = "go(ctx, s) { //: handler
          s.n++; //: write n: 0 → 1
          throw new Error('no'); //: throw Error: no
        }";
    assert_lines("throws", &toy("", handler), GO);
}

#[test]
fn only_the_handler_is_claimed_if_tracing_changes_the_step_or_takes_too_long() {
    for body in ["s.n = String(() => 1).length", "for (let i = 0; i < 20000; i++) s.n = 0", "const $probe = 1"] {
        let handler = format!(
            "go(ctx, s) {{ //: handler the rest of this step could not be traced
              {body};
              s.done = true;
            }}"
        );
        assert_lines("untraced", &toy("", &handler), GO);
    }
}

#[test]
fn a_restart_has_the_lines_of_init_and_of_a_message_to_itself() {
    let source = "export default {
          name: 'toy',
          init(ctx, disk) { //: handler on disk: n: 1
            ctx.tell(ctx.me, 'Wake', disk); //: send sends Wake to a (n: 1)
            const s = { n: 0 }; //: write n: 0
            s.isOld = 'n' in disk; //: write isOld: – → true
            return s;
          },
          on: {
            Wake: (ctx, s, { n = 0 }) => (s.n = n), //: handler n: 1, from: a | write n: 0 → 1
          },
          requests: { go: (ctx) => ctx.save({ n: 1 }) },
          invariants: { zero: (states) => states.every((s) => s.n === 0) },
        }";
    assert_eq!(assert_lines("restart", source, "at 0s go at a\nat 1ms crash a\nat 2ms restart a"), 3);
}

#[test]
fn a_state_in_memory_is_traced() {
    let source = "class Node {
          #count = 0
          seen = new Map()
          get count() { return this.#count }
          add() {
            this.#count++ //: write count: 1 → 2
            this.seen.set('k', this.#count) //: write seen.k: 1 → 2
          }
        }
        export default {
          name: 'toy',
          state: 'memory',
          init: () => new Node(),
          view: ({ count }) => ({ count }),
          requests: {
            go(ctx, node) { //: handler
              node.add() //: call calls add
            },
          },
          invariants: { few: (states) => states.every((s) => s.count < 2) },
        }";
    assert_lines("memory", source, "at 0s go at a\nat 1ms go at a");
}

#[test]
fn a_row_shows_a_change_of_only_a_nested_key() {
    let source = toy("", "go(ctx, s) { s.done = s.n > 0; s.log = [{ [s.n++]: 1 }]; }");
    let explanation = explain_with("", "keys", &source, "at 0s go at a\nat 1ms go at a");
    let change = list(&explanation["steps"][1]["changes"]).iter().find(|it| it["column"] == "state.log");
    assert_eq!(change.map(|it| [text(&it["before"]), text(&it["after"])]), Some(["{0:1}", "{1:1}"]));
}

/// A plug-in with these fields, whose nodes each pick a value.
fn picker(fields: &str) -> String {
    format!(
        "const agree = (values) => new Set(values.filter(Boolean)).size < 2;
        export default {{
          name: 'toy',
          init: () => ({{ count: 0, value: null }}),
          requests: {{ 'pick {{value}}'(ctx, s, {{ value }}) {{ s.count++; s.value = value; }} }},
          {fields}
        }}"
    )
}

const AGREE: &str = "invariants: { agree: (states) => agree(states.map((s) => s.value)) },";
const OBSERVED: &str = "history: { values: {}, counts: {} },
    observe(h, { node, state }) { if (state) { h.values[node] = state.value; h.counts[node] = state.count; } },
    invariants: { agree: (_, { history }) => agree(Object.values(history.values)) },";
const PICKS: &str = "at 0s pick x at a\nat 1ms pick y at c";

fn reads(explanation: &Value) -> String {
    let read =
        |it: &Value| format!("{} {}", text(&it["column"]), String::from_iter(list(&it["nodes"]).iter().map(text)));
    Vec::from_iter(list(&explanation["reads"]).iter().map(read)).join(", ")
}

#[test]
fn a_property_has_the_fields_that_it_reads_and_the_nodes_that_violate_it() {
    for fields in [
        AGREE,
        OBSERVED,
        "invariants: { agree: (states) => agree(states.map((s) => ({ ...s }).value)) },",
        "watch: (s) => ({ n: s.count, v: s.value }), invariants: { agree: (all) => agree(all.map((s) => s.v)) },",
        "watch: (s) => s.value, invariants: { agree },",
    ] {
        let reads_after = |actions| reads(&explain_with("", "reads", &picker(fields), actions));
        assert_eq!(reads_after(PICKS), "value ac", "{fields}");
        assert_eq!(reads_after("at 0s pick x at a\nat 0s pick x at b\nat 1ms pick y at c"), "value abc", "{fields}");
    }
}

#[test]
fn the_cells_that_a_property_names_are_the_violating_ones() {
    let named = AGREE.replace(")) }", ")) || { why: 'c differs', nodes: ['c'], column: 'value' } }");
    assert_eq!(reads(&explain_with("", "named", &picker(&named), PICKS)), "value c");
    let computed = named.replace("'value' }", "'loud' }") + "columns: { value: {}, loud: (s) => `${s.value}!` },";
    assert_eq!(reads(&explain_with("", "named", &picker(&computed), PICKS)), "value ac, loud c");
}

#[test]
fn a_field_that_is_read_is_shown_with_any_table() {
    for (columns, column, values) in [
        ("choice: (s) => s.value", "choice", ""),
        ("value: { detail: true }", "value", ""),
        ("ready: { title: 'Value', value: (s) => s.value !== null }", "state.value", "x––x–y"),
    ] {
        let source = picker(&format!("{AGREE} columns: {{ count: {{}}, {columns} }},"));
        let explanation = explain_with("", "columns", &source, PICKS);
        assert_eq!(reads(&explanation), format!("{column} ac"));
        assert_eq!(text(&explanation["reads"][0]["title"]).to_lowercase(), column);
        let texts = list(&explanation["reads"][0]["values"]).iter().map(|it| text(&it["text"]));
        assert_eq!(String::from_iter(texts), values);
        let changes = list(&explanation["steps"]).iter().flat_map(|step| list(&step["changes"]));
        let violating = changes.filter(|it| it["column"] == column && it["isViolating"] == true);
        assert_eq!(String::from_iter(violating.map(|it| text(&it["after"]))), "xy", "{columns}");
    }
}

#[test]
#[ignore = "needs the wasm build of QuickJS, from `npm ci`"]
fn both_engines_give_the_same_lines_and_reads() {
    let untraced = toy("", "go(ctx, s) { s.done = String(() => 1); }");
    for (source, actions) in [(writer(), GO), (untraced, GO), (picker(OBSERVED), PICKS)] {
        let [linked, wasm] = ["", WASM_ENGINE].map(|engine| explain_with(engine, "engines", &source, actions));
        assert!(!list(&wasm["steps"][0]["lines"]).is_empty());
        assert_eq!(linked, wasm);
    }
}
