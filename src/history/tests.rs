//! Compares the checker with a brute-force search on random histories, and bounds its cost on sequential ones.

use std::cell::Cell;
use std::marker::PhantomData;

use super::*;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};

type Op = Operation<CasRegister>;

/// Whether any order explains a history, by trying all of them.
fn has_order(operations: &[Op], left: &[usize], stored: Option<i64>) -> bool {
    let must_return = |number: &&usize| operations[**number].returned.is_some();
    let first_return =
        left.iter().filter_map(|number| operations[*number].returned.as_ref().map(|(_, place)| *place)).min();
    if left.iter().find(must_return).is_none() {
        return true;
    }
    left.iter().any(|&number| {
        let operation = &operations[number];
        // An operation that returned before this one was invoked must come first.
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

/// The largest number of responses in any valid prefix of an order.
fn most_responses(operations: &[Op], order: &mut Vec<usize>) -> usize {
    let mut most = responses(operations, order);
    for index in 0..operations.len() {
        order.push(index);
        if is_valid(operations, order) {
            most = most.max(most_responses(operations, order));
        }
        order.pop();
    }
    most
}

fn responses(operations: &[Op], order: &[usize]) -> usize {
    order.iter().filter(|index| operations[**index].returned.is_some()).count()
}

/// Whether an order has no duplicates, respects real time, and gives each operation in it its response.
fn is_valid(operations: &[Op], order: &[usize]) -> bool {
    let step = |stored, (position, &index): (usize, &usize)| {
        let (operation, before) = (&operations[index], &order[..position]);
        let precedes = |other: &usize| operations[*other].returned.is_some_and(|(_, at)| at < operation.called);
        let is_ready = (0..operations.len()).filter(precedes).all(|other| before.contains(&other));
        let response = operation.returned.as_ref().map(|(response, _)| response);
        CasRegister::step(&stored, &operation.asked, response).filter(|_| is_ready && !before.contains(&index))
    };
    order.iter().enumerate().try_fold(None, step).is_some()
}

/// An operation whose response the checker learns only when it arrives, as during a run.
impl Transition for Invocation {
    type State = Option<i64>;
    type Output = (Option<i64>, bool);
    type Trail = ();

    fn apply(&self, state: &Option<i64>) -> Option<(Option<i64>, Self::Output)> {
        let output = match *self {
            Self::Read => (*state, true),
            Self::Write(_) => (None, true),
            Self::Cas(from, _) => (None, *state == Some(from)),
        };
        Some((CasRegister::step(state, self, None)?, output))
    }

    fn is_read(&self) -> bool {
        *self == Self::Read
    }
}

/// Feeds a history to the checker without looking ahead. Lost operations are abandoned at the next response.
fn checked_online(operations: &[Op], limits: &Limits) -> Checker<Invocation> {
    let mut events = Vec::new();
    for (index, operation) in operations.iter().enumerate() {
        events.push((operation.called, index, None));
        events.extend(operation.returned.map(|(response, at)| (at, index, Some(response))));
    }
    events.sort_by_key(|(at, index, _)| (*at, *index));
    let mut checker = Checker::default();
    let mut lost = Vec::new();
    for (_, index, response) in events {
        let expected = match response {
            None => {
                checker.invoke(index as u64, operations[index].asked, ());
                lost.extend(operations[index].returned.is_none().then_some(index as u64));
                continue;
            }
            Some(Response::Value(value)) => (value, true),
            Some(response) => (None, response == Response::Done),
        };
        checker.respond(&[index as u64], &|output| *output == expected, limits);
        lost.drain(..).for_each(|id| checker.abandon(id, limits));
    }
    checker
}

/// A history of a correct register: each operation takes effect between its invocation and its response. Some have an
/// unknown outcome, and a few of those have no effect.
fn good_history() -> impl Strategy<Value = Vec<Op>> {
    let asked = prop_oneof![
        2 => Just(Invocation::Read),
        2 => (0..3_i64).prop_map(Invocation::Write),
        1 => (0..3_i64, 0..3_i64).prop_map(|(from, to)| Invocation::Cas(from, to)),
    ];
    let operation = (asked, 0..20_usize, 0..8_usize, 0..8_usize, 0..8_u8);
    prop::collection::vec(operation, 1..8).prop_map(|drawn| {
        // Positions are distinct and even, which leaves the odd ones for mutations.
        let mut order: Vec<usize> = (0..drawn.len()).collect();
        let effect = |number: usize| drawn[number].1 + drawn[number].2;
        order.sort_by_key(|number| (effect(*number), *number));
        let mut answers: Vec<Option<Response>> = vec![None; drawn.len()];
        let mut stored = None;
        for number in order {
            let (asked, _, _, _, fate) = drawn[number];
            // This operation has neither an effect nor a response.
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

/// Mutates one operation: its argument, or the value, position or presence of its response.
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
#[ignore = "slow: tries every order"]
fn verdicts_and_orders_agree_with_brute_force() {
    let config = Config { cases: 3_000, failure_persistence: None, ..Config::default() };
    let mut runner = TestRunner::new_with_rng(config, TestRng::deterministic_rng(RngAlgorithm::ChaCha));
    let counts = Cell::new((0, 0));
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
        if let Some(text) = as_text(&history) {
            // Resolving unknown outcomes before the search changes neither the verdict nor its line.
            let positions = history.iter().flat_map(|it| [Some(it.called), it.returned.map(|(_, at)| at)]).flatten();
            let expected = match judge(&history) {
                Judgement::Broken(at) => Judgement::Broken(positions.filter(|other| *other <= at).count()),
                other => other,
            };
            prop_assert_eq!(judge_text(&text).map(|(verdict, _)| verdict), Ok(expected), "{}", text);
        }
        let wide = Limits { steps_max: WAYS_MAX, candidates_max: WAYS_MAX, ..Limits::ONLINE };
        let Linearization { order, .. } = linearize(&history, &wide);
        prop_assert!(is_valid(&history, &order), "{:?}", order);
        prop_assert_eq!(responses(&history, &order), most_responses(&history, &mut Vec::new()));
        let online = checked_online(&history, &wide);
        prop_assert_eq!((online.witness().is_some(), online.is_exhaustive()), (is_good, true));

        // Tight limits may cost the verdict, but never make it wrong.
        let tight = Limits { steps_max: 2, steps_after_cut_max: 1, candidates_max: 2, kinds_max: 1, ..wide };
        let Linearization { judgement, order } = linearize(&history, &tight);
        prop_assert!(is_valid(&history, &order), "{:?}", order);
        prop_assert!(matches!(judgement, Judgement::Unchecked(_)) || judgement == judge(&history), "{:?}", judgement);
        let online = checked_online(&history, &tight);
        let is_explained = online.witness().is_some();
        prop_assert!(is_explained == is_good || (!is_explained && !online.is_exhaustive()));
        Ok(())
    });
    run.unwrap_or_else(|failure| panic!("{failure}"));
    let (good, bad) = counts.get();
    assert!(good > 500 && bad > 500, "{good} are good and {bad} are bad");
}

/// A register that counts calls to `step`.
struct Counted<'c>(PhantomData<&'c ()>);

impl<'c> Model for Counted<'c> {
    type Stored = Option<i64>;
    type Invocation = (Invocation, &'c Cell<usize>);
    type Response = Response;

    fn step(stored: &Option<i64>, (asked, steps): &Self::Invocation, answer: Option<&Response>) -> Option<Option<i64>> {
        steps.set(steps.get() + 1);
        CasRegister::step(stored, asked, answer)
    }

    fn is_silent((asked, _): &Self::Invocation, answer: &Response) -> bool {
        CasRegister::is_silent(asked, answer)
    }
}

#[test]
fn a_sequential_history_takes_a_constant_number_of_steps_per_operation() {
    const LEN: usize = 50_000;
    let steps = &Cell::new(0);
    let operation = |index: usize| {
        let value = index as i64 / 2;
        let (asked, response) = match index % 2 {
            0 => (Invocation::Write(value), Response::Done),
            _ => (Invocation::Read, Response::Value(Some(value))),
        };
        Operation::<Counted<'_>> { asked: (asked, steps), called: 2 * index, returned: Some((response, 2 * index + 1)) }
    };
    let found = linearize(&(0..LEN).map(operation).collect::<Vec<_>>(), &Limits::ONLINE);
    assert_eq!(found.judgement, Judgement::Linearizable);
    assert!(found.order.into_iter().eq(0..LEN));
    assert!(steps.get() <= 2 * LEN, "{} steps", steps.get());
}

/// The history as Jepsen's columns, or `None` if it has a failed compare-and-set or duplicate or inverted positions.
fn as_text(operations: &[Op]) -> Option<String> {
    let mut lines = Vec::new();
    for (process, operation) in operations.iter().enumerate() {
        let request = match operation.asked {
            Invocation::Read => ":read nil".to_owned(),
            Invocation::Write(value) => format!(":write {value}"),
            Invocation::Cas(from, to) => format!(":cas [{from} {to}]"),
        };
        lines.push((operation.called, format!("{process} :invoke {request}\n")));
        match operation.returned {
            Some((response, at)) if response == Response::Differs || at < operation.called => return None,
            Some((Response::Value(Some(value)), at)) => lines.push((at, format!("{process} :ok :read {value}\n"))),
            Some((_, at)) => lines.push((at, format!("{process} :ok {request}\n"))),
            None => {}
        }
    }
    lines.sort_by_key(|(at, _)| *at);
    lines.windows(2).all(|pair| pair[0].0 < pair[1].0).then(|| lines.iter().map(|(_, line)| &**line).collect())
}

#[test]
fn the_monitor_agrees_with_the_checker_on_what_a_file_can_hold() {
    let config = Config { cases: 2_000, failure_persistence: None, ..Config::default() };
    let mut runner = TestRunner::new_with_rng(config, TestRng::deterministic_rng(RngAlgorithm::ChaCha));
    let compare = |(history, mutation)| {
        let mut history = mutated(history, mutation);
        history.retain(|it| match it.returned {
            Some((response, _)) => !matches!(response, Response::Differs | Response::Value(None)),
            None => it.asked != Invocation::Read,
        });
        let found = monitored::decide(&history, monitored::Access::of_register).expect("the history is short");
        prop_assert_eq!(found.judgement, judge(&history));
        prop_assert!(is_valid(&history, &found.order));
        let is_whole = responses(&history, &found.order) == history.iter().filter(|it| it.returned.is_some()).count();
        prop_assert_eq!(is_whole, found.judgement == Judgement::Linearizable);
        Ok(())
    };
    runner.run(&(good_history(), (0..8_usize, 0..4_u8, 0..3_i64)), compare).expect("they agree");
}
