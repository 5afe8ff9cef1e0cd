//! A few sweep trials for every protocol and transport; `swarm --faults fixed` runs the full set.

use consensus_lab::protocol::MODULES;
use consensus_lab::scenario::{measure, read};
use consensus_lab_engine::scenario::{NetworkFault, Trial};

#[test]
#[ignore = "slow: plays many runs"]
fn every_protocol_converges_after_network_faults() {
    for (place, module) in MODULES.iter().enumerate() {
        for (turn, fault) in NetworkFault::ALL.into_iter().enumerate() {
            let trial = Trial { module, fault, seed: (place * NetworkFault::ALL.len() + turn) as u64 };
            let measured = trial.measure_with(consensus_lab::protocol::registry()).expect("the script runs");
            assert!(
                measured.is_as_declared,
                "{}\n{}",
                measured.message,
                trial.script_with(consensus_lab::protocol::registry()).unwrap_or_default()
            );
        }
    }
}

/// A trial must fail if the protocol does not recover.
#[test]
#[ignore = "slow: plays many runs"]
fn a_trial_fails_without_the_recovery_rule() {
    for (key, rule) in
        [("watercraft", "-redial"), ("raft", "-replicate"), ("itchain-sockets", "-redial"), ("pocket", "-offer_again")]
    {
        let module = MODULES.iter().find(|module| module.key == key).expect(key);
        let trial = Trial { module, fault: NetworkFault::AllCut, seed: 1 };
        let mut scenario = read(&trial.script_with(consensus_lab::protocol::registry()).expect(key)).expect("it reads");
        scenario.switch_rules(rule).expect("the rule exists");
        let measured = measure(&scenario, trial.seed).expect("the script runs");
        assert!(!measured.is_as_declared, "{key} does without {rule}");
    }
}

#[test]
#[ignore = "slow: plays many runs"]
fn the_seed_determines_the_trial() {
    let script = |seed| {
        Trial { module: &MODULES[0], fault: NetworkFault::LinkCut, seed }
            .script_with(consensus_lab::protocol::registry())
    };
    assert_eq!(script(3), script(3));
    assert_ne!(script(3), script(4));
}
