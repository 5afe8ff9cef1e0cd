//! `--output FILE`, and the other options that write a file.

use std::fs;

use super::{GOOD, call_in, errors, folder, out};

const SWEEP: &str = "sweep --json --protocol watercraft --transport direct --faults latency --seeds 1";
const FAILING_SWARM: &str = "swarm --protocol raft --transport direct --rules=-candidate --seed 0 --no-shrink";

#[test]
fn the_file_gets_what_would_be_printed() {
    let root = folder("output", &[("find", &"longer\n".repeat(10_000))]);
    for (args, status) in
        [("find --protocol raft --off vote_once", 0), (FAILING_SWARM, 1), (SWEEP, 0), ("merge sweep", 0)]
    {
        let file = args.split(' ').next().unwrap();
        let output = call_in(&root, &format!("{args} --output {file}"));
        assert_eq!((output.status.code(), &*out(&output)), (Some(status), ""), "{args}: {}", errors(&output));
        assert_eq!(fs::read_to_string(root.join(file)).unwrap(), out(&call_in(&root, args)));
    }
    assert_eq!(call_in(&root, "merge sweep --output -"), call_in(&root, "merge sweep"));
}

#[test]
fn an_error_keeps_the_file_and_prints_the_output_so_far() {
    let root = folder("output-error", &[("old", "old")]);
    let output = call_in(&root, &format!("{FAILING_SWARM} --save old/impossible --output old"));
    assert_eq!(output.status.code(), Some(2));
    assert!(out(&output).contains("-candidate"), "{}", errors(&output));
    assert_eq!(fs::read_to_string(root.join("old")).unwrap(), "old");
}

#[test]
fn a_wrong_path_is_refused_before_the_search() {
    let root = folder("output-path", &[]);
    for file in ["missing/a.json", "."] {
        let output = call_in(&root, &format!("{SWEEP} --output {file}"));
        assert_eq!((output.status.code(), &*out(&output)), (Some(2), ""));
        assert!(errors(&output).starts_with(&format!("{file} cannot be written: ")), "{}", errors(&output));
    }
}

#[test]
fn an_input_is_never_overwritten() {
    let root = folder("output-input", &[("a.txt", GOOD)]);
    call_in(&root, "new mine");
    for (args, file) in [
        ("find a.txt --output", "a.txt"),
        ("swarm a.txt --output", "a.txt"),
        ("merge *.txt --output", "a.txt"),
        ("sweep --plugin mine.js --protocol mine --seeds 1 --output", "mine.js"),
        ("run . --junit", "a.txt"),
        ("run a.txt --itf", "a.txt"),
    ] {
        let before = fs::read(root.join(file)).unwrap();
        let output = call_in(&root, &format!("{args} ../output-input/{file}"));
        assert_eq!(output.status.code(), Some(2), "{args}");
        assert!(errors(&output).contains("is also an input"), "{args}: {}", errors(&output));
        assert_eq!(fs::read(root.join(file)).unwrap(), before);
    }
}

#[test]
fn a_search_that_finds_nothing_keeps_an_earlier_counterexample() {
    let root = folder("output-kept", &[("old", GOOD)]);
    let output = call_in(&root, "find --protocol raft --timers 1 --events 0 --output old");
    assert_eq!(output.status.code(), Some(1));
    assert!(out(&output).contains("Bounds:") && errors(&output).contains("old stays as it was"));
    assert_eq!(fs::read_to_string(root.join("old")).unwrap(), GOOD);
}
