//! Stalls that need a particular order of events: the fast walks find them, and the report is short.

use std::fs;

use serde_json::Value;

use super::test_command::{assert_ends, project};
use super::{call_in, errors, out};

/// Only the walks have work, besides the runs without faults that every search begins with.
const WALKS: &str = "find --plugin mine.js --threads 1 --states 0 --events 1 --json";

fn correct(name: &str) -> String {
    fs::read_to_string(format!("tests/data/planted/stalls/{name}.js")).expect("the plug-in exists")
}

/// The code of a mutant in mutants.json.
fn mutant(name: &str, bug: &str) -> String {
    let all: Vec<Value> = serde_json::from_str(include_str!("../data/planted/stalls/mutants.json")).unwrap();
    let edit = &all.iter().find(|it| it["name"] == name && it["bug"] == bug).expect("it is listed")["edit"];
    correct(name).replacen(edit[0].as_str().unwrap(), edit[1].as_str().unwrap(), 1)
}

#[test]
#[ignore = "slow: searches"]
fn the_walks_find_a_stall_and_blame_no_correct_protocol() {
    for (name, bug, property) in [
        ("baton", "any Got ends the handover", "proof"),
        ("bank", "a late Lock locks for good", "proof"),
        ("bully", "a leader ignores other leaders", "one_leader"),
        ("causal", "an early post blocks those behind it", "proof"),
        ("bully", "no timeout after Alive", "one_leader"),
        ("turns", "any Write stops the expiry", "proof"),
    ] {
        let output = call_in(
            &project("walked", &mutant(name, bug), None),
            &format!("{WALKS} --protocol {name} --moves 2000000"),
        );
        assert_ends(&output, 0, &[&format!(r#""property":"{property}""#)]);
        let output =
            call_in(&project("walked", &correct(name), None), &format!("{WALKS} --protocol {name} --moves 50000"));
        assert_eq!((output.status.code(), errors(&output)), (Some(1), String::new()), "{}", out(&output));
    }
}

#[test]
#[ignore = "slow: searches"]
fn a_stall_shows_the_step_that_drops_the_work_and_holds_after_the_fix() {
    let root = project("dropped", &mutant("baton", "any Got ends the handover"), None);
    let output = call_in(&root, "test mine.js --threads 1 --time-limit 600s");
    assert_ends(&output, 1, &["The work is dropped here", "the step that drops the work", "s.handover = null;"]);
    let text = out(&output);
    assert!(text.lines().any(|line| line.starts_with('>') && line.contains("Got from")), "{text}");
    assert!(text.lines().count() <= 50, "{text}");

    let script = fs::read_to_string(root.join("mine.failures/proof-1.txt")).unwrap();
    assert!(script.contains("nodes      a b\n"), "two nodes are enough: {script}");
    let requests = script.lines().filter(|line| line.starts_with("at ") && line.contains(" use at "));
    assert!(requests.count() <= 6, "{script}");
    fs::write(root.join("mine.js"), correct("baton")).unwrap();
    assert_ends(&call_in(&root, "test mine.js --threads 1 --time-limit 1ms"), 0, &["The run holds"]);
}

#[test]
#[ignore = "slow: searches"]
fn the_walks_leave_nodes_down_only_if_the_proof_allows_it() {
    let code = mutant("turns", "any Write stops the expiry");
    let walks = format!("{WALKS} --protocol turns --moves 100000");
    assert_ends(&call_in(&project("down", &code, None), &walks), 0, &["crash"]);
    let output = call_in(&project("down", &code.replace("'minority'", "'none'"), None), &walks);
    assert_eq!((output.status.code(), errors(&output)), (Some(1), String::new()), "{}", out(&output));
}

#[test]
#[ignore = "slow: searches"]
fn a_deposed_leader_may_leave_a_request_open() {
    let root = project("deposed", include_str!("../data/planted/deep/mpaxos.js"), None);
    let output = call_in(&root, &format!("{WALKS} --protocol mpaxos --moves 100000"));
    assert_eq!((output.status.code(), errors(&output)), (Some(1), String::new()), "{}", out(&output));
    assert!(!out(&output).contains("never answers"), "{}", out(&output));
}

#[test]
fn an_invariant_that_is_false_from_the_start_is_shown_with_the_first_states() {
    let code =
        "export default { name: 'early', init: () => ({ credit: -7 }), requests: { pay(ctx, s) { s.credit++; } },
        invariants: { solvent: (states) => states.every((s) => s.credit >= 0) || 'a node is in debt' } };";
    let output = call_in(&project("early", code, None), "test mine.js --threads 1 --time-limit 600s");
    assert_ends(&output, 1, &["a node is in debt", "-7", "FAILED"]);
}

/// No fix could make a node answer a request that came while it was down.
#[test]
#[ignore = "slow: searches"]
fn a_shrunk_stall_expects_no_answer_from_a_node_that_was_down() {
    let code = "export default { name: 'mine', init(ctx, disk) { ctx.save({ wasUp: true }); return { isReady: !disk.wasUp }; },
        requests: {
          work(ctx, s, _, request) { if (s.isReady) ctx.reply(request); },
          rejoin(ctx, s, _, request) { s.isReady = true; ctx.reply(request); },
        },
        invariants: { fine: () => true }, proof: { request: 'work at {node}' },
        workload: { nodes: [3, 3], actions: [[1, 'work at {node}']], recovery: ['rejoin at {node}'] } };";
    let root = project("was-down", code, None);
    assert_ends(&call_in(&root, "test mine.js --threads 1 --time-limit 600s"), 1, &["never answers “work”"]);
    fs::write(root.join("mine.js"), code.replace("if (s.isReady) ", "")).unwrap();
    let script = fs::read_to_string(root.join("mine.failures/proof-1.txt")).unwrap();
    let lines = script.lines().filter(|line| !line.starts_with("verdict"));
    fs::write(root.join("fixed.txt"), Vec::from_iter(lines).join("\n")).unwrap();
    assert_ends(&call_in(&root, "run --plugin mine.js fixed.txt"), 0, &[]);
}
