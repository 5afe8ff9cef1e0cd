//! Typos that would otherwise pass get a warning, and the column domains behind those warnings are accurate.

use crate::built_in::diagnose;
use consensus_lab::lab::Limits;
use consensus_lab::view::Domain;

use crate::runs::{in_parallel, scripts};
use crate::shipped::{open, read, registry};
use crate::tier::sampled;

/// The only diagnostic of a line, as its message and suggestion.
fn found(protocol: &str, line: &str) -> Option<(String, Option<String>)> {
    let request = if protocol.starts_with("raft") { "at 1s write x=on to a" } else { "" };
    let mut found = diagnose(&format!("protocol {protocol}\nnodes a b Zoé\n{request}\nrun 5s\n{line}"), None);
    assert!(found.len() <= 1, "{line}: {found:?}");
    found.pop().map(|one| (one.message, one.nearest))
}

#[test]
fn a_value_that_can_never_match_is_reported() {
    for (protocol, claim, message, nearest) in [
        ("raft", "role nobody is Leader", "never shows “Leader”", Some("leader")),
        ("raft\ntransport sockets", "not role some is laeder", "never shows", Some("leader")),
        ("raft", "role nobody is host", "expected follower, pre-candidate, candidate or leader", None),
        ("raft", "role nobody is “leader”", "never shows", Some("leader")),
        ("raft", "role nobody is leader candidate", "only one value", None),
        ("raft", "role nobody > 1", "never shows a number", None),
        ("raft", "leader nobody is ZOÉ", "never shows", Some("Zoé")),
        ("raft", "members a lacks d", "expected a, b or Zoé", None),
        ("raft", "term nobody is at least 3", "a whole number", None),
        ("raft", "match a lacks b", "NODE:VALUE", None),
        ("raft", "store a lacks X=on", "case-sensitive", Some("x=on")),
        ("raft", "store nobody is Nothing", "not a keyword", Some("nothing")),
        ("raft", "store nobody is x=on at 4s", "A time comes first", None),
        ("raft", "not answer write x=on to a is done until 4s", "A time comes first", None),
        ("raft", "store nobody is x = on", "KEY=VALUE", None),
        ("raft", "store nobody is x=on any more", "KEY=VALUE", None),
        ("itchain", "world nobody is x:1", "KEY=VALUE", None),
        ("watercraft", "register nobody has x", "KEY=VALUE", None),
        ("raft", "store a has nothing", "always true", None),
        ("raft", "not answer write x=on to a is refuesd", "not a keyword", Some("refused")),
        ("raft", "not answer write x=on to a is Done", "case-sensitive", Some("done")),
        ("raft", "count note becomesleader at any is 0", "There is no note", Some("BecomesLeader")),
        ("raft", "count requestvote a -> b is 0", "There is no message", Some("RequestVote")),
        ("watercraft", "role nobody is leader", "expected joining, member or host", None),
        ("itchain", "stage nobody is precommit", "never shows", Some("PreCommit")),
        ("pocket", "sockets a lacks b:Open", "never shows “Open”", Some("open")),
        ("pocket", "errors a lacks b:PeerHangup", "never shows", Some("PeerHangUp")),
    ] {
        let (actual, suggested) = found(protocol, &format!("expect {claim}")).expect(claim);
        assert!(actual.contains(message), "{claim}: {actual}");
        assert_eq!(suggested.as_deref(), nearest, "{claim}");
    }
}

#[test]
fn a_cell_may_be_written_as_it_is_displayed() {
    for claim in
        ["role a is ♛ leader", "votes a is ✓a ✗b", "members a is a b (Zoé)", "members a is a -> b", "leader a is –"]
    {
        assert_eq!(found("raft", &format!("expect {claim}")), None, "{claim}");
    }
}

#[test]
fn other_spellings_of_a_time_get_a_suggestion() {
    for (line, nearest) in [
        ("spacing 1,000ms", Some("1000ms")),
        ("spacing 1,500s", None),
        ("spacing 0,1 Sec", Some("0.1s")),
        ("params heartbeat=1sec", Some("1s")),
    ] {
        assert_eq!(found("raft", line).expect(line).1.as_deref(), nearest, "{line}");
    }
}

#[test]
#[ignore = "slow: plays many runs"]
fn the_cells_of_all_scenarios_are_in_their_domains() {
    in_parallel(&sampled(scripts()), |(name, script)| {
        let scenario = read(script).expect("it reads");
        let info = registry().info(scenario.module.key).expect("the protocol is built in");
        let mut lab = open(script, Some("1"), false).expect("it opens");
        for _ in 0..40 {
            // Scripts that fail at run time are covered by another test.
            let _ = lab.run(Limits { until_ms: scenario.end_ms(), events_max: 15 });
            let rows = lab.frame(None).rows;
            for (column, cell) in rows.iter().flat_map(|row| info.columns.iter().zip(&row.cells)) {
                let is_node = |value: &str| scenario.cast(&Default::default()).find(value).is_some() || value == "→";
                let is_inside = |value: &String| match (info.column_domain)(column.id) {
                    Domain::Number => value.parse::<u64>().is_ok() && cell.values.len() == 1,
                    Domain::Words(words) => words.contains(&&**value) && cell.values.len() == 1,
                    Domain::Nodes => rows.iter().any(|row| row.name == *value) || is_node(value) || value == "?",
                    Domain::PerNode(words) => {
                        value.split(':').nth(1).is_some_and(|value| words.is_empty() || words.contains(&value))
                    }
                    Domain::Pairs => value.contains('='),
                    _ => true,
                };
                assert!(cell.values.iter().all(is_inside), "{name}: {} shows {:?}", column.id, cell.values);
            }
        }
    });
}
