//! Compares the evaluation of expectations with a naive reference that inspects every frame in full.

use consensus_lab::node::{Answer, Event, Finding, NodeId};
use consensus_lab::protocol::watercraft::WaterCraft;
use consensus_lab::scenario::read;
use consensus_lab::view::{Describe, NodeView};
use consensus_lab_api::erased::Erased;
use consensus_lab_engine::lab::frame::properties;
use consensus_lab_engine::scenario::{
    Among, Amount, Claim, Expectation, Judge, Operator, When, Who, envelope_kind, play,
};
use consensus_lab_sim::network::Payload;
use consensus_lab_sim::timeline::{KeyKind, Timeline};
use consensus_lab_sim::world::{Machine, Status};

use crate::built_in::read_unchecked;
use expect_test::{Expect, expect};

use super::EVERY_WORD;

/// The script with every word, with these expectations instead of its own.
fn script_with(expectations: &[String]) -> String {
    let kept = EVERY_WORD.lines().filter(|line| !line.starts_with("expect") && !line.starts_with("verdict"));
    kept.map(str::to_owned)
        .chain(expectations.iter().map(|line| format!("expect {line}")))
        .collect::<Vec<_>>()
        .join("\n")
}

/// A line's action, without its time.
fn claims() -> Vec<String> {
    let mut claims = Vec::new();
    let all = ["everyone", "nobody", "some", "everyone awake", "nobody awake", "some awake"];
    for who in all.into_iter().chain(["b", "m", "c d", "a"]) {
        for cell in ["role {} is host", "host {} is b", "knows {} has c", "knows {} lacks d", "knows {} starts b c"] {
            claims.push(cell.replace("{}", who));
        }
    }
    claims.extend(["property one_host", "property full_tables"].map(str::to_owned));
    for amount in ["1", "at least 4", "at most 3"] {
        claims.push(format!("count WC_PING b -> c is {amount}"));
        claims.push(format!("count WC_PEERS any -> any is {amount}"));
        claims.push(format!("count note TakesForHost at d is {amount}"));
        claims.push(format!("count note Pings at any is {amount}"));
    }
    for answer in ["is nothing", "has told", "lacks refused:", "is refused"] {
        claims.push(format!("answer send hello everybody at b {answer}"));
    }
    claims
}

#[test]
fn evaluation_matches_the_naive_reference() {
    let times = [
        "",
        "at 0s",
        "at 1.005s",
        "at 2.6s",
        "at 9s",
        "at 20s",
        "by 300ms",
        "by 15s",
        "from 0s",
        "from 12s until 13s",
        "from 2.55s",
    ];
    let mut lines = Vec::new();
    for time in times {
        for claim in claims().into_iter().filter(|claim| !claim.starts_with("count") || !time.starts_with(['a', 'b'])) {
            lines.push(format!("{time} {claim}"));
            lines.push(format!("{time} not {claim}"));
        }
    }
    for part in lines.chunks(150) {
        let scenario = read_unchecked(&script_with(part)).expect("it reads");
        let played = play::<WaterCraft>(&scenario, 42).expect("the script runs");
        let frames = Frames::of(played.timeline);
        for (expectation, found) in scenario.expectations.iter().zip(&played.outcome.expectations) {
            let plain = if frames.is_met(expectation) { "holds" } else { "broken" };
            assert_eq!(found.status, plain, "{}: {}", found.text, found.words);
        }
    }
}

/// A full snapshot of one frame.
struct Written {
    at_ms: u64,
    /// The nodes that are up, each with whether it is unpaused and the values of all columns.
    nodes: Vec<(String, bool, Vec<Vec<String>>)>,
    /// Whether each property holds.
    properties: Vec<bool>,
    /// Kind, sender and receiver of the messages that were sent.
    sent: Vec<(&'static str, String, String)>,
    /// The kinds of notes, each with the node that emitted it.
    notes: Vec<(&'static str, String)>,
    /// A client's request and its target.
    asked: Option<(String, String)>,
    /// The responses to such requests.
    answers: Vec<((String, String), Answer)>,
}

/// All frames of a run.
struct Frames(Vec<Written>);

impl Frames {
    fn of(mut timeline: Timeline<WaterCraft>) -> Self {
        let last = timeline.branch().last();
        let write = |frame| {
            timeline.seek(frame);
            Written::of(&timeline)
        };
        Self((0..=last).map(write).collect())
    }

    fn is_met(&self, expected: &Expectation) -> bool {
        let last_at = |ms: u64| self.0.iter().rposition(|frame| frame.at_ms <= ms).unwrap_or(0);
        let is_true = |frame: usize| match &expected.claim {
            Claim::Answer { request, node, relation, values } => self
                .answer(frame, request, node)
                .is_some_and(|answer| is_answer(answer, *relation, values) != expected.is_negated),
            claim => self.0[frame].is_true(claim) != expected.is_negated,
        };
        if let Claim::Count { amount, .. } | Claim::Notes { amount, .. } = &expected.claim {
            let count = self.counted(expected);
            let is_true = match *amount {
                Amount::Exactly(number) => count == number,
                Amount::AtLeast(number) => count >= number,
                Amount::AtMost(number) => count <= number,
            };
            return is_true != expected.is_negated;
        }
        match expected.when {
            When::End => is_true(self.0.len() - 1),
            When::At(ms) => is_true(last_at(ms)),
            When::By(ms) => (1..=last_at(ms)).any(is_true),
            When::During(from_ms, until_ms) => (last_at(from_ms)..=last_at(until_ms.unwrap_or(u64::MAX))).all(is_true),
        }
    }

    /// The responses from the latest matching request up to a frame; `None` if there was no such request.
    fn answer(&self, frame: usize, request: &str, node: &str) -> Option<Option<&Answer>> {
        let is_it = |(other, at): &(String, String)| other == request && at == node;
        let asked = (0..=frame).rfind(|frame| self.0[*frame].asked.as_ref().is_some_and(is_it))?;
        let answers = self.0[asked..=frame].iter().flat_map(|frame| &frame.answers);
        Some(answers.rev().find(|(asked, _)| is_it(asked)).map(|(_, answer)| answer))
    }

    /// The messages or notes that an expectation refers to.
    fn counted(&self, expected: &Expectation) -> u64 {
        let (from_ms, until_ms) = match expected.when {
            When::During(from_ms, until_ms) => (from_ms, until_ms.unwrap_or(u64::MAX)),
            _ => (0, u64::MAX),
        };
        let is_end = |end: &Option<String>, name: &String| end.as_ref().is_none_or(|end| end == name);
        let frames = self.0.iter().filter(|frame| (from_ms..=until_ms).contains(&frame.at_ms));
        let meant = |frame: &Written| match &expected.claim {
            Claim::Count { kind, from, to, .. } => {
                let is_meant = |(sent, sender, receiver): &&(&str, String, String)| {
                    sent == kind && is_end(from, sender) && is_end(to, receiver)
                };
                frame.sent.iter().filter(is_meant).count()
            }
            Claim::Notes { kind, node, .. } => {
                frame.notes.iter().filter(|(note, me)| note == kind && is_end(node, me)).count()
            }
            _ => 0,
        };
        frames.map(meant).sum::<usize>() as u64
    }
}

/// Whether a response, or its absence, matches a claim.
fn is_answer(answer: Option<&Answer>, relation: Operator, values: &[String]) -> bool {
    let text = match answer {
        None => String::new(),
        Some(Answer::Done(result)) => result.clone(),
        Some(Answer::Failed(_) | Answer::Unknown(_)) if relation == Operator::Is && values == ["refused"] => {
            return true;
        }
        Some(Answer::Failed(why) | Answer::Unknown(why)) => format!("refused: {why}"),
    };
    let words: Vec<&str> = text.split(' ').filter(|word| !word.is_empty()).collect();
    match relation {
        Operator::Is => words == values,
        Operator::Has => values.iter().all(|value| words.contains(&value.as_str())),
        Operator::Lacks => !values.iter().any(|value| words.contains(&value.as_str())),
        Operator::Starts => words.iter().zip(values).all(|(word, value)| word == value) && words.len() >= values.len(),
        Operator::Above | Operator::Below => compares_as_number(&words, relation, values),
    }
}

/// Whether the cell is a single number that is greater, or less, than the claimed one.
fn compares_as_number(shown: &[impl AsRef<str>], relation: Operator, values: &[String]) -> bool {
    let [shown] = shown else { return false };
    let claimed: i64 = values[0].parse().expect("a number is claimed");
    shown
        .as_ref()
        .parse::<i64>()
        .is_ok_and(|shown| (shown > claimed) == (relation == Operator::Above) && shown != claimed)
}

impl Written {
    fn of(timeline: &Timeline<WaterCraft>) -> Self {
        let world = timeline.world();
        let node = |(me, machine): (NodeId, &Machine<WaterCraft>)| {
            let showing = NodeView {
                me,
                state: machine.state()?,
                disk: machine.disk(),
                roster: world.roster(),
                rules: world.rules(),
                params: world.params(),
            };
            let values = WaterCraft::DESCRIPTION.columns.iter().map(|column| (column.cell)(&showing).values);
            Some((world.roster().name(me).to_owned(), machine.status() != Status::Paused, values.collect()))
        };
        // Messages by their send frame: those in flight after it, and those that were lost immediately.
        let frame = timeline.position().frame as u64;
        let lost = timeline.step().into_iter().flat_map(|step| &step.lost).map(|(envelope, _)| envelope);
        let envelopes = world.network().envelopes().chain(lost).filter(|envelope| envelope.sent_frame == frame);
        let messages = envelopes.filter(|envelope| matches!(envelope.content, Payload::Message(_)));
        let name = |node| world.roster().name(node).to_owned();
        let sent =
            messages.map(|envelope| (envelope_kind::<WaterCraft>(envelope), name(envelope.from), name(envelope.to)));
        let step = timeline.step();
        let me = step.and_then(|step| step.node).map(name).unwrap_or_default();
        let asks = |request| (WaterCraft::DESCRIPTION.requests.write_request(request, world.roster()), me.clone());
        let asked = step.and_then(|step| match &step.event {
            Some(Event::Request(request)) => Some(asks(request)),
            _ => None,
        });
        let notes = step.into_iter().flat_map(|step| &step.notes);
        let replies = step.into_iter().flat_map(|step| &step.replies);
        Self {
            at_ms: world.now_ms(),
            notes: notes.map(|note| (WaterCraft::DESCRIPTION.notes.note_kind(note), me.clone())).collect(),
            asked,
            answers: replies.map(|(request, answer)| (asks(request), answer.clone())).collect(),
            nodes: world.machines().filter_map(node).collect(),
            properties: timeline.statuses().iter().map(|status| status.finding == Finding::Holds).collect(),
            sent: sent.collect(),
        }
    }

    fn is_true(&self, claim: &Claim) -> bool {
        let (column, who, relation, values) = match claim {
            Claim::Property(place) => return self.properties[*place],
            Claim::Cell { column, who, relation, values } => (*column, who, *relation, values),
            Claim::Count { .. } | Claim::Notes { .. } | Claim::Answer { .. } => return false,
        };
        let shows = |shown: &Vec<String>| match relation {
            Operator::Is => shown == values,
            Operator::Has => values.iter().all(|value| shown.contains(value)),
            Operator::Lacks => !values.iter().any(|value| shown.contains(value)),
            Operator::Starts => shown.starts_with(values),
            Operator::Above | Operator::Below => compares_as_number(shown, relation, values),
        };
        let is_for_the_awake =
            matches!(who, Who::Everyone(Among::Awake) | Who::Nobody(Among::Awake) | Who::Some(Among::Awake));
        let meant = self.nodes.iter().filter(|(_, is_awake, _)| *is_awake || !is_for_the_awake);
        let truths: Vec<(&str, bool)> = meant.map(|(name, _, cells)| (name.as_str(), shows(&cells[column]))).collect();
        match who {
            Who::Everyone(_) => !truths.is_empty() && truths.iter().all(|(_, is_true)| *is_true),
            Who::Nobody(_) => truths.iter().all(|(_, is_true)| !is_true),
            Who::Some(_) => truths.iter().any(|(_, is_true)| *is_true),
            Who::Nodes(names) => names.iter().all(|name| truths.contains(&(name.as_str(), true))),
        }
    }
}

/// The final outcome of an expectation, as text.
fn check(expectation: &str, expect: Expect) {
    let scenario = read_unchecked(&script_with(&[expectation.to_owned()])).expect("it reads");
    let outcome = play::<WaterCraft>(&scenario, 42).expect("the script runs").outcome;
    let found = &outcome.expectations[0];
    expect.assert_eq(&format!("{}: {}\n", found.status, found.words));
}

#[test]
fn an_outcome_reports_the_observed_value() {
    check(
        "at 1s role b is host",
        expect![[r#"
            holds: b shows “host” in Role.
        "#]],
    );
    check(
        "role everyone is host",
        expect![[r#"
            broken: c shows “member” in Role.
        "#]],
    );
    check(
        "role nobody is host",
        expect![[r#"
            broken: b shows “host” in Role.
        "#]],
    );
    check(
        "role m is host",
        expect![[r#"
            broken: m is not running.
        "#]],
    );
    check(
        "by 2s host b is z",
        expect![[r#"
            broken: Not met by 2s: in the end b shows “b” in Host.
        "#]],
    );
    check(
        "from 1s until 1.9s host b is b",
        expect![[r#"
            holds: True at every frame.
        "#]],
    );
    check(
        "from 1s host m is m",
        expect![[r#"
            broken: m is not running.
        "#]],
    );
    check(
        "count WC_PING b -> c is at most 3",
        expect![[r#"
            broken: 4 sent.
        "#]],
    );
    check(
        "count note Founds at any is 1",
        expect![[r#"
        broken: 2 noted.
    "#]],
    );
    check(
        "answer send hello everybody at b is refused",
        expect![[r#"
        broken: b answered “b told 2 peers.”.
    "#]],
    );
    check(
        "at 8s answer send hello everybody at b is nothing",
        expect![[r#"
        broken: b was never asked “send hello everybody”.
    "#]],
    );
    check(
        "count WC_PING b -> c is at least 3",
        expect![[r#"
            holds: 3 sent.
        "#]],
    );
    check(
        "at 2.6s property one_host",
        expect![[r#"
            holds: “One host” holds.
        "#]],
    );
    check(
        "property one_host",
        expect![[r#"
            holds: “One host” holds.
        "#]],
    );
}

#[test]
fn a_run_that_continues_past_its_end_is_undecided_again() {
    let lines = ["at 19s role b is host", "role b is host", "by 20s host b is z"].map(str::to_owned);
    let scenario = read_unchecked(&script_with(&lines)).expect("it reads");
    let history = play::<WaterCraft>(&scenario, 42).expect("the script runs").timeline;
    let mut judge = Judge::new(&scenario);
    let mut followed = history.clone();
    let middle = history.branch().last() / 2;
    for frame in 1..=middle {
        followed.seek(frame);
        judge.see(followed.here());
    }
    assert_eq!(judge.outcome().status, "open");
    judge.close(followed.here());
    assert_eq!(judge.outcome().status, "broken");
    followed.seek(middle + 1);
    judge.see(followed.here());
    assert_eq!(judge.outcome().status, "open");
}

/// The final status of each expectation of a script.
fn statuses(script: &str) -> Vec<&'static str> {
    let scenario = read(script).expect("it reads");
    let outcome = play::<Erased>(&scenario, 42).expect("the script runs").outcome;
    outcome.expectations.iter().map(|expected| expected.status).collect()
}

#[test]
fn the_last_millisecond_of_a_time_counts() {
    let script = "protocol watercraft\nnodes b c d\nat 4s force tick at b\nat 5s crash b\nrun 8s\n\
        expect from 3s until 4.999s role b is host\n\
        expect from 3s until 5s role b is host\n\
        expect from 3.99s until 4s count WC_PING b -> c is 1\n\
        expect from 3.99s until 3.999s count WC_PING b -> c is 0\n";
    assert_eq!(statuses(script), ["holds", "broken", "holds", "holds"]);
}

#[test]
fn a_duplicated_message_counts_as_sent_once() {
    let script = "protocol watercraft\nnodes b c d\nat 4s force tick at b\nat 4.001s duplicate WC_PING b -> c\nrun 8s\n\
        expect from 3.99s until 4.01s count WC_PING b -> c is 1\n";
    assert_eq!(statuses(script), ["holds"]);
}

#[test]
fn an_unchecked_property_meets_no_expectation() {
    // The host has no direct link to c.
    let script = "protocol watercraft\nnodes b c d e\nrules -redial\nat 3s cut b - c\nrun 60s\n\
        expect property one_host\nexpect not property one_host\nexpect at 2.9s property one_host\n";
    assert_eq!(statuses(script), ["broken", "broken", "holds"]);
}

/// The status of the property `progress` at these times.
fn progress(script: &str, at_ms: [u64; 3]) -> [&'static str; 3] {
    let scenario = read(script).expect("it reads");
    let mut timeline = play::<Erased>(&scenario, 1).expect("the script runs").timeline;
    at_ms.map(|at_ms| {
        timeline.seek(timeline.frame_at(at_ms));
        let all = properties(timeline.world(), timeline.statuses());
        all.iter().find(|one| one.id == "progress").expect("the property exists").status
    })
}

#[test]
fn lack_of_progress_is_reported_once_it_persists() {
    let raft = "protocol raft\nnodes a b c\nrules -check_quorum\nat 20s write x=1 to a\nat 60s network loss=100%\n\
                at 61s write y=1 to a\nat 61s write y=1 to b\nat 61s write y=1 to c\nrun 200s";
    assert_eq!(progress(raft, [20_001, 62_000, 200_000]), ["holds", "holds", "open"]);
    // Leader changes without a commit are not progress, and a failed transfer is no longer pending.
    let in_vain = "protocol raft\nnodes a b c\nnetwork latency=300ms\nparams heartbeat=50ms election=900ms \
                   no_leader=250ms\nat 61s write y=1 to a\nat 61s write y=1 to b\nat 61s write y=1 to c\nrun 200s";
    assert_eq!(progress(in_vain, [1_000, 100_000, 200_000]), ["holds", "open", "open"]);
    let failed =
        "protocol raft\nnodes a b c\nat 20s write x=1 to a\nat 40s pause a\nat 41s transfer to a at b\nrun 200s";
    assert_eq!(progress(failed, [41_000, 60_000, 200_000]), ["holds"; 3]);
    // Some entry is always pending here, but never the same one for long.
    let writes: String = (0..900).map(|at| format!("at {}ms write x={at} to a\n", 20_000 + at * 200)).collect();
    let busy = format!("protocol raft\nnodes a b c\nnetwork latency=300ms\n{writes}run 200s");
    assert_eq!(progress(&busy, [62_000, 120_000, 199_000]), ["holds"; 3]);
    let itchain = "protocol itchain\nnodes a b c d\nat 20s tx mint m 1 to b\nat 60s network loss=100%\n\
                   at 61s tx mint m 1 to b\nrun 600s";
    assert_eq!(progress(itchain, [20_001, 62_000, 600_000]), ["holds", "holds", "open"]);
}

#[test]
fn the_convergence_timeout_is_that_of_the_slowest_node() {
    // For 27 s the slow node still considers the crashed node its host.
    let script = "protocol watercraft\nnodes b c d\nat 1s param step=10s at d\nat 4s crash b\nrun 60s";
    let played = play::<WaterCraft>(&read(script).expect("it reads"), 1).expect("the script runs");
    let broken = |property: usize| {
        let keys = played.timeline.branch().keys().iter();
        keys.filter(|key| key.kind == KeyKind::Failure(property)).map(|key| key.at_ms).collect::<Vec<_>>()
    };
    assert_eq!((broken(0), broken(1)), (vec![], vec![]));
}
