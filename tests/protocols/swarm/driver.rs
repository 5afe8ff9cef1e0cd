//! The driver itself, and the regressions that it has found.

use std::fs;
use std::path::Path;

use consensus_lab::protocol::MODULES;
use consensus_lab::scenario::{measure, read};
use consensus_lab::view::Workload;
use consensus_lab_engine::lab::swarm::{Profile, Swarm, run};

use super::{REGISTRY, assert_finds, assert_holds, shrunk, swarm, violation};

#[test]
#[ignore = "slow: plays many runs"]
fn every_profile_gives_valid_scripts_that_depend_on_the_seed_alone() {
    for (module, profile) in MODULES.iter().flat_map(|module| Profile::ALL.map(|profile| (module, profile))) {
        let script = |seed| swarm(module.key, profile).script(seed);
        for text in (0..5).map(script) {
            read(&text).unwrap_or_else(|error| panic!("{error}\n{text}"));
        }
        assert!(script(1) == script(1) && script(1).lines().skip(1).ne(script(2).lines().skip(1)));
    }
}

#[test]
#[ignore = "slow: plays many runs"]
fn a_protocol_without_a_workload_gets_its_examples_and_its_proof() {
    let mut swarm: Swarm = swarm("raft", Profile { actions: (20, 20), ..Profile::MIXED });
    swarm.workload = Workload::DEFAULT;
    let script = swarm.script(0);
    for text in [" write x=1 at ", "=1 to ", "from 0s property log_matching", "store everyone has k0=1"] {
        assert!(script.contains(text), "{text}\n{script}");
    }
    assert_holds(&swarm, 3);
    swarm.rules = "-replicate".to_owned();
    assert_finds(&swarm, &["available", "progress", "store"], 10);
}

/// A cluster that is left partitioned or crashed does not converge with any rules, so that would show nothing.
#[test]
#[ignore = "slow: plays many runs"]
fn a_shrunk_liveness_failure_still_holds_with_the_rule() {
    let mut swarm = swarm("watercraft", Profile::MIXED);
    swarm.rules = "-yield_to_ping".to_owned();
    swarm.workload.settle_ms = Some(30_000);
    let long = assert_finds(&swarm, &["one_host"], 20);
    let short = shrunk(&long);
    println!("{short}");
    assert!(short.lines().count() < 20 && short.len() < long.len(), "{short}");
    assert!(!measure(&read(&short).expect(&short), swarm_seed(&short)).expect(&short).is_as_declared, "{short}");
    assert_eq!(violation(&short.replace("-yield_to_ping", "+yield_to_ping")), None, "{short}");
}

fn swarm_seed(script: &str) -> u64 {
    read(script).ok().and_then(|scenario| scenario.seed).expect("a generated script has a seed")
}

#[test]
#[ignore = "slow: plays many runs"]
fn a_script_without_an_end_is_refused() {
    assert!(run(&REGISTRY, "protocol raft\nnodes a b c\n").is_err());
}

#[test]
#[ignore = "slow: plays many runs"]
fn runs_that_once_failed_hold() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/swarm/kept");
    for path in fs::read_dir(folder).expect("the folder exists").map(|entry| entry.expect("it is readable").path()) {
        let script = fs::read_to_string(&path).expect("it is text");
        let measured = measure(&read(&script).expect("it is valid"), swarm_seed(&script)).expect("the script runs");
        assert!(measured.is_as_declared, "{}: {}", path.display(), measured.message);
    }
}

#[test]
#[ignore = "slow: plays many runs"]
fn the_command_saves_a_failure_that_run_replays() {
    let call = |line: &str, path: &Path| {
        let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_consensus-lab"));
        let output = command.args(line.split(' ')).arg(path).output().expect("the program starts");
        (output.status.code(), String::from_utf8(output.stdout).expect("the output is UTF-8"))
    };
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("swarm");
    let file = folder.join("raft-mixed-0.txt");
    _ = fs::remove_dir_all(&folder);
    let (status, out) = call("swarm --protocol raft --transport direct --seeds 2 --save", &folder);
    assert!(status == Some(0) && out.ends_with("# 2 passed, 0 failed\n") && !folder.exists(), "{out}");
    let (status, out) = call("swarm --protocol raft --transport direct --seed 0 --rules=-timeout --save", &folder);
    assert!(status == Some(1) && out.starts_with(&fs::read_to_string(&file).expect(&out)), "{out}");
    assert_eq!(call("run", &file).0, Some(1));
    assert_eq!(call("run --rules=+timeout", &file).0, Some(0));
    assert_eq!(call("swarm --seeds 3 --no-shrink", &file).0, Some(1));
    assert_eq!(call("swarm --rules=-nonsense --save", &folder).0, Some(2));
}
