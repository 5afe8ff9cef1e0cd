//! Every kind of fault against every protocol: the run is reproducible from its script and from its history.

use consensus_lab::protocol;
use consensus_lab::scenario::{Scenario, read};
use consensus_lab_api::erased::Erased;
use consensus_lab_engine::scenario::{ScriptCursor, play, write_script};
use consensus_lab_sim::timeline::Timeline;
use consensus_lab_sim::world::{Action, Chaos};

const SEEDS: u64 = 3;

/// The lines that choose a protocol and its transport.
fn head(summary: &consensus_lab_api::module::ProtocolSummary) -> String {
    let transport = match summary.module.transport {
        protocol::Transport::Direct => String::new(),
        other => format!("transport {}\n", other.word()),
    };
    format!("protocol {}\n{transport}", summary.module.protocol)
}

/// Faults of every kind, for ten seconds.
fn script(summary: &consensus_lab_api::module::ProtocolSummary, seed: u64) -> String {
    let all = Chaos::words().into_iter().filter(|word| !["every", "aim", "down", "by", "buggify"].contains(word));
    let weights: Vec<String> = all.map(|word| format!("{word}=2")).collect();
    format!(
        "{}nodes a b c d\nseed {seed}\nat 3s disk latency=15ms\n\
         at 3s chaos seed={seed} {} every=300ms buggify=25% for 8s\nrun 15s\n",
        head(summary),
        weights.join(" ")
    )
}

fn assert_replays(scenario: &Scenario) {
    let name = format!("{}, seed {:?}", scenario.module.key, scenario.seed);
    let seed = scenario.seed.expect("the script has one");
    let timeline = play::<Erased>(scenario, seed).unwrap_or_else(|error| panic!("{name}: {error}")).timeline;
    let prints = prints(&timeline);
    let kinds = kinds(&timeline);
    assert!(kinds.len() > 12, "{name}: {kinds:?}");
    // The exported script has the single line that injects the faults, and replays identically.
    let script = write_script(scenario, seed, &timeline, &ScriptCursor::default());
    assert_eq!(script.matches("chaos").count(), 1, "{script}");
    let again = play::<Erased>(&read(&script).expect("it reads"), seed).expect("the script runs").timeline;
    assert!(prints_of(&again) == prints, "{name}: another run");
}

/// The fingerprints of all frames as replayed from the history. The last must match the run's final state.
fn prints(timeline: &Timeline<Erased>) -> Vec<(u64, u64)> {
    let prints = prints_of(timeline);
    let end = (timeline.world().now_ms(), timeline.world().fingerprint());
    assert_eq!(prints.last(), Some(&end));
    prints
}

fn prints_of(timeline: &Timeline<Erased>) -> Vec<(u64, u64)> {
    let mut cursor = timeline.clone();
    let frames = 0..=timeline.branch().last();
    let print = |frame| {
        cursor.seek(frame);
        (cursor.world().now_ms(), cursor.world().fingerprint())
    };
    frames.map(print).collect()
}

/// The kinds of faults that occurred.
fn kinds(timeline: &Timeline<Erased>) -> Vec<String> {
    let mut cursor = timeline.clone();
    let mut kinds = Vec::new();
    for frame in 1..=timeline.branch().last() {
        if !matches!(timeline.entry(frame).map(|entry| &entry.action), Some(Action::InjectNext)) {
            continue;
        }
        cursor.seek(frame);
        let kind = cursor.step().map(|step| format!("{:?}", step.action)).unwrap_or_default();
        let kind = kind.split([' ', '{']).next().unwrap_or_default().to_owned();
        if !kinds.contains(&kind) {
            kinds.push(kind);
        }
    }
    kinds
}

#[test]
fn a_run_with_every_kind_of_fault_replays_from_its_script_for_every_protocol() {
    for summary in crate::built_in::summaries() {
        for seed in 1..=SEEDS {
            let scenario =
                read(&script(&summary, seed)).unwrap_or_else(|error| panic!("{}: {error}", summary.module.key));
            assert_replays(&scenario);
        }
    }
}

/// The nodes and messages in each frame of a fault-free run with the given buggify probability.
fn calm_run(summary: &consensus_lab_api::module::ProtocolSummary, share: &str) -> Vec<u64> {
    let asks = match summary.module.protocol {
        "raft" => "write x=1 to a",
        "watercraft" => "set x 1 at a",
        "itchain" => "tx mint m 1 to a",
        _ => "broadcast news at a",
    };
    let asks: String = (20..40).map(|at| format!("at {at}s {asks}\n").repeat(4)).collect();
    let script = format!(
        "{}nodes a b c d\nseed 1\nat 1s chaos seed=3 crash=0 buggify={share} for 50s\n{asks}run 60s\n",
        head(summary)
    );
    let scenario = read(&script).expect("it reads");
    let properties = &scenario.info().expect("the protocol exists").properties;
    let timeline = play::<Erased>(&scenario, 1).expect("the script runs").timeline;
    let broken = timeline.statuses().iter().zip(properties).find(|(status, _)| status.is_broken);
    assert!(broken.is_none(), "{}, {share}: {}", summary.module.key, broken.map_or("", |(_, property)| property.id));
    let mut cursor = timeline.clone();
    let print = |frame| {
        cursor.seek(frame);
        cursor.world().conduct_fingerprint()
    };
    (0..=timeline.branch().last()).map(print).collect()
}

#[test]
fn buggify_branches_are_taken_on_request_and_violate_nothing() {
    for summary in crate::built_in::summaries() {
        let [usual, rare] = ["0%", "50%"].map(|share| calm_run(&summary, share));
        assert!(usual != rare, "{}: no buggify branch was taken", summary.module.key);
    }
}

#[test]
fn buggify_alone_leaves_the_default_faults_unchanged() {
    let written = |words: &str| {
        let scenario = read(&format!("protocol raft\nnodes a b c\nseed 1\nat 1s chaos seed=3 {words}for 50s\nrun 60s"))
            .expect("it reads");
        kinds(&play::<Erased>(&scenario, 1).expect("the script runs").timeline)
    };
    assert!(written("").len() > 3);
    assert_eq!(written("buggify=25% ").len(), written("").len());
}
