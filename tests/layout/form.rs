//! What the formatters leave alone: long lines, files that nothing leads to, and modules that import each other in a
//! circle.

use std::collections::{BTreeMap, BTreeSet};

use super::Source;
use super::page::{imports, resolve};
use super::rust::{text, tokens};

const COLUMNS_MAX: usize = 120;

/// The lines that are too long: comments everywhere, and in the page all.
pub fn long_lines(source: &Source) -> Vec<String> {
    let is_page = source.path.starts_with("www/");
    let is_too_long = |line: &str| {
        let is_breakable = is_comment(line) || is_page;
        is_breakable && line.chars().count() > COLUMNS_MAX
    };
    let lines = source.text.lines().enumerate().filter(|(_, line)| is_too_long(line));
    lines
        .map(|(at, _)| format!("{}:{}: more than {COLUMNS_MAX} columns: break the line", source.path, at + 1))
        .collect()
}

fn is_comment(line: &str) -> bool {
    ["//", "* ", "/*"].iter().any(|mark| line.trim_start().starts_with(mark))
}

/// The files that none of the entries leads to, over however many others.
pub fn dead_files(sources: &[Source], entries: &[&str]) -> Vec<String> {
    let leads_to: BTreeMap<&str, Vec<String>> =
        sources.iter().map(|source| (source.path.as_str(), mentioned(source))).collect();
    let mut open: Vec<String> = entries.iter().map(ToString::to_string).collect();
    let mut reached = BTreeSet::new();
    while let Some(path) = open.pop() {
        // What has types alone is imported by the name of the module that it would describe.
        let types = path.replace(".js", ".d.ts");
        for found in [path, types] {
            if let Some(next) = leads_to.get(found.as_str())
                && reached.insert(found)
            {
                open.extend(next.iter().cloned());
            }
        }
    }
    let dead = leads_to.keys().filter(|path| !reached.contains(**path));
    dead.map(|path| format!("{path}: nothing leads here from {}: delete it", entries.join(" or "))).collect()
}

/// The Rust files that no other declares as a module: the compiler never reads them. The files right in `tests/` and
/// all that are called main or lib are read by themselves.
pub fn undeclared_modules(sources: &[Source]) -> Vec<String> {
    let declared: Vec<(&str, BTreeSet<String>)> =
        sources.iter().map(|source| (source.path.as_str(), declared_modules(source))).collect();
    let is_declared = |folder: &str, name: &str| {
        declared.iter().any(|(path, names)| {
            let (parent, _) = path.rsplit_once('/').unwrap_or_default();
            // A test may take what others have from beside its own folder.
            let may_declare = parent == folder || path.strip_suffix(".rs") == Some(folder) || folder == "tests";
            may_declare && names.contains(name)
        })
    };
    let is_dead = |source: &&Source| {
        let path = source.path.trim_end_matches(".rs");
        let (folder, name) = path.trim_end_matches("/mod").rsplit_once('/').unwrap_or_default();
        let is_entry = matches!(name, "main" | "lib") || folder == "tests" && !path.ends_with("/mod");
        !is_entry && !is_declared(folder, name)
    };
    let dead = sources.iter().filter(is_dead);
    dead.map(|source| format!("{}: no module declares it, so nobody compiles it: delete it", source.path)).collect()
}

fn declared_modules(source: &Source) -> BTreeSet<String> {
    let tokens = tokens(&source.text);
    // The list of protocols declares them by a macro.
    let is_list = source.path == "src/protocol/mod.rs";
    let names = (0..tokens.len()).filter(|at| text(&tokens, *at) == "mod" || is_list && text(&tokens, at + 2) == ":");
    names.map(|at| text(&tokens, at + 1).to_string()).collect()
}

/// All that a file names in quotes, as paths from the repository's top.
fn mentioned(source: &Source) -> Vec<String> {
    let pieces = source.text.lines().flat_map(|line| line.split(['\'', '"']).skip(1).step_by(2));
    let is_path = |piece: &&str| piece.starts_with('.') || source.path.ends_with(".html");
    pieces.filter(is_path).map(|piece| resolve(&source.path, piece)).collect()
}

/// A circle of modules that import each other, if there is one. Types in comments load nothing and make none.
pub fn circle(sources: &[Source]) -> Option<String> {
    let mut left: BTreeMap<&str, BTreeSet<String>> = sources
        .iter()
        .map(|source| {
            let code: Vec<&str> = source.text.lines().map(|line| if is_comment(line) { "" } else { line }).collect();
            let arrows = imports(&code.join("\n")).into_iter().map(|import| resolve(&source.path, &import.specifier));
            (source.path.as_str(), arrows.collect())
        })
        .collect();
    // Whoever imports nothing that is left is in no circle.
    loop {
        let free: Vec<&str> = left
            .iter()
            .filter(|(_, to)| !to.iter().any(|path| left.contains_key(path.as_str())))
            .map(|(path, _)| *path)
            .collect();
        if free.is_empty() {
            break;
        }
        free.iter().for_each(|path| _ = left.remove(path));
    }
    let names: Vec<&str> = left.into_keys().collect();
    (!names.is_empty())
        .then(|| format!("{} import each other: put what they share into a file of its own", names.join(", ")))
}
