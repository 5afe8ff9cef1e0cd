//! What the workloads of random runs cover, and what happens to a line that no run can play.

use super::call;
use super::plugins::with_plugin;
use super::recovery::{assert_status, copy_of, words};

const SHIPPED: [&str; 7] = ["raft", "watercraft", "itchain", "pocket", "paxos", "2pc", "vr"];

#[test]
fn a_line_that_no_run_can_play_is_refused() {
    for (line, cause) in [("vetoo at {node}", "“vetoo”"), ("veto at {zed|{node}}", "“zed”")] {
        let code = copy_of("2pc", &[("'veto at {node}'", &format!("'{line}'"))]);
        for command in ["find --events 50 --moves 0 --states 10", "swarm --faults fixed --seeds 1", "swarm --seeds 1"] {
            let command = format!("{command} --protocol copy --transport direct");
            let output = with_plugin("unplayable-line", &code, &words(&command), "");
            assert_eq!(output.status.code(), Some(2));
            let text = String::from_utf8([output.stdout, output.stderr].concat()).expect("it prints text");
            assert_eq!(text.matches(&format!("cannot play “{line}”")).count(), 1, "{text}");
            assert!(text.contains(cause), "{text}");
        }
    }
}

#[test]
fn each_shipped_workload_reaches_sixteen_nodes_and_has_no_warning() {
    for protocol in SHIPPED {
        let output = call(&words(&format!("swarm --protocol {protocol} --transport direct --seeds 400 --show")));
        assert_eq!(String::from_utf8_lossy(&output.stderr), "");
        let scripts = assert_status(&output, 0);
        let has_sixteenth =
            |line: &str| (line.starts_with("nodes") && line.ends_with(" p")) || line.contains("spawn p ");
        assert!(scripts.lines().any(has_sixteenth), "{protocol}");
    }
}

#[test]
fn fixed_faults_decide_every_run_of_the_largest_cluster() {
    let code = copy_of("paxos", &[("nodes: [2, 16]", "nodes: [16, 16]")]);
    let sweep = words("swarm --faults fixed --protocol copy --transport direct --seeds 1");
    let text = assert_status(&with_plugin("sixteen-nodes", &code, &sweep, ""), 0);
    assert!(text.ends_with("5 passed, 0 failed\n"), "{text}");
}

#[test]
fn atomicity_does_not_depend_on_the_wording_of_a_refusal() {
    let code = copy_of("2pc", &[("`the coordinator is ${ctx.nodes[0]}`", "'ask elsewhere: nothing is aborted'")]);
    let script = "protocol copy\nnodes a b c\nat 1s commit at b\nat 2s commit at a\nrun 3s\n\
                  expect status a b c is committed\nexpect from 0s property atomicity\n";
    assert_status(&with_plugin("reworded-refusal", &code, &["run", "-"], script), 0);
}
