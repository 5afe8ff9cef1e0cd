//! The invariant that `linearizable` adds: feeds requests and answers to the lab's linearizability checker.

use std::sync::Arc;

use consensus_lab_api::collections::{SortedMap, SortedSet};
use consensus_lab_api::loaded::ClientOperation;
use consensus_lab_api::node::{Answer, AnswerKind};
use consensus_lab_api::view::list_of;
use consensus_lab_history::{Checker, Limits, Transition};
use serde::{Deserialize, Serialize};

use crate::description::Model;
use crate::freshness::Freshness;
use crate::linearizability::{Operation, named_key};
use crate::values::Code;

/// With more unanswered requests on one key, the history is no longer checked.
const PENDING_MAX: usize = 128;
/// No read is given up, because its late answer would be taken for that of an equal read.
const LIMITS: Limits = Limits { outputs_max: usize::MAX, ..Limits::ONLINE };

/// The first answer for which the checker has found no order.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Misfit {
    pub node: u16,
    /// What follows the node's name in a sentence.
    pub text: String,
    /// Otherwise the checker has reached a limit or the model lacks a request, and there may be an order.
    pub is_proved: bool,
}

/// The checks of one key. Each is `None` once it has given up.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Key {
    /// A caller is the number of the node that was asked.
    order: Option<Checker<Operation, u16>>,
    /// Also `None` for a custom model.
    freshness: Option<Freshness>,
}

/// What the observer keeps of the requests and answers so far.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ClientHistory {
    keys: SortedMap<Arc<str>, Arc<Key>>,
    /// The verbs of the requests that the model does not know, each with the key that it named, if any.
    ignored: SortedSet<(Arc<str>, Option<Arc<str>>)>,
    pub misfit: Option<Misfit>,
}

impl ClientHistory {
    pub fn invoke(&mut self, code: &Code, node: u16, request: &str) {
        let Some(operation) = Operation::read(code, request) else {
            if code.description().linearizable.is_some() {
                let verb = request.split(' ').next().unwrap_or_default();
                self.ignored.insert((verb.into(), named_key(code.description(), request)));
            }
            return;
        };
        let is_register = code.description().linearizable.as_ref().is_some_and(|it| it.model != Model::Custom);
        let new = || Key { order: Some(Checker::default()), freshness: is_register.then(Freshness::default) };
        let mut key = self.keys.remove(&operation.key()).map_or_else(new, Arc::unwrap_or_clone);
        key.freshness.take_if(|it| it.open_len() >= PENDING_MAX);
        if key.order.take_if(|it| it.pending().len() >= PENDING_MAX).is_some() {
            self.report(node, format!("is asked “{request}” while too many requests are unanswered to check"), false);
        }
        if let Some(freshness) = &mut key.freshness {
            freshness.begin(node, operation.written());
        }
        if let Some(order) = &mut key.order {
            // Ids are reused, so that a search sees equal histories as equal.
            order.invoke(order.pending().last().map_or(0, |it| it.id + 1), operation.clone(), node);
        }
        self.keys.insert(operation.key(), Arc::new(key));
    }

    pub fn answer(&mut self, code: &Code, node: u16, request: &str, answer: &Answer) {
        let Some(operation) = Operation::read(code, request) else { return };
        let Some(key) = self.keys.get_mut(&operation.key()).map(Arc::make_mut) else { return };
        let kind = answer.kind();
        let text = answer.text();
        let is_read = Transition::is_read(&operation);
        let mut is_fresh = true;
        if let Some(freshness) = &mut key.freshness {
            match kind {
                AnswerKind::Done if is_read => {
                    is_fresh =
                        freshness.end_read(node, |value| operation.held_after(value.as_deref(), Some(text)).is_some());
                }
                AnswerKind::Done => freshness.end_write(node, &operation.written()),
                _ => freshness.cancel(node, &operation.written(), kind == AnswerKind::Unknown),
            }
        }
        if let Some(order) = &mut key.order {
            let equal = order.pending().iter().filter(|it| it.caller == node && it.operation == operation);
            let ids: Vec<u64> = equal.map(|it| it.id).collect();
            match kind {
                _ if ids.is_empty() => {}
                AnswerKind::Done => drop(order.respond(&ids, &|expected| expected.accepts(text), &LIMITS)),
                AnswerKind::Failed if !is_read => order.fail(&ids, &LIMITS),
                _ => order.abandon_one_of(&ids, &LIMITS),
            }
        }
        let is_proved = key.order.take_if(|order| order.witness().is_none()).map(|order| order.is_exhaustive());
        let Some(is_proved) = (if is_fresh { is_proved } else { Some(true) }) else { return };
        let mut text = match kind {
            _ if !is_proved => format!("answers “{request}” among too many concurrent requests to check"),
            AnswerKind::Done => format!("answers “{request}” with “{text}”, which fits no order of the requests"),
            _ => format!("says that “{request}” has failed, but another answer shows its effect"),
        };
        // A request that names this key has probably changed it. Of one without a key, only the author can tell.
        let suspects = || self.ignored.iter().filter(|(_, key)| key.as_ref().is_none_or(|key| *key == operation.key()));
        let verbs: Vec<String> = suspects().map(|(verb, _)| format!("“{verb}”")).collect();
        if is_proved && !verbs.is_empty() {
            text += &format!(" (the model does not know {})", list_of(&verbs));
        }
        let is_proved = is_proved && suspects().all(|(_, key)| key.is_none());
        self.report(node, text, is_proved);
    }

    /// The requests that a node has not answered may take effect at any later time, or never.
    pub fn stop(&mut self, node: u16) {
        for Key { order, freshness } in self.keys.iter_mut().map(|(_, key)| Arc::make_mut(key)) {
            if let Some(freshness) = freshness {
                freshness.stop(node);
            }
            while let Some(order) = order
                && let Some(id) = order.pending().iter().find(|it| it.caller == node).map(|it| it.id)
            {
                order.abandon(id, &LIMITS);
            }
        }
    }

    fn report(&mut self, node: u16, text: String, is_proved: bool) {
        if self.misfit.as_ref().is_none_or(|first| is_proved && !first.is_proved) {
            self.misfit = Some(Misfit { node, text, is_proved });
        }
    }
}
