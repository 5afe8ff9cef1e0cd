//! Exporting a run as a script and replaying it gives the same run.

use consensus_lab::protocol::pocket::Socketed;
use consensus_lab::protocol::watercraft::WaterCraft;
use consensus_lab::scenario::{Scenario, read};
use consensus_lab_engine::scenario::{Next, ScriptCursor, play, with_units, write_action, write_script};
use consensus_lab_sim::schedule::earliest;
use consensus_lab_sim::timeline::{Line, Timeline};
use proptest::prelude::*;
use proptest::sample::Index;

use super::EVERY_WORD;
use super::writer::actions;

fn scenario() -> Scenario {
    read(EVERY_WORD).expect("the script is valid")
}

/// The history of the script with every word.
fn history() -> Timeline<WaterCraft> {
    play::<WaterCraft>(&scenario(), 42).expect("the script plays").timeline
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    /// A user acts at arbitrary frames, including early ones; the final branch must replay from its script.
    #[test]
    fn a_run_with_manual_actions_replays_from_its_script(
        acts in prop::collection::vec((any::<Index>(), any::<[Index; 4]>(), any::<Index>()), 0..6),
    ) {
        let scenario = scenario();
        let mut timeline = history();
        for (frame, picks, which) in acts {
            timeline.seek(1 + frame.index(timeline.branch().last()));
            let world = timeline.world();
            // Actions that are impossible here are covered by another test.
            let mut actions = actions(world, &picks, 7);
            actions.retain(|action| world.check(action).is_ok());
            let line = with_units(world, &write_action(world, which.get(&actions)));
            let action = scenario.read_line(world, &line).unwrap();
            let now_ms = world.now_ms();
            if timeline.push(now_ms, action, Some(Line::by_hand(line.as_str()))).is_ok() {
                run_on(&scenario, &mut timeline, 150);
            }
        }
        timeline.seek(usize::MAX);
        let script = write_script(&scenario, 42, &timeline, &ScriptCursor::default());
        let read = read(&script);
        prop_assert!(read.is_ok(), "{:?}\n{}", read, script);
        let again = follow(&read.unwrap(), timeline.position().frame);
        prop_assert_eq!(&again.0, &follow_history(timeline), "{}", script);
        // Exporting is idempotent.
        prop_assert_eq!(write_script(&scenario_of(&script), 42, &again.1, &ScriptCursor::default()), script);
    }
}

fn scenario_of(script: &str) -> Scenario {
    read(script).expect("the script was already parsed")
}

/// Runs the given number of events and scheduled actions, skipping actions that have become impossible.
fn run_on(scenario: &Scenario, timeline: &mut Timeline<WaterCraft>, events_max: usize) {
    let mut plan = ScriptCursor::default();
    for _ in 0..events_max {
        match plan.next(scenario, timeline) {
            Ok(Next::PlannedAction { at_ms, action, line }) => timeline.push(at_ms, action, Some(line)).unwrap(),
            Ok(Next::Event(event)) => timeline.push(event.due_ms, event.action, None).unwrap(),
            Ok(Next::End) => return,
            Err(_) => plan.skip(),
        }
    }
}

/// Time and fingerprint of each frame.
type Trace = Vec<(u64, u64)>;

fn follow_history(mut timeline: Timeline<WaterCraft>) -> Trace {
    let last = timeline.branch().last();
    (0..=last)
        .map(|frame| {
            timeline.seek(frame);
            (timeline.world().now_ms(), timeline.world().fingerprint())
        })
        .collect()
}

/// Plays a script up to a frame.
fn follow(scenario: &Scenario, last: usize) -> (Trace, Timeline<WaterCraft>) {
    let mut timeline = Timeline::new(scenario.beginning::<WaterCraft>(42).unwrap());
    while timeline.position().frame < last {
        let frame = timeline.position().frame;
        run_on(scenario, &mut timeline, 1);
        assert!(timeline.position().frame > frame || earliest(timeline.world()).is_some(), "the run is idle");
        if timeline.position().frame == frame {
            break;
        }
    }
    (follow_history(timeline.clone()), timeline)
}

#[test]
fn the_script_of_a_run_over_sockets_names_them_and_their_rules() {
    type Over = Socketed<WaterCraft>;
    let head = "title A\nprotocol watercraft\n";
    let rest = "nodes b c\nrules none -keep_open +redial\nrun 2s\n";
    let scenario = read(&format!("{head}transport sockets\n{rest}")).expect("it reads");
    let timeline = play::<Over>(&scenario, 42).expect("the script runs").timeline;
    let script = write_script(&scenario, 42, &timeline, &ScriptCursor::default());
    assert!(script.contains("\ntransport  sockets\n"), "{script}");
    assert!(script.contains("\nrules      none +redial -keep_open\n"), "{script}");
    let again = read(&script).expect("it reads");
    assert_eq!(again.module, scenario.module);
    let again = play::<Over>(&again, 42).expect("the script runs").timeline;
    assert_eq!(again.world().fingerprint(), timeline.world().fingerprint());
    assert_eq!(again.branch().last(), timeline.branch().last());

    let direct = read(&format!("{head}transport direct\nnodes b c\nrun 2s\n")).expect("it reads");
    let script = write_script(
        &direct,
        42,
        &play::<WaterCraft>(&direct, 42).expect("the script runs").timeline,
        &ScriptCursor::default(),
    );
    assert!(!script.contains("transport"), "{script}");
}

#[test]
fn an_unmodified_run_exports_its_original_script() {
    let script = write_script(&scenario(), 42, &history(), &ScriptCursor::default());
    let again = read(&script).expect("it reads");
    let original = scenario();
    assert_eq!(again.verdict, original.verdict);
    assert_eq!(again.run_ms, original.run_ms);
    assert_eq!(follow_history(play::<WaterCraft>(&again, 42).unwrap().timeline), follow_history(history()), "{script}");
    assert_eq!(write_script(&again, 42, &history(), &ScriptCursor::default()), script);
}

#[test]
fn a_verdict_and_its_marks_are_exported_until_the_user_changes_the_run() {
    let script = "protocol watercraft\nnodes b c d\nrules -redial\nrun 2s\n\
                  expect broken by 1s host b is c   # never\nexpect host b is b\n\
                  verdict broken, fixed by redial, without take_over, compare_lists\n";
    let scenario = read(script).expect("it reads");
    let mut timeline = play::<WaterCraft>(&scenario, 42).expect("the script runs").timeline;
    let written = write_script(&scenario, 42, &timeline, &ScriptCursor::default());
    let ending = "expect     broken by 1s host b is c\nexpect     host b is b\n\
                  verdict    broken, fixed by redial without take_over compare_lists\n";
    assert!(written.ends_with(ending), "{written}");
    let again = read(&written).expect("it reads");
    assert_eq!(again.verdict, scenario.verdict);
    assert!(again.expectations[0].is_to_break && !again.expectations[1].is_to_break);

    let crash = scenario.read_line(timeline.world(), "crash c").expect("node c exists");
    let now_ms = timeline.world().now_ms();
    timeline.push(now_ms, crash, Some(Line::by_hand("crash c"))).expect("c runs");
    let written = write_script(&scenario, 42, &timeline, &ScriptCursor::default());
    assert!(written.ends_with("expect     by 1s host b is c\nexpect     host b is b\n"), "{written}");
    assert!(read(&written).is_ok(), "{written}");
}
