//! Traces a call or a request that does not return: from its goroutine, through the holders of the locks that it waits for.

use super::{Step, Trace};
use crate::facts::{Blocked, Event, Fact, History, Stack, Waiter, select};
use crate::sources::Sources;

/// A leader that has refused a request this often in a row goes on doing so.
const REFUSALS_MIN: usize = 3;

type Goroutine<'a> = (&'a Event, &'a Blocked);

/// The goroutines of a node when it was last stuck.
struct Dump<'a> {
    sources: &'a Sources,
    /// Where its service reads the apply channel.
    reader: &'a Stack,
    goroutines: Vec<Goroutine<'a>>,
}

impl<'a> Dump<'a> {
    fn of(history: History<'a>, sources: &'a Sources, node: usize) -> Option<Self> {
        let is_head = |event: &&Event| matches!(event.fact, Fact::Stuck);
        let reader = &history.latest(node).find(is_head)?.at;
        let goroutines = select!(history.latest(node).take_while(|it| !is_head(it)), Fact::Blocked(it) => it).collect();
        Some(Self { sources, reader, goroutines })
    }

    fn with_waiter(&self, waiter: Waiter) -> Option<Goroutine<'a>> {
        self.goroutines.iter().copied().rfind(|(_, it)| it.waiter == waiter)
    }

    /// The goroutines that have passed a line, and are still in its function.
    fn past(&self, line: &Stack) -> Vec<Goroutine<'a>> {
        let is_past = |(event, _): &Goroutine<'_>| {
            line.0.first().is_some_and(|line| event.at.0.iter().any(|frame| self.sources.follows(frame, line)))
        };
        self.goroutines.iter().copied().filter(is_past).collect()
    }

    fn may_have_unlocked(&self, goroutine: &Event, lock: &Stack) -> bool {
        let is_unlock = |line: &str| line.to_lowercase().contains("unlock") && !line.contains("defer ");
        goroutine.at.0.iter().any(|frame| self.sources.lines_between(&lock.0[0], frame).any(is_unlock))
    }

    /// Whether a loop may have taken a lock's holder to a line above the lock, where it now waits for something else.
    fn may_be_held_above(&self, lock: &Stack) -> bool {
        let is_above = |event: &Event| event.at.0.iter().any(|frame| self.sources.follows(&lock.0[0], frame));
        self.goroutines.iter().any(|(event, it)| it.locked_at != *lock && is_above(event))
    }

    fn trace(&self, waiter: Goroutine<'a>) -> Trace {
        self.with_others(self.follow(waiter))
    }

    /// Lists the goroutines that a trace does not name.
    fn with_others(&self, mut trace: Trace) -> Trace {
        for (event, it) in self.goroutines.iter().rev() {
            if trace.steps.iter().all(|step| step.at != event.at) {
                trace.blocked.push(Step { when: event.when, text: waits(it), at: event.at.clone(), has_code: false });
            }
        }
        trace
    }

    /// Goes from a goroutine to the one that keeps it waiting.
    fn follow(&self, (mut event, mut blocked): Goroutine<'a>) -> Trace {
        let mut locks: Vec<&Stack> = Vec::new();
        let mut are_holders_known = true;
        while blocked.wants_lock && !locks.contains(&&blocked.locked_at) {
            let lock = &blocked.locked_at;
            if lock.0.is_empty() {
                return Trace::near(event, "waits for a lock whose holder the lab cannot tell");
            }
            let holder = match self.past(lock)[..] {
                // One that wants the same lock may have released it in between.
                [holder] if holder.1.locked_at != *lock || !self.may_have_unlocked(holder.0, lock) => holder,
                [] => {
                    let text = "has taken a lock, and has not released it";
                    let is_leaked = are_holders_known && !self.may_be_held_above(lock);
                    return Trace::to_line(event, lock, text).established_if(is_leaked).with(event, "waits for it");
                }
                ref several => {
                    let text = "has last taken a lock, which is never released";
                    let trace = Trace::to_line(event, lock, text).established_if(false);
                    return several
                        .iter()
                        .fold(trace, |trace, (event, it)| trace.with_code(event, &event.at, waits(it)));
                }
            };
            are_holders_known &= !self.may_have_unlocked(holder.0, lock);
            locks.push(lock);
            (event, blocked) = holder;
        }
        // A wait without a lock breaks no rule: the fault may be in the code that should end it.
        let trace = Trace::to(event, waits(blocked)).established_if(are_holders_known && !locks.is_empty());
        locks
            .iter()
            .rev()
            .fold(trace, |trace, lock| trace.with_code(event, lock, "still holds the lock that it has taken"))
    }
}

fn waits(blocked: &Blocked) -> String {
    format!("has a goroutine that {}", blocked.reason)
}

/// Those of the servers, the latest first. An early one may be of a wait that has ended.
fn dumps<'a>(history: History<'a>, sources: &'a Sources) -> Vec<Dump<'a>> {
    let mut dumps: Vec<_> = (0..history.servers).filter_map(|node| Dump::of(history, sources, node)).collect();
    dumps.sort_by_key(|dump| std::cmp::Reverse(dump.goroutines.first().map(|(event, _)| event.when.frame)));
    dumps
}

fn of_waiter(history: History<'_>, sources: &Sources, waiter: Waiter) -> Option<Trace> {
    dumps(history, sources).iter().find_map(|dump| Some(dump.trace(dump.with_waiter(waiter)?)))
}

fn only_goroutines(history: History<'_>, sources: &Sources) -> Option<Trace> {
    dumps(history, sources).first().map(|dump| dump.with_others(Trace::default()))
}

pub fn of_call(history: History<'_>, sources: &Sources) -> Option<Trace> {
    of_waiter(history, sources, Waiter::Call).or_else(|| only_goroutines(history, sources))
}

pub fn of_service(history: History<'_>, sources: &Sources) -> Option<Trace> {
    let of_reader = |dump: &Dump<'_>| match dump.past(dump.reader)[..] {
        [reader] => Some(dump.trace(reader)),
        _ => None,
    };
    of_waiter(history, sources, Waiter::Start)
        .or_else(|| dumps(history, sources).iter().find_map(of_reader))
        .or_else(|| only_goroutines(history, sources))
}

/// Traces the oldest request that is open.
pub fn of_request(history: History<'_>, sources: &Sources) -> Option<Trace> {
    let is_open = |ask: &Event| {
        let last = history.of(ask.when.node).rfind(|it| matches!(it.fact, Fact::Ask(_) | Fact::Return { .. }));
        last.is_some_and(|last| std::ptr::eq(last, ask))
    };
    let (ask, ()) = select!(history.all(), Fact::Ask(_) => ()).find(|(ask, ())| is_open(ask))?;
    let clerk = ask.when.node;
    let name = history.name(clerk);
    let since = history.since(ask);
    let answers = |history| select!(History::all(history).rev(), Fact::Answer(it) if it.clerk == clerk => it);
    let submit = select!(since.all(), Fact::Submit { clerk: it, index } if *it == clerk => *index).next_back();
    if let Some((submit, index)) = submit
        && answers(since.since(submit)).all(|(event, _)| event.when.node != submit.when.node)
        && let Some(trace) = of_handler(since.since(submit), sources, submit.when.node, index)
    {
        return Some(trace.with(submit, format!("gives {name}’s request to Raft, for index {index}")));
    }
    if let Some((last, answer)) = answers(since).next() {
        let count = answers(since).take_while(|(event, it)| event.at == last.at && it.fields == answer.fields).count();
        let text = format!("answers {name}’s request with “{}”, {count} times in a row", answer.fields);
        if count >= REFUSALS_MIN {
            // A clerk that gets its result and asks again is not the server's fault.
            return Some(if answer.has_result { Trace::near(last, text) } else { Trace::shows_at(last, text) });
        }
    }
    of_waiter(since, sources, Waiter::Handler).or_else(|| only_goroutines(since, sources))
}

/// `since` begins with the handler's call of Start.
fn of_handler(since: History<'_>, sources: &Sources, node: usize, of_index: i64) -> Option<Trace> {
    let dump = Dump::of(since, sources, node)?;
    let handler = dump.with_waiter(Waiter::Handler)?;
    if let Some(event) = since.of(node).find(|it| matches!(it.fact, Fact::Overtaken { index } if index == of_index))
        && !handler.1.wants_lock
    {
        let text = format!("applies index {of_index} before the handler has begun to wait, while that is stalled");
        return Some(dump.with_others(Trace::shows_at(event, text).with_code(
            handler.0,
            &handler.0.at,
            "still waits for it",
        )));
    }
    let trace = dump.trace(handler);
    Some(match since.of(node).find(|it| matches!(it.fact, Fact::Apply { index, .. } if index == of_index)) {
        Some(apply) => trace.with(apply, format!("applies index {of_index}, and the handler goes on waiting")),
        None => trace,
    })
}
