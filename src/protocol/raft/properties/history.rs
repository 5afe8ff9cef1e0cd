//! Raft's linearizability property: feeds client requests and their answers to one [`Checker`] per key.
//!
//! Linearizability is local, so each key is checked alone. This module knows what the checker does not: which request
//! an answer belongs to, that a client's numbered commands take effect in order and at most once, and that a stopped
//! node answers nothing.
//!
//! A request whose outcome is unknown may take effect at any later time. One that has definitely failed must never
//! take effect, unless another attempt with the same session is still open.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::clients::answers::mismatch;
use crate::collections::SortedMap;
use crate::history::{Checker, Limits, Pending, Transition};
use crate::message::Request;
use crate::node::{Answer, AnswerKind, NodeId};
use crate::storage::entry::{ClientSession, Command};

const LIMITS: Limits = Limits::ONLINE;
/// Maximum number of keys with a value or an unresolved request, and of client sessions that are tracked.
pub const KEYS_MAX: usize = 256;
/// Maximum number of pending requests for one key.
const OPEN_MAX: usize = 256;
/// Maximum number of pending reads of one key. Beyond that the oldest is dropped, and its node's answers to reads are
/// not checked until that node has answered the dropped read too. The verdict says so if one of them has a result.
const READS_MAX: usize = 32;
/// The same beside more than [`FEW_UPDATES`] pending updates. Each of their many orders has its own copy of the reads.
const CONTENDED_READS_MAX: usize = 4;
const FEW_UPDATES: usize = 4;

type Value = Option<Arc<str>>;

/// The verdict on a history.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Linearizability {
    #[default]
    Holds,
    /// The history of this key exceeded the checker's limits. The other keys are still checked.
    Unchecked(Arc<str>),
    /// The same, because a request for this key exceeded [`KEYS_MAX`].
    Untracked(Arc<str>),
    /// No linearization explains this answer. Without a `result`, a request was refused although it took effect.
    Broken { node: NodeId, request: Request, result: Option<String> },
}

/// An operation on a single key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum Operation {
    Read,
    Write(Arc<str>),
    Increase(u32),
    CompareAndSet { expected: Arc<str>, value: Arc<str> },
}

impl Transition for Operation {
    type State = Value;
    /// The key's value after the operation; `None` if a comparison failed.
    type Output = Option<Value>;
    type Trail = ();

    fn apply(&self, before: &Value) -> Option<(Value, Option<Value>)> {
        let after = match self {
            Self::Read => before.clone(),
            Self::CompareAndSet { expected, .. } if before.as_deref().unwrap_or(Answer::EMPTY) != &**expected => {
                return Some((before.clone(), None));
            }
            Self::Write(value) | Self::CompareAndSet { value, .. } => Some(Arc::clone(value)),
            Self::Increase(by) => {
                let number = before.as_ref().map_or(Some(0_u64), |value| value.parse().ok());
                Some(Arc::from(number?.checked_add((*by).into())?.to_string()))
            }
        };
        Some((after.clone(), Some(after)))
    }

    fn is_read(&self) -> bool {
        matches!(self, Self::Read)
    }
}

/// The session of a pending request, and the state of its attempts.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Caller {
    session: Option<ClientSession>,
    /// The nodes that were asked and may still answer.
    asked: Vec<NodeId>,
    /// Whether an attempt has ended with an unknown outcome.
    is_uncertain: bool,
}

type Open = Pending<Operation, Caller>;

/// The history of one key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Register {
    checker: Checker<Operation, Caller>,
    /// How many dropped reads each node may still answer.
    dropped_reads: SortedMap<NodeId, u32>,
    /// Whether it has exceeded a limit, and takes no more requests or answers.
    is_unchecked: bool,
}

/// A client's last command that has a result, or whose key is not checked.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Client {
    serial: u64,
    key: Arc<str>,
    operation: Operation,
}

/// The history of client requests and responses.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct History {
    registers: SortedMap<Arc<str>, Register>,
    clients: SortedMap<Arc<str>, Client>,
    count: u64,
    /// Whether a key has been turned away. From then on, a key without a register may have any value.
    is_full: bool,
    verdict: Linearizability,
}

impl History {
    /// The verdict so far.
    pub fn verdict(&self) -> &Linearizability {
        &self.verdict
    }

    /// Records the invocation of a request at `node`.
    pub fn ask(&mut self, node: NodeId, request: &Request) {
        let Some((key, operation, session)) = parts(request) else { return };
        if self.is_broken() {
            return;
        }
        let is_untracked_client =
            |session: &ClientSession| self.clients.len() >= KEYS_MAX && !self.clients.contains_key(&*session.client);
        if session.is_some_and(is_untracked_client) {
            self.admit(&key);
            return self.give_up(key, Linearizability::Untracked);
        }
        if !self.admit(&key) {
            if let Some(session) = session {
                self.remember(session, key, operation);
            }
            return;
        }
        if let Some(session) = session
            && self.is_repeated(node, session, &key, &operation)
        {
            return;
        }
        self.count += 1;
        let caller = Caller { session: session.cloned(), asked: vec![node], is_uncertain: false };
        let register = self.registers.get_or_insert_with(Arc::clone(&key), Register::default);
        if !register.invoke(self.count, operation, caller) {
            self.give_up(key, Linearizability::Unchecked);
        }
    }

    fn is_broken(&self) -> bool {
        matches!(self.verdict, Linearizability::Broken { .. })
    }

    /// Gives a key a register if there is room. Returns whether the key is checked.
    fn admit(&mut self, key: &Arc<str>) -> bool {
        if let Some(register) = self.registers.get(&**key) {
            return !register.is_unchecked;
        }
        if !self.is_full && self.registers.len() >= KEYS_MAX {
            // A key that was only read, or whose writes were refused, has nothing to remember.
            let blank = Register::default();
            self.registers.retain(|_, register| *register != blank);
            self.is_full = self.registers.len() >= KEYS_MAX;
        }
        if self.is_full {
            self.give_up(Arc::clone(key), Linearizability::Untracked);
        } else {
            self.registers.insert(Arc::clone(key), Register::default());
        }
        !self.is_full
    }

    /// Stops checking one key. The verdict names the first such key.
    fn give_up(&mut self, key: Arc<str>, verdict: fn(Arc<str>) -> Linearizability) {
        if let Some(register) = self.registers.get_mut(&*key) {
            register.is_unchecked = true;
        }
        if self.verdict == Linearizability::Holds {
            self.verdict = verdict(key);
        }
    }

    /// Records that a client has used this serial number.
    fn remember(&mut self, session: &ClientSession, key: Arc<str>, operation: Operation) {
        if self.clients.get(&*session.client).is_none_or(|last| last.serial <= session.serial) {
            self.clients.insert(Arc::clone(&session.client), Client { serial: session.serial, key, operation });
        }
    }

    /// Records the response to a request.
    pub fn answer(&mut self, node: NodeId, request: &Request, answer: &Answer) {
        let Some((key, operation, session)) = parts(request) else { return };
        let is_broken = self.is_broken();
        let Some(register) = self.registers.get_mut(&*key).filter(|register| !is_broken && !register.is_unchecked)
        else {
            return;
        };
        // If a node was asked the same thing twice, its answer may belong to either request.
        let matching = register.ids(&|open| {
            open.operation == operation
                && open.caller.session.as_ref() == session
                && (session.is_some() || open.caller.asked.contains(&node))
        });
        let is_unsure = operation.is_read() && register.dropped_reads.contains_key(&node);
        if is_unsure && answer.kind() == AnswerKind::Done && self.verdict == Linearizability::Holds {
            self.verdict = Linearizability::Unchecked(Arc::clone(&key));
        }
        let Some(&number) = matching.last() else {
            if operation.is_read() {
                register.answer_dropped_read(node);
            }
            return;
        };
        let has_result = answer.kind() == AnswerKind::Done || is_failed_comparison(request, answer.text());
        // The answer may belong to a dropped read. Either way, one read fewer is pending.
        if operation.is_read() && (is_unsure || !has_result) {
            return register.checker.cancel(number);
        }
        if has_result {
            let accepts = |output: &Option<Value>| is_result(&key, &operation, output, answer.text());
            let dropped = register.checker.respond(&matching, &accepts, &LIMITS);
            register.count_dropped(&dropped);
        } else if session.is_some() {
            register.end_attempt(number, node, answer.kind());
        } else if answer.kind() == AnswerKind::Failed {
            register.checker.fail(&matching, &LIMITS);
        } else {
            register.mark_uncertain(&matching);
        }
        if session.is_none() {
            register.abandon_if_all_uncertain(&matching);
        }
        if register.checker.witness().is_none() {
            if register.checker.is_exhaustive() {
                let result = has_result.then(|| answer.text().to_owned());
                self.verdict = Linearizability::Broken { node, request: request.clone(), result };
            } else {
                self.give_up(Arc::clone(&key), Linearizability::Unchecked);
            }
        }
        if let Some(session) = session.filter(|_| has_result) {
            self.remember(session, key, operation);
            self.expire_earlier(session);
        }
    }

    /// Records that a node has stopped, which makes the outcome of all its pending requests unknown.
    pub fn end(&mut self, node: NodeId) {
        for register in self.registers.values_mut() {
            register.dropped_reads.remove(&node);
            for id in register.ids(&|open| open.caller.asked.contains(&node)) {
                let Some(caller) = register.checker.caller_mut(id) else { continue };
                caller.asked.retain(|asked| *asked != node);
                caller.is_uncertain = true;
                // A command with a session may be sent again.
                if caller.session.is_none() {
                    register.checker.abandon(id, &LIMITS);
                }
            }
        }
    }

    /// Handles a command whose number is not new, and returns whether it was one. A retry takes effect once. Another
    /// command with a used number may take effect too, and its answer is not checked.
    fn is_repeated(&mut self, node: NodeId, session: &ClientSession, key: &Arc<str>, operation: &Operation) -> bool {
        let has_number = |open: &Open| open.caller.session.as_ref() == Some(session);
        let last = self.clients.get(&*session.client).filter(|last| last.serial >= session.serial);
        if last.is_none() && !self.registers.values().any(|register| register.checker.pending().iter().any(has_number))
        {
            return false;
        }
        let is_completed =
            last.is_some_and(|last| last.serial == session.serial && last.key == *key && last.operation == *operation);
        let register = self.registers.get_or_insert_with(Arc::clone(key), Register::default);
        let equal = register.ids(&|open| has_number(open) && open.operation == *operation);
        match equal.first().and_then(|&id| register.checker.caller_mut(id)) {
            Some(caller) => caller.asked.push(node),
            None if is_completed => {}
            None => _ = register.checker.invoke_abandoned(operation.clone(), &LIMITS),
        }
        true
    }

    /// Expires a client's pending commands with lower serial numbers, which can no longer take effect.
    fn expire_earlier(&mut self, session: &ClientSession) {
        let is_earlier = |open: &Open| {
            let other = open.caller.session.as_ref();
            other.is_some_and(|other| other.client == session.client && other.serial < session.serial)
        };
        for register in self.registers.values_mut() {
            for id in register.ids(&is_earlier) {
                let dropped = register.checker.expire(id, &LIMITS);
                register.count_dropped(&dropped);
            }
        }
    }
}

impl Register {
    /// The ids of the matching pending requests, oldest first.
    fn ids(&self, matches: &dyn Fn(&Open) -> bool) -> Vec<u64> {
        self.checker.pending().iter().filter(|open| matches(open)).map(|open| open.id).collect()
    }

    /// Adds a pending request. Returns whether there are still at most [`OPEN_MAX`].
    fn invoke(&mut self, id: u64, operation: Operation, caller: Caller) -> bool {
        self.checker.invoke(id, operation, caller);
        let reads = self.ids(&|open| open.operation.is_read());
        let is_contended = self.checker.pending().len() - reads.len() > FEW_UPDATES;
        let reads_max = if is_contended { CONTENDED_READS_MAX } else { READS_MAX };
        for &oldest in &reads[..reads.len().saturating_sub(reads_max)] {
            let caller = self.checker.caller_mut(oldest).cloned();
            self.checker.cancel(oldest);
            self.count_dropped(caller.as_slice());
        }
        self.checker.pending().len() <= OPEN_MAX
    }

    /// Remembers that these reads are no longer checked but may still be answered.
    fn count_dropped(&mut self, reads: &[Caller]) {
        for node in reads.iter().flat_map(|read| &read.asked) {
            *self.dropped_reads.get_or_insert_with(*node, || 0) += 1;
        }
    }

    fn answer_dropped_read(&mut self, node: NodeId) {
        let Some(count) = self.dropped_reads.get_mut(&node) else { return };
        *count -= 1;
        if *count == 0 {
            self.dropped_reads.remove(&node);
        }
    }

    /// One attempt at a command with a session has ended without a result. The command has failed once all have.
    fn end_attempt(&mut self, id: u64, node: NodeId, kind: AnswerKind) {
        let Some(caller) = self.checker.caller_mut(id) else { return };
        let Some(index) = caller.asked.iter().position(|asked| *asked == node) else { return };
        caller.asked.remove(index);
        caller.is_uncertain |= kind == AnswerKind::Unknown;
        if caller.asked.is_empty() && !caller.is_uncertain {
            self.checker.fail(&[id], &LIMITS);
        }
    }

    /// One of these identical updates has an unknown outcome, but it is not known which, so all stay pending. Marks the
    /// oldest, because an answer removes the newest.
    fn mark_uncertain(&mut self, ids: &[u64]) {
        let unmarked = self.ids(&|open| ids.contains(&open.id) && !open.caller.is_uncertain);
        if let Some(caller) = unmarked.first().and_then(|&id| self.checker.caller_mut(id)) {
            caller.is_uncertain = true;
        }
    }

    /// Abandons these equal updates once none of them can be answered any more.
    fn abandon_if_all_uncertain(&mut self, ids: &[u64]) {
        if self.checker.pending().iter().all(|open| !ids.contains(&open.id) || open.caller.is_uncertain) {
            ids.iter().for_each(|&id| self.checker.abandon(id, &LIMITS));
        }
    }
}

/// Splits a request into key, operation and session; `None` if it does not access the store.
fn parts(request: &Request) -> Option<(Arc<str>, Operation, Option<&ClientSession>)> {
    match request {
        Request::Read { key, .. } => Some((Arc::clone(key), Operation::Read, None)),
        Request::Write { command: Command::Write { key, value }, session } => {
            let key = key.clone().unwrap_or_else(|| Arc::from(Command::PLAIN_KEY));
            Some((key, Operation::Write(Arc::clone(value)), session.as_ref()))
        }
        Request::Write { command: Command::Increase { key, by }, session } => {
            Some((Arc::clone(key), Operation::Increase(*by), session.as_ref()))
        }
        Request::CompareAndSet { key, expected, value, session } => {
            let operation = Operation::CompareAndSet { expected: Arc::clone(expected), value: Arc::clone(value) };
            Some((Arc::clone(key), operation, session.as_ref()))
        }
        _ => None,
    }
}

/// Whether this is the refusal of a compare-and-set that found another value.
pub fn is_failed_comparison(request: &Request, why: &str) -> bool {
    matches!(request, Request::CompareAndSet { key, expected, .. } if why == mismatch(key, expected))
}

/// The key that a request accesses.
pub fn key_of(request: &Request) -> Option<Arc<str>> {
    parts(request).map(|(key, ..)| key)
}

/// The key's value after applying `request` to the value `held`; `None` if that cannot produce `answer`.
pub fn held_after(request: &Request, held: Option<&str>, answer: Option<&str>) -> Option<Value> {
    let (key, operation, _) = parts(request)?;
    let (after, output) = operation.apply(&held.map(Arc::from))?;
    answer.is_none_or(|result| is_result(&key, &operation, &output, result)).then_some(after)
}

/// Whether an answer agrees with an operation's output. A result that names no value agrees with any.
fn is_result(key: &str, operation: &Operation, output: &Option<Value>, result: &str) -> bool {
    let held = output.as_ref().and_then(|after| after.as_deref());
    match operation {
        Operation::Read => held.unwrap_or(Answer::EMPTY) == result,
        Operation::CompareAndSet { expected, .. } if result == mismatch(key, expected) => output.is_none(),
        _ => match result.split_once('=') {
            Some((result_key, value)) if result_key == key => held == Some(value),
            _ => true,
        },
    }
}

#[cfg(test)]
mod tests;
