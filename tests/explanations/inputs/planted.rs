//! The plug-ins with planted bugs. `witnesses/RULE.txt` shows the bug that switching off `RULE` plants.

use consensus_lab::Registry;
use consensus_lab_engine::lab::checker::{Query, Search};

use super::random::{draw, seeds};
use super::{files_in, registry_of, root, text_of};
use crate::report::Check;
use crate::sample::{Sample, audit_all};

/// For each seed, this many bugs are searched for.
const SEARCHES_PER_SEED: u64 = 4;
/// The limits of one search.
const MOVES: u64 = 1_000;
const EVENTS: u64 = 200;

#[derive(Clone)]
struct Bug {
    rule: String,
    code: String,
    witness: String,
}

impl Bug {
    /// The handlers no longer read the switch, so no rule can prevent the failure.
    fn hard_coded(&self) -> Self {
        let switch = format!("rules.{}", self.rule);
        let code = self.code.replace(&format!("ctx.{switch}"), "false").replace(&switch, "false");
        assert_ne!(code, self.code, "the plug-in reads {switch}");
        Self { code, ..self.clone() }
    }

    /// The witness up to one of its later actions. A search from the very start would take seconds to find the bug.
    fn beginning(&self, seed: u64) -> String {
        let lines = || self.witness.lines();
        let is_setting = |line: &&str| !["at", "run", "expect", "verdict"].iter().any(|word| line.starts_with(word));
        let actions: Vec<&str> = lines().filter(|line| line.starts_with("at ")).collect();
        let counts: Vec<usize> = (actions.len().div_ceil(2)..actions.len()).collect();
        let kept = &actions[..*draw(&counts, !seed)];
        let end = kept[kept.len() - 1].split_whitespace().nth(1).expect("an action has a time");
        let script: Vec<&str> = lines().filter(is_setting).chain(kept.iter().copied()).collect();
        format!("{}\nrun {end}\n", script.join("\n"))
    }

    /// A failure from a short random search.
    fn search(&self, registry: &Registry, seed: u64) -> Option<String> {
        let query =
            Query { script: self.beginning(seed), moves: Some(MOVES), events: Some(EVENTS), ..Query::default() };
        let mut search = Search::with(registry, &query).ok()?;
        search.set_seed(seed);
        search.sample_only();
        while !search.advance() {}
        Some(search.known().found?.script)
    }
}

/// Each bug with its rule, and hard-coded.
fn bugs() -> Vec<(String, Bug)> {
    let folders = ["tests/data/planted", "tests/data/planted/published"];
    let plugins: Vec<String> =
        folders.iter().flat_map(|folder| files_in(&root().join(folder), "js")).map(|path| text_of(&path)).collect();
    let mut bugs = Vec::new();
    for path in files_in(&root().join("tests/data/explanations/witnesses"), "txt") {
        let rule = path.file_stem().expect("it has a name").display().to_string();
        let witness = text_of(&path);
        let protocol = witness.lines().find_map(|line| line.strip_prefix("protocol ")).expect("it names a protocol");
        let code = plugins.iter().find(|code| code.contains(&format!("name: '{}'", protocol.trim())));
        let code = code.expect("a plug-in has that name").clone();
        let bug = Bug { rule, code, witness };
        bugs.push((format!("planted {}, hard-coded", bug.rule), bug.hard_coded()));
        bugs.push((format!("planted {}, as a rule", bug.rule), bug));
    }
    bugs
}

#[test]
fn witnesses() {
    let bugs = bugs();
    let minimums = [
        (Check::Failure, bugs.len()),
        (Check::Fix, bugs.len() / 2),
        (Check::RowsSuffice, bugs.len() / 2),
        (Check::RowIsNeeded, 2 * bugs.len()),
        (Check::BothElections, 6),
        (Check::BothVotes, 2),
        (Check::StaleRead, 4),
    ];
    audit_all(&bugs, &minimums, |bug, report| {
        Sample::play(&registry_of(bug.code.as_bytes()), &bug.witness).audit(report);
    });
}

#[test]
fn random_searches() {
    let bugs = bugs();
    let mut inputs = Vec::new();
    for seed in seeds().flat_map(|seed| seed * SEARCHES_PER_SEED..(seed + 1) * SEARCHES_PER_SEED) {
        let (name, bug) = draw(&bugs, seed);
        inputs.push((format!("{name}, search {seed}"), (bug, seed)));
    }
    audit_all(&inputs, &[(Check::Failure, inputs.len() / 4)], |(bug, seed), report| {
        let registry = registry_of(bug.code.as_bytes());
        if let Some(script) = bug.search(&registry, *seed) {
            Sample::play(&registry, &script).audit(report);
        }
    });
}
