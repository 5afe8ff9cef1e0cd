//! Each invariant of the shipped plug-ins notices a copy of its protocol that breaks the thing defined, and random
//! testing cannot pass a protocol that does nothing.

use std::fs;
use std::process::Output;

use consensus_lab::protocol::MODULES;
use consensus_lab_engine::scenario::{NetworkFault, Trial};

use super::plugins::assert_passes;
use super::{call, call_with, errors, folder, out};

/// Runs a command on a copy of a shipped plug-in, named `copy`, with one edit.
fn with_copy(test: &str, protocol: &str, (old, new): (&str, &str), args: &[&str], script: &str) -> Output {
    let code = fs::read_to_string(format!("src/plugin/protocols/{protocol}.js")).expect("the plug-in exists");
    assert!(code.contains(old), "{protocol}.js has no “{old}”");
    let file = folder(&format!("copy-{test}"), &[]).join("copy.js");
    let code = code.replacen(old, new, 1).replacen(&format!("name: '{protocol}'"), "name: 'copy'", 1);
    fs::write(&file, code).expect("the file can be written");
    call_with(&[args, &["--plugin", &file.to_string_lossy()]].concat(), script)
}

/// The invariant holds in a script of the protocol, and is violated in the same script of the edited copy.
#[track_caller]
fn assert_notices(protocol: &str, invariant: &str, edit: (&str, &str), lines: &str) {
    let script = |name: &str, verdict: &str| {
        let head = format!("protocol {name}\nspacing 0ms\nnetwork latency=10ms");
        format!("{head}\n{}\nexpect from 0s property {invariant}\nverdict {verdict}\n", lines.replace("; ", "\n"))
    };
    let edited =
        with_copy(&format!("{protocol}-{invariant}"), protocol, edit, &["run", "-"], &script("copy", "broken"));
    for output in [call_with(&["run", "-"], &script(protocol, "holds")), edited] {
        assert_eq!(output.status.code(), Some(0), "{}{}", out(&output), errors(&output));
    }
}

#[test]
fn paxos_agreement_notices_two_chosen_values_that_nobody_has_learned() {
    let lines = "nodes a b c; at 0ms drop every Chosen any -> any; at 0ms delay next Accepted b -> a by 5s; \
                 at 0ms cut a - c; at 1ms propose x at a; at 100ms propose y at c; run 300ms";
    assert_notices(
        "paxos",
        "agreement",
        ("accepted: s.accepted });\n    if (from", "accepted: null });\n    if (from"),
        lines,
    );
}

#[test]
fn paxos_validity_notices_a_value_that_nobody_has_proposed() {
    let edit = ("value: round.value });", "value: 'other' });");
    assert_notices("paxos", "validity", edit, "nodes a b c; at 1ms propose x at a; run 100ms");
}

#[test]
fn paxos_learning_notices_a_value_that_is_learned_before_it_is_chosen() {
    let edit = ("s.round.votes.length < ctx.majority", "false");
    assert_notices("paxos", "learning", edit, "nodes a b c; at 1ms propose x at a; run 100ms");
}

#[test]
fn two_phase_validity_notices_a_commit_without_a_vote() {
    let edit = ("ctx.rules.unanimity ? ctx.nodes.length : ctx.majority", "ctx.majority");
    assert_notices("2pc", "validity", edit, "nodes a b c; at 0ms isolate c; at 1ms commit at a; run 100ms");
}

#[test]
fn two_phase_atomicity_notices_a_participant_that_decides_the_opposite() {
    let edit = ("=> decide(ctx, s, outcome),", "=> decide(ctx, s, 'aborted'),");
    assert_notices("2pc", "atomicity", edit, "nodes a b c; at 1ms commit at a; run 100ms");
}

const EAGER_BACKUP: (&str, &str) = ("op });\n    learnCommit(ctx, s, commit);", "op });\n    learnCommit(ctx, s, op);");
const VIEW_WITHOUT_X: &str = "nodes a b c d e; params heartbeat=1min timeout=5min; at 0ms partition a b | c d e; \
                              at 10ms write x at a; at 100ms force timeout at c; at 200ms force timeout at c";

#[test]
fn vr_durability_notices_the_loss_of_what_a_backup_has_committed_first() {
    assert_notices("vr", "durability", EAGER_BACKUP, &format!("{VIEW_WITHOUT_X}; run 1s"));
}

#[test]
fn vr_agreement_notices_a_conflict_with_a_replica_that_has_crashed() {
    let lines = format!("{VIEW_WITHOUT_X}; at 300ms crash b; at 500ms write y at c; run 1s");
    assert_notices("vr", "agreement", EAGER_BACKUP, &lines);
}

#[test]
fn vr_acknowledgement_notices_an_answer_before_the_commit() {
    let edit = ("s.clients.push({ op, request });", "ctx.reply(request);");
    assert_notices("vr", "acknowledgement", edit, "nodes a b c; at 1ms write x at a; run 100ms");
}

/// A restart and a view change, each after a checkpoint.
const LONG_LOG: &str = "nodes a b c; every 100ms write v{n} at primary; at 3550ms crash c; at 3750ms restart c; \
                        at 4550ms force timeout at b; run 7s";

#[test]
fn vr_invariants_notice_a_changed_operation_in_a_checkpoint() {
    let edit = ("replaceLog(s, best.log);", "replaceLog(s, best.log.with(3, 'other'));");
    for invariant in ["durability", "agreement"] {
        let script = format!("protocol copy; {LONG_LOG}; expect from 0s property {invariant}; verdict broken");
        assert_passes(&with_copy("vr-changed", "vr", edit, &["run", "-"], &script.replace("; ", "\n")));
    }
}

#[test]
fn vr_checkpoints_keep_the_list_short_and_change_no_cell() {
    let script = format!("protocol copy; {LONG_LOG}; expect log everyone has v60").replace("; ", "\n");
    let run = |edit| with_copy("vr-checkpoints", "vr", edit, &["run", "--tables", "--notes", "-"], &script);
    let with = run(("s.log.push(value);", "if (s.log.push(value) > 40) throw new Error('too long');"));
    assert_passes(&with);
    assert_eq!(out(&with), out(&run(("CHECKPOINT_OPS = 32", "CHECKPOINT_OPS = 1000"))));
}

/// Only A stores the first block. In this variant it crashes for good, and so leaves every peer table.
#[test]
fn itchain_same_blocks_notices_a_conflict_with_a_node_that_has_crashed() {
    let scenario = include_str!("../scenarios/itchain/i-39c-promises.txt");
    let (lines, _) = scenario.split_once("\nexpect").expect("the scenario has expectations");
    assert!(lines.contains("cut A"), "{lines}");
    let end = "expect not peers F has A\nexpect broken property same_blocks\nverdict broken, fixed by keep_promises";
    // The others may also give it up for good.
    for closing in ["", "BCDEFG"] {
        let closes: String = closing.chars().map(|node| format!("\nat 2.026s close A at {node}")).collect();
        let script = format!("{}\n{end}\n", lines.replace("cut A", &format!("crash A{closes}")));
        let output = call_with(&["run", "-"], &script);
        assert_eq!(output.status.code(), Some(0), "{}{}", out(&output), errors(&output));
    }
}

const PREPARE: &str = "Prepare(ctx, s, { ballot }, from) {";

#[test]
#[ignore = "slow: plays many runs"]
fn a_paxos_that_throws_or_never_answers_fails_with_fixed_and_random_faults() {
    for (test, body, message) in [("throws", "throw new Error('boom');", "boom"), ("mute", "return;", "")] {
        for faults in ["--faults=fixed", "--faults=mixed"] {
            let args = ["swarm", faults, "--protocol", "copy", "--transport", "direct", "--seeds", "1"];
            let output = with_copy(test, "paxos", (PREPARE, &format!("{PREPARE} {body}")), &args, "");
            let text = out(&output) + &errors(&output);
            assert!(!output.status.success() && text.contains(message), "{faults} {test}: {text}");
        }
    }
}

#[test]
fn runs_without_an_answered_request_are_counted_and_fail_as_a_whole() {
    let code = "export default { name: 'idle', init: () => ({}), requests: { poke() {} },
        invariants: { fine: () => true }, workload: { mayBlock: ['poke'] } };";
    let file = folder("idle", &[("idle.js", code)]).join("idle.js");
    for faults in ["--faults=fixed", "--faults=mixed"] {
        let args = ["swarm", faults, "--protocol", "idle", "--transport", "direct", "--seeds", "2", "--plugin"];
        let output = call(&[&args[..], &[&file.to_string_lossy()]].concat());
        let text = out(&output) + &errors(&output);
        assert!(text.contains("no request was answered") && text.contains(" was not tested"), "{text}");
        assert_eq!(output.status.code(), Some(1), "{text}");
    }
}

#[test]
fn swarm_refuses_a_workload_with_a_request_that_it_cannot_read() {
    let code = "export default { name: 'typo', init: () => ({}), invariants: { fine: () => true },
        requests: { 'put {value}': (ctx, s, blanks, request) => ctx.reply(request) },
        workload: { actions: [[1, 'put at {node}'], [1, 'put 1 at {node}']] } };";
    let file = folder("typo", &[("typo.js", code)]).join("typo.js");
    let args = ["swarm", "--protocol=typo", "--transport=direct", "--faults=loss", "--seeds=8", "--json", "--plugin"];
    let output = call(&[&args[..], &[&file.to_string_lossy()]].concat());
    let text = errors(&output);
    assert!(text.contains("cannot play “put at {node}”. Expected “put {value}”"), "{text}");
    assert_eq!(output.status.code(), Some(2), "{text}");
}

#[test]
fn a_fixed_profile_cuts_links_during_a_request() {
    let module = MODULES.iter().find(|module| module.key == "raft").unwrap();
    for fault in [NetworkFault::LinkCut, NetworkFault::AllCut] {
        for seed in 0..5 {
            let script = Trial { module, fault, seed }.script_with(consensus_lab::protocol::registry()).unwrap();
            let mut lines = script.lines().skip_while(|line| !line.contains("write k1=1"));
            let node = lines.next().unwrap().rsplit(' ').next().unwrap();
            let cut_at = lines.next().unwrap().split(' ').nth(1).unwrap();
            let open = format!("expect at {cut_at} not answer write k1=1 at {node} is done\n");
            assert_passes(&call_with(&["run", "-"], &(script + &open)));
        }
    }
}

#[test]
#[ignore = "slow: plays many runs"]
fn rules_and_swarm_cover_every_protocol() {
    let sweep = ["swarm", "--transport", "direct", "--faults", "loss", "--seeds", "1"];
    for args in [&["rules"][..], &sweep, &["swarm", "--transport", "direct", "--seeds", "1"]] {
        let text = out(&call(args));
        for name in ["raft", "watercraft", "itchain", "pocket", "paxos", "2pc", "vr"] {
            let is_named = |line: &str| line.trim_start_matches("# ").starts_with(name);
            assert!(text.lines().any(is_named), "{args:?} leaves out {name}: {text}");
        }
    }
}
