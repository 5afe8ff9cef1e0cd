//! Determinism: a script and a seed fix every frame, wherever the nodes run. The results are written to `target/tmp`,
//! and `tests/page/browser/same-everywhere.test.mjs` compares both browsers with them.

use std::fs;
use std::path::Path;

use crate::runs::{in_parallel, scripts};
use crate::shipped::{read, registry};
use crate::trace::{Nodes, trace_with};

/// All scenario files, and the first protocol's own script as `welcome`.
fn all_scripts() -> Vec<(String, String)> {
    [("welcome".to_string(), String::new())].into_iter().chain(scripts()).collect()
}

/// The script with the fixing rules from its verdict applied, so that it holds; `None` if it names none.
fn fixed(script: &str) -> Option<String> {
    if script.is_empty() {
        return None;
    }
    let verdict = read(script).expect("the script is valid").verdict?;
    let sign = |(id, on): (&str, bool)| format!(" {}{id}", if on { '+' } else { '-' });
    let switched: String = verdict.fix()?.switches().map(sign).collect();
    let has_rules = script.lines().any(|line| line.starts_with("rules"));
    let lines = script.lines().map(|line| match line.split_whitespace().next() {
        Some("rules") => format!("{}{switched}\n", line.split('#').next().unwrap_or(line)),
        Some("verdict") if has_rules => "verdict holds\n".to_owned(),
        Some("verdict") => format!("verdict holds\nrules{switched}\n"),
        // No expectation should fail now.
        Some("expect") => format!("{}\n", line.replacen("expect     broken", "expect    ", 1)),
        _ => format!("{line}\n"),
    });
    Some(lines.collect())
}

/// Each script's summary line, which must be the same with local and with remote nodes.
fn line_of((name, script): &(String, String)) -> String {
    let line = trace_with(registry(), script, Nodes::Here);
    assert_eq!(trace_with(registry(), script, Nodes::Behind), line, "{name}, with remote nodes");
    format!("{name}: {line}\n")
}

#[test]
fn a_script_and_a_seed_fix_every_frame() {
    let top = Path::new(env!("CARGO_TARGET_TMPDIR"));
    let mut runs = Vec::new();
    for (name, script) in all_scripts() {
        if let Some(fixed) = fixed(&script) {
            let name = format!("fixed/{name}");
            let file = top.join(&name);
            fs::create_dir_all(file.parent().expect("the path is under fixed/"))
                .expect("cargo created the parent folder");
            fs::write(file, &fixed).expect("the folder exists");
            runs.push((name, fixed));
        }
        runs.push((name, script));
    }
    let mut lines = in_parallel(&runs, line_of);
    lines.sort();
    let fixed: Vec<&String> = lines.iter().filter(|line| line.starts_with("fixed/")).collect();
    assert!(!fixed.is_empty());
    for line in fixed {
        assert!(line.contains(" ms, holds, "), "it does not hold with the rules on: {line}");
    }
    fs::write(top.join("fingerprints.txt"), lines.concat()).expect("cargo created the folder");
}
