//! Raft's linearizability property: feeds client requests and their answers to one [`Monitor`] per key.
//!
//! Linearizability is local, so each key is checked alone. This module knows what the monitor does not: that a client's
//! numbered commands take effect in order and at most once, however often and wherever they are sent.
//!
//! A request whose outcome is unknown may take effect at any later time. One that has definitely failed must never
//! take effect, unless another attempt with the same session is still open.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::operation::{Operation, parts};
use crate::clients::response::Response;
use crate::collections::SortedMap;
use crate::history::monitor::{Ending, Fit, Monitor};
use crate::message::Request;
use crate::node::{Answer, AnswerKind, NodeId};
use crate::storage::entry::ClientSession;

/// The verdict on a history.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Linearizability {
    #[default]
    Holds,
    /// The search for an order has given up on an answer for this key. Later answers are still checked.
    Unchecked(Arc<str>),
    /// No linearization explains this answer. Without a `result`, a request was refused although it took effect.
    Broken { node: NodeId, request: Request, result: Option<String> },
}

/// Who waits for an answer.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum Caller {
    /// Any client of this node.
    Node(NodeId),
    /// A client, with the serial number of its command.
    Session(Arc<str>, u64),
}

/// A numbered command.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Command {
    serial: u64,
    key: Arc<str>,
    operation: Operation,
}

/// The attempts at a command that has no result yet.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Attempts {
    command: Command,
    /// The nodes that were asked and may still answer.
    asked: Vec<NodeId>,
    /// Whether an attempt has ended with an unknown outcome.
    is_uncertain: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Client {
    /// Its last command that has a result.
    completed: Option<(Command, Response)>,
    /// Its later commands.
    open: Vec<Attempts>,
}

/// The history of client requests and responses.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct History {
    keys: SortedMap<Arc<str>, Arc<Monitor<Operation, Caller>>>,
    clients: SortedMap<Arc<str>, Arc<Client>>,
    has_read_value: bool,
    verdict: Linearizability,
    /// The first retry that got another result than its command already had.
    changed_result: Option<Linearizability>,
}

impl History {
    /// The verdict so far. `repeats_results` says whether a retry is promised the result of its command.
    pub fn verdict(&self, repeats_results: bool) -> &Linearizability {
        self.changed_result.as_ref().filter(|_| repeats_results).unwrap_or(&self.verdict)
    }

    /// Whether a read has returned anything but the initial value.
    pub fn has_read_value(&self) -> bool {
        self.has_read_value
    }

    /// Records the invocation of a request at `node`.
    pub fn ask(&mut self, node: NodeId, request: &Request) {
        let Some((key, operation, session)) = parts(request).filter(|_| !self.is_broken()) else { return };
        let Some(&ClientSession { client: ref name, serial }) = session else {
            return self.monitor(&key).invoke(Caller::Node(node), operation);
        };
        let command = Command { serial, key, operation };
        let client = Arc::make_mut(self.clients.get_or_insert_with(Arc::clone(name), Arc::default));
        // A retry takes effect once.
        if let Some(attempts) = client.open.iter_mut().find(|it| it.command == command) {
            return attempts.asked.push(node);
        }
        if client.completed.as_ref().is_some_and(|(last, _)| *last == command) {
            return;
        }
        let is_new = client.completed.as_ref().is_none_or(|(last, _)| last.serial < serial)
            && client.open.iter().all(|it| it.command.serial != serial);
        if is_new {
            client.open.push(Attempts { command: command.clone(), asked: vec![node], is_uncertain: false });
        }
        self.monitor(&command.key).invoke(Caller::Session(Arc::clone(name), serial), command.operation.clone());
        // Another command with a used number may take effect too, and its answer is not checked.
        if !is_new {
            self.end_command(name, &command, Ending::Unknown);
        }
    }

    /// Records the response to a request.
    pub fn answer(&mut self, node: NodeId, request: &Request, answer: &Answer) {
        let Some((key, operation, session)) = parts(request).filter(|_| !self.is_broken()) else { return };
        let response = Response::of(request, &key, answer);
        let has_result = response.is_some();
        if let (Operation::Read, Some(Response::Value(value))) = (&operation, &response) {
            self.has_read_value |= **value != *Answer::EMPTY;
        }
        let ending = match response {
            Some(response) => Ending::Done(response),
            None if answer.kind() == AnswerKind::Failed => Ending::Failed,
            None => Ending::Unknown,
        };
        let broken = || {
            let result = has_result.then(|| answer.text().to_owned());
            Linearizability::Broken { node, request: request.clone(), result }
        };
        let fit = match session {
            Some(ClientSession { client, serial }) => {
                let command = Command { serial: *serial, key: Arc::clone(&key), operation };
                if let Some((last, first)) = self.clients.get(client).and_then(|it| it.completed.as_ref())
                    && let Ending::Done(response) = &ending
                    && *last == command
                    && response != first
                    && ![first, response].contains(&&Response::Stored)
                {
                    self.changed_result.get_or_insert_with(broken);
                }
                self.end_attempt(node, client, &command, ending)
            }
            None => self.end_call(&key, Caller::Node(node), &operation, ending),
        };
        if fit == Fit::Violated {
            self.verdict = broken();
        } else if fit == Fit::Undecided && self.verdict == Linearizability::Holds {
            self.verdict = Linearizability::Unchecked(key);
        }
    }

    /// Records that a node has stopped, which makes the outcome of all its pending requests unknown.
    pub fn end(&mut self, node: NodeId) {
        for monitor in self.keys.values_mut().filter(|monitor| monitor.awaits(&Caller::Node(node))) {
            Arc::make_mut(monitor).stop(&Caller::Node(node));
        }
        // A command with a session stays open, because it may be sent again.
        for client in self.clients.values_mut().filter(|client| client.open.iter().any(|it| it.asked.contains(&node))) {
            for attempts in &mut Arc::make_mut(client).open {
                attempts.is_uncertain |= attempts.asked.contains(&node);
                attempts.asked.retain(|asked| *asked != node);
            }
        }
    }

    fn is_broken(&self) -> bool {
        matches!(self.verdict, Linearizability::Broken { .. })
    }

    fn monitor(&mut self, key: &Arc<str>) -> &mut Monitor<Operation, Caller> {
        Arc::make_mut(self.keys.get_or_insert_with(Arc::clone(key), Arc::default))
    }

    /// A command ends with its first result, or once all attempts at it have failed.
    fn end_attempt(&mut self, node: NodeId, name: &Arc<str>, command: &Command, ending: Ending<Response>) -> Fit {
        let Some(client) = self.clients.get_mut(name).map(Arc::make_mut) else { return Fit::Fits };
        let Some(index) = client.open.iter().position(|it| it.command == *command) else { return Fit::Fits };
        let mut overtaken = Vec::new();
        if let Ending::Done(response) = &ending {
            client.open.remove(index);
            client.completed = Some((command.clone(), response.clone()));
            overtaken.extend(client.open.extract_if(.., |it| it.command.serial < command.serial));
        } else {
            let attempts = &mut client.open[index];
            let Some(attempt) = attempts.asked.iter().position(|asked| *asked == node) else { return Fit::Fits };
            attempts.asked.remove(attempt);
            attempts.is_uncertain |= ending == Ending::Unknown;
            if attempts.is_uncertain || !attempts.asked.is_empty() {
                return Fit::Fits;
            }
            client.open.remove(index);
            if *client == Client::default() {
                self.clients.remove(name);
            }
        }
        let fit = self.end_command(name, command, ending);
        for earlier in overtaken {
            self.end_command(name, &earlier.command, Ending::Expired);
        }
        fit
    }

    fn end_command(&mut self, client: &Arc<str>, command: &Command, ending: Ending<Response>) -> Fit {
        self.end_call(&command.key, Caller::Session(Arc::clone(client), command.serial), &command.operation, ending)
    }

    fn end_call(&mut self, key: &Arc<str>, caller: Caller, operation: &Operation, ending: Ending<Response>) -> Fit {
        let monitor = self.monitor(key);
        let fit = monitor.end(caller, operation, ending);
        // A key that was only read, or whose writes were refused, has nothing to remember.
        if *monitor == Monitor::default() {
            self.keys.remove(key);
        }
        fit
    }
}

#[cfg(test)]
mod tests;
