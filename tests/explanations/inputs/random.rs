//! Random failures of every shipped protocol, each with one rule off. `tests/data/swarm/rules.tsv` says which faults or
//! which scenario make each rule matter; the seeds here are others.

use std::env;
use std::ops::Range;

use consensus_lab_engine::lab::swarm::{self, Profile, Swarm};
use consensus_lab_sim::network::SimRng;

use super::{root, text_of};
use crate::report::{Check, Report};
use crate::sample::{Sample, audit_all, is_full};
use crate::shipped::registry;

/// Other seeds to audit, such as `100..120`.
const SEEDS_VARIABLE: &str = "CONSENSUS_LAB_AUDIT_SEEDS";
const SEEDS: Range<u64> = 0..1;
const FULL_SEEDS: Range<u64> = 0..10;
/// Most random runs hold, so each seed has several attempts.
const ATTEMPTS: u64 = 12;
/// Shrinking plays a run hundreds of times, so longer runs are audited only as they are.
const SHRUNK_EVENTS_MAX: u64 = 500;
const FULL_SHRUNK_EVENTS_MAX: u64 = 2_000;
/// One seed in this many runs the faults over sockets.
const SOCKETS_PERIOD: u64 = 5;

const PROTOCOLS: [&str; 7] = ["raft", "watercraft", "itchain", "pocket", "paxos", "2pc", "vr"];

pub fn seeds() -> Range<u64> {
    let Ok(given) = env::var(SEEDS_VARIABLE) else { return if is_full() { FULL_SEEDS } else { SEEDS } };
    let range = given.split_once("..").and_then(|(from, to)| Some(from.parse().ok()?..to.parse().ok()?));
    range.filter(|range| !range.is_empty()).unwrap_or_else(|| panic!("{SEEDS_VARIABLE} must be like 100..120"))
}

pub fn draw<T>(items: &[T], seed: u64) -> &T {
    &items[SimRng::new(seed).between(0, items.len() as u64 - 1) as usize]
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Source {
    /// Random requests and faults.
    Faults,
    /// A scenario with jitter and a few faults.
    Variation,
    /// A short search of the checker.
    Search,
}

/// A rule, and the profile or scenario in which it is needed.
struct Row {
    rule: String,
    place: String,
}

struct Case {
    protocol: &'static str,
    source: Source,
    seed: u64,
    rows: Vec<Row>,
}

fn profile(name: &str) -> Option<Profile> {
    Profile::ALL.into_iter().find(|profile| profile.name == name)
}

fn rows(protocol: &str, source: Source) -> Vec<Row> {
    let mut rows = Vec::new();
    for line in include_str!("../../data/swarm/rules.tsv").lines() {
        let [own, rule, place, _, expected] = line.split('\t').collect::<Vec<_>>()[..] else { panic!("{line}") };
        let fits = match source {
            // Such a run fills the history.
            _ if expected == "the run ends" => false,
            // The hundreds of requests of a busy run take seconds.
            Source::Faults if place == Profile::BUSY.name => seeds() != SEEDS,
            Source::Faults => profile(place).is_some(),
            Source::Variation => profile(place).is_none(),
            // The search finds only violations of invariants.
            Source::Search => expected.starts_with("from 0s property"),
        };
        if own == protocol && fits {
            rows.push(Row { rule: rule.to_owned(), place: place.to_owned() });
        }
    }
    rows
}

impl Case {
    fn script(&self, seed: u64) -> Option<String> {
        let Row { rule, place } = draw(&self.rows, seed);
        let rules = format!("-{rule}");
        let swarm = |key: &str, profile| {
            let module = registry().modules().find(|module| module.key == key)?;
            let mut swarm = Swarm::new(registry(), module, profile).expect("it is registered");
            swarm.rules.clone_from(&rules);
            Some(swarm)
        };
        match self.source {
            Source::Faults => {
                let is_over_sockets = self.seed % SOCKETS_PERIOD == SOCKETS_PERIOD - 1;
                let key = format!("{}{}", self.protocol, if is_over_sockets { "-sockets" } else { "" });
                Some(swarm(&key, profile(place)?).or_else(|| swarm(self.protocol, profile(place)?))?.script(seed))
            }
            Source::Variation => {
                let scenario = text_of(&root().join(format!("tests/scenarios/{}/{place}.txt", self.protocol)));
                Some(swarm::vary(registry(), &scenario, &rules, seed).expect("the scenario is valid"))
            }
            Source::Search => swarm(self.protocol, Profile::MIXED)?.searched_script(registry(), seed),
        }
    }

    /// Audits the first attempt that fails, as it is and shrunk.
    fn audit(&self, report: &mut Report) {
        let attempts = if self.source == Source::Search { ATTEMPTS / 4 } else { ATTEMPTS };
        let events_max = if is_full() { FULL_SHRUNK_EVENTS_MAX } else { SHRUNK_EVENTS_MAX };
        for script in (0..attempts).filter_map(|attempt| self.script(self.seed * ATTEMPTS + attempt)) {
            let played = swarm::run(registry(), &script).expect("a generated script is valid");
            if played.violation.is_some() {
                Sample::play(registry(), &script).audit_sample(report);
                if self.source != Source::Search && played.events <= events_max {
                    Sample::play(registry(), &swarm::shrink(registry(), &script)).audit_sample(report);
                }
                return;
            }
        }
    }
}

fn audit(source: Source) {
    let mut cases = Vec::new();
    for seed in seeds() {
        for protocol in PROTOCOLS {
            let case = Case { protocol, source, seed, rows: rows(protocol, source) };
            if !case.rows.is_empty() {
                cases.push((format!("random {source:?} of {protocol}, seed {seed}."), case));
            }
        }
    }
    audit_all(&cases, &[(Check::Failure, cases.len() / 2), (Check::Caption, cases.len())], Case::audit);
}

#[test]
fn faults() {
    audit(Source::Faults);
}

#[test]
fn variations() {
    audit(Source::Variation);
}

#[test]
fn searches() {
    audit(Source::Search);
}
