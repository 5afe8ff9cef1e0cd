//! A few trials of every protocol over every transport; `consensus-lab sweep` is the whole.

use consensus_lab::protocol::MODULES;
use consensus_lab::scenario::{Trial, Weather, measure, read};

#[test]
fn every_protocol_agrees_after_whatever_befell_its_network() {
    for (place, module) in MODULES.iter().enumerate() {
        for (turn, weather) in Weather::ALL.into_iter().enumerate() {
            let trial = Trial { module, weather, seed: (place * Weather::ALL.len() + turn) as u64 };
            let measured = trial.measure().expect("it plays");
            assert!(measured.is_as_declared, "{}\n{}", measured.words, trial.script().unwrap_or_default());
        }
    }
}

/// What a trial is for: it fails where a protocol does not come back.
#[test]
fn a_trial_fails_without_the_rule_that_mends_the_network() {
    for (key, rule) in
        [("watercraft", "-redial"), ("raft", "-replicate"), ("itchain-sockets", "-redial"), ("pocket", "-offer_again")]
    {
        let module = MODULES.iter().find(|module| module.key == key).expect(key);
        let trial = Trial { module, weather: Weather::AllCut, seed: 1 };
        let mut scenario = read(&trial.script().expect(key)).expect("it reads");
        scenario.switch_rules(rule).expect("there is such a rule");
        let measured = measure(&scenario, trial.seed).expect("it plays");
        assert!(!measured.is_as_declared, "{key} does without {rule}");
    }
}

#[test]
fn a_seed_gives_the_same_trial_and_another_one_another() {
    let script = |seed| Trial { module: &MODULES[0], weather: Weather::LinkCut, seed }.script();
    assert_eq!(script(3), script(3));
    assert_ne!(script(3), script(4));
}
