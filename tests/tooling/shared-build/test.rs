//! The everyday native commands share one build of the engine. This compiles nothing: it asks cargo for the features.
#![cfg(not(target_arch = "wasm32"))]

use std::collections::BTreeSet;
use std::process::Command;

const ENGINE: &str = "consensus-lab-engine ";

/// The engine and each package below it, with the features that they get from these arguments of `cargo tree`.
fn engine_with_features(arguments: &str) -> BTreeSet<String> {
    let output = Command::new(env!("CARGO"))
        .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../.."))
        .args(["tree", "--locked", "--no-dedupe", "--prefix", "depth", "--format", " {p} {f}"])
        .args(arguments.split(' '))
        .output()
        .expect("cargo starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let tree = String::from_utf8_lossy(&output.stdout);
    let packages = tree.lines().filter_map(|line| {
        let (depth, package) = line.split_once(' ')?;
        Some((depth.parse::<usize>().ok()?, package))
    });
    // At depth 0, the tree has the engine's dev-dependencies too.
    let mut from_engine = packages.skip_while(|(depth, package)| *depth == 0 || !package.starts_with(ENGINE));
    let (engine_depth, engine) = from_engine.next().expect("the engine is a dependency");
    let below = from_engine.take_while(|(depth, _)| *depth > engine_depth).map(|(_, package)| package);
    below.chain([engine]).map(String::from).collect()
}

#[test]
fn every_command_gives_the_engine_the_same_features() {
    let of_cargo_test = engine_with_features("--edges normal,build,dev");
    for (command, arguments) in [
        ("cargo build", "--edges no-dev"),
        ("npm test", "--no-default-features --features cli,protocols"),
        ("cargo test -p consensus-lab", "--package consensus-lab"),
        ("cargo test -p consensus-lab-engine", "--package consensus-lab-engine"),
        ("cargo test -p consensus-lab-cli", "--package consensus-lab-cli"),
        ("cargo test -p consensus-lab-go", "--package consensus-lab-go"),
    ] {
        let found = engine_with_features(arguments);
        let differences: Vec<_> = found.symmetric_difference(&of_cargo_test).collect();
        assert!(differences.is_empty(), "`{command}` differs from `cargo test`; see xtask/features: {differences:#?}");
    }
}
