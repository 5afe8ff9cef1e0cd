//! Judges a [`History`]. Linearizability is local, so each key is checked on its own.
//!
//! A failed operation did not take place, whatever the reason, so even a failed compare-and-set says nothing about the
//! register. A read without a result says nothing either. Both are left out.

use std::collections::BTreeMap;
use std::mem::discriminant;
use std::sync::Arc;

use super::FormError;
use super::calls::{Action, Call, Disorder, History};
use super::checker::Limits;
use super::jepsen::{EntryKind, NIL};
use super::missing::{self, Calls};
use super::model::{CasRegister, Invocation, Model, Response, TextInvocation, TextResponse, TextStore};
use super::monitored::{self, Access};
use super::recorded::{Judgement, Linearization, OFFLINE, Operation, linearize};

/// A first search keeps only a few candidates, so its cost per response is bounded. It usually finds an order even when
/// there are too many timed-out operations to keep track of every order.
const NARROW: Limits = Limits { steps_max: 256, steps_after_cut_max: 64, candidates_max: 16, ..OFFLINE };

/// Checks a history in one of Jepsen's formats. Returns the verdict, whose position is a line, and the number of
/// operations that did not fail. A history whose file is cut off, or whose verdict depends on a missing value or on the
/// order that its times contradict, is unchecked at its last line.
///
/// # Errors
/// As [`History::read`].
pub fn judge_text(text: &str) -> Result<(Judgement, usize), FormError> {
    let history = History::read(text)?;
    history.check_model()?;
    let mut judgement = history.linearize().judgement;
    if !matches!(judgement, Judgement::Unchecked(_)) && history.ambiguity(judgement).is_some() {
        judgement = Judgement::Unchecked(history.events.len() - 1);
    }
    let judgement = map_position(judgement, |event| history.events[event].line);
    Ok((judgement, history.calls.len() - history.failed_len()))
}

fn map_position(judgement: Judgement, map: impl Fn(usize) -> usize) -> Judgement {
    match judgement {
        Judgement::Linearizable => Judgement::Linearizable,
        Judgement::Broken(position) => Judgement::Broken(map(position)),
        Judgement::Unchecked(position) => Judgement::Unchecked(map(position)),
    }
}

/// The checker's position of an event. It leaves room for the initial write, and for a response just before an event.
fn position(event: usize) -> usize {
    2 * event + 3
}

/// The operations on one key, each with its index in [`History::calls`]. The initial write has none.
type Operations<M> = Vec<(Option<usize>, Operation<M>)>;

impl History {
    /// How many operations failed.
    pub fn failed_len(&self) -> usize {
        self.calls.iter().filter(|call| call.outcome == EntryKind::Fail).count()
    }

    /// Why the history is undecided, as sentences, given what [`linearize`](Self::linearize) has found. `None` if that
    /// judgement stands.
    pub fn doubt(&self, judgement: Judgement) -> Option<String> {
        if let Judgement::Unchecked(event) = judgement {
            return Some(format!("There are too many concurrent operations at line {}.", self.events[event].line));
        }
        let vacuity = self.vacuity().filter(|_| judgement == Judgement::Linearizable);
        self.ambiguity(judgement).or(vacuity.map(str::to_owned))
    }

    /// Why the file may stand for a history with another judgement, as sentences.
    fn ambiguity(&self, judgement: Judgement) -> Option<String> {
        const ADVICE: &str = "Put the entries in real-time order, or remove that field.";
        let is_linearizable = judgement == Judgement::Linearizable;
        match &self.disorder {
            Some(Disorder { example, sorted: None }) => {
                Some(format!("{example}, but not all operations can be ordered by it. {ADVICE}"))
            }
            Some(Disorder { example, sorted: Some(sorted) })
                if discriminant(&sorted.linearize().judgement) != discriminant(&judgement) =>
            {
                let found = if is_linearizable { "linearizable" } else { "not linearizable" };
                Some(format!("{example}. The history is {found} only in the order of the file. {ADVICE}"))
            }
            _ if !is_linearizable => None,
            _ => self.missing_value().or_else(|| {
                Some(format!("The file is cut off in line {}, while an operation is open.", self.cut_line?))
            }),
        }
    }

    /// The first missing value on which a result may depend, as sentences.
    fn missing_value(&self) -> Option<String> {
        let event =
            |call: &Call| call.completed.filter(|_| matches!(call.action, Action::Read(_))).unwrap_or(call.invoked);
        let first = self.keys().values().flat_map(missing::dependencies).flatten().map(event).min()?;
        Some(format!(
            "Line {} has no field “value”, and the verdict depends on it. Write that field even if it is nil, 0 or empty.",
            self.events[first].line
        ))
    }

    /// Why it would mean nothing that this history is linearizable, as a sentence.
    fn vacuity(&self) -> Option<&'static str> {
        let succeeded = || self.calls.iter().filter(|call| call.outcome == EntryKind::Ok);
        let mut updates = self.calls.iter().filter(|call| !matches!(call.action, Action::Read(_)));
        if succeeded().next().is_none() {
            Some("No operation succeeded, so nothing was checked.")
        } else if !succeeded().any(|call| matches!(call.action, Action::Read(_) | Action::Cas(..))) {
            Some("No read or compare-and-set succeeded, so nothing was checked: writes alone fit any order.")
        } else if updates.clone().all(|call| call.outcome == EntryKind::Fail) {
            Some("No update took effect, so the reads were only compared with the initial value.")
        } else if updates.all(|call| matches!(&call.action, Action::Write(value) if *value == self.initial)) {
            Some("Every write writes the initial value, so any order explains the reads.")
        } else {
            None
        }
    }

    /// The operations of each key that may have had an effect or a result.
    fn keys(&self) -> BTreeMap<Option<&str>, Calls<'_>> {
        let mut keys: BTreeMap<Option<&str>, Calls<'_>> = BTreeMap::new();
        for (index, call) in self.calls.iter().enumerate() {
            let is_read = matches!(call.action, Action::Read(_));
            if call.outcome == EntryKind::Ok || (call.outcome != EntryKind::Fail && !is_read) {
                keys.entry(call.key.as_deref()).or_default().push((index, call));
            }
        }
        keys
    }

    /// Checks the history. The verdict's position is an index into [`events`](Self::events), and the order has indices
    /// into [`calls`](Self::calls). Of several keys, the earliest violation is reported.
    pub fn linearize(&self) -> Linearization {
        let (has_appends, is_store) = (self.has_appends(), self.calls.iter().any(Call::is_of_store));
        let rank = |judgement: &Judgement| match *judgement {
            Judgement::Broken(position) => (0, position),
            Judgement::Unchecked(position) => (1, position),
            Judgement::Linearizable => (2, 0),
        };
        let mut judgement = Judgement::Linearizable;
        let mut placed = BTreeMap::new();
        for calls in self.keys().values() {
            let calls = &missing::without_dependent_results(calls);
            let (of_key, order) = match has_appends {
                true => check(store_operations(calls, &self.initial), Access::of_store),
                false => check(register_operations(calls, &self.initial, is_store), Access::of_register),
            };
            judgement = std::cmp::min_by_key(judgement, of_key, rank);
            // Each operation takes effect as early as it can, which merges the keys into one valid order.
            let mut event = 0;
            for index in order {
                event = event.max(self.calls[index].invoked);
                placed.insert((event, placed.len()), index);
            }
        }
        Linearization { judgement, order: placed.into_values().collect() }
    }
}

/// Tries the searches in the order of their cost, until one decides.
fn check<M: Model>(operations: Operations<M>, access: fn(&Operation<M>) -> Access) -> (Judgement, Vec<usize>) {
    let (indices, operations): (Vec<_>, Vec<_>) = operations.into_iter().unzip();
    let quick = linearize(&operations, &NARROW);
    let Linearization { judgement, order } = match quick.judgement {
        Judgement::Unchecked(_) => {
            monitored::decide(&operations, access).unwrap_or_else(|| linearize(&operations, &OFFLINE))
        }
        _ => quick,
    };
    let event = |position: usize| position.saturating_sub(2) / 2;
    (map_position(judgement, event), order.into_iter().filter_map(|index| indices[index]).collect())
}

fn operations<M: Model>(
    calls: &[(usize, Call)],
    initial: &Arc<str>,
    mut convert: impl FnMut(&Action) -> (M::Invocation, M::Response),
) -> Operations<M> {
    let (asked, response) = convert(&Action::Write(initial.clone()));
    let mut operations = vec![(None, Operation { asked, called: 0, returned: Some((response, 1)) })];
    for (index, call) in calls {
        let (asked, response) = convert(&call.action);
        let returned =
            call.completed.filter(|_| call.outcome == EntryKind::Ok).map(|event| (response, position(event)));
        operations.push((Some(*index), Operation { asked, called: position(call.invoked), returned }));
    }
    operations
}

fn store_operations(calls: &[(usize, Call)], initial: &Arc<str>) -> Operations<TextStore> {
    // Without its quotes; escapes can stay, because they concatenate like the characters that they stand for.
    let content = |value: &str| value.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')).unwrap_or("").into();
    operations(calls, initial, |action| match action {
        Action::Read(value) => (TextInvocation::Get, TextResponse::Text(content(value))),
        Action::Write(value) => (TextInvocation::Put(content(value)), TextResponse::Done),
        Action::Append(value) => (TextInvocation::Append(content(value)), TextResponse::Done),
        Action::Cas(..) => unreachable!("a history with both :append and :cas is refused"),
    })
}

fn register_operations(calls: &[(usize, Call)], initial: &Arc<str>, is_store: bool) -> Operations<CasRegister> {
    let mut numbers: BTreeMap<Arc<str>, i64> = BTreeMap::new();
    let mut number = |value: &Arc<str>| {
        let next = numbers.len() as i64;
        *numbers.entry(if is_store && &**value == "\"\"" { NIL.into() } else { value.clone() }).or_insert(next)
    };
    let mut operations = operations(calls, initial, |action| match action {
        Action::Read(value) => (Invocation::Read, Response::Value(Some(number(value)))),
        Action::Write(value) => (Invocation::Write(number(value)), Response::Done),
        Action::Cas(from, to) => (Invocation::Cas(number(from), number(to)), Response::Done),
        Action::Append(_) => unreachable!("a history with :append is checked as a string store"),
    });
    resolve_unknown_outcomes(&mut operations, numbers.len());
    operations
}

/// How the operations on a register use one value.
#[derive(Clone, Copy, Default)]
struct Usage {
    writers: usize,
    /// Whether a read returns it or a compare-and-set expects it.
    is_needed: bool,
    /// The position of the first response that proves that the register held it.
    first_seen: Option<usize>,
}

/// An update with an unknown outcome stays possible forever, and slows down the check of every later response. Two
/// cases can be decided without changing the verdict. If nothing needs its value, it may as well never have happened.
/// If it is the only writer of a value that was seen, it happened before that value was first seen.
fn resolve_unknown_outcomes(operations: &mut Operations<CasRegister>, values_len: usize) {
    let written = |operation: &Operation<CasRegister>| match operation.asked {
        Invocation::Write(value) | Invocation::Cas(_, value) => Some(value as usize),
        Invocation::Read => None,
    };
    let mut usages = vec![Usage::default(); values_len];
    for (_, operation) in operations.iter() {
        if let Some(value) = written(operation) {
            usages[value].writers += 1;
        }
        if let (Invocation::Cas(value, _), _) | (_, Some((Response::Value(Some(value)), _))) =
            (operation.asked, operation.returned)
        {
            let usage = &mut usages[value as usize];
            usage.is_needed = true;
            usage.first_seen = usage.first_seen.into_iter().chain(operation.returned.map(|(_, at)| at)).min();
        }
    }
    operations.retain_mut(|(_, operation)| {
        let Some(value) = written(operation).filter(|_| operation.returned.is_none()) else { return true };
        let usage = usages[value];
        let deadline = usage.first_seen.filter(|seen| usage.writers == 1 && *seen > operation.called);
        operation.returned = deadline.map(|seen| (Response::Done, seen - 1));
        usage.is_needed
    });
}
