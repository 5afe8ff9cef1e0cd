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
        let written = fs::read_to_string(root.join(file)).unwrap();
        let unsigned = written.split("# consensus-lab: swarm-").next().unwrap();
        assert_eq!(unsigned, out(&call_in(&root, args)));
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
        ("tests.log", "3 passed, 1 failed in 0.2s\n"),
        ("annotated.txt", "# None found.\n# Start state: fresh\n# consensus-lab: find-00000000\n# My note.\n"),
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
fn a_figure_in_markdown_is_replaced_whatever_its_verdict_unless_it_is_edited() {
    let root = fresh("output-markdown", &[]);
    let render = |frames: &str, output: &str| {
        fs::write(root.join("frames.json"), frames).unwrap();
        call_in(&root, &format!("render --as markdown frames.json {output}"))
    };
    let figure = || fs::read_to_string(root.join("figure.md")).unwrap();
    let frame = "{\"nodes\": {\"a\": {\"n\": 1}}}\n";
    for frames in [frame.to_owned(), frame.repeat(2), format!("{frame}{{\"failed\": true}}")] {
        assert_eq!(render(&frames, "--output figure.md").status.code(), Some(0));
        assert_eq!(render(&frames, "--check figure.md").status.code(), Some(0));
        // As git and version 0.3.0 leave it.
        for earlier in [figure().replace('\n', "\r\n"), out(&render(&frames, ""))] {
            fs::write(root.join("figure.md"), earlier).unwrap();
            assert_eq!(render("{\"text\": \"Other\"}", "--output figure.md").status.code(), Some(0), "{frames}");
            assert!(figure().contains("Other"));
        }
    }
    let edited = figure().replace("Other", "My words");
    fs::write(root.join("figure.md"), &edited).unwrap();
    assert_eq!((render(frame, "--output figure.md").status.code(), figure()), (Some(2), edited));
}

/// A limit on the size of files stands in for a full disk.
#[cfg(unix)]
#[test]
fn a_failed_write_leaves_the_earlier_file_or_none_and_the_next_call_works() {
    let root = fresh("output-full", &[("a.txt", GOOD)]);
    let on_full_disk = |args: &str| {
        let mut shell = std::process::Command::new("sh");
        shell.args([
            "-c",
            &format!("trap '' XFSZ; ulimit -f 0; exec \"$0\" {args}"),
            env!("CARGO_BIN_EXE_consensus-lab"),
        ]);
        shell.current_dir(&root).output().unwrap()
    };
    let files = || Vec::from_iter(files_below(&root).into_iter().map(|file| (fs::read(&file).unwrap(), file)));
    for (args, status, is_repeatable) in [
        ("render a.txt --output figure", 0, true),
        ("run a.txt --junit junit", 0, true),
        ("run a.txt --itf itf", 0, true),
        ("new mine", 0, false),
        ("new --rust other", 0, false),
        (&format!("{FAILING_SWARM} --save saved"), 1, false),
    ] {
        for _ in 0..=usize::from(is_repeatable) {
            let before = files();
            assert!(errors(&on_full_disk(args)).contains("cannot be written"), "{args}");
            assert!(files() == before, "{args}");
            assert_eq!(call_in(&root, args).status.code(), Some(status), "{args}");
        }
    }
}

/// All files below a folder, in order.
#[cfg(unix)]
fn files_below(folder: &std::path::Path) -> std::collections::BTreeSet<PathBuf> {
    let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    paths.flat_map(|path| if path.is_dir() { files_below(&path) } else { [path].into() }).collect()
}

#[cfg(unix)]
#[test]
fn a_link_and_permissions_stay_and_a_descriptor_is_appended_to() {
    use std::os::unix::fs::{PermissionsExt, symlink};

    let root = fresh("output-links", &[("a.txt", GOOD), ("log", "Earlier\n")]);
    let figure = out(&call_in(&root, "render a.txt"));
    fs::create_dir(root.join("links")).unwrap();
    symlink("../figure", root.join("links/one")).unwrap();
    assert_eq!(call_in(&root, "render a.txt --as svg --output links/one").status.code(), Some(0));
    fs::set_permissions(root.join("figure"), fs::Permissions::from_mode(0o640)).unwrap();
    assert_eq!(call_in(&root, "render a.txt --output links/one").status.code(), Some(0));
    assert_eq!(fs::read_to_string(root.join("figure")).unwrap(), figure);
    assert_eq!(fs::metadata(root.join("figure")).unwrap().permissions().mode() & 0o777, 0o640);

    assert_eq!(out(&call_in(&root, "render a.txt --output /dev/stdout")), figure);
    let log = fs::File::options().append(true).open(root.join("log")).unwrap();
    let mut program = std::process::Command::new(env!("CARGO_BIN_EXE_consensus-lab"));
    program.args(["render", "a.txt", "--output", "/dev/stdout"]).current_dir(&root).stdout(log);
    assert!(program.status().unwrap().success());
    assert_eq!(fs::read_to_string(root.join("log")).unwrap(), format!("Earlier\n{figure}"));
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
