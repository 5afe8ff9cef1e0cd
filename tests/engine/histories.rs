//! The generated histories in `tests/data/histories` get the verdicts that they have by construction.

use std::fs;
use std::path::Path;

use consensus_lab_history::{Judgement, judge_text};

fn fixture(name: &str) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/histories").join(name);
    fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Each history's file name and expected verdict.
fn verdicts() -> Vec<(String, Judgement)> {
    let parse = |row: &str| {
        let (file, line) = row.split_once(',').expect("a row has two columns");
        let verdict = match line {
            "none" => Judgement::Linearizable,
            line => Judgement::Broken(line.parse().expect("a line number")),
        };
        (file.to_owned(), verdict)
    };
    fixture("verdicts.csv").lines().skip(1).map(parse).collect()
}

/// The checker bounds its work, and gives no verdict beyond that. The benchmark `histories` measures the time.
#[test]
fn each_history_gets_its_verdict() {
    let verdicts = verdicts();
    for (file, expected) in &verdicts {
        let text = fixture(file);
        let (verdict, _) = judge_text(&text).unwrap_or_else(|error| panic!("{file}: {error}"));
        assert_eq!(&verdict, expected, "{file}");
    }
    let linearizable = verdicts.iter().filter(|(_, verdict)| *verdict == Judgement::Linearizable).count();
    assert_eq!((linearizable, verdicts.len() - linearizable), (5, 4));
}

#[test]
fn one_changed_response_is_reported_at_its_line() {
    let mut lines: Vec<String> = fixture("store-concurrent.txt").lines().map(str::to_owned).collect();
    let at = lines.iter().rposition(|line| line.contains(":type :ok, :f :get")).expect("the history has a get");
    let (before, _) = lines[at].split_once(":value").expect("a response has a value");
    lines[at] = format!("{before}:value \"never written\"}}");
    assert_eq!(judge_text(&lines.join("\n")).map(|(verdict, _)| verdict), Ok(Judgement::Broken(at + 1)));
}
