//! Histories whose judgement is plain to see, and thousands that a slower judge of all orders judges too.

use super::*;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};

type Op = Operation<CasRegister>;

/// Whether any order explains a history: all of them are tried.
fn has_order(operations: &[Op], left: &[usize], stored: Option<i64>) -> bool {
    let must_return = |number: &&usize| operations[**number].returned.is_some();
    let first_return =
        left.iter().filter_map(|number| operations[*number].returned.as_ref().map(|(_, place)| *place)).min();
    if left.iter().find(must_return).is_none() {
        return true;
    }
    left.iter().any(|&number| {
        let operation = &operations[number];
        // What returned before this one was called comes first.
        if first_return.is_some_and(|place| place < operation.called) {
            return false;
        }
        let answered = operation.returned.as_ref().map(|(answered, _)| answered);
        let rest: Vec<usize> = left.iter().copied().filter(|other| *other != number).collect();
        CasRegister::step(&stored, &operation.asked, answered)
            .is_some_and(|stored| has_order(operations, &rest, stored))
    })
}

fn brute_force(operations: &[Op]) -> bool {
    has_order(operations, &(0..operations.len()).collect::<Vec<_>>(), None)
}

/// A history of a register that works: each operation takes effect at a moment between its call and its return. Of some
/// nobody learns the outcome, and a few of those have no effect.
fn good_history() -> impl Strategy<Value = Vec<Op>> {
    let asked = prop_oneof![
        2 => Just(Invocation::Read),
        2 => (0..3_i64).prop_map(Invocation::Write),
        1 => (0..3_i64, 0..3_i64).prop_map(|(from, to)| Invocation::Cas(from, to)),
    ];
    let operation = (asked, 0..20_usize, 0..8_usize, 0..8_usize, 0..8_u8);
    prop::collection::vec(operation, 1..8).prop_map(|drawn| {
        // Calls and returns have places of their own, all even: what a mutation puts between them is odd.
        let mut order: Vec<usize> = (0..drawn.len()).collect();
        let effect = |number: usize| drawn[number].1 + drawn[number].2;
        order.sort_by_key(|number| (effect(*number), *number));
        let mut answers: Vec<Option<Response>> = vec![None; drawn.len()];
        let mut stored = None;
        for number in order {
            let (asked, _, _, _, fate) = drawn[number];
            // Without an effect, and without an answer.
            if fate == 0 {
                continue;
            }
            let answer = match asked {
                Invocation::Read => Response::Value(stored),
                Invocation::Write(_) => Response::Done,
                Invocation::Cas(from, _) if stored == Some(from) => Response::Done,
                Invocation::Cas(..) => Response::Differs,
            };
            stored = CasRegister::step(&stored, &asked, Some(&answer)).expect("the answer is right");
            answers[number] = (fate > 1).then_some(answer);
        }
        let end = |number: usize| effect(number) + drawn[number].3;
        let place = |time: usize, number: usize, is_return: bool| (time * 2 + usize::from(is_return)) * 20 + 2 * number;
        let operation = |(number, answer): (usize, Option<Response>)| Operation {
            asked: drawn[number].0,
            returned: answer.map(|answer| (answer, place(end(number), number, true))),
            called: place(drawn[number].1, number, false),
        };
        answers.into_iter().enumerate().map(operation).collect()
    })
}

/// Something about it is changed: an answer, what was asked, when it came, or whether it did.
fn mutated(mut history: Vec<Op>, (at, what, value): (usize, u8, i64)) -> Vec<Op> {
    let number = at % history.len();
    let last = history.iter().filter_map(|other| other.returned.as_ref().map(|(_, place)| *place)).max().unwrap_or(0);
    let operation = &mut history[number];
    match (what, operation.asked, operation.returned.take()) {
        (0, Invocation::Read, Some((_, place))) => operation.returned = Some((Response::Value(Some(value)), place)),
        (0, Invocation::Read, None) => operation.returned = Some((Response::Value(None), last + 1)),
        (1, Invocation::Write(_), returned) => {
            (operation.asked, operation.returned) = (Invocation::Write(value), returned)
        }
        (1, Invocation::Cas(from, _), returned) => {
            (operation.asked, operation.returned) = (Invocation::Cas(from, value), returned)
        }
        (0 | 2, Invocation::Cas(..), Some((answered, place))) => {
            let other = if answered == Response::Done { Response::Differs } else { Response::Done };
            operation.returned = Some((other, place));
        }
        (3, _, Some((answered, _))) => operation.returned = Some((answered, operation.called + 1)),
        (4, _, _) => {}
        (_, _, returned) => operation.returned = returned,
    }
    history
}

#[test]
fn what_a_judge_of_all_orders_says_of_a_thousand_mutated_histories_is_said_here_too() {
    let config = Config { cases: 3_000, failure_persistence: None, ..Config::default() };
    let mut runner = TestRunner::new_with_rng(config, TestRng::deterministic_rng(RngAlgorithm::ChaCha));
    let counts = std::cell::Cell::new((0, 0));
    let change = (0..8_usize, 0..5_u8, 0..3_i64);
    let run = runner.run(&(good_history(), prop::collection::vec(change, 1..6)), |(good, changes)| {
        prop_assert_eq!(judge(&good), Judgement::Linearizable);
        let history = changes.into_iter().fold(good, mutated);
        let is_good = brute_force(&history);
        let (good, bad) = counts.get();
        counts.set(if is_good { (good + 1, bad) } else { (good, bad + 1) });
        match judge(&history) {
            Judgement::Linearizable => prop_assert!(is_good),
            Judgement::Broken(_) => prop_assert!(!is_good),
            Judgement::Unchecked(place) => prop_assert!(false, "not checked from {} on", place),
        }
        Ok(())
    });
    run.unwrap_or_else(|failure| panic!("{failure}"));
    let (good, bad) = counts.get();
    println!("{good} mutated histories are linearizable, {bad} are not");
    assert!(good > 500 && bad > 500, "{good} are good and {bad} are bad");
}

fn judged(lines: &[&str]) -> Result<Judgement, FormError> {
    judge_text(&lines.join("\n")).map(|(judgement, _)| judgement)
}

const LOG: &str = "INFO  jepsen.util - ";

fn log(lines: &[&str]) -> Result<Judgement, FormError> {
    judged(
        &lines
            .iter()
            .map(|line| format!("{LOG}{line}"))
            .collect::<Vec<_>>()
            .iter()
            .map(|line| &**line)
            .collect::<Vec<_>>(),
    )
}

#[test]
fn a_log_of_a_register_is_read() {
    let begin = ["0 :invoke :write 1", "0 :ok :write 1", "1 :invoke :read nil"];
    let with = |end: &'static str| log(&[&begin[..], &[end]].concat());
    assert_eq!(with("1 :ok :read 1"), Ok(Judgement::Linearizable));
    assert_eq!(with("1 :ok :read 2"), Ok(Judgement::Broken(4)));
    assert_eq!(with("1 :ok :read nil"), Ok(Judgement::Broken(4)));
    assert_eq!(with("1 :fail :read :timed-out"), Ok(Judgement::Linearizable));
}

#[test]
fn what_timed_out_takes_effect_at_any_time_or_never_and_what_failed_does_not() {
    let begin = ["0 :invoke :write 1", "0 :info :write :timed-out", "1 :invoke :read nil"];
    for value in ["1 :ok :read 1", "1 :ok :read nil"] {
        assert_eq!(log(&[&begin[..], &[value]].concat()), Ok(Judgement::Linearizable));
    }
    let late = ["1 :ok :read nil", "1 :invoke :read nil", "1 :ok :read 1", "1 :invoke :read nil", "1 :ok :read nil"];
    assert_eq!(log(&[&begin[..], &late].concat()), Ok(Judgement::Broken(8)), "once");
    let failed = ["0 :invoke :write 1", "0 :fail :write 1", "1 :invoke :read nil", "1 :ok :read 1"];
    assert_eq!(log(&failed), Ok(Judgement::Broken(4)));
    let differs = ["0 :invoke :cas [1 2]", "0 :fail :cas [1 2]", "0 :invoke :write 1", "0 :ok :write 1"];
    assert_eq!(log(&differs), Ok(Judgement::Linearizable));
    let holds = ["0 :invoke :write 1", "0 :ok :write 1", "0 :invoke :cas [1 2]", "0 :fail :cas [1 2]"];
    assert_eq!(log(&holds), Ok(Judgement::Broken(4)));
}

#[test]
fn a_map_of_a_store_is_read_and_each_key_is_judged_alone() {
    let line = |process: u8, kind: &str, f: &str, key: &str, value: &str| {
        format!("{{:process {process}, :type :{kind}, :f :{f}, :key \"{key}\", :value {value}}}")
    };
    let text = |end: &str| {
        [
            line(0, "invoke", "append", "4", "\"x\""),
            line(1, "invoke", "put", "5", "\"a\\\"}, b\""),
            line(0, "ok", "append", "4", "\"x\""),
            line(0, "invoke", "get", "4", "nil"),
            line(1, "ok", "put", "5", "\"a\\\"}, b\""),
            line(0, "ok", "get", "4", end),
        ]
        .join("\n")
    };
    assert_eq!(judge_text(&text("\"x\"")), Ok((Judgement::Linearizable, 3)));
    assert_eq!(judge_text(&text("\"\"")), Ok((Judgement::Broken(6), 3)));
    assert_eq!(judge_text(&text("nil")), Err(FormError::NoOperation(6)));
}

#[test]
fn what_is_no_history_is_said_with_its_line() {
    assert_eq!(judge_text("hello\n"), Err(FormError::Empty));
    assert_eq!(judge_text(&" ".repeat(HISTORY_BYTES_MAX + 1)), Err(FormError::TooLong));
    assert_eq!(log(&["0 :invoke :read nil", "0 :invoke :read nil"]), Err(FormError::CalledTwice(2, 0)));
    assert_eq!(log(&["0 :ok :read nil"]), Err(FormError::NotCalled(1, 0)));
    assert_eq!(log(&["0 :invoke :write 1", "0 :ok :write 2"]), Err(FormError::NotCalled(2, 0)));
    assert_eq!(log(&["0 :invoke :swap 1"]), Err(FormError::NoOperation(1)));
    assert_eq!(log(&["0 :invoke :cas [1 x]"]), Err(FormError::NoOperation(1)));
    assert_eq!(judged(&["{:process 0, :type :invoke}"]), Err(FormError::NoOperation(1)));
}
