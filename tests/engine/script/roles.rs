//! Roles as the targets of actions.

use crate::built_in::complete;
use consensus_lab::scenario::read;
use consensus_lab_api::erased::Erased;
use consensus_lab_engine::scenario::{ScriptCursor, play, read_line, write_action, write_script};
use consensus_lab_sim::timeline::Timeline;

/// Raft after b has been elected.
const ELECTED: &str = "protocol raft\nnodes a b c\nspacing 0ms\nat 100ms force no_leader at b\nrun 2s\n";

fn played(script: &str) -> Timeline<Erased> {
    play(&read(script).expect("it reads"), 1).expect("the script runs").timeline
}

/// Resolves the roles in a line at the end of a script. Returns the action with node names, or the error.
fn resolved(script: &str, line: &str) -> String {
    let timeline = played(script);
    read_line(timeline.world(), line)
        .map_or_else(|error| error.message, |action| write_action(timeline.world(), &action))
}

#[test]
fn a_role_is_accepted_wherever_an_action_takes_a_node() {
    for (line, expected) in [
        ("crash leader", "crash b"),
        ("pause follower", "pause a"),
        ("isolate leader", "cut b"),
        ("cut leader -> follower", "cut b -> a"),
        ("cut a - follower", "cut a - c"),
        ("partition leader follower | follower", "partition b a | c"),
        ("link leader latency=1s", "link b latency=1s"),
        ("disk latency=1s at leader", "disk latency=1s at b"),
        ("force no_leader at follower", "force no_leader at a"),
        ("drop every AppendEntries leader -> any", "drop every AppendEntries b -> any"),
        ("spawn d through leader", "spawn d through b"),
        ("write x=1 to leader", "write x=1 at b"),
        ("read leader at leader", "read leader at b"),
        ("transfer to follower at leader", "transfer to a at b"),
    ] {
        assert_eq!(resolved(ELECTED, line), expected, "{line}");
    }
}

#[test]
fn each_protocol_has_the_roles_of_its_own_column() {
    for transport in ["direct", "sockets"] {
        let watercraft = format!("protocol watercraft\ntransport {transport}\nnodes b c d\nrun 3s");
        assert_eq!(resolved(&watercraft, "isolate host"), "cut b");
        assert_eq!(resolved(&watercraft, "send host to host at member"), "send host to b at c");
    }
    assert_eq!(resolved("protocol itchain\nnodes A B C D\nrun 3s", "cut leader - peer"), "cut A - B");
    let error = read("protocol watercraft\nnodes b c\nat 1s crash leader").expect_err("the protocol has no leaders");
    assert_eq!(error.message, "There is no node “leader”: expected b or c. The roles are: host, member, joining.");
    let typo = read("protocol raft\nnodes a b c\nat 1s crash laeder").expect_err("it is misspelt");
    assert_eq!(typo.nearest.as_deref(), Some("leader"));
}

#[test]
fn an_unfilled_role_or_an_ambiguous_unique_role_is_an_error() {
    assert_eq!(resolved(ELECTED, "crash candidate"), "No node has the role “candidate” at this moment.");
    let crashed = format!("{ELECTED}at 1s crash leader");
    assert!(resolved(&crashed, "restart leader").ends_with("A crashed node has no role."));
    let two = "protocol watercraft\nnodes b c | m n\nrun 3s";
    assert_eq!(resolved(two, "crash host"), "Several nodes have the role “host” (b, m): name one of them.");
    let early = read(&format!("{ELECTED}at 50ms crash leader")).expect("it reads");
    assert_eq!(play::<Erased>(&early, 1).expect_err("there is no leader yet").line, Some(6));
}

#[test]
fn a_paused_leader_is_the_one_to_resume_and_its_successor_the_one_to_ask() {
    let script = ELECTED.replace("run 2s", "at 1s pause leader\nrun 30s");
    assert_eq!(resolved(&script, "resume leader"), "resume b");
    assert!(["read x at a", "read x at c"].contains(&&*resolved(&script, "read x at leader")));
}

#[test]
fn a_node_that_is_named_like_a_role_keeps_its_meaning() {
    assert_eq!(resolved(&ELECTED.replace("a b c", "leader b c"), "crash leader"), "crash leader");
    let later = read(&format!("{ELECTED}at 1s crash leader\nat 2s spawn leader")).expect("it reads");
    assert!(play::<Erased>(&later, 1).expect_err("it has not started").message.starts_with("There is no node"));
}

#[test]
fn an_exported_script_keeps_the_role() {
    let script = format!("{ELECTED}at 1s crash leader");
    let timeline = played(&script);
    let written = write_script(&read(&script).expect("it reads"), 1, &timeline, &ScriptCursor::default());
    assert!(written.contains("crash leader"), "{written}");
    assert_eq!(played(&written).world().fingerprint(), timeline.world().fingerprint());
}

#[test]
fn the_editor_offers_roles_and_workloads() {
    let offered = |line: &str| {
        let column = u32::try_from(line.len() + 1).expect("it is short");
        let offers = complete(&format!("protocol raft\nnodes a b\n{line}"), 3, column);
        offers.into_iter().map(|offer| offer.word).collect::<Vec<_>>()
    };
    let targets = ["a", "b", "leader", "follower", "candidate", "pre-candidate"];
    assert_eq!(offered("at 1s crash "), targets);
    assert_eq!(offered("every 1s write x=1 to "), targets);
    assert!(offered("").contains(&"every".to_owned()));
    let repeated = offered("every 1s ");
    assert!(repeated.contains(&"write".to_owned()) && !repeated.contains(&"crash".to_owned()), "{repeated:?}");
}
