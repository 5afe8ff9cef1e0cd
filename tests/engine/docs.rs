//! Checks the docs: every script in them ends as declared, and every link points to a file.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use consensus_lab::scenario::measure;

use crate::shipped::read;

/// The default seed.
const SEED: u64 = 1;
/// The opening fence of a script block.
const FENCE: &str = "```lab";

/// A script in a document, with its first line number.
struct Example {
    line: usize,
    text: String,
}

#[test]
fn every_script_in_the_docs_ends_as_it_declares() {
    let mut failures = Vec::new();
    let mut played = 0;
    for path in documents() {
        for Example { line, text } in examples(&text_of(&path)) {
            let place = format!("{}:{line}", path.display());
            played += 1;
            match read(&text).and_then(|scenario| Ok((scenario.verdict.is_some(), measure(&scenario, SEED)?))) {
                Ok((false, _)) => {
                    failures.push(format!("{place}: the script has no verdict, so nothing shows that it is right"))
                }
                Ok((true, measured)) if measured.is_as_declared => {}
                Ok((true, measured)) => failures.push(format!("{place}: {}", measured.message)),
                Err(diagnostic) => failures.push(format!("{place}: {diagnostic}")),
            }
        }
    }
    assert!(played >= 10, "only {played} scripts were found: are they still marked with {FENCE}?");
    assert!(failures.is_empty(), "{} of {played} scripts are wrong:\n{}", failures.len(), failures.join("\n"));
}

/// `every_word.txt` uses every keyword, so the language reference must have an example of each keyword in it.
#[test]
fn the_language_reference_has_an_example_of_each_keyword() {
    let document = text_of(&root().join("docs/scenarios.md"));
    let shown: BTreeSet<String> = examples(&document).iter().flat_map(|example| first_words(&example.text)).collect();
    let every = first_words(&text_of(&root().join("tests/scenarios/script/every_word.txt")));
    // Requests are protocol-specific.
    let missing: Vec<&String> =
        every.iter().filter(|word| !shown.contains(*word) && !["send", "dial"].contains(&word.as_str())).collect();
    assert!(missing.is_empty(), "docs/scenarios.md has no example with: {missing:?}");
}

#[test]
fn links_in_the_docs_resolve() {
    let mut broken = Vec::new();
    for path in documents() {
        let text = text_of(&path);
        for (number, line) in (1..).zip(text.lines()) {
            for target in links(line) {
                let file = target.split('#').next().unwrap_or_default();
                let is_elsewhere = target.contains("://") || target.starts_with("mailto:") || file.is_empty();
                if !is_elsewhere && !path.parent().expect("a document has a parent folder").join(file).exists() {
                    broken.push(format!("{}:{number}: {target}", path.display()));
                }
            }
        }
    }
    assert!(broken.is_empty(), "broken links:\n{}", broken.join("\n"));
}

fn root() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR"))
}

fn text_of(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// The Markdown files in the root, in `docs` and in the package.
fn documents() -> Vec<PathBuf> {
    let mut folders = vec![root().join("docs")];
    let mut documents = vec![root().join("xtask/build/package-readme.md")];
    documents.extend(markdown_in(&root()));
    while let Some(folder) = folders.pop() {
        documents.extend(markdown_in(&folder));
        folders.extend(entries(&folder).into_iter().filter(|path| path.is_dir()));
    }
    documents.sort();
    documents
}

fn markdown_in(folder: &Path) -> Vec<PathBuf> {
    entries(folder).into_iter().filter(|path| path.extension().is_some_and(|ending| ending == "md")).collect()
}

fn entries(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    entries.map(|entry| entry.expect("the folder can be read").path()).collect()
}

fn examples(document: &str) -> Vec<Example> {
    let mut examples = Vec::new();
    let mut lines = (1..).zip(document.lines());
    while let Some((line, text)) = lines.next() {
        if text.trim() == FENCE {
            let script: Vec<&str> =
                lines.by_ref().map(|(_, text)| text).take_while(|text| text.trim() != "```").collect();
            examples.push(Example { line, text: script.join("\n") });
        }
    }
    examples
}

/// The keyword of each line of a script: `nodes`, `expect`, or the action after `at`.
fn first_words(script: &str) -> BTreeSet<String> {
    let word = |line: &str| {
        let mut words = line.split('#').next().unwrap_or_default().split_whitespace();
        Some(match words.next()? {
            "at" => words
                .find(|word| *word != "frame" && !word.starts_with(|first: char| first.is_ascii_digit()))?
                .to_owned(),
            first => first.to_owned(),
        })
    };
    script.lines().filter_map(word).collect()
}

/// The targets of the Markdown links in a line: `[text](target)`.
fn links(line: &str) -> Vec<&str> {
    line.split("](").skip(1).filter_map(|rest| rest.split(')').next()).collect()
}
