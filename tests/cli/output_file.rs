//! `--output FILE`, and the other options that write a file.

use std::fs;
use std::path::PathBuf;

use super::{GOOD, call_in, errors, folder, out};

const SWEEP: &str = "swarm --json --protocol watercraft --transport direct --faults latency --seeds 1 --shard 1/1";
const FAILING_SWARM: &str = "swarm --protocol raft --transport direct --rules=-candidate --seed 0 --no-shrink";

/// A folder without the files of an earlier test run.
fn fresh(test: &str, files: &[(&str, &str)]) -> PathBuf {
    fs::remove_dir_all(folder(test, &[])).unwrap();
    folder(test, files)
}

#[test]
fn the_file_gets_what_would_be_printed() {
    let root = fresh("output", &[("find", "")]);
    for (file, args, status) in [
        ("find", "find --protocol raft --off vote_once", 0),
        ("swarm", FAILING_SWARM, 1),
        ("sweep", SWEEP, 0),
        ("merge", "swarm --merge sweep", 0),
    ] {
        let output = call_in(&root, &format!("{args} --output {file}"));
        assert_eq!((output.status.code(), &*out(&output)), (Some(status), ""), "{args}: {}", errors(&output));
        assert_eq!(fs::read_to_string(root.join(file)).unwrap(), out(&call_in(&root, args)));
    }
    assert_eq!(call_in(&root, "swarm --merge sweep --output -"), call_in(&root, "swarm --merge sweep"));
}

#[test]
fn an_error_keeps_the_file_and_prints_the_output_so_far() {
    let old = "# 1 passed, 0 failed\n";
    let root = folder("output-error", &[("old", old)]);
    let output = call_in(&root, &format!("{FAILING_SWARM} --save old/impossible --output old"));
    assert_eq!(output.status.code(), Some(2));
    assert!(out(&output).contains("-candidate"), "{}", errors(&output));
    assert_eq!(fs::read_to_string(root.join("old")).unwrap(), old);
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
        ("swarm --merge *.txt --output", "a.txt"),
        ("swarm --faults fixed --plugin mine.js --protocol mine --seeds 1 --output", "mine.js"),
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
fn a_command_replaces_its_own_output_and_no_other_file() {
    let chapter = format!("# Title\n\n```consensus-lab as=markdown src=a.txt\n```\n\n```consensus-lab\n{GOOD}```\n");
    let users = [
        ("b.txt", GOOD),
        ("notes.md", "**Notes**\n\nMine.\n"),
        ("comments.txt", "# to do\n# more\n"),
        ("pom.xml", "<?xml version=\"1.0\"?>\n<project/>\n"),
        ("package.json", "{\"version\": 1, \"kind\": \"mine\"}\n"),
        ("logo.svg", "<svg xmlns=\"http://www.w3.org/2000/svg\" role=\"img\" viewBox=\"0 0 1 1\"/>\n"),
        ("other.md", &chapter),
    ];
    let root = fresh("output-kinds", &[&users[..], &[("a.txt", GOOD), ("chapter.md", &chapter)]].concat());
    fs::write(root.join("photo.png"), b"\x89PNG\xff").unwrap();
    let commands = [
        "run a.txt --junit",
        "run a.txt --itf",
        "render a.txt --output",
        "render a.txt --as svg --output",
        "render a.txt --as markdown --output",
        "render a.txt --as json --output",
        "render --blocks chapter.md --output",
        "find --protocol raft --timers 1 --events 0 --output",
        "find --protocol raft --timers 1 --events 0 --json --output",
        "swarm --protocol watercraft --transport direct --seeds 1 --output",
        &format!("{SWEEP} --output"),
        &format!("{} --output", SWEEP.replace(" --json", "")),
    ];
    for (number, command) in commands.iter().enumerate() {
        for file in users.iter().map(|(name, _)| *name).chain(["photo.png"]) {
            let before = fs::read(root.join(file)).unwrap();
            let output = call_in(&root, &format!("{command} {file}"));
            assert_eq!(output.status.code(), Some(2), "{command} {file}");
            assert!(errors(&output).contains(" exists, and is not "), "{command} {file}: {}", errors(&output));
            assert_eq!(fs::read(root.join(file)).unwrap(), before, "{command} {file}");
        }
        call_in(&root, &format!("{command} own-{number}"));
    }
    // Now each of them has something else to write.
    fs::write(root.join("a.txt"), GOOD.replace("Two nodes", "Renamed").replace("b c", "b c d")).unwrap();
    for (number, command) in commands.iter().enumerate() {
        let file = root.join(format!("own-{number}"));
        let before = fs::read(&file).unwrap();
        let command = command.replace("--seeds 1", "--seeds 2").replace("--timers 1", "--timers 2");
        let output = call_in(&root, &format!("{command} own-{number}"));
        assert_ne!(output.status.code(), Some(2), "{command}: {}", errors(&output));
        // A JUnit report names only files and verdicts.
        assert!(command.contains("junit") || fs::read(&file).unwrap() != before, "{command}");
    }
    assert_eq!(call_in(&root, "render --blocks chapter.md --check own-6").status.code(), Some(0));
}

#[test]
fn a_failure_is_never_replaced_by_a_pass() {
    let root = fresh("output-kept", &[]);
    let (found, not_found) = ("find --protocol raft --off vote_once", "find --protocol raft --timers 1 --events 0");
    let passing_swarm = FAILING_SWARM.replace(" --rules=-candidate", "");
    for (failing, passing, status) in [(found, not_found, 1), (FAILING_SWARM, &passing_swarm, 2)] {
        for format in ["", " --json"] {
            call_in(&root, &format!("{failing}{format} --output old"));
            let failure = fs::read_to_string(root.join("old")).unwrap();
            let output = call_in(&root, &format!("{passing}{format} --output old"));
            assert_eq!(output.status.code(), Some(status), "{passing}{format}");
            assert!(!out(&output).is_empty() && errors(&output).contains("stays as it was"), "{}", errors(&output));
            assert_eq!(fs::read_to_string(root.join("old")).unwrap(), failure);
            fs::remove_file(root.join("old")).unwrap();
        }
    }
}

#[test]
fn a_saved_failure_gets_a_free_name() {
    let root = fresh("output-save", &[("raft-mixed-0.txt", GOOD)]);
    for _ in 0..2 {
        assert_eq!(call_in(&root, &format!("{FAILING_SWARM} --save .")).status.code(), Some(1));
    }
    assert_eq!(fs::read_to_string(root.join("raft-mixed-0.txt")).unwrap(), GOOD);
    assert!(fs::read_to_string(root.join("raft-mixed-0-2.txt")).unwrap().contains("-candidate"));
    assert_eq!(fs::read_dir(&root).unwrap().count(), 2);
}

#[test]
fn a_handwritten_page_is_not_taken_for_the_table_of_counterexamples() {
    let root = fresh("output-table", &[("raft.md", "# My notes on Raft\n")]);
    let output = call_in(&root, "find --protocol raft --each-rule .");
    assert_eq!(output.status.code(), Some(2), "{}", errors(&output));
    assert_eq!(fs::read_to_string(root.join("raft.md")).unwrap(), "# My notes on Raft\n");
}
