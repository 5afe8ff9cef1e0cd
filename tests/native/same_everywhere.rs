//! Determinism: a script and a seed fix every frame, wherever the nodes live. What is found here is left in
//! `target/tmp`, and `tests/e2e/same-everywhere.test.mjs` finds the same in both browsers.

use std::fs;
use std::path::Path;

use consensus_lab::scenario::read;

use crate::runs::{in_parallel, scripts};
use crate::trace::{Nodes, trace};

/// All scenario files, and the first protocol's own script as `welcome`.
fn all_scripts() -> Vec<(String, String)> {
    [("welcome".to_string(), String::new())].into_iter().chain(scripts()).collect()
}

/// The same script with the rules switched that its verdict names, which then holds; `None` if it names none.
fn mended(script: &str) -> Option<String> {
    if script.is_empty() {
        return None;
    }
    let verdict = read(script).expect("the script is right").verdict?;
    let sign = |(id, on): (&str, bool)| format!(" {}{id}", if on { '+' } else { '-' });
    let switched: String = verdict.fix()?.switches().map(sign).collect();
    let has_rules = script.lines().any(|line| line.starts_with("rules"));
    let lines = script.lines().map(|line| match line.split_whitespace().next() {
        Some("rules") => format!("{}{switched}\n", line.split('#').next().unwrap_or(line)),
        Some("verdict") if has_rules => "verdict holds\n".to_owned(),
        Some("verdict") => format!("verdict holds\nrules{switched}\n"),
        // Nothing is to break any more.
        Some("expect") => format!("{}\n", line.replacen("expect     broken", "expect    ", 1)),
        _ => format!("{line}\n"),
    });
    Some(lines.collect())
}

/// Each script's line: the same whether its nodes are at hand or behind a wall of bytes.
fn line_of((name, script): &(String, String)) -> String {
    let line = trace(script, Nodes::Here);
    assert_eq!(trace(script, Nodes::Behind), line, "{name}, nodes behind a wall of bytes");
    format!("{name}: {line}\n")
}

#[test]
fn a_script_and_a_seed_fix_every_frame() {
    let top = Path::new(env!("CARGO_TARGET_TMPDIR"));
    let mut runs = Vec::new();
    for (name, script) in all_scripts() {
        if let Some(mended) = mended(&script) {
            let name = format!("mended/{name}");
            let file = top.join(&name);
            fs::create_dir_all(file.parent().expect("it lies in mended/")).expect("cargo made the folder above");
            fs::write(file, &mended).expect("the folder is there");
            runs.push((name, mended));
        }
        runs.push((name, script));
    }
    let mut lines = in_parallel(&runs, line_of);
    lines.sort();
    let mended: Vec<&String> = lines.iter().filter(|line| line.starts_with("mended/")).collect();
    assert!(!mended.is_empty());
    for line in mended {
        assert!(line.contains(" ms, holds, "), "it does not hold with the rules on: {line}");
    }
    fs::write(top.join("fingerprints.txt"), lines.concat()).expect("cargo made the folder");
}
