//! The recovery test passes every protocol and finds planted liveness bugs, and random runs say when they check nothing.

use std::fs;
use std::process::Output;

use super::plugins::with_plugin;
use super::{call, call_with, errors, out};

/// The edit that gives a shipped plug-in the sizes with which the seeds of its planted bugs were found.
const SEEDS_SIZES: (&str, &str) = ("nodes: [2, 16]", "nodes: [3, 7]");

pub fn words(line: &str) -> Vec<&str> {
    line.split(' ').collect()
}

/// A shipped plug-in, named `copy`, with these edits.
pub fn copy_of(protocol: &str, edits: &[(&str, &str)]) -> String {
    let mut code = fs::read_to_string(format!("src/plugin/protocols/{protocol}.js")).expect("the plug-in exists");
    for (old, new) in edits {
        assert!(code.contains(old), "{protocol}.js has no “{old}”");
        code = code.replacen(old, new, 1);
    }
    code.replacen(&format!("name: '{protocol}'"), "name: 'copy'", 1)
}

#[track_caller]
pub fn assert_status(output: &Output, status: i32) -> String {
    let text = out(output) + &errors(output);
    assert_eq!(output.status.code(), Some(status), "{text}");
    text
}

/// Runs a script whose lines are separated by semicolons.
#[track_caller]
fn assert_holds(lines: &str) {
    assert_status(&call_with(&["run", "-"], &format!("{}\nverdict holds\n", lines.replace("; ", "\n"))), 0);
}

/// The recovery test of an edited plug-in fails with this text, and `run` replays its first failure.
#[track_caller]
fn assert_finds(test: &str, code: &str, seeds: &str, text: &str) {
    let args = format!("swarm --no-shrink --protocol copy --transport direct --faults recovery --json {seeds}");
    let printed = assert_status(&with_plugin(test, code, &words(&args), ""), 1);
    let line = printed.lines().find(|line| line.contains(text)).unwrap_or_else(|| panic!("no “{text}”: {printed}"));
    let trial: serde_json::Value = serde_json::from_str(line).expect("each line is JSON");
    let script = trial["script"].as_str().expect("a failure has its script");
    assert_status(&with_plugin(test, code, &["run", "-"], &format!("{script}verdict broken\n")), 0);
}

#[test]
#[ignore = "slow: plays many runs"]
fn every_protocol_recovers() {
    for (transport, seeds, rows) in [("direct", 25, 7), ("sockets", 6, 6)] {
        let args = format!("swarm --no-shrink --faults recovery --transport {transport} --seeds {seeds}");
        let text = assert_status(&call(&words(&args)), 0);
        let passed = |line: &str| line.split_once("recovery  ")?.1.split(' ').next()?.parse::<u32>().ok();
        // 2PC's only transaction can time out while slow sockets open, which is undecided.
        let needed = |line: &str| if line.starts_with("# 2pc over sockets") { seeds / 2 } else { seeds };
        assert_eq!(text.lines().filter(|line| passed(line) >= Some(needed(line))).count(), rows, "{text}");
    }
}

#[test]
fn a_passed_run_replays_with_its_expectations() {
    for protocol in ["raft", "itchain", "vr"] {
        let args = format!("swarm --faults recovery --protocol {protocol} --transport direct --seed 1 --show");
        let script = out(&call(&words(&args)));
        assert!(script.contains(" crash ") && script.contains(" is done"), "{script}");
        assert_status(&call_with(&["run", "-"], &format!("{script}verdict holds\n")), 0);
    }
}

#[test]
fn a_try_that_finds_no_leader_is_not_served_by_a_later_one() {
    let args = "swarm --faults recovery --protocol vr --transport direct --seed 2 --show";
    let script = out(&call(&words(args)));
    assert!(script.trim_end().ends_with(" is done"), "{script}");
}

/// Simultaneous transfers abort each other, and this seed has a latency of 1.5 s.
#[test]
fn the_client_does_not_race_with_itself_on_a_slow_network() {
    let bank = include_str!("../data/planted/stalls/bank.js");
    let args = words("swarm --no-shrink --faults recovery --protocol bank --transport direct --seed 3");
    assert!(assert_status(&with_plugin("recovery-race", bank, &args, ""), 0).contains("1 passed, 0 failed"));
}

#[test]
fn it_finds_followers_of_a_leader_that_crashed_behind_a_partition() {
    let args = "swarm --faults recovery --protocol itchain --transport direct --seed 53 --rules=-check_leader";
    let text = assert_status(&call(&words(args)), 1);
    assert!(text.contains("Expected “property same_leader”"), "{text}");
}

#[test]
#[ignore = "slow: plays many runs"]
fn it_finds_a_backoff_that_each_new_view_resets() {
    let code = copy_of(
        "vr",
        &[SEEDS_SIZES, ("s.normalView = view;", "Object.assign(s, { normalView: view, doublings: 0 });")],
    );
    assert_finds("recovery-reset", &code, "--seed 4", "tries succeeded");
}

#[test]
fn it_finds_a_deadline_that_ignores_the_size_of_the_cluster() {
    let code = copy_of("2pc", &[("Math.max(6000, 2 * (nodes.length + 3) * params.timeout)", "6000")]);
    assert_finds("recovery-size", &code, "--seed 113", "Its deadline has passed");
}

#[test]
fn fixed_and_random_faults_fail_a_vr_without_view_changes() {
    let code = copy_of("vr", &[("function changeView(ctx, s, view) {", "function changeView(ctx, s, view) { return;")]);
    for command in ["swarm --no-shrink --faults fixed", "swarm --no-shrink"] {
        let args = format!("{command} --protocol copy --transport direct --seed 0");
        let text = assert_status(&with_plugin("recovery-views", &code, &words(&args), ""), 1);
        assert!(text.contains("copy, recovery, seed") && text.contains("tries succeeded"), "{text}");
    }
}

/// One node stores a value, and all are told until they have it. It does not survive a crash.
fn relay(fields: &str) -> String {
    format!(
        "export default {{ name: 'relay', init(ctx) {{ ctx.setTimer('tell', 500); return {{ v: 0 }}; }},
          timers: {{ tell(ctx, s) {{ ctx.broadcast('Copy', s); ctx.setTimer('tell', 500); }} }},
          on: {{ Copy(ctx, s, {{ v }}) {{ s.v = Math.max(s.v, v); }} }},
          requests: {{ 'put {{v}}'(ctx, s, {{ v }}, request) {{ s.v = Math.max(s.v, +v); ctx.reply(request); }} }},
          {fields} }};"
    )
}

const RELAY_PROOF: &str = "request: 'put {n} at {node}', expect: 'v everyone is {n}'";

#[test]
fn a_plug_in_is_held_only_to_what_it_declares() {
    let code = relay(&format!("proof: {{ {RELAY_PROOF} }}"));
    let args = words("swarm --faults fixed --protocol relay --transport direct --seeds 1");
    let output = with_plugin("recovery-silent", &code, &args, "");
    assert!(errors(&output).contains("declares no proof.down"), "{}", errors(&output));
    assert_status(&output, 0);
    assert!(out(&output).ends_with("4 passed, 0 failed\n"), "{}", out(&output));

    let show = words("swarm --faults recovery --protocol relay --transport direct --seeds 30 --show");
    let scripts = |fields: &str| {
        let code = relay(&format!("proof: {{ {RELAY_PROOF}, down: 'minority' }}, {fields}"));
        assert_status(&with_plugin("recovery-model", code, &show, ""), 0)
    };
    let all = scripts("");
    let kinds = [" crash ", " restart ", " partition ", " isolate ", " cut "];
    assert!(kinds.iter().all(|kind| all.contains(kind)) && all.contains("a b c d e f g\n"), "{all}");
    for (excluded, absent) in [("crash", &kinds[..2]), ("restart", &kinds[1..2]), ("partition", &kinds[2..4])] {
        let text = scripts(&format!("workload: {{ nodes: [4, 4], excludedFaults: ['{excluded}'] }}"));
        assert!(absent.iter().all(|kind| !text.contains(kind)), "{text}");
        assert_eq!(text.matches("nodes      a b c d\n").count(), 30, "{text}");
    }
}

#[test]
fn only_the_nodes_that_are_up_have_to_show_the_proof() {
    let code = relay("proof: { request: 'put {n} at {node}', expect: 'v {nodes} is {n}', down: 'minority' }");
    let args = words("swarm --no-shrink --faults recovery --protocol relay --transport direct --seeds 3");
    assert!(assert_status(&with_plugin("recovery-nodes", code, &args, ""), 0).contains("3 passed, 0 failed"));
}

#[test]
fn a_cluster_without_a_proof_runs_after_the_healing() {
    let code = "export default { name: 'beat', init(ctx) { ctx.setTimer('beat', 10); return { n: 0, seen: {}, hasGap: false }; },
        timers: { beat(ctx, s) { ctx.broadcast('Beat', { n: ++s.n }); ctx.setTimer('beat', 10); } },
        on: { Beat(ctx, s, { n }, from) { s.hasGap ||= n > s.seen[from] + 1; s.seen[from] = n; } },
        invariants: { no_gap: (states) => states.every((s) => !s.hasGap) },
        workload: { nodes: [3, 3], excludedFaults: ['crash', 'restart'] }, convergenceMs: 1000 };";
    let args = words("swarm --no-shrink --faults recovery --protocol beat --transport direct --seeds 12");
    assert!(assert_status(&with_plugin("recovery-beat", code, &args, ""), 1).contains("0 passed, 12 failed"));
}

#[test]
fn the_lines_for_after_the_faults_may_have_any_placeholder() {
    let code = relay(&format!("proof: {{ {RELAY_PROOF} }}, workload: {{ recovery: ['put -{{n}} at {{other}}'] }}"));
    let args = words("swarm --faults recovery --protocol relay --transport direct --seed 1 --show");
    let script = assert_status(&with_plugin("recovery-lines", code, &args, ""), 0);
    assert!(!script.contains('{') && script.contains(" put -"), "{script}");
}

#[test]
fn runs_that_check_nothing_or_are_all_excused_do_not_pass() {
    let excluded = "invariants: { fine: () => true }, workload: { excludedProperties: ['fine'] }";
    let warned = "proof: { request: 'put {n} at {node}', expect: 'v some is -1' }, warnings: () => ['It never works.']";
    for (command, fields, why) in [
        ("swarm --faults fixed", "", "nothing was checked"),
        ("swarm", "", "nothing was checked"),
        ("swarm", excluded, "nothing was checked"),
        (
            "swarm --no-shrink --faults recovery",
            warned,
            "the cluster stalled with settings that have a configuration warning",
        ),
    ] {
        let args = format!("{command} --protocol relay --transport direct --seeds 1");
        let text = assert_status(&with_plugin("recovery-unchecked", relay(fields), &words(&args), ""), 1);
        assert!(text.contains(&format!("was not tested: {why}")), "{text}");
        assert!(text.contains(" undecided; not everything was tested\n") && !text.contains("FAILED"), "{text}");
    }
}

#[test]
fn rapid_restarts_leave_time_to_answer_requests() {
    for protocol in ["2pc", "vr"] {
        let args = format!("swarm --protocol {protocol} --transport direct --faults restarts --seeds 4");
        let text = assert_status(&call(&words(&args)), 0);
        assert!(!text.contains("no request was answered"), "{text}");
    }
    // A control run could have answered them, so this copy fails in the run that does.
    let telltale = "const invariants = { idle: (_states, { history }) => !history.hasJustServed,";
    let args = words("swarm --protocol copy --transport direct --faults restarts --seeds 4 --no-shrink");
    let text =
        assert_status(&with_plugin("telltale", copy_of("vr", &[("const invariants = {", telltale)]), &args, ""), 1);
    assert_eq!(text.matches("copy, profile restarts").count(), 4, "{text}");
}

#[test]
fn vr_converges_on_a_slow_network() {
    assert_holds(
        "protocol vr; nodes a b c; network latency=1600ms; every 10s write x at primary; run 2min; \
         expect commit everyone > 0; expect view everyone < 10",
    );
}

#[test]
fn itchain_replaces_a_leader_that_crashes_during_a_partition() {
    // One block removes the crashed leader.
    for request in ["at 10s tx mint alice 5 to D; expect height everyone is 2", "expect height everyone is 1"] {
        assert_holds(&format!(
            "protocol itchain; nodes A B C D E; spacing 0ms; network latency=10ms; at 2s partition A B C | D E; \
             at 3s crash A; at 4s merge; run 30s; {request}; expect property same_leader"
        ));
    }
}

/// In these runs failed elections drive the terms apart.
#[test]
fn itchain_recovers_when_terms_and_peer_tables_have_diverged() {
    for seed in [4718, 5002, 9239] {
        let args = format!("swarm --no-shrink --faults recovery --protocol itchain --transport direct --seed {seed}");
        assert_status(&call(&words(&args)), 0);
    }
}

/// In these runs two proposers need each other's vote, and their wait outlasts phase 1 but not phase 2.
#[test]
#[ignore = "slow: plays many runs"]
fn competing_paxos_proposers_back_off_until_a_whole_ballot_fits() {
    let deaf = copy_of(
        "paxos",
        &[SEEDS_SIZES, ("if (ballot < round?.ballot && ctx.rules.back_off) waitLonger(ctx, round);", "")],
    );
    let args = words("swarm --no-shrink --faults recovery --protocol copy --transport direct --seed 1383");
    assert_status(&with_plugin("recovery-reject", copy_of("paxos", &[SEEDS_SIZES]), &args, ""), 0);
    assert_finds("recovery-reject", &deaf, "--seed 1383", "Its deadline has passed");
    for script in
        [include_str!("../data/searches/paxos-duel-3553.txt"), include_str!("../data/searches/paxos-duel-6030.txt")]
    {
        assert_status(&call_with(&["run", "-"], script), 0);
        assert_status(&with_plugin("recovery-reject", &deaf, &["run", "-"], &script.replace("paxos", "copy")), 1);
    }
}

#[test]
fn sockets_open_although_the_handshake_outlasts_the_first_timeout() {
    assert_holds(
        "protocol itchain; transport sockets; nodes a b c d; network latency=530ms; at 30s crash a; at 45s restart a; \
         run 2min; expect from 90s peers everyone is a b c d",
    );
}

/// Whether a frame of the run violates a property.
fn is_marked(lines: &str, plugin: Option<&str>) -> bool {
    let (args, script) = (words("render - --at first-failure --as markdown"), lines.replace("; ", "\n"));
    let output = match plugin {
        Some(code) => with_plugin("recovery-deadline", code, &args, &script),
        None => call_with(&args, &script),
    };
    assert!(output.status.success() || errors(&output).contains("nothing fails in this run"), "{}", errors(&output));
    output.status.success()
}

#[test]
fn healthy_runs_meet_their_deadlines() {
    for lines in [
        "protocol paxos; nodes a b c; network latency=700ms; at 1s propose x at a; run 20s",
        "protocol paxos; nodes a b c; at 0s disk latency=900ms; at 1s propose x at a; run 20s",
        "protocol paxos; nodes a b c; params retry=5s; at 1s isolate a; at 2s propose x at a; at 3s merge; run 20s; \
         every 500ms propose x at a",
        "protocol 2pc; nodes a b c d e f g; params phases=3; at 1s commit at a; at 1030ms crash g; at 3s restart g; run 20s",
    ] {
        assert!(!is_marked(lines, None), "{lines}");
    }
}

#[test]
fn a_deadline_follows_parameters_cluster_and_latency() {
    let code = relay(
        "params: { unit: 1000 },
         liveness: { never: { withinMs: ({ nodes, params }) => nodes.length * params.unit, check: () => false } }",
    );
    for (settings, deadline_s) in [
        ("nodes a b", 2),
        ("nodes a b c; params unit=2000", 6),
        // A round trip takes 200 ms more than on a fast network, and each node gets ten.
        ("nodes a b c; network latency=150ms", 3 + 6),
        ("nodes a b c; at 0s link a -> b latency=150ms", 3 + 6),
    ] {
        let marked = |end_s| is_marked(&format!("protocol relay; spacing 0ms; {settings}; run {end_s}s"), Some(&code));
        assert_eq!((marked(deadline_s), marked(deadline_s + 1)), (false, true), "{settings}");
    }
}

#[test]
fn a_deadline_that_is_no_number_is_an_error() {
    let code = relay("liveness: { never: { withinMs: ({ params }) => params.typo, check: () => false } }");
    let output = with_plugin("recovery-nan", code, &["run", "-"], "protocol relay\nnodes a b\nrun 1s\n");
    let text = out(&output) + &errors(&output);
    assert!(!output.status.success() && text.contains("withinMs must return milliseconds"), "{text}");
}

#[test]
fn a_repeated_request_is_never_said_to_have_no_effect_when_it_has() {
    for (protocol, first, second, outcome) in [
        ("2pc", "commit at a", "3s commit at a", "done"),
        ("2pc", "commit at a", "1010ms commit at a", "unknown"),
        ("2pc; params phases=3", "commit at a", "1050ms commit at a", "unknown"),
        ("2pc", "veto at a", "3s commit at a", "failed"),
        ("2pc", "veto at b", "3s veto at b", "done"),
        ("2pc", "commit at a", "3s veto at b", "failed"),
        ("paxos", "propose x at a", "1010ms propose x at a", "unknown"),
        ("paxos", "propose x at a", "1010ms propose y at a", "failed"),
    ] {
        let (time, request) = second.split_once(' ').expect("it has a time");
        assert_holds(&format!(
            "protocol {protocol}; nodes a b c; at 1s {first}; at {second}; run 5s; \
             expect at {time} answer {request} is {outcome}"
        ));
    }
}

/// Confirming the outage takes more events than an ordinary run may have.
#[test]
#[ignore = "slow: searches"]
fn an_outage_in_a_busy_cluster_is_confirmed() {
    let script = "protocol itchain\nnodes a b c d\nspacing 0s\nnetwork latency=150ms\nseed 1\nrun 0s\n\
                  params batch=200ms patience=800ms sync=300ms gossip=2s\n";
    let find = "find - --off grow_waits --property progress --states 0 --moves 0 --events 300000 --threads 1";
    let text = out(&call_with(&words(find), script));
    assert!(text.starts_with("# progress is violated after 1 step."), "{text}");
}
