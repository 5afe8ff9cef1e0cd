//! Patterns that no shell has expanded.

use super::{GOOD, call_in, errors, folder, out};

#[test]
fn a_pattern_stands_for_its_matches_in_order() {
    let root = folder("wildcards", &[("b.txt", GOOD), ("é.txt", GOOD), ("ab.txt", GOOD), ("._b.txt", "")]);
    folder("wildcards/[1]", &[("a.txt", GOOD)]);
    folder("wildcards/empty", &[]);
    for (pattern, files) in [
        ("*.txt", "ab.txt b.txt é.txt"),
        ("./?.txt", "./b.txt ./é.txt"),
        ("*/a.txt", "[1]/a.txt"),
        ("*/*", "[1]/a.txt"),
        ("[1]/*", "[1]/a.txt"),
    ] {
        let output = call_in(&root, &format!("run {pattern}"));
        assert_eq!(output.status.code(), Some(0), "{pattern}: {}", errors(&output));
        assert_eq!(out(&output), out(&call_in(&root, &format!("run {files}"))), "{pattern}");
    }
}

#[test]
fn each_command_with_several_files_refuses_a_pattern_without_a_match() {
    let root = folder("no-match", &[("a.txt", GOOD)]);
    for command in ["run", "lint", "find --check", "swarm --merge", "trace", "linearizability"] {
        let output = call_in(&root, &format!("{command} a.txt none/*.txt"));
        assert_eq!((output.status.code(), &*errors(&output)), (Some(2), "No file matches none/*.txt.\n"), "{command}");
    }
}

#[test]
#[cfg_attr(windows, ignore = "Windows has no such file names")]
fn the_name_of_a_file_is_no_pattern() {
    let root = folder("no-pattern", &[("why?.txt", GOOD), ("whys.txt", "")]);
    assert!(out(&call_in(&root, "run why?.txt")).ends_with("\n1 passed, 0 failed\n"));
}
