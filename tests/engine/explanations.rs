//! Every failure explains itself: all broken scenarios and all shipped counterexamples, and a few chains word by word.

use std::path::Path;

use consensus_lab::Registry;
use consensus_lab::lab::Lab;
use consensus_lab::scenario::{measure, read_with};
use consensus_lab_engine::lab::card::{CardSource, TableCard, table_card};
use consensus_lab_engine::lab::failure_step::FailureStep;
use consensus_lab_engine::lab::{Explanation, diagnose_with};
use consensus_lab_plugin::{Interpreter, Loader};

use crate::captions::played;
use crate::runs::{in_parallel, scripts};
use crate::shipped::{read, registry};

const OLD_HOST: &str = include_str!("../scenarios/watercraft/w-09-old-host-asks.txt");
const VOTE_ONCE: &str = include_str!("../scenarios/raft/r-vote-once.txt");
const NO_MAJORITY: &str =
    "protocol raft\nnodes a b c\nseed 1\nat 8s crash a\nat 8s crash b\nat 9s write x=1 at c\nrun 12s\n";

/// A rule prevents these failures, but no step can be shown to be the turning point.
const WITHOUT_TURNING_POINT: &[&str] = &[
    // The rule changes how the run is judged, and fixing steps alone does not help.
    "count_absent",
    "durable_pool",
    "manage_members",
    // It wakes a timer, and changes no step.
    "i-40-gossip",
    "i-40d-gossip-mends",
    "r-rotate-leader",
    // It changes only state that has no column.
    "keep_promises",
    "d-fast-clock",
    "vr/r-grow-waits",
    "client_sessions",
    "r-client-sessions",
    "f-compare-and-set-duplicated",
    "f-session-retry",
    "lesson-retry",
    "pocket/offer_missed",
    "l-evicted",
    "l-long-outage",
    "l-relays-crash",
    "count_starts",
    "t-reused-id",
    "reunite_hosts",
    "w-11v-keep-first-partition",
    "leave_silent_dial",
    "hear_pings",
    // Switched on late, it does what it never does in the run that has it from the start.
    "version_values",
    "itchain/r-terms",
    "a-s14b-shorter-log",
    "a-s17-whole-logs",
    "w-04b-old-record",
];

fn explain(lab: &dyn Lab) -> Explanation {
    let failure = lab.main_failure().expect("the run fails");
    lab.explainer(failure).and_then(|mut explainer| explainer.advance(usize::MAX)).expect("a failure is explained")
}

fn texts(explanation: &Explanation) -> Vec<&str> {
    explanation.chain.iter().map(|event| &*event.text).collect()
}

/// The names and texts of the broken scenarios and the shipped counterexamples.
fn failures() -> Vec<(String, String)> {
    let mut all = scripts();
    all.retain(|(_, text)| read(text).is_ok_and(|it| it.verdict.is_some_and(|it| it.declared_word() == "broken")));
    let scenarios = all.len();
    let entries = |folder: &Path| std::fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
    for path in entries(&Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/counterexamples")).flat_map(|it| entries(&it))
    {
        all.push((path.display().to_string(), std::fs::read_to_string(&path).expect("the file is text")));
    }
    assert!(scenarios > 250 && all.len() > scenarios + 80, "{scenarios} of {}", all.len());
    all
}

#[test]
#[ignore = "slow: plays many runs"]
fn every_shipped_failure_has_a_red_table_a_headline_and_a_chain_in_plain_words() {
    in_parallel(&failures(), |(name, script)| {
        let mut lab = played(script);
        let explanation = explain(&*lab);
        let Explanation { frame, headline, requirement, chain, .. } = &explanation;
        assert_eq!(lab.main_failure(), Some(*frame), "{name}");
        assert!(lab.tables().contains(frame), "{name}");
        lab.seek(*frame, None).expect("the branch exists");
        assert_eq!(lab.frame(None).mark, "failure", "{name}");
        assert!(headline.contains(' ') && requirement.ends_with('.'), "{name}: {explanation:?}");
        assert!((2..=8).contains(&chain.len()), "{name}: {chain:#?}");
        assert!(
            chain.is_sorted_by_key(|event| event.frame) && chain.is_sorted_by_key(|event| event.time_ms as u64),
            "{name}"
        );
        assert_eq!(chain.last().map(|event| event.frame), Some(*frame), "{name}");
        assert!(chain.iter().filter(|event| !event.instead.is_empty()).count() <= 1, "{name}");
        let has_turning_point = explanation.tables.iter().any(|table| !table.instead.is_empty());
        let is_listed = WITHOUT_TURNING_POINT.iter().any(|it| name.trim_end_matches(".txt").ends_with(it));
        assert!(explanation.rules.is_empty() || has_turning_point != is_listed, "{name}: {chain:#?}");
        let lines = chain.iter().flat_map(|event| [&event.text, &event.detail, &event.instead]);
        let assertions = read(script).expect("the script is valid").expectations;
        for text in lines.chain([headline, requirement]) {
            let syntax = ["expect", " -> ", "everyone is", "nobody is ", "some is", "script", "$", "~", "??"];
            let mut syntax = syntax.into_iter().chain(assertions.iter().map(|it| &*it.text));
            let plain = text.replace("nexpected", "").replace("they expect", "").replace("nobody is waiting", "");
            let is_in = |words: &&str| plain.contains(words);
            assert_eq!(syntax.find(is_in), None, "{name}: {text}");
        }
    });
}

/// Whether a script stops failing as declared once these words are deleted from its settings.
fn needs_words(script: &str, words: &[&str]) -> bool {
    let restored = script.lines().filter_map(|line| {
        let is_setting = line.starts_with("params ") || line.starts_with("network ");
        let kept = Vec::from_iter(line.split_whitespace().filter(|word| !is_setting || !words.contains(word)));
        (!is_setting || kept.len() > 1).then(|| kept.join(" ") + "\n")
    });
    let scenario = read(&restored.collect::<String>()).expect("the script is valid");
    measure(&scenario, scenario.seed.unwrap_or(1)).map_or(true, |measured| measured.given.status != "broken")
}

#[test]
fn each_shipped_counterexample_names_the_settings_that_it_needs() {
    let mut tuned = 0;
    for (path, script) in failures().iter().filter(|(path, _)| path.contains("counterexamples")) {
        let line = |keyword| script.lines().find_map(|line| line.strip_prefix(keyword)).unwrap_or_default();
        // The exhaustive search shortens the latency, which its failures do not depend on.
        let given = [line("params "), line("network ")].map(str::split_whitespace).into_iter().flatten();
        let given = Vec::from_iter(given.filter(|word| *word != "latency=10ms"));
        if given.is_empty() {
            continue;
        }
        let settings = explain(&*played(script)).settings;
        let words = Vec::from_iter(settings.iter().map(String::as_str));
        assert!(
            needs_words(script, if words.is_empty() { &given } else { &words }) != words.is_empty(),
            "{path}: {words:?}"
        );
        assert_eq!(line("title ").split_once(" breaks with ").map_or("", |it| it.1), words.join(" "), "{path}");
        let path = Path::new(path);
        let table = std::fs::read_to_string(path.parent().expect("it is in a folder").with_extension("json"));
        let table: serde_json::Value = serde_json::from_str(&table.expect("the table is there")).expect("it is JSON");
        let row =
            table[path.file_stem().and_then(|rule| rule.to_str()).expect("it is named after its rule")].to_string();
        assert!(words.iter().all(|word| row.contains(word)), "{row} lacks {words:?}");
        tuned += usize::from(!words.is_empty());
    }
    assert!(tuned > 5, "{tuned}");
}

#[test]
fn a_setting_is_named_only_if_the_failure_needs_it() {
    let script = "protocol raft\nnodes a b c\nspacing 0s\nparams stagger=0s chunk=2\nrules -random_timers\nseed 1\n\
                  run 23s\nexpect property available";
    let explanation = explain(&*played(script));
    assert_eq!(explanation.settings, ["stagger=0s"]);
    assert!(explanation.settings_summary.starts_with("This run also needs stagger=0s (“"), "{explanation:?}");
    assert_eq!(explain(&*played(&format!("{NO_MAJORITY}params chunk=2\nexpect store c is x=1"))).settings_summary, "");
}

#[test]
fn a_value_that_is_not_saved_is_said_to_survive_with_the_rule() {
    let explanation = explain(&*played(include_str!("../scenarios/paxos/r-durable-accept.txt")));
    let instead = Vec::from_iter(explanation.chain.iter().map(|event| &*event.instead)).concat();
    assert_eq!(instead, "With the rule on, b saves its “Accepted”, so it survives a restart.");
}

#[test]
fn a_fork_is_described_with_who_got_which_block_and_marked_at_the_nodes_that_it_names() {
    let mut lab = played(include_str!("../scenarios/itchain/i-27-equivocation.txt"));
    let explanation = explain(&*lab);
    let lie = "sends block 85c92d to B and C but a conflicting block 55a814 to D";
    assert!(texts(&explanation).iter().any(|text| text.contains(lie)), "{explanation:#?}");
    assert_eq!(explanation.headline, "D and B have different blocks at height 1");
    for frame in [explanation.frame, usize::MAX] {
        lab.seek(frame, None).expect("the branch exists");
        let marked = lab.frame(None).rows.into_iter().filter(|row| row.cells.iter().any(|cell| cell.is_failed));
        assert_eq!(Vec::from_iter(marked.map(|row| row.name)), ["B", "D"], "{frame}");
    }
}

#[test]
fn the_turning_point_is_where_the_rule_would_have_acted() {
    let explanation = explain(&*played(VOTE_ONCE));
    let turn = explanation.chain.iter().find(|event| !event.instead.is_empty()).expect("a rule is off");
    assert_eq!(turn.text, "Aïcha votes for Jean-Pierre in term 1.");
    let instead =
        "With the rule on, Aïcha refuses to vote for Jean-Pierre in term 1 because it has already voted for Michel.";
    assert_eq!((&*turn.instead, &explanation.rules[..]), (instead, &["vote_once"][..]));
}

#[test]
fn an_assertion_that_fails_before_the_violation_is_a_turning_point() {
    let mut lab = played(OLD_HOST);
    let (explanation, asserted) = (explain(&*lab), lab.status().outcome.frame.expect("an assertion fails"));
    assert_eq!(explanation.headline, "a and b are both hosts");
    assert!(asserted < explanation.frame);
    let labels = lab.marks(0).into_iter().zip(lab.mark_labels(0));
    let turns: Vec<_> =
        labels.filter(|(_, label)| label.is_turning_point).map(|(mark, _)| (mark.frame, mark.kind)).collect();
    assert!(turns.iter().any(|(frame, kind)| *frame == asserted && *kind != "failure"), "{turns:?}");
    assert!(lab.tables().contains(&asserted));
    let awaited = &explanation.chain.last().expect("the chain has an end").text;
    assert!(awaited.contains("With the rule on") && awaited.contains(" s b yields"), "{awaited}");
}

#[test]
fn the_faults_have_lines_and_the_needed_ones_are_counted() {
    let explanation = explain(&*played(&format!("{NO_MAJORITY}expect store c is x=1")));
    assert_eq!(explanation.headline, "At c, “Store” is empty instead of “x=1”");
    assert_eq!(explanation.requirement, "“Store” should be “x=1” at c in the end.");
    assert!(texts(&explanation).contains(&"a and b crash."), "{:?}", texts(&explanation));
    let needs = explain(&*played(include_str!("../scenarios/raft/f-change-learner.txt"))).needs;
    assert_eq!(needs, "Two crashes. Without one or the other, this failure does not happen.");
    assert_eq!(explain(&*played(include_str!("../data/explanations/cases/any-two-crashes.txt"))).needs, "");
}

#[test]
fn a_later_violation_of_the_same_invariant_does_not_make_a_fault_spare() {
    let explanation = explain(&*played(include_str!("../data/explanations/cases/two-stale-reads.txt")));
    assert!(texts(&explanation).iter().any(|text| text.contains("partitioned")), "{:?}", texts(&explanation));
    assert_eq!(explanation.needs, "");
}

#[test]
fn on_a_ladder_no_other_rule_is_named_than_the_scripts_own() {
    assert_eq!(explain(&*played(include_str!("../scenarios/raft/b-11b-two-leaders.txt"))).rules, [""; 0]);
}

#[test]
fn a_partition_that_another_one_replaces_does_not_seem_to_leave_the_network_whole() {
    let script = "protocol raft\nnodes a b c\nseed 1\nrules -log_term_vote\n\
                  at 3s partition a | b c\nat 4s write x=0 at c\n\
                  at 5s partition c | a b\nat 6s write x=1 at c\n\
                  run 20s\nexpect store everyone is x=1";
    let explanation = explain(&*played(script));
    // The short chain has no line for the second partition.
    let partition = &explanation.short_chain[0].text;
    assert!(partition.ends_with("is healed at 5.00 s, when a new partition begins."), "{partition}");
}

#[test]
fn an_assertion_may_carry_its_headline_which_an_export_keeps() {
    for quoted in ["\"The write is \"lost\", or else late.\"", "“The write is \"lost\", or else late”  # why"] {
        let lab = played(&format!("{NO_MAJORITY}expect store c is x=1 else {quoted}"));
        assert_eq!(explain(&*lab).headline, "The write is \"lost\", or else late");
        assert_eq!(explain(&*played(&lab.script())), explain(&*lab));
        assert_eq!(read(&lab.script()).expect("an export is valid").expectations[0].text, "store c is x=1");
    }
    let warnings = diagnose_with(registry(), &format!("{NO_MAJORITY}expect store c is x=1 else \"Write #1 is lost\""));
    assert!(warnings.iter().any(|it| it.message.contains("no closing quote")), "{warnings:?}");
}

#[test]
fn the_work_can_be_sliced_and_the_run_may_move_meanwhile() {
    let mut lab = played(OLD_HOST);
    let mut explainer = lab.explainer(usize::MAX).expect("the run fails");
    let whole = lab.explainer(usize::MAX).and_then(|mut it| it.advance(usize::MAX));
    lab.seek(0, None).expect("the branch exists");
    lab.enqueue("spawn z", None).expect("the action is possible");
    let slices: Vec<_> = (0..10_000).map(|_| explainer.advance(50)).collect();
    assert!(slices[..3].iter().all(Option::is_none));
    assert_eq!(slices.into_iter().flatten().collect::<Vec<_>>(), Vec::from_iter(whole));
}

fn chain_of(script: &str) -> String {
    texts(&explain(&*played(script))).join("\n")
}

#[test]
fn both_votes_and_both_leaders_have_a_line() {
    let chain = chain_of(include_str!("../scenarios/raft/r-durable-vote.txt"));
    for candidate in ["Michel", "Jean-Pierre"] {
        assert!(chain.contains(&format!("Aïcha votes for {candidate} in term 1")), "{chain}");
        assert!(chain.contains(&format!("{candidate} becomes leader of term 1")), "{chain}");
    }
}

#[test]
fn a_liveness_failure_starts_at_the_step_that_got_its_nodes_stuck() {
    let explanation = explain(&*played(include_str!("../scenarios/watercraft/w-11-first-implementation.txt")));
    let turn = explanation.chain.iter().find(|event| !event.instead.is_empty()).expect("a rule is off");
    assert!(turn.time_ms < 1_000.0 && turn.text.starts_with("c ignores a new connection with d"), "{turn:?}");
}

#[test]
fn a_warning_is_named_only_if_the_run_without_the_failure_lacks_it() {
    assert!(chain_of(include_str!("../scenarios/vr/r-grow-waits.txt")).contains("less than the round trip"));
    assert!(!chain_of(include_str!("../scenarios/itchain/r-ask-leader.txt")).contains("needs 4 nodes"));
}

#[test]
fn a_fault_is_never_the_turning_point() {
    let explanation = explain(&*played(&format!("{NO_MAJORITY}expect store c is x=1")));
    assert!(explanation.chain.iter().all(|event| event.instead.is_empty()), "{explanation:?}");
    assert_eq!(explanation.time_ms, 12_000.0);
}

#[test]
fn a_membership_bug_shows_both_changes_and_the_members() {
    let explanation = explain(&*played(include_str!("../scenarios/raft/f-change-single-server-bug.txt")));
    let changes = texts(&explanation).iter().filter(|text| text.contains("as the voting members")).count();
    assert_eq!((changes, explanation.columns[1]), (2, "members"), "{explanation:#?}");
}

#[test]
fn a_stale_read_has_each_write_of_its_value_and_the_one_that_replaced_them() {
    let script = "protocol raft\nnodes a b c\nspacing 0ms\nnetwork latency=10ms\nrules -read_index -check_quorum\n\
        at 100ms force no_leader at a\nat 2s write x=1 to a\nat 3s cut a\nat 20s write x=2 to b\nat 21s write x=1 to b\n\
        at 22s write x=3 to b\nat 23s read x at a\nrun 30s\nexpect property linearizability\n";
    let chain = chain_of(script);
    assert!(chain.contains("“write x=3”") && chain.matches("confirms “write x=1”").count() == 2, "{chain}");
}

#[test]
fn a_fault_that_only_shifts_a_recurring_failure_is_not_called_needed() {
    let explanation = explain(&*played(include_str!("../data/explanations/cases/failure-that-comes-and-goes.txt")));
    assert_eq!((&*explanation.headline, &*explanation.needs), ("a and b are both hosts", ""));
}

#[test]
fn a_liveness_failure_shows_the_terms_if_nodes_are_left_in_an_old_one() {
    let explanation = explain(&*played(include_str!("../data/explanations/cases/left-in-an-old-term.txt")));
    assert!(explanation.columns[..3].contains(&"term"), "{:?}", explanation.columns);
}

/// The rows of a planted bug's witness. The bug is hard-coded, so no rule gives the turning point away.
fn rows_of_planted(code: &str, rule: &str) -> Vec<FailureStep> {
    let code = code.replace(&format!("ctx.rules.{rule}"), "false");
    let plugin = Loader::with_linked_engine(Interpreter).load(code.as_bytes());
    let registry = plugin.and_then(|it| it.register(Registry::new())).unwrap_or_else(|failure| panic!("{failure}"));
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("tests/data/explanations/witnesses/{rule}.txt"));
    let script = std::fs::read_to_string(path).expect("the bug has a witness");
    let scenario = read_with(&registry, &script, None).expect("the script is valid");
    Explanation::of(&scenario, 1).expect("the run fails").steps
}

#[test]
fn a_plug_ins_rows_give_the_fields_and_cells_that_decide() {
    let (raft, abd) = (include_str!("../data/planted/raft.js"), include_str!("../data/planted/abd.js"));
    let (twochain, lwt) =
        (include_str!("../data/planted/published/twochain.js"), include_str!("../data/planted/published/lwt.js"));
    let cases: [(&str, &str, &[&str]); 6] = [
        (raft, "commit_to_last_new", &["entries: –, commit: 1"]),
        (raft, "commit_own_term", &["c wins term 7", "Log: (3,y)", "Log: (5,x)"]),
        (raft, "vote_term_check", &["term: 11", "wins term 12"]),
        (abd, "write_back", &["Value: x", "Value: y"]),
        (twochain, "consecutive_views", &["block 3 on block 0", "block 5 on block 1", "block 8 on block 3"]),
        (lwt, "no_blind_retry", &["proposes 1 in ballot 50"]),
    ];
    for (code, rule, parts) in cases {
        let mut texts = Vec::new();
        for row in rows_of_planted(code, rule) {
            texts.extend(row.input.fields.iter().map(ToString::to_string));
            texts.extend(row.changes.iter().map(|change| format!("{}: {}", change.title, change.after)));
            texts.extend(row.notes);
        }
        let rows = texts.join(", ");
        for part in parts {
            assert!(rows.contains(part), "{rule} lacks “{part}”:\n{rows}");
        }
    }
}

/// The cards of a shipped counterexample's explanation.
fn cards(script: &str) -> Vec<TableCard> {
    let mut lab = played(script);
    let explanation = explain(&*lab);
    let card = |index| table_card(&mut *lab, CardSource::Explained(&explanation, index), &[], None);
    (0..explanation.tables.len()).map(card).collect()
}

#[test]
fn each_of_two_leaders_of_one_term_leads_in_some_table() {
    let mut lab = played(include_str!("../../docs/counterexamples/itchain/vote_once.txt"));
    let mut leaders = Vec::new();
    for table in explain(&*lab).tables {
        lab.seek(table.frame, None).expect("the run has this frame");
        leaders
            .extend(lab.frame(None).rows.into_iter().filter(|row| row.cells[0].tone == "leader").map(|row| row.name));
    }
    assert!(["B", "C"].iter().all(|name| leaders.iter().any(|leader| leader == name)), "{leaders:?}");
}

#[test]
fn a_table_in_which_a_node_leads_does_not_end_with_its_resignation() {
    let script = "protocol raft\nnodes a b c\nspacing 0ms\nrules -random_timers\nseed 1\nrun 63.1s\n\
        at 100ms drop every AppendEntriesResponse any -> a\nexpect property progress\n";
    let text = explain(&*played(script)).tables.pop().expect("the failure has a table").text;
    assert!(text.contains("a gives up leadership. Later, a becomes leader of term 4."), "{text}");
}

#[test]
fn the_text_of_a_missed_deadline_ends_in_the_term_of_its_table() {
    for end_ms in (30_000..30_600).step_by(150) {
        let mut lab = played(&format!(
            "protocol raft\nnodes a b c\nspacing 0ms\nrules -random_timers\nparams stagger=0ms\nseed 1\n\
             run {end_ms}ms\nexpect property available\n"
        ));
        let table = explain(&*lab).tables.pop().expect("the failure has a table");
        lab.seek(table.frame, None).expect("the run has this frame");
        let column = lab.setup().columns.iter().position(|it| it.id == "term").expect("Raft has terms");
        let term = &lab.frame(None).rows[0].cells[column].text;
        let (_, last) = table.text.rsplit_once("term ").expect("the text names a term");
        assert_eq!(last.split([' ', '.']).next(), Some(&**term), "{}", table.text);
    }
}

#[test]
fn what_a_node_does_only_if_the_rule_comes_late_is_not_promised_for_a_replay() {
    let script = "protocol raft\nnodes a b c\nspacing 0ms\nrules -commit -read_index\nseed 1\nat 0s force no_leader at a\n\
        at 900ms write x=0 to b\nat 2s read x at a\nrun 3s\nexpect property linearizability\n\
        verdict broken, fixed by commit\n";
    let instead = Vec::from_iter(explain(&*played(script)).chain.into_iter().map(|event| event.instead)).concat();
    assert!(instead.starts_with("With the rule on from this step, a commits x=0 at index 1"), "{instead}");
}

#[test]
fn elections_that_keep_ending_in_a_tie_get_a_table_in_their_first_term() {
    let script = "protocol raft\nnodes a b c\nspacing 0ms\nrules -random_timers\nparams stagger=0ms\nseed 1\nrun 63s\n\
        expect property available\n";
    let headline = &explain(&*played(script)).tables[1].headline;
    assert!(headline.contains("refuses to vote") && headline.ends_with("in term 1"), "{headline}");
}

#[test]
fn the_picture_of_an_election_has_no_refusal_from_an_earlier_step() {
    let cards = cards(include_str!("../../docs/counterexamples/raft/log_term_vote.txt"));
    let labels = Vec::from_iter(cards.iter().flat_map(|card| &card.messages).map(|message| &*message.label));
    assert!(labels.contains(&"✓ yes") && !labels.contains(&"✕ no"), "{labels:?}");
}
