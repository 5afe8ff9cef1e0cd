//! The everyday native commands share one build of the engine. This compiles nothing: it asks cargo for the features.
#![cfg(not(target_arch = "wasm32"))]

use std::collections::BTreeSet;
use std::process::Command;

/// The lines of `cargo tree`: each package, and its features.
fn packages_of(arguments: &str) -> BTreeSet<(String, String)> {
    let output = Command::new(env!("CARGO"))
        .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../.."))
        .args(["tree", "--locked", "--prefix", "none", "--format", "{p}|{f}"])
        .args(arguments.split(' '))
        .output()
        .expect("cargo starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let tree = String::from_utf8_lossy(&output.stdout).replace(" (*)", "");
    let packages = tree.lines().filter_map(|line| line.rsplit_once('|'));
    packages.map(|(package, features)| (package.to_owned(), features.to_owned())).collect()
}

#[test]
fn every_command_gives_the_engine_the_same_features() {
    let in_engine = packages_of("--package consensus-lab-engine --features typescript --edges no-dev");
    assert!(in_engine.iter().any(|(package, _)| package.starts_with("syn ")), "the tree has no macros: {in_engine:?}");
    let engine_with_features = |arguments: &str| {
        let mut packages = packages_of(arguments);
        packages.retain(|(package, _)| in_engine.iter().any(|(other, _)| other == package));
        packages
    };
    let of_cargo_test = engine_with_features("--edges normal,build,dev");
    for (command, arguments) in [
        ("cargo build", "--edges no-dev"),
        ("cargo test --features jit", "--features jit"),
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
