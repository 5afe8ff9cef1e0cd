//! Every built-in property can fail, and gives the right verdict where ids repeat, limits are reached or clusters are large.

use std::collections::BTreeSet;

use consensus_lab::Registry;
use consensus_lab::node::Finding;
use consensus_lab::scenario::read_with;
use consensus_lab_api::erased::Erased;
use consensus_lab_api::info::PropertyKind;
use consensus_lab_api::model::Presentation;
use consensus_lab_engine::scenario::{measure_fully, play};
use consensus_lab_plugin::{Interpreter, Loader, SHIPPED};
use consensus_lab_sim::timeline::Cursor;

use crate::shipped::{read, registry};

/// No rule or fault violates these, so a unit test of their crate hands each a damaged state.
const UNIT_TESTED: [(&str, &str); 5] = [
    ("raft", "leader_append_only"),
    ("watercraft", "known_host"),
    ("watercraft", "updates_count_once"),
    ("pocket", "called_once"),
    ("pocket", "bounded_buffers"),
];

/// A script for a property that no scenario violates.
struct Witness {
    protocol: &'static str,
    property: &'static str,
    /// JavaScript that runs before each request's handler in a plug-in, if no rule or fault is enough.
    bug: &'static str,
    lines: &'static str,
}

const WITNESSES: &[Witness] = &[
    Witness {
        protocol: "paxos",
        property: "validity",
        bug: "blanks.value = 'y'",
        lines: "nodes a b c; spacing 0s; at 1s propose x at a; run 2s",
    },
    Witness {
        protocol: "paxos",
        property: "learning",
        bug: "s.chosen = 'x'",
        lines: "nodes a b c; spacing 0s; at 1s propose x at a; run 2s",
    },
    Witness {
        protocol: "paxos",
        property: "plugin_runs",
        bug: "throw 1",
        lines: "nodes a b c; spacing 0s; at 1s propose x at a; run 2s",
    },
    Witness {
        protocol: "vr",
        property: "acknowledgement",
        bug: "ctx.reply(request)",
        lines: "nodes a b c; spacing 0s; at 1s write x at a; run 2s",
    },
    Witness {
        protocol: "vr",
        property: "validity",
        bug: "s.log.push('x')",
        lines: "nodes a b c; spacing 0s; at 1s write x at a; run 2s",
    },
    Witness {
        protocol: "vr",
        property: "linearizable",
        bug: "blanks.value = 'y'",
        lines: "nodes a b c; spacing 0s; at 1s write x at a; at 2s read at a; run 3s",
    },
    Witness {
        protocol: "vr",
        property: "progress",
        bug: "",
        lines: "nodes a b c; spacing 0s; at 0s drop every PrepareOK any -> a; at 1s write x at a; run 20s",
    },
    Witness {
        protocol: "2pc",
        property: "termination",
        bug: "",
        lines: "nodes a b c; spacing 0s; params phases=3; rules -recover_together; network latency=10ms; \
                at 0s commit at a; at 35ms crash a; at 35ms crash b; at 35ms crash c; \
                at 1s restart a; at 1s restart b; at 1s restart c; run 90s",
    },
    // The two leaders are on different sides of the partition.
    Witness {
        protocol: "itchain",
        property: "one_leader",
        bug: "",
        lines: "nodes P Q R S T; spacing 100ms; network latency=8ms; seed 3; rules ladder built; at 6s leave P; \
                at 6.06s partition Q T | R S; at 20s verify at Q; run 20s",
    },
    Witness {
        protocol: "itchain",
        property: "same_leader",
        bug: "",
        lines: "nodes a b c d e; spacing 0s; rules -check_leader; at 2s partition a b c | d e; at 3s crash a; \
                at 4s merge; run 200s",
    },
    Witness {
        protocol: "watercraft",
        property: "no_deaf_pair",
        bug: "",
        lines: "nodes b c d | m n o; rules -settle_crossed_dials; at 3s spawn z through c; at 4s dial n at z; run 60s",
    },
];

/// The properties that are violated at a frame, or reported as unavailable.
pub fn violated_at<P: Presentation>(here: &Cursor<P>) -> impl Iterator<Item = &'static str> {
    here.properties().filter_map(|(property, status)| {
        let is_unavailable =
            property.kind == PropertyKind::Availability && matches!(status.reported(), Finding::Broken { .. });
        (status.is_broken || is_unavailable).then_some(property.id)
    })
}

/// `has_scenario` says whether a scenario of a protocol violates a property.
pub fn assert_each_can_fail(has_scenario: &dyn Fn(&str, &str) -> bool) {
    let mut missing = Vec::new();
    for key in registry().keys() {
        for id in registry().info(key).expect("it is listed").properties.iter().map(|property| property.id) {
            // All plug-ins share the code of `plugin_runs`.
            let has_witness =
                WITNESSES.iter().any(|it| it.property == id && (it.protocol == key || id == "plugin_runs"));
            if !has_scenario(key, id) && !has_witness && !UNIT_TESTED.contains(&(key, id)) {
                missing.push(format!("{key} {id}"));
            }
        }
    }
    assert!(missing.is_empty(), "No script violates {missing:?}: add a scenario, or a witness in {}.", file!());
}

/// The properties that these lines violate. Their expectations have to hold.
#[track_caller]
fn violated_with(registry: &Registry, lines: &str) -> BTreeSet<&'static str> {
    let scenario = read_with(registry, &lines.replace("; ", "\n"), None).expect("the script is valid");
    let (measured, remarks) = measure_fully(&scenario, scenario.seed.unwrap_or(1)).expect("it runs");
    assert_ne!(measured.given.status, "broken", "{lines}: {}", measured.message);
    remarks.violated.iter().map(|it| it.property).collect()
}

#[track_caller]
pub fn assert_violates(lines: &str, ids: &[&str]) {
    assert_eq!(Vec::from_iter(violated_with(registry(), lines)), ids, "{lines}");
}

/// A registry with a shipped plug-in that has this bug.
fn with_bug(loader: &Loader, protocol: &str, bug: &str) -> Registry {
    let (_, source) = SHIPPED.iter().find(|(name, _)| *name == protocol).expect("it is shipped");
    let source = source.replace("export default", "const shipped =");
    let source = format!(
        "{source}
        for (const [form, handle] of Object.entries(shipped.requests)) {{
          if (typeof handle !== 'function') continue;
          shipped.requests[form] = (ctx, s, blanks, request) => {{ {bug}; handle(ctx, s, blanks, request); }};
        }}
        export default shipped;"
    );
    loader.load(source.as_bytes()).and_then(|it| it.register(Registry::new())).expect("it loads")
}

#[test]
fn each_witness_violates_its_property() {
    let loader = Loader::with_linked_engine(Interpreter);
    for Witness { protocol, property, bug, lines } in WITNESSES {
        let registry = if bug.is_empty() { registry() } else { &with_bug(&loader, protocol, bug) };
        let violated = violated_with(registry, &format!("protocol {protocol}; {lines}"));
        assert!(violated.contains(property), "{protocol} {property}: {violated:?}");
    }
}

/// Below four peers a node names the leader without a vote, and three one-way cuts leave c and d with different peers.
#[test]
fn small_peer_tables_give_a_term_two_leaders_unless_members_are_agreed() {
    let lines = "protocol itchain; nodes a b c d; spacing 0s; params patience=800ms; network latency=20ms; \
                 at 9s cut c -> a; at 10.5s crash a; at 10.6s restart a; at 14s cut d -> b; at 15s crash d; \
                 at 23s restart d; at 29s cut a -> b; at 60s tx mint x 1 to c; at 70s merge; run 150s; \
                 expect property one_leader; expect world everyone is x=1";
    assert_violates(&format!("{lines}; rules -agreed_members"), &["one_leader"]);
    assert_violates(&format!("{lines}; rules -agreed_members -small_cluster"), &[]);
    assert_violates(lines, &[]);
}

#[test]
fn a_transaction_with_a_reused_id_is_lost() {
    // The first transaction is stored, or still in the leader's pool.
    for wiped_ms in [10_000, 4_500] {
        for (fault, call, violated) in
            [("wipe", "y 2", &["nothing_lost"][..]), ("wipe", "x 1", &["nothing_lost"]), ("crash", "x 1", &[])]
        {
            let lines = format!(
                "protocol itchain; nodes a b c d; spacing 100ms; at 3s tx mint x 1 to b; at {wiped_ms}ms {fault} b; \
                 at {wiped_ms}ms restart b through a; at {wiped_ms}ms tx mint {call} to b; \
                 at 20s tx mint z 1 to c; at 30s verify at a; run 30s"
            );
            assert_violates(&lines, violated);
        }
    }
}

#[test]
fn a_broadcast_with_a_reused_id_is_not_heard() {
    for text in ["one", "two"] {
        for (fault, rules, violated) in
            [("wipe", "all", &["all_hear"][..]), ("crash", "all", &[]), ("wipe", "-deduplicate", &[])]
        {
            let lines = format!(
                "protocol pocket; nodes a b c d; spacing 0s; rules {rules}; at 1s broadcast one at a; at 5s {fault} a; \
                 at 6s restart a; at 8s broadcast {text} at a; at 30s ping b at a; run 30s"
            );
            assert_violates(&lines, violated);
        }
    }
}

const RAFT: &str = "protocol raft; nodes a b c; spacing 0s; rules -read_index -check_quorum; \
                    at 100ms force no_leader at a; at 1s write x=1 to a";
const STALE_READ: &str = "at 40s cut a; at 60s write x=2 to b; at 65s read x at a; run 66s";

#[test]
fn raft_checks_any_number_of_keys_without_a_value() {
    for request in ["write k{n}=1 to a", "read k{n} at a"] {
        let lines = format!(
            "{RAFT}; at 2s every 100ms {request} for 30s; {STALE_READ}; expect at 39s property linearizability"
        );
        assert_violates(&lines, &["linearizability"]);
    }
}

#[test]
fn raft_checks_hundreds_of_keys_and_clients() {
    for load in [
        "at 2s link a latency=1s; at 2s every 1ms write k{n}=1 to a for 300ms; at 2s every 1ms write j{n}=1 to b for 300ms",
        "at 2s rule client_sessions off; at 2s every 100ms write y=1 as c{n}#1 to a for 30s",
    ] {
        let lines = format!("{RAFT}; {load}; {STALE_READ}");
        assert_violates(&lines, &["linearizability"]);
        let scenario =
            read(&format!("{lines}; expect at 39s property linearizability").replace("; ", "\n")).expect("it reads");
        let outcome = play::<Erased>(&scenario, 1).expect("it runs").outcome;
        assert_eq!(outcome.expectations[0].status, "holds", "{outcome:?}");
    }
}

fn names(numbers: std::ops::Range<usize>) -> String {
    numbers.map(|number| format!("n{number:02} ")).collect()
}

#[test]
fn watercraft_has_time_to_try_each_unreachable_host() {
    for (nodes, cut_off, settings) in [
        (20, 10, "seed 1"),
        (16, 15, "seed 1"),
        (5, 4, "params patience=100"),
        (18, 16, "transport sockets; params step=200ms"),
    ] {
        let lines = format!(
            "protocol watercraft; {settings}; nodes {}; spacing 100ms; at 5s partition {} | {}; run 60s",
            names(0..nodes),
            names(0..cut_off),
            names(cut_off..nodes)
        );
        assert_violates(&lines, &[]);
    }
    let stuck =
        format!("protocol watercraft; rules -leave_silent_host; nodes {}; at 15s pause n00; run 70s", names(0..12));
    assert!(violated_with(registry(), &stuck).contains("one_host"));
}

#[test]
fn a_broadcast_has_time_to_pass_each_silent_node() {
    for (nodes, gap) in [(16, 8), (40, 4)] {
        let pauses: String =
            (0..nodes).filter(|at| (at + 1) % gap != 0).map(|at| format!("at 10s pause n{at:02}; ")).collect();
        let lines = format!(
            "protocol pocket; nodes {}; spacing 0s; network latency=50ms; {pauses}at 10s broadcast hi at n{}; run 30s; \
             expect property all_hear",
            names(0..nodes),
            nodes - 1
        );
        assert_violates(&lines, &[]);
    }
}

#[test]
fn vr_makes_progress_under_a_load_that_always_has_a_write_on_its_way() {
    let load = "protocol vr; nodes a b c; network latency=40ms; at 1s every 70ms write x at a for 11s; run 13s";
    assert_eq!(violated_with(registry(), load), BTreeSet::new());
}
