//! Every search sees a cluster that has stopped, and none blames a correct one.

use std::fs;

use serde_json::Value;

use super::test_command::{assert_ends, project};
use super::{call_in, out};

const BRIEFLY: &str = "test mine.js --threads 1 --time-limit 1ms";
const UNTIL_FOUND: &str = "test mine.js --threads 1 --time-limit 600s";
const STARTER: &str = include_str!("../../src/plugin/starter.js");

fn code(name: &str) -> String {
    fs::read_to_string(format!("tests/data/planted/progress/{name}.js")).expect("the plug-in exists")
}

/// `plugin-editor.test.mjs` and `random-faults.test.mjs` in `tests/page/node` give the same table to the page's searches.
#[test]
#[ignore = "slow: searches"]
fn all_searches_agree() {
    let rows: Vec<Value> = serde_json::from_str(include_str!("../data/planted/progress/verdicts.json")).unwrap();
    for row in rows {
        let name = row["name"].as_str().unwrap();
        let edits: Vec<(String, String)> = serde_json::from_value(row["edits"].clone()).unwrap();
        let root =
            project("agree", &edits.iter().fold(code(name), |code, (old, new)| code.replacen(old, new, 1)), None);
        let fails = row["verdict"] == "violated";
        let own = format!("--plugin mine.js --protocol {name} --transport direct");
        let (test, limits, seeds) = if fails {
            (UNTIL_FOUND, "--time-limit 600s", 6)
        } else {
            (BRIEFLY, "--states 50 --moves 0 --events 2000", 2)
        };
        for (command, status) in [
            (test.to_owned(), fails),
            (format!("find {own} --threads 1 {limits}"), !fails),
            (format!("swarm {own} --threads 1 --no-shrink --seeds {seeds}"), fails),
            (format!("swarm --faults fixed {own} --seeds {seeds}"), fails),
        ] {
            let output = call_in(&root, &command);
            assert_ends(&output, status.into(), row["says"].as_str().as_slice());
        }
        assert_eq!(root.join("mine.failures").exists(), fails);
        // Time stands still in `find --check`, so it gets the rows that an invariant decides.
        if let Some(lines) = row["check"].as_str() {
            let script = format!("protocol {name}\nnodes a b c\nspacing 0ms\nrun 0ms\n{lines}\n");
            fs::write(root.join("check.txt"), script).unwrap();
            let output = call_in(&root, "find --check --plugin mine.js --threads 1 --json check.txt");
            assert_ends(&output, fails.into(), &[&format!(r#""outcome":{}"#, row["verdict"])]);
        }
    }
}

#[test]
fn a_saved_stall_has_lines_and_holds_after_the_fix() {
    for (old, new, text) in [
        ("ctx.setTimer('leave', 300);", "", "never answers “acquire”"),
        ("ctx.setTimer('repeat', 1000);", "", "never answers “acquire”"),
        ("reply(request)", "reply(request, 'no', 'failed')", "No node serves “acquire”"),
    ] {
        let root = project("stall", &code("turns").replacen(old, new, 1), None);
        assert_ends(&call_in(&root, UNTIL_FOUND), 1, &[text, "Lines: handler", "proof-1.txt"]);
        assert_ends(&call_in(&root, BRIEFLY), 1, &["1 saved run failed"]);
        fs::write(root.join("mine.js"), code("turns")).unwrap();
        assert_ends(
            &call_in(&root, BRIEFLY),
            0,
            &["The run holds", "Not checked: progress while some nodes stay down"],
        );
    }
}

#[test]
fn a_stall_without_faults_does_not_wait_for_the_checker() {
    let code = STARTER.replace("ctx.reply(request, s.role)", "{}").replace("s.vote && ctx.rules.vote_once", "false");
    assert_ends(&call_in(&project("calm", &code, None), UNTIL_FOUND), 1, &["with no fault at all", "proof-1.txt"]);
}

#[test]
fn a_race_is_excused_only_if_clients_retry_and_that_helps() {
    let code = "export default { name: 'race', init: () => ({}), proof: { request: 'enter at {node}' },
        requests: { enter(ctx, s, _, request) { s.request = request; /* retry */ ctx.broadcast('Mine'); ctx.setTimer('go', 60); } },
        on: { Mine(_, s) { if (s.request) s.hasRival = true; } },
        timers: { go(ctx, s) { if (!s.hasRival) ctx.reply(s.request); s.request = null; } } };";
    let declared = |code: &str| code.replace("proof:", "workload: { clientsRetry: true }, proof:");
    for code in [code, &declared(code)] {
        assert_ends(&call_in(&project("race", code, None), BRIEFLY), 1, &["after simultaneous requests", "mayBlock"]);
    }
    let retrying = code.replace("/* retry */", "s.hasRival = false;");
    assert_ends(&call_in(&project("race", &retrying, None), BRIEFLY), 1, &["clientsRetry: true"]);
    assert_ends(&call_in(&project("race", &declared(&retrying), None), BRIEFLY), 0, &["because clients retry"]);
}

#[test]
fn a_retry_timer_that_is_never_set_is_shown() {
    let code = include_str!("../data/planted/stalls/abd.js").replacen("ctx.setTimer('retry', 400);", "", 1);
    let swarm = "swarm --plugin mine.js --protocol abd --transport direct --threads 1 --seed 4";
    assert_ends(&call_in(&project("unset", &code, None), swarm), 1, &["whose messages were lost", "Lines: handler"]);
}

#[test]
fn a_warning_that_excuses_every_stall_is_no_pass() {
    let root = project("excused", &code("everyone"), None);
    for command in ["swarm", "swarm --faults fixed"] {
        let command = format!("{command} --plugin mine.js --protocol everyone --transport direct --seeds 4");
        assert_ends(&call_in(&root, &command), 1, &["excused each stall"]);
    }
}

#[test]
fn a_slow_network_is_named_and_fails_only_where_it_was_asked_for() {
    let hasty = code("everyone")
        .replace("warnings:", "timers: { give_up(_ctx, s) { s.acks = {}; } }, //")
        .replace("ctx.broadcast(", "ctx.setTimer('give_up', 190); ctx.broadcast(")
        .replace("down: 'minority'", "down: 'none'");
    let root = project("slow", &hasty, None);
    let swarm = "swarm --plugin mine.js --protocol everyone --transport direct --threads 1 --seeds 6";
    assert_ends(&call_in(&root, swarm), 0, &["Not required: recovery on a slow network"]);
    assert_ends(&call_in(&root, &format!("{swarm} --faults recovery")), 1, &["and not with", "its latency is"]);
}

#[test]
fn timing_is_suggested_only_if_a_timer_has_to_overtake_another() {
    let lease = include_str!("../data/planted/lease.js").replace("timing:", "// timing:");
    for (code, is_suggested) in [(lease, true), (STARTER.replace("ctx.rules.vote_once", "false"), false)] {
        let text = out(&call_in(&project("advice", &code, None), UNTIL_FOUND));
        assert!(text.contains("Timing: "), "{text}");
        assert_eq!(text.contains("declare that with"), is_suggested, "{text}");
    }
}

#[test]
fn a_saved_run_says_why_it_no_longer_fits() {
    let code = code("turns").replace("nodes: [3, 3]", "excludedFaults: ['pause']");
    let start = "protocol turns\nnodes a b c\nrun 5s\n";
    let paused = format!("{start}at 1s pause b\nat 3s acquire at a\nexpect answer acquire at any is done\n");
    let mistyped = format!("title Loss: nothing breaks\n{start}at 1s drop Turn a -> a\nexpect property one_holder\n");
    for (script, status, text) in [
        (paused, 1, "Line 4: The protocol excludes pauses"),
        (format!("{mistyped}# origin: search\n"), 0, "without 1 line that can no longer be played"),
        (mistyped, 2, "cannot be played"),
        ("# pad\n".repeat(20_000), 2, "The script is too long"),
        // Only its start is searched for the signs of another kind of file.
        ("# pad\n".repeat(50_000) + "export default {}", 2, "The script is too long"),
    ] {
        assert_ends(&call_in(&project("unfit", &code, Some(&script)), BRIEFLY), status, &[text]);
    }
}

#[test]
fn the_last_error_is_that_of_the_printed_run() {
    let root = project("throws", &STARTER.replace("s.voters.push", "s.votes.push"), None);
    let report: Value = serde_json::from_slice(&call_in(&root, &format!("{UNTIL_FOUND} --json")).stdout).unwrap();
    let last = report["failure"]["explanation"]["steps"].as_array().unwrap().last().unwrap();
    let step = format!("{} handles {}", last["node"].as_str().unwrap(), last["input"]["text"].as_str().unwrap());
    assert!(report["error"]["message"].as_str().unwrap().contains(&step), "{report}");
}
