//! Files as other tools write them, files given to the wrong command, and output that is cut short or narrowed.

use std::io::Read;

use super::*;

const HISTORY: &str =
    "{:process 0, :type :invoke, :f :write, :value 4}\n{:process 0, :type :ok, :f :write, :value 4}\n";
const TLC: &str = "Error: Invariant Small is violated.\nError: The behavior up to this point is:\n\
                   State 1: <Initial predicate>\n/\\ n = 0\n/\\ seen = {}\n\n\
                   State 2: <Step line 7, col 9 to line 8, col 20 of module Count>\n/\\ n = 1\n\
                   /\\ seen = { [from |-> \"a\",\n     to |-> <<1, 2>>] }\n\n2 states generated, 2 distinct states found.\n";

/// All that a command prints about a file, and its exit status.
fn on_file(args: &[&str], name: &str, bytes: impl AsRef<[u8]>) -> (Option<i32>, String) {
    let file = folder("other-files", &[]).join(name);
    fs::write(&file, bytes).expect("the file can be written");
    let output = call(&[args, &[&file.to_string_lossy()]].concat());
    (output.status.code(), out(&output) + &errors(&output))
}

#[test]
fn a_history_whose_reads_list_the_writes_is_not_judged() {
    for (name, list) in [("set.edn", "#{4}"), ("list.edn", "[4 4 4]")] {
        let read = format!(
            "{{:process 1, :type :invoke, :f :read, :value nil}}\n{{:process 1, :type :ok, :f :read, :value {list}}}\n"
        );
        let (status, text) = on_file(&["linearizability"], name, format!("{HISTORY}{read}"));
        assert!(status == Some(2) && text.contains("which no write wrote"), "{text}");
    }
}

#[test]
fn a_stray_byte_is_refused_with_its_position() {
    let (status, text) = on_file(&["linearizability"], "latin.log", [HISTORY.as_bytes(), b"; caf\xe9\n"].concat());
    assert!(status == Some(2) && text.contains("Line 3, column 6: This is not valid UTF-8"), "{text}");
    // A replacement character that is really in the file is valid.
    let bytes = ["; \u{fffd}\n".as_bytes(), HISTORY.as_bytes(), b"; caf\xe9\n"].concat();
    let (status, text) = on_file(&["linearizability"], "replaced.log", bytes);
    assert!(status == Some(2) && text.contains("Line 4, column 6: This is not valid UTF-8"), "{text}");
}

#[test]
fn the_order_that_was_found_is_printed() {
    let (_, text) = on_file(&["linearizability", "--order"], "order.edn", HISTORY);
    assert!(text.contains("1. line 1, process 0: write 4"), "{text}");
}

#[test]
fn the_text_output_of_tlc_is_a_trace() {
    let (_, text) = on_file(&["trace"], "tlc.out", TLC);
    for part in ["0 → 1", "Small", "Step", "from"] {
        assert!(text.contains(part), "{part}: {text}");
    }
}

#[test]
fn a_trace_is_read_from_a_markdown_fence() {
    let itf = r##"{"#meta": {"status": "ok"}, "vars": ["n"], "states": [{"n": 1}, {"n": 2}]}"##;
    let (status, text) = on_file(&["trace"], "issue.md", format!("It fails here:\n\n```json\n{itf}\n```\n"));
    assert!(status == Some(0) && text.contains("n becomes 2"), "{text}");
}

#[test]
fn run_names_the_command_for_a_file_that_is_no_script() {
    for (name, content, hint) in [
        ("run.edn", HISTORY, "linearizability"),
        ("run.out", TLC, "consensus-lab trace"),
        ("run.js", "export default { name: 'toy', init: () => ({}) };\n", "--plugin"),
        ("run.txt", "protocol toy\nnodes a\n", "--plugin"),
    ] {
        let (status, text) = on_file(&["run"], name, content);
        assert!(status == Some(2) && text.contains(hint) && text.lines().count() <= 3, "{text}");
    }
}

#[test]
fn a_closed_pipe_is_no_failure() {
    let long = ["run", "--tables", "--notes", "tests/scenarios/paxos"];
    for args in [&long[..], &["rules"], &["trace", "tests/data/traces/cases/etcd-restart.ndjson"]] {
        let mut command = Command::new(env!("CARGO_BIN_EXE_consensus-lab"));
        let mut child = command.args(args).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("it starts");
        drop(child.stdout.take());
        let mut stderr = String::new();
        child.stderr.take().expect("it is piped").read_to_string(&mut stderr).expect("it is text");
        assert_eq!(child.wait().expect("it exits").code(), Some(0), "{args:?}: {stderr}");
    }
}

#[test]
fn a_pipe_gets_every_column_unless_some_are_chosen() {
    let tables =
        |args: &[&str]| call_with(&[&["run", "--tables", "-"], args].concat(), "protocol raft\nnodes a b c\nrun 5s\n");
    let (all, chosen) = (out(&tables(&[])), out(&tables(&["--columns", "role,term"])));
    assert_eq!(all, out(&tables(&["--columns", "all"])));
    assert!(all.contains("Commit") && !all.contains('\x1b'), "{all}");
    assert!(chosen.contains("Term") && !chosen.contains("Commit"), "{chosen}");
    assert!(out(&tables(&["--columns", "trem"])).contains("“trem”"));
}
