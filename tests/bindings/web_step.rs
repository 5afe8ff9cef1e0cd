//! A node's step function in a real browser, through the bindings that `consensus-lab/step` uses.

#![cfg(target_arch = "wasm32")]

use consensus_lab::wasm::Step;
use serde_json::json;
use wasm_bindgen_test::{wasm_bindgen_test, wasm_bindgen_test_configure};

wasm_bindgen_test_configure!(run_in_browser);

fn start(name: &str, contact: Option<&str>, disk: &[String]) -> Step {
    let config = json!({
        "name": name, "members": ["a", "b"], "contact": contact,
        "rules": [], "params": [["step", "250ms"]], "disk": disk, "diskGeneration": 0, "nowMs": 0,
        "added": [], "configured": ["a", "b"], "hasChecksums": true, "hasNotes": true, "isInPlace": true,
    });
    Step::new("watercraft", &config.to_string()).expect("the configuration is valid")
}

/// One field of each of the latest step's effects of a type, counted from 1.
fn fields(node: &Step, kind: &str, position: usize) -> Vec<String> {
    let output = node.output();
    let lines: Vec<&str> = output.lines().collect();
    lines.windows(position + 1).filter(|entry| entry[0] == kind).map(|entry| entry[position].to_owned()).collect()
}

fn tick(node: &Step) {
    node.step("timer", "tick", "", None, 0, None).expect("the timer runs");
}

/// Gives a node an event on the connection that b has dialled, and returns the messages that it sends.
fn hear(node: &Step, kind: &str, text: &str, peer: &str) -> Vec<String> {
    node.step(kind, text, peer, Some("b".into()), 0, None).expect("the event is valid");
    fields(node, "sendOver", 3)
}

#[wasm_bindgen_test]
fn two_nodes_meet_through_their_effects() {
    let (a, b) = (start("a", None, &[]), start("b", Some("a"), &[]));
    assert_eq!([1, 2, 3].map(|position| fields(&a, "setTimer", position).concat()), ["tick", "250", "250"]);
    assert_eq!(fields(&b, "connect", 1), ["a"]);
    tick(&a);
    let mut for_b = hear(&a, "connected", "", "b");
    let mut for_a = hear(&b, "connected", "", "a");
    while !for_a.is_empty() || !for_b.is_empty() {
        for_b.extend(for_a.drain(..).flat_map(|message| hear(&a, "message", &message, "b")));
        for_a.extend(for_b.drain(..).flat_map(|message| hear(&b, "message", &message, "a")));
    }
    assert!(b.cells().contains(r#"["host",{"text":"a""#), "{}", b.cells());
    // Its disk has the address that it dials after a restart.
    assert_eq!(fields(&start("b", None, &[b.snapshot()]), "connect", 1).len(), 1);
}

#[wasm_bindgen_test]
fn a_copy_takes_the_same_step_by_itself() {
    let node = start("a", None, &[]);
    let copy = node.copy();
    tick(&node);
    assert_ne!(copy.cells(), node.cells());
    tick(&copy);
    assert_eq!((copy.output(), copy.cells()), (node.output(), node.cells()));
}

#[wasm_bindgen_test]
fn a_bad_event_names_its_cause_and_changes_nothing() {
    let node = start("a", None, &[]);
    let untouched = node.copy();
    for (kind, text, peer, cause) in [
        ("timer", "tock", "", "no running timer “tock”"),
        ("message", "{}", "z", "no member “z”"),
        ("message", "{", "b", "The message cannot be read"),
        ("request", "sing", "", "no request “sing”"),
    ] {
        let error = node.step(kind, text, peer, None, 0, None).expect_err("the event is invalid");
        assert!(error.contains(cause), "{error}");
    }
    tick(&node);
    tick(&untouched);
    assert_eq!(node.output(), untouched.output());
}
