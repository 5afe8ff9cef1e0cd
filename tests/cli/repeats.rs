//! Generated requests repeat their values, as far as a plug-in allows that.

use serde_json::Value;

use super::test_command::{assert_ends, project};
use super::{call_in, errors, out};

/// A search that is limited by its work.
const FIND: &str = "find --plugin mine.js --protocol shop --threads 1 --states 300 --events 20000 --moves 20000";
const WARNS: &str = "is violated if a request repeats an earlier value";

/// Nodes that keep their own lists, which `invariant` compares.
fn shop(requests: &str, invariant: &str, workload: &str) -> String {
    format!(
        "export default {{ name: 'shop', init: () => ({{ items: [], gone: 0 }}), requests: {{ {requests} }},
            invariants: {{ it: (all) => {invariant} }}, workload: {{ {workload} }} }};"
    )
}

fn seats(workload: &str) -> String {
    let book = "'book {seat}'(ctx, s, { seat }, r) { if (!s.items.includes(seat)) s.items.push(seat); ctx.reply(r); }";
    let once = "new Set(all.flatMap((s) => s.items)).size === all.flatMap((s) => s.items).length";
    shop(book, once, workload)
}

#[test]
fn a_repeated_value_is_a_failure_a_warning_or_never_sent() {
    let declared = project("seats", &seats("values: 'repeated'"), None);
    assert_ends(&call_in(&declared, "test mine.js --threads 1 --time-limit 600s"), 1, &["FAILED", "it is violated"]);

    let open = call_in(&project("seats", &seats(""), None), FIND);
    assert_ends(&open, 1, &[WARNS, "values: 'repeated'", "values: 'unique'", "Request book"]);

    let unique = call_in(&project("seats", &seats("values: 'unique'"), None), FIND);
    assert_ends(&unique, 1, &[]);
    assert!(!(out(&unique) + &errors(&unique)).contains("WARNING"));
}

#[test]
fn a_value_repeats_between_verbs() {
    for example in ["", "example: 'add apple',"] {
        let requests = format!(
            "'add {{item}}': {{ {example} run(ctx, s, {{ item }}, r) {{ s.items = [item]; ctx.reply(r); }} }},
             'remove {{item}}'(ctx, s, {{ item }}, r) {{ if (s.items.includes(item)) s.gone = 1; ctx.reply(r); }}"
        );
        let root = project("verbs", &shop(&requests, "all.every((s) => !s.gone)", "values: 'repeated'"), None);
        assert_ends(&call_in(&root, FIND), 0, &["it is violated", "remove "]);
    }
}

#[test]
#[ignore = "slow: searches"]
fn a_protocol_that_relies_on_unique_values_keeps_its_exit_status() {
    let throwing = "'add {item}'(ctx, s, { item }, r) {
        if (s.items.includes(item)) throw new Error('twice');
        s.items = [...s.items.slice(-3), item]; ctx.reply(r); }";
    for code in [seats(""), shop(throwing, "all.every((s) => s.items.length < 9)", "")] {
        let root = project("relies", &code, None);
        assert_ends(&call_in(&root, FIND), 1, &[WARNS]);
        let output = call_in(&root, "test mine.js --threads 1 --time-limit 3s --json");
        let report: Value = serde_json::from_str(&out(&output)).unwrap();
        assert_eq!((output.status.code(), &report["outcome"]), (Some(0), &"held".into()), "{}", errors(&output));
        assert!(!root.join("mine.failures").exists());
    }
}

#[test]
fn a_failure_that_needs_no_repeated_value_is_no_warning() {
    let add = "'add {item}'(ctx, s, { item }, r) { s.items.push(item); ctx.reply(r); }";
    let output = call_in(&project("plain", &shop(add, "all.every((s) => s.items.length < 5)", ""), None), FIND);
    assert_ends(&output, 0, &["it is violated"]);
    assert!(!errors(&output).contains(WARNS), "{}", errors(&output));
}

#[test]
fn writes_to_a_register_stay_unique() {
    let code = "export default { name: 'shop', init: () => ({ seen: [], value: 'none' }), linearizable: 'register',
        workload: { values: 'repeated', nodes: [1, 1], excludedFaults: ['crash'] },
        requests: {
          'write {value}'(ctx, s, { value }, r) { s.seen.push(value); s.value = value; ctx.reply(r); },
          read: (ctx, s, _, r) => ctx.reply(r, s.value) },
        invariants: { fresh: (all) => all.every((s) => new Set(s.seen).size === s.seen.length) } };";
    assert_ends(&call_in(&project("register", code, None), FIND), 1, &[]);
    let unchecked = code.replace("linearizable: 'register',", "");
    assert_ends(&call_in(&project("register", &unchecked, None), FIND), 0, &["fresh is violated"]);
}
