//! What a plug-in declares about its system binds every search, and a result claims no more than was checked.

use std::process::Output;

use serde_json::{Value, json};

use super::plugins::{assert_fails_with, assert_passes, with_plugin};
use super::{errors, out};

const SPY: &str = include_str!("../data/planted/spy.js");
/// Each leaves one strategy, or one and its walks, most of the work.
const STRATEGIES: [&str; 3] =
    ["--states 3000 --moves 0 --events 0", "--states 0 --moves 1000 --events 0", "--states 0 --moves 0 --events 600"];
const QUICK: &str = "--states 20000 --moves 2000 --events 1000";

fn command(test: &str, code: &str, words: &str) -> Output {
    with_plugin(test, code, &words.split(' ').collect::<Vec<_>>(), "")
}

fn plugin(fields: &str) -> String {
    format!("export default {{ name: 'toy', init: () => ({{}}), {fields} }};")
}

fn find(test: &str, code: &str, more: &str) -> Value {
    let name = if code.contains("name: 'spy'") { "spy" } else { "toy" };
    let output = command(test, code, &format!("find --protocol {name} --threads 1 --json {more}"));
    serde_json::from_str(&out(&output)).unwrap_or_else(|_| panic!("{}{}", out(&output), errors(&output)))
}

fn run(test: &str, code: &str, lines: &str) -> Output {
    with_plugin(test, code, &["run", "-"], &format!("protocol toy\nspacing 0s\n{lines}\n"))
}

fn spy(declared: &Value) -> String {
    SPY.replace("const DECLARED = {};", &format!("const DECLARED = {declared};"))
}

/// A random declaration, and what follows from it by the manual alone.
struct Declaration {
    json: Value,
    /// The invariants of the spy that must hold.
    invariants: Vec<&'static str>,
    /// Words that no script may have.
    forbidden: Vec<&'static str>,
}

fn declaration(seed: u64) -> Declaration {
    let mut state = seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1;
    let mut below = |bound: u64| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (state >> 33) % bound
    };
    let kinds: [(&str, &[&str]); 9] = [
        ("crash", &["crash", "leave", "halfway"]),
        ("restart", &["restart"]),
        ("pause", &["pause"]),
        ("cut", &["cut"]),
        ("partition", &["partition", "isolate"]),
        ("drop", &["drop", "loss", "link"]),
        ("delay", &["delay", "reordering", "jitter", "link"]),
        ("duplicate", &["duplicate", "duplication"]),
        ("force", &["force", "hold", "clock"]),
    ];
    let excluded: Vec<_> = kinds.into_iter().filter(|_| below(2) == 0).collect();
    let excludes = |word| excluded.iter().any(|(kind, _)| *kind == word);
    let is_ordered = below(3) == 0;
    let lost_disks = below(4).saturating_sub(1);
    let nodes_min = 2 + below(4);
    let words: Vec<&str> = excluded.iter().map(|(kind, _)| *kind).collect();
    let mut json = json!({
        "links": if is_ordered { "ordered" } else { "unordered" },
        "workload": { "excludedFaults": words, "lostDisks": lost_disks, "nodes": [nodes_min, nodes_min + below(2)] },
    });
    let has_parts = below(2) == 0;
    if has_parts {
        json["parts"] =
            json!({ "boss": { "count": 1, "excludedFaults": ["crash"] }, "worker": { "requests": ["send"] } });
    }
    let has_unique_values = below(2) == 0;
    if has_unique_values {
        json["workload"]["values"] = json!("unique");
    }
    let invariants = [
        ("few_lost_disks", true),
        ("declared_size", true),
        ("new_values", has_unique_values),
        ("no_crash", excludes("crash") && lost_disks == 0),
        ("no_restart", excludes("restart")),
        ("no_force", excludes("force")),
        ("no_duplicate", excludes("duplicate") || is_ordered),
        ("no_reorder", excludes("delay") || is_ordered),
        ("no_overtake", excludes("delay")),
        ("first_stays_up", has_parts),
        ("first_is_not_asked", has_parts),
    ];
    let mut forbidden: Vec<&str> = excluded.iter().flat_map(|(_, words)| words.iter().copied()).collect();
    forbidden.extend((lost_disks == 0).then_some("wipe"));
    let invariants = invariants.into_iter().filter_map(|(id, holds)| holds.then_some(id)).collect();
    Declaration { json, invariants, forbidden }
}

#[track_caller]
fn assert_lacks(script: &str, declared: &Declaration) {
    let lines = script.lines().filter(|line| line.starts_with("at ") || line.starts_with("network "));
    // A chaos line may give a repair a weight although there is nothing to repair.
    let words =
        lines.flat_map(|line| line.split(' ')).filter(|word| !word.starts_with("restart=") && *word != "loss=0%");
    for word in words.filter_map(|word| word.split('=').next()) {
        assert!(!declared.forbidden.contains(&word), "{word} against {}:\n{script}", declared.json);
    }
}

#[test]
#[ignore = "slow: searches"]
fn no_strategy_leaves_a_random_declaration() {
    let mut counterexamples = 0;
    for seed in 1..=if std::env::var("CONSENSUS_LAB_TESTS").is_ok_and(|tier| tier == "all") { 100 } else { 8 } {
        let declared = declaration(seed);
        let code = spy(&declared.json);
        for limits in STRATEGIES {
            // With a rule under test, a search takes more liberties.
            let rule = if seed % 2 == 0 { " --off careful" } else { "" };
            let kept = find("declared", &code, &format!("{limits}{rule} --property {}", declared.invariants.join(",")));
            assert!(kept["script"].is_null() && kept["others"] == 0, "{}: {kept}", declared.json);
            assert_ne!(kept["ending"], "fault", "{}", declared.json);
            let gap = find("declared", &code, &format!("{limits} --off careful --property no_gap"));
            counterexamples += u32::from(gap["script"].is_string());
            assert_lacks(gap["script"].as_str().unwrap_or_default(), &declared);
        }
        let scripts = out(&command("declared", &code, "swarm --protocol spy --transport direct --seeds 8 --show"));
        assert_lacks(&scripts, &declared);
        // The invariants that may be violated are left out, so that any failure is one too many.
        let others = ["no_crash", "no_restart", "no_force", "no_duplicate", "no_reorder", "no_lost_disk"];
        let others = others.into_iter().chain(["no_overtake", "first_stays_up", "first_is_not_asked", "new_values"]);
        let mut json = declared.json.clone();
        json["workload"]["excludedProperties"] = others.filter(|id| !declared.invariants.contains(id)).collect();
        let swarm = out(&command("declared", &spy(&json), "swarm --protocol spy --transport direct --seeds 4"));
        assert!(swarm.lines().last().is_some_and(|total| total.contains(" passed, 0 failed")), "{json}: {swarm}");
    }
    assert!(counterexamples >= 8, "only {counterexamples} counterexamples were inspected");
}

/// They begin only after 5,000 moves of the other walks.
#[test]
#[ignore = "slow: searches"]
fn no_walk_in_rounds_leaves_a_random_declaration() {
    for declared in (1..).map(declaration).filter(|it| !it.forbidden.contains(&"delay")).take(3) {
        let limits = format!("--states 0 --events 0 --moves 7000 --property {}", declared.invariants.join(","));
        let kept = find("rounds", &spy(&declared.json), &limits);
        assert!(kept["script"].is_null() && kept["ending"] != "fault", "{}: {kept}", declared.json);
    }
}

/// The variant tolerates what another random declaration does.
#[test]
#[ignore = "slow: plays many runs"]
fn no_script_of_swarm_leaves_a_random_declaration_or_its_variant() {
    let mut inspected = [0; 2];
    for seed in 1..=12 {
        let declared = [declaration(seed), declaration(seed + 100)];
        let mut json = declared[0].json.clone();
        let kinds = ["crash", "restart", "pause", "cut", "partition", "drop", "delay", "duplicate", "force", "wipe"];
        let faults: Value = kinds.into_iter().filter(|kind| !declared[1].forbidden.contains(kind)).collect();
        json["workload"]["variants"] = json!([{ "params": "variant=1", "faults": faults }]);
        // `swarm` prints the script of a run that fails, and nothing else may end a recovery run early.
        json["invariants"] = json!({});
        let on = |json: &Value, args| {
            out(&command("variants", &spy(json), &format!("{args} --protocol spy --transport direct")))
        };
        let shown = on(&json, "swarm --seeds 12 --show") + &on(&json, "swarm --seeds 12 --show --faults recovery");
        json["proof"] = json!({ "request": "send {n} at {node}", "expect": "sent some is -1" });
        let all = shown + &on(&json, "swarm --no-shrink --faults fixed --seeds 2");
        assert_eq!(all.matches("title ").count(), 12 + 12 + 2 * 4, "{all}");
        for script in all.split("title ") {
            let index = usize::from(script.contains("variant=1"));
            assert_lacks(script, &declared[index]);
            inspected[index] += 1;
        }
    }
    assert!(inspected.iter().all(|count| *count > 50), "{inspected:?}");
}

#[test]
#[ignore = "slow: searches"]
fn each_strategy_violates_what_is_not_declared() {
    let code = spy(&json!({ "workload": { "lostDisks": 1 } }));
    for limits in STRATEGIES {
        for id in ["no_crash", "no_restart", "no_force", "no_reorder", "no_lost_disk", "first_is_not_asked"] {
            assert_eq!(find("undeclared", &code, &format!("{limits} --property {id}"))["property"], id, "{limits}");
        }
    }
}

#[test]
fn an_ordered_link_can_lose_a_message_but_not_reorder_or_repeat_one() {
    let code = spy(&json!({ "links": "ordered" }));
    let found = find("ordered", &code, "--events 0 --off careful --property no_gap --requests 1");
    assert_eq!(found["steps"], json!(["send 1 at a", "drop Numbered a -> b", "deliver Numbered a -> b"]));

    let code = code.replace("name: 'spy'", "name: 'toy'");
    let expected = "expect property no_reorder\nexpect not property first_is_not_asked";
    let play = |line| run("ordered", &code, &format!("nodes a b\nat 0s send 1 at a\n{line}\nrun 3s\n{expected}"));
    assert_passes(&play("at 0s delay Numbered a -> b by 1s\nat 100ms send 2 at a"));
    assert_passes(&play("at 0s delay next Numbered a -> b by 1s\nat 0s send 2 at a\nat 100ms send 3 at a"));
    assert_passes(&play("network reordering=90% duplication=90%\nat 1ms send 2 at a\nexpect property no_duplicate"));
    let refusals = [("deliver Numbered a -> b nth 2", "the earlier message"), ("duplicate Numbered a -> b", "twice")];
    for (line, why) in refusals {
        let output = run("ordered", &code, &format!("nodes a b\nat 0s send 1 at a\nat 0s {line}\nrun 1s"));
        assert!((out(&output) + &errors(&output)).contains(why), "{}{}", out(&output), errors(&output));
    }
}

#[test]
fn parts_are_played_in_order_and_decide_who_takes_a_request() {
    let code = plugin(
        "parts: { controller: 1, server: {}, client: { count: 2, requests: ['put'] } },
         init: (ctx) => ({ part: ctx.part, servers: ctx.parts.server }),
         requests: { put: (ctx, s, _blanks, request) => ctx.reply(request) },
         invariants: { two: (_states, { parts }) => parts.client.length === 2 },",
    );
    assert_passes(&run(
        "parts",
        &code,
        "nodes m s t x y\nat 1s put at x\nat 1s put at s\nrun 2s\nexpect part m is controller\nexpect part y is client\n\
         expect servers x is s t\nexpect answer put at x is done\nexpect answer put at s is failed",
    ));
    assert_eq!(find("parts", &code, "--requests 1 --events 0")["bounds"]["nodes"], 6);
    for (fields, message) in [
        ("parts: { a: {}, b: {} }", "only one part may leave out its count"),
        ("parts: { a: { requests: ['put'] } }", "parts.a: there is no request with the verb “put”"),
        ("parts: { a: { excludedFaults: ['drop'] } }", "cannot exclude “drop”"),
        ("parts: { a: 9, b: 8 }", "they need 17 nodes"),
        ("parts: { a: 2, b: {} }, workload: { nodes: [2, 4] }", "the parts need 3 nodes"),
        ("links: 'fifo'", "expected `unordered` or `ordered`"),
        ("workload: { lostDisks: 1, excludedFaults: ['wipe'] }", "excludedFaults rules out"),
    ] {
        assert_fails_with(&command("parts", &plugin(fields), "rules toy"), message);
    }
}

#[test]
fn a_misspelt_fault_gets_a_warning() {
    let output = run("misspelt", &plugin("workload: { excludedFaults: ['crashes'] }"), "nodes a\nrun 1s");
    assert!(errors(&output).contains("“crashes”, which excludes nothing"), "{}", errors(&output));
}

#[test]
fn a_timer_with_a_key_runs_beside_the_others() {
    let timers = |init: &str| {
        plugin(&format!(
            "init(ctx) {{ {init}; return {{ fired: [] }}; }}, timers: {{ lease: (ctx, s, key) => s.fired.push(key) }},
             invariants: {{ in_order: (states) => states.every((s) => s.fired[0] !== 'y') }},"
        ))
    };
    let code = timers(
        "for (const [key, ms] of [['x', 100], ['y', 200], ['z', 300]]) ctx.setTimer(`lease:${key}`, ms); ctx.cancelTimer('lease:z')",
    );
    assert_passes(&run("keyed", &code, "nodes a\nrun 1s\nexpect fired a is x y"));
    assert_eq!(find("keyed", &code, QUICK)["steps"], json!(["force lease:y at a"]));
    for (init, message) in [
        ("ctx.setTimer('lease_b', 1)", "write 'lease:' + key"),
        ("ctx.setTimer('lease:a b', 1)", "has an invalid key"),
        ("for (let key = 0; key <= 1000; key++) ctx.setTimer(`lease:${key}`, 1)", "at most 1000 running timers"),
    ] {
        assert_fails_with(&run("keyed", &timers(init), "nodes a\nrun 1s"), message);
    }
}

/// The server gives a lease of 1 s by its clock, and the client trusts it for `trust_ms` by its own. No timer runs.
fn lease(trust_ms: u32) -> String {
    plugin(&format!(
        "timing: {{ driftPercent: 10, clock: true }},
         parts: {{ server: {{ count: 1, excludedFaults: ['crash'] }}, client: {{ count: 2, requests: ['use'] }} }},
         workload: {{ mayBlock: ['use'] }},
         init: () => ({{ until: 0, epoch: 0, used: 0 }}),
         requests: {{ use(ctx, s) {{
           if (ctx.now < s.until) s.used = s.epoch;
           else ctx.send(ctx.parts.server[0], 'Ask', {{ asked: ctx.now }});
         }} }},
         on: {{
           Ask(ctx, s, {{ asked }}, from) {{
             if (ctx.now < s.until) return;
             s.until = ctx.now + 1000;
             ctx.send(from, 'Grant', {{ asked, epoch: ++s.epoch }});
           }},
           Grant: (ctx, s, {{ asked, epoch }}) => void Object.assign(s, {{ until: asked + {trust_ms}, epoch }}),
         }},
         history: {{ newest: 0, used: {{}}, isStale: false }},
         observe(h, {{ type, node, state }}) {{
           if (type !== 'state') return;
           h.newest = Math.max(h.newest, state.epoch);
           h.isStale ||= state.used > (h.used[node] ?? 0) && state.used < h.newest;
           h.used[node] = Math.max(h.used[node] ?? 0, state.used);
         }},
         invariants: {{ exclusive: (_states, {{ history }}) => !history.isStale }},"
    ))
}

#[test]
#[ignore = "slow: searches"]
fn a_lease_that_reads_the_clock_must_allow_for_drift() {
    let found = find("lease", &lease(1_000), "--events 40000");
    assert!(found["script"].as_str().is_some_and(|script| script.contains(" clock ")), "{found}");
    assert_eq!(find("lease", &lease(800), "--events 10000")["ending"], "nothing to see");
}

#[test]
fn a_clock_runs_at_its_rate_and_no_timer_fires_before_it_shows_the_time() {
    let code = plugin(
        "timing: { driftPercent: 10, clock: true },
         init(ctx) { ctx.setTimer('tick', 7); return { due: ctx.now + 7, early: 0, read: 0 }; },
         timers: { tick(ctx, s) { s.early += ctx.now < s.due; s.due = ctx.now + 7; ctx.setTimer('tick', 7); } },
         requests: { look(ctx, s) { s.read = ctx.now; } },",
    );
    let lines = "nodes a b\nat 1ms clock b 90%\nat 1s clock a 110%\nat 1500ms crash a\nat 1600ms restart a\n\
                 at 2s look at a\nat 2001ms look at b\nrun 3s\nexpect read a is 2100\nexpect read b is 1801\n\
                 expect from 2s early everyone is 0";
    assert_passes(&run("clock", &code, lines));
    let undeclared = run("clock", &plugin("init: (ctx) => ({ at: ctx.now ?? 0 })"), "nodes a\nrun 1s");
    assert!(errors(&undeclared).contains("declare timing: { clock: true }"), "{}", errors(&undeclared));
}

#[test]
fn a_column_that_reads_the_clock_gets_an_error() {
    let code = plugin("timing: { clock: true }, columns: { left: (s, ctx) => 2000 - ctx.now }");
    let warnings = errors(&run("clock-column", &code, "nodes a\nrun 1s\nexpect left a is 1000"));
    assert!(warnings.contains("a column has no clock") && !warnings.contains("declare"), "{warnings}");
}

#[test]
fn a_blank_for_a_node_names_every_node() {
    for example in ["example: 'remove c',", "example: 'remove z',", ""] {
        let code = plugin(&format!(
            "requests: {{ 'remove {{node}}': {{ {example} run(ctx, s, {{ node }}) {{ s.gone = node; }} }} }},
             invariants: {{ kept: (states) => states.every((s) => s.gone !== 'd') }}, workload: {{ nodes: [4, 5] }},"
        ));
        for limits in STRATEGIES {
            assert_eq!(find("blank", &code, limits)["property"], "kept", "{example} {limits}");
        }
    }
    let listed = plugin("requests: { 'remove {node}'() {} }, starts: { fresh: { requests: ['remove d'] } }");
    assert_fails_with(
        &command("blank", &listed, "find --protocol toy"),
        "Cannot send “remove d” to the cluster a b c.",
    );
}

#[test]
fn walks_use_more_than_three_values() {
    let code = plugin(
        "init: () => ({ seen: [] }), requests: { 'write {value}': (ctx, s, { value }) => s.seen.push(value) },
         invariants: { few: (states) => states.every((s) => new Set(s.seen).size < 5) },",
    );
    assert_eq!(find("values", &code, "--events 0")["property"], "few");
}

#[test]
#[ignore = "slow: searches"]
fn a_proof_names_its_cluster_and_the_faults_that_it_leaves_out() {
    let counter = "requests: { go(ctx, s, _, request) { s.gone = true; ctx.reply(request); } },
        workload: { nodes: [4, 5], excludedFaults: ['pause'] },";
    let invariant = "invariants: { fine: () => true },";
    let proved = find("headline", &plugin(&format!("{counter}{invariant}")), QUICK);
    let words = proved["message"].as_str().unwrap();
    assert!(words.starts_with("No invariant is violated within the bounds, on a cluster of 4 nodes."), "{words}");
    assert!(words.contains("lost disks") && words.contains("Excluded by the protocol: pauses."), "{words}");
    let untried = proved["untried"].as_array().unwrap();
    assert!(
        untried.contains(&json!("wipe")) && untried.contains(&json!("pause")) && !untried.contains(&json!("crash"))
    );

    let timer = "init(ctx) { ctx.setTimer('tick', 9); return {}; }, timers: { tick() {} },";
    for (fields, bounds, why) in [
        (counter.to_owned(), QUICK, "the protocol has no invariant"),
        (format!("{counter}{invariant}{timer} timing: {{}}"), QUICK, "depends on time"),
        (format!("{counter}{invariant}{timer}"), "--requests 2 --events 0", "none of the protocol's timers can fire"),
    ] {
        let result = find("headline", &plugin(&fields), bounds);
        assert!(result["ending"] == "nothing to see" && result["message"].as_str().unwrap().contains(why), "{result}");
    }
}
