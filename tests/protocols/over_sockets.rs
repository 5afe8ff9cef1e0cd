//! A protocol reaches the same outcome over sockets as over the plain network.
//!
//! Sockets add latency only while they open, for the dial and the handshake.

use std::fmt::Write;
use std::fs;
use std::path::{Path, PathBuf};

use crate::built_in::read_over;
use consensus_lab::protocol::Transport;
use consensus_lab_api::erased::Erased;
use consensus_lab_api::model::Presentation;
use consensus_lab_api::view::Expected;
use consensus_lab_engine::scenario::{Played, play, showing};

/// The final values of these columns, one line per node.
fn shown(script: &str, transport: Transport, seed: u64, columns: &[&str]) -> String {
    let scenario = read_over(script, transport).expect("the script is valid");
    let all = &scenario.info().expect("the protocol exists").columns;
    let index_of = |id: &&str| all.iter().position(|column| column.id == *id).expect("the column exists");
    let Played { timeline, .. } = play::<Erased>(&scenario, seed).expect("the script runs");
    let world = timeline.world();
    let mut lines = String::new();
    for node in world.roster().ids() {
        let Some(node_shows) = showing(world, node) else { continue };
        let _ = write!(lines, "\n{}:", world.roster().name(node));
        for id in columns {
            let _ = write!(lines, " {id}={}", Erased::cell(&node_shows, index_of(id)).values.join(" "));
        }
    }
    lines
}

fn same(script: &str, columns: &[&str]) {
    for seed in 0..20 {
        let direct = shown(script, Transport::Direct, seed, columns);
        assert_eq!(shown(script, Transport::Sockets, seed, columns), direct, "seed {seed} of\n{script}");
    }
}

#[test]
#[ignore = "slow: plays many runs"]
fn raft_commits_the_same_log_under_the_same_leader() {
    let script = "protocol raft\nnodes a b c d e\nspacing 0s\nat 12s write x=1 to a\nat 13s write y=2 to c\nat 14s crash b\nat 16s write x=3 to d\nat 30s \
                  restart b\nat 40s write z=4 to e\nrun 60s";
    same(script, &["role", "term", "voted_for", "log", "commit", "store"]);
}

#[test]
#[ignore = "slow: plays many runs"]
fn watercraft_elects_the_same_host() {
    let script = "protocol watercraft\nnodes a b c d e\nat 5s crash a\nat 12s send hello at c\nat 14s restart a\nat 30s set colour red at b\nrun 40s";
    same(script, &["host", "knows", "register", "received"]);
}

#[test]
#[ignore = "slow: plays many runs"]
fn it_chain_stores_the_same_blocks() {
    let script = "protocol itchain\nnodes a b c d\nat 10s tx mint alice 100 at b\nat 12s tx transfer alice bob 30 at c\nat 20s tx mint bob 5 at d\nrun 40s";
    same(script, &["leader", "height", "world", "peers"]);
}

/// A scenario whose outcome differs over sockets: its name and the first expectation that differs.
struct Other {
    name: String,
    why: String,
    is_property: bool,
}

/// Plays every scenario of a protocol over sockets. Returns their number and those that do not end as declared.
fn others(folder: &str) -> (usize, Vec<Other>) {
    let top = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/scenarios").join(folder);
    let entries = fs::read_dir(&top).unwrap_or_else(|error| panic!("{}: {error}", top.display()));
    let mut files: Vec<PathBuf> = entries.map(|entry| entry.expect("the folder can be read").path()).collect();
    files.retain(|file| file.extension().is_some_and(|ending| ending == "txt"));
    files.sort();
    let others = files.iter().filter_map(|file| {
        let name = file.file_stem().unwrap_or_default().to_string_lossy().into_owned();
        let scenario =
            read_over(&fs::read_to_string(file).expect("the scenario is UTF-8"), Transport::Sockets).expect("it reads");
        let declared = scenario.verdict.as_ref().map_or("holds", |verdict| verdict.declared_word());
        let outcome = match play::<Erased>(&scenario, scenario.seed.unwrap_or_default()) {
            Ok(played) => played.outcome,
            // A message that the script drops by kind may not be in flight at that moment.
            Err(error) => return Some(Other { name, why: error.to_string(), is_property: false }),
        };
        let broken = outcome.expectations.iter().find(|expected| expected.status == "broken");
        let why =
            broken.map_or_else(|| "holds".to_owned(), |expected| format!("{}: {}", expected.text, expected.words));
        // A property that was too expensive to check does not count as violated.
        let is_unchecked = |expected: &Expected| expected.words.contains("too many orders");
        let is_property = broken.is_some_and(|expected| expected.text.contains("property") && !is_unchecked(expected));
        (outcome.status != declared).then_some(Other { name, why, is_property })
    });
    (files.len(), others.collect())
}

/// Over sockets the first message to a node waits for a connection, so scenarios that depend on exact timing or on a
/// single message differ. This is the complete list; the protocols' guarantees are unaffected.
fn come_to_the_same(folder: &str, otherwise: &[&str]) {
    let (count, others) = others(folder);
    let is_news = |other: &&Other| other.is_property || !otherwise.contains(&&*other.name);
    let news: Vec<String> =
        others.iter().filter(is_news).map(|Other { name, why, .. }| format!("{name}: {why}")).collect();
    assert!(news.is_empty(), "these end differently over sockets:\n{}", news.join("\n"));
    println!("{} of {count} have the same outcome", count - others.len());
}

const RAFT: &[&str] = &[
    "fig-2-last-term",
    "a-s11-vote",
    "a-s15-terms",
    "a-s16-stale",
    "a-s20-same-length",
    "b-05a-push",
    "b-06a-periodic",
    "b-09a-election",
    "b-10a-candidate-follows",
    "b-12a-old-leader-follows",
    "b-13a-tries-again",
    "b-14a-yields",
    "b-15a-never-committed",
    "b-16a-guard",
    "b-16c-by-turns",
    "b-17a-leader-yields",
    "b-18-cold-start",
    "c-04-successor-leaves-joint",
    "c-10-outgoing-member-needs-a-snapshot",
    "c-12-yes-of-an-earlier-term",
    "c-25-caught-up-by-the-older-term",
    "c-41-refused-and-yet-done",
    "c-43-duplicated-read",
    "d-chaos",
    "d-drop-every",
    "d-torn-flush",
    "f-lease-forced",
    "f-lease-sticky",
    "f-lost-disk-old-append",
    "f-one-way-leader",
    "f-read-fresh-leader",
    "f-snapshot-resumes",
    "f-soak",
    "fig-7-a",
    "fig-7-e",
    "fig-7-f",
    "fig-8e",
    "r-check-vote-term",
    "story-first-minute",
    "story-first-steps",
    "v-follow-any-leader",
    "v-leader-grants-vote",
    "v-reset-vote",
    "x-crash-before-sending",
    "x-one-way-link",
    "x-one-way-link-quorum",
    // A socket discards a duplicated segment.
    "f-duplicated-write",
];

const WATERCRAFT: &[&str] = &[
    "w-06-join",
    "w-11t-keep-first-alone",
    "w-22-lost-list",
    "w-24-split-brain",
    "w-25-merged-register",
    // A socket's dial times out.
    "w-32-paused-contact",
];

/// Over sockets a cut link is detected in time, so a returning node is informed.
const IT_CHAIN: &[&str] = &[
    // A one-way cut closes the socket, so the others go on without the leader.
    "c-18-leader-that-only-proposes-bad-blocks",
    "c-34-behind-on-a-slow-network",
    "c-61-liar-and-one-cut-link",
    "r-rotate-leader",
    "i-29c-news-lost",
    "i-29d-tables-shrink",
    "i-36-source-dies",
    "i-40-gossip",
    "i-40b-pull",
    "i-43-node-delivery",
    "r-announce-newcomers",
    "r-ask-leader",
    "r-ask-standing",
    // These lose particular messages.
    "r-leader-in-turn",
    "r-repeat-hand-over",
    "r-repeat-votes",
    "x-newcomer-asks",
];

#[test]
#[ignore = "slow: plays many runs"]
fn raft_scenarios_have_the_same_outcomes() {
    come_to_the_same("raft", RAFT);
}

#[test]
#[ignore = "slow: plays many runs"]
fn watercraft_scenarios_have_the_same_outcomes() {
    come_to_the_same("watercraft", WATERCRAFT);
}

#[test]
#[ignore = "slow: plays many runs"]
fn it_chain_scenarios_have_the_same_outcomes() {
    come_to_the_same("itchain", IT_CHAIN);
}
