//! A search counts only if it has reached what the properties need, with each size of cluster.

use serde_json::json;

use super::outcomes::{assert_says, json_lines, result};
use super::plugins::{tutorial, with_plugin};
use super::recovery::{assert_status, copy_of, words};
use super::{call, folder};

const STARTER: &str = include_str!("../../src/plugin/starter.js");
const LEADS: &str = "'some node leads': (states) => states.some((s) => s.role === 'leader')";
const NEVER_WINS: (&str, &str) = ("< ctx.majority", "< 99");
const NO_TIMER: (&str, &str) = ("if (!disk.vote) ctx.setTimer('election', 500, 1500);", "");
const NO_REQUEST: (&str, &str) = ("status: (ctx, s, _args, request) => ctx.reply(request, s.role),", "");
const NO_PROOF: (&str, &str) = ("proof: { request: 'status at {node}' },", "");

const FIND: &str = "find --threads 1 --moves 0 --events 100";
const SWARM: &str = "swarm --threads 1 --seeds 2 --no-shrink";
const SWEEP: &str = "swarm --faults loss --seeds 12";

#[track_caller]
fn edited(code: &str, edits: &[(&str, &str)]) -> String {
    let mut code = code.to_owned();
    for (old, new) in edits {
        assert!(code.contains(old), "there is no “{old}”");
        code = code.replacen(old, new, 1);
    }
    code
}

/// The starter, with bounds that a search covers quickly.
fn starter(edits: &[(&str, &str)]) -> String {
    edited(&edited(STARTER, edits), &[("members:", "starts: { few: { steps: { timers: 2 } } }, members:")])
}

#[track_caller]
fn assert_held(name: &str, code: &str) {
    let found = result(name, code, FIND, 1);
    assert_eq!(found["outcome"], "held", "{found}");
    for command in [SWARM, SWEEP] {
        assert_eq!(result(name, code, command, 0)["undecided"], 0, "{command}");
    }
}

#[track_caller]
fn assert_undecided(name: &str, code: &str, why: &str) {
    let found = result(name, code, FIND, 1);
    assert_eq!(found["outcome"], "undecided", "{found}");
    assert_says(&found, why);
    for command in [SWARM, "swarm --faults fixed --seeds 1"] {
        let total = result(name, code, command, 1);
        assert_eq!((&total["passed"], &total["failed"]), (&json!(0), &json!(0)), "{total}");
        assert_says(&total["untested"], why);
        assert_says(&total["remedies"], "Undecided: ");
    }
}

#[test]
fn the_starter_and_the_register_of_the_handbook_pass() {
    assert_eq!(result("mine", STARTER, "swarm --threads 1 --seeds 8", 0)["passed"], 8);
    assert_held("mine", &starter(&[(LEADS, "")]));
    assert_held("mirror", &tutorial("js"));
}

#[test]
fn a_starter_that_elects_nobody_is_undecided() {
    assert_undecided("mine", &starter(&[NEVER_WINS]), "some node leads (one_leader)");
    assert_undecided("mine", &starter(&[NO_TIMER, NO_REQUEST, NO_PROOF]), "some node leads (one_leader)");
}

#[test]
fn a_plug_in_without_conditions_gets_defaults() {
    assert_undecided("mine", &starter(&[(LEADS, ""), NEVER_WINS]), "role is “leader”");
    let idle = "export default { name: 'idle', init: () => ({}), invariants: { fine: () => true } };";
    assert_undecided("idle", idle, "a step has changed what the properties see");
    let refusing = edited(
        &tutorial("js"),
        &[("s.waiting.length > 0) return ctx.reply", "s.waiting) return ctx.reply"), ("  proof,\n", "")],
    );
    assert_says(&result("mirror", &refusing, FIND, 0), "No node serves “write");
    let declared = edited(&refusing, &[("name: 'mirror',", "name: 'mirror', workload: { mayRefuse: ['write'] },")]);
    assert_undecided("mirror", &declared, "no write succeeded");
}

#[test]
fn a_misspelled_field_is_named_and_an_optional_one_is_not() {
    let read = "states[index].role === 'leader'";
    let helper = ("export default", "const leads = ({ rank }) => rank === 1;\nexport default");
    let watch = ("members:", "watch: ({ role }) => ({ role }), members:");
    for (edits, why) in [
        (&[(read, "states[index].rol === 'leader'")][..], "the field “rol” exists"),
        (&[(read, "states[index].role === 'Leader'")], "role is “Leader”"),
        (&[(read, "`${states[index].rloe}` === 'leader'")], "the field “rloe” exists"),
        (&[(read, "states[index].voters.size > 2")], "the field “size” exists"),
        (&[(read, "leads(states[index])"), helper], "the field “rank” exists"),
        (&[(read, "states[index].voters?.length > 2"), watch], "watch passes on the field “voters”"),
    ] {
        assert_undecided("mine", &starter(edits), why);
    }
    let flag = ("s.voters.push(from);", "if (s.voters.push(from) > 99) s.isWrong = true;");
    assert_held("mine", &starter(&[(read, "states[index].isWrong"), flag]));
    assert_held("mine", &starter(&[(read, r"/\.txt$/.test(states[index].role) || states[index].voters[running[0]]")]));
}

#[test]
fn an_exclusive_value_is_needed_under_any_name_and_a_forbidden_one_is_not() {
    let code = starter(&[(LEADS, ""), NEVER_WINS]);
    let renamed = format!("const TOP = 'boss';\n{}", code.replace("'leader'", "TOP").replace("role", "state"));
    assert_undecided("mine", &renamed, "state is “boss”");
    let numbered = code.replace("'follower'", "0").replace("'candidate'", "1").replace("'leader'", "2");
    assert_undecided("mine", &numbered, "role is “2”");
    assert_held("mine", &edited(&code, &[("length <= 1", "length === 0")]));
}

#[test]
fn an_exclusive_value_is_the_one_that_the_check_compares_as_it_runs() {
    let read = "states[index].role === 'leader'";
    // The file has no such string.
    let top = ("export default", "const TOP = 'BOSS'.toLowerCase();\nexport default");
    for check in [
        "TOP == states[index].role",
        "[TOP].includes(states[index].role)",
        "{ switch (states[index].role) { case TOP: return true; } }",
    ] {
        let code = starter(&[(LEADS, ""), top, (read, check)]);
        assert_says(&result("mine", &code, "swarm --faults fixed --seeds 1", 1)["untested"], "role is “boss”");
    }
}

#[test]
fn a_condition_that_takes_a_fault_needs_only_some_run() {
    let code = starter(&[(
        LEADS,
        "'a candidate restarts': (all, { running }) => all.some((s, at) => s.vote === running[at] && !s.voters.length)",
    )]);
    assert_eq!(result("mine", &code, "swarm --threads 1 --seeds 10", 0)["passed"], 10);
    assert_says(&result("mine", &code, SWEEP, 1)["untested"], "a candidate restarts");
}

#[test]
fn a_condition_is_due_only_with_its_property() {
    let other =
        ("invariants: {", "invariants: { other: { check: () => true, sometimes: { 'pigs fly': () => false } },");
    let code = starter(&[other]);
    assert_undecided("mine", &code, "pigs fly (other)");
    assert_eq!(result("mine", &code, &format!("{FIND} --property one_leader"), 1)["outcome"], "held");
}

#[test]
fn an_invalid_condition_is_an_error() {
    for (condition, why) in [("leads: true", "sometimes must be like"), ("leads: () => 1", "must return true or false")]
    {
        let output = with_plugin(
            "condition",
            starter(&[(LEADS, condition)]),
            &words("swarm --faults fixed --protocol mine --seeds 1"),
            "",
        );
        assert!(assert_status(&output, 2).contains(why));
    }
}

#[test]
fn a_size_that_never_works_is_named_by_find_and_swarm() {
    let code = starter(&[("< ctx.majority", "< ctx.majority || ctx.nodes.length === 4")]);
    let why = "no run with a cluster of 4 reached a state in which some node leads";
    let found = result("mine", &code, FIND, 1);
    assert_eq!(found["outcome"], "undecided");
    assert_says(&found, why);

    let sweep = |shard: &str, status| {
        let args = format!("swarm --faults fixed --protocol mine --transport direct --seeds 9 --json --shard {shard}");
        let output = with_plugin("size-shards", &code, &words(&args), "");
        assert_status(&output, status);
        super::out(&output)
    };
    let whole = sweep("1/1", 1);
    assert!(whole.contains(why), "{whole}");
    let root = folder("size-merge", &[("all", &whole), ("1", &sweep("1/2", 0)), ("2", &sweep("2/2", 0))]);
    let [all, first, second] = ["all", "1", "2"].map(|name| root.join(name).to_string_lossy().into_owned());
    assert_eq!(assert_status(&call(&["swarm", "--json", "--every-run", "--merge", &first, &second]), 1), whole);
    assert_eq!(assert_status(&call(&["swarm", "--json", "--every-run", "--merge", &all]), 1), whole);
}

#[test]
fn find_tries_even_the_largest_size() {
    let sizes = ("workload: {", "workload: { nodes: [3, 16],");
    assert_held("mine", &starter(&[sizes]));
    let code = starter(&[sizes, ("s.voters.push(from);", "s.voters = [...s.voters, from].slice(0, 8);")]);
    assert_says(&result("mine", &code, FIND, 1), "nothing is proved: no run with a cluster of 16 reached");
}

#[test]
#[ignore = "slow: plays many runs"]
fn a_large_cluster_that_runs_out_of_events_is_not_taken_for_broken() {
    let code = "export default { name: 'chatty', workload: { nodes: [9, 10] }, watch: (s) => s.isReady,
        init(ctx) { ctx.setTimer('beat', 5); ctx.setTimer('ready', 1100); return { isReady: false }; },
        timers: { beat(ctx) { ctx.broadcast('Beat'); ctx.setTimer('beat', 5); }, ready(ctx, s) { s.isReady = true; } },
        on: { Beat() {} }, invariants: { fine: { check: () => true, sometimes: { ready: (all) => all[0] } } } };";
    let found = result("chatty", code, &format!("{FIND} --states 0 --window 0s"), 1);
    assert!(!found.to_string().contains("Not tested"), "{found}");
}

#[test]
fn a_proof_request_that_fails_without_faults_is_a_violation_that_replays() {
    let code = copy_of("2pc", &[("[...s.votes, from].sort()", "[...s.votes, from].sort().slice(0, 3)")]);
    for (command, status) in [(SWEEP, 1), ("swarm --threads 1 --seeds 3", 1), (&format!("{FIND} --states 100"), 0)] {
        let args = format!("{command} --protocol copy --transport direct --json");
        let lines = json_lines(&assert_status(&with_plugin("no-fault", &code, &words(&args), ""), status));
        let failure = lines.iter().find(|line| line.to_string().contains("with no fault at all")).expect(command);
        let script = failure["script"].as_str().expect("a failure has its script").replace("verdict    broken", "");
        assert_status(&with_plugin("no-fault", &code, &["run", "-"], &script), 1);
        assert_status(&with_plugin("no-fault", copy_of("2pc", &[]), &["run", "-"], &script), 0);
    }
}

#[test]
fn control_runs_alone_do_not_make_a_pass() {
    let code = starter(&[
        ("request, s.role)", "request, s.role, ctx.now < 5000 ? 'done' : 'failed')"),
        ("members:", "timing: { clock: true }, members:"),
    ]);
    assert_says(&result("mine", &code, "swarm --faults loss --seeds 30", 1)["untested"], "despite the faults");
}

/// None of these makes the nodes disagree.
#[test]
#[ignore = "slow: plays many runs"]
fn mutants_that_only_stop_progress_or_answer_wrongly_are_caught() {
    // With their proofs, the progress test would catch most of them first.
    let register = edited(&tutorial("js"), &[("  proof,\n", "")]).replace("'mirror'", "'copy'");
    let election = edited(STARTER, &[NO_PROOF]).replace("'mine'", "'copy'");
    let [paxos, commit] = ["paxos", "2pc"].map(|name| copy_of(name, &[]));
    let swarm = "swarm --threads 1 --seeds 4 --no-shrink";
    for (code, edit, command, why) in [
        (&election, ("< ctx.majority", "<= 3"), SWEEP, "with a cluster of 3 reached"),
        (&election, ("ctx.send(from, 'Vote')", "ctx.send(ctx.me, 'Vote')"), swarm, "some node leads"),
        (&register, ("if (s.request) ctx.reply(s.request);", ""), swarm, "no write succeeded"),
        (&register, ("ctx.nodes.at(-1))", "ctx.nodes.at(-1) || s.version)"), swarm, "no read returned a written"),
        (&register, ("node of s.waiting)", "node of ctx.peers.slice(0, 2))"), SWEEP, "cluster of 4 or 5 reached"),
        (&register, ("ctx.reply(request, s.value)", "ctx.reply(request, 'none')"), SWEEP, "fits no order"),
        (
            &register,
            ("ctx.reply(s.request);", "ctx.reply(s.request, 'late', 'failed');"),
            SWEEP,
            "property linearizable",
        ),
        (&paxos, ("request, s.chosen)", "request, value)"), "swarm --faults loss --seed 0", "property agreement"),
        (
            &paxos,
            ("s.round.request, value)", "s.round.request, value, 'failed')"),
            "swarm --faults loss --seed 0",
            "property validity",
        ),
        (&commit, ("? ctx.nodes.length :", "? ctx.nodes.length | 1 :"), SWEEP, "with no fault at all"),
        (
            &commit,
            ("ctx.me !== ctx.nodes[0])", "ctx.me !== ctx.nodes[0] || ctx.nodes[4])"),
            SWEEP,
            "with no fault at all",
        ),
        (
            &commit,
            ("s.status !== 'working') return", "s.status !== 'idle') return"),
            "swarm --faults loss --seed 0",
            "property validity",
        ),
    ] {
        let args = format!("{command} --protocol copy --transport direct --json");
        let text = assert_status(&with_plugin("mutants", edited(code, &[edit]), &words(&args), ""), 1);
        assert!(text.contains(why), "{edit:?}: {text}");
    }
}
