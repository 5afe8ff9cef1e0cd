//! Scripts in files: the shipped scenarios and counterexamples, and one more folder.

use std::path::PathBuf;
use std::{env, fs};

use super::{files_in, name_of, registry_of, root, text_of};
use crate::report::Check;
use crate::runs::scripts;
use crate::sample::{Sample, audit_all};
use crate::shipped::registry;

/// Names a folder of failing scripts to audit in place of `cases`. `NAME.wasm` is the plug-in of `NAME.txt`.
const FOLDER_VARIABLE: &str = "CONSENSUS_LAB_AUDIT_FOLDER";

/// The scenarios have statements of every kind. These minimums leave room for the generators to choose differently.
const SCENARIO_MINIMUMS: &[(Check, usize)] = &[
    (Check::Failure, 250),
    (Check::Step, 1_500),
    (Check::Order, 1_500),
    (Check::Merge, 150),
    (Check::Span, 1_300),
    (Check::EarlierAssertion, 1),
    (Check::Deadline, 100),
    (Check::SentEarlier, 5),
    (Check::Lost, 30),
    (Check::Ends, 25),
    (Check::Repeats, 15),
    (Check::NeverArrive, 4),
    (Check::Awaited, 60),
    (Check::Warning, 2),
    (Check::Instead, 140),
    (Check::TurningPoint, 140),
    (Check::Highlight, 160),
    (Check::Belief, 1_200),
    (Check::Needs, 110),
    (Check::Fix, 200),
    (Check::BothSides, 20),
    (Check::BothElections, 6),
    (Check::BothVotes, 2),
    (Check::StaleRead, 3),
    (Check::Wording, 1_800),
    (Check::Caption, 3_500),
    (Check::CaptionFact, 30_000),
    (Check::CaptionPhrase, 10_000),
    (Check::CaptionOrder, 4_500),
    (Check::CaptionMerge, 2_000),
    (Check::CaptionRepair, 700),
    (Check::CaptionCount, 110),
    (Check::CaptionCause, 4_500),
    (Check::CaptionLost, 200),
    (Check::CaptionSummary, 400),
    (Check::CaptionCells, 3),
    (Check::CaptionWording, 18_000),
    (Check::Placeholders, 5_000),
];

#[test]
#[ignore = "slow: plays many runs"]
fn scenarios() {
    audit_all(&scripts(), SCENARIO_MINIMUMS, |script, report| Sample::play(registry(), script).audit(report));
}

#[test]
#[ignore = "slow: plays many runs"]
fn counterexamples() {
    let files = files_in(&root().join("docs/counterexamples"), "txt");
    let inputs: Vec<_> = files.iter().map(|path| (name_of(path), text_of(path))).collect();
    let minimums = [(Check::Failure, 100), (Check::Fix, 100), (Check::Needs, 50), (Check::Caption, 900)];
    audit_all(&inputs, &minimums, |script, report| Sample::play(registry(), script).audit(report));
}

/// `cases` has runs of which a text was once false. tests/go passes the failures that it has found.
#[test]
fn folder() {
    let given = env::var_os(FOLDER_VARIABLE).map(PathBuf::from);
    let files = files_in(given.as_ref().unwrap_or(&root().join("tests/data/explanations/cases")), "txt");
    assert!(!files.is_empty(), "the folder has no script");
    let failures = if given.is_some() { files.len() } else { 2 };
    let inputs: Vec<_> = files.into_iter().map(|path| (name_of(&path), path)).collect();
    audit_all(&inputs, &[(Check::Failure, failures), (Check::Caption, inputs.len())], |path, report| {
        let plugin = fs::read(path.with_extension("wasm")).ok().map(|code| registry_of(&code));
        let mut sample = Sample::play(plugin.as_ref().unwrap_or(registry()), &text_of(path));
        sample.audit(report);
        if plugin.is_none() {
            // A reader can compare any two tables.
            let tables = sample.lab.tables();
            for (index, since) in tables.iter().enumerate() {
                for until in &tables[index..] {
                    sample.audit_caption(*since, *until, report);
                }
            }
        }
    });
    println!("Audited {} scripts.", inputs.len());
}
