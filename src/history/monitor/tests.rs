//! Compares the monitor with a brute-force search, and gives it the busy histories of an atomic register.

use super::*;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Verb {
    Read,
    Write(u64),
    Add,
    Cas(u64, u64),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Op {
    verb: Verb,
    has_summary: bool,
}

impl Op {
    fn accepts(self, own: u64, response: u64) -> bool {
        matches!(self.verb, Verb::Write(_)) || own == response
    }

    /// The next state and the response.
    fn run(self, state: u64) -> (u64, u64) {
        match self.verb {
            Verb::Read => (state, state),
            Verb::Write(value) => (value, 0),
            Verb::Add => (state + 1, state),
            Verb::Cas(old, new) if old == state => (new, 1),
            Verb::Cas(..) => (state, 0),
        }
    }
}

impl Sequential for Op {
    type State = u64;
    type Response = u64;

    fn step(&self, state: &u64, response: Option<&u64>) -> Option<u64> {
        let (next, own) = self.run(*state);
        response.is_none_or(|it| self.accepts(own, *it)).then_some(next)
    }

    fn summary(&self, response: Option<&u64>) -> (Need, Effect) {
        match (self.verb, response) {
            (Verb::Read, Some(value)) if self.has_summary => (Need::Label(*value), Effect::Nothing),
            (Verb::Read, _) => (Need::Unknown, Effect::Nothing),
            _ if !self.has_summary => (Need::Unknown, Effect::Unknown),
            (Verb::Write(value), _) => (Need::Nothing, Effect::Sets(value)),
            (Verb::Add, Some(old)) => (Need::Label(*old), Effect::Sets(old + 1)),
            (Verb::Add, None) => (Need::Unknown, Effect::Adds(1)),
            (Verb::Cas(..), Some(0)) => (Need::Unknown, Effect::Nothing),
            (Verb::Cas(old, new), _) => (Need::Label(old), Effect::Sets(new)),
        }
    }

    fn label(&self, state: &u64) -> u64 {
        *state
    }
}

struct Rng(u64);

impl Rng {
    fn below(&mut self, bound: u64) -> u64 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) % bound
    }
}

/// A caller's invocation, or its ending.
type Event = (u64, Op, Option<Ending<u64>>);

/// The callers from this one on send one request each, which may expire.
const SESSIONS: u64 = 3;

/// A history of an atomic register. One request begins at each tick. It takes effect within `delay` ticks and ends
/// within as many more.
fn history(rng: &mut Rng, len: u64, delay: u64, lost_percent: u64, draw: &dyn Fn(&mut Rng, u64) -> Op) -> Vec<Event> {
    let mut effects: Vec<(u64, u64)> = (0..len).map(|begin| (begin + rng.below(delay), begin)).collect();
    effects.sort_unstable();
    let mut state = 0;
    let mut events = Vec::new();
    for (time, begin) in effects {
        let op = draw(rng, begin);
        let caller = if rng.below(4) == 0 { SESSIONS + begin } else { rng.below(2) };
        let (next, response) = op.run(state);
        let ending = match rng.below(3) {
            _ if rng.below(100) >= lost_percent => Ending::Done(response),
            0 => Ending::Failed,
            _ if caller >= SESSIONS => Ending::Expired,
            _ => Ending::Unknown,
        };
        if ending == Ending::Done(response) || (ending != Ending::Failed && rng.below(2) == 0) {
            state = next;
        }
        events.push((2 * begin, (caller, op, None)));
        events.push((2 * (time + rng.below(delay)) + 1, (caller, op, Some(ending))));
    }
    events.sort_by_key(|(time, _)| *time);
    events.into_iter().map(|(_, event)| event).collect()
}

/// The first event that does not fit.
fn first_misfit(events: &[Event]) -> Option<(usize, Fit)> {
    let mut monitor = Monitor::default();
    for (index, (caller, op, ending)) in events.iter().cloned().enumerate() {
        match ending.map(|ending| monitor.end(caller, &op, ending)) {
            None => monitor.invoke(caller, op),
            Some(Fit::Fits) => {}
            Some(fit) => return Some((index, fit)),
        }
    }
    None
}

/// The same by keeping every possibility: a state, and for each open request its event and its response, once it has one.
/// An update with an unknown outcome can take a response for as long as an equal one is pending.
fn first_misfit_by_brute_force(events: &[Event]) -> Option<(usize, Fit)> {
    let mut all = std::collections::BTreeSet::from([(0, Vec::<(usize, Option<u64>)>::new())]);
    for (index, (caller, op, ending)) in events.iter().enumerate() {
        let is_equal = |at: &usize| (events[*at].0, events[*at].1) == (*caller, *op);
        let is_calm = |at: &usize| {
            (0..*at).filter(is_equal).map(|it| if events[it].2.is_none() { 1 } else { -1 }).sum::<i32>() == 0
        };
        let since = (0..=index).rfind(is_calm).unwrap_or(0);
        let mut next = Vec::new();
        for (state, open) in std::mem::take(&mut all) {
            match ending {
                None => next.push((state, [&open[..], &[(index, None)]].concat())),
                Some(Ending::Unknown) if op.verb != Verb::Read => next.push((state, open)),
                Some(ending) => {
                    for (at, own) in open.iter().filter(|(at, _)| *at >= since && is_equal(at)) {
                        let fits = match ending {
                            Ending::Done(response) => own.is_some_and(|own| op.accepts(own, *response)),
                            Ending::Failed => own.is_none(),
                            Ending::Unknown | Ending::Expired => true,
                        };
                        next.extend(fits.then(|| (state, open.iter().copied().filter(|it| it.0 != *at).collect())));
                    }
                }
            }
        }
        while let Some((state, open)) = next.pop() {
            if all.insert((state, open.clone())) {
                for place in (0..open.len()).filter(|place| open[*place].1.is_none()) {
                    let mut open = open.clone();
                    let (after, response) = events[open[place].0].1.run(state);
                    open[place].1 = Some(response);
                    next.push((after, open));
                }
            }
        }
        if all.is_empty() {
            return Some((index, Fit::Violated));
        }
    }
    None
}

#[test]
fn it_agrees_with_brute_force() {
    const SEEDS: u64 = 1_000;
    let mut violations = 0;
    for seed in 0..SEEDS {
        let rng = &mut Rng(seed);
        let verbs = 2 + rng.below(3);
        let values = 2 + rng.below(5);
        let draw = |rng: &mut Rng, _| {
            let all = [Verb::Read, Verb::Write(rng.below(values)), Verb::Add, Verb::Cas(rng.below(2), rng.below(2))];
            Op { verb: all[((rng.below(verbs) + seed % 7 / 5 * 3) % 4) as usize], has_summary: seed % 5 > 0 }
        };
        let mut events = history(rng, 12, 2 + seed % 2, 25, &draw);
        for ending in events.iter_mut().filter_map(|event| event.2.as_mut()) {
            match rng.below(24) {
                0 => *ending = Ending::Failed,
                1 | 2 => *ending = Ending::Done(rng.below(values)),
                _ => {}
            }
        }
        let expected = first_misfit_by_brute_force(&events);
        assert_eq!(first_misfit(&events), expected, "seed {seed}: {events:?}");
        violations += u64::from(expected.is_some());
    }
    assert!((SEEDS / 4..SEEDS * 3 / 4).contains(&violations), "{violations}");
}

/// Draws from a workload, in which each letter is a kind of request.
fn draw_from(letters: &str, rng: &mut Rng, number: u64) -> Op {
    let verb = match letters.as_bytes()[rng.below(letters.len() as u64) as usize] {
        b'r' => Verb::Read,
        b'w' => Verb::Write(1_000 * (number + 1)),
        b's' => Verb::Write(1 + rng.below(5)),
        b'a' => Verb::Add,
        _ => Verb::Cas(rng.below(3), 1 + rng.below(2)),
    };
    Op { verb, has_summary: true }
}

#[test]
fn busy_histories_are_decided_either_way() {
    for letters in ["rw", "rwwwww", "ra", "rwa", "rs", "rc"] {
        let mut events = history(&mut Rng(1), 400, 20, 10, &|rng, number| draw_from(letters, rng, number));
        let [old, new, read] =
            [Verb::Write(1 << 40), Verb::Write(1 << 50), Verb::Read].map(|verb| Op { verb, has_summary: true });
        for op in [old, new, read] {
            events.extend([(2, op, None), (2, op, Some(Ending::Done(1 << 40)))]);
        }
        assert_eq!(first_misfit(&events), Some((events.len() - 1, Fit::Violated)), "{letters}");
    }
}

#[test]
fn a_search_that_reaches_its_limit_is_undecided() {
    let op = |verb| Op { verb, has_summary: false };
    let mut events = Vec::new();
    for ending in [None, Some(Ending::Done(0))] {
        events.extend((1..30).map(|value| (0, op(Verb::Write(value)), ending.clone())));
    }
    events.extend([(0, op(Verb::Read), None), (0, op(Verb::Read), Some(Ending::Done(0)))]);
    assert_eq!(first_misfit(&events), Some((events.len() - 1, Fit::Undecided)));
}

#[test]
fn histories_with_the_same_future_are_equal() {
    let after = |verbs: &[Verb]| {
        let mut monitor = Monitor::default();
        for &verb in verbs {
            let op = Op { verb, has_summary: true };
            monitor.invoke(0, op);
            assert_eq!(monitor.end(0, &op, Ending::Done(1)), Fit::Fits);
        }
        monitor
    };
    assert_eq!(after(&[Verb::Write(1), Verb::Read, Verb::Add]), after(&[Verb::Write(2)]));
}
