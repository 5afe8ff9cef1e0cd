//! A run is held, violated or undecided, and only one with evidence passes.

use std::fs;

use serde_json::{Value, json};

use super::plugins::with_plugin;
use super::recovery::{assert_status, copy_of, words};
use super::{call, call_with, folder};

fn code(name: &str) -> String {
    fs::read_to_string(format!("tests/data/planted/outcomes/{name}.js")).expect("the plug-in exists")
}

pub fn json_lines(text: &str) -> Vec<Value> {
    text.lines().filter_map(|line| serde_json::from_str(line).ok()).collect()
}

/// The last JSON line of a command.
#[track_caller]
pub fn result(name: &str, code: &str, command: &str, status: i32) -> Value {
    let args = format!("{command} --protocol {name} --transport direct --json");
    let test = std::thread::current().name().unwrap_or(name).replace(':', "");
    json_lines(&assert_status(&with_plugin(&test, code, &words(&args), ""), status)).pop().expect("it prints JSON")
}

#[track_caller]
pub fn assert_says(result: &Value, text: &str) {
    assert!(result.to_string().contains(text), "{result}");
}

#[test]
fn a_protocol_whose_proof_never_succeeds_does_not_pass() {
    let aborting = copy_of("2pc", &[("  s.status = outcome;", "  outcome = s.status = 'aborted';")]);
    for (name, code) in [("sour", &code("sour")), ("copy", &aborting)] {
        for command in ["swarm --faults fixed --seeds 2", "swarm --seeds 3"] {
            let total = result(name, code, command, 1);
            assert_eq!((&total["passed"], &total["undecided"]), (&json!(0), &json!(0)), "{total}");
        }
    }
    let find = "find --requests 2 --timers 1 --events 0";
    assert_eq!(result("copy", &aborting, find, 1)["outcome"], "undecided");
    assert_eq!(result("copy", &copy_of("2pc", &[]), find, 1)["outcome"], "held");
}

#[test]
fn an_answer_must_match_the_outcome() {
    let reply = "outcome, outcome === 'committed' ? 'done' : 'failed'";
    for (protocol, edit, property) in [
        ("2pc", (reply, "'committed'"), "atomicity"),
        ("2pc", (reply, "'sorry', 'failed'"), "atomicity"),
        ("paxos", ("ctx.reply(s.round.request, value)", "ctx.reply(s.round.request, 'z')"), "agreement"),
    ] {
        assert_eq!(
            result("copy", &copy_of(protocol, &[edit]), "find --requests 2 --events 0", 0)["property"],
            property
        );
    }
}

#[test]
fn a_warning_excuses_only_what_it_prevents() {
    let pocket = "swarm --protocol pocket --faults recovery --no-shrink --seed 0";
    assert_status(&call(&words(pocket)), 0);
    let lost = assert_status(&call(&words(&format!("{pocket} --rules=-offer_again"))), 1);
    assert!(lost.contains("latency=791ms") && lost.contains("It does not show"), "{lost}");

    let warned = |more: &str| code("variant").replace("init:", &format!("warnings: () => ['Slow.'], {more} init:"));
    let sweep = "swarm --no-shrink --faults recovery --seed 4";
    assert_eq!(result("variant", &warned(""), sweep, 0)["passed"], 1);
    let violating = warned("invariants: { empty: (all) => all.every((s) => !s.value) },");
    assert_eq!(result("variant", &violating, sweep, 1)["failed"], 1);
}

#[test]
fn linearizability_is_not_cleared_without_a_judged_read() {
    let silent = code("relay").replace("ctx.reply(request, '999');", "");
    for (code, why) in [(code("relay"), "a request that it was not asked"), (silent, "no read succeeded")] {
        let found = result("relay", &code, "find --requests 2 --events 0", 1);
        assert_eq!((&found["ending"], &found["outcome"]), (&json!("nothing to see"), &json!("undecided")));
        assert_says(&found, why);
        assert_says(&result("relay", &code, "swarm --seeds 3", 1), why);
        let script = "protocol relay\nnodes a b c\nrun 1s\nask write 1\nask read\ncheck requests 2\nexpect none\n";
        let checked = assert_status(&with_plugin("unjudged", &code, &["find", "--check", "-"], script), 1);
        assert!(checked.contains(why) && checked.contains("0 passed, 0 failed, 1 undecided"), "{checked}");
    }
}

#[test]
fn every_declared_size_is_tried_or_named() {
    for limits in ["--events 0", "--moves 0"] {
        assert_says(&result("pair", &code("pair"), &format!("find --threads 1 {limits}"), 0), "nodes      a b\\n");
    }
    assert_says(&result("pair", &code("pair"), "find --moves 0 --events 0", 1), "sizes left out: 2, 4, 5.");
}

#[test]
#[ignore = "slow: searches"]
fn a_long_run_goes_on_while_a_property_is_false_and_is_otherwise_undecided() {
    let find = "find --threads 1 --moves 100 --states 100 --window 0s";
    assert_eq!(result("beats", &code("beats"), find, 0)["property"], "ready");
    let correct = code("beats").replace("!disk.used", "true").replace("BEAT = 10", "BEAT = 1");
    let sampling = &result("beats", &correct, &format!("{find} --events 3000"), 1)["sampling"];
    assert_eq!(sampling["outcomes"]["reasons"], json!([["incomplete", sampling["runs"]]]));
    assert_eq!(sampling["properties"], json!([]));
}

#[test]
fn a_violation_that_the_rule_does_not_cause_is_reported() {
    let found = result("either", &code("either"), "find --threads 1 --moves 0 --events 500 --off unused", 1);
    assert_says(&found, "Unrelated violation: calm fails after 3 steps");
    assert_eq!(found["outcome"], "violated");
}

#[test]
fn no_jitter_lets_a_message_overtake_if_delays_are_excluded() {
    assert_eq!(result("overtake", &code("overtake"), "swarm --seeds 5", 0)["passed"], 5);
}

#[test]
fn a_variant_may_allow_what_the_workload_excludes() {
    assert_eq!(result("variant", &code("variant"), "swarm --no-shrink --faults recovery --seed 4", 0)["passed"], 1);
}

#[test]
fn merge_counts_undecided_runs_apart() {
    // On a slow network this one always aborts.
    let hasty = copy_of("2pc", &[("STRETCH_MAX = 8", "STRETCH_MAX = 1")]);
    let sweep = "swarm --protocol copy --transport direct --faults latency --seeds 12 --json --every-run";
    let printed = assert_status(&with_plugin("hasty", hasty, &words(sweep), ""), 0);
    assert!(printed.contains(r#""outcome":"undecided","reason":"noProgress","remedy":"#), "{printed}");
    let file = folder("undecided-shard", &[("1.json", &printed)]).join("1.json");
    assert_eq!(
        assert_status(&call(&["swarm", "--json", "--every-run", "--merge", &file.to_string_lossy()]), 0),
        printed
    );
}

#[test]
fn run_shows_a_script_apart_whose_property_could_not_be_checked() {
    let script =
        "protocol watercraft\nnodes b c d e\nrules -redial\nat 3s cut b - c\nrun 60s\nexpect property one_host\n";
    let junit = folder("undecided-junit", &[]).join("report.xml");
    let args = ["run", "--json", "--junit", &junit.to_string_lossy(), "-"];
    for (more, outcome, tag) in [
        ("", "undecided", "<skipped"),
        ("verdict broken", "undecided", "<skipped"),
        ("expect host b is e", "violated", "<failure"),
    ] {
        let lines = json_lines(&assert_status(&call_with(&args, &format!("{script}{more}")), 1));
        assert_eq!(lines[0]["outcome"], outcome);
        assert!(fs::read_to_string(&junit).unwrap().contains(tag));
    }
}

#[test]
fn a_search_in_which_an_invariant_gives_up_proves_nothing() {
    let code = "export default { name: 'store', linearizable: 'kv', init: () => ({}),
        workload: { nodes: [1, 1], actions: [[1, 'put x {n} at {node}'], [1, 'get x at {node}']] },
        starts: { one: { script: 'nodes a\\nat 0s put x 1 at a\\nat 0s erase x at a\\nrun 0s',
          requests: ['get x', 'put x 2'] } },
        requests: {
          'put {key} {value}'(ctx, s, { key, value }, request) { s[key] = value; ctx.reply(request); },
          'get {key}'(ctx, s, { key }, request) { ctx.reply(request, s[key] ?? 'null'); },
          'erase {key}'(ctx, s, { key }, request) { delete s[key]; ctx.reply(request); },
        } };";
    let find = "find --requests 2 --events 0";
    assert_eq!(result("store", &code.replace("erase", "delete"), find, 1)["outcome"], "held");
    assert_says(&result("store", code, find, 1), "nothing is proved: a property could not");
}

#[test]
fn progress_is_expected_at_every_declared_size_that_the_proof_allows() {
    let stuck =
        code("variant").replace("[3, 3]", "[2, 3]").replace("s.value = value", "s.value = ctx.peers[1] && value");
    for sweep in ["swarm --no-shrink --seeds 6 --faults recovery", "swarm --seeds 6 --faults loss"] {
        assert_ne!(result("variant", &stuck, sweep, 1)["failed"], 0);
        assert_eq!(result("variant", &stuck.replace("down:", "nodesMin: 3, down:"), sweep, 0)["failed"], 0);
    }
}

#[test]
fn a_scenario_may_expect_only_a_property_of_the_sockets() {
    let script = "protocol raft\ntransport sockets\nnodes a b c\nrun 2s\n";
    for (expectation, status) in [("expect from 0s property called_once", 0), ("", 1)] {
        assert_status(&call_with(&words("swarm --seeds 2 -"), &format!("{script}{expectation}")), status);
    }
}

#[test]
#[ignore = "slow: searches"]
fn a_long_run_that_recovers_in_its_extension_passes() {
    let code = "export default { name: 'late', init(ctx) { ctx.setTimer('beat', 1); return { beats: 0 }; },
        timers: { beat(ctx, s) { s.beats++; ctx.setTimer('beat', 1); } }, watch: (s) => s.beats > 4000,
        liveness: { ready: { check: (all) => all.every(Boolean), withinMs: 5000 } } };";
    let found = result("late", code, "find --threads 1 --moves 0 --states 0 --window 0s --events 100", 1);
    assert_eq!(found["sampling"]["outcomes"]["passed"], 1, "{found}");
}

#[test]
fn a_request_that_is_left_waiting_or_wrongly_refused_is_a_violation() {
    for (protocol, edit, start, property) in [
        ("2pc", ("if (s.request) ctx", "if (false) ctx"), "start", "informed"),
        ("paxos", ("s.round?.request === request", "false"), "retried", "validity"),
        ("vr", ("else if (op > commit)", "else if (false)"), "unacknowledged", "progress"),
    ] {
        let find = format!("find --from {start} --threads 1 --states 300 --moves 0 --events 500");
        assert_eq!(result("copy", &copy_of(protocol, &[edit]), &find, 0)["property"], property);
        assert_eq!(result("copy", &copy_of(protocol, &[]), &find, 1)["property"], Value::Null);
    }
}

#[test]
fn a_variant_that_never_succeeds_does_not_hide_behind_the_others() {
    let aborting = copy_of("2pc", &[("  coordinate(ctx, s, 'acks', 'PreCommit');", "")]);
    let warned = aborting.replace("waitMs <= allMs", "params.phases === 3");
    for command in ["swarm --no-shrink --faults recovery --seeds 30", "swarm --faults recovery --seeds 30"] {
        assert_ne!(result("copy", &aborting, command, 1)["failed"], 0);
        assert_says(&result("copy", &warned, command, 1)["untested"], "Variant 1 of copy");
        result("copy", &copy_of("2pc", &[]), command, 0);
    }
}
