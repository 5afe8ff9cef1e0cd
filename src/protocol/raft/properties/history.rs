//! Whether one order of the clients' requests explains all answers: requests and answers come in, a judgement goes out.
//!
//! Each key is judged alone (linearizability is local), and after each answer (what a longer history allows, a shorter
//! one does). The commands of a client that numbers them take effect in that order, each once at most.
//!
//! Kept are the candidates in which all answers so far can be explained: what the key holds in each, and which open
//! commands have taken effect in it. An answer lets open commands take effect, one after the other, until it fits (Wing
//! and Gong's search, just in time as in Lowe's); candidates that come to the same are one. The search has a bound. As
//! long as any candidate is left, the history is explained for sure; if the last one goes and the bound was met before,
//! then nothing is known, and that is the judgement.

use std::collections::VecDeque;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::SortedMap;
use crate::node::{Answer, NodeId};
use crate::protocol::raft::clients::reads::NOTHING;
use crate::protocol::raft::message::Request;
use crate::protocol::raft::storage::entry::{ClientSession, Command};

/// The most candidates that are looked at for one answer.
const LOOKS_MAX: usize = 1_024;
/// The same, once not all candidates are known any more.
const LOOKS_WHERE_NOT_WHOLE_MAX: usize = 128;
/// The most candidates that are kept of a key.
const CANDIDATES_MAX: usize = 64;
/// The most keys that are judged, and the most clients whose requests are told apart.
const KEYS_MAX: usize = 256;
/// The most commands about a key that are open at a time, and the most kinds of commands whose outcome nobody learns.
const OPEN_MAX: usize = 256;
/// The most reads of a key that are open at a time, and the most values that the key holds while one is. A read beyond
/// that is let go, the oldest first: until its node has answered it too, nothing is said of that node's answers to such
/// a read.
const READS_MAX: usize = 4;
const HELD_MAX: usize = 8;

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

impl Operation {
    /// What the key holds afterwards; `None` for what changes nothing because it cannot be done.
    fn after(&self, before: &Value) -> Option<Value> {
        match self {
            Self::Read => None,
            Self::Write(value) => Some(Some(Arc::clone(value))),
            Self::Increase(by) => {
                let number = before.as_ref().map_or(Some(0_u64), |value| value.parse().ok());
                Some(Some(Arc::from(number?.checked_add((*by).into())?.to_string())))
            }
        }
    }
}

/// A request that is not answered yet.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Open {
    number: u64,
    operation: Operation,
    session: Option<ClientSession>,
    /// The nodes that may still answer it: each that was asked.
    asked: Vec<NodeId>,
}

/// One candidate in which all answers can be explained.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Candidate {
    value: Value,
    /// The open commands that have taken effect, and what the key held then, in the order of their numbers.
    done: Vec<(u64, Value)>,
    /// The open reads, and all that the key held since each was asked.
    reads: Vec<(u64, Vec<Value>)>,
    /// How many of each kind of abandoned commands have taken effect.
    used: Vec<u32>,
}

/// What clients asked about one key.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Register {
    open: Vec<Open>,
    /// Commands of whose outcome nobody will hear, and how many of each: they take effect at any time, or never.
    abandoned: Vec<(Operation, u32)>,
    /// How many reads were let go that a node may still answer.
    let_go: SortedMap<NodeId, u32>,
    candidates: Vec<Candidate>,
    /// Whether these are all candidates.
    is_whole: bool,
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
        let open = Open { number: self.count, operation, session: session.cloned(), asked: vec![node] };
        let register = self.registers.get_or_insert_with(Arc::clone(&key), Register::new);
        if !register.begin(open) {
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
        let is_meant = |open: &&Open| {
            open.operation == operation
                && open.session.as_ref() == session
                && (session.is_some() || open.asked.contains(&node))
        };
        // Where a node was asked the same twice, nobody can tell which of them it answers.
        let meant: Vec<u64> = register.open.iter().filter(is_meant).map(|open| open.number).collect();
        let is_unsure = operation == Operation::Read && register.let_go.contains_key(&node);
        let Some(&number) = meant.last() else {
            if operation == Operation::Read {
                register.hear_of_let_go(node);
            }
            return;
        };
        match answer {
            // Nothing was done with it yet.
            Answer::Refused(_) if just_asked == Some(number) => {
                register.forget(number);
                let before = self.just_asked.take().and_then(|new| new.before);
                match (session, before) {
                    (Some(session), Some(before)) => _ = self.clients.insert(Arc::clone(&session.client), before),
                    (Some(session), None) => _ = self.clients.remove(&*session.client),
                    (None, _) => {}
                }
            }
            Answer::Refused(_) => register.is_not_answered(number, node),
            // It may be the answer to a read that was let go: whichever it is, one less is open.
            Answer::Done(_) if is_unsure => register.forget(number),
            Answer::Done(result) => {
                let is_explained =
                    register.explain(&meant, &operation, |after| is_result(&key, &operation, after, result));
                if !is_explained {
                    self.judgement = if register.is_whole {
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
            register.let_go.remove(&node);
            let open = register.open.iter().filter(|open| open.asked.contains(&node));
            for number in open.map(|open| open.number).collect::<Vec<_>>() {
                register.is_not_answered(number, node);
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
        let register = self.registers.get_or_insert_with(Arc::clone(key), Register::new);
        let open = register
            .open
            .iter_mut()
            .find(|open| open.session.as_ref() == Some(session) && open.operation == *operation);
        match open {
            Some(open) => open.asked.push(node),
            None if is_same => {}
            None => _ = register.kind_of(operation.clone()),
        }
        true
    }

    /// A client's commands take effect in the order of their numbers: what it asked before has no effect any more.
    fn go_past(&mut self, session: &ClientSession) {
        let is_earlier = |open: &&Open| {
            let other = open.session.as_ref();
            other.is_some_and(|other| other.client == session.client && other.serial < session.serial)
        };
        for register in self.registers.values_mut() {
            let earlier: Vec<u64> = register.open.iter().filter(is_earlier).map(|open| open.number).collect();
            earlier.into_iter().for_each(|number| register.end(number));
        }
    }
}

impl Register {
    fn new() -> Self {
        Self {
            open: Vec::new(),
            abandoned: Vec::new(),
            let_go: SortedMap::new(),
            candidates: vec![Candidate::default()],
            is_whole: true,
        }
    }

    /// A request is open from here on. Whether there is room for it.
    fn begin(&mut self, open: Open) -> bool {
        if open.operation == Operation::Read {
            let reads = || self.open.iter().filter(|open| open.operation == Operation::Read);
            let oldest = reads().next().filter(|_| reads().count() >= READS_MAX).map(|open| open.number);
            if let Some(oldest) = oldest {
                self.let_go(oldest);
                self.forget(oldest);
            }
            self.candidates
                .iter_mut()
                .for_each(|candidate| candidate.reads.push((open.number, vec![candidate.value.clone()])));
        }
        self.open.push(open);
        self.open.len() <= OPEN_MAX
    }

    /// A read is not looked at any more, though it may still be answered.
    fn let_go(&mut self, number: u64) {
        for open in self.open.iter().filter(|open| open.number == number) {
            open.asked.iter().for_each(|node| *self.let_go.get_or_insert_with(*node, || 0) += 1);
        }
    }

    /// A node answers a read that was let go.
    fn hear_of_let_go(&mut self, node: NodeId) {
        let Some(count) = self.let_go.get_mut(&node) else { return };
        *count -= 1;
        if *count == 0 {
            self.let_go.remove(&node);
        }
    }

    /// A request that had no effect and has none.
    fn forget(&mut self, number: u64) {
        self.open.retain(|open| open.number != number);
        for candidate in &mut self.candidates {
            candidate.done.retain(|(done, _)| *done != number);
            candidate.reads.retain(|(read, _)| *read != number);
        }
        let candidates = std::mem::take(&mut self.candidates);
        self.unite(candidates);
    }

    /// A command has taken effect by now, or never will.
    fn end(&mut self, number: u64) {
        let Some(operation) = self.open.iter().find(|open| open.number == number).map(|open| open.operation.clone())
        else {
            return;
        };
        let never: Vec<Candidate> =
            self.candidates.iter().map(|candidate| candidate.clone().without(number, number)).collect();
        self.explain(&[number], &operation, |_| true);
        let candidates = never.into_iter().chain(std::mem::take(&mut self.candidates)).collect();
        self.unite(candidates);
    }

    /// One that was asked will not answer.
    fn is_not_answered(&mut self, number: u64, node: NodeId) {
        let Some(open) = self.open.iter_mut().find(|open| open.number == number) else { return };
        if let Some(place) = open.asked.iter().position(|asked| *asked == node) {
            open.asked.remove(place);
        }
        // A command of a known client may be sent again.
        if open.asked.is_empty() && open.session.is_none() {
            self.abandon(number);
        }
    }

    /// Nobody will learn what came of a request.
    fn abandon(&mut self, number: u64) {
        let Some(place) = self.open.iter().position(|open| open.number == number) else { return };
        if self.open[place].operation == Operation::Read {
            return self.forget(number);
        }
        let Open { operation, .. } = self.open.remove(place);
        let kind = self.kind_of(operation);
        for candidate in &mut self.candidates {
            let Some(place) = candidate.done.iter().position(|(done, _)| *done == number) else { continue };
            candidate.done.remove(place);
            if let Some(used) = candidate.used.get_mut(kind) {
                *used += 1;
            }
        }
        let candidates = std::mem::take(&mut self.candidates);
        self.unite(candidates);
    }

    /// The place of a kind of abandoned commands, of which there is one more.
    fn kind_of(&mut self, operation: Operation) -> usize {
        let place = self.abandoned.iter().position(|(other, _)| *other == operation);
        let place = place.unwrap_or_else(|| {
            self.abandoned.push((operation, 0));
            self.candidates.iter_mut().for_each(|candidate| candidate.used.push(0));
            self.abandoned.len() - 1
        });
        self.abandoned[place].1 += 1;
        place
    }

    /// Lets open commands take effect until one of these equal requests has the result that its answer tells. The last
    /// of them is open no longer. Whether any candidate is left.
    fn explain(&mut self, meant: &[u64], operation: &Operation, fits: impl Fn(&Value) -> bool) -> bool {
        let Some(&last) = meant.last() else { return true };
        // The first of several reads may have seen whatever the others may.
        let judged = if *operation == Operation::Read { &meant[..1] } else { meant };
        let mut left = if self.is_whole { LOOKS_MAX } else { LOOKS_WHERE_NOT_WHOLE_MAX };
        let mut seen = Candidates::default();
        let mut queue: VecDeque<Candidate> = std::mem::take(&mut self.candidates).into();
        let mut explained = Vec::new();
        while let Some(candidate) = queue.pop_front() {
            let mut is_over = true;
            for number in judged {
                let (found, is_done) = candidate.outcome(*number, operation, &fits);
                let closed = if *operation == Operation::Read { last } else { *number };
                explained.extend(found.map(|candidate| candidate.without(closed, last)));
                is_over &= is_done;
            }
            if is_over {
                continue;
            }
            let mut is_cut = false;
            for next in self.next_candidates(&candidate).filter(|next| seen.admits(next)) {
                is_cut = left == 0;
                if is_cut {
                    break;
                }
                left -= 1;
                queue.push_back(next);
            }
            self.is_whole &= !is_cut;
        }
        self.open.retain(|open| open.number != last);
        self.unite(explained);
        !self.candidates.is_empty()
    }

    /// What may happen before a request takes effect: that another does.
    fn next_candidates(&self, candidate: &Candidate) -> impl Iterator<Item = Candidate> {
        let is_open = move |open: &&Open| candidate.done.binary_search_by_key(&open.number, |(done, _)| *done).is_err();
        let of_open = self.open.iter().filter(is_open).filter_map(|open| {
            let mut next = candidate.moved(open.operation.after(&candidate.value)?);
            let place = next.done.partition_point(|(done, _)| *done < open.number);
            next.done.insert(place, (open.number, next.value.clone()));
            Some(next)
        });
        let of_abandoned = self.abandoned.iter().enumerate().filter_map(|(kind, (operation, count))| {
            let is_left = candidate.used.get(kind).is_some_and(|used| used < count);
            let mut next = candidate.moved(operation.after(&candidate.value).filter(|_| is_left)?);
            *next.used.get_mut(kind)? += 1;
            Some(next)
        });
        of_open.chain(of_abandoned)
    }

    /// Keeps these candidates, each once, and none that leaves less open than another.
    fn unite(&mut self, mut candidates: Vec<Candidate>) {
        let long = |candidate: &Candidate| {
            candidate.reads.iter().find(|(_, held)| held.len() > HELD_MAX).map(|(read, _)| *read)
        };
        while let Some(read) = candidates.iter().find_map(long) {
            self.let_go(read);
            self.open.retain(|open| open.number != read);
            candidates.iter_mut().for_each(|candidate| candidate.reads.retain(|(other, _)| *other != read));
        }
        let mut seen = Candidates::default();
        self.candidates = candidates.into_iter().filter(|candidate| seen.admits(candidate)).collect();
        if self.candidates.len() > CANDIDATES_MAX {
            self.candidates.truncate(CANDIDATES_MAX);
            self.is_whole = false;
        }
        // What nobody can tell apart any more need not be remembered: kinds that no candidate has left.
        if self.abandoned.len() > OPEN_MAX {
            self.is_whole = false;
            self.abandoned.remove(0);
            self.candidates.iter_mut().for_each(|candidate| _ = candidate.used.remove(0));
        }
    }
}

impl Candidate {
    /// The candidate if this request gets such an answer in it; and whether more cannot come of it.
    fn outcome(&self, number: u64, operation: &Operation, fits: impl Fn(&Value) -> bool) -> (Option<Self>, bool) {
        if *operation == Operation::Read {
            let held = |reads: &(u64, Vec<Value>)| reads.0 == number && reads.1.iter().any(&fits);
            let is_held = self.reads.iter().any(held);
            return (is_held.then(|| self.clone()), is_held);
        }
        match self.done.iter().find(|(done, _)| *done == number) {
            Some((_, after)) => (fits(after).then(|| self.clone()), true),
            None => (operation.after(&self.value).filter(fits).map(|after| self.moved(after)), false),
        }
    }

    /// The candidate without what it tells of a request. An equal command that was asked last takes its number.
    fn without(mut self, number: u64, last: u64) -> Self {
        self.done.retain(|(done, _)| *done != number);
        self.reads.retain(|(read, _)| *read != number);
        if let Some(place) = self.done.iter().position(|(done, _)| *done == last) {
            let (_, after) = self.done.remove(place);
            let place = self.done.partition_point(|(done, _)| *done < number);
            self.done.insert(place, (number, after));
        }
        self
    }

    /// The candidate with the key holding something else now.
    fn moved(&self, value: Value) -> Self {
        let mut candidate = self.clone();
        for (_, held) in &mut candidate.reads {
            if let Err(place) = held.binary_search(&value) {
                held.insert(place, value.clone());
            }
        }
        candidate.value = value;
        candidate
    }

    /// Whether whatever can come of another candidate can come of this one, where both stand the same.
    fn covers(&self, other: &Self) -> bool {
        let has_used_less = self.used.iter().zip(&other.used).all(|(own, theirs)| own <= theirs);
        let mut reads = self.reads.iter().zip(&other.reads);
        has_used_less && reads.all(|((_, own), (_, theirs))| theirs.iter().all(|held| own.binary_search(held).is_ok()))
    }
}

/// What the key holds, and which open commands have taken effect.
type Standing = (Value, Vec<(u64, Value)>);

/// Candidates that were seen, by how they stand.
#[derive(Default)]
struct Candidates(SortedMap<Standing, Vec<Candidate>>);

impl Candidates {
    /// Whether a candidate is new: none that stands the same leaves as much open.
    fn admits(&mut self, candidate: &Candidate) -> bool {
        let known = self.0.get_or_insert_with((candidate.value.clone(), candidate.done.clone()), Vec::new);
        let is_new = !known.iter().any(|known| known.covers(candidate));
        if is_new {
            known.push(candidate.clone());
        }
        is_new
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
    let held: Value = held.map(Arc::from);
    let after = if operation == Operation::Read { held } else { operation.after(&held)? };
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
