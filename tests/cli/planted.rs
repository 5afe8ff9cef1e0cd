//! Searches of the plug-ins in `tests/data/planted`, for which no start state is prepared. All limits are on work, not time.
//! How many of the bugs a long search finds is a benchmark: `npm run bench -- --only detection`.

use std::fs;
use std::path::Path;
use std::process::Output;

use super::out;
use super::plugins::{assert_fails_with, assert_passes, toy, with_plugin};

const RAFT: &str = include_str!("../data/planted/raft.js");
const ABD: &str = include_str!("../data/planted/abd.js");
const LEASE: &str = include_str!("../data/planted/lease.js");
const HANDOFF: &str = include_str!("../data/planted/stale/handoff.js");
const MASTER_LEASE: &str = include_str!("../data/planted/stale/masterlease.js");
const QUORUM_LEASE: &str = include_str!("../data/planted/stale/quorumlease.js");
const PAXOS: &str = include_str!("../../src/plugin/protocols/paxos.js");
const TIMING: &str = "timing: { driftPercent: 10 },";
const SHORT: &str = "--states 500 --moves 5000 --events 3000";

/// The code without `starts` and `workload`, which are its last fields. One that can stall still says so.
fn bare(code: &str) -> String {
    let workload = if code.contains("endsWithProof: false") { "workload: { endsWithProof: false }" } else { "" };
    format!("{}{workload}}};", code.split_once("  starts:").expect("it has start states").0)
}

fn planted(code: &str, rule: &str) -> String {
    bare(&code.replace(&format!("ctx.rules.{rule}"), "false"))
}

fn command(test: &str, code: &str, words: &str) -> Output {
    with_plugin(test, code, &words.split(' ').collect::<Vec<_>>(), "")
}

/// The output with its comments unwrapped.
fn text(output: &Output) -> String {
    out(output).replace("\n#   ", " ")
}

#[test]
#[ignore = "slow: plays many runs"]
fn each_witness_fails_with_its_bug_and_not_without() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/planted");
    let read = |path: &Path| fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    let mut replayed = 0;
    for list in ["bugs.json", "deep.json", "published/bugs.json", "stale/bugs.json"].map(|name| folder.join(name)) {
        for bug in serde_json::from_str::<Vec<serde_json::Value>>(&read(&list)).unwrap() {
            let [file, protocol, rule] = ["plugin", "protocol", "rule"].map(|key| bug[key].as_str().unwrap());
            let code = read(&list.with_file_name(file));
            let witness = read(&folder.join(format!("witnesses/{protocol}-{rule}.txt")));
            // `run` plays it with the rule off and on, and compares both verdicts.
            let played = with_plugin("witness", &code, &["run", "-"], &witness);
            assert_passes(&played);
            assert!(out(&played).contains(&format!("broken, as declared; ✅ with {rule} on")), "{}", out(&played));
            replayed += 1;
        }
    }
    assert_eq!(replayed, fs::read_dir(folder.join("witnesses")).unwrap().count());
}

#[test]
#[ignore = "slow: searches"]
fn a_search_finds_a_bug_and_nothing_in_the_correct_version() {
    for (code, protocol, rule) in
        [(RAFT, "myraft", "persist_vote"), (ABD, "abd", "write_back"), (LEASE, "lease", "wait_after_restart")]
    {
        let find = format!("find --protocol {protocol} --threads 1 --states 500 --events 3000");
        for (code, words) in [(planted(code, rule), find.clone()), (bare(code), format!("{find} --off {rule}"))] {
            let found = command("planted", &code, &words);
            assert_eq!(found.status.code(), Some(0), "{rule}: {}", out(&found));
            assert_passes(&with_plugin("planted", &code, &["run", "-"], &out(&found)));
        }
        let control = command("planted", &bare(code), &format!("{find} --moves 5000"));
        assert_eq!(control.status.code(), Some(1), "{}", out(&control));
        assert!(text(&control).contains("the wide walks at "), "the moves are not used up: {}", out(&control));
    }
}

#[test]
#[ignore = "slow: searches"]
fn duplicated_and_stale_messages_are_tried_on_small_clusters() {
    let untimed = "--events 0";
    let timed = "--moves 0 --window 0s --events 400000";
    for (code, protocol, check, limits, step) in [
        (PAXOS, "paxos", "round.votes.includes(from)", untimed, " duplicate "),
        (HANDOFF, "handoff", "ctx.rules.result_of_this_boot", untimed, " restart "),
        (QUORUM_LEASE, "quorumlease", "ctx.rules.release_by_serial", untimed, " release at "),
        (MASTER_LEASE, "masterlease", "ctx.rules.distinct_supporters", timed, " duplicate "),
    ] {
        let code = code.replace(check, "false");
        let found =
            out(&command("stale", &code, &format!("find --protocol {protocol} --threads 1 --states 0 {limits}")));
        let steps = Vec::from_iter(found.lines().filter(|line| line.starts_with("at ")));
        assert!(steps.len() <= 25 && steps.iter().any(|line| line.contains(step)), "{protocol}: {found}");
        assert_passes(&with_plugin("stale", &code, &["run", "-"], &found));
    }
}

#[test]
#[ignore = "slow: searches"]
fn a_request_is_overtaken_and_then_retried() {
    let code = include_str!("../data/planted/published/lwt.js").replace("ctx.rules.no_blind_retry", "false");
    let find = "find --protocol lwt --threads 1 --states 0 --events 0";
    let found = out(&command("overtaken", &code, find));
    assert!(found.contains(" force retry at "), "{found}");
    assert_passes(&with_plugin("overtaken", &code, &["run", "-"], &found));
}

#[test]
fn a_request_may_have_the_verb_of_an_action() {
    let code = "export default { name: 'lock', timers: { tick() {} },
        init(ctx) { ctx.setTimer('tick', 5000); return { asked: 0 }; },
        requests: { 'release {key}'(ctx, s) { s.asked++; }, leave(ctx, s) { s.asked++; } } };";
    let script = "protocol lock\nnodes a b\nat 1s hold tick at a\nat 1s release tick at a\nat 1s leave b\n\
        at 1s release x at a\nat 1s leave at a\nrun 2s\nexpect asked a is 2\n";
    assert_passes(&with_plugin("shared-verb", code, &["run", "-"], script));
}

#[test]
#[ignore = "slow: searches"]
fn a_time_limit_lifts_the_default_limits_without_wide_walks_too() {
    let code = "export default { name: 'calm', init: () => ({}), workload: { excludedFaults: ['delay'] } };";
    let found = command("lifted", code, "find --protocol calm --threads 1 --time-limit 5s");
    assert!(text(&found).contains("the time limit was reached"), "{}", out(&found));
}

#[test]
#[ignore = "slow: searches"]
fn no_wide_walk_delays_a_message_against_the_workload() {
    let walks = |workload| {
        let code = bare(ABD).replace("workload: { ", &format!("workload: {{ {workload}"));
        let found = command("undelayed", &code, "find --protocol abd --states 1 --moves 10 --events 0");
        (found.status.code(), out(&found).contains("Wide walks"))
    };
    assert_eq!([walks(""), walks("excludedFaults: ['delay'], ")], [(Some(1), true), (Some(1), false)]);
}

#[test]
fn swarm_searches_a_built_in_protocol_too() {
    let found =
        command("built-in", ABD, "swarm --protocol raft --transport direct --seeds 6 --no-shrink --rules=-durable_log");
    assert!(out(&found).contains("raft, search with seed"), "{}", out(&found));
}

#[test]
#[ignore = "slow: searches"]
fn a_result_without_a_violation_names_its_limits() {
    for (code, protocol) in [(RAFT, "myraft"), (ABD, "abd"), (LEASE, "lease")] {
        let found = command("correct", code, &format!("find --protocol {protocol} {SHORT}"));
        assert_eq!(found.status.code(), Some(1), "{}", out(&found));
        for limit in ["500 states (--states)", "the wide walks at 5,000 moves (--moves)", "3,000 events (--events)"] {
            assert!(text(&found).contains(limit), "{limit} in {}", out(&found));
        }
    }
}

#[test]
fn bounds_in_which_nothing_can_go_wrong_prove_nothing() {
    let find = |bounds| {
        text(&command(
            "vacuous",
            &planted(ABD, "write_back"),
            &format!("find --protocol abd --events 0 --json {bounds}"),
        ))
    };
    for (bounds, why) in [("--requests 1", "no two different requests"), ("--crashes 1", "no step changes")] {
        let json = find(bounds);
        assert!(json.contains(r#""ending":"nothing to see""#) && json.contains(why), "{json}");
    }
}

#[test]
fn a_start_state_with_a_request_needs_no_second_for_a_proof() {
    let script = "protocol abd\nnodes a b c\nspacing 0s\nat 0s write 1 at a\nrun 0s\n";
    let found = with_plugin("prepared", ABD, &["find", "-", "--crashes", "1", "--events", "0"], script);
    assert!(
        out(&found).starts_with("# No invariant is violated within the bounds, on a cluster of"),
        "{}",
        out(&found)
    );
}

#[test]
#[ignore = "slow: searches"]
fn a_timing_assumption_is_respected_and_used_up() {
    let find = |code: String| text(&command("timing", &code, "find --protocol lease --threads 1"));
    let undeclared = find(LEASE.replace(TIMING, ""));
    let advice = "(“force free at a”). It holds if the older timer “expire at a” fires first. If the protocol";
    assert!(undeclared.contains(advice), "{undeclared}");
    assert_passes(&command("timing", LEASE, "swarm --protocol lease --transport direct --seeds 30"));
    // 2 s on a slow clock outlast 3 s on a fast one.
    let drifting = find(LEASE.replace("driftPercent: 10", "driftPercent: 30"));
    assert!(drifting.contains("uses a clock that drifts") && !drifting.contains("force "), "{drifting}");
    let misspelled = LEASE.replace(TIMING, "timing: { timers: ['fre'] },");
    assert_fails_with(&command("timing", &misspelled, "rules lease"), "“fre”, which is no timer");
}

#[test]
#[ignore = "slow: searches"]
fn swarm_searches_too_and_prints_the_same_with_any_threads() {
    let code = planted(RAFT, "vote_term_check");
    let [one, three] = [1, 3].map(|threads| {
        out(&command(
            "swarm",
            &code,
            &format!("swarm --protocol myraft --transport direct --seeds 16 --json --threads {threads}"),
        ))
    });
    assert_eq!(one, three);
    let failure: serde_json::Value =
        serde_json::from_str(one.lines().find(|it| it.contains("search with seed")).unwrap()).unwrap();
    let replayed = with_plugin("swarm", &code, &["run", "-"], failure["script"].as_str().unwrap());
    assert_eq!(replayed.status.code(), Some(1), "{}", out(&replayed));
}

#[test]
fn swarm_has_a_time_limit_and_runs_a_plugin_mostly_without_sockets() {
    let shown = out(&command("limits", LEASE, "swarm --protocol lease --show"));
    assert_eq!((shown.matches("\nprotocol ").count(), shown.matches("\ntransport ").count()), (64, 14));
    let limited = out(&command("limits", LEASE, "swarm --protocol lease --transport direct --time-limit 0s"));
    assert!(limited.ends_with("# 1 passed, 0 failed\n"), "{limited}");
}

#[test]
fn wide_walks_leave_out_an_excluded_fault() {
    let fields = "history: { n: 0 }, observe(h, e) { if (e.type === 'request') h.n++; },
        invariants: { once: (all, { history }) => all.every((s) => s.n <= history.n) },";
    let find = |more| {
        command(
            "excluded",
            &toy("", "s.n++", &format!("{fields}{more}")),
            "find --protocol toy --threads 1 --events 0 --states 500 --moves 20000",
        )
    };
    assert!(out(&find("")).contains("duplicate Ping"));
    assert_eq!(find("workload: { excludedFaults: ['duplicate'] }").status.code(), Some(1));
}

#[test]
fn a_message_that_outlasts_a_lease_is_tried() {
    let timer = "ctx.setTimer('expire', 2000);";
    let code = LEASE.replace(timer, "").replace("ctx.reply(s.request);", &format!("ctx.reply(s.request); {timer}"));
    let found = out(&command("late-grant", &code, "find --protocol lease --threads 1"));
    assert!(found.contains("delay Grant"), "{found}");
}

#[test]
fn the_way_to_a_deep_endless_loop_replays() {
    let code = RAFT.replace("s.next[from] -= 1;", "for (;;);");
    let found = command("deep-loop", &code, "find --protocol myraft --threads 1");
    assert!(out(&found).starts_with("# plugin_runs is violated"), "{}", out(&found));
    assert_fails_with(&with_plugin("deep-loop", &code, &["run", "-"], &out(&found)), "out of fuel");
}
