//! The data of the Clients view: every request on a branch with its answer, and its place in the longest order that
//! explains the answers. The order comes from the linearizability checker, which runs once per key.
//!
//! An answer may belong to any of the equal requests that are open at its node. It goes to the oldest, unless another
//! pairing explains more of the history.

use std::cell::Cell;
use std::fmt;
use std::marker::PhantomData;
use std::mem;
use std::sync::Arc;
use std::task::Poll;

use consensus_lab_api::loaded::ClientOperation;

use crate::history::{self, Judgement, Limits, Linearization, Model, linearize};
use crate::model::Presentation;
use crate::node::{Answer, AnswerKind, Finding, NodeId};
use crate::scenario::Diagnostic;
use crate::timeline::{Cursor, Position, Timeline};
use crate::view::ClientCall;
use crate::world::{Action, Step};

/// The maximum number of requests listed.
pub const CALLS_MAX: usize = 500;
/// The limits of a second search, for a key on which the first was inconclusive.
const WIDE: Limits = Limits { steps_max: 8_192, candidates_max: 2_048, ..Limits::ONLINE };
/// The search for other pairings ends after this many steps of the model, so that the page stays responsive.
const PAIRING_STEPS_MAX: usize = 200_000;

/// Collects the requests of a branch, a few frames at a time.
pub struct Clients<P: Presentation> {
    cursor: Cursor<P>,
    last: usize,
    asked: Vec<(NodeId, P::Request)>,
    calls: Vec<ClientCall>,
    /// For each call, its operation in the model that a plug-in declares.
    declared: Vec<Option<Box<dyn ClientOperation>>>,
    /// The calls that can still be answered, oldest first: their node has not crashed since it received them.
    waiting: Vec<usize>,
    /// The frame of the first request beyond [`CALLS_MAX`]. Later answers may depend on it, so they are not checked.
    unlisted_frame: usize,
    /// For each call, the number of the answer or crash that ended it: 0 if it was unheard, and the maximum if it is open.
    ends: Vec<usize>,
    end_count: usize,
}

/// The state of a search for a better pairing of one key's answers.
struct PairingSearch<'k> {
    key: &'k str,
    steps: &'k Cell<usize>,
    /// The latest position at which a pairing has failed.
    misfit: usize,
    /// The swaps that lead to that pairing, and to the current one.
    best: Vec<(usize, usize)>,
    swaps: Vec<(usize, usize)>,
}

/// A request together with its retries, which take effect once.
struct Operation {
    /// The call that got a result first, or else the first call.
    call: usize,
    /// The frame of the first attempt.
    asked_frame: usize,
    /// The frame of the answer that the order has to explain.
    result_frame: Option<usize>,
}

/// One key of the protocol's store, as a model for the checker.
struct Store<'c>(PhantomData<&'c ()>);

type Held = Option<Arc<str>>;
/// [`Presentation::held_after`] for the request with an index.
type HeldAfter<'c> = &'c dyn Fn(usize, Option<&str>, Option<&str>) -> Option<Held>;

#[derive(Clone)]
struct Invocation<'c> {
    /// The index of the first equal request.
    request: usize,
    is_read: bool,
    held_after: HeldAfter<'c>,
}

impl PartialEq for Invocation<'_> {
    fn eq(&self, other: &Self) -> bool {
        self.request == other.request
    }
}

impl fmt::Debug for Invocation<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.request.fmt(f)
    }
}

impl<'c> Model for Store<'c> {
    type Stored = Held;
    type Invocation = Invocation<'c>;
    type Response = &'c str;

    fn step(held: &Held, invocation: &Invocation<'c>, answer: Option<&&'c str>) -> Option<Held> {
        (invocation.held_after)(invocation.request, held.as_deref(), answer.copied())
    }

    fn is_silent(invocation: &Invocation<'c>, _: &&'c str) -> bool {
        invocation.is_read
    }
}

/// The position in `waiting` of the call that a step's answer goes to. Among equal requests the oldest is answered first,
/// unless the newest is rejected on arrival.
pub(super) fn addressee<P: Presentation>(
    waiting: &[usize],
    step: &Step<P>,
    answer: &Answer,
    is_meant: impl Fn(&usize) -> bool,
) -> Option<usize> {
    let is_rejected = answer.kind() == AnswerKind::Failed && matches!(step.action, Action::Request { .. });
    if is_rejected { waiting.iter().rposition(is_meant) } else { waiting.iter().position(is_meant) }
}

impl<P: Presentation> Clients<P> {
    /// Starts collecting the requests of the current branch.
    ///
    /// # Errors
    /// The current branch does not exist.
    pub fn begin(timeline: &Timeline<P>) -> Result<Self, Diagnostic> {
        let start = Position { frame: 0, ..timeline.position() };
        let cursor = timeline.cursor(start).map_err(|error| Diagnostic::plain(error.to_string()))?;
        let last = timeline.branch().last();
        Ok(Self {
            cursor,
            last,
            asked: Vec::new(),
            calls: Vec::new(),
            declared: Vec::new(),
            waiting: Vec::new(),
            unlisted_frame: usize::MAX,
            ends: Vec::new(),
            end_count: 0,
        })
    }

    /// Reads at most `frames_max` more frames, and returns all requests once the branch has ended.
    pub fn go_on(&mut self, timeline: &Timeline<P>, frames_max: usize) -> Poll<Vec<ClientCall>> {
        for _ in 0..frames_max {
            let frame = self.cursor.position().frame + 1;
            if frame > self.last {
                self.order();
                return Poll::Ready(mem::take(&mut self.calls));
            }
            // With no call outstanding, skip ahead to the next request.
            let is_request = |at: &usize| {
                timeline
                    .entry(*at)
                    .is_some_and(|entry| matches!(entry.action, Action::Request { .. } | Action::InjectNext))
            };
            let is_shown = timeline.position().branch == self.cursor.position().branch;
            let may_skip = is_shown && self.waiting.is_empty();
            let frame = if may_skip { (frame..self.last).find(is_request).unwrap_or(self.last) } else { frame };
            timeline.move_cursor(&mut self.cursor, frame);
            self.see(frame);
        }
        Poll::Pending
    }

    fn see(&mut self, frame: usize) {
        let (Some(step), world) = (self.cursor.step(), self.cursor.world()) else { return };
        let (time_ms, roster) = (world.now_ms() as f64, world.roster());
        if matches!(step.action, Action::Request { .. }) && self.calls.len() == CALLS_MAX {
            self.unlisted_frame = self.unlisted_frame.min(frame);
        } else if let Action::Request { node, request } = &step.action {
            self.waiting.extend(step.node.map(|_| self.calls.len()));
            self.ends.push(step.node.map_or(0, |_| usize::MAX));
            self.asked.push((*node, request.clone()));
            let words = P::write_request(request, roster);
            self.declared.push(P::info(world.rules()).loaded.as_ref().and_then(|loaded| loaded.operation(&words)));
            self.calls.push(ClientCall {
                node: roster.name(*node).to_owned(),
                client: P::client_of(request).map(str::to_owned),
                words,
                asked_frame: frame,
                asked_ms: time_ms,
                status: if step.node.is_none() { "unheard" } else { "open" },
                ..ClientCall::default()
            });
        }
        for (request, answer) in &step.replies {
            let is_meant = |at: &usize| step.node == Some(self.asked[*at].0) && self.asked[*at].1 == *request;
            let Some(index) = addressee(&self.waiting, step, answer, is_meant) else { continue };
            let at = self.waiting.remove(index);
            self.end_count += 1;
            self.ends[at] = self.end_count;
            let call = &mut self.calls[at];
            call.status = match answer.kind() {
                AnswerKind::Done => "done",
                AnswerKind::Failed => "refused",
                AnswerKind::Unknown => "unknown",
            };
            call.answer = answer.text().to_owned();
            (call.answered_frame, call.answered_ms) = (Some(frame), Some(time_ms));
        }
        let is_lost = |at: &mut usize| world.machine(self.asked[*at].0).is_none_or(|machine| machine.state().is_none());
        for at in self.waiting.extract_if(.., is_lost) {
            self.end_count += 1;
            self.ends[at] = self.end_count;
        }
    }

    /// The calls to which this call's answer may belong, given the earlier answers; newest first.
    fn rivals(&self, at: usize) -> Vec<usize> {
        let was_open = |other: &usize| {
            self.ends[*other] >= self.ends[at]
                && Some(self.calls[*other].asked_frame) <= self.calls[at].answered_frame
                && self.asked[*other] == self.asked[at]
        };
        (0..self.calls.len()).rev().filter(was_open).collect()
    }

    /// Exchanges the answers of two equal calls.
    fn swap_answers(&mut self, (one, other): (usize, usize)) {
        self.ends.swap(one, other);
        if let Ok([one, other]) = self.calls.get_disjoint_mut([one, other]) {
            mem::swap(&mut one.status, &mut other.status);
            mem::swap(&mut one.answer, &mut other.answer);
            mem::swap(&mut one.answered_frame, &mut other.answered_frame);
            mem::swap(&mut one.answered_ms, &mut other.answered_ms);
        }
    }

    /// Pairs a key's answers so that all fit an order, or else so that the first misfit comes as late as possible.
    fn pair_again(&mut self, key: &str, misfit: usize, steps: &Cell<usize>) {
        let is_ambiguous = |at: &usize| {
            self.key_of(*at).as_deref() == Some(key)
                && !P::takes_effect_once(&self.asked[*at].1)
                && self.rivals(*at).len() > 1
        };
        let mut answers: Vec<usize> = (0..self.calls.len()).filter(is_ambiguous).map(|at| self.ends[at]).collect();
        crate::collections::sort_by_key(&mut answers, |end| *end);
        let mut search = PairingSearch { key, steps, misfit, best: Vec::new(), swaps: Vec::new() };
        if !self.assign(&answers, &mut search) {
            search.best.into_iter().for_each(|swap| self.swap_answers(swap));
        }
    }

    /// Assigns these answers depth first, and leaves the pairing unchanged if that fails. Like the checker it prefers the
    /// newest request, because an older one can explain more of the later answers.
    fn assign(&mut self, answers: &[usize], search: &mut PairingSearch<'_>) -> bool {
        if search.steps.get() > PAIRING_STEPS_MAX {
            return false;
        }
        search.steps.set(search.steps.get() + self.calls.len());
        let operations = self.operations(search.key, answers.first().map_or(usize::MAX, |next| next - 1));
        match self.longest(&operations, search.steps).judgement {
            Judgement::Linearizable => {}
            Judgement::Broken(misfit) if misfit > search.misfit => {
                search.misfit = misfit;
                search.best.clone_from(&search.swaps);
                return false;
            }
            Judgement::Broken(_) | Judgement::Unchecked(_) => return false,
        }
        let Some((answer, later)) = answers.split_first() else { return true };
        let holder = self.ends.iter().position(|end| end == answer).expect("every answer has a call");
        for rival in self.rivals(holder) {
            self.swap_answers((holder, rival));
            search.swaps.push((holder, rival));
            if self.assign(later, search) {
                return true;
            }
            search.swaps.pop();
            self.swap_answers((holder, rival));
        }
        false
    }

    fn key_of(&self, at: usize) -> Option<Arc<str>> {
        self.declared[at].as_ref().map(|it| it.key()).or_else(|| P::key_of(&self.asked[at].1))
    }

    fn is_failed_comparison(&self, at: usize) -> bool {
        self.calls[at].status == "refused" && P::is_failed_comparison(&self.asked[at].1, &self.calls[at].answer)
    }

    /// The frame of a call's answer, if the order has to explain that answer.
    fn result_frame(&self, at: usize) -> Option<usize> {
        let has_result = self.calls[at].status == "done" || self.is_failed_comparison(at);
        self.calls[at].answered_frame.filter(|frame| has_result && *frame < self.unlisted_frame)
    }

    /// Numbers the requests by their position in the longest linearization.
    fn order(&mut self) {
        let mut keys: Vec<Arc<str>> = heap_sorted((0..self.asked.len()).filter_map(|at| self.key_of(at)).collect());
        keys.dedup();
        let mut placed: Vec<(usize, usize, usize)> = Vec::new();
        let pairing_steps = Cell::new(0);
        for key in keys {
            let mut operations = self.operations(&key, usize::MAX);
            let mut found = self.longest(&operations, &Cell::new(0));
            if let Judgement::Broken(misfit) = found.judgement {
                self.pair_again(&key, misfit, &pairing_steps);
                operations = self.operations(&key, usize::MAX);
                found = self.longest(&operations, &Cell::new(0));
            }
            let Linearization { judgement, order, .. } = found;
            // A search proves nothing about the answers after the first that fits no order, or if it has given up.
            let misfit_frame = match judgement {
                Judgement::Broken(position) if !self.is_accepted_by_plugin() => Some(position / 2),
                _ => None,
            };
            for (index, &Operation { call, .. }) in operations.iter().enumerate() {
                self.calls[call].fits =
                    misfit_frame.is_none() || self.result_frame(call) != misfit_frame || order.contains(&index);
            }
            // Each operation is placed as early as possible.
            let mut frame = 0;
            for (place, index) in order.into_iter().enumerate() {
                frame = frame.max(operations[index].asked_frame);
                placed.push((frame, place, operations[index].call));
            }
        }
        for (place, (.., at)) in heap_sorted(placed).into_iter().enumerate() {
            self.calls[at].place = Some(place + 1);
        }
    }

    /// Whether the invariant that a plug-in declares has rejected no answer. It tries every pairing, and knows which
    /// keys a request outside the model may have changed.
    fn is_accepted_by_plugin(&self) -> bool {
        let property = self.declared.iter().flatten().next().map(|operation| operation.property());
        let status = property.and_then(|index| self.cursor.statuses().get(index));
        status.is_some_and(|status| !matches!(status.finding, Finding::Broken { .. }))
    }

    /// The operations that may have taken effect on a key, in invocation order. Calls that end after `last_end` count
    /// as open.
    fn operations(&self, key: &str, last_end: usize) -> Vec<Operation> {
        let mut operations: Vec<Operation> = Vec::new();
        for (at, ((_, request), call)) in self.asked.iter().zip(&self.calls).enumerate() {
            let has_ended = self.ends[at] <= last_end;
            let is_void = has_ended && ["refused", "unheard"].contains(&call.status) && !self.is_failed_comparison(at);
            if is_void || self.key_of(at).as_deref() != Some(key) {
                continue;
            }
            let is_repeated = |one: &Operation| P::takes_effect_once(request) && self.asked[one.call].1 == *request;
            let result_frame = self.result_frame(at).filter(|_| has_ended);
            match operations.iter_mut().find(|one| is_repeated(one)) {
                Some(first) if result_frame.unwrap_or(usize::MAX) < first.result_frame.unwrap_or(usize::MAX) => {
                    first.call = at;
                    first.result_frame = result_frame;
                }
                Some(_) => {}
                None => operations.push(Operation { call: at, asked_frame: call.asked_frame, result_frame }),
            }
        }
        operations
    }

    /// The longest linearization of `operations`. Adds the steps of the model to `steps`.
    fn longest(&self, operations: &[Operation], steps: &Cell<usize>) -> Linearization {
        let held_after: HeldAfter<'_> = &|at, held, answer| {
            steps.set(steps.get().saturating_add(1));
            match &self.declared[at] {
                Some(operation) => operation.held_after(held, answer),
                None => P::held_after(&self.asked[at].1, held, answer),
            }
        };
        let recorded = |operation: &Operation| {
            let (call, (_, request)) = (&self.calls[operation.call], &self.asked[operation.call]);
            let is_read = P::is_read(request)
                || self.declared[operation.call].as_ref().is_some_and(|it| it.is_read())
                || operation.result_frame.is_some() && call.status == "refused";
            let request = self.asked.iter().position(|(_, other)| other == request).unwrap_or(operation.call);
            // Within a frame, the request comes before the answers.
            history::Operation::<Store<'_>> {
                asked: Invocation { request, is_read, held_after },
                called: 2 * operation.asked_frame,
                returned: operation.result_frame.map(|frame| (&*call.answer, 2 * frame + 1)),
            }
        };
        let history: Vec<_> = operations.iter().map(recorded).collect();
        let found = linearize(&history, &Limits::ONLINE);
        if matches!(found.judgement, Judgement::Unchecked(_)) { linearize(&history, &WIDE) } else { found }
    }
}

/// Sorts a long list with far less code than the sorts of `std`, which every core would have to link.
fn heap_sorted<T: Ord>(list: Vec<T>) -> Vec<T> {
    std::collections::BinaryHeap::from(list).into_sorted_vec()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::erased::Erased;
    use crate::scenario::{Scenario, play};
    use crate::testing::read;

    fn calls_of(scenario: &Scenario) -> Vec<ClientCall> {
        let timeline = play::<Erased>(scenario, 1).expect("the scenario runs").timeline;
        let mut clients = Clients::begin(&timeline).expect("the branch exists");
        loop {
            if let Poll::Ready(calls) = clients.go_on(&timeline, 50) {
                return calls;
            }
        }
    }

    /// Formats each request with its answer and position. `!` marks one that fits no linearization.
    fn described(lines: &str) -> String {
        let script = format!("protocol raft\nnodes a b c\nspacing 0ms\nseed 1\nnetwork latency=10ms\n{lines}");
        let scenario = read(&script).expect("the script is valid");
        let calls = calls_of(&scenario);
        let one = |call: &ClientCall| {
            let place = call.place.map_or_else(|| "-".to_owned(), |place| place.to_string());
            let fits = if call.fits { "" } else { "!" };
            format!("{place}{fits} {} at {}: {} {}", call.words, call.node, call.status, call.answer)
        };
        calls.iter().map(one).collect::<Vec<_>>().join("\n")
    }

    #[test]
    fn requests_are_numbered_in_an_order_that_explains_their_answers() {
        let lines = "at 500ms force no_leader at a\nat 2s write x=1 to a\nat 3s read x at a\nat 4s write x=2 to a\n\
            at 5s read x at a\nrun 8s\n";
        for transport in ["direct", "sockets"] {
            assert_eq!(
                described(&format!("transport {transport}\n{lines}")),
                "1 write x=1 at a: done x=1\n2 read x at a: done 1\n3 write x=2 at a: done x=2\n4 read x at a: done 2",
                "{transport}"
            );
        }
    }

    #[test]
    fn a_call_has_the_client_that_its_request_names() {
        for transport in ["direct", "sockets"] {
            let lines =
                "nodes a b c\nat 1s write x=1 as alice#1 to a\nat 2s read x as bob#1 at b\nat 3s read x at a\nrun 4s";
            let scenario =
                read(&format!("protocol raft\ntransport {transport}\n{lines}")).expect("the script is valid");
            let calls = calls_of(&scenario);
            let clients: Vec<Option<&str>> = calls.iter().map(|call| call.client.as_deref()).collect();
            assert_eq!(clients, [Some("alice"), Some("bob"), None], "{transport}");
        }
    }

    #[test]
    fn a_command_that_is_sent_again_is_one_operation() {
        let lines = "at 100ms force no_leader at a\nat 2s write x+=1 as alice#1 to a\n";
        let twice = described(&format!("{lines}at 3s write x+=1 as alice#1 to a\nat 4s read x at a\nrun 6s\n"));
        assert!(!twice.contains('!') && twice.ends_with("2 read x at a: done 1"), "{twice}");
        let lost = format!("{lines}at 2.015s crash a\nat 20s write x+=1 as alice#1 to b\nrun 26s\n");
        assert!(described(&lost).ends_with("1 write x+=1 as alice#1 at b: done x=1"), "{}", described(&lost));
        let without = described(&format!("rules -client_sessions\n{lost}"));
        assert!(without.ends_with("-! write x+=1 as alice#1 at b: done x=2"), "{without}");
    }

    #[test]
    fn many_concurrent_requests_are_ordered() {
        for transport in ["direct", "sockets"] {
            let reads = "at 2s read x at a\n".repeat(30);
            let writes: String = (0..30).map(|value| format!("at 2s write x={value} to a\n")).collect();
            let script = format!("protocol raft\ntransport {transport}\nnodes a b c\n{writes}{reads}run 2.001s");
            let timeline =
                play::<Erased>(&read(&script).expect("the script is valid"), 1).expect("the scenario runs").timeline;
            let mut clients = Clients::begin(&timeline).expect("the branch exists");
            while clients.calls.len() < 60 {
                assert!(clients.go_on(&timeline, 1).is_pending());
            }
            // The writes are answered first, yet no read observes any of them.
            for (index, call) in clients.calls.iter_mut().enumerate() {
                let answer = if index < 30 { format!("x={index}") } else { "nothing".to_owned() };
                (call.status, call.answer, call.answered_frame) = ("done", answer, Some(100_000 + index));
            }
            clients.order();
            let places: Vec<usize> = clients.calls.iter().filter_map(|call| call.place).collect();
            assert_eq!(places, (31..=60).chain(1..=30).collect::<Vec<_>>(), "{transport}");
        }
    }

    #[test]
    fn a_write_with_an_unknown_outcome_may_explain_a_read() {
        let described = described(
            "at 100ms force no_leader at a\nat 2s write x=1 to a\nat 2.015s cut a\nat 30s read x at b\nrun 31s",
        );
        assert_eq!(described, "1 write x=1 at a: unknown the leader stepped down\n2 read x at b: done 1");
    }

    #[test]
    fn a_failed_comparison_is_ordered_and_checked() {
        let start = "at 500ms force no_leader at a\nat 2s write x=1 to a\n";
        for transport in ["direct", "sockets"] {
            let described = described(&format!(
                "transport {transport}\n{start}at 7s cas x 1 2 at b\nat 7.005s cas x 1 3 at c\nrun 9s"
            ));
            assert!(
                described.ends_with("2 cas x 1 2 at b: done x=2\n3 cas x 1 3 at c: refused x is not 1"),
                "{described}"
            );
        }
        let duplicated = "at 3s cas x 1 2 at c\nat 3.001s duplicate ClientRequest c -> a\n\
            at 3.035s drop ClientResponse a -> c nth 1\nrun 5s";
        let described = described(&format!("rules -client_sessions\n{start}{duplicated}"));
        assert!(described.ends_with("-! cas x 1 2 at c: refused x is not 1"), "{described}");
    }

    #[test]
    fn a_request_that_was_lost_in_a_crash_gets_no_later_answer() {
        let lines = "at 100ms force no_leader at a\nat 2s write x=1 to b\nat 2.015s crash b\nat 2.5s restart b\n\
            at 2.5s write x=1 to b\nat 4s read x at a\nrun 5s";
        let described = described(lines);
        assert_eq!(
            described,
            "1 write x=1 at b: open \n- write x=1 at b: refused this node is not the leader\n2 read x at a: done 1"
        );
    }

    #[test]
    fn a_non_linearizable_answer_is_flagged() {
        let lines = "rules -read_index -check_quorum\nat 100ms force no_leader at a\nat 2s write x=1 to a\n\
            at 3s cut a\nat 20s write x=2 to b\nat 25s read x at a\nrun 30s\n";
        let described = described(lines);
        assert!(described.ends_with("-! read x at a: done 1"), "{described}");
    }
}
