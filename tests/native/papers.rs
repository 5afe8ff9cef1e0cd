//! What the papers show is so: each script in them is played, and each link leads to a file.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{env, fs};

use consensus_lab::lab;
use consensus_lab::protocol;
use consensus_lab::scenario::{measure, read};

/// The seed of scripts that name none.
const SEED: u64 = 1;
/// The mark of a block that holds a script.
const FENCE: &str = "```lab";

/// A script in a paper, with the line on which it begins.
struct Example {
    line: usize,
    text: String,
}

#[test]
fn every_script_in_the_papers_ends_as_it_declares() {
    let mut failures = Vec::new();
    let mut played = 0;
    for path in papers() {
        for Example { line, text } in examples(&text_of(&path)) {
            let place = format!("{}:{line}", path.display());
            played += 1;
            match read(&text).and_then(|scenario| Ok((scenario.verdict.is_some(), measure(&scenario, SEED)?))) {
                Ok((false, _)) => {
                    failures.push(format!("{place}: the script has no verdict, so nothing shows that it is right"))
                }
                Ok((true, measured)) if measured.is_as_declared => {}
                Ok((true, measured)) => failures.push(format!("{place}: {}", measured.words)),
                Err(diagnostic) => failures.push(format!("{place}: {diagnostic}")),
            }
        }
    }
    assert!(played >= 10, "only {played} scripts were found: are they still marked with {FENCE}?");
    assert!(failures.is_empty(), "{} of {played} scripts are wrong:\n{}", failures.len(), failures.join("\n"));
}

/// `every_word.txt` has every word of the language, so what it uses and the paper does not is missing there.
#[test]
fn the_paper_of_the_language_has_an_example_of_each_line() {
    let paper = text_of(&top().join("docs/scenarios.md"));
    let shown: BTreeSet<String> = examples(&paper).iter().flat_map(|example| first_words(&example.text)).collect();
    let every = first_words(&text_of(&top().join("tests/scenarios/script/every_word.txt")));
    // What one asks of a node is the protocol's own.
    let missing: Vec<&String> =
        every.iter().filter(|word| !shown.contains(*word) && !["send", "dial"].contains(&word.as_str())).collect();
    assert!(missing.is_empty(), "docs/scenarios.md has no example with: {missing:?}");
}

const REQUESTS: &str = "docs/requests.md";
const REQUESTS_HEAD: &str = "# What nodes can be asked

Behind `at` and a time, with the node that is asked: `at 4s read x at b`. In the page they stand in the panel *Requests*.
";

/// What a page offers to ask of nodes, as a table a protocol.
fn requests() -> String {
    let mut paper = REQUESTS_HEAD.to_owned();
    for card in protocol::cards().iter().filter(|card| !card.module.key.ends_with("-sockets")) {
        let lab = lab::open(&format!("protocol {}\nnodes a b c\n", card.module.protocol), Some("1"), false);
        let setup = lab.expect("a cluster of three").setup();
        paper += &format!("\n## {}\n\n| line | what it asks for |\n|---|---|\n", setup.protocol.title);
        for form in setup.requests {
            paper += &format!(
                "| `{}` | {}: {} |\n",
                form.line.replace('|', "\\|"),
                form.title,
                form.help.replace('|', "\\|")
            );
        }
    }
    paper
}

#[test]
fn the_paper_of_requests_has_what_the_page_offers() {
    let path = top().join(REQUESTS);
    if env::var_os("CONSENSUS_LAB_UPDATE").is_some() {
        fs::write(&path, requests()).expect("the paper can be written");
    }
    let update = "CONSENSUS_LAB_UPDATE=1 cargo test --features cli --test native papers::";
    assert!(text_of(&path) == requests(), "{REQUESTS} is older than the protocols. Run: {update}");
}

#[test]
fn links_between_the_papers_lead_somewhere() {
    let mut broken = Vec::new();
    for path in papers() {
        let text = text_of(&path);
        for (number, line) in (1..).zip(text.lines()) {
            for target in links(line) {
                let file = target.split('#').next().unwrap_or_default();
                let is_elsewhere = target.contains("://") || target.starts_with("mailto:") || file.is_empty();
                if !is_elsewhere && !path.parent().expect("a paper has a folder").join(file).exists() {
                    broken.push(format!("{}:{number}: {target}", path.display()));
                }
            }
        }
    }
    assert!(broken.is_empty(), "these links lead nowhere:\n{}", broken.join("\n"));
}

fn top() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR"))
}

fn text_of(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// The papers: those at the top, in `docs` and in the package.
fn papers() -> Vec<PathBuf> {
    let mut folders = vec![top().join("docs")];
    let mut papers = vec![top().join("pkg/README.md")];
    papers.extend(markdown_in(&top()));
    while let Some(folder) = folders.pop() {
        papers.extend(markdown_in(&folder));
        folders.extend(entries(&folder).into_iter().filter(|path| path.is_dir()));
    }
    papers.sort();
    papers
}

fn markdown_in(folder: &Path) -> Vec<PathBuf> {
    entries(folder).into_iter().filter(|path| path.extension().is_some_and(|ending| ending == "md")).collect()
}

fn entries(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    entries.map(|entry| entry.expect("the folder can be read").path()).collect()
}

fn examples(paper: &str) -> Vec<Example> {
    let mut examples = Vec::new();
    let mut lines = (1..).zip(paper.lines());
    while let Some((line, text)) = lines.next() {
        if text.trim() == FENCE {
            let script: Vec<&str> =
                lines.by_ref().map(|(_, text)| text).take_while(|text| text.trim() != "```").collect();
            examples.push(Example { line, text: script.join("\n") });
        }
    }
    examples
}

/// The words that say what each line of a script is: `nodes`, `expect`, and the action behind `at`.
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

/// Where the links of a line lead: `[text](target)`.
fn links(line: &str) -> Vec<&str> {
    line.split("](").skip(1).filter_map(|rest| rest.split(')').next()).collect()
}
