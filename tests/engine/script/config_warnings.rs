//! Checks the warnings about too short timeouts against the cluster's actual behaviour.

use consensus_lab::scenario::{measure, read};

/// Runs a cluster with these settings. Returns whether it gets a warning, and whether a request reaches all nodes.
fn fares(settings: &str, asks: &str, shows: &str) -> (bool, bool) {
    let script = format!("nodes a b c d e\nseed 1\n{settings}\nat 150s {asks}\nrun 300s\nexpect {shows}");
    let scenario = read(&script).expect("it reads");
    let measured = measure(&scenario, 1).expect("the script runs");
    (!scenario.config_warnings().is_empty(), measured.is_as_declared)
}

#[test]
#[ignore = "slow: plays many runs"]
fn a_cluster_with_a_warning_does_not_converge() {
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
    assert_eq!([quiet("2s"), quiet("590ms")], [(false, true), (true, false)]);
    // Just above the round trip, it depends on the seed whether a block is stored.
    assert!(!quiet("610ms").0);
    let asks = |wait: &str| {
        let settings =
            format!("protocol pocket\nnetwork latency=300ms\nparams request_timeout={wait}\nat 1s open b at a");
        fares(&settings, "ask hello of b at a", "answer ask hello of b at a is answer hello")
    };
    assert_eq!([asks("700ms"), asks("500ms")], [(false, true), (true, false)]);
}

#[test]
fn later_settings_get_a_warning_if_they_persist() {
    let warnings_of =
        |script: &str| read(&format!("protocol raft\nnodes a b c\n{script}")).expect("it reads").config_warnings();
    let [elected, leads] = [
        "With the last settings: No node can win an election: a candidate waits 5.5s at most, and an answer takes 10s.",
        "With the last settings: Leadership is unstable: a leader waits 8s for a majority’s answers, and an answer takes 10s.",
    ];
    assert_eq!(warnings_of("at 10s network latency=5s"), [elected, leads]);
    assert!(warnings_of("at 10s network latency=5s\nat 20s network latency=5ms").is_empty());
}

#[test]
fn too_infrequent_heartbeats_get_a_warning() {
    let warnings_of = |script: &str| read(script).expect("it reads").config_warnings();
    let words = "Leadership is unstable: a follower waits 9s at most, and a leader sends heartbeats every 10s.";
    assert_eq!(warnings_of("protocol raft\nnodes a b c\nparams heartbeat=10s"), [words]);
    assert!(warnings_of("protocol raft\nnodes a\nparams heartbeat=10s").is_empty());
}

fn warnings(script: &str) -> Vec<String> {
    read(script).expect("it reads").config_warnings()
}

#[test]
fn slow_disks_and_links_get_a_warning_if_no_quorum_is_left() {
    let raft = |lines: &str| fares(&format!("protocol raft\nspacing 0ms\n{lines}"), "write x=1 to b", "store b is x=1");
    let at = |nodes: &str, line: &str| {
        nodes.split(' ').map(|node| format!("at 0s {}\n", line.replace('_', node))).collect::<String>()
    };
    assert_eq!([raft("at 0s disk latency=1s"), raft("at 0s disk latency=3s")], [(false, true), (true, false)]);
    for line in ["disk latency=6s at _", "link _ latency=5s", "link _ loss=100%"] {
        assert_eq!([raft(&at("d e", line)), raft(&at("c d e", line))], [(false, true), (true, false)], "{line}");
    }
    let words = "With the last settings: No node can win an election: a candidate waits 5.5s at most, \
                 and an answer takes 6.04s with both disk writes.";
    assert_eq!(warnings("protocol raft\nnodes a b c\nat 9s disk latency=3s"), [words]);
    assert_eq!(warnings("protocol raft\nnodes a b c\nat frame 9 disk latency=3s"), [words]);
    assert!(warnings("protocol raft\nnodes a b c\nat 9s disk latency=3s\nat 20s disk default").is_empty());
    assert!(warnings("protocol itchain\nnodes a b c d\nat 1s disk latency=30s")[0].contains("Elections may never"));
    let lossy = "protocol itchain\nnodes a b c d e\nat 1s link d loss=100%\nat 1s link e loss=100%";
    assert_eq!(warnings(lossy), ["With the last settings: No block can be stored: no node reaches a quorum."]);
}

#[test]
fn parameters_of_single_nodes_get_a_warning_if_no_node_can_lead() {
    let slow = |node: &str| format!("at 1s param heartbeat=10s at {node}\n");
    assert!(warnings(&format!("protocol raft\nnodes a b\n{}", slow("a"))).is_empty());
    assert_eq!(warnings(&format!("protocol raft\nnodes a b\n{}{}", slow("a"), slow("b"))).len(), 1);
}

#[test]
fn one_slow_link_gets_a_warning_where_no_quorum_hides_it() {
    let words = "With the last settings: Between b and c: Live hosts may time out: \
                 a node waits 2.5s for a ping, and an answer takes 4s.";
    assert_eq!(warnings("protocol watercraft\nnodes b c d\nat 3s link host - c latency=2s"), [words]);
    let sockets = warnings("protocol pocket\nnodes a b c\nat 3s link a - c latency=9s");
    assert!(sockets.iter().any(|text| text.contains("Between a and c: No request is answered")), "{sockets:?}");
}

#[test]
fn it_chain_warns_of_too_few_nodes() {
    let words = |nodes| format!("No block can be stored: PBFT needs 4 nodes, and the cluster has {nodes}.");
    assert_eq!(warnings("protocol itchain\nnodes a"), [words(1)]);
    assert_eq!(warnings("protocol itchain\ntransport sockets\nnodes a b c"), [words(3)]);
    assert!(warnings("protocol itchain\nnodes a b c d\nat 5s leave d").is_empty());
    assert!(warnings("protocol itchain\nnodes a b c d\nrules -count_absent\nat 5s leave d")[0].ends_with(&words(3)));
    assert!(warnings("protocol itchain\nnodes a b c\nat 5s spawn d through a").is_empty());
    assert!(warnings("protocol itchain\nnodes a\nparams engine=solo").is_empty());
}

#[test]
fn socket_settings_that_stop_a_cluster_get_a_warning() {
    let of = |params| {
        warnings(&format!("protocol itchain\ntransport sockets\nnodes a b c d\nnetwork latency=200ms\nparams {params}"))
    };
    for (params, cause) in [
        ("silence=100ms", "keepalive timeout"),
        ("max_outbound=1", "outbound sockets to 1"),
        ("max_outbound=1 when_full=evict", "outbound sockets to 1"),
        ("max_inbound=1 when_full=evict", "inbound sockets to 1"),
        ("missing=peers", "lacks peers"),
    ] {
        assert!(matches!(&of(params)[..], [only] if only.contains(cause)), "{params}: {:?}", of(params));
    }
    for params in ["silence=400ms", "silence=100ms\nrules -probe_silence", "max_outbound=3"] {
        assert!(of(params).is_empty(), "{params}");
    }
}
