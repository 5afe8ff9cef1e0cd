//! Each command that reports a failure says how it happened, as text and as JSON.

use serde_json::Value;

use super::{call, folder, out};

const VOTE_ONCE: &str = "tests/scenarios/raft/r-vote-once.txt";
const TURN: &str = "With the rule on";

/// A lock server without notes. It forgets the holder in a crash.
const LOCK: &str = r#"
export default {
  name: 'lock',
  init: () => ({ holder: null, holds: false }),
  requests: { acquire: (ctx) => ctx.tell(ctx.nodes[0], 'Ask') },
  on: {
    Ask(ctx, state, _body, from) {
      if (state.holder === null) ctx.tell(from, 'Grant');
      state.holder ??= from;
    },
    Grant(_ctx, state) { state.holds = true; },
  },
};
"#;

fn first_json(args: &[&str]) -> Value {
    let text = out(&call(args));
    serde_json::from_str(text.lines().next().unwrap_or_default()).unwrap_or_else(|error| panic!("{error}: {text}"))
}

fn assert_explained(explanation: &Value) {
    let chain = explanation["chain"].as_array().unwrap_or_else(|| panic!("{explanation}"));
    assert!(
        chain.iter().any(|event| event["instead"].as_str().is_some_and(|it| it.starts_with(TURN))),
        "{explanation}"
    );
    assert_eq!(explanation["rules"][0], "vote_once");
}

#[test]
fn run_explains_a_declared_failure_of_a_single_file_or_on_request() {
    assert!(out(&call(&["run", VOTE_ONCE])).contains("> 0.11 s  Aïcha votes for Jean-Pierre in term 1."));
    assert!(!out(&call(&["run", VOTE_ONCE, VOTE_ONCE])).contains(TURN));
    assert_eq!(out(&call(&["run", "--explain", VOTE_ONCE, VOTE_ONCE])).matches(TURN).count(), 2);
    assert_explained(&first_json(&["run", "--json", VOTE_ONCE])["explanation"]);
}

#[test]
fn find_and_swarm_explain_in_comments_so_that_their_output_still_runs() {
    let find = ["find", "--protocol", "raft", "--off", "vote_once"];
    let swarm = ["swarm", "--protocol", "raft", "--transport", "direct", "--rules=-vote_once", "--seed", "6"];
    for args in [&find[..], &swarm[..]] {
        let text = out(&call(args));
        assert!(text.contains("# How it happened:") && text.contains(TURN), "{text}");
        let file = folder("explained", &[("found.txt", &text)]).join("found.txt");
        assert!(out(&call(&["run", &file.to_string_lossy()])).contains("both led in term 1"));
        assert_explained(&first_json(&[args, &["--json"]].concat())["explanation"]);
    }
}

#[test]
fn render_explains_a_moment_that_is_a_failure_and_no_other() {
    let render = |at, format| out(&call(&["render", "--at", at, "--as", format, VOTE_ONCE]));
    for format in ["html", "markdown", "svg"] {
        assert!(render("first-failure", format).contains(TURN) && !render("3", format).contains(TURN));
    }
    assert!(render("first-failure", "svg").contains(">0.11 s: Aïcha votes for Michel in term 1.</text>"));
    assert_explained(
        &first_json(&["render", "--at", "first-failure", "--as", "json", VOTE_ONCE])["moments"][0]["explanation"],
    );
}

#[test]
fn a_plug_in_without_notes_is_explained_by_its_messages_and_cells() {
    let script = "protocol lock\nnodes a b c\nat 1s acquire at b\nat 2s crash a\nat 2.1s restart a\nat 3s acquire at c\nrun 4s\n\
        expect from 0s not holds b c is true\n";
    let folder = folder("no-notes", &[("lock.js", LOCK), ("run.txt", script)]);
    let path = |name| folder.join(name).to_string_lossy().into_owned();
    let text = out(&call(&["run", "--plugin", &path("lock.js"), &path("run.txt")]));
    for line in ["a: Ask from b", "Sends Grant to b", "a crashes", "a restarts", "Holder: b → –", "One crash."] {
        assert!(text.contains(line), "{line}: {text}");
    }
}

#[test]
fn a_long_cell_shows_its_change_and_a_filter_is_not_one_message() {
    let code = "export default {
      name: 'long', init: () => ({ round: 'idle ' + 'x'.repeat(40) }),
      requests: { ask(ctx) { ctx.broadcast('Ping'); ctx.setTimer('wait', 500); } },
      on: { Ping: (ctx, s, _, from) => ctx.send(from, 'Pong'), Pong: (ctx) => ctx.cancelTimer('wait') },
      timers: { wait(ctx, s) { s.round = s.round.replace('idle', 'lost'); } },
      invariants: { heard: (states) => states.every((s) => s.round.startsWith('idle')) },
    };";
    let script = "protocol long\nnodes a b c\nat 1s drop every Pong any -> a\nat 2s ask at a\nrun 3s\n\
                  expect property heard\nverdict holds\n";
    let text = out(&super::plugins::with_plugin("long-cell", code, &["run", "-"], script));
    assert!(text.contains("Round: idle … → lost …"), "{text}");
    assert!(text.contains("starts to drop every Pong"), "{text}");
    let json = out(&super::plugins::with_plugin("long-cell", code, &["run", "--json", "-"], script));
    assert!(json.contains("… → lost x"), "{json}");
    assert!(text.contains("One message filter."), "{text}");
}

#[test]
fn an_observer_that_throws_only_in_a_variation_of_the_run_has_not_failed() {
    let code = "export default {
      name: 'strict', init: () => ({ count: 0 }), requests: { add(ctx, s) { s.count += 1; } }, on: {},
      history: { last: 0 },
      observe(history, event) {
        if (event.type !== 'state' || event.node !== 'a') return;
        if (event.state.count > history.last + 1) throw new Error('a state is missing');
        history.last = event.state.count;
      },
      invariants: { small: (states, { history }) => history.last < 3 },
    };";
    let script = "protocol strict\nnodes a b\nat 1s add at a\nat 2s add at a\nat 3s add at a\nrun 4s\n\
                  expect property small\nverdict broken\n";
    let output = super::plugins::with_plugin("strict-observer", code, &["run", "--explain", "-"], script);
    assert_eq!(output.status.code(), Some(0), "{}", super::errors(&output));
    assert!(out(&output).contains("How it happened:"), "{}", out(&output));
}

/// The chain for a planted bug's witness. The rule is taken out of the code, so that no turning point gives it away.
fn chain_of_planted(plugin: &str, rule: &str) -> String {
    let read = |path: &str| std::fs::read_to_string(path).unwrap_or_else(|error| panic!("{path}: {error}"));
    let code = read(plugin).replace(&format!("ctx.rules.{rule}"), "false");
    let script = read(&format!("tests/data/explanations/witnesses/{rule}.txt"));
    let text = out(&super::plugins::with_plugin(rule, &code, &["run", "--explain", "-"], &script));
    assert!(!text.contains("It is prevented by"), "{text}");
    text
}

#[test]
fn a_chain_has_the_old_message_that_undoes_a_write() {
    let text = chain_of_planted("tests/data/planted/abd.js", "newer_only");
    assert!(text.contains("Tag: (1,a) → (0,)") && text.contains("a stores none"), "{text}");
}

#[test]
fn a_change_of_a_cell_is_not_said_to_repeat() {
    let code = "export default {
      name: 'ticks', init(ctx) { ctx.setTimer('tick', 100); return { count: 0 }; },
      timers: { tick(ctx, s) { s.count += 1; ctx.setTimer('tick', 100); } },
      liveness: { done: { withinMs: 2000, check: () => ({ why: 'a is not done', nodes: ['a'], column: 'count' }) } },
    };";
    let script = "protocol ticks\nnodes a\nrun 5s\nexpect property done\n";
    let text = out(&super::plugins::with_plugin("ticks", code, &["run", "--json", "-"], script));
    assert!(text.contains("runs out 20 more times") && !text.contains("does this"), "{text}");
}

#[test]
fn equal_votes_of_two_elections_do_not_share_a_line() {
    let steps = "force election at c, deliver RequestVote c -> a, deliver Vote a -> c, force election at a, deliver \
        RequestVote a -> b, write v3 at c, deliver Append c -> b nth 2, deliver Appended b -> c, force election \
        at c, deliver RequestVote c -> b nth 2, deliver Vote b -> c, deliver Append c -> b nth 2, deliver \
        Appended b -> c, deliver Append c -> b nth 2, write v1 at c, deliver Appended b -> c, deliver Append c \
        -> b nth 2, deliver Appended b -> c, force election at b, deliver RequestVote b -> a, deliver Vote a -> \
        b";
    let steps: String = steps.split(", ").map(|step| format!("at 0s {step}\n")).collect();
    let script =
        format!("protocol myraft\nnodes a b c\nspacing 0s\nrun 0s\n{steps}expect property leader_completeness\n");
    let code = std::fs::read_to_string("tests/data/planted/raft.js").expect("the plug-in exists");
    let code = code.replace("ctx.rules.match_from_reply", "false");
    let text = out(&super::plugins::with_plugin("two-elections", &code, &["run", "--json", "-"], &script));
    assert!(text.contains("c wins term 3") && !text.contains("a and b vote"), "{text}");
}

#[test]
fn the_steps_of_a_counterexample_are_numbered_as_the_checker_counts_them() {
    let file = "docs/counterexamples/raft/vote_once.txt";
    for args in [&["run", file][..], &["find", "--protocol", "raft", "--off", "vote_once", "--from", "paper"]] {
        let text = out(&call(args));
        assert!(text.contains("> step 5  ") && text.contains("✗ step 6  "), "{text}");
    }
    assert!(out(&call(&["render", "--at", "end", "--as", "markdown", file])).contains("step 6: c becomes leader"));
    let text = out(&call(&["run", "--tables", "--rules=-vote_once", file]));
    assert!(text.contains("\nstep 5 (frame 8)  ") && text.contains("at step 6 (frame 9)"), "{text}");
}

#[test]
fn the_table_of_a_missed_deadline_lasts_until_then() {
    let text =
        out(&call(&["render", "--at", "first-failure", "--as", "markdown", "tests/scenarios/raft/fig-2-timeout.txt"]));
    let deadline = text.lines().find_map(|line| line.strip_prefix("1. ")?.split_once(": The run ends"));
    assert!(deadline.is_some_and(|(time, _)| text.contains(&format!(" s to {time}*"))), "{text}");
}

#[test]
fn a_note_with_two_verbs_is_neither_negated_nor_inflected() {
    let code = "export default {
      name: 'tank', init: () => ({ wet: false }), rules: { valve: { title: 'A valve', default: true } },
      requests: { fill(ctx, s) { if (!ctx.rules.valve) { s.wet = true; ctx.note('fills up and spills', 'key'); } } },
      invariants: { dry: (states) => states.some((s) => !s.wet) },
    };";
    let script = "protocol tank\nnodes a b\nrules -valve\nat 1s fill at a\nat 2s fill at b\nrun 3s\n\
                  expect property dry\nverdict broken, fixed by valve\n";
    let args = ["render", "--at", "2,end", "--as", "markdown", "-"];
    let text = out(&super::plugins::with_plugin("two-verbs", code, &args, script));
    assert!(text.contains("“b fills up and spills” does not happen"), "{text}");
    assert_eq!(text.matches("spills").count(), text.matches("fills up and spills").count(), "{text}");
}

#[test]
fn render_shows_the_set_up_the_turning_point_and_the_failure_unless_the_author_names_tables() {
    let file = "tests/scenarios/raft/r-durable-vote.txt";
    let render = |more: &[&str]| out(&call(&[&["render", "--view", "over-time", file], more].concat()));
    let headlines = |at| {
        let figure: Value = serde_json::from_str(&render(&["--as", "json", "--at", at])).expect("it is JSON");
        Vec::from_iter(figure["moments"].as_array().into_iter().flatten().map(|it| it["caption"]["headline"].clone()))
    };
    let expected = [
        "Michel starts an election for term 1",
        "Aïcha does not save its “Voted for” (Michel)",
        "Michel and Jean-Pierre both led in term 1",
    ];
    assert_eq!(headlines("opening"), expected);
    assert_eq!(headlines("4,7").len(), 2);
    assert_eq!(render(&["--as", "markdown"]).matches("| Voted for").count(), 3);
    let html = render(&[]);
    assert!(html.contains(r#"frame="13""#) && html.contains(r#"view="over-time""#) && !html.contains(" frames="));
    let passing = call(&["render", "--view", "over-time", "--rules", "+durable_vote", file]);
    assert!(super::errors(&passing).contains("Nothing fails in this run"), "{}", super::errors(&passing));
}

#[test]
fn a_row_has_only_the_fields_of_its_part_and_a_missing_part_gets_a_warning() {
    let code = "export default {
      name: 'copies', parts: { client: { count: 1 }, server: {} },
      init: (ctx) => (ctx.part === 'client' ? { sent: 0 } : { value: null }),
      requests: { put(ctx) { for (const to of ctx.parts.server) ctx.send(to, 'Put', { value: 'x' }); } },
      on: { Put(ctx, s, { value }) { s.value = value; } },
      invariants: { single: (states) => states.filter((s) => s.value).length < 2 },
    };";
    let run = |nodes: &str| {
        let script = format!("protocol copies\nnodes {nodes}\nat 1s put at c\nrun 2s\nexpect property single\n");
        out(&super::plugins::with_plugin("copies", code, &["run", "-"], &script))
    };
    let text = run("c s1 s2 s3");
    assert!(
        text.matches("Value: – → x").count() == 2 && !text.contains("Sent:") && !text.contains("Too few"),
        "{text}"
    );
    assert!(run("c").contains("Too few nodes play the part “server”: the parts need 2 nodes, and the cluster has 1."));
}

#[test]
fn the_first_column_is_the_one_that_the_property_reads_although_it_names_none() {
    let code = "export default {
      name: 'tally', init: () => ({ asked: 0, owner: false }), watch: (s) => s.owner,
      requests: { take(ctx, s) { s.asked += 1; s.owner = s.asked > 1; } },
      invariants: { single: (owners) => owners.filter(Boolean).length < 2 },
    };";
    let script = "protocol tally\nnodes a b\nat 1s take at a\nat 2s take at a\nat 3s take at b\nat 4s take at b\nrun 5s\n\
                  expect property single\n";
    let text = out(&super::plugins::with_plugin("column-read", code, &["run", "--json", "-"], script));
    assert!(text.contains(r#""columns":["owner","asked"]"#), "{text}");
}
