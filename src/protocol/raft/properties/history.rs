//! Raft's linearizability property: feeds client requests and their answers to one [`Checker`] per key.
//!
//! Linearizability is local, so each key is checked alone. This module knows what the checker does not: which request
//! an answer belongs to, that a client's numbered commands take effect in order and at most once, and that a stopped
//! node answers nothing.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::clients::reads::NOTHING;
use crate::collections::SortedMap;
use crate::history::{Checker, Limits, Pending, Transition};
use crate::message::Request;
use crate::node::{Answer, NodeId};
use crate::storage::entry::{ClientSession, Command};

const LIMITS: Limits = Limits::ONLINE;
/// The most keys that are checked, and the most clients whose requests are told apart.
const KEYS_MAX: usize = 256;
/// The most pending requests for one key.
const OPEN_MAX: usize = 256;
/// The most pending reads of one key. Beyond that the oldest is dropped, and its node's answers to reads are not
/// checked until that node has answered the dropped read too.
const READS_MAX: usize = 4;

type Value = Option<Arc<str>>;

/// What the history comes to.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Linearizability {
    #[default]
    Holds,
    /// There was too much of this key to be looked at.
    Unchecked(Arc<str>),
    /// No order explains this answer.
    Broken { node: NodeId, request: Request, result: String },
}

/// What a request does to a key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum Operation {
    Read,
    Write(Arc<str>),
    Increase(u32),
}

impl Transition for Operation {
    type State = Value;
    /// What the key holds afterwards.
    type Output = Value;
    type Trail = ();

    fn apply(&self, before: &Value) -> Option<(Value, Value)> {
        let after = match self {
            Self::Read => before.clone(),
            Self::Write(value) => Some(Arc::clone(value)),
            Self::Increase(by) => {
                let number = before.as_ref().map_or(Some(0_u64), |value| value.parse().ok());
                Some(Arc::from(number?.checked_add((*by).into())?.to_string()))
            }
        };
        Some((after.clone(), after))
    }

    fn is_read(&self) -> bool {
        matches!(self, Self::Read)
    }
}

/// Who sent a pending request, and to whom.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Caller {
    session: Option<ClientSession>,
    /// The nodes that were asked and may still answer.
    asked: Vec<NodeId>,
}

type Open = Pending<Operation, Caller>;

/// The history of one key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Register {
    checker: Checker<Operation, Caller>,
    /// How many dropped reads each node may still answer.
    dropped_reads: SortedMap<NodeId, u32>,
}

/// A client's last command.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Client {
    serial: u64,
    key: Arc<str>,
    operation: Operation,
}

/// A request that nobody asked before, and what its client had asked last until then.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct New {
    number: u64,
    before: Option<Client>,
}

/// What clients asked and were answered.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct History {
    registers: SortedMap<Arc<str>, Register>,
    clients: SortedMap<Arc<str>, Client>,
    count: u64,
    /// The request that the next state comes of, and the one that the present state came of, if it was new.
    asked: Option<New>,
    just_asked: Option<New>,
    judgement: Linearizability,
}

impl History {
    /// What it comes to so far.
    pub fn judgement(&self) -> &Linearizability {
        &self.judgement
    }

    /// A client asks.
    pub fn ask(&mut self, node: NodeId, request: &Request) {
        self.asked = None;
        let Some((key, operation, session)) = parts(request) else { return };
        if self.judgement != Linearizability::Holds {
            return;
        }
        if let Some(session) = session
            && self.is_repeated(node, session, &key, &operation)
        {
            return;
        }
        let is_full = |len: usize, is_new: bool, max: usize| is_new && len >= max;
        let is_new_client = session.is_some_and(|session| !self.clients.contains_key(&*session.client));
        if is_full(self.registers.len(), !self.registers.contains_key(&*key), KEYS_MAX)
            || is_full(self.clients.len(), is_new_client, KEYS_MAX)
        {
            self.judgement = Linearizability::Unchecked(key);
            return;
        }
        let before = session.and_then(|session| {
            let client = Client { serial: session.serial, key: Arc::clone(&key), operation: operation.clone() };
            self.clients.insert(Arc::clone(&session.client), client)
        });
        self.count += 1;
        self.asked = Some(New { number: self.count, before });
        let caller = Caller { session: session.cloned(), asked: vec![node] };
        let register = self.registers.get_or_insert_with(Arc::clone(&key), Register::default);
        if !register.invoke(self.count, operation, caller) {
            self.judgement = Linearizability::Unchecked(key);
        }
    }

    /// A node has a new state: what it answers now, it answers on the spot.
    pub fn go_on(&mut self) {
        self.just_asked = self.asked.take();
    }

    /// A client gets an answer.
    pub fn answer(&mut self, node: NodeId, request: &Request, answer: &Answer) {
        let Some((key, operation, session)) = parts(request) else { return };
        let just_asked = self.just_asked.as_ref().map(|new| new.number);
        let Some(register) = self.registers.get_mut(&*key).filter(|_| self.judgement == Linearizability::Holds) else {
            return;
        };
        // If a node was asked the same thing twice, its answer may belong to either request.
        let meant = register.ids(&|open| {
            open.operation == operation
                && open.caller.session.as_ref() == session
                && (session.is_some() || open.caller.asked.contains(&node))
        });
        let is_unsure = operation.is_read() && register.dropped_reads.contains_key(&node);
        let Some(&number) = meant.last() else {
            if operation.is_read() {
                register.answer_dropped_read(node);
            }
            return;
        };
        match answer {
            // Nothing was done with it yet.
            Answer::Refused(_) if just_asked == Some(number) => {
                register.checker.cancel(number);
                let before = self.just_asked.take().and_then(|new| new.before);
                match (session, before) {
                    (Some(session), Some(before)) => _ = self.clients.insert(Arc::clone(&session.client), before),
                    (Some(session), None) => _ = self.clients.remove(&*session.client),
                    (None, _) => {}
                }
            }
            Answer::Refused(_) => register.lose_answer(number, node),
            // This may answer a dropped read. Either way, one read fewer is pending.
            Answer::Done(_) if is_unsure => register.checker.cancel(number),
            Answer::Done(result) => {
                let accepts = |after: &Value| is_result(&key, &operation, after, result);
                let dropped = register.checker.respond(&meant, &accepts, &LIMITS);
                register.count_dropped(&dropped);
                if register.checker.witness().is_none() {
                    self.judgement = if register.checker.is_exhaustive() {
                        Linearizability::Broken { node, request: request.clone(), result: result.clone() }
                    } else {
                        Linearizability::Unchecked(key)
                    };
                }
                if let Some(session) = session {
                    self.go_past(session);
                }
            }
        }
    }

    /// A node ends: it answers nothing that it was asked.
    pub fn end(&mut self, node: NodeId) {
        for register in self.registers.values_mut() {
            register.dropped_reads.remove(&node);
            for number in register.ids(&|open| open.caller.asked.contains(&node)) {
                register.lose_answer(number, node);
            }
        }
    }

    /// Whether a client's command has no new number. The same command, sent again, takes effect once. What a client
    /// should not send with that number may take effect too, and its answer tells nothing.
    fn is_repeated(&mut self, node: NodeId, session: &ClientSession, key: &Arc<str>, operation: &Operation) -> bool {
        let Some(client) = self.clients.get(&*session.client).filter(|client| client.serial >= session.serial) else {
            return false;
        };
        let is_same = client.serial == session.serial && client.key == *key && client.operation == *operation;
        let register = self.registers.get_or_insert_with(Arc::clone(key), Register::default);
        let equal = register.ids(&|open| open.caller.session.as_ref() == Some(session) && open.operation == *operation);
        match equal.first().and_then(|&id| register.checker.caller_mut(id)) {
            Some(caller) => caller.asked.push(node),
            None if is_same => {}
            None => _ = register.checker.invoke_abandoned(operation.clone(), &LIMITS),
        }
        true
    }

    /// A client's commands take effect in the order of their numbers: what it asked before has no effect any more.
    fn go_past(&mut self, session: &ClientSession) {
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
        let mut reads = self.checker.pending().iter().filter(|open| open.operation.is_read());
        if operation.is_read()
            && reads.clone().count() >= READS_MAX
            && let Some(oldest) = reads.next().cloned()
        {
            self.checker.cancel(oldest.id);
            self.count_dropped(&[oldest.caller]);
        }
        self.checker.invoke(id, operation, caller);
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

    /// Records that `node` will not answer a request.
    fn lose_answer(&mut self, id: u64, node: NodeId) {
        let Some(caller) = self.checker.caller_mut(id) else { return };
        if let Some(index) = caller.asked.iter().position(|asked| *asked == node) {
            caller.asked.remove(index);
        }
        // A command with a session may be sent again.
        if caller.asked.is_empty() && caller.session.is_none() {
            self.checker.abandon(id, &LIMITS);
        }
    }
}

/// What a request is about, and what it does; `None` for what no client asks of the store.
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
        _ => None,
    }
}

/// The key that a request is about.
pub fn key_of(request: &Request) -> Option<Arc<str>> {
    parts(request).map(|(key, ..)| key)
}

/// What the key holds after a request that finds it so; `None` where it cannot have this answer.
pub fn held_after(request: &Request, held: Option<&str>, answer: Option<&str>) -> Option<Value> {
    let (key, operation, _) = parts(request)?;
    let (after, _) = operation.apply(&held.map(Arc::from))?;
    answer.is_none_or(|result| is_result(&key, &operation, &after, result)).then_some(after)
}

/// Whether an answer tells what a key held after a request. An answer that tells nothing of it fits whatever it held.
fn is_result(key: &str, operation: &Operation, after: &Value, result: &str) -> bool {
    let held = after.as_deref();
    match operation {
        Operation::Read => held.unwrap_or(NOTHING) == result,
        _ => match result.split_once('=') {
            Some((told, value)) if told == key => held == Some(value),
            _ => true,
        },
    }
}

#[cfg(test)]
mod tests;
