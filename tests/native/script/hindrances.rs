//! Warnings of waits that are too short, held against what the cluster then does.

use consensus_lab::scenario::{measure, read};

/// A cluster with these settings: whether it is warned of, and whether what is asked of it reaches everybody.
fn fares(settings: &str, asks: &str, shows: &str) -> (bool, bool) {
    let script = format!("nodes a b c d e\nseed 1\n{settings}\nat 150s {asks}\nrun 300s\nexpect {shows}");
    let scenario = read(&script).expect("it reads");
    let measured = measure(&scenario, 1).expect("it plays");
    (!scenario.hindrances().is_empty(), measured.is_as_declared)
}

#[test]
fn where_a_warning_stands_nobody_agrees() {
    let raft = |network: &str| fares(&format!("protocol raft\n{network}"), "write x=1 to b", "store everyone is x=1");
    assert_eq!([raft("network latency=2s"), raft("network latency=3s")], [(false, true), (true, false)]);
    // Its first leader is found without an election.
    let itchain = |latency: &str| {
        let settings = format!("protocol itchain\nrules -grow_waits\nnetwork latency={latency}\nat 20s crash a");
        fares(&settings, "tx mint m 1 to b", "world everyone is m=1")
    };
    assert_eq!([itchain("100ms"), itchain("400ms")], [(false, true), (true, false)]);
    let watercraft =
        |network: &str| fares(&format!("protocol watercraft\n{network}"), "set k 1 at b", "register everyone is k=1");
    assert_eq!([watercraft("network latency=1s"), watercraft("network latency=2s")], [(false, true), (true, false)]);
    let over = |rules: &str| {
        let settings = format!("protocol raft\ntransport sockets\nnetwork latency=600ms\nrules {rules}");
        fares(&settings, "write x=1 to b", "store everyone is x=1")
    };
    assert_eq!([over("+grow_opening"), over("-grow_opening")], [(false, true), (true, false)]);
    let waits = |params: &str| raft(&format!("network latency=300ms\nparams heartbeat=50ms election=900ms {params}"));
    assert_eq!([waits("no_leader=300ms"), waits("no_leader=299ms")], [(false, true), (true, false)]);
    let quiet = |idle: &str| {
        let settings =
            format!("protocol itchain\ntransport sockets\nnetwork latency=300ms\nparams idle_timeout={idle}");
        fares(&settings, "tx mint m 1 to b", "world everyone is m=1")
    };
    assert_eq!([quiet("610ms"), quiet("590ms")], [(false, true), (true, false)]);
    let asks = |wait: &str| {
        let settings =
            format!("protocol pocket\nnetwork latency=300ms\nparams request_timeout={wait}\nat 1s open b at a");
        fares(&settings, "ask hello of b at a", "answer ask hello of b at a is answer hello")
    };
    assert_eq!([asks("700ms"), asks("500ms")], [(false, true), (true, false)]);
}

#[test]
fn settings_that_come_later_are_warned_of_if_they_stay() {
    let told = |script: &str| read(&format!("protocol raft\nnodes a b c\n{script}")).expect("it reads").hindrances();
    let [elected, leads] = [
        "With the last settings: Nobody can win an election: a candidate waits 5.5s at most, and an answer takes 10s.",
        "With the last settings: Nobody leads for long: a leader waits 8s for a majority’s answers, and an answer takes 10s.",
    ];
    assert_eq!(told("at 10s network latency=5s"), [elected, leads]);
    assert!(told("at 10s network latency=5s\nat 20s network latency=5ms").is_empty());
}

#[test]
fn a_leader_that_speaks_too_seldom_is_warned_of() {
    let told = |script: &str| read(script).expect("it reads").hindrances();
    let words = "Nobody leads for long: a follower waits 9s at most, and a leader speaks every 10s.";
    assert_eq!(told("protocol raft\nnodes a b c\nparams heartbeat=10s"), [words]);
    assert!(told("protocol raft\nnodes a\nparams heartbeat=10s").is_empty());
}
