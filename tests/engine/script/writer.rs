//! The parser accepts everything that the writer produces: times, percentages, settings and actions of every protocol,
//! with arbitrary values.

use consensus_lab::node::{NodeId, ParamInfo, ParamSet, read_duration_ms, write_duration_ms};
use consensus_lab::scenario::{Scenario, read};
use consensus_lab_api::erased::Erased;
use consensus_lab_api::model::Presentation;
use consensus_lab_engine::scenario::{TIME_MS_MAX, play, read_line, write_action};
use consensus_lab_sim::network::{MessageKind, Options, Trap, Treatment, read_percent, write_percent};
use consensus_lab_sim::world::{Action, Chaos, CrashCause, World};
use proptest::prelude::*;
use proptest::sample::Index;

/// Candidate values for a request's arguments or a setting, in addition to node names.
const VALUES: [&str; 16] = [
    "0",
    "1",
    "7",
    "4096",
    "4294967295",
    "18446744073709551615",
    "100%",
    "0.0001%",
    "default",
    "any",
    "a=b",
    "höhe",
    "x y",
    "seal",
    "vote",
    "on",
];

/// An arbitrary number, biased towards small values and the limits of integer types.
pub fn number() -> impl Strategy<Value = u64> {
    let edges = [0, 1, 9, 999, 1_000, 59_999, 600_000, 600_001, 1_000_000, u32::MAX.into(), TIME_MS_MAX, u64::MAX];
    prop_oneof![prop::sample::select(edges.to_vec()), 0..100_000_u64, 0..=TIME_MS_MAX, any::<u64>()]
}

/// Every parameter of a rule set, each with the first of these values that it accepts.
fn settings(
    params: Vec<ParamInfo>,
    accepts: impl Fn(&str, &str) -> bool,
    number: u64,
    picks: &[Index; 4],
) -> Vec<(String, String)> {
    let setting = |info: ParamInfo| {
        let small = (number % 1_000).to_string();
        let mut values = vec![write_duration_ms(number), number.to_string(), small, write_duration_ms(number % 60_000)];
        values.push(write_percent((number % 1_000_001) as u32));
        values.extend(VALUES.map(str::to_owned));
        if !info.choices.is_empty() {
            values.insert(0, picks[0].get(info.choices).to_string());
        }
        let taken = values.into_iter().find(|value| accepts(info.id, value));
        (info.id.to_owned(), taken.unwrap_or(info.value))
    };
    params.into_iter().map(setting).collect()
}

/// A fault profile with arbitrary settings.
fn chaos<P: Presentation>(picks: &[Index; 4], number: u64) -> Action<P> {
    let mut chaos = if picks[0].index(3) == 0 { Chaos::default() } else { Chaos::quiet() };
    let words = Chaos::words();
    for pick in picks {
        let word = words[pick.index(words.len())];
        let values = [
            number.to_string(),
            write_duration_ms(number),
            format!("{}%", number % 101),
            // A percentage with a lower bound uses this value.
            format!("{}%", number % 51),
            "1".to_owned(),
            "1s".to_owned(),
        ];
        assert!(values.iter().any(|value| chaos.set(word, value).is_ok()), "{word} takes one of {values:?}");
    }
    Action::Chaos { chaos: Box::new(chaos), seed: number, for_ms: number }
}

/// Every request form, with its arguments filled in.
fn requests<P: Presentation>(world: &World<P>, picks: &[Index; 4], number: u64) -> Vec<P::Request> {
    let names: Vec<&str> = world.roster().ids().map(|node| world.roster().name(node)).collect();
    let fill = |line: &str, shift: usize| {
        let mut filled = String::new();
        for (place, part) in line.split(['{', '}']).enumerate() {
            let words = match (place % 2, part) {
                (0, _) => part.to_owned(),
                (_, "node") => (*picks[place % 4].get(&names)).to_owned(),
                _ if shift == 0 => number.to_string(),
                _ => VALUES[(picks[place % 4].index(VALUES.len()) + shift) % VALUES.len()].to_owned(),
            };
            filled.push_str(&words);
        }
        filled
    };
    let lines = P::info(world.rules()).requests.iter().flat_map(|form| {
        let filled = (0..6).map(|shift| fill(form.line.trim_end_matches(" to {at}"), shift));
        filled.chain([form.example.to_owned()]).collect::<Vec<_>>()
    });
    let read = |line: String| {
        P::read_request(world.rules(), &line.split_whitespace().collect::<Vec<_>>(), world.roster()).ok()
    };
    lines.filter_map(read).collect()
}

/// One action of each kind; `picks` selects nodes, messages and timers, and `number` is used for every number.
pub fn actions<P: Presentation>(world: &World<P>, picks: &[Index; 4], number: u64) -> Vec<Action<P>> {
    let ids: Vec<NodeId> = world.roster().ids().collect();
    let (node, other) = (*picks[0].get(&ids), *picks[1].get(&ids));
    let small = u32::try_from(number).unwrap_or(u32::MAX);
    let mut actions = vec![
        Action::Pause { node },
        Action::Resume { node },
        Action::Crash { node, cause: CrashCause::Ordered },
        Action::Restart { node },
        Action::Wipe { node },
        Action::Leave { node },
        Action::Merge,
        Action::Partition { groups: ids.chunks(1 + picks[2].index(ids.len())).map(<[NodeId]>::to_vec).collect() },
        Action::Switch { rule: picks[2].index(P::rule_count(world.rules())), on: picks[3].index(2) == 0 },
        Action::Crash { node, cause: CrashCause::LosingWrites(small) },
        Action::Crash { node, cause: CrashCause::LosingFlushes(1 + picks[3].index(16) as u32) },
        Action::Crash { node, cause: CrashCause::Tearing },
        Action::CrashAfter { node, envelopes: small },
        Action::Corrupt { node, nth: small },
        Action::Flush { node },
        Action::Spare { node },
        Action::Disk { node: Some(node), latency_ms: Some(number) },
        Action::Disk { node: None, latency_ms: Some(number) },
        Action::Disk { node: Some(node), latency_ms: None },
        Action::Disk { node: None, latency_ms: None },
        Action::Clock { node, speed: small },
        Action::Clock { node, speed: (100_000 + picks[3].index(9_900_001)) as u32 },
        Action::ParamAt { node, setting: None },
        Action::Calm,
        chaos(picks, number),
        Action::Start { node, contact: None, is_truncated: true },
    ];
    actions.extend(requests(world, picks, number).into_iter().map(|request| Action::Request { node, request }));
    let accepts = |id: &str, value: &str| P::set_param(&mut world.params().clone(), id, value).is_ok();
    let params = settings(P::param_infos(world.params()), accepts, number, picks);
    actions.extend(params.iter().map(|(id, value)| Action::Param { id: id.clone(), value: value.clone() }));
    actions.extend(params.into_iter().map(|setting| Action::ParamAt { node, setting: Some(setting) }));
    let options =
        settings(Options::default().infos(), |id, value| Options::default().set(id, value).is_ok(), number, picks);
    actions.extend(options.iter().map(|(id, value)| Action::Network { id: id.clone(), value: value.clone() }));
    let envelopes: Vec<_> = world.network().envelopes().map(|envelope| envelope.id).collect();
    if !envelopes.is_empty() {
        let envelope = *picks[2].get(&envelopes);
        actions.extend([
            Action::Deliver { envelope },
            Action::Drop { envelope },
            Action::Duplicate { envelope },
            Action::Delay { envelope, by_ms: number },
        ]);
    }
    let timers: Vec<_> = world.machine(node).unwrap().timers().map(|(timer, _)| timer).collect();
    if !timers.is_empty() {
        let timer = picks[2].get(&timers).clone();
        actions.extend([
            Action::Fire { node, timer: timer.clone() },
            Action::Hold { node, timer: timer.clone() },
            Action::Release { node, timer },
        ]);
    }
    let kinds: Vec<&'static str> =
        P::info(world.rules()).kinds.iter().copied().chain(["dial", "accept", "refuse", "close"]).collect();
    let kind = MessageKind { word: kinds[picks[3].index(kinds.len())], of: P::kind };
    let link = [(None, None), (Some(node), None), (None, Some(other)), (Some(node), Some(other))][picks[2].index(4)];
    for (what, nth) in [
        (Treatment::Drop, None),
        (Treatment::Duplicate, Some(1)),
        (Treatment::Duplicate, Some(small)),
        (Treatment::Delay { by_ms: number }, Some(3)),
    ] {
        actions.push(Action::Trap { trap: Trap { what, kind, from: link.0, to: link.1, nth } });
    }
    actions.push(Action::Untrap { kind, link });
    if node != other {
        let rest = || ids.iter().filter(|id| **id != node).flat_map(|id| [(node, *id), (*id, node)]);
        actions.extend([
            Action::Start { node, contact: Some(other), is_truncated: picks[3].index(2) == 0 },
            Action::Link { links: vec![(node, other)], settings: options.clone() },
            Action::Link { links: vec![(node, other), (other, node)], settings: Vec::new() },
            Action::Link { links: rest().collect(), settings: options },
            Action::Cut { links: vec![(node, other)] },
            Action::Heal { links: vec![(other, node), (node, other)] },
            Action::Cut { links: vec![(node, other), (other, node), (node, other)] },
            Action::Heal { links: rest().collect() },
        ]);
    }
    actions
}

/// Writes every action that is possible at a frame of a protocol's default run, and parses it again.
fn write_and_read(scenario: &Scenario, frame: Index, picks: &[Index; 4], number: u64) -> Result<(), TestCaseError> {
    let mut timeline = play::<Erased>(scenario, 42).expect("the script plays").timeline;
    timeline.seek(1 + frame.index(timeline.branch().last()));
    let world = timeline.world();
    for action in actions(world, picks, number) {
        let line = write_action(world, &action);
        let read = read_line(world, &line);
        // Only the actions that are possible now must round-trip.
        if world.check(&action).is_ok() {
            prop_assert_eq!(read, Ok(action), "{}", line);
        } else if let Ok(read) = read {
            prop_assert_eq!(read, action, "{}", line);
        }
    }
    let spawn = read_line(world, "spawn z through b").or_else(|_| read_line(world, "spawn z")).expect("z is new");
    prop_assert!(read_line(world, &write_action(world, &spawn)) == Ok(spawn));
    Ok(())
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 12, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn actions_round_trip(frame in any::<Index>(), picks in any::<[Index; 4]>(), number in number()) {
        for summary in crate::built_in::summaries() {
            let scenario = read(&summary.script()).expect("the default script is valid");
write_and_read(&scenario, frame, &picks, number)?;
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 2_000, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn times_and_percentages_round_trip(number in number()) {
        let time_ms = number.min(TIME_MS_MAX);
        prop_assert_eq!(read_duration_ms(&write_duration_ms(time_ms)), Some(time_ms));
        let scenario = format!("protocol {}\nnodes b\nat {} crash b", crate::built_in::keys()[0], write_duration_ms(time_ms));
        prop_assert!(read(&scenario).is_ok(), "{}", scenario);
        let share = u32::try_from(number % 10_000_001).unwrap();
        prop_assert_eq!(read_percent(&write_percent(share), 10_000_000), Some(share));
    }
}
