//! The words that docs/glossary.md has replaced, so that none of them comes back in a name.

use std::collections::BTreeMap;

use super::Source;
use super::rust::tokens;

/// A replaced word, and what to write instead.
const REPLACED: [(&str, &str); 19] = [
    ("complaint", "diagnostic"),
    ("deed", "action, or operation for a client's"),
    ("door", "node input"),
    ("errand", "order or command"),
    ("flaw", "error"),
    ("glance", "decoded"),
    ("herald", "term source"),
    ("lane", "progress of a branch"),
    ("letter", "envelope or message"),
    ("objection", "error or reason"),
    ("parcel", "domain message"),
    ("sight", "observation"),
    ("tally", "evaluation"),
    ("trail", "log digests"),
    ("trouble", "error"),
    ("unfit", "error"),
    ("vital", "key fields"),
    ("walker", "cursor"),
    ("wish", "pending or parsed action"),
];

/// Where a word has the meaning that it has in the field: a picture has a lane for each node, client or branch.
const EXCEPT: [(&str, &str); 2] = [("lane", "src/bin/consensus-lab/render/"), ("lane", "www/")];

/// The names in a source that are made with a replaced word, each with the right one.
pub fn old_words(source: &Source) -> Vec<String> {
    let path = &source.path;
    let mut found = Vec::new();
    for token in tokens(&source.text) {
        let parts = parts(&token.text);
        for (old, new) in REPLACED {
            let is_old = parts.iter().any(|part| part == old || part.strip_suffix('s') == Some(old));
            if is_old && !EXCEPT.iter().any(|(word, folder)| *word == old && path.starts_with(folder)) {
                let (line, name) = (token.line, &token.text);
                found.push(format!("{path}:{line}: {name}: not “{old}” but {new}, as docs/glossary.md has it"));
            }
        }
    }
    found
}

/// Words of file names that mean here what they mean everywhere.
const PLAIN: [&str; 11] =
    ["calls", "lab", "log", "mod", "nearest", "open", "opened", "progress", "queue", "search", "words"];

/// The files that are named with a word which the glossary does not explain.
pub fn unexplained_files(sources: &[Source], glossary: &str) -> Vec<String> {
    let glossary = glossary.to_lowercase();
    let entries = glossary.lines().filter_map(|line| line.strip_prefix("| ")?.split(" |").next());
    let known: Vec<&str> = entries.flat_map(|entry| entry.split([' ', ','])).chain(PLAIN).collect();
    let is_known = |word: &str| known.contains(&word) || word.strip_suffix('s').is_some_and(|one| known.contains(&one));
    let unexplained = |Source { path, .. }: &Source| {
        let word = path.rsplit('/').next()?.split('.').next()?.split(['_', '-']).find(|word| !is_known(word))?;
        Some(format!("{path}: explain “{word}” in docs/glossary.md, or name the file with a word that stands there"))
    };
    sources.iter().filter_map(unexplained).collect()
}

/// A script of the page with nothing but the names that it declares, each in its line.
pub fn declared_names(script: &Source) -> Source {
    let names = |line: &str| {
        let words: Vec<&str> = line.split(|c: char| !c.is_alphanumeric() && c != '_').collect();
        let declared = words.windows(2).filter(|pair| ["const", "let", "function", "class"].contains(&pair[0]));
        declared.map(|pair| pair[1]).collect::<Vec<_>>().join(" ")
    };
    Source::new(&script.path, &script.text.lines().map(names).collect::<Vec<_>>().join("\n"))
}

/// The words of a name in small letters: `BadParcel` and `bad_parcel` are both `bad` and `parcel`.
fn parts(name: &str) -> Vec<String> {
    let mut parts = vec![String::new()];
    let mut was_small = false;
    for c in name.chars() {
        if c == '_' || c.is_uppercase() && was_small {
            parts.push(String::new());
        }
        if c != '_' {
            parts.last_mut().expect("there is always one").extend(c.to_lowercase());
        }
        was_small = c.is_lowercase();
    }
    parts
}

/// The public types of the lab that have the name of another. Each protocol has a `State` and a `Message` of its own,
/// and nobody imports from the command line.
pub fn shared_names(sources: &[Source]) -> Vec<String> {
    let is_of_lab = |source: &&Source| !["src/protocol/", "src/bin/"].iter().any(|room| source.path.starts_with(room));
    let (mut first, mut found) = (BTreeMap::new(), Vec::new());
    for Source { path, text } in sources.iter().filter(is_of_lab) {
        let types = text.lines().filter_map(|line| line.strip_prefix("pub struct ").or(line.strip_prefix("pub enum ")));
        for name in types.filter_map(|rest| rest.split(|c: char| !c.is_alphanumeric()).next()) {
            if let Some(other) = first.insert(name, path) {
                found.push(format!("{path}: {name} is a type of {other}, too: name each after what sets it apart"));
            }
        }
    }
    found
}
