//! `test` needs no declaration to find a plain bug, and a failure names the declaration that would rule it out.

use std::fs;
use std::path::Path;
use std::process::Output;

use super::test_command::{assert_ends, project};
use super::{call_in, out};

const UNTIL_FOUND: &str = "test mine.js --threads 1 --time-limit 600s";
/// A search that is limited by its work, and exits with 1 if it finds nothing.
const FIND: &str = "find --plugin mine.js --protocol toy --threads 1 --states 300 --events 10000 --moves 20000";

/// One node with a durable state. `requests` are functions of the state and the blanks. They return the answer, `false` to
/// refuse, or `null` to give none.
fn server(requests: &str, more: &str, workload: &str) -> String {
    format!(
        "const served = (serve) => (ctx, s, blanks, request) => {{
            const answer = serve(s, blanks);
            ctx.save({{ s: kept(s) }});
            if (answer !== null) ctx.reply(request, answer, answer === false ? 'failed' : 'done');
        }};
        const kept = (s) => s;
        const requests = Object.entries({{ {requests} }}).map(([line, serve]) => [line, served(serve)]);
        export default {{
            name: 'toy', init: (ctx, disk) => disk.s ?? {{ data: {{}}, items: [], n: 0 }},
            requests: Object.fromEntries(requests), {more}, workload: {{ nodes: [1, 1], {workload} }} }};"
    )
}

const STORE: &str = "'put {key} {value}': (s, { key, value }) => void (s.data[key] = value, s.last = key),
    'get {key}': (s, { key }) => s.data[key] ?? 'none',
    'append {key} {value}': (s, { key, value }) => void (s.data[key] = (s.data[key] ?? '') + value, s.last = key),
    'delete {key}': (s, { key }) => void delete s.data[key],
    'cas {key} {old} {new}': (s, it) => s.data[it.key] === it.old && void (s.data[it.key] = it.new, s.last = it.key)";
const KV: &str = "linearizable: 'kv'";
const ANYTHING: &str = "invariants: { counted: (all) => all.every((s) => s.n >= 0) }";

fn edited(code: &str, old: &str, new: &str) -> String {
    assert!(code.contains(old), "{old}");
    code.replace(old, new)
}

fn assert_finds_nothing(code: &str) {
    assert_ends(&call_in(&project("correct", code, None), FIND), 1, &[]);
}

/// Adds to the workload what a failure has named, and tests again beside the saved failure.
fn declare_as_told(root: &Path, failed: &Output) -> Output {
    let text = out(failed);
    let (_, line) = text.rsplit_once("add: workload: { ").expect("the failure names a declaration");
    let (field, _) = line.split_once(" }").expect("the line ends");
    let code = fs::read_to_string(root.join("mine.js")).unwrap();
    fs::write(root.join("mine.js"), edited(&code, "workload: { ", &format!("workload: {{ {field}, "))).unwrap();
    call_in(root, "test mine.js --threads 1 --time-limit 1ms")
}

fn assert_fails_until_declared(code: &str, texts: &[&str]) {
    let root = project("declared", code, None);
    let failed = call_in(&root, UNTIL_FOUND);
    assert_ends(&failed, 1, texts);
    assert_ends(&declare_as_told(&root, &failed), 0, &["The run no longer applies"]);
}

#[test]
fn each_verb_of_a_store_is_judged_with_two_keys_and_repeated_values() {
    let correct = server(STORE, KV, "");
    assert_finds_nothing(&correct);
    for (old, new) in [
        ("data[key]", "data.key"),
        ("kept = (s) => s", "kept = (s) => ({ ...s, data: { [s.last]: s.data[s.last] } })"),
        ("delete s.data[key]", "0"),
        ("(s.data[key] ?? '') + value", "s.data[key]"),
        (
            "(s.data[key] = value,",
            "(s.items.includes(key + value) || (s.data[key] = value), s.items.push(key + value),",
        ),
    ] {
        let code = edited(&correct, old, new)
            .replace("s.data[it.key]", if new == "data.key" { "s.data.key" } else { "s.data[it.key]" });
        assert_ends(&call_in(&project("store", &code, None), UNTIL_FOUND), 1, &["linearizable is violated"]);
    }
}

#[test]
fn a_verb_that_the_model_cannot_judge_is_refused_until_it_is_ignored() {
    let requests = format!("{STORE}, compact: () => 'ok'");
    let root = project("unjudged", &server(&requests, KV, ""), None);
    for command in [
        UNTIL_FOUND,
        FIND,
        "swarm --plugin mine.js --protocol toy",
        "swarm --faults fixed --plugin mine.js --protocol toy",
    ] {
        assert_ends(&call_in(&root, command), 2, &["cannot judge “compact”", "ignore: ['compact']"]);
    }
    assert_finds_nothing(&server(&requests, "linearizable: { model: 'kv', ignore: ['compact'] }", ""));

    let harmful = format!("{STORE}, 'compact {{key}}': (s, {{ key }}) => void delete s.data[key]");
    let code = server(&harmful, "linearizable: { model: 'kv', ignore: ['compact'] }", "");
    assert_ends(&call_in(&project("harmful", &code, None), UNTIL_FOUND), 1, &["linearizable is violated"]);
}

#[test]
fn a_repeated_value_fails_unless_values_are_unique() {
    let book = "'book {seat}': (s, { seat }) => void (s.items = [...s.items.slice(-4), seat])";
    let once = "invariants: { once: (all) => all.every((s) => new Set(s.items).size === s.items.length) }";
    assert_fails_until_declared(&server(book, once, ""), &["once is violated", "values: 'unique'"]);
    assert_finds_nothing(&server(book, once, "values: 'unique'"));
}

#[test]
fn a_failure_that_needs_no_repeated_value_does_not_blame_one() {
    let add = "'add {item}': (s, { item }) => void s.items.push(item)";
    let code = server(add, "invariants: { few: (all) => all.every((s) => s.items.length < 7) }", "");
    let output = call_in(&project("plain", &code, None), UNTIL_FOUND);
    assert_ends(&output, 1, &["few is violated"]);
    assert!(!out(&output).contains("'unique'"), "{}", out(&output));
}

#[test]
fn a_value_repeats_between_verbs() {
    for example in ["", "example: 'add apple',"] {
        let code = format!(
            "export default {{ name: 'toy', init: () => ({{ items: [], gone: 0 }}), requests: {{
                'add {{item}}': {{ {example} run(ctx, s, {{ item }}, r) {{ s.items = [item]; ctx.reply(r); }} }},
                'remove {{item}}'(ctx, s, {{ item }}, r) {{ if (s.items.includes(item)) s.gone = 1; ctx.reply(r); }} }},
                invariants: {{ it: (all) => all.every((s) => !s.gone) }} }};"
        );
        assert_ends(&call_in(&project("verbs", &code, None), FIND), 0, &["it is violated", "remove "]);
    }
}

#[test]
fn any_request_that_is_never_served_fails_until_that_is_declared() {
    let proof = format!("{ANYTHING}, proof: {{ request: 'ping' }}");
    for (requests, more, texts) in [
        ("bump: (s) => (s.n++ > 0 ? null : 'ok')", ANYTHING, ["never answers “bump”", "mayBlock: ['bump']"]),
        ("ping: () => 'ok', wait: () => null", &*proof, ["never answers “wait”", "mayBlock: ['wait']"]),
        ("ping: () => 'ok', 'look {at}': () => false", &*proof, ["No node serves “look", "mayRefuse: ['look']"]),
        ("take: (s) => s.n < 3 && ++s.n", ANYTHING, ["“take”", "mayRefuse: ['take']"]),
        ("decide: (s) => s.n < 1 && ++s.n", ANYTHING, ["Only the first one succeeded", "oneShot: true"]),
    ] {
        assert_fails_until_declared(&server(requests, more, ""), &texts);
    }
}

#[test]
fn a_request_may_be_refused_until_another_one_has_come() {
    let set = "'add {item}': (s, { item }) => void (s.data[item] = 1),
        'remove {item}': (s, { item }) => item in s.data && delete s.data[item]";
    assert_finds_nothing(&server(set, ANYTHING, ""));
    assert_finds_nothing(&server("lock: (s) => s.n === 0 && ++s.n, unlock: (s) => s.n === 1 && s.n--", ANYTHING, ""));
}

#[test]
fn a_request_that_needs_a_retry_fails_unless_clients_retry() {
    let relayed = "export default { name: 'toy', init: () => ({ n: 0 }), workload: { nodes: [2, 3] },
        requests: { 'ask {n}': (ctx, s, _, request) => ctx.send(ctx.peers[0], 'Ask', request) },
        on: { Ask: (ctx, s, request, from) => ctx.send(from, 'Done', request), Done: (ctx, s, request) => ctx.reply(request) },
        invariants: { counted: (all) => all.every((s) => s.n >= 0) } };";
    assert_fails_until_declared(relayed, &["whose messages were lost", "clientsRetry: true"]);

    let forming = "export default { name: 'toy', workload: { nodes: [2, 3] },
        init(ctx) { ctx.setTimer('ready', 3500); return { n: 0 }; }, timers: { ready(ctx, s) { s.n = 1; } },
        requests: { ask(ctx, s, _, request) { if (s.n) ctx.reply(request); } },
        invariants: { counted: (all) => all.every((s) => s.n >= 0) } };";
    assert_fails_until_declared(forming, &["with no fault at all", "clientsRetry: true"]);
}

#[test]
fn an_exception_names_a_request_that_exists() {
    let root = project("misspelt", &server("take: () => 1", ANYTHING, "mayBlock: ['tkae']"), None);
    assert_ends(&call_in(&root, UNTIL_FOUND), 2, &["workload.mayBlock: there is no request “tkae”"]);
}

#[test]
fn code_that_cannot_do_what_it_says_does_not_pass() {
    let limit = "params: { limit: 2 }, invariants: { low: (all, { params }) => !all.some((s) => s.n > params.limt) }";
    for (request, more, text) in [
        ("++s.n", limit, "params.limt is undefined (declared: limit)"),
        (
            "console.assert(s.items.length < 5, 'too many') ?? s.items.push(1)",
            ANYTHING,
            "console.assert failed: too many",
        ),
    ] {
        let root = project("mistake", &server(&format!("take: (s) => {request}"), more, ""), None);
        assert_ends(&call_in(&root, UNTIL_FOUND), 2, &[text, "FAILED"]);
    }
}

#[test]
fn a_test_whose_long_runs_all_outgrow_the_observer_is_undecided() {
    let observer = |kept: usize| {
        format!(
            "{ANYTHING}, history: {{ seen: [] }},
            observe(h, event) {{ if (event.type === 'request') h.seen = [...h.seen, 'x'.repeat(30000)].slice(-{kept}); }}"
        )
    };
    let test = |kept| {
        let root = project("outgrown", &server("take: () => 1", &observer(kept), ""), None);
        call_in(&root, "test mine.js --threads 1 --time-limit 5s")
    };
    assert_ends(&test(1000), 1, &["UNDECIDED", "less in the history of “observe”"]);
    assert_ends(&test(1), 0, &[]);
}

#[test]
fn a_search_in_which_only_large_clusters_outgrow_the_observer_is_undecided() {
    let code = |bytes: usize| {
        format!(
            "export default {{ name: 'mine', members: 'fixed', workload: {{ nodes: [2, 5] }},
              init(ctx) {{ ctx.setTimer('tick', 20); return {{ size: ctx.nodes.length, ticks: 0 }}; }},
              timers: {{ tick(ctx, s) {{ if (++s.ticks < 3) ctx.setTimer('tick', 20); }} }},
              history: {{ clash: false }}, invariants: {{ any: (_, {{ history }}) => !history.clash }},
              observe(h, {{ node, state }}) {{ if (state?.ticks) h[node] = '.'.repeat(state.size > 3 ? {bytes} : 0); }} }};"
        )
    };
    let swarm = "swarm --plugin mine.js --protocol mine --transport direct --seeds 12 --threads 1";
    let root = project("partly-outgrown", &code(100_000), None);
    for command in ["test mine.js --threads 1 --time-limit 2s", swarm] {
        assert_ends(&call_in(&root, command), 1, &["mine was not tested: in some runs, “observe” exceeded its limits"]);
    }
    assert_ends(&call_in(&project("not-outgrown", &code(1), None), swarm), 0, &[]);
}
